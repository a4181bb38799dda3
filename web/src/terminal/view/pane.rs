//! One pane of the terminal: a console's commands with their output, the input line, and a bar
//! about the command that is running.

use super::block::BlockView;
use super::input::{InputLine, selected_text};
use crate::browser::language::{fill, say};
use crate::session::handle::Request;
use crate::terminal::console::{Block, Console};
use crate::terminal::line_editor::History;
use crate::terminal::{TerminalHandle, TerminalRequest};
use crate::widgets::auto_scroll::{AutoScroll, follow_on_resize, scroll_handler};
use crate::widgets::button::button;
use crate::widgets::icons::{Icon, render_icon_button, render_labelled};
use crate::widgets::{capture, use_watch};
use host_query::Completion;
use session_input::Action;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

#[derive(Clone, Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) terminal: TerminalHandle,
    pub(crate) host: Rc<str>,
    pub(crate) console: Rc<Console>,
    /// Requests about the terminal go to this pane, and it has the test ids.
    pub(crate) is_active: bool,
    /// There are two panes.
    pub(crate) is_split: bool,
    pub(crate) history: Rc<History>,
    pub(crate) shows_tips: bool,
    /// The lines that no tip may give away unasked.
    pub(crate) withheld: Rc<[String]>,
    pub(crate) text_size: u8,
    pub(crate) completion_enabled: bool,
    pub(crate) completion_reply: Option<Rc<(u64, Completion)>>,
    pub(crate) insert: Option<Rc<(u64, String)>>,
    pub(crate) prompt: AttrValue,
    /// The number of bytes at the end of the newest block that `prompt` repeats.
    pub(crate) prompt_bytes: usize,
    /// The foreground command waits for input.
    pub(crate) is_reading: bool,
    /// The terminal is the visible pane on a small screen.
    pub(crate) shown: bool,
    /// The simulation is paused, and so are running commands.
    pub(crate) is_paused: bool,
    /// The console's wasm module is still loading.
    pub(crate) is_loading: bool,
    /// A tip's line, which runs as soon as the cluster is ready.
    pub(crate) offered_line: Option<String>,
    pub(crate) dividers: Vec<Divider>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Divider {
    /// The id of the block that follows it, or `None` at the end of the terminal.
    pub(crate) before: Option<u64>,
    pub(crate) text: String,
}

impl Props {
    fn testid(&self, id: &'static str) -> AttrValue {
        if self.is_active { id.into() } else { format!("{id}-other").into() }
    }

    /// A request about this pane, which therefore becomes the active one.
    fn callback<E>(&self, request: TerminalRequest) -> Callback<E> {
        let terminal = self.terminal.clone();
        let host = self.host.clone();
        Callback::from(move |_| {
            terminal.request(TerminalRequest::Activate(host.clone()));
            terminal.request(request.clone());
            terminal.request(TerminalRequest::Focus);
        })
    }
}

#[component]
pub(crate) fn Pane(props: &Props) -> Html {
    let screen = use_node_ref();
    let end = use_mut_ref(AutoScroll::new);
    // The position belongs to the console that the pane has shown before.
    use_watch(props.host.clone(), end.clone(), move |_, end| end.borrow_mut().follow());
    // A page of help, or the tip below an error, must not push its command out of sight.
    let newest = props.console.blocks.last();
    let has_tip = |it: &Block| !it.tips.is_empty() && it.exit_code.is_some_and(|code| code != 0);
    let help = newest.filter(|it| it.is_help() || has_tip(it)).map(|it| (it.id, it.is_help()));
    use_watch(help, (screen.clone(), end.clone()), move |help, (screen, end)| {
        let is_held = help
            .and_then(|(_, is_help)| show_newest_command(&screen, &mut end.borrow_mut(), is_help));
        move || is_held.map_or((), |()| end.borrow_mut().follow())
    });
    let watched = (props.console.clone(), props.is_paused, props.is_loading, props.text_size);
    let own = (screen.clone(), end.clone());
    use_watch(watched, own, move |_, (screen, end)| end.borrow_mut().scroll_to_end(&screen));
    use_watch((), (screen.clone(), end.clone()), move |(), (screen, end)| {
        follow_on_resize(screen, end)
    });
    // The active pane takes the focus while there are two, and when the other one closes.
    let was_split = use_mut_ref(|| false);
    let watched = (props.is_split, props.is_active);
    use_watch(watched, screen.clone(), move |&(is_split, is_active), screen| {
        if (was_split.replace(is_split) || is_split) && is_active {
            focus_field(&screen);
        }
    });

    let onclick = {
        let screen = screen.clone();
        let focus = props.callback(TerminalRequest::Focus);
        move |event: MouseEvent| focus_unless_selecting(&focus, &screen, &event)
    };
    let onfocusin = {
        let terminal = props.terminal.clone();
        let host = props.host.clone();
        props.is_split.then_some(move |_| terminal.request(TerminalRequest::Activate(host.clone())))
    };
    let onkeydown = capture!([terminal = props.terminal, screen], move |event: KeyboardEvent| {
        handle_scrollback_key(&terminal, &screen, &event)
    });
    let onscroll = scroll_handler(&screen, &end);
    // The notice about waiting takes up its space only when its delay ends.
    let onanimationend = capture!([screen], move |_| end.borrow_mut().scroll_to_end(&screen));
    html! {
        <div
            class="terminal-pane"
            data-host={props.host.to_string()}
            data-active={props.is_active.to_string()}
            {onclick}
            {onfocusin}
            {onkeydown}
        >
            <div
                class="terminal-screen"
                ref={screen}
                {onscroll}
                {onanimationend}
                data-testid={props.testid("terminal-screen")}
            >
                { render_blocks(props) }
                { render_wait_reason(props) }
                <InputLine
                    terminal={props.terminal.clone()}
                    history={props.history.clone()}
                    completion_enabled={props.completion_enabled}
                    is_secret={props.console.asks_for_secret()}
                    completion_reply={props.completion_reply.clone()}
                    insert={props.insert.clone()}
                    prompt={props.prompt.clone()}
                    shown={props.shown}
                    is_active={props.is_active}
                    is_reading={props.is_reading}
                />
            </div>
            { render_bar(props) }
        </div>
    }
}

/// Names the running command and offers the ways out of it. With two panes, it is each one's title.
fn render_bar(props: &Props) -> Html {
    let running = props.console.foreground();
    let text = running.map(|block| {
        let command = draw::wording::ellipsise(&block.line, 40);
        // The page does not know which of several commands runs, or what `fg` has resumed.
        let is_named = !block.line.contains(['\n', ';']) && !block.line.starts_with("fg");
        match props.console.is_continuing() {
            true => fill("The command is not complete yet.", &[]),
            false if !is_named => fill("A command is running.", &[]),
            false if props.is_reading => fill("{0} reads what you type.", &[&command]),
            false => fill("{0} is running.", &[&command]),
        }
    });
    html! {
        <div class="pane-bar" hidden={running.is_none() && !props.is_split}>
            if props.is_split { <b key="name" translate="no">{ &*props.host }</b> }
            <span key="running" class="running" hidden={running.is_none()}>
                <span data-testid={props.testid("console-running")}>{ text }</span>
                { button(props.testid("console-interrupt"), say("Stop")).class("interrupt")
                    .title(say("Ctrl-C")).hidden(running.is_none())
                    .on_click(props.callback(TerminalRequest::Interrupt { typed: String::new() })) }
                { button(props.testid("console-split"), say("Second pane"))
                    .hidden(props.is_split || props.console.is_continuing())
                    .on_click(props.terminal.callback(TerminalRequest::Split)) }
            </span>
            if props.is_split {
                { render_icon_button(
                    Icon::Close,
                    say("Close this pane"),
                    if props.is_active { "pane-close" } else { "pane-close-other" },
                    props.callback(TerminalRequest::ClosePane),
                ) }
            }
        </div>
    }
}

/// Explains why a command is not making progress.
fn render_wait_reason(props: &Props) -> Html {
    let is_running = props.console.foreground().is_some() && !props.console.is_continuing();
    let is_running = is_running || props.console.is_uploading();
    let is_paused = is_running && props.is_paused && !props.is_loading;
    let reason = match (is_running, &props.offered_line) {
        (_, Some(line)) => fill("This runs as soon as the cluster is ready: {0}", &[line]).into(),
        (true, _) if props.is_loading => say("Loading the shell\u{2026}"),
        (true, _) if is_paused => say("Time is paused, so this command is waiting."),
        _ => AttrValue::default(),
    };
    let terminal = props.terminal.clone();
    let play = Callback::from(move |_| {
        terminal.session().request(Request::Act(Action::Play));
        terminal.request(TerminalRequest::Focus);
    });
    html! {
        <div role="status">
            <p class="waiting" hidden={reason.is_empty()}>
                <span data-testid={props.testid("console-state")}>{ &reason }</span>
                { button(props.testid("console-play"), render_labelled(Icon::Play, say("Play")))
                    .class("primary").hidden(!is_paused).on_click(play) }
            </p>
        </div>
    }
}

fn render_blocks(props: &Props) -> Html {
    let newest = props.console.blocks.last().map(|block| block.id);
    let dropped = props.console.dropped;
    let dividers = |before: Option<u64>| {
        props.dividers.iter().filter(move |it| it.before == before).map(|it| {
            html! {
                <li key={it.text.clone()} class="fork-divider" data-testid="fork-divider">
                    { &it.text }
                </li>
            }
        })
    };
    // The list is not a live region. A separate one announces a short summary of each block, so
    // that screen readers do not read out whole tables.
    html! {
        <ol aria-label={say("Commands and their output")} tabindex="0" data-testid={props.testid("console-log")}>
            <li key="dropped" class="dropped" hidden={dropped == 0}>
                { fill("{0} earlier commands were discarded.", &[&dropped]) }
            </li>
            { for props.console.blocks.iter().flat_map(|b| dividers(Some(b.id)).chain([html! {
                <BlockView
                    key={format!("{} {}", props.host, b.id)}
                    terminal={props.terminal.clone()}
                    block={b.clone()}
                    shows_tips={props.shows_tips}
                    withholds_tips={b.tips_give_away(&props.withheld)}
                    is_newest={newest == Some(b.id)}
                    is_queued={props.console.is_queued(b)}
                    prompt_bytes={if newest == Some(b.id) { props.prompt_bytes } else { 0 }}
                />
            }])).chain(dividers(None)) }
        </ol>
    }
}

/// Scrolls back to the newest command's line, if its output or its tip has pushed that out of sight.
/// Of an output that does not fit, it shows the end, which has the error, unless it is help.
fn show_newest_command(screen: &NodeRef, end: &mut AutoScroll, is_help: bool) -> Option<()> {
    let screen = screen.cast::<Element>()?;
    let block: HtmlElement =
        screen.query_selector("ol > .block:last-child").ok()??.dyn_into().ok()?;
    let height = |it: Option<Element>| it.map_or(0, |it| it.client_height());
    let room = screen.client_height() - height(screen.query_selector(".input-line").ok()?);
    let tip = height(block.query_selector(".teacher").ok()?);
    let output = block.offset_height() - tip;

    let skipped = if is_help || output <= room { 0 } else { output - (room - tip).max(room / 2) };
    let top = block.offset_top() + skipped;
    (block.offset_height() > room).then(|| end.hold_at(&screen, top))
}

fn focus_field(screen: &NodeRef) -> Option<()> {
    let field = screen.cast::<Element>()?.query_selector("textarea").ok()??;
    field.dyn_into::<HtmlElement>().ok()?.focus().ok()
}

/// The keys that terminal emulators keep for their scrollback.
fn handle_scrollback_key(terminal: &TerminalHandle, screen: &NodeRef, event: &KeyboardEvent) {
    let Some(screen) = screen.cast::<Element>().filter(|_| event.shift_key()) else { return };
    let page = screen.client_height() * 9 / 10;
    match event.code().as_str() {
        "PageUp" => screen.set_scroll_top(screen.scroll_top() - page),
        "PageDown" => screen.set_scroll_top(screen.scroll_top() + page),
        "KeyF" if event.ctrl_key() || event.meta_key() => terminal.request(TerminalRequest::Search),
        _ => return,
    }
    event.prevent_default();
}

/// A click on the pane's text or background focuses the input line, unless text is selected.
fn focus_unless_selecting(focus: &Callback<()>, screen: &NodeRef, event: &MouseEvent) {
    let target = event.target().and_then(|t| t.dyn_into::<Element>().ok());
    let controls = "button, label, input, summary, .on-request, .folded";
    let on_control = target.is_some_and(|t| t.closest(controls).is_ok_and(|it| it.is_some()));
    if let Some(screen) = screen.cast::<Element>()
        && !on_control
        && selected_text().is_empty()
    {
        // Focusing scrolls to the input line, but the user may be reading earlier output.
        let top = screen.scroll_top();
        focus.emit(());
        screen.set_scroll_top(top);
    }
}
