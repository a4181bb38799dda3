//! `cargo xtask soak fresh`: the README's commands on a minimal Debian, as an ordinary user.
//!
//! The system gets only the README's prerequisites and a clone of the last commit. It shares this
//! machine's network, so it also gets its proxy settings and additional certificate authorities.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Instant;

use anyhow::{Context, Result, ensure};

use crate::package;
use crate::process::{
    apt_install, capture_stdout, is_on_path, is_root, run, run_step, run_to_end, which,
};
use crate::workspace::Workspace;

const SUITE: &str = "bookworm";
/// rustup and cargo need the certificates.
const PREREQUISITES: &str = "--include=git,gcc,libc6-dev,ca-certificates";
const LOCAL_AUTHORITIES: &str = "usr/local/share/ca-certificates";
const NETWORK_VARIABLES: [&str; 4] =
    ["http_proxy", "https_proxy", "no_proxy", "RUSTUP_DIST_SERVER"];

/// Arguments: the user and the script. `chroot` would not do, because the kernel denies a chrooted
/// process the user namespace that Chromium's sandbox needs. The mounts end with the namespace.
const ENTER: &str = r#"
mount --bind "$PWD" "$PWD" && cd "$PWD"
mount -t proc proc proc
mount -t sysfs -o ro sysfs sys
mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
mount -t tmpfs tmpfs dev/shm
pivot_root . mnt
umount -l /mnt
export HOME=$(getent passwd "$0" | cut -d: -f6) USER=$0
cd
PATH=$HOME/.cargo/bin:$PATH setpriv --reuid "$0" --regid "$0" --init-groups bash -ec "$1""#;

/// `await TEXT` waits until the last background job has logged the text. `get FILE` checks that the
/// page's server has the file. Background jobs end with the namespace.
const FUNCTIONS: &str = r#"
await() { until grep -qs "$1" ~/log; do kill -0 $! || { cat ~/log; exit 1; }; sleep 1; done; }
get() {
    exec 3<>/dev/tcp/127.0.0.1/$(sed -n 's/.*127.0.0.1:\([0-9]*\).*/\1/p' ~/log | head -1)
    printf 'GET /%s HTTP/1.1\r\nHost: 127.0.0.1\r\nAccept-Encoding: gzip\r\n\r\n' "$1" >&3
    head -1 <&3 | grep ' 200 '
}"#;
const SERVE: &str = "
cd etcd-lab; cargo xtask serve > ~/log 2>&1 &
await '^console.wasm is '; grep '^console.wasm is ready' ~/log; get index.html; get console.wasm";
const PACKAGED: &str = "
if command -v cargo; then exit 1; fi
tar -xzf /opt/program.tar.gz --strip-components=1
./etcd-lab sh -c 'etcdctl put name Alice; etcdctl get name' | grep -x Alice
./etcd-lab serve > ~/log 2>&1 &
await 127.0.0.1:; get index.html";

struct System {
    root: PathBuf,
}

pub(crate) fn test_fresh_system(workspace: &Workspace) -> Result<()> {
    ensure!(cfg!(target_os = "linux") && is_root(), "debootstrap needs root on Linux");
    let system = System { root: workspace.scratch_path("fresh") };
    run_step("a minimal Debian with Rust", || system.create(&workspace.root))?;
    system.measure("cargo xtask serve", "developer", SERVE)?;
    system.measure("cargo test", "developer", "cd etcd-lab; time cargo test --quiet")?;
    system.measure("cargo xtask test", "developer", "cd etcd-lab; cargo xtask test")?;

    // The complete run has just built the page, which would be half of the work of packaging.
    let page = system.root.join("home/developer/etcd-lab/target/xtask/test");
    let options = package::Options { target: None, page: Some(page.clone()) };
    let platform = package::package(workspace, options)?;
    let platform = platform.context("this system has no packages")?;
    let archive = package::output_dir(workspace).join(platform.archive_stem() + ".tar.gz");
    fs::copy(archive, system.root.join("opt/program.tar.gz"))?;
    system.measure("the packaged program, without Rust", "learner", PACKAGED)?;
    Ok(fs::remove_dir_all(system.root)?)
}

impl System {
    fn create(&self, checkout: &Path) -> Result<()> {
        let rustup = which("rustup").context("rustup is not installed")?;
        if !is_on_path("debootstrap") {
            apt_install(&["debootstrap"])?;
        }
        let root = &self.root;
        let _ = fs::remove_dir_all(root);
        fs::create_dir_all(root.join(LOCAL_AUTHORITIES))?;
        for file in fs::read_dir(Path::new("/").join(LOCAL_AUTHORITIES)).into_iter().flatten() {
            run(Command::new("cp").arg("-RL").arg(file?.path()).arg(root.join(LOCAL_AUTHORITIES)))?;
        }
        let debootstrap = ["--mount", "debootstrap", "--variant=minbase", PREREQUISITES, SUITE];
        capture_stdout(Command::new("unshare").args(debootstrap).arg(root))?;
        fs::copy("/etc/hosts", root.join("etc/hosts"))?;
        fs::copy(rustup, root.join("opt/rustup-init"))?;
        let bundle = root.join("opt/etcd-lab.bundle");
        let mut git = Command::new("git");
        run(git.args(["bundle", "create", "-q"]).arg(bundle).arg("HEAD").current_dir(checkout))?;
        self.run(
            "root",
            "for user in developer learner; do useradd -m -K HOME_MODE=0700 $user; done",
        )?;
        let rustc = capture_stdout(Command::new("rustc").arg("--version"))?;
        let version = rustc.split(' ').nth(1).context("rustc has no version")?;
        let rust = format!("/opt/rustup-init -qy --profile minimal --default-toolchain {version}");
        self.run(
            "developer",
            &format!("{rust}; git -c advice.detachedHead=false clone -q /opt/etcd-lab.bundle"),
        )
    }

    fn run(&self, user: &str, script: &str) -> Result<()> {
        let mut command = Command::new("unshare");
        command.args(["--mount", "--pid", "--kill-child", "sh", "-ec", ENTER, user]);
        command.arg(format!("{FUNCTIONS}\n{script}")).current_dir(&self.root).env_clear();
        command.envs(std::env::vars().filter(|(name, _)| NETWORK_VARIABLES.contains(&&**name)));
        let status = run_to_end(command.env("PATH", "/usr/bin:/usr/sbin:/bin:/sbin"))?.status;
        ensure!(status.success(), "failed as {user} in {}: {script}", self.root.display());
        Ok(())
    }

    fn measure(&self, title: &str, user: &str, script: &str) -> Result<()> {
        let start = Instant::now();
        let before_bytes = received_bytes()?;
        let result = run_step(title, || self.run(user, script));
        let megabytes = (received_bytes()? - before_bytes) / 1_000_000;
        println!("   {title}: {} s, {megabytes} MB downloaded", start.elapsed().as_secs());
        result
    }
}

/// For the whole machine, without loopback.
fn received_bytes() -> Result<u64> {
    let table = fs::read_to_string("/proc/net/dev")?;
    let rows = table.lines().filter_map(|line| line.trim().split_once(':'));
    let counts = rows.filter(|(name, _)| *name != "lo").map(|(_, counts)| counts);
    Ok(counts.filter_map(|it| it.split_whitespace().next()?.parse::<u64>().ok()).sum())
}
