//! The views of the machines at close range, Connections and Data. Both read the machines' inspections,
//! and their code is in the wasm module of the explanations, which also show them.

mod ports;
mod stores;

use super::{Download, MODULE, Tab, ViewContext};
use crate::browser::dom::field_value;
use crate::browser::language::{current_language, fill, say};
use crate::session::handle::{Request, SessionHandle};
use crate::session::poll::{Schedule, use_report};
use crate::session::query::Encoded;
use crate::session::state::{SessionState, Subjects};
use crate::widgets::extras::{Extra, render_extra, render_tools};
use crate::widgets::heading::render_heading;
use crate::widgets::text::ETCD;
use crate::widgets::{ByIdentity, capture};
use draw::data::Subject;
use ports::Ports;
use std::rc::Rc;
use why::Facts;
use why_data::{Exhibit, Explanation, LinkState};
use world_view::Frame;
use yew::prelude::*;

/// Ports and files are news after a command, or when a process, a socket or a link has changed.
const SCHEDULE: Schedule = Schedule {
    version: |state| {
        let frame = &state.frame;
        let members = frame
            .members
            .iter()
            .flat_map(|it| [it.status as u64, it.cluster_id, it.peers.len() as u64]);
        let hosts = frame.hosts.iter().map(|it| it.listens.len() as u64);
        let links = frame.links.iter().map(|it| u64::from(it.cut) + 2 * it.lock as u64);
        let hash =
            members.chain(hosts).chain(links).fold(0, |hash: u64, it| hash.rotate_left(7) ^ it);
        [hash, state.command_count()]
    },
    rest_ticks: 2,
    ..Schedule::EVERY_MOMENT
};

pub(super) fn render(context: ViewContext<'_>) -> Html {
    match MODULE.get() {
        Some(module) => (module.render_survey)(context),
        None => html! { <Download session={context.session} /> },
    }
}

#[derive(Properties, PartialEq)]
struct Props {
    session: SessionHandle,
    epoch: u64,
    frame: Rc<Frame>,
    subjects: Subjects,
}

pub(super) fn render_loaded(ViewContext { session, state, tab, .. }: ViewContext<'_>) -> Html {
    let frame = state.diagram.stable_frame.clone();
    let props = Props { epoch: session.epoch(), session, frame, subjects: state.subjects.clone() };
    match tab {
        Tab::Data => html! { <DataTab ..props /> },
        _ => html! { <ConnectionsTab ..props /> },
    }
}

/// `None` until the first report has arrived.
#[hook]
fn use_survey<T: 'static>(props: &Props, survey: fn(&Facts) -> T) -> Rc<Option<Rc<T>>> {
    let query = Some(Encoded(timeline::Query::Diagnosis));
    let report = use_report(&props.session, props.epoch, SCHEDULE, query).report;
    use_memo(report.map(ByIdentity), |it| {
        Some(Rc::new(survey(&primitives::decode(it.as_ref()?).ok()?)))
    })
}

#[component]
fn ConnectionsTab(props: &Props) -> Html {
    let survey = use_survey(props, |facts| diagnosis::survey_connections(facts, None));
    let Some(all) = &*survey else { return html! { <div class="survey" /> } };
    let headline = draw::connections::headline(all, &current_language());
    html! {
        <div class="survey">
            { render_heading("connections-headline", &headline.text, headline.is_bad, Html::default()) }
            <Ports all={all.clone()} frame={props.frame.clone()} machine={props.subjects.machine.clone()} />
        </div>
    }
}

#[component]
fn DataTab(props: &Props) -> Html {
    let Props { session, frame, subjects, .. } = props;
    let survey = use_survey(props, diagnosis::survey_stores);
    let key = draw::history::parse_prefix(&subjects.data_key);
    let query = store_report::mvcc::Query { prefix: key.clone(), ..Default::default() };
    let polled = use_report(
        session,
        props.epoch,
        Schedule::EVERY_MOMENT,
        Some(query).filter(|_| !key.is_empty()),
    );
    let Some(stores) = &*survey else { return html! { <div class="survey" /> } };

    let report = polled.report.as_deref().and_then(Option::as_ref).filter(|_| polled.is_current);
    let subject = Subject { key: &key, holders: report.map_or(&[], |it| &it.holders) };
    let picture = draw::data::picture(stores, frame, subject, &current_language());
    let oninput = capture!([session], move |event: InputEvent| {
        let subjects = session.state().subjects.clone();
        session.request(Request::Subjects(Subjects {
            data_key: field_value(&event).into(),
            ..subjects
        }));
    });
    let field = html! {
        <input
            type="search"
            value={subjects.data_key.clone()}
            placeholder={say("Look for a key")}
            aria-label={say("Look for a key")}
            spellcheck="false"
            autocapitalize="off"
            data-testid="data-key"
            {oninput}
        />
    };
    html! {
        <div class="survey">
            { render_heading(
                "data-headline",
                &picture.headline.text,
                picture.headline.is_bad,
                render_tools(&[], render_extra(Extra::SelfStudy, field)),
            ) }
            { stores::render(&picture, frame, &subjects.data_key) }
        </div>
    }
}

/// The view that shows the broken link of an explanation's step, if one does.
pub(super) fn illustrate(
    facts: &[u8],
    explanation: &Explanation,
    exhibit: &Exhibit,
    state: &SessionState,
) -> Option<Html> {
    let facts = || primitives::decode::<Facts>(facts).ok();
    let frame = state.diagram.stable_frame.clone();
    match exhibit.chain.last()?.state {
        LinkState::Unreachable | LinkState::Rejected => {
            let all = diagnosis::survey_connections(&facts()?, explanation.command.as_ref());
            draw::connections::first_failure(&all)?;
            Some(html! { <Ports all={Rc::new(all)} {frame} machine={String::new()} /> })
        }
        LinkState::NotInUse | LinkState::Empty | LinkState::OtherCluster => {
            let stores = diagnosis::survey_stores(&facts()?);
            let picture =
                draw::data::picture(&stores, &frame, Subject::default(), &current_language());
            (stores.len() > 1).then(|| stores::render(&picture, &frame, ""))
        }
        _ => None,
    }
}

/// A member's disc, in the colours of the diagram.
fn render_disc(frame: &Frame, name: Option<&String>) -> Html {
    let member = frame.members.iter().find(|it| Some(&it.name) == name);
    let state = member.map_or("stopped", |it| match it.status {
        primitives::Status::Running => it.role.as_str(),
        status => status.as_str(),
    });
    html! { <span class="etcd-disc" data-state={state}><b translate="no">{ ETCD }</b>{ say(state) }</span> }
}

/// A flag with its value, and its place in a file.
fn render_setting(setting: &why_data::survey::Setting, has_place: bool) -> Html {
    let place = match &setting.line {
        Some((path, number)) => fill("{0}, line {1}", &[path, number]),
        None => fill("in no file", &[]),
    };
    html! {
        <li title={place.clone()}>
            <code translate="no">{ format!("{} {}", setting.name, setting.value) }</code>
            <span class="muted" hidden={!has_place}>{ place }</span>
            { for setting.pending.iter().map(|it| html! {
                <b>{ fill("its file has {0}, but etcd started without reading that", &[it]) }</b>
            }) }
        </li>
    }
}
