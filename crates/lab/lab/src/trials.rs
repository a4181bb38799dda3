//! Trials: lines that are entered on a copy of the session, which is then thrown away.
//!
//! The runner of the session makes the copy, and drives a [`TrialRun`] on it. `lab why` asks for a trial
//! from inside the run. Time then stands at a fixed instant until the report is there, so the run is the
//! same however the copy is made and however long that takes.

use std::collections::VecDeque;

use bytes::Bytes;
use cluster::HostInput;
use host_query::{Expectation, LineOutcome, Survey, Trial, TrialLine, TrialReport, TrialStep};
use session_input::SessionInput;
use store_report::{KeyQuery, KeyQueryRange, KeyReply};

use crate::session::LOCAL_CONSOLES_MAX;
use crate::{Lab, LabEvent, Micros};

const SECOND_US: Micros = 1_000_000;
/// Lines are entered only at these intervals, and so regardless of the windows.
const POLL_US: Micros = 100_000;
/// A line that takes longer is interrupted by the next.
const LINE_US_MAX: Micros = 45 * SECOND_US;
/// The time for which [`Expectation::NoFailure`] watches a line.
const WATCH_US: Micros = 8 * SECOND_US;
const REPEAT_PAUSE_US: Micros = 3 * SECOND_US;
/// A command that ignores Ctrl-C for this long, as an editor does, ends the trial.
const INTERRUPT_US_MAX: Micros = 10 * SECOND_US;

/// The trials that hosts have asked for, the earliest first.
#[derive(Default)]
pub(crate) struct TrialRequests {
    open: VecDeque<TrialRequest>,
    /// This session is itself a copy, and so tries nothing.
    is_copy: bool,
}

struct TrialRequest {
    host: u16,
    call: u64,
    trial: Trial,
    due_us: Micros,
    /// Encoded. It is delivered when time moves on.
    report: Option<Bytes>,
}

impl TrialRequests {
    pub(crate) fn push(&mut self, host: u16, call: u64, trial: Trial, due_us: Micros) {
        let report = self.is_copy.then(Bytes::new);
        self.open.push_back(TrialRequest { host, call, trial, due_us, report });
    }

    /// Ctrl-C at a trial's instant discards its report. A page that abandons the trial for that key
    /// therefore has the same run as a replay, which completes it.
    pub(crate) fn discard_reports(&mut self) {
        self.open.iter_mut().filter_map(|it| it.report.as_mut()).for_each(Bytes::clear);
    }
}

impl Lab {
    /// The trial that must be finished before time can move on or an input be applied.
    pub fn due_trial(&self) -> Option<&Trial> {
        let request = self.trials.open.iter().find(|it| it.report.is_none())?;
        (request.due_us <= self.now()).then_some(&request.trial)
    }

    /// Takes the encoded report of [`Lab::due_trial`], which is empty if no copy could be made.
    pub fn finish_trial(&mut self, report: Bytes) {
        if let Some(request) = self.trials.open.iter_mut().find(|it| it.report.is_none()) {
            request.report = Some(report);
        }
    }

    /// Delivers the reports if time moves on to `limit`. Returns the instant of a trial until then.
    pub(crate) fn deliver_reports(&mut self, limit: Micros) -> Option<Micros> {
        while let Some(TrialRequest { host, call, report: Some(report), .. }) =
            self.trials.open.front()
            && limit > self.world.now()
        {
            self.world.tell_host(*host, HostInput::Tried { call: *call, report: report.clone() });
            self.trials.open.pop_front();
        }
        self.trials.open.front().map(|it| it.due_us).filter(|due_us| *due_us <= limit)
    }

    /// The state for [`TrialRun::add_survey`]. `look` asks a running member.
    pub fn survey(&mut self, mut look: impl FnMut(u16, &KeyQuery) -> Option<KeyReply>) -> Survey {
        self.catch_up();
        let query = KeyQuery { ranges: vec![KeyQueryRange::prefix(b"", 0)], ..KeyQuery::default() };
        let store = |actor| self.world.process(actor).is_alive().then(|| look(actor, &query))?;
        Survey {
            stores: (0..self.world.member_count() as u16).map(store).collect(),
            facts: self.diagnosis_facts(),
        }
    }
}

/// What a trial needs next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TrialNeed {
    /// Run the copy up to this time, and pass its events to [`TrialRun::observe`].
    RunUntil(Micros),
    Survey,
    /// The report is complete.
    Nothing,
}

/// A trial that is under way.
pub struct TrialRun {
    steps: VecDeque<TrialStep>,
    /// The terminal of the user's latest line.
    terminal: String,
    /// When the first of `steps` began.
    step_us: Micros,
    wake_us: Micros,
    /// The exec number of the line that was entered, and its outcome so far.
    entered: Option<(u64, LineOutcome)>,
    report: TrialReport,
}

impl TrialRun {
    pub fn begin(copy: &mut Lab, trial: Trial) -> TrialRun {
        copy.trials = TrialRequests { is_copy: true, ..TrialRequests::default() };
        let mut terminals = copy.record().iter().rev().filter_map(|input| match &input.what {
            SessionInput::Exec { host, .. } => Some(host.as_str()),
            _ => None,
        });
        let terminal = terminals.find(|host| copy.console_named(host).is_ok());
        let terminal = terminal.unwrap_or("client").to_string();

        // This also ends a half-typed command, which does not count as busy.
        let _ = copy.try_apply(SessionInput::Interrupt { host: terminal.clone() });
        TrialRun {
            steps: trial.steps.into(),
            terminal,
            step_us: copy.now(),
            wake_us: copy.now() + POLL_US,
            entered: None,
            report: TrialReport::default(),
        }
    }

    pub fn observe(&mut self, event: &LabEvent) {
        if let LabEvent::Done { exec, code, output, .. } = event
            && let Some((_, outcome)) = self.entered.as_mut().filter(|it| it.0 == *exec)
        {
            outcome.code = Some(*code);
            outcome.last_line = output.lines().last().unwrap_or_default().into();
        }
    }

    pub fn add_survey(&mut self, survey: Survey) {
        self.report.surveys.push(survey);
        self.steps.pop_front();
    }

    /// The encoded [`TrialReport`].
    pub fn report(&self) -> Bytes {
        primitives::encode(&self.report).into()
    }

    pub fn advance(&mut self, copy: &mut Lab) -> TrialNeed {
        while copy.now() >= self.wake_us {
            let line = match self.steps.front() {
                Some(TrialStep::Line(line)) => line.clone(),
                Some(TrialStep::Survey) => return TrialNeed::Survey,
                None => return TrialNeed::Nothing,
            };
            let terminal = match &line.machine {
                Some(machine) => format!("{machine}:{}", LOCAL_CONSOLES_MAX - 1),
                None => self.terminal.clone(),
            };
            let text = line.text.clone();
            let pause_us = match self.entered {
                Some(_) => self.check_line(copy, &terminal, line.expectation),
                None => self.enter_line(copy, terminal, line),
            };
            if pause_us.is_none() {
                self.steps.retain(|it| *it == TrialStep::Survey);
                self.report.failed = Some(text);
            }
            self.wake_us = copy.now() + pause_us.unwrap_or(0);
        }
        TrialNeed::RunUntil(self.wake_us)
    }

    /// Returns the time until the next look, or `None` if the trial has failed.
    fn enter_line(&mut self, copy: &mut Lab, host: String, line: TrialLine) -> Option<Micros> {
        let began_us = copy.now();
        if copy.prompt(&host).1.is_busy {
            copy.try_apply(SessionInput::Interrupt { host }).ok()?;
            return (began_us < self.step_us + INTERRUPT_US_MAX).then_some(POLL_US);
        }

        let exec = copy.try_exec(&host, &line.text).ok()?;
        let outcome = LineOutcome { text: line.text, began_us, ..LineOutcome::default() };
        self.entered = Some((exec, outcome));
        Some(if line.expectation == Expectation::NoFailure { WATCH_US } else { POLL_US })
    }

    /// The result is that of [`TrialRun::enter_line`].
    fn check_line(&mut self, copy: &Lab, terminal: &str, expected: Expectation) -> Option<Micros> {
        let now = copy.now();
        let (_, outcome) = self.entered.as_ref()?;
        let is_reading = copy.prompt(terminal).1.is_reading;
        let is_over = outcome.code.is_some() || now >= outcome.began_us + LINE_US_MAX;
        if !is_over && expected != Expectation::NoFailure {
            return Some(POLL_US);
        }

        let (_, outcome) = self.entered.take()?;
        let earlier = self.report.outcomes.iter().rfind(|it| it.text == outcome.text);
        let is_same =
            earlier.is_some_and(|it| it.code == outcome.code && it.last_line == outcome.last_line);
        let is_met = match expected {
            _ if outcome.code == Some(0) => true,
            Expectation::Anything => true,
            Expectation::Success => false,
            Expectation::NoFailure => outcome.code.is_none() && !is_reading,
            Expectation::NoWorse { .. } if is_same => true,
            Expectation::NoWorse { patience_s } => {
                if now < self.step_us + Micros::from(patience_s) * SECOND_US {
                    return Some(REPEAT_PAUSE_US);
                }
                false
            }
        };
        self.report.outcomes.push(outcome);
        self.steps.pop_front();
        self.step_us = now;
        is_met.then_some(0)
    }
}
