//! The page's panes, and the view that the stage shows.

use super::Workbench;
use crate::browser::language::say;
use crate::views::{Tab, View};
use crate::widgets::size::Viewport;
use yew::AttrValue;

/// How the main pane and the terminal share a large screen.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Layout {
    /// A large diagram with the terminal beside it, for Raft.
    #[default]
    Diagram,
    /// A wide terminal with the diagram as a strip above it, for commands and machines.
    Terminal,
}

impl Layout {
    pub(crate) fn as_str(self) -> &'static str {
        match self {
            Layout::Diagram => "diagram",
            Layout::Terminal => "terminal",
        }
    }

    pub(crate) fn other(self) -> Layout {
        match self {
            Layout::Diagram => Layout::Terminal,
            Layout::Terminal => Layout::Diagram,
        }
    }
}

/// The groups of controls that the menu of views adds to a lesson or a drill.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct AddedControls {
    /// Faults, time and the quorum gauge.
    pub(crate) cluster: bool,
    /// The view's filters and switches.
    pub(crate) tools: bool,
}

/// A pane of the page. A small screen shows one at a time, and a large screen can maximise one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Pane {
    Lesson,
    /// The main pane. On a small screen it has a small terminal below it.
    #[default]
    Cluster,
    /// The terminal. On a small screen it has a small diagram above it.
    Console,
}

impl Pane {
    pub(crate) const ALL: [Pane; 3] = [Pane::Lesson, Pane::Cluster, Pane::Console];

    pub(crate) fn as_str(self) -> &'static str {
        match self {
            Pane::Lesson => "lesson",
            Pane::Cluster => "cluster",
            Pane::Console => "console",
        }
    }

    pub(crate) fn title(self) -> AttrValue {
        say(match self {
            Pane::Lesson => "Lesson",
            Pane::Cluster => "Cluster",
            Pane::Console => "Terminal",
        })
    }
}

impl Workbench {
    /// Whether the panes take turns.
    pub(crate) fn has_small_screen(&self) -> bool {
        Viewport::of(self.page.window) != Viewport::Large
    }

    /// Whether the Members tab shows the whole membership, rather than one member.
    pub(crate) fn shows_membership(&self) -> bool {
        self.page.tab == Some(Tab::Members) && self.session.diagram.selected.is_none()
    }

    /// The view that the main pane shows.
    pub(crate) fn view(&self) -> View {
        if self.available_views().contains(&self.page.chosen_view) {
            self.page.chosen_view
        } else {
            View::Members
        }
    }

    /// The views to choose from; none if there is only the Raft diagram. Of a real API server, the
    /// page knows only the keys.
    pub(crate) fn available_views(&self) -> &'static [View] {
        match (self.session.params.options.kubernetes, self.session.params.is_attached) {
            (true, _) => &View::ALL,
            (false, true) => &[View::Members, View::Registry],
            (false, false) => &[],
        }
    }
}
