//! Runs a whole course: its lessons, incidents, exams, scenes, puzzles and drills.

use std::ops::RangeInclusive;

use anyhow::{Error, Result};
use lab::{Lab, SessionOptions};
use lesson::{CompiledLesson, Course, Problem, Sources};
use practice::faults::{Faults, Request};

use crate::drills::check::{Fault, find_faults};
use crate::lessons::{Report, verify_lesson};
use crate::{Depth, faults, puzzles, scenes};

/// The number of addresses that `troubleshoot` runs at most.
const SEEDS_MAX: usize = 500;

/// The parts of a course that are run, and how thoroughly.
#[derive(Clone)]
pub struct Scope<'s> {
    /// A lesson, or a directory such as `exams/cka` or `drills`.
    pub only: Option<&'s str>,
    pub step: Option<&'s str>,
    /// A list of such names, with commas.
    pub skipped: &'s str,
    pub seeds: RangeInclusive<u64>,
    pub depth: Depth,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Item {
    /// Also an incident, a fault or an exam's task.
    Lesson,
    Scene,
    Puzzle,
    Drill,
}

/// What happens while a course runs, in order.
pub enum Event<'c> {
    /// The item with this name is going to run.
    Began(Item, &'c str),
    Skipped(Item, &'c str),
    Problem(Problem),
    Warning(Problem),
    /// The name includes the seed of a scenario's variant.
    LessonRan {
        name: String,
        compiled: &'c CompiledLesson,
        report: &'c Report,
    },
    SceneHolds {
        scene: &'c lesson::Scene,
        after_s: u64,
    },
    /// With a description of its solution.
    PuzzleSolved(String),
    DrillPassed(&'c str),
    /// With its address, and the answer of **Why?** about its symptom.
    CaseRan {
        name: String,
        explanation: Option<String>,
    },
}

type Listener<'l> = &'l mut dyn FnMut(Event<'_>) -> Result<()>;

/// Whether the path is `dir` or is below it.
pub fn is_within(path: &str, dir: &str) -> bool {
    let rest = path.strip_prefix(dir.trim_end_matches('/'));
    rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

impl Scope<'_> {
    /// # Errors
    /// The listener's, or the step does not exist.
    pub fn run(&self, sources: &Sources, course: &Course, tell: Listener<'_>) -> Result<()> {
        self.run_lessons(course, tell)?;
        self.run_faults(&course.faults, tell)?;
        if self.only.is_none() {
            self.run_scenes(course, tell)?;
            run_puzzles(sources, course, tell)?;
        }
        self.run_drills(sources, course, tell)
    }

    /// Announces an item that is selected, and returns whether it runs.
    fn begin(&self, item: Item, path: &str, tell: Listener<'_>) -> Result<bool> {
        if self.only.is_some_and(|only| !is_within(path, only)) {
            return Ok(false);
        }
        let is_skipped = self.skipped.split(',').any(|skipped| is_within(path, skipped));
        tell(if is_skipped { Event::Skipped(item, path) } else { Event::Began(item, path) })?;
        Ok(!is_skipped)
    }

    fn run_lessons(&self, course: &Course, tell: Listener<'_>) -> Result<()> {
        let lessons = course.lessons.iter().map(|compiled| {
            let id = compiled.lessons.first().map_or("", |lesson| lesson.id.as_str());
            (id, vec![(id.to_string(), compiled)])
        });
        let scenarios = course.scenarios.iter().map(|scenario| {
            // The first seeds select the variants in order, and later ones only repeat them.
            let variants = (1..).zip(&scenario.variants).filter(|it| self.seeds.contains(&it.0));
            let variants = variants.map(|(seed, it)| (format!("{} seed {seed}", scenario.dir), it));
            (scenario.dir.as_str(), variants.collect())
        });

        for (id, variants) in lessons.chain(scenarios) {
            if variants.is_empty() || !self.begin(Item::Lesson, id, tell)? {
                continue;
            }
            for (name, compiled) in variants {
                let (report, problems) =
                    verify_lesson(compiled, self.step, self.depth).map_err(Error::msg)?;
                report.warnings.iter().try_for_each(|it| tell(Event::Warning(it.clone())))?;
                problems.into_iter().try_for_each(|it| tell(Event::Problem(it)))?;
                tell(Event::LessonRan { name, compiled, report: &report })?;
            }
        }
        Ok(())
    }

    /// Each kind runs with the first seed that draws it. `troubleshoot` runs the seeds themselves, and every
    /// fourth with two faults.
    fn run_faults(&self, faults: &Faults, tell: Listener<'_>) -> Result<()> {
        let addresses = match self.only.and_then(Request::parse) {
            Some(_) => {
                let request =
                    |seed| if seed % 4 == 0 { Request::TwoFaults } else { Request::OneFault };
                Vec::from_iter(self.seeds.clone().take(SEEDS_MAX).map(|it| (None, request(it), it)))
            }
            None => Vec::from_iter(faults.kinds.iter().filter_map(|kind| {
                let seed = faults.find_seed(Request::OneFault, &kind.id, *self.seeds.start())?;
                Some((Some(format!("faults/{}", kind.id)), Request::OneFault, seed))
            })),
        };

        for (path, request, seed) in addresses {
            let Some(case) = faults.draw(request, seed) else { continue };
            if !self.begin(Item::Lesson, path.as_deref().or(self.only).unwrap_or_default(), tell)? {
                continue;
            }
            let ids = Vec::from_iter(case.kinds.iter().map(|it| it.id.as_str()));
            let file = format!("faults/{}.toml", ids[ids.len() - 1]);
            let faults::Proof { problems, explanation } = faults::prove(&case, self.depth);
            for text in problems {
                tell(Event::Problem(Problem {
                    file: file.clone(),
                    line: 1,
                    text: format!("seed {seed}: {text}"),
                }))?;
            }
            tell(Event::CaseRan {
                name: format!("faults/{} seed {seed}", ids.join(" and ")),
                explanation,
            })?;
        }
        Ok(())
    }

    fn run_scenes(&self, course: &Course, tell: Listener<'_>) -> Result<()> {
        for scene in &course.scenes {
            if !self.begin(Item::Scene, &format!("scenes/{}", scene.scene.name), tell)? {
                continue;
            }
            match scenes::check_each_command(scene).and_then(|()| scenes::check(scene)) {
                Ok(after_s) => tell(Event::SceneHolds { scene, after_s })?,
                Err(all) => all.into_iter().try_for_each(|it| tell(Event::Problem(it)))?,
            }
        }
        Ok(())
    }

    fn run_drills(&self, sources: &Sources, course: &Course, tell: Listener<'_>) -> Result<()> {
        for pattern in &course.drills {
            let id = &pattern.id;
            if !self.begin(Item::Drill, &format!("drills/{id}"), tell)? {
                continue;
            }
            let faults = find_faults(pattern, self.depth);
            if faults.iter().all(|it| it.is_editorial) {
                tell(Event::DrillPassed(id))?;
            }
            for Fault { text, is_editorial, run } in faults {
                let (file, line) = sources.locate_drill(id).unwrap_or_default();
                let text = format!("drill {id}{run}: {text}");
                let found = Problem { file: file.into(), line, text };
                tell(if is_editorial { Event::Warning(found) } else { Event::Problem(found) })?;
            }
        }
        Ok(())
    }
}

fn run_puzzles(sources: &Sources, course: &Course, tell: Listener<'_>) -> Result<()> {
    let judge = Lab::try_new(SessionOptions::default())?;
    for card in &course.catalogue.puzzles {
        let file = format!("puzzles/{}.toml", card.id);
        tell(Event::Began(Item::Puzzle, &file))?;
        let solved = puzzles::prove_file(&judge, sources, &file, &mut String::new());
        tell(solved.map_or_else(Event::Problem, Event::PuzzleSolved))?;
    }
    Ok(())
}
