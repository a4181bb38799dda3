//! Collects an author's files and unpacks zip files, within limits.

use std::collections::BTreeMap;
use std::fmt;

use lesson::Sources;
use zip_files::Archive;

/// For each file that may be read, this many others may be named.
const NAMES_PER_FILE: usize = 10;
/// Compiling a text takes many times its size in memory.
const TEXT_BYTES_MAX: u64 = 16 << 20;

/// The most that the page takes of a course. The bundler copies it into `web/course-check.js`.
pub const PAGE_LIMITS: Limits = Limits { files: 2000, bytes: 20 << 20 };

/// For the files that a course may use, all together. A zip file has the same limit.
#[derive(Clone, Copy, Debug)]
pub struct Limits {
    pub files: usize,
    pub bytes: usize,
}

impl fmt::Display for Limits {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "it may have at most {} files and {} MB in all", self.files, self.bytes >> 20)
    }
}

#[derive(Debug, PartialEq, Eq)]
pub enum CourseError {
    TooLarge,
    TextTooLarge,
    BadArchive,
}

pub struct CourseFiles {
    /// Only the files that a course may use have their content.
    files: BTreeMap<String, Option<Vec<u8>>>,
    names_max: usize,
    files_left: usize,
    bytes_left: u64,
}

impl CourseFiles {
    pub fn new(limits: Limits) -> CourseFiles {
        CourseFiles {
            files: BTreeMap::new(),
            names_max: limits.files.saturating_mul(NAMES_PER_FILE),
            files_left: limits.files,
            bytes_left: limits.bytes as u64,
        }
    }

    /// Adds a file. `read` is called only if a course may use it.
    ///
    /// # Errors
    /// A limit is exceeded, or `read` fails.
    pub fn add<E: From<CourseError>>(
        &mut self,
        path: &str,
        size_bytes: u64,
        read: impl FnOnce() -> Result<Vec<u8>, E>,
    ) -> Result<(), E> {
        if is_hidden(path) {
            return Ok(());
        }
        if self.files.len() >= self.names_max {
            return Err(CourseError::TooLarge.into());
        }
        let mut content = None;
        if Sources::may_read(path) {
            self.files_left = self.files_left.checked_sub(1).ok_or(CourseError::TooLarge)?;
            self.bytes_left =
                self.bytes_left.checked_sub(size_bytes).ok_or(CourseError::TooLarge)?;
            let is_text = [".md", ".toml"].iter().any(|it| path.to_lowercase().ends_with(it));
            if is_text && size_bytes > TEXT_BYTES_MAX {
                return Err(CourseError::TextTooLarge.into());
            }
            content = Some(read()?);
        }
        // Two archives, or one that was appended to, can hold the same path.
        let mut path = path.to_string();
        while self.files.contains_key(&path) {
            path.push('~');
        }
        self.files.insert(path, content);
        Ok(())
    }

    /// Adds the files of a zip archive. If there are files already, they go into a directory with the
    /// archive's name. A false size cannot get around the limits, because no more is unpacked.
    ///
    /// # Errors
    /// A limit is exceeded, or the archive cannot be read.
    pub fn add_archive(&mut self, name: &str, bytes: &[u8]) -> Result<(), CourseError> {
        let stem = name.rsplit_once('.').map_or(name, |(stem, _)| stem);
        let dir = if self.files.is_empty() { String::new() } else { format!("{stem}/") };
        let archive = Archive::open(bytes).or(Err(CourseError::BadArchive))?;
        for file in archive.files() {
            let file = file.or(Err(CourseError::BadArchive))?;
            let path = format!("{dir}{}", file.path.trim_start_matches("./"));
            self.add(&path, file.size_bytes(), || file.unpack().or(Err(CourseError::BadArchive)))?;
        }
        Ok(())
    }

    /// The paths and contents of the files that a course may use.
    pub fn contents(&self) -> impl Iterator<Item = (&str, &[u8])> {
        self.files.iter().filter_map(|(path, bytes)| Some((path.as_str(), bytes.as_deref()?)))
    }

    /// `name` is as for [`Sources::add`].
    pub fn to_sources(&self, name: &dyn Fn(&str, &[u8]) -> String) -> Sources {
        Sources::from_author_files(&self.files, name)
    }
}

/// Whether a file manager, an archiver or a package manager made the file, and not the author.
pub fn is_hidden(path: &str) -> bool {
    let made = ["node_modules", "__MACOSX", "Thumbs.db", "desktop.ini"];
    path.split('/').any(|part| part.starts_with('.') || made.contains(&part))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn count_unread(paths: &str) -> Result<usize, CourseError> {
        let mut files = CourseFiles::new(Limits { files: 3, bytes: 100 });
        paths.split(',').try_for_each(|path| files.add(path, 1, || Ok(Vec::new())))?;
        Ok(files.to_sources(&|name, _| name.into()).unread.len())
    }

    /// The page's sentence is translated as a whole, so it cannot take the numbers from here.
    #[test]
    fn the_page_states_its_limits() {
        let Limits { files, bytes } = PAGE_LIMITS;
        let sentence = format!("A course can have {files} files and {} MB in all", bytes >> 20);
        let script = include_str!("../../../../web/course-check.js");
        assert!(script.replace(",000", "000").contains(&sentence));
    }

    #[test]
    fn a_text_over_the_limit_is_refused() {
        let add = |size| CourseFiles::new(PAGE_LIMITS).add("a/en.md", size, || Ok(Vec::new()));
        assert_eq!(
            [add(TEXT_BYTES_MAX), add(TEXT_BYTES_MAX + 1)],
            [Ok(()), Err(CourseError::TextTooLarge)]
        );
    }

    #[test]
    fn only_readable_files_count_towards_the_limits_and_hidden_ones_are_not_named() {
        assert_eq!(count_unread("a/lesson.toml,__MACOSX/a/._en.md,.git/index.toml,../x"), Ok(0));
        assert_eq!(count_unread("a/lesson.toml,a/1.mp4,a/2.mp4,a/3.mp4,a/lesson.toml"), Ok(4));
        assert_eq!(count_unread("a/en.md,b/en.md,c/en.md,d/en.md"), Err(CourseError::TooLarge));
        assert_eq!(
            CourseFiles::new(Limits { files: 3, bytes: 100 }).add_archive("a.zip", b""),
            Err(CourseError::BadArchive)
        );
    }
}
