//! Downloads from Google's Chrome for Testing: the driver for an installed Chrome, or the stable
//! headless shell with its driver.
//!
//! It uses the system's curl and unzip. The usual installers need Node.js, or would add an HTTP and
//! TLS stack to a crate that every task waits for.

use std::env::consts::{ARCH, EXE_SUFFIX, OS};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result};
use serde_json::Value;

use super::{Browser, announce_download};
use crate::process::{capture_stdout, is_on_path};
use crate::user_cache::create_atomically;

const INDEX_URL: &str = "https://googlechromelabs.github.io/chrome-for-testing";
/// Replaces [`INDEX_URL`], for a mirror.
const INDEX_VARIABLE: &str = "ETCD_LAB_CHROME_FOR_TESTING";
const CHANNELS_FILE: &str = "last-known-good-versions-with-downloads.json";
const MILESTONES_FILE: &str = "latest-versions-per-milestone-with-downloads.json";
const STABLE: &str = "Stable";
const SHELL: &str = "chrome-headless-shell";
const DRIVER: &str = "chromedriver";

pub(super) fn index_url() -> String {
    std::env::var(INDEX_VARIABLE).unwrap_or_else(|_| INDEX_URL.into())
}

fn platform() -> String {
    match (OS, ARCH) {
        ("linux", "x86_64") => "linux64".into(),
        ("linux", "aarch64") => "linux-arm64".into(),
        ("macos", "x86_64") => "mac-x64".into(),
        ("macos", "aarch64") => "mac-arm64".into(),
        ("windows", _) => "win64".into(),
        _ => format!("{OS}-{ARCH}"),
    }
}

fn release_dir(cache: &Path, release: &str) -> PathBuf {
    cache.join(format!("chrome-{release}"))
}

fn program_in(dir: &Path, name: &str) -> Option<PathBuf> {
    Some(dir.join(format!("{name}-{}/{name}{EXE_SUFFIX}", platform()))).filter(|it| it.is_file())
}

pub(super) fn find(cache: &Path) -> Option<Browser> {
    let dir = release_dir(cache, STABLE);
    Some(Browser { program: program_in(&dir, SHELL)?, driver: program_in(&dir, DRIVER)? })
}

pub(super) fn driver(cache: &Path, milestone: u32) -> Option<PathBuf> {
    program_in(&release_dir(cache, &milestone.to_string()), DRIVER)
}

/// With a milestone, only its driver is installed.
pub(super) fn install(cache: &Path, index_url: &str, milestone: Option<u32>) -> Result<()> {
    let (file, list, release, names) = match milestone {
        Some(number) => (MILESTONES_FILE, "milestones", number.to_string(), &[DRIVER][..]),
        None => (CHANNELS_FILE, "channels", STABLE.into(), &[SHELL, DRIVER][..]),
    };
    create_atomically(&release_dir(cache, &release), |dir| {
        let url = format!("{}/{file}", index_url.trim_end_matches('/'));
        let index: Value = serde_json::from_str(&capture_stdout(&mut curl(&url))?).context(url)?;
        for name in names {
            let builds = index[list][&release]["downloads"][name].as_array();
            let build = builds.into_iter().flatten().find(|build| build["platform"] == platform());
            let url = build.and_then(|build| build["url"].as_str()).with_context(|| {
                format!("Chrome for Testing has no {name} {release} for {}", platform())
            })?;
            let head = capture_stdout(curl(url).arg("--head"))?.to_lowercase();
            let size = |line: &str| line.strip_prefix("content-length:")?.trim().parse().ok();
            announce_download(url, head.lines().rev().find_map(size).unwrap_or(0), cache);
            let archive = dir.join("download.zip");
            capture_stdout(curl(url).arg("--output").arg(&archive))?;
            // Windows has no unzip, but its tar reads the format.
            let has_unzip = is_on_path("unzip") || !cfg!(windows);
            let (program, flag) = if has_unzip { ("unzip", "-q") } else { ("tar", "-xf") };
            capture_stdout(Command::new(program).arg(flag).arg(&archive).current_dir(dir))?;
            fs::remove_file(archive)?;
            program_in(dir, name).with_context(|| format!("{url} does not contain {name}"))?;
        }
        Ok(())
    })
}

fn curl(url: &str) -> Command {
    let mut command = Command::new("curl");
    command.args(["-fsSL", "--connect-timeout", "20", "--speed-time", "60", "--url", url]);
    command
}

#[cfg(all(test, unix))]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::browser::milestone_of;

    /// Git is a prerequisite and writes zip files with their modes.
    const MAKE_ARCHIVE: &str = r#"git init -q $0 && cd $0 && printf '#!/bin/sh\necho X 140.0.1.2' > $0 &&
        chmod +x $0 && git add $0 && git archive --prefix=$0-$1/ -o ../$0.zip $(git write-tree)"#;

    #[test]
    #[ignore = "needs curl, git, unzip"]
    fn a_broken_download_leaves_nothing_and_the_next_one_works() {
        let temporary = tempfile::tempdir().expect("a temporary directory");
        let dir = temporary.path().to_owned();
        let cache = dir.join("cache");
        // The remains of an interrupted download.
        fs::create_dir_all(cache.join("partial/download.zip")).unwrap();
        let server = site::Server::ephemeral(dir.clone()).unwrap();
        let url = format!("http://{}", server.addr());
        let mut release = json!({});
        for name in [SHELL, DRIVER] {
            let arguments = ["-c", MAKE_ARCHIVE, name, &platform()];
            capture_stdout(Command::new("sh").args(arguments).current_dir(&dir)).unwrap();
            release["downloads"][name] = json!([
                {"platform": "win32", "url": format!("{url}/other.zip")},
                {"platform": platform(), "url": format!("{url}/{name}.zip")},
            ]);
        }
        let write =
            |file: &str, value: Value| fs::write(dir.join(file), value.to_string()).unwrap();
        write(CHANNELS_FILE, json!({"channels": {"Stable": release}}));
        write(MILESTONES_FILE, json!({"milestones": {"140": release}}));

        install(&cache, &url, Some(140)).unwrap();
        assert_eq!(milestone_of(&driver(&cache, 140).unwrap()), Some(140));
        let error = install(&cache, &url, Some(99)).unwrap_err().to_string();
        assert!(error.starts_with("Chrome for Testing has no chromedriver 99"), "{error}");

        let archive = dir.join("chromedriver.zip");
        let whole = fs::read(&archive).unwrap();
        fs::write(&archive, &whole[..whole.len() / 2]).unwrap();
        assert!(install(&cache, &url, None).is_err());
        assert!(!release_dir(&cache, STABLE).exists() && !cache.join("partial").exists());
        fs::write(&archive, whole).unwrap();
        install(&cache, &url, None).unwrap();
        assert_eq!(milestone_of(&find(&cache).unwrap().program), Some(140));
    }
}
