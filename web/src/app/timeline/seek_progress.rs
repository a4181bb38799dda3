//! The progress of a long replay, with a button that stops it at the moment that it has reached.

use crate::activity::state::State;
use crate::activity::workbench::Event;
use crate::app::controller::Controller;
use crate::app::controller::handle::ControllerHandle;
use crate::app::controller::seek::cancel_seek;
use crate::browser::language::{fill, say};
use crate::session::branches::{BranchEvent, PendingSeek, SeekTarget};
use crate::widgets::button::button;
use primitives::Micros;
use std::rc::Rc;
use yew::prelude::*;

pub(crate) fn render_seek_progress(controller: &ControllerHandle, state: &State) -> Html {
    let seeking = state.session.seeking.as_ref().filter(|_| state.waits_for_seeks());
    let Some(&PendingSeek { target, progress: Some((from_us, now_us)), .. }) = seeking else {
        return html! { <div class="seek-progress" hidden=true /> };
    };
    let end_us = target.moment.time_us;
    let thousandths = now_us.saturating_sub(from_us) / (end_us.saturating_sub(from_us) / 1000 + 1);
    html! {
        <div class="seek-progress" data-testid="seek-progress">
            <p>
                <b role="status">{ say("Replaying the session\u{2026}") }</b>
                <span class="hint clock">
                    { fill("{0} of {1}", &[&format_clock(now_us), &format_clock(end_us)]) }
                </span>
            </p>
            <progress
                aria-label={say("Replay progress")}
                max="1000"
                value={thousandths.to_string()}
            />
            { button("seek-cancel", say("Cancel")).on_click(controller.on_click(cancel)) }
        </div>
    }
}

/// Minutes and seconds, such as `12:05`.
fn format_clock(time_us: Micros) -> String {
    let seconds = time_us / 1_000_000;
    format!("{}:{:02}", seconds / 60, seconds % 60)
}

/// A cancelled replay stays paused, even if it was going to play on.
fn cancel(controller: &Rc<Controller>) {
    let Some(seeking) = controller.state().session.seeking.clone() else { return };
    let target = SeekTarget { plays: false, ..seeking.target };
    controller
        .dispatch(Event::Branches(BranchEvent::SeekStarted(PendingSeek { target, ..seeking })));
    cancel_seek(controller);
}
