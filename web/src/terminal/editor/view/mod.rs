//! The editor that `vi` and `nano` open in the terminal pane.
//!
//! The `editor` crate interprets the keys and lays out the screen. A transparent text area covers
//! that screen: it has the focus, and holds the file's text for screen readers and programs. On
//! touch screens it is visible instead, as a plain editor.

pub(crate) mod draft;
mod input;
mod session;

use super::OpenFile;
use crate::browser::language::{fill, say};
use crate::terminal::TerminalHandle;
use crate::widgets::button::button;
use crate::widgets::{keep, use_watch};
use editor::{Highlight, Row, Style};
use primitives::texts;
use session::{Handle, Nodes, Session};
use std::rc::Rc;
use yew::prelude::*;

/// Its width gives the width of a cell.
const PROBE: &str = "00000000000000000000";

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) terminal: TerminalHandle,
    /// Without a file the editor is hidden.
    pub(crate) editing: Option<Rc<OpenFile>>,
    pub(crate) is_paused: bool,
}

#[component]
pub(crate) fn Editor(props: &Props) -> Html {
    let nodes = use_memo((), |()| Nodes::default());
    let redraw = use_force_update();
    let handle = props.editing.as_ref().and_then(|editing| {
        Handle::new(&props.terminal, editing, &nodes, Rc::new(move || redraw.force_update()))
    });
    let identity = handle.as_ref().map(Handle::identity);
    use_watch(identity, (handle.clone(), nodes.clone()), move |_, (handle, nodes)| {
        nodes.set_open(handle.is_some());
        keep(handle.map(|handle| {
            handle.show();
            input::listen(&handle)
        }))
    });
    use_watch(props.editing.clone(), handle.clone(), move |_, handle| {
        handle.iter().for_each(Handle::receive_reply)
    });
    let on = |action: fn(&Handle)| {
        let handle = handle.clone();
        Callback::from(move |_: MouseEvent| handle.iter().for_each(action))
    };
    let session = handle.as_ref().map(|handle| handle.session.borrow());
    let session = session.as_deref();
    let is_plain = session.is_some_and(|session| session.is_plain);
    let is_changed = session.is_some_and(Session::is_changed);
    let screen = session.map(|session| session.editor.screen()).unwrap_or_default();
    let rows = if is_plain { &[][..] } else { &screen.rows };
    let path = props.editing.as_ref().map(|editing| editing.path.clone()).unwrap_or_default();
    let program = session.map_or("vi", |session| session.program);
    let mode = session.map(|session| if is_plain { "plain" } else { session.mode() });
    let problem = session.map(|session| warning_text(session, &screen.status, props.is_paused));
    html! {
        <dialog
            ref={&nodes.dialog}
            class="editor"
            aria-label={say("Editor")}
            data-testid="editor"
            data-mode={mode}
        >
            <div class="editor-body">
                <div
                    ref={&nodes.screen}
                    class="editor-screen"
                    aria-hidden="true"
                    translate="no"
                    data-testid="editor-screen"
                >
                    { for rows.iter().map(render_row) }
                </div>
                <span ref={&nodes.probe} class="editor-probe" aria-hidden="true">{ PROBE }</span>
                <textarea
                    ref={&nodes.field}
                    data-testid="editor-text"
                    aria-label={fill("Text of {0}", &[&path])}
                    aria-describedby="editor-hint"
                    autocomplete="off"
                    autocapitalize="off"
                    autocorrect="off"
                    spellcheck="false"
                    wrap="off"
                />
            </div>
            <p class="unseen" role="status" translate="no" data-testid="editor-status">
                { (!is_plain).then_some(screen.status) }
            </p>
            <p class="ask" role="alert">{ problem }</p>
            <div class="editor-bar">
                <span class="editor-path" translate="no" title={path.clone()}>{ path }</span>
                <span id="editor-hint" class="editor-hint">
                    { render_key_hints(is_plain, program) }
                </span>
                <span
                    class={if is_plain { "editor-place" } else { "unseen" }}
                    data-testid="editor-place"
                >
                    { session.map(format_cursor_position) }
                </span>
                <div class="editor-buttons">
                    { button("editor-plain",
                        if is_plain { fill("Use {0} keys", &[&program]).into() } else { say("Plain editor") })
                        .class("editor-switch").on_click(on(Handle::toggle_plain)) }
                    { button("editor-close", say(if is_changed { "Discard changes" } else { "Close" }))
                        .on_click(on(Handle::close)) }
                    { button("editor-save", say("Save and close")).class("editor-save")
                        .on_click(on(Handle::save)) }
                </div>
            </div>
        </dialog>
    }
}

fn render_row(row: &Row) -> Html {
    let span = |span: &editor::Span| {
        let class = match (span.highlight, span.style) {
            (Highlight::Cursor, _) => "ed-cursor",
            (Highlight::Selection, _) => "ed-selection",
            (Highlight::Match, _) => "ed-match",
            (_, Style::Plain) => "",
            (_, Style::Muted | Style::Comment) => "ed-muted",
            (_, Style::Key) => "ed-key",
            (_, Style::String) => "ed-string",
            (_, Style::Constant) => "ed-constant",
            (_, Style::Punctuation) => "ed-punctuation",
            (_, Style::Mode) => "ed-mode",
            (_, Style::Error) => "ed-error",
            (_, Style::Inverse) => "ed-inverse",
        };
        html! { <span {class}>{ crate::widgets::cells::render_cells(&span.text) }</span> }
    };
    html! { <div>{ for row.spans.iter().map(span) }</div> }
}

/// The keys that a newcomer needs. Text between backticks is a key.
fn render_key_hints(is_plain: bool, program: &str) -> Html {
    let text = say(match program {
        _ if is_plain => "Plain editor: vi and nano keys do not apply.",
        "nano" => "`^` is Ctrl, `M-` is Alt. Search with Alt-W: Ctrl-W closes the tab.",
        _ => "`i` to insert, `Esc` then `:wq` to save, `:q!` to quit",
    });
    let part = |(index, part): (usize, &str)| match index % 2 {
        0 => html! { part.to_owned() },
        _ => html! { <kbd translate="no">{ part.to_owned() }</kbd> },
    };
    text.split('`').enumerate().map(part).collect()
}

fn warning_text(session: &Session, status: &str, is_paused: bool) -> String {
    if (session.editor.is_waiting() || session.saving.is_some()) && is_paused {
        fill("The simulation is paused. Resume it to read or write the file.", &[])
    } else if session.is_plain && session.is_confirming_close {
        fill("Your changes are not saved. Save or discard them.", &[])
    } else if session.is_plain && session.has_failed && !session.editor.is_waiting() {
        fill("The file could not be saved: {0}", &[&status])
    } else if let Some(error) = &session.save_error {
        fill("The file could not be saved: {0}", &[error])
    } else {
        String::new()
    }
}

fn format_cursor_position(session: &Session) -> String {
    let text = texts(if session.is_changed() {
        "changed, line {0}, column {1}"
    } else {
        "line {0}, column {1}"
    });
    let cursor = if session.is_plain { session.caret } else { session.editor.cursor() };
    fill(text, &[&(cursor.line + 1), &(cursor.col + 1)])
}
