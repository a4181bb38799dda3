//! Locates the object inside the envelope of a stored value.

use std::ops::Range;

use super::PREFIX;
use super::wire::{read_field, skip_field};

/// The byte range of the object inside `runtime.Unknown`. `None` if the value is not protobuf.
pub fn object_range(value: &[u8]) -> Option<Range<usize>> {
    let mut body = value.strip_prefix(PREFIX)?;
    while let Some(mut part) = read_field("Unknown", &mut body).ok()? {
        if part.number == 2 {
            let object = super::wire::read_bytes(&mut part.rest).ok()?;
            let end = value.len() - part.rest.len();
            return Some(end - object.len()..end);
        }
        skip_field(part.wire_type, &mut part.rest).ok()?;
        body = part.rest;
    }
    None
}
