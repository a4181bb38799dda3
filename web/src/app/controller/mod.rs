//! The page's handle on the session: state, worker, pending calls and animation frames.
//!
//! It lives outside the component tree. A message updates the state immediately, so the page API
//! sees it at once. Components see it at the next animation frame, which is also when the next
//! frame is requested from the worker.

pub(crate) mod address;
pub(crate) mod effects;
pub(crate) mod handle;
pub(crate) mod hidden_lines;
pub(crate) mod idle;
pub(crate) mod input_queue;
mod interventions;
mod lock_step;
pub(crate) mod manual;
pub(crate) mod new_cluster;
pub(crate) mod other_cluster;
mod prepared;
pub(crate) mod replay;
pub(crate) mod reports;
pub(crate) mod requests;
pub(crate) mod second_module;
pub(crate) mod seek;
pub(crate) mod settlement;
pub(crate) mod switch;
pub(crate) mod throttle;
pub(crate) mod timeline;

use super::share::{LogChange, ShareState, handle_log_change, open_session, session_to_open};
use crate::activity::event::{SessionEvent, Signal};
use crate::activity::state::State;
use crate::activity::update::Input;
use crate::activity::workbench::library::{self, Resource};
use crate::activity::workbench::page::PageEvent;
use crate::activity::workbench::terminal::TerminalEvent;
use crate::activity::workbench::{BenchmarkState, Event};
use crate::browser::boot;
use crate::browser::fetch::fetch_bytes;
use crate::browser::language::fill;
use crate::browser::promise::Deferred;
use crate::browser::site::page_address;
use crate::session::connection::Connection;
use crate::session::params::Params;
use crate::session::query::Query;
use crate::session::replay::ReplayEvent;
use crate::session::{HOST, conductor, params};
use effects::{EventQueue, notify};
use frame::{FromLab, ToLab, session};
use gloo::dialogs::confirm;
use gloo::render::{AnimationFrame, request_animation_frame};
use idle::{enter_idle_if_due, record_activity};
use input_queue::{InputQueue, poll_setup, submit_input};
use new_cluster::{reload_with_profile, show_scene_highlights};
use replay::advance_replay;
use requests::upload_now;
use second_module::Loader;
use seek::{on_seek_finished, recover_from_trap, seek_time};
use session_input::{Action, ProcessAction};
use settlement::Settlement;
use std::cell::{Cell, Ref, RefCell};
use std::rc::Rc;
use switch::{Switcher, fail_suspended, handle_suspended_message};
use throttle::RenderThrottle;
use timeline::{begin_step_back, refresh_overview, resume_after_seek};
use wasm_bindgen::prelude::Closure;
use wasm_bindgen::{JsCast, JsValue};
use yew::platform::spawn_local;

pub(crate) struct Controller {
    state: RefCell<State>,
    pub(crate) connection: Connection,
    pub(crate) switcher: Switcher,
    last_session: Cell<u64>,
    /// The number of the session that has taken the worker of `boot.js`.
    boot_session: Cell<u64>,
    events: EventQueue,
    pub(super) load_second_module: Loader,
    pub(crate) lazy_functions: Cell<Option<crate::app::controller::second_module::LazyFunctions>>,
    pending_calls: RefCell<Vec<PendingCall>>,

    pub(crate) prepared: RefCell<Option<prepared::PreparedSession>>,
    /// Input that waits for the end of a set-up.
    pub(crate) queue: InputQueue,
    pub(crate) seeker: crate::app::controller::seek::Seeker,
    pub(crate) stepper: crate::app::controller::timeline::Stepper,
    /// Redraws the page.
    redraw_listener: RefCell<Option<Rc<dyn Fn()>>>,
    /// Receives all messages on behalf of the page API.
    message_listener: RefCell<Option<MessageListener>>,
    next_draw: RefCell<Option<AnimationFrame>>,
    throttle: RenderThrottle,

    /// Of the members at the last query for their names.
    pub(crate) membership_hash: Cell<u64>,
    pub(crate) replay_timer: crate::app::controller::replay::ReplayTimer,

    pub(crate) idle_clock: crate::app::controller::idle::IdleClock,
    pub(crate) sharing: ShareState,
    pub(crate) ready: Deferred,
}

pub(crate) type MessageListener = Rc<dyn Fn(&FromLab)>;

struct PendingCall {
    call: u64,
    /// The number of the session that it was sent to.
    session: u64,
    deferred: Deferred,
}

impl Controller {
    pub(crate) fn new(params: Params, load_second_module: Loader) -> Rc<Controller> {
        // It stands in for the activity that the parameters name, until that is opened.
        let mut state = State::new(params);
        state.session.is_waiting = true;

        Rc::new(Controller {
            state: RefCell::new(state),
            connection: Connection::default(),
            switcher: Switcher::default(),
            last_session: Cell::new(0),
            boot_session: Cell::new(0),
            events: EventQueue::default(),
            load_second_module,
            lazy_functions: Cell::new(None),
            pending_calls: RefCell::default(),
            prepared: RefCell::default(),
            queue: InputQueue::default(),
            seeker: Default::default(),
            stepper: Default::default(),
            redraw_listener: RefCell::default(),
            message_listener: RefCell::default(),
            next_draw: RefCell::default(),
            throttle: RenderThrottle::default(),
            membership_hash: Cell::default(),
            replay_timer: Default::default(),
            idle_clock: Default::default(),
            sharing: ShareState::default(),
            ready: Deferred::new(),
        })
    }

    /// Takes over the conductor from `boot.js` and starts the session.
    pub(crate) fn connect(self: &Rc<Self>) {
        let controller = Rc::clone(self);
        let callback = Closure::<dyn Fn(String)>::new(move |text: String| {
            controller.fail_session(controller.boot_session.get(), text)
        });
        boot::set("onfailure", callback.into_js_value());
        if let Some(text) = boot::get("failure").as_string() {
            return self.fail_session(0, text);
        }
        self.switcher.boot_worker.replace(boot::get("conductor").dyn_into().ok());

        let params = Rc::clone(&self.state().session.params);
        self.switcher.playground.replace((params.options.clone(), None));
        // The tab's stored session is from before the slides, and is offered after them.
        match session_to_open().filter(|_| params.slides.is_none() && !params.is_attached) {
            Some(source) => drop(open_session(self, source, true)),
            None => address::open_first_address(self),
        }
    }

    fn next_session_number(&self) -> u64 {
        self.last_session.set(self.last_session.get() + 1);
        self.last_session.get()
    }

    /// Calls `then` once the download has ended, or at once if there is no need for one.
    pub(crate) fn load(
        self: &Rc<Self>,
        resource: Resource,
        then: impl Fn(&Rc<Controller>) + 'static,
    ) {
        if (resource.is_loaded)(&self.state().page.library) {
            return then(self);
        }
        let controller = Rc::clone(self);
        let then = Rc::new(then);
        fetch_bytes(resource.source, None, move |bytes| {
            controller
                .change_state(|it| (resource.store)(Rc::make_mut(&mut it.page.library), bytes));
            then(&controller);
        });
    }

    pub(crate) fn replace_state(&self, state: State) -> State {
        self.state.replace(state)
    }

    /// Requests a frame and redraws after switching sessions.
    pub(crate) fn redraw_after_switch(self: &Rc<Self>) {
        self.request_frame();
        self.schedule_redraw();
    }

    pub(crate) fn state(&self) -> Ref<'_, State> {
        self.state.borrow()
    }

    /// Queries the shown session. `then` runs only while that session is shown, so it may change the
    /// state.
    pub(crate) fn ask<Q: Query>(
        self: &Rc<Self>,
        query: Q,
        then: impl FnOnce(&Rc<Controller>, Q::Report) + 'static,
    ) {
        let controller = Rc::clone(self);
        self.connection.ask(query, move |report| then(&controller, report));
    }

    /// Changes the state and redraws with the next animation frame.
    pub(crate) fn dispatch(self: &Rc<Self>, event: impl Into<Event>) {
        self.apply_event(event.into());
    }

    /// Lets the activities' rules change the state.
    pub(crate) fn change_state<R>(self: &Rc<Self>, change: impl FnOnce(&mut State) -> R) -> R {
        self.schedule_redraw();
        change(&mut self.state.borrow_mut())
    }

    fn apply_event(self: &Rc<Self>, event: Event) {
        let before = Rc::clone(&self.state.borrow().page.history);
        self.state.borrow_mut().reduce(event);
        let history = Rc::clone(&self.state.borrow().page.history);
        if !Rc::ptr_eq(&before, &history) {
            history.save(&crate::browser::storage::Stores::of_browser());
        }
        self.schedule_redraw();
    }

    pub(crate) fn set_redraw_listener(&self, listener: Rc<dyn Fn()>) {
        *self.redraw_listener.borrow_mut() = Some(listener);
    }

    pub(crate) fn set_message_listener(&self, listener: MessageListener) {
        *self.message_listener.borrow_mut() = Some(listener);
    }

    /// Whether the cluster runs in `etcd-lab up`. If so, a notice says that the user's request is not
    /// available.
    pub(crate) fn refuse_if_attached(self: &Rc<Self>) -> bool {
        let is_attached = self.state().session.params.is_attached;
        if is_attached {
            self.show_notice(fill(conductor::NOT_WHEN_ATTACHED, &[]));
        }
        is_attached
    }

    /// Shows a notice in the banner, unless it is there already.
    pub(crate) fn show_notice(self: &Rc<Self>, text: String) {
        self.dispatch(PageEvent::Notice(text));
    }

    /// Performs a click's action and echoes its command in the console.
    pub(crate) fn submit_action(self: &Rc<Self>, action: Action) -> Deferred {
        notify(self, Signal::ActionChosen(action.clone()));
        let resumes = !action.is_about_time();
        let deferred = submit_input(self, Input::Action(action));
        if resumes {
            submit_input(self, Input::ResumeAfterSeek);
        }
        deferred
    }

    /// Performs an input at once, even during a set-up.
    pub(crate) fn perform_input(self: &Rc<Self>, input: Input) -> Deferred {
        match input {
            Input::Line { host, line } => return self.exec_now(&host, line),
            Input::Intervention(command) => return interventions::play(self, command),
            Input::Action(action) => return self.perform_action(action),
            Input::Seek { branch, time_us } => return seek_time(self, branch, time_us),
            Input::Upload { host, name, content } => return upload_now(self, host, name, content),
            Input::StepBack { step_kind, is_by_user } => {
                return begin_step_back(self, step_kind, is_by_user);
            }
            Input::ResumeAfterSeek => resume_after_seek(self),
            Input::Interrupt { host } => self.connection.send(&ToLab::Interrupt { host }),
            Input::Suspend { host } => self
                .connection
                .send(&ToLab::Input { call: 0, input: session_input::SessionInput::suspend(host) }),
            Input::EndOfFile { host } => self.connection.send(&ToLab::EndOfInput { host }),
        }
        Deferred::new()
    }

    fn exec_now(self: &Rc<Self>, host: &str, line: String) -> Deferred {
        if self.state().refuses(&line) {
            let text = fill("The lab does not explain this task.", &[]);
            let refused = Deferred::new();
            refused.reject(&text);
            self.show_notice(text);
            return refused;
        }
        record_activity(self);
        self.dispatch(Event::Replay(ReplayEvent::UserActed));
        let (call, deferred) = self.register_call();
        self.dispatch(TerminalEvent::LineSent { call, host: host.into(), line: line.clone() });
        notify(self, Signal::Attempt(line.clone()));
        self.connection.send(&ToLab::Exec { call, host: host.into(), line });
        deferred
    }

    fn perform_action(self: &Rc<Self>, action: Action) -> Deferred {
        record_activity(self);
        self.dispatch(Event::Replay(match action {
            Action::Hold => ReplayEvent::Pause,
            Action::Play => ReplayEvent::Resume,
            _ if action.is_about_time() => ReplayEvent::Stop,
            _ => ReplayEvent::UserActed,
        }));
        let (call, deferred) = self.register_call();
        self.dispatch(TerminalEvent::ActionSent { call, line: action.as_command() });
        notify(self, Signal::Attempt(action.as_command()));
        self.send_action(call, action);
        deferred
    }

    /// Performs an action without echoing it in the console.
    pub(crate) fn act_without_echo(self: &Rc<Self>, action: Action) {
        self.send_action(self.connection.next_call_id(), action);
    }

    fn send_action(&self, call: u64, action: Action) {
        self.state.borrow_mut().session.timeline.requested_pace.record(call, &action);
        self.connection.send(&ToLab::Act { call, action });
    }

    /// Like `submit_action`, but a member that runs as a service on a machine is started with
    /// `systemctl`.
    pub(crate) fn submit_button_action(self: &Rc<Self>, action: Action) {
        if self.follow_script(&action.as_command()) {
            return;
        }
        let machine = match &action {
            Action::Member { kind: ProcessAction::Start, member } => {
                let members = &self.state().session.frame.members;
                let found = members.iter().find(|it| it.name == *member);
                found.map(|it| it.machine.clone()).filter(|machine| !machine.is_empty())
            }
            _ => None,
        };
        match machine {
            Some(machine) => drop(
                self.run_command(HOST, &format!("ssh {machine} systemctl start --no-block etcd")),
            ),
            None => {
                let starts = matches!(action, Action::Member { kind: ProcessAction::Start, .. });
                let done = self.submit_action(action);
                if starts {
                    interventions::let_member_start(self, &done);
                }
            }
        }
    }

    /// Sends Ctrl-C. As in a terminal, any text that was typed but not entered is shown.
    pub(crate) fn interrupt(self: &Rc<Self>, host: &str, typed: Option<String>) {
        let is_by_user = typed.is_some();
        if let Some(typed) = typed {
            self.dispatch(TerminalEvent::Interrupted { typed });
        }
        submit_input(self, Input::Interrupt { host: host.into() });
        if is_by_user {
            submit_input(self, Input::ResumeAfterSeek);
        }
    }

    /// Ctrl-Z in the active terminal. At the prompt it does nothing.
    pub(crate) fn suspend(self: &Rc<Self>, host: &str) {
        if self.state().terminal.console.can_suspend() {
            self.dispatch(TerminalEvent::Suspended);
            submit_input(self, Input::Suspend { host: host.into() });
            submit_input(self, Input::ResumeAfterSeek);
        }
    }

    /// Ctrl-D on an empty line.
    pub(crate) fn send_eof(self: &Rc<Self>, host: &str) {
        submit_input(self, Input::EndOfFile { host: host.into() });
    }

    /// Reports that the editor was closed. Without a text, nothing is saved.
    pub(crate) fn finish_edit(self: &Rc<Self>, host: &str, edit: u64, text: Option<String>) {
        self.dispatch(TerminalEvent::EditorClosed(host.into(), edit));
        self.connection.send(&ToLab::Edited { host: host.into(), edit, text });
    }

    /// Sends a message whose answer settles a promise.
    pub(crate) fn call(&self, message: impl FnOnce(u64) -> ToLab) -> Deferred {
        let (call, deferred) = self.register_call();
        self.connection.send(&message(call));
        deferred
    }

    /// The URL that starts the same session.
    pub(crate) fn session_url(&self) -> String {
        format!("{}{}", page_address(), params::to_query_string(&self.state().params()))
    }

    /// Allocates a call whose answer settles a promise.
    pub(crate) fn register_call(&self) -> (u64, Deferred) {
        let call = self.connection.next_call_id();
        let deferred = Deferred::new();
        match &self.state.borrow().session.fatal {
            Some(text) => deferred.reject(text),
            None => {
                let session = self.connection.session_number();
                let deferred = deferred.clone();
                self.pending_calls.borrow_mut().push(PendingCall { call, session, deferred });
            }
        }
        (call, deferred)
    }

    fn handle_message(self: &Rc<Self>, number: u64, message: FromLab) {
        let other = self.connection.queries.receive(message);
        // Replies that arrived while the session was suspended come before its newer messages.
        self.connection.handle_replies();
        let Some(message) = other else { return poll_setup(self) };
        if number != self.connection.session_number() {
            let answer = Settlement::from_message(&message);
            handle_suspended_message(self, number, message);
            return self.apply_settlement(answer, Vec::new());
        }
        if let FromLab::Frame(_) = message
            && let Some(session) = self.connection.session.borrow_mut().as_mut()
        {
            session.is_frame_pending = false;
        }
        let hidden_lines = hidden_lines::reported_lines(&message);
        if self.state.borrow_mut().skips_visit(&message) {
            return hidden_lines::hide_lines(self, &hidden_lines);
        }
        let answer = Settlement::from_message(&message);
        // Every line of a multi-line entry resolves with the result of the whole entry.
        let calls = match &message {
            FromLab::Done { call, .. } => self.state.borrow().terminal.console.sibling_calls(*call),
            _ => Vec::new(),
        };
        let fatal = matches!(message, FromLab::Fatal(_));
        let event = SessionEvent::from_message(&message);
        let log_change = LogChange::from_message(&message);
        let is_ready = matches!(event, SessionEvent::Ready);
        let profile = match &message {
            FromLab::Profile { profile } => Some(profile.clone()),
            _ => None,
        };
        if let FromLab::LogOut { host } = &message {
            self.run_line(host, "exit".into());
        }
        if let FromLab::Download { name, content } = &message
            && allows_download(self, name)
        {
            crate::browser::files::download(name, content);
        }

        let listener = self.message_listener.borrow().clone();
        if let Some(listener) = listener {
            listener(&message);
        }
        let (arriving, trap) = match &message {
            FromLab::Session(session::Event::Arrived(_)) => {
                (self.state().session.seeking.clone(), None)
            }
            FromLab::Session(session::Event::Trapped { text }) => (None, Some(text.clone())),
            _ => (None, None),
        };
        self.dispatch(Event::FromLab(message));
        hidden_lines::hide_lines(self, &hidden_lines);
        arriving.iter().for_each(|seeking| on_seek_finished(self, seeking));
        trap.iter().for_each(|text| recover_from_trap(self, text.as_deref()));
        handle_log_change(self, log_change);
        self.apply_settlement(answer, calls);
        if fatal {
            let text = self.state.borrow().session.fatal.clone().unwrap_or_default();
            self.ready.reject(&text);
            self.reject_session_calls(number, &text);
        }
        if is_ready {
            show_scene_highlights(self);
            // The welcome strip needs it, but it must not delay the first election.
            self.load(library::INDEX, |_| {});
        }
        notify(self, event);
        refresh_overview(self);
        poll_setup(self);
        if let Some(profile) = profile {
            reload_with_profile(self, &profile);
        }
    }

    fn apply_settlement(&self, answer: Settlement, calls: Vec<u64>) {
        match answer {
            Settlement::Ready => self.ready.resolve(&JsValue::UNDEFINED),
            Settlement::Settle { call, value } => {
                for call in calls.into_iter().chain([call]) {
                    self.settle_call(call, &value);
                }
            }
            Settlement::None => {}
        }
    }

    fn settle_call(&self, call: u64, value: &Result<JsValue, String>) {
        let place = self.pending_calls.borrow().iter().position(|waiting| waiting.call == call);
        let waiting = place.map(|place| self.pending_calls.borrow_mut().remove(place));
        match (waiting, value) {
            (Some(waiting), Ok(value)) => waiting.deferred.resolve(value),
            (Some(waiting), Err(text)) => waiting.deferred.reject(text),
            (None, _) => {}
        }
    }

    /// Handles a fatal error in session `number`.
    fn fail_session(self: &Rc<Self>, number: u64, text: String) {
        if number == self.boot_session.get() {
            self.ready.reject(&text);
        }
        if number == self.connection.session_number() || number == 0 {
            self.dispatch(Event::Fatal(text.clone()));
        } else {
            fail_suspended(self, number, text.clone());
        }
        self.reject_session_calls(number, &text);
    }

    /// Rejects all pending calls of that session.
    pub(crate) fn reject_session_calls(&self, number: u64, text: &str) {
        self.connection.queries.forget_session(number);
        self.reject_calls_where(|waiting| waiting.session == number, text);
    }

    /// Rejects the active session's pending calls that are older than `call`.
    pub(crate) fn reject_calls_before(&self, call: u64, text: &str) {
        self.reject_calls_where(
            |waiting| waiting.session == self.connection.session_number() && waiting.call < call,
            text,
        );
    }

    fn reject_calls_where(&self, is_refused: impl Fn(&PendingCall) -> bool, text: &str) {
        let open = std::mem::take(&mut *self.pending_calls.borrow_mut());
        let (refused, kept): (Vec<PendingCall>, Vec<PendingCall>) =
            open.into_iter().partition(is_refused);
        *self.pending_calls.borrow_mut() = kept;
        for waiting in refused {
            waiting.deferred.reject(text);
        }
    }

    fn schedule_redraw(self: &Rc<Self>) {
        if self.next_draw.borrow().is_some() {
            return;
        }
        let controller = Rc::clone(self);
        let next = request_animation_frame(move |now_ms| {
            // Release the handle first, since drawing may request the next animation frame.
            let done = controller.next_draw.borrow_mut().take();
            if !controller.throttle.should_render(now_ms, controller.state().session.is_setting_up)
            {
                controller.schedule_redraw();
                return drop(done);
            }
            let start_ms = js_sys::Date::now();
            // The worker builds the next frame while this one is drawn. The diagram is frozen
            // during a benchmark, since drawing would use the CPU that is being measured.
            if controller.state.borrow().benchmark != BenchmarkState::Running {
                controller.request_frame();
            }
            let listener = controller.redraw_listener.borrow().clone();
            if let Some(listener) = listener {
                listener();
            }
            // Yew renders in a task that was queued before this one.
            let drawn = Rc::clone(&controller);
            spawn_local(async move {
                drawn.throttle.record_render_time(js_sys::Date::now() - start_ms)
            });
            controller.connection.handle_replies();

            crate::app::controller::reports::query_membership_if_due(&controller);
            advance_replay(&controller);
            enter_idle_if_due(&controller);
            drop(done);
        });
        *self.next_draw.borrow_mut() = Some(next);
    }

    fn request_frame(&self) {
        let should_request = match self.connection.session.borrow_mut().as_mut() {
            Some(session) => !std::mem::replace(&mut session.is_frame_pending, true),
            None => false,
        };
        if should_request {
            self.connection
                .send(&ToLab::WantFrame { at_rest: self.state.borrow().should_skip_animation() });
        }
    }
}

/// Whether `lab download` may save a file. A course's set-up script can run it unasked.
fn allows_download(controller: &Controller, name: &str) -> bool {
    if controller.state().session.params.course.is_empty() {
        return true;
    }
    let question = fill("Save {0} from this course on your computer?", &[&name]);
    confirm(&question)
}
