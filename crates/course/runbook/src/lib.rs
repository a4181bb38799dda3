//! Runs the command blocks of documentation, for `embed.js` and `etcd-lab runbook`.
//!
//! [`find_blocks`] reads Markdown, [`classify()`] decides whether a block is runnable, and [`parse()`]
//! separates its commands from their input and sample output. A [`Runner`] then does what a reader would: it types the commands,
//! answers prompts, opens another terminal for a watch and replaces sample ids. It has no I/O, so its
//! caller connects it to a session's terminals.

/// A regular expression that is compiled on first use.
macro_rules! regex {
    ($pattern:expr) => {{
        static REGEX: std::sync::LazyLock<regex_lite::Regex> = std::sync::LazyLock::new(|| {
            regex_lite::Regex::new($pattern).expect("the pattern is valid")
        });
        &*REGEX
    }};
}

/// A pattern of `patterns.txt`.
macro_rules! pattern {
    ($name:expr) => {
        regex!(&$crate::classify::patterns()[$name])
    };
}

mod adapt;
mod characters;
mod classify;
mod compare;
mod ids;
mod lines;
mod markdown;
mod masks;
mod options;
mod parse;
mod passwords;
mod runner;
mod samples;
mod step;
#[cfg(test)]
mod tests;

pub use classify::{Definitions, Skip, classify, patterns};
pub use compare::{Comparison, shows_failure};
pub use lines::{Line, Reason, Role, Warning, texts};
pub use markdown::{Block, find_blocks};
pub use options::{Machine, Options, OptionsError};
pub use parse::{ParsedBlock, parse};
pub use runner::{Effect, Input, Note, Runner};
pub use samples::find_separate_sample;
pub use step::{Step, StepKind};
