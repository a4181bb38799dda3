//! Reads zip archives, including Word and OpenDocument files, which are zip archives of XML.

use zip_files::{Archive, File};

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
        let archive = Archive::open(bytes)?;
        let find = |name: &str| archive.files().flatten().find(|file| file.path == name);
        if let Some((_, text)) = DOCUMENTS.iter().find(|(marker, _)| find(marker).is_some()) {
            let xml = self.unpack(&find(text).ok_or(DecodeError::NotAResult)?)?;
            return Ok(self.read_text(path, &xml));
        }

        let mut entries = Vec::new();
        for file in archive.files() {
            let Ok(file) = file else {
                entries.extend(failure(path, DecodeError::DamagedArchive));
                break;
            };
            if is_file_manager_metadata(&file.path) {
                continue;
            }
            if !self.take_entry() {
                break;
            }
            let path = join_path(path, &file.path);
            entries.extend(match self.unpack(&file) {
                Ok(bytes) => self.read_file(&path, &bytes, depth + 1),
                Err(error) => failure(&path, error),
            });
        }
        Ok(entries)
    }

    fn unpack(&mut self, file: &File<'_>) -> Result<Vec<u8>, DecodeError> {
        self.take_bytes(file.size_bytes())?;
        Ok(file.unpack()?)
    }
}

impl From<zip_files::Error> for DecodeError {
    fn from(error: zip_files::Error) -> DecodeError {
        match error {
            zip_files::Error::Damaged => DecodeError::DamagedArchive,
            zip_files::Error::Encrypted => DecodeError::Encrypted,
            zip_files::Error::UnsupportedMethod => DecodeError::UnsupportedArchive,
        }
    }
}

fn is_file_manager_metadata(path: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or(path);
    name.starts_with("._") || [".DS_Store", "Thumbs.db", "desktop.ini"].contains(&name)
}
