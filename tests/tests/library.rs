//! Browser tests of the library: filters, search, and starting lessons, drills and scenes from it.

use etcd_lab_tests::browser::{Key, LabPage};
use etcd_lab_tests::user::enter_ok;
use serde_json::json;

fn is_shown(lab: &LabPage, testid: &str) -> bool {
    lab.count(&format!("[data-testid={testid}]")) == 1
}

fn click(lab: &LabPage, testid: &str) {
    lab.click(&format!("[data-testid={testid}]"));
}

fn eval_text(lab: &LabPage, expression: &str) -> String {
    lab.eval(&format!("return {expression}")).as_str().expect("a text").to_owned()
}

#[test]
fn filters_and_search_find_lessons_drills_and_scenes() {
    let lab = LabPage::start();
    lab.open("");
    click(&lab, "welcome-kubernetes");
    lab.wait_until("the CKA lessons", || {
        is_shown(&lab, "lesson-k1") && !is_shown(&lab, "lesson-r1")
    });
    // The tracks are in the order of the audience's path, on which Kubernetes follows the first key.
    let second = lab.attribute(".of-track + .of-track .card", "data-testid");
    assert_eq!(second.as_deref(), Some("lesson-k1"));
    click(&lab, "teach-button");
    lab.wait_until("the demonstrations", || {
        is_shown(&lab, "lesson-c1") && !is_shown(&lab, "lesson-k1")
    });
    click(&lab, "library-search");
    for (query, found) in [
        ("kubectl", ["lesson-k2", "lesson-d2", "library-scene-kubeadm"]),
        ("snapshot restore", ["lesson-d1", "lesson-d2", "library-drill-snapshot-restore"]),
        ("context deadline exceeded", ["lesson-r2", "lesson-t2", "library-drill-no-quorum"]),
        ("Quorum", ["lesson-h3", "library-drill-no-quorum", "library-scene-lost-quorum"]),
    ] {
        lab.press_chord(Key::Control, "a");
        lab.type_keys(query);
        lab.wait_until(query, || {
            found.iter().all(|id| is_shown(&lab, id)) && !is_shown(&lab, "lesson-v2")
        });
    }
    lab.type_keys(" xyzzy");
    lab.wait_until("no results", || lab.count(".card") == 0);
    lab.resize(390, 844);
    click(&lab, "library-lessons");
    lab.wait_until("all lessons", || is_shown(&lab, "lesson-v1"));
    let overflow = "const pane = document.querySelector('.library-pane');
        return pane.scrollWidth - pane.clientWidth";
    assert_eq!(lab.eval(overflow), json!(0));
    lab.assert_clean();
}

#[test]
fn the_library_keeps_the_running_lesson_and_the_address_and_title_follow() {
    let lab = LabPage::start();
    lab.open("?seed=1");
    click(&lab, "lessons-button");
    click(&lab, "library-path-basics");
    lab.wait_until("the lesson", || {
        lab.count("[data-lesson=v1] [data-testid=lesson-goals] li") > 0
    });
    let name = lab.text(".lesson-name");
    lab.wait_until("its title", || eval_text(&lab, "document.title").starts_with(&name));
    enter_ok(&lab, "etcdctl put mine kept");
    click(&lab, "lessons-button");
    click(&lab, "library-drills");
    click(&lab, "library-drill-put-value");
    lab.wait_until("the drill", || lab.count("[data-drill=put-value]") == 1);
    assert!(eval_text(&lab, "location.search").starts_with("?drill=put-value&seed="));
    click(&lab, "drill-all");
    click(&lab, "library-resume");
    lab.wait_until("the lesson again", || lab.count("[data-lesson=v1]") == 1);
    assert_eq!(eval_text(&lab, "location.search"), "?lesson=v1&step=put&view=simple");
    assert_eq!(enter_ok(&lab, "etcdctl get mine --print-value-only"), "kept\n");
    lab.eval("window.confirm = () => true");
    click(&lab, "lessons-button");
    click(&lab, "library-scenes");
    click(&lab, "library-scene-split-vote");
    lab.wait_until("the scene", || is_shown(&lab, "scene") && !is_shown(&lab, "library"));
    assert_eq!(eval_text(&lab, "location.search"), "?scene=split-vote&view=simple");
    lab.assert_clean();
}
