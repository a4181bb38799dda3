//! The life of a member's process: start, pause, signals and exit.
//!
//! Only the disk outlives a process. Each start and each exit raises the member's incarnation, so
//! that messages, ticks and disk completions for an earlier process never reach a later one.

use member::{Input, MemberConfig, TICK_US};
use primitives::fill;
use proto::Profile;
use session_input::ProcessAction;
use timeline::sequence::ProcessState;

use crate::LabErrorKind::{StartFailed, UnknownRelease, UnsupportedAction, WrongProcessState};
use crate::messages::input_call_id;
use crate::queue::Event;
use crate::slot::Process;
use crate::tamper::InjectedBug;
use crate::world::WorldEvent;
use crate::{ActorId, HostInput, LabError, MemberEnd, MemberIndex, Micros, World};

impl World {
    #[cold]
    pub(crate) fn apply_member_action(
        &mut self,
        time: Micros,
        actor: MemberIndex,
        kind: ProcessAction,
    ) -> Result<(), LabError> {
        let slot = &self.members[actor];
        let name = slot.name.clone();
        let process = slot.process;

        match (kind, process) {
            (ProcessAction::Start, _) => self.start_by_action(time, actor)?,
            (ProcessAction::Wipe, Process::Stopped | Process::Crashed) => {
                self.members[actor].disk.wipe();
                self.log.record_action(time, &name, fill("its data directory was deleted", &[]));
            }
            (ProcessAction::Wipe, _) => {
                return Err(
                    WrongProcessState.error(format!("{name} is running: stop or kill it first"))
                );
            }
            (_, Process::Stopped | Process::Crashed) => {
                return Err(WrongProcessState.error(format!("{name} is not running")));
            }
            (ProcessAction::Kill, _) => self.end_process(time, actor, MemberEnd::Killed),
            (ProcessAction::Pause, Process::Running) => {
                self.members[actor].process = Process::Paused;
                self.log.record_action(time, &name, fill("paused (SIGSTOP)", &[]));
                self.record_state(time, actor);
                self.notify_paused(time, actor, true);
            }
            (ProcessAction::Pause, _) => {
                return Err(WrongProcessState.error(format!("{name} is paused already")));
            }
            (ProcessAction::Resume, Process::Paused) => self.resume_process(time, actor),
            (ProcessAction::Resume, _) => {
                return Err(WrongProcessState.error(format!("{name} is not paused")));
            }
            (ProcessAction::Stop, _) => {
                self.signal_process(time, actor, Input::Stop, fill("told to stop (SIGTERM)", &[]))
            }
            (ProcessAction::Trap, _) => {
                self.signal_process(time, actor, Input::Trap, fill("told to trap", &[]))
            }
        }
        Ok(())
    }

    /// `lab start`, which uses the flags that the member already has.
    #[cold]
    fn start_by_action(&mut self, time: Micros, actor: MemberIndex) -> Result<(), LabError> {
        let slot = &self.members[actor];
        let name = &slot.name;
        if slot.disk_is_lost {
            return Err(StartFailed.error(format!("{name} has no disk")));
        }
        if self.has_drawn_logs && !slot.disk.has_wal() {
            return Err(UnsupportedAction.error(crate::manual::JOIN_ERROR));
        }
        if slot.process.is_alive() {
            return Err(WrongProcessState.error(format!("{name} is running already")));
        }
        if self.has_network() {
            let machine = &self.hosts[usize::from(slot.machine.host)].name;
            return Err(UnsupportedAction.error(format!(
                "{name} is a program of {machine}: start it there, as by 'ssh {machine} systemctl start etcd'"
            )));
        }
        if let Some(error) = &slot.open_files.state.start_error {
            return Err(StartFailed.error(format!("{name} cannot use its data directory: {error}")));
        }
        self.check_ports(actor)?;

        self.bootstrap_from_peers(time, actor).map_err(|message| StartFailed.error(message))?;
        self.start_process(time, actor);
        Ok(())
    }

    /// Fails if a port that the member needs is already in use.
    fn check_ports(&self, actor: MemberIndex) -> Result<(), LabError> {
        let slot = &self.members[actor];
        for socket in slot.sockets.peers.iter().chain(&slot.sockets.clients) {
            if self.is_socket_in_use(slot.machine, *socket) {
                let port = socket.port;
                return Err(StartFailed
                    .error(format!("listen tcp 127.0.0.1:{port}: bind: address already in use")));
            }
        }
        Ok(())
    }

    /// Starts a member process on its existing disk. All members tick in phase.
    #[cold]
    pub(crate) fn start_process(&mut self, time: Micros, actor: MemberIndex) {
        let latency_us = self.options.network.latency_us;
        let slot = &mut self.members[actor];
        slot.begin_incarnation();

        if slot.disk.take_externally_modified() {
            self.checkers.record_external_change(actor);
            // The data directory determines the member's identity.
            if let Some(id) = member::id_on_disk(&slot.disk.contents()) {
                slot.id = id;
            }
        }
        // The flag drops uncommitted entries, and reuses their indexes in the same term.
        if slot.config.force_new_cluster {
            self.checkers.record_external_change(actor);
        }
        // Until the new process reports its members, peers that ask it must not get the old list.
        if !slot.disk.has_wal() {
            slot.membership.clear();
        }

        // The new process gets its flags and the bytes on its disk, and nothing else.
        let incarnation = slot.incarnation;
        let seed = self.new_seed.unwrap_or(slot.config.seed);
        let config = Box::new(MemberConfig { seed, ..slot.config.clone() });
        let input = Input::Start { config, disk: slot.disk.contents() };
        let name = slot.name.clone();
        let target = Some(ActorId::from(actor));
        let at = time + latency_us;
        self.queue.push(at, target, Event::Member { incarnation, from: None, input });
        if self.manual.is_some() || !self.rules_off.is_empty() {
            self.configure_member(at, actor);
        }
        let first_tick = (at / TICK_US + 1) * TICK_US;
        self.queue.push(first_tick, target, Event::Tick { incarnation });

        self.log.record_action(time, &name, fill("started", &[]));
        self.record_start(time, actor);
        self.spread_latencies();
        if self.has_firewall() {
            self.filter_peer_links(Some(actor));
            self.record_firewalls(time);
            self.record_partition(time);
        }
        self.push_notice(WorldEvent::Started { actor: actor.0 });
    }

    pub(crate) fn signal_process(
        &mut self,
        time: Micros,
        actor: MemberIndex,
        input: Input,
        text: primitives::Sentence,
    ) {
        if matches!(input, Input::Stop | Input::Trap) {
            self.note_signal(actor, matches!(input, Input::Trap));
        }
        let slot = &self.members[actor];
        let event = Event::Member { incarnation: slot.incarnation, from: None, input };
        let name = slot.name.clone();
        let at = time + self.options.network.latency_us;
        self.queue.push(at, Some(ActorId::from(actor)), event);
        self.log.record_action(time, &name, text);
    }

    /// Replaces the etcd binary and keeps the data directory.
    #[cold]
    pub(crate) fn upgrade_member(
        &mut self,
        time: Micros,
        member: &str,
        release: &str,
    ) -> Result<(), LabError> {
        let actor = usize::from(self.find_member(member)?);
        let profile = Profile::parse(release).ok_or_else(|| {
            UnknownRelease.error(format!("no release '{release}'; there are {}", Profile::names()))
        })?;
        if self.members[actor].process.is_alive() {
            return Err(WrongProcessState.error(format!("{member} is running: stop it first")));
        }
        if self.has_network() {
            return Err(UnsupportedAction.error(format!(
                "{member} runs its machine's etcd: install another release there"
            )));
        }
        let slot = &mut self.members[actor];
        slot.config.profile = profile;
        slot.config.release = None;
        self.log.record_action(time, member, fill("etcd {0} replaces its program", &[&release]));
        Ok(())
    }

    /// Resumes a paused process and delivers the input that was queued meanwhile.
    fn resume_process(&mut self, time: Micros, actor: MemberIndex) {
        let at = time + self.options.network.latency_us;
        let slot = &mut self.members[actor];
        slot.process = Process::Running;
        let incarnation = slot.incarnation;
        let name = slot.name.clone();
        slot.backlog_read_us = at;
        slot.backlog_calls = slot.backlog.iter().filter_map(input_call_id).collect();
        for input in std::mem::take(&mut slot.backlog) {
            let event = Event::Member { incarnation, from: None, input };
            self.queue.push(at, Some(ActorId::from(actor)), event);
        }
        self.log.record_action(time, &name, fill("resumed (SIGCONT)", &[]));
        self.record_state(time, actor);
        self.notify_paused(time, actor, false);
    }

    /// Ends a process and breaks its connections. Unless it stopped cleanly, unsynced writes may be
    /// lost.
    #[cold]
    pub(crate) fn end_process(&mut self, time: Micros, actor: MemberIndex, end: MemberEnd) {
        let state = match end {
            MemberEnd::Failed { .. } => ProcessState::Crashed,
            MemberEnd::Killed => ProcessState::Killed,
            _ => ProcessState::Stopped,
        };
        self.end_process_as(time, actor, end, state);
    }

    #[cold]
    pub(crate) fn end_process_as(
        &mut self,
        time: Micros,
        actor: MemberIndex,
        end: MemberEnd,
        state: ProcessState,
    ) {
        let slot = &mut self.members[actor];
        if !slot.process.is_alive() {
            return;
        }
        slot.end_state = state;
        let failed = matches!(end, MemberEnd::Failed { .. });
        slot.process = if failed { Process::Crashed } else { Process::Stopped };
        slot.incarnation += 1;
        slot.exit_reason = end.reason().to_string();
        slot.backlog.clear();
        slot.crashes += 1;

        self.record_exit(time, actor, &end);
        self.settle_disk(actor, &end);
        self.report_exit_to_checkers(time, actor, &end);

        let slot = &self.members[actor];
        let id = slot.id;
        self.log.record_fault(time, &slot.name, end.reason().into());
        self.record_state(time, actor);
        self.record_manual_exit(time, actor, &end);
        self.break_connections(time, actor, id);
        self.notify_owner_of_exit(time, actor, end);
        self.push_notice(WorldEvent::Ended { actor: actor.0 });
    }

    /// Decides what the next process finds on the disk. A clean stop completes all writes. The lab
    /// treats any other end as a power cut, after which only synced bytes are certain.
    #[cold]
    fn settle_disk(&mut self, actor: MemberIndex, end: &MemberEnd) {
        if matches!(end, MemberEnd::Stopped { .. }) {
            self.members[actor].disk.complete_all();
        } else {
            self.crash_disk(actor);
        }

        let slot = &mut self.members[actor];
        if let Some(InjectedBug::LyingDisk { bytes }) = self.options.planted {
            slot.disk.lose_durable_bytes(bytes);
        }
        // A member only reports its backend commits, so the file of the last one is derived now.
        slot.disk.write_batch(&slot.config);
        slot.record_exit();
        self.close_files(actor);
    }

    #[cold]
    fn report_exit_to_checkers(&mut self, time: Micros, actor: MemberIndex, end: &MemberEnd) {
        self.checkers.record_exit(time, actor);
        if !matches!(end, MemberEnd::Failed { .. }) {
            return;
        }

        // Exiting because of a corrupt or full disk is correct behaviour.
        let slot = &self.members[actor];
        self.disk_tally.refused += u64::from(slot.started_on_corrupt_disk);
        let has_bad_disk = slot.started_on_corrupt_disk || slot.disk.is_full();
        let lacks_log = end.reason().starts_with("tocommit(");
        let is_expected = has_bad_disk || (lacks_log && self.has_joined_with_removed_id(actor));
        if !is_expected {
            self.checkers.record_crash(time, actor, end.reason());
        }
    }

    /// A joining member takes its id from the first peer that answers, which may lag and list the
    /// removed member with the same URL. A deposed leader then expects that member's log, and etcd
    /// panics.
    fn has_joined_with_removed_id(&self, actor: MemberIndex) -> bool {
        let slot = &self.members[actor];
        let peers = self.members.iter().filter(|it| it.cluster_id == slot.cluster_id);
        let latest = peers.max_by_key(|it| it.facts.applied);
        slot.facts.last_index == 0
            && latest.is_some_and(|it| {
                it.facts.applied > 0 && it.membership.iter().all(|member| member.id != slot.id)
            })
    }

    fn break_connections(&mut self, time: Micros, actor: MemberIndex, id: u64) {
        let at = time + self.options.network.latency_us;
        let gone = ActorId::from(actor);
        for (peer, slot) in self.members.iter().enumerate() {
            let target = ActorId::from(MemberIndex::at(peer));
            if target == gone || self.network.is_cut(gone, target) {
                continue;
            }
            let input = Input::PeerLost { peer: id };
            let incarnation = slot.incarnation;
            let event = Event::Member { incarnation, from: Some(gone), input };
            self.queue.push(at, Some(target), event);
        }
        self.break_calls_to(time, gone);
    }

    /// Reports a lost connection to every client with an open call to `gone`.
    pub(crate) fn break_calls_to(&mut self, time: Micros, gone: ActorId) {
        let at = time + self.options.network.latency_us;
        let broken: Vec<_> = self.calls.extract_if(.., |_, open| open.to == gone).collect();
        for (_, open) in broken {
            self.host_calls.remove(&open.client);
            let host = ActorId::from(open.client.host);
            let arrives_us = (!self.network.is_cut(gone, host)).then_some(at);
            let lost = HostInput::ConnectionLost { call: open.client.call };
            self.deliver_or_hold(gone, host, arrives_us, Event::Host(lost));
        }
    }
}
