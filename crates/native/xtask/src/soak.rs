//! `cargo xtask soak`: checks that are too slow to run for every change, in parts of under an hour
//! each.

use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, bail};
use test_support::SAMPLE_STEP_VARIABLE;

use crate::check::{DIST_VARIABLE, OPTIMISED};
use crate::package::VERSION;
use crate::page::{BuildMode, MODULES, build};
use crate::process::{capture_stdout, cargo, format_step_times, is_on_path, run, run_step, which};

use crate::toolchain::{TARGET, ensure_target, lint_option};
use crate::upstream::programs::{
    PROGRAM_VARIABLE, REAL_ETCD_VARIABLE, build_etcd, env_path_or_else, lab_program,
};
use crate::workspace::{Crate, Workspace, crates};
use crate::{axe, browser, fresh, package, real_clients, upstream};

/// The fixed seeds of the long simulation.
const SEEDS: &str = "1..1000";
/// The number of additional seeds that are derived from the commit, so each commit tries new ones.
const FRESH_SEEDS: u64 = 1_000;
const SIMULATED_TIME: &str = "30s";
/// Seeds for rolling upgrades on machines.
const UPGRADE_SEEDS: &str = "1..300";
/// Seeds for Kubernetes simulations, which are slower.
const KUBERNETES_SEEDS: &str = "1..40";
/// Seeds for the kubeadm clusters in [`SCENES`].
const KUBEADM_SEEDS: &str = "1..12";
const SCENES: [&str; 2] = ["kubeadm", "kubeadm-ha"];
const PROPERTY_LIBRARY: &str = "proptest";
/// Cases per property test; `cargo test` runs a few hundred. The seed is random, so each run
/// covers new cases.
const PROPERTY_CASES: &str = "5000";

type PartFn = fn(&Workspace) -> Result<()>;

/// Every part's name, description and function.
const PARTS: [(&str, &str, PartFn); 24] = [
    (
        "simulation",
        "fixed and fresh seeds under all checkers, also on machines and with Kubernetes",
        run_simulation,
    ),
    (
        "lessons",
        "every lesson, incident, exam and drill, with all variants and mutations",
        check_lessons,
    ),
    ("faults", "every kind of fault, and 500 addresses of Break my cluster", check_faults),
    (
        "explore",
        "ten minutes of schedules with all rules on, and a violation of each rule",
        explore,
    ),
    (
        "why",
        "the explanations of 2,000 sessions and 1,200 mistakes, alone and in pairs; 500 pictures",
        test_explanations,
    ),
    ("kills", "kill -9 of real processes under load, 100 times", run_kill_tests),
    (
        "kernel",
        "1,000 sequences on a data directory, compared with this system",
        compare_with_kernel,
    ),
    (
        "readline",
        "2,000 key sequences of the line editor, compared with bash",
        compare_with_readline,
    ),
    ("generator", "the generator of the protobuf code", check_codegen),
    ("doc", "rustdoc on every crate", lint_docs),
    ("wasm-lints", "clippy on the few lines that only the wasm target compiles", lint_wasm),
    (
        "systems",
        "a type check for macOS and Windows, and with the oldest supported Rust",
        crate::other_systems::check,
    ),
    ("sweeps", "all other native tests, with every item of their sweeps", run_sweeps),
    ("properties", "many cases of each property test", run_property_tests),
    (
        "page",
        "all browser tests on the release build, with every lesson and recording",
        run_browser_tests,
    ),
    ("walk", "200 random walks of 60 actions through the release page", run_walks),
    ("firefox", "the smoke tests in Firefox", run_firefox_tests),
    ("webkit", "the smoke tests in WebKitGTK", run_webkit_tests),
    ("releases", "requests and files compared with real etcd 3.6 and 3.7", compare_etcd_releases),
    ("upstream", "etcd's own test suites, against our server and our tools", |workspace| {
        upstream::run_suites(workspace, upstream::Options::default())
    }),
    (
        "clients",
        "the client examples, and the tests of three client libraries",
        real_clients::test_clients,
    ),
    (
        "kubernetes-real",
        "a real control plane on three members, and envtest",
        real_clients::test_kubernetes,
    ),
    ("install", "`cargo install` and every package, outside the checkout", test_installation),
    (
        "fresh",
        "the README's commands as an ordinary user of a minimal Debian",
        fresh::test_fresh_system,
    ),
];

/// Runs the named parts, or all of them. `list` prints them.
///
/// # Errors
/// The first part that fails, or an unknown name.
pub fn soak(workspace: &Workspace, names: &[&str]) -> Result<()> {
    let start = std::time::Instant::now();
    let list = PARTS.map(|(name, description, _)| format!("  {name:<16} {description}")).join("\n");
    if names == ["list"] {
        println!("{list}");
        return Ok(());
    }
    if let Some(name) = names.iter().find(|name| !PARTS.iter().any(|(known, ..)| known == *name)) {
        bail!("unknown part: {name}; there are\n{list}");
    }

    for (name, description, part) in PARTS {
        if names.is_empty() || names.contains(&name) {
            run_step(&format!("{name}: {description}"), || part(workspace))?;
        }
    }
    println!("\n{}", format_step_times(start));
    Ok(())
}

/// A failed seed prints the command that replays it.
fn run_simulation(workspace: &Workspace) -> Result<()> {
    // Unlike the release program, this build checks the debug assertions.
    let program = env_path_or_else(PROGRAM_VARIABLE, || {
        run(cargo(&workspace.root).args(["build", "--locked", OPTIMISED, "--bin=etcd-lab"]))?;
        Ok(workspace.target.join("debug/etcd-lab"))
    })?;
    let simulate = |options: &[&str]| {
        run(Command::new(&program).args(["sim", "--for", SIMULATED_TIME]).args(options))
    };
    simulate(&["--seeds", SEEDS])?;
    simulate(&["--seeds", SEEDS, "--machines", "1"])?;
    let commit = capture_stdout(
        Command::new("git").args(["rev-parse", "HEAD"]).current_dir(&workspace.root),
    )?;
    let fresh = fresh_seeds(&commit)?;
    simulate(&["--seeds", &fresh])?;
    simulate(&["--seeds", &fresh, "--machines", "1"])?;
    simulate(&["--seeds", UPGRADE_SEEDS, "--machines", "1", "--upgrades", "1"])?;
    simulate(&["--seeds", KUBERNETES_SEEDS, "--kubernetes", "1"])?;
    SCENES.iter().try_for_each(|scene| simulate(&["--seeds", KUBEADM_SEEDS, "--scene", scene]))
}

/// A range of seeds that is a function of the commit hash and does not overlap [`SEEDS`].
fn fresh_seeds(commit: &str) -> Result<String> {
    let prefix = commit.get(..8).and_then(|hex| u64::from_str_radix(hex, 16).ok());
    let first =
        (prefix.with_context(|| format!("not a commit hash: {commit}"))? + 1) * FRESH_SEEDS + 1;
    Ok(format!("{first}..{}", first + FRESH_SEEDS - 1))
}

/// The explorer must find nothing with all rules on, and a violation within a minute for each rule
/// that is off.
fn explore(workspace: &Workspace) -> Result<()> {
    let program = lab_program(workspace)?;
    let explorer = |options: &[&str]| {
        let mut command = Command::new(&program);
        command.arg("explore").args(options);
        command
    };
    run(&mut explorer(&["--for", "10m"]))?;
    let rules = capture_stdout(&mut explorer(&["--list-rules"]))?;
    // Without the empty entry a cluster only waits, which no property forbids.
    for rule in rules.lines().filter(|rule| *rule != "empty-entry") {
        if explorer(&["--rule-off", rule]).status()?.code() != Some(1) {
            bail!("the explorer found no violation with the rule {rule} off");
        }
    }
    Ok(())
}

/// The slow tests prove every lesson, but only one solution of each scenario.
fn check_lessons(workspace: &Workspace) -> Result<()> {
    run_lab(
        workspace,
        &[
            "lessons check --skip=drills,faults",
            "lessons check --seeds=1 --mutations --skip=drills,faults",
            "lessons check --seeds=1 --sequences --skip=drills,faults",
            "drills check",
            "drills check --profile=3.3",
        ],
    )
}

fn check_faults(workspace: &Workspace) -> Result<()> {
    run_lab(
        workspace,
        &["lessons check --lesson=faults", "lessons check --lesson=troubleshoot --seeds=1-500"],
    )
}

fn run_lab(workspace: &Workspace, lines: &[&str]) -> Result<()> {
    let program = lab_program(workspace)?;
    lines.iter().try_for_each(|line| {
        run(Command::new(&program).args(line.split(' ')).current_dir(&workspace.root))
    })
}

/// `cargo xtask test` runs the same tests with a few rounds.
fn run_kill_tests(workspace: &Workspace) -> Result<()> {
    let mut command = cargo(&workspace.root);
    command.args(["test", "--locked", OPTIMISED, "--package", "etcd-lab", "--test", "slow", "--"]);
    command.args(["--nocapture", "ports::crashes::kill_9"]).env("ETCD_LAB_KILL_ROUNDS", "100");
    run(&mut command)
}

/// The sweeps that `soak why` takes, and `soak sweeps` leaves out.
const EXPLANATION_TESTS: [&str; 5] =
    ["why::generated", "true_pictures::", "true_surveys::", "mistakes::", "three_oddities"];

fn test_explanations(workspace: &Workspace) -> Result<()> {
    run(test_command(workspace, "slow")?.args(EXPLANATION_TESTS).env(SAMPLE_STEP_VARIABLE, "1"))
}

fn compare_with_kernel(workspace: &Workspace) -> Result<()> {
    let mut command = test_command(workspace, "slow")?;
    command.args(["--ignored", "real_kernel::"]);
    run(command
        .env("ETCD_LAB_SEQUENCES", "1..1000")
        .env("ETCD_LAB_PROGRAM", lab_program(workspace)?))
}

fn compare_with_readline(workspace: &Workspace) -> Result<()> {
    let mut command = cargo(&workspace.root);
    command.args(["test", "--locked", "--package=ui", "--lib", "--", "--ignored", "real_bash::"]);
    run(command.env(SAMPLE_STEP_VARIABLE, "1"))
}

/// `cargo test` runs the same test.
fn check_codegen(workspace: &Workspace) -> Result<()> {
    run(cargo(&workspace.root).args(["test", "--locked", "--package=codegen"]))
}

fn lint_docs(workspace: &Workspace) -> Result<()> {
    let mut command = cargo(&workspace.root);
    command.args(["doc", "--locked", "--no-deps", "--document-private-items"]);
    run(command.env("RUSTDOCFLAGS", lint_option()))
}

/// `cargo xtask test` lints the same crates natively.
fn lint_wasm(workspace: &Workspace) -> Result<()> {
    ensure_target(&workspace.root, TARGET)?;
    let mut clippy = cargo(&workspace.root);
    clippy.args(["clippy", "--locked", "--target", TARGET, "--features=ui/split", "--no-deps"]);
    clippy.args(MODULES.iter().flat_map(|module| ["--package", module.package]));
    run(clippy.args(["--", lint_option()]))
}

/// The command that runs the test targets of this name, one test at a time.
pub(crate) fn test_command(workspace: &Workspace, target: &str) -> Result<Command> {
    // A browser test runs the program.
    run(cargo(&workspace.root).args(["build", "--locked", OPTIMISED, "--bin=etcd-lab"]))?;
    let mut command = cargo(&workspace.root);
    command.args([
        "test",
        "--locked",
        OPTIMISED,
        "--test",
        target,
        "--",
        "--test-threads=1",
        "--nocapture",
    ]);
    Ok(command)
}

fn run_sweeps(workspace: &Workspace) -> Result<()> {
    for targets in ["--tests", "--test=slow"] {
        let mut command = cargo(&workspace.root);
        command.args(["test", "--locked", "--no-fail-fast", OPTIMISED, targets]);
        if targets == "--test=slow" {
            command.arg("--").args(EXPLANATION_TESTS.iter().flat_map(|name| ["--skip", name]));
        }
        run(command.env(SAMPLE_STEP_VARIABLE, "1"))?;
    }
    Ok(())
}

/// Compiles only crates with property tests, because an optimised build of the others would take
/// longer than running all cases.
fn run_property_tests(workspace: &Workspace) -> Result<()> {
    let mut command = cargo(&workspace.root);
    command.args(["test", "--release", "--locked", "--no-fail-fast"]);
    for krate in crates_with_proptest(&workspace.root)? {
        command.args(["--package", &krate.name]);
    }
    let seed = std::time::UNIX_EPOCH.elapsed()?.as_secs().to_string();
    println!("   PROPTEST_RNG_SEED={seed}");
    run(command.env("PROPTEST_CASES", PROPERTY_CASES).env("PROPTEST_RNG_SEED", seed))
}

/// The crates that depend on `proptest`.
fn crates_with_proptest(root: &Path) -> Result<Vec<Crate>> {
    let has_some =
        |krate: &Crate| krate.manifest.lines().any(|line| line.starts_with(PROPERTY_LIBRARY));
    Ok(crates(root)?.into_iter().filter(has_some).collect())
}

/// Runs all browser tests on the release build, without sampling.
fn run_browser_tests(workspace: &Workspace) -> Result<()> {
    let mut command = release_page_tests(workspace)?;
    match axe::find_or_fetch(&workspace.scratch_path("axe"))? {
        Some(script) => {
            command.env(axe::VARIABLE, script).args(["--include-ignored", "--skip=installed::"]);
        }
        None => println!("   skipped: the tests that need axe-core"),
    }
    run(command.args(["--skip", WALK_TESTS]))
}

/// `soak walk` takes them, and `soak page` leaves them out.
const WALK_TESTS: &str = "walk::random_walks";

fn run_walks(workspace: &Workspace) -> Result<()> {
    run(release_page_tests(workspace)?.arg(WALK_TESTS))
}

fn release_page_tests(workspace: &Workspace) -> Result<Command> {
    browser::ensure_installed()?;
    let page = workspace.scratch_path("release");
    build(workspace, BuildMode::Release, &page)?;
    let mut command = test_command(workspace, "browser")?;
    command.env(DIST_VARIABLE, page).env(SAMPLE_STEP_VARIABLE, "1");
    Ok(command)
}

/// The browser tests that also run in Firefox and WebKitGTK. The others need Chromium's DevTools protocol, or add
/// little.
const SMOKE_TESTS: [&str; 16] = [
    "end_to_end::leader_failure",
    "end_to_end::keys_pause",
    "editor::the_restore_lesson",
    "stored::old_links",
    "equal_runs::",
    "layout::menus",
    "activities::the_playground_and_the_drills",
    "activities::a_click_that_meets",
    "scenarios::an_exam_keeps_each_task",
    "puzzles::the_playground",
    "releases::",
    "tips::a_v2_command",
    "panes::a_watch",
    "panes::less",
    "kubernetes::course_notes",
    "snapshot_explorer::a_snapshot_opens",
];

fn run_firefox_tests(workspace: &Workspace) -> Result<()> {
    let Some(mut command) = smoke_tests(workspace, "geckodriver", browser::GECKODRIVER_VARIABLE)?
    else {
        return Ok(());
    };
    run(&mut command)
}

/// WebKitGTK has no headless mode, so it gets a virtual display.
fn run_webkit_tests(workspace: &Workspace) -> Result<()> {
    let Some(tests) = smoke_tests(workspace, "WebKitWebDriver", browser::WEBKIT_DRIVER_VARIABLE)?
    else {
        return Ok(());
    };
    let mut command = Command::new("xvfb-run");
    command.args(["--auto-servernum", "--server-args=-screen 0 1400x900x24"]);
    command.arg(tests.get_program()).args(tests.get_args()).current_dir(&workspace.root);
    run(command.envs(tests.get_envs().filter_map(|(name, value)| Some((name, value?)))))
}

/// The command that runs [`SMOKE_TESTS`] with another browser's driver, if that is installed.
fn smoke_tests(workspace: &Workspace, driver: &str, variable: &str) -> Result<Option<Command>> {
    let Some(path) = std::env::var_os(variable).map(Into::into).or_else(|| which(driver)) else {
        println!("   skipped: {driver} is not installed");
        return Ok(None);
    };
    let page = workspace.scratch_path("test");
    build(workspace, BuildMode::Test, &page)?;
    let mut command = test_command(workspace, "browser")?;
    command.args(SMOKE_TESTS).env(DIST_VARIABLE, page).env(variable, path);
    Ok(Some(command))
}

/// etcd releases that distributions do not package. They are built from source if `go` is
/// installed.
const BUILT_RELEASES: [&str; 2] = ["v3.6.17", "v3.7.4"];

/// Runs the comparisons with real etcd against each of [`BUILT_RELEASES`].
fn compare_etcd_releases(workspace: &Workspace) -> Result<()> {
    if !is_on_path("go") {
        println!("   skipped: no go is installed, so there is no etcd 3.6 and 3.7");
        return Ok(());
    }
    for release in BUILT_RELEASES {
        let etcd = build_etcd(workspace, release)?;
        let mut command = test_command(workspace, "slow")?;
        command.args(["--include-ignored", "real_etcd::", "real_files::", "ports::real_"]);
        run(command.env(REAL_ETCD_VARIABLE, &etcd))?;
    }
    Ok(())
}

/// Set by the checkout's `.cargo/config.toml`.
const CHECKOUT_VARIABLE: &str = "ETCD_LAB_CHECKOUT";

/// Installs the last commit with cargo and the checkout's packages with their own tools, and runs the
/// `installed` tests on the results.
fn test_installation(workspace: &Workspace) -> Result<()> {
    if let Some(tool) = ["npm", "python3", "tar"].into_iter().find(|tool| !is_on_path(tool)) {
        bail!("{tool} is not installed, and one of the packages needs it");
    }
    browser::ensure_installed()?;
    let dir = tempfile::TempDir::with_prefix("etcd-lab-installed-")?.keep();
    println!("   installing into {}, which is kept if a check fails", dir.display());
    // The browser tests precompile a built page's modules, so they get the page that was packaged.
    let test = |filters: &[&str]| {
        run(test_command(workspace, "browser")?
            .arg("--ignored")
            .args(filters)
            .env(DIST_VARIABLE, workspace.scratch_path("release"))
            .env("ETCD_LAB_INSTALLED", &dir))
    };
    install_packages(workspace, &dir)?;
    test(&["installed::", "--skip", "cargo"])?;
    install_with_cargo(&workspace.root, &dir.join("cargo"))?;
    test(&["installed::the_program_that_cargo"])?;
    Ok(fs::remove_dir_all(&dir)?)
}

/// No registry is asked for etcd-lab, because it could have another project's package of the same name.
fn install_packages(workspace: &Workspace, dir: &Path) -> Result<()> {
    let platform = package::package(workspace, package::Options::default())?
        .context("this system has no packages")?;
    let install = |line: &str, files: &[String]| {
        let mut words = line.split(' ');
        let mut command = Command::new(words.next().unwrap_or_default());
        let files = files.iter().map(|file| package::output_dir(workspace).join(file));
        run_step(line, || run(command.args(words).args(files).current_dir(dir)))
    };
    install("tar -xzf", &[platform.archive_stem() + ".tar.gz"])?;
    fs::rename(dir.join(platform.archive_stem()), dir.join("archive"))?;
    install("python3 -m venv wheel", &[])?;
    install("env wheel/bin/pip install --no-index", &[platform.wheel_file()])?;
    let npm = [format!("etcd-lab-{VERSION}.tgz"), platform.npm_file()];
    install("npm install --offline --no-audit --prefix npm", &npm)?;
    install("npm install --offline --no-audit --prefix npm-page", &npm[..1])?;
    // The fixtures must find their program in the package.
    let examples = workspace.root.join("docs/examples");
    fs::copy(examples.join("python/test_fixture.py"), dir.join("test_fixture.py"))?;
    fs::copy(examples.join("node/start.test.mjs"), dir.join("npm/test.mjs"))?;
    install("env wheel/bin/pip install --quiet pytest", &[])?;
    install("env -u ETCD_LAB_PROGRAM wheel/bin/pytest test_fixture.py", &[])?;
    install("env -u ETCD_LAB_PROGRAM node npm/test.mjs", &[])
}

fn install_with_cargo(root: &Path, dir: &Path) -> Result<()> {
    fs::create_dir(dir)?;
    let target = dir.join("target");
    let cargo_install = || {
        let mut command = cargo(dir);
        command.args(["install", "--locked", "--git", &format!("file://{}", root.display())]);
        command.args(["etcd-lab", "--force", "--root"]).arg(dir).arg("--target-dir").arg(&target);
        // Cargo set this for xtask, but it would not be set in a user's terminal.
        command.env_remove(CHECKOUT_VARIABLE);
        command
    };
    run_step("cargo install", || run(&mut cargo_install()))?;
    let program = dir.join("bin").join(format!("etcd-lab{}", std::env::consts::EXE_SUFFIX));
    println!("   {} bytes", fs::metadata(&program).context("the installed program")?.len());
    run_step("cargo install where the checkout was built", || {
        let mut build = cargo(root);
        // The build script notes the checkout, and a check runs it too.
        build.args(["check", "--release", "--locked", "--package", "etcd-lab", "--target-dir"]);
        run(build.arg(&target))?;
        let refused = cargo_install().output()?;
        let text = String::from_utf8_lossy(&refused.stderr);
        if refused.status.success() || !text.contains("holds a build of") {
            bail!("cargo has installed an old build, or gives no reason:\n{text}");
        }
        fs::remove_dir_all(&target).context("cannot remove what was built")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_commit_gets_its_own_seeds() {
        assert_eq!(fresh_seeds("00000000ff\n").unwrap(), "1001..2000");
        assert_eq!(fresh_seeds("0000000aff\n").unwrap(), "11001..12000");
        assert!(fresh_seeds("HEAD").is_err());
    }

    #[test]
    fn every_crate_with_property_tests_is_found() {
        let root = Workspace::find().unwrap().root;
        let found = crates_with_proptest(&root).unwrap();
        let has_some = |krate: &Crate| {
            let files = crate::workspace::files_below(&krate.dir).unwrap();
            let sources = files.iter().filter(|file| file.extension().is_some_and(|e| e == "rs"));
            sources.into_iter().any(|file| fs::read_to_string(file).unwrap().contains("proptest!"))
        };
        let names: Vec<&str> = found.iter().map(|krate| krate.name.as_str()).collect();
        assert!(names.contains(&"mvcc") && !names.contains(&"site"), "{names:?}");
        for krate in &found {
            assert!(has_some(krate), "{} has none", krate.name);
        }
    }
}
