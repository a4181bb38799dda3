//! Read access to a file's buckets and their pairs.

use bytes::Bytes;

use crate::cursor::{Cursor, Root, Step};
use crate::meta::{self, Meta};
use crate::page::{BUCKET_FLAG, BUCKET_HEADER_BYTES, Page, u32_at};
use crate::{ChecksumStatus, Error, Fault};

/// A database: the state that the newer valid meta page names.
#[derive(Clone, Debug)]
pub struct Db {
    file: Bytes,
    meta: Meta,
    checksums: [Option<u64>; 2],
}

/// A bucket of the root.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Bucket {
    /// Its name, as a slice of the file.
    pub name: Bytes,
    value: Bytes,
}

impl Db {
    /// Opens a file, or a snapshot with data after its last page. Only the meta pages are read, so
    /// opening is cheap; other pages are checked when they are read.
    ///
    /// # Errors
    /// bbolt's errors for a file without a valid meta page, and [`Error::FileTooSmall`] for a
    /// truncated one.
    pub fn open(file: Bytes) -> Result<Db, Error> {
        let (meta, checksums) = Meta::find_current(&file)?;
        Ok(Db { file, meta, checksums })
    }

    /// Buckets in the order of their names.
    ///
    /// # Errors
    /// The root is corrupt or contains an entry that is not a bucket.
    pub fn buckets(&self) -> Result<Vec<Bucket>, Error> {
        let mut found = vec![];
        let mut cursor = Cursor::new(self, Root::Page(self.meta.root));
        while let Some(step) = cursor.step() {
            let Step::Item(element) = step? else { continue };
            if element.flags & BUCKET_FLAG == 0 || element.value.len() < BUCKET_HEADER_BYTES {
                return Err(Error::IncompatibleValue);
            }
            let name = element.key;
            let value = element.value;
            let part = |bytes| self.file.slice_ref(bytes);
            found.push(Bucket { name: part(name), value: part(value) });
        }
        Ok(found)
    }

    /// The bucket of that name, if there is one.
    ///
    /// # Errors
    /// As [`Db::buckets`].
    pub fn bucket(&self, name: &[u8]) -> Result<Option<Bucket>, Error> {
        Ok(self.buckets()?.into_iter().find(|bucket| bucket.name == name))
    }

    /// The pairs of a bucket of this file, in key order. As in bbolt's `ForEach`, a nested bucket
    /// appears as a key without a value.
    ///
    /// # Errors
    /// The bucket's header is corrupt. Later errors are yielded as items.
    pub fn pairs<'a>(&'a self, bucket: &'a Bucket) -> Result<Pairs<'a>, Error> {
        let root = bucket.root()?;
        let memory = match root {
            Root::Page(_) => &self.file,
            Root::Inline(_) => &bucket.value,
        };
        Ok(Pairs { memory, cursor: Cursor::new(self, root) })
    }

    /// Checks that no page has changed since [`crate::Writer`] wrote it, in one pass over the file.
    pub fn verify_checksum(&self) -> ChecksumStatus {
        let size = self.page_size();
        meta::verify_checksum(
            &self.file[2 * size..self.meta.high_water as usize * size],
            self.checksums,
        )
    }

    /// The size of all pages in bytes, which `snapshot status` calls total size. A file may be
    /// longer: bbolt preallocates, and a snapshot ends with a checksum.
    pub fn size_bytes(&self) -> u64 {
        self.meta.high_water * u64::from(self.meta.page_size_bytes)
    }

    /// The size of one page in bytes.
    pub fn page_size_bytes(&self) -> u32 {
        self.meta.page_size_bytes
    }

    pub(crate) fn meta(&self) -> &Meta {
        &self.meta
    }

    pub(crate) fn high_water(&self) -> u64 {
        self.meta.high_water
    }

    /// The page of that number, and how many pages long it is.
    pub(crate) fn page(&self, id: u64) -> Result<(Page<'_>, u64), Error> {
        let fault = Error::Page { id, fault: Fault::OutOfBounds };
        if id < 2 || id >= self.meta.high_water {
            return Err(fault);
        }
        // The file has all pages up to the high water mark, so the rest cannot overflow.
        let size = self.page_size();
        let start = id as usize * size;
        let pages = 1 + u64::from(u32_at(&self.file, start + 12));
        if pages > self.meta.high_water - id {
            return Err(fault);
        }
        Ok((Page::new(id, &self.file[start..start + pages as usize * size])?, pages))
    }

    fn page_size(&self) -> usize {
        self.meta.page_size_bytes as usize
    }
}

impl Bucket {
    pub(crate) fn root(&self) -> Result<Root<'_>, Error> {
        Root::from_bucket(&self.value)
    }
}

/// An iterator over keys and values, which are shared slices of the file. It ends after an error.
pub struct Pairs<'a> {
    memory: &'a Bytes,
    cursor: Cursor<'a>,
}

impl Iterator for Pairs<'_> {
    type Item = Result<(Bytes, Bytes), Error>;

    fn next(&mut self) -> Option<Self::Item> {
        loop {
            match self.cursor.step()? {
                Ok(Step::Page { .. }) => {}
                Ok(Step::Item(element)) => {
                    let pair = (element.key, element.pair_value());
                    return Some(Ok((
                        self.memory.slice_ref(pair.0),
                        self.memory.slice_ref(pair.1),
                    )));
                }
                Err(error) => return Some(Err(error)),
            }
        }
    }
}
