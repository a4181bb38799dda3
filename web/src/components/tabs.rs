//! The tab bar of the side pane (members, log, keys, events), and the bottom navigation on small
//! screens.

use super::LabHandle;
use crate::language::say;
use crate::lesson::{Learning, Phase};
use crate::panes::{Pane, Tab};
use crate::state::Event;
use yew::prelude::*;

/// The tab bar of the side pane.
pub(super) fn choice(lab: &LabHandle, shown: Tab) -> Html {
    let button = |tab: Tab| {
        html! {
            <button
                key={tab.testid()}
                aria-pressed={(tab == shown).to_string()}
                data-testid={tab.testid()}
                onclick={lab.on::<MouseEvent>(Event::Tab(tab))}
            >
                { tab.title() }
            </button>
        }
    };
    html! {
        <div class="group side-switch" role="group" aria-label={say("Beside the cluster")}>
            { for Tab::ALL.into_iter().map(button) }
        </div>
    }
}

/// The bottom navigation that selects the pane on a small screen.
pub(super) fn edge(lab: &LabHandle, shown: Pane, learning: &Learning) -> Html {
    let is_passed = learning.lesson.is_some() && learning.shown().phase == Phase::Passed;
    let button = |pane: Pane| {
        let current = (pane == shown).then_some("page");
        let done = (is_passed && pane == Pane::Lesson).then_some("done");
        html! {
            <button
                key={pane.as_str()}
                class={done}
                aria-current={current}
                onclick={lab.on::<MouseEvent>(Event::Show(pane))}
            >
                { pane.title() }
            </button>
        }
    };
    let has = |pane: &Pane| learning.open || *pane != Pane::Lesson;
    html! {
        <nav class="tabs" aria-label={say("Panes")}>
            { for Pane::ALL.into_iter().filter(has).map(button) }
        </nav>
    }
}
