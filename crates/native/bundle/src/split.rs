//! Splits `ui.wasm` into the code needed for first paint and the code loaded later.
//!
//! The page marks the split point (`web/src/page/lazy.rs`), the linker keeps the
//! relocations, and `wasm_split_cli_support` moves everything reachable only from that point into
//! `later.wasm`. The two modules share one memory and one function table, and calls between them go
//! through the table.
//!
//! The library would generate a separate loader script that imports the page's glue. Here the
//! loader (`later.js`) is inlined into the glue instead, because files with content-hashed names
//! cannot refer to each other. It also tolerates hosts that serve Wasm with the wrong MIME type.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, anyhow};
use wasm_split_cli_support::{Options, transform};
use xtask::workspace::Workspace;

use crate::snip::strip_custom_sections;

/// The second module, as the page fetches it.
pub(crate) const DEFERRED_MODULE: &str = "later.wasm";
/// The module from which the first half imports the loader.
const LINK: &str = "./later.js";
/// The code that replaces that import in the glue.
const LOADER: &str = include_str!("later.js");

/// Splits the compiled module. Returns the path of the first half, which still needs wasm-bindgen,
/// and the bytes of the second.
///
/// # Errors
/// When the module was compiled without the feature `split` or without relocations.
pub(crate) fn split(input: &Path, workspace: &Workspace) -> Result<(PathBuf, Vec<u8>)> {
    let dir = workspace.scratch_path("split");
    let _ = fs::remove_dir_all(&dir);
    let first = dir.join("ui.wasm");
    let compiled = fs::read(input)?;
    let mut options = Options::new(&compiled);
    (options.output_dir, options.main_out_path, options.link_name) = (&dir, &first, LINK);
    let halves = transform(options).map_err(|error| anyhow!("cannot split ui.wasm: {error:#}"))?;
    let second = halves.split_modules.first().context("nothing in ui.wasm is marked for later")?;
    let second = strip_custom_sections(&fs::read(second)?)?;
    Ok((first, second))
}

/// Inlines the loader into wasm-bindgen's glue.
///
/// # Errors
/// When the glue does not import the loader in the expected form.
pub(crate) fn inline_loader(glue: &str) -> Result<String> {
    let is_import = |line: &&str| line.starts_with("import * as ") && line.contains(LINK);
    let line = glue.lines().find(is_import).context("the glue imports no loader")?;
    let name = line.split(' ').nth(3).context("the glue's import has no name")?;
    Ok(glue.replacen(line, &LOADER.replace("LATER", name), 1))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_loader_takes_the_import_s_place() {
        let glue =
            "import * as import1 from \"./later.js\"\n\nimports = { \"./later.js\": import1 };\n";
        let with = inline_loader(glue).unwrap();
        assert!(with.contains("const import1 = {") && !with.contains("LATER"), "{with}");
        assert!(with.ends_with("imports = { \"./later.js\": import1 };\n"), "{with}");
        assert!(inline_loader("let wasm;").is_err());
    }
}
