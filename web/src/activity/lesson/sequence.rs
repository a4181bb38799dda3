//! The way from a passed step to the next: its experiment, its walkthrough and its verdict. Pure.
//!
//! One button leads through all of them, and [`Onward`] says what it does now. The verdict waits
//! until the stage shows the outcome, so that text and picture never disagree.
//!
//! In a walkthrough the button drives the player of an explanation or of Inside. The position is then
//! in the session's state, and the view only reports the steps' titles and draws the current one. On
//! a phone the verdict is a step of its own.

use super::update::{LessonEvent, LessonUpdate};
use super::{LearningState, Phase, Run, timed};
use crate::activity::update::Effect;
use crate::activity::workbench::layout::Pane;
use crate::activity::workbench::{Event, Workbench};
use crate::session::diagram::{Walkthrough, WalkthroughEvent};
use crate::session::replay::{ReplayEvent, leader};
use crate::views::Tab;
use crate::widgets::player::Command;
use frame::HighlightTarget;
use std::rc::Rc;

/// How often a passed step checks whether the stage shows its outcome.
const POLL_MS: u32 = 100;
/// How long after a learner's fault its explanation waits for a new leader.
const ELECTION_US_MAX: u64 = 6_000_000;
const PHONE_WIDTH_PX_MAX: i32 = 560;

/// The effect of the lesson's primary button.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Onward {
    /// None: the learner is working on the step.
    Task,
    /// Returns from an earlier step that is being read.
    Return,
    /// Runs the experiment on which the learner has bet.
    Experiment,
    /// Begins the walkthrough of the step's question.
    Watch,
    /// Begins the walkthrough of the learner's request, in the Inside view.
    Follow,
    /// Shows the walkthrough's next step.
    Advance,
    /// Closes an explanation that the learner has opened, whose pictures precede the outcome.
    Close,
    /// Ends the replay that the verdict waits for.
    Reveal,
    NextStep,
}

impl Onward {
    /// Whether the stage has yet to show the outcome.
    pub(crate) fn withholds_verdict(self) -> bool {
        matches!(self, Onward::Watch | Onward::Follow | Onward::Advance | Onward::Close)
    }
}

/// A step has its walkthrough once, when it is passed and its experiment has run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Watching {
    #[default]
    Ahead,
    Due,
    /// It has begun, or the step has none.
    Over,
}

impl LearningState {
    pub(crate) fn onward(&self, state: &Workbench) -> Onward {
        let run = self.active_run();
        let walkthrough = state.session.diagram.walkthrough.as_ref();
        let is_due = run.watching == Watching::Due && !state.page.is_presenting;
        let is_asking =
            state.session.is_explaining() && walkthrough.is_none() && !state.page.is_presenting;
        let has_offer = self.pending_experiment(run).is_some_and(|it| !it.offer.is_empty());
        let has_bet = run.predicted.or(self.run.predicted).is_some();

        match run.phase {
            _ if self.reading.is_some() => Onward::Return,
            Phase::Passed if self.open && run.step_index >= run.target => match () {
                () if walkthrough.is_some_and(|it| !it.shows_outcome()) => Onward::Advance,
                () if is_asking => Onward::Close,
                () if is_due && self.follows(run) => Onward::Follow,
                () if is_due => Onward::Watch,
                () if !run.is_explained => Onward::Reveal,
                () if has_offer && has_bet && !run.is_playing() => Onward::Experiment,
                () => Onward::NextStep,
            },
            _ => Onward::Task,
        }
    }
}

/// Called when the step is passed, and again if its experiment runs only later.
pub(super) fn on_result(update: &mut LessonUpdate<'_>) {
    let learning = update.learning();
    let run = learning.active_run();
    let check = LessonEvent::CheckOutcome(run.session, run.step_index);
    if !run.is_skipped && learning.pending_experiment(run).is_none() {
        let has_walkthrough = learning.question(run).is_some() || learning.follows(run);
        let is_due =
            has_walkthrough && run.watching != Watching::Over && !update.state.page.is_presenting;
        let highlights = learning.current_step().map_or(&[][..], |step| &step.highlights);
        if highlights.contains(&HighlightTarget::Membership) {
            update.push(Effect::Highlight(vec![HighlightTarget::Membership]));
        }
        let run = update.run_mut();
        run.watching = if is_due { Watching::Due } else { Watching::Over };
        (run.is_explained, run.is_aiming) = (false, false);
    }
    if update.onward() == Onward::Watch {
        update.state.reduce(Event::Replay(ReplayEvent::Stop));
    }

    // The first check is delayed too, because a replay only starts with the frame after its command.
    update.push(Effect::After(POLL_MS, check));
}

/// Opens an explanation that is due, or else shows the verdict once the diagram has caught up.
pub(super) fn check_outcome(update: &mut LessonUpdate<'_>, session: u64, at: usize) {
    let is_checked = |run: &Run| (run.session, run.step_index) == (session, at);
    let state = &update.state;
    if update.env.session == session && is_checked(update.run()) {
        // On a small screen it would cover the output before the learner has seen it.
        let opens = update.onward() == Onward::Watch && !state.has_small_screen();
        let diagram = &state.session.diagram;
        let is_behind = !Rc::ptr_eq(&state.session.diagram_frame(), &diagram.shown_frame)
            && update.env.shows_diagram
            && !(state.page.is_presenting && diagram.replays.is_paused());

        // The button must not turn into Next step just before a click.
        if update.onward() == Onward::Reveal && update.run().is_aiming {
            return;
        }

        // The goal of a recorded step is the fault itself, so it is met before the election.
        let frame = &state.session.frame;
        let is_electing = timed::is_open(update)
            && !update.run().is_played
            && frame.time_us < update.run().attempted_us + ELECTION_US_MAX
            && leader(frame).is_none();

        // The next line of a solution would close it again.
        let must_wait = if opens { update.run().is_playing() || is_electing } else { is_behind };
        if must_wait {
            return update.push(Effect::After(POLL_MS, LessonEvent::CheckOutcome(session, at)));
        }
        if opens {
            begin_walkthrough(update);
        }
    }

    let learning = update.learning_mut();
    for run in learning.demo_run.iter_mut().chain([&mut learning.run]).filter(|it| is_checked(it)) {
        run.is_explained = run.phase == Phase::Passed;
    }
}

pub(super) fn begin_walkthrough(update: &mut LessonUpdate<'_>) {
    let question = update.learning().question(update.run());
    let is_inside = question.is_none();
    match question {
        Some(question) => update.open_explanation(question),
        None => {
            update.state.reduce(Event::CloseExplanation);
            update.state.reduce(Event::Tab(Some(Tab::Inside)));
        }
    }
    if !update.state.page.library.open {
        update.state.reduce(Event::Show(Pane::Cluster));
    }

    let run = update.run_mut();
    (run.watching, run.is_explained) = (Watching::Over, true);
    let (width, height) = update.state.page.window;
    let has_verdict_step = !is_inside && width < height && width < PHONE_WIDTH_PX_MAX;
    let walkthrough = Walkthrough { is_inside, has_verdict_step, ..Walkthrough::default() };
    update.state.session.diagram.walkthrough = Some(walkthrough);
    keep_focus_on_button(update);
}

/// The Inside view's own Follow button begins the same walkthrough.
pub(crate) fn join_following(update: &mut LessonUpdate<'_>) {
    if update.learning().open && update.onward() == Onward::Follow {
        begin_walkthrough(update);
    }
}

pub(super) fn advance(update: &mut LessonUpdate<'_>) {
    let diagram = &mut update.state.session.diagram;
    let position = diagram.walkthrough.as_ref().map(Walkthrough::position).unwrap_or_default();
    if let Some(at) = position.after(Command::Next) {
        diagram.reduce_walkthrough(WalkthroughEvent::Show(Some(at)));
    }
}

pub(super) fn reveal(update: &mut LessonUpdate<'_>) {
    update.state.reduce(Event::Replay(ReplayEvent::Stop));
    update.run_mut().is_explained = true;
    keep_focus_on_button(update);
}

pub(super) fn run_experiment(update: &mut LessonUpdate<'_>) {
    let offer = update.learning().pending_experiment(update.run()).map(|it| it.offer.clone());
    update.push(Effect::RunLines(offer.unwrap_or_default()));
}

fn keep_focus_on_button(update: &mut LessonUpdate<'_>) {
    update.push(Effect::RestoreFocus(".lesson-actions .primary".into()));
}
