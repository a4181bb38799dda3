//! `nohup`: runs a command with SIGHUP ignored. Output is not redirected, since the terminal never
//! hangs up.

use posix::{Disposition, Options, Process, ToolResult};

use crate::start::check_executable;

pub(super) const NOHUP: Options = Options::new(&[]).stop_at_operand().with_status(125);

pub(super) async fn nohup(process: Process) -> ToolResult {
    let options = process.parse_options(&NOHUP).await?;
    if options.operands.is_empty() {
        process
            .eprint("nohup: missing operand\nTry 'nohup --help' for more information.\n")
            .await?;
        return Ok(125);
    }
    let command = process.child(options.operands);
    command.proc.set_disposition(1, Some(Disposition::Ignored));
    if let Err(status) = check_executable(&process, &command).await {
        return Ok(status);
    }
    Ok(command.run().await.status())
}
