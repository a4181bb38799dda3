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
    lab.wait_until("the field", || lab.find(format!("[data-step=count] {ANSWER}")).count() == 1);
    // The goals appear after a prediction or a command.
    enter_ok(&lab, "true");
    lab.wait_until("the goals", || lab.find(".lesson-step .goal-box:not([hidden])").count() == 1);
    let answer = |text: &str| {
        lab.find(ANSWER).fill(text);
        lab.id("lesson-answer-submit").click();
    };
    answer("'$(echo 4)'");
    lab.wait_until("the answer as text", || lab.find(GOALS).text().contains("'$(echo 4)'"));
    assert_eq!(lab.find(STATE_HINT).count(), 0);
    answer("8");
    lab.wait_until("the hint", || lab.find(STATE_HINT).count() == 1);
    answer("4");
    lab.wait_until("the pass", || lab.find("[data-step=count][data-passed=true]").count() == 1);
    assert_eq!(lab.find(STATE_HINT).count(), 0);
    lab.assert_clean();
}

#[test]
fn a_dead_end_is_announced_and_its_button_resets_the_step() {
    let lab = LabPage::start();
    lab.open("?lesson=w1");
    lab.wait_until("the goals", || lab.find(format!("{GOALS} li")).count() > 0);
    assert_eq!(lab.find(DEAD_END).count(), 0);
    enter_ok(&lab, "etcdctl compact 7");
    lab.wait_until("the dead end", || lab.find(DEAD_END).count() == 1);
    lab.id("dead-end-reset").click();
    lab.wait_until("the reset", || {
        lab.find(DEAD_END).count() == 0 && lab.find(format!("{GOALS} li")).count() > 0
    });
    assert_eq!(lab.exec_api("etcdctl get /orders/1 --rev=5 --print-value-only").1, "paid\n");
    lab.assert_clean();
}
