//! What a joining `etcd` says when its peers do not answer, or answer something else, as real ones of each release
//! said it.

use lab::{CaseOutcome, run_case};

fn check(cases: &[(&str, &str)]) {
    for (text, profile) in cases {
        match run_case(text, profile) {
            CaseOutcome::Passed => {}
            CaseOutcome::Failed(diffs) => panic!("{profile}:\n{}", diffs.join("\n")),
            CaseOutcome::CannotRun(why) => panic!("{profile}: {why}"),
        }
    }
}

#[test]
fn who_joins_a_running_cluster_asks_its_peers_first() {
    check(&[
        (include_str!("joining/3_4.trycmd"), "3.4"),
        (include_str!("joining/3_5.trycmd"), "3.5"),
        (include_str!("joining/3_7.trycmd"), "3.7"),
    ]);
}

#[test]
fn nobody_joins_a_cluster_of_a_later_version() {
    check(&[
        (include_str!("joining/versions.trycmd"), "3.7"),
        (include_str!("joining/downgrade.trycmd"), "3.7"),
    ]);
}

#[test]
fn a_member_that_is_away_keeps_nobody_from_joining() {
    check(&[
        (include_str!("joining/away_3_4.trycmd"), "3.4"),
        (include_str!("joining/away_3_5.trycmd"), "3.5"),
        (include_str!("joining/away_3_7.trycmd"), "3.7"),
    ]);
}
