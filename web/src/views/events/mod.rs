//! The most recent lines of the event log, oldest first.

use super::ViewContext;
use crate::browser::language::{current_language, say, translate_or_english};
use crate::session::handle::SessionHandle;
use crate::session::poll::{Schedule, use_report};
use crate::session::query::EventSentences;
use crate::session::state::SessionState;
use crate::widgets::auto_scroll::{AutoScroll, follow_on_resize, scroll_handler};
use crate::widgets::text::render_code_spans;
use crate::widgets::use_watch;
use primitives::{Sentence, texts};
use std::rc::Rc;
use world_view::{Frame, LogKind, LogLine};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) session: SessionHandle,
    pub(crate) frame: Rc<Frame>,
}

#[component]
pub(crate) fn Events(props: &Props) -> Html {
    let list = use_node_ref();
    let end = use_mut_ref(AutoScroll::new);
    let onscroll = scroll_handler(&list, &end);
    use_watch((), (list.clone(), end.clone()), move |(), (list, end)| follow_on_resize(list, end));
    let newest = props.frame.log.last().map(|line| line.seq);
    use_watch(newest, list.clone(), move |_, list| end.borrow_mut().scroll_to_end(&list));
    let is_translated = current_language() != primitives::Language::ENGLISH;
    let version = |state: &SessionState| [state.frame.log.last().map_or(0, |it| it.seq), 0];
    let schedule = Schedule { version, idle_interval_ticks: 1, ..Schedule::EVERY_MOMENT };
    let sentences = use_report(
        &props.session,
        props.session.epoch(),
        schedule,
        is_translated.then_some(EventSentences),
    );
    let sentences = sentences.report.filter(|_| sentences.is_current).unwrap_or_default();
    let render = |line: &LogLine| {
        render_line(line, sentences.iter().find(|it| it.0 == line.seq).map(|it| &it.1))
    };

    let empty = props.frame.log.is_empty();
    html! {
        <div class="events">
            <p class="empty" hidden={!empty}>
                { render_code_spans(&say("Elections, commits and faults appear here. Try: `lab kill m1`")) }
            </p>
            <ol
                ref={list}
                class="event-log"
                data-figure=""
                {onscroll}
                tabindex="0"
                aria-label={say("Event log")}
                data-testid="event-log"
            >
                { for props.frame.log.iter().map(render) }
            </ol>
        </div>
    }
}

fn render_line(line: &LogLine, sentence: Option<&Sentence>) -> Html {
    let (label, class) = match line.kind {
        LogKind::Act => (texts("Action"), "accent"),
        LogKind::Role => (texts("Role"), "leader"),
        LogKind::Commit => (texts("Commit"), "good"),
        LogKind::Client => (texts("Client"), ""),
        LogKind::Fault => (texts("Fault"), "bad"),
        LogKind::Violation => (texts("Violation"), "bad"),
    };
    let (text, lang) =
        sentence.map_or_else(|| (line.text.clone(), "en".into()), translate_or_english);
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

pub(crate) fn render(ViewContext { session, state, .. }: ViewContext<'_>) -> Html {
    html! { <Events {session} frame={state.diagram.stable_frame.clone()} /> }
}
