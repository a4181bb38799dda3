//! Writes a file of buckets: compact, as after etcd's defragmentation, or padded with free pages.
//!
//! The layout is two meta pages, an empty freelist, the buckets' trees, and finally the root's
//! tree. The same pairs give the same bytes. Free pages come at the end. A file that has any is
//! marked as having no freelist, like etcd's since 3.4, so bbolt scans for them on opening.
//!
//! A page never depends on later pages, so a file that begins with the same pairs as another needs
//! only its new pages written ([`Writer::continuation`]).

use std::ops::Range;

use xxhash_rust::xxh3::Xxh3;

use crate::meta::{self, NO_FREELIST};
use crate::page::{BUCKET_FLAG, FREELIST_FLAG, put_header};
use crate::tree::{File, Tree};
use crate::{Error, MAX_KEY_SIZE_BYTES, MAX_VALUE_SIZE_BYTES, PAGE_SIZE_BYTES};

const FREELIST_PAGE: u64 = 2;
const FIXED_PAGES: usize = 3;
const PAGE_SIZES_BYTES: std::ops::RangeInclusive<u32> = 1024..=65536;

/// Writes a file bucket by bucket, pair by pair, each in the order of bytes.
///
/// A pair is copied when it comes, so one buffer can serve for all. After an error the file cannot be
/// finished.
#[derive(Clone)]
pub struct Writer {
    file: File,
    /// The checksum of all pages after the meta pages, and how many bytes of `file` it has covered.
    sum: Xxh3,
    summed_bytes: usize,
    /// Names of buckets with their values.
    root: Tree,
    last_bucket: Vec<u8>,
    bucket: Option<Tree>,
    last_key: Vec<u8>,
    failed: Option<Error>,
    /// The minimum size of the file.
    size_bytes_min: u64,
}

impl Default for Writer {
    fn default() -> Writer {
        Writer::new_unchecked(PAGE_SIZE_BYTES)
    }
}

impl Writer {
    /// A writer with the given page size. bbolt uses the page size of the machine that created the
    /// file.
    ///
    /// # Errors
    /// [`Error::PageSize`] for anything but a power of two from 1024 to 65536.
    pub fn with_page_size(page_size_bytes: u32) -> Result<Writer, Error> {
        if page_size_bytes.is_power_of_two() && PAGE_SIZES_BYTES.contains(&page_size_bytes) {
            Ok(Writer::new_unchecked(page_size_bytes))
        } else {
            Err(Error::PageSize)
        }
    }

    fn new_unchecked(page_size_bytes: u32) -> Writer {
        let size = page_size_bytes as usize;
        let mut bytes = vec![0; FIXED_PAGES * size];
        put_header(&mut bytes[2 * size..], FREELIST_PAGE, FREELIST_FLAG, 0, 0);
        Writer {
            file: File { bytes, page_size_bytes, omitted_pages: 0 },
            sum: Xxh3::new(),
            summed_bytes: 2 * size,
            root: Tree::new(),
            last_bucket: vec![],
            bucket: None,
            last_key: vec![],
            failed: None,
            size_bytes_min: 0,
        }
    }

    /// Sets the minimum size of the file; the space that the buckets do not use becomes free pages.
    pub fn grow_to(&mut self, size_bytes: u64) {
        self.size_bytes_min = size_bytes;
    }

    /// Begins the next bucket, which may stay empty.
    ///
    /// # Errors
    /// The name is empty, too long, or does not sort after the previous one.
    pub fn begin_bucket(&mut self, name: &[u8]) -> Result<(), Error> {
        self.end_bucket()?;
        if name.is_empty() {
            return self.record_error(Error::BucketNameRequired);
        }
        if let Err(error) = check_next_key(&self.last_bucket, name) {
            return self.record_error(error);
        }
        set_last_key(&mut self.last_bucket, name);
        self.last_key.clear();
        self.bucket = Some(Tree::new());
        Ok(())
    }

    /// Adds a pair to the bucket that was begun last.
    ///
    /// # Errors
    /// As bbolt refuses them: an empty or too long key, a too long value; and keys that do not ascend.
    pub fn put(&mut self, key: &[u8], value: &[u8]) -> Result<(), Error> {
        match self.try_put(key, value) {
            Ok(()) => Ok(()),
            Err(error) => self.record_error(error),
        }
    }

    /// A writer that continues from this point and omits the pages that are already written.
    pub fn continuation(&mut self) -> Writer {
        self.update_checksum();
        let size = self.file.page_size_bytes as usize;
        let bytes = std::mem::take(&mut self.file.bytes);
        let mut onward = self.clone();
        onward.file.omitted_pages += (bytes.len() / size - FIXED_PAGES) as u64;
        onward.file.bytes = bytes[..FIXED_PAGES * size].to_vec();
        onward.summed_bytes = onward.file.bytes.len();
        self.file.bytes = bytes;
        onward
    }

    /// Which bytes of the file [`Writer::finish`] leaves out.
    pub fn omitted_range(&self) -> Range<u64> {
        let size = u64::from(self.file.page_size_bytes);
        let start = FIXED_PAGES as u64;
        start * size..(start + self.file.omitted_pages) * size
    }

    /// Returns the file, without the range given by [`Writer::omitted_range`].
    ///
    /// # Errors
    /// Any earlier error of this writer.
    pub fn finish(mut self) -> Result<Vec<u8>, Error> {
        self.end_bucket()?;
        let root = std::mem::replace(&mut self.root, Tree::new()).finish(&mut self.file);
        let size = self.file.page_size_bytes as usize;
        let pages = self.file.omitted_pages + (self.file.bytes.len() / size) as u64;
        let free = self.size_bytes_min.div_ceil(size as u64).saturating_sub(pages);
        let freelist = if free > 0 { NO_FREELIST } else { FREELIST_PAGE };
        self.file.bytes.resize(self.file.bytes.len() + free as usize * size, 0);
        self.update_checksum();
        meta::write_meta_pages(
            &mut self.file.bytes,
            self.file.page_size_bytes,
            root,
            freelist,
            pages + free,
            self.sum.digest(),
        );
        Ok(self.file.bytes)
    }

    fn update_checksum(&mut self) {
        self.sum.update(&self.file.bytes[self.summed_bytes..]);
        self.summed_bytes = self.file.bytes.len();
    }

    fn try_put(&mut self, key: &[u8], value: &[u8]) -> Result<(), Error> {
        self.failed.map_or(Ok(()), Err)?;
        let bucket = self.bucket.as_mut().ok_or(Error::BucketNotFound)?;
        if value.len() as u64 > u64::from(MAX_VALUE_SIZE_BYTES) {
            return Err(Error::ValueTooLarge);
        }
        check_next_key(&self.last_key, key)?;
        set_last_key(&mut self.last_key, key);
        bucket.put(&mut self.file, 0, key, value)
    }

    fn end_bucket(&mut self) -> Result<(), Error> {
        self.failed.map_or(Ok(()), Err)?;
        let Some(bucket) = self.bucket.take() else { return Ok(()) };
        let value = bucket.into_bucket(&mut self.file);
        self.root.put(&mut self.file, BUCKET_FLAG, &self.last_bucket, &value)
    }

    fn record_error(&mut self, error: Error) -> Result<(), Error> {
        self.failed = Some(error);
        Err(error)
    }
}

/// Writes the file of these buckets with their pairs; all in the order of bytes. It is as long as
/// [`Writer::grow_to`] makes it.
///
/// # Errors
/// As [`Writer`].
pub fn write<N, P, K, V>(
    buckets: impl IntoIterator<Item = (N, P)>,
    size_bytes: u64,
) -> Result<Vec<u8>, Error>
where
    N: AsRef<[u8]>,
    P: IntoIterator<Item = (K, V)>,
    K: AsRef<[u8]>,
    V: AsRef<[u8]>,
{
    let mut writer = Writer::default();
    writer.grow_to(size_bytes);
    for (name, pairs) in buckets {
        writer.begin_bucket(name.as_ref())?;
        for (key, value) in pairs {
            writer.put(key.as_ref(), value.as_ref())?;
        }
    }
    writer.finish()
}

/// Checks that a key or bucket name is valid and sorts after `last`, which is empty for the first.
fn check_next_key(last: &[u8], key: &[u8]) -> Result<(), Error> {
    if key.is_empty() {
        return Err(Error::KeyRequired);
    }
    if key.len() as u64 > u64::from(MAX_KEY_SIZE_BYTES) {
        return Err(Error::KeyTooLarge);
    }
    if key > last { Ok(()) } else { Err(Error::OutOfOrder) }
}

fn set_last_key(last: &mut Vec<u8>, key: &[u8]) {
    last.clear();
    last.extend_from_slice(key);
}
