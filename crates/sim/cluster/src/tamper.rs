//! Injected bugs: faults that etcd cannot tolerate, added at the world's boundaries to show that
//! the checkers detect them. Inactive unless one is configured.

use std::collections::BTreeMap;

use bytes::Bytes;
use member::MemberBug;
use primitives::MessageKind;
use prost::Message;
use proto::etcdserverpb::{
    LeaseGrantRequest, LeaseGrantResponse, RangeRequest, RangeResponse, TxnRequest, WatchResponse,
};
use proto::method;

use crate::messages::OpenCall;
use crate::{HostCall, World};

/// Faults outside of Raft's assumptions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InjectedBug {
    /// A crash also loses this many synced bytes.
    LyingDisk { bytes: usize },
    /// Changes one byte in every `every`th append that has entries.
    TamperedEntry { every: u64 },
    /// Every `every`th linearizable read gets the response that the same request got the first
    /// time.
    StaleRead { every: u64 },
    /// Changes the last value in every `every`th non-empty serializable read.
    WrongValue { every: u64 },
    /// Every `every`th watch response with events loses its first event.
    DroppedEvent { every: u64 },
    /// Every `every`th watch response with events is delivered twice.
    DoubledEvent { every: u64 },
    /// Leases are granted for this percentage of the TTL reported to the client.
    LeaseTtl { percent: i64 },
    /// Removes the compares from transactions, as if the client forgot them.
    NoCompares,
    /// Partitions never heal.
    NoHealing,
    /// A bug injected into the members themselves.
    Member(MemberBug),
    /// A rule of Raft or etcd is switched off in all members.
    RuleOff(raft_rules::Rule),
}

impl InjectedBug {
    /// The bugs that have a name on the command line.
    pub fn all() -> Vec<(String, InjectedBug)> {
        let of_world = [
            ("lying-disk", InjectedBug::LyingDisk { bytes: 400 }),
            ("tampered-entry", InjectedBug::TamperedEntry { every: 50 }),
            ("stale-read", InjectedBug::StaleRead { every: 50 }),
            ("wrong-value", InjectedBug::WrongValue { every: 20 }),
            ("dropped-event", InjectedBug::DroppedEvent { every: 20 }),
            ("doubled-event", InjectedBug::DoubledEvent { every: 20 }),
            ("short-leases", InjectedBug::LeaseTtl { percent: 50 }),
            ("long-leases", InjectedBug::LeaseTtl { percent: 1000 }),
            ("no-compares", InjectedBug::NoCompares),
            ("no-healing", InjectedBug::NoHealing),
        ];
        let of_members = MemberBug::ALL.map(|bug| (bug.name(), InjectedBug::Member(bug)));
        of_world
            .map(|(name, injected_bug)| (name.to_string(), injected_bug))
            .into_iter()
            .chain(of_members)
            .collect()
    }
}

/// The minimum lease TTL.
const TTL_S_MIN: i64 = 2;

/// State of the injected bugs.
#[derive(Default)]
pub(crate) struct Tampering {
    /// Number of opportunities to tamper.
    count: u64,
    /// Open calls that may be tampered with: (host, call) to method and request.
    open_calls: BTreeMap<HostCall, (String, Bytes)>,
    /// The first answer to each linearizable read.
    first_replies: BTreeMap<Bytes, Bytes>,
}

impl Tampering {
    fn is_due(&mut self, every: u64) -> bool {
        self.count += 1;
        self.count.is_multiple_of(every)
    }
}

impl World {
    /// Tampers with a raft append.
    pub(crate) fn tamper_append(&mut self, bytes: Bytes, label: &member::PeerLabel) -> Bytes {
        let Some(InjectedBug::TamperedEntry { every }) = self.options.planted else { return bytes };
        if label.kind != MessageKind::Append || label.entries == 0 {
            return bytes;
        }
        if !self.tampering.is_due(every) {
            return bytes;
        }
        // A put's value has a run of `v`s near the end: one of them becomes a `w`.
        let mut bytes = bytes.to_vec();
        if let Some(byte) = bytes.iter_mut().rev().find(|byte| **byte == b'v') {
            *byte = b'w';
        }
        bytes.into()
    }

    /// Tampers with a unary request.
    pub(crate) fn tamper_request(&mut self, call: HostCall, method: &str, request: Bytes) -> Bytes {
        let Some(injected_bug) = self.options.planted else { return request };
        self.tampering.open_calls.insert(call, (method.to_owned(), request.clone()));
        match (injected_bug, method) {
            (InjectedBug::LeaseTtl { percent }, method::lease::LEASE_GRANT) => {
                let Ok(mut grant) = LeaseGrantRequest::decode(request.clone()) else {
                    return request;
                };
                grant.ttl = grant.ttl * percent / 100;
                grant.encode_to_vec().into()
            }
            (InjectedBug::NoCompares, method::kv::TXN) => {
                let Ok(mut txn) = TxnRequest::decode(request.clone()) else { return request };
                txn.compare.clear();
                txn.encode_to_vec().into()
            }
            _ => request,
        }
    }

    /// Tampers with the reply to a unary request.
    pub(crate) fn tamper_reply(&mut self, open: &OpenCall, reply: Bytes) -> Bytes {
        let Some(injected_bug) = self.options.planted else { return reply };
        let original = self.tampering.open_calls.remove(&open.client);
        let Some((method, request)) = original else { return reply };
        match (injected_bug, method.as_str()) {
            (InjectedBug::LeaseTtl { .. }, method::lease::LEASE_GRANT) => {
                restore_requested_ttl(request, reply)
            }
            (InjectedBug::StaleRead { every }, method::kv::RANGE) => {
                let serializable =
                    RangeRequest::decode(request.clone()).is_ok_and(|range| range.serializable);
                if serializable {
                    return reply;
                }
                let first =
                    self.tampering.first_replies.entry(request).or_insert_with(|| reply.clone());
                let first = first.clone();
                if self.tampering.is_due(every) { first } else { reply }
            }
            (InjectedBug::WrongValue { every }, method::kv::RANGE) => {
                self.tamper_read_value(every, request, reply)
            }
            _ => reply,
        }
    }

    fn tamper_read_value(&mut self, every: u64, request: Bytes, reply: Bytes) -> Bytes {
        let range_request = RangeRequest::decode(request).ok().filter(|range| range.serializable);
        let response = range_request.and_then(|_| RangeResponse::decode(reply.clone()).ok());
        let Some(mut response) = response.filter(|response| !response.kvs.is_empty()) else {
            return reply;
        };
        if !self.tampering.is_due(every) {
            return reply;
        }
        if let Some(last) = response.kvs.last_mut() {
            last.value = Bytes::from_static(b"another value");
        }
        response.encode_to_vec().into()
    }

    /// Passes on, changes or duplicates a stream response.
    pub(crate) fn tamper_message(&mut self, message: Bytes) -> Vec<Bytes> {
        let every = match self.options.planted {
            Some(InjectedBug::DroppedEvent { every } | InjectedBug::DoubledEvent { every }) => {
                every
            }
            _ => return vec![message],
        };
        // A keep-alive response decodes as a watch response without events.
        let Ok(mut response) = WatchResponse::decode(message.clone()) else { return vec![message] };
        if response.events.is_empty() || !self.tampering.is_due(every) {
            return vec![message];
        }
        if matches!(self.options.planted, Some(InjectedBug::DoubledEvent { .. })) {
            return vec![message.clone(), message];
        }
        response.events.remove(0);
        vec![response.encode_to_vec().into()]
    }
}

/// Reports the requested TTL to the client, hiding the changed one.
fn restore_requested_ttl(request: Bytes, reply: Bytes) -> Bytes {
    let requested_ttl = LeaseGrantRequest::decode(request).map(|request| request.ttl);
    match (requested_ttl, LeaseGrantResponse::decode(reply.clone())) {
        (Ok(ttl), Ok(mut response)) => {
            response.ttl = ttl.max(TTL_S_MIN);
            response.encode_to_vec().into()
        }
        _ => reply,
    }
}
