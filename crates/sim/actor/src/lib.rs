//! The interface between the simulated world (crate `cluster`) and the hosts in it.
//!
//! A host is an [`Actor`]: it receives [`HostInput`]s and returns [`HostOutput`]s. This crate holds
//! only that contract, so machines and their programs compile without `member` and `cluster`.
//! `cluster` re-exports all of it.

pub mod firewall;
mod host;
mod member;
mod socket;

pub use host::{
    Console, ConsoleTurn, DataDir, DataDirEdit, DirLocation, DirState, HostInput, HostOptions,
    HostOutput, HostQuery, HostReply, Prompt, Volume,
};
pub use member::{
    BootstrapQuery, DeferredFlagErrors, ForeignMember, IncompatibleVersion, KeyPaths, MemberEnd,
    MemberEvent, MemberStart, PeerTls,
};
pub use member_config::KeyFiles;
pub use primitives::Micros;
pub use socket::{OpenSocket, Socket, SocketOwner, authority};

/// A deterministic actor: its outputs depend only on its inputs and their times. It uses no OS
/// clock, randomness, threads or files.
pub trait Actor {
    type Input;
    type Output;

    /// Handles all inputs due at `now` in order, and returns its outputs in order. `now` never
    /// decreases.
    fn turn(&mut self, now: Micros, inputs: Vec<Self::Input>) -> Vec<Self::Output>;

    /// When its next timer is due, if it has one.
    fn next_wake(&self) -> Option<Micros> {
        None
    }

    /// Whether its latest turn did not take place, and must be repeated. In a browser, a turn can
    /// need code that is still being downloaded.
    fn is_blocked(&self) -> bool {
        false
    }
}
