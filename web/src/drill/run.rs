//! Runs drills. Each has a separate session, and its goals are checked after every command and once
//! per second of virtual time.

use super::{Drilling, Phase, Progress, Topic};
use crate::branches::Target;
use crate::heard::{Heard, JUDGE_US};
use crate::keys;
use crate::lab::Lab;
use crate::language::fill;
use crate::layout::Pane;
use crate::params::Params;
use crate::settings;
use crate::setup::Input;
use crate::state::{Event, HOST};
use crate::swap::Before;
use frame::session::{Moment, Recorded, What};
use frame::{Action, DrillAsk, DrillOutcome, DrillReply, DrillWish, Judged, Speed, ToLab};
use std::rc::Rc;

const PROGRESS: &str = "etcd-lab.drills";
/// Keeps drill seeds short enough to read aloud.
const SEEDS: f64 = 1_000_000.0;

impl Lab {
    /// Loads the stored results and starts the drill named in the URL, if any.
    pub(crate) fn drill_from_address(self: &Rc<Self>) {
        let progress = settings::read(PROGRESS).map(|text| Progress::parse(&text));
        self.drilling(|drilling| drilling.progress = progress.unwrap_or_default());
        let (id, seed) = {
            let params = Rc::clone(&self.state().params);
            (params.drill.clone(), params.options.seed)
        };
        if let Some(id) = id.filter(|_| !self.state().is_opening) {
            self.drill_named(id, seed, None);
        }
    }

    /// Opens the panel. It does not toggle: only the panel's own button ends a drill.
    pub(crate) fn drill_open(self: &Rc<Self>) {
        if self.refuses_when_attached() {
            return;
        }
        self.dispatch(Event::Show(Pane::Console));
        if self.state().drill.open {
            return;
        }
        self.drilling(|drilling| drilling.open = true);
        self.ask_drill(|wish| DrillAsk::Repeat { wish });
    }

    /// Starts a series of drills on one topic, or on all topics.
    pub(crate) fn drill_series(self: &Rc<Self>, topic: Option<Topic>) {
        self.drilling(|drilling| drilling.topic = topic);
        self.drill_next();
    }

    /// Starts the next drill, chosen from the learner's results.
    pub(crate) fn drill_next(self: &Rc<Self>) {
        let (seed, topic) = (seed(), self.state().drill.topic.clone());
        let profile = topic.as_ref().and_then(|topic| topic.profile.clone());
        self.dispatch(Event::Show(Pane::Console));
        self.drilling(|drilling| {
            (drilling.open, drilling.phase) = (true, Phase::Preparing);
            drilling.profile.clone_from(&profile);
        });
        self.ask_drill(|mut wish| match topic {
            Some(topic) => {
                wish.profile = profile.unwrap_or(wish.profile);
                DrillAsk::NextOfTopic { wish, seed, topic: topic.name }
            }
            None => DrillAsk::Next { wish, seed },
        });
    }

    /// Starts a drill with new values, on the given release or else the session's.
    pub(crate) fn drill_start(self: &Rc<Self>, id: String, profile: Option<String>) {
        self.drilling(|drilling| drilling.topic = None);
        self.drill_named(id, seed(), profile);
    }

    fn drill_named(self: &Rc<Self>, id: String, seed: u64, profile: Option<String>) {
        self.dispatch(Event::Show(Pane::Console));
        self.drilling(|drilling| {
            drilling.open = true;
            drilling.phase = Phase::Preparing;
            drilling.profile.clone_from(&profile);
        });
        self.ask_drill(|wish| DrillAsk::Named {
            id,
            seed,
            profile: profile.unwrap_or(wish.profile),
        });
    }

    pub(crate) fn drill_hint(self: &Rc<Self>) {
        self.drilling(|drilling| drilling.hinted = true);
    }

    /// Shows the solution; the drill counts as failed and can still be done.
    pub(crate) fn drill_solution(self: &Rc<Self>) {
        self.drilling(|drilling| drilling.solved = true);
        self.record(DrillOutcome::Failed);
    }

    pub(crate) fn drill_skip(self: &Rc<Self>) {
        self.record(DrillOutcome::Failed);
        self.drill_next();
    }

    /// Restarts the drill with the same values.
    pub(crate) fn drill_reset(self: &Rc<Self>) {
        let drill = self.state().drill.drill.clone();
        if let Some(drill) = drill {
            let recorded = self.state().drill.recorded;
            let start = {
                let state = self.state();
                let log = state.branches.log();
                let begins = |input: &Recorded| matches!(input.what, What::StepBegins { .. });
                let count = log.inputs.iter().position(begins).filter(|_| state.fatal.is_none());
                let moment = count.and_then(|index| log.moment_before(index as u32));
                moment.map(|it| (state.branches.current, Moment { inputs: it.inputs + 1, ..it }))
            };
            match start {
                Some((branch, moment)) => {
                    self.drilling(|drilling| *drilling = drilling.begin((*drill).clone()));
                    self.fork(branch, moment);
                    keys::focus_console(self);
                }
                None => self.begin_drill((*drill).clone()),
            }
            // A retry does not replace the outcome of the first attempt.
            self.drilling(|drilling| drilling.recorded = recorded);
        }
    }

    /// Opens a drill on the active session, which is about to be replayed from a recording.
    pub(crate) fn drill_adopt_session(self: &Rc<Self>, id: String, target: Target) {
        self.dispatch(Event::Show(Pane::Console));
        self.drilling(|drilling| {
            (drilling.open, drilling.has_session) = (true, true);
            (drilling.phase, drilling.resumes) = (Phase::Preparing, Some(target));
            drilling.drill = Some(Rc::new(frame::Drill { id, ..frame::Drill::default() }));
        });
    }

    /// Checks the goals at the moment that a seek has reached.
    fn drill_arrived(self: &Rc<Self>) {
        let Some(is_passed) = self.state().branches.step().map(|(_, is_passed)| is_passed) else {
            // A recording that ends during the set-up starts again.
            if self.state().drill.phase == Phase::Preparing {
                self.drill_reset();
            }
            return;
        };
        self.drilling(|drilling| {
            drilling.phase = if is_passed { Phase::Passed } else { Phase::Open };
            drilling.recorded |= is_passed;
        });
        self.ask_judge();
    }

    /// Leaves the drill and resumes the suspended session.
    pub(crate) fn drill_leave(self: &Rc<Self>) {
        self.discard_queued_input();
        let had_session = self.state().drill.has_session;
        self.drilling(|drilling| *drilling = Drilling { open: false, ..drilling.left() });
        if had_session {
            self.bring_back();
            // The suspended session has the drill's id if the page was opened with it.
            let params = Params { drill: None, ..(*self.state().params).clone() };
            self.dispatch(Event::Params(params));
            self.tell_place();
            self.lesson_resume();
        }
    }

    /// Stops the drill's set-up with an error.
    pub(crate) fn drill_fail(self: &Rc<Self>, text: String) {
        if self.state().drill.setup != 0 {
            self.perform(Input::Interrupt { host: HOST.into() });
            self.quietly(Action::Speed { value: Speed::default() });
        }
        self.drilling(|drilling| {
            (drilling.asked, drilling.setup, drilling.judging) = (0, 0, 0);
            drilling.phase = Phase::Failed(text);
        });
    }

    pub(crate) fn drill_api(self: &Rc<Self>, api: u8) {
        self.drilling(|drilling| drilling.api = api);
        self.ask_drill(|wish| DrillAsk::Repeat { wish });
    }

    /// Sends a drill request to the active session's console.
    fn ask_drill(self: &Rc<Self>, ask: impl FnOnce(DrillWish) -> DrillAsk) {
        let is_over = self.state().fatal.is_some() && self.state().drill.has_session;
        if is_over {
            self.drilling(|drilling| drilling.has_session = false);
            self.bring_back();
        }
        let call = self.next_call();
        let wish = {
            let state = self.state();
            let profile = state.params.options.profile.clone();
            DrillWish { api: state.drill.api, profile, results: state.drill.progress.results() }
        };
        self.drilling(|drilling| drilling.asked = call);
        self.send(&ToLab::Drill { call, ask: ask(wish) });
    }

    fn begin_drill(self: &Rc<Self>, drill: frame::Drill) {
        let profile = self.state().drill.profile.clone();
        let profile = profile.unwrap_or_else(|| self.state().params.options.profile.clone());
        let options = drill.session_options(&profile);
        // The learner's next step is to type a command.
        keys::focus_console(self);
        let params = {
            let state = self.state();
            let drill = Some(drill.id.clone());
            Params { options, drill, scene: None, ..(*state.params).clone() }
        };
        let before = match self.state().drill.has_session {
            true => Before::Ends,
            false => Before::Waits,
        };
        self.drilling(|drilling| *drilling = drilling.begin(drill));
        if let Err(text) = self.start_another(params, before) {
            self.drilling(|drilling| {
                (drilling.phase, drilling.has_session) =
                    (Phase::Failed(text), before == Before::Ends);
            });
        }
        self.tell_place();
    }

    /// Advances the drill in response to a message from the lab.
    pub(crate) fn drill_hears(self: &Rc<Self>, heard: &Heard) {
        let drilling = Rc::clone(&self.state().drill);
        let is_seeking = self.state().seeking.is_some();
        match heard {
            Heard::Reply(call, reply) if *call == drilling.asked => self.drill_reply(reply.clone()),
            Heard::Ready if drilling.resumes.is_some() => {
                let id = drilling.drill.as_ref().map(|drill| drill.id.clone()).unwrap_or_default();
                let seed = self.state().params.options.seed;
                self.ask_drill(|wish| DrillAsk::Named { id, seed, profile: wish.profile });
            }
            _ if is_seeking || drilling.resumes.is_some() => {}
            Heard::Arrived if drilling.has_session => self.drill_arrived(),
            Heard::Ready if drilling.phase == Phase::Preparing && drilling.has_session => {
                self.prepare(&drilling);
            }
            Heard::Ended(call) if *call == drilling.setup && *call != 0 => {
                self.quietly(Action::Speed { value: Speed::default() });
                let frame::Drill { id, step, .. } =
                    drilling.drill.as_deref().cloned().unwrap_or_default();
                let call = self.next_call();
                self.drilling(|drilling| (drilling.setup, drilling.judging) = (0, call));
                self.send(&ToLab::NamedStep { call, id, step: Box::new(step) });
            }
            Heard::Ended(_) | Heard::Acted if drilling.phase == Phase::Open => {
                self.drilling(|drilling| drilling.tries += 1);
                self.ask_judge();
            }
            Heard::Time(now_us)
                if drilling.phase == Phase::Open
                    && drilling.judging == 0
                    && *now_us >= drilling.judged_us + JUDGE_US =>
            {
                self.ask_judge();
            }
            Heard::Judged(call, judged) if *call == drilling.judging => {
                self.take_judged(judged.clone());
            }
            _ => {}
        }
    }

    fn drill_reply(self: &Rc<Self>, reply: Result<Box<DrillReply>, String>) {
        self.drilling(|drilling| drilling.asked = 0);
        let resumes = self.state().drill.resumes;
        if let Some(target) = resumes {
            // The cluster still opens if this build no longer has the drill.
            let drill = reply.ok().and_then(|reply| reply.drill);
            self.drilling(|drilling| match drill {
                Some(drill) => *drilling = drilling.begin(drill),
                None => *drilling = Drilling { open: false, ..drilling.left() },
            });
            return drop(self.seek_now(target));
        }
        match reply {
            Ok(reply) => {
                let DrillReply { drill, repeat, total } = *reply;
                // The reply for a named drill has no list of drills to repeat.
                if total > 0 {
                    self.drilling(|drilling| drilling.repeat = repeat);
                }
                match drill {
                    Some(drill) => self.begin_drill(drill),
                    None if self.state().drill.phase == Phase::Preparing => {
                        let text = fill("This etcd release has no drills for that API.", &[]);
                        self.drilling(|drilling| drilling.phase = Phase::Failed(text));
                    }
                    None => {}
                }
            }
            Err(text) => self.drilling(|drilling| drilling.phase = Phase::Failed(text)),
        }
    }

    /// Runs the drill's setup at full speed, without showing it.
    fn prepare(self: &Rc<Self>, drilling: &Drilling) {
        let Some(drill) = &drilling.drill else { return };
        self.quietly(Action::Speed { value: Speed::Max });
        let call = self.next_call();
        self.drilling(|drilling| drilling.setup = call);
        let what = What::HiddenExec { host: HOST.into(), line: drill.setup.clone() };
        self.send(&ToLab::Input { call, what });
    }

    /// Performs an action without echoing it in the console.
    pub(crate) fn quietly(self: &Rc<Self>, action: Action) {
        self.send(&ToLab::Act { call: self.next_call(), action });
    }

    fn ask_judge(self: &Rc<Self>) {
        // The user may have rewound into the set-up.
        if self.state().branches.step().is_none() {
            return;
        }
        let call = self.next_call();
        self.drilling(|drilling| drilling.judging = call);
        self.send(&ToLab::Judge { call });
    }

    fn take_judged(self: &Rc<Self>, judged: Result<Judged, String>) {
        let now_us = self.state().frame.time_us;
        let judged = match judged {
            Ok(judged) => judged,
            Err(text) => return self.drilling(|drilling| drilling.phase = Phase::Failed(text)),
        };
        let mut passed = false;
        self.drilling(|drilling| {
            (drilling.judging, drilling.judged_us) = (0, now_us);
            if drilling.phase == Phase::Preparing {
                drilling.phase = Phase::Open;
            }
            passed = drilling.judged(judged.goals);
        });
        if passed {
            self.record_pass();
            let hinted = self.state().drill.hinted;
            self.record(if hinted { DrillOutcome::Hinted } else { DrillOutcome::Clean });
            self.dispatch(Event::Say(fill("Drill passed.", &[])));
        }
    }

    fn record(self: &Rc<Self>, outcome: DrillOutcome) {
        let mut is_new = false;
        self.drilling(|drilling| is_new = drilling.record(outcome, today()));
        if is_new {
            settings::write(PROGRESS, &self.state().drill.progress.to_text());
            self.ask_drill(|wish| DrillAsk::Repeat { wish });
        }
    }

    fn drilling(self: &Rc<Self>, change: impl FnOnce(&mut Drilling)) {
        let mut drilling = (*self.state().drill).clone();
        change(&mut drilling);
        self.dispatch(Event::Drill(drilling));
    }
}

/// Days since 1970 in the local time zone.
pub(crate) fn today() -> u32 {
    let now = js_sys::Date::new_0();
    let local_ms = now.get_time() - now.get_timezone_offset() * 60_000.0;
    (local_ms / 86_400_000.0) as u32
}

pub(crate) fn seed() -> u64 {
    (js_sys::Math::random() * SEEDS) as u64 + 1
}
