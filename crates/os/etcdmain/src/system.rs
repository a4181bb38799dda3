//! The interface between the `etcd` program and its host.

use core::net::Ipv4Addr;

use etcdctl::Files;
pub use etcdctl::LocalFuture;
use posix::Exit;
use proto::Release;

/// Where the program runs. Some flags have an effect only on real sockets and files.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Host {
    #[default]
    Simulated,
    Native,
}

/// The host of one `etcd` process.
pub trait System {
    fn host(&self) -> Host;
    fn release(&self) -> Release;
    /// Unix time in microseconds.
    fn wall_us(&self) -> u64;
    /// Unix time at which the clock of the member's turns reads zero, in microseconds.
    fn epoch_us(&self) -> u64;
    /// The source of the member's randomness.
    fn seed(&self) -> u64;
    fn files(&self) -> &dyn Files;
    /// The absolute form of a path.
    fn absolute_path(&self, path: &str) -> String;
    /// The text of the table of flags, which the page fetches only when it is needed.
    fn flag_table(&self) -> String {
        flag_table::TEXT.into()
    }
    /// The address of `localhost`, the only host name that a listen URL may have.
    fn localhost(&self) -> Ipv4Addr {
        Ipv4Addr::LOCALHOST
    }
    /// Writes to standard output or standard error. A closed pipe ends the program.
    fn print(&self, stderr: bool, text: String) -> LocalFuture<'_, Result<(), Exit>>;
    /// Opens a log file for appending. The error is Go's, such as `permission denied`.
    fn open_log(&self, path: &str) -> Result<Option<Box<dyn LogOutput>>, String>;
    /// Standard output or standard error as a log output, unless it is closed.
    fn standard_log(&self, stderr: bool) -> Option<Box<dyn LogOutput>>;
    /// Told that the start fails because this variable and its flag are both set.
    fn on_shadowed_variable(&self, _name: &str) {}
    /// Told that the start fails because of the flags, with etcd's message.
    fn on_invalid_flags(&self, _text: &str) {}
}

/// One of `--log-outputs`.
pub trait LogOutput {
    /// A full disk loses the line, and a closed pipe ends the program.
    fn write<'a>(&'a self, line: &'a str) -> LocalFuture<'a, Result<(), Exit>>;
}
