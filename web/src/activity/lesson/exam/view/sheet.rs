//! An exam's result sheet: the score, and for each task its checks, the reason for each missed one,
//! and a model solution.

use crate::activity::handle::ActivityHandle;
use crate::activity::learner::{LearnerEvent, exam_store};
use crate::activity::lesson::open::File;
use crate::activity::lesson::view::print_page;
use crate::activity::lesson::view::prose::{render_blocks, render_inlines};
use crate::activity::link::Link;
use crate::activity::workbench::library::Library;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::browser::fetch::fetch_file;
use crate::browser::language::{fill, say};
use crate::browser::storage::Stores;
use crate::browser::{language, now_ms};
use crate::widgets::button::button;
use crate::widgets::modal::Modal;
use crate::widgets::{ByIdentity, goals, use_watch};
use draw::wording::format_minutes;
use host_query::GoalView;
use lesson_data::Lesson;
use practice::{Attempt, Task, TaskAttempt};
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) page: ActivityHandle,
    pub(crate) attempt: ByIdentity<Attempt>,
    pub(crate) library: Rc<Library>,
    pub(crate) is_assigned: bool,
    pub(crate) allows_help: bool,
    /// Its tasks are not shown behind it.
    #[prop_or_default]
    pub(crate) is_past: bool,
    pub(crate) open: bool,
}

#[component]
pub(crate) fn ResultSheet(props: &Props) -> Html {
    let page = &props.page;

    let attempt = &props.attempt;
    let Some(exam) = props.library.catalogue().and_then(|it| it.exam(&attempt.exam)) else {
        return Html::default();
    };
    let exam = &exam.drawn(attempt.seed);
    let attempt = &Attempt::clone(attempt).with_tasks_of(exam);
    let score = attempt.score();
    let removed = attempt.tasks.iter().skip(exam.tasks.len());
    let removed_points: u32 = removed.map(|task| u32::from(task.points())).sum();
    let is_passed = score >= exam.pass_percent.into();
    let row = |(at, (task, result)): (usize, (&Task, &TaskAttempt))| {
        let variant = attempt.variant(exam, at);
        html! {
            <TaskResult
                key={at}
                page={page.clone()}
                {at}
                {variant}
                task={task.clone()}
                result={result.clone()}
                allows_help={props.allows_help}
            />
        }
    };
    let title =
        exam.text(&language::current_code()).map(|text| text.title.clone()).unwrap_or_default();
    let another = page.callback(LearnerEvent::BeginExam(exam.id.clone()));
    let has_clusters = props.is_past && exam_store::is_current(&Stores::of_browser(), attempt);
    let used = format_minutes(attempt.elapsed_s(now_ms()).into());
    html! {
        <Modal on_close={page.callback(PageEvent::Open(Dialog::None))} open={props.open} {title}>
            <div
                class="exam-score"
                data-testid="exam-result"
                data-score={score.to_string()}
                data-passed={is_passed.to_string()}
            >
                <b>{ fill("{0}%", &[&score]) }</b>
                <div>
                    <p class="verdict">{ say(if is_passed { "Passed" } else { "Not passed" }) }</p>
                    <p>
                        { fill(
                            "Pass mark {0}% \u{b7} time used {1} \u{b7} seed {2}",
                            &[&exam.pass_percent, &used, &attempt.seed],
                        ) }
                    </p>
                </div>
            </div>
            <ol class="exam-results">
                { for exam.tasks.iter().zip(&attempt.tasks).enumerate().map(row) }
            </ol>
            <p class="hint" hidden={removed_points == 0}>
                { fill("The score includes {0} points for tasks that an update has removed.", &[&removed_points]) }
            </p>
            <div class="exam-result-actions">
                { button("exam-new", say("Repeat with new details")).key("new").class("primary")
                    .on_click(another) }
                {
                    for (!props.is_assigned).then(|| {
                        button("exam-retake", say("Retake the same exam"))
                            .on_click(page.callback(LearnerEvent::Retake(exam.id.clone(), attempt.seed)))
                    })
                }
                { for has_clusters.then(|| {
                    let link = Link::exam(exam.id.clone(), attempt.seed);
                    button("exam-review", say("Open your clusters")).on_click(page.callback(link))
                }) }
                { button("exam-print", say("Print")).key("exam-print").on_click(|_| print_page()) }
            </div>
        </Modal>
    }
}

#[derive(Properties, PartialEq)]
struct TaskProps {
    page: ActivityHandle,
    at: usize,
    variant: usize,
    task: Task,
    result: TaskAttempt,
    allows_help: bool,
}

#[component]
fn TaskResult(props: &TaskProps) -> Html {
    let TaskProps { at, variant, task, result, .. } = props;
    let lesson = use_state(|| None::<Result<Lesson, String>>);
    let watched = (task.scenario.clone(), *variant, language::current_code());
    use_watch(watched, lesson.setter(), move |(scenario, variant, _), lesson| {
        let file = File::of_variant(String::new(), scenario, *variant, &language::current_code());
        fetch_file(&file.name.clone(), move |bytes| {
            lesson.set(Some(file.decode(bytes).map(|it| it.0)))
        })
    });
    let text = task.scenario.text(&language::current_code()).cloned().unwrap_or_default();
    let points = result.points();
    let class = match points {
        _ if result.is_solved() => "chip good",
        0 => "chip bad",
        _ => "chip warn",
    };
    let details = match &*lesson {
        Some(Ok(lesson)) => render_explanation(props, lesson),
        Some(Err(error)) => html! { <p class="callout bad">{ error }</p> },
        None => html! { <p class="hint">{ say("Loading\u{2026}") }</p> },
    };
    html! {
        <li data-testid={format!("exam-result-{}", at + 1)} data-points={points.to_string()}>
            <details open={!result.is_solved()}>
                <summary>
                    <b lang={text.language}>{ format!("{}. {}", at + 1, text.title) }</b>
                    <span {class}>
                        { fill("{0} of {1} points", &[&points, &result.maximum()]) }
                    </span>
                </summary>
                { details }
            </details>
        </li>
    }
}

fn render_explanation(props: &TaskProps, lesson: &Lesson) -> Html {
    let TaskProps { page, result, .. } = props;
    let lang = &AttrValue::from(lesson.language.clone());
    let Some(step) = lesson.steps.first() else { return Html::default() };
    let check = |(at, words): (usize, &Vec<lesson_data::Inline>)| {
        let check = result.checks.get(at).cloned().unwrap_or_default();
        let goal = GoalView { met: check.is_met, reason: check.reason, ..GoalView::default() };
        goals::render_goal(at, &goal, Some(render_inlines(lang, words)), lang, Html::default())
    };
    html! {
        <div class="exam-explanation">
            <p class="hint" hidden={result.session.is_some()}>
                { say("You did not start this task.") }
            </p>
            <p class="hint" hidden={result.kept_points.is_none()}>
                { say("This task changed during your exam. You kept the points that you had earned before.") }
            </p>
            <ul class="goals">{ for step.goals.iter().enumerate().map(check) }</ul>
            if props.allows_help {
                { render_blocks(page, lang, &step.after) }
                <div class="model-solution">
                    <h3>{ say("Model solution") }</h3>
                    <pre translate="no">{ step.solution.join("\n") }</pre>
                </div>
                { for props.task.drill.iter().filter(|_| !result.is_solved()).map(|id| {
                    let request = LearnerEvent::BeginDrill(id.clone());
                    button("exam-practise", say("Practise this")).on_click(page.callback(request))
                }) }
            }
        </div>
    }
}
