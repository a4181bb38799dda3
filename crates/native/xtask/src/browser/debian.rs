//! Unpacks Debian's headless Chromium and its driver without root, together with the libraries and
//! fonts that the system lacks.
//!
//! apt uses the system's sources and keys, but package lists of its own, because only root can update
//! the system's.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::{Result, ensure};

use super::{Browser, announce_download};
use crate::process::capture_stdout;
use crate::user_cache::create_atomically;
use crate::workspace::files_below;

const DIR: &str = "debian";
const PACKAGES: [&str; 4] =
    ["chromium-headless-shell", "chromium-common", "chromium-driver", "fonts-dejavu-core"];
/// Each launcher, and the program that it starts.
const LAUNCHERS: [(&str, &str); 2] = [
    ("chromium", "usr/lib/chromium/chromium-headless-shell"),
    ("chromedriver", "usr/bin/chromedriver"),
];
const LAUNCHER_START: &str = r#"#!/bin/sh
root=$(dirname "$0")
LD_LIBRARY_PATH=$root/usr/lib/chromium
for dir in "$root"/lib/*-linux-* "$root"/usr/lib/*-linux-* "$root"/usr/lib/*-linux-*/pulseaudio; do
    LD_LIBRARY_PATH=$LD_LIBRARY_PATH:$dir
done
export LD_LIBRARY_PATH FONTCONFIG_FILE="$root/fonts.conf"
"#;
const FONTS_CONF: &str = r#"<fontconfig>
<include ignore_missing="yes">/etc/fonts/fonts.conf</include>
<dir prefix="relative">usr/share/fonts</dir>
<cachedir prefix="xdg">fontconfig</cachedir>
<alias><family>sans-serif</family><accept><family>DejaVu Sans</family></accept></alias>
<alias><family>serif</family><accept><family>DejaVu Serif</family></accept></alias>
<alias><family>monospace</family><accept><family>DejaVu Sans Mono</family></accept></alias>
</fontconfig>
"#;

pub(super) fn find(cache: &Path) -> Option<Browser> {
    let [program, driver] = LAUNCHERS.map(|(name, _)| cache.join(DIR).join(name));
    program.is_file().then_some(Browser { program, driver })
}

pub(super) fn install(cache: &Path) -> Result<()> {
    create_atomically(&cache.join(DIR), |root| {
        let [state, archives] = ["apt", "packages"].map(|name| root.join(name));
        fs::create_dir_all(state.join("partial"))?;
        fs::create_dir_all(&archives)?;
        let apt = |line: &str, packages: &BTreeSet<&str>| {
            let mut words = line.split(' ');
            let mut command = Command::new(words.next().unwrap_or_default());
            for option in ["Dir::State::Lists", "Dir::Cache"] {
                command.arg("-o").arg(format!("{option}={}", state.display()));
            }
            command.args(words).args(packages).env("LC_ALL", "C");
            capture_stdout(command.current_dir(&archives))
        };
        println!("   downloading apt's package lists (about 10 MB), to find a browser");
        // One broken source fails the update, but the lists of the others can still be used.
        let _ = apt("apt-get update -q", &BTreeSet::new());
        let mut packages = BTreeSet::from(PACKAGES);
        let depends = apt("apt-cache depends", &packages)?;
        ensure!(depends.lines().any(|line| line == PACKAGES[0]), "apt has no {}", PACKAGES[0]);
        // The other dependencies are desktop programs, which would double the download.
        let mut libraries = words_after("  Depends: ", &depends);
        libraries.retain(|name| name.starts_with("lib"));
        let plan =
            apt("apt-get install --simulate --no-upgrade --no-install-recommends", &libraries)?;
        // The C library must match the system's loader.
        packages.extend(words_after("Inst ", &plan).into_iter().filter(|name| *name != "libc6"));
        let list = apt("apt-get download --print-uris", &packages)?;
        let sizes = list.lines().filter_map(|line| line.split(' ').nth(2)?.parse::<u64>().ok());
        let what = format!("Chromium and its driver as {} Debian packages", packages.len());
        announce_download(&what, sizes.sum(), cache);
        apt("apt-get download -q", &packages)?;
        for archive in files_below(&archives)? {
            capture_stdout(Command::new("dpkg-deb").arg("--extract").arg(archive).arg(root))?;
        }
        for (name, program) in LAUNCHERS {
            fs::write(
                root.join(name),
                format!("{LAUNCHER_START}exec \"$root/{program}\" \"$@\"\n"),
            )?;
            fs::set_permissions(root.join(name), fs::metadata(root.join(program))?.permissions())?;
        }
        fs::write(root.join("fonts.conf"), FONTS_CONF)?;
        Ok([&state, &archives].into_iter().try_for_each(fs::remove_dir_all)?)
    })
}

fn words_after<'a>(prefix: &str, text: &'a str) -> BTreeSet<&'a str> {
    text.lines().filter_map(|line| line.strip_prefix(prefix)?.split(' ').next()).collect()
}
