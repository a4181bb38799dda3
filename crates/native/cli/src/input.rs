//! Reads the user's files within a limit, so that a file named by mistake is refused at once.

use std::fs::File;
use std::io::Read;
use std::path::Path;

use anyhow::{Context, Error, Result, anyhow};

/// For scripts, Markdown pages, scenes and recordings.
const TEXT_BYTES_MAX: usize = 16 << 20;

/// A file that is not in a known text encoding.
#[derive(Debug)]
pub(crate) struct NotText {
    name: String,
    cause: primitives::text::Misencoded,
}

impl std::fmt::Display for NotText {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(formatter, "{}:{}", self.name, self.cause)
    }
}

impl std::error::Error for NotText {}

/// Reads all of a source that may be endless. `name` is for the error.
pub(crate) fn read_bounded(name: &str, source: impl Read, bytes_max: usize) -> Result<Vec<u8>> {
    let mut bytes = Vec::new();
    let read = source.take(bytes_max as u64 + 1).read_to_end(&mut bytes);
    read.with_context(|| name.to_string())?;
    if bytes.len() > bytes_max { Err(too_large_error(name, bytes_max)) } else { Ok(bytes) }
}

pub(crate) fn read_file(path: impl AsRef<Path>, bytes_max: usize) -> Result<Vec<u8>> {
    let name = path.as_ref().display().to_string();
    let file = File::open(path).with_context(|| name.to_string())?;
    if file.metadata().is_ok_and(|metadata| metadata.len() > bytes_max as u64) {
        return Err(too_large_error(&name, bytes_max));
    }
    read_bounded(&name, file, bytes_max)
}

/// Reads and decodes a file, or standard input for `None`.
pub(crate) fn read_text(path: Option<&Path>) -> Result<String> {
    read_text_up_to(path, TEXT_BYTES_MAX)
}

pub(crate) fn read_text_up_to(path: Option<&Path>, bytes_max: usize) -> Result<String> {
    let name = path.map_or("standard input".into(), |path| path.display().to_string());
    let bytes = match path {
        Some(path) => read_file(path, bytes_max),
        None => read_bounded(&name, std::io::stdin(), bytes_max),
    };
    primitives::text::decode(&bytes?).map_err(|cause| Error::new(NotText { name, cause }))
}

fn too_large_error(name: &str, bytes_max: usize) -> Error {
    let (size, unit) =
        if bytes_max < 1 << 20 { (bytes_max >> 10, "KiB") } else { (bytes_max >> 20, "MiB") };
    anyhow!("{name}: the file is larger than the limit of {size} {unit}")
}
