//! Runs the actions of users and scripts: dispatches them, partitions the network, and waits for the
//! cluster to settle.

use member::{Input, Trace};
use primitives::fill;
use session_input::{Action, ProcessAction};

use crate::LabErrorKind::{InvalidPartition, NoLeader, UnknownMember, UnsupportedAction};
use crate::events::format_role_change;
use crate::external_clients::ExternalClients;
use crate::queue::Event;
use crate::slot::Process;
use crate::tamper::InjectedBug;
use crate::world::HealthWait;
use crate::{
    ActorId, HostCall, HostId, HostInput, LabError, MachineId, MemberIndex, Micros, World,
};

impl World {
    /// Runs an action now. Returns the output of the `lab` command.
    pub fn try_act(&mut self, action: &Action) -> Result<String, LabError> {
        self.apply_action_at(self.now(), action)
    }

    /// Runs an action that is due at `time`. No later event has been processed yet.
    #[cold]
    pub(crate) fn perform_action(
        &mut self,
        time: Micros,
        action: &Action,
    ) -> Result<String, LabError> {
        self.catch_up();
        if *action != Action::Status && self.manual.as_ref().is_some_and(|it| it.is_puzzle()) {
            return Err(UnsupportedAction.error(board::Refusal::NotOnOffer.to_string()));
        }

        let mut output = String::new();
        match action {
            Action::Member { kind, member } if self.zones.iter().any(|it| it.1 == *member) => {
                self.act_on_zone(time, member, *kind)?;
            }
            Action::Member { kind: ProcessAction::Start, member } => {
                output = self.start_named_member(time, member)?;
            }
            Action::Member { kind, member } => {
                let actor = self.find_member(member)?;
                self.apply_member_action(time, actor, *kind)?;
            }
            Action::Cut { groups } if self.external_clients.is_some() => {
                self.partition_with_clients(time, groups, false)?;
            }
            Action::CutOneWay { from, to } if self.external_clients.is_some() => {
                self.partition_with_clients(time, &[from.clone(), to.clone()], true)?;
            }
            Action::Cut { groups } => self.partition(time, groups)?,
            Action::CutOneWay { from, to } => self.partition_one_way(time, from, to)?,
            Action::Heal => self.heal_partitions(time),
            Action::Disk { member, fault } => {
                let actor = self.find_member(member)?;
                self.inject_disk_fault(time, actor, *fault)?;
            }
            Action::Corrupt { member } => self.corrupt_database(time, self.find_member(member)?)?,
            Action::Upgrade { member, release } => self.upgrade_member(time, member, release)?,
            Action::Clock { machine, by_s } => self.move_clock(time, machine, *by_s)?,
            Action::Lose { machine } => self.lose_machine(time, machine)?,
            Action::Reseed { seed } => self.reseed(time, *seed),
            Action::Status => return Ok(self.status_text()),
            other => {
                return Err(UnsupportedAction
                    .error(format!("'{}' is not about the cluster", other.as_command())));
            }
        }

        self.record_partition(time);
        self.record_changes(time);
        Ok(output)
    }

    /// Acts on each member of a zone that is in a state for it. It fails only if none is.
    fn act_on_zone(
        &mut self,
        time: Micros,
        zone: &str,
        kind: ProcessAction,
    ) -> Result<(), LabError> {
        let own =
            Vec::from_iter(MemberIndex::of(&self.members).filter(|at| self.zone_of(*at) == zone));
        let results = own.into_iter().map(|at| self.apply_member_action(time, at, kind));
        let empty = || Err(UnknownMember.error(format!("zone '{zone}' has no member")));
        results.reduce(Result::or).unwrap_or_else(empty)
    }

    /// Starts a member, which may be one that `member add` has announced. Returns the command's output.
    fn start_named_member(&mut self, time: Micros, name: &str) -> Result<String, LabError> {
        match self.added_member_to_start(name) {
            Some(_) if self.has_drawn_logs => {
                Err(UnsupportedAction.error(crate::manual::JOIN_ERROR))
            }
            Some(added) => self.start_added_member(time, &added),
            None => {
                self.apply_member_action(time, self.find_member(name)?, ProcessAction::Start)?;
                Ok(String::new())
            }
        }
    }

    fn heal_partitions(&mut self, time: Micros) {
        if self.options.planted != Some(InjectedBug::NoHealing) {
            self.network.heal();
            self.external_clients.iter_mut().for_each(ExternalClients::heal);
            self.resend_held(time);
        }
        self.log.record_action(time, "lab", fill("all partitions are healed", &[]));
        self.log_remaining_firewalls(time);
    }

    /// Replaces the seed of the network's randomness and of all election timeouts.
    fn reseed(&mut self, time: Micros, seed: u64) {
        self.network.reseed(seed);
        self.new_seed = Some(seed);
        let at = time + self.options.network.latency_us;
        for (actor, slot) in
            MemberIndex::all().zip(&self.members).filter(|(_, slot)| slot.process.is_alive())
        {
            let input = Input::Reseed { seed };
            let event = Event::Member { incarnation: slot.incarnation, from: None, input };
            self.queue.push(at, Some(ActorId::from(actor)), event);
        }
        self.log.record_action(time, "lab", fill("election timeouts now use seed {0}", &[&seed]));
    }

    /// Index of the member with this name. `leader` names the current leader.
    pub fn member_named(&self, name: &str) -> Result<u16, String> {
        self.find_member(name).map(|member| member.0).map_err(|error| error.message)
    }

    pub(crate) fn find_member(&self, name: &str) -> Result<MemberIndex, LabError> {
        let found = self.members.iter().position(|slot| slot.name == name);
        match found {
            Some(at) => Ok(MemberIndex::at(at)),
            None if name == "leader" => {
                self.leader().map(MemberIndex).ok_or_else(|| NoLeader.error("no leader now"))
            }
            None => Err(UnknownMember.error(format!("no member named '{name}'"))),
        }
    }

    /// Registers a `lab wait` or `lab settle`; it is answered as soon as it is true.
    pub(crate) fn register_wait(&mut self, time: Micros, action: Action, origin: Option<HostCall>) {
        let Some(client) = origin else { return };
        let port = match &action {
            Action::Wait { target } => match self.port_by_target(target) {
                Ok(port) => Some(port),
                Err(text) => return self.send_lab_reply(time, origin, Err(text)),
            },
            _ => None,
        };
        self.waits.push(HealthWait { client, port });
        self.answer_waits(time);
    }

    /// Runs after every member step, so that the time of the reply is deterministic.
    pub(crate) fn answer_waits(&mut self, time: Micros) {
        if self.waits.is_empty() {
            return;
        }
        let waits = std::mem::take(&mut self.waits);
        let (done, open): (Vec<HealthWait>, Vec<HealthWait>) =
            waits.into_iter().partition(|wait| self.is_settled(wait.port));
        self.waits = open;
        for wait in done {
            self.send_lab_reply(time, Some(wait.client), Ok(String::new()));
        }
    }

    /// Whether the member at this client port is healthy or, without a port, every running member
    /// is.
    pub fn is_settled(&self, port: Option<u16>) -> bool {
        match port {
            Some(port) => MemberIndex::all()
                .zip(&self.members)
                .any(|(at, slot)| slot.client_port() == port && self.is_healthy(at.0)),
            None => {
                let running = |at: &MemberIndex| self.members[*at].process == Process::Running;
                let mut all = MemberIndex::of(&self.members).filter(running).peekable();
                all.peek().is_some() && all.all(|at| self.is_healthy(at.0))
            }
        }
    }

    pub(crate) fn send_lab_reply(
        &mut self,
        time: Micros,
        origin: Option<HostCall>,
        result: Result<String, String>,
    ) {
        let Some(HostCall { host, call }) = origin else { return };
        let at = time + self.options.network.latency_us;
        let reply = HostInput::LabReply { call, result };
        self.queue.push(at, Some(ActorId::from(host)), Event::Host(reply));
    }

    pub(crate) fn partition(
        &mut self,
        time: Micros,
        groups: &[Vec<String>],
    ) -> Result<(), LabError> {
        let sides: Vec<Vec<ActorId>> =
            groups.iter().map(|group| self.actors_named(group)).collect::<Result<_, _>>()?;
        let all: Vec<ActorId> = sides.iter().flatten().copied().collect();
        if (1..all.len()).any(|at| all[..at].contains(&all[at])) {
            return Err(InvalidPartition.error("a member is on both sides of the partition"));
        }
        for (at, side) in sides.iter().enumerate() {
            for other in sides.iter().skip(at + 1) {
                self.cut_links(side, other);
                self.cut_links(other, side);
            }
        }
        self.record_cut(time, &sides, false);
        let text: Vec<String> = groups.iter().map(|group| group.join(",")).collect();
        self.log.record_action(time, "lab", fill("cut {0}", &[&text.join(" | ")]));
        Ok(())
    }

    pub(crate) fn partition_one_way(
        &mut self,
        time: Micros,
        from: &[String],
        to: &[String],
    ) -> Result<(), LabError> {
        let sources = self.actors_named(from)?;
        let targets = self.actors_named(to)?;
        if sources.iter().any(|source| targets.contains(source)) {
            return Err(InvalidPartition.error("a member is on both sides of the partition"));
        }
        self.cut_links(&sources, &targets);
        self.record_cut(time, &[sources, targets], true);
        self.log.record_action(
            time,
            "lab",
            fill("cut {0}", &[&[from.join(","), to.join(",")].join(" > ")]),
        );
        Ok(())
    }

    /// Resolves names of members, machines and zones to network endpoints. If machines have separate addresses, a name (even a
    /// member's) selects everything that runs on that machine. Otherwise it selects one member.
    pub(crate) fn actors_named(&self, names: &[String]) -> Result<Vec<ActorId>, LabError> {
        let expand = |name: &String| {
            let places = self.zones.iter().filter(|it| it.1 == *name);
            let own = Vec::from_iter(places.map(|it| self.name(it.0).to_string()));
            if own.is_empty() { vec![name.clone()] } else { own }
        };
        let mut found = Vec::new();
        for name in &Vec::from_iter(names.iter().flat_map(expand)) {
            if !self.has_network() {
                found.push(ActorId::from(self.find_member(name)?));
                continue;
            }
            let host = self.hosts.iter().position(|host| host.name == *name).map(|at| at as u16);
            let machine = match host {
                Some(host) => MachineId { host: HostId(host) },
                None => self.members[usize::from(self.find_member(name)?)].machine,
            };
            found.push(machine.actor());
            let hosted =
                MemberIndex::all().zip(&self.members).filter(|(_, slot)| slot.machine == machine);
            found.extend(hosted.map(|(at, _)| ActorId::from(at)));
        }
        Ok(found)
    }

    fn cut_links(&mut self, from: &[ActorId], to: &[ActorId]) {
        for source in from {
            for target in to {
                self.network.set_cut(*source, *target, true);
            }
        }
    }

    /// Updates the diagram's state and the event log from a member's trace.
    pub(crate) fn handle_trace(&mut self, time: Micros, actor: MemberIndex, trace: &Trace) {
        let id_name = |id: u64| {
            // 0 means no member, but is also the id of one that has not joined yet.
            let mut slots = [&self.members[actor]].into_iter().chain(&self.members);
            let slot = slots.find(|slot| slot.id == id && id != 0);
            slot.map(|slot| slot.name.clone()).unwrap_or_default()
        };
        match *trace {
            Trace::Role { role, term, leader } => {
                let text = format_role_change(role, term, &id_name(leader));
                let slot = &mut self.members[actor];
                slot.facts = crate::slot::RaftState { role, term, leader, ..slot.facts };
                self.log.record_role_change(time, &slot.name, text);
                self.record_state(time, actor);
            }
            Trace::Voted { term, vote } => {
                let text = fill("votes for {0} in term {1}", &[&id_name(vote), &term]);
                let name = self.members[actor].name.clone();
                self.log.record_role_change(time, &name, text);
                self.members[actor].notes.vote = (term, vote);
                // A candidate's vote for itself is not sent.
                if vote != self.members[actor].id {
                    self.maybe_crash_after_vote(time, actor);
                }
            }
            Trace::Started { term, commit, cluster_id, first_index, ref log, .. } => {
                let slot = &mut self.members[actor];
                slot.cluster_id = cluster_id;
                slot.facts.term = term;
                slot.facts.last_index = (first_index + log.len() as u64).saturating_sub(1);
                slot.facts.commit = commit;
                self.record_state(time, actor);
            }
            Trace::Committed { index } => self.members[actor].facts.commit = index,
            Trace::Applied { index, revision } => {
                let slot = &mut self.members[actor];
                (slot.facts.applied, slot.revision) = (index, revision);
                let name = slot.name.clone();
                self.log.record_apply(time, &name, index, revision);
            }
            Trace::Installed { index, revision } => {
                let slot = &mut self.members[actor];
                (slot.facts.applied, slot.revision) = (index, revision);
                let text =
                    fill("installs a snapshot: index {0}, revision {1}", &[&index, &revision]);
                self.log.record_role_change(time, &slot.name, text);
            }
            Trace::Membership { cluster_id, ref members, ref version } => {
                let slot = &mut self.members[actor];
                slot.cluster_id = cluster_id;
                slot.membership.clone_from(members);
                slot.cluster_version.clone_from(version);
            }
            Trace::Appended { first_index, ref log } => {
                let last_index = (first_index + log.len() as u64).saturating_sub(1);
                self.members[actor].facts.last_index = last_index;
            }
            Trace::Snapshot { index, .. } => {
                self.members[actor].facts.last_index = index;
            }
            Trace::State { .. } | Trace::Entries { .. } => {}
        }
        self.notify_ready(time, actor);
        self.answer_waits(time);
    }
}
