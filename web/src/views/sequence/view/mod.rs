//! The Sequence tab: the sequence diagram of the page's session, and its controls.

pub(crate) mod diagram;
mod elections;

use super::experiment::RUNS;
use crate::browser::language::{fill, say};
use crate::session::handle::{Request, SessionHandle};
use crate::session::poll::{Schedule, use_report};
use crate::session::query::Query;
use crate::views::ViewContext;
use crate::widgets::button::button;
use crate::widgets::extras::render_tools;
use crate::widgets::save_picture::{Format, save_picture};
pub(crate) use diagram::SequenceView;
use draw::sequence::ZOOMS;
use elections::Elections;
use frame::{FromLab, ToLab};
use primitives::Micros;
use timeline::sequence;
use timeline::sequence::Sequence;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    session: SessionHandle,
    epoch: u64,
    /// Kubernetes' constant requests would push an election out of view within a second.
    prefers_elections: bool,
}

/// A button's text, and a shorter one for a narrow pane.
fn render_label(long: AttrValue, short: AttrValue) -> Html {
    html! { <><span class="long">{ long }</span><span class="short">{ short }</span></> }
}

/// Asks for the messages up to the moment that the diagram shows when the query is sent.
#[derive(Clone, PartialEq)]
struct ShownMessages {
    session: SessionHandle,
    elections_only: bool,
}

impl Query for ShownMessages {
    type Report = Sequence;

    fn into_message(self, call: u64) -> ToLab {
        let end_us = self.session.state().diagram.shown_frame.time_us;
        sequence::Query { end_us, elections_only: self.elections_only }.into_message(call)
    }

    fn decode(reply: FromLab) -> Option<Sequence> {
        sequence::Query::decode(reply)
    }
}

#[component]
pub(crate) fn SequenceTab(props: &Props) -> Html {
    let session = &props.session;
    let zoom = use_state(|| 0);
    let chosen = use_state(|| None);
    let elections_only = chosen.unwrap_or(props.prefers_elections);
    let query = Some(ShownMessages { session: session.clone(), elections_only });
    let sequence =
        use_report(session, props.epoch, Schedule::EVERY_MOMENT, query).report.unwrap_or_default();
    let shows_experiment = use_state_eq(|| false);
    let show_experiment = use_callback(shows_experiment.setter(), |is_open, it| it.set(is_open));
    let filter = |text: Html, testid: &'static str, value: bool| {
        let chosen = chosen.setter();
        let onclick = move |_| chosen.set(Some(value));
        button(testid, text).pressed(elections_only == value).on_click(onclick)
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
    let on_seek = use_callback(session.clone(), |time_us: Micros, session| {
        session.request(Request::SeekTime(time_us))
    });
    let export = |_| save_picture(Format::Svg);
    html! {
        <div class="sequence-tab">
            { render_tools(&[], html! {
                <div class="sequence-controls">
                    <div class="group" role="group" aria-label={say("Messages shown")}>
                        { filter(render_label(say("All messages"), say("All")), "sequence-all", false) }
                        { filter(html! { say("Elections") }, "sequence-elections", true) }
                    </div>
                    <div class="group">
                        { zoom_button("\u{2212}", say("Zoom out"), "sequence-zoom-out", -1) }
                        { zoom_button("+", say("Zoom in"), "sequence-zoom-in", 1) }
                    </div>
                    { button("sequence-export", render_label(say("Export SVG"), "SVG".into()))
                        .class("borderless").on_click(export) }
                    { button("elections-open", render_label(
                        fill("Run {0} elections", &[&RUNS]).into(), fill("{0} elections", &[&RUNS]).into()))
                        .hidden(session.state().params.is_attached).on_click(show_experiment.reform(|_| true)) }
                </div>
            }) }
            <SequenceView {sequence} zoom={*zoom} {on_seek} />
            <Elections
                session={session.clone()}
                session_number={session.connection().session_number()}
                open={*shows_experiment}
                on_close={show_experiment.reform(|()| false)}
            />
        </div>
    }
}

pub(crate) fn render(ViewContext { session, state, .. }: ViewContext<'_>) -> Html {
    let prefers_elections =
        state.params.options.kubernetes && state.diagram.stable_frame.members.len() > 1;
    html! { <SequenceTab epoch={session.epoch()} {session} {prefers_elections} /> }
}
