//! npm's binaryen, if it is to be had: the release build is smaller with it and whole without it.
//!
//! `lab.wasm` is left as it is: there is next to nothing to save there, and every put would be slower.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::Result;
use xtask::process::{exists, output};
use xtask::workspace::Workspace;

use crate::sizes::is_early;

const PACKAGE: &str = "binaryen@132";

/// What rustc emits today; older defaults of wasm-opt refuse some of it.
const FEATURES: [&str; 7] = [
    "--enable-bulk-memory",
    "--enable-nontrapping-float-to-int",
    "--enable-sign-ext",
    "--enable-mutable-globals",
    "--enable-reference-types",
    "--enable-multivalue",
    "--enable-simd",
];

/// Left alone it puts each function that has one caller into that one. A browser compiles whole functions, at their
/// first call and again once they run often, so it would compile much that never runs; they compress worse, too.
const INLINING: [&str; 2] = ["--one-caller-inline-max-function-size", "40"];

/// An installed wasm-opt.
pub(crate) struct WasmOpt {
    program: PathBuf,
    scratch: PathBuf,
}

impl WasmOpt {
    /// Installs binaryen below the target folder; says in one line when it cannot.
    pub(crate) fn ensure(workspace: &Workspace) -> Option<WasmOpt> {
        let scratch = workspace.scratch("binaryen");
        let program = scratch.join("node_modules/.bin/wasm-opt");
        if !program.exists() {
            if !exists("npm") {
                println!(
                    "   npm is not installed: wasm is not optimised further (sizes are larger)"
                );
                return None;
            }
            println!("   installing {PACKAGE} from npm");
            if let Err(error) = install(&scratch) {
                println!("   {PACKAGE} is not to be had ({error}): wasm is not optimised further");
                return None;
            }
        }
        Some(WasmOpt { program, scratch })
    }

    /// Optimises for size; gives the input back when the result is not smaller. For some thousand bytes
    /// more it takes minutes more, which only those parts are worth that a cluster waits for.
    ///
    /// # Errors
    /// When wasm-opt fails, which means that [`FEATURES`] lacks something.
    pub(crate) fn shrink(&self, name: &str, wasm: Vec<u8>) -> Result<Vec<u8>> {
        let file = |which: &str| self.scratch.join(format!("{which}-{name}"));
        let (from, to) = (file("in"), file("out"));
        fs::write(&from, &wasm)?;
        let mut command = Command::new(&self.program);
        command.arg(&from).arg("-o").arg(&to).arg("-Oz").args(INLINING);
        if is_early(name) {
            command.arg("--converge");
        }
        output(command.args(FEATURES))?;
        let smaller = fs::read(&to)?;
        println!("   wasm-opt -Oz {name}: {} -> {} bytes", wasm.len(), smaller.len());
        Ok(if smaller.len() < wasm.len() { smaller } else { wasm })
    }
}

fn install(scratch: &Path) -> Result<()> {
    fs::create_dir_all(scratch)?;
    let mut command = Command::new("npm");
    command.arg("install").arg("--prefix").arg(scratch);
    command.args([PACKAGE, "--no-save", "--no-audit", "--no-fund", "--silent"]);
    output(&mut command).map(drop)
}
