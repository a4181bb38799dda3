//! A machine's system services, with the behaviour and messages of Debian 12: systemd 252 with its
//! journal, cron, and `apt`.
//!
//! [`config`] loads a unit from its files. The [`manager`] runs services, timers and targets in the
//! order of their dependencies, and the output of services goes to the [`journal`]. The manager is
//! stored in the machine's [`posix::Extensions`], so the machine does not depend on this crate.
//!
//! Left out: other unit types, user units and resource limits. When a unit with an unsupported
//! setting starts, `systemctl` reports the setting as `not in this lab`.

mod analyze;
mod apt;
mod calendar;
mod config;
mod cron;
mod env_file;
mod init;
mod journal;
mod journalctl;
mod manager;
mod names;
mod systemctl;
mod time;
mod unit_file;
mod words;
mod wrappers;

use posix::{Files, OptionError, Options, Process, ProcessEnd, Program, ToolResult};

pub use env_file::parse as parse_env_file;
pub use init::Init;
pub use manager::report::{
    Service, StartCommand, is_active, is_scheduled, service_of, starts_at_boot, unit_of,
    unit_reports,
};
pub use unit_file::assignments as parse_unit_file;
pub use words::split as split_words;

const PIPE_BYTES: usize = 64 << 10;

/// Looks up this crate's programs by name.
#[inline(never)]
pub fn find_program(name: &str) -> Option<Program> {
    Some(match name {
        "apt" | "apt-get" => |process| Box::pin(apt::apt(process)),
        "apt-mark" => |process| Box::pin(apt::apt_mark(process)),
        "crontab" => |process| Box::pin(cron::crontab(process)),
        "journalctl" => |process| Box::pin(journalctl::journalctl(process)),
        "logger" => |process| Box::pin(wrappers::logger(process)),
        "reboot" | "shutdown" => |process| Box::pin(wrappers::reboot(process)),
        "run-parts" => |process| Box::pin(cron::run_parts(process)),
        "service" => |process| Box::pin(wrappers::service(process)),
        "systemctl" => |process| Box::pin(systemctl::systemctl(process)),
        "systemd-analyze" => |process| Box::pin(analyze::analyze(process)),
        _ => return None,
    })
}

/// All options of `systemctl` or `journalctl`.
pub fn program_options(name: &str) -> Option<&'static Options> {
    match name {
        "systemctl" => Some(&systemctl::SYSTEMCTL),
        "journalctl" => Some(&journalctl::JOURNALCTL),
        _ => None,
    }
}

/// The names of a machine's unit files, sorted.
pub fn unit_files(files: &dyn Files) -> Vec<String> {
    config::search::installed_units(files)
}

/// Whether a list of words, separated by spaces, contains `word`.
fn is_listed(list: &str, word: &str) -> bool {
    list.split(' ').any(|known| known == word)
}

/// Unlike coreutils, systemd's programs print no `--help` hint.
fn option_error(name: &str, refused: &OptionError) -> String {
    let text = posix::coreutils_option_error(name, refused);
    text.split_inclusive('\n').next().unwrap_or_default().into()
}

/// Prints a line on standard error, without the program's name, and returns `status`.
async fn fail(process: &Process, status: i32, text: &str) -> ToolResult {
    process.eprint(format!("{text}\n")).await?;
    Ok(status)
}

/// The names of exit statuses: the LSB's, and those of systemd's own steps before `exec`.
const STATUSES: [(i32, &str); 21] = [
    (0, "SUCCESS"),
    (1, "FAILURE"),
    (2, "INVALIDARGUMENT"),
    (3, "NOTIMPLEMENTED"),
    (4, "NOPERMISSION"),
    (5, "NOTINSTALLED"),
    (6, "NOTCONFIGURED"),
    (7, "NOTRUNNING"),
    (75, "TEMPFAIL"),
    (200, "CHDIR"),
    (203, "EXEC"),
    (209, "STDOUT"),
    (216, "GROUP"),
    (217, "USER"),
    (222, "STDERR"),
    (226, "NAMESPACE"),
    (233, "RUNTIME_DIRECTORY"),
    (238, "STATE_DIRECTORY"),
    (239, "CACHE_DIRECTORY"),
    (240, "LOGS_DIRECTORY"),
    (241, "CONFIGURATION_DIRECTORY"),
];

fn status_number(name: &str) -> Option<i32> {
    STATUSES.iter().find(|(_, known)| *known == name).map(|(number, _)| *number)
}

/// `exited` or `killed`, with the number and the name of the status or signal.
fn describe_exit(end: ProcessEnd) -> (&'static str, i32, &'static str) {
    match end {
        ProcessEnd::Status(status) => {
            let known = STATUSES.iter().find(|(number, _)| *number == status);
            ("exited", status, known.map_or("n/a", |(_, name)| name))
        }
        ProcessEnd::Signal(signal) => {
            let known = posix::SIGNALS.iter().find(|(_, number)| *number == signal);
            ("killed", signal, known.map_or("n/a", |(name, _)| name))
        }
    }
}
