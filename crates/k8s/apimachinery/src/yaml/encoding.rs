//! The text of a file: UTF-8, or UTF-16 after a byte order mark, as PowerShell's `>` writes it.

use std::borrow::Cow;

/// Decodes a file as go-yaml's reader does.
///
/// # Errors
/// go-yaml's message for invalid UTF-8.
pub fn decode(bytes: &[u8]) -> Result<Cow<'_, str>, String> {
    match (decode_utf16(bytes), std::str::from_utf8(bytes)) {
        (Some(text), _) => Ok(text.into()),
        (None, Ok(text)) => Ok(text.into()),
        (None, Err(error)) => {
            let is_leading = matches!(bytes.get(error.valid_up_to()), Some(0xc0..=0xf7));
            let octet = if is_leading { "trailing" } else { "leading" };
            Err(format!("yaml: invalid {octet} UTF-8 octet"))
        }
    }
}

/// Decodes a manifest as kubectl does, which replaces invalid bytes before it parses.
pub fn decode_lossy(bytes: &[u8]) -> Cow<'_, str> {
    decode_utf16(bytes).map_or_else(|| String::from_utf8_lossy(bytes), Cow::Owned)
}

fn decode_utf16(bytes: &[u8]) -> Option<String> {
    primitives::text::utf16_units(bytes).map(|units| String::from_utf16_lossy(&units))
}
