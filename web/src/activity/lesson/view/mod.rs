//! The lesson pane: the position in the lesson, the current step and its buttons.

mod actions;
pub(crate) mod end;
pub(crate) mod guidance;
pub(crate) mod handout;
mod menu;
pub(crate) mod prose;
pub(crate) mod question;
mod recap;
pub(crate) mod step;
pub(crate) mod step_bar;

use super::screen::{Lead, StepPhase};
use super::sequence::Onward;
use super::update::LessonEvent;
use super::{LessonState, Phase, Run, case, incident};
use crate::activity::guide::setup::{SetupProgress, render_progress_bar};
use crate::activity::handle::{ActivityHandle, PageRequest};
use crate::activity::learner::Learner;
use crate::activity::learner::progress::StepOutcome;
use crate::activity::lesson::exam::view::render_exam;
use crate::activity::lesson::view::end::{render_actions, render_content};
use crate::activity::workbench::layout::Pane;
use crate::activity::workbench::library::{self, Library};
use crate::browser::language::{fill, say};
use crate::browser::site::Embed;
use crate::session::branches::Branches;
use crate::session::diagram::Walkthrough;
use crate::widgets::button::button;
use crate::widgets::on_demand::use_on_demand;
use crate::widgets::reveal::use_reveal;
use crate::widgets::{ByIdentity, render_if, use_watch};
use actions::render_step_actions;
use gloo::utils::window;
use lesson_data::library::Category;
use lesson_data::{Lesson, LessonCard, LessonStep};
use recap::{recalled_lesson, render_recap};
use std::rc::Rc;
use step::render_step;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) page: ActivityHandle,
    pub(crate) learning: Rc<LessonState>,
    pub(crate) learner: Rc<Learner>,
    pub(crate) library: Rc<Library>,
    /// A section covers the panes.
    pub(crate) is_covered: bool,
    /// The lesson to offer at the end, once the library has loaded.
    pub(crate) following: Option<LessonCard>,
    /// The chapter that this lesson has completed, and whether the review has drills on it.
    pub(crate) finished_chapter: Option<end::FinishedChapter>,
    /// The button that starts today's review, for a learner who returns.
    pub(crate) review: Option<Html>,
    pub(crate) setup: Option<SetupProgress>,
    /// The session's inputs and its encoded overview, once an incident's debrief needs them.
    pub(crate) history: Option<(ByIdentity<Branches>, ByIdentity<Vec<u8>>)>,
    pub(crate) shows_exam_result: bool,
    /// A command cannot finish because time is paused.
    pub(crate) is_blocked: bool,
    /// The names of the slide's parts, if the pane is on one.
    pub(crate) slide: Option<String>,
    pub(crate) has_left_script: bool,
    pub(crate) is_small: bool,
    pub(crate) pane: Pane,
    pub(crate) onward: Onward,
    pub(crate) lead: Option<Lead>,
    pub(crate) walkthrough: Option<Walkthrough>,
    /// The sentences of the last replay, and the step that the diagram shows.
    pub(crate) replay: Option<(Vec<draw::Step<()>>, Option<usize>)>,
}

impl Props {
    /// On a small screen, it is a card beside the stage or the terminal.
    pub(crate) fn is_compact(&self) -> bool {
        self.is_small && self.pane != Pane::Lesson
    }
}

#[component]
pub(crate) fn LessonPane(props: &Props) -> Html {
    let Props { page, learning, .. } = props;
    let run = learning.run_to_read(&props.learner).unwrap_or_else(|| learning.run_to_render());
    let lesson = learning.lesson.as_ref();
    // The last page needs the paths, to choose the next lesson, and the recap needs the drills.
    let needs_library = lesson.is_some_and(|lesson| {
        run.step_index + 1 >= lesson.steps.len() || recalled_lesson(props, &run).is_some()
    });
    use_watch(needs_library, page.clone(), move |needs_library, page| {
        if *needs_library {
            page.send(PageRequest::Load(library::CONTENTS));
        }
    });
    let watched = props.walkthrough.as_ref().map_or(0, |it| it.at + 1);
    let phase = StepPhase::of(&run, props.onward) as usize + 4 * usize::from(run.is_unfolded);
    let trigger = [run.hints, run.attempts.len() + watched, props.pane as usize + 3 * phase];
    let scroller = use_reveal(newest_part_selector(props, &run), trigger);
    let case_code = use_on_demand(learning.search.is_some(), case::load_code());
    let is_hidden = props.is_covered;
    let body = match lesson {
        _ if is_hidden => html! { <div key="closed" /> },
        Some(lesson) => match learning.category() {
            Category::Incidents => {
                incident::render_incident(props, lesson, &run, &scroller, case_code)
            }
            Category::Exams => render_exam(props, lesson, &run),
            _ => render_lesson(props, lesson, &run, &scroller),
        },
        None => html! {
            <div key="loading" class="lesson-head">{ render_progress_bar(props.setup) }</div>
        },
    };
    let class = classes!("pane", "lesson", props.is_compact().then_some("compact"),);
    html! {
        <section
            {class}
            aria-label={say("Lesson")}
            hidden={is_hidden}
            data-slide={props.slide.clone()}
            data-testid="lesson"
        >
            { body }
        </section>
    }
}

/// The selector of the part that the learner should read now, if it is not the step's beginning.
fn newest_part_selector(props: &Props, run: &Run) -> Option<&'static str> {
    match run.phase {
        _ if !run.is_hint_new
            && props.learning.shown_condition(run).is_some_and(|it| !it.is_from_earlier) =>
        {
            Some(".conditions")
        }
        _ if props.learning.category() != Category::Lessons => {
            run.is_hint_new.then_some(".hints > :last-child")
        }
        _ if props
            .learning
            .lesson
            .as_ref()
            .is_some_and(|lesson| run.step_index >= lesson.steps.len()) =>
        {
            props.learning.is_quiz_answered().then_some(".finish")
        }
        _ if props.learning.reading.is_some() => None,
        Phase::Passed if props.onward == Onward::Advance => Some(".player-steps [aria-current]"),
        Phase::Open if props.is_blocked => Some(".callout.warn"),
        Phase::Open if run.is_hint_new => Some(".hints"),
        Phase::Open if !run.is_unfolded && !run.attempts.is_empty() => Some(".task,.goal-box"),
        _ => Some("h2"),
    }
}

/// `Step 2 of 5`, or the name of the last page.
pub(crate) fn format_step_position(lesson: &Lesson, at: usize) -> String {
    if at < lesson.steps.len() {
        fill("Step {0} of {1}", &[&(at + 1), &lesson.steps.len()])
    } else if lesson.quiz.is_empty() {
        fill("Summary", &[])
    } else {
        fill("Quiz", &[])
    }
}

fn render_lesson(props: &Props, lesson: &Lesson, run: &Run, scroller: &NodeRef) -> Html {
    let step = lesson.steps.get(run.step_index);
    let id = step.map_or("end", |step| step.id.as_str());
    let (content, actions) = match step {
        Some(step) if props.learning.reading.is_some() => {
            let place = format_step_position(lesson, props.learning.run.step_index);
            let text = fill("Continue: {0}", &[&place]);
            let back = button("lesson-return", text)
                .class("primary wide")
                .on_click(props.page.callback(LessonEvent::Continue));
            (render_step(props, lesson, step, run), back)
        }
        Some(step) => {
            (render_step(props, lesson, step, run), render_step_actions(props, lesson, step, run))
        }
        None => {
            let is_unready = matches!(run.phase, Phase::Preparing | Phase::Failed(_));
            let reset = is_unready.then(|| render_reset_button(&props.page, say("Reset step")));
            let actions = [render_actions(props)].into_iter().chain(reset);
            (render_content(props, lesson), actions.collect())
        }
    };
    let phase = StepPhase::of(run, props.onward);
    let is_end = step.is_none() || props.learning.reading.is_some();
    // The terminal's own bar has the buttons then.
    let is_above_terminal = props.is_small && props.pane == Pane::Console;
    html! {
        <div
            key="lesson"
            class="lesson-body"
            data-lesson={lesson.id.clone()}
            data-step={id.to_string()}
            data-passed={(run.phase == Phase::Passed).to_string()}
            data-phase={step.map(|_| phase.as_str())}
        >
            { render_if(!props.is_compact(), || render_header(props, lesson, run)) }
            { render_status(props, run) }
            <div class="lesson-page">
                <div
                    class={classes!("lesson-step", props.walkthrough.is_some().then_some("watching"))}
                    key={format!("{}/{id}", lesson.id)}
                    ref={scroller}
                    tabindex="0"
                >
                    { render_if(!props.is_compact(), || render_recap(props, lesson, run)) }
                    { content }
                </div>
            </div>
            <div
                class="lesson-actions"
                hidden={!is_end && is_above_terminal}
                data-end={is_end.to_string()}
            >
                { actions }
            </div>
        </div>
    }
}

/// The set-up's progress, and notices about the session.
pub(crate) fn render_status(props: &Props, run: &Run) -> Html {
    let error = if let Phase::Failed(text) = &run.phase { Some(text.clone()) } else { None };
    html! {
        <div class="lesson-status">
            { render_progress_bar(props.setup.filter(|_| !props.is_compact())) }
            <p
                class="callout on-copy"
                role="status"
                hidden={props.learning.demo_run.is_none() || props.is_compact()}
                data-on-copy={props.learning.demo_run.is_some().to_string()}
            >
                <span>{ say("Show me ran on a copy of your cluster.") }</span>
                { button("lesson-back", say("Back to my cluster"))
                    .on_click(props.page.callback(LessonEvent::EndSolution)) }
            </p>
            <p
                class="callout"
                role="status"
                hidden={!props.has_left_script || props.learning.assigned_item().is_some()}
                data-testid="lesson-off-script"
            >
                <span>{ say("You have left the script.") }</span>
                { button("lesson-script", say("Return to it"))
                    .on_click(props.page.callback(LessonEvent::ReturnToScript)) }
            </p>
            <p class="callout" role="status" hidden={!props.learning.has_returned}>
                { say("This step needs the cluster as it was recorded, so your own commands were undone.") }
            </p>
            <p class="callout rereading" role="status" hidden={props.learning.reading.is_none()}>
                { say("You are reading an earlier step. The cluster stays as you left it.") }
            </p>
            <p class="callout bad" role="alert" hidden={error.is_none()}>
                { error.clone() }
                { " " }
                { say("Press Reset step to try again.") }
            </p>
        </div>
    }
}

/// The button that leaves the lesson for the section that lists it.
pub(crate) fn render_back_button(page: &ActivityHandle, lang: &str, name: &str) -> Html {
    html! {
        <button
            class="borderless back"
            title={say("Leave, and show the list")}
            hidden={Embed::is_activity()}
            data-testid="lesson-leave"
            onclick={page.callback(LessonEvent::Leave)}
        >
            <span class="lesson-name" lang={lang.to_string()}>{ name }</span>
        </button>
    }
}

/// The breadcrumb, the menu and one mark for each step.
fn render_header(props: &Props, lesson: &Lesson, run: &Run) -> Html {
    let page = &props.page;
    let reached = props.learning.run_to_render().step_index;
    let mark = |(at, step): (usize, &LessonStep)| {
        let name = fill("Step {0}: {1}", &[&(at + 1), &step.title]);
        let (class, label) = match props.learning.step_outcome(&step.id, &props.learner) {
            Some(StepOutcome::Unaided) => ("alone", fill("{0}, done", &[&name])),
            Some(StepOutcome::Helped) => ("helped", fill("{0}, done with help", &[&name])),
            Some(StepOutcome::Skipped) => ("skipped", fill("{0}, shown or skipped", &[&name])),
            None if at < reached => ("behind", name),
            None => ("", name),
        };
        let is_here =
            at == run.step_index && (!run.is_explained || at < reached || class.is_empty());
        let class = if is_here { "here" } else { class };
        html! {
            <li
                key={at}
                {class}
                aria-current={(at == run.step_index).then_some("step")}
                title={label.clone()}
            >
                <span class="unseen">{ label }</span>
            </li>
        }
    };
    html! {
        <div class="lesson-head">
            <div class="breadcrumb">
                { render_back_button(page, &lesson.language, &lesson.title) }
                <ol class="marks" aria-label={say("Steps")}>
                    { for lesson.steps.iter().enumerate().map(mark) }
                </ol>
                <span class="unseen" data-testid="lesson-place">
                    { format_step_position(lesson, run.step_index) }
                </span>
                { menu::render(props, lesson, run) }
            </div>
        </div>
    }
}

/// Never disabled, because it is the way out of every state.
pub(crate) fn render_reset_button(page: &ActivityHandle, label: AttrValue) -> Html {
    button("lesson-reset-step", label)
        .key("lesson-reset-step")
        .class("borderless")
        .title(say("Start this step again on a fresh cluster"))
        .on_click(page.callback(LessonEvent::ResetStep))
}

pub(crate) fn print_page() {
    // The browser reports printing problems itself.
    let _ = window().print();
}
