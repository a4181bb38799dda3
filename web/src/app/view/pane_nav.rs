//! The navigation between the panes of a small screen.

use crate::activity::lesson::Phase;
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
use crate::app::controller::handle::ControllerHandle;
use crate::app::state::State;
use crate::browser::language::say;
use yew::prelude::*;

pub(crate) fn render_bottom_nav(controller: &ControllerHandle, state: &State) -> Html {
    let shown = state.page.pane;
    let learning = &state.activities.learning;
    let has_editor = state.shows_demonstration_editor();
    let is_passed = learning.lesson.is_some() && learning.active_run().phase == Phase::Passed;
    let button = |pane: Pane| {
        let current = (pane == shown).then_some("page");
        let done = (is_passed && pane == Pane::Lesson).then_some("done");
        html! {
            <button
                key={pane.as_str()}
                class={done}
                aria-current={current}
                onclick={controller.event_callback::<MouseEvent>(Event::Show(pane))}
            >
                { if has_editor && pane == Pane::Lesson { say("Steps") } else { pane.title() } }
            </button>
        }
    };
    let has = |pane: &Pane| learning.open || has_editor || *pane != Pane::Lesson;
    html! {
        <nav class="tabs" aria-label={say("Panes")}>
            { for Pane::ALL.into_iter().filter(has).map(button) }
        </nav>
    }
}
