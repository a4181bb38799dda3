//! A client that holds a lease: it gets a grant, attaches a key, renews the lease for a while over
//! a stream (reconnecting if that breaks), and then revokes it or lets it expire.

use bytes::Bytes;
use prost::Message;
use proto::etcdserverpb::{
    LeaseGrantRequest, LeaseGrantResponse, LeaseKeepAliveRequest, LeaseKeepAliveResponse,
    LeaseRevokeRequest, PutRequest,
};
use proto::method;

use super::host::{Agent, CallEvent};
use super::ops::encoded;
use super::rng::Rng;
use super::view::{AgentContext, Outcome, Phase, User};
use crate::Micros;

const TIMEOUT_US: Micros = 8_000_000;
const BACK_OFF_US: Micros = 200_000;

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    Idle,
    Granting(u64),
    Putting(u64),
    /// The stream, if there is one.
    Renewing(Option<u64>),
    Revoking(u64),
}

pub(crate) struct LeaseHolder {
    rng: Rng,
    number: u64,
    state: State,
    wake_us: Option<Micros>,
    lease: i64,
    ttl_s: u64,
    renewals_left: u64,
}

impl LeaseHolder {
    pub(crate) fn new(mut rng: Rng, number: u64) -> Self {
        let wake_us = Some(rng.within(500_000, 4_000_000));
        LeaseHolder {
            rng,
            number,
            state: State::Idle,
            wake_us,
            lease: 0,
            ttl_s: 0,
            renewals_left: 0,
        }
    }

    fn call(
        &mut self,
        now: Micros,
        method: &str,
        request: Bytes,
        ctx: &mut AgentContext<'_>,
    ) -> u64 {
        self.wake_us = Some(now + TIMEOUT_US);
        let address = ctx.view.some_endpoint(&mut self.rng);
        ctx.call(address, User::Root, method, request)
    }

    fn grant(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        self.ttl_s = self.rng.within(2, 6);
        let request = LeaseGrantRequest { ttl: self.ttl_s as i64, id: 0 };
        let call = self.call(now, method::lease::LEASE_GRANT, encoded(&request), ctx);
        self.state = State::Granting(call);
    }

    fn put(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        let request = PutRequest {
            key: format!("k/lease-{}", self.number).into(),
            value: ctx.view.fresh_value(),
            lease: self.lease,
            ..PutRequest::default()
        };
        let call = self.call(now, method::kv::PUT, encoded(&request), ctx);
        self.state = State::Putting(call);
    }

    fn renew(&mut self, now: Micros, stream: Option<u64>, ctx: &mut AgentContext<'_>) {
        if self.renewals_left == 0 {
            return self.let_go(now, stream, ctx);
        }
        self.renewals_left -= 1;
        let stream = stream.unwrap_or_else(|| {
            let address = ctx.view.some_endpoint(&mut self.rng);
            ctx.open(address, User::Root, method::lease::LEASE_KEEP_ALIVE)
        });
        ctx.send(stream, &LeaseKeepAliveRequest { id: self.lease });
        self.state = State::Renewing(Some(stream));
        self.wake_us = Some(now + self.ttl_s * 1_000_000 / 3);
    }

    fn let_go(&mut self, now: Micros, stream: Option<u64>, ctx: &mut AgentContext<'_>) {
        if let Some(stream) = stream {
            ctx.cancel(stream);
        }
        if self.rng.percent(40) {
            let request = LeaseRevokeRequest { id: self.lease };
            let call = self.call(now, method::lease::LEASE_REVOKE, encoded(&request), ctx);
            self.state = State::Revoking(call);
        } else {
            self.rest(now);
        }
    }

    fn rest(&mut self, now: Micros) {
        self.state = State::Idle;
        self.wake_us = Some(now + BACK_OFF_US + self.rng.below(3_000_000));
    }

    fn granted(&mut self, now: Micros, reply: Bytes, ctx: &mut AgentContext<'_>) {
        let Ok(response) = LeaseGrantResponse::decode(reply) else { return self.rest(now) };
        self.lease = response.id;
        self.renewals_left = self.rng.below(12);
        ctx.view.learn_lease(response.id);
        self.put(now, ctx);
    }

    fn kind(&self) -> &'static str {
        match self.state {
            State::Granting(_) => "lease grant",
            State::Putting(_) => "put",
            State::Revoking(_) => "lease revoke",
            State::Idle | State::Renewing(_) => "keep-alive",
        }
    }
}

impl Agent for LeaseHolder {
    fn next_wake(&self) -> Option<Micros> {
        self.wake_us
    }

    fn wake(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        match self.state {
            State::Idle if ctx.view.phase == Phase::Last => self.wake_us = None,
            State::Idle => self.grant(now, ctx),
            State::Granting(call) | State::Putting(call) | State::Revoking(call) => {
                ctx.cancel(call);
                ctx.view.count(self.kind(), Outcome::Unknown);
                self.rest(now);
            }
            State::Renewing(stream) => {
                if ctx.view.phase == Phase::Last {
                    self.renewals_left = 0;
                }
                self.renew(now, stream, ctx);
            }
        }
    }

    fn hear(&mut self, now: Micros, call: u64, heard: CallEvent, ctx: &mut AgentContext<'_>) {
        match (self.state, heard) {
            (State::Renewing(Some(stream)), heard) if stream == call => match heard {
                CallEvent::Message(message) => {
                    ctx.view.count("keep-alive", Outcome::Done);
                    let ended =
                        LeaseKeepAliveResponse::decode(message).is_ok_and(|reply| reply.ttl <= 0);
                    if ended {
                        ctx.cancel(stream);
                        self.rest(now);
                    }
                }
                heard => {
                    if let CallEvent::Reply(Err(status)) = heard {
                        ctx.view.learn_failure("keep-alive", User::Root, &status);
                    }
                    ctx.view.count("keep-alive", Outcome::Failed);
                    self.state = State::Renewing(None);
                    self.wake_us = Some(now + BACK_OFF_US);
                }
            },
            (
                State::Granting(waiting) | State::Putting(waiting) | State::Revoking(waiting),
                heard,
            ) if waiting == call => {
                let kind = self.kind();
                match heard {
                    CallEvent::Reply(Ok(reply)) => {
                        ctx.view.count(kind, Outcome::Done);
                        match self.state {
                            State::Granting(_) => self.granted(now, reply, ctx),
                            State::Putting(_) => self.renew(now, None, ctx),
                            _ => self.rest(now),
                        }
                    }
                    CallEvent::Reply(Err(status)) => {
                        ctx.view.count(kind, Outcome::Failed);
                        ctx.view.learn_failure(kind, User::Root, &status);
                        self.rest(now);
                    }
                    _ => {
                        ctx.view.count(kind, Outcome::Unknown);
                        self.rest(now);
                    }
                }
            }
            _ => {}
        }
    }
}
