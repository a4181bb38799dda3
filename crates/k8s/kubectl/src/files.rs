//! File access with the error messages of Go's `os` package.

use posix::{FsError, Kind, Process};

use crate::generate::FileReader;

/// The C library's error message with a lower-case first letter, as in Go.
pub(crate) fn go_error(error: FsError) -> String {
    let mut letters = error.chars();
    match letters.next() {
        Some(first) => first.to_lowercase().chain(letters).collect(),
        None => String::new(),
    }
}

/// The files of a process.
pub(crate) struct ProcessFiles<'p>(pub(crate) &'p Process);

impl FileReader for ProcessFiles<'_> {
    fn read(&self, path: &str) -> Result<Vec<u8>, String> {
        self.0.files().read(&self.0.absolute_path(path)).map_err(go_error)
    }

    fn list(&self, path: &str) -> Option<Vec<String>> {
        let files = self.0.files();
        let dir = self.0.absolute_path(path);
        if !files.is_dir(&dir) {
            return None;
        }
        let is_file = |name: &posix::ByteString| {
            matches!(files.kind(&posix::path::join(&dir, name)), Ok(Kind::File(_)))
        };
        Some(
            files
                .list(&dir)
                .ok()?
                .into_iter()
                .filter(is_file)
                .map(|name| name.into_text())
                .collect(),
        )
    }
}
