//! A puzzle's hints, and how a win counts. Pure.

use super::whiteboard::find_puzzle;
use crate::activity::event::{ActivityEvent, Signal};
use crate::activity::handle::PageRequest;
use crate::activity::learner::assignment::{
    record_assigned_choice, record_assigned_outcome, record_assigned_step, request_help,
    start_assignment_clock,
};
use crate::activity::learner::progress::{PUZZLE_STEP as STEP, StepOutcome, puzzle_name};
use crate::activity::learner::{Coursework, Learner, save_progress};
use crate::activity::link::Link;
use crate::activity::update::{Effect, Update};
use crate::activity::workbench::library::{self, downloaded};
use crate::browser::language::fill;
use crate::session::branches::Recording;
use crate::session::params::{Params, WHITEBOARD};
use crate::session::section::Section;
use crate::widgets::ByIdentity;
use board::whiteboard::Logs;
use board::{Puzzle, PuzzleText, Verdict};
use classroom::{Answer, Item, Outcome, QuestionRef, is_question_id};
use session_format::Session;
use session_input::SessionLog;
use std::rc::Rc;

/// The options of a whiteboard's question that asks whether a goal can be reached.
const YES: u8 = 0;
pub(crate) const NO: u8 = 1;

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct PuzzleState {
    pub(crate) id: String,
    /// In the page's language. `None` until it has loaded.
    pub(crate) puzzle: Option<ByIdentity<Puzzle>>,
    /// Whether the last position was won. `None` until the session has one.
    was_won: Option<bool>,
}

impl PuzzleState {
    pub(crate) fn new(id: String) -> PuzzleState {
        PuzzleState { id, puzzle: None, was_won: None }
    }

    /// Whether it is the whiteboard.
    pub(crate) fn is_teachers(&self) -> bool {
        self.id == WHITEBOARD
    }
}

impl Coursework for PuzzleState {
    fn assigned_step(&self, learner: &Learner) -> Option<(usize, String)> {
        Some((learner.assigned_puzzle(&self.id)?, STEP.into()))
    }

    fn may_help(&self, learner: &Learner) -> bool {
        learner.allows_puzzle_help(&self.id)
    }
}

type PuzzleUpdate<'u> = Update<'u, PuzzleState>;

#[derive(Clone)]
pub(crate) enum PuzzleEvent {
    /// The catalogue has loaded, and then the puzzle itself.
    Listed,
    Loaded(Result<Rc<Puzzle>, String>),
    Restart,
    /// Opens the whiteboard with these logs.
    Draw(Logs),
    Hint,
    /// The board may have a new position.
    Moved,
    /// A question that needs no moves is shown.
    Asked,
    /// The options chosen for the shown question, and whether they are right, if the lab can tell.
    /// After a wrong answer it counts as helped.
    Answered(Vec<u8>, Option<bool>),
    /// The learner has asked for the shown question's answer.
    GaveUp,
}

impl Learner {
    pub(crate) fn allows_puzzle_help(&self, id: &str) -> bool {
        !self.classroom.unaided.contains(&Item::Puzzle(id.into()).name())
    }

    /// The index of a puzzle among the assigned items.
    pub(crate) fn assigned_puzzle(&self, id: &str) -> Option<usize> {
        let items = &self.classroom.active.as_ref()?.assignment.items;
        items.iter().position(|item| matches!(item, Item::Puzzle(puzzle) if puzzle == id))
    }

    /// Each learner of an assignment has their own hints and moves.
    pub(crate) fn puzzle_key(&self, id: &str) -> String {
        self.classroom.attempt_key(&puzzle_name(id), self.assigned_puzzle(id).is_some())
    }

    /// How many of a puzzle's hints are shown.
    pub(crate) fn puzzle_hints(&self, id: &str) -> usize {
        let hints = self.progress.attempt(&self.puzzle_key(id), STEP).hints;
        if self.allows_puzzle_help(id) { hints.into() } else { 0 }
    }

    /// The key under which a tab of an earlier version has kept the moves.
    pub(crate) fn moves_key(&self, id: &str) -> String {
        format!("etcd-lab.{}", self.puzzle_key(id))
    }
}

pub(crate) fn handle(update: &mut PuzzleUpdate<'_>, event: ActivityEvent) {
    match event {
        ActivityEvent::Puzzle(event) => self::update(update, event),
        ActivityEvent::Signal(Signal::Start | Signal::LanguageChanged | Signal::Resumed) => {
            match find_puzzle(&update.own.id) {
                Some(puzzle) => on_loaded(update, Rc::new(puzzle)),
                None => update.push(Effect::Load(library::CATALOGUE, PuzzleEvent::Listed.into())),
            }
        }
        ActivityEvent::Signal(Signal::Started { .. }) => update.own.was_won = None,
        _ => {}
    }
}

fn fetch(update: &mut PuzzleUpdate<'_>) {
    let failed = |error: String| fill("The puzzle could not be loaded: {0}", &[&error]);
    let id = &update.own.id;
    let file =
        downloaded(&update.state.page.library.catalogue).map_err(failed).and_then(|catalogue| {
            let text = catalogue.puzzle(id).and_then(|card| card.text(&update.env.language));
            text.map(|it| it.file.clone())
                .ok_or_else(|| fill("There is no puzzle {0}. Choose one below.", &[id]))
        });
    let loaded = move |bytes: Result<Vec<u8>, String>| {
        PuzzleEvent::Loaded(
            bytes.and_then(|it| primitives::decode(&it)).map(Rc::new).map_err(failed),
        )
        .into()
    };
    match file {
        Ok(file) => update.push(Effect::Fetch(file, Rc::new(loaded))),
        Err(text) => abandon(update, text),
    }
}

fn abandon(update: &mut PuzzleUpdate<'_>, text: String) {
    update.show_notice(text);
    if update.state.session.is_waiting {
        update.push(Effect::GoBack);
    }
    if update.state.session.is_waiting && !update.state.session.is_opening {
        update.push(Effect::Request(PageRequest::OpenSection(Section::Puzzles)));
    }
}

fn on_loaded(update: &mut PuzzleUpdate<'_>, puzzle: Rc<Puzzle>) {
    update.own.puzzle = Some(ByIdentity(Rc::clone(&puzzle)));
    if update.state.session.is_waiting {
        update.set_owner(update.learner().assigned_puzzle(&puzzle.id).is_some());
    }
    if update.state.session.is_opening {
        update.push(Effect::Replay(None));
    } else if update.state.session.is_waiting {
        let start = puzzle.start();
        let is_its = |it: &Params| it.puzzle.as_ref() == Some(&puzzle.id);
        let is_genuine = |it: &(_, Session)| it.1.branches[0].log.inputs.starts_with(&start.inputs);
        let stored = update.stored_sessions(is_its).find(is_genuine);
        if let Some((summary, _)) = stored {
            return update.push(Effect::Continue(summary.key));
        }
        let kept = update.env.stores.tab.read(&update.learner().moves_key(&puzzle.id));
        let log =
            kept.and_then(|it| session_format::decode(&it).session).map(|it| it.log_until_moment());
        replay(update, log.filter(|it| it.inputs.starts_with(&start.inputs)).unwrap_or(start));
    }
}

fn replay(update: &mut PuzzleUpdate<'_>, log: SessionLog) {
    let end = log.end();
    update.push(Effect::Replay(Some(Recording::at(log, end))));
    update.push(Effect::UpdateUrl);
}

fn update(update: &mut PuzzleUpdate<'_>, event: PuzzleEvent) {
    let puzzle = update.own.puzzle.clone();
    match event {
        PuzzleEvent::Listed => fetch(update),
        PuzzleEvent::Loaded(Ok(puzzle)) => on_loaded(update, puzzle),
        PuzzleEvent::Loaded(Err(text)) => abandon(update, text),
        PuzzleEvent::Restart => {
            if let Some(puzzle) = puzzle {
                replay(update, puzzle.start());
            }
        }
        PuzzleEvent::Draw(logs) => {
            Rc::make_mut(&mut update.state.session.params).logs = format!("{logs:#}");
            update.open(Link::Puzzle(WHITEBOARD.into()));
        }
        PuzzleEvent::Hint => {
            let shown = update.learner().puzzle_hints(&update.own.id);
            if puzzle.is_some_and(|it| shown < it.text.hints.len()) && request_help(update) {
                let key = update.learner().puzzle_key(&update.own.id);
                save_progress(update, |it| it.change_attempt(&key, STEP, |it| it.hints += 1));
            }
        }
        PuzzleEvent::Moved => {
            if let Some(puzzle) = puzzle {
                on_moved(update, &puzzle);
            }
        }
        PuzzleEvent::Asked => start_assignment_clock(update),
        PuzzleEvent::Answered(options, is_right) => {
            record_assigned_choice(
                update,
                Answer { asked: QuestionRef::Whiteboard, options, is_right },
            );
            if is_right == Some(false) {
                record_failure(update, Outcome::Wrong);
            } else {
                record_win(update, &update.own.id.clone());
            }
        }
        PuzzleEvent::GaveUp => record_failure(update, Outcome::GivenUp),
    }
}

fn on_moved(update: &mut PuzzleUpdate<'_>, puzzle: &Puzzle) {
    let state = &update.state;
    // A link may come from another version of the puzzle, or from no puzzle at all.
    let is_genuine = state.session.branches.log().inputs.starts_with(&puzzle.start().inputs);
    let verdict = state.session.board.position.as_ref().and_then(|it| it.verdict.as_ref());
    let Some(verdict) = verdict.filter(|_| is_genuine) else { return };
    let is_won = matches!(verdict, Verdict::Won(_));
    let before = update.own.was_won.replace(is_won);

    match (before, is_won) {
        (None, false) => start_assignment_clock(update),
        // The user has opened a finished solution.
        (None, true) => record_help(update, &puzzle.id),
        (Some(false), true) if is_question_id(&puzzle.id) => {
            self::update(update, PuzzleEvent::Answered(vec![YES], Some(true)))
        }
        (Some(false), true) => record_win(update, &puzzle.id),
        _ => {}
    }
}

fn record_help(update: &mut PuzzleUpdate<'_>, id: &str) {
    let key = update.learner().puzzle_key(id);
    save_progress(update, |it| it.change_attempt(&key, STEP, |it| it.is_helped = true));
}

fn record_failure(update: &mut PuzzleUpdate<'_>, outcome: Outcome) {
    record_help(update, &update.own.id.clone());
    record_assigned_outcome(update, outcome);
}

fn record_win(update: &mut PuzzleUpdate<'_>, id: &str) {
    let learner = update.learner();
    let is_helped = learner.progress.attempt(&learner.puzzle_key(id), STEP).is_helped
        || learner.puzzle_hints(id) >= PuzzleText::default().hints.len();
    let outcome = if is_helped { StepOutcome::Helped } else { StepOutcome::Unaided };
    save_progress(update, |it| it.complete_step(&puzzle_name(id), STEP, outcome));
    record_assigned_step(update, outcome);
}
