//! The web build: the page's wasm modules, how each is compiled, and running the bundler.
//!
//! `cargo xtask deps` checks that the modules share the crates that they have in common.
//!
//! The release profile `web` optimises the hot path of messages and log entries for speed, and the
//! rest (commands, printers, the shell) for size. All modules use 128-bit SIMD, mostly for hashes.
//! Every major browser has supported it since spring 2023, and it does not increase their size.

use std::env::consts::EXE_SUFFIX;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::{Result, ensure};

use crate::process::{cargo, nice, run, run_step, run_to_end, side_by_side};
use crate::toolchain::{TARGET, can_split_ui, ensure_target, is_reference};
use crate::workspace::Workspace;

/// The purpose of a page build.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum BuildMode {
    /// `cargo xtask serve`: quick to build, and uncompressed because it is served on loopback.
    Serve,
    /// The browser tests: the files of the release build, some of them compressed less.
    Test,
    /// The release build for static hosts.
    Release,
    /// The page that `cargo install` embeds: the release build with only one compressed encoding.
    Install,
}

impl BuildMode {
    pub fn name(self) -> &'static str {
        match self {
            BuildMode::Serve => "serve",
            BuildMode::Test => "test",
            BuildMode::Release => "release",
            BuildMode::Install => "install",
        }
    }

    /// Whether this is an optimised build, which is small and fast but takes minutes.
    pub fn is_optimised(self) -> bool {
        self != BuildMode::Serve
    }

    /// The cargo profile of the modules, and its directory name under the target directory.
    fn cargo_profile(self) -> (&'static str, &'static str) {
        if self.is_optimised() { ("web", "web") } else { ("dev", "debug") }
    }
}

/// The form of the wasm-bindgen glue code.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Glue {
    /// `import init, { .. } from "./ui.js"`.
    Module,
    /// `import { create } from "./lab.js"`, many independent instances.
    Factory,
}

/// A wasm module of the page.
#[derive(Clone, Copy, Debug)]
pub struct Module {
    pub file: &'static str,
    /// The package that it is compiled from.
    pub package: &'static str,
    /// None for a module that imports nothing.
    pub glue: Option<Glue>,
    /// Set if a cluster can start without this module, so that `cargo xtask serve` builds it after
    /// the page is up. The value is how long the server holds a request for it in the meantime.
    pub request_timeout: Option<Duration>,
}

/// Every module, in the order in which `cargo xtask serve` compiles them.
pub const MODULES: [Module; 11] = [
    Module {
        file: "lab.wasm",
        package: "lab-wasm",
        glue: Some(Glue::Factory),
        request_timeout: None,
    },
    Module { file: "ui.wasm", package: "ui", glue: Some(Glue::Module), request_timeout: None },
    Module {
        file: "console.wasm",
        package: "console-wasm",
        glue: Some(Glue::Factory),
        request_timeout: Some(Duration::from_secs(600)),
    },
    // Runs the command blocks of a page that uses `embed.js`.
    Module {
        file: "runbook.wasm",
        package: "runbook-wasm",
        glue: Some(Glue::Factory),
        request_timeout: Some(Duration::from_secs(600)),
    },
    // Replaces `console.wasm` in Kubernetes sessions, and adds the Kubernetes programs.
    Module {
        file: "kube.wasm",
        package: "kube-wasm",
        glue: Some(Glue::Factory),
        request_timeout: Some(Duration::from_secs(600)),
    },
    // The whole cluster waits for these three, so the page gets an error that it can show.
    Module {
        file: "flags.wasm",
        package: "flags-wasm",
        glue: None,
        request_timeout: Some(Duration::ZERO),
    },
    Module {
        file: "why.wasm",
        package: "why-wasm",
        glue: None,
        request_timeout: Some(Duration::ZERO),
    },
    Module {
        file: "jq.wasm",
        package: "jq-wasm",
        glue: None,
        request_timeout: Some(Duration::ZERO),
    },
    // The lesson compiler, for lessons that are dropped on the page or linked with `?course=`.
    Module {
        file: "course-compiler.wasm",
        package: "course-wasm",
        glue: Some(Glue::Factory),
        request_timeout: Some(Duration::from_secs(600)),
    },
    // Runs a configuration that is pasted into the search.
    Module {
        file: "review.wasm",
        package: "review-wasm",
        glue: Some(Glue::Factory),
        request_timeout: Some(Duration::from_secs(600)),
    },
    // The snapshot explorer, which has a worker of its own.
    Module {
        file: "inspect.wasm",
        package: "inspect-wasm",
        glue: Some(Glue::Factory),
        request_timeout: Some(Duration::from_secs(600)),
    },
];

/// The packages of each cargo call of an optimised build. A module's last step takes minutes on one
/// core, so those of a call run beside each other. A single call would unify too many features:
/// `console.wasm` would contain Kubernetes and jq, and the UI's `getrandom/js` would leak into `lab.wasm`.
pub(crate) const OPTIMISED_BUILDS: [&[&str]; 4] = [
    &["ui", "course-wasm", "why-wasm"],
    &["lab-wasm", "kube-wasm"],
    &["console-wasm", "inspect-wasm", "review-wasm", "runbook-wasm"],
    &["jq-wasm", "flags-wasm"],
];

/// The scratch file in which the bundler records the sizes of a release build's parts. Its
/// tab-separated columns are the name and the raw, gzip and brotli bytes.
pub const SIZES: &str = "sizes.tsv";

/// Overrides the `dev` profile for `cargo xtask serve`.
const SERVE_PROFILE: &str = "web/serve.toml";

impl Module {
    /// The files that the page fetches for this module.
    pub fn files(&self) -> Vec<String> {
        let glue = self.glue.map(|_| self.file.replace(".wasm", ".js"));
        glue.into_iter().chain([self.file.to_owned()]).collect()
    }

    /// Whether the page is served before this module is built.
    pub fn is_deferred(&self, purpose: BuildMode) -> bool {
        purpose == BuildMode::Serve && self.request_timeout.is_some()
    }

    /// The path of cargo's output.
    pub fn output_path(&self, workspace: &Workspace, purpose: BuildMode) -> PathBuf {
        let file = format!("{}.wasm", self.package.replace('-', "_"));
        workspace.target.join(TARGET).join(purpose.cargo_profile().1).join(file)
    }
}

/// Compiles the modules of these packages.
pub(crate) fn compile(workspace: &Workspace, packages: &[&str], purpose: BuildMode) -> Result<()> {
    let command = |options: &[&str]| {
        let mut command = cargo(&workspace.root);
        command.args(["build", "--locked", "--lib", "--target", TARGET]).args(options);
        command.args(packages.iter().flat_map(|package| ["--package", package]));
        command.args(["--profile", purpose.cargo_profile().0]);
        if !purpose.is_optimised() {
            command.args(["--config", SERVE_PROFILE]);
        } else if packages.contains(&"ui") && can_split_ui() {
            command.arg("--features=ui/split");
        }
        command
    };
    run_step(&format!("compile {}", packages.join(", ")), || {
        run(&mut command(&[]))?;
        if purpose == BuildMode::Test && is_reference() {
            // `-D warnings` would need artefacts of its own. Cargo repeats the warnings of these.
            let repeated = run_to_end(command(&["--quiet"]).stderr(Stdio::piped()))?;
            ensure!(repeated.stderr.is_empty(), "the compiler has printed warnings");
        }
        Ok(())
    })
}

/// Assembles the compiled modules into `dir`, replacing its contents.
pub(crate) fn bundle(workspace: &Workspace, purpose: BuildMode, dir: &Path) -> Result<()> {
    let bundler = bundler_path(workspace, purpose);
    run_step("bundle the page", || {
        run(Command::new(bundler)
            .args(["page", purpose.name()])
            .arg(dir)
            .current_dir(&workspace.root))
    })
}

/// Builds the page into `dir`, replacing its contents.
///
/// # Errors
/// The first step that fails. Compiled artefacts are kept.
pub fn build(workspace: &Workspace, purpose: BuildMode, dir: &Path) -> Result<()> {
    ensure_target(&workspace.root, TARGET)?;
    if purpose.is_optimised() {
        let compile_all =
            || OPTIMISED_BUILDS.iter().try_for_each(|it| compile(workspace, it, purpose));
        side_by_side(|| build_bundler(workspace, purpose).map(drop), compile_all)?;
    } else {
        // These builds share cargo's lock.
        build_bundler(workspace, purpose)?;
        for module in MODULES.iter().filter(|module| !module.is_deferred(purpose)) {
            compile(workspace, &[module.package], purpose)?;
        }
    }
    bundle(workspace, purpose, dir)
}

/// Builds a deferred module and adds it to a page that is already being served.
///
/// # Errors
/// When it cannot be compiled.
pub fn add_deferred_module(workspace: &Workspace, module: &Module, dir: &Path) -> Result<()> {
    compile(workspace, &[module.package], BuildMode::Serve)?;
    let mut command = Command::new(bundler_path(workspace, BuildMode::Serve));
    run(command.args(["module", module.file]).arg(dir).current_dir(&workspace.root))
}

/// Builds the bundler, which assembles the page from the modules, and returns its path.
///
/// # Errors
/// When cargo fails.
pub fn build_bundler(workspace: &Workspace, purpose: BuildMode) -> Result<PathBuf> {
    let mut command = cargo(&workspace.root);
    command.args(["build", "--locked", "--package", "bundle", "--features"]).arg(match purpose {
        BuildMode::Serve => "",
        BuildMode::Install => "optimised",
        BuildMode::Test | BuildMode::Release => "release",
    });
    if purpose.is_optimised() {
        command.args(can_split_ui().then_some("--features=split"));
        // Brotli's encoder and the wasm re-encoder are generic, so they are compiled in this crate.
        command.arg("--config=profile.dev.package.bundle.opt-level=2");
        command.arg("--config=profile.dev.package.bundle.debug-assertions=false");
        // It is needed last, so it takes only the cores that the modules leave idle.
        command = nice(&command);
    }
    // Cargo writes the bundler to the same path whatever its features are. Each purpose keeps a copy,
    // made under a lock, so that `serve` and `test` can run side by side.
    let copy = bundler_path(workspace, purpose);
    fs::create_dir_all(workspace.scratch_path(""))?;
    let lock = fs::File::create(workspace.scratch_path("bundler.lock"))?;
    lock.lock()?;
    run_step("compile the bundler", || run(&mut command))?;
    let _ = fs::remove_file(&copy);
    fs::copy(workspace.target.join("debug").join(format!("bundle{EXE_SUFFIX}")), &copy)?;
    Ok(copy)
}

fn bundler_path(workspace: &Workspace, purpose: BuildMode) -> PathBuf {
    workspace.scratch_path(&format!("bundle-{}{EXE_SUFFIX}", purpose.name()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_optimised_build_compiles_each_module_once() {
        let mut built = OPTIMISED_BUILDS.concat();
        let mut packages = MODULES.map(|module| module.package);
        built.sort_unstable();
        packages.sort_unstable();
        assert_eq!(built, packages);
    }
}
