//! Reads and edits a backend file for the offline tools, without loading a member's state. Unknown
//! buckets and keys are preserved.

use std::collections::BTreeMap;

use bolt::{ChecksumStatus, Db, Writer};
use bytes::Bytes;
use mvcc::Revision;
use prost::Message as _;
use proto::mvccpb::KeyValue;

use super::backend::{bucket_pairs, find_value, open, read_bucket, to_pairs, write_error};
use super::position::{CONF_STATE, CONSISTENT_INDEX, STORAGE_VERSION, TERM};
use super::{LogPosition, Membership, Pairs, SCHEDULED_COMPACT_REV};

/// The fields of the bucket `meta` that identify the release that wrote it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Meta {
    pub(crate) storage_version: Option<String>,
    pub(crate) has_term_and_conf_state: bool,
}

/// # Errors
/// The file is not a database.
pub(crate) fn read_meta(file: &Bytes) -> Result<Meta, String> {
    let meta = read_bucket(&open_as_tool(file)?, "meta")?;
    let text = find_value(&meta, STORAGE_VERSION);
    Ok(Meta {
        storage_version: text.map(|text| String::from_utf8_lossy(&text).into_owned()),
        has_term_and_conf_state: [TERM, CONF_STATE]
            .iter()
            .all(|key| find_value(&meta, key).is_some()),
    })
}

/// The file with its storage version set, or removed if `version` is `None`.
///
/// # Errors
/// The file is not a database.
pub(crate) fn with_storage_version(file: &Bytes, version: Option<&str>) -> Result<Bytes, String> {
    let db = open_as_tool(file)?;
    let mut buckets = all_buckets(&db)?;
    let meta = buckets.entry(Bytes::from_static(b"meta")).or_default();
    meta.retain(|(key, _)| key != STORAGE_VERSION);
    meta.extend(version.map(|text| (STORAGE_VERSION.to_vec(), text.into())));
    primitives::sort(meta);
    write(buckets, db.size_bytes())
}

/// A file that contains only its consistent index.
pub(crate) fn empty_db_at(index: u64) -> Result<Bytes, String> {
    let mut writer = Writer::default();
    let place = index.to_be_bytes();
    let written = writer.begin_bucket(b"meta").and_then(|()| writer.put(CONSISTENT_INDEX, &place));
    written.and_then(|()| writer.finish()).map(Bytes::from).map_err(write_error)
}

/// The file without its cluster and membership buckets.
pub(crate) fn without_members(file: &Bytes) -> Result<Bytes, String> {
    const MEMBERSHIP_BUCKETS: [&[u8]; 3] = [b"cluster", b"members", b"members_removed"];
    let db = open(file, None)?;
    let mut buckets = all_buckets(&db)?;
    buckets.retain(|name, _| !MEMBERSHIP_BUCKETS.contains(&&name[..]));
    write(buckets, db.size_bytes())
}

/// The file with pairs added to the `key` bucket and its consistent index raised to at least
/// `index`. Creates a new file if there is none.
///
/// # Errors
/// The file is not a database.
pub(crate) fn with_keys(
    file: Option<&Bytes>,
    added: BTreeMap<Vec<u8>, Vec<u8>>,
    index: u64,
) -> Result<Bytes, String> {
    let (mut buckets, size_bytes) = match file {
        Some(file) => {
            let db = open_as_tool(file)?;
            (all_buckets(&db)?, db.size_bytes())
        }
        None => (BTreeMap::new(), 0),
    };
    let keys = buckets.entry(Bytes::from_static(b"key")).or_default();
    let mut all: BTreeMap<Vec<u8>, Vec<u8>> = std::mem::take(keys).into_iter().collect();
    all.extend(added);
    *keys = all.into_iter().collect();
    let meta = buckets.entry(Bytes::from_static(b"meta")).or_default();
    let mut all: BTreeMap<Vec<u8>, Vec<u8>> = std::mem::take(meta).into_iter().collect();
    let place = all.entry(CONSISTENT_INDEX.to_vec()).or_default();
    // Eight big-endian bytes compare in numeric order.
    let place_bytes = index.to_be_bytes();
    if place[..] < place_bytes[..] {
        *place = place_bytes.to_vec();
    }
    *meta = all.into_iter().collect();
    write(buckets, size_bytes)
}

/// The file with its newest value damaged; `None` if it has no values or is not a database.
pub(crate) fn with_corrupt_value(file: &Bytes) -> Option<Bytes> {
    let db = open_as_tool(file).ok()?;
    let mut buckets = all_buckets(&db).ok()?;
    let (_, value) = buckets.get_mut(&b"key"[..])?.iter_mut().rfind(|(key, value)| {
        !value.is_empty() && Revision::from_bucket_key(key).is_some_and(|(_, deleted)| !deleted)
    })?;
    let mut kv = KeyValue::decode(&value[..]).ok()?;
    mvcc::corrupt_value(&mut kv);
    *value = kv.encode_to_vec();
    write(buckets, db.size_bytes()).ok()
}

/// The file with authentication disabled. Its users and roles stay.
pub(crate) fn with_auth_disabled(file: &Bytes) -> Result<Bytes, String> {
    let db = open_as_tool(file)?;
    let mut buckets = all_buckets(&db)?;
    let pairs = buckets.get_mut(&b"auth"[..]).into_iter().flatten();
    pairs.filter(|(key, _)| key[..] == *b"authEnabled").for_each(|(_, value)| *value = vec![0]);
    write(buckets, db.size_bytes())
}

/// The file without its free pages.
///
/// # Errors
/// The file is not a database.
pub fn defragmented(file: &Bytes) -> Result<Bytes, String> {
    write(all_buckets(&open_as_tool(file)?)?, 0)
}

/// Writes a file of at least `size_bytes`: only defragmentation shrinks an etcd database.
fn write(buckets: BTreeMap<Bytes, Pairs>, size_bytes: u64) -> Result<Bytes, String> {
    bolt::write(buckets, size_bytes).map(Bytes::from).map_err(write_error)
}

fn all_buckets(db: &Db) -> Result<BTreeMap<Bytes, Pairs>, String> {
    let mut buckets: BTreeMap<Bytes, Pairs> = BTreeMap::new();
    for bucket in db.buckets().map_err(|e| e.to_string())? {
        let pairs = bucket_pairs(db, &bucket)?;
        buckets.insert(bucket.name, to_pairs(pairs));
    }
    Ok(buckets)
}

/// The file with a new log position and, if given, a new membership. If a revision bump is
/// requested, also returns the old and the new revision.
pub(crate) fn with_membership(
    file: &Bytes,
    membership: Option<&Membership>,
    place: &LogPosition,
    bump_revision: u64,
) -> Result<(Bytes, Option<(i64, i64)>), String> {
    let db = open_as_tool(file)?;
    db.check().map_err(|_| "invalid database".to_string())?;
    let mut buckets = all_buckets(&db)?;
    for (name, pairs) in membership.into_iter().flat_map(|it| it.buckets(&[])) {
        if name != "cluster" {
            buckets.insert(Bytes::from_static(name.as_bytes()), pairs);
        }
    }
    let bumped = match bump_revision {
        0 => None,
        by => Some(bump_revision_by(buckets.entry(Bytes::from_static(b"key")).or_default(), by)?),
    };
    let meta = buckets.entry(Bytes::from_static(b"meta")).or_default();
    meta.retain(|(key, _)| ![CONSISTENT_INDEX, TERM, CONF_STATE].contains(&&key[..]));
    if let Some((_, latest)) = bumped {
        meta.retain(|(key, _)| key != SCHEDULED_COMPACT_REV);
        meta.push((SCHEDULED_COMPACT_REV.to_vec(), revision_key(latest)));
    }
    meta.extend(place.meta_pairs());
    primitives::sort(meta);
    Ok((write(buckets, db.size_bytes())?, bumped))
}

/// Appends an empty entry `by` revisions after the last one. Returns both revisions.
fn bump_revision_by(keys: &mut Pairs, by: u64) -> Result<(i64, i64), String> {
    let last = keys.last().and_then(|(key, _)| Revision::from_bucket_key(key));
    let latest = last.map_or(0, |(rev, _)| rev.main);
    let bumped = i64::try_from(by).ok().and_then(|by| latest.checked_add(by));
    let bumped = bumped.ok_or_else(|| format!("there is no revision {by} after {latest}"))?;
    keys.push((revision_key(bumped), Vec::new()));
    Ok((latest, bumped))
}

fn revision_key(main: i64) -> Vec<u8> {
    let mut key = Vec::new();
    Revision::new(main, 0).write_bucket_key(false, &mut key);
    key
}

/// As the tools open it.
fn open_as_tool(file: &Bytes) -> Result<Db, String> {
    let db = Db::open(file.clone()).map_err(|_| "invalid database".to_string())?;
    if db.verify_checksum() == ChecksumStatus::Bad {
        Err("invalid database".into())
    } else {
        Ok(db)
    }
}
