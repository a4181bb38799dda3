//! Finds the page's elements, and uses them as a visitor does.

use std::time::{Duration, Instant};

use serde_json::{Value, json};

use crate::browser::{LabPage, TIMEOUT, or_fail};
use crate::driver::is_chromium;

/// How long a hidden or covered element may take to appear.
const REVEAL_MAX: Duration = Duration::from_secs(6);

/// Tells what keeps a visitor from clicking `it`, and marks the button of a closed menu around it. A
/// slide's bar and a picture's shortcuts appear for the pointer, and a file input lies over its label.
const FIND_OBSTACLE: &str = "
    if (!it) return null;
    const menu = it.closest('.menu-items')?.closest('details:not([open])');
    document.querySelector('[data-closed]')?.removeAttribute('data-closed');
    menu?.firstElementChild.setAttribute('data-closed', '');
    let opacity = 1;
    for (let outer = it; outer; outer = outer.parentElement) opacity *= getComputedStyle(outer).opacity;
    const isExempt = it.closest('[data-slide], svg, input[type=file]');
    return menu ? 'menu' : opacity < 0.1 && !isExempt ? 'transparent' : null";

/// The CSS selector of a test id.
pub fn testid(id: &str) -> String {
    format!("[data-testid={id}]")
}

/// The elements that a CSS selector finds. A method that needs one takes the first, and waits for it.
pub struct Locator<'l> {
    lab: &'l LabPage,
    css: String,
}

impl LabPage {
    pub fn find(&self, css: impl AsRef<str>) -> Locator<'_> {
        Locator { lab: self, css: css.as_ref().into() }
    }

    /// Finds by test id.
    pub fn id(&self, id: &str) -> Locator<'_> {
        self.find(testid(id))
    }
}

impl Locator<'_> {
    /// Appends to the selector, such as `:enabled` or ` li`.
    #[must_use]
    pub fn and(self, css: &str) -> Self {
        Locator { css: self.css + css, ..self }
    }

    pub fn count(&self) -> usize {
        let script = format!("return document.querySelectorAll({}).length", json!(self.css));
        let found = self.lab.eval(&script);
        found.as_u64().unwrap_or_else(|| panic!("{}: {found}", self.css)) as usize
    }

    pub fn exists(&self) -> bool {
        self.count() > 0
    }

    pub fn is_visible(&self) -> bool {
        self.eval("return it?.checkVisibility({visibilityProperty: true})") == true
    }

    #[track_caller]
    pub fn wait(&self) {
        self.lab.wait_until(&format!("`{}`", self.css), || self.exists());
    }

    #[track_caller]
    pub fn wait_until_visible(&self) -> &Self {
        self.lab.wait_until(&format!("`{}` to be visible", self.css), || self.is_visible());
        self
    }

    #[track_caller]
    pub fn wait_until_gone(&self) {
        self.lab.wait_until(&format!("the end of `{}`", self.css), || !self.exists());
    }

    #[track_caller]
    pub fn wait_for_text(&self, text: &str) {
        let script = format!("return it?.innerText.includes({})", json!(text));
        self.lab.wait_until(text, || self.eval(&script) == true);
    }

    /// The visible text.
    #[track_caller]
    pub fn text(&self) -> String {
        // WebKit's driver omits text that only screen readers get.
        let path = if is_chromium() { "text" } else { "property/innerText" };
        self.get(path).as_str().expect("a string").to_owned()
    }

    /// A field's content.
    #[track_caller]
    pub fn value(&self) -> String {
        self.get("property/value").as_str().expect("a field").to_owned()
    }

    #[track_caller]
    pub fn attribute(&self, name: &str) -> Option<String> {
        self.get(&format!("attribute/{name}")).as_str().map(str::to_owned)
    }

    /// Clicks it, after opening its menu if it is in one. A transparent control cannot be clicked.
    #[track_caller]
    pub fn click(&self) {
        let web = self.lab.webdriver();
        self.with_element(|element| {
            match self.eval(FIND_OBSTACLE).as_str() {
                Some("menu") => self.lab.find("[data-closed]").click(),
                Some(_) => return Err("not interactable: it is transparent".into()),
                None => {}
            }
            // Other drivers refuse to click an SVG group, so press the mouse button on its centre.
            // An option has no box of its own.
            if is_chromium() || self.eval("return it?.localName") == "option" {
                web.post(&format!("{element}/click"), json!({}))
            } else {
                web.click_centre(element)
            }
        });
        // Those drivers also return before the page has handled the click.
        self.lab.has_undrawn_input.set(self.lab.has_undrawn_input.get() || !is_chromium());
    }

    /// Sends it a click event, without moving the pointer. A real click could miss a part of the diagram
    /// while that moves.
    #[track_caller]
    pub fn dispatch_click(&self) {
        let click = "return it && [it.dispatchEvent(new MouseEvent('click', {bubbles: true}))]";
        self.lab.wait_until(&format!("`{}`", self.css), || self.eval(click).is_array());
    }

    /// Replaces the text of a field.
    #[track_caller]
    pub fn fill(&self, text: &str) {
        let web = self.lab.webdriver();
        let element = self.element();
        or_fail(web.post(&format!("{element}/clear"), json!({})), &self.css);
        or_fail(web.post(&format!("{element}/value"), json!({"text": text})), &self.css);
    }

    /// Runs statements in which `it` is the element, or `null`.
    pub fn eval(&self, script: &str) -> Value {
        self.lab.eval(&format!("const it = document.querySelector({}); {script}", json!(self.css)))
    }

    #[track_caller]
    fn get(&self, path: &str) -> Value {
        self.with_element(|element| self.lab.webdriver().get(&format!("{element}/{path}")))
    }

    /// Sends a command to the element. If the page replaces the element after it was found, the
    /// command has had no effect, so it is sent to the new one. The same holds for an element that
    /// the next frames reveal, or that has scrolled under a sticky heading.
    #[track_caller]
    fn with_element(&self, command: impl Fn(&str) -> Result<Value, String>) -> Value {
        let start = Instant::now();
        loop {
            match command(&self.element()) {
                Err(error) if error.contains("stale") && start.elapsed() < TIMEOUT => {}
                Err(error)
                    if ["not interactable", "click intercepted"]
                        .iter()
                        .any(|it| error.contains(it))
                        && start.elapsed() < REVEAL_MAX =>
                {
                    if start.elapsed() > REVEAL_MAX / 3 {
                        self.eval("it?.scrollIntoView({block: 'center'})");
                    }
                    std::thread::sleep(Duration::from_millis(20));
                }
                result => return or_fail(result, &self.css),
            }
        }
    }

    #[track_caller]
    fn element(&self) -> String {
        self.lab.await_draw();
        let find = || self.lab.webdriver().find_element(&self.css);
        if let Ok(element) = find() {
            return element;
        }
        // An element opened by an earlier click may take a moment to appear.
        self.wait();
        or_fail(find(), &self.css)
    }
}
