//! Each checker detects an injected violation and reports nothing for a correct run.

use super::*;
use crate::MemberIndex;
use primitives::Role;

const M1: MemberIndex = MemberIndex(0);
const M2: MemberIndex = MemberIndex(1);

fn entry(term: u64, digest: u64) -> LogDigest {
    LogDigest { term, digest }
}

fn leader_trace(term: u64) -> Trace {
    Trace::Role { role: Role::Leader, term, leader: 1 }
}

fn start_trace(log: &[LogDigest]) -> Trace {
    cluster_start_trace(7, log)
}

fn cluster_start_trace(cluster_id: u64, log: &[LogDigest]) -> Trace {
    Trace::Started { cluster_id, term: 1, vote: 0, commit: 0, first_index: 1, log: log.to_vec() }
}

fn append_trace(first_index: u64, log: &[LogDigest]) -> Trace {
    Trace::Appended { first_index, log: log.to_vec() }
}

/// Runs the steps and returns the names of the checkers that found a violation.
fn violated_properties(
    steps: &[(u16, Trace)],
    acknowledged: &[(u16, u64)],
    after: &[(u16, Trace)],
) -> String {
    let mut checkers = Checkers::with_all_properties();
    for name in ["m1", "m2", "m3"] {
        checkers.add_member(name);
    }
    for (time, (member, trace)) in (0..).zip(steps) {
        checkers.enqueue(
            time,
            Observation::Trace { member: MemberIndex(*member), trace: trace.clone() },
        );
    }
    for (member, index) in acknowledged {
        checkers
            .enqueue(50, Observation::Acknowledged { member: MemberIndex(*member), index: *index });
    }
    for (time, (member, trace)) in (100..).zip(after) {
        checkers.enqueue(
            time,
            Observation::Trace { member: MemberIndex(*member), trace: trace.clone() },
        );
    }
    checkers.finish(1000);
    let mut names: Vec<&str> =
        checkers.violations().iter().filter_map(|text| text.split(" at ").next()).collect();
    names.dedup();
    names.join(", ")
}

fn apply_trace(index: u64) -> Trace {
    Trace::Applied { index, revision: 1 }
}

#[test]
fn a_correct_run_has_no_violations() {
    let steps = [
        (0, start_trace(&[entry(1, 10)])),
        (1, start_trace(&[entry(1, 10)])),
        (0, leader_trace(2)),
        (0, append_trace(2, &[entry(2, 20)])),
        (1, append_trace(2, &[entry(2, 20)])),
        (0, Trace::Committed { index: 2 }),
        (0, apply_trace(2)),
        (1, Trace::Committed { index: 2 }),
        (1, apply_trace(2)),
    ];
    assert_eq!(violated_properties(&steps, &[(0, 2)], &[(1, leader_trace(3))]), "");
}

#[test]
fn trimmed_checkers_hold_few_entries_and_still_catch_a_lost_one() {
    let mut checkers = Checkers::with_all_properties();
    let see = |checkers: &mut Checkers, member, trace| {
        checkers.enqueue(0, Observation::Trace { member: MemberIndex(member), trace });
        checkers.process_backlog();
        checkers.trim(3);
    };
    for (member, name) in (0..).zip(["m1", "m2"]) {
        checkers.add_member(name);
        see(&mut checkers, member, start_trace(&[]));
    }
    for (index, member) in (1..=20).flat_map(|index| [(index, 0), (index, 1)]).take(39) {
        see(&mut checkers, member, append_trace(index, &[entry(1, index)]));
        see(&mut checkers, member, Trace::Committed { index });
        see(&mut checkers, member, apply_trace(index));
    }
    see(&mut checkers, 0, leader_trace(2));
    assert_eq!((checkers.violations(), checkers.members[0].log.len()), (&[][..], 3));
    see(&mut checkers, 1, leader_trace(3));
    assert!(checkers.violations()[0].contains("without the committed entry 20"));
}

#[test]
fn two_leaders_of_a_term_are_caught() {
    assert_eq!(
        violated_properties(&[(0, leader_trace(2)), (1, leader_trace(2))], &[], &[]),
        "one leader per term"
    );
}

#[test]
fn the_same_index_and_term_with_other_content_is_caught() {
    let steps = [(0, start_trace(&[entry(1, 10)])), (1, start_trace(&[entry(1, 11)]))];
    assert_eq!(violated_properties(&steps, &[], &[]), "log matching");
}

#[test]
fn the_same_entry_after_another_history_is_caught() {
    let steps = [
        (0, start_trace(&[entry(1, 10), entry(3, 30)])),
        (1, start_trace(&[entry(2, 20), entry(3, 30)])),
    ];
    assert_eq!(violated_properties(&steps, &[], &[]), "log matching");
}

#[test]
fn a_leader_without_a_committed_entry_is_caught() {
    let steps = [
        (0, start_trace(&[entry(1, 10), entry(2, 20)])),
        (0, Trace::Committed { index: 2 }),
        (1, start_trace(&[entry(1, 10)])),
        (1, leader_trace(3)),
    ];
    assert_eq!(violated_properties(&steps, &[], &[]), "leader completeness");
}

#[test]
fn an_entry_binds_only_the_leaders_after_the_term_that_committed_it() {
    let run = |term| {
        let steps = [
            (0, start_trace(&[entry(1, 10), entry(3, 30)])),
            (0, Trace::Committed { index: 2 }),
            (1, start_trace(&[])),
            (1, leader_trace(term)),
        ];
        violated_properties(&steps, &[], &[])
    };
    assert_eq!([run(2), run(4)], ["", "leader completeness"]);
}

#[test]
fn two_entries_applied_at_one_index_are_caught() {
    let steps = [
        (0, start_trace(&[entry(1, 10)])),
        (0, apply_trace(1)),
        (1, start_trace(&[entry(2, 20)])),
        (1, apply_trace(1)),
    ];
    assert_eq!(violated_properties(&steps, &[], &[]), "state machine safety");
}

#[test]
fn a_lost_acknowledged_write_is_caught() {
    let steps = [(0, start_trace(&[entry(1, 10)])), (0, apply_trace(1))];
    let after = [(1, start_trace(&[])), (1, leader_trace(3))];
    assert_eq!(violated_properties(&steps, &[(0, 1)], &after), "acknowledged writes survive");
}

#[test]
fn a_leader_of_an_old_term_may_lack_later_entries() {
    let steps = [
        (2, start_trace(&[])),
        (2, leader_trace(5)),
        (0, start_trace(&[entry(5, 10)])),
        (0, apply_trace(1)),
    ];
    assert_eq!(
        violated_properties(&steps, &[(0, 1)], &[(1, start_trace(&[])), (1, leader_trace(4))]),
        ""
    );
    let after = [(1, start_trace(&[])), (1, leader_trace(6))];
    assert_eq!(violated_properties(&steps, &[(0, 1)], &after), "acknowledged writes survive");
}

#[test]
fn different_states_at_one_index_are_caught() {
    let state = |digest| Trace::State { index: 1, digest };
    let steps = [(0, state(5)), (1, state(5)), (2, state(6))];
    assert_eq!(violated_properties(&steps, &[], &[]), "equal states");
}

#[test]
fn a_log_is_still_checked_after_a_snapshot() {
    let snapshot = Trace::Snapshot { index: 2, term: 1 };
    let steps = [
        (0, start_trace(&[entry(1, 10), entry(1, 11)])),
        (0, apply_trace(2)),
        (1, start_trace(&[])),
        (1, snapshot),
        (1, Trace::Installed { index: 2, revision: 1 }),
        (0, append_trace(3, &[entry(1, 12)])),
        (1, append_trace(3, &[entry(1, 12)])),
        (0, Trace::Committed { index: 3 }),
        (0, apply_trace(3)),
        (1, apply_trace(3)),
    ];
    assert_eq!(violated_properties(&steps, &[(0, 2)], &[(1, leader_trace(3))]), "");
}

#[test]
fn an_acknowledgement_before_apply_is_caught() {
    let steps = [(0, start_trace(&[entry(1, 10)]))];
    assert_eq!(violated_properties(&steps, &[(0, 1)], &[]), "acknowledged writes survive");
}

/// Records a put or read as call `call`, answered with `revision`.
fn record_call(checkers: &mut Checkers, call: u64, method: &str, revision: i64) {
    use proto::etcdserverpb::{PutResponse, ResponseHeader};
    let method = method.to_string();
    let request = Bytes::new();
    checkers.enqueue(
        call,
        Observation::Called {
            call: HostCall { host: HostId::FIRST, call },
            member: Some(M1),
            method,
            request,
        },
    );
    let header = Some(ResponseHeader { revision, ..ResponseHeader::default() });
    let reply = prost::Message::encode_to_vec(&PutResponse { header, prev_kv: None });
    let inputs = vec![HostInput::Reply { call, result: Ok(reply.into()) }];
    checkers.enqueue(call, Observation::HostInputs { host: HostId::FIRST, inputs });
}

#[test]
fn revisions_that_go_back_are_found() {
    use proto::method::kv::{PUT, RANGE};
    for (last, revision, right) in
        [(PUT, 4, true), (PUT, 3, false), (RANGE, 3, true), (RANGE, 2, false)]
    {
        let mut checkers = Checkers::with_all_properties();
        checkers.add_member("m1");
        record_call(&mut checkers, 1, PUT, 2);
        record_call(&mut checkers, 2, PUT, 3);
        record_call(&mut checkers, 3, last, revision);
        checkers.process_backlog();
        assert_eq!(checkers.violations().is_empty(), right, "{last} {revision}");
    }
}

#[test]
fn entries_that_a_sole_voter_lost_with_its_term_are_forgotten() {
    let lost = [
        (0, start_trace(&[entry(1, 10)])),
        (0, leader_trace(2)),
        (0, append_trace(2, &[entry(2, 20)])),
        (0, start_trace(&[entry(1, 10)])),
        (0, leader_trace(2)),
        (0, append_trace(2, &[entry(2, 30)])),
    ];
    assert_eq!(violated_properties(&lost, &[], &[]), "");
    let other = [(1, start_trace(&[entry(1, 10)])), (1, append_trace(2, &[entry(2, 20)]))];
    let seen_elsewhere = [&lost[..3], &other, &lost[3..]];
    assert_eq!(violated_properties(&seen_elsewhere.concat(), &[], &[]), "log matching");
}

#[test]
fn each_cluster_is_checked_separately() {
    let run = |id| {
        [
            (0, start_trace(&[entry(1, 10)])),
            (0, leader_trace(2)),
            (0, apply_trace(1)),
            (1, cluster_start_trace(id, &[entry(1, 11)])),
            (1, leader_trace(2)),
            (1, apply_trace(1)),
        ]
    };
    assert_eq!(violated_properties(&run(8), &[(0, 1)], &[]), "");
    let all =
        "log matching, one leader per term, state machine safety, acknowledged writes survive";
    assert_eq!(violated_properties(&run(7), &[(0, 1)], &[]), all);
}

#[test]
fn replaced_files_start_a_new_history_if_no_member_runs() {
    let run = |others_run: bool| {
        let mut checkers = Checkers::with_all_properties();
        (0..2).for_each(|_| checkers.add_member("m"));
        checkers.enqueue(1, Observation::Trace { member: M1, trace: start_trace(&[entry(1, 10)]) });
        checkers.enqueue(1, Observation::Trace { member: M2, trace: start_trace(&[entry(1, 10)]) });
        checkers.enqueue(2, Observation::Trace { member: M1, trace: apply_trace(1) });
        checkers.enqueue(3, Observation::Acknowledged { member: M1, index: 1 });
        checkers.record_exit(4, M1);
        if !others_run {
            checkers.record_exit(4, M2);
        }
        checkers.record_external_change(M1);
        checkers.enqueue(5, Observation::Trace { member: M1, trace: start_trace(&[entry(1, 11)]) });
        checkers.enqueue(6, Observation::Trace { member: M1, trace: leader_trace(2) });
        checkers.process_backlog();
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
    let lifecycle = |member| {
        [
            (member, restored()),
            (member, append_trace(4, &log)),
            (member, Trace::Committed { index: 5 }),
        ]
    };
    let mut steps = [lifecycle(0), lifecycle(1)].concat();
    steps.extend([(0, apply_trace(5)), (1, apply_trace(4)), (1, apply_trace(5))]);
    assert_eq!(violated_properties(&steps, &[], &[]), "");
    let other = [(2, restored()), (2, append_trace(4, &[entry(3, 41)])), (2, apply_trace(4))];
    assert_eq!(violated_properties(&steps, &[], &other), "state machine safety");
    assert_eq!(
        violated_properties(&steps, &[], &[(2, restored()), (2, leader_trace(4))]),
        "leader completeness"
    );
}

/// A start from a snapshot, with these entries after it.
fn snapshot_start_trace(first_index: u64, log: &[LogDigest]) -> Trace {
    let commit = first_index - 1;
    let log = log.to_vec();
    Trace::Started { cluster_id: 7, term: 1, vote: 0, commit, first_index, log }
}

#[test]
fn applied_entries_are_compared_by_index_across_a_gap_left_by_a_snapshot() {
    let log = [entry(1, 10), entry(1, 20), entry(1, 30)];
    let run = |third: LogDigest| {
        let steps = [
            (0, start_trace(&log[..1])),
            (0, apply_trace(1)),
            (1, snapshot_start_trace(3, &[third])),
            (1, apply_trace(3)),
            (2, start_trace(&log)),
            (2, apply_trace(3)),
        ];
        violated_properties(&steps, &[], &[])
    };
    assert_eq!(run(log[2]), "");
    assert_eq!(run(entry(1, 31)), "state machine safety");
}

#[test]
fn a_late_first_start_does_not_erase_the_history_of_a_simulation() {
    let mut checkers = Checkers::with_all_properties();
    checkers.enable_client_checks(Profile::V3_7);
    (0..2).for_each(|_| checkers.add_member("m"));
    checkers.enqueue(1, Observation::Trace { member: M1, trace: start_trace(&[entry(1, 10)]) });
    checkers.enqueue(2, Observation::Trace { member: M1, trace: apply_trace(1) });
    checkers.record_exit(3, M1);
    checkers.record_external_change(M2);
    checkers.enqueue(4, Observation::Trace { member: M2, trace: start_trace(&[entry(1, 11)]) });
    checkers.enqueue(5, Observation::Trace { member: M2, trace: apply_trace(1) });
    checkers.process_backlog();
    let violations = checkers.violations();
    assert!(
        violations.iter().any(|text| text.starts_with("state machine safety")),
        "{violations:?}"
    );
}
