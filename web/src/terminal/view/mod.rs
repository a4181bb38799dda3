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
use crate::browser::dom::field_value;
use crate::browser::language::{fill, say};
use crate::session::handle::Request;
use crate::widgets::button::button;
use crate::widgets::extras::{Extra, render_extra};
use crate::widgets::menu::render_menu;
use crate::widgets::{capture, render_if, use_watch};
use pane::Pane;
use primitives::texts;
use std::rc::Rc;
use yew::prelude::*;

/// The pixels that can be added to the size of the font.
pub(crate) const TEXT_SIZES: [(u8, &str); 4] =
    texts([(0, "Normal"), (2, "Large"), (4, "Larger"), (7, "Largest")]);

const CALM_TABS_MAX: usize = 2;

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
    /// The machines that the guide names, if the others are in the menu.
    pub(crate) named_hosts: Option<Vec<String>>,
    pub(crate) has_title: bool,
    /// An editor has the place of the panes.
    pub(crate) is_editing: bool,
    /// The name for another console on the active one's machine.
    pub(crate) new_host: String,
    /// `None` if the terminal cannot be maximised.
    pub(crate) is_maximised: Option<bool>,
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
    let is_paging = props.pager.is_some() || props.is_editing;
    // A hidden field cannot take the focus, so it has to wait for this render.
    let was_paging = use_mut_ref(|| false);
    use_watch(is_paging, props.terminal.clone(), move |is_paging, terminal| {
        if was_paging.replace(*is_paging) && !is_paging {
            terminal.request(TerminalRequest::Focus);
        }
    });
    html! {
        <div
            class={classes!("console-box", props.is_editing.then_some("editing"))}
            data-text-size={props.text_size.to_string()}
        >
            { render_title(props) }
            <div class={classes!("terminal-panes", is_split.then_some("split"))} hidden={is_paging}>
                { for props.panes.iter().enumerate().map(|(at, pane)| html! { <Pane key={at} ..pane.clone() /> }) }
            </div>
            { render_suggestions(props) }
            { props.pager.clone() }
        </div>
    }
}

impl Props {
    /// Beside a guide, a menu of all consoles takes the place of many tabs.
    fn has_host_menu(&self) -> bool {
        let tabs = self.hosts.iter().filter(|it| self.has_tab(it));
        self.named_hosts.is_some() && tabs.count() > CALM_TABS_MAX
    }

    /// Whether a console has a tab, and is not in the menu.
    fn has_tab(&self, (host, is_unread): &(Rc<str>, bool)) -> bool {
        *host == self.host
            || *is_unread
            || host.contains(':')
            || self.named_hosts.as_ref().is_none_or(|names| names.iter().any(|it| **it == **host))
    }
}

fn render_title(props: &Props) -> Html {
    let branch = props.branch.map(crate::session::branches::branch_label);
    // The upload field also takes the files that are dropped on the terminal, so it stays.
    html! {
        <div class="title-row" hidden={!props.has_title}>
            { render_tabs(props) }
            <span class="terminal-branch" hidden={branch.is_none()} data-testid="terminal-branch">
                { for branch.map(|it| fill("branch {0}", &[&it])) }
            </span>
            <div class="terminal-tools">{ render_tools_menu(props) }</div>
        </div>
    }
}

fn render_tools_menu(props: &Props) -> Html {
    let terminal = &props.terminal;
    let item = |text, keys: &str, testid: &'static str, request| {
        html! {
            <button data-testid={testid} onclick={terminal.callback(request)}>
                <span>{ text }</span>
                if !keys.is_empty() { <kbd>{ keys }</kbd> }
            </button>
        }
    };
    let onchange = capture!([terminal], move |event: Event| {
        let size = field_value(&event).parse();
        terminal.request(TerminalRequest::TextSize(size.unwrap_or(0)));
    });
    let option = |(size, name): (u8, &'static str)| {
        html! { <option value={size.to_string()} selected={size == props.text_size}>{ say(name) }</option> }
    };
    let other_hosts = props.hosts.iter().filter(|it| !props.has_tab(it) && !props.has_host_menu());
    let active = props.panes.iter().find(|it| it.is_active);
    let question = active.and_then(|it| block::question_about(it.console.blocks.last()?));
    let why = question.map(|it| terminal.session().callback(Request::Why(it)));
    let why = why.map(|it| button("console-why", say("Explain the last command")).on_click(it));
    let is_maximised = props.is_maximised == Some(true);
    let maximise = terminal.callback(TerminalRequest::Maximise(!is_maximised));
    let toggle_tips = terminal.callback(TerminalRequest::Tips(!props.shows_tips));
    let completion_title = say(if props.completion_forbidden {
        "Completion is disabled by this page's URL"
    } else {
        "Complete with Tab, and suggest commands from the history"
    });

    let items = html! {
        <>
            <div class="menu-group">
                <>{ for other_hosts.map(|it| render_host(props, it)) }</>
                { button("console-more",
                    fill("New terminal on {0}", &[&props.host.split(':').next().unwrap_or_default()]))
                    .on_click(terminal.session().callback(Request::OpenTerminal(props.new_host.clone()))) }
                { render_if(props.panes.len() == 1, || {
                    item(say("Second pane"), "", "console-second-pane", TerminalRequest::Split)
                }) }
                { props.upload.clone() }
            </div>
            <div class="menu-group">
                { render_extra(Extra::Why, render_if(why.is_some(), || why.unwrap_or_default())) }
                { item(say("Search the output"), "Ctrl-Shift-F", "console-search", TerminalRequest::Search) }
                { item(say("Clear"), "Ctrl-L", "console-clear", TerminalRequest::Clear) }
                { render_if(props.is_maximised.is_some(), || {
                    button("maximise-terminal", say("Hide the diagram")).pressed(is_maximised)
                        .on_click(maximise)
                }) }
            </div>
            <div class="menu-group">
                <label class="switch" title={completion_title}>
                    { say("Completion") }
                    <input
                        type="checkbox"
                        data-testid="switch-completion"
                        checked={props.completion_enabled}
                        disabled={props.completion_forbidden}
                        onchange={terminal.callback(TerminalRequest::Completion(!props.completion_enabled))}
                    />
                </label>
                <label class="switch" title={say("Explain common mistakes below the command")}>
                    { say("Tips") }
                    <input type="checkbox" data-testid="switch-teacher" checked={props.shows_tips}
                        onchange={toggle_tips} />
                </label>
                <label>
                    { say("Text size") }
                    <select data-testid="console-text-size" {onchange}>{ for TEXT_SIZES.map(option) }</select>
                </label>
            </div>
        </>
    };
    render_menu("console-menu", say("Tools"), say("More terminal tools"), items)
}

fn render_suggestions(props: &Props) -> Html {
    html! {
        <div
            class="suggestions"
            hidden={props.suggestions.is_empty() || props.pager.is_some() || props.is_editing || props.panes.len() > 1}
        >
            <span>{ say("Try") }</span>
            { for props.suggestions.iter().map(|command| button("try-command", command)
                .key(command.clone()).with("translate", "no")
                .on_click(props.terminal.session().callback(Request::Insert(command.clone())))) }
        </div>
    }
}

/// The buttons that switch between terminals. The shown one is only a label, if it is the only one
/// or beside a guide.
fn render_tabs(props: &Props) -> Html {
    if props.has_host_menu() {
        let has_unread = props.hosts.iter().any(|(_, is_unread)| *is_unread);
        let items = props.hosts.iter().map(|it| render_host(props, it)).collect();
        return html! {
            <div class="terminal-choice" translate="no" data-unread={has_unread.to_string()}>
                { render_menu("console-hosts", props.host.clone().into(), say("Terminals"), items) }
            </div>
        };
    }

    let tabs = Vec::from_iter(props.hosts.iter().filter(|it| props.has_tab(it)));
    let has_label = tabs.len() == 1 || props.named_hosts.is_some();
    let tab = |entry @ (host, _): &(Rc<str>, bool)| {
        if !has_label || *host != props.host {
            return render_host(props, entry);
        }
        html! {
            <b key="shown" translate="no" data-testid="console-host" data-host={host.to_string()}>
                { &**host }
            </b>
        }
    };
    let tabs = Html::from_iter(tabs.into_iter().map(tab));
    html! { <div class="terminal-tabs" role="group" aria-label={say("Terminals")}>{ tabs }</div> }
}

fn render_host(props: &Props, (host, is_unread): &(Rc<str>, bool)) -> Html {
    button("console-host", &**host)
        .key(host.to_string())
        .class("borderless")
        .title(is_unread.then(|| say("New output")))
        .pressed(*host == props.host)
        .with("data-host", host.to_string())
        .with("data-unread", is_unread.to_string())
        .with("translate", "no")
        .on_click(props.terminal.session().callback(Request::OpenTerminal(host.to_string())))
}
