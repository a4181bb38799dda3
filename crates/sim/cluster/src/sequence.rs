//! Records messages, the members' states and partitions for the sequence diagram.
//!
//! Records have a fixed size and are appended to rings, so a checkpoint stores few changed pages.
//! Elections have their own ring, which client traffic cannot evict. Only the first heartbeats after
//! another event are recorded, so an idle cluster writes nothing.

use std::collections::{BTreeMap, VecDeque};

use primitives::MessageKind;
use timeline::sequence::{Lane, Message, Partition, Query, Sequence, StateChange};

use crate::flights::FlightRecord;
use crate::{ActorId, MemberIndex, Micros, World};

const RECORDS_MAX: usize = 2048;
const PARTITIONS_MAX: usize = 64;
/// The most messages in an answer. A wide diagram at its smallest zoom shows fewer.
const ANSWER_MESSAGES_MAX: usize = 600;
/// The heartbeats that are recorded on each link after another event.
const HEARTBEATS_MAX: u8 = 2;
const KEY_BYTES_MAX: usize = 22;
/// Method names come from users too, so their table is bounded.
const METHODS_MAX: usize = 200;

/// The description of a client's call that its messages carry.
#[derive(Clone, Copy, Default)]
pub(crate) struct CallLabel {
    /// One more than the index in [`Recorder::methods`], or 0 for none.
    method: u8,
    /// The key's length, of which `key` holds only the beginning.
    key_bytes: u8,
    key: [u8; KEY_BYTES_MAX],
    is_streamed: bool,
}

impl CallLabel {
    /// The label of a response on the call's stream.
    pub(crate) fn to_streamed(self) -> CallLabel {
        CallLabel { is_streamed: true, ..self }
    }
}

#[derive(Clone, Copy)]
struct MessageRecord {
    sent_us: Micros,
    index: u64,
    term: u32,
    latency_us: u32,
    from: ActorId,
    to: ActorId,
    entries: u16,
    kind: MessageKind,
    is_lost: bool,
    is_rejected: bool,
    call: CallLabel,
}

#[derive(Default)]
struct Ring {
    records: VecDeque<MessageRecord>,
    /// The records are complete from this time on.
    complete_us: Micros,
    /// The heartbeats on each link since the last other event.
    heartbeats: Vec<((ActorId, ActorId), u8)>,
}

impl Ring {
    fn push(&mut self, record: MessageRecord) {
        if self.records.len() == RECORDS_MAX {
            self.complete_us = self.records.pop_front().map_or(0, |oldest| oldest.sent_us + 1);
        }
        self.records.push_back(record);
    }

    /// Counts a heartbeat, and returns whether it is one of the first on its link.
    fn admits_heartbeat(&mut self, link: (ActorId, ActorId)) -> bool {
        match self.heartbeats.iter_mut().find(|(known, _)| *known == link) {
            Some((_, HEARTBEATS_MAX)) => return false,
            Some((_, count)) => *count += 1,
            None => self.heartbeats.push((link, 1)),
        }
        true
    }

    /// The newest records that were sent by this time, oldest first.
    fn records_until(&self, end_us: Micros) -> impl Iterator<Item = &MessageRecord> {
        let end = self.records.partition_point(|record| record.sent_us <= end_us);
        self.records.range(end.saturating_sub(ANSWER_MESSAGES_MAX + 1)..end)
    }
}

#[derive(Default)]
pub(crate) struct Recorder {
    elections: Ring,
    traffic: Ring,
    changes: VecDeque<StateChange>,
    /// Each member's last change that was evicted.
    evicted: BTreeMap<u16, StateChange>,
    partitions: VecDeque<(Micros, Vec<(ActorId, ActorId)>)>,
    methods: Vec<String>,
}

impl Recorder {
    pub(crate) fn mark_lost(&mut self, flight: &FlightRecord) {
        let wanted =
            (flight.sent_us, flight.from, flight.to, flight.label.kind, flight.label.index);
        let mut records = self.elections.records.iter_mut().chain(&mut self.traffic.records);
        if let Some(record) = records
            .find(|it| !it.is_lost && (it.sent_us, it.from, it.to, it.kind, it.index) == wanted)
        {
            record.is_lost = true;
        }
    }

    pub(crate) fn label_call(&mut self, path: &str, request: Option<&[u8]>) -> CallLabel {
        let name = match path {
            proto::http::METHOD => "HTTP",
            proto::http::CONNECT => "connect",
            _ if proto::tls::is_handshake(path) => "TLS handshake",
            _ => path.rsplit('/').next().unwrap_or(path),
        };
        let mut at = self.methods.iter().position(|known| known == name);
        if at.is_none() && self.methods.len() < METHODS_MAX {
            at = Some(self.methods.len());
            self.methods.push(name.chars().take(40).collect());
        }
        let mut label = CallLabel { method: at.map_or(0, |at| at as u8 + 1), ..Default::default() };
        // The key is field 1 of these requests. A length of 128 or more takes a second byte.
        if let ("Put" | "Range" | "DeleteRange", Some([0x0a, length, rest @ ..])) = (name, request)
        {
            let key = rest.iter().skip(usize::from(*length >= 128)).take(usize::from(*length));
            label.key.iter_mut().zip(key).for_each(|(kept, byte)| *kept = *byte);
            label.key_bytes = *length;
        }
        label
    }

    pub(crate) fn add_message(&mut self, flight: &FlightRecord, call: CallLabel) {
        use MessageKind as K;
        let FlightRecord { from, to, ref label, sent_us, arrives_us, lost, .. } = *flight;
        let is_between_hosts = matches!((from, to), (ActorId::Host(_), ActorId::Host(_)));
        if is_between_hosts || label.kind == K::LinkHeartbeat {
            return;
        }
        let record = MessageRecord {
            sent_us,
            index: label.index,
            term: u32::try_from(label.term).unwrap_or(u32::MAX),
            // The network drops a message half way.
            latency_us: ((arrives_us - sent_us) << u8::from(lost)) as u32,
            from,
            to,
            entries: u16::try_from(label.entries).unwrap_or(u16::MAX),
            kind: label.kind,
            is_lost: lost,
            is_rejected: label.rejected,
            call,
        };
        match label.kind {
            K::Heartbeat | K::HeartbeatReply => {
                let follows_traffic = self.traffic.admits_heartbeat((from, to));
                if self.elections.admits_heartbeat((from, to)) {
                    self.elections.push(record);
                } else if follows_traffic {
                    self.traffic.push(record);
                }
            }
            K::PreVote | K::PreVoteReply | K::Vote | K::VoteReply | K::TimeoutNow => {
                self.elections.heartbeats.clear();
                self.elections.push(record);
            }
            _ => {
                self.traffic.heartbeats.clear();
                self.traffic.push(record);
            }
        }
    }

    fn add_change(&mut self, change: StateChange) {
        let last = self.changes.iter().rfind(|last| last.lane == change.lane);
        if last.is_some_and(|last| StateChange { time_us: change.time_us, ..*last } == change) {
            return;
        }
        if self.changes.len() == RECORDS_MAX {
            self.evicted.extend(self.changes.pop_front().map(|oldest| (oldest.lane, oldest)));
        }
        self.changes.push_back(change);
        self.elections.heartbeats.clear();
    }

    /// The records that answer a query, and the time from which they are complete.
    fn select_records(
        &self,
        end_us: Micros,
        elections_only: bool,
    ) -> (Micros, Vec<&MessageRecord>) {
        let rings = [&self.elections, &self.traffic];
        let rings = &rings[..if elections_only { 1 } else { 2 }];
        let mut records: Vec<&MessageRecord> =
            rings.iter().flat_map(|ring| ring.records_until(end_us)).collect();
        primitives::sort_by(&mut records, |a, b| a.sent_us.cmp(&b.sent_us));
        let excess = records.len().saturating_sub(ANSWER_MESSAGES_MAX);
        let is_full = self.partitions.len() == PARTITIONS_MAX;
        let start_us = (rings.iter().map(|ring| ring.complete_us))
            .chain(records.get(excess).filter(|_| excess > 0).map(|record| record.sent_us))
            .chain(self.evicted.values().map(|change| change.time_us))
            .chain(self.partitions.front().filter(|_| is_full).map(|(time_us, _)| *time_us))
            .fold(0, Micros::max)
            .min(end_us);
        records.drain(..excess);
        records.retain(|record| record.sent_us >= start_us);
        (start_us, records)
    }

    fn changes_between(&self, start_us: Micros, end_us: Micros) -> Vec<StateChange> {
        let mut before = self.evicted.clone();
        let earlier = self.changes.iter().take_while(|change| change.time_us < start_us);
        before.extend(earlier.map(|change| (change.lane, *change)));
        let mut changes: Vec<StateChange> = before.into_values().collect();
        primitives::sort_by(&mut changes, |a, b| a.time_us.cmp(&b.time_us));
        changes.extend(self.changes.iter().filter(|it| (start_us..=end_us).contains(&it.time_us)));
        changes
    }

    fn build_message(&self, record: &MessageRecord, from: u16, to: u16) -> Message {
        let CallLabel { method, key_bytes, key, is_streamed } = record.call;
        let kept = usize::from(key_bytes).min(KEY_BYTES_MAX);
        let mut key = String::from_utf8_lossy(&key[..kept]).replace(char::is_control, "\u{fffd}");
        if kept < usize::from(key_bytes) {
            key = format!("{}\u{2026}", key.trim_end_matches('\u{fffd}'));
        }
        let method = usize::from(method).checked_sub(1).map(|at| self.methods[at].clone());
        Message {
            from,
            to,
            kind: record.kind,
            sent_us: record.sent_us,
            arrives_us: record.sent_us + Micros::from(record.latency_us),
            is_lost: record.is_lost,
            is_rejected: record.is_rejected,
            is_streamed,
            term: record.term.into(),
            index: record.index,
            entries: record.entries.into(),
            method: method.unwrap_or_default(),
            key,
        }
    }
}

impl World {
    /// Records a member's state if it has changed.
    pub(crate) fn record_state(&mut self, time_us: Micros, actor: MemberIndex) {
        let slot = &self.members[actor];
        let process = slot.process_state();
        let role = slot.facts.role;
        let term = slot.facts.term;
        self.sequence.add_change(StateChange { time_us, lane: actor.0, process, role, term });
    }

    /// Records the blocked links if they have changed.
    pub(crate) fn record_partition(&mut self, time_us: Micros) {
        let blocked = self.network.cut_links();
        let recorder = &mut self.sequence;
        if recorder.partitions.back().map_or(&[][..], |(_, last)| last) == blocked {
            return;
        }
        if recorder.partitions.len() == PARTITIONS_MAX {
            recorder.partitions.pop_front();
        }
        recorder.partitions.push_back((time_us, blocked));
        recorder.elections.heartbeats.clear();
    }

    /// The newest part of the run, for the sequence diagram.
    #[cold]
    pub fn sequence(&self, query: &Query) -> Sequence {
        let recorder = &self.sequence;
        let end_us = query.end_us.min(self.now());
        let (start_us, records) = recorder.select_records(end_us, query.elections_only);

        let members = (0..self.members.len() as u16).map(ActorId::Member);
        let is_client = |host: &ActorId| records.iter().any(|it| [it.from, it.to].contains(host));
        let clients = (0..self.hosts.len() as u16).map(ActorId::Host).filter(is_client);
        let actors: Vec<ActorId> = members.chain(clients).collect();
        let lane_of = |actor| actors.iter().position(|it| *it == actor).map(|at| at as u16);
        let link = |(from, to): (ActorId, ActorId)| lane_of(from).zip(lane_of(to));
        let lane = |actor: &ActorId| Lane {
            name: self.name(*actor).into(),
            is_member: matches!(actor, ActorId::Member(_)),
        };

        let first = recorder.partitions.partition_point(|(time_us, _)| *time_us < start_us);
        let partitions = (recorder.partitions.iter().skip(first.saturating_sub(1)))
            .take_while(|(time_us, _)| *time_us <= end_us)
            .map(|(time_us, blocked)| Partition {
                time_us: *time_us,
                blocked: blocked.iter().copied().filter_map(link).collect(),
            });

        let mut sequence = Sequence {
            start_us,
            end_us,
            lanes: actors.iter().map(lane).collect(),
            messages: Vec::new(),
            changes: recorder.changes_between(start_us, end_us),
            partitions: partitions.collect(),
        };
        for record in records {
            let Some((from, to)) = link((record.from, record.to)) else { continue };
            let mut message = recorder.build_message(record, from, to);
            message.is_lost |= is_undeliverable(&sequence, &message);
            sequence.messages.push(message);
        }
        sequence
    }
}

/// Whether the receiver was down, or the link was blocked, by the time that the message arrived.
fn is_undeliverable(sequence: &Sequence, message: &Message) -> bool {
    let before_us = message.arrives_us.saturating_sub(1);
    let is_down = sequence.lanes[usize::from(message.to)].is_member
        && !sequence.state_at(message.to, before_us).is_some_and(|it| it.process.is_alive());
    is_down || sequence.blocked_links_at(before_us).contains(&(message.from, message.to))
}
