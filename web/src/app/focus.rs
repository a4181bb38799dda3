//! Keeps the focus on the page. If the focused control disappears or is disabled, the browser drops the
//! focus, and a keyboard has to start again from the top. The control's pane takes it instead.

use crate::browser::dom::is_visible;
use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use std::cell::RefCell;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};

const PANES: &str = "dialog, section, header, .story, .manual";
/// A part that moves the focus itself has done so by then.
const CHECK_DELAY_MS: u32 = 150;

thread_local! {
    /// The element that had the focus last, and its pane.
    static FOCUSED: RefCell<Option<(Element, Option<Element>)>> = const { RefCell::new(None) };
}

/// Listens on the document for as long as the page lives.
pub(crate) fn install() {
    let Some(document) = web_sys::window().and_then(|it| it.document()) else { return };
    EventListener::new(&document, "focusin", |event| {
        let element = event.target().and_then(|it| it.dyn_into::<Element>().ok());
        FOCUSED.set(element.map(|it| (it.clone(), it.closest(PANES).ok().flatten())));
    })
    .forget();
    for kind in ["click", "keydown"] {
        EventListener::new(&document, kind, |_| _ = Timeout::new(CHECK_DELAY_MS, recover).forget())
            .forget();
    }
}

/// Called after every render.
pub(crate) fn check_soon() {
    if is_on_body() && FOCUSED.with_borrow(Option::is_some) {
        Timeout::new(CHECK_DELAY_MS, recover).forget();
    }
}

fn is_on_body() -> bool {
    let active = web_sys::window().and_then(|it| it.document()?.active_element());
    active.is_some_and(|it| it.tag_name() == "BODY")
}

fn recover() {
    let Some((lost, pane)) = is_on_body().then(|| FOCUSED.take()).flatten() else { return };
    // The user has clicked beside it.
    if is_visible(&lost)
        && !lost.has_attribute("disabled")
        && !lost.matches("details:not([open]) :not(summary)").unwrap_or(false)
    {
        return;
    }

    let first_pane = || {
        let all = web_sys::window()?
            .document()?
            .query_selector_all("dialog[open], main > section, .story, .manual")
            .ok()?;
        (0..all.length()).filter_map(|at| all.get(at)?.dyn_into::<Element>().ok()).find(is_visible)
    };
    if let Some(pane) = pane.filter(is_visible).or_else(first_pane) {
        // Otherwise a click on its text would focus it too.
        let element = pane.clone();
        if !pane.has_attribute("tabindex") && pane.set_attribute("tabindex", "-1").is_ok() {
            EventListener::once(&pane, "blur", move |_| _ = element.remove_attribute("tabindex"))
                .forget();
        }
        let _ = pane.unchecked_into::<HtmlElement>().focus();
    }
}
