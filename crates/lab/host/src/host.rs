//! The host actor: a machine and its consoles. Each console runs its lines one at a time.

use std::rc::Rc;

use actor::{Actor, Answer, Ask, HostInput, HostOptions, HostOutput, Micros, Prompt};
use bash::Commands;
use bytes::Bytes;
use machine::Machine;
use posix::{ByteString, Jq, Program, User, path};
use proto::Profile;

use crate::activity::ActivityLog;
use crate::complete::{State, complete};
use crate::consoles::{self, Consoles};
use crate::goal_checks::{self, HostFiles};
use crate::session::Console;
use crate::{login, upload};

/// The message shown on the consoles of a lost machine.
const LOST: &str = "This machine was lost with all its data. An empty one has replaced it.\n";
/// The exit status after SIGKILL.
const KILLED: i32 = 137;

/// A console host. See [`HostInput`] and [`HostOutput`] for its inputs and outputs.
pub struct Host {
    options: HostOptions,
    machine: Machine,
    consoles: Rc<Consoles>,
    init: systemd::Init,
}

impl Host {
    pub fn new(options: HostOptions) -> Host {
        let heard = Rc::new(ActivityLog::default());
        let machine = machine(&options, &heard);
        crate::image::install(&machine);
        let init = systemd::Init::new(&machine);
        let consoles = Rc::new(Consoles::new(machine.clone(), heard, &options));
        consoles.own(0, Some(&options.cwd));
        // The machine owns the login handler, so the handler needs a weak reference to avoid a
        // cycle.
        let weak_consoles = Rc::downgrade(&consoles);
        machine.set_doorkeeper(Box::new(move |visit| {
            if let Some(consoles) = weak_consoles.upgrade() {
                login::visited(&consoles, visit);
            }
        }));
        let weak_consoles = Rc::downgrade(&consoles);
        let downloads = tools::Downloads::new(move |exec, name, content| {
            if let Some(consoles) = weak_consoles.upgrade() {
                consoles.machine().output(HostOutput::Download { exec, name, content });
            }
        });
        machine.kernel().residents().add(Rc::new(downloads));
        let mut host = Host { options, machine, consoles, init };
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
    fn lose(&mut self) -> Vec<HostOutput> {
        let next = Host::new(self.options.clone());
        let own = self.consoles.all().into_iter().filter(|(at, _)| *at < consoles::FIRST_LOGIN);
        let open: Vec<u64> = own.flat_map(|(_, console)| console.open()).collect();
        self.machine.make_way_for(&next.machine);
        *self = next;
        let end = |exec| {
            let text = Bytes::from_static(LOST.as_bytes());
            [
                HostOutput::Print { exec, stderr: true, text },
                HostOutput::Done { exec, code: KILLED },
            ]
        };
        open.into_iter().flat_map(end).collect()
    }

    /// The machine's first console.
    fn first(&self) -> Rc<Console> {
        self.consoles.own(0, None)
    }

    /// Sets the jq implementation, for builds that do not include one.
    pub fn set_jq(&mut self, module: Jq) {
        self.machine.set_jq(module);
    }

    /// Puts a file into the host's file system, with its parent directories. The error is the C
    /// library's, such as `Is a directory`.
    pub fn write_file(&mut self, path: &str, bytes: &[u8]) -> Result<(), &'static str> {
        let (kernel, path) = (self.machine.kernel(), self.path(path));
        kernel.make_dirs(path::parent(&path), User::ROOT)?;
        kernel.write(&path, bytes, User::ROOT)
    }

    /// Reads a file of the host's file system.
    pub fn read_file(&self, path: &str) -> Result<Vec<u8>, &'static str> {
        self.machine.kernel().read(&self.path(path))
    }

    fn path(&self, path: &str) -> ByteString {
        path::normal(self.first().cwd.borrow().as_bytes(), path)
    }

    /// Answers a Kubernetes query from the page. The page is from the same build, so a malformed
    /// query just gets an empty reply.
    fn ask_kubernetes(&self, question: &[u8]) -> Vec<u8> {
        #[cfg(feature = "kubernetes")]
        if self.options.has_kubernetes
            && let Ok(question) = primitives::decode(question)
        {
            use kube_report::{KubeAsk, KubeTold};
            if question == KubeAsk::ControlPlane {
                let (kernel, services) = (self.machine.kernel(), self.init.services());
                let report = crate::control_plane::report(&*kernel, &services);
                return primitives::encode(&KubeTold::ControlPlane(report));
            }
            return primitives::encode(&apiserver::ask(&*self.machine.kernel(), question));
        }
        let _ = question;
        Vec::new()
    }

    fn input(&mut self, console: &Console, input: HostInput) {
        let keyboard = console.machine.keyboard();
        match input {
            HostInput::Exec { exec, line } if self.consoles.is_terminal => {
                keyboard.enter(exec, &line);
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
            HostInput::EndOfInput => {
                if self.consoles.is_terminal {
                    keyboard.end();
                }
            }
            HostInput::At { console, input } => {
                // Input for a login console that has been closed is dropped.
                let is_own = console < consoles::FIRST_LOGIN;
                let console = if is_own {
                    Some(self.consoles.own(console, None))
                } else {
                    self.consoles.get(console)
                };
                if let Some(console) = console {
                    self.input(&console, *input);
                }
            }
            answer => self.machine.answer(answer),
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
                outputs = self.lose();
                self.machine.advance(now);
                continue;
            }
            self.input(&self.first(), input);
            self.machine.run();
        }
        self.init.end_turn();
        outputs.extend(self.machine.take_outputs());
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
            is_reading: console.busy.get() && console.machine.keyboard().is_read(),
        };
        self.consoles.all().into_iter().map(prompt).collect()
    }

    fn services(&self) -> Vec<(String, String)> {
        self.init.services()
    }

    fn ask(&self, question: Ask) -> Answer {
        let (console, line, cursor, looked) = match question {
            Ask::Complete { console, line, cursor, looked } => (console, line, cursor, looked),
            Ask::Judge { step, situation } => {
                let first = self.first();
                let (env, heard) = (&first.env.borrow(), &self.consoles.heard);
                let files = HostFiles { kernel: &*self.machine.kernel(), heard, env };
                return goal_checks::judge(&files, &step, situation.as_deref());
            }
            Ask::Drill(ask) => return goal_checks::drill(&ask),
            Ask::Kubernetes(question) => return Answer::Kubernetes(self.ask_kubernetes(&question)),
        };
        let console = self.consoles.get(console).unwrap_or_else(|| self.first());
        let (kernel, names) = (console.machine.kernel(), console.listeners.teacher.names());
        let (profile, files, looked) = (kernel.profile(), kernel.files(), looked.as_deref());
        let has_kubernetes = self.options.has_kubernetes;
        let state = State { profile, names: &names, files, looked, has_kubernetes };
        complete(&line, cursor, &state)
    }
}

/// Looks up a program in all program crates.
fn find(name: &str, profile: Profile) -> Option<Program> {
    systemd::find(name).or_else(|| certs::find(name)).or_else(|| tools::find(name, profile))
}

/// Like `find`, including the Kubernetes programs.
fn find_with_kubernetes(name: &str, profile: Profile) -> Option<Program> {
    #[cfg(feature = "kubernetes")]
    if let Some(program) = kubectl::find(name)
        .or_else(|| apiserver::find(name))
        .or_else(|| controllers::find(name))
        .or_else(|| kubelet::find(name))
        .or_else(|| kubeadm::find(name))
    {
        return Some(program);
    }
    find(name, profile)
}

/// A machine with this shell and these tools.
pub(crate) fn machine(options: &HostOptions, heard: &Rc<ActivityLog>) -> Machine {
    let ears = heard.clone();
    let commands = Commands {
        profile: options.profile,
        tools: if options.has_kubernetes { find_with_kubernetes } else { find },
        absent: tools::NOT_IN_THIS_LAB,
        usual: tools::ON_EVERY_MACHINE,
        has_etcd: options.has_etcd,
        ended: Rc::new(move |now_us, words, status| ears.end(now_us, words, status)),
    };
    Machine::new(options, Box::new(commands), Rc::new(()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_machine_wakes_up_for_cron_only_while_it_has_a_job() {
        let (mut host, mut now) = (Host::new(HostOptions::default()), 0);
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
