//! The host of all simulated clients. It wakes each agent and routes responses to it.

use std::collections::BTreeMap;

use bytes::Bytes;
use cluster::{Actor, HostInput, HostOutput};
use lab::ClientReport;
use lab::Micros;
use lab::SimulatedClients;
use proto::Status;

use super::ops::Kind;
use super::rng::Rng;
use super::shared::{AgentContext, Phase, SharedState};
use super::swarm::Workload;
use super::{admin, client, contender, lease_holder, liveness, operator, v2, watcher};

/// An event on a call or stream.
#[derive(Clone, Debug)]
pub(crate) enum CallEvent {
    Reply(Result<Bytes, Status>),
    Message(Bytes),
    /// The request did not reach a server.
    Refused,
    /// The request may or may not have reached a server.
    Lost,
}

/// A simulated client or a single-purpose task.
pub(crate) trait Agent {
    /// When it wants to be woken next.
    fn next_wake(&self) -> Option<Micros>;
    /// That time has come.
    fn wake(&mut self, now: Micros, ctx: &mut AgentContext<'_>);
    fn handle_event(
        &mut self,
        now: Micros,
        call: u64,
        event: CallEvent,
        ctx: &mut AgentContext<'_>,
    );
    /// The result that it still awaits at the end of a run, if any.
    fn awaited_result(&self, _: &SharedState) -> Option<String> {
        None
    }
}

pub(crate) struct Clients {
    shared: SharedState,
    agents: Vec<Box<dyn Agent>>,
    owners: BTreeMap<u64, usize>,
    last_call: u64,
    next_wake: Option<Micros>,
    quota: bool,
}

impl Clients {
    pub(crate) fn new(seed: u64, mix: &Workload, endpoints: Vec<String>) -> Self {
        let mut agents: Vec<Box<dyn Agent>> = Vec::new();
        let mut stream_id = 0;
        let mut rng = || {
            stream_id += 1;
            Rng::for_client(seed, stream_id)
        };
        let members = endpoints.len();
        for _ in 0..mix.clients {
            agents.push(Box::new(client::Client::new(rng(), mix)));
        }
        for number in 0..mix.lease_holders {
            agents.push(Box::new(lease_holder::LeaseHolder::new(rng(), number, mix.renews_locks)));
        }
        agents.push(Box::new(watcher::Watcher::for_all_keys(rng())));
        for _ in 0..mix.watchers {
            agents.push(Box::new(watcher::Watcher::new(rng())));
        }
        agents.push(Box::new(operator::Operator::new(rng(), members, mix.operator)));
        agents.push(Box::new(admin::LoginAgent::new(rng())));
        if mix.auth {
            agents.push(Box::new(admin::AuthAgent::new(rng())));
        }
        if mix.quota {
            agents.push(Box::new(admin::QuotaAgent::new(rng())));
        }
        agents.push(Box::new(liveness::LivenessProbe::new(rng())));
        for _ in 0..mix.contenders {
            agents.push(Box::new(contender::Contender::new(rng(), mix.renews_locks)));
        }
        for _ in 0..mix.v2_clients {
            agents.push(Box::new(v2::V2Client::new(rng(), mix.pause_us)));
        }
        for _ in 0..mix.readers {
            agents.push(Box::new(client::Client::only(rng(), mix, Kind::Range)));
        }
        if mix.transfers_leadership {
            agents.push(Box::new(client::Client::only(rng(), mix, Kind::MoveLeader)));
        }
        Clients {
            shared: SharedState::new(endpoints, mix),
            agents,
            owners: BTreeMap::new(),
            last_call: 0,
            next_wake: None,
            quota: mix.quota,
        }
    }

    /// Runs `act` on one agent.
    fn with_agent(
        &mut self,
        at: usize,
        out: &mut Vec<HostOutput>,
        act: impl FnOnce(&mut dyn Agent, &mut AgentContext<'_>),
    ) {
        let mut ctx = AgentContext {
            shared: &mut self.shared,
            out,
            owners: &mut self.owners,
            last_call: &mut self.last_call,
            agent: at,
        };
        act(self.agents[at].as_mut(), &mut ctx);
    }
}

impl Actor for Clients {
    type Input = HostInput;
    type Output = HostOutput;

    fn turn(&mut self, now: Micros, inputs: Vec<HostInput>) -> Vec<HostOutput> {
        let mut out = Vec::new();
        for input in inputs {
            let (call, event) = match input {
                HostInput::Reply { call, result } => (call, CallEvent::Reply(result)),
                HostInput::Message { call, message } => (call, CallEvent::Message(message)),
                HostInput::Refused { call } => (call, CallEvent::Refused),
                HostInput::ConnectionLost { call } => (call, CallEvent::Lost),
                _ => continue,
            };
            let Some(at) = self.owners.get(&call).copied() else { continue };
            if !matches!(event, CallEvent::Message(_)) {
                self.owners.remove(&call);
            }
            self.with_agent(at, &mut out, |agent, ctx| agent.handle_event(now, call, event, ctx));
        }
        for at in 0..self.agents.len() {
            if self.agents[at].next_wake().is_some_and(|wake| wake <= now) {
                self.with_agent(at, &mut out, |agent, ctx| agent.wake(now, ctx));
            }
        }
        // An agent that is late is woken with the next turn, never in the past.
        let wakes = self.agents.iter().filter_map(|agent| agent.next_wake());
        self.next_wake = wakes.min().map(|wake| wake.max(now + 1));
        out
    }

    fn next_wake(&self) -> Option<Micros> {
        self.next_wake
    }
}

impl SimulatedClients for Clients {
    fn finish(&mut self) {
        self.shared.phase = Phase::Last;
        self.shared.alarms_to_undo = self.quota;
    }

    fn take_losses(&mut self) -> Vec<u64> {
        std::mem::take(&mut self.shared.losses)
    }

    fn report(&self) -> ClientReport {
        let mut report = self.shared.report();
        report.missing =
            self.agents.iter().filter_map(|a| a.awaited_result(&self.shared)).collect();
        report
    }
}
