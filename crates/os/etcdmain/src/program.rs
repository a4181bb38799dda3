//! The steps of `etcd` before it opens its data directory (`startEtcdOrProxyV2`).

use posix::Exit;
use proto::{Profile, Release};

use crate::flags::{EtcdFlags, FlagError};
use crate::log::Log;
use crate::system::System;
use crate::{table, tls};

/// Reads the arguments after the program's name and the environment, and opens the log.
///
/// # Errors
/// The exit status, after `--help`, `--version` or the error has been printed.
pub async fn configure<'s>(
    system: &'s dyn System,
    words: &[String],
    env: &[(String, String)],
) -> Result<(EtcdFlags, Log<'s>), Exit> {
    let read = |path: &str| system.files().read_file(path);
    let flags =
        match EtcdFlags::parse_for_release(system.release(), system.host(), words, env, &read) {
            Ok(flags) => flags,
            Err(error) => return Err(Exit(report_flag_error(system, error).await?)),
        };
    let log = match Log::open(system, &flags) {
        Ok(log) => log,
        Err(text) => {
            return Err(Exit(report_flag_error(system, FlagError::EarlyConfig(text)).await?));
        }
    };
    log.warn_deprecation().await?;
    for note in &flags.notes {
        log.startup_note(note).await?;
    }
    if log.is_capnslog() {
        log.startup_banner(&flags).await?;
    }
    Ok((flags, log))
}

/// Logs the lines that follow the check of the data directory's contents.
///
/// # Errors
/// The log's pipe is closed.
pub async fn log_start(log: &Log<'_>, flags: &EtcdFlags) -> Result<(), Exit> {
    tls::warn_ignored_settings(log, flags).await?;
    if !log.is_capnslog() {
        log.startup_banner(flags).await?;
    }
    Ok(())
}

/// Prints why no member starts, and returns the exit status.
async fn report_flag_error(system: &dyn System, error: FlagError) -> Result<i32, Exit> {
    let log = Log::unconfigured(system);
    let release = system.release();
    if let Some(text) = error.text() {
        system.on_invalid_flags(&text);
    }
    match error {
        FlagError::Help => {
            system.print(false, format_usage(release, &system.flag_table())).await.map(|()| 0)
        }
        FlagError::Version => system.print(false, format_version(release)).await.map(|()| 0),
        FlagError::Syntax(text) => system.print(true, format!("{text}\n{USAGE}")).await.map(|()| 2),
        FlagError::Config(text) => log.invalid_config(&text, false).await.map(|()| 1),
        FlagError::EarlyConfig(text) => log.invalid_config(&text, true).await.map(|()| 1),
        FlagError::MissingAdvertiseUrls => log.missing_advertise_urls().await.map(|()| 1),
        FlagError::Shadowed(variable) => {
            system.on_shadowed_variable(&variable);
            log.shadowed_variable(&variable).await.map(|()| 1)
        }
        FlagError::Plain(text) => {
            let is_panic = text.starts_with("panic");
            if is_panic {
                log.warn_deprecation().await?;
            }
            let status = if is_panic { 2 } else { 1 };
            system.print(true, text).await.map(|()| status)
        }
        FlagError::Unsupported(feature) => {
            system.print(true, format!("etcd: {feature}: not in this lab\n")).await.map(|()| 1)
        }
    }
}

const USAGE: &str = "\
Usage:

  etcd [flags]
    Start an etcd server.

  etcd --version
    Show the version of etcd.

";

/// The usage text, with the default and the meaning of every flag of the release.
fn format_usage(release: Release, flag_table: &str) -> String {
    let mut usage = format!("{USAGE}Flags:\n\n");
    for flag in flag_table::parse(flag_table, flag_table::Program::Etcd) {
        if table::find_flag(release, flag.name).is_some() {
            let default = flag.default_in(release.profile.minor_version());
            usage +=
                &format!("  --{} '{default}'\n    {}\n", flag.name, flag.meaning.replace('`', "'"));
        }
    }
    usage + "\n"
}

fn format_version(release: Release) -> String {
    let go = match release.profile {
        Profile::V3_3 => "go1.12.17",
        Profile::V3_4 => "go1.19.8",
        Profile::V3_5 => "go1.16.3",
        Profile::V3_6 => "go1.26.8",
        Profile::V3_7 => "go1.26.8",
    };
    format!(
        "etcd Version: {}\nGit SHA: Not provided (use ./build instead of go build)\n\
         Go Version: {go}\nGo OS/Arch: linux/amd64\n",
        release
    )
}
