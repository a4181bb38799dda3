//! Packs a lesson's files into a zip archive.

use crate::lesson_link::File;

pub fn write(files: &[File]) -> Vec<u8> {
    zip_files::write(
        files.iter().map(|(path, bytes)| (&path[..], &bytes[..], zip_files::FILE_MODE)),
    )
}
