//! `cargo xtask gallery`: runs all cases of the browser test in `tests/tests/gallery/`.

use anyhow::Result;
use test_support::SAMPLE_STEP_VARIABLE;

use crate::browser;
use crate::check::DIST_VARIABLE;
use crate::page::{BuildMode, build};
use crate::process::run;
use crate::soak::test_command;
use crate::workspace::Workspace;

/// Names the directory for the screenshots and contact sheets.
pub const DIR_VARIABLE: &str = "ETCD_LAB_GALLERY";
/// Holds the words that the name of a case must contain.
pub const FILTER_VARIABLE: &str = "ETCD_LAB_GALLERY_FILTER";

/// # Errors
/// If the page cannot be built, or a case has a fault.
pub fn check(workspace: &Workspace, words: &[&str]) -> Result<()> {
    browser::ensure_installed()?;
    let page = workspace.scratch_path("test");
    build(workspace, BuildMode::Test, &page)?;
    run(test_command(workspace, "browser")?
        .arg("gallery::")
        .env(DIST_VARIABLE, page)
        .env(SAMPLE_STEP_VARIABLE, "1")
        .env(DIR_VARIABLE, workspace.scratch_path("gallery"))
        .env(FILTER_VARIABLE, words.join(" ")))
}
