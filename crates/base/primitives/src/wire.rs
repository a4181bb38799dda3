//! Messages between workers and wasm instances travel as postcard, whose format is specified and stable.

use postcard::ser_flavors::Flavor;
use serde::{Serialize, de::DeserializeOwned};

/// Encodes a message for a transferred buffer.
pub fn encode<T: Serialize>(message: &T) -> Vec<u8> {
    let mut buffer = Vec::new();
    encode_into(message, &mut buffer);
    buffer
}

/// Maximum capacity in bytes that a buffer keeps between messages.
const KEPT_BYTES_MAX: usize = 1024 * 1024;

/// Encodes a message into `buffer`, replacing its contents and reusing its allocation.
pub fn encode_into<T: Serialize>(message: &T, buffer: &mut Vec<u8>) {
    buffer.clear();
    buffer.shrink_to(KEPT_BYTES_MAX);
    postcard::serialize_with_flavor(message, AppendSink(buffer))
        .expect("plain data always encodes");
}

/// Its methods are not inlined, because every field of every message would get a copy.
struct AppendSink<'a>(&'a mut Vec<u8>);

impl Flavor for AppendSink<'_> {
    type Output = ();

    #[inline(never)]
    fn try_push(&mut self, data: u8) -> postcard::Result<()> {
        self.0.push(data);
        Ok(())
    }

    #[inline(never)]
    fn try_extend(&mut self, data: &[u8]) -> postcard::Result<()> {
        self.0.extend_from_slice(data);
        Ok(())
    }

    fn finalize(self) -> postcard::Result<()> {
        Ok(())
    }
}

/// Decodes a message. The error describes why the bytes are malformed.
pub fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, String> {
    postcard::from_bytes(bytes).map_err(|e| format!("malformed message: {e}"))
}
