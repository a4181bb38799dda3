//! `auger extract` and `auger analyze`, which read a snapshot or a member's database file.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use apimachinery::json::marshal;
use apimachinery::{ResourceExt, Value, protobuf};
use bolt::Db;
use bytes::Bytes;
use cobra::pflag::FlagSet;
use prost::Message;
use proto::mvccpb::KeyValue;

use super::{MediaType, convert};

/// A revision's key in the database is this long. A tombstone has one byte more.
const REVISION_BYTES: usize = 17;
/// The length of each list that `analyze` prints.
const TOP: usize = 12;

/// The stored versions of each key since its last deletion, the oldest first.
type Histories = BTreeMap<Bytes, Vec<KeyValue>>;

/// Every stored revision in order, and whether it is a deletion.
fn read_revisions(file: &[u8]) -> Result<Vec<(KeyValue, bool)>, String> {
    let failed = |error: bolt::Error| error.to_string();
    let db = Db::open(Bytes::copy_from_slice(file)).map_err(failed)?;
    let bucket = db.bucket(b"key").map_err(failed)?.ok_or("bucket not found")?;
    let mut all = Vec::new();
    for pair in db.pairs(&bucket).map_err(failed)? {
        let (revision, value) = pair.map_err(failed)?;
        let mut kv = KeyValue::decode(value).map_err(|error| error.to_string())?;
        // A tombstone's value holds only the key.
        kv.mod_revision = revision.first_chunk().map_or(0, |main| i64::from_be_bytes(*main));
        all.push((kv, revision.len() > REVISION_BYTES));
    }
    Ok(all)
}

/// The keys that exist at a revision; 0 is the latest.
fn key_histories(file: &[u8], revision: i64) -> Result<Histories, String> {
    let mut all = Histories::new();
    for (kv, is_deletion) in read_revisions(file)? {
        match is_deletion {
            _ if revision > 0 && kv.mod_revision > revision => break,
            true => drop(all.remove(&kv.key)),
            false => all.entry(kv.key.clone()).or_default().push(kv),
        }
    }
    Ok(all)
}

fn newest_value(history: &[KeyValue]) -> &[u8] {
    history.last().map_or(&[], |kv| &kv.value)
}

/// The newest object; null if the value is encrypted or is not an object.
fn newest_object(history: &[KeyValue]) -> Value {
    let value = newest_value(history);
    protobuf::decode(value).or_else(|_| protobuf::decode_custom(value)).unwrap_or_default()
}

fn value_bytes(history: &[KeyValue]) -> usize {
    history.iter().map(|kv| kv.value.len()).sum()
}

pub(super) fn extract(flags: &FlagSet, file: &[u8]) -> Result<Vec<u8>, String> {
    let output = flags.text("output");
    let media =
        MediaType::parse(output).map_err(|why| format!("invalid --output {output}: {why}"))?;
    let key = flags.text("key");
    let prefix = flags.text("keys-by-prefix");
    match (key.is_empty(), prefix.is_empty()) {
        (false, false) => Err("--keys-by-prefix and --key may not be used together".into()),
        (false, true) => extract_key(flags, file, media),
        _ if flags.bool("list-versions") => {
            Err("--list-versions may only be used with --key".into())
        }
        _ if flags.changed("version") => Err("--version may only be used with --key".into()),
        _ => list_keys(flags, file),
    }
}

/// The versions or the value of a key, which may have been deleted since.
fn extract_key(flags: &FlagSet, file: &[u8], media: MediaType) -> Result<Vec<u8>, String> {
    let key = flags.text("key");
    let all = read_revisions(file)?;
    let own = || all.iter().map(|(kv, _)| kv).filter(|kv| kv.key == key);
    if flags.bool("list-versions") {
        return Ok(own().map(|kv| format!("{}\n", kv.version)).collect::<String>().into());
    }
    let version = match flags.text("version") {
        "" => {
            own().map(|kv| kv.version).max().ok_or(format!("no versions found for key: {key}"))?
        }
        text => golang::number::parse_int(text, 10)
            .map_err(|why| format!("version must be an int64, but got {text}: {why}"))?,
    };
    let kv = own().find(|kv| kv.version == version).ok_or(format!("key not found: {key}"))?;
    match flags.bool("raw") {
        _ if kv.value.is_empty() => Err("0 byte value".into()),
        true => Ok([&kv.value[..], b"\n"].concat()),
        false => convert(&kv.value, media, false),
    }
}

fn list_keys(flags: &FlagSet, file: &[u8]) -> Result<Vec<u8>, String> {
    let prefix = flags.text("keys-by-prefix").as_bytes();
    let mut text = String::new();
    let all = key_histories(file, flags.int("revision"))?;
    for (key, history) in all.iter().filter(|(key, _)| key.starts_with(prefix)) {
        let cell = |field: &str| match field {
            "key" => Ok(String::from_utf8_lossy(key).into_owned()),
            "value-size" => Ok(newest_value(history).len().to_string()),
            "all-versions-value-size" => Ok(value_bytes(history).to_string()),
            "version-count" => Ok(history.len().to_string()),
            "value" => Ok(marshal(&newest_object(history))),
            _ => Err(format!("unrecognized field: {field}")),
        };
        let cells: Result<Vec<_>, _> = flags.text("fields").split(',').map(cell).collect();
        text += &(cells?.join(" ") + "\n");
    }
    Ok(text.into())
}

pub(super) fn analyze(_: &FlagSet, file: &[u8]) -> Result<Vec<u8>, String> {
    let mut total = 0;
    let mut current = 0;
    let mut counts = BTreeMap::<String, usize>::new();
    let mut sizes = Vec::new();
    for (key, history) in &key_histories(file, 0)? {
        total += key.len() * history.len() + value_bytes(history);
        current += key.len() + newest_value(history).len();
        let object = newest_object(history);
        let kind = format!("{}/{}", object["apiVersion"].text(), object["kind"].text());
        sizes.push((value_bytes(history), format!("{} ({kind})", String::from_utf8_lossy(key))));
        if !object.is_null() {
            *counts.entry(kind).or_default() += 1;
        }
    }
    let top = |mut rows: Vec<(usize, String)>| -> String {
        rows.sort_by_key(|(number, _)| Reverse(*number));
        rows.iter().take(TOP).map(|(number, name)| format!("\t{number}\t{name}\n")).collect()
    };
    let text = format!(
        "Total kubernetes objects: {}\n\
         Total (all revisions) storage used by kubernetes objects: {total}\n\
         Current (latest revision) storage used by kubernetes objects: {current}\n\n\
         Most common kubernetes types:\n{}\n\
         Largest objects (byte size sum of all revisions):\n{}",
        sizes.len(),
        top(counts.into_iter().map(|(kind, count)| (count, kind)).collect()),
        top(sizes.clone())
    );
    Ok(text.into())
}
