//! Observes the user's programs, for explanations. It tells the world which line started each one, and
//! which calls etcdctl and kubectl make. Their runs and their changes to files stay on the machine,
//! until a diagnosis asks for them.

mod changes;
mod executions;
mod programs;
mod requests;

use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;

use actor::{HostInput, HostOutput};
use bash::{RunObserver, Shell, ShellEvent};
use host_query::{Answer, Observation, Program, Request, TypedLine};
use machine::{FileEvent, FileHook, Machine, Writer};
use posix::{FailureKind, Files, Kernel, Note, NoteHook, Proc, Process, ProcessGroup};
use why_data::inspection::{Assignment, Author, ShellLine, Variable};

pub(crate) use changes::{FileCopy, is_bolt, is_watched};

const LINES_MAX: usize = 64;
const REPORTS_MAX: usize = 8;
const EMPTY_VARIABLES_MAX: usize = 8;
/// The parent of services and containers.
const INIT_PID: u32 = 1;
const NOT_STARTED_STATUS: i32 = 127;
const COMMAND_CHARS_MAX: usize = 1000;
/// Stands for the shell, whose builtin `kill` is not a process.
const SHELL_PID: u32 = 0;

#[derive(Default)]
pub(crate) struct Observer {
    lines: RefCell<VecDeque<Line>>,
    pub(crate) assignments: RefCell<Vec<Assignment>>,
    /// The pids of the running etcdctl and kubectl processes, and their open calls.
    clients: RefCell<Vec<u32>>,
    calls: RefCell<BTreeMap<u64, (u32, String, Request)>>,
    observations: RefCell<Vec<Observation>>,
    /// The pids of the running programs that the world has been told of.
    announced: RefCell<Vec<u32>>,
    /// The directories and the members' files that programs have touched in this turn.
    maybe_removed: RefCell<Vec<(Option<TypedLine>, String)>>,
    /// The latest reports of programs, each with its pid.
    pub(crate) reports: RefCell<VecDeque<(u32, posix::Report)>>,
    pub(crate) executions: executions::Executions,
    pub(crate) changes: changes::Changes,
}

#[derive(Clone)]
struct Line {
    exec: u64,
    /// Its processes have this pid or a higher one.
    first_pid: u32,
    record: ShellLine,
    /// The shell's variables when it began.
    before: Vec<(Variable, bool)>,
    is_running: bool,
    has_signalled: bool,
}

fn is_for_etcd(variable: &str) -> bool {
    variable.starts_with("ETCD") || variable == "KUBECONFIG"
}

/// Those for etcd and its clients, each with whether it is exported.
fn variables(shell: &Shell) -> Vec<(Variable, bool)> {
    let own = shell.variables().filter(|(name, ..)| is_for_etcd(name));
    let variable = |name: &str, value: &str| Variable {
        name: name.into(),
        value: value.chars().take(COMMAND_CHARS_MAX).collect(),
    };
    own.map(|(name, value, is_exported)| (variable(name, value), is_exported)).collect()
}

impl Observer {
    pub(crate) fn install_hooks(self: &Rc<Self>, kernel: &dyn Kernel) {
        let [starts, notes, files, shells] = [(); 4].map(|()| self.clone());
        let extensions = kernel.extensions();
        extensions.add(Rc::new(bash::StartHook(Box::new(move |it| starts.on_start(it)))));
        extensions.add(Rc::new(NoteHook(Box::new(move |it, note| notes.on_note(it, note)))));
        let on_shell = move |group, event: ShellEvent<'_>| shells.on_shell_event(group, event);
        extensions.add(Rc::new(bash::ShellHook(Box::new(on_shell))));
        let on_file = move |view: &Machine, writer, event: FileEvent<'_>| {
            files.on_file_event(view, writer, event)
        };
        extensions.add(Rc::new(FileHook(Box::new(on_file))));
    }

    pub(crate) fn push(&self, observation: Observation) {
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
        let mut lines = self.lines.borrow_mut();
        if lines.len() == LINES_MAX {
            lines.pop_front();
        }
        lines.push_back(Line {
            exec,
            first_pid: machine.next_pid(),
            record: ShellLine { typed, ..ShellLine::default() },
            before: variables(shell),
            is_running: true,
            has_signalled: false,
        });
    }

    pub(crate) fn end_line(&self, shell: &Shell, exec: u64) {
        let mut lines = self.lines.borrow_mut();
        let Some(line) = lines.iter_mut().rfind(|it| it.exec == exec && it.is_running) else {
            return;
        };
        line.is_running = false;
        let typed = &line.record.typed;
        self.executions.add_shell_error(shell, typed.clone());

        let mut assignments = self.assignments.borrow_mut();
        let before = std::mem::take(&mut line.before);
        let after = variables(shell);
        for (variable, _) in before.iter().filter(|it| !after.contains(it)) {
            assignments.retain(|it| it.variable.name != variable.name);
        }
        let changed = after.into_iter().filter(|it| !before.contains(it));
        assignments.extend(changed.map(|(variable, is_exported)| Assignment {
            variable,
            is_exported,
            line: typed.clone(),
        }));
        if line.has_signalled {
            self.push(Observation::Ended { pid: SHELL_PID, code: None, certificate_error: None });
        }
    }

    fn on_shell_event(&self, group: ProcessGroup, event: ShellEvent<'_>) {
        let mut lines = self.lines.borrow_mut();
        let is_own = |it: &&mut Line| it.is_running && ProcessGroup::Line(it.exec) == group;
        let Some(Line { record, has_signalled, .. }) = lines.iter_mut().rfind(is_own) else {
            return;
        };
        match event {
            ShellEvent::Signalling if !std::mem::replace(has_signalled, true) => {
                let line = Some(record.typed.clone());
                self.push(Observation::Began { pid: SHELL_PID, line, program: Program::Control });
            }
            ShellEvent::EmptyExpansion(None) => record.has_empty_substitution = true,
            ShellEvent::EmptyExpansion(Some(name))
                if record.empty_variables.len() < EMPTY_VARIABLES_MAX
                    && record.empty_variables.iter().all(|it| it != name) =>
            {
                record.empty_variables.push(name.into());
            }
            _ => {}
        }
    }

    pub(crate) fn latest_lines(&self) -> Vec<ShellLine> {
        self.lines.borrow().iter().rev().map(|it| it.record.clone()).collect()
    }

    /// The line that started a process, in the foreground or as a job, or else who did.
    fn line_of(&self, kernel: &dyn Kernel, proc: &Proc) -> Result<TypedLine, Author> {
        let lines = self.lines.borrow();
        let latest = |is_own: &dyn Fn(&Line) -> bool| {
            lines
                .iter()
                .rfind(|it| is_own(it))
                .map(|it| it.record.typed.clone())
                .ok_or(Author::Service)
        };
        let leader = match proc.group() {
            ProcessGroup::Line(exec) => return latest(&|it| it.exec == exec),
            ProcessGroup::Job(leader) => leader,
            ProcessGroup::Console => return Err(Author::Service),
        };
        let alive = kernel.live_processes();
        let find = |pid: u32| alive.iter().find(|it| it.pid == pid);
        let parent = find(leader).map(|it| it.parent);
        match parent.and_then(find).map(|it| it.group()) {
            _ if parent == Some(INIT_PID) => Err(Author::Service),
            None | Some(ProcessGroup::Job(_)) => Err(Author::Remote),
            Some(_) => latest(&|it| it.first_pid <= leader),
        }
    }

    fn author_of(&self, kernel: &dyn Kernel, proc: &Proc) -> Author {
        self.line_of(kernel, proc).map_or_else(|author| author, Author::Line)
    }

    /// A tool is about to run. Returns the observer of its end, if it is of interest.
    fn on_start(self: &Rc<Self>, process: &Process) -> Option<Box<dyn RunObserver>> {
        let kernel = process.kernel.clone();
        let is_recorded = self.executions.begin(process, self.author_of(&*kernel, &process.proc));
        let pid = process.proc.pid;
        if process.program_name() == "lab"
            && process.arguments().first().is_some_and(|it| it.text() == "why")
        {
            let mut lines = self.lines.borrow_mut();
            let own =
                lines.iter_mut().rfind(|it| ProcessGroup::Line(it.exec) == process.proc.group());
            own.into_iter().for_each(|it| it.record.is_question = true);
        }
        let Some(mut program) = programs::classify(&process.proc.program_name(), process) else {
            let run =
                Run { observer: self.clone(), kernel, proc: process.proc.clone(), code: None };
            return is_recorded.then(|| Box::new(run) as Box<dyn RunObserver>);
        };

        let author = self.author_of(&*kernel, &process.proc);
        let line = author.line();
        if let Program::Client(client) = &mut program {
            self.clients.borrow_mut().push(pid);
            // A line that sets the variable itself is not the one that was recorded.
            let assignment = |name: &str| {
                let own = process.env.get(name).filter(|_| line.is_some())?.text();
                let assignments = self.assignments.borrow();
                let is_source = |it: &&Assignment| {
                    it.is_exported && it.variable.name == name && it.variable.value == own
                };
                assignments.iter().rfind(is_source).map(|it| it.line.clone())
            };
            client.api_line = assignment("ETCDCTL_API");
            client.endpoints_line = assignment("ETCDCTL_ENDPOINTS");
        }
        self.announce(pid, &author, program);
        Some(Box::new(Run {
            observer: self.clone(),
            kernel,
            proc: process.proc.clone(),
            code: None,
        }))
    }

    /// The world gives a program without a line that of a running `ssh`, so it must not hear of a service's.
    fn announce(&self, pid: u32, author: &Author, program: Program) {
        if *author != Author::Service && !self.announced.borrow().contains(&pid) {
            self.announced.borrow_mut().push(pid);
            self.push(Observation::Began { pid, line: author.line().cloned(), program });
        }
    }

    fn on_note(&self, process: &Process, note: Note) {
        let kernel = &*process.kernel;
        let pid = process.proc.pid;
        if let Note::Reported(report) = note {
            let mut reports = self.reports.borrow_mut();
            if reports.len() == REPORTS_MAX {
                reports.pop_front();
            }
            return reports.push_back((pid, report));
        }
        match &note {
            Note::Invoked(it) if programs::is_control(&process.program_name(), it) => {
                self.announce(pid, &self.author_of(kernel, &process.proc), Program::Control);
            }
            Note::Invoked(it) if it.verb == "member add" => {
                let name = it.operands.first().cloned().unwrap_or_default();
                self.push(Observation::NamedMember { pid, name });
            }
            // No tool was started, so nothing else tells of this process.
            Note::Failed(it) if it.kind == FailureKind::NotStarted => {
                self.executions.begin(process, self.author_of(kernel, &process.proc));
                self.executions.add_note(process, note);
                return self.executions.end(kernel, &process.proc, Some(NOT_STARTED_STATUS));
            }
            _ => {}
        }
        self.executions.add_note(process, note);
    }

    fn on_file_event(&self, view: &Machine, writer: Writer, event: FileEvent<'_>) {
        let (FileEvent::Changing(path) | FileEvent::Moved { from: path, .. }) = event;
        let path = String::from_utf8_lossy(path);
        if !is_watched(&path) {
            return;
        }
        let kernel: &dyn Kernel = view;
        let mut program = String::new();
        let author = match writer {
            Writer::RemoteCopy => Author::Remote,
            Writer::Process(pid) => {
                let proc = kernel.as_process(pid).current_process();
                program.extend(proc.as_ref().map(|it| it.program_name()));
                proc.map_or(Author::Service, |proc| self.author_of(kernel, &proc))
            }
            Writer::Shell(exec) => {
                let lines = self.lines.borrow();
                let line = lines.iter().rfind(|it| it.exec == exec && it.is_running);
                line.map_or(Author::Service, |it| Author::Line(it.record.typed.clone()))
            }
        };
        if author == Author::Service {
            return;
        }

        match event {
            FileEvent::Changing(_) => {
                // Whether the path is gone shows only after the call.
                if view.is_dir(path.as_bytes())
                    || ["/snap/db", ".wal"].iter().any(|end| path.ends_with(end))
                {
                    let is_etcd =
                        matches!(writer, Writer::Process(pid) if self.executions.is_etcd(pid));
                    if !is_etcd && view.exists(path.as_bytes()) {
                        self.maybe_removed
                            .borrow_mut()
                            .push((author.line().cloned(), path.to_string()));
                    }
                }
                self.changes.add(view, kernel.now_us(), author, program, &path);
            }
            FileEvent::Moved { to, .. } => {
                self.changes.add_move(&path, &String::from_utf8_lossy(to))
            }
        }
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
        for (line, path) in self.maybe_removed.take() {
            if !machine.sync_view().exists(path.as_bytes()) {
                self.push(Observation::Removed { line, path: path + "/" });
            }
        }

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
    proc: Rc<Proc>,
    code: Option<i32>,
}

impl RunObserver for Run {
    fn on_exit(&mut self, status: i32) {
        self.code = Some(status);
    }
}

impl Drop for Run {
    fn drop(&mut self) {
        let Run { observer, kernel, proc, code } = self;
        let pid = proc.pid;
        observer.executions.end(&**kernel, proc, *code);
        observer.clients.borrow_mut().retain(|own| *own != pid);
        let was_announced =
            observer.announced.borrow_mut().extract_if(.., |own| *own == pid).count() > 0;
        if was_announced {
            let rejections = kernel.extensions().get::<tools::RejectedCertificates>();
            let certificate_error = rejections.and_then(|it| it.take(pid));
            observer.push(Observation::Ended { pid, code: *code, certificate_error });
        }
    }
}
