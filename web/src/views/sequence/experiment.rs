//! The election experiment: replays one moment with many seeds in a scratch conductor, kills the
//! leader in each run, and measures the time until the next one is elected.

use crate::session::branches::Branch;
use crate::session::conductor;
use crate::session::conductor::{Conductor, NO_DOWNLOAD};
use crate::session::handle::{Request, SessionHandle};
use crate::session::query::Query;
use crate::session::state::SessionState;
use draw::sequence::elections::{Election, election_after};
use frame::session::Seek;
use frame::{FromLab, ToLab, session};
use gloo::timers::callback::Timeout;
use js_sys::Date;
use primitives::Micros;
use session_input::{Action, Moment, ProcessAction, RecordedInput, SessionInput, SessionLog};
use std::cell::RefCell;
use std::rc::Rc;
use timeline::sequence::Sequence;
use yew::Callback;

pub(crate) const RUNS: usize = 200;
/// The members' Raft tick.
const TICK_US: Micros = 100_000;
/// A run ends without a leader after this many of the longest election timeout, in whole seconds.
const TIMEOUTS_MAX: u64 = 8;
const LIMIT_US_MIN: Micros = 15_000_000;
/// A run continues in steps of this fraction of its limit, until it has a leader.
const STEPS: u64 = 10;
/// An opened run continues for this long after the election, to show the leader's first messages.
const AFTERMATH_US: Micros = 250_000;

/// The shortest wall time between two updates of the plot.
const REPORT_MS: f64 = 150.0;

/// An experiment's starting point and its results so far.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Experiment {
    /// The number of the page's session.
    pub(crate) session: u64,
    pub(crate) branch: usize,
    pub(crate) moment: Moment,
    /// The branch up to that moment.
    log: Rc<SessionLog>,
    /// The leader at that moment, which every run kills.
    pub(crate) leader: Option<String>,
    pub(crate) limit_us: Micros,
    /// Run `n` has seed `n + 1`. It is `None` if no leader was elected within the limit.
    pub(crate) runs: Vec<Option<Election>>,
    pub(crate) phase: Phase,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Phase {
    /// The scratch conductor is replaying the session.
    Preparing,
    Running,
    Ended,
    Failed(String),
}

impl Experiment {
    fn new(session: u64, state: &SessionState) -> Experiment {
        let ticks = state.frame.members.iter().map(|member| member.election_timeout_ticks).max();
        let limit_us = Micros::from(ticks.unwrap_or(0)) * TICK_US * TIMEOUTS_MAX;
        Experiment {
            session,
            branch: state.branches.current,
            moment: state.moment(),
            log: Rc::new(state.branches.log().until(state.moment())),
            leader: None,
            limit_us: (limit_us / 1_000_000 * 1_000_000).max(LIMIT_US_MIN),
            runs: Vec::new(),
            phase: Phase::Preparing,
        }
    }

    pub(crate) fn is_active(&self) -> bool {
        matches!(self.phase, Phase::Preparing | Phase::Running)
    }

    /// The inputs that distinguish a run from the session.
    fn inputs_for_run(&self, run: usize) -> Vec<RecordedInput> {
        let kill =
            self.leader.clone().map(|member| Action::Member { kind: ProcessAction::Kill, member });
        let actions = [Action::Reseed { seed: run as u64 + 1 }].into_iter().chain(kill);
        actions
            .map(|it| RecordedInput { time_us: self.moment.time_us, what: SessionInput::Act(it) })
            .collect()
    }

    /// Adds a run to the page's session as a branch, and goes to just after its election.
    pub(crate) fn open_run(&self, session: &SessionHandle, run: usize) {
        let took_us =
            self.runs[run].as_ref().map_or(self.limit_us, |it| it.duration_us + AFTERMATH_US);
        let mut log = SessionLog { end_us: self.moment.time_us + took_us, ..(*self.log).clone() };
        log.inputs.extend(self.inputs_for_run(run));
        // The starting branch may have been removed since.
        let parent = self.branch.min(session.state().branches.all.len() - 1);
        let added = Branch { log: Rc::new(log), origin: Some((parent, self.moment)) };
        session.request(Request::OpenBranch { branch: added, plays: false });
    }
}

/// A running experiment. Dropping it ends its worker.
pub(crate) struct Runner {
    experiment: Experiment,
    /// The session's inputs up to the moment, and one that forces a checkpoint there.
    prefix: Vec<RecordedInput>,
    /// The time that the current run has reached.
    until_us: Micros,
    conductor: Option<Conductor>,
    report: Callback<Experiment>,
    reported_ms: f64,
}

impl Runner {
    /// Starts at the moment that the page shows. `report` receives the results so far.
    pub(crate) fn start(
        session: &SessionHandle,
        report: Callback<Experiment>,
    ) -> Rc<RefCell<Runner>> {
        let experiment = Experiment::new(session.connection().session_number(), &session.state());
        let until_us = experiment.moment.time_us;
        let mut prefix = experiment.log.inputs.clone();
        prefix.push(RecordedInput {
            time_us: until_us,
            what: SessionInput::StepBegins { id: String::new() },
        });
        let runner =
            Runner { experiment, prefix, until_us, conductor: None, report, reported_ms: 0.0 };
        let shared = Rc::new(RefCell::new(runner));
        let weak = Rc::downgrade(&shared);
        let receive = move |message| {
            weak.upgrade().inspect(|runner| runner.borrow_mut().receive(message));
        };
        let mut runner = shared.borrow_mut();
        match conductor::spawn("elections") {
            Ok(worker) => {
                runner.conductor = Some(Conductor::new(worker, receive));
                let options = runner.experiment.log.options.clone();
                let seek = runner.build_seek(Vec::new());
                runner.set_phase(Phase::Preparing);
                runner.send(&ToLab::Resume { options, workers: false, seek });
            }
            Err(text) => runner.set_phase(Phase::Failed(text)),
        }
        drop(runner);
        shared
    }

    /// Keeps the results so far.
    pub(crate) fn stop(&mut self) {
        if self.experiment.is_active() {
            self.set_phase(Phase::Ended);
        }
    }

    fn set_phase(&mut self, phase: Phase) {
        self.experiment.phase = phase;
        if !self.experiment.is_active() {
            // Deferred, because a listener must not be freed while it runs.
            let conductor = self.conductor.take();
            Timeout::new(0, move || drop(conductor)).forget();
        }
        self.reported_ms = Date::now();
        self.report.emit(self.experiment.clone());
    }

    fn send(&mut self, message: &ToLab) {
        if let Some(Err(text)) = self.conductor.as_ref().map(|it| it.send(message)) {
            self.set_phase(Phase::Failed(text));
        }
    }

    fn build_seek(&self, inputs: Vec<RecordedInput>) -> Box<Seek> {
        let inputs = [self.prefix.clone(), inputs].concat();
        let to = Moment { time_us: self.until_us, inputs: inputs.len() as u32 };
        Box::new(Seek { call: 1, inputs, to, steps: Vec::new() })
    }

    fn receive(&mut self, message: Result<FromLab, String>) {
        match message {
            _ if !self.experiment.is_active() => {}
            Ok(FromLab::Ready) => self.send(&elections_until(self.until_us)),
            Ok(FromLab::Timeline { answer, .. }) => match primitives::decode(&answer) {
                Ok(sequence) => self.advance(&sequence),
                Err(text) => self.set_phase(Phase::Failed(text)),
            },
            Ok(FromLab::Session(session::Event::Trapped { text })) => {
                self.set_phase(Phase::Failed(text.unwrap_or(NO_DOWNLOAD.into())))
            }
            Ok(FromLab::Fatal(text)) | Err(text) => self.set_phase(Phase::Failed(text)),
            Ok(_) => {}
        }
    }

    /// Reads the result of the last step, and continues this run or starts the next.
    fn advance(&mut self, sequence: &Sequence) {
        let Experiment { moment: Moment { time_us: start_us, .. }, limit_us, .. } = self.experiment;
        let election = election_after(sequence, start_us);
        if self.experiment.phase == Phase::Preparing {
            let leader = sequence.leader_at(start_us).map(|it| usize::from(it.lane));
            self.experiment.leader = leader.map(|lane| sequence.lanes[lane].name.clone());
            self.set_phase(Phase::Running);
        } else if election.is_some() || self.until_us >= start_us + limit_us {
            self.experiment.runs.push(election);
            self.until_us = start_us;
            if self.experiment.runs.len() == RUNS {
                return self.set_phase(Phase::Ended);
            } else if Date::now() - self.reported_ms > REPORT_MS {
                self.set_phase(Phase::Running);
            }
        }
        self.until_us += limit_us / STEPS;
        let inputs = self.experiment.inputs_for_run(self.experiment.runs.len());
        self.send(&ToLab::Seek(self.build_seek(inputs)));
        self.send(&elections_until(self.until_us));
    }
}

fn elections_until(end_us: Micros) -> ToLab {
    timeline::sequence::Query { end_us, elections_only: true }.into_message(1)
}
