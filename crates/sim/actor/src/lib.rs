//! The interface between the simulated world (crate `cluster`) and the hosts in it.
//!
//! A host is an [`Actor`]: it receives [`HostInput`]s and returns [`HostOutput`]s. This crate holds
//! only that contract, so machines and their programs compile without `member` and `cluster`.
//! `cluster` re-exports all of it.

mod host;
mod member;
mod socket;

pub use frame::Micros;
pub use host::{
    Answer, Ask, Console, ConsoleTurn, DataDir, HostInput, HostOptions, HostOutput, Prompt,
};
pub use member::{
    Flaws, MemberEnd, MemberNews, MemberStart, PeerTls, Question, Stranger, UnfitVersion,
};
pub use socket::{OpenSocket, Socket, SocketOwner, authority};

/// A deterministic actor: what it does is a function of its inputs and their times, and of nothing
/// else. No clock, no ambient chance, no thread, no file.
pub trait Actor {
    type Input;
    type Output;

    /// Handles everything that is due at `now`, in order, and says what it did, in order.
    /// `now` never goes back.
    fn turn(&mut self, now: Micros, inputs: Vec<Self::Input>) -> Vec<Self::Output>;

    /// When it wants a turn without an input (a timer of its own), if ever.
    fn next_wake(&self) -> Option<Micros> {
        None
    }
}
