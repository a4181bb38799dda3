//! Finding and focusing elements, and the properties of JavaScript objects.

use gloo::timers::callback::Timeout;
use gloo::utils::{document, window};
use js_sys::{Object, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{HtmlElement, MouseEvent};

/// Whether a modal dialog is open. It owns the keys.
pub(crate) fn has_modal_dialog() -> bool {
    element_by_selector("dialog:modal").is_some()
}

/// The element with this test id.
pub(crate) fn element_by_testid(testid: &str) -> Option<HtmlElement> {
    element_by_selector(&format!("[data-testid={testid}]"))
}

/// The CSS selector of the diagram.
const DIAGRAM_SELECTOR: &str = ".picture";

/// Focuses the diagram, or one member in it, which makes letters act as shortcuts.
pub(crate) fn focus_diagram(member: Option<&str>) {
    let member = member.map(|name| format!("{DIAGRAM_SELECTOR} [data-name=\"{name}\"]"));
    let find = |selector| document().query_selector(selector).ok()?;
    // A hidden diagram cannot take the focus.
    for found in [member.as_deref().unwrap_or(DIAGRAM_SELECTOR), ".shortcut-target"].map(find) {
        let Some(found) = found else { continue };
        // SVG elements have the same `focus` method.
        let _ = found.unchecked_ref::<HtmlElement>().focus();
        if document().active_element() == Some(found) {
            return;
        }
    }
}

/// A `mousedown` handler that leaves the focus in the terminal. On a phone with its keyboard open,
/// losing the focus changes the layout, and the button would move away before the click.
pub(crate) fn keep_focus(event: MouseEvent) {
    event.prevent_default();
}

pub(crate) fn get_property(object: &JsValue, name: &str) -> JsValue {
    if object.is_object() {
        Reflect::get(object, &name.into()).unwrap_or(JsValue::UNDEFINED)
    } else {
        JsValue::UNDEFINED
    }
}

pub(crate) fn set_property(object: &Object, name: &str, value: impl Into<JsValue>) {
    // Setting a property of a plain object does not fail.
    let _ = Reflect::set(object, &name.into(), &value.into());
}

pub(crate) fn is_touch_screen() -> bool {
    matches_media("(pointer: coarse)")
}

/// An element that is missing or hidden does not take the focus.
pub(crate) fn focus(element: Option<HtmlElement>) {
    let _ = element.map(|it| it.focus());
}

pub(crate) fn matches_media(query: &str) -> bool {
    window().match_media(query).ok().flatten().is_some_and(|it| it.matches())
}

pub(crate) fn elements(selector: &str) -> impl Iterator<Item = HtmlElement> + use<> {
    let all = document().query_selector_all(selector).into_iter();
    all.flat_map(|all| (0..all.length()).filter_map(move |at| all.get(at)?.dyn_into().ok()))
}

/// The value of the field or the list that an event comes from.
pub(crate) fn field_value(event: &web_sys::Event) -> String {
    event.target().and_then(|it| get_property(&it, "value").as_string()).unwrap_or_default()
}

/// The event's target, or its nearest ancestor, that matches a selector.
pub(crate) fn closest(event: &web_sys::Event, selector: &str) -> Option<web_sys::Element> {
    event.target()?.dyn_into::<web_sys::Element>().ok()?.closest(selector).ok()?
}

pub(crate) fn element_by_selector(selector: &str) -> Option<HtmlElement> {
    document().query_selector(selector).ok()??.dyn_into().ok()
}

pub(crate) fn is_mac() -> bool {
    window().navigator().platform().is_ok_and(|name| name.starts_with("Mac"))
}

/// How long to wait for a change to be rendered, in wall time.
const RENDER_DELAY_MS: u32 = 50;

/// If a click has removed or hidden the focused element, focuses a visible one instead. `selectors` is a
/// list, in the order of preference.
pub(crate) fn restore_lost_focus(selectors: String) {
    Timeout::new(RENDER_DELAY_MS, move || {
        let active = document().active_element().filter(is_visible);
        if active.is_some_and(|active| active.closest(HOLDS_FOCUS).is_ok_and(|at| at.is_some())) {
            return;
        }
        let found = selectors.split(',').flat_map(elements).find(|it| is_visible(it));
        let _ = found.map(|it| it.focus());
    })
    .forget();
}

/// Elements that may keep the focus. A disabled button may not.
const HOLDS_FOCUS: &str =
    "input, textarea, select, button:enabled, .picture, .lesson-body [tabindex]";

/// Puts the focus on the step's title, so that its text is read from there and keys work.
pub(crate) fn focus_title() {
    Timeout::new(RENDER_DELAY_MS, || {
        // On a small screen it may not be shown.
        focus(element_by_testid("lesson-title"));
    })
    .forget();
}

/// A transparent element counts as visible, because it can take the focus.
pub(crate) fn is_visible(element: &web_sys::Element) -> bool {
    element.get_bounding_client_rect().width() > 0.0
}

/// A plain object with these properties.
macro_rules! object {
    ($($name:ident: $value:expr),* $(,)?) => {{
        let object = js_sys::Object::new();
        $($crate::browser::dom::set_property(&object, stringify!($name), $value);)*
        wasm_bindgen::JsValue::from(object)
    }};
}
pub(crate) use object;
