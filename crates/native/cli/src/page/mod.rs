//! The built page as a set of files, with the built-in lessons, an author's own, or both.

pub(crate) mod export;
mod lessons;
pub(crate) mod preview;

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::io::Read;
use std::path::Path;
use std::sync::Arc;

use anyhow::{Context, Result, bail};
use clap::ValueHint;
use flate2::read::GzDecoder;
use site::{FileLookup, Pages};

pub(crate) use lessons::OwnLessons;

/// The page. Empty if the program was built in a checkout (see `build.rs`).
static PACKED: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/page.packed"));

const INDEX: &str = "index.html";
const SERVICE_WORKER: &str = "service-worker.js";

/// The files by name. Cloning does not copy their contents.
#[derive(Clone, Default)]
pub(crate) struct Page(BTreeMap<String, Content>);

#[derive(Clone)]
enum Content {
    Gzip(&'static [u8]),
    Plain(Arc<[u8]>),
}

/// Whether this program has an embedded page.
pub(crate) fn is_embedded() -> bool {
    !PACKED.is_empty()
}

#[derive(clap::Args)]
pub(crate) struct PageArgs {
    /// Use the lessons in DIR in place of the built-in ones
    #[arg(long, value_name = "DIR", value_hint = ValueHint::DirPath)]
    lessons: Option<String>,
    /// Add the lessons in DIR to the built-in ones
    #[arg(long, value_name = "DIR", value_hint = ValueHint::DirPath, conflicts_with = "lessons")]
    add_lessons: Option<String>,
    /// Use the built page in DIR in place of the embedded one
    #[arg(long, value_name = "DIR", value_hint = ValueHint::DirPath)]
    page: Option<String>,
}

impl PageArgs {
    pub(crate) fn page(&self) -> Result<Page> {
        Page::load(self.page.as_deref())
    }

    pub(crate) fn own_lessons(&self) -> Option<OwnLessons<'_>> {
        let dir = self.add_lessons.as_ref().or(self.lessons.as_ref())?;
        Some(OwnLessons { dir, keeps_built_in: self.add_lessons.is_some() })
    }
}

impl Page {
    /// The page in `dir`, or else the embedded one.
    pub(crate) fn load(dir: Option<&str>) -> Result<Page> {
        dir.map_or_else(Page::embedded, |dir| Page::read(Path::new(dir)))
    }

    pub(crate) fn embedded() -> Result<Page> {
        let files = site::packed::unpack(PACKED).context(
            "this program was built in a checkout, without the page.\n\
             In a checkout, run `cargo xtask serve` to build and serve the page, \
             or run `cargo xtask build` and add `--page dist`.",
        )?;
        Ok(Page(files.into_iter().map(|(name, gzip)| (name.into(), Content::Gzip(gzip))).collect()))
    }

    /// Precompressed copies are left out, because they would go stale.
    fn read(root: &Path) -> Result<Page> {
        if ![INDEX, SERVICE_WORKER].iter().all(|name| root.join(name).is_file()) {
            bail!("{} does not contain a built page", root.display());
        }
        let mut page = Page::default();
        let mut dirs = vec![String::new()];
        let mut read = || -> std::io::Result<()> {
            while let Some(dir) = dirs.pop() {
                for entry in std::fs::read_dir(root.join(&dir))? {
                    let entry = entry?;
                    let name = entry.file_name().to_string_lossy().into_owned();
                    if name.starts_with('.') || name.ends_with(".gz") || name.ends_with(".br") {
                        continue;
                    } else if entry.file_type()?.is_dir() {
                        dirs.push(format!("{dir}{name}/"));
                    } else {
                        page.insert(&format!("{dir}{name}"), std::fs::read(entry.path())?);
                    }
                }
            }
            Ok(())
        };
        read().with_context(|| root.display().to_string())?;
        Ok(page)
    }

    fn file_bytes(&self, name: &str) -> Option<Vec<u8>> {
        match self.0.get(name)? {
            Content::Plain(bytes) => Some(bytes.to_vec()),
            Content::Gzip(gzip) => {
                let mut bytes = Vec::new();
                GzDecoder::new(*gzip).read_to_end(&mut bytes).ok().map(|_| bytes)
            }
        }
    }

    fn file_text(&self, name: &str) -> Result<String> {
        let text = self.file_bytes(name).and_then(|bytes| String::from_utf8(bytes).ok());
        text.with_context(|| format!("the page's {name} is missing or damaged"))
    }

    /// Sets an attribute of the root element of `index.html`.
    fn set_root_attribute(&mut self, name: &str, value: &str) -> Result<()> {
        let mut html = self.file_text(INDEX)?;
        let opening = format!(" {name}=\"");
        // The page may be an earlier export.
        if let Some((before, rest)) = html.split_once(&opening) {
            html = format!("{before}{}", rest.split_once('"').unwrap_or_default().1);
        }
        self.insert(INDEX, html.replacen("<html", &format!("<html{opening}{value}\""), 1));
        Ok(())
    }

    fn insert(&mut self, name: &str, bytes: impl Into<Vec<u8>>) {
        self.0.insert(name.into(), Content::Plain(bytes.into().into()));
    }
}

impl Pages for Page {
    fn find(&self, name: &str, accepts: &dyn Fn(&str) -> bool) -> FileLookup {
        match self.0.get(name) {
            Some(Content::Gzip(gzip)) if accepts("gzip") => {
                FileLookup::File { coding: Some("gzip"), body: Cow::Borrowed(gzip) }
            }
            _ => self.file_bytes(name).map_or(FileLookup::NotFound, |body| FileLookup::File {
                coding: None,
                body: body.into(),
            }),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_client_without_gzip_gets_the_uncompressed_file() {
        use std::io::Write;
        let mut packer = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
        packer.write_all(b"<!doctype html>").unwrap();
        let content: &'static [u8] = packer.finish().unwrap().leak();
        let pages = Page(BTreeMap::from([("index.html".into(), Content::Gzip(content))]));
        for (gzip, wanted) in [(true, (Some("gzip"), content)), (false, (None, b"<!doctype html>"))]
        {
            match pages.find("index.html", &|coding| coding == "gzip" && gzip) {
                FileLookup::File { coding, body } => assert_eq!((coding, &*body), wanted),
                _ => panic!("index.html was not found"),
            }
        }
        assert!(matches!(pages.find("index.htm", &|_| true), FileLookup::NotFound));
    }
}
