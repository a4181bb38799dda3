//! The Sequence tab: the sequence diagram of the page's session, and its controls.

mod elections;
mod export;
mod view;

pub(crate) use view::SequenceView;

use super::ControllerHandle;
use super::goals::click_callback;
use crate::experiment::RUNS;
use crate::language::{fill, say};
use crate::layout::Tab;
use crate::state::{Dialog, Event, State};
use draw::sequence::ZOOMS;
use elections::Elections;
use frame::Micros;
use std::rc::Rc;
use timeline::sequence::Sequence;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    lab: ControllerHandle,
    epoch: u64,
    /// The conductor's newest answer.
    answer: Rc<Vec<u8>>,
    is_shown: bool,
    /// Kubernetes' constant requests would push an election out of view within a second.
    prefers_elections: bool,
    shows_experiment: bool,
}

impl Props {
    pub(crate) fn from_state(lab: ControllerHandle, state: &State) -> Props {
        Props {
            epoch: lab.0.epoch(),
            lab,
            answer: Rc::clone(&state.sequence),
            is_shown: state.tab == Some(Tab::Sequence),
            prefers_elections: state.params.options.kubernetes
                && state.stable_frame.members.len() > 1,
            shows_experiment: state.dialog == Dialog::Elections,
        }
    }
}

/// A button's text, and a shorter one for a narrow pane.
fn render_label(long: AttrValue, short: AttrValue) -> Html {
    html! { <><span class="long">{ long }</span><span class="short">{ short }</span></> }
}

#[component]
pub(crate) fn SequenceTab(props: &Props) -> Html {
    let lab = &props.lab;
    let (zoom, chosen) = (use_state(|| 0), use_state(|| None));
    let elections_only = chosen.unwrap_or(props.prefers_elections);
    crate::sequence::use_polling(&lab.0, props.epoch, props.is_shown, elections_only);
    let sequence = use_memo(Rc::clone(&props.answer), |answer| {
        frame::decode::<Sequence>(answer).unwrap_or_default()
    });
    let svg = use_node_ref();
    let filter = |text: Html, testid: &'static str, value: bool| {
        let chosen = chosen.setter();
        let onclick = move |_| chosen.set(Some(value));
        html! { <button aria-pressed={(elections_only == value).to_string()} data-testid={testid} {onclick}>{ text }</button> }
    };
    let zoom_button = |sign: &'static str, name: AttrValue, testid: &'static str, by: i8| {
        let (next, zoom) = (*zoom + by, zoom.setter());
        html! {
            <button class="square" title={name.clone()} aria-label={name} data-testid={testid} disabled={!ZOOMS.contains(&next)} onclick={move |_| zoom.set(next)}>
                <span aria-hidden="true">{ sign }</span>
            </button>
        }
    };
    let on_seek =
        use_callback(lab.clone(), |time_us: Micros, lab| drop(lab.0.seek_time(None, time_us)));
    let export = {
        let svg = svg.clone();
        click_callback(lab, move |_| svg.cast().iter().for_each(export::download))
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
                <button class="quiet" data-testid="sequence-export" onclick={export}>{ render_label(say("Export SVG"), "SVG".into()) }</button>
                <button data-testid="elections-open" onclick={lab.event_callback(Event::Open(Dialog::Elections))}>
                    { render_label(fill("Run {0} elections", &[&RUNS]).into(), fill("{0} elections", &[&RUNS]).into()) }
                </button>
            </div>
            <SequenceView {sequence} zoom={*zoom} {on_seek} {svg} />
            <Elections lab={lab.clone()} session={lab.0.session_number()} open={props.shows_experiment} />
        </div>
    }
}
