//! Random concurrent histories of a correct store, and ways to corrupt them.

use bytes::Bytes;
use history::kv::Checker;
use history::request::{
    Answer, Compare, DeleteRequest, Op, PutRequest, RangeRequest, Relation, Request, Response,
    Target, Txn,
};
pub(crate) use primitives::SplitMix64;

use super::naive::NaiveStore;

/// An event fed to a checker. Its time is its index in the history.
#[derive(Clone, Debug)]
pub(crate) enum HistoryEvent {
    Invoke(u64, u32, Request),
    Applied(Request),
    Returned(u64, Response),
    Lost(u64),
    Rejected(u64),
}

pub(crate) fn run_checker(history: &[HistoryEvent], window: u32) -> Checker {
    let mut checker = Checker::new(window);
    for (time, event) in (0u64..).zip(history) {
        match event.clone() {
            HistoryEvent::Invoke(op, client, request) => checker.invoke(op, client, time, request),
            HistoryEvent::Applied(request) => checker.record_applied(request, time + 1),
            HistoryEvent::Returned(op, response) => checker.record_response(op, time, response),
            HistoryEvent::Lost(op) => checker.record_lost(op),
            HistoryEvent::Rejected(op) => checker.record_rejected(op),
        }
    }
    checker
}

/// An operation on its way.
struct PendingOp {
    op: u64,
    client: Option<u32>,
    request: Request,
    response: Option<Response>,
    /// The revision when it began.
    start_revision: i64,
}

/// A history of about `steps` events by `clients` clients, and the store at its end.
pub(crate) fn random_history(
    seed: u64,
    steps: u32,
    clients: u32,
    plain: bool,
) -> (Vec<HistoryEvent>, NaiveStore) {
    let mut rng = SplitMix64(seed);
    let mut store = NaiveStore::new();
    let mut events = Vec::new();
    let mut pending: Vec<PendingOp> = Vec::new();
    let mut next_op = 0;
    for _ in 0..steps {
        let busy = |client: u32| pending.iter().any(|p| p.client == Some(client));
        let client = rng.below(u64::from(clients)) as u32;
        let roll = rng.below(100);
        if roll < 40 && !busy(client) {
            next_op += 1;
            let request = random_request(&mut rng, next_op, store.revision(), plain);
            events.push(HistoryEvent::Invoke(next_op, client, request.clone()));
            let client = Some(client);
            let start_revision = store.revision();
            pending.push(PendingOp {
                op: next_op,
                client,
                request,
                response: None,
                start_revision,
            });
        } else if !pending.is_empty() {
            let place = rng.below(pending.len() as u64) as usize;
            advance_op(&mut rng, &mut store, &mut pending, place, roll, &mut events);
        }
    }
    (events, store)
}

/// Something happens to a pending operation.
fn advance_op(
    rng: &mut SplitMix64,
    store: &mut NaiveStore,
    pending: &mut Vec<PendingOp>,
    place: usize,
    roll: u64,
    events: &mut Vec<HistoryEvent>,
) {
    let p = &mut pending[place];
    match (&p.response, p.client) {
        (None, _) if roll < 85 => {
            if p.request.needs_raft() {
                events.push(HistoryEvent::Applied(p.request.clone()));
                p.response = Some(store.apply(&p.request));
            } else {
                p.response = Some(serve_read(rng, store, p));
            }
            if p.client.is_none() {
                pending.remove(place);
            }
        }
        (Some(response), Some(_)) if roll < 90 => {
            events.push(HistoryEvent::Returned(p.op, response.clone()));
            pending.remove(place);
        }
        (None, Some(_)) if roll < 92 => {
            events.push(HistoryEvent::Rejected(p.op));
            pending.remove(place);
        }
        (_, Some(_)) if roll >= 95 => {
            events.push(HistoryEvent::Lost(p.op));
            p.client = None;
            if p.response.is_some() {
                pending.remove(place);
            }
        }
        _ => {}
    }
}

/// A read is served by the newest state, or, when it may be stale, by any.
fn serve_read(rng: &mut SplitMix64, store: &NaiveStore, p: &PendingOp) -> Response {
    let current = store.revision();
    match &p.request {
        Request::Kv(Op::Range(range)) if range.serializable => {
            store.range_at(1 + rng.below(current as u64) as i64, range)
        }
        // A member that lags may serve any state since the read began.
        Request::Kv(Op::Range(range)) => {
            let since =
                p.start_revision + rng.below((current - p.start_revision + 1) as u64) as i64;
            store.range_at(since, range)
        }
        other => store.clone().apply(other),
    }
}

pub(crate) fn key(n: u64) -> Bytes {
    Bytes::from(format!("k{n}"))
}

/// `plain`: no stale reads, no old revisions, no compactions.
fn random_request(rng: &mut SplitMix64, op: u64, revision: i64, plain: bool) -> Request {
    let name = key(rng.below(5));
    let prev_kv = rng.below(2) == 0;
    match rng.below(if plain { 80 } else { 100 }) {
        0..25 => {
            let lease = if rng.below(5) == 0 { 1 + rng.below(3) as i64 } else { 0 };
            let value = random_value(rng, op);
            let put = PutRequest { key: name, value, lease, prev_kv, ..Default::default() };
            Request::Kv(Op::Put(put))
        }
        25..35 => {
            let range_end = if rng.below(3) == 0 { key(rng.below(6)) } else { Bytes::new() };
            Request::Kv(Op::Delete(DeleteRequest { key: name, range_end, prev_kv }))
        }
        35..50 => random_txn(rng, op, revision),
        50..75 => {
            let range_end = if rng.below(2) == 0 { key(rng.below(6)) } else { Bytes::new() };
            let limit = rng.below(4) as i64;
            let range = RangeRequest { key: name, range_end, limit, ..Default::default() };
            Request::Kv(Op::Range(range))
        }
        75..78 => Request::LeaseGrant { id: 1 + rng.below(3) as i64 },
        78..80 => Request::LeaseRevoke { id: 1 + rng.below(3) as i64 },
        80..97 => {
            let serializable = rng.below(2) == 0;
            let revision = rng.below(revision as u64 + 2) as i64;
            let range = RangeRequest { key: name, revision, serializable, ..Default::default() };
            Request::Kv(Op::Range(range))
        }
        _ => Request::Compact { revision: rng.below(revision as u64 + 1) as i64 },
    }
}

/// Mostly one that no other operation has.
fn random_value(rng: &mut SplitMix64, op: u64) -> Bytes {
    if rng.below(4) == 0 { Bytes::from_static(b"same") } else { Bytes::from(format!("v{op}")) }
}

fn random_txn(rng: &mut SplitMix64, op: u64, revision: i64) -> Request {
    let target = if rng.below(2) == 0 {
        Target::ModRevision(rng.below(revision as u64 + 1) as i64)
    } else {
        Target::Value(Bytes::from_static(b"same"))
    };
    let relation = Relation::Equal;
    let compare = Compare { key: key(rng.below(5)), range_end: Bytes::new(), relation, target };
    let branch = |rng: &mut SplitMix64| {
        let mut ops = Vec::new();
        if rng.below(3) > 0 {
            let key = key(rng.below(3));
            let value = random_value(rng, op);
            ops.push(Op::Put(PutRequest { key, value, prev_kv: true, ..Default::default() }));
        }
        if rng.below(3) == 0 {
            ops.push(Op::Delete(DeleteRequest { key: key(4), ..Default::default() }));
        }
        let range_end = key(9);
        let key = key(rng.below(5));
        ops.push(Op::Range(RangeRequest { key, range_end, ..Default::default() }));
        ops
    };
    let success = branch(rng);
    let failure = branch(rng);
    Request::Kv(Op::Txn(Txn { compares: vec![compare], success, failure }))
}

/// The answer of a range.
pub(crate) fn is_range(response: &Response) -> bool {
    matches!(response.answer, Answer::Range(_))
}
