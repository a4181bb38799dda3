//! Which etcd release the lab behaves like.

use serde::{Deserialize, Serialize};

/// A version profile: the defaults, commands, printers, messages and version strings of one
/// release. Raft and MVCC are shared by all profiles, apart from a few flags such as those in
/// `mvcc::ReleaseRules`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Profile {
    V3_3,
    V3_4,
    V3_5,
    V3_6,
    V3_7,
}

impl Profile {
    /// The oldest that the lab knows.
    pub const OLDEST: Profile = Profile::V3_3;
    /// The newest that the lab knows.
    pub const NEWEST: Profile = Profile::V3_7;
    /// All profiles, oldest first.
    pub const ALL: [Profile; 5] =
        [Profile::V3_3, Profile::V3_4, Profile::V3_5, Profile::V3_6, Profile::V3_7];

    /// The version that Status and `etcdctl version` report. 3.3.27 is based on etcd's source; all
    /// others were compared with real binaries.
    pub fn version(self) -> &'static str {
        match self {
            Profile::V3_3 => "3.3.27",
            Profile::V3_4 => "3.4.23",
            Profile::V3_5 => "3.5.1",
            Profile::V3_6 => "3.6.17",
            Profile::V3_7 => "3.7.4",
        }
    }

    /// Major and minor: the profile's name, the cluster version, and the version of the API.
    pub fn minor_version(self) -> &'static str {
        match self {
            Profile::V3_3 => "3.3",
            Profile::V3_4 => "3.4",
            Profile::V3_5 => "3.5",
            Profile::V3_6 => "3.6",
            Profile::V3_7 => "3.7",
        }
    }

    /// Whether the profile was compared with a real binary.
    pub fn is_compared(self) -> bool {
        self != Profile::V3_3
    }

    /// Reads `3.4`.
    pub fn parse(text: &str) -> Option<Profile> {
        Profile::ALL.into_iter().find(|profile| profile.minor_version() == text)
    }

    /// The names of all profiles, for messages.
    pub fn names() -> String {
        Profile::ALL.map(Profile::minor_version).join(", ")
    }
}
