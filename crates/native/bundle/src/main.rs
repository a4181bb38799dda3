//! The bundler program, which `cargo xtask` runs once the Wasm modules are compiled.

use std::path::Path;
use std::process::ExitCode;

use anyhow::{Result, bail};
use bundle::{bundle, sizes};
use xtask::page::{BuildMode, SIZES};
use xtask::toolchain::enforce_on_reference;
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
            return write_packages(Path::new(page), Path::new(out), program);
        }
        [file, dir] if file.ends_with(".wasm") => {
            return bundle::add_deferred_module(&Workspace::find()?, file, Path::new(dir));
        }
        [purpose, dir] => (purpose, dir),
        _ => bail!(
            "usage: bundle PURPOSE DIR | bundle MODULE.wasm DIR | bundle package DIR OUT [TARGET PROGRAM]"
        ),
    };
    let Some(purpose) = BuildMode::from_name(purpose) else { bail!("unknown purpose: {purpose}") };
    let workspace = Workspace::find()?;
    let sizes = bundle(&workspace, purpose, Path::new(dir))?;
    if matches!(purpose, BuildMode::Release | BuildMode::Test) {
        std::fs::write(workspace.scratch_path(SIZES), sizes::format_tsv(&sizes))?;
        println!("\n{}", sizes::format_table(&sizes));
        enforce_on_reference(sizes::check_budgets(&sizes))?;
    }
    Ok(())
}

#[cfg(feature = "release")]
fn write_packages(page: &Path, out: &Path, program: &[String]) -> Result<()> {
    let root = Workspace::find()?.root;
    let mut packages = bundle::package::package_page(&root, page)?;
    if let [target, path] = program {
        let platform = xtask::package::Platform::from_target(target)?;
        packages.extend(bundle::package::package_program(&root, platform, &std::fs::read(path)?)?);
    }
    std::fs::create_dir_all(out)?;
    for (name, bytes) in packages {
        std::fs::write(out.join(&name), &bytes)?;
        println!("   {} ({} bytes)", out.join(name).display(), bytes.len());
    }
    Ok(())
}
