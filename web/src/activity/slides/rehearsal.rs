//! Plays a part once out of sight, in lock-step with the conductor, and records each step. Pure.
//!
//! Time stands after each step, while [`Effect::Describe`] finds out what its slides show.

use super::update::{SlidesEvent, SlidesUpdate};
use crate::activity::event::SessionEvent;
use crate::activity::guide::player::{ConsoleStatus, Player, SETTLE_COMMAND, cues};
use crate::activity::update::{Effect, Input};
use crate::session::HOST;
use crate::terminal::console::Block;
use crate::terminal::console::transcript::Line;
use crate::views::{Share, Tab, View};
use board::whiteboard::{Answers, Logs};
use draw::Caption;
use draw::registry::KeyPicture;
use frame::ToLab;
use lesson_data::presentation::{Picture, Schedule, Script, Span, Step};
use lesson_data::{CTRL_C, CTRL_D, HighlightTarget};
use primitives::Micros;
use session_format::demonstration::is_hidden;
use session_input::{Action, Moment, SessionInput, SessionLog};
use std::collections::VecDeque;
use std::rc::Rc;

/// How long time runs on after a step's last command, and after one that sets off Kubernetes' controllers.
const SETTLE_US: Micros = 700_000;
const LONG_SETTLE_US: Micros = 3_000_000;
/// How long a step's goals may take after its solution, and then its experiment.
const GOALS_US_MAX: Micros = 120_000_000;
const EXPERIMENT_US_MAX: Micros = 10_000_000;
/// A teacher's command that has not ended by then, such as a watch, is interrupted.
const COMMAND_US_MAX: Micros = 900_000_000;

/// A script's run.
#[derive(Debug)]
pub(crate) struct Performance {
    script: Rc<Script>,
    pub(crate) log: Rc<SessionLog>,
    /// One for each step.
    pub(crate) records: Vec<Record>,
    /// False if it has commands that bypass the terminal.
    pub(super) has_shell: bool,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Record {
    pub(crate) span: Span,
    /// The moment of the question.
    pub(crate) asked: Moment,
    pub(crate) view: ViewFacts,
    pub(crate) description: Description,
    /// Whether the drawn logs can occur.
    pub(crate) verdict: String,
    /// The step does not give the outcome for which it was written.
    pub(crate) has_failed: bool,
}

/// What the stage shows for a step.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct ViewFacts {
    pub(crate) is_diagram: bool,
    /// The diagram has no machines, and so it is narrow.
    pub(crate) is_ring: bool,
    pub(crate) has_headline: bool,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Description {
    /// The commands before the question and after it, each with its output.
    pub(crate) commands: [Vec<Vec<Line>>; 2],
    /// The commands that the question is about.
    pub(crate) asked: Vec<Line>,
    pub(crate) told: Told,
}

/// The lab's own account of a step.
#[derive(Clone, Debug, Default)]
pub(crate) enum Told {
    #[default]
    Nothing,
    Replay(Rc<draw::Replay>),
    /// The steps in which Inside follows the request.
    Inside(Vec<Caption>),
    /// The same for the writes under `/registry`.
    Writes(Vec<Caption>),
}

impl Told {
    pub(super) fn sentences(&self) -> Vec<Caption> {
        let language = crate::browser::language::current_language();
        match self {
            Told::Nothing => Vec::new(),
            Told::Replay(it) => (0..it.step_count()).map(|at| it.caption(at, &language)).collect(),
            Told::Inside(steps) | Told::Writes(steps) => steps.clone(),
        }
    }
}

/// The view that can tell what a step has done.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Teller {
    Diagram,
    Inside,
    Registry,
}

/// A step that has just run.
#[derive(Clone)]
pub(crate) struct Subject {
    pub(crate) step: Step,
    pub(crate) teller: Option<Teller>,
    /// As in [`Description::commands`].
    pub(crate) blocks: [Vec<Rc<Block>>; 2],
    pub(crate) since_us: Micros,
}

impl Performance {
    /// The run of a script that needs no rehearsal.
    pub(super) fn scheduled(script: &Rc<Script>, has_shell: bool) -> Option<Performance> {
        let Schedule { log, spans } = script.schedule(has_shell)?;
        let record = |span: Span| Record { span, asked: span.start, ..Record::default() };
        let records = spans.into_iter().map(record).collect();
        Some(Performance { script: Rc::clone(script), log: Rc::new(log), records, has_shell })
    }

    /// The same run with the steps of another script, if that plays alike.
    pub(super) fn for_script(&self, script: &Rc<Script>) -> Option<Performance> {
        let mut moment =
            self.records.first().filter(|_| plays_alike(&self.script, script))?.span.start;
        let mut played =
            self.script.steps.iter().zip(&self.records).filter(|it| !it.0.solution.is_empty());
        let record = |step: &Step| {
            if step.solution.is_empty() {
                let span = Span { start: moment, end: moment };
                return Some(Record {
                    span,
                    asked: moment,
                    verdict: describe_logs(step),
                    ..Record::default()
                });
            }
            played.next().map(|it| it.1.clone()).inspect(|it| moment = it.span.end)
        };
        let records = script.steps.iter().map(record).collect::<Option<_>>()?;
        Some(Performance {
            script: Rc::clone(script),
            log: Rc::clone(&self.log),
            records,
            has_shell: self.has_shell,
        })
    }
}

/// Whether two scripts differ only in their words, and in steps that run nothing.
pub(super) fn plays_alike(own: &Script, other: &Script) -> bool {
    fn played(script: &Script) -> impl Iterator<Item = impl PartialEq> {
        let steps = script.steps.iter().filter(|it| !it.solution.is_empty());
        steps.map(|it| {
            (
                &it.solution,
                &it.step,
                &it.highlights,
                &it.picture,
                it.lead_lines,
                &it.why,
                &it.output_hashes,
            )
        })
    }
    (&own.options, &own.opening, &own.setup) == (&other.options, &other.opening, &other.setup)
        && played(own).eq(played(other))
}

fn describe_logs(step: &Step) -> String {
    let Picture::Logs(text) = &step.picture else { return String::new() };
    let language = crate::browser::language::current_language();
    match Logs::parse(text) {
        Ok(logs) => {
            let answers = Answers::new(&logs);
            draw::whiteboard::describe_possibility(&answers, &answers.possibility(), &language)
        }
        Err(error) => error.to_string(),
    }
}

#[derive(Clone, Debug)]
enum Task {
    /// Enters lines one after the other. The flag hides them.
    Type(Vec<String>, bool),
    /// Enters lines at once, and does not wait for them.
    Paste(String),
    /// Runs until a time of the recording.
    RunUntil(Micros),
    /// Runs for a while, unless a line has paused time.
    Settle(Micros),
    /// Begins the step with this index. A recorded one has the time of its first line.
    Begin(usize),
    Ask,
    AwaitGoals,
    End,
}

/// What the running task waits for.
#[derive(Clone, Debug)]
enum Wait {
    Ready,
    Lines {
        player: Player,
        since_us: Micros,
    },
    Time(Micros),
    /// The answer to this call, and else the next frame.
    Goals {
        call: Option<u64>,
        since_us: Micros,
        met_us: Option<Micros>,
        checked_us: Micros,
    },
    Begun(u64),
    Description(Option<Teller>),
}

#[derive(Clone, Debug)]
pub(super) struct Rehearsal {
    pub(super) script: Rc<Script>,
    tasks: VecDeque<Task>,
    wait: Option<Wait>,
    records: Vec<Record>,
    /// How much later than in its recording the script runs, because of the teacher's changes.
    delay_us: Micros,
    /// The id of the terminal's last block when the step began, and at its question.
    last_blocks: [Option<u64>; 2],
}

impl Rehearsal {
    pub(super) fn new(script: Rc<Script>) -> Rehearsal {
        let mut tasks = VecDeque::new();
        // A recording waits for its first command anyway, and another line would change its run.
        let first = script.steps.iter().find(|it| !it.solution.is_empty());
        if !script.setup.is_empty() || first.is_none_or(|it| cues(&it.solution).is_empty()) {
            let lines = [&[SETTLE_COMMAND.into()], &script.setup[..]].concat();
            tasks.extend([Task::Type(lines, true), Task::Settle(SETTLE_US)]);
        } else if let Some(cue) = first.and_then(|it| cues(&it.solution).into_iter().next()) {
            tasks.push_back(Task::RunUntil(cue.until_us));
        }

        for (at, step) in script.steps.iter().enumerate() {
            tasks.push_back(Task::Begin(at));
            let timed = cues(&step.solution);
            if let Some((_, rest)) = timed.split_first() {
                tasks.push_back(Task::Ask);
                for cue in rest {
                    tasks.extend([Task::Paste(cue.lines.clone()), Task::RunUntil(cue.until_us)]);
                }
                tasks.push_back(Task::AwaitGoals);
            } else if !step.solution.is_empty() {
                let (lead, rest) = step.solution.split_at(step.lead_lines.min(step.solution.len()));
                if !lead.is_empty() {
                    tasks.extend([Task::Type(lead.into(), false), Task::Settle(SETTLE_US / 2)]);
                }
                // Without goals, nothing else waits for an election.
                let is_slow = step.step.goals.is_empty()
                    || step.highlights.contains(&HighlightTarget::RegistrySquares);
                let settle = Task::Settle(if is_slow { LONG_SETTLE_US } else { SETTLE_US });
                tasks.extend([Task::Ask, Task::Type(rest.into(), false), Task::AwaitGoals, settle]);
            }
            tasks.push_back(Task::End);
        }
        let (records, delay_us, last_blocks) = Default::default();
        Rehearsal { script, tasks, wait: Some(Wait::Ready), records, delay_us, last_blocks }
    }

    pub(super) fn progress(&self) -> usize {
        self.records.len()
    }

    /// Inside seeks to the moments of the request that it follows.
    pub(super) fn wants_lock_step(&self) -> bool {
        !matches!(self.wait, Some(Wait::Description(Some(Teller::Inside))))
    }

    /// The time of a recording's first command, which the new session must not pass.
    pub(super) fn first_stop_us(&self) -> Option<Micros> {
        if let Some(Task::RunUntil(time_us)) = self.tasks.front() { Some(*time_us) } else { None }
    }

    fn step(&self) -> &Step {
        &self.script.steps[self.records.len().saturating_sub(1)]
    }

    pub(super) fn on_line_entered(&mut self, update: &SlidesUpdate<'_>, call: u64) {
        if let Some(Wait::Lines { player, .. }) = &mut self.wait {
            player.mark_entered(call, ConsoleStatus::of(&update.state.session.frame));
        }
    }

    pub(super) fn on_described(&mut self, description: Description) {
        if let (Some(Wait::Description(_)), Some(record)) = (&self.wait, self.records.last_mut()) {
            (record.description, self.wait) = (description, None);
        }
    }

    pub(super) fn on_session_event(&mut self, update: &mut SlidesUpdate<'_>, event: &SessionEvent) {
        let frame = Rc::clone(&update.state.session.frame);
        let has_experiment =
            self.script.steps.get(self.records.len().wrapping_sub(1)).is_some_and(|it| {
                it.step.saves.iter().any(|it| it.0 == practice::Experiment::SAVED_NAME)
            });
        let is_over = match (&mut self.wait, event) {
            (Some(Wait::Ready), SessionEvent::Ready) => true,
            (Some(Wait::Time(until_us)), SessionEvent::Frame(now_us)) => {
                frame.held && now_us >= until_us
            }
            (Some(Wait::Begun(own)), SessionEvent::Evaluation(call, _)) => own == call,
            (Some(Wait::Lines { player, since_us }), event) => {
                match event {
                    SessionEvent::LineUnfinished => player.mark_unfinished(),
                    SessionEvent::LineConsumed(call) => player.mark_consumed(*call),
                    SessionEvent::CommandFinished(..) => player.mark_ended(),
                    SessionEvent::Frame(now_us) if *now_us > *since_us + COMMAND_US_MAX => {
                        *since_us = *now_us;
                        update.push(Effect::Input(Input::Interrupt { host: HOST.into() }));
                    }
                    SessionEvent::Frame(_) => type_next_line(update, player),
                    _ => {}
                }
                player.is_done()
            }
            (
                Some(Wait::Goals { call: call @ None, checked_us, .. }),
                SessionEvent::Frame(now_us),
            ) => {
                if frame.held || now_us > checked_us {
                    *call = Some(check_goals(update));
                }
                false
            }
            (
                Some(Wait::Goals { call, since_us, met_us, checked_us }),
                SessionEvent::Evaluation(own, result),
            ) if *call == Some(*own) => {
                let now_us = frame.time_us;
                (*call, *checked_us) = (None, now_us);
                let evaluation = result.as_ref().ok();
                if evaluation.is_some_and(|it| it.goals.iter().all(|goal| goal.met)) {
                    met_us.get_or_insert(now_us);
                }
                let is_shown =
                    evaluation.and_then(|it| practice::Experiment::evidence(&it.saves)).is_some();
                let is_over = frame.held
                    || evaluation.is_none()
                    || met_us.map_or(now_us > *since_us + GOALS_US_MAX, |met_us| {
                        is_shown || !has_experiment || now_us > met_us + EXPERIMENT_US_MAX
                    });
                let has_failed = met_us.is_none();
                self.records.last_mut().into_iter().for_each(|it| it.has_failed = has_failed);
                is_over
            }
            _ => false,
        };
        self.wait.take_if(|_| is_over);
    }

    /// Starts the tasks that are due. Returns the run once the last is over.
    pub(super) fn advance(&mut self, update: &mut SlidesUpdate<'_>) -> Option<Performance> {
        while self.wait.is_none() && update.state.session.seeking.is_none() {
            let Some(task) = self.tasks.pop_front() else {
                let session = &update.state.session;
                let log = Rc::new(session.branch_log(session.branches.current));
                let records = std::mem::take(&mut self.records);
                return Some(Performance {
                    script: Rc::clone(&self.script),
                    log,
                    records,
                    has_shell: true,
                });
            };
            self.wait = self.start(update, task);
        }
        None
    }

    fn start(&mut self, update: &mut SlidesUpdate<'_>, task: Task) -> Option<Wait> {
        let session = &update.state.session;
        let now = session.moment();
        let is_held = session.frame.held;
        let last_block = update.state.terminal.console.blocks.last().map(|it| it.id);
        match task {
            Task::Type(lines, is_quiet) => {
                let mut player = Player::new(&lines, is_quiet);
                type_next_line(update, &mut player);
                Some(Wait::Lines { player, since_us: now.time_us })
            }
            Task::Paste(lines) => {
                if is_hidden(&lines) {
                    let input = SessionInput::setup(HOST.into(), lines);
                    update.send(ToLab::Input { call: update.next_call(), input });
                } else if !lines.is_empty() {
                    update.push(Effect::EnterLine(lines, |it| SlidesEvent::LineEntered(it).into()));
                }
                None
            }
            Task::RunUntil(time_us) => run_until(update, time_us + self.delay_us),
            Task::Settle(_) if is_held => None,
            Task::Settle(time_us) => {
                run_until(update, (now.time_us + time_us).next_multiple_of(1000))
            }
            Task::Begin(at) => self.begin(update, at, last_block),
            Task::Ask => {
                self.last_blocks[1] = last_block;
                self.records.last_mut()?.asked = now;
                None
            }
            Task::AwaitGoals if self.step().step.goals.is_empty() => None,
            Task::AwaitGoals => {
                let since_us = now.time_us;
                let call = Some(check_goals(update));
                Some(Wait::Goals { call, since_us, met_us: None, checked_us: since_us })
            }
            Task::End => self.end(update),
        }
    }

    fn begin(
        &mut self,
        update: &mut SlidesUpdate<'_>,
        at: usize,
        last_block: Option<u64>,
    ) -> Option<Wait> {
        let step = &self.script.steps[at];
        let start = update.state.session.moment();
        self.last_blocks = [last_block; 2];
        let span = Span { start, end: start };
        self.records.push(Record { span, asked: start, ..Record::default() });

        if let Some(cue) = cues(&step.solution).first() {
            self.delay_us = self.delay_us.max(start.time_us.saturating_sub(cue.until_us));
            self.delay_us = self.delay_us.next_multiple_of(1000);
            self.tasks.push_front(Task::RunUntil(cue.until_us));
        }
        let call = update.next_call();
        let has_goals = !step.step.goals.is_empty();
        has_goals.then(|| {
            update.send(ToLab::NamedStep {
                call,
                id: step.id.clone(),
                step: step.step.clone().into(),
            });
            Wait::Begun(call)
        })
    }

    fn end(&mut self, update: &mut SlidesUpdate<'_>) -> Option<Wait> {
        let step = self.step().clone();
        let state = &mut *update.state;
        state.show_highlights(&step.highlights);
        let shown = state.view();
        let tab = state.page.tab;
        let is_survey = tab.is_some_and(Tab::is_diagnosis) || state.session.subjects.has_revisions;
        let has_diagram =
            shown == View::Members && !is_survey && tab.is_none_or(|it| it.share() == Share::Half);
        let teller = match tab {
            _ if step.picture != Picture::Stage => None,
            _ if has_diagram => Some(Teller::Diagram),
            Some(Tab::Inside) => Some(Teller::Inside),
            None if shown == View::Registry && state.page.key_picture == KeyPicture::Squares => {
                Some(Teller::Registry)
            }
            _ => None,
        };

        let record = self.records.last_mut()?;
        record.span.end = state.session.moment();
        record.view = ViewFacts {
            is_diagram: has_diagram && tab.is_none(),
            is_ring: !state.session.has_machines(),
            has_headline: is_survey || tab == Some(Tab::Inside),
        };
        let log = state.session.branches.log();
        let has_changed = |(line, hash): &(String, u16)| {
            let mut inputs = (0..).zip(&log.inputs).skip(record.span.start.inputs as usize);
            let index = inputs.find(|it| it.1.what.command().as_ref() == Some(line)).map(|it| it.0);
            index.and_then(|at| log.results.get(&at)).is_some_and(|it| it.output_hash != *hash)
        };
        record.has_failed |= step.output_hashes.iter().any(has_changed);
        if step.solution.is_empty() {
            return None;
        }

        let blocks = &state.terminal.console.blocks;
        let [first, asked] = self
            .last_blocks
            .map(|last| blocks.iter().rposition(|it| Some(it.id) == last).map_or(0, |at| at + 1));
        let blocks = [blocks[first.min(asked)..asked].to_vec(), blocks[asked..].to_vec()];
        let since_us = record.asked.time_us;
        update.push(Effect::Describe(Box::new(Subject { step, teller, blocks, since_us })));
        Some(Wait::Description(teller))
    }
}

fn check_goals(update: &mut SlidesUpdate<'_>) -> u64 {
    let call = update.next_call();
    update.send(ToLab::EvaluateStep { call });
    call
}

fn run_until(update: &mut SlidesUpdate<'_>, time_us: Micros) -> Option<Wait> {
    let frame = &update.state.session.frame;
    if frame.held && frame.time_us >= time_us {
        return None;
    }
    update.send(ToLab::StopAt { time_us: Some(time_us) });
    update.act(Action::Run { until_ms: time_us / 1000 });
    Some(Wait::Time(time_us))
}

fn type_next_line(update: &mut SlidesUpdate<'_>, player: &mut Player) {
    let status = ConsoleStatus::of(&update.state.session.frame);
    let Some(line) = player.next_line(status) else { return };

    // The line goes first, so that it is entered while time still stands.
    let host = HOST.into();
    let mut call = 0;
    match line.as_str() {
        CTRL_C => update.push(Effect::Input(Input::Interrupt { host })),
        CTRL_D => update.push(Effect::Input(Input::EndOfFile { host })),
        _ if player.is_quiet => {
            call = update.next_call();
            update.send(ToLab::Input { call, input: SessionInput::setup(host, line) });
        }
        _ => update.push(Effect::EnterLine(line, |it| SlidesEvent::LineEntered(it).into())),
    }
    player.mark_entered(call, status);
    update.resume_time();
}
