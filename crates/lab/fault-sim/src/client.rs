//! One API client: it sends a request, waits for the response or a timeout, pauses, and repeats.

use bytes::Bytes;
use lab::Micros;
use prost::Message;
use proto::etcdserverpb::LeaseGrantResponse;

use super::host::{Agent, CallEvent};
use super::ops::Kind;
use super::rng::Rng;
use super::shared::{AgentContext, Outcome, Phase, User};
use super::swarm::Workload;

/// Pause after something went wrong.
const BACK_OFF_US: Micros = 100_000;
const SPECIALIST_PAUSE_US: Micros = 200_000;
const TIMEOUTS_US: &[Micros] = &[500_000, 2_000_000, 9_000_000];
/// Some clients give up early. Otherwise all of them would wait at a stalled member, and none would
/// send a request during the fault.
const SHORT_TIMEOUTS_US: &[Micros] = &[100_000, 300_000];

enum State {
    Idle { until_us: Micros },
    Waiting { call: u64, kind: Kind, deadline_us: Micros },
    Finished,
}

pub(crate) struct Client {
    rng: Rng,
    user: User,
    weights: Vec<u64>,
    pause_us: Micros,
    timeouts_us: &'static [Micros],
    /// Its preferred endpoint.
    preferred_endpoint: Option<String>,
    state: State,
}

impl Client {
    pub(crate) fn new(mut rng: Rng, mix: &Workload) -> Self {
        let user = if rng.roll_percent(60) { User::Root } else { User::Limited };
        let until_us = rng.in_range(100_000, 2_000_000);
        let timeouts_us = rng.pick(&[TIMEOUTS_US, SHORT_TIMEOUTS_US]);
        Client {
            rng,
            timeouts_us,
            user,
            weights: mix.weights.clone(),
            pause_us: mix.pause_us,
            preferred_endpoint: None,
            state: State::Idle { until_us },
        }
    }

    /// A client that sends only one kind of request.
    pub(crate) fn only(rng: Rng, mix: &Workload, only: Kind) -> Self {
        let weights = Kind::ALL.map(|kind| u64::from(kind == only)).into();
        Client { weights, pause_us: SPECIALIST_PAUSE_US, ..Client::new(rng, mix) }
    }

    fn send_request(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        let Some(kind) = self.rng.weighted_index(&self.weights).map(|at| Kind::ALL[at]) else {
            return;
        };
        let (method, request) = kind.random_request(&mut self.rng, ctx.shared);
        let elsewhere = self.rng.roll_percent(20);
        let address = match &self.preferred_endpoint {
            Some(home) if !elsewhere => home.clone(),
            _ => ctx.shared.random_endpoint(&mut self.rng),
        };
        self.preferred_endpoint.get_or_insert(address.clone());
        let call = ctx.call(address, self.user, method, request);
        let timeout_us = self.rng.pick(self.timeouts_us);
        self.state = State::Waiting { call, kind, deadline_us: now + timeout_us };
    }

    fn pause(&mut self, now: Micros, least_us: Micros) {
        let until_us = now + least_us + self.rng.below(self.pause_us);
        self.state = State::Idle { until_us };
    }

    fn record_reply(&mut self, kind: Kind, reply: &Bytes, ctx: &mut AgentContext<'_>) {
        ctx.shared.record_revision(reply);
        match kind {
            Kind::LeaseGrant => {
                if let Ok(response) = LeaseGrantResponse::decode(reply.clone()) {
                    ctx.shared.record_lease(response.id);
                }
            }
            Kind::MemberList => ctx.shared.record_members(reply),
            _ => {}
        }
    }
}

impl Agent for Client {
    fn next_wake(&self) -> Option<Micros> {
        match self.state {
            State::Idle { until_us } => Some(until_us),
            State::Waiting { deadline_us, .. } => Some(deadline_us),
            State::Finished => None,
        }
    }

    fn wake(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        match self.state {
            State::Idle { .. } if ctx.shared.phase != Phase::Load => self.state = State::Finished,
            State::Idle { .. } => self.send_request(now, ctx),
            State::Waiting { call, kind, .. } => {
                ctx.cancel(call);
                ctx.shared.count_outcome(kind.name(), Outcome::Unknown);
                self.preferred_endpoint = None;
                self.pause(now, 0);
            }
            State::Finished => {}
        }
    }

    fn handle_event(
        &mut self,
        now: Micros,
        call: u64,
        event: CallEvent,
        ctx: &mut AgentContext<'_>,
    ) {
        let State::Waiting { call: waiting, kind, .. } = self.state else { return };
        if waiting != call {
            return;
        }
        let (outcome, least_us) = match event {
            CallEvent::Reply(Ok(reply)) => {
                self.record_reply(kind, &reply, ctx);
                (Outcome::Done, 0)
            }
            CallEvent::Reply(Err(status)) => {
                ctx.shared.record_failure(kind.name(), self.user, &status);
                (Outcome::Failed, 20_000)
            }
            CallEvent::Refused => {
                self.preferred_endpoint = None;
                (Outcome::Failed, BACK_OFF_US)
            }
            CallEvent::Lost | CallEvent::Message(_) => {
                self.preferred_endpoint = None;
                (Outcome::Unknown, BACK_OFF_US)
            }
        };
        ctx.shared.count_outcome(kind.name(), outcome);
        self.pause(now, least_us);
    }
}
