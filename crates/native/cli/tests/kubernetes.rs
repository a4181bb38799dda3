//! What Kubernetes does over the lab's etcd: a text script for each claim, named for it.

use lab::{CaseOutcome, run_case};

macro_rules! scripts {
    ($($name:ident)*) => {
        $(#[test]
        fn $name() {
            let text = include_str!(concat!("kubernetes/", stringify!($name), ".trycmd"));
            match run_case(text, "3.7") {
                CaseOutcome::Passed => {}
                CaseOutcome::Failed(diffs) => panic!("{}", diffs.concat()),
                CaseOutcome::CannotRun(why) => panic!("{why}"),
            }
        })*
    };
}

scripts! {
    a_cron_job_makes_a_job_each_time_and_keeps_the_last
    a_deployment_becomes_pods_and_takes_them_with_it
    a_job_counts_its_pods_and_gives_up_in_time
    a_namespace_goes_with_all_that_is_in_it
    a_secret_lies_in_etcd_in_clear
    a_slip_in_an_image_is_seen_and_rolled_back
    a_stateful_set_makes_and_ends_its_pods_in_order
    an_object_is_put_past_the_api_server
    flags_that_do_nothing_say_so
    keys_of_certificates_are_looked_at_first
    who_deletes_keys_gets_others
    writes_wait_for_a_majority
}
