//! Parses the entries of the bucket `key`, and other protobuf messages, without copying.

use bolt::raw::{ELEMENT_BYTES, Element, Page};

/// The length of a revision as a bucket key: main revision, `_`, sub revision.
pub(crate) const REVISION_BYTES: usize = 17;

/// A main and a sub revision.
pub(crate) type Revision = (i64, i64);

/// One revision of a key: an `mvccpb.KeyValue` with its bucket key.
#[derive(Clone, Copy, Default)]
pub(crate) struct Record<'a> {
    pub(crate) revision: Revision,
    pub(crate) is_tombstone: bool,
    pub(crate) key: &'a [u8],
    pub(crate) value: &'a [u8],
    pub(crate) create_revision: i64,
    pub(crate) version: i64,
    pub(crate) lease: i64,
}

impl<'a> Record<'a> {
    pub(crate) fn parse(element: &Element<'a>) -> Option<Record<'a>> {
        let (revision, mark) = parse_revision(element.key)?;
        let is_tombstone = match mark {
            [] => false,
            b"t" => true,
            _ => return None,
        };
        let mut record = Record { revision, is_tombstone, ..Record::default() };
        visit_fields(element.pair_value(), |field, number, bytes| match field {
            1 => record.key = bytes,
            2 => record.create_revision = number as i64,
            4 => record.version = number as i64,
            5 => record.value = bytes,
            6 => record.lease = number as i64,
            _ => {}
        })?;
        (!record.key.is_empty()).then_some(record)
    }
}

/// The revision that `bytes` start with, and the rest.
pub(crate) fn parse_revision(bytes: &[u8]) -> Option<(Revision, &[u8])> {
    let (main, rest) = bytes.split_first_chunk()?;
    let (sub, rest) = rest.strip_prefix(b"_")?.split_first_chunk()?;
    Some(((i64::from_be_bytes(*main), i64::from_be_bytes(*sub)), rest))
}

/// The space that an element takes in its page.
pub(crate) fn stored_bytes(element: &Element<'_>) -> u32 {
    (ELEMENT_BYTES + element.key.len() + element.value.len()) as u32
}

/// The elements of a page up to the first invalid one, each with the offset of its end.
pub(crate) fn elements<'a>(page: Page<'a>) -> impl Iterator<Item = (Element<'a>, usize)> {
    let mut free = page.data_start();
    (0..page.count).map_while(move |at| {
        let (element, end) = page.element(at, free).ok()?;
        free = end;
        Some((element, end))
    })
}

/// Visits each field of a message with its number and its value as a varint or as bytes. `None` if
/// the message is malformed.
pub(crate) fn visit_fields<'a>(
    mut message: &'a [u8],
    mut visit: impl FnMut(u64, u64, &'a [u8]),
) -> Option<()> {
    while !message.is_empty() {
        let tag = read_varint(&mut message)?;
        let number = read_varint(&mut message)?;
        match tag & 7 {
            0 => visit(tag >> 3, number, &[]),
            2 => visit(tag >> 3, 0, message.split_off(..usize::try_from(number).ok()?)?),
            _ => return None,
        }
    }
    Some(())
}

fn read_varint(bytes: &mut &[u8]) -> Option<u64> {
    let mut number = 0;
    for shift in (0..64).step_by(7) {
        let byte = *bytes.split_off_first()?;
        number |= u64::from(byte & 0x7f) << shift;
        if byte < 0x80 {
            return Some(number);
        }
    }
    None
}
