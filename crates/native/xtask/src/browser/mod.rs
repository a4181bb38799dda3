//! Finds or installs the browser for the end-to-end tests: Chromium or Chrome, and chromedriver.
//!
//! An installed browser is preferred. Whatever is missing goes into the user's cache, except that
//! root uses apt.

mod chrome_for_testing;
mod debian;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, anyhow, bail, ensure};

use crate::process::{apt_install, can_use_apt, is_on_path, is_root, which};
use crate::user_cache;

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

/// A browser and a driver that fits it.
#[derive(Debug, PartialEq, Eq)]
pub struct Browser {
    pub program: PathBuf,
    pub driver: PathBuf,
}

/// The browser that the tests use, if there is one. Nothing is downloaded.
pub fn find() -> Option<Browser> {
    let cache = cache_dir();
    let with_driver = |program: PathBuf| {
        let driver = path_from_env(DRIVER_VARIABLE).or_else(|| {
            let milestone = milestone_of(&program)?;
            let drivers = [which("chromedriver"), chrome_for_testing::driver(&cache, milestone)];
            drivers.into_iter().flatten().find(|driver| milestone_of(driver) == Some(milestone))
        })?;
        Some(Browser { program, driver })
    };
    let installed = installed_programs().into_iter().find_map(with_driver);
    if path_from_env(BROWSER_VARIABLE).is_some() {
        return installed;
    }
    installed.or_else(|| debian::find(&cache)).or_else(|| chrome_for_testing::find(&cache))
}

/// With the user's cache turned off, the browser stays in the checkout.
fn cache_dir() -> PathBuf {
    let in_checkout = || Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../target/xtask");
    user_cache::dir().unwrap_or_else(in_checkout).join("browsers")
}

fn installed_programs() -> Vec<PathBuf> {
    let mut paths = candidate_paths(path_from_env, which);
    paths.retain(|path| path.is_file());
    path_from_env(BROWSER_VARIABLE).map_or(paths, |chosen| vec![chosen])
}

/// The first number of a browser's or a driver's version.
fn milestone_of(program: &Path) -> Option<u32> {
    if program.ends_with("chrome.exe") {
        // It would open a window and print nothing. Its files are in a directory named after the version.
        let entries = fs::read_dir(program.parent()?).ok()?.flatten();
        return entries.filter_map(|entry| parse_milestone(entry.file_name().to_str()?)).max();
    }
    let output = Command::new(program).arg("--version").output().ok()?;
    parse_milestone(&String::from_utf8_lossy(&output.stdout))
}

fn parse_milestone(text: &str) -> Option<u32> {
    text.split_whitespace().find_map(|word| word.split_once('.')?.0.parse().ok())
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

/// Installs what is missing, and checks that the browser starts.
///
/// # Errors
/// Gives the cause and the command that helps.
pub fn ensure_installed() -> Result<()> {
    for variable in [BROWSER_VARIABLE, DRIVER_VARIABLE] {
        if let Some(path) = path_from_env(variable).filter(|path| !path.is_file()) {
            bail!("there is no file {}\nTo fix it: unset {variable}", path.display());
        }
    }
    let browser = find().map_or_else(install, Ok).and_then(check_start);
    let browser =
        browser.map_err(|error| anyhow!("{error:#}\nTo fix it: {}", install_command()))?;
    println!("   {}\n   {}", browser.program.display(), browser.driver.display());
    Ok(())
}

/// Tries each source that applies, until one gives a browser.
fn install() -> Result<Browser> {
    let cache = cache_dir();
    let index = chrome_for_testing::index_url();
    let milestone = installed_programs().iter().find_map(|program| milestone_of(program));
    let any_will_do = path_from_env(BROWSER_VARIABLE).is_none();
    let sources: [(bool, &dyn Fn() -> Result<()>); 4] = [
        (milestone.is_some(), &|| chrome_for_testing::install(&cache, &index, milestone)),
        (can_use_apt(), &|| apt_install(&PACKAGES).or_else(|_| apt_install(&PACKAGES[..2]))),
        (any_will_do && is_on_path("apt-get"), &|| debian::install(&cache)),
        (any_will_do, &|| chrome_for_testing::install(&cache, &index, None)),
    ];
    for (_, source) in sources.into_iter().filter(|(applies, _)| *applies) {
        match source().map(|()| find()) {
            Ok(Some(browser)) => return Ok(browser),
            Ok(None) => {}
            Err(error) => println!("   {error:#}"),
        }
    }
    bail!("no Chromium or Chrome with a matching chromedriver is installed or could be downloaded")
}

/// A missing library or sandbox would otherwise fail every test, after the long build.
fn check_start(browser: Browser) -> Result<Browser> {
    let profile = tempfile::tempdir()?;
    let mut command = Command::new(&browser.program);
    command.args(["--headless", "--disable-gpu", "--no-first-run", "--use-mock-keychain"]);
    command.args(["--disable-background-networking", "--disable-component-update"]);
    command.args(is_root().then_some("--no-sandbox"));
    command.arg(format!("--user-data-dir={}", profile.path().display()));
    let output = command.args(["--dump-dom", "about:blank"]).output();
    let failure = format!("{} does not start", browser.program.display());
    let output = output.context(failure.clone())?;
    let log = String::from_utf8_lossy(&output.stderr);
    let cause = if log.contains("sandbox") {
        "its sandbox needs user namespaces or a helper that root installs"
    } else {
        log.lines().last().unwrap_or("it printed nothing")
    };
    ensure!(output.status.success(), "{failure}: {cause}");
    Ok(browser)
}

fn install_command() -> &'static str {
    let commands = [
        ("snap", "sudo snap install chromium"),
        ("apt-get", "sudo apt-get install chromium chromium-driver chromium-sandbox"),
        ("dnf", "sudo dnf install chromium chromedriver"),
        ("pacman", "sudo pacman -S chromium"),
        ("apk", "sudo apk add chromium chromium-chromedriver"),
        ("brew", "brew install --cask google-chrome"),
        ("winget", "winget install Google.Chrome"),
    ];
    let known = commands.into_iter().find(|(manager, _)| is_on_path(manager));
    known.map_or("install Chromium and chromedriver, and put them on the PATH", |it| it.1)
}

fn announce_download(what: &str, size_bytes: u64, dir: &Path) {
    println!("   downloading {what} ({:.0} MB) into {}", size_bytes as f64 / 1e6, dir.display());
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_are_compared_by_their_first_number() {
        let texts =
            ["Google Chrome 140.0.7339.80 ", "ChromeDriver 156.0.8078.1 (ca.b)", "chrome.exe"];
        assert_eq!(texts.map(parse_milestone), [Some(140), Some(156), None]);
    }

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
