//! Lints and type-checks the JavaScript and Python, with tools that it installs under `target/`.
//!
//! A JavaScript file takes part if it has the line `// @ts-check`. Tests and examples are only linted.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Result, ensure};

use crate::process::{capture_stdout, is_on_path, npm, run};
use crate::workspace::{Workspace, files_below};

/// Passes the path of a Python with pytest to the tests.
pub(crate) const PYTHON_VARIABLE: &str = "ETCD_LAB_PYTHON";

const NPM_PACKAGES: [&str; 5] = [
    "eslint@9.39.5",
    "@eslint/js@9.39.5",
    "globals@17.15.1",
    "typescript@5.9.3",
    "@types/node@20.19.43",
];
const PYTHON_PACKAGES: [&str; 3] = ["ruff==0.17.8", "mypy==2.5.0", "pytest==9.2.0"];
const PYTHON_SOURCE: &str = "web/package/etcd_lab";
const PYTHON_TESTS: &str = "docs/examples/python/test_fixture.py";
const ESLINT_CONFIG: &str = "\
import js from '@eslint/js';
import globals from 'globals';
const known = { ...globals.browser, ...globals.worker, ...globals.nodeBuiltin };
export default [js.configs.recommended, { languageOptions: { globals: known } }];
";
const TSC_FLAGS: &str = "--noEmit --allowJs --strict --skipLibCheck --target es2023 --module preserve --moduleDetection force";

/// Checks whose tools are missing, each with the reason.
pub type LeftOut = Vec<(&'static str, String)>;

/// # Errors
/// If a linter or a type checker finds a fault.
pub fn check(workspace: &Workspace) -> Result<LeftOut> {
    let mut left_out = Vec::new();
    let node_dir = workspace.scratch_path("node-tools");
    match install(&node_dir, "npm", &NPM_PACKAGES, install_with_npm) {
        Ok(()) => check_javascript(&workspace.root, &node_dir)?,
        Err(error) => left_out.push(("eslint and tsc", format!("{error:#}"))),
    }
    match python(workspace) {
        Ok(python) => check_python(workspace, &python)?,
        Err(error) => left_out.push(("ruff and mypy", format!("{error:#}"))),
    }
    left_out.iter().for_each(|(tools, reason)| println!("   left out {tools}: {reason}"));
    Ok(left_out)
}

/// A Python that has ruff, mypy and pytest.
pub(crate) fn python(workspace: &Workspace) -> Result<PathBuf> {
    let venv = workspace.scratch_path("python-tools");
    install(&venv, "python3", &PYTHON_PACKAGES, install_with_pip).map(|()| python_in(&venv))
}

/// The list of packages is written last, so an interrupted installation starts again.
fn install(
    dir: &Path,
    program: &str,
    packages: &[&str],
    installer: fn(&Path) -> Result<String>,
) -> Result<()> {
    ensure!(is_on_path(program), "{program} is not installed");
    let list = packages.join(" ");
    if fs::read_to_string(dir.join("installed")).ok().as_ref() != Some(&list) {
        println!("   installing {list} into {}", dir.display());
        let _ = fs::remove_dir_all(dir);
        fs::create_dir_all(dir)?;
        installer(dir)?;
        fs::write(dir.join("installed"), list)?;
    }
    Ok(())
}

fn install_with_npm(dir: &Path) -> Result<String> {
    let flags = ["install", "--no-audit", "--no-fund", "--ignore-scripts", "--prefix"];
    capture_stdout(npm().args(flags).arg(dir).args(NPM_PACKAGES))
}

fn python_in(venv: &Path) -> PathBuf {
    venv.join(if cfg!(windows) { "Scripts/python.exe" } else { "bin/python" })
}

fn install_with_pip(venv: &Path) -> Result<String> {
    capture_stdout(Command::new("python3").args(["-m", "venv"]).arg(venv))?;
    let flags = ["-m", "pip", "install", "--no-compile", "--disable-pip-version-check"];
    capture_stdout(Command::new(python_in(venv)).args(flags).args(PYTHON_PACKAGES))
}

fn check_javascript(root: &Path, tools: &Path) -> Result<()> {
    let mut files = Vec::new();
    for dir in ["web", "crates", "docs", "tests"] {
        for path in files_below(&root.join(dir))? {
            if path.extension().is_some_and(|it| it == "js" || it == "mjs")
                && fs::read_to_string(&path)?.lines().any(|line| line == "// @ts-check")
            {
                files.push(path.strip_prefix(root)?.to_owned());
            }
        }
    }
    let node = |script: &str| {
        let mut command = Command::new("node");
        command.arg(tools.join("node_modules").join(script)).current_dir(root);
        command
    };
    let config = tools.join("eslint.config.mjs");
    fs::write(&config, ESLINT_CONFIG)?;
    run(node("eslint/bin/eslint.js")
        .args(["--max-warnings=0", "--config"])
        .arg(config)
        .args(&files))?;
    files.retain(|file| file.starts_with("web") || file.starts_with("crates"));
    let types = tools.join("node_modules/@types");
    run(node("typescript/bin/tsc")
        .args(TSC_FLAGS.split(' '))
        .arg("--typeRoots")
        .arg(types)
        .args(files))
}

fn check_python(workspace: &Workspace, python: &Path) -> Result<()> {
    for arguments in [
        &["ruff", "check", "--target-version=py39", PYTHON_SOURCE, PYTHON_TESTS][..],
        &["mypy", "--strict", PYTHON_SOURCE],
    ] {
        let mut command = Command::new(python);
        run(command
            .arg("-m")
            .args(arguments)
            .arg("--cache-dir")
            .arg(workspace.scratch_path("python-tools/cache"))
            .current_dir(&workspace.root))?;
    }
    Ok(())
}
