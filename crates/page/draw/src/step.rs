//! One step of a player: a moment, what is said about it, and what its view shows.
//!
//! Replays, **Why?**, Inside, Members and `/registry` differ only in the picture.

use primitives::Micros;

/// A sentence and its detail. In both, backticks enclose code.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Caption {
    pub title: String,
    pub detail: String,
}

/// `Words` is something else only where the steps outlive a change of the language.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Step<Picture, Words = Caption> {
    pub time_us: Micros,
    pub caption: Words,
    pub picture: Picture,
}

impl<Picture> Step<Picture> {
    /// For a list of steps whose pictures another view draws.
    pub fn without_picture(&self) -> Step<()> {
        Step { time_us: self.time_us, caption: self.caption.clone(), picture: () }
    }
}
