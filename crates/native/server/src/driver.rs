//! The loop around [`Member::step`]: gathers everything that has arrived, runs one turn, and
//! carries out its outputs.
//!
//! Requests that arrive while a turn runs are all part of the next one, so the member batches
//! proposals, reads and disk writes by itself as the load grows.

use std::time::Duration;

use actor::MemberEvent;
use etcdmain::{EtcdFlags, Exit, Log, PurgeFailure};
use member::{
    DiskFile, Effect, Input, LogEvent, LogMessage, Member, MemberConfig, Output, TICK_US, Trace,
};
use tokio::sync::mpsc;
use tokio::time::{Instant, Interval, MissedTickBehavior};
use transport::front::{Calls, FrontEnd, Limits, Request};

use crate::disk::{Disk, OpenDir};
use crate::failpoints::TurnFailpoints;
use crate::listeners::{Handler, Listeners};
use crate::peers::{Dialer, PeerEvent, Peers};
use crate::signals::{Signal, Signals};
use crate::system::Clock;

/// The most client requests in one turn, so that a flood does not delay heartbeats.
const TURN_REQUESTS_MAX: usize = 1024;
/// The database file is brought up to date this often, for users who copy it, but takes at most one
/// part in `COMMIT_COST_FACTOR` of the member's time.
const COMMIT_INTERVAL: Duration = Duration::from_millis(100);
const COMMIT_COST_FACTOR: u32 = 50;
/// `purgeFileInterval`, after which etcd notices that its directories are gone.
const PURGE_TICKS: u64 = 30_000_000 / TICK_US;
/// How long an exiting member waits for its clients and peers to take their last messages.
const LINGER: Duration = Duration::from_millis(200);

/// Something for the member that does not come from a client.
pub(crate) enum Event {
    Input(Input),
    Peer(PeerEvent),
    /// A line for the log.
    Log(MemberEvent),
}

/// Sends events to the driver from any task or thread.
#[derive(Clone)]
pub(crate) struct EventSender(mpsc::UnboundedSender<Event>);

impl EventSender {
    pub(crate) fn channel() -> (EventSender, mpsc::UnboundedReceiver<Event>) {
        let (sender, receiver) = mpsc::unbounded_channel();
        (EventSender(sender), receiver)
    }

    /// An event after the member has exited is dropped.
    pub(crate) fn send(&self, event: Event) {
        let _ = self.0.send(event);
    }
}

/// Why a member exited.
pub(crate) enum ExitReason {
    Stopped(Signal),
    Removed,
    Failed(String),
    PurgeFailed(PurgeFailure),
}

pub(crate) struct Driver<'a> {
    flags: &'a EtcdFlags,
    log: &'a Log<'a>,
    member: Member,
    clock: Clock,
    listeners: Listeners,
    handler: Handler,
    calls: Calls,
    peers: Peers,
    disk: Disk,
    failpoints: TurnFailpoints,
    requests: mpsc::UnboundedReceiver<Request>,
    events: mpsc::UnboundedReceiver<Event>,
    /// The inputs of the next turn, and the lines to log after this one.
    inputs: Vec<Input>,
    log_events: Vec<MemberEvent>,
    is_ready: bool,
    ticks: u64,
    next_commit: Instant,
    caught_signal: Option<Signal>,
    exit_reason: Option<ExitReason>,
}

fn timer(first_us: u64, period_us: u64) -> Interval {
    let first = Instant::now() + Duration::from_micros(first_us);
    let mut timer = tokio::time::interval_at(first, Duration::from_micros(period_us));
    timer.set_missed_tick_behavior(MissedTickBehavior::Skip);
    timer
}

/// The configuration and resources that start-up hands to a [`Driver`].
pub(crate) struct DriverParts<'a> {
    pub(crate) flags: &'a EtcdFlags,
    pub(crate) log: &'a Log<'a>,
    pub(crate) id: u64,
    pub(crate) release: proto::Release,
    pub(crate) listeners: Listeners,
    pub(crate) dialer: Dialer,
    pub(crate) member: Member,
    pub(crate) dir: OpenDir,
}

impl<'a> Driver<'a> {
    pub(crate) fn new(parts: DriverParts<'a>) -> Driver<'a> {
        let DriverParts { flags, log, id, release, listeners, dialer, member, dir } = parts;
        let (front, requests) = FrontEnd::new(Limits::from_flags(flags, release.profile));
        let (sender, events) = EventSender::channel();
        let peers = Peers::new(id, release, dialer, sender.clone());
        Driver {
            flags,
            log,
            member,
            clock: Clock::start(),
            listeners,
            handler: Handler {
                clients: front.with_own_shutdown(),
                front,
                peers: peers.acceptor(),
                events: sender.clone(),
            },
            calls: Calls::default(),
            peers,
            disk: Disk::start(dir, sender),
            failpoints: TurnFailpoints::default(),
            requests,
            events,
            inputs: Vec::new(),
            log_events: Vec::new(),
            is_ready: false,
            ticks: 0,
            next_commit: Instant::now(),
            caught_signal: None,
            exit_reason: None,
        }
    }

    /// Runs the member until it exits and its files are complete.
    pub(crate) async fn run(
        mut self,
        config: MemberConfig,
        files: Vec<DiskFile>,
        mut signals: Signals,
    ) -> Result<ExitReason, Exit> {
        let heartbeat_us = u64::from(config.heartbeat_interval_ms) * 1_000;
        let request_timeout = Duration::from_micros(config.request_timeout_us());
        self.peers.add(config.join.as_ref().map_or(&[], |join| &join.members));
        self.inputs.push(Input::Start { config: Box::new(config), disk: files });
        self.run_turn();
        self.listeners.serve(false, &self.handler);
        // Members measure round trips against each other's ticks, so those follow the wall clock.
        // Raft's ticks do not, because members that tick in phase split their votes more often.
        let mut ticks = timer(TICK_US - self.clock.now_us() % TICK_US, TICK_US);
        let mut raft_ticks = timer(transport::os::random_u64() % heartbeat_us, heartbeat_us);
        let end = loop {
            self.write_log().await?;
            if let Some(end) = self.exit_reason.take() {
                break end;
            }
            tokio::select! {
                biased;
                _ = raft_ticks.tick() => self.inputs.push(Input::RaftTick),
                _ = ticks.tick() => self.tick(),
                signal = signals.next(), if self.caught_signal.is_none() => {
                    self.stop(signal, request_timeout).await?;
                }
                Some(event) = self.events.recv() => self.handle_event(event),
                Some(request) = self.requests.recv() => self.inputs.extend(self.calls.accept(request)),
            }
            self.gather_inputs();
            self.run_turn();
        };
        Ok(self.finish(end).await)
    }

    /// Adds everything else that has arrived to the next turn.
    fn gather_inputs(&mut self) {
        while let Ok(event) = self.events.try_recv() {
            self.handle_event(event);
        }
        for _ in 0..TURN_REQUESTS_MAX {
            let Ok(request) = self.requests.try_recv() else { break };
            self.inputs.extend(self.calls.accept(request));
        }
    }

    fn handle_event(&mut self, event: Event) {
        match event {
            Event::Input(input) => self.inputs.push(input),
            Event::Peer(event) => self.inputs.extend(self.peers.handle_event(event)),
            Event::Log(log_event) => self.log_events.push(log_event),
        }
    }

    fn tick(&mut self) {
        self.inputs.push(Input::Tick);
        self.ticks += 1;
        if self.ticks.is_multiple_of(PURGE_TICKS) {
            self.exit_reason = self.disk.check_dirs().err().map(ExitReason::PurgeFailed);
        }
    }

    /// As in `embed.Etcd.Close`, the member stops only after its clients' calls have ended, or after
    /// `timeout`.
    async fn stop(&mut self, signal: Signal, timeout: Duration) -> Result<(), Exit> {
        self.caught_signal = Some(signal);
        self.listeners.close_clients().await;
        let Handler { clients, events, .. } = self.handler.clone();
        tokio::spawn(async move {
            clients.close_within(timeout).await;
            events.send(Event::Input(Input::Stop));
        });
        let event = LogEvent { message: LogMessage::Signal, values: vec![signal.name().into()] };
        self.log.write_event(&event).await?;
        self.log.server_shutdown(self.flags, false).await
    }

    /// Runs a turn. Backpressure that it causes becomes the first input of the next one.
    fn run_turn(&mut self) {
        let started = Instant::now();
        let commits = started >= self.next_commit;
        self.inputs.extend(commits.then_some(Input::Commit));
        let inputs = std::mem::take(&mut self.inputs);
        let effects = self.member.step(self.clock.now_us(), inputs);
        self.failpoints.trigger(&effects);
        for effect in effects {
            // As in etcd, a defragmentation holds up the member until its file is in place. If the
            // disk fails, the member ends without having answered.
            if matches!(&effect, Effect::Log(it) if it.message == LogMessage::Defragmented)
                && !self.disk.wait_until_durable()
            {
                break;
            }
            match effect {
                Effect::Output(output) => self.handle_output(output),
                Effect::Log(event) => self.log_events.push(MemberEvent::Log(event)),
                Effect::ProbePeers => self.log_events.extend(self.peers.dial_failures()),
                _ => {}
            }
        }
        if commits {
            self.next_commit =
                started + COMMIT_INTERVAL.max(started.elapsed() * COMMIT_COST_FACTOR);
        }
    }

    fn handle_output(&mut self, output: Output) {
        match output {
            Output::Peer { to, bytes, label } => self.peers.send(to, bytes, &label),
            Output::Message { call, message } => {
                self.inputs.extend(self.calls.send_message(call, &message))
            }
            Output::Reply { call, result, .. } => self.calls.reply(call, result),
            Output::Disk { op, ops } => self.disk.submit(op, ops),
            Output::Trace(Trace::Started { cluster_id, .. }) => self.peers.start(cluster_id),
            Output::Trace(Trace::Membership { members, .. }) => self.peers.set_members(&members),
            Output::Trace(_) => {}
            Output::Exited => self.exit_reason = self.caught_signal.map(ExitReason::Stopped),
            Output::Removed => self.exit_reason = Some(ExitReason::Removed),
            Output::Fatal(error) => self.exit_reason = Some(ExitReason::Failed(error.message)),
        }
    }

    /// Logs the events of the last turn, and opens the client ports once the member is ready.
    async fn write_log(&mut self) -> Result<(), Exit> {
        for log_event in std::mem::take(&mut self.log_events) {
            self.log.write_member_event(&log_event).await?;
        }
        if !self.is_ready && self.member.is_ready() {
            self.is_ready = true;
            self.listeners.serve(true, &self.handler);
            let (id, cluster_id) = self.peers.local_ids();
            self.log.ready_to_serve(self.flags, id, cluster_id).await?;
            crate::signals::notify_ready();
        }
        Ok(())
    }

    /// Fails the open calls, closes the connections and waits for the disk.
    async fn finish(self, end: ExitReason) -> ExitReason {
        let Driver { listeners, handler, calls, requests, peers, disk, .. } = self;
        drop((calls, requests));
        listeners.close().await;
        let closed =
            async { tokio::join!(handler.clients.close(), handler.front.close(), peers.flush()) };
        let _ = tokio::time::timeout(LINGER, closed).await;
        match (disk.finish(), end) {
            (Err(reason), ExitReason::Stopped(_)) => {
                ExitReason::Failed(format!("failed to save Raft hard state and entries: {reason}"))
            }
            (_, end) => end,
        }
    }
}
