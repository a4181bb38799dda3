//! `etcd-lab lessons mistakes`: prints how `lab why` answers the prover's mistakes.

use anyhow::{Error, Result};
use clap::ValueHint;
use lesson::CompiledLesson;
use prover::mistakes::{GRADES, try_procedure};
use serde_json::Value;

use crate::args::OptionKind;
use crate::output::outln;

pub(super) const EXAMPLES: &str = "\
An answer is sufficient if it points at the mistake, and shallow if it claims something else. It is false
if it blames a harmless edit, or if its repair fails, splits the cluster, locks ssh out or loses keys
unannounced. The exit status is 1 if an answer is false.

With --pairs, each mistake is made again in another spelling, beside an unrelated oddity. That answer is
also false if it has a further cause, if its repair does not survive a reboot, or if a healthy command
gets blame or a repair.

Examples:
  etcd-lab lessons mistakes --lesson d3 --verbose
  etcd-lab lessons mistakes --every 10";

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Directory that contains index.toml
    #[arg(default_value = "lessons", value_hint = ValueHint::DirPath)]
    dir: String,
    /// Only these lessons or directories, as in d3,exams/cka
    #[arg(long, value_name = "IDS")]
    lesson: Option<String>,
    /// Make only every Nth mistake
    #[arg(long, number(), default_value_t = 1)]
    every: u64,
    /// Shift the choice of --every
    #[arg(long, number(), default_value_t = 0)]
    offset: u64,
    /// Make each mistake again, beside an unrelated oddity
    #[arg(long)]
    pairs: bool,
    /// The number of oddities in a pair
    #[arg(long, number(), default_value_t = 1, requires = "pairs")]
    oddities: u64,
    /// Print every answer, and not only the false ones
    #[arg(long)]
    verbose: bool,
}

pub(super) fn run(args: &Args) -> Result<u8> {
    let course = publish::compile(&super::read_sources(&args.dir)?.0);
    let only = args.lesson.as_deref();
    let every = args.every.max(1);
    let offset = args.offset % every;
    let oddities = if args.pairs { args.oddities.max(1) as usize } else { 0 };
    let scenarios = course.scenarios.iter().filter_map(|it| it.variants.first());
    let is_wanted = |it: &&CompiledLesson| {
        only.is_none_or(|ids| ids.split(',').any(|id| prover::course::is_within(&it.manifest, id)))
    };

    let mut made = 0;
    let mut results = Vec::new();
    for compiled in course.lessons.iter().chain(scenarios).filter(is_wanted) {
        let choose = || {
            made += 1;
            (made % every == offset).then_some(made)
        };
        for result in try_procedure(compiled, oddities, choose).map_err(Error::msg)? {
            if result["grade"] == "false" || args.verbose {
                outln!("{result}")?;
            }
            results.push(result);
        }
    }

    for (is_twin, name) in [(false, "mistakes"), (true, "pairs")] {
        let own = Vec::from_iter(results.iter().filter(|it| it["oddity"].is_string() == is_twin));
        let count = |key: &str, value: Value| own.iter().filter(|it| it[key] == value).count();
        let grades = GRADES.map(|grade| format!("{} {grade}", count("grade", grade.into())));
        let slowest_ms = own.iter().filter_map(|it| it["answer_ms"].as_u64()).max().unwrap_or(0);
        let withheld = own.iter().filter(|it| it["answer"]["withheld"].is_string()).count();
        if !is_twin || args.pairs {
            outln!(
                "{} {name} made a command fail: {}; {} had a working repair, and {withheld} one that its trial withheld; the slowest answer took {slowest_ms} ms",
                own.len(),
                grades.join(", "),
                count("is_repaired", true.into()),
            )?;
        }
    }
    Ok(u8::from(results.iter().any(|it| it["grade"] == "false")))
}
