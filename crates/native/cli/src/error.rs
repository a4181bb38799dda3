//! Errors that stop a subcommand.

/// The reason why a subcommand stopped early.
#[derive(Debug)]
pub(crate) enum Error {
    /// A message for the user. `main` prints it after the name of the subcommand.
    Message(String),
    /// The reader of the output has exited, as `head` does. `main` prints nothing.
    ClosedPipe,
}

pub(crate) type Result<T, E = Error> = std::result::Result<T, E>;

impl From<String> for Error {
    fn from(text: String) -> Error {
        Error::Message(text)
    }
}

impl From<&str> for Error {
    fn from(text: &str) -> Error {
        Error::Message(text.to_string())
    }
}
