//! The Raft log tab: the members' logs with the contents of their entries, in one grid per cluster.

use super::ViewContext;
use crate::browser::language::{fill, say};
use crate::session::handle::{Request, SessionHandle};
use crate::widgets::callback;
use crate::widgets::extras::{Extra, use_extras};
use crate::widgets::log_grid::{Clicks, LogGridView};
use crate::widgets::size::use_drawing_size;
use crate::widgets::text::render_code_spans;
use draw::log::{Content, LogGrid, Target};
use draw::{Cluster, Highlights};
use std::rc::Rc;
use why_data::Question;
use world_view::Frame;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) on_question: Callback<Question>,
    pub(crate) frame: Rc<Frame>,
    #[prop_or_default]
    pub(crate) highlights: Rc<Highlights>,
}

pub(crate) fn render(ViewContext { session, state, .. }: ViewContext<'_>) -> Html {
    // During a replay the tab shows the same moment as the diagram.
    let (frame, highlights) = match state.diagram.replays.highlights() {
        Some(highlights) => (state.diagram_frame(), highlights),
        None => (state.diagram.stable_frame.clone(), Rc::default()),
    };
    html! { <SessionsLog {session} {frame} {highlights} /> }
}

#[derive(Properties, PartialEq)]
struct SessionProps {
    session: SessionHandle,
    frame: Rc<Frame>,
    highlights: Rc<Highlights>,
}

/// The same callback in every render spares the grids those in which nothing has changed.
#[component]
fn SessionsLog(SessionProps { session, frame, highlights }: &SessionProps) -> Html {
    let on_question =
        use_callback(session.clone(), |it, session| session.request(Request::Why(it)));
    html! { <RaftLogTab {on_question} frame={frame.clone()} highlights={highlights.clone()} /> }
}

#[component]
pub(crate) fn RaftLogTab(props: &Props) -> Html {
    let node = use_node_ref();
    let (width, _) = use_drawing_size(&node);
    let explains = use_extras().has(Extra::Why);
    let mut clusters = draw::clusters(&props.frame);
    clusters.retain(|it| it.members.iter().any(|member| member.last_index > 0));

    // The indexes of different clusters are unrelated.
    let render = |cluster: &Cluster| {
        let grid = LogGrid::with_contents(cluster, &props.highlights, width.into());
        let id = format!("{:x}", cluster.id);
        let title = (clusters.len() > 1).then(|| fill("Raft log of cluster {0}", &[&id]));
        html! { <ClusterLog key={id} on_question={props.on_question.clone()} {grid} {title} /> }
    };
    let empty = say(
        "No log entries yet. Once etcd runs, every write adds one, such as `etcdctl put name Alice`.",
    );
    html! {
        <div
            ref={node}
            class={classes!("raft-logs", explains.then_some("explains"))}
            data-testid="logs"
            data-figure=""
            tabindex="0"
            role="group"
            aria-label={say("Raft logs of the members")}
        >
            if clusters.is_empty() {
                <p class="hint">{ render_code_spans(&empty) }</p>
            } else {
                { for clusters.iter().map(render) }
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct ClusterProps {
    on_question: Callback<Question>,
    grid: LogGrid,
    title: Option<String>,
}

#[component]
fn ClusterLog(ClusterProps { on_question, grid, title }: &ClusterProps) -> Html {
    let ask = callback!([on_question, grid], move |target| {
        question_about(&grid, target).into_iter().for_each(|it| on_question.emit(it));
    });
    html! {
        <>
            <h3 hidden={title.is_none()}>{ title.clone() }</h3>
            <LogGridView grid={grid.clone()} clicks={Clicks::Ask(ask)} />
        </>
    }
}

fn question_about(grid: &LogGrid, target: Target) -> Option<Question> {
    let (index, row) = match target {
        Target::Index(index) => return Some(Question::Entry { index, term: None }),
        Target::Cell { row, index } => (index, &grid.rows[row]),
        _ => return None,
    };
    let column = grid.indexes.iter().position(|it| *it == index)?;
    let Content::Entry(entry) = &row.cells[column].content else { return None };
    Some(Question::Entry { index, term: Some(entry.term) })
}
