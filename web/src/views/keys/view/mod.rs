//! The key panel: stored keys as a tree or a sorted list, in a virtualised grid. The focus stays on
//! the grid; the row that the keyboard acts on is its active descendant.

pub(crate) mod row;
mod v2_tree;

use super::history::{self, Revisions};
use super::{KeyResults, KeysEvent, Keyspace, Kind, Row, Viewport, store_version};
use crate::browser::dom::{element_by_testid, field_value};
use crate::browser::language::{fill, fill_plural, say};
use crate::session::handle::SessionHandle;
use crate::session::poll::{Schedule, use_report};
use crate::session::why_button::render_why_button;
use crate::views::{KeyParts, ViewContext};
use crate::widgets::extras::render_tools;
use crate::widgets::size::use_size;
use crate::widgets::text::render_code_spans;
use crate::widgets::{ByIdentity, callback, capture};
use primitives::{plural, texts};
use row::{render_detail, render_header, render_row};
use std::cell::RefCell;
use std::rc::Rc;
use store_report::KeyQuery;
use store_report::mvcc::{Lease, Query};
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use why_data::Question;
use yew::prelude::*;

/// Extra rows rendered above and below the visible ones.
const OVERSCAN: usize = 10;
/// A name with more characters than this, including its indent, takes the space of other columns.
const LONG_NAME_CHARS: usize = 18;

const SCHEDULE: Schedule = Schedule {
    version: |state| store_version(&state.frame),
    interval_ticks: 1,
    idle_interval_ticks: 2,
    rest_ticks: 1,
};

#[derive(Properties, PartialEq)]
struct Props {
    session: SessionHandle,
    epoch: u64,
    lesson_prefix: Option<ByIdentity<String>>,
    /// The session's options switch API v2 on.
    serves_v2: bool,
    parts: KeyParts,
}

pub(crate) fn render(ViewContext { session, state, key_parts, .. }: ViewContext<'_>) -> Html {
    let lesson_prefix = state.subjects.key_prefix.clone();
    let options = &state.params.options;
    let serves_v2 = match options.profile.as_str() {
        "3.3" => true,
        "3.4" | "3.5" => options.v2,
        _ => false,
    };
    html! { <KeysTab epoch={session.epoch()} {session} {lesson_prefix} {serves_v2} parts={key_parts} /> }
}

/// The panel's state. Handlers read it here, because several keys may be pressed between two renders.
#[derive(Clone)]
struct Panel {
    keys: Rc<RefCell<Rc<Keyspace>>>,
    redraw: UseForceUpdateHandle,
}

impl PartialEq for Panel {
    fn eq(&self, other: &Panel) -> bool {
        Rc::ptr_eq(&self.keys, &other.keys)
    }
}

impl Panel {
    fn keys(&self) -> Rc<Keyspace> {
        self.keys.borrow().clone()
    }

    fn change(&self, change: impl FnOnce(&mut Keyspace)) {
        change(Rc::make_mut(&mut self.keys.borrow_mut()));
        self.redraw.force_update();
    }

    fn reduce(&self, event: KeysEvent) {
        self.change(|keys| keys.reduce(event));
    }
}

/// Keeps the panel's state, also while it is hidden.
#[component]
fn KeysTab(props: &Props) -> Html {
    let panel = Panel { keys: use_mut_ref(Rc::default), redraw: use_force_update() };
    use_memo(props.epoch, |_| panel.reduce(KeysEvent::DropResults));
    use_memo(props.lesson_prefix.clone(), |it| {
        panel.reduce(KeysEvent::LessonPrefix(it.as_deref().cloned()))
    });

    let query = KeyQuery { ranges: panel.keys().query_ranges(), v2: true, ..KeyQuery::default() };
    let polled = use_report(&props.session, props.epoch, SCHEDULE, Some(query.clone()));
    let reply = polled.report.clone();
    use_memo(polled.report.filter(|_| polled.is_current).map(ByIdentity), |reply| {
        if let Some(ByIdentity(reply)) = reply {
            let frame = &props.session.state().frame;
            panel.change(|keys| keys.receive_reply(&query.ranges, reply.as_deref(), frame));
        }
    });

    // A member on a machine has its own flags, so v2 keys can exist without the option.
    let nodes = reply.as_deref().and_then(Option::as_deref).map_or(&[][..], |it| &it.v2);
    let has_v2 = props.serves_v2 || !nodes.is_empty();

    // Only the report of the revisions has a lease's remaining time.
    let keys = panel.keys();
    let prefix = keys.detail.clone().unwrap_or_else(|| draw::history::parse_prefix(&keys.prefix));
    let has_lease = keys.results.iter().flat_map(|it| &it.rows).any(|it| it.pair.lease != 0);
    let query =
        has_lease.then(|| Query { prefix: prefix.clone(), revisions: 1, ..Query::default() });
    let report = use_report(&props.session, props.epoch, history::SCHEDULE, query).report;
    let leases =
        report.as_deref().and_then(|it| Some(it.as_ref()?.leases.clone())).unwrap_or_default();

    let list = html! {
        <div class="stores" data-v2={has_v2.to_string()} hidden={props.parts == KeyParts::Revisions}>
            <section hidden={!has_v2} data-testid="keys-v2">
                { v2_tree::render(nodes) }
            </section>
            <section>
                <h3 hidden={!has_v2}>
                    { say("v3 store") }{ " " }<span>{ say("a sorted list of keys") }</span>
                </h3>
                <KeyPanel session={props.session.clone()} keys={ByIdentity(keys)} {panel} {leases} />
            </section>
        </div>
    };
    match props.parts {
        KeyParts::List => list,
        _ => {
            html! { <Revisions session={props.session.clone()} epoch={props.epoch} {prefix} {list} /> }
        }
    }
}

#[derive(Properties, PartialEq)]
struct PanelProps {
    session: SessionHandle,
    panel: Panel,
    keys: ByIdentity<Keyspace>,
    leases: Vec<Lease>,
}

#[component]
fn KeyPanel(PanelProps { session, panel, keys: ByIdentity(keys), leases }: &PanelProps) -> Html {
    let grid = use_node_ref();
    // A new size renders the panel again, which measures its rows.
    use_size(&grid);
    let before = use_mut_ref(|| (keys.detail.is_some(), None));
    use_effect({
        let grid = grid.clone();
        let panel = panel.clone();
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
            report_viewport(&grid, &panel);
        }
    });
    let onkeydown = callback!([panel, grid], move |event: KeyboardEvent| {
        let is_taken = grid.cast().is_some_and(|grid| handle_key(&panel, &grid, &event));
        if is_taken {
            event.prevent_default();
        }
    });
    let is_open = keys.detail.is_some();

    html! {
        <div class="keys-panel" data-testid="keys" {onkeydown}>
            <div class="keys-head">
                { render_tools(&[], html! {
                    <div class="keys-tools" hidden={is_open}>
                        { render_toolbar(panel, keys) }

                    </div>
                }) }
                <div class="keys-tools" hidden={!is_open}>
                    { render_button(panel, BACK, "key-back", None, KeysEvent::Detail(None)) }

                    <span key="why" class="why-slot">
                        {
                            for keys.detail.iter().map(|key| {
                                render_why_button(
                                    session,
                                    Question::Key(key.to_vec()),
                                    "why-key",
                                    true,
                                )
                            })
                        }
                    </span>
                </div>
                <p class="hint" hidden={is_open} data-testid="keys-status">
                    { format_status(keys) }
                </p>
            </div>
            { render_rows(panel, keys, leases, grid) }
            <div class="key-detail" hidden={!is_open} data-testid="key-detail" data-figure="">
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
    panel: &Panel,
    (text, title): ButtonText,
    testid: &'static str,
    pressed: Option<bool>,
    event: KeysEvent,
) -> Html {
    let panel = panel.clone();
    let onclick = move |_| panel.reduce(event.clone());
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

fn render_toolbar(panel: &Panel, keys: &Keyspace) -> Html {
    let oninput =
        capture!([panel], move |it: InputEvent| panel.reduce(KeysEvent::Prefix(field_value(&it))));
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
                { render_button(panel, TREE, "keys-tree", Some(!sorted), KeysEvent::Sorted(false)) }
                { render_button(panel, SORTED, "keys-sorted", Some(sorted), KeysEvent::Sorted(true)) }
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
        fill_plural(seen.key_count, "{0} key", "{0} keys")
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
    let status = fill(text, &[&count, &seen.member, &seen.revision]);
    match seen.earlier_revision {
        0 => status,
        earlier => fill("{0} (was {1})", &[&status, &earlier]),
    }
}

fn render_rows(panel: &Panel, keys: &Keyspace, leases: &[Lease], node: NodeRef) -> Html {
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
    let onscroll = callback!([panel, node], move |_: yew::Event| {
        if let Some(grid) = node.cast() {
            report_viewport(&grid, &panel);
        }
    });
    let onclick = callback!([panel], move |event: MouseEvent| handle_click(&panel, &event));
    let is_empty = count == 0;
    let is_open = keys.detail.is_some();
    let empty = if keys.prefix.is_empty() {
        fill("No keys yet. Try: `etcdctl put name Alice`", &[])
    } else {
        fill("No key starts with `{0}`.", &[&why_data::markup::escape(&keys.prefix)])
    };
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
                data-testid="keys-grid" data-figure=""
                {onscroll}
                {onclick}
            >
                { render_header() }
                <div key="above" role="presentation">{ space(first) }</div>
                { for (first..last).map(|place| render_row(keys, place, seen.row(place), leases)) }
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

fn handle_click(panel: &Panel, event: &MouseEvent) {
    let target = event.target().and_then(|t| t.dyn_into::<Element>().ok());
    let row = target.and_then(|target| target.closest("[id^=key-row-]").ok().flatten());
    let place = row.and_then(|row| row.id().rsplit('-').next()?.parse().ok());
    if let Some(place) = place {
        panel.reduce(KeysEvent::Active(place));
        let seen = panel.keys().results.clone();
        if let Some(row) = seen.as_deref().and_then(|seen| seen.row(place)) {
            activate_row(panel, row);
        }
    }
}

/// Handles a click or Enter on a row.
fn activate_row(panel: &Panel, row: &Row) {
    let key = row.pair.key.clone();
    panel.reduce(match row.kind {
        Kind::Key => KeysEvent::Detail(Some(key)),
        Kind::Prefix => KeysEvent::Toggle(key),
        Kind::More => KeysEvent::Sorted(true),
    });
    if row.kind == Kind::More {
        // If the prefix is not valid UTF-8, show all keys.
        let prefix = String::from_utf8(row.pair.key.clone()).unwrap_or_default();
        let prefix = prefix.trim_start_matches('\0').to_string();
        panel.reduce(KeysEvent::Prefix(prefix));
    }
}

/// Handles a key press on the panel. Returns whether it was consumed.
fn handle_key(panel: &Panel, grid: &HtmlElement, event: &KeyboardEvent) -> bool {
    if event.ctrl_key() || event.meta_key() || event.alt_key() {
        return false;
    }
    let keys = panel.keys();
    let key = event.key();
    if key == "Escape" && keys.detail.is_some() {
        panel.reduce(KeysEvent::Detail(None));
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
                activate_row(panel, row);
            }
            return true;
        }
        _ => return false,
    };
    let to = to.min(seen.row_count.max(1) - 1);
    panel.reduce(KeysEvent::Active(to));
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
    let back = element_by_testid("key-back");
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
fn report_viewport(grid: &HtmlElement, panel: &Panel) {
    let keys = panel.keys();
    let row = grid.query_selector("[id^=key-row-]").ok().flatten();
    let row_px = row.map_or(0, |row| row.client_height());
    let height = grid.client_height();
    let row_px = if row_px > 0 { row_px } else { 24 };
    let first = (grid.scroll_top() / row_px) as usize;
    let viewport = Viewport { first, count: (height / row_px + 1) as usize, row_px };
    // A hidden grid has no height.
    if height > 0 && viewport != keys.viewport {
        panel.reduce(KeysEvent::Viewport(viewport));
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
