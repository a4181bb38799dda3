//! What the value inspector shows about a value: its encoding, its encryption, and a hex dump with
//! the magic number and a Secret's plain-text values marked.

use std::ops::Range;

use world_view::kubernetes::{DecodedValue, ValueSegment};

/// The bytes in one row of the dump. `web/src/views/registry/registry.css` wraps at the same number.
pub const ROW_BYTES: usize = 8;
/// The maximum number of bytes in a dump.
pub const DUMP_MAX: usize = 8_192;
/// A folded dump keeps this many rows at its start.
const HEAD_ROWS: usize = 3;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Encoding {
    Protobuf,
    Json,
    /// With the provider and the key name from the prefix `k8s:enc:PROVIDER:VERSION:KEY:`.
    Encrypted {
        provider: String,
        key: String,
    },
    /// The API server cannot read it.
    Unknown,
}

pub fn detect_encoding(value: &[u8], decoded: &DecodedValue) -> Encoding {
    match decoded.segments.first() {
        Some((ValueSegment::Magic, _)) => Encoding::Protobuf,
        Some((ValueSegment::Object, _)) => Encoding::Json,
        Some((ValueSegment::Cipher, length)) => {
            let prefix = String::from_utf8_lossy(value.get(..*length as usize).unwrap_or_default());
            let part = |at| prefix.split(':').nth(at).unwrap_or_default().to_string();
            Encoding::Encrypted { provider: part(2), key: part(4) }
        }
        _ => Encoding::Unknown,
    }
}

pub fn is_secret(decoded: &DecodedValue) -> bool {
    decoded.yaml.lines().any(|line| line == "kind: Secret")
}

/// The positions of the values in the `data` of a Secret that is stored as protobuf.
pub fn secret_value_ranges(value: &[u8], decoded: &DecodedValue) -> Vec<Range<usize>> {
    // `Secret.data` is field 2. Each of its map entries has the value in field 2.
    const DATA: usize = 2;
    const VALUE: usize = 2;
    if !is_secret(decoded) || detect_encoding(value, decoded) != Encoding::Protobuf {
        return Vec::new();
    }
    let before = decoded.segments.iter().take_while(|(piece, _)| *piece != ValueSegment::Object);
    let start: usize = before.map(|(_, length)| *length as usize).sum();
    let object = decoded.segments.iter().find(|(piece, _)| *piece == ValueSegment::Object);
    let object = start..start + object.map_or(0, |(_, length)| *length as usize);
    let entries = protobuf_field_ranges(value, object, DATA).into_iter();
    entries
        .flat_map(|entry| protobuf_field_ranges(value, entry, VALUE))
        .filter(|it| !it.is_empty())
        .collect()
}

/// `spec.replicas` of a Deployment or a ReplicaSet that is stored as protobuf, up to 127.
pub(crate) fn desired_replicas(value: &[u8]) -> Option<u8> {
    // The object is field 2 of the envelope, and its spec is field 2 again. Its varint 1 comes first.
    let envelope = value.strip_prefix(b"k8s\0")?;
    let object = protobuf_field_ranges(envelope, 0..envelope.len(), 2).pop()?;
    match envelope[protobuf_field_ranges(envelope, object, 2).pop()?] {
        [0x08, count @ ..0x80, ..] => Some(count),
        _ => None,
    }
}

/// The contents of the length-delimited fields with this number in a protobuf message.
fn protobuf_field_ranges(bytes: &[u8], message: Range<usize>, number: usize) -> Vec<Range<usize>> {
    let bytes = bytes.get(..message.end).unwrap_or_default();
    let varint = |at: &mut usize| {
        let length = bytes.get(*at..)?.iter().take(4).position(|byte| *byte < 0x80)? + 1;
        let groups = bytes[*at..*at + length].iter().rev();
        *at += length;
        Some(groups.fold(0, |sum, byte| sum << 7 | usize::from(byte & 0x7f)))
    };
    let mut found = Vec::new();
    let mut at = message.start;
    while let (Some(tag), Some(length)) = (varint(&mut at), varint(&mut at)) {
        // A Secret's only other wire type is the varint, which has just been read.
        if tag & 7 == 2 {
            if tag >> 3 == number && at + length <= bytes.len() {
                found.push(at..at + length);
            }
            at += length;
        }
    }
    found
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ByteHighlight {
    None,
    /// `k8s\0`, or the prefix of an encrypted value.
    Magic,
    Secret,
    Ciphertext,
}

/// Consecutive rows of a dump. Each column is one text that the page wraps.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DumpSection {
    pub is_folded: bool,
    /// Four characters for each row.
    pub offsets: String,
    /// Runs of bytes: their mark, three characters for each in hex, and one for each as text.
    pub runs: Vec<(ByteHighlight, String, String)>,
}

/// The hex dump. With `folds`, the metadata between the first rows and a Secret's first value is a
/// folded section.
pub fn hex_dump(value: &[u8], decoded: &DecodedValue, folds: bool) -> Vec<DumpSection> {
    let secrets = secret_value_ranges(value, decoded);
    let (magic, rest) = match decoded.segments.first() {
        Some((ValueSegment::Magic, length)) => (*length as usize, ByteHighlight::None),
        Some((ValueSegment::Cipher, length)) => (*length as usize, ByteHighlight::Ciphertext),
        _ => (0, ByteHighlight::None),
    };
    let mark = |at: usize| match at {
        _ if at < magic => ByteHighlight::Magic,
        _ if secrets.iter().any(|secret| secret.contains(&at)) => ByteHighlight::Secret,
        _ => rest,
    };
    let section = |range: Range<usize>, is_folded| {
        let offsets = range.clone().step_by(ROW_BYTES).map(|at| format!("{at:04x}")).collect();
        let mut runs: Vec<(ByteHighlight, String, String)> = Vec::new();
        for at in range {
            if runs.last().is_none_or(|run| run.0 != mark(at)) {
                runs.push((mark(at), String::new(), String::new()));
            }
            if let Some((_, hex, text)) = runs.last_mut() {
                let digit = |half: u8| char::from(b"0123456789abcdef"[usize::from(half)]);
                let byte = value[at];
                hex.extend([digit(byte >> 4), digit(byte & 15), ' ']);
                text.push(if matches!(byte, b' '..=b'~') { byte.into() } else { '\u{b7}' });
            }
        }
        DumpSection { is_folded, offsets, runs }
    };
    let head = HEAD_ROWS * ROW_BYTES;
    let end = value.len().min(DUMP_MAX);
    // Resume one row above the value, which ends its own row if it fits in one.
    let resume = |it: &Range<usize>| {
        it.start.min(it.end.saturating_sub(ROW_BYTES)).saturating_sub(ROW_BYTES)
    };
    match secrets.first().map(resume) {
        Some(resume) if folds && (head + ROW_BYTES..end).contains(&resume) => {
            vec![section(0..head, false), section(head..resume, true), section(resume..end, false)]
        }
        _ => vec![section(0..end, false)],
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn secret() -> (Vec<u8>, DecodedValue) {
        let mut value = b"k8s\0\x0a\x8c\x01".to_vec();
        // The metadata also contains the password, which is not a value of `data`.
        value.extend(b"s3cr3t".iter().chain(&[0; 134]));
        value.extend(b"\x12\x12\x0a\x08password\x12\x06s3cr3t\x1a\x06Opaque\x28\x01");
        let segments =
            vec![(ValueSegment::Magic, 4), (ValueSegment::Object, value.len() as u32 - 4)];
        (value, DecodedValue { segments, yaml: "kind: Secret\n".into(), error: String::new() })
    }

    #[test]
    fn the_dump_marks_the_magic_number_and_the_values_of_a_secret() {
        let (value, decoded) = secret();
        let sections = hex_dump(&value, &decoded, true);
        let runs = || sections.iter().flat_map(|section| &section.runs);
        let marked =
            runs().filter(|run| run.0 != ByteHighlight::None).map(|run| (run.0, run.1.as_str()));
        let marked: Vec<_> = marked.collect();
        assert_eq!(
            marked,
            [(ByteHighlight::Magic, "6b 38 73 00 "), (ByteHighlight::Secret, "73 33 63 72 33 74 ")]
        );
        assert_eq!(runs().map(|run| run.2.chars().count()).sum::<usize>(), value.len());
        assert!(sections[1].is_folded);
        assert_eq!(sections[2].runs[0].2, "password\u{b7}\u{b7}");
    }

    #[test]
    fn a_truncated_secret_marks_nothing_beyond_its_end() {
        let (value, mut decoded) = secret();
        for length in 4..value.len() {
            decoded.segments[1].1 = length as u32 - 4;
            assert!(
                secret_value_ranges(&value[..length], &decoded).iter().all(|it| it.end <= length)
            );
            hex_dump(&value[..length], &decoded, true);
        }
    }

    #[test]
    fn an_encrypted_value_names_its_provider_and_key() {
        let decoded = DecodedValue {
            segments: vec![(ValueSegment::Cipher, 23), (ValueSegment::Ciphertext, 1)],
            ..DecodedValue::default()
        };
        let found = detect_encoding(b"k8s:enc:aescbc:v1:key1:\x01", &decoded);
        assert_eq!(found, Encoding::Encrypted { provider: "aescbc".into(), key: "key1".into() });
    }
}
