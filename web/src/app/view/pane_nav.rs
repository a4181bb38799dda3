//! The navigation between the panes of a small screen.

use crate::activity::screen::{Screen, Stage};
use crate::activity::state::State;
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
use crate::app::controller::handle::ControllerHandle;
use crate::browser::language::say;
use crate::widgets::button::plain_button;
use yew::prelude::*;

pub(crate) fn render_bottom_nav(controller: &ControllerHandle, state: &State) -> Html {
    let shown = state.page.pane;
    let Screen { has_guide_pane, is_passed, stage, .. } = state.screen();
    let has_editor = state.shows_demonstration_editor();
    let button = |pane: Pane| {
        let current = (pane == shown).then_some("page");
        let done = (is_passed && pane == Pane::Lesson).then_some("done");
        plain_button(if has_editor && pane == Pane::Lesson { say("Steps") } else { pane.title() })
            .key(pane.as_str())
            .class(done)
            .with("aria-current", current)
            .on_click(controller.event_callback::<MouseEvent>(Event::Show(pane)))
    };
    let has = |pane: &Pane| match pane {
        Pane::Lesson => has_guide_pane,
        Pane::Cluster => stage != Stage::Nothing || state.session.is_explaining(),
        Pane::Console => true,
    };
    html! {
        <nav class="tabs" aria-label={say("Panes")}>
            { for Pane::ALL.into_iter().filter(has).map(button) }
        </nav>
    }
}
