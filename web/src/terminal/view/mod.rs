//! The terminal: a title bar, and one or two panes.

pub(crate) mod block;
pub(crate) mod completions;
pub(crate) mod input;
pub(crate) mod pager;
pub(crate) mod pane;
pub(crate) mod tip;
pub(crate) mod upload;
pub(crate) mod words;

use super::{TerminalHandle, TerminalRequest};
use crate::browser::language::{fill, say};
use crate::session::handle::Request;
use crate::widgets::icons::render_maximise_button;
use crate::widgets::menu::render_menu;
use draw::texts;
use pane::Pane;
use std::rc::Rc;
use web_sys::HtmlSelectElement;
use yew::prelude::*;

/// The pixels that can be added to the size of the font.
pub(crate) const TEXT_SIZES: [(u8, &str); 4] =
    texts([(0, "Normal"), (2, "Large"), (4, "Larger"), (7, "Largest")]);

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) terminal: TerminalHandle,
    /// One or two.
    pub(crate) panes: Vec<pane::Props>,
    pub(crate) shows_tips: bool,
    pub(crate) completion_enabled: bool,
    /// A URL parameter disables completion.
    pub(crate) completion_forbidden: bool,
    pub(crate) text_size: u8,
    /// The active console.
    pub(crate) host: Rc<str>,
    /// All consoles, each with whether it has output that has not been shown.
    pub(crate) hosts: Vec<(Rc<str>, bool)>,
    /// On a calm screen, the tabs of other machines are quiet.
    pub(crate) named_hosts: Vec<String>,
    /// The name for another console on the active one's machine.
    pub(crate) new_host: String,
    pub(crate) is_maximised: bool,
    /// Commands to try.
    pub(crate) suggestions: Vec<String>,
    /// These two are from the second module.
    pub(crate) upload: Html,
    pub(crate) pager: Option<Html>,
    /// The current branch, if there are several and the timeline shows them.
    pub(crate) branch: Option<usize>,
}

#[component]
pub(crate) fn ConsolePane(props: &Props) -> Html {
    let is_split = props.panes.len() > 1;
    let is_paging = props.pager.is_some();
    // A hidden field cannot take the focus, so it has to wait for this render.
    let was_paging = use_mut_ref(|| false);
    use_effect_with(is_paging, {
        let terminal = props.terminal.clone();
        move |is_paging| {
            if was_paging.replace(*is_paging) && !is_paging {
                terminal.request(TerminalRequest::Focus);
            }
        }
    });
    html! {
        <div class="console-box" data-text-size={props.text_size.to_string()}>
            { render_title(props) }
            <div class={classes!("terminal-panes", is_split.then_some("split"))} hidden={is_paging}>
                { for props.panes.iter().enumerate().map(|(at, pane)| html! { <Pane key={at} ..pane.clone() /> }) }
            </div>
            { render_suggestions(props) }
            { props.pager.clone() }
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
    let is_used = props.panes.iter().any(|pane| !pane.console.blocks.is_empty());
    let is_several = props.hosts.len() > 1;
    html! {
        <div class={classes!("title-row", "bar", is_several.then_some("several"), is_used.then_some("used"))}>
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
            <div class="terminal-tools quiet">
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
                { render_tools_menu(props) }
                { render_maximise_button(props.is_maximised, "maximise-terminal", maximise) }
            </div>
        </div>
    }
}

fn render_tools_menu(props: &Props) -> Html {
    let item = |text, keys: &str, testid: &'static str, request| {
        html! {
            <button data-testid={testid} onclick={props.terminal.callback(request)}>
                <span>{ text }</span>
                if !keys.is_empty() { <kbd>{ keys }</kbd> }
            </button>
        }
    };
    let terminal = props.terminal.clone();
    let onchange = move |event: Event| {
        let size = event.target_unchecked_into::<HtmlSelectElement>().value().parse();
        terminal.request(TerminalRequest::TextSize(size.unwrap_or(0)));
    };
    let option = |(size, name): (u8, &'static str)| {
        html! { <option value={size.to_string()} selected={size == props.text_size}>{ say(name) }</option> }
    };
    let items = html! {
        <>
            { item(say("Search the output"), "Ctrl-Shift-F", "console-search", TerminalRequest::Search) }
            if props.panes.len() == 1 {
                { item(say("Second pane"), "", "console-second-pane", TerminalRequest::Split) }
            }
            { item(say("Clear"), "Ctrl-L", "console-clear", TerminalRequest::Clear) }
            <label>
                { say("Text size") }
                <select data-testid="console-text-size" {onchange}>{ for TEXT_SIZES.map(option) }</select>
            </label>
        </>
    };
    render_menu("console-menu", say("More"), say("More terminal tools"), items)
}

fn render_suggestions(props: &Props) -> Html {
    html! {
        <div class="suggestions" hidden={props.suggestions.is_empty() || props.pager.is_some()}>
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
    let tab = |(host, is_unread): &(Rc<str>, bool)| {
        let is_needed = *host == props.host
            || *is_unread
            || host.contains(':')
            || props.named_hosts.iter().any(|it| **it == **host);
        html! {
            <button
                key={host.to_string()}
                class={classes!("borderless", (!is_needed).then_some("quiet"))}
                aria-pressed={(*host == props.host).to_string()}
                data-testid="console-host"
                data-host={host.to_string()}
                data-unread={is_unread.to_string()}
                title={is_unread.then(|| say("New output"))}
                translate="no"
                onclick={go(host.to_string())}
            >
                { &**host }
            </button>
        }
    };
    let machine = props.host.split(':').next().unwrap_or_default();
    html! {
        <div class="terminal-tabs" role="group" aria-label={say("Terminals")}>
            { for props.hosts.iter().map(tab) }
            <button
                key="more"
                class="borderless quiet"
                data-testid="console-more"
                title={fill("New terminal on {0}", &[&machine])}
                aria-label={fill("New terminal on {0}", &[&machine])}
                onclick={go(props.new_host.clone())}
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
