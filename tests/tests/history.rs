//! Browser tests of the revisions in Keys, and of the views of ports, data and zones.

use etcd_lab_tests::browser::{Key, LabPage};
use etcd_lab_tests::user::wait_for_leader;
use serde_json::json;

fn version_selector(key: &str, revision: u32) -> String {
    format!("[data-testid=history-key][data-key='{key}'] [data-revision='{revision}']")
}

#[test]
fn it_shows_versions_and_watchers_and_follows_a_seek_into_a_new_branch() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?seed=1");
    wait_for_leader(&lab);
    lab.id("side-keys").click();
    lab.id("history-notes").wait_for_text("No key has been written");
    lab.exec_api("etcdctl put a first; sleep 1");
    let before_ms = lab.state()["time_ms"].as_f64().unwrap() - 100.0;
    lab.exec_api("sleep 1; etcdctl put a second; etcdctl del a");
    for port in [2379, 22379] {
        lab.exec_api(&format!("etcdctl --endpoints=127.0.0.1:{port} watch a &"));
    }
    let watchers = "[data-testid=history-watcher][data-reached='4']";
    lab.wait_until("both members' watchers", || lab.find(watchers).count() == 2);

    lab.id("view-cluster").click();
    lab.id("show-keys").click();

    lab.find(version_selector("a", 3)).click();
    lab.id("history-value").wait_for_text("second");
    let command = lab.id("history-command").text();
    assert_eq!(lab.exec_api(&command), (0, "a\nsecond\n".to_owned()));
    lab.type_keys(Key::Right);
    lab.id("history-details").wait_for_text("Tombstone");

    lab.act(json!({"kind": "seek", "time_ms": before_ms}));
    lab.wait_until("the past", || {
        lab.find("[data-testid=history][data-revision='2']").count() == 1
    });
    assert_eq!(lab.find(version_selector("a", 3)).count() + lab.id("history-watcher").count(), 0);
    // Branch before playing, which would enter the recorded commands again.
    let branch = "Promise.all([etcdlab.exec('etcdctl put b other'), etcdlab.act({kind: 'play'})])";
    lab.await_promise(branch, vec![]);
    lab.wait_until("the new branch", || lab.find(version_selector("b", 3)).count() == 1);
    lab.assert_clean();
}

#[test]
fn a_lesson_opens_it_with_a_prefix_and_every_tab_stays_in_sight() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?lesson=w5");
    lab.wait_until("the tombstone", || lab.find(version_selector("/stock/kiwis", 5)).count() == 1);
    lab.id("add-tools").click();
    assert_eq!(lab.id("keys-prefix").value(), "/stock/");
    lab.open("?seed=1");
    for (width, height) in [(1366, 768), (390, 844), (320, 568)] {
        lab.resize(width, height);
        lab.wait_until(&format!("all tabs at a width of {width}"), || {
            json!(true)
                == lab.eval(
                    "return [...document.querySelectorAll('.tab-list button')].every((tab) => {
                         const box = tab.getBoundingClientRect();
                         return document.elementFromPoint(box.right - 2, box.top + 8) === tab })",
                )
        });
    }
    lab.assert_clean();
}

#[test]
fn a_port_shows_its_line_a_restore_its_snapshot_and_a_zone_fails() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?scene=certificates");
    lab.act(json!({"kind": "speed", "value": "max"}));
    lab.id("side-connections").click();
    let flags = "--endpoints https://10.240.0.10:2379 --cacert pki/ca.pem";
    lab.exec_api(&format!("etcdctl {flags} get a"));
    lab.id("connections-headline").wait_for_text("controller-0 demands a certificate");
    etcd_lab_tests::user::tab_to(&lab, "[data-testid=port]");
    lab.type_keys(Key::Enter);
    lab.id("port-details").wait_for_text("/etc/systemd/system/etcd.service, line 13");

    let etcdctl = format!("etcdctl {flags} --cert pki/client.pem --key pki/client-key.pem");
    lab.exec_api(&format!("{etcdctl} put a 1; {etcdctl} snapshot save b.db; {etcdctl} del a; etcdutl snapshot restore b.db"));
    lab.id("side-data").click();
    lab.id("data-key").click();
    lab.type_keys("a");
    lab.find("[data-path='/var/lib/etcd'][data-revision='3'][data-has-key=false]").wait();
    lab.find("[data-path='/root/default.etcd'][data-revision='2'][data-has-key=true]").wait();

    lab.open("?members=5&zones=2");
    lab.id("side-members").click();
    lab.id("membership-headline").wait_for_text("but not the loss of zone a");
    lab.find("[data-fatal=true] [data-testid=zone-action]").click();
    lab.id("membership-headline").wait_for_text("No quorum");
    lab.assert_clean();
}
