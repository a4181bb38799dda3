//! `etcd-lab runbook`: runs the command blocks of Markdown files, as `embed.js` does in a page.
//!
//! A file is reported after its last block, because a watch may get its output from later blocks.

mod driver;
mod markdown;

use clap::{Arg, ArgAction, ArgMatches, Command, ValueHint};
use frame::MachineOptions;
use lab::Micros;
use runbook::{Input, Machine, Note, Options, Runner, Step, classify, matches_sample, parse};

use crate::error::Result;
use crate::output::{Progress, out, outln};
use crate::session::{SECOND_US, Session};
use crate::{args, scenes};
use driver::{BlockRecord, Driver, Records};
use markdown::{Block, find_blocks};

const SETUP_BLOCK: u32 = 0;
/// The pause after a block that starts members. They elect a leader, and accept membership changes
/// after five seconds.
const SERVER_START_US: Micros = 8 * SECOND_US;
/// How long streams may take after the last block to print their samples.
const STREAM_TIMEOUT_US: Micros = 60 * SECOND_US;

const EXAMPLES: &str = "\
Each file gets a new cluster. The exit status is 1 if a block has failed.

Examples:
  etcd-lab runbook backup.md
  etcd-lab runbook --check --profile 3.7 runbooks/*.md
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
            flag("check", "Also compare the output with each block's sample output"),
            flag("verbose", "Print every command and its output").short('v'),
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
        ])
        .args(args::session_args())
        .after_help(EXAMPLES)
}

#[derive(Default)]
struct Totals {
    run: usize,
    failed: usize,
    skipped: usize,
}

pub(crate) fn run(matches: &ArgMatches) -> Result<u8> {
    let mut totals = Totals::default();
    for file in args::values(matches, "files") {
        let text = crate::input::read_text(Some(file.as_ref()))?;
        let blocks = find_blocks(text.trim_start_matches('\u{feff}'));
        let records = run_blocks(matches, &blocks)?;
        for (block, id) in blocks.iter().zip(1..) {
            let place = format!("{file}:{}", block.line);
            if let Some(reason) = skip_reason(block) {
                totals.skipped += 1;
                outln!("skipped {place}: {reason}")?;
            } else if report_block(matches, &place, &parse(&block.text), &records[&id])? {
                totals.run += 1;
            } else {
                totals.failed += 1;
            }
        }
    }
    outln!("{} run, {} failed, {} skipped", totals.run, totals.failed, totals.skipped)?;
    Ok(u8::from(totals.failed > 0))
}

fn skip_reason(block: &Block) -> Option<String> {
    let reason = classify(&block.language, &block.text).err().map(|skip| skip.to_string());
    block.is_excluded.then(|| "excluded by a comment".into()).or(reason)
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
    options.validate().map_err(|error| error.to_string())?;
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
    Ok(Driver::new(cluster, Runner::new(options).map_err(|error| error.to_string())?))
}

/// The records have the blocks' numbers, from 1.
fn run_blocks(matches: &ArgMatches, blocks: &[Block]) -> Result<Records> {
    let progress = Progress::spinner("Setting up");
    let timeout_us: Micros = args::required_value(matches, "timeout");
    let runnable = || blocks.iter().zip(1..).filter(|(block, _)| skip_reason(block).is_none());
    let mut driver = start_session(matches)?;
    let start = Input::Setup { block: SETUP_BLOCK };
    driver.run_block(SETUP_BLOCK, start, timeout_us.max(STREAM_TIMEOUT_US))?;
    let setup = &driver.records[&SETUP_BLOCK];
    if let Some(step) = setup.steps.values().find(|step| step.failure.is_some()) {
        return Err(format!("the set-up failed: {}\n{}", step.text, step.output.trim_end()).into());
    } else if setup.has_timed_out {
        return Err("the set-up did not end".into());
    }
    driver.send(Input::Document { text: runnable().map(|(block, _)| &*block.text).collect() })?;
    for (block, id) in runnable() {
        progress.set_message(format_args!("Running the block at line {}", block.line));
        driver.run_block(id, Input::Run { block: id, text: block.text.clone() }, timeout_us)?;
        if parse(&block.text).iter().any(Step::starts_server) {
            driver.run_until(SERVER_START_US, |_| false)?;
        }
    }
    // A stream that cannot connect takes some seconds to fail.
    driver.run_until(SERVER_START_US, |records| records.values().all(|it| it.has_ended))?;
    for (block, id) in runnable().filter(|_| matches.get_flag("check")) {
        let steps = parse(&block.text);
        driver.run_until(STREAM_TIMEOUT_US, |records| {
            let mut ran = records[&id].steps.iter();
            records[&id].has_ended || ran.all(|(at, it)| matches_sample(&steps[*at], &it.output))
        })?;
    }
    Ok(driver.records)
}

/// Prints a block's result, and returns whether it has passed.
fn report_block(
    matches: &ArgMatches,
    place: &str,
    steps: &[Step],
    record: &BlockRecord,
) -> Result<bool> {
    let indent = |mark: &str, text: &str| -> String {
        text.lines().flat_map(|line| ["    ", mark, line, "\n"]).collect()
    };
    let mut details = String::new();
    let mut has_passed = !record.has_timed_out;
    for (at, ran) in &record.steps {
        let differs = matches.get_flag("check") && !matches_sample(&steps[*at], &ran.output);
        let has_failed = differs || ran.failure.is_some();
        has_passed &= !has_failed;
        if has_failed || record.has_timed_out || matches.get_flag("verbose") {
            details += &indent("", &format!("$ {}", ran.text));
            if differs {
                details += "    the output (+) differs from the sample (-):\n";
                details += &indent("- ", &steps[*at].sample.join("\n"));
            }
            details += &indent(if differs { "+ " } else { "" }, &ran.output);
            details.extend(ran.failure.map(|code| format!("    exit status {code}\n")));
        }
    }
    if record.has_timed_out {
        details += "    did not end within --timeout; it may be waiting for input\n";
    }
    details.extend(record.notes.iter().map(|note| match note {
        Note::Replaced { sample, actual } => format!("    used {actual} in place of {sample}\n"),
        Note::Password { password } => format!("    typed the password '{password}'\n"),
        Note::Evicted => "    stopped, because a later block needed its terminal\n".into(),
    }));
    let title = steps.first().and_then(|step| step.text.lines().next()).unwrap_or_default();
    out!("{:7} {place}: {title}\n{details}", if has_passed { "run" } else { "failed" })?;
    Ok(has_passed)
}
