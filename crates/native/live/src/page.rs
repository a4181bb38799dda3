//! The attached page: answers its messages in place of the conductor in the browser (`lab-wasm`).
//!
//! Nothing here can seek or control time, so the page gets no record of the inputs.

use std::collections::BTreeSet;
use std::time::Duration;

use bytes::Bytes;
use frame::session::{CheckpointReport, Seek};
use frame::{FromLab, LoadKind, ToLab, WorkerReport};
use host_query::Step;
use lab::answers::Answers;
use lab::page_server::PageServer;
use lab::{Applied, InProcess, Lab, LabEvent};
use session_input::{Action, SessionInput};
use store_report::KeyQuery;
use tokio::sync::mpsc;
use tokio::time::Instant;
use world_view::FLIGHT_LINGER_WALL_MS;

use crate::calls::Calls;
use crate::commands::{NEEDS_RESTART, TIME_CONTROL_ERROR};
use crate::driver::Driver;

/// The shortest time between two frames, and that for an idle page and a quiet cluster.
const FRAME_INTERVAL: Duration = Duration::from_millis(25);
const IDLE_FRAME_INTERVAL: Duration = Duration::from_secs(1);
/// How long the diagram shows a message.
const FLIGHT_LINGER: Duration = Duration::from_millis(FLIGHT_LINGER_WALL_MS);
const NOT_ATTACHED: &str = "this is not available in a page that is attached to etcd-lab up";

pub(crate) struct Page {
    id: u64,
    stream: mpsc::Sender<Bytes>,
    /// The messages of this round, each after its length.
    unsent: Vec<u8>,
    pub(crate) answers: Answers,
    wants_frame: bool,
    is_idle: bool,
    last_frame_at: Instant,
    /// Until when the diagram shows more than heartbeats.
    busy_until: Instant,
    /// The terminals that this page has used, and the editors that it has open.
    terminals: BTreeSet<String>,
    edits: BTreeSet<u64>,
}

impl Page {
    pub(crate) fn new(id: u64, stream: mpsc::Sender<Bytes>) -> Page {
        Page {
            id,
            stream,
            unsent: Vec::new(),
            answers: Answers::default(),
            wants_frame: false,
            is_idle: false,
            last_frame_at: Instant::now(),
            busy_until: Instant::now(),
            terminals: BTreeSet::new(),
            edits: BTreeSet::new(),
        }
    }

    pub(crate) fn id(&self) -> u64 {
        self.id
    }

    /// Ends the page's commands, so that the next page finds its terminals free. An empty message
    /// tells the page that another has replaced it.
    pub(crate) fn detach(self, lab: &mut Lab, is_replaced: bool) {
        for edit in self.edits {
            let _ = lab.try_apply(SessionInput::Edited { host: "client".into(), edit, text: None });
        }
        for host in self.terminals {
            let _ = lab.try_apply(SessionInput::Interrupt { host });
        }
        if is_replaced {
            let _ = self.stream.try_send(Bytes::from_static(&[0; 4]));
        }
    }

    fn post(&mut self, message: &FromLab) {
        let bytes = primitives::encode(message);
        self.unsent.extend((bytes.len() as u32).to_le_bytes());
        self.unsent.extend(bytes);
    }

    pub(crate) fn handle_message(&mut self, driver: &mut Driver, message: ToLab) {
        if let ToLab::Timeline { call, question } = &message
            && let Ok(timeline::Query::Requests(query)) = primitives::decode(question)
        {
            let log = &driver.calls.log;
            let report = timeline::requests::Report {
                requests: log.search(&query),
                total: log.total,
                faults: driver.faults(),
            };
            return self
                .post(&FromLab::Timeline { call: *call, answer: primitives::encode(&report) });
        }
        AttachedSession { page: self, cluster: &mut driver.cluster, calls: &driver.calls }
            .handle_message(message);
    }

    /// When the frame that the page has asked for is due.
    pub(crate) fn next_frame_at(&self) -> Option<Instant> {
        let is_calm = self.is_idle && self.busy_until <= self.last_frame_at;
        let interval = if is_calm { IDLE_FRAME_INTERVAL } else { FRAME_INTERVAL };
        self.wants_frame.then(|| self.last_frame_at + interval)
    }

    /// Sends everything that is due. Returns false if the page has gone or has stopped reading.
    pub(crate) fn send_updates(&mut self, driver: &Driver, events: Vec<LabEvent>) -> bool {
        let Driver { cluster, clients, calls, .. } = driver;
        let world = cluster.lab().world();
        let now = Instant::now();
        events.into_iter().for_each(|event| self.forward_event(event));
        let members = 0..world.member_count() as u16;
        members.filter(|it| !world.process(*it).is_alive()).for_each(|it| self.answers.ended(it));
        self.answers.check_health(|port| world.is_settled(port));
        if self.is_idle && world.has_traffic() {
            self.busy_until = now + FLIGHT_LINGER;
        }
        if self.answers.is_waiting_for_frame() || self.next_frame_at().is_some_and(|due| due <= now)
        {
            let mut frame = cluster.lab().frame(&cluster.statuses(), FLIGHT_LINGER_WALL_MS * 1000);
            frame.rate_us = 1_000_000;
            frame.hosts.extend(clients.host_views(world, &calls.log));
            frame.links.extend(world.blackhole_links());
            self.post(&FromLab::Frame(Box::new(frame)));
            (self.wants_frame, self.last_frame_at) = (false, now);
            self.answers.take_ready().iter().for_each(|answer| self.post(answer));
        }
        if self.unsent.is_empty() {
            return !self.stream.is_closed();
        }
        self.stream.try_send(std::mem::take(&mut self.unsent).into()).is_ok()
    }

    /// Passes on an event of a terminal. Those of an earlier page's lines have no call.
    fn forward_event(&mut self, event: LabEvent) {
        let call_of = |exec| self.answers.call_of(exec);
        let message = match event {
            LabEvent::Output { exec, stderr, text, .. } => {
                call_of(exec).map(|call| FromLab::Output { call, stderr, text })
            }
            LabEvent::Hint { exec, tip } => call_of(exec).map(|call| FromLab::Hint { call, tip }),
            LabEvent::Unfinished { exec } => call_of(exec).map(|call| FromLab::Unfinished { call }),
            LabEvent::Echo { exec, is_on } => {
                call_of(exec).map(|call| FromLab::Echo { call, is_on })
            }
            LabEvent::HiddenLine { exec, line } => {
                call_of(exec).map(|call| FromLab::HiddenLine { call, line })
            }
            LabEvent::Taken { exec, by } => {
                let by = call_of(by).unwrap_or(0);
                self.answers.forget(exec).map(|call| FromLab::Taken { call, by })
            }
            LabEvent::Done { exec, code, output, after, report } => {
                if let Some(call) = self.answers.done(exec) {
                    if let Some(report) = report {
                        self.answers.with_frame(FromLab::LineReport { call, report: *report });
                    }
                    self.answers.with_frame(FromLab::Done { call, code, output, after });
                }
                None
            }
            LabEvent::Edit { exec, edit, path, text } => {
                self.edits.insert(edit);
                Some(FromLab::Edit { call: call_of(exec).unwrap_or(0), edit, path, text })
            }
            LabEvent::Editor { exec, edit, event } => {
                Some(FromLab::Editor { call: call_of(exec).unwrap_or(0), edit, event })
            }
            LabEvent::Download { name, content, .. } => Some(FromLab::Download { name, content }),
            LabEvent::Profile { .. } => self.answers.running_call().map(|call| FromLab::Output {
                call,
                stderr: true,
                text: format!("lab: this cluster keeps running; {NEEDS_RESTART}\n"),
            }),
            LabEvent::Time(_) | LabEvent::MemberStarted { .. } | LabEvent::MemberEnded { .. } => {
                None
            }
        };
        message.iter().for_each(|message| self.post(message));
    }
}

/// A page and its cluster, for the duration of one message.
struct AttachedSession<'a> {
    page: &'a mut Page,
    cluster: &'a mut InProcess,
    calls: &'a Calls,
}

impl AttachedSession<'_> {
    /// For messages that an attached page never sends and that have no error reply: it offers no
    /// seek, and runs benchmarks in sessions of their own.
    fn end_as_unsupported(&mut self) {
        self.send(&FromLab::Fatal(NOT_ATTACHED.into()));
    }
}

impl PageServer for AttachedSession<'_> {
    fn session(&mut self) -> (&mut Lab, &mut Answers) {
        (self.cluster.lab_mut(), &mut self.page.answers)
    }

    fn send(&mut self, message: &FromLab) {
        self.page.post(message);
    }

    fn workers(&self) -> Vec<WorkerReport> {
        Vec::new()
    }

    fn checkpoints(&self) -> CheckpointReport {
        CheckpointReport::default()
    }

    fn apply_input(&mut self, input: SessionInput) -> Result<Applied, String> {
        if let SessionInput::Edited { edit, .. } = &input {
            self.page.edits.remove(edit);
        }
        let host = input.host().map(String::from);
        let applied = self.cluster.lab_mut().try_apply(input)?;
        if let Applied::Started(_) = applied {
            self.page.terminals.extend(host);
        }
        Ok(applied)
    }

    fn on_start(&mut self) {
        self.page.answers.with_frame(FromLab::Ready);
    }

    fn on_resume(&mut self) {
        self.end_as_unsupported();
    }

    fn on_seek(&mut self, _: Box<Seek>) {
        self.end_as_unsupported();
    }

    fn on_want_frame(&mut self, at_rest: bool) {
        self.page.wants_frame = true;
        self.page.is_idle = at_rest;
    }

    fn on_time_action(&mut self, call: u64, _: &Action) {
        self.page.answers.acted(call, Err(TIME_CONTROL_ERROR.into()));
    }

    fn on_complete(&mut self, call: u64, host: String, line: String, cursor: u32) {
        let completion = self.cluster.complete_at(&host, &line, cursor);
        self.send(&FromLab::Completed { call, completion });
    }

    fn on_key_query(&mut self, call: u64, query: &KeyQuery) {
        self.send(&FromLab::Looked { call, looked: self.cluster.look(query).map(Box::new) });
    }

    fn on_history_query(&mut self, call: u64, query: &member::history::Query) {
        let mut report = self.cluster.history(query);
        if let Some(report) = &mut report {
            self.calls.name_clients(self.cluster.lab().world(), report);
        }
        self.send(&FromLab::Timeline { call, answer: primitives::encode(&report) });
    }

    fn on_inside_query(&mut self, call: u64, query: &member::history::inside::Query) {
        let answer = self.cluster.inside(query);
        self.send(&FromLab::Timeline { call, answer });
    }

    fn on_begin_step(&mut self, call: u64, _: Option<String>, _: Step) {
        self.on_evaluate_step(call);
    }

    fn on_evaluate_step(&mut self, call: u64) {
        self.send(&FromLab::Judged { call, judged: Err(NOT_ATTACHED.into()) });
    }

    fn on_measure(&mut self, _: u64, _: LoadKind, _: u32, _: u32, _: u32) {
        self.end_as_unsupported();
    }

    fn on_measure_barrier(&mut self, _: u64, _: u32) {
        self.end_as_unsupported();
    }
}
