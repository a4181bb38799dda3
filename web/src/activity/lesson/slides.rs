//! A presented step as a list of slides, and the clock between them. Pure.
//!
//! A step opens on its question or its picture. Next plays the solution, whose output or picture is the
//! outcome. The steps of a replay follow, and then the answer.
//!
//! Time stands still once the cluster has settled, until the presenter or a program takes it over.

use super::update::LessonUpdate;
use super::{LessonState, Phase, Run, timed};
use crate::activity::workbench::{Event, Workbench};
use crate::session::replay::ReplayEvent;
use crate::terminal::console::transcript::{Page, pages};
use crate::views::{Tab, View};
use lesson_data::{HighlightTarget, LessonStep};
use primitives::Micros;
use session_input::Action;
use std::rc::Rc;

/// How long time runs on after a step's last command, and after one that sets off an election or
/// Kubernetes' controllers.
const SETTLE_US: Micros = 700_000;
const LONG_SETTLE_US: Micros = 3_000_000;
/// How long it runs for a prediction's experiment that has not shown its result.
const EXPERIMENT_US_MAX: Micros = 10_000_000;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Slide {
    /// The question or the picture, before anything has run. In the quiz, a question.
    #[default]
    Opening,
    /// A page of the commands with their output.
    Output(usize),
    /// The picture after commands that print nothing.
    Outcome,
    Replay(usize),
    /// The view's own player, such as Follow the writes. It is left out if the view has none.
    Player,
    /// A picture under its own headline, where the answer would leave no slide for it.
    Picture,
    /// The answer, or else the picture of the outcome.
    Conclusion,
}

/// What is known about a presented step.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Presentation {
    pub(crate) slide: Slide,
    /// `None` until it has been built, once the step has settled.
    pub(crate) replay: Option<Option<Rc<draw::Replay>>>,
    /// Time is held from then on.
    settles_us: Micros,
    /// The presenter or a program has taken over the clock.
    is_time_manual: bool,
}

/// The slides after the opening. `replay_steps` is `None` for a view without the Raft diagram.
fn list_slides(
    pages: usize,
    replay_steps: Option<usize>,
    has_picture: bool,
    has_question: bool,
) -> Vec<Slide> {
    let mut slides = Vec::from_iter((0..pages).map(Slide::Output));
    slides.extend((pages == 0).then_some(Slide::Outcome));
    match replay_steps.filter(|_| has_picture) {
        Some(count) => slides.extend((0..count).map(Slide::Replay)),
        None => slides.extend((has_picture && pages > 0).then_some(Slide::Player)),
    }
    let has_news = has_picture && slides != [Slide::Outcome];
    slides.extend((has_question || has_news).then_some(Slide::Conclusion));
    slides
}

/// Whether a step is about more than what the terminal prints. Most of the write log is too small to read.
pub(crate) fn has_picture(step: &LessonStep) -> bool {
    step.highlights.is_empty()
        || step
            .highlights
            .iter()
            .any(|it| !matches!(it, HighlightTarget::Console | HighlightTarget::Registry))
}

impl LessonState {
    /// Whether the open step is shown as slides.
    pub(crate) fn is_presented(&self, state: &Workbench) -> bool {
        state.page.is_presenting && self.is_guiding() && self.lesson.is_some()
    }

    /// The open step's commands with their output. Empty if they only inject faults.
    pub(crate) fn output_pages(&self, state: &Workbench) -> Vec<Page> {
        let commands = super::rewind::commands_of_step(state.session.branches.applied_inputs());
        let blocks = &state.terminal.console.blocks;
        let first = commands.first().and_then(|first| {
            let is_first = |line: &str| first.lines().next() == line.lines().next();
            let repeats =
                commands.iter().flat_map(|it| it.lines()).filter(|it| is_first(it)).count();
            (0..blocks.len()).rev().filter(|at| is_first(&blocks[*at].line)).take(repeats).last()
        });
        let solution = self.current_step().map(timed::shown_solution).unwrap_or_default();
        let prints =
            solution.iter().flat_map(|it| it.split("; ")).any(|it| !it.starts_with("lab "));
        first.filter(|_| prints).map(|first| pages(&blocks[first..])).unwrap_or_default()
    }

    /// The slides of the open step after its opening.
    fn slides(&self, state: &Workbench) -> Vec<Slide> {
        let Some(step) = self.current_step() else { return Vec::new() };
        let replay = self.active_run().presentation.replay.iter().flatten();
        let is_survey =
            state.page.tab.is_some_and(Tab::is_diagnosis) || state.session.subjects.has_revisions;
        let has_diagram = state.view() == View::Members
            && !is_survey
            && state.page.tab.is_none_or(|it| it.share() == crate::views::Share::Half);
        let replay_steps = has_diagram.then(|| replay.map(|it| it.step_count()).sum());
        let pages = self.output_pages(state).len();
        let asks = step.prediction.is_some();
        let mut slides = list_slides(pages, replay_steps, has_picture(step) || pages == 0, asks);
        let players = slides.iter_mut().filter(|it| **it == Slide::Player && is_survey && asks);
        players.for_each(|it| *it = Slide::Picture);
        slides
    }

    /// The slide that is shown. While the solution runs, that is the newest of its output.
    pub(crate) fn slide(&self, state: &Workbench) -> Slide {
        let run = self.active_run();
        if self.current_step().is_none() || (run.attempts.is_empty() && run.phase != Phase::Passed)
        {
            return run.presentation.slide;
        }
        let slides = self.slides(state);
        let is_live = |it: &&Slide| matches!(it, Slide::Output(_) | Slide::Outcome);
        let slide = match run.presentation.slide {
            _ if run.is_playing() => slides.iter().rfind(is_live),
            Slide::Opening if run.has_played() || run.phase == Phase::Passed => slides.first(),
            Slide::Opening => None,
            slide => slides.iter().find(|it| **it == slide).or(slides.last()),
        };
        slide.copied().unwrap_or_default()
    }

    /// The passed step's slide after or before the shown one.
    pub(crate) fn neighbouring_slide(&self, state: &Workbench, offset: isize) -> Option<Slide> {
        let slides = self.slides(state);
        let shown = self.slide(state);
        let at = slides.iter().position(|it| *it == shown)?;
        slides.get(at.checked_add_signed(offset)?).copied()
    }

    /// Whether the step is passed, and nothing more is going to happen in it.
    pub(crate) fn has_settled(&self, state: &Workbench) -> bool {
        let run = self.active_run();
        let is_at_rest = state.session.frame.held || run.presentation.is_time_manual;
        run.phase == Phase::Passed
            && !run.is_playing()
            && is_at_rest
            && state.session.seeking.is_none()
    }
}

impl Run {
    /// The presenter has arrived from the next step.
    pub(super) fn show_last_slide(&mut self) {
        (self.presentation.slide, self.is_revealed) = (Slide::Conclusion, true);
    }
}

pub(super) fn show(update: &mut LessonUpdate<'_>, slide: Slide) {
    let run = update.run_mut();
    let before = std::mem::replace(&mut run.presentation.slide, slide);
    run.is_revealed = slide == Slide::Conclusion;
    let event = match (slide, run.presentation.replay.clone().flatten()) {
        (Slide::Replay(at), Some(replay)) => {
            let is_back = before == Slide::Conclusion || before == Slide::Replay(at + 1);
            ReplayEvent::Show { replay, at, moves: !is_back }
        }
        _ => ReplayEvent::Stop,
    };
    update.state.reduce(Event::Replay(event));
}

/// Holds time once the cluster has settled. A timed lesson's script stops it by itself.
pub(super) fn on_frame(update: &mut LessonUpdate<'_>) {
    let frame = Rc::clone(&update.state.session.frame);
    let learning = update.learning();
    let run = learning.active_run();
    let is_own = learning.is_presented(update.state)
        && run.step_index >= run.target
        && !run.presentation.is_time_manual
        && !frame.held
        && (!timed::is_open(update) || update.has_left_script());
    if !is_own {
        return;
    }

    let awaits_goals = run.phase == Phase::Open && run.has_played() && !update.has_left_script();
    let is_busy = run.phase == Phase::Preparing || run.is_playing() || awaits_goals;
    let settles_us = run.presentation.settles_us;
    let patience_us =
        if learning.pending_experiment(run).is_some() { EXPERIMENT_US_MAX } else { 0 };
    let follows_writes = learning
        .current_step()
        .is_some_and(|it| it.highlights.contains(&HighlightTarget::RegistrySquares));
    let settle_us = if follows_writes { LONG_SETTLE_US } else { SETTLE_US };
    if run.phase != Phase::Preparing && (is_busy || frame.hosts.iter().any(|it| it.busy)) {
        update.run_mut().presentation.settles_us = settles_us.max(frame.time_us + settle_us);
    } else if !is_busy && frame.time_us >= settles_us + patience_us {
        update.act(Action::Hold);
    }
}

/// Lets time run for a line or a click. Returns false unless the lesson's presentation keeps the clock.
pub(super) fn run_aside(update: &mut LessonUpdate<'_>) -> bool {
    let is_own = keeps_time(update);
    if is_own {
        let now_us = update.state.session.frame.time_us;
        update.run_mut().presentation.settles_us = now_us + LONG_SETTLE_US;
        update.resume_time();
    }
    is_own
}

fn keeps_time(update: &LessonUpdate<'_>) -> bool {
    update.learning().is_presented(update.state) && !update.run().presentation.is_time_manual
}

/// A time control or a program ends the hold, until the next solution is played.
pub(super) fn set_time_manual(update: &mut LessonUpdate<'_>, is_manual: bool) {
    if update.learning().is_presented(update.state) {
        update.run_mut().presentation.is_time_manual = is_manual;
    }
}

/// Called before a program's input, and before the presentation ends.
pub(super) fn release_time(update: &mut LessonUpdate<'_>) {
    if keeps_time(update) && (!timed::is_open(update) || update.has_left_script()) {
        update.resume_time();
    }
    set_time_manual(update, true);
}

#[cfg(test)]
mod tests {
    use super::*;
    use Slide::*;

    #[test]
    fn the_answer_comes_last_and_no_picture_comes_twice_in_a_row() {
        for (pages, replay_steps, has_picture, has_question, expected) in [
            (0, Some(2), true, true, &[Outcome, Replay(0), Replay(1), Conclusion][..]),
            (0, Some(0), true, false, &[Outcome]),
            (0, None, true, true, &[Outcome, Conclusion]),
            (1, None, true, false, &[Output(0), Player, Conclusion]),
            (2, Some(3), false, false, &[Output(0), Output(1)]),
            (1, Some(3), false, true, &[Output(0), Conclusion]),
        ] {
            assert_eq!(list_slides(pages, replay_steps, has_picture, has_question), expected);
        }
    }
}
