//! The bundler program, which `cargo xtask` runs once the Wasm modules are compiled.

use std::path::Path;
use std::process::ExitCode;

use anyhow::{Result, bail};
use bundle::{bundle, sizes};
use xtask::page::{Purpose, SIZES};
use xtask::workspace::Workspace;

fn main() -> ExitCode {
    let words: Vec<String> = std::env::args().skip(1).collect();
    match run(&words) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("\nerror: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn run(words: &[String]) -> Result<()> {
    let (purpose, dir) = match words {
        #[cfg(feature = "twins")]
        [word, page, out] if word == "package" => {
            let root = Workspace::find()?.root;
            return bundle::package::package(&root, Path::new(page), Path::new(out));
        }
        [file, dir] if file.ends_with(".wasm") => {
            return bundle::add(&Workspace::find()?, file, Path::new(dir));
        }
        [purpose, dir] => (purpose, dir),
        _ => bail!("usage: bundle PURPOSE DIR | bundle MODULE.wasm DIR | bundle package DIR OUT"),
    };
    let Some(purpose) = Purpose::named(purpose) else { bail!("unknown purpose: {purpose}") };
    let workspace = Workspace::find()?;
    let sizes = bundle(&workspace, purpose, Path::new(dir))?;
    if purpose == Purpose::Release {
        std::fs::write(workspace.scratch(SIZES), sizes::rows(&sizes))?;
        println!("\n{}", sizes::table(&sizes));
        sizes::check(&sizes)?;
    }
    Ok(())
}
