//! kubeadm's errors and their output format (`util/errors`).

use apimachinery::status::Status;
use posix::Exit;

#[derive(Debug)]
pub(crate) enum Failure {
    /// Exit without a further message.
    Exit(Exit),
    /// An error's text.
    Message(String),
    /// A feature that the lab lacks.
    Unsupported(String),
}

pub(crate) type Outcome<T = ()> = Result<T, Failure>;

impl Failure {
    pub(crate) fn unsupported(feature: impl Into<String>) -> Failure {
        Failure::Unsupported(feature.into())
    }

    /// Prefixes the error with context.
    pub(crate) fn wrap_err(self, prefix: &str) -> Failure {
        match self {
            Failure::Message(why) => Failure::Message(format!("{prefix}: {why}")),
            other => other,
        }
    }

    /// The error's own text.
    pub(crate) fn text(&self) -> String {
        match self {
            Failure::Exit(_) => String::new(),
            Failure::Message(text) => text.clone(),
            Failure::Unsupported(feature) => format!("{feature} is not in this lab"),
        }
    }

    /// The final message on stderr.
    pub(crate) fn stderr_message(&self) -> String {
        let text = self.text();
        match self {
            Failure::Exit(_) => text,
            Failure::Unsupported(_) => format!("error: {text}\n"),
            Failure::Message(_) => format!(
                "error: {text}\nTo see the stack trace of this error execute with --v=5 or higher\n"
            ),
        }
    }
}

/// Adds context to an error.
pub(crate) trait WrapErr<T> {
    fn wrap_err(self, prefix: &str) -> Outcome<T>;
}

impl<T, E: Into<Failure>> WrapErr<T> for Result<T, E> {
    fn wrap_err(self, prefix: &str) -> Outcome<T> {
        self.map_err(|error| error.into().wrap_err(prefix))
    }
}

impl From<Exit> for Failure {
    fn from(exit: Exit) -> Failure {
        Failure::Exit(exit)
    }
}

impl From<String> for Failure {
    fn from(text: String) -> Failure {
        Failure::Message(text)
    }
}

impl From<&str> for Failure {
    fn from(text: &str) -> Failure {
        Failure::Message(text.into())
    }
}

impl From<Status> for Failure {
    fn from(status: Status) -> Failure {
        Failure::Message(status.message)
    }
}

impl From<pki::Error> for Failure {
    fn from(error: pki::Error) -> Failure {
        Failure::Message(error.to_string())
    }
}
