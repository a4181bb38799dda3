//! The options with which a session starts.

use serde::{Deserialize, Serialize};

/// How a session starts. The same options and the same inputs give the same run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionOptions {
    pub seed: u64,
    /// Voting members at the start, 1 to [`MEMBERS_MAX`].
    pub members: u32,
    /// Version profile, one of [`PROFILES`].
    pub profile: String,
    /// Enables API version 2 (`--enable-v2`) in profiles where it is off by default.
    pub v2: bool,
    /// `--quota-backend-bytes` of the members; 0 is etcd's default.
    pub quota_backend_bytes: i64,
    /// Machines with separate addresses and no member running yet. If empty, all members run on a
    /// single machine, `client`.
    pub machines: Vec<MachineOptions>,
    /// kubectl and the control plane components are preinstalled.
    pub kubernetes: bool,
}

/// A machine of a session.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MachineOptions {
    pub name: String,
    /// An IPv4 address in dotted notation.
    pub address: String,
    /// etcd and its tools are there from the start.
    pub has_etcd: bool,
}

/// The version profiles that a session can have, oldest first.
pub const PROFILES: [&str; 5] = ["3.3", "3.4", "3.5", "3.6", "3.7"];

/// Those of them that were compared with real binaries.
pub const PROFILES_COMPARED: [&str; 4] = ["3.4", "3.5", "3.6", "3.7"];

/// The newest release, which a session has unless it names another.
pub const DEFAULT_PROFILE: &str = "3.7";

/// Most members that a session can start with.
pub const MEMBERS_MAX: u32 = 7;

impl Default for SessionOptions {
    fn default() -> Self {
        SessionOptions {
            seed: 1,
            members: 3,
            profile: DEFAULT_PROFILE.into(),
            v2: false,
            quota_backend_bytes: 0,
            machines: Vec::new(),
            kubernetes: false,
        }
    }
}

impl SessionOptions {
    /// The default options, with this release.
    pub fn with_profile(profile: &str) -> SessionOptions {
        SessionOptions { profile: profile.into(), ..SessionOptions::default() }
    }
}
