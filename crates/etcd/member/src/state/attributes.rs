//! The cluster's records in the v2 store, under `/0`: each member's URLs and name, the removed
//! members, and the cluster version (`etcdserver/api/membership/store.go`).

use proto::etcdserverpb::Request;
use proto::membershippb::Attributes;
use serde_json::Value;
use v2store::json_string;

use crate::MemberInfo;

pub(super) const MEMBERS: &str = "/0/members";
pub(super) const REMOVED_MEMBERS: &str = "/0/removed_members";
pub(crate) const VERSION: &str = "/0/version";

/// The request by which a member publishes its name and client URLs.
pub(crate) fn publish_request(id: u64, attributes: &Attributes) -> Request {
    let val = attributes_json(&attributes.name, &attributes.client_urls);
    Request { method: "PUT".into(), path: attributes_path(id), val, ..Request::default() }
}

/// The request by which the leader sets the cluster's version.
pub(crate) fn cluster_version_request(version: &str) -> Request {
    let method = "PUT".into();
    let path = VERSION.into();
    let val = version.into();
    Request { method, path, val, ..Request::default() }
}

pub(super) fn attributes_path(id: u64) -> String {
    format!("{MEMBERS}/{id:x}/attributes")
}

/// The member id in an attributes path. etcd matches the pattern anywhere in a path, even in a
/// user's key.
pub(crate) fn member_id_from_path(path: &str) -> Option<u64> {
    let id = path.strip_prefix(MEMBERS)?.strip_prefix('/')?.strip_suffix("/attributes")?;
    let hex = (1..=16).contains(&id.len()) && id.bytes().all(|b| b.is_ascii_hexdigit());
    hex.then(|| u64::from_str_radix(id, 16).ok())?
}

pub(super) fn attributes_json(name: &str, client_urls: &[String]) -> String {
    let mut fields = Vec::new();
    if !name.is_empty() {
        fields.push(format!("\"name\":{}", json_string(name)));
    }
    if !client_urls.is_empty() {
        fields.push(format!("\"clientURLs\":{}", json_strings(client_urls)));
    }
    format!("{{{}}}", fields.join(","))
}

pub(super) fn raft_attributes_json(member: &MemberInfo) -> String {
    let learner = if member.is_learner { ",\"isLearner\":true" } else { "" };
    format!("{{\"peerURLs\":{}{learner}}}", json_strings(&member.peer_urls))
}

/// A list of strings as Go writes it.
pub(crate) fn json_strings(texts: &[String]) -> String {
    let texts: Vec<String> = texts.iter().map(|text| json_string(text)).collect();
    format!("[{}]", texts.join(","))
}

/// Returns `None` if the JSON is not valid attributes.
pub(super) fn read_attributes(json: &str) -> Option<Attributes> {
    let object = read_object(json)?;
    let client_urls = read_strings(&object["clientURLs"])?;
    Some(Attributes { name: object["name"].as_str().unwrap_or("").into(), client_urls })
}

/// Parses the peer URLs and the learner flag; `None` if the JSON is invalid.
pub(super) fn read_raft_attributes(json: &str) -> Option<(Vec<String>, bool)> {
    let object = read_object(json)?;
    Some((read_strings(&object["peerURLs"])?, object["isLearner"].as_bool().unwrap_or(false)))
}

fn read_object(json: &str) -> Option<Value> {
    serde_json::from_str(json).ok().filter(Value::is_object)
}

fn read_strings(list: &Value) -> Option<Vec<String>> {
    let texts = list.as_array().into_iter().flatten();
    texts.map(|text| text.as_str().map(str::to_owned)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn attribute_paths_require_a_valid_member_id() {
        assert_eq!(
            member_id_from_path("/0/members/8c8085115b3ba2d4/attributes"),
            Some(0x8c80_8511_5b3b_a2d4)
        );
        for path in [
            "/0/members//attributes",
            "/0/members/attributes",
            "/0/members/8c8085115b3ba2d44/attributes",
            "/0/members/+1/attributes",
            "/0/members/1/raftAttributes",
            "/1/0/members/1/attributes",
        ] {
            assert_eq!(member_id_from_path(path), None, "{path}");
        }
    }

    #[test]
    fn attributes_are_the_json_that_etcd_writes() {
        let urls = vec!["http://127.0.0.1:2379".to_owned()];
        let json = attributes_json("m1", &urls);
        assert_eq!(json, r#"{"name":"m1","clientURLs":["http://127.0.0.1:2379"]}"#);
        let attributes = Attributes { name: "m1".into(), client_urls: urls };
        assert_eq!(read_attributes(&json), Some(attributes));
        assert_eq!(attributes_json("", &[]), "{}");
        for bad in ["", "[]", "{\"clientURLs\":[1]}"] {
            assert_eq!(read_attributes(bad), None, "{bad}");
        }
        let learner = MemberInfo {
            peer_urls: vec!["http://h:1".into()],
            is_learner: true,
            ..MemberInfo::default()
        };
        assert_eq!(
            raft_attributes_json(&learner),
            r#"{"peerURLs":["http://h:1"],"isLearner":true}"#
        );
    }
}
