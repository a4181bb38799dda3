//! The backend's file as the offline tools read and change it, without a member's state: whatever
//! they do not know stays in it.

use std::collections::BTreeMap;

use bolt::{Db, Sum, Writer};
use bytes::Bytes;
use mvcc::Revision;

use super::backend::{failed_to_write, open, pairs, pairs_of, to_pairs, value};
use super::place::{CONF_STATE, CONSISTENT_INDEX, STORAGE_VERSION, TERM};
use super::{Membership, Pairs, Place, SCHEDULED_COMPACT_REV};

use crate::order;

/// What the bucket `meta` says of the release that wrote it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Meta {
    pub(crate) storage_version: Option<String>,
    pub(crate) has_term_and_conf_state: bool,
}

/// # Errors
/// When the file is no database.
pub(crate) fn meta(file: &Bytes) -> Result<Meta, String> {
    let meta = pairs(&open_as_tool(file)?, "meta")?;
    let text = value(&meta, STORAGE_VERSION);
    Ok(Meta {
        storage_version: text.map(|text| String::from_utf8_lossy(&text).into_owned()),
        has_term_and_conf_state: [TERM, CONF_STATE].iter().all(|key| value(&meta, key).is_some()),
    })
}

/// The same file, of another version or, without one, of a release that knows of none.
///
/// # Errors
/// When it is no database.
pub(crate) fn with_storage_version(file: &Bytes, version: Option<&str>) -> Result<Bytes, String> {
    let db = open_as_tool(file)?;
    let mut buckets = all_buckets(&db)?;
    let meta = buckets.entry(Bytes::from_static(b"meta")).or_default();
    meta.retain(|(key, _)| key != STORAGE_VERSION);
    meta.extend(version.map(|text| (STORAGE_VERSION.to_vec(), text.into())));
    order::sort(meta);
    write(buckets, db.size_bytes())
}

/// A file with nothing in it but its place in the log.
pub(crate) fn empty_at(index: u64) -> Result<Bytes, String> {
    let mut writer = Writer::default();
    let place = index.to_be_bytes();
    let written = writer.bucket(b"meta").and_then(|()| writer.put(CONSISTENT_INDEX, &place));
    written.and_then(|()| writer.finish()).map(Bytes::from).map_err(failed_to_write)
}

/// The same file without what it says of the cluster and its members.
pub(crate) fn without_members(file: &Bytes) -> Result<Bytes, String> {
    const LEFT_OUT: [&[u8]; 3] = [b"cluster", b"members", b"members_removed"];
    let db = open(file, None)?;
    let mut buckets = all_buckets(&db)?;
    buckets.retain(|name, _| !LEFT_OUT.contains(&&name[..]));
    write(buckets, db.size_bytes())
}

/// The same file with more in the bucket of keys, at least at `index` of the log. Without a file it is
/// a new one.
///
/// # Errors
/// When it is no database.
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
    // Eight bytes, the highest first: they are ordered as numbers are.
    let place_bytes = index.to_be_bytes();
    if place[..] < place_bytes[..] {
        *place = place_bytes.to_vec();
    }
    *meta = all.into_iter().collect();
    write(buckets, size_bytes)
}

/// The same file without the room that is free in it.
///
/// # Errors
/// When it is no database.
pub fn defragmented(file: &Bytes) -> Result<Bytes, String> {
    write(all_buckets(&open_as_tool(file)?)?, 0)
}

/// A file that is at least so long: whatever etcd does to a file but for its defragmentation, it does
/// not make it shorter.
fn write(buckets: BTreeMap<Bytes, Pairs>, size_bytes: u64) -> Result<Bytes, String> {
    bolt::write(buckets, size_bytes).map(Bytes::from).map_err(failed_to_write)
}

fn all_buckets(db: &Db) -> Result<BTreeMap<Bytes, Pairs>, String> {
    let mut buckets: BTreeMap<Bytes, Pairs> = BTreeMap::new();
    for bucket in db.buckets().map_err(|e| e.to_string())? {
        let pairs = pairs_of(db, &bucket)?;
        buckets.insert(bucket.name, to_pairs(pairs));
    }
    Ok(buckets)
}

/// The same file at another place in the log, with these members and nothing of those before (N5), and
/// with a higher revision where that is wanted: from which to which it went.
pub(crate) fn for_members(
    file: &Bytes,
    membership: &Membership,
    place: &Place,
    bump_revision: u64,
) -> Result<(Bytes, Option<(i64, i64)>), String> {
    let db = open_as_tool(file)?;
    db.check().map_err(|_| "invalid database".to_string())?;
    let mut buckets = all_buckets(&db)?;
    for (name, pairs) in membership.buckets() {
        if name != "cluster" {
            buckets.insert(Bytes::from_static(name.as_bytes()), pairs);
        }
    }
    let bumped = match bump_revision {
        0 => None,
        by => Some(bump(buckets.entry(Bytes::from_static(b"key")).or_default(), by)?),
    };
    let meta = buckets.entry(Bytes::from_static(b"meta")).or_default();
    meta.retain(|(key, _)| ![CONSISTENT_INDEX, TERM, CONF_STATE].contains(&&key[..]));
    if let Some((_, latest)) = bumped {
        meta.retain(|(key, _)| key != SCHEDULED_COMPACT_REV);
        meta.push((SCHEDULED_COMPACT_REV.to_vec(), revision_key(latest)));
    }
    meta.extend(place.pairs());
    order::sort(meta);
    Ok((write(buckets, db.size_bytes())?, bumped))
}

/// Adds an entry without a key, so much further on than the last one. Gives both revisions.
fn bump(keys: &mut Pairs, by: u64) -> Result<(i64, i64), String> {
    let last = keys.last().and_then(|(key, _)| Revision::from_bucket_key(key));
    let latest = last.map_or(0, |(rev, _)| rev.main);
    let bumped = i64::try_from(by).ok().and_then(|by| latest.checked_add(by));
    let bumped = bumped.ok_or_else(|| format!("there is no revision {by} after {latest}"))?;
    keys.push((revision_key(bumped), Vec::new()));
    Ok((latest, bumped))
}

fn revision_key(main: i64) -> Vec<u8> {
    let mut key = Vec::new();
    Revision::new(main, 0).bucket_key(false, &mut key);
    key
}

/// As the tools open it.
fn open_as_tool(file: &Bytes) -> Result<Db, String> {
    let db = Db::open(file.clone()).map_err(|_| "invalid database".to_string())?;
    if db.verify() == Sum::Bad { Err("invalid database".into()) } else { Ok(db) }
}
