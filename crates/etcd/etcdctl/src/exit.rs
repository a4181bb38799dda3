//! etcdctl's exit statuses (`pkg/cobrautl`) and the error line that accompanies them.

/// An exit with a status and, mostly, an `Error: ...` line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Exit {
    pub(crate) code: i32,
    /// Printed on standard error after `Error: `, unless it is absent.
    pub(crate) line: Option<String>,
}

impl Exit {
    pub(crate) fn new(code: i32, line: impl ToString) -> Self {
        Exit { code, line: Some(line.to_string()) }
    }

    /// A server error or a timeout: 1.
    pub(crate) fn error(line: impl ToString) -> Self {
        Exit::new(1, line)
    }

    /// A connection failure: 2.
    pub(crate) fn bad_connection(line: impl ToString) -> Self {
        Exit::new(2, line)
    }

    /// Input that cannot be read: 3.
    pub(crate) fn bad_input(line: impl ToString) -> Self {
        Exit::new(3, line)
    }

    /// Ended by the server: 5.
    pub(crate) fn interrupted(line: impl ToString) -> Self {
        Exit::new(5, line)
    }

    /// A feature or value that does not exist: 4.
    pub(crate) fn bad_feature(line: impl ToString) -> Self {
        Exit::new(4, line)
    }

    /// Wrong arguments: 128.
    pub(crate) fn bad_args(line: impl ToString) -> Self {
        Exit::new(128, line)
    }

    /// An exit without an error line, because the error is already printed.
    pub(crate) fn silent(code: i32) -> Self {
        Exit { code, line: None }
    }
}
