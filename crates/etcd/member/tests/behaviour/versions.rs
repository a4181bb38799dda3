//! The cluster version and downgrades.

use proto::etcdserverpb::downgrade_request::DowngradeAction;
use proto::etcdserverpb::{DowngradeRequest, DowngradeResponse};
use proto::{Code, Profile, Status, error, method};

use crate::support::{S, TestCluster};

fn downgrade(
    lab: &mut TestCluster,
    action: DowngradeAction,
    version: &str,
) -> Result<String, Status> {
    let request = DowngradeRequest { action: action as i32, version: version.into() };
    let done: Result<DowngradeResponse, Status> =
        lab.call(0, method::maintenance::DOWNGRADE, &request);
    done.map(|response| response.version)
}

fn start_cluster() -> TestCluster {
    TestCluster::with_config(3, |config| config.profile = Profile::V3_5)
}

#[test]
fn the_cluster_has_the_minimum_version_until_all_members_report() {
    let mut lab = TestCluster::unstarted(3, |config| config.profile = Profile::V3_5);
    lab.start(0);
    lab.start(1);
    lab.run_for(15 * S);
    let validate = downgrade(&mut lab, DowngradeAction::Validate, "3.4.0");
    assert_eq!(validate, Err(error::invalid_downgrade_target_version()));
    lab.start(2);
    lab.run_for(12 * S);
    assert_eq!(downgrade(&mut lab, DowngradeAction::Validate, "3.4.0"), Ok("3.5.0".into()));
}

#[test]
fn a_downgrade_goes_one_minor_version_down_and_one_at_a_time() {
    let mut lab = start_cluster();
    lab.run_for(12 * S);
    for (target, refusal) in [
        ("three", error::wrong_downgrade_version_format()),
        ("3.3.0", error::invalid_downgrade_target_version()),
        ("3.5.0", error::invalid_downgrade_target_version()),
    ] {
        assert_eq!(downgrade(&mut lab, DowngradeAction::Enable, target), Err(refusal), "{target}");
    }
    let nothing = downgrade(&mut lab, DowngradeAction::Cancel, "");
    assert_eq!(nothing, Err(error::no_inflight_downgrade()));
    assert_eq!(downgrade(&mut lab, DowngradeAction::Enable, "3.4.0"), Ok("3.5.0".into()));
    let again = downgrade(&mut lab, DowngradeAction::Enable, "3.4.0");
    assert_eq!(again, Err(error::downgrade_in_process()));
    // The downgrade survives a restart, and no member runs the target version.
    lab.restart(0);
    lab.run_for(12 * S);
    assert_eq!(downgrade(&mut lab, DowngradeAction::Cancel, ""), Ok("3.5.0".into()));
    assert_eq!(downgrade(&mut lab, DowngradeAction::Validate, "3.4.0"), Ok("3.5.0".into()));
}

#[test]
fn a_member_without_a_quorum_does_not_validate_a_downgrade() {
    let mut lab = start_cluster();
    lab.run_for(12 * S);
    lab.kill(1);
    lab.kill(2);
    assert!(downgrade(&mut lab, DowngradeAction::Validate, "3.4.0").is_err());
}

#[test]
fn a_server_of_3_4_does_not_know_downgrades() {
    let mut lab = TestCluster::with_config(1, |config| config.profile = Profile::V3_4);
    let refused = downgrade(&mut lab, DowngradeAction::Validate, "3.3.0");
    assert_eq!(refused.map_err(|status| status.code), Err(Code::Unimplemented));
}

#[test]
fn a_downgraded_member_starts_although_an_earlier_snapshot_has_the_newer_version() {
    let mut lab = TestCluster::with_config(1, |config| {
        config.profile = Profile::V3_7;
        config.snapshot_count = 20;
    });
    lab.run_for(12 * S);
    for _ in 0..20 {
        lab.put(0, "key", "value");
    }
    assert_eq!(downgrade(&mut lab, DowngradeAction::Enable, "3.6.0").map(drop), Ok(()));
    lab.run_for(12 * S);
    lab.kill(0);
    lab.members[0].config.profile = Profile::V3_6;
    lab.start(0);
    lab.settle();
    assert_eq!(lab.get(0, "key").as_deref(), Some("value"));
}
