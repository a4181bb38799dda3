//! A unit's configuration: its files, the values parsed from them, and the checks that make systemd
//! refuse a unit.

pub(crate) mod search;
pub(crate) mod settings;
mod values;

use std::collections::BTreeMap;

use crate::journal::{ERR, WARNING};
use crate::names::{self, Specifiers};
use crate::time::parse_span;
use crate::unit_file::{self, Line};
use search::SourceFile;
use values::Parser;

/// systemd's load state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum LoadState {
    Loaded,
    #[default]
    NotFound,
    Masked,
    BadSetting,
    /// The file has a syntax error. Holds the C library's message.
    Error(&'static str),
}

impl LoadState {
    pub(crate) fn name(self) -> &'static str {
        match self {
            LoadState::Loaded => "loaded",
            LoadState::NotFound => "not-found",
            LoadState::Masked => "masked",
            LoadState::BadSetting => "bad-setting",
            LoadState::Error(_) => "error",
        }
    }

    /// The reason why a unit in this state cannot be started.
    pub(crate) fn start_error(self, unit: &str) -> String {
        match self {
            LoadState::Loaded | LoadState::NotFound => format!("Unit {unit} not found."),
            LoadState::Masked => format!("Unit {unit} is masked."),
            LoadState::BadSetting => format!("Unit {unit} has a bad unit file setting."),
            LoadState::Error(why) => format!(
                "Unit {unit} failed to load properly, please adjust/correct and reload service \
                 manager: {why}"
            ),
        }
    }
}

/// A command line of `ExecStart=` or a similar setting.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ExecCommand {
    /// The setting that it belongs to.
    pub(crate) key: String,
    /// The special characters before the program: `-`, `+`, `!`, `:` and `@`.
    pub(crate) prefixes: String,
    pub(crate) program: String,
    pub(crate) args: Vec<String>,
}

impl ExecCommand {
    pub(crate) fn line(&self) -> String {
        self.args.iter().fold(self.program.clone(), |line, word| line + " " + word)
    }
}

#[derive(Debug, Default)]
pub(crate) struct Config {
    pub(crate) load: LoadState,
    /// The unit file, followed by its drop-ins.
    pub(crate) sources: Vec<SourceFile>,
    /// Valid values by setting, with specifiers expanded.
    values: BTreeMap<String, Vec<String>>,
    commands: Vec<ExecCommand>,
    /// Conditions and assertions in order, as key and value.
    pub(crate) conditions: Vec<(String, String)>,
    /// Values by setting that the lab does not obey.
    pub(crate) unsupported: BTreeMap<String, String>,
    /// Messages about the files, each with its priority.
    pub(crate) problems: Vec<(u8, String)>,
}

impl Config {
    /// The configuration of a unit that has no file.
    pub(crate) fn built_in() -> Config {
        Config { load: LoadState::Loaded, ..Config::default() }
    }

    pub(crate) fn parse(sources: Vec<SourceFile>, specifiers: &Specifiers) -> Config {
        let unit = &specifiers.unit;
        let load = match sources.first() {
            None => return Config::default(),
            Some(fragment) if fragment.bytes.is_empty() => LoadState::Masked,
            Some(_) => LoadState::Loaded,
        };
        let mut config = Config { load, ..Config::default() };
        for (at, source) in sources.iter().enumerate() {
            if config.load == LoadState::Loaded {
                let load = config.load_source(source, specifiers);
                // An error in a drop-in only skips the rest of that file.
                config.load = if at == 0 { load } else { LoadState::Loaded };
            }
        }
        config.add_defaults(unit);
        let refusal = match config.load {
            LoadState::BadSetting => {
                Some("Unit configuration has fatal error, unit will not be started.".into())
            }
            LoadState::Loaded => {
                config.validation_error(unit).map(|why| format!("{why} Refusing."))
            }
            _ => None,
        };
        if let Some(why) = refusal {
            config.problems.push((ERR, format!("{unit}: {why}")));
            config.load = LoadState::BadSetting;
        }
        Config { sources, ..config }
    }

    fn load_source(&mut self, source: &SourceFile, specifiers: &Specifiers) -> LoadState {
        let sections: &[&str] = match names::unit_type(&specifiers.unit) {
            "service" => &["Unit", "Install", "Service"],
            "timer" => &["Unit", "Install", "Timer"],
            _ => &["Unit", "Install"],
        };
        for (number, line) in unit_file::parse(&source.bytes, sections) {
            let mut parser = Parser { config: self, specifiers, warnings: Vec::new() };
            let result = match line {
                Line::Setting { section, key, value } => parser
                    .apply_setting(section, &key, &value)
                    .map_err(|why| (why, LoadState::BadSetting)),
                Line::Ignored(why) => {
                    parser.warnings.push(why);
                    Ok(())
                }
                Line::Fatal(why, error) => Err((why, LoadState::Error(error))),
            };
            let warnings = parser.warnings;
            let place = format!("{}:{number}", source.path);
            self.problems.extend(warnings.iter().map(|why| (WARNING, format!("{place}: {why}"))));
            if let Err((why, load)) = result {
                self.problems.push((ERR, format!("{place}: {why}")));
                return load;
            }
        }
        LoadState::Loaded
    }

    /// Sets the defaults that depend on other settings.
    fn add_defaults(&mut self, unit: &str) {
        if self.commands("ExecStart").next().is_none() {
            self.set_default("Type", "oneshot");
        }
        match self.text_value("Type") {
            "oneshot" => self.set_default("TimeoutStartSec", "infinity"),
            "notify" if self.text_value("NotifyAccess") != "all" => {
                self.set("NotifyAccess", "main")
            }
            kind @ ("forking" | "dbus") => {
                self.unsupported.insert("Type".into(), kind.into());
            }
            _ => {}
        }
        if let Some(stem) = unit.strip_suffix(".timer") {
            self.set_default("Unit", &format!("{stem}.service"));
        }
    }

    fn validation_error(&self, unit: &str) -> Option<&'static str> {
        let [starts, stops] = ["ExecStart", "ExecStop"].map(|key| self.commands(key).count());
        let is_oneshot = self.text_value("Type") == "oneshot";
        Some(match names::unit_type(unit) {
            "timer" if !self.values.keys().any(|key| self.is_timer_value(key)) => {
                "Timer unit lacks value setting."
            }
            kind if kind != "service" => return None,
            _ if starts + stops == 0 => "Service has no ExecStart=, ExecStop=, or SuccessAction=.",
            _ if starts == 0 && !is_oneshot => {
                "Service has no ExecStart= setting, which is only allowed for Type=oneshot services."
            }
            _ if starts == 0 && !self.bool_value("RemainAfterExit") => {
                "Service has no ExecStart= and no SuccessAction= settings and does not have \
                 RemainAfterExit=yes set."
            }
            _ if starts > 1 && !is_oneshot => {
                "Service has more than one ExecStart= setting, which is only allowed for \
                 Type=oneshot services."
            }
            _ if is_oneshot && matches!(self.text_value("Restart"), "always" | "on-success") => {
                "Service has Restart= set to either always or on-success, which isn't allowed for \
                 Type=oneshot services."
            }
            _ if is_oneshot && !self.list_value("RestartForceExitStatus").is_empty() => {
                "Service has RestartForceExitStatus= set, which isn't allowed for Type=oneshot \
                 services."
            }
            _ if self.text_value("Type") == "dbus" && !self.unsupported.contains_key("BusName") => {
                "Service is of type D-Bus but no D-Bus service name has been specified."
            }
            _ => return None,
        })
    }

    fn is_timer_value(&self, key: &str) -> bool {
        settings::find(Some("Timer"), key).is_some_and(|row| row.syntax == settings::Syntax::Timer)
    }

    fn set(&mut self, key: &str, value: &str) {
        self.values.insert(key.into(), vec![value.into()]);
    }

    fn set_default(&mut self, key: &str, value: &str) {
        if !self.values.contains_key(key) {
            self.set(key, value);
        }
    }

    /// Appends to a list.
    pub(crate) fn append_value(&mut self, key: &str, value: String) {
        self.values.entry(key.into()).or_default().push(value);
    }

    /// The path of the unit file.
    pub(crate) fn fragment_path(&self) -> &str {
        self.sources.first().map_or("", |source| &source.path)
    }

    pub(crate) fn list_value(&self, key: &str) -> &[String] {
        self.values.get(key).map_or(&[], Vec::as_slice)
    }

    /// The items of several lists, whose keys are separated by spaces.
    pub(crate) fn list_values<'a>(&'a self, keys: &'a str) -> impl Iterator<Item = &'a String> {
        keys.split(' ').flat_map(|key| self.list_value(key))
    }

    /// A single value, or its default.
    pub(crate) fn text_value(&self, key: &str) -> &str {
        self.list_value(key).last().map_or(settings::default_value(key), String::as_str)
    }

    pub(crate) fn bool_value(&self, key: &str) -> bool {
        self.text_value(key) == "yes"
    }

    pub(crate) fn span_us(&self, key: &str) -> u64 {
        parse_span(self.text_value(key)).unwrap_or(0)
    }

    pub(crate) fn mode_value(&self, key: &str) -> u32 {
        u32::from_str_radix(self.text_value(key), 8).unwrap_or(0)
    }

    pub(crate) fn commands<'a>(&'a self, key: &'a str) -> impl Iterator<Item = &'a ExecCommand> {
        self.commands.iter().filter(move |command| command.key == key)
    }

    pub(crate) fn all_commands(&self) -> &[ExecCommand] {
        &self.commands
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(unit: &str, bytes: &[u8]) -> Config {
        let source = SourceFile { path: format!("/{unit}"), bytes: bytes.into() };
        Config::parse(vec![source], &Specifiers { unit: unit.into(), ..Specifiers::default() })
    }

    #[test]
    fn zero_disables_restart_delay_timeout_and_start_limit() {
        let text = "[Unit]\nStartLimitIntervalSec=0\n[Service]\nExecStart=/bin/true\nRestartSec=0\n\
                    TimeoutStartSec=0\n";
        let config = parse("x.service", text.as_bytes());
        let spans = ["RestartSec", "StartLimitIntervalSec", "TimeoutStartSec"];
        assert_eq!(spans.map(|key| config.span_us(key)), [0, 0, u64::MAX]);
    }

    #[test]
    fn damaged_unit_files_load_or_give_a_reason() {
        let service = r#"[Unit]
Description=etcd on %H
Documentation=man:etcd
Requires=a@%i.service network.target
ConditionPathExists=|!/etc/%p
[Service]
Type=notify
User=etcd
UMask=0077
Environment="A=b c" D=\x41
EnvironmentFile=-/etc/default/%p
ExecStartPre=-+@/bin/sh sh -c 'echo $$A é' \; ; /bin/true
ExecStart=/usr/bin/etcd \
  --name ${A} $D
TimeoutSec=1min 1.5s
SuccessExitStatus=3 SIGHUP
StandardOutput=append:/var/log/%N
WorkingDirectory=-/srv
StateDirectory=etcd
ReadWritePaths=-/srv
LimitNOFILE=1:infinity
[Install]
WantedBy=multi-user.target
"#;
        let timer = "[Timer]\nOnCalendar=Mon *-*-1 2:0/5\nOnBootSec=5min\nUnit=b.service\n";
        for (unit, valid) in [("a@b.service", service), ("a.timer", timer)] {
            assert_eq!(parse(unit, valid.as_bytes()).problems, []);
            for bytes in test_support::mutations(valid.as_bytes(), 500) {
                let config = parse(unit, &bytes);
                let is_usable = matches!(config.load, LoadState::Loaded | LoadState::Masked);
                assert!(is_usable || !config.problems.is_empty());
            }
        }
    }
}
