//! `etcd-lab drills`: checks the drills, or runs them at a prompt.

mod check;
mod practise;

use std::path::Path;

use anyhow::{Context, Error, Result, anyhow, bail};
use clap::ValueHint;
use drills::Pattern;
use prover::drills::coverage::Coverage;

use crate::args::OptionKind;
use crate::lessons::{describe_problem, describe_unread};
use crate::output::{errln, outln};

pub(crate) const EXAMPLES: &str = "\
Examples:
  etcd-lab drills try put-value
  etcd-lab drills check";

const CHECK_EXAMPLES: &str = "\
Examples:
  etcd-lab drills check
  etcd-lab drills check --profile 3.7 --seed 4 put-value
  etcd-lab drills check --lessons my-lessons";

const TRY_EXAMPLES: &str = "\
Examples:
  etcd-lab drills try
  etcd-lab drills try put-value
  etcd-lab drills try --set";

const COVERAGE_EXAMPLES: &str = "\
Examples:
  etcd-lab drills coverage";

#[derive(clap::Subcommand)]
pub(crate) enum Command {
    /// Check that solutions pass and wrong answers fail
    #[command(after_help = CHECK_EXAMPLES)]
    Check(check::Args),
    /// Do one drill or a set at a prompt, or list the drills
    #[command(after_help = TRY_EXAMPLES)]
    Try(TryArgs),
    /// List the subcommands and flags that no drill uses
    #[command(after_help = COVERAGE_EXAMPLES)]
    Coverage(Source),
}

#[derive(clap::Args)]
pub(crate) struct TryArgs {
    /// The drill to do; without exactly one, the drills are listed
    #[arg(value_name = "ID")]
    ids: Vec<String>,
    /// Do five drills, and end with a summary
    #[arg(long, conflicts_with = "ids")]
    set: bool,
    /// etcd release, if the drill works in it
    #[arg(long, profile(), default_value = session_input::DEFAULT_PROFILE)]
    profile: String,
    /// Selects the keys and values in the task
    #[arg(long, number(), default_value_t = 1)]
    seed: u64,
    #[command(flatten)]
    source: Source,
}

#[derive(clap::Args)]
pub(crate) struct Source {
    /// Use the drills in DIR/drills instead of the built-in ones
    #[arg(long, value_name = "DIR", value_hint = ValueHint::DirPath)]
    lessons: Option<String>,
}

pub(crate) fn run(command: &Command) -> Result<u8> {
    match command {
        Command::Check(args) => check::run(args),
        Command::Try(args) => try_drills(args),
        Command::Coverage(source) => print_coverage(&load_patterns(source)?),
    }
}

fn try_drills(TryArgs { ids, set, profile, seed, source }: &TryArgs) -> Result<u8> {
    let all = load_patterns(source)?;
    match find_patterns(&all, ids)?[..] {
        _ if *set => practise::run_set(&all, *seed, profile),
        [pattern] => practise::run_one(pattern, *seed, profile),
        _ => {
            for Pattern { id, topic, title, .. } in &all {
                outln!("{id:<24} {:<28} {title}", topic.as_str())?;
            }
            Ok(0)
        }
    }
}

fn print_coverage(patterns: &[Pattern]) -> Result<u8> {
    let Coverage { all, covered, false_claims } =
        Coverage::measure(patterns).map_err(Error::msg)?;
    for (id, name) in &false_claims {
        outln!("FAILED  {id}: its solution does not run {name}")?;
    }
    for name in all.difference(&covered) {
        outln!("no drill: {name}")?;
    }

    let count = |is_flag: bool| {
        let of_kind = all.iter().filter(|it| it.contains(' ') && it.contains(" --") == is_flag);
        let used = of_kind.clone().filter(|it| covered.contains(*it));
        format!("{} of {}", used.count(), of_kind.count())
    };
    outln!("The drills use {} subcommands and {} flags", count(false), count(true))?;
    Ok(u8::from(!false_claims.is_empty()))
}

fn find_patterns<'p>(all: &'p [Pattern], ids: &[String]) -> Result<Vec<&'p Pattern>> {
    let find = |id: &String| {
        let found = all.iter().find(|pattern| pattern.id == *id);
        found.with_context(|| {
            format!("unknown drill '{id}'; 'etcd-lab drills try' lists the drills")
        })
    };
    ids.iter().map(find).collect()
}

fn load_patterns(source: &Source) -> Result<Vec<Pattern>> {
    let Some(dir) = &source.lessons else { return Ok(prover::drills::built_in_drills().to_vec()) };
    let sources = publish::read(Path::new(dir))?;
    let mut unread = sources.unread.clone();
    unread.retain(|it| it.file.contains("drills/"));
    let lines = describe_unread(dir, &unread);
    if unread.iter().any(|it| it.is_material) {
        bail!(lines.join("\n"));
    }
    for line in lines {
        errln!("{line}");
    }

    match sources.compile_drills() {
        Ok(patterns) if patterns.is_empty() => Err(anyhow!("{dir} has no drills")),
        Ok(patterns) => Ok(patterns),
        Err(problems) => {
            let lines = problems.iter().map(|it| describe_problem(dir, &sources, it));
            bail!(Vec::from_iter(lines).join("\n"))
        }
    }
}
