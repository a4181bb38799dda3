//! The write log, grouped by the command that caused each write. It scrolls to the newest command,
//! unless the user has scrolled back.

use super::RegistryController;
use crate::browser::language::{current_language, fill_plural, say};
use crate::widgets::button::{button, plain_button};
use crate::widgets::extras::render_tools;
use crate::widgets::size::use_size;
use crate::widgets::{callback, use_watch};
use draw::registry::ROOT;
use draw::registry::causes::WriteGroup;
use draw::registry::writes::{Writer, is_event, short_request, verb, writer_id, writer_label};
use draw::wording::{ellipsise, format_duration};
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use world_view::kubernetes::{WriteKind, WriteView};
use yew::prelude::*;

/// Within this distance in pixels, the list counts as being at a position.
const NEAR_PX: i32 = 24;
/// The maximum number of characters of a command line in a heading.
const LINE_MAX: usize = 200;

/// What the list does when writes arrive.
#[derive(Clone, Copy, PartialEq, Eq)]
enum FollowMode {
    /// It keeps the newest command's heading at the top.
    Command,
    End,
    /// The user is reading the newest command's writes, so only the next command moves the list.
    NextCommand,
    /// The user has scrolled back.
    Nothing,
}

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub(super) panel: RegistryController,
    pub(super) groups: Rc<Vec<Rc<WriteGroup>>>,
    /// The revision and key of the selected write.
    pub(super) selected: Option<(i64, String)>,
    pub(super) has_leases: bool,
}

#[component]
pub(super) fn WriteLog(props: &Props) -> Html {
    let Props { panel, groups, .. } = props;
    let list = use_node_ref();
    let size = use_size(&list);
    let follow = use_state_eq(|| FollowMode::Command);
    // The newest command, and the list's last known scroll position and content height.
    let last = use_mut_ref(|| (None, (0, 0)));
    let newest = groups.iter().rfind(|it| it.line.is_some() && !it.is_truncated).map(|it| it.id);
    let watched = (Rc::clone(groups), size, follow.clone());
    let own = (list.clone(), last.clone());
    use_watch(watched, own, move |(groups, size, follow), (list, last)| {
        let Some(list) = list.cast::<Element>().filter(|_| size.1 > 0) else { return };
        let is_new = last.borrow().0 != newest && **follow != FollowMode::Nothing;
        let now = if is_new || groups.is_empty() { FollowMode::Command } else { **follow };
        match (now, group_top(&list, newest)) {
            (FollowMode::Command, Some(top)) => list.set_scroll_top(top),
            (FollowMode::Command | FollowMode::End, _) => list.set_scroll_top(list.scroll_height()),
            _ => {}
        }
        last.replace((newest, (list.scroll_top(), list.scroll_height())));
        follow.set(now);
    });
    let onscroll = callback!([list, follow = follow.setter()], move |_| {
        let Some(list) = list.cast::<Element>().filter(|it| it.client_height() > 0) else {
            return;
        };
        let top = list.scroll_top();
        let height = list.scroll_height();
        let before = std::mem::replace(&mut last.borrow_mut().1, (top, height));
        // When rows come and go, it is the browser that moves the list and not the user.
        if before.0 != top && before.1 == height {
            follow.set(match group_top(&list, newest) {
                _ if height - list.client_height() - top < NEAR_PX => FollowMode::End,
                Some(group) if top + NEAR_PX > group => FollowMode::NextCommand,
                _ => FollowMode::Nothing,
            });
        }
    });
    let jump =
        callback!([follow = follow.setter()], move |_: MouseEvent| follow.set(FollowMode::Command));
    let group = |group: &Rc<WriteGroup>| {
        let is_own =
            |(revision, _): &(i64, String)| group.writes.iter().any(|it| it.revision == *revision);
        let key = group.id * 2 + u64::from(group.line.is_none());
        html! {
            <GroupView
                {key}
                panel={panel.clone()}
                group={Rc::clone(group)}
                selected={props.selected.clone().filter(is_own)}
            />
        }
    };
    html! {
        <div class="write-log">
            { render_tools(&[], button("registry-leases", say("Leases")).class("write-leases")
                .title(say("Also show lease renewals, the heartbeats of nodes and control plane components"))
                .pressed(props.has_leases)
                .on_click(panel.update_callback(|it, _: MouseEvent| it.toggle_leases()))) }
            <div
                ref={list}
                class={
                    classes!(
                        "write-groups",
                        matches!(*follow, FollowMode::Command | FollowMode::End)
                            .then_some("following")
                    )
                }
                tabindex="0"
                role="group"
                aria-label={say("Writes")}
                data-testid="ledger" data-figure=""
                {onscroll}
                onkeydown={move_focus}
            >
                <p class="hint" hidden={!groups.is_empty()}>
                    { say("The API server has not written anything yet.") }
                </p>
                <>{ for groups.iter().map(group) }</>
            </div>
            { plain_button(say("Jump to latest")).class("primary write-jump")
                .hidden(*follow != FollowMode::Nothing).on_click(jump) }
        </div>
    }
}

/// The position of a command's group in the list.
fn group_top(list: &Element, id: Option<u64>) -> Option<i32> {
    let group = list.query_selector(&format!("[data-id='{}']", id?)).ok()??;
    Some(group.dyn_ref::<HtmlElement>()?.offset_top())
}

/// The arrow keys move between the rows of a group, so that each group needs only one tab stop.
fn move_focus(event: KeyboardEvent) {
    let row = event.target_dyn_into::<Element>().and_then(|it| it.closest("li").ok()?);
    let next = match event.key().as_str() {
        "ArrowDown" => row.and_then(|row| row.next_element_sibling()),
        "ArrowUp" => row.and_then(|row| row.previous_element_sibling()),
        _ => None,
    };
    if let Some(button) =
        next.and_then(|row| row.first_element_child()?.dyn_into::<HtmlElement>().ok())
    {
        event.prevent_default();
        let _ = button.focus();
    }
}

#[derive(Properties, PartialEq)]
struct GroupProps {
    panel: RegistryController,
    group: Rc<WriteGroup>,
    selected: Option<(i64, String)>,
}

#[component]
fn GroupView(GroupProps { panel, group, selected }: &GroupProps) -> Html {
    let shows_events = use_state_eq(|| false);
    let (events, others): (Vec<_>, Vec<_>) = group.writes.iter().partition(|it| is_event(&it.key));
    // Each writer's first write and number of writes.
    let mut writers: Vec<(&WriteView, usize)> = Vec::new();
    for write in &group.writes {
        let is_same = |other: &WriteView| {
            (&other.program, &other.part) == (&write.program, &write.part)
                && (write.program != "kubelet" || other.machine == write.machine)
        };
        match writers.iter_mut().find(|(first, _)| is_same(first)) {
            Some((_, count)) => *count += 1,
            None => writers.push((write, 1)),
        }
    }
    let total = group.writes.len() as u64;
    let count = if group.is_truncated {
        fill_plural(total, "last {0} write", "last {0} writes")
    } else {
        fill_plural(total, "{0} write", "{0} writes")
    };
    let start_us = group
        .writes
        .first()
        .filter(|_| group.line.is_some() && !group.is_truncated)
        .map(|it| it.received_us);
    let timeline = start_us.zip(group.writes.last().map(|it| it.written_us));
    let row = |write: &WriteView, is_tab_stop: bool, hidden: bool| {
        let is_selected =
            selected.as_ref().is_some_and(|it| (it.0, &it.1) == (write.revision, &write.key));
        let key = format!("{}-{}", write.revision, write.key);
        html! {
            <Row
                {key}
                panel={panel.clone()}
                write={write.clone()}
                {timeline}
                {is_selected}
                {is_tab_stop}
                {hidden}
            />
        }
    };
    let toggle = callback!([shows_events], move |_: MouseEvent| shows_events.set(!*shows_events));
    let event_count = events.len() as u64;
    // The commands that set up a lesson's step are in no terminal.
    let has_client = group.writes.iter().any(|it| it.program == "kubectl");
    html! {
        <section
            class="write-group"
            data-testid="write-group"
            data-id={group.line.is_some().then(|| group.id.to_string())}
            data-command={group.line.clone()}
            data-count={total.to_string()}
        >
            <h2>
                { match &group.line {
                    Some(line) => html! {
                        <code translate="no" title={line.clone()}>
                            { ellipsise(line, LINE_MAX) }
                        </code>
                    },
                    None => html! {
                        <span class="muted" title={say("Writes that were not traced to a command")}>
                            { say(if has_client {
                                "Earlier commands and background activity"
                            } else {
                                "Background activity"
                            }) }
                        </span>
                    },
                } }
                <strong>{ count }</strong>
            </h2>
            <p class="chips">
                { for writers.iter().map(|(write, count)| render_writer_chip(write, Some(*count))) }
            </p>
            <ol>
                <>{ for others.iter().enumerate().map(|(at, write)| row(write, at == 0, false)) }</>
                <li hidden={events.is_empty()}>
                    { button("write-events", fill_plural(event_count, "{0} event", "{0} events"))
                        .class("write-events").with("aria-expanded", shows_events.to_string())
                        .on_click(toggle) }
                </li>
                <>{ for events.iter().map(|write| row(write, false, !*shows_events)) }</>
            </ol>
        </section>
    }
}

/// The writer's name on its colour, with its number of writes.
pub(super) fn render_writer_chip(write: &WriteView, count: Option<usize>) -> Html {
    html! {
        <span class={classes!("chip", "tinted", Writer::from_program(&write.program).class())}>
            { writer_label(write, &current_language()) }
            if let Some(count) = count { { " " }<b>{ format!("\u{d7}{count}") }</b> }
        </span>
    }
}

pub(super) fn render_verb_label(kind: WriteKind) -> Html {
    html! { <span class={classes!("write-verb", verb(kind))} translate="no">{ verb(kind) }</span> }
}

#[derive(Properties, PartialEq)]
struct RowProps {
    panel: RegistryController,
    write: WriteView,
    /// The times of the command's first request and last write.
    timeline: Option<(u64, u64)>,
    is_selected: bool,
    is_tab_stop: bool,
    hidden: bool,
}

/// A separate component, so that a new write does not render hundreds of existing rows again.
#[component]
fn Row(props: &RowProps) -> Html {
    let write = &props.write;
    let chosen = write.clone();
    let onclick =
        props.panel.update_callback(move |it, _: MouseEvent| it.select_write(chosen.clone()));
    let path = write.key.strip_prefix(ROOT).unwrap_or(&write.key);
    let (directory, name) = path.split_at(path.rfind('/').map_or(0, |at| at + 1));
    html! {
        <li hidden={props.hidden} data-key={write.key.clone()} data-by={writer_id(write)}>
            <button
                class="write-row"
                aria-current={props.is_selected.then_some("true")}
                tabindex={(!props.is_tab_stop).then_some("-1")}
                {onclick}
            >
                <span class="write-revision">{ write.revision }</span>
                { render_writer_chip(write, None) }
                { render_verb_label(write.kind) }
                <span class="write-key" translate="no">
                    <span class="muted">{ directory }</span>
                    <wbr />
                    { name }
                </span>
                <span class="write-request" translate="no">{ short_request(&write.request) }</span>
                { for props.timeline.map(|(start_us, end_us)| render_timing(write, start_us, end_us)) }
            </button>
        </li>
    }
}

/// The write's place on the timeline of its command, and its delay.
fn render_timing(write: &WriteView, start_us: u64, end_us: u64) -> Html {
    let delay_us = write.written_us.saturating_sub(start_us);
    let x =
        AttrValue::from(format!("{}%", delay_us * 100 / end_us.saturating_sub(start_us).max(1)));
    html! {
        <>
            <svg
                class={classes!("write-timeline", Writer::from_program(&write.program).class())}
                aria-hidden="true"
            >
                <line x2={x.clone()} y1="50%" y2="50%" />
                <circle cx={x} cy="50%" r="4" />
            </svg>
            <span class="write-delay">{ format!("+{}", format_duration(delay_us)) }</span>
        </>
    }
}
