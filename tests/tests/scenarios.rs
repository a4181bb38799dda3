//! Browser tests of incidents and exams. They solve one incident and the exam tasks that need no
//! Kubernetes, and `cargo xtask soak page` solves all of them.

use etcd_lab_tests::browser::LabPage;
use lesson::Course;
use lesson_data::Lesson;
use practice::faults::Request;
use serde_json::json;
use test_support::{sample, sampling_step};

use crate::lessons::{course, type_lines};

/// The seed selects the variant with this index.
const SEED: usize = 2;
const VARIANT: usize = SEED - 1;

fn variant<'c>(course: &'c Course, dir: &str) -> &'c Lesson {
    let scenario = course.scenarios.iter().find(|it| it.dir == dir).expect("it has compiled");
    &scenario.variants[VARIANT].lessons[0]
}

fn until_shown(lab: &LabPage, css: &str) {
    lab.find(css).wait();
}

/// Commands sent through the page API wait for a set-up or a replay to finish.
fn solve(lab: &LabPage, lesson: &Lesson) {
    lab.act(json!({"kind": "speed", "value": 10}));
    type_lines(lab, &lesson.steps[0].solution);
}

fn assert_hides_cause(lab: &LabPage) {
    assert!(!lab.id("stage").is_visible());
    for line in ["lab why alarm", "lab status"] {
        let refusal = lab.try_await_promise(&format!("etcdlab.exec('{line}')"), vec![]);
        assert!(refusal.is_err_and(|text| text.contains("does not explain this task")));
    }
}

#[test]
fn a_fault_is_repaired_in_the_learners_own_way_and_the_map_counts_it() {
    let faults = &course().faults;
    let seed = faults.find_seed(Request::OneFault, "unit-disabled", 1).unwrap();
    let case = faults.draw(Request::OneFault, seed).unwrap();
    let status = &case.kinds[0].search[0];
    let lab = LabPage::start();
    lab.open(&format!("?troubleshoot&seed={seed}"));
    lab.id("case-check").and(":enabled").click();
    lab.id("case-verdict").wait_for_text("The symptom is still there.");
    assert_hides_cause(&lab);

    lab.act(json!({"kind": "speed", "value": 10}));
    assert_eq!(lab.exec_api("history").1.lines().count(), 1);
    assert_ne!(lab.exec_api("check-etcd").0, 0);
    lab.exec_api(status);
    lab.exec_api(&status.replace("status", "start"));
    lab.id("case-verdict").wait_for_text("not after a reboot");
    lab.exec_api(&status.replace("status", "enable"));
    for is_reloaded in [false, true] {
        if is_reloaded {
            lab.reload();
        }
        lab.id("case-outcome").wait_for_text("Found unaided");
        lab.find(".case-search .symptom").wait_for_text("check-etcd");
        lab.find(".case-search .evidence").wait_for_text("systemctl status");
        lab.find(".case-search .repair").wait_for_text("systemctl enable");
    }

    lab.id("lesson-leave").click();
    lab.id("fault-family-service").wait_for_text("1 of ");
    lab.id("fault-family-client").click();
    lab.id("lesson-hint").and(":enabled").click();
    lab.find(".hints").wait_for_text("family Client");
    lab.id("lesson-skip").click();
    lab.id("case-outcome").wait_for_text("Not resolved");
    lab.assert_clean();
}

#[test]
fn an_incident_is_resolved_and_its_debrief_survives_a_reload() {
    let lab = LabPage::start();
    let course = course();
    assert!(course.catalogue.incidents.len() >= 10);
    for incident in sample(&course.catalogue.incidents, 100) {
        let id = &incident.scenario.id;
        let lesson = variant(course, &format!("incidents/{id}"));
        lab.open(&format!("?incident={id}&seed={SEED}"));
        until_shown(&lab, "[data-testid=lesson-goals] [data-met=false]");
        assert_eq!(lab.id("incident-alert").text(), lesson.steps[0].title);
        assert_eq!(lab.id("incident-debrief").count(), 0);
        assert_hides_cause(&lab);
        solve(&lab, lesson);
        for is_reloaded in [false, true] {
            if is_reloaded {
                lab.reload();
            }
            lab.wait_until(&format!("the timeline of {id}"), || {
                lab.id("incident-timeline").count() == 1
                    && lab.id("incident-timeline").text().contains("The incident is resolved")
                    && lab.id("incident-lost").text().parse::<u64>().is_ok()
            });
            let source = lab.id("incident-source").attribute("href");
            assert_eq!(source.as_ref(), Some(&incident.source.url));
        }
        lab.id("incident-more").click();
        until_shown(&lab, &format!("[data-finished=true] [data-testid=library-incident-{id}]"));
        lab.assert_clean();
    }
}

fn open_task(lab: &LabPage, exam: &str, at: usize, id: &str) {
    let button = format!("[data-testid=exam-task-{}]:enabled", at + 1);
    until_shown(lab, &button);
    lab.find(&button).click();
    until_shown(lab, &format!("[data-lesson='exam.{exam}.{SEED}.{id}']"));
}

#[test]
fn an_exam_keeps_each_task_and_explains_the_missed_checks() {
    let lab = LabPage::start();
    let course = course();
    let solves_all = sampling_step(2) == 1;
    for exam in sample(&course.catalogue.exams, 100) {
        lab.open(&format!("?exam={}&seed={SEED}", exam.id));
        until_shown(&lab, "[data-testid=exam-start]");
        assert_eq!(lab.id("lesson-text").count(), 0, "the clock has not started");
        lab.id("exam-start").click();
        let mut expected = 0;
        let mut solved = Vec::new();
        let mut missed = Vec::new();
        for (at, task) in exam.tasks.iter().enumerate() {
            let lesson = variant(course, &format!("exams/{}/{}", exam.id, task.scenario.id));
            if lesson.options.kubernetes && !solves_all {
                missed.push((at, lesson));
                continue;
            }
            open_task(&lab, &exam.id, at, &task.scenario.id);
            assert_eq!(
                lab.find("[data-testid=lesson-hint], [data-testid=lesson-goals]").count(),
                0
            );
            assert_eq!(lab.exec_api(&format!("echo {at} > /tmp/mine")).0, 0);
            solve(&lab, lesson);
            lab.id("exam-flag").click();
            expected += task.weight;
            solved.push((at, &task.scenario.id));
        }
        assert!(solved.len() >= 2, "{} has too few tasks without Kubernetes", exam.id);
        let (at, id) = solved[0];
        open_task(&lab, &exam.id, at, id);
        for is_reloaded in [false, true] {
            if is_reloaded {
                lab.reload();
            }
            until_shown(&lab, "[aria-current=step][data-flagged=true]");
            assert_eq!(lab.exec_api("cat /tmp/mine"), (0, format!("{at}\n")));
        }
        // Move the start into the past, so that the time is up on the next visit.
        lab.open("?seed=1");
        lab.edit_stored(&format!("exam.{}", exam.id), r" \d{13} -", "' 1 -'");
        lab.open(&format!("?exam={}&seed={SEED}", exam.id));
        until_shown(&lab, "dialog[open] [data-testid=exam-result]");
        let score = lab.id("exam-result").attribute("data-score");
        assert_eq!(score, Some(expected.to_string()), "{}", lab.find(".exam-results").text());
        for (at, lesson) in missed {
            let row = format!("[data-testid=exam-result-{}][data-points='0']", at + 1);
            let goals = lesson.steps[0].goals.len();
            lab.wait_until(&row, || lab.find(format!("{row} [data-met=false]")).count() == goals);
        }
        lab.assert_clean();
    }
}

/// The attempt has solved and flagged `quota`, and has begun `replace-member`.
#[test]
fn an_exam_attempt_stored_by_aee4e1aa_continues_and_keeps_its_points() {
    let lab = LabPage::start();
    let storage = include_str!("../stored/browser-storage/aee4e1aa/exam.json");
    let open_attempt_started_at = |time_ms: &str| {
        lab.clear_storage();
        lab.eval(&format!(
            r"Object.assign(localStorage, {storage}); const key = 'etcd-lab.exam.cka';
              localStorage[key] = localStorage[key].replace(/ \d{{13}} -/, ` ${{{time_ms}}} -`)"
        ));
        lab.open("?exam=cka&seed=2");
    };
    open_attempt_started_at("Date.now()");
    for (at, id, content) in [(9, "quota", "kept\n"), (5, "replace-member", "begun\n")] {
        open_task(&lab, "cka", at, id);
        assert_eq!(lab.exec_api("cat /tmp/mine"), (0, content.into()));
    }
    assert_eq!(lab.find("[data-testid=exam-task-10][data-flagged=true]").count(), 1);
    open_attempt_started_at("1");
    until_shown(&lab, "dialog[open] [data-testid=exam-result]");
    assert_eq!(lab.id("exam-result").attribute("data-score"), Some("8".into()));
    lab.assert_clean();
}

#[test]
fn the_library_names_an_unknown_incident_and_keeps_drills_to_a_topic() {
    let lab = LabPage::start();
    lab.open("?incident=nothing");
    until_shown(&lab, "[data-testid=library-incident-quota]");
    assert!(
        lab.find("[data-testid=library] [role=alert]")
            .text()
            .contains("There is no incident nothing")
    );
    lab.id("library-drills").click();
    lab.id("drill-choose").click();
    until_shown(&lab, "[data-testid=library-topic-certificates]");
    lab.id("library-topic-certificates").click();
    let of_topic = ":is([data-drill^=cert-], [data-drill^=tls-])";
    until_shown(&lab, of_topic);
    let first = lab.find("[data-drill]").attribute("data-drill").expect("a drill is running");
    lab.id("drill-skip").click();
    until_shown(&lab, &format!("{of_topic}:not([data-drill={first}])"));
    lab.assert_clean();
}
