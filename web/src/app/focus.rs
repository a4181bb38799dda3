//! Keeps the focus on the page. If the focused control disappears or is disabled, the browser drops the
//! focus, and a keyboard has to start again from the top. The control's pane takes it instead.

use crate::browser::dom::is_visible;
use gloo::events::EventListener;
use gloo::timers::callback::Interval;
use std::cell::{Cell, RefCell};
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};

const PANES: &str = "dialog, section, header, .story";
const CHECK_INTERVAL_MS: u32 = 150;

thread_local! {
    /// The element that had the focus last, and its pane.
    static FOCUSED: RefCell<Option<(Element, Option<Element>)>> = const { RefCell::new(None) };
    static WAS_ON_BODY: Cell<bool> = const { Cell::new(false) };
}

/// Listens on the document for as long as the page lives.
pub(crate) fn install() {
    let Some(document) = web_sys::window().and_then(|it| it.document()) else { return };
    EventListener::new(&document, "focusin", |event| {
        let element = event.target().and_then(|it| it.dyn_into::<Element>().ok());
        FOCUSED.set(element.map(|it| (it.clone(), it.closest(PANES).ok().flatten())));
    })
    .forget();
    // No event tells of the loss, and any component may cause it.
    Interval::new(CHECK_INTERVAL_MS, recover).forget();
}

fn is_on_body() -> bool {
    let active = web_sys::window().and_then(|it| it.document()?.active_element());
    active.is_some_and(|it| it.tag_name() == "BODY")
}

fn recover() {
    // A part that moves the focus itself has done so by the second check.
    let is_lost = is_on_body();
    let was_lost = WAS_ON_BODY.replace(is_lost);
    let Some((lost, pane)) = (is_lost && was_lost).then(|| FOCUSED.take()).flatten() else {
        return;
    };
    // The user has clicked beside it.
    if is_visible(&lost)
        && !lost.has_attribute("disabled")
        && !lost.matches("details:not([open]) :not(summary)").unwrap_or(false)
    {
        return;
    }

    let Some(pane) = pane.filter(is_visible).or_else(first_pane) else {
        // The next screen is still loading.
        return FOCUSED.set(Some((lost, None)));
    };

    // Otherwise a click on its text would focus it too.
    let element = pane.clone();
    if !pane.has_attribute("tabindex") && pane.set_attribute("tabindex", "-1").is_ok() {
        EventListener::once(&pane, "blur", move |_| _ = element.remove_attribute("tabindex"))
            .forget();
    }
    let _ = pane.unchecked_into::<HtmlElement>().focus();
}

/// An open dialog makes everything else inert.
fn first_pane() -> Option<Element> {
    let document = web_sys::window()?.document()?;
    ["dialog[open]", ".story, section"].into_iter().find_map(|css| {
        let all = document.query_selector_all(css).ok()?;
        (0..all.length()).filter_map(|at| all.get(at)?.dyn_into::<Element>().ok()).find(is_visible)
    })
}
