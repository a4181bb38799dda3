//! Checks client responses against the applied log, one property per file.
//!
//! Members report the entries they apply ([`member::Trace::Entries`]), and the world reports each
//! host's requests and responses with their times. [`Linearizable`]
//! replays the log on the model in crate `history`. The other properties are checked against that
//! replay.
//!
//! Every entry must come from a client's write, except those that members propose themselves: lease
//! expiry, automatic compaction, and keys under the name of a requested lock or election.
//!
//! The checks are behind the [`ClientChecker`] trait, so a build that does not use them links none
//! of this code. Only the simulation enables them, because tracing every entry in full reduces put
//! throughput. In the page, clients are checked by revision order.
//!
//! These answers are not checked:
//!
//! - Status, MemberList and LeaseLeases report one member's own state, which may lag by any amount.
//! - The answers of the Auth service, for which the model has no users. `equal_states` compares the
//!   users and roles themselves.
//! - Errors that leave open whether a write took effect, such as timeouts.

mod lease_rules;
mod linearizable;
mod serializable_reads;
#[cfg(test)]
mod tests;
mod watch_guarantees;
mod wire;

use std::collections::BTreeMap;

use bytes::Bytes;
use history::request::Request;
use history::revisions::Replay;
use member::{AppliedEntry, Trace};
use primitives::Role;
use prost::Message;
use proto::etcdserverpb::InternalRaftRequest;
use proto::{Profile, Status};

use crate::{HostCall, HostId, MemberIndex, Micros};
use linearizable::Linearizable;

/// Counts of the items checked.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct CheckedCounts {
    /// Entries of the applied log.
    pub entries: u64,
    /// Responses to reads and writes.
    pub answers: u64,
    /// Responses that could not be checked because they depend on discarded history.
    pub not_judged: u64,
    /// Watches that were created.
    pub watches: u64,
    /// Events sent to those watches.
    pub watch_events: u64,
    /// Delete events that a watch missed because of etcd issue 18089.
    pub tombstones_lost: u64,
    /// Progress notifications that overtook events because of etcd issue 15220.
    pub early_progress: u64,
    /// Leases that ended before their TTL while a client's revocation was undecided.
    pub leases_revoked: u64,
    /// Leases that ended before their TTL, when an earlier lease's expiry could have been repeated.
    pub repeated_expiries: u64,
    /// Wrong answers about a lease's existence that a deposed leader may have given.
    pub deposed_answers: u64,
    /// Leases that expired.
    pub leases_expired: u64,
}

/// An observation at the cluster's boundary. A call is identified by (host, call number).
pub(crate) enum BoundaryEvent<'a> {
    Called {
        call: HostCall,
        method: &'a str,
        request: &'a Bytes,
    },
    Answered {
        call: HostCall,
        result: &'a Result<Bytes, Status>,
    },
    /// The call reached no member.
    Refused {
        call: HostCall,
    },
    /// The call will never get a response.
    Lost {
        call: HostCall,
    },
    Opened {
        call: HostCall,
        method: &'a str,
    },
    Sent {
        call: HostCall,
        message: &'a Bytes,
    },
    Received {
        call: HostCall,
        message: &'a Bytes,
    },
    /// A trace from a member.
    Traced {
        member: MemberIndex,
        trace: &'a Trace,
    },
    /// A member's process ended.
    Ended {
        member: MemberIndex,
    },
    Finish,
}

/// A checker of client-visible behaviour.
pub(crate) trait ClientChecker {
    /// Names of its properties.
    fn property_names(&self) -> Vec<&'static str>;
    /// Processes one observation. Returns each violated property with a description.
    fn observe(&mut self, now: Micros, seen: &BoundaryEvent<'_>) -> Vec<(&'static str, String)>;
    fn counts(&self) -> CheckedCounts;
}

/// An open call.
pub(crate) struct Call {
    pub(crate) op: u64,
    pub(crate) host: HostId,
    pub(crate) method: String,
    pub(crate) bytes: Bytes,
    /// The request in the model's terms, or `None` if the model does not support it.
    pub(crate) request: Option<Request>,
}

/// The events passed to every property other than linearizability.
pub(crate) enum PropertyEvent<'a> {
    Called(&'a Call),
    /// A response or an error.
    Answered(&'a Call, &'a Result<Bytes, Status>),
    /// The call reached no member.
    Refused(&'a Call),
    Opened {
        call: HostCall,
        method: &'a str,
    },
    Sent {
        call: HostCall,
        message: &'a Bytes,
    },
    Received {
        call: HostCall,
        message: &'a Bytes,
    },
    StreamEnded {
        call: HostCall,
    },
    /// A request entry, when the first member applies it.
    Applied(&'a InternalRaftRequest),

    Role {
        member: MemberIndex,
        role: Role,
    },
    Ended {
        member: MemberIndex,
    },
    Finish,
}

/// A property other than linearizability.
pub(crate) trait Property {
    fn name(&self) -> &'static str;
    /// `replay` is the model after all applied entries.
    fn observe(&mut self, now: Micros, replay: &Replay, event: &PropertyEvent<'_>) -> Vec<String>;
    fn add_counts(&self, totals: &mut CheckedCounts);
}

/// All client-visible properties.
pub(crate) struct ClientProperties {
    linearizable: Linearizable,
    properties: Vec<Box<dyn Property>>,
    open: BTreeMap<HostCall, Call>,
    last_op: u64,
    /// The highest index that any member has applied.
    applied: u64,
    entries: u64,
}

impl ClientProperties {
    /// `oldest` is the oldest release that a member runs.
    pub(crate) fn new(oldest: Profile) -> Self {
        ClientProperties {
            linearizable: Linearizable::default(),
            properties: vec![
                Box::<serializable_reads::SerializableReads>::default(),
                Box::new(watch_guarantees::WatchGuarantees::new(oldest)),
                Box::<lease_rules::LeaseRules>::default(),
            ],
            open: BTreeMap::new(),
            last_op: 0,
            applied: 0,
            entries: 0,
        }
    }

    fn dispatch(
        &mut self,
        now: Micros,
        event: &PropertyEvent<'_>,
        found: &mut Vec<(&'static str, String)>,
    ) {
        let replay = self.linearizable.replay();
        for property in &mut self.properties {
            let name = property.name();
            let broken = property.observe(now, replay, event);
            found.extend(broken.into_iter().map(|text| (name, text)));
        }
    }

    /// Processes the entries that no member has applied before.
    fn apply_entries(
        &mut self,
        now: Micros,
        first_index: u64,
        entries: &[AppliedEntry],
        found: &mut Vec<(&'static str, String)>,
    ) {
        if first_index > self.applied + 1 {
            let text = format!("no member has applied entry {}", self.applied + 1);
            found.push((self.linearizable.name(), text));
        }
        for (index, entry) in (first_index..).zip(entries) {
            if index <= self.applied {
                continue;
            }
            self.applied = index;
            self.entries += 1;

            if entry.data.is_empty() || entry.refused {
                continue;
            }
            let Ok(request) = InternalRaftRequest::decode(entry.data.clone()) else { continue };
            if let Some(request) = wire::convert_entry(&request) {
                self.linearizable.record_applied(request, index);
            }
            self.dispatch(now, &PropertyEvent::Applied(&request), found);
        }
    }
}

impl ClientChecker for ClientProperties {
    fn property_names(&self) -> Vec<&'static str> {
        let others = self.properties.iter().map(|property| property.name());
        std::iter::once(self.linearizable.name()).chain(others).collect()
    }

    fn observe(&mut self, now: Micros, seen: &BoundaryEvent<'_>) -> Vec<(&'static str, String)> {
        let mut found = Vec::new();
        match *seen {
            BoundaryEvent::Called { call, method, request } => {
                self.last_op += 1;
                let open_call = Call {
                    op: self.last_op,
                    host: call.host,
                    method: method.to_owned(),
                    bytes: request.clone(),
                    request: wire::decode_request(method, request),
                };
                self.linearizable.record_request(now, &open_call);
                self.dispatch(now, &PropertyEvent::Called(&open_call), &mut found);
                self.open.insert(call, open_call);
            }

            // Only unary calls are in `open`, so any other end is that of a stream.
            BoundaryEvent::Answered { call, result } => match self.open.remove(&call) {
                Some(open_call) => {
                    self.linearizable.record_response(now, &open_call, result);
                    self.dispatch(now, &PropertyEvent::Answered(&open_call, result), &mut found);
                }
                None => self.dispatch(now, &PropertyEvent::StreamEnded { call }, &mut found),
            },
            BoundaryEvent::Refused { call } | BoundaryEvent::Lost { call } => {
                match self.open.remove(&call) {
                    Some(open_call) => {
                        let is_refused = matches!(seen, BoundaryEvent::Refused { .. });
                        self.linearizable.record_unanswered(&open_call, is_refused);
                        if is_refused {
                            self.dispatch(now, &PropertyEvent::Refused(&open_call), &mut found);
                        }
                    }
                    None => self.dispatch(now, &PropertyEvent::StreamEnded { call }, &mut found),
                }
            }

            BoundaryEvent::Opened { call, method } => {
                self.dispatch(now, &PropertyEvent::Opened { call, method }, &mut found);
            }
            BoundaryEvent::Sent { call, message } => {
                self.dispatch(now, &PropertyEvent::Sent { call, message }, &mut found);
            }
            BoundaryEvent::Received { call, message } => {
                self.dispatch(now, &PropertyEvent::Received { call, message }, &mut found);
            }

            BoundaryEvent::Traced { member, trace } => match trace {
                Trace::Entries { first_index, entries } => {
                    self.apply_entries(now, *first_index, entries, &mut found);
                }
                Trace::Role { role, .. } => {
                    self.dispatch(now, &PropertyEvent::Role { member, role: *role }, &mut found);
                }
                _ => {}
            },
            BoundaryEvent::Ended { member } => {
                self.dispatch(now, &PropertyEvent::Ended { member }, &mut found)
            }
            BoundaryEvent::Finish => self.dispatch(now, &PropertyEvent::Finish, &mut found),
        }
        found.extend(self.linearizable.take_new_violations());
        found
    }

    fn counts(&self) -> CheckedCounts {
        let mut counts = CheckedCounts { entries: self.entries, ..CheckedCounts::default() };
        self.linearizable.add_counts(&mut counts);
        for property in &self.properties {
            property.add_counts(&mut counts);
        }
        counts
    }
}
