//! Runs drills. Each has a separate session, and its goals are checked after every command and once
//! per second of virtual time.

use super::{DrillState, Phase, Progress, Topic};
use crate::activity::sessions::Presence;
use crate::activity::{ActivityKind, Hooks};
use crate::branches::SeekTarget;
use crate::controller::Controller;
use crate::keyboard;
use crate::language::fill;
use crate::layout::Pane;
use crate::lesson_event::{EVALUATION_INTERVAL_US, LessonEvent};
use crate::params::Params;
use crate::settings;
use crate::setup::Input;
use crate::state::{Event, HOST};
use frame::session::{Moment, RecordedInput, SessionInput};
use frame::{
    Action, DrillOutcome, DrillPreferences, DrillQuery, DrillReply, Speed, StepEvaluation, ToLab,
};
use std::rc::Rc;

const PROGRESS_KEY: &str = "etcd-lab.drills";
/// Keeps drill seeds short enough to read aloud.
const SEED_RANGE: f64 = 1_000_000.0;

pub(crate) static HOOKS: Hooks = Hooks {
    parameters: &["drill"],
    add_to_link: |_, id, params| params.drill = Some(id.into()),
    can_suspend: |state| {
        state.seeking.is_none()
            && matches!(state.activities.drill.phase, Phase::Open | Phase::Passed)
    },
    on_transition: Controller::on_drill_transition,
    on_event: Controller::handle_drill_event,
};

impl Controller {
    fn on_drill_transition(self: &Rc<Self>, presence: Presence) {
        let is_shown = presence == Presence::Shown;
        self.update_drill(|drill_state| {
            if presence == Presence::Absent {
                *drill_state = drill_state.without_drill();
            } else if !is_shown {
                // The replies go to the suspended session.
                (drill_state.request_call, drill_state.evaluation_call) = (0, 0);
            }
            (drill_state.open, drill_state.has_session) = (is_shown, is_shown);
        });
    }

    /// Opens the panel for a drill that is about to be requested from the shown session.
    fn prepare_drill_panel(self: &Rc<Self>, profile: Option<String>) {
        let before = Rc::clone(&self.state().activities.drill);
        let owner = self.current_activity().kind;
        if before.has_session && self.state().fatal.is_some() {
            self.end_activity(ActivityKind::Drill, ActivityKind::Playground);
        } else if self.presence_of(ActivityKind::Drill) == Presence::Suspended {
            self.end_activity(ActivityKind::Drill, owner);
        }
        self.dispatch(Event::Show(Pane::Console));
        self.update_drill(|drill_state| {
            drill_state.returns_to_lesson =
                if before.open { before.returns_to_lesson } else { owner == ActivityKind::Lesson };
            drill_state.topic.clone_from(&before.topic);
            drill_state.profile = profile;
            (drill_state.open, drill_state.phase) = (true, Phase::Preparing);
        });
    }

    /// Loads the stored results and starts the drill named in the URL, if any.
    pub(crate) fn start_drill_from_url(self: &Rc<Self>) {
        let progress = settings::read(PROGRESS_KEY).map(|text| Progress::parse(&text));
        self.update_drill(|drill_state| drill_state.progress = progress.unwrap_or_default());
        let (id, seed) = {
            let params = Rc::clone(&self.state().params);
            (params.drill.clone(), params.options.seed)
        };
        if let Some(id) = id.filter(|_| !self.state().is_opening) {
            self.start_seeded_drill(id, seed, None);
        }
    }

    /// Opens the panel. It does not toggle: only the panel's own button ends a drill.
    pub(crate) fn open_drill_panel(self: &Rc<Self>) {
        if self.refuse_if_attached() {
            return;
        }
        if self.state().activities.drill.open {
            return self.dispatch(Event::Show(Pane::Console));
        }
        let returns_to_lesson = self.current_activity().kind == ActivityKind::Lesson;
        // Without a drill, the panel stands beside the playground.
        self.show_activity(ActivityKind::Drill);
        self.dispatch(Event::Show(Pane::Console));
        self.update_drill(|drill_state| {
            (drill_state.open, drill_state.returns_to_lesson) = (true, returns_to_lesson);
        });
        self.send_drill_request(|criteria| DrillQuery::Repeat { wish: criteria });
    }

    /// Starts a series of drills on one topic, or on all topics.
    pub(crate) fn start_drill_series(self: &Rc<Self>, topic: Option<Topic>) {
        self.update_drill(|drill_state| drill_state.topic = topic);
        self.start_next_drill();
    }

    /// Starts the next drill, chosen from the learner's results.
    pub(crate) fn start_next_drill(self: &Rc<Self>) {
        let (seed, topic) = (random_seed(), self.state().activities.drill.topic.clone());
        let profile = topic.as_ref().and_then(|topic| topic.profile.clone());
        self.prepare_drill_panel(profile.clone());
        self.send_drill_request(|mut criteria| match topic {
            Some(topic) => {
                criteria.profile = profile.unwrap_or(criteria.profile);
                DrillQuery::NextOfTopic { wish: criteria, seed, topic: topic.name }
            }
            None => DrillQuery::Next { wish: criteria, seed },
        });
    }

    /// Starts a drill with new values, on the given release or else the session's.
    pub(crate) fn start_drill(self: &Rc<Self>, id: String, profile: Option<String>) {
        self.update_drill(|drill_state| drill_state.topic = None);
        self.start_seeded_drill(id, random_seed(), profile);
    }

    fn start_seeded_drill(self: &Rc<Self>, id: String, seed: u64, profile: Option<String>) {
        self.prepare_drill_panel(profile.clone());
        self.send_drill_request(|criteria| DrillQuery::Named {
            id,
            seed,
            profile: profile.unwrap_or(criteria.profile),
        });
    }

    pub(crate) fn show_drill_hint(self: &Rc<Self>) {
        self.update_drill(|drill_state| drill_state.shows_hint = true);
    }

    /// Shows the solution; the drill counts as failed and can still be done.
    pub(crate) fn show_drill_solution(self: &Rc<Self>) {
        self.update_drill(|drill_state| drill_state.shows_solution = true);
        self.record_drill_outcome(DrillOutcome::Failed);
    }

    pub(crate) fn skip_drill(self: &Rc<Self>) {
        self.record_drill_outcome(DrillOutcome::Failed);
        self.start_next_drill();
    }

    /// Restarts the drill with the same values.
    pub(crate) fn reset_drill(self: &Rc<Self>) {
        let drill = self.state().activities.drill.drill.clone();
        if let Some(drill) = drill {
            let recorded = self.state().activities.drill.recorded;
            let start = {
                let state = self.state();
                let log = state.branches.log();
                let begins =
                    |input: &RecordedInput| matches!(input.what, SessionInput::StepBegins { .. });
                let count = log.inputs.iter().position(begins).filter(|_| state.fatal.is_none());
                let moment = count.and_then(|index| log.moment_before(index as u32));
                moment.map(|it| (state.branches.current, Moment { inputs: it.inputs + 1, ..it }))
            };
            match start {
                Some((branch, moment)) => {
                    self.update_drill(|drill_state| {
                        *drill_state = drill_state.with_new_drill((*drill).clone())
                    });
                    self.fork(branch, moment);
                    keyboard::focus_console(self);
                }
                None => self.start_drill_session((*drill).clone()),
            }
            // A retry does not replace the outcome of the first attempt.
            self.update_drill(|drill_state| drill_state.recorded = recorded);
        }
    }

    /// Opens a drill on the active session, which is about to be replayed from a recording.
    pub(crate) fn adopt_drill_session(self: &Rc<Self>, id: String, target: SeekTarget) {
        self.dispatch(Event::Show(Pane::Console));
        self.update_drill(|drill_state| {
            *drill_state = drill_state.with_new_drill(frame::Drill { id, ..Default::default() });
            drill_state.resume_target = Some(target);
        });
    }

    /// Checks the goals at the moment that a seek has reached.
    fn sync_drill_after_seek(self: &Rc<Self>) {
        if self.state().activities.drill.drill.is_none() {
            return;
        }
        let Some(is_passed) = self.state().branches.current_step().map(|(_, is_passed)| is_passed)
        else {
            // A recording that ends during the set-up starts again.
            if self.state().activities.drill.phase == Phase::Preparing {
                self.reset_drill();
            }
            return;
        };
        self.update_drill(|drill_state| {
            drill_state.phase = if is_passed { Phase::Passed } else { Phase::Open };
            drill_state.recorded |= is_passed;
        });
        self.request_drill_evaluation();
    }

    /// Ends the drill, and returns to the activity from which its panel was opened.
    pub(crate) fn leave_drill(self: &Rc<Self>) {
        let returns_to_lesson = self.state().activities.drill.returns_to_lesson;
        let next = if returns_to_lesson { ActivityKind::Lesson } else { ActivityKind::Playground };
        self.discard_queued_input();
        self.end_activity(ActivityKind::Drill, next);
    }

    /// Stops the drill's set-up with an error.
    pub(crate) fn fail_drill(self: &Rc<Self>, text: String) {
        if self.state().activities.drill.setup_call != 0 {
            self.perform_input(Input::Interrupt { host: HOST.into() });
            self.act_without_echo(Action::Speed { value: Speed::default() });
        }
        self.update_drill(|drill_state| {
            (drill_state.request_call, drill_state.setup_call, drill_state.evaluation_call) =
                (0, 0, 0);
            drill_state.phase = Phase::Failed(text);
        });
    }

    pub(crate) fn set_drill_api(self: &Rc<Self>, api: u8) {
        self.update_drill(|drill_state| drill_state.api = api);
        self.send_drill_request(|criteria| DrillQuery::Repeat { wish: criteria });
    }

    /// Sends a drill request to the active session's console.
    fn send_drill_request(
        self: &Rc<Self>,
        build_request: impl FnOnce(DrillPreferences) -> DrillQuery,
    ) {
        let call = self.next_call_id();
        let criteria = {
            let state = self.state();
            let profile = state.params.options.profile.clone();
            DrillPreferences {
                api: state.activities.drill.api,
                profile,
                results: state.activities.drill.progress.results(),
            }
        };
        self.update_drill(|drill_state| drill_state.request_call = call);
        self.send(&ToLab::Drill { call, query: build_request(criteria) });
    }

    fn start_drill_session(self: &Rc<Self>, drill: frame::Drill) {
        let profile = self.state().activities.drill.profile.clone();
        let profile = profile.unwrap_or_else(|| self.state().params.options.profile.clone());
        let options = drill.session_options(&profile);
        // The learner's next step is to type a command.
        keyboard::focus_console(self);
        let params = Params { options, scene: None, ..(*self.state().params).clone() };
        let owner = ActivityKind::Drill.with_id(&drill.id);
        let had_session = self.state().activities.drill.has_session;
        self.update_drill(|drill_state| *drill_state = drill_state.with_new_drill(drill));
        if let Err(text) = self.start_activity(owner, params) {
            self.update_drill(|drill_state| {
                (drill_state.phase, drill_state.has_session) = (Phase::Failed(text), had_session);
            });
        }
        self.update_url();
    }

    /// Advances the drill in response to a message from the lab.
    pub(crate) fn handle_drill_event(self: &Rc<Self>, event: &LessonEvent) {
        let drill_state = Rc::clone(&self.state().activities.drill);
        let is_seeking = self.state().seeking.is_some();
        match event {
            LessonEvent::DrillReply(call, reply) if *call == drill_state.request_call => {
                self.handle_drill_reply(reply.clone())
            }
            LessonEvent::Ready if drill_state.resume_target.is_some() => {
                let id =
                    drill_state.drill.as_ref().map(|drill| drill.id.clone()).unwrap_or_default();
                let seed = self.state().params.options.seed;
                self.send_drill_request(|criteria| DrillQuery::Named {
                    id,
                    seed,
                    profile: criteria.profile,
                });
            }
            _ if is_seeking || drill_state.resume_target.is_some() || !drill_state.has_session => {}
            LessonEvent::SeekFinished if drill_state.has_session => self.sync_drill_after_seek(),
            LessonEvent::Ready
                if drill_state.phase == Phase::Preparing && drill_state.has_session =>
            {
                self.run_drill_setup(&drill_state);
            }
            LessonEvent::CommandFinished(call) if *call == drill_state.setup_call && *call != 0 => {
                self.act_without_echo(Action::Speed { value: Speed::default() });
                let frame::Drill { id, step, .. } =
                    drill_state.drill.as_deref().cloned().unwrap_or_default();
                let call = self.next_call_id();
                self.update_drill(|drill_state| {
                    (drill_state.setup_call, drill_state.evaluation_call) = (0, call)
                });
                self.send(&ToLab::NamedStep { call, id, step: Box::new(step) });
            }
            LessonEvent::CommandFinished(_) | LessonEvent::ActionFinished
                if drill_state.phase == Phase::Open =>
            {
                self.update_drill(|drill_state| drill_state.tries += 1);
                self.request_drill_evaluation();
            }
            LessonEvent::Frame(now_us)
                if drill_state.phase == Phase::Open
                    && drill_state.evaluation_call == 0
                    && *now_us >= drill_state.evaluated_us + EVALUATION_INTERVAL_US =>
            {
                self.request_drill_evaluation();
            }
            LessonEvent::Evaluation(call, evaluation) if *call == drill_state.evaluation_call => {
                self.handle_drill_evaluation(evaluation.clone());
            }
            _ => {}
        }
    }

    fn handle_drill_reply(self: &Rc<Self>, reply: Result<Box<DrillReply>, String>) {
        self.update_drill(|drill_state| drill_state.request_call = 0);
        let resumes = self.state().activities.drill.resume_target;
        if let Some(target) = resumes {
            // The cluster still opens if this build no longer has the drill.
            let drill = reply.ok().and_then(|reply| reply.drill);
            self.update_drill(|drill_state| match drill {
                Some(drill) => *drill_state = drill_state.with_new_drill(drill),
                None => {
                    drill_state.resume_target = None;
                    drill_state.drill = None;
                    drill_state.phase = Phase::Failed(fill("This drill no longer exists.", &[]));
                }
            });
            return drop(self.seek_now(target));
        }
        match reply {
            Ok(reply) => {
                let DrillReply { drill, repeat, total } = *reply;
                // The reply for a named drill has no list of drills to repeat.
                if total > 0 {
                    self.update_drill(|drill_state| drill_state.to_repeat = repeat);
                }
                match drill {
                    Some(drill) => self.start_drill_session(drill),
                    None if self.state().activities.drill.phase == Phase::Preparing => {
                        let text = fill("This etcd release has no drills for that API.", &[]);
                        self.update_drill(|drill_state| drill_state.phase = Phase::Failed(text));
                    }
                    None => {}
                }
            }
            Err(text) => self.update_drill(|drill_state| drill_state.phase = Phase::Failed(text)),
        }
    }

    /// Runs the drill's setup at full speed, without showing it.
    fn run_drill_setup(self: &Rc<Self>, drill_state: &DrillState) {
        let Some(drill) = &drill_state.drill else { return };
        self.act_without_echo(Action::Speed { value: Speed::Max });
        let call = self.next_call_id();
        self.update_drill(|drill_state| drill_state.setup_call = call);
        let input = SessionInput::HiddenExec { host: HOST.into(), line: drill.setup.clone() };
        self.send(&ToLab::Input { call, input });
    }

    /// Performs an action without echoing it in the console.
    pub(crate) fn act_without_echo(self: &Rc<Self>, action: Action) {
        self.send(&ToLab::Act { call: self.next_call_id(), action });
    }

    fn request_drill_evaluation(self: &Rc<Self>) {
        // The user may have rewound into the set-up.
        if self.state().branches.current_step().is_none() {
            return;
        }
        let call = self.next_call_id();
        self.update_drill(|drill_state| drill_state.evaluation_call = call);
        self.send(&ToLab::EvaluateStep { call });
    }

    fn handle_drill_evaluation(self: &Rc<Self>, evaluation: Result<StepEvaluation, String>) {
        let now_us = self.state().frame.time_us;
        let evaluation = match evaluation {
            Ok(evaluation) => evaluation,
            Err(text) => {
                return self.update_drill(|drill_state| drill_state.phase = Phase::Failed(text));
            }
        };
        let mut passed = false;
        self.update_drill(|drill_state| {
            (drill_state.evaluation_call, drill_state.evaluated_us) = (0, now_us);
            if drill_state.phase == Phase::Preparing {
                drill_state.phase = Phase::Open;
            }
            passed = drill_state.apply_evaluation(evaluation.goals);
        });
        if passed {
            self.record_step_passed();
            let hinted = self.state().activities.drill.shows_hint;
            self.record_drill_outcome(if hinted {
                DrillOutcome::Hinted
            } else {
                DrillOutcome::Clean
            });
            self.dispatch(Event::Announce(fill("Drill passed.", &[])));
        }
    }

    fn record_drill_outcome(self: &Rc<Self>, outcome: DrillOutcome) {
        let mut is_new = false;
        self.update_drill(|drill_state| {
            // Another tab may have stored results meanwhile.
            let stored = settings::read(PROGRESS_KEY).map(|text| Progress::parse(&text));
            let is_newer = |it: &Progress| it.results.len() >= drill_state.progress.results.len();
            if let Some(stored) = stored.filter(is_newer) {
                drill_state.progress = stored;
            }
            is_new = drill_state.record_outcome(outcome, today());
        });
        if is_new {
            settings::write(PROGRESS_KEY, &self.state().activities.drill.progress.to_text());
            self.send_drill_request(|criteria| DrillQuery::Repeat { wish: criteria });
        }
    }

    fn update_drill(self: &Rc<Self>, change: impl FnOnce(&mut DrillState)) {
        let mut drill_state = (*self.state().activities.drill).clone();
        change(&mut drill_state);
        self.dispatch(Event::Drill(drill_state));
    }
}

/// Days since 1970 in the local time zone.
pub(crate) fn today() -> u32 {
    let now = js_sys::Date::new_0();
    let local_ms = now.get_time() - now.get_timezone_offset() * 60_000.0;
    (local_ms / 86_400_000.0) as u32
}

pub(crate) fn random_seed() -> u64 {
    (js_sys::Math::random() * SEED_RANGE) as u64 + 1
}
