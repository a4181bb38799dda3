//! `etcd-lab lessons`: starts, checks and tries an author's course.

mod attempt;
mod check;
mod links;
mod mistakes;
mod starter;

use std::ops::RangeInclusive;
use std::path::Path;

use anyhow::{Context, Result};
use clap::ValueHint;
use lesson::{Problem, Sources, Unread};
use prover::Depth;

use crate::output::{count, outln};
use crate::scenes;
use check::check_course;
pub(crate) use check::check_for_export;
use prover::course::Scope;

const BUILT_IN_INDEX: &str = include_str!("../../../../../lessons/index.toml");

pub(crate) const EXAMPLES: &str = "\
Examples:
  etcd-lab lessons new my-lessons
  etcd-lab lessons check my-lessons
  etcd-lab lessons check --lesson v1 --step put
  etcd-lab lessons check --lesson incidents/quota --seeds 2-3";

#[derive(clap::Subcommand)]
pub(crate) enum Command {
    /// Write a short lesson to start from
    #[command(after_help = starter::EXAMPLES)]
    New(starter::Args),
    /// Validate a course, and run its lessons, drills, scenes and puzzles
    #[command(after_help = EXAMPLES)]
    Check(CheckArgs),
    /// Run a script in one step and show the goals
    #[command(after_help = attempt::EXAMPLES)]
    Try(attempt::Args),
    /// Make mistakes in the solutions, and grade the answers of 'lab why'
    #[command(after_help = mistakes::EXAMPLES)]
    Mistakes(mistakes::Args),
}

#[derive(clap::Args)]
pub(crate) struct CheckArgs {
    /// Lessons directory, one lesson, or a zip file
    #[arg(default_value = "lessons", value_hint = ValueHint::DirPath)]
    dir: String,
    /// Also fail on warnings, which name the standards of the built-in course, and on stray files
    #[arg(long)]
    strict: bool,
    /// Check only this lesson, or a directory such as exams/cka or drills
    #[arg(long, value_name = "ID")]
    lesson: Option<String>,
    /// Seeds of incidents and exams [default: one for each variant]
    #[arg(long, value_name = "FROM-TO")]
    seeds: Option<String>,
    /// Run only the solutions, not the other ways
    #[arg(long)]
    quick: bool,
    /// Run mutations of the etcdctl solutions instead of the other ways
    #[arg(long, conflicts_with = "quick")]
    mutations: bool,
    /// Run pairs of wrong ways, edits in vi and nano, and usage errors instead of the other ways
    #[arg(long, conflicts_with_all = ["quick", "mutations"])]
    sequences: bool,
    /// Check only this step; use it with --lesson
    #[arg(long, value_name = "ID")]
    step: Option<String>,
    /// Validate these lessons without running them, as in k1,k2,drills
    #[arg(long, value_name = "IDS")]
    skip: Option<String>,
}

pub(crate) fn run(command: &Command) -> Result<u8> {
    match command {
        Command::New(args) => starter::run(args),
        Command::Check(args) => check(args),
        Command::Try(args) => attempt::run(args),
        Command::Mistakes(args) => mistakes::run(args),
    }
}

fn check(args: &CheckArgs) -> Result<u8> {
    let seeds = args.seeds.as_deref().map(parse_seeds).transpose()?;
    let scope = Scope {
        only: args.lesson.as_deref(),
        step: args.step.as_deref(),
        skipped: args.skip.as_deref().unwrap_or_default(),
        seeds: seeds.unwrap_or(1..=u64::MAX),
        depth: match (args.quick, args.mutations) {
            (true, _) => Depth::SolutionOnly,
            (_, true) => Depth::Mutations,
            _ if args.sequences => Depth::Sequences,
            _ => Depth::AllWays,
        },
    };
    let has_passed = check_course(args.dir.trim_end_matches('/'), scope, args.strict)?;
    Ok(u8::from(!has_passed))
}

/// The problem as `FILE:LINE: REASON`, with the path that the file has below `root`.
pub(crate) fn describe_problem(root: &str, sources: &Sources, problem: &Problem) -> String {
    let Problem { file, line, text } = problem;
    let line = if *line == 0 { String::new() } else { format!(":{line}") };
    format!("{}{line}: {text}", join_path(root, sources.original_path(file)))
}

pub(crate) fn describe_warning(root: &str, sources: &Sources, warning: &Problem) -> String {
    let warning = Problem { text: format!("warning: {}", warning.text), ..warning.clone() };
    describe_problem(root, sources, &warning)
}

/// `root` may be the file itself.
fn join_path(root: &str, file: &str) -> String {
    let is_itself = Path::new(root).ends_with(file) && Path::new(root).is_file();
    if is_itself { root.into() } else { format!("{root}/{file}") }
}

pub(crate) fn describe_unread(root: &str, unread: &[Unread]) -> Vec<String> {
    const LISTED_MAX: usize = 200;
    let describe = |it: &Unread| format!("{}: not read: {}", join_path(root, &it.file), it.reason);
    let more = unread.len().checked_sub(LISTED_MAX).filter(|more| *more > 0);
    let more = more.map(|more| format!("not read: {}", count(more, "more file")));
    unread.iter().take(LISTED_MAX).map(describe).chain(more).collect()
}

pub(crate) fn print_unread(root: &str, unread: &[Unread]) -> Result<()> {
    describe_unread(root, unread).iter().try_for_each(|line| Ok(outln!("{line}")?))
}

/// Parses `N` or `FROM-TO`.
fn parse_seeds(text: &str) -> Result<RangeInclusive<u64>> {
    let (from, to) = text.split_once('-').unwrap_or((text, text));
    let range = from.parse().ok().zip(to.parse().ok()).map(|(from, to)| from..=to);
    let error = || format!("--seeds takes a seed or a range such as 1-5, not '{text}'");
    range.filter(|range| !range.is_empty() && *range.start() > 0).with_context(error)
}

/// Reads a lessons directory and adds the built-in scenes and fixtures that it does not replace.
/// Also returns the paths of those. The lessons may refer to the built-in ones.
pub(crate) fn read_sources(dir: &str) -> Result<(Sources, Vec<&'static str>)> {
    let mut sources = publish::read(Path::new(dir))?;
    sources.external_lessons = lesson::listed_lessons(BUILT_IN_INDEX);
    sources.external_drills =
        prover::drills::built_in_drills().iter().map(|it| it.id.clone()).collect();
    let mut added = Vec::new();
    let has_faults = sources.texts().any(|it| it.0.starts_with("faults/"));
    for (path, text) in scenes::BUILT_IN {
        if !sources.has_text(path) && (has_faults || !path.starts_with("setups/")) {
            sources.add_text(path, text);
            added.push(*path);
        }
    }
    Ok((sources, added))
}
