//! The input field's keys: those pressed in it, and those pressed elsewhere that are meant for it.

use super::{InputState, Props, selected_text, should_suggest};
use crate::browser::dom::focus_diagram;
use crate::browser::language::fill;
use crate::terminal::TerminalRequest;
use crate::terminal::completion::{TabCompletion, TabOutcome};
use crate::terminal::key_names::key_name;
use crate::terminal::line_editor::{Effect, Key};
use gloo::utils::window;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlTextAreaElement, KeyboardEvent};

/// For how long after Esc the next key may be the second half of a Meta key.
const ESCAPE_TIMEOUT_MS: f64 = 1000.0;

/// The context for handling a key press.
pub(super) struct KeyHandler<'a> {
    pub(super) props: &'a Props,
    pub(super) field: &'a HtmlTextAreaElement,
    pub(super) event: &'a KeyboardEvent,
}

impl KeyHandler<'_> {
    /// Handles a key that was pressed outside the field. Returns true if the field took it.
    pub(super) fn take_stray_key(&self, typing: &mut InputState) -> bool {
        let KeyHandler { event, field, .. } = *self;
        let name = event.key();
        if (Key { name: &name, ..Key::default() }).is_modifier() {
            return false;
        }
        let left_ms = typing.left_ms.take();
        let Some(target) = event.target().and_then(|it| it.dyn_into::<Element>().ok()) else {
            return false;
        };
        let is_in = |selector| target.closest(selector).is_ok_and(|it| it.is_some());
        let has_modifier = event.ctrl_key() || event.alt_key() || event.meta_key();
        if has_modifier || is_in("input, textarea, select, dialog") {
            return false;
        }

        let is_meta = left_ms.is_some_and(|ms| event.time_stamp() - ms < ESCAPE_TIMEOUT_MS)
            && typing.editor.takes_after_escape(&name);
        // Selecting output moves the focus there, and it stays until a key edits the line.
        let screen = field.closest(".terminal-screen").ok().flatten();
        let is_in_output = screen.is_some_and(|screen| screen.contains(Some(&target)));
        let is_for_field = match name.as_str() {
            "ArrowUp" | "ArrowDown" if event.shift_key() => false,
            "ArrowUp" if is_page_untouched(&target) => !self.props.terminal.uses_escape(),
            "ArrowUp" | "ArrowDown" | "Backspace" => is_in_output,
            " " if is_in("button, a, summary") => false,
            _ => is_in_output && name.chars().count() == 1,
        };
        // A hidden or covered field cannot take the focus.
        let take_focus = || field.focus().is_ok() && field.matches(":focus").unwrap_or(false);
        if !((is_meta || is_for_field) && take_focus()) {
            return false;
        }

        event.stop_propagation();
        self.handle_key(typing, is_meta);
        true
    }

    /// `is_meta` says that the key follows Esc, which is the same as Alt.
    pub(super) fn handle_key(&self, typing: &mut InputState, is_meta: bool) {
        let KeyHandler { event, field, .. } = *self;
        // An input method that is composing a character owns Enter and the arrows. Safari ends
        // the composition before its last key, which only the key code marks.
        if event.is_composing()
            || (event.key_code() == 229 && event.key() == "Enter")
            || event.meta_key()
        {
            return;
        }
        typing.read_from_field(field);
        if self.handle_list_key(typing) || self.handle_line_key(typing, is_meta) {
            typing.write_to_field(field);
            event.prevent_default();
            event.stop_propagation();
        }
    }

    /// Arrows, Enter and Esc in the list of completions.
    fn handle_list_key(&self, typing: &mut InputState) -> bool {
        let event = self.event;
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

    fn handle_line_key(&self, typing: &mut InputState, is_meta: bool) -> bool {
        let KeyHandler { event, field, props } = *self;
        let name = key_name(event);
        let key = Key {
            name: &name,
            ctrl: event.ctrl_key(),
            alt: event.alt_key() || is_meta,
            shift: event.shift_key(),
            has_selection: has_selection(field),
        };
        let shows_suggestion = should_suggest(props, typing);
        match typing.editor.handle_key(&key, &props.history, shows_suggestion) {
            Effect::Unbound => return false,
            Effect::Edited => typing.tab = TabCompletion::Idle,
            Effect::Run(line) => {
                typing.tab = TabCompletion::Idle;
                self.props.terminal.request(TerminalRequest::Enter(line));
            }
            Effect::Interrupt(typed) => {
                typing.tab = TabCompletion::Idle;
                let typed = if self.props.is_secret { String::new() } else { typed };
                self.props.terminal.request(TerminalRequest::Interrupt { typed });
            }
            Effect::Suspend => self.props.terminal.request(TerminalRequest::Suspend),
            Effect::EndOfInput => self.props.terminal.request(TerminalRequest::EndOfInput),
            Effect::Clear => self.props.terminal.request(TerminalRequest::Clear),
            Effect::Leave => {
                // On a phone this also hides the on-screen keyboard.
                let _ = field.blur();
                focus_diagram(None);
                typing.left_ms = Some(event.time_stamp());
            }
            Effect::Complete { back } => return self.complete(typing, back),
        }
        true
    }

    fn complete(&self, typing: &mut InputState, back: bool) -> bool {
        let listed = typing.tab.candidate_list().is_some();
        // Shift-Tab leaves the field unless there is a list to go back in.
        if self.props.is_secret || (back && !listed) {
            return false;
        }
        // Swallow Tab: it neither inserts text nor moves the focus. Esc leaves the field.
        if !self.props.completion_enabled {
            self.props.terminal.request(TerminalRequest::Announce(fill(
                "Completion is off. Press Esc to leave the terminal.",
                &[],
            )));
            return true;
        }
        let line = typing.line();
        match typing.tab.press_tab(line.clone(), back) {
            TabOutcome::Request => {
                let call = self.props.terminal.connection().request_completions(
                    &self.props.terminal.active_host(),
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

/// Whether any text is selected, in which case Ctrl-C copies.
fn has_selection(field: &HtmlTextAreaElement) -> bool {
    let in_field = field.selection_start().ok().flatten() != field.selection_end().ok().flatten();
    in_field || !selected_text().is_empty()
}

/// Nothing has the focus, and no click has chosen a part of the page for the arrow keys to scroll.
fn is_page_untouched(target: &Element) -> bool {
    let selection = window().get_selection().ok().flatten();
    target.tag_name() == "BODY" && selection.is_none_or(|it| it.anchor_node().is_none())
}
