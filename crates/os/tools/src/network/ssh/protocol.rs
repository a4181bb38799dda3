//! The messages between `ssh` or `scp` and the remote machine. They are not encrypted, since the
//! lab has no eavesdroppers.

use serde::{Deserialize, Serialize};

/// The port that every machine's SSH server listens on.
pub const PORT: u16 = 22;
/// A stream whose first message is a [`Login`].
pub const LOGIN: &str = "/ssh/login";
/// A call with a [`CopyRequest`], answered with a [`CopyReply`].
pub const COPY: &str = "/ssh/copy";

/// A login request.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Login {
    pub user: String,
    /// Encoded with [`posix::encode_lossless`]. `None` requests an interactive shell.
    pub command: Option<String>,
    /// The command's standard input is a script's ([`posix::Fd::Script`]).
    pub is_from_script: bool,
}

/// A server message on the login stream. The stream ends with the exit status as one byte and
/// the encoded tip for the command, if there is one, or with a login error.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum ServerMessage {
    /// The shell is ready at this machine and console.
    Console(String, u16),
    Out(Vec<u8>),
    Err(Vec<u8>),
    /// The name and content of a file from `lab download`.
    Download(String, Vec<u8>),
    /// The command needs a keyboard, so the script must end with this message.
    RefuseScript(String),
}

/// A copied file, or a directory if it has no bytes.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct FileEntry {
    /// The path below the source operand, with a leading slash; empty for the operand itself.
    pub path: Vec<u8>,
    pub mode: u32,
    pub modified_us: u64,
    pub bytes: Option<Vec<u8>>,
}

/// One source: its name as given, and its files with each directory before its contents.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct FileTree {
    pub name: String,
    pub files: Vec<FileEntry>,
}

/// The destination of a copy.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Target {
    pub path: String,
    /// There are several sources, so the target is a directory, which is created if necessary.
    pub is_for_several: bool,
    /// `-p`: keep modes and times.
    pub preserves: bool,
}

/// Paths are encoded with [`posix::encode_lossless`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum CopyRequest {
    Put {
        user: String,
        to: Target,
        tree: FileTree,
    },
    /// `from` is a pattern.
    Get {
        user: String,
        from: String,
        recursive: bool,
    },
}

/// scp's exit status and message.
pub type Failure = (i32, String);

/// A result for each source that a `Get` has found. For a `Put`, nothing or its failure.
pub type CopyReply = Vec<Result<FileTree, Failure>>;
