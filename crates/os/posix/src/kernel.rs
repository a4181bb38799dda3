//! The system interface that programs use, split into one small trait per subsystem.
//!
//! The shell and the tools depend only on these traits, so they run on any machine; a
//! [`crate::Process`] holds its own. Nothing here blocks. Slow operations return futures: boxed
//! ones where the machine implements them, otherwise those of the executor and its clock.

use std::rc::Rc;
use std::task::{Context, Poll};

use actor::firewall::Firewall;
use actor::{MemberEnd, MemberEvent, MemberStart, Volume};
use bytes::Bytes;
use executor::{Clock, Executor, TaskId};

use primitives::Micros;
use proto::{Metadata, Profile, Release, Status};
use session_input::Action;
use session_input::editor::{Launch, Reply, Request};

use crate::attributes::Attributes;
use crate::bytes::ByteString;
use crate::extensions::Extensions;
use crate::files::Files;
use crate::future::LocalFuture;
use crate::process::Process;
use crate::root::ContainerRoot;
use crate::signals::Processes;
use crate::user::User;

/// A view of a machine, combining all subsystems.
///
/// A view is specific to a user, a terminal and a program release, so one machine has many kernels.
pub trait Kernel:
    Files + Processes + Time + Terminal + Sockets + DataDirs + Members + LabServices
{
    /// The name that `hostname` prints.
    fn name(&self) -> &str;

    /// The programs that can be started here.
    fn programs(&self) -> &dyn Programs;

    /// The machine's long-lived components, such as the service manager.
    fn extensions(&self) -> &Extensions;

    /// The user of this view.
    fn user(&self) -> User;

    /// The same machine as another user sees it, with that user's supplementary groups.
    fn as_user(&self, user: User) -> Rc<dyn Kernel>;

    fn attributes(&self) -> &Attributes;

    /// The same view with other attributes.
    fn with_attributes(&self, attributes: Attributes) -> Rc<dyn Kernel>;

    /// Whether this view is inside a container.
    fn is_container(&self) -> bool;

    /// The root and the mounts of this view's container, as they are now.
    fn container_root(&self) -> Option<ContainerRoot>;

    /// The view for a program of that release.
    fn as_release(&self, release: Release) -> Rc<dyn Kernel>;

    /// The same machine with a container's root file system.
    fn as_container(&self, root: Rc<ContainerRoot>) -> Rc<dyn Kernel>;

    /// The view for process `pid`, which owns the ports and connections opened through it.
    fn as_process(&self, pid: u32) -> Rc<dyn Kernel>;
}

/// Time and randomness, the only things a run depends on besides its inputs.
pub trait Time {
    /// Where tasks run.
    fn executor(&self) -> &Executor;

    fn clock(&self) -> &Clock;

    /// The wall clock at the start of the session, including later adjustments, in microseconds
    /// since 1970.
    fn epoch_us(&self) -> u64;

    /// Adjusts the wall clock. Timers are not affected.
    fn adjust_wall_clock(&self, by_us: i64);

    fn random_u64(&self) -> u64;

    /// Accounts for one loop iteration. Returns the CPU time to charge for it and earlier
    /// iterations.
    fn charge_step_us(&self) -> Micros;
}

/// The terminal, or the console of a machine without one.
pub trait Terminal {
    /// Whether the console is interactive.
    fn is_terminal(&self) -> bool;

    /// Prints bytes and returns how long the writer must block, or `None` if it has reached
    /// [`crate::limits::CONSOLE_OUTPUT`].
    fn print(&self, stderr: bool, bytes: &[u8]) -> Option<Micros>;

    /// Bytes of one line; none at end of file.
    fn read_line(&self, max_bytes: usize) -> LocalFuture<'_, Vec<u8>>;

    /// Hides the next line that a program reads, or shows it again.
    fn set_echo(&self, is_on: bool);

    /// Switches the user to a console of `machine` until that console exits.
    fn attach_console(&self, machine: &str, console: u16);
}

/// How a call or a stream can end.
#[derive(Clone, Debug, PartialEq)]
pub enum CallResult {
    Reply(Result<Bytes, Status>),
    Refused,
    ConnectionLost,
}

/// Connections to other machines and to members.
pub trait Sockets {
    /// Resolves a host name to an IP address.
    fn resolve(&self, name: &str) -> Option<String>;

    /// All addresses of a name in order, for programs that try each in turn.
    fn addresses(&self, name: &str) -> Vec<String>;

    /// A unary call. Dropping the future cancels it.
    fn call(
        &self,
        address: &str,
        method: &str,
        metadata: Metadata,
        request: Bytes,
    ) -> LocalFuture<'static, CallResult>;

    /// Opens a stream. Dropping it cancels it.
    fn open_stream(&self, address: &str, method: &str, metadata: Metadata) -> Box<dyn Stream>;

    /// Listens on `address` until the listener is dropped. `127.0.0.1:10248` binds one address and
    /// `:6443` all.
    ///
    /// # Errors
    /// The text that Go programs print after `bind:`.
    fn listen(&self, address: &str) -> Result<Box<dyn Listener>, BindError>;

    /// Replaces the machine's packet filter.
    fn set_firewall(&self, firewall: Firewall);

    /// All listening and connected sockets.
    fn sockets(&self) -> LocalFuture<'_, Vec<Socket>>;
}

/// Why a program cannot listen somewhere.
pub type BindError = &'static str;

pub const ADDRESS_IN_USE: BindError = "address already in use";
/// The machine has no such address.
pub const NO_SUCH_ADDRESS: BindError = "cannot assign requested address";

/// One end of a connection, or a listening port.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Socket {
    /// For example `127.0.0.1:2379`. `*` means all addresses.
    pub local: String,
    /// `None` for a listening socket.
    pub peer: Option<String>,
    /// `None` if no process of this machine owns the socket.
    pub pid: Option<u32>,
}

/// A port at which a program listens.
pub trait Listener {
    /// Accepts the next incoming call.
    fn accept(&self) -> LocalFuture<'_, Box<dyn IncomingCall>>;
}

/// An incoming call or stream. Dropping it ends it.
pub trait IncomingCall {
    /// The name of the machine that it comes from.
    fn peer_name(&self) -> &str;

    fn method(&self) -> &str;

    fn metadata(&self) -> &Metadata;

    /// None for a stream, whose messages follow.
    fn request(&self) -> Option<&Bytes>;

    /// A message of a stream.
    fn send(&self, message: Bytes);

    /// The next message of a stream; None once there will be no more.
    fn next_message(&self) -> LocalFuture<'_, Option<Bytes>>;

    /// Resolves when the caller has disconnected.
    fn until_disconnected(&self) -> LocalFuture<'_, ()>;

    /// Answers the call, or ends the stream.
    fn end(&self, result: Result<Bytes, Status>);
}

/// An open stream.
pub trait Stream {
    /// Sends a message; nothing once the stream has ended or this side of it is closed.
    fn send(&self, message: Bytes);

    /// No more messages will follow.
    fn close_send(&self);

    /// The next message or, on every call after the stream has ended, how it ended.
    fn next(&self) -> LocalFuture<'_, Result<Bytes, CallResult>>;
}

/// Data directories, which members write to while this machine's programs access them.
///
/// The file system sends every change to the member's disk. Reading that disk takes time, and
/// [`Files`] does not block, so a process first waits for the directory, usually through
/// [`Process::open`] or [`Process::locate`]. Until then, the member's files give [`crate::STALE`].
pub trait DataDirs {
    /// Fetches every data directory that contains, or is below, one of these paths.
    fn fetch_data_dirs<'a>(&'a self, paths: &'a [ByteString]) -> LocalFuture<'a, ()>;

    /// Whether this process must fetch a data directory before it uses `path` or anything below it.
    fn is_stale(&self, path: &[u8]) -> bool;

    /// The root file system, followed by the data directories that have limited space.
    fn volumes(&self) -> LocalFuture<'_, Vec<Volume>>;

    /// Resolves once no running member has locked this file.
    fn until_unlocked<'a>(&'a self, path: &'a [u8]) -> LocalFuture<'a, ()>;
}

/// Members of etcd that run as processes of this machine.
pub trait Members {
    /// Starts a member on the files that this process finds in its data directory. Dropping the handle kills it, as SIGKILL would.
    fn start_member(&self, start: MemberStart) -> Box<dyn RunningMember>;
}

/// A member started by a process. Resolves when the member exits.
pub trait RunningMember: Future<Output = MemberEnd> + Unpin {
    /// Polls for the member's next event.
    fn poll_event(&self, cx: &Context<'_>) -> Poll<MemberEvent>;

    /// SIGTERM.
    fn stop(&self);

    /// Notes that the member has renamed a new file over its database.
    fn replace_database(&self);
}

/// The jq interpreter in an external module. An error explains why the module is unavailable.
pub type Jq = std::rc::Rc<dyn Fn(&jq::Request) -> Result<jq::Response, String>>;

/// Facilities that a real machine lacks: the surrounding lab and its user.
pub trait LabServices {
    /// The session's seed, which its members share.
    fn seed(&self) -> u64;

    /// The release of the program that runs, if it is one of etcd's; else that of the session.
    fn release(&self) -> Release;

    /// The behaviour profile of that release.
    fn profile(&self) -> Profile {
        self.release().profile
    }

    /// Asks for a session of another release in place of this one.
    fn request_profile(&self, profile: Profile);

    /// Runs a `lab` command. Returns its output or a one-line error.
    fn run_action(&self, action: Action) -> LocalFuture<'_, Result<String, String>>;
    /// The same for a command of manual mode, given as the words after `lab`.
    fn run_manual_command(&self, words: Vec<String>) -> LocalFuture<'_, Result<String, String>>;

    /// Opens `text` in the editor, whose requests go to `serve` while it is open. Returns the text
    /// to save, if the editor closed with one.
    fn edit(
        &self,
        path: &[u8],
        text: Bytes,
        launch: Launch,
        serve: Rc<dyn Fn(Request) -> Reply>,
    ) -> LocalFuture<'_, Option<Bytes>>;

    /// The jq language, where it is not a part of this program.
    fn jq(&self) -> Option<&Jq>;
}

/// Why a program cannot be started at all.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SpawnError {
    /// No such name in PATH.
    NotInPath,
    /// The path does not exist or is not a file. Holds the C library's message.
    Path(crate::FsError),
    /// `execve` refuses the file's format, or the interpreter that it names. A shell, and any program
    /// that calls `execvp`, runs a file of unknown format as a script.
    Exec(crate::FsError),
}

/// The programs a machine can run, by name or path. Supplied when the machine is created.
pub trait Programs {
    /// Resolves a command name, which may itself be a path, to the program's path.
    fn locate(&self, kernel: &dyn Kernel, path: &str, name: &str) -> Option<String>;

    /// Checks that the process's arguments name a program that `execve` accepts.
    fn check_startable(&self, process: &Process) -> Result<(), SpawnError>;

    /// Runs the program as a shell does and returns its exit status, or reports why it cannot be started.
    fn run(&self, process: Process) -> LocalFuture<'static, i32>;
}

impl dyn Kernel + '_ {
    pub fn files(&self) -> &dyn Files {
        self
    }

    pub fn processes(&self) -> &dyn Processes {
        self
    }

    /// Spawns a task that belongs to this view's process and is suspended while that is stopped.
    pub fn spawn(&self, work: impl Future<Output = ()> + 'static) -> TaskId {
        // Box first: the wrapper would store the future twice, and a server's is tens of kilobytes.
        let work: LocalFuture<'static, ()> = Box::pin(work);
        match self.current_process() {
            Some(proc) => self.executor().spawn(proc.run_thread(work)),
            None => self.executor().spawn(work),
        }
    }

    /// Microseconds since the session began.
    pub fn now_us(&self) -> Micros {
        self.clock().now_us()
    }

    /// Wall clock: microseconds since 1970.
    pub fn wall_us(&self) -> u64 {
        self.epoch_us() + self.now_us()
    }

    pub async fn sleep_us(&self, duration_us: Micros) {
        let until_us = self.now_us().saturating_add(duration_us);
        self.clock().sleep_until_us(until_us).await;
    }

    /// Accounts for one step of a loop.
    pub async fn charge_step(&self) {
        let took_us = self.charge_step_us();
        if took_us > 0 {
            self.sleep_us(took_us).await;
        }
    }
}
