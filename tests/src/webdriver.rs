//! A blocking client for the few W3C WebDriver commands that the browser tests use.
//!
//! The WebDriver crates do not fit: `thirtyfour` turns on `serde_json/preserve_order` for the whole
//! test build, so JSON keys would be ordered differently than in the product, and `fantoccini`
//! depends on MPL-2.0 code.

use std::ops::Add;
use std::time::Duration;

use serde_json::{Value, json};
use ureq::Agent;
use ureq::http::Response;

/// The property that holds an element's id in WebDriver's JSON.
const ELEMENT: &str = "element-6066-11e4-a52e-4f735466cecf";
/// Longer than every timeout of the browser itself, so that those are reported first.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(180);

/// A browser session. Errors are the driver's messages.
pub(crate) struct Session {
    pub(crate) agent: Agent,
    url: String,
    /// The capabilities that the driver granted.
    pub(crate) capabilities: Value,
}

impl Session {
    /// Asks the driver at `driver_url` to start a browser.
    pub(crate) fn start(driver_url: &str, capabilities: &Value) -> Result<Session, String> {
        let config = Agent::config_builder().http_status_as_error(false).proxy(None);
        let agent = config.timeout_global(Some(REQUEST_TIMEOUT)).build().into();
        let mut session =
            Session { agent, url: format!("{driver_url}/session"), capabilities: Value::Null };
        let mut started =
            session.post("", json!({"capabilities": {"alwaysMatch": capabilities}}))?;
        let id = started["sessionId"].as_str().ok_or("the driver returned no session id")?;
        session.url = format!("{}/{id}", session.url);
        session.capabilities = started["capabilities"].take();
        Ok(session)
    }

    /// Sends a command to a path below the session's URL and returns its value.
    pub(crate) fn post(&self, path: &str, body: Value) -> Result<Value, String> {
        let request = self.agent.post(format!("{}{path}", self.url));
        parse_response(request.content_type("application/json").send(body.to_string()))
    }

    pub(crate) fn get(&self, path: &str) -> Result<Value, String> {
        parse_response(self.agent.get(format!("{}{path}", self.url)).call())
    }

    pub(crate) fn delete(&self, path: &str) -> Result<Value, String> {
        parse_response(self.agent.delete(format!("{}{path}", self.url)).call())
    }

    /// The command path of the first element that matches a CSS selector.
    pub(crate) fn find_element(&self, css: &str) -> Result<String, String> {
        let found = self.post("/element", json!({"using": "css selector", "value": css}))?;
        Ok(format!("/element/{}", found[ELEMENT].as_str().ok_or("the driver returned no element")?))
    }

    /// Presses and releases each key in turn, while the modifier is held down.
    pub(crate) fn press_keys(
        &self,
        modifier: Option<Key>,
        keys: &TypingData,
    ) -> Result<Value, String> {
        let action = |kind: &str, key: char| json!({"type": kind, "value": key.to_string()});
        let held = |kind| modifier.map(|key| action(kind, key.code()));
        let typed = keys.0.chars().flat_map(|key| [action("keyDown", key), action("keyUp", key)]);
        let actions: Vec<Value> =
            held("keyDown").into_iter().chain(typed).chain(held("keyUp")).collect();
        self.post(
            "/actions",
            json!({"actions": [{"type": "key", "id": "key", "actions": actions}]}),
        )
    }

    /// Moves the mouse to the centre of the element at this path, and clicks.
    pub(crate) fn click_centre(&self, element: &str) -> Result<Value, String> {
        let id = element.rsplit('/').next().unwrap_or_default();
        let script = "arguments[0].scrollIntoView({block: 'nearest', inline: 'nearest'});
            const box = arguments[0].getBoundingClientRect();
            if (!box.width && !box.height) throw new Error('element not interactable');
            return [box.x + box.width / 2, box.y + box.height / 2].map(Math.round)";
        let centre =
            self.post("/execute/sync", json!({"script": script, "args": [{ELEMENT: id}]}))?;
        let actions = json!([
            {"type": "pointerMove", "x": centre[0], "y": centre[1]},
            {"type": "pointerDown", "button": 0},
            {"type": "pointerUp", "button": 0},
        ]);
        self.post(
            "/actions",
            json!({"actions": [{"type": "pointer", "id": "mouse", "actions": actions}]}),
        )
    }

    /// Closes the browser.
    pub(crate) fn quit(&self) -> Result<Value, String> {
        parse_response(self.agent.delete(&self.url).call())
    }
}

fn parse_response(response: Result<Response<ureq::Body>, ureq::Error>) -> Result<Value, String> {
    let mut response = response.map_err(|error| error.to_string())?;
    let reader = std::io::BufReader::new(response.body_mut().as_reader());
    let mut body: Value = serde_json::from_reader(reader).map_err(|error| error.to_string())?;
    if response.status().is_success() {
        Ok(body["value"].take())
    } else {
        Err(body["value"]["message"].as_str().unwrap_or("no message").to_owned())
    }
}

/// A key that types no character.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Key {
    Tab,
    Enter,
    Control,
    Alt,
    Shift,
    Escape,
    PageUp,
    PageDown,
    End,
    Home,
    Left,
    Up,
    Right,
    Down,
    F1,
}

impl Key {
    /// WebDriver's code point for the key.
    fn code(self) -> char {
        match self {
            Key::Tab => '\u{e004}',
            Key::Enter => '\u{e007}',
            Key::Control => '\u{e009}',
            Key::Alt => '\u{e00a}',
            Key::Shift => '\u{e008}',
            Key::Escape => '\u{e00c}',
            Key::PageUp => '\u{e00e}',
            Key::PageDown => '\u{e00f}',
            Key::End => '\u{e010}',
            Key::Home => '\u{e011}',
            Key::Left => '\u{e012}',
            Key::Up => '\u{e013}',
            Key::Right => '\u{e014}',
            Key::Down => '\u{e015}',
            Key::F1 => '\u{e031}',
        }
    }
}

/// A sequence of characters and [`Key`]s, joined with `+`.
#[derive(Clone, Debug)]
pub struct TypingData(String);

impl<S: AsRef<str>> From<S> for TypingData {
    fn from(text: S) -> Self {
        TypingData(text.as_ref().to_owned())
    }
}

impl From<Key> for TypingData {
    fn from(key: Key) -> Self {
        TypingData(key.code().into())
    }
}

impl<T: Into<TypingData>> Add<T> for TypingData {
    type Output = TypingData;

    fn add(self, more: T) -> TypingData {
        TypingData(self.0 + &more.into().0)
    }
}

impl<T: Into<TypingData>> Add<T> for Key {
    type Output = TypingData;

    fn add(self, more: T) -> TypingData {
        TypingData::from(self) + more
    }
}

impl Add<Key> for &str {
    type Output = TypingData;

    fn add(self, key: Key) -> TypingData {
        TypingData::from(self) + key
    }
}
