//! Browser tests of drills: the practice page, the panel, switching sessions, and saved progress.
//! The drills' own goals are tested natively.

use etcd_lab_tests::browser::{Key, LabPage, TypingData};
use etcd_lab_tests::user::{console_blocks, enter_line, enter_ok, has_focus, tab_to};
use serde_json::{Value, json};

use crate::gallery::find_faults_of_page;

/// Waits until a drill's goals are shown.
fn wait_for_goals(lab: &LabPage) {
    lab.find("[data-testid=drill-goals] li").wait();
}

fn has_passed(lab: &LabPage) -> bool {
    lab.find("[data-drill]").attribute("data-passed").as_deref() == Some("true")
}

/// The text of the `code` elements under the selector.
fn code_texts(lab: &LabPage, css: &str) -> Vec<String> {
    let script = format!(
        "return [...document.querySelectorAll({})].map((code) => code.textContent)",
        json!(format!("{css} code"))
    );
    let list: Value = lab.eval(&script);
    serde_json::from_value(list).expect("a list of texts")
}

#[test]
fn a_drill_has_its_own_cluster_and_leaving_restores_the_session() {
    let lab = LabPage::start();
    lab.open("?seed=4");
    enter_ok(&lab, "etcdctl put mine kept; export MINE=1");
    let before = console_blocks(&lab).len();
    lab.id("drills-button").click();
    lab.id("drill-next").click();
    wait_for_goals(&lab);
    assert_eq!(console_blocks(&lab).len(), 0, "what ran before is not shown");
    let reasons = "[data-testid=drill-goals] .reason:not([hidden])";
    assert_eq!(lab.find(reasons).count(), 0, "there is no feedback before an attempt");
    let (_, output) = enter_line(&lab, "etcdctl get mine");
    assert!(!output.contains("kept"), "the drill's cluster is its own: {output}");
    lab.wait_until("feedback", || {
        lab.id("drill-goals").text().to_lowercase().contains("not yet: ")
    });
    lab.id("drill-leave").click();
    lab.wait_until("the first session", || console_blocks(&lab).len() == before);
    assert_eq!(enter_ok(&lab, "etcdctl get mine --print-value-only; echo $MINE"), "kept\n1\n");
    lab.assert_clean();
}

#[test]
fn a_named_drill_explains_unmet_goals_and_can_be_passed() {
    let lab = LabPage::start();
    lab.open("?drill=put-value&seed=77");
    wait_for_goals(&lab);
    let task = code_texts(&lab, "[data-testid=drill-task]");
    let [value, key] = &task[..] else { panic!("{task:?}") };
    enter_ok(&lab, &format!("etcdctl put {key} wrong"));
    lab.wait_until("a reason", || {
        lab.id("drill-goals").text().contains(&format!("{key} is wrong, not {value}"))
    });
    assert!(!has_passed(&lab));
    enter_ok(&lab, &format!("etcdctl put {key} {value}"));
    lab.wait_until("the pass", || has_passed(&lab));
    assert!(lab.id("drill-counts").text().contains("today 1"));
    let link = lab.eval("return etcdlab.link()");
    assert!(link.as_str().expect("a link").contains("?drill=put-value&seed=77"), "{link}");

    lab.goto("?drill=no-such-drill");
    lab.wait_until("a refusal", || {
        lab.find("[data-testid=drill] [role=alert]").count() > 0
            && lab.find("[data-testid=drill] [role=alert]").text().contains("there is no drill")
    });
    lab.assert_clean();
}

#[test]
fn hint_and_solution_work_by_keyboard_and_a_failed_drill_is_remembered() {
    let lab = LabPage::start();
    lab.open("?drill=txn-both&seed=5");
    wait_for_goals(&lab);
    tab_to(&lab, "[data-testid=drill-hint]");
    lab.type_keys(Key::Enter);
    lab.wait_until("the hint", || {
        lab.find("[data-testid=drill] .hints:not([hidden])").count() == 1
    });
    tab_to(&lab, "[data-testid=drill-solution]");
    lab.type_keys(Key::Enter);
    lab.wait_until("the solution", || lab.id("drill").text().contains("etcdctl txn <<END"));
    let keys = code_texts(&lab, "[data-testid=drill-task]");
    let [k, v, k2, v2] = &keys[..] else { panic!("{keys:?}") };
    tab_to(&lab, "[data-testid=console-input]");
    // Enter the transaction line by line, as a user would.
    let puts = [format!("put {k} {v}"), format!("put {k2} {v2}")];
    for line in ["etcdctl txn", "", &puts[0], &puts[1], "", "", ""] {
        lab.type_keys(TypingData::from(line) + Key::Enter);
    }
    lab.wait_until("the pass", || has_passed(&lab));
    assert!(lab.id("drill").text().contains("will come back soon"));
    lab.wait_until("what to repeat", || lab.id("drill-counts").text().contains("to repeat 1"));
    lab.open("");
    lab.type_keys(Key::Escape + "d");
    lab.find("[data-testid=drill-repeat] button").click();
    lab.wait_until("the same drill", || lab.find("[data-drill=txn-both]").count() == 1);
    lab.assert_clean();
}

#[test]
fn a_drill_fits_a_phone_screen() {
    let lab = LabPage::start();
    lab.resize(390, 844);
    lab.open("?drill=format-table&seed=3");
    wait_for_goals(&lab);
    let width = lab.eval("return document.documentElement.scrollWidth");
    assert!(width.as_u64().is_some_and(|width| width <= 390), "{width}");
    enter_ok(&lab, "etcdctl endpoint status --cluster -w table > status.txt");
    lab.wait_until("the pass", || has_passed(&lab));
    lab.assert_clean();
}

/// Waits until the set's drill with this number is open, and returns its solution.
fn wait_for_set_drill(lab: &LabPage, number: usize) -> String {
    let css = format!("[data-passed=false] [data-testid=drill-set][data-number='{number}']");
    lab.wait_until(&css, || lab.find(&css).count() == 1 && has_focus(lab, "#console-input"));
    let solution =
        lab.eval("return document.querySelector('.drill .model-solution pre').textContent");
    solution.as_str().expect("a text").into()
}

#[test]
fn a_set_of_five_needs_no_mouse_survives_a_reload_and_shows_in_the_grid() {
    let lab = LabPage::start();
    lab.open("?practice");
    lab.wait_until("the grid", || has_focus(&lab, "[data-testid=drill-next]"));
    assert_eq!(lab.find("[data-strength]:not([data-strength=new])").count(), 0);
    tab_to(&lab, "[data-api=v3] [data-command=put]");
    lab.type_keys(Key::Enter);

    for number in 1..=5 {
        let mut solution = wait_for_set_drill(&lab, number);
        if number == 3 {
            lab.reload();
            solution = wait_for_set_drill(&lab, number);
        }
        for line in solution.lines() {
            lab.type_keys(TypingData::from(line) + Key::Enter);
        }
        lab.wait_until("the pass", || has_passed(&lab));
        assert!(lab.id("drill-usual").text().contains("etcdctl"));
        // An Enter right after the pass is taken for a part of the command.
        lab.await_promise("new Promise((done) => setTimeout(done, 600, true))", vec![]);
        lab.type_keys(Key::Enter);
    }

    lab.wait_until("the summary", || {
        lab.find("[data-testid=practice-summary] li").count() == 5
            && has_focus(&lab, "[data-testid=drill-next]")
    });
    assert!(lab.id("practice-summary").text().contains("5 of 5"));
    tab_to(&lab, "[data-testid=drill-practice]");
    lab.type_keys(Key::Enter);
    lab.wait_until("the strength", || {
        lab.find("[data-api=v3] [data-command=put][data-strength=passed][data-depth^='5/']").count()
            == 1
    });
    assert_eq!(lab.find("[data-api=v2] [data-command=set][data-strength=new]").count(), 1);
    lab.assert_clean();
}

#[test]
fn a_lookup_hides_its_answer_and_takes_it_in_a_field() {
    let lab = LabPage::start();
    lab.open("?drill=who-leads&seed=1");
    wait_for_goals(&lab);
    assert!(!lab.id("stage").text().contains("is the leader"));

    let leader = etcd_lab_tests::user::wait_for_elected(&lab);
    enter_ok(&lab, "etcdctl endpoint status --cluster");
    lab.id("lesson-answer").click();
    lab.type_keys(TypingData::from(leader.as_str()) + Key::Enter);
    lab.wait_until("the pass", || has_passed(&lab));
    assert!(lab.id("drill").text().contains("without help"));
    lab.assert_clean();
}

#[test]
fn a_v2_drill_picks_its_release_and_keys_shows_the_v2_tree() {
    let lab = LabPage::start();
    lab.open("?drill=v2-set&seed=1&profile=3.7");
    wait_for_goals(&lab);
    let link = lab.eval("return etcdlab.link()");
    assert!(link.as_str().is_some_and(|link| link.contains("profile=3.5")), "{link}");
    assert_eq!(lab.id("drill-release").text(), "etcd 3.5");

    lab.id("side-keys").click();
    enter_ok(&lab, "etcdctl set /locks/db anna");
    lab.wait_until("the node", || lab.id("keys-v2").text().contains("anna"));
    lab.assert_clean();
}

#[test]
fn the_practice_screens_fit_a_laptop_and_a_phone() {
    for (width, height) in [(1366, 768), (390, 844)] {
        let lab = LabPage::start();
        lab.resize(width, height);
        lab.open("?practice");
        lab.wait_until("the grid", || lab.id("practice-grid").count() == 1);
        assert_eq!(find_faults_of_page(&lab), [""; 0], "the grid at {width} px");

        lab.open("?drill=put-value&seed=1&practice");
        lab.exec_api(&wait_for_set_drill(&lab, 1));
        lab.wait_until("the pass", || has_passed(&lab));
        assert_eq!(find_faults_of_page(&lab), [""; 0], "the drill at {width} px");

        lab.id("drill-next").click();
        lab.wait_until("the summary", || lab.id("practice-summary").count() == 1);
        assert_eq!(find_faults_of_page(&lab), [""; 0], "the summary at {width} px");
        lab.assert_clean();
    }
}
