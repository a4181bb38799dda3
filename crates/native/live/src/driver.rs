//! The loop around the simulation: runs it up to the present, takes in what has arrived, and sleeps
//! until the next event is due.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use cluster::LATENCY_US_MIN;
use frame::{Action, ToLab};
use host::{Host, HostOptions};
use lab::{InProcess, Lab, LabConfig, Micros, SessionOptions};
use tokio::net::TcpListener;
use tokio::sync::{mpsc, oneshot};
use tokio::time::Instant;
use transport::front::{self, FrontEnd, Limits, Request};

use crate::clients::Clients;
use crate::clock::Clock;
use crate::commands::{Commands, Reply};
use crate::page::Page;
use crate::ports::{Ports, port_of};

/// The virtual time that runs at full speed before the ports open, for the first election.
const BOOT_US: Micros = 5_000_000;
const BOOT_US_MAX: Micros = 60_000_000;
/// The most client requests between two runs, so that a flood does not hold up the responses.
const REQUESTS_MAX: usize = 1024;
const HOUSEKEEPING_INTERVAL: Duration = Duration::from_secs(1);
/// The log entries that the checkers remember, and the output of a running line that is kept.
const CHECKED_ENTRIES: usize = 10_000;
const LINE_OUTPUT_BYTES: usize = 4 << 20;
/// Members keep their last five WAL files. Those are in memory here, so they are smaller than etcd's.
const WAL_SEGMENT_BYTES: u64 = 4 << 20;

/// Something for the driver, other than a client's request.
pub(crate) enum Event {
    /// A connection's first request has come. The reply is the name that its client was given.
    Connected {
        client: Arc<front::Client>,
        member: u16,
        name: String,
        reply: oneshot::Sender<String>,
    },
    Disconnected(Arc<front::Client>),
    /// A page opened the stream of its messages.
    Attached {
        id: u64,
        stream: mpsc::Sender<Bytes>,
    },
    FromPage {
        id: u64,
        messages: Vec<ToLab>,
    },
    Command {
        words: Vec<String>,
        reply: Reply,
    },
}

pub(crate) type EventSender = mpsc::UnboundedSender<Event>;

pub(crate) struct Driver {
    cluster: InProcess,
    clock: Clock,
    ports: Ports,
    clients: Clients,
    commands: Commands,
    page: Option<Page>,
    events: mpsc::UnboundedReceiver<Event>,
    requests: mpsc::UnboundedReceiver<Request>,
    next_housekeeping: Instant,
}

impl Driver {
    /// Starts a cluster with a member for each listener, and runs it until all are healthy.
    pub(crate) fn boot(
        options: SessionOptions,
        listeners: Vec<TcpListener>,
        sender: EventSender,
        events: mpsc::UnboundedReceiver<Event>,
    ) -> Result<Driver, String> {
        let clock = Clock::starting_at(BOOT_US);
        let mut config = LabConfig::new(options);
        config.world.network.latency_us = LATENCY_US_MIN;
        config.world.disk_latency_us = LATENCY_US_MIN;
        config.flags.wal_segment_bytes = WAL_SEGMENT_BYTES;
        config.client_ports = listeners.iter().map(port_of).collect();
        config.epoch_us = clock.epoch_us();
        // Kubernetes' code decodes the values of a real API server for the page.
        let mut lab = Lab::from_config(config, |it| {
            Box::new(Host::new(HostOptions { has_kubernetes: true, ..it }))
        })
        .map_err(|error| error.message)?;
        lab.world_mut().serve_outside();
        let mut cluster = InProcess::new(lab);
        cluster.run_until(BOOT_US);
        while !cluster.lab().world().is_settled(None) {
            if !cluster.run_window(BOOT_US_MAX) {
                return Err("the cluster elected no leader; try another --seed".into());
            }
        }
        let (front, requests) = FrontEnd::new(Limits::default());
        let mut ports = Ports::new(front, sender, listeners);
        ports.sync(cluster.lab().world());
        Ok(Driver {
            cluster,
            clock,
            ports,
            clients: Clients::default(),
            commands: Commands::default(),
            page: None,
            events,
            requests,
            next_housekeeping: Instant::now(),
        })
    }

    pub(crate) fn version(&self) -> String {
        self.cluster.lab().world().release(0)
    }

    pub(crate) async fn run(mut self) {
        loop {
            let (wake, mut event, mut request) = (self.next_wake(), None, None);
            tokio::select! {
                biased;
                Some(first) = self.events.recv() => event = Some(first),
                Some(first) = self.requests.recv() => request = Some(first),
                () = tokio::time::sleep_until(wake) => {}
            }
            self.advance();
            while let Some(next) = event.take().or_else(|| self.events.try_recv().ok()) {
                self.handle_event(next);
            }
            let requests =
                request.into_iter().chain(std::iter::from_fn(|| self.requests.try_recv().ok()));
            for request in requests.take(REQUESTS_MAX) {
                self.clients.forward_request(self.cluster.lab_mut().world_mut(), request);
            }
            self.sync_and_reply();
            // The sockets get their turn even if more work is already due.
            tokio::task::yield_now().await;
        }
    }

    fn next_wake(&self) -> Instant {
        let event = self.cluster.lab().world().next_time().map(|time| self.clock.instant_of(time));
        let frame = self.page.as_ref().and_then(Page::next_frame_at);
        event.into_iter().chain(frame).fold(self.next_housekeeping, Instant::min)
    }

    /// Runs the simulation up to the present.
    fn advance(&mut self) {
        let target = self.clock.target_us(self.cluster.lab().now());
        while self.cluster.run_window(target) {
            // A connection to a member that has ended must break before its calls fail.
            self.ports.sync(self.cluster.lab().world());
            self.clients.deliver_responses(self.cluster.lab_mut().world_mut());
        }
        self.cluster.lab_mut().idle_until(target);
        if Instant::now() >= self.next_housekeeping {
            self.next_housekeeping = Instant::now() + HOUSEKEEPING_INTERVAL;
            self.run_housekeeping();
        }
    }

    /// Bounds the memory of a long run, and keeps the simulated wall clock right.
    fn run_housekeeping(&mut self) {
        let lab = self.cluster.lab_mut();
        lab.trim_outputs(LINE_OUTPUT_BYTES);
        lab.world_mut().trim_checkers(CHECKED_ENTRIES);
        let by_s = self.clock.take_drift_s();
        if by_s != 0 {
            let now = lab.now();
            lab.world_mut().schedule(now, Action::Clock { machine: "client".into(), by_s });
        }
    }

    fn handle_event(&mut self, event: Event) {
        let world = self.cluster.lab_mut().world_mut();
        match event {
            Event::Connected { client, member, name, reply } => {
                let _ = reply.send(self.clients.connect(world, client, member, &name));
            }
            Event::Disconnected(client) => self.clients.disconnect(world, &client),
            Event::Attached { id, stream } => {
                if let Some(before) = self.page.replace(Page::new(id, stream)) {
                    before.detach(self.cluster.lab_mut(), true);
                }
            }
            Event::FromPage { id, messages } => {
                if let Some(page) = self.page.as_mut().filter(|page| page.id() == id) {
                    messages.into_iter().for_each(|it| page.handle_message(&mut self.cluster, it));
                }
            }
            Event::Command { words, reply } => {
                self.commands.run(self.cluster.lab_mut(), &words, reply)
            }
        }
    }

    /// Applies the faults to the ports, and only then tells their authors that they are done.
    fn sync_and_reply(&mut self) {
        self.ports.sync(self.cluster.lab().world());
        self.commands.send_due_replies(self.cluster.lab().world());
        let events = self.cluster.take_events();
        let is_gone = |page: &mut Page| !page.send_updates(&self.cluster, &self.clients, events);
        if let Some(page) = self.page.take_if(is_gone) {
            page.detach(self.cluster.lab_mut(), false);
        }
    }
}
