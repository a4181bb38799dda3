//! Reads an author's directory, zip file or single file.

use std::path::Path;
use std::time::SystemTime;
use std::{fmt, fs, io};

use anyhow::{Context, Result};
use lesson::Sources;
use lesson_files::{CourseError, CourseFiles, Limits, PAGE_LIMITS, is_hidden};
use site::names::hashed_name;

/// Enough for `exams/cka/backup/images/dark/`. It also ends a loop of symbolic links.
const DEPTH_MAX: usize = 5;

/// Far more than the page takes. They only end the reading of a directory that was named by mistake.
const LIMITS: Limits = Limits { files: 100_000, bytes: 1 << 30 };

/// A file that can be part of a lesson. Two listings differ if a file has changed.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SourceFile {
    /// Relative to the lessons directory, with `/` as the separator.
    path: String,
    size_bytes: u64,
    modified: Option<SystemTime>,
}

/// Lists the files that [`read`] may read.
///
/// # Errors
/// `root` cannot be read.
pub fn list(root: &Path) -> Result<Vec<SourceFile>> {
    let mut files = walk(root)?;
    files.retain(|file| root.is_file() || Sources::may_read(&file.path));
    Ok(files)
}

/// Lists all files that are not hidden. A directory that cannot be entered is listed like a file.
fn walk(root: &Path) -> Result<Vec<SourceFile>> {
    let describe = |path: String, file: &Path| {
        let metadata = fs::metadata(file).ok();
        let size_bytes = metadata.as_ref().map_or(0, fs::Metadata::len);
        SourceFile { path, size_bytes, modified: metadata.and_then(|it| it.modified().ok()) }
    };
    if let Some(name) = root.file_name().filter(|_| root.is_file()) {
        return Ok(vec![describe(name.to_string_lossy().into(), root)]);
    }
    let mut files = Vec::new();
    let top = fs::read_dir(root).with_context(|| root.display().to_string())?;
    let mut dirs = vec![(String::new(), top)];
    while let Some((dir, entries)) = dirs.last_mut() {
        let Some(Ok(entry)) = entries.next() else {
            dirs.pop();
            continue;
        };
        let path = format!("{dir}{}", entry.file_name().to_string_lossy());
        if is_hidden(&path) {
            continue;
        }
        match fs::read_dir(entry.path()) {
            Ok(entries) if dirs.len() <= DEPTH_MAX => dirs.push((format!("{path}/"), entries)),
            _ if entry.path().is_file() => files.push(describe(path, &entry.path())),
            _ => files.push(describe(format!("{path}/"), &entry.path())),
        }
    }
    files.sort();
    Ok(files)
}

#[derive(Debug)]
enum ReadError {
    Course(CourseError),
    ImageTooLarge,
    Io(io::Error),
}

impl From<CourseError> for ReadError {
    fn from(error: CourseError) -> ReadError {
        ReadError::Course(error)
    }
}

impl fmt::Display for ReadError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Course(CourseError::TooLarge) => write!(f, "the course is too large: {LIMITS}"),
            Self::Course(CourseError::TextTooLarge) => {
                f.write_str("a text file may have at most 16 MiB")
            }
            Self::Course(CourseError::BadArchive) => {
                f.write_str("not a zip file, or it is damaged or has a password")
            }
            Self::ImageTooLarge => {
                write!(f, "an image may have at most {} MB", lesson::IMAGE_MB_MAX)
            }
            Self::Io(error) => error.fmt(f),
        }
    }
}

impl std::error::Error for ReadError {}

/// Reads a directory, a zip file or a single puzzle.
///
/// # Errors
/// `root` or one of the files cannot be read.
pub fn read(root: &Path) -> Result<Sources> {
    Ok(collect(root, LIMITS)?.to_sources(&hashed_name))
}

/// Whether the page would refuse the course as too large. A site that is exported has no such limit.
pub fn exceeds_page_limits(root: &Path) -> bool {
    collect(root, PAGE_LIMITS).is_err_and(|error| {
        matches!(error.downcast_ref(), Some(ReadError::Course(CourseError::TooLarge)))
    })
}

fn collect(root: &Path, limits: Limits) -> Result<CourseFiles> {
    let mut course = CourseFiles::new(limits);
    let is_archive =
        root.is_file() && root.extension().is_some_and(|it| it.eq_ignore_ascii_case("zip"));
    for SourceFile { path, size_bytes, .. } in walk(root)? {
        let file = if root.is_file() { root.into() } else { root.join(&path) };
        let read = || fs::read(&file).map_err(ReadError::Io);
        let result = match size_bytes {
            // A smaller image is reported only if a text refers to it.
            size if size > LIMITS.bytes as u64
                && lesson::is_image(&path)
                && Sources::may_read(&path) =>
            {
                Err(ReadError::ImageTooLarge)
            }
            _ if !is_archive => course.add(&path, size_bytes, read),
            size if size > limits.bytes as u64 => Err(CourseError::TooLarge.into()),
            _ => read().and_then(|bytes| Ok(course.add_archive(&path, &bytes)?)),
        };
        result.with_context(|| file.display().to_string())?;
    }
    Ok(course)
}
