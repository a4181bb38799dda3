//! Zip archives in memory: `rawzip` for the format, and `miniz_oxide` for the compression.

use std::io::Write;

use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::decompress_to_vec_with_limit;
use oem_cp::code_table::DECODING_TABLE_CP437;
use rawzip::time::UtcDateTime;
use rawzip::{
    CompressionMethod, DataDescriptorOutput, ZipArchive, ZipArchiveWriter, ZipFileHeaderRecord,
    ZipSliceArchive,
};

/// The permissions of an ordinary file.
pub const FILE_MODE: u32 = 0o644;
/// `S_IFREG`. Without it, pip ignores the permissions.
const REGULAR_FILE: u32 = 0o100_000;
/// 1 January 1980, the earliest date of the format.
const MODIFIED_S: i64 = 315_532_800;
const COMPRESSION_LEVEL: u8 = 6;

/// Why an archive, or a file in it, cannot be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Error {
    Damaged,
    Encrypted,
    /// It is neither stored nor deflated.
    UnsupportedMethod,
}

pub struct Archive<'a>(ZipSliceArchive<&'a [u8]>);

/// A file in an [`Archive`], not yet unpacked.
pub struct File<'a> {
    /// With `/` as the separator.
    pub path: String,
    archive: &'a Archive<'a>,
    header: ZipFileHeaderRecord<'a>,
}

impl<'a> Archive<'a> {
    /// # Errors
    /// The bytes have no central directory.
    pub fn open(bytes: &'a [u8]) -> Result<Archive<'a>, Error> {
        ZipArchive::from_slice(bytes).map(Archive).or(Err(Error::Damaged))
    }

    /// All entries but the directories.
    pub fn files(&self) -> impl Iterator<Item = Result<File<'_>, Error>> {
        let files = self.0.entries().map(|header| {
            let header = header.or(Err(Error::Damaged))?;
            Ok(File { path: decode_path(header.file_path().as_bytes()), archive: self, header })
        });
        files.filter(|file| !file.as_ref().is_ok_and(|file| file.path.ends_with('/')))
    }
}

impl File<'_> {
    /// The most that [`File::unpack`] reads or returns. The packed size counts too, because many
    /// entries can point at the same data.
    pub fn size_bytes(&self) -> u64 {
        self.header.uncompressed_size_hint().max(self.header.compressed_size_hint())
    }

    /// Never unpacks more than the declared size, so a false size cannot get around a limit.
    ///
    /// # Errors
    /// The file cannot be unpacked, or does not match its CRC.
    pub fn unpack(&self) -> Result<Vec<u8>, Error> {
        let File { archive, header, .. } = self;
        if header.flags().is_encrypted() {
            return Err(Error::Encrypted);
        }

        let packed = archive.0.get_entry(header.wayfinder()).or(Err(Error::Damaged))?.data();
        let size = header.uncompressed_size_hint() as usize;
        let bytes = match header.compression_method() {
            CompressionMethod::STORE => Some(packed.to_vec()),
            CompressionMethod::DEFLATE => decompress_to_vec_with_limit(packed, size).ok(),
            _ => return Err(Error::UnsupportedMethod),
        };
        bytes.filter(|bytes| rawzip::crc32(bytes) == header.crc32()).ok_or(Error::Damaged)
    }
}

/// A name that is not UTF-8 is in code page 437, as PKWARE's APPNOTE says in appendix D. The UTF-8
/// flag cannot decide, because macOS omits it.
fn decode_path(bytes: &[u8]) -> String {
    let path = match str::from_utf8(bytes) {
        Ok(path) => path.into(),
        Err(_) => oem_cp::decode_string_complete_table(bytes, &DECODING_TABLE_CP437),
    };
    path.replace('\\', "/")
}

/// Packs files, each with its path and its Unix permissions.
///
/// # Panics
/// A path is longer than 65,535 bytes.
pub fn write<'f>(files: impl IntoIterator<Item = (&'f str, &'f [u8], u32)>) -> Vec<u8> {
    let pack = || -> Result<Vec<u8>, rawzip::Error> {
        let mut archive = ZipArchiveWriter::new(Vec::new());
        for (path, bytes, mode) in files {
            let (mut entry, _) = archive
                .new_file(path)
                .compression_method(CompressionMethod::DEFLATE)
                .last_modified(UtcDateTime::from_unix(MODIFIED_S))
                .unix_permissions(REGULAR_FILE | mode)
                .start()?;
            entry.write_all(&compress_to_vec(bytes, COMPRESSION_LEVEL))?;
            entry.finish(DataDescriptorOutput::new(rawzip::crc32(bytes), bytes.len() as u64))?;
        }
        archive.finish()
    };
    pack().unwrap_or_else(|_| panic!("a path is too long for a zip file"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn written_files_are_read_again() {
        let files = [("a/Büro 键.md", &b"text"[..]), ("empty", b""), ("long", &[7; 100_000])];
        let bytes = write(files.map(|(path, bytes)| (path, bytes, FILE_MODE)));

        let archive = Archive::open(&bytes).unwrap();
        let read = archive.files().flatten().map(|it| (it.path.clone(), it.unpack().unwrap()));
        assert_eq!(Vec::from_iter(read), files.map(|(path, bytes)| (path.into(), bytes.into())));
    }

    #[test]
    fn a_program_is_stored_as_a_regular_file_that_can_be_run() {
        let bytes = write([("program", &b""[..], 0o755)]);
        let archive = Archive::open(&bytes).unwrap();
        let file = archive.files().next().unwrap().unwrap();
        assert_eq!(file.header.external_attributes() >> 16, 0o100_755);
    }

    #[test]
    fn paths_are_utf8_or_code_page_437() {
        assert_eq!(decode_path(b"B\x81ro\\Ma\xe1\xff"), "Büro/Maß\u{a0}");
        assert_eq!(decode_path("Büro/键".as_bytes()), "Büro/键");
    }
}
