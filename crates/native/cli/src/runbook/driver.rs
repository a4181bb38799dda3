//! Connects a [`Runner`] to a session in this process, and records the result of each block.

use std::collections::BTreeMap;

use lab::{InProcess, LabEvent, Micros};
use runbook::{Effect, Input, Note, Runner};

/// The output that is kept of each command.
const OUTPUT_BYTES_MAX: usize = 8 << 20;

#[derive(Default)]
pub(super) struct StepRecord {
    pub(super) text: String,
    pub(super) output: String,
    pub(super) failure: Option<i32>,
}

#[derive(Default)]
pub(super) struct BlockRecord {
    pub(super) steps: BTreeMap<usize, StepRecord>,
    pub(super) notes: Vec<Note>,
    pub(super) has_timed_out: bool,
    pub(super) has_ended: bool,
    has_settled: bool,
}

pub(super) type Records = BTreeMap<u32, BlockRecord>;

pub(super) struct Driver {
    cluster: InProcess,
    runner: Runner,
    /// The runner's call and terminal for each of the lab's lines.
    calls: BTreeMap<u64, (u32, u8)>,
    pub(super) records: Records,
}

impl Driver {
    pub(super) fn new(cluster: InProcess, runner: Runner) -> Driver {
        Driver { cluster, runner, calls: BTreeMap::new(), records: Records::new() }
    }

    /// Runs a block until only its streams are left, or stops it after the timeout.
    pub(super) fn run_block(
        &mut self,
        block: u32,
        start: Input,
        timeout_us: Micros,
    ) -> Result<(), String> {
        self.record(block);
        self.send(start)?;
        if !self.run_until(timeout_us, |records| records[&block].has_settled)? {
            self.record(block).has_timed_out = true;
            self.send(Input::Stop { block })?;
        }
        Ok(())
    }

    /// Returns whether the condition held within that time.
    pub(super) fn run_until(
        &mut self,
        limit_us: Micros,
        holds: impl Fn(&Records) -> bool,
    ) -> Result<bool, String> {
        let deadline = self.cluster.lab().now().saturating_add(limit_us);
        while !holds(&self.records) {
            let mut events = self.cluster.take_events();
            while events.is_empty() {
                if !self.cluster.run_window(deadline) {
                    return Ok(false);
                }
                events = self.cluster.take_events();
            }
            for event in events {
                let input = match event {
                    LabEvent::Output { exec, text, .. } => {
                        self.calls.get(&exec).map(|&(_, terminal)| Input::Output { terminal, text })
                    }
                    LabEvent::Done { exec, code, .. } => {
                        self.calls.get(&exec).map(|&(call, _)| Input::Done { call, code })
                    }
                    _ => None,
                };
                input.map(|input| self.send(input)).transpose()?;
            }
        }
        Ok(true)
    }

    pub(super) fn send(&mut self, input: Input) -> Result<(), String> {
        for effect in self.runner.step(input) {
            match effect {
                Effect::Exec { call, terminal, host, line } => {
                    self.calls.insert(self.cluster.lab_mut().exec(&host, &line)?, (call, terminal));
                }
                Effect::Interrupt { host } => self.cluster.lab_mut().interrupt(&host)?,
                Effect::Started { block, step, text } => self.step(block, step).text = text,
                Effect::Output { block, step, text } => {
                    let output = &mut self.step(block, step).output;
                    if output.len() < OUTPUT_BYTES_MAX {
                        output.push_str(&text);
                    }
                }
                Effect::Failed { block, step, code } => self.step(block, step).failure = Some(code),
                Effect::Note { block, note } => {
                    let notes = &mut self.record(block).notes;
                    if !notes.contains(&note) {
                        notes.push(note);
                    }
                }
                Effect::Settled { block } => self.record(block).has_settled = true,
                Effect::Ended { block } => self.record(block).has_ended = true,
            }
        }
        Ok(())
    }

    fn record(&mut self, block: u32) -> &mut BlockRecord {
        self.records.entry(block).or_default()
    }

    fn step(&mut self, block: u32, step: usize) -> &mut StepRecord {
        self.record(block).steps.entry(step).or_default()
    }
}
