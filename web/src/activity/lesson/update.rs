//! What the learner can do in a lesson, and the progress that it leaves. Pure.

use super::assigned::{Terms, record_assigned_answers, record_assigned_prediction};
use super::case::{self, CaseEvent};
use super::exam::update::ExamEvent;
use super::help::{record_help, record_solutions_seen};
use super::play::begin_step;
use super::rewind::{adopt_solution_demo, restart_at};
use super::screen::Lead;
use super::sequence::{Onward, Watching};
use super::{
    LessonState, Phase, Run, exam, hold, open, play, progress_id, rewind, sequence, timed,
};
use crate::activity::event::{ActivityEvent, Signal};
use crate::activity::guide::player::shown_solution;
use crate::activity::learner::assignment::{record_assigned_step, request_help};
use crate::activity::learner::progress::{Attempt, Progress, StepOutcome};
use crate::activity::link::Link;
use crate::activity::update::{Effect, Update};
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
use lesson_data::library::Category;
use session_input::{Action, Speed};
use std::rc::Rc;

#[derive(Clone, Debug)]
pub(crate) enum LessonEvent {
    Hint,
    /// The learner bets on this option of the step's prediction.
    Bet(u8),
    /// An option is chosen for the quiz question with this index.
    Answer(usize, u8),
    /// Shows the parts of the step's earlier phases, or folds them again.
    Unfold(bool),
    WatchAgain,
    /// The primary button while the step is open. It does the step's action, or shows where to do it.
    Lead,
    /// The primary button. See [`Onward`].
    Continue,
    /// Goes on, even if the explanation has not been shown.
    NextStep,
    Skip,
    /// The handout shows all solutions.
    SolutionsSeen,
    /// Starts the step with this index again, from the lesson's end.
    Redo(usize),
    /// **Run** below a block of commands.
    RunBlock(Vec<String>),
    /// Undoes what was done outside the script of a timed lesson.
    ReturnToScript,

    /// Starts and ends "Show me".
    ShowSolution,
    EndSolution,

    ResetStep,
    ResetLesson,
    /// Shows the earlier step with this index for reading. Any other returns to the open step.
    Read(usize),
    /// The part of the library that lists the lesson has loaded, and then the lesson itself.
    Listed,
    Loaded(Result<Rc<open::Loaded>, String>),
    /// Opens the same incident or exam with new details.
    Repeat,
    OpenFollowing,
    Leave,
    Exam(ExamEvent),
    Case(CaseEvent),
    /// Shows an incident's diagram, which counts as help.
    ShowDiagram,

    /// A line's delay is over. The number is that of the seeks before it.
    PlayerLineDue(u32, String),
    PlayerLineEntered(u64),
    /// Checks whether the stage shows the outcome of this passed step.
    CheckOutcome(usize),
}

pub(crate) type LessonUpdate<'u> = Update<'u, Rc<LessonState>>;

impl LessonUpdate<'_> {
    pub(crate) fn learning(&self) -> &LessonState {
        self.own
    }

    pub(crate) fn learning_mut(&mut self) -> &mut LessonState {
        Rc::make_mut(self.own)
    }

    /// The lesson's run that is on the page.
    pub(crate) fn run(&self) -> &Run {
        self.learning().active_run()
    }

    pub(crate) fn run_mut(&mut self) -> &mut Run {
        self.learning_mut().active_run_mut()
    }

    pub(super) fn onward(&self) -> Onward {
        self.own.onward(self.state)
    }

    pub(super) fn has_left_script(&self) -> bool {
        self.own.has_left_script(self.state)
    }
}

pub(crate) fn handle(update: &mut LessonUpdate<'_>, event: ActivityEvent) {
    match event {
        ActivityEvent::Lesson(event) => self::update(update, event),
        ActivityEvent::Session(event) => {
            play::on_session_event(update, &event);
            case::on_session_event(update, &event);
        }
        ActivityEvent::Signal(signal) => on_signal(update, signal),
        ActivityEvent::Help => sequence::join_following(update),
        _ => {}
    }
}

fn on_signal(update: &mut LessonUpdate<'_>, signal: Signal) {
    match signal {
        Signal::Start | Signal::LanguageChanged => open::load(update),
        Signal::Started { .. } => open::on_started(update),
        Signal::Resumed => {
            update.learning_mut().terms =
                Terms::of(&update.learning().link.lesson, update.learner());
            if update.learning().language != update.env.language {
                open::load(update);
            }
            exam::update::on_shown(update);
            case::abandon_trial(update);
            play::resume(update);
        }
        Signal::Revisited(Link::Lesson(link)) => open::revisit(update, link.step.as_deref()),
        Signal::Stalled(text) => play::fail(update, text),
        Signal::Attempt(command) => record_attempt(update, command),
        Signal::LineEntered(line) => {
            timed::leave(update);
            hold::run_line(update, &line);
        }
        Signal::ActionChosen(action) => {
            update.learning_mut().has_returned = false;
            if !action.is_about_time() {
                timed::leave(update);
            }
            hold::end_for(update, &action);
        }
        Signal::FollowScript => timed::request(update, 1),
        Signal::Unattended => hold::release(update),
        Signal::TipRevealed => record_help(update),
        Signal::Revisited(_) | Signal::EmptyLine | Signal::ViewOpened => {}
    }
}

/// In an assignment, an explanation counts as a hint.
pub(crate) fn count_explanation(update: &mut LessonUpdate<'_>) {
    if update.learning().run.phase == Phase::Open && update.learning().current_step().is_some() {
        request_help(update);
    }
}

/// An incident is then no longer solved unaided.
pub(crate) fn count_look_up(update: &mut LessonUpdate<'_>) {
    match update.learning().category() {
        lesson_data::library::Category::Incidents => record_help(update),
        _ => count_explanation(update),
    }
}

/// Changes the progress, and stores it with the learner's place.
pub(super) fn save_progress(update: &mut LessonUpdate<'_>, change: impl FnOnce(&mut Progress)) {
    let place = update.learning().lesson_and_step();
    crate::activity::learner::save_progress(update, |progress| {
        change(progress);
        if let Some(place) = place {
            progress.move_to(place);
        }
    });
}

pub(super) fn update(update: &mut LessonUpdate<'_>, event: LessonEvent) {
    match event {
        LessonEvent::Hint => show_hint(update),
        LessonEvent::Bet(option) => place_bet(update, option),
        LessonEvent::Answer(question, option) => answer_quiz(update, question, option),
        LessonEvent::Continue => match update.onward() {
            Onward::Task => {}
            Onward::Return => read(update, usize::MAX),
            Onward::Experiment => sequence::run_experiment(update),
            Onward::Watch | Onward::Follow => sequence::begin_walkthrough(update),
            Onward::Advance => sequence::advance(update),
            Onward::Close => update.state.reduce(Event::CloseExplanation),
            Onward::Reveal => sequence::reveal(update),
            Onward::NextStep => go_to_next_step(update),
        },
        LessonEvent::Unfold(is_unfolded) => update.run_mut().is_unfolded = is_unfolded,
        LessonEvent::WatchAgain => sequence::watch_again(update),
        LessonEvent::Lead => match update.learning().lead(update.state) {
            Some(Lead::Act(action)) => {
                update.push(Effect::Press(action));
                update.state.reduce(Event::Show(Pane::Cluster));
            }
            Some(Lead::Show(pane)) => update.state.reduce(Event::Show(pane)),
            None => {}
        },
        LessonEvent::NextStep => go_to_next_step(update),
        LessonEvent::Skip => skip_step(update),
        LessonEvent::SolutionsSeen => record_solutions_seen(update),
        LessonEvent::Redo(at) => {
            update.push(Effect::PushHistory);
            restart_at(update, at);
        }
        LessonEvent::RunBlock(lines) => run_block(update, lines),

        LessonEvent::ReturnToScript => return_to_script(update),

        LessonEvent::ShowSolution => rewind::start_solution_demo(update),
        LessonEvent::EndSolution => rewind::end_solution_demo(update),

        LessonEvent::ResetStep => {
            exam::update::reset_task(update);
            rewind::restart_step(update);
        }
        LessonEvent::ResetLesson => {
            let learning = update.learning_mut();
            learning.answers.fill(None);
            let key = learning.terms.attempt_key.clone();
            save_progress(update, |progress| progress.forget_bets(&key));
            restart_at(update, 0);
        }
        LessonEvent::Read(step) => read(update, step),
        LessonEvent::Listed => open::fetch(update),
        LessonEvent::Loaded(Ok(loaded)) => open::on_loaded(update, Rc::unwrap_or_clone(loaded)),
        LessonEvent::Loaded(Err(text)) => open::abandon(update, text),
        LessonEvent::Repeat => open::repeat(update),
        LessonEvent::OpenFollowing => open::open_following(update),
        LessonEvent::Leave => open::leave(update),
        LessonEvent::Exam(event) => exam::update::update(update, event),
        LessonEvent::Case(event) => case::update(update, event),
        LessonEvent::ShowDiagram => {
            record_help(update);
            update.state.reduce(Event::Show(Pane::Cluster));
        }

        LessonEvent::PlayerLineDue(seeks, line) => {
            let is_current = seeks == update.state.session.seek_count;
            if is_current && update.state.session.seeking.is_none() {
                play::enter_player_line(update, line, false);
            }
        }
        LessonEvent::PlayerLineEntered(call) => play::mark_line_entered(update, call),
        LessonEvent::CheckOutcome(step) => sequence::check_outcome(update, step),
    }
}

fn show_hint(update: &mut LessonUpdate<'_>) {
    let count = update.learning().current_step().map_or(0, |step| step.hints.len());
    if update.run().hints < count && request_help(update) {
        let run = update.run_mut();
        (run.hints, run.is_hint_new, run.is_unfolded) = (run.hints + 1, true, false);
        let hints = run.hints as u8;
        save_attempt(update, |attempt| attempt.hints = hints);
        // The button is disabled after the last hint.
        sequence::keep_focus(update);
    }
}

fn place_bet(update: &mut LessonUpdate<'_>, option: u8) {
    if update.run().can_bet() {
        let run = update.run_mut();
        (run.predicted, run.is_unfolded) = (Some(option), false);
        sequence::keep_focus(update);
        save_attempt(update, |attempt| (attempt.bet, attempt.is_marked) = (Some(option), false));
        record_assigned_prediction(update, option);
    }
}

fn play_solution(update: &mut LessonUpdate<'_>) {
    let Some(step) = update.learning().current_step().cloned() else { return };
    update.learning_mut().has_returned = false;
    play::play_solution(update, &step, false);
}

/// The commands of a timed step are played as they were recorded. That is the task, so it is no help.
fn run_block(update: &mut LessonUpdate<'_>, lines: Vec<String>) {
    let learning = update.learning();
    let Run { step_index, phase, .. } = learning.run_to_render();
    let is_due = match phase {
        Phase::Preparing => !learning.run.is_recorded,
        Phase::Open => update.state.session.seeking.is_none(),
        _ => false,
    };
    let is_due = is_due && learning.reading.is_none();
    let step = learning.lesson.as_ref().and_then(|lesson| lesson.steps.get(step_index));
    let words = |lines: &[String]| lines.concat().replace(char::is_whitespace, "");
    let is_script = step.is_some_and(|it| words(&shown_solution(it)) == words(&lines));
    if !(is_due && is_script && timed::is_open(update)) {
        return update.push(Effect::RunLines(lines));
    }

    if update.has_left_script() {
        restart_at(update, step_index);
    }
    timed::request(update, timed::ALL_COMMANDS);
    // A small screen shows only one pane, and the output is in the terminal.
    if update.state.has_small_screen() {
        update.state.reduce(Event::Show(Pane::Console));
    }
}

/// Goes to the beginning of the first step that has not been played.
fn return_to_script(update: &mut LessonUpdate<'_>) {
    let at = update.run().step_index + usize::from(update.run().is_played);
    update.learning_mut().has_returned = true;
    restart_at(update, at);
}

/// Plays the solution, and then moves to the next step. If the learner has changed anything, it plays
/// on a new branch from the lesson's own state, because it could fail or do harm on theirs.
fn skip_step(update: &mut LessonUpdate<'_>) {
    let is_open = update.run().phase == Phase::Open && !update.run().is_skipped;
    if !is_open || update.learning().current_step().is_none() || !request_help(update) {
        return;
    }
    update.push(Effect::PushHistory);
    record_outcome(update, StepOutcome::Skipped);

    let at = update.run().step_index;
    if update.learning().category() == Category::Incidents {
        // The debrief is about the learner's own cluster.
        begin_step(update, at + 1);
    } else if update.has_left_script() {
        restart_at(update, at + 1);
    } else if timed::is_open(update) || rewind::is_untouched(update) {
        let run = &mut update.learning_mut().run;
        (run.is_skipped, run.played_us) = (true, 0);
        play_solution(update);
    } else {
        rewind::skip_on_new_branch(update, at);
    }
}

fn go_to_next_step(update: &mut LessonUpdate<'_>) {
    adopt_solution_demo(update);
    let learning = update.learning();
    let run = &learning.run;
    if learning.demo_run.is_none() && run.phase == Phase::Passed {
        let next = run.step_index + 1;
        update.push(Effect::PushHistory);
        // At full speed, the next step's leases would expire before the learner has read it.
        if update.state.session.frame.speed == Speed::Max {
            update.act(Action::Speed { value: Speed::default() });
        }
        // The next step's commands name the members and pods of the recording.
        let has_next = update.learning().lesson.as_ref().is_some_and(|it| next < it.steps.len());
        if has_next && update.has_left_script() {
            update.learning_mut().has_returned = true;
            restart_at(update, next);
        } else {
            begin_step(update, next);
        }
        if update.state.has_small_screen() {
            update.state.reduce(Event::Show(Pane::Lesson));
        }
        update.push(Effect::FocusTitle);
    }
}

fn read(update: &mut LessonUpdate<'_>, step: usize) {
    let learning = update.learning_mut();
    let is_earlier =
        step < learning.run.step_index && learning.run.step_index >= learning.run.target;
    learning.reading = is_earlier.then_some(step);
    update.push(Effect::UpdateUrl);
    update.push(Effect::FocusTitle);
}

fn record_attempt(update: &mut LessonUpdate<'_>, command: String) {
    if update.run().phase == Phase::Open {
        let now_us = update.state.session.frame.time_us;
        let run = update.run_mut();
        std::rc::Rc::make_mut(&mut run.attempts).push(command);
        (run.attempted_us, run.has_failed) = (now_us, false);
        (run.is_hint_new, run.is_unfolded) = (false, false);
        update.learning_mut().find_next_command();
    }
    // The command has ended the replay that the verdict waited for.
    if update.onward() == Onward::Reveal && !update.run().is_playing() {
        update.run_mut().is_explained = true;
    }
    // The walkthrough would now be about this command.
    if update.run().watching == Watching::Due && !update.run().is_playing() {
        update.run_mut().watching = Watching::Over;
    }
    // The command is judged by the open step, so that is the one to see.
    if update.learning().reading.is_some() {
        update.learning_mut().reading = None;
        update.push(Effect::UpdateUrl);
    }
}

fn answer_quiz(update: &mut LessonUpdate<'_>, question: usize, option: u8) {
    if let Some(answer) = update.learning_mut().answers.get_mut(question) {
        answer.get_or_insert(option);
    }
    save_answers(update);
    record_assigned_answers(update);
    let learning = update.learning();
    let Some(lesson) = learning.lesson.clone().filter(|_| learning.is_quiz_answered()) else {
        let reason = format!(".predict:nth-of-type({}) [data-testid=quiz-why]", question + 1);
        return update.push(Effect::RestoreFocus(reason));
    };
    let right = learning.right_answers() as u8;
    save_progress(update, |it| it.record_quiz(&lesson.id, right, lesson.quiz.len() as u8));
    // Focusing the last reason would scroll the finish card out of view.
    update.push(Effect::RestoreFocus("[data-testid=lesson-finish]".into()));
}

/// Stores the answers to the quiz, in place of those of an earlier pass.
pub(super) fn save_answers(update: &mut LessonUpdate<'_>) {
    let key = update.learning().terms.attempt_key.clone();
    let answers = update.learning().answers.clone();
    save_progress(update, |progress| progress.set_answers(&key, &answers));
}

/// Records how the open step was done. Its help is then no longer needed.
pub(super) fn record_outcome(update: &mut LessonUpdate<'_>, outcome: StepOutcome) {
    let learning = update.learning();
    let Some((lesson, step)) = learning.lesson.clone().zip(learning.current_step()) else { return };
    let step = step.id.clone();
    let today = update.env.today;
    let case = learning.search.as_ref().map(|it| it.case.clone());
    save_progress(update, |progress| match &case {
        Some(case) => {
            case.kinds.iter().for_each(|it| progress.record_fault(&it.id, outcome, today))
        }
        None => {
            progress.complete_step(progress_id(&lesson.id), &step, outcome);
            progress.record_day(progress_id(&lesson.id), today);
        }
    });
    // An address always has the same fault, so a retry keeps counting the earlier help.
    let is_given_away = case.is_some() && outcome != StepOutcome::Unaided;
    save_attempt(update, |attempt| (attempt.hints, attempt.is_helped) = (0, is_given_away));
    record_assigned_step(update, outcome);
}

/// Changes what is stored of the learner's work on the open step.
pub(super) fn save_attempt(update: &mut LessonUpdate<'_>, change: impl FnOnce(&mut Attempt)) {
    let Some(step) = update.learning().current_step().map(|it| it.id.clone()) else { return };
    let key = update.learning().terms.attempt_key.clone();
    save_progress(update, |progress| progress.change_attempt(&key, &step, change));
}
