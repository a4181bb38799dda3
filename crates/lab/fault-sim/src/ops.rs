//! Random requests of every kind for the simulated clients.

use bytes::Bytes;
use prost::Message;
use proto::etcdserverpb::alarm_request::AlarmAction;
use proto::etcdserverpb::compare::{CompareResult, CompareTarget, TargetUnion};
use proto::etcdserverpb::range_request::{SortOrder, SortTarget};
use proto::etcdserverpb::request_op::Request as Union;
use proto::etcdserverpb::*;
use proto::method;

use super::rng::Rng;
use super::shared::SharedState;

/// A kind of operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Kind {
    Put,
    Delete,
    Txn,
    Range,
    SerializableRange,
    OldRange,
    ReadTxn,
    Compact,
    LeaseGrant,
    LeaseRevoke,
    LeaseTimeToLive,
    LeaseLeases,
    MoveLeader,
    HashKv,
    Hash,
    Defragment,
    Status,
    MemberList,
    AlarmList,
}

impl Kind {
    pub(crate) const ALL: [Kind; 19] = [
        Kind::Put,
        Kind::Delete,
        Kind::Txn,
        Kind::Range,
        Kind::SerializableRange,
        Kind::OldRange,
        Kind::ReadTxn,
        Kind::Compact,
        Kind::LeaseGrant,
        Kind::LeaseRevoke,
        Kind::LeaseTimeToLive,
        Kind::LeaseLeases,
        Kind::MoveLeader,
        Kind::HashKv,
        Kind::Hash,
        Kind::Defragment,
        Kind::Status,
        Kind::MemberList,
        Kind::AlarmList,
    ];

    /// Its maximum weight in a mix.
    pub(crate) fn weight_max(self) -> u64 {
        match self {
            Kind::Put => 30,
            Kind::Txn | Kind::Range => 15,
            Kind::Delete | Kind::SerializableRange | Kind::OldRange | Kind::ReadTxn => 8,
            Kind::Compact | Kind::LeaseGrant | Kind::LeaseRevoke => 3,
            _ => 1,
        }
    }

    pub(crate) fn name(self) -> &'static str {
        match self {
            Kind::Put => "put",
            Kind::Delete => "delete",
            Kind::Txn => "txn",
            Kind::Range => "range",
            Kind::SerializableRange => "serializable range",
            Kind::OldRange => "old range",
            Kind::ReadTxn => "read txn",
            Kind::Compact => "compact",
            Kind::LeaseGrant => "lease grant",
            Kind::LeaseRevoke => "lease revoke",
            Kind::LeaseTimeToLive => "lease ttl",
            Kind::LeaseLeases => "lease list",
            Kind::MoveLeader => "move leader",
            Kind::HashKv => "hash kv",
            Kind::Hash => "hash",
            Kind::Defragment => "defragment",
            Kind::Status => "status",
            Kind::MemberList => "member list",
            Kind::AlarmList => "alarm list",
        }
    }

    /// Generates a request: the gRPC path and the message.
    pub(crate) fn random_request(
        self,
        rng: &mut Rng,
        view: &mut SharedState,
    ) -> (&'static str, Bytes) {
        match self {
            Kind::Put => (method::kv::PUT, encode_message(&random_put(rng, view, true))),
            Kind::Delete => (method::kv::DELETE_RANGE, encode_message(&random_delete(rng, view))),
            Kind::Txn => (method::kv::TXN, encode_message(&random_txn(rng, view, 1))),
            Kind::Range => (method::kv::RANGE, encode_message(&random_range(rng, view))),
            Kind::SerializableRange => {
                let range = RangeRequest { serializable: true, ..random_range(rng, view) };
                (method::kv::RANGE, encode_message(&range))
            }
            Kind::OldRange => {
                let revision = random_revision(rng, view);
                let serializable = rng.roll_percent(30);
                let range = RangeRequest { revision, serializable, ..random_range(rng, view) };
                (method::kv::RANGE, encode_message(&range))
            }
            Kind::ReadTxn => {
                let serializable = rng.roll_percent(30);
                let ops = |rng: &mut Rng, view: &mut SharedState| -> Vec<RequestOp> {
                    let range = |rng: &mut Rng, view: &mut SharedState| {
                        let range = RangeRequest { serializable, ..random_range(rng, view) };
                        RequestOp { request: Some(Union::RequestRange(range)) }
                    };
                    (0..rng.in_range(1, 3)).map(|_| range(rng, view)).collect()
                };
                let compare = vec![random_compare(rng, view)];
                let success = ops(rng, view);
                let failure = ops(rng, view);
                (method::kv::TXN, encode_message(&TxnRequest { compare, success, failure }))
            }
            Kind::Compact => {
                let revision = random_revision(rng, view);
                let physical = rng.roll_percent(30);
                (method::kv::COMPACT, encode_message(&CompactionRequest { revision, physical }))
            }
            Kind::LeaseGrant => {
                let id = if rng.roll_percent(30) { rng.in_range(1, 20) as i64 } else { 0 };
                let ttl = rng.in_range(1, 8) as i64;
                (method::lease::LEASE_GRANT, encode_message(&LeaseGrantRequest { ttl, id }))
            }
            Kind::LeaseRevoke => (
                method::lease::LEASE_REVOKE,
                encode_message(&LeaseRevokeRequest { id: random_lease(rng, view) }),
            ),
            Kind::LeaseTimeToLive => {
                let request = LeaseTimeToLiveRequest { id: random_lease(rng, view), keys: true };
                (method::lease::LEASE_TIME_TO_LIVE, encode_message(&request))
            }
            Kind::LeaseLeases => {
                (method::lease::LEASE_LEASES, encode_message(&LeaseLeasesRequest {}))
            }
            Kind::MoveLeader => {
                let target_id = view.random_voter(rng);
                (method::maintenance::MOVE_LEADER, encode_message(&MoveLeaderRequest { target_id }))
            }
            Kind::HashKv => {
                let revision = if rng.roll_percent(50) { 0 } else { random_revision(rng, view) };
                (method::maintenance::HASH_KV, encode_message(&HashKvRequest { revision }))
            }
            Kind::Hash => (method::maintenance::HASH, encode_message(&HashRequest {})),
            Kind::Defragment => {
                (method::maintenance::DEFRAGMENT, encode_message(&DefragmentRequest {}))
            }
            Kind::Status => (method::maintenance::STATUS, encode_message(&StatusRequest {})),
            Kind::MemberList => {
                let linearizable = rng.roll_percent(50);
                (method::cluster::MEMBER_LIST, encode_message(&MemberListRequest { linearizable }))
            }
            Kind::AlarmList => (
                method::maintenance::ALARM,
                encode_message(&build_alarm_request(AlarmAction::Get, 0)),
            ),
        }
    }
}

pub(crate) fn encode_message(message: &impl Message) -> Bytes {
    message.encode_to_vec().into()
}

pub(crate) fn build_alarm_request(action: AlarmAction, member_id: u64) -> AlarmRequest {
    let kind = if action == AlarmAction::Get { AlarmType::None } else { AlarmType::Nospace };
    AlarmRequest { action: action as i32, member_id, alarm: kind as i32 }
}

/// A put with a unique value.
pub(crate) fn random_put(rng: &mut Rng, view: &mut SharedState, is_standalone: bool) -> PutRequest {
    let mut put = PutRequest {
        key: random_key(rng, view),
        value: view.fresh_value(),
        prev_kv: rng.roll_percent(30),
        ..PutRequest::default()
    };
    match rng.below(10) {
        0 | 1 => put.lease = random_lease(rng, view),
        2 => put.ignore_lease = true,
        // The request is then no longer unique, which is fine outside a transaction.
        3 if is_standalone => {
            put.ignore_value = true;
            put.value = Bytes::new();
        }
        _ => {}
    }
    put
}

fn random_delete(rng: &mut Rng, view: &mut SharedState) -> DeleteRangeRequest {
    let (key, range_end) = random_key_range(rng, view);
    DeleteRangeRequest { key, range_end, prev_kv: rng.roll_percent(50) }
}

fn random_range(rng: &mut Rng, view: &mut SharedState) -> RangeRequest {
    let (key, range_end) = random_key_range(rng, view);
    let mut range = RangeRequest { key, range_end, ..RangeRequest::default() };
    if rng.roll_percent(30) {
        range.limit = rng.in_range(1, 4) as i64;
    }
    range.keys_only = rng.roll_percent(10);
    range.count_only = rng.roll_percent(10);
    if rng.roll_percent(25) {
        let order = [SortOrder::None, SortOrder::Ascend, SortOrder::Descend];
        let target = [
            SortTarget::Key,
            SortTarget::Version,
            SortTarget::Create,
            SortTarget::Mod,
            SortTarget::Value,
        ];
        range.sort_order = rng.pick(&order) as i32;
        range.sort_target = rng.pick(&target) as i32;
    }
    range
}

/// A transaction of up to three operations per branch. Its puts mostly use different keys, as etcd
/// rejects duplicates.
fn random_txn(rng: &mut Rng, view: &mut SharedState, depth: u32) -> TxnRequest {
    let compare = (0..rng.below(3)).map(|_| random_compare(rng, view)).collect();
    let mut branch = |rng: &mut Rng| -> Vec<RequestOp> {
        let count = rng.below(4);
        (0..count).map(|_| random_op(rng, view, depth)).collect()
    };
    let success = branch(rng);
    let failure = branch(rng);
    TxnRequest { compare, success, failure }
}

fn random_op(rng: &mut Rng, view: &mut SharedState, depth: u32) -> RequestOp {
    let request = match rng.below(8) {
        0 | 1 => Union::RequestRange(random_range(rng, view)),
        // Two events for one key at one revision confuse watchers, so avoid deletes whose overlap
        // with a put etcd does not detect.
        2 if depth > 0 => {
            let delete = random_delete(rng, view);
            let range_end =
                if delete.range_end == [0][..] { Bytes::new() } else { delete.range_end };
            Union::RequestDeleteRange(DeleteRangeRequest { range_end, ..delete })
        }
        3 if depth > 0 => Union::RequestTxn(random_txn(rng, view, depth - 1)),
        _ => Union::RequestPut(random_put(rng, view, false)),
    };
    RequestOp { request: Some(request) }
}

fn random_compare(rng: &mut Rng, view: &mut SharedState) -> Compare {
    let (key, range_end) = if rng.roll_percent(20) {
        random_key_range(rng, view)
    } else {
        (random_key(rng, view), Bytes::new())
    };
    let results = [
        CompareResult::Equal,
        CompareResult::NotEqual,
        CompareResult::Greater,
        CompareResult::Less,
    ];
    let (target, union) = match rng.below(5) {
        0 => (CompareTarget::Version, TargetUnion::Version(rng.below(4) as i64)),
        1 => {
            (CompareTarget::Create, TargetUnion::CreateRevision(random_recent_revision(rng, view)))
        }
        2 => (CompareTarget::Mod, TargetUnion::ModRevision(random_recent_revision(rng, view))),
        3 => (CompareTarget::Value, TargetUnion::Value(view.fresh_value())),
        _ => (CompareTarget::Lease, TargetUnion::Lease(0)),
    };
    Compare {
        result: rng.pick(&results) as i32,
        target: target as i32,
        key,
        range_end,
        target_union: Some(union),
    }
}

fn random_recent_revision(rng: &mut Rng, view: &SharedState) -> i64 {
    if rng.roll_percent(30) { 0 } else { (view.revision - rng.below(20) as i64).max(1) }
}

pub(crate) fn random_key(rng: &mut Rng, view: &SharedState) -> Bytes {
    format!("k/{:02}", rng.below(view.keys)).into()
}

/// One key, a range of them, all of the prefix, or all there are.
pub(crate) fn random_key_range(rng: &mut Rng, view: &SharedState) -> (Bytes, Bytes) {
    let first = random_key(rng, view);
    match rng.below(6) {
        0..=2 => (first, Bytes::new()),
        3 => {
            // At times the range is empty.
            let other = random_key(rng, view);
            if other < first && rng.roll_percent(90) { (other, first) } else { (first, other) }
        }
        4 => (Bytes::from_static(b"k/"), Bytes::from_static(b"k0")),
        _ => (first, Bytes::from_static(&[0])),
    }
}

/// A revision that is usually recent, and sometimes old or in the future.
pub(crate) fn random_revision(rng: &mut Rng, view: &SharedState) -> i64 {
    let revision = match rng.below(20) {
        0 => 1 + rng.below(view.revision.max(1) as u64) as i64,
        1 => view.revision + 1000,
        _ => view.revision - rng.below(40) as i64,
    };
    revision.max(1)
}

/// Some lease that was granted once, or one that never was.
fn random_lease(rng: &mut Rng, view: &SharedState) -> i64 {
    if view.leases.is_empty() || rng.roll_percent(5) {
        return 4711;
    }
    // Mostly one of the newest, which may still be there.
    let newest = &view.leases[view.leases.len().saturating_sub(3)..];
    let all = rng.roll_percent(30);
    rng.pick(if all { &view.leases } else { newest })
}
