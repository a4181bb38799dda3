//! A cluster's record of one member (`etcdserver/api/membership/member.go`) and its two encodings:
//! etcd's JSON, and a binary form without field names.

use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// One member of a cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct MemberInfo {
    pub id: u64,
    pub peer_urls: Vec<String>,
    pub is_learner: bool,
    /// Empty until the member has started and published its attributes.
    pub name: String,
    pub client_urls: Vec<String>,
}

/// The JSON form: the context of a conf change entry as etcd writes it, omitting empty fields.
#[derive(Serialize, Deserialize)]
#[serde(remote = "MemberInfo")]
struct JsonForm {
    id: u64,
    #[serde(rename = "peerURLs")]
    peer_urls: Vec<String>,
    #[serde(rename = "isLearner", default, skip_serializing_if = "std::ops::Not::not")]
    is_learner: bool,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    name: String,
    #[serde(rename = "clientURLs", default, skip_serializing_if = "Vec::is_empty")]
    client_urls: Vec<String>,
}

/// The binary form that is sent to workers. Its fields have no names, so none may be omitted.
#[derive(Serialize, Deserialize)]
#[serde(remote = "MemberInfo")]
struct BinaryForm {
    id: u64,
    peer_urls: Vec<String>,
    is_learner: bool,
    name: String,
    client_urls: Vec<String>,
}

impl Serialize for MemberInfo {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if serializer.is_human_readable() {
            JsonForm::serialize(self, serializer)
        } else {
            BinaryForm::serialize(self, serializer)
        }
    }
}

impl<'de> Deserialize<'de> for MemberInfo {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        if deserializer.is_human_readable() {
            JsonForm::deserialize(deserializer)
        } else {
            BinaryForm::deserialize(deserializer)
        }
    }
}

impl MemberInfo {
    /// Whether the member has published its name.
    pub fn is_started(&self) -> bool {
        !self.name.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn context_is_the_json_that_etcd_writes() {
        let member = MemberInfo {
            id: 7,
            peer_urls: vec!["http://127.0.0.1:2380".into()],
            name: "m1".into(),
            ..MemberInfo::default()
        };
        let json = serde_json::to_string(&member).unwrap();
        assert_eq!(json, r#"{"id":7,"peerURLs":["http://127.0.0.1:2380"],"name":"m1"}"#);
        assert_eq!(serde_json::from_str::<MemberInfo>(&json).unwrap(), member);
    }

    /// Messages to and from a worker use an encoding without field names.
    #[test]
    fn the_binary_form_round_trips_with_empty_fields() {
        let full = MemberInfo {
            id: 7,
            peer_urls: vec!["http://127.0.0.1:2380".into()],
            is_learner: true,
            name: "m1".into(),
            client_urls: vec!["http://127.0.0.1:2379".into()],
        };
        for member in [MemberInfo::default(), MemberInfo { id: 1, ..full.clone() }, full] {
            let bytes = postcard::to_allocvec(&member).unwrap();
            assert_eq!(postcard::from_bytes::<MemberInfo>(&bytes).unwrap(), member);
        }
    }
}
