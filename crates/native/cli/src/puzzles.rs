//! `etcd-lab puzzles check`: validates the puzzle files and proves each puzzle.

use std::path::Path;

use clap::{Arg, ArgAction, ArgMatches, Command, ValueHint};
use frame::board::Puzzle;
use lab::{Lab, SessionOptions, manual};
use lesson::{Problem, Sources};

use crate::args;
use crate::error::Result;
use crate::lessons::{describe_problem, print_unread};
use crate::output::outln;

const EXAMPLES: &str = "\
A puzzle passes if its solution wins, delivering every message in order does not, and the solution
fails with all rules on. The exit status is 1 if any puzzle fails.

Examples:
  etcd-lab puzzles check my-lessons
  etcd-lab puzzles check --puzzle figure-8 --show";

pub(crate) fn command() -> Command {
    let dir = Arg::new("dir").value_name("DIR").value_hint(ValueHint::DirPath);
    let show = Arg::new("show").long("show").action(ArgAction::SetTrue);
    let check = args::command("check", "Validate the puzzles and play their solutions")
        .arg(dir.default_value("lessons").help("Lessons directory, zip file or puzzle file"))
        .arg(args::option("puzzle", "ID", "Check only this puzzle"))
        .arg(show.help("Print the starting position and explain each move"))
        .after_help(EXAMPLES);
    args::command("puzzles", "Check puzzle files")
        .subcommand_required(true)
        .subcommand(check)
        .after_help(EXAMPLES)
}

pub(crate) fn run(matches: &ArgMatches) -> Result<u8> {
    let Some(("check", matches)) = matches.subcommand() else {
        unreachable!("clap requires a subcommand")
    };
    let root: String = args::required_value(matches, "dir");
    let root = root.trim_end_matches('/');
    let only = args::optional_text(matches, "puzzle").map(|id| format!("puzzles/{id}.toml"));
    let sources = publish::read(Path::new(root))?;
    let is_wanted =
        |file: &str| file.starts_with("puzzles/") && only.as_ref().is_none_or(|only| only == file);
    let mut unread = sources.unread.clone();
    unread.retain(|it| only.is_none() && it.file.contains("puzzles/"));
    print_unread(root, &unread)?;
    let (passed, failed) = check(root, &sources, is_wanted, matches.get_flag("show"))?;
    if passed + failed == 0 {
        let wanted = only.as_deref().unwrap_or("puzzles/*.toml");
        return Err(format!("there is no {root}/{wanted}").into());
    }
    outln!("{passed} passed, {failed} failed")?;
    Ok(u8::from(failed > 0))
}

/// Prints a line for each wanted puzzle file, and returns how many have passed and failed.
pub(crate) fn check(
    root: &str,
    sources: &Sources,
    is_wanted: impl Fn(&str) -> bool,
    shows_moves: bool,
) -> Result<(usize, usize)> {
    let judge = Lab::new(SessionOptions::default())?;
    let mut passed = 0;
    let mut failed = 0;
    for (file, _) in sources.texts().filter(|(file, _)| is_wanted(file)) {
        let mut transcript = String::new();
        let result = sources.compile_puzzle(file).and_then(|puzzle| {
            let problem = |text| Problem { file: file.into(), line: 0, text };
            prove(&judge, &puzzle, &mut transcript).map_err(problem)
        });
        if shows_moves {
            outln!("{transcript}")?;
        }
        *if result.is_ok() { &mut passed } else { &mut failed } += 1;
        outln!("{}", result.unwrap_or_else(|problem| describe_problem(root, sources, &problem)))?;
    }
    Ok((passed, failed))
}

/// Returns a line about the puzzle, or its first defect.
fn prove(judge: &Lab, puzzle: &Puzzle, transcript: &mut String) -> Result<String, String> {
    let mut number = 0;
    let payoff = manual::prove(judge, puzzle, |game| {
        let board = game.board();
        if let Some(last) = board.moves.last().filter(|_| number > 0) {
            transcript.push_str(&format!("{number}. {}  # {}\n", last.played, last.explanation()));
        }
        if number == 0 || number == puzzle.solution.len() {
            transcript.push_str(&board.to_string());
        }
        number += 1;
    })?;
    let summary = format!("{}: {} moves", puzzle.id, puzzle.solution.len());
    let Some(payoff) = payoff else { return Ok(summary) };
    let last = payoff.boards.last().and_then(|board| board.moves.last());
    transcript.extend(
        last.map(|it| format!("With all rules on: {}  # {}\n", it.played, it.explanation())),
    );
    Ok(format!("{summary}; the rule intervenes at move {}", payoff.move_number))
}
