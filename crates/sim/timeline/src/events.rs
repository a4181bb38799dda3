//! The newest lines of the event log, for translation. Frames carry them in English.

use primitives::Sentence;

/// Each line's running number and its text, oldest first.
pub type Events = Vec<(u64, Sentence)>;
