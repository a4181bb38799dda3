//! The table of the detail tabs: their names, the space that they ask for, and their components.

use super::grid::Height;
use super::language::say;
use crate::state::State;
use crate::views::events::Events;
use crate::views::history::view::{HistoryTab, Props as HistoryProps};
use crate::views::inside::render_inside;
use crate::views::keys::view::KeyPanel;
use crate::views::membership::render_membership;
use crate::views::metrics::MetricsTab;
use crate::views::raft_log::RaftLogTab;
use crate::views::requests::RequestsTab;
use crate::views::sequence::view::{Props as SequenceProps, SequenceTab};
use crate::widgets::ControllerHandle;
use draw::texts;
use yew::prelude::*;

/// A detail tab's share of the stage. The diagram has the rest.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Share {
    Half,
    Most,
    All,
}

impl Share {
    pub(crate) fn as_str(self) -> &'static str {
        match self {
            Share::Half => "half",
            Share::Most => "most",
            Share::All => "all",
        }
    }
}

/// Each row has a tab, its title, its test id, its share of the stage and the stage's height.
macro_rules! tabs {
    ($($tab:ident: $title:expr, $testid:literal, $share:ident, $height:ident;)*) => {
        /// A detail tab. It opens beside or below a smaller diagram, or in its place.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub(crate) enum Tab { $($tab),* }

        impl Tab {
            pub(crate) const ALL: &[Tab] = &[$(Tab::$tab),*];

            pub(crate) fn title(self) -> AttrValue {
                say(match self { $(Tab::$tab => $title),* })
            }

            pub(crate) fn testid(self) -> &'static str {
                match self { $(Tab::$tab => $testid),* }
            }

            pub(crate) fn share(self) -> Share {
                match self { $(Tab::$tab => Share::$share),* }
            }

            pub(crate) fn height(self) -> Height {
                match self { $(Tab::$tab => Height::$height),* }
            }
        }
    };
}

tabs! {
    Sequence: texts("Sequence"), "side-sequence", Most, Tall;
    Log:      texts("Raft log"), "side-log",      Half, Strip;
    Keys:     texts("Keys"),     "side-keys",     Half, Strip;
    History:  texts("History"),  "side-history",  Most, Chart;
    Inside:   texts("Inside"),   "side-inside",   All,  Tallest;
    Members:  texts("Members"),  "side-members",  Most, Tallest;
    Metrics:  texts("Metrics"),  "side-metrics",  Most, Chart;
    Events:   texts("Events"),   "side-events",   Half, Strip;
    Requests: texts("Requests"), "side-requests", Half, Strip;
}

impl Tab {
    /// The tabs of a simulated cluster. Only `etcd-lab up` has real clients' requests.
    pub(crate) fn simulated() -> impl Iterator<Item = Tab> {
        Tab::ALL.iter().copied().filter(|tab| *tab != Tab::Requests)
    }
}

/// Only the second module may call this, or the views move into the first.
pub(super) fn render_tab(tab: Tab, controller: ControllerHandle, state: &State) -> Html {
    let is_shown = state.page.tab == Some(tab);
    let frame = state.diagram.stable_frame.clone();
    let epoch = controller.epoch();
    match tab {
        // These stay in the document while hidden: programs read them, or they remember choices.
        Tab::Events => html! { <Events {controller} {frame} is_visible={is_shown} /> },
        Tab::Sequence => html! { <SequenceTab ..SequenceProps::from_state(controller, state) /> },
        Tab::Metrics => {
            html! {
                <MetricsTab {controller} {epoch} {is_shown} has_machines={state.has_machines()} />
            }
        }
        Tab::Log => {
            // During a replay the table shows the same moment as the diagram.
            let is_replayed = is_shown && state.diagram.replays.is_playing();
            let frame = if is_replayed { state.diagram_frame() } else { frame };
            html! {
                <RaftLogTab {controller} {frame} started={state.started} is_visible={is_shown} />
            }
        }

        _ if !is_shown => html! { <span hidden=true /> },
        Tab::Keys => html! { <KeyPanel {controller} keys={state.keyspace.clone()} /> },
        Tab::History => html! { <HistoryTab ..HistoryProps::from_state(controller, state) /> },
        Tab::Inside => render_inside(controller, state),
        Tab::Members => render_membership(controller, state),
        Tab::Requests => html! { <RequestsTab {controller} /> },
    }
}
