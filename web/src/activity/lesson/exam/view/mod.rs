//! The lesson pane during an exam: the rules, then the clock, the list of tasks and the open task.
//! It shows no goals and no hints.

pub(crate) mod sheet;

use super::update::ExamEvent;
use super::{TaskRef, unsettled_task};
use crate::activity::guide::report::render_report_item;
use crate::activity::handle::{ActivityHandle, use_ticks};
use crate::activity::learner::exam_store;
use crate::activity::lesson::Run;
use crate::activity::lesson::view::prose::render_blocks;
use crate::activity::lesson::view::{
    Props, render_back_button, render_reset_button, render_status,
};
use crate::activity::link::Link;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::browser::language::{fill, say};
use crate::browser::storage::Stores;
use crate::browser::{language, now_ms};
use crate::widgets::button::button;
use crate::widgets::menu::render_menu;
use crate::widgets::{ByIdentity, render_if};
use draw::wording::format_minutes;
use lesson_data::Lesson;
use practice::{Attempt, Exam, TaskAttempt};
use sheet::ResultSheet;
use yew::prelude::*;

/// The clock turns red when less time than this remains.
const WARNING_S: u32 = 300;

pub(crate) fn render_exam(props: &Props, lesson: &Lesson, run: &Run) -> Html {
    let page = &props.page;
    let attempt = &props.learner.exam.attempt;
    let is_grading = &props.learning.is_grading();
    // The props can lag one frame behind a switch to another exam.
    let is_same = |(attempt, task): &(&ByIdentity<Attempt>, TaskRef)| {
        attempt.exam == task.exam.id && attempt.tasks.len() >= task.exam.tasks.len()
    };
    let Some((attempt, TaskRef { exam, position, .. })) =
        attempt.as_ref().zip(props.learning.exam.task.as_deref().cloned()).filter(is_same)
    else {
        return Html::default();
    };
    let exam = &exam;
    let is_unsettled = unsettled_task(attempt, exam).is_some();
    let task = || render_task(props, exam, attempt, position, lesson);
    let text = exam.text(&language::current_code()).cloned().unwrap_or_default();
    let (phase, content, actions) = match (attempt.started_ms, attempt.ended_ms) {
        (None, _) => {
            let start = button("exam-start", say("Start the exam"))
                .class("primary wide")
                .on_click(page.callback(ExamEvent::Start));
            ("ready", render_rules(props, exam, attempt, &text), start)
        }
        _ if *is_grading => {
            let text = say("Waiting for the cluster to settle\u{2026}");
            ("running", task(), html! { <p class="hint" role="status">{ text }</p> })
        }
        (_, None) => ("running", task(), render_actions(page, exam, attempt, position)),
        _ => {
            let show = PageEvent::Open(Dialog::ExamResult);
            let label = fill("Result sheet: {0}%", &[&attempt.score()]);
            (
                "ended",
                task(),
                button("exam-show-result", label)
                    .class("primary wide")
                    .on_click(page.callback(show)),
            )
        }
    };
    html! {
        <div
            key="exam"
            class="lesson-body exam"
            data-testid="exam"
            data-exam={exam.id.clone()}
            data-phase={phase}
            data-lesson={lesson.id.clone()}
        >
            <div class="lesson-head">
                <div class="breadcrumb">
                    { render_back_button(page, &text.language, &text.title) }
                    <Clock
                        page={page.clone()}
                        attempt={attempt.clone()}
                        hands_in={!is_grading}
                        {is_unsettled}
                    />
                    { render_if(attempt.started_ms.is_some(), || {
                        render_task_menu(page, &attempt.tasks[..exam.tasks.len()], position, *is_grading)
                    }) }
                </div>
            </div>
            { render_status(props, run) }
            <div class="lesson-page">
                <div class="lesson-step" key={format!("{}/{phase}", lesson.id)} tabindex="0">
                    { content }
                </div>
            </div>
            <div
                class="lesson-actions"
                hidden={phase == "running" && props.is_compact()}
                data-end={(phase != "running").to_string()}
            >
                { actions }
            </div>
            if attempt.ended_ms.is_some() {
                <ResultSheet
                    page={page.clone()}
                    attempt={attempt.clone()}
                    is_assigned={props.learner.has_assigned_attempt()}
                    library={props.library.clone()}
                    allows_help={props.learning.allows_help()}
                    open={props.shows_exam_result}
                />
            }
        </div>
    }
}

fn render_rules(
    props: &Props,
    exam: &Exam,
    attempt: &Attempt,
    text: &lesson_data::CardText,
) -> Html {
    let minutes = attempt.limit_s / 60;
    let is_other_running = |it: &Attempt| it.exam == exam.id && !it.is_over(now_ms());
    let running = exam_store::latest(&Stores::of_browser(), &is_other_running);
    let running = running.filter(|_| !props.learner.has_assigned_attempt()).map(|other| {
        let resume = Link::exam(other.exam.clone(), other.seed);
        html! {
            <p class="callout" role="status">
                <span>
                    { say("Another attempt at this exam is running. It is kept if you start this one.") }
                </span>
                { button("exam-continue-other", say("Continue that attempt")).class("link-like")
                    .on_click(props.page.callback(resume)) }
            </p>
        }
    });
    let facts: [&dyn std::fmt::Display; 3] = [&exam.tasks.len(), &minutes, &exam.pass_percent];
    html! {
        <>
            <h2 tabindex="-1" lang={text.language.clone()} data-testid="lesson-title">
                { &text.title }
            </h2>
            <div class="prose">
                <p lang={text.language.clone()}>{ &text.summary }</p>
                <div>{ running }</div>
                <ul class="dots">
                    <li>
                        { fill("You have {1} minutes for {0} tasks, and need {2}% to pass.", &facts) }
                    </li>
                    <li>
                        {
                            say("Each task has its own cluster. Take the tasks in any order, and \
                                flag those that you want to return to.")
                        }
                    </li>
                    <li>
                        {
                            say("There are no hints. Only the state in which you leave a cluster \
                                counts, and a partial solution earns part of the points.")
                        }
                    </li>
                    <li>{ say("The clock keeps running if you reload or close the page.") }</li>
                </ul>
            </div>
        </>
    }
}

fn render_task(
    props: &Props,
    exam: &Exam,
    attempt: &Attempt,
    position: usize,
    lesson: &Lesson,
) -> Html {
    let lang = &AttrValue::from(lesson.language.clone());
    let weight = exam.tasks[position].weight;
    let page = &props.page;
    let before_reset = props.learner.exam.before_reset.clone();
    let can_undo = attempt.is_running()
        && attempt.tasks[position].session.is_none()
        && before_reset.is_some_and(|it| it.0.0 == lesson.id);
    let is_changed = attempt.tasks[position].kept_points.is_some();
    html! {
        <>
            <h3 data-testid="exam-place">
                { fill("Task {0} of {1} \u{b7} weight {2}%", &[&(position + 1), &exam.tasks.len(), &weight]) }
            </h3>
            <h2 tabindex="-1" {lang} data-testid="lesson-title">{ &lesson.title }</h2>
            { crate::browser::language::render_fallback_note(lang) }
            <p class="callout warn" hidden={!is_changed} data-testid="exam-task-changed">
                {
                    say("This task has changed since you worked on it. You keep the points that \
                        you had earned. Reset task starts its new version, and gives up those \
                        points.")
                }
            </p>
            <p class="callout" hidden={!can_undo}>
                <span>{ say("You have reset this task.") }</span>
                { button("exam-undo-reset", say("Undo")).class("link-like")
                    .on_click(page.callback(ExamEvent::UndoReset)) }
            </p>
            <div class="task" data-testid="lesson-text">
                { for lesson.steps.first().map(|step| render_blocks(page, lang, &step.text)) }
            </div>
        </>
    }
}

fn render_task_menu(
    page: &ActivityHandle,
    tasks: &[TaskAttempt],
    position: usize,
    is_grading: bool,
) -> Html {
    let entry = |(at, task): (usize, &TaskAttempt)| {
        let number = at + 1;
        let label = match (task.is_flagged, task.session.is_some()) {
            (true, _) => fill("Task {0}, flagged", &[&number]),
            (_, true) => fill("Task {0}, started", &[&number]),
            _ => fill("Task {0}", &[&number]),
        };
        html! {
            <li key={at}>
                { button(format!("exam-task-{number}"), number)
                    .class(classes!(task.session.is_some().then_some("started"))).title(label.clone())
                    .label(label).disabled(is_grading)
                    .with("aria-current", (at == position).then_some("step"))
                    .with("data-flagged", task.is_flagged.to_string())
                    .on_click(page.callback(ExamEvent::SwitchTask(at))) }
            </li>
        }
    };
    let list = html! {
        <>
            <ol class="exam-tasks">{ for tasks.iter().enumerate().map(entry) }</ol>
            <div class="menu-group">{ render_report_item(page) }</div>
        </>
    };
    render_menu("exam-tasks", say("Tasks"), say("Go to another task"), list)
}

fn render_actions(page: &ActivityHandle, exam: &Exam, attempt: &Attempt, position: usize) -> Html {
    let tasks = &attempt.tasks[..exam.tasks.len()];
    let is_flagged = tasks[position].is_flagged;
    let next = position + 1;
    let is_last = next >= tasks.len();
    let unfinished = tasks.iter().filter(|it| it.is_flagged || it.session.is_none()).count();
    let hand_in = page.callback(ExamEvent::HandIn(unfinished));
    html! {
        <>
            { button("exam-flag", say("Flag for later")).key("flag").pressed(is_flagged)
                .on_click(page.callback(ExamEvent::Flag)) }
            { render_reset_button(page, say("Reset task")) }
            { button("exam-hand-in", say("Hand in")).key("hand-in")
                .class(classes!(is_last.then_some("primary wide"))).on_click(hand_in) }
            { button("exam-next", say("Next task")).key("next").class("primary wide next-task")
                .hidden(is_last).on_click(page.callback(ExamEvent::SwitchTask(next))) }
        </>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct ClockProps {
    pub(crate) page: ActivityHandle,
    pub(crate) attempt: ByIdentity<Attempt>,
    /// Only the clock of the shown exam hands in, and not during grading.
    pub(crate) hands_in: bool,
    /// A task has yet to be graded.
    pub(crate) is_unsettled: bool,
}

/// Shows the remaining time, and hands the exam in when none is left.
#[component]
pub(crate) fn Clock(props: &ClockProps) -> Html {
    let is_running = props.attempt.is_running();
    use_ticks(&props.page, is_running);
    let remaining_s = props.attempt.remaining_s(now_ms());
    if props.hands_in && props.attempt.is_over(now_ms()) && (is_running || props.is_unsettled) {
        let page = props.page.clone();
        yew::platform::spawn_local(async move { page.send(ExamEvent::TimeUp) });
    }
    let class =
        classes!("place", "clock", (is_running && remaining_s < WARNING_S).then_some("bad"));
    html! {
        <span {class} role="timer" title={say("Time left")} data-testid="exam-clock">
            { format_minutes(remaining_s.into()) }
        </span>
    }
}
