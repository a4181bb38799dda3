//! Finds the v2 data that keeps etcd 3.6 from starting (`etcdutl/etcdutl/check_command.go` of 3.5).

use prost::Message as _;

use crate::consensus::{Log, read_log};
use crate::data_dir::DataDir;
use crate::state::{self, State};
use crate::{DiskFile, MemberConfig};

/// Where a data directory has v2 data other than the cluster's own records.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct CustomV2Content {
    /// In the v2 store of the newest snapshot.
    pub in_snapshot: bool,
    /// In the entries after that snapshot.
    pub in_wal: bool,
}

/// Looks for custom v2 content in the data directory `files`.
///
/// # Errors
/// The log or the snapshot cannot be read.
pub fn find_custom_v2_content(files: &[DiskFile]) -> Result<CustomV2Content, String> {
    let dir = DataDir::new(files);
    if !dir.has_log() {
        return Ok(CustomV2Content::default());
    }
    let Log { recovered, snapshot } = read_log(&dir).map_err(|error| error.to_string())?;
    let mut state = State::new(&MemberConfig::default());
    if let Some(snapshot) = &snapshot {
        state.recover_v2(&snapshot.data)?;
    }
    let is_custom = |logged: &wal::LoggedEntry| {
        let entry = proto::raftpb::Entry::decode(logged.raw.clone()).unwrap_or_default();
        let data = entry.data.filter(|_| entry.r#type == 0);
        let request = data.and_then(|data| state::decode(&data).ok()?.v2);
        request.is_some_and(|request| state::is_custom_v2_request(&request))
    };
    Ok(CustomV2Content {
        in_snapshot: state.has_custom_v2_content(),
        in_wal: recovered.entries.iter().any(is_custom),
    })
}
