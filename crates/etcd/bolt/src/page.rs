//! Parses one page: its header and its elements, each checked against the page's bounds.
//!
//! bbolt writes the keys and values of a page contiguously, in element order. Here an element may
//! not begin before its predecessor ends, so a page never yields more bytes than its length,
//! however many elements it claims to have.

use crate::{Error, Fault};

/// Id u64, flags u16, count u16, overflow u32; little endian, as everything here.
pub const PAGE_HEADER_BYTES: usize = 16;
/// Of a leaf (flags, position, sizes of key and value) or a branch (position, size of key, page).
pub const ELEMENT_BYTES: usize = 16;

pub const BRANCH_FLAG: u16 = 0x01;
pub const LEAF_FLAG: u16 = 0x02;
pub(crate) const META_FLAG: u16 = 0x04;
pub const FREELIST_FLAG: u16 = 0x10;
/// On an element of a leaf: the value is a bucket.
pub const BUCKET_FLAG: u32 = 0x01;

/// The header of a bucket's value: its root page (0 if the leaf follows inline) and a sequence.
pub const BUCKET_HEADER_BYTES: usize = 16;

/// A page together with its overflow pages.
#[derive(Clone, Copy)]
pub struct Page<'a> {
    pub id: u64,
    pub flags: u16,
    pub count: u16,
    bytes: &'a [u8],
}

/// An element: of a leaf with `flags` and a value, of a branch with the page that it leads to.
pub struct Element<'a> {
    pub flags: u32,
    pub key: &'a [u8],
    pub value: &'a [u8],
    pub child: u64,
}

impl<'a> Element<'a> {
    /// The value of a pair; none when it is a bucket.
    pub fn pair_value(&self) -> &'a [u8] {
        if self.flags & BUCKET_FLAG == 0 { self.value } else { &[] }
    }
}

impl<'a> Page<'a> {
    /// Parses `bytes` as the page with this id.
    pub fn new(id: u64, bytes: &'a [u8]) -> Result<Page<'a>, Error> {
        if bytes.len() < PAGE_HEADER_BYTES {
            return Err(Error::Page { id, fault: Fault::OutOfBounds });
        }
        if u64_at(bytes, 0) != id {
            return Err(Error::Page { id, fault: Fault::WrongId });
        }
        let flags = u16_at(bytes, 8);
        let count = u16_at(bytes, 10);
        Ok(Page { id, flags, count, bytes })
    }

    /// The leaf of an inline bucket, which has no page id.
    pub fn inline(bytes: &'a [u8]) -> Result<Page<'a>, Error> {
        let page = Page::new(0, bytes)?;
        if page.flags == LEAF_FLAG { Ok(page) } else { Err(page.fault_error(Fault::InvalidType)) }
    }

    /// The number of overflow pages that follow this page, according to its header.
    pub fn overflow(&self) -> u32 {
        u32_at(self.bytes, 12)
    }

    /// Where the first element's key may begin.
    pub fn data_start(&self) -> usize {
        PAGE_HEADER_BYTES + usize::from(self.count) * ELEMENT_BYTES
    }

    /// The element at `index`, whose key may not begin before `free`; and where its bytes end.
    pub fn element(&self, index: u16, free: usize) -> Result<(Element<'a>, usize), Error> {
        let fault = self.fault_error(Fault::Element);
        let at = PAGE_HEADER_BYTES + usize::from(index) * ELEMENT_BYTES;
        if index >= self.count || self.bytes.len() < self.data_start() {
            return Err(fault);
        }
        let head = &self.bytes[at..at + ELEMENT_BYTES];
        let branch = self.flags == BRANCH_FLAG;
        let (flags, from, key_len, value_len, child) = if branch {
            (0, u32_at(head, 0), u32_at(head, 4), 0, u64_at(head, 8))
        } else {
            (u32_at(head, 0), u32_at(head, 4), u32_at(head, 8), u32_at(head, 12), 0)
        };
        // Use 64 bits, in which three 32-bit numbers plus an offset cannot overflow.
        let start = at as u64 + u64::from(from);
        let middle = start + u64::from(key_len);
        let end = middle + u64::from(value_len);
        if start < free as u64 || end > self.bytes.len() as u64 || key_len == 0 {
            return Err(fault);
        }
        let start = start as usize;
        let middle = middle as usize;
        let end = end as usize;
        let key = &self.bytes[start..middle];
        let value = &self.bytes[middle..end];
        Ok((Element { flags, key, value, child }, end))
    }

    /// The ids in a freelist page. If the count does not fit in the header, it is stored before the
    /// first id.
    pub fn free_ids(&self) -> Result<impl Iterator<Item = u64> + use<'a>, Error> {
        let body = &self.bytes[PAGE_HEADER_BYTES..];
        let fault = self.fault_error(Fault::Element);
        let (body, count) = match self.count {
            0xFFFF if body.len() < 8 => return Err(fault),
            0xFFFF => (&body[8..], u64_at(body, 0)),
            count => (body, u64::from(count)),
        };
        if count > (body.len() / 8) as u64 {
            return Err(fault);
        }
        Ok(body.chunks_exact(8).take(count as usize).map(|id| u64_at(id, 0)))
    }

    pub fn fault_error(&self, fault: Fault) -> Error {
        Error::Page { id: self.id, fault }
    }
}

/// Writes a page's header over the first bytes of `page`.
pub(crate) fn put_header(page: &mut [u8], id: u64, flags: u16, count: u16, overflow: u32) {
    page[..8].copy_from_slice(&id.to_le_bytes());
    page[8..10].copy_from_slice(&flags.to_le_bytes());
    page[10..12].copy_from_slice(&count.to_le_bytes());
    page[12..16].copy_from_slice(&overflow.to_le_bytes());
}

/// Reads the number at `at`. The caller must have checked the bounds, as for the functions below.
pub(crate) fn u64_at(bytes: &[u8], at: usize) -> u64 {
    u64::from(u32_at(bytes, at)) | u64::from(u32_at(bytes, at + 4)) << 32
}

pub(crate) fn u32_at(bytes: &[u8], at: usize) -> u32 {
    u32::from(u16_at(bytes, at)) | u32::from(u16_at(bytes, at + 2)) << 16
}

pub(crate) fn u16_at(bytes: &[u8], at: usize) -> u16 {
    u16::from_le_bytes([bytes[at], bytes[at + 1]])
}
