//! Embeds the page in the binary during `cargo install`.
//!
//! `cargo install --git` builds in a checkout that cargo manages. There this script builds and
//! packs the page with `cargo xtask`. In a developer's checkout the page is left out, so that
//! `cargo run` does not wait for it. Set `ETCD_LAB_PAGE=1` to embed it there too, as for `cargo
//! install --path crates/native/cli`.

use std::fs::File;
use std::io::{BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus};

/// Overrides whether the page is embedded.
const EMBED_VARIABLE: &str = "ETCD_LAB_PAGE";

/// The path of a page that `cargo xtask package` has already built and packed.
const PACKED_VARIABLE: &str = "ETCD_LAB_PACKED_PAGE";

/// Set by `.cargo/config.toml`, which cargo reads in a checkout but not during an installation.
///
/// With a shared `CARGO_TARGET_DIR`, both builds use the same output directory, and cargo assumes
/// that files under its home never change. This variable is then the only thing that makes it rerun
/// this script.
const CHECKOUT_VARIABLE: &str = "ETCD_LAB_CHECKOUT";

/// Prefixes of the variables that cargo sets for this build script. They must not leak into the
/// nested build.
const BUILD_SCRIPT_ENV_PREFIXES: [&str; 7] = [
    "CARGO_CFG_",
    "CARGO_FEATURE_",
    "CARGO_MANIFEST_",
    "CARGO_PKG_",
    "CARGO_PRIMARY_PACKAGE",
    "CARGO_ENCODED_RUSTFLAGS",
    "CARGO_PROFILE_",
];
const BUILD_SCRIPT_ENV_NAMES: [&str; 6] =
    ["HOST", "TARGET", "PROFILE", "OPT_LEVEL", "RUSTC", "RUSTDOC"];

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rerun-if-env-changed={EMBED_VARIABLE}");
    println!("cargo::rerun-if-env-changed={CHECKOUT_VARIABLE}");
    enlarge_windows_stack();
    if std::env::var("TARGET").is_ok_and(|target| target == "x86_64-unknown-linux-musl") {
        // See src/memcpy.rs.
        println!("cargo::rustc-link-arg-bins=-Wl,--wrap=memcpy");
    }
    let folder = |name: &str| PathBuf::from(std::env::var_os(name).expect("cargo sets it"));
    let out = folder("OUT_DIR");
    let manifest = folder("CARGO_MANIFEST_DIR");
    let root = manifest.ancestors().nth(3).expect("crates/native/cli is in the checkout");
    let is_cargos_own = is_cargo_git_checkout(&manifest);
    if let Err(why) = check_target_dir(root, &out.join("checkout"), is_cargos_own) {
        println!("cargo::error={why}");
        std::process::exit(1);
    }
    embed_scenes_and_fixtures(&root.join("lessons"), &out).expect("the lessons can be read");
    list_built_in_ids(&root.join("lessons"), &out).expect("the lessons can be read");
    let page = out.join("page.packed");
    println!("cargo::rerun-if-env-changed={PACKED_VARIABLE}");
    if let Some(packed) = std::env::var_os(PACKED_VARIABLE) {
        println!("cargo::rerun-if-changed={}", packed.display());
        if let Err(error) = std::fs::copy(&packed, &page) {
            println!("cargo::error={PACKED_VARIABLE}: {}: {error}", packed.display());
        }
        return;
    }
    let wanted = match std::env::var(EMBED_VARIABLE) {
        Ok(value) => !["", "0"].contains(&value.as_str()),
        Err(_) => is_cargos_own,
    };
    if !wanted {
        std::fs::write(&page, []).expect("OUT_DIR can be written to");
        return;
    }
    if let Err(why) = build_page(root, &out, &page) {
        println!("cargo::error=the page could not be built: {why}");
        std::process::exit(1);
    }
}

/// The depth limits of the shell and of jq need more than the 1 or 2 MiB of a main thread on Windows.
fn enlarge_windows_stack() {
    let target = std::env::var("TARGET").unwrap_or_default();
    if target.contains("windows") {
        let option = if target.ends_with("msvc") { "/STACK:" } else { "-Wl,--stack," };
        println!("cargo::rustc-link-arg-bins={option}{}", 8 << 20);
    }
}

/// Refuses to install from a target directory in which another checkout was built. Cargo would
/// reuse that build's crates and install a stale binary (rust-lang/cargo#13259).
fn check_target_dir(root: &Path, note: &Path, is_cargos_own: bool) -> Result<(), String> {
    let builder = root.display().to_string();
    if is_cargos_own {
        // A missing file always counts as changed, so this check also runs for the next checkout.
        println!("cargo::rerun-if-changed={}", note.with_extension("never").display());
        if let Some(other) = std::fs::read_to_string(note).ok().filter(|other| *other != builder) {
            return Err(format!(
                "the target folder (CARGO_TARGET_DIR) holds a build of {other}, which cargo would install \
                 instead of this one: please add `--target-dir FOLDER` with a new folder"
            ));
        }
    }
    std::fs::write(note, builder).map_err(|error| format!("{}: {error}", note.display()))
}

/// Writes an array of each scene's, fixture's and set-up's path and text, to embed them in the binary.
fn embed_scenes_and_fixtures(lessons: &Path, out: &Path) -> std::io::Result<()> {
    let mut rows = Vec::new();
    for (dir, suffix) in [("scenes", ".toml"), ("fixtures", ".txt"), ("setups", ".toml")] {
        println!("cargo::rerun-if-changed={}", lessons.join(dir).display());
        for entry in std::fs::read_dir(lessons.join(dir))? {
            let file = entry?.path();
            let name = file.file_name().unwrap_or_default().to_string_lossy();
            if name.ends_with(suffix) && !name.starts_with('.') && !name.contains(' ') {
                rows.push(format!("({:?}, include_str!({file:?})),\n", format!("{dir}/{name}")));
            }
        }
    }
    rows.sort();
    std::fs::write(out.join("built_in.in"), format!("[\n{}]\n", rows.concat()))
}

/// Writes the kind and the id of each built-in incident, exam and puzzle, for checking links to them.
fn list_built_in_ids(lessons: &Path, out: &Path) -> std::io::Result<()> {
    let mut rows = Vec::new();
    for kind in ["incident", "exam", "puzzle"] {
        let dir = lessons.join(format!("{kind}s"));
        println!("cargo::rerun-if-changed={}", dir.display());
        for entry in std::fs::read_dir(dir)? {
            let path = entry?.path();
            let id = path.file_stem().unwrap_or_default().to_string_lossy();
            rows.push(format!("({kind:?}, {id:?}),\n"));
        }
    }
    rows.sort();
    std::fs::write(out.join("built_in_ids.in"), format!("[\n{}]\n", rows.concat()))
}

/// Whether this is a checkout that cargo created for `cargo install --git`.
fn is_cargo_git_checkout(manifest: &Path) -> bool {
    let parts: Vec<_> = manifest.components().map(|part| part.as_os_str()).collect();
    parts.windows(2).any(|two| two[0] == "git" && two[1] == "checkouts")
}

fn build_page(root: &Path, out: &Path, page: &Path) -> Result<(), String> {
    let mut command = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    command.current_dir(root).args(["run", "--locked", "--package", "xtask", "--", "pack"]);
    command.arg(page);
    for (name, _) in std::env::vars_os() {
        let text = name.to_string_lossy();
        let about_it = BUILD_SCRIPT_ENV_PREFIXES.iter().any(|part| text.starts_with(part));
        if about_it || BUILD_SCRIPT_ENV_NAMES.contains(&&*text) {
            command.env_remove(name);
        }
    }
    // Use a separate target directory, because the outer build holds the lock on its own.
    command.env("CARGO_TARGET_DIR", out.join("page"));
    let (status, text) =
        run_with_progress(command).map_err(|error| format!("cargo cannot be started: {error}"))?;
    if status.success() {
        // The intermediate artefacts are no longer needed and would otherwise stay in the target
        // directory.
        let _ = std::fs::remove_dir_all(out.join("page"));
        return Ok(());
    }
    eprintln!("{text}");
    let last = text.lines().rev().find(|line| line.starts_with("error")).unwrap_or("see above");
    Err(last.to_owned())
}

/// Runs xtask and returns its output. Cargo shows nothing of a running build script, so the headings of
/// the steps go straight to the terminal, if there is one.
fn run_with_progress(mut command: Command) -> std::io::Result<(ExitStatus, String)> {
    let (output, writer) = std::io::pipe()?;
    let mut child = command.stderr(writer.try_clone()?).stdout(writer).spawn()?;
    // The command holds the pipe open.
    drop(command);
    let terminal = if cfg!(windows) { "CONOUT$" } else { "/dev/tty" };
    let mut terminal = File::options().write(true).open(terminal).ok();

    let mut text = String::new();
    for line in BufReader::new(output).split(b'\n') {
        let line = String::from_utf8_lossy(&line?).into_owned();
        if let (Some(heading), Some(terminal)) = (line.strip_prefix("== "), &mut terminal) {
            // The padding overwrites cargo's progress bar.
            let _ = writeln!(terminal, "\r{:>12} {heading:<66}", "Page");
        }
        text.extend([&line, "\n"]);
    }
    Ok((child.wait()?, text))
}
