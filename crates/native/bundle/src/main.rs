//! The bundler program, which `cargo xtask` runs once the Wasm modules are compiled.

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use anyhow::Result;
use bundle::{bundle, sizes};
use clap::Parser;
use xtask::page::{BuildMode, SIZES};
use xtask::toolchain::enforce_on_reference;
use xtask::workspace::Workspace;

#[derive(Parser)]
enum Command {
    /// Assemble the page in DIR
    Page { purpose: BuildMode, dir: PathBuf },
    /// Add a module that was compiled later to the page in DIR
    Module { file: String, dir: PathBuf },
    /// Write the packages of the page, and of the program for TARGET
    #[cfg(feature = "release")]
    Package {
        page: PathBuf,
        out: PathBuf,
        #[arg(requires = "program")]
        target: Option<String>,
        program: Option<PathBuf>,
    },
}

fn main() -> ExitCode {
    match run(Command::parse()) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("\nerror: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn run(command: Command) -> Result<()> {
    let workspace = &Workspace::find()?;
    match command {
        Command::Page { purpose, dir } => write_page(workspace, purpose, &dir),
        Command::Module { file, dir } => bundle::add_deferred_module(workspace, &file, &dir),
        #[cfg(feature = "release")]
        Command::Package { page, out, target, program } => {
            write_packages(&workspace.root, &page, &out, target.zip(program))
        }
    }
}

fn write_page(workspace: &Workspace, purpose: BuildMode, dir: &Path) -> Result<()> {
    let sizes = bundle(workspace, purpose, dir)?;
    if matches!(purpose, BuildMode::Release | BuildMode::Test) {
        std::fs::write(workspace.scratch_path(SIZES), sizes::format_tsv(&sizes))?;
        println!("\n{}", sizes::format_table(&sizes));
        enforce_on_reference(sizes::check_budgets(&sizes))?;
    }
    Ok(())
}

#[cfg(feature = "release")]
fn write_packages(
    root: &Path,
    page: &Path,
    out: &Path,
    program: Option<(String, PathBuf)>,
) -> Result<()> {
    let mut packages = bundle::package::package_page(root, page)?;
    if let Some((target, path)) = program {
        let platform = xtask::package::Platform::from_target(&target)?;
        packages.extend(bundle::package::package_program(root, platform, &std::fs::read(path)?)?);
    }
    std::fs::create_dir_all(out)?;
    for (name, bytes) in packages {
        std::fs::write(out.join(&name), &bytes)?;
        println!("   {} ({} bytes)", out.join(name).display(), bytes.len());
    }
    Ok(())
}
