//! The terminal: a title bar, the list of commands with their output, and the input line.

pub(crate) mod block;
pub(crate) mod completions;
pub(crate) mod input;
pub(crate) mod upload;
pub(crate) mod words;

use super::console::Console;
use super::line_editor::History;
use super::{TerminalHandle, TerminalRequest};
use crate::browser::language::{fill, say};
use crate::session::handle::Request;
use crate::widgets::auto_scroll::{AutoScroll, GrowthDirection, follow_on_resize, scroll_handler};
use crate::widgets::icons::{Icon, render_icon, render_maximise_button};
use block::BlockView;
use frame::{Action, Completion};
use input::{InputLine, selected_text};
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) terminal: TerminalHandle,
    pub(crate) console: Rc<Console>,
    pub(crate) history: Rc<History>,
    pub(crate) shows_tips: bool,
    pub(crate) completion_enabled: bool,
    /// A URL parameter disables completion.
    pub(crate) completion_forbidden: bool,
    pub(crate) completion_reply: Option<Rc<(u64, Completion)>>,
    pub(crate) insert: Option<Rc<(u64, String)>>,
    pub(crate) prompt: AttrValue,
    /// The console that is shown; `hosts` lists all of them.
    pub(crate) host: Rc<str>,
    pub(crate) hosts: Vec<Rc<str>>,
    /// This pane is the visible one on a small screen.
    pub(crate) shown: bool,
    pub(crate) is_maximised: bool,
    /// The simulation is paused, and so are running commands.
    pub(crate) is_paused: bool,
    /// The console's wasm module is still loading.
    pub(crate) is_loading: bool,
    /// Commands to try.
    pub(crate) suggestions: Vec<String>,
    /// The number of bytes at the end of the newest block that `prompt` repeats.
    pub(crate) prompt_bytes: usize,
    /// The upload button, from the second module.
    pub(crate) upload: Html,
    pub(crate) dividers: Vec<Divider>,
    /// The current branch, if there are several and the timeline shows them.
    pub(crate) branch: Option<usize>,
}

#[component]
pub(crate) fn ConsolePane(props: &Props) -> Html {
    let list = use_node_ref();
    let end = use_mut_ref(|| AutoScroll::new(GrowthDirection::Down));
    use_effect_with((props.console.clone(), props.is_paused, props.is_loading), {
        let list = list.clone();
        let end = end.clone();
        move |_| end.borrow_mut().scroll_to_end(&list)
    });
    use_effect_with((), {
        let list = list.clone();
        let end = end.clone();
        move |()| follow_on_resize(list, end)
    });
    let onclick = {
        let terminal = props.terminal.clone();
        let list = list.clone();
        Callback::from(move |event: MouseEvent| focus_unless_selecting(&terminal, &list, &event))
    };
    let onscroll = scroll_handler(&list, &end);
    // The notice about waiting takes up its space only when its delay ends.
    let onanimationend = {
        let list = list.clone();
        Callback::from(move |_| end.borrow_mut().scroll_to_end(&list))
    };
    let input = html! {
        <InputLine
            terminal={props.terminal.clone()}
            history={props.history.clone()}
            completion_enabled={props.completion_enabled}
            is_secret={props.console.asks_for_secret()}
            completion_reply={props.completion_reply.clone()}
            insert={props.insert.clone()}
            prompt={props.prompt.clone()}
            shown={props.shown}
        />
    };
    html! {
        <div class="console-box" {onclick}>
            { render_title(props) }
            <div
                class="terminal-screen"
                ref={list}
                {onscroll}
                {onanimationend}
                data-testid="terminal-screen"
            >
                { render_blocks(props) }
                { render_wait_reason(props) }
                { input }
            </div>
            { render_suggestions(props) }
        </div>
    }
}

fn render_title(props: &Props) -> Html {
    let maximise = props.terminal.callback(TerminalRequest::Maximise(!props.is_maximised));
    let completion = say(if props.completion_forbidden {
        "Completion is disabled by this page's URL"
    } else {
        "Complete with Tab, and suggest commands from the history"
    });
    let terminal = props.terminal.clone();
    let interrupt = Callback::from(move |_| {
        terminal.request(TerminalRequest::Interrupt { typed: String::new() });
        terminal.request(TerminalRequest::Focus);
    });
    html! {
        <div class={if props.hosts.len() > 1 { "title-row several" } else { "title-row" }}>
            { render_tabs(props) }
            <span
                class="terminal-branch"
                hidden={props.branch.is_none()}
                data-testid="terminal-branch"
            >
                {
                    for props.branch.map(|branch| {
                        fill("branch {0}", &[&crate::session::branches::branch_label(branch)])
                    })
                }
            </span>
            <div class="terminal-tools">
                <button
                    class="quiet interrupt"
                    data-testid="console-interrupt"
                    hidden={props.console.foreground().is_none()}
                    onclick={interrupt}
                >
                    { say("Stop (Ctrl-C)") }
                </button>
                { props.upload.clone() }
                { render_switch(
                    props,
                    "switch-completion",
                    SwitchView {
                        name: say("Completion"),
                        title: completion,
                        on: props.completion_enabled,
                        disabled: props.completion_forbidden,
                    },
                    TerminalRequest::Completion,
                ) }
                { render_switch(
                    props,
                    "switch-teacher",
                    SwitchView {
                        name: say("Tips"),
                        title: say("Explain common mistakes below the command"),
                        on: props.shows_tips,
                        disabled: false,
                    },
                    TerminalRequest::Tips,
                ) }
                <button
                    class="quiet"
                    hidden={props.console.blocks.is_empty()}
                    title={say("Clear the terminal (Ctrl-L)")}
                    onclick={props.terminal.callback(TerminalRequest::Clear)}
                >
                    { say("Clear") }
                </button>
                { render_maximise_button(props.is_maximised, "maximise-terminal", maximise) }
            </div>
        </div>
    }
}

/// Explains why a command is not making progress.
fn render_wait_reason(props: &Props) -> Html {
    let is_running = props.console.foreground().is_some() && !props.console.is_continuing();
    let is_running = is_running || props.console.is_uploading();
    let is_paused = is_running && props.is_paused && !props.is_loading;
    let reason = match is_running {
        true if props.is_loading => say("Loading the shell\u{2026}"),
        true if is_paused => say("Time is paused, so this command is waiting."),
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
                <span data-testid="console-state">{ &reason }</span>
                <button
                    class="primary"
                    data-testid="console-play"
                    hidden={!is_paused}
                    onclick={play}
                >
                    { render_icon(Icon::Play) }
                    <span>{ say("Play") }</span>
                </button>
            </p>
        </div>
    }
}

fn render_suggestions(props: &Props) -> Html {
    html! {
        <div class="suggestions" hidden={props.suggestions.is_empty()}>
            <span>{ say("Try") }</span>
            { for props.suggestions.iter().map(|command| html! {
                <button
                    key={command.clone()}
                    data-testid="try-command"
                    translate="no"
                    onclick={props.terminal.session().callback(Request::Insert(command.clone()))}
                >
                    { command }
                </button>
            }) }
        </div>
    }
}

/// Buttons that switch between terminals or open another on the current machine.
fn render_tabs(props: &Props) -> Html {
    let go = |host: String| props.terminal.session().callback(Request::OpenTerminal(host));
    let tab = |host: &Rc<str>| {
        html! {
            <button
                key={host.to_string()}
                class="quiet"
                aria-pressed={(*host == props.host).to_string()}
                data-testid="console-host"
                data-host={host.to_string()}
                translate="no"
                onclick={go(host.to_string())}
            >
                { &**host }
            </button>
        }
    };
    let machine = props.host.split(':').next().unwrap_or_default();
    let free = (1..).map(|number| format!("{machine}:{number}"));
    let next = free.into_iter().find(|name| !props.hosts.iter().any(|host| **host == **name));
    html! {
        <div class="terminal-tabs" role="group" aria-label={say("Terminals")}>
            { for props.hosts.iter().map(tab) }
            <button
                key="more"
                class="quiet"
                data-testid="console-more"
                title={fill("New terminal on {0}", &[&machine])}
                aria-label={fill("New terminal on {0}", &[&machine])}
                onclick={go(next.unwrap_or_default())}
            >
                { "+" }
            </button>
        </div>
    }
}

/// The label, tooltip and state of a settings switch.
struct SwitchView {
    name: AttrValue,
    title: AttrValue,
    on: bool,
    disabled: bool,
}

fn render_switch(
    props: &Props,
    testid: &'static str,
    view: SwitchView,
    change: fn(bool) -> TerminalRequest,
) -> Html {
    let SwitchView { name, title, on, disabled } = view;
    let onchange = props.terminal.callback(change(!on));
    html! {
        <label class="switch" {title}>
            <input type="checkbox" data-testid={testid} checked={on} {disabled} {onchange} />
            { name }
        </label>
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
        <ol aria-label={say("Commands and their output")} tabindex="0" data-testid="console-log">
            <li key="dropped" class="dropped" hidden={dropped == 0}>
                { fill("{0} earlier commands were discarded.", &[&dropped]) }
            </li>
            { for props.console.blocks.iter().flat_map(|b| dividers(Some(b.id)).chain([html! {
                <BlockView
                    key={b.id}
                    terminal={props.terminal.clone()}
                    block={b.clone()}
                    shows_tips={props.shows_tips}
                    is_newest={newest == Some(b.id)}
                    prompt_bytes={if newest == Some(b.id) { props.prompt_bytes } else { 0 }}
                />
            }])).chain(dividers(None)) }
        </ol>
    }
}

/// A click on the terminal's text or background focuses the input line, unless text is selected.
fn focus_unless_selecting(terminal: &TerminalHandle, screen: &NodeRef, event: &MouseEvent) {
    let target = event.target().and_then(|t| t.dyn_into::<Element>().ok());
    let controls = "button, label, input, summary, .on-request, .folded";
    let on_control = target.is_some_and(|t| t.closest(controls).is_ok_and(|it| it.is_some()));
    if let Some(screen) = screen.cast::<Element>()
        && !on_control
        && selected_text().is_empty()
    {
        // Focusing scrolls to the input line, but the user may be reading earlier output.
        let top = screen.scroll_top();
        terminal.request(TerminalRequest::Focus);
        screen.set_scroll_top(top);
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Divider {
    /// The id of the block that follows it, or `None` at the end of the terminal.
    pub(crate) before: Option<u64>,
    pub(crate) text: String,
}
