//! Browser tests of lessons. The gallery solves them by typing, and `crates/native/cli/tests/lessons.rs`
//! checks natively that steps cannot be passed by accident or with a wrong solution.

use std::time::Duration;

use etcd_lab_tests::browser::{Key, LabPage, TypingData};
use etcd_lab_tests::user::{
    console_blocks, enter_line, enter_ok, focus_console, member_selector, tab_to, wait_for_leader,
    wait_for_status,
};
use lesson_data::{CTRL_C, CTRL_D, Lesson};
use serde_json::{Value, json};
use test_support::sample;

const INPUT: &str = "[data-testid=console-input]";
const GOALS: &str = "[data-testid=lesson-goals] li";

pub(crate) use etcd_lab_tests::course::course;

/// All lessons in English, as the page gets them.
fn lessons() -> Vec<Lesson> {
    let lessons = course().lessons.iter().filter_map(|compiled| compiled.lessons.first().cloned());
    lessons.collect()
}

/// Every n-th lesson from `first` on, or those that `ETCD_LAB_LESSONS` lists, in all their languages.
pub(crate) fn sample_lessons(first: &str, default_step: usize) -> Vec<&'static [Lesson]> {
    let mut all = Vec::from_iter(course().lessons.iter().map(|it| it.lessons.as_slice()));
    let position = |id: &str| all.iter().position(|it| it[0].id == id).expect(id);
    if let Ok(ids) = std::env::var("ETCD_LAB_LESSONS") {
        return ids.split(',').map(|id| all[position(id)]).collect();
    }
    let first = position(first);
    all.rotate_left(first);
    sample(all, default_step)
}

fn lesson(id: &str) -> Lesson {
    lessons().into_iter().find(|lesson| lesson.id == id).expect("there is one")
}

/// Waits until the step and its goals are shown.
pub(crate) fn wait_for_step(lab: &LabPage, step: &str) {
    let css = format!("[data-step={}]", json!(step));
    lab.wait_until(&format!("step {step}"), || lab.find(&css).count() == 1);
    if step != "end" {
        lab.wait_until(&format!("goals of {step}"), || lab.find(GOALS).count() > 0);
    }
}

pub(crate) fn has_passed(lab: &LabPage) -> bool {
    lab.find("[data-lesson]").attribute("data-passed").as_deref() == Some("true")
}

/// Presses the passed step's button until the next step begins.
pub(crate) fn next_step(lab: &LabPage) {
    let step = || lab.find("[data-lesson]").attribute("data-step");
    let before = step();
    lab.wait_until("the next step", || {
        // In one go, so that no click reaches the next step.
        let button = format!(
            "[data-step={}] :is([data-testid=lesson-outcome], .lesson-onward)",
            json!(before)
        );
        lab.find(button).eval("it?.click()");
        step() != before
    });
}

/// Starts the first lesson from the front page.
pub(crate) fn begin_first_lesson(lab: &LabPage) {
    lab.id("welcome-lessons").click();
    lab.id("home-continue").click();
    wait_for_step(lab, "put");
}

/// Presses the lesson's button through a walkthrough. No verdict shows before its end.
pub(crate) fn walk_to_verdict(lab: &LabPage) {
    let number =
        "return Number(document.querySelector('.walkthrough [aria-current] b')?.textContent ?? 0)";
    let current = || lab.eval(number).as_u64().expect("a number");
    lab.wait_until("the walkthrough", || current() > 0);
    while current() > 0 {
        assert_eq!(lab.find(".after, .options .right, .bet .why:not([hidden])").count(), 0);
        let before = current();
        lab.find(".lesson-actions .player > .primary").click();
        lab.wait_until("the next picture", || [before + 1, 0].contains(&current()));
    }
    assert_eq!(lab.find(".after").count(), 1);
}

/// Types a solution as a user would: waits for each command to finish, and feeds lines to commands
/// that read input.
pub(crate) fn type_lines(lab: &LabPage, lines: &[String]) {
    for (at, line) in lines.iter().enumerate() {
        focus_console(lab);
        let before = console_blocks(lab).len();
        let has_more = || lab.find("label.prompt").text().trim() == ">";
        // The last line of a here-document extends the existing block.
        let goes_on = has_more();
        let key = match line.as_str() {
            CTRL_C => Some("c"),
            CTRL_D => Some("d"),
            _ => None,
        };
        match key {
            Some(key) => lab.press_chord(Key::Control, key),
            None => lab.type_line(line),
        }
        if lines.get(at + 1).is_some_and(|next| next == CTRL_C || next == CTRL_D) {
            std::thread::sleep(Duration::from_millis(300));
            continue;
        }
        lab.wait_until(line, || {
            let state = lab.state();
            let ended = || {
                let all = console_blocks(lab);
                let is_new = key.is_some() || goes_on || all.len() > before;
                is_new && all.iter().all(|block| block.status.is_some() || block.line.is_empty())
            };
            state["reading"] == json!(true)
                || has_more()
                || (state["busy"] == json!(false) && ended())
        });
    }
}

pub(crate) fn answer_quiz(lab: &LabPage, lesson: &Lesson) {
    lab.wait_until("the questions", || lab.find(".predict").count() == lesson.quiz.len());
    for (at, question) in lesson.quiz.iter().enumerate() {
        let script = format!(
            "document.querySelectorAll('.predict')[{at}].querySelector('[data-option=\"{}\"]').click()",
            question.correct_option
        );
        lab.eval(&script);
    }
    let all = format!("{0} of {0} right", lesson.quiz.len());
    lab.wait_until("the quiz", || lab.id("quiz-result").text().contains(&all));
    assert!(!lab.id("lesson-debrief").text().is_empty());
}

/// Whether the first line of this part of the lesson can be seen, above the input line.
fn is_above_the_prompt(lab: &LabPage, testid: &str) -> bool {
    let script = format!(
        "const part = document.querySelector('[data-testid={testid}]');
         const {{ left, top, height }} = part.getBoundingClientRect();
         const prompt = document.querySelector('{INPUT}').getBoundingClientRect();
         return height > 15 && top < prompt.top
             && part.contains(document.elementFromPoint(left + 20, top + 10))"
    );
    lab.eval(&script) == json!(true)
}

pub(crate) fn stored_progress(lab: &LabPage) -> String {
    lab.stored("lessons")
}

#[test]
fn the_first_visit_offers_a_lesson_and_a_later_visit_resumes_it() {
    let lab = LabPage::start();
    lab.open("");
    begin_first_lesson(&lab);
    enter_ok(&lab, "etcdctl put name alice");
    lab.wait_until("a reason", || lab.find(GOALS).text().contains("key name is alice, not Alice"));
    enter_ok(&lab, "etcdctl put name Alice");
    lab.wait_until("the pass", || has_passed(&lab));
    next_step(&lab);
    wait_for_step(&lab, "get");
    // A new visit without URL parameters.
    lab.open("");
    wait_for_step(&lab, "get");
    assert_eq!(enter_ok(&lab, "etcdctl get name --print-value-only"), "Alice\n");
    lab.id("lesson-leave").click();
    lab.find("[data-testid=catalogue] li").wait();
    assert!(lab.id("catalogue").text().contains("of 5 steps"));
    lab.id("playground-button").click();
    lab.wait_until("the invitation to go on", || lab.id("invite").count() == 1);
    lab.id("invite-close").click();
    lab.id("invite").wait_until_gone();
    lab.open("");
    lab.wait_until("the lessons' index", || {
        lab.eval("return etcdlab.state().time_ms > 1500") == json!(true)
    });
    assert_eq!(lab.id("invite").count(), 0, "it was put away");
    lab.assert_clean();
}

#[test]
fn show_solution_runs_in_a_copy_and_skip_and_reset_work() {
    let lab = LabPage::start();
    lab.open("?lesson=v1&step=again");
    wait_for_step(&lab, "again");
    enter_ok(&lab, "etcdctl put mine kept");
    lab.id("lesson-show").click();
    lab.wait_until("the solution in the copy", || {
        console_blocks(&lab).iter().any(|b| b.line == "etcdctl put name Bob" && b.status == Some(0))
    });
    lab.wait_until("the copy's pass", || has_passed(&lab));
    lab.id("lesson-back").click();
    lab.wait_until("the learner's session", || {
        console_blocks(&lab).iter().any(|b| b.line.contains("mine"))
    });
    assert!(!has_passed(&lab), "what was shown is not done");
    assert_eq!(enter_ok(&lab, "etcdctl get name --print-value-only"), "Alice\n");
    assert_eq!(enter_ok(&lab, "etcdctl get mine --print-value-only"), "kept\n");
    // A double click skips only one step.
    lab.eval("for (const _ of [1, 2]) document.querySelector('[data-testid=lesson-skip]').click()");
    wait_for_step(&lab, "value");
    assert!(stored_progress(&lab).contains("step v1 again skipped"));
    assert_eq!(enter_ok(&lab, "etcdctl get name --print-value-only"), "Bob\n");
    assert_eq!(enter_ok(&lab, "etcdctl get mine"), "", "it stays on the learner's branch");
    enter_ok(&lab, "etcdctl put mine again");
    lab.id("lesson-reset-step").click();
    lab.wait_until("a fresh console", || console_blocks(&lab).is_empty());
    wait_for_step(&lab, "value");
    assert_eq!(enter_ok(&lab, "etcdctl get mine"), "", "a fresh cluster");
    assert_eq!(enter_ok(&lab, "etcdctl get name --print-value-only"), "Bob\n");

    lab.id("lesson-reset").click();
    wait_for_step(&lab, "put");
    assert_eq!(enter_ok(&lab, "etcdctl get name"), "", "from the first step");
    lab.goto("?lesson=nothing");
    let alert = "[data-testid=library] [role=alert]";
    lab.wait_until("a refusal", || {
        lab.find(alert).count() > 0 && lab.find(alert).text().contains("no lesson nothing")
    });
    lab.assert_clean();
}

#[test]
fn the_playground_survives_a_lesson_and_a_lesson_survives_a_drill() {
    let lab = LabPage::start();
    lab.open("?seed=9");
    enter_ok(&lab, "etcdctl put toy here");
    lab.id("lessons-button").click();
    lab.wait_until("the lessons", || lab.id("lesson-v1").count() == 1);
    lab.id("lesson-v1").click();
    wait_for_step(&lab, "put");
    assert_eq!(enter_line(&lab, "etcdctl get toy"), (0, String::new()));
    enter_ok(&lab, "etcdctl put name Alice");
    lab.wait_until("the pass", || has_passed(&lab));
    lab.id("drills-button").click();
    lab.id("drill-next").click();
    lab.find("[data-testid=drill-goals] li").wait();
    assert_eq!(lab.find("[data-lesson]").count(), 0, "the drill takes the lesson's place");
    // A command waits for the set-up, at whose end the terminal takes the focus.
    lab.exec_api("true");
    lab.type_keys(Key::Escape);
    lab.type_keys("n");
    let link = lab.eval("return etcdlab.link()");
    assert!(link.as_str().is_some_and(|link| link.contains("?drill=")), "{link}");
    lab.id("drill-leave").click();
    wait_for_step(&lab, "put");
    assert!(has_passed(&lab), "a key that was pressed in the drill was not for the lesson");
    lab.id("lesson-leave").click();
    lab.id("playground-button").click();
    lab.wait_until("the playground", || {
        console_blocks(&lab).iter().any(|b| b.line.contains("toy here"))
    });
    assert_eq!(enter_ok(&lab, "etcdctl get toy --print-value-only"), "here\n");
    lab.assert_clean();
}

#[test]
fn a_lesson_by_keyboard_alone() {
    let lab = LabPage::start();
    let lesson = lesson("v1");
    lab.open("?seed=1");
    lab.type_keys(Key::Escape + "l");
    lab.wait_until("the lessons", || lab.id("lesson-v1").count() == 1);
    tab_to(&lab, "[data-testid=lesson-v1]");
    lab.type_keys(Key::Enter);
    for step in &lesson.steps {
        wait_for_step(&lab, &step.id);
        if step.prediction.is_some() {
            tab_to(&lab, "[data-testid=predict-option]");
            lab.type_keys(Key::Enter);
            lab.wait_until("the bet", || lab.find(".bet .chosen").count() == 1);
        }
        tab_to(&lab, INPUT);
        for line in &step.solution {
            lab.type_line(line);
        }
        lab.wait_until("the pass", || has_passed(&lab));
        lab.type_keys(Key::Escape);
        if lab.id("lesson-explain").count() > 0 {
            lab.type_keys("n");
        }
        lab.wait_until("the verdict", || lab.find(".after").count() == 1);
        assert_eq!(step.prediction.is_some(), lab.find(".bet .why:not([hidden])").count() == 1);
        lab.type_keys("n");
    }
    wait_for_step(&lab, "end");
    for (at, question) in lesson.quiz.iter().enumerate() {
        tab_to(
            &lab,
            &format!("[data-testid=quiz-option][data-option='{}']", question.correct_option),
        );
        lab.type_keys(Key::Enter);
        lab.wait_until("why", || {
            lab.find("[data-testid=quiz-why]:not([hidden])").count() == at + 1
        });
    }
    lab.wait_until("the quiz", || lab.id("quiz-result").text().contains("3 of 3 right"));
    lab.assert_clean();
}

#[test]
fn a_lesson_on_a_phone() {
    let lab = LabPage::start_animated();
    lab.resize(390, 844);
    lab.open("?lesson=v1");
    let tab = |name: &str, pane: &str| {
        let script = format!(
            "[...document.querySelectorAll('nav.tabs button')].find((b) => b.textContent === {}).click()",
            json!(name)
        );
        lab.eval(&script);
        let shown =
            format!("return document.querySelector('.page').dataset.pane === {}", json!(pane));
        lab.wait_until(name, || lab.eval(&shown) == json!(true));
    };
    let lesson = lesson("v1");
    for step in &lesson.steps {
        wait_for_step(&lab, &step.id);
        let width: Value = lab.eval("return document.documentElement.scrollWidth");
        assert!(width.as_u64().is_some_and(|width| width <= 390), "{width}");
        tab("Terminal", "console");
        assert!(is_above_the_prompt(&lab, "lesson-text"), "the task of {}", step.id);
        type_lines(&lab, &step.solution);
        lab.wait_until("the pass", || has_passed(&lab));
        lab.wait_until("the verdict", || {
            lab.id("onward-explain").eval("it?.click()");
            lab.find(".onward .to-next").exists()
        });
        let first = if step.prediction.is_some() { "predict-why" } else { "lesson-after" };
        assert!(is_above_the_prompt(&lab, first), "the explanation of {}", step.id);
        lab.id("onward-next").click();
    }
    wait_for_step(&lab, "end");
    let height = "return document.querySelector('[data-testid=quiz-option]').offsetHeight";
    assert!(lab.eval(height).as_u64() >= Some(44));
    answer_quiz(&lab, &lesson);
    lab.assert_clean();
}

#[test]
fn one_button_on_a_phone_leads_from_the_bet_through_the_request_to_the_verdict() {
    let lab = LabPage::start();
    lab.resize(390, 844);
    lab.open("?lesson=i1&step=follower");
    wait_for_step(&lab, "follower");
    lab.find("[data-testid=predict-option][data-option='0']").click();
    lab.id("lesson-terminal").click();
    type_lines(&lab, &lesson("i1").steps[1].solution);

    lab.id("onward-watch").click();
    let followed = "[data-testid=inside][data-following=true][data-member=m2]";
    lab.wait_until("the request on m2", || lab.find(followed).count() == 1);
    walk_to_verdict(&lab);

    assert!(lab.id("predict-verdict").text().contains("Not this time"));

    next_step(&lab);
    wait_for_step(&lab, "old");
    assert_eq!(lab.find(".page").attribute("data-pane").as_deref(), Some("lesson"));
    lab.find("[data-following=true]").wait_until_gone();
    lab.assert_clean();
}

#[test]
fn lessons_work_without_storage_and_show_a_warning() {
    let lab = LabPage::start();
    let forbid =
        "for (const name of ['localStorage', 'indexedDB']) Object.defineProperty(window, name, {
        get() { throw new DOMException('no', 'SecurityError'); },
    });";
    lab.call_cdp("Page.addScriptToEvaluateOnNewDocument", json!({"source": forbid}));
    lab.open("?lesson=v1");
    wait_for_step(&lab, "put");
    enter_ok(&lab, "etcdctl put name Alice");
    lab.wait_until("the pass", || has_passed(&lab));
    lab.id("lesson-leave").click();
    lab.wait_until("the catalogue", || lab.id("catalogue").text().contains("1 of 5 steps"));
    assert!(lab.find(".keeping").text().contains("does not store data"));
    lab.assert_clean();
}

#[test]
fn a_lesson_in_another_language() {
    let lab = LabPage::start();
    lab.open("?seed=1");
    lab.wait_until("the languages", || lab.find("[data-testid=language] option").count() == 3);
    lab.eval(
        "const select = document.querySelector('[data-testid=language]');
         select.value = 'de';
         select.dispatchEvent(new Event('change', {bubbles: true}));",
    );
    lab.wait_until("German", || lab.find("html[lang=de]").count() == 1);
    lab.open("?lesson=v1");
    wait_for_step(&lab, "put");
    assert_eq!(lab.find(".lesson-name").attribute("lang").as_deref(), Some("de"));
    assert_eq!(lab.find(".lesson-name").text(), "Dein erster Key");
    enter_ok(&lab, "etcdctl put name Alice");
    lab.wait_until("the pass", || has_passed(&lab));
    // Lessons have no translation into the pseudo-locale, so they fall back to English.
    lab.open("?language=en-XA&lesson=v3");
    wait_for_step(&lab, &lesson("v3").steps[0].id);
    assert_eq!(lab.find(".lesson-name").attribute("lang").as_deref(), Some("en"));
    lab.assert_clean();
}

#[test]
fn a_prediction_precedes_the_goal_and_browser_back_returns_to_the_step() {
    let lab = LabPage::start();
    lab.open("?lesson=v1&step=get");
    wait_for_step(&lab, "get");
    let example = lab.id("console-input").attribute("placeholder");
    assert_eq!(example.unwrap_or_default(), "", "an example of another step");
    assert_eq!(lab.find(GOALS).text(), "", "the goal would give the answer away");
    lab.id("predict-option").click();
    lab.wait_until("the goal", || !lab.find(GOALS).text().is_empty());
    let has_focus = "return document.activeElement !== document.body";
    lab.wait_until("what is to be read has the focus", || lab.eval(has_focus) == json!(true));
    lab.id("lesson-skip").click();
    wait_for_step(&lab, "missing");
    lab.eval("history.back()");
    wait_for_step(&lab, "get");
    lab.id("lesson-leave").click();
    lab.wait_until("all lessons", || {
        lab.find("[data-testid=catalogue] .cards button").count() > 10
    });
    // Exactly one lesson is highlighted as next, and no button overflows the pane.
    let starts =
        "const edge = document.querySelector('.library-pane').getBoundingClientRect().right;
        const starts = [...document.querySelectorAll('[data-testid=catalogue] .cards button')];
        return [
            starts.filter((start) => start.classList.contains('next')).length,
            starts.filter((start) => start.getBoundingClientRect().right > edge).length,
        ]";
    assert_eq!(lab.eval(starts), json!([1, 0]));
}

/// A line such as `lab latency` is played without a shell.
#[test]
fn a_set_up_goes_on_after_a_line_that_needs_no_shell() {
    let lab = LabPage::start();
    lab.open("?lesson=h7&step=spread");
    wait_for_step(&lab, "spread");
    assert_ne!(
        lab.exec_api("ssh etcd-3 etcdctl put a b").0,
        0,
        "the last step has cut the network"
    );
    lab.assert_clean();
}

#[test]
fn input_waits_for_the_set_up_and_reset_step_always_works() {
    let lab = LabPage::start();
    // Sent as soon as the page API exists. Run at once, `del` would undo the earlier steps.
    let early = "const poll = setInterval(() => {
        if (!window.etcdlab) return;
        clearInterval(poll);
        window.early = Promise.all([
            etcdlab.exec('etcdctl get name --print-value-only; etcdctl del name'),
            etcdlab.act({ kind: 'kill', member: 'm3' }),
        ]);
    }, 1)";
    lab.call_cdp("Page.addScriptToEvaluateOnNewDocument", json!({"source": early}));
    lab.goto("?lesson=v1&step=again");
    wait_for_step(&lab, "again");
    assert_eq!(lab.await_promise("window.early", vec![])[0]["output"], json!("Alice\n1\n"));
    wait_for_status(&lab, "m3", "stopped");

    // A conductor that never answers stalls the set-up. Short timers bring its limit forward.
    lab.eval(
        "window.spawn = etcdlabBoot.spawnConductor;
         etcdlabBoot.spawnConductor = (name) => Object.assign(spawn(name), { postMessage() {} });
         history.pushState(null, '', '?lesson=v1&step=value');
         dispatchEvent(new PopStateEvent('popstate'))",
    );
    lab.wait_until("the progress", || lab.find(".lesson .setup progress").count() == 1);
    assert!(lab.find(".lesson .setup").text().contains("step 1 of 5"));
    focus_console(&lab);
    lab.type_keys(TypingData::from("etcdctl get name") + Key::Enter);
    lab.wait_until("the queue", || lab.find("[data-testid=setup-queue] li").count() == 1);
    assert!(console_blocks(&lab).is_empty());
    lab.eval(
        "window.timer = setTimeout;
         window.setTimeout = (run, ms) => timer.call(window, run, ms === 1000 ? 1 : ms)",
    );
    let alert = "[data-testid=lesson] [role=alert]";
    lab.wait_until("the error", || lab.find(alert).text().contains("no progress"));
    lab.eval("window.setTimeout = timer; etcdlabBoot.spawnConductor = spawn");
    lab.wait_until("the waiting line", || console_blocks(&lab).len() == 1);
    lab.id("lesson-reset-step").click();
    lab.wait_until("a fresh terminal", || console_blocks(&lab).is_empty());
    assert_eq!(enter_ok(&lab, "etcdctl get name --print-value-only"), "Bob\n");
    wait_for_step(&lab, "value");
    lab.assert_clean();
}

#[test]
fn the_explanation_waits_for_the_replay_and_the_next_step_starts_clean() {
    let lab = LabPage::start_animated();
    lab.open("?lesson=v1");
    wait_for_step(&lab, "put");
    wait_for_leader(&lab);
    let at_the_pass = "new Promise((resolve) => {
        new MutationObserver(() => resolve(['.after', '.goals .met']
                .map((css) => document.querySelectorAll(css).length)))
            .observe(document.querySelector('[data-lesson]'), { attributeFilter: ['data-passed'] });
        etcdlab.exec('etcdctl put name Alice');
    })";
    assert_eq!(lab.await_promise(at_the_pass, vec![]), json!([0, 1]), "the tick does not wait");
    lab.wait_until("the replay", || lab.find("main:has(.in-replay) .player-steps li").count() > 1);
    lab.find(".in-replay").wait_until_gone();
    assert_eq!(lab.find(".after").count(), 0, "the button waits for the learner");
    lab.id("lesson-explain").click();
    lab.wait_until("the explanation", || lab.find(".after, .goals .met").count() == 2);
    lab.find(member_selector("m2")).click();
    lab.wait_until("the selection", || lab.id("act-kill").count() == 1);
    next_step(&lab);
    wait_for_step(&lab, "get");
    assert_eq!(lab.id("act-kill").count(), 0, "the selection is cleared");
    lab.assert_clean();
}

#[test]
fn a_reload_in_the_middle_of_d2_loses_nothing_and_the_step_follows_the_timeline() {
    let lab = LabPage::start();
    let steps = lesson("d2").steps;
    lab.open("?lesson=d2&step=mistake");
    wait_for_step(&lab, "mistake");
    enter_ok(&lab, "mine=kept; echo note > note.txt");
    let before_ms = lab.state()["time_ms"].clone();
    enter_ok(&lab, &steps[1].solution[0]);
    lab.wait_until("the pass", || has_passed(&lab));
    next_step(&lab);
    wait_for_step(&lab, "restore");
    lab.act(json!({"kind": "hold"}));
    let hash = lab.trace_hash();
    lab.reload();
    wait_for_step(&lab, "restore");
    assert_eq!(lab.trace_hash(), hash);
    lab.wait_until("the terminal", || {
        console_blocks(&lab).iter().any(|it| it.output.contains("deleted"))
    });
    lab.act(json!({"kind": "play"}));
    assert_eq!(enter_ok(&lab, "echo $mine; cat note.txt"), "kept\nnote\n");
    enter_ok(&lab, &steps[2].solution[0]);
    lab.wait_until("the pass after the reload", || has_passed(&lab));
    lab.act(json!({"kind": "seek", "time_ms": before_ms}));
    wait_for_step(&lab, "mistake");
    assert!(!has_passed(&lab));
    lab.assert_clean();
}
