//! `yes`: repeats a line until its output is closed.

use posix::{Options, Process, ToolResult, join_words};

pub(super) const YES: Options = Options::new(&[]);

pub(super) async fn yes(process: Process) -> ToolResult {
    let options = process.parse_options(&YES).await?;
    let line = if options.operands.is_empty() { "y".into() } else { join_words(&options.operands) };
    let lines = format!("{line}\n").repeat(1024 / (line.len() + 1) + 1);
    loop {
        process.print(&lines).await?;
        process.kernel.charge_step().await;
    }
}
