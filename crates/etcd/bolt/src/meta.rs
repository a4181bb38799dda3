//! Meta pages, and the extra checksum that our writer stores in them.
//!
//! Mirrors bbolt's `meta` and the way its `Open` finds the page size. bbolt leaves the page empty
//! after the 64 bytes of that structure and always rewrites a meta page in full. A magic number and
//! checksum stored there therefore last exactly as long as the state that they describe.

use primitives::fnv1a_64;
use xxhash_rust::xxh3::xxh3_64;

use crate::page::{META_FLAG, PAGE_HEADER_BYTES, put_header, u32_at, u64_at};
use crate::{Error, PAGE_SIZE_BYTES};

const MAGIC: u32 = 0xED0C_DAED;
const VERSION: u32 = 2;
/// The size of the meta structure without its checksum, in bytes.
const SUMMED_BYTES: usize = 56;
/// The offset at which bbolt's meta structure ends and our checksum begins.
const META_END: usize = PAGE_HEADER_BYTES + SUMMED_BYTES + 8;
/// Two meta pages and a root.
const MIN_PAGES: u64 = 3;
const SUM_MAGIC: &[u8; 8] = b"lab-xxh3";
/// The number of bytes that bbolt reads to probe for a meta page.
const PROBE_BYTES: usize = 0x1000;
const MIN_PAGE_SIZE_BYTES: u32 = 1024;
/// The largest page size that bbolt looks for, in bytes.
const MAX_PAGE_SIZE_BYTES: u32 = MIN_PAGE_SIZE_BYTES << 14;
/// The freelist page id of a file without a freelist, as etcd writes since 3.4.
pub(crate) const NO_FREELIST: u64 = u64::MAX;

/// The result of verifying a file's checksum.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ChecksumStatus {
    /// Every page is as our writer left it.
    Good,
    /// A page has changed since.
    Bad,
    /// bbolt wrote or has since modified the file, so there is no checksum.
    Absent,
}

/// The contents of a meta page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Meta {
    pub page_size_bytes: u32,
    pub root: u64,
    /// The page of the freelist.
    pub freelist: Option<u64>,
    /// The id of the first page past the end of the database.
    pub high_water: u64,
    pub txid: u64,
    /// Our extension: the checksum of all pages after the meta pages.
    checksum: Option<u64>,
}

impl Meta {
    /// Returns the current meta page and the checksums that apply to its state.
    pub(crate) fn find_current(file: &[u8]) -> Result<(Meta, [Option<u64>; 2]), Error> {
        let page_size_bytes = detect_page_size(file)?;
        let size = page_size_bytes as usize;
        let len = file.len() as u64;
        if len < 2 * u64::from(page_size_bytes) {
            return Err(Error::FileTooSmall);
        }
        let first = Meta::read(&file[..size]);
        let second = Meta::read(&file[size..]);
        let (meta, other) = match (first, second) {
            (Ok(first), Ok(second)) if second.txid > first.txid => (second, Some(first)),
            (Ok(first), second) => (first, second.ok()),
            (Err(_), Ok(second)) => (second, None),
            (Err(error), Err(_)) => return Err(error),
        };
        if meta.page_size_bytes != page_size_bytes || meta.high_water < MIN_PAGES {
            return Err(Error::Invalid);
        }
        let pages = len / u64::from(page_size_bytes);
        if meta.high_water > pages {
            return Err(Error::FileTooSmall);
        }
        let equivalent = other.filter(|other| other.tree_state() == meta.tree_state());
        Ok((meta, [meta.checksum, equivalent.and_then(|equivalent| equivalent.checksum)]))
    }

    /// Reads the meta page that `page` begins with.
    pub fn read(page: &[u8]) -> Result<Meta, Error> {
        if page.len() < META_END {
            return Err(Error::Invalid);
        }
        let body = &page[PAGE_HEADER_BYTES..META_END];
        if u32_at(body, 0) != MAGIC {
            return Err(Error::Invalid);
        }
        if u32_at(body, 4) != VERSION {
            return Err(Error::VersionMismatch);
        }
        if u64_at(body, SUMMED_BYTES) != fnv1a_64(&body[..SUMMED_BYTES]) {
            return Err(Error::Checksum);
        }
        let ours = page[META_END..].strip_prefix(SUM_MAGIC).filter(|rest| rest.len() >= 8);
        Ok(Meta {
            page_size_bytes: u32_at(body, 8),
            root: u64_at(body, 16),
            freelist: Some(u64_at(body, 32)).filter(|id| *id != NO_FREELIST),
            high_water: u64_at(body, 40),
            txid: u64_at(body, 48),
            checksum: ours.map(|rest| u64_at(rest, 0)),
        })
    }

    fn tree_state(&self) -> (u64, Option<u64>, u64) {
        (self.root, self.freelist, self.high_water)
    }
}

/// Finds the page size as bbolt does: from the first meta page, or else by probing for the second.
fn detect_page_size(file: &[u8]) -> Result<u32, Error> {
    let probe = file.get(..PROBE_BYTES).ok_or(Error::Invalid)?;
    let places = (0..=14).map(|shift| 1024_usize << shift);
    let seconds = places.take_while(|at| at + 1024 < file.len()).map(|at| &file[at..]);
    let mut found = std::iter::once(probe).chain(seconds).filter_map(|page| Meta::read(page).ok());
    let size = found.next().map_or(PAGE_SIZE_BYTES, |meta| meta.page_size_bytes);
    let fits =
        size.is_power_of_two() && (MIN_PAGE_SIZE_BYTES..=MAX_PAGE_SIZE_BYTES).contains(&size);
    if fits { Ok(size) } else { Err(Error::Invalid) }
}

/// Writes both meta pages into the space reserved at the start of `file`. `sum` covers all later
/// pages, up to `high_water`. The second meta page is current because it has the higher transaction
/// id; bbolt's next transaction overwrites the first.
pub(crate) fn write_meta_pages(
    file: &mut [u8],
    page_size_bytes: u32,
    root: u64,
    freelist: u64,
    high_water: u64,
    sum: u64,
) {
    let size = page_size_bytes as usize;
    for txid in 0..2_u64 {
        let page = &mut file[txid as usize * size..][..size];
        put_header(page, txid, META_FLAG, 0, 0);
        let body = &mut page[PAGE_HEADER_BYTES..];
        body[..4].copy_from_slice(&MAGIC.to_le_bytes());
        body[4..8].copy_from_slice(&VERSION.to_le_bytes());
        body[8..12].copy_from_slice(&page_size_bytes.to_le_bytes());
        for (at, field) in [(16, root), (32, freelist), (40, high_water), (48, txid)] {
            body[at..at + 8].copy_from_slice(&field.to_le_bytes());
        }
        let check = fnv1a_64(&body[..SUMMED_BYTES]);
        body[SUMMED_BYTES..][..8].copy_from_slice(&check.to_le_bytes());
        page[META_END..][..8].copy_from_slice(SUM_MAGIC);
        page[META_END + 8..][..8].copy_from_slice(&sum.to_le_bytes());
    }
}

/// Verifies the pages from the third up to the high water mark against the checksums.
///
/// One matching checksum is enough: the other one must then be the corrupt part.
pub(crate) fn verify_checksum(pages: &[u8], sums: [Option<u64>; 2]) -> ChecksumStatus {
    if sums == [None, None] {
        return ChecksumStatus::Absent;
    }
    if sums.contains(&Some(xxh3_64(pages))) { ChecksumStatus::Good } else { ChecksumStatus::Bad }
}
