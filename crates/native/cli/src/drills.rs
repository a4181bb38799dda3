//! `etcd-lab drills`: checks the drills, or runs one at a prompt.

use std::cell::RefCell;
use std::io::IsTerminal;
use std::rc::Rc;

use clap::parser::ValueSource;
use clap::{Arg, ArgAction, ArgMatches, Command};
use frame::PROFILES_COMPARED;
use lab::{DrillCase, InProcess, begin_drill, check_drill};

use crate::error::Result;
use crate::output::{Progress, out, outln};
use crate::sh::{Input, LineEditor};
use crate::{args, sh};

/// The seeds that `check` uses without `--seed`.
const SEEDS: std::ops::RangeInclusive<u64> = 1..=3;

const CHECK_EXAMPLES: &str = "\
Examples:
  etcd-lab drills check
  etcd-lab drills check --profile 3.7 --seed 4 put-value";

const TRY_EXAMPLES: &str = "\
Examples:
  etcd-lab drills try
  etcd-lab drills try put-value";

pub(crate) fn command() -> Command {
    let ids = Arg::new("ids").value_name("ID").action(ArgAction::Append);
    let check = args::command("check", "Check that solutions pass and wrong answers fail")
        .arg(ids.clone().help("Drills to check [default: all]"))
        .arg(args::profile_option("Check only this etcd release [default: 3.4 to 3.7]"))
        .arg(args::number_option("seed", "Check only this seed [default: 1 to 3]"))
        .after_help(CHECK_EXAMPLES);
    let practise = args::command("try", "Do one drill at a prompt, or list the drills")
        .arg(ids.help("The drill to do; without exactly one, the drills are listed"))
        .arg(args::profile_option("etcd release").default_value("3.4"))
        .arg(
            args::number_option("seed", "Selects the keys and values in the task")
                .default_value("1"),
        )
        .after_help(TRY_EXAMPLES);
    args::command("drills", "Check the practice drills, or do one")
        .subcommand_required(true)
        .subcommands([check, practise])
        .after_help("Examples:\n  etcd-lab drills try put-value\n  etcd-lab drills check")
}

pub(crate) fn run(matches: &ArgMatches) -> Result<u8> {
    match matches.subcommand() {
        Some(("check", matches)) => check(matches),
        Some(("try", matches)) => practise(matches),
        _ => unreachable!("clap requires a subcommand"),
    }
}

/// Checks the named drills, or all, and prints a line for each failure.
fn check(matches: &ArgMatches) -> Result<u8> {
    let ids = args::values(matches, "ids");
    let seeds: Vec<u64> = match matches.get_one::<u64>("seed") {
        None | Some(0) => SEEDS.collect(),
        Some(seed) => vec![*seed],
    };
    let is_selected = |case: &DrillCase| ids.is_empty() || ids.contains(&case.drill.id);
    let total = seeds.iter().flat_map(|seed| DrillCase::all(*seed)).filter(is_selected).count();
    let progress = Progress::bar(total as u64, "drills");
    let mut passed = 0;
    let mut failed = 0;
    let mut wrong = 0;
    for seed in &seeds {
        for case in DrillCase::all(*seed).filter(is_selected) {
            let id = &case.drill.id;
            for profile in case.profiles {
                let is_wanted = match args::optional_text(matches, "profile") {
                    Some(only) => only == *profile,
                    None => PROFILES_COMPARED.contains(profile),
                };
                if !is_wanted {
                    continue;
                }
                match check_drill(&case, profile) {
                    Ok(()) => {
                        passed += 1;
                        wrong += case.wrong.len();
                    }
                    Err(text) => {
                        failed += 1;
                        outln!("FAILED  {id} (profile {profile}, seed {seed}): {text}")?;
                    }
                }
            }
            progress.advance();
        }
    }
    if total > 0 && passed + failed == 0 {
        let profile = args::optional_text(matches, "profile").unwrap_or_default();
        return Err(format!("no selected drill supports profile '{profile}'").into());
    }
    if total == 0 {
        return Err(unknown_drill_error(&ids.join(" ")).into());
    }
    outln!("{passed} passed, {failed} failed; {wrong} wrong answers rejected")?;
    Ok(u8::from(failed > 0))
}

fn unknown_drill_error(id: &str) -> String {
    format!("unknown drill '{id}'; 'etcd-lab drills try' lists the drills")
}

/// Runs one drill at a prompt and checks its goals after every line.
fn practise(matches: &ArgMatches) -> Result<u8> {
    let seed: u64 = args::required_value(matches, "seed");
    let profile = &args::required_value::<String>(matches, "profile");
    let [id] = &args::values(matches, "ids")[..] else {
        for case in DrillCase::all(seed) {
            outln!("{:<18} {:<28} {}", case.drill.id, case.drill.topic, case.drill.title)?;
        }
        return Ok(0);
    };
    let case = DrillCase::all(seed).find(|case| case.drill.id == *id);
    let DrillCase { drill, profiles, .. } = case.ok_or_else(|| unknown_drill_error(id))?;
    // Without the option, a drill that the default release cannot run uses the newest that can.
    let is_default = matches.value_source("profile") == Some(ValueSource::DefaultValue);
    let newest = profiles.last().filter(|_| is_default && !profiles.contains(&profile.as_str()));
    let profile = newest.copied().unwrap_or(profile);
    let (mut session, _) = begin_drill(&drill, profile)?;
    // Discard the output of the setup commands.
    drop(session.take_events());
    outln!("{}\n\nEnter commands, or type 'hint', 'solution' or 'exit'.", drill.task)?;
    let session = Rc::new(RefCell::new(session));
    let shared = session.clone();
    let complete = move |line: &str, at| shared.borrow().complete(line, at);
    let mut editor =
        std::io::stdin().is_terminal().then(|| LineEditor::new(complete)).transpose()?;
    loop {
        let prompt = format!("client:{}$ ", session.borrow().lab().client().cwd());
        let Some(line) = read_line(editor.as_mut(), &prompt)? else { return Ok(1) };
        let mut session = session.borrow_mut();
        match line.trim() {
            "" => continue,
            "exit" => return Ok(1),
            "hint" => outln!("{}", drill.hint)?,
            "solution" => outln!("{}", drill.solution)?,
            _ => {
                sh::exec(&mut session, &line, &mut sh::Downloads::default())?;
            }
        }
        if print_goals(&mut session)? {
            return Ok(0);
        }
    }
}

/// Reads a line, with the line editor if there is one. Returns None at the end of the input.
fn read_line(editor: Option<&mut LineEditor>, prompt: &str) -> Result<Option<String>> {
    let Some(editor) = editor else {
        out!("{prompt}")?;
        let line = std::io::stdin().lines().next().transpose();
        return Ok(line.map_err(|error| format!("standard input: {error}"))?);
    };
    Ok(match editor.read(prompt, "")? {
        Input::Line(line) => {
            editor.add_history(&line);
            Some(line)
        }
        Input::Interrupt => Some(String::new()),
        Input::EndOfFile => None,
    })
}

/// Prints the state of each goal and returns whether all are met.
fn print_goals(session: &mut InProcess) -> Result<bool> {
    let result = session.judge()?;
    for goal in &result.goals {
        let (sign, reason) = if goal.met { ("done", "") } else { ("    ", goal.reason.as_str()) };
        let colon = if reason.is_empty() { "" } else { ": not yet, " };
        outln!("[{sign}] {}{colon}{reason}", goal.text)?;
    }
    if result.passes() {
        outln!("Passed.")?;
    }
    Ok(result.passes())
}
