//! The lesson pane: one step, or the lesson's end.

use super::LabHandle;
use super::catalogue::catalogue;
use super::goals::{self, does};
use super::prose::{blocks, inlines};
use crate::lab::Lab;
use crate::language::{self, fill, say};
use crate::lesson::{Done, Learning, Phase, Run, text_in};
use draw::texts;
use frame::{GoalView, Lesson, LessonStep, Question};
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) lab: LabHandle,
    pub(crate) learning: Rc<Learning>,
    /// A drill is running, so the lesson is suspended.
    pub(crate) drilling: bool,
}

#[component]
pub(crate) fn LessonPane(props: &Props) -> Html {
    let learning = &props.learning;
    let body = match &learning.lesson {
        _ if !learning.open => html! { <div key="closed"></div> },
        _ if props.drilling => drilling(props),
        Some(lesson) => lesson_view(props, lesson),
        None => catalogue(&props.lab, learning),
    };
    html! {
        <section class="pane lesson" aria-label={say("Lesson")} data-testid="lesson">
            { body }
        </section>
    }
}

fn drilling(props: &Props) -> Html {
    html! {
        <div key="drilling" class="lesson-body">
            <p>{ say("A drill has the cluster. The lesson waits as it is.") }</p>
            <button onclick={does(&props.lab, Lab::drill_leave)}>{ say("Leave the drill") }</button>
        </div>
    }
}

fn lesson_view(props: &Props, lesson: &Rc<Lesson>) -> Html {
    let learning = &props.learning;
    let run = &learning.view();
    let step = lesson.steps.get(run.at);
    let id = step.map_or("end", |step| step.id.as_str());
    let passed = (run.phase == Phase::Passed).to_string();
    html! {
        <div
            key="lesson"
            class="lesson-body"
            data-lesson={lesson.id.clone()}
            data-step={id.to_string()}
            data-passed={passed}
        >
            { head(props, lesson, run) }
            <div class="copy-note" role="status" hidden={learning.copy.is_none()}>
                <span>{ say("This is a copy: the solution is played here. Your own cluster waits.") }</span>
                <button data-testid="lesson-back" onclick={does(&props.lab, Lab::lesson_show_ends)}>
                    { say("Back to mine") }
                </button>
            </div>
            <div class="lesson-step" key={id.to_string()}>
                { match step {
                    Some(step) => step_view(props, lesson, step),
                    None => end_view(props, lesson),
                } }
            </div>
        </div>
    }
}

/// The lesson's title, length and step indicator.
fn head(props: &Props, lesson: &Lesson, run: &Run) -> Html {
    let progress = &props.learning.progress;
    let mark = |(at, step): (usize, &LessonStep)| {
        let done = progress.step(&lesson.id, &step.id);
        let class = match done {
            _ if at == run.at => "here",
            Some(Done::Alone) => "alone",
            Some(_) => "helped",
            None => "",
        };
        let with_outcome = |what: String| match done {
            Some(Done::Alone) => fill("{0}, done", &[&what]),
            Some(Done::Helped) => fill("{0}, done with help", &[&what]),
            Some(Done::Skipped) => fill("{0}, skipped", &[&what]),
            None => what,
        };
        let number = fill("Step {0}", &[&(at + 1)]);
        let titled = fill("{0}: {1}", &[&number, &step.title]);
        let current = (at == run.at).then_some("step");
        html! {
            <li key={at} {class} aria-current={current} title={with_outcome(titled)}>
                <span class="unseen">{ with_outcome(number) }</span>
            </li>
        }
    };
    let count = lesson.steps.len();
    let place = match run.at < count {
        true => fill("step {0} of {1}", &[&(run.at + 1), &count]),
        false => fill("questions and debrief", &[]),
    };
    html! {
        <div class="lesson-head">
            <div class="title-row">
                <button
                    class="quiet"
                    title={say("All lessons; the place is kept")}
                    data-testid="lesson-leave"
                    onclick={does(&props.lab, Lab::lesson_leave)}
                >
                    { say("\u{2039} Lessons") }
                </button>
                <span class="lesson-name" lang={lesson.language.clone()}>{ &lesson.title }</span>
                <span class="hint place" data-testid="lesson-place">{ place }</span>
            </div>
            <ol class="marks" aria-label={say("Steps")}>{ for lesson.steps.iter().enumerate().map(mark) }</ol>
        </div>
    }
}

fn step_view(props: &Props, lesson: &Lesson, step: &LessonStep) -> Html {
    let run = &props.learning.view();
    let is_passed = run.phase == Phase::Passed;
    let state = match &run.phase {
        Phase::Preparing if run.goals.is_empty() => {
            Some(say("The lesson's cluster is made ready."))
        }
        Phase::Open if run.is_skipped => Some(say("The solution is played.")),
        _ => None,
    };
    // Do not ask for a prediction once the outcome is known.
    let is_moot =
        step.prediction.is_none() || state.is_some() || (is_passed && run.predicted.is_none());
    let lang = &AttrValue::from(lesson.language.clone());
    let hides_goals = !is_moot && !is_passed && run.predicted.is_none() && !run.is_tried;
    html! {
        <>
            <h2 tabindex="-1" {lang} data-testid="lesson-title">{ &step.title }</h2>
            <div data-testid="lesson-text">{ blocks(&props.lab, lang, &step.text) }</div>
            <div class="predict" hidden={is_moot}>
                { step.prediction.as_ref().map_or_else(Html::default, |question| {
                    let lab = props.lab.clone();
                    let chosen = run.predicted;
                    let choose = Callback::from(move |option| lab.0.lesson_predict(option));
                    let title = say("What do you expect?");
                    asked((&props.lab, lang), &title, question, chosen, choose, "predict")
                }) }
            </div>
            <p class="hint" role="status" hidden={state.is_none()}>{ state.unwrap_or_default() }</p>
            <p class="bad" role="alert" hidden={!matches!(run.phase, Phase::Failed(_))}>
                { if let Phase::Failed(text) = &run.phase { text.clone() } else { String::new() } }
            </p>
            // The goals would reveal the answer to the prediction.
            <p class="hint" hidden={!hides_goals}>{ say("What is to be done is shown once you have answered, or tried.") }</p>
            <ul class="goals" data-testid="lesson-goals" hidden={hides_goals}>
                { for run.goals.iter().enumerate().map(|(at, goal)| {
                    let text = step.goals.get(at).map(|words| inlines(lang, words));
                    let reason = if run.is_tried { goal.reason.clone() } else { String::new() };
                    goals::line(at, &GoalView { reason, ..goal.clone() }, text, lang)
                }) }
            </ul>
            <div class="after" hidden={!is_passed} data-testid="lesson-after">
                { blocks(&props.lab, lang, &step.after) }
            </div>
            <div class="hints" hidden={run.hints == 0}>
                { for step.hints.iter().take(run.hints).enumerate().map(|(at, hint)| html! {
                    <div key={at}>
                        <h3>{ fill("Hint {0}", &[&(at + 1)]) }</h3>
                        { blocks(&props.lab, lang, hint) }
                    </div>
                }) }
            </div>
            { if is_passed { passed_verbs(props, lesson) } else { open_verbs(props, step) } }
            <details class="notes" hidden={step.notes.is_empty()}>
                <summary>{ say("For the teacher") }</summary>
                { blocks(&props.lab, lang, &step.notes) }
            </details>
            { more(props) }
        </>
    }
}

fn open_verbs(props: &Props, step: &LessonStep) -> Html {
    let learning = &props.learning;
    let run = &learning.view();
    let is_copy = learning.copy.is_some();
    let busy = is_copy || run.phase != Phase::Open || run.is_playing() || run.is_skipped;
    let left = step.hints.len().saturating_sub(run.hints);
    let all = step.hints.len();
    let text = texts(if run.hints == 0 { "Hint" } else { "Hint {0} of {1}" });
    let hint = fill(text, &[&(run.hints + 1).min(all), &all]);
    let verb = |text: AttrValue, title: AttrValue, testid: &'static str, act: fn(&Rc<Lab>)| {
        let onclick = does(&props.lab, act);
        html! {
            <button key={testid} class="quiet" {title} disabled={busy} data-testid={testid} {onclick}>
                { text }
            </button>
        }
    };
    html! {
        <div key="open" class="verbs" hidden={is_copy}>
            <button
                key="hint"
                data-testid="lesson-hint"
                disabled={left == 0 || run.phase == Phase::Preparing}
                onclick={does(&props.lab, Lab::lesson_hint)}
            >
                { hint }
            </button>
            { verb(say("Show me"), say("Plays the solution in a copy; your cluster stays as it is"), "lesson-show", Lab::lesson_show) }
            { verb(say("Skip"), say("Plays the solution here and goes on"), "lesson-skip", Lab::lesson_skip) }
            { verb(say("Start step over"), say("A fresh cluster, as this step begins"), "lesson-reset-step", Lab::lesson_reset_step) }
        </div>
    }
}

fn passed_verbs(props: &Props, lesson: &Lesson) -> Html {
    let run = &props.learning.view();
    let is_copy = props.learning.copy.is_some();
    let has_next = run.at + 1 < lesson.steps.len();
    let text = say(if has_next { "Next step" } else { "To the questions" });
    html! {
        <div key="passed" class="verbs" hidden={is_copy}>
            <button
                key="next"
                class="primary"
                title={say("Next (n)")}
                data-testid="lesson-next"
                onclick={does(&props.lab, Lab::lesson_next)}
            >
                { text }
            </button>
        </div>
    }
}

fn end_view(props: &Props, lesson: &Lesson) -> Html {
    let lang = &AttrValue::from(lesson.language.clone());
    let learning = &props.learning;
    let is_answered = learning.answers.iter().all(Option::is_some);
    let pairs = lesson.quiz.iter().zip(&learning.answers);
    let right = pairs.filter(|(question, answer)| Some(question.right) == **answer).count();
    let question = |(at, question): (usize, &Question)| {
        let lab = props.lab.clone();
        let choose = Callback::from(move |option| lab.0.lesson_answer(at, option));
        let title = fill("Question {0} of {1}", &[&(at + 1), &lesson.quiz.len()]);
        let chosen = learning.answers.get(at).copied().flatten();
        html! {
            <div key={at} class="predict">
                { asked((&props.lab, lang), &title, question, chosen, choose, "quiz") }
            </div>
        }
    };
    html! {
        <>
            <h2 tabindex="-1" data-testid="lesson-title">{ say("What stays") }</h2>
            { for lesson.quiz.iter().enumerate().map(question) }
            <p role="status" data-testid="quiz-result" hidden={!is_answered}>
                <b>{ fill("{0} of {1} right.", &[&right, &lesson.quiz.len()]) }</b>
            </p>
            <div class="debrief" data-testid="lesson-debrief" hidden={!is_answered}>
                { blocks(&props.lab, lang, &lesson.debrief) }
            </div>
            { end_verbs(props) }
            { more(props) }
        </>
    }
}

fn end_verbs(props: &Props) -> Html {
    let following = props.learning.following().map(|card| {
        let id = card.id.clone();
        let title = text_in(card, &language::code()).map(|text| text.title.clone());
        (does(&props.lab, move |lab| lab.lesson_begin(id.clone())), title.unwrap_or_default())
    });
    let (onclick, title) =
        following.unwrap_or_else(|| (does(&props.lab, Lab::lesson_leave), String::new()));
    let text = match title.is_empty() {
        true => fill("All lessons", &[]),
        false => fill("Next lesson: {0}", &[&title]),
    };
    html! {
        <div key="end" class="verbs">
            <button class="primary" data-testid="lesson-following" {onclick}>{ text }</button>
        </div>
    }
}

/// The menu of rarely used actions.
fn more(props: &Props) -> Html {
    html! {
        <details class="more" hidden={props.learning.copy.is_some()}>
            <summary>{ say("More") }</summary>
            <div class="verbs">
                <button
                    class="quiet"
                    title={say("A fresh cluster, from the first step")}
                    data-testid="lesson-reset"
                    onclick={does(&props.lab, Lab::lesson_reset)}
                >
                    { say("Start lesson over") }
                </button>
                <button
                    class="quiet"
                    title={say("All steps as a handout, solutions on a page of their own")}
                    onclick={does(&props.lab, |_| print())}
                >
                    { say("Print") }
                </button>
            </div>
        </details>
    }
}

/// Renders a question and, once it is answered, the correct option and the explanation.
fn asked(
    (lab, lang): (&LabHandle, &AttrValue),
    title: &str,
    question: &Question,
    chosen: Option<u8>,
    choose: Callback<u8>,
    testid: &'static str,
) -> Html {
    let option = |(at, words): (usize, &Vec<frame::Inline>)| {
        let at = at as u8;
        let (class, sign) = match chosen {
            None => ("", ""),
            Some(_) if at == question.right => ("right", "\u{2713} "),
            Some(chosen) if chosen == at => ("wrong", "\u{2717} "),
            Some(_) => ("other", ""),
        };
        let word = say(match class {
            "right" => "right:",
            "wrong" => "your answer, wrong:",
            _ => "",
        });
        let onclick = choose.reform(move |_: MouseEvent| at);
        html! {
            <li key={at}>
                <button {class} disabled={chosen.is_some()} data-testid={format!("{testid}-option")} {onclick}>
                    <span aria-hidden="true">{ sign }</span>
                    <span class="unseen">{ word }{ " " }</span>
                    { inlines(lang, words) }
                </button>
            </li>
        }
    };
    html! {
        <>
            <h3>{ title.to_string() }</h3>
            { blocks(lab, lang, &question.text) }
            <ul class="options" aria-label={title.to_string()}>
                { for question.options.iter().enumerate().map(option) }
            </ul>
            <div role="status" tabindex="-1" data-testid={format!("{testid}-why")} hidden={chosen.is_none()}>
                { if chosen.is_some() { blocks(lab, lang, &question.why) } else { Html::default() } }
            </div>
        </>
    }
}

pub(crate) fn print() {
    if let Some(window) = web_sys::window() {
        // The browser reports printing problems itself.
        let _ = window.print();
    }
}
