//! The flags that configure the log (`setupLogging` in `embed/config_logging.go`).

use proto::Profile;

use crate::raw_flags::{FlagError, RawFlags};

/// zap's levels, from the lowest.
const ZAP_LEVELS: [&str; 7] = ["debug", "info", "warn", "error", "dpanic", "panic", "fatal"];
/// capnslog's levels by their first letter, from the lowest.
const CAPNSLOG_LEVELS: &str = "TDINWEC";

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct LogFlags {
    pub(super) is_zap: bool,
    pub(super) is_console: bool,
    /// `default`, `stderr`, `stdout`, `systemd/journal` or a file.
    pub(super) outputs: Vec<String>,
    /// The position in [`ZAP_LEVELS`] of the lowest level that is logged.
    level: usize,
    /// `--log-package-levels`: a package or `*`, and the letter of its level.
    packages: Vec<(String, char)>,
}

impl LogFlags {
    pub(super) fn new(profile: Profile) -> LogFlags {
        let is_zap = profile >= Profile::V3_5;
        let outputs = vec!["default".into()];
        LogFlags { is_zap, is_console: false, outputs, level: 1, packages: Vec::new() }
    }

    pub(crate) fn from_raw(profile: Profile, given: &RawFlags) -> Result<LogFlags, FlagError> {
        let error = |text: String| Err(FlagError::EarlyConfig(text));
        let mut flags = LogFlags::new(profile);
        match given.text("logger") {
            None => {}
            Some("zap") => flags.is_zap = true,
            Some("capnslog") if !flags.is_zap => {}
            Some("capnslog") => return error("--logger=capnslog is removed in v3.5".into()),
            Some(other) => return error(format!("unknown logger option {other:?}")),
        }
        let outputs = ["log-outputs", "log-output"].map(|name| given.list(name));
        if let Some(outputs) = outputs.into_iter().find(|list| !list.is_empty()) {
            flags.outputs = outputs;
            flags.outputs.sort();
            flags.outputs.dedup();
        }
        flags.check_outputs().or_else(|text| error(text).map(drop))?;
        let level = given.text("log-level").filter(|level| !level.is_empty()).unwrap_or("info");
        let level = if given.is_on("debug") { "debug" } else { level };
        // The zap that 3.7 is built with has this alias.
        let is_alias = profile >= Profile::V3_7 && level.eq_ignore_ascii_case("warning");
        let level = if is_alias { "warn" } else { level };
        let known = ZAP_LEVELS.iter().position(|known| known.eq_ignore_ascii_case(level));
        flags.level = known.ok_or_else(|| {
            let message =
                if profile >= Profile::V3_5 { "unrecognized level:" } else { "unknown level" };
            FlagError::Plain(format!("panic: {message} {level:?}\n\ngoroutine 1 [running]:\n"))
        })?;
        flags.is_console = match given.text("log-format").unwrap_or_default() {
            "" | "json" => false,
            "console" => true,
            other => {
                return error(format!(
                    "unknown log format: {other}, supported values json, console"
                ));
            }
        };
        for pair in given.list("log-package-levels") {
            let Some((package, level)) = pair.split_once('=') else { continue };
            let letter = level.chars().next().filter(|letter| CAPNSLOG_LEVELS.contains(*letter));
            flags.packages.extend(letter.map(|letter| (package.to_string(), letter)));
        }
        Ok(flags)
    }

    fn check_outputs(&self) -> Result<(), String> {
        match &self.outputs[..] {
            [one] if self.is_zap || ["default", "stderr", "stdout"].contains(&one.as_str()) => {
                Ok(())
            }
            [one] => Err(format!(
                r#"unknown log-output {one:?} (only supports "default", "stderr", "stdout")"#
            )),
            all if !self.is_zap => {
                let all = all.join("\" \"");
                Err(format!(
                    "--logger=capnslog supports only 1 value in '--log-outputs', got [\"{all}\"]"
                ))
            }
            all if all.iter().any(|output| output == "default") => {
                Err(r#"multi logoutput for "default" is not supported yet"#.into())
            }
            _ => Ok(()),
        }
    }

    pub(super) fn is_level_enabled(&self, level: &str) -> bool {
        ZAP_LEVELS[self.level..].contains(&level)
    }

    pub(super) fn is_capnslog_level_enabled(&self, level: char, package: &str) -> bool {
        let of = |name: &str| self.packages.iter().rfind(|(own, _)| own == name).map(|it| it.1);
        let global = ['D', 'I', 'W', 'E', 'C', 'C', 'C'][self.level];
        CAPNSLOG_LEVELS.find(level)
            >= CAPNSLOG_LEVELS.find(of(package).or(of("*")).unwrap_or(global))
    }
}
