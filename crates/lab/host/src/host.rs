//! The host actor: a machine and its consoles. Each console runs its lines one at a time.

use std::collections::BTreeMap;
use std::rc::Rc;

use actor::{Actor, HostInput, HostOptions, HostOutput, HostQuery, HostReply, Micros, Prompt};
use bash::Commands;
use bytes::Bytes;
use host_query::Observation;
use machine::Machine;
use posix::{ByteString, Fd, Jq, Program, User, path};
use proto::Profile;
use tools::client_log::ClientLog;
use tools::etcd::FlagTable;
use why_data::{Answer, Inquiry};

use crate::activity::ActivityLog;
use crate::complete::{State, complete};
use crate::consoles::{self, Consoles};
use crate::goal_checks::{self, HostFiles};
use crate::observer::Observer;
use crate::session::Console;
use crate::{client_events, login, upload};

/// The message shown on the consoles of a lost machine.
const MACHINE_LOST_MESSAGE: &str =
    "This machine was lost with all its data. An empty one has replaced it.\n";
/// The exit status after SIGKILL.
const KILLED_STATUS: i32 = 137;

/// The parts of a host that the page loads on demand.
#[derive(Clone, Copy)]
pub struct Modules {
    /// As [`diagnosis::answer`].
    pub explain: fn(&Inquiry) -> Answer,
    pub flag_table: FlagTable,
}

/// A console host. See [`HostInput`] and [`HostOutput`] for its inputs and outputs.
pub struct Host {
    options: HostOptions,
    machine: Machine,
    consoles: Rc<Consoles>,
    init: systemd::Init,
    observer: Rc<Observer>,
    client_log: Rc<ClientLog>,
    modules: Modules,
    /// The calls of `lab why` that wait for a trial.
    inquiries: BTreeMap<u64, Inquiry>,
}

impl Drop for Host {
    fn drop(&mut self) {
        self.machine.dismantle();
    }
}

impl Host {
    pub fn new(options: HostOptions) -> Host {
        Host::with_modules(
            options,
            Modules { explain: diagnosis::answer, flag_table: FlagTable::LINKED },
        )
    }

    pub fn with_modules(options: HostOptions, modules: Modules) -> Host {
        let activity = Rc::new(ActivityLog::default());
        let machine = build_machine(&options, &activity);
        tools::image::install(&machine);
        let kernel = machine.kernel();
        let observer = kernel.extensions().get_or_default::<Observer>();
        kernel.extensions().get_or_default::<tools::RejectedCertificates>();
        kernel.extensions().add(Rc::new(modules.flag_table));
        observer.install_hooks(&*kernel);
        let init = systemd::Init::new(&machine);
        let consoles = Rc::new(Consoles::new(machine.clone(), activity, &options));
        consoles.get_or_open_local(0, Some(&options.cwd));
        // The machine owns the login handler, so the handler needs a weak reference to avoid a
        // cycle.
        let weak_consoles = Rc::downgrade(&consoles);
        machine.set_fallback_handler(Box::new(move |visit| {
            if let Some(consoles) = weak_consoles.upgrade() {
                login::accept_connection(&consoles, visit);
            }
        }));
        let weak_consoles = Rc::downgrade(&consoles);
        let downloads = tools::Downloads::new(move |exec, name, content| {
            if let Some(consoles) = weak_consoles.upgrade() {
                consoles.machine().push_output(HostOutput::Download { exec, name, content });
            }
        });
        machine.kernel().extensions().add(Rc::new(downloads));
        let client_log = kernel.extensions().get_or_default::<ClientLog>();
        let inquiries = BTreeMap::new();
        let mut host =
            Host { options, machine, consoles, init, observer, client_log, modules, inquiries };
        #[cfg(feature = "kubernetes")]
        if host.options.has_kubernetes {
            for (path, text) in kubelet::FILES {
                let _ = host.write_file(path, text.as_bytes());
            }
        }
        for (path, bytes) in host.options.files.clone() {
            let _ = host.write_file(&path, &bytes);
        }
        host
    }

    /// Replaces the machine with an empty one. Unfinished commands on local consoles end as killed.
    fn lose_machine(&mut self) -> Vec<HostOutput> {
        let next = Host::with_modules(self.options.clone(), self.modules);
        let own = self.consoles.all().into_iter().filter(|(at, _)| *at < consoles::FIRST_LOGIN);
        let open: Vec<u64> = own.flat_map(|(_, console)| console.pending_execs()).collect();
        next.consoles.activity.continue_counts(&self.consoles.activity, &self.client_log);
        self.machine.hand_over_to(&next.machine);
        *self = next;
        let end = |exec| {
            let text = Bytes::from_static(MACHINE_LOST_MESSAGE.as_bytes());
            [
                HostOutput::Print { exec, stderr: true, text },
                HostOutput::Done { exec, code: KILLED_STATUS },
            ]
        };
        open.into_iter().flat_map(end).collect()
    }

    /// The machine's first console.
    fn first_console(&self) -> Rc<Console> {
        self.consoles.get_or_open_local(0, None)
    }

    /// Makes the first console's entries a script. A program in it that needs a keyboard calls
    /// `refuse` with a message and then hangs, so that no later line runs.
    pub fn begin_script(&mut self, refuse: impl Fn(String) + 'static) {
        self.first_console().next_stdin.set(Some(Fd::Script(Rc::new(refuse))));
    }

    /// Sets the jq implementation, for builds that do not include one.
    pub fn set_jq(&mut self, module: Jq) {
        self.machine.set_jq(module);
    }

    /// Puts a file into the host's file system, with its parent directories. The error is the C
    /// library's, such as `Is a directory`.
    pub fn write_file(&mut self, path: &str, bytes: &[u8]) -> Result<(), &'static str> {
        let kernel = self.machine.kernel();
        let path = self.resolve_path(path);
        kernel.make_dirs(path::parent(&path), User::ROOT)?;
        kernel.write(&path, bytes, User::ROOT)
    }

    /// Reads a file of the host's file system.
    pub fn read_file(&self, path: &str) -> Result<Vec<u8>, &'static str> {
        self.machine.kernel().read(&self.resolve_path(path))
    }

    fn resolve_path(&self, path: &str) -> ByteString {
        path::normalise(self.first_console().cwd.borrow().as_bytes(), path)
    }

    /// Answers a Kubernetes query from the page. The page is from the same build, so a malformed
    /// query just gets an empty reply.
    fn query_kubernetes(&self, question: &[u8]) -> Vec<u8> {
        #[cfg(feature = "kubernetes")]
        if self.options.has_kubernetes
            && let Ok(question) = primitives::decode(question)
        {
            use world_view::kubernetes::{KubeQuery, KubeReply};
            if question == KubeQuery::ControlPlane {
                return primitives::encode(&KubeReply::ControlPlane(self.machine_report()));
            }
            return primitives::encode(&apiserver::handle_query(&*self.machine.kernel(), question));
        }
        let _ = question;
        Vec::new()
    }

    fn inspect(&self) -> Vec<u8> {
        let address = self.options.address.map(|it| it.to_string()).unwrap_or_default();
        let inspection = crate::inspect::inspect(&self.machine, &self.observer, address);
        #[cfg(feature = "kubernetes")]
        if self.options.has_kubernetes {
            let kubernetes = self.machine_report();
            return why_data::inspection::Inspection { kubernetes, ..inspection }.encode();
        }
        inspection.encode()
    }

    #[cfg(feature = "kubernetes")]
    fn machine_report(&self) -> world_view::kubernetes::control_plane::MachineReport {
        crate::control_plane::machine_report(&*self.machine.kernel(), &self.init.service_states())
    }

    fn explain(&mut self, call: u64, inquiry: Inquiry) {
        match (self.modules.explain)(&inquiry) {
            Answer::Done(result) => {
                self.machine.deliver_input(HostInput::LabReply { call, result })
            }
            Answer::Needs(trial) => {
                self.inquiries.insert(call, inquiry);
                self.machine.push_output(HostOutput::Try { call, trial });
            }
        }
    }

    fn handle_input(&mut self, console: &Console, input: HostInput) {
        let keyboard = console.machine.keyboard();
        match input {
            HostInput::Exec { exec, line } if self.consoles.is_terminal => {
                keyboard.push_block(exec, &line);
            }
            HostInput::Exec { exec, line } => {
                console.lines.borrow_mut().push_back((exec, line));
                console.wake();
            }
            HostInput::Upload { exec, name, content } => {
                upload::start(console, exec, name, content)
            }
            HostInput::Interrupt => {
                // Ctrl-C at an idle prompt does nothing.
                if console.busy.get() || console.unfinished.get() {
                    console.machine.flush_keyboard(console.exec.get());
                    console.interrupt();
                }
            }
            HostInput::Suspend => console.suspend(),
            HostInput::Withdraw { exec } => {
                keyboard.discard_block(exec);
                console.lines.borrow_mut().retain(|(waiting, _)| *waiting != exec);
            }
            HostInput::EndOfInput => {
                if self.consoles.is_terminal {
                    keyboard.push_eof();
                }
            }
            HostInput::At { console, input } => {
                // Input for a login console that has been closed is dropped.
                let is_own = console < consoles::FIRST_LOGIN;
                let console = if is_own {
                    Some(self.consoles.get_or_open_local(console, None))
                } else {
                    self.consoles.get(console)
                };
                if let Some(console) = console {
                    self.handle_input(&console, *input);
                }
            }
            HostInput::Inspect => self.observer.push(Observation::Inspected(self.inspect())),
            HostInput::Facts { call, words, facts, inspections } => {
                self.explain(
                    call,
                    Inquiry { words, facts: facts.into(), inspections, report: None },
                );
            }
            HostInput::Tried { call, report } => {
                if let Some(inquiry) = self.inquiries.remove(&call) {
                    self.explain(call, Inquiry { report: Some(report.into()), ..inquiry });
                }
            }
            answer => {
                self.observer.on_input(&answer);
                self.machine.deliver_input(answer);
            }
        }
    }
}

impl Actor for Host {
    type Input = HostInput;
    type Output = HostOutput;

    fn turn(&mut self, now: Micros, inputs: Vec<HostInput>) -> Vec<HostOutput> {
        self.machine.advance(now);
        let mut outputs = Vec::new();
        for input in inputs {
            if input == HostInput::Lost {
                outputs = self.lose_machine();
                self.machine.advance(now);
                continue;
            }
            self.handle_input(&self.first_console(), input);
            self.machine.run();
        }
        self.init.end_turn();
        for (_, console) in self.consoles.all() {
            outputs.extend(console.machine.keyboard().take_echo_changes());
        }
        self.consoles.activity.count_finished_clients(&self.client_log);
        outputs.extend(self.machine.take_outputs());
        self.observer.prepend_to(&mut outputs, &self.machine);
        outputs
    }

    fn next_wake(&self) -> Option<Micros> {
        self.machine.next_due_us().into_iter().chain(self.init.next_wake()).min()
    }
}

impl actor::Console for Host {
    fn prompts(&self) -> Vec<Prompt> {
        let prompt = |(number, console): (u16, Rc<Console>)| Prompt {
            console: number,
            user: console.user.clone(),
            cwd: console.cwd.borrow().clone(),
            is_busy: console.is_busy(),
            is_reading: console.busy.get() && console.machine.keyboard().has_reader(),
            is_hidden: console.machine.keyboard().hides_input(),
            etcdctl_env: console.etcdctl_env(),
        };
        self.consoles.all().into_iter().map(prompt).collect()
    }

    fn services(&self) -> Vec<(String, String)> {
        self.init.service_states()
    }

    fn ask(&self, question: HostQuery) -> HostReply {
        let (console, line, cursor, key_reply) = match question {
            HostQuery::Complete { console, line, cursor, looked: key_reply } => {
                (console, line, cursor, key_reply)
            }
            HostQuery::Judge { step, situation } => {
                let first = self.first_console();
                let env = &first.env.borrow();
                let activity = &self.consoles.activity;
                let files = HostFiles { kernel: &*self.machine.kernel(), activity, env };
                return goal_checks::evaluate_goals(&files, &step, situation.as_deref());
            }
            HostQuery::BeginStep { step, now_us } => {
                self.consoles.activity.begin_step(&step, now_us);
                return HostReply::StepBegun;
            }
            HostQuery::ClientEvents { since_us } => {
                let log = &self.client_log;
                let tallies = self.consoles.activity.client_tallies(log);
                return HostReply::ClientEvents(client_events::since(log, since_us), tallies);
            }
            HostQuery::Inspect => return HostReply::Inspection(self.inspect()),
            HostQuery::Kubernetes(question) => {
                return HostReply::Kubernetes(self.query_kubernetes(&question));
            }
        };
        let console = self.consoles.get(console).unwrap_or_else(|| self.first_console());
        let kernel = console.machine.kernel();
        let names = console.listeners.tips.shell_snapshot();
        let profile = kernel.profile();
        let files = kernel.files();
        let key_reply = key_reply.as_deref();
        let has_kubernetes = self.options.has_kubernetes;
        let flag_table = self.modules.flag_table;
        let state = State { profile, names: &names, files, key_reply, flag_table, has_kubernetes };
        complete(&line, cursor, &state)
    }
}

/// Looks up a program in all program crates.
fn find_program(name: &str, profile: Profile) -> Option<Program> {
    systemd::find_program(name)
        .or_else(|| certs::find_program(name))
        .or_else(|| tools::find_program(name, profile))
}

/// Like `find_program`, including the Kubernetes programs.
fn find_with_kubernetes(name: &str, profile: Profile) -> Option<Program> {
    #[cfg(feature = "kubernetes")]
    if let Some(program) = kubectl::find_program(name)
        .or_else(|| apiserver::find_program(name))
        .or_else(|| controllers::find_program(name))
        .or_else(|| kubelet::find_program(name))
        .or_else(|| kubeadm::find_program(name))
    {
        return Some(program);
    }
    find_program(name, profile)
}

/// A machine with this shell and these tools.
pub(crate) fn build_machine(options: &HostOptions, activity: &Rc<ActivityLog>) -> Machine {
    let ears = activity.clone();
    let commands = Commands {
        profile: options.profile,
        tools: if options.has_kubernetes { find_with_kubernetes } else { find_program },
        unsupported: posix::programs::NOT_IN_THIS_LAB,
        unsupported_standard: posix::programs::ON_EVERY_MACHINE,
        has_etcd: options.has_etcd,
        on_exit: Rc::new(move |now_us, proc, status| ears.record_exit(now_us, proc, status)),
    };
    Machine::new(options, Box::new(commands), Rc::new(()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_machine_wakes_up_for_cron_only_while_it_has_a_job() {
        let mut host = Host::new(HostOptions::default());
        let mut now = 0;
        // Runs a line, and returns whether the machine still wants a turn five minutes later.
        let mut keeps_waking = |line: &str| {
            let end = now + 300_000_000;
            host.turn(now, vec![HostInput::Exec { exec: now + 1, line: line.into() }]);
            while let Some(next) = host.next_wake().filter(|next| *next < end) {
                host.turn(next, Vec::new());
            }
            now = end;
            host.next_wake().is_some()
        };
        assert!(!keeps_waking("systemctl status cron"));
        assert!(keeps_waking("echo '@daily true' | crontab -"));
        assert!(!keeps_waking("crontab -r"));
    }
}
