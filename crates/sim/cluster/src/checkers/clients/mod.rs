//! Checks client responses against the applied log, one property per file.
//!
//! Members report the entries they apply ([`member::Trace::Entries`]), and the world reports each
//! host's requests and responses with their times. [`Linearizable`](linearizable::Linearizable)
//! replays the log on the model in crate `history`. The other properties are checked against that
//! replay.
//!
//! Every entry must come from a client's write, except those that members propose themselves: lease
//! expiry, automatic compaction, and keys under the name of a requested lock or election.
//!
//! The checks are behind the [`Judge`] trait, so a build that does not use them links none of this
//! code. Only the simulation enables them, because tracing every entry in full reduces put
//! throughput. In the page, clients are checked by revision order.
//!
//! Not checked: auth responses and a member's reports about itself (Status, MemberList).

mod lease_rules;
mod linearizable;
mod serializable_reads;
#[cfg(test)]
mod tests;
mod watch_guarantees;
mod wire;

use std::collections::BTreeMap;

use bytes::Bytes;
use history::past::Replay;
use history::request::Request;
use member::{AppliedEntry, Trace};
use primitives::Role;
use prost::Message;
use proto::Status;
use proto::etcdserverpb::InternalRaftRequest;

use crate::Micros;
use linearizable::Linearizable;

/// Counts of the items checked.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Judged {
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
    /// Leases that expired.
    pub leases_expired: u64,
}

/// An observation at the cluster's boundary. A call is identified by (host, call number).
pub(crate) enum Seen<'a> {
    Asked {
        call: (u16, u64),
        method: &'a str,
        request: &'a Bytes,
    },
    Answered {
        call: (u16, u64),
        result: &'a Result<Bytes, Status>,
    },
    /// The call reached no member.
    Refused {
        call: (u16, u64),
    },
    /// The call will never get a response.
    Lost {
        call: (u16, u64),
    },
    Opened {
        call: (u16, u64),
        method: &'a str,
    },
    Sent {
        call: (u16, u64),
        message: &'a Bytes,
    },
    Received {
        call: (u16, u64),
        message: &'a Bytes,
    },
    /// A trace from a member.
    Traced {
        member: u16,
        trace: &'a Trace,
    },
    /// A member's process ended.
    Ended {
        member: u16,
    },
    Finish,
}

/// A checker of client-visible behaviour.
pub(crate) trait Judge {
    /// Names of its properties.
    fn names(&self) -> Vec<&'static str>;
    /// Processes one observation. Returns each violated property with a description.
    fn see(&mut self, now: Micros, seen: &Seen<'_>) -> Vec<(&'static str, String)>;
    fn judged(&self) -> Judged;
}

/// An open call.
pub(crate) struct Call {
    pub(crate) op: u64,
    pub(crate) host: u16,
    pub(crate) method: String,
    pub(crate) bytes: Bytes,
    /// The request in the model's terms, or `None` if the model does not support it.
    pub(crate) request: Option<Request>,
}

/// The events passed to every property other than linearizability.
pub(crate) enum What<'a> {
    Asked(&'a Call),
    /// A response or an error.
    Answered(&'a Call, &'a Result<Bytes, Status>),
    Opened {
        call: (u16, u64),
        method: &'a str,
    },
    Sent {
        call: (u16, u64),
        message: &'a Bytes,
    },
    Received {
        call: (u16, u64),
        message: &'a Bytes,
    },
    StreamEnded {
        call: (u16, u64),
    },
    /// A request entry, when the first member applies it.
    Applied(&'a InternalRaftRequest),
    /// Likewise for an entry without a request: a new leader's first entry or a membership change.
    AppliedEmpty,
    Role {
        member: u16,
        role: Role,
    },
    Ended {
        member: u16,
    },
    Finish,
}

/// A property other than linearizability.
pub(crate) trait Property {
    fn name(&self) -> &'static str;
    /// `replay` is the model after all applied entries.
    fn see(&mut self, now: Micros, replay: &Replay, what: &What<'_>) -> Vec<String>;
    fn count(&self, judged: &mut Judged);
}

/// All client-visible properties.
pub(crate) struct Clients {
    linearizable: Linearizable,
    properties: Vec<Box<dyn Property>>,
    open: BTreeMap<(u16, u64), Call>,
    last_op: u64,
    /// The highest index that any member has applied.
    applied: u64,
    entries: u64,
}

impl Clients {
    pub(crate) fn new() -> Self {
        Clients {
            linearizable: Linearizable::default(),
            properties: vec![
                Box::<serializable_reads::SerializableReads>::default(),
                Box::<watch_guarantees::WatchGuarantees>::default(),
                Box::<lease_rules::LeaseRules>::default(),
            ],
            open: BTreeMap::new(),
            last_op: 0,
            applied: 0,
            entries: 0,
        }
    }

    fn dispatch(&mut self, now: Micros, what: &What<'_>, found: &mut Vec<(&'static str, String)>) {
        let replay = self.linearizable.replay();
        for property in &mut self.properties {
            let name = property.name();
            let broken = property.see(now, replay, what);
            found.extend(broken.into_iter().map(|text| (name, text)));
        }
    }

    /// Processes the entries that no member has applied before.
    fn entries(
        &mut self,
        now: Micros,
        first_index: u64,
        entries: &[AppliedEntry],
        found: &mut Vec<(&'static str, String)>,
    ) {
        if first_index > self.applied + 1 {
            let text = format!("entry {} was applied by nobody", self.applied + 1);
            found.push((self.linearizable.name(), text));
        }
        for (index, entry) in (first_index..).zip(entries) {
            if index <= self.applied {
                continue;
            }
            self.applied = index;
            self.entries += 1;
            if entry.data.is_empty() {
                self.dispatch(now, &What::AppliedEmpty, found);
            }
            if entry.data.is_empty() || entry.refused {
                continue;
            }
            let Ok(request) = InternalRaftRequest::decode(entry.data.clone()) else { continue };
            if let Some(request) = wire::entry(&request) {
                self.linearizable.applied(request, index);
            }
            self.dispatch(now, &What::Applied(&request), found);
        }
    }
}

impl Judge for Clients {
    fn names(&self) -> Vec<&'static str> {
        let others = self.properties.iter().map(|property| property.name());
        std::iter::once(self.linearizable.name()).chain(others).collect()
    }

    fn see(&mut self, now: Micros, seen: &Seen<'_>) -> Vec<(&'static str, String)> {
        let mut found = Vec::new();
        match *seen {
            Seen::Asked { call, method, request } => {
                self.last_op += 1;
                let asked = Call {
                    op: self.last_op,
                    host: call.0,
                    method: method.to_owned(),
                    bytes: request.clone(),
                    request: wire::request(method, request),
                };
                self.linearizable.asked(now, &asked);
                self.dispatch(now, &What::Asked(&asked), &mut found);
                self.open.insert(call, asked);
            }
            Seen::Answered { call, result } => match self.open.remove(&call) {
                Some(asked) => {
                    self.linearizable.answered(now, &asked, result);
                    self.dispatch(now, &What::Answered(&asked, result), &mut found);
                }
                None => self.dispatch(now, &What::StreamEnded { call }, &mut found),
            },
            Seen::Refused { call } | Seen::Lost { call } => match self.open.remove(&call) {
                Some(asked) => {
                    self.linearizable.unanswered(&asked, matches!(seen, Seen::Refused { .. }));
                }
                None => self.dispatch(now, &What::StreamEnded { call }, &mut found),
            },
            Seen::Opened { call, method } => {
                self.dispatch(now, &What::Opened { call, method }, &mut found);
            }
            Seen::Sent { call, message } => {
                self.dispatch(now, &What::Sent { call, message }, &mut found);
            }
            Seen::Received { call, message } => {
                self.dispatch(now, &What::Received { call, message }, &mut found);
            }
            Seen::Traced { member, trace } => match trace {
                Trace::Entries { first_index, entries } => {
                    self.entries(now, *first_index, entries, &mut found);
                }
                Trace::Role { role, .. } => {
                    self.dispatch(now, &What::Role { member, role: *role }, &mut found);
                }
                _ => {}
            },
            Seen::Ended { member } => self.dispatch(now, &What::Ended { member }, &mut found),
            Seen::Finish => self.dispatch(now, &What::Finish, &mut found),
        }
        found.extend(self.linearizable.take_new());
        found
    }

    fn judged(&self) -> Judged {
        let mut judged = Judged { entries: self.entries, ..Judged::default() };
        self.linearizable.count(&mut judged);
        for property in &self.properties {
            property.count(&mut judged);
        }
        judged
    }
}
