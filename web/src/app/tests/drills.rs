//! Drills: help, results and sets.

use super::page::Page;
use crate::activity::drill::Phase;
use crate::activity::drill::update::DrillEvent::{Hint, Look, Next, Reset, Skip, Solution};
use crate::activity::event::Signal::EmptyLine;
use crate::activity::learner::LearnerEvent::{BeginSet, Restore};
use crate::activity::learner::drill_results::{Outcome, Results};
use crate::activity::learner::drill_set::DrillSet;
use crate::activity::learner::review::review;
use crate::activity::screen::Stage;
use crate::activity::update::Effect;
use crate::activity::workbench::Event;
use crate::activity::workbench::page::PageEvent;
use crate::activity::workbench::terminal::TerminalEvent;
use crate::session::HOST;
use crate::session::section::Section;
use frame::FromLab;
use std::rc::Rc;

fn outcomes(page: &Page) -> Vec<Outcome> {
    Results::load(&page.stores).of("x").map(|(_, outcome)| outcome).collect()
}

/// The stored outcomes once the drill has been solved after `before`.
fn outcomes_after(before: fn(&mut Page)) -> Vec<Outcome> {
    let mut page = Page::new();
    page.open_drill("x", 1);
    assert_eq!(page.drill().phase, Phase::Open);
    before(&mut page);
    page.enter("put x");
    assert_eq!(page.drill().phase, Phase::Passed);
    outcomes(&page)
}

#[test]
fn a_drill_is_recorded_once_with_the_help_that_it_needed() {
    assert_eq!(outcomes_after(|page| page.enter("ls")), [Outcome::Clean]);
    assert_eq!(outcomes_after(|page| page.enter("bad flag")), [Outcome::Mistaken]);
    assert_eq!(outcomes_after(|page| page.send(Hint)), [Outcome::Hinted]);
    assert_eq!(outcomes_after(|page| page.send(Solution)), [Outcome::Failed]);

    let mut page = Page::new();
    page.open_drill("x", 1);
    page.send(Skip);
    assert_eq!(outcomes(&page), [Outcome::Failed]);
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
    assert!(page.terminal().is_empty() & page.drill().shows_hint);
    page.enter("put x");
    page.send(Reset);
    page.enter("put x");
    assert_eq!(outcomes(&page), [Outcome::Hinted]);
    page.open_drill("x", 2);
    page.enter("put x");
    assert_eq!(outcomes(&page), [Outcome::Hinted, Outcome::Clean]);
}

/// The outcome of the look-up after `before` and the line `answer`.
fn lookup_outcome(before: fn(&mut Page), answer: &str) -> Vec<Outcome> {
    let mut page = Page::new();
    page.open_drill("ask", 1);
    before(&mut page);
    page.enter(answer);
    Results::load(&page.stores).of("ask").map(|(_, outcome)| outcome).collect()
}

#[test]
fn a_failed_line_that_passes_is_no_mistake_but_a_wrong_answer_is() {
    assert_eq!(lookup_outcome(|_| {}, "bad; put ask"), [Outcome::Clean]);
    assert_eq!(lookup_outcome(|page| page.enter("bad"), "bad; put ask"), [Outcome::Mistaken]);
    assert_eq!(
        lookup_outcome(|page| page.enter("lab answer answer 0"), "put ask"),
        [Outcome::Mistaken]
    );
}

#[test]
fn a_view_counts_as_help_only_in_a_lookup() {
    assert_eq!(lookup_outcome(|page| page.send(Look), "put ask"), [Outcome::Hinted]);
    assert_eq!(outcomes_after(|page| page.send(Look)), [Outcome::Clean]);
}

#[test]
fn the_nudge_precedes_the_hint_and_counts_as_help() {
    let mut page = Page::new();
    page.open_drill("ask", 1);
    let shown = |page: &Page| {
        let drill = page.drill();
        (drill.shows_nudge, drill.shows_hint)
    };
    page.send(Hint);
    page.reload();
    assert_eq!(shown(&page), (true, false));
    page.send(Hint);
    assert_eq!(shown(&page), (true, true));
    assert_eq!(lookup_outcome(|page| page.send(Hint), "put ask"), [Outcome::Hinted]);
}

#[test]
fn a_lookup_shows_neither_a_view_nor_tips() {
    let mut page = Page::new();
    page.open_drill("x", 1);
    page.send(Look);
    assert_eq!(page.state.stage(), Stage::Whole);
    page.open_drill("ask", 1);
    assert_eq!(page.state.stage(), Stage::Nothing);

    let call = 99;
    page.state.reduce(TerminalEvent::LineSent { call, host: HOST.into(), line: "ls".into() });
    page.state.reduce(Event::FromLab(FromLab::Hint {
        call,
        tip: primitives::Sentence::from("m2 leads").into(),
    }));
    assert!(page.state.terminal.console.blocks[0].tips.is_empty());
}

fn begin_set(ids: &[&str]) -> Page {
    let mut page = Page::new();
    page.send(BeginSet(DrillSet::new("today", ids.iter().map(ToString::to_string).collect(), 7)));
    page
}

#[test]
fn a_set_survives_a_reload_and_ends_with_its_outcomes() {
    let mut page = begin_set(&["x", "ask", "new"]);
    assert_eq!(page.state.stage(), Stage::Nothing);
    let is_prepared = |it: &Effect| matches!(it, Effect::Prepare(it) if it.options.seed == 8);
    assert!(page.effects.iter().any(is_prepared));
    page.enter("put x");
    page.send(Next);

    page.send(Hint);
    page.reload();
    page.enter("put ask");
    page.send(Next);
    page.send(Skip);
    assert!(matches!(page.effects.last(), Some(Effect::LeaveFor(Section::Commands))));

    page.reload();
    page.state.reduce(PageEvent::Section(Section::Commands));
    page.send(Restore);
    let set = page.learner().finished_set.clone().expect("the summary");
    let outcomes = Vec::from_iter(set.drills.iter().filter_map(|it| it.1));
    assert_eq!(outcomes, [Outcome::Clean, Outcome::Hinted, Outcome::Failed]);
}

#[test]
fn an_empty_line_goes_on_only_once_the_pass_could_be_seen() {
    let mut page = begin_set(&["x", "ask"]);
    assert!(!page.state.takes_empty_line());
    page.enter("put x");
    assert!(page.state.takes_empty_line());
    page.send(EmptyLine);
    assert_eq!(page.drill().link.id.as_deref(), Some("x"));
    page.now_ms += 1_000;
    page.send(EmptyLine);
    assert_eq!(page.drill().link.id.as_deref(), Some("ask"));
}

#[test]
fn a_drill_picks_its_release_and_the_next_returns_to_the_learners() {
    let mut page = Page::new();
    page.state.page.drill_release = "3.4".into();
    page.open_drill("new", 1);
    assert_eq!(page.drill().phase, Phase::Open);
    assert_eq!(page.state.session.params.options.profile, "3.7");

    page.open_drill("x", 1);
    assert_eq!(page.state.session.params.options.profile, "3.4");
}

#[test]
fn a_failed_drill_is_reviewed_on_the_next_day() {
    let mut page = Page::new();
    page.open_drill("x", 1);
    page.send(Solution);
    assert_eq!(outcomes(&page), [Outcome::Failed]);

    let results = &page.learner().drills;
    let patterns = page.state.page.library.patterns();
    let day = results.days().pop_first().expect("it was recorded");
    assert_eq!(review(None, results, patterns, day), Err(Some(day + 1)));
    assert_eq!(review(None, results, patterns, day + 1).expect("it is due").ids[0], "x");
}

#[test]
fn a_failed_download_is_reported() {
    let mut page = Page::new();
    Rc::make_mut(&mut page.state.page.library).patterns = Some(Err("offline".into()));
    page.open_drill("x", 1);
    let text = "The drills could not be loaded: offline";
    assert_eq!(page.drill().phase, Phase::Failed(text.into()));
}

#[test]
fn an_assigned_set_records_each_drill_and_withholds_the_help_that_the_teacher_has() {
    use crate::activity::learner::assignment::AssignmentEvent;
    use classroom::Outcome::{Alone, Helped, NotDone, Skipped};

    for (allows_hints, hinted) in [(true, Helped), (false, Alone)] {
        let mut page = Page::new();
        let items = vec![classroom::Item::Drills("watch".into())];
        let assignment =
            classroom::Assignment { items, allows_hints, seed: 3, ..Default::default() };
        page.send(AssignmentEvent::Restore(Some(assignment)));
        let active = |page: &Page| page.learner().classroom.active.clone().expect("it is joined");
        let set = |page: &Page| {
            active(page).drill_set(0, page.state.page.library.patterns()).expect("drills")
        };
        page.send(crate::activity::learner::LearnerEvent::BeginSet(set(&page)));

        for event in [Reset, Hint, Skip] {
            page.wait();
            let id = page.drill().link.id.clone().expect("a named drill");
            page.send(event.clone());
            if !matches!(event, Skip) {
                page.wait();
                page.enter(&format!("put {id}"));
                page.send(Next);
            }
        }
        page.wait();
        let outcomes = ["1", "2", "3", "4"].map(|step| active(&page).work.outcome(0, step));
        assert_eq!((outcomes, set(&page).at), ([Alone, hinted, Skipped, NotDone], 3));
    }
}
