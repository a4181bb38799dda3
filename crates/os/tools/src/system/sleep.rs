//! `sleep`.

use posix::{Options, Process, ToolResult, parse_duration_us};

pub(super) const SLEEP: Options = Options::new(&[]);

pub(super) async fn sleep(process: Process) -> ToolResult {
    let options = process.parse_options(&SLEEP).await?;
    if options.operands.is_empty() {
        return crate::operands::report_missing_operand(&process, "operand").await;
    }
    let mut total_us = 0u64;
    for word in posix::to_strings(&options.operands) {
        let duration_us = if ["infinity", "inf"].contains(&&*word) {
            Some(u64::MAX)
        } else {
            parse_duration_us(&word)
        };
        let Some(us) = duration_us else {
            let hint = "Try 'sleep --help' for more information.";
            process.eprint(format!("sleep: invalid time interval ‘{word}’\n{hint}\n")).await?;
            return Ok(1);
        };
        total_us = total_us.saturating_add(us);
    }
    process.kernel.sleep_us(total_us).await;
    Ok(0)
}
