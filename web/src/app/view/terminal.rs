//! Gives the terminal its data.

use crate::activity::screen::Screen;
use crate::activity::state::State;
use crate::activity::workbench::layout::{Layout, Pane};
use crate::app::controller::handle::ControllerHandle;
use crate::app::lazy::{LazyComponent, render_lazy};
use crate::app::view::suggestions::suggestions;
use crate::browser::dom::is_touch_screen;
use crate::browser::language::say;
use crate::browser::site::Embed;
use crate::terminal::view::words::Words;
use crate::terminal::view::{ConsolePane, Props, pane};
use crate::widgets::render_if;
use crate::widgets::size::Viewport;
use std::rc::Rc;
use yew::prelude::*;

fn pane_props(
    controller: &ControllerHandle,
    state: &State,
    screen: &Screen,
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
        shows_tips: state.shows_tips(screen),
        withheld: Rc::clone(&screen.withheld),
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

pub(crate) fn render_terminal(
    controller: &ControllerHandle,
    state: &State,
    screen: &Screen,
) -> Html {
    let lazy = |part| render_lazy(controller, state, part);
    let class = classes!(
        "pane",
        "console",
        screen.has_guide.then_some("beside-guide"),
        (screen.has_guide
            && state.layout(screen) == Layout::Diagram
            && state.maximised.is_none()
            && !state.page.is_presenting)
            .then_some("narrow"),
        (state.shows_diagram() && state.session.diagram.replays.stage() == Some("reply"))
            .then_some("replying"),
        (!screen.has_guide_pane && screen.primary.is_some()).then_some("after-pass"),
        (state.edited_file().is_some() || state.terminal.pager.is_some()).then_some("paging"),
    );
    html! {
        <section {class} aria-label={say("Terminal")} data-testid="terminal">
            { render_if(state.has_small_screen(), || lazy(LazyComponent::StepBar)) }
            { lazy(LazyComponent::SetupNotice) }
            <ConsolePane ..console_props(controller, state, screen) />
            { lazy(LazyComponent::Words) }
            { lazy(LazyComponent::Editor) }
        </section>
    }
}

/// A small screen has the title bar only where it is needed.
fn has_title(state: &State, screen: &Screen) -> bool {
    let is_idle_front_page =
        state.is_front_page() && state.consoles().all(|it| it.blocks.is_empty());
    let is_spare = state.has_small_screen()
        && (state.page.pane != Pane::Console
            || (has_words(state, screen) && state.page.window.0 < 560));
    !state.page.is_presenting
        && (state.console_names().len() > 1 || !(is_idle_front_page || is_spare))
}

fn console_props(controller: &ControllerHandle, state: &State, screen: &Screen) -> Props {
    let controls = &state.stage_controls(screen);
    let is_low =
        state.has_small_screen() && state.page.window.1 <= 700 && state.page.pane != Pane::Console;
    let has_suggestions = !(state.page.is_presenting || is_low || has_words(state, screen));
    let shown = state.page.pane == Pane::Console;
    let consoles = &state.terminal.consoles;
    let is_paging = state.terminal.pager.is_some() && state.page.has_second_module;
    Props {
        terminal: controller.terminal(),
        panes: consoles
            .shown()
            .iter()
            .map(|host| pane_props(controller, state, screen, host, shown))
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
        named_hosts: screen.controls.is_calm.then(|| controls.names.clone()),
        has_title: has_title(state, screen),
        is_editing: state.edited_file().is_some() && state.page.has_second_module,
        new_host: state.new_console_name(),
        is_maximised: (!state.has_small_screen() && !Embed::is_single_pane())
            .then_some(state.maximised == Some(Pane::Console)),
        suggestions: if has_suggestions { suggestions(state) } else { Vec::new() },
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
    let is_in_sight =
        state.page.pane == Pane::Console || Viewport::of(state.page.window) != Viewport::Narrow;
    let Some(solution) = screen.words.clone().filter(|_| has_words(state, &screen) && is_in_sight)
    else {
        return html! { <span hidden=true /> };
    };
    let reply = state.terminal.completion_reply.clone();
    let commands = (console.blocks.len(), console.running_count());
    let previous = state.page.history.nth_newest(1).map(String::from);
    html! { <Words terminal={controller.terminal()} {previous} {solution} {reply} {commands} /> }
}
