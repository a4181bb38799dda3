//! Stub executables: the files of preinstalled programs, and of those in etcd's release archives.
//!
//! A stub is a Linux ELF header followed by the program's name and release. Running it runs the
//! lab's implementation.

use proto::Release;

/// The contents of a stub executable.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProgramFile {
    /// The program's name, such as `etcd`, whatever the file is called.
    pub name: String,
    pub release: Release,
}

/// The programs that a machine's image installed as files, stored in [`crate::Extensions`]. Once
/// such a file is removed, the program is gone.
pub struct PreinstalledPrograms(pub Vec<&'static str>);

/// The ELF header for little-endian x86-64.
const ELF_HEADER: &[u8] = b"\x7fELF\x02\x01\x01\0\0\0\0\0\0\0\0\0\x02\0\x3e\0\x01\0\0\0";
const MARK: &str = "etcd-lab program ";

impl ProgramFile {
    pub fn to_bytes(&self) -> Vec<u8> {
        let text = format!("{MARK}{} {}\n", self.name, self.release);
        [ELF_HEADER, text.as_bytes()].concat()
    }

    /// None for any other file.
    pub fn from_bytes(bytes: &[u8]) -> Option<ProgramFile> {
        let text = std::str::from_utf8(bytes.strip_prefix(ELF_HEADER)?).ok()?;
        let (name, release) = text.strip_prefix(MARK)?.strip_suffix('\n')?.split_once(' ')?;
        Some(ProgramFile { name: name.into(), release: Release::parse(release)? })
    }
}

/// Whether the bytes are an ELF executable. The lab can run only its own stubs.
pub fn is_foreign_program(bytes: &[u8]) -> bool {
    bytes.starts_with(&ELF_HEADER[..4])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_program_is_known_by_its_bytes_alone() {
        let release = Release::parse("3.3.11").expect("it was made");
        let file = ProgramFile { name: "etcd".into(), release };
        assert_eq!(ProgramFile::from_bytes(&file.to_bytes()), Some(file.clone()));
        let torn = &file.to_bytes()[..40];
        assert_eq!((ProgramFile::from_bytes(torn), is_foreign_program(torn)), (None, true));
        assert!(!is_foreign_program(b"#!/bin/sh\n"));
    }
}
