//! Reads the cluster's state from the buckets other than `key`, after etcd's `storage/schema`.

use serde_json::Value;
use store_report::snapshot::{Alarm, Member, Name, Summary};

use crate::record::{parse_revision, visit_fields};

/// The most members and alarms that are listed. Only a damaged file has more.
const LISTED_MAX: usize = 64;
/// The most bytes of a name, version or URL that are kept.
const TEXT_BYTES_MAX: usize = 256;

/// Adds one entry of a bucket to the summary. `leases` gets each lease's id and TTL.
pub(crate) fn read_entry(
    bucket: &[u8],
    key: &[u8],
    value: &[u8],
    summary: &mut Summary,
    leases: &mut Vec<(i64, i64)>,
) {
    match (bucket, key) {
        (b"meta", b"finishedCompactRev") => {
            summary.compacted_revision = parse_revision(value).map_or(0, |((main, _), _)| main);
        }
        (b"meta", b"consistent_index") => {
            summary.consistent_index = value.try_into().map_or(0, u64::from_be_bytes);
        }
        (b"meta", b"storageVersion") => summary.storage_version = truncated_text(value),
        (b"cluster", b"clusterVersion") => summary.cluster_version = truncated_text(value),
        (b"auth", b"authEnabled") => summary.auth.enabled = value == [1],
        (b"authUsers", _) => summary.auth.users += 1,
        (b"authRoles", _) => summary.auth.roles += 1,
        (b"lease", _) => {
            let [id, ttl_s] = first_two_varints(value);
            leases.push((id as i64, ttl_s as i64));
            summary.leases += 1;
        }
        (b"alarm", _) if summary.alarms.len() < LISTED_MAX => {
            let [member, kind] = first_two_varints(key);
            let alarm = match kind {
                1 => "NOSPACE".into(),
                2 => "CORRUPT".into(),
                other => other.to_string(),
            };
            summary.alarms.push(Alarm { member: format!("{member:x}"), alarm });
        }
        (b"members", _) if summary.members.len() < LISTED_MAX => {
            let member: Value = serde_json::from_slice(value).unwrap_or_default();
            let string =
                |value: &Value| truncated_text(value.as_str().unwrap_or_default().as_bytes());
            summary.members.push(Member {
                id: truncated_text(key),
                name: string(&member["name"]),
                peer_urls: member["peerURLs"]
                    .as_array()
                    .into_iter()
                    .flatten()
                    .map(string)
                    .collect(),
                is_learner: member["isLearner"] == true,
            });
        }
        _ => {}
    }
}

fn truncated_text(bytes: &[u8]) -> String {
    Name(bytes[..bytes.len().min(TEXT_BYTES_MAX)].into()).to_string()
}

/// The fields 1 and 2 of a message, both varints.
fn first_two_varints(message: &[u8]) -> [u64; 2] {
    let mut numbers = [0; 2];
    visit_fields(message, |field, number, _| {
        if let 1 | 2 = field {
            numbers[field as usize - 1] = number;
        }
    });
    numbers
}
