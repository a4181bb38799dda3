//! Removes HTML, XML and RTF markup and JSON's escapes, whose letters would otherwise be read as part
//! of a code.
//!
//! A code has only ASCII letters and digits. No named entity stands for one of those, so no table of
//! entities is needed.

use crate::envelope::normalise_code;
use crate::submission::MARKER;

/// The length of `&CounterClockwiseContourIntegral;`.
const ENTITY_BYTES_MAX: usize = 33;

pub(super) fn strip_markup(html: &[u8]) -> Vec<u8> {
    let mut rest = html;
    let mut text = Vec::new();
    while let Some(byte) = rest.split_off_first() {
        match byte {
            b'<' => rest = skip_tag(rest).unwrap_or(rest),
            b'&' => text.extend(take_entity(&mut rest)),
            b'\\' => rest = skip_control_word(rest),
            _ => text.push(*byte),
        }
    }
    text
}

/// The text after a tag, given the text after its `<`. A code in angle brackets is not a tag.
fn skip_tag(text: &[u8]) -> Option<&[u8]> {
    let (tag, rest) = text.split_at(text.iter().position(|byte| b"<>".contains(byte))?);
    let is_tag = tag.first().is_some_and(|it| it.is_ascii_alphabetic() || b"/!?".contains(it));
    rest.strip_prefix(b">").filter(|_| is_tag && !normalise_code(tag).contains(MARKER))
}

/// The text after `par` or `fs24` in RTF, or after `n` in JSON, where a digit belongs to the code.
fn skip_control_word(text: &[u8]) -> &[u8] {
    let letters = text.iter().take_while(|byte| byte.is_ascii_lowercase()).count();
    let digits = text[letters..].iter().take_while(|byte| letters > 1 && byte.is_ascii_digit());
    &text[letters + digits.count()..]
}

/// Consumes an entity after its `&`. Returns its character if that could be part of a code.
fn take_entity(text: &mut &[u8]) -> Option<u8> {
    let is_end = |byte: &u8| !byte.is_ascii_alphanumeric() && *byte != b'#';
    let end = text.iter().take(ENTITY_BYTES_MAX).position(is_end).filter(|at| text[*at] == b';')?;
    let name = std::str::from_utf8(text.split_off(..end)?).ok()?;
    let number = name.strip_prefix('#')?;
    match number.strip_prefix(['x', 'X']) {
        Some(hex) => u8::from_str_radix(hex, 16).ok(),
        None => number.parse().ok(),
    }
}
