//! Decides whether a command is possible, turns a move into steps, and lists the possible moves.

use board::{
    Command, GroupAction, MemberAction, MessageAction, MessageRef, Move, Refusal, RequestState,
};
use primitives::{MessageKind, Role};
use prost::Message as _;
use proto::etcdserverpb::{MemberRemoveRequest, PutRequest, RangeRequest};
use proto::method;
use raft_rules::Control;

use super::Manual;
use super::steps::{Selection, Step};
use crate::{MemberIndex, Process, World};

impl World {
    /// Whether [`World::play`] would accept the command.
    #[cold]
    pub fn check_command(&self, command: &Command) -> Result<(), Refusal> {
        match (command, &self.manual) {
            (Command::ShowRules, _) | (Command::ShowBoard | Command::ShowMoves, Some(_)) => Ok(()),
            _ if self.external_clients.is_some() => Err(Refusal::Unsupported),
            (Command::Manual { is_on: true }, None) if self.has_network() => {
                Err(Refusal::Unsupported)
            }
            (Command::Manual { .. } | Command::Rule { .. }, None) => Ok(()),
            (_, None) => Err(Refusal::NotManual),
            _ if self.is_playing() => Err(Refusal::Busy),
            (Command::Move(played), _) => self.plan_move(played).map(drop),
            (_, Some(manual)) if manual.is_puzzle() => Err(Refusal::NotOnOffer),
            (Command::Logs(logs), _) => self.check_drawing(logs),
            (Command::HoldWrites { members }, _) => {
                members.iter().try_for_each(|name| self.named(name).map(drop))
            }
            _ => Ok(()),
        }
    }

    fn named(&self, name: &str) -> Result<MemberIndex, Refusal> {
        let found = self.members.iter().position(|slot| slot.name == name);
        found.map(MemberIndex::at).ok_or_else(|| Refusal::UnknownMember(name.into()))
    }

    fn running(&self, name: &str) -> Result<MemberIndex, Refusal> {
        let actor = self.named(name)?;
        if self.members[actor].process == Process::Running {
            Ok(actor)
        } else {
            Err(Refusal::Down(name.into()))
        }
    }

    #[cold]
    pub(super) fn plan_move(&self, played: &Move) -> Result<Vec<Step>, Refusal> {
        let manual = self.manual.as_deref().ok_or(Refusal::NotManual)?;
        if manual.offers.as_ref().is_some_and(|offers| !offers.iter().any(|it| it.allows(played))) {
            return Err(Refusal::NotOnOffer);
        }
        let request = |member: &str, method, body: Vec<u8>| {
            let actor = self.running(member)?;
            Ok(vec![Step::Request { actor, method, body: body.into(), sent: played.clone() }])
        };

        match played {
            Move::Message { action, message } => self.plan_message(manual, *action, message),
            Move::DeliverAll => self.plan_delivery(manual, Selection::default()),
            Move::Member { action, member } => self.plan_member(manual, *action, member),
            Move::Group { action, member, peers } => {
                self.plan_group(manual, *action, member, peers)
            }
            Move::Replicate { member, peer, index } => {
                let between = Some((self.running(member)?, vec![self.running(peer)?]));
                self.plan_delivery(
                    manual,
                    Selection {
                        between,
                        until_index: Some((*index).into()),
                        ..Selection::default()
                    },
                )
            }
            Move::Put { member, key, value } => {
                let put = PutRequest {
                    key: key.clone().into(),
                    value: value.clone().into(),
                    ..PutRequest::default()
                };
                request(member, method::kv::PUT, put.encode_to_vec())
            }
            Move::Get { member, key } => {
                let range = RangeRequest { key: key.clone().into(), ..RangeRequest::default() };
                request(member, method::kv::RANGE, range.encode_to_vec())
            }
            Move::Remove { member, target } => {
                let id = self.members[self.named(target)?].id;
                let voters = &manual.report(self.running(member)?).voters;
                if voters.len() < 2 || !voters.contains(&id) {
                    return Err(Refusal::CannotRemove(target.clone()));
                }
                request(
                    member,
                    method::cluster::MEMBER_REMOVE,
                    MemberRemoveRequest { id }.encode_to_vec(),
                )
            }
            Move::GiveUp { request } => {
                let at = (*request as usize).wrapping_sub(1);
                let pending =
                    manual.requests.get(at).filter(|(_, it)| it.state == RequestState::Pending);
                let (call, pending) = pending.ok_or(Refusal::NoPendingRequest(*request))?;
                let actor = self.running(pending.sent.member().unwrap_or_default())?;
                Ok(vec![Step::GiveUp { actor, at, call: *call }])
            }
        }
    }

    fn plan_message(
        &self,
        manual: &Manual,
        action: MessageAction,
        reference: &MessageRef,
    ) -> Result<Vec<Step>, Refusal> {
        let from = self.named(&reference.from)?;
        let to = self.named(&reference.to)?;
        let kind = reference.kind;
        let mut similar =
            manual.messages.iter().filter(|it| (it.from, it.to, it.label.kind) == (from, to, kind));
        let message = similar.nth((reference.ordinal as usize).wrapping_sub(1));
        let id = message.ok_or_else(|| Refusal::NoSuchMessage(reference.clone()))?.id;
        match action {
            MessageAction::Drop => Ok(vec![Step::Drop(id)]),
            // A second proposal would be applied twice. A second read request would reuse a context,
            // which has the same effect as the rule `fresh-read-context` being off.
            MessageAction::Duplicate
                if matches!(
                    kind,
                    MessageKind::Propose | MessageKind::ReadIndex | MessageKind::Other
                ) =>
            {
                Err(Refusal::NeverDuplicated(kind))
            }
            MessageAction::Duplicate => Ok(vec![Step::Duplicate(id)]),
            MessageAction::Deliver => self.running(&reference.to).map(|_| vec![Step::Deliver(id)]),
            MessageAction::Reply => {
                let replies = Step::DeliverReplies { from: to, to: from, after_id: manual.next_id };
                self.running(&reference.to).map(|_| vec![Step::Deliver(id), replies])
            }
        }
    }

    fn plan_delivery(&self, manual: &Manual, selection: Selection) -> Result<Vec<Step>, Refusal> {
        self.next_selected(manual, &selection).ok_or(Refusal::NothingToDeliver)?;
        Ok(vec![Step::DeliverSelected(selection)])
    }

    fn plan_member(
        &self,
        manual: &Manual,
        action: MemberAction,
        name: &str,
    ) -> Result<Vec<Step>, Refusal> {
        let actor = self.named(name)?;
        if action == MemberAction::Restart && !self.members[actor].process.is_alive() {
            return Ok(vec![Step::Start(actor)]);
        }
        let member = &manual.members[usize::from(self.running(name)?)];
        let control = |control| Ok(vec![Step::Control(actor, control)]);
        match action {
            MemberAction::Timeout => control(Control::ElectionTimeout),
            MemberAction::Heartbeat if member.report.role == Role::Leader => {
                control(Control::Heartbeat)
            }
            MemberAction::Heartbeat => Err(Refusal::NotLeader(name.into())),
            MemberAction::Sync if member.write.is_some() => Ok(vec![Step::Sync(actor)]),
            MemberAction::Sync => Err(Refusal::NoPendingWrite(name.into())),
            MemberAction::Flush => {
                Ok(vec![Step::Control(actor, Control::CommitBackend), Step::FinishFlush(actor)])
            }
            MemberAction::Crash => Ok(vec![Step::Crash(actor)]),
            MemberAction::Restart => Ok(vec![Step::Crash(actor), Step::Start(actor)]),
            MemberAction::Retry if member.report.is_reading => control(Control::RetryRead),
            MemberAction::Retry => Err(Refusal::NoPendingRead(name.into())),
        }
    }

    fn plan_group(
        &self,
        manual: &Manual,
        action: GroupAction,
        name: &str,
        peers: &[String],
    ) -> Result<Vec<Step>, Refusal> {
        let actor = self.running(name)?;
        let peers = peers.iter().map(|peer| self.running(peer)).collect::<Result<_, _>>()?;
        let between = Some((actor, peers));
        let selection = Selection {
            between,
            is_election: action != GroupAction::Exchange,
            ..Selection::default()
        };
        match action {
            GroupAction::Elect if manual.report(actor).role == Role::Leader => {
                Err(Refusal::AlreadyLeader(name.into()))
            }
            GroupAction::Elect => Ok(vec![
                Step::Control(actor, Control::ElectionTimeout),
                Step::DeliverSelected(Selection { after_id: manual.next_id, ..selection }),
            ]),
            GroupAction::Vote | GroupAction::Exchange => self.plan_delivery(manual, selection),
        }
    }

    /// See [`board::Board::offers`].
    #[cold]
    pub(super) fn possible_moves(&self, manual: &Manual, messages: &[board::Message]) -> Vec<Move> {
        let is_possible = |played: &Move| self.plan_move(played).is_ok();
        let names = || self.members.iter().map(|slot| slot.name.clone());
        let puts = manual.requests.iter().filter(|(_, it)| matches!(it.sent, Move::Put { .. }));
        let value = (puts.count() + 1).to_string();

        let mut moves = Vec::new();
        for member in names() {
            moves.extend(
                MemberAction::ALL.map(|action| Move::Member { action, member: member.clone() }),
            );
            for action in GroupAction::ALL {
                let with = |peers| Move::Group { action, member: member.clone(), peers };
                let is_peer =
                    |peer: &String| *peer != member && is_possible(&with(vec![peer.clone()]));
                let peers: Vec<String> = names().filter(is_peer).collect();
                moves.extend((!peers.is_empty()).then(|| with(peers)));
            }
            moves.push(Move::Put { member: member.clone(), key: "x".into(), value: value.clone() });
            moves.push(Move::Get { member: member.clone(), key: "x".into() });
            moves.extend(names().map(|target| Move::Remove { member: member.clone(), target }));
        }
        for message in messages {
            moves.extend(
                MessageAction::ALL
                    .map(|action| Move::Message { action, message: message.reference.clone() }),
            );
        }
        moves.push(Move::DeliverAll);
        moves.extend((1..=manual.requests.len() as u32).map(|request| Move::GiveUp { request }));

        moves.retain(is_possible);
        moves
    }
}
