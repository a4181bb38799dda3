//! Reads and writes tar archives. Devices and sparse files are left out.
//!
//! Crate `tar` reads them. It does not write them, because it spells the checksum differently from GNU
//! tar, and the sizes and hashes of the lab's archives are part of recorded sessions.

use std::io::Read;

use tar::EntryType;

/// A file, directory or link in an archive.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Entry {
    /// The name as stored. A directory's ends with a slash.
    pub name: Vec<u8>,
    pub mode: u32,
    pub owner: u32,
    pub group: u32,
    /// The names of the owner and the group, or empty. They take precedence over the IDs.
    pub owner_name: String,
    pub group_name: String,
    pub modified_s: u64,
    /// `None` for a directory, and empty for a link.
    pub bytes: Option<Vec<u8>>,
    pub link: Option<Link>,
}

/// The target of a link.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Link {
    Symbolic(Vec<u8>),
    /// The name of an earlier entry.
    Hard(Vec<u8>),
}

const BLOCK: usize = 512;
/// The name of GNU's pseudo-entry that holds a long name.
const LONG_NAME: &[u8] = b"././@LongLink";
const NAME_BYTES: usize = 100;
const ACCOUNT_BYTES: usize = 32;

/// Why an archive cannot be read, in the categories that tar reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ArchiveError {
    NotTar,
    Truncated,
}

/// The header checksum, computed with the checksum field set to spaces.
fn header_checksum(header: &[u8]) -> u64 {
    let byte =
        |(at, byte): (usize, &u8)| if (148..156).contains(&at) { 32 } else { u64::from(*byte) };
    header.iter().enumerate().map(byte).sum()
}

/// The entries of an archive.
///
/// # Errors
/// If the input is not a tar archive or is truncated.
pub fn read(bytes: &[u8]) -> Result<Vec<Entry>, ArchiveError> {
    let mut archive = tar::Archive::new(bytes);
    let mut entries = Vec::new();
    for (number, stored) in archive.entries().or(Err(ArchiveError::NotTar))?.enumerate() {
        let error = if number == 0 { ArchiveError::NotTar } else { ArchiveError::Truncated };
        let mut stored = stored.or(Err(error))?;
        let mut data = Vec::new();
        if stored.read_to_end(&mut data).ok().is_none_or(|length| length as u64 != stored.size()) {
            return Err(ArchiveError::Truncated);
        }

        let header = stored.header();
        let name = stored.path_bytes().into_owned();
        let target = stored.link_name_bytes().unwrap_or_default().into_owned();
        let (bytes, link) = match header.entry_type() {
            EntryType::Link => (Some(Vec::new()), Some(Link::Hard(target))),
            EntryType::Symlink => (Some(Vec::new()), Some(Link::Symbolic(target))),
            EntryType::Regular if !name.ends_with(b"/") => (Some(data), None),
            EntryType::Regular | EntryType::Directory => (None, None),
            _ => continue,
        };
        let account =
            |name: Option<&[u8]>| String::from_utf8_lossy(name.unwrap_or(b"")).into_owned();
        entries.push(Entry {
            name,
            mode: header.mode().unwrap_or(0o644) & 0o7777,
            owner: header.uid().unwrap_or(0) as u32,
            group: header.gid().unwrap_or(0) as u32,
            owner_name: account(header.username_bytes()),
            group_name: account(header.groupname_bytes()),
            modified_s: header.mtime().unwrap_or(0),
            bytes,
            link,
        });
    }
    Ok(entries)
}

/// Packs the entries into an archive.
pub fn write(entries: &[Entry]) -> Vec<u8> {
    let mut all = Vec::new();
    for entry in entries {
        let (kind, target): (u8, &[u8]) = match (&entry.link, &entry.bytes) {
            (Some(Link::Hard(target)), _) => (b'1', target),
            (Some(Link::Symbolic(target)), _) => (b'2', target),
            (None, Some(_)) => (b'0', b""),
            (None, None) => (b'5', b""),
        };
        for (long_kind, text) in [(b'K', target), (b'L', &entry.name)] {
            if text.len() > NAME_BYTES {
                let name = LONG_NAME.to_vec();
                let bytes = Some([text, b"\0"].concat());
                append_entry(&mut all, &Entry { name, bytes, ..Entry::default() }, long_kind, b"");
            }
        }
        append_entry(&mut all, entry, kind, target);
    }
    // Two empty blocks, then zero padding to a record of twenty blocks.
    all.resize((all.len() + 2 * BLOCK).next_multiple_of(20 * BLOCK), 0);
    all
}

fn append_entry(all: &mut Vec<u8>, entry: &Entry, kind: u8, target: &[u8]) {
    let data = entry.bytes.as_deref().unwrap_or_default();
    let mut header = [0; BLOCK];
    let mut put = |at: usize, bytes_max: usize, text: &[u8]| {
        let text = &text[..text.len().min(bytes_max)];
        header[at..at + text.len()].copy_from_slice(text);
    };
    put(0, NAME_BYTES, &entry.name);
    put(100, 8, format!("{:07o}", entry.mode).as_bytes());
    put(108, 8, format!("{:07o}", entry.owner).as_bytes());
    put(116, 8, format!("{:07o}", entry.group).as_bytes());
    put(124, 12, format!("{:011o}", data.len()).as_bytes());
    put(136, 12, format!("{:011o}", entry.modified_s).as_bytes());
    put(157, NAME_BYTES, target);
    put(257, 8, b"ustar  ");
    put(265, ACCOUNT_BYTES, entry.owner_name.as_bytes());
    put(297, ACCOUNT_BYTES, entry.group_name.as_bytes());
    header[156] = kind;
    let sum = format!("{:06o}\0 ", header_checksum(&header));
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
                let is_link = !is_folder && bytes.is_empty();
                Entry {
                    link: is_link.then(|| Link::Symbolic(name.clone().into())),
                    name: name.into(),
                    mode,
                    owner: 1000,
                    group: 999,
                    owner_name: "etcd".into(),
                    group_name: String::new(),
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
            let entry = Entry { name: b"a".into(), bytes: Some(bytes), ..Entry::default() };
            let all = write(&[entry]);
            let _ = read(&all[..cut.min(all.len())]);
        }
    }
}
