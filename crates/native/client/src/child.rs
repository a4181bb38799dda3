//! The programs that `lock`, `watch` and `exec-watch` run, with the errors of Go's `os/exec`.

use std::io;
use std::process::{ExitStatus, Stdio};

use etcdctl::ChildExit;
use golang::quote::quote;
use transport::os::{decode_path, go_error};

/// Runs a program to its end. As with the real tool, its standard input is empty.
pub(crate) async fn run(argv: &[String], env: &[(String, String)]) -> ChildExit {
    let Some((name, args)) = argv.split_first().filter(|(name, _)| !name.is_empty()) else {
        return ChildExit::NotStarted("exec: no command".into());
    };
    let mut command = tokio::process::Command::new(decode_path(name));
    command.args(args.iter().map(|arg| decode_path(arg))).stdin(Stdio::null());
    command.envs(env.iter().map(|(name, value)| (name, decode_path(value))));
    match command.status().await {
        Ok(status) => convert_exit_status(status),
        Err(error) => ChildExit::NotStarted(match error.kind() {
            io::ErrorKind::NotFound | io::ErrorKind::PermissionDenied if !name.contains('/') => {
                let name = quote(&golang::strings::decode_lossless(name));
                format!("exec: {name}: executable file not found in $PATH")
            }
            _ => format!("fork/exec {name}: {}", go_error(&error)),
        }),
    }
}

fn convert_exit_status(status: ExitStatus) -> ChildExit {
    #[cfg(unix)]
    if let Some(number) = std::os::unix::process::ExitStatusExt::signal(&status) {
        return ChildExit::Signal(number);
    }
    ChildExit::Status(status.code().unwrap_or(1))
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_program_ends_with_its_status_its_signal_or_gos_error() {
        let not_started = |why: &str| ChildExit::NotStarted(why.into());
        for (argv, expected) in [
            (&["sh", "-c", "exit $CODE"][..], ChildExit::Status(7)),
            (&["sh", "-c", "kill -9 $$"], ChildExit::Signal(9)),
            (&["/no/such"], not_started("fork/exec /no/such: no such file or directory")),
            (&["no-such"], not_started("exec: \"no-such\": executable file not found in $PATH")),
        ] {
            let argv: Vec<String> = argv.iter().map(|word| word.to_string()).collect();
            assert_eq!(run(&argv, &[("CODE".into(), "7".into())]).await, expected);
        }
    }
}
