//! The player of everything that has steps: its position, its buttons and its list of steps.
//!
//! The arrow keys and a presenter's remote [`press`] the buttons of the player that is visible, so
//! they always do what the buttons do.

use super::icons::{Icon, render_icon};
use super::text::render_code_spans;
use crate::browser::dom::elements;
use crate::browser::language::{fill, say};
use crate::widgets::button::button;
use crate::widgets::{keep, use_watch};
use draw::Step;
use gloo::timers::callback::Timeout;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

/// How long **Play all** shows a step that has a sentence to read.
pub(crate) const STEP_MS: u32 = 2_800;
/// How long the messages of a step travel.
pub(crate) const MOVE_MS: f64 = 900.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Command {
    Back,
    Next,
    GoTo(usize),
    PlayOrPause,
    /// Returns to the present.
    Close,
}

impl Command {
    /// A presentation remote sends Page Up and Page Down.
    pub(crate) fn for_key(key: &str) -> Option<Command> {
        match key {
            "ArrowLeft" | "PageUp" => Some(Command::Back),
            "ArrowRight" | "PageDown" => Some(Command::Next),
            "Escape" => Some(Command::Close),
            _ => None,
        }
    }

    fn as_str(self) -> &'static str {
        match self {
            Command::Back => "back",
            Command::Next => "next",
            Command::GoTo(_) => "step",
            Command::PlayOrPause => "play",
            Command::Close => "close",
        }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Position {
    /// `None` while the view shows the present.
    pub(crate) step: Option<usize>,
    pub(crate) count: usize,
}

impl Position {
    pub(crate) fn among<P>(steps: &[Step<P>], step: Option<usize>) -> Position {
        Position { step, count: steps.len() }
    }

    /// Marks a view as showing the past.
    pub(crate) fn replay_label(self) -> Option<String> {
        self.step.map(|at| fill("Replay, step {0} of {1}", &[&(at + 1), &self.count]))
    }

    /// The step after a command. Beyond either end is the present.
    pub(crate) fn after(self, command: Command) -> Option<usize> {
        let step = match command {
            Command::Back => self.step?.checked_sub(1)?,
            Command::Next => self.step.map_or(0, |at| at + 1),
            Command::GoTo(at) => at,
            Command::PlayOrPause => self.step.filter(|at| at + 1 < self.count).unwrap_or(0),
            Command::Close => return None,
        };
        (step < self.count).then_some(step)
    }
}

pub(crate) struct Player {
    /// The prefix of its test ids, such as `follow` for `follow-next`.
    name: &'static str,
    pub(crate) position: Position,
    pub(crate) is_playing: bool,
    pub(crate) on_command: Callback<Command>,
}

/// How much a list of steps tells.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Listing {
    Titles,
    /// The current step has its detail too.
    WithDetail,
    /// The last few steps up to the current one. Those ahead would give the outcome away.
    Unfolding,
    /// Only the current step, with its detail.
    Current,
}

const UNFOLDING_STEPS: usize = 3;

/// How a player advances by itself.
#[derive(Clone, Copy)]
pub(crate) struct Autoplay {
    pub(crate) step_ms: u32,
    /// It stops after this many steps.
    pub(crate) count: usize,
}

/// A player that can advance by itself. It passes each new step to `show`.
#[hook]
pub(crate) fn use_player(
    name: &'static str,
    position: Position,
    autoplay: Autoplay,
    show: Callback<Option<usize>>,
) -> Player {
    let wants_to_play = use_state_eq(|| false);
    let next = position.step.map(|at| at + 1).filter(|at| *wants_to_play && *at < autoplay.count);
    use_watch(next, (show.clone(), wants_to_play.setter()), move |_, (show, wants_to_play)| {
        wants_to_play.set(next.is_some());
        keep(next.map(|_| Timeout::new(autoplay.step_ms, move || show.emit(next))))
    });

    let is_playing = next.is_some();
    let on_command = show.reform(move |command| {
        wants_to_play.set(command == Command::PlayOrPause && !is_playing);
        position.after(command)
    });
    Player { name, position, is_playing, on_command }
}

/// One button of a player. Its owner may change the defaults.
pub(crate) struct Button {
    pub(crate) label: AttrValue,
    /// Takes the place of the label.
    pub(crate) icon: Option<Icon>,
    pub(crate) testid: String,
    pub(crate) is_primary: bool,
    pub(crate) is_available: bool,
    /// Whether it gets the `disabled` attribute while it is unavailable. It then loses the focus.
    pub(crate) can_be_disabled: bool,
    /// The command whose key presses it.
    pub(crate) command: Option<Command>,
    pub(crate) onclick: Callback<MouseEvent>,
}

impl Button {
    pub(crate) fn render(self) -> Html {
        let Button { label, icon, is_available, .. } = self;
        let title = icon.is_some().then(|| label.clone());
        button(self.testid, icon.map_or_else(|| label.into(), render_icon))
            .class(if icon.is_some() {
                "borderless square"
            } else if self.is_primary {
                "primary"
            } else {
                ""
            })
            .title(title.clone())
            .label(title)
            .disabled(self.can_be_disabled && !is_available)
            .with("aria-disabled", (!is_available).to_string())
            .with("data-command", self.command.filter(|_| is_available).map(Command::as_str))
            .on_click(is_available.then_some(self.onclick))
    }
}

impl Player {
    pub(crate) fn new(
        name: &'static str,
        position: Position,
        on_command: Callback<Command>,
    ) -> Player {
        Player { name, position, is_playing: false, on_command }
    }

    pub(crate) fn button(&self, command: Command) -> Button {
        let (label, is_available) = match command {
            Command::Back => (say("Back"), self.position.after(command).is_some()),
            Command::Next | Command::GoTo(_) => {
                (say("Next"), self.position.after(command).is_some())
            }
            Command::PlayOrPause if self.is_playing => (say("Pause"), true),
            Command::PlayOrPause => (say("Play all"), self.position.count > 1),
            Command::Close => (say("Back to now"), true),
        };
        Button {
            label,
            icon: None,
            testid: format!("{}-{}", self.name, command.as_str()),
            is_primary: command == Command::Next,
            is_available,
            can_be_disabled: false,
            command: Some(command),
            onclick: self.on_command.reform(move |_| command),
        }
    }

    /// The row of buttons. Until the player has started, the style sheet shows only its primary one.
    pub(crate) fn render(&self, class: &'static str, buttons: &[Html]) -> Html {
        let is_started = self.position.step.is_some().to_string();
        html! {
            <div class={classes!("player", class)} data-started={is_started}>
                { for buttons.iter().cloned() }
            </div>
        }
    }

    /// The numbered entries of the list of steps. A note stands beside its step's sentence.
    pub(crate) fn render_steps<P>(
        &self,
        steps: &[Step<P>],
        listing: Listing,
        note: impl Fn(&Step<P>) -> Option<Html>,
    ) -> Html {
        let entry = |(at, step): (usize, &Step<P>)| {
            let Button { testid, onclick, .. } = self.button(Command::GoTo(at));
            let current = (self.position.step == Some(at)).then_some("step");
            let is_ahead = self.position.step.is_some_and(|shown| at > shown);

            html! {
                <li class={is_ahead.then_some("ahead")}>
                    <button aria-current={current} data-testid={testid} {onclick}>
                        <b>{ at + 1 }</b>
                        <span>
                            { render_code_spans(&step.caption.title) }
                            if matches!(listing, Listing::WithDetail | Listing::Current) && current.is_some() {
                                <i>{ render_code_spans(&step.caption.detail) }</i>
                            }
                        </span>
                        { for note(step).map(|it| html! { <small>{ it }</small> }) }
                    </button>
                </li>
            }
        };
        let end = self.position.step.map_or(steps.len(), |shown| steps.len().min(shown + 1));
        let (shown, count) = match listing {
            Listing::Titles | Listing::WithDetail => (steps, steps.len()),
            Listing::Unfolding => (&steps[..end], UNFOLDING_STEPS),
            Listing::Current => (&steps[..end], 1),
        };
        shown.iter().enumerate().skip(shown.len().saturating_sub(count)).map(entry).collect()
    }
}

/// Returns the reference for an element that scrolls to keep the current step in its middle. The
/// first step leaves the text above the list in view.
#[hook]
pub(crate) fn use_step_scroller(step: Option<usize>) -> NodeRef {
    let scroller = use_node_ref();
    use_effect_with((scroller.clone(), step), |(scroller, _)| {
        let Some(scroller) = scroller.cast::<Element>() else { return };
        let middle = |element: &Element| {
            let edges = element.get_bounding_client_rect();
            (edges.top() + edges.bottom()) / 2.0
        };
        // `scrollIntoView` would also move the page.
        let current = scroller.query_selector("li + li > [aria-current]").ok().flatten();
        let top =
            current.map(|it| scroller.scroll_top() + (middle(&it) - middle(&scroller)) as i32);
        scroller.set_scroll_top(top.unwrap_or(0));
    });
    scroller
}

fn find_button(command: Command, is_started: bool) -> Option<HtmlElement> {
    let selector =
        format!(".player[data-started={is_started}] > [data-command={}]", command.as_str());
    elements(&selector).find(|button| button.offset_width() > 0)
}

/// Presses a button of the visible player. Returns false if none has started, or it cannot do that.
pub(crate) fn press(command: Command) -> bool {
    find_button(command, true).inspect(HtmlElement::click).is_some()
}

/// Starts a visible player that still shows the present. Returns false if there is none.
pub(crate) fn start() -> bool {
    find_button(Command::Next, false).inspect(HtmlElement::click).is_some()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::iter::successors;

    #[test]
    fn next_and_back_visit_every_step_once() {
        for count in 0..5 {
            let after = |step, command| Position { step, count }.after(command);
            let forwards =
                successors(after(None, Command::Next), |at| after(Some(*at), Command::Next));
            assert!(forwards.eq(0..count));
            let backwards = successors(count.checked_sub(1), |at| after(Some(*at), Command::Back));
            assert!(backwards.eq((0..count).rev()));
        }
    }

    #[test]
    fn play_all_goes_on_from_a_step_and_starts_again_from_the_last() {
        let play = |step| Position { step, count: 3 }.after(Command::PlayOrPause);
        assert_eq!([None, Some(1), Some(2)].map(play), [0, 1, 0].map(Some));
    }
}
