//! Browser tests of the places: their addresses, filters and search, and starting activities from them.

use etcd_lab_tests::browser::{Key, LabPage};
use etcd_lab_tests::user::{choose_file, enter_ok, focus_console};
use serde_json::json;

fn eval_text(lab: &LabPage, expression: &str) -> String {
    lab.eval(&format!("return {expression}")).as_str().expect("a text").to_owned()
}

#[test]
fn filters_and_search_find_lessons_drills_and_scenes() {
    let lab = LabPage::start();
    lab.open("");
    lab.id("welcome-lessons").click();
    lab.id("library-for-cka").click();
    lab.wait_until("the CKA lessons", || {
        lab.id("lesson-k1").exists() && !lab.id("lesson-r1").exists()
    });
    // The tracks are in the order of the audience's path, on which Kubernetes follows the first key.
    let second = lab.find(".of-track + .of-track .card").attribute("data-testid");
    assert_eq!(second.as_deref(), Some("lesson-k1"));
    lab.id("teach-button").click();
    lab.wait_until("the demonstrations", || {
        lab.id("lesson-c1").exists() && !lab.id("lesson-k1").exists()
    });
    lab.id("library-search").click();
    for (query, found) in [
        ("kubectl", ["lesson-k2", "lesson-d2", "library-scene-kubeadm"]),
        ("snapshot restore", ["lesson-d1", "lesson-d2", "library-drill-snapshot-restore"]),
        ("context deadline exceeded", ["lesson-r2", "lesson-t2", "library-drill-no-quorum"]),
        ("Quorum", ["lesson-h3", "library-drill-no-quorum", "library-scene-lost-quorum"]),
    ] {
        lab.press_chord(Key::Control, "a");
        lab.type_keys(query);
        lab.wait_until(query, || {
            found.iter().all(|id| lab.id(id).exists()) && !lab.id("lesson-v2").exists()
        });
    }
    lab.type_keys(" xyzzy");
    lab.find(".card").wait_until_gone();
    lab.resize(390, 844);
    lab.id("lessons-button").click();
    lab.id("library-for-all").click();
    lab.wait_until("all lessons", || lab.id("lesson-v1").exists());
    let overflow = "const pane = document.querySelector('.library-pane');
        return pane.scrollWidth - pane.clientWidth";
    assert_eq!(lab.eval(overflow), json!(0));
    lab.assert_clean();
}

#[test]
fn an_error_a_flag_and_a_file_get_answers_that_can_be_tried() {
    let lab = LabPage::start();
    lab.open("?look-up=rpc%20error%3A%20%3Cb%3E%20etcdserver%3A%20no%20leader");
    lab.id("look-up-answer").wait_for_text("quorum");
    lab.id("look-up-reproduce").click();
    lab.id("console-log").wait_for_text("etcdserver: no leader");

    lab.id("library-search").fill("quince 4711");
    lab.find(".look-up-notice").wait_for_text("knows nothing");
    assert!(!lab.id("look-up-answer").exists());

    let unit = "ExecStart=/usr/bin/etcd --name=oak --initial-cluster=elm=http://localhost:2380";
    lab.id("library-search").fill(unit);
    lab.id("review-lines").wait_for_text("has no member of that name");
    lab.id("library-search").fill(&unit.replace("elm", "oak"));
    lab.id("review").wait_for_text("etcd starts");
    lab.id("review-open").click();
    lab.id("library").wait_until_gone();
    lab.wait_for("the file's member", |state| state["members"][0]["name"] == "oak");
    assert!(enter_ok(&lab, "systemctl cat etcd").contains("--name=oak"));

    focus_console(&lab);
    lab.type_keys(Key::F1 + "");
    lab.id("flag-help").wait_for_text("ETCD_INITIAL_CLUSTER");
    lab.assert_clean();
}

#[test]
fn an_incident_counts_an_answer_as_a_hint_and_an_exam_explains_only_flags() {
    let lab = LabPage::start();
    let ask_for_a_flag_and_an_error = || {
        lab.id("library-search").fill("--quota-backend-bytes");
        lab.id("look-up-answer").wait_for_text("ETCD_QUOTA_BACKEND_BYTES");
        lab.id("library-search").fill("etcdserver: no leader");
        lab.id("look-up-answer").wait_until_gone();
    };
    lab.open("?incident=quota");
    ask_for_a_flag_and_an_error();
    lab.id("look-up-reveal").click();
    lab.id("look-up-answer").wait_for_text("quorum");

    lab.open("?exam=etcdctl");
    lab.id("exam-start").click();
    lab.find("[data-lesson^='exam.etcdctl']").wait();
    ask_for_a_flag_and_an_error();
    lab.find(".look-up-notice").wait_for_text("only flags");
    assert!(!lab.id("look-up-reveal").exists());
    lab.assert_clean();
}

#[test]
fn the_library_keeps_the_running_lesson_and_the_address_and_title_follow() {
    let lab = LabPage::start();
    lab.open("?seed=1");
    lab.id("lessons-button").click();
    lab.id("library-path-basics").click();
    lab.find("[data-lesson=v1] [data-testid=lesson-goals] li").wait();
    let name = lab.find(".lesson-name").text();
    lab.wait_until("its title", || eval_text(&lab, "document.title").starts_with(&name));
    enter_ok(&lab, "etcdctl put mine kept");
    lab.id("drills-button").click();
    lab.id("drill-choose").click();
    lab.id("library-drill-put-value").click();
    lab.wait_until("the drill", || lab.find("[data-drill=put-value]").count() == 1);
    assert!(eval_text(&lab, "location.search").starts_with("?drill=put-value&seed="));
    lab.id("lessons-button").click();
    lab.id("library-resume").click();
    lab.wait_until("the lesson again", || lab.find("[data-lesson=v1]").count() == 1);
    assert_eq!(eval_text(&lab, "location.search"), "?lesson=v1&step=put");
    assert_eq!(enter_ok(&lab, "etcdctl get mine --print-value-only"), "kept\n");
    lab.eval("window.confirm = () => true");
    lab.id("door-button").click();
    lab.id("scene-split-vote").click();
    lab.wait_until("the scene", || lab.id("scene").exists() && !lab.id("library").exists());
    assert_eq!(eval_text(&lab, "location.search"), "?scene=split-vote");
    lab.assert_clean();
}

#[test]
fn each_place_is_a_page_between_which_back_and_forward_move() {
    let lab = LabPage::start();
    lab.open("?seed=1");
    enter_ok(&lab, "etcdctl put mine kept");
    let pages = [
        ("lessons-button", "?lessons", "Lessons"),
        ("drills-button", "?practice", "Practise etcdctl"),
        ("drill-incidents", "?practice=troubleshooting", "Something is wrong"),
        ("drill-exams", "?practice=exams", "Mock exams"),
        ("drill-puzzles", "?practice=puzzles", "Raft puzzles"),
        ("teach-button", "?teach", "Demonstrations"),
        ("assign-button", "?teach=assignments", "Assignments"),
        ("results-button", "?teach=results", "Results"),
    ];
    let expect = |(_, address, heading): (&str, &str, &str)| {
        lab.find(".library h2").wait_for_text(heading);
        assert_eq!(eval_text(&lab, "location.search"), address);
    };
    for page in pages {
        lab.id(page.0).click();
        expect(page);
    }
    lab.reload();
    expect(pages[7]);
    for page in pages.into_iter().rev().skip(1) {
        lab.eval("history.back()");
        expect(page);
    }
    lab.eval("history.back()");
    lab.id("library").wait_until_gone();
    assert_eq!(enter_ok(&lab, "etcdctl get mine --print-value-only"), "kept\n");

    // A message is beside its control.
    lab.eval("history.forward()");
    choose_file(&lab, "[data-testid=progress-load]", "notes");
    lab.id("progress-message").wait_for_text("not an etcd-lab progress file");

    lab.id("teach-button").click();
    lab.id("present-c1").click();
    lab.find("[data-slide] [data-step=who]").wait();
    lab.eval("history.back()");
    expect(pages[5]);
    lab.assert_clean();
}
