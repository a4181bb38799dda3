//! Observations queued for checking later, so that checks can overlap with members that run on
//! other threads.

use bytes::Bytes;
use member::Trace;

use super::clients::BoundaryEvent;
use super::{Checkers, StepEvent};
use crate::{HostCall, HostId, HostInput, MemberIndex, Micros};

/// An owned copy of one observation.
pub(crate) enum Observation {
    /// A member emitted a trace.
    Trace { member: MemberIndex, trace: Trace },
    /// A member acknowledged the write at this index.
    Acknowledged { member: MemberIndex, index: u64 },
    /// The inputs that a host received in one turn.
    HostInputs { host: HostId, inputs: Vec<HostInput> },
    /// A host called a member. `member` is `None` if no member listens at the address.
    Called { call: HostCall, member: Option<MemberIndex>, method: String, request: Bytes },
    /// A host opened a stream.
    Opened { call: HostCall, method: String },
    /// A host sent a message on a stream.
    Sent { call: HostCall, message: Bytes },
    /// A host cancelled the call.
    Cancelled { call: HostCall },
}

impl Checkers {
    /// Queues an observation for [`Checkers::process_backlog`].
    pub(crate) fn enqueue(&mut self, time: Micros, observation: Observation) {
        self.backlog.push((time, observation));
    }

    /// Checks all queued observations.
    pub(crate) fn process_backlog(&mut self) {
        let mut backlog = std::mem::take(&mut self.backlog);
        for (time, observation) in backlog.drain(..) {
            self.now = time;
            self.check_observation(observation);
        }
        self.backlog = backlog;
    }

    fn check_observation(&mut self, observation: Observation) {
        match observation {
            Observation::Trace { member, trace } => self.check_trace(member, &trace),
            Observation::Acknowledged { member, index } => {
                self.dispatch(member, StepEvent::Acknowledged { index });
            }
            Observation::HostInputs { host, inputs } => {
                for input in &inputs {
                    self.check_host_input(host, input);
                }
            }
            Observation::Called { call, member, method, request } => {
                if let Some(member) = member {
                    let method = method.as_str();
                    let request = &request;
                    self.losses.record_request(call, member, method, request);
                    let event = StepEvent::Called { call, method, request };
                    self.dispatch(member, event);
                }
                self.notify_client_checker(&BoundaryEvent::Called {
                    call,
                    method: &method,
                    request: &request,
                });
            }
            Observation::Opened { call, method } => {
                self.notify_client_checker(&BoundaryEvent::Opened { call, method: &method })
            }
            Observation::Sent { call, message } => {
                self.notify_client_checker(&BoundaryEvent::Sent { call, message: &message })
            }
            Observation::Cancelled { call } => self.record_cancellation(call),
        }
    }
}
