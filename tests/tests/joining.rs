//! The log of a joining `etcd` whose peers do not answer or answer unexpectedly, compared with each
//! real release.

use prover::recordings::{CaseOutcome, run_case};

fn check_transcripts(cases: &[(&str, &str)]) {
    for (text, profile) in cases {
        match run_case(text, profile) {
            CaseOutcome::Passed => {}
            CaseOutcome::Failed(diffs) => panic!("{profile}:\n{}", diffs.join("\n")),
            CaseOutcome::CannotRun(why) => panic!("{profile}: {why}"),
        }
    }
}

#[test]
fn a_joining_member_queries_its_peers_first() {
    check_transcripts(&[
        (include_str!("joining/3_4.trycmd"), "3.4"),
        (include_str!("joining/3_5.trycmd"), "3.5"),
        (include_str!("joining/3_7.trycmd"), "3.7"),
    ]);
}

#[test]
fn a_member_cannot_join_a_cluster_of_a_later_version() {
    check_transcripts(&[
        (include_str!("joining/versions.trycmd"), "3.7"),
        (include_str!("joining/downgrade.trycmd"), "3.7"),
    ]);
}

#[test]
fn an_unreachable_member_does_not_block_a_join() {
    check_transcripts(&[
        (include_str!("joining/away_3_4.trycmd"), "3.4"),
        (include_str!("joining/away_3_5.trycmd"), "3.5"),
        (include_str!("joining/away_3_7.trycmd"), "3.7"),
    ]);
}
