//! Runs every command line from two sets of course notes on etcd and Kubernetes, and checks its
//! result in each release. Of the `kubectl` lines, only the `etcdctl` part is covered. The results
//! for 3.4.23 were compared with the real binary, and those for 3.5.1 come from measurements of it.

use proto::Profile;
use prover::recordings::{CaseOutcome, run_case};

/// Transcripts and the releases that they apply to. Releases unknown to the lab are skipped.
const CASES: &[(&str, &str, &[&str])] = &[
    ("listing", include_str!("course_notes/listing.trycmd"), &["3.4", "3.5"]),
    ("old_commands", include_str!("course_notes/old_commands.trycmd"), &["3.4", "3.5"]),
    ("new_commands", include_str!("course_notes/new_commands.trycmd"), &["3.4", "3.5"]),
    ("no_key_3_4", include_str!("course_notes/no_key_3_4.trycmd"), &["3.4"]),
    ("no_key_3_5", include_str!("course_notes/no_key_3_5.trycmd"), &["3.5"]),
    ("old_store", include_str!("course_notes/old_store.trycmd"), &["3.4", "3.5"]),
    ("variable", include_str!("course_notes/variable.trycmd"), &["3.4", "3.5"]),
    ("certificates", include_str!("course_notes/certificates.trycmd"), &["3.4", "3.5"]),
    ("shell_lines", include_str!("course_notes/shell_lines.trycmd"), &["3.4"]),
    // Kubernetes.
    ("later", include_str!("course_notes/later.trycmd"), &["3.4"]),
    ("installation", include_str!("course_notes/installation.trycmd"), &["3.4"]),
    ("mistakes", include_str!("course_notes/mistakes.trycmd"), &["3.6"]),
    ("upgrade", include_str!("course_notes/upgrade.trycmd"), &["3.4"]),
    ("secure", include_str!("course_notes/secure.trycmd"), &["3.4"]),
    // API version 2 was the default up to 3.3, and 3.6 no longer has it.
    ("old_default", include_str!("course_notes/old_default.trycmd"), &["3.3"]),
    ("old_gone", include_str!("course_notes/old_gone.trycmd"), &["3.6"]),
];

#[test]
fn the_course_notes_commands_give_the_recorded_results() {
    let mut wrong = Vec::new();
    let mut ran = 0;
    for (name, text, profiles) in CASES {
        for profile in profiles.iter().filter(|profile| Profile::parse(profile).is_some()) {
            ran += 1;
            match run_case(text, profile) {
                CaseOutcome::Passed => {}
                CaseOutcome::Failed(diffs) => {
                    wrong.push(format!("{profile} {name}:\n{}", diffs.join("\n")));
                }
                CaseOutcome::CannotRun(why) => wrong.push(format!("{profile} {name}: {why}")),
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    assert!(ran >= 14, "{ran} cases ran");
}
