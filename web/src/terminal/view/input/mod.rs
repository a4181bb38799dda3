//! The terminal's input field, with readline keys, suggestions from the history (the ghost) and the
//! completion list.
//!
//! The DOM field owns the text. [`LineEditor`] reads it before each key and writes it back
//! afterwards, so the browser still handles typing, input methods, dictation, screen readers and
//! the clipboard.

mod keys;

use super::completions::Completions;
use crate::browser::language::{fill, say};
use crate::terminal::completion::{Line, TabCompletion};
use crate::terminal::line_editor::{History, LineEditor};
use crate::terminal::{TerminalHandle, TerminalRequest};
use crate::widgets::{callback, keep, use_watch};
use gloo::events::{EventListener, EventListenerOptions, EventListenerPhase};
use gloo::timers::callback::Timeout;
use gloo::utils::{document, window};
use host_query::Completion;
use keys::KeyHandler;
use std::cell::RefCell;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::{ClipboardEvent, Event as DomEvent, HtmlElement, HtmlTextAreaElement};
use yew::prelude::*;

/// Longer lines get no history suggestion.
const SUGGESTED_LINE_MAX: usize = 400;

thread_local! {
    /// The last `insert` that a field has applied. The prop outlives both a field and its turn as
    /// the active one.
    static APPLIED_INSERT: RefCell<Option<Rc<(u64, String)>>> = const { RefCell::new(None) };
}

#[derive(Clone, Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) terminal: TerminalHandle,
    pub(crate) history: Rc<History>,
    pub(crate) completion_enabled: bool,
    /// A command asks for a password.
    pub(crate) is_secret: bool,
    pub(crate) completion_reply: Option<Rc<(u64, Completion)>>,
    pub(crate) insert: Option<Rc<(u64, String)>>,
    pub(crate) prompt: AttrValue,
    pub(crate) shown: bool,
    /// This is the pane that the page's keys, completions and insertions go to.
    pub(crate) is_active: bool,
    /// A program in the foreground reads the terminal.
    pub(crate) is_reading: bool,
}

/// Applies an edit to the text field.
type ApplyEdit = Rc<dyn Fn(&dyn Fn(&mut InputState))>;

/// The input state between keystrokes.
#[derive(Default)]
pub(crate) struct InputState {
    pub(crate) editor: LineEditor,
    pub(crate) tab: TabCompletion,
    /// The time stamp of the Esc that left the field, until the next key.
    left_ms: Option<f64>,
}

impl InputState {
    fn line(&self) -> Line {
        (self.editor.text().to_owned(), self.editor.cursor())
    }

    fn set_line(&mut self, (text, cursor): Line) {
        self.editor.set_line(&text, cursor);
    }

    fn read_from_field(&mut self, field: &HtmlTextAreaElement) {
        let text = field.value();
        let at = field.selection_end().ok().flatten().unwrap_or(0);
        self.editor.sync_from_field(&text, utf16_to_byte_offset(&text, at));
    }

    fn write_to_field(&self, field: &HtmlTextAreaElement) {
        if field.value() != self.editor.text() {
            field.set_value(self.editor.text());
        }
        let at = byte_to_utf16_offset(self.editor.text(), self.editor.cursor());
        let _ = field.set_selection_range(at, at);
    }
}

#[component]
pub(crate) fn InputLine(props: &Props) -> Html {
    let field = use_node_ref();
    let typing = use_mut_ref(InputState::default);
    let redraw = use_force_update();
    use_watch(props.shown && props.is_active, field.clone(), move |shown, field| {
        if let (true, Some(field)) = (*shown, field.cast::<HtmlElement>()) {
            let _ = field.focus();
        }
    });
    // Also re-renders the parts that depend on the line.
    let change: ApplyEdit = {
        let field = field.clone();
        let typing = typing.clone();
        let redraw = redraw.clone();
        Rc::new(move |act| {
            let Some(field) = field.cast::<HtmlTextAreaElement>() else { return };
            typing.borrow_mut().read_from_field(&field);
            act(&mut typing.borrow_mut());
            typing.borrow().write_to_field(&field);
            redraw.force_update();
        })
    };
    let watched = props.completion_reply.clone();
    let own = (change.clone(), props.terminal.clone(), typing.clone(), props.is_active);
    use_watch(watched, own, move |completed, (change, terminal, typing, is_active)| {
        // The row of words asks for completions too, and writing to the field disturbs typing.
        let is_awaited = matches!(typing.borrow().tab, TabCompletion::Pending { .. });
        if let Some(completed) = completed.as_ref().filter(|_| is_active && is_awaited) {
            change(&|typing| apply_completion(&terminal, typing, completed));
        }
    });
    let own = (change.clone(), field.clone(), props.is_active);
    use_watch(props.insert.clone(), own, move |insert, (change, field, is_active)| {
        if let (true, Some(insert), Some(field)) = (is_active, insert, field.cast::<HtmlElement>())
            && !APPLIED_INSERT
                .replace(Some(insert.clone()))
                .is_some_and(|it| Rc::ptr_eq(&it, insert))
        {
            change(&|typing| typing.editor.set_line(&insert.1, insert.1.len()));
            // Deferred, because a closing dialog first restores the previous focus.
            Timeout::new(0, move || drop(field.focus())).forget();
        }
    });
    let pick = callback!([change], move |index: usize| {
        change(&|typing| {
            if let Some(line) = typing.tab.pick_candidate(index) {
                typing.set_line(line);
            }
        });
    });
    use_stray_keys(props, &field, &typing, &redraw);
    let handlers = Handlers::new(props, &typing, redraw);
    let typing = typing.borrow();
    let prompt = typing.editor.search_prompt().map_or(props.prompt.clone(), AttrValue::from);
    let entry = use_node_ref();
    let watched = prompt.chars().map(editor::cell_width).sum::<usize>();
    use_watch(watched, entry.clone(), move |length, entry| indent_for_prompt(&entry, *length));
    use_watch((typing.line(), typing.tab.clone()), entry.clone(), move |_, entry| {
        scroll_into_view(&entry)
    });
    html! {
        <div class="input-line" ref={entry}>
            { render_text_field(props, &typing, prompt, field, handlers) }
            if props.is_active {
                <Completions tab={typing.tab.clone()} {pick} />
            }
        </div>
    }
}

/// Offers the active field every key of the page, before the page's shortcuts see it.
#[hook]
fn use_stray_keys(
    props: &Props,
    field: &NodeRef,
    typing: &Rc<RefCell<InputState>>,
    redraw: &UseForceUpdateHandle,
) {
    let field = field.clone();
    let typing = typing.clone();
    let redraw = redraw.clone();
    use_effect_with(props.clone(), move |props| {
        let document = props.is_active.then(document);
        let props = props.clone();
        let on_key = move |event: &DomEvent| {
            let (Some(event), Some(field)) = (event.dyn_ref(), &field.cast()) else { return };
            if (KeyHandler { props: &props, field, event }).take_stray_key(&mut typing.borrow_mut())
            {
                redraw.force_update();
            }
        };
        let options = EventListenerOptions { phase: EventListenerPhase::Capture, passive: false };
        keep(document.map(|it| EventListener::new_with_options(&it, "keydown", options, on_key)))
    });
}

/// Makes room for the prompt in the field's first row. Later rows begin at the left edge.
fn indent_for_prompt(entry: &NodeRef, prompt_length: usize) {
    if let Some(entry) = entry.cast::<HtmlElement>() {
        let _ = entry.style().set_property("--prompt", &prompt_length.to_string());
    }
}

/// Brings the input line back into view, as a terminal does when a key is pressed.
fn scroll_into_view(entry: &NodeRef) {
    if let Some(screen) = entry.cast::<HtmlElement>().and_then(|entry| entry.parent_element()) {
        screen.set_scroll_top(screen.scroll_height());
    }
}

fn render_text_field(
    props: &Props,
    typing: &InputState,
    prompt: AttrValue,
    field: NodeRef,
    on: Handlers,
) -> Html {
    let text = typing.editor.text();
    let suggestion = if should_suggest(props, typing) {
        typing.editor.suggestion(&props.history).unwrap_or_default()
    } else {
        ""
    };
    let chosen = typing.tab.candidate_list().and_then(|it| it.chosen).filter(|_| props.is_active);
    // A hidden copy of the text gives the field its height. A password must not be copied.
    let copy = if props.is_secret { "" } else { text };
    let id = if props.is_active { "console-input" } else { "console-input-other" };
    let (typed, sizing) = if suggestion.is_empty() { ("", copy) } else { (text, "") };
    html! {
        <div class={if text.is_empty() { "field empty" } else { "field" }}>
            <label class="prompt" for={id} translate="no">{ prompt }</label>
            <div
                class="ghost"
                aria-hidden="true"
                translate="no"
                data-testid={props.is_active.then_some("console-ghost")}
                data-typed={sizing.to_owned()}
            >
                <span class="ghost-typed">{ typed.to_owned() }</span>
                <span class="ghost-rest">{ suggestion.to_owned() }</span>
            </div>
            <textarea
                ref={field}
                {id}
                class={props.is_secret.then_some("secret")}
                data-testid={id}
                rows="1"
                autocomplete="off"
                autocapitalize="off"
                autocorrect="off"
                spellcheck="false"
                enterkeyhint="go"
                aria-autocomplete={if props.completion_enabled { "list" } else { "none" }}
                aria-controls={props.is_active.then_some("completions")}
                aria-activedescendant={chosen.map(|index| format!("completion-{index}"))}
                aria-label={say("Command line. Esc leaves it.")}
                onkeydown={on.keydown}
                oninput={on.input}
                onpaste={on.paste}
            />
        </div>
    }
}

fn should_suggest(props: &Props, typing: &InputState) -> bool {
    props.completion_enabled
        && !props.is_secret
        && typing.tab.candidate_list().is_none()
        && typing.editor.text().len() <= SUGGESTED_LINE_MAX
}

struct Handlers {
    keydown: Callback<KeyboardEvent>,
    input: Callback<InputEvent>,
    paste: Callback<DomEvent>,
}

impl Handlers {
    fn new(
        props: &Props,
        typing: &Rc<RefCell<InputState>>,
        redraw: UseForceUpdateHandle,
    ) -> Handlers {
        let key_props = props.clone();
        let on_key = typing.clone();
        let key_redraw = redraw.clone();
        let keydown = Callback::from(move |event: KeyboardEvent| {
            let Some(field) = target_field(&event) else { return };
            let pressed = KeyHandler { props: &key_props, field: &field, event: &event };
            pressed.handle_key(&mut on_key.borrow_mut(), false);
            key_redraw.force_update();
        });
        let on_input = typing.clone();
        let input_redraw = redraw.clone();
        let input = Callback::from(move |event: InputEvent| {
            let Some(field) = target_field(&event) else { return };
            let mut typing = on_input.borrow_mut();
            typing.read_from_field(&field);
            typing.tab = TabCompletion::Idle;
            input_redraw.force_update();
        });
        let props = props.clone();
        let typing = typing.clone();
        let paste = Callback::from(move |event: DomEvent| {
            handle_paste(&props, &event, &mut typing.borrow_mut());
            redraw.force_update();
        });
        Handlers { keydown, input, paste }
    }
}

fn target_field(event: &DomEvent) -> Option<HtmlTextAreaElement> {
    event.target().and_then(|t| t.dyn_into().ok())
}

/// Applies a completion response to the line.
fn apply_completion(
    terminal: &TerminalHandle,
    typing: &mut InputState,
    completed: &(u64, Completion),
) {
    let (call, completion) = completed;
    let line = typing.line();
    if !matches!(typing.tab, TabCompletion::Pending { call: pending, .. } if pending == *call) {
        return;
    }
    if let Some(line) = typing.tab.receive_reply(*call, completion, line) {
        typing.set_line(line);
    }
    let count = completion.candidates.len();
    terminal.request(TerminalRequest::Announce(match count {
        0 => fill("No completions", &[]),
        1 => fill("Completed: {0}", &[&completion.candidates[0].shown]),
        _ if completion.more => fill("{0} or more completions. Press Tab to list them.", &[&count]),
        _ => fill("{0} completions. Press Tab to list them.", &[&count]),
    }));
}

pub(crate) fn selected_text() -> String {
    window()
        .get_selection()
        .ok()
        .flatten()
        .filter(|selection| !selection.is_collapsed())
        .map(|s| String::from(s.to_string()))
        .unwrap_or_default()
}

/// Handles a paste during a search or with a line break. The browser inserts any other text itself.
fn handle_paste(props: &Props, event: &DomEvent, typing: &mut InputState) {
    let data = event.dyn_ref().and_then(ClipboardEvent::clipboard_data);
    let pasted = data.and_then(|data| data.get_data("text").ok()).unwrap_or_default();
    let Some(field) = target_field(event) else { return };
    if typing.editor.paste_into_search(&pasted, &props.history) {
        typing.write_to_field(&field);
        return event.prevent_default();
    }
    if !pasted.contains('\n') {
        return;
    }
    event.prevent_default();

    typing.read_from_field(&field);
    let start = field.selection_start().ok().flatten().unwrap_or(0);
    let start = utf16_to_byte_offset(typing.editor.text(), start);
    let entered = typing.editor.paste(start, &pasted, props.is_reading);
    typing.tab = TabCompletion::Idle;
    typing.write_to_field(&field);
    if let Some(lines) = entered {
        props.terminal.request(TerminalRequest::Enter(lines));
    }
}

/// Converts the browser's UTF-16 offset to the editor's byte offset.
fn utf16_to_byte_offset(text: &str, at: u32) -> usize {
    let mut left = at as usize;
    for (index, c) in text.char_indices() {
        if left < c.len_utf16() {
            return index;
        }
        left -= c.len_utf16();
    }
    text.len()
}

fn byte_to_utf16_offset(text: &str, at: usize) -> u32 {
    text[..at].encode_utf16().count() as u32
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn offsets_convert_between_bytes_and_utf16() {
        let text = "a\u{e9}\u{20ac}\u{1f600}z";
        for (bytes, units) in [(0, 0), (1, 1), (3, 2), (6, 3), (10, 5), (11, 6)] {
            assert_eq!(byte_to_utf16_offset(text, bytes), units);
            assert_eq!(utf16_to_byte_offset(text, units), bytes);
        }
        assert_eq!(utf16_to_byte_offset(text, 4), 6, "within a pair");
        assert_eq!(utf16_to_byte_offset(text, 99), text.len());
    }
}
