//! Plays a command, one step at a time.

use board::{COMMAND_US, Event, Move, Outcome, Request, RequestState};
use bytes::Bytes;
use member::{CallId, Input};
use primitives::{MessageKind, Role};
use raft_rules::{Control, Rule};
use session_input::ProcessAction;

use super::explain::{Cause, summarise};
use super::{CLIENT_HOST, HeldMessage, Manual};
use crate::checkers::Observation;
use crate::queue::Event as QueueEvent;
use crate::{ActorId, HostCall, HostInput, MemberIndex, Micros, Process, World};

/// The time from a step to the input that it gives a member, and from there to the next step.
pub(super) const INPUT_DELAY_US: Micros = 250;
/// A command takes no further steps after this time, so that it ends within [`COMMAND_US`].
const STEPS_US_MAX: Micros = COMMAND_US - 30_000;

/// Messages are named by id, and members by actor.
pub(super) enum Step {
    /// Waits for the inputs that are on their way to the members.
    Wait,
    Control(MemberIndex, Control),
    Deliver(u32),
    /// Delivers a link's messages that are newer than `after_id`, but not those that they cause.
    DeliverReplies {
        from: MemberIndex,
        to: MemberIndex,
        after_id: u32,
    },
    /// Delivers selected messages until none is left.
    DeliverSelected(Selection),
    Drop(u32),
    Duplicate(u32),
    Sync(MemberIndex),
    FinishFlush(MemberIndex),
    Crash(MemberIndex),
    Start(MemberIndex),
    Draw(board::whiteboard::Logs),
    Request {
        actor: MemberIndex,
        method: &'static str,
        body: Bytes,
        sent: Move,
    },
    GiveUp {
        actor: MemberIndex,
        at: usize,
        call: CallId,
    },
}

/// The default selects all messages.
#[derive(Default)]
pub(super) struct Selection {
    /// A member and its peers.
    pub(super) between: Option<(MemberIndex, Vec<MemberIndex>)>,
    /// Only the member's vote requests, and the replies to them.
    pub(super) is_election: bool,
    pub(super) after_id: u32,
    /// Only the messages of the member's term, until its peer has its entry at this index.
    pub(super) until_index: Option<u64>,
}

impl Selection {
    fn contains(&self, message: &HeldMessage) -> bool {
        let Some((member, peers)) = &self.between else { return true };
        let (is_outgoing, is_incoming) = match message.label.kind {
            _ if !self.is_election => (true, true),
            MessageKind::Vote | MessageKind::PreVote => (true, false),
            MessageKind::VoteReply | MessageKind::PreVoteReply => (false, true),
            _ => return false,
        };
        message.id > self.after_id
            && (is_outgoing && message.from == *member && peers.contains(&message.to)
                || is_incoming && message.to == *member && peers.contains(&message.from))
    }
}

impl World {
    pub(super) fn schedule_manual_step(&mut self, at: Micros) {
        if let Some(manual) = &mut self.manual
            && !std::mem::replace(&mut manual.is_step_scheduled, true)
        {
            self.queue.push(at, None, QueueEvent::ManualStep);
        }
    }

    #[cold]
    pub(crate) fn run_manual_step(&mut self, time: Micros) {
        let Some(manual) = &mut self.manual else { return };
        manual.is_step_scheduled = false;
        manual.turn.cause = None;
        if manual.playing.as_ref().is_some_and(|it| time > it.began_us + STEPS_US_MAX) {
            manual.steps.clear();
        }
        let mut wait_us = 2 * INPUT_DELAY_US;
        if !self.run_automatic_step(time) {
            let Some(step) = self.manual.as_mut().and_then(|manual| manual.steps.pop_front())
            else {
                return self.finish_command(time);
            };
            if matches!(step, Step::Wait | Step::Crash(_) | Step::Start(_)) {
                wait_us += self.options.network.latency_us;
            }
            self.run_step(time, step);
        }
        self.schedule_manual_step(time + wait_us);
    }

    /// Completes a write that is not held, or delivers an idle message. Returns false if there is none.
    fn run_automatic_step(&mut self, time: Micros) -> bool {
        let Some(manual) = &self.manual else { return false };
        let mut members = manual.members.iter();
        if let Some(actor) = members.position(|it| it.write.is_some() && !it.holds_writes) {
            self.complete_write(time, MemberIndex::at(actor));
            return true;
        }
        let idle = manual.messages.iter().find(|message| self.is_idle(manual, message));
        idle.map(|message| message.id).is_some_and(|id| self.deliver(time, id).is_some())
    }

    /// Whether the message can change nothing but the receiver's timers.
    fn is_idle(&self, manual: &Manual, message: &HeldMessage) -> bool {
        let receiver = manual.report(message.to);
        let label = &message.label;
        let sender = self.members[message.from].id;
        let is_past = label.term < receiver.term;
        let is_current = label.term == receiver.term && message.read_context.is_none();
        let follows = is_current && receiver.leader == sender && label.commit <= receiver.commit;
        let has_match =
            |index| is_current && receiver.matches.iter().any(|it| it.0 == sender && it.1 >= index);

        let is_idle = match label.kind {
            // The receiver knows this leader, its commit index and the entries.
            MessageKind::Heartbeat => follows,
            MessageKind::Append => follows && label.entries == 0 && label.index <= receiver.commit,
            // The leader has nothing to send again, and learns of no new entry.
            MessageKind::HeartbeatReply => {
                is_past || has_match(receiver.log.last().map_or(0, |it| it.index))
            }
            MessageKind::AppendReply => is_past || !label.rejected && has_match(label.index),
            // The election is over for the receiver. Only as in the paper does it say so.
            MessageKind::Vote => is_past && !self.rules_off.contains(Rule::CheckQuorum),
            MessageKind::VoteReply => is_past || is_current && receiver.role != Role::Candidate,
            MessageKind::PreVoteReply => {
                is_past || is_current && receiver.role != Role::PreCandidate
            }
            _ => false,
        };
        is_idle && self.members[message.to].process == Process::Running
    }

    /// The oldest selected message whose receiver runs.
    pub(super) fn next_selected(&self, manual: &Manual, selection: &Selection) -> Option<u32> {
        let mut term = None;
        if let (Some(index), Some((leader, peers))) = (selection.until_index, &selection.between) {
            let entry =
                |actor: MemberIndex| manual.report(actor).log.iter().find(|it| it.index == index);
            entry(*leader).filter(|own| entry(peers[0]) != Some(own))?;
            term = Some(manual.report(*leader).term);
        }
        let is_due = |it: &&HeldMessage| {
            selection.contains(it)
                && self.members[it.to].process == Process::Running
                && term.is_none_or(|term| term == it.label.term)
        };
        manual.messages.iter().find(is_due).map(|message| message.id)
    }

    #[cold]
    fn run_step(&mut self, time: Micros, step: Step) -> Option<()> {
        let at = time + INPUT_DELAY_US;
        let manual = self.manual.as_mut()?;
        match step {
            Step::Wait => {}
            Step::Draw(logs) => self.draw(&logs)?,
            Step::Control(actor, control) => {
                manual.turn.cause = Some((actor, Cause::Control(control)));
                self.send_input(at, actor, Input::Control(control));
                // All clocks run at the same rate, so the timeout has passed for the others too.
                if control == Control::ElectionTimeout {
                    for other in MemberIndex::of(&self.members).filter(|other| *other != actor) {
                        self.send_input(at, other, Input::Control(Control::ExpireLeaderLease));
                    }
                }
            }
            Step::Deliver(id) => {
                let message = self.deliver(time, id)?;
                self.manual.as_mut()?.turn.cause = Some((message.to, Cause::Message(message)));
            }
            Step::DeliverReplies { from, to, after_id } => {
                let replies = manual
                    .messages
                    .iter()
                    .filter(|it| (it.from, it.to) == (from, to) && it.id > after_id);
                manual.steps.extend(replies.map(|reply| Step::Deliver(reply.id)));
            }
            Step::DeliverSelected(selection) => {
                let id = self.next_selected(self.manual.as_ref()?, &selection)?;
                self.manual.as_mut()?.steps.push_front(Step::DeliverSelected(selection));
                self.run_step(time, Step::Deliver(id));
            }
            Step::Drop(id) => {
                let message = manual.take_message(id)?;
                self.lose(time, message);
            }
            Step::Duplicate(id) => {
                let message = manual.messages.iter().find(|message| message.id == id)?.clone();
                manual.next_id += 1;
                let to = self.members[message.to].name.clone();
                let event = Event::Duplicated { to, kind: message.label.kind };
                let from = message.from;
                manual.messages.push(HeldMessage { id: manual.next_id, ..message });
                self.record_outcome(from, event);
            }
            Step::Sync(actor) => {
                self.record_outcome(actor, Event::Synced);
                self.complete_write(time, actor);
            }
            // The disk works in order, so behind a held write the database has to wait too.
            Step::FinishFlush(actor) if manual.members[actor].write.is_some() => {}
            Step::FinishFlush(actor) => self.members[actor].disk.complete_all(),
            Step::Crash(actor) => {
                self.apply_member_action(time, actor, ProcessAction::Kill).ok()?
            }
            Step::Start(actor) => {
                manual.turn.cause = Some((actor, Cause::Start));
                if let Err(error) = self.apply_member_action(time, actor, ProcessAction::Start) {
                    self.record_outcome(actor, Event::Exited { reason: error.message });
                }
            }
            Step::Request { actor, method, body, sent } => {
                self.next_call += 1;
                let call = self.next_call;
                manual.turn.cause = Some((actor, Cause::Request(sent.clone())));
                manual.requests.push((call, Request { sent, state: RequestState::Pending }));
                let observation = Observation::Called {
                    call: HostCall { host: CLIENT_HOST, call },
                    member: Some(actor),
                    method: method.into(),
                    request: body.clone(),
                };
                self.checkers.enqueue(time, observation);
                let metadata = proto::Metadata::default();
                self.send_input(
                    at,
                    actor,
                    Input::Call { call, method: method.into(), metadata, request: body },
                );
            }
            Step::GiveUp { actor, at: request, call } => {
                self.end_request(
                    time,
                    request,
                    RequestState::Unknown,
                    HostInput::ConnectionLost { call },
                );
                self.send_input(at, actor, Input::CancelCall { call });
            }
        }
        Some(())
    }

    fn complete_write(&mut self, time: Micros, actor: MemberIndex) -> Option<()> {
        let member = &mut self.manual.as_mut()?.members[actor];
        let (op, durable) = member.write.take()?;
        member.durable = durable;
        self.send_input(time + INPUT_DELAY_US, actor, Input::DiskDone { op });
        Some(())
    }

    /// Takes a message off the board. A partition that began after it was sent still stops it.
    fn deliver(&mut self, time: Micros, id: u32) -> Option<HeldMessage> {
        let manual = self.manual.as_mut()?;
        let message = manual.take_message(id)?;
        if self.network.is_cut(ActorId::from(message.from), ActorId::from(message.to)) {
            self.lose(time, message.clone());
            return Some(message);
        }
        if let Some(heard) = &mut manual.members[message.to].heard
            && !heard.contains(&message.from)
        {
            heard.push(message.from);
        }
        let input =
            Input::Peer { from: self.members[message.from].id, bytes: message.bytes.clone() };
        self.send_input(time + INPUT_DELAY_US, message.to, input);
        self.record_flight(time, [message.from, message.to], message.label.clone(), false);
        Some(message)
    }

    fn lose(&mut self, time: Micros, message: HeldMessage) {
        let to = self.members[message.to].name.clone();
        self.record_outcome(message.from, Event::Dropped { to, kind: message.label.kind });
        self.record_flight(time, [message.from, message.to], message.label, true);
    }

    pub(super) fn record_outcome(&mut self, actor: MemberIndex, event: Event) {
        if let Some(manual) = self.manual.as_mut().filter(|manual| manual.playing.is_some()) {
            manual.outcomes.push(Outcome { member: self.members[actor].name.clone(), event });
        }
    }

    fn finish_command(&mut self, time: Micros) {
        self.catch_up();
        let Some(manual) = &mut self.manual else { return };
        let violated = &self.checkers.violated;
        for (property, detail) in
            &violated[std::mem::replace(&mut manual.violations_seen, violated.len())..]
        {
            manual.record_violation(*property, detail.clone());
        }
        let Some(playing) = manual.playing.take() else { return };
        let mut text = String::new();
        if playing.is_move {
            let outcomes = std::mem::take(&mut manual.outcomes);
            let position_hash = self.position_hash();
            if let Some(last) = self.manual.as_mut().and_then(|manual| manual.moves.last_mut()) {
                last.outcomes = summarise(&last.played, outcomes);
                last.position_hash = position_hash;
                text.extend(playing.origin.map(|_| last.explanation()));
            }
        }
        self.send_lab_reply(time, playing.origin, Ok(text));
    }
}

impl Manual {
    fn take_message(&mut self, id: u32) -> Option<HeldMessage> {
        let at = self.messages.iter().position(|message| message.id == id)?;
        Some(self.messages.remove(at))
    }
}
