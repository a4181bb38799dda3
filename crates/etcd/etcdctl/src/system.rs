//! etcdctl's interface to its host: environment, standard streams, files, a clock, signals, other
//! programs, and gRPC calls and streams.
//!
//! The real tool gets these from the operating system and grpc-go. Here they come through
//! [`System`], so that the same commands run in the lab (virtual time and network), natively, and
//! in tests against [`MemorySystem`](crate::memory::MemorySystem). Files and real connections have
//! separate traits.

use crate::Cause;
use std::future::Future;
use std::pin::Pin;

use bytes::Bytes;
use golang::strings::encode_lossless;
use proto::{Metadata, Profile, Release, Status};

use crate::dial::Dialer;
use crate::files::Files;
use crate::outline::Api;

/// A single-threaded future that needs no waker, because the executor polls the whole tree.
pub type LocalFuture<'a, T> = Pin<Box<dyn Future<Output = T> + 'a>>;

/// How a call can fail.
#[derive(Clone, Debug, PartialEq)]
pub enum CallError {
    /// The server answered with an error.
    Status(Status),
    /// The connection was refused; nothing was sent.
    Refused,
    /// The connection broke while the call was open; whether it took effect is unknown.
    ConnectionLost,
}

/// A signal that a process has asked to handle itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Signal {
    Interrupt,
    Terminate,
}

/// How a child process ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ChildExit {
    /// It returned this exit status.
    Status(i32),
    /// A signal with this number killed it.
    Signal(i32),
    /// It could not be started: Go's text, such as `exec: "nope": executable file not found in
    /// $PATH` or `fork/exec /no/such/program: no such file or directory`.
    NotStarted(String),
}

/// A valid command line, however it was spelt.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ParsedCommand {
    /// etcdctl or etcdutl.
    pub tool: &'static str,
    pub api: Api,
    /// The full names of the subcommands, such as `member` and `add`.
    pub path: Vec<&'static str>,
    /// The flags that were given, by their long names. A list has a pair for each item.
    pub flags: Vec<(&'static str, String)>,
    pub args: Vec<String>,
}

/// An open stream; dropping it cancels it.
pub trait Stream {
    /// Sends a message. Never waits; on a broken stream it does nothing (the end shows in `next`).
    fn send(&self, message: Bytes);
    /// No more messages will be sent.
    fn close_send(&self);
    /// The next message of the server; `Ok(None)` at a clean end.
    fn next(&self) -> LocalFuture<'_, Result<Option<Bytes>, CallError>>;
}

/// A stream that could not be opened.
impl Stream for CallError {
    fn send(&self, _message: Bytes) {}

    fn close_send(&self) {}

    fn next(&self) -> LocalFuture<'_, Result<Option<Bytes>, CallError>> {
        Box::pin(async { Err(self.clone()) })
    }
}

/// The host of one etcdctl process.
///
/// In the lab, all times are virtual. Dropping a future that a method returned cancels its operation.
/// Implementations must resolve futures only in an order that their own inputs determine.
pub trait System {
    /// The release whose etcdctl this is.
    fn profile(&self) -> Profile;
    /// The same by its full number.
    fn release(&self) -> Release {
        self.profile().release()
    }
    /// The environment, in the order in which `environ` would list it.
    fn env(&self) -> Vec<(String, String)>;
    /// Everything that is left on standard input, until its end.
    fn read_stdin(&self) -> LocalFuture<'_, Vec<u8>>;
    /// The next line of standard input with its newline (the last one may lack it); `None` at the
    /// end.
    fn read_line(&self) -> LocalFuture<'_, Option<Vec<u8>>>;
    /// A person is at standard input.
    fn is_terminal(&self) -> bool;
    /// Turns the terminal's echo off for a password, and on again.
    fn set_echo(&self, _is_on: bool) {}
    /// Writes to standard output or standard error. Never fails and never waits.
    fn print(&self, stderr: bool, text: &[u8]);
    /// Monotonic time in microseconds.
    fn now_us(&self) -> u64;
    /// Unix time in microseconds.
    fn wall_us(&self) -> u64;
    /// Resolves `us` microseconds from now.
    fn sleep_us(&self, us: u64) -> LocalFuture<'_, ()>;
    /// Resolves a host name to an IP address, if it is known. Calls accept names directly.
    fn resolve(&self, _name: &str) -> Option<String> {
        None
    }
    /// The host's real network. Without one, `call` and `open_stream` carry all traffic, including
    /// a simulated TLS handshake. With one, they are never used.
    fn dialer(&self) -> Option<&dyn Dialer> {
        None
    }
    /// Told the command that is about to run.
    fn on_command(&self, _command: ParsedCommand) {}
    /// Told the cause of each error or warning as it happens. The last one explains the exit status.
    fn on_error(&self, _cause: Cause) {}
    /// Told why a simulated handshake rejected the server's certificate.
    fn on_certificate_rejected(&self, _error: &str, _is_expired: bool) {}
    /// A unary call: gRPC's full path `method` at `address` (`host:port`), message in, message out.
    fn call<'a>(
        &'a self,
        _address: &'a str,
        _method: &'static str,
        _metadata: Metadata,
        _request: Bytes,
    ) -> LocalFuture<'a, Result<Bytes, CallError>> {
        Box::pin(async { Err(CallError::Refused) })
    }
    /// Opens a stream. A connection failure is reported by its `next`.
    fn open_stream<'a>(
        &'a self,
        _address: &str,
        _method: &'static str,
        _metadata: Metadata,
    ) -> Box<dyn Stream + 'a> {
        Box::new(CallError::Refused)
    }
    /// Resolves at the next SIGINT or SIGTERM. From the first poll until the future is dropped such
    /// a signal no longer ends the process by itself (Go's signal.Notify).
    fn wait_for_signal(&self) -> LocalFuture<'_, Signal>;
    /// Runs a program (`argv[0]` looked up in PATH) with this process's standard streams and `env`
    /// added to its environment, to its end. Output that etcdctl has printed before comes before the
    /// program's.
    fn run_program<'a>(
        &'a self,
        argv: &'a [String],
        env: &'a [(String, String)],
    ) -> LocalFuture<'a, ChildExit>;
    /// The files of the process's host.
    fn files(&self) -> &dyn Files;
    /// Resolves once no other process holds the lock on the database at `path`, or immediately for
    /// any other file. Later reads see the holder's final writes.
    fn lock_file<'a>(&'a self, path: &'a str) -> LocalFuture<'a, ()>;
    /// Resolves once the process may prompt for a password.
    fn before_password_prompt(&self) -> LocalFuture<'_, ()> {
        Box::pin(async {})
    }
    /// Called before a command uses a database file. The native tools warn if it is behind its WAL.
    fn check_database(&self, _path: &str) {}
    /// Sixty-four random bits from the session's seed, or from the operating system.
    fn random_u64(&self) -> u64;
}

/// Reads a file that the user has named.
pub(crate) fn read_input(system: &dyn System, path: &str) -> Result<Vec<u8>, String> {
    let read = system.files().read_file(path);
    read.inspect_err(|_| system.on_error(Cause::UnreadableFile(path.into())))
}

/// Checks that a file that the user has named exists.
pub(crate) fn stat_input(system: &dyn System, path: &str) -> Result<(), String> {
    let found = system.files().stat(path).map(drop);
    found.inspect_err(|_| system.on_error(Cause::UnreadableFile(path.into())))
}

/// Prompts for a line without echo (`speakeasy`) and trims it; end of input gives an empty line.
/// `stty`, which disables the echo, prints an error when standard input is not a terminal.
pub(crate) async fn prompt_password(system: &dyn System, prompt: &str) -> String {
    let hide = || {
        if !system.is_terminal() {
            system.print(true, b"stty: 'standard input': Inappropriate ioctl for device\n");
        }
    };
    system.before_password_prompt().await;
    system.set_echo(false);
    system.print(false, prompt.as_bytes());
    hide();
    let line = system.read_line().await.unwrap_or_default();
    system.set_echo(true);
    hide();
    system.print(false, b"\n");
    encode_lossless(&line).trim().to_string()
}
