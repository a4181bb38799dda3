//! The pictures of the [stories](lesson_data::presentation).

mod keys;
mod picture;

pub use keys::KeyChanges;
pub use picture::{Moment, Request, describe, draw};
