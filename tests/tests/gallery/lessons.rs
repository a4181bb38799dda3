//! Every phase of a lesson, and drills, incidents and exams, measured by `calm.js`.

use std::collections::BTreeSet;
use test_support::sample;

use etcd_lab_tests::browser::LabPage;
use etcd_lab_tests::user::enter_line;
use lesson_data::{Lesson, LessonStep};
use serde_json::{Value, json};

use super::{Exhibit, finish, is_wanted, screenshot};
use crate::lessons::{
    answer_quiz, has_passed, sample_lessons, stored_progress, type_lines, wait_for_step,
};

/// Only one in this many lessons is solved.
const SAMPLING_STEP: usize = 100;
const WINDOW: (u32, u32) = (1366, 768);
const CONTROLS_MAX: usize = 20;
const WORDS_MAX: usize = 140;
/// The terminal's columns and lines.
const TERMINAL_MIN: [u64; 2] = [100, 8];
/// Lessons, and the presses of the primary button that all their steps may take.
const RAFT_LESSONS: ([&str; 3], usize) = (["r1", "r2", "r3"], 45);

const PRIMARY: &str = ".lesson-actions .lesson-onward";

pub(super) fn measure(lab: &LabPage) -> Value {
    let script = include_str!("calm.js").replace("\nexport ", "\n");
    // Replies arrive in order, so this waits for the view's pending queries.
    lab.trace_hash();
    let pause = "new Promise((done) => setTimeout(done, 200))";
    lab.await_promise(&format!("{pause}.then(() => {{\n{script}\nreturn measure()}})"), vec![])
}

fn find_faults(seen: &Value) -> Vec<String> {
    let list = |name: &str| {
        Vec::from_iter(seen[name].as_array().expect(name).iter().filter_map(Value::as_str))
    };
    let mut faults = Vec::new();
    let limits =
        [("controls", CONTROLS_MAX), ("words", WORDS_MAX), ("scrolling", 0), ("transparent", 0)];
    for (name, maximum) in limits {
        let all = list(name);
        if all.len() > maximum {
            faults.push(format!("{name}: {}: {}", all.len(), all.join(" ")));
        }
    }

    // An editor or a pager may have taken the terminal's place.
    let size: Option<[u64; 2]> = serde_json::from_value(seen["terminal"].clone()).expect("a size");
    if let Some(size) =
        size.filter(|size| size.iter().zip(TERMINAL_MIN).any(|(is, least)| *is < least))
    {
        faults.push(format!("terminal: {size:?}"));
    }
    faults
}

/// One lesson or drill, and its screens so far.
struct Visit<'v> {
    lab: &'v LabPage,
    exhibits: Vec<Exhibit>,
    layouts: BTreeSet<String>,
    presses: usize,
}

impl<'v> Visit<'v> {
    fn open(lab: &'v LabPage, query: &str) -> Visit<'v> {
        lab.resize(WINDOW.0, WINDOW.1);
        lab.open(query);
        Visit { lab, exhibits: Vec::new(), layouts: BTreeSet::new(), presses: 0 }
    }

    fn examine(&mut self, name: String) {
        // Measure again after a fault, because a view may not have found its size yet.
        let seen = Some(measure(self.lab)).filter(|it| find_faults(it).is_empty());
        let seen = seen.unwrap_or_else(|| measure(self.lab));
        let mut faults = find_faults(&seen);
        if self.layouts.insert(seen["panes"].to_string()) && self.layouts.len() > 1 {
            faults.push(format!("the panes have moved: {:?}", self.layouts));
        }

        let [controls, words] =
            ["controls", "words"].map(|it| seen[it].as_array().map_or(0, Vec::len));
        println!("{name}: {controls} controls, {words} words");
        faults.iter().for_each(|fault| println!("    FAILED {fault}"));
        self.exhibits.push(Exhibit {
            name,
            faults,
            png_base64: screenshot(self.lab),
            ..Exhibit::default()
        });
    }

    fn phase(&self) -> String {
        self.lab.find("[data-lesson]").attribute("data-phase").unwrap_or_default()
    }

    /// Bets wrongly, takes a hint, types the solution, and presses the primary button until the next step.
    /// Returns the outcome that the progress must have.
    fn solve_step(&mut self, lesson: &Lesson, step: &LessonStep) -> &'static str {
        let lab = self.lab;
        let name = |phase: &str| format!("lesson {} {} {phase}", lesson.id, step.id);
        wait_for_step(lab, &step.id);
        assert!(!has_passed(lab), "{} is passed as it begins", name(""));
        self.examine(name("read"));

        if let Some(question) = &step.prediction {
            let wrong = usize::from(question.correct_option == 0);
            lab.find(format!("[data-testid=predict-option][data-option='{wrong}']"))
                .dispatch_click();
            lab.find("[data-phase=do] .bet .chosen").wait();
            assert_eq!(lab.id("predict-why").text(), "", "the bet is not marked yet");
        }
        // A demonstration has Present in the place of Hint.
        let takes_hint = step.hints.len() > 1 && !lab.id("lesson-present").exists();
        if takes_hint {
            lab.id("lesson-hint").dispatch_click();
            lab.find(".hints:not([hidden])").wait();
        }
        self.examine(name("do"));

        type_lines(lab, &step.solution);
        lab.wait_until(&name("to pass"), || has_passed(lab));
        for number in 1.. {
            lab.wait_until("the walkthrough", || {
                lab.find(".watching").count() == lab.find(".watching [aria-current]").count()
            });
            if self.phase() == "verdict" {
                break;
            }
            assert!(number < 30, "{} does not end", name("watch"));
            self.examine(name(&format!("watch {number}")));
            self.press();
        }
        self.examine(name("verdict"));
        assert_eq!(lab.find(".after").count(), 1);
        self.press();
        if takes_hint { "helped" } else { "alone" }
    }

    fn press(&mut self) {
        let guide = || self.lab.eval("return document.querySelector('.lesson-body').innerHTML");
        let before = guide();
        self.lab.find(PRIMARY).dispatch_click();
        self.lab.wait_until("the effect of the primary button", || guide() != before);
        self.presses += 1;
    }
}

#[test]
fn a_lesson_is_solved_by_typing_and_each_phase_is_calm() {
    let lab = LabPage::start();
    let mut exhibits = Vec::new();
    let mut raft_presses = 0;
    let lessons = sample_lessons("v2", SAMPLING_STEP).into_iter().map(|it| &it[0]);
    for lesson in lessons.filter(|it| is_wanted(&format!("lesson {} ", it.id))) {
        let mut visit = Visit::open(&lab, &format!("?lesson={}", lesson.id));
        wait_for_step(&lab, &lesson.steps[0].id);
        // Some steps wait for leases to expire. The page API would end a hold, and speed ends replays.
        let is_about_raft = RAFT_LESSONS.0.contains(&&*lesson.id);
        if !lesson.steps[0].holds_time && !is_about_raft {
            lab.act(json!({"kind": "speed", "value": 10}));
        }
        let outcomes = Vec::from_iter(lesson.steps.iter().map(|it| visit.solve_step(lesson, it)));
        wait_for_step(&lab, "end");
        answer_quiz(&lab, lesson);

        let kept = stored_progress(&lab);
        for (step, outcome) in lesson.steps.iter().zip(outcomes) {
            assert!(kept.contains(&format!("step {} {} {outcome}", lesson.id, step.id)), "{kept}");
        }
        println!("lesson {}: {} steps, {} presses", lesson.id, lesson.steps.len(), visit.presses);
        raft_presses += if is_about_raft { visit.presses } else { 0 };
        exhibits.append(&mut visit.exhibits);
        lab.assert_clean();
    }

    for query in ["?drill=put-value&seed=1", "?practice&drill=v3-from-set&seed=1"] {
        let name = format!("drill {}", query.replace(['?', '&'], " "));
        if is_wanted(&name) {
            let mut visit = Visit::open(&lab, query);
            lab.find("[data-drill]").wait();
            visit.examine(format!("{name} task"));
            enter_line(&lab, "etcdctl put wrong 1");
            lab.id("drill-hint").dispatch_click();
            visit.examine(format!("{name} hint"));
            exhibits.append(&mut visit.exhibits);
        }
    }
    drop(lab);
    finish("lessons", &exhibits);
    assert!(raft_presses <= RAFT_LESSONS.1, "{raft_presses} presses");
}

#[test]
fn incidents_and_exams_are_as_calm_as_a_lesson() {
    let lab = LabPage::start();
    let catalogue = &crate::lessons::course().catalogue;
    let incidents = catalogue.incidents.iter().map(|it| format!("incident={}", it.scenario.id));
    let tasks = catalogue.exams.iter().flat_map(|exam| {
        exam.tasks.iter().map(|task| format!("exam={}&task={}", exam.id, task.scenario.id))
    });

    let mut exhibits = Vec::new();
    for query in sample(incidents.chain(tasks), SAMPLING_STEP) {
        let name = format!("scenario {}", query.replace(['=', '&'], " "));
        if !is_wanted(&name) {
            continue;
        }
        let mut visit = Visit::open(&lab, &format!("?{query}&seed=1"));
        lab.find("[data-testid=exam-start], [data-testid=lesson-text]").wait();
        lab.id("exam-start").eval("it?.click()");
        lab.id("lesson-text").wait();
        lab.exec_api("true");
        visit.examine(name);
        exhibits.append(&mut visit.exhibits);
    }
    drop(lab);
    finish("scenarios", &exhibits);
}
