//! Puzzles: hints, and how a win counts.

use super::page::{PUZZLE, Page};
use crate::activity::learner::assignment::AssignmentEvent;
use crate::activity::learner::progress::{PUZZLE_STEP as STEP, StepOutcome, puzzle_name};
use crate::activity::puzzle::update::PuzzleEvent;
use classroom::{Assignment, Item, Outcome, Work};

/// The lesson and the puzzle, with a time limit.
pub(super) fn assignment(allows_hints: bool) -> AssignmentEvent {
    AssignmentEvent::Restore(Some(Assignment {
        items: vec![Item::Lesson("v1".into()), Item::Puzzle(PUZZLE.into())],
        allows_hints,
        limit_minutes: Some(20),
        ..Assignment::default()
    }))
}

pub(super) fn work(page: &Page) -> &Work {
    &page.learner().classroom.active.as_ref().expect("there is an assignment").work
}

fn outcome_after(before: fn(&mut Page)) -> Option<StepOutcome> {
    let mut page = Page::new();
    page.open_puzzle(false);
    before(&mut page);
    page.show_position(true);
    page.learner().progress.step_outcome(&puzzle_name(PUZZLE), STEP)
}

#[test]
fn the_last_hint_and_a_finished_solution_count_as_help_also_after_a_reload() {
    assert_eq!(outcome_after(|page| page.send(PuzzleEvent::Hint)), Some(StepOutcome::Unaided));
    let hints = |page: &mut Page| {
        (0..3).for_each(|_| page.send(PuzzleEvent::Hint));
        page.reload();
    };
    assert_eq!(outcome_after(hints), Some(StepOutcome::Helped));
    let solution = |page: &mut Page| {
        page.open_puzzle(true);
        page.open_puzzle(false);
        page.reload();
    };
    assert_eq!(outcome_after(solution), Some(StepOutcome::Helped));
    assert_eq!(outcome_after(|page| page.open_puzzle(true)), None);
}

#[test]
fn a_second_learner_gets_a_fresh_board_a_running_clock_and_their_own_mark() {
    for first_wins in [true, false] {
        let mut page = Page::new();
        page.send(assignment(false));
        page.open_puzzle(false);
        page.show_position(first_wins);
        page.send(AssignmentEvent::HandIn);
        page.send(AssignmentEvent::StartAsNewLearner);
        assert_eq!(page.stores.tab.read(&page.learner().moves_key(PUZZLE)), None);
        assert_eq!(work(&page).started_ms, None);
        page.open_puzzle(false);
        assert!(work(&page).started_ms.is_some());
        page.show_position(true);
        assert_eq!(work(&page).outcome(1, STEP), Outcome::Alone);
    }
}

#[test]
fn in_an_assignment_any_hint_is_help_or_is_refused() {
    for (allows_hints, hints, outcome) in [(true, 1, Outcome::Helped), (false, 0, Outcome::Alone)] {
        let mut page = Page::new();
        page.send(assignment(allows_hints));
        page.open_puzzle(false);
        page.send(PuzzleEvent::Hint);
        page.show_position(true);
        assert_eq!(
            (page.learner().puzzle_hints(PUZZLE), work(&page).outcome(1, STEP)),
            (hints, outcome)
        );
    }
}

#[test]
fn a_result_tells_unopened_wrong_and_given_up_apart_and_keeps_the_first_answer() {
    let mut page = Page::new();
    page.send(assignment(true));
    let mut outcomes = vec![work(&page).outcome(1, STEP)];
    page.open_puzzle(false);
    outcomes.push(work(&page).outcome(1, STEP));
    let answer = |option, is_right| PuzzleEvent::Answered(vec![option], Some(is_right));
    for event in [answer(2, false), PuzzleEvent::GaveUp, answer(1, false), answer(0, true)] {
        page.send(event);
        outcomes.push(work(&page).outcome(1, STEP));
    }

    use Outcome::{GivenUp, Helped, NeverOpened, NotDone, Wrong};
    assert_eq!(outcomes, [NeverOpened, NotDone, Wrong, GivenUp, GivenUp, Helped]);
    let answers = work(&page).answers(1);
    assert_eq!(
        Vec::from_iter(answers.iter().map(|it| (it.options[0], it.is_right))),
        [(2, Some(false))]
    );
}
