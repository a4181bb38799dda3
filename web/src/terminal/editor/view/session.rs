//! One open file: keeps the editor, the text area and the process on the machine in step.
//!
//! A value in the text area that this module did not put there was set by a program, and replaces
//! the buffer. An emptied value also switches to the plain editor, because WebDriver's "clear" is
//! followed by keys that are meant as text.

use super::draft::Draft;
use crate::browser::dom::{element_by_testid, focus, is_touch_screen};
use crate::terminal::editor::OpenFile;
use crate::terminal::editor::view::PROBE;
use crate::terminal::{TerminalHandle, TerminalRequest};
use editor::{Editor, Effect, Mode, Pos};
use frame::ToLab;
use gloo::timers::callback::Timeout;
use session_input::editor::{Reply, Request, WriteMode};
use std::cell::RefCell;
use std::rc::Rc;
use web_sys::{Element, HtmlDialogElement, HtmlTextAreaElement};
use yew::NodeRef;

/// Above this many bytes, the text area is updated only when typing pauses: the browser lays out
/// all of its text.
const LARGE_FILE_BYTES: usize = 30_000;
const TYPING_PAUSE_MS: u32 = 400;

#[derive(Default)]
pub(super) struct Nodes {
    pub(super) dialog: NodeRef,
    pub(super) screen: NodeRef,
    pub(super) probe: NodeRef,
    pub(super) field: NodeRef,
}

impl Nodes {
    /// Shows or hides the editor at once, so that the next key already finds the prompt.
    pub(super) fn set_open(&self, is_open: bool) {
        let Some(dialog) = self.dialog.cast::<HtmlDialogElement>() else { return };
        let had_focus = dialog.matches(":focus-within").unwrap_or(false);
        dialog.set_open(is_open);
        focus(element_by_testid("console-input").filter(|_| had_focus && !is_open));
    }
}

pub(super) struct Session {
    pub(super) editor: Editor,
    draft: Draft,
    pub(super) program: &'static str,
    pub(super) is_plain: bool,
    /// The text area's value when it was last read or set.
    value: String,
    /// The editor's version that `value` shows.
    version: Option<u64>,
    /// The user or a program wrote `value`, so it is saved exactly, without an added newline.
    is_exact: bool,
    /// The plain editor has changes that the buffer lacks.
    has_plain_changes: bool,
    /// The plain editor's caret.
    pub(super) caret: Pos,
    /// Esc was pressed in the plain editor with unsaved changes.
    pub(super) is_confirming_close: bool,
    pub(super) has_failed: bool,
    /// The text that the Save button sent, until the machine answers.
    pub(super) saving: Option<String>,
    /// Why the Save button could not write the file.
    pub(super) save_error: Option<String>,
    is_closed: bool,
    replies: u32,
    deferred_update: Option<Timeout>,
}

impl Session {
    fn new(editing: &OpenFile, draft: Draft) -> Session {
        let mut editor = Editor::new(&editing.launch, &editing.text);
        if let Some(text) = draft.load().filter(|_| editing.is_revealed()) {
            editor.set_text(&text);
        }

        Session {
            editor,
            draft,
            program: if editing.launch.program == "nano" { "nano" } else { "vi" },
            is_plain: is_touch_screen(),
            value: String::new(),
            version: None,
            is_exact: false,
            has_plain_changes: false,
            caret: Pos::default(),
            is_confirming_close: false,
            has_failed: false,
            saving: None,
            save_error: None,
            is_closed: false,
            replies: 0,
            deferred_update: None,
        }
    }

    pub(super) fn is_changed(&self) -> bool {
        self.has_plain_changes || self.editor.is_modified()
    }

    /// The text that the Save button writes.
    fn text_to_save(&mut self) -> String {
        self.adopt_plain_changes();
        let is_exact = self.is_exact && self.version == Some(self.editor.version());
        if is_exact { self.value.clone() } else { self.editor.text() }
    }

    pub(super) fn mode(&self) -> &'static str {
        match self.editor.mode() {
            Mode::Normal => "normal",
            Mode::Insert => "insert",
            Mode::Visual => "visual",
            Mode::Prompt => "prompt",
            Mode::Nano => "nano",
        }
    }

    /// Takes over changes that were made in the text area.
    fn read_from_field(&mut self, field: &HtmlTextAreaElement) {
        let value = field.value();
        if value != self.value {
            self.is_plain |= value.is_empty();
            (self.value, self.is_exact, self.has_plain_changes, self.is_confirming_close) =
                (value, true, true, false);
        }
        if self.is_plain {
            let offset = field.selection_end().ok().flatten().unwrap_or(0);
            self.caret = position_from_utf16(&self.value, offset as usize);
        } else {
            self.adopt_plain_changes();
        }
    }

    fn adopt_plain_changes(&mut self) {
        if std::mem::take(&mut self.has_plain_changes) {
            self.editor.set_text(&self.value);
            self.version = Some(self.editor.version());
        }
    }

    /// Puts the editor's text and cursor into the text area.
    fn write_to_field(&mut self, field: &HtmlTextAreaElement) {
        if self.version.replace(self.editor.version()) != Some(self.editor.version()) {
            // vi shows an empty file as one line. Clearing an empty value would go unnoticed.
            let text = self.editor.text();
            field.set_value(if text.is_empty() && !self.is_plain { "\n" } else { &text });
            // The browser normalises line ends.
            (self.value, self.is_exact) = (field.value(), false);
        }
        let offset = self.editor.cursor_utf16() as u32;
        let _ = field.set_selection_range(offset, offset);
    }
}

/// Everything that an event handler needs.
#[derive(Clone)]
pub(super) struct Handle {
    pub(super) terminal: TerminalHandle,
    pub(super) nodes: Rc<Nodes>,
    pub(super) session: Rc<RefCell<Session>>,
    editing: Rc<OpenFile>,
    redraw: Rc<dyn Fn()>,
}

impl Handle {
    pub(super) fn new(
        terminal: &TerminalHandle,
        editing: &Rc<OpenFile>,
        nodes: &Rc<Nodes>,
        redraw: Rc<dyn Fn()>,
    ) -> Option<Handle> {
        let open = || Session::new(editing, Draft::of(&terminal.session_state(), editing));
        let session = editing.session.get_or_init(|| Rc::new(RefCell::new(open())));
        let session = session.clone().downcast().ok()?;
        Some(Handle {
            terminal: terminal.clone(),
            nodes: nodes.clone(),
            session,
            editing: editing.clone(),
            redraw,
        })
    }

    pub(super) fn identity(&self) -> *const RefCell<Session> {
        Rc::as_ptr(&self.session)
    }

    pub(super) fn text_area(&self) -> Option<HtmlTextAreaElement> {
        self.nodes.field.cast()
    }

    /// Whether the editor is still the one on the screen. Rendering lags behind the state.
    pub(super) fn is_current(&self) -> bool {
        self.terminal
            .edited_file()
            .is_some_and(|open| Rc::ptr_eq(&open.session, &self.editing.session))
    }

    /// Fills the text area and gives it the focus.
    pub(super) fn show(&self) {
        let Some(field) = self.text_area() else { return };
        self.restore_value();
        if !self.session.borrow().has_plain_changes {
            self.session.borrow_mut().write_to_field(&field);
        }
        let _ = field.focus();
        field.set_scroll_top(0);
        self.resize();
    }

    /// Reverts what an input method has put into the text area.
    pub(super) fn restore_value(&self) {
        self.text_area().inspect(|field| field.set_value(&self.session.borrow().value));
    }

    /// The width and height of a cell in pixels.
    pub(super) fn cell_size(&self) -> Option<(f64, f64)> {
        let probe = self.nodes.probe.cast::<Element>()?.get_bounding_client_rect();
        (probe.width() > 0.0).then(|| (probe.width() / PROBE.len() as f64, probe.height()))
    }

    pub(super) fn resize(&self) {
        if let (Some((width, height)), Some(screen)) =
            (self.cell_size(), self.nodes.screen.cast::<Element>())
        {
            let area = screen.get_bounding_client_rect();
            let columns = area.width() / width;
            let rows = area.height() / height;
            self.session.borrow_mut().editor.resize(columns as usize, rows as usize);
        }
        self.update(|_| {});
    }

    /// Looks for changes in the text area. Returns whether this is the plain editor.
    pub(super) fn sync_from_field(&self) -> bool {
        let mut session = self.session.borrow_mut();
        self.text_area().inspect(|field| session.read_from_field(field));
        let is_plain = session.is_plain;
        drop(session);
        (self.redraw)();
        is_plain
    }

    /// Changes the editor, and carries out its effects.
    pub(super) fn update(&self, change: impl FnOnce(&mut Editor)) {
        let Some(field) = self.text_area().filter(|_| self.is_current()) else { return };
        let mut session = self.session.borrow_mut();
        change(&mut session.editor);
        if !session.is_plain && session.value.len() > LARGE_FILE_BYTES {
            let handle = self.clone();
            session.deferred_update =
                Some(Timeout::new(TYPING_PAUSE_MS, move || handle.write_if_unchanged()));
        } else if !session.is_plain && field.value() == session.value {
            session.write_to_field(&field);
        }
        let effects = session.editor.take_effects();
        drop(session);
        for effect in effects {
            let host = self.editing.host.to_string();
            let edit = self.editing.edit;
            match effect {
                Effect::Request(request) => {
                    self.terminal.connection().send(&ToLab::Editor { host, edit, request })
                }
                Effect::Close => self.close(),
            }
        }
        (self.redraw)();
    }

    fn write_if_unchanged(&self) {
        let mut session = self.session.borrow_mut();
        if let Some(field) = self.text_area().filter(|field| field.value() == session.value)
            && self.is_current()
            && !session.is_plain
        {
            session.write_to_field(&field);
        }
    }

    /// The timer holds a handle, which would keep the session alive.
    pub(super) fn cancel_deferred_update(&self) {
        self.session.borrow_mut().deferred_update = None;
    }

    pub(super) fn receive_reply(&self) {
        let Some((count, reply)) = self.editing.reply.clone() else { return };
        if std::mem::replace(&mut self.session.borrow_mut().replies, count) == count {
            return;
        }
        self.sync_from_field();
        let mut session = self.session.borrow_mut();
        session.save_error = None;
        // The user may have typed on while the write was under way.
        let is_saved = match (session.saving.take(), &reply) {
            (Some(_), Reply::Error(error)) => {
                session.save_error = Some(error.clone());
                false
            }
            (saved, _) => saved.is_some_and(|saved| saved == session.text_to_save()),
        };
        drop(session);
        if is_saved { self.close() } else { self.update(|editor| editor.handle_reply(reply)) }
    }

    pub(super) fn toggle_plain(&self) {
        self.sync_from_field();
        let mut session = self.session.borrow_mut();
        session.adopt_plain_changes();
        (session.is_plain, session.version) = (!session.is_plain, None);
        drop(session);
        self.show();
        self.sync_from_field();
    }

    /// Esc in the plain editor.
    pub(super) fn request_close(&self) {
        if !self.session.borrow().is_changed() {
            return self.close();
        }
        self.session.borrow_mut().is_confirming_close ^= true;
        (self.redraw)();
    }

    /// Writes the file. The editor closes once that has succeeded, so a failure loses no text.
    pub(super) fn save(&self) {
        self.sync_from_field();
        let mut session = self.session.borrow_mut();
        if session.saving.is_some() || session.editor.is_waiting() || !self.is_current() {
            return;
        }
        let text = session.text_to_save();
        // vi and nano have their own messages for a read-only file.
        let is_refused = !self.editing.launch.is_writable && !self.editing.launch.name.is_empty();
        (session.has_failed, session.save_error, session.is_confirming_close) =
            (is_refused, None, false);
        session.saving = Some(text.clone()).filter(|_| !is_refused);
        drop(session);
        if is_refused {
            return self.update(Editor::save_and_close);
        }
        let OpenFile { host, edit, path, .. } = &*self.editing;
        let request = Request::Write { name: path.clone(), text, mode: WriteMode::Overwrite };
        self.terminal.connection().send(&ToLab::Editor {
            host: host.to_string(),
            edit: *edit,
            request,
        });
    }

    /// Stores the unsaved text, if there is any.
    pub(super) fn store_draft(&self) {
        let session = self.session.borrow();
        if session.is_closed || !session.is_changed() {
            return session.draft.delete();
        }
        let text =
            if session.has_plain_changes { session.value.clone() } else { session.editor.text() };
        session.draft.save(&text, crate::browser::now_ms());
    }

    pub(super) fn close(&self) {
        if self.is_current() {
            self.session.borrow_mut().is_closed = true;
            self.terminal.request(TerminalRequest::CloseEditor(self.editing.clone()));
            self.nodes.set_open(false);
        }
    }
}

/// The position of a UTF-16 offset.
fn position_from_utf16(text: &str, mut offset: usize) -> Pos {
    let mut pos = Pos::default();
    for c in text.chars() {
        let Some(left) = offset.checked_sub(c.len_utf16()) else { break };
        offset = left;
        (pos.line, pos.col) = if c == '\n' { (pos.line + 1, 0) } else { (pos.line, pos.col + 1) };
    }
    pos
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_count_characters() {
        for (offset, line, col) in [(0, 0, 0), (2, 0, 1), (3, 0, 2), (4, 1, 0), (99, 1, 1)] {
            assert_eq!(
                position_from_utf16("\u{1f600}a\nb", offset),
                Pos { line, col },
                "at {offset}"
            );
        }
    }
}
