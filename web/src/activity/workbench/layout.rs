//! The page's panes, and the view that the stage shows.

use super::{Event, Workbench};
use crate::browser::language::say;
use crate::views::{Tab, View, key_picture_of};
use crate::widgets::size::Viewport;
use lesson_data::HighlightTarget;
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
    /// Opens the view and the tab that a step or a scene is about.
    pub(crate) fn show_highlights(&mut self, highlights: &[HighlightTarget]) {
        self.page.chosen_view = View::for_highlights(highlights);
        if let Some(picture) = highlights.iter().find_map(key_picture_of) {
            self.page.key_picture = picture;
        }

        let find = |is_wanted: fn(&&HighlightTarget) -> bool| highlights.iter().find(is_wanted);
        let subject =
            find(|it| matches!(it, HighlightTarget::Connections(_) | HighlightTarget::Data(_)))
                .or(find(|it| matches!(it, HighlightTarget::History(_))))
                .or(find(|it| matches!(it, HighlightTarget::Inside(_))))
                .or(find(|it| matches!(it, HighlightTarget::Keys(_))));
        self.session.subjects.has_revisions = matches!(subject, Some(HighlightTarget::History(_)));
        let tab = match subject {
            Some(HighlightTarget::Connections(machine)) => {
                self.session.subjects.machine.clone_from(machine);
                Some(Tab::Connections)
            }
            Some(HighlightTarget::Data(key)) => {
                self.session.subjects.data_key = key.clone().into();
                Some(Tab::Data)
            }
            Some(HighlightTarget::Inside(member)) => {
                self.session.subjects.member.clone_from(member);
                Some(Tab::Inside)
            }
            Some(HighlightTarget::Keys(prefix) | HighlightTarget::History(prefix)) => {
                self.reduce(Event::KeyPrefix(Some(prefix.clone())));
                Some(Tab::Keys)
            }
            _ if highlights.contains(&HighlightTarget::Membership) => {
                self.reduce(Event::Select(None));
                Some(Tab::Members)
            }
            _ if highlights.contains(&HighlightTarget::Log) => Some(Tab::Log),
            _ => highlights.contains(&HighlightTarget::Metrics).then_some(Tab::Metrics),
        };
        self.reduce(Event::Tab(tab));
        self.session.subjects.is_scripted = true;
    }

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
