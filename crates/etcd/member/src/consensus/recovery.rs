//! Recovers a member's log from disk, or creates it in an empty data directory.
//!
//! Mirrors `bootstrap.go` and `restartNode`/`restartAsStandaloneNode` of `etcdserver/raft.go`. A
//! member of a new cluster writes one conf change entry per member, in order of id, at term 1, so
//! that every member computes the same log. A joining member begins with an empty log. A restarted
//! member uses only its newest snapshot and its log.

use prost::Message as _;
use raft::eraftpb::{ConfState, Entry, EntryType, HardState, Snapshot};

use super::log_files::{Log, UNMARSHAL_FAILED, fatal_text, read_log, snapshot_write_op};
use super::log_store::{EntryId, LogStore};
use super::report::digest;
use super::wal_file::Wal;
use super::{conf_changes, validate};
use crate::DiskFile;
use crate::conf_change::{Change, Kind};
use crate::data_dir::{DataDir, WalMetadata};
use crate::initial_cluster::InitialCluster;
use crate::io::{DiskOp, Trace};
use crate::limits::NUMBER_MAX;
use crate::{MemberBug, MemberConfig, MemberInfo};

/// A member's identity and log, as recovered or created at startup.
pub(crate) struct RecoveredLog {
    pub(crate) owner: WalMetadata,
    pub(super) wal: Wal,
    pub(super) log: LogStore,
    pub(super) hard_state: HardState,
    /// The snapshot that the log continues from.
    snapshot: Option<Snapshot>,
    /// The index of the newest committed snapshot that the WAL records, even if its file is gone.
    pub(crate) recorded_snapshot: u64,
    /// Paths of the snapshot files, the oldest first.
    pub(super) snapshots: Vec<String>,
    /// The writes needed at startup.
    pub(crate) disk_ops: Vec<DiskOp>,
}

impl RecoveredLog {
    /// Reads the data directory, or bootstraps an empty one.
    ///
    /// # Errors
    /// The text of etcd's fatal log line.
    pub(crate) fn read(config: &MemberConfig, dir: &DataDir<'_>) -> Result<RecoveredLog, String> {
        if dir.has_log() {
            return recover_log(config, dir);
        }
        if let Some(join) = &config.join {
            let owner = WalMetadata { member_id: join.id, cluster_id: join.cluster_id };
            return Ok(create_log(config, owner, &[]));
        }
        let initial = InitialCluster::new(config)?;
        let owner = WalMetadata { member_id: initial.own_id, cluster_id: initial.cluster_id };
        Ok(create_log(config, owner, &bootstrap_entries(&initial)))
    }

    /// Compares a recovered log with the last entry in the database, and carries out
    /// `--force-new-cluster`.
    ///
    /// # Errors
    /// The database is ahead of the log. An entry is synced before it is applied, so the log has lost
    /// entries that this member acknowledged. etcd checks this only for `--force-new-cluster`.
    pub(crate) fn reconcile(
        &mut self,
        config: &MemberConfig,
        backend_index: u64,
    ) -> Result<(), String> {
        let last = self.log.last_entry_index();
        if backend_index > last {
            let name = if config.force_new_cluster { "adjusted commit" } else { "consistent" };
            return Err(format!(
                "{name} index {backend_index} exceeds the last WAL entry index {last}"
            ));
        }
        if config.force_new_cluster {
            self.force_new_cluster(config.planted, backend_index)?;
        }
        Ok(())
    }

    /// Rewrites the log so that this member is the only one. This bypasses Raft, and loses every
    /// write that only the other members know to be committed.
    fn force_new_cluster(
        &mut self,
        bug: Option<MemberBug>,
        backend_index: u64,
    ) -> Result<(), String> {
        // A new commit index alone is not synced, so after a power cut the database can be ahead of it.
        if bug != Some(MemberBug::ForceNewClusterAtWalCommit) {
            self.hard_state.commit = self.hard_state.commit.max(backend_index);
        }

        let start = EntryId::of_snapshot(self.snapshot.as_ref());
        let conf_state = self.log.conf_state().clone();
        let mut entries = self.entries().to_vec();
        let own = self.owner.member_id;
        let removals = force_new_cluster_entries(
            own,
            &conf_state,
            start.index,
            &mut entries,
            &mut self.hard_state,
        )?;

        let mut bytes = Vec::new();
        self.wal.encode(&removals, Some(&self.hard_state), &mut bytes);
        self.disk_ops.extend(self.wal.write(bytes, true));
        entries.extend(removals);
        self.log = LogStore::from_recovered(self.hard_state.clone(), conf_state, start, entries);
        Ok(())
    }

    /// The index of the snapshot that the log continues from; 0 if there is none.
    pub(crate) fn snapshot_index(&self) -> u64 {
        EntryId::of_snapshot(self.snapshot.as_ref()).index
    }

    /// That snapshot's data, which is the state outside the backend; empty if there is none.
    pub(crate) fn snapshot_data(&self) -> &[u8] {
        self.snapshot.as_ref().map_or(&[], |snapshot| &snapshot.data)
    }

    /// The commit index that the previous process recorded.
    pub(crate) fn commit_index(&self) -> u64 {
        self.hard_state.commit
    }

    pub(crate) fn last_index(&self) -> u64 {
        self.log.last_entry_index()
    }

    /// The entries after the snapshot.
    pub(crate) fn entries(&self) -> &[Entry] {
        self.log.tail(usize::MAX)
    }

    pub(crate) fn term_at(&self, index: u64) -> Option<u64> {
        self.log.term_of(index)
    }

    /// The startup trace event for the checkers.
    pub(crate) fn startup_trace(&self) -> Trace {
        Trace::Started {
            cluster_id: self.owner.cluster_id,
            term: self.hard_state.term,
            vote: self.hard_state.vote,
            commit: self.hard_state.commit,
            first_index: self.log.first_entry_index(),
            log: self.entries().iter().map(digest).collect(),
        }
    }
}

/// The bootstrap entries of every member of a new cluster.
fn bootstrap_entries(initial: &InitialCluster) -> Vec<Entry> {
    let entry = |(index, member): (u64, &MemberInfo)| Entry {
        entry_type: EntryType::EntryConfChange,
        term: 1,
        index,
        data: Change::marshal_bootstrap(member),
        ..Entry::default()
    };
    (1..).zip(&initial.members).map(entry).collect()
}

/// A new log that begins with these entries, committed.
fn create_log(config: &MemberConfig, owner: WalMetadata, entries: &[Entry]) -> RecoveredLog {
    let commit = entries.len() as u64;
    let hard_state = HardState { term: commit.min(1), commit, ..HardState::default() };
    let (wal, create) = Wal::create(owner.encode(), entries, &hard_state, config.wal_segment_bytes);
    let log = LogStore::from_recovered(
        hard_state.clone(),
        ConfState::default(),
        EntryId::default(),
        entries.to_vec(),
    );
    let snapshots = Vec::new();
    let disk_ops = vec![create];
    RecoveredLog {
        owner,
        wal,
        log,
        hard_state,
        snapshot: None,
        recorded_snapshot: 0,
        snapshots,
        disk_ops,
    }
}

/// Reads the log of a member that has run before. Everything that it synced is there.
fn recover_log(config: &MemberConfig, dir: &DataDir<'_>) -> Result<RecoveredLog, String> {
    let Log { recovered, snapshot } = read_log(dir).map_err(|error| fatal_text(&error))?;
    let owner = WalMetadata::decode(recovered.metadata.clone().unwrap_or_default())
        .ok_or_else(|| UNMARSHAL_FAILED.to_string())?;
    let entries =
        recovered.entries.iter().map(to_raft_entry).collect::<Result<Vec<Entry>, String>>()?;

    // With its term and vote restored, the member cannot vote a second time in that term.
    let hard_state = HardState {
        term: recovered.hard_state.term,
        vote: recovered.hard_state.vote,
        commit: recovered.hard_state.commit,
        ..HardState::default()
    };
    let start = EntryId::of_snapshot(snapshot.as_ref());
    let last = check_recovered(owner, &hard_state, start, &entries)?;

    // A torn tail is cut off, or the next restart would find it in the middle of the log.
    let (wal, truncation) = Wal::reopen(dir, &recovered, last, config.wal_segment_bytes)
        .expect("a log that was read has a file");
    let keeps_tail = config.has_planted(MemberBug::TornTailKept);
    let disk_ops = if keeps_tail { Vec::new() } else { Vec::from_iter(truncation) };

    let conf_state = snapshot.as_ref().map(|it| it.get_metadata().get_conf_state().clone());
    let log = LogStore::from_recovered(
        hard_state.clone(),
        conf_state.unwrap_or_default(),
        start,
        entries,
    );
    let snapshots = dir.snapshot_paths().into_iter().map(String::from).collect();
    let recorded = recovered.snapshots.iter().map(|record| record.index);
    let recorded_snapshot = recorded.filter(|index| *index <= hard_state.commit).max().unwrap_or(0);
    Ok(RecoveredLog {
        owner,
        wal,
        log,
        hard_state,
        snapshot,
        recorded_snapshot,
        snapshots,
        disk_ops,
    })
}

/// Refuses a log that raft could not run on. Returns its last index.
fn check_recovered(
    owner: WalMetadata,
    hard_state: &HardState,
    start: EntryId,
    entries: &[Entry],
) -> Result<u64, String> {
    let terms = entries.iter().map(|entry| entry.term);
    let numbers = [hard_state.term, hard_state.commit, start.index, start.term];
    if let Some(number) = terms.chain(numbers).find(|number| *number > NUMBER_MAX) {
        return Err(format!("no term or index is as large as {number}: the log is corrupt"));
    }

    // A log without a member id, for example one with only a torn first record. etcd fails with the
    // same raft panic.
    if owner.member_id == 0 {
        return Err("cannot use none as id".into());
    }

    // Entries are written before the commit index that covers them, so no crash explains this.
    let last = start.index + entries.len() as u64;
    if hard_state.commit > last {
        return Err(validate::commit_out_of_range(hard_state.commit, last));
    }
    Ok(last)
}

/// `--force-new-cluster`: drops uncommitted entries and returns entries that remove all other
/// members, marked committed without a quorum (`restartAsStandaloneNode`).
fn force_new_cluster_entries(
    own: u64,
    conf_state: &ConfState,
    offset: u64,
    entries: &mut Vec<Entry>,
    hard_state: &mut HardState,
) -> Result<Vec<Entry>, String> {
    entries.truncate((hard_state.commit - offset) as usize);

    // The members are those of the snapshot, with the changes in the log.
    let mut ids: Vec<u64> = conf_state.voters.iter().chain(&conf_state.learners).copied().collect();
    for entry in entries.iter().filter(|e| e.entry_type == EntryType::EntryConfChange) {
        let change = conf_changes::decode(&entry.data)?;
        match change.kind {
            Kind::Add { .. } if !ids.contains(&change.node_id) => ids.push(change.node_id),
            Kind::Remove => ids.retain(|id| *id != change.node_id),
            _ => {}
        }
    }
    primitives::sort_by(&mut ids, Ord::cmp);

    // Raft must always have a voter, so add this member first.
    let mut changes: Vec<Change> = Vec::new();
    if !ids.contains(&own) {
        let member = MemberInfo {
            id: own,
            // etcd's placeholder: the member's real peer URL is no longer known.
            peer_urls: vec!["http://localhost:2380".into()],
            ..MemberInfo::default()
        };
        changes.push(Change { id: 0, node_id: own, kind: Kind::Add { member, promote: false } });
    }
    let removals = ids.iter().filter(|id| **id != own);
    changes.extend(removals.map(|id| Change { id: 0, node_id: *id, kind: Kind::Remove }));

    let term = hard_state.term;
    let added = (hard_state.commit + 1..).zip(&changes).map(|(index, change)| Entry {
        entry_type: EntryType::EntryConfChange,
        term,
        index,
        data: conf_changes::encode(change),
        ..Entry::default()
    });
    let added: Vec<Entry> = added.collect();
    hard_state.commit += added.len() as u64;
    Ok(added)
}

pub(super) fn to_raft_entry(logged: &wal::LoggedEntry) -> Result<Entry, String> {
    let entry = proto::raftpb::Entry::decode(logged.raw.clone())
        .map_err(|e| format!("failed to unmarshal entry {}: {e}", logged.index))?;
    let entry_type = match entry.r#type {
        0 => EntryType::EntryNormal,
        1 => EntryType::EntryConfChange,
        2 => EntryType::EntryConfChangeV2,
        other => return Err(format!("unknown raft entry type {other}")),
    };
    let mut data = entry.data.unwrap_or_default();
    if entry_type == EntryType::EntryConfChange {
        data = conf_changes::to_raft(&data)?;
    }
    Ok(Entry { entry_type, term: entry.term, index: entry.index, data, ..Entry::default() })
}

/// The log and snapshot files of a restored member. The entries that add the initial members are
/// committed and covered by the snapshot, whose data is `v2_image`.
///
/// # Errors
/// The snapshot cannot be encoded.
pub(crate) fn restored_log_files(
    initial: &InitialCluster,
    v2_image: Vec<u8>,
    with_conf_state: bool,
) -> Result<Vec<DiskFile>, String> {
    let entries = bootstrap_entries(initial);
    let commit = entries.len() as u64;
    let voters: Vec<u64> = initial.members.iter().map(|member| member.id).collect();
    let vote = voters.first().copied().unwrap_or(0);
    let mut snapshot = Snapshot { data: v2_image.into(), ..Snapshot::default() };
    let place = snapshot.mut_metadata();
    place.index = commit;
    place.term = 1;
    place.set_conf_state(ConfState { voters, ..ConfState::default() });

    let hard_state = HardState { term: 1, vote, commit, ..HardState::default() };
    let owner = WalMetadata { member_id: initial.own_id, cluster_id: initial.cluster_id };
    let (mut wal, log) =
        Wal::create(owner.encode(), &entries, &hard_state, wal::SEGMENT_SIZE_BYTES);
    let mut record = Vec::new();
    wal.encode_snapshot(&snapshot, with_conf_state, &mut record);
    let mut files = new_files([snapshot_write_op(&snapshot)?.1, log]);
    if let Some(log) = files.last_mut() {
        log.bytes = [&log.bytes[..], &record].concat().into();
    }
    Ok(files)
}

/// The log and snapshot files of a member with a given log. The snapshot is at index 0 and holds only
/// the membership, so the entries keep their indexes.
///
/// # Errors
/// The snapshot cannot be encoded.
#[cold]
pub(crate) fn drawn_log_files(
    initial: &InitialCluster,
    v2_image: Vec<u8>,
    entries: &[Entry],
    hard_state: &HardState,
) -> Result<Vec<DiskFile>, String> {
    let mut snapshot = Snapshot { data: v2_image.into(), ..Snapshot::default() };
    snapshot.mut_metadata().mut_conf_state().voters =
        initial.members.iter().map(|member| member.id).collect();
    let owner = WalMetadata { member_id: initial.own_id, cluster_id: initial.cluster_id };
    let (_, log) = Wal::create(owner.encode(), entries, hard_state, wal::SEGMENT_SIZE_BYTES);
    Ok(new_files([snapshot_write_op(&snapshot)?.1, log]))
}

fn new_files(ops: [DiskOp; 2]) -> Vec<DiskFile> {
    let mut files = Vec::new();
    for op in ops {
        if let DiskOp::Replace { path, bytes } = op {
            files.push(DiskFile { path, bytes });
        }
    }
    files
}
