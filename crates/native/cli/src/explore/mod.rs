//! `etcd-lab explore`: plays random schedules in manual mode until a property is violated, and shrinks
//! that schedule.

mod generate;

use std::time::{Duration, Instant};

use anyhow::{Result, anyhow};
use clap::{Arg, ArgAction, ArgMatches};
use frame::board::{Command, Property, Rule, session_log};
use lab::manual::Game;
use lab::{Micros, SessionOptions};

use crate::args;
use crate::output::{Progress, outln};
use crate::sim::map_in_order;

/// The number of schedules between two looks at the clock.
const BATCH: u64 = 64;

const EXAMPLES: &str = "\
The first violation is printed as a list of commands from which none can be removed, with a link
that opens it in the page. The exit status is 1 if there is a violation.

Examples:
  etcd-lab explore --rule-off commit-own-term
  etcd-lab explore --for 10m
  etcd-lab explore --list-rules";

pub(crate) fn command() -> clap::Command {
    let list = Arg::new("list-rules").long("list-rules").action(ArgAction::SetTrue);
    args::command("explore", "Search for a sequence of events that breaks Raft")
        .args([
            args::rule_option().action(ArgAction::Append),
            list.help("Print the names of the rules"),
            args::time_option("for", "Give up after this much real time").default_value("60s"),
            args::number_option("schedules", "Give up after this many schedules"),
            args::number_option("seed", "Seed of the first schedule").default_value("1"),
            args::url_option(),
        ])
        .after_help(EXAMPLES)
}

/// A cluster and the commands that are played on it.
#[derive(Clone)]
struct Schedule {
    options: SessionOptions,
    rules_off: Vec<Rule>,
    commands: Vec<Command>,
}

impl Schedule {
    fn settings(&self) -> impl Iterator<Item = Command> {
        self.rules_off.iter().map(|rule| Command::Rule { rule: *rule, is_on: false })
    }

    /// The position before the first command.
    fn start(&self) -> Game {
        let log = session_log(self.options.clone(), self.settings().map(|it| it.to_input()));
        Game::new(&log).expect("a new cluster accepts the settings")
    }

    /// The possible ones of `commands` up to the violation of `property`, if they violate it.
    fn replay<'c>(
        &self,
        commands: impl Iterator<Item = &'c Command>,
        property: Property,
    ) -> Option<Vec<Command>> {
        let mut game = self.start();
        let mut played = Vec::new();
        for command in commands {
            if game.play(command).is_ok() {
                played.push(command.clone());
                if game.lab().world().position().violations().any(|(it, _)| it == property) {
                    return Some(played);
                }
            }
        }
        None
    }

    /// Removes ever shorter runs of commands, until no single command can be removed.
    fn shrink(&mut self, property: Property) {
        let mut length = self.commands.len() / 2;
        while length > 0 {
            let count = self.commands.len();
            let without = |start: usize| {
                let kept =
                    self.commands[..start].iter().chain(self.commands.iter().skip(start + length));
                self.replay(kept, property)
            };
            match (0..count).find_map(without) {
                Some(shorter) => self.commands = shorter,
                None if length > 4 => length /= 2,
                None => length -= 1,
            }
        }
    }
}

pub(crate) fn run(matches: &ArgMatches) -> Result<u8> {
    if matches.get_flag("list-rules") {
        return Rule::ALL.iter().try_for_each(|rule| outln!("{}", rule.name())).map(|()| 0);
    }
    let rules_off: Vec<Rule> =
        matches.get_many("rule-off").into_iter().flatten().copied().collect();
    let limit = Duration::from_micros(args::required_value::<Micros>(matches, "for"));
    let count_max = matches.get_one::<u64>("schedules").copied().unwrap_or(u64::MAX);
    let first: u64 = args::required_value(matches, "seed");
    let started = Instant::now();
    let progress = Progress::spinner("exploring");
    let mut count = 0;
    let mut moves = 0;
    let mut found = None;
    while found.is_none() && count < count_max && started.elapsed() < limit {
        let last = count + BATCH.min(count_max - count) - 1;
        let play = |number: u64| generate::play(first.wrapping_add(number), &rules_off);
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
    print_violation(matches, &schedule)?;
    Ok(1)
}

/// Prints the commands with their explanations, and the link.
fn print_violation(matches: &ArgMatches, schedule: &Schedule) -> Result<()> {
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
    outln!("link: {}", args::session_link(matches, session_log(schedule.options.clone(), inputs)))
}
