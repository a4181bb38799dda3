//! `etcd-lab drills`: checks the drills, or runs them at a prompt.

mod check;
mod coverage;
mod practise;

use std::path::Path;

use anyhow::{Context, Result, anyhow, bail};
use clap::{Arg, ArgAction, ArgMatches, Command, ValueHint};
use drills::Pattern;
use etcdctl::outline::Api;

use crate::args;
use crate::lessons::{describe_problem, describe_unread};
use crate::output::{errln, outln};
pub(crate) use check::{Fault, find_faults};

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

pub(crate) fn command() -> Command {
    let ids = Arg::new("ids").value_name("ID").action(ArgAction::Append);
    let flag = |name: &'static str, help: &'static str| {
        Arg::new(name).long(name).action(ArgAction::SetTrue).help(help)
    };
    let lessons =
        args::option("lessons", "DIR", "Use the drills in DIR/drills instead of the built-in ones")
            .value_hint(ValueHint::DirPath);

    let check = args::command("check", "Check that solutions pass and wrong answers fail")
        .arg(ids.clone().help("Drills to check [default: all]"))
        .arg(args::profile_option("Check only this etcd release [default: 3.4 to 3.7]"))
        .arg(args::number_option("seed", "Check only this seed [default: 1 to 3]"))
        .arg(flag("feedback", "Print the feedback that each wrong answer and change gets"))
        .arg(flag("quick", "Leave out the mutations of the solutions"))
        .arg(lessons.clone())
        .after_help(CHECK_EXAMPLES);
    let practise = args::command("try", "Do one drill or a set at a prompt, or list the drills")
        .arg(ids.help("The drill to do; without exactly one, the drills are listed"))
        .arg(flag("set", "Do five drills, and end with a summary").conflicts_with("ids"))
        .arg(
            args::profile_option("etcd release, if the drill works in it")
                .default_value(frame::DEFAULT_PROFILE),
        )
        .arg(
            args::number_option("seed", "Selects the keys and values in the task")
                .default_value("1"),
        )
        .arg(lessons.clone())
        .after_help(TRY_EXAMPLES);
    let coverage = args::command("coverage", "List the subcommands and flags that no drill uses")
        .arg(lessons)
        .after_help(COVERAGE_EXAMPLES);

    args::command("drills", "Check the practice drills, or do one")
        .subcommand_required(true)
        .subcommands([check, practise, coverage])
        .after_help("Examples:\n  etcd-lab drills try put-value\n  etcd-lab drills check")
}

pub(crate) fn run(matches: &ArgMatches) -> Result<u8> {
    let (name, matches) = matches.subcommand().expect("clap requires a subcommand");
    let all = load_patterns(args::optional_text(matches, "lessons"))?;
    if name == "coverage" {
        return coverage::run(&Vec::from_iter(&all));
    }

    let ids = args::values(matches, "ids");
    let find = |id: &String| {
        let found = all.iter().find(|pattern| pattern.id == *id);
        found.with_context(|| {
            format!("unknown drill '{id}'; 'etcd-lab drills try' lists the drills")
        })
    };
    let named = ids.iter().map(find).collect::<Result<Vec<_>>>()?;
    if name == "check" {
        return check::run(matches, &if named.is_empty() { Vec::from_iter(&all) } else { named });
    }

    let seed = args::required_value(matches, "seed");
    let release: String = args::required_value(matches, "profile");
    match named[..] {
        _ if matches.get_flag("set") => practise::run_set(&all, seed, &release),
        [pattern] => practise::run_one(pattern, seed, &release),
        _ => {
            for Pattern { id, topic, title, .. } in &all {
                outln!("{id:<24} {:<28} {title}", topic.as_str())?;
            }
            Ok(0)
        }
    }
}

fn load_patterns(dir: Option<&str>) -> Result<Vec<Pattern>> {
    let Some(dir) = dir else { return Ok(lab::built_in_drills().to_vec()) };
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

/// The API that the drill's console has selected.
fn api_of(pattern: &Pattern) -> Api {
    if pattern.api == drills::Api::V2 { Api::V2 } else { Api::V3 }
}
