//! Finds and reads the files of a lessons directory.

use std::fs;
use std::path::Path;
use std::time::SystemTime;

use lesson::Sources;
use site::names::hashed_name;

/// Enough for `exams/cka/backup/images/dark/`. It also ends a loop of symbolic links.
const DEPTH_MAX: usize = 5;

/// A file that can be part of a lesson. Two listings differ if a file has changed.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SourceFile {
    /// Relative to the lessons directory, with `/` as the separator.
    path: String,
    size_bytes: u64,
    modified: Option<SystemTime>,
}

/// Lists the files below `root`, except hidden ones and those that no lesson can use.
///
/// # Errors
/// `root` cannot be read.
pub fn list(root: &Path) -> Result<Vec<SourceFile>, String> {
    let mut files = Vec::new();
    let mut dirs = vec![String::new()];
    while let Some(dir) = dirs.pop() {
        let entries = match fs::read_dir(root.join(&dir)) {
            Ok(entries) => entries,
            Err(error) if dir.is_empty() => return Err(format!("{}: {error}", root.display())),
            // If it holds a lesson, the compiler reports that lesson as missing.
            Err(_) => continue,
        };
        for entry in entries.flatten() {
            let (Ok(name), Ok(metadata)) =
                (entry.file_name().into_string(), fs::metadata(entry.path()))
            else {
                continue;
            };
            let path = format!("{dir}{name}");
            if name.starts_with('.') || name == "node_modules" {
                continue;
            } else if metadata.is_dir() && dir.matches('/').count() < DEPTH_MAX {
                dirs.push(format!("{path}/"));
            } else if metadata.is_file() && Sources::is_lesson_file(&path) {
                let size_bytes = metadata.len();
                let modified = metadata.modified().ok();
                files.push(SourceFile { path, size_bytes, modified });
            }
        }
    }
    files.sort();
    Ok(files)
}

/// Reads the files that [`list`] finds.
///
/// # Errors
/// `root` or one of the files cannot be read.
pub fn read(root: &Path) -> Result<Sources, String> {
    let mut sources = Sources::default();
    for file in list(root)? {
        let path = root.join(&file.path);
        let bytes = fs::read(&path).map_err(|error| format!("{}: {error}", path.display()))?;
        sources.add(&file.path, bytes, &hashed_name);
    }
    Ok(sources)
}
