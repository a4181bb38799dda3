//! Pending replies to the page. Each is sent right after a frame that shows its effect, so that
//! `state()` already reflects it.
//!
//! The conductor in the browser and `etcd-lab up` share this.

use std::collections::BTreeMap;

use frame::FromLab;
use frame::session::REPLAYED_CALL_MIN;

/// The page's open calls, by the condition that they wait for.
#[derive(Default)]
pub struct Answers {
    /// Ready to go with the next frame, in order.
    ready: Vec<FromLab>,
    /// Foreground commands: exec number to call.
    execs: BTreeMap<u64, u64>,
    /// The command that ended last. Background jobs still print below it.
    last: Option<(u64, u64)>,
    /// Calls that complete when time is paused.
    awaiting_pause: Vec<u64>,
    /// Time has paused since the last frame.
    has_paused: bool,
    /// Calls that end when that member's process has ended.
    awaiting_exit: Vec<(u64, u16)>,
    /// Calls that complete when the member at that port, or every running member, is healthy.
    awaiting_health: Vec<(u64, Option<u16>)>,
}

impl Answers {
    pub fn acted(&mut self, call: u64, result: Result<String, String>) {
        self.ready.push(FromLab::Acted { call, result });
    }

    pub fn with_frame(&mut self, message: FromLab) {
        self.ready.push(message);
    }

    pub fn exec(&mut self, exec: u64, call: u64) {
        self.execs.insert(exec, call);
    }

    pub fn call_of(&self, exec: u64) -> Option<u64> {
        let last = self.last.filter(|(ended, _)| *ended == exec).map(|(_, call)| call);
        self.execs.get(&exec).copied().or(last)
    }

    /// The call of the newest line that has not ended.
    pub fn running_call(&self) -> Option<u64> {
        self.execs.values().next_back().copied()
    }

    /// Drops a line that will never finish, and returns its call.
    pub fn forget(&mut self, exec: u64) -> Option<u64> {
        self.execs.remove(&exec)
    }

    /// Records that a line has ended, and returns its call.
    pub fn done(&mut self, exec: u64) -> Option<u64> {
        let call = self.execs.remove(&exec)?;
        self.last = Some((exec, call));
        Some(call)
    }

    /// Whether a line that the user entered is running, as opposed to a replayed one.
    pub fn has_new_line(&self) -> bool {
        self.execs.values().any(|call| *call < REPLAYED_CALL_MIN)
    }

    /// Forgets the page's calls for a seek. Running lines continue under the calls of `call_of`.
    pub fn rewind(&mut self, call_of: impl Fn(u64) -> u64) {
        let execs =
            primitives::collect_ordered(self.execs.keys().map(|exec| (*exec, call_of(*exec))));
        let last = self.last.map(|(exec, _)| (exec, call_of(exec)));
        *self = Answers { execs, last, ..Answers::default() };
    }

    pub fn at_hold(&mut self, call: u64) {
        self.awaiting_pause.push(call);
    }

    /// Records that time has paused. That needs a frame even if no call waits for it, because a paused
    /// conductor sets no timer and would never send one.
    pub fn held(&mut self) {
        self.has_paused = true;
        for call in std::mem::take(&mut self.awaiting_pause) {
            self.acted(call, Ok(String::new()));
        }
    }

    pub fn at_end(&mut self, call: u64, actor: u16) {
        self.awaiting_exit.push((call, actor));
    }

    pub fn ended(&mut self, actor: u16) {
        for (call, _) in self.awaiting_exit.extract_if(.., |(_, a)| *a == actor).collect::<Vec<_>>()
        {
            self.acted(call, Ok(String::new()));
        }
    }

    pub fn at_health(&mut self, call: u64, port: Option<u16>) {
        self.awaiting_health.push((call, port));
    }

    pub fn check_health(&mut self, is_settled: impl Fn(Option<u16>) -> bool) {
        if self.awaiting_health.is_empty() {
            return;
        }
        let settled: Vec<_> =
            self.awaiting_health.extract_if(.., |(_, m)| is_settled(*m)).collect();
        for (call, _) in settled {
            self.acted(call, Ok(String::new()));
        }
    }

    /// Whether the page is waiting for a command or an action to finish.
    pub fn is_pending(&self) -> bool {
        let has_none = self.execs.is_empty()
            && self.awaiting_pause.is_empty()
            && self.awaiting_exit.is_empty();
        !(has_none && self.awaiting_health.is_empty())
    }

    pub fn is_waiting_for_frame(&self) -> bool {
        self.has_paused || !self.ready.is_empty()
    }

    pub fn take_ready(&mut self) -> Vec<FromLab> {
        self.has_paused = false;
        std::mem::take(&mut self.ready)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pause_that_no_call_awaits_still_gets_one_frame() {
        let mut answers = Answers::default();
        answers.held();
        assert!(answers.is_waiting_for_frame());
        assert!(answers.take_ready().is_empty());
        assert!(!answers.is_waiting_for_frame());
    }
}
