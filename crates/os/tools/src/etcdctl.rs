//! Runs crate `etcdctl` as a process of the machine.
//!
//! etcdctl prints without blocking. Its output is queued and written concurrently, so a full pipe
//! delays only the writing. A broken pipe ends the process as SIGPIPE would.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, VecDeque};
use std::future::Future;
use std::pin::pin;
use std::rc::Rc;
use std::task::Poll;

use ::etcdctl::{
    CallError, Cause, ChildExit, Files, LocalFuture, ParsedCommand, Signal, Stream, System,
};
use bytes::Bytes;
use executor::completion;
use host_query::CertificateError;
use posix::{
    CallResult, Exit, NOT_FOUND, Outcome, Process, ProcessEnd, Reader, SIGINT, SIGKILL, SIGPIPE,
    SpawnError, ToolResult, decode_lossless, encode_lossless,
};
use prost::Message as _;
use proto::etcdserverpb::AuthenticateRequest;
use proto::{Metadata, Profile, Release, method};

use crate::client_log::{ClientLog, CommandState, LoggedCall, LoggedCommand};
use crate::go_files::{GoFiles, go_error};

/// An extension of the machine: the last certificate that each etcdctl process has rejected.
#[derive(Default)]
pub struct RejectedCertificates(RefCell<BTreeMap<u32, CertificateError>>);

impl RejectedCertificates {
    pub fn take(&self, pid: u32) -> Option<CertificateError> {
        self.0.borrow_mut().remove(&pid)
    }
}

const ERROR_BYTES_MAX: usize = 16 << 10;

struct Adapter {
    process: Process,
    files: GoFiles,
    stdin: RefCell<Option<Reader>>,
    output_queue: RefCell<VecDeque<(bool, Vec<u8>)>>,
    /// A write is in progress.
    writing: Cell<bool>,
    log: Rc<ClientLog>,
    /// This process's entry in the log, once its command line is parsed.
    command: RefCell<Option<Rc<RefCell<LoggedCommand>>>>,
    /// The user who has logged in.
    user: RefCell<Option<String>>,
    /// The end of what the program has written to standard error.
    errors: RefCell<Vec<u8>>,
    /// The cause of its last error or warning.
    cause: RefCell<Cause>,
}

impl Drop for Adapter {
    fn drop(&mut self) {
        self.log_end(CommandState::Killed);
    }
}

pub(super) async fn etcdctl(process: Process) -> ToolResult {
    let (adapter, args) = adapter_and_args(process).await;
    run_with_output(&adapter, ::etcdctl::run(&adapter, &args)).await
}

pub(super) async fn etcdutl(process: Process) -> ToolResult {
    let (adapter, args) = adapter_and_args(process).await;
    run_with_output(&adapter, ::etcdctl::run_etcdutl(&adapter, &args)).await
}

async fn adapter_and_args(process: Process) -> (Adapter, Vec<String>) {
    // The offline commands also take directories from variables, and a restore defaults to one in
    // the working directory.
    let is_dir_flag = |name: &str| {
        (name.starts_with("ETCDCTL_") || name.starts_with("ETCDUTL_")) && name.ends_with("_DIR")
    };
    for (_, dir) in process.env.iter().filter(|(name, _)| is_dir_flag(name)) {
        process.locate(dir).await;
    }
    if process.arguments().iter().any(|word| word == "restore") {
        process.locate(b".").await;
    }
    let args = process.arguments().iter().map(|word| encode_lossless(word)).collect();
    let stdin = process.stdin();
    (Adapter::new(process, Some(stdin)), args)
}

/// Runs the program and concurrently writes its queued output.
async fn run_with_output(adapter: &Adapter, running: impl Future<Output = i32>) -> ToolResult {
    let mut running = pin!(running);
    let mut writing: Option<LocalFuture<'_, Result<(), Exit>>> = None;
    let mut status = None;
    std::future::poll_fn(|cx| {
        loop {
            if status.is_none()
                && let Poll::Ready(code) = running.as_mut().poll(cx)
            {
                status = Some(code);
                adapter.log_end(CommandState::Exited(code));
                let outcome = if code == 0 { Outcome::Succeeded } else { Outcome::Failed };
                let cause = adapter.cause.take();
                let errors = adapter.errors.take();
                if cause.is_usage() {
                    let text = String::from_utf8_lossy(&errors);
                    let first = text.lines().find(|it| !it.is_empty()).unwrap_or_default();
                    adapter.process.note_failure(posix::FailureKind::Flags, first);
                }
                adapter.process.report_with_error(outcome(cause), &errors);
            }
            if writing.is_none() {
                let next = adapter.output_queue.borrow_mut().pop_front();
                writing = next.map(|(stderr, bytes)| adapter.write(stderr, bytes));
                adapter.writing.set(writing.is_some());
            }
            match (&mut writing, status) {
                (None, Some(code)) => return Poll::Ready(Ok(code)),
                (None, None) => return Poll::Pending,
                (Some(write), _) => match write.as_mut().poll(cx) {
                    Poll::Ready(Ok(())) => {
                        // etcdctl is polled again after each write: `run` waits for the last.
                        writing = None;
                        adapter.writing.set(false);
                    }
                    Poll::Ready(Err(exit)) => return Poll::Ready(Err(exit)),
                    Poll::Pending => return Poll::Pending,
                },
            }
        }
    })
    .await
}

impl Adapter {
    fn new(process: Process, stdin: Option<Reader>) -> Adapter {
        let files = GoFiles::for_process(&process);
        let stdin = RefCell::new(stdin);
        let log = process.kernel.extensions().get_or_default::<ClientLog>();
        Adapter {
            log,
            command: RefCell::default(),
            user: RefCell::default(),
            errors: RefCell::default(),
            cause: RefCell::default(),
            process,
            files,
            stdin,
            output_queue: RefCell::default(),
            writing: Cell::new(false),
        }
    }

    /// Only the first end counts.
    fn log_end(&self, state: CommandState) {
        if let Some(command) = self.command.take() {
            command.borrow_mut().state = state;
        }
    }

    fn describe_call(
        &self,
        address: &str,
        method: &'static str,
        metadata: &Metadata,
    ) -> LoggedCall {
        LoggedCall {
            time_us: self.now_us(),
            address: address.into(),
            method,
            user: metadata.token.as_ref().and_then(|_| self.user.borrow().clone()),
            is_tls: metadata.tls_session.is_some(),
            request: Bytes::new(),
            response: None,
            is_routine: false,
        }
    }

    fn write(&self, stderr: bool, bytes: Vec<u8>) -> LocalFuture<'_, Result<(), Exit>> {
        Box::pin(async move {
            if stderr { self.process.eprint(bytes).await } else { self.process.print(bytes).await }
        })
    }

    /// Resolves the host in an address, if this machine knows the name.
    fn resolve_address(&self, address: &str) -> String {
        let number = |(name, port): (&str, &str)| Some(format!("{}:{port}", self.resolve(name)?));
        address.rsplit_once(':').and_then(number).unwrap_or_else(|| address.into())
    }

    /// Waits until all queued output has been written.
    async fn wait_for_flush(&self) {
        std::future::poll_fn(|_| {
            let quiet = self.output_queue.borrow().is_empty() && !self.writing.get();
            if quiet { Poll::Ready(()) } else { Poll::Pending }
        })
        .await
    }
}

/// Borrows standard input for one read and returns it on drop, even if the read is cancelled.
struct StdinGuard<'a> {
    cell: &'a RefCell<Option<Reader>>,
    reader: Option<Reader>,
}

impl Drop for StdinGuard<'_> {
    fn drop(&mut self) {
        self.cell.replace(self.reader.take());
    }
}

fn convert_call_result(result: CallResult) -> Result<Bytes, CallError> {
    match result {
        CallResult::Reply(reply) => reply.map_err(CallError::Status),
        CallResult::Refused => Err(CallError::Refused),
        CallResult::ConnectionLost => Err(CallError::ConnectionLost),
    }
}

/// Adapts a machine's stream to etcdctl's interface.
struct StreamAdapter<'a> {
    stream: Box<dyn posix::Stream>,
    adapter: &'a Adapter,
    /// What the log's entries for this stream have in common.
    call: LoggedCall,
    /// The logged messages that the server has not answered yet.
    unanswered: RefCell<VecDeque<Rc<RefCell<LoggedCall>>>>,
    sent_count: Cell<usize>,
}

/// The later messages of a stream are [routine](LoggedCall::is_routine).
const FIRST_MESSAGES: usize = 8;

impl Stream for StreamAdapter<'_> {
    fn send(&self, message: Bytes) {
        let is_routine = self.sent_count.replace(self.sent_count.get() + 1) >= FIRST_MESSAGES;
        let time_us = self.adapter.now_us();
        let call =
            LoggedCall { time_us, request: message.clone(), is_routine, ..self.call.clone() };
        self.unanswered.borrow_mut().push_back(self.adapter.log.add_call(call));
        self.stream.send(message);
    }

    fn close_send(&self) {
        self.stream.close_send();
    }

    fn next(&self) -> LocalFuture<'_, Result<Option<Bytes>, CallError>> {
        Box::pin(async move {
            let next = match self.stream.next().await {
                Ok(message) => Ok(Some(message)),
                Err(end) => convert_call_result(end).map(|_| None),
            };
            if let Some(call) = self.unanswered.borrow_mut().pop_front() {
                let end = Bytes::new();
                call.borrow_mut().set_response(next.as_ref().map(|it| it.as_ref().unwrap_or(&end)));
            }
            next
        })
    }
}

impl System for Adapter {
    fn profile(&self) -> Profile {
        self.process.kernel.profile()
    }

    fn release(&self) -> Release {
        self.process.kernel.release()
    }

    fn env(&self) -> Vec<(String, String)> {
        self.process
            .env
            .iter()
            .map(|(name, value)| (name.clone(), encode_lossless(value)))
            .collect()
    }

    fn read_stdin(&self) -> LocalFuture<'_, Vec<u8>> {
        Box::pin(async move {
            let Some(mut reader) = self.stdin.take() else { return Vec::new() };
            reader.read_to_end().await
        })
    }

    fn is_terminal(&self) -> bool {
        self.process.kernel.is_terminal()
            && self.process.io.get(0).is_some_and(|stdin| stdin.is_terminal())
    }

    fn set_echo(&self, is_on: bool) {
        if self.is_terminal() {
            self.process.kernel.set_echo(is_on);
        }
    }

    fn read_line(&self) -> LocalFuture<'_, Option<Vec<u8>>> {
        Box::pin(async move {
            let mut borrowed = StdinGuard { cell: &self.stdin, reader: self.stdin.take() };
            let line = borrowed.reader.as_mut()?.read_line().await;
            line.map(|(mut line, newline)| {
                if newline {
                    line.push(b'\n');
                }
                line
            })
        })
    }

    fn before_password_prompt(&self) -> LocalFuture<'_, ()> {
        Box::pin(self.process.io.refuse_in_script(
            "etcdctl asks for a password, which a script cannot type; write NAME:PASSWORD, or give \
             it the answers in a here-document",
        ))
    }

    fn print(&self, stderr: bool, text: &[u8]) {
        if let Some(command) = self.command.borrow().as_ref() {
            command.borrow_mut().add_output(stderr, text);
        }
        if stderr {
            let mut errors = self.errors.borrow_mut();
            errors.extend(text);
            let surplus = errors.len().saturating_sub(ERROR_BYTES_MAX);
            errors.drain(..surplus);
        }
        self.output_queue.borrow_mut().push_back((stderr, text.to_vec()));
    }

    fn now_us(&self) -> u64 {
        self.process.kernel.now_us()
    }

    fn wall_us(&self) -> u64 {
        self.process.kernel.wall_us()
    }

    fn sleep_us(&self, us: u64) -> LocalFuture<'_, ()> {
        Box::pin(self.process.kernel.sleep_us(us))
    }

    fn resolve(&self, name: &str) -> Option<String> {
        self.process.kernel.resolve(name)
    }

    fn on_command(&self, command: ParsedCommand) {
        let mut flags = Vec::from_iter(command.flags.iter().map(|(name, value)| (*name, &**value)));

        // The v2 commands read their variables later, and only where the flag is not given.
        let env = if command.api == etcdctl::outline::Api::V2 { self.env() } else { Vec::new() };
        for name in ["endpoints", "endpoint", "peers", "ca-file", "cert-file", "key-file"] {
            let variable = format!("ETCDCTL_{}", name.to_uppercase().replace('-', "_"));
            let value =
                env.iter().find(|it| it.0 == variable && flags.iter().all(|it| it.0 != name));
            flags.extend(value.map(|it| (name, &*it.1)));
        }

        self.process.note_invocation(&command.path.join(" "), &flags, &command.args);
        self.command.replace(Some(self.log.add_command(self.now_us(), command)));
    }

    fn on_error(&self, cause: Cause) {
        // Go's errors for files are only text, so ask the machine whether the file is missing.
        let is_missing = |path: &str| {
            let node =
                self.process.files().node(&self.process.absolute_path(decode_lossless(path)));
            node.err() == Some(NOT_FOUND)
        };
        self.cause.replace(match cause {
            Cause::UnreadableFile(path) if !is_missing(&path) => Cause::Other,
            cause => cause,
        });
    }

    fn on_certificate_rejected(&self, error: &str, is_expired: bool) {
        if let Some(rejected) = self.process.kernel.extensions().get::<RejectedCertificates>() {
            let error = CertificateError { text: error.into(), is_expired };
            rejected.0.borrow_mut().insert(self.process.proc.pid, error);
        }
    }

    fn call<'a>(
        &'a self,
        address: &'a str,
        method: &'static str,
        metadata: Metadata,
        request: Bytes,
    ) -> LocalFuture<'a, Result<Bytes, CallError>> {
        let address = self.resolve_address(address);
        if method == method::auth::AUTHENTICATE {
            self.user.replace(AuthenticateRequest::decode(request.clone()).ok().map(|it| it.name));
        }
        let logged = self.describe_call(&address, method, &metadata);
        let logged = self.log.add_call(LoggedCall { request: request.clone(), ..logged });

        let call = self.process.kernel.call(&address, method, metadata, request);
        Box::pin(async move {
            let response = convert_call_result(call.await);
            logged.borrow_mut().set_response(response.as_ref());
            response
        })
    }

    fn open_stream<'a>(
        &'a self,
        address: &str,
        method: &'static str,
        metadata: Metadata,
    ) -> Box<dyn Stream + 'a> {
        let address = self.resolve_address(address);
        Box::new(StreamAdapter {
            call: self.describe_call(&address, method, &metadata),
            stream: self.process.kernel.open_stream(&address, method, metadata),
            adapter: self,
            unanswered: RefCell::default(),
            sent_count: Cell::new(0),
        })
    }

    fn wait_for_signal(&self) -> LocalFuture<'_, Signal> {
        Box::pin(async move {
            let number = self.process.proc.catch_signals().next().await;
            if number == SIGINT { Signal::Interrupt } else { Signal::Terminate }
        })
    }

    /// The program is a separate process in the foreground group: it survives if etcdctl is killed,
    /// but receives Ctrl-C.
    fn run_program<'a>(
        &'a self,
        argv: &'a [String],
        env: &'a [(String, String)],
    ) -> LocalFuture<'a, ChildExit> {
        Box::pin(async move {
            self.wait_for_flush().await;
            let mut child = self.process.child(argv.iter().map(|word| decode_lossless(word)));
            child.env.extend(
                env.iter().map(|(name, value)| (name.clone(), decode_lossless(value).into())),
            );
            let name = child.name().into_owned();
            match child.kernel.programs().check_startable(&child) {
                Ok(()) => {}
                Err(SpawnError::NotInPath) => {
                    let quoted = format!("{name:?}");
                    let why = format!("exec: {quoted}: executable file not found in $PATH");
                    return ChildExit::NotStarted(why);
                }
                Err(SpawnError::Path(error) | SpawnError::Exec(error)) => {
                    return ChildExit::NotStarted(format!("fork/exec {name}: {}", go_error(error)));
                }
            }
            let (completer, ended) = completion();
            let running = child.run();
            self.process.kernel.executor().spawn(async move { completer.complete(running.await) });
            match ended.await {
                Some(ProcessEnd::Status(status)) if status == 128 + SIGPIPE => {
                    ChildExit::Signal(SIGPIPE)
                }
                Some(ProcessEnd::Status(status)) => ChildExit::Status(status),
                Some(ProcessEnd::Signal(number)) => ChildExit::Signal(number),
                None => ChildExit::Signal(SIGKILL),
            }
        })
    }

    fn files(&self) -> &dyn Files {
        &self.files
    }

    fn lock_file<'a>(&'a self, path: &'a str) -> LocalFuture<'a, ()> {
        Box::pin(async move {
            let path = self.process.absolute_path(decode_lossless(path));
            let path = self.process.files().real_path(&path).unwrap_or(path);
            self.process.kernel.until_unlocked(&path).await;
        })
    }

    fn random_u64(&self) -> u64 {
        self.process.kernel.random_u64()
    }
}

#[cfg(test)]
mod tests {
    use actor::{HostInput, HostOptions, HostOutput};
    use bash::Commands;
    use machine::Machine;
    use posix::{Env, Io, Proc, ProcessGroup, SIGTERM, User};

    use super::*;

    type Program = for<'a> fn(&'a Adapter) -> LocalFuture<'a, i32>;

    /// Starts a test program as a process on a new machine.
    fn start(program: Program) -> (Machine, Rc<Proc>, Rc<Cell<Option<ProcessEnd>>>) {
        let profile = Profile::V3_5;
        let tools = crate::find_program;
        let unsupported = posix::programs::NOT_IN_THIS_LAB;
        let on_exit = Rc::new(|_, _: &_, _| {});
        let commands = Box::new(Commands {
            profile,
            tools,
            unsupported,
            unsupported_standard: &[],
            has_etcd: true,
            on_exit,
        });
        let options = HostOptions { profile, ..HostOptions::default() };
        let machine = Machine::new(&options, commands, Rc::new(()));
        let kernel = machine.kernel();
        let proc = kernel.add_process(0, Some(ProcessGroup::Line(1)));
        let process = Process {
            args: vec!["etcdctl".into()],
            env: Env::default(),
            cwd: "/root".into(),
            user: User::ROOT,
            io: Io::console(&kernel),
            kernel,
            proc: proc.clone(),
            depth: 0,
        };
        let adapter = Adapter::new(process, None);
        let watch = proc.run_main(Box::pin(async move {
            match run_with_output(&adapter, program(&adapter)).await {
                Ok(status) | Err(Exit(status)) => status,
            }
        }));
        let end = Rc::new(Cell::new(None));
        let seen = end.clone();
        machine.spawn(async move { seen.set(Some(watch.await)) });
        machine.run();
        (machine, proc, end)
    }

    /// Advances time and returns the output so far.
    fn run_until(machine: &Machine, until_us: u64) -> String {
        let mut text = String::new();
        loop {
            for output in machine.take_outputs() {
                if let HostOutput::Print { text: bytes, .. } = output {
                    text.push_str(&String::from_utf8_lossy(&bytes));
                }
            }
            match machine.next_due_us().filter(|due| *due <= until_us) {
                Some(due) => machine.advance(due),
                None => return text,
            }
        }
    }

    #[test]
    fn queued_output_is_flushed_before_a_child_runs() {
        let (machine, _, end) = start(|system| {
            Box::pin(async move {
                system.print(false, b"first\n");
                let argv = ["sh", "-c", "echo $X; exit 3"].map(String::from);
                let ended = system.run_program(&argv, &[("X".into(), "second".into())]).await;
                assert_eq!(ended, ChildExit::Status(3));
                for (name, error) in [
                    ("nope", "exec: \"nope\": executable file not found in $PATH"),
                    ("/no/such/program", "fork/exec /no/such/program: no such file or directory"),
                    ("/tmp", "fork/exec /tmp: permission denied"),
                ] {
                    let ended = system.run_program(&[name.to_string()], &[]).await;
                    assert_eq!(ended, ChildExit::NotStarted(error.into()));
                }
                let argv = ["sh", "-c", "kill -9 $$"].map(String::from);
                assert_eq!(system.run_program(&argv, &[]).await, ChildExit::Signal(9));
                system.print(false, b"third\n");
                7
            })
        });
        assert_eq!(run_until(&machine, 1_000_000), "first\nsecond\nthird\n");
        assert_eq!(end.get(), Some(ProcessEnd::Status(7)));
    }

    #[test]
    fn a_signal_is_handled_while_it_is_waited_for_and_fatal_afterwards() {
        let program: Program = |system| {
            Box::pin(async move {
                let signal = system.wait_for_signal().await;
                system.print(false, format!("{signal:?}\n").as_bytes());
                system.sleep_us(1_000_000).await;
                5
            })
        };
        let (machine, proc, end) = start(program);
        assert!(proc.handles_interrupt());
        proc.signal(SIGINT);
        machine.run();
        assert_eq!(run_until(&machine, 500_000), "Interrupt\n");
        assert_eq!(end.get(), None);
        proc.signal(SIGTERM);
        machine.run();
        assert_eq!(end.get(), Some(ProcessEnd::Signal(SIGTERM)));
        let (machine, proc, end) = start(program);
        proc.signal(SIGTERM);
        machine.run();
        assert_eq!(run_until(&machine, 2_000_000), "Terminate\n");
        assert_eq!(end.get(), Some(ProcessEnd::Status(5)));
        assert!(machine.kernel().signal(proc.pid, 0).is_err(), "it is gone");
    }

    #[test]
    fn a_program_outlives_etcdctl_but_not_ctrl_c() {
        let program: Program = |system| {
            Box::pin(async move {
                let argv = ["sh", "-c", "sleep 1; echo survived"].map(String::from);
                system.run_program(&argv, &[]).await;
                0
            })
        };
        let (machine, proc, end) = start(program);
        proc.signal(SIGTERM);
        machine.run();
        assert_eq!(end.get(), Some(ProcessEnd::Signal(SIGTERM)));
        assert_eq!(run_until(&machine, 3_000_000), "survived\n");
        let (machine, _, end) = start(program);
        run_until(&machine, 100_000);
        assert!(machine.kernel().signal_group(ProcessGroup::Line(1), SIGINT).is_ok());
        machine.run();
        assert_eq!(
            (end.get(), run_until(&machine, 3_000_000)),
            (Some(ProcessEnd::Signal(SIGINT)), "".into())
        );
    }

    #[test]
    fn streams_carry_messages_both_ways_and_are_cancelled_when_dropped() {
        let (machine, _, end) = start(|system| {
            Box::pin(async move {
                let metadata = Metadata { token: Some("t".into()), ..Metadata::default() };
                let stream = system.open_stream("a:1", "/x/Watch", metadata.clone());
                stream.send(Bytes::from_static(b"up"));
                assert_eq!(stream.next().await, Ok(Some(Bytes::from_static(b"m1"))));
                assert_eq!(stream.next().await, Ok(Some(Bytes::from_static(b"m2"))));
                stream.close_send();
                assert_eq!(stream.next().await, Ok(None));
                stream.send(Bytes::from_static(b"too late"));
                drop(stream);
                let refused = system.open_stream("a:1", "/x/Watch", metadata.clone());
                assert_eq!(refused.next().await, Err(CallError::Refused));
                drop(system.open_stream("a:1", "/x/Watch", metadata));
                0
            })
        });
        let names = |outputs: Vec<HostOutput>| -> Vec<String> {
            let name = |output: &HostOutput| match output {
                HostOutput::Open { call, address, metadata, .. } => {
                    format!("open {call} {address} {:?}", metadata.token)
                }
                HostOutput::Message { call, message } => format!("message {call} {message:?}"),
                HostOutput::CloseSend { call } => format!("close {call}"),
                HostOutput::CancelCall { call } => format!("cancel {call}"),
                other => format!("{other:?}"),
            };
            outputs.iter().map(name).collect()
        };
        assert_eq!(names(machine.take_outputs()), ["open 1 a:1 Some(\"t\")", "message 1 b\"up\""]);
        machine.deliver_input(HostInput::Message { call: 1, message: Bytes::from_static(b"m1") });
        machine.deliver_input(HostInput::Message { call: 1, message: Bytes::from_static(b"m2") });
        machine.run();
        assert_eq!(names(machine.take_outputs()), ["close 1"]);
        machine.deliver_input(HostInput::Reply { call: 1, result: Ok(Bytes::new()) });
        machine.run();
        assert_eq!(names(machine.take_outputs()), ["open 2 a:1 Some(\"t\")"]);
        machine.deliver_input(HostInput::Refused { call: 2 });
        machine.run();
        assert_eq!(names(machine.take_outputs()), ["open 3 a:1 Some(\"t\")", "cancel 3"]);
        assert_eq!(end.get(), Some(ProcessEnd::Status(0)));
    }

    #[test]
    fn files_are_read_with_go_s_errors() {
        let (_, _, end) = start(|system| {
            Box::pin(async move {
                system.process.files().write(b"/root/f", b"x", posix::User::ROOT).expect("room");
                assert_eq!(system.files().read_file("f"), Ok(b"x".to_vec()));
                let gone = Err("open ./g: no such file or directory".to_string());
                assert_eq!(system.files().read_file("./g"), gone);
                let directory = Err("read /tmp: is a directory".to_string());
                assert_eq!(system.files().read_file("/tmp"), directory);
                0
            })
        });
        assert_eq!(end.get(), Some(ProcessEnd::Status(0)));
    }
}
