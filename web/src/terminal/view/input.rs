//! The terminal's input field, with readline keys, suggestions from the history (the ghost) and the
//! completion list.
//!
//! The DOM field owns the text. [`LineEditor`] reads it before each key and writes it back
//! afterwards, so the browser still handles typing, input methods, dictation, screen readers and
//! the clipboard.

use super::completions::Completions;
use crate::browser::dom::focus_diagram;
use crate::browser::language::{fill, say};
use crate::terminal::completion::{Line, TabCompletion, TabOutcome};
use crate::terminal::line_editor::{Effect, History, Key, LineEditor};
use crate::terminal::{TerminalHandle, TerminalRequest};
use frame::Completion;
use gloo::timers::callback::Timeout;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::{ClipboardEvent, Event as DomEvent, HtmlElement, HtmlTextAreaElement};
use yew::prelude::*;

/// Longer lines get no history suggestion.
const SUGGESTED_LINE_MAX: usize = 400;

#[derive(Properties, PartialEq)]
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
}

/// Applies an edit to the text field.
type ApplyEdit = Rc<dyn Fn(&dyn Fn(&mut InputState))>;

/// The input state between keystrokes.
#[derive(Default)]
pub(crate) struct InputState {
    pub(crate) editor: LineEditor,
    pub(crate) tab: TabCompletion,
}

impl InputState {
    fn line(&self) -> Line {
        (self.editor.text().to_owned(), self.editor.cursor())
    }

    fn set_line(&mut self, (text, cursor): Line) {
        self.editor.set_line(text, cursor);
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
    use_effect_with(props.shown, {
        let field = field.clone();
        move |shown| {
            if let (true, Some(field)) = (*shown, field.cast::<HtmlElement>()) {
                let _ = field.focus();
            }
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
    use_effect_with(props.completion_reply.clone(), {
        let change = change.clone();
        let terminal = props.terminal.clone();
        let typing = typing.clone();
        move |completed: &Option<Rc<(u64, Completion)>>| {
            // The row of words asks for completions too, and writing to the field disturbs typing.
            let is_awaited = matches!(typing.borrow().tab, TabCompletion::Pending { .. });
            if let Some(completed) = completed.as_ref().filter(|_| is_awaited) {
                change(&|typing| apply_completion(&terminal, typing, completed));
            }
        }
    });
    use_effect_with(props.insert.clone(), {
        let change = change.clone();
        let field = field.clone();
        move |insert: &Option<Rc<(u64, String)>>| {
            if let (Some(insert), Some(field)) = (insert, field.cast::<HtmlElement>()) {
                change(&|typing| typing.editor.set_line(insert.1.clone(), insert.1.len()));
                // Deferred, because a closing dialog first restores the previous focus.
                Timeout::new(0, move || drop(field.focus())).forget();
            }
        }
    });
    let pick = {
        let change = change.clone();
        Callback::from(move |index: usize| {
            change(&|typing| {
                if let Some(line) = typing.tab.pick_candidate(index) {
                    typing.set_line(line);
                }
            });
        })
    };
    let handlers = Handlers::new(props, &typing, redraw);
    let typing = typing.borrow();
    let prompt = typing.editor.search_prompt().map_or(props.prompt.clone(), AttrValue::from);
    let entry = use_node_ref();
    use_effect_with(prompt.chars().map(editor::cell_width).sum::<usize>(), {
        let entry = entry.clone();
        move |length| indent_for_prompt(&entry, *length)
    });
    use_effect_with((typing.line(), typing.tab.clone()), {
        let entry = entry.clone();
        move |_| scroll_into_view(&entry)
    });
    html! {
        <div class="input-line" ref={entry}>
            { render_text_field(props, &typing, prompt, field, handlers) }
            <Completions tab={typing.tab.clone()} {pick} />
        </div>
    }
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
    let chosen = typing.tab.candidate_list().and_then(|listed| listed.chosen);
    // A hidden copy of the text gives the field its height. A password must not be copied.
    let copy = if props.is_secret { "" } else { text };
    let (typed, sizing) = if suggestion.is_empty() { ("", copy) } else { (text, "") };
    html! {
        <div class={if text.is_empty() { "field empty" } else { "field" }}>
            <label class="prompt" for="console-input" translate="no">{ prompt }</label>
            <div
                class="ghost"
                aria-hidden="true"
                translate="no"
                data-testid="console-ghost"
                data-typed={sizing.to_owned()}
            >
                <span class="ghost-typed">{ typed.to_owned() }</span>
                <span class="ghost-rest">{ suggestion.to_owned() }</span>
            </div>
            <textarea
                ref={field}
                id="console-input"
                class={props.is_secret.then_some("secret")}
                data-testid="console-input"
                rows="1"
                autocomplete="off"
                autocapitalize="off"
                autocorrect="off"
                spellcheck="false"
                enterkeyhint="go"
                aria-autocomplete={if props.completion_enabled { "list" } else { "none" }}
                aria-controls="completions"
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
        typing: &Rc<std::cell::RefCell<InputState>>,
        redraw: UseForceUpdateHandle,
    ) -> Handlers {
        let terminal = props.terminal.clone();
        let history = props.history.clone();
        let completion_enabled = props.completion_enabled;
        let is_secret = props.is_secret;
        let on_key = typing.clone();
        let key_redraw = redraw.clone();
        let keydown = Callback::from(move |event: KeyboardEvent| {
            let Some(field) = target_field(&event) else { return };
            let mut typing = on_key.borrow_mut();
            let pressed = KeyHandler {
                terminal: &terminal,
                history: &history,
                completion_enabled,
                is_secret,
            };
            pressed.handle_key(&event, &field, &mut typing);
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
        let terminal = props.terminal.clone();
        let on_paste = typing.clone();
        let paste_redraw = redraw;
        let paste = Callback::from(move |event: DomEvent| {
            handle_paste(&terminal, &event);
            // A paste that runs at once empties the field without an input event.
            if let Some(field) = target_field(&event) {
                on_paste.borrow_mut().read_from_field(&field);
                paste_redraw.force_update();
            }
        });
        Handlers { keydown, input, paste }
    }
}

fn target_field(event: &DomEvent) -> Option<HtmlTextAreaElement> {
    event.target().and_then(|t| t.dyn_into().ok())
}

/// The context for handling a key press.
struct KeyHandler<'a> {
    terminal: &'a TerminalHandle,
    history: &'a History,
    completion_enabled: bool,
    is_secret: bool,
}

impl KeyHandler<'_> {
    fn handle_key(
        &self,
        event: &KeyboardEvent,
        field: &HtmlTextAreaElement,
        typing: &mut InputState,
    ) {
        // An input method that is composing a character owns Enter and the arrows. Safari ends
        // the composition before its last key, which only the key code marks.
        if event.is_composing()
            || (event.key_code() == 229 && event.key() == "Enter")
            || event.meta_key()
        {
            return;
        }
        typing.read_from_field(field);
        let handled =
            self.handle_list_key(event, typing) || self.handle_line_key(event, field, typing);
        if handled {
            typing.write_to_field(field);
            event.prevent_default();
            event.stop_propagation();
        }
    }

    /// Arrows, Enter and Esc in the list of completions.
    fn handle_list_key(&self, event: &KeyboardEvent, typing: &mut InputState) -> bool {
        if typing.tab.candidate_list().is_none() || event.ctrl_key() || event.alt_key() {
            return false;
        }
        let line = match event.key().as_str() {
            "ArrowDown" | "ArrowRight" => typing.tab.move_selection(1),
            "ArrowUp" | "ArrowLeft" => typing.tab.move_selection(-1),
            "Escape" => typing.tab.cancel(),
            // The line already contains the selected candidate.
            "Enter"
                if typing.tab.candidate_list().is_some_and(|listed| listed.chosen.is_some()) =>
            {
                typing.tab = TabCompletion::Idle;
                return true;
            }
            _ => return false,
        };
        if let Some(line) = line {
            typing.set_line(line);
        }
        true
    }

    fn handle_line_key(
        &self,
        event: &KeyboardEvent,
        field: &HtmlTextAreaElement,
        typing: &mut InputState,
    ) -> bool {
        let name = key_name(event);
        let key = Key {
            name: &name,
            ctrl: event.ctrl_key(),
            alt: event.alt_key(),
            shift: event.shift_key(),
            has_selection: has_selection(field),
        };
        let shows_suggestion =
            self.completion_enabled && !self.is_secret && typing.tab.candidate_list().is_none();
        match typing.editor.handle_key(&key, self.history, shows_suggestion) {
            Effect::Unbound => return false,
            Effect::Edited => typing.tab = TabCompletion::Idle,
            Effect::Run(line) => {
                typing.tab = TabCompletion::Idle;
                self.terminal.request(TerminalRequest::Enter(line));
            }
            Effect::Interrupt(typed) => {
                typing.tab = TabCompletion::Idle;
                let typed = if self.is_secret { String::new() } else { typed };
                self.terminal.request(TerminalRequest::Interrupt { typed });
            }
            Effect::EndOfInput => self.terminal.request(TerminalRequest::EndOfInput),
            Effect::Clear => self.terminal.request(TerminalRequest::Clear),
            Effect::Leave => {
                // On a phone this also hides the on-screen keyboard.
                let _ = field.blur();
                focus_diagram(None);
            }
            Effect::Complete { back } => return self.complete(typing, back),
        }
        true
    }

    fn complete(&self, typing: &mut InputState, back: bool) -> bool {
        let listed = typing.tab.candidate_list().is_some();
        // Shift-Tab leaves the field unless there is a list to go back in.
        if self.is_secret || (back && !listed) {
            return false;
        }
        // Swallow Tab: it neither inserts text nor moves the focus. Esc leaves the field.
        if !self.completion_enabled {
            self.terminal.request(TerminalRequest::Announce(fill(
                "Completion is off. Press Esc to leave the terminal.",
                &[],
            )));
            return true;
        }
        let line = typing.line();
        match typing.tab.press_tab(line.clone(), back) {
            TabOutcome::Request => {
                let call = self.terminal.connection().request_completions(
                    &self.terminal.active_host(),
                    &line.0,
                    line.1,
                );
                typing.tab = TabCompletion::Pending { call, line, pressed_again: false };
            }
            TabOutcome::Shown(Some(line)) => typing.set_line(line),
            TabOutcome::Shown(None) => {}
        }
        true
    }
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

/// On some systems Alt changes the typed character, so use the physical key to find the letter.
fn key_name(event: &KeyboardEvent) -> String {
    let name = event.key();
    if !event.alt_key() || event.ctrl_key() {
        return name;
    }
    if name.len() == 1 {
        return name.to_ascii_lowercase();
    }
    let code = event.code();
    match code.strip_prefix("Key") {
        Some(letter) => letter.to_ascii_lowercase(),
        None if code == "Period" => ".".into(),
        None => name,
    }
}

/// Whether any text is selected, in which case Ctrl-C copies.
fn has_selection(field: &HtmlTextAreaElement) -> bool {
    let in_field = field.selection_start().ok().flatten() != field.selection_end().ok().flatten();
    in_field || !selected_text().is_empty()
}

pub(crate) fn selected_text() -> String {
    web_sys::window()
        .and_then(|w| w.get_selection().ok().flatten())
        .filter(|selection| !selection.is_collapsed())
        .map(|s| String::from(s.to_string()))
        .unwrap_or_default()
}

/// Several pasted lines run as one entry; one line is pasted as usual.
fn handle_paste(terminal: &TerminalHandle, event: &DomEvent) {
    let Some(event) = event.dyn_ref::<ClipboardEvent>() else { return };
    let pasted = event.clipboard_data().and_then(|data| data.get_data("text").ok());
    let pasted = pasted.unwrap_or_default().replace("\r\n", "\n");
    let pasted = pasted.trim_end_matches('\n');
    let Some(field) = target_field(event) else { return };
    if pasted.contains('\n') {
        event.prevent_default();
        let text = field.value();
        let place = |at: Option<u32>| utf16_to_byte_offset(&text, at.unwrap_or(u32::MAX));
        let start = place(field.selection_start().ok().flatten());
        let end = place(field.selection_end().ok().flatten());
        let line = format!("{}{pasted}{}", &text[..start], &text[end.max(start)..]);
        field.set_value("");
        terminal.request(TerminalRequest::Enter(line));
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
