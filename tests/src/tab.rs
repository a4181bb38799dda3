//! A tab with no stored data, in a browser that the tests of one program share.
//!
//! Each tab gets a new browser context, which has its own storage, cache, service workers and
//! renderer processes. WebDriver cannot create one, so that takes a DevTools connection.

use std::fs;
use std::net::TcpStream;
use std::path::PathBuf;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use serde_json::{Value, json};
use tungstenite::WebSocket;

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
    driver: Driver,
    profile: PathBuf,
}

impl Browser {
    fn start(motion: Motion, bounds: BoundsChecks) -> Arc<Browser> {
        static NEXT: AtomicU32 = AtomicU32::new(0);
        let number = NEXT.fetch_add(1, Ordering::Relaxed);
        if number == 0 {
            close_idle_at_exit();
        }
        let name = format!("etcd-lab-profile-{}-{number}", std::process::id());
        let profile = std::env::temp_dir().join(name);
        fs::create_dir_all(&profile).expect("a directory for the profile");
        let driver = Driver::start(&profile);
        let web = Session::start(&driver.url(), &capabilities(motion, bounds));
        Arc::new(Browser { webdriver: web.expect("a browser session"), motion, driver, profile })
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
        let _ = fs::remove_dir_all(&self.profile);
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

/// The current window of its browser's WebDriver session.
pub(crate) struct Tab {
    pub(crate) browser: Arc<Browser>,
    /// `None` if the browser is not shared.
    context: Option<BrowserContext>,
}

impl Tab {
    /// Benchmarks, which use a visitor's bounds checks, and other engines get their own browser.
    pub(crate) fn open(motion: Motion, bounds: BoundsChecks) -> Tab {
        if bounds == BoundsChecks::SignalHandler || !is_chromium() {
            return Tab { browser: Browser::start(motion, bounds), context: None };
        }
        // The last one to be used, so that tests in a row share one even if several are idle.
        let reused = {
            let mut idle = idle_browsers();
            idle.iter().rposition(|browser| browser.motion == motion).map(|at| idle.remove(at))
        };
        let browser = reused.unwrap_or_else(|| Browser::start(motion, bounds));
        let context = BrowserContext::open(&browser.webdriver).expect("a browser context");
        Tab { browser, context: Some(context) }
    }

    pub(crate) fn context_id(&self) -> Option<&Value> {
        self.context.as_ref().map(|context| &context.id)
    }
}

impl Drop for Tab {
    fn drop(&mut self) {
        let context = self.context.take().filter(|_| !std::thread::panicking());
        if context.is_some_and(|context| context.close(&self.browser.webdriver).is_ok()) {
            idle_browsers().push(self.browser.clone());
        }
    }
}

type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

struct BrowserContext {
    devtools: WebSocket<TcpStream>,
    id: Value,
    /// The blank window that keeps the session alive between tests.
    first_window: Value,
}

impl BrowserContext {
    fn open(web: &Session) -> Result<BrowserContext> {
        let address = web.capabilities["goog:chromeOptions"]["debuggerAddress"].as_str();
        let address = address.ok_or("the driver names no DevTools address")?;
        let version = web.agent.get(format!("http://{address}/json/version")).call()?;
        let version: Value = serde_json::from_reader(version.into_body().as_reader())?;
        let url = version["webSocketDebuggerUrl"].as_str().ok_or("no DevTools URL")?;
        let stream = TcpStream::connect(address)?;
        stream.set_read_timeout(Some(crate::browser::TIMEOUT))?;
        let (devtools, _) = tungstenite::client(url, stream)?;
        let mut context =
            BrowserContext { devtools, id: Value::Null, first_window: web.get("/window")? };
        context.id =
            context.call_cdp("Target.createBrowserContext", json!({}))?["browserContextId"].take();
        let blank = json!({"url": "about:blank", "browserContextId": context.id});
        let target = context.call_cdp("Target.createTarget", blank)?;
        web.post("/window", json!({"handle": target["targetId"]}))?;
        Ok(context)
    }

    fn close(mut self, web: &Session) -> Result<()> {
        web.post("/window", json!({"handle": self.first_window}))?;
        self.call_cdp("Target.disposeBrowserContext", json!({"browserContextId": self.id}))?;
        // The driver keeps one log for all windows.
        web.post("/se/log", json!({"type": "browser"}))?;
        Ok(())
    }

    fn call_cdp(&mut self, method: &str, params: Value) -> Result<Value> {
        let request = json!({"id": 1, "method": method, "params": params});
        self.devtools.send(request.to_string().into())?;
        // No events are enabled, so the next message is the reply.
        let reply: Value = serde_json::from_slice(&self.devtools.read()?.into_data())?;
        Ok(reply.get("result").ok_or_else(|| format!("{method}: {reply}"))?.clone())
    }
}
