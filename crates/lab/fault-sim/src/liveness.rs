//! The final liveness check: once all faults are repaired, every voter must accept a put and answer
//! a linearizable read, and the puts must reach the watch on all keys.

use lab::Micros;
use prost::Message;
use proto::etcdserverpb::{PutRequest, PutResponse, RangeRequest};
use proto::{error, method};

use super::host::{Agent, CallEvent};
use super::ops::encode_message;
use super::rng::Rng;
use super::shared::{AgentContext, Outcome, Phase, SharedState, User};

const TIMEOUT_US: Micros = 3_000_000;
const BACK_OFF_US: Micros = 200_000;
/// How often to check whether the last phase has begun.
const POLL_US: Micros = 500_000;
/// After this long in the last phase all that is under way has ended.
const DRAIN_US: Micros = 3_000_000;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Step {
    Put,
    Get,
}

pub(crate) struct LivenessProbe {
    rng: Rng,
    began_us: Option<Micros>,
    /// The remaining steps in reverse order. `None` before the round begins.
    remaining: Option<Vec<(String, Step)>>,
    waiting: Option<u64>,
    wake_us: Option<Micros>,
    reason: String,
}

impl LivenessProbe {
    pub(crate) fn new(rng: Rng) -> Self {
        LivenessProbe {
            rng,
            began_us: None,
            remaining: None,
            waiting: None,
            wake_us: Some(POLL_US),
            reason: String::new(),
        }
    }

    fn step(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        let left = self.remaining.get_or_insert_with(|| {
            let voters = ctx.shared.voter_endpoints().into_iter();
            voters.flat_map(|to| [(to.clone(), Step::Get), (to, Step::Put)]).collect()
        });
        // Skip members that have been removed meanwhile.
        let voters = ctx.shared.voter_endpoints();
        left.retain(|(address, _)| voters.contains(address));
        let Some((address, step)) = left.last().cloned() else {
            self.wake_us = None;
            return;
        };
        let (path, request) = match step {
            Step::Put => {
                let value = ctx.shared.fresh_value();
                let key = "k/last".into();
                let put = PutRequest { key, value, ..PutRequest::default() };
                (method::kv::PUT, encode_message(&put))
            }
            Step::Get => {
                let range = RangeRequest { key: "k/last".into(), ..RangeRequest::default() };
                (method::kv::RANGE, encode_message(&range))
            }
        };
        self.waiting = Some(ctx.call(address, User::Root, path, request));
        self.wake_us = Some(now + TIMEOUT_US);
    }
}

impl Agent for LivenessProbe {
    fn next_wake(&self) -> Option<Micros> {
        self.wake_us
    }

    fn wake(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        if let Some(call) = self.waiting.take() {
            ctx.cancel(call);
            ctx.shared.count_outcome("last round", Outcome::Unknown);
            self.reason = "no answer".into();
        }
        if ctx.shared.phase != Phase::Last {
            self.wake_us = Some(now + POLL_US);
            return;
        }
        let began_us = *self.began_us.get_or_insert(now);
        let undone = !ctx.shared.auth_to_undo && !ctx.shared.alarms_to_undo;
        if now < began_us + DRAIN_US || !undone {
            self.wake_us = Some(now + POLL_US + self.rng.below(1000));
            return;
        }
        self.step(now, ctx);
    }

    fn handle_event(
        &mut self,
        now: Micros,
        call: u64,
        event: CallEvent,
        ctx: &mut AgentContext<'_>,
    ) {
        if self.waiting.take_if(|waiting| *waiting == call).is_none() {
            return;
        }
        self.wake_us = Some(now + BACK_OFF_US);
        match event {
            CallEvent::Reply(Ok(reply)) => {
                ctx.shared.count_outcome("last round", Outcome::Done);
                let step = self.remaining.as_mut().and_then(Vec::pop);
                if let Some((_, Step::Put)) = step
                    && let Ok(response) = PutResponse::decode(reply)
                {
                    let revision = response.header.map_or(0, |header| header.revision);
                    ctx.shared.last_revision = ctx.shared.last_revision.max(revision);
                }
                self.step(now, ctx);
            }
            CallEvent::Reply(Err(status)) => {
                ctx.shared.count_outcome("last round", Outcome::Failed);
                ctx.shared.record_failure("last round", User::Root, &status);
                // A member whose backend was too large for a while longer has raised the alarm again.
                ctx.shared.alarms_to_undo |= status.message == error::no_space().message;
                self.reason = status.message;
            }
            _ => {
                ctx.shared.count_outcome("last round", Outcome::Failed);
                self.reason = "no connection".into();
            }
        }
    }

    fn awaited_result(&self, view: &SharedState) -> Option<String> {
        match &self.remaining {
            None if view.auth_to_undo => Some("auth could not be turned off".into()),
            None if view.alarms_to_undo => Some("alarms could not be disarmed".into()),
            None => Some("the last round never began".into()),
            Some(left) => {
                let (address, step) = left.last()?;
                let op_name = if *step == Step::Put { "put" } else { "read" };
                Some(format!("a {op_name} through {address} does not succeed: {}", self.reason))
            }
        }
    }
}
