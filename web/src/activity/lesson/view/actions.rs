//! The buttons below a step: its help while it is open, and afterwards the one that leads on.

use super::{Props, render_reset_button};
use crate::activity::handle::{ActivityHandle, PageRequest};
use crate::activity::lesson::screen::Lead;
use crate::activity::lesson::sequence::Onward;
use crate::activity::lesson::update::LessonEvent;
use crate::activity::lesson::{Phase, Run};
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
use crate::browser::language::{fill, say};
use crate::session::diagram::{Walkthrough, WalkthroughEvent};
use crate::session::handle::Request;
use crate::session::replay::ReplayEvent;
use crate::views::diagram::choices::process_action_texts;
use crate::widgets::button::button;
use crate::widgets::icons::Icon;
use crate::widgets::player::{Button, Command, Listing, Player, Position};
use crate::widgets::render_if;
use lesson_data::{Lesson, LessonStep};
use session_input::Action;
use yew::prelude::*;

pub(super) fn render_step_actions(
    props: &Props,
    lesson: &Lesson,
    step: &LessonStep,
    run: &Run,
) -> Html {
    let Props { page, onward, .. } = props;
    if *onward == Onward::Task {
        let help = render_if(!props.is_compact(), || render_help(props, step, run));
        return html! { <><>{ help }</>{ render_lead(props, step, run) }</> };
    }
    html! {
        <>
            { render_player(props, onward_label(props.walkthrough.as_ref(), *onward, lesson, run)) }

            { render_if(!props.is_compact(), || render_reset_button(page, say("Reset step"))) }
        </>
    }
}

/// On a small screen, the button under the thumb. A large one has the action's button on the stage.
fn render_lead(props: &Props, step: &LessonStep, run: &Run) -> Html {
    let page = &props.page;
    let lead = match props.lead.as_ref().filter(|_| props.is_small) {
        Some(Lead::Act(Action::Member { kind, member })) => {
            Some(fill(process_action_texts(*kind).0, &[member]).into())
        }
        Some(Lead::Act(_)) => Some(say("Heal")),
        Some(Lead::Show(Pane::Cluster)) => Some(say("Show the cluster")),
        Some(Lead::Show(Pane::Lesson)) => Some(say("Show the whole task")),
        Some(Lead::Show(Pane::Console)) | None => None,
    };
    let is_typed = step.solution.iter().any(|line| !line.starts_with("lab answer "));
    let class = if props.lead == Some(Lead::Show(Pane::Console)) {
        "primary lead"
    } else {
        "link-like lead"
    };
    // A bet's answers need the room.
    let awaits_bet = props.learning.awaits_bet();
    let terminal =
        (props.is_small && is_typed && run.phase == Phase::Open && !awaits_bet).then(|| {
            button("lesson-terminal", say("Open the terminal"))
                .class(class)
                .on_click(page.callback(Event::Show(Pane::Console)))
        });
    let lead = lead.map(|label| {
        button("lesson-lead", label)
            .class("primary lead lesson-onward")
            .on_click(page.callback(LessonEvent::Lead))
    });
    lead.into_iter().chain(terminal).collect()
}

pub(super) fn onward_label(
    walkthrough: Option<&Walkthrough>,
    onward: Onward,
    lesson: &Lesson,
    run: &Run,
) -> AttrValue {
    say(match onward {
        Onward::Task | Onward::Return => "Continue",
        Onward::Experiment => "Run the experiment",
        Onward::Watch => "See what happened",
        Onward::Follow => "Follow it step by step",
        Onward::Advance if !walkthrough.is_some_and(Walkthrough::is_at_last_step) => "Next",
        Onward::Advance | Onward::Close | Onward::Reveal => "Show the result",
        Onward::NextStep if run.step_index + 1 < lesson.steps.len() => "Next step",
        Onward::NextStep if lesson.quiz.is_empty() => "Next",
        Onward::NextStep => "Next: quiz",
    })
}

/// The primary button. It is one element for all its effects, so that it keeps the focus and loses no
/// click. Its test id is `OWNER-next`, and its label's is `PLACE-EFFECT`.
pub(super) fn render_onward(
    page: &ActivityHandle,
    [owner, place]: [&str; 2],
    onward: Onward,
    label: AttrValue,
) -> Html {
    let name = match onward {
        Onward::Task | Onward::Return => "return",
        Onward::Experiment => "experiment",
        Onward::Watch | Onward::Follow => "watch",
        Onward::Advance | Onward::NextStep => "next",
        Onward::Close => "close",
        Onward::Reveal => "explain",
    };
    html! {
        <button
            key="onward"
            class={classes!("primary", "wide", "lesson-onward", format!("to-{name}"))}
            title={say("From the terminal: Esc, then n")}
            data-command={(onward == Onward::Advance).then_some("next")}
            data-testid={format!("{owner}-next")}
            onclick={page.callback(onward.event())}
        >
            <span data-testid={(place != owner || name != "next").then(|| format!("{place}-{name}"))}>{ label }</span>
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

/// The primary button. In a walkthrough it has Back beside it.
fn render_player(props: &Props, label: AttrValue) -> Html {
    let walkthrough = props.walkthrough.as_ref();
    let place =
        walkthrough.map_or("lesson", |it| if it.is_inside { "inside" } else { "explanation" });
    let back = walkthrough.map(|it| Button {
        icon: Some(Icon::Back),
        ..player(props, it, place).button(Command::Back)
    });
    html! {
        <div key="player" class="player wide" data-started={walkthrough.is_some().to_string()}>
            { back.map_or_else(|| html! { <button hidden=true /> }, Button::render) }
            { render_onward(&props.page, ["lesson", place], props.onward, label) }
        </div>
    }
}

/// The steps of the walkthrough or the replay.
pub(super) fn render_steps(props: &Props) -> Html {
    let list = |player: Player, steps| player.render_steps(steps, Listing::Unfolding, |_| None);
    let steps = match (&props.walkthrough, &props.replay) {
        (Some(it), _) => {
            let name = if it.is_inside { "walkthrough" } else { "explanation" };
            Some(list(player(props, it, name), it.steps.as_deref().unwrap_or_default()))
        }
        (None, Some((steps, step))) if props.onward == Onward::Reveal => {
            let position = Position::among(steps, *step);
            let page = props.page.clone();
            let on_command = Callback::from(move |command| {
                let offset = position.after(command).unwrap_or(0) as i8
                    - position.step.unwrap_or(position.count) as i8;
                page.send(Request::Replay(ReplayEvent::Step(offset)));
            });
            Some(list(Player::new("replay", position, on_command), steps))
        }
        _ => None,
    };
    let to_outcome = props.page.callback(Request::Walkthrough(WalkthroughEvent::Show(None)));
    html! {
        <div class="walkthrough" hidden={steps.is_none()}>
            <h3>{ say("What happened") }</h3>
            <ol class="player-steps">{ steps.clone() }</ol>
            if props.walkthrough.as_ref().is_some_and(|it| !it.is_at_last_step()) {
                { button("lesson-outcome", say("Show the result")).class("link-like")
                    .on_click(to_outcome) }
            }
        </div>
    }
}

/// The link that plays the step's explanation, request or replay.
pub(super) fn render_watch_again(props: &Props, run: &Run) -> Html {
    let learning = &props.learning;
    let page = &props.page;
    let has_replay = props.replay.is_some() && learning.is_about_replay(run);
    let label = if learning.has_walkthrough(run) || has_replay {
        say("Watch it again, step by step")
    } else {
        say("Show why, step by step")
    };
    match learning.question(run) {
        Some(_) => button("lesson-why", label)
            .class("link-like show-why")
            .on_click(page.callback(LessonEvent::WatchAgain)),
        None if has_replay || learning.follows(run) => button("lesson-again", label)
            .class("link-like show-why")
            .on_click(page.callback(LessonEvent::WatchAgain)),
        None => html! { <span hidden=true /> },
    }
}

fn render_help(props: &Props, step: &LessonStep, run: &Run) -> Html {
    let is_copy = props.learning.demo_run.is_some();
    let action = |text: AttrValue,
                  title: AttrValue,
                  testid: &'static str,
                  disabled: bool,
                  event: LessonEvent| {
        button(testid, text)
            .key(testid)
            .class(if testid == "lesson-hint" { "hint-button" } else { "borderless" })
            .title(title)
            .disabled(disabled)
            .on_click(props.page.callback(event))
    };
    let reset = render_reset_button(&props.page, say("Reset step"));
    if !props.learning.allows_help() {
        return [reset].into_iter().collect();
    }
    let is_busy = is_copy || run.phase != Phase::Open || run.is_playing() || run.is_skipped;
    let hints = step.hints.len().saturating_sub(run.hints);
    let is_assigned = props.learning.assigned_item().is_some();
    let is_presentable = props.learning.is_demonstration && !is_assigned;
    let first = if !is_presentable && (!step.hints.is_empty() || !props.learning.is_demonstration) {
        action(
            say("Hint"),
            say("Show the next hint"),
            "lesson-hint",
            hints == 0 || run.phase != Phase::Open,
            LessonEvent::Hint,
        )
    } else if is_presentable {
        // A small screen leads to the terminal first.
        let class = if props.is_small { "hint-button" } else { "primary hint-button" };
        button("lesson-present", say("Present"))
            .class(class)
            .on_click(props.page.callback(PageRequest::Present))
    } else {
        html! { <span key="no-hints" hidden=true /> }
    };
    [
        first,
        reset,
        action(
            say("Show me"),
            say("Watch the solution on a copy of the cluster"),
            "lesson-show",
            is_busy,
            LessonEvent::ShowSolution,
        ),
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
