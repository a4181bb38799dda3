//! `printenv`.

use posix::{Options, Process, ToolResult, flag};

pub(super) const PRINTENV: Options = Options::new(&[flag('0', "null")]).with_status(2);

pub(super) async fn printenv(process: Process) -> ToolResult {
    let options = process.parse_options(&PRINTENV).await?;
    let end: &[u8] = if options.has('0') { b"\0" } else { b"\n" };
    if options.operands.is_empty() {
        for (name, value) in &process.env {
            process.print([name.as_bytes(), b"=", value, end].concat()).await?;
        }
        return Ok(0);
    }
    let mut status = 0;
    for name in &options.operands {
        match process.env.get(&*name.text()) {
            Some(value) => process.print([&value[..], end].concat()).await?,
            None => status = 1,
        }
    }
    Ok(status)
}
