//! gRPC's message framing and status headers (`grpc/doc/PROTOCOL-HTTP2.md`).
//!
//! Messages may arrive in gzip, but are always sent uncompressed, which every peer must accept.

use std::io::Read as _;

use bytes::{Buf as _, BufMut as _, Bytes, BytesMut};
use http::{HeaderMap, HeaderName, HeaderValue};
use percent_encoding::{AsciiSet, CONTROLS, percent_decode, utf8_percent_encode};
use proto::{Code, Status};

pub const CONTENT_TYPE: HeaderValue = HeaderValue::from_static("application/grpc");
const STATUS: HeaderName = HeaderName::from_static("grpc-status");
const MESSAGE: HeaderName = HeaderName::from_static("grpc-message");

/// A flag for compression, then the length in four bytes.
const PREFIX_BYTES: usize = 5;

/// Appends a message with its prefix.
pub fn put_frame(out: &mut BytesMut, message: &[u8]) {
    out.reserve(PREFIX_BYTES + message.len());
    out.put_u8(0);
    out.put_u32(u32::try_from(message.len()).unwrap_or(u32::MAX));
    out.extend_from_slice(message);
}

/// A message with its prefix.
pub fn encode_frame(message: &[u8]) -> Bytes {
    let mut framed = BytesMut::new();
    put_frame(&mut framed, message);
    framed.freeze()
}

/// Reassembles messages from the pieces of a body.
#[derive(Debug)]
pub struct FrameDecoder {
    pending: BytesMut,
    message_bytes_max: usize,
    is_gzip: bool,
}

impl FrameDecoder {
    pub fn new(message_bytes_max: usize) -> FrameDecoder {
        FrameDecoder { pending: BytesMut::new(), message_bytes_max, is_gzip: false }
    }

    /// Sets whether the call has `grpc-encoding: gzip`.
    pub fn with_gzip(self, is_gzip: bool) -> FrameDecoder {
        FrameDecoder { is_gzip, ..self }
    }

    pub fn add(&mut self, piece: &[u8]) {
        self.pending.extend_from_slice(piece);
    }

    /// The next message, if it is complete.
    ///
    /// # Errors
    /// grpc-go's status for a message that is oversized or wrongly compressed, as early as possible.
    pub fn take_message(&mut self) -> Result<Option<Bytes>, Status> {
        let Some(([flag, length @ ..], rest)) = self.pending.split_first_chunk::<PREFIX_BYTES>()
        else {
            return Ok(None);
        };
        let length = u32::from_be_bytes(*length) as usize;
        let max = self.message_bytes_max;
        if length > max {
            let text = format!("grpc: received message larger than max ({length} vs. {max})");
            return Err(Status::new(Code::ResourceExhausted, text));
        }
        let is_compressed = *flag == 1 && self.is_gzip;
        if *flag != 0 && !is_compressed {
            let text = match flag {
                1 => "grpc: compressed flag set with identity or empty encoding".into(),
                _ => format!("grpc: received unexpected payload format {flag}"),
            };
            return Err(Status::new(Code::Internal, text));
        }
        if rest.len() < length {
            return Ok(None);
        }
        self.pending.advance(PREFIX_BYTES);
        let message = self.pending.split_to(length).freeze();
        if is_compressed { decompress(&message, max).map(Some) } else { Ok(Some(message)) }
    }

    /// Whether a message has begun but is not complete.
    pub fn has_partial_message(&self) -> bool {
        !self.pending.is_empty()
    }
}

fn decompress(message: &[u8], max: usize) -> Result<Bytes, Status> {
    let mut plain = Vec::new();
    let mut reader =
        flate2::bufread::MultiGzDecoder::new(message).take((max as u64).saturating_add(1));
    if let Err(error) = reader.read_to_end(&mut plain) {
        return Err(Status::new(
            Code::Internal,
            format!("grpc: failed to decompress the message: {error}"),
        ));
    }
    if plain.len() > max {
        let text = format!("grpc: received message after decompression larger than max {max}");
        return Err(Status::new(Code::ResourceExhausted, text));
    }
    Ok(plain.into())
}

/// In the order of their numbers, from 1.
const CODES: [Code; 16] = [
    Code::Canceled,
    Code::Unknown,
    Code::InvalidArgument,
    Code::DeadlineExceeded,
    Code::NotFound,
    Code::AlreadyExists,
    Code::PermissionDenied,
    Code::ResourceExhausted,
    Code::FailedPrecondition,
    Code::Aborted,
    Code::OutOfRange,
    Code::Unimplemented,
    Code::Internal,
    Code::Unavailable,
    Code::DataLoss,
    Code::Unauthenticated,
];

/// Adds the outcome of a call to its trailers.
pub fn put_status(headers: &mut HeaderMap, result: Result<(), &Status>) {
    let Err(status) = result else {
        headers.insert(STATUS, HeaderValue::from_static("0"));
        return;
    };
    headers.insert(STATUS, (status.code as u16).into());
    const ESCAPED: &AsciiSet = &CONTROLS.add(b'%');
    if let Ok(text) = utf8_percent_encode(&status.message, ESCAPED).to_string().try_into() {
        headers.insert(MESSAGE, text);
    }
}

/// The outcome of a call, if these headers or trailers have one.
pub fn parse_status(headers: &HeaderMap) -> Option<Result<(), Status>> {
    let number = headers.get(STATUS)?.to_str().ok()?;
    if number == "0" {
        return Some(Ok(()));
    }
    let at = number.parse::<usize>().ok().and_then(|number| number.checked_sub(1));
    let code = at.and_then(|at| CODES.get(at)).copied().unwrap_or(Code::Unknown);
    let text = headers.get(MESSAGE).map_or(&[][..], HeaderValue::as_bytes);
    Some(Err(Status::new(code, percent_decode(text).decode_utf8_lossy().into_owned())))
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn compressed_and_oversized_messages_are_refused_by_their_prefix() {
        for (prefix, code) in
            [([1, 0, 0, 0, 0], Code::Internal), ([0, 0, 0, 0, 11], Code::ResourceExhausted)]
        {
            let mut frames = FrameDecoder::new(10);
            frames.add(&prefix);
            assert_eq!(frames.take_message().map_err(|status| status.code), Err(code));
        }
    }

    #[test]
    fn a_malformed_escape_and_an_unknown_code_are_tolerated() {
        let mut headers = HeaderMap::new();
        headers.insert(STATUS, HeaderValue::from_static("99"));
        headers.insert(MESSAGE, HeaderValue::from_static("a%20b%+1%zz%4"));
        assert_eq!(parse_status(&headers), Some(Err(Status::new(Code::Unknown, "a b%+1%zz%4"))));
        assert_eq!(parse_status(&HeaderMap::new()), None);
    }

    proptest! {
        #[test]
        fn messages_round_trip_with_any_chunking(
            messages in prop::collection::vec(prop::collection::vec(any::<u8>(), 0..40), 0..8),
            cut in 1usize..20,
        ) {
            let body: Vec<u8> = messages.iter().flat_map(|message| encode_frame(message)).collect();
            let mut frames = FrameDecoder::new(40);
            let mut found: Vec<Vec<u8>> = Vec::new();
            for piece in body.chunks(cut) {
                frames.add(piece);
                while let Some(message) = frames.take_message().expect("nothing is compressed") {
                    found.push(message.to_vec());
                }
            }
            prop_assert_eq!(found, messages);
            prop_assert!(!frames.has_partial_message());
        }

        #[test]
        fn arbitrary_bytes_never_panic(bytes in prop::collection::vec(any::<u8>(), 0..200)) {
            let mut frames = FrameDecoder::new(usize::MAX);
            frames.add(&bytes);
            while let Ok(Some(_)) = frames.take_message() {}
            let _ = percent_decode(&bytes).decode_utf8_lossy();
        }

        #[test]
        fn every_status_round_trips(at in 0usize..16, message in any::<String>()) {
            let status = Status::new(CODES[at], message);
            let mut headers = HeaderMap::new();
            put_status(&mut headers, Err(&status));
            prop_assert_eq!(parse_status(&headers), Some(Err(status)));
        }
    }
}
