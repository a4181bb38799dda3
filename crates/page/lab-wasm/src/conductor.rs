//! The conductor: runs a session's windows on the members' instances, paces them against wall time
//! and reports to the page.
//!
//! It is a state machine with no promises or futures: a window's batches are sent, replies arrive
//! as calls, and the last reply resumes the run. Messages from the page are queued while replies
//! are outstanding.
//!
//! The cost of a window is its messages, regardless of their size: one to and one from each member
//! with work due. All members are idle between the last reply and the next batch. So hosts take
//! their turns while the members compute, each turn's part of the trace hash is computed where it
//! ran, and [`cluster::World::catch_up`] does the remaining work at that time too. Shared memory
//! would be cheaper, but static hosting cannot enable it. Fewer windows per request do not help in
//! themselves if the requests then spread over more windows.

use std::cell::Cell;
use std::rc::Rc;

use bytes::Bytes;
use cluster::{HostAnswer, MemberAnswer, Turn, Window, WorldOptions};
use frame::{FromLab, WorkerReport};
use lab::answers::Answers;
use lab::checkpoints::Lineage;
use lab::{Lab, Micros, TrialRun, stepping};
use member::{Input, MemberStatus};
use session_input::{SessionOptions, StepTarget};
use store_report::{KeyQuery, KeyReply};
use world_view::{FLIGHT_LINGER_US, FLIGHT_LINGER_WALL_MS};

use crate::event_loop::{BarrierBenchmark, LoadBenchmark};
use crate::member_instance::{BatchRef, BatchReply};
use crate::remote_console::{self, RemoteConsole};
use crate::seek::ControlState;
use crate::startup::StartupState;
use crate::transcript::Transcript;
use crate::{downloads, hooks};

const MOVE_DELAY_MS: f64 = 800.0;

pub(crate) fn post(message: &FromLab) {
    if !downloads::is_blocked() {
        hooks::post(primitives::encode(message));
    }
}

/// The conductor's record of a member's instance.
#[derive(Default)]
struct MemberInstance {
    batches_sent: u64,
    report: WorkerReport,
    /// The trap message, if the instance has died.
    trap: Option<String>,
}

pub(crate) enum Phase {
    Idle,
    /// Waiting for the replies to a window's batches, or for a module that a host's turn needs.
    Window {
        window: Window,
        hosts: Vec<HostAnswer>,
        answers: Vec<MemberAnswer>,
        batches: Vec<(u16, Vec<Turn<Input>>)>,
    },
    /// Waiting for the members' statuses, for a frame.
    Statuses {
        open: Vec<u16>,
    },
    /// Waiting for a read of a member's stored state.
    KeyQuery {
        from: u16,
        purpose: QueryPurpose,
    },
    /// Waiting for the members' parts of the History view's report.
    History(Box<crate::history::PendingHistory>),
    /// Waiting for a member's part of the Inside view's report.
    Inside {
        call: u64,
    },
    /// Waiting for the instances' memories to be copied.
    Checkpoint {
        id: u32,
    },
    /// Waiting for this instance's memory to be overwritten.
    Restore,
    /// Waiting for a module that a query needs.
    Download(downloads::Query),
}

/// The purpose of a state read.
pub(crate) enum QueryPurpose {
    KeyQuery {
        call: u64,
    },
    /// Cluster contents for tab completion.
    Completion {
        call: u64,
        host: String,
        line: String,
        cursor: u32,
    },
    /// State for checking a step's goals. The first check of a replayed step has no call.
    Evaluation {
        call: Option<u64>,
    },
}

pub(crate) struct Conductor {
    pub(crate) control: ControlState,
    pub(crate) lab: Lab,
    /// Identifies the inputs that `lab` has applied.
    pub(crate) lineage: Lineage,
    pub(crate) transcript: Transcript,
    /// A step has begun, so the next moment at rest is worth a checkpoint.
    pub(crate) is_at_step_start: bool,
    /// A machine's instance is unusable until a checkpoint is restored.
    pub(crate) machine_has_trapped: Rc<Cell<bool>>,
    pub(crate) has_reported_trap: bool,
    /// Whether the members' instances are in this worker.
    pub(crate) members_are_local: bool,
    /// When the page last waited for them there, and whether their workers have been started since.
    local_since_ms: f64,
    has_spawned: bool,
    instances: Vec<Option<MemberInstance>>,
    statuses: Vec<MemberStatus>,
    pub(crate) phase: Phase,
    pub(crate) step: Option<(StepTarget, Micros)>,
    pub(crate) answers: Answers,
    pub(crate) dirty: bool,
    pub(crate) clock_read_ms: f64,
    /// When the last frame was posted, and whether it showed nothing but heartbeats.
    pub(crate) posted_ms: f64,
    pub(crate) was_quiet: bool,
    /// The terminals' output since that frame, and when its last part was posted.
    pub(crate) output_bytes: usize,
    pub(crate) output_ms: f64,
    /// Whether the automatic speed was slowed down for a message when time last advanced.
    pub(crate) had_traffic: bool,
    /// Whether the last frame reported that the console is loading.
    pub(crate) has_reported_loading: bool,
    /// A reusable buffer for encoding batches.
    batch: Vec<u8>,
    /// Whether a message or call reaches a member in the current window.
    message_in_window: bool,
    pub(crate) load_benchmark: Option<LoadBenchmark>,
    pub(crate) barrier_benchmark: Option<BarrierBenchmark>,
    pub(crate) startup: StartupState,
    /// While this is there, `lab` and the instances are a copy.
    pub(crate) trial_run: Option<TrialRun>,
}

impl Conductor {
    /// A session at time zero, with its members in local instances.
    pub(crate) fn new(options: SessionOptions, workers: bool) -> Result<Conductor, String> {
        let mut control = ControlState::default();
        // An API server calls etcd sequentially, so there is no parallelism to gain and each worker
        // round trip only adds latency.
        (control.workers, control.want_frame) = (workers && !options.kubernetes, true);
        let lineage = Lineage::new(&options, &[]);
        let machine_has_trapped = Rc::default();
        let mut machines = 0..;
        let world = WorldOptions::new(options.seed);
        let lab = Lab::from_config(
            lab::LabConfig { world, ..lab::LabConfig::new(options) },
            |options| {
                let machine = machines.next().unwrap_or_default();
                Box::new(RemoteConsole::new(machine, &options, Rc::clone(&machine_has_trapped)))
            },
        )?;
        let mut conductor = Conductor {
            control,
            lab,
            lineage,
            transcript: Transcript::default(),
            is_at_step_start: true,
            machine_has_trapped,
            has_reported_trap: false,
            members_are_local: true,
            local_since_ms: 0.0,
            has_spawned: false,
            instances: Vec::new(),
            statuses: Vec::new(),
            phase: Phase::Idle,
            step: None,
            answers: Answers::default(),
            dirty: true,
            clock_read_ms: hooks::now_ms(),
            posted_ms: 0.0,
            was_quiet: false,
            output_bytes: 0,
            output_ms: 0.0,
            had_traffic: false,
            has_reported_loading: false,
            batch: Vec::new(),
            message_in_window: false,
            load_benchmark: None,
            barrier_benchmark: None,
            startup: StartupState::Done,
            trial_run: None,
        };
        conductor.handle_lab_events();
        Ok(conductor)
    }

    pub(crate) fn start_member(&mut self, actor: u16) {
        hooks::start_member(actor, self.members_are_local);
        // Members can be added at any time.
        let count = self.instances.len().max(usize::from(actor) + 1);
        self.instances.resize_with(count, || None);
        self.statuses.resize_with(count, MemberStatus::default);
        let report = WorkerReport { member: format!("m{}", actor + 1), ..WorkerReport::default() };
        self.instances[usize::from(actor)] = Some(MemberInstance { report, ..Default::default() });
    }

    pub(crate) fn end_member(&mut self, actor: u16) {
        let Some(instance) = self.instances.get(usize::from(actor)).and_then(Option::as_ref) else {
            return self.answers.ended(actor);
        };
        // A stopped member is shown with its last status, and a seek has not asked for any.
        if self.members_are_local && instance.trap.is_none() {
            self.request_status(actor);
        }
        self.instances[usize::from(actor)] = None;
        hooks::end_member(actor);
        self.answers.ended(actor);
    }

    pub(crate) fn keep_members_local(&mut self) {
        (self.local_since_ms, self.has_spawned) = (hooks::now_ms(), false);
    }

    /// Starting the workers takes longer than a first command, so the members move after a while.
    pub(crate) fn move_members_if_due(&mut self, now_ms: f64) {
        let is_awaited = !self.control.is_ready || self.control.lock_step.is_some();
        if is_awaited || !self.members_must_move() {
            return;
        }
        if now_ms >= self.local_since_ms + MOVE_DELAY_MS {
            self.move_members_to_workers();
        } else if now_ms >= self.local_since_ms + MOVE_DELAY_MS / 2.0
            && !std::mem::replace(&mut self.has_spawned, true)
        {
            hooks::spawn_workers();
        }
    }

    pub(crate) fn members_must_move(&self) -> bool {
        self.control.workers && self.members_are_local
    }

    /// Moves the members out of this worker, if they belong in their own.
    pub(crate) fn move_members_to_workers(&mut self) {
        if self.control.workers && std::mem::take(&mut self.members_are_local) {
            hooks::move_members_to_workers();
            // A seek can only continue from the present with local members.
            self.control.is_live = true;
        }
    }

    fn request_status(&mut self, actor: u16) {
        let batch = BatchRef { want_status: true, ..BatchRef::default() };
        primitives::encode_into(&batch, &mut self.batch);
        self.send_batch(actor);
    }

    /// Sends the encoded batch to a member's instance. A local instance replies before this
    /// returns.
    fn send_batch(&mut self, actor: u16) {
        let Some(instance) = &mut self.instances[usize::from(actor)] else {
            unreachable!("a batch for a member without an instance")
        };
        instance.batches_sent += 1;
        if let Some(text) = instance.trap.clone() {
            return self.handle_member_reply(actor, Bytes::new(), Some(text));
        }
        if let Some(bytes) = hooks::run_member(actor, &self.batch) {
            self.handle_member_reply(actor, bytes.into(), hooks::member_trap());
        }
    }

    /// A member's answer from its worker.
    pub(crate) fn receive_worker_reply(&mut self, actor: u16, bytes: Bytes, trap: Option<String>) {
        self.handle_member_reply(actor, bytes, trap);
        if self.finish_phase() {
            self.run_event_loop();
        }
    }

    fn handle_member_reply(&mut self, actor: u16, bytes: Bytes, trap: Option<String>) {
        let Some(instance) = &mut self.instances[usize::from(actor)] else { return };
        let answer: BatchReply = if bytes.is_empty() {
            BatchReply::default()
        } else {
            BatchReply::decode(&bytes).expect("an instance of this very module wrote it")
        };
        if let Some(text) = &trap {
            instance.trap = Some(text.clone());
        } else {
            instance.report.name = answer.name;
            instance.report.instance = answer.instance;
            instance.report.batches_handled = answer.batches;
            instance.report.memory_bytes = answer.memory_bytes;
        }
        if let Some(status) = answer.status {
            self.statuses[usize::from(actor)] = status;
        }
        match &mut self.phase {
            Phase::Window { answers, batches, .. } => {
                let Some(at) = batches.iter().position(|(to, _)| *to == actor) else { return };
                let (_, inputs) = batches.swap_remove(at);
                answers.push(MemberAnswer { actor, inputs, done: answer.done, trap });
            }
            Phase::Statuses { open } => open.retain(|to| *to != actor),
            Phase::History(pending) => {
                if pending.receive(actor, answer.history) {
                    self.phase = Phase::Idle;
                }
            }
            &mut Phase::Inside { call } => {
                self.phase = Phase::Idle;
                self.post_inside(call, Some(actor), answer.memory);
            }
            Phase::KeyQuery { from, .. } if *from == actor => {
                let phase = std::mem::replace(&mut self.phase, Phase::Idle);
                if let Phase::KeyQuery { purpose, .. } = phase {
                    self.handle_key_reply(purpose, answer.key_reply);
                }
            }
            Phase::KeyQuery { .. }
            | Phase::Idle
            | Phase::Checkpoint { .. }
            | Phase::Restore
            | Phase::Download(_) => {}
        }
    }

    /// Ends the phase if all its replies have arrived.
    fn finish_phase(&mut self) -> bool {
        match &self.phase {
            Phase::Idle => {}
            Phase::Window { window, batches, .. }
                if batches.is_empty() && window.hosts.is_empty() =>
            {
                let phase = std::mem::replace(&mut self.phase, Phase::Idle);
                if let Phase::Window { window, hosts, answers, .. } = phase {
                    self.finish_window(window, answers, hosts);
                }
            }
            Phase::Statuses { open } if open.is_empty() => {
                self.phase = Phase::Idle;
                // A benchmark round posts no frame.
                if self.barrier_benchmark.is_none() {
                    self.post_frame();
                }
            }
            _ => return false,
        }
        true
    }

    fn finish_window(
        &mut self,
        window: Window,
        answers: Vec<MemberAnswer>,
        hosts: Vec<HostAnswer>,
    ) {
        let before = self.lab.now();
        let facts_before = self.step.is_some().then(|| stepping::facts(self.lab.world()));
        self.lab.absorb(&window, answers, hosts);
        if self.trial_run.is_some() {
            return;
        }
        self.dirty = true;
        if let (Some((step_kind, _)), Some(facts)) = (self.step, facts_before) {
            let now = stepping::facts(self.lab.world());
            if stepping::is_reached(step_kind, self.message_in_window, &facts, &now) {
                self.end_step();
            }
        }
        self.update_pacer(before);
        let lab = &self.lab;
        self.answers.check_health(|port| lab.world().is_settled(port));
    }

    /// Starts the next window up to `limit`. Returns false if no event and no trial is due by then.
    pub(crate) fn run_window(&mut self, limit: Micros, width_us: Micros) -> bool {
        let window = self.lab.plan(limit, width_us);
        // Processes that start or end at this instant need their instances first.
        self.handle_lab_events();
        window.map(|window| self.dispatch_window(window)).is_some()
            || self.lab.due_trial().is_some()
    }

    /// Runs a window's batches: at once in local instances, else until the workers answer.
    fn dispatch_window(&mut self, mut window: Window) {
        self.message_in_window = stepping::brings_message(&window);
        let members = std::mem::take(&mut window.members);
        let mut batches: Vec<(u16, Vec<Turn<Input>>)> =
            members.into_iter().map(|batch| (batch.actor, batch.turns)).collect();
        // Send the largest batch first, so that it runs while the others are being encoded.
        let size = |turns: &[Turn<Input>]| turns.iter().map(|turn| turn.items.len()).sum::<usize>();
        primitives::sort_by(&mut batches, |one, other| size(&other.1).cmp(&size(&one.1)));
        let actors: Vec<u16> = batches.iter().map(|(actor, _)| *actor).collect();
        self.phase = Phase::Window { window, hosts: Vec::new(), answers: Vec::new(), batches };
        for actor in actors {
            // A local instance replies immediately, which removes its batch.
            let Phase::Window { batches, .. } = &self.phase else { break };
            let Some((_, turns)) = batches.iter().find(|(to, _)| *to == actor) else { continue };
            let batch = BatchRef { turns, ..BatchRef::default() };
            primitives::encode_into(&batch, &mut self.batch);
            self.send_batch(actor);
        }
        self.run_hosts();
    }

    /// Runs the hosts' part of the window, while the members' workers are busy.
    pub(crate) fn run_hosts(&mut self) {
        if let Phase::Window { window, hosts, .. } = &mut self.phase {
            hosts.append(&mut self.lab.run_hosts(window));
            self.lab.catch_up();
        }
        if downloads::is_blocked() {
            self.offer_cancellation();
        }
        self.finish_phase();
    }

    /// Requests every member's status. The frame is posted when all have replied.
    pub(crate) fn request_statuses(&mut self) {
        let open: Vec<u16> = (0..self.instances.len() as u16)
            .filter(|actor| self.instances[usize::from(*actor)].is_some())
            .collect();
        self.phase = Phase::Statuses { open: open.clone() };
        for actor in open {
            self.request_status(actor);
        }
        self.lab.catch_up();
        self.finish_phase();
    }

    fn post_frame(&mut self) {
        let rate_us = self.control.pace.rate_us();
        let linger_us = (FLIGHT_LINGER_WALL_MS * 1000)
            .saturating_mul(rate_us)
            .checked_div(1_000_000)
            .unwrap_or(FLIGHT_LINGER_US)
            .clamp(FLIGHT_LINGER_US, 2_000_000);
        let mut frame = self.lab.frame(&self.statuses, linger_us);
        frame.held = self.control.pace.is_held();
        frame.console_loads = remote_console::is_loading();
        self.has_reported_loading = frame.console_loads;
        frame.speed = self.control.pace.speed();
        frame.rate_us = rate_us;
        self.was_quiet = frame.flights.iter().all(|flight| flight.kind.is_heartbeat());
        (self.posted_ms, self.output_bytes) = (hooks::now_ms(), 0);
        post(&FromLab::Frame(Box::new(frame)));
        self.control.want_frame = false;
        self.dirty = false;
        for answer in self.answers.take_ready() {
            post(&answer);
        }
    }

    /// Reads stored state from the leader of the lab's own cluster or, without one, from the
    /// running member with the highest applied index. The result goes to
    /// [`Conductor::handle_key_reply`].
    pub(crate) fn send_key_query(&mut self, look: &KeyQuery, purpose: QueryPurpose) {
        self.lab.catch_up();
        let running = |actor| self.has_live_instance(actor);
        let Some(from) = self.lab.world().best_informed(running) else {
            return self.handle_key_reply(purpose, None);
        };
        self.phase = Phase::KeyQuery { from, purpose };
        self.send_query(from, &BatchRef { key_query: Some(look), ..BatchRef::default() });
    }

    pub(crate) fn has_live_instance(&self, actor: u16) -> bool {
        let instance = self.instances.get(usize::from(actor)).and_then(Option::as_ref);
        instance.is_some_and(|instance| instance.trap.is_none())
    }

    /// Sends a batch without inputs.
    pub(crate) fn send_query(&mut self, actor: u16, batch: &BatchRef<'_>) {
        primitives::encode_into(batch, &mut self.batch);
        self.send_batch(actor);
    }

    fn handle_key_reply(&mut self, wanted: QueryPurpose, key_reply: Option<KeyReply>) {
        match wanted {
            QueryPurpose::KeyQuery { call } => {
                post(&FromLab::Looked { call, looked: key_reply.map(Box::new) });
            }
            QueryPurpose::Evaluation { call } => self.query_machines(Box::new(move |this| {
                let evaluation = this.lab.judge_step(key_reply.clone());
                if let Some(call) = call {
                    post(&FromLab::Judged { call, judged: evaluation });
                }
            })),
            QueryPurpose::Completion { call, host, line, cursor } => {
                let key_reply = Some(Box::new(key_reply.unwrap_or_default()));
                self.query_machines(Box::new(move |this| {
                    this.complete_line(call, host.clone(), line.clone(), cursor, key_reply.clone());
                }));
            }
        }
    }

    pub(crate) fn is_idle(&self) -> bool {
        matches!(self.phase, Phase::Idle)
    }

    pub(crate) fn worker_reports(&self) -> Vec<WorkerReport> {
        let instances = self.instances.iter().flatten();
        instances
            .map(|instance| WorkerReport {
                batches_sent: instance.batches_sent,
                ..instance.report.clone()
            })
            .collect()
    }
}
