//! Collects a course's files within limits, and finds the lessons directory among them.

use std::collections::BTreeMap;

use lesson::Sources;
use miniz_oxide::inflate::decompress_to_vec_with_limit;
use rawzip::{CompressionMethod, ZipArchive};

pub(crate) const INDEX: &str = "index.toml";
const MANIFEST: &str = "lesson.toml";
/// The id of a lesson whose files arrive without their directory.
const DEFAULT_ID: &str = "lesson";

#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Error {
    TooLarge,
    BadArchive,
    NoLessons,
}

pub(crate) struct CourseFiles {
    files: BTreeMap<String, Vec<u8>>,
    files_left: usize,
    bytes_left: u64,
}

impl CourseFiles {
    pub(crate) fn new(files_max: usize, bytes_max: usize) -> CourseFiles {
        CourseFiles { files: BTreeMap::new(), files_left: files_max, bytes_left: bytes_max as u64 }
    }

    pub(crate) fn add(&mut self, path: &str, bytes: Vec<u8>) -> Result<(), Error> {
        if path.to_ascii_lowercase().ends_with(".zip") {
            return self.add_archive(&bytes);
        }
        if is_candidate(path) {
            self.reserve(bytes.len() as u64)?;
            self.files.insert(path.into(), bytes);
        }
        Ok(())
    }

    fn reserve(&mut self, bytes: u64) -> Result<(), Error> {
        self.files_left = self.files_left.checked_sub(1).ok_or(Error::TooLarge)?;
        self.bytes_left = self.bytes_left.checked_sub(bytes).ok_or(Error::TooLarge)?;
        Ok(())
    }

    /// Never unpacks more than the declared size, so a false size cannot get around the limits.
    fn add_archive(&mut self, bytes: &[u8]) -> Result<(), Error> {
        let archive = ZipArchive::from_slice(bytes).map_err(|_| Error::BadArchive)?;
        for header in archive.entries() {
            let header = header.map_err(|_| Error::BadArchive)?;
            let path = String::from_utf8_lossy(header.file_path().as_bytes()).replace('\\', "/");
            let path = path.trim_start_matches("./");
            if !is_candidate(path) {
                continue;
            }
            let size = header.uncompressed_size_hint();
            self.reserve(size.max(header.compressed_size_hint()))?;
            let entry = archive.get_entry(header.wayfinder()).map_err(|_| Error::BadArchive)?;
            let content = match header.compression_method() {
                CompressionMethod::STORE => Some(entry.data().to_vec()),
                CompressionMethod::DEFLATE => {
                    decompress_to_vec_with_limit(entry.data(), size as usize).ok()
                }
                _ => None,
            };
            let content = content.filter(|content| rawzip::crc32(content) == header.crc32());
            self.files.insert(path.into(), content.ok_or(Error::BadArchive)?);
        }
        Ok(())
    }

    /// The outermost directory with a file of that name, with its trailing slash.
    fn find_directory(&self, name: &str) -> Option<&str> {
        let dirs = self.files.keys().filter_map(|path| path.strip_suffix(name));
        dirs.filter(|dir| dir.is_empty() || dir.ends_with('/'))
            .min_by_key(|dir| dir.matches('/').count())
    }

    /// Without an index, the lessons form one track. `name` is as for [`Sources::add`].
    pub(crate) fn to_sources(
        &self,
        name: &dyn Fn(&str, &[u8]) -> String,
    ) -> Result<Sources, Error> {
        let mut prefix = String::new();
        let root = match (self.find_directory(INDEX), self.find_directory(MANIFEST)) {
            (Some(root), _) => root,
            (None, Some(dir)) => {
                let id = dir.rsplit('/').nth(1).unwrap_or_default();
                if is_id(id) {
                    &dir[..dir.len() - id.len() - 1]
                } else {
                    prefix = format!("{DEFAULT_ID}/");
                    dir
                }
            }
            (None, None) => return Err(Error::NoLessons),
        };
        let mut sources = Sources::default();
        for (path, bytes) in &self.files {
            let path = path.strip_prefix(root).map(|path| format!("{prefix}{path}"));
            if let Some(path) = path.filter(|path| Sources::is_lesson_file(path)) {
                sources.add(&path, bytes.clone(), name);
            }
        }
        if !sources.has_text(INDEX) {
            let ids = sources.texts().filter_map(|(path, _)| path.strip_suffix("/lesson.toml"));
            let ids: Vec<&str> = ids.filter(|id| is_id(id)).collect();
            let title = "{ en = 'Lessons', de = 'Lektionen' }";
            let index = format!("[[track]]\nid = 'course'\ntitle = {title}\nlessons = {ids:?}\n");
            sources.add_text(INDEX, &index);
        }
        Ok(sources)
    }
}

fn is_id(name: &str) -> bool {
    !name.is_empty()
        && name.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-' | b'_'))
}

/// Whether the file can be part of a lesson, wherever the lessons directory turns out to be.
fn is_candidate(path: &str) -> bool {
    let is_hidden = |part: &str| part.starts_with('.') || part == "node_modules";
    let name = path.rsplit('/').next().unwrap_or(path);
    let fits = |dir: &&str| Sources::is_lesson_file(&format!("{dir}/{name}"));
    !path.split('/').any(is_hidden) && [DEFAULT_ID, "scenes", "fixtures"].iter().any(fits)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(paths: &str) -> Result<String, Error> {
        let mut files = CourseFiles::new(3, 100);
        paths.split(',').try_for_each(|path| files.add(path, Vec::new()))?;
        let sources = files.to_sources(&|name, _| name.into())?;
        Ok(Vec::from_iter(sources.texts().map(|(path, _)| path)).join(","))
    }

    #[test]
    fn the_lessons_are_found_wherever_they_are() {
        for (paths, expected) in [
            ("My course/index.toml,My course/a/en.md,other/b/en.md", Ok("a/en.md,index.toml")),
            ("x/a/lesson.toml,x/b/lesson.toml", Ok("a/lesson.toml,b/lesson.toml,index.toml")),
            (
                "a/lesson.toml,__MACOSX/a/._en.md,.git/index.toml,a/talk.mp4",
                Ok("a/lesson.toml,index.toml"),
            ),
            ("lesson.toml,en.md", Ok("index.toml,lesson/en.md,lesson/lesson.toml")),
            ("Week 1/lesson.toml", Ok("index.toml,lesson/lesson.toml")),
            ("../index.toml,myindex.toml", Err(Error::NoLessons)),
            ("a/en.md,b/en.md,c/en.md,d/en.md", Err(Error::TooLarge)),
            ("empty.ZIP", Err(Error::BadArchive)),
        ] {
            assert_eq!(found(paths), expected.map(String::from), "{paths}");
        }
    }
}
