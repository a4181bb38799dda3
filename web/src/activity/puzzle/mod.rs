//! Puzzles: a session in manual mode that starts at a prepared position and has a goal.
//!
//! The session's owner names the puzzle. The [`whiteboard`]'s pages are puzzles too.

pub(crate) mod page;
mod settings;
pub(crate) mod update;
pub(crate) mod view;
pub(crate) mod whiteboard;
