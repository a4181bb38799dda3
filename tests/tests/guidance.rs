//! Browser tests of answer fields, state hints and dead ends.

use etcd_lab_tests::browser::LabPage;
use etcd_lab_tests::user::enter_ok;

const ANSWER: &str = "[data-testid=lesson-answer]";
const GOALS: &str = "[data-testid=lesson-goals]";
const STATE_HINT: &str = "[data-testid=lesson-state-hint]";
const DEAD_END: &str = "[data-testid=lesson-dead-end]";

#[test]
fn a_typed_answer_stays_text_and_can_show_a_hint_or_pass_the_step() {
    let lab = LabPage::start();
    lab.open("?lesson=v2&step=count");
    lab.wait_until("the field", || lab.count(&format!("[data-step=count] {ANSWER}")) == 1);
    // The goals appear after a prediction or a command.
    enter_ok(&lab, "true");
    lab.wait_until("the goals", || lab.count(".lesson-step .goal-box:not([hidden])") == 1);
    let answer = |text: &str| {
        lab.clear_and_type(ANSWER, text);
        lab.click("[data-testid=lesson-answer-submit]");
    };
    answer("'$(echo 4)'");
    lab.wait_until("the answer as text", || lab.text(GOALS).contains("'$(echo 4)'"));
    assert_eq!(lab.count(STATE_HINT), 0);
    answer("8");
    lab.wait_until("the hint", || lab.count(STATE_HINT) == 1);
    answer("4");
    lab.wait_until("the pass", || lab.count("[data-step=count][data-passed=true]") == 1);
    assert_eq!(lab.count(STATE_HINT), 0);
    lab.assert_clean();
}

#[test]
fn a_dead_end_is_announced_and_its_button_resets_the_step() {
    let lab = LabPage::start();
    lab.open("?lesson=w1");
    lab.wait_until("the goals", || lab.count(&format!("{GOALS} li")) > 0);
    assert_eq!(lab.count(DEAD_END), 0);
    enter_ok(&lab, "etcdctl compact 7");
    lab.wait_until("the dead end", || lab.count(DEAD_END) == 1);
    lab.click("[data-testid=dead-end-reset]");
    lab.wait_until("the reset", || {
        lab.count(DEAD_END) == 0 && lab.count(&format!("{GOALS} li")) > 0
    });
    assert_eq!(lab.exec_api("etcdctl get /orders/1 --rev=5 --print-value-only").1, "paid\n");
    lab.assert_clean();
}
