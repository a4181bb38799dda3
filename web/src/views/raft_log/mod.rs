//! The Raft log tab: the members' logs aligned by index, with one table per cluster.
//!
//! Cells have the colours of the log tails in the diagram. A tick marks applied entries, and a
//! triangle the leader's match index for that member.

use super::ViewContext;
use crate::browser::language::{fill, say};
use crate::session::handle::SessionHandle;
use crate::session::why_button::ask_callback;
use crate::widgets::auto_scroll::{AutoScroll, GrowthDirection, follow_on_resize, scroll_handler};
use crate::widgets::text::render_code_spans;
use draw::{Cluster, texts};
use frame::{Frame, LogCell, MemberView};
use std::rc::Rc;
use why::Question;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) session: SessionHandle,
    pub(crate) frame: Rc<Frame>,
    pub(crate) started: bool,
    /// Whether the tab is visible. Scrolling a hidden tab would force a needless layout.
    pub(crate) is_visible: bool,
}

/// The number of most recent indexes shown.
const COLUMNS: usize = 12;
/// Labels of bootstrap entries. They are collapsed if there are at least `BOOTSTRAP_MIN`.
const BOOTSTRAP: [&str; 4] = ["add ", "publish ", "version ", "empty"];
const BOOTSTRAP_MIN: usize = 3;
/// Longer labels are shortened in the middle, since keys usually differ at the end.
const LABEL_MAX: usize = 15;
/// The classes of a cell and their meanings.
const LEGEND: [(&str, &str); 6] = texts([
    ("committed", "committed"),
    ("earlier", "earlier term"),
    ("pending", "not committed"),
    ("conflict", "conflict"),
    ("applied", "applied"),
    ("matched", "match index"),
]);

#[component]
pub(crate) fn RaftLogTab(props: &Props) -> Html {
    let clusters = draw::clusters(&props.frame);
    let shows_all = use_state(|| false);
    let folded = |cluster: &Cluster| {
        if *shows_all { 0 } else { count_bootstrap_columns(cluster, &newest_indexes(cluster)) }
    };
    let folds: Vec<usize> = clusters.iter().map(folded).collect();
    let columns: Vec<Vec<u64>> = clusters.iter().map(newest_indexes).collect();
    let unfold = {
        let shows_all = shows_all.clone();
        Callback::from(move |_: MouseEvent| shows_all.set(true))
    };
    // Stacked tables share one cell width.
    let widest = columns.iter().map(Vec::len).max().unwrap_or(0);
    let several = (clusters.len() > 1).then_some(widest);
    let node = use_node_ref();
    // If the table overflows, keep the newest entries in view.
    let end = use_mut_ref(|| AutoScroll::new(GrowthDirection::Right));
    let onscroll = scroll_handler(&node, &end);
    use_effect_with((), {
        let node = node.clone();
        let end = end.clone();
        move |()| follow_on_resize(node, end)
    });
    let newest = columns.iter().filter_map(|at| at.last().copied()).max();
    use_effect_with((newest, props.is_visible), {
        let node = node.clone();
        move |(_, seen)| {
            if *seen {
                end.borrow_mut().scroll_to_end(&node);
            }
        }
    });
    let has_long_names = props.frame.members.iter().any(|member| member.name.len() > 3);
    let is_empty = columns.iter().all(Vec::is_empty);
    let key = |(class, meaning): &(&'static str, &'static str)| {
        html! { <li><i class={classes!("entry", *class)} />{ say(meaning) }</li> }
    };
    html! {
        <>
            <div
                ref={node}
                {onscroll}
                class={classes!("matrix", has_long_names.then_some("long-names"))}
                data-testid="logs" data-figure=""
                tabindex="0"
                role="group"
                aria-label={say("Raft logs of the members")}
            >
                if is_empty {
                    <p class="empty">
                        {
                            render_code_spans(&say(
                                "No log entries yet. Once etcd runs, every write adds one, such as \
                                 `etcdctl put name Alice`.",
                            ))
                        }
                    </p>
                } else {
                    { for clusters.iter().zip(&columns).zip(&folds).map(|((cluster, at), folded)| {
                        render_table(&props.session, cluster, at, several, *folded, &unfold)
                    }) }
                }
            </div>
            <ul class="log-legend" data-figure="" hidden={is_empty}>{ for LEGEND.iter().map(key) }</ul>
        </>
    }
}

/// The newest indexes of a cluster's logs, oldest first.
fn newest_indexes(cluster: &Cluster) -> Vec<u64> {
    let cells = cluster.members.iter().flat_map(|m| m.cells.iter());
    let mut all = Vec::from_iter(cells.map(|cell| cell.index));
    all.sort();
    all.dedup();
    all.split_off(all.len().saturating_sub(COLUMNS))
}

/// The logs of one cluster; indexes of different clusters are unrelated. If there are several
/// clusters, `several` is the column count of the widest table.
fn render_table(
    session: &SessionHandle,
    cluster: &Cluster,
    columns: &[u64],
    several: Option<usize>,
    folded: usize,
    unfold: &Callback<MouseEvent>,
) -> Html {
    let blanks = several.unwrap_or(0).saturating_sub(columns.len());
    let head = |index: &u64| {
        let cells = cluster.members.iter().flat_map(|member| &member.cells);
        let is_narrow = cells.filter(|cell| cell.index == *index).all(is_publish);
        let onclick = ask_callback(session, Question::Entry { index: *index, term: None });
        html! {
            <th key={*index} scope="col" class={is_narrow.then_some("narrow")}>
                <button
                    class="why-entry"
                    title={fill("Why is entry {0} in the log?", &[index])}
                    data-testid="why-entry"
                    {onclick}
                >
                    { *index }
                </button>
            </th>
        }
    };
    let (early, columns) = columns.split_at(folded);
    let row = |member: &&MemberView| render_row(session, member, early, columns, cluster);
    let title = match several {
        Some(_) => fill("Raft log of cluster {0}", &[&format!("{:x}", cluster.id)]),
        None => fill("Raft log", &[]),
    };
    html! {
        <div key={cluster.id.to_string()} class="one-log">
            <table>
                <caption class={several.is_none().then_some("unseen")}>{ title }</caption>
                <thead>
                    <tr>
                        <th scope="col" class="corner">{ say("Index") }</th>
                        if let [first, .., last] = early {
                            <th key="early" scope="col" class="early">
                                { format!("{first}\u{2013}{last}") }
                            </th>
                        }
                        { for columns.iter().map(head) }
                        { for (0..blanks).map(|_| html! { <td /> }) }
                    </tr>
                </thead>
                <tbody>{ for cluster.members.iter().map(row) }</tbody>
            </table>
            if let [first, .., last] = early {
                <button class="link-like" onclick={unfold.clone()}>
                    { fill("Show entries {0} to {1}", &[first, last]) }
                </button>
            }
        </div>
    }
}

/// The number of leading columns that hold only bootstrap entries.
fn count_bootstrap_columns(cluster: &Cluster, columns: &[u64]) -> usize {
    let cells = || cluster.members.iter().flat_map(|m| m.cells.iter());
    let is_early = |index: &&u64| {
        let mut column_cells = cells().filter(|cell| cell.index == **index);
        column_cells.all(|cell| BOOTSTRAP.iter().any(|label| cell.label.starts_with(label)))
    };
    let count = columns.iter().take_while(is_early).count();
    // Do not collapse them if they are the only entries.
    if count < BOOTSTRAP_MIN || count == columns.len() { 0 } else { count }
}

/// A member writes this entry each time it starts. It gets less space than the user's writes.
fn is_publish(cell: &LogCell) -> bool {
    cell.label.starts_with("publish ")
}

/// `put /k/\u{2026}801`.
fn shorten_label(label: &str) -> String {
    let count = label.chars().count();
    if count <= LABEL_MAX {
        return label.into();
    }
    let start: String = label.chars().take(LABEL_MAX - 5).collect();
    let end: String = label.chars().skip(count - 4).collect();
    format!("{start}\u{2026}{end}")
}

fn render_row(
    session: &SessionHandle,
    member: &MemberView,
    early: &[u64],
    columns: &[u64],
    cluster: &Cluster,
) -> Html {
    let matched = cluster
        .leader()
        .and_then(|l| l.matches.iter().find(|(name, _)| *name == member.name))
        .map(|(_, index)| *index);
    let is_leader = cluster.leader_with_quorum().is_some_and(|leader| leader.name == member.name);
    let cell = |index: &u64| {
        let cell = member.cells.iter().find(|c| c.index == *index);
        let question = cell.map(|it| Question::Entry { index: it.index, term: Some(it.term) });
        let onclick = question.map(|question| ask_callback(session, question));
        html! {
            <td
                key={*index}
                {onclick}
                class={cell_classes(member, cell, cluster, matched == Some(*index))}
                title={cell_tooltip(member, cell)}
            >
                <span class="entry-term" translate="no">
                    { cell.map(|c| format!("t{}", c.term)).unwrap_or_default() }
                </span>
                <span class="entry-label" lang="en">
                    {
                        cell.map(|c| {
                            if is_publish(c) { "start".into() } else { shorten_label(&c.label) }
                        })
                        .unwrap_or_default()
                    }
                </span>
                <span class="unseen">
                    { say(cell.map_or(texts("none"), |c| cell_state(member, c))) }
                </span>
            </td>
        }
    };
    html! {
        <tr key={member.name.clone()}>
            <th scope="row" translate="no" class={is_leader.then_some("is-leader")}>
                <span>{ &member.name }</span>
            </th>
            if !early.is_empty() { <td key="early" class="early">{ "\u{2026}" }</td> }
            { for columns.iter().map(cell) }
        </tr>
    }
}

fn cell_classes(
    member: &MemberView,
    cell: Option<&LogCell>,
    cluster: &Cluster,
    is_matched: bool,
) -> Classes {
    let Some(cell) = cell else { return classes!("gap") };
    classes!(
        "entry",
        draw::entry_class(cell, member, cluster),
        (cell.index <= member.applied).then_some("applied"),
        is_matched.then_some("matched"),
    )
}

fn cell_state(member: &MemberView, cell: &LogCell) -> &'static str {
    texts(match cell.index {
        index if index <= member.applied => "applied",
        index if index <= member.commit => "committed",
        _ => "not committed",
    })
}

fn cell_tooltip(member: &MemberView, cell: Option<&LogCell>) -> Option<String> {
    let cell = cell?;
    let LogCell { index, term, label, .. } = cell;
    let state = say(cell_state(member, cell));
    let text =
        fill("Entry {1} on {0}, term {2}: {3} ({4})", &[&member.name, index, term, label, &state]);
    let meaning = say("A member publishes its name and client URLs each time it starts.");
    Some(if is_publish(cell) { format!("{text}\n{meaning}") } else { text })
}

pub(crate) fn render(ViewContext { session, state, is_shown, .. }: ViewContext<'_>) -> Html {
    // During a replay the table shows the same moment as the diagram.
    let is_replayed = is_shown && state.diagram.replays.is_playing();
    let frame =
        if is_replayed { state.diagram_frame() } else { state.diagram.stable_frame.clone() };
    html! { <RaftLogTab {session} {frame} started={state.started} is_visible={is_shown} /> }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_key_keeps_its_end() {
        assert_eq!(shorten_label("put name"), "put name");
        assert_eq!(shorten_label("put /key/00000801"), "put /key/0\u{2026}0801");
    }

    #[test]
    fn bootstrap_entries_collapse_once_other_entries_follow() {
        let cells = |labels: &[&str]| {
            let cell = |(at, label): (usize, &&str)| LogCell {
                index: at as u64 + 1,
                term: 1,
                label: (*label).into(),
            };
            labels.iter().enumerate().map(cell).collect()
        };
        let fold = |labels: &[&str]| {
            let member =
                MemberView { name: "m1".into(), cells: cells(labels), ..MemberView::default() };
            let frame = Frame { members: vec![member], ..Frame::default() };
            let clusters = draw::clusters(&frame);
            count_bootstrap_columns(&clusters[0], &newest_indexes(&clusters[0]))
        };
        assert_eq!(fold(&["add m1", "add m2", "empty", "publish m1"]), 0);
        assert_eq!(fold(&["add m1", "add m2", "empty", "publish m1", "put a"]), 4);
        assert_eq!(fold(&["put a", "add m4", "empty", "put b"]), 0);
    }
}
