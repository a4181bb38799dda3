//! Where the object lies in a value of etcd.

use std::ops::Range;

use super::PREFIX;
use super::wire::{part, skip};

/// The bytes of the object itself, between its kind and what ends the message around it. None for a value that is no
/// protobuf.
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
