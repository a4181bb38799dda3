//! Finds or installs the browser for the end-to-end tests: Chromium or Chrome, and chromedriver.

use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context, Result};

use crate::process::{apt_install, capture_stdout, which};

/// Overrides the path of chromedriver.
pub const DRIVER_VARIABLE: &str = "ETCD_LAB_CHROMEDRIVER";
/// Overrides the path of the browser.
pub const BROWSER_VARIABLE: &str = "ETCD_LAB_CHROMIUM";

/// The path of geckodriver. If it is set, the browser tests run in Firefox.
pub const GECKODRIVER_VARIABLE: &str = "ETCD_LAB_GECKODRIVER";

/// The path of WebKitWebDriver. If it is set, the browser tests run in WebKitGTK.
pub const WEBKIT_DRIVER_VARIABLE: &str = "ETCD_LAB_WEBKIT_DRIVER";

/// Debian's headless shell is preferred: it starts in a third of the time. Its wrapper script in
/// `/usr/bin` is avoided, because the browser would survive when the driver kills the script.
const HEADLESS_SHELL: &str = "/usr/lib/chromium/chromium-headless-shell";
/// The browser's names on the `PATH`.
const NAMES: [&str; 5] =
    ["chromium", "chromium-browser", "google-chrome", "google-chrome-stable", "chrome"];
/// Below `/` or the home directory on macOS.
const MACOS_PATHS: [&str; 2] = [
    "Applications/Chromium.app/Contents/MacOS/Chromium",
    "Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
];
/// Below one of [`WINDOWS_ROOT_VARIABLES`].
const WINDOWS_PATHS: [&str; 2] =
    ["Chromium/Application/chrome.exe", "Google/Chrome/Application/chrome.exe"];
const WINDOWS_ROOT_VARIABLES: [&str; 3] = ["ProgramFiles", "ProgramFiles(x86)", "LOCALAPPDATA"];

/// Only newer Debian releases have the last one.
const PACKAGES: [&str; 3] = ["chromium", "chromium-driver", "chromium-headless-shell"];

/// The path of chromedriver; its bare name if it was not found.
pub fn driver_path() -> PathBuf {
    let found = path_from_env(DRIVER_VARIABLE).or_else(|| which("chromedriver"));
    found.unwrap_or_else(|| "chromedriver".into())
}

/// The path of the browser; its bare name if it was not found.
pub fn browser_path() -> PathBuf {
    let installed =
        || candidate_paths(path_from_env, which).into_iter().find(|path| path.is_file());
    path_from_env(BROWSER_VARIABLE).or_else(installed).unwrap_or_else(|| NAMES[0].into())
}

fn path_from_env(name: &str) -> Option<PathBuf> {
    std::env::var_os(name).map(PathBuf::from)
}

/// The places where a browser may be installed, best first.
fn candidate_paths(
    variable: impl Fn(&str) -> Option<PathBuf>,
    which: impl Fn(&str) -> Option<PathBuf>,
) -> Vec<PathBuf> {
    let macos = [Some("/".into()), variable("HOME")].into_iter().flatten();
    let windows = WINDOWS_ROOT_VARIABLES.into_iter().filter_map(&variable);
    std::iter::once(HEADLESS_SHELL.into())
        .chain(NAMES.into_iter().filter_map(which))
        .chain(macos.flat_map(|root| MACOS_PATHS.map(|path| root.join(path))))
        .chain(windows.flat_map(|root| WINDOWS_PATHS.map(|path| root.join(path))))
        .collect()
}

/// Installs Chromium and its driver if they are missing and this process may use apt.
///
/// # Errors
/// Names the programs to install by hand.
pub fn ensure_installed() -> Result<()> {
    if !(driver_path().is_file() && browser_path().is_file()) {
        println!("   installing Chromium and its driver for the end-to-end tests");
        apt_install(&PACKAGES).or_else(|_| apt_install(&PACKAGES[..2])).with_context(|| {
            format!(
                "the browser tests need Chromium or Chrome, and a chromedriver of the same \
                 version: put them on the PATH, or set {BROWSER_VARIABLE} and {DRIVER_VARIABLE}"
            )
        })?;
    }
    let version = capture_stdout(Command::new(driver_path()).arg("--version"))?;
    println!("   {}\n   {}", browser_path().display(), version.trim());
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_path_is_searched_before_the_usual_places_on_macos_and_windows() {
        let found = candidate_paths(
            |name| (name == "LOCALAPPDATA").then(|| "local".into()),
            |name| (name == "google-chrome").then(|| "/opt/bin/google-chrome".into()),
        );
        let position = |path: &str| found.iter().position(|found| found.ends_with(path));
        let order = [
            "/opt/bin/google-chrome",
            "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
            "local/Google/Chrome/Application/chrome.exe",
        ];
        assert_eq!(order.map(position), [Some(1), Some(3), Some(5)]);
    }
}
