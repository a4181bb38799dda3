//! Converts between a member's state and the backend file: etcd's buckets in bbolt's pages.
//!
//! Mirrors `mvcc/backend` and the bucket `meta`. The file records the last log entry that it
//! contains (`etcdserver/cindex`), so it may be ahead of the snapshot, and those entries are not
//! applied again. `commit` decides when it is written.
//!
//! The file is padded with free pages to the database's reported size, up to a bound. A restart
//! therefore keeps the size, and a snapshot is as large as a real one until the member is
//! defragmented.

use bolt::{ChecksumStatus, Db, Writer};
use bytes::Bytes;
use mvcc::{Revision, Store};

use super::alarms::Alarms;
use super::commit::{DbFile, ResumePoint};
use super::position::{CONSISTENT_INDEX, STORAGE_VERSION};
use super::{
    FINISHED_COMPACT_REV, LogPosition, Membership, Pairs, SCHEDULED_COMPACT_REV, State, StateParts,
    auth_patch_level, store_rules,
};
use crate::{MemberBug, MemberConfig, limits};

/// The bucket of all revisions.
pub(super) const KEY_BUCKET: &str = "key";

/// The index of the last log entry in this file; 0 if it records none.
///
/// # Errors
/// The file is not a database.
pub(super) fn consistent_index(
    file: &Bytes,
    injected_bug: Option<MemberBug>,
) -> Result<u64, String> {
    read_consistent_index(&open(file, injected_bug)?)
}

pub(super) fn open(file: &Bytes, injected_bug: Option<MemberBug>) -> Result<Db, String> {
    let failed = |e: &dyn std::fmt::Display| format!("failed to open database: {e}");
    let db = Db::open(file.clone()).map_err(|e| failed(&e))?;
    // Files written by etcd have no checksum; a mismatch in one of ours means corruption.
    let looks = injected_bug != Some(MemberBug::RotNotLookedFor);
    if looks && db.verify_checksum() == ChecksumStatus::Bad {
        return Err(failed(&"checksum error"));
    }
    Ok(db)
}

pub(super) fn bucket_pairs(db: &Db, bucket: &bolt::Bucket) -> Result<Vec<(Bytes, Bytes)>, String> {
    let pairs = db.pairs(bucket).and_then(Iterator::collect::<Result<_, _>>);
    pairs.map_err(|e| e.to_string())
}

pub(super) fn read_bucket(db: &Db, bucket: &str) -> Result<Vec<(Bytes, Bytes)>, String> {
    let Some(bucket) = db.bucket(bucket.as_bytes()).map_err(|e| e.to_string())? else {
        return Ok(Vec::new());
    };
    bucket_pairs(db, &bucket)
}

pub(super) fn find_value(pairs: &[(Bytes, Bytes)], key: &[u8]) -> Option<Bytes> {
    pairs.iter().find(|(known, _)| known == key).map(|(_, value)| value.clone())
}

pub(super) fn read_consistent_index(db: &Db) -> Result<u64, String> {
    let Some(value) = find_value(&read_bucket(db, "meta")?, CONSISTENT_INDEX) else { return Ok(0) };
    let bytes: [u8; 8] =
        value[..].try_into().map_err(|_| "the consistent index is not eight bytes".to_string())?;
    match u64::from_be_bytes(bytes) {
        index if index > limits::NUMBER_MAX => {
            Err(format!("no index is as large as {index}: the database is corrupt"))
        }
        index => Ok(index),
    }
}

pub(super) fn write_error(error: bolt::Error) -> String {
    format!("failed to write the database: {error}")
}

pub(super) fn to_pairs(pairs: Vec<(Bytes, Bytes)>) -> Pairs {
    pairs.into_iter().map(|(key, value)| (key.to_vec(), value.to_vec())).collect()
}

impl State {
    /// Builds the file, padded with free pages to the reported size. Deterministic: the same state
    /// at the same log position gives the same bytes.
    ///
    /// # Errors
    /// A key or value is larger than a page can address, which no request can cause.
    pub(super) fn build_db_file(&self, place: &LogPosition) -> Result<Bytes, String> {
        self.build_db_delta(place, None).map(|file| file.bytes)
    }

    /// The same without the pages that were written before and have not changed.
    pub(super) fn build_db_delta(
        &self,
        place: &LogPosition,
        written: Option<&ResumePoint>,
    ) -> Result<DbFile, String> {
        let mut buckets = self.small_buckets();
        for (_, pairs) in buckets.iter_mut().filter(|(name, _)| place.omits_bucket(name)) {
            pairs.clear();
        }

        // The consistent index is written atomically with the data. If it were higher, a restart
        // would skip an entry; if lower, it would apply one twice.
        if let Some((_, meta)) = buckets.iter_mut().find(|(name, _)| *name == "meta") {
            meta.extend(place.meta_pairs());
            primitives::sort(meta);
        }

        primitives::sort_by(&mut buckets, |one, other| one.0.cmp(other.0));
        let behind = buckets.split_off(buckets.partition_point(|(name, _)| *name < KEY_BUCKET));
        self.write_buckets(buckets, &behind, written).map_err(write_error)
    }

    fn write_buckets(
        &self,
        before: Vec<(&'static str, Pairs)>,
        behind: &[(&'static str, Pairs)],
        written: Option<&ResumePoint>,
    ) -> Result<DbFile, bolt::Error> {
        let compact_rev = self.store.compact_rev();
        let goes_on = |w: &&ResumePoint| w.compact_rev == compact_rev && w.before == before;
        let (mut writer, last) = match written.filter(goes_on) {
            Some(written) => (written.writer.clone(), written.last),
            None => {
                let mut writer = Writer::default();
                write_small_buckets(&mut writer, &before)?;
                writer.begin_bucket(KEY_BUCKET.as_bytes())?;
                (writer, Revision::default())
            }
        };

        let kept = writer.omitted_range();
        self.store.visit_pairs_after(last, |key, value| writer.put(key, value))?;
        let last = self.store.last_entry_rev();
        let written = ResumePoint { writer: writer.continuation(), last, compact_rev, before };

        write_small_buckets(&mut writer, behind)?;
        let most_bytes = self.store.size_in_use_bytes() + limits::FREE_BYTES_MAX;
        writer.grow_to(self.store.size_bytes().min(most_bytes));
        Ok(DbFile { bytes: writer.finish()?.into(), kept, resume_point: written })
    }

    /// Loads the state from a file. Keys are reattached to their leases, which do not expire until
    /// there is a leader. Keys and values are slices of the file.
    ///
    /// # Errors
    /// The file is not a database, is corrupt, or contains data that etcd would not have written.
    #[cold]
    pub(crate) fn from_db(file: &Bytes, config: &MemberConfig) -> Result<State, String> {
        let db = open(file, config.planted)?;
        let meta = read_bucket(&db, "meta")?;

        let leases = read_bucket(&db, "lease")?;
        let lessor = mvcc::Lessor::from_bucket(
            leases.iter().map(|(_, value)| &value[..]),
            config.lease_ttl_s_min(),
        );
        let lessor = lessor.map_err(|e| format!("failed to restore leases: {e}"))?;

        let image = mvcc::BackendMeta {
            rules: store_rules(config),
            finished_compact_rev: parse_compact_rev(find_value(&meta, FINISHED_COMPACT_REV))?,
            scheduled_compact_rev: parse_compact_rev(find_value(&meta, SCHEDULED_COMPACT_REV))?,
            size_bytes: db.size_bytes(),
        };
        let store = read_store(&db, image)?;

        let auth_buckets = ["auth", "authRoles", "authUsers"]
            .map(|name| read_bucket(&db, name).map(|pairs| (name, to_pairs(pairs))));
        let auth_buckets = auth_buckets.into_iter().collect::<Result<Vec<_>, _>>()?;
        let auth = auth::AuthStore::from_buckets(&auth_buckets).map_err(|e| e.to_string())?;
        let auth = auth.with_patch_level(auth_patch_level(config.profile));

        let alarms = Alarms::from_bucket(&to_pairs(read_bucket(&db, "alarm")?))?;
        let members = ["cluster", "members", "members_removed"]
            .map(|name| read_bucket(&db, name).map(|pairs| (name, to_pairs(pairs))));
        let members = members.into_iter().collect::<Result<Vec<_>, _>>()?;
        let membership = Membership::from_buckets(|name| {
            let found = members.iter().find(|(known, _)| *known == name);
            found.map_or(&[], |(_, pairs)| pairs)
        })?;

        let parts = StateParts { store, lessor, auth, membership, alarms };
        let version = find_value(&meta, STORAGE_VERSION);
        let storage_version = version.map(|text| String::from_utf8_lossy(&text).into_owned());
        Ok(State {
            storage_version,
            ..State::from_parts(parts, read_consistent_index(&db)?, config)
        })
    }
}

/// The revision in a value of the bucket `meta`; -1 for none.
fn parse_compact_rev(value: Option<Bytes>) -> Result<i64, String> {
    let Some(value) = value else { return Ok(-1) };
    let rev = Revision::from_bucket_key(&value);
    rev.map(|(rev, _)| rev.main).ok_or_else(|| "failed to restore the compacted revision".into())
}

fn write_small_buckets(writer: &mut Writer, buckets: &[(&str, Pairs)]) -> Result<(), bolt::Error> {
    for (name, pairs) in buckets {
        writer.begin_bucket(name.as_bytes())?;
        for (key, value) in pairs {
            writer.put(key, value)?;
        }
    }
    Ok(())
}

fn read_store(db: &Db, image: mvcc::BackendMeta) -> Result<Store, String> {
    let failed = |e: &dyn std::fmt::Display| format!("failed to restore keys: {e}");
    let bucket = db.bucket(b"key").map_err(|e| failed(&e))?;
    let pairs = bucket.as_ref().map(|bucket| db.pairs(bucket)).transpose();
    let mut problem = None;
    let entries = pairs.map_err(|e| failed(&e))?.into_iter().flatten().map_while(|pair| {
        let entry = pair.map_err(|e| failed(&e)).and_then(|(key, value): (Bytes, Bytes)| {
            mvcc::Entry::from_bucket(&key, value).map_err(|e| failed(&e))
        });
        entry.map_err(|reason| problem = Some(reason)).ok()
    });
    let store = Store::restore(entries, image);
    match problem {
        Some(reason) => Err(reason),
        None => Ok(store),
    }
}
