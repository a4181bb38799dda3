//! The panes of a small screen, and the tabs of the side pane.

use crate::language::say;
use yew::AttrValue;

/// The pane that a small screen shows. A large screen shows all of them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Pane {
    Lesson,
    /// The diagram, with a small console.
    #[default]
    Cluster,
    /// The console, with a small diagram.
    Console,
    /// The side pane of a large screen.
    Members,
    /// The side pane, on the events tab.
    Log,
}

impl Pane {
    pub(crate) const ALL: [Pane; 5] =
        [Pane::Lesson, Pane::Cluster, Pane::Console, Pane::Members, Pane::Log];

    pub(crate) fn as_str(self) -> &'static str {
        match self {
            Pane::Lesson => "lesson",
            Pane::Cluster => "cluster",
            Pane::Console => "console",
            Pane::Members => "members",
            Pane::Log => "log",
        }
    }

    pub(crate) fn title(self) -> AttrValue {
        say(match self {
            Pane::Lesson => "Lesson",
            Pane::Cluster => "Cluster",
            Pane::Console => "Console",
            Pane::Members => "Members",
            Pane::Log => "Events",
        })
    }
}

/// A tab of the side pane.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Tab {
    #[default]
    Members,
    Log,
    Keys,
    Events,
}

impl Tab {
    pub(crate) const ALL: [Tab; 4] = [Tab::Members, Tab::Log, Tab::Keys, Tab::Events];

    pub(crate) fn testid(self) -> &'static str {
        match self {
            Tab::Members => "side-members",
            Tab::Log => "side-log",
            Tab::Keys => "side-keys",
            Tab::Events => "side-events",
        }
    }

    pub(crate) fn title(self) -> AttrValue {
        say(match self {
            Tab::Members => "Members",
            Tab::Log => "Log",
            Tab::Keys => "Keys",
            Tab::Events => "Events",
        })
    }
}
