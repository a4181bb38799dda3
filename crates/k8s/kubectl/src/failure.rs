//! Command errors and how kubectl prints them: `cmdutil.CheckErr` in `pkg/cmd/util/helpers.go`.

use apimachinery::ResourceExt;
use apimachinery::status::Status;
use posix::Exit;

/// An error that ends a command.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Failure {
    /// An error returned by the API server.
    Status(Status),
    /// The message after `error: `.
    Text(String),
    /// A request that got no response: Go's `url.Error`.
    Transport { method: String, url: String, why: String },
    /// The validation errors of an unusable kubeconfig.
    Configuration(Vec<String>),
    /// An aggregate of several errors.
    Aggregate(Vec<Failure>),
    /// An exit status. Any message has already been printed.
    Silent(i32),
}

/// The result of a command.
pub(crate) type Outcome<T = ()> = Result<T, Failure>;

impl From<Exit> for Failure {
    fn from(exit: Exit) -> Failure {
        Failure::Silent(exit.0)
    }
}

impl From<String> for Failure {
    fn from(text: String) -> Failure {
        Failure::Text(text)
    }
}

impl From<&str> for Failure {
    fn from(text: &str) -> Failure {
        Failure::Text(text.into())
    }
}

const NO_CONTEXT: &str = "context was not found for specified context: ";

impl Failure {
    /// The error for a kubectl feature that is not implemented.
    pub(crate) fn unsupported(feature: impl std::fmt::Display) -> Failure {
        Failure::Text(format!("{feature} is not in this lab"))
    }

    /// The text of the error itself (`err.Error()`).
    pub(crate) fn text(&self) -> String {
        match self {
            Failure::Status(status) => status.message.clone(),
            Failure::Text(text) => text.clone(),
            Failure::Transport { method, url, why } => {
                format!("{method} {}: {why}", golang::quote::quote(url.as_bytes()))
            }
            Failure::Configuration(errors) => {
                format!("invalid configuration: {}", format_aggregate(errors))
            }
            Failure::Aggregate(failures) => {
                format_aggregate(&failures.iter().map(Failure::text).collect::<Vec<_>>())
            }
            Failure::Silent(_) => "exit".into(),
        }
    }

    /// The newline-terminated message to print, and the exit status.
    pub(crate) fn message_and_status(&self) -> (String, i32) {
        let text = match self {
            Failure::Silent(status) => return (String::new(), *status),
            Failure::Aggregate(failures) => match &failures[..] {
                [] => return (String::new(), 0),
                [failure] => return failure.message_and_status(),
                _ => failures.iter().map(|failure| failure.standard_message() + "\n").collect(),
            },
            Failure::Configuration(errors) => match &errors[..] {
                [error] if error.starts_with(NO_CONTEXT) => {
                    format!("Error in configuration: {error}")
                }
                [error] => format!("error: {error}"),
                _ => format_multiline("Error in configuration: ", errors),
            },
            Failure::Status(status) if status.reason == "Invalid" => format_invalid(status),
            Failure::Text(text) if text.starts_with("error: ") => text.clone(),
            Failure::Text(text) => format!("error: {text}"),
            other => other.standard_message(),
        };
        let end = if text.ends_with('\n') { "" } else { "\n" };
        (text + end, 1)
    }

    /// The user-friendly message (`StandardErrorMessage`) if there is one, otherwise the error's
    /// text.
    pub(crate) fn standard_message(&self) -> String {
        match self {
            Failure::Status(Status { reason, message, .. }) => match reason.as_str() {
                "Unauthorized" => {
                    format!("error: You must be logged in to the server ({message})")
                }
                "" => format!("Error from server: {message}"),
                _ => format!("Error from server ({reason}): {message}"),
            },
            Failure::Transport { url, why, .. } => {
                if !why.contains("connection refused") {
                    return format!("Unable to connect to the server: {why}");
                }
                let host = url.split_once("://").map_or(url.as_str(), |(_, rest)| rest);
                let host = host.split('/').next().unwrap_or_default();
                format!(
                    "The connection to the server {host} was refused - did you specify the right host or port?"
                )
            }
            other => other.text(),
        }
    }

    /// Adds the source file to the message: `error when creating "a.yaml": ...`.
    pub(crate) fn with_source(self, action: &str, source: &str) -> Failure {
        if source.is_empty() {
            return self;
        }
        let quoted = golang::quote::quote(source.as_bytes());
        match self {
            Failure::Status(mut status) => {
                status.message = format!("error when {action} {quoted}: {}", status.message);
                Failure::Status(status)
            }
            Failure::Silent(status) => Failure::Silent(status),
            other => Failure::Text(format!("error when {action} {quoted}: {}", other.text())),
        }
    }

    /// Whether this is an API error with the given reason.
    pub(crate) fn has_reason(&self, reason: &str) -> bool {
        matches!(self, Failure::Status(status) if status.reason == reason)
    }
}

/// Combines failures into one error, or `Ok` if there are none.
pub(crate) fn aggregate(mut failures: Vec<Failure>) -> Outcome {
    match failures.len() {
        0 => Ok(()),
        1 => Err(failures.remove(0)),
        _ => Err(Failure::Aggregate(failures)),
    }
}

/// Formats like Go's aggregate error: deduplicated, and in brackets if there are several.
fn format_aggregate(texts: &[String]) -> String {
    let mut seen: Vec<&str> = Vec::new();
    for text in texts {
        if !seen.contains(&text.as_str()) {
            seen.push(text);
        }
    }
    match &seen[..] {
        [text] => text.to_string(),
        _ => format!("[{}]", seen.join(", ")),
    }
}

fn format_multiline(prefix: &str, texts: &[String]) -> String {
    let lines: String = texts.iter().map(|text| format!("* {text}\n")).collect();
    format!("{prefix}\n{lines}")
}

/// `The Oven "x" is invalid: ...`
fn format_invalid(status: &Status) -> String {
    let Some(details) = &status.details else {
        return if status.message.is_empty() {
            "The request is invalid".into()
        } else {
            format!("The request is invalid: {}", status.message)
        };
    };
    let field = |name: &str| details[name].text();
    let causes = details["causes"].items();
    let kind = field("kind");
    let name = field("name");
    let mut text = String::from("The request is invalid");
    if !kind.is_empty() || !name.is_empty() {
        text = format!("The {kind} {} is invalid", golang::quote::quote(name.as_bytes()));
    } else if causes.is_empty() && !status.message.is_empty() {
        text = format!("{text}: {}", status.message);
    }
    let mut errors: Vec<String> = Vec::new();
    for cause in causes {
        let of = |name: &str| cause[name].text();
        let error = format!("{}: {}", of("field"), of("message"));
        if !errors.contains(&error) {
            errors.push(error);
        }
    }
    match &errors[..] {
        [] => text,
        [error] => format!("{text}: {error}"),
        _ => format_multiline(&format!("{text}: "), &errors),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn failure_messages_match_kubectl() {
        let mut invalid = Status::new(422, "Invalid", "long");
        let cause = |field: &str| json!({"field": field, "message": "Required value"});
        invalid.details = Some(json!({"kind": "Pod", "name": "p", "causes": [cause("a")]}));
        let mut twice = invalid.clone();
        twice.details =
            Some(json!({"kind": "Pod", "name": "p", "causes": [cause("a"), cause("b")]}));
        let refused = Failure::Transport {
            method: "Get".into(),
            url: "http://localhost:8080/api?timeout=32s".into(),
            why: "dial tcp 127.0.0.1:8080: connect: connection refused".into(),
        };
        let not_found = Failure::Status(Status::new(404, "NotFound", "pods \"x\" not found"));
        for (failure, text) in [
            (Failure::Text("no".into()), "error: no\n"),
            (not_found.clone(), "Error from server (NotFound): pods \"x\" not found\n"),
            (
                not_found.clone().with_source("deleting", "a.yaml"),
                "Error from server (NotFound): error when deleting \"a.yaml\": pods \"x\" not found\n",
            ),
            (Failure::Status(invalid), "The Pod \"p\" is invalid: a: Required value\n"),
            (
                Failure::Status(twice),
                "The Pod \"p\" is invalid: \n* a: Required value\n* b: Required value\n",
            ),
            (
                refused,
                "The connection to the server localhost:8080 was refused - did you specify the right host or port?\n",
            ),
            (
                Failure::Aggregate(vec![not_found, Failure::Text("no".into())]),
                "Error from server (NotFound): pods \"x\" not found\nno\n",
            ),
        ] {
            assert_eq!(failure.message_and_status(), (text.to_string(), 1));
        }
    }
}
