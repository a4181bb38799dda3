//! A client that holds a lease: it gets a grant, attaches a key, renews the lease for a while over
//! a stream (reconnecting if that breaks), and then revokes it or lets it expire.

use bytes::Bytes;
use lab::Micros;
use prost::Message;
use proto::etcdserverpb::{
    LeaseGrantRequest, LeaseGrantResponse, LeaseKeepAliveRequest, LeaseKeepAliveResponse,
    LeaseRevokeRequest, PutRequest,
};
use proto::method;

use super::host::{Agent, CallEvent};
use super::ops::encode_message;
use super::rng::Rng;
use super::shared::{AgentContext, Outcome, Phase, User};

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
    has_sessions: bool,
    state: State,
    wake_us: Option<Micros>,
    lease: i64,
    ttl_s: u64,
    renewals_left: u64,
}

impl LeaseHolder {
    pub(crate) fn new(mut rng: Rng, number: u64, has_sessions: bool) -> Self {
        let wake_us = Some(rng.in_range(500_000, 4_000_000));
        LeaseHolder {
            rng,
            number,
            has_sessions,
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
        let address = ctx.shared.random_endpoint(&mut self.rng);
        ctx.call(address, User::Root, method, request)
    }

    fn grant(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        self.ttl_s = self.rng.in_range(2, 6);
        let request = LeaseGrantRequest { ttl: self.ttl_s as i64, id: 0 };
        let call = self.call(now, method::lease::LEASE_GRANT, encode_message(&request), ctx);
        self.state = State::Granting(call);
    }

    fn put(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        let request = PutRequest {
            key: format!("k/lease-{}", self.number).into(),
            value: ctx.shared.fresh_value(),
            lease: self.lease,
            ..PutRequest::default()
        };
        let call = self.call(now, method::kv::PUT, encode_message(&request), ctx);
        self.state = State::Putting(call);
    }

    fn renew(&mut self, now: Micros, stream: Option<u64>, ctx: &mut AgentContext<'_>) {
        if self.renewals_left == 0 {
            return self.release(now, stream, ctx);
        }
        self.renewals_left -= 1;
        let stream = stream.unwrap_or_else(|| {
            let address = ctx.shared.random_endpoint(&mut self.rng);
            ctx.open_stream(address, User::Root, method::lease::LEASE_KEEP_ALIVE)
        });
        ctx.send(stream, &LeaseKeepAliveRequest { id: self.lease });
        self.state = State::Renewing(Some(stream));
        self.wake_us = Some(now + self.ttl_s * 1_000_000 / 3);
    }

    fn release(&mut self, now: Micros, stream: Option<u64>, ctx: &mut AgentContext<'_>) {
        if let Some(stream) = stream {
            ctx.cancel(stream);
        }
        if self.rng.roll_percent(40) {
            let request = LeaseRevokeRequest { id: self.lease };
            let call = self.call(now, method::lease::LEASE_REVOKE, encode_message(&request), ctx);
            self.state = State::Revoking(call);
        } else {
            self.go_idle(now);
        }
    }

    fn go_idle(&mut self, now: Micros) {
        self.state = State::Idle;
        self.wake_us = Some(now + BACK_OFF_US + self.rng.below(3_000_000));
    }

    fn handle_grant(&mut self, now: Micros, reply: Bytes, ctx: &mut AgentContext<'_>) {
        let Ok(response) = LeaseGrantResponse::decode(reply) else { return self.go_idle(now) };
        self.lease = response.id;
        self.renewals_left = self.rng.below(12);
        ctx.shared.record_lease(response.id);
        // Like a session of the client library, some renew at once.
        if self.has_sessions && self.rng.roll_percent(50) {
            return self.renew(now, None, ctx);
        }
        self.put(now, ctx);
    }

    fn op_name(&self) -> &'static str {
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
            State::Idle if ctx.shared.phase == Phase::Last => self.wake_us = None,
            State::Idle => self.grant(now, ctx),
            State::Granting(call) | State::Putting(call) | State::Revoking(call) => {
                ctx.cancel(call);
                ctx.shared.count_outcome(self.op_name(), Outcome::Unknown);
                self.go_idle(now);
            }
            State::Renewing(stream) => {
                if ctx.shared.phase == Phase::Last {
                    self.renewals_left = 0;
                }
                self.renew(now, stream, ctx);
            }
        }
    }

    fn handle_event(
        &mut self,
        now: Micros,
        call: u64,
        event: CallEvent,
        ctx: &mut AgentContext<'_>,
    ) {
        match (self.state, event) {
            (State::Renewing(Some(stream)), event) if stream == call => match event {
                CallEvent::Message(message) => {
                    ctx.shared.count_outcome("keep-alive", Outcome::Done);
                    let ended =
                        LeaseKeepAliveResponse::decode(message).is_ok_and(|reply| reply.ttl <= 0);
                    if ended {
                        ctx.cancel(stream);
                        self.go_idle(now);
                    }
                }
                event => {
                    if let CallEvent::Reply(Err(status)) = event {
                        ctx.shared.record_failure("keep-alive", User::Root, &status);
                    }
                    ctx.shared.count_outcome("keep-alive", Outcome::Failed);
                    self.state = State::Renewing(None);
                    self.wake_us = Some(now + BACK_OFF_US);
                }
            },
            (
                State::Granting(waiting) | State::Putting(waiting) | State::Revoking(waiting),
                event,
            ) if waiting == call => {
                let kind = self.op_name();
                match event {
                    CallEvent::Reply(Ok(reply)) => {
                        ctx.shared.count_outcome(kind, Outcome::Done);
                        match self.state {
                            State::Granting(_) => self.handle_grant(now, reply, ctx),
                            State::Putting(_) => self.renew(now, None, ctx),
                            _ => self.go_idle(now),
                        }
                    }
                    CallEvent::Reply(Err(status)) => {
                        ctx.shared.count_outcome(kind, Outcome::Failed);
                        ctx.shared.record_failure(kind, User::Root, &status);
                        self.go_idle(now);
                    }
                    _ => {
                        ctx.shared.count_outcome(kind, Outcome::Unknown);
                        self.go_idle(now);
                    }
                }
            }
            _ => {}
        }
    }
}
