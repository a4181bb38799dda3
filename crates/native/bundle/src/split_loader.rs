//! The loader of the modules that are split from `ui.wasm`.
//!
//! The splitter would generate a separate loader script that imports the page's glue. Here the
//! loader (`later.js`) is inlined into the glue instead, because files with content-hashed names
//! cannot refer to each other. It also tolerates hosts that serve Wasm with the wrong MIME type.

use anyhow::{Context, Result};

/// The module from which the first half imports the loader.
pub(crate) const LINK: &str = "./later.js";
/// The code that replaces that import in the glue.
const LOADER: &str = include_str!("later.js");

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
