//! The corruption checks, which compare the hash of a member's keys with its peers' hashes
//! (`etcdserver/corrupt.go`).
//!
//! A restarted member runs the initial check and exits if a peer disagrees. The leader runs the
//! periodic check and the compact hash check, and raises the CORRUPT alarm. Unlike etcd, the compact
//! hash check compares only the latest compaction.

use std::collections::BTreeMap;

use mvcc::HashKv;
use proto::Profile;
use proto::etcdserverpb::alarm_request::AlarmAction;
use proto::etcdserverpb::{AlarmRequest, AlarmType, InternalRaftRequest};

use super::context::ServiceContext;
use super::proposals::Waiter;
use crate::effect::FatalKind;
use crate::log::{Duration, Id};
use crate::peer_message::{PeerHash, PeerMessage};
use crate::{LogMessage, Micros};

/// How long a check waits for its peers. A dead peer sends no refusal here, so this is much shorter
/// than etcd's request timeout.
const ANSWER_TIMEOUT_US: Micros = 300_000;

#[derive(Default)]
pub(crate) struct CorruptionChecker {
    round: Option<Round>,
    periodic_due_us: Micros,
    compact_due_us: Micros,
    /// The latest compaction on which all members agreed.
    checked_revision: i64,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum CheckKind {
    Initial,
    Periodic,
    Compact,
}

/// A check that waits for answers.
struct Round {
    check: CheckKind,
    /// Also the number of its requests.
    start_us: Micros,
    own_hash: HashKv,
    /// The peers that have not answered yet, out of `peers`.
    waiting: Vec<u64>,
    peers: usize,
    hashes: BTreeMap<u64, PeerHash>,
}

impl CorruptionChecker {
    pub(super) fn start(&mut self, ctx: &mut ServiceContext<'_>, has_wal: bool) {
        let options = &ctx.flags.options;
        self.periodic_due_us = ctx.now.saturating_add(options.corrupt_check_us);
        self.compact_due_us = ctx.now.saturating_add(options.compact_hash_check_us);
        if options.initial_corrupt_check && has_wal {
            let timeout = Duration(ctx.flags.request_timeout_us());
            ctx.out.log(LogMessage::InitialCheckStarting, &[&timeout]);
            self.request_peer_hashes(ctx, CheckKind::Initial, ctx.state.store().hash_kv(0).ok());
        }
        if options.corrupt_check_us > 0 {
            ctx.out.log(LogMessage::CorruptCheckEnabled, &[&Duration(options.corrupt_check_us)]);
        }
    }

    /// A member does not take part in raft before its initial check has passed.
    pub(crate) fn is_blocking_raft(&self) -> bool {
        self.round.as_ref().is_some_and(|round| round.check == CheckKind::Initial)
    }

    pub(super) fn tick(&mut self, ctx: &mut ServiceContext<'_>) {
        self.finish_round(ctx);
        if self.round.is_some() {
            return;
        }
        let now = ctx.now;
        let options = &ctx.flags.options;
        let is_leader = ctx.raft.is_leader();
        let is_due = |due_us: &mut Micros, interval_us: Micros| {
            let is_due = interval_us > 0 && now >= *due_us;
            if is_due {
                *due_us = now.saturating_add(interval_us);
            }
            is_due && is_leader
        };
        if is_due(&mut self.compact_due_us, options.compact_hash_check_us) {
            let timeout = Duration(ctx.flags.request_timeout_us());
            ctx.out.log(LogMessage::CompactCheckStarting, &[&timeout]);
            let own = ctx.state.store().last_compaction_hash();
            match own.filter(|own| own.hash_revision > self.checked_revision) {
                None => ctx.out.log(LogMessage::CompactCheckFinished, &[&0]),
                own => self.request_peer_hashes(ctx, CheckKind::Compact, own),
            }
        } else if is_due(&mut self.periodic_due_us, options.corrupt_check_us) {
            self.request_peer_hashes(ctx, CheckKind::Periodic, ctx.state.store().hash_kv(0).ok());
        }
    }

    fn request_peer_hashes(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        check: CheckKind,
        own_hash: Option<HashKv>,
    ) {
        let Some(own_hash) = own_hash else { return };
        let members = ctx.state.membership().members().map(|member| member.id);
        let waiting: Vec<u64> = members.filter(|id| *id != ctx.member_id).collect();
        let request =
            PeerMessage::HashRequest { number: ctx.now, revision: own_hash.hash_revision };
        waiting.iter().for_each(|peer| ctx.out.send_peer_message(*peer, &request));
        let peers = waiting.len();
        let hashes = BTreeMap::new();
        self.round = Some(Round { check, start_us: ctx.now, own_hash, waiting, peers, hashes });
        self.finish_round(ctx);
    }

    pub(crate) fn on_hash_request(
        &self,
        ctx: &mut ServiceContext<'_>,
        peer: u64,
        number: u64,
        revision: i64,
    ) {
        // A member that has not passed its own check does not serve its peers yet.
        let store = ctx.state.store();
        let hash =
            store.hash_by_rev(revision).ok().filter(|_| !self.is_blocking_raft()).map(|hash| {
                PeerHash {
                    hash: hash.hash,
                    compact_revision: hash.compact_revision,
                    revision: store.rev(),
                    term: ctx.raft.term(),
                }
            });
        ctx.out.send_peer_message(peer, &PeerMessage::HashResponse { number, hash });
    }

    pub(crate) fn on_hash_response(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        peer: u64,
        number: u64,
        hash: Option<PeerHash>,
    ) {
        let round =
            self.round.as_mut().filter(|it| it.start_us == number && it.waiting.contains(&peer));
        let Some(round) = round else { return };
        round.waiting.retain(|id| *id != peer);
        round.hashes.extend(hash.map(|hash| (peer, hash)));
        self.finish_round(ctx);
    }

    /// Evaluates the check once all peers have answered or the time is up.
    #[cold]
    fn finish_round(&mut self, ctx: &mut ServiceContext<'_>) {
        let is_over =
            |it: &mut Round| it.waiting.is_empty() || ctx.now >= it.start_us + ANSWER_TIMEOUT_US;
        let Some(round) = self.round.take_if(is_over) else { return };
        match round.check {
            CheckKind::Initial => round.evaluate_initial(ctx),
            CheckKind::Periodic => round.evaluate_periodic(ctx),
            CheckKind::Compact => {
                if round.evaluate_compact(ctx) {
                    self.checked_revision = round.own_hash.hash_revision;
                }
                ctx.out.log(LogMessage::CompactCheckFinished, &[&1]);
            }
        }
    }
}

impl Round {
    /// The answers whose hashes cover the same revisions as this member's.
    fn comparable_hashes(&self) -> impl Iterator<Item = (&u64, &PeerHash)> {
        self.hashes
            .iter()
            .filter(|(_, peer)| peer.compact_revision == self.own_hash.compact_revision)
    }

    /// Logs each peer whose hash differs, and returns the first.
    fn log_mismatches(&self, ctx: &mut ServiceContext<'_>, message: LogMessage) -> Option<u64> {
        let HashKv { hash, compact_revision, hash_revision } = self.own_hash;
        let mut first = None;
        for (id, peer) in self.comparable_hashes().filter(|(_, peer)| peer.hash != hash) {
            let revision = &peer.revision;
            let theirs = &peer.hash;
            ctx.out.log(
                message,
                &[&hash_revision, &compact_revision, &hash, &Id(*id), revision, theirs],
            );
            first = first.or(Some(*id));
        }
        first
    }

    fn evaluate_initial(&self, ctx: &mut ServiceContext<'_>) {
        match self.log_mismatches(ctx, LogMessage::InitialCheckMismatch) {
            Some(_) => ctx.out.fail(
                FatalKind::Corruption,
                format!("{:x} found data inconsistency with peers", ctx.member_id),
            ),
            None => ctx.out.log(LogMessage::InitialCheckPassed, &[]),
        }
    }

    fn evaluate_periodic(&self, ctx: &mut ServiceContext<'_>) {
        // etcd confirms its leadership with a linearizable read. The terms of the answers show the
        // same: no follower of this term can have applied more than its leader.
        if !ctx.raft.is_leader() || self.hashes.values().any(|peer| peer.term > ctx.raft.term()) {
            return;
        }
        let mut corrupt = self.log_mismatches(ctx, LogMessage::PeriodicCheckMismatch);
        let revision = ctx.state.store().rev();
        let is_current = ctx.state.applied_index() >= ctx.raft.last_index();
        for (id, peer) in
            self.hashes.iter().filter(|(_, peer)| is_current && peer.revision > revision)
        {
            ctx.out.log(LogMessage::PeriodicCheckAhead, &[&revision, &Id(*id), &peer.revision]);
            corrupt = corrupt.or(Some(*id));
        }
        if let Some(id) = corrupt {
            // Early patches of 3.5 take the id from a header field that the peer leaves empty.
            let is_known = ctx.flags.profile != Profile::V3_5 || ctx.flags.is_since(0, 7);
            raise_alarm(ctx, if is_known { id } else { 0 });
        }
        ctx.out.log(LogMessage::PeriodicCheckFinished, &[&self.hashes.len()]);
    }

    /// Blames the members that disagree with a quorum, or member 0 if there is no such quorum.
    /// Returns whether all members agree.
    fn evaluate_compact(&self, ctx: &mut ServiceContext<'_>) -> bool {
        let HashKv { hash: own, compact_revision: compacted, hash_revision: revision } =
            self.own_hash;
        let mut by_hash = BTreeMap::from([(own, vec![ctx.member_id])]);
        for (id, peer) in self.comparable_hashes() {
            by_hash.entry(peer.hash).or_default().push(*id);
        }
        if by_hash.len() == 1 {
            let is_complete = self.comparable_hashes().count() == self.peers;
            if is_complete {
                ctx.out.log(LogMessage::CompactCheckPassed, &[&self.peers, &revision, &compacted]);
            }
            return is_complete;
        }
        let is_quorum = |ids: &Vec<u64>| 2 * ids.len() > self.peers + 1;
        let has_quorum = by_hash.values().any(is_quorum);
        if !has_quorum {
            raise_alarm(ctx, 0);
        }
        for (hash, ids) in by_hash.iter().filter(|(_, ids)| !is_quorum(ids)) {
            ids.iter().filter(|_| has_quorum).for_each(|id| raise_alarm(ctx, *id));
            let ids = ids.iter().map(|id| format!("{id:x}")).collect::<Vec<_>>().join(" ");
            let message = LogMessage::CompactCheckMismatch;
            ctx.out.log(message, &[&revision, &compacted, &own, hash, &ids, &has_quorum]);
        }
        false
    }
}

fn raise_alarm(ctx: &mut ServiceContext<'_>, member_id: u64) {
    let action = AlarmAction::Activate as i32;
    let alarm = AlarmType::Corrupt as i32;
    let alarm = Some(Box::new(AlarmRequest { action, member_id, alarm }));
    ctx.submit_internal(
        Waiter::NoReply,
        InternalRaftRequest { alarm, ..InternalRaftRequest::default() },
    );
}
