//! Runs other programs and prints their progress and cost.

use std::cell::Cell;
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Output, Stdio};
use std::sync::{Mutex, PoisonError};
use std::time::Instant;

use anyhow::{Context, Result, bail};

use crate::cpu;

/// The time that a piece of work took.
#[derive(Clone, Copy, Debug, Default)]
pub struct Cost {
    pub wall_s: f64,
    /// Of the programs that it ran, without those of nested steps.
    pub cpu_s: f64,
}

static STEPS: Mutex<Vec<(String, Cost)>> = Mutex::new(Vec::new());

thread_local! {
    /// The CPU seconds of the programs that this thread's current step has run.
    static STEP_CPU_S: Cell<f64> = const { Cell::new(0.0) };
}

/// The table of all finished steps, most expensive first, with the total since `start`.
pub fn format_step_times(start: Instant) -> String {
    let steps = STEPS.lock().unwrap_or_else(PoisonError::into_inner).clone();
    format_cost_table(steps, Cost { wall_s: start.elapsed().as_secs_f64(), cpu_s: cpu::total_s() })
}

fn format_cost_table(mut steps: Vec<(String, Cost)>, total: Cost) -> String {
    steps.sort_by(|a, b| b.1.cpu_s.total_cmp(&a.1.cpu_s));
    let rest_s = total.cpu_s - steps.iter().map(|(_, cost)| cost.cpu_s).sum::<f64>();
    let row =
        |title: &str, cost: &Cost| format!("{:>8.1} {:>8.1}  {title}", cost.cpu_s, cost.wall_s);
    let rows: String = steps.iter().map(|(title, cost)| row(title, cost) + "\n").collect();
    let total = row("total", &total);
    format!("   CPU s   wall s\n{rows}{rest_s:>8.1}           compiling and running xtask\n{total}")
}

/// Does some work and adds its cost to [`format_step_times`].
pub fn record_cost<T>(title: &str, work: impl FnOnce() -> T) -> (T, Cost) {
    let start = Instant::now();
    let outer_s = STEP_CPU_S.take();
    let result = work();
    let cost = Cost { wall_s: start.elapsed().as_secs_f64(), cpu_s: STEP_CPU_S.replace(outer_s) };
    STEPS.lock().unwrap_or_else(PoisonError::into_inner).push((title.to_owned(), cost));
    (result, cost)
}

/// Runs a step under a heading and prints its duration, even if it fails.
///
/// # Errors
/// The step's error, with the title as context.
pub fn run_step<T>(title: &str, work: impl FnOnce() -> Result<T>) -> Result<T> {
    println!("\n== {title}");
    let (result, cost) = record_cost(title, work);
    let verdict = if result.is_ok() { "done" } else { "FAILED" };
    println!("== {title}: {verdict} in {:.1} s", cost.wall_s);
    result.with_context(|| format!("step failed: {title}"))
}

/// Runs both to their end, and returns the errors of both.
pub(crate) fn side_by_side(
    first: impl FnOnce() -> Result<()> + Send,
    second: impl FnOnce() -> Result<()>,
) -> Result<()> {
    std::thread::scope(|scope| {
        let first = scope.spawn(first);
        match (second(), first.join().ok().context("a step has panicked")?) {
            (Err(second), Err(first)) => bail!("{first:#}\n{second:#}"),
            (second, first) => first.and(second),
        }
    })
}

/// Runs a program to its end, reads those of its streams that are piped, and adds its CPU time to the
/// current step.
///
/// # Errors
/// When it cannot be started.
pub fn run_to_end(command: &mut Command) -> Result<Output> {
    fn read(stream: Option<impl Read>) -> io::Result<Vec<u8>> {
        let mut bytes = Vec::new();
        stream.map_or(Ok(0), |mut stream| stream.read_to_end(&mut bytes)).map(|_| bytes)
    }
    let mut child =
        command.spawn().with_context(|| format!("cannot start {}", format_command(command)))?;
    let stderr = child.stderr.take();
    let stderr = std::thread::spawn(|| read(stderr));
    let stdout = read(child.stdout.take())?;
    let status = wait(child)?;
    Ok(Output { status, stdout, stderr: stderr.join().expect("reading does not panic")? })
}

/// Waits for a program, and adds its CPU time to the current step.
pub(crate) fn wait(child: Child) -> io::Result<ExitStatus> {
    let (status, cpu_s) = cpu::wait(child)?;
    STEP_CPU_S.set(STEP_CPU_S.get() + cpu_s);
    Ok(status)
}

/// Kills a program and, on Linux, its descendants. They have no process group of their own, because
/// Ctrl-C would then miss them.
pub(crate) fn kill_tree(mut child: Child) {
    let parent_of = |pid: u32| -> Option<u32> {
        let stat = std::fs::read_to_string(format!("/proc/{pid}/stat")).ok()?;
        stat.rsplit_once(") ")?.1.split(' ').nth(1)?.parse().ok()
    };
    let entries = std::fs::read_dir("/proc").into_iter().flatten().flatten();
    let pids = entries.filter_map(|entry| entry.file_name().to_str()?.parse().ok());
    let is_descendant = |pid: &u32| {
        std::iter::successors(parent_of(*pid), |pid| parent_of(*pid)).any(|it| it == child.id())
    };
    let descendants = Vec::from_iter(pids.filter(is_descendant).map(|pid| pid.to_string()));
    if !descendants.is_empty() {
        let _ = Command::new("sh").args(["-c", "kill -9 \"$@\"", "sh"]).args(descendants).status();
    }
    let _ = child.kill();
    let _ = child.wait();
}

/// The same command at a low priority, where `nice` exists.
pub(crate) fn nice(command: &Command) -> Command {
    let mut nice = Command::new(command.get_program());
    if is_on_path("nice") {
        nice = Command::new("nice");
        nice.args(["-n", "15"]).arg(command.get_program());
    }
    nice.args(command.get_args()).current_dir(command.get_current_dir().unwrap_or(".".as_ref()));
    for (name, value) in command.get_envs() {
        match value {
            Some(value) => nice.env(name, value),
            None => nice.env_remove(name),
        };
    }
    nice
}

/// The cargo that runs this xtask, to be started in the workspace root.
pub fn cargo(root: &Path) -> Command {
    let mut command = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    command.current_dir(root);
    remove_package_variables(&mut command);
    command
}

/// An npm command that retries a request once, after 200 ms. Offline, the default retries add over a
/// minute for each package.
pub fn npm() -> Command {
    let mut command = Command::new("npm");
    command.env("npm_config_fetch_retries", "1").env("npm_config_fetch_retry_mintimeout", "200");
    command
}

/// Removes the variables in which `cargo run` describes xtask. Some build scripts watch them, so they
/// would run again after each direct call of cargo.
fn remove_package_variables(command: &mut Command) {
    for (name, _) in std::env::vars_os() {
        if ["CARGO_PKG_", "CARGO_MANIFEST_"].iter().any(|it| name.to_string_lossy().starts_with(it))
        {
            command.env_remove(name);
        }
    }
}

/// Runs a program with its output on the terminal.
///
/// # Errors
/// When it cannot be started or does not succeed.
pub fn run(command: &mut Command) -> Result<()> {
    println!("   $ {}", format_command(command));
    let status = run_to_end(command)?.status;
    if !status.success() {
        bail!("`{}` ended with {status}", format_command(command));
    }
    Ok(())
}

/// Runs a program and returns what it wrote to standard output.
///
/// # Errors
/// When it cannot be started or does not succeed; its standard error is shown.
pub fn capture_stdout(command: &mut Command) -> Result<String> {
    let out = run_to_end(command.stdin(Stdio::null()).stdout(Stdio::piped()))?;
    if !out.status.success() {
        bail!("`{}` ended with {}", format_command(command), out.status);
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
pub fn is_on_path(name: &str) -> bool {
    which(name).is_some()
}

/// Whether this process runs as root.
pub fn is_root() -> bool {
    let id = Command::new("id").arg("-u").stderr(Stdio::null()).output();
    id.is_ok_and(|out| out.stdout.trim_ascii() == b"0")
}

/// Whether this process may install system packages: root on a system with apt.
pub fn can_use_apt() -> bool {
    is_on_path("apt-get") && is_root()
}

/// Installs Debian packages non-interactively.
///
/// # Errors
/// If this process may not use apt, or apt fails. The message names the packages to install by
/// hand.
pub fn apt_install(packages: &[&str]) -> Result<()> {
    let by_hand = format!("apt-get install {}", packages.join(" "));
    if !can_use_apt() {
        bail!("please install as root: {by_hand}   (or the same programs of your system)");
    }
    run(Command::new("apt-get").args(["update", "-q"]))?;
    let mut command = Command::new("apt-get");
    command.env("DEBIAN_FRONTEND", "noninteractive");
    command.args(["install", "-y", "-q", "--no-install-recommends"]).args(packages);
    run(&mut command).with_context(|| format!("please install by hand: {by_hand}"))
}

fn format_command(command: &Command) -> String {
    let words: Vec<_> = std::iter::once(command.get_program())
        .chain(command.get_args())
        .map(|word| word.to_string_lossy().into_owned())
        .collect();
    let program = words[0].rsplit('/').next().unwrap_or(&words[0]).to_owned();
    std::iter::once(program).chain(words.into_iter().skip(1)).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_rows_add_up_to_the_total() {
        let cost = |cpu_s| Cost { wall_s: 1.0, cpu_s };
        let text =
            format_cost_table(vec![("a".into(), cost(2.0)), ("b".into(), cost(5.0))], cost(10.0));
        let cpu: Vec<_> = text.lines().filter_map(|line| line.split_whitespace().next()).collect();
        assert_eq!(cpu, ["CPU", "5.0", "2.0", "3.0", "10.0"]);
    }

    #[cfg(unix)]
    #[test]
    fn a_program_counts_only_for_the_innermost_step() {
        let script = "i=0; while [ $i -lt 20000 ]; do i=$((i+1)); done; exit 3";
        let work = || run_to_end(Command::new("sh").args(["-c", script])).unwrap().status.code();
        let ((status, inner), outer) = record_cost("outer", || record_cost("inner", work));
        assert_eq!((status, inner.cpu_s > 0.0, outer.cpu_s), (Some(3), true, 0.0));
    }
}
