//! The console's read-eval loop: reads a command, runs it and reports its exit status.
//!
//! On a terminal, a command consumes as many lines as it needs, and later lines are left for the
//! programs that it starts ([`machine::Keyboard`]). Otherwise each entry is read whole, like a
//! script.

use host_query::{LineReport, PagedText, ShellPrompt};
use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, VecDeque};
use std::future::Future;
use std::pin::pin;
use std::rc::Rc;
use std::task::{Poll, Waker};

use actor::HostOutput;
use bash::lang::ast::List;
use bash::lang::{Continuation, ParsedInput};
use bash::{Flow, RunResult, Shell};
use bytes::Bytes;
use machine::{Line, Machine, ServerCall};
use posix::{Fd, Io, Kernel, Outcome, Proc, ProcessGroup, Reports, SIGHUP, SIGINT};

use crate::listeners::Listeners;
use crate::observer::Observer;

/// State shared between the session's task and the actor.
pub(crate) struct Console {
    pub(crate) machine: Machine,
    pub(crate) listeners: Rc<Listeners>,
    /// Queued entries, if the console is not a terminal.
    pub(crate) lines: RefCell<VecDeque<(u64, String)>>,
    /// The standard input of those entries, from the next one on.
    pub(crate) next_stdin: Cell<Option<Fd>>,
    pub(crate) cwd: RefCell<String>,
    /// The shell's view of the machine, with its user and umask.
    pub(crate) kernel: RefCell<Rc<dyn Kernel>>,
    /// The logged-in user.
    pub(crate) user: String,
    /// The SSH connection, for a remote login.
    pub(crate) connection: Option<Rc<ServerCall>>,
    /// The shell's exported variables.
    pub(crate) env: RefCell<BTreeMap<String, String>>,
    pub(crate) busy: Cell<bool>,
    /// The exec ID of the running or incomplete command.
    pub(crate) exec: Cell<u64>,
    /// A command waits for its next line.
    pub(crate) unfinished: Cell<bool>,
    pub(crate) interrupted: Cell<bool>,
    /// Ctrl-Z, which the shell takes.
    suspend_request: Rc<Cell<bool>>,
    pub(crate) waker: RefCell<Option<Waker>>,
    /// What the last command gave to a pager.
    paged: RefCell<Option<PagedText>>,
    /// See [`LineReport::expansion`].
    expansion: Cell<Option<(String, String)>>,
}

/// Status of a command that Ctrl-C ended.
const INTERRUPTED_STATUS: i32 = 130;

impl Console {
    pub(crate) fn new(
        machine: Machine,
        listeners: Rc<Listeners>,
        cwd: String,
        user: String,
        connection: Option<Rc<ServerCall>>,
    ) -> Console {
        Console {
            kernel: RefCell::new(machine.kernel()),
            machine,
            listeners,
            user,
            connection,
            lines: RefCell::default(),
            next_stdin: Cell::default(),
            cwd: RefCell::new(cwd),
            env: RefCell::default(),
            busy: Cell::new(false),
            exec: Cell::new(0),
            unfinished: Cell::new(false),
            interrupted: Cell::new(false),
            suspend_request: Rc::default(),
            waker: RefCell::default(),
            paged: RefCell::default(),
            expansion: Cell::default(),
        }
    }

    pub(crate) fn wake(&self) {
        if let Some(waker) = self.waker.take() {
            waker.wake();
        }
    }

    pub(crate) fn is_busy(&self) -> bool {
        let waits = !self.lines.borrow().is_empty() || !self.machine.keyboard().is_empty();
        self.busy.get() || waits
    }

    pub(crate) fn etcdctl_env(&self) -> Vec<(String, String)> {
        let env = self.env.borrow();
        let own = env.iter().filter(|(name, _)| name.starts_with("ETCDCTL_"));
        own.map(|(name, value)| (name.clone(), value.clone())).collect()
    }

    fn prompt(&self) -> ShellPrompt {
        let machine = self.machine.kernel().name().into();
        ShellPrompt { machine, user: self.user.clone(), cwd: self.cwd.borrow().clone() }
    }

    /// The entries that have not ended.
    pub(crate) fn pending_execs(&self) -> Vec<u64> {
        let runs = self.busy.get() || self.unfinished.get();
        let waits = self.machine.keyboard().queued_execs();
        let mut open: Vec<u64> = runs.then(|| self.exec.get()).into_iter().chain(waits).collect();
        open.extend(self.lines.borrow().iter().map(|(exec, _)| *exec));
        open.dedup();
        open
    }

    /// Ctrl-C: SIGINT to the whole foreground group. If a program there handles it the line goes on
    /// as that program decides; otherwise the line is over.
    pub(crate) fn interrupt(&self) {
        let group = ProcessGroup::Line(self.exec.get());
        // The terminal signals in no user's name.
        let kernel = self.machine.as_user(posix::User::ROOT);
        let in_group = |proc: &Rc<Proc>| proc.group() == group && proc.handles_interrupt();
        let handled = kernel.live_processes().iter().any(in_group);
        let _ = kernel.signal_group(group, SIGINT);
        if !handled {
            self.interrupted.set(true);
            self.wake();
        }
    }

    /// Ctrl-Z. The shell stops its foreground programs, since it must make a job of them.
    pub(crate) fn suspend(&self) {
        self.suspend_request.set(true);
        self.wake();
    }

    /// Hangs up: sends SIGHUP to the foreground group.
    pub(crate) fn hang_up(&self) {
        let _ = self
            .machine
            .as_user(posix::User::ROOT)
            .signal_group(ProcessGroup::Line(self.exec.get()), SIGHUP);
    }

    async fn next_line(&self) -> (u64, String) {
        std::future::poll_fn(|cx| match self.lines.borrow_mut().pop_front() {
            Some(line) => Poll::Ready(line),
            None => {
                self.waker.replace(Some(cx.waker().clone()));
                Poll::Pending
            }
        })
        .await
    }

    /// Runs a future to its end, or drops it at an interrupt.
    async fn run_interruptible<T>(&self, future: impl Future<Output = T>) -> Option<T> {
        let mut future = pin!(future);
        std::future::poll_fn(|cx| {
            if self.interrupted.replace(false) {
                return Poll::Ready(None);
            }
            self.waker.replace(Some(cx.waker().clone()));
            future.as_mut().poll(cx).map(Some)
        })
        .await
    }

    fn observer(&self) -> Rc<Observer> {
        self.machine.kernel().extensions().get_or_default()
    }

    fn begin_line(&self, shell: &Shell, text: &str) {
        self.observer().begin_line(&self.machine, shell, self.exec.get(), text);
    }

    fn begin_command(&self, shell: &mut Shell, exec: u64) {
        self.busy.set(true);
        self.interrupted.set(false);
        self.exec.set(exec);
        self.machine.set_foreground_exec(exec);
        self.listeners.tips.record_command("");
        shell.begin_line(ProcessGroup::Line(exec));
    }

    /// Finishes a command that completed or was interrupted (`None`). Returns its status.
    fn finish_command(&self, shell: &mut Shell, run: Option<RunResult>) -> i32 {
        let code = shell.end_line(run.unwrap_or(Ok(INTERRUPTED_STATUS)));
        self.observer().end_line(shell, self.exec.get());
        self.cwd.replace(shell.cwd().text().into());
        self.kernel.replace(shell.kernel().clone());
        let exported = shell.exported_vars().map(|(name, value)| (name.into(), value.into()));
        self.env.replace(exported.collect());
        self.busy.set(false);

        let reports = Reports::take(&**shell.kernel(), self.exec.get());
        self.listeners.tips.after_command(shell, code, &reports);
        let paged = reports.into_iter().filter_map(|report| match report.outcome {
            Outcome::Paged(paged) => Some(paged),
            _ => None,
        });
        self.paged
            .replace(paged.reduce(|all, next| PagedText { text: all.text + &next.text, ..next }));
        code
    }
}

/// A console whose entries are read whole.
pub(crate) async fn run_batch_loop(mut shell: Shell, console: Rc<Console>) {
    let mut io = Io::console(shell.kernel());
    loop {
        let (exec, line) = console.next_line().await;
        console.next_stdin.take().into_iter().for_each(|stdin| io.set(0, stdin));
        console.begin_command(&mut shell, exec);
        let run = console.run_interruptible(run_entry(&mut shell, &console, &line, &io)).await;
        let code = console.finish_command(&mut shell, run);
        console.machine.push_output(HostOutput::Done { exec, code });
    }
}

/// A terminal.
pub(crate) async fn run_terminal_loop(mut shell: Shell, console: Rc<Console>) {
    let machine = &console.machine;
    let mut io = Io::terminal(shell.kernel());
    shell.set_suspend_request(console.suspend_request.clone());
    loop {
        let (exec, first) = machine.read_command_line().await;
        let Line::Text { text, last } = first else { continue };
        console.begin_command(&mut shell, exec);
        let first_pid = machine.next_pid();
        let read = read_command(&mut shell, &console, &io, text, last).await;
        machine.keyboard().set_foreground(exec);
        let run = match read {
            Ok(list) => console.run_interruptible(run_command_list(&mut shell, &list, &io)).await,
            Err(status) => Some(Ok(status)),
        };
        let leaves = matches!(run, Some(Err(Flow::Exit(_))));
        if leaves && console.connection.is_some() {
            machine.return_unread();
        }
        // Otherwise, the rest of a pasted block is discarded after `exit`, as it is after Ctrl-C.
        if leaves || run.is_none() {
            machine.keyboard().discard_block(exec);
        }
        // The next shell starts on the terminal again, even if `exec` redirected this one.
        if leaves {
            io = Io::terminal(shell.kernel());
        }
        machine.keyboard().set_foreground(0);
        let code = console.finish_command(&mut shell, run);
        if let Some(visit) = console.connection.as_ref().filter(|_| leaves) {
            // A remote login returns to the originating console, which reports the end of the line.
            let _ = io.write(2, b"logout\n").await;
            machine.push_output(HostOutput::Left { exec });
            return visit.end(Ok(Bytes::copy_from_slice(&[code as u8])));
        }
        let hidden_failure = shell.take_untested_failure().filter(|_| code == 0);
        let paged = console.paged.take();
        let expansion = console.expansion.take();
        let started_jobs = shell.background_jobs().filter(|(_, pid)| *pid >= first_pid).collect();
        let lines_left = machine.keyboard().lines_left(exec);
        let report = LineReport {
            hidden_failure,
            has_exited: leaves,
            paged,
            expansion,
            started_jobs,
            next_prompt: lines_left.is_none().then(|| console.prompt()),
        };
        if report != LineReport::default() {
            machine.push_output(HostOutput::LineReport { exec, report });
        }
        if let Some(lines_left) = lines_left {
            machine.push_output(HostOutput::PartDone { exec, code, lines_left: lines_left as u32 });
        } else {
            let hint = console.listeners.tips.take_pending();
            hint.into_iter().for_each(|tip| machine.push_output(HostOutput::Hint { exec, tip }));
            machine.push_output(HostOutput::Done { exec, code });
        }
    }
}

async fn run_entry(shell: &mut Shell, console: &Console, text: &str, io: &Io) -> RunResult {
    // As on the terminal, a line may end with CRLF.
    let on_line = |shell: &Shell, line: &str| console.begin_line(shell, line);
    let run = shell.run_observed_script(&text.replace("\r\n", "\n"), io, &on_line).await;
    shell.handle_exit(run, io).await
}

async fn run_command_list(shell: &mut Shell, list: &List, io: &Io) -> RunResult {
    let run = shell.run_list(list, io).await;
    shell.handle_exit(run, io).await
}

/// Reads the rest of a command. On failure, returns the exit status.
async fn read_command(
    shell: &mut Shell,
    console: &Console,
    io: &Io,
    line: String,
    mut last: bool,
) -> Result<List, i32> {
    let line = expand_history(shell, console, io, line).await?;
    let mut text = line + "\n";
    loop {
        console.listeners.tips.record_command(&text);
        let wanted = match shell.parse_interactive(&text) {
            ParsedInput::Commands(list) => {
                shell.add_history(&text);
                console.begin_line(shell, &text);
                return Ok(list);
            }
            ParsedInput::Invalid(error) => {
                shell.add_history(&text);
                return Err(shell.report_syntax_error(&error, io).await);
            }
            ParsedInput::Unfinished(wanted) => wanted,
        };
        // Avoid reparsing for lines that cannot complete the command.
        loop {
            shell.kernel().charge_step().await;
            match read_continuation(console, last).await {
                None => return Err(INTERRUPTED_STATUS),
                Some(Line::Eof) => return handle_unexpected_eof(shell, io, &text, &wanted).await,
                Some(Line::Text { text: line, last: over }) => {
                    last = over;
                    text.push_str(&line);
                    text.push('\n');
                    if wanted.may_end_with(&line) {
                        break;
                    }
                }
            }
        }
    }
}

/// The next line of an unfinished command; None if Ctrl-C drops it.
async fn read_continuation(console: &Console, last: bool) -> Option<Line> {
    let machine = &console.machine;
    let exec = console.exec.get();
    if last {
        machine.push_output(HostOutput::Unfinished { exec });
    }
    console.unfinished.set(true);
    console.busy.set(false);
    let line = console.run_interruptible(machine.read_continuation_line(exec)).await;
    console.unfinished.set(false);
    console.busy.set(true);
    line
}

/// Handles Ctrl-D in an incomplete command with bash's error. A here-document instead ends with a
/// warning.
async fn handle_unexpected_eof(
    shell: &Shell,
    io: &Io,
    text: &str,
    wanted: &Continuation,
) -> Result<List, i32> {
    shell.add_history(text);
    match shell.parse(text) {
        Err(error) => Err(shell.report_syntax_error(&error, io).await),
        Ok(list) => {
            if let Some(warning) = wanted.end_of_file_warning() {
                shell.print_error(io, warning).await;
            }
            Ok(list)
        }
    }
}

/// Performs history expansion (`!!` and so on) and echoes the expanded line.
async fn expand_history(
    shell: &Shell,
    console: &Console,
    io: &Io,
    line: String,
) -> Result<String, i32> {
    match shell.expand_history(&line) {
        Ok(None) => Ok(line),
        Ok(Some(expanded)) => {
            let _ = io.write(2, format!("{expanded}\n").as_bytes()).await;
            console.expansion.set(Some((line, expanded.clone())));
            Ok(expanded)
        }
        Err(message) => {
            shell.print_error(io, message).await;
            Err(1)
        }
    }
}
