//! The release archives: the page for a static host, and an npm package that serves it.

use std::fs::{self, File};
use std::path::Path;

use anyhow::{Context, Result};
use flate2::Compression;
use flate2::write::GzEncoder;
use tar::{Builder, Header};
use xtask::workspace::files_below;

/// The release that the archives are named for.
const VERSION: &str = env!("CARGO_PKG_VERSION");
/// The npm package's files other than the page.
const NPM_FILES: [&str; 3] = ["package.json", "etcd-lab.js", "README.md"];
/// The version placeholder in [`NPM_FILES`].
const VERSION_PLACE: &str = "0.0.0";

/// Writes both archives of the release page into `out`.
///
/// # Errors
/// When a file cannot be read or written.
pub fn package(root: &Path, page: &Path, out: &Path) -> Result<()> {
    fs::create_dir_all(out)?;
    let licence = fs::read(root.join("LICENSE"))?;
    let sources = root.join("web/package");

    let mut site = Archive::new(out, format!("etcd-lab-{VERSION}-site.tar.gz"))?;
    site.add("etcd-lab/LICENSE", &licence)?;
    site.add("etcd-lab/HOSTING.txt", &fs::read(sources.join("HOSTING.txt"))?)?;
    site.add_page("etcd-lab", page, |_| true)?;
    site.finish()?;

    let mut npm = Archive::new(out, format!("etcd-lab-{VERSION}.tgz"))?;
    npm.add("package/LICENSE", &licence)?;
    for name in NPM_FILES {
        let text = fs::read_to_string(sources.join(name))?.replace(VERSION_PLACE, VERSION);
        npm.add(&format!("package/{name}"), text.as_bytes())?;
    }
    // Omit compressed copies: sites that use the package compress for themselves, and loopback
    // needs no compression.
    npm.add_page("package/site", page, |name| !name.ends_with(".br") && !name.ends_with(".gz"))?;
    npm.finish()
}

/// A reproducible compressed archive: its bytes depend only on its files.
struct Archive {
    builder: Builder<GzEncoder<File>>,
    path: std::path::PathBuf,
}

impl Archive {
    fn new(out: &Path, name: String) -> Result<Archive> {
        let path = out.join(name);
        let file =
            File::create(&path).with_context(|| format!("cannot make {}", path.display()))?;
        Ok(Archive { builder: Builder::new(GzEncoder::new(file, Compression::best())), path })
    }

    fn add(&mut self, name: &str, bytes: &[u8]) -> Result<()> {
        let mut header = Header::new_gnu();
        header.set_size(bytes.len() as u64);
        header.set_mode(if name.ends_with("/etcd-lab.js") { 0o755 } else { 0o644 });
        Ok(self.builder.append_data(&mut header, name, bytes)?)
    }

    fn add_page(&mut self, folder: &str, page: &Path, wanted: fn(&str) -> bool) -> Result<()> {
        for path in files_below(page)? {
            let name = path.strip_prefix(page)?.to_string_lossy().replace('\\', "/");
            if wanted(&name) {
                self.add(&format!("{folder}/{name}"), &fs::read(&path)?)?;
            }
        }
        Ok(())
    }

    fn finish(self) -> Result<()> {
        self.builder.into_inner()?.finish()?.sync_all()?;
        println!("   {} ({} bytes)", self.path.display(), fs::metadata(&self.path)?.len());
        Ok(())
    }
}
