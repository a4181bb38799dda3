//! `etcd-lab runbook`: runs the command blocks of Markdown files, as `embed.js` does in a page.
//!
//! A file is reported after its last block, because a watch may get its output from later blocks.

mod driver;
mod report;

use std::time::Duration;

use anyhow::{Error, Result, bail};
use clap::{Arg, ArgAction, ArgMatches, Command, ValueHint};
use frame::MachineOptions;
use lab::Micros;
use runbook::{
    Block, Comparison, Input, Machine, Options, ParsedBlock, Runner, Skip, Step, classify,
    find_blocks, find_separate_sample, parse,
};

use crate::output::{Progress, outln};
use crate::session::{SECOND_US, Session};
use crate::{args, scenes};
use driver::{Driver, Records};
use report::Report;

const SETUP_BLOCK: u32 = 0;
/// The pause after a block that starts members. They elect a leader, and accept membership changes
/// after five seconds.
const SERVER_START_US: Micros = 8 * SECOND_US;
/// How long streams may take after the last block to print their samples.
const STREAM_TIMEOUT_US: Micros = 60 * SECOND_US;

const EXAMPLES: &str = "\
Each file gets a new cluster. The exit status is 1 if a command fails, if its sample output
contradicts the run, if a reader could not copy a line, or if a file has no runnable block.

Examples:
  etcd-lab runbook backup.md
  etcd-lab runbook --profile 3.7 runbooks/*.md
  etcd-lab runbook --env KEY=name --setup 'etcdctl put name Alice' read.md";

pub(crate) fn command() -> Command {
    let flag = |name, help| Arg::new(name).long(name).action(ArgAction::SetTrue).help(help);
    let variable = |text: &str| match text.split_once('=') {
        Some((name, value)) => Ok(format!("{name}='{}'", value.replace('\'', r"'\''"))),
        None => Err("expected NAME=VALUE"),
    };
    args::command("runbook", "Run the command blocks of Markdown files")
        .args([
            Arg::new("files")
                .value_name("FILE.md")
                .required(true)
                .num_args(1..)
                .value_hint(ValueHint::FilePath)
                .help("Markdown files"),
            flag("check", "Has no effect: sample output is always compared").hide(true),
            flag("verbose", "Print how each line was read, and every command's output").short('v'),
            flag("strict", "Also fail on warnings, such as prose among the commands"),
            flag("allow-empty", "Let a file without a runnable block pass"),
            args::option("setup", "SCRIPT", "Commands to run before the first block"),
            args::option("env", "NAME=VALUE", "Preset a variable; repeatable")
                .action(ArgAction::Append)
                .value_parser(variable),
            args::option("scene", "NAME|FILE.toml", "Start from a built-in scene or a scene file")
                .conflicts_with_all(args::SESSION_ARGS),
            args::option("machines", "IP,...", "Start with empty machines, not with a cluster")
                .value_delimiter(',')
                .conflicts_with_all(["scene", "members", "v2", "quota"]),
            args::time_option("timeout", "Virtual time that a block may take")
                .default_value("600s"),
            args::time_option("real-timeout", "Real time that a block may take")
                .default_value("20s"),
        ])
        .args(args::session_args())
        .after_help(EXAMPLES)
}

#[derive(Default)]
struct Totals {
    run: usize,
    failed: usize,
    skipped: usize,
    empty_files: usize,
}

/// What is done with a block.
enum Plan {
    Run(ParsedBlock),
    /// It is the sample output of the block before it.
    Sample,
    /// With the reason.
    Skip(String),
}

impl Plan {
    fn commands(&self) -> Option<&ParsedBlock> {
        if let Plan::Run(parsed) = self { Some(parsed) } else { None }
    }
}

/// The plan and the results of one file.
struct FileRun {
    plans: Vec<Plan>,
    /// By the blocks' numbers, from 1.
    records: Records,
    comparison: Comparison,
}

pub(crate) fn run(matches: &ArgMatches) -> Result<u8> {
    let mut totals = Totals::default();
    for file in args::values(matches, "files") {
        let markdown = crate::input::read_text(Some(file.as_ref()))?;
        let blocks = find_blocks(&markdown);
        let FileRun { plans, records, comparison } = run_blocks(matches, &markdown, &blocks)?;
        for ((block, plan), id) in blocks.iter().zip(&plans).zip(1..) {
            let report = Report { matches, file: &file, block, comparison: &comparison };
            *match plan {
                Plan::Run(parsed) if report.print_run(parsed, &records[&id])? => &mut totals.run,
                Plan::Skip(reason) if report.print_skipped(reason)? => &mut totals.skipped,
                Plan::Sample => {
                    report.print("sample", "the output of the block above", "")?;
                    continue;
                }
                _ => &mut totals.failed,
            } += 1;
        }
        let is_empty = !blocks
            .iter()
            .zip(&plans)
            .any(|(it, plan)| it.is_excluded || plan.commands().is_some());
        if is_empty && !matches.get_flag("allow-empty") {
            totals.empty_files += 1;
            outln!("failed  {file}: no runnable block was found; --allow-empty accepts that")?;
        }
    }
    outln!("{} run, {} failed, {} skipped", totals.run, totals.failed, totals.skipped)?;
    Ok(u8::from(totals.failed + totals.empty_files > 0))
}

fn plan_blocks(markdown: &str, blocks: &[Block], driver: &Driver) -> Vec<Plan> {
    let mut plans = Vec::new();
    for (at, block) in blocks.iter().enumerate() {
        let plan = match classify(&block.language, &block.text, driver.definitions()) {
            _ if block.is_excluded => Plan::Skip("excluded by a comment".into()),
            _ if block.is_misplaced => {
                Plan::Skip("Markdown does not allow a fence here; check its indentation".into())
            }
            Ok(()) => Plan::Run(parse(&block.text, driver.definitions())),
            Err(skip @ (Skip::SyntaxSummary { line } | Skip::UnitFile { line })) => {
                Plan::Skip(format!("{skip}, because of line {}", block.text_line + line))
            }
            Err(skip) => {
                if let Some(Plan::Run(above)) = plans.last_mut()
                    && let Some(step) = above.steps.last_mut().filter(|it| it.sample.is_empty())
                    && let Some(sample) = find_separate_sample(markdown, &blocks[at - 1], block)
                {
                    step.sample = sample;
                    Plan::Sample
                } else {
                    Plan::Skip(skip.to_string())
                }
            }
        };
        plans.push(plan);
    }
    plans
}

fn start_session(matches: &ArgMatches) -> Result<Driver> {
    let scene = args::optional_text(matches, "scene");
    let mut options = Options {
        has_scene: scene.is_some(),
        endpoints: Vec::new(),
        servers: args::values(matches, "machines"),
        env: args::values(matches, "env").join(" "),
        setup: args::optional_text(matches, "setup").unwrap_or_default().into(),
    };
    options.validate().map_err(Error::msg)?;
    let Session { cluster, .. } = match scene {
        Some(name) => scenes::start(&scenes::load(name)?.scene, true)?,
        None => {
            let machine =
                |Machine { name, address }| MachineOptions { name, address, has_etcd: true };
            let machines = options.machines().into_iter().map(machine).collect();
            Session::boot(lab::SessionOptions { machines, ..args::session_options(matches) }, true)?
        }
    };
    let members = cluster.lab().frame(&cluster.statuses(), 0).members;
    options.endpoints = members.into_iter().map(|member| member.client_endpoint).collect();
    let runner = Runner::new(options).map_err(Error::msg)?;
    let real_timeout = Duration::from_micros(args::required_value(matches, "real-timeout"));
    Ok(Driver::new(cluster, runner, real_timeout))
}

fn run_blocks(matches: &ArgMatches, markdown: &str, blocks: &[Block]) -> Result<FileRun> {
    let progress = Progress::spinner("Setting up");
    let timeout_us: Micros = args::required_value(matches, "timeout");

    let mut driver = start_session(matches)?;
    let start = Input::Setup { block: SETUP_BLOCK };
    driver.run_block(SETUP_BLOCK, start, timeout_us.max(STREAM_TIMEOUT_US))?;
    let setup = &driver.records[&SETUP_BLOCK];
    if let Some(step) = setup.steps.values().find(|step| step.failure.is_some()) {
        bail!("the set-up failed: {}\n{}", step.text, step.output.trim_end());
    } else if setup.timeout.is_some() {
        bail!("the set-up did not end");
    }
    let is_shell =
        |it: &&Block| classify(&it.language, "", driver.definitions()) != Err(Skip::OtherLanguage);
    let texts = blocks.iter().filter(|it| !it.is_excluded).filter(is_shell);
    driver.send(Input::Document { text: texts.flat_map(|it| [&it.text, "\n"]).collect() })?;
    let plans = plan_blocks(markdown, blocks, &driver);
    let mut comparison = Comparison::default();
    comparison.learn(args::optional_text(matches, "setup").unwrap_or_default());
    for step in plans.iter().filter_map(Plan::commands).flat_map(|it| &it.steps) {
        comparison.learn(&format!("{}\n{}", step.text, step.txn_input.concat().join("\n")));
    }
    let numbered = blocks.iter().zip(&plans).zip(1..);
    let runnable =
        numbered.filter_map(|((block, plan), id)| Some((block, &plan.commands()?.steps, id)));
    for (block, steps, id) in runnable.clone() {
        progress.set_message(format_args!("Running the block at line {}", block.line));
        driver.run_block(id, Input::Run { block: id, text: block.text.clone() }, timeout_us)?;
        if steps.iter().any(Step::starts_server) {
            driver.run_until(SERVER_START_US, |_| false)?;
        }
    }
    // A stream that cannot connect takes some seconds to fail.
    driver.run_until(SERVER_START_US, |records| records.values().all(|it| it.has_ended))?;
    for (_, steps, id) in runnable {
        driver.run_until(STREAM_TIMEOUT_US, |records| {
            records[&id].has_ended
                || records[&id].find_contradictions(steps, &comparison).is_empty()
        })?;
    }
    Ok(FileRun { plans, records: driver.records, comparison })
}
