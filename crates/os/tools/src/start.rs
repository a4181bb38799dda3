//! Error reporting for tools that run other programs.

use posix::{DENIED, NOT_FOUND, Process, SpawnError};

/// Checks that a command can be started. If not, reports it as coreutils do and returns the exit
/// status.
pub(crate) async fn check_executable(process: &Process, command: &Process) -> Result<(), i32> {
    let (error, status) = match command.kernel.programs().check_startable(command) {
        Ok(()) => return Ok(()),
        Err(SpawnError::Path(error)) if error == DENIED => (error, 126),
        Err(SpawnError::Path(error)) => (error, 127),
        Err(SpawnError::NotInPath) => (NOT_FOUND, 127),
    };
    let name = command.name();
    let text = match &*process.name() {
        "env" => format!("env: ‘{name}’: {error}\n"),
        "find" => format!("find: ‘{name}’: {error}\n"),
        "xargs" => format!("xargs: {name}: {error}\n"),
        own => format!("{own}: failed to run command ‘{name}’: {error}\n"),
    };
    let _ = process.eprint(text).await;
    Err(status)
}
