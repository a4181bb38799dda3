//! What `ssh` and `scp` say to the machine that they reach. Nothing on the way is encrypted, since nobody
//! listens there.

use serde::{Deserialize, Serialize};

/// Where every machine listens for them.
pub const PORT: u16 = 22;
/// A stream whose first message is a [`Login`].
pub const LOGIN: &str = "/ssh/login";
/// A call with a [`Copy`], answered with a [`Copied`].
pub const COPY: &str = "/ssh/copy";

/// Who comes, and for what.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Login {
    pub user: String,
    /// Without one, for a shell at a terminal.
    pub command: Option<String>,
}

/// What comes back on that stream. Its end has the status as one byte, or says who cannot log in.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Heard {
    /// The shell waits at that machine's console.
    Console(String, u16),
    Out(Vec<u8>),
    Err(Vec<u8>),
}

/// A file that is copied, or a folder without bytes; the path counts from what was named.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Sent {
    pub path: String,
    pub mode: u32,
    pub bytes: Option<Vec<u8>>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Copy {
    /// Files to a path, or into the folder that it is.
    Put {
        user: String,
        to: String,
        files: Vec<Sent>,
    },
    Get {
        user: String,
        from: String,
        recursive: bool,
    },
}

/// What was asked for; the error is `scp`'s own.
pub type Copied = Result<Vec<Sent>, String>;
