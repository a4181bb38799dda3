//! Browser tests of what counts as help, of Give up and of Report a problem.

use etcd_lab_tests::browser::LabPage;
use etcd_lab_tests::user::{enter_line, enter_ok};

use crate::lessons::wait_for_step;

#[test]
fn a_solving_tip_waits_for_a_click_and_a_report_has_the_verdict() {
    let lab = LabPage::start();
    lab.open("?lesson=v1&step=put");
    wait_for_step(&lab, "put");
    enter_line(&lab, "etcdctl set name Alice");
    lab.id("tip-withheld").wait();
    assert_eq!(lab.id("tip-run").count(), 0);

    lab.id("report-problem").click();
    let text = || lab.eval("return document.querySelector('[data-testid=report-text]')?.value");
    lab.wait_until("the report", || text().as_str().is_some_and(|it| it.contains("#s=")));
    let report = text().to_string();
    assert!(report.contains("Task: v1, step put") && report.contains("not passed"), "{report}");
    assert_eq!(lab.id("report-address").count(), 0);
    lab.type_keys(etcd_lab_tests::browser::Key::Escape);

    lab.id("tip-reveal").click();
    lab.id("tip-run").click();
    lab.wait_until("the outcome", || lab.stored("lessons").contains("step v1 put helped"));
    lab.assert_clean();
}

#[test]
fn giving_up_shows_the_learners_own_losses() {
    let lab = LabPage::start();
    lab.open("?incident=quota&seed=2");
    lab.find("[data-testid=lesson-skip]:enabled").wait();
    let deleted: u64 = enter_ok(&lab, "etcdctl del /orders/ --prefix").trim().parse().unwrap();
    assert!(deleted > 0);

    lab.id("lesson-skip").click();
    lab.id("incident-debrief").wait();
    lab.wait_until("the losses", || lab.id("incident-lost").text() == deleted.to_string());
    assert!(lab.id("incident-debrief").text().contains("Not resolved"));
    lab.assert_clean();
}
