//! Analyses an etcd snapshot or `member/snap/db` of any size without loading it.
//!
//! [`Database::open`] reads the file in slices through a [`Source`] and builds the summary. Each
//! level of a B+tree is read in file order rather than key order, so a fragmented file needs no
//! more reads than a defragmented one. The index holds about 40 bytes for each key, 4 for each
//! revision and 50 for each leaf; keys and values are read again when they are needed.
//!
//! A damaged file yields its problems and everything that can still be read. No page is entered
//! twice, so the work is linear in the size of the file.
//!
//! A database in a gzip, tar or zip archive has no random access, so it is unpacked into memory.

mod archive;
mod buckets;
mod estimate;
mod header;
mod index;
mod memory;
mod query;
mod reader;
mod record;
mod scan;
mod usage;
mod walk;

pub use memory::MemoryFile;
pub use query::{KeyDigest, Listing, Pair};
pub use reader::Source;

use store_report::snapshot::{OpenError, Summary};

/// The limit for an archive, for all its files together, and for the content of a pipe.
pub const UNPACKED_BYTES_MAX: u64 = 1 << 30;

/// An open database.
pub struct Database<S> {
    reader: reader::Reader<S>,
    index: index::Index,
    /// The id and granted TTL of each lease, sorted.
    leases: Vec<(i64, i64)>,
    summary: Summary,
}

impl<S: Source> Database<S> {
    /// Reads the whole file, which is a database or an archive that contains one.
    ///
    /// # Errors
    /// The file is not an etcd database, or the source fails. Damage is not an error: it is listed
    /// in [`Summary::problems`].
    pub fn open(source: S) -> Result<Database<S>, OpenError> {
        Database::open_with_limit(source, UNPACKED_BYTES_MAX)
    }

    /// Like [`Database::open`], with another limit than [`UNPACKED_BYTES_MAX`].
    ///
    /// # Errors
    /// The same as those of [`Database::open`].
    pub fn open_with_limit(mut source: S, limit_bytes: u64) -> Result<Database<S>, OpenError> {
        let unpacked = archive::unpack(&mut source, limit_bytes)?;
        let mut database = scan::scan(reader::Reader::new(source, unpacked))?;
        database.rank_keys()?;
        Ok(database)
    }

    pub fn summary(&self) -> &Summary {
        &self.summary
    }
}
