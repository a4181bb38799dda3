//! The waits. Each ends when a command has run, a moment is shown or a slide has changed.

use std::time::Duration;

use etcd_lab_tests::browser::LabPage;
use etcd_lab_tests::course::course;
use etcd_lab_tests::long_session::{KUBERNETES, MACHINES, PLAIN, Workload};
use serde_json::{Value, json};

/// One in this many drills is opened.
const DRILL_STEP: usize = 20;
const SEEKS: usize = 100;
/// A plain lesson, one with machines and one with Kubernetes, each at a later step.
const LESSONS: [&str; 3] = ["lesson=r3&step=stale", "lesson=t4&step=test", "lesson=d2&step=flag"];
const DEMONSTRATIONS: [&str; 2] = ["c1", "c10"];
/// A person reads for at least this long, in which the page may store a checkpoint or prepare a cluster.
const READING_TIME: Duration = Duration::from_secs(3);

pub(super) struct Wait {
    /// Its kind, a space, and which one it is.
    pub(super) name: String,
    /// Returns what `waits.time` in `page.js` does.
    pub(super) run: Box<dyn Fn(&LabPage) -> Value>,
}

impl Wait {
    fn new(kind: &str, which: &str, run: impl Fn(&LabPage, &str) -> Value + 'static) -> Wait {
        let name = format!("{kind} {which}");
        let which = which.to_owned();
        Wait { name, run: Box::new(move |lab| run(lab, &which)) }
    }

    pub(super) fn kind(&self) -> &str {
        self.name.split(' ').next().unwrap_or_default()
    }
}

pub(super) fn all() -> Vec<Wait> {
    let course = course();
    let mut waits = Vec::new();
    let mut add = |kind, query: String| waits.push(Wait::new(kind, &query, open));

    (1..=5).for_each(|seed| add("playground", format!("seed={seed}&profile=3.7")));
    for card in &course.index.lessons {
        add("first-step", format!("lesson={}", card.id));
        let last = card.steps.last().filter(|_| card.steps.len() > 1);
        last.iter().for_each(|step| add("last-step", format!("lesson={}&step={step}", card.id)));
    }
    course.index.scenes.iter().for_each(|it| add("scene", format!("scene={}", it.name)));
    for incident in &course.catalogue.incidents {
        add("incident", format!("incident={}&seed=1", incident.scenario.id));
    }
    for seed in 1..=12 {
        add("fault", format!("troubleshoot&seed={seed}"));
    }
    for exam in &course.catalogue.exams {
        for task in exam.drawn(1).tasks {
            add("exam-task", format!("exam={}&seed=1&task={}", exam.id, task.scenario.id));
        }
    }
    for drill in course.drills.iter().step_by(DRILL_STEP) {
        add("drill", format!("drill={}&seed=1", drill.id));
    }

    for workload in [PLAIN, MACHINES, KUBERNETES] {
        waits.push(Wait::new("link", workload.name, move |lab, _| open_link(lab, &workload)));
        waits.push(Wait::new("seek", workload.name, move |lab, _| seek(lab, &workload)));
    }
    for query in LESSONS {
        waits.push(Wait::new("continue", query, continue_next_day));
        waits.push(Wait::new("return", query, return_from_playground));
        waits.push(Wait::new("reset", query, reset_step));
    }
    for id in DEMONSTRATIONS {
        waits.push(Wait::new("slide-forward", id, |lab, id| turn_slides(lab, id, false)));
        waits.push(Wait::new("slide-back", id, |lab, id| turn_slides(lab, id, true)));
    }
    waits.push(Wait::new("next-drill", "drill=put-value&seed=1", next_drill));
    waits
}

/// They fill the browser's caches of files and of compiled code.
pub(super) fn warm_ups() -> [Wait; 3] {
    [LESSONS[1], "scene=kubeadm", "seed=1"].map(|query| Wait::new("warm-up", query, open))
}

fn open(lab: &LabPage, query: &str) -> Value {
    lab.goto(&format!("?{query}"));
    lab.await_promise("waits.time(waits.usable, 0)", vec![])
}

fn time(lab: &LabPage, expression: &str) -> Value {
    lab.await_promise(&format!("waits.time(async () => {expression})"), vec![])
}

fn longest(times: impl Iterator<Item = Value>) -> Value {
    times.max_by_key(|it| super::Times::read(it).total_ms()).unwrap_or_default()
}

/// Opens the link of a ten-minute session, without a stored checkpoint.
fn open_link(lab: &LabPage, workload: &Workload) -> Value {
    workload.run(lab, 600, 0);
    let link = lab.eval("return etcdlab.link({moment: true})");
    let hash = lab.trace_hash();
    lab.clear_storage();

    lab.goto(&link.as_str().unwrap_or_default().replace(&lab.url(), ""));
    let ready = "waits.until(() => window.etcdlab).then(() => etcdlab.ready)";
    let times = lab.await_promise(&format!("waits.time(() => {ready}, 0)"), vec![]);
    assert_eq!(lab.trace_hash(), hash);
    times
}

/// The slowest seek to random moments of a 30-minute session.
fn seek(lab: &LabPage, workload: &Workload) -> Value {
    let samples = workload.run(lab, 1800, SEEKS);
    let slowest = longest(samples.iter().map(|sample| {
        let action = json!({"kind": "seek", "time_ms": sample.time_ms});
        let times = time(lab, &format!("etcdlab.act({action})"));
        assert_eq!(lab.trace_hash(), sample.hash);
        times
    }));

    let cache = lab.await_promise("etcdlab.checkpoints()", vec![]);
    let memory = format!("{:.0} MB", crate::number_field(&cache, "bytes") / 1e6);
    crate::print_row("checkpoints of 30 minutes", memory, workload.name);
    slowest
}

fn work_in(lab: &LabPage, query: &str) {
    open(lab, query);
    std::thread::sleep(READING_TIME);
}

fn continue_next_day(lab: &LabPage, query: &str) -> Value {
    work_in(lab, query);
    lab.close_page();
    lab.goto(&format!("?{}", query.split('&').next().unwrap_or_default()));
    lab.await_promise("waits.time(waits.usable, 0)", vec![])
}

fn return_from_playground(lab: &LabPage, query: &str) -> Value {
    work_in(lab, query);
    lab.await_promise("waits.press('[data-testid=playground-button]').then(() => true)", vec![]);
    let back = "waits.until(() => location.search.includes('lesson='))";
    time(lab, &format!("(history.back(), {back}.then(waits.usable))"))
}

fn reset_step(lab: &LabPage, query: &str) -> Value {
    work_in(lab, query);
    time(lab, "(document.querySelector('[data-testid=lesson-reset-step]').click(), waits.usable())")
}

/// The slowest of the first slides of a demonstration, or of the way back from them.
fn turn_slides(lab: &LabPage, id: &str, is_back: bool) -> Value {
    work_in(lab, &format!("lesson={id}&present"));
    let turn = |key: &str| {
        longest((0..4).map(|_| {
            lab.id("present-next").and(":enabled").wait();
            std::thread::sleep(READING_TIME / 2);
            time(lab, &format!("waits.turnSlide('{key}')"))
        }))
    };
    let forward = turn("ArrowRight");
    if is_back { turn("ArrowLeft") } else { forward }
}

/// Skips the first drill of a set.
fn next_drill(lab: &LabPage, _: &str) -> Value {
    lab.open("?practice");
    lab.id("drill-next").and(":enabled").click();
    lab.find("[data-drill]").wait();
    lab.await_promise("waits.usable().then(() => true)", vec![]);
    std::thread::sleep(READING_TIME);
    time(lab, "waits.press('[data-testid=drill-skip]')")
}
