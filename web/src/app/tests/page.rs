//! A page without a DOM: the real reducer and rules, with effects carried out on a model of the lab.
//!
//! In that model a goal's check is a line that must have run in the step, and so is an experiment.

use crate::activity::Activity;
use crate::activity::drill::DrillState;
use crate::activity::event::{ActivityEvent, SessionEvent, Signal};
use crate::activity::handle::PageRequest;
use crate::activity::learner::assignment::AssignmentEvent;
use crate::activity::learner::next::LastActivity;
use crate::activity::learner::{Learner, StorageRetention};
use crate::activity::lesson::sequence::Onward;
use crate::activity::lesson::update::LessonEvent;
use crate::activity::lesson::{LessonState, Run};
use crate::activity::link::Link;
use crate::activity::puzzle::update::PuzzleEvent;
use crate::activity::rules::update;
use crate::activity::slides::update::SlidesEvent;
use crate::activity::state::State;
use crate::activity::update::{Effect, Environment};
use crate::activity::workbench::Event;
use crate::activity::workbench::terminal::TerminalEvent;
use crate::browser::storage::{Browser, Stores};
use crate::place::presenting::describe::describe_commands;
use crate::session::HOST;
use crate::session::branches::{BranchEvent, Branches, PendingSeek, Recording, SeekTarget};
use crate::session::params::{LessonLink, Params, to_query_string};
use crate::session::state::Position;
use crate::session::stored::{self, Claim, Summary};
use crate::widgets::ByIdentity;
use board::{Board, Puzzle, Verdict};
use drills::Pattern;
use frame::session::SeekResult;
use frame::{FromLab, ToLab, session};
use host_query::{Goal, GoalView, Step, StepEvaluation, Value};
use lesson_data::presentation::{
    self, Content, Kind, Motion, Picture, Presentation, Script, Subject,
};
use lesson_data::{CardText, Lesson, LessonCard, LessonStep, Question};
use practice::{Experiment, Guidance};
use session_format::{Session, file};
use session_input::{Moment, RecordedInput, SessionInput};
use std::cell::Cell;
use std::collections::VecDeque;
use std::rc::Rc;
use world_view::Frame;

pub(super) const STEPS: [&str; 3] = ["a", "b", "c"];
pub(super) const PUZZLE: &str = "vote";

fn step(id: &str) -> Step {
    Step {
        saves: vec![(Experiment::SAVED_NAME.into(), format!("get {id}"))],
        goals: vec![Goal { check: format!("put {id}"), ..Goal::default() }],
    }
}

/// Step `x` passes after `put x`, and the experiment of its prediction is `get x`.
fn lesson() -> Lesson {
    let question = Question { options: vec![Vec::new(); 2], ..Question::default() };
    let step = |id: &str| LessonStep {
        id: id.into(),
        step: step(id),
        solution: vec![format!("put {id}"), format!("get {id}")],
        hints: vec![Vec::new(); 3],
        prediction: Some(question.clone()),
        ..LessonStep::default()
    };
    let steps = STEPS.map(step).into();
    Lesson { id: "v1".into(), steps, quiz: vec![question; 2], ..Lesson::default() }
}

/// The same lesson with its lines a second apart, at times that fall between the model's frames.
fn timed_lesson() -> Lesson {
    let mut lesson = lesson();
    for (first, step) in (1..).step_by(2).zip(&mut lesson.steps) {
        for at in 0..3 {
            step.solution.insert(at * 2, format!("lab run {}050ms", first + at));
        }
    }
    lesson
}

/// The first story, with a question and an experiment in each step.
fn story() -> Presentation {
    let step = |(lesson_step, second): (LessonStep, u64)| presentation::Step {
        lesson_step,
        picture: Picture::Story(Subject::Values),
        motion: Some(Motion {
            from_ms: second * 1000 + 50,
            speed_ppm: 1_000_000,
            ..Motion::default()
        }),
        ..presentation::Step::default()
    };
    let steps = timed_lesson().steps.into_iter().zip([1, 3, 5]).map(step).collect();
    let content = Content::Own(Script { steps, ..Script::default() });
    let parts = vec![presentation::Part { id: "all".into(), minutes: 2, content }];
    Presentation {
        id: presentation::STORIES[0].into(),
        kind: Kind::Story,
        parts,
        ..Presentation::default()
    }
}

/// Each passes after `put ID`. `ask` is a look-up with a nudge, and `new` needs etcd 3.7.
fn patterns() -> Vec<Pattern> {
    let pattern = |(id, check, rest): (&str, &str, &str)| {
        let text = format!(
            "id = '{id}'\ntitle = 'T'\ntopic = 'watch'\ntask = 'T'\nhint = 'H'\n\
             solution = 'S'\n{rest}\n[[goal]]\ntext = 'G'\ncheck = '{check}'"
        );
        toml::from_str(&text).expect("a valid drill")
    };
    let drills = [
        ("x", "true", ""),
        ("ask", "given()", "nudge = 'N'"),
        ("new", "true", "releases = ['3.7']"),
    ];
    drills.into_iter().map(pattern).collect()
}

fn puzzle() -> Rc<Puzzle> {
    let puzzle = Puzzle { id: PUZZLE.into(), ..Puzzle::default() };
    Rc::new(puzzle)
}

/// The walkthrough that each step of the lesson has.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum AfterStep {
    Nothing,
    Why,
    Follow,
}

pub(super) struct Page {
    pub(super) after_step: AfterStep,
    /// The lesson's lines have times, and the model pauses as the conductor does.
    pub(super) is_timed: bool,
    pub(super) has_wrong_solution: bool,
    /// Sessions are stored, so that opening an activity continues it.
    pub(super) keeps_sessions: bool,
    is_held: bool,
    stop_us: Option<u64>,
    pub(super) state: State,
    pub(super) stores: Stores,

    /// Advances with every event.
    pub(super) now_ms: u64,
    /// The effects that the model does not carry out.
    pub(super) effects: Vec<Effect>,
    /// The recording for which the shown activity is loading.
    opening: Option<Recording>,
    last_call: Cell<u64>,
    messages: VecDeque<FromLab>,
    events: VecDeque<ActivityEvent>,
    timers: Vec<ActivityEvent>,
}

impl Page {
    pub(super) fn new() -> Page {
        Page::in_browser(Rc::default())
    }

    /// A new tab of this browser.
    pub(super) fn in_browser(browser: Rc<Browser>) -> Page {
        Page::load(browser.open_tab(), 1_000)
    }

    fn load(stores: Stores, now_ms: u64) -> Page {
        let mut page = Page {
            state: State::new(crate::session::params::parse("")),
            after_step: AfterStep::Nothing,
            is_timed: false,
            has_wrong_solution: false,
            keeps_sessions: false,
            is_held: false,
            stop_us: None,
            stores,
            now_ms,
            effects: Vec::new(),
            opening: None,
            events: VecDeque::new(),
            last_call: Cell::new(0),
            messages: VecDeque::new(),
            timers: Vec::new(),
        };
        page.state.page.learner = Rc::new(Learner::load(&page.stores, StorageRetention::Permanent));
        let library = Rc::make_mut(&mut page.state.page.library);
        library.patterns = Some(Ok(ByIdentity(Rc::new(patterns()))));
        let text = CardText { language: "en".into(), title: "One".into(), ..CardText::default() };
        let card =
            LessonCard { id: "v1".into(), minutes: 4, texts: vec![text], ..LessonCard::default() };
        let index = lesson_data::LessonIndex { lessons: vec![card], ..Default::default() };
        library.presentations = Some(Ok(ByIdentity(Rc::new(vec![story()]))));
        library.index = Some(Ok(ByIdentity(Rc::new(index))));
        library.contents = Some(Err("the model has no paths".into()));
        page.send(AssignmentEvent::Restore(None));
        page
    }

    /// Loads the page again, and replays its session.
    pub(super) fn reload(&mut self) {
        let stores = self.stores.clone();
        let old = std::mem::replace(self, Page::load(stores, self.now_ms));
        let log = old.state.session.branches.log().until(old.state.session.moment());
        let target = SeekTarget { branch: 0, moment: log.end(), plays: true };
        self.after_step = old.after_step;
        if old.state.puzzle().is_some() {
            return self.open_puzzle(old.is_won());
        }
        if old.state.slides().is_some() {
            self.is_timed = old.is_timed;
            let address = to_query_string(&old.state.params());
            return self.open(Link::from_params(&crate::session::params::parse(&address)));
        }
        self.state.session.params = Rc::clone(&old.state.session.params);
        self.begin(
            old.state.activity.link(),
            Some(Recording { branches: Branches::from_log(log), target }),
        );
        self.deliver();
    }

    pub(super) fn learning(&self) -> &LessonState {
        self.state.lesson().expect("a lesson is shown")
    }

    pub(super) fn slides(&self) -> &crate::activity::slides::Slides {
        self.state.slides().expect("slides are shown")
    }

    pub(super) fn drill(&self) -> &DrillState {
        self.state.drill().expect("a drill is shown")
    }

    pub(super) fn learner(&self) -> &Learner {
        &self.state.page.learner
    }

    pub(super) fn onward(&self) -> Onward {
        self.learning().onward(&self.state)
    }

    pub(super) fn has_left_script(&self) -> bool {
        self.learning().has_left_script(&self.state)
    }

    /// The run that the lesson pane shows.
    pub(super) fn run(&self) -> Run {
        self.learning()
            .run_to_read(self.learner())
            .unwrap_or_else(|| self.learning().run_to_render())
    }

    /// The output under the step's prediction, once that is marked.
    pub(super) fn evidence(&self) -> Option<String> {
        let run = self.run();
        let is_marked = self.learning().is_marked(&run) && !self.onward().withholds_verdict();
        run.evidence.as_deref().filter(|_| is_marked).map(String::from)
    }

    pub(super) fn terminal(&self) -> Vec<&str> {
        self.state.terminal.console.blocks.iter().map(|block| block.line.as_str()).collect()
    }

    /// Shows an activity, and tells it to load.
    fn begin(&mut self, link: Link, opening: Option<Recording>) {
        let is_playground = link == Link::Playground;
        let mut state = State::waiting(link, &self.state.session.params);
        (state.session.is_opening, state.session.is_waiting) = (opening.is_some(), !is_playground);
        self.exchange(state);
        self.opening = opening;
        self.events.push_back(Signal::Start.into());
    }

    fn exchange(&mut self, state: State) {
        self.save();
        self.state = state.with_page_state(&self.state);
        self.messages.clear();
        self.timers.clear();
        self.events.retain(ActivityEvent::is_for_page);
    }

    pub(super) fn save(&mut self) {
        let mut claim = Claim::clone(&self.state.session.claim);
        let query = to_query_string(&self.state.params())[1..].to_owned();
        let session = Session::from_log(query.clone(), self.state.session.log_until_now());
        let inputs = session.moment.inputs.into();
        let summary = Summary {
            key: self.now_ms.to_string(),
            saved_ms: self.now_ms,
            inputs,
            query,
            ..Summary::default()
        };
        if self.state.is_spent() {
            claim.discard(&self.stores);
        } else if self.keeps_sessions {
            let session =
                Session { view: vec![(stored::HAS_STAND_INS.into(), "1".into())], ..session };
            claim.save(
                &self.stores,
                summary,
                &file::encode(&session, file::UploadPolicy::Reference).text,
            );
        }
        self.state.session.claim = Rc::new(claim);
    }

    /// Closes the browser, and opens the front page.
    pub(super) fn next_day(&mut self) {
        self.save();
        let stores = Stores { shared: Rc::clone(&self.stores.shared), ..Stores::in_memory() };
        *self = Page { keeps_sessions: true, ..Page::load(stores, self.now_ms + 86_400_000) };
        if let Some(LastActivity::Link(link)) = self.learner().last_activity(&self.stores) {
            self.open(link);
            self.wait();
        }
    }

    /// Gives the shown activity a new cluster.
    fn start(&mut self, options: session_input::SessionOptions) {
        let params = Params { options, ..(*self.state.session.params).clone() };
        let owner = self.state.session.claim.owner.clone();
        (self.is_held, self.stop_us) = (false, None);
        self.exchange(State { activity: self.state.activity.clone(), ..State::new(params) });
        self.state.session.claim = Rc::new(Claim::new(owner, None));
        self.events.push_back(Signal::Started { setup_call: None }.into());
    }

    pub(super) fn open(&mut self, link: Link) {
        self.begin(link, None);
        self.deliver();
    }

    fn load_lesson(&self) -> LessonEvent {
        let guidance = |id: &str| Guidance {
            experiment: Some(Experiment { offer: vec![format!("get {id}")] }),
            question: (self.after_step == AfterStep::Why).then(|| "leader".into()),
            follows: self.after_step == AfterStep::Follow,
            ..Guidance::default()
        };
        let steps = STEPS.map(guidance).into();
        let mut lesson = if self.is_timed { timed_lesson() } else { lesson() };
        if self.has_wrong_solution {
            lesson.steps[0].solution = vec!["bad".into()];
        }
        LessonEvent::Loaded(Ok(Rc::new((lesson, steps))))
    }

    pub(super) fn open_lesson(&mut self, step: usize) {
        self.start_lesson(step);
        self.wait();
    }

    /// Opens the lesson without waiting for its set-up.
    pub(super) fn start_lesson(&mut self, step: usize) {
        self.open(Link::Lesson(LessonLink {
            lesson: "v1".into(),
            step: Some((*STEPS.get(step).unwrap_or(&"end")).into()),
        }));
    }

    /// Opens a drill that passes after `put ID`.
    pub(super) fn open_drill(&mut self, id: &str, seed: u64) {
        self.open(Link::drill(Some(id.into()), seed));
    }

    /// Opens the puzzle at its start, or at a finished solution.
    pub(super) fn open_puzzle(&mut self, is_won: bool) {
        self.open(Link::Puzzle(PUZZLE.into()));
        self.show_position(is_won);
    }

    pub(super) fn show_position(&mut self, is_won: bool) {
        let verdict = Some(if is_won { Verdict::Won(None) } else { Verdict::Open });
        let position = Position { board: Board::default(), verdict };
        self.state.session.board.position = Some(ByIdentity(Rc::new(position)));
        self.send(PuzzleEvent::Moved);
    }

    pub(super) fn is_won(&self) -> bool {
        let verdict = self.state.session.board.position.as_ref().and_then(|it| it.verdict.as_ref());
        matches!(verdict, Some(Verdict::Won(_)))
    }

    /// Types a line. One that starts with `bad` fails, and `bad; LINE` also runs that line.
    pub(super) fn enter(&mut self, line: &str) {
        Rc::make_mut(&mut self.state.session.claim).has_new_work = true;
        self.exec(line);
        self.deliver();
    }

    /// Sends an event, and lets the lab answer. No time passes.
    pub(super) fn send(&mut self, event: impl Into<ActivityEvent>) {
        self.events.push_back(event.into());
        self.deliver();
    }

    /// Lets enough time pass for any solution and replay.
    pub(super) fn wait(&mut self) {
        for _ in 0..12 {
            std::mem::take(&mut self.timers).into_iter().for_each(|event| self.send(event));
            let mut time_us = self.state.session.frame.time_us;
            if !self.is_held {
                time_us += 100_000;
                if let Some(stop_us) = self.stop_us.take_if(|it| *it <= time_us) {
                    (time_us, self.is_held) = (stop_us, true);
                }
            }
            self.messages.push_back(self.frame_at(time_us));
            self.deliver();
        }
    }

    pub(super) fn jump_to(&mut self, time_us: u64) {
        self.messages.push_back(self.frame_at(time_us));
        self.deliver();
    }

    fn frame_at(&self, time_us: u64) -> FromLab {
        FromLab::Frame(Box::new(Frame { time_us, held: self.is_held, ..Frame::default() }))
    }

    fn handle(&mut self, event: ActivityEvent) {
        self.now_ms += 10;
        let env = Environment {
            stores: self.stores.clone(),
            last_call: &self.last_call,
            has_queued_input: false,
            shows_diagram: self.state.shows_diagram(),
            language: "en".into(),
            seed: self.now_ms,
            now_ms: self.now_ms,
            today: 100,
        };
        for effect in update(&mut self.state, &env, event) {
            self.perform(effect);
        }
    }

    fn deliver(&mut self) {
        loop {
            if let Some(event) = self.events.pop_front() {
                self.handle(event);
            } else if let Some(message) = self.messages.pop_front() {
                self.events.push_back(SessionEvent::from_message(&message).into());
                self.state.reduce(Event::FromLab(message));
            } else {
                return;
            }
        }
    }

    fn perform(&mut self, effect: Effect) {
        match effect {
            Effect::Send(message) => self.answer(message),
            Effect::EnterLine(line, entered) => {
                let call = self.exec(&line);
                self.events.push_back(entered(call));
            }
            Effect::RunLines(lines) => _ = self.exec(&lines.join("\n")),
            Effect::Seek(target) => self.seek(target),
            Effect::Fork(branch, moment) => {
                let fork = self.state.session.branches.fork(branch, moment);
                self.state.reduce(Event::Branches(BranchEvent::Add(fork)));
                let branch = self.state.session.branches.all.len() - 1;
                self.seek(SeekTarget { branch, moment, plays: true });
            }
            Effect::After(_, event) => self.timers.push(event),
            Effect::Emit(event) => self.events.push_back(event),
            Effect::Load(_, event) => self.events.push_back(match self.state.activity {
                Activity::Lesson(_) => self.load_lesson().into(),
                Activity::Puzzle(_) => PuzzleEvent::Loaded(Ok(puzzle())).into(),
                _ => event,
            }),
            Effect::Fetch(_, loaded) => {
                let LessonEvent::Loaded(Ok(own)) = self.load_lesson() else { unreachable!() };
                let lesson = Lesson { language: "en".into(), ..own.0.clone() };
                self.events.push_back(loaded(Ok(primitives::encode(&(lesson, &own.1)))));
            }
            Effect::Describe(subject) => self
                .events
                .push_back(SlidesEvent::Described(describe_commands(&subject).into()).into()),
            Effect::Start(cluster) => {
                self.start(cluster.options);
                self.messages.push_back(FromLab::Ready);
            }
            Effect::Replay(recording) => {
                let Recording { branches, target } =
                    recording.or(self.opening.take()).expect("there is a recording");
                self.start(branches.log().options.clone());
                self.state.session.branches = Rc::new(branches);
                self.seek(target);
                self.messages.push_back(FromLab::Ready);
            }
            Effect::Continue(key) => {
                let (summary, _) = stored::read(&self.stores, &key).expect("it is stored");
                let log = summary.session(&self.stores).expect("it is whole").log_until_moment();
                let target = SeekTarget { branch: 0, moment: log.end(), plays: true };
                self.perform(Effect::Replay(Some(Recording {
                    branches: Branches::from_log(log),
                    target,
                })));
                Rc::make_mut(&mut self.state.session.claim).stored = Some(summary);
            }
            Effect::Request(PageRequest::Open(link)) => self.begin(link, None),
            Effect::End(links) if links.iter().any(|it| self.state.activity.is_named_by(it)) => {
                self.begin(Link::Playground, None)
            }
            left @ (Effect::GoBack | Effect::LeaveFor(_)) => {
                self.begin(Link::Playground, None);
                self.effects.push(left);
            }
            other => self.effects.push(other),
        }
    }

    fn exec(&mut self, line: &str) -> u64 {
        let call = self.last_call.get() + 1;
        self.last_call.set(call);
        self.state.reduce(TerminalEvent::LineSent { call, host: HOST.into(), line: line.into() });
        self.events.push_back(Signal::Attempt(line.into()).into());
        self.answer(ToLab::Exec { call, host: HOST.into(), line: line.into() });
        call
    }

    /// The conductor.
    fn answer(&mut self, message: ToLab) {
        match message {
            ToLab::Exec { call, host, line } => {
                self.record(call, SessionInput::Exec { host, line })
            }
            ToLab::StopAt { time_us } => self.stop_us = time_us,
            ToLab::Act {
                action: session_input::Action::Play | session_input::Action::Run { .. },
                ..
            } => self.is_held = false,
            ToLab::Input { call, input } => self.record(call, input),
            ToLab::NamedStep { call, id, .. } => {
                self.record(0, SessionInput::StepBegins { id });
                self.answer(ToLab::EvaluateStep { call });
            }
            ToLab::EvaluateStep { call } => {
                self.messages.push_back(FromLab::Judged { call, judged: Ok(self.evaluate()) })
            }
            _ => {}
        }
    }

    fn record(&mut self, call: u64, what: SessionInput) {
        let line = line_of(&what).map(String::from);
        let Moment { time_us, inputs: index } = self.state.session.moment();
        let input = RecordedInput { time_us, what };
        let recorded = FromLab::Session(session::Event::Recorded { index, input });
        if self.state.slides().is_some() {
            self.events.push_back(SessionEvent::from_message(&recorded).into());
        }
        self.state.reduce(Event::FromLab(recorded));
        if let Some(line) = line {
            let code = line.starts_with("bad").into();
            let after = frame::CommandEnd::default();
            self.messages.push_back(FromLab::Done { call, code, output: String::new(), after });
        }
    }

    /// The lines since the step began, last first.
    pub(super) fn lines_of_step(&self) -> Vec<&str> {
        let inputs =
            self.state.session.branches.applied_inputs().iter().rev().map(|input| &input.what);
        let inputs = inputs.take_while(|it| !matches!(it, SessionInput::StepBegins { .. }));
        inputs.filter_map(line_of).collect()
    }

    fn evaluate(&self) -> StepEvaluation {
        let step = step(self.state.session.branches.current_step().expect("a step has begun").0);
        let has_run = |line: &String| {
            self.lines_of_step()
                .iter()
                .any(|it| *it == line || it.strip_prefix("bad; ") == Some(line))
        };
        let goal = |goal: &Goal| GoalView {
            met: has_run(&goal.check),
            reason: "not yet".into(),
            ..GoalView::default()
        };
        let save = |(name, line): &(String, String)| {
            (
                name.clone(),
                if has_run(line) { Value::Text(format!("$ {line}")) } else { Value::None },
            )
        };
        let saves = step.saves.iter().map(save).collect();
        StepEvaluation {
            goals: step.goals.iter().map(goal).collect(),
            saves,
            ..StepEvaluation::default()
        }
    }

    fn seek(&mut self, target: SeekTarget) {
        (self.is_held, self.stop_us) =
            ((self.is_timed || self.state.slides().is_some()) && !target.plays, None);
        let inputs = self.state.session.branches.all[target.branch].log.inputs.clone();
        let seeking = PendingSeek { call: 0, target, inputs_sent: inputs.len(), progress: None };
        self.state.reduce(Event::Branches(BranchEvent::SeekStarted(seeking)));
        let replayed = |(index, input): (u32, RecordedInput)| {
            let terminal =
                Box::new(world_view::HostView { name: HOST.into(), ..Default::default() });
            FromLab::Session(session::Event::Replayed { index, what: input.what, terminal })
        };
        let transcript = (0..target.moment.inputs).zip(inputs).map(replayed).collect();
        let arrival = SeekResult { moment: target.moment, transcript, ..SeekResult::default() };
        self.messages.push_back(self.frame_at(target.moment.time_us));
        self.messages.push_back(FromLab::Session(session::Event::Arrived(Box::new(arrival))));
    }
}

fn line_of(input: &SessionInput) -> Option<&str> {
    match input {
        SessionInput::Exec { line, .. } | SessionInput::HiddenExec { line, .. } => Some(line),
        _ => None,
    }
}
