//! Reads and writes bbolt's file format, which etcd uses for its backend and its snapshots.
//!
//! A file consists of pages of one size. Pages 0 and 1 are meta pages, and the valid one with the
//! higher transaction id is current: it names the root, the freelist and the number of pages (the
//! high water mark). A bucket is a B+tree of branch and leaf pages; a node too large for one page
//! continues in overflow pages. The root is a bucket of buckets, and a small bucket is stored
//! inline in its parent's leaf.
//!
//! [`Db`] reads any such file, even a foreign or corrupt one: everything is validated before use,
//! no page is entered twice, and nothing is copied. [`Writer`] produces the file that etcd's
//! defragmentation would produce from the same entries, and adds free pages on request. bbolt has
//! checksums only for its meta pages, so the writer stores one for all other pages in space that
//! bbolt ignores ([`Db::verify_checksum`]).
//!
//! Left out: transactions on an existing file (a freelist is checked but never allocated from), key
//! lookup, writing nested buckets, bucket sequences, and reporting more than the first fault.

mod check;
mod cursor;
mod db;
mod error;
mod meta;
mod page;
mod status;
mod tree;
mod write;

pub use db::{Bucket, Db, Pairs};
pub use error::{Error, Fault};
pub use meta::ChecksumStatus;
pub use status::SnapshotStatus;
pub use write::{Writer, write};

/// The parsers of single pages, for readers that do not hold the whole file in memory.
pub mod raw {
    pub use crate::meta::Meta;
    pub use crate::page::{
        BRANCH_FLAG, BUCKET_FLAG, BUCKET_HEADER_BYTES, ELEMENT_BYTES, Element, FREELIST_FLAG,
        LEAF_FLAG, PAGE_HEADER_BYTES, Page,
    };
}

/// The page size that this crate writes by default, in bytes; bbolt uses the machine's.
pub const PAGE_SIZE_BYTES: u32 = 4096;

/// The longest key that bbolt takes, in bytes.
pub const MAX_KEY_SIZE_BYTES: u32 = 32768;

/// The longest value that bbolt takes, in bytes.
pub const MAX_VALUE_SIZE_BYTES: u32 = (1 << 31) - 2;
