//! Gives the terminal its data.

use crate::activity::screen::{Controls, Screen};
use crate::activity::workbench::layout::Pane;
use crate::app::controller::handle::ControllerHandle;
use crate::app::lazy::{LazyComponent, render_lazy};
use crate::app::state::State;
use crate::app::state::suggestions::suggestions;
use crate::browser::dom::is_touch_screen;
use crate::terminal::view::words::Words;
use crate::terminal::view::{Props, pane};
use std::rc::Rc;
use yew::prelude::*;

fn pane_props(
    controller: &ControllerHandle,
    state: &State,
    host: &Rc<str>,
    shown: bool,
) -> pane::Props {
    let is_active = *host == state.terminal.consoles.host;
    pane::Props {
        terminal: controller.terminal(),
        host: host.clone(),
        console: state.console_named(host).clone(),
        is_active,
        is_split: state.terminal.consoles.shown().len() > 1,
        text_size: state.page.settings.text_size,
        history: state.page.history.clone(),
        shows_tips: state.page.settings.shows_tips,
        completion_enabled: state.is_completion_enabled(),
        completion_reply: state.terminal.completion_reply.clone(),
        insert: state.page.insert.clone(),
        prompt: state.line_prompt(host).into(),
        prompt_bytes: state.program_prompt(host).len(),
        is_reading: state.is_reading(host),
        shown,
        is_paused: state.session.diagram.shown_frame.held,
        is_loading: state.session.diagram.shown_frame.console_loads,
        offered_line: state.terminal.offered_line.as_ref().map(|it| it.line.clone()),
        dividers: if is_active { state.dividers() } else { Vec::new() },
    }
}

pub(crate) fn console_props(
    controller: &ControllerHandle,
    state: &State,
    controls: &Controls,
) -> Props {
    let shown = state.page.pane == Pane::Console;
    let consoles = &state.terminal.consoles;
    let is_paging = state.terminal.pager.is_some() && state.page.has_second_module;
    Props {
        terminal: controller.terminal(),
        panes: consoles
            .shown()
            .iter()
            .map(|host| pane_props(controller, state, host, shown))
            .collect(),
        shows_tips: state.page.settings.shows_tips,
        completion_enabled: state.is_completion_enabled(),
        completion_forbidden: !state.session.params.completion,
        text_size: state.page.settings.text_size,
        host: consoles.host.clone(),
        hosts: state
            .console_names()
            .into_iter()
            .map(|it| (it.clone(), consoles.unread.contains(&it)))
            .collect(),
        named_hosts: controls.names.clone(),
        new_host: state.new_console_name(),
        is_maximised: state.maximised == Some(Pane::Console),
        suggestions: suggestions(state),
        upload: render_lazy(controller, state, LazyComponent::Upload),
        pager: is_paging.then(|| render_lazy(controller, state, LazyComponent::Pager)),
        branch: (state.session.branches.all.len() > 1
            && !controls.hides_faults
            && state.shows_branches())
        .then_some(state.session.branches.current),
    }
}

pub(crate) fn has_words(state: &State, screen: &Screen) -> bool {
    screen.words.is_some()
        && state.is_completion_enabled()
        && !state.terminal.console.asks_for_secret()
        && is_touch_screen()
}

pub(crate) fn render_words(controller: ControllerHandle, state: &State) -> Html {
    let screen = state.screen();
    let console = &state.terminal.console;
    let Some(solution) = screen.words.clone().filter(|_| has_words(state, &screen)) else {
        return html! { <span hidden=true /> };
    };
    let reply = state.terminal.completion_reply.clone();
    let commands = (console.blocks.len(), console.running_count());
    let previous = state.page.history.nth_newest(1).map(String::from);
    html! { <Words terminal={controller.terminal()} {previous} {solution} {reply} {commands} /> }
}
