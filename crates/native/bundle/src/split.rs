//! `ui.wasm` in two: what a first paint needs, and what comes later.
//!
//! The page marks the place (`web/src/components/later.rs`), the linker leaves in the module who refers to whom,
//! and `wasm_split_cli_support` follows that: what is reached from the mark alone goes into `later.wasm`. Both
//! have one memory and one table of functions, so a call from one into the other goes through that table.
//!
//! The library would have a script beside the two that imports the page's own. Here the glue holds the loader
//! itself (`later.js`): names are hashes of contents, so that no two files can name each other, and a host that
//! serves wasm as another type is not a reason to stop.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, anyhow};
use wasm_split_cli_support::{Options, transform};
use wasmparser::{Parser, Payload};
use xtask::workspace::Workspace;

use crate::snip::put_section;

/// The second module, as the page fetches it.
pub(crate) const LATER: &str = "later.wasm";
/// What the first one imports the loader from.
const LINK: &str = "./later.js";
/// Stands in the glue for that.
const LOADER: &str = include_str!("later.js");

/// Cuts the compiled module in two: the path of the first, which wasm-bindgen still has to see, and the second.
///
/// # Errors
/// When the module was compiled without the feature `split`, or without what the linker knows.
pub(crate) fn split(input: &Path, workspace: &Workspace) -> Result<(PathBuf, Vec<u8>)> {
    let dir = workspace.scratch("split");
    let _ = fs::remove_dir_all(&dir);
    let (first, compiled) = (dir.join("ui.wasm"), fs::read(input)?);
    let mut options = Options::new(&compiled);
    (options.output_dir, options.main_out_path, options.link_name) = (&dir, &first, LINK);
    let made = transform(options).map_err(|error| anyhow!("cannot split ui.wasm: {error:#}"))?;
    let second = made.split_modules.first().context("nothing in ui.wasm is marked for later")?;
    let second = without_names(&fs::read(second)?)?;
    Ok((first, second))
}

/// Puts the loader into wasm-bindgen's glue.
///
/// # Errors
/// When the glue does not import it, or not as it used to.
pub(crate) fn with_loader(glue: &str) -> Result<String> {
    let is_import = |line: &&str| line.starts_with("import * as ") && line.contains(LINK);
    let line = glue.lines().find(is_import).context("the glue imports no loader")?;
    let name = line.split(' ').nth(3).context("the glue's import has no name")?;
    Ok(glue.replacen(line, &LOADER.replace("LATER", name), 1))
}

/// Without names of functions, which a release build has nowhere.
fn without_names(wasm: &[u8]) -> Result<Vec<u8>> {
    let mut out = wasm[..8].to_vec();
    for payload in Parser::new(0).parse_all(wasm) {
        let payload = payload?;
        if let (false, Some((id, range))) =
            (matches!(payload, Payload::CustomSection(_)), payload.as_section())
        {
            put_section(&mut out, id, &wasm[range]);
        }
    }
    Ok(out)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_loader_takes_the_import_s_place() {
        let glue =
            "import * as import1 from \"./later.js\"\n\nimports = { \"./later.js\": import1 };\n";
        let with = with_loader(glue).unwrap();
        assert!(with.contains("const import1 = {") && !with.contains("LATER"), "{with}");
        assert!(with.ends_with("imports = { \"./later.js\": import1 };\n"), "{with}");
        assert!(with_loader("let wasm;").is_err());
    }
}
