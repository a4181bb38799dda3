//! The checker for long runs accepts correct histories, detects every injected corruption, and
//! rejects every history that the search rejects.

#![allow(clippy::ptr_arg)] // all kinds of spoiling have one type, also those that keep the length

use std::collections::BTreeMap;

use bytes::Bytes;
use history::kv::OpId;
use history::linearizable::{Operation, Verdict, check};
use history::model::DeterministicModel;
use history::request::{Answer, Op, PutRequest, RangeRequest, Request, Response};
use proptest::prelude::*;

use crate::support::naive::NaiveStore;
use crate::support::simulated::{HistoryEvent, SplitMix64, is_range, random_history, run_checker};

/// Revisions that no history here reaches.
const UNLIMITED_WINDOW: u32 = 1_000_000;

fn request_of(events: &[HistoryEvent], op: OpId) -> Option<&Request> {
    events.iter().find_map(|events| match events {
        HistoryEvent::Invoke(other, _, request) if *other == op => Some(request),
        _ => None,
    })
}

fn find_position(events: &[HistoryEvent], wanted: impl Fn(&HistoryEvent) -> bool) -> Option<usize> {
    events.iter().position(wanted)
}

/// A put of a value that only it has, so that its entry is known.
fn is_unique_put(request: &Request) -> bool {
    matches!(request, Request::Kv(Op::Put(put)) if put.value != "same")
}

/// An acknowledged unique put: where it began, where its entry is, where it returned.
struct AcknowledgedPut {
    began: usize,
    applied: usize,
    returned: usize,
}

fn acknowledged_puts(events: &[HistoryEvent]) -> Vec<AcknowledgedPut> {
    let mut found = Vec::new();
    for (returned, event) in events.iter().enumerate() {
        let HistoryEvent::Returned(op, response) = event else { continue };
        let Some(request) = request_of(events, *op) else { continue };
        if !is_unique_put(request) || response.revision.is_none() {
            continue;
        }
        let began =
            find_position(events, |f| matches!(f, HistoryEvent::Invoke(other, ..) if other == op));
        let applied = find_position(
            events,
            |f| matches!(f, HistoryEvent::Applied(other) if other == request),
        );
        let (Some(began), Some(applied)) = (began, applied) else { continue };
        found.push(AcknowledgedPut { began, applied, returned });
    }
    found
}

/// An answered linearizable read of the newest revision, with the revision acknowledged before it
/// began.
struct Read {
    returned: usize,
    range: RangeRequest,
    revision: i64,
    floor: i64,
}

fn answered_reads(events: &[HistoryEvent]) -> Vec<Read> {
    let mut found = Vec::new();
    let mut floors: BTreeMap<OpId, i64> = BTreeMap::new();
    let mut floor = 0;
    for (returned, event) in events.iter().enumerate() {
        match event {
            HistoryEvent::Invoke(op, ..) => {
                floors.insert(*op, floor);
            }
            HistoryEvent::Returned(op, response) => {
                if let Some(Request::Kv(Op::Range(range))) = request_of(events, *op)
                    && range.revision == 0
                    && !range.serializable
                    && let Some(revision) = response.revision
                {
                    let floor = floors[op];
                    found.push(Read { returned, range: range.clone(), revision, floor });
                }
                floor = floor.max(response.revision.unwrap_or(0));
            }
            _ => {}
        }
    }
    found
}

fn set_response(events: &mut [HistoryEvent], place: usize, change: impl FnOnce(&mut Response)) {
    if let HistoryEvent::Returned(_, response) = &mut events[place] {
        change(response);
    }
}

type Corruption = fn(&mut SplitMix64, &mut Vec<HistoryEvent>, &NaiveStore) -> Option<()>;

/// A read shows a revision older than one that was acknowledged before it began.
fn inject_stale_read(
    rng: &mut SplitMix64,
    events: &mut Vec<HistoryEvent>,
    store: &NaiveStore,
) -> Option<()> {
    let reads: Vec<Read> =
        answered_reads(events).into_iter().filter(|read| read.floor > 1).collect();
    let read = rng.pick(&reads)?;
    let old = 1 + rng.below(read.floor as u64 - 1) as i64;
    let response = store.range_at(old, &read.range);
    set_response(events, read.returned, |r| *r = response);
    Some(())
}

/// A read returns the right revision with the contents of an older one.
fn inject_stale_content(
    rng: &mut SplitMix64,
    events: &mut Vec<HistoryEvent>,
    store: &NaiveStore,
) -> Option<()> {
    let reads = answered_reads(events);
    let read = rng.pick(&reads)?;
    let right = store.range_at(read.revision, &read.range).answer;
    let old = (1..read.revision)
        .map(|old| store.range_at(old, &read.range).answer)
        .find(|old| *old != right)?;
    set_response(events, read.returned, |r| r.answer = old);
    Some(())
}

/// A read returns a revision that was applied only after it had returned.
fn inject_future_read(
    rng: &mut SplitMix64,
    events: &mut Vec<HistoryEvent>,
    store: &NaiveStore,
) -> Option<()> {
    let reads = answered_reads(events);
    let read = rng.pick(&reads)?;
    let mut then = NaiveStore::new();
    for events in &events[..read.returned] {
        if let HistoryEvent::Applied(request) = events {
            then.apply(request);
        }
    }
    let later = then.revision() + 1;
    if later > store.revision() {
        return None;
    }
    let response = store.range_at(later, &read.range);
    set_response(events, read.returned, |r| *r = response);
    Some(())
}

/// A stale read shows a state that never was.
fn inject_phantom_read(
    rng: &mut SplitMix64,
    events: &mut Vec<HistoryEvent>,
    _: &NaiveStore,
) -> Option<()> {
    let serializable = |op: &OpId| matches!(request_of(events, *op), Some(Request::Kv(Op::Range(range))) if range.serializable);
    let places: Vec<usize> = (0..events.len())
        .filter(
            |place| matches!(&events[*place], HistoryEvent::Returned(op, r) if serializable(op) && is_range(r)),
        )
        .collect();
    let place = *rng.pick(&places)?;
    set_response(events, place, |response| {
        if let Answer::Range(range) = &mut response.answer {
            range.count += 1;
        }
    });
    Some(())
}

fn inject_lost_write(
    rng: &mut SplitMix64,
    events: &mut Vec<HistoryEvent>,
    _: &NaiveStore,
) -> Option<()> {
    let all = acknowledged_puts(events);
    events.remove(rng.pick(&all)?.applied);
    Some(())
}

fn inject_duplicate_apply(
    rng: &mut SplitMix64,
    events: &mut Vec<HistoryEvent>,
    _: &NaiveStore,
) -> Option<()> {
    let all = acknowledged_puts(events);
    let put = rng.pick(&all)?;
    let after = put.applied + 1 + rng.below((events.len() - put.applied) as u64) as usize;
    events.insert(after, events[put.applied].clone());
    Some(())
}

/// A lost write that is applied twice.
fn inject_duplicate_lost_write(
    rng: &mut SplitMix64,
    events: &mut Vec<HistoryEvent>,
    _: &NaiveStore,
) -> Option<()> {
    let lost: Vec<&Request> = events
        .iter()
        .filter_map(|f| if let HistoryEvent::Lost(op) = f { request_of(events, *op) } else { None })
        .filter(|request| is_unique_put(request))
        .collect();
    let request = (*rng.pick(&lost)?).clone();
    find_position(events, |f| matches!(f, HistoryEvent::Applied(other) if *other == request))?;
    events.push(HistoryEvent::Applied(request));
    Some(())
}

/// Two acknowledged writes, the second begun after the first had returned, change places.
fn inject_reordered_writes(
    rng: &mut SplitMix64,
    events: &mut Vec<HistoryEvent>,
    _: &NaiveStore,
) -> Option<()> {
    let all = acknowledged_puts(events);
    let mut pairs = Vec::new();
    for first in &all {
        let later = all.iter().filter(|second| second.began > first.returned);
        pairs.extend(later.map(|second| (first.applied, second.applied)));
    }
    let (first, second) = *rng.pick(&pairs)?;
    events.swap(first, second);
    Some(())
}

fn inject_wrong_prev_kv(
    rng: &mut SplitMix64,
    events: &mut Vec<HistoryEvent>,
    _: &NaiveStore,
) -> Option<()> {
    let with_prev: Vec<usize> = (0..events.len())
        .filter(|place| {
            let HistoryEvent::Returned(_, response) = &events[*place] else { return false };
            matches!(response.answer, Answer::Put { prev: Some(_) })
        })
        .collect();
    let place = *rng.pick(&with_prev)?;
    let variant = rng.below(4);
    set_response(events, place, |response| {
        let Answer::Put { prev } = &mut response.answer else { return };
        match (variant, prev.as_mut()) {
            (0, Some(prev)) => prev.value = Bytes::from_static(b"wrong"),
            (1, Some(prev)) => prev.version = prev.version.map(|version| version + 1),
            (2, Some(prev)) => prev.mod_revision -= 1,
            _ => *prev = None,
        }
    });
    Some(())
}

fn inject_wrong_revision(
    rng: &mut SplitMix64,
    events: &mut Vec<HistoryEvent>,
    _: &NaiveStore,
) -> Option<()> {
    let all = acknowledged_puts(events);
    let place = rng.pick(&all)?.returned;
    let by = if rng.below(2) == 0 { 1 } else { -1 };
    set_response(events, place, |response| response.revision = response.revision.map(|r| r + by));
    Some(())
}

fn inject_wrong_branch(
    rng: &mut SplitMix64,
    events: &mut Vec<HistoryEvent>,
    _: &NaiveStore,
) -> Option<()> {
    let txns: Vec<usize> = (0..events.len())
        .filter(|place| {
            let HistoryEvent::Returned(_, response) = &events[*place] else { return false };
            matches!(response.answer, Answer::Txn { .. })
        })
        .collect();
    let place = *rng.pick(&txns)?;
    set_response(events, place, |response| {
        if let Answer::Txn { succeeded, .. } = &mut response.answer {
            *succeeded = !*succeeded;
        }
    });
    Some(())
}

/// A write that was reported as rejected takes effect.
fn inject_applied_rejection(
    rng: &mut SplitMix64,
    events: &mut Vec<HistoryEvent>,
    _: &NaiveStore,
) -> Option<()> {
    let all = acknowledged_puts(events);
    let place = rng.pick(&all)?.returned;
    let HistoryEvent::Returned(op, _) = events[place] else { return None };
    events[place] = HistoryEvent::Rejected(op);
    Some(())
}

/// An entry that no client requested.
fn inject_phantom_write(
    rng: &mut SplitMix64,
    events: &mut Vec<HistoryEvent>,
    _: &NaiveStore,
) -> Option<()> {
    let put = PutRequest { key: "k1".into(), value: "phantom".into(), ..Default::default() };
    let place = rng.below(events.len() as u64 + 1) as usize;
    events.insert(place, HistoryEvent::Applied(Request::Kv(Op::Put(put))));
    Some(())
}

/// A write is acknowledged before it is applied.
fn inject_early_acknowledgement(
    rng: &mut SplitMix64,
    events: &mut Vec<HistoryEvent>,
    _: &NaiveStore,
) -> Option<()> {
    let all = acknowledged_puts(events);
    let put = rng.pick(&all)?;
    let returned = events.remove(put.returned);
    events.insert(put.applied, returned);
    Some(())
}

/// A write took effect before its client asked.
fn inject_apply_before_invoke(
    rng: &mut SplitMix64,
    events: &mut Vec<HistoryEvent>,
    _: &NaiveStore,
) -> Option<()> {
    let all = acknowledged_puts(events);
    let put = rng.pick(&all)?;
    let applied = events.remove(put.applied);
    events.insert(put.began, applied);
    Some(())
}

const CORRUPTIONS: [(&str, Corruption); 16] = [
    ("stale read", inject_stale_read),
    ("stale content", inject_stale_content),
    ("read of the future", inject_future_read),
    ("stale read of nothing", inject_phantom_read),
    ("lost write", inject_lost_write),
    ("duplicate apply", inject_duplicate_apply),
    ("lost write applied twice", inject_duplicate_lost_write),
    ("reordered acknowledged writes", inject_reordered_writes),
    ("wrong previous pair", inject_wrong_prev_kv),
    ("wrong revision", inject_wrong_revision),
    ("wrong branch", inject_wrong_branch),
    ("refused and applied", inject_applied_rejection),
    ("phantom write", inject_phantom_write),
    ("acknowledged before applied", inject_early_acknowledgement),
    ("applied before asked", inject_apply_before_invoke),
    ("nothing spoiled", |_, _, _| None),
];

proptest! {
    #![proptest_config(ProptestConfig { cases: 100, failure_persistence: None, ..Default::default() })]

    #[test]
    fn histories_of_a_correct_store_pass(seed: u64, steps in 0u32..600, clients in 1u32..8) {
        let (events, _) = random_history(seed, steps, clients, false);
        let checker = run_checker(&events, UNLIMITED_WINDOW);
        prop_assert_eq!(checker.violations(), [""; 0]);
        prop_assert_eq!(checker.counts().unchecked, 0);
        // In a small window less is judged, and still nothing is wrong.
        let checker = run_checker(&events, 5);
        prop_assert_eq!(checker.violations(), [""; 0]);
    }
}

#[test]
fn every_injected_corruption_is_found() {
    let mut injected: BTreeMap<&str, u32> = BTreeMap::new();
    for seed in 0..300 {
        for (name, spoil) in CORRUPTIONS {
            let mut rng = SplitMix64(seed ^ 0x5eed);
            let (mut events, store) = random_history(seed, 200, 1 + (seed % 7) as u32, false);
            if spoil(&mut rng, &mut events, &store).is_some() {
                let checker = run_checker(&events, UNLIMITED_WINDOW);
                assert!(checker.counts().violations > 0, "{name}, seed {seed}: {events:#?}");
                *injected.entry(name).or_default() += 1;
            }
        }
    }
    println!("planted corruptions, all found: {injected:?}");
    assert_eq!(injected.len(), CORRUPTIONS.len() - 1);
    assert!(injected.values().all(|count| *count >= 50), "{injected:?}");
}

/// The history in the search's format.
fn to_operations(events: &[HistoryEvent]) -> Vec<Operation<Request, Response>> {
    let mut found: BTreeMap<OpId, Operation<Request, Response>> = BTreeMap::new();
    for (time, events) in (0u64..).zip(events) {
        match events.clone() {
            HistoryEvent::Invoke(op, _, input) => {
                found.insert(op, Operation { input, call: time, response: None });
            }
            HistoryEvent::Returned(op, response) => {
                if let Some(operation) = found.get_mut(&op) {
                    operation.response = Some((response, time));
                }
            }
            HistoryEvent::Rejected(op) => {
                found.remove(&op);
            }
            HistoryEvent::Applied(_) | HistoryEvent::Lost(_) => {}
        }
    }
    found.into_values().collect()
}

#[test]
fn histories_that_the_search_rejects_are_rejected() {
    let mut impossible = 0;
    let mut possible = 0;
    let mut flagged = 0;
    for seed in 0..1500 {
        let mut rng = SplitMix64(seed ^ 0xface);
        let (mut events, store) = random_history(seed, 40, 4, true);
        let verdict = check(&DeterministicModel, &to_operations(&events), 200_000);
        assert_eq!(verdict, Verdict::Linearizable, "seed {seed}: {events:#?}");
        let Some((_, spoil)) = rng.pick(&CORRUPTIONS) else { continue };
        if spoil(&mut rng, &mut events, &store).is_none() {
            continue;
        }
        let violations = run_checker(&events, UNLIMITED_WINDOW).counts().violations;
        flagged += u32::from(violations > 0);
        match check(&DeterministicModel, &to_operations(&events), 200_000) {
            Verdict::Violated { .. } => {
                impossible += 1;
                assert!(violations > 0, "seed {seed}: {events:#?}");
            }
            Verdict::Linearizable => possible += 1,
            Verdict::Unknown => {}
        }
    }
    println!(
        "spoiled histories: the search finds {impossible} impossible and {possible} possible; the \
         checker, which knows the log, flags {flagged}"
    );
    assert!(impossible > 200);
}
