//! The row of words below the terminal on a touch screen, during a lesson or a drill.
//!
//! It works on the input field from outside, as a keyboard does. The on-screen keyboard stays closed
//! until the learner asks for it.

use crate::browser::dom::{element_by_testid, keep_focus};
use crate::browser::language::say;
use crate::terminal::words::{flag_query, offer, without_last_word};
use crate::terminal::{TerminalHandle, TerminalRequest};
use crate::widgets::button::{button, plain_button};
use crate::widgets::{capture, use_watch};
use gloo::events::EventListener;
use host_query::Completion;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) terminal: TerminalHandle,
    pub(crate) solution: Vec<String>,
    /// The newest line of the history.
    pub(crate) previous: Option<String>,
    pub(crate) reply: Option<Rc<(u64, Completion)>>,
    /// Changes when a command starts or ends, which empties the field or changes the completions.
    pub(crate) commands: (usize, usize),
}

fn field() -> Option<HtmlTextAreaElement> {
    element_by_testid("console-input")?.dyn_into().ok()
}

fn set_line(text: &str) -> Option<bool> {
    let field = field()?;
    field.set_value(text);
    let init = web_sys::EventInit::new();
    init.set_bubbles(true);
    field.dispatch_event(&Event::new_with_event_init_dict("input", &init).ok()?).ok()
}

fn show_keyboard() {
    if let Some(field) = field().filter(|field| field.has_attribute("inputmode")) {
        // These fail only for invalid names and detached elements.
        let _ = (field.remove_attribute("inputmode"), field.blur(), field.focus());
    }
}

/// The completions of a line, which arrive one request after the other.
#[derive(Default)]
struct Lookup {
    line: String,
    call: u64,
    completions: Vec<Completion>,
}

#[component]
pub(crate) fn Words(props: &Props) -> Html {
    let terminal = &props.terminal;
    let redraw = use_force_update();
    let lookup = use_mut_ref(Lookup::default);
    use_watch((), redraw.clone(), move |(), redraw| {
        let listeners = field().zip(element_by_testid("terminal-screen")).map(|(field, screen)| {
            let _ = field.set_attribute("inputmode", "none");
            [
                EventListener::new(&field, "input", move |_| redraw.force_update()),
                EventListener::new(&screen, "click", |_| show_keyboard()),
            ]
        });
        move || drop((listeners, field().map(|field| field.remove_attribute("inputmode"))))
    });
    let line = field().map(|field| field.value()).unwrap_or_default();
    let request = capture!([terminal], move |line: &str| {
        terminal.connection().request_completions(&terminal.active_host(), line, line.len())
    });
    let watched = (line.clone(), props.commands);
    use_watch(watched, (lookup.clone(), request.clone()), move |(line, _), (lookup, request)| {
        lookup.replace(Lookup { line: line.clone(), call: request(line), completions: Vec::new() });
    });
    use_watch(props.reply.clone(), lookup.clone(), move |reply, lookup| {
        let mut lookup = lookup.borrow_mut();
        if let Some((_, completion)) = reply.as_deref().filter(|it| it.0 == lookup.call) {
            lookup.completions.push(completion.clone());
            let flags = flag_query(&lookup.line).filter(|_| lookup.completions.len() == 1);
            lookup.call = flags.map_or(0, |line| request(&line));
            drop(lookup);
            redraw.force_update();
        }
    });
    let lookup = lookup.borrow();
    let completions = if lookup.line == line { &lookup.completions[..] } else { &[] };
    let put = |text: String| Callback::from(move |_: MouseEvent| _ = set_line(&text));
    let words = offer(&line, completions, &props.solution)
        .into_iter()
        .map(|word| button("word", word.shown).on_click(put(word.line)));
    let previous = props.previous.clone();
    let run = capture!([terminal, line], move |_| {
        set_line("");
        terminal.request(TerminalRequest::Enter(line.trim_end().into()));
    });
    html! {
        <div
            class="words"
            role="group"
            data-empty={line.is_empty().to_string()}
            aria-label={say("Tap the next word, or open the keyboard")}
            onmousedown={keep_focus}
        >
            <div key={line.clone()} class="word-list" translate="no">{ for words }</div>
            <div key="keys">
                { button("words-keyboard", say("abc")).label(say("Open the keyboard"))
                    .on_click(|_| show_keyboard()) }
                { plain_button("\u{2191}").label(say("Previous command"))
                    .disabled(previous.is_none()).on_click(put(previous.unwrap_or_default())) }
                { button("words-delete", "\u{232b}").label(say("Delete the last word"))
                    .disabled(line.is_empty()).on_click(put(without_last_word(&line).into())) }
                { button("words-run", say("Run")).class("primary").on_click(run) }
            </div>
        </div>
    }
}
