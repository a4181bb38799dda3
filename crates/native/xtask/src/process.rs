//! Runs other programs and prints progress.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::{Mutex, PoisonError};
use std::time::Instant;

use anyhow::{Context, Result, bail};

/// Titles and durations in seconds of the finished steps.
static STEPS: Mutex<Vec<(String, f64)>> = Mutex::new(Vec::new());

/// One line per step with its duration, including nested steps.
pub fn step_times() -> String {
    let steps = STEPS.lock().unwrap_or_else(PoisonError::into_inner);
    steps.iter().map(|(title, seconds)| format!("{seconds:>8.1} s  {title}\n")).collect()
}

/// Runs a step under a heading and prints its duration, even if it fails.
///
/// # Errors
/// The step's error, with the title as context.
pub fn step<T>(title: &str, work: impl FnOnce() -> Result<T>) -> Result<T> {
    println!("\n== {title}");
    let start = Instant::now();
    let result = work();
    let verdict = if result.is_ok() { "done" } else { "FAILED" };
    let seconds = start.elapsed().as_secs_f64();
    println!("== {title}: {verdict} in {seconds:.1} s");
    STEPS.lock().unwrap_or_else(PoisonError::into_inner).push((title.to_owned(), seconds));
    result.with_context(|| format!("step failed: {title}"))
}

/// The cargo that runs this xtask, to be started in the workspace root.
pub fn cargo(root: &Path) -> Command {
    let mut command = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    command.current_dir(root);
    command
}

/// Runs a program with its output on the terminal.
///
/// # Errors
/// When it cannot be started or does not succeed.
pub fn run(command: &mut Command) -> Result<()> {
    println!("   $ {}", shown(command));
    let status = command.status().with_context(|| format!("cannot start {}", shown(command)))?;
    if !status.success() {
        bail!("`{}` ended with {status}", shown(command));
    }
    Ok(())
}

/// Runs a program and returns what it wrote to standard output.
///
/// # Errors
/// When it cannot be started or does not succeed; its standard error is shown.
pub fn output(command: &mut Command) -> Result<String> {
    let out = command
        .stderr(Stdio::inherit())
        .output()
        .with_context(|| format!("cannot start {}", shown(command)))?;
    if !out.status.success() {
        bail!("`{}` ended with {}", shown(command), out.status);
    }
    Ok(String::from_utf8_lossy(&out.stdout).into_owned())
}

/// The path of a program on the `PATH`.
pub fn which(name: &str) -> Option<PathBuf> {
    let file = format!("{name}{}", std::env::consts::EXE_SUFFIX);
    let path = std::env::var_os("PATH")?;
    std::env::split_paths(&path).map(|dir| dir.join(&file)).find(|path| path.is_file())
}

/// Whether a program is on the `PATH`.
pub fn exists(name: &str) -> bool {
    which(name).is_some()
}

/// Whether this process runs as root.
pub fn is_root() -> bool {
    let id = Command::new("id").arg("-u").stderr(Stdio::null()).output();
    id.is_ok_and(|out| out.stdout.trim_ascii() == b"0")
}

/// Whether this process may install system packages: root on a system with apt.
pub fn may_apt() -> bool {
    exists("apt-get") && is_root()
}

/// Installs Debian packages non-interactively.
///
/// # Errors
/// If this process may not use apt, or apt fails. The message names the packages to install by
/// hand.
pub fn apt_install(packages: &[&str]) -> Result<()> {
    let by_hand = format!("apt-get install {}", packages.join(" "));
    if !may_apt() {
        bail!("please install as root: {by_hand}   (or the same programs of your system)");
    }
    run(Command::new("apt-get").args(["update", "-q"]))?;
    let mut command = Command::new("apt-get");
    command.env("DEBIAN_FRONTEND", "noninteractive");
    command.args(["install", "-y", "-q", "--no-install-recommends"]).args(packages);
    run(&mut command).with_context(|| format!("please install by hand: {by_hand}"))
}

fn shown(command: &Command) -> String {
    let words: Vec<_> = std::iter::once(command.get_program())
        .chain(command.get_args())
        .map(|word| word.to_string_lossy().into_owned())
        .collect();
    let program = words[0].rsplit('/').next().unwrap_or(&words[0]).to_owned();
    std::iter::once(program).chain(words.into_iter().skip(1)).collect::<Vec<_>>().join(" ")
}
