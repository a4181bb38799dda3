//! The key tree with its filter. Only the visible rows are rendered. The focus stays on the tree,
//! and the row that the keyboard acts on is its active descendant.

use super::ExplorerHandle;
use crate::browser::language::{current_language, say};
use crate::widgets::size::use_size;
use draw::registry::explorer::{Action, Explorer, Node, Row};
use draw::registry::resources::{Category, kubectl_name};
use draw::registry::{ROOT, format_count};
use web_sys::{Element, HtmlInputElement};
use yew::prelude::*;

/// Extra rows rendered above and below the visible ones.
const OVERSCAN: usize = 4;
/// The number of rows below an open directory that are scrolled into view with it.
const CHILDREN_REVEALED: i32 = 3;
/// The row height in pixels until a row has been measured.
const ROW_PX: i32 = 24;

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub(super) explorer: ExplorerHandle,
    /// Shows the treemap instead, on a small screen.
    pub(super) on_switch: Callback<MouseEvent>,
    /// Replaces the message for a filter that matches no key.
    #[prop_or_default]
    pub(super) no_match: Option<AttrValue>,
}

#[component]
pub(super) fn KeyTree(Props { explorer: handle, on_switch, no_match }: &Props) -> Html {
    let list = use_node_ref();
    let (_, height) = use_size(&list);
    let top_row = use_state_eq(|| 0);
    let row_px = use_state_eq(|| ROW_PX);
    let explorer = handle.state.borrow();
    let rows = explorer.row_count();
    let cursor = explorer.row_of(&explorer.cursor);
    let page = (height / *row_px) as usize;
    use_effect_with((height, rows > 0), {
        let list = list.clone();
        let row_px = row_px.setter();
        move |_| {
            let row = list.cast::<Element>().and_then(|it| it.query_selector(".tree-row").ok()?);
            if let Some(px) = row.map(|row| row.client_height()).filter(|px| *px > 0) {
                row_px.set(px);
            }
        }
    });
    use_effect_with((explorer.cursor.clone(), height > 0), {
        let list = list.clone();
        let px = *row_px;
        let is_open = explorer.row(cursor).is_some_and(|row| row.is_open);
        let wanted_px = px * if is_open { 1 + CHILDREN_REVEALED } else { 1 };
        move |_| {
            if let Some(list) = list.cast::<Element>() {
                let top = (cursor as i32).saturating_mul(px);
                list.set_scroll_top(list.scroll_top().max(top + wanted_px - height).min(top));
            }
        }
    });
    let onscroll = {
        let list = list.clone();
        let top_row = top_row.setter();
        let px = *row_px;
        Callback::from(move |_| {
            top_row.set(list.cast::<Element>().map_or(0, |it| it.scroll_top() / px))
        })
    };
    let onkeydown = {
        let handle = handle.clone();
        Callback::from(move |event: KeyboardEvent| {
            let is_plain = !(event.ctrl_key() || event.meta_key() || event.alt_key());
            let actions = key_actions(&handle.state.borrow(), &event.key(), page);
            if let Some(actions) = actions.filter(|_| is_plain) {
                event.prevent_default();
                actions.into_iter().for_each(|action| handle.on_action.emit(action));
            }
        })
    };
    let oninput = handle.on_action.reform(|event: InputEvent| {
        Action::Filter(event.target_unchecked_into::<HtmlInputElement>().value())
    });
    let first =
        (top_row.unsigned_abs() as usize).min(rows.saturating_sub(page)).saturating_sub(OVERSCAN);
    let last = (first + page + 2 * OVERSCAN + 1).min(rows);
    // The CSP forbids inline styles, so an empty SVG with a height serves as the spacer.
    let spacer = |rows: usize| {
        let height = (rows as u64 * u64::from(row_px.unsigned_abs())).to_string();
        html! { <svg class="spacer" width="1" {height} aria-hidden="true" /> }
    };
    let row = |at: usize| Some(render_row(at, explorer.row(at)?, at == cursor, &explorer, handle));
    html! {
        <div class="key-tree bar">
            <div class="key-tree-tools quiet">
                <input
                    type="search"
                    placeholder={say("Filter keys\u{2026}")}
                    aria-label={say("Filter keys")}
                    spellcheck="false"
                    autocapitalize="off"
                    data-testid="registry-filter"
                    value={explorer.filter.clone()}
                    {oninput}
                />
                <button class="registry-switch" onclick={on_switch}>{ say("Treemap") }</button>
            </div>
            <p class="hint" role="status" hidden={rows > 0 || explorer.filter.is_empty()}>
                { no_match.clone().unwrap_or_else(|| say("No keys match this filter.")) }
            </p>
            <div
                ref={list}
                class="key-tree-rows" data-figure=""
                role={(rows > 0).then_some("tree")}
                tabindex={(rows > 0).then_some("0")}
                aria-label={(rows > 0).then(|| say("Keys"))}
                aria-activedescendant={(first..last).contains(&cursor).then(|| row_id(&explorer, cursor))}
                translate="no"
                data-testid="registry-tree"
                {onscroll}
                {onkeydown}
            >
                { spacer(first) }
                <>{ for (first..last).filter_map(row) }</>
                { spacer(rows - last) }
            </div>
        </div>
    }
}

/// The running cluster's tree and the snapshot explorer's can be in the document together.
fn row_id(explorer: &Explorer, at: usize) -> String {
    format!("{}-row-{at}", if explorer.has_all_keys() { "file" } else { "tree" })
}

fn render_row(
    at: usize,
    row: Row,
    is_cursor: bool,
    explorer: &Explorer,
    handle: &ExplorerHandle,
) -> Html {
    let node = &row.node;
    let is_directory = row.node.is_directory;
    let path = AttrValue::from(draw::byte_text::display_key(&node.path));
    let name = node.label(&current_language());
    let is_resource = is_directory && node.parent() == ROOT.as_bytes();
    let alias = kubectl_name(&name).filter(|_| is_resource).map(|alias| format!(" ({alias})"));
    let hue = is_resource.then(|| Category::for_path(&path).class());
    let is_selected = explorer.selected.as_ref() == Some(node);
    let expanded = is_directory.then(|| row.is_open.to_string());
    let keys = is_directory.then(|| format_count(row.keys as u64));
    let id = row_id(explorer, at);
    let level = row.level.to_string();
    let on_action = handle.on_action.clone();
    let onclick = Callback::from(move |_| {
        activation_actions(&row).into_iter().for_each(|it| on_action.emit(it))
    });
    html! {
        <div
            key={at}
            {id}
            class={classes!("tree-row", hue, is_cursor.then_some("cursor"))}
            role="treeitem"
            aria-level={level}
            aria-expanded={expanded}
            aria-selected={is_selected.to_string()}
            title={path.clone()}
            data-key={path}
            {onclick}
        >
            <span class="tree-name">{ name }<i>{ alias }</i></span>
            <span class="tree-count">{ keys }</span>
        </div>
    }
}

/// The actions for a click or Enter on a row. The root stays open.
fn activation_actions(row: &Row) -> Vec<Action> {
    let mut actions = vec![Action::Select(row.node.clone())];
    match row.level {
        1 => actions = vec![Action::Zoom(row.node.clone())],
        _ if row.node.is_directory => actions.push(Action::Toggle(row.node.clone())),
        _ => {}
    }
    actions
}

/// The actions for a key press; `None` if the tree does not use that key.
fn key_actions(explorer: &Explorer, key: &str, page: usize) -> Option<Vec<Action>> {
    let at = explorer.row_of(&explorer.cursor);
    let row = explorer.row(at)?;
    let to = match key {
        "Enter" | " " => return Some(activation_actions(&row)),
        "ArrowRight" if !row.node.is_directory => at,
        "ArrowRight" if !row.is_open => return Some(vec![Action::Toggle(row.node)]),
        "ArrowLeft" if row.is_open && row.level > 1 => return Some(vec![Action::Toggle(row.node)]),
        "ArrowLeft" => match row.node.parent() {
            b"/" => 0,
            parent => explorer.row_of(&Node::directory(parent)),
        },
        "ArrowDown" | "ArrowRight" => at + 1,
        "ArrowUp" => at.saturating_sub(1),
        "PageDown" => at + page,
        "PageUp" => at.saturating_sub(page),
        "Home" => 0,
        "End" => usize::MAX,
        _ => return None,
    };
    Some(vec![Action::Cursor(explorer.row(to.min(explorer.row_count() - 1))?.node)])
}
