//! Messages between an open editor and the `vi` or `nano` process that waits for it.
//!
//! The editor runs in the page, but its files are on the simulated machine, so the process reads
//! and writes them on request. These messages supplement `FromLab::Edit` and
//! `ToLab::Edited`, which are enough for an editor that saves only when it closes.

use serde::{Deserialize, Serialize};

/// How the editor was started.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Launch {
    /// `vi`, `vim` or `nano`.
    pub program: String,
    /// The file name as typed.
    pub name: String,
    /// The other arguments, such as `+12`.
    pub options: Vec<String>,
    /// The contents of `~/.vimrc`.
    pub vimrc: String,
    pub is_new: bool,
    /// The user may write the file or, if it is new, its directory.
    pub is_writable: bool,
}

/// From the editor to the process. File names are relative to the process's working directory.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Request {
    Write {
        name: String,
        text: String,
        mode: WriteMode,
    },
    Read {
        name: String,
    },
    /// Sets the exit status to 1, for `:cq`.
    Fail,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum WriteMode {
    /// Fails if the file exists, unless it is the file being edited.
    Create,
    Overwrite,
    /// Also overwrites a read-only file that the user owns, like `:w!`.
    Force,
}

/// The result of a [`Request`].
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Reply {
    Done,
    /// The write created the file.
    Created,
    Text(String),
    /// The C library's message, such as `Permission denied`.
    Error(String),
}

/// From the process to the editor.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Event {
    /// Sent directly before `FromLab::Edit`.
    Launched(Launch),
    Replied(Reply),
}
