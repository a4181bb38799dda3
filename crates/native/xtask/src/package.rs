//! `cargo xtask package` builds the page once, embeds it in the program, and has the bundler write
//! the packages. `pack` builds the page that `cargo install` embeds.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, ensure};
use site::packed::CompressedFiles;

use crate::page::{BuildMode, build, build_bundler};
use crate::process::{apt_install, can_use_apt, cargo, is_on_path, run, run_step};
use crate::toolchain::{ensure_target, host_triple};
use crate::workspace::{Workspace, files_below};

/// Gives the build script of `etcd-lab` a page to embed.
const PACKED_PAGE_VARIABLE: &str = "ETCD_LAB_PACKED_PAGE";

/// A target and its names in the package managers.
#[derive(Clone, Copy, Debug)]
pub struct Platform {
    pub target: &'static str,
    /// Node's `process.platform` and `process.arch`.
    pub npm: &'static str,
    /// The wheel's platform tags, separated by dots.
    pub wheel: &'static str,
}

const fn platform(target: &'static str, npm: &'static str, wheel: &'static str) -> Platform {
    Platform { target, npm, wheel }
}

/// A static musl program runs on any Linux. One that uses glibc needs its builder's version, so its
/// wheel claims no compatibility.
pub const PLATFORMS: [Platform; 8] = [
    platform("x86_64-unknown-linux-musl", "linux-x64", "manylinux2014_x86_64.musllinux_1_1_x86_64"),
    platform(
        "aarch64-unknown-linux-musl",
        "linux-arm64",
        "manylinux2014_aarch64.musllinux_1_1_aarch64",
    ),
    platform("x86_64-unknown-linux-gnu", "linux-x64", "linux_x86_64"),
    platform("aarch64-unknown-linux-gnu", "linux-arm64", "linux_aarch64"),
    platform("x86_64-apple-darwin", "darwin-x64", "macosx_10_12_x86_64"),
    platform("aarch64-apple-darwin", "darwin-arm64", "macosx_11_0_arm64"),
    platform("x86_64-pc-windows-msvc", "win32-x64", "win_amd64"),
    platform("x86_64-pc-windows-gnu", "win32-x64", "win_amd64"),
];

/// The version in the packages' names.
pub const VERSION: &str = env!("CARGO_PKG_VERSION");

impl Platform {
    /// # Errors
    /// Lists the known targets.
    pub fn from_target(target: &str) -> Result<Platform> {
        PLATFORMS.into_iter().find(|platform| platform.target == target).with_context(|| {
            let known = PLATFORMS.map(|platform| platform.target).join(", ");
            format!("there are no packages for `{target}`; the targets are {known}")
        })
    }

    pub fn program_name(&self) -> &'static str {
        if self.target.contains("windows") { "etcd-lab.exe" } else { "etcd-lab" }
    }

    /// The name that cargo-binstall expects of the archive and of the directory in it.
    pub fn archive_stem(&self) -> String {
        format!("etcd-lab-{}-v{VERSION}", self.target)
    }

    pub fn wheel_file(&self) -> String {
        format!("etcd_lab-{VERSION}-py3-none-{}.whl", self.wheel)
    }

    pub fn npm_file(&self) -> String {
        format!("etcd-lab-{}-{VERSION}.tgz", self.npm)
    }
}

/// The options of `package`.
#[derive(Debug, Default, clap::Args)]
pub struct Options {
    /// The program's platform, instead of this machine's
    #[arg(long, value_name = "TRIPLE", value_parser = Platform::from_target)]
    pub target: Option<Platform>,
    /// A page that `cargo xtask build` wrote, instead of a new build
    #[arg(long, value_name = "DIR")]
    pub page: Option<PathBuf>,
}

/// Writes all packages into [`output_dir`]. Returns the platform of the program, unless this
/// machine is none of [`PLATFORMS`] and only the page was packaged.
///
/// # Errors
/// A directory that is no page, or the first step that fails.
pub fn package(workspace: &Workspace, options: Options) -> Result<Option<Platform>> {
    let given_page = options.page.map(std::path::absolute).transpose()?;
    if let Some(dir) = &given_page {
        let is_page = dir.join("index.html.gz").is_file();
        ensure!(is_page, "{} is not a page that `cargo xtask build` wrote", dir.display());
    }

    let mut platform = options.target;
    if platform.is_none() {
        let own = Platform::from_target(&default_target(&workspace.root)?);
        platform = own.inspect_err(|error| println!("   only the page is packaged: {error}")).ok();
    }
    let page = given_page.clone().unwrap_or_else(|| workspace.scratch_path("release"));
    if given_page.is_none() {
        build(workspace, BuildMode::Release, &page)?;
    }
    let mut command = Command::new(build_bundler(workspace, BuildMode::Release)?);
    command.arg("package").arg(&page).arg(output_dir(workspace)).current_dir(&workspace.root);
    if let Some(platform) = platform {
        let title = format!("etcd-lab for {}", platform.target);
        command
            .arg(platform.target)
            .arg(run_step(&title, || build_program(workspace, platform, &page))?);
    }
    run_step("packages", || run(&mut command)).map(|()| platform)
}

/// This machine's target, with musl in place of glibc if its C compiler can be had.
fn default_target(root: &Path) -> Result<String> {
    let host = host_triple(root)?;
    let Some(architecture) = host.strip_suffix("-linux-gnu") else { return Ok(host) };
    if is_on_path("musl-gcc") || can_use_apt() && apt_install(&["musl-tools"]).is_ok() {
        return Ok(format!("{architecture}-linux-musl"));
    }
    println!(
        "   without musl-gcc (Debian: musl-tools), the program needs this system's glibc or a newer \
         one, and there is no Containerfile"
    );
    Ok(host)
}

/// Builds `etcd-lab` with the page in it, and returns its path.
fn build_program(workspace: &Workspace, platform: Platform, page: &Path) -> Result<PathBuf> {
    ensure_target(&workspace.root, platform.target)?;
    let packed = workspace.scratch_path("page.packed");
    write_packed(page, &packed)?;
    let mut command = cargo(&workspace.root);
    command.args(["build", "--release", "--locked", "--package", "etcd-lab"]);
    run(command.args(["--target", platform.target]).env(PACKED_PAGE_VARIABLE, packed))?;
    Ok(workspace.target.join(platform.target).join("release").join(platform.program_name()))
}

/// The output directory of the packages.
pub fn output_dir(workspace: &Workspace) -> PathBuf {
    workspace.target.join("packages")
}

/// Builds the page and writes it as a single file, for the build script of `etcd-lab`.
///
/// # Errors
/// The first step that fails.
pub fn pack_page(workspace: &Workspace, file: &Path) -> Result<()> {
    let page = workspace.scratch_path("packed");
    build(workspace, BuildMode::Install, &page)?;
    write_packed(&page, file)
}

fn write_packed(page: &Path, file: &Path) -> Result<()> {
    let mut files = CompressedFiles::new();
    for path in files_below(page)? {
        let name = path.strip_prefix(page)?.to_string_lossy().replace('\\', "/");
        if let Some(name) = name.strip_suffix(".gz") {
            files.insert(name.to_owned(), fs::read(&path)?);
        }
    }
    fs::write(file, site::packed::pack(&files))
        .with_context(|| format!("cannot write {}", file.display()))
}
