//! Global keyboard handling. Letters and pastes go to the console from anywhere on the page, since
//! every command starts with a letter. Letters are shortcuts only while the diagram has the focus.
//! Tooltips and the help dialog list each shortcut.

use super::controller::Controller;
use super::controller::address::follow_address;
use super::controller::requests::focus_console;
use super::controller::second_module::with_handle;
use super::controller::timeline::{cycle_branch, step_back, toggle_comparison};
use crate::activity::handle::ActivityHandle;
use crate::activity::screen::Page;
use crate::activity::state::State;
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::app::controller::address::open_section;
use crate::browser::dom::{element_by_testid, focus_diagram, has_modal_dialog};
use crate::place::presenting::{Remote, escape, set_presenting};
use crate::session::diagram::WalkthroughEvent;
use crate::session::handle::{Request, SessionOwner};
use crate::session::section::Section;
use crate::terminal::key_names::key_name;
use crate::views::Tab;
use crate::views::diagram::choices::isolate_action;
use crate::widgets::player;
use crate::widgets::player::Command;
use gloo::events::{EventListener, EventListenerOptions};
use gloo::utils::{document, window};
use primitives::{Status, texts};
use session_input::{Action, ProcessAction, StepTarget};
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlTextAreaElement, KeyboardEvent};

/// Shortcuts that work everywhere outside text fields, for the help dialog.
pub(crate) const SHORTCUTS: [(&str, &str); 10] = texts([
    ("A to Z, /", "go to the terminal"),
    ("Esc", "go to the diagram and deselect the member"),
    ("1 to 7", "select a member"),
    ("Space", "pause or play"),
    (".", "step to the next event"),
    (",", "step to the next message"),
    ("<", "step back to the previous event"),
    (";", "step back to the previous message"),
    ("F1", "explain the flags on the screen; or click one"),
    ("?", "show this help"),
]);

/// Shortcuts that work while the diagram has the focus.
pub(crate) const DIAGRAM_KEYS: [(&str, &str); 15] = texts([
    ("P", "present; then \u{2192} next, \u{2190} back, b blank, / type, Esc exit"),
    ("c, C", "step to the next or previous commit"),
    ("v, V", "step to the next or previous election"),
    ("b", "switch to the next branch"),
    ("B", "compare two branches side by side"),
    ("s", "stop or start the selected member"),
    ("k", "kill the selected member"),
    ("p", "pause or resume the selected member"),
    ("i", "cut off the selected member"),
    ("h", "heal all partitions"),
    ("y", "open or close the Keys tab"),
    ("e", "open the cheat sheet"),
    ("l", "open the lessons"),
    ("n", "press the primary button of the lesson or drill"),
    ("d", "start a drill"),
]);

/// Keys that work while the timeline has the focus, as do those of the diagram.
pub(crate) const TIMELINE_KEYS: [(&str, &str); 4] = texts([
    ("\u{2190} \u{2192}", "go back or forward by 100 ms"),
    ("Shift-\u{2190} \u{2192}", "go to the previous or next marker"),
    ("PgDn, PgUp", "go back or forward by a tenth of the branch"),
    ("Home, End", "go to the start or the end of the branch"),
]);

/// The console's line editing keys.
pub(crate) const LINE_KEYS: [(&str, &str); 17] = texts([
    ("Tab", "complete; press again for a list"),
    ("\u{2191} \u{2193}", "previous and next command (also Ctrl-P, Ctrl-N)"),
    ("Ctrl-R", "search the history; Ctrl-G cancels"),
    ("\u{2192} End", "accept the grey suggestion"),
    ("Ctrl-A E", "move to the start or end of the line"),
    ("Alt-B F", "move back or forward by a word"),
    ("Ctrl-K U", "cut to the end or start of the line"),
    ("Ctrl-W", "cut the previous word; use Alt-W if Ctrl-W closes the tab"),
    ("Alt-D", "cut the next word"),
    ("Ctrl-Y", "paste the last cut; Alt-Y pastes an older one"),
    ("Ctrl-_", "undo; Alt-R undoes all edits of the line"),
    ("Alt-T", "swap two words"),
    ("Alt-U L C", "change a word to upper case or lower case, or capitalise it"),
    ("Alt-.", "insert the last word of the previous command"),
    ("Ctrl-C", "interrupt the command, or copy the selection"),
    ("Ctrl-Z", "suspend the command; fg or bg continues it"),
    ("Ctrl-D", "delete a character; on an empty line, end the input or log out"),
]);

/// Listens on the document for as long as the page lives.
pub(crate) fn install(controller: &Rc<Controller>) {
    let controller = Rc::clone(controller);
    let options = EventListenerOptions::enable_prevent_default();
    EventListener::new_with_options(&document(), "keydown", options, move |event| {
        let Some(key) = event.dyn_ref::<KeyboardEvent>() else { return };
        let target = key.target().and_then(|t| t.dyn_into::<Element>().ok());
        if is_paste(key) && !is_handled_elsewhere(target.as_ref(), "v", &controller) {
            // The browser pastes into the field that has the focus after this event.
            return focus_console(&controller);
        }
        if key.ctrl_key() || key.meta_key() || key.alt_key() || key.default_prevented() {
            return;
        }
        let name = key.key();
        if handle_remote_key(&controller, target.as_ref(), &name)
            || handle_player_key(&controller, target.as_ref(), &name)
        {
            return key.prevent_default();
        }
        if is_handled_elsewhere(target.as_ref(), &key.key(), &controller) {
            return;
        }
        let in_picture =
            target.is_some_and(|at| at.closest(SHORTCUT_AREAS).is_ok_and(|at| at.is_some()));
        let is_done = handle_shortcut(&controller, &key.key())
            || match is_letter(&key.key()) {
                // A presenter who types means the terminal.
                true if in_picture
                    && (key.key() == "P" || !controller.state().page.is_presenting) =>
                {
                    handle_diagram_key(&controller, &key.key())
                }
                true => forward_to_console(&controller, &key.key()),
                false => false,
            };
        if is_done {
            key.prevent_default();
        }
    })
    .forget();
}

/// Handles the browser's Back and Forward buttons.
pub(crate) fn follow_browser_history(controller: &Rc<Controller>) {
    let controller = Rc::clone(controller);
    EventListener::new(&window(), "popstate", move |_| {
        // A dialog belongs to the screen that was left. Hidden behind a story, it would block all input.
        controller.dispatch(PageEvent::Open(Dialog::None));
        follow_address(&controller);
    })
    .forget();
}

/// The CSS selector of the elements in which letters are shortcuts.
const SHORTCUT_AREAS: &str = ".picture, .timeline-slider, .shortcut-target";

/// Ctrl-V, Cmd-V or Shift-Insert.
fn is_paste(key: &KeyboardEvent) -> bool {
    match key_name(key).as_str() {
        "v" => (key.ctrl_key() || key.meta_key()) && !key.alt_key(),
        name => name == "Insert" && key.shift_key(),
    }
}

/// One letter of any script, not the name of a key such as `Enter`.
fn is_letter(key: &str) -> bool {
    let mut chars = key.chars();
    chars.next().is_some_and(char::is_alphabetic) && chars.next().is_none()
}

/// Forwards a letter typed elsewhere to the console. Returns true if the browser must not also
/// insert it.
fn forward_to_console(controller: &Rc<Controller>, letter: &str) -> bool {
    focus_console(controller);
    let Some(field) =
        element_by_testid("console-input").and_then(|e| e.dyn_into::<HtmlTextAreaElement>().ok())
    else {
        return false;
    };
    let active = document().active_element();
    // The browser inserts the letter into the focused field, but a hidden field cannot take the
    // focus.
    let is_there = active.is_some_and(|active| field.is_same_node(Some(&active)));
    if !is_there {
        field.set_value(&(field.value() + letter));
    }
    !is_there
}

/// Whether the focused element or an open dialog handles this key.
fn is_handled_elsewhere(target: Option<&Element>, key: &str, controller: &Controller) -> bool {
    if controller.state().has_open_dialog()
        || has_modal_dialog()
        || controller.state().page.library.is_open()
        || controller.state().main_page() != Page::Panes
        || controller.state().is_editing_slide()
    {
        return true;
    }
    let Some(target) = target else { return false };
    let on = |selector: &str| target.closest(selector).is_ok_and(|found| found.is_some());
    // Space activates a focused button.
    on("input, textarea, select") || (key == " " && on("button, a, summary, [role=button]"))
}

fn is_inside(target: Option<&Element>, selector: &str) -> bool {
    target.is_some_and(|it| it.closest(selector).is_ok_and(|it| it.is_some()))
}

fn is_covered(state: &State) -> bool {
    state.has_open_dialog() || has_modal_dialog() || state.page.library.is_open()
}

/// Handles the keys of a slide program. Returns false unless the page presents and takes this one.
fn handle_remote_key(controller: &Rc<Controller>, target: Option<&Element>, key: &str) -> bool {
    let state = controller.state().clone();
    let Some(command) =
        Remote::for_key(key).filter(|_| state.page.is_presenting && !is_covered(&state))
    else {
        return false;
    };
    // A hidden command line has the focus after a reload, and an empty one has no use for → or ←.
    let line = target.filter(|_| is_inside(target, "[data-testid=console-input]"));
    let is_empty = line
        .and_then(|it| it.dyn_ref())
        .is_some_and(|it: &HtmlTextAreaElement| it.value().is_empty());
    let is_hidden = state.slide().is_some_and(|it| !it.has_terminal);
    let is_free = is_empty && (is_hidden || matches!(key, "ArrowRight" | "ArrowLeft"));
    let is_typed = is_inside(target, "input, textarea, select") && !is_free;
    let is_pressed = key == " " && is_inside(target, "button, a, summary");
    if !key.starts_with("Page") && (is_typed || is_pressed) {
        return false;
    }

    // A control with the focus would come into sight.
    if state.main_page() == Page::Panes {
        focus_diagram(None);
    }
    with_handle(controller, move |page| command.perform(page));
    true
}

/// Passes a key to the visible player. Returns false if it does not take it.
fn handle_player_key(controller: &Rc<Controller>, target: Option<&Element>, key: &str) -> bool {
    let Some(command) = Command::for_key(key) else { return false };
    let state = controller.state().clone();
    if is_covered(&state) || is_inside(target, "input, textarea, select") {
        return false;
    }

    let has_own_page = state.main_page() != Page::Panes;
    match command {
        Command::Close if state.slides().is_some() && !state.session.is_explaining() => {
            return false;
        }
        Command::Close if state.session.diagram.walkthrough.is_some() => {
            Rc::clone(controller).handle_request(Request::Walkthrough(WalkthroughEvent::Show(None)))
        }
        // Page Up and Page Down scroll these texts.
        _ if key.starts_with("Page") && is_inside(target, ".lesson-step, .console") => {
            return false;
        }
        Command::Close if has_own_page && state.page.is_presenting => present(controller, false),
        Command::Next if has_own_page => return player::press(command) || player::start(),
        _ => return player::press(command),
    }
    true
}

fn handle_shortcut(controller: &Rc<Controller>, key: &str) -> bool {
    let presents = controller.state().page.is_presenting;
    match key {
        "Escape" if presents => with_handle(controller, escape),
        " " => toggle_pause(controller),
        "." => perform_action(controller, Action::Step { what: StepTarget::Event }),
        "," => perform_action(controller, Action::Step { what: StepTarget::Message }),
        "<" => step_back(controller, StepTarget::Event),
        ";" => step_back(controller, StepTarget::Message),
        "/" => focus_console(controller),
        "?" => controller.dispatch(PageEvent::Open(Dialog::Help)),
        "Escape" => {
            focus_diagram(None);
            controller.dispatch(Event::Select(None));
        }
        "1" | "2" | "3" | "4" | "5" | "6" | "7" => select_member(controller, key),
        _ => return false,
    }
    true
}

/// Handles a letter while the diagram has the focus.
fn handle_diagram_key(controller: &Rc<Controller>, key: &str) -> bool {
    match key {
        "P" => present(controller, !controller.state().page.is_presenting),
        "c" => perform_action(controller, Action::Step { what: StepTarget::Commit }),
        "C" => step_back(controller, StepTarget::Commit),
        "v" => perform_action(controller, Action::Step { what: StepTarget::Role }),
        "V" => step_back(controller, StepTarget::Role),
        "b" if controller.state().session.branches.all.len() > 1 => cycle_branch(controller),
        "B" if controller.state().session.branches.all.len() > 1 => toggle_comparison(controller),
        "h" => perform_action(controller, Action::Heal),
        "y" => toggle_keys_tab(controller),
        "e" => controller.dispatch(PageEvent::Open(Dialog::CheatSheet)),
        "d" => open_section(controller, Section::Commands),
        "l" => open_section(controller, Section::Lessons),
        "n" => with_handle(controller, press_primary),
        "s" | "k" | "p" | "i" => return act_on_selected(controller, key),
        _ => return forward_to_console(controller, key),
    }
    true
}

pub(crate) fn present(controller: &Rc<Controller>, is_on: bool) {
    with_handle(controller, move |page| set_presenting(page, is_on));
}

/// Does what the screen's primary button does.
fn press_primary(page: &ActivityHandle) {
    let primary = page.state().screen().primary;
    if let Some(message) = primary {
        page.send(message);
    }
}

fn perform_action(controller: &Rc<Controller>, action: Action) {
    controller.submit_button_action(action);
}

/// Pauses or resumes the simulation.
pub(crate) fn toggle_pause(controller: &Rc<Controller>) {
    let is_paused = controller.state().session.is_paused();
    controller.submit_action(if is_paused { Action::Play } else { Action::Hold });
}

fn select_member(controller: &Rc<Controller>, key: &str) {
    let index = key.parse::<usize>().unwrap_or(1).saturating_sub(1);
    let name = controller.state().session.frame.members.get(index).map(|m| m.name.clone());
    if let Some(name) = name {
        focus_diagram(Some(&name));
        controller.dispatch(Event::Select(Some(name)));
    }
}

fn act_on_selected(controller: &Rc<Controller>, key: &str) -> bool {
    let action = action_for_key(&controller.state(), key);
    match action {
        Some(action) => perform_action(controller, action),
        None => return false,
    }
    true
}

/// The action of a key on the selected member, if it applies.
fn action_for_key(state: &State, key: &str) -> Option<Action> {
    let name = state.session.diagram.selected.as_ref()?;
    let member = state.session.frame.members.iter().find(|m| m.name == *name)?;
    let kind = match (key, member.status) {
        ("s", Status::Running) => ProcessAction::Stop,
        ("s", _) if member.can_start() => ProcessAction::Start,
        ("k", Status::Running | Status::Paused) => ProcessAction::Kill,
        ("p", Status::Running) => ProcessAction::Pause,
        ("p", Status::Paused) => ProcessAction::Resume,
        ("i", _) => return isolate_action(&state.session.frame, name),
        _ => return None,
    };
    Some(Action::Member { kind, member: name.clone() })
}

/// Opens or closes the keys tab.
pub(crate) fn toggle_keys_tab(controller: &Rc<Controller>) {
    let is_shown = controller.state().page.tab == Some(Tab::Keys);
    controller.dispatch(Event::Tab((!is_shown).then_some(Tab::Keys)));
    controller.dispatch(Event::Show(Pane::Cluster));
}

#[cfg(test)]
mod tests {
    use super::*;
    use frame::FromLab;
    use world_view::{Frame, MemberView};

    #[test]
    fn letters_of_any_script_are_recognised() {
        for (key, is) in
            [("e", true), ("\u{436}", true), ("Enter", false), ("1", false), ("", false)]
        {
            assert_eq!(is_letter(key), is, "{key}");
        }
    }

    #[test]
    fn shortcuts_depend_on_the_state_of_the_member() {
        let mut state = State::new(crate::session::params::parse(""));
        let member =
            |name: &str, status| MemberView { name: name.into(), status, ..MemberView::default() };
        let members = vec![member("m1", Status::Running), member("m2", Status::Stopped)];
        let frame = Frame { members, ..Frame::default() };
        state.reduce(Event::FromLab(FromLab::Frame(Box::new(frame))));
        assert_eq!(action_for_key(&state, "s"), None, "nothing is selected");
        for (name, key, command) in [
            ("m1", "s", Some("lab stop m1")),
            ("m2", "s", Some("lab start m2")),
            ("m1", "k", Some("lab kill m1")),
            ("m2", "k", None),
            ("m2", "p", None),
            ("m1", "i", Some("lab cut 'm1|m2'")),
        ] {
            state.reduce(Event::Select(Some(name.into())));
            let action = action_for_key(&state, key).map(|a| a.as_command());
            assert_eq!(action.as_deref(), command, "{key} on {name}");
        }
    }
}
