//! Forwards a machine's activity to the tip generator and to the recorder for goal checks.

use std::rc::Rc;

use machine::{Audience, Traffic};
use primitives::Micros;

use crate::activity::ActivityLog;
use crate::teach::Tips;

/// Each console has its own `Tips`. `ActivityLog` is shared by the whole machine.
pub(crate) struct Listeners {
    pub(crate) teacher: Tips,
    heard: Rc<ActivityLog>,
}

impl Listeners {
    pub(crate) fn new(heard: Rc<ActivityLog>) -> Listeners {
        Listeners { teacher: Tips::default(), heard }
    }
}

impl Audience for Listeners {
    fn printed(&self, now_us: Micros, bytes: &[u8]) {
        self.teacher.hear(bytes);
        self.heard.print(now_us, bytes);
    }

    fn stream(&self, now_us: Micros, call: u64, traffic: Traffic<'_>) {
        self.heard.stream(now_us, call, traffic);
    }

    fn waits(&self, exec: u64) -> Option<String> {
        self.teacher.waits(exec)
    }
}
