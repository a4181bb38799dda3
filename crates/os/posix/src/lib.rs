//! What programs and machines agree on: the door between the shell and its tools on one side and a
//! machine on the other, and the notations that all programs share.
//!
//! A program is a function of a [`Process`]: words, variables, a directory, a user, descriptors, and the
//! machine that it runs on. It knows that machine as a [`Kernel`], by a small trait for each thing:
//! [`Files`], [`Processes`], [`Time`], [`Terminal`], [`Sockets`], [`DataDirs`], [`Members`], [`Lab`].
//! What can be started there it knows as [`Programs`], so that no tool knows another, nor the shell.
//!
//! Words, arguments and paths are bytes ([`ByteString`]); tools that work on text convert them.
//!
//! It is named after the standard whose ways it keeps: calls of the system, conventions for options,
//! patterns, regular expressions and file formats.

mod accounts;
mod bell;
mod bytes;
pub mod escape;
mod files;
mod format;
mod future;
mod io;
mod kernel;
mod options;
pub mod path;
pub mod pattern;
mod process;
mod program_file;
mod reader;
pub mod regex;
mod residents;
mod root;
mod signals;
mod units;
mod user;
pub mod ustar;

pub use accounts::{Account, PASSWD, USUAL_PATH, account, accounts, name_of};
pub use bell::Bell;
pub use bytes::{ByteString, carry, joined, texts, uncarry};
pub use files::*;
pub use format::Spec;
pub use future::LocalFuture;
pub use io::{Fd, Io, WriteError};
pub use kernel::{
    ADDRESS_IN_USE, BindError, CallResult, Caller, DataDirs, Jq, Kernel, Lab, Listener, Members,
    NO_SUCH_ADDRESS, NotStarted, Programs, RunningMember, Socket, Sockets, Stream, Terminal, Time,
};
pub use options::{Effect, Given, Opt, Options, Refused, Takes, flag, maybe, usual_refusal, value};
pub use process::{DEPTH_MAX, Env, Exit, Process, Program, ToolResult};
pub use program_file::{ProgramFile, is_foreign_program};
pub use reader::Reader;
pub use residents::Residents;
pub use root::{Mount, Root};
pub use signals::*;
pub use units::{byte_count, duration_us, format_date, format_time};
pub use user::User;
