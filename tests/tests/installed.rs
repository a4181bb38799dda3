//! Tests that the result of `cargo install` and each package run outside a checkout. `cargo xtask
//! soak install` installs them into one directory.

use std::io::{BufRead, BufReader};
use std::net::TcpListener;
use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};

use etcd_lab_tests::browser::LabPage;
use etcd_lab_tests::user::{enter_line, enter_ok, wait_for_leader};

const VARIABLE: &str = "ETCD_LAB_INSTALLED";

/// One installation of `etcd-lab`.
struct Installation {
    dir: PathBuf,
    /// The program's path in `dir`, or `None` to run it with npx.
    program: Option<&'static str>,
}

impl Installation {
    fn find(name: &str, program: Option<&'static str>) -> Installation {
        let root =
            std::env::var_os(VARIABLE).expect("`cargo xtask soak install` names the directory");
        Installation { dir: PathBuf::from(root).join(name), program }
    }

    fn command(&self, words: &[&str]) -> Command {
        let mut command = Command::new(self.program.map_or("npx".into(), |it| self.dir.join(it)));
        if self.program.is_none() {
            // Without `--`, npm would interpret the options itself.
            command.args(["--no", "--", "etcd-lab"]);
        }
        command.args(words).current_dir(&self.dir).env("ETCD_LAB_STATE_DIR", &self.dir);
        command
    }

    /// The exit status, and standard output followed by standard error.
    fn run(&self, words: &[&str]) -> (i32, String) {
        let output = self.command(words).output().expect("it starts");
        let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        (output.status.code().expect("an exit status"), text)
    }
}

/// A process that serves the page. Dropping it kills the whole process group, because npx starts
/// the server through a shell.
struct ServerProcess {
    child: Child,
    lines: Vec<String>,
    url: String,
}

impl ServerProcess {
    fn start(command: &mut Command) -> ServerProcess {
        command.process_group(0).stdin(Stdio::null()).stdout(Stdio::piped());
        let child = command.spawn();
        let mut child = child.unwrap_or_else(|error| panic!("{command:?}: {error}"));
        let output = BufReader::new(child.stdout.take().expect("piped"));
        let mut lines = Vec::new();
        let mut url = None;
        for line in output.lines().map_while(Result::ok) {
            let rest = line.strip_prefix("The lab runs at ").or(line.strip_prefix("Page:"));
            let address = rest.and_then(|rest| rest.split_whitespace().next());
            url = address.map(str::to_owned);
            lines.push(line);
            if url.is_some() {
                break;
            }
        }
        let url = url.unwrap_or_else(|| panic!("{command:?} names no address: {lines:?}"));
        ServerProcess { child, lines, url }
    }
}

impl Drop for ServerProcess {
    fn drop(&mut self) {
        let _ = Command::new("kill").args(["-9", "--", &format!("-{}", self.child.id())]).status();
        let _ = self.child.wait();
    }
}

fn assert_cluster_runs(url: &str) {
    let lab = LabPage::from_url(url);
    lab.open("?seed=3");
    wait_for_leader(&lab);
    assert_eq!(enter_ok(&lab, "etcdctl put name Alice"), "OK\n");
    assert_eq!(enter_ok(&lab, "etcdctl get name"), "name\nAlice\n");
    assert_eq!(enter_line(&lab, "echo '{\"a\":7}' | jq .a"), (0, "7\n".to_owned()));
    lab.id("honest-button").click();
    let version = format!("etcd-lab {}", env!("CARGO_PKG_VERSION"));
    lab.wait_until("the version", || lab.id("version").text() == version);
    lab.open("?scene=kubeadm");
    let (_, nodes) = lab.exec_api("kubectl get nodes");
    assert_eq!(nodes.matches(" Ready ").count(), 3, "{nodes}");
    lab.assert_clean();
}

/// Checks the program's `--version`, and that a cluster runs in the page it serves.
fn assert_serves_page(installed: &Installation) {
    let version = format!("etcd-lab {}\n", env!("CARGO_PKG_VERSION"));
    assert_eq!(installed.run(&["--version"]), (0, version));
    assert_eq!(installed.run(&["serve", "--port", "x"]).0, 2);

    // A port other than the default shows that the option has arrived.
    let free = TcpListener::bind(("127.0.0.1", 0)).and_then(|it| it.local_addr());
    let port = free.expect("a free port").port().to_string();
    let mut serve = installed.command(&["serve"]);
    if installed.program.is_none() {
        // In this form, npm turns the options into environment variables.
        serve = Command::new("npx");
        serve.args(["--no", "etcd-lab"]).current_dir(&installed.dir);
    }
    let serving = ServerProcess::start(serve.args(["--port", &port, "--no-open"]));
    assert!(serving.url.contains(&format!(":{port}/")), "{:?}", serving.lines);
    assert_cluster_runs(&serving.url);
}

/// Looks for the copyright notice of crate `bytes`. `dir` may contain the shell's wildcards.
fn assert_has_notices(name: &str, dir: &str) {
    let line = format!("grep -q 'Carl Lerche' {dir}/third-party-notices.txt");
    let root = Installation::find(name, None).dir;
    let status = Command::new("sh").args(["-c", &line]).current_dir(root).status();
    assert!(status.expect("sh starts").success(), "{name}: {line}");
}

fn check_sh_up_and_page(name: &str, program: Option<&'static str>) {
    let installed = Installation::find(name, program);
    assert_serves_page(&installed);
    let (status, text) = installed.run(&["export", "exported"]);
    assert_eq!(status, 0, "{text}");
    assert_has_notices(name, "exported");
    std::fs::remove_dir_all(installed.dir.join("exported")).expect("the exported site");
    assert_eq!(installed.run(&["sh", "-c", "etcdctl put a 'b c'; exit 7"]), (7, "OK\n".into()));

    let up = ServerProcess::start(&mut installed.command(&["up", "--client-port=0", "--port=0"]));
    let endpoints = up.lines.iter().find_map(|line| line.strip_prefix("Endpoints: "));
    let put = ["etcdctl", "--endpoints", endpoints.expect("endpoints"), "put", "from", "outside"];
    assert_eq!(installed.run(&put), (0, "OK\n".into()));
    assert_eq!(installed.run(&["ctl", "status"]).0, 0);
    let (base, fragment) = up.url.split_at(up.url.find('#').expect("a token"));
    let lab = LabPage::from_url(base);
    lab.open(fragment);
    assert_eq!(enter_ok(&lab, "etcdctl get from"), "from\noutside\n");
}

#[test]
#[ignore = "needs the packages of soak install"]
fn the_program_that_cargo_installed_runs() {
    check_sh_up_and_page("cargo", Some("bin/etcd-lab"));
}

#[test]
#[ignore = "needs the packages of soak install"]
fn every_package_has_the_third_party_notices() {
    assert_has_notices("archive", ".");
    assert_has_notices("wheel", "lib/*/site-packages/etcd_lab-*.dist-info");
    for dir in ["etcd-lab", "etcd-lab/site", "etcd-lab-*"] {
        assert_has_notices("npm", &format!("node_modules/{dir}"));
    }
}

#[test]
#[ignore = "needs the packages of soak install"]
fn the_archive_runs() {
    check_sh_up_and_page("archive", Some("etcd-lab"));
}

#[test]
#[ignore = "needs the packages of soak install"]
fn the_wheel_runs() {
    check_sh_up_and_page("wheel", Some("bin/etcd-lab"));
}

#[test]
#[ignore = "needs the packages of soak install"]
fn the_npm_packages_run() {
    check_sh_up_and_page("npm", None);
}

#[test]
#[ignore = "needs the packages of soak install"]
fn the_npm_package_without_a_program_serves_the_page() {
    let installed = Installation::find("npm-page", None);
    assert_serves_page(&installed);
    let (status, text) = installed.run(&["up"]);
    assert!(status == 2 && text.contains("need the package etcd-lab-"), "{text}");
}
