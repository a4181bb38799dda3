//! The way from a passed step to the next: its experiment, its walkthrough and its verdict. Pure.
//!
//! One button leads through all of them, and [`Onward`] says what it does now. It changes only in
//! response to the learner. The verdict waits until the stage is back in the present, so that text and
//! picture never disagree.
//!
//! In a walkthrough the button drives the player of an explanation or of Inside. The position is then
//! in the session's state, and the view only reports the steps and draws the current one.

use super::update::{LessonEvent, LessonUpdate};
use super::{LessonState, Phase, timed};
use crate::activity::update::Effect;
use crate::activity::workbench::layout::Pane;
use crate::activity::workbench::{Event, Workbench};
use crate::session::diagram::{Walkthrough, WalkthroughEvent};
use crate::session::replay::{ReplayEvent, leader};
use crate::views::Tab;
use crate::widgets::player::Command;
use host_query::AttemptOutcome;
use lesson_data::HighlightTarget;
use session_input::SessionInput;

/// How long an offered experiment has to show its result.
const OFFER_US: u64 = 3_000_000;
/// How often a passed step checks whether what it waits for has happened.
const POLL_MS: u32 = 100;
/// How long after a learner's fault its explanation waits for a new leader.
const ELECTION_US_MAX: u64 = 6_000_000;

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
    /// Shows the walkthrough's next step, or after its last one the verdict.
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
        !matches!(self, Onward::Task | Onward::Return | Onward::Experiment | Onward::NextStep)
    }

    /// Each has an event of its own, so that a second click cannot act on the next step.
    pub(crate) fn event(self) -> LessonEvent {
        match self {
            Onward::Task => LessonEvent::Lead,
            Onward::NextStep => LessonEvent::NextStep,
            _ => LessonEvent::Continue,
        }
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

impl LessonState {
    pub(crate) fn onward(&self, state: &Workbench) -> Onward {
        let run = self.active_run();
        let walkthrough = state.session.diagram.walkthrough.as_ref();
        let is_due = run.watching == Watching::Due;
        let is_asking = state.session.is_explaining() && walkthrough.is_none();
        // The learner's changes can keep the offer from ever showing the answer.
        let is_spent = matches!(run.attempt, AttemptOutcome::Ended | AttemptOutcome::Failed(_))
            && run.offered_us.is_some_and(|it| run.checks.checked_us > it + OFFER_US);
        let has_offer =
            !is_spent && self.pending_experiment(run).is_some_and(|it| !it.offer.is_empty());
        let has_bet = run.predicted.or(self.run.predicted).is_some();

        match run.phase {
            _ if self.reading.is_some() => Onward::Return,
            Phase::Passed if run.step_index >= run.target => match () {
                () if walkthrough.is_some() => Onward::Advance,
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
    let has_result = !run.is_skipped && learning.pending_experiment(run).is_none();
    let is_due = learning.has_walkthrough(run) && run.watching != Watching::Over;
    let is_replaying =
        update.state.session.diagram.replays.is_under_way() && update.env.shows_diagram;
    let waits = is_replaying && learning.is_about_replay(run);
    let highlights = learning.current_step().map_or(&[][..], |step| &step.highlights);
    let opens_members = has_result && highlights.contains(&HighlightTarget::Membership);

    if opens_members {
        update.state.show_highlights(&[HighlightTarget::Membership]);
    }
    let run = update.run_mut();
    if has_result {
        run.watching = if is_due { Watching::Due } else { Watching::Over };
    }
    (run.is_explained, run.is_unfolded) = (!waits, false);

    if update.onward() == Onward::Watch {
        update.state.reduce(Event::Replay(ReplayEvent::Stop));
        check_outcome(update, update.run().step_index);
    }
    keep_focus(update);
}

/// Opens an explanation that is due.
pub(super) fn check_outcome(update: &mut LessonUpdate<'_>, at: usize) {
    let state = &*update.state;
    let run = update.run();
    if run.step_index != at {
        return;
    }
    let again = Effect::After(POLL_MS, LessonEvent::CheckOutcome(at).into());

    // On a small screen it would cover the output before the learner has seen it.
    if update.onward() == Onward::Watch && !state.has_small_screen() {
        // The goal of a recorded step is the fault itself, so it is met before the election.
        let frame = &state.session.frame;
        let is_electing = timed::is_open(update)
            && !run.is_played
            && frame.time_us < run.attempted_us + ELECTION_US_MAX
            && leader(frame).is_none();
        // The next line of a solution would close it again.
        return if run.is_playing() || is_electing {
            update.push(again)
        } else {
            begin_walkthrough(update)
        };
    }

    update.run_mut().is_explained = run.phase == Phase::Passed;
}

/// Plays the step's walkthrough or replay once more.
pub(super) fn watch_again(update: &mut LessonUpdate<'_>) {
    let learning = update.learning();
    if learning.question(update.run()).is_some() || learning.follows(update.run()) {
        return begin_walkthrough(update);
    }
    update.run_mut().is_explained = false;
    update.state.reduce(Event::Replay(ReplayEvent::Repeat));
    update.state.reduce(Event::Show(Pane::Cluster));
    keep_focus(update);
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
    if !update.state.page.library.is_open() {
        update.state.reduce(Event::Show(Pane::Cluster));
    }

    let run = update.run_mut();
    (run.watching, run.is_explained, run.is_unfolded) = (Watching::Over, true, false);
    let mut inputs = update.state.session.branches.applied_inputs().iter();
    let start = inputs.rfind(|it| matches!(it.what, SessionInput::StepBegins { .. }));
    let since_us = start.map_or(0, |it| it.time_us);
    let walkthrough = Walkthrough { is_inside, since_us, ..Walkthrough::default() };
    update.state.session.diagram.walkthrough = Some(walkthrough);
    keep_focus(update);
}

/// The Inside view's own Follow button begins the same walkthrough.
pub(crate) fn join_following(update: &mut LessonUpdate<'_>) {
    if update.onward() == Onward::Follow {
        begin_walkthrough(update);
    }
}

pub(super) fn advance(update: &mut LessonUpdate<'_>) {
    let diagram = &mut update.state.session.diagram;
    let next = diagram.walkthrough.as_ref().and_then(|it| match it.steps {
        Some(_) => it.position().after(Command::Next),
        // The view is still loading, and will begin at this step.
        None => Some(it.at + 1),
    });
    diagram.reduce_walkthrough(WalkthroughEvent::Show(next));
}

pub(super) fn reveal(update: &mut LessonUpdate<'_>) {
    update.state.reduce(Event::Replay(ReplayEvent::Stop));
    update.run_mut().is_explained = true;
    keep_focus(update);
}

pub(super) fn run_experiment(update: &mut LessonUpdate<'_>) {
    let offer = update.learning().pending_experiment(update.run()).map(|it| it.offer.clone());
    update.push(Effect::RunLines(offer.unwrap_or_default()));
    update.run_mut().offered_us = Some(update.run().checks.checked_us);
    keep_focus(update);
}

/// A new phase removes the controls of the last one, of which one may have had the focus.
pub(super) fn keep_focus(update: &mut LessonUpdate<'_>) {
    let is_typing = update.onward() == Onward::Task && !update.state.has_small_screen();
    let selector =
        if is_typing { "#console-input" } else { ".lesson-onward, [data-testid=lesson-title]" };
    update.push(Effect::RestoreFocus(selector.into()));
}
