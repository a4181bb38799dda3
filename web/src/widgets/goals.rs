//! Parts shared by drills and lessons: the list of goals, and buttons.

use super::ControllerHandle;
use crate::activity::effects::send;
use crate::activity::update::ActivityEvent;
use crate::page::language::say;
use crate::session::controller::Controller;
use frame::GoalView;
use std::rc::Rc;
use yew::prelude::*;

/// The box that lists a step's or a drill's goals.
pub(crate) fn render_list(testid: &'static str, hidden: bool, goals: Html) -> Html {
    html! {
        <div class="goal-box" {hidden}>
            <h3>{ say("Goals") }</h3>
            <ul class="goals" data-testid={testid}>{ goals }</ul>
        </div>
    }
}

/// Renders a goal, with the reason if it is not met. `text` replaces the goal's plain text. `lang`
/// is the language of the goal and the reason. A met goal has no tick while `tick_waits`.
pub(crate) fn render_goal(
    at: usize,
    goal: &GoalView,
    text: Option<Html>,
    lang: &str,
    tick_waits: bool,
) -> Html {
    render_goal_with_fields(at, goal, text, lang, tick_waits, Html::default())
}

/// Like [`render_goal`], with `fields` between the goal's text and its reason.
pub(crate) fn render_goal_with_fields(
    at: usize,
    goal: &GoalView,
    text: Option<Html>,
    lang: &str,
    tick_waits: bool,
    fields: Html,
) -> Html {
    let (class, sign, word) = if goal.met && !tick_waits {
        ("met", "\u{2713}", say("Done:"))
    } else {
        ("open", "", say("To do:"))
    };
    let lang = &AttrValue::from(lang.to_string());
    html! {
        <li key={at} {class} data-met={goal.met.to_string()}>
            <span class="sign" aria-hidden="true">{ sign }</span>
            <div>
                <span class="unseen">{ word }{ " " }</span>
                <span {lang}>{ text.unwrap_or_else(|| render_code_spans(&goal.text)) }</span>
                { fields }
                <span class="reason" hidden={goal.met || goal.reason.is_empty()}>
                    { say("Not yet:") }
                    { " " }
                    <span {lang}>{ render_code_spans(&goal.reason) }</span>
                </span>
            </div>
        </li>
    }
}

/// Renders a text, with backquoted spans as code.
pub(crate) fn render_code_spans(text: &str) -> Html {
    let part = |(at, part): (usize, String)| {
        if at % 2 == 1 {
            html! { <code key={at} translate="no">{ part }</code> }
        } else {
            html! { <span key={at}>{ part }</span> }
        }
    };
    html! { <span>{ for why::markup::spans(text).enumerate().map(part) }</span> }
}

pub(crate) fn render_button(
    controller: &ControllerHandle,
    text: AttrValue,
    class: &'static str,
    testid: &'static str,
    action: fn(&Rc<Controller>),
) -> Html {
    html! {
        <button
            key={testid}
            {class}
            data-testid={testid}
            onclick={click_callback(controller, action)}
        >
            { text }
        </button>
    }
}

/// A button that sends an event to the activities' rules.
pub(crate) fn render_send_button(
    controller: &ControllerHandle,
    text: AttrValue,
    class: &'static str,
    testid: &'static str,
    event: impl Into<ActivityEvent> + Clone + 'static,
) -> Html {
    html! {
        <button
            key={testid}
            {class}
            data-testid={testid}
            onclick={send_callback(controller, event)}
        >
            { text }
        </button>
    }
}

pub(crate) fn send_callback(
    controller: &ControllerHandle,
    event: impl Into<ActivityEvent> + Clone + 'static,
) -> Callback<MouseEvent> {
    click_callback(controller, move |controller| send(controller, event.clone()))
}

/// A `mousedown` handler that leaves the focus in the terminal. On a phone with its keyboard open,
/// losing the focus changes the layout, and the button would move away before the click.
pub(crate) fn keep_focus(event: MouseEvent) {
    event.prevent_default();
}

pub(crate) fn click_callback(
    controller: &ControllerHandle,
    action: impl Fn(&Rc<Controller>) + 'static,
) -> Callback<MouseEvent> {
    let controller = Rc::clone(controller);
    Callback::from(move |_| action(&controller))
}
