//! Tests that the `cargo install` binary and the npm package run outside a checkout. `cargo xtask
//! soak install` installs both and passes their paths in environment variables.

use std::io::{BufRead, BufReader};
use std::net::TcpListener;
use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};

use etcd_lab_tests::browser::Lab;
use etcd_lab_tests::person::{enter, enter_ok, leader};

/// The path in this environment variable. If it is unset, the test is reported as skipped.
fn installed(variable: &str) -> Option<PathBuf> {
    let program = std::env::var_os(variable).map(PathBuf::from);
    if program.is_none() {
        test_support::skip(format_args!(
            "{variable} names no installed program (cargo xtask soak install does)"
        ));
    }
    program
}

/// A process that serves the page. Dropping it kills the whole process group, because npx starts
/// the server through a shell.
struct Serving {
    child: Child,
    lines: Vec<String>,
    url: String,
}

impl Serving {
    fn start(command: &mut Command) -> Serving {
        command.process_group(0).stdin(Stdio::null()).stdout(Stdio::piped());
        let child = command.spawn();
        let mut child = child.unwrap_or_else(|error| panic!("{command:?}: {error}"));
        let output = BufReader::new(child.stdout.take().expect("piped"));
        let (mut lines, mut url) = (Vec::new(), None);
        for line in output.lines().map_while(Result::ok) {
            let address =
                line.strip_prefix("The lab runs at ").and_then(|rest| rest.split(' ').next());
            url = address.map(str::to_owned);
            lines.push(line);
            if url.is_some() {
                break;
            }
        }
        let url = url.unwrap_or_else(|| panic!("{command:?} names no address: {lines:?}"));
        Serving { child, lines, url }
    }
}

impl Drop for Serving {
    fn drop(&mut self) {
        let _ = Command::new("kill").args(["-9", "--", &format!("-{}", self.child.id())]).status();
        let _ = self.child.wait();
    }
}

fn a_cluster_runs_at(url: &str) {
    let lab = Lab::at(url);
    lab.open("?seed=3");
    leader(&lab);
    assert_eq!(enter_ok(&lab, "etcdctl put name Alice"), "OK\n");
    assert_eq!(enter_ok(&lab, "etcdctl get name"), "name\nAlice\n");
    assert_eq!(enter(&lab, "echo '{\"a\":7}' | jq .a"), (0, "7\n".to_owned()));
    lab.click("[data-testid=honest-button]");
    let version = format!("etcd-lab {}", env!("CARGO_PKG_VERSION"));
    lab.until("the version", || lab.text("[data-testid=version]") == version);
    lab.assert_clean();
}

/// Checks the program's `--version`, and that a cluster runs in the page it serves.
fn serves(mut program: Command, mut serve: Command) {
    let version = program.arg("--version").output().expect("it runs").stdout;
    let version = String::from_utf8_lossy(&version).trim().to_owned();
    assert_eq!(version, format!("etcd-lab {}", env!("CARGO_PKG_VERSION")));

    // When the requested port is taken, the server uses the next free one and prints it.
    let holder = TcpListener::bind(("127.0.0.1", 0)).expect("a free port");
    let port = holder.local_addr().expect("an address").port().to_string();
    let serving = Serving::start(serve.args(["--port", &port, "--no-open"]));
    assert!(serving.lines[0].starts_with(&format!("Port {port} ")), "{:?}", serving.lines);
    a_cluster_runs_at(&serving.url);
}

#[test]
fn the_program_that_cargo_installed_serves_a_cluster() {
    let Some(program) = installed("ETCD_LAB_INSTALLED") else { return };
    let bad = Command::new(&program).args(["serve", "--port", "x"]).output().expect("it runs");
    assert_eq!(bad.status.code(), Some(2));
    let mut serve = Command::new(&program);
    serve.arg("serve");
    serves(Command::new(&program), serve);
}

#[test]
fn the_npm_package_serves_a_cluster() {
    let Some(folder) = installed("ETCD_LAB_NPM") else { return };
    let npx = |words: &[&str]| {
        let mut command = Command::new("npx");
        command.args(words).current_dir(&folder);
        command
    };
    // Without `--`, npm would interpret `--version` itself.
    serves(npx(&["--no", "--", "etcd-lab"]), npx(&["--no", "etcd-lab"]));
}
