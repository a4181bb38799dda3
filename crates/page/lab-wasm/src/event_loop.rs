//! The conductor's loop: handles the page's messages, advances time and runs windows, in short
//! slices of wall time.

use cluster::HostReply;
use frame::session::{CheckpointReport, Seek};
use frame::{FromLab, LoadKind, Measurement, ToLab, WorkerReport};
use host_query::{Completion, Step, Trial};
use lab::answers::Answers;
use lab::page_server::PageServer;
use lab::stepping::STEP_US_MAX;
use lab::{Applied, Lab, Load, Micros};
use session_input::{Action, SessionInput, Speed};
use store_report::{KeyQuery, KeyReply};

use crate::conductor::{Conductor, QueryPurpose, post};
use crate::startup::StartupState;
use crate::{hooks, remote_console};

/// The wall time after which the loop yields to handle messages.
const BUDGET_MS: f64 = 10.0;
/// The longest sleep between two reads of the clock.
const SLEEP_MS_MAX: f64 = 8.0;
/// The longest sleep while the page is idle but a call is pending.
const QUIET_SLEEP_MS_MAX: f64 = 40.0;
/// The sleep while the page is idle and no call is pending. The events that fall due meanwhile run
/// in one batch, which costs far less than waking up for each.
const BATCH_SLEEP_MS: f64 = 500.0;
/// The same for a hidden tab. It must stay below the wall time that `Pace` catches up on.
const HIDDEN_SLEEP_MS: f64 = 1000.0;
/// A page that has not asked for a frame for this long is hidden: it gets no animation frames.
const HIDDEN_AFTER_MS: f64 = 1000.0;
/// The frame interval for an idle page and a cluster that only has routine traffic. Each frame
/// costs work on the page's thread and on every member's.
const QUIET_FRAME_MS: f64 = 1000.0;
/// The frame interval during an opening. The user is not watching, and on two cores each frame
/// delays its end.
const STARTUP_FRAME_MS: f64 = 1000.0;
/// After this much output, time waits until the page has asked for another frame or seems hidden.
/// A program such as `yes` would otherwise fill the page's message queue faster than it empties.
const FRAME_OUTPUT_BYTES_MAX: usize = 256 * 1024;

/// A running load benchmark.
pub(crate) struct LoadBenchmark {
    call: u64,
    warm_ms: f64,
    wall_ms: f64,
    /// When the load was ready.
    ready_ms: Option<f64>,
    /// The counters at the start of the measurement. They are updated until warm-up ends.
    started_ms: f64,
    started_us: Micros,
    started_events: u64,
    started_done: u64,
    started_failed: u64,
    in_flight: u32,
}

/// A running benchmark of empty rounds.
pub(crate) struct BarrierBenchmark {
    call: u64,
    rounds: u32,
    left: u32,
    started_ms: f64,
}

impl Conductor {
    pub(crate) fn receive_message(&mut self, message: ToLab) {
        match message {
            ToLab::CancelSeek => self.cancel_seek(),
            ToLab::CancelTrial { call } => self.cancel_trial(call),
            message => self.control.inbox.push_back(message),
        }
        self.run_event_loop();
    }

    /// Runs until it must wait for replies, nothing is due, or the time budget is spent.
    pub(crate) fn run_event_loop(&mut self) {
        self.resume_after_download();
        let started_ms = hooks::now_ms();
        let mut now_ms = started_ms;
        while self.is_idle() {
            self.handle_lab_events();
            if !self.advance_trial() {
                if self.machine_has_trapped.get() {
                    return self.wait_for_seek();
                }
                if !self.checkpoint_if_due(now_ms) && !self.run_next_task(now_ms) {
                    return;
                }
            }
            if self.is_idle() {
                now_ms = hooks::now_ms();
                if now_ms - started_ms > BUDGET_MS {
                    return hooks::later(0.0);
                }
            }
        }
    }

    /// Does the most urgent piece of work. Returns false if there is none until a message or the
    /// timer arrives.
    fn run_next_task(&mut self, now_ms: f64) -> bool {
        if self.is_seeking() {
            return self.advance_seek(now_ms);
        }
        if self.control.cache.is_loading {
            return false;
        }
        if let StartupState::Booting(_) = self.startup {
            self.finish_boot();
        }
        self.start_setup_script();
        while let Some(message) = self.next_message() {
            if let Some(lock_step) = &mut self.control.lock_step {
                lock_step.observe(&message);
            }
            match message {
                // These are about the workers. The statuses bring their reports.
                ToLab::Workers { .. } | ToLab::Measure { .. } | ToLab::MeasureBarrier { .. }
                    if self.members_must_move() =>
                {
                    self.control.inbox.push_front(message);
                    self.move_members_to_workers();
                    self.request_statuses();
                }
                ToLab::Complete { .. }
                | ToLab::Kubernetes { .. }
                | ToLab::Board { .. }
                | ToLab::ProvePuzzle { .. } => {
                    self.query_machines(Box::new(move |this| this.handle_message(message.clone())));
                }
                _ => self.handle_message(message),
            }
            if !self.is_idle() || self.is_seeking() || self.is_at_step_start {
                return true;
            }
            self.handle_lab_events();
        }
        if self.run_barrier_round() {
            return true;
        }
        if self.control.lock_step.is_some() {
            return self.advance_in_lock_step(now_ms);
        }
        // While time is paused, nothing else would trigger a frame when loading ends.
        self.dirty |= self.has_reported_loading && !remote_console::is_loading();
        let wanted = self.control.want_frame && self.dirty && self.load_benchmark.is_none();
        if (wanted && self.is_frame_due()) || self.answers.is_waiting_for_frame() {
            self.request_statuses();
            return true;
        }
        self.advance(now_ms)
    }

    /// After a machine's trap, reports it and drops all messages before the page's next seek.
    fn wait_for_seek(&mut self) {
        if !std::mem::replace(&mut self.has_reported_trap, true) {
            self.report_machine_trap();
        }
        while let Some(message) = self.control.inbox.pop_front() {
            if let ToLab::Seek(seek) = message {
                self.control.want_frame = true;
                return self.seek(seek);
            }
        }
    }

    /// Frames are sent as fast as the page asks for them, except during an opening or with only
    /// heartbeats to show.
    fn is_frame_due(&self) -> bool {
        let apart_ms = match self.startup {
            StartupState::Running(_) if self.control.pace.speed() == Speed::Max => STARTUP_FRAME_MS,
            _ if self.is_quiet() => QUIET_FRAME_MS,
            _ => return true,
        };
        hooks::now_ms() - self.posted_ms >= apart_ms
    }

    /// Whether the page is idle and the cluster only has routine traffic: heartbeats and, under
    /// Kubernetes, the control plane's lease renewals, which never stop.
    fn is_quiet(&self) -> bool {
        let is_slow = self.control.pace.rate_us() < 1_000_000;
        let only_heartbeats = self.was_quiet && !self.lab.world().has_traffic();
        let is_routine =
            only_heartbeats || (self.lab.options().kubernetes && !self.answers.is_pending());
        self.control.is_page_idle && is_routine && !is_slow && !self.control.pace.is_held()
    }

    pub(crate) fn is_hidden(&self) -> bool {
        !self.control.want_frame && hooks::now_ms() - self.posted_ms > HIDDEN_AFTER_MS
    }

    /// Whether time runs as fast as possible.
    pub(crate) fn is_at_max_speed(&self) -> bool {
        self.is_seeking() || self.control.lock_step.is_some() || self.control.pace.is_at_max_speed()
    }

    pub(crate) fn is_page_behind(&self) -> bool {
        self.output_bytes > FRAME_OUTPUT_BYTES_MAX
    }

    /// The page's next message. One that needs the machines blocks the queue until they have loaded.
    /// A seek waits for pending replies, which it would discard.
    fn next_message(&mut self) -> Option<ToLab> {
        let is_blocked = match self.control.inbox.front()? {
            ToLab::Seek(_) => self.answers.is_waiting_for_frame(),
            ToLab::Act { action, .. } => {
                remote_console::is_needed_for(action) && remote_console::is_loading()
            }
            ToLab::Exec { .. }
            | ToLab::Interrupt { .. }
            | ToLab::EndOfInput { .. }
            | ToLab::Input { .. }
            | ToLab::Complete { .. }
            | ToLab::ProvePuzzle { .. }
            | ToLab::Try { .. }
            | ToLab::Step { .. }
            | ToLab::NamedStep { .. } => remote_console::is_loading(),
            _ => false,
        };
        if is_blocked { None } else { self.control.inbox.pop_front() }
    }

    /// Runs one window. Returns false if there is nothing to do until a message or the timer
    /// arrives.
    pub(crate) fn advance(&mut self, now_ms: f64) -> bool {
        self.poll_load_benchmark(now_ms);
        let wall_us = ((now_ms - self.clock_read_ms) * 1000.0) as u64;
        self.clock_read_ms = now_ms;
        if now_ms - self.output_ms > HIDDEN_AFTER_MS {
            self.output_bytes = 0;
        }
        if self.is_page_behind() || matches!(self.startup, StartupState::Waiting(_)) {
            hooks::later(SLEEP_MS_MAX);
            return false;
        }
        let before = self.lab.now();
        let has_traffic =
            self.control.pace.speed() == Speed::Auto && self.lab.world().has_traffic();
        // The wall time of the turn that sent a message must not count as its flight.
        let is_new_traffic = has_traffic && !self.had_traffic;
        self.had_traffic = has_traffic;
        let wall_us = if is_new_traffic { 0 } else { wall_us };
        let lock_step_us = self.control.lock_step.as_ref().map(|it| it.until_us);
        let (target, width_us) = match (self.step, lock_step_us) {
            (Some((_, until)), _) => (Some(until), 1),
            (_, Some(_)) => (self.control.pace.target_at_max_speed(before), Micros::MAX),
            _ => (self.control.pace.target(before, wall_us, has_traffic), Micros::MAX),
        };
        let Some(target) = target else { return false };

        let next_input_us = self.control.pending_inputs.front().map(|input| input.time_us);
        if target > before {
            self.control.is_live = true;
            // In lock-step, a step that time leaves is not the learner's.
            self.is_at_step_start = false;
            self.move_members_if_due(now_ms);
            if next_input_us.is_some_and(|time_us| time_us <= before) {
                let is_ready = self.can_apply_next_recorded();
                if is_ready {
                    self.apply_next_recorded();
                }
                return is_ready;
            }
        }
        let limit = next_input_us.into_iter().chain(lock_step_us).fold(target, Micros::min);
        if self.run_window(limit, width_us) {
            return true;
        }
        self.lab.idle_until(limit);
        self.dirty |= limit > before;
        if limit < target {
            self.update_pacer(before);
            return true;
        }
        if self.step.is_some() {
            self.end_step();
        }
        self.update_pacer(before);
        if self.control.pace.is_held() {
            return self.answers.is_waiting_for_frame();
        }
        self.sleep_until_due();
        false
    }

    /// Reports the run's progress to the pacer.
    pub(crate) fn update_pacer(&mut self, before: Micros) {
        if self.step.is_none() && self.control.pace.reached(before, self.lab.now()) {
            self.answers.held();
            // The opening paused time at the point that the user should see.
            if let StartupState::Running(_) = self.startup {
                self.finish_startup();
            }
        }
    }

    /// A step ends on the next whole millisecond, so that everything up to it has happened.
    pub(crate) fn end_step(&mut self) {
        self.step = None;
        self.control.pace.hold(self.lab.now());
    }

    /// Sleeps until the next event is due, at the present rate.
    fn sleep_until_due(&mut self) {
        let rate_us = self.control.pace.rate_us();
        if self.control.pace.speed() != Speed::Max && !self.answers.is_pending() {
            if self.is_hidden() {
                return hooks::later(HIDDEN_SLEEP_MS);
            }
            if self.is_quiet() {
                return hooks::later(BATCH_SLEEP_MS);
            }
        }
        let next = self.lab.world().next_time().map(|next| next.saturating_sub(self.lab.now()));
        let most_ms = if self.is_quiet() { QUIET_SLEEP_MS_MAX } else { SLEEP_MS_MAX };
        let due_ms = next.map_or(most_ms, |us| us as f64 * 1000.0 / rate_us as f64);
        hooks::later(due_ms.clamp(1.0, most_ms));
    }

    /// Requests the state that the step's goals need. They are checked when it arrives.
    pub(crate) fn request_evaluation(&mut self, call: Option<u64>) {
        match (self.lab.step_look().cloned(), call) {
            (Some(look), _) => self.send_key_query(&look, QueryPurpose::Evaluation { call }),
            (None, Some(call)) => {
                post(&FromLab::Judged { call, judged: Err("no step has begun".to_string()) });
            }
            (None, None) => {}
        }
    }

    /// Completes a line, first reading the cluster's state if necessary.
    pub(crate) fn complete_line(
        &mut self,
        call: u64,
        host: String,
        line: String,
        cursor: u32,
        key_reply: Option<Box<KeyReply>>,
    ) {
        let has_queried = key_reply.is_some();
        match self.lab.ask_complete(&host, line.clone(), cursor, key_reply) {
            HostReply::Completion(completion) => {
                post(&FromLab::Completed { call, completion });
            }
            HostReply::Need(look) if !has_queried => {
                self.send_key_query(&look, QueryPurpose::Completion { call, host, line, cursor });
            }
            _ => {
                let completion = Completion::default();
                post(&FromLab::Completed { call, completion });
            }
        }
    }

    /// Handles a time control action from the page or, if `call` is `None`, from a console.
    pub(crate) fn handle_time_action(&mut self, call: Option<u64>, action: &Action) {
        self.dirty = true;
        let now = self.lab.now();
        let mut answer_at_hold = false;
        match action {
            Action::Play => {
                self.step = None;
                self.control.pace.play();
                self.clock_read_ms = hooks::now_ms();
            }
            Action::Hold => {
                self.step = None;
                answer_at_hold = !self.control.pace.is_held();
                if answer_at_hold {
                    self.control.pace.hold(now);
                }
            }
            Action::Run { until_ms } => {
                self.step = None;
                self.control.pace.run_until(now, *until_ms);
                answer_at_hold = true;
            }
            Action::Speed { value } => self.control.pace.set_speed(*value),
            Action::Step { what } => {
                self.control.pace.hold(now);
                self.step = Some((*what, now + STEP_US_MAX));
                answer_at_hold = true;
            }
            _ => {}
        }
        match call {
            Some(call) if answer_at_hold => self.answers.at_hold(call),
            Some(call) => self.answers.acted(call, Ok(String::new())),
            None => {}
        }
    }

    /// Lets the load run as fast as it can; the answer comes from
    /// [`Conductor::poll_load_benchmark`].
    fn start_load_benchmark(&mut self, call: u64, warm_ms: u32, wall_ms: u32, in_flight: u32) {
        self.control.pace.set_speed(Speed::Max);
        self.control.pace.play();
        self.load_benchmark = Some(LoadBenchmark {
            call,
            warm_ms: f64::from(warm_ms),
            wall_ms: f64::from(wall_ms),
            ready_ms: None,
            started_ms: hooks::now_ms(),
            started_us: 0,
            started_events: 0,
            started_done: 0,
            started_failed: 0,
            in_flight,
        });
    }

    /// Starts the next benchmark round, or reports the result after the last.
    fn run_barrier_round(&mut self) -> bool {
        let Some(barrier) = &mut self.barrier_benchmark else { return false };
        if barrier.left > 0 {
            barrier.left -= 1;
            self.request_statuses();
            return true;
        }
        let wall_us = ((hooks::now_ms() - barrier.started_ms) * 1000.0) as u64;
        let result =
            Measurement { done: u64::from(barrier.rounds), wall_us, ..Measurement::default() };
        let message = FromLab::Measured { call: barrier.call, result };
        self.barrier_benchmark = None;
        post(&message);
        false
    }

    fn poll_load_benchmark(&mut self, now_ms: f64) {
        let Some(measuring) = &mut self.load_benchmark else { return };
        let (done, failed) =
            self.lab.load().map_or((0, 0), |load| (load.acknowledged(), load.failed()));
        if measuring.ready_ms.is_none_or(|ready_ms| now_ms < ready_ms + measuring.warm_ms) {
            if measuring.ready_ms.is_none() && self.lab.load().is_some_and(Load::is_ready) {
                measuring.ready_ms = Some(now_ms);
            }
            measuring.started_ms = now_ms;
            measuring.started_us = self.lab.now();
            measuring.started_events = self.lab.world().events();
            (measuring.started_done, measuring.started_failed) = (done, failed);
            return;
        }
        if now_ms < measuring.started_ms + measuring.wall_ms {
            return;
        }
        let Some(measuring) = self.load_benchmark.take() else { return };
        if let Some(load) = self.lab.load_mut() {
            load.stop();
        }
        let reports = self.worker_reports();
        let result = Measurement {
            done: done - measuring.started_done,
            failed: failed - measuring.started_failed,
            wall_us: ((now_ms - measuring.started_ms) * 1000.0) as u64,
            virtual_us: self.lab.now() - measuring.started_us,
            events: self.lab.world().events() - measuring.started_events,
            in_flight: measuring.in_flight,
            value_bytes: lab::LOAD_VALUE_BYTES as u32,
            memory_bytes: reports.iter().map(|report| report.memory_bytes).max().unwrap_or(0),
        };
        post(&FromLab::Measured { call: measuring.call, result });
        self.control.pace.set_speed(session_input::Speed::default());
    }
}

impl PageServer for Conductor {
    fn session(&mut self) -> (&mut Lab, &mut Answers) {
        (&mut self.lab, &mut self.answers)
    }

    fn send(&mut self, message: &FromLab) {
        post(message);
    }

    fn workers(&self) -> Vec<WorkerReport> {
        self.worker_reports()
    }

    fn checkpoints(&self) -> CheckpointReport {
        let count = self.control.cache.index.count() as u32;
        CheckpointReport { count, bytes: hooks::checkpoint_bytes() as u64 }
    }

    fn apply_input(&mut self, input: SessionInput) -> Result<Applied, String> {
        self.dirty |= matches!(input, SessionInput::Act(_));
        self.apply_new_input(input)
    }

    // The first of these two messages has created the conductor.
    fn on_start(&mut self) {}

    fn on_resume(&mut self) {}

    fn on_seek(&mut self, seek: Box<Seek>) {
        self.seek(seek);
    }

    fn on_want_frame(&mut self, at_rest: bool) {
        self.control.want_frame = true;
        self.control.is_page_idle = at_rest;
    }

    fn on_time_action(&mut self, call: u64, action: &Action) {
        self.handle_time_action(Some(call), action);
    }

    fn on_stop_at(&mut self, time_us: Option<Micros>) {
        self.control.pace.stop_at(time_us);
    }

    fn on_lock_step(&mut self, is_on: bool) {
        self.set_lock_step(is_on);
    }

    fn on_complete(&mut self, call: u64, host: String, line: String, cursor: u32) {
        self.complete_line(call, host, line, cursor, None);
    }

    fn on_key_query(&mut self, call: u64, query: &KeyQuery) {
        self.send_key_query(query, QueryPurpose::KeyQuery { call });
    }

    fn on_history_query(&mut self, call: u64, query: &store_report::mvcc::Query) {
        self.request_history(call, query);
    }

    fn on_inside_query(&mut self, call: u64, query: &store_report::mvcc::inside::Query) {
        self.request_inside(call, query);
    }

    fn on_try(&mut self, call: u64, trial: Trial) {
        self.begin_trial(Some(call), trial);
    }

    fn on_begin_step(&mut self, call: u64, id: Option<String>, step: Step) {
        if let Some(id) = id {
            self.handle_input(0, SessionInput::StepBegins { id });
        }
        self.begin_step(Some(call), step);
    }

    fn on_evaluate_step(&mut self, call: u64) {
        self.request_evaluation(Some(call));
    }

    fn on_measure(
        &mut self,
        call: u64,
        load: LoadKind,
        warm_ms: u32,
        wall_ms: u32,
        in_flight: u32,
    ) {
        let endpoints = self.lab.endpoints();
        self.lab.add_load(Load::of(load, endpoints, in_flight.clamp(1, 10_000)));
        self.start_load_benchmark(call, warm_ms, wall_ms, in_flight);
    }

    fn on_measure_barrier(&mut self, call: u64, rounds: u32) {
        self.barrier_benchmark =
            Some(BarrierBenchmark { call, rounds, left: rounds, started_ms: hooks::now_ms() });
    }
}
