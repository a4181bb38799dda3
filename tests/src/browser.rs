//! The fixture of every end-to-end test: a real browser on the built page.
//!
//! [`LabPage::start`] serves the page on a free port and opens a tab with no stored data in a
//! headless Chromium. The methods block, and panic on failure. Only one tab is open at a time, even
//! across test programs, so that tests do not compete for the CPU.

use std::cell::Cell;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use serde_json::{Value, json};
use site::Server;
use xtask::check::DIST_VARIABLE;

use crate::driver::{BoundsChecks, Motion, is_chromium};
use crate::tab::{Sharing, Tab};
use crate::webdriver::Session;
pub use crate::webdriver::{Key, TypingData};

/// How long a command, a script or a wait may take, in wall time.
pub const TIMEOUT: Duration = Duration::from_secs(60);

/// Longer than [`TIMEOUT`], so that a hanging promise fails with our error, which names it.
const SCRIPT_TIMEOUT: Duration = Duration::from_secs(120);

const HIDE_SERVICE_WORKERS: &str = "delete Navigator.prototype.serviceWorker";

static BROWSER_MUTEX: Mutex<()> = Mutex::new(());

thread_local! {
    /// The thread that started this one holds the lock for it.
    static SHARES_LOCK: Cell<bool> = const { Cell::new(false) };
}

/// The lock that allows one browser at a time, within this process and across test processes.
struct BrowserLock {
    _mutex_guard: MutexGuard<'static, ()>,
    /// A file lock, released when the file is closed.
    _file_lock: fs::File,
}

impl BrowserLock {
    fn acquire() -> BrowserLock {
        let guard = BROWSER_MUTEX.lock().unwrap_or_else(PoisonError::into_inner);
        let path = std::env::temp_dir().join("etcd-lab-browser.lock");
        // Another user's run may have left the file, and a lock needs no write access.
        let file = fs::File::create(&path).or_else(|_| fs::File::open(&path));
        let file = file.unwrap_or_else(|error| panic!("cannot open {}: {error}", path.display()));
        file.lock().expect("a file lock");
        BrowserLock { _mutex_guard: guard, _file_lock: file }
    }
}

/// Runs a job on all inputs at once. The jobs' browsers take one turn together.
pub fn in_parallel<I: Send, O: Send>(inputs: impl Iterator<Item = I>, job: fn(I) -> O) -> Vec<O> {
    let _lock = BrowserLock::acquire();
    std::thread::scope(|scope| {
        let start = |input| {
            scope.spawn(move || {
                SHARES_LOCK.set(true);
                job(input)
            })
        };
        let threads = Vec::from_iter(inputs.map(start));
        threads.into_iter().map(|thread| thread.join().expect("the job has not failed")).collect()
    })
}

/// The directory of the built page: the one that xtask names, or else that of `cargo xtask build`.
pub fn dist_dir() -> PathBuf {
    let named = std::env::var_os(DIST_VARIABLE).map(PathBuf::from);
    let dir = named.unwrap_or_else(|| test_support::workspace_path("dist"));
    assert!(
        dir.join("index.html").is_file(),
        "{} has no page: run `cargo xtask build`, or set {DIST_VARIABLE}",
        dir.display()
    );
    dir
}

/// The server of the page.
enum PageServer {
    InProcess(Server),
    /// An external program at this URL.
    External(String),
}

impl PageServer {
    fn serve(dist: PathBuf) -> PageServer {
        PageServer::InProcess(Server::ephemeral(dist).expect("a free port"))
    }
}

/// Polling back-off. Each poll costs the page milliseconds, and latency matters less in a long
/// wait.
#[derive(Default)]
struct Backoff(u64);

impl Backoff {
    fn next_delay(&mut self) -> Duration {
        self.0 = (self.0 + 10).min(100);
        Duration::from_millis(self.0)
    }
}

/// A browser, the page's server, and the resources that are released with them.
pub struct LabPage {
    tab: Tab,
    server: PageServer,
    /// The page may not have drawn the effect of the last key yet.
    pub(crate) has_undrawn_input: Cell<bool>,
    /// While a condition is polled: whether one of its scripts has met an element that is not there yet.
    has_missed_element: Cell<Option<bool>>,
    _lock: Option<BrowserLock>,
}

impl LabPage {
    /// Starts the server, driver and browser.
    ///
    /// The browser prefers reduced motion, because animating the diagram takes half of a small
    /// machine's CPU time.
    pub fn start() -> LabPage {
        LabPage::from_dist(dist_dir())
    }

    /// Like [`LabPage::start`], but in a browser context and a renderer process of its own.
    pub fn start_in_own_context() -> LabPage {
        let page = || PageServer::serve(dist_dir());
        LabPage::launch(page, Motion::Reduced, BoundsChecks::Explicit, Sharing::Nothing)
            .hide_service_workers()
    }

    /// Like [`LabPage::start`], but in a browser of its own, for [`LabPage::restart_browser`].
    pub fn start_restartable() -> LabPage {
        let page = || PageServer::serve(dist_dir());
        LabPage::launch(page, Motion::Reduced, BoundsChecks::Explicit, Sharing::NoBrowser)
            .hide_service_workers()
    }

    /// Like [`LabPage::start`], but with the diagram animated, as most visitors see it.
    pub fn start_animated() -> LabPage {
        let dist = dist_dir();
        LabPage::without_service_worker(
            || PageServer::serve(dist),
            Motion::Full,
            BoundsChecks::Explicit,
        )
    }

    /// Like [`LabPage::start_animated`], but with a visitor's faster, signal-based wasm bounds
    /// checks. No module may trap.
    pub fn start_as_visitor() -> LabPage {
        let dist = dist_dir();
        LabPage::without_service_worker(
            || PageServer::serve(dist),
            Motion::Full,
            BoundsChecks::SignalHandler,
        )
    }

    /// Like [`LabPage::start`], for the page in this directory.
    pub fn from_dist(dist: PathBuf) -> LabPage {
        LabPage::without_service_worker(
            || PageServer::serve(dist),
            Motion::Reduced,
            BoundsChecks::Explicit,
        )
    }

    /// A browser on a page that another program serves.
    pub fn from_url(url: &str) -> LabPage {
        LabPage::without_service_worker(
            || PageServer::External(url.to_owned()),
            Motion::Full,
            BoundsChecks::Explicit,
        )
    }

    /// Like [`LabPage::from_url`], but the page may register its service worker.
    pub fn with_service_worker(url: &str) -> LabPage {
        LabPage::launch(
            || PageServer::External(url.to_owned()),
            Motion::Reduced,
            BoundsChecks::Explicit,
            Sharing::Nothing,
        )
    }

    /// A new browser with all of a visitor's settings, on a page that another program serves.
    pub fn visit(url: &str) -> LabPage {
        LabPage::launch(
            || PageServer::External(url.to_owned()),
            Motion::Full,
            BoundsChecks::SignalHandler,
            Sharing::Nothing,
        )
    }

    /// Without a service worker, the tab can share its renderer process with earlier ones.
    fn without_service_worker(
        page: impl FnOnce() -> PageServer,
        motion: Motion,
        bounds: BoundsChecks,
    ) -> LabPage {
        let lab = LabPage::launch(page, motion, bounds, Sharing::Renderer);
        if is_chromium() {
            // An earlier test may have had the same port.
            let origin = String::from_iter(lab.url().split_inclusive('/').take(3));
            let all = json!({"origin": origin.trim_end_matches('/'), "storageTypes": "all"});
            lab.call_cdp("Storage.clearDataForOrigin", all);
            lab.call_cdp("Network.clearBrowserCache", json!({}));
        }
        lab.hide_service_workers()
    }

    /// A service worker would copy the build into each test's fresh storage, and answer the requests that
    /// tests count or make fail.
    fn hide_service_workers(self) -> LabPage {
        if is_chromium() {
            self.run_in_every_document(HIDE_SERVICE_WORKERS);
        } else {
            let size = json!({"width": 1366, "height": 853});
            or_fail(self.webdriver().post("/window/rect", size), "resize the window");
        }
        self
    }

    fn launch(
        page: impl FnOnce() -> PageServer,
        motion: Motion,
        bounds: BoundsChecks,
        sharing: Sharing,
    ) -> LabPage {
        let turn = (!SHARES_LOCK.get()).then(BrowserLock::acquire);
        let lab = LabPage {
            tab: Tab::open(motion, bounds, sharing),
            server: page(),
            has_undrawn_input: Cell::new(false),
            has_missed_element: Cell::new(None),
            _lock: turn,
        };
        lab.set_timeouts();
        lab
    }

    fn set_timeouts(&self) {
        let timeouts =
            json!({"script": SCRIPT_TIMEOUT.as_millis(), "pageLoad": TIMEOUT.as_millis()});
        or_fail(self.webdriver().post("/timeouts", timeouts), "set timeouts");
    }

    /// Quits the browser with all its tabs, and starts it again with one blank tab.
    pub fn restart_browser(&mut self) {
        self.tab.restart_browser();
        self.set_timeouts();
        self.run_in_every_document(HIDE_SERVICE_WORKERS);
    }

    pub(crate) fn webdriver(&self) -> &Session {
        &self.tab.browser.webdriver
    }

    /// Runs a script before those of each document that the current tab loads from now on.
    pub fn run_in_every_document(&self, source: &str) {
        self.call_cdp("Page.addScriptToEvaluateOnNewDocument", json!({"source": source}));
    }

    /// Opens a blank tab with the same storage, and directs all further commands to it.
    pub fn open_tab(&self) {
        self.tab.open_window();
        self.run_in_every_document(HIDE_SERVICE_WORKERS);
    }

    /// Closes the current tab as its close button would. Another must then be opened or chosen.
    pub fn close_tab(&self) {
        or_fail(self.webdriver().delete("/window"), "close the tab");
    }

    /// The handle of the tab that gets the commands.
    pub fn current_tab(&self) -> Value {
        or_fail(self.webdriver().get("/window"), "name the tab")
    }

    pub fn switch_to_tab(&self, handle: &Value) {
        or_fail(self.webdriver().post("/window", json!({"handle": handle})), "switch tabs");
    }

    /// Lets the page download files, into this directory.
    pub fn download_to(&self, dir: &Path) {
        let mut behaviour = json!({"behavior": "allow", "downloadPath": dir});
        if let Some(context) = self.tab.context_id() {
            behaviour["browserContextId"] = context.clone();
        }
        self.call_cdp("Browser.setDownloadBehavior", behaviour);
    }

    /// The address of the page, with a trailing slash.
    pub fn url(&self) -> String {
        match &self.server {
            PageServer::InProcess(server) => server.url(),
            PageServer::External(url) => url.clone(),
        }
    }

    /// The id of the browser's root process.
    pub fn process_id(&self) -> Option<u64> {
        self.tab.browser.process_id()
    }

    /// Names of the files that the browser has requested from the server, in order.
    pub fn requested_files(&self) -> Vec<String> {
        let requested = match &self.server {
            PageServer::InProcess(server) => server.requested_paths(),
            PageServer::External(url) => panic!("what {url} was asked for is not known here"),
        };
        requested.into_iter().map(|path| path.trim_start_matches('/').to_owned()).collect()
    }

    /// Opens the page with a query such as `?seed=7` and waits until its cluster runs.
    pub fn open(&self, query: &str) {
        self.goto(query);
        self.wait_until("window.etcdlab", || self.eval("return !!window.etcdlab") == json!(true));
        self.await_promise("window.etcdlab.ready.then(() => true)", vec![]);
    }

    /// Reloads the page and waits until its session is back and drawn.
    pub fn reload(&self) {
        self.eval("window.isOld = true; location.reload()");
        self.wait_until("the new page", || {
            self.eval("return !window.isOld && !!window.etcdlab") == true
        });
        self.await_promise(&resolve_after_draw("etcdlab.ready.then(() => true)"), vec![]);
    }

    /// Opens the page without waiting for a cluster.
    pub fn goto(&self, query: &str) {
        or_fail(
            self.webdriver().post("/url", json!({"url": format!("{}{query}", self.url())})),
            "open the page",
        );
    }

    /// Directs all further commands to the frame with this index.
    pub fn enter_frame(&self, index: u16) {
        or_fail(self.webdriver().post("/frame", json!({"id": index})), "enter a frame");
    }

    /// Runs a console line on the visible host through the page API. Returns the exit code and
    /// merged output.
    #[track_caller]
    pub fn exec_api(&self, line: &str) -> (i64, String) {
        let done = self
            .await_promise(&resolve_after_draw("window.etcdlab.exec(args[0])"), vec![json!(line)]);
        let code = done["code"].as_i64().unwrap_or_else(|| panic!("no code in {done}"));
        let output = done["output"].as_str().unwrap_or_else(|| panic!("no output in {done}"));
        (code, output.to_owned())
    }

    /// `window.etcdlab.state()`.
    pub fn state(&self) -> Value {
        self.eval("return window.etcdlab.state()")
    }

    /// `window.etcdlab.act(action)`; panics when the page refuses it.
    pub fn act(&self, action: Value) -> Value {
        self.await_promise(&resolve_after_draw("window.etcdlab.act(args[0])"), vec![action])
    }

    /// `window.etcdlab.traceHash()`.
    pub fn trace_hash(&self) -> String {
        let hash = self.await_promise("window.etcdlab.traceHash()", vec![]);
        hash.as_str().unwrap_or_else(|| panic!("not a hash: {hash}")).to_owned()
    }

    /// Polls the state until `predicate` holds and returns that state; panics after [`TIMEOUT`].
    #[track_caller]
    pub fn wait_for(&self, description: &str, predicate: impl Fn(&Value) -> bool) -> Value {
        let start = Instant::now();
        let mut looks = Backoff::default();
        loop {
            let state = self.state();
            if predicate(&state) {
                return state;
            }
            assert!(
                start.elapsed() < TIMEOUT,
                "timed out waiting for {description}; now {state:#}"
            );
            std::thread::sleep(looks.next_delay());
        }
    }

    /// Polls until `condition` holds; panics after [`TIMEOUT`]. It does not hold while one of its scripts
    /// reads from `null`, because a view enters the document only when it is drawn.
    #[track_caller]
    pub fn wait_until(&self, description: &str, condition: impl Fn() -> bool) {
        let start = Instant::now();
        let mut looks = Backoff::default();
        let holds = || {
            let outer = self.has_missed_element.replace(Some(false));
            let holds = condition();
            self.has_missed_element.replace(outer) == Some(false) && holds
        };
        while !holds() {
            assert!(
                start.elapsed() < TIMEOUT,
                "timed out waiting for {description}; the page shows {}; the log:\n{}",
                self.eval("return document.body?.innerText.slice(-3000)"),
                self.take_console_log().join("\n")
            );
            std::thread::sleep(looks.next_delay());
        }
    }

    /// Runs statements in the page; `return` gives the value.
    pub fn eval(&self, script: &str) -> Value {
        self.await_draw();
        match self.webdriver().post("/execute/sync", json!({"script": script, "args": []})) {
            Err(error) if error.contains("null") && self.has_missed_element.get().is_some() => {
                self.has_missed_element.set(Some(true));
                Value::Null
            }
            result => or_fail(result, script),
        }
    }

    /// Awaits an expression in the page, with `args`; panics when it rejects or takes too long.
    #[track_caller]
    pub fn await_promise(&self, expression: &str, args: Vec<Value>) -> Value {
        match self.try_await_promise(expression, args) {
            Ok(value) => value,
            Err(error) => panic!("{expression} was rejected: {error}"),
        }
    }

    /// Awaits an expression in the page and returns its value or the text of its rejection.
    pub fn try_await_promise(&self, expression: &str, args: Vec<Value>) -> Result<Value, String> {
        let script = format!(
            "const args = [...arguments], done = args.pop();
             const late = setTimeout(() => done({{error: 'took too long'}}), {});
             const end = (answer) => {{ clearTimeout(late); done(answer); }};
             (async () => {expression})().then(
               (value) => end({{value: value ?? null}}), (error) => end({{error: String(error)}}));",
            TIMEOUT.as_millis()
        );
        let answer = or_fail(
            self.webdriver().post("/execute/async", json!({"script": script, "args": args})),
            expression,
        );
        match answer["error"].as_str() {
            Some(error) => Err(error.to_owned()),
            None => Ok(answer["value"].clone()),
        }
    }

    /// Sends key presses to the focused element. [`Key`]s can be appended with `+`.
    pub fn type_keys(&self, keys: impl Into<TypingData>) {
        or_fail(self.webdriver().press_keys(None, &keys.into()), "type");
        self.has_undrawn_input.set(true);
    }

    /// Types a line and Enter into a text field. Every key press costs a frame, so only the first and
    /// last characters are pressed. The others arrive at once, as from an input method.
    pub fn type_line(&self, line: &str) {
        let is_plain = line.bytes().all(|byte| byte == b' ' || byte.is_ascii_graphic());
        if !is_plain || line.len() < 8 || !is_chromium() {
            return self.type_keys(line + Key::Enter);
        }
        let last = line.len() - 1;
        self.type_keys(&line[..1]);
        self.call_cdp("Input.insertText", json!({"text": line[1..last]}));
        self.type_keys(&line[last..] + Key::Enter);
    }

    /// Presses a key while a modifier is held down.
    pub fn press_chord(&self, modifier: Key, key: impl Into<TypingData>) {
        or_fail(self.webdriver().press_keys(Some(modifier), &key.into()), "type a chord");
        self.has_undrawn_input.set(true);
    }

    /// Waits for the frame after a key press or a click, as a user does before looking at the page.
    pub(crate) fn await_draw(&self) {
        if self.has_undrawn_input.take() {
            let script = format!("{}.then(arguments[0])", resolve_after_draw("Promise.resolve()"));
            // It fails if the key has made the page navigate, and then there is nothing to wait for.
            let _ = self.webdriver().post("/execute/async", json!({"script": script, "args": []}));
        }
    }

    /// Sets the viewport size in CSS pixels. It may be narrower than the minimum window width.
    /// Only Chromium can do that.
    pub fn resize(&self, width: u32, height: u32) {
        if !is_chromium() {
            let bars = self.eval("return outerHeight - innerHeight").as_u64().unwrap_or(0);
            let size = json!({"width": width, "height": u64::from(height) + bars});
            return drop(or_fail(self.webdriver().post("/window/rect", size), "resize"));
        }
        let metrics =
            json!({"width": width, "height": height, "deviceScaleFactor": 1, "mobile": false});
        self.call_cdp("Emulation.setDeviceMetricsOverride", metrics);
        // The browser sends this event only with its next frame, and callers measure at once.
        self.eval("dispatchEvent(new Event('resize'))");
    }

    /// Calls a Chrome DevTools Protocol method.
    pub fn call_cdp(&self, method: &str, parameters: Value) -> Value {
        or_fail(
            self.webdriver()
                .post("/goog/cdp/execute", json!({"cmd": method, "params": parameters})),
            method,
        )
    }

    /// Writes a PNG of the viewport.
    pub fn screenshot(&self, path: &Path) {
        let base64 = or_fail(self.webdriver().get("/screenshot"), "screenshot");
        let png = base64.as_str().and_then(golang::base64::decode_padded);
        fs::write(path, png.expect("a PNG in base64")).expect("a writable path");
    }

    /// Returns the browser console's messages since the last call, including errors and CSP
    /// violations. Other drivers have no such log, so there the list is empty.
    pub fn take_console_log(&self) -> Vec<String> {
        if !is_chromium() {
            return Vec::new();
        }
        let entries =
            or_fail(self.webdriver().post("/se/log", json!({"type": "browser"})), "browser log");
        let line = |entry: &Value| {
            [&entry["level"], &entry["message"]]
                .map(|field| field.as_str().expect("a string"))
                .join(" ")
        };
        // On a busy machine, Chromium sometimes asks for its default icon although the page names one.
        let lines = entries.as_array().expect("a list").iter().map(line);
        lines.filter(|line| !line.contains("/favicon.ico - Failed to load")).collect()
    }

    /// URLs that the page has fetched from other origins.
    pub fn cross_origin_requests(&self) -> Vec<String> {
        let names = self.eval("return performance.getEntries().map((entry) => entry.name)");
        let names: Vec<String> = serde_json::from_value(names).expect("a list of names");
        let own = self.url();
        let foreign = |name: &String| {
            name.contains("://") && !name.starts_with(&own) && !name.starts_with("blob:http://127.")
        };
        names.into_iter().filter(foreign).collect()
    }

    /// Panics if the console has an error or a CSP violation, or the page contacted another origin.
    pub fn assert_clean(&self) {
        let bad: Vec<String> = self
            .take_console_log()
            .into_iter()
            .filter(|line| line.starts_with("SEVERE") || line.contains("Content Security Policy"))
            .collect();
        assert!(bad.is_empty(), "errors in the console:\n{}", bad.join("\n"));
        let foreign = self.cross_origin_requests();
        assert!(foreign.is_empty(), "foreign requests: {foreign:?}");
    }
}

#[track_caller]
pub(crate) fn or_fail<T>(result: Result<T, String>, action: &str) -> T {
    match result {
        Ok(value) => value,
        Err(error) => panic!("the browser failed at `{action}`: {error}"),
    }
}

/// Delays a promise's result until the page has drawn it. The page API resolves first and draws with
/// the next animation frame, which never comes in a hidden tab.
fn resolve_after_draw(promise: &str) -> String {
    format!(
        "{promise}.then(result => new Promise(resolve => {{
            const done = () => setTimeout(() => resolve(result));
            requestAnimationFrame(done);
            setTimeout(done, document.hidden ? 0 : 2000);
        }}))"
    )
}
