//! One side of a comparison: a branch's title, its headline, and one view of it.

use super::keys::{self, ComparedKeys};
use crate::app::controller::handle::ControllerHandle;
use crate::app::controller::timeline::{explain_in_branch, switch_branch};
use crate::browser::language::{current_language, fill, say};
use crate::session::branches::branch_label;
use crate::session::query::Query;
use crate::views::diagram::headline::Headline;
use crate::views::raft_log::RaftLogTab;
use crate::views::sequence::view::SequenceView;
use crate::widgets::ByIdentity;
use crate::widgets::button::{button, plain_button};
use crate::widgets::figure::{render_figure, use_drawing};
use crate::widgets::size::use_size;
use draw::View;
use frame::{FromLab, ToLab};
use std::rc::Rc;
use world_view::Frame;
use yew::prelude::*;

/// The virtual time between two queries for the sequence diagram while time runs.
const SEQUENCE_REFRESH_US: u64 = 200_000;

/// Both sides show the same tab.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum SideTab {
    #[default]
    Cluster,
    Sequence,
    Log,
    Keys,
}

impl SideTab {
    const ALL: &[SideTab] = &[SideTab::Cluster, SideTab::Sequence, SideTab::Log, SideTab::Keys];

    fn title_and_testid(self) -> (AttrValue, &'static str) {
        match self {
            SideTab::Cluster => (say("Cluster"), "compare-cluster"),
            SideTab::Sequence => (say("Sequence"), "compare-sequence"),
            SideTab::Log => (say("Raft log"), "compare-log"),
            SideTab::Keys => (say("Keys"), "compare-keys"),
        }
    }

    /// The query for data that a frame lacks. It is sent again whenever it changes.
    fn query(self, frame: &Frame) -> Option<SideQuery> {
        match self {
            SideTab::Cluster | SideTab::Log => None,
            SideTab::Sequence => {
                let grain_us = if frame.held { 1 } else { SEQUENCE_REFRESH_US };
                let end_us = frame.time_us / grain_us * grain_us;
                Some(SideQuery::Sequence { end_us })
            }
            SideTab::Keys => Some(SideQuery::Keys { version: keys::keys_version(frame) }),
        }
    }
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum SideQuery {
    Sequence { end_us: u64 },
    Keys { version: u64 },
}

impl Query for SideQuery {
    type Report = FromLab;

    fn into_message(self, call: u64) -> ToLab {
        match self {
            SideQuery::Sequence { end_us } => {
                timeline::sequence::Query { end_us, elections_only: false }.into_message(call)
            }
            SideQuery::Keys { .. } => keys::key_query().into_message(call),
        }
    }

    fn decode(reply: FromLab) -> Option<FromLab> {
        Some(reply)
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub(super) controller: ControllerHandle,
    pub(super) branch: usize,
    pub(super) title: String,
    /// The terminal belongs to this branch.
    pub(super) is_current: bool,
    /// `None` until the branch has been replayed.
    pub(super) frame: Option<Rc<Frame>>,
    pub(super) failure: Option<String>,
    /// Changes with every seek, after which queries are repeated.
    pub(super) epoch: u64,
    pub(super) is_still: bool,
    pub(super) tab: SideTab,
    pub(super) on_tab: Callback<SideTab>,
    /// Sends a query to this branch's conductor.
    pub(super) send: Callback<SideQuery>,
    /// The newest replies to the queries of this side and of the opposite one.
    pub(super) reply: Option<Rc<FromLab>>,
    pub(super) opposite_reply: Option<Rc<FromLab>>,
}

#[component]
pub(super) fn Side(props: &Props) -> Html {
    let Props { controller, branch, frame, tab, .. } = props;
    let query = frame.as_ref().and_then(|frame| tab.query(frame));
    use_effect_with((query, props.epoch, props.send.clone()), |(query, _, send)| {
        if let Some(query) = query {
            send.emit(*query);
        }
    });
    let tab_button = |it: &SideTab| {
        let (title, testid) = it.title_and_testid();
        let it = *it;
        let onclick = props.on_tab.reform(move |_: MouseEvent| it);
        button(testid, title).key(testid).pressed(it == *tab).on_click(onclick)
    };
    let name = branch_label(*branch);
    let branch = *branch;
    let content = match (frame, &props.failure) {
        (_, Some(text)) => {
            let text = fill("Branch {0} could not be replayed: {1}", &[&name, text]);
            html! { <p key="failure" class="side-note bad" role="alert">{ text }</p> }
        }
        (None, None) => html! {
            <p key="waiting" class="side-note">
                { fill("Replaying branch {0}\u{2026}", &[&name]) }
            </p>
        },
        (Some(frame), None) => html! {
            <div key="view" class="side-content">
                <div class="side-headline">
                    <Headline
                        session={controller.session()}
                        frame={frame.clone()}
                        started=true
                        is_setting_up=false
                    />
                </div>
                <div class="tab">{ render_tab_content(props, frame) }</div>
            </div>
        },
    };
    html! {
        <section
            class="pane comparison-side"
            aria-label={fill("Branch {0}", &[&name])}
            data-testid="comparison-side"
            data-name={name}
            data-current={props.is_current.to_string()}
            data-time-ms={frame.as_ref().map(|frame| (frame.time_us / 1000).to_string())}
        >
            <div class="tab-bar">
                { plain_button(&props.title).class("borderless side-title")
                    .title(say("Use the terminal in this branch")).with("translate", "no")
                    .with("aria-current", props.is_current.then_some("true"))
                    .on_click(controller.on_click(move |controller| switch_branch(controller, branch))) }
                <div class="tab-list" role="group" aria-label={say("Views")}>
                    { for SideTab::ALL.iter().map(tab_button) }
                </div>
            </div>
            { content }
        </section>
    }
}

fn render_tab_content(props: &Props, frame: &Rc<Frame>) -> Html {
    let controller = props.controller.clone();
    let frame = Rc::clone(frame);
    match props.tab {
        SideTab::Cluster => html! { <Diagram {controller} {frame} is_still={props.is_still} /> },
        SideTab::Sequence => {
            let sequence = match props.reply.as_deref() {
                Some(FromLab::Timeline { answer, .. }) => {
                    primitives::decode(answer).unwrap_or_default()
                }
                _ => Default::default(),
            };
            html! { <SequenceView sequence={Rc::new(sequence)} /> }
        }
        SideTab::Log => {
            let branch = props.branch;
            let on_question = Callback::from(move |it| explain_in_branch(&controller, branch, it));
            html! { <RaftLogTab {on_question} {frame} /> }
        }
        SideTab::Keys => {
            let [reply, opposite_reply] =
                [&props.reply, &props.opposite_reply].map(|it| it.clone().map(ByIdentity));
            html! { <ComparedKeys {reply} {opposite_reply} /> }
        }
    }
}

#[derive(Properties, PartialEq)]
struct DiagramProps {
    controller: ControllerHandle,
    frame: Rc<Frame>,
    is_still: bool,
}

/// The Raft diagram without its controls, which would act on the current branch only.
#[component]
fn Diagram(props: &DiagramProps) -> Html {
    let node = use_node_ref();
    let (width, height) = use_size(&node);
    let view = View {
        width: f64::from(width),
        height: f64::from(height),
        still: props.is_still,
        kubernetes: props.controller.state().session.params.options.kubernetes,
        language: current_language(),
        ..View::default()
    };
    let drawing = use_drawing(view, &|view| draw::draw(&props.frame, view));
    let description = draw::wording::describe(&props.frame, &current_language()).join(" ");
    html! { <div class="picture" ref={node}>{ render_figure(&drawing, description, None) }</div> }
}
