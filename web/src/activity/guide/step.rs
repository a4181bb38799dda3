//! The engine of a step, in a lesson or a drill: its phase, and the checks of its goals. Pure.
//!
//! Goals are checked after every command, and once per second of virtual time.

use crate::activity::update::Update;
use frame::ToLab;
use host_query::Step;
use world_view::Frame;

const INTERVAL_US: u64 = 1_000_000;

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) enum Phase {
    /// The session is starting, or its set-up is running.
    #[default]
    Preparing,
    Open,
    Passed,
    Failed(String),
}

/// The check that is under way, and the last one that was answered.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct Checks {
    pub(crate) pending_call: Option<u64>,
    pub(crate) checked_us: u64,
}

impl Checks {
    pub(crate) fn is_due(self, frame: &Frame) -> bool {
        // The simulation may have paused at the very moment that a goal is about.
        let interval_us = if frame.held { 1 } else { INTERVAL_US };
        self.pending_call.is_none() && frame.time_us >= self.checked_us + interval_us
    }

    pub(crate) fn answered(frame: &Frame) -> Checks {
        Checks { pending_call: None, checked_us: frame.time_us }
    }
}

/// An activity that has a step.
pub(crate) trait HasStep {
    fn checks(&mut self) -> &mut Checks;
}

impl<A: HasStep> Update<'_, A> {
    /// Records the beginning of a step. Its first check opens it.
    pub(crate) fn begin_checks(&mut self, id: String, step: Step) {
        let call = self.next_call();
        self.own.checks().pending_call = Some(call);
        self.send(ToLab::NamedStep { call, id, step: step.into() });
    }

    pub(crate) fn check_goals(&mut self) {
        // The user may have rewound into the set-up.
        if self.state.session.branches.current_step().is_some() {
            let call = self.next_call();
            self.own.checks().pending_call = Some(call);
            self.send(ToLab::EvaluateStep { call });
        }
    }
}
