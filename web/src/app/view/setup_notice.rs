//! The notice over the terminal during a set-up, with the commands that wait for it.

use crate::activity::guide::setup::render_progress_bar;
use crate::activity::state::State;
use crate::app::controller::handle::ControllerHandle;
use crate::app::controller::input_queue::{is_holding_lines, queued_commands};
use crate::browser::language::say;
use yew::prelude::*;

/// The number of queued commands that are listed, counted from the newest.
const QUEUED_SHOWN: usize = 3;

/// The notice that floats over the terminal while input has to wait.
pub(crate) fn render_terminal_notice(controller: &ControllerHandle, state: &State) -> Html {
    let progress = state.setup_progress();
    let queued = [state.waiting_script_lines(), queued_commands(controller)].concat();
    let is_waiting = state.is_showing_solution() || is_holding_lines(controller);
    if progress.is_none() && (queued.is_empty() || !is_waiting) {
        return html! { <div class="setup-notice" hidden=true /> };
    }
    let shown = queued.iter().skip(queued.len().saturating_sub(QUEUED_SHOWN));
    html! {
        <div class="setup-notice" role="status" data-testid="setup">
            // A guide has its own bar.
            { render_progress_bar(progress.filter(|_| !state.screen().has_guide || state.has_small_screen())) }
            <p>
                {
                    say(if queued.is_empty() {
                        "You can already type. Your commands run when it is ready."
                    } else {
                        "Waiting to run:"
                    })
                }
            </p>
            <ul translate="no" data-testid="setup-queue">
                { for shown.map(|line| html! { <li>{ line }</li> }) }
            </ul>
        </div>
    }
}
