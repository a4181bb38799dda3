//! The jq language, as one function from a [`Request`] to a [`Response`].
//!
//! [`run`] wraps the jaq crates with the options, output layout and most common errors of jq 1.6.
//! It is a pure function: the clock, environment and time zone are part of the request or left out,
//! so results are the same natively and in the browser. Steps, depth and output size are limited.
//!
//! As in jq 1.6, numbers are doubles, and integers beyond 2^53 are rounded on input. Left out:
//! modules, colours, streams, and jq's exact messages for most program errors.
//!
//! Without the feature `language`, the crate has only these types. The browser's shell uses it that
//! way and loads the interpreter as a separate module.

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
mod syntax;

#[cfg(feature = "language")]
pub use language::run;

use serde::{Deserialize, Serialize};

/// Most bytes that a program may print.
pub const OUT_BYTES_MAX: usize = 16 << 20;
/// Largest value that a program may make or turn into text, in bytes.
pub const VALUE_BYTES_MAX: usize = 16 << 20;
/// Longest program, in bytes.
pub const PROGRAM_BYTES_MAX: usize = 8 << 10;
/// Steps that a program may take: calls, values that pass a pipe, results of operators; large values
/// count for more.
pub const STEPS_MAX: u32 = 2_000_000;

/// One call of jq.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Request {
    pub program: String,
    /// The input, a sequence of values.
    pub input: Vec<u8>,
    pub options: Options,
    /// `--arg` and the related options: names without `$`, and JSON values.
    pub named: Vec<(String, String)>,
    /// `--args` and `--jsonargs`: JSON.
    pub positional: Vec<String>,
    /// The variables for `env` and `$ENV`.
    pub env: Vec<(String, String)>,
    /// The time for `now`, in microseconds since 1970.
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
    /// `-a`: escape non-ASCII characters.
    pub ascii: bool,
    /// `--tab`: indent with tabs.
    pub tab: bool,
    /// `--indent`: spaces per level. The default is two.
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

/// The result of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Response {
    /// Standard output.
    pub out: Vec<u8>,
    /// Standard error.
    pub err: String,
    /// 0; 3 for a bad program, 4 for input that is not JSON, 5 for an error while it ran.
    pub status: i32,
}
