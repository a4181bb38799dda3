//! Browser tests of the rule that one activity owns each session, and that a candidate who wanders
//! off, opens a second tab, reloads or runs out of storage loses nothing.

use etcd_lab_tests::storage::OBEY_FULL_STORAGE;
use std::collections::BTreeSet;

use etcd_lab_tests::browser::LabPage;
use serde_json::{Value, json};
use test_support::sample;
use test_support::wandering::{Step, steps};

use crate::lessons::course;

/// Two tasks that need no Kubernetes, with their numbers in the exam.
const TASKS: [(&str, usize); 2] = [("quota", 10), ("replace-member", 6)];
const SEEDS: [usize; 2] = [2, 3];

/// Drives other tabs from the test's own. They are opened by script, so clicks are dispatched.
const TAB_SCRIPT: &str = "
window.until = async (description, condition) => {
  for (const end = Date.now() + 100000; !condition(); ) {
    if (Date.now() > end) throw new Error(`timed out waiting for ${description}`);
    await new Promise((go) => setTimeout(go, 25));
  }
  return condition();
};
window.Tab = class {
  constructor() { this.window = window.open('about:blank', '_blank', 'width=1280,height=720'); }
  find(css) { return this.window.document.querySelector(css); }
  async load(navigate) {
    this.window.isOld = true;
    navigate(this.window.location);
    await until('the page', () => !this.window.isOld && this.window.etcdlab);
    await this.window.etcdlab.ready;
    this.window.confirm = () => true;
    obeyFullStorage(this.window);
  }
  async click(testid) {
    (await until(testid, () => this.find(`[data-testid=${testid}]:enabled`))).click();
  }
  // A command is refused if its session ends because another tab has newer work.
  async exec(line) {
    const retry = () => this.window.etcdlab.exec(line);
    return retry().catch(retry);
  }
};";

fn solution(seed: usize, task: &str) -> String {
    let dir = format!("exams/cka/{task}");
    let scenario = course().scenarios.iter().find(|it| it.dir == dir).expect("it has compiled");
    scenario.variants[seed - 1].lessons[0].steps[0].solution.join("\n")
}

fn run(lab: &LabPage, script: &str) -> Value {
    lab.await_promise(&format!("(async () => {{ {script} }})().then((it) => it ?? null)"), vec![])
}

fn wait_for_task(lab: &LabPage, seed: usize, task: &str) {
    let css = format!("[data-lesson='exam.cka.{seed}.{task}']");
    lab.find(&css).wait();
}

fn start_exam(lab: &LabPage, seed: usize) {
    lab.open(&format!("?exam=cka&seed={seed}&task=quota"));
    lab.id("exam-start").and(":enabled").click();
}

/// Writes `/tmp/mine` in the playground, which the exam then suspends.
fn start_exam_from_playground(lab: &LabPage) {
    lab.open("?seed=9");
    lab.exec_api("echo playground > /tmp/mine");
    lab.id("lessons-button").and(":enabled").click();
    lab.id("drills-button").click();
    lab.id("drill-exams").click();
    lab.id("library-exam-cka").and(":enabled").click();
    lab.id("exam-start").and(":enabled").click();
}

/// Hands the shown exam in, and returns its score.
fn hand_in(lab: &LabPage) -> String {
    lab.eval("window.confirm = () => true");
    lab.id("exam-hand-in").and(":enabled").click();
    lab.wait_until("the result", || {
        lab.find("dialog[open] [data-testid=exam-result]").count() == 1
    });
    lab.id("exam-result").attribute("data-score").expect("it has a score")
}

fn wait_for_notice(lab: &LabPage, text: &str) {
    lab.wait_until(text, || {
        lab.find(".banner .notice").count() > 0 && lab.find(".banner").text().contains(text)
    });
}

fn location(lab: &LabPage) -> String {
    lab.eval("return location.search").as_str().expect("a query").into()
}

#[test]
fn the_playground_and_the_drills_never_show_an_exams_cluster() {
    let lab = LabPage::start();
    start_exam_from_playground(&lab);
    lab.id("exam-task-10").and(":enabled").click();
    lab.wait_until("the task", || location(&lab).ends_with("task=quota"));
    lab.exec_api("echo exam > /tmp/mine");
    let exam = location(&lab);
    let resume = || {
        lab.id("exam-resume").and(":enabled").click();
        assert_eq!(lab.exec_api("cat /tmp/mine").1, "exam\n");
        assert_eq!(location(&lab), exam);
    };
    lab.id("playground-button").and(":enabled").click();
    assert_eq!(lab.exec_api("cat /tmp/mine").1, "playground\n");
    assert!(location(&lab).starts_with("?seed=9"));
    resume();

    lab.id("drills-button").and(":enabled").click();
    lab.id("drill-next").click();
    lab.id("drill-goals").wait();
    assert_eq!(lab.exec_api("test -e /tmp/mine").0, 1);
    lab.id("playground-button").and(":enabled").click();
    assert_eq!(lab.exec_api("cat /tmp/mine").1, "playground\n");
    resume();

    // The address names the exam at every moment of a switch.
    lab.eval(
        "window.addresses = new Set(); setInterval(() => addresses.add(location.search.slice(0, 9)), 5)",
    );
    for (task, number) in [TASKS[1], TASKS[0]] {
        lab.id(&format!("exam-task-{number}")).and(":enabled").click();
        lab.wait_until(task, || location(&lab).ends_with(task));
        lab.exec_api("true");
    }
    assert_eq!(lab.eval("return [...addresses]"), json!(["?exam=cka"]));
    lab.id("playground-button").and(":enabled").click();
    lab.wait_until("the playground", || location(&lab).starts_with("?seed=9"));
    lab.eval("history.back()");
    lab.wait_until("the exam's address", || location(&lab).starts_with("?exam="));
    lab.wait_until("the exam", || lab.find("[data-testid=exam][data-phase=running]").count() == 1);
    assert_eq!(lab.exec_api("cat /tmp/mine").1, "exam\n");
    lab.id("playground-button").and(":enabled").click();
    lab.reload();
    assert_eq!(lab.exec_api("cat /tmp/mine").1, "playground\n");
    lab.id("exam-resume").and(":enabled").click();
    assert_eq!(lab.exec_api("cat /tmp/mine").1, "exam\n");
    lab.assert_clean();
}

#[test]
fn a_resumed_playground_is_not_paused_by_an_immediate_reload() {
    let lab = LabPage::start();
    start_exam_from_playground(&lab);
    lab.exec_api("true");
    // No frame of the resumed playground arrives before it is stored.
    lab.eval(
        "document.querySelector('[data-testid=playground-button]').click();
         dispatchEvent(new Event('pagehide'));
         for (const it of Object.values(etcdlabBoot.stores)) if (it) it.setItem = it.removeItem = () => {};",
    );
    lab.reload();
    assert_eq!(lab.exec_api("cat /tmp/mine").1, "playground\n");
    lab.assert_clean();
}

#[test]
fn a_task_that_was_left_before_its_last_command_ended_is_graded_at_the_end() {
    let lab = LabPage::start();
    start_exam(&lab, 2);
    lab.exec_api("true");
    let line = json!(format!("sleep 60; {}", solution(2, "quota").replace('\n', "; ")));
    lab.eval(&format!("etcdlab.exec({line}).catch(() => {{}})"));
    // The first command has already marked the task as settling, so look for the line itself.
    lab.wait_until("the recording", || {
        let attempt = practice::Attempt::parse(&lab.stored("exam.cka")).expect("an attempt");
        let task = attempt.task("quota").filter(|task| task.is_settling);
        let session = task.and_then(|it| session_format::decode(it.session.as_ref()?).session);
        let mut inputs = session.iter().flat_map(|it| &it.branches[0].log.inputs);
        inputs.any(|input| input.what.command().is_some_and(|line| line.starts_with("sleep 60")))
    });
    // Another attempt does not replace this one.
    lab.open("?exam=cka&seed=3&task=quota");
    lab.wait_until("the other attempt", || lab.id("exam-continue-other").count() == 1);
    lab.id("exam-start").and(":enabled").click();
    lab.open("?exam=cka&seed=2&task=replace-member");
    assert_eq!(hand_in(&lab), "8");
    lab.assert_clean();
}

#[test]
fn a_command_typed_ahead_runs_in_the_task_that_was_chosen_last() {
    let lab = LabPage::start();
    start_exam(&lab, 2);
    lab.exec_api("touch /tmp/quota");
    let solution = json!(solution(2, "replace-member"));
    // The first line arrives while the old task settles, and the click while the new one is set up.
    lab.eval(TAB_SCRIPT);
    run(
        &lab,
        &format!(
            "const find = (id) => document.querySelector(`[data-testid=${{id}}]:enabled`);
         find('exam-task-6').click();
         window.old = etcdlab.exec('ls /tmp/quota');
         etcdlab.exec({solution}).catch(() => {{}});
         await until('the task', () => location.search.endsWith('member') && find('exam-hand-in'));
         window.confirm = () => true;
         find('exam-hand-in').click();"
        ),
    );
    assert_eq!(lab.await_promise("old.then((it) => it.code)", vec![]), 2);
    lab.wait_until("the result", || {
        lab.find("dialog[open] [data-testid=exam-result]").count() == 1
    });
    assert_ne!(lab.id("exam-result-6").attribute("data-points").as_deref(), Some("0"));
    lab.assert_clean();
}

#[test]
fn a_task_that_an_update_has_changed_keeps_its_points() {
    let lab = LabPage::start();
    start_exam(&lab, 2);
    lab.exec_api(&solution(2, "quota"));
    // A reset by mistake can be undone.
    lab.id("lesson-reset-step").and(":enabled").click();
    lab.id("exam-undo-reset").and(":enabled").click();
    assert_eq!(lab.exec_api("etcdctl alarm list"), (0, String::new()));
    lab.id("exam-task-6").and(":enabled").click();
    wait_for_task(&lab, 2, "replace-member");
    // As if another version had graded another variant.
    lab.edit_stored("exam.cka", r"graded quota \d+ \d+", "'graded quota 3 1'");
    lab.id("exam-task-10").and(":enabled").click();
    wait_for_notice(&lab, "An update of this site has changed this task");
    lab.exec_api("etcdctl del --prefix /");
    assert_eq!(hand_in(&lab), "8");
    lab.assert_clean();
}

/// The attempt has 10 kept points for `backup`, and 8 for another version of `quota`.
#[test]
fn an_exam_attempt_in_the_format_of_552d11cd_continues_and_keeps_its_points() {
    let lab = LabPage::start();
    lab.open("?seed=1");
    let storage = include_str!("../stored/browser-storage/552d11cd/exam.json");
    lab.eval(&format!(
        r"Object.assign(localStorage, {storage}); const key = 'etcd-lab.exam.cka.2';
          localStorage[key] = localStorage[key].replace(/\d{{13}}/, Date.now())"
    ));
    lab.open("?exam=cka&seed=2&task=quota");
    // If the stored hash of the inputs did not match, the page would discard the session instead.
    wait_for_notice(&lab, "An update of this site has changed this task");
    assert_eq!(lab.exec_api("cat /tmp/mine"), (0, "kept\n".into()));
    assert_eq!(hand_in(&lab), "18");
    lab.assert_clean();
}

#[test]
fn a_click_that_meets_other_roles_in_a_replay_is_reported_every_time() {
    let lab = LabPage::start();
    lab.open("?seed=4");
    lab.id("kill-leader").and(":enabled").click();
    lab.exec_api("true");
    let link = lab.eval("return etcdlab.link({moment: true})");
    let mut session =
        session_format::decode(link.as_str().expect("a link")).session.expect("whole");
    let recorded = session.branches[0].log.results.get_mut(&0).expect("the click has a result");
    recorded.output_hash ^= 1;
    lab.open(&format!("?seed=5#{}", session_format::link::encode(&session)));
    wait_for_notice(&lab, "lab kill");
    run(&lab, "await etcdlab.act({kind: 'play'})");
    lab.exec_api("true");
    lab.reload();
    wait_for_notice(&lab, "lab kill");
    lab.assert_clean();
}

/// The state of one of the wandering candidate's tabs.
#[derive(Clone, Copy, Default)]
struct Tab {
    /// The seed and the index of the task that it shows.
    task: Option<(usize, usize)>,
}

/// Performs a step in tab number `at`. Damage is a reset, and an update is tested on its own.
fn perform(lab: &LabPage, at: usize, tab: &mut Tab, step: Step) -> Value {
    let script = match (step, tab.task) {
        (Step::OpenPlayground, _) => "await tab.click('playground-button')".into(),
        (Step::OpenLesson, _) => {
            "await tab.click('teach-button'); await tab.click('lessons-button');
            await tab.click('lesson-v1'); await until('v1', () => tab.find('[data-lesson=v1]'))"
                .into()
        }
        (Step::OpenDrill, _) => "await tab.click('drills-button')".into(),
        (Step::OpenTask { attempt, task }, shown) => {
            let seed = SEEDS[attempt];
            let (id, number) = TASKS[task];
            let open = if shown.is_some_and(|(shown, _)| shown == seed) {
                format!("await tab.click('exam-task-{number}')")
            } else {
                format!(
                    "await tab.load((it) => it.href = base + '?exam=cka&seed={seed}&task={id}')"
                )
            };
            format!(
                "{open}; await until('{id}', () => tab.find('[data-lesson=\"exam.cka.{seed}.{id}\"]'));
                 tab.find('[data-testid=exam-start]')?.click()"
            )
        }
        (Step::Work, _) => "await tab.exec('true')".into(),
        (Step::SolveTask, Some((seed, task))) => format!(
            "await tab.window.etcdlab.act({{kind: 'speed', value: 20}}).catch(() => {{}});
             for (const line of {}.split('\\n')) await tab.exec(line); await tab.exec('sleep 20');
             await tab.window.etcdlab.act({{kind: 'speed', value: 1}})",
            json!(solution(seed, TASKS[task].0))
        ),
        (Step::DamageTask | Step::ResetTask, Some(_)) => {
            "await tab.click('lesson-reset-step')".into()
        }
        (Step::Reload, _) => "await tab.load((it) => it.reload())".into(),
        (Step::FillStorage, _) => "localStorage.full = 1".into(),
        (Step::FreeStorage, _) => "delete localStorage.full".into(),
        _ => return Value::Null,
    };
    match step {
        Step::OpenTask { attempt, task } => tab.task = Some((SEEDS[attempt], task)),
        Step::OpenPlayground | Step::OpenLesson | Step::OpenDrill => tab.task = None,
        _ => {}
    }
    // The pause lets both tabs check their goals, and so see each other's work.
    run(
        lab,
        &format!(
            "const tab = tabs[{at}]; {script}; await new Promise((go) => setTimeout(go, 1500));
             return tab.window.location.search"
        ),
    )
}

/// `web/src/app/tests/wandering.rs` runs these seeds and many more without a browser.
#[test]
fn a_wandering_candidate_keeps_every_solved_task() {
    let solves = |seed: &u64| {
        let steps = steps(*seed, 16);
        let is_solving = |pair: &[Step]| matches!(pair, [Step::OpenTask { .. }, Step::SolveTask]);
        steps[..8].windows(2).any(is_solving) && steps[8..].contains(&Step::SwitchTab)
    };
    for seed in sample((1..).filter(solves).take(4), 4) {
        let lab = LabPage::start();
        lab.goto("manifest.webmanifest");
        lab.eval(&format!(
            "{TAB_SCRIPT}; window.base = {}; window.obeyFullStorage = {}",
            json!(lab.url()),
            OBEY_FULL_STORAGE
        ));
        run(
            &lab,
            "window.tabs = [new Tab(), new Tab()];
             for (const tab of tabs) await tab.load((it) => it.href = base + '?seed=1')",
        );
        let mut tabs = [Tab::default(); 2];
        let mut at = 0;
        let mut solved = BTreeSet::new();
        for step in steps(seed, 16) {
            println!("seed {seed}, tab {at}: {step:?}");
            let task = tabs[at].task;
            // The solution is for an untouched cluster.
            if step == Step::SolveTask && task.is_some_and(|task| solved.contains(&task)) {
                continue;
            }
            let query = perform(&lab, at, &mut tabs[at], step);
            if let Some(query) = query.as_str() {
                assert_eq!(query.starts_with("?exam="), tabs[at].task.is_some(), "{query}");
            }
            match step {
                Step::SolveTask => solved.extend(task),
                Step::DamageTask | Step::ResetTask => solved.retain(|it| Some(*it) != task),
                Step::SwitchTab => at = 1 - at,
                _ => {}
            }
        }
        perform(&lab, at, &mut tabs[at], Step::FreeStorage);
        for (seed, task) in solved {
            // Each tab stores what only it has, with its next write.
            for (at, tab) in tabs.iter_mut().enumerate() {
                let attempt = SEEDS.iter().position(|it| *it == seed).expect("one of them");
                perform(&lab, at, tab, Step::OpenTask { attempt, task });
                perform(&lab, at, tab, Step::Work);
            }
            let mut attempts =
                lab.all_stored().into_iter().filter_map(|it| practice::Attempt::parse(&it.1));
            let attempt = attempts.find(|it| it.seed == seed as u64).expect("it is stored");
            let task = attempt.task(TASKS[task].0).expect("it has the task");
            assert_eq!(task.points(), task.weight, "{task:?}");
        }
        run(&lab, "tabs.forEach((tab) => tab.window.close())");
    }
}
