//! A tab with no stored data, in a browser that the tests of one program share.
//!
//! Starting a renderer process and compiling the page's modules is a third of a short test's cost, so
//! most tabs share one process. Their storage is separate because each test's server has its own port. The
//! others get a new browser context, which has its own cache, service workers and processes. WebDriver
//! cannot create one, so that takes a DevTools connection.

use std::fs;
use std::net::TcpStream;
use std::sync::{Arc, Mutex, MutexGuard, Once, OnceLock, PoisonError};

use serde_json::{Value, json};
use site::Server;
use tempfile::TempDir;
use tungstenite::WebSocket;

use crate::browser::dist_dir;
use crate::driver::{BoundsChecks, Driver, Motion, capabilities, is_chromium};
use crate::webdriver::Session;

/// Browsers whose last tab was closed without an error.
static IDLE: Mutex<Vec<Arc<Browser>>> = Mutex::new(Vec::new());

fn idle_browsers() -> MutexGuard<'static, Vec<Arc<Browser>>> {
    IDLE.lock().unwrap_or_else(PoisonError::into_inner)
}

/// A browser and its driver. Dropping it ends both.
pub(crate) struct Browser {
    pub(crate) webdriver: Session,
    motion: Motion,
    capabilities: Value,
    driver: Driver,
    _profile: TempDir,
    holder: OnceLock<ModuleHolder>,
}

impl Browser {
    fn start(motion: Motion, bounds: BoundsChecks, sharing: Sharing) -> Arc<Browser> {
        static REGISTER: Once = Once::new();
        REGISTER.call_once(close_idle_at_exit);

        let profile =
            TempDir::with_prefix("etcd-lab-profile-").expect("a directory for the profile");
        let driver = Driver::start(profile.path());
        let data_dir = (sharing == Sharing::NoBrowser).then(|| profile.path().join("data"));
        let capabilities = capabilities(motion, bounds, data_dir.as_deref());
        let web = Session::start(&driver.url(), &capabilities);
        Arc::new(Browser {
            webdriver: web.expect("a browser session"),
            motion,
            capabilities,
            driver,
            _profile: profile,
            holder: OnceLock::new(),
        })
    }

    /// The id of the browser's root process.
    pub(crate) fn process_id(&self) -> Option<u64> {
        let id = |name: &str| self.webdriver.capabilities[name].as_u64();
        id("goog:processID").or_else(|| id("moz:processID"))
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        if let (Err(_), Some(pid)) = (self.webdriver.quit(), self.process_id()) {
            self.driver.kill_browser(pid);
        }
    }
}

/// The test harness has no hook that runs after the last test.
fn close_idle_at_exit() {
    extern "C" fn close() {
        // The main thread's thread-local variables are already gone.
        let _ = std::thread::spawn(|| idle_browsers().clear()).join();
        xtask::cpu::reap_orphans();
    }
    xtask::cpu::adopt_orphans();
    // SAFETY: `close` is an ordinary function that does not unwind.
    unsafe { libc::atexit(close) };
}

/// What a tab has in common with those of earlier tests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Sharing {
    /// The renderer process, with the code that it has compiled. The caller clears the tab's origin.
    Renderer,
    Nothing,
    /// Not even the browser, which keeps its data on disk so that it can be restarted.
    NoBrowser,
}

/// The current window of its browser's WebDriver session.
pub(crate) struct Tab {
    pub(crate) browser: Arc<Browser>,
    /// `None` if the browser is not shared.
    context: Option<BrowserContext>,
}

impl Tab {
    /// Benchmarks, which use a visitor's bounds checks, and other engines get their own browser.
    pub(crate) fn open(motion: Motion, bounds: BoundsChecks, sharing: Sharing) -> Tab {
        if bounds == BoundsChecks::SignalHandler || sharing == Sharing::NoBrowser || !is_chromium()
        {
            return Tab { browser: Browser::start(motion, bounds, sharing), context: None };
        }

        // The last one to be used, so that tests in a row share one even if several are idle.
        let reused = {
            let mut idle = idle_browsers();
            idle.iter().rposition(|browser| browser.motion == motion).map(|at| idle.remove(at))
        };
        let browser = reused.unwrap_or_else(|| Browser::start(motion, bounds, sharing));
        let context = BrowserContext::open(&browser, sharing).expect("a browser context");
        Tab { browser, context: Some(context) }
    }

    /// Opens another window with the same storage, and makes it the current one.
    pub(crate) fn open_window(&self) {
        let web = &self.browser.webdriver;
        let Some(context_id) = self.context_id() else {
            let opened = web.post("/window/new", json!({"type": "window"})).expect("a window");
            return drop(
                web.post("/window", json!({"handle": opened["handle"]})).expect("it is open"),
            );
        };
        DevTools::connect(web)
            .and_then(|mut it| it.open_window(context_id, web))
            .expect("a window");
    }

    /// Ends the browser's processes, and starts new ones on the same data.
    pub(crate) fn restart_browser(&mut self) {
        let browser = Arc::get_mut(&mut self.browser).expect("a browser that is not shared");
        browser.webdriver.quit().expect("the browser quits");
        let session = Session::start(&browser.driver.url(), &browser.capabilities);
        browser.webdriver = session.expect("a browser session");
    }

    pub(crate) fn context_id(&self) -> Option<&Value> {
        self.context.as_ref().map(|context| &context.id)
    }
}

impl Drop for Tab {
    fn drop(&mut self) {
        let context = self.context.take().filter(|_| !std::thread::panicking());
        if context.is_some_and(|context| context.close(&self.browser).is_ok()) {
            idle_browsers().push(self.browser.clone());
        }
    }
}

type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

/// A window that holds the page's wasm modules. While one of them lives in a process, V8 gives its
/// compiled functions to every module with the same bytes.
struct ModuleHolder {
    context_id: Value,
    window: Value,
}

impl ModuleHolder {
    fn open(devtools: &mut DevTools, web: &Session) -> Result<ModuleHolder> {
        let context_id = devtools.create_context()?;
        let window = devtools.open_window(&context_id, web)?;

        let server = Server::ephemeral(dist_dir())?;
        let names = fs::read_dir(dist_dir())?.flatten().flat_map(|it| it.file_name().into_string());
        let names = Vec::from_iter(names.filter(|name| name.ends_with(".wasm")));
        let script = "const [names, done] = arguments;
            Promise.all(names.map((name) => WebAssembly.compileStreaming(fetch(name))))
                .then((modules) => { window.modules = modules; done(null) }, (error) => done(`${error}`))";
        // A document of the server's origin in which the lab does not run. Its 404 must not stay in the log.
        web.post("/url", json!({"url": server.url() + "absent"}))?;
        web.post("/se/log", json!({"type": "browser"}))?;
        match web.post("/execute/async", json!({"script": script, "args": [names]}))? {
            Value::Null => Ok(ModuleHolder { context_id, window }),
            error => Err(error.to_string().into()),
        }
    }
}

struct BrowserContext {
    devtools: DevTools,
    id: Value,
    /// The blank window that keeps the session alive between tests.
    first_window: Value,
}

impl BrowserContext {
    fn open(browser: &Browser, sharing: Sharing) -> Result<BrowserContext> {
        let web = &browser.webdriver;
        let mut devtools = DevTools::connect(web)?;
        let first_window = web.get("/window")?;
        let id = match (sharing, browser.holder.get()) {
            (Sharing::Nothing | Sharing::NoBrowser, _) => devtools.create_context()?,
            (Sharing::Renderer, Some(holder)) => holder.context_id.clone(),
            (Sharing::Renderer, None) => {
                let holder = ModuleHolder::open(&mut devtools, web)?;
                browser.holder.get_or_init(|| holder).context_id.clone()
            }
        };

        devtools.open_window(&id, web)?;
        Ok(BrowserContext { devtools, id, first_window })
    }

    fn close(mut self, browser: &Browser) -> Result<()> {
        let web = &browser.webdriver;
        web.post("/window", json!({"handle": self.first_window}))?;
        match browser.holder.get().filter(|holder| holder.context_id == self.id) {
            Some(holder) => self.close_windows_except(&holder.window)?,
            None => {
                let context = json!({"browserContextId": self.id});
                self.devtools.call("Target.disposeBrowserContext", context)?;
            }
        }

        // The driver keeps one log for all windows.
        web.post("/se/log", json!({"type": "browser"}))?;
        Ok(())
    }

    /// The test may have opened more windows than its own.
    fn close_windows_except(&mut self, kept: &Value) -> Result<()> {
        let targets = self.devtools.call("Target.getTargets", json!({}))?;
        for target in targets["targetInfos"].as_array().into_iter().flatten() {
            let is_ours = target["browserContextId"] == self.id && target["type"] == "page";
            if is_ours && target["targetId"] != *kept {
                self.devtools
                    .call("Target.closeTarget", json!({"targetId": target["targetId"]}))?;
            }
        }
        Ok(())
    }
}

/// A connection to the whole browser.
struct DevTools(WebSocket<TcpStream>);

impl DevTools {
    fn connect(web: &Session) -> Result<DevTools> {
        let address = web.capabilities["goog:chromeOptions"]["debuggerAddress"].as_str();
        let address = address.ok_or("the driver names no DevTools address")?;
        let version = web.agent.get(format!("http://{address}/json/version")).call()?;
        let version: Value = serde_json::from_reader(version.into_body().as_reader())?;
        let url = version["webSocketDebuggerUrl"].as_str().ok_or("no DevTools URL")?;

        let stream = TcpStream::connect(address)?;
        stream.set_read_timeout(Some(crate::browser::TIMEOUT))?;
        Ok(DevTools(tungstenite::client(url, stream)?.0))
    }

    fn create_context(&mut self) -> Result<Value> {
        Ok(self.call("Target.createBrowserContext", json!({}))?["browserContextId"].take())
    }

    /// Opens a blank window, and makes it the session's current one.
    fn open_window(&mut self, context_id: &Value, web: &Session) -> Result<Value> {
        let blank =
            json!({"url": "about:blank", "browserContextId": context_id, "newWindow": true});
        let window = self.call("Target.createTarget", blank)?["targetId"].take();
        web.post("/window", json!({"handle": window}))?;
        Ok(window)
    }

    fn call(&mut self, method: &str, params: Value) -> Result<Value> {
        let request = json!({"id": 1, "method": method, "params": params});
        self.0.send(request.to_string().into())?;
        // No events are enabled, so the next message is the reply.
        let reply: Value = serde_json::from_slice(&self.0.read()?.into_data())?;
        Ok(reply.get("result").ok_or_else(|| format!("{method}: {reply}"))?.clone())
    }
}
