//! `systemd-analyze verify` and `systemd-analyze calendar`.

use posix::{
    DEFAULT_PATH, Exit, NOT_FOUND, Options, Process, ToolResult, flag, optional_value, value,
};

use crate::calendar::Calendar;
use crate::config::LoadState;
use crate::config::search::{self, SourceFile, UNIT_DIRS};
use crate::manager::{Manager, is_built_in};
use crate::time::{format_relative, format_timestamp};
use crate::{fail, names};

const ANALYZE: Options = Options::new(&[
    value('i', "iterations").long_only(),
    optional_value('m', "man").long_only().ignored(),
    flag('p', "no-pager").long_only().ignored(),
    flag('s', "system").long_only().ignored(),
])
.with_unsupported(
    "--recursive-errors --offline --threshold --security-policy --json --user --global H --host \
     M --machine --order --require --from-pattern --to-pattern --fuzz --generators --base-time \
     --profile q --quiet --root --image --unit",
)
.with_error_format(crate::option_error);

const ITERATIONS_MAX: u32 = 1000;

pub(crate) async fn analyze(process: Process) -> ToolResult {
    let options = process.parse_options(&ANALYZE).await?;
    let words = posix::to_strings(&options.operands);
    let (verb, operands) = words.split_first().map_or(("time", &[][..]), |(a, b)| (a, b));
    if verb != "verify" && verb != "calendar" {
        return process.fail(1, format!("{verb}: not in this lab")).await;
    }
    if operands.is_empty() {
        return fail(&process, 1, "Too few arguments.").await;
    }
    let iterations = options.value('i').and_then(|text| text.parse().ok()).unwrap_or(1);
    let mut status = 0;
    for (at, operand) in operands.iter().enumerate() {
        status |= match verb {
            "verify" => verify(&process, operand).await?,
            _ => calendar(&process, operand, iterations.min(ITERATIONS_MAX), at > 0).await?,
        };
    }
    Ok(status)
}

async fn verify(process: &Process, operand: &str) -> ToolResult {
    let manager = Manager::for_machine(&*process.kernel);
    let files = process.files();
    let path = process.absolute_path(operand).into_text();
    let (directory, name) = path.rsplit_once('/').unwrap_or_default();
    if !names::is_valid(name) {
        let text = format!("Failed to prepare filename {operand}: Invalid argument");
        return fail(process, 1, &text).await;
    }
    let name =
        &if names::is_template(name) { names::with_instance(name, "i") } else { name.into() };
    let directories = [&[directory][..], &UNIT_DIRS].concat();
    let sources = match SourceFile::read(files, path.clone()) {
        Some(own) => [vec![own], search::drop_ins(files, name, &directories)].concat(),
        None => search::read_sources(files, name),
    };
    let config = manager.parse_config(name, sources);
    let mut errors = Vec::new();
    if config.load != LoadState::Loaded {
        errors.push(config.load.start_error(name));
    } else {
        let is_missing = |other: &&String| {
            let is_beside = files.exists(format!("{directory}/{other}").as_bytes());
            !is_beside && !is_built_in(other) && search::read_sources(files, other).is_empty()
        };
        let missing = config.list_values("Requires Requisite BindsTo").find(is_missing);
        let reason = missing.map(|other| LoadState::NotFound.start_error(other));
        errors.extend(reason.map(|why| format!("{name}: Failed to create {name}/start: {why}")));
        for command in config.all_commands().iter().filter(|it| !it.prefixes.contains('-')) {
            let kernel = &*process.kernel;
            let program = &command.program;
            if kernel.programs().locate(kernel, DEFAULT_PATH, program).is_none() {
                let why = files.access(&process.absolute_path(program), posix::EXECUTE).err();
                let why = why.unwrap_or(NOT_FOUND);
                errors.push(format!("{name}: Command {program} is not executable: {why}"));
            }
        }
    }
    for text in config.problems.iter().map(|(_, text)| text).chain(&errors) {
        process.eprint(format!("{text}\n")).await?;
    }
    Ok(i32::from(!errors.is_empty()))
}

async fn calendar(process: &Process, text: &str, count: u32, has_gap: bool) -> Result<i32, Exit> {
    let Some(calendar) = Calendar::parse(text) else {
        let text = format!("Failed to parse calendar specification '{text}': Invalid argument");
        return fail(process, 1, &text).await;
    };
    if !calendar.is_utc() {
        return process.fail(1, format!("time zone {}: not in this lab", calendar.zone)).await;
    }
    let mut out = String::from(if has_gap { "\n" } else { "" });
    let mut row = |name: &str, value: &str| out += &format!("{name:>15}: {value}\n");
    if calendar.to_string() != text {
        row("Original form", text);
    }
    row("Normalized form", &calendar.to_string());
    let now_us = process.kernel.wall_us();
    let first = calendar.next_elapse(now_us);
    if first.is_none() {
        row("Next elapse", "never");
    }
    for (number, us) in
        (1..=count).zip(std::iter::successors(first, |us| calendar.next_elapse(*us)))
    {
        let name = if number == 1 { "Next elapse".into() } else { format!("Iter. #{number}") };
        row(&name, &format_timestamp(us));
        row("From now", &format_relative(us, now_us));
    }
    process.print(out).await.map(|()| 0)
}
