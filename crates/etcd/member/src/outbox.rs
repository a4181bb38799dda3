//! The outputs of a turn, in the order in which they were produced.
//!
//! All layers write to one list, because identical runs must also agree on the order of outputs.
//! Services get [`ServiceOutbox`], which cannot emit traces or WAL writes.

use std::collections::BTreeMap;

use bytes::Bytes;
use primitives::MessageKind;
use proto::Status;
use raft_rules::Decision;

use crate::io::{DiskOp, Output, PeerLabel, Trace};
use crate::log::Values;
use crate::peer_message::PeerMessage;
use crate::{CallId, Effect, FatalError, FatalKind, LogEvent, LogMessage, limits};

#[derive(Default)]
pub(crate) struct Outbox {
    outputs: Vec<Effect>,
    fatal: Option<FatalError>,
    /// Ticks since the start.
    ticks: u64,
    /// Tick of the last message to each peer.
    sent_ticks: BTreeMap<u64, u64>,
    /// The log events of each kind in the current second; `None` without a log.
    logged: Option<BTreeMap<LogMessage, u32>>,
    /// The decisions of this turn; `None` unless the owner wants them.
    pub(crate) decisions: Option<Vec<Decision>>,
    /// The backend's batch is committed at the end of this turn, and not at the next tick.
    pub(crate) is_commit_forced: bool,
}

impl Outbox {
    pub(crate) fn new(logs: bool) -> Self {
        Outbox { logged: logs.then(BTreeMap::new), ..Outbox::default() }
    }

    pub(crate) fn tick(&mut self) {
        self.ticks += 1;
        let Some(logged) = &mut self.logged else { return };
        if (self.ticks * limits::TICK_US).is_multiple_of(1_000_000) {
            logged.clear();
        }
        if self.ticks.is_multiple_of(limits::PROBE_TICKS) {
            self.outputs.push(Effect::ProbePeers);
        }
    }

    /// Reports an event for the log, if there is one. A flood of one kind is sampled.
    pub(crate) fn log(&mut self, message: LogMessage, values: Values<'_>) {
        let Some(logged) = &mut self.logged else { return };
        let count = logged.entry(message).or_default();
        *count += 1;
        if *count <= limits::LOG_SAMPLE || count.is_multiple_of(limits::LOG_SAMPLE) {
            let values = values.iter().map(ToString::to_string).collect();
            self.outputs.push(Effect::Log(LogEvent { message, values }));
        }
    }

    pub(crate) fn decide(&mut self, decision: Decision) {
        if let Some(decisions) = &mut self.decisions {
            decisions.push(decision);
        }
    }

    /// Ticks since the start.
    pub(crate) fn ticks(&self) -> u64 {
        self.ticks
    }

    /// Moves all outputs to the end of `out`.
    pub(crate) fn drain_into(&mut self, out: &mut Vec<Effect>) {
        out.append(&mut self.outputs);
    }

    /// Records a fatal error; the member exits at the end of this turn.
    pub(crate) fn fail(&mut self, kind: FatalKind, reason: String) {
        self.fatal = Some(kind.error(reason));
    }

    pub(crate) fn fatal_error(&self) -> Option<&FatalError> {
        self.fatal.as_ref()
    }

    pub(crate) fn trace(&mut self, trace: Trace) {
        self.outputs.push(Effect::Output(Output::Trace(trace)));
    }

    /// The position of the next output.
    pub(crate) fn next_position(&self) -> usize {
        self.outputs.len()
    }

    /// Inserts a trace event at an earlier position.
    pub(crate) fn trace_at(&mut self, place: usize, trace: Trace) {
        self.outputs.insert(place, Effect::Output(Output::Trace(trace)));
    }

    /// Submits disk operations; `op` 0 requests no completion notification.
    pub(crate) fn submit_disk_ops(&mut self, op: u64, ops: Vec<DiskOp>) {
        self.outputs.push(Effect::Output(Output::Disk { op, ops }));
    }

    /// Writes the backend file without waiting for completion. An error is fatal.
    pub(crate) fn write_backend(&mut self, written: Result<DiskOp, String>) {
        self.is_commit_forced = true;
        match written {
            Ok(op) => self.submit_disk_ops(0, vec![op]),
            Err(reason) => self.fail(FatalKind::Disk, reason),
        }
    }

    pub(crate) fn send_to_peer(&mut self, to: u64, bytes: Bytes, label: PeerLabel) {
        self.sent_ticks.insert(to, self.ticks);
        self.outputs.push(Effect::Output(Output::Peer { to, bytes, label }));
    }

    /// Sends a non-raft message, which the diagram shows as `kind`.
    pub(crate) fn send_peer_message(&mut self, to: u64, message: &PeerMessage, kind: MessageKind) {
        match message.encode() {
            Ok(bytes) => self.send_to_peer(to, bytes, PeerLabel { kind, ..PeerLabel::default() }),
            Err(reason) => self.fail(FatalKind::PeerMessage, reason),
        }
    }

    /// Whether nothing was sent to this peer for so long that its stream needs a heartbeat.
    pub(crate) fn is_link_idle(&self, to: u64) -> bool {
        let last = self.sent_ticks.get(&to).copied().unwrap_or(0);
        self.ticks >= last + limits::LINK_HEARTBEAT_TICKS
    }

    pub(crate) fn for_services(&mut self) -> ServiceOutbox<'_> {
        ServiceOutbox { out: self }
    }
}

/// The part of the outbox that services write to.
pub(crate) struct ServiceOutbox<'a> {
    out: &'a mut Outbox,
}

impl ServiceOutbox<'_> {
    /// The response to a call, or the end of a stream; `index` is the entry that it acknowledges.
    pub(crate) fn reply(&mut self, call: CallId, result: Result<Bytes, Status>, index: u64) {
        self.out.outputs.push(Effect::Output(Output::Reply { call, result, index }));
    }

    /// A response message on an open stream.
    pub(crate) fn send_stream_message(&mut self, call: CallId, message: Bytes) {
        self.out.outputs.push(Effect::Output(Output::Message { call, message }));
    }

    /// Sends a request or response to a peer's services.
    pub(crate) fn send_peer_message(&mut self, to: u64, message: &PeerMessage) {
        self.out.send_peer_message(to, message, MessageKind::Other);
    }

    pub(crate) fn log(&mut self, message: LogMessage, values: Values<'_>) {
        self.out.log(message, values);
    }

    pub(crate) fn decide(&mut self, decision: Decision) {
        self.out.decide(decision);
    }

    /// Makes the member exit at the end of this turn.
    pub(crate) fn fail(&mut self, kind: FatalKind, reason: String) {
        self.out.fail(kind, reason);
    }

    /// Commits the backend's batch at the end of this turn.
    pub(crate) fn force_commit(&mut self) {
        self.out.is_commit_forced = true;
    }

    /// The backend's file.
    pub(crate) fn write_backend(&mut self, written: Result<DiskOp, String>) {
        self.out.write_backend(written);
    }
}
