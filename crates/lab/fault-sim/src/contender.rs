//! A client that contends for a lock or an election through the server's Lock and Election
//! services. It gets a lease, waits to acquire, holds for a while, and then releases or lets the
//! lease expire. In some runs it renews the lease meanwhile.
//!

//! Each hold is recorded as the interval in which the holder may rely on it: from the response
//! until it requests the release or its lease may have expired. Two holds of one name must never
//! overlap, and a holder that queries the leader during its hold must get itself.

use std::collections::VecDeque;

use bytes::Bytes;
use lab::Micros;
use prost::Message;
use proto::etcdserverpb::{
    LeaseGrantRequest, LeaseGrantResponse, LeaseKeepAliveRequest, LeaseKeepAliveResponse,
};
use proto::method;
use proto::v3electionpb::{
    CampaignRequest, CampaignResponse, LeaderKey, LeaderRequest, LeaderResponse, ProclaimRequest,
    ResignRequest,
};
use proto::v3lockpb::{LockRequest, LockResponse, UnlockRequest};

use super::host::{Agent, CallEvent};
use super::ops::encode_message;
use super::rng::Rng;
use super::shared::{AgentContext, Outcome, Phase, User};

/// The load never writes here, as its ranges start at `k/`.
const LOCK: &[u8] = b"a/lock";
const ELECTION: &[u8] = b"a/election";
const TIMEOUT_US: Micros = 8_000_000;
const BACK_OFF_US: Micros = 200_000;

const RENEWAL_INTERVAL_US: Micros = 700_000;
/// A leader that is cut off renews leases until its quorum check fails, up to two election timeouts
/// later. A renewal therefore guarantees this much less than its TTL.
const RENEWAL_MARGIN_US: Micros = 2_000_000;

/// The interval in which a client relied on a lock or leadership.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct HoldInterval {
    pub(crate) name: &'static [u8],
    pub(crate) key: Bytes,
    pub(crate) from_us: Micros,
    pub(crate) until_us: Micros,
}

/// Describes each overlap between holds.
pub(crate) fn find_overlaps(holds: &[HoldInterval]) -> Vec<String> {
    let mut sorted: Vec<&HoldInterval> =
        holds.iter().filter(|hold| hold.from_us < hold.until_us).collect();
    sorted.sort_by_key(|hold| (hold.name, hold.from_us));
    let mut found = Vec::new();
    let mut longest: Option<&HoldInterval> = None;
    for hold in sorted {
        let before = longest.filter(|before| before.name == hold.name);
        if let Some(before) = before.filter(|before| before.until_us > hold.from_us) {
            found.push(format!(
                "mutual exclusion: {} was given at {} us, and {} may rely on it until {} us",
                hold.key.escape_ascii(),
                hold.from_us,
                before.key.escape_ascii(),
                before.until_us,
            ));
        }
        if before.is_none_or(|before| before.until_us < hold.until_us) {
            longest = Some(hold);
        }
    }
    found
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    Idle,
    Granting,
    /// Waiting to acquire.
    Acquiring,
    Holding,
    /// Querying the leader, or proclaiming a value as the leader.
    QueryingLeader,
    Proclaiming,
    Releasing,
}

/// The keep-alives of one lease.
#[derive(Default)]
struct Renewals {
    next_us: Option<Micros>,
    stream: Option<u64>,
    /// When each unanswered one was sent.
    sent_us: VecDeque<Micros>,
}

pub(crate) struct Contender {
    rng: Rng,
    name: &'static [u8],
    state: State,
    call: Option<u64>,
    wake_us: Option<Micros>,
    lease: i64,
    /// The lease lives at least until then.
    lease_until_us: Micros,
    /// The leadership; of a lock only the key counts.
    leader: LeaderKey,
    /// The index of its entry in the list of holds.
    hold: usize,
    /// `None` if it never renews.
    renewals: Option<Renewals>,
}

impl Contender {
    pub(crate) fn new(mut rng: Rng, renews: bool) -> Self {
        let wake_us = Some(rng.in_range(500_000, 4_000_000));
        let name = rng.pick(&[LOCK, ELECTION]);
        Contender {
            rng,
            name,
            state: State::Idle,
            call: None,
            wake_us,
            lease: 0,
            lease_until_us: 0,
            leader: LeaderKey::default(),
            hold: 0,
            renewals: renews.then(Renewals::default),
        }
    }

    fn is_lock(&self) -> bool {
        self.name == LOCK
    }

    fn send_request(
        &mut self,
        now: Micros,
        state: State,
        method: &str,
        request: Bytes,
        ctx: &mut AgentContext<'_>,
    ) {
        let address = ctx.shared.random_endpoint(&mut self.rng);
        self.state = state;
        self.call = Some(ctx.call(address, User::Root, method, request));
        self.wake_us = Some(now + TIMEOUT_US);
    }

    fn grant_lease(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        let ttl_s = self.rng.in_range(2, 6) + u64::from(self.renewals.is_some());
        self.lease_until_us = now + ttl_s * 1_000_000;
        let request = encode_message(&LeaseGrantRequest { ttl: ttl_s as i64, id: 0 });
        self.send_request(now, State::Granting, method::lease::LEASE_GRANT, request, ctx);
    }

    /// Whether it has acquired and not begun to release.
    fn is_holding(&self) -> bool {
        matches!(self.state, State::Holding | State::QueryingLeader | State::Proclaiming)
    }

    /// Sends the next keep-alive, or ends them if the lease is no longer in use.
    fn renew(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        let is_in_use = self.is_holding() || self.state == State::Acquiring;
        let Some(renewals) = &mut self.renewals else { return };
        if !is_in_use {
            return std::mem::take(renewals).stream.into_iter().for_each(|it| ctx.cancel(it));
        }
        let stream = *renewals.stream.get_or_insert_with(|| {
            let address = ctx.shared.random_endpoint(&mut self.rng);
            ctx.open_stream(address, User::Root, method::lease::LEASE_KEEP_ALIVE)
        });
        ctx.send(stream, &LeaseKeepAliveRequest { id: self.lease });
        renewals.sent_us.push_back(now);
        renewals.next_us = Some(now + RENEWAL_INTERVAL_US);
    }

    fn handle_renewal(&mut self, event: CallEvent, ctx: &mut AgentContext<'_>) {
        let Some(renewals) = &mut self.renewals else { return };
        let CallEvent::Message(message) = event else {
            *renewals = Renewals { next_us: renewals.next_us, ..Renewals::default() };
            return;
        };
        let sent_us = renewals.sent_us.pop_front().unwrap_or(0);
        let response = LeaseKeepAliveResponse::decode(message).unwrap_or_default();
        if response.id == self.lease && response.ttl > 0 {
            let until_us = sent_us + response.ttl as u64 * 1_000_000 - RENEWAL_MARGIN_US;
            self.lease_until_us = self.lease_until_us.max(until_us);
            if self.is_holding() {
                ctx.shared.holds[self.hold].until_us = self.lease_until_us;
            }
        }
    }

    fn acquire(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        let name = Bytes::from_static(self.name);
        let lease = self.lease;
        let (method, request) = if self.is_lock() {
            (method::lock::LOCK, encode_message(&LockRequest { name, lease }))
        } else {
            let value = ctx.shared.fresh_value();
            (method::election::CAMPAIGN, encode_message(&CampaignRequest { name, lease, value }))
        };
        self.send_request(now, State::Acquiring, method, request, ctx);
    }

    fn handle_acquired(&mut self, now: Micros, reply: Bytes, ctx: &mut AgentContext<'_>) {
        self.leader = if self.is_lock() {
            let key = LockResponse::decode(reply).unwrap_or_default().key;
            LeaderKey { key, ..LeaderKey::default() }
        } else {
            CampaignResponse::decode(reply).unwrap_or_default().leader.unwrap_or_default()
        };
        self.hold = ctx.shared.holds.len();
        ctx.shared.holds.push(HoldInterval {
            name: self.name,
            key: self.leader.key.clone(),
            from_us: now,
            until_us: self.lease_until_us,
        });
        self.keep_holding(now);
    }

    /// Holds on, for a moment or for longer than the lease lives.
    fn keep_holding(&mut self, now: Micros) {
        self.state = State::Holding;
        let longest_us = self.rng.pick(&[100_000, 1_000_000, 7_000_000]);
        self.wake_us = Some(now + self.rng.below(longest_us));
    }

    fn use_or_release(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        let leader = Some(self.leader.clone());
        if !self.is_lock() && ctx.shared.phase == Phase::Load && self.rng.roll_percent(60) {
            if self.rng.roll_percent(50) {
                let request =
                    encode_message(&LeaderRequest { name: Bytes::from_static(self.name) });
                return self.send_request(
                    now,
                    State::QueryingLeader,
                    method::election::LEADER,
                    request,
                    ctx,
                );
            }
            let request =
                encode_message(&ProclaimRequest { leader, value: ctx.shared.fresh_value() });
            return self.send_request(
                now,
                State::Proclaiming,
                method::election::PROCLAIM,
                request,
                ctx,
            );
        }
        let hold = &mut ctx.shared.holds[self.hold];
        hold.until_us = hold.until_us.min(now);
        let (method, request) = if self.is_lock() {
            let key = self.leader.key.clone();
            (method::lock::UNLOCK, encode_message(&UnlockRequest { key }))
        } else {
            (method::election::RESIGN, encode_message(&ResignRequest { leader }))
        };
        self.send_request(now, State::Releasing, method, request, ctx);
    }

    /// Checks that there is no other leader during its hold.
    fn check_leader(&self, now: Micros, reply: Bytes, ctx: &mut AgentContext<'_>) {
        let kv = LeaderResponse::decode(reply).unwrap_or_default().kv.unwrap_or_default();
        if now < self.lease_until_us && kv.key != self.leader.key {
            ctx.shared.violations.push(format!(
                "mutual exclusion: {} leads until {} us, and at {now} us {} was said to",
                self.leader.key.escape_ascii(),
                self.lease_until_us,
                kv.key.escape_ascii(),
            ));
        }
    }

    fn go_idle(&mut self, now: Micros) {
        self.state = State::Idle;
        self.wake_us = Some(now + BACK_OFF_US + self.rng.below(2_000_000));
    }

    /// A failed query or proclamation does not affect the hold. Any other failure starts over.
    fn handle_failure(&mut self, now: Micros) {
        match self.state {
            State::QueryingLeader | State::Proclaiming => self.keep_holding(now),
            _ => self.go_idle(now),
        }
    }

    fn op_name(&self) -> &'static str {
        match self.state {
            State::Granting | State::Idle => "lease grant",
            State::Acquiring if self.is_lock() => "lock",
            State::Acquiring | State::Holding => "campaign",
            State::QueryingLeader => "leader",
            State::Proclaiming => "proclaim",
            State::Releasing if self.is_lock() => "unlock",
            State::Releasing => "resign",
        }
    }
}

impl Agent for Contender {
    fn next_wake(&self) -> Option<Micros> {
        self.wake_us.into_iter().chain(self.renewals.as_ref().and_then(|it| it.next_us)).min()
    }

    fn wake(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        if self.wake_us.is_none_or(|wake_us| wake_us > now) {
            return self.renew(now, ctx);
        }
        match (self.state, self.call.take()) {
            (_, Some(call)) => {
                ctx.cancel(call);
                ctx.shared.count_outcome(self.op_name(), Outcome::Unknown);
                self.handle_failure(now);
            }
            (State::Holding, None) => self.use_or_release(now, ctx),
            (_, None) if ctx.shared.phase == Phase::Last => self.wake_us = None,
            (_, None) => self.grant_lease(now, ctx),
        }
    }

    fn handle_event(
        &mut self,
        now: Micros,
        call: u64,
        event: CallEvent,
        ctx: &mut AgentContext<'_>,
    ) {
        if self.renewals.as_ref().is_some_and(|it| it.stream == Some(call)) {
            return self.handle_renewal(event, ctx);
        }
        if self.call.take_if(|open| *open == call).is_none() {
            return;
        }
        let kind = self.op_name();
        let reply = match event {
            CallEvent::Reply(Ok(reply)) => reply,
            CallEvent::Reply(Err(status)) => {
                ctx.shared.count_outcome(kind, Outcome::Failed);
                ctx.shared.record_failure(kind, User::Root, &status);
                return self.handle_failure(now);
            }
            CallEvent::Refused | CallEvent::Lost | CallEvent::Message(_) => {
                ctx.shared.count_outcome(kind, Outcome::Unknown);
                return self.handle_failure(now);
            }
        };
        ctx.shared.count_outcome(kind, Outcome::Done);
        ctx.shared.record_revision(&reply);
        match self.state {
            State::Granting => {
                self.lease = LeaseGrantResponse::decode(reply).unwrap_or_default().id;
                self.acquire(now, ctx);
                self.renew(now, ctx);
            }
            State::Acquiring => self.handle_acquired(now, reply, ctx),
            State::QueryingLeader => {
                self.check_leader(now, reply, ctx);
                self.keep_holding(now);
            }
            State::Proclaiming => self.keep_holding(now),
            State::Idle | State::Holding | State::Releasing => self.go_idle(now),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hold(
        name: &'static [u8],
        key: &'static str,
        from_us: Micros,
        until_us: Micros,
    ) -> HoldInterval {
        HoldInterval { name, key: key.into(), from_us, until_us }
    }

    #[test]
    fn holds_of_one_name_must_not_overlap() {
        let mut holds = vec![
            hold(LOCK, "one", 10, 20),
            hold(LOCK, "two", 20, 90),
            // Its lease expired before the response arrived.
            hold(LOCK, "late", 50, 40),
            hold(ELECTION, "other", 15, 25),
        ];
        assert_eq!(find_overlaps(&holds), Vec::<String>::new());
        holds.push(hold(LOCK, "three", 30, 35));
        holds.push(hold(LOCK, "four", 89, 95));
        assert_eq!(
            find_overlaps(&holds),
            [
                "mutual exclusion: three was given at 30 us, and two may rely on it until 90 us",
                "mutual exclusion: four was given at 89 us, and two may rely on it until 90 us",
            ]
        );
    }
}
