//! `etcd-lab explore`: plays random schedules in manual mode until a property is violated, and shrinks
//! that schedule.

use std::time::{Duration, Instant};

use anyhow::{Result, anyhow};
use board::{Command, Rule, session_log};
use fault_sim::explore::{self, Schedule};
use lab::{Micros, SessionOptions};

use crate::args::{LinkArgs, OptionKind, parse_rule};
use crate::output::{Progress, outln};
use crate::parallel::map_in_order;

/// The number of schedules between two looks at the clock.
const BATCH: u64 = 64;

pub(crate) const EXAMPLES: &str = "\
The first violation is printed as a list of commands from which none can be removed, with a link
that opens it in the page. The exit status is 1 if there is a violation.

Examples:
  etcd-lab explore --rule-off commit-own-term
  etcd-lab explore --for 10m
  etcd-lab explore --list-rules";

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Switch off a rule of Raft or etcd
    #[arg(long, value_name = "NAME", value_parser = parse_rule)]
    rule_off: Vec<Rule>,
    /// Print the names of the rules
    #[arg(long)]
    list_rules: bool,
    /// Give up after this much real time
    #[arg(long = "for", time(), default_value = "60s")]
    duration_us: Micros,
    /// Give up after this many schedules
    #[arg(long, number())]
    schedules: Option<u64>,
    /// Seed of the first schedule
    #[arg(long, number(), default_value_t = 1)]
    seed: u64,
    #[command(flatten)]
    link: LinkArgs,
}

pub(crate) fn run(args: &Args) -> Result<u8> {
    if args.list_rules {
        return Rule::ALL.iter().try_for_each(|rule| outln!("{}", rule.name())).map(|()| 0);
    }

    let limit = Duration::from_micros(args.duration_us);
    let count_max = args.schedules.unwrap_or(u64::MAX);
    let first = args.seed;
    let started = Instant::now();
    let progress = Progress::spinner("exploring");
    let mut count = 0;
    let mut moves = 0;
    let mut found = None;
    while found.is_none() && count < count_max && started.elapsed() < limit {
        let last = count + BATCH.min(count_max - count) - 1;
        let play = |number: u64| explore::play(first.wrapping_add(number), &args.rule_off);
        map_in_order(count..=last, play, |(schedule, violated)| {
            moves += schedule.commands.len();
            found = found.take().or(violated.map(|property| (count, schedule, property)));
            count += 1;
            Ok(())
        })?;
        progress.set_message(format_args!("{count} schedules"));
    }
    drop(progress);
    let seconds = started.elapsed().as_secs_f64();
    let rate = count as f64 / seconds.max(1e-9);
    outln!(
        "{count} schedules with {moves} moves in {seconds:.1} s ({rate:.0} schedules per second)"
    )?;
    let Some((number, mut schedule, property)) = found else {
        return outln!("no violation found").map(|()| 0);
    };
    let length = schedule.commands.len();
    schedule.shrink(property);
    let SessionOptions { members, profile, .. } = &schedule.options;
    let seed = first.wrapping_add(number);
    outln!(
        "seed {seed} ({}, {profile}): {}, shrunk to {}",
        crate::output::count(*members as usize, "member"),
        crate::output::count(length, "move"),
        schedule.commands.len()
    )?;
    print_violation(args, &schedule)?;
    Ok(1)
}

/// Prints the commands with their explanations, and the link.
fn print_violation(args: &Args, schedule: &Schedule) -> Result<()> {
    let mut game = schedule.start();
    outln!("  {}", Command::Manual { is_on: true })?;
    schedule.settings().try_for_each(|setting| outln!("  {setting}"))?;
    for command in &schedule.commands {
        game.play(command).map_err(|refusal| anyhow!("{refusal}"))?;
        match (command, game.board().moves.last()) {
            (Command::Move(_), Some(last)) => {
                outln!("  {:<32} # {}", command.to_string(), last.explanation())?
            }
            _ => outln!("  {command}")?,
        }
    }
    game.board()
        .violations()
        .try_for_each(|(it, text)| outln!("violated: {}: {text}", it.name()))?;
    let inputs =
        schedule.settings().chain(schedule.commands.iter().cloned()).map(|it| it.to_input());
    outln!("link: {}", args.link.session_link(session_log(schedule.options.clone(), inputs)))
}
