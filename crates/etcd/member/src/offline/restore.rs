//! Builds a data directory from a database snapshot (`clientv3/snapshot/v3_snapshot.go`, `etcdutl`
//! in 3.5).
//!
//! The directory belongs to a member of a new cluster: ids come from the flags, and the log begins
//! with the members listed there. Keys with their revisions, leases, users, roles and alarms are
//! kept. Up to 3.4 the old members stay in the database: etcd up to 3.5 uses the members in the
//! snapshot file instead, but later releases do not.

use bytes::Bytes;
use proto::{Profile, raftpb};
use sha2::{Digest, Sha256};

use crate::DiskFile;
use crate::bootstrap::Bootstrap;
use crate::conf_change::{Change, Kind};
use crate::consensus::restored_log_files;
use crate::data_dir::DB;
use crate::initial_cluster::InitialCluster;
use crate::state::{LogPosition, State, files};
use crate::{MemberConfig, PeerConfig};

/// The flags of `snapshot restore` that identify the new member.
#[derive(Clone, Debug)]
pub struct Restore {
    pub name: String,
    pub initial_cluster: Vec<PeerConfig>,
    pub initial_cluster_token: String,
    pub initial_advertise_peer_urls: Vec<String>,
    pub profile: Profile,
    /// How much to raise the revision so that clients never see it decrease; 0 leaves it unchanged.
    /// Earlier revisions are then marked compacted.
    pub bump_revision: u64,
}

/// The restored directory's files and its members.
#[derive(Clone, Debug)]
pub struct Restored {
    pub files: Vec<DiskFile>,
    pub cluster_id: u64,
    /// Ids and peer URLs, in order of ids.
    pub members: Vec<(u64, Vec<String>)>,
    /// The last revision in the snapshot and the one that it was raised to, if it was.
    pub bumped: Option<(i64, i64)>,
}

/// The size of the checksum that follows the last page.
const CHECKSUM_BYTES: usize = 32;

impl Restore {
    /// Validates the flags.
    ///
    /// # Errors
    /// etcd's error message.
    pub fn verify(&self) -> Result<(), String> {
        let bootstrap = Bootstrap {
            name: &self.name,
            initial_cluster: &self.initial_cluster,
            advertised: &self.initial_advertise_peer_urls,
            profile: self.profile,
        };
        bootstrap.verify()
    }
}

/// Builds the directory from a database ([`snapshot_db`]).
///
/// # Errors
/// The initial cluster does not include this member, or the bytes are not a database.
pub fn restore(db: &Bytes, restore: &Restore) -> Result<Restored, String> {
    let config = MemberConfig {
        name: restore.name.clone(),
        initial_cluster: restore.initial_cluster.clone(),
        initial_cluster_token: restore.initial_cluster_token.clone(),
        profile: restore.profile,
        ..MemberConfig::default()
    };
    let initial = InitialCluster::new(&config)?;
    let mut state = State::new(&config);
    for member in &initial.members {
        let kind = Kind::Add { member: member.clone(), promote: false };
        state.apply_conf_change(&Change { id: 0, node_id: member.id, kind }, 0);
    }
    let since_3_5 = restore.profile >= Profile::V3_5;
    let voters = initial.members.iter().map(|member| member.id).collect();
    let conf_state = raftpb::ConfState { voters, ..raftpb::ConfState::default() };
    let place = LogPosition {
        index: initial.members.len() as u64,
        since_3_5: since_3_5.then_some((1, conf_state)),
        ..LogPosition::default()
    };
    let membership = since_3_5.then(|| state.membership());
    let (db, bumped) = files::with_membership(db, membership, &place, restore.bump_revision)?;
    let mut files = vec![DiskFile { path: DB.into(), bytes: db }];
    files.extend(restored_log_files(&initial, state.v2_image(), since_3_5)?);
    let members = initial.members.iter().map(|m| (m.id, m.peer_urls.clone())).collect();
    Ok(Restored { files, cluster_id: initial.cluster_id, members, bumped })
}

/// A saved snapshot without its trailing checksum, if it has one.
pub fn without_checksum(file: &Bytes) -> Bytes {
    let sum_bytes = if file.len() % 512 == CHECKSUM_BYTES { CHECKSUM_BYTES } else { 0 };
    file.slice(..file.len() - sum_bytes)
}

/// A snapshot or a database with authentication disabled, and with a checksum if it had one.
///
/// # Errors
/// The file is not a database, or does not match its checksum.
#[cold]
pub fn disable_auth(file: &Bytes) -> Result<Vec<u8>, String> {
    let has_checksum = without_checksum(file).len() < file.len();
    let mut changed = Vec::from(files::with_auth_disabled(&snapshot_db(file, !has_checksum)?)?);
    if has_checksum {
        let checksum = Sha256::digest(&changed);
        changed.extend_from_slice(&checksum);
    }
    Ok(changed)
}

/// The database in a saved snapshot.
///
/// # Errors
/// etcd's message for a missing or wrong checksum.
pub fn snapshot_db(file: &Bytes, skip_hash_check: bool) -> Result<Bytes, String> {
    let db = without_checksum(file);
    if db.len() == file.len() && !skip_hash_check {
        return Err("snapshot missing hash but --skip-hash-check=false".into());
    }
    let expected = &file[db.len()..];
    let got = Sha256::digest(&db);
    if !skip_hash_check && expected != &got[..] {
        let list = |bytes: &[u8]| {
            let numbers: Vec<String> = bytes.iter().map(u8::to_string).collect();
            format!("[{}]", numbers.join(" "))
        };
        return Err(format!("expected sha256 {}, got {}", list(expected), list(&got)));
    }
    Ok(db)
}
