//! Forwards a machine's activity to the tip generator and to the recorder for goal checks.

use std::rc::Rc;

use machine::{Observer, StreamEvent};
use primitives::Micros;

use crate::activity::ActivityLog;
use crate::tips::Tips;

/// Each console has its own `Tips`. `ActivityLog` is shared by the whole machine.
pub(crate) struct Listeners {
    pub(crate) tips: Tips,
    activity: Rc<ActivityLog>,
}

impl Listeners {
    pub(crate) fn new(activity: Rc<ActivityLog>) -> Listeners {
        Listeners { tips: Tips::default(), activity }
    }
}

impl Observer for Listeners {
    fn on_output(&self, now_us: Micros, bytes: &[u8]) {
        self.tips.record_output();
        self.activity.record_output(now_us, bytes);
    }

    fn on_stream_event(&self, now_us: Micros, call: u64, traffic: StreamEvent<'_>) {
        self.activity.record_traffic(now_us, call, traffic);
    }

    fn on_input_wait(&self, exec: u64) -> Option<primitives::Sentence> {
        self.tips.waiting_for_input_tip(exec)
    }
}
