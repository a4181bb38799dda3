//! Performs a walk's actions in the browser, with a real pointer and real keys, and looks at the result.

use etcd_lab_tests::storage::OBEY_FULL_STORAGE;
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use etcd_lab_tests::browser::{Key, LabPage, TIMEOUT};
use serde_json::{Value, json};

use super::action::Action;
use super::checks::{self, Fault, FaultKind};

const EYES: &str = include_str!("page.js");

/// The keys of a walk: their names, and the key with its modifier.
pub(super) const KEYS: [(&str, Option<Key>, Result<Key, &str>); 10] = [
    ("Escape", None, Ok(Key::Escape)),
    ("Enter", None, Ok(Key::Enter)),
    ("Tab", None, Ok(Key::Tab)),
    ("Left", None, Ok(Key::Left)),
    ("Right", None, Ok(Key::Right)),
    ("Space", None, Err(" ")),
    ("n", None, Err("n")),
    ("k", None, Err("k")),
    ("Ctrl-C", Some(Key::Control), Err("c")),
    ("Ctrl-D", Some(Key::Control), Err("d")),
];

/// How long the page may take to put right what a check has found. It draws and stores a little later.
const GRACE: Duration = Duration::from_secs(4);

/// A command in the active terminal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Block {
    pub(super) prompt: String,
    pub(super) lines: String,
    pub(super) output: String,
    pub(super) has_ended: bool,
}

/// What `look` in `page.js` reports.
#[derive(Clone, Debug, Default)]
pub(super) struct Sight {
    pub(super) controls: Vec<String>,
    pub(super) primary: Vec<String>,
    pub(super) fields: Vec<String>,
    pub(super) lists: Vec<String>,
    pub(super) machines: Vec<String>,
    pub(super) lost_views: Vec<String>,
    pub(super) primary_buttons: Vec<String>,
    pub(super) has_prompt: bool,
    pub(super) is_prompt_in_sight: bool,
    is_setting_up: bool,
    pub(super) is_printing: bool,
    pub(super) has_focus: bool,
    /// It differs after every load of the page.
    pub(super) loaded_at: String,
    /// The active terminal's name.
    pub(super) console: String,
    /// It differs after a change of the activity or the branch.
    pub(super) session: String,
    pub(super) time_ms: u64,
    is_paused: bool,
    pub(super) blocks: Vec<Block>,
    pub(super) failure: String,
    pub(super) is_storage_full: bool,
    /// What the tab sees of the store.
    pub(super) stored: BTreeMap<String, String>,
}

impl Sight {
    fn read(seen: &Value) -> Sight {
        let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
        let list = |name: &str| seen[name].as_array().expect(name).iter();
        let texts = |name| list(name).map(text).collect();
        let block = |it: &Value| Block {
            prompt: text(&it[0]),
            lines: text(&it[1]),
            output: text(&it[2]),
            has_ended: it[3] != "",
        };
        Sight {
            controls: texts("controls"),
            primary: texts("primary"),
            fields: texts("fields"),
            lists: texts("lists"),
            machines: texts("machines"),
            lost_views: texts("lostViews"),
            primary_buttons: texts("primaryButtons"),
            has_prompt: seen["hasPrompt"] == true,
            is_prompt_in_sight: seen["isPromptInSight"] == true,
            is_setting_up: seen["isSettingUp"] == true,
            has_focus: seen["hasFocus"] == true,
            loaded_at: text(&seen["loadedAt"]),
            is_printing: seen["isPrinting"] == true,
            console: text(&seen["console"]),
            session: text(&seen["session"]),
            time_ms: seen["timeMs"].as_u64().unwrap_or(0),
            is_paused: seen["isPaused"] == true,
            blocks: list("blocks").map(block).collect(),
            failure: text(&seen["failure"]),
            is_storage_full: seen["isStorageFull"] == true,
            stored: serde_json::from_value(seen["stored"].clone()).expect("texts"),
        }
    }

    fn is_busy(&self) -> bool {
        self.blocks.iter().any(|block| !block.has_ended)
    }
}

/// The state of one tab.
#[derive(Default)]
struct Tab {
    handle: Value,
    sight: Sight,
    /// The walk has scrolled the terminal back, and has not typed since.
    is_scrolled: bool,
}

pub(super) struct Walker {
    pub(super) lab: LabPage,
    tab: Tab,
    other_tab: Option<Tab>,
    size: [u64; 2],
    has_filled_storage: bool,
}

fn prepare_tab(lab: &LabPage) {
    lab.run_in_every_document(&format!("{OBEY_FULL_STORAGE}(window);{EYES}"));
}

impl Walker {
    pub(super) fn new() -> Walker {
        let lab = LabPage::start_restartable();
        prepare_tab(&lab);
        Walker {
            tab: Tab { handle: lab.current_tab(), ..Tab::default() },
            lab,
            other_tab: None,
            size: [0; 2],
            has_filled_storage: false,
        }
    }

    pub(super) fn sight(&self) -> &Sight {
        &self.tab.sight
    }

    /// Performs an action, and checks its outcome.
    pub(super) fn step(&mut self, action: &Action) -> Result<(), Fault> {
        if let Action::Return { way, mark } = action {
            self.leave_and_return(way, mark).map_err(|fault| self.with_picture(fault))?;
        }
        let stored = self.tab.sight.stored.clone();
        let loaded_at = self.tab.sight.loaded_at.clone();
        let has_entered = self.perform(action);
        // A tab's storage is as new as the latest look of any tab.
        let mut before = Sight { stored, ..self.tab.sight.clone() };

        let mut entries = match action {
            Action::Enter(entries) if has_entered => &entries[..],
            _ => &[],
        };
        let start = Instant::now();
        let mut last_busy = start;
        loop {
            let sight = self.look();
            // A page knows what another tab could not write only if it was open at that time.
            if self.has_filled_storage && self.other_tab.is_some() && sight.loaded_at != loaded_at {
                before.stored.clear();
            }
            if !entries.is_empty()
                && sight.console != before.console
                && sight.session.contains("lesson=")
            {
                entries = &entries[self.count_hidden(entries, &before.console, &sight.console)..];
            }
            let outcome = checks::check(&before, action, entries, &sight, self.tab.is_scrolled);
            let is_waiting = outcome.as_ref().is_err_and(|it| it.kind == FaultKind::Unfinished);
            if is_waiting && sight.is_paused {
                // A low terminal has scrolled its own button out of sight.
                let is_play =
                    |name: &&String| ["console-play#0", "hold-play#0"].contains(&name.as_str());
                sight.controls.iter().find(is_play).into_iter().for_each(|name| self.click(name));
            }
            let is_overdue = if is_waiting || sight.is_setting_up {
                last_busy = Instant::now();
                start.elapsed() > 2 * TIMEOUT
            } else {
                last_busy.elapsed() > GRACE
            };
            if outcome.is_ok() || is_overdue {
                self.tab.sight = sight;
                let outcome =
                    outcome.and_then(|()| checks::check_log(&self.lab.take_console_log()));
                return outcome.map_err(|fault| self.with_picture(fault));
            }
            std::thread::sleep(Duration::from_millis(150));
        }
    }

    /// A lesson that is being played brings its own terminal to the front, also between two entries.
    /// Returns the number of those that are in the terminal before.
    fn count_hidden(&self, entries: &[String], earlier: &str, active: &str) -> usize {
        let open = |host: &str| {
            let tab = format!("[data-testid=console-host][data-host='{host}']");
            self.lab.eval(&format!("document.querySelector({})?.click()", json!(tab)));
            self.look().blocks
        };
        let blocks = open(earlier);
        open(active);
        entries.iter().take_while(|entry| blocks.iter().any(|it| it.lines == **entry)).count()
    }

    fn with_picture(&self, Fault { kind, text }: Fault) -> Fault {
        let path = std::env::temp_dir().join(format!(
            "etcd-lab-walk-{}.png",
            std::time::UNIX_EPOCH.elapsed().expect("a clock").as_millis()
        ));
        self.lab.screenshot(&path);
        Fault { kind, text: format!("{text}\nThe page then: {}", path.display()) }
    }

    /// Waits for the page after a navigation, and for its next frame.
    pub(super) fn look(&self) -> Sight {
        let script = "walk.lookAfterFrame()";
        let start = Instant::now();
        loop {
            let attempt =
                std::panic::AssertUnwindSafe(|| self.lab.try_await_promise(script, vec![]));
            // The driver fails if the page goes away during a script.
            match std::panic::catch_unwind(attempt) {
                Ok(Ok(seen)) if seen.is_object() => return Sight::read(&seen),
                other => assert!(start.elapsed() < TIMEOUT, "there is no page: {:?}", other.ok()),
            }
        }
    }

    /// Returns whether it has entered lines.
    fn perform(&mut self, action: &Action) -> bool {
        let lab = &self.lab;
        match action {
            Action::Start { query, size, slowdown } => {
                self.resize(*size);
                self.lab.call_cdp("Emulation.setCPUThrottlingRate", json!({"rate": slowdown}));
                self.lab.open(query);
                // Back must not leave the lab.
                self.lab.call_cdp("Page.resetNavigationHistory", json!({}));
            }
            Action::Click(name) => self.click(name),
            Action::Choose(name, index) => {
                _ = lab.eval(&format!("walk.choose({}, {index})", json!(name)))
            }
            Action::Fill(name, text) => {
                if lab.eval(&format!("return walk.focusField({})", json!(name))) == true {
                    lab.call_cdp("Input.insertText", json!({"text": text}));
                }
            }
            Action::Enter(entries) => return self.enter(entries),
            Action::Key(name) => {
                let (_, modifier, key) = KEYS.iter().find(|it| it.0 == name).expect("a key");
                let key =
                    key.map_or_else(Into::into, Into::<etcd_lab_tests::browser::TypingData>::into);
                match modifier {
                    Some(modifier) => lab.press_chord(*modifier, key),
                    None => lab.type_keys(key),
                }
                // Tab scrolls to the control that it focuses.
                self.tab.is_scrolled |= name == "Tab";
            }
            Action::Scroll => {
                if let Value::Object(mut event) = lab.eval("return walk.pointOfTerminal()") {
                    let wheel = [
                        ("type", json!("mouseWheel")),
                        ("deltaX", json!(0)),
                        ("deltaY", json!(-400)),
                    ];
                    event.extend(wheel.map(|(name, value)| (name.into(), value)));
                    lab.call_cdp("Input.dispatchMouseEvent", event.into());
                    self.tab.is_scrolled = true;
                }
            }
            Action::Resize(size) => self.resize(*size),
            Action::Reload => lab.reload(),
            Action::Back => {
                lab.eval("history.back()");
                std::thread::sleep(Duration::from_millis(200));
            }
            Action::OtherTab => self.switch_tabs(),
            Action::Return { .. } => {}
            Action::FillStorage(is_full) => {
                self.has_filled_storage = true;
                lab.eval(if *is_full {
                    "localStorage.full = 1"
                } else {
                    "delete localStorage.full"
                });
            }
        }
        false
    }

    fn resize(&mut self, size: [u64; 2]) {
        self.size = size;
        self.lab.resize(size[0] as u32, size[1] as u32);
    }

    fn click(&self, name: &str) {
        let point = self.lab.eval(&format!("return walk.pointOfControl({})", json!(name)));
        for kind in ["mousePressed", "mouseReleased"].into_iter().filter(|_| point.is_object()) {
            let event = json!({"type": kind, "x": point["x"], "y": point["y"], "button": "left", "clickCount": 1});
            self.lab.call_cdp("Input.dispatchMouseEvent", event);
        }
    }

    /// A command that a click has started may read the lines, or may never end, so it is stopped first.
    fn enter(&mut self, entries: &[String]) -> bool {
        let sight = self.look();
        if self.lab.eval("return walk.focusPrompt()") != true {
            return false;
        }
        if sight.is_busy() {
            self.click("console-interrupt#0");
            return false;
        }

        self.tab.sight = sight;
        self.tab.is_scrolled = false;
        for entry in entries {
            self.lab.call_cdp("Input.insertText", json!({"text": entry}));
            for kind in ["keyDown", "keyUp"] {
                let event = json!({"type": kind, "key": "Enter", "code": "Enter", "windowsVirtualKeyCode": 13});
                self.lab.call_cdp("Input.dispatchKeyEvent", event);
            }
        }
        true
    }

    /// Each tab first gets room for its work, as the page has asked.
    pub(super) fn restart_browser(&mut self) {
        let own = self.tab.handle.clone();
        for handle in self.other_tab.take().map(|it| it.handle).into_iter().chain([own]) {
            self.lab.switch_to_tab(&handle);
            self.lab.await_promise("walk.makeRoom()", vec![]);
        }

        self.lab.restart_browser();
        prepare_tab(&self.lab);
        self.tab.handle = self.lab.current_tab();
        self.resize(self.size);
        self.has_filled_storage = false;
    }

    pub(super) fn begin_visit(&mut self, query: &str) {
        self.lab.open(query);
        self.lab.call_cdp("Page.resetNavigationHistory", json!({}));
        self.tab.is_scrolled = false;
    }

    fn open_tab(&self) -> Value {
        self.lab.open_tab();
        prepare_tab(&self.lab);
        self.lab.current_tab()
    }

    fn switch_tabs(&mut self) {
        let next = match self.other_tab.take() {
            Some(other) => {
                self.lab.switch_to_tab(&other.handle);
                other
            }
            None => {
                let query = self.lab.eval("return location.search + location.hash");
                let handle = self.open_tab();
                self.lab.open(query.as_str().expect("a query"));
                self.lab.call_cdp("Page.resetNavigationHistory", json!({}));
                Tab { handle, ..Tab::default() }
            }
        };
        self.other_tab = Some(std::mem::replace(&mut self.tab, next));
        self.resize(self.size);
    }
}
