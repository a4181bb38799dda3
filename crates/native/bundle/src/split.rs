//! Splits `ui.wasm` into the code needed for first paint and the code loaded later.
//!
//! The page marks the split points (`web/src/page/lazy.rs`, `web/src/inside/mod.rs`), the linker
//! keeps the relocations, and `wasm_split_cli_support` moves everything reachable only from one of
//! them into `later.wasm` or `inside.wasm`. What both reach is in `shared.wasm`. The modules share one
//! memory and one function table, and calls between them go through the table.
//!
//! The library would generate a separate loader script that imports the page's glue. Here the
//! loader (`later.js`) is inlined into the glue instead, because files with content-hashed names
//! cannot refer to each other. It also tolerates hosts that serve Wasm with the wrong MIME type.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, anyhow};
use wasm_split_cli_support::{Options, transform};
use xtask::workspace::Workspace;

use crate::assets::Files;

/// The start of the library's name for each deferred module, and the name that the page fetches.
const DEFERRED_MODULES: [(&str, &str); 3] =
    [("chunk_", "shared.wasm"), ("split_later", "later.wasm"), ("split_inside", "inside.wasm")];
/// The module from which the first half imports the loader.
const LINK: &str = "./later.js";
/// The code that replaces that import in the glue.
const LOADER: &str = include_str!("later.js");

/// Splits the compiled module, and adds the deferred modules to `files`. Returns the path of the
/// first, which still needs wasm-bindgen.
///
/// # Errors
/// When the module was compiled without the feature `split` or without relocations.
pub(crate) fn split(input: &Path, workspace: &Workspace, files: &mut Files) -> Result<PathBuf> {
    let dir = workspace.scratch_path("split");
    let _ = fs::remove_dir_all(&dir);
    let first = dir.join("ui.wasm");
    let compiled = fs::read(input)?;
    let mut options = Options::new(&compiled);
    (options.output_dir, options.main_out_path, options.link_name) = (&dir, &first, LINK);
    let parts = transform(options).map_err(|error| anyhow!("cannot split ui.wasm: {error:#}"))?;
    for (start, name) in DEFERRED_MODULES {
        let is_it = |path: &&PathBuf| {
            path.file_name().is_some_and(|it| it.to_string_lossy().starts_with(start))
        };
        let path = parts
            .split_modules
            .iter()
            .find(is_it)
            .with_context(|| format!("ui.wasm has no code for {name}"))?;
        files.insert(name.into(), fs::read(path)?);
    }
    Ok(first)
}

/// Inlines the loader into wasm-bindgen's glue.
///
/// # Errors
/// When the glue does not import the loader in the expected form.
pub(crate) fn inline_loader(glue: &str) -> Result<String> {
    let is_import = |line: &&str| line.starts_with("import * as ") && line.contains(LINK);
    let name = |line: &str| line.split(' ').nth(3).unwrap_or_default().to_owned();
    // wasm-bindgen imports the loader once for each of its functions.
    let mut imports = glue.lines().filter(is_import);
    let first = imports.next().context("the glue imports no loader")?;
    let alias = |glue: String, line| {
        glue.replacen(line, &format!("const {} = {};", name(line), name(first)), 1)
    };
    Ok(imports.fold(glue.replacen(first, &LOADER.replace("LATER", &name(first)), 1), alias))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_loader_takes_the_import_s_place() {
        let glue = "import * as import1 from \"./later.js\"\nimport * as import2 from \"./later.js\"\nimports = { \"./later.js\": import1 };\n";
        let with = inline_loader(glue).unwrap();
        assert!(with.contains("const import1 = (") && !with.contains("LATER"), "{with}");
        assert!(with.ends_with("imports = { \"./later.js\": import1 };\n"), "{with}");
        assert!(with.contains("const import2 = import1;"), "{with}");
        assert!(inline_loader("let wasm;").is_err());
    }
}
