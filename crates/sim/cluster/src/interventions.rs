//! Commands that touch one timer, message or link of a running cluster: `lab timeout`, `lab drop`,
//! `lab latency` and `lab zone`. In manual mode, the first two are moves instead.

use board::{Command, MemberAction, MessageAction, MessageRef, Move, message_name};
use member::Input;
use primitives::{Role, fill};
use raft_rules::Control;
use timeline::facts::FaultKind;

use crate::queue::Event;
use crate::{ActorId, HostId, MemberIndex, Micros, Process, World};

impl World {
    /// Runs the command, or returns `None` if it belongs to manual mode.
    pub fn intervene(&mut self, command: &Command) -> Option<Result<(), String>> {
        self.intervene_at(self.now() + 1, command, None)
    }

    /// `host` is the machine on which the command was typed.
    #[cold]
    pub(crate) fn intervene_at(
        &mut self,
        time: Micros,
        command: &Command,
        host: Option<HostId>,
    ) -> Option<Result<(), String>> {
        self.with_command_input(time, command, host, |world| {
            Some(match (command, &world.manual) {
                (_, Some(manual)) if manual.is_puzzle() => return None,
                (Command::Zone { name, members }, _) => world.set_zone(name, members),
                (Command::Latency { ends, latency_ms }, _) => {
                    world.set_latency(time, ends, *latency_ms)
                }
                (Command::Move(Move::Member { action: MemberAction::Timeout, member }), None) => {
                    world.expire_timers(time, member)
                }
                (Command::Move(Move::Message { action: MessageAction::Drop, message }), None) => {
                    world.drop_message(time, message)
                }
                _ => return None,
            })
        })
    }

    /// The timers of several members run out at the same instant, which splits the vote.
    fn expire_timers(&mut self, time: Micros, names: &str) -> Result<(), String> {
        let mut members = Vec::new();
        for name in names.split(',') {
            let member = self.member_named(name).map(MemberIndex)?;
            let raft = self.members[member].facts;
            let problem = match (self.members[member].process, raft.role) {
                (Process::Paused, _) => "is paused",
                (Process::Stopped | Process::Crashed, _) => "is not running",
                _ if raft.term == 0 => "is still starting",
                (_, Role::Leader) => "is the leader, and a leader starts no election",
                (_, Role::Learner) => "is a learner, and a learner starts no election",
                _ if members.contains(&member) => "is named twice",
                _ => {
                    members.push(member);
                    continue;
                }
            };
            return Err(format!("{} {problem}", self.members[member].name));
        }

        for member in members {
            self.send_input(time, member, Input::Control(Control::ElectionTimeout));
            self.record_instant_fault(time, FaultKind::Timeout { member });
            let name = &self.members[member].name;
            self.log.record_action(time, name, fill("its election timeout is cut short", &[]));
        }
        Ok(())
    }

    fn drop_message(&mut self, time: Micros, message: &MessageRef) -> Result<(), String> {
        let named = |name| self.member_named(name).map(MemberIndex);
        let link = (named(&message.from)?, named(&message.to)?);
        let [from, to] = [link.0, link.1].map(ActorId::from);
        let kind = message_name(message.kind);
        let missing =
            || format!("no such {kind} from {} to {} is in flight", message.from, message.to);

        let mut flights = self.flights.under_way(time, from, to);
        let flight = flights
            .by_ref()
            .filter(|it| it.label.kind == message.kind)
            .nth(message.ordinal as usize - 1)
            .ok_or_else(missing)?;
        // The oldest flights may have been forgotten, so the message is found from the newest.
        let later = flights.filter(|it| it.arrives_us == flight.arrives_us).count();
        let is_on_link = |event: &Event| matches!(event, Event::Member { from: sender, input: Input::Peer { .. }, .. } if *sender == Some(from));
        self.queue
            .remove_from_back(flight.arrives_us, to, &is_on_link, later)
            .ok_or_else(missing)?;

        self.sequence.mark_lost(flight);
        flight.dropped_us = Some(time - 1);
        self.record_instant_fault(time, FaultKind::Dropped { link, kind: message.kind });
        let text = fill("a message to {0} is dropped: {1}", &[&self.name(to), &kind]);
        self.log.record_action(time, &self.members[link.0].name, text);
        Ok(())
    }

    /// Between machines it also delays clients, and members that start there later.
    fn set_latency(
        &mut self,
        time: Micros,
        ends: &[Vec<String>; 2],
        latency_ms: Option<u32>,
    ) -> Result<(), String> {
        let [near, far] = [self.places_named(&ends[0])?, self.places_named(&ends[1])?];
        if let Some(place) = near.iter().find(|it| far.contains(it)) {
            return Err(format!("{} is at both ends of the link", self.name(*place)));
        }

        let latency_us = latency_ms.map(|it| Micros::from(it) * 1000);
        for (one, other) in near.iter().flat_map(|one| far.iter().map(move |it| (*one, *it))) {
            self.network.set_latency(one, other, latency_us);
        }
        self.spread_latencies();

        let members = |places: &[ActorId]| {
            Vec::from_iter(
                MemberIndex::of(&self.members).filter(|it| places.contains(&self.place_of(*it))),
            )
        };
        let near = members(&near);
        let far = members(&far);
        for link in
            near.iter().flat_map(|one| far.iter().map(move |it| (*one.min(it), *one.max(it))))
        {
            self.repair(
                time,
                &|it| matches!(it, FaultKind::Latency { link: own, .. } if *own == link),
            );
            if let Some(latency_us) = latency_us {
                self.begin_fault(time, FaultKind::Latency { link, latency_us });
            }
        }
        let latency_ms = latency_us.unwrap_or(self.options.network.latency_us) / 1000;
        let [near, far] = ends.each_ref().map(|it| it.join(","));
        self.log.record_action(
            time,
            "lab",
            fill("messages between {0} and {1} take {2} ms", &[&near, &far, &latency_ms]),
        );
        Ok(())
    }

    /// Gives the members the latencies of their machines.
    #[cold]
    pub(crate) fn spread_latencies(&mut self) {
        let members = MemberIndex::of(&self.members);
        let hosts = (0..self.hosts.len() as u16).map(|it| [ActorId::Host(it); 2]);
        let actors = Vec::from_iter(
            members.clone().map(|it| [ActorId::from(it), self.place_of(it)]).chain(hosts),
        );
        for member in members {
            for &[other, place] in &actors {
                let latency_us = self.network.latency(self.place_of(member), place);
                self.network.set_latency(ActorId::from(member), other, latency_us);
            }
        }
    }

    fn set_zone(&mut self, name: &str, members: &[String]) -> Result<(), String> {
        let is_new = self.zones.iter().all(|it| it.1 != name);
        if name == "leader" || (is_new && self.actors_named(&[name.into()]).is_ok()) {
            return Err(format!("'{name}' already names a member or a machine"));
        }
        let places = self.places_named(members)?;
        self.zones.retain(|(place, zone)| zone != name && !places.contains(place));
        self.zones.extend(places.into_iter().map(|place| (place, name.into())));
        Ok(())
    }

    pub(crate) fn zone_of(&self, member: MemberIndex) -> &str {
        self.zones.iter().find(|it| it.0 == self.place_of(member)).map_or("", |it| &it.1)
    }

    /// A member's machine or, where all share one, the member itself.
    fn place_of(&self, member: MemberIndex) -> ActorId {
        if self.has_network() {
            self.members[member].machine.actor()
        } else {
            ActorId::from(member)
        }
    }

    fn places_named(&self, names: &[String]) -> Result<Vec<ActorId>, String> {
        let mut places = Vec::new();
        for name in names {
            let count = places.len();
            places.extend(self.zones.iter().filter(|it| it.1 == *name).map(|it| it.0));
            if places.len() == count {
                places.push(
                    self.actors_named(std::slice::from_ref(name)).map_err(|it| it.message)?[0],
                );
            }
        }
        Ok(places)
    }

    /// The lines of `lab status` about zones and latencies. There are none by default.
    pub(crate) fn format_distances(&self) -> String {
        let zones = self.zones.iter().map(|(place, zone)| format!(" {}={zone}", self.name(*place)));
        let latencies = self
            .link_views()
            .into_iter()
            .filter(|it| it.from < it.to)
            .filter_map(|it| Some(format!(" {}<>{}={}ms", it.from, it.to, it.latency_ms?)));
        let lines = [("zones", String::from_iter(zones)), ("latencies", latencies.collect())];
        lines
            .iter()
            .filter(|it| !it.1.is_empty())
            .map(|(name, all)| format!("{name}:{all}\n"))
            .collect()
    }
}
