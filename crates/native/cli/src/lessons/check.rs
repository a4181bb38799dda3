//! Checks a whole course, for `etcd-lab lessons check` and `etcd-lab export`.

use std::ops::RangeInclusive;
use std::path::Path;
use std::rc::Rc;

use anyhow::{Error, Result, bail};
use lab::{Lab, SessionOptions};
use lesson::{CompiledLesson, Course, Problem, Sources};
use primitives::plural;
use prover::drills::check::{Fault, find_faults};
use prover::lessons::{Report, verify_lesson};
use prover::{Depth, puzzles};

use super::links::{self, Target};
use super::{describe_problem, describe_warning, is_within, print_unread, read_sources};
use crate::output::{Progress, count, errln, outln};
use crate::page::OwnLessons;

/// The parts of a course that are run, and how thoroughly.
pub(super) struct Scope<'s> {
    /// A lesson, or a directory such as `exams/cka` or `drills`.
    pub(super) only: Option<&'s str>,
    pub(super) step: Option<&'s str>,
    /// A list of such names, with commas.
    pub(super) skipped: &'s str,
    pub(super) seeds: RangeInclusive<u64>,
    pub(super) depth: Depth,
}

/// Runs the course in `dir`, prints a report, and returns whether the course has passed.
pub(super) fn check_course(dir: &str, scope: Scope<'_>, is_strict: bool) -> Result<bool> {
    let is_too_large = scope.only.is_none() && publish::exceeds_page_limits(Path::new(dir));
    if is_too_large {
        outln!("{dir}: the page refuses this course: {}", publish::PAGE_LIMITS)?;
    }
    let mut checker = Checker::new(dir, scope, false)?;
    checker.problems += usize::from(is_too_large);
    checker.report_findings_of_compiler(is_strict)?;
    checker.run()?;

    let Checker { scope, lessons, drills, others, mut problems, warnings, .. } = checker;
    match scope.only {
        _ if lessons + drills + others + problems > 0 => {}
        Some(id) => bail!("{dir} has no lesson '{id}'"),
        None => bail!("{dir} has no lessons"),
    }
    let mut note = String::new();
    if is_strict {
        problems += warnings;
    } else if warnings > 0 {
        note = format!(", {}", count(warnings, "warning"));
    }
    let items = match (lessons, drills) {
        (_, 0) => count(lessons, "lesson"),
        (0, _) => count(drills, "drill"),
        _ => format!("{} and {}", count(lessons, "lesson"), count(drills, "drill")),
    };
    let verb = plural((lessons + drills) as u64, "was", "were");
    outln!("{items} {verb} run, {}{note}", count(problems, "problem"))?;
    Ok(problems == 0)
}

/// Runs every solution of a course that has compiled, and returns whether it has passed. Problems go
/// to standard error.
pub(crate) fn check_for_export(own: OwnLessons<'_>) -> Result<bool> {
    let depth = Depth::SolutionOnly;
    let scope = Scope { only: None, step: None, skipped: "", seeds: 1..=u64::MAX, depth };
    let mut checker = Checker::new(own.dir.trim_end_matches('/'), scope, true)?;
    let Compiled { sources, course } = &*checker.compiled;
    for (target, link) in links::check(sources, course) {
        if target == Target::Replaceable && !own.keeps_built_in {
            errln!("{}", describe_warning(checker.dir, sources, &link));
        }
    }
    checker.run()?;
    Ok(checker.problems == 0)
}

struct Compiled {
    sources: Sources,
    /// Without the built-in scenes.
    course: Course,
}

struct Checker<'c> {
    dir: &'c str,
    compiled: Rc<Compiled>,
    scope: Scope<'c>,
    /// Only problems are printed, on standard error.
    is_quiet: bool,
    /// The numbers of items that were run. An incident or an exam's task counts as a lesson.
    lessons: usize,
    drills: usize,
    others: usize,
    problems: usize,
    warnings: usize,
}

impl<'c> Checker<'c> {
    fn new(dir: &'c str, scope: Scope<'c>, is_quiet: bool) -> Result<Checker<'c>> {
        let (sources, built_in) = read_sources(dir)?;
        let mut course = publish::compile(&sources);
        course.scenes.retain(|scene| !built_in.contains(&scene.file().as_str()));
        let compiled = Compiled { sources, course }.into();
        Ok(Checker {
            dir,
            compiled,
            scope,
            is_quiet,
            lessons: 0,
            drills: 0,
            others: 0,
            problems: 0,
            warnings: 0,
        })
    }

    fn print(&self, line: &str) -> Result<()> {
        if self.is_quiet { Ok(()) } else { outln!("{line}") }
    }

    fn fail(&mut self, problem: &Problem) -> Result<()> {
        self.problems += 1;
        let line = describe_problem(self.dir, &self.compiled.sources, problem);
        if self.is_quiet {
            errln!("{line}");
        }
        self.print(&line)
    }

    fn warn(&mut self, warning: &Problem) -> Result<()> {
        self.warnings += 1;
        self.print(&describe_warning(self.dir, &self.compiled.sources, warning))
    }

    fn is_wanted(&self, Problem { file, .. }: &Problem) -> bool {
        self.scope.only.is_none_or(|id| !file.contains('/') || is_within(file, id))
    }

    fn is_selected(&self, id: &str) -> bool {
        self.scope.only.is_none_or(|only| is_within(id, only))
    }

    fn is_skipped(&self, id: &str) -> bool {
        self.scope.skipped.split(',').any(|skipped| is_within(id, skipped))
    }

    fn report_findings_of_compiler(&mut self, is_strict: bool) -> Result<()> {
        let Compiled { sources, course } = &*self.compiled.clone();
        if self.scope.only.is_none() {
            let mut strays = sources.unread.clone();
            strays.retain(|it| !it.is_material);
            print_unread(self.dir, &strays)?;
            // A course's repository usually has a README, which is no mistake.
            self.problems += strays.iter().filter(|it| is_strict && it.file != "README.md").count();
        }
        let wanted =
            |all: &[Problem]| Vec::from_iter(all.iter().filter(|it| self.is_wanted(it)).cloned());
        let lesson::TranslationReport { fallbacks, differences, .. } = &course.translations;
        let [problems, warnings, fallbacks, differences] =
            [&course.problems, &course.warnings, fallbacks, differences].map(|it| wanted(it));
        problems.iter().try_for_each(|it| self.fail(it))?;
        warnings.iter().try_for_each(|it| self.warn(it))?;
        for finding in fallbacks.iter().chain(&differences) {
            self.print(&describe_problem(self.dir, sources, finding))?;
        }
        self.problems += if is_strict { differences.len() } else { 0 };
        Ok(())
    }

    /// Reports what the compiler does not find: files that are left out, dead links and failing runs.
    fn run(&mut self) -> Result<()> {
        let Compiled { sources, course } = &*self.compiled.clone();
        let links = links::check(sources, course).into_iter();
        let dead_links = links.filter(|it| it.0 == Target::Missing).map(|it| it.1);
        for problem in sources.omitted_material(course).into_iter().chain(dead_links) {
            if self.is_wanted(&problem) {
                self.fail(&problem)?;
            }
        }
        let all = [
            course.lessons.len(),
            course.scenarios.len(),
            course.scenes.len(),
            course.drills.len(),
        ];
        let total: usize = self.scope.only.map_or(all.iter().sum(), |_| 1);
        let progress = Progress::bar(total as u64, "");
        self.run_lessons(course, &progress)?;
        if self.scope.only.is_none() {
            self.run_scenes(course, &progress)?;
            self.run_puzzles(sources, course)?;
        }
        self.run_drills(sources, course, &progress)
    }

    fn run_lessons(&mut self, course: &Course, progress: &Progress) -> Result<()> {
        let lessons = course.lessons.iter().map(|compiled| {
            let id = compiled.lessons.first().map_or("", |lesson| lesson.id.as_str());
            (id, vec![(String::new(), compiled)])
        });
        let seeds = self.scope.seeds.clone();
        let scenarios = course.scenarios.iter().map(|scenario| {
            // The first seeds select the variants in order, and later ones only repeat them.
            let variants = (1..).zip(&scenario.variants).filter(|(seed, _)| seeds.contains(seed));
            let variants = variants.map(|(seed, compiled)| (format!(" seed {seed}"), compiled));
            (scenario.dir.as_str(), variants.collect())
        });
        for (id, variants) in lessons.chain(scenarios) {
            if !self.is_selected(id) {
                continue;
            }
            progress.advance();
            if self.is_skipped(id) {
                self.print(&format!("{id:<4} skipped"))?;
                continue;
            }
            self.lessons += usize::from(!variants.is_empty());
            for (seed, compiled) in variants {
                progress.set_message(format_args!("{id}{seed}"));
                let Scope { step, depth, .. } = self.scope;
                let (report, problems) =
                    verify_lesson(compiled, step, depth).map_err(Error::msg)?;
                report.warnings.iter().try_for_each(|it| self.warn(it))?;
                problems.iter().try_for_each(|it| self.fail(it))?;
                self.print(&format_report_line(&format!("{id}{seed}"), compiled, &report))?;
            }
        }
        Ok(())
    }

    fn run_scenes(&mut self, course: &Course, progress: &Progress) -> Result<()> {
        for scene in &course.scenes {
            let lesson_data::Scene { name, options, .. } = &scene.scene;
            progress.advance();
            if self.is_skipped(&format!("scenes/{name}")) {
                continue;
            }
            let size = match options.machines.len() {
                0 => count(options.members as usize, "member"),
                machines => count(machines, "machine"),
            };
            progress.set_message(format_args!("scene {name}"));
            self.others += 1;
            match prover::scenes::check_each_command(scene)
                .and_then(|()| prover::scenes::check(scene))
            {
                Ok(seconds) => self.print(&format!(
                    "scene {name}: etcd {}, {size}, {} {} after {seconds} virtual s",
                    options.profile,
                    count(scene.start_checks.len(), "check"),
                    plural(scene.start_checks.len() as u64, "holds", "hold"),
                ))?,
                Err(problems) => problems.iter().try_for_each(|it| self.fail(it))?,
            }
        }
        Ok(())
    }

    fn run_puzzles(&mut self, sources: &Sources, course: &Course) -> Result<()> {
        let judge = Lab::try_new(SessionOptions::default())?;
        for card in &course.catalogue.puzzles {
            self.others += 1;
            let file = format!("puzzles/{}.toml", card.id);
            match puzzles::prove_file(&judge, sources, &file, &mut String::new()) {
                Ok(line) => self.print(&line)?,
                Err(problem) => self.fail(&problem)?,
            }
        }
        Ok(())
    }

    fn run_drills(
        &mut self,
        sources: &Sources,
        course: &Course,
        progress: &Progress,
    ) -> Result<()> {
        for pattern in &course.drills {
            let id = &pattern.id;
            let path = format!("drills/{id}");
            if !self.is_selected(&path) {
                continue;
            }
            progress.advance();
            if self.is_skipped(&path) {
                continue;
            }
            progress.set_message(format_args!("drill {id}"));
            self.drills += 1;
            let faults = find_faults(pattern, self.scope.depth);
            if faults.iter().all(|it| it.is_editorial) {
                self.print(&format!("drill {id}: its solution passes"))?;
            }
            for Fault { text, is_editorial, run } in faults {
                let (file, line) = sources.locate_drill(id).unwrap_or_default();
                let text = format!("drill {id}{run}: {text}");
                let problem = Problem { file: file.into(), line, text };
                if is_editorial { self.warn(&problem) } else { self.fail(&problem) }?;
            }
        }
        Ok(())
    }
}

/// A lesson's line in the report.
fn format_report_line(id: &str, compiled: &CompiledLesson, report: &Report) -> String {
    let languages: Vec<&str> =
        compiled.lessons.iter().map(|lesson| lesson.language.as_str()).collect();
    format!(
        "{id:<4} {:>2} {:<6} {:>3} right and {:>3} wrong ways, {:>2} shown, at most {:>3} words a step, {:>3} virtual s, {}",
        report.steps,
        plural(report.steps as u64, "step,", "steps,"),
        report.right,
        report.wrong,
        report.examples,
        compiled.words_max,
        report.virtual_us.div_ceil(1_000_000),
        languages.join(" "),
    )
}
