//! Members, hosts and ports. All are 16 bits wide, so each has a type of its own.

use std::fmt;
use std::ops::{Index, IndexMut};

use serde::{Deserialize, Serialize};

/// A member's place in the world's list of members, and in every list with an item per member.
/// It is not the member's Raft id, which is a `u64`.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub struct MemberIndex(pub u16);

impl MemberIndex {
    pub fn at(position: usize) -> MemberIndex {
        MemberIndex(position as u16)
    }

    /// For zipping with a list that has an item per member.
    pub fn all() -> impl Iterator<Item = MemberIndex> + Clone {
        (0..).map(MemberIndex)
    }

    /// Every index of a list that has an item per member.
    pub fn of<T>(members: &[T]) -> impl DoubleEndedIterator<Item = MemberIndex> + Clone + use<T> {
        (0..members.len()).map(MemberIndex::at)
    }

    /// Whether the member's bit is set.
    pub fn is_in(self, mask: u64) -> bool {
        mask.checked_shr(self.0.into()).is_some_and(|rest| rest & 1 == 1)
    }

    /// The members whose bits are set.
    pub fn in_mask(mask: u64) -> impl Iterator<Item = MemberIndex> + Clone {
        (0..64).map(MemberIndex).filter(move |member| member.is_in(mask))
    }
}

impl From<MemberIndex> for usize {
    fn from(member: MemberIndex) -> usize {
        member.0.into()
    }
}

impl<T> Index<MemberIndex> for Vec<T> {
    type Output = T;

    fn index(&self, member: MemberIndex) -> &T {
        &self[usize::from(member)]
    }
}

impl<T> IndexMut<MemberIndex> for Vec<T> {
    fn index_mut(&mut self, member: MemberIndex) -> &mut T {
        &mut self[usize::from(member)]
    }
}

impl<T> Index<MemberIndex> for [T] {
    type Output = T;

    fn index(&self, member: MemberIndex) -> &T {
        &self[usize::from(member)]
    }
}

/// A host's index in the world. A machine is named by the host that owns it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct HostId(pub u16);

impl HostId {
    /// The host of the user's first console.
    pub const FIRST: HostId = HostId(0);

    /// For zipping with a list that has an item for each host.
    pub fn all() -> impl Iterator<Item = HostId> + Clone {
        (0..).map(HostId)
    }
}

impl From<HostId> for usize {
    fn from(host: HostId) -> usize {
        host.0.into()
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Port(pub u16);

impl fmt::Display for Port {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// The way from a client's machine to a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Connection {
    pub from: HostId,
    pub to: HostId,
    pub port: Port,
}
