//! Reads zip archives, including Word and OpenDocument files, which are zip archives of XML.

use miniz_oxide::inflate::decompress_to_vec_with_limit;
use rawzip::{CompressionMethod, ZipArchive, ZipFileHeaderRecord, ZipSliceArchive};

use super::{DEPTH_MAX, Entry, Reader, failure, join_path};
use crate::DecodeError;

/// A file that only a document has, and the file with that document's text.
const DOCUMENTS: [(&str, &str); 2] =
    [("[Content_Types].xml", "word/document.xml"), ("mimetype", "content.xml")];

pub(super) fn is_zip(bytes: &[u8]) -> bool {
    bytes.starts_with(b"PK\x03\x04") || bytes.starts_with(b"PK\x05\x06")
}

impl Reader {
    pub(super) fn read_zip(
        &mut self,
        path: &str,
        bytes: &[u8],
        depth: usize,
    ) -> Result<Vec<Entry>, DecodeError> {
        if depth >= DEPTH_MAX {
            return Err(DecodeError::NestedTooDeeply);
        }
        let archive = ZipArchive::from_slice(bytes).map_err(|_| DecodeError::DamagedArchive)?;
        let find = |name: &str| {
            let mut files = archive.entries().flatten();
            files.find(|file| file.file_path().as_bytes() == name.as_bytes())
        };
        if let Some((_, text)) = DOCUMENTS.iter().find(|(marker, _)| find(marker).is_some()) {
            let xml = self.extract(&archive, &find(text).ok_or(DecodeError::NotAResult)?)?;
            return Ok(self.read_text(path, &xml));
        }
        let mut entries = Vec::new();
        for file in archive.entries() {
            let Ok(file) = file else {
                entries.extend(failure(path, DecodeError::DamagedArchive));
                break;
            };
            let name = primitives::text::decode_zip_path(file.file_path().as_bytes());
            if name.ends_with('/') || is_file_manager_metadata(&name) {
                continue;
            }
            if !self.take_entry() {
                break;
            }
            let path = join_path(path, &name);
            entries.extend(match self.extract(&archive, &file) {
                Ok(bytes) => self.read_file(&path, &bytes, depth + 1),
                Err(error) => failure(&path, error),
            });
        }
        Ok(entries)
    }

    /// Never unpacks more than the declared size, so a false size cannot get around the limits.
    fn extract(
        &mut self,
        archive: &ZipSliceArchive<&[u8]>,
        file: &ZipFileHeaderRecord<'_>,
    ) -> Result<Vec<u8>, DecodeError> {
        if file.flags().is_encrypted() {
            return Err(DecodeError::Encrypted);
        }
        let entry = archive.get_entry(file.wayfinder()).map_err(|_| DecodeError::DamagedArchive)?;
        let size = file.uncompressed_size_hint();
        // The packed size counts too, because many entries can point at the same data.
        self.take_bytes(size.max(file.compressed_size_hint()))?;
        let bytes = match file.compression_method() {
            CompressionMethod::STORE => Some(entry.data().to_vec()),
            CompressionMethod::DEFLATE => {
                decompress_to_vec_with_limit(entry.data(), size as usize).ok()
            }
            _ => return Err(DecodeError::UnsupportedArchive),
        };
        bytes
            .filter(|bytes| rawzip::crc32(bytes) == file.crc32())
            .ok_or(DecodeError::DamagedArchive)
    }
}

fn is_file_manager_metadata(path: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or(path);
    name.starts_with("._") || [".DS_Store", "Thumbs.db", "desktop.ini"].contains(&name)
}
