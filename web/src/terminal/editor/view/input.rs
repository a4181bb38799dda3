//! Turns the browser's keyboard, clipboard, input method and mouse events into editor input.

use super::session::Handle;
use crate::browser::dom::{get_property, has_modal_dialog, is_mac};
use crate::terminal::key_names::key_name;
use crate::widgets::size::SizeObserver;
use editor::{Key, Mode};
use gloo::events::{EventListener, EventListenerOptions, EventListenerPhase};
use gloo::utils::window;
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen::prelude::*;
use web_sys::{ClipboardEvent, Element, Event, KeyboardEvent, MouseEvent};

/// Elements that need the keys themselves while they have the focus.
const OWNS_KEYS: &str = "input, textarea, select, dialog:not(.editor), details[open]";

/// Listens until it is dropped.
pub(super) struct Listeners {
    handle: Handle,
    _events: Vec<EventListener>,
    _size: SizeObserver,
    _saver: gloo::timers::callback::Interval,
}

/// A browser that crashes gives no notice.
const DRAFT_INTERVAL_MS: u32 = 1_000;

impl Drop for Listeners {
    fn drop(&mut self) {
        self.handle.cancel_deferred_update();
        self.handle.store_draft();
    }
}

struct InputHandler {
    handle: Handle,
    is_ctrl_down: Cell<bool>,
    /// The current composition replaces all text, which is how programs fill a field in Firefox.
    is_filling: Cell<bool>,
    /// The cell where the mouse button was last seen down.
    drag_cell: Cell<Option<(usize, usize)>>,
    /// Wheel movement of less than a line, in pixels.
    wheel_remainder_px: Cell<f64>,
}

type Handler = fn(&InputHandler, &Event);

pub(super) fn listen(handle: &Handle) -> Option<Listeners> {
    let window = window();
    let field = handle.text_area()?;
    let (is_ctrl_down, is_filling, drag_cell, wheel_remainder_px) = Default::default();
    let input = Rc::new(InputHandler {
        handle: handle.clone(),
        is_ctrl_down,
        is_filling,
        drag_cell,
        wheel_remainder_px,
    });
    let handlers: [(&web_sys::EventTarget, &'static str, Handler); 16] = [
        (&window, "keydown", InputHandler::on_key_down),
        (&window, "keyup", InputHandler::on_key_up),
        (&window, "beforeunload", InputHandler::on_before_unload),
        (&window, "pagehide", |input, _| input.handle.store_draft()),
        (&window, "visibilitychange", |input, _| input.handle.store_draft()),
        (&field, "beforeinput", InputHandler::on_before_input),
        (&field, "input", InputHandler::on_input),
        (&field, "change", InputHandler::on_input),
        (&field, "click", InputHandler::on_input),
        (&field, "compositionstart", |input, _| input.is_filling.set(input.is_all_selected())),
        (&field, "compositionend", InputHandler::on_composition_end),
        (&field, "paste", InputHandler::on_paste),
        (&field, "copy", InputHandler::on_copy),
        (&field, "mousedown", InputHandler::on_mouse),
        (&field, "mousemove", InputHandler::on_mouse),
        (&field, "wheel", InputHandler::on_wheel),
    ];
    let options = EventListenerOptions { phase: EventListenerPhase::Capture, passive: false };
    let events = handlers.map(|(target, name, handler)| {
        let input = input.clone();
        EventListener::new_with_options(target, name, options, move |event| {
            if input.handle.is_current() {
                handler(&input, event);
            }
        })
    });
    // The probe changes its size when the font has loaded.
    let nodes = [&handle.nodes.screen, &handle.nodes.probe];
    let size = SizeObserver::new(&nodes, move || input.handle.resize());
    let saved = handle.clone();
    let saver =
        gloo::timers::callback::Interval::new(DRAFT_INTERVAL_MS, move || saved.store_draft());
    Some(Listeners { handle: handle.clone(), _events: events.into(), _size: size, _saver: saver })
}

impl InputHandler {
    fn is_plain_editor(&self) -> bool {
        self.handle.session.borrow().is_plain
    }

    /// Whether a program, or Cmd-A, has selected the whole text area. The editor never does.
    fn is_all_selected(&self) -> bool {
        self.handle.text_area().is_some_and(|field| {
            let start = field.selection_start();
            let end = field.selection_end();
            start == Ok(Some(0)) && end == Ok(Some(field.text_length()))
        })
    }

    fn on_key_down(&self, event: &Event) {
        let (Some(event), Some(field)) =
            (event.dyn_ref::<KeyboardEvent>(), self.handle.text_area())
        else {
            return;
        };
        self.is_ctrl_down.set(event.ctrl_key());
        let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
        if !target.as_ref().is_some_and(|target| target.is_same_node(Some(&field))) {
            // After a click on the lesson, `:wq` must still reach the editor and not run shortcuts.
            let key = event.key();
            let is_text =
                key.chars().count() == 1 && key != " " && !event.ctrl_key() && !event.meta_key();
            let is_owned = target
                .is_some_and(|target| target.closest(OWNS_KEYS).is_ok_and(|found| found.is_some()));
            let is_escape =
                key == "Escape" && !self.is_plain_editor() && !self.handle.terminal.uses_escape();
            if is_owned || !(is_text || is_escape) || has_modal_dialog() {
                return;
            }
            // A hidden or covered editor cannot take the focus.
            if field.focus().is_err() || !field.matches(":focus").unwrap_or(false) {
                return;
            }
            event.stop_propagation();
        }
        // 229 means that an input method has taken the key.
        if event.is_composing() || event.key_code() == 229 && event.key() != "Dead" {
            return;
        }
        if self.handle.sync_from_field() {
            match key_name(event).as_str() {
                "s" | "S" | "Enter" if event.ctrl_key() || event.meta_key() => self.handle.save(),
                "Escape" => self.handle.request_close(),
                _ => return,
            }
        } else if event.key() == "Delete" && self.is_all_selected() {
            return;
        } else {
            let Some(key) = self.translate_key(event) else { return };
            self.handle.update(|editor| editor.press(key));
        }
        event.prevent_default();
        event.stop_propagation();
    }

    /// Returns `None` for keys that the browser keeps.
    fn translate_key(&self, event: &KeyboardEvent) -> Option<Key> {
        let session = self.handle.session.borrow();
        let mode = session.editor.mode();
        let name = event.key();
        let is_alt_graph =
            event.get_modifier_state("AltGraph") || event.ctrl_key() && event.alt_key();
        let ctrl = event.ctrl_key() && !is_alt_graph;
        let alt = event.alt_key() && !is_alt_graph;
        let is_command = matches!(mode, Mode::Normal | Mode::Visual);
        let mut chars = name.chars();
        let typed = chars.next().filter(|_| chars.next().is_none());
        if event.meta_key() {
            return None;
        }
        // On a Mac, Option types characters, and only some of those keys are nano's shortcuts.
        if event.alt_key() && is_mac() {
            let letter = event.code().strip_prefix("Key").and_then(|letter| letter.chars().next());
            let shortcut = letter.filter(|letter| mode == Mode::Nano && "WUEARG".contains(*letter));
            let shortcut = shortcut.filter(|_| !typed.is_some_and(|c| c.is_ascii()));
            return shortcut
                .map(|letter| Key::Alt(letter.to_ascii_lowercase()))
                .or(typed.map(Key::Char));
        }
        let typed = if ctrl || alt { typed.and(key_name(event).chars().next()) } else { typed };
        Some(match (typed, name.as_str()) {
            // Paste, copy, zoom and the developer tools.
            (Some('v'), _) if ctrl && !is_command => return None,
            (Some('c'), _) if ctrl && session.editor.selected_text().is_some() => return None,
            (Some('+' | '-' | '=' | '0'), _) if ctrl => return None,
            (Some(c), _) if ctrl && event.shift_key() && c.is_alphabetic() => return None,
            (Some(c), _) if ctrl => Key::Ctrl(c.to_ascii_lowercase()),
            (Some(c), _) if alt => Key::Alt(c.to_ascii_lowercase()),
            (Some(c), _) => Key::Char(c),
            _ if alt => return None,
            // Shift-Tab always leaves the editor, so that it is no keyboard trap.
            (_, "Tab") if !event.shift_key() && !ctrl => Key::Tab,
            (_, "Insert") if !event.shift_key() && !ctrl => Key::Insert,
            (_, "ArrowLeft") if ctrl => Key::WordLeft,
            (_, "ArrowRight") if ctrl => Key::WordRight,
            (_, "ArrowLeft") => Key::Left,
            (_, "ArrowRight") => Key::Right,
            (_, "ArrowUp") => Key::Up,
            (_, "ArrowDown") => Key::Down,
            (_, "Escape") => Key::Esc,
            (_, "Enter") => Key::Enter,
            (_, "Backspace") => Key::Backspace,
            (_, "Delete") => Key::Delete,
            (_, "Home") => Key::Home,
            (_, "End") => Key::End,
            (_, "PageUp") => Key::PageUp,
            (_, "PageDown") => Key::PageDown,
            _ => return None,
        })
    }

    fn on_key_up(&self, event: &Event) {
        self.is_ctrl_down.set(get_property(event, "ctrlKey").is_truthy());
        if self.is_plain_editor() {
            self.handle.sync_from_field();
        }
    }

    /// A page cannot intercept Ctrl-W, but it can make the browser ask before closing the tab.
    fn on_before_unload(&self, event: &Event) {
        if self.is_ctrl_down.get() {
            event.prevent_default();
        }
    }

    /// Input without a key press, such as from an emoji picker. Replacing everything is allowed,
    /// because that is how programs fill a text area.
    fn on_before_input(&self, event: &Event) {
        if !event.cancelable()
            || get_property(event, "isComposing").is_truthy()
            || self.handle.sync_from_field()
        {
            return;
        }
        if !self.is_all_selected() {
            event.prevent_default();
            match get_property(event, "data").as_string() {
                Some(text) if text.chars().count() > 1 => {
                    self.handle.update(|editor| editor.paste(&text))
                }
                text => self.type_text(&text.unwrap_or_default()),
            }
        }
    }

    fn type_text(&self, text: &str) {
        self.handle.update(|editor| text.chars().for_each(|c| editor.press(Key::Char(c))));
    }

    fn on_input(&self, event: &Event) {
        if self.is_plain_editor() || !get_property(event, "isComposing").is_truthy() {
            self.handle.sync_from_field();
        }
    }

    /// An input method or a dead key has finished its text.
    fn on_composition_end(&self, event: &Event) {
        if self.is_plain_editor() || self.is_filling.get() {
            self.handle.sync_from_field();
        } else {
            self.handle.restore_value();
            self.type_text(&get_property(event, "data").as_string().unwrap_or_default());
        }
    }

    fn on_paste(&self, event: &Event) {
        let data = event.dyn_ref::<ClipboardEvent>().and_then(ClipboardEvent::clipboard_data);
        if let Some(text) = data.and_then(|data| data.get_data("text/plain").ok())
            && !self.handle.sync_from_field()
        {
            event.prevent_default();
            self.handle.update(|editor| editor.paste(&text));
        }
    }

    fn on_copy(&self, event: &Event) {
        let data = event.dyn_ref::<ClipboardEvent>().and_then(ClipboardEvent::clipboard_data);
        let text = self.handle.session.borrow().editor.selected_text();
        if let Some((data, text)) = data.zip(text).filter(|_| !self.is_plain_editor()) {
            event.prevent_default();
            let _ = data.set_data("text/plain", &text);
            // In vim, Ctrl-C also ends Visual mode.
            self.handle.update(|editor| editor.press(Key::Esc));
        }
    }

    fn on_mouse(&self, event: &Event) {
        let Some(event) = event.dyn_ref::<MouseEvent>().filter(|_| !self.is_plain_editor()) else {
            return;
        };
        let is_press = event.type_() == "mousedown";
        if event.buttons() != 1 {
            return self.drag_cell.set(None);
        }
        let screen = self.handle.nodes.screen.cast::<Element>();
        let Some(((width, height), screen)) = self.handle.cell_size().zip(screen) else { return };
        let area = screen.get_bounding_client_rect();
        let column = ((f64::from(event.client_x()) - area.left()) / width) as usize;
        let row = ((f64::from(event.client_y()) - area.top()) / height) as usize;
        if is_press || self.drag_cell.get().is_some_and(|last| last != (column, row)) {
            event.prevent_default();
            self.drag_cell.set(Some((column, row)));
            self.handle.text_area().inspect(|field| drop(field.focus()));
            self.handle.update(|editor| editor.move_to_cell(column, row, !is_press));
        }
    }

    fn on_wheel(&self, event: &Event) {
        let zooms = get_property(event, "ctrlKey").is_truthy();
        let Some((_, height)) =
            self.handle.cell_size().filter(|_| !self.is_plain_editor() && !zooms)
        else {
            return;
        };
        event.prevent_default();
        let unit = if get_property(event, "deltaMode").is_truthy() { height } else { 1.0 };
        let pixels = self.wheel_remainder_px.get()
            + unit * get_property(event, "deltaY").as_f64().unwrap_or(0.0);
        let lines = (pixels / height) as isize;
        self.wheel_remainder_px.set(pixels - lines as f64 * height);
        self.handle.update(|editor| editor.scroll(lines));
    }
}
