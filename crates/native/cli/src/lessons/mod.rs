//! `etcd-lab lessons`: starts, checks and tries an author's course.

mod attempt;
mod check;
mod links;
mod mistakes;
mod starter;
mod verify;

use std::ops::RangeInclusive;
use std::path::Path;

use anyhow::{Context, Result};
use clap::{Arg, ArgAction, ArgMatches, Command, ValueHint};
use lesson::{Problem, Sources, Unread};

use crate::output::{count, outln};
use crate::{args, scenes};
pub(crate) use check::check_for_export;
use check::{Scope, check_course};
pub(crate) use verify::Depth;

const BUILT_IN_INDEX: &str = include_str!("../../../../../lessons/index.toml");

const EXAMPLES: &str = "\
Examples:
  etcd-lab lessons new my-lessons
  etcd-lab lessons check my-lessons
  etcd-lab lessons check --lesson v1 --step put
  etcd-lab lessons check --lesson incidents/quota --seeds 2-3";

pub(crate) fn command() -> Command {
    let dir = Arg::new("dir").value_name("DIR").value_hint(ValueHint::DirPath);
    let check =
        args::command("check", "Validate a course, and run its lessons, drills, scenes and puzzles")
            .arg(dir.default_value("lessons").help("Lessons directory, one lesson, or a zip file"))
            .arg(
                Arg::new("strict")
                    .long("strict")
                    .action(ArgAction::SetTrue)
                    .help("Also fail on warnings, which name the standards of the built-in course, and on stray files"),
            )
            .arg(args::option(
                "lesson",
                "ID",
                "Check only this lesson, or a directory such as exams/cka or drills",
            ))
            .arg(args::option("seeds", "FROM-TO", "Seeds of incidents and exams [default: one for each variant]"))
            .arg(
                args::option("quick", "", "Run only the solutions, not the other ways")
                    .value_name(None)
                    .action(ArgAction::SetTrue),
            )
            .arg(
                args::option("mutations", "", "Run mutations of the etcdctl solutions instead of the other ways")
                    .value_name(None)
                    .conflicts_with("quick")
                    .action(ArgAction::SetTrue),
            )
            .arg(args::option("step", "ID", "Check only this step; use it with --lesson"))
            .arg(args::option(
                "skip",
                "IDS",
                "Validate these lessons without running them, as in k1,k2,drills",
            ))
            .after_help(EXAMPLES);
    args::command("lessons", "Start and check lesson files")
        .subcommand_required(true)
        .subcommand(starter::command())
        .subcommand(check)
        .subcommand(attempt::command())
        .subcommand(mistakes::command())
        .after_help(EXAMPLES)
}

pub(crate) fn run(matches: &ArgMatches) -> Result<u8> {
    match matches.subcommand() {
        Some(("check", matches)) => check(matches),
        Some(("new", matches)) => starter::run(matches),
        Some(("try", matches)) => attempt::run(matches),
        Some(("mistakes", matches)) => mistakes::run(matches),
        _ => unreachable!("clap requires a subcommand"),
    }
}

fn check(matches: &ArgMatches) -> Result<u8> {
    let dir: String = args::required_value(matches, "dir");
    let seeds = args::optional_text(matches, "seeds").map(parse_seeds).transpose()?;
    let scope = Scope {
        only: args::optional_text(matches, "lesson"),
        step: args::optional_text(matches, "step"),
        skipped: args::optional_text(matches, "skip").unwrap_or_default(),
        seeds: seeds.unwrap_or(1..=u64::MAX),
        depth: match (matches.get_flag("quick"), matches.get_flag("mutations")) {
            (true, _) => Depth::SolutionOnly,
            (_, true) => Depth::Mutations,
            _ => Depth::AllWays,
        },
    };
    let has_passed = check_course(dir.trim_end_matches('/'), scope, matches.get_flag("strict"))?;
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

/// Whether the path is `dir` or is below it.
fn is_within(path: &str, dir: &str) -> bool {
    let rest = path.strip_prefix(dir.trim_end_matches('/'));
    rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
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
    sources.external_drills = lab::built_in_drills().iter().map(|it| it.id.clone()).collect();
    let mut added = Vec::new();
    for (path, text) in scenes::BUILT_IN {
        if !sources.has_text(path) {
            sources.add_text(path, text);
            added.push(*path);
        }
    }
    Ok((sources, added))
}
