//! Random visits to lessons, drills, puzzles and the story, with reloads, two tabs, full storage,
//! and several learners of an assignment on one computer.
//!
//! Beside the page runs a model of what each learner has done, which never reads the page's records.

use super::page::{PUZZLE, Page, STEPS};
use super::puzzles::{assignment, work};
use crate::activity::Activity;
use crate::activity::drill::update::DrillEvent;
use crate::activity::learner::assignment::AssignmentEvent;
use crate::activity::learner::drill_results::Results;
use crate::activity::learner::progress::{PUZZLE_STEP as STEP, Progress};
use crate::activity::lesson::Phase;
use crate::activity::lesson::update::LessonEvent;
use crate::activity::link::Link;
use crate::activity::puzzle::update::PuzzleEvent;
use crate::activity::slides::update::SlidesEvent;
use crate::browser::storage::Browser;
use classroom::Outcome;
use primitives::SplitMix64;
use std::collections::BTreeSet;
use std::rc::Rc;

const SEEDS: u64 = 300;
const ACTIONS: usize = 100;
const KINDS: usize = 30;

/// One learner's steps, where the puzzle is the step [`STEP`].
#[derive(Default)]
struct Learner {
    solved: BTreeSet<&'static str>,
    /// Those for which they have asked for help, before solving them.
    helped: BTreeSet<&'static str>,
}

struct Visit {
    shared: Rc<Browser>,
    /// The current tab first. The learners of the assignment use only one of them.
    tabs: [Page; 2],
    is_assigned: bool,
    learner: Learner,
    /// What the current tab has shown as done.
    progress: [Progress; 2],
    drills_passed: [usize; 2],
}

impl Visit {
    /// `detail` selects a step or an option.
    fn perform(&mut self, kind: usize, detail: usize) {
        let page = &mut self.tabs[0];
        let run = page.state.lesson().map(|_| page.run()).filter(|it| it.phase == Phase::Open);
        let step = run.and_then(|it| STEPS.get(it.step_index).copied());
        let mut help = |id: Option<&'static str>| {
            self.learner.helped.extend(id.filter(|id| !self.learner.solved.contains(id)))
        };
        match (kind, page.state.activity.clone()) {
            (0 | 1, _) => page.open_lesson(detail),
            (2, _) => page.open_drill("x", page.now_ms),
            (3, _) => page.open_puzzle(false),
            (4, _) if !page.state.is_showing_solution() => page.reload(),
            (5, _) if self.is_assigned => {
                page.send(AssignmentEvent::StartAsNewLearner);
                self.learner = Learner::default();
            }
            (5, _) => {
                self.tabs.swap(0, 1);
                self.progress.swap(0, 1);
                self.drills_passed.swap(0, 1);
            }
            (6, _) if !self.is_assigned => self.shared.is_full.set(detail == 0),
            (7, shown) => {
                if !matches!(shown, Activity::Slides(_)) {
                    page.open(Link::story(0));
                }
                let before = page.slides().place();
                page.send(
                    [SlidesEvent::Forward, SlidesEvent::Back, SlidesEvent::Bet(1)][detail].clone(),
                );
                let after = page.slides();
                assert!(after.bet.is_none() || after.slide().is_some_and(|it| it.is_outcome));
                assert!(after.place().step.abs_diff(before.step) <= 1);
            }
            (_, Activity::Lesson(_)) => match (kind % 11, step) {
                (0 | 1, Some(id)) if !page.state.is_showing_solution() => {
                    page.enter(&format!("put {id}"));
                    self.learner.solved.insert(id);
                }
                (2, _) => page.enter(&format!("get {}", STEPS[detail])),
                (3, _) => page.send(LessonEvent::Bet(detail as u8 % 2)),
                (4 | 5, Some(_)) => {
                    help(step);
                    page.send(
                        [LessonEvent::Hint, LessonEvent::ShowSolution, LessonEvent::Skip][detail]
                            .clone(),
                    );
                }
                (6, _) => page.send(LessonEvent::EndSolution),
                (7, _) => page.send(LessonEvent::ResetStep),
                (8, _) => page.send(LessonEvent::Read(detail)),
                _ => page.send(LessonEvent::Continue),
            },
            (_, Activity::Drill(_)) => match kind % 5 {
                0 => page.send(DrillEvent::Hint),
                1 => page.send(DrillEvent::Reset),
                2 => page.enter("bad flag"),
                _ => page.enter("put x"),
            },
            (_, Activity::Puzzle(_)) if page.is_won() => {}
            (_, Activity::Puzzle(_)) if kind.is_multiple_of(3) => {
                help(Some(STEP));
                page.send(PuzzleEvent::Hint);
            }
            (_, Activity::Puzzle(_)) => {
                page.show_position(true);
                self.learner.solved.insert(STEP);
            }
            _ => {}
        }
        self.tabs[0].send(crate::activity::learner::LearnerEvent::CatchUp);
        self.tabs[0].wait();
    }

    fn check_rules(&mut self) {
        let page = &self.tabs[0];
        if page.state.lesson().is_some() {
            let run = page.run();
            if let Some(evidence) = page.evidence().filter(|_| page.learning().reading.is_none()) {
                let experiment = format!("get {}", STEPS[run.step_index]);
                assert!(page.lines_of_step().contains(&experiment.as_str()), "marked too early");
                assert_eq!(evidence, format!("$ {experiment}"));
            }
            assert_ne!(run.phase, Phase::Preparing, "the set-up hangs");
        }
        let now = page.learner().progress.clone();
        for id in STEPS {
            assert!(now.step_outcome("v1", id) >= self.progress[0].step_outcome("v1", id), "{id}");
        }
        self.progress[0] = now;
        let passed = Results::load(&page.stores).passed_count_on(100);
        assert!(passed >= std::mem::replace(&mut self.drills_passed[0], passed));
        assert!(page.state.page.notices.is_empty(), "{:?}", page.state.page.notices);
        if self.is_assigned {
            self.check_marks();
        }
    }

    fn check_marks(&self) {
        let page = &self.tabs[0];
        let Learner { solved, helped } = &self.learner;
        for (item, id) in STEPS.map(|id| (0, id)).into_iter().chain([(1, STEP)]) {
            let mark = work(page).outcome(item, id);
            let is_alone = solved.contains(id) && !helped.contains(id);
            assert_eq!(mark == Outcome::Alone, is_alone, "{id} is marked {mark:?}");
            let is_unmarked = matches!(mark, Outcome::NotDone | Outcome::NeverOpened);
            assert!(is_unmarked || solved.contains(id) || helped.contains(id), "{id}");
        }
        let is_untouched = |id: &str| !helped.contains(id) && !solved.contains(id);
        assert!(!is_untouched(STEP) || page.learner().puzzle_hints(PUZZLE) == 0);
        let step = page.state.lesson().and_then(|_| STEPS.get(page.run().step_index));
        assert!(step.is_none_or(|id| !is_untouched(id) || page.run().hints == 0));
        let is_working = matches!(page.state.activity, Activity::Lesson(_) | Activity::Puzzle(_));
        assert!(!is_working || work(page).started_ms.is_some(), "the clock has not started");
    }
}

fn breaks_a_rule(is_assigned: bool, actions: &[(usize, usize)]) -> bool {
    let wander = || {
        let shared = Rc::new(Browser::default());
        let mut visit = Visit {
            tabs: [(); 2].map(|()| Page::in_browser(shared.clone())),
            shared,
            is_assigned,
            learner: Learner::default(),
            progress: Default::default(),
            drills_passed: [0; 2],
        };
        if is_assigned {
            visit.tabs[0].send(assignment(true));
        }
        for (kind, detail) in actions {
            visit.perform(*kind, *detail);
            visit.check_rules();
        }
    };
    std::panic::catch_unwind(wander).is_err()
}

#[test]
fn a_wandering_learner_loses_nothing_and_gets_only_their_own_marks() {
    for seed in test_support::sample(1..=SEEDS, 5) {
        let mut random = SplitMix64(seed);
        let mut actions =
            Vec::from_iter((0..ACTIONS).map(|_| (random.index(KINDS), random.index(3))));
        let is_assigned = seed % 2 == 0;
        if !breaks_a_rule(is_assigned, &actions) {
            continue;
        }
        for at in (0..actions.len()).rev() {
            let fewer = [&actions[..at], &actions[at + 1..]].concat();
            if breaks_a_rule(is_assigned, &fewer) {
                actions = fewer;
            }
        }
        panic!("seed {seed}, shrunk to {actions:?}");
    }
}
