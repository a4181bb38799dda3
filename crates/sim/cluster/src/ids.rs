//! Identifiers that would otherwise be easy to confuse.
//!
//! A member is a [`MemberIndex`] and a host a [`HostId`]. Both are a plain `u16` in [`ActorId`] and
//! in public signatures.

pub(crate) use timeline::facts::{HostId, MemberIndex};

use crate::ActorId;

impl From<MemberIndex> for ActorId {
    fn from(member: MemberIndex) -> ActorId {
        ActorId::Member(member.0)
    }
}

impl From<HostId> for ActorId {
    fn from(host: HostId) -> ActorId {
        ActorId::Host(host.0)
    }
}

/// A network stack with its own loopback, firewall and data directories. Several hosts may share
/// one, so it is named by the index of the host that owns it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct MachineId {
    pub(crate) host: HostId,
}

impl MachineId {
    /// The actor that runs its programs.
    pub(crate) fn actor(self) -> ActorId {
        ActorId::from(self.host)
    }
}

/// A call as its client knows it. Each host numbers its own calls, so the server gets another
/// number, a [`member::CallId`], which is unique in the world.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct HostCall {
    pub(crate) host: HostId,
    pub(crate) call: u64,
}

/// A process on a host, such as the `etcd` program that runs a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct HostProcess {
    pub(crate) host: HostId,
    pub(crate) process: u64,
}
