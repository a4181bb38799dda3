//! The state layer: the replicated state machine.
//!
//! Mirrors the appliers of `etcdserver/apply*.go`, `api/membership`, `api/v3alarm` and the contents
//! of `mvcc/backend`. Keys, leases, users, members, alarms and the v2 tree are a function of the
//! log: [`State::apply`], [`State::apply_v2`] and [`State::apply_conf_change`] get an entry and the
//! time, and see no peer, client or local configuration. An error here is the same on every member,
//! so it is a response and never fatal.
//!
//! Local changes go through [`LocalState`]: lease expiry, v2 watchers and the size of the backend
//! file. None of that is in the image.
//!
//! The image is the state as bytes: the backend's buckets with etcd's names, keys and values. Raft
//! snapshots, restarts and the comparison of members all use it. Checkers compare its digest at
//! equal indexes if [`MemberConfig::digest_every_entries`] is set. `backend` builds the file from
//! the buckets, and `commit` decides when it is written.
//!
//! Left out: tokens and quotas, which are local to the responding member, and a separate physical
//! compaction phase, because compaction completes at once.

mod alarms;
mod apply;
mod apply_v2;
mod attributes;
mod backend;
mod commit;
pub(crate) mod files;
mod history;
mod key_query;
mod key_tree;
mod local;
mod membership;
mod position;
mod request;

use bytes::Bytes;
use mvcc::{Lessor, ReleaseRules, Revision, Store};
use proto::Profile;
use xxhash_rust::xxh3::Xxh3;

use crate::conf_change::Change;
use crate::data_dir::{DB, DataDir};
use crate::io::DiskOp;
use crate::version::DEFAULT_STORAGE_VERSION;
use crate::{MemberBug, MemberConfig, MemberInfo, limits};

use alarms::Alarms;
use commit::CommitState;

pub(crate) use apply::Outcome;
pub(crate) use apply_v2::{V2Result, check_v2_request, is_custom_v2_request};
pub(crate) use attributes::{
    VERSION, cluster_version_request, json_strings, member_id_from_path, publish_request,
};
pub(crate) use commit::contains_batch;
pub(crate) use history::read_database;
pub(crate) use local::LocalState;
pub use membership::Membership;
pub(crate) use position::LogPosition;
pub(crate) use request::{decode, label, request_id};

/// Keys and values of one bucket, in order of keys.
type Pairs = Vec<(Vec<u8>, Vec<u8>)>;

/// The components of a [`State`], either empty or loaded from the backend.
struct StateParts {
    store: Store,
    lessor: Lessor,
    auth: auth::AuthStore,
    membership: Membership,
    alarms: Alarms,
}

/// The replicated state of one member.
pub(crate) struct State {
    store: Store,
    lessor: Lessor,
    auth: auth::AuthStore,
    membership: Membership,
    alarms: Alarms,
    /// The v2 store, which also records the membership (`/0`).
    v2: v2store::Store,
    profile: Profile,
    /// The last entry that was applied.
    applied: u64,
    /// The backend contained the entries up to this index at startup, so they are not applied again
    /// to keys, leases, users and alarms.
    backend_index: u64,
    commits: CommitState,
    /// The storage version recorded in the backend (since 3.6). Local to each member.
    storage_version: Option<String>,
    injected_bug: Option<MemberBug>,
    /// The changes from the snapshot's members to the backend's, if recovery preferred the latter.
    overridden_members: Vec<Change>,
    /// The backend's members at the start, up to 3.4. A restore leaves the old cluster's there for good.
    stored_members: Vec<MemberInfo>,
}

/// The directories of the v2 store's root.
const V2_NAMESPACES: [&str; 2] = [v2store::CLUSTER_PREFIX, v2store::KEYS_PREFIX];
/// The directory of v2's users and roles.
pub(crate) const PERMS: &str = "/2";

/// Keys of the bucket `meta`.
const FINISHED_COMPACT_REV: &[u8] = b"finishedCompactRev";
const SCHEDULED_COMPACT_REV: &[u8] = b"scheduledCompactRev";

/// Lease checkpoints are off by default.
fn with_checkpoints(lessor: Lessor, config: &MemberConfig) -> Lessor {
    if config.lease_checkpoint {
        lessor.with_checkpoints(limits::LEASE_CHECKPOINT_US)
    } else {
        lessor
    }
}

/// The `meta` pairs for the last compaction; empty before the first.
fn meta_bucket(compact_rev: i64) -> Pairs {
    if compact_rev < 0 {
        return Vec::new();
    }
    let mut value = Vec::new();
    Revision::new(compact_rev, 0).write_bucket_key(false, &mut value);
    [FINISHED_COMPACT_REV, SCHEDULED_COMPACT_REV].map(|key| (key.to_vec(), value.clone())).to_vec()
}

/// The store's behaviour switches for a release.
fn store_rules(config: &MemberConfig) -> ReleaseRules {
    match config.profile {
        Profile::V3_3 | Profile::V3_4 => ReleaseRules::V3_4,
        // The compact hash check came with 3.5.5.
        Profile::V3_5 if config.is_since(0, 5) => {
            ReleaseRules { hashes_at_compaction: true, ..ReleaseRules::V3_5 }
        }
        Profile::V3_5 => ReleaseRules::V3_5,
        Profile::V3_6 => ReleaseRules::V3_6,
        Profile::V3_7 => ReleaseRules::V3_7,
    }
}

/// The patch level that the auth store emulates; 3.6.17 counts as a late patch.
fn auth_patch_level(profile: Profile) -> auth::PatchLevel {
    match profile {
        Profile::V3_6 => auth::PatchLevel::Late,
        Profile::V3_7 => auth::PatchLevel::V3_7,
        _ => auth::PatchLevel::Early,
    }
}

/// Creation and recovery.
impl State {
    /// The empty state before the first entry.
    pub(crate) fn new(config: &MemberConfig) -> Self {
        let parts = StateParts {
            store: Store::with_rules(store_rules(config)),
            lessor: Lessor::new(config.lease_ttl_s_min()),
            auth: auth::AuthStore::default().with_patch_level(auth_patch_level(config.profile)),
            membership: Membership::default(),
            alarms: Alarms::default(),
        };
        State::from_parts(parts, 0, config)
    }

    fn from_parts(parts: StateParts, backend_index: u64, config: &MemberConfig) -> Self {
        let StateParts { store, lessor, auth, membership, alarms } = parts;
        let mut lessor = with_checkpoints(lessor, config);
        store.attach_leases(&mut lessor);
        State {
            store,
            lessor,
            auth,
            membership,
            alarms,
            v2: v2store::Store::new(&V2_NAMESPACES),
            profile: config.profile,
            applied: 0,
            backend_index,
            commits: CommitState::new(backend_index),
            storage_version: None,
            injected_bug: config.planted,
            overridden_members: Vec::new(),
            stored_members: Vec::new(),
        }
    }

    /// Recovers the state from a data directory and from the index and data of the snapshot that
    /// the log continues from. Also returns the write needed at startup: renaming a received
    /// database to the backend, or creating an empty one for a new member.
    ///
    /// # Errors
    /// The text of etcd's fatal log line.
    #[cold]
    pub(crate) fn recover(
        config: &MemberConfig,
        dir: &DataDir<'_>,
        index: u64,
        v2_image: &[u8],
    ) -> Result<(State, Option<DiskOp>), String> {
        let (db, renamed) =
            dir.find_backend(index, |file| backend::consistent_index(file, config.planted))?;
        let mut state = match db {
            Some(db) => State::from_db(db, config)?,
            None => State::new(config),
        };

        // Membership is rebuilt from the log, which continues from the snapshot, not from the
        // backend.
        let stored = state.membership.clone();
        state.recover_v2(v2_image)?;
        state.check_v2_content(config)?;
        if config.profile <= Profile::V3_4 {
            state.stored_members = stored.members().cloned().collect();
        }
        // Since 3.6 the backend is authoritative. It differs from the snapshot at the same index
        // after a restore by etcdctl 3.4.
        if config.profile >= Profile::V3_6
            && !config.force_new_cluster
            && index > 0
            && state.backend_index == index
        {
            state.overridden_members = state.membership.replace_if_different(stored);
        }

        // The replay begins after the snapshot, even if the database is further on.
        state.applied = index;
        state.commits = CommitState::new(index.max(state.backend_index));

        if dir.has_log() || db.is_some() {
            return Ok((state, renamed));
        }
        let bytes = state.build_db_file(&LogPosition::default())?;
        Ok((state, Some(DiskOp::Replace { path: DB.into(), bytes })))
    }

    /// Takes the changes that bring Raft's configuration in line with the recovered membership.
    pub(crate) fn take_overridden_members(&mut self) -> Vec<Change> {
        std::mem::take(&mut self.overridden_members)
    }

    /// 3.7 takes its snapshot from the WAL's record, so it notices a missing database even if the
    /// snapshot files are missing too.
    ///
    /// # Errors
    /// The database is older than the snapshot at `index`.
    pub(crate) fn check_backend(dir: &DataDir<'_>, index: u64) -> Result<(), String> {
        dir.find_backend(index, |file| backend::consistent_index(file, None)).map(drop)
    }

    /// Damages the newest value. The next commit rewrites the whole backend file.
    pub(crate) fn corrupt(&mut self) {
        self.store.corrupt();
        self.commits.clear_resume_point();
    }

    /// See [`crate::MemberBug::CompactionDropsTombstones`].
    pub(crate) fn drop_tombstones_at_compactions(&mut self) {
        self.store
            .set_rules(ReleaseRules { tombstone_at_compaction_stays: false, ..self.store.rules() });
    }

    /// Replaces the whole state with the leader's snapshot at `index`: the v2 image and the backend
    /// file.
    ///
    /// # Errors
    /// Either part is unreadable; the state is then unchanged.
    pub(crate) fn install_snapshot(
        &mut self,
        config: &MemberConfig,
        index: u64,
        v2_image: &[u8],
        db: &Bytes,
    ) -> Result<(), String> {
        let mut state = State::from_db(db, config)?;
        state.recover_v2(v2_image)?;
        state.check_v2_content(config)?;
        state.v2.adopt_watchers(&mut self.v2);
        state.applied = index;
        state.commits = CommitState::new(index);
        state.storage_version = self.storage_version.take();
        *self = state;
        Ok(())
    }

    /// The reverse of [`State::v2_image`]; an empty image is the state before the first entry. The
    /// backend, which may be ahead, supplies the data that the v2 store lacks: downgrades, and
    /// names that are not published yet.
    #[cold]
    pub(crate) fn recover_v2(&mut self, image: &[u8]) -> Result<(), String> {
        let backend = std::mem::take(&mut self.membership);
        if !image.is_empty() {
            let v2 = v2store::Store::recover(image, &V2_NAMESPACES);
            self.v2 = v2.map_err(|e| e.to_string())?;
            self.membership = Membership::from_v2(&self.v2, &backend)?;
        }
        self.membership.set_downgrade(backend.downgrade_target().map(str::to_owned));
        Ok(())
    }

    /// Advances to the entry at `index`, which is about to be applied.
    pub(crate) fn advance_to(&mut self, index: u64) {
        assert!(index == self.applied + 1, "entries are applied in order");
        self.applied = index;
    }
}

/// Accessors.
impl State {
    pub(crate) fn store(&self) -> &Store {
        &self.store
    }

    pub(crate) fn lessor(&self) -> &Lessor {
        &self.lessor
    }

    pub(crate) fn auth(&self) -> &auth::AuthStore {
        &self.auth
    }

    pub(crate) fn membership(&self) -> &Membership {
        &self.membership
    }

    /// The backend's storage version, as 3.6 detects it.
    pub(crate) fn storage_version(&self) -> &str {
        self.written_storage_version().unwrap_or(DEFAULT_STORAGE_VERSION)
    }

    /// The storage version recorded in the database, if any.
    pub(crate) fn written_storage_version(&self) -> Option<&str> {
        self.storage_version.as_deref()
    }

    pub(crate) fn alarms(&self) -> &Alarms {
        &self.alarms
    }

    pub(crate) fn v2(&self) -> &v2store::Store {
        &self.v2
    }

    /// The last entry that was applied.
    pub(crate) fn applied_index(&self) -> u64 {
        self.applied
    }

    /// The last entry that the backend had at the start.
    pub(crate) fn backend_index(&self) -> u64 {
        self.backend_index
    }

    /// The keys attached to a lease.
    pub(crate) fn lease_keys(&self, id: i64) -> Vec<Bytes> {
        self.lessor.keys(id).cloned().collect()
    }
}

/// The image.
impl State {
    /// All buckets but that of the keys, which is large; in no order.
    #[cold]
    fn small_buckets(&self) -> Vec<(&'static str, Pairs)> {
        let mut buckets = vec![
            ("lease", self.lessor.to_bucket()),
            ("alarm", self.alarms.to_bucket()),
            ("meta", meta_bucket(self.store.compact_rev())),
        ];
        buckets.extend(self.auth.buckets());
        buckets.extend(self.membership.buckets(&self.stored_members));
        buckets
    }

    /// Passes each bucket's name, keys and values to `feed`, in order of bucket name.
    pub(crate) fn visit_bucket_bytes(&self, mut feed: impl FnMut(&[u8])) {
        let mut buckets = self.small_buckets();
        buckets.push(("key", Pairs::new()));
        primitives::sort_by(&mut buckets, |one, other| one.0.cmp(other.0));
        for (name, pairs) in buckets {
            feed(name.as_bytes());
            let mut pair = |(key, value): (Vec<u8>, Vec<u8>)| {
                feed(&key);
                feed(&value);
            };
            if name == "key" {
                self.store.key_bucket().for_each(&mut pair);
            } else {
                pairs.into_iter().for_each(&mut pair);
            }
        }
    }

    /// The snapshot data outside the backend: the v2 store, which includes the membership.
    pub(crate) fn v2_image(&self) -> Vec<u8> {
        self.v2.save().into_bytes()
    }

    /// A digest of the whole state: equal on all members that have applied the same entries.
    pub(crate) fn digest(&self) -> u64 {
        let mut hash = Xxh3::new();
        self.visit_bucket_bytes(|bytes| {
            hash.update(&(bytes.len() as u64).to_le_bytes());
            hash.update(bytes);
        });
        hash.update(self.v2.replicated_json().as_bytes());
        hash.digest()
    }
}
