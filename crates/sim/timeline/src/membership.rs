//! What the membership view needs to know beyond a frame.

use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    pub added: Vec<AddedMember>,
    /// In the order of the frame's members.
    pub data_dirs: Vec<String>,
}

/// A member that was added, and has never run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AddedMember {
    pub id: u64,
    /// The name in its `member add` command, which etcd itself does not keep.
    pub name: String,
    pub peer_url: String,
}
