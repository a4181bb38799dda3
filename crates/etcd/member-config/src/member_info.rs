//! What a cluster knows of one of its members (`etcdserver/api/membership/member.go`), and the two
//! forms in which that travels: etcd's JSON, and bytes without names of fields.

use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// One member of a cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct MemberInfo {
    pub id: u64,
    pub peer_urls: Vec<String>,
    pub is_learner: bool,
    /// Empty until the member has started and published itself (M5).
    pub name: String,
    pub client_urls: Vec<String>,
}

/// The JSON form: the context of a conf change entry, as etcd writes it, without what is empty.
#[derive(Serialize, Deserialize)]
#[serde(remote = "MemberInfo")]
struct Json {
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

/// The form in which members travel to workers: nothing may be left out of it, for its fields have
/// no names.
#[derive(Serialize, Deserialize)]
#[serde(remote = "MemberInfo")]
struct Binary {
    id: u64,
    peer_urls: Vec<String>,
    is_learner: bool,
    name: String,
    client_urls: Vec<String>,
}

impl Serialize for MemberInfo {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if serializer.is_human_readable() {
            Json::serialize(self, serializer)
        } else {
            Binary::serialize(self, serializer)
        }
    }
}

impl<'de> Deserialize<'de> for MemberInfo {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        if deserializer.is_human_readable() {
            Json::deserialize(deserializer)
        } else {
            Binary::deserialize(deserializer)
        }
    }
}

impl MemberInfo {
    /// It has published its name (M5).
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

    /// A member's words cross a worker's border in a form without names of fields.
    #[test]
    fn members_come_back_from_the_border_whatever_is_empty() {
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
