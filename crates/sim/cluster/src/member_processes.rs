//! Members started by a program on a host (`etcd ...`): how they get a slot in the world, and how
//! the program learns that they have ended.

use member::{Input, MemberConfig, MemberInfo};
use primitives::fill;
use session_input::{Action, ProcessAction};

use crate::data_dirs::DirKey;
use crate::disk::Disk;
use crate::queue::Event;
use crate::slot::{ListenSockets, MemberSlot};
use crate::{
    ActorId, HostId, HostInput, HostProcess, MachineId, MemberEnd, MemberEvent, MemberIndex,
    MemberStart, Micros, World,
};
use actor::Socket;

/// Takes the member's identity from its command line (`command_line`) and all other settings from
/// `flags`.
fn merge_config(flags: Option<&MemberConfig>, command_line: MemberConfig) -> MemberConfig {
    let Some(flags) = flags else { return command_line };
    MemberConfig {
        name: command_line.name,
        initial_cluster: command_line.initial_cluster,
        initial_cluster_token: command_line.initial_cluster_token,
        advertise_client_urls: command_line.advertise_client_urls,
        profile: command_line.profile,
        release: command_line.release,
        force_new_cluster: command_line.force_new_cluster,
        seed: command_line.seed,
        epoch_us: command_line.epoch_us,
        options: command_line.options,
        ..flags.clone()
    }
}

impl World {
    /// Starts a member on behalf of the host's process `process`.
    pub(crate) fn start_member(
        &mut self,
        time: Micros,
        host: HostId,
        process: u64,
        start: MemberStart,
    ) {
        let dir = DirKey { machine: self.machine_of(host), path: start.data_dir.clone() };
        if let Err(end) = self.try_start_member(time, HostProcess { host, process }, &dir, start) {
            if let Some(actor) = self.members.iter().position(|slot| slot.uses_data_dir(&dir)) {
                self.record_failed_start(time, MemberIndex::at(actor), end.reason());
            }
            self.send_exit_notice(time, host, process, end);
        }
    }

    fn try_start_member(
        &mut self,
        time: Micros,
        owner: HostProcess,
        dir: &DirKey,
        start: MemberStart,
    ) -> Result<(), MemberEnd> {
        self.check_start(dir, &start)?;
        let actor = self.choose_slot(dir, &start);
        self.use_data_dir(actor, dir.clone());

        let slot = &mut self.members[actor];
        if !slot.disk.has_wal() && !start.joins {
            let token = &start.config.initial_cluster_token;
            slot.id = member::id::member_id(start.config.peer_urls(), token, None);
        } else if let Some(id) = member::id_on_disk(&slot.disk.contents()) {
            // With restored or copied data, the WAL determines the id.
            slot.id = id;
        }

        let sockets = |addresses: &[String]| {
            addresses.iter().filter_map(|address| Socket::parse(address)).collect()
        };
        slot.sockets = ListenSockets {
            clients: sockets(&start.client_addresses),
            metrics: sockets(&start.metrics_addresses),
            peers: sockets(&start.peer_addresses),
            http: sockets(&start.http_addresses),
            plain: sockets(&start.plain_addresses),
        };
        slot.peer_tls = start.peer_tls;
        slot.host_names = start.names;
        slot.config = merge_config(self.options.flags.as_deref(), start.config);
        slot.joins = start.joins;
        slot.owner = Some(owner);

        if let Err(reason) = self.bootstrap_from_peers(time, actor) {
            self.members[actor].owner = None;
            return Err(MemberEnd::Unfounded { reason });
        }
        // A joining member knows its peers before its log has any entries about them.
        let slot = &mut self.members[actor];
        if let Some(join) = &slot.config.join {
            slot.membership.clone_from(&join.members);
        }
        slot.record_start();
        self.start_process(time, actor);
        Ok(())
    }

    /// Finds the first error that would stop etcd from starting with these flags.
    fn check_start(&self, dir: &DirKey, start: &MemberStart) -> Result<(), MemberEnd> {
        let unbound = |reason: String| MemberEnd::Unbound { reason };
        let lists = [&start.peer_addresses, &start.client_addresses, &start.metrics_addresses];
        let addresses: Vec<&String> = lists.into_iter().flatten().collect();
        for (at, address) in addresses.iter().enumerate() {
            self.check_address(dir.machine, address, &addresses[..at]).map_err(unbound)?;
        }

        // A member that has a log ignores its bootstrap flags.
        let has_log = self.data_dir(dir).is_some_and(Disk::has_wal);
        if let Some(reason) = start.flaws.initial_cluster.clone().filter(|_| !has_log) {
            return Err(unbound(reason));
        }
        if let Some(reason) = start.flaws.listening.clone() {
            return Err(unbound(reason));
        }

        let runs_there = |slot: &MemberSlot| slot.uses_data_dir(dir) && slot.process.is_alive();
        if self.members.iter().any(runs_there) {
            return Err(MemberEnd::Locked);
        }
        if let Some(reason) = start.flaws.bootstrap.clone().filter(|_| !has_log) {
            return Err(MemberEnd::Unfounded { reason });
        }
        if let Some(reason) = start.flaws.serving.clone() {
            return Err(MemberEnd::Failed { reason });
        }
        Ok(())
    }

    /// Checks that the address belongs to the machine and is free, also of the addresses that the
    /// same member has `bound` before it.
    fn check_address(
        &self,
        machine: MachineId,
        address: &str,
        bound: &[&String],
    ) -> Result<(), String> {
        let Some(socket) = Socket::parse(address) else { return Ok(()) };
        let failed = |why: &str| Err(format!("listen tcp {address}: bind: {why}"));
        if !self.has_address(machine, socket.ip) {
            return failed("cannot assign requested address");
        }
        let collides = |other: &&String| Socket::parse(other).is_some_and(|it| it.collides(socket));
        if self.is_socket_in_use(machine, socket)
            || (socket.port != 0 && bound.iter().any(collides))
        {
            failed("address already in use")
        } else {
            Ok(())
        }
    }

    /// Picks the slot for a starting member: that of a stopped member with the same directory or
    /// name, or else a new one. As in etcd, two running members may share a name. The lab then
    /// appends the port to the second one's.
    fn choose_slot(&mut self, dir: &DirKey, start: &MemberStart) -> MemberIndex {
        let name = &start.config.name;
        let gone = |slot: &&MemberSlot| !slot.process.is_alive();
        let find = |is_it: &dyn Fn(&MemberSlot) -> bool| {
            self.members.iter().position(|slot| gone(&slot) && is_it(slot))
        };
        let found =
            find(&|slot| slot.uses_data_dir(dir)).or_else(|| find(&|slot| slot.name == *name));
        let port = start.client_addresses.first().and_then(|address| Socket::parse(address));
        let port = port.map(|socket| socket.port);
        let is_taken = |(at, slot): (usize, &MemberSlot)| Some(at) != found && slot.name == *name;
        let label = if self.members.iter().enumerate().any(is_taken) {
            format!("{name}:{}", port.unwrap_or(0))
        } else {
            name.clone()
        };
        match found {
            Some(at) => {
                self.members[at].name = label;
                MemberIndex::at(at)
            }
            None => {
                let actor = self.add_member(0, start.config.clone(), port.unwrap_or(0));
                self.members[usize::from(actor)].name = label;
                MemberIndex(actor)
            }
        }
    }

    /// SIGTERM or SIGKILL to the member of a process.
    pub(crate) fn signal_member(&mut self, time: Micros, host: HostId, process: u64, kill: bool) {
        let owner = Some(HostProcess { host, process });
        let Some(at) = self.members.iter().position(|slot| slot.owner == owner) else { return };
        let actor = MemberIndex::at(at);
        if kill {
            self.end_process(time, actor, MemberEnd::Killed);
        } else {
            self.signal_process(time, actor, Input::Stop, fill("told to stop (SIGTERM)", &[]));
        }
    }

    /// Sends SIGSTOP or SIGCONT to a process's member, like the page's action. It is delayed
    /// because the member may be one window ahead.
    pub(crate) fn pause_member(
        &mut self,
        time: Micros,
        host: HostId,
        process: u64,
        is_paused: bool,
    ) {
        let owner = Some(HostProcess { host, process });
        let Some(slot) = self.members.iter().find(|slot| slot.owner == owner) else { return };
        let kind = if is_paused { ProcessAction::Pause } else { ProcessAction::Resume };
        let action = Action::Member { kind, member: slot.name.clone() };
        self.note_requested_action(time, host, &action);
        let at = time + self.options.network.latency_us;
        self.queue.push(at, None, Event::Act { action, origin: None });
    }

    /// Notifies the owning host that a member was paused or resumed.
    pub(crate) fn notify_paused(&mut self, time: Micros, actor: MemberIndex, is_paused: bool) {
        let Some(HostProcess { host, process }) = self.members[actor].owner else {
            return;
        };
        let input = HostInput::MemberPaused { process, is_paused };
        self.queue.push(time, Some(ActorId::from(host)), Event::Host(input));
    }

    /// Notifies the owning program once the member knows a leader and has published its client
    /// URLs.
    pub(crate) fn notify_ready(&mut self, time: Micros, actor: MemberIndex) {
        let slot = &mut self.members[actor];
        let is_known = |member: &MemberInfo| member.id == slot.id && !member.client_urls.is_empty();
        let is_ready = slot.facts.leader != 0 && slot.membership.iter().any(is_known);
        if slot.owner.is_none() || slot.is_ready || !is_ready {
            return;
        }
        slot.is_ready = true;
        let event = MemberEvent::Ready { id: slot.id, cluster_id: slot.cluster_id };
        self.notify_event(time, actor, event);
    }

    pub(crate) fn notify_event(&mut self, time: Micros, actor: MemberIndex, event: MemberEvent) {
        let Some(HostProcess { host, process }) = self.members[actor].owner else {
            return;
        };
        let at = time + self.options.network.latency_us;
        let input = HostInput::MemberSaid { process, news: event };
        self.queue.push(at, Some(ActorId::from(host)), Event::Host(input));
    }

    /// Notifies the owning program that its member has ended.
    pub(crate) fn notify_owner_of_exit(
        &mut self,
        time: Micros,
        actor: MemberIndex,
        end: MemberEnd,
    ) {
        if let Some(HostProcess { host, process }) = self.members[actor].owner.take() {
            self.send_exit_notice(time, host, process, end);
        }
    }

    fn send_exit_notice(&mut self, time: Micros, host: HostId, process: u64, end: MemberEnd) {
        let at = time + self.options.network.latency_us;
        let input = HostInput::MemberEnded { process, end };
        self.queue.push(at, Some(ActorId::from(host)), Event::Host(input));
    }
}
