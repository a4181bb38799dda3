//! Reports which data directory each member uses, and whether it has lost its data.
//!
//! The history is recorded as members start and stop, so a report is the same whether or not the
//! page was watching at the time. Nothing in the simulation reads it.

use actor::DirLocation;
use std::collections::BTreeSet;

use bolt::Db;
use bytes::Bytes;
use prost::Message;
use proto::mvccpb::KeyValue;
use timeline::facts::Database;
use world_view::{Contents, DataDirReport, EmptyStart};

use crate::World;
use crate::data_dirs::DirKey;
use crate::slot::MemberSlot;

/// The path of the database within a data directory.
pub const DATABASE: &str = "member/snap/db";
/// The length of a revision in the `key` bucket. A tombstone has one byte more.
const REVISION_BYTES: usize = 17;

/// Replays the bucket `key`, whose keys are revisions. `None` if the file is no database of etcd.
pub fn read_contents(database: Bytes) -> Option<Contents> {
    let db = Db::open(database.clone()).ok()?;
    let bucket = db.bucket(b"key").ok()??;
    let mut keys = BTreeSet::new();
    let mut revision = 1;
    for pair in db.pairs(&bucket).ok()? {
        let (id, value) = pair.ok()?;
        revision = i64::from_be_bytes(*id.first_chunk()?);
        let key = KeyValue::decode(value).ok()?.key.to_vec();
        // `--bump-revision` writes a revision without a key.
        if id.len() > REVISION_BYTES || key.is_empty() {
            keys.remove(&key)
        } else {
            keys.insert(key)
        };
    }

    let members = db.bucket(b"members").ok().flatten();
    Some(Contents {
        hash: primitives::fnv1a_64(&database),
        revision,
        keys: Vec::from_iter(keys),
        member_count: members.and_then(|it| Some(db.pairs(&it).ok()?.count())).unwrap_or(0),
    })
}

/// The number of keys at the newest revision of an etcd database. `None` if it is unreadable.
pub fn count_keys(database: Bytes) -> Option<u64> {
    Some(read_contents(database)?.keys.len() as u64)
}

/// The data that a member's earlier processes had.
#[derive(Default)]
pub(crate) struct DataHistory {
    has_exited: bool,
    keys_at_exit: Option<u64>,
    empty_start: Option<EmptyStart>,
}

impl MemberSlot {
    /// Records the exit of a member that a program started.
    pub(crate) fn record_exit(&mut self) {
        if self.owner.is_none() {
            return;
        }
        self.disk.keys_at_exit = self.disk.read_file(DATABASE).and_then(count_keys);
        self.history.keys_at_exit = self.disk.keys_at_exit;
        self.history.has_exited = true;
    }

    /// Records that a program is about to start the member on its current disk.
    pub(crate) fn record_start(&mut self) {
        let history = &mut self.history;
        if history.has_exited && !self.disk.has_wal() && !self.joins {
            // A container loses its files at every restart. The first loss is the one to report.
            history.empty_start.get_or_insert(EmptyStart { keys_before: history.keys_at_exit });
        } else if self.disk.is_externally_modified() {
            history.empty_start = None;
        }
    }
}

impl World {
    /// The data directories that members use or have left.
    pub fn data_dir_reports(&self) -> Vec<DataDirReport> {
        let used = self.members.iter().filter(|slot| !slot.data_dir.is_empty());
        let used = used.map(|slot| DataDirReport {
            machine: slot.machine.host.0,
            path: reported_path(&slot.data_dir, &slot.open_files.state.location),
            member: slot.name.clone(),
            has_data: slot.disk.used_bytes() > 0,
            keys: slot.disk.keys_at_exit,
            empty_start: slot.history.empty_start,
        });
        // A machine has an up-to-date copy of the files that its own programs wrote.
        let left = self
            .data_dirs
            .iter()
            .filter(|(_, disk)| disk.keys_at_exit.is_some() || !disk.is_externally_modified());
        let left = left.map(|(DirKey { machine, path }, disk)| DataDirReport {
            machine: machine.host.0,
            path: reported_path(path, &DirLocation::InPlace),
            has_data: disk.used_bytes() > 0,
            keys: disk.keys_at_exit,
            ..DataDirReport::default()
        });
        let moved =
            self.closed_files.iter().filter(|(_, it)| matches!(it.location, DirLocation::Moved(_)));
        let moved = moved.map(|(DirKey { machine, path }, closed)| DataDirReport {
            machine: machine.host.0,
            path: reported_path(path, &closed.location),
            has_data: true,
            keys: closed.keys,
            ..DataDirReport::default()
        });
        used.chain(left).chain(moved).collect()
    }

    /// The databases that members have closed. Their machines' copies may be older.
    pub(crate) fn closed_databases(&self) -> Vec<Database> {
        let ended = self.members.iter().filter(|it| !it.process.is_alive());
        let ended = ended.map(|it| (it.machine, &it.data_dir, &it.disk));
        let left = self.data_dirs.iter().map(|(key, disk)| (key.machine, &key.path, disk));
        let in_place = ended.chain(left).filter(|it| !it.2.is_externally_modified());
        let in_place = in_place.map(|(machine, path, disk)| {
            (machine, reported_path(path, &DirLocation::InPlace), disk.read_file(DATABASE))
        });
        let moved = self.closed_files.iter().map(|(key, closed)| {
            let file = closed.files.iter().find(|it| it.path == DATABASE);
            let is_moved = matches!(closed.location, DirLocation::Moved(_));
            let path = reported_path(&key.path, &closed.location).filter(|_| is_moved);
            (key.machine, path, file.map(|it| it.bytes.clone()))
        });
        let databases = in_place.chain(moved).filter_map(|(machine, path, file)| {
            Some(Database { machine: machine.host, path: path?, contents: read_contents(file?)? })
        });
        databases.collect()
    }
}

fn reported_path(disk: &str, location: &DirLocation) -> Option<String> {
    match location {
        DirLocation::InPlace => Some(disk.trim_end_matches("/.").into()),
        DirLocation::Moved(path) => Some(path.clone()),
        DirLocation::Deleted => None,
    }
}
