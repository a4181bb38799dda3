//! The drill panel: the task, its goals and its buttons. It takes the lesson pane's place.

use super::run::{leave_drill, start_drill, start_next_drill};
use super::update::DrillEvent;
use super::{DrillState, Phase};
use crate::activity::controller::handle::{
    ControllerHandle, click_callback, render_button, render_send_button, send_callback,
};
use crate::activity::controller::input_queue::SetupProgress;
use crate::activity::effects::today;
use crate::activity::library::open_library;
use crate::activity::setup_progress::render_progress_bar;
use crate::browser::dom::keep_focus;
use crate::browser::language::{fill, say, translate};
use crate::widgets::goals;
use crate::widgets::icons::{Icon, render_icon_button};
use crate::widgets::reveal::use_reveal;
use crate::widgets::text::render_sentence;
use draw::library::Category;
use draw::texts;
use frame::Drill;
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) controller: ControllerHandle,
    pub(crate) drill: Rc<DrillState>,
    pub(crate) setup: Option<SetupProgress>,
}

#[component]
pub(crate) fn DrillPanel(props: &Props) -> Html {
    let Props { controller, drill: drill_state, .. } = props;
    let is_running = matches!(drill_state.phase, Phase::Open | Phase::Passed);
    let running = drill_state.drill.as_ref().filter(|_| is_running);
    let newest = match (drill_state.shows_solution, drill_state.shows_hint) {
        _ if drill_state.phase == Phase::Passed => Some(".after"),
        (true, _) => Some(".model-solution"),
        (_, true) => Some(".hints"),
        _ => (drill_state.tries > 0).then_some(".goal-box"),
    };
    let scroller = use_reveal(newest, [0; 3]);
    let next =
        |text| render_button(controller, text, "primary wide", "drill-next", start_next_drill);
    let (content, actions) = match (running, &drill_state.phase) {
        _ if !drill_state.open => Default::default(),
        (Some(drill), Phase::Passed) => (
            render_task(props, drill),
            html! {
                <>
                    {
                        next(say(if drill_state.review.as_ref().is_some_and(Vec::is_empty) {
                            "Finish the review"
                        } else {
                            "Next drill"
                        }))
                    }
                    { render_reset_button(controller) }
                </>
            },
        ),
        (Some(drill), _) => (render_task(props, drill), render_task_actions(props)),
        (_, Phase::Failed(text)) => (
            html! { <p class="callout bad" role="alert">{ text }</p> },
            next(say("Try another drill")),
        ),
        (_, Phase::Idle) => (render_introduction(props), next(say("Start a drill"))),
        _ => (
            render_progress_bar(props.setup),
            drill_state.drill.iter().map(|_| render_reset_button(controller)).collect(),
        ),
    };
    html! {
        <section
            class="pane lesson drill"
            aria-label={say("Drill")}
            data-testid="drill"
            hidden={!drill_state.open}
        >
            <div
                class="lesson-body"
                data-drill={running.map(|drill| drill.id.clone())}
                data-passed={running.map(|_| (drill_state.phase == Phase::Passed).to_string())}
            >
                if drill_state.open {
                    { render_header(props) }
                    <div class="lesson-page">
                        <div class="lesson-step" ref={scroller} tabindex="0">{ content }</div>
                    </div>
                    <div class="lesson-actions" onmousedown={keep_focus}>{ actions }</div>
                }
            </div>
        </section>
    }
}

/// The link to all drills, the learner's score and the button that leaves.
fn render_header(props: &Props) -> Html {
    let Props { controller, drill: drill_state, .. } = props;
    let progress = &drill_state.results;
    let repeat = drill_state.to_repeat.len();
    let text = texts(match repeat {
        0 => "today {0} \u{b7} streak {1}",
        _ => "today {0} \u{b7} streak {1} \u{b7} to repeat {2}",
    });
    let leave = say(if drill_state.drill.is_some() { "Leave the drill" } else { "Close" });
    html! {
        <div class="lesson-head">
            <div class="breadcrumb">
                { render_button(
                    controller,
                    say("All drills"),
                    "quiet back",
                    "drill-all",
                    |controller| open_library(controller, Category::Drills, None),
                ) }
                <span
                    class="place"
                    title={say("Drills passed today, and passed in a row without help")}
                    data-testid="drill-counts"
                >
                    { fill(text, &[&progress.passed_count_on(today()), &progress.streak(), &repeat]) }
                </span>
                { render_icon_button(Icon::Close, leave, "drill-leave", click_callback(controller, leave_drill)) }
            </div>
        </div>
    }
}

/// The panel's content before the first drill.
fn render_introduction(props: &Props) -> Html {
    let drill_state = &props.drill;
    let api = |(api, name): (u8, &'static str)| {
        let onclick = send_callback(&props.controller, DrillEvent::ChooseApi(api));
        html! {
            <button key={name} aria-pressed={(drill_state.api == api).to_string()} {onclick}>
                { say(name) }
            </button>
        }
    };
    let repeat = |(id, title): &(String, String)| {
        let again = id.clone();
        let onclick = click_callback(&props.controller, move |controller| {
            start_drill(controller, again.clone(), None)
        });
        html! {
            <li key={id.clone()}>
                <button class="link-like" {onclick}>{ translate(title) }</button>
            </li>
        }
    };
    html! {
        <>
            <h2>{ say("Practice") }</h2>
            <div class="prose">
                <p>
                    {
                        say("Drills are short etcdctl tasks with new values each time. Any correct \
                            solution passes, and drills that you miss come back later.")
                    }
                </p>
                <p>
                    { say("Each drill runs on its own cluster. Yours is paused until you return.") }
                </p>
            </div>
            <div class="group" role="group" aria-label={say("API")}>
                { for texts([(0, "Both APIs"), (2, "v2 only"), (3, "v3 only")]).map(api) }
            </div>
            <p>
                { render_button(
                    &props.controller,
                    say("Choose a drill by topic"),
                    "link-like",
                    "drill-choose",
                    |controller| open_library(controller, Category::Drills, None),
                ) }
            </p>
            <p>
                { render_button(
                    &props.controller,
                    say("Break Raft in a puzzle"),
                    "link-like",
                    "drill-puzzles",
                    |controller| open_library(controller, Category::Puzzles, None),
                ) }
            </p>
            <p>
                { render_button(
                    &props.controller,
                    say("Take a timed mock exam"),
                    "link-like",
                    "drill-exams",
                    |controller| open_library(controller, Category::Exams, None),
                ) }
            </p>
            <div class="repeat" hidden={drill_state.to_repeat.is_empty()}>
                <h3>{ say("To repeat") }</h3>
                <ul data-testid="drill-repeat">
                    { for drill_state.to_repeat.iter().take(12).map(repeat) }
                </ul>
            </div>
        </>
    }
}

fn render_task(props: &Props, drill: &Drill) -> Html {
    let drill_state = &props.drill;
    let goals = drill_state.goals.iter().enumerate();
    let goals = goals.map(|(at, goal)| {
        let lang = crate::browser::language::current_code();
        let text = drill
            .sentences
            .goals
            .get(at)
            .map(|it| html! { <span {lang}>{ render_sentence(it) }</span> });
        goals::render_goal(at, goal, text, "en", false)
    });
    let outcome = say(match (drill_state.shows_solution, drill_state.shows_hint) {
        (true, _) => "You used the solution, so this drill will come back soon.",
        (_, true) => "You used the hint.",
        _ => "You solved it without help.",
    });
    html! {
        <>
            <h2>{ translate(&drill.title) }</h2>
            <p class="drill-facts">
                <span class="chip">{ translate(&drill.topic) }</span>
                <span class="chip" hidden={drill.api == 0}>
                    { fill("API v{0}", &[&drill.api]) }
                </span>
                <span class="chip">{ fill("{0} min", &[&drill.minutes]) }</span>
            </p>
            <p class="prose" data-testid="drill-task">{ render_sentence(&drill.sentences.task) }</p>
            { goals::render_list("drill-goals", false, goals.collect()) }
            <div class="hints" hidden={!drill_state.shows_hint}>
                <div>
                    <h3>{ say("Hint") }</h3>
                    <p class="prose">{ render_sentence(&drill.sentences.hint) }</p>
                </div>
            </div>
            <div class="model-solution" hidden={!drill_state.shows_solution}>
                <h3>{ say("One solution") }</h3>
                <pre translate="no">{ &drill.solution }</pre>
            </div>
            <div class="after" hidden={drill_state.phase != Phase::Passed}>
                <h3>{ say("\u{2713} Drill passed") }</h3>
                <p>{ outcome }</p>
            </div>
        </>
    }
}

fn render_task_actions(props: &Props) -> Html {
    let Props { controller, drill: drill_state, .. } = props;
    html! {
        <>
            <button
                key="hint"
                data-testid="drill-hint"
                disabled={drill_state.shows_hint}
                onclick={send_callback(controller, DrillEvent::Hint)}
            >
                { say("Hint") }
            </button>
            <button
                key="solution"
                data-testid="drill-solution"
                disabled={!drill_state.can_show_solution()}
                title={say("Available after one attempt or the hint")}
                onclick={send_callback(controller, DrillEvent::Solution)}
            >
                { say("Solution") }
            </button>
            { render_reset_button(controller) }
            { render_send_button(
                controller,
                say(if drill_state.shows_solution { "Next" } else { "Skip" }),
                "",
                "drill-skip",
                DrillEvent::Skip,
            ) }
        </>
    }
}

fn render_reset_button(controller: &ControllerHandle) -> Html {
    render_send_button(controller, say("Reset"), "", "drill-reset", DrillEvent::Reset)
}
