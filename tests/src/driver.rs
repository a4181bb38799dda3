//! The WebDriver process and the options with which it starts the browser: Chromium, unless a
//! variable selects another [`Engine`].

use std::io::{BufRead, BufReader};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::LazyLock;

use serde_json::{Value, json};
use xtask::browser;

/// Flags that make Chromium run headless, without background activity and without the network.
const FLAGS: [&str; 9] = [
    "--headless",
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--disable-dev-shm-usage",
    // A request to any other host fails immediately and is logged in the console.
    "--host-resolver-rules=MAP * ~NOTFOUND , EXCLUDE 127.0.0.1",
];

/// The text before the port in the start-up messages of chromedriver and geckodriver.
const PORT_PREFIXES: [&str; 2] = ["started successfully on port ", "Listening on 127.0.0.1:"];

/// Maximum number of attempts to start chromedriver when its port is taken.
const ATTEMPTS: usize = 10;

/// How the browser detects an out-of-bounds memory access by a wasm module.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum BoundsChecks {
    /// With a signal handler, as desktop browsers do. On a trap, the headless shell kills the whole
    /// tab instead of just the module.
    SignalHandler,
    /// With an explicit check before each access, which is slower.
    Explicit,
}

/// The user's `prefers-reduced-motion` setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Motion {
    Full,
    Reduced,
}

/// The browser in which the tests run. Only Chromium has the DevTools protocol and a console log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Engine {
    Chromium,
    Firefox { driver: PathBuf },
    WebKit { driver: PathBuf },
}

impl Engine {
    fn selected() -> Engine {
        let path = |variable| std::env::var_os(variable).map(PathBuf::from);
        match (path(browser::GECKODRIVER_VARIABLE), path(browser::WEBKIT_DRIVER_VARIABLE)) {
            (Some(driver), _) => Engine::Firefox { driver },
            (None, Some(driver)) => Engine::WebKit { driver },
            (None, None) => Engine::Chromium,
        }
    }
}

static CHROMIUM: LazyLock<browser::Browser> =
    LazyLock::new(|| browser::find().expect("a browser, which cargo xtask test installs"));

pub(crate) fn is_chromium() -> bool {
    Engine::selected() == Engine::Chromium
}

/// A running driver, killed on drop.
pub(crate) struct Driver {
    child: Child,
    port: u16,
}

impl Driver {
    /// Starts the driver on an ephemeral port. The browser's profile and downloads go under `dir`.
    pub(crate) fn start(dir: &Path) -> Driver {
        let program = match Engine::selected() {
            Engine::Chromium => CHROMIUM.driver.clone(),
            Engine::Firefox { driver } => driver,
            Engine::WebKit { driver } => {
                return Driver::launch_webkit(&driver).expect("WebKitWebDriver starts");
            }
        };
        let started = Driver::launch(
            Command::new(&program).arg("--port=0").env("TMPDIR", dir).current_dir(dir),
        );
        started.unwrap_or_else(|why| {
            panic!("cannot start {} (cargo xtask test installs it): {why}", program.display())
        })
    }

    /// WebKitWebDriver does not print its port, so it is given a free one.
    fn launch_webkit(program: &Path) -> std::io::Result<Driver> {
        let port = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?.local_addr()?.port();
        let mut command = Command::new(program);
        command.args(["--host=127.0.0.1", &format!("--port={port}")]);
        let child = command.stdout(Stdio::null()).stderr(Stdio::null()).spawn()?;
        let mut driver = Driver { child, port };
        while let Err(error) = TcpStream::connect((Ipv4Addr::LOCALHOST, port)) {
            if driver.child.try_wait()?.is_some() {
                return Err(error);
            }
            std::thread::sleep(std::time::Duration::from_millis(20));
        }
        Ok(driver)
    }

    /// Retries because chromedriver picks a port that is free for IPv6 and exits if it is taken for
    /// IPv4.
    fn launch(command: &mut Command) -> Result<Driver, String> {
        for _ in 1..ATTEMPTS {
            match Driver::launch_once(command) {
                Err(output) if output.contains("port not available") => {}
                outcome => return outcome,
            }
        }
        Driver::launch_once(command)
    }

    /// On failure, returns the driver's output and exit status.
    fn launch_once(command: &mut Command) -> Result<Driver, String> {
        command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::null());
        let mut child = command.spawn().map_err(|error| error.to_string())?;
        let mut lines = BufReader::new(child.stdout.take().expect("piped")).lines();
        let mut output = String::new();
        let port = lines.by_ref().map_while(Result::ok).find_map(|line| {
            output.extend([&line, "\n"]);
            let port = PORT_PREFIXES.iter().find_map(|prefix| line.split_once(prefix))?.1;
            port.trim_end_matches('.').parse().ok()
        });
        let Some(port) = port else {
            let end = child.wait().map_err(|error| error.to_string())?;
            return Err(format!("{output}{end}"));
        };
        // Drain the output, because a full pipe would block the driver.
        std::thread::spawn(move || lines.map_while(Result::ok).for_each(drop));
        Ok(Driver { child, port })
    }

    pub(crate) fn url(&self) -> String {
        format!("http://127.0.0.1:{}", self.port)
    }

    /// Kills a browser that did not quit on request.
    pub(crate) fn kill_browser(&self, pid: u64) {
        let _ = Command::new("sh").args(["-c", &format!("kill -9 {pid}")]).status();
    }
}

impl Drop for Driver {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// The capabilities to request: Chromium, with console logging enabled.
///
/// Without a `data_dir`, the browser's data ends with its session.
pub(crate) fn capabilities(motion: Motion, bounds: BoundsChecks, data_dir: Option<&Path>) -> Value {
    if let Engine::WebKit { .. } = Engine::selected() {
        return json!({"browserName": "MiniBrowser"});
    }
    if let Engine::Firefox { .. } = Engine::selected() {
        return json!({
            "browserName": "firefox",
            "moz:firefoxOptions": {
                "args": ["--headless"],
                "prefs": {
                    "ui.prefersReducedMotion": u8::from(motion == Motion::Reduced),
                    // The tests of the service worker need the DevTools protocol anyway.
                    "dom.serviceWorkers.enabled": false,
                },
            },
        });
    }
    let mut args: Vec<String> = FLAGS.map(str::to_owned).to_vec();
    // Chromium refuses to start as root with its sandbox on.
    if xtask::process::is_root() {
        args.push("--no-sandbox".into());
    }
    if bounds == BoundsChecks::Explicit {
        args.push("--disable-features=WebAssemblyTrapHandler,OriginKeyedProcessesByDefault".into());
        // With these, the tabs of a browser context share their compiled code.
        args.extend(["--process-per-site".into(), "--renderer-process-limit=1".into()]);
        // Optimising pays off only for the hottest functions. Benchmarks do not use this mode.
        args.push("--js-flags=--wasm-tiering-budget=100000000".into());
    }
    if motion == Motion::Reduced {
        args.push("--force-prefers-reduced-motion".into());
    }
    let mut program = CHROMIUM.program.clone();
    if let Some(dir) = data_dir {
        args.push(format!("--user-data-dir={}", dir.display()));
        program = dir.with_extension("sh");
        write_launcher(&program);
    }
    args.push("--window-size=1366,768".into());
    json!({
        "browserName": "chrome",
        "goog:loggingPrefs": {"browser": "ALL"},
        "goog:chromeOptions": {"binary": program, "args": args},
    })
}

/// With a data directory the driver names no first page, and then waits for a tab that the headless
/// shell never opens. It passes on only options, so a script adds the page.
fn write_launcher(path: &Path) {
    let program = CHROMIUM.program.display();
    let script = format!("#!/bin/sh\nexec '{program}' \"$@\" about:blank\n");
    std::fs::write(path, script).expect("a writable directory");
    Command::new("chmod").arg("+x").arg(path).status().expect("an executable script");
}

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use super::*;

    /// Launches a fake driver whose first `failures` starts fail with `words`, and returns its URL.
    fn launch_after_failures(failures: usize, words: &str) -> Result<String, String> {
        let starts = tempfile::NamedTempFile::new().unwrap().into_temp_path();
        let script = format!(
            "echo >> \"$0\"; [ $(wc -l < \"$0\") -gt {failures} ] || {{ echo '{words}'; exit 1; }}
             echo 'ChromeDriver was started successfully on port 4444.'"
        );
        let driver = Driver::launch(Command::new("sh").args(["-c", &script]).arg(&starts));
        driver.map(|driver| driver.url())
    }

    #[test]
    fn a_driver_is_started_again_only_if_its_port_was_taken() {
        let taken = "IPv4 port not available. Exiting...";
        assert_eq!(launch_after_failures(2, taken), Ok("http://127.0.0.1:4444".into()));
        assert_eq!(launch_after_failures(ATTEMPTS, taken), Err(format!("{taken}\nexit status: 1")));
        assert_eq!(
            launch_after_failures(1, "Invalid port."),
            Err("Invalid port.\nexit status: 1".into())
        );
    }
}
