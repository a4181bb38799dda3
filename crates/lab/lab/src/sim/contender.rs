//! A client that contends for a lock or an election through the server's Lock and Election
//! services. It gets a lease, waits to acquire, holds for a while, and then releases or lets the
//! lease expire.
//!
//! Each hold is recorded as the interval in which the holder may rely on it: from the response
//! until it requests the release or its lease may have expired. Two holds of one name must never
//! overlap, and a holder that queries the leader during its hold must get itself.

use bytes::Bytes;
use prost::Message;
use proto::etcdserverpb::{LeaseGrantRequest, LeaseGrantResponse};
use proto::method;
use proto::v3electionpb::{
    CampaignRequest, CampaignResponse, LeaderKey, LeaderRequest, LeaderResponse, ProclaimRequest,
    ResignRequest,
};
use proto::v3lockpb::{LockRequest, LockResponse, UnlockRequest};

use super::host::{Agent, CallEvent};
use super::ops::encoded;
use super::rng::Rng;
use super::view::{AgentContext, Outcome, Phase, User};
use crate::Micros;

/// The load never writes here, as its ranges start at `k/`.
const LOCK: &[u8] = b"a/lock";
const ELECTION: &[u8] = b"a/election";
const TIMEOUT_US: Micros = 8_000_000;
const BACK_OFF_US: Micros = 200_000;

/// The interval in which a client relied on a lock or leadership.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Hold {
    pub(crate) name: &'static [u8],
    pub(crate) key: Bytes,
    pub(crate) from_us: Micros,
    pub(crate) until_us: Micros,
}

/// Describes each overlap between holds.
pub(crate) fn overlaps(holds: &[Hold]) -> Vec<String> {
    let mut sorted: Vec<&Hold> = holds.iter().filter(|hold| hold.from_us < hold.until_us).collect();
    sorted.sort_by_key(|hold| (hold.name, hold.from_us));
    let mut found = Vec::new();
    let mut longest: Option<&Hold> = None;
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
    Queueing,
    Holding,
    /// Querying the leader, or proclaiming a value as the leader.
    Asking,
    Proclaiming,
    Releasing,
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
}

impl Contender {
    pub(crate) fn new(mut rng: Rng) -> Self {
        let wake_us = Some(rng.within(500_000, 4_000_000));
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
        }
    }

    fn is_lock(&self) -> bool {
        self.name == LOCK
    }

    fn ask(
        &mut self,
        now: Micros,
        state: State,
        method: &str,
        request: Bytes,
        ctx: &mut AgentContext<'_>,
    ) {
        let address = ctx.view.some_endpoint(&mut self.rng);
        self.state = state;
        self.call = Some(ctx.call(address, User::Root, method, request));
        self.wake_us = Some(now + TIMEOUT_US);
    }

    fn grant(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        let ttl_s = self.rng.within(2, 6);
        self.lease_until_us = now + ttl_s * 1_000_000;
        let request = encoded(&LeaseGrantRequest { ttl: ttl_s as i64, id: 0 });
        self.ask(now, State::Granting, method::lease::LEASE_GRANT, request, ctx);
    }

    fn queue(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        let (name, lease) = (Bytes::from_static(self.name), self.lease);
        let (method, request) = if self.is_lock() {
            (method::lock::LOCK, encoded(&LockRequest { name, lease }))
        } else {
            let value = ctx.view.fresh_value();
            (method::election::CAMPAIGN, encoded(&CampaignRequest { name, lease, value }))
        };
        self.ask(now, State::Queueing, method, request, ctx);
    }

    fn won(&mut self, now: Micros, reply: Bytes, ctx: &mut AgentContext<'_>) {
        self.leader = if self.is_lock() {
            let key = LockResponse::decode(reply).unwrap_or_default().key;
            LeaderKey { key, ..LeaderKey::default() }
        } else {
            CampaignResponse::decode(reply).unwrap_or_default().leader.unwrap_or_default()
        };
        self.hold = ctx.view.holds.len();
        ctx.view.holds.push(Hold {
            name: self.name,
            key: self.leader.key.clone(),
            from_us: now,
            until_us: self.lease_until_us,
        });
        self.keep(now);
    }

    /// Holds on, for a moment or for longer than the lease lives.
    fn keep(&mut self, now: Micros) {
        self.state = State::Holding;
        let longest_us = self.rng.pick(&[100_000, 1_000_000, 7_000_000]);
        self.wake_us = Some(now + self.rng.below(longest_us));
    }

    fn use_or_release(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        let leader = Some(self.leader.clone());
        if !self.is_lock() && ctx.view.phase == Phase::Load && self.rng.percent(60) {
            if self.rng.percent(50) {
                let request = encoded(&LeaderRequest { name: Bytes::from_static(self.name) });
                return self.ask(now, State::Asking, method::election::LEADER, request, ctx);
            }
            let request = encoded(&ProclaimRequest { leader, value: ctx.view.fresh_value() });
            return self.ask(now, State::Proclaiming, method::election::PROCLAIM, request, ctx);
        }
        let hold = &mut ctx.view.holds[self.hold];
        hold.until_us = hold.until_us.min(now);
        let (method, request) = if self.is_lock() {
            let key = self.leader.key.clone();
            (method::lock::UNLOCK, encoded(&UnlockRequest { key }))
        } else {
            (method::election::RESIGN, encoded(&ResignRequest { leader }))
        };
        self.ask(now, State::Releasing, method, request, ctx);
    }

    /// Checks that there is no other leader during its hold.
    fn learn_leader(&self, now: Micros, reply: Bytes, ctx: &mut AgentContext<'_>) {
        let kv = LeaderResponse::decode(reply).unwrap_or_default().kv.unwrap_or_default();
        if now < self.lease_until_us && kv.key != self.leader.key {
            ctx.view.violations.push(format!(
                "mutual exclusion: {} leads until {} us, and at {now} us {} was said to",
                self.leader.key.escape_ascii(),
                self.lease_until_us,
                kv.key.escape_ascii(),
            ));
        }
    }

    fn rest(&mut self, now: Micros) {
        self.state = State::Idle;
        self.wake_us = Some(now + BACK_OFF_US + self.rng.below(2_000_000));
    }

    /// A failed query or proclamation does not affect the hold. Any other failure starts over.
    fn failed(&mut self, now: Micros) {
        match self.state {
            State::Asking | State::Proclaiming => self.keep(now),
            _ => self.rest(now),
        }
    }

    fn kind(&self) -> &'static str {
        match self.state {
            State::Granting | State::Idle => "lease grant",
            State::Queueing if self.is_lock() => "lock",
            State::Queueing | State::Holding => "campaign",
            State::Asking => "leader",
            State::Proclaiming => "proclaim",
            State::Releasing if self.is_lock() => "unlock",
            State::Releasing => "resign",
        }
    }
}

impl Agent for Contender {
    fn next_wake(&self) -> Option<Micros> {
        self.wake_us
    }

    fn wake(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        match (self.state, self.call.take()) {
            (_, Some(call)) => {
                ctx.cancel(call);
                ctx.view.count(self.kind(), Outcome::Unknown);
                self.failed(now);
            }
            (State::Holding, None) => self.use_or_release(now, ctx),
            (_, None) if ctx.view.phase == Phase::Last => self.wake_us = None,
            (_, None) => self.grant(now, ctx),
        }
    }

    fn hear(&mut self, now: Micros, call: u64, heard: CallEvent, ctx: &mut AgentContext<'_>) {
        if self.call.take_if(|open| *open == call).is_none() {
            return;
        }
        let kind = self.kind();
        let reply = match heard {
            CallEvent::Reply(Ok(reply)) => reply,
            CallEvent::Reply(Err(status)) => {
                ctx.view.count(kind, Outcome::Failed);
                ctx.view.learn_failure(kind, User::Root, &status);
                return self.failed(now);
            }
            CallEvent::Refused | CallEvent::Lost | CallEvent::Message(_) => {
                ctx.view.count(kind, Outcome::Unknown);
                return self.failed(now);
            }
        };
        ctx.view.count(kind, Outcome::Done);
        ctx.view.learn_revision(&reply);
        match self.state {
            State::Granting => {
                self.lease = LeaseGrantResponse::decode(reply).unwrap_or_default().id;
                self.queue(now, ctx);
            }
            State::Queueing => self.won(now, reply, ctx),
            State::Asking => {
                self.learn_leader(now, reply, ctx);
                self.keep(now);
            }
            State::Proclaiming => self.keep(now),
            State::Idle | State::Holding | State::Releasing => self.rest(now),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hold(name: &'static [u8], key: &'static str, from_us: Micros, until_us: Micros) -> Hold {
        Hold { name, key: key.into(), from_us, until_us }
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
        assert_eq!(overlaps(&holds), Vec::<String>::new());
        holds.push(hold(LOCK, "three", 30, 35));
        holds.push(hold(LOCK, "four", 89, 95));
        assert_eq!(
            overlaps(&holds),
            [
                "mutual exclusion: three was given at 30 us, and two may rely on it until 90 us",
                "mutual exclusion: four was given at 89 us, and two may rely on it until 90 us",
            ]
        );
    }
}
