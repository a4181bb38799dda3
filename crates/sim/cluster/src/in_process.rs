//! Runs a world's actors in the same process: for native tests, `etcd-lab`, boot and replay.
//!
//! Natively, a panic in a member is caught and becomes that member's trap. In wasm a panic ends the
//! instance, so members that may trap run in separate instances (crate `lab-wasm`).

use std::panic::{AssertUnwindSafe, catch_unwind};

use member::{Input, Member};

use crate::trace::{TurnResult, TurnTrace};
use crate::world::{Batch, HostAnswer, HostTurn, MemberAnswer, Turn};
use crate::{Actor, HostInput, HostOutput, Micros};

/// Runs one member's batch. The turns before a trap count, the one that trapped has no outputs.
pub fn run_member(member: &mut Member, batch: Batch<Input>) -> MemberAnswer {
    let mut done: Vec<TurnResult> = Vec::with_capacity(batch.turns.len());
    let mut trap = None;
    for turn in &batch.turns {
        let inputs = turn.items.clone();
        // The owner drops a member that trapped, so its inconsistent state is never observed.
        match catch_unwind(AssertUnwindSafe(|| TurnResult::of(member, turn.time, inputs))) {
            Ok(turn) => done.push(turn),
            Err(panic) => {
                trap = Some(panic_text(panic.as_ref()));
                break;
            }
        }
    }
    MemberAnswer { actor: batch.actor, inputs: batch.turns, done, trap }
}

fn panic_text(panic: &(dyn std::any::Any + Send)) -> String {
    if let Some(text) = panic.downcast_ref::<&str>() {
        (*text).to_string()
    } else if let Some(text) = panic.downcast_ref::<String>() {
        text.clone()
    } else {
        "panic without a text".to_string()
    }
}

/// Runs one host's batch up to the end of the window, interleaved with the host's timers. If the
/// host gets blocked, the turns that are still due stay in `batch`.
pub fn run_host<H>(host: &mut H, batch: &mut Batch<HostInput>, end: Micros) -> HostAnswer
where
    H: Actor<Input = HostInput, Output = HostOutput> + ?Sized,
{
    let mut turns = Vec::new();
    let mut given: std::collections::VecDeque<Turn<HostInput>> =
        std::mem::take(&mut batch.turns).into();
    loop {
        let wake = host.next_wake().filter(|wake| *wake < end);
        let input = given.front().map(|turn| turn.time);
        let Some(time) = wake.into_iter().chain(input).min() else { break };
        let inputs = match given.front() {
            Some(turn) if turn.time == time => {
                given.pop_front().map(|turn| turn.items).unwrap_or_default()
            }
            _ => Vec::new(),
        };
        let trace = TurnTrace::begin(time, &inputs);
        let outputs = host.turn(time, inputs.clone());
        if host.is_blocked() {
            given.push_front(Turn { time, items: inputs });
            batch.turns = given.into();
            break;
        }

        let is_observation = |output: &HostOutput| {
            matches!(
                output,
                HostOutput::LineCall { .. }
                    | HostOutput::Observed(_)
                    | HostOutput::LineReport { .. }
                    | HostOutput::PartDone { .. }
                    | HostOutput::Echo { .. }
                    | HostOutput::HiddenLine { .. }
            )
        };
        let digest = if outputs.iter().any(is_observation) {
            trace.end(&outputs.iter().filter(|it| !is_observation(it)).collect::<Vec<_>>())
        } else {
            trace.end(&outputs)
        };
        turns.push(HostTurn { time, inputs, outputs, digest });
    }
    HostAnswer { actor: batch.actor, turns, next_wake: host.next_wake() }
}
