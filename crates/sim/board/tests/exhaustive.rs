//! "Can this happen?", compared with a search that runs Raft forwards through every choice of
//! leader, votes, entries and replication. It shares no code with the whiteboard.
//!
//! `cargo test -p board exhaustive -- --nocapture` prints the figures.

use std::collections::{BTreeMap, BTreeSet};

use board::whiteboard::{Answers, Log, Logs};
use test_support::{daily_shares, sample};

const ENTRIES: usize = 3;
const TERMS: u8 = 4;

/// The terms of its entries, padded with zeros.
type Entries = [u8; ENTRIES];
/// Each member's log, and the last term in which it took part. Members are sorted.
type State = [(Entries, u8); 3];

#[derive(Clone, Copy)]
struct Model {
    last_term: u8,
    tracks_terms: bool,
    /// As in etcd, a leader may send entries that a crash then removes from its own log.
    loses_writes: bool,
}

fn length(log: Entries) -> usize {
    log.iter().filter(|term| **term > 0).count()
}

fn prefix(log: Entries, length: usize) -> Entries {
    std::array::from_fn(|at| if at < length { log[at] } else { 0 })
}

fn rank(log: Entries) -> (u8, usize) {
    (log.into_iter().max().unwrap_or(0), length(log))
}

/// Adds the states after a term in which the first member leads and the second votes for it.
fn lead(model: Model, term: u8, [leader, voter, other]: State, found: &mut BTreeSet<State>) {
    let stamp = if model.tracks_terms { term } else { 0 };
    let old = length(leader.0);
    for new in old..=ENTRIES {
        let mut log = leader.0;
        log[old..new].fill(term);
        let receive = |own: Entries, sent: usize| {
            if own[..sent] == log[..sent] { own } else { prefix(log, sent) }
        };
        for kept in if model.loses_writes { old } else { new }..=new {
            for (to_voter, to_other) in (0..=new).flat_map(|it| (0..=new).map(move |to| (it, to))) {
                let mut state = [
                    (prefix(log, kept), stamp),
                    (receive(voter.0, to_voter), stamp),
                    if to_other == 0 { other } else { (receive(other.0, to_other), stamp) },
                ];
                state.sort_unstable();
                found.insert(state);
            }
        }
    }
}

fn reachable(model: Model) -> BTreeSet<State> {
    let mut states = BTreeSet::from([State::default()]);
    for term in 1..=model.last_term {
        for state in states.clone() {
            for order in [[0, 1, 2], [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1], [2, 1, 0]] {
                let members = order.map(|at| state[at]);
                if rank(members[1].0) <= rank(members[0].0) {
                    lead(model, term, members, &mut states);
                }
            }
        }
    }
    states
}

/// Every choice of three logs whose terms never decrease, in one order.
fn positions() -> Vec<[Entries; 3]> {
    let digits = || 0..=TERMS;
    let all = digits().flat_map(|a| digits().flat_map(move |b| digits().map(move |c| [a, b, c])));
    let is_log =
        |log: &Entries| *log == prefix(*log, length(*log)) && log[..length(*log)].is_sorted();
    let logs = Vec::from_iter(all.filter(is_log));
    let mut positions = Vec::new();
    for (at, first) in logs.iter().enumerate() {
        for (next, second) in logs.iter().enumerate().skip(at) {
            positions.extend(logs[next..].iter().map(|third| [*first, *second, *third]));
        }
    }
    positions
}

fn draw(entries: Entries, term: Option<u8>) -> Log {
    let entries = entries[..length(entries)].iter().map(|term| u64::from(*term)).collect();
    Log { entries, term: term.map(u64::from), ..Log::default() }
}

/// "Yes" must hold in the paper's Raft, and "no" also if leaders lose writes. Returns the answer.
fn compare(logs: &Logs, in_paper: bool, in_etcd: bool) -> &'static str {
    match Answers::new(logs).possibility().is_possible() {
        Some(true) if in_paper => "possible",
        Some(false) if !in_etcd => "impossible",
        Some(answer) => panic!("{logs}: the lab says {answer}"),
        None if in_paper => "undecided, but possible",
        None if in_etcd => "undecided, and possible only if a leader loses a write",
        None => "undecided, but impossible",
    }
}

#[test]
fn three_logs_get_the_answer_of_the_exhaustive_search() {
    // Later leaders can still pass on the drawn entries, and write others that are overwritten.
    let [paper, etcd] = [false, true].map(|loses_writes| {
        reachable(Model { last_term: TERMS + 2, tracks_terms: false, loses_writes })
    });

    let mut counts = BTreeMap::new();
    for (turn, position) in positions().into_iter().enumerate() {
        let state = position.map(|log| (log, 0));
        let mut logs = Logs(position.map(|log| draw(log, None)).into());
        logs.0.rotate_left(turn % 3);
        let answer = compare(&logs, paper.contains(&state), etcd.contains(&state));
        *counts.entry(answer).or_insert(0) += 1;
    }
    println!("logs alone: {counts:?}");
    assert!(counts.keys().eq(&["impossible", "possible"]), "{counts:?}");
}

#[test]
fn three_logs_with_current_terms_get_the_answer_of_the_exhaustive_search() {
    let [paper, etcd] = [false, true].map(|loses_writes| {
        let mut terms: BTreeMap<[Entries; 3], Vec<[u8; 3]>> = BTreeMap::new();
        for state in reachable(Model { last_term: TERMS, tracks_terms: true, loses_writes }) {
            terms.entry(state.map(|it| it.0)).or_default().push(state.map(|it| it.1));
        }
        terms
    });

    let mut verdicts = Vec::new();
    let all_terms = (0..125).map(|it: u8| [it % 5, it / 5 % 5, it / 25]);
    let cases = positions().into_iter().flat_map(|it| all_terms.clone().map(move |to| (it, to)));
    let cases = cases.filter(|(logs, terms)| (0..3).all(|at| rank(logs[at]).0 <= terms[at]));
    for (position, terms) in sample(cases, 7) {
        let mut state: State = std::array::from_fn(|at| (position[at], terms[at]));
        state.sort_unstable();
        // A member can raise its term by itself.
        let [in_paper, in_etcd] = [&paper, &etcd].map(|reached| {
            let mut reached = reached.get(&position).into_iter().flatten();
            reached.any(|least| (0..3).all(|at| least[at] <= state[at].1))
        });
        let logs = Logs(Vec::from_iter((0..3).map(|at| draw(position[at], Some(terms[at])))));
        verdicts.push(compare(&logs, in_paper, in_etcd));
    }
    for share in daily_shares(&verdicts, 7) {
        let decided = share.iter().filter(|it| ["possible", "impossible"].contains(it)).count();
        assert!(decided * 100 >= share.len() * 98, "{decided} of {} are decided", share.len());
        assert!(share.contains(&&"possible") && share.contains(&&"impossible"));
    }
}
