//! Browser tests for a beginner: the story, replays and steps that wait, predictions, the
//! membership view and the simple view.

use etcd_lab_tests::browser::{Key, LabPage};
use etcd_lab_tests::user;
use serde_json::json;

fn testid(id: &str) -> String {
    format!("[data-testid={id}]")
}

fn wait_for(lab: &LabPage, css: &str) {
    lab.wait_until(css, || lab.count(css) > 0);
}

fn wait_for_scene(lab: &LabPage, scene: usize, phase: &str) {
    wait_for(lab, &format!("[data-scene='{scene}'][data-phase={phase}][data-ready=true]"));
}

fn wait_for_picture(lab: &LabPage, text: &str) {
    let picture = || lab.attribute(&testid("story-picture"), "aria-label").unwrap_or_default();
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
    lab.click(&testid("welcome-story"));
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
            lab.click(&testid("story-summary"));
            lab.wait_until("the question", || lab.count("[data-testid^=story-path-]") == 5);
            assert_eq!(lab.eval(overflow), 0, "the question");
        }
        lab.click(&testid("story-next"));
    }
    wait_for(&lab, ".page[data-view=simple] [data-lesson=v1]");
    let progress = crate::stored::local_storage_item(&lab, "etcd-lab.lessons");
    assert!(progress.contains("path kubernetes\n"), "{progress}");
    lab.assert_clean();
}

#[test]
fn a_scene_plays_survives_a_reload_and_can_be_taken_over() {
    let lab = LabPage::start_animated();
    lab.open("?story=5");
    wait_for_scene(&lab, 5, "before");
    lab.click(&testid("story-option"));
    wait_for_scene(&lab, 5, "running");
    assert_eq!(lab.count(".story-options .right"), 0, "the bet is not marked yet");
    wait_for_scene(&lab, 5, "after");
    wait_for_picture(&lab, "m2: Leader");
    assert_eq!((lab.count(".story-options .right"), lab.count(".story-options .wrong")), (1, 1));
    lab.click(&testid("story-next"));
    wait_for_scene(&lab, 6, "before");
    lab.type_keys(Key::Left);
    wait_for_scene(&lab, 5, "after");
    lab.open("?story=7");
    lab.reload();
    wait_for_scene(&lab, 7, "before");
    wait_for_picture(&lab, "pending: red");
    lab.click(&testid("story-take-over"));
    wait_for(&lab, ".page[data-story=false]");
    let read = "etcdctl get colour --print-value-only --consistency=s";
    assert_eq!(
        user::enter_ok(&lab, &format!("sleep 1; {read}")).trim(),
        "green",
        "nothing has healed"
    );
    lab.reload();
    assert_eq!(lab.count("[data-testid=link][data-cut=true]"), 4);
    lab.click(&testid("share-button"));
    wait_for(&lab, ":modal");
    lab.eval("history.back()");
    wait_for_scene(&lab, 7, "before");
    assert_eq!(lab.count(":modal"), 0, "a hidden dialog blocks the story");
    lab.assert_clean();
}

#[test]
fn a_replay_can_be_paused_and_stepped_through() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?seed=1");
    lab.exec_api("sleep 1; etcdctl put name Alice");
    wait_for(&lab, ".page[data-replay]");
    lab.click(&testid("hold-play"));
    lab.click(&testid("again"));
    let press = |id: &str| lab.click(&testid(id));
    let wait_for_caption =
        |text: &str| lab.wait_until(text, || lab.text(&testid("caption")).contains(text));
    for _ in 0..3 {
        press("replay-back");
    }
    wait_for_caption("1/4");
    assert!(lab.text(&testid("headline")).contains("Replay"));
    for step in ["2/4", "3/4", "m1 applied the committed entry"] {
        press("replay-next");
        wait_for_caption(step);
    }
    assert_eq!(lab.attribute(".page", "data-replay").as_deref(), Some("reply"));
    press("replay-next");
    wait_for(&lab, ".page:not([data-replay])");
    lab.assert_clean();
}

#[test]
fn a_held_step_waits_for_a_slow_learner_and_marks_the_bet_afterwards() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?lesson=r2&step=hang&view=simple");
    wait_for(&lab, "[data-testid=lesson-hold]:not([hidden])");
    lab.click("[data-testid=predict-option][data-option='0']");
    wait_for(&lab, ".options .chosen");
    lab.click(&user::member_selector("m2"));
    lab.click(&testid("act-kill"));
    lab.wait_until("the kill", || lab.count("[data-name=m2][data-status=running]") == 0);
    lab.reload();
    wait_for(&lab, "[data-testid=lesson-hold]:not([hidden])");
    user::enter_ok(&lab, "lab kill m3");
    assert_eq!(visible(&lab, ".verbs .primary, .goals .reason"), [""; 0]);
    assert_ne!(user::enter_line(&lab, "etcdctl set color green").0, 0, "a typo keeps the hold");
    let held = lab.wait_for("the hold", |state| state["held"] == true);
    assert_eq!(lab.count("[data-testid=prediction][data-revealed=false]"), 1);
    assert_eq!(lab.count(".options .right"), 0);
    assert!(held["members"].as_array().expect("members").iter().any(|it| it["role"] == "leader"));
    assert_eq!(user::enter_line(&lab, "etcdctl put color green").0, 1);
    wait_for(&lab, "[data-testid=prediction][data-revealed=true]");
    lab.click(&testid("lesson-why"));
    crate::lessons::walk_to_verdict(&lab);
    let verdict = lab.text(&testid("predict-verdict"));
    assert!(
        verdict.contains("Not this time") && verdict.contains("deadline exceeded"),
        "{verdict}"
    );

    lab.click(&testid("lesson-reset-step"));
    wait_for(&lab, "[data-testid=lesson-hold]:not([hidden])");
    assert_eq!(visible(&lab, ".branch-controls"), [""; 0]);
    assert!(!lab.text(&testid("console-log")).contains("branch"));
    lab.click(&testid("lesson-show"));
    lab.click(&testid("lesson-next"));
    wait_for(&lab, "[data-step=later][data-passed=false] [data-testid=lesson-skip]:enabled");
    user::enter_ok(&lab, "lab start m2");
    wait_for(&lab, "[data-step=later][data-passed=true]");
    lab.assert_clean();
}

#[test]
fn a_forecast_puts_its_command_into_the_terminal_and_the_removed_member_leaves() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?seed=1&members=5&view=simple");
    lab.exec_api("lab speed max; lab kill m4; lab kill m5; sleep 7; lab speed 1");
    lab.click(&testid("side-members"));
    lab.click("[data-testid=forecast] button[title*='member remove']");
    lab.wait_until("the focus", || user::has_focus(&lab, &testid("console-input")));
    lab.type_keys(Key::Enter);
    wait_for(&lab, "[data-testid=removed]:not([hidden])");
    lab.wait_until("the count", || lab.text(&testid("door-button")) == "4 members");
    assert!(lab.text(".membership-head").contains("3 of 4 up"));
    // The replay of the removal still draws it.
    lab.wait_until("the diagram", || lab.count(&user::member_selector("m4")) == 0);
    lab.assert_clean();
}

#[test]
fn a_dead_member_is_replaced_by_clicks_and_keeps_one_name() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?seed=1&view=simple");
    lab.exec_api("lab speed 10");
    lab.click(&testid("side-members"));
    lab.click("[data-name=m3] [data-action=kill]");
    wait_for(&lab, &format!("{}[aria-label='Start m3']", testid("journey-next")));
    lab.click("[data-name=m3] [data-action=remove]");
    for label in ["Add a learner", "Start m4", "Promote m4"] {
        let next = format!("{}[aria-label='{label}']", testid("journey-next"));
        wait_for(&lab, &next);
        assert_eq!(lab.count("[data-testid=learners] [data-name=m4]") == 1, label.contains("m4"));
        lab.click(&next);
    }
    wait_for(&lab, "[data-testid=voters] [data-name=m4]");
    lab.exec_api("sleep 5");
    // The promotion, as a log entry: m4 is a learner until its commit.
    for group in ["learners", "learners", "voters"] {
        lab.click(&testid("change-next"));
        wait_for(&lab, &format!("[data-following=true] {} [data-name=m4]", testid(group)));
    }
    assert!(lab.text(&testid("membership-headline")).ends_with("is committed, so m4 is a voter"));
    lab.click(&testid("change-close"));
    lab.eval("document.querySelector('[data-name=m4] [data-action=remove]').focus()");
    lab.wait_until("the preview", || lab.text(&testid("member-preview")).contains("2 of 2 up"));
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
            lab.click(&testid("story-next"));
            wait_for_scene(&lab, scene, "after");
            if scene == scenes {
                wait_for_picture(&lab, last);
            }
            lab.click(&testid("story-next"));
        }
        wait_for(&lab, &format!("[data-lesson={lesson}]"));
    }
    lab.assert_clean();
}

#[test]
fn the_simple_view_shows_only_what_the_lesson_has_introduced() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("");
    lab.click(&testid("invite"));
    wait_for(&lab, ".page[data-view=simple] [data-lesson=v1] [data-met]");
    assert_eq!(visible(&lab, "header nav button"), ["Playground", "Lessons", "Practice", "Teach"]);
    assert!(visible(&lab, ".tab-list :is(button, summary)").len() <= 3);
    assert_eq!(visible(&lab, "[data-testid=kill-leader], .transport"), [""; 0]);
    lab.click(&testid("header-more"));
    lab.click(&testid("view-switch"));
    lab.wait_until("all tabs", || visible(&lab, ".tab-list button").len() == 9);
    assert_eq!(lab.eval("return location.search"), "?lesson=v1&step=put");
}

#[test]
fn after_a_first_kill_the_election_is_plain_and_the_suggested_command_works() {
    let lab = LabPage::start();
    lab.open("");
    user::enter_ok(&lab, "etcdctl put name Alice");
    lab.click(&testid("kill-leader"));
    let leader = user::wait_for_new_leader(&lab, "m1");
    let term = || lab.attribute(&user::member_selector(&leader), "data-term");
    lab.wait_until("term 3", || term().as_deref() == Some("3"));
    let chip = visible(&lab, "[data-testid=terminal] button")
        .into_iter()
        .find(|it| it.contains("get name"));
    assert_eq!(user::enter_ok(&lab, &chip.expect("a suggestion")).trim(), "name\nAlice");
}
