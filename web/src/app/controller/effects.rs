//! The queue of events. It passes each to the rules, and carries out their effects in the browser.
//!
//! An event that an effect causes waits for its turn, so the rules never run inside one another. They
//! are in the second wasm module, and so is everything here but [`send`] and [`notify`].

use super::address::{leave_for, open_link, open_section, push_history_entry, update_url};
use super::input_queue::{has_queued_input, hold_lines, submit_lines, take_held_lines};
use super::requests::{close_first_editor, focus_console};
use super::second_module::with_second_module;
use super::seek::{fork, replay, replay_as_playground, replay_opening, seek_now};
use super::{Controller, manual, new_cluster, switch};
use crate::activity::Activity;
use crate::activity::event::{ActivityEvent, SessionEvent, Signal};
use crate::activity::handle::{ActivityHandle, ActivityOwner, Message, PageRequest};
use crate::activity::rules::update;
use crate::activity::state::State;
use crate::activity::update::{Effect, Environment, Input, Start};
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
use crate::activity::workbench::library::Resource;
use crate::activity::workbench::terminal::TerminalEvent;
use crate::app::share::{Source, open_session, save};
use crate::browser::dom::{element_by_selector, focus_title, restore_lost_focus};
use crate::browser::fetch::{fetch_file, when_settled};
use crate::browser::storage::Stores;
use crate::browser::{now_ms, random_seed, today};
use crate::place::presenting::set_presenting;
use crate::session::HOST;
use crate::session::handle::SessionOwner;
use gloo::dialogs::confirm;
use gloo::timers::callback::Timeout;
use session_input::Action;
use std::cell::{Cell, Ref, RefCell};
use std::collections::VecDeque;
use std::rc::Rc;

#[derive(Default)]
pub(crate) struct EventQueue {
    /// Each with the number of the session that it is about.
    events: RefCell<VecDeque<(u64, ActivityEvent)>>,
    is_running: Cell<bool>,
}

/// Passes an event to the rules, once they have loaded.
pub(crate) fn send(controller: &Rc<Controller>, event: impl Into<ActivityEvent>) {
    enqueue(controller, controller.connection.session_number(), event.into());
}

/// Passes on an event that means nothing to the playground, which therefore loads no rules.
pub(crate) fn notify(controller: &Rc<Controller>, event: impl Into<ActivityEvent>) {
    if !controller.state().activity.is_playground() {
        send(controller, event);
    }
}

fn enqueue(controller: &Rc<Controller>, session: u64, event: ActivityEvent) {
    controller.events.events.borrow_mut().push_back((session, event));
    with_second_module(controller, |controller, code| (code.run_events)(controller));
}

/// Handles the events that `start` sends before those that are waiting.
pub(super) fn send_first(controller: &Rc<Controller>, start: impl FnOnce()) {
    let waiting = controller.events.events.take();
    start();
    controller.events.events.borrow_mut().extend(waiting);
}

pub(super) fn run_events(controller: &Rc<Controller>) {
    let queue = &controller.events;
    if queue.is_running.replace(true) {
        return;
    }
    let next = || queue.events.borrow_mut().pop_front();
    while let Some((session, event)) = next() {
        if session == controller.connection.session_number() || event.is_for_page() {
            handle_event(controller, event);
        }
    }
    queue.is_running.set(false);
    super::lock_step::follow_activity(controller);
}

fn handle_event(controller: &Rc<Controller>, event: ActivityEvent) {
    let env = Environment {
        stores: Stores::of_browser(),
        last_call: &controller.connection.last_call,
        has_queued_input: has_queued_input(controller),
        shows_diagram: controller.state().shows_diagram()
            && element_by_selector("main[data-slots~=stage]").is_some(),
        language: crate::browser::language::current_code(),
        seed: random_seed(),
        now_ms: now_ms(),
        today: today(),
    };
    for effect in controller.change_state(|state| update(state, &env, event)) {
        perform(controller, effect);
    }
}

fn perform(controller: &Rc<Controller>, effect: Effect) {
    let own = Rc::clone(controller);
    let session = controller.connection.session_number();
    let answer = move |event| enqueue(&own, session, event);
    match effect {
        Effect::Send(message) => controller.connection.send(&message),
        Effect::Ask(call, query, then) => {
            let handler = move |reply| then(reply).map_or((), answer);
            controller.connection.send_query(call, &query, Box::new(handler));
        }
        Effect::Input(input) => drop(controller.perform_input(input)),
        Effect::Press(action) => controller.submit_button_action(action),
        Effect::EnterLine(line, entered) => {
            controller.change_state(|it| Rc::make_mut(&mut it.session.claim).scripted_inputs += 1);
            controller.dispatch(TerminalEvent::SwitchConsole(HOST.into()));
            controller.perform_input(Input::Line { host: HOST.into(), line });
            answer(entered(controller.connection.last_call.get()));
        }
        Effect::RunLines(lines) => {
            controller.run_line(HOST, lines.join("\n"));
            // A small screen shows only one pane, and the output is in the terminal.
            controller.dispatch(Event::Show(Pane::Console));
        }
        Effect::Seek(target) => drop(seek_now(controller, target)),
        Effect::Fork(branch, moment) => drop(fork(controller, branch, moment)),

        Effect::Start(cluster) => start(controller, cluster),
        Effect::Replay(Some(recording)) => drop(replay(controller, recording)),
        Effect::Replay(None) => replay_opening(controller),
        Effect::Continue(key) => crate::app::share::open::continue_stored(controller, &key),
        Effect::Prepare(cluster) => controller.prepare_session(cluster),
        Effect::OpenRecording(link, session) => {
            crate::app::share::open::open_for_activity(controller, &link, session)
        }
        Effect::GoBack if controller.state().session.is_opening => replay_as_playground(controller),
        Effect::GoBack => {
            switch::leave(controller, true);
            update_url(controller);
        }
        Effect::End(links) => switch::end_activities(controller, &links),
        Effect::EndStored(keys) => switch::end_stored(controller, &keys),
        Effect::LeaveFor(section) => leave_for(controller, section),
        Effect::HoldLines => hold_lines(controller),
        Effect::OpenForHeldLines(link) => {
            let lines = take_held_lines(controller);
            open_link(controller, link);
            submit_lines(controller, lines);
        }
        Effect::Request(request) => handle_page_request(controller, request),

        Effect::Emit(event) => answer(event),
        Effect::After(delay_ms, event) => {
            drop(Timeout::new(delay_ms, move || answer(event)).forget())
        }
        Effect::Load(resource, event) => {
            let event = Cell::new(Some(event));
            controller.load(resource, move |_| event.take().map_or((), &answer));
        }
        Effect::Fetch(file, then) => fetch_file(&file, move |bytes| answer(then(bytes))),
        Effect::Describe(subject) => {
            crate::place::teacher_tools::describe_step(&controller.activity(), *subject, answer)
        }
        Effect::DrawCase(id) => crate::place::library::draw_case(controller.activity(), id, answer),
        Effect::Confirm(question, event) => {
            if confirm(&question) {
                answer(event);
            }
        }
        Effect::ReleaseUploads(text) => save::release_uploads(controller, &text),
        Effect::StoreUpload(key, content) => save::store_upload(controller, key, &content),

        Effect::UpdateUrl => update_url(controller),
        Effect::PushHistory => push_history_entry(),
        Effect::FocusTitle => focus_title(),
        Effect::FocusConsole => focus_console(controller),
        Effect::RestoreFocus(selector) => restore_lost_focus(selector),
        Effect::CloseEditor => close_first_editor(controller),
    }
}

/// Gives the shown activity the cluster that was prepared for it, or else a new one.
fn start(controller: &Rc<Controller>, cluster: Start) {
    let state = switch::next_state(controller, cluster.options.clone());
    if let Some(prepared) = controller.take_prepared(&cluster) {
        switch::exchange(
            controller,
            State { activity: state.activity, ..prepared.state },
            prepared.session,
        );
        controller.request_frame();
        send(controller, Signal::Started { setup_call: prepared.setup_call });
        if let Some(call) = prepared.setup_call.filter(|_| prepared.is_set_up) {
            controller.act_without_echo(Action::Play);
            send(controller, SessionEvent::CommandFinished(call, 0));
        }
    } else {
        switch::start_cluster(controller, state, cluster.opening);
        send(controller, Signal::Started { setup_call: None });
    }
    update_url(controller);
}

fn handle_page_request(controller: &Rc<Controller>, request: PageRequest) {
    match request {
        PageRequest::Open(link) => open_link(controller, link),
        PageRequest::OpenStored(key) => save::resume_stored_session(controller, &key),
        PageRequest::OpenSession(text) => {
            super::address::push_history_entry();
            controller.dispatch(Event::Show(Pane::Console));
            let opened = open_session(controller, Source::File(text), false);
            let controller = Rc::clone(controller);
            when_settled(&opened.promise, move |result| {
                if result.is_ok() {
                    controller.submit_action(Action::Play);
                }
            });
        }
        PageRequest::OpenSection(section) => open_section(controller, section),
        PageRequest::Report(section, text) => {
            open_section(controller, section);
            controller
                .change_state(|it| Rc::make_mut(&mut it.page.library).load_error = Some(text));
        }
        PageRequest::StartScene(scene) => new_cluster::start_scene(controller, &scene),
        PageRequest::Load(resource) => controller.load(resource, |_| {}),
        PageRequest::Present => set_presenting(&controller.activity(), true),
        PageRequest::Board(event) => manual::handle_board_event(controller, event),
        PageRequest::StoreLogs(logs) => {
            controller.change_state(|it| Rc::make_mut(&mut it.session.params).logs = logs);
            update_url(controller);
        }
    }
}

impl Controller {
    pub(crate) fn activity(self: &Rc<Self>) -> ActivityHandle {
        ActivityHandle::new(&(Rc::clone(self) as _))
    }
}

impl ActivityOwner for Controller {
    fn state(&self) -> Ref<'_, State> {
        Controller::state(self)
    }

    fn running_activities(&self) -> Vec<Activity> {
        switch::running_activities(self)
    }

    fn handle_activity_message(self: Rc<Self>, message: Message) {
        match message {
            Message::Rules(event) => send(&self, event),
            Message::Workbench(event) => self.dispatch(event),
            Message::Session(request) => self.handle_request(request),
            Message::Page(request) => handle_page_request(&self, request),
        }
    }

    fn download(self: Rc<Self>, resource: Resource, then: Rc<dyn Fn()>) {
        self.load(resource, move |_| then());
    }
}
