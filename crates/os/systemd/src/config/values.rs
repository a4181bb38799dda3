//! Parses the value of a setting, with the warnings and errors of systemd's `load-fragment.c`.

use super::settings::{self, Syntax};
use super::{Config, ExecCommand};
use crate::calendar::Calendar;
use crate::is_listed;
use crate::names::{self, Specifiers};
use crate::time::parse_span;
use crate::words::{self, extract_first_word, is_variable_name};

/// Why a value is rejected.
enum ValueError {
    /// The setting is skipped.
    Ignored(String),
    /// The unit cannot be used.
    Fatal(String),
}

use ValueError::{Fatal, Ignored};

fn parse_error(description: &str, value: &str) -> ValueError {
    Ignored(format!("Failed to parse {description}, ignoring: {value}"))
}

/// A rejection that is fatal unless the value has the prefix `-`.
fn rejection_error(may_fail: bool, message: &str, detail: &str) -> ValueError {
    if may_fail {
        Ignored(format!("{message}, ignoring: {detail}"))
    } else {
        Fatal(format!("{message}: {detail}"))
    }
}

/// Applies one line to a configuration.
pub(super) struct Parser<'a> {
    pub(super) config: &'a mut Config,
    pub(super) specifiers: &'a Specifiers,
    pub(super) warnings: Vec<String>,
}

impl Parser<'_> {
    /// The error makes the unit unusable.
    pub(super) fn apply_setting(
        &mut self,
        section: &str,
        key: &str,
        value: &str,
    ) -> Result<(), String> {
        let Some(row) = settings::find(Some(section), key) else {
            self.warnings.push(format!("Unknown key '{key}' in section [{section}], ignoring."));
            return Ok(());
        };
        let result = self.parse(settings::canonical_name(key), row.syntax, value);
        if result.is_ok() && !row.is_supported {
            // These values match the lab's own behaviour.
            let is_off = value.is_empty()
                || is_listed("none null infinity", value)
                || normalise_boolean(value) == Some("no");
            self.config.unsupported.remove(key);
            if row.syntax == Syntax::Condition {
                self.config.conditions.retain(|(known, _)| known != key);
            }
            if !is_off || (row.syntax == Syntax::Condition && !value.is_empty()) {
                self.config.unsupported.insert(key.into(), value.into());
            }
        }
        self.warn_or_fail(result)
    }

    /// Records a warning, or returns a fatal error.
    fn warn_or_fail(&mut self, result: Result<(), ValueError>) -> Result<(), String> {
        match result {
            Ok(()) => {}
            Err(Ignored(why)) => self.warnings.push(why),
            Err(Fatal(why)) => return Err(why),
        }
        Ok(())
    }

    fn expand_specifiers(&self, text: &str) -> Result<String, ValueError> {
        let why =
            || format!("Failed to resolve unit specifiers in '{text}', ignoring: Invalid slot");
        self.specifiers.expand(text).ok_or_else(|| Ignored(why()))
    }

    fn parse(&mut self, key: &str, syntax: Syntax, value: &str) -> Result<(), ValueError> {
        let checked = |is_valid: bool, description: &str| {
            if is_valid { Ok(value.to_string()) } else { Err(parse_error(description, value)) }
        };
        let parsed = match syntax {
            Syntax::Any => value.into(),
            Syntax::Text => self.expand_specifiers(value)?,
            Syntax::Boolean => {
                normalise_boolean(value).ok_or(parse_error("boolean value", value))?.into()
            }
            Syntax::Unsigned => checked(value.parse::<u32>().is_ok(), "unsigned value")?,
            Syntax::Limit => checked(is_resource_limit(value), "resource value")?,
            Syntax::Span => checked(parse_span(value).is_some(), "sec value")?,
            Syntax::Mode => match u32::from_str_radix(value, 8) {
                Ok(mode @ ..=0o7777) => format!("{mode:04o}"),
                _ => return Err(parse_error("mode value", value)),
            },
            Syntax::Signal => {
                posix::signal_number(value).ok_or(parse_error("signal name", value))?.to_string()
            }
            Syntax::Timeout => match parse_span(value) {
                None if key == "TimeoutStopSec" => return Err(parse_error("time value", value)),
                None => return Err(parse_error(&format!("{key}= parameter"), value)),
                Some(0) => "infinity".into(),
                Some(_) => value.into(),
            },
            Syntax::Choice(choices, description) => match normalise_boolean(value) {
                Some(value) if is_listed(choices, "yes") => value.into(),
                _ => checked(is_listed(choices, value), description)?,
            },
            Syntax::Account => {
                let name = self.expand_specifiers(value)?;
                if name.contains([':', '/']) {
                    return Err(Fatal(format!("Invalid user/group name or numeric ID: {name}")));
                }
                name
            }
            Syntax::WorkingDirectory => {
                let expanded = self.expand_specifiers(value)?;
                let path = expanded.strip_prefix('-').unwrap_or(&expanded);
                if !path.starts_with('/') && path != "~" && !value.is_empty() {
                    let description = "WorkingDirectory= path is not absolute";
                    return Err(rejection_error(value.starts_with('-'), description, path));
                }
                expanded
            }
            Syntax::Output => self.parse_output(key, value)?,
            Syntax::Trigger => match self.expand_specifiers(value)? {
                unit if !names::is_valid(&unit) => {
                    return Err(Ignored(format!("Unit type not valid, ignoring: {value}")));
                }
                unit if unit == self.specifiers.unit => {
                    return Err(Ignored(format!(
                        "Units cannot trigger themselves, ignoring: {value}"
                    )));
                }
                unit => unit,
            },
            _ => return self.parse_repeatable(key, syntax, value),
        };
        if key == "TimeoutSec" {
            self.config.set("TimeoutStartSec", &parsed);
            self.config.set("TimeoutStopSec", &parsed);
        }
        self.config.set(key, &parsed);
        Ok(())
    }

    fn parse_output(&mut self, key: &str, value: &str) -> Result<String, ValueError> {
        match value.split_once(':').unwrap_or((value, "")) {
            (mode @ ("file" | "append" | "truncate"), path) => {
                match self.expand_specifiers(path)? {
                    path if path.starts_with('/') => return Ok(format!("{mode}:{path}")),
                    path => return Err(Ignored(format!("{key}= path is not absolute: {path}"))),
                }
            }
            ("inherit" | "null", "") => return Ok(value.into()),
            ("journal" | "journal+console" | "kmsg" | "kmsg+console", "") => {}
            ("syslog" | "syslog+console", "") => self.warnings.push(format!(
                "Standard output type {value} is obsolete, automatically updating to {}. Please \
                 update your unit file, and consider removing the setting altogether.",
                value.replace("syslog", "journal")
            )),
            ("tty" | "socket" | "fd", _) => {
                self.config.unsupported.insert(key.into(), value.into());
            }
            _ => return Err(parse_error("output specifier", value)),
        }
        Ok("journal".into())
    }

    /// Handles the settings that may be given several times.
    fn parse_repeatable(
        &mut self,
        key: &str,
        syntax: Syntax,
        value: &str,
    ) -> Result<(), ValueError> {
        let config = &mut *self.config;
        match syntax {
            // Dependencies cannot be removed.
            Syntax::Units if value.is_empty() => {}
            Syntax::Commands if value.is_empty() => config.commands.retain(|it| it.key != key),
            Syntax::Condition if value.is_empty() => {
                config.conditions.retain(|(known, _)| known[..1] != key[..1]);
            }
            Syntax::Timer if value.is_empty() => config.values.retain(|known, _| {
                settings::find(None, known).is_none_or(|row| row.syntax != Syntax::Timer)
            }),
            _ if value.is_empty() => drop(config.values.remove(key)),
            Syntax::Commands => return self.parse_commands(key, value),
            Syntax::Environment => return self.parse_environment(value),
            Syntax::Condition => {
                let value = self.expand_specifiers(value)?;
                if key.contains("Path") || key.contains("File") || key.contains("Directory") {
                    check_absolute(key, value.trim_start_matches(['|', '!', ' ']))?;
                }
                self.config.conditions.push((key.into(), value));
            }
            Syntax::EnvironmentFile => {
                let value = self.expand_specifiers(value)?;
                check_absolute(key, value.strip_prefix('-').unwrap_or(&value))?;
                self.config.append_value(key, value);
            }
            Syntax::Timer => {
                let value = self.expand_specifiers(value)?;
                if key != "OnCalendar" {
                    parse_span(&value).ok_or(parse_error("timer value", &value))?;
                } else if !Calendar::parse(&value)
                    .ok_or(parse_error("calendar specification", &value))?
                    .is_utc()
                {
                    self.config.unsupported.insert(key.into(), value.clone());
                }
                self.config.append_value(key, value);
            }
            _ => {
                for word in words::split(value) {
                    let result = self.add_list_item(key, syntax, &word);
                    self.warn_or_fail(result).map_err(Fatal)?;
                }
            }
        }
        Ok(())
    }

    /// Adds one word of a list.
    fn add_list_item(&mut self, key: &str, syntax: Syntax, word: &str) -> Result<(), ValueError> {
        let mut word = self.expand_specifiers(word)?;
        let is_url =
            || "http:// https:// file:/ info: man:".split(' ').any(|it| word.starts_with(it));
        match syntax {
            Syntax::Urls if !is_url() => {
                return Err(Ignored(format!("Invalid URL, ignoring: {word}")));
            }
            Syntax::Units if !names::is_valid(&word) => {
                let why = format!("Failed to add dependency on {word}, ignoring: Invalid argument");
                return Err(Ignored(why));
            }
            Syntax::Units if word == self.specifiers.unit => return Ok(()),
            Syntax::Units if names::is_template(&word) => {
                let (prefix, instance, _) = names::split_name(&self.specifiers.unit);
                word = names::with_instance(&word, instance.unwrap_or(prefix));
            }
            Syntax::Paths => check_absolute(key, word.trim_start_matches(['-', '+']))?,
            Syntax::Directories if word.starts_with('/') => {
                return Err(Ignored(format!("{key}= path is absolute, ignoring: {word}")));
            }
            Syntax::Directories if word.split('/').any(|part| part == "..") => {
                return Err(Ignored(format!("{key}= path is not normalized, ignoring: {word}")));
            }
            // A status is stored as its number, and a signal as its negated number.
            Syntax::Statuses => {
                let status = word.parse::<u8>().ok().map(i32::from).or(crate::status_number(&word));
                let number = status.or(posix::signal_number(&word).map(|signal| -signal));
                word = number.ok_or(parse_error("value", &word))?.to_string();
            }
            _ => {}
        }
        self.config.append_value(key, word);
        Ok(())
    }

    fn parse_environment(&mut self, value: &str) -> Result<(), ValueError> {
        let mut rest = value;
        while let Some(word) = extract_first_word(&mut rest, true) {
            if word.is_unbalanced || word.has_unknown_escape {
                return Err(Ignored(format!("Invalid syntax, ignoring: {value}")));
            }
            match self.specifiers.expand(&word.text) {
                None => self.warnings.push(format!(
                    "Failed to resolve specifiers in {}, ignoring: Invalid slot",
                    word.text
                )),
                Some(text)
                    if text.split_once('=').is_some_and(|(name, _)| is_variable_name(name)) =>
                {
                    self.config.append_value("Environment", text);
                }
                Some(text) => {
                    self.warnings.push(format!("Invalid environment assignment, ignoring: {text}"));
                }
            }
        }
        Ok(())
    }

    /// Takes the next word of a command line. An open quote in the first word is never fatal.
    fn next_command_word(
        &mut self,
        rest: &mut &str,
        line: &str,
        may_fail: bool,
    ) -> Result<Option<String>, ValueError> {
        let Some(word) = extract_first_word(rest, true) else { return Ok(None) };
        if word.is_unbalanced {
            let why = format!("Unbalanced quoting, ignoring: \"{line}\"");
            return Err(if may_fail { Ignored(why) } else { Fatal(why) });
        }
        if word.has_unknown_escape {
            self.warnings.push(format!("Ignoring unknown escape sequences: \"{}\"", word.text));
        }
        Ok(Some(word.text))
    }

    /// Parses command lines, which a lone `;` separates.
    fn parse_commands(&mut self, key: &str, line: &str) -> Result<(), ValueError> {
        let mut rest = line;
        while let Some(first) = self.next_command_word(&mut rest, line, true)? {
            let program = first.trim_start_matches(['-', '@', ':', '+', '!']);
            let prefixes = first[..first.len() - program.len()].to_string();
            let may_fail = prefixes.contains('-');
            let unresolved = |word: &str| {
                let message = format!("Failed to resolve unit specifiers in {word}");
                rejection_error(may_fail, &message, "Invalid slot")
            };
            let expanded = self.specifiers.expand(program);
            let program = expanded.ok_or_else(|| unresolved(&format!("'{program}'")))?;
            let problem = match &*program {
                "" => Some(("Empty path in command line", format!("'{line}'"))),
                path if path.contains(['"', '\'', '\\']) => {
                    Some(("Executable name contains special characters", path.into()))
                }
                path if path.ends_with('/') => {
                    Some(("Executable path specifies a directory", path.into()))
                }
                path if path.contains('/') && !path.starts_with('/') => {
                    Some(("Neither a valid executable name nor an absolute path", path.into()))
                }
                _ => None,
            };
            if let Some((message, detail)) = problem {
                return Err(rejection_error(may_fail, message, &detail));
            }
            let mut args = Vec::new();
            loop {
                let (raw, after) = rest.split_once([' ', '\t']).unwrap_or((rest, ""));
                if raw == ";" || raw == "\\;" {
                    rest = after.trim_ascii_start();
                    if raw == ";" {
                        break;
                    }
                    args.push(";".into());
                } else if let Some(word) = self.next_command_word(&mut rest, line, may_fail)? {
                    args.push(self.specifiers.expand(&word).ok_or_else(|| unresolved(&word))?);
                } else {
                    break;
                }
            }
            if prefixes.contains('@') {
                if args.is_empty() {
                    return Err(rejection_error(
                        may_fail,
                        "Empty executable name or zeroeth argument",
                        line,
                    ));
                }
                // The lab's programs are identified by their first word, so it cannot be replaced.
                args.remove(0);
            }
            self.config.commands.push(ExecCommand { key: key.into(), prefixes, program, args });
        }
        Ok(())
    }
}

fn check_absolute(key: &str, path: &str) -> Result<(), ValueError> {
    if path.starts_with('/') {
        Ok(())
    } else {
        Err(Ignored(format!("{key}= path is not absolute, ignoring: {path}")))
    }
}

/// `65536`, `1G`, `1024:infinity`.
fn is_resource_limit(text: &str) -> bool {
    text.split(':').all(|part| {
        let number = part.trim_start_matches(['+', '-']).trim_end_matches(char::is_alphabetic);
        part == "infinity" || !number.is_empty() && number.bytes().all(|byte| byte.is_ascii_digit())
    })
}

/// Normalises a boolean to `yes` or `no`.
fn normalise_boolean(text: &str) -> Option<&'static str> {
    match text.to_ascii_lowercase().as_str() {
        "1" | "yes" | "y" | "true" | "t" | "on" => Some("yes"),
        "0" | "no" | "n" | "false" | "f" | "off" => Some("no"),
        _ => None,
    }
}
