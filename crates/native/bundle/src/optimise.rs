//! The steps between the compiler and a release page: removing, splitting and reordering functions.

use std::fs;

use anyhow::{Context, Result, anyhow};
use xtask::page::{BuildMode, Module};
use xtask::toolchain::enforce_on_reference;
use xtask::workspace::Workspace;

use crate::assets::Files;
use crate::bindgen::Names;
use crate::{bind_module, reorder, snip, tools};

/// If it is set, the simulation's functions keep their names, for a browser's profiler.
const NAMES_VARIABLE: &str = "ETCD_LAB_FUNCTION_NAMES";

/// A module as visitors fetch it, with its glue and the modules that are split from it.
pub(crate) fn build_module(
    workspace: &Workspace,
    purpose: BuildMode,
    module: &Module,
) -> Result<Files> {
    let compiled = module.output_path(workspace, purpose);
    if std::env::var_os(NAMES_VARIABLE).is_some()
        && ["lab.wasm", "kube.wasm"].contains(&module.file)
    {
        return bind_module(workspace, module, &compiled, Names::Demangled);
    }

    let mut files = Files::new();
    match module.file {
        "lab.wasm" => {
            let (wasm, unmatched) = snip::snip(&fs::read(compiled)?)?;
            report_unmatched(purpose, "crates/native/bundle/src/snip.rs", &unmatched)?;
            let snipped = workspace.scratch_path("lab-snipped.wasm");
            fs::write(&snipped, wasm)?;
            files.extend(bind_module(workspace, module, &snipped, Names::Removed)?);
        }
        #[cfg(feature = "split")]
        "ui.wasm" => {
            let first = crate::split::split(&compiled, workspace, &mut files)?;
            files.extend(bind_module(workspace, module, &first, Names::Removed)?);
            let glue = crate::split_loader::inline_loader(str::from_utf8(&files["ui.js"])?)?;
            files.insert("ui.js".into(), glue.into());
        }
        "console.wasm" => {
            files.extend(bind_module(workspace, module, &compiled, Names::Mangled)?);
            let list = fs::read_to_string(workspace.root.join("web/tools.list"))?;
            let ([console, tools], unmatched) = tools::split(&files[module.file], &list)?;
            report_unmatched(purpose, "web/tools.list", &unmatched)?;
            files.extend([(module.file.into(), console), ("tools.wasm".into(), tools)]);
        }
        _ => files.extend(bind_module(workspace, module, &compiled, Names::Removed)?),
    }

    for (name, wasm) in files.iter_mut().filter(|(name, _)| name.ends_with(".wasm")) {
        *wasm = reorder::reorder_functions(&snip::strip_custom_sections(wasm)?)?;
        validate(name, wasm)?;
    }
    Ok(files)
}

/// A browser would reject an invalid module only when a visitor first needs it.
pub(crate) fn validate(name: &str, wasm: &[u8]) -> Result<()> {
    wasmparser::validate(wasm)
        .map(drop)
        .with_context(|| format!("{name} is invalid after rewriting"))
}

/// Such a rule only makes the page larger, and other compilers or flags inline other functions. So
/// it fails only the test run.
fn report_unmatched(purpose: BuildMode, file: &str, rules: &[&str]) -> Result<()> {
    if rules.is_empty() {
        return Ok(());
    }
    let problem = anyhow!("these rules of {file} match no function: {}", rules.join(" "));
    if purpose == BuildMode::Test {
        return enforce_on_reference(Err(problem));
    }
    println!("   warning: {problem}");
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_module::{MANGLINGS, build};

    #[test]
    fn a_call_of_a_missing_function_is_invalid() {
        let error = validate("a.wasm", &build(&[("a::f", &[2])], MANGLINGS[1], 0)).unwrap_err();
        assert_eq!(error.to_string(), "a.wasm is invalid after rewriting");
    }

    #[test]
    fn an_unmatched_rule_fails_only_the_test_run_on_the_reference_compiler() {
        let fails = |purpose, rules| report_unmatched(purpose, "a.list", rules).is_err();
        assert_eq!(fails(BuildMode::Test, &["a::"]), xtask::toolchain::is_reference());
        assert!(!fails(BuildMode::Test, &[]) && !fails(BuildMode::Release, &["a::"]));
    }
}
