//! Reads and writes tar archives: `ustar` with GNU long names.
//!
//! Left out: links, devices, sparse files, and pax headers, which are skipped.

/// A file or directory in an archive.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// The name as stored. A directory's ends with a slash.
    pub name: Vec<u8>,
    pub mode: u32,
    pub owner: u32,
    pub modified_s: u64,
    /// `None` for a directory.
    pub bytes: Option<Vec<u8>>,
}

const BLOCK: usize = 512;
/// The name of GNU's pseudo-entry that holds a long name.
const LONG_NAME: &[u8] = b"././@LongLink";
const NAME_BYTES: usize = 100;

/// Why an archive cannot be read, in the categories that tar reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Damage {
    NotTar,
    Truncated,
}

fn number(field: &[u8]) -> Option<u64> {
    let text = std::str::from_utf8(field).ok()?.trim_matches(['\0', ' ']);
    if text.is_empty() { Some(0) } else { u64::from_str_radix(text, 8).ok() }
}

fn until_zero(field: &[u8]) -> &[u8] {
    field.split(|byte| *byte == 0).next().unwrap_or_default()
}

/// The header checksum, computed with the checksum field set to spaces.
fn sum(header: &[u8]) -> u64 {
    let byte =
        |(at, byte): (usize, &u8)| if (148..156).contains(&at) { 32 } else { u64::from(*byte) };
    header.iter().enumerate().map(byte).sum()
}

/// The entries of an archive.
///
/// # Errors
/// If the input is not a tar archive or is truncated.
pub fn read(mut bytes: &[u8]) -> Result<Vec<Entry>, Damage> {
    let (mut entries, mut long) = (Vec::new(), None);
    while let Some((header, rest)) = bytes.split_at_checked(BLOCK) {
        if header.iter().all(|byte| *byte == 0) {
            return Ok(entries);
        }
        if number(&header[148..156]) != Some(sum(header)) {
            return Err(if entries.is_empty() { Damage::NotTar } else { Damage::Truncated });
        }
        let size = number(&header[124..136]).and_then(|size| usize::try_from(size).ok());
        let size = size.ok_or(Damage::NotTar)?;
        let (data, padded) = rest.split_at_checked(size).ok_or(Damage::Truncated)?;
        bytes = padded.get(size.next_multiple_of(BLOCK) - size..).unwrap_or_default();
        let prefix = match &header[257..262] {
            b"ustar" if header[263] != b' ' => until_zero(&header[345..500]),
            _ => b"",
        };
        let short = until_zero(&header[..NAME_BYTES]);
        let name = match (long.take(), prefix) {
            (Some(name), _) => name,
            (None, b"") => short.to_vec(),
            (None, prefix) => [prefix, b"/", short].concat(),
        };
        let entry = Entry {
            name,
            mode: number(&header[100..108]).unwrap_or(0o644) as u32 & 0o7777,
            owner: number(&header[108..116]).unwrap_or(0) as u32,
            modified_s: number(&header[136..148]).unwrap_or(0),
            bytes: None,
        };
        match header[156] {
            b'L' => long = Some(until_zero(data).to_vec()),
            b'5' => entries.push(entry),
            0 | b'0' if entry.name.ends_with(b"/") => entries.push(entry),
            0 | b'0' => entries.push(Entry { bytes: Some(data.to_vec()), ..entry }),
            _ => {}
        }
    }
    // GNU tar accepts an archive without the end-of-archive blocks.
    if bytes.is_empty() { Ok(entries) } else { Err(Damage::NotTar) }
}

/// Packs the entries into an archive.
pub fn write(entries: &[Entry]) -> Vec<u8> {
    let mut all = Vec::new();
    for entry in entries {
        if entry.name.len() > NAME_BYTES {
            let name = [&entry.name[..], b"\0"].concat();
            let long = Entry {
                name: LONG_NAME.to_vec(),
                mode: 0,
                owner: 0,
                modified_s: 0,
                bytes: Some(name),
            };
            add(&mut all, &long, b'L');
        }
        add(&mut all, entry, if entry.bytes.is_some() { b'0' } else { b'5' });
    }
    // Two empty blocks, then zero padding to a record of twenty blocks.
    all.resize((all.len() + 2 * BLOCK).next_multiple_of(20 * BLOCK), 0);
    all
}

fn add(all: &mut Vec<u8>, entry: &Entry, kind: u8) {
    let data = entry.bytes.as_deref().unwrap_or_default();
    let mut header = [0; BLOCK];
    let name = &entry.name[..entry.name.len().min(NAME_BYTES)];
    header[..name.len()].copy_from_slice(name);
    let mut put =
        |at: usize, text: String| header[at..at + text.len()].copy_from_slice(text.as_bytes());
    put(100, format!("{:07o}", entry.mode));
    put(108, format!("{:07o}", entry.owner));
    put(116, format!("{:07o}", entry.owner));
    put(124, format!("{:011o}", data.len()));
    put(136, format!("{:011o}", entry.modified_s));
    put(257, "ustar  ".into());
    header[156] = kind;
    let sum = format!("{:06o}\0 ", sum(&header));
    header[148..156].copy_from_slice(sum.as_bytes());
    all.extend_from_slice(&header);
    all.extend_from_slice(data);
    all.resize(all.len().next_multiple_of(BLOCK), 0);
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn archives_round_trip(
            files in prop::collection::vec(("[a-z/]{1,150}", any::<Vec<u8>>(), 0u32..0o1000), 0..6),
        ) {
            let entry = |(name, bytes, mode): (String, Vec<u8>, u32)| {
                let is_folder = name.ends_with('/');
                Entry {
                    name: name.into(),
                    mode,
                    owner: 1000,
                    modified_s: 1_767_225_600,
                    bytes: (!is_folder).then_some(bytes),
                }
            };
            let entries: Vec<Entry> = files.into_iter().map(entry).collect();
            prop_assert_eq!(read(&write(&entries)), Ok(entries));
        }

        #[test]
        fn reading_arbitrary_bytes_never_panics(bytes in any::<Vec<u8>>(), cut in 0usize..2000) {
            let _ = read(&bytes);
            let entry = Entry { name: b"a".into(), mode: 0, owner: 0, modified_s: 0, bytes: Some(bytes) };
            let all = write(&[entry]);
            let _ = read(&all[..cut.min(all.len())]);
        }
    }
}
