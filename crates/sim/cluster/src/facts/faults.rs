//! Records the beginning and the end of each fault, with the inputs that caused them.

use core::net::Ipv4Addr;

use actor::Socket;
use actor::firewall::Verdict;
use host_query::{Program, TypedLine};
use primitives::Micros;
use session_input::{Action, DiskFault, ProcessAction};
use timeline::facts::{Connection, Fault, FaultKind, Link, Port, Repair, WriteKind};
use timeline::sequence::ProcessState;

use super::push_bounded;
use crate::{ActorId, HostId, LabError, MachineId, MemberEnd, MemberIndex, World};

const FAULTS_MAX: usize = 256;
const FIREWALLS_MAX: usize = 64;
const REQUESTED_MAX: usize = 32;
/// A signal takes effect this soon after the program that sent it has ended.
const SIGNAL_DELAY_US_MAX: Micros = 200_000;
/// etcd's ports and the API server's. Firewalls are also tested on the members' own client ports.
const USUAL_PORTS: [u16; 3] = [2379, 2380, 6443];

impl World {
    /// Remembers the input behind an action that a host has requested.
    #[cold]
    pub(crate) fn note_requested_action(&mut self, time: Micros, host: HostId, action: &Action) {
        let mut programs = self.recorder.programs.iter().rev().filter(|it| it.host == host);
        let lab = programs.find(|it| {
            it.ended_us.is_none() && matches!(&it.program, Program::Lab(own) if own == action)
        });
        let input = lab.map(|it| it.line.clone()).or_else(|| self.controlling_line(time, host));
        if !action.is_about_time() && !matches!(action, Action::Wait { .. } | Action::Settle) {
            push_bounded(&mut self.recorder.requested, (action.clone(), input), REQUESTED_MAX);
        }
    }

    /// The line of the program that is signalling members or changing the firewall on a host.
    #[cold]
    fn controlling_line(&self, time: Micros, host: HostId) -> Option<TypedLine> {
        let found = self.recorder.programs.iter().rfind(|it| {
            it.host == host
                && matches!(it.program, Program::Control)
                && it.ended_us.is_none_or(|ended_us| time <= ended_us + SIGNAL_DELAY_US_MAX)
        });
        found.map(|it| it.line.clone())
    }

    /// Attributes the faults that `change` causes to the host's controlling program.
    pub(crate) fn with_host_input(
        &mut self,
        time: Micros,
        host: HostId,
        change: impl FnOnce(&mut World),
    ) {
        self.recorder.input = self.controlling_line(time, host);
        change(self);
        self.recorder.input = None;
    }

    /// Attributes the faults that `change` causes to a command, which was typed on `host` if there is one.
    pub(crate) fn with_command_input<R>(
        &mut self,
        time: Micros,
        command: &board::Command,
        host: Option<HostId>,
        change: impl FnOnce(&mut World) -> R,
    ) -> R {
        self.recorder.input = match host {
            Some(host) => self.controlling_line(time, host),
            None => Some(TypedLine { time_us: self.now(), command: command.to_string() }),
        };
        let result = change(self);
        self.recorder.input = None;
        self.record_changes(time);
        result
    }

    pub(crate) fn record_instant_fault(&mut self, time: Micros, kind: FaultKind) {
        self.begin_fault(time, kind.clone());
        self.repair(time, &|it| *it == kind);
    }

    /// Runs an action that is due at `time`, and records its faults and repairs.
    #[cold]
    pub(crate) fn apply_action_at(
        &mut self,
        time: Micros,
        action: &Action,
    ) -> Result<String, LabError> {
        let requested = &mut self.recorder.requested;
        let at = requested.iter().position(|(own, _)| own == action);
        self.recorder.input = match at.and_then(|at| requested.remove(at)) {
            Some((_, input)) => input,
            None => Some(TypedLine { time_us: time, command: action.as_command() }),
        };
        let member = match action {
            Action::Member { member, .. }
            | Action::Disk { member, .. }
            | Action::Corrupt { member } => self.find_member(member).ok(),
            _ => None,
        };
        let result = self.perform_action(time, action);
        match (&result, action, member) {
            (Ok(_), ..) => self.record_action(time, action, member.unwrap_or_default()),
            (Err(error), Action::Member { kind: ProcessAction::Start, .. }, Some(member))
                if error.kind == crate::LabErrorKind::StartFailed =>
            {
                self.record_failed_start(time, member, &error.message);
            }
            _ => {}
        }
        self.recorder.input = None;
        result
    }

    #[cold]
    fn record_action(&mut self, time: Micros, action: &Action, member: MemberIndex) {
        let kind = match *action {
            Action::Member { kind: ProcessAction::Pause, .. } => FaultKind::Paused { member },
            Action::Member { kind: ProcessAction::Wipe, .. } => {
                FaultKind::DamagedData { member, is_removed: true }
            }
            Action::Disk { fault: DiskFault::Rot { .. }, .. } => {
                FaultKind::DamagedData { member, is_removed: false }
            }
            Action::Member { kind: ProcessAction::Resume, .. } => {
                return self.repair(
                    time,
                    &|it| matches!(it, FaultKind::Paused { member: own } if *own == member),
                );
            }
            Action::Disk { fault, .. } => {
                self.repair(time, &|it| match (it, fault) {
                    (
                        FaultKind::SlowDisk { member: own, .. },
                        DiskFault::Slow { .. } | DiskFault::Heal,
                    )
                    | (
                        FaultKind::FullDisk { member: own, .. },
                        DiskFault::Full { .. } | DiskFault::Heal,
                    ) => *own == member,
                    _ => false,
                });
                match fault {
                    DiskFault::Slow { latency_ms } => {
                        FaultKind::SlowDisk { member, latency_us: Micros::from(latency_ms) * 1000 }
                    }
                    DiskFault::Full { room_bytes } => FaultKind::FullDisk { member, room_bytes },
                    _ => return,
                }
            }
            Action::Corrupt { .. } => FaultKind::Corruption { member },
            Action::Heal => {
                return self.repair(time, &|it| matches!(it, FaultKind::Partition { .. }));
            }
            Action::Clock { ref machine, .. } => {
                let machine = self.hosts.iter().position(|host| host.name == *machine);
                FaultKind::Clock { machine: HostId(machine.unwrap_or(0) as u16) }
            }
            _ => return,
        };
        self.begin_fault(time, kind);
    }

    /// Records a partition between each two sides, or only from the first to the second.
    #[cold]
    pub(crate) fn record_cut(&mut self, time: Micros, sides: &[Vec<ActorId>], is_one_way: bool) {
        let mut links = Vec::new();
        let mut machines = Vec::new();
        for (at, side) in sides.iter().enumerate().take(if is_one_way { 1 } else { sides.len() }) {
            for (_, other) in sides.iter().enumerate().filter(|(other, _)| *other != at) {
                for pair in side.iter().flat_map(|from| other.iter().map(move |to| (*from, *to))) {
                    match pair {
                        (ActorId::Member(from), ActorId::Member(to)) => {
                            links.push((MemberIndex(from), MemberIndex(to)))
                        }
                        (ActorId::Host(from), ActorId::Host(to)) => {
                            machines.push((HostId(from), HostId(to)))
                        }
                        _ => {}
                    }
                }
            }
        }
        self.begin_fault(time, FaultKind::Partition { links, machines });
    }

    #[cold]
    pub(crate) fn begin_fault(&mut self, time: Micros, kind: FaultKind) {
        self.push_fault(time, kind, Vec::from_iter(self.recorder.input.clone()));
    }

    #[cold]
    pub(super) fn push_fault(&mut self, time: Micros, kind: FaultKind, inputs: Vec<TypedLine>) {
        let state = self.cluster_state(time);
        let faults = &mut self.recorder.facts.faults;
        if faults.len() >= FAULTS_MAX {
            faults.remove(faults.iter().position(|it| it.repair.is_some()).unwrap_or(0));
        }
        faults.push_back(Fault { kind, inputs, state, repair: None });
    }

    /// Ends the matching faults.
    #[cold]
    pub(crate) fn repair(&mut self, time: Micros, is_repaired: &dyn Fn(&FaultKind) -> bool) {
        for at in 0..self.recorder.facts.faults.len() {
            let fault = &self.recorder.facts.faults[at];
            if fault.repair.is_none() && is_repaired(&fault.kind) {
                let input = self.recorder.input.clone();
                let state = self.cluster_state(time);
                self.recorder.facts.faults[at].repair = Some(Repair { input, state });
            }
        }
    }

    pub(crate) fn note_signal(&mut self, actor: MemberIndex, is_trap: bool) {
        self.members[actor].notes.is_trapping = is_trap;
        self.members[actor].notes.signalled_by.clone_from(&self.recorder.input);
    }

    #[cold]
    pub(crate) fn record_exit(&mut self, time: Micros, actor: MemberIndex, end: &MemberEnd) {
        let slot = &mut self.members[actor];
        let signalled_by = slot.notes.signalled_by.take();
        let is_trap = std::mem::take(&mut slot.notes.is_trapping);
        let id = slot.id;
        let mut state = slot.process_state();
        let input = self.recorder.input.clone().or(signalled_by);
        // etcd exits when it cannot purge its files any more, which looks like a kill from here.
        let is_damaged = |it: &Fault| {
            it.repair.is_none()
                && matches!(it.kind, FaultKind::DamagedData { member, .. } if member == actor)
        };
        let damage = self.recorder.facts.faults.iter().rfind(|it| is_damaged(it));
        let inputs = match input {
            None if state == ProcessState::Killed && damage.is_some() => {
                state = ProcessState::Crashed;
                damage.map(|it| it.inputs.clone()).unwrap_or_default()
            }
            _ if state == ProcessState::Removed => {
                let mut writes = self.recorder.facts.writes.iter();
                let removal = writes.rfind(
                    |it| matches!(it.write.kind, WriteKind::MemberRemove { id: own } if own == id),
                );
                Vec::from_iter(removal.and_then(|it| it.line()).cloned())
            }
            Some(input) => vec![input],
            None => self.latent_inputs(actor, state == ProcessState::Crashed),
        };
        let error =
            if let MemberEnd::Failed { reason } = end { reason.clone() } else { String::new() };
        self.push_fault(
            time,
            FaultKind::Down { member: actor, end: state, error, failed_start_us: 0, is_trap },
            inputs,
        );
    }

    /// The inputs that have changed a member's files or, if it failed, its disk, since it last ran well.
    #[cold]
    fn latent_inputs(&self, actor: MemberIndex, has_failed: bool) -> Vec<TypedLine> {
        let slot = &self.members[actor];
        let mut inputs = Vec::new();
        for fault in self.recorder.facts.faults.iter().filter(|it| it.repair.is_none()) {
            let is_cause = match fault.kind {
                FaultKind::FullDisk { member, .. } => {
                    member == actor && has_failed && slot.disk.is_full()
                }
                FaultKind::DamagedData { member, .. } => {
                    member == actor && has_failed && !slot.is_serving
                }
                _ => false,
            };
            if is_cause {
                inputs.extend_from_slice(&fault.inputs);
            }
        }
        inputs
    }

    /// Adds the error and its causes to the fault of a member that is still down.
    #[cold]
    pub(crate) fn record_failed_start(&mut self, time: Micros, actor: MemberIndex, reason: &str) {
        let latent = self.latent_inputs(actor, true);
        for fault in self.recorder.facts.faults.iter_mut().filter(|it| it.repair.is_none()) {
            if let FaultKind::Down { member, error, failed_start_us, .. } = &mut fault.kind
                && *member == actor
            {
                *error = reason.into();
                *failed_start_us = time;
                fault.inputs.retain(|input| !latent.contains(input));
                fault.inputs.extend_from_slice(&latent);
            }
        }
    }

    #[cold]
    pub(crate) fn record_start(&mut self, time: Micros, actor: MemberIndex) {
        self.record_history(time, actor);
        let own_id = self.members[actor].id;
        self.repair(time, &|kind| match *kind {
            FaultKind::Down { member, .. } | FaultKind::Paused { member } => member == actor,
            FaultKind::PeerTls { link: (one, other), .. } => one == actor || other == actor,
            FaultKind::Unstarted { id, .. } => id == own_id,
            _ => false,
        });
    }

    /// A member that applies entries has started well, so earlier changes to its files did no harm.
    #[cold]
    pub(super) fn record_serving(&mut self, time: Micros, actor: MemberIndex) {
        self.repair(
            time,
            &|it| matches!(*it, FaultKind::DamagedData { member, .. } if member == actor),
        );
    }

    #[cold]
    pub(crate) fn record_peer_tls(&mut self, time: Micros, link: Link, error: Option<&str>) {
        let is_own =
            |kind: &FaultKind| matches!(kind, FaultKind::PeerTls { link: own, .. } if *own == link);
        let is_known =
            self.recorder.facts.faults.iter().any(|it| it.repair.is_none() && is_own(&it.kind));
        match error {
            None => self.repair(time, &is_own),
            Some(error) if !is_known => {
                self.push_fault(time, FaultKind::PeerTls { link, error: error.into() }, Vec::new());
            }
            Some(_) => {}
        }
    }

    /// Remembers a machine's new packet filter, and the input that set it.
    #[cold]
    pub(crate) fn record_rules(&mut self, host: HostId) {
        let firewall = self.hosts[usize::from(host)].firewall.clone();
        let version = (host, firewall, self.recorder.input.clone());
        push_bounded(&mut self.recorder.firewalls, version, FIREWALLS_MAX);
    }

    /// The machine, and the input since which its filter alone makes `is_blocked` true. A rule can be
    /// older than the member that it blocks.
    #[cold]
    fn blocking_rule(
        &mut self,
        [one, other]: [HostId; 2],
        is_blocked: &dyn Fn(&World) -> bool,
    ) -> (HostId, Vec<TypedLine>) {
        let present = Vec::from_iter(self.hosts.iter_mut().map(|it| it.firewall.take()));
        let mut found = None;
        for machine in [other, one] {
            for (_, firewall, input) in
                self.recorder.firewalls.clone().into_iter().rev().filter(|it| it.0 == machine)
            {
                self.hosts[usize::from(machine)].firewall = firewall;
                if !is_blocked(self) {
                    break;
                }
                found = Some((machine, input));
            }
            self.hosts[usize::from(machine)].firewall = None;
            if found.is_some() {
                break;
            }
        }
        self.hosts.iter_mut().zip(present).for_each(|(host, firewall)| host.firewall = firewall);

        // If it takes both machines' rules, the latest has completed the block.
        let latest = self.recorder.firewalls.back().map(|it| (it.0, it.2.clone()));
        let (machine, input) = found.or(latest).unwrap_or((one, None));
        (machine, Vec::from_iter(input))
    }

    /// Compares what the firewalls block with the recorded faults. A fault that has partly ended is
    /// replaced by its rest.
    #[cold]
    pub(crate) fn record_firewalls(&mut self, time: Micros) {
        let (mut new_links, mut new_ports) = self.filtered_connections();
        let mut rests = Vec::new();
        for at in 0..self.recorder.facts.faults.len() {
            let Fault { kind, inputs, repair: None, .. } = self.recorder.facts.faults[at].clone()
            else {
                continue;
            };
            let FaultKind::Firewall { machine, mut links, mut ports } = kind.clone() else {
                continue;
            };
            let count = links.len() + ports.len();
            links.retain(|it| new_links.contains(it));
            ports.retain(|it| new_ports.contains(it));
            new_links.retain(|it| !links.contains(it));
            new_ports.retain(|it| !ports.contains(it));
            if links.len() + ports.len() < count {
                self.repair(time, &|it| *it == kind);
                rests.push((machine, links, ports, inputs));
            }
        }
        let mut add = |(machine, inputs), link: Option<Link>, port: Option<Connection>| {
            if !rests.iter().any(|it| it.0 == machine && it.3 == inputs) {
                rests.push((machine, Vec::new(), Vec::new(), Vec::clone(&inputs)));
            }
            for rest in rests.iter_mut().filter(|it| it.0 == machine && it.3 == inputs).take(1) {
                rest.1.extend(link);
                rest.2.extend(port);
            }
        };
        for (from, to) in new_links {
            let [one, other] = [from, to].map(|at| self.members[at].machine.host);
            let is_blocked = |world: &World| {
                [(from, to), (to, from)]
                    .iter()
                    .any(|it| world.peer_verdict(it.0, it.1) != Verdict::Accept)
            };
            add(self.blocking_rule([one, other], &is_blocked), Some((from, to)), None);
        }
        for port in new_ports {
            let rule = self.blocking_rule([port.from, port.to], &|world| world.blocks_port(port));
            add(rule, None, Some(port));
        }
        for (machine, links, ports, inputs) in rests {
            if links.len() + ports.len() > 0 {
                self.push_fault(time, FaultKind::Firewall { machine, links, ports }, inputs);
            }
        }
    }

    fn blocks_port(&self, Connection { from, to, port: Port(port) }: Connection) -> bool {
        let ip = self.address(to.0).filter(|_| from != to).unwrap_or(Ipv4Addr::LOCALHOST);
        let [from, to] = [from, to].map(|host| MachineId { host });
        self.connection_verdict(from, to, Socket { ip: ip.into(), port }) != Verdict::Accept
    }

    #[cold]
    fn filtered_connections(&self) -> (Vec<Link>, Vec<Connection>) {
        let is_cut = |&(from, to): &Link| self.network.filter(from.into(), to.into()).is_cut();
        let links = self.member_links().filter(is_cut).collect();

        let mut ports = Vec::new();
        let hosts = HostId::all().take(self.hosts.len());
        for (from, to) in hosts.clone().flat_map(|from| hosts.clone().map(move |to| (from, to))) {
            let own =
                self.members.iter().filter(|it| it.machine.host == to).map(|it| it.client_port());
            for port in own.chain(USUAL_PORTS) {
                let connection = Connection { from, to, port: Port(port) };
                if self.blocks_port(connection) && !ports.contains(&connection) {
                    ports.push(connection);
                }
            }
        }
        (links, ports)
    }
}
