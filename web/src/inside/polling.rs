//! Keeps the Inside view's report and facts up to date, at a cost that a large store cannot raise.

use crate::session::controller::Controller;
use crate::session::poll::Poll;
use frame::ToLab;
use gloo::timers::callback::Interval;
use std::rc::Rc;
use timeline::Query;

const TICK_MS: u32 = 200;
/// Watchers and leases change without a sign in the frame, so they are read every this many ticks.
const ROUTINE_TICKS: u32 = 5;
const IDLE_TICKS: u32 = 15;
/// For each tick that an answer took, polling rests for this many.
const REST_TICKS: u32 = 4;

pub(super) fn ask(poll: Poll, query: &Query) -> ToLab {
    ToLab::Timeline { call: poll.call(), question: frame::encode(query) }
}

/// Queries a member now, and then whenever it may have changed, until the result is dropped.
pub(super) fn poll(controller: Rc<Controller>, member: String) -> Interval {
    // The previous answer, while the next is awaited.
    let mut replaced: Option<Rc<Vec<u8>>> = None;
    let mut queried = None;
    let mut rest_ticks = 0;
    let mut ticks = 0;
    let mut tick = move || {
        let state = controller.state();
        let report = &state.reports.inside.report;
        ticks += 1;
        if replaced.as_ref().is_some_and(|it| Rc::ptr_eq(it, report)) {
            return rest_ticks += REST_TICKS;
        }
        replaced = None;
        let document = web_sys::window().and_then(|window| window.document());
        if rest_ticks > 0 || state.seeking.is_some() || document.is_some_and(|it| it.hidden()) {
            return rest_ticks = rest_ticks.saturating_sub(1);
        }
        let own = state.frame.members.iter().find(|it| it.name == member);
        let progress = own.map(|it| (it.status, it.last_index, it.applied, it.disk_unsynced_bytes));
        let commands = (state.branches.applied, state.branches.log().results.len());
        let now = (commands, progress, state.frame.time_us);
        let is_routine = ticks >= if state.page.is_idle { IDLE_TICKS } else { ROUTINE_TICKS }
            && queried != Some(now);
        let needs_facts = is_routine || queried.is_none_or(|(before, ..)| before != commands);
        let has_changed =
            !state.page.is_idle && queried.is_some_and(|(_, before, _)| before != progress);
        if needs_facts {
            ticks = 0;
            controller.send(&ask(Poll::InsideFacts, &Query::Facts { since_us: 0 }));
        }
        if needs_facts || has_changed {
            (queried, replaced) = (Some(now), Some(Rc::clone(report)));
            controller.send(&ask(Poll::Inside, &Query::Inside(draw::inside::query(&member))));
        }
    };
    tick();
    Interval::new(TICK_MS, tick)
}
