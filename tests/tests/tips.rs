//! Browser tests of the buttons that lead to a corrected command or to another cluster, and back.

use etcd_lab_tests::browser::{Key, LabPage};
use etcd_lab_tests::user::{console_blocks, enter_line, enter_ok, wait_for_leader};

/// Clicks the newest element with this test id, once there is one.
fn click_newest(lab: &LabPage, testid: &str) {
    let css = format!("li.block:last-child [data-testid={testid}]");
    lab.find(&css).wait();
    lab.find(&css).click();
}

fn wait_for_output(lab: &LabPage, text: &str) {
    lab.wait_until(text, || {
        console_blocks(lab).last().is_some_and(|it| it.status.is_some() && it.output.contains(text))
    });
}

#[test]
fn a_v2_command_opens_its_cluster_and_the_way_back_survives_a_reload() {
    let lab = LabPage::start();
    lab.open("");
    enter_line(&lab, "etcdctl set /mine kept");
    let link = lab.find("li.block:last-child [data-testid=tip-manual]").attribute("href");
    // WebKit's driver returns the absolute address.
    assert!(link.expect("a link").ends_with("manual/errors.html#unknown-command"));
    click_newest(&lab, "tip-run");
    wait_for_output(&lab, "OK");

    enter_line(&lab, "ETCDCTL_API=2 etcdctl set /name Alice");
    click_newest(&lab, "tip-open");
    wait_for_output(&lab, "Alice\n");
    assert_eq!(enter_ok(&lab, "ETCDCTL_API=3 etcdctl get /mine"), "");

    lab.reload();
    lab.id("way-back").click();
    wait_for_output(&lab, "unknown command");
    assert_eq!(enter_ok(&lab, "etcdctl get /mine"), "/mine\nkept\n");
    lab.id("way-back-close").click();
    lab.id("way-back").wait_until_gone();
    lab.assert_clean();
}

#[test]
fn a_tip_in_a_lesson_offers_no_other_cluster() {
    let lab = LabPage::start();
    for (query, offers) in [("?seed=1", 1), ("?lesson=v1", 0)] {
        lab.open(query);
        enter_line(&lab, "systemctl status etcd");
        lab.wait_until("the tip", || lab.find(".teacher").count() == 1);
        assert_eq!(lab.id("tip-open").count(), offers, "{query}");
    }
    assert_eq!(lab.id("registry-map").count(), 0);
    lab.assert_clean();
}

#[test]
fn the_registry_tab_downloads_kubernetes_when_pointed_at_and_opens_it() {
    let lab = LabPage::start();
    lab.open("");
    wait_for_leader(&lab);
    lab.id("registry-map").click();
    lab.wait_until("the offer", || lab.id("registry-open").count() == 1);
    let has_kubernetes =
        || lab.requested_files().iter().any(|it| it.contains("kube") && it.ends_with(".wasm"));
    assert!(!has_kubernetes());
    lab.eval("document.querySelector('[data-testid=registry-open]').dispatchEvent(new PointerEvent('pointerenter'))");
    lab.wait_until("the download", has_kubernetes);

    lab.id("registry-open").click();
    lab.wait_until("the keys", || lab.find(".tree-row").count() > 10);
    enter_ok(&lab, "kubectl create namespace mine");
    assert_eq!(lab.find("[data-testid=registry-map][aria-pressed=true]").count(), 1);

    // A second visit finds the work of the first.
    lab.id("way-back").click();
    lab.wait_until("the plain cluster", || lab.id("view-cluster").count() == 1);
    lab.id("work-button").click();
    lab.wait_until("the scene's title", || {
        lab.id("stored-resume").count() > 0
            && lab.id("stored-sessions").text().contains("kubeadm cluster")
    });
    lab.type_keys(Key::Escape);
    enter_line(&lab, "kubectl get namespaces");
    click_newest(&lab, "tip-open");
    wait_for_output(&lab, "mine ");
    lab.assert_clean();
}

#[test]
fn the_cluster_menu_switches_v2_on() {
    let lab = LabPage::start();
    lab.open("?seed=1&profile=3.5");
    lab.id("door-button").click();
    lab.wait_until("the switch", || lab.find("[data-testid=door-v2]:enabled").count() == 1);
    lab.id("door-v2").click();
    lab.id("new-cluster").click();
    assert_eq!(enter_ok(&lab, "sleep 1; ETCDCTL_API=2 etcdctl set /a b"), "b\n");
    lab.assert_clean();
}
