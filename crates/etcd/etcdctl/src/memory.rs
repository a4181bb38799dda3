//! An in-memory system for tests, with scripted calls, streams, programs and signals, and a clock
//! that jumps to the next event. In the lab, the host's process plays this role.

use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::future::poll_fn;
use std::task::{Context, Poll, Waker};

use bytes::Bytes;
use proto::{Metadata, Profile};

use crate::files::{Files, MemoryFiles};
use crate::system::{CallError, ChildExit, LocalFuture, Signal, Stream, System};

/// A call, or the opening of a stream, as a scripted server sees it.
#[derive(Clone, Debug)]
pub struct Call<'c> {
    pub now_us: u64,
    /// `host:port`.
    pub address: &'c str,
    /// gRPC's full path.
    pub method: &'static str,
    pub metadata: &'c Metadata,
    /// The message; empty when a stream opens.
    pub request: &'c [u8],
}

/// How [`MemorySystem`] answers a call: after this many microseconds (`None` is never), with this.
pub type ScriptedReply = (Option<u64>, Result<Bytes, CallError>);

/// An event that a scripted server receives on a stream.
#[derive(Clone, Debug, PartialEq)]
pub enum StreamEvent {
    Opened,
    Message(Bytes),
    /// The client will send no more.
    Closed,
}

/// A scripted server's replies on a stream, each with a delay in microseconds.
pub type StreamReplies = Vec<(u64, Result<Option<Bytes>, CallError>)>;

/// A scripted program's running time, standard output and exit.
pub type ProgramResult = (u64, Vec<u8>, ChildExit);

type Server<'s> = Box<dyn Fn(&Call<'_>) -> ScriptedReply + 's>;
type StreamServer<'s> = Box<dyn Fn(u64, &Call<'_>, StreamEvent) -> StreamReplies + 's>;
type Programs<'s> = Box<dyn Fn(&[String], &[(String, String)]) -> ProgramResult + 's>;

/// See the module's description. Public fields may be set before a run and read after it.
pub struct MemorySystem<'s> {
    pub profile: Profile,
    pub env: Vec<(String, String)>,
    /// Standard input that is available immediately.
    pub stdin: RefCell<Vec<u8>>,
    /// Lines that will be typed, each at its time; the end of input comes after the last.
    pub typed_lines: RefCell<VecDeque<(u64, Vec<u8>)>>,
    /// Signals with their times. A signal stays pending until the process waits for one.
    pub signals: RefCell<VecDeque<(u64, Signal)>>,
    pub files: MemoryFiles,
    /// Until then another process holds the lock on every database.
    pub locked_until_us: u64,
    /// The captured standard output.
    pub stdout: RefCell<Vec<u8>>,
    /// The captured standard error.
    pub stderr: RefCell<Vec<u8>>,
    /// Standard output and error in the order written, as a terminal shows them.
    pub terminal: RefCell<Vec<u8>>,
    server: Server<'s>,
    streams: StreamServer<'s>,
    programs: Programs<'s>,
    streams_opened: Cell<u64>,
    now_us: Cell<u64>,
    next_due_us: Cell<Option<u64>>,
    random_count: Cell<u64>,
}

impl<'s> MemorySystem<'s> {
    /// A system whose calls go to `server(now_us, address, method, request)`.
    pub fn new(server: impl Fn(u64, &str, &str, &[u8]) -> ScriptedReply + 's) -> Self {
        MemorySystem::with_server(move |call| {
            server(call.now_us, call.address, call.method, call.request)
        })
    }

    /// A system whose calls go to `server`; streams are refused and programs not found.
    pub fn with_server(server: impl Fn(&Call<'_>) -> ScriptedReply + 's) -> Self {
        MemorySystem {
            profile: Profile::V3_4,
            env: Vec::new(),
            stdin: RefCell::default(),
            typed_lines: RefCell::default(),
            signals: RefCell::default(),
            files: MemoryFiles::default(),
            locked_until_us: 0,
            stdout: RefCell::default(),
            stderr: RefCell::default(),
            terminal: RefCell::default(),
            server: Box::new(server),
            streams: Box::new(|_, _, _| vec![(0, Err(CallError::Refused))]),
            programs: Box::new(|argv, _| {
                let text = format!("exec: \"{}\": executable file not found in $PATH", argv[0]);
                (0, Vec::new(), ChildExit::NotStarted(text))
            }),
            streams_opened: Cell::new(0),
            now_us: Cell::new(0),
            next_due_us: Cell::new(None),
            random_count: Cell::new(0),
        }
    }

    /// Streams go to `server(number, opening, heard)`; streams are numbered from zero.
    pub fn with_streams(
        mut self,
        server: impl Fn(u64, &Call<'_>, StreamEvent) -> StreamReplies + 's,
    ) -> Self {
        self.streams = Box::new(server);
        self
    }

    /// Programs are played by `programs(argv, added environment)`.
    pub fn with_programs(
        mut self,
        programs: impl Fn(&[String], &[(String, String)]) -> ProgramResult + 's,
    ) -> Self {
        self.programs = Box::new(programs);
        self
    }

    /// Runs etcdctl to its end and returns its exit status; `None` if it waits for ever.
    pub fn run(&self, args: &[&str]) -> Option<i32> {
        self.run_until(args, u64::MAX)
    }

    /// As [`run`](MemorySystem::run), but gives up (`None`) when the clock passes `end_us`.
    pub fn run_until(&self, args: &[&str], end_us: u64) -> Option<i32> {
        let args: Vec<String> = args.iter().map(|arg| arg.to_string()).collect();
        self.drive_process(Box::pin(crate::run(self, &args)), end_us)
    }

    /// Runs etcdutl to its end.
    pub fn run_etcdutl(&self, args: &[&str]) -> Option<i32> {
        let args: Vec<String> = args.iter().map(|arg| arg.to_string()).collect();
        self.drive_process(Box::pin(crate::run_etcdutl(self, &args)), u64::MAX)
    }

    fn drive_process(&self, mut process: LocalFuture<'_, i32>, end_us: u64) -> Option<i32> {
        let mut context = Context::from_waker(Waker::noop());
        loop {
            self.next_due_us.set(None);
            if let Poll::Ready(code) = process.as_mut().poll(&mut context) {
                return Some(code);
            }
            self.now_us.set(self.next_due_us.get().filter(|at_us| *at_us <= end_us)?);
        }
    }

    /// Whether `at_us` has come; if not, the clock will not jump past it.
    fn is_due(&self, at_us: u64) -> bool {
        if self.now_us.get() >= at_us {
            return true;
        }
        let earliest = self.next_due_us.get().map_or(at_us, |other| other.min(at_us));
        self.next_due_us.set(Some(earliest));
        false
    }

    fn sleep_until(&self, at_us: u64) -> LocalFuture<'_, ()> {
        Box::pin(poll_fn(move |_| if self.is_due(at_us) { Poll::Ready(()) } else { Poll::Pending }))
    }
}

impl System for MemorySystem<'_> {
    fn profile(&self) -> Profile {
        self.profile
    }

    fn env(&self) -> Vec<(String, String)> {
        self.env.clone()
    }

    fn read_stdin(&self) -> LocalFuture<'_, Vec<u8>> {
        Box::pin(async {
            let mut all = Vec::new();
            while let Some(line) = self.read_line().await {
                all.extend(line);
            }
            all
        })
    }

    fn is_terminal(&self) -> bool {
        true
    }

    fn read_line(&self) -> LocalFuture<'_, Option<Vec<u8>>> {
        Box::pin(async {
            let end = |stdin: &Vec<u8>| stdin.iter().position(|byte| *byte == b'\n');
            let mut stdin = self.stdin.take();
            if !stdin.is_empty() {
                let end = end(&stdin).map_or(stdin.len(), |at| at + 1);
                let rest = stdin.split_off(end);
                self.stdin.replace(rest);
                return Some(stdin);
            }
            let (at_us, line) = self.typed_lines.borrow_mut().pop_front()?;
            self.sleep_until(at_us).await;
            (!line.is_empty()).then_some(line)
        })
    }

    fn print(&self, stderr: bool, text: &[u8]) {
        let stream = if stderr { &self.stderr } else { &self.stdout };
        stream.borrow_mut().extend_from_slice(text);
        self.terminal.borrow_mut().extend_from_slice(text);
    }

    fn now_us(&self) -> u64 {
        self.now_us.get()
    }

    fn wall_us(&self) -> u64 {
        1_667_304_000_000_000 + self.now_us.get()
    }

    fn sleep_us(&self, us: u64) -> LocalFuture<'_, ()> {
        self.sleep_until(self.now_us.get().saturating_add(us))
    }

    fn call<'a>(
        &'a self,
        address: &'a str,
        method: &'static str,
        metadata: Metadata,
        request: Bytes,
    ) -> LocalFuture<'a, Result<Bytes, CallError>> {
        let now_us = self.now_us.get();
        let call = Call { now_us, address, method, metadata: &metadata, request: &request };
        let (delay_us, result) = (self.server)(&call);
        Box::pin(async move {
            match delay_us {
                Some(us) => self.sleep_us(us).await,
                None => std::future::pending().await,
            }
            result
        })
    }

    fn open_stream<'a>(
        &'a self,
        address: &str,
        method: &'static str,
        metadata: Metadata,
    ) -> Box<dyn Stream + 'a> {
        let number = self.streams_opened.replace(self.streams_opened.get() + 1);
        let address = address.to_string();
        let replies = RefCell::default();
        let stream = MemoryStream { memory: self, number, address, method, metadata, replies };
        stream.handle_event(StreamEvent::Opened);
        Box::new(stream)
    }

    fn wait_for_signal(&self) -> LocalFuture<'_, Signal> {
        Box::pin(poll_fn(|_| {
            let mut signals = self.signals.borrow_mut();
            match signals.front() {
                Some((at_us, signal)) if self.is_due(*at_us) => {
                    let signal = *signal;
                    signals.pop_front();
                    Poll::Ready(signal)
                }
                _ => Poll::Pending,
            }
        }))
    }

    fn run_program<'a>(
        &'a self,
        argv: &'a [String],
        env: &'a [(String, String)],
    ) -> LocalFuture<'a, ChildExit> {
        let (delay_us, output, ended) = (self.programs)(argv, env);
        Box::pin(async move {
            self.print(false, &output);
            self.sleep_us(delay_us).await;
            ended
        })
    }

    fn files(&self) -> &dyn Files {
        &self.files
    }

    fn lock_file<'a>(&'a self, _path: &'a str) -> LocalFuture<'a, ()> {
        self.sleep_until(self.locked_until_us)
    }

    fn random_u64(&self) -> u64 {
        self.random_count.set(self.random_count.get() + 1);
        self.random_count.get().wrapping_mul(0x9e37_79b9_7f4a_7c15)
    }
}

/// A message at its time, or an end.
type TimedReply = (u64, Result<Option<Bytes>, CallError>);

struct MemoryStream<'a, 's> {
    memory: &'a MemorySystem<'s>,
    number: u64,
    address: String,
    method: &'static str,
    metadata: Metadata,
    /// The pending replies, in time order.
    replies: RefCell<Vec<TimedReply>>,
}

impl MemoryStream<'_, '_> {
    fn handle_event(&self, event: StreamEvent) {
        let now_us = self.memory.now_us.get();
        let MemoryStream { address, method, metadata, .. } = self;
        let call = Call { now_us, address, method, metadata, request: &[] };
        let replies = (self.memory.streams)(self.number, &call, event);
        let mut queue = self.replies.borrow_mut();
        queue.extend(replies.into_iter().map(|(delay_us, reply)| (now_us + delay_us, reply)));
        queue.sort_by_key(|(at_us, _)| *at_us);
    }
}

impl Stream for MemoryStream<'_, '_> {
    fn send(&self, message: Bytes) {
        self.handle_event(StreamEvent::Message(message));
    }

    fn close_send(&self) {
        self.handle_event(StreamEvent::Closed);
    }

    fn next(&self) -> LocalFuture<'_, Result<Option<Bytes>, CallError>> {
        Box::pin(poll_fn(|_| {
            let mut replies = self.replies.borrow_mut();
            match replies.first() {
                Some((at_us, _)) if self.memory.is_due(*at_us) => Poll::Ready(replies.remove(0).1),
                _ => Poll::Pending,
            }
        }))
    }
}
