//! `watch`: runs a command repeatedly until Ctrl-C.
//!
//! The real `watch` redraws the screen, which the console's blocks cannot do. This one prints the
//! first output and then, under a new heading, each output that differs from the previous one.

use std::pin::{Pin, pin};
use std::task::Poll;

use executor::pipe;
use posix::{
    Fd, Options, ParsedArgs, Process, Reader, ToolResult, flag, format_date, parse_duration_us,
    value,
};

const INTERVAL_US_MIN: u64 = 100_000;
/// Width of a heading.
const COLUMNS: usize = 80;

pub(super) const WATCH: Options = Options::new(&[
    value('n', "interval"),
    flag('t', "no-title"),
    flag('g', "chgexit"),
    flag('e', "errexit"),
    flag('x', "exec"),
    // There is no bell, and the command's colours are passed through.
    flag('b', "beep").ignored(),
    flag('c', "color").ignored(),
    flag('p', "precise").ignored(),
    flag('w', "no-wrap").ignored(),
])
.with_unsupported("d --differences q --equexit h v")
.stop_at_operand();

/// The parsed command line.
struct Settings {
    interval_us: u64,
    title: bool,
    /// Ends when the output changes.
    until_change: bool,
    /// Ends when the command fails.
    until_failure: bool,
    /// `-x`: run the arguments directly instead of through a shell.
    is_direct: bool,
    command: Vec<String>,
}

const USAGE: &str = "Usage:\n watch [-n SECONDS] [-t] [-g] [-e] COMMAND\n";

fn parse_settings(options: &ParsedArgs) -> Option<Settings> {
    let interval_us = match options.value('n') {
        Some(text) => parse_duration_us(&text)?.max(INTERVAL_US_MIN),
        None => 2_000_000,
    };
    let settings = Settings {
        interval_us,
        title: !options.has('t'),
        until_change: options.has('g'),
        until_failure: options.has('e'),
        is_direct: options.has('x'),
        command: posix::to_strings(&options.operands),
    };
    (!settings.command.is_empty()).then_some(settings)
}

pub(super) async fn watch(process: Process) -> ToolResult {
    let options = process.parse_options(&WATCH).await?;
    let Some(settings) = parse_settings(&options) else {
        process.eprint(USAGE).await?;
        return Ok(1);
    };
    let catch = process.proc.catch_signals();
    let mut running = pin!(run_repeatedly(&process, &settings));
    std::future::poll_fn(|cx| {
        // Ctrl-C is the normal way to exit, so it is not a failure.
        if catch.poll_next(cx).is_ready() {
            return Poll::Ready(Ok(0));
        }
        running.as_mut().poll(cx)
    })
    .await
}

async fn run_repeatedly(process: &Process, settings: &Settings) -> ToolResult {
    let text = settings.command.join(" ");
    let mut shown: Option<Vec<u8>> = None;
    loop {
        let (status, output) = capture_output(process, settings, &text).await;
        if shown.as_ref() != Some(&output) {
            if settings.title {
                process.print(format_heading(process, settings.interval_us, &text)).await?;
            }
            process.print(&output).await?;
            if settings.until_change && shown.is_some() {
                return Ok(0);
            }
            shown = Some(output);
        }
        if settings.until_failure && status != 0 {
            return process.fail(status, "command exit with a non-zero status").await;
        }
        process.kernel.sleep_us(settings.interval_us).await;
    }
}

fn format_heading(process: &Process, interval_us: u64, text: &str) -> String {
    let tenths = interval_us / 100_000;
    let left = format!("Every {}.{}s: {text}", tenths / 10, tenths % 10);
    let date = format_date(process.kernel.wall_us(), "%a %b %e %H:%M:%S %Y");
    let right = format!("{}: {date}", process.host_name());
    let gap = COLUMNS.saturating_sub(left.chars().count() + right.len()).max(1);
    format!("{left}{:gap$}{right}\n\n", "")
}

/// Runs the command and returns its status and combined output.
async fn capture_output(process: &Process, settings: &Settings, text: &str) -> (i32, Vec<u8>) {
    let (writer, reader) = pipe(1 << 16);
    let mut child = if settings.is_direct {
        process.child(settings.command.clone())
    } else {
        process.child(["sh", "-c", text])
    };
    child.io.set(1, Fd::Writer(writer.clone()));
    child.io.set(2, Fd::Writer(writer));
    let mut running = child.run();
    let mut reader = Reader::for_process(process, Fd::Reader(reader));
    let mut reading = pin!(reader.read_to_end());
    let mut status = None;
    std::future::poll_fn(|cx| {
        if status.is_none()
            && let Poll::Ready(end) = Pin::new(&mut running).poll(cx)
        {
            status = Some(end.status());
        }
        match (reading.as_mut().poll(cx), status) {
            (Poll::Ready(output), status) => Poll::Ready((status.unwrap_or(0), output)),
            (Poll::Pending, _) => Poll::Pending,
        }
    })
    .await
}
