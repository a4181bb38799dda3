//! Drills: help, results and the review.

use super::page::Page;
use crate::activity::drill::Phase;
use crate::activity::drill::results::{Outcome, Results};
use crate::activity::drill::update::DrillEvent::{Hint, Reset, Skip, Solution};

fn outcomes(page: &Page) -> Vec<Outcome> {
    Results::load(&page.stores).of("x").map(|(_, outcome)| outcome).collect()
}

/// The stored outcomes once the drill has been solved after `before`.
fn outcomes_after(before: fn(&mut Page)) -> Vec<Outcome> {
    let mut page = Page::new();
    page.open_drill("x", 1);
    assert_eq!(page.state.activities.drill.phase, Phase::Open);
    before(&mut page);
    page.enter("put x");
    assert_eq!(page.state.activities.drill.phase, Phase::Passed);
    outcomes(&page)
}

#[test]
fn a_drill_is_recorded_once_with_the_help_that_it_needed() {
    assert_eq!(outcomes_after(|page| page.enter("ls")), [Outcome::Clean]);
    assert_eq!(outcomes_after(|page| page.enter("bad flag")), [Outcome::Mistaken]);
    assert_eq!(outcomes_after(|page| page.send(Hint)), [Outcome::Hinted]);
    assert_eq!(outcomes_after(|page| page.send(Solution)), [Outcome::Failed]);
    assert_eq!(outcomes_after(|page| page.send(Skip)), [Outcome::Failed]);
}

#[test]
fn neither_a_reload_nor_reset_takes_a_hint_back_or_records_a_drill_again() {
    let mut page = Page::new();
    page.open_drill("x", 1);
    page.enter("ls");
    page.send(Hint);
    page.reload();
    assert_eq!(page.terminal(), ["ls"]);
    page.send(Reset);
    assert!(page.terminal().is_empty() && page.state.activities.drill.shows_hint);
    page.enter("put x");
    page.send(Reset);
    page.enter("put x");
    assert_eq!(outcomes(&page), [Outcome::Hinted]);
    page.open_drill("x", 2);
    page.enter("put x");
    assert_eq!(outcomes(&page), [Outcome::Hinted, Outcome::Clean]);
}

#[test]
fn the_solution_is_offered_after_a_try_or_the_hint() {
    let mut page = Page::new();
    page.open_drill("x", 1);
    assert!(!page.state.activities.drill.can_show_solution());
    page.enter("ls");
    assert!(page.state.activities.drill.can_show_solution());
}
