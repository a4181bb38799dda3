//! One API client: it sends a request, waits for the response or a timeout, pauses, and repeats.

use bytes::Bytes;
use prost::Message;
use proto::etcdserverpb::LeaseGrantResponse;

use super::host::{Agent, CallEvent};
use super::ops::Kind;
use super::rng::Rng;
use super::swarm::Mix;
use super::view::{AgentContext, Outcome, Phase, User};
use crate::Micros;

/// Pause after something went wrong.
const BACK_OFF_US: Micros = 100_000;

enum State {
    Idle { until_us: Micros },
    Waiting { call: u64, kind: Kind, deadline_us: Micros },
    Over,
}

pub(crate) struct Client {
    rng: Rng,
    user: User,
    weights: Vec<u64>,
    pause_us: Micros,
    /// Its preferred endpoint.
    home: Option<String>,
    state: State,
}

impl Client {
    pub(crate) fn new(mut rng: Rng, mix: &Mix) -> Self {
        let user = if rng.percent(60) { User::Root } else { User::Limited };
        let until_us = rng.within(100_000, 2_000_000);
        Client {
            rng,
            user,
            weights: mix.weights.clone(),
            pause_us: mix.pause_us,
            home: None,
            state: State::Idle { until_us },
        }
    }

    fn ask(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        let Some(kind) = self.rng.weighted(&self.weights).map(|at| Kind::ALL[at]) else {
            return;
        };
        let (method, request) = kind.request(&mut self.rng, ctx.view);
        let elsewhere = self.rng.percent(20);
        let address = match &self.home {
            Some(home) if !elsewhere => home.clone(),
            _ => ctx.view.some_endpoint(&mut self.rng),
        };
        self.home.get_or_insert(address.clone());
        let call = ctx.call(address, self.user, method, request);
        let timeout_us = self.rng.pick(&[500_000, 2_000_000, 9_000_000]);
        self.state = State::Waiting { call, kind, deadline_us: now + timeout_us };
    }

    fn pause(&mut self, now: Micros, least_us: Micros) {
        let until_us = now + least_us + self.rng.below(self.pause_us);
        self.state = State::Idle { until_us };
    }

    fn learn(&mut self, kind: Kind, reply: &Bytes, ctx: &mut AgentContext<'_>) {
        ctx.view.learn_revision(reply);
        match kind {
            Kind::LeaseGrant => {
                if let Ok(response) = LeaseGrantResponse::decode(reply.clone()) {
                    ctx.view.learn_lease(response.id);
                }
            }
            Kind::MemberList => ctx.view.learn_members(reply),
            _ => {}
        }
    }
}

impl Agent for Client {
    fn next_wake(&self) -> Option<Micros> {
        match self.state {
            State::Idle { until_us } => Some(until_us),
            State::Waiting { deadline_us, .. } => Some(deadline_us),
            State::Over => None,
        }
    }

    fn wake(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        match self.state {
            State::Idle { .. } if ctx.view.phase != Phase::Load => self.state = State::Over,
            State::Idle { .. } => self.ask(now, ctx),
            State::Waiting { call, kind, .. } => {
                ctx.cancel(call);
                ctx.view.count(kind.name(), Outcome::Unknown);
                self.home = None;
                self.pause(now, 0);
            }
            State::Over => {}
        }
    }

    fn hear(&mut self, now: Micros, call: u64, heard: CallEvent, ctx: &mut AgentContext<'_>) {
        let State::Waiting { call: waiting, kind, .. } = self.state else { return };
        if waiting != call {
            return;
        }
        let (how, least_us) = match heard {
            CallEvent::Reply(Ok(reply)) => {
                self.learn(kind, &reply, ctx);
                (Outcome::Done, 0)
            }
            CallEvent::Reply(Err(status)) => {
                ctx.view.learn_failure(kind.name(), self.user, &status);
                (Outcome::Failed, 20_000)
            }
            CallEvent::Refused => {
                self.home = None;
                (Outcome::Failed, BACK_OFF_US)
            }
            CallEvent::Lost | CallEvent::Message(_) => {
                self.home = None;
                (Outcome::Unknown, BACK_OFF_US)
            }
        };
        ctx.view.count(kind.name(), how);
        self.pause(now, least_us);
    }
}
