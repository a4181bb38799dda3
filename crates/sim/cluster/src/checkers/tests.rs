//! Each checker detects an injected violation and reports nothing for a correct run.

use super::*;
use primitives::Role;

fn entry(term: u64, digest: u64) -> LogDigest {
    LogDigest { term, digest }
}

fn leader(term: u64) -> Trace {
    Trace::Role { role: Role::Leader, term, leader: 1 }
}

fn started(log: &[LogDigest]) -> Trace {
    started_in(7, log)
}

fn started_in(cluster_id: u64, log: &[LogDigest]) -> Trace {
    Trace::Started { cluster_id, term: 1, vote: 0, commit: 0, first_index: 1, log: log.to_vec() }
}

fn appended(first_index: u64, log: &[LogDigest]) -> Trace {
    Trace::Appended { first_index, log: log.to_vec() }
}

/// Runs the steps and returns the names of the checkers that found a violation.
fn found(steps: &[(u16, Trace)], acknowledged: &[(u16, u64)], after: &[(u16, Trace)]) -> String {
    let mut checkers = Checkers::all();
    for name in ["m1", "m2", "m3"] {
        checkers.add_member(name);
    }
    for (time, (member, trace)) in (0..).zip(steps) {
        checkers.saw(time, Observation::Trace { member: *member, trace: trace.clone() });
    }
    for (member, index) in acknowledged {
        checkers.saw(50, Observation::Acknowledged { member: *member, index: *index });
    }
    for (time, (member, trace)) in (100..).zip(after) {
        checkers.saw(time, Observation::Trace { member: *member, trace: trace.clone() });
    }
    checkers.finish(1000);
    let mut names: Vec<&str> =
        checkers.violations().iter().filter_map(|text| text.split(" at ").next()).collect();
    names.dedup();
    names.join(", ")
}

fn applied(index: u64) -> Trace {
    Trace::Applied { index, revision: 1 }
}

#[test]
fn a_correct_run_has_no_violations() {
    let steps = [
        (0, started(&[entry(1, 10)])),
        (1, started(&[entry(1, 10)])),
        (0, leader(2)),
        (0, appended(2, &[entry(2, 20)])),
        (1, appended(2, &[entry(2, 20)])),
        (0, Trace::Committed { index: 2 }),
        (0, applied(2)),
        (1, Trace::Committed { index: 2 }),
        (1, applied(2)),
    ];
    assert_eq!(found(&steps, &[(0, 2)], &[(1, leader(3))]), "");
}

#[test]
fn trimmed_checkers_hold_few_entries_and_still_catch_a_lost_one() {
    let mut checkers = Checkers::all();
    let see = |checkers: &mut Checkers, member, trace| {
        checkers.saw(0, Observation::Trace { member, trace });
        checkers.catch_up();
        checkers.trim(3);
    };
    for (member, name) in (0..).zip(["m1", "m2"]) {
        checkers.add_member(name);
        see(&mut checkers, member, started(&[]));
    }
    for (index, member) in (1..=20).flat_map(|index| [(index, 0), (index, 1)]).take(39) {
        see(&mut checkers, member, appended(index, &[entry(1, index)]));
        see(&mut checkers, member, Trace::Committed { index });
        see(&mut checkers, member, applied(index));
    }
    see(&mut checkers, 0, leader(2));
    assert_eq!((checkers.violations(), checkers.members[0].log.len()), (&[][..], 3));
    see(&mut checkers, 1, leader(3));
    assert!(checkers.violations()[0].contains("without the committed entry 20"));
}

#[test]
fn two_leaders_of_a_term_are_caught() {
    assert_eq!(found(&[(0, leader(2)), (1, leader(2))], &[], &[]), "one leader per term");
}

#[test]
fn the_same_index_and_term_with_other_content_is_caught() {
    let steps = [(0, started(&[entry(1, 10)])), (1, started(&[entry(1, 11)]))];
    assert_eq!(found(&steps, &[], &[]), "log matching");
}

#[test]
fn the_same_entry_after_another_history_is_caught() {
    let steps =
        [(0, started(&[entry(1, 10), entry(3, 30)])), (1, started(&[entry(2, 20), entry(3, 30)]))];
    assert_eq!(found(&steps, &[], &[]), "log matching");
}

#[test]
fn a_leader_without_a_committed_entry_is_caught() {
    let steps = [
        (0, started(&[entry(1, 10), entry(2, 20)])),
        (0, Trace::Committed { index: 2 }),
        (1, started(&[entry(1, 10)])),
        (1, leader(3)),
    ];
    assert_eq!(found(&steps, &[], &[]), "leader completeness");
}

#[test]
fn two_entries_applied_at_one_index_are_caught() {
    let steps = [
        (0, started(&[entry(1, 10)])),
        (0, applied(1)),
        (1, started(&[entry(2, 20)])),
        (1, applied(1)),
    ];
    assert_eq!(found(&steps, &[], &[]), "state machine safety");
}

#[test]
fn a_lost_acknowledged_write_is_caught() {
    let steps = [(0, started(&[entry(1, 10)])), (0, applied(1))];
    let after = [(1, started(&[])), (1, leader(3))];
    assert_eq!(found(&steps, &[(0, 1)], &after), "acknowledged writes survive");
}

#[test]
fn a_leader_of_an_old_term_may_lack_later_entries() {
    let steps = [(2, started(&[])), (2, leader(5)), (0, started(&[entry(5, 10)])), (0, applied(1))];
    assert_eq!(found(&steps, &[(0, 1)], &[(1, started(&[])), (1, leader(4))]), "");
    let after = [(1, started(&[])), (1, leader(6))];
    assert_eq!(found(&steps, &[(0, 1)], &after), "acknowledged writes survive");
}

#[test]
fn different_states_at_one_index_are_caught() {
    let state = |digest| Trace::State { index: 1, digest };
    let steps = [(0, state(5)), (1, state(5)), (2, state(6))];
    assert_eq!(found(&steps, &[], &[]), "equal states");
}

#[test]
fn a_log_is_still_checked_after_a_snapshot() {
    let snapshot = Trace::Snapshot { index: 2, term: 1 };
    let steps = [
        (0, started(&[entry(1, 10), entry(1, 11)])),
        (0, applied(2)),
        (1, started(&[])),
        (1, snapshot),
        (1, Trace::Installed { index: 2, revision: 1 }),
        (0, appended(3, &[entry(1, 12)])),
        (1, appended(3, &[entry(1, 12)])),
        (0, Trace::Committed { index: 3 }),
        (0, applied(3)),
        (1, applied(3)),
    ];
    assert_eq!(found(&steps, &[(0, 2)], &[(1, leader(3))]), "");
}

#[test]
fn an_acknowledgement_before_apply_is_caught() {
    let steps = [(0, started(&[entry(1, 10)]))];
    assert_eq!(found(&steps, &[(0, 1)], &[]), "acknowledged writes survive");
}

/// Records a put or read as call `call`, answered with `revision`.
fn told(checkers: &mut Checkers, call: u64, method: &str, revision: i64) {
    use proto::etcdserverpb::{PutResponse, ResponseHeader};
    let (method, request) = (method.to_string(), Bytes::new());
    checkers.saw(call, Observation::Asked { call: (0, call), member: Some(0), method, request });
    let header = Some(ResponseHeader { revision, ..ResponseHeader::default() });
    let reply = prost::Message::encode_to_vec(&PutResponse { header, prev_kv: None });
    let inputs = vec![HostInput::Reply { call, result: Ok(reply.into()) }];
    checkers.saw(call, Observation::Heard { host: 0, inputs });
}

#[test]
fn revisions_that_go_back_are_found() {
    use proto::method::kv::{PUT, RANGE};
    for (last, revision, right) in
        [(PUT, 4, true), (PUT, 3, false), (RANGE, 3, true), (RANGE, 2, false)]
    {
        let mut checkers = Checkers::all();
        checkers.add_member("m1");
        told(&mut checkers, 1, PUT, 2);
        told(&mut checkers, 2, PUT, 3);
        told(&mut checkers, 3, last, revision);
        checkers.catch_up();
        assert_eq!(checkers.violations().is_empty(), right, "{last} {revision}");
    }
}

#[test]
fn entries_that_a_sole_voter_lost_with_its_term_are_forgotten() {
    let lost = [
        (0, started(&[entry(1, 10)])),
        (0, leader(2)),
        (0, appended(2, &[entry(2, 20)])),
        (0, started(&[entry(1, 10)])),
        (0, leader(2)),
        (0, appended(2, &[entry(2, 30)])),
    ];
    assert_eq!(found(&lost, &[], &[]), "");
    let other = [(1, started(&[entry(1, 10)])), (1, appended(2, &[entry(2, 20)]))];
    let seen_elsewhere = [&lost[..3], &other, &lost[3..]];
    assert_eq!(found(&seen_elsewhere.concat(), &[], &[]), "log matching");
}

#[test]
fn each_cluster_is_checked_separately() {
    let run = |id| {
        [
            (0, started(&[entry(1, 10)])),
            (0, leader(2)),
            (0, applied(1)),
            (1, started_in(id, &[entry(1, 11)])),
            (1, leader(2)),
            (1, applied(1)),
        ]
    };
    assert_eq!(found(&run(8), &[(0, 1)], &[]), "");
    let all =
        "log matching, one leader per term, state machine safety, acknowledged writes survive";
    assert_eq!(found(&run(7), &[(0, 1)], &[]), all);
}

#[test]
fn replaced_files_start_a_new_history_if_no_member_runs() {
    let run = |others_run: bool| {
        let mut checkers = Checkers::all();
        (0..2).for_each(|_| checkers.add_member("m"));
        checkers.saw(1, Observation::Trace { member: 0, trace: started(&[entry(1, 10)]) });
        checkers.saw(1, Observation::Trace { member: 1, trace: started(&[entry(1, 10)]) });
        checkers.saw(2, Observation::Trace { member: 0, trace: applied(1) });
        checkers.saw(3, Observation::Acknowledged { member: 0, index: 1 });
        checkers.ended(4, 0);
        if !others_run {
            checkers.ended(4, 1);
        }
        checkers.changed_by_hand(0);
        checkers.saw(5, Observation::Trace { member: 0, trace: started(&[entry(1, 11)]) });
        checkers.saw(6, Observation::Trace { member: 0, trace: leader(2) });
        checkers.catch_up();
        checkers.violations().to_vec()
    };
    assert_eq!(run(false), [""; 0]);
    assert!(!run(true).is_empty());
}

#[test]
fn a_restored_cluster_is_checked_from_its_snapshot_index() {
    let restored = || Trace::Started {
        cluster_id: 7,
        term: 1,
        vote: 0,
        commit: 3,
        first_index: 4,
        log: vec![],
    };
    let log = [entry(2, 40), entry(2, 50)];
    let lives = |member| {
        [(member, restored()), (member, appended(4, &log)), (member, Trace::Committed { index: 5 })]
    };
    let mut steps = [lives(0), lives(1)].concat();
    steps.extend([(0, applied(5)), (1, applied(4)), (1, applied(5))]);
    assert_eq!(found(&steps, &[], &[]), "");
    let other = [(2, restored()), (2, appended(4, &[entry(3, 41)])), (2, applied(4))];
    assert_eq!(found(&steps, &[], &other), "state machine safety");
    assert_eq!(found(&steps, &[], &[(2, restored()), (2, leader(4))]), "leader completeness");
}

/// A start from a snapshot, with these entries after it.
fn started_at(first_index: u64, log: &[LogDigest]) -> Trace {
    let (commit, log) = (first_index - 1, log.to_vec());
    Trace::Started { cluster_id: 7, term: 1, vote: 0, commit, first_index, log }
}

#[test]
fn applied_entries_are_compared_by_index_across_a_gap_left_by_a_snapshot() {
    let log = [entry(1, 10), entry(1, 20), entry(1, 30)];
    let run = |third: LogDigest| {
        let steps = [
            (0, started(&log[..1])),
            (0, applied(1)),
            (1, started_at(3, &[third])),
            (1, applied(3)),
            (2, started(&log)),
            (2, applied(3)),
        ];
        found(&steps, &[], &[])
    };
    assert_eq!(run(log[2]), "");
    assert_eq!(run(entry(1, 31)), "state machine safety");
}

#[test]
fn a_late_first_start_does_not_erase_the_history_of_a_simulation() {
    let mut checkers = Checkers::all();
    checkers.judge_clients();
    (0..2).for_each(|_| checkers.add_member("m"));
    checkers.saw(1, Observation::Trace { member: 0, trace: started(&[entry(1, 10)]) });
    checkers.saw(2, Observation::Trace { member: 0, trace: applied(1) });
    checkers.ended(3, 0);
    checkers.changed_by_hand(1);
    checkers.saw(4, Observation::Trace { member: 1, trace: started(&[entry(1, 11)]) });
    checkers.saw(5, Observation::Trace { member: 1, trace: applied(1) });
    checkers.catch_up();
    let violations = checkers.violations();
    assert!(
        violations.iter().any(|text| text.starts_with("state machine safety")),
        "{violations:?}"
    );
}
