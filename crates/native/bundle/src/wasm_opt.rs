//! Optional size optimisation with binaryen from npm. Without it the release build is larger but
//! still works.
//!
//! `lab.wasm` is not optimised: it would barely shrink, and every put would be slower.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::Result;
use xtask::process::{exists, output};
use xtask::workspace::Workspace;

use crate::sizes::is_early;

const PACKAGE: &str = "binaryen@132";

/// The Wasm features that rustc emits. wasm-opt's defaults reject some of them.
const FEATURES: [&str; 7] = [
    "--enable-bulk-memory",
    "--enable-nontrapping-float-to-int",
    "--enable-sign-ext",
    "--enable-mutable-globals",
    "--enable-reference-types",
    "--enable-multivalue",
    "--enable-simd",
];

/// By default wasm-opt inlines every function that has one caller. Browsers compile whole
/// functions, on first call and again when hot, so they would compile much code that never runs.
/// The result also compresses worse.
const INLINING: [&str; 2] = ["--one-caller-inline-max-function-size", "40"];

/// An installed wasm-opt.
pub(crate) struct WasmOpt {
    program: PathBuf,
    scratch: PathBuf,
}

impl WasmOpt {
    /// Installs binaryen under the target directory. Prints one line and returns `None` if that
    /// fails.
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

    /// Optimises for size, and returns the input if the result is not smaller. `--converge` takes
    /// minutes to save a few kilobytes, so it is used only for parts needed to start the cluster.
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
