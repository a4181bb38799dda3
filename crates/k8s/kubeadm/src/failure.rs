//! kubeadm's errors and their output format (`util/errors`).

use apimachinery::status::Status;
use posix::Exit;

#[derive(Debug)]
pub(crate) enum Failure {
    /// Exit without a further message.
    Exit(Exit),
    /// An error's text.
    Said(String),
    /// A feature that the lab lacks.
    Absent(String),
}

pub(crate) type Outcome<T = ()> = Result<T, Failure>;

impl Failure {
    pub(crate) fn absent(what: impl Into<String>) -> Failure {
        Failure::Absent(what.into())
    }

    /// Prefixes the error with context.
    pub(crate) fn while_doing(self, what: &str) -> Failure {
        match self {
            Failure::Said(why) => Failure::Said(format!("{what}: {why}")),
            other => other,
        }
    }

    /// The error's own text.
    pub(crate) fn text(&self) -> String {
        match self {
            Failure::Exit(_) => String::new(),
            Failure::Said(text) => text.clone(),
            Failure::Absent(what) => format!("{what} is not in this lab"),
        }
    }

    /// The final message on stderr.
    pub(crate) fn message(&self) -> String {
        let text = self.text();
        match self {
            Failure::Exit(_) => text,
            Failure::Absent(_) => format!("error: {text}\n"),
            Failure::Said(_) => format!(
                "error: {text}\nTo see the stack trace of this error execute with --v=5 or higher\n"
            ),
        }
    }
}

/// Adds context to an error.
pub(crate) trait While<T> {
    fn while_doing(self, what: &str) -> Outcome<T>;
}

impl<T, E: Into<Failure>> While<T> for Result<T, E> {
    fn while_doing(self, what: &str) -> Outcome<T> {
        self.map_err(|error| error.into().while_doing(what))
    }
}

impl From<Exit> for Failure {
    fn from(exit: Exit) -> Failure {
        Failure::Exit(exit)
    }
}

impl From<String> for Failure {
    fn from(text: String) -> Failure {
        Failure::Said(text)
    }
}

impl From<&str> for Failure {
    fn from(text: &str) -> Failure {
        Failure::Said(text.into())
    }
}

impl From<Status> for Failure {
    fn from(status: Status) -> Failure {
        Failure::Said(status.message)
    }
}

impl From<pki::Error> for Failure {
    fn from(error: pki::Error) -> Failure {
        Failure::Said(error.to_string())
    }
}
