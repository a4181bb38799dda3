//! Plays a *timed* lesson, whose solutions give each line its virtual time with `lab run`. Pure.
//!
//! Time stands still between the steps, and the conductor stops at each line's time, so the run is the
//! same however long the learner reads. Typing or clicking the script's next command plays it. Any
//! other input *leaves the script* and lets time run. Reset step returns to it, on a branch.

use super::update::{LessonEvent, LessonUpdate};
use super::{LessonState, Phase, Player};
use crate::activity::guide::player::{Cue, Script, is_timed, shown_solution};
use crate::activity::update::Effect;
use crate::activity::workbench::Workbench;
use crate::session::HOST;
use frame::ToLab;
use lesson_data::presentation::parse_time;
use lesson_data::{Lesson, LessonStep, Question};
use primitives::Micros;
use session_format::demonstration::is_hidden;
use session_input::{Action, RecordedInput, SessionInput};
use std::collections::VecDeque;

/// Once the terminal has been idle for this long, the rest of a wait runs at full speed. An election
/// fits into it.
const LINGER_US: Micros = 2_200_000;

/// As a number of commands to play: the rest of the step.
pub(super) const ALL_COMMANDS: usize = usize::MAX;

fn cues(step: &LessonStep) -> Vec<Cue> {
    crate::activity::guide::player::cues(&step.solution)
}

/// The time of a step's first line. The end of the lesson follows the last step.
fn start_us(lesson: &Lesson, at: usize) -> Option<Micros> {
    match lesson.steps.get(at) {
        Some(step) => parse_time(step.solution.first()?),
        None => parse_time(lesson.steps.last()?.solution.last()?),
    }
}

/// The order in which a question's options are shown. A demonstration keeps the teacher's.
pub(crate) fn option_order(
    question: &Question,
    lesson: &Lesson,
    place: &str,
    at: usize,
) -> Vec<usize> {
    if is_timed(lesson) {
        return (0..question.options.len()).collect();
    }
    lesson_data::library::option_order(question, &lesson.id, place, at)
}

/// How many of a step's cues have been entered, if the inputs are just the script's lines, each at its
/// time, and the step's next cue is still ahead.
pub(super) fn position(
    lesson: &Lesson,
    inputs: &[RecordedInput],
    now_us: Micros,
    at: usize,
) -> Option<usize> {
    let own = lesson.steps.get(at).map(cues).unwrap_or_default();
    let mut all = Vec::from_iter(lesson.steps.iter().take(at).flat_map(cues));
    let mut played = 0;
    if now_us > start_us(lesson, at)? {
        played = own.split_last()?.1.iter().position(|it| now_us <= it.until_us)?;
        all.extend_from_slice(&own[..=played]);
    }
    let planned = all.windows(2).filter(|pair| !pair[1].lines.is_empty());
    let planned = planned.map(|pair| (pair[0].until_us, Some(pair[1].lines.clone())));
    let entered = inputs.iter().filter(|input| {
        use SessionInput::{Opening, StepBegins, StepPassed};
        !matches!(input.what, Opening { .. } | StepBegins { .. } | StepPassed)
    });
    entered.map(|input| (input.time_us, input.what.command())).eq(planned).then_some(played)
}

impl LessonState {
    /// Whether the open lesson is timed, and its step can no longer go as it was written.
    pub(crate) fn has_left_script(&self, state: &Workbench) -> bool {
        let run = self.active_run();
        let is_waiting = matches!(run.phase, Phase::Open | Phase::Passed)
            && !run.is_playing()
            && state.session.seeking.is_none()
            && self.current_step().is_some();
        let at = run.step_index + usize::from(run.phase == Phase::Passed);
        is_waiting && self.is_on_script(state, at) == Some(false)
    }

    /// `None` unless a timed lesson is open.
    fn is_on_script(&self, state: &Workbench, at: usize) -> Option<bool> {
        let lesson = self.lesson.as_ref().filter(|it| is_timed(it))?;
        let inputs = state.session.branches.applied_inputs();
        Some(position(lesson, inputs, state.session.frame.time_us, at).is_some())
    }

    /// The open step's cues, from the last that was entered. `None` outside the script.
    fn remaining_cues(&self, state: &Workbench) -> Option<Vec<Cue>> {
        let inputs = state.session.branches.applied_inputs();
        let at = self.active_run().step_index;
        let played = position(self.lesson.as_ref()?, inputs, state.session.frame.time_us, at)?;
        Some(cues(self.current_step()?).split_off(played))
    }

    /// The script's commands that the user has requested during the set-up.
    pub(crate) fn waiting_script_lines(&self) -> Vec<String> {
        let run = self.active_run();
        let step = self.lesson.as_ref().and_then(|it| it.steps.get(run.target));
        let mut lines = step.map(shown_solution).unwrap_or_default();
        lines.truncate(run.commands_when_ready);
        lines
    }

    /// Whether a line that the user types or clicks is the script's next command.
    pub(crate) fn is_next_in_script(&self, state: &Workbench, line: &str) -> bool {
        let Some(lesson) = self.lesson.as_ref().filter(|it| is_timed(it)) else { return false };
        let run = self.active_run();
        let shown = self.run_to_render();
        let (cues, requested) = match (shown.phase, &run.player.script) {
            _ if run.is_recorded || run.shows_solution => return false,
            (Phase::Preparing, _) => {
                (lesson.steps.get(shown.step_index).map(cues), run.commands_when_ready)
            }
            _ if state.session.seeking.is_some() => return false,
            (Phase::Open, Some(script)) => (Some(script.cues.clone().into()), script.requested),
            (Phase::Open, None) => (self.remaining_cues(state), 0),
            _ => return false,
        };
        // The recording adds the `&` to a command that overlaps the next.
        fn words(line: &str) -> impl Iterator<Item = &str> {
            line.trim_end_matches([' ', '&']).split_whitespace()
        }
        let next = cues.iter().flatten().skip(1).filter(|it| it.is_shown()).nth(requested);
        next.is_some_and(|it| words(&it.lines).eq(words(line)))
    }
}

pub(super) fn is_open(update: &LessonUpdate<'_>) -> bool {
    update.learning().lesson.as_ref().is_some_and(|lesson| is_timed(lesson))
}

/// Whether the open step is on its script, and has a command left.
pub(super) fn awaits_command(update: &LessonUpdate<'_>) -> bool {
    update.own.is_on_script(update.state, update.run().step_index) == Some(true)
}

/// The messages that take a session to the first line of a step, at full speed.
pub(crate) fn approach(lesson: &Lesson, at: usize, call: u64) -> [ToLab; 2] {
    let time_us = start_us(lesson, at);
    let action = Action::Run { until_ms: time_us.unwrap_or(0) / 1000 };
    [ToLab::StopAt { time_us }, ToLab::Act { call, action }]
}

/// Sets the time going for a step that begins, unless it has to wait for its first line.
pub(super) fn prepare_step(update: &mut LessonUpdate<'_>, at: usize) {
    let Some(lesson) = update.learning().lesson.clone() else { return };
    match update.own.is_on_script(update.state, at) {
        Some(true) => {
            approach(&lesson, at, update.next_call()).into_iter().for_each(|it| update.send(it))
        }
        Some(false) => let_time_run(update),
        None => update.resume_time(),
    }
}

/// Called before an input of the user's takes effect.
pub(super) fn leave(update: &mut LessonUpdate<'_>) {
    if is_open(update) && !update.run().is_playing() {
        update.learning_mut().has_returned = false;
        // From then on, a pause is the user's own.
        if !update.has_left_script() {
            let_time_run(update);
        }
    }
}

fn let_time_run(update: &mut LessonUpdate<'_>) {
    update.send(ToLab::StopAt { time_us: None });
    update.act(Action::Play);
}

/// Plays this many more of the step's commands, as soon as the step is ready.
pub(super) fn request(update: &mut LessonUpdate<'_>, count: usize) {
    update.learning_mut().has_returned = false;
    let is_preparing = update.learning().run_to_render().phase == Phase::Preparing;
    let run = update.run_mut();
    match &mut run.player.script {
        _ if is_preparing => {
            run.commands_when_ready = run.commands_when_ready.saturating_add(count)
        }
        Some(script) => script.requested = script.requested.saturating_add(count),
        None => play(update, count, false),
    }
}

/// Runs to the time of the open step's next command, and plays this many.
pub(super) fn play(update: &mut LessonUpdate<'_>, requested: usize, is_quiet: bool) {
    let cues = update
        .own
        .remaining_cues(update.state)
        .or_else(|| update.learning().current_step().map(cues));
    let cues = VecDeque::from(cues.unwrap_or_default());
    let Some(until_us) = cues.front().map(|it| it.until_us) else { return };
    update.run_mut().player = Player::new(&[], is_quiet);
    update.run_mut().player.script = Some(Script { cues, requested, busy_us: None });
    update.send(ToLab::StopAt { time_us: Some(until_us) });
    update.act(Action::Run { until_ms: until_us / 1000 });
    crate::activity::lesson::play::advance_player(update);
}

/// Enters the next lines if their time has come. Returns true once the requested ones are over.
pub(super) fn advance(update: &mut LessonUpdate<'_>) -> bool {
    let frame = std::rc::Rc::clone(&update.state.session.frame);
    let run = update.run_mut();
    let is_quiet = run.player.is_quiet;
    let Some(script) = &mut run.player.script else { return false };
    let until_us = script.cues.front().map_or(0, |it| it.until_us);

    if !frame.held || frame.time_us < until_us {
        if frame.hosts.first().is_some_and(|host| host.busy) {
            script.busy_us = script.busy_us.and(Some(frame.time_us));
        }
        if script.busy_us.take_if(|it| !frame.held && frame.time_us >= *it + LINGER_US).is_some() {
            update.act(Action::Run { until_ms: until_us / 1000 });
        }
        return false;
    }

    script.cues.pop_front();
    let awaits_user = script.requested == 0 && script.cues.iter().any(Cue::is_shown);
    let Some(cue) = script.cues.front().filter(|_| !awaits_user).cloned() else {
        (run.player, run.is_played) = (Player::default(), !awaits_user);
        return true;
    };
    script.requested -= usize::from(cue.is_shown());
    let Cue { lines, until_us } = cue;
    script.busy_us = (!is_quiet).then_some(frame.time_us);
    // The lines go first, so that they are entered while time still stands. Those of earlier steps are
    // shown too, because later commands use the names in their output.
    if is_hidden(&lines) {
        let input = SessionInput::setup(HOST.into(), lines);
        update.send(ToLab::Input { call: update.next_call(), input });
    } else if !lines.is_empty() {
        update.push(Effect::EnterLine(lines, |it| LessonEvent::PlayerLineEntered(it).into()));
    }
    update.send(ToLab::StopAt { time_us: Some(until_us) });
    update.act(if is_quiet { Action::Run { until_ms: until_us / 1000 } } else { Action::Play });
    false
}
