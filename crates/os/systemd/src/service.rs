//! A service's configuration, loaded from its unit files with systemd's defaults.

use posix::{Files, Kernel, Kind, SIGCONT, path};

use crate::settings::{Effect, effect};
use crate::unit_file::{Setting, read};
use crate::words::{specified, split};

/// The search path for unit files, in order of precedence.
const UNIT_DIRS: [&str; 4] = [
    "/etc/systemd/system",
    "/run/systemd/system",
    "/usr/local/lib/systemd/system",
    "/lib/systemd/system",
];

/// When a service counts as started.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Type {
    Simple,
    Exec,
    /// When the service reports readiness.
    Notify,
    Oneshot,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Restart {
    No,
    Always,
    OnSuccess,
    OnFailure,
    OnAbnormal,
    OnAbort,
}

impl Type {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Type::Simple => "simple",
            Type::Exec => "exec",
            Type::Notify => "notify",
            Type::Oneshot => "oneshot",
        }
    }
}

impl Restart {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Restart::No => "no",
            Restart::Always => "always",
            Restart::OnSuccess => "on-success",
            Restart::OnFailure => "on-failure",
            Restart::OnAbnormal => "on-abnormal",
            Restart::OnAbort => "on-abort",
        }
    }
}

/// A command line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Command {
    pub(crate) words: Vec<String>,
    /// Its failure changes nothing.
    pub(crate) may_fail: bool,
}

#[derive(Clone, Debug)]
pub(crate) struct Service {
    pub(crate) description: String,
    pub(crate) documentation: Vec<String>,
    pub(crate) kind: Type,
    pub(crate) start_pre: Vec<Command>,
    pub(crate) start: Vec<Command>,
    pub(crate) reload: Vec<Command>,
    pub(crate) stop: Vec<Command>,
    pub(crate) restart: Restart,
    pub(crate) restart_us: u64,
    pub(crate) timeout_start_us: u64,
    pub(crate) timeout_stop_us: u64,
    pub(crate) limit_us: u64,
    pub(crate) limit_burst: usize,
    pub(crate) remains: bool,
    pub(crate) kill_signal: i32,
    pub(crate) user: String,
    pub(crate) cwd: String,
    pub(crate) identifier: String,
    pub(crate) env: Vec<(String, String)>,
    /// Paths, each with whether it may be missing.
    pub(crate) env_files: Vec<(String, bool)>,
    /// Paths of the directories to create for the service.
    pub(crate) directories: Vec<String>,
    /// Paths that must exist, or must not.
    pub(crate) conditions: Vec<(String, bool)>,
    pub(crate) wanted_by: Vec<String>,
    pub(crate) has_install: bool,
}

impl Service {
    /// Sends the kill signal, followed by SIGCONT so that stopped processes can handle it.
    pub(crate) fn terminate(&self, kernel: &dyn Kernel, pid: u32) {
        kernel.signal_tree(pid, self.kill_signal);
        kernel.signal_tree(pid, SIGCONT);
    }
}

const SECOND_US: u64 = 1_000_000;

impl Default for Service {
    fn default() -> Service {
        Service {
            description: String::new(),
            documentation: Vec::new(),
            kind: Type::Simple,
            start_pre: Vec::new(),
            start: Vec::new(),
            reload: Vec::new(),
            stop: Vec::new(),
            restart: Restart::No,
            restart_us: 100_000,
            timeout_start_us: 90 * SECOND_US,
            timeout_stop_us: 90 * SECOND_US,
            limit_us: 10 * SECOND_US,
            limit_burst: 5,
            remains: false,
            kill_signal: posix::SIGTERM,
            user: String::new(),
            cwd: String::new(),
            identifier: String::new(),
            env: Vec::new(),
            env_files: Vec::new(),
            directories: Vec::new(),
            conditions: Vec::new(),
            wanted_by: Vec::new(),
            has_install: false,
        }
    }
}

/// A unit as it was read from its files.
#[derive(Clone, Debug)]
pub(crate) struct Loaded {
    /// Path and contents of the unit file, followed by its drop-ins.
    pub(crate) files: Vec<(String, String)>,
    /// The configuration, or the error that makes the unit unusable.
    pub(crate) service: Result<Service, String>,
    /// Warnings about the files, for the journal.
    pub(crate) problems: Vec<String>,
}

/// The files of a unit as they are now; none if there is no such unit.
pub(crate) fn files(files: &dyn Files, unit: &str) -> Vec<(String, String)> {
    let text = |path: &str| {
        files.read(path.as_bytes()).ok().map(|b| String::from_utf8_lossy(&b).into_owned())
    };
    let own = UNIT_DIRS.iter().map(|directory| format!("{directory}/{unit}"));
    let Some(own) = own.into_iter().find_map(|path| Some((path.clone(), text(&path)?))) else {
        return Vec::new();
    };
    let mut all = vec![own];
    for directory in UNIT_DIRS.iter().rev() {
        let directory = format!("{directory}/{unit}.d");
        let names = files.list(directory.as_bytes());
        let dropped = names.iter().filter(|name| name.ends_with(b".conf"));
        for path in dropped.map(|name| path::join(&directory, name).into_text()) {
            all.extend(text(&path).map(|text| (path, text)));
        }
    }
    all
}

/// The units that have files, in the order of their names.
pub(crate) fn installed(files: &dyn Files) -> Vec<String> {
    let mut all = Vec::new();
    for directory in UNIT_DIRS {
        let names = files.list(directory.as_bytes()).into_iter().filter(|name| {
            let is_directory =
                matches!(files.kind(&path::join(directory, name)), Ok(Kind::Directory));
            name.ends_with(b".service") && !is_directory
        });
        all.extend(names.map(posix::ByteString::into_text));
    }
    all.sort();
    all.dedup();
    all
}

pub(crate) fn load(sources: Vec<(String, String)>, unit: &str, host: &str) -> Loaded {
    let mut loading = Loading { unit, host, service: Service::default(), is_fatal: false };
    let mut problems = Vec::new();
    for (path, text) in &sources {
        let (settings, mut found) = read(text);
        for setting in &settings {
            let told = loading.take(setting).err().map(|why| (setting.line, why));
            found.extend(told);
        }
        found.sort_by_key(|(line, _)| *line);
        problems.extend(found.iter().map(|(line, why)| format!("{path}:{line}: {why}")));
    }
    let service = loading.service;
    let is_oneshot = service.kind == Type::Oneshot;
    let refusal = if loading.is_fatal {
        Some("Unit configuration has fatal error, unit will not be started.")
    } else if service.start.is_empty() && (!is_oneshot || service.stop.is_empty()) {
        Some("Service has no ExecStart=, ExecStop=, or SuccessAction=. Refusing.")
    } else if service.start.len() > 1 && !is_oneshot {
        Some(
            "Service has more than one ExecStart= setting, which is only allowed for Type=oneshot services. Refusing.",
        )
    } else {
        None
    };
    let service = refusal.map_or(Ok(service), |why| Err(why.to_string()));
    Loaded { files: sources, service, problems }
}

struct Loading<'u> {
    unit: &'u str,
    host: &'u str,
    service: Service,
    /// An error makes the unit unusable.
    is_fatal: bool,
}

impl Loading<'_> {
    /// Applies a setting. The error is a warning for the journal.
    fn take(&mut self, setting: &Setting) -> Result<(), String> {
        let Setting { section, key, value, .. } = setting;
        match effect(section, key) {
            Effect::Obeyed => self.set(key, value),
            Effect::Idle if key.starts_with("Limit") && !is_limit(value) => {
                Err(format!("Failed to parse resource value, ignoring: {value}"))
            }
            Effect::Idle => Ok(()),
            Effect::Absent => {
                Err(format!("{key}= in section [{section}] is not in this lab, ignoring."))
            }
            Effect::Unknown => {
                Err(format!("Unknown key '{key}' in section [{section}], ignoring."))
            }
        }
    }

    /// Sets a value. The error is systemd's warning for an invalid one.
    fn set(&mut self, key: &str, value: &str) -> Result<(), String> {
        let specified = |text: &str| specified(text, self.unit, self.host);
        let command = || command(&specified(value));
        let time = || {
            let what = match key {
                "TimeoutStartSec" | "TimeoutSec" => format!("{key}= parameter"),
                "TimeoutStopSec" => "time value".into(),
                _ => "sec value".into(),
            };
            time_us(value).ok_or(format!("Failed to parse {what}, ignoring: {value}"))
        };
        // A timeout of 0 disables the timeout.
        let timeout = || time().map(|us| if us == 0 { u64::MAX } else { us });
        let words =
            || split(&specified(value)).map_err(|()| format!("Invalid syntax, ignoring: {value}"));
        let service = &mut self.service;
        let commands = match key {
            "ExecStart" => Some(&mut service.start),
            "ExecStartPre" => Some(&mut service.start_pre),
            "ExecReload" => Some(&mut service.reload),
            "ExecStop" => Some(&mut service.stop),
            _ => None,
        };
        if let Some(commands) = commands {
            if value.is_empty() {
                commands.clear();
            } else {
                commands.push(command().map_err(|(why, is_fatal)| {
                    self.is_fatal |= is_fatal;
                    why
                })?);
            }
            return Ok(());
        }
        match key {
            "Description" => service.description = specified(value),
            "Documentation" => {
                service.documentation.extend(value.split_whitespace().map(String::from))
            }
            "Type" => {
                service.kind = match value {
                    "simple" => Type::Simple,
                    "exec" => Type::Exec,
                    "notify" => Type::Notify,
                    "oneshot" => Type::Oneshot,
                    "forking" | "dbus" | "idle" => {
                        return Err(format!("Type={value} is not in this lab, ignoring."));
                    }
                    _ => return Err(format!("Failed to parse service type, ignoring: {value}")),
                }
            }
            "Restart" => {
                service.restart = match value {
                    "no" => Restart::No,
                    "always" => Restart::Always,
                    "on-success" => Restart::OnSuccess,
                    "on-failure" => Restart::OnFailure,
                    "on-abnormal" | "on-watchdog" => Restart::OnAbnormal,
                    "on-abort" => Restart::OnAbort,
                    _ => {
                        return Err(format!(
                            "Failed to parse service restart specifier, ignoring: {value}"
                        ));
                    }
                }
            }
            "RestartSec" => service.restart_us = time()?,
            "TimeoutStartSec" => service.timeout_start_us = timeout()?,
            "TimeoutStopSec" => service.timeout_stop_us = timeout()?,
            "TimeoutSec" => {
                service.timeout_start_us = timeout()?;
                service.timeout_stop_us = service.timeout_start_us;
            }
            "StartLimitIntervalSec" | "StartLimitInterval" => service.limit_us = time()?,
            "StartLimitBurst" => {
                let number = value.parse();
                service.limit_burst = number
                    .map_err(|_| format!("Failed to parse unsigned value, ignoring: {value}"))?;
            }
            "RemainAfterExit" => {
                let known = boolean(value);
                service.remains =
                    known.ok_or(format!("Failed to parse boolean value, ignoring: {value}"))?;
            }
            "KillSignal" => {
                let signal = posix::signal_number(value);
                service.kill_signal =
                    signal.ok_or(format!("Failed to parse signal name, ignoring: {value}"))?;
            }
            "User" => service.user = specified(value),
            "WorkingDirectory" => {
                let directory = specified(value);
                if !directory.trim_start_matches('-').starts_with(['/', '~'])
                    && !directory.is_empty()
                {
                    self.is_fatal = true;
                    return Err(format!("WorkingDirectory= path is not absolute: {directory}"));
                }
                service.cwd = directory;
            }
            "SyslogIdentifier" => service.identifier = specified(value),
            "Environment" if value.is_empty() => service.env.clear(),
            "Environment" => {
                for word in words()? {
                    match word.split_once('=') {
                        Some((name, value)) => service.env.push((name.into(), value.into())),
                        None => {
                            return Err(format!(
                                "Invalid environment assignment, ignoring: {word}"
                            ));
                        }
                    }
                }
            }
            "EnvironmentFile" if value.is_empty() => service.env_files.clear(),
            "EnvironmentFile" => {
                let path = specified(value);
                let (path, may_miss) = match path.strip_prefix('-') {
                    Some(path) => (path.to_string(), true),
                    None => (path, false),
                };
                if !path.starts_with('/') {
                    return Err(format!("EnvironmentFile= path is not absolute, ignoring: {path}"));
                }
                service.env_files.push((path, may_miss));
            }
            "StateDirectory" | "RuntimeDirectory" => {
                let base = if key == "StateDirectory" { "/var/lib" } else { "/run" };
                for name in words()? {
                    if name.starts_with('/') {
                        return Err(format!("{key}= path is absolute, ignoring: {name}"));
                    }
                    service.directories.push(format!("{base}/{name}"));
                }
            }
            "ConditionPathExists" | "AssertPathExists" => {
                let path = value.strip_prefix('!');
                service.conditions.push((path.unwrap_or(value).into(), path.is_none()));
            }
            "WantedBy" | "RequiredBy" => {
                service.has_install = true;
                service.wanted_by.extend(value.split_whitespace().map(String::from));
            }
            _ => return Err(format!("{key}= is not in this lab, ignoring.")),
        }
        Ok(())
    }
}

/// Parses a command line. The error includes whether it is fatal for the unit.
fn command(text: &str) -> Result<Command, (String, bool)> {
    let marks = text.find(|c: char| !"-@:+!".contains(c)).unwrap_or(text.len());
    let (marks, rest) = text.split_at(marks);
    let unbalanced = |()| (format!("Unbalanced quoting, ignoring: \"{text}\""), true);
    let words = split(rest).map_err(unbalanced)?;
    match words.first() {
        Some(name) if name.contains('/') && !name.starts_with('/') => {
            Err((format!("Neither a valid executable name nor an absolute path: {name}"), true))
        }
        Some(_) => Ok(Command { words, may_fail: marks.contains('-') }),
        None => Err((format!("Empty path in command line, ignoring: '{text}'"), false)),
    }
}

/// `65536`, `1G`, `1024:infinity`.
fn is_limit(text: &str) -> bool {
    text.split(':').all(|part| {
        let number = part.trim_start_matches(['+', '-']).trim_end_matches(char::is_alphabetic);
        part == "infinity" || !number.is_empty() && number.bytes().all(|byte| byte.is_ascii_digit())
    })
}

pub(crate) fn boolean(text: &str) -> Option<bool> {
    match text.to_ascii_lowercase().as_str() {
        "1" | "yes" | "y" | "true" | "t" | "on" => Some(true),
        "0" | "no" | "n" | "false" | "f" | "off" => Some(false),
        _ => None,
    }
}

/// `5`, `1min 30s`, `infinity`.
fn time_us(text: &str) -> Option<u64> {
    if text == "infinity" {
        return Some(u64::MAX);
    }
    let (mut rest, mut sum) = (text.trim(), 0u64);
    while !rest.is_empty() {
        let end = rest.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(rest.len());
        let (number, after) = rest.split_at(end);
        let after = after.trim_start();
        let end = after.find(|c: char| !c.is_ascii_alphabetic()).unwrap_or(after.len());
        let (unit, after) = after.split_at(end);
        let us = match unit {
            "us" | "usec" => 1.0,
            "ms" | "msec" => 1e3,
            "" | "s" | "sec" | "second" | "seconds" => 1e6,
            "m" | "min" | "minute" | "minutes" => 60e6,
            "h" | "hr" | "hour" | "hours" => 3_600e6,
            "d" | "day" | "days" => 86_400e6,
            _ => return None,
        };
        sum = sum.saturating_add((number.parse::<f64>().ok()? * us) as u64);
        rest = after.trim_start();
    }
    (!text.trim().is_empty()).then_some(sum)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn loaded(text: &str) -> Loaded {
        load(vec![("/etc/systemd/system/x.service".into(), text.into())], "x.service", "m")
    }

    #[test]
    fn unit_file_errors_match_systemd() {
        // As `systemd-analyze verify` of 252 answers.
        let unit = loaded("[Unit]\nDescription=x\n[Service]\nExec=/bin/true\n");
        assert_eq!(
            unit.problems,
            ["/etc/systemd/system/x.service:4: Unknown key 'Exec' in section [Service], ignoring."]
        );
        assert!(unit.service.is_err_and(|why| why.starts_with("Service has no ExecStart=")));
        let unit = loaded("[Service]\nType=foo\nRestart=yes\nNonsense\nExecStart=/bin/true\n");
        let told: Vec<&str> = unit.problems.iter().filter_map(|it| it.split(": ").nth(1)).collect();
        assert!(told.contains(&"Failed to parse service type, ignoring"), "{told:?}");
        assert!(told.contains(&"Failed to parse service restart specifier, ignoring"), "{told:?}");
        assert!(told.contains(&"Missing '=', ignoring line."), "{told:?}");
    }

    #[test]
    fn zero_disables_restart_delay_timeout_and_start_limit() {
        let text = "[Unit]\nStartLimitIntervalSec=0\n[Service]\nExecStart=/bin/true\nRestartSec=0\n\
                    TimeoutStartSec=0\n";
        let service = loaded(text).service.expect("it can be used");
        assert_eq!((service.restart_us, service.limit_us), (0, 0));
        assert_eq!(service.timeout_start_us, u64::MAX);
    }

    #[test]
    fn an_unsupported_setting_is_reported() {
        let unit = loaded("[Service]\nExecStart=/bin/true\nExecStartPost=/bin/true\nGroup=etcd\n");
        let why = "ExecStartPost= in section [Service] is not in this lab, ignoring.";
        assert_eq!(unit.problems, [format!("/etc/systemd/system/x.service:3: {why}")]);
    }

    #[test]
    fn times_have_units() {
        for (text, us) in [
            ("5", 5_000_000),
            ("1min 30s", 90_000_000),
            ("100ms", 100_000),
            ("1.5h", 5_400_000_000),
        ] {
            assert_eq!(time_us(text), Some(us), "{text}");
        }
        assert_eq!((time_us("x"), time_us(""), time_us("infinity")), (None, None, Some(u64::MAX)));
    }
}
