//! Moves the session to another moment or branch, and opens a recorded session.

use crate::activity::{Activity, ActivityKind};
use crate::branches::{BranchEvent, Branches, PendingSeek, SeekTarget};
use crate::controller::Controller;
use crate::language::fill;
use crate::params::Params;
use crate::promise::Deferred;
use crate::state::{Event, State};
use frame::session::{Moment, Seek, SessionInput};
use frame::{Action, Micros, ToLab};
use std::rc::Rc;

/// A recorded session and the moment at which to open it.
#[derive(Clone)]
pub(crate) struct Recording {
    /// Names its scene, lesson or drill. The session's options come from the log.
    pub(crate) params: Params,
    pub(crate) branches: Branches,
    pub(crate) target: SeekTarget,
}

impl State {
    /// The goals of the session's drill or of its lesson's steps, by id.
    pub(crate) fn step_goals(&self) -> Vec<(String, frame::Step)> {
        if let Some(drill) =
            self.activities.drill.drill.as_ref().filter(|_| self.activities.drill.has_session)
        {
            return vec![(drill.id.clone(), drill.step.clone())];
        }
        let steps =
            self.activities.learning.shown_lesson().into_iter().flat_map(|lesson| &lesson.steps);
        steps.map(|step| (step.id.clone(), step.step.clone())).collect()
    }
}

impl Controller {
    /// Goes to a time of a branch, by default the current one, and pauses. A time after the branch's end
    /// extends it.
    pub(crate) fn seek_time(self: &Rc<Self>, branch: Option<usize>, time_us: Micros) -> Deferred {
        let branch = branch.unwrap_or(self.state().branches.current);
        let log = self.state().branch_log(branch);
        let moment = log.moment_at(time_us);
        self.seek(SeekTarget { branch, moment, plays: false })
    }

    /// Goes to a moment. While another seek is running, only the newest request is kept, so a drag
    /// can call this for every movement. The promise resolves when the page has stopped seeking.
    pub(crate) fn seek(self: &Rc<Self>, target: SeekTarget) -> Deferred {
        let is_refused =
            self.state().is_scripted() || self.state().activities.learning.is_showing_solution();
        if is_refused || !(self.state().ready || self.state().seek_count > 0) {
            let text = "the timeline is locked while a set-up or a solution is running";
            return Deferred::rejected(text);
        }
        self.seek_now(target)
    }

    /// Like `seek`, but also while a lesson is in control of the session.
    pub(crate) fn seek_now(self: &Rc<Self>, target: SeekTarget) -> Deferred {
        if self.state().params.is_attached {
            return Deferred::rejected(crate::conductor::NOT_WHEN_ATTACHED);
        }
        let Some(seeking) = self.state().seeking.clone() else {
            self.refresh_overview();
            let (call, deferred) = self.register_call();
            self.send(&ToLab::Seek(self.begin_seek(call, target)));
            return deferred;
        };
        if seeking.progress.is_some() {
            self.cancel_seek();
        }
        let mut next = self.next_seek.borrow_mut();
        let deferred = next.take().map_or_else(Deferred::new, |(_, deferred)| deferred);
        *next = Some((target, deferred.clone()));
        deferred
    }

    /// Starts a branch at this moment, and plays on from there.
    pub(crate) fn fork(self: &Rc<Self>, branch: usize, moment: Moment) -> Deferred {
        let fork = self.state().branches.fork(branch, moment);
        self.dispatch(Event::Branches(BranchEvent::Add(fork)));
        let branch = self.state().branches.all.len() - 1;
        self.seek_now(SeekTarget { branch, moment, plays: true })
    }

    /// Records that the step's goals were met, since they may not hold any more after a reload. In
    /// the past it is recorded already, and an input would start a branch.
    pub(crate) fn record_step_passed(&self) {
        if !self.state().is_in_the_past() {
            self.send(&ToLab::Input { call: 0, input: SessionInput::StepPassed });
        }
    }

    /// Ends a long seek at the moment that it has reached.
    pub(crate) fn cancel_seek(&self) {
        self.send(&ToLab::CancelSeek);
    }

    fn begin_seek(self: &Rc<Self>, call: u64, target: SeekTarget) -> Box<Seek> {
        self.record_activity();
        let inputs = self.state().branches.all[target.branch].log.inputs.clone();
        let seeking = PendingSeek { call, target, inputs_sent: inputs.len(), progress: None };
        self.dispatch(Event::Branches(BranchEvent::SeekStarted(seeking)));
        Box::new(Seek { call, inputs, to: target.moment, steps: self.state().step_goals() })
    }

    /// Replaces the page's session with a recorded one. `worker` is the unused conductor at start-up.
    /// The promise resolves when the replay has arrived.
    pub(crate) fn open_recording(
        self: &Rc<Self>,
        recording: Recording,
        worker: Option<web_sys::Worker>,
    ) -> Deferred {
        let (lab, deferred) = (Rc::clone(self), Deferred::new());
        let (scene, lesson) = (recording.params.scene.clone(), recording.params.lesson.clone());
        let result = deferred.clone();
        // The cluster still opens if its scene or lesson is gone or cannot be loaded.
        let open = move |scene: Option<Rc<frame::Scene>>, lesson: Option<frame::Lesson>| {
            let mut recording = recording.clone();
            recording.params.scene = scene;
            result.resolve(&lab.replay_recording(recording, lesson, worker.clone()).promise);
        };
        match (lesson, scene) {
            (Some(link), _) => self.fetch_lesson(link.lesson, move |it| open(None, it.ok())),
            (None, Some(scene)) => self.with_lesson_index(move |index| {
                let mut scenes = index.iter().flat_map(|index| &index.scenes);
                open(scenes.find(|it| it.name == scene.name).cloned().map(Rc::new), None);
            }),
            (None, None) => open(None, None),
        }
        deferred
    }

    fn replay_recording(
        self: &Rc<Self>,
        recording: Recording,
        lesson: Option<frame::Lesson>,
        worker: Option<web_sys::Worker>,
    ) -> Deferred {
        let Recording { params, branches, mut target } = recording;
        let (step, drill) = (params.lesson.clone().and_then(|it| it.step), params.drill.clone());
        let options = branches.log().options.clone();
        let params = Params { options, is_bare: false, ..params };
        let state = State { branches: Rc::new(branches), ..State::new(params) };
        let owner = match (&lesson, &drill) {
            (Some(lesson), _) => ActivityKind::Lesson.with_id(&lesson.id),
            (None, Some(id)) => ActivityKind::Drill.with_id(id),
            (None, None) => Activity::default(),
        };
        let started = self.replace_session(owner, state, worker);
        let (call, deferred) = self.register_call();
        match started {
            Ok(_) => {
                if let Some(lesson) = lesson {
                    self.adopt_lesson_session(lesson, step.as_deref());
                } else if let Some(id) = drill {
                    // A machine generates the drill's goals, and the replay needs them.
                    self.adopt_drill_session(id, target);
                    target = SeekTarget { moment: Moment::default(), plays: false, ..target };
                }
                self.notify_activities();
                let seek = self.begin_seek(call, target);
                let Params { options, workers, .. } = (*self.state().params).clone();
                self.send(&ToLab::Resume { options, workers, seek });
            }
            Err(text) => deferred.reject(&text),
        }
        deferred
    }

    /// Continues after the reducer has handled an arrival.
    pub(crate) fn on_seek_finished(self: &Rc<Self>, seeking: &PendingSeek) {
        self.reject_calls_before(seeking.call, "the session was rewound");
        // An input may have been on its way when the seek was sent.
        let is_stale = self.state().branches.log().inputs.len() != seeking.inputs_sent;
        let next = self.next_seek.take();
        if let Some((target, deferred)) = next {
            return deferred.resolve(&self.seek_now(target).promise);
        }
        if is_stale {
            return drop(self.seek_now(seeking.target));
        }
        if seeking.target.plays {
            self.act_without_echo(Action::Play);
        }
        if self.state().ready {
            self.ready.resolve(&wasm_bindgen::JsValue::UNDEFINED);
        }
    }

    /// After a trap on a machine, goes back to just before the command that was running.
    pub(crate) fn recover_from_trap(self: &Rc<Self>, text: &str) {
        let (branch, log) = {
            let state = self.state();
            (state.branches.current, state.branch_log(state.branches.current))
        };
        let applied = (0..self.state().branches.applied).zip(&log.inputs);
        let commands: Vec<_> =
            applied.filter(|(_, input)| input.what.command().is_some()).collect();
        let is_running = |(index, input): &&(u32, &frame::session::RecordedInput)| {
            !matches!(input.what, SessionInput::Act(_)) && !log.results.contains_key(index)
        };
        let Some((index, input)) = commands.iter().rfind(is_running).or(commands.last()) else {
            return self.dispatch(Event::Fatal(fill("The simulation crashed: {0}", &[&text])));
        };
        let command = draw::wording::ellipsise(&input.what.command().unwrap_or_default(), 60);
        self.dispatch(Event::Notice(fill(
            "A bug in the lab crashed the command \u{2018}{0}\u{2019} ({1}). The session is back at the moment before it.",
            &[&command, &text],
        )));
        self.fork(branch, Moment { time_us: input.time_us, inputs: *index });
    }
}
