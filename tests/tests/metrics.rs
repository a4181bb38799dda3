//! Browser test of the Metrics tab.

use etcd_lab_tests::browser::LabPage;
use etcd_lab_tests::user::wait_for_leader;
use serde_json::json;

fn chart_value(lab: &LabPage, chart: &str, member: &str) -> Option<String> {
    lab.find(format!("[data-chart={chart}] [data-member={member}]")).attribute("data-value")
}

/// Seeks to the middle of a second and waits until the tab shows it.
fn seek_to_second(lab: &LabPage, second: u64) {
    lab.act(json!({"kind": "seek", "time_ms": second * 1000 + 500}));
    let shown = format!("[data-testid=metrics][data-end-s='{second}']");
    lab.wait_until("the scrape", || lab.find(&shown).count() == 1 && lab.id("chart").count() == 6);
}

#[test]
fn the_tab_shows_the_members_own_metrics_and_alerts_and_is_rewound() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?seed=1");
    wait_for_leader(&lab);
    let (code, printed) =
        lab.exec_api("etcdctl put a 1; sleep 2; curl -s http://127.0.0.1:2379/metrics; sleep 1");
    assert_eq!(code, 0);
    lab.act(json!({"kind": "hold"}));
    let healthy_s = lab.state()["time_ms"].as_f64().unwrap() as u64 / 1000 - 1;
    lab.act(json!({"kind": "kill", "member": "m2"}));
    lab.act(json!({"kind": "kill", "member": "m3"}));
    lab.id("side-metrics").click();

    let no_leader = "[data-testid=alert][data-name=etcdNoLeader][data-members=m1]";
    seek_to_second(&lab, healthy_s + 30);
    assert_eq!(lab.find(no_leader).attribute("data-state").unwrap(), "pending");
    assert_eq!(
        (chart_value(&lab, "has-leader", "m1").unwrap(), chart_value(&lab, "has-leader", "m2")),
        ("0".into(), None)
    );
    seek_to_second(&lab, healthy_s + 70);
    assert_eq!(lab.find(no_leader).attribute("data-state").unwrap(), "firing");

    seek_to_second(&lab, healthy_s);
    assert_eq!(lab.id("alert").count(), 0);
    for (chart, metric) in [
        ("has-leader", "etcd_server_has_leader"),
        ("leader-changes", "etcd_server_leader_changes_seen_total"),
        ("database", "etcd_mvcc_db_total_size_in_bytes"),
        ("proposals", "etcd_server_proposals_failed_total"),
    ] {
        let line = format!("{metric} {}", chart_value(&lab, chart, "m1").unwrap());
        assert!(printed.lines().any(|printed| printed == line), "{line}");
    }
    lab.id("alerts-all").click();
    lab.wait_until("all rules", || lab.id("alert").count() == 15);
    lab.assert_clean();
}
