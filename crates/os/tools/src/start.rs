//! Error reporting for tools that run other programs.

use posix::{BAD_FORMAT, NOT_FOUND, Process, SpawnError};

/// Checks that a command can be started. If not, reports it as coreutils do and returns the exit
/// status.
pub(crate) async fn check_executable(process: &Process, command: &Process) -> Result<(), i32> {
    let (error, status) = match command.kernel.programs().check_startable(command) {
        // `execvp` passes a file of unknown format to the shell.
        Ok(()) | Err(SpawnError::Exec(BAD_FORMAT)) => return Ok(()),
        Err(SpawnError::Path(error) | SpawnError::Exec(error)) => {
            (error, if error == NOT_FOUND { 127 } else { 126 })
        }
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
