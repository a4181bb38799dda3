//! Finds where the JSON values in a request body end, so that the member gets each one whole.
//!
//! It only matches braces, and looks at each byte once however the body is cut. The member parses.

use bytes::{Buf as _, Bytes, BytesMut};
use proto::{Code, Status};

#[derive(Default)]
pub(super) struct JsonSplitter {
    pending: BytesMut,
    value_bytes_max: usize,
    scan: Scan,
}

/// The state after the first `length` pending bytes.
#[derive(Default)]
struct Scan {
    length: usize,
    depth: usize,
    is_in_string: bool,
    is_escaped: bool,
}

pub(super) fn too_large_error() -> Status {
    Status::new(Code::ResourceExhausted, "http: request body too large")
}

impl JsonSplitter {
    pub(super) fn new(value_bytes_max: usize) -> JsonSplitter {
        JsonSplitter { value_bytes_max, ..JsonSplitter::default() }
    }

    pub(super) fn add(&mut self, piece: &[u8]) {
        self.pending.extend_from_slice(piece);
    }

    /// The next object, if it is complete. Anything but an object is invalid, and is returned at once.
    pub(super) fn take_value(&mut self) -> Result<Option<Bytes>, Status> {
        self.pending.advance(self.pending.len() - self.pending.trim_ascii_start().len());
        if !self.pending.starts_with(b"{") {
            return Ok(self.take_rest());
        }
        let scan = &mut self.scan;
        while let Some(byte) = self.pending.get(scan.length) {
            scan.length += 1;
            match byte {
                _ if scan.length > self.value_bytes_max => return Err(too_large_error()),
                _ if scan.is_escaped => scan.is_escaped = false,
                b'"' => scan.is_in_string = !scan.is_in_string,
                _ if scan.is_in_string => scan.is_escaped = *byte == b'\\',
                b'{' => scan.depth += 1,
                b'}' if scan.depth > 1 => scan.depth -= 1,
                b'}' => {
                    return Ok(Some(self.pending.split_to(std::mem::take(scan).length).freeze()));
                }
                _ => {}
            }
        }
        Ok(None)
    }

    /// The incomplete value at the end of a body, if there is one.
    pub(super) fn take_rest(&mut self) -> Option<Bytes> {
        self.scan = Scan::default();
        Some(self.pending.split().freeze()).filter(|rest| !rest.is_empty())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_found_with_any_chunking_and_each_has_a_size_limit() {
        let values = [r#"{"a":{"b":"}\"{"}}"#, "{}", r#"{"\\":[{}]}"#];
        let body = values.join(" \n");
        for size in 1..=body.len() {
            let mut splitter = JsonSplitter::new(values[0].len());
            let mut found = Vec::new();
            for piece in body.as_bytes().chunks(size) {
                splitter.add(piece);
                found.extend(std::iter::from_fn(|| splitter.take_value().unwrap()));
            }
            assert_eq!(found, values);
            splitter.add(&[b'{'; 30]);
            assert_eq!(splitter.take_value(), Err(too_large_error()));
        }
    }
}
