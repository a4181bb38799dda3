//! The time controls: pause, play, step, speed and the timeline.

use crate::activity::state::State;
use crate::app::controller::handle::ControllerHandle;
use crate::app::controller::timeline::{go_to_present, seek_destination, step_back};
use crate::app::keyboard;
use crate::app::lazy::{LazyComponent, render_lazy};
use crate::browser::dom::element_by_testid;
use crate::browser::language::{fill, say};
use crate::widgets::button::{button, plain_button};
use crate::widgets::icons::{Icon, render_labelled};
use crate::widgets::menu::render_menu;
use crate::widgets::render_if;
use primitives::texts;
use session_input::{Action, Speed, StepTarget};
use world_view::Frame;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) controller: ControllerHandle,
    pub(crate) is_paused: bool,
    pub(crate) has_play: bool,
    /// The chosen speed, if its menu is shown.
    pub(crate) speed: Option<Speed>,
    pub(crate) has_steps: bool,
    pub(crate) branch_controls: Html,
}

/// Each kind of step, with the label and the key of each direction.
const STEPS: [(StepTarget, [(&str, char); 2]); 4] = texts([
    (StepTarget::Event, [("Previous event", '<'), ("Next event", '.')]),
    (StepTarget::Message, [("Previous message", ';'), ("Next message", ',')]),
    (StepTarget::Commit, [("Previous commit", 'C'), ("Next commit", 'c')]),
    (StepTarget::Role, [("Previous election", 'V'), ("Next election", 'v')]),
]);

#[component]
pub(crate) fn TimeControls(props: &Props) -> Html {
    let Props { controller, is_paused, has_play, speed, has_steps, branch_controls } = props;
    let toggle = controller.on_click(keyboard::toggle_pause);
    let steps = html! {
        <div class="step-buttons">
            { for STEPS.iter().map(|kind| render_step_buttons(controller, kind)) }
        </div>
    };
    let step_title = say("Go to the previous or next event, and pause");
    let speeds = speed.map(|chosen| {
        let options =
            SPEEDS.map(|(name, value)| render_speed_option(controller, chosen, name, value));
        render_menu(
            "speed",
            speed_label(chosen).into(),
            say("Speed"),
            options.into_iter().collect(),
        )
    });
    let (sign, label, title) = if *is_paused {
        (Icon::Play, say("Play"), say("Play (Space)"))
    } else {
        (Icon::Pause, say("Pause"), say("Pause (Space)"))
    };
    html! {
        <div
            class="transport"
            role="group"
            aria-label={say("Time")}
            data-held={is_paused.to_string()}
        >
            { render_if(*has_play, || {
                button("hold-play", render_labelled(sign, label)).class("hold").title(title).on_click(toggle)
            }) }
            { render_if(speeds.is_some(), || speeds.clone().unwrap_or_default()) }
            { render_if(*has_steps, || render_menu("step", say("Step"), step_title, steps)) }
            { branch_controls.clone() }
        </div>
    }
}

/// The timeline and the clock. In the past, the clock is also the button that returns to the present.
pub(crate) fn render_timeline_row(controller: &ControllerHandle, state: &State) -> Html {
    let (branch, moment) = seek_destination(controller);
    let end = state.session.branches.all[branch].log.end();
    let is_past = moment < end;
    let time_us = if state.session.seeking.is_some() {
        moment.time_us
    } else {
        state.session.diagram.shown_frame.time_us
    };
    let time = draw::wording::format_time(time_us);
    let back = controller.on_click(|controller| {
        go_to_present(controller);
        // The button is about to disappear.
        element_by_testid("timeline-slider").iter().for_each(|slider| drop(slider.focus()));
    });
    html! {
        <div class="timeline" data-past={is_past.to_string()}>
            <div class="timeline-track" data-testid="time-tape">
                { render_lazy(controller, state, LazyComponent::Timeline) }
            </div>
            <div class="timeline-clock">
                <span
                    class="clock"
                    hidden={is_past}
                    title={describe_rate(&state.session.diagram.shown_frame)}
                >
                    { &time }
                </span>
                <button
                    hidden={!is_past}
                    title={
                        fill(
                            "You are in the past, where a command starts a new branch. The present \
                             is at {0}.",
                            &[&draw::wording::format_time(end.time_us)],
                        )
                    }
                    data-testid="back-to-now"
                    onclick={back}
                >
                    <span class="clock">{ time }</span>
                    { " " }
                    <span>{ say("Back to now") }</span>
                </button>
            </div>
        </div>
    }
}

/// The buttons for one kind of step: backwards, then forwards.
fn render_step_buttons(
    controller: &ControllerHandle,
    &(step_kind, [back, forward]): &(StepTarget, [(&'static str, char); 2]),
) -> Html {
    let button = |(name, key): (&'static str, char), testid: &'static str, onclick| {
        let step_kind = Action::Step { what: step_kind }.as_command().replace("lab step ", "");
        html! {
            <button data-testid={testid} data-what={step_kind} {onclick}>
                { say(name) }
                <kbd aria-hidden="true" translate="no">{ key }</kbd>
            </button>
        }
    };
    html! {
        <>
            { button(
                back,
                "step-back",
                controller.on_click(move |controller| step_back(controller, step_kind)),
            ) }
            { button(forward, "step-forward", controller.action_callback(Action::Step { what: step_kind })) }
        </>
    }
}

/// The name of a speed, which `lab speed` may have set to any value.
fn speed_label(speed: Speed) -> String {
    match (SPEEDS.into_iter().find(|(_, value)| *value == speed), speed) {
        (Some((name, _)), Speed::Ppm(_)) => format!("{name}\u{d7}"),
        (Some((name, _)), _) => fill(name, &[]),
        (None, Speed::Ppm(ppm @ 1..1_000_000)) => {
            format!("1/{}\u{d7}", (1_000_000 + ppm / 2) / ppm)
        }
        (None, Speed::Ppm(ppm)) => format!("{}\u{d7}", (ppm + 500_000) / 1_000_000),
        (None, _) => String::new(),
    }
}

fn render_speed_option(
    controller: &ControllerHandle,
    chosen: Speed,
    name: &'static str,
    value: Speed,
) -> Html {
    let title = match value {
        Speed::Ppm(_) => fill("{0} times real time", &[&name]),
        Speed::Max => fill("As fast as possible", &[]),
        Speed::Auto => fill("Real time, slower when something happens", &[]),
    };
    plain_button(speed_label(value))
        .key(name)
        .title(title)
        .pressed(chosen == value)
        .on_click(controller.action_callback(Action::Speed { value }))
}

fn describe_rate(frame: &Frame) -> String {
    if frame.held {
        return fill("Virtual time, paused", &[]);
    }
    fill(
        "Virtual time; it advances {0} per second",
        &[&draw::wording::format_duration(frame.rate_us)],
    )
}

/// The speeds that the page offers, with their labels.
pub(crate) const SPEEDS: [(&str, Speed); 6] = texts([
    ("1/100", Speed::Ppm(10_000)),
    ("1/20", Speed::Ppm(50_000)),
    ("1", Speed::Ppm(1_000_000)),
    ("5", Speed::Ppm(5_000_000)),
    ("max", Speed::Max),
    ("auto", Speed::Auto),
]);
