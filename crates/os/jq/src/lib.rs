//! The jq language, as one function from a [`Request`] to an [`Answer`].
//!
//! [`run`] is the jaq crates behind the options of jq 1.6, its layout and its commonest errors. It is a
//! function of the request alone: the clock, the environment and the time zone of the machine, which
//! jaq would ask for, are part of the request or left out, so that a run is the same natively and in
//! the page. What a program may take is bounded: steps, depth, and bytes of output.
//!
//! Numbers are doubles, as in jq 1.6; whole numbers beyond 2^53 are rounded on the way in, as there.
//! Left out: modules, colours, streams, and jq's own words for most errors in a
//! program.
//!
//! Only with the feature `language` is there more than these types: the page's shell has them without
//! the language, which is a module of its own there.

#[cfg(feature = "language")]
mod funs;
#[cfg(feature = "language")]
mod language;
#[cfg(feature = "language")]
mod print;
#[cfg(feature = "language")]
mod read;
#[cfg(feature = "language")]
mod steps;

#[cfg(feature = "language")]
pub use language::run;

use serde::{Deserialize, Serialize};

/// Most bytes that a program may print.
pub const OUT_BYTES_MAX: usize = 16 << 20;
/// Longest program, in bytes.
pub const PROGRAM_BYTES_MAX: usize = 8 << 10;
/// Steps that a program may take: calls, values that pass a pipe, results of operators; large values
/// count for more.
pub const STEPS_MAX: u32 = 2_000_000;

/// One call of jq.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Request {
    pub program: String,
    /// What is read: values one after the other.
    pub input: Vec<u8>,
    pub options: Options,
    /// `--arg` and its kind: names without `$`, and JSON.
    pub named: Vec<(String, String)>,
    /// `--args` and `--jsonargs`: JSON.
    pub positional: Vec<String>,
    /// What `env` and `$ENV` show.
    pub env: Vec<(String, String)>,
    /// What `now` shows: microseconds since 1970.
    pub now_us: u64,
}

/// Options of the command line.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Options {
    /// `-r`: strings as they are.
    pub raw: bool,
    /// `-j`: `-r`, and no newline after a value.
    pub join: bool,
    /// `-c`: a value on a line.
    pub compact: bool,
    /// `-S`: keys in order.
    pub sort_keys: bool,
    /// `-a`: what is no ASCII is escaped.
    pub ascii: bool,
    /// `--tab`: a tab a level.
    pub tab: bool,
    /// `--indent`: so many blanks a level; two without it.
    pub indent: Option<u8>,
    /// `-R`: lines are strings.
    pub raw_input: bool,
    /// `-n`: null instead of the input, which `input` reads.
    pub null_input: bool,
    /// `-s`: all of the input as one array.
    pub slurp: bool,
    /// `-e`: status 1 after a last value of null or false, 4 without any.
    pub exit_status: bool,
}

/// How it ended.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    /// Standard output.
    pub out: Vec<u8>,
    /// Standard error.
    pub err: String,
    /// 0; 2 for input that is not JSON, 3 for a bad program, 5 for an error while it ran.
    pub status: i32,
}
