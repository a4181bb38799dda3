//! The errors of a session's options and inputs. Crate `lab` exports them.

use std::fmt;

/// An option or an input that was refused. It displays as one line for the user.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct LabError {
    pub kind: LabErrorKind,
    pub message: String,
}

/// The cause of a [`LabError`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum LabErrorKind {
    InvalidMemberCount,
    /// A machine's address is malformed.
    InvalidMachine,
    UnknownRelease,
    /// No machine or console has that name.
    UnknownHost,
    UnknownMember,
    /// The action names `leader`, and there is none.
    NoLeader,
    /// The member's process is not in the state that the action needs, such as running or paused.
    WrongProcessState,
    /// The member has no disk, its port is in use, or its peers refuse it.
    StartFailed,
    InvalidPartition,
    /// The disk has no data to which the fault applies, or cannot be written.
    InvalidDiskFault,
    /// The action does not apply to this kind of session, or is not about the cluster.
    UnsupportedAction,
}

impl LabErrorKind {
    pub fn error(self, message: impl Into<String>) -> LabError {
        LabError { kind: self, message: message.into() }
    }
}

impl fmt::Display for LabError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.message)
    }
}

impl std::error::Error for LabError {}

/// For checkers, whose findings are text.
impl From<LabError> for String {
    fn from(error: LabError) -> String {
        error.message
    }
}
