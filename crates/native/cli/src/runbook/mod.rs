//! `etcd-lab runbook`: runs the command blocks of Markdown files, as `embed.js` does in a page.
//!
//! A file is reported after its last block, because a watch may get its output from later blocks.

mod report;

use std::time::Duration;

use anyhow::{Error, Result};
use clap::{ArgAction, ValueHint};
use lab::Micros;
use prover::runbooks::{Driver, FileRun, Plan, run_file};
use prover::session::Session;
use runbook::{Block, Machine, Options, Runner, find_blocks};
use session_input::MachineOptions;

use crate::args::{OptionKind, SESSION_ARGS, SessionArgs};
use crate::output::{Progress, outln};
use crate::scenes;
use report::Report;

pub(crate) const EXAMPLES: &str = "\
Each file gets a new cluster. The exit status is 1 if a command fails, if its sample output
contradicts the run, if a reader could not copy a line, or if a file has no runnable block.

Examples:
  etcd-lab runbook backup.md
  etcd-lab runbook --profile 3.7 runbooks/*.md
  etcd-lab runbook --env KEY=name --setup 'etcdctl put name Alice' read.md";

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Markdown files
    #[arg(value_name = "FILE.md", required = true, value_hint = ValueHint::FilePath)]
    files: Vec<String>,
    /// Has no effect: sample output is always compared
    #[arg(long = "check", hide = true)]
    _check: bool,
    /// Print how each line was read, and every command's output
    #[arg(long, short)]
    verbose: bool,
    /// Also fail on warnings, such as prose among the commands
    #[arg(long)]
    strict: bool,
    /// Let a file without a runnable block pass
    #[arg(long)]
    allow_empty: bool,
    /// Commands to run before the first block
    #[arg(long, value_name = "SCRIPT")]
    setup: Option<String>,
    /// Preset a variable; repeatable
    #[arg(long, value_name = "NAME=VALUE", value_parser = parse_variable)]
    env: Vec<String>,
    /// Start from a built-in scene or a scene file
    #[arg(long, value_name = "NAME|FILE.toml", conflicts_with_all = SESSION_ARGS)]
    scene: Option<String>,
    /// Start with empty machines, not with a cluster
    #[arg(long, value_name = "IP,...", value_delimiter = ',', action = ArgAction::Set)]
    #[arg(conflicts_with_all = ["scene", "members", "v2", "quota"])]
    machines: Vec<String>,
    /// Virtual time that a block may take
    #[arg(long = "timeout", time(), default_value = "600s")]
    timeout_us: Micros,
    /// Real time that a block may take
    #[arg(long = "real-timeout", time(), default_value = "20s")]
    real_timeout_us: Micros,
    #[command(flatten)]
    session: SessionArgs,
}

/// Returns an assignment for the shell.
fn parse_variable(text: &str) -> Result<String, &'static str> {
    let (name, value) = text.split_once('=').ok_or("expected NAME=VALUE")?;
    Ok(format!("{name}={}", host_query::command_line::quote(value)))
}

#[derive(Default)]
struct Totals {
    run: usize,
    failed: usize,
    skipped: usize,
    empty_files: usize,
}

pub(crate) fn run(args: &Args) -> Result<u8> {
    let mut totals = Totals::default();
    for file in &args.files {
        let markdown = crate::input::read_text(Some(file.as_ref()))?;
        let blocks = find_blocks(&markdown);
        let FileRun { plans, records, comparison } = run_blocks(args, &markdown, &blocks)?;
        for ((block, plan), id) in blocks.iter().zip(&plans).zip(1..) {
            let report = Report { args, file, block, comparison: &comparison };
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
        if is_empty && !args.allow_empty {
            totals.empty_files += 1;
            outln!("failed  {file}: no runnable block was found; --allow-empty accepts that")?;
        }
    }
    outln!("{} run, {} failed, {} skipped", totals.run, totals.failed, totals.skipped)?;
    Ok(u8::from(totals.failed + totals.empty_files > 0))
}

fn start_session(args: &Args) -> Result<Driver> {
    let scene = args.scene.as_deref();
    let mut options = Options {
        has_scene: scene.is_some(),
        endpoints: Vec::new(),
        servers: args.machines.clone(),
        env: args.env.join(" "),
        setup: args.setup.as_deref().unwrap_or_default().into(),
    };
    options.validate().map_err(Error::msg)?;
    let Session { cluster, .. } = match scene {
        Some(name) => prover::scenes::start(&scenes::load(name)?.scene, true)?,
        None => {
            let machine =
                |Machine { name, address }| MachineOptions { name, address, has_etcd: true };
            let machines = options.machines().into_iter().map(machine).collect();
            Session::boot(lab::SessionOptions { machines, ..args.session.options() }, true)?
        }
    };
    let members = cluster.lab().frame(&cluster.statuses(), 0).members;
    options.endpoints = members.into_iter().map(|member| member.client_endpoint).collect();
    let runner = Runner::new(options).map_err(Error::msg)?;
    let real_timeout = Duration::from_micros(args.real_timeout_us);
    Ok(Driver::new(cluster, runner, real_timeout))
}

fn run_blocks(args: &Args, markdown: &str, blocks: &[Block]) -> Result<FileRun> {
    let progress = Progress::spinner("Setting up");
    let show = |block: &Block| {
        progress.set_message(format_args!("Running the block at line {}", block.line))
    };
    let setup = args.setup.as_deref().unwrap_or_default();
    run_file(start_session(args)?, markdown, blocks, setup, args.timeout_us, show)
}
