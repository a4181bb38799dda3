//! The queries that a host answers between its turns, as plain data. A query is never an input.
//!
//! Goals and drills are here, and not in `course/`, because `cluster::Console` names them.

pub mod command_line;
mod completion;
mod drill;
mod history;
mod line;
mod observation;
mod services;
mod step;
mod tip;
mod trial;

pub use completion::*;
pub use drill::*;
pub use history::*;
pub use line::*;
pub use observation::*;
pub use services::*;
pub use step::*;
pub use tip::*;
pub use trial::*;
