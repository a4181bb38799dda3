//! Former names of the types that programs need in order to call the stable API of crate `lab`.

#[deprecated(note = "renamed to `BootstrapQuery`")]
pub use crate::BootstrapQuery as Question;
#[deprecated(note = "renamed to `HostQuery`")]
pub use crate::HostQuery as Ask;
#[deprecated(note = "renamed to `HostReply`")]
pub use crate::HostReply as Answer;
#[deprecated(note = "renamed to `InjectedBug`")]
pub use crate::InjectedBug as Planted;
#[deprecated(note = "renamed to `MemberEvent`")]
pub use crate::MemberEvent as MemberNews;
#[deprecated(note = "renamed to `WorldEvent`")]
pub use crate::WorldEvent as Notice;
#[deprecated(note = "renamed to `DeferredFlagErrors`")]
pub type Flaws = crate::DeferredFlagErrors;
#[deprecated(note = "renamed to `ForeignMember`")]
pub type Stranger = crate::ForeignMember;
#[deprecated(note = "renamed to `IncompatibleVersion`")]
pub type UnfitVersion = crate::IncompatibleVersion;
#[deprecated(note = "renamed to `CheckedCounts`")]
pub type Judged = crate::CheckedCounts;
#[deprecated(note = "renamed to `EventCounts`")]
pub type Tally = crate::EventCounts;
#[deprecated(note = "renamed to `RaftState`")]
pub type Facts = crate::RaftState;
#[deprecated(note = "renamed to `TurnResult`")]
pub type TurnDone = crate::TurnResult;
