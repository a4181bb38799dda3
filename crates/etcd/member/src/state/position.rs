//! The backend's `meta` bucket: the log position and the storage version (`etcdserver/cindex`,
//! `storage/schema`).

use proto::raftpb::ConfState;

use super::Pairs;
use crate::MemberBug;

pub(super) const CONSISTENT_INDEX: &[u8] = b"consistent_index";
pub(super) const TERM: &[u8] = b"term";
pub(super) const CONF_STATE: &[u8] = b"confState";
pub(super) const STORAGE_VERSION: &[u8] = b"storageVersion";

/// The log position of a backend.
#[derive(Clone, Debug, Default)]
pub(crate) struct LogPosition {
    /// The last entry that is in it.
    pub(crate) index: u64,
    /// The term and the configuration, stored since 3.5.
    pub(crate) since_3_5: Option<(u64, ConfState)>,
    /// Stored since 3.6.
    pub(crate) storage_version: Option<String>,
    /// An injected bug that makes the file wrong.
    pub(crate) injected_bug: Option<MemberBug>,
}

impl LogPosition {
    pub(super) fn omits_bucket(&self, bucket: &str) -> bool {
        match self.injected_bug {
            Some(MemberBug::BackendWithoutLeases) => bucket == "lease",
            Some(MemberBug::BackendWithoutCompaction) => bucket == "meta",
            _ => false,
        }
    }

    pub(super) fn meta_pairs(&self) -> Pairs {
        let index = match self.injected_bug {
            Some(MemberBug::BackendWithoutIndex) => 0,
            Some(MemberBug::BackendIndexTooHigh) => self.index + 1,
            _ => self.index,
        };
        let mut pairs = vec![(CONSISTENT_INDEX.to_vec(), index.to_be_bytes().to_vec())];
        if let Some((term, conf_state)) = self.since_3_5.as_ref().filter(|_| self.index > 0) {
            pairs.push((TERM.to_vec(), term.to_be_bytes().to_vec()));
            pairs.push((CONF_STATE.to_vec(), conf_state_json(conf_state).into_bytes()));
        }
        pairs.extend(
            self.storage_version.iter().map(|text| (STORAGE_VERSION.to_vec(), text.clone().into())),
        );
        pairs
    }
}

/// `raftpb.ConfState` as Go encodes it: empty lists are omitted, `auto_leave` never is.
fn conf_state_json(state: &ConfState) -> String {
    let mut json = String::from("{");
    let lists = [
        ("voters", &state.voters),
        ("learners", &state.learners),
        ("voters_outgoing", &state.voters_outgoing),
        ("learners_next", &state.learners_next),
    ];
    for (name, ids) in lists.into_iter().filter(|(_, ids)| !ids.is_empty()) {
        let ids: Vec<String> = ids.iter().map(u64::to_string).collect();
        json.push_str(&format!("\"{name}\":[{}],", ids.join(",")));
    }
    json.push_str(&format!("\"auto_leave\":{}}}", state.auto_leave));
    json
}
