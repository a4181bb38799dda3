//! The web build: which modules the page has, how each is compiled, and the bundler that makes the page of
//! them.
//!
//! The page's own module and those of the cluster are compiled by separate cargo calls on purpose: in one call
//! cargo would unify their features, and the page's `getrandom/js` would reach into `lab.wasm`.
//!
//! For visitors the profile `web` optimises for speed what a message or an entry goes through, and for size
//! the rest: commands, printers, the shell. All modules use 128-bit SIMD, mostly for hashes: every browser
//! has had it since spring 2023, and they are no larger for it.

use std::env::consts::EXE_SUFFIX;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use anyhow::Result;

use crate::compiler;
use crate::process::{cargo, run, step};
use crate::toolchain::{TARGET, Toolchain, ensure_wasm};
use crate::workspace::Workspace;

/// What a page is built for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// `cargo xtask serve`: quick to build; on loopback nothing is compressed.
    Serve,
    /// The browser tests: the same code, served as a static host serves it.
    Test,
    /// What people fetch from a static host.
    Release,
    /// What `cargo install` puts into the program: nothing from npm, one compressed form.
    Install,
}

impl Purpose {
    const NAMES: [(&str, Purpose); 4] = [
        ("serve", Purpose::Serve),
        ("test", Purpose::Test),
        ("release", Purpose::Release),
        ("install", Purpose::Install),
    ];

    pub fn named(name: &str) -> Option<Purpose> {
        Purpose::NAMES.iter().find(|(known, _)| *known == name).map(|(_, purpose)| *purpose)
    }

    pub fn name(self) -> &'static str {
        Purpose::NAMES.iter().find(|(_, purpose)| *purpose == self).map_or("", |(name, _)| name)
    }

    /// Whether it is for visitors: small and fast, and minutes to build.
    pub fn is_for_visitors(self) -> bool {
        matches!(self, Purpose::Release | Purpose::Install)
    }

    /// Cargo's profile for the modules, and the folder that it has.
    fn profile(self) -> (&'static str, &'static str) {
        if self.is_for_visitors() { ("web", "web") } else { ("dev", "debug") }
    }
}

/// Which shape wasm-bindgen's glue takes.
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
    /// A cluster runs without it, so `cargo xtask serve` makes it once the page is up: how long the page's
    /// request for it waits meanwhile.
    pub patience: Option<Duration>,
}

/// Every module, in the order in which they are compiled.
pub const MODULES: [Module; 5] = [
    Module { file: "lab.wasm", package: "lab-wasm", glue: Some(Glue::Factory), patience: None },
    Module { file: "ui.wasm", package: "ui", glue: Some(Glue::Module), patience: None },
    Module {
        file: "console.wasm",
        package: "console-wasm",
        glue: Some(Glue::Factory),
        patience: Some(Duration::from_secs(600)),
    },
    // The same with Kubernetes' programs, in place of it.
    Module {
        file: "kube.wasm",
        package: "kube-wasm",
        glue: Some(Glue::Factory),
        patience: Some(Duration::from_secs(600)),
    },
    // The whole cluster would stand still while it is waited for.
    Module { file: "jq.wasm", package: "jq-wasm", glue: None, patience: Some(Duration::ZERO) },
];

/// The bundler's file in the scratch folder with the sizes of a release build's parts: what, then bytes
/// raw, as gzip and as brotli, with tabs between.
pub const SIZES: &str = "sizes.tsv";

/// What simulations want optimised, and somebody who looks on does not need to be.
const MEMBERS: [&str; 14] = [
    "actor",
    "executor",
    "member-config",
    "auth",
    "bolt",
    "cluster",
    "history",
    "judge",
    "lab",
    "member",
    "mvcc",
    "proto",
    "v2store",
    "wal",
];

/// What the programs of Kubernetes spend their time in.
const PROGRAMS: [&str; 9] =
    ["certs", "client-go", "controllers", "golang", "kubelet", "machine", "posix", "prost", "host"];

/// What native tests want of the profile `dev`, and a page would only be slower by.
const QUICKER: [(&str, &str); 3] = [
    ("CARGO_PROFILE_DEV_DEBUG", "false"),
    ("CARGO_PROFILE_DEV_DEBUG_ASSERTIONS", "false"),
    ("CARGO_PROFILE_DEV_OVERFLOW_CHECKS", "false"),
];

impl Module {
    /// What the page fetches of it.
    pub fn files(&self) -> Vec<String> {
        let glue = self.glue.map(|_| self.file.replace(".wasm", ".js"));
        glue.into_iter().chain([self.file.to_owned()]).collect()
    }

    /// Whether visitors get it in two halves.
    fn is_cut(&self) -> bool {
        self.package == "ui"
    }

    /// Whether the page is served before it is there.
    pub fn comes_later(&self, purpose: Purpose) -> bool {
        purpose == Purpose::Serve && self.patience.is_some()
    }

    /// Where cargo puts it.
    pub fn compiled(&self, workspace: &Workspace, purpose: Purpose) -> PathBuf {
        let file = format!("{}.wasm", self.package.replace('-', "_"));
        workspace.target.join(TARGET).join(purpose.profile().1).join(file)
    }
}

/// The modules of each cargo call, in order.
///
/// A test's page needs no module before the others, so that cargo may work on two at once. Those of which many
/// instances run stay apart from the page's own, for the reason above.
fn calls(purpose: Purpose) -> Vec<Vec<Module>> {
    let modules = MODULES.into_iter().filter(|module| !module.comes_later(purpose));
    if purpose != Purpose::Test {
        return modules.map(|module| vec![module]).collect();
    }
    let (many, one) = modules.partition(|module| module.glue == Some(Glue::Factory));
    vec![many, one]
}

/// Compiles these modules in one cargo call.
fn compile(
    modules: &[Module],
    toolchain: Toolchain,
    workspace: &Workspace,
    purpose: Purpose,
) -> Result<()> {
    let (profile, _) = purpose.profile();
    let files: Vec<&str> = modules.iter().map(|module| module.file).collect();
    step(&format!("{} (profile {profile})", files.join(", ")), || {
        let is_cut = purpose.is_for_visitors() && modules.iter().any(|module| module.is_cut());
        let verb = if is_cut { "rustc" } else { "build" };
        let mut command = toolchain.cargo(&workspace.root, verb);
        if !purpose.is_for_visitors() {
            command.envs(QUICKER);
        }
        let level = |package: &str, level: u8| {
            ["--config".into(), format!("profile.dev.package.{package}.opt-level={level}")]
        };
        match purpose {
            // The programs of a Kubernetes cluster have much to do before it is ready, and nobody waits for this module
            // but who wants one.
            Purpose::Serve if modules.iter().any(|module| module.package == "kube-wasm") => {
                command.args(MEMBERS.iter().chain(&PROGRAMS).flat_map(|name| level(name, 1)));
            }
            // What a cluster does in a second of real time takes milliseconds even so.
            Purpose::Serve => {
                command.args(MEMBERS.iter().flat_map(|name| level(name, 0)));
            }
            Purpose::Test => {
                command.args(MEMBERS.iter().chain(&["ui"]).flat_map(|name| level(name, 1)));
                if toolchain == Toolchain::Native {
                    command.envs(compiler::environment(workspace)?);
                }
            }
            _ => {}
        }
        command.args(modules.iter().flat_map(|module| ["--package", module.package]));
        command.args(["--locked", "--profile", profile]);
        if is_cut {
            // With them the linker leaves in the module who refers to whom.
            command.args(["--features", "split", "--lib", "--crate-type", "cdylib"]);
            command.args(["--", "-C", "link-arg=--emit-relocs"]);
        }
        run(&mut command)
    })
}

/// Builds the page into `dir`, replacing what was there.
///
/// # Errors
/// The first step that fails; what was compiled stays.
pub fn build(workspace: &Workspace, purpose: Purpose, dir: &Path) -> Result<Toolchain> {
    let toolchain = step("wasm target", || ensure_wasm(&workspace.root))?;
    if purpose == Purpose::Test && toolchain != Toolchain::Native {
        println!("   clippy is left out: Debian's compiler for wasm brings none of its version");
    }
    let bundler = step("bundler", || bundler(workspace, purpose))?;
    for modules in calls(purpose) {
        compile(&modules, toolchain, workspace, purpose)?;
    }
    run(Command::new(bundler).arg(purpose.name()).arg(dir).current_dir(&workspace.root))?;
    Ok(toolchain)
}

/// Adds a module that came later to a page that is served already.
///
/// # Errors
/// When it cannot be compiled.
pub fn add(
    workspace: &Workspace,
    toolchain: Toolchain,
    module: &Module,
    purpose: Purpose,
    dir: &Path,
) -> Result<()> {
    compile(&[*module], toolchain, workspace, purpose)?;
    let mut command = Command::new(bundler_path(workspace, purpose));
    run(command.arg(module.file).arg(dir).current_dir(&workspace.root))
}

/// Builds the program that makes a page of the modules; gives its path.
///
/// # Errors
/// When cargo fails.
pub fn bundler(workspace: &Workspace, purpose: Purpose) -> Result<PathBuf> {
    let mut command = cargo(&workspace.root);
    command.args(["build", "--locked", "--package", "bundle"]);
    match purpose {
        Purpose::Serve => {}
        Purpose::Test => drop(command.args(["--features", "twins"])),
        Purpose::Release | Purpose::Install => drop(command.args(["--features", "twins,split"])),
    }
    if purpose == Purpose::Test {
        command.envs(compiler::environment(workspace)?);
    }
    // Cargo writes the bundler to the same path whatever its features are. Each purpose keeps a
    // copy, made under a lock, so that `build` and `test` can run side by side.
    let copy = bundler_path(workspace, purpose);
    fs::create_dir_all(workspace.scratch(""))?;
    let lock = fs::File::create(workspace.scratch("bundler.lock"))?;
    lock.lock()?;
    run(&mut command)?;
    let _ = fs::remove_file(&copy);
    fs::copy(workspace.target.join("debug").join(format!("bundle{EXE_SUFFIX}")), &copy)?;
    Ok(copy)
}

fn bundler_path(workspace: &Workspace, purpose: Purpose) -> PathBuf {
    workspace.scratch(&format!("bundle-{}{EXE_SUFFIX}", purpose.name()))
}
