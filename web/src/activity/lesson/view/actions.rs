//! The buttons below a step: its help while it is open, and afterwards the one that leads on.

use super::{Props, render_reset_button};
use crate::activity::handle::{ActivityHandle, PageRequest};
use crate::activity::lesson::sequence::Onward;
use crate::activity::lesson::update::LessonEvent;
use crate::activity::lesson::{Phase, Run, timed};
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
use crate::browser::language::{fill, say};
use crate::session::diagram::{Walkthrough, WalkthroughEvent};
use crate::session::handle::Request;
use crate::session::why_button::ask_callback;
use crate::widgets::icons::Icon;
use crate::widgets::player::{Button, Command, Player};
use crate::widgets::text::render_code_spans;
use frame::{Lesson, LessonStep};
use yew::prelude::*;

pub(super) fn render_step_actions(
    props: &Props,
    lesson: &Lesson,
    step: &LessonStep,
    run: &Run,
) -> Html {
    let Props { page, onward, .. } = props;
    if *onward == Onward::Task {
        let is_typed = step.solution.iter().any(|line| !line.starts_with("lab answer "));
        return html! {
            <>
                <>{ render_help(props, step, run) }</>
                if props.is_small && is_typed && run.phase == Phase::Open {
                    <button
                        class="primary to-terminal"
                        data-testid="lesson-terminal"
                        onclick={page.callback(Event::Show(Pane::Console))}
                    >
                        { say("Open the terminal") }
                    </button>
                }
            </>
        };
    }

    let buttons = match &props.walkthrough {
        Some(walkthrough) => render_player(props, walkthrough, onward_label(*onward, lesson, run)),
        None => render_onward(page, "lesson", *onward, lesson, run),
    };
    html! {
        <>
            { buttons }
            { render_skip(page, "lesson", *onward) }
            { render_reset_button(page, say("Reset step")) }
        </>
    }
}

fn onward_label(onward: Onward, lesson: &Lesson, run: &Run) -> AttrValue {
    say(match onward {
        Onward::Task | Onward::Return => "Continue",
        Onward::Experiment => "Run the experiment",
        Onward::Watch => "See what happened",
        Onward::Follow => "Follow it step by step",
        Onward::Advance => "Next",
        Onward::Close | Onward::Reveal => "Show the result",
        Onward::NextStep if run.step_index + 1 < lesson.steps.len() => "Next step",
        Onward::NextStep if lesson.quiz.is_empty() => "Next",
        Onward::NextStep => "Next: quiz",
    })
}

/// The primary button. Each effect has its own element, so that a click that has begun on one does
/// not end on another. `place` is the prefix of its test id.
pub(super) fn render_onward(
    page: &ActivityHandle,
    place: &str,
    onward: Onward,
    lesson: &Lesson,
    run: &Run,
) -> Html {
    let (name, event) = match onward {
        Onward::Task | Onward::Return => ("return", LessonEvent::Continue),
        Onward::Experiment => ("experiment", LessonEvent::Continue),
        Onward::Watch | Onward::Follow | Onward::Advance => ("watch", LessonEvent::Continue),
        Onward::Close => ("close", LessonEvent::Continue),
        Onward::Reveal => ("explain", LessonEvent::Explain),
        Onward::NextStep => ("next", LessonEvent::NextStep),
    };
    html! {
        <button
            key={name}
            class="primary wide lesson-onward"
            title={(onward == Onward::NextStep).then(|| say("From the terminal: Esc, then n"))}
            data-testid={format!("{place}-{name}")}
            onclick={page.callback(event)}
        >
            { onward_label(onward, lesson, run) }
        </button>
    }
}

/// Programs expect `lesson-next` to go on at once, so until the primary button does, this has its id.
/// It has its key too, so that an element that a program has found stays valid.
pub(super) fn render_skip(page: &ActivityHandle, place: &str, onward: Onward) -> Html {
    if matches!(onward, Onward::NextStep | Onward::Return) {
        return html! { <span key="skip" hidden=true /> };
    }
    html! {
        <button
            key="next"
            class="borderless"
            title={say("From the terminal: Esc, then n")}
            data-testid={format!("{place}-next")}
            onclick={page.callback(LessonEvent::NextStep)}
        >
            { say("Skip") }
        </button>
    }
}

fn player(props: &Props, walkthrough: &Walkthrough, name: &'static str) -> Player {
    let session = props.page.session();
    let position = walkthrough.position();
    let on_command = Callback::from(move |command| {
        session.request(Request::Walkthrough(WalkthroughEvent::Show(position.after(command))));
    });
    Player::new(name, position, on_command)
}

/// The walkthrough's buttons, with the test ids of the view. After its last step, Next leads on.
fn render_player(props: &Props, walkthrough: &Walkthrough, label: AttrValue) -> Html {
    let name = if walkthrough.is_inside { "inside" } else { "explanation" };
    let player = player(props, walkthrough, name);
    let back = Button { icon: Some(Icon::Back), ..player.button(Command::Back) };
    let mut next = Button {
        label,
        onclick: props.page.callback(LessonEvent::Continue),
        is_available: walkthrough.titles.is_some(),
        ..player.button(Command::Next)
    };
    if props.onward == Onward::NextStep {
        next.testid = "lesson-next".into();
    }
    html! { <key="player">{ player.render("wide", &[back.render(), next.render()]) }</> }
}

/// The walkthrough's steps. Those ahead have no text, which would give the outcome away.
pub(super) fn render_steps(props: &Props) -> Html {
    let walkthrough = props.walkthrough.as_ref();
    let steps = walkthrough.map(|it| {
        let player = player(props, it, if it.is_inside { "walkthrough" } else { "explanation" });
        let step = |(at, title): (usize, &String)| {
            let text = if at <= it.at { render_code_spans(title) } else { "\u{2026}".into() };
            player.render_step(at, html! { <span>{ text }</span> })
        };
        it.titles.iter().flat_map(|titles| titles.iter().enumerate()).map(step).collect::<Html>()
    });
    let is_shown = props.onward == Onward::Advance;
    let last = walkthrough.and_then(|it| it.position().count.checked_sub(1));
    let to_outcome =
        props.page.session().callback(Request::Walkthrough(WalkthroughEvent::Show(last)));
    html! {
        <div class="walkthrough" hidden={!is_shown}>
            <h3>{ say("What happened") }</h3>
            <ol class="player-steps">{ steps }</ol>
            if is_shown {
                <button class="link-like" data-testid="lesson-outcome" onclick={to_outcome}>
                    { say("Show the result") }
                </button>
            }
        </div>
    }
}

/// Opens the answer to the step's question outside the walkthrough, with its summary and repair.
pub(super) fn render_why_button(props: &Props, run: &Run) -> Html {
    let Some(question) = props.learning.question(run) else { return Html::default() };
    html! {
        <button
            class="show-why"
            data-testid="lesson-why"
            onclick={ask_callback(&props.page.session(), question)}
        >
            { say("Show why, step by step") }
        </button>
    }
}

fn render_help(props: &Props, step: &LessonStep, run: &Run) -> Html {
    let is_copy = props.learning.demo_run.is_some();
    let action = |text: AttrValue,
                  title: AttrValue,
                  testid: &'static str,
                  disabled: bool,
                  event: LessonEvent| {
        html! {
            <button
                key={testid}
                {title}
                {disabled}
                data-testid={testid}
                onclick={props.page.callback(event)}
            >
                { text }
            </button>
        }
    };
    let reset = render_reset_button(&props.page, say("Reset step"));
    if !props.learning.allows_help() {
        return [reset].into_iter().collect();
    }
    let is_busy = is_copy || run.phase != Phase::Open || run.is_playing() || run.is_skipped;
    let hints = step.hints.len().saturating_sub(run.hints);
    let is_demonstration = props.learning.lesson.as_deref().is_some_and(timed::is_timed);
    let first = if !is_demonstration || !step.hints.is_empty() {
        action(
            fill("Hint ({0})", &[&hints]).into(),
            say("Show the next hint"),
            "lesson-hint",
            hints == 0 || run.phase != Phase::Open,
            LessonEvent::Hint,
        )
    } else if props.learning.assigned_item().is_none() {
        props.page.render_button(say("Present"), "primary", "lesson-present", PageRequest::Present)
    } else {
        html! { <span key="no-hints" hidden=true /> }
    };
    [
        first,
        action(
            say("Show me"),
            say("Watch the solution on a copy of the cluster"),
            "lesson-show",
            is_busy,
            LessonEvent::ShowSolution,
        ),
        reset,
        action(
            say("Skip"),
            say("Run the solution and go to the next step"),
            "lesson-skip",
            is_busy,
            LessonEvent::Skip,
        ),
    ]
    .into_iter()
    .collect()
}
