//! Observations queued for checking later, so that checks can overlap with members that run on
//! other threads.

use bytes::Bytes;
use member::Trace;

use super::clients::Seen;
use super::{Checkers, What};
use crate::{HostInput, Micros};

/// An owned copy of one observation. A call is identified by (host, call number).
pub(crate) enum Observation {
    /// A member emitted a trace.
    Trace { member: u16, trace: Trace },
    /// A member acknowledged the write at this index.
    Acknowledged { member: u16, index: u64 },
    /// The inputs that a host received in one turn.
    Heard { host: u16, inputs: Vec<HostInput> },
    /// A host called a member. `member` is `None` if no member listens at the address.
    Asked { call: (u16, u64), member: Option<u16>, method: String, request: Bytes },
    /// A host opened a stream.
    Opened { call: (u16, u64), method: String },
    /// A host sent a message on a stream.
    Sent { call: (u16, u64), message: Bytes },
    /// A host cancelled the call.
    GaveUp { call: (u16, u64) },
}

impl Checkers {
    /// Queues an observation for [`Checkers::catch_up`].
    pub(crate) fn saw(&mut self, time: Micros, sight: Observation) {
        self.backlog.push((time, sight));
    }

    /// Checks all queued observations.
    pub(crate) fn catch_up(&mut self) {
        let mut backlog = std::mem::take(&mut self.backlog);
        for (time, sight) in backlog.drain(..) {
            self.now = time;
            self.judge(sight);
        }
        self.backlog = backlog;
    }

    fn judge(&mut self, sight: Observation) {
        match sight {
            Observation::Trace { member, trace } => self.trace(member, &trace),
            Observation::Acknowledged { member, index } => {
                self.dispatch(member, What::Acknowledged { index });
            }
            Observation::Heard { host, inputs } => {
                inputs.iter().for_each(|input| self.host_heard(host, input));
            }
            Observation::Asked { call, member, method, request } => {
                if let Some(member) = member {
                    let (method, request) = (method.as_str(), &request);
                    self.losses.asked(call, member, method, request);
                    let asked = What::Asked { host: call.0, call: call.1, method, request };
                    self.dispatch(member, asked);
                }
                self.see(&Seen::Asked { call, method: &method, request: &request });
            }
            Observation::Opened { call, method } => {
                self.see(&Seen::Opened { call, method: &method })
            }
            Observation::Sent { call, message } => {
                self.see(&Seen::Sent { call, message: &message })
            }
            Observation::GaveUp { call } => self.gave_up(call),
        }
    }
}
