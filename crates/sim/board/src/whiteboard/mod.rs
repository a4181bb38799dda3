//! The whiteboard: [`Logs`] as exams draw them, and what Raft's rules say about them.
//!
//! Logs with a [`Violation`] cannot occur, and logs for which a history is found can: see
//! [`Possibility`]. [`Answers`] come with the moves that prove them on real members.

mod answers;
mod history;
mod plans;
mod practice;
mod question;
mod violations;

use session_input::manual::logs;

pub use answers::Answers;
pub use logs::{ENTRIES_MAX, HOLE, Log, Logs, TERM_MAX, name};
pub use plans::{Plan, Possibility};
pub use practice::{LEVELS, generate};
pub use question::{Goal, ID_PREFIX, Kind, Question};
pub use violations::{Invariant, Violation, violations};
