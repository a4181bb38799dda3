//! The page's handle on the session: state, worker, pending calls and animation frames.
//!
//! It lives outside the component tree. A message updates the state immediately, so the page API
//! sees it at once. Components see it at the next animation frame, which is also when the next
//! frame is requested from the worker.

use crate::answer::Answer;
use crate::branches::Target;
use crate::cheats::{self, Cheats};
use crate::conductor::{self, Conductor};
use crate::heard::Heard;
use crate::language::fill;
use crate::measure;
use crate::pace::Pace;
use crate::params::{self, LessonLink, Params};
use crate::promise::Deferred;
use crate::replay::ReplayEvent;
use crate::settings::{self, Settings};
use crate::setup::{Input, InputQueue};
use crate::share::{LogChange, Sharing};
use crate::state::{Dialog, Event, HOST, Measure, State};
use crate::swap::Aside;
use frame::{Action, FromLab, Kind, ToLab, session};
use gloo::render::{AnimationFrame, request_animation_frame};
use gloo::timers::callback::Timeout;
use std::cell::{Cell, Ref, RefCell};
use std::rc::Rc;
use wasm_bindgen::prelude::Closure;
use wasm_bindgen::{JsCast, JsValue};
use yew::platform::spawn_local;

/// The number of the session that the page began with.
const FIRST: u64 = 1;

/// The delay before a changed history is saved.
const SAVE_MS: u32 = 1000;

pub(crate) struct Lab {
    state: RefCell<State>,
    session: RefCell<Option<Session>>,
    /// The stack of suspended sessions.
    pub(crate) asides: RefCell<Vec<Aside>>,
    last_session: Cell<u64>,
    last_call: Cell<u64>,
    /// Pending calls.
    waiting: RefCell<Vec<Waiting>>,
    /// Input that waits for the end of a set-up.
    pub(crate) queue: InputQueue,
    /// The seek that waits for the running one.
    pub(crate) next_seek: RefCell<Option<(Target, Deferred)>>,
    pub(crate) step_back: RefCell<Option<crate::timeline::StepBack>>,
    /// Redraws the page.
    listener: RefCell<Option<Rc<dyn Fn()>>>,
    /// Receives all messages on behalf of code in the second wasm module.
    beside: RefCell<Option<Ear>>,
    next_draw: RefCell<Option<AnimationFrame>>,
    pace: Pace,
    /// A save of the history is scheduled.
    saving: Cell<bool>,
    /// The replay's next step is scheduled.
    pub(crate) replay_timer_set: Cell<bool>,
    /// A key panel query is scheduled.
    pub(crate) keys_wait: Cell<bool>,
    /// The wall-clock time of the last user activity, in milliseconds.
    pub(crate) touched_ms: Cell<f64>,
    pub(crate) sharing: Sharing,
    pub(crate) ready: Deferred,
}

/// A message listener.
pub(crate) type Ear = Rc<dyn Fn(&FromLab)>;

/// A pending call and its promise.
struct Waiting {
    call: u64,
    /// The number of the session that it was sent to.
    session: u64,
    deferred: Deferred,
}

/// A session's worker.
pub(crate) struct Session {
    /// Starts at 1 and tags the session's messages.
    pub(crate) number: u64,
    pub(crate) conductor: Conductor,
    /// A frame request is pending.
    pub(crate) asked: bool,
}

impl Lab {
    pub(crate) fn new(params: Params) -> Rc<Lab> {
        Rc::new(Lab {
            state: RefCell::new(State::new(params)),
            session: RefCell::default(),
            asides: RefCell::default(),
            last_session: Cell::new(0),
            last_call: Cell::new(0),
            waiting: RefCell::default(),
            queue: InputQueue::default(),
            next_seek: RefCell::default(),
            step_back: RefCell::default(),
            listener: RefCell::default(),
            beside: RefCell::default(),
            next_draw: RefCell::default(),
            pace: Pace::default(),
            saving: Cell::new(false),
            replay_timer_set: Cell::new(false),
            keys_wait: Cell::new(false),
            touched_ms: Cell::new(js_sys::Date::now()),
            sharing: Sharing::default(),
            ready: Deferred::new(),
        })
    }

    /// Takes over the conductor from `boot.js` and starts the session.
    pub(crate) fn connect(self: &Rc<Self>) {
        let lab = Rc::clone(self);
        let tell = Closure::<dyn Fn(String)>::new(move |text: String| lab.fail(FIRST, text));
        conductor::on_failure(tell.as_ref().unchecked_ref());
        // It must live as long as the page.
        tell.forget();
        if let Some(text) = conductor::early_failure() {
            return self.fail(0, text);
        }
        let worker = match conductor::booted() {
            Ok(worker) => worker,
            Err(text) => return self.fail(0, text),
        };
        if self.state().params.is_attached {
            self.start_session(worker);
            return;
        }
        match self.session_to_open() {
            Some(source) => drop(self.open_session(source, Some(worker))),
            None => self.start_from_address(worker),
        }
    }

    /// Starts a new session with the URL's options or scene.
    pub(crate) fn start_from_address(self: &Rc<Self>, worker: web_sys::Worker) {
        self.offer_last_session();
        let scene = self.state().params.scene.clone();
        match scene {
            Some(scene) => self.begin_named(scene.name.clone(), worker),
            None => drop(self.start_session(worker)),
        }
    }

    /// Takes over a worker and starts a session with the state's parameters.
    pub(crate) fn start_session(self: &Rc<Self>, worker: web_sys::Worker) -> u64 {
        let number = self.attach(worker);
        self.start_cluster();
        number
    }

    /// Makes a worker the page's conductor, and returns the new session's number.
    pub(crate) fn attach(self: &Rc<Self>, worker: web_sys::Worker) -> u64 {
        let number = self.last_session.get() + 1;
        self.last_session.set(number);
        let lab = Rc::clone(self);
        let conductor = Conductor::new(worker, move |message| match message {
            Ok(message) => lab.hear(number, message),
            Err(text) => lab.fail(number, text),
        });
        *self.session.borrow_mut() = Some(Session { number, conductor, asked: false });
        self.draw_soon();
        number
    }

    /// Sends the conductor its first message for a new cluster.
    pub(crate) fn start_cluster(self: &Rc<Self>) {
        let (options, workers) = {
            let state = self.state.borrow();
            (state.params.options.clone(), state.params.workers)
        };
        let opening = self.opening();
        self.send(&ToLab::Start { options, workers, opening });
        self.ask();
    }

    /// Detaches and returns the active session.
    pub(crate) fn take_session(&self) -> Option<Session> {
        self.session.borrow_mut().take()
    }

    pub(crate) fn put_session(&self, session: Session) {
        *self.session.borrow_mut() = Some(session);
    }

    pub(crate) fn replace_state(&self, state: State) -> State {
        self.state.replace(state)
    }

    /// Requests a frame and redraws after switching sessions.
    pub(crate) fn draw_anew(self: &Rc<Self>) {
        self.ask();
        self.draw_soon();
    }

    pub(crate) fn state(&self) -> Ref<'_, State> {
        self.state.borrow()
    }

    /// Changes the state and redraws with the next animation frame.
    pub(crate) fn dispatch(self: &Rc<Self>, event: Event) {
        // Do not save a history that was just loaded: another tab may have written since.
        let is_stored = matches!(event, Event::Remembered(..));
        let before = Rc::clone(&self.state.borrow().history);
        self.state.borrow_mut().reduce(event);
        if !is_stored && !Rc::ptr_eq(&before, &self.state.borrow().history) {
            self.save_soon();
        }
        self.draw_soon();
    }

    /// Stores the history, at most once in a second.
    fn save_soon(self: &Rc<Self>) {
        if !self.saving.replace(true) {
            let lab = Rc::clone(self);
            Timeout::new(SAVE_MS, move || {
                lab.saving.set(false);
                settings::save_history(&lab.state.borrow().history);
            })
            .forget();
        }
    }

    /// Changes the settings and saves them for later visits.
    pub(crate) fn change_settings(self: &Rc<Self>, settings: Settings) {
        settings.save();
        self.dispatch(Event::Settings(settings));
    }

    /// Opens the cheat sheet; its text is fetched the first time.
    pub(crate) fn open_cheats(self: &Rc<Self>) {
        self.dispatch(Event::Open(Dialog::Cheats));
        let wanted = matches!(*self.state.borrow().cheats, Cheats::Unread | Cheats::Failed(_));
        if wanted {
            self.dispatch(Event::Cheats(Cheats::Loading));
            let lab = Rc::clone(self);
            cheats::fetch(move |cheats| lab.dispatch(Event::Cheats(cheats)));
        }
    }

    /// Sets the callback that redraws the page.
    pub(crate) fn listen(&self, listener: Rc<dyn Fn()>) {
        *self.listener.borrow_mut() = Some(listener);
    }

    /// Sets an extra listener for the session's messages.
    pub(crate) fn listen_beside(&self, ear: Ear) {
        *self.beside.borrow_mut() = Some(ear);
    }

    /// Whether the cluster runs in `etcd-lab up`. If so, a notice says that the user's request is not
    /// available.
    pub(crate) fn refuses_when_attached(self: &Rc<Self>) -> bool {
        let (is_attached, notice) =
            (self.state().params.is_attached, fill(conductor::NOT_WHEN_ATTACHED, &[]));
        if is_attached && !self.state().notices.contains(&notice) {
            self.dispatch(Event::Notice(notice));
        }
        is_attached
    }

    /// The name of the active console.
    pub(crate) fn host(&self) -> Rc<str> {
        Rc::clone(&self.state.borrow().desks.host)
    }

    /// Runs a console line for the user.
    pub(crate) fn exec(self: &Rc<Self>, host: &str, line: String) -> Deferred {
        let deferred = self.submit(Input::Line { host: host.into(), line });
        self.submit(Input::ResumeAfterSeek);
        deferred
    }

    /// Performs a click's action and echoes its command in the console.
    pub(crate) fn act(self: &Rc<Self>, action: Action) -> Deferred {
        let resumes = !action.is_about_time();
        let deferred = self.submit(Input::Action(action));
        if resumes {
            self.submit(Input::ResumeAfterSeek);
        }
        deferred
    }

    /// Performs an input at once, even during a set-up.
    pub(crate) fn perform(self: &Rc<Self>, input: Input) -> Deferred {
        match input {
            Input::Line { host, line } => return self.exec_now(&host, line),
            Input::Action(action) => return self.act_now(action),
            Input::Seek { branch, time_us } => return self.seek_time(branch, time_us),
            Input::Upload { host, name, content } => return self.upload_now(host, name, content),
            Input::StepBack { what, is_by_user } => return self.begin_step_back(what, is_by_user),
            Input::ResumeAfterSeek => self.resume_after_seek(),
            Input::Interrupt { host } => self.send(&ToLab::Interrupt { host }),
            Input::EndOfFile { host } => self.send(&ToLab::EndOfInput { host }),
        }
        Deferred::new()
    }

    fn exec_now(self: &Rc<Self>, host: &str, line: String) -> Deferred {
        self.touch();
        self.dispatch(Event::Replay(ReplayEvent::Pressed));
        let (call, deferred) = self.open();
        self.dispatch(Event::Sent { call, host: host.into(), line: line.clone() });
        self.lesson_tried(&line);
        self.send(&ToLab::Exec { call, host: host.into(), line });
        deferred
    }

    fn act_now(self: &Rc<Self>, action: Action) -> Deferred {
        self.touch();
        self.dispatch(Event::Replay(ReplayEvent::Pressed));
        let (call, deferred) = self.open();
        self.dispatch(Event::Echoed { call, line: action.as_command() });
        self.lesson_tried(&action.as_command());
        self.send(&ToLab::Act { call, action });
        deferred
    }

    /// Like `act`, but a member that runs as a service on a machine is started with `systemctl`.
    pub(crate) fn press(self: &Rc<Self>, action: Action) {
        let machine = match &action {
            Action::Member { kind: Kind::Start, member } => {
                let members = &self.state().frame.members;
                let found = members.iter().find(|it| it.name == *member);
                found.map(|it| it.machine.clone()).filter(|machine| !machine.is_empty())
            }
            _ => None,
        };
        match machine {
            Some(machine) => {
                self.exec(HOST, format!("ssh {machine} systemctl start --no-block etcd"))
            }
            None => self.act(action),
        };
    }

    /// Sends Ctrl-C. As in a terminal, any text that was typed but not entered is shown.
    pub(crate) fn interrupt(self: &Rc<Self>, host: &str, typed: Option<String>) {
        let is_by_user = typed.is_some();
        if let Some(typed) = typed {
            self.dispatch(Event::Interrupted { typed });
        }
        self.submit(Input::Interrupt { host: host.into() });
        if is_by_user {
            self.submit(Input::ResumeAfterSeek);
        }
    }

    /// Ctrl-D on an empty line.
    pub(crate) fn end_of_input(self: &Rc<Self>, host: &str) {
        self.submit(Input::EndOfFile { host: host.into() });
    }

    /// Requests completions. The response is a message with the returned call id.
    pub(crate) fn complete(&self, host: &str, line: &str, cursor: usize) -> u64 {
        let call = self.next_call();
        let cursor = u32::try_from(cursor).unwrap_or(u32::MAX);
        self.send(&ToLab::Complete { call, host: host.into(), line: line.into(), cursor });
        call
    }

    /// Reports that the editor was closed. Without a text, nothing is saved.
    pub(crate) fn edited(self: &Rc<Self>, host: &str, edit: u64, text: Option<String>) {
        self.dispatch(Event::Edited(host.into(), edit));
        self.send(&ToLab::Edited { host: host.into(), edit, text });
    }

    pub(crate) fn trace_hash(&self) -> Deferred {
        let (call, deferred) = self.open();
        self.send(&ToLab::TraceHash { call });
        deferred
    }

    pub(crate) fn workers(&self) -> Deferred {
        let (call, deferred) = self.open();
        self.send(&ToLab::Workers { call });
        deferred
    }

    pub(crate) fn checkpoints(&self) -> Deferred {
        let (call, deferred) = self.open();
        self.send(&ToLab::Checkpoints { call });
        deferred
    }

    /// Runs a benchmark in a scratch session. The `Honest` dialog shows the results for puts.
    pub(crate) fn measure(self: &Rc<Self>, load: measure::Load) -> Deferred {
        measure::load(self, load)
    }

    /// Measures empty round trips through the workers of a scratch session.
    pub(crate) fn measure_barrier(self: &Rc<Self>, rounds: u32) -> Deferred {
        measure::barrier(self, rounds)
    }

    /// The URL that starts the same session.
    pub(crate) fn link(&self) -> String {
        let location = web_sys::window().map(|w| w.location());
        let origin = location.as_ref().and_then(|l| l.origin().ok()).unwrap_or_default();
        let path = location.and_then(|l| l.pathname().ok()).unwrap_or_default();
        let mut params = (*self.state.borrow().params).clone();
        // A drill started during a lesson links to the drill.
        let is_drilling = self.state.borrow().drill.has_session;
        let place = self.state.borrow().learning.place().filter(|_| !is_drilling);
        params.lesson = place.map(|(lesson, step)| LessonLink { lesson, step: Some(step) });
        format!("{origin}{path}{}", params::query(&params))
    }

    /// Reloads the page with another etcd release, asking first if the session was used.
    pub(crate) fn switch_profile(self: &Rc<Self>, profile: &str) {
        match self.may_end(&fill(
            "Start a new cluster with etcd {0}? You can resume the current one under Share.",
            &[&profile],
        )) {
            true => self.start_anew(profile),
            // Redraw to reset the selector to the running release.
            false => self.draw_soon(),
        }
    }

    /// Keeps the running release and stops offering another.
    pub(crate) fn keep_profile(self: &Rc<Self>) {
        let (settings, options) = {
            let state = self.state.borrow();
            (state.settings, state.params.options.clone())
        };
        self.change_settings(settings.with_profile(&options.profile));
    }

    fn start_anew(&self, profile: &str) {
        self.state.borrow().settings.with_profile(profile).save();
        let mut params = (*self.state.borrow().params).clone();
        params.options.profile = profile.into();
        // Lessons and scenes fix their profile, so switching leaves them.
        (params.lesson, params.scene) = (None, None);
        let location = web_sys::window().map(|w| w.location());
        // The browser reports a failed navigation itself.
        let _ = location.map(|l| l.set_search(&params::query(&params)));
    }

    /// Allocates an id for a call whose response arrives as a message.
    pub(crate) fn next_call(&self) -> u64 {
        let call = self.last_call.get() + 1;
        self.last_call.set(call);
        call
    }

    /// The most recently allocated call id.
    pub(crate) fn last_call(&self) -> u64 {
        self.last_call.get()
    }

    /// Allocates a call whose answer settles a promise.
    pub(crate) fn open(&self) -> (u64, Deferred) {
        let call = self.next_call();
        let deferred = Deferred::new();
        match &self.state.borrow().fatal {
            Some(text) => deferred.reject(text),
            None => {
                let (session, deferred) = (self.number(), deferred.clone());
                self.waiting.borrow_mut().push(Waiting { call, session, deferred });
            }
        }
        (call, deferred)
    }

    /// Whether a frame request is pending.
    pub(crate) fn is_asked(&self) -> bool {
        self.session.borrow().as_ref().is_some_and(|session| session.asked)
    }

    /// The number of the session on the page; 0 before the first.
    pub(crate) fn number(&self) -> u64 {
        self.session.borrow().as_ref().map_or(0, |session| session.number)
    }

    /// Changes with the session and with every seek. State derived from earlier frames is keyed by it.
    pub(crate) fn epoch(&self) -> u64 {
        self.number() << 32 | u64::from(self.state().seeks)
    }

    pub(crate) fn send(&self, message: &ToLab) {
        if let Some(session) = self.session.borrow().as_ref() {
            // A dead worker is reported through its error event.
            let _ = session.conductor.send(message);
        }
    }

    fn hear(self: &Rc<Self>, number: u64, message: FromLab) {
        if number != self.number() {
            let answer = Answer::of(&message);
            self.hear_aside(number, message);
            return self.settle_answer(answer, Vec::new());
        }
        if let FromLab::Frame(_) = message
            && let Some(session) = self.session.borrow_mut().as_mut()
        {
            session.asked = false;
        }
        let answer = Answer::of(&message);
        // Every line of a multi-line entry resolves with the result of the whole entry.
        let calls = match &message {
            FromLab::Done { call, .. } => self.state.borrow().console.siblings(*call),
            _ => Vec::new(),
        };
        let fatal = matches!(message, FromLab::Fatal(_));
        let heard = Heard::of(&message);
        let log_change = LogChange::of(&message);
        let is_ready = matches!(heard, Heard::Ready);
        let profile = match &message {
            FromLab::Profile { profile } => Some(profile.clone()),
            _ => None,
        };
        if let FromLab::Download { name, content } = &message {
            crate::files::download(name, content);
        }
        let beside = self.beside.borrow().clone();
        if let Some(beside) = beside {
            beside(&message);
        }
        let (arriving, trap) = match &message {
            FromLab::Session(session::Event::Arrived(_)) => (self.state().seeking.clone(), None),
            FromLab::Session(session::Event::Trapped { text }) => (None, Some(text.clone())),
            _ => (None, None),
        };
        self.continue_step_back(&message);
        self.dispatch(Event::FromLab(message));
        arriving.iter().for_each(|seeking| self.arrived(seeking));
        trap.iter().for_each(|text| self.recover_from_trap(text));
        self.follow_log(log_change);
        self.settle_answer(answer, calls);
        if fatal {
            let text = self.state.borrow().fatal.clone().unwrap_or_default();
            self.ready.reject(&text);
            self.refuse(number, &text);
        }
        if is_ready {
            self.show_scene();
        }
        self.drill_hears(&heard);
        self.lesson_hears(&heard);
        self.refresh_overview();
        self.follow_setup();
        if let Some(profile) = profile {
            self.start_anew(&profile);
        }
    }

    fn settle_answer(&self, answer: Answer, calls: Vec<u64>) {
        match answer {
            Answer::Ready if self.state().drill.resumes.is_some() => {}
            Answer::Ready => self.ready.resolve(&JsValue::UNDEFINED),
            Answer::Settle { call, value } => {
                for call in calls.into_iter().chain([call]) {
                    self.settle(call, &value);
                }
            }
            Answer::None => {}
        }
    }

    fn settle(&self, call: u64, value: &Result<JsValue, String>) {
        let place = self.waiting.borrow().iter().position(|waiting| waiting.call == call);
        let waiting = place.map(|place| self.waiting.borrow_mut().remove(place));
        match (waiting, value) {
            (Some(waiting), Ok(value)) => waiting.deferred.resolve(value),
            (Some(waiting), Err(text)) => waiting.deferred.reject(text),
            (None, _) => {}
        }
    }

    /// Handles a fatal error in session `number`.
    fn fail(self: &Rc<Self>, number: u64, text: String) {
        if number <= FIRST {
            self.ready.reject(&text);
        }
        if number == self.number() || number == 0 {
            self.dispatch(Event::Fatal(text.clone()));
        } else {
            self.fail_aside(number, text.clone());
        }
        self.refuse(number, &text);
    }

    /// Rejects all pending calls of that session.
    pub(crate) fn refuse(&self, number: u64, text: &str) {
        self.refuse_where(|waiting| waiting.session == number, text);
    }

    /// Rejects the active session's pending calls that are older than `call`.
    pub(crate) fn refuse_before(&self, call: u64, text: &str) {
        self.refuse_where(|waiting| waiting.session == self.number() && waiting.call < call, text);
    }

    fn refuse_where(&self, is_refused: impl Fn(&Waiting) -> bool, text: &str) {
        let open = std::mem::take(&mut *self.waiting.borrow_mut());
        let (refused, kept): (Vec<Waiting>, Vec<Waiting>) = open.into_iter().partition(is_refused);
        *self.waiting.borrow_mut() = kept;
        for waiting in refused {
            waiting.deferred.reject(text);
        }
    }

    fn draw_soon(self: &Rc<Self>) {
        if self.next_draw.borrow().is_some() {
            return;
        }
        let lab = Rc::clone(self);
        let next = request_animation_frame(move |now_ms| {
            // Release the handle first, since drawing may request the next animation frame.
            let done = lab.next_draw.borrow_mut().take();
            if !lab.pace.draws(now_ms) {
                lab.draw_soon();
                return drop(done);
            }
            let start_ms = js_sys::Date::now();
            // The worker builds the next frame while this one is drawn. The diagram is frozen
            // during a benchmark, since drawing would use the CPU that is being measured.
            if lab.state.borrow().measure != Measure::Running {
                lab.ask();
            }
            let listener = lab.listener.borrow().clone();
            if let Some(listener) = listener {
                listener();
            }
            // Yew renders in a task that was queued before this one.
            let drawn = Rc::clone(&lab);
            spawn_local(async move { drawn.pace.took(js_sys::Date::now() - start_ms) });
            lab.keys_ask();
            lab.advance_replay();
            lab.tire();
            drop(done);
        });
        *self.next_draw.borrow_mut() = Some(next);
    }

    fn ask(&self) {
        let asks = match self.session.borrow_mut().as_mut() {
            Some(session) => !std::mem::replace(&mut session.asked, true),
            None => false,
        };
        if asks {
            self.send(&ToLab::WantFrame { at_rest: self.state.borrow().is_still() });
        }
    }
}
