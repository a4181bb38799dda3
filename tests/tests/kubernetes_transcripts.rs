//! Kubernetes on top of the lab's etcd. Each test replays the transcript of the same name.
//!
//! The transcripts hold the lab's own output. Recordings of kubectl are in `tests/conformance/`.

use prover::recordings::{CaseOutcome, run_case};

macro_rules! scripts {
    ($($name:ident)*) => {
        $(#[test]
        fn $name() {
            let text = include_str!(concat!("kubernetes_transcripts/", stringify!($name), ".trycmd"));
            match run_case(text, "3.7") {
                CaseOutcome::Passed => {}
                CaseOutcome::Failed(diffs) => panic!("{}", diffs.concat()),
                CaseOutcome::CannotRun(why) => panic!("{why}"),
            }
        })*
    };
}

scripts! {
    a_cron_job_creates_jobs_on_schedule_and_limits_its_history
    a_deployment_creates_pods_and_deleting_it_removes_them
    a_job_counts_its_pods_and_fails_at_its_limit
    deleting_a_namespace_deletes_its_objects
    a_secret_is_stored_unencrypted_in_etcd
    a_mistyped_image_is_reported_and_rolled_back
    a_stateful_set_creates_and_deletes_its_pods_in_order
    an_object_can_be_written_directly_to_etcd
    ignored_flags_are_reported
    certificate_keys_are_checked_first
    objects_deleted_in_etcd_are_recreated
    writes_wait_for_a_quorum
}
