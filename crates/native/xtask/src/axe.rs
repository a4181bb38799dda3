//! Fetches axe-core, the accessibility checker that the browser tests inject into the page. It is
//! by Deque, under the MPL 2.0. It comes from npm, is used only by tests, and is not shipped with
//! the lab.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, ensure};
use sha2::{Digest, Sha256};

use crate::process::{capture_stdout, is_on_path, npm};

/// Passes the script's path to the tests. Without it, the tests that need it are reported as
/// skipped.
pub const VARIABLE: &str = "ETCD_LAB_AXE";

const VERSION: &str = "4.14.1";
/// Checksum of `axe.min.js` in that version.
const SHA256: &str = "29348999450cdf2849a8e70b7912fc2da85a849da39c0d0d5394f51d4a9ed95c";

/// Returns the path of the script in `dir`, fetching it if necessary. If npm is missing or the
/// fetch fails, prints a notice and returns `None`.
///
/// # Errors
/// If the script cannot be read or has the wrong checksum.
pub fn find_or_fetch(dir: &Path) -> Result<Option<PathBuf>> {
    let script = dir.join(format!("axe-{VERSION}.min.js"));
    if !script.is_file() {
        if !is_on_path("npm") {
            println!("   left out: npm, which axe-core comes from, is not installed");
            return Ok(None);
        }
        if let Err(error) = fetch(dir, &script) {
            println!("   left out: {error:#}");
            return Ok(None);
        }
    }
    let bytes = std::fs::read(&script).with_context(|| script.display().to_string())?;
    let sum: String = Sha256::digest(&bytes).iter().map(|byte| format!("{byte:02x}")).collect();
    ensure!(sum == SHA256, "{} is not axe-core {VERSION}: please remove it", script.display());
    println!("   axe-core {VERSION}");
    Ok(Some(script))
}

fn fetch(dir: &Path, script: &Path) -> Result<()> {
    std::fs::create_dir_all(dir)?;
    let package = format!("axe-core@{VERSION}");
    capture_stdout(npm().args(["pack", "--silent", &package]).current_dir(dir))?;
    let archive = format!("axe-core-{VERSION}.tgz");
    capture_stdout(Command::new("tar").args(["xzf", &archive]).current_dir(dir))?;
    std::fs::rename(dir.join("package/axe.min.js"), script)?;
    std::fs::remove_dir_all(dir.join("package"))?;
    std::fs::remove_file(dir.join(archive))?;
    Ok(())
}
