//! User IDs of processes and file owners.

/// A user and its group, which has the same number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct User {
    pub id: u32,
}

impl User {
    pub const ROOT: User = User { id: 0 };
}
