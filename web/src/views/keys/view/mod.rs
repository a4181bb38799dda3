//! The key panel: stored keys as a tree or a sorted list, in a virtualised grid. The focus stays on
//! the grid; the row that the keyboard acts on is its active descendant.

pub(crate) mod row;

use super::{KeyResults, KeysEvent, Keyspace, Kind, Row, Viewport};
use crate::page::keyboard;
use crate::page::language::{fill, say};
use crate::state::Event;
use crate::views::explanation::Question;
use crate::views::explanation::view::render_why_button;
use crate::widgets::ControllerHandle;
use crate::widgets::goals::render_code_spans;
use draw::{plural, texts};
use row::{render_detail, render_header, render_row};
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, HtmlInputElement};
use yew::prelude::*;

/// Extra rows rendered above and below the visible ones.
const OVERSCAN: usize = 10;
/// A name with more characters than this, including its indent, takes the space of other columns.
const LONG_NAME_CHARS: usize = 18;

#[derive(Properties)]
pub(crate) struct Props {
    pub(crate) controller: ControllerHandle,
    pub(crate) keys: Rc<Keyspace>,
}

impl PartialEq for Props {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.keys, &other.keys) && self.controller == other.controller
    }
}

#[component]
pub(crate) fn KeyPanel(props: &Props) -> Html {
    let Props { controller, keys } = props;
    let grid = use_node_ref();
    let before = use_mut_ref(|| (keys.detail.is_some(), None));
    use_effect({
        let grid = grid.clone();
        let controller = controller.clone();
        let keys = Rc::clone(keys);
        move || {
            let now =
                (keys.detail.is_some(), keys.results.as_ref().map(|seen| seen.fetched_for.clone()));
            let was = before.replace(now.clone());
            let Some(grid) = grid.cast::<HtmlElement>() else { return };
            if was.1 != now.1 {
                grid.set_scroll_top(0);
            }
            if was.0 != now.0 {
                move_focus(now.0, &grid);
            }
            report_viewport(&grid, &controller);
        }
    });
    let onkeydown = {
        let controller = controller.clone();
        let grid = grid.clone();
        Callback::from(move |event: KeyboardEvent| {
            let is_taken = grid.cast().is_some_and(|grid| handle_key(&controller, &grid, &event));
            if is_taken {
                event.prevent_default();
            }
        })
    };
    let is_open = keys.detail.is_some();
    html! {
        <div class="keys-panel" data-testid="keys" {onkeydown}>
            <div class="keys-head">
                <div class="keys-tools" hidden={is_open}>{ render_toolbar(controller, keys) }</div>
                <div class="keys-tools" hidden={!is_open}>
                    { render_button(controller, BACK, "key-back", None, KeysEvent::Detail(None)) }
                    <span key="why" class="why-slot">
                        { for keys.detail.iter().map(|key| render_why_button(controller, Question::Key(key.to_vec()), "why-key", true)) }
                    </span>
                </div>
                <p class="hint" hidden={is_open} data-testid="keys-status">
                    { format_status(keys) }
                </p>
            </div>
            { render_rows(controller, keys, grid) }
            <div class="key-detail" hidden={!is_open} data-testid="key-detail">
                { for keys.detail.iter().map(|key| render_detail(key, keys)) }
            </div>
        </div>
    }
}

/// A button's label and tooltip.
type ButtonText = (&'static str, &'static str);
const TREE: ButtonText =
    texts(("Tree", "Group keys by prefix. Keys are flat; the tree is just a view."));
const SORTED: ButtonText = texts(("Sorted", "List all keys in byte order, as get --prefix does"));
const BACK: ButtonText = texts(("\u{2039} All keys", "Back to all keys (Esc)"));

fn render_button(
    controller: &ControllerHandle,
    (text, title): ButtonText,
    testid: &'static str,
    pressed: Option<bool>,
    event: KeysEvent,
) -> Html {
    let onclick = controller.event_callback::<MouseEvent>(Event::Keys(event));
    let pressed = pressed.map(|pressed| pressed.to_string());
    html! {
        <button
            key={testid}
            title={say(title)}
            aria-pressed={pressed}
            data-testid={testid}
            {onclick}
        >
            { say(text) }
        </button>
    }
}

fn render_toolbar(controller: &ControllerHandle, keys: &Keyspace) -> Html {
    let oninput = {
        let controller = controller.clone();
        Callback::from(move |event: InputEvent| {
            let input = event.target().and_then(|t| t.dyn_into::<HtmlInputElement>().ok());
            if let Some(input) = input {
                controller.dispatch(Event::Keys(KeysEvent::Prefix(input.value())));
            }
        })
    };
    let sorted = keys.is_sorted;
    html! {
        <>
            <input
                class="machine"
                aria-label={say("Key prefix")}
                placeholder={say("Prefix\u{2026}")}
                spellcheck="false"
                autocapitalize="off"
                data-testid="keys-prefix"
                value={keys.prefix.clone()}
                {oninput}
            />
            <div class="group" role="group" aria-label={say("Key list view")}>
                { render_button(controller, TREE, "keys-tree", Some(!sorted), KeysEvent::Sorted(false)) }
                { render_button(controller, SORTED, "keys-sorted", Some(sorted), KeysEvent::Sorted(true)) }
            </div>
        </>
    }
}

/// The status line: the key count, and the member and revision that were read.
fn format_status(keys: &Keyspace) -> String {
    let seen = match &keys.results {
        _ if keys.all_members_down => return fill("No etcd member is running.", &[]),
        None => return String::new(),
        Some(seen) => seen,
    };
    let count = if seen.fetched_for.0.is_empty() {
        fill(plural(seen.key_count, "{0} key", "{0} keys"), &[&seen.key_count])
    } else {
        fill(
            plural(seen.unfiltered_count, "{0} of {1} key", "{0} of {1} keys"),
            &[&seen.key_count, &seen.unfiltered_count],
        )
    };
    let text = texts(if seen.is_leader {
        "{0} in {1} (leader), revision {2}"
    } else {
        "{0} in {1}, revision {2}"
    });
    fill(text, &[&count, &seen.member, &seen.revision])
}

fn render_rows(controller: &ControllerHandle, keys: &Keyspace, node: NodeRef) -> Html {
    let nothing = KeyResults::default();
    let seen = keys.results.as_deref().unwrap_or(&nothing);
    let count = seen.row_count;
    let viewport = keys.viewport;
    let first = viewport.first.saturating_sub(OVERSCAN).min(count);
    let last = (viewport.first + viewport.count + OVERSCAN).clamp(first, count);
    let active =
        (first..last).contains(&keys.active_row).then(|| format!("key-row-{}", keys.active_row));
    let role = if keys.is_sorted { "grid" } else { "treegrid" };
    // The CSP forbids inline styles, so an empty SVG with a height serves as the spacer.
    let space = |rows: usize| {
        let px = rows as u64 * u64::from(viewport.row_px.unsigned_abs());
        html! { <svg class="space" width="1" height={px.to_string()} aria-hidden="true" /> }
    };
    let onscroll = {
        let controller = controller.clone();
        let node = node.clone();
        Callback::from(move |_: yew::Event| {
            if let Some(grid) = node.cast() {
                report_viewport(&grid, &controller);
            }
        })
    };
    let onclick = {
        let controller = controller.clone();
        Callback::from(move |event: MouseEvent| handle_click(&controller, &event))
    };
    let is_empty = count == 0;
    let is_open = keys.detail.is_some();
    let empty = say(if keys.prefix.is_empty() {
        "No keys yet. Try: `etcdctl put name Alice`"
    } else {
        "No keys match this prefix."
    });
    html! {
        <>
            <p class="hint" role="status" hidden={!is_empty || is_open || keys.is_stale()}>
                { render_code_spans(&empty) }
            </p>
            <div
                ref={node}
                class={column_classes(seen)}
                {role}
                tabindex="0"
                hidden={is_empty || is_open}
                aria-label={say("Keys")}
                aria-rowcount={(count + 1).to_string()}
                aria-activedescendant={active}
                data-testid="keys-grid"
                {onscroll}
                {onclick}
            >
                { render_header() }
                <div key="above" role="presentation">{ space(first) }</div>
                { for (first..last).map(|place| render_row(keys, place, seen.row(place))) }
                <div key="below" role="presentation">{ space(count - last) }</div>
            </div>
        </>
    }
}

/// The grid's classes, which hide the columns that would be empty and widen that of long names.
fn column_classes(seen: &KeyResults) -> Classes {
    let keys = || seen.rows.iter().filter(|row| row.kind == Kind::Key);
    let is_long = |row: &Row| {
        row.pair.key.len().saturating_sub(row.label_offset) + 2 * row.level > LONG_NAME_CHARS
    };
    classes!(
        "keys-grid",
        keys().next().is_none().then_some("no-keys"),
        keys().all(|row| row.pair.lease == 0).then_some("no-leases"),
        keys().any(is_long).then_some("long-names"),
    )
}

fn handle_click(controller: &ControllerHandle, event: &MouseEvent) {
    let target = event.target().and_then(|t| t.dyn_into::<Element>().ok());
    let row = target.and_then(|target| target.closest("[id^=key-row-]").ok().flatten());
    let place = row.and_then(|row| row.id().rsplit('-').next()?.parse().ok());
    if let Some(place) = place {
        controller.dispatch(Event::Keys(KeysEvent::Active(place)));
        let seen = controller.state().keyspace.results.clone();
        if let Some(row) = seen.as_deref().and_then(|seen| seen.row(place)) {
            activate_row(controller, row);
        }
    }
}

/// Handles a click or Enter on a row.
fn activate_row(controller: &ControllerHandle, row: &Row) {
    let key = row.pair.key.clone();
    controller.dispatch(Event::Keys(match row.kind {
        Kind::Key => KeysEvent::Detail(Some(key)),
        Kind::Prefix => KeysEvent::Toggle(key),
        Kind::More => KeysEvent::Sorted(true),
    }));
    if row.kind == Kind::More {
        // If the prefix is not valid UTF-8, show all keys.
        let prefix = String::from_utf8(row.pair.key.clone()).unwrap_or_default();
        let prefix = prefix.trim_start_matches('\0').to_string();
        controller.dispatch(Event::Keys(KeysEvent::Prefix(prefix)));
    }
}

/// Handles a key press on the panel. Returns whether it was consumed.
fn handle_key(controller: &ControllerHandle, grid: &HtmlElement, event: &KeyboardEvent) -> bool {
    if event.ctrl_key() || event.meta_key() || event.alt_key() {
        return false;
    }
    let keys = Rc::clone(&controller.state().keyspace);
    let key = event.key();
    if key == "Escape" && keys.detail.is_some() {
        controller.dispatch(Event::Keys(KeysEvent::Detail(None)));
        return true;
    }
    let target = event.target().and_then(|target| target.dyn_into::<HtmlElement>().ok());
    let is_on_grid = target.as_ref() == Some(grid);
    let Some(seen) = keys.results.as_deref().filter(|_| is_on_grid) else { return false };
    let active = keys.active_row;
    let row = seen.row(active);
    let page = keys.viewport.count.max(3) - 2;
    let is_open = row.is_some_and(|row| keys.is_open(&row.pair.key));
    let to = match key.as_str() {
        "ArrowDown" => active + 1,
        "ArrowUp" => active.saturating_sub(1),
        "PageDown" => active + page,
        "PageUp" => active.saturating_sub(page),
        "Home" => 0,
        "End" => seen.row_count,
        "ArrowRight" if is_open => active + 1,
        "ArrowLeft" if !is_open => parent_row(seen, active),
        "ArrowLeft" | "ArrowRight" | "Enter" => {
            let is_for = |row: &&Row| key == "Enter" || row.kind == Kind::Prefix;
            if let Some(row) = row.filter(is_for) {
                activate_row(controller, row);
            }
            return true;
        }
        _ => return false,
    };
    let to = to.min(seen.row_count.max(1) - 1);
    controller.dispatch(Event::Keys(KeysEvent::Active(to)));
    scroll_to_row(grid, to as i32, keys.viewport.row_px);
    true
}

/// The parent of the row at `place`, or `place` itself if it has none.
fn parent_row(seen: &KeyResults, place: usize) -> usize {
    let level = |place| seen.row(place).map_or(0, |row| row.level);
    (0..place).rev().find(|other| level(*other) < level(place)).unwrap_or(place)
}

/// Moves the focus to the details when they open, and back to the grid when they close.
fn move_focus(is_open: bool, grid: &HtmlElement) {
    let Some(document) = grid.owner_document() else { return };
    let back = keyboard::element_by_testid("key-back");
    // Do not steal the focus from elsewhere on the page.
    let is_here = document.active_element().is_none_or(|active| {
        active.tag_name() == "BODY" || active.closest(".keys-panel").is_ok_and(|at| at.is_some())
    });
    if is_here {
        let element = if is_open { back } else { Some(grid.clone()) };
        // The element may have left the DOM.
        let _ = element.map(|element| element.focus());
    }
}

/// Reports the range of visible rows if it has changed.
fn report_viewport(grid: &HtmlElement, controller: &ControllerHandle) {
    let keys = Rc::clone(&controller.state().keyspace);
    let row = grid.query_selector("[id^=key-row-]").ok().flatten();
    let row_px = row.map_or(0, |row| row.client_height());
    let height = grid.client_height();
    let row_px = if row_px > 0 { row_px } else { 24 };
    let first = (grid.scroll_top() / row_px) as usize;
    let viewport = Viewport { first, count: (height / row_px + 1) as usize, row_px };
    // A hidden grid has no height.
    if height > 0 && viewport != keys.viewport {
        controller.dispatch(Event::Keys(KeysEvent::Viewport(viewport)));
    }
}

/// Scrolls a row into view below the header.
fn scroll_to_row(grid: &HtmlElement, row: i32, px: i32) {
    let top = row.saturating_mul(px);
    let head_px = grid.first_element_child().map_or(0, |head| head.client_height());
    let room_px = grid.client_height() - head_px;
    if top < grid.scroll_top() {
        grid.set_scroll_top(top);
    } else if top + px > grid.scroll_top() + room_px {
        grid.set_scroll_top(top + px - room_px);
    }
}
