//! Browser tests of the sequence diagram and the election experiment.

use etcd_lab_tests::browser::{Key, LabPage};
use etcd_lab_tests::user::wait_for_leader;
use serde_json::json;

fn message_selector(name: &str) -> String {
    format!("[data-testid=sequence-message][data-name='{name}']")
}

#[test]
fn the_diagram_shows_a_put_exports_it_as_text_and_seeks_to_a_message() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?seed=1");
    lab.id("side-sequence").click();
    assert_eq!(lab.exec_api("etcdctl put '<b>&' 1").0, 0);
    lab.wait_until("the put", || {
        lab.find(message_selector("Put <b>&")).count() == 1
            && lab.find(message_selector("OK")).count() > 0
    });

    lab.eval("const create = URL.createObjectURL; URL.createObjectURL = (blob) => create(window.saved = blob)");
    lab.id("sequence-export").click();
    lab.wait_until("the file", || lab.eval("return 'saved' in window") == true);
    // The page's security policy forbids the style sheet with the file's fonts.
    let exported = lab.await_promise(
        "saved.text().then((text) => [...new DOMParser().parseFromString(text.replace(/<style>[^<]*<.style>/, ''), 'image/svg+xml')
             .querySelectorAll('text[fill^=rgb]')].map((it) => it.textContent))",
        vec![],
    );
    assert!(exported.as_array().unwrap().contains(&json!("Put <b>&")), "{exported}");

    let time_ms = lab.find(message_selector("Put <b>&")).attribute("data-time-ms");
    lab.find(message_selector("Put <b>&")).click();
    lab.wait_until("the seek", || lab.id("sequence").attribute("data-end-ms") == time_ms);
    assert_eq!(lab.find(message_selector("OK")).count(), 0);
    lab.assert_clean();
}

#[test]
fn a_run_of_the_experiment_opens_as_a_branch_with_the_same_election() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?seed=1");
    wait_for_leader(&lab);
    lab.act(json!({"kind": "hold"}));
    let hash = lab.trace_hash();
    let start_ms = lab.state()["time_ms"].as_f64().unwrap();
    lab.id("side-sequence").click();
    lab.wait_until("the tab", || lab.id("elections-open").count() == 1);
    lab.id("elections-open").click();
    lab.wait_until("some runs", || lab.id("election").count() >= 20);
    lab.eval("document.querySelector('[data-state=running] [data-testid=elections-run]')?.click()");
    lab.wait_until("the end", || {
        lab.find("[data-testid=elections][data-state=ended]").count() == 1
    });
    assert_eq!(lab.trace_hash(), hash);

    lab.eval("document.querySelector('[data-testid=elections-plot]').focus()");
    lab.type_keys(Key::End);
    let slowest = "[data-testid=election][aria-selected=true]";
    lab.wait_until("the slowest run", || lab.find(slowest).count() == 1);
    let winner = lab.find(slowest).attribute("data-leader").unwrap();
    let took_ms: f64 = lab.find(slowest).attribute("data-ms").unwrap().parse().unwrap();
    lab.type_keys(Key::Enter);
    lab.wait_for("the branch", |state| state["time_ms"].as_f64() > Some(start_ms + took_ms));
    assert_eq!(wait_for_leader(&lab), winner);
    lab.act(json!({"kind": "seek", "time_ms": (start_ms + took_ms - 2.0) as u64}));
    let members = lab.state()["members"].clone();
    let winner = members.as_array().unwrap().iter().find(|it| it["name"] == winner).unwrap();
    assert_eq!(winner["role"], "candidate");
    lab.assert_clean();
}

#[test]
fn the_experiment_explains_why_it_cannot_run_without_a_spare_member() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?seed=1");
    wait_for_leader(&lab);
    lab.exec_api("lab kill m3; sleep 1");
    lab.wait_until("the gauge", || lab.id("quorum").text().contains("2 of 3"));
    lab.id("side-sequence").click();
    lab.wait_until("the tab", || lab.id("elections-open").count() == 1);
    lab.id("elections-open").click();
    lab.wait_until("the reason", || {
        lab.id("elections-refusal").text().contains("Start the stopped members")
    });
    assert_eq!(lab.id("elections").count(), 0);
}
