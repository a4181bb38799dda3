//! Repeats a view's query whenever its report may have changed.

use super::handle::SessionHandle;
use super::query::Query;
use super::state::SessionState;
use crate::widgets::{keep, use_watch};
use gloo::timers::callback::Interval;
use gloo::utils::document;
use std::rc::Rc;
use yew::prelude::*;

const TICK_MS: u32 = 200;

/// When a query is repeated.
#[derive(Clone, Copy)]
pub(crate) struct Schedule {
    /// Changes whenever the report may have changed.
    pub(crate) version: fn(&SessionState) -> [u64; 2],
    /// The least time between two queries, and the same for an idle page.
    pub(crate) interval_ticks: u32,
    pub(crate) idle_interval_ticks: u32,
    /// The pause for each tick that an answer took. It bounds the cost of an expensive query.
    pub(crate) rest_ticks: u32,
}

impl Schedule {
    pub(crate) const EVERY_MOMENT: Schedule = Schedule {
        version: |state| [state.diagram.shown_frame.time_us, state.branches.applied.into()],
        interval_ticks: 1,
        idle_interval_ticks: 10,
        rest_ticks: 0,
    };

    /// Whenever a command begins or ends.
    pub(crate) const EVERY_COMMAND: Schedule =
        Schedule { version: |state| [state.command_count(), 0], ..Schedule::EVERY_MOMENT };
}

#[derive(Default)]
struct Poller {
    /// The version at the last query, and the ticks since.
    version: Option<[u64; 2]>,
    ticks: u32,
    rest_ticks: u32,
}

impl Poller {
    /// Whether to query at this tick.
    fn tick(
        &mut self,
        schedule: &Schedule,
        state: &SessionState,
        is_idle: bool,
        is_awaiting_reply: bool,
    ) -> bool {
        self.ticks += 1;
        if is_awaiting_reply {
            self.rest_ticks += schedule.rest_ticks;
        }
        if self.rest_ticks > 0 {
            self.rest_ticks -= u32::from(!is_awaiting_reply);
            return false;
        }

        let Schedule { interval_ticks, idle_interval_ticks, .. } = *schedule;
        let has_waited = self.ticks >= if is_idle { idle_interval_ticks } else { interval_ticks };
        let version = (schedule.version)(state);
        let is_due =
            state.seeking.is_none() && self.version.is_none_or(|it| it != version && has_waited);
        if is_due {
            *self = Poller { version: Some(version), ..Poller::default() };
        }
        is_due
    }
}

/// Calls `ask` now and whenever it is due, until the result is dropped.
pub(crate) fn poll(
    session: SessionHandle,
    schedule: Schedule,
    ask: impl Fn(&SessionHandle) + 'static,
) -> Interval {
    let mut poller = Poller::default();
    let mut call = None;
    let mut tick = move || {
        let is_awaiting_reply = call.is_some_and(|call| session.connection().queries.is_open(call));
        if !document().hidden()
            && !session.state().is_setting_up
            && poller.tick(&schedule, &session.state(), session.is_idle(), is_awaiting_reply)
        {
            ask(&session);
            call = Some(session.connection().last_call.get());
        }
    };
    tick();
    Interval::new(TICK_MS, tick)
}

/// A view's newest report.
pub(crate) struct Polled<R> {
    /// After a seek or a change of the query, the old report stays until the new one has arrived.
    pub(crate) report: Option<Rc<R>>,
    pub(crate) is_current: bool,
}

/// Polls for a report, unless the query is `None`. `epoch` is that of the session at this render.
#[hook]
pub(crate) fn use_report<Q>(
    session: &SessionHandle,
    epoch: u64,
    schedule: Schedule,
    query: Option<Q>,
) -> Polled<Q::Report>
where
    Q: Query + Clone + PartialEq,
{
    let newest = use_state(|| None);
    let watched = (epoch, query.clone());
    let own = (session.clone(), newest.setter());
    use_watch(watched, own, move |(_, query): &(u64, Option<Q>), (session, newest)| {
        keep(query.clone().map(|query| {
            poll(session, schedule, move |session| {
                let asked = (session.epoch(), Some(query.clone()));
                let newest = newest.clone();
                session.ask(query.clone(), move |it| newest.set(Some((asked, Rc::new(it)))))
            })
        }))
    });
    let (asked, report) = Option::clone(&newest).unzip();
    Polled { report, is_current: asked == Some((epoch, query)) }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each letter is a tick: `c` after a change, `w` also while the reply is awaited.
    #[test]
    fn a_query_is_repeated_after_a_change_but_not_before_its_interval_or_rest() {
        let schedule = Schedule { idle_interval_ticks: 3, rest_ticks: 2, ..Schedule::EVERY_MOMENT };
        for (is_idle, ticks, queries) in [
            (false, "..c.cc.", "q.q.qq."),
            (true, ".cccc..", "q..q..q"),
            (false, ".wwccccc", "q......q"),
        ] {
            let mut state = SessionState::new(crate::session::params::parse(""));

            let mut poller = Poller::default();
            let run = |tick| {
                Rc::make_mut(&mut state.branches).applied += u32::from(tick != '.');
                if poller.tick(&schedule, &state, is_idle, tick == 'w') { 'q' } else { '.' }
            };
            assert_eq!(ticks.chars().map(run).collect::<String>(), queries, "{ticks}");
        }
    }
}
