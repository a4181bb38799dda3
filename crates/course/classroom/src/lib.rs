//! Assignments for a class without a server.
//!
//! An [`Assignment`] travels in a link, a learner's [`Work`] stays in their browser, and a
//! [`Submission`] comes back as a file or a code. A [`Collection`] turns submissions into a [`Table`].
//!
//! The first three are stored formats (`docs/class-format.md`). Their fields and variants are
//! serialised by position, so any change to them needs a new version and a reader for the old one.

mod assignment;
pub mod csv;
mod envelope;
pub mod qr;
mod submission;
mod table;
mod unpack;
mod work;

pub use assignment::{
    Assignment, INSTRUCTIONS_CHARS_MAX, ITEMS_MAX, Item, LIMIT_MINUTES_MAX, SET_DRILLS,
    TITLE_CHARS_MAX,
};
pub use submission::{
    Answer, FILE_BYTES_MAX, ItemResult, NAME_CHARS_MAX, Outcome, QuestionRef, Score, Submission,
};
pub use table::{Cell, Collection, Column, Part, QuestionColumn, Rejection, Row, Summary, Table};
pub use unpack::{ARCHIVE_BYTES_MAX, DEPTH_MAX, ENTRIES_MAX, UNPACKED_BYTES_MAX};
pub use work::Work;

/// The reason why a link, a file or a code cannot be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DecodeError {
    NotAResult,
    Truncated,
    Altered,
    /// Other text is mixed into a code, or takes the place of a part of it.
    Garbled,
    NewerVersion,
    /// Exceeds [`FILE_BYTES_MAX`] or [`ARCHIVE_BYTES_MAX`].
    TooLarge,
    /// Unpacking it would exceed [`UNPACKED_BYTES_MAX`].
    TooMuchUnpacked,
    /// Everything after the first [`ENTRIES_MAX`] files, mail parts and codes was skipped.
    TooManyEntries,
    /// Exceeds [`DEPTH_MAX`].
    NestedTooDeeply,
    /// A zip archive, or a file in one, is damaged or incomplete.
    DamagedArchive,
    /// A file in a zip archive needs a password.
    Encrypted,
    /// An archive other than zip, or a zip entry that is neither stored nor deflated.
    UnsupportedArchive,
    /// The host could not read the file.
    Unreadable,
}

/// Whether the text is the id of a lesson, a step, an incident, an exam or a task.
fn is_id(text: &str) -> bool {
    let is_part = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'-' || byte == b'_';
    (1..=64).contains(&text.len()) && text.bytes().all(is_part)
}

/// Whether an id has the form of a whiteboard's question, which holds the logs and so is longer.
pub fn is_question_id(text: &str) -> bool {
    let is_part = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'-' || byte == b'_';
    text.starts_with("logs-") && text.len() <= 800 && text.bytes().all(is_part)
}
