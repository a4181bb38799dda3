//! Who has done a step: tips, Skip, and a class's results table beside a log of what each learner did.

use super::page::{Page, STEPS};
use super::puzzles::assignment;
use crate::activity::event::Signal;
use crate::activity::learner::assignment::AssignmentEvent;
use crate::activity::learner::progress::StepOutcome;
use crate::activity::lesson::update::LessonEvent::{self, *};
use crate::activity::workbench::library::Library;
use crate::widgets::ByIdentity;
use classroom::{Cell, Collection, Outcome, Part};
use lesson_data::{LessonCard, LessonIndex};
use primitives::SplitMix64;
use std::rc::Rc;

const LEARNERS: u64 = 200;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Act {
    Typo,
    Reload,
    Reset,
    Hint,
    OpenTip,
    ShowMe,
    Handout,
    // These end the step.
    Solve,
    Skip,
    GoOnAfterShowMe,
}

const HELPS: [Act; 4] = [Act::Hint, Act::OpenTip, Act::ShowMe, Act::Handout];
const ENDS: [Act; 4] = [Act::Solve, Act::Solve, Act::Skip, Act::GoOnAfterShowMe];

fn send_all(page: &mut Page, events: &[LessonEvent]) {
    for event in events {
        page.send(event.clone());
        (0..2).for_each(|_| page.wait());
    }
}

fn perform(page: &mut Page, at: usize, act: Act) {
    match act {
        Act::Typo => page.enter("bad typo"),
        Act::Reload => page.reload(),
        Act::Reset => send_all(page, &[ResetStep]),
        Act::Hint => page.send(Hint),
        Act::OpenTip => page.send(Signal::TipRevealed),
        Act::ShowMe => send_all(page, &[ShowSolution, EndSolution]),
        Act::Handout => page.send(SolutionsSeen),
        Act::Solve => {
            page.enter(&format!("put {}", STEPS[at]));
            send_all(page, &[NextStep]);
        }
        Act::Skip => send_all(page, &[Skip]),

        Act::GoOnAfterShowMe => send_all(page, &[ShowSolution, NextStep]),
    }
}

/// What the manual says about a step, from the log alone.
fn expected(log: &[(usize, Act)], step: usize) -> Outcome {
    let Some(end) = log.iter().position(|(at, act)| *at == step && ENDS.contains(act)) else {
        return Outcome::NotDone;
    };
    let helps =
        |(at, act): &(usize, Act)| *act == Act::Handout || *at == step && HELPS.contains(act);
    match log[end].1 {
        Act::Solve if log[..end].iter().any(helps) => Outcome::Helped,
        Act::Solve => Outcome::Alone,
        _ => Outcome::Skipped,
    }
}

fn library() -> Library {
    let card = LessonCard {
        id: "v1".into(),
        steps: STEPS.map(String::from).into(),
        ..LessonCard::default()
    };
    let index = LessonIndex { lessons: vec![card], ..LessonIndex::default() };
    Library {
        index: Some(Ok(ByIdentity(Rc::new(index)))),
        catalogue: Some(Ok(ByIdentity(Rc::default()))),
        ..Library::default()
    }
}

#[test]
fn the_results_table_agrees_with_a_log_of_what_each_learner_did() {
    let mut collection = Collection::default();
    let mut logs = Vec::new();
    for seed in 0..LEARNERS {
        let mut random = SplitMix64(seed);
        let mut page = Page::new();
        page.send(assignment(true));
        page.send(AssignmentEvent::Name(seed.to_string()));
        page.open_lesson(0);

        let mut log = Vec::new();
        for at in 0..STEPS.len() {
            let others = [&[Act::Typo, Act::Typo, Act::Reload, Act::Reset][..], &HELPS].concat();
            log.extend((0..random.index(4)).map(|_| (at, others[random.index(others.len())])));
            log.push((at, ENDS[random.index(ENDS.len())]));
        }
        for (at, act) in &log {
            assert_eq!(page.run().step_index, *at, "{log:?}");
            perform(&mut page, *at, *act);
        }

        // The learner's own progress says the same.
        for (step, id) in STEPS.iter().enumerate() {
            let own = match page.learner().progress.step_outcome("v1", id) {
                Some(StepOutcome::Unaided) => Outcome::Alone,
                Some(StepOutcome::Helped) => Outcome::Helped,
                Some(StepOutcome::Skipped) => Outcome::Skipped,
                None => Outcome::NotDone,
            };
            assert_eq!(own, expected(&log, step), "step {id} of {log:?}");
        }
        page.send(AssignmentEvent::HandIn);
        let active = page.learner().classroom.active.as_ref().expect("an assignment");
        let result = active.submission(&library(), page.now_ms).expect("the library has loaded");
        collection.add("mail", result.to_code().as_bytes());
        logs.push(log);
    }

    let table = collection.table(None);
    assert_eq!(table.rows.len(), logs.len());
    for row in &table.rows {
        let log = &logs[row.submission.name.parse::<usize>().expect("a number")];
        for (step, id) in STEPS.iter().enumerate() {
            let column = table.columns.iter().find(|it| it.part == Part::Step(id)).expect(id);
            assert_eq!(row.cell(*column), Cell::Step(expected(log, step)), "step {id} of {log:?}");
        }
    }
}

#[test]
fn skip_plays_on_the_lessons_own_state_and_keeps_the_learners_on_a_branch() {
    let mut page = Page::new();
    page.open_lesson(1);
    page.enter("my edit");
    send_all(&mut page, &[Skip]);
    assert_eq!((page.terminal()[0], page.run().step_index), ("put b", 2));

    let branches = &page.state.session.branches;
    let has_edit = |at: usize| {
        branches.all[at]
            .log
            .inputs
            .iter()
            .any(|it| it.what.command().is_some_and(|it| it == "my edit"))
    };
    assert_eq!((has_edit(0), has_edit(branches.current)), (true, false));
}

#[test]
fn tips_are_withheld_until_the_learner_has_had_help() {
    let mut page = Page::new();
    page.open_lesson(0);
    assert_eq!(*page.state.screen().withheld, ["put a", "get a"]);
    page.send(Signal::TipRevealed);
    page.reload();
    assert!(page.state.screen().withheld.is_empty());

    page.open_drill("x", 1);
    assert_eq!(*page.state.screen().withheld, ["S"]);
    page.send(Signal::TipRevealed);
    assert!(page.state.screen().withheld.is_empty() && page.drill().was_helped());
}

#[test]
fn a_report_names_the_version_the_task_the_verdict_and_the_moment() {
    let mut page = Page::new();
    page.open_lesson(1);
    page.enter("bad flag");
    let report = page.state.problem_report("https://lab.example/#s=A");
    for part in
        [env!("CARGO_PKG_VERSION"), "Task: v1, step b", "Verdict: not passed\n  [ ]", "#s=A"]
    {
        assert!(report.contains(part), "{part}: {report}");
    }
}
