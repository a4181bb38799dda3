//! The member's main loop, which connects `consensus`, `state` and `services`.
//!
//! A turn covers one instant. Each input goes to the layer that handles it. At the end of the turn,
//! new proposals and read rounds go to `consensus`, committed entries to `state` and their results
//! to `services`, repeatedly until no work is left.
//!
//! All proposals of a turn become one Raft message and one sync, as in a loaded etcd. Because a turn
//! is a whole instant, running event by event and running in windows group the inputs identically.
//!
//! Read the modules in this order: `start` recovers a process from its files, `inputs` routes each
//! input, `turn` ends the turn, and `apply` handles each Ready.
//!
//! There are no timers, which would only add events. Every timeout is counted in, or checked at,
//! ticks of 100 ms.

mod apply;
mod backlog;
mod batch;
mod events;
mod history;
mod inputs;
pub(crate) mod inside;
pub(crate) mod manual;
pub(crate) mod sample;
mod start;
mod turn;
mod writes;

use std::sync::Arc;

use auth::TokenProvider;
use raft_rules::Decision;
use store_report::mvcc::inside::Recovery;

use crate::consensus::Consensus;
use crate::counters::Counters;
use crate::data_dir::WalMetadata;
use crate::effect::Effect;
use crate::io::{Input, Output, Trace};
use crate::outbox::Outbox;
use crate::peers::Peers;
use crate::services::{Clients, Requests, ServiceContext, Services};
use crate::state::{self, State};
use crate::version::ClusterVersion;
use crate::{DiskFile, MemberBug, MemberConfig, MemberStatus, Micros};
use backlog::Backlog;

/// One etcd member. Made empty; it begins with [`Input::Start`].
#[derive(Default)]
pub struct Member {
    running: Option<Box<MemberProcess>>,
    last_status: MemberStatus,
    token_provider: Option<Arc<dyn TokenProvider>>,
    /// The decisions of the last turn; `None` unless the owner wants them.
    decisions: Option<Vec<Decision>>,
}

impl Member {
    pub fn new() -> Self {
        Member::default()
    }

    /// Replaces simple tokens from the next start on.
    pub fn set_token_provider(&mut self, provider: Arc<dyn TokenProvider>) {
        self.token_provider = Some(provider);
    }

    /// Handles everything that is due at `now`, in order. After [`Output::Exited`] or
    /// [`Output::Fatal`] it does nothing until it is started again.
    pub fn step(&mut self, now: Micros, inputs: Vec<Input>) -> Vec<Effect> {
        let mut effects = Vec::new();
        if let Some(running) = &mut self.running {
            running.out.decisions = self.decisions.take();
        }

        for input in inputs {
            match (input, &mut self.running) {
                (Input::Start { config, disk }, _) => self.start(now, *config, &disk, &mut effects),
                (Input::Control(control), Some(running)) => running.handle_control(now, control),
                (input, Some(running)) => running.handle_input(running.clock(now), input),
                (_, None) => {}
            }
        }

        // Raft's output is handled after all inputs, so they can share a WAL write and its sync.
        let Some(running) = &mut self.running else { return effects };
        let now = running.clock(now);
        let exit = running.finish_turn(now);
        running.collect_effects(now, &mut effects);
        self.decisions = running.out.decisions.take();

        // An exit drops all memory. Only the files, which the owner keeps, reach the next start.
        if let Some(exit) = exit {
            self.last_status = running.status();
            effects.push(Effect::Output(exit));
            self.running = None;
        }
        effects
    }

    fn start(
        &mut self,
        now: Micros,
        config: MemberConfig,
        disk: &[DiskFile],
        effects: &mut Vec<Effect>,
    ) {
        match MemberProcess::start(config, disk, now) {
            Ok((mut running, outputs)) => {
                running.clients.token_provider = self.token_provider.clone();
                if running.config.has_planted(MemberBug::ReadRetrySameContext) {
                    running.requests.retry_reads_with_same_context(true);
                }
                self.running = Some(Box::new(running));
                effects.extend(outputs.into_iter().map(Effect::Output));
            }
            Err(error) => effects.push(Effect::Output(Output::Fatal(error))),
        }
    }

    /// Like [`Member::step`], with the decisions of the turn.
    pub fn observed_step(
        &mut self,
        now: Micros,
        inputs: Vec<Input>,
    ) -> (Vec<Effect>, Vec<Decision>) {
        self.decisions = Some(Vec::new());
        let effects = self.step(now, inputs);
        (effects, self.decisions.take().unwrap_or_default())
    }

    /// The current status; after the process has exited, the last one.
    pub fn status(&self) -> MemberStatus {
        match &self.running {
            Some(running) => running.status(),
            None => self.last_status.clone(),
        }
    }

    /// Whether the member has applied the entry that publishes its name and client URLs. etcd serves
    /// clients from then on.
    pub fn is_ready(&self) -> bool {
        self.running.as_ref().is_some_and(|running| running.services.is_published())
    }

    /// Inspects the stored data; `None` while the member is not running. This is not an input, so
    /// it has no effect on counters, traces or pending requests.
    pub fn look(&self, look: &store_report::KeyQuery) -> Option<store_report::KeyReply> {
        let running = self.running.as_ref()?;
        let WalMetadata { member_id, cluster_id } = running.owner;
        Some(running.state.query(look, member_id, cluster_id))
    }
}

/// The memory of a running member, all of which a crash loses.
struct MemberProcess {
    config: MemberConfig,
    owner: WalMetadata,
    consensus: Consensus,
    state: State,
    services: Services,
    /// The services' pending requests to consensus.
    requests: Requests,
    clients: Clients,
    peers: Peers,
    counters: Counters,
    out: Outbox,
    /// Entries up to this index are replayed after a restart, so their one-time effects (tokens and
    /// alarms) are not repeated.
    replayed_to: u64,
    recovery: Option<Recovery>,

    /// `None` once clients are served.
    backlog: Option<Backlog>,
    /// The role and the vote as last traced.
    traced_role: RoleInTerm,
    traced_vote: Vote,
    /// The cluster version that last passed the compatibility check.
    cluster_version: ClusterVersion,
    /// When this member last became the leader.
    leader_elected_us: Micros,
    /// The initial advance of the election clock is done.
    election_ticks_advanced: bool,
    /// The backend file is about to be read and must be up to date.
    commit_requested: bool,
    /// The deadline of a graceful stop in progress.
    stopping_until_us: Option<Micros>,
    /// The time at which this member stops, after it was removed from the cluster.
    removed_stop_us: Option<Micros>,
    /// The time of the latest tick.
    tick_us: Micros,
    /// The duration of the last WAL sync, until it is charged to an applied request.
    last_sync_us: Micros,
    transfer: Option<LeaderTransfer>,
    manual: Option<manual::ManualMode>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
struct RoleInTerm {
    role: primitives::Role,
    term: u64,
    /// 0 if the member knows no leader.
    leader: u64,
}

#[derive(Clone, Copy, PartialEq, Eq)]
struct Vote {
    term: u64,
    /// 0 if the member has not voted in this term.
    candidate: u64,
}

/// A leadership transfer in progress.
struct LeaderTransfer {
    successor: u64,
    start_us: Micros,
}

impl MemberProcess {
    /// The services and the context in which they run.
    fn services(&mut self, now: Micros) -> (&mut Services, ServiceContext<'_>) {
        let ctx = ServiceContext {
            now,
            flags: &self.config,
            member_id: self.owner.member_id,
            cluster_id: self.owner.cluster_id,
            state: self.state.local_mut(),
            raft: self.consensus.raft_view(),
            peers: &self.peers,
            counters: &mut self.counters,
            leader_elected_us: self.leader_elected_us,
            requests: &mut self.requests,
            clients: &mut self.clients,
            out: self.out.for_services(),
        };
        (&mut self.services, ctx)
    }

    fn status(&self) -> MemberStatus {
        MemberStatus {
            role: self.role(),
            applied: self.state.applied_index(),
            revision: self.state.store().rev(),
            keys: self.state.store().key_count() as u64,
            ..self.consensus.status(state::label)
        }
    }

    /// A learner is shown as one, whatever raft calls it.
    fn role(&self) -> primitives::Role {
        let own = self.state.membership().get(self.owner.member_id);
        if own.is_some_and(|member| member.is_learner) {
            primitives::Role::Learner
        } else {
            self.consensus.raft_view().role()
        }
    }

    /// Traces the current membership.
    fn trace_membership(&mut self) {
        let cluster_id = self.owner.cluster_id;
        let membership = self.state.membership();
        let members = membership.members().cloned().collect();
        let version = self.cluster_version.clone();
        self.out.trace(Trace::Membership { cluster_id, members, version });
    }
}
