//! The Sequence tab: the sequence diagram of the page's session, and its controls.

pub(crate) mod diagram;
mod elections;
mod export;

use super::experiment::RUNS;
use crate::page::language::{fill, say};
use crate::page::layout::Tab;
use crate::page::{Dialog, PageEvent};
use crate::state::State;
use crate::timeline::seek::seek_time;
use crate::widgets::ControllerHandle;
use crate::widgets::goals::click_callback;
pub(crate) use diagram::SequenceView;
use elections::Elections;

use crate::session::poll::{Schedule, poll};
use draw::sequence::ZOOMS;
use frame::Micros;
use std::rc::Rc;
use timeline::sequence::{Query, Sequence};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    controller: ControllerHandle,
    epoch: u64,
    is_shown: bool,
    /// Kubernetes' constant requests would push an election out of view within a second.
    prefers_elections: bool,
    shows_experiment: bool,
}

impl Props {
    pub(crate) fn from_state(controller: ControllerHandle, state: &State) -> Props {
        Props {
            epoch: controller.epoch(),
            controller,
            is_shown: state.page.tab == Some(Tab::Sequence),
            prefers_elections: state.params.options.kubernetes
                && state.diagram.stable_frame.members.len() > 1,
            shows_experiment: state.page.dialog == Dialog::Elections,
        }
    }
}

/// A button's text, and a shorter one for a narrow pane.
fn render_label(long: AttrValue, short: AttrValue) -> Html {
    html! { <><span class="long">{ long }</span><span class="short">{ short }</span></> }
}

/// Polls for the messages up to the moment that the diagram shows.
#[hook]
fn use_sequence(props: &Props, elections_only: bool) -> Rc<Sequence> {
    let sequence = use_state(Rc::<Sequence>::default);
    let controller = Rc::clone(&props.controller);
    let setter = sequence.setter();
    use_effect_with((props.epoch, props.is_shown, elections_only), move |(_, is_shown, _)| {
        let interval = is_shown.then(|| {
            poll(controller, Schedule::EVERY_MOMENT, move |controller| {
                let end_us = controller.state().diagram.shown_frame.time_us;
                let setter = setter.clone();
                controller
                    .ask(Query { end_us, elections_only }, move |_, it| setter.set(Rc::new(it)))
            })
        });
        move || drop(interval)
    });
    Rc::clone(&sequence)
}

#[component]
pub(crate) fn SequenceTab(props: &Props) -> Html {
    let controller = &props.controller;
    let zoom = use_state(|| 0);
    let chosen = use_state(|| None);
    let elections_only = chosen.unwrap_or(props.prefers_elections);
    let sequence = use_sequence(props, elections_only);
    let svg = use_node_ref();
    let filter = |text: Html, testid: &'static str, value: bool| {
        let chosen = chosen.setter();
        let onclick = move |_| chosen.set(Some(value));
        html! {
            <button
                aria-pressed={(elections_only == value).to_string()}
                data-testid={testid}
                {onclick}
            >
                { text }
            </button>
        }
    };
    let zoom_button = |sign: &'static str, name: AttrValue, testid: &'static str, by: i8| {
        let next = *zoom + by;
        let zoom = zoom.setter();
        html! {
            <button
                class="square"
                title={name.clone()}
                aria-label={name}
                data-testid={testid}
                disabled={!ZOOMS.contains(&next)}
                onclick={move |_| zoom.set(next)}
            >
                <span aria-hidden="true">{ sign }</span>
            </button>
        }
    };
    let on_seek = use_callback(controller.clone(), |time_us: Micros, controller| {
        drop(seek_time(controller, None, time_us))
    });
    let export = {
        let svg = svg.clone();
        click_callback(controller, move |_| svg.cast().iter().for_each(export::download))
    };
    html! {
        <div class="sequence-tab">
            <div class="sequence-controls">
                <div class="group" role="group" aria-label={say("Messages shown")}>
                    { filter(render_label(say("All messages"), say("All")), "sequence-all", false) }
                    { filter(html! { say("Elections") }, "sequence-elections", true) }
                </div>
                <div class="group">
                    { zoom_button("\u{2212}", say("Zoom out"), "sequence-zoom-out", -1) }
                    { zoom_button("+", say("Zoom in"), "sequence-zoom-in", 1) }
                </div>
                <button class="quiet" data-testid="sequence-export" onclick={export}>
                    { render_label(say("Export SVG"), "SVG".into()) }
                </button>
                <button
                    data-testid="elections-open"
                    onclick={controller.event_callback(PageEvent::Open(Dialog::Elections))}
                >
                    { render_label(fill("Run {0} elections", &[&RUNS]).into(), fill("{0} elections", &[&RUNS]).into()) }
                </button>
            </div>
            <SequenceView {sequence} zoom={*zoom} {on_seek} {svg} />
            <Elections
                controller={controller.clone()}
                session={controller.session_number()}
                open={props.shows_experiment}
            />
        </div>
    }
}
