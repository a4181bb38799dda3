//! The stored formats of a session: [`link`]s, session [`mod@file`]s, and exported [`script`]s and [`notes`].
//!
//! A session can also become a [`demonstration`], which travels in a [`lesson_link`].
//!
//! Links and files hold the same lines of text, described in `docs/session-format.md`. Every later
//! version must be able to read them, so nothing here depends on the serde layout of `frame`.

pub mod archive;
pub mod demonstration;
pub mod file;
pub mod lesson_link;
pub mod link;
pub mod notes;
mod read;
pub mod script;
mod shell;
pub mod stand_ins;
mod uploads;
mod write;

pub use read::unescape;
pub use write::escape;

use primitives::Micros;
use session_input::{Moment, SessionInput, SessionLog};

/// The format version that this build writes, and the newest that it reads.
pub const VERSION: u8 = 1;

/// The most virtual time that a link or a file may ask to replay.
pub const TIME_MAX_US: Micros = 24 * 3_600 * 1_000_000;
/// The most inputs of one branch.
pub const INPUTS_MAX: usize = 100_000;
pub const MACHINES_MAX: usize = 8;

/// A stored session.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Session {
    /// The query string that names its scene, lesson or drill. Empty for a plain cluster.
    pub url_query: String,
    /// At least one. All have the same options.
    pub branches: Vec<Branch>,
    /// The branch and the moment at which it opens.
    pub current: usize,
    pub moment: Moment,
    /// Settings of the page, such as the active terminal. Readers ignore unknown names.
    pub view: Vec<(String, String)>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Branch {
    /// Includes the inputs that it shares with its parent.
    pub log: SessionLog,
    /// The earlier branch that this one left, and where.
    pub origin: Option<(usize, Moment)>,
}

impl Session {
    /// A session with one branch that opens at its end.
    pub fn from_log(url_query: String, log: SessionLog) -> Session {
        let moment = log.end();
        let branches = vec![Branch { log, origin: None }];
        Session { url_query, branches, current: 0, moment, view: Vec::new() }
    }

    /// The current branch up to the moment at which the session opens.
    pub fn log_until_moment(&self) -> SessionLog {
        self.branches.get(self.current).map(|it| it.log.until(self.moment)).unwrap_or_default()
    }

    /// The names of the uploaded files whose contents were left out.
    pub fn missing_uploads(&self) -> Vec<&str> {
        let mut names = Vec::new();
        for input in self.branches.iter().flat_map(|branch| &branch.log.inputs) {
            if let SessionInput::Upload { name, content: None, .. } = &input.what
                && !names.contains(&name.as_str())
            {
                names.push(name);
            }
        }
        names
    }
}

/// The reason why a link or a file cannot be read completely.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DecodeProblem {
    /// The text is neither a link to a moment nor a session file.
    Unrecognised,
    Truncated,
    Altered,
    /// It has a newer format version, or an input that this build does not know.
    Newer,
    TooLarge(Limit),
}

/// The limit that a session exceeds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Limit {
    Bytes,
    Inputs,
    Cluster,
    Time,
}

/// The result of reading. At least one of the fields is set.
#[derive(Clone, Debug, PartialEq)]
pub struct DecodeOutcome {
    /// The whole session or, after a problem, the part that can still be opened.
    pub session: Option<Session>,
    pub problem: Option<DecodeProblem>,
}

impl From<DecodeProblem> for DecodeOutcome {
    fn from(problem: DecodeProblem) -> DecodeOutcome {
        DecodeOutcome { session: None, problem: Some(problem) }
    }
}

/// Reads a link, its fragment or the text of a session file.
pub fn decode(text: &str) -> DecodeOutcome {
    if file::is_session_file(text) { file::decode(text) } else { link::decode(text) }
}

/// 32-bit FNV-1a. It detects damage, not forgery.
fn checksum(bytes: &[u8]) -> u32 {
    primitives::fnv1a_32(bytes.iter().copied())
}

/// Base64url without padding.
mod base64url {
    use base64::Engine;
    use base64::engine::general_purpose::URL_SAFE_NO_PAD;

    pub(crate) fn encode(bytes: &[u8]) -> String {
        let mut text = vec![0; bytes.len().div_ceil(3) * 4];
        let length = URL_SAFE_NO_PAD.encode_slice(bytes, &mut text).unwrap_or(0);
        text.truncate(length);
        String::from_utf8(text).unwrap_or_default()
    }

    pub(crate) fn decode(text: &[u8]) -> Option<Vec<u8>> {
        let mut bytes = vec![0; text.len().div_ceil(4) * 3];
        let length = URL_SAFE_NO_PAD.decode_slice(text, &mut bytes).ok()?;
        bytes.truncate(length);
        Some(bytes)
    }
}
