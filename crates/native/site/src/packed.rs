//! The page as one archive, embedded in the installed program: gzip-compressed files by name.
//!
//! The format is a count, then for each file the lengths of name and content (all `u32`,
//! little-endian), the name and the content. Only the program built with it reads it, so it has no
//! version.

use std::collections::BTreeMap;

/// Files by name, each compressed with gzip.
pub type CompressedFiles = BTreeMap<String, Vec<u8>>;

/// Packs the files into one archive.
pub fn pack(files: &CompressedFiles) -> Vec<u8> {
    let number = |length: usize| u32::try_from(length).expect("a page below 4 GB").to_le_bytes();
    let mut out = number(files.len()).to_vec();
    for (name, content) in files {
        out.extend(number(name.len()));
        out.extend(number(content.len()));
        out.extend(name.as_bytes());
        out.extend(content);
    }
    out
}

/// The names and compressed contents, or `None` if the bytes are not a valid archive.
pub fn unpack(packed: &'static [u8]) -> Option<BTreeMap<&'static str, &'static [u8]>> {
    let mut rest = packed;
    let mut take = |length: usize| {
        let (taken, after) = rest.split_at_checked(length)?;
        rest = after;
        Some(taken)
    };
    let number = |bytes: &[u8]| Some(u32::from_le_bytes(bytes.try_into().ok()?) as usize);
    let count = number(take(4)?)?;
    let mut files = BTreeMap::new();
    for _ in 0..count {
        let name = number(take(4)?)?;
        let content = number(take(4)?)?;
        files.insert(std::str::from_utf8(take(name)?).ok()?, take(content)?);
    }
    (rest.is_empty() && count > 0).then_some(files)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn packing_round_trips_and_truncated_input_is_rejected() {
        let files = CompressedFiles::from([
            ("index.html".to_owned(), b"one".to_vec()),
            ("lessons/v1.en.bin".to_owned(), Vec::new()),
        ]);
        let packed: &'static [u8] = pack(&files).leak();
        let unpacked = unpack(packed).unwrap();
        assert_eq!(unpacked["index.html"], b"one");
        assert_eq!(unpacked.len(), 2);
        for end in 0..packed.len() {
            assert_eq!(unpack(&packed[..end]), None, "{end}");
        }
        assert_eq!(unpack(pack(&CompressedFiles::new()).leak()), None, "a page without files");
    }
}
