//! `etcd-lab drills check`: prints what the prover finds in each drill.

use anyhow::{Result, bail};
use prover::Depth;
use prover::drills::check::{Counts, Fault, SEEDS, run_trials};

use super::{Source, find_patterns, load_patterns};
use crate::args::OptionKind;
use crate::output::{Progress, count, outln};

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Drills to check [default: all]
    #[arg(value_name = "ID")]
    ids: Vec<String>,
    /// Check only this etcd release [default: 3.4 to 3.7]
    #[arg(long, profile())]
    profile: Option<String>,
    /// Check only this seed [default: 1 to 3]
    #[arg(long, number())]
    seed: Option<u64>,
    /// Print the feedback that each wrong answer and change gets
    #[arg(long)]
    feedback: bool,
    /// Leave out the mutations of the solutions, and the sequences
    #[arg(long)]
    quick: bool,
    /// Run only the sequences: pairs of wrong answers, edits in vi and nano, and usage errors
    #[arg(long, conflicts_with = "quick")]
    sequences: bool,
    #[command(flatten)]
    source: Source,
}

pub(super) fn run(args: &Args) -> Result<u8> {
    let all = load_patterns(&args.source)?;
    let named = find_patterns(&all, &args.ids)?;
    let patterns = if named.is_empty() { Vec::from_iter(&all) } else { named };
    let seeds = args.seed.filter(|seed| *seed != 0).map_or(SEEDS.to_vec(), |seed| vec![seed]);
    let only = args.profile.as_deref();
    let depth = match (args.quick, args.sequences) {
        (true, _) => Depth::AllWays,
        (_, true) => Depth::Sequences,
        _ => Depth::Mutations,
    };

    let progress = Progress::bar(patterns.len() as u64, "drills");
    let mut counts = Counts::default();
    for pattern in patterns {
        for Fault { text, run, .. } in run_trials(pattern, &seeds, only, depth, &mut counts) {
            outln!("FAILED  {}{run}: {text}", pattern.id)?;
        }
        progress.advance();
    }

    let Counts { passed, failed, wrong, equivalents, changes, excused, sequences, rejected } =
        counts;
    if passed + failed == 0 {
        bail!("no selected drill supports profile '{}'", only.unwrap_or_default());
    }
    for it in rejected.iter().filter(|_| args.feedback) {
        let kind = if it.is_vague { "vague" } else { "" };
        let feedback = it.feedback.as_deref().unwrap_or_default();
        outln!("{}\t{:?}\t{kind}\t{feedback}\t{}", it.drill, it.typed, it.reasons)?;
    }
    let vague = rejected.iter().filter(|it| it.is_vague).count();
    outln!("Rejected answers whose feedback names no difference: {vague} of {}", rejected.len())?;
    outln!("Sequences: {sequences}")?;
    outln!(
        "{passed} passed, {failed} failed; {} rejected; {} and {} tried, {excused} of them excused",
        count(wrong, "wrong answer"),
        count(equivalents, "equivalent"),
        count(changes, "change"),
    )?;
    Ok(u8::from(failed > 0))
}
