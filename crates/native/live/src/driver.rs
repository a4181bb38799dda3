//! The loop around the simulation: runs it up to the present, takes in what has arrived, and sleeps
//! until the next event is due.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Result, anyhow, bail};
use bytes::Bytes;
use cluster::{ActorId, LATENCY_US_MIN, OwnerCommand, World};
use frame::ToLab;
use host::{Host, HostOptions};
use lab::{InProcess, Lab, LabConfig, Micros};
use member::TokenProvider;
use session_input::Action;
use store_report::KeyQuery;
use tokio::sync::{mpsc, oneshot};
use tokio::time::Instant;
use transport::front::Request;

use crate::admin::AdminCalls;
use crate::calls::Calls;
use crate::clients::Clients;
use crate::clock::Clock;
use crate::commands;
use crate::names::Identity;
use crate::page::Page;
use crate::ports::{Ports, port_of};

/// The least virtual time that runs at full speed before the ports open, for the first election.
const BOOT_US: Micros = 5_000_000;
/// The most client requests between two runs, so that a flood does not hold up the responses.
const REQUESTS_MAX: usize = 1024;
const HOUSEKEEPING_INTERVAL: Duration = Duration::from_secs(1);
/// The log entries that the checkers remember, and the output of a running line that is kept.
const CHECKED_ENTRIES: usize = 10_000;
const LINE_OUTPUT_BYTES: usize = 4 << 20;
/// Members keep their last five WAL files. Those are in memory here, so they are smaller than etcd's.
const WAL_SEGMENT_BYTES: u64 = 4 << 20;

/// The holders of expired leases are forgotten once there are this many holders.
const LEASE_HOLDERS_PRUNED: usize = 4096;

pub(crate) type Job = Box<dyn FnOnce(&mut Driver) + Send>;

/// Gives other tasks access to the driver, between two runs of the simulation.
#[derive(Clone)]
pub(crate) struct Handle(pub(crate) mpsc::UnboundedSender<Job>);

impl Handle {
    pub(crate) fn post(&self, job: impl FnOnce(&mut Driver) + Send + 'static) {
        let _ = self.0.send(Box::new(job));
    }

    /// Resolves once the job's effects have reached the ports, and never if the lab is stopping.
    pub(crate) async fn run<T: Send + 'static>(
        &self,
        job: impl FnOnce(&mut Driver) -> T + Send + 'static,
    ) -> T {
        let (reply, result) = oneshot::channel();
        self.post(|driver| {
            let result = job(driver);
            driver.ports.sync(driver.cluster.lab().world());
            let _ = reply.send(result);
        });
        match result.await {
            Ok(result) => result,
            Err(_) => std::future::pending().await,
        }
    }
}

pub(crate) struct Driver {
    pub(crate) cluster: InProcess,
    pub(crate) clock: Clock,
    pub(crate) ports: Ports,
    pub(crate) clients: Clients,
    pub(crate) calls: Calls,
    pub(crate) admin: AdminCalls,
    /// Replaces simple tokens, as with `--auth-token=jwt`.
    pub(crate) tokens: Option<Arc<dyn TokenProvider>>,
    /// The database that `snapshot` has saved.
    pub(crate) snapshot: Option<Bytes>,
    page: Option<Page>,
    next_housekeeping: Instant,
}

impl Driver {
    /// Starts a cluster with a member for each bound port, and runs it until all are healthy.
    pub(crate) fn boot(
        mut config: LabConfig,
        mut ports: Ports,
        tokens: Option<Arc<dyn TokenProvider>>,
    ) -> Result<Driver> {
        let boot_us = BOOT_US.max(5_000 * Micros::from(config.flags.election_timeout_ms));
        let clock = Clock::starting_at(boot_us);
        config.world.network.latency_us = LATENCY_US_MIN;
        config.world.disk_latency_us = LATENCY_US_MIN;
        config.flags.wal_segment_bytes = WAL_SEGMENT_BYTES;
        config.client_ports = ports.bound.iter().map(port_of).collect();
        config.client_origin = Some(ports.server.origin.clone());
        config.epoch_us = clock.epoch_us();
        // Kubernetes' code decodes the values of a real API server for the page.
        let mut lab = Lab::from_config(config, |it| {
            Box::new(Host::new(HostOptions { has_kubernetes: true, ..it }))
        })?;
        lab.world_mut().serve_outside();
        let mut cluster = InProcess::new(lab);
        // Real clients cannot be replayed.
        cluster.set_copier(None);
        tokens.iter().for_each(|provider| cluster.set_token_provider(provider.clone()));
        cluster.run_until(boot_us);
        while !cluster.lab().world().is_settled(None) {
            if !cluster.run_window(10 * boot_us) {
                bail!("the cluster elected no leader; try another --seed");
            }
        }
        ports.sync(cluster.lab().world());
        Ok(Driver {
            cluster,
            clock,
            ports,
            clients: Clients::default(),
            calls: Calls::default(),
            admin: AdminCalls::default(),
            tokens,
            snapshot: None,
            page: None,
            next_housekeeping: Instant::now(),
        })
    }

    pub(crate) fn world(&self) -> &World {
        self.cluster.lab().world()
    }

    pub(crate) fn world_mut(&mut self) -> &mut World {
        self.cluster.lab_mut().world_mut()
    }

    pub(crate) fn member_name(&self, member: u16) -> String {
        self.world().name(ActorId::Member(member)).into()
    }

    /// The members that belong to the cluster, whether they run or not.
    pub(crate) fn members(&self) -> Vec<u16> {
        let world = self.world();
        let known = world.best_informed(|_| true).map_or(&[][..], |it| world.membership(it));
        let belongs = |member: &u16| {
            known.is_empty() || known.iter().any(|it| it.id == world.member_id(*member))
        };
        (0..world.member_count() as u16).filter(belongs).collect()
    }

    pub(crate) fn endpoints(&self, client: &str) -> Vec<String> {
        self.members().into_iter().filter_map(|member| self.ports.url(client, member)).collect()
    }

    /// Adds the client `NAME` or `NAME=PORT` unless it exists, and returns its name and endpoints.
    pub(crate) fn add_named_client(&mut self, text: &str) -> Result<(String, Vec<String>)> {
        let (name, port) = text.split_once('=').unwrap_or((text, "0"));
        let identity = Identity::named(name)?;
        if self.world().member_named(name).is_ok() {
            bail!("'{name}' is the name of a member");
        }
        self.ports
            .add_client(&identity, port.parse().map_err(|_| anyhow!("'{port}' is not a port"))?)?;
        self.clients.register(self.cluster.lab_mut().world_mut(), identity);
        Ok((name.into(), self.endpoints(name)))
    }

    /// The latencies and fault rules, each as the command that would add it.
    pub(crate) fn faults(&self) -> Vec<String> {
        let latencies =
            self.ports.latencies.iter().map(|(filter, time)| format!("latency {time:?}{filter}"));
        latencies.chain(self.calls.rules.iter().map(ToString::to_string)).collect()
    }

    /// How far `clock` has moved the members' wall clock.
    pub(crate) fn clock_offset_s(&self) -> i64 {
        (self.world().member_config(0).epoch_us as i64 - self.clock.epoch_us() as i64) / 1_000_000
    }

    pub(crate) fn clear_faults(&mut self) {
        self.ports.latencies.clear();
        self.calls.rules.clear();
    }

    pub(crate) async fn run(
        mut self,
        mut jobs: mpsc::UnboundedReceiver<Job>,
        mut requests: mpsc::UnboundedReceiver<Request>,
    ) {
        loop {
            let mut job = None;
            let mut request = None;
            tokio::select! {
                biased;
                Some(first) = jobs.recv() => job = Some(first),
                Some(first) = requests.recv() => request = Some(first),
                () = tokio::time::sleep_until(self.next_wake()) => {}
            }
            self.advance();
            let more = std::iter::from_fn(|| requests.try_recv().ok());
            for request in request.into_iter().chain(more).take(REQUESTS_MAX) {
                self.calls.forward_request(
                    self.cluster.lab_mut().world_mut(),
                    &self.clients,
                    request,
                );
            }
            while let Some(next) = job.take().or_else(|| jobs.try_recv().ok()) {
                next(&mut self);
            }
            for (command, origin) in self.world_mut().take_commands() {
                self.start_command(command, move |it, result| {
                    it.world_mut().answer_command(origin, result)
                });
            }
            self.ports.sync(self.cluster.lab().world());
            self.update_page();
            // The sockets get their turn even if more work is already due.
            tokio::task::yield_now().await;
        }
    }

    fn start_command(
        &self,
        command: OwnerCommand,
        on_result: impl FnOnce(&mut Driver, commands::Output) + Send + 'static,
    ) {
        let driver = self.ports.server.driver.clone();
        tokio::spawn(async move {
            let result = commands::run(&driver, command).await;
            driver.post(|driver| on_result(driver, result));
        });
    }

    fn next_wake(&self) -> Instant {
        let due_us = self.world().next_time().into_iter().chain(self.calls.next_release_us()).min();
        let event = due_us.map(|time| self.clock.instant_of(time));
        let frame = self.page.as_ref().and_then(Page::next_frame_at);
        event.into_iter().chain(frame).fold(self.next_housekeeping, Instant::min)
    }

    /// Runs the simulation up to the present.
    fn advance(&mut self) {
        let target = self.clock.target_us(self.cluster.lab().now());
        while self.cluster.run_window(target) {
            // A connection to a member that has ended must break before its calls fail.
            self.ports.sync(self.cluster.lab().world());
            let world = self.cluster.lab_mut().world_mut();
            for (host, response) in world.take_outside_responses() {
                if host == world.owner_host() {
                    self.admin.deliver_response(response);
                } else {
                    self.calls.deliver_response(world, &self.ports, response);
                }
            }
        }
        self.cluster.lab_mut().idle_until(target);
        self.calls.release_responses(self.cluster.lab_mut().world_mut(), &self.ports);
        if let Some(tls) = &self.ports.server.tls {
            tls.set_clock_offset_s(self.clock_offset_s());
        }
        if Instant::now() >= self.next_housekeeping {
            self.next_housekeeping = Instant::now() + HOUSEKEEPING_INTERVAL;
            self.run_housekeeping();
        }
    }

    /// Bounds the memory of a long run, and keeps the simulated wall clock right.
    fn run_housekeeping(&mut self) {
        if self.calls.lease_holders.len() > LEASE_HOLDERS_PRUNED
            && let Some(state) = self.cluster.look(&KeyQuery { leases: true, ..Default::default() })
        {
            let holders =
                state.leases.iter().filter_map(|it| self.calls.lease_holders.remove_entry(&it.id));
            self.calls.lease_holders = holders.collect();
        }
        let lab = self.cluster.lab_mut();
        self.admin.cancel_abandoned(lab.world_mut());
        lab.trim_outputs(LINE_OUTPUT_BYTES);
        lab.world_mut().trim_checkers(CHECKED_ENTRIES);
        let by_s = self.clock.take_drift_s();
        if by_s != 0 {
            let now = lab.now();
            lab.world_mut().schedule(now, Action::Clock { machine: "client".into(), by_s });
        }
    }

    pub(crate) fn attach_page(&mut self, page: Page) {
        if let Some(before) = self.page.replace(page) {
            before.detach(self.cluster.lab_mut(), true);
        }
    }

    pub(crate) fn handle_page_message(&mut self, id: u64, message: ToLab) {
        let Some(mut page) = self.page.take_if(|page| page.id() == id) else { return };
        if let ToLab::Act { action: Action::Heal, .. } = message {
            self.clear_faults();
        }
        match message {
            ToLab::Act { call, action: action @ (Action::Settle | Action::Wait { .. }) } => {
                self.start_command(OwnerCommand::Action(action), move |driver, result| {
                    if let Some(page) = driver.page.as_mut().filter(|page| page.id() == id) {
                        page.answers.acted(call, result);
                    }
                });
            }
            message => page.handle_message(self, message),
        }
        self.page = Some(page);
    }

    fn update_page(&mut self) {
        let events = self.cluster.take_events();
        let Some(mut page) = self.page.take() else { return };
        if page.send_updates(self, events) {
            self.page = Some(page);
        } else {
            page.detach(self.cluster.lab_mut(), false);
        }
    }
}
