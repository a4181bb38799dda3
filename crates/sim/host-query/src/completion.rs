//! Tab completion.

use serde::{Deserialize, Serialize};

/// Tab completions for a position in a line.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Completion {
    /// The candidates replace the line from here, in bytes, to the cursor.
    pub start: u32,
    pub candidates: Vec<Candidate>,
    /// There are more than were sent.
    pub more: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Candidate {
    /// Quoted for the shell, with its suffix: a space, or `/` for a directory.
    pub text: String,
    /// The text shown in a list.
    pub shown: String,
    /// A few words, such as a flag's meaning; may be empty.
    pub about: primitives::Sentence,
}
