//! The lesson pane: the position in the lesson, the current step and its buttons. While the library
//! is open, the pane shows it instead and covers the other panes.

mod actions;
pub(crate) mod end;
pub(crate) mod guidance;
pub(crate) mod handout;
pub(crate) mod prose;
pub(crate) mod question;
mod recap;
pub(crate) mod step_bar;

use super::sequence::Onward;
use super::update::LessonEvent;
use super::{LearningState, Phase, Run, incident};
use crate::activity::guide::answer::AnswerField;
use crate::activity::guide::setup::{SetupProgress, render_progress_bar};
use crate::activity::handle::{ActivityHandle, PageRequest};
use crate::activity::learner::progress::StepOutcome;
use crate::activity::workbench::layout::Pane;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::browser::language::{fill, say};
use crate::session::branches::Branches;
use crate::session::diagram::Walkthrough;
use crate::session::handle::Request;
use crate::widgets::reveal::use_reveal;
use crate::widgets::text::render_command_line;
use crate::widgets::{ByIdentity, goals};
use actions::{render_step_actions, render_steps, render_why_button};
use draw::library::Category;
use frame::{Action, GoalView, Lesson, LessonCard, LessonStep};
use guidance::render_conditions;
use prose::{render_blocks, render_command, render_inlines};
use question::QuestionView;
use recap::{recalled_lesson, render_recap};
use std::rc::Rc;
use yew::prelude::*;

/// After this many commands without success, the pane points out Reset step and Skip.
const ATTEMPTS_UNTIL_ADVICE: usize = 4;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) page: ActivityHandle,
    pub(crate) learning: Rc<LearningState>,
    /// The library, while it takes the pane's place.
    pub(crate) library: Option<Html>,
    /// A drill has the guide's place.
    pub(crate) is_covered: bool,
    /// The id of the lesson or task that owns the shown session.
    pub(crate) owner: String,
    /// The lesson to offer at the end, once the library has loaded.
    pub(crate) following: Option<LessonCard>,
    /// The button that starts today's review, for a learner who returns.
    pub(crate) review: Option<Html>,
    pub(crate) setup: Option<SetupProgress>,
    /// The session's inputs and its encoded overview, once an incident's debrief needs them.
    pub(crate) history: Option<(ByIdentity<Branches>, ByIdentity<Vec<u8>>)>,
    pub(crate) shows_exam_result: bool,
    /// A command cannot finish because time is paused.
    pub(crate) is_blocked: bool,
    pub(crate) is_presenting: bool,
    pub(crate) has_left_script: bool,
    pub(crate) is_small: bool,
    pub(crate) pane: Pane,
    pub(crate) onward: Onward,
    pub(crate) walkthrough: Option<Walkthrough>,
}

#[component]
pub(crate) fn LessonPane(props: &Props) -> Html {
    let Props { page, learning, library, .. } = props;
    let run = learning.run_to_read().unwrap_or_else(|| learning.run_to_render());
    let lesson = learning.lesson.as_ref().filter(|_| !learning.is_loading());
    // The last page needs the paths, to choose the next lesson, and the recap needs the drills.
    let needs_library = lesson.is_some_and(|lesson| {
        run.step_index + 1 >= lesson.steps.len() || recalled_lesson(props, &run).is_some()
    });
    use_effect_with(needs_library, {
        let page = page.clone();
        move |needs_library| {
            if *needs_library {
                page.send(PageRequest::LoadLibrary);
            }
        }
    });
    let watched = props.walkthrough.as_ref().map_or(0, |it| it.at + 1);
    let trigger = [run.hints, run.attempts.len() + watched, props.pane as usize];
    let scroller = use_reveal(newest_part_selector(props, &run), trigger);
    let is_hidden = library.is_none() && (!learning.open || props.is_covered);
    let body = match lesson {
        _ if library.is_some() => library.clone().unwrap_or_default(),
        _ if is_hidden => html! { <div key="closed" /> },
        Some(lesson) => match learning.category() {
            Category::Incidents => incident::render_incident(props, lesson, &run, &scroller),
            Category::Exams => {
                crate::activity::lesson::exam::view::render_exam(props, lesson, &run)
            }
            _ => render_lesson(props, lesson, &run, &scroller),
        },
        None => {
            html! {
                <div key="loading" class="lesson-head">{ render_progress_bar(props.setup) }</div>
            }
        }
    };
    let (class, label) = if library.is_some() {
        ("library-pane", say("Library"))
    } else {
        ("pane lesson", say("Lesson"))
    };
    html! {
        <section {class} aria-label={label} hidden={is_hidden} data-testid="lesson">
            { body }
        </section>
    }
}

/// The selector of the part that the learner should read now, if it is not the step's beginning.
fn newest_part_selector(props: &Props, run: &Run) -> Option<&'static str> {
    match run.phase {
        _ if !run.is_hint_new && !props.learning.visible_conditions(run).is_empty() => {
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
            (props.learning.is_quiz_answered() && !props.is_presenting).then_some(".finish")
        }
        Phase::Passed if props.is_presenting || props.learning.reading.is_some() => None,
        Phase::Passed if props.onward == Onward::Advance => Some(".player-steps [aria-current]"),
        Phase::Passed if props.onward.withholds_verdict() => None,
        Phase::Passed if run.is_explained && props.learning.pending_experiment(run).is_some() => {
            Some(".unmarked")
        }
        Phase::Passed if run.is_explained && run.predicted.is_some() => {
            Some(".bet > .prose, .after")
        }
        Phase::Passed if run.is_explained => Some(".bet:not([hidden]) .why, .after"),
        Phase::Open if props.is_blocked => Some(".callout.warn"),
        Phase::Open if run.is_hint_new => Some(".hints > :last-child"),
        _ if props.is_presenting => None,
        _ if run.attempts.is_empty() && run.predicted.is_none() => None,
        _ if !pins_goals(props, run) => Some(".goal-box"),
        _ if props.is_small && props.pane != Pane::Lesson => Some(".task .prose > :last-child"),
        _ => Some(".bet .chosen"),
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
            let text = fill("Continue: {0}", &[&place]).into();
            let back = props.page.render_button(
                text,
                "primary wide",
                "lesson-return",
                LessonEvent::Continue,
            );
            (render_step(props, lesson, step, run), back)
        }
        Some(step) => {
            (render_step(props, lesson, step, run), render_step_actions(props, lesson, step, run))
        }
        None => {
            let is_unready = matches!(run.phase, Phase::Preparing | Phase::Failed(_));
            let reset = is_unready.then(|| render_reset_button(&props.page, say("Reset step")));
            let actions = [crate::activity::lesson::view::end::render_actions(props, lesson)]
                .into_iter()
                .chain(reset);
            (crate::activity::lesson::view::end::render_content(props, lesson), actions.collect())
        }
    };
    let pinned = step.filter(|_| pins_goals(props, run));
    let aim = props.onward == Onward::Reveal && !run.is_aiming;
    html! {
        <div
            key="lesson"
            class="lesson-body"
            data-lesson={lesson.id.clone()}
            data-step={id.to_string()}
            data-passed={(run.phase == Phase::Passed).to_string()}
            onmousemove={aim.then(|| props.page.callback(LessonEvent::Aim))}
        >
            { render_header(props, lesson, run) }
            { render_status(props, run) }
            <div class="lesson-page">
                <div
                    class={classes!("lesson-step", (props.onward == Onward::Advance).then_some("watching"))}
                    key={format!("{}/{id}", lesson.id)}
                    ref={scroller}
                    tabindex="0"
                >
                    { render_recap(props, lesson, run) }
                    { content }
                </div>
            </div>
            { for pinned.map(|step| {
                let lang = AttrValue::from(lesson.language.clone());
                render_goals(props, &lang, step, run, hides_goals(step, run))
            }) }
            <div
                class="lesson-actions"
                data-end={(step.is_none() || props.learning.reading.is_some()).to_string()}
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
            { render_progress_bar(props.setup) }
            <p class="callout on-copy" role="status" hidden={props.learning.demo_run.is_none()}>
                <span>{ say("The lesson goes on in a copy, without your changes.") }</span>
                { props.page.render_button(
                    say("Back to my cluster"),
                    "",
                    "lesson-back",
                    LessonEvent::EndSolution,
                ) }
            </p>
            <p
                class="callout"
                role="status"
                hidden={!props.has_left_script || props.learning.assigned_item().is_some()}
                data-testid="lesson-off-script"
            >
                <span>{ say("You have left the script.") }</span>
                { props.page.render_button(
                    say("Return to it"),
                    "",
                    "lesson-script",
                    LessonEvent::ReturnToScript,
                ) }
            </p>
            <p class="callout" role="status" hidden={!props.learning.has_returned || props.is_presenting}>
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

/// The button that leaves the lesson for the library.
pub(crate) fn render_back_button(page: &ActivityHandle, lang: &str, name: &str) -> Html {
    html! {
        <button
            class="borderless back"
            title={say("Leave the lesson and show the library")}
            data-testid="lesson-leave"
            onclick={page.callback(PageRequest::LeaveLesson)}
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
        let (class, label) = match props.learning.step_outcome(&step.id) {
            Some(StepOutcome::Unaided) => ("alone", fill("{0}, done", &[&name])),
            Some(StepOutcome::Helped) => ("helped", fill("{0}, done with help", &[&name])),
            Some(StepOutcome::Skipped) => ("helped", fill("{0}, skipped", &[&name])),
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
                if at <= reached && at != run.step_index {
                    <button
                        aria-label={label}
                        data-testid="lesson-mark"
                        onclick={page.callback(LessonEvent::Read(at))}
                    />
                } else {
                    <span class="unseen">{ label }</span>
                }
            </li>
        }
    };
    html! {
        <div class="lesson-head">
            <div class="breadcrumb">
                { render_back_button(page, &lesson.language, &lesson.title) }
                <span class="place" data-testid="lesson-place">
                    { format_step_position(lesson, run.step_index) }
                </span>
                <details class="menu more">
                    <summary class="borderless" title={say("More")} aria-label={say("More")} />
                    <div class="menu-items">
                        { page.render_button(
                            say("Restart lesson"),
                            "",
                            "lesson-reset",
                            LessonEvent::ResetLesson,
                        ) }
                        if props.learning.allows_help() {
                            <button data-testid="lesson-print" onclick={|_| print_page()}>
                                { say("Print handout") }
                            </button>
                        }
                        <button
                            hidden={props.learning.assigned_item().is_some()}
                            title={say("Plays the lesson from its start, and prints one page for each step")}
                            data-testid="lesson-slides"
                            onclick={page.callback(PageEvent::Open(Dialog::Slides))}
                        >
                            { say("Print slides") }
                        </button>
                    </div>
                </details>
            </div>
            <ol class="marks" aria-label={say("Steps")}>
                { for lesson.steps.iter().enumerate().map(mark) }
            </ol>
        </div>
    }
}

/// The goals stay in sight above the buttons, unless their answer fields would take too much room.
fn pins_goals(props: &Props, run: &Run) -> bool {
    props.learning.guidance(run).is_none_or(|guidance| guidance.answers.is_empty())
}

/// Before the bet, the goals would give the answer away.
fn hides_goals(step: &LessonStep, run: &Run) -> bool {
    let is_open = run.phase == Phase::Open && !run.is_skipped;
    step.prediction.is_some() && is_open && run.predicted.is_none() && run.attempts.is_empty()
}

fn render_step(props: &Props, lesson: &Lesson, step: &LessonStep, run: &Run) -> Html {
    let page = &props.page;
    let lang = &AttrValue::from(lesson.language.clone());
    let is_passed = run.phase == Phase::Passed;
    let is_open = run.phase == Phase::Open && !run.is_skipped;
    let asks_prediction = step.prediction.is_some() && (is_open || is_passed);
    let hides_goals = hides_goals(step, run);
    let is_revealed = props.learning.is_marked(run, props.is_presenting);
    let prediction = step.prediction.as_ref().map(|question| {
        let chooser = page.clone();
        let question_view = QuestionView {
            question,
            title: say("Predict"),
            order: crate::activity::lesson::timed::option_order(question, lesson, &step.id, 0),
            chosen: run.predicted,
            is_revealed,
            is_withheld: props.onward.withholds_verdict(),
            is_locked: !run.can_bet(),
            verdict: render_verdict(run, question.correct_option),
            choose: Callback::from(move |option| chooser.send(LessonEvent::Bet(option))),
            testid: "predict",
        };
        question_view.render(page, lang)
    });
    let awaits_experiment = is_open && run.predicted.is_some() && run.attempts.is_empty();
    let allows_help = props.learning.allows_help();
    let notes = if allows_help { &step.notes[..] } else { &[] };
    let is_stuck = is_open
        && props.learning.visible_conditions(run).is_empty()
        && allows_help
        && !run.is_playing()
        && run.attempts.len() >= step.solution.len() + ATTEMPTS_UNTIL_ADVICE;
    html! {
        <>
            <h2 tabindex="-1" {lang} data-testid="lesson-title">{ &step.title }</h2>
            { crate::browser::language::render_fallback_note(lang) }
            <div class="task" data-testid="lesson-text">
                { render_blocks(page, lang, &step.text) }
            </div>
            <div
                class="predict bet"
                hidden={!asks_prediction}
                data-testid="prediction"
                data-revealed={is_revealed.to_string()}
            >
                { prediction }
            </div>
            { render_pending_experiment(props, run) }
            <p class="hint" hidden={!awaits_experiment}>
                { say("Now do the task. Your cluster will show whether you are right.") }
            </p>
            <p class="hint" hidden={!hides_goals}>
                { say(if props.is_small {
                    "Pick an answer to see the goal."
                } else {
                    "Pick an answer to see the goal, or just start typing."
                }) }
            </p>
            if !pins_goals(props, run) {
                { render_goals(props, lang, step, run, hides_goals) }
            }
            { render_conditions(page, lang, &props.learning.visible_conditions(run)) }
            { render_steps(props) }
            <p class="hint" role="status" hidden={!run.is_skipped}>
                { say("Running the solution\u{2026}") }
            </p>
            <p
                class="callout"
                role="status"
                hidden={!(is_open && run.is_holding)}
                data-testid="lesson-hold"
            >
                <span>
                    {
                        say("Take your time: the cluster is paused. You can kill, start and \
                            partition members now. It runs again when you send it a request.")
                    }
                </span>
                <button onclick={page.callback(Request::Act(Action::Play))}>{ say("Play") }</button>
            </p>
            <p
                class="callout warn"
                role="status"
                hidden={!(is_open && props.is_blocked && !run.is_holding)}
            >
                <span>{ say("Time is paused, so your command cannot finish.") }</span>
                <button onclick={page.callback(Request::Act(Action::Play))}>
                    { say("Resume") }
                </button>
            </p>
            <p class="hint" hidden={!is_stuck}>
                {
                    say("Stuck, or already past this step? Reset step restores the cluster to the \
                        start of the step, and Skip moves on.")
                }
            </p>
            { render_hints(page, lang, step, run) }
            { render_explanation(props, lang, step, run) }
            <details class="notes" hidden={notes.is_empty()}>
                <summary>{ say("Notes for the teacher") }</summary>
                { render_blocks(page, lang, notes) }
            </details>
        </>
    }
}

/// What is missing if the step was passed without the prediction's experiment.
fn render_pending_experiment(props: &Props, run: &Run) -> Html {
    let is_due = run.is_explained && props.walkthrough.is_none();
    let pending = props.learning.pending_experiment(run).filter(|_| is_due);
    let offer = pending.map(|experiment| &experiment.offer).filter(|offer| !offer.is_empty());
    // Some experiments cannot be repeated once the step is passed, but the solution performs them.
    let is_own = props.learning.demo_run.is_none() && props.learning.assigned_item().is_none();
    let offers_copy = pending.is_some() && offer.is_none() && is_own;
    let text = say(match offer {
        Some(_) => "Your commands have not answered the question yet. This one is its experiment:",
        None => "The cluster has not shown the answer to the question yet.",
    });
    html! {
        <div
            class="unmarked"
            role="status"
            hidden={pending.is_none()}
            data-testid="predict-pending"
        >
            <p>{ text }</p>
            { for offer.map(|lines| render_command(&props.page, 0, lines)) }
            if offers_copy {
                { props.page.render_button(
                    say("Show me on a copy of the cluster"),
                    "",
                    "predict-show",
                    LessonEvent::ShowSolution,
                ) }
            }
        </div>
    }
}

/// How the bet turned out, and what its experiment printed.
fn render_verdict(run: &Run, correct_option: u8) -> Html {
    let (class, text) = match run.predicted {
        Some(bet) if bet == correct_option => ("right", say("You were right.")),
        Some(_) => ("wrong", say("Not this time. The tick marks what happened.")),
        None => ("", AttrValue::default()),
    };
    let evidence = run.evidence.as_deref().unwrap_or_default();
    let dotted = crate::terminal::console::binary::replace_with_dots(evidence);
    let lines = dotted.split_inclusive('\n').map(|line| {
        let text = line.trim_end_matches('\n');
        html! { <>{ render_command_line(text) }{ &line[text.len()..] }</> }
    });
    // A table scrolls, because wrapping would tear its rows apart.
    let tabindex = evidence
        .lines()
        .any(|line| line.starts_with(['|', '│']) || line.trim().contains("   "))
        .then_some("0");
    html! {
        <div class="bet-verdict" data-testid="predict-verdict">
            <b {class} hidden={text.is_empty()}>{ text }</b>
            <pre class="evidence" translate="no" {tabindex} hidden={evidence.is_empty()}>
                { for lines }
            </pre>
            <p class="hint" hidden={evidence.is_empty() || evidence.contains('\n')}>
                { say("It printed nothing.") }
            </p>
        </div>
    }
}

/// The goals with their answer fields.
pub(crate) fn render_goals(
    props: &Props,
    lang: &AttrValue,
    step: &LessonStep,
    run: &Run,
    is_hidden: bool,
) -> Html {
    let answers = props.learning.guidance(run).map_or(&[][..], |guidance| &guidance.answers);
    let hides_reasons = !props.learning.shows_reasons(step, run);
    let disabled = run.phase != Phase::Open || run.is_playing();
    let goal = |(at, goal): (usize, &GoalView)| {
        let text = step.goals.get(at).map(|words| render_inlines(lang, words));
        let reason = if hides_reasons { String::new() } else { goal.reason.clone() };
        let goal = GoalView { reason, ..goal.clone() };
        let names = answers.iter().filter(|(goal, _)| *goal == at).map(|(_, name)| name);
        let shows_name = names.clone().count() > 1;
        let fields = names.map(|name| {
            html! {
                <AnswerField
                    page={props.page.clone()}
                    name={name.clone()}
                    {shows_name}
                    {disabled}
                />
            }
        });
        goals::render_goal(at, &goal, text, lang, fields.collect())
    };
    let lines = run.goals.iter().enumerate().map(goal).collect();
    goals::render_list("lesson-goals", is_hidden || run.goals.is_empty(), lines)
}

/// The hints that the learner has asked for.
pub(crate) fn render_hints(
    page: &ActivityHandle,
    lang: &AttrValue,
    step: &LessonStep,
    run: &Run,
) -> Html {
    let hint = |(at, hint): (usize, &Vec<frame::Block>)| {
        html! {
            <div key={at}>
                <h3>{ fill("Hint {0}", &[&(at + 1)]) }</h3>
                { render_blocks(page, lang, hint) }
            </div>
        }
    };
    html! {
        <div class="hints" hidden={run.hints == 0 || run.is_explained}>
            { for step.hints.iter().take(run.hints).enumerate().map(hint) }
        </div>
    }
}

fn render_explanation(props: &Props, lang: &AttrValue, step: &LessonStep, run: &Run) -> Html {
    let is_passed = run.phase == Phase::Passed;
    let keeps_answer = props.onward == Onward::Experiment
        || (props.is_presenting && step.prediction.is_some() && !run.is_replayed);
    // Screen readers and programs do not watch the replay, so they get the text at once.
    let is_shown = run.is_explained && !keeps_answer && !props.onward.withholds_verdict();
    // A presentation hides the heading, which would leave an empty box.
    let is_empty =
        props.is_presenting && step.after.is_empty() && props.learning.question(run).is_none();
    let class = if is_shown && !is_empty { "after" } else { "unseen" };
    // The explanation may refer to the model solution, so show it to a learner who took another way.
    let unquoted = |line: &String| line.replace(['"', '\''], "");
    let was_entered =
        |line: &String| run.attempts.iter().any(|it| unquoted(it).contains(&unquoted(line)));
    let solution = crate::activity::lesson::timed::shown_solution(step);
    let differs = is_passed && !run.attempts.is_empty() && !solution.iter().all(was_entered);
    html! {
        <div {class} hidden={!is_passed} data-testid="lesson-after">
            <h3>{ say("\u{2713} Step complete") }</h3>
            { render_blocks(&props.page, lang, &step.after) }
            if is_shown && props.learning.reading.is_none() && props.walkthrough.is_none() {
                { render_why_button(props, run) }
            }
            <details class="model-solution" hidden={!differs || !is_shown}>
                <summary>{ say("Model solution") }</summary>
                <pre translate="no">
                    {
                        for crate::activity::lesson::comparison::by_hand(&solution)
                            .iter()
                            .filter(|_| differs)
                            .map(|line| html! { <div>{ render_command_line(line) }</div> })
                    }
                </pre>
            </details>
        </div>
    }
}

/// Never disabled, because it is the way out of every state.
pub(crate) fn render_reset_button(page: &ActivityHandle, label: AttrValue) -> Html {
    html! {
        <button
            key="lesson-reset-step"
            title={say("Start this step again on a fresh cluster")}
            data-testid="lesson-reset-step"
            onclick={page.callback(LessonEvent::ResetStep)}
        >
            { label }
        </button>
    }
}

pub(crate) fn print_page() {
    if let Some(window) = web_sys::window() {
        // The browser reports printing problems itself.
        let _ = window.print();
    }
}
