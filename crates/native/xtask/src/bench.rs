//! `cargo xtask bench`: named benchmarks, printed with the machine and the mode they ran in.
//!
//! A benchmark is a function in [`BENCHMARKS`] that returns rows. No thresholds are checked.

mod comparison;
mod processes;
mod program;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};

use crate::page::{BuildMode, SIZES, build};
use crate::process::{cargo, run};

use crate::workspace::Workspace;

/// One row of the results: the quantity, its value with unit, and the mode.
pub struct Row {
    pub label: String,
    pub value: String,
    pub mode: String,
}

impl Row {
    fn from_duration(label: &str, time: Duration, mode: &str) -> Row {
        let value = format!("{:.1} s", time.as_secs_f64());
        Row { label: label.into(), value, mode: mode.into() }
    }
}

/// Parses a benchmark program's output lines of the form `row<TAB>name<TAB>value<TAB>mode`.
fn parse_rows(text: &str, before_mode: &str) -> Vec<Row> {
    let row = |line: &str| {
        let mut parts = line.strip_prefix("row\t")?.split('\t').map(str::to_owned);
        let label = parts.next()?;
        let value = parts.next()?;
        let mode = format!("{before_mode}{}", parts.next()?);
        Some(Row { label, value, mode })
    };
    text.lines().filter_map(row).collect()
}

type MeasureFn = fn(&Workspace) -> Result<Vec<Row>>;

/// Every benchmark's name, description and function.
const BENCHMARKS: [(&str, &str, MeasureFn); 15] = [
    ("native", "throughput and simulation in one process", measure_native),
    ("browser", "the built page in headless Chromium", measure_browser),
    (
        "kubernetes",
        "the scene kubeadm in the page: its load, memory and writes",
        measure_kubernetes,
    ),
    ("first-visit", "the wait for each activity at 10 Mbit/s with gzip", measure_first_visit),
    ("idle", "the CPU use of an untouched page and of a hidden tab", measure_idle),
    ("diagram", "the frame times of the Raft diagram with seven members", measure_diagram),
    ("registry", "the frame times of the squares of /registry", measure_registry),
    ("waits", "every wait in the page, and each command of the program", measure_waits),
    (
        "beside-etcd",
        "loads on real etcd, natively and in the browser, in turns",
        comparison::measure,
    ),
    (
        "processes",
        "three of our processes beside three of etcd 3.7, with syncs",
        processes::measure,
    ),
    ("files", "snapshot, restore and restart with 100,000 keys, beside real etcd", measure_files),
    ("inspect", "the time and memory to open snapshots of 100 MB and 1 GB", measure_inspect),
    ("transfer", "bytes of the release build", measure_transfer),
    ("serve-cold", "serve from an empty cargo cache and target", measure_cold_serve),
    ("rebuild", "build for serve after a one-line change", measure_rebuild),
];

/// Runs the named measurements, or all of them, and prints one table.
///
/// # Errors
/// When a name is unknown or a measurement cannot be made.
pub fn bench(workspace: &Workspace, names: &[&str]) -> Result<()> {
    for name in names {
        if !BENCHMARKS.iter().any(|(known, ..)| known == name) {
            let known: Vec<_> = BENCHMARKS
                .iter()
                .map(|(name, description, _)| format!("  {name:<12} {description}"))
                .collect();
            bail!("unknown measurement: {name}; there are\n{}", known.join("\n"));
        }
    }
    let chosen = |name: &str| names.is_empty() || names.contains(&name);
    let mut rows = Vec::new();
    for (name, description, measure) in BENCHMARKS.iter().filter(|(name, ..)| chosen(name)) {
        println!("\n== bench {name}: {description}");
        let measured = measure(workspace).with_context(|| format!("bench {name}"))?;
        rows.extend(measured.into_iter().map(|row| (*name, row)));
    }
    println!("\n{}", describe_machine(&workspace.root));
    println!("{:<12} {:<42} {:>16}  mode", "bench", "what", "value");
    for (name, Row { label: description, value, mode }) in rows {
        println!("{name:<12} {description:<42} {value:>16}  {mode}");
    }
    Ok(())
}

/// Processor, cores, memory, system and compiler in one line.
fn describe_machine(root: &Path) -> String {
    let field = |file: &str, key: &str| {
        let text = fs::read_to_string(file).unwrap_or_default();
        let line = text.lines().find(|line| line.starts_with(key)).unwrap_or("").to_owned();
        line.split([':', '=']).nth(1).unwrap_or("unknown").trim().trim_matches('"').to_owned()
    };
    let cores = std::thread::available_parallelism().map_or(0, usize::from);
    let rustc = Command::new("rustc").arg("--version").current_dir(root).output();
    let rustc = rustc.map(|out| String::from_utf8_lossy(&out.stdout).trim().to_owned());
    format!(
        "machine: {}, {cores} cores, {} memory, {}, {}",
        field("/proc/cpuinfo", "model name"),
        field("/proc/meminfo", "MemTotal"),
        field("/etc/os-release", "PRETTY_NAME"),
        rustc.unwrap_or_else(|_| "rustc unknown".into()),
    )
}

/// Runs the native benchmarks of `etcd-lab`.
fn measure_native(workspace: &Workspace) -> Result<Vec<Row>> {
    let mut rows = run_native_bench(workspace, &["bench"])?;
    rows.extend(run_native_bench(workspace, &["sim", "--seeds", "1..200", "--for", "30s"])?);
    Ok(rows)
}

fn measure_files(workspace: &Workspace) -> Result<Vec<Row>> {
    run_bench_program(workspace, "files-bench")
}

fn measure_inspect(workspace: &Workspace) -> Result<Vec<Row>> {
    run_bench_program(workspace, "inspect-bench")
}

/// Runs a program of crate `real-etcd`.
fn run_bench_program(workspace: &Workspace, program: &str) -> Result<Vec<Row>> {
    let mut command = cargo(&workspace.root);
    command.args(["run", "--quiet", "--release", "--package", "real-etcd", "--bin", program]);
    let output = command.stderr(std::process::Stdio::inherit()).output()?;
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    print!("{text}");
    Ok(parse_rows(&text, ""))
}

fn run_native_bench(workspace: &Workspace, arguments: &[&str]) -> Result<Vec<Row>> {
    let mut command = cargo(&workspace.root);
    command.args(["run", "--quiet", "--release", "--package", "etcd-lab", "--"]);
    let output = command.args(arguments).stderr(std::process::Stdio::inherit()).output()?;
    let mut rows = Vec::new();
    for line in String::from_utf8_lossy(&output.stdout).lines() {
        println!("   | {line}");
        if let Some((label, value)) = line.split_once(": ") {
            let mode = "native, release, one process";
            rows.push(Row { label: label.into(), value: value.trim().into(), mode: mode.into() });
        } else if line.contains("times real time") {
            let mode = "native, release, 3 and 5 members, all checkers";
            rows.push(Row { label: "sim".into(), value: line.into(), mode: mode.into() });
        }
    }
    Ok(rows)
}

/// Runs `browser-bench` on the release page.
fn measure_browser(workspace: &Workspace) -> Result<Vec<Row>> {
    // Fail before spending minutes on the build.
    crate::browser::ensure_installed()?;
    collect_browser_rows(workspace, &build_release_page(workspace)?, &[])
}

fn measure_kubernetes(workspace: &Workspace) -> Result<Vec<Row>> {
    crate::browser::ensure_installed()?;
    collect_browser_rows(workspace, &build_release_page(workspace)?, &["kubernetes"])
}

fn measure_first_visit(workspace: &Workspace) -> Result<Vec<Row>> {
    crate::browser::ensure_installed()?;
    collect_browser_rows(workspace, &build_release_page(workspace)?, &["first-visit"])
}

fn measure_idle(workspace: &Workspace) -> Result<Vec<Row>> {
    crate::browser::ensure_installed()?;
    collect_browser_rows(workspace, &build_release_page(workspace)?, &["idle"])
}

fn measure_diagram(workspace: &Workspace) -> Result<Vec<Row>> {
    crate::browser::ensure_installed()?;
    collect_browser_rows(workspace, &build_release_page(workspace)?, &["diagram"])
}

fn measure_registry(workspace: &Workspace) -> Result<Vec<Row>> {
    crate::browser::ensure_installed()?;
    collect_browser_rows(workspace, &build_release_page(workspace)?, &["registry"])
}

fn measure_waits(workspace: &Workspace) -> Result<Vec<Row>> {
    crate::browser::ensure_installed()?;
    let page = build_release_page(workspace)?;
    let mut rows = collect_browser_rows(workspace, &page, &["waits"])?;
    rows.extend(program::measure(workspace, &page)?);
    Ok(rows)
}

fn build_release_page(workspace: &Workspace) -> Result<PathBuf> {
    let dist = workspace.scratch_path("bench-dist");
    build(workspace, BuildMode::Release, &dist)?;
    Ok(dist)
}

fn collect_browser_rows(
    workspace: &Workspace,
    dist: &Path,
    arguments: &[&str],
) -> Result<Vec<Row>> {
    let text = run_browser_bench(workspace, dist, arguments)?;
    print!("{text}");
    Ok(parse_rows(&text, "release page, headless Chromium, "))
}

/// Runs `browser-bench` of crate `etcd-lab-tests` and returns its output.
fn run_browser_bench(workspace: &Workspace, dist: &Path, arguments: &[&str]) -> Result<String> {
    run(cargo(&workspace.root).args(["build", "--locked", "--bin=browser-bench"]))?;
    let mut command = Command::new(workspace.target.join("debug/browser-bench"));
    command.args(arguments);
    let output = command.env(crate::check::DIST_VARIABLE, dist).output()?;
    if !output.status.success() {
        bail!("{}", String::from_utf8_lossy(&output.stderr));
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

fn measure_transfer(workspace: &Workspace) -> Result<Vec<Row>> {
    build_release_page(workspace)?;
    let text = fs::read_to_string(workspace.scratch_path(SIZES))?;
    let row = |line: &str| {
        let mut parts = line.split('\t');
        let label = parts.next()?;
        let raw = parts.next()?;
        let gzip = parts.next()?;
        let brotli = parts.next()?;
        Some(Row {
            label: label.into(),
            value: format!("{brotli} B"),
            mode: format!("brotli 11; gzip {gzip} B, raw {raw} B"),
        })
    };
    Ok(text.lines().filter_map(row).collect())
}

/// Times `serve` in a fresh clone, with an empty cargo cache and target directory but an installed
/// toolchain.
fn measure_cold_serve(workspace: &Workspace) -> Result<Vec<Row>> {
    let scratch = workspace.scratch_path("bench-cold");
    let _ = fs::remove_dir_all(&scratch);
    fs::create_dir_all(&scratch)?;
    let clone = scratch.join("clone");
    let mut git = Command::new("git");
    run(git.args(["clone", "--quiet"]).arg(&workspace.root).arg(&clone))?;
    let start = Instant::now();
    let mut command = Command::new("cargo");
    command.current_dir(&clone).args(["xtask", "serve", "--port", "0", "--no-open"]);
    for (name, _) in std::env::vars().filter(|(name, _)| name.starts_with("CARGO")) {
        command.env_remove(name);
    }
    command.env("CARGO_HOME", scratch.join("cargo-home"));
    command.env("CARGO_TARGET_DIR", scratch.join("target"));
    let time = time_until_ready(&mut command, start)?;
    let _ = fs::remove_dir_all(&scratch);
    let mode = "registry over the network, toolchain and target installed";
    Ok(vec![Row::from_duration("first cargo xtask serve, to the console", time, mode)])
}

/// Starts a `serve` command, waits until it serves the console, and kills it.
fn time_until_ready(command: &mut Command, start: Instant) -> Result<Duration> {
    use std::io::{BufRead, BufReader};
    let mut child = command.stdout(std::process::Stdio::piped()).spawn()?;
    let stdout = child.stdout.take().context("no standard output")?;
    let mut ready = None;
    for line in BufReader::new(stdout).lines() {
        let line = line?;
        println!("   | {line}");
        if line.starts_with("console.wasm is ready ") {
            ready = Some(start.elapsed());
            break;
        }
    }
    // `cargo run` execs the program that it built, so this kills the server itself.
    let _ = child.kill();
    let _ = child.wait();
    ready.context("serve ended before the lab was ready")
}

/// Times a rebuild after appending a line to a source file, then restores the file.
fn measure_rebuild(workspace: &Workspace) -> Result<Vec<Row>> {
    let dir = workspace.scratch_path("serve");
    build(workspace, BuildMode::Serve, &dir)?;
    let mut rows = Vec::new();
    for (label, file) in [
        ("one line in ui", "web/src/main.rs"),
        ("one line in ui", "web/src/lib.rs"),
        ("one line in member", "crates/etcd/member/src/lib.rs"),
    ] {
        let path = workspace.root.join(file);
        if !path.is_file() || rows.iter().any(|row: &Row| row.label == label) {
            continue;
        }
        let before = fs::read_to_string(&path)?;
        let line = "\n#[doc(hidden)]\npub const XTASK_BENCH: u32 = 1;\n";
        fs::write(&path, format!("{before}{line}"))?;
        let start = Instant::now();
        // Rebuilding xtask itself is part of the user's wait.
        let built = run(cargo(&workspace.root).args(["build", "--quiet", "--package", "xtask"]))
            .and_then(|()| build(workspace, BuildMode::Serve, &dir));
        let time = start.elapsed();
        fs::write(&path, before)?;
        built?;
        rows.push(Row::from_duration(label, time, "warm target"));
    }
    Ok(rows)
}
