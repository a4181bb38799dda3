//! Runs wasm-bindgen to produce a module and its JavaScript glue.
//!
//! `ui` is an ordinary ES module with one instance per page. `lab` must be instantiated many times
//! in one worker (`?workers=0`), but wasm-bindgen's glue keeps its instance in module-level
//! variables. Its glue is therefore wrapped in a function, so that each call of `create()` gets
//! separate variables and a separate instance. A dynamic import per instance would work too, but
//! would lose the worker's first message.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result, bail};
use site::names::short_hash;
use wasm_bindgen_cli_support::Bindgen;
use xtask::page::Glue;

/// The output of wasm-bindgen for one module.
pub struct BindgenOutput {
    pub js: Vec<u8>,
    pub wasm: Vec<u8>,
}

/// The function names in wasm-bindgen's output.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Names {
    Removed,
    /// For a later step that selects functions by name.
    Mangled,
    /// For readable traps.
    Demangled,
}

/// Runs wasm-bindgen over `input`.
///
/// The glue has no default module path: the page passes it in. Output for an unchanged input is
/// reused from `scratch`, since most changes touch only one module.
///
/// # Errors
/// When wasm-bindgen rejects the module, or the module has JavaScript snippets, which are not
/// supported.
pub fn run_bindgen(
    name: &str,
    input: &Path,
    scratch: &Path,
    glue: Glue,
    names: Names,
) -> Result<BindgenOutput> {
    let mut bindgen = Bindgen::new();
    bindgen.input_path(input).out_name(name).typescript(false).omit_default_module_path(true);
    bindgen.remove_name_section(names == Names::Removed).demangle(names == Names::Demangled);
    bindgen.remove_producers_section(names != Names::Demangled);
    // The page's second module shares the function table, which is a linker export.
    bindgen.keep_lld_exports(glue == Glue::Module);
    match glue {
        Glue::Module => bindgen.web(true)?,
        Glue::Factory => bindgen.no_modules(true)?,
    };
    let compiled = fs::read(input).with_context(|| format!("cannot read {}", input.display()))?;
    let stamp = scratch.join("made-of");
    let input_hash = format!("{} {names:?}", short_hash(&compiled));
    if fs::read_to_string(&stamp).ok().as_ref() != Some(&input_hash) {
        let _ = fs::remove_dir_all(scratch);
        bindgen
            .generate(scratch)
            .with_context(|| format!("wasm-bindgen refused {}", input.display()))?;
        if scratch.join("snippets").exists() {
            let input = input.display();
            bail!("{input} brings JavaScript snippets; write the function into web/*.js");
        }
        fs::write(stamp, input_hash)?;
    }
    let js = fs::read_to_string(scratch.join(format!("{name}.js")))?;
    let wasm = fs::read(scratch.join(format!("{name}_bg.wasm")))?;
    let js = match glue {
        Glue::Module => js,
        Glue::Factory => wrap_factory(&js)?,
    };
    Ok(BindgenOutput { js: js.into_bytes(), wasm })
}

/// Wraps wasm-bindgen's `no-modules` glue into `create()`, whose argument has further imports.
fn wrap_factory(js: &str) -> Result<String> {
    const INSTANTIATION: &str = "Instance(module, imports)";
    if !js.contains("let wasm_bindgen = ") || !js.contains(INSTANTIATION) {
        bail!("wasm-bindgen's no-modules glue no longer has the expected form");
    }
    let js = js.trim_end().replace(INSTANTIATION, "Instance(module, { ...imports, ...more })");
    Ok(format!("export function create(more) {{\n{js}\nreturn wasm_bindgen;\n}}\n"))
}
