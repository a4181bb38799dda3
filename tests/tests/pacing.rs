//! Browser tests for a beginner: the story, replays and steps that wait, predictions, the
//! membership view and a lesson's menus.

use etcd_lab_tests::browser::{Key, LabPage};
use etcd_lab_tests::locator::testid;
use etcd_lab_tests::user;
use serde_json::json;

fn wait_for_scene(lab: &LabPage, scene: usize, phase: &str) {
    lab.find(format!("[data-scene='{scene}'][data-phase={phase}][data-ready=true]")).wait();
}

fn wait_for_picture(lab: &LabPage, text: &str) {
    let picture = || lab.id("story-picture").attribute("aria-label").unwrap_or_default();
    lab.wait_until(text, || picture().contains(text));
}

/// The labels of the visible controls that match a selector.
fn visible(lab: &LabPage, css: &str) -> Vec<String> {
    let script = format!(
        "return [...document.querySelectorAll({})].filter((it) => it.checkVisibility()).map((it) => it.innerText)",
        json!(css)
    );
    serde_json::from_value(lab.eval(&script)).expect("texts")
}

#[test]
fn the_story_needs_only_next_and_leads_to_the_first_lesson() {
    let lab = LabPage::start();
    lab.resize(390, 844);
    lab.open("");
    lab.id("welcome-story").click();
    for scene in 1..=9 {
        wait_for_scene(&lab, scene, "before");
        assert_eq!(lab.eval("return location.search"), format!("?story={scene}"));
        lab.type_keys(Key::Enter);
        wait_for_scene(&lab, scene, "after");
        let overflow =
            "const it = document.querySelector('.story'); return it.scrollHeight - it.clientHeight";
        assert_eq!(lab.eval(overflow), 0, "scene {scene}");
        if scene == 9 {
            wait_for_picture(&lab, "/registry/pods/default/web-");
            lab.id("story-next").click();
            lab.wait_until("the question", || lab.find("[data-testid^=story-path-]").count() == 5);
            assert_eq!(lab.eval(overflow), 0, "the question");
        }
        lab.id("story-next").click();
    }
    lab.find("[data-lesson=v1]").wait();
    let progress = lab.stored("lessons");
    assert!(progress.contains("path kubernetes\n"), "{progress}");
    lab.assert_clean();
}

#[test]
fn a_scene_plays_survives_a_reload_and_can_be_taken_over() {
    let lab = LabPage::start_animated();
    lab.open("?story=5");
    wait_for_scene(&lab, 5, "before");
    lab.id("story-option").click();
    wait_for_scene(&lab, 5, "running");
    assert_eq!(lab.find(".story-options .right").count(), 0, "the bet is not marked yet");
    wait_for_scene(&lab, 5, "after");
    wait_for_picture(&lab, "m2: Leader");
    assert_eq!(
        (lab.find(".story-options .right").count(), lab.find(".story-options .wrong").count()),
        (1, 1)
    );
    lab.id("story-next").click();
    wait_for_scene(&lab, 6, "before");
    lab.type_keys(Key::Left);
    wait_for_scene(&lab, 5, "after");
    lab.open("?story=7");
    lab.reload();
    wait_for_scene(&lab, 7, "before");
    wait_for_picture(&lab, "pending: red");
    lab.id("story-take-over").click();
    lab.id("story").wait_until_gone();
    let read = "etcdctl get colour --print-value-only --consistency=s";
    assert_eq!(
        user::enter_ok(&lab, &format!("sleep 1; {read}")).trim(),
        "green",
        "nothing has healed"
    );
    lab.reload();
    assert_eq!(lab.find("[data-testid=link][data-cut=true]").count(), 4);
    lab.id("share-button").click();
    lab.find(":modal").wait();
    lab.eval("history.back()");
    wait_for_scene(&lab, 7, "before");
    assert_eq!(lab.find(":modal").count(), 0, "a hidden dialog blocks the story");
    lab.assert_clean();
}

#[test]
fn a_replay_can_be_paused_and_stepped_through() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?seed=1");
    lab.exec_api("sleep 1; etcdctl put name Alice");
    lab.find(".in-replay").wait();
    lab.id("hold-play").click();
    lab.id("again").click();
    let press = |id: &str| lab.id(id).click();
    let wait_for_caption =
        |text: &str| lab.wait_until(text, || lab.id("caption").text().contains(text));
    for _ in 0..3 {
        press("replay-back");
    }
    wait_for_caption("1/4");
    assert!(lab.id("headline").text().contains("Replay"));
    for step in ["2/4", "3/4", "m1 applied the committed entry"] {
        press("replay-next");
        wait_for_caption(step);
    }
    assert!(lab.find(".replying").exists());
    press("replay-next");
    lab.find(".in-replay").wait_until_gone();
    lab.assert_clean();
}

#[test]
fn a_held_step_waits_for_a_slow_learner_and_marks_the_bet_afterwards() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?lesson=r2&step=hang");
    lab.find("[data-testid=lesson-hold]:not([hidden])").wait();
    lab.find("[data-testid=predict-option][data-option='0']").click();
    lab.find(".options .chosen").wait();
    lab.find(user::member_selector("m2")).click();
    lab.id("act-kill").click();
    lab.find("[data-name=m2][data-status=running]").wait_until_gone();
    lab.reload();
    lab.find("[data-testid=lesson-hold]:not([hidden])").wait();
    user::enter_ok(&lab, "lab kill m3");
    assert_eq!(visible(&lab, ".verbs .primary, .goals .reason"), [""; 0]);
    assert_ne!(user::enter_line(&lab, "etcdctl set color green").0, 0, "a typo keeps the hold");
    let held = lab.wait_for("the hold", |state| state["held"] == true);
    assert_eq!(lab.find("[data-testid=prediction][data-revealed=false]").count(), 1);
    assert_eq!(lab.find(".options .right").count(), 0);
    assert!(held["members"].as_array().expect("members").iter().any(|it| it["role"] == "leader"));
    assert_eq!(user::enter_line(&lab, "etcdctl put color green").0, 1);
    lab.find("[data-testid=prediction][data-revealed=true]").wait();
    lab.id("lesson-why").click();
    crate::lessons::walk_to_verdict(&lab);
    let verdict = lab.id("predict-verdict").text();
    assert!(
        verdict.contains("Not this time") && verdict.contains("deadline exceeded"),
        "{verdict}"
    );

    lab.id("lesson-reset-step").click();
    lab.find("[data-testid=lesson-hold]:not([hidden])").wait();
    assert_eq!(visible(&lab, ".branch-controls"), [""; 0]);
    assert!(!lab.id("console-log").text().contains("branch"));
    lab.id("lesson-show").click();
    lab.find("[data-passed=true]").wait();
    crate::lessons::next_step(&lab);
    lab.find("[data-step=later][data-passed=false] [data-testid=lesson-skip]:enabled").wait();
    user::enter_ok(&lab, "lab start m2");
    lab.find("[data-step=later][data-passed=true]").wait();
    lab.assert_clean();
}

#[test]
fn a_removed_member_leaves_the_diagram() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?seed=1&members=5");
    lab.exec_api("lab speed max; lab kill m4; lab kill m5; sleep 7; lab speed 1");
    lab.id("side-members").click();
    lab.find("[data-name=m4] [data-action=remove]").click();
    lab.find("[data-testid=removed]:not([hidden])").wait();
    lab.find(".membership-head").wait_for_text("3 of 4 up");
    lab.id("view-cluster").click();
    lab.id("member").wait();
    // The replay of the removal still draws it.
    lab.wait_until("the diagram", || lab.find(user::member_selector("m4")).count() == 0);
    lab.assert_clean();
}

#[test]
fn a_dead_member_is_replaced_by_clicks_and_keeps_one_name() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?seed=1");
    lab.exec_api("lab speed 10");
    lab.id("side-members").click();
    lab.find("[data-name=m3] [data-action=kill]").click();
    lab.find(format!("{}[aria-label='Start m3']", testid("journey-next"))).wait();
    lab.find("[data-name=m3] [data-action=remove]").click();
    for label in ["Add a learner", "Start m4", "Promote m4"] {
        let next = format!("{}[aria-label='{label}']", testid("journey-next"));
        lab.find(&next).wait();
        assert_eq!(
            lab.find("[data-testid=learners] [data-name=m4]").count() == 1,
            label.contains("m4")
        );
        lab.find(&next).click();
    }
    lab.find("[data-testid=voters] [data-name=m4]").wait();
    lab.exec_api("sleep 5");
    // The promotion, as a log entry: m4 is a learner until its commit.
    for group in ["learners", "learners", "voters"] {
        lab.id("change-next").click();
        lab.find(format!("[data-following=true] {} [data-name=m4]", testid(group))).wait();
    }
    assert!(lab.id("membership-headline").text().ends_with("is committed, so m4 is a voter"));
    lab.id("change-close").click();
    lab.eval("document.querySelector('[data-name=m4] [data-action=remove]').focus()");
    lab.wait_until("the preview", || lab.id("member-preview").text().contains("2 of 2 up"));
    lab.assert_clean();
}

#[test]
fn the_other_stories_lead_to_their_lessons() {
    let lab = LabPage::start();
    lab.resize(390, 844);
    for (story, scenes, last, lesson) in
        [("membership", 6, "m4: Follower", "h3"), ("registry", 5, "5 deleted", "k3")]
    {
        lab.open(&format!("?story={story}"));
        for scene in 1..=scenes {
            wait_for_scene(&lab, scene, "before");
            lab.id("story-next").click();
            wait_for_scene(&lab, scene, "after");
            if scene == scenes {
                wait_for_picture(&lab, last);
                // The summary comes first.
                lab.id("story-next").click();
            }
            lab.id("story-next").click();
        }
        lab.find(format!("[data-lesson={lesson}]")).wait();
    }
    lab.assert_clean();
}

#[test]
fn a_lesson_shows_only_what_it_has_introduced_and_its_menu_has_the_rest() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("");
    crate::lessons::begin_first_lesson(&lab);
    assert_eq!(visible(&lab, "header nav button"), ["Playground", "Lessons", "Practice", "Teach"]);
    assert_eq!(visible(&lab, ".cluster :is(button, summary)"), ["View"]);
    assert_eq!(lab.find(".menu-items [data-view]").count(), 10);

    lab.id("add-faults").click();
    lab.id("hold-play").wait();
    let leader = user::wait_for_leader(&lab);
    lab.id("kill-leader").click();
    user::wait_for_status(&lab, &leader, "stopped");
    lab.id("side-keys").click();
    lab.id("keys").wait();
    assert!(!lab.id("keys-prefix").exists());
    lab.id("add-tools").click();
    lab.id("keys-prefix").wait();
}

#[test]
fn after_a_first_kill_the_election_is_plain_and_the_suggested_command_works() {
    let lab = LabPage::start();
    lab.open("");
    user::enter_ok(&lab, "etcdctl put name Alice");
    lab.id("kill-leader").click();
    let leader = user::wait_for_new_leader(&lab, "m1");
    let term = || lab.find(user::member_selector(&leader)).attribute("data-term");
    lab.wait_until("term 3", || term().as_deref() == Some("3"));
    let chip = visible(&lab, "[data-testid=terminal] button")
        .into_iter()
        .find(|it| it.contains("get name"));
    assert_eq!(user::enter_ok(&lab, &chip.expect("a suggestion")).trim(), "name\nAlice");
}
