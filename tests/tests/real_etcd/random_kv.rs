//! Generates KV and lease requests, including edge cases and invalid ones.

use bytes::Bytes;
use proto::etcdserverpb::alarm_request::AlarmAction;
use proto::etcdserverpb::compare::TargetUnion;
use proto::etcdserverpb::request_op::Request;
use proto::etcdserverpb::watch_create_request::FilterType;
use proto::etcdserverpb::{
    AlarmRequest, AlarmType, CompactionRequest, Compare, DefragmentRequest, DeleteRangeRequest,
    HashKvRequest, LeaseGrantRequest, LeaseLeasesRequest, LeaseRevokeRequest,
    LeaseTimeToLiveRequest, PutRequest, RangeRequest, RequestOp, TxnRequest, WatchCreateRequest,
};
use proto::method;

use super::rng::Rng;
use super::sequence::{KnownState, Step};

/// At most 12 keys: the Go sort in Debian's etcd 3.4.23 is stable only up to that length, and ours
/// is stable.
const KEYS: [&[u8]; 12] =
    [b"a", b"aa", b"a\0", b"ab", b"b", b"b\xff", b"c", b"d", b"\0", b"\xff", b"\xff\xff", b"e/1"];
const RANGE_ENDS: [&[u8]; 8] =
    [b"\0", b"z", b"a", b"\0\0", b"\xff", b"a\0", b"\xff\xff\xff", b"e0"];
const LEASES: [i64; 6] = [1, 2, 7, i64::MAX, -1, i64::MIN];
const EDGE_VALUES: [i64; 6] = [-1, -7, i64::MIN, i64::MAX, i64::MAX - 1, 1 << 32];

/// A request, or a few that belong together.
pub(crate) fn random_steps(draw: &mut Rng, known: &KnownState) -> Vec<Step> {
    match draw.below(100) {
        0..22 => vec![Step::new(method::kv::PUT, &random_put(draw))],
        22..30 => vec![Step::new(method::kv::DELETE_RANGE, &random_delete(draw))],
        30..52 => vec![Step::new(method::kv::RANGE, &random_range(draw, known))],
        52..76 => vec![Step::new(method::kv::TXN, &avoid_etcd_crash(random_txn(draw, known, 3)))],
        76..79 => vec![random_compaction(draw, known)],
        79..84 => {
            let revision = random_revision(draw, known);
            vec![Step::new(method::maintenance::HASH_KV, &HashKvRequest { revision })]
        }
        84..89 => lease_grant_steps(draw),
        89..92 => {
            let id = random_lease(draw);
            vec![Step::new(method::lease::LEASE_REVOKE, &LeaseRevokeRequest { id })]
        }
        92..95 => {
            let request = LeaseTimeToLiveRequest { id: random_lease(draw), keys: draw.one_in(2) };
            vec![Step::new(method::lease::LEASE_TIME_TO_LIVE, &request)]
        }
        95 => vec![Step::new(method::lease::LEASE_LEASES, &LeaseLeasesRequest {})],
        96 => alarm_steps(draw, known),
        97 => vec![Step::new(method::maintenance::DEFRAGMENT, &DefragmentRequest {})],
        98 => vec![Step::new("/etcdserverpb.KV/Nothing", &LeaseLeasesRequest {})],
        _ => size_limit_steps(draw),
    }
}

fn to_bytes(of: &[u8]) -> Bytes {
    Bytes::copy_from_slice(of)
}

fn random_key(draw: &mut Rng) -> Bytes {
    if draw.one_in(40) { Bytes::new() } else { to_bytes(draw.pick::<&[u8]>(&KEYS)) }
}

fn random_range_end(draw: &mut Rng) -> Bytes {
    match draw.below(8) {
        0..3 => Bytes::new(),
        3 => to_bytes(b"\0"),
        4..6 => to_bytes(draw.pick::<&[u8]>(&RANGE_ENDS)),
        _ => to_bytes(draw.pick::<&[u8]>(&KEYS)),
    }
}

fn random_value(draw: &mut Rng) -> Bytes {
    match draw.below(10) {
        0 => Bytes::new(),
        1 => to_bytes(&[0, 255, 10]),
        n => to_bytes(&[b'0' + n as u8 % 5]),
    }
}

fn random_lease(draw: &mut Rng) -> i64 {
    if draw.one_in(12) { draw.below(4) as i64 - 2 } else { *draw.pick(&LEASES) }
}

fn random_put(draw: &mut Rng) -> PutRequest {
    let mut put = PutRequest {
        key: random_key(draw),
        value: random_value(draw),
        lease: if draw.one_in(3) { random_lease(draw) } else { 0 },
        prev_kv: draw.one_in(2),
        ignore_value: draw.one_in(8),
        ignore_lease: draw.one_in(8),
    };
    // Usually make the request pass validation.
    if put.ignore_value && !draw.one_in(4) {
        put.value = Bytes::new();
    }
    if put.ignore_lease && !draw.one_in(4) {
        put.lease = 0;
    }
    put
}

fn random_delete(draw: &mut Rng) -> DeleteRangeRequest {
    // Rarely delete everything at once.
    let range_end = if draw.one_in(3) { random_range_end(draw) } else { Bytes::new() };
    DeleteRangeRequest { key: random_key(draw), range_end, prev_kv: draw.one_in(2) }
}

fn random_revision(draw: &mut Rng, known: &KnownState) -> i64 {
    match draw.below(12) {
        0..4 => 0,
        4 => *draw.pick(&EDGE_VALUES),
        5 => known.revision,
        6 => known.revision + 1,
        7 => known.compacted + draw.below(3) as i64 - 1,
        _ => known.revision - draw.below(30) as i64,
    }
}

fn random_revision_bound(draw: &mut Rng, known: &KnownState) -> i64 {
    match draw.below(12) {
        0..9 => 0,
        9 => *draw.pick(&EDGE_VALUES),
        _ => known.revision - draw.below(20) as i64,
    }
}

fn random_limit(draw: &mut Rng) -> i64 {
    match draw.below(8) {
        0..4 => 0,
        4 => *draw.pick(&EDGE_VALUES),
        _ => draw.below(14) as i64,
    }
}

fn random_range(draw: &mut Rng, known: &KnownState) -> RangeRequest {
    RangeRequest {
        key: random_key(draw),
        range_end: random_range_end(draw),
        limit: random_limit(draw),
        revision: random_revision(draw, known),
        sort_order: if draw.one_in(2) { draw.below(5) as i32 - 1 } else { 0 },
        // An unknown sort target makes etcd 3.4.23 panic on a nil pointer.
        sort_target: if known.sorts && draw.one_in(2) { draw.below(5) as i32 } else { 0 },
        serializable: draw.one_in(2),
        keys_only: draw.one_in(4),
        count_only: draw.one_in(6),
        min_mod_revision: random_revision_bound(draw, known),
        max_mod_revision: random_revision_bound(draw, known),
        min_create_revision: random_revision_bound(draw, known),
        max_create_revision: random_revision_bound(draw, known),
    }
}

fn random_compare(draw: &mut Rng, known: &KnownState) -> Compare {
    let target = if draw.one_in(15) { draw.below(8) as i32 - 1 } else { draw.below(5) as i32 };
    // Usually use the operand that matches the target.
    let operand = if draw.one_in(10) { draw.below(6) as i32 } else { target };
    let number = match draw.below(6) {
        0 => *draw.pick(&EDGE_VALUES),
        1..3 => draw.below(4) as i64,
        _ => known.revision - draw.below(12) as i64,
    };
    let target_union = match operand {
        0 => Some(TargetUnion::Version(draw.below(5) as i64)),
        1 => Some(TargetUnion::CreateRevision(number)),
        2 => Some(TargetUnion::ModRevision(number)),
        3 => Some(TargetUnion::Value(random_value(draw))),
        4 => Some(TargetUnion::Lease(if draw.one_in(2) { 0 } else { random_lease(draw) })),
        _ => None,
    };
    Compare {
        result: if draw.one_in(15) { draw.below(8) as i32 - 1 } else { draw.below(4) as i32 },
        target,
        key: random_key(draw),
        range_end: if draw.one_in(3) { random_range_end(draw) } else { Bytes::new() },
        target_union,
    }
}

fn random_op(draw: &mut Rng, known: &KnownState, depth: u64) -> RequestOp {
    let request = match draw.below(40) {
        0 => None,
        1..16 => Some(Request::RequestPut(random_put(draw))),
        16..22 => Some(Request::RequestDeleteRange(random_delete(draw))),
        22..32 => {
            let mut range = random_range(draw, known);
            // A single read at an unavailable revision fails the whole transaction, so keep those
            // rare.
            if !draw.one_in(5) {
                range.revision = 0;
            }
            Some(Request::RequestRange(range))
        }
        _ if depth > 0 => Some(Request::RequestTxn(random_txn(draw, known, depth - 1))),
        _ => Some(Request::RequestPut(random_put(draw))),
    };
    RequestOp { request }
}

fn random_ops(draw: &mut Rng, known: &KnownState, depth: u64) -> Vec<RequestOp> {
    let count = if draw.one_in(10) { 6 } else { draw.below(4) };
    (0..count).map(|_| random_op(draw, known, depth)).collect()
}

/// Removes a combination that crashes every etcd release: an open-ended delete, which the duplicate
/// key check misses, plus a put with `ignore_value` or `ignore_lease` on a deleted key.
fn avoid_etcd_crash(mut txn: TxnRequest) -> TxnRequest {
    if has_open_ended_delete(&txn) {
        clear_ignore_flags(&mut txn);
    }
    txn
}

fn has_open_ended_delete(txn: &TxnRequest) -> bool {
    txn.success.iter().chain(&txn.failure).any(|op| match &op.request {
        Some(Request::RequestDeleteRange(delete)) => delete.range_end == "\0",
        Some(Request::RequestTxn(txn)) => has_open_ended_delete(txn),
        _ => false,
    })
}

fn clear_ignore_flags(txn: &mut TxnRequest) {
    for op in txn.success.iter_mut().chain(&mut txn.failure) {
        match &mut op.request {
            Some(Request::RequestPut(put)) => {
                (put.ignore_value, put.ignore_lease) = (false, false);
            }
            Some(Request::RequestTxn(txn)) => clear_ignore_flags(txn),
            _ => {}
        }
    }
}

fn random_txn(draw: &mut Rng, known: &KnownState, depth: u64) -> TxnRequest {
    let compare = (0..draw.below(3)).map(|_| random_compare(draw, known)).collect();
    TxnRequest {
        compare,
        success: random_ops(draw, known, depth),
        failure: random_ops(draw, known, depth),
    }
}

fn random_compaction(draw: &mut Rng, known: &KnownState) -> Step {
    let revision = match draw.below(6) {
        0 => random_revision(draw, known),
        1 => known.revision,
        _ => known.revision - draw.below(60) as i64,
    };
    // `physical` waits for the backend, so that sizes and hashes can be compared next.
    Step::new(method::kv::COMPACT, &CompactionRequest { revision, physical: true })
}

/// Grants a lease. One that would expire during the run is revoked immediately.
fn lease_grant_steps(draw: &mut Rng) -> Vec<Step> {
    let ttl = match draw.below(8) {
        0 => *draw.pick(&[0, -1, i64::MIN, 1, 2, 9_000_000_001, i64::MAX]),
        1 => 9_000_000_000,
        _ => 1_000 + draw.below(9_000) as i64,
    };
    let id = if draw.one_in(12) { 0 } else { random_lease(draw) };
    let grant = Step::new(method::lease::LEASE_GRANT, &LeaseGrantRequest { id, ttl });
    if ttl < 1_000 {
        let revoke = Step::new(method::lease::LEASE_REVOKE, &LeaseRevokeRequest { id });
        return vec![grant, revoke];
    }
    vec![grant]
}

/// Activates an alarm, sends some requests while it is active, and deactivates it.
fn alarm_steps(draw: &mut Rng, known: &KnownState) -> Vec<Step> {
    let step = |action: AlarmAction, kind: AlarmType| {
        let action = action as i32;
        let alarm = kind as i32;
        Step::new(method::maintenance::ALARM, &AlarmRequest { action, member_id: 5, alarm })
    };
    let list = Step::new(method::maintenance::ALARM, &AlarmRequest::default());
    if !known.alarms || draw.one_in(3) {
        return vec![list];
    }
    // Other alarm types crash etcd 3.4.23.
    let kind = *draw.pick(&[AlarmType::Nospace, AlarmType::Corrupt]);
    let mut steps = vec![step(AlarmAction::Activate, kind), list.clone()];
    for _ in 0..draw.below(6) {
        steps.push(match draw.below(7) {
            0 => Step::new(method::kv::PUT, &random_put(draw)),
            1 => Step::new(method::kv::DELETE_RANGE, &random_delete(draw)),
            2 => Step::new(method::kv::RANGE, &random_range(draw, known)),
            3 => {
                let grant = LeaseGrantRequest { id: random_lease(draw), ttl: 5_000 };
                Step::new(method::lease::LEASE_GRANT, &grant)
            }
            4 => random_compaction(draw, known),
            _ => Step::new(method::kv::TXN, &avoid_etcd_crash(random_txn(draw, known, 1))),
        });
    }
    steps.extend([step(AlarmAction::Deactivate, kind), step(AlarmAction::Deactivate, kind), list]);
    steps
}

/// A watch from a random revision. The client then changes its first key twice to mark the end of
/// the events to compare.
pub(crate) fn random_watch(draw: &mut Rng, known: &KnownState) -> WatchCreateRequest {
    let filters = match draw.below(6) {
        0 => vec![FilterType::Noput as i32],
        1 => vec![FilterType::Nodelete as i32],
        _ => vec![],
    };
    WatchCreateRequest {
        key: to_bytes(draw.pick::<&[u8]>(&KEYS)),
        range_end: random_range_end(draw),
        start_revision: match draw.below(5) {
            0 => 0,
            // With a negative start revision, the recorded releases send no events.
            1 => (known.compacted + draw.below(3) as i64 - 1).max(0),
            _ => (known.revision - draw.below(60) as i64).max(0),
        },
        filters,
        prev_kv: draw.one_in(2),
        ..WatchCreateRequest::default()
    }
}

/// Requests at the limits on transaction operations, Raft request size and gRPC message size.
fn size_limit_steps(draw: &mut Rng) -> Vec<Step> {
    let put = |n: u32| {
        let key = to_bytes(format!("e/{n}").as_bytes());
        let put = PutRequest { key, ..PutRequest::default() };
        RequestOp { request: Some(Request::RequestPut(put)) }
    };
    let delete = DeleteRangeRequest {
        key: to_bytes(b"e/"),
        range_end: to_bytes(b"e0"),
        ..DeleteRangeRequest::default()
    };
    let clean = Step::new(method::kv::DELETE_RANGE, &delete);
    match draw.below(6) {
        0 => {
            let success = (0..129).map(put).collect();
            vec![Step::new(method::kv::TXN, &TxnRequest { success, ..TxnRequest::default() })]
        }
        1 => {
            let success = (0..128).map(put).collect();
            vec![
                Step::new(method::kv::TXN, &TxnRequest { success, ..TxnRequest::default() }),
                clean,
            ]
        }
        2 => {
            let inner = TxnRequest { failure: (0..100).map(put).collect(), ..Default::default() };
            let nested = RequestOp { request: Some(Request::RequestTxn(inner)) };
            let success = (0..28).map(|_| nested.clone()).chain([put(0)]).collect();
            vec![Step::new(method::kv::TXN, &TxnRequest { success, ..TxnRequest::default() })]
        }
        n => {
            let len = [1_572_000, 1_572_864, 2_200_000][n as usize % 3];
            let value = Bytes::from(vec![b'x'; len]);
            let put = PutRequest { key: to_bytes(b"e/large"), value, ..PutRequest::default() };
            let mut step = Step::new(method::kv::PUT, &put);
            step.description = format!("{len} bytes");
            vec![step, clean]
        }
    }
}
