//! Builds and runs the programs in `docs/examples`.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::Result;

use super::{Setup, copy_text_files};
use crate::process::run;

/// Copies an example, so that building it leaves no lock file in the checkout.
fn copy(setup: &Setup<'_>, name: &str) -> Result<PathBuf> {
    let dir = setup.dir.join("examples").join(name);
    copy_text_files(&setup.workspace.root.join("docs/examples").join(name), &dir)?;
    Ok(dir)
}

/// Compiles the tests of a Go example. Modules cannot be fetched in the scripts' network namespace.
fn compile_go_tests(setup: &Setup<'_>, dir: &Path, name: &str) -> Result<PathBuf> {
    let tests = setup.bin_path(name);
    run(Command::new("go").args(["mod", "tidy"]).current_dir(dir))?;
    run(Command::new("go").args(["test", "-c", "-o"]).arg(&tests).current_dir(dir))?;
    Ok(tests)
}

pub(super) fn run_go(setup: &Setup<'_>) -> Result<()> {
    let dir = copy(setup, "go")?;
    let program = setup.bin_path("example-go");
    let fault_tests = compile_go_tests(setup, &dir, "faults.test")?;
    run(Command::new("go")
        .args(["build", "-buildvcs=false", "-o"])
        .arg(&program)
        .current_dir(&dir))?;
    run(setup.script_command("examples.sh", &[])?.arg("Go").arg(program))?;
    run(setup.script_command("isolated.sh", &[])?.arg(fault_tests).arg("-test.v"))
}

/// Needs the packages that [`super::libraries::test_python`] installs.
pub(super) fn run_python(setup: &Setup<'_>) -> Result<()> {
    let program = setup.workspace.root.join("docs/examples/python/example.py");
    run(setup
        .script_command("examples.sh", &[])?
        .arg("Python")
        .arg(setup.python_path())
        .arg(program))
}

pub(super) fn run_rust(setup: &Setup<'_>) -> Result<()> {
    run(setup.cargo(&copy(setup, "rust")?).args(["build", "--quiet"]))?;
    run(setup
        .script_command("examples.sh", &[])?
        .arg("Rust")
        .arg(setup.dir.join("cargo/debug/example")))
}

/// Maven fetches its plugins while it tests, so this runs outside a network namespace, on free ports.
pub(super) fn run_java(setup: &Setup<'_>) -> Result<()> {
    let mut maven = Command::new("mvn");
    maven.args(["--batch-mode", "--quiet", "test"]).current_dir(copy(setup, "java")?);
    run(maven.env("PATH", setup.search_path(&[])?))
}

pub(super) fn run_envtest(setup: &Setup<'_>, kubernetes: &Path) -> Result<()> {
    let tests = compile_go_tests(setup, &copy(setup, "envtest")?, "envtest.test")?;
    let mut command = setup.script_command("isolated.sh", &[])?;
    command.env("KUBEBUILDER_ASSETS", kubernetes).env("TEST_ASSET_ETCD", setup.bin_path("etcd"));
    // The defaults of 20 seconds are too short for an API server on a busy machine.
    command.env("KUBEBUILDER_CONTROLPLANE_START_TIMEOUT", "5m");
    command.env("KUBEBUILDER_CONTROLPLANE_STOP_TIMEOUT", "5m");
    run(command.arg(tests).arg("-test.v"))
}

#[cfg(test)]
mod tests {
    use std::fs::read_to_string;

    use super::*;

    /// On the page, `<!-- examples/FILE -->` marks the next code block as an excerpt of that file.
    #[test]
    fn the_code_in_the_guide_is_taken_from_the_tested_files() {
        let docs = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../docs");
        let pages = ["real-clients.md", "testing-clients.md"];
        let page = pages.map(|name| read_to_string(docs.join(name)).unwrap()).concat();
        let parts: Vec<&str> = page.split("```").collect();
        let mut excerpts = 0;
        for pair in parts.chunks_exact(2) {
            let (language, code) = pair[1].split_once('\n').unwrap();
            if language == "console" {
                continue;
            }
            let marker = pair[0].trim_end().lines().last().unwrap_or_default();
            let file = marker.strip_prefix("<!-- ").and_then(|rest| rest.strip_suffix(" -->"));
            let file = file.unwrap_or_else(|| panic!("no file is named for:\n{code}"));
            let unindented =
                |text: &str| text.lines().map(str::trim).collect::<Vec<_>>().join("\n");
            let source = unindented(&read_to_string(docs.join(file)).unwrap());
            assert!(source.contains(&unindented(code)), "{file} does not contain:\n{code}");
            excerpts += 1;
        }
        assert!(excerpts >= 3, "the guide has only {excerpts} examples");
    }
}
