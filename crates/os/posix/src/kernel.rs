//! What programs ask of the machine that they run on, one small trait for each thing.
//!
//! The shell and every tool know a machine by these alone, so they run on any: a [`crate::Process`]
//! says which one is its own. Nothing here waits by itself. What takes time is a future, boxed where it
//! is the machine's own business, and of the executor and its clock otherwise.

use std::rc::Rc;
use std::task::{Context, Poll};

use actor::{MemberEnd, MemberNews, MemberStart};
use bytes::Bytes;
use executor::{Clock, Executor, TaskId};
use frame::{Action, Micros};
use member_config::DiskFile;
use proto::{Metadata, Profile, Release, Status};

use crate::bytes::ByteString;
use crate::files::Files;
use crate::future::LocalFuture;
use crate::process::Process;
use crate::residents::Residents;
use crate::root::Root;
use crate::signals::Processes;
use crate::user::User;

/// A machine, all in all.
///
/// It is seen by somebody, from somewhere: a machine has as many kernels as there are users, terminals and
/// releases of programs on it.
pub trait Kernel: Files + Processes + Time + Terminal + Sockets + DataDirs + Members + Lab {
    /// As `hostname` tells it.
    fn name(&self) -> &str;

    /// What can be started here.
    fn programs(&self) -> &dyn Programs;

    /// What else lives here.
    fn residents(&self) -> &Residents;

    /// Who sees it so.
    fn user(&self) -> User;

    /// The same machine as another user sees it.
    fn as_user(&self, user: User) -> Rc<dyn Kernel>;

    /// The same for a program of that release.
    fn as_release(&self, release: Release) -> Rc<dyn Kernel>;

    /// The same as a container sees it, which has other files.
    fn as_container(&self, root: Rc<Root>) -> Rc<dyn Kernel>;

    /// The same for a process, whose ports and connections are known as its own.
    fn as_process(&self, pid: u32) -> Rc<dyn Kernel>;
}

/// Time and chance: all that a run depends on beside its inputs.
pub trait Time {
    /// Where tasks run.
    fn executor(&self) -> &Executor;

    fn clock(&self) -> &Clock;

    /// What its wall clock, as it goes now, would have shown at the session's start: microseconds since 1970.
    fn epoch_us(&self) -> u64;

    /// Moves the wall clock. Nothing that waits for a time notices.
    fn move_clock(&self, by_us: i64);

    fn random_u64(&self) -> u64;

    /// Accounts for one step of a loop: how long the processor took for this one and those before it.
    fn step_us(&self) -> Micros;
}

/// The terminal, or the console of a machine without one.
pub trait Terminal {
    /// A person is there.
    fn is_terminal(&self) -> bool;

    /// Shows bytes; whoever wrote them is held up for so long.
    fn print(&self, stderr: bool, bytes: &[u8]) -> Micros;

    /// Bytes of one line; none at end of file.
    fn read_line(&self, max_bytes: usize) -> LocalFuture<'_, Vec<u8>>;

    /// Whoever sits there goes on at a console of that machine, until it is left.
    fn follow(&self, machine: &str, console: u16);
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
    /// The address in numbers of a name, as this machine knows it.
    fn resolve(&self, name: &str) -> Option<String>;

    /// All addresses of a name in their order, for programs that try one after the other.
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
    fn open(&self, address: &str, method: &str, metadata: Metadata) -> Box<dyn Stream>;

    /// Listens there until that is dropped: at `127.0.0.1:10248`, or with `:6443` at all addresses.
    ///
    /// # Errors
    /// What Go's programs say behind `bind:`.
    fn listen(&self, address: &str) -> Result<Box<dyn Listener>, BindError>;

    /// All that listens here and all that is connected.
    fn sockets(&self) -> LocalFuture<'_, Vec<Socket>>;
}

/// Why a program cannot listen somewhere.
pub type BindError = &'static str;

pub const ADDRESS_IN_USE: BindError = "address already in use";
/// The machine has no such address.
pub const NO_SUCH_ADDRESS: BindError = "cannot assign requested address";

/// One end of a connection, or a port at which somebody listens.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Socket {
    /// `127.0.0.1:2379`; a star in place of the address is all of them.
    pub local: String,
    /// None for one that listens.
    pub peer: Option<String>,
    /// None where no process of the machine has it.
    pub pid: Option<u32>,
}

/// A port at which a program listens.
pub trait Listener {
    /// The next one who calls.
    fn accept(&self) -> LocalFuture<'_, Box<dyn Caller>>;
}

/// A call or a stream from elsewhere. Dropping it ends it.
pub trait Caller {
    /// The name of the machine that it comes from.
    fn from(&self) -> &str;

    fn method(&self) -> &str;

    fn metadata(&self) -> &Metadata;

    /// None for a stream, whose messages follow.
    fn request(&self) -> Option<&Bytes>;

    /// A message of a stream.
    fn send(&self, message: Bytes);

    /// The next message of a stream; None once there will be no more.
    fn next(&self) -> LocalFuture<'_, Option<Bytes>>;

    /// Resolves when whoever called has gone.
    fn gone(&self) -> LocalFuture<'_, ()>;

    /// Answers the call, or ends the stream.
    fn end(&self, result: Result<Bytes, Status>);
}

/// An open stream.
pub trait Stream {
    /// Sends a message; nothing once the stream has ended or this side of it is closed.
    fn send(&self, message: Bytes);

    /// No more messages will follow.
    fn close_send(&self);

    /// The next message, or how the stream ended, as often as it is asked.
    fn next(&self) -> LocalFuture<'_, Result<Bytes, CallResult>>;
}

/// Directories that members write to while programs of this machine look at them: what programs see is
/// a copy, fetched before a command that names a path there and handed back when the command changed it.
pub trait DataDirs {
    /// From now on this is a data directory. Gives the files there, unless they are as fetched last.
    fn add_data_dir(&self, path: &[u8]) -> Option<Vec<DiskFile>>;

    /// Fetches every data directory that one of these paths lies in or leads to.
    fn fetch_data_dirs<'a>(&'a self, paths: &'a [ByteString]) -> LocalFuture<'a, ()>;

    /// Any of them may have been changed, since several commands shared a redirection.
    fn touch_data_dirs(&self);

    /// Hands back what a command has changed.
    fn return_data_dirs(&self);

    /// Resolves once no member runs on the directory that a file lies in.
    fn data_dir_is_free<'a>(&'a self, path: &'a [u8]) -> LocalFuture<'a, ()>;
}

/// Members of etcd that run as processes of this machine.
pub trait Members {
    /// Starts a member. Dropping what this gives kills it, as SIGKILL would.
    fn start_member(&self, start: MemberStart) -> Box<dyn RunningMember>;
}

/// A member that a process has started: a future of its end.
pub trait RunningMember: Future<Output = MemberEnd> + Unpin {
    /// The next thing that it has to say.
    fn poll_news(&self, cx: &Context<'_>) -> Poll<MemberNews>;

    /// SIGTERM.
    fn stop(&self);
}

/// The jq language in a module outside; the error says why the module is not there.
pub type Jq = std::rc::Rc<dyn Fn(&jq::Request) -> Result<jq::Answer, String>>;

/// What no real machine has: the laboratory around it, and the person in front.
pub trait Lab {
    /// The session's seed, which its members share.
    fn seed(&self) -> u64;

    /// The release of the program that runs, if it is one of etcd's; else that of the session.
    fn release(&self) -> Release;

    /// Whose ways it has.
    fn profile(&self) -> Profile {
        self.release().profile
    }

    /// Asks for a session of another release in place of this one.
    fn want_profile(&self, profile: Profile);

    /// The `lab` command; the answer is text or an error's one line.
    fn act(&self, action: Action) -> LocalFuture<'_, Result<String, String>>;

    /// Lets a person edit a text; None if nothing is to be saved.
    fn edit(&self, path: &[u8], text: Bytes) -> LocalFuture<'_, Option<Bytes>>;

    /// The jq language, where it is not a part of this program.
    fn jq(&self) -> Option<&Jq>;
}

/// Why a program cannot be started at all.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NotStarted {
    /// No such name in PATH.
    NotInPath,
    /// The path leads nowhere, or to no file: the C library's text.
    Path(crate::FsError),
}

/// What a machine can run, by name or path. Whoever sets a machine up says it.
pub trait Programs {
    /// The path of the program that a name means to a process, which may be a path itself.
    fn locate(&self, kernel: &dyn Kernel, path: &str, name: &str) -> Option<String>;

    /// Whether the words of a process name something that can be started.
    fn startable(&self, process: &Process) -> Result<(), NotStarted>;

    /// Runs what the words of a process name to its exit status, or says why it cannot.
    fn run(&self, process: Process) -> LocalFuture<'static, i32>;
}

impl dyn Kernel + '_ {
    pub fn files(&self) -> &dyn Files {
        self
    }

    pub fn processes(&self) -> &dyn Processes {
        self
    }

    /// Adds a task that belongs to the process which sees the machine so, and stands still with it.
    pub fn spawn(&self, work: impl Future<Output = ()> + 'static) -> TaskId {
        // What wraps it would hold it twice, and a server's task has tens of kilobytes.
        let work: LocalFuture<'static, ()> = Box::pin(work);
        match self.own() {
            Some(proc) => self.executor().spawn(proc.thread(work)),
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
    pub async fn step(&self) {
        let took_us = self.step_us();
        if took_us > 0 {
            self.sleep_us(took_us).await;
        }
    }
}
