//! Services, compared with the behaviour and output of a real systemd 252.

use prover::recordings::{CaseOutcome, run_case};

fn assert_transcript_passes(text: &str) {
    match run_case(text, "3.6") {
        CaseOutcome::Passed => {}
        CaseOutcome::Failed(diffs) => panic!("{}", diffs.join("\n")),
        CaseOutcome::CannotRun(why) => panic!("{why}"),
    }
}

#[test]
fn services_run_fail_and_are_reported_as_by_systemd() {
    assert_transcript_passes(include_str!("services/as_systemd_does.trycmd"));
}

#[test]
fn a_unit_whose_condition_is_not_met_is_skipped() {
    assert_transcript_passes(include_str!("services/skipped.trycmd"));
}
