//! The places Lessons, Practice and Teach, and the teachers' tools.
//!
//! They read the page's state, and act through an [`ActivityHandle`](crate::activity::handle).

pub(crate) mod classroom;
pub(crate) mod demonstration;
pub(crate) mod library;
pub(crate) mod presenting;
pub(crate) mod slides;
pub(crate) mod teacher_tools;
pub(crate) mod title;
pub(crate) mod work;
