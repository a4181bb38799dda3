//! The most recent lines of the event log, oldest first.

use super::ViewContext;
use crate::browser::language::{say, translate_worker_text};
use crate::session::handle::SessionHandle;
use crate::widgets::auto_scroll::{AutoScroll, GrowthDirection, follow_on_resize, scroll_handler};
use crate::widgets::text::render_code_spans;
use draw::texts;
use draw::worker_texts::translate_event;
use frame::{Frame, LogKind, LogLine};
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    /// Only used to re-render when the language changes.
    pub(crate) session: SessionHandle,
    pub(crate) frame: Rc<Frame>,
    /// Whether the tab is visible. Scrolling a hidden tab would force a needless layout.
    pub(crate) is_visible: bool,
}

#[component]
pub(crate) fn Events(props: &Props) -> Html {
    let list = use_node_ref();
    let end = use_mut_ref(|| AutoScroll::new(GrowthDirection::Down));
    let onscroll = scroll_handler(&list, &end);
    use_effect_with((), {
        let list = list.clone();
        let end = end.clone();
        move |()| follow_on_resize(list, end)
    });
    let newest = props.frame.log.last().map(|line| line.seq);
    use_effect_with((newest, props.is_visible), {
        let list = list.clone();
        move |(_, seen)| {
            if *seen {
                end.borrow_mut().scroll_to_end(&list);
            }
        }
    });
    let empty = props.frame.log.is_empty();
    html! {
        <div class="events">
            <p class="empty" hidden={!empty}>
                { render_code_spans(&say("Elections, commits and faults appear here. Try: `lab kill m1`")) }
            </p>
            <ol
                ref={list}
                {onscroll}
                tabindex="0"
                aria-label={say("Event log")}
                data-testid="event-log"
            >
                { for props.frame.log.iter().map(render_line) }
            </ol>
        </div>
    }
}

fn render_line(line: &LogLine) -> Html {
    let (label, class) = match line.kind {
        LogKind::Act => (texts("Action"), "accent"),
        LogKind::Role => (texts("Role"), "leader"),
        LogKind::Commit => (texts("Commit"), "good"),
        LogKind::Client => (texts("Client"), ""),
        LogKind::Fault => (texts("Fault"), "bad"),
        LogKind::Violation => (texts("Violation"), "bad"),
    };
    let (text, lang) = translate_worker_text(&line.text, translate_event);
    html! {
        <li
            key={line.seq}
            class={classes!("event", (line.kind == LogKind::Violation).then_some("bad"))}
        >
            <time>{ draw::wording::format_time(line.time_us) }</time>
            <span class={classes!("chip", class)}>{ say(label) }</span>
            <b translate="no">{ &line.actor }</b>
            <span class="event-text" {lang}>{ text }</span>
        </li>
    }
}

pub(crate) fn render(ViewContext { session, state, is_shown, .. }: ViewContext<'_>) -> Html {
    html! { <Events {session} frame={state.diagram.stable_frame.clone()} is_visible={is_shown} /> }
}
