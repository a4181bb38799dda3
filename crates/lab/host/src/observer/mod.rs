//! Reports the user's programs to the world, for explanations: the line that started each one, and
//! the calls of etcdctl and kubectl. It only observes.

mod programs;
mod requests;

use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;

use actor::{HostInput, HostOutput};
use bash::{RunObserver, Shell};
use host_query::{Answer, Observation, Program, Request, TypedLine};
use machine::Machine;
use posix::{ByteString, Kernel, Process, ProcessGroup};

use programs::START_FILES;

const LINES_MAX: usize = 64;
const COMMAND_CHARS_MAX: usize = 1000;
/// The variables whose assignment can be the cause of an error.
const VARIABLES: [&str; 2] = ["ETCDCTL_API", "ETCDCTL_ENDPOINTS"];
/// Stands for the shell, whose builtin `kill` is not a process.
const SHELL_PID: u32 = 0;

#[derive(Default)]
pub(crate) struct Observer {
    lines: RefCell<VecDeque<Line>>,
    /// For each of [`VARIABLES`], the latest value that a line gave it, and that line.
    assignments: RefCell<[Option<(String, TypedLine)>; 2]>,
    /// The pids of the running etcdctl and kubectl processes, and their open calls.
    clients: RefCell<Vec<u32>>,
    calls: RefCell<BTreeMap<u64, (u32, String, Request)>>,
    observations: RefCell<Vec<Observation>>,
}

#[derive(Clone)]
struct Line {
    exec: u64,
    /// Its processes have this pid or a higher one.
    first_pid: u32,
    typed: TypedLine,
    /// [`VARIABLES`] when it began.
    values: [String; 2],
    is_running: bool,
    has_kill: bool,
}

fn exported_values(shell: &Shell) -> [String; 2] {
    let value = |name| shell.exported_vars().find(|(own, _)| *own == name).map(|it| it.1.into());
    VARIABLES.map(|name| value(name).unwrap_or_default())
}

impl Observer {
    fn push(&self, observation: Observation) {
        self.observations.borrow_mut().push(observation);
    }

    /// A command line of the entry `exec` is about to run.
    pub(crate) fn begin_line(&self, machine: &Machine, shell: &Shell, exec: u64, text: &str) {
        self.end_line(shell, exec);
        let lines =
            text.lines().skip_while(|it| it.trim().is_empty() || it.trim().starts_with('#'));
        let command =
            Vec::from_iter(lines).join("\n").trim().chars().take(COMMAND_CHARS_MAX).collect();
        let typed = TypedLine { time_us: shell.kernel().now_us(), command };
        let has_kill = text.contains("kill")
            && bash::scan::simple_commands(text, &|_| None)
                .iter()
                .any(|it| it.words.first().is_some_and(|name| name.as_deref() == Some("kill")));
        if has_kill {
            let line = Some(typed.clone());
            self.push(Observation::Began { pid: SHELL_PID, line, program: Program::Control });
        }
        let mut lines = self.lines.borrow_mut();
        if lines.len() == LINES_MAX {
            lines.pop_front();
        }
        let first_pid = machine.next_pid();
        let values = exported_values(shell);
        lines.push_back(Line { exec, first_pid, typed, values, is_running: true, has_kill });
    }

    pub(crate) fn end_line(&self, shell: &Shell, exec: u64) {
        let mut lines = self.lines.borrow_mut();
        let Some(line) = lines.iter_mut().rfind(|it| it.exec == exec && it.is_running) else {
            return;
        };
        line.is_running = false;
        for (at, value) in exported_values(shell).into_iter().enumerate() {
            if value != line.values[at] {
                self.assignments.borrow_mut()[at] = Some((value, line.typed.clone()));
            }
        }
        if line.has_kill {
            self.push(Observation::Ended { pid: SHELL_PID, code: None, certificate_error: None });
        }
    }

    /// The line that started a process, in the foreground or as a job. A service has none.
    fn line_of(&self, process: &Process) -> Option<Line> {
        let lines = self.lines.borrow();
        let leader = match process.proc.group() {
            ProcessGroup::Line(exec) => return lines.iter().rfind(|it| it.exec == exec).cloned(),
            ProcessGroup::Job(leader) => leader,
            ProcessGroup::Console => return None,
        };
        let alive = process.kernel.live_processes();
        let find = |pid: u32| alive.iter().find(|it| it.pid == pid);
        let parent = find(find(leader)?.parent)?;
        let is_typed = !matches!(parent.group(), ProcessGroup::Job(_));
        lines.iter().rfind(|it| it.first_pid <= leader && is_typed).cloned()
    }

    /// A tool is about to run. Returns the observer of its end, if it is of interest.
    pub(crate) fn on_start(self: &Rc<Self>, process: &Process) -> Option<Box<dyn RunObserver>> {
        let name = process.proc.program_name();
        let mut program = programs::classify(&name, process);
        let can_edit = programs::can_edit(&name);
        if program.is_none() && !can_edit && name != "etcd" {
            return None;
        }
        let line = self.line_of(process);
        let pid = process.proc.pid;
        if let Some(Program::Client(client)) = &mut program {
            self.clients.borrow_mut().push(pid);
            // A line that sets the variable itself is not the one that was recorded.
            let assignment = |at: usize| {
                let (value, typed) = self.assignments.borrow()[at].clone()?;
                let own = process.env.get(VARIABLES[at]).map(|it| it.text()).unwrap_or_default();
                (own == value && line.as_ref()?.values[at] == value).then_some(typed)
            };
            client.api_line = assignment(0);
            client.endpoints_line = assignment(1);
        }
        let line = line.map(|it| it.typed);
        let kind = match program {
            Some(program) => {
                self.push(Observation::Began { pid, line, program });
                RunKind::Reported
            }
            None if can_edit => RunKind::Editor {
                line,
                times: programs::start_file_times(&*process.kernel),
                removable: programs::removable_paths(&name, process),
            },
            None => RunKind::Etcd,
        };
        let kernel = process.kernel.clone();
        Some(Box::new(Run { observer: self.clone(), kernel, pid, kind, code: None }))
    }

    /// Notes the answers to observed calls among a turn's inputs.
    pub(crate) fn on_input(&self, input: &HostInput) {
        let (HostInput::Reply { call, .. }
        | HostInput::Message { call, .. }
        | HostInput::Refused { call }
        | HostInput::ConnectionLost { call }) = *input
        else {
            return;
        };
        let mut calls = self.calls.borrow_mut();
        let Some((_, _, request)) = calls.get(&call) else { return };
        let answer = match input {
            HostInput::Reply { result: Ok(reply), .. }
            | HostInput::Message { message: reply, .. } => requests::parse_reply(request, reply),
            HostInput::Reply { result: Err(status), .. } => requests::parse_error(request, status),
            HostInput::Refused { .. } => Answer::ConnectionRefused,
            _ => Answer::ConnectionLost,
        };
        // Later messages matter only where they can report a compaction or an expiry.
        let can_fail_later = matches!(request, Request::Watch { .. } | Request::Lease { .. });
        if !(can_fail_later && matches!(input, HostInput::Message { .. })) {
            calls.remove(&call);
        }
        self.push(Observation::Answered { call, answer });
    }

    /// Puts the turn's observations before its outputs.
    pub(crate) fn prepend_to(&self, outputs: &mut Vec<HostOutput>, machine: &Machine) {
        let mut calls = self.calls.borrow_mut();
        if !calls.is_empty() || !self.clients.borrow().is_empty() {
            for output in outputs.iter() {
                let (call, method, message) = match output {
                    HostOutput::Call { call, method, request, .. } => {
                        (*call, method.clone(), &request[..])
                    }
                    HostOutput::Open { call, method, .. } => (*call, method.clone(), &[][..]),
                    HostOutput::Message { call, message } => match calls.get(call) {
                        Some((_, method, _)) => (*call, method.clone(), &message[..]),
                        None => continue,
                    },
                    HostOutput::CancelCall { call } if calls.remove(call).is_some() => {
                        self.push(Observation::Answered { call: *call, answer: Answer::GaveUp });
                        continue;
                    }
                    _ => continue,
                };
                let pid =
                    machine.call_owner(call).filter(|pid| self.clients.borrow().contains(pid));
                if let Some((pid, request)) = pid.zip(requests::parse_request(&method, message)) {
                    calls.insert(call, (pid, method, request.clone()));
                    self.push(Observation::Called { pid, call, request });
                }
            }
        }
        let observations = self.observations.take().into_iter();
        outputs.splice(..0, observations.map(|it| HostOutput::Observed(Box::new(it))));
    }
}

/// A running tool. It is dropped when the tool ends, also by a signal.
struct Run {
    observer: Rc<Observer>,
    kernel: Rc<dyn Kernel>,
    pid: u32,
    kind: RunKind,
    code: Option<i32>,
}

enum RunKind {
    Reported,
    /// `times` are those of [`START_FILES`] before it.
    Editor {
        line: Option<TypedLine>,
        times: Vec<Option<u64>>,
        removable: Vec<ByteString>,
    },
    Etcd,
}

impl RunObserver for Run {
    fn on_exit(&mut self, status: i32) {
        self.code = Some(status);
        match &self.kind {
            RunKind::Editor { line, times: before, removable } => {
                for path in removable.iter().filter(|it| self.kernel.files().node(it).is_err()) {
                    let path = format!("{}/", path.text().trim_end_matches('/'));
                    self.observer.push(Observation::Removed { line: line.clone(), path });
                }
                let after = programs::start_file_times(&*self.kernel);
                for (at, (path, is_api_server)) in START_FILES.into_iter().enumerate() {
                    if after[at] != before[at] {
                        let line = line.clone();
                        self.observer.push(Observation::Edited {
                            line,
                            path: path.into(),
                            is_api_server,
                        });
                    }
                }
            }
            RunKind::Etcd if matches!(status, 1 | 2) => self.observer.push(Observation::EtcdFailed),
            RunKind::Etcd | RunKind::Reported => {}
        }
    }
}

impl Drop for Run {
    fn drop(&mut self) {
        if let RunKind::Reported = self.kind {
            let Run { pid, code, .. } = *self;
            self.observer.clients.borrow_mut().retain(|own| *own != pid);
            let rejections = self.kernel.extensions().get::<tools::RejectedCertificates>();
            let certificate_error = rejections.and_then(|it| it.take(pid));
            self.observer.push(Observation::Ended { pid, code, certificate_error });
        }
    }
}
