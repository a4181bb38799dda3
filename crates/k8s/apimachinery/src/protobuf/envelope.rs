//! Locates the object inside the envelope of a stored value.

use std::ops::Range;

use super::PREFIX;
use super::wire::{part, skip};

/// The byte range of the object inside `runtime.Unknown`. `None` if the value is not protobuf.
pub fn envelope(value: &[u8]) -> Option<Range<usize>> {
    let mut body = value.strip_prefix(PREFIX)?;
    while let Some(mut part) = part("Unknown", &mut body).ok()? {
        if part.number == 2 {
            let object = super::wire::block(&mut part.rest).ok()?;
            let end = value.len() - part.rest.len();
            return Some(end - object.len()..end);
        }
        skip(part.wire, &mut part.rest).ok()?;
        body = part.rest;
    }
    None
}
