//! Browser tests of scenes and the scene picker.

use crate::built_in_scenes::scenes;
use etcd_lab_tests::browser::LabPage;
use lab::InProcess;
use serde_json::json;
use test_support::sample;

/// The virtual time at which runs are compared. Every scene's script has finished long before.
const UNTIL_MS: u64 = 60_000;

fn native_hash(scene: &lesson_data::Scene) -> String {
    let mut run = InProcess::new(lab::Lab::try_new(scene.options.clone()).expect("a session"));
    run.run_to_first_leader(60_000_000).expect("a leader");
    let opening = scene.opening().expect("something has happened");
    run.enter(&[opening], &mut |_| Ok(())).expect("its end");
    run.run_until(UNTIL_MS * 1000);
    run.lab().trace_hash()
}

#[test]
fn a_scene_is_the_same_run_on_the_page_as_natively() {
    let page = LabPage::start();
    // A scene without a script has no run to compare.
    let mut all = scenes();
    all.retain(|scene| !scene.script.is_empty());
    assert!(!all.is_empty(), "no scene has a script");
    for scene in sample(all, 14) {
        page.open(&format!("?scene={}", scene.name));
        assert_eq!(page.find("[data-testid=console-log] li.block").count(), 1, "{}", scene.name);
        page.act(json!({"kind": "run", "until_ms": UNTIL_MS}));
        assert_eq!(page.trace_hash(), native_hash(&scene), "{}", scene.name);
        page.assert_clean();
    }
}

#[test]
fn the_scene_picker_opens_other_clusters_and_restarts_them() {
    let page = LabPage::start();
    let address = || page.eval("return location.search").as_str().unwrap_or_default().to_owned();
    let members = |count: usize| {
        page.wait_for("its members", |state| {
            state["members"].as_array().is_some_and(|members| members.len() == count)
                && state["members"][0]["term"] != json!(0)
        })
    };
    page.open("?scene=moon");
    page.wait_until("the list", || {
        page.find(".banner")
            .text()
            .contains("no scene moon. The scenes are: api-server, certificates, hard-way, ")
    });
    members(3);
    page.id("door-button").click();
    page.id("door-seed").fill("12");
    page.find("[data-testid=door-members] option[value='5']").click();
    page.id("new-cluster").click();
    members(5);
    assert_eq!(address(), "?seed=12&members=5&profile=3.7");
    page.id("door-button").click();
    page.id("scene-lost-quorum").click();
    page.wait_until("what it is about", || page.id("scene").count() == 1);
    members(3);
    assert_eq!(address(), "?scene=lost-quorum");
    let down = || page.find("[data-testid=member][data-status=stopped]").count();
    page.wait_until("the scene", || down() == 2);
    page.exec_api("lab start m2");
    page.wait_until("a restarted member", || down() == 1);
    page.id("scene-again").click();
    page.wait_until("the scene again", || down() == 2);
    page.assert_clean();
}
