//! Damaged versions of a valid file, for checking that a parser answers without a panic.

use primitives::SplitMix64;

/// Values of each type that JSON, YAML and INI files can hold, and some extreme ones.
const VALUES: [&str; 16] = [
    "",
    "null",
    "true",
    "0",
    "-1",
    "1e999",
    "18446744073709551616",
    "\"\"",
    "\"x\"",
    "[]",
    "[null]",
    "{}",
    "{\"a\": []}",
    "\u{a0}é",
    "\\",
    "*a",
];

/// `count` variants of `valid`, each with one to three parts deleted, duplicated, retyped or
/// re-encoded. The same arguments always give the same variants.
pub fn mutations(valid: &[u8], count: usize) -> impl Iterator<Item = Vec<u8>> {
    (0..count as u64).map(|seed| {
        let mut random = SplitMix64(seed);
        let mut bytes = valid.to_vec();
        for _ in 0..=random.index(3) {
            mutate(&mut bytes, &mut random);
        }
        bytes
    })
}

fn mutate(bytes: &mut Vec<u8>, random: &mut SplitMix64) {
    let at = random.index(bytes.len() + 1);
    let around = |ends: &[u8]| {
        let start = bytes[..at].iter().rposition(|byte| ends.contains(byte)).map_or(0, |it| it + 1);
        let length = bytes[at..].iter().position(|byte| ends.contains(byte));
        start..length.map_or(bytes.len(), |length| at + length)
    };
    let word = around(b" \n:=,{}[]");
    let line = around(b"\n");
    let whole_line = line.start..bytes.len().min(line.end + 1);
    let value = VALUES[random.index(VALUES.len())].as_bytes();
    let (range, with) = match random.index(16) {
        0..=2 => (whole_line, Vec::new()),
        3 => (word, Vec::new()),
        4 => (at..bytes.len(), Vec::new()),
        5 | 6 => (line.start..line.start, bytes[whole_line].to_vec()),
        7 | 8 => (word, value.to_vec()),
        9..=11 => {
            // Replace the value of `key: value`, with the more deeply indented lines after it.
            let key = bytes[line.clone()].iter().position(|byte| b":=".contains(byte));
            let indent = |line: &[u8]| line.iter().take_while(|byte| b" -".contains(byte)).count();
            let own = indent(&bytes[line.clone()]);
            let rest = &bytes[whole_line.end..];
            let nested =
                rest.split_inclusive(|byte| *byte == b'\n').take_while(|it| indent(it) > own);
            let end = whole_line.end + nested.map(<[u8]>::len).sum::<usize>();
            (key.map_or(line.start, |key| line.start + key + 1)..end, [b" ", value, b"\n"].concat())
        }
        12 | 13 => (at..bytes.len().min(at + 1), vec![random.index(256) as u8]),
        14 => (at..bytes.len().min(at + 8), vec![0xff; 8]),
        _ => (0..bytes.len(), re_encode(bytes, random.index(4))),
    };
    bytes.splice(range, with);
}

/// The file with CRLF, with CR, with a byte order mark, or in UTF-16.
fn re_encode(bytes: &[u8], way: usize) -> Vec<u8> {
    let lines: Vec<&[u8]> = bytes.split(|byte| *byte == b'\n').collect();
    match way {
        0 => lines.join(&b"\r\n"[..]),
        1 => lines.join(&b'\r'),
        2 => [b"\xef\xbb\xbf", bytes].concat(),
        _ => [0xff, 0xfe].into_iter().chain(bytes.iter().flat_map(|byte| [*byte, 0])).collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn variants_delete_duplicate_retype_and_re_encode() {
        let all: Vec<Vec<u8>> = mutations(b"a:\n  b: 1\nc: 2\n", 3000).collect();
        let expected: [&[u8]; 4] = [
            b"a:\n  b: 1\n",
            b"a:\n  b: 1\nc: 2\nc: 2\n",
            b"a: []\nc: 2\n",
            b"a:\r\n  b: 1\r\nc: 2\r\n",
        ];
        for variant in expected {
            assert!(all.iter().any(|it| it == variant), "{}", variant.escape_ascii());
        }
        assert_eq!(mutations(b"", 100).count(), 100);
    }
}
