//! Starts a process from the files in its data directory (`bootstrap.go` in `etcdserver`).
//!
//! The WAL is the source of truth. The database holds the result of its entries up to some index,
//! and the later ones are applied again once they are known to be committed.

use proto::Profile;
use store_report::mvcc::inside::Recovery;

use super::backlog::Backlog;
use super::{MemberProcess, RoleInTerm, Vote};
use crate::consensus::{Consensus, RecoveredLog};
use crate::counters::Counters;
use crate::data_dir::DataDir;
use crate::effect::{FatalError, FatalKind};
use crate::io::{DiskOp, Output};
use crate::outbox::Outbox;
use crate::peers::Peers;
use crate::services::{Clients, Requests, Services};
use crate::state::State;
use crate::version::ClusterVersion;
use crate::{DiskFile, MemberConfig, Micros};

/// The contents of a data directory.
struct Recovered {
    log: RecoveredLog,
    state: State,
    /// The writes that create or repair its files.
    disk_ops: Vec<DiskOp>,
}

impl MemberProcess {
    /// Returns the process, and the outputs that must precede all its others.
    #[cold]
    pub(super) fn start(
        config: MemberConfig,
        disk: &[DiskFile],
        now: Micros,
    ) -> Result<(MemberProcess, Vec<Output>), FatalError> {
        let dir = DataDir::new(disk);
        let Recovered { log, state, disk_ops } =
            recover(&config, &dir).map_err(|message| FatalKind::Recovery.error(message))?;
        let mut outputs = vec![Output::Trace(log.startup_trace())];
        if !disk_ops.is_empty() {
            outputs.push(Output::Disk { op: 0, ops: disk_ops });
        }

        let mut running = MemberProcess::new(config, log, state, dir.has_log(), now)?;
        running.check_version().map_err(|message| FatalKind::IncompatibleVersion.error(message))?;
        running.log_start(dir.has_log());
        if running.state.applied_index() > 0 {
            running.trace_membership();
        }

        // Raft hands over the entries between the snapshot and the stored commit index, and they are
        // applied like new ones. Only a leader can tell whether the entries after it are committed.
        running.process_ready(now);

        running.send_link_heartbeats(true);
        let (services, mut ctx) = running.services(now);
        services.start(&mut ctx, dir.has_log());
        Ok((running, outputs))
    }

    /// Builds the three layers. Every member starts as a follower, even one that was the leader.
    #[cold]
    fn new(
        config: MemberConfig,
        log: RecoveredLog,
        mut state: State,
        is_restart: bool,
        now: Micros,
    ) -> Result<MemberProcess, FatalError> {
        let config_error = |message| FatalKind::InvalidConfig.error(message);
        let services = Services::new(&config, now).map_err(config_error)?;

        let owner = log.owner;
        let replayed_to = log.commit_index();
        let recovery = is_restart.then_some(Recovery {
            database_index: state.backend_index(),
            commit: replayed_to,
            last_index: log.last_index(),
        });
        let mut consensus = Consensus::new(&config, log, now).map_err(config_error)?;
        // 3.7 also takes Raft's configuration from the backend.
        if config.profile >= Profile::V3_7 {
            for change in state.take_overridden_members() {
                consensus
                    .apply_change(&change, true)
                    .map_err(|message| FatalKind::Recovery.error(message))?;
            }
        }

        let raft = consensus.raft_view();
        Ok(MemberProcess {
            traced_role: RoleInTerm { role: primitives::Role::Follower, term: 0, leader: 0 },
            traced_vote: Vote { term: raft.term(), candidate: raft.vote() },
            consensus,
            state,
            services,
            requests: Requests::new(config.seed, owner.member_id, now),
            clients: Clients::new(config.auth_token_ttl_us),
            peers: Peers::default(),
            counters: Counters::new(&config),
            out: Outbox::new(config.options.logs),
            replayed_to,
            recovery,
            backlog: Backlog::for_start(&config, now),
            cluster_version: ClusterVersion::default(),
            leader_elected_us: 0,
            election_ticks_advanced: false,
            commit_requested: false,
            stopping_until_us: None,
            removed_stop_us: None,
            tick_us: now,
            last_sync_us: 0,
            transfer: None,
            manual: None,
            owner,
            config,
        })
    }
}

/// Reads the log and the database, and checks that they belong together.
///
/// # Errors
/// The text of etcd's fatal log line.
#[cold]
fn recover(config: &MemberConfig, dir: &DataDir<'_>) -> Result<Recovered, String> {
    // The log comes first, because it names the snapshot that the database must have reached.
    let mut log = RecoveredLog::read(config, dir)?;
    if config.profile >= Profile::V3_7 && log.recorded_snapshot > log.snapshot_index() {
        State::check_backend(dir, log.recorded_snapshot)?;
    }
    let (state, db_op) = State::recover(config, dir, log.snapshot_index(), log.snapshot_data())?;

    if dir.has_log() {
        log.reconcile(config, state.backend_index())?;
    } else if config.profile >= Profile::V3_7 && config.join.is_none() && state.backend_index() > 0
    {
        // etcd skips the entries that add the first members, and then usually never becomes ready.
        return Err("not in this lab: a new cluster on a database without its WAL".into());
    }

    let disk_ops = db_op.into_iter().chain(std::mem::take(&mut log.disk_ops)).collect();
    Ok(Recovered { log, state, disk_ops })
}
