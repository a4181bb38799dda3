//! `etcd-lab puzzles`: `check` proves each puzzle file, and `ask` answers questions about drawn logs.

use std::path::Path;

use anyhow::{Error, Result, bail};
use board::whiteboard::{Answers, Goal, Logs, Plan, Possibility, Violation, name};
use clap::ValueHint;
use lab::{Lab, SessionOptions};
use lesson::Sources;
use prover::puzzles::prove_file;
use serde_json::json;

use crate::lessons::{describe_problem, print_unread};
use crate::output::outln;

pub(crate) const EXAMPLES: &str = "\
A puzzle passes if its solution wins, delivering every message in order does not, and the solution
fails with all rules on. The exit status is 1 if any puzzle fails.

Examples:
  etcd-lab puzzles check my-lessons
  etcd-lab puzzles check --puzzle figure-8 --show";

pub(crate) const ASK_EXAMPLES: &str = "\
Each log lists the terms of its entries, and may add `leader`, `term=N` and `commit=N`. The members
are m1, m2 and so on. Labels, brackets and tables are read too, and the first line of the output
shows how. The exit status is 0 also if the logs cannot occur.

Examples:
  etcd-lab puzzles ask '1 1 2 / 1 1 / 1'
  etcd-lab puzzles ask '1 2 leader term=4 / 1 3 / 1' --json";

#[derive(clap::Subcommand)]
pub(crate) enum Command {
    /// Validate the puzzles and play their solutions
    #[command(after_help = EXAMPLES)]
    Check {
        /// Lessons directory, zip file or puzzle file
        #[arg(default_value = "lessons", value_hint = ValueHint::DirPath)]
        dir: String,
        /// Check only this puzzle
        #[arg(long, value_name = "ID")]
        puzzle: Option<String>,
        /// Print the starting position and explain each move
        #[arg(long)]
        show: bool,
    },
    /// Say whether given Raft logs can occur, and what they imply
    #[command(after_help = ASK_EXAMPLES)]
    Ask {
        /// The logs, separated by /
        #[arg(allow_hyphen_values = true)]
        logs: String,
        /// Print the answers as JSON
        #[arg(long)]
        json: bool,
    },
}

pub(crate) fn run(command: &Command) -> Result<u8> {
    match command {
        Command::Check { dir, puzzle, show } => {
            check_dir(dir.trim_end_matches('/'), puzzle.as_deref(), *show)
        }
        Command::Ask { logs, json } => ask(logs, *json),
    }
}

fn check_dir(root: &str, id: Option<&str>, shows_moves: bool) -> Result<u8> {
    let only = id.map(|id| format!("puzzles/{id}.toml"));
    let sources = publish::read(Path::new(root))?;
    let is_wanted =
        |file: &str| file.starts_with("puzzles/") && only.as_ref().is_none_or(|only| only == file);
    let mut unread = sources.unread.clone();
    unread.retain(|it| only.is_none() && it.file.contains("puzzles/"));
    print_unread(root, &unread)?;
    let (passed, failed) = check(root, &sources, is_wanted, shows_moves)?;
    if passed + failed == 0 {
        let wanted = only.as_deref().unwrap_or("puzzles/*.toml");
        bail!("there is no {root}/{wanted}");
    }
    outln!("{passed} passed, {failed} failed")?;
    Ok(u8::from(failed > 0))
}

fn ask(text: &str, is_json: bool) -> Result<u8> {
    let logs = Logs::parse(text).map_err(Error::msg)?;
    let answers = Answers::new(&logs);
    let possibility = answers.possibility();
    let names = |members: &[usize]| Vec::from_iter(members.iter().copied().map(name));
    if is_json {
        let violation = |it: &Violation| {
            json!({
            "invariant": it.invariant.name(),
            "members": Vec::from_iter(it.places.iter().map(|place| name(place.0))),
            "reason": it.reason.to_string(),
            })
        };
        let (can_happen, history) = match &possibility {
            Possibility::Possible(plan) => ("yes", list_commands(plan)),
            Possibility::Impossible => ("no", Vec::new()),
            Possibility::Unknown => ("cannot tell", Vec::new()),
        };
        let has_answers = answers.violations.is_empty();
        let report = json!({
        "logs": logs.to_string(),
        "can_happen": can_happen,
        "history": history,
        "violations": Vec::from_iter(answers.violations.iter().map(violation)),
        "can_win": names(if has_answers { &answers.can_win } else { &[] }),
        "safe_through": if has_answers { answers.safe_through } else { 0 },
        });
        return outln!("{report}").map(|()| 0);
    }

    outln!("read as: {logs}")?;
    match &possibility {
        Possibility::Possible(plan) => {
            outln!("this can happen, after these commands:\n  {}", list_commands(plan).join("\n  "))
        }
        Possibility::Impossible => outln!("this cannot happen"),
        Possibility::Unknown => {
            outln!("cannot tell whether this can happen: found no violation and no history")
        }
    }?;
    for violation in &answers.violations {
        outln!("violates {}: {}", violation.invariant.name(), violation.reason)?;
    }
    if !answers.violations.is_empty() {
        return Ok(0);
    }
    for member in &answers.can_win {
        outln!(
            "{} can win, with the votes of {}",
            name(*member),
            names(&logs.voters(*member)).join(", ")
        )?;
    }
    outln!("safe through index {}", answers.safe_through)?;
    let index = answers.safe_through + 1;
    let member = (0..logs.0.len())
        .filter(|it| logs.0[*it].entries.len() >= index)
        .max_by_key(|it| logs.holders(*it, index).len());
    let loss = member.map(|member| (member, answers.plan(Goal::Lose { member, index })));
    if let Some((member, plan)) = loss.filter(|(_, plan)| !plan.moves.is_empty()) {
        let commands = list_commands(&plan).join("\n  ");
        outln!("entry {index} of {} is lost after these commands:\n  {commands}", name(member))?;
    }
    Ok(0)
}

/// The script that plays a plan in a cluster with one member for each log.
fn list_commands(plan: &Plan) -> Vec<String> {
    let start = ["lab manual on".into(), format!("lab logs {}", plan.start)];
    let rules = plan.rules_off.iter().map(|rule| format!("lab rule off {}", rule.name()));
    start.into_iter().chain(rules).chain(plan.moves.iter().map(ToString::to_string)).collect()
}

/// Prints a line for each wanted puzzle file, and returns how many have passed and failed.
fn check(
    root: &str,
    sources: &Sources,
    is_wanted: impl Fn(&str) -> bool,
    shows_moves: bool,
) -> Result<(usize, usize)> {
    let judge = Lab::try_new(SessionOptions::default())?;
    let mut passed = 0;
    let mut failed = 0;
    for (file, _) in sources.texts().filter(|(file, _)| is_wanted(file)) {
        let mut transcript = String::new();
        let result = prove_file(&judge, sources, file, &mut transcript);
        if shows_moves {
            outln!("{transcript}")?;
        }
        *if result.is_ok() { &mut passed } else { &mut failed } += 1;
        outln!("{}", result.unwrap_or_else(|problem| describe_problem(root, sources, &problem)))?;
    }
    Ok((passed, failed))
}
