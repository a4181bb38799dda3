//! Connects lessons to the session's branches: Reset step, Show me, and following a seek. Pure.
//!
//! Reset step and Show me need the state that the lesson's own solutions produce, because the
//! learner's earlier commands may be why the step cannot be solved. They branch off at the latest
//! step that began in such a clean state, and play the remaining solutions from there.

use super::help::record_help;
use super::play::{restore_speed, show_step, speed_up};
use super::sequence::Watching;
use super::update::{LessonUpdate, record_outcome};
use super::{Phase, Player, Run, timed};
use crate::activity::learner::assignment::request_help;
use crate::activity::learner::progress::StepOutcome;
use crate::activity::update::Effect;
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
use crate::activity::workbench::terminal::TerminalEvent;
use crate::session::branches::{Branch, BranchEvent, SeekTarget};
use lesson_data::{CTRL_C, CTRL_D, Lesson};
use primitives::Micros;
use session_input::{Moment, RecordedInput, SessionInput};
use std::rc::Rc;

/// The id under which the end of a lesson is recorded, as in its URL.
pub(super) const END_STEP_ID: &str = "end";

/// A longer pause makes the later steps unclean, because a lease or a certificate may have expired.
const PAUSE_US_MAX: Micros = 5_000_000;

/// The index of a step. The end of the lesson follows the last one.
pub(crate) fn step_index(lesson: &Lesson, id: &str) -> Option<usize> {
    let found = lesson.steps.iter().position(|step| step.id == id);
    found.or((id == END_STEP_ID).then_some(lesson.steps.len()))
}

/// The latest step up to `target` before which only the lesson's own lines were entered, without
/// a long pause, and the moment at which it began.
fn find_clean_start(
    lesson: &Lesson,
    inputs: &[RecordedInput],
    target: usize,
) -> Option<(usize, Moment)> {
    if crate::activity::guide::player::is_timed(lesson) {
        return inputs.iter().enumerate().rev().find_map(|(index, input)| {
            let SessionInput::StepBegins { id } = &input.what else { return None };
            let at = step_index(lesson, id).filter(|at| *at <= target)?;
            let moment = Moment { time_us: input.time_us, inputs: index as u32 + 1 };
            timed::position(lesson, &inputs[..index], input.time_us, at).map(|_| (at, moment))
        });
    }

    let mut found = None;
    let mut solution = [].iter();
    // Whether the player entered the step's lines. It takes as long as the solution needs.
    let mut is_played = true;
    let mut previous_us = 0;
    for (count, input) in (1..).zip(inputs) {
        let pause_us = input.time_us - std::mem::replace(&mut previous_us, input.time_us);
        is_played = match input.what {
            SessionInput::HiddenExec { .. } | SessionInput::Manual(_) => true,
            SessionInput::Exec { .. }
            | SessionInput::Act(_)
            | SessionInput::Intervention(_)
            | SessionInput::Suspend { .. } => false,
            _ => is_played,
        };
        if !is_played && input.what != SessionInput::StepPassed && pause_us > PAUSE_US_MAX {
            break;
        }
        let line = match &input.what {
            SessionInput::StepBegins { id } => {
                let Some(at) = step_index(lesson, id).filter(|at| *at <= target) else { break };
                is_played = false;
                found = Some((at, Moment { time_us: input.time_us, inputs: count }));
                solution = lesson.steps.get(at).map_or([].iter(), |step| step.solution.iter());
                continue;
            }
            SessionInput::HiddenExec { .. }
            | SessionInput::Manual(_)
            | SessionInput::StepPassed => continue,
            // The player's keys are not marked as hidden.
            SessionInput::Interrupt { .. } if solution.as_slice().contains(&CTRL_C.into()) => {
                continue;
            }
            SessionInput::EndOfInput { .. } if solution.as_slice().contains(&CTRL_D.into()) => {
                continue;
            }
            other => other.command(),
        };
        // A pasted block is one input with several lines.
        let is_next = |line: &str| solution.any(|wanted| wanted.trim() == line.trim());
        if !line.is_some_and(|line| line.lines().all(is_next)) {
            break;
        }
    }
    found
}

/// The branch that is closest to a clean start of `target`, ending at a clean start of the step
/// whose index is returned.
fn find_clean_branch(update: &LessonUpdate<'_>, target: usize) -> Option<(usize, Branch)> {
    let state = &update.state;
    let learning = update.learning();
    let branches = &state.session.branches;
    let is_usable = state.session.fatal.is_none();
    let lesson =
        learning.lesson.as_ref().filter(|_| is_usable && state.session.seeking.is_none())?;
    let own = branches.all.iter().enumerate().map(|(index, branch)| (Some(index), branch));
    // Of equal starts the last one wins. That should be the oldest branch, so that resets are siblings.
    let candidates = learning.spare_branch.iter().map(|branch| (None, branch)).chain(own.rev());
    let starts = candidates.filter_map(|(index, branch)| {
        Some((find_clean_start(lesson, &branch.log.inputs, target)?, index, branch))
    });
    let ((at, moment), index, branch) = starts.max_by_key(|((at, _), ..)| *at)?;
    let origin = match index {
        Some(index) => Some((index, moment)),
        None => branch.origin.map(|(parent, left)| (parent, left.min(moment))),
    };
    Some((at, Branch { log: Rc::new(branch.log.until(moment)), origin }))
}

/// Starts a branch for a step. Returns its run, or `None` if the session has no clean start.
fn branch_for_step(
    update: &mut LessonUpdate<'_>,
    target: usize,
    shows_solution: bool,
) -> Option<Run> {
    let (step_index, branch) = find_clean_branch(update, target)?;
    let moment = branch.log.end();
    update.state.reduce(Event::Branches(BranchEvent::Add(branch)));
    let branch = update.state.session.branches.all.len() - 1;
    update.push(Effect::Seek(SeekTarget { branch, moment, plays: !timed::is_open(update) }));
    Some(Run { step_index, is_rewinding: true, ..Run::new(target, shows_solution) })
}

pub(super) fn restart_step(update: &mut LessonUpdate<'_>) {
    let run = &update.learning().run;
    // During set-up, `step_index` is still one of the earlier steps.
    restart_at(update, run.step_index.max(run.target));
}

pub(super) fn restart_at(update: &mut LessonUpdate<'_>, target: usize) {
    discard_solution_demo(update);
    update.learning_mut().reading = None;
    match branch_for_step(update, target, false) {
        Some(run) => update.learning_mut().run = run,
        None => super::open::start(update, target),
    }
}

/// Whether the open step has had a clean start, and no command since.
pub(super) fn is_untouched(update: &LessonUpdate<'_>) -> bool {
    let at = update.run().step_index;
    let inputs = update.state.session.branches.applied_inputs();
    let start = update.learning().lesson.as_ref().and_then(|it| find_clean_start(it, inputs, at));
    start.is_some_and(|(clean, _)| clean == at) && commands_of_step(inputs).is_empty()
}

/// Plays the solution of a step from its clean start. The learner's state stays on its branch.
pub(super) fn skip_on_new_branch(update: &mut LessonUpdate<'_>, at: usize) {
    match branch_for_step(update, at, false) {
        Some(run) => update.learning_mut().run = Run { skips_target: true, ..run },
        None => restart_at(update, at + 1),
    }
}

/// "Show me": plays the step's solution on a temporary branch.
pub(super) fn start_solution_demo(update: &mut LessonUpdate<'_>) {
    if update.learning().demo_run.is_some() || !request_help(update) {
        return;
    }
    // After giving up, a case is past its only step.
    let step =
        if update.learning().search.is_some() { 0 } else { update.learning().run.step_index };
    let Some(copy) = branch_aside(update, step) else { return };
    record_help(update);
    update.learning_mut().demo_run = Some(copy);
    update.state.reduce(Event::Show(Pane::Lesson));
}

/// Starts a temporary branch for a step's solution, and notes the learner's moment.
fn branch_aside(update: &mut LessonUpdate<'_>, step: usize) -> Option<Run> {
    let session = &update.state.session;
    let branch = session.branches.current;
    let back = SeekTarget { branch, moment: session.moment(), plays: !session.is_paused() };
    let run = branch_for_step(update, step, true)?;
    update.learning_mut().return_target = Some(back);
    Some(run)
}

/// Ends "Show me" and returns to the learner's branch.
pub(super) fn end_solution_demo(update: &mut LessonUpdate<'_>) {
    let learning = update.learning();
    let back = learning.return_target;
    discard_solution_demo(update);
    if let Some(back) = back {
        update.learning_mut().run.is_returning = true;
        update.push(Effect::Seek(back));
    }
}

/// After "Show me" has passed the step, continues the lesson on its branch, as Skip would.
pub(super) fn adopt_solution_demo(update: &mut LessonUpdate<'_>) {
    let learning = update.learning();
    let has_passed = |run: &Run| run.phase == Phase::Passed && run.step_index >= run.target;
    if let Some(demo) = learning.demo_run.clone().filter(|run| has_passed(run)) {
        discard_solution_demo(update);
        update.learning_mut().run = Run { shows_solution: false, is_fast: false, ..demo };
        record_outcome(update, StepOutcome::Skipped);
    }
}

/// Ends "Show me" where it is, because another branch or session follows.
fn discard_solution_demo(update: &mut LessonUpdate<'_>) {
    restore_speed(update);
    let learning = update.learning_mut();
    (learning.demo_run, learning.return_target) = (None, None);
}

/// Continues the lesson at the moment that a seek has reached.
pub(super) fn sync_after_seek(update: &mut LessonUpdate<'_>) {
    let run = update.run().clone();
    if run.is_rewinding {
        // The class has seen the output of a demonstration's earlier steps, and may still need it.
        if !timed::is_open(update) {
            update.state.reduce(TerminalEvent::ClearTerminals);
        }
        update.run_mut().is_rewinding = false;
        if run.step_index < run.target {
            speed_up(update);
        }
        return show_step(update, run.step_index, None);
    }
    if run.is_returning {
        // The temporary branch may have reached a clean start that no other has.
        let spare = find_clean_branch(update, run.step_index).map(|(_, branch)| branch);
        let branches = &update.state.session.branches.all;
        let newest = branches.last().and_then(|branch| branch.origin);
        let spare = spare.map(|branch| match branch.origin {
            Some((parent, _)) if parent + 1 == branches.len() => {
                Branch { origin: newest, ..branch }
            }
            _ => branch,
        });
        let learning = update.learning_mut();
        (learning.spare_branch, learning.run.is_returning) = (spare, false);
        update.state.reduce(Event::Branches(BranchEvent::DropNewest));
    }
    sync_step_with_log(update);
}

/// The commands that were visibly entered since the last step began.
pub(super) fn commands_of_step(inputs: &[RecordedInput]) -> Vec<String> {
    let start = inputs.iter().rposition(|it| matches!(it.what, SessionInput::StepBegins { .. }));
    let inputs = inputs[start.unwrap_or(inputs.len())..].iter().map(|it| &it.what);
    let visible = inputs
        .filter(|it| !matches!(it, SessionInput::HiddenExec { .. } | SessionInput::Manual(_)));
    visible.filter_map(SessionInput::command).collect()
}

/// Shows the step that the applied inputs are in.
pub(super) fn sync_step_with_log(update: &mut LessonUpdate<'_>) {
    let Some(lesson) = update.learning().lesson.clone() else { return };
    let recorded = update.state.session.branches.current_step();
    let recorded = recorded.and_then(|(id, passed)| Some((step_index(&lesson, id)?, passed)));
    let (at, is_passed) = recorded.unwrap_or_default();
    let is_other = update.run().step_index != at;
    let learner = Rc::clone(&update.state.page.learner);
    let attempts = commands_of_step(update.state.session.branches.applied_inputs());
    let learning = update.learning_mut();
    if is_other {
        learning.go_to_step(at, &learner);
    }
    let run = learning.active_run_mut();
    (run.target, run.player, run.is_skipped) = (at, Player::default(), false);
    run.phase = if is_passed { Phase::Passed } else { Phase::Open };
    (run.is_explained, run.checks) = (is_passed, Default::default());
    run.goals.iter_mut().for_each(|goal| goal.met = is_passed);
    (run.evidence, run.attempts) = (None, attempts.into());
    run.is_played = false;
    // Cutting the power during a walkthrough goes back before the pass, and must not start another.
    let is_over = is_passed || run.watching == Watching::Over;
    run.watching = if is_over { Watching::Over } else { Watching::Ahead };
    learning.restore_attempt(&learner);
    learning.find_next_command();
    update.state.session.diagram.walkthrough.take_if(|_| !is_passed);
    // An incident's debrief needs the figures of its step.
    if recorded.is_some() && (at < lesson.steps.len() || !update.learning().is_guiding()) {
        update.check_goals();
    }
    if is_other {
        let prefix = update.learning().key_prefix();
        update.state.reduce(Event::StepChanged);
        update.state.reduce(Event::KeyPrefix(prefix));
        update.push(Effect::UpdateUrl);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lesson_data::LessonStep;

    /// `#ID` begins a step, `~LINE` is hidden, and any other line was typed. Each trailing dot is
    /// a pause of a minute before the input.
    fn clean_start_for(inputs: &[&str], target: usize) -> Option<(usize, u32)> {
        let step = |id: &str| LessonStep {
            id: id.into(),
            solution: vec![format!("put {id}"), format!("get {id}")],
            ..LessonStep::default()
        };
        let lesson = Lesson { steps: vec![step("a"), step("b"), step("c")], ..Lesson::default() };
        let mut time_us = 0;
        let input = |dotted: &&str| {
            let text = dotted.trim_end_matches('.');
            time_us += (dotted.len() - text.len()) as u64 * 60_000_000;
            let host = "client".to_string();
            let line = text.to_string();
            let session_input = match text.split_at(1) {
                ("#", id) => SessionInput::StepBegins { id: id.into() },
                ("~", _) => SessionInput::HiddenExec { host, line },
                _ => SessionInput::Exec { host, line },
            };
            RecordedInput { time_us, what: session_input }
        };
        let inputs: Vec<RecordedInput> = inputs.iter().map(input).collect();
        find_clean_start(&lesson, &inputs, target).map(|(at, moment)| (at, moment.inputs))
    }

    #[test]
    fn a_step_starts_clean_after_hidden_lines_and_the_solutions_own() {
        let inputs = ["~set up", "#a", "~put a", "#b", "put b\nget b", "#c", "rm -r /"];
        assert_eq!(clean_start_for(&inputs, 2), Some((2, 6)));
        assert_eq!(clean_start_for(&inputs, 1), Some((1, 4)));
        assert_eq!(clean_start_for(&["~set up"], 0), None);
    }

    #[test]
    fn any_other_command_makes_the_later_steps_unclean() {
        assert_eq!(
            clean_start_for(&["#a", "put a", "#b", "put mine", "put b", "#c"], 2),
            Some((1, 3))
        );
        assert_eq!(clean_start_for(&["#a", "put a", "put a", "#b"], 1), Some((0, 1)));
    }

    #[test]
    fn only_the_learners_pauses_make_the_later_steps_unclean() {
        assert_eq!(
            clean_start_for(&["~set up", "#a.", "~put a.", "#b.", "put b", "#c."], 2),
            Some((1, 4))
        );
        assert_eq!(clean_start_for(&["#a", "put a.", "#b"], 1), Some((0, 1)));
    }
}
