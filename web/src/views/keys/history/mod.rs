//! The revisions of the Keys view, with watchers, leases and the last transaction.

mod diagram;
mod parts;
mod transaction;

use crate::browser::language::{current_language, fill, say};
use crate::session::handle::SessionHandle;
use crate::session::poll::{Schedule, use_report};
use crate::widgets::extras::render_tools;
use crate::widgets::heading::render_heading;
use crate::widgets::size::use_drawing_size;
use crate::widgets::{ByIdentity, use_watch};
use diagram::{Selection, render_diagram};
use draw::history::{
    Direction, HEADER_HEIGHT, View, footnotes, headline, layout, revisions_for_width,
};
use std::rc::Rc;
use store_report::mvcc::Query;
use web_sys::Element;
use yew::prelude::*;

/// An idle page queries once a second, so that leases still count down second by second.
pub(super) const SCHEDULE: Schedule = Schedule { idle_interval_ticks: 5, ..Schedule::EVERY_MOMENT };

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(super) session: SessionHandle,
    pub(super) epoch: u64,
    pub(super) prefix: Vec<u8>,
    /// The list of keys, which goes beside the revisions.
    pub(super) list: Html,
}

/// State that returns to `None` when `scope` changes.
#[hook]
fn use_scoped_state<T: Clone + PartialEq + 'static>(
    scope: (u64, Vec<u8>),
) -> (Option<T>, Callback<Option<T>>) {
    let state = use_state_eq(|| (scope.clone(), None::<T>));
    let value = state.1.clone().filter(|_| state.0 == scope);
    let setter = state.setter();
    (value, Callback::from(move |value| setter.set((scope.clone(), value))))
}

#[component]
pub(crate) fn Revisions(props: &Props) -> Html {
    let session = &props.session;
    let prefix = &props.prefix;
    // After a seek, the same revision number may belong to another write.
    let scope = (props.epoch, prefix.clone());
    let (until, set_until) = use_scoped_state::<i64>(scope.clone());
    let (selected, select) = use_scoped_state::<Selection>(scope);
    let tab = use_node_ref();
    let area = use_node_ref();
    let width = f64::from(use_drawing_size(&area).0);
    // The rows' height follows the whole tab, so that selecting a version does not move them.
    let height = f64::from(use_drawing_size(&tab).1) * 0.6 - HEADER_HEIGHT;

    let query = Query {
        prefix: prefix.clone(),
        revisions: revisions_for_width(width),
        until,
        selected: selected.clone(),
    };
    // The width is 0 while another pane covers the tab.
    let history = use_report(session, props.epoch, SCHEDULE, (width > 0.0).then_some(query)).report;
    let report = Option::clone(&use_memo(history.clone().map(ByIdentity), |it| {
        it.as_deref().and_then(|it| it.clone().map(Rc::new))
    }));
    let transaction = transaction::use_transaction(session, props.epoch);
    let is_down = history.is_some() && report.is_none();
    let language = current_language();
    let diagram = use_memo((report.clone(), View { width, height, language }), |(report, view)| {
        report.as_ref().map(|report| layout(report, view)).unwrap_or_default()
    });
    let at = selected.as_ref().and_then(|(key, rev)| diagram.find_version(key, *rev));

    let row = at.map(|(row, _)| (diagram.keys[row].top, diagram.keys[row].height));
    let version = report.as_ref().and_then(|report| report.selected.as_ref());
    let version = version.filter(|(key, it)| selected == Some((key.clone(), it.mod_revision)));
    use_watch((selected.clone(), version.is_some()), area.clone(), move |_, area| {
        row.zip(area.cast())
            .into_iter()
            .for_each(|((top, height), it)| scroll_to_row(&it, top, height))
    });
    let onkeydown = {
        let diagram = Rc::clone(&diagram);
        let select = select.clone();
        let has_selection = selected.is_some();
        move |event: KeyboardEvent| {
            let direction = match event.key().as_str() {
                "ArrowLeft" => Some(Direction::Left),
                "ArrowRight" => Some(Direction::Right),
                "ArrowUp" => Some(Direction::Up),
                "ArrowDown" => Some(Direction::Down),
                "Escape" if has_selection => None,
                _ => return,
            };
            event.stop_propagation();
            // At the first or last row, the key scrolls instead.
            let next = direction.and_then(|direction| diagram.neighbour(at, direction));
            if next.is_some() || direction.is_none() {
                event.prevent_default();
                select.emit(next);
            }
        }
    };

    let notes = match &report {
        Some(report) => footnotes(report, &language),
        None if is_down => vec![fill("No member is running, so the history cannot be read.", &[])],
        None => Vec::new(),
    };
    let shown = report.as_deref();
    let title = match &transaction {
        Some((transaction, _)) => say(transaction.headline()).to_string(),
        None => shown.map(|it| headline(it, &language)).unwrap_or_default(),
    };
    let pager = shown.map(|report| parts::render_pager(report, until, &set_until));
    html! {
        <div class="keys-view">
        { render_heading("history-status", &title, false, render_tools(&[], pager.unwrap_or_default())) }
        <div class="keys-parts">
        { props.list.clone() }
        <div ref={tab} class="history-tab">
            { transaction::render(transaction.as_ref()) }
            <div
                ref={area}
                class="history-area"
                tabindex="0"
                role="group"
                aria-label={say("Keys against revisions. The arrow keys select a version.")}
                data-testid="history" data-figure=""
                data-member={shown.map(|report| report.member.clone())}
                data-revision={shown.map(|report| report.revision.to_string())}
                data-compacted={shown.and_then(|report| report.compacted).map(|rev| rev.to_string())}
                {onkeydown}
            >
                <div>
                    if let Some(report) = shown.filter(|it| it.keys.len() + it.watchers.len() > 0) {
                        { render_diagram(report, &diagram, width, at, &select) }
                    }
                </div>
                { shown.map(parts::render_leases) }
                <p class="hint" data-testid="history-notes" hidden={notes.is_empty()}>{ notes.join(" ") }</p>
            </div>
            <div class="history-selected" data-figure="" aria-live="polite">
                if let Some((report, (key, version))) = shown.zip(version) {
                    { parts::render_version_details(session, report, key, version, &select) }
                }
            </div>
        </div>
        </div>
        </div>
    }
}

/// Scrolls a row into the part of the area that the header does not cover.
fn scroll_to_row(area: &Element, top: f64, height: f64) {
    let lowest = (top + height + HEADER_HEIGHT) as i32 - area.client_height();
    area.set_scroll_top(area.scroll_top().max(lowest).min(top as i32));
}
