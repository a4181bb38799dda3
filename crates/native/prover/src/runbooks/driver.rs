//! Connects a [`Runner`] to a session in this process, and records the result of each block.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use anyhow::Result;
use lab::{InProcess, LabEvent, Micros};
use runbook::{Comparison, Definitions, Effect, Input, Note, Runner, Step};
use world_view::Outcome;

/// The output that is kept of each command.
const OUTPUT_BYTES_MAX: usize = 8 << 20;
/// Enough for a client to try its other endpoints.
const FAILOVER_US: Micros = 3_000_000;

#[derive(Default)]
pub struct StepRecord {
    pub text: String,
    pub output: String,
    pub failure: Option<i32>,
    /// The endpoint that a stream keeps trying in silence, and the error.
    pub unreachable: Option<String>,
    /// The lab's line for the step, while that runs.
    exec: Option<u64>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Timeout {
    Virtual,
    Real,
}

#[derive(Default)]
pub struct BlockRecord {
    pub steps: BTreeMap<usize, StepRecord>,
    pub notes: Vec<Note>,
    pub timeout: Option<Timeout>,
    pub has_ended: bool,
    has_settled: bool,
}

impl BlockRecord {
    /// The indexes of the steps that have run, and have not printed their samples.
    pub fn find_contradictions(&self, steps: &[Step], comparison: &Comparison) -> Vec<usize> {
        let ran = Vec::from_iter(self.steps.iter().map(|(at, it)| (&steps[*at], &*it.output)));
        let numbered = self.steps.keys().enumerate();
        numbered
            .filter(|(last, _)| !comparison.accepts(&ran[..=*last]))
            .map(|(_, at)| *at)
            .collect()
    }
}

pub type Records = BTreeMap<u32, BlockRecord>;

pub struct Driver {
    cluster: InProcess,
    runner: Runner,
    /// The real time that one wait may take. A busy loop lets virtual time pass only slowly.
    real_timeout: Duration,
    /// The runner's call and terminal for each of the lab's lines.
    calls: BTreeMap<u64, (u32, u8)>,
    /// The block and step of each line that runs in another terminal.
    streams: BTreeMap<u64, (u32, usize)>,
    pub records: Records,
}

impl Driver {
    pub fn new(cluster: InProcess, runner: Runner, real_timeout: Duration) -> Driver {
        Driver {
            cluster,
            runner,
            real_timeout,
            calls: BTreeMap::new(),
            streams: BTreeMap::new(),
            records: Records::new(),
        }
    }

    pub fn definitions(&self) -> &Definitions {
        self.runner.definitions()
    }

    /// Runs a block until only its streams are left, or stops it after the timeout.
    pub fn run_block(&mut self, block: u32, start: Input, timeout_us: Micros) -> Result<()> {
        self.record(block);
        self.send(start)?;
        if let Some(timeout) = self.run_until(timeout_us, |records| records[&block].has_settled)? {
            self.record(block).timeout = Some(timeout);
            self.send(Input::Stop { block })?;
        }
        // A watch waits for ever for a dead endpoint, and prints nothing.
        if !self.find_unreachable(block).is_empty() {
            self.run_until(FAILOVER_US, |_| false)?;
            for (step, error) in self.find_unreachable(block) {
                self.step(block, step).unreachable = Some(error);
            }
        }
        Ok(())
    }

    /// The block's running commands that have printed nothing, and whose latest call has failed.
    fn find_unreachable(&self, block: u32) -> Vec<(usize, String)> {
        let find = |(at, step): (&usize, &StepRecord)| {
            let call = self.cluster.lab().world().last_call_of_line(step.exec?)?;
            let is_stuck = call.outcome == Outcome::Failed && step.output.is_empty();
            is_stuck.then(|| (*at, format!("{}: {}", call.endpoint, call.reason)))
        };
        self.records[&block].steps.iter().filter_map(find).collect()
    }

    /// Returns the limit that was reached, if the condition did not hold in time.
    pub fn run_until(
        &mut self,
        limit_us: Micros,
        holds: impl Fn(&Records) -> bool,
    ) -> Result<Option<Timeout>> {
        let started = Instant::now();
        let deadline = self.cluster.lab().now().saturating_add(limit_us);
        while !holds(&self.records) {
            let events = self.cluster.take_events();
            if started.elapsed() > self.real_timeout && events.is_empty() {
                return Ok(Some(Timeout::Real));
            } else if events.is_empty() && !self.cluster.run_window(deadline) {
                return Ok(Some(Timeout::Virtual));
            }
            for event in events {
                let input = match event {
                    LabEvent::Hint { exec, tip } => {
                        self.calls.get(&exec).map(|&(_, terminal)| Input::Remark {
                            terminal,
                            tip: Some(tip.text.to_string()),
                            program: None,
                            code: None,
                            has_exited: false,
                        })
                    }
                    LabEvent::Output { exec, text, .. } => {
                        self.calls.get(&exec).map(|&(_, terminal)| Input::Output { terminal, text })
                    }
                    LabEvent::Done { exec, code, report, .. } => {
                        self.send_line_report(exec, report)?;
                        if let Some((block, step)) = self.streams.remove(&exec) {
                            self.step(block, step).exec = None;
                        }
                        self.calls.get(&exec).map(|&(call, _)| Input::Done { call, code })
                    }
                    _ => None,
                };
                input.map(|input| self.send(input)).transpose()?;
            }
        }
        Ok(None)
    }

    fn send_line_report(
        &mut self,
        exec: u64,
        report: Option<Box<host_query::LineReport>>,
    ) -> Result<()> {
        let Some((report, &(_, terminal))) = report.zip(self.calls.get(&exec)) else {
            return Ok(());
        };
        let (program, code) = report.hidden_failure.unzip();
        self.send(Input::Remark {
            terminal,
            tip: None,
            program,
            code,
            has_exited: report.has_exited,
        })
    }

    pub fn send(&mut self, input: Input) -> Result<()> {
        let mut started = None;
        for effect in self.runner.step(input) {
            match effect {
                Effect::Exec { call, terminal, host, line } => {
                    let exec = self.cluster.lab_mut().try_exec(&host, &line)?;
                    self.calls.insert(exec, (call, terminal));
                    if let Some((block, step)) = started.take().filter(|_| terminal != 0) {
                        self.step(block, step).exec = Some(exec);
                        self.streams.insert(exec, (block, step));
                    }
                }
                Effect::Interrupt { host } => {
                    self.cluster.lab_mut().try_apply(lab::SessionInput::Interrupt { host })?;
                }
                Effect::Lines { .. } => {}
                Effect::Started { block, step, text } => {
                    self.step(block, step).text = text;
                    started = Some((block, step));
                }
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
