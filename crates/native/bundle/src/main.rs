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
        #[cfg(feature = "release")]
        [word, page, out, program @ ..] if word == "package" => {
            return package(Path::new(page), Path::new(out), program);
        }
        [file, dir] if file.ends_with(".wasm") => {
            return bundle::add(&Workspace::find()?, file, Path::new(dir));
        }
        [purpose, dir] => (purpose, dir),
        _ => bail!(
            "usage: bundle PURPOSE DIR | bundle MODULE.wasm DIR | bundle package DIR OUT [TARGET PROGRAM]"
        ),
    };
    let Some(purpose) = Purpose::named(purpose) else { bail!("unknown purpose: {purpose}") };
    let workspace = Workspace::find()?;
    let sizes = bundle(&workspace, purpose, Path::new(dir))?;
    if matches!(purpose, Purpose::Release | Purpose::Test) {
        std::fs::write(workspace.scratch(SIZES), sizes::rows(&sizes))?;
        println!("\n{}", sizes::table(&sizes));
        sizes::check(&sizes)?;
    }
    Ok(())
}

#[cfg(feature = "release")]
fn package(page: &Path, out: &Path, program: &[String]) -> Result<()> {
    let root = Workspace::find()?.root;
    let mut packages = bundle::package::of_page(&root, page)?;
    if let [target, path] = program {
        let platform = xtask::package::Platform::named(target)?;
        packages.extend(bundle::package::of_program(&root, platform, &std::fs::read(path)?)?);
    }
    std::fs::create_dir_all(out)?;
    for (name, bytes) in packages {
        std::fs::write(out.join(&name), &bytes)?;
        println!("   {} ({} bytes)", out.join(name).display(), bytes.len());
    }
    Ok(())
}
