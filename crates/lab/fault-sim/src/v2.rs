//! Clients of the v2 API. They set, compare-and-swap, create, delete and read (`quorum=true`) a few
//! keys. At the end each key's history must be linearizable, and a change that finished before
//! another began must have the lower index.

use history::linearizable::{Model, Operation, Verdict, check};
use lab::Micros;
use prost::Message;
use proto::http::{Header, METHOD, Request, Response};

use super::host::{Agent, CallEvent};
use super::rng::Rng;
use super::shared::{AgentContext, Outcome, Phase, User};

const BACK_OFF_US: Micros = 100_000;
/// Budget of the linearizability check, in model steps.
const STEPS_MAX: u64 = 2_000_000;

/// An operation on a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Op {
    Set(u64),
    /// `prevExist=false`.
    Make(u64),
    /// `prevValue`.
    Swap {
        from: u64,
        to: u64,
    },
    Delete,
    Get,
}

/// The result of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum OpResult {
    /// The value that a read found.
    Found(u64),
    Changed,
    /// Error code 100.
    NotFound,
    /// Error code 101.
    Differs,
    /// Error code 105.
    Exists,
}

/// One operation of the run.
#[derive(Clone, Debug)]
pub(crate) struct OpRecord {
    key: u64,
    op: Op,
    sent_us: Micros,
    /// The result, its time, and the index of the change (0 for none).
    answered: Option<(OpResult, Micros, u64)>,
}

enum State {
    Idle { until_us: Micros },
    Waiting { call: u64, record: OpRecord, deadline_us: Micros },
    Finished,
}

pub(crate) struct V2Client {
    rng: Rng,
    pause_us: Micros,
    state: State,
    /// Values that this client knows to have been written, as candidates for a swap.
    seen: Vec<u64>,
}

impl V2Client {
    pub(crate) fn new(mut rng: Rng, pause_us: Micros) -> Self {
        let until_us = rng.in_range(500_000, 2_000_000);
        V2Client { rng, pause_us, state: State::Idle { until_us }, seen: vec![0] }
    }

    fn send_request(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        let key = self.rng.below(ctx.shared.keys.min(4));
        let op = match self.rng.below(10) {
            0..=3 => Op::Set(ctx.shared.fresh_number()),
            4 => Op::Make(ctx.shared.fresh_number()),
            5 => Op::Swap { from: self.rng.pick(&self.seen), to: ctx.shared.fresh_number() },
            6 => Op::Delete,
            _ => Op::Get,
        };
        let address = ctx.shared.random_endpoint(&mut self.rng);
        let request = build_request(key, op).encode_to_vec().into();
        let call = ctx.call(address, User::Root, METHOD, request);
        let deadline_us = now + self.rng.pick(&[500_000, 2_000_000, 9_000_000]);
        let record = OpRecord { key, op, sent_us: now, answered: None };
        self.state = State::Waiting { call, record, deadline_us };
    }

    fn pause(&mut self, now: Micros, least_us: Micros) {
        let until_us = now + least_us + self.rng.below(self.pause_us);
        self.state = State::Idle { until_us };
    }

    fn record_reply(
        &mut self,
        now: Micros,
        mut done: OpRecord,
        reply: &[u8],
        ctx: &mut AgentContext<'_>,
    ) {
        done.answered = parse_reply(done.op, reply).map(|(answer, index)| (answer, now, index));
        let outcome = match done.answered {
            Some((OpResult::Found(value), ..)) => {
                self.seen.push(value);
                Outcome::Done
            }
            Some((OpResult::Changed, ..)) => Outcome::Done,
            Some(_) => Outcome::Failed,
            None => Outcome::Unknown,
        };
        if self.seen.len() > 4 {
            self.seen.remove(0);
        }
        ctx.shared.count_outcome(done.op.name(), outcome);
        ctx.shared.v2.push(done);
        self.pause(now, 0);
    }
}

impl Op {
    fn name(self) -> &'static str {
        match self {
            Op::Set(_) => "v2 set",
            Op::Make(_) => "v2 mk",
            Op::Swap { .. } => "v2 swap",
            Op::Delete => "v2 rm",
            Op::Get => "v2 get",
        }
    }
}

impl Agent for V2Client {
    fn next_wake(&self) -> Option<Micros> {
        match self.state {
            State::Idle { until_us } => Some(until_us),
            State::Waiting { deadline_us, .. } => Some(deadline_us),
            State::Finished => None,
        }
    }

    fn wake(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        match std::mem::replace(&mut self.state, State::Finished) {
            State::Idle { .. } if ctx.shared.phase != Phase::Load => {}
            State::Idle { .. } => self.send_request(now, ctx),
            State::Waiting { call, record, .. } => {
                ctx.cancel(call);
                ctx.shared.count_outcome(record.op.name(), Outcome::Unknown);
                ctx.shared.v2.push(record);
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
        let waits = matches!(&self.state, State::Waiting { call: waiting, .. } if *waiting == call);
        if !waits {
            return;
        }
        let State::Waiting { record, .. } = std::mem::replace(&mut self.state, State::Finished)
        else {
            return;
        };
        match event {
            CallEvent::Reply(Ok(reply)) => self.record_reply(now, record, &reply, ctx),
            CallEvent::Refused => {
                ctx.shared.count_outcome(record.op.name(), Outcome::Failed);
                self.pause(now, BACK_OFF_US);
            }
            CallEvent::Reply(Err(_)) | CallEvent::Lost | CallEvent::Message(_) => {
                ctx.shared.count_outcome(record.op.name(), Outcome::Unknown);
                ctx.shared.v2.push(record);
                self.pause(now, BACK_OFF_US);
            }
        }
    }
}

fn build_request(key: u64, op: Op) -> Request {
    let form = Header::new("Content-Type", "application/x-www-form-urlencoded");
    let (method, query, body) = match op {
        Op::Set(value) => ("PUT", String::new(), format!("value={value}")),
        Op::Make(value) => ("PUT", "?prevExist=false".into(), format!("value={value}")),
        Op::Swap { from, to } => ("PUT", format!("?prevValue={from}"), format!("value={to}")),
        Op::Delete => ("DELETE", String::new(), String::new()),
        Op::Get => ("GET", "?quorum=true".into(), String::new()),
    };
    Request {
        method: method.into(),
        target: format!("/v2/keys/load/{key}{query}"),
        headers: vec![form],
        body: body.into(),
    }
}

/// Parses a definite result and the index of its change. `None` if the outcome is unknown, as after
/// a timeout inside the member.
fn parse_reply(op: Op, reply: &[u8]) -> Option<(OpResult, u64)> {
    let response = Response::decode(reply).ok()?;
    let body = std::str::from_utf8(&response.body).ok()?;
    match response.status {
        200 | 201 if op == Op::Get => {
            Some((OpResult::Found(number_after(body, "\"value\":\"")?), 0))
        }
        200 | 201 => Some((OpResult::Changed, number_after(body, "\"modifiedIndex\":")?)),
        404 | 412 => match number_after(body, "\"errorCode\":")? {
            100 => Some((OpResult::NotFound, 0)),
            101 => Some((OpResult::Differs, 0)),
            105 => Some((OpResult::Exists, 0)),
            _ => None,
        },
        _ => None,
    }
}

/// The number that follows the first such text.
fn number_after(body: &str, before: &str) -> Option<u64> {
    let (_, rest) = body.split_once(before)?;
    let end = rest.find(|c: char| !c.is_ascii_digit()).unwrap_or(rest.len());
    rest[..end].parse().ok()
}

/// The model of one key: its value, or `None` if it does not exist.
struct Register;

impl Model for Register {
    type State = Option<u64>;
    type Input = (u64, Op);
    type Output = OpResult;
    type Key = u64;

    fn initial(&self) -> Option<u64> {
        None
    }

    fn key(&self, (key, _): &(u64, Op)) -> u64 {
        *key
    }

    fn step(
        &self,
        state: &Option<u64>,
        (_, op): &(u64, Op),
        output: Option<&OpResult>,
    ) -> Vec<Option<u64>> {
        let (expected, next) = match (*op, *state) {
            (Op::Set(value), _) | (Op::Make(value), None) => (OpResult::Changed, Some(value)),
            (Op::Make(_), held) => (OpResult::Exists, held),
            (Op::Swap { from, to }, Some(held)) if from == held => (OpResult::Changed, Some(to)),
            (Op::Swap { .. }, Some(held)) => (OpResult::Differs, Some(held)),
            (Op::Delete, Some(_)) => (OpResult::Changed, None),
            (Op::Get, Some(held)) => (OpResult::Found(held), Some(held)),
            (Op::Swap { .. } | Op::Delete | Op::Get, None) => (OpResult::NotFound, None),
        };
        let fits = output.is_none_or(|output| *output == expected);
        if fits { vec![next] } else { Vec::new() }
    }
}

/// The violations in a history.
pub(crate) fn find_violations(history: &[OpRecord]) -> Vec<String> {
    let operations: Vec<_> = history
        .iter()
        .map(|done| Operation {
            input: (done.key, done.op),
            call: done.sent_us,
            response: done.answered.map(|(answer, at_us, _)| (answer, at_us)),
        })
        .collect();
    let mut found = Vec::new();
    if let Verdict::Violated { stuck } = check(&Register, &operations, STEPS_MAX) {
        let done = usize::try_from(stuck).ok().and_then(|at| history.get(at));
        found.push(format!("v2 keys: no order explains {done:?}"));
    }
    found.extend(find_order_violation(history));
    found
}

/// Two changes of which one ended before the other began, with indices the other way round.
fn find_order_violation(history: &[OpRecord]) -> Option<String> {
    let mut changes: Vec<(Micros, Micros, u64)> = history
        .iter()
        .filter_map(|done| match done.answered {
            Some((OpResult::Changed, at_us, index)) => Some((at_us, done.sent_us, index)),
            _ => None,
        })
        .collect();
    changes.sort_unstable();
    // By the end of each; the highest index of all that ended before a change began counts.
    let mut by_start = changes.clone();
    by_start.sort_unstable_by_key(|(_, sent_us, _)| *sent_us);
    let mut ended = changes.iter().peekable();
    let mut highest = 0;
    for (_, sent_us, index) in by_start {
        while let Some((_, _, index)) = ended.next_if(|(at_us, ..)| *at_us < sent_us) {
            highest = highest.max(*index);
        }
        if index <= highest {
            return Some(format!("v2 keys: index {index} was given after {highest}"));
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    fn op_record(op: Op, sent_us: Micros, answer: OpResult, at_us: Micros, index: u64) -> OpRecord {
        OpRecord { key: 1, op, sent_us, answered: Some((answer, at_us, index)) }
    }

    #[test]
    fn a_lost_write_and_an_index_that_falls_are_found() {
        let write = op_record(Op::Set(7), 0, OpResult::Changed, 10, 5);
        let read = |answer| op_record(Op::Get, 20, answer, 30, 0);
        assert_eq!(
            find_violations(&[write.clone(), read(OpResult::Found(7))]),
            Vec::<String>::new()
        );
        let lost = find_violations(&[write.clone(), read(OpResult::NotFound)]);
        assert!(lost[0].starts_with("v2 keys: no order explains"), "{lost:?}");
        let late = op_record(Op::Set(8), 11, OpResult::Changed, 40, 4);
        assert_eq!(find_violations(&[write, late]), ["v2 keys: index 4 was given after 5"]);
    }

    #[test]
    fn a_write_with_an_unknown_outcome_may_be_read_later() {
        let unknown = OpRecord { key: 1, op: Op::Set(9), sent_us: 0, answered: None };
        let read = op_record(Op::Get, 20, OpResult::Found(9), 30, 0);
        assert_eq!(find_violations(&[unknown, read]), Vec::<String>::new());
    }
}
