//! The whiteboard: [`Logs`] as exams draw them, and what Raft's rules say about them.
//!
//! [`violations()`] are necessary conditions from Figure 3 of the Raft paper, so logs without one may
//! still be unreachable. [`Answers`] come with the moves that prove them on real members.

mod answers;
mod logs;
mod plans;
mod practice;
mod question;
mod violations;

pub use answers::Answers;
pub use logs::{ENTRIES_MAX, HOLE, Log, Logs, TERM_MAX, name};
pub use practice::{LEVELS, generate};
pub use question::{Goal, ID_PREFIX, Kind, Question};
pub use violations::{Invariant, Violation, violations};
