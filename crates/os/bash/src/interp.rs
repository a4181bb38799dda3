//! The interpreter: runs lists, pipelines and compound commands.
//!
//! Each pipeline element and background job is a process and an executor task. Killing a shell
//! kills its foreground processes; background jobs keep running.

mod compound;
mod job_control;
mod simple;

use std::cell::RefCell;
use std::future::Future;
use std::pin::{Pin, pin};
use std::rc::Rc;
use std::task::Poll;

use executor::{TaskId, pipe};
use posix::{
    Fd, Io, Kernel, Process, ProcessEnd, ProcessGroup, SIGINT, SIGTERM, SIGTSTP, limits, path,
    pattern,
};

use crate::arith::ERROR_TOKEN;
use crate::flags::{ERREXIT, FUNCTRACE, NOCASEMATCH, NOEXEC, PIPEFAIL, XTRACE};
use crate::lang::ast::*;
use crate::lang::is_variable_name;
use crate::shell::{Flow, Job, RunResult, Shell};
use crate::traps::RETURN;
use crate::variables::{ArrayItem as ListItem, Variable};
use crate::{builtins, quote, redirect};

/// Capacity of a pipe, as on Linux.
pub(crate) const PIPE_BYTES: usize = 1 << 16;

type RunFuture<'a> = Pin<Box<dyn Future<Output = RunResult> + 'a>>;

/// The processes that a shell waits for. Dropping it kills them.
type Work = posix::LocalFuture<'static, ProcessEnd>;

/// A subshell's task, which is killed when this handle is dropped.
pub(crate) struct Child {
    kernel: Rc<dyn Kernel>,
    task: TaskId,
    job: Rc<Job>,
}

impl Child {
    pub(crate) async fn wait(self) -> ProcessEnd {
        self.job.wait().await
    }
}

impl Drop for Child {
    fn drop(&mut self) {
        self.kernel.executor().kill(self.task);
    }
}

/// Marks a job as terminated when its task is dropped before its end.
struct JobGuard(Rc<Job>);

impl Drop for JobGuard {
    fn drop(&mut self) {
        self.0.finish(ProcessEnd::Signal(SIGTERM));
    }
}

/// The code that a subshell runs.
enum SubshellBody {
    List(Rc<List>),
    Command(Rc<Command>),
    AndOr(Rc<AndOr>),
}

/// The status with which a subshell ends.
pub(crate) fn subshell_status(run: RunResult, shell: &Shell) -> i32 {
    match run {
        Ok(status)
        | Err(
            Flow::Return(status) | Flow::Exit(status) | Flow::Abort(status) | Flow::Fatal(status),
        ) => status,
        Err(Flow::Break(_) | Flow::Continue(_)) => shell.status,
    }
}

/// Runs a list in a subshell.
pub(crate) fn spawn_list(shell: Shell, list: Rc<List>, io: Io) -> Child {
    spawn_child(shell, SubshellBody::List(list), io)
}

/// Runs a list concurrently without waiting for it. Returns its pid.
pub(crate) fn spawn_detached(shell: Shell, list: Rc<List>, io: Io) -> u32 {
    let pid = shell.proc.pid;
    spawn(shell, SubshellBody::List(list), io, Job::new(0, pid, String::new()));
    pid
}

fn spawn_child(shell: Shell, work: SubshellBody, io: Io) -> Child {
    let kernel = shell.kernel.clone();
    let job = Job::new(0, shell.proc.pid, String::new());
    let task = spawn(shell, work, io, job.clone());
    Child { kernel, task, job }
}

/// Starts a subshell as a task and records its exit status in `job`.
fn spawn(mut shell: Shell, work: SubshellBody, io: Io, job: Rc<Job>) -> TaskId {
    let kernel = shell.kernel.clone();
    let proc = shell.proc.clone();
    let done = JobGuard(job);
    let process = proc.run_main(Box::pin(async move {
        shell.exec = match &work {
            SubshellBody::List(_) => true,
            SubshellBody::Command(command) => matches!(command.kind, CommandKind::Simple { .. }),
            SubshellBody::AndOr(and_or) => is_simple_command(and_or),
        };
        let run = match &work {
            SubshellBody::List(list) => shell.execute_list(list, &io).await,
            SubshellBody::Command(command) => shell.run_pipeline_element(command, &io).await,
            SubshellBody::AndOr(and_or) => shell.run_and_or(and_or, &io).await,
        };
        shell.run_exit_trap(run, &io).await
    }));
    kernel.executor().spawn(async move {
        let end = process.await;
        done.0.finish(end);
    })
}

/// Whether this is a single simple command, which can replace a shell that has nothing else to do.
fn is_simple_command(and_or: &AndOr) -> bool {
    let [command] = and_or.first.commands.as_slice() else { return false };
    let simple = matches!(command.kind, CommandKind::Simple { .. });
    simple && and_or.rest.is_empty() && !and_or.first.negated
}

/// Whether the pipeline's failure triggers `set -e`. Other compound commands trigger it only
/// through the commands inside them.
fn can_trigger_errexit(pipeline: &Pipeline) -> bool {
    let [command] = pipeline.commands.as_slice() else { return !pipeline.commands.is_empty() };
    matches!(
        command.kind,
        CommandKind::Simple { .. }
            | CommandKind::Subshell(_)
            | CommandKind::Arith(_)
            | CommandKind::Test(_)
    )
}

impl Shell {
    pub(crate) fn execute_list<'a>(&'a mut self, list: &'a List, io: &'a Io) -> RunFuture<'a> {
        Box::pin(async move {
            let is_single_command = matches!(list.as_slice(), [item] if !item.background && is_simple_command(&item.and_or));
            self.exec = self.exec && is_single_command && self.traps.is_empty();
            let mut status = self.status;
            for item in list {
                if self.options.has(NOEXEC) {
                    break;
                }
                if item.background {
                    Box::pin(self.check_fork(1, true, io)).await?;
                    self.spawn_background(item.and_or.clone(), io);
                    status = 0;
                } else {
                    status = self.run_and_or(&item.and_or, io).await?;
                }
                self.status = status;
            }
            Ok(status)
        })
    }

    fn spawn_background(&mut self, and_or: Rc<AndOr>, io: &Io) {
        let number = self.next_job_number();
        let shell = self.job_shell();
        let job = Job::new(number, shell.proc.pid, and_or.text.clone());
        spawn(shell, SubshellBody::AndOr(and_or), io.with_fd(0, Fd::Null), job.clone());
        self.last_background = Some(job.pid);
        let suspended = self.jobs.iter().position(|job| job.is_suspended.get());
        self.jobs.insert(suspended.unwrap_or(self.jobs.len()), job);
        // Like bash, remember only as many finished jobs as there can be processes.
        if self.jobs.len() + self.finished_jobs.len() > limits::PROCESSES.max
            && self.finished_jobs.pop_first().is_none()
            && let Some(at) = self.jobs.iter().position(|job| job.end.get().is_some())
        {
            self.jobs.remove(at);
        }
    }

    async fn run_and_or(&mut self, and_or: &AndOr, io: &Io) -> RunResult {
        self.line = and_or.line;
        let count = and_or.rest.len();
        let mut status = self.run_tested_pipeline(&and_or.first, io, count > 0).await?;
        for (at, (connector, pipeline)) in and_or.rest.iter().enumerate() {
            self.status = status;
            if (*connector == Connector::And) == (status == 0) {
                status = self.run_tested_pipeline(pipeline, io, at + 1 < count).await?;
            }
        }
        self.status = status;
        if self.proc.peek_trapped().is_some() {
            Box::pin(self.run_pending_traps(io)).await?;
        }
        Ok(status)
    }

    /// Runs a pipeline. If its status is tested or negated, a failure does not trigger `set -e` or
    /// the ERR trap.
    async fn run_tested_pipeline(
        &mut self,
        pipeline: &Pipeline,
        io: &Io,
        is_tested: bool,
    ) -> RunResult {
        let before = self.is_status_tested;
        self.is_status_tested |= is_tested || pipeline.negated;
        let run = self.run_pipeline(pipeline, io).await;
        self.is_status_tested = before;
        run
    }

    async fn run_pipeline(&mut self, pipeline: &Pipeline, io: &Io) -> RunResult {
        let began_us = self.kernel.now_us();
        // A timed command cannot replace the shell, which must print the time afterwards.
        self.exec &= pipeline.timed.is_none();
        self.pipeline_text = pipeline.text.clone();
        let status = match pipeline.commands.as_slice() {
            [] => 0,
            [command] => {
                let status = self.run_command(command, io).await?;
                self.set_pipestatus(&[status]);
                status
            }
            commands => Box::pin(self.run_piped_commands(commands, io)).await?,
        };
        self.status = status;
        if let Some(posix) = pipeline.timed {
            let took_us = self.kernel.now_us() - began_us;
            let _ = io.write(2, format_times(took_us, posix).as_bytes()).await;
        }
        if pipeline.negated {
            return Ok(i32::from(status == 0));
        }
        if status != 0 && !self.is_status_tested && can_trigger_errexit(pipeline) {
            return Box::pin(self.handle_failure(status, io)).await;
        }
        Ok(status)
    }

    /// `PIPESTATUS`.
    fn set_pipestatus(&mut self, statuses: &[i32]) {
        self.set_list("PIPESTATUS", statuses.iter().map(i32::to_string));
    }

    /// Starts all elements, waits for all, and gives the last one's status.
    async fn run_piped_commands(&mut self, commands: &[Rc<Command>], io: &Io) -> RunResult {
        self.check_fork(commands.len(), false, io).await?;
        let mut children = Vec::new();
        let mut stdin = io.get(0).unwrap_or(Fd::Null);
        for (at, command) in commands.iter().enumerate() {
            let mut child_io = io.with_fd(0, stdin.clone());
            if at + 1 < commands.len() {
                let (writer, reader) = pipe(PIPE_BYTES);
                child_io.set(1, Fd::Writer(writer));
                stdin = Fd::Reader(reader);
            } else {
                stdin = Fd::Null;
            }
            // A redirection such as `2>&1` of an element sees its own pipe.
            let work = SubshellBody::Command(command.clone());
            children.push(spawn_child(self.subshell(), work, child_io));
        }
        drop(stdin);
        let ends = Rc::new(RefCell::new(Vec::new()));
        let all = {
            let ends = ends.clone();
            async move {
                let mut last = ProcessEnd::Status(0);
                for child in children {
                    last = child.wait().await;
                    ends.borrow_mut().push(last);
                }
                last
            }
        };
        let proc = self.proc.clone();
        let end = proc.wait_foreground(self.wait_or_suspend(Box::pin(all), None)).await;
        let status = self.handle_foreground_exit(end).await?;
        let mut statuses: Vec<i32> = ends.take().into_iter().map(ProcessEnd::status).collect();
        // The elements that Ctrl-Z has stopped.
        statuses.resize(commands.len(), status);
        self.set_pipestatus(&statuses);
        if self.options.has(PIPEFAIL) {
            Ok(statuses.into_iter().rev().find(|status| *status != 0).unwrap_or(0))
        } else {
            Ok(status)
        }
    }

    /// An element of a pipeline in its own process.
    async fn run_pipeline_element(&mut self, command: &Command, io: &Io) -> RunResult {
        let status = self.run_command(command, io).await?;
        let is_single_command =
            matches!(command.kind, CommandKind::Subshell(_) | CommandKind::Simple { .. });
        if status != 0 && !self.is_status_tested && is_single_command && !self.exec {
            return self.handle_failure(status, io).await;
        }
        Ok(status)
    }

    /// The status of a program that ran in the foreground. If Ctrl-C ended it, it ends the shell
    /// too, or the console's line. Ctrl-Z ends the loops around it.
    async fn handle_foreground_exit(&self, end: ProcessEnd) -> RunResult {
        if end == ProcessEnd::Signal(SIGTSTP) && self.loop_depth > 0 {
            return Err(Flow::Break(self.loop_depth));
        }
        let interrupted = self.proc.take_deferred_sigint();
        if end == ProcessEnd::Signal(SIGINT) {
            if self.proc.group() == ProcessGroup::Console {
                return Err(Flow::Fatal(end.status()));
            }
            if interrupted {
                self.proc.die_by_signal(SIGINT).await;
            }
        }
        Ok(end.status())
    }

    /// Waits for a foreground program. Returns early on a fatal signal if the shell has an EXIT
    /// trap to run.
    async fn wait_for_program(&mut self, program: Work, can_suspend: bool) -> RunResult {
        let proc = self.proc.clone();
        let has_exit_trap = self.traps.contains_key(&crate::traps::EXIT);
        let trapped = Vec::from_iter(self.traps.keys().copied());
        let end = {
            let mut program = pin!(async {
                if can_suspend { self.wait_or_suspend(program, None).await } else { program.await }
            });
            let mut signal = pin!(proc.until_trapped());
            let wait = std::future::poll_fn(|cx| {
                if let Poll::Ready(end) = program.as_mut().poll(cx) {
                    return Poll::Ready(end);
                }
                let number = if has_exit_trap && signal.as_mut().poll(cx).is_ready() {
                    proc.peek_trapped()
                } else {
                    None
                };
                match number.filter(|number| !trapped.contains(number)) {
                    Some(number) => Poll::Ready(ProcessEnd::Signal(number)),
                    None => Poll::Pending,
                }
            });
            proc.wait_foreground(wait).await
        };
        self.handle_foreground_exit(end).await
    }

    /// Waits for a command substitution, which ignores Ctrl-Z.
    pub(crate) async fn wait_for_subshell(&mut self, child: Child) -> RunResult {
        self.wait_for_program(Box::pin(child.wait()), false).await
    }

    pub(crate) fn run_command<'a>(&'a mut self, command: &'a Command, io: &'a Io) -> RunFuture<'a> {
        Box::pin(async move {
            if let CommandKind::Simple { assigns, words } = &command.kind {
                return self.run_simple_command(assigns, words, &command.redirects, io).await;
            }
            if let CommandKind::Function { name, body, text } = &command.kind {
                let Err(error) = self.define_function(name, body.clone(), text.clone()) else {
                    return Ok(0);
                };
                self.print_error(io, error).await;
                return Ok(1);
            }
            let io = match redirect::apply(self, &command.redirects, io).await? {
                Ok(io) => io,
                Err(status) => return Ok(status),
            };
            Box::pin(self.check_depth(&io)).await?;
            self.depth += 1;
            let run = Box::pin(self.run_compound(&command.kind, &io)).await;
            self.depth -= 1;
            run
        })
    }

    /// Prints a trace line, as `set -x` does.
    pub(crate) async fn print_xtrace(&self, text: &str, io: &Io) {
        let prompt = self.var("PS4").unwrap_or("+ ");
        let first = prompt.chars().next().unwrap_or('+').to_string();
        let deeper = first.repeat(self.eval_depth as usize);
        let _ = io.write(2, &posix::decode_lossless(&format!("{deeper}{prompt}{text}\n"))).await;
    }
}

/// The output of `time`. Programs take virtual time but no CPU time.
fn format_times(took_us: u64, posix: bool) -> String {
    let seconds = took_us / 1_000_000;
    let ms = took_us / 1_000 % 1_000;
    if posix {
        return format!("real {seconds}.{:02}\nuser 0.00\nsys 0.00\n", ms / 10);
    }
    let minutes = seconds / 60;
    let seconds = seconds % 60;
    format!("\nreal\t{minutes}m{seconds}.{ms:03}s\nuser\t0m0.000s\nsys\t0m0.000s\n")
}
