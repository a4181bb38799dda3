//! cfssl's Go-style flags and its JSON errors with numeric codes.

use std::fmt;

use golang::quote::quote_for_log as json_string;

use posix::OptionSupport;

use crate::EarlyExit;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Error {
    Plain(String),
    Coded(u32, String),
}

impl Error {
    pub(super) fn plain(text: &str) -> Error {
        Error::Plain(text.into())
    }

    pub(super) fn coded(code: u32, text: &str) -> Error {
        Error::Coded(code, text.into())
    }

    /// An error in the configuration file.
    pub(super) fn config(text: &str) -> Error {
        Error::coded(5_200, text)
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Error::Plain(error) => f.write_str(error),
            Error::Coded(code, error) => {
                write!(f, "{{\"code\":{code},\"message\":{}}}", quote_string(error))
            }
        }
    }
}

impl From<Error> for EarlyExit {
    fn from(error: Error) -> EarlyExit {
        EarlyExit::Message(format!("{error}\n"))
    }
}

/// A text in quotes.
pub(super) fn quote_string(text: &str) -> String {
    json_string(text)
}

const VALUE_FLAGS: [&str; 13] = [
    "ca", "ca-key", "config", "hostname", "profile", "label", "loglevel", "cert", "csr", "initca",
    "f", "renewca", "cn",
];
const UNSUPPORTED_FLAGS: [&str; 11] = [
    "remote",
    "domain",
    "serial",
    "aki",
    "db-config",
    "tls-remote-ca",
    "mutual-tls-cert",
    "mutual-tls-key",
    "int-bundle",
    "ca-bundle",
    "responder",
];

/// Parsed flags and operands.
#[derive(Clone, Debug, Default)]
pub(super) struct Flags {
    values: Vec<(String, String)>,
    pub(super) operands: Vec<String>,
}

pub(super) enum FlagError {
    /// Exists in the real cfssl but is not supported here.
    Unsupported(String),
    /// Any other error, with its message.
    Other(String),
}

impl Flags {
    pub(super) fn effect(name: &str) -> Option<OptionSupport> {
        let is_obeyed = VALUE_FLAGS.contains(&name);
        let effect =
            if is_obeyed { OptionSupport::Implemented } else { OptionSupport::Unsupported };
        (is_obeyed || UNSUPPORTED_FLAGS.contains(&name)).then_some(effect)
    }

    pub(super) fn parse(words: &[String]) -> Result<Flags, FlagError> {
        let mut flags = Flags::default();
        let mut words = words.iter();
        while let Some(word) = words.next() {
            let Some(name) = word.strip_prefix('-').filter(|name| !name.is_empty()) else {
                flags.operands.push(word.clone());
                flags.operands.extend(words.cloned());
                break;
            };
            let name = name.strip_prefix('-').unwrap_or(name);
            let (name, attached) = match name.split_once('=') {
                Some((name, value)) => (name, Some(value.to_string())),
                None => (name, None),
            };
            if UNSUPPORTED_FLAGS.contains(&name) {
                return Err(FlagError::Unsupported(name.into()));
            }
            if !VALUE_FLAGS.contains(&name) {
                let text = match name {
                    "h" | "help" => String::new(),
                    _ => format!("flag provided but not defined: -{name}\n"),
                };
                return Err(FlagError::Other(text));
            }
            let value = match (attached, name) {
                (Some(value), _) => value,
                (None, "initca" | "renewca") => "true".into(),
                (None, _) => {
                    let missing_value_error =
                        || FlagError::Other(format!("flag needs an argument: -{name}\n"));
                    words.next().cloned().ok_or_else(missing_value_error)?
                }
            };
            flags.values.push((name.into(), value));
        }
        Ok(flags)
    }

    /// Empty if it was not given.
    pub(super) fn value(&self, name: &str) -> &str {
        let given = self.values.iter().rev().find(|(known, _)| known == name);
        given.map_or("", |(_, value)| value)
    }

    pub(super) fn is_on(&self, name: &str) -> bool {
        matches!(self.value(name), "1" | "t" | "T" | "true" | "TRUE" | "True")
    }
}
