//! Runs the examples of the pytest fixture and of the npm package's `start()` on their sources.

use std::process::Command;

use test_support::workspace_path;

use crate::support::{TempDir, run};

fn assert_passes(command: &mut Command, dir: &TempDir, summary: &str) {
    command
        .env("ETCD_LAB_PROGRAM", env!("CARGO_BIN_EXE_etcd-lab"))
        .env("ETCD_LAB_STATE_DIR", &dir.0);
    let (status, output, error) = run(command.env("no_proxy", "127.0.0.1").current_dir(&dir.0));
    assert!(status == 0 && output.contains(summary), "{output}{error}");
}

fn assert_pytest_passes(dir: &TempDir, file: &str, summary: &str) {
    let python = std::env::var_os("ETCD_LAB_PYTHON").unwrap_or("python3".into());
    let mut pytest = Command::new(python);
    pytest.args(["-B", "-m", "pytest", "-p", "etcd_lab.plugin", "-p", "no:cacheprovider"]);
    pytest.arg(workspace_path(file));
    assert_passes(pytest.env("PYTHONPATH", workspace_path("web/package")), dir, summary);
}

#[cfg(unix)]
fn assert_node_passes(dir: &TempDir, file: &str, summary: &str) {
    std::fs::create_dir(dir.0.join("node_modules")).expect("a new directory");
    std::os::unix::fs::symlink(workspace_path("web/package"), dir.0.join("node_modules/etcd-lab"))
        .expect("a new link");
    std::fs::copy(workspace_path(file), dir.0.join("test.mjs")).expect(file);
    assert_passes(Command::new("node").arg("test.mjs"), dir, summary);
}

#[test]
#[ignore = "needs pytest"]
fn the_pytest_fixture_starts_a_cluster() {
    let dir = TempDir::new("up-pytest");
    assert_pytest_passes(&dir, "docs/examples/python/test_fixture.py", "4 passed");
}

#[cfg(unix)]
#[test]
#[ignore = "needs node"]
fn the_npm_package_starts_a_cluster() {
    assert_node_passes(&TempDir::new("up-node"), "docs/examples/node/start.test.mjs", "pass 3");
}
