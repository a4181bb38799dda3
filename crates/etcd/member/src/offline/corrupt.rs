//! Damages the database of a stopped member, for `lab corrupt`.

use crate::data_dir::{DB, DataDir};
use crate::state::files;
use crate::{DiskFile, DiskOp};

/// The write that changes the newest value and leaves a valid database, so that only a comparison
/// with other members finds the damage. `None` if the database has no values.
#[cold]
pub fn corrupt(disk: &[DiskFile]) -> Option<DiskOp> {
    let bytes = files::with_corrupt_value(DataDir::new(disk).file(DB)?)?;
    Some(DiskOp::Replace { path: DB.into(), bytes })
}
