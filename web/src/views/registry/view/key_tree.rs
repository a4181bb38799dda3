//! The key tree, with a column for each level. Only the visible rows are rendered. The focus stays on
//! a column, and its open row is the active descendant.

use super::ExplorerHandle;
use crate::browser::language::{fill, say};
use crate::widgets::extras::{Extra, render_extra};
use crate::widgets::size::use_size;
use crate::widgets::{capture, use_watch};
use draw::byte_text::display_key;
use draw::registry::explorer::{Action, Explorer};
use draw::registry::format_count;
use draw::registry::paths::Part;
use draw::registry::resources::kubectl_name;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use world_view::kubernetes::WriteKind;
use yew::prelude::*;

/// Extra rows rendered above and below the visible ones.
const OVERSCAN: usize = 4;
/// The row height in pixels until a row has been measured.
const ROW_PX: i32 = 26;
/// The rows of a column that is hidden.
const HIDDEN_ROWS: usize = 30;
const COLUMNS_MAX: usize = 3;

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub(super) explorer: ExplorerHandle,
    /// Replaces the message for a filter that matches no key.
    pub(super) no_match: Option<AttrValue>,
}

#[component]
pub(super) fn KeyTree(Props { explorer: handle, no_match }: &Props) -> Html {
    let tree = use_node_ref();
    // The column that the user has gone to. A phone shows only that one.
    let entered = use_state(|| None::<usize>);
    let explorer = handle.state.borrow();
    let columns = explorer.columns();
    let entered_column = *entered;
    let current = entered.unwrap_or(0).min(columns.len().saturating_sub(1));
    let has_moved = use_mut_ref(|| false);
    use_effect({
        let tree = tree.clone();
        let has_moved = has_moved.clone();
        move || {
            let column = tree.cast::<Element>().filter(|_| has_moved.take());
            let column = column.and_then(|it| it.query_selector(".current > [role=tree]").ok()?);
            column.and_then(|it| it.dyn_into::<HtmlElement>().ok()?.focus().ok());
        }
    });
    let enter = Callback::from(move |column| {
        has_moved.replace(true);
        entered.set(Some(column));
    });

    let onkeydown = capture!([handle, enter], move |event: KeyboardEvent| {
        let is_plain = !(event.ctrl_key() || event.meta_key() || event.alt_key());
        let target = event.target_unchecked_into::<Element>();
        let column = target.get_attribute("data-column").and_then(|it| it.parse().ok());
        let explorer = handle.state.borrow();
        let column = column.unwrap_or_else(|| explorer.cursor_column());
        let outcome = explorer.action_for_key(column, &event.key());
        drop(explorer);
        if let Some((column, action)) =
            outcome.filter(|_| is_plain && target.tag_name() != "BUTTON")
        {
            event.prevent_default();
            handle.on_action.emit(action);
            enter.emit(column);
        }
    });

    let first = columns.len().saturating_sub(COLUMNS_MAX).min(entered_column.unwrap_or(usize::MAX));
    let is_empty = columns.first().is_none_or(|it| it.rows.is_empty());
    let column = |at: usize| {
        html! {
            <KeyColumn
                key={at}
                explorer={handle.clone()}
                {at}
                is_first={at == first}
                is_current={at == current.max(first)}
                enter={enter.clone()}
            />
        }
    };
    html! {
        <div
            ref={tree}
            class="key-tree"
            tabindex="-1"
            data-figure=""
            data-testid="registry-tree"
            {onkeydown}
        >
            <p class="hint" role="status" hidden={!is_empty || explorer.filter.is_empty()}>
                { no_match.clone().unwrap_or_else(|| say("No keys match this filter.")) }
            </p>
            <>{ for (first..columns.len()).take(COLUMNS_MAX).filter(|_| !is_empty).map(column) }</>
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct ColumnProps {
    explorer: ExplorerHandle,
    at: usize,
    /// No column is shown before it.
    is_first: bool,
    is_current: bool,
    enter: Callback<usize>,
}

#[component]
fn KeyColumn(props: &ColumnProps) -> Html {
    let ColumnProps { explorer: handle, at, enter, .. } = props;
    let list = use_node_ref();
    let (_, height) = use_size(&list);
    let top_px = use_state_eq(|| 0);
    let explorer = handle.state.borrow();
    let none = Default::default();
    let column = explorer.columns().get(*at).unwrap_or(&none);
    let row = list.cast::<Element>().and_then(|it| it.query_selector(".tree-row").ok()?);
    let row_px = row.map(|it| it.client_height()).filter(|px| *px > 0).unwrap_or(ROW_PX);
    let watched = (column.directory.clone(), column.open, height > 0);
    use_watch(watched, list.clone(), move |(_, open, _), list| {
        if let Some(list) = list.cast::<Element>() {
            let top = (open.unwrap_or(0) as i32).saturating_mul(row_px);
            list.set_scroll_top(list.scroll_top().max(top + row_px - height).min(top));
        }
    });
    let onscroll = capture!([top_px = top_px.setter()], move |event: Event| top_px
        .set(event.target_unchecked_into::<Element>().scroll_top()));

    let count = column.rows.len();
    let page = if height > 0 { (height / row_px) as usize } else { HIDDEN_ROWS };
    let top = (*top_px / row_px).unsigned_abs() as usize;
    let first = top.min(count.saturating_sub(page)).saturating_sub(OVERSCAN);
    let last = (first + page + 2 * OVERSCAN + 1).min(count);
    // The CSP forbids inline styles, so an empty SVG with a height serves as the spacer.
    let spacer = |rows: usize| {
        let height = (rows as u64 * u64::from(row_px.unsigned_abs())).to_string();
        html! { <svg class="spacer" width="1" {height} aria-hidden="true" /> }
    };
    let folded = column.folded.map(|(resources, keys)| {
        html! {
            <div
                class="tree-row folded"
                role="treeitem"
                data-testid="registry-unfold"
                onclick={handle.action_callback(Action::Unfold)}
            >
                <span class="tree-name">{ fill("{0} more", &[&resources]) }</span>
                <span class="tree-count">{ format_count(keys as u64) }</span>
            </div>
        }
    });

    let title = match column.part {
        Some(part) => say(part.label()),
        None if column.directory.is_empty() => say("All keys"),
        None => display_key(&column.directory).into(),
    };
    let active = column.open.filter(|it| (first..last).contains(it));
    let earlier = explorer.neighbour_column(*at, -1);
    html! {
        <div
            class={classes!("key-column", props.is_current.then_some("current"), props.is_first.then_some("first"))}
            data-part={column.part.map(Part::label)}
        >
            <p>
                <button
                    class="link-like"
                    hidden={earlier.is_none()}
                    data-testid="registry-up"
                    onclick={enter.reform(move |_| earlier.unwrap_or(0))}
                >
                    { "\u{2039} " }{ say("Back") }
                </button>
                <span>{ &title }</span>
            </p>
            if count == 0 {
                <p class="hint">{ say("None. This resource is cluster-scoped.") }</p>
            }
            <div
                ref={list}
                class="key-tree-rows"
                hidden={count == 0}
                role="tree"
                tabindex="0"
                aria-label={title}
                aria-activedescendant={active.map(|row| row_id(&explorer, *at, row))}
                data-column={at.to_string()}
                {onscroll}
            >
                { spacer(first) }
                <>{ for (first..last).filter_map(|row| render_row(props, &explorer, row)) }</>
                { spacer(count - last) }
                { folded }
            </div>
        </div>
    }
}

/// The running cluster's tree and the snapshot explorer's can be in the document together.
fn row_id(explorer: &Explorer, column: usize, row: usize) -> String {
    format!("{}-row-{column}-{row}", if explorer.has_all_keys() { "file" } else { "tree" })
}

fn render_row(props: &ColumnProps, explorer: &Explorer, row: usize) -> Option<Html> {
    let at = props.at;
    let column = explorer.columns().get(at)?;
    let node = explorer.node(at, row)?;
    let path = AttrValue::from(display_key(&node.path));
    let name = display_key(&node.path[column.directory.len()..]);
    let alias =
        kubectl_name(name.trim_end_matches('/')).filter(|_| column.part == Some(Part::Resource));
    let is_open = column.open == Some(row);
    let mark = explorer.mark(&node).map(|kind| match kind {
        _ if node.is_directory => {
            let title = say("The last command has written keys here");
            html! { <span class="tree-mark" role="img" aria-label={&title} {title} /> }
        }
        WriteKind::Create => html! { <span class="chip good">{ say("new") }</span> },
        _ => html! { <span class="chip accent">{ say("changed") }</span> },
    });

    let handle = props.explorer.clone();
    let enter = props.enter.clone();
    let own = node.clone();
    let onclick = move |event: MouseEvent| {
        // Where the columns stand side by side, the arrow keys go on from the clicked row.
        let target = event.target_unchecked_into::<Element>();
        let width = |css| Some(target.closest(css).ok()??.client_width());
        let is_alone = width(".key-column") == width(".key-tree");
        handle.on_action.emit(Action::Select(own.clone()));
        let next = handle.state.borrow().neighbour_column(at, 1);
        enter.emit(next.filter(|_| is_alone).unwrap_or(at));
    };
    Some(html! {
        <div
            key={row}
            id={row_id(explorer, at, row)}
            class={classes!("tree-row", is_open.then_some("open"))}
            role="treeitem"
            aria-expanded={node.is_directory.then(|| is_open.to_string())}
            aria-selected={(explorer.selected.as_ref() == Some(&node)).to_string()}
            title={path.clone()}
            data-key={path}
            {onclick}
        >
            <span class="tree-name" translate="no">
                { if name.is_empty() { "\"\"".into() } else { name } }
                { for alias.map(|it| render_extra(Extra::Answers, html! { <i>{ " " }{ it }</i> })) }
            </span>
            { mark }
            <span class="tree-count" hidden={!node.is_directory}>
                { format_count(column.rows[row].keys as u64) }
            </span>
        </div>
    })
}
