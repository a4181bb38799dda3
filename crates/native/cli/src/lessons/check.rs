//! Prints the check of a whole course, for `etcd-lab lessons check` and `etcd-lab export`.

use std::path::Path;
use std::rc::Rc;

use anyhow::{Result, bail};
use lesson::{CompiledLesson, Course, Problem, Scene, Sources};
use primitives::plural;
use prover::Depth;
use prover::course::{Event, Item, Scope, is_within};
use prover::lessons::Report;

use super::links::{self, Target};
use super::{describe_problem, describe_warning, print_unread, read_sources};
use crate::output::{Progress, count, errln, outln};
use crate::page::OwnLessons;

/// Runs the course in `dir`, prints a report, and returns whether the course has passed.
pub(super) fn check_course(dir: &str, scope: Scope<'_>, is_strict: bool) -> Result<bool> {
    let is_too_large = scope.only.is_none() && publish::exceeds_page_limits(Path::new(dir));
    if is_too_large {
        outln!("{dir}: the page refuses this course: {}", publish::PAGE_LIMITS)?;
    }
    let mut printer = Printer::new(dir, scope, false)?;
    printer.problems += usize::from(is_too_large);
    printer.report_findings_of_compiler(is_strict)?;
    printer.run()?;

    let Printer { scope, lessons, drills, others, mut problems, warnings, .. } = printer;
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
    let mut printer = Printer::new(own.dir.trim_end_matches('/'), scope, true)?;
    let Compiled { sources, course } = &*printer.compiled;
    for (target, link) in links::check(sources, course) {
        if target == Target::Replaceable && !own.keeps_built_in {
            errln!("{}", describe_warning(printer.dir, sources, &link));
        }
    }
    printer.run()?;
    Ok(printer.problems == 0)
}

struct Compiled {
    sources: Sources,
    /// Without the built-in scenes.
    course: Course,
}

struct Printer<'c> {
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

impl<'c> Printer<'c> {
    fn new(dir: &'c str, scope: Scope<'c>, is_quiet: bool) -> Result<Printer<'c>> {
        let (sources, built_in) = read_sources(dir)?;
        let mut course = publish::compile(&sources);
        course.scenes.retain(|scene| !built_in.contains(&scene.file().as_str()));
        let compiled = Compiled { sources, course }.into();
        Ok(Printer {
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

        let total = course.lessons.len()
            + course.scenarios.len()
            + course.faults.kinds.len()
            + course.scenes.len()
            + course.catalogue.puzzles.len()
            + course.drills.len();
        let progress = Progress::bar(self.scope.only.map_or(total as u64, |_| 1), "");
        self.scope.clone().run(sources, course, &mut |event| self.report(event, &progress))
    }

    fn report(&mut self, event: Event<'_>, progress: &Progress) -> Result<()> {
        match event {
            Event::Began(item, name) => {
                progress.advance();
                progress.set_message(format_args!("{name}"));
                match item {
                    Item::Lesson => self.lessons += 1,
                    Item::Drill => self.drills += 1,
                    Item::Scene | Item::Puzzle => self.others += 1,
                }
                Ok(())
            }
            Event::Skipped(item, name) => {
                progress.advance();
                if item == Item::Lesson {
                    self.print(&format!("{name:<4} skipped"))
                } else {
                    Ok(())
                }
            }
            Event::Problem(problem) => self.fail(&problem),
            Event::Warning(warning) => self.warn(&warning),
            Event::LessonRan { name, compiled, report } => {
                self.print(&format_report_line(&name, compiled, report))
            }
            Event::SceneHolds { scene, after_s } => self.print(&format_scene_line(scene, after_s)),
            Event::PuzzleSolved(line) => self.print(&line),
            Event::CaseRan { name, explanation } => {
                let why = explanation.map(|it| format!(": Why? says: {it}"));
                self.print(&format!("{name}{}", why.unwrap_or_default()))
            }
            Event::DrillPassed(id) => self.print(&format!("drill {id}: its solution passes")),
        }
    }
}

fn format_scene_line(scene: &Scene, after_s: u64) -> String {
    let lesson_data::Scene { name, options, .. } = &scene.scene;
    let size = match options.machines.len() {
        0 => count(options.members as usize, "member"),
        machines => count(machines, "machine"),
    };
    format!(
        "scene {name}: etcd {}, {size}, {} {} after {after_s} virtual s",
        options.profile,
        count(scene.start_checks.len(), "check"),
        plural(scene.start_checks.len() as u64, "holds", "hold"),
    )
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
