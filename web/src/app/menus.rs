//! Closes drop-down menus. A menu is a `<details class="menu">` element, so the browser opens it;
//! a click on one of its items or elsewhere, or Escape, closes it.

use gloo::events::{EventListener, EventListenerOptions};
use wasm_bindgen::JsCast;
use web_sys::{Document, Element, HtmlElement, KeyboardEvent};

/// Listens on the document for as long as the page lives.
pub(crate) fn install() {
    let Some(document) = web_sys::window().and_then(|w| w.document()) else { return };
    let page = document.clone();
    EventListener::new(&document, "click", move |event| {
        let Some(menu) = find_open_menu(&page) else { return };
        let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
        let summary = target.as_ref().and_then(|target| target.closest("summary").ok()?);
        if target
            .as_ref()
            .is_some_and(|target| target.closest(".menu select").is_ok_and(|it| it.is_some()))
        {
            return;
        }
        // The browser toggles a menu whose own button was clicked.
        if summary.and_then(|summary| summary.parent_element()).as_ref() != Some(&menu) {
            close(&menu, target.is_some_and(|target| menu.contains(Some(&target))));
        }
    })
    .forget();
    let page = document.clone();
    let options = EventListenerOptions::enable_prevent_default();
    EventListener::new_with_options(&document, "keydown", options, move |event| {
        let is_escape = event.dyn_ref::<KeyboardEvent>().is_some_and(|key| key.key() == "Escape");
        if let Some(menu) = find_open_menu(&page).filter(|_| is_escape) {
            close(&menu, true);
            event.prevent_default();
        }
    })
    .forget();
}

fn find_open_menu(document: &Document) -> Option<Element> {
    document.query_selector("details.menu[open]").ok()?
}

/// With `refocus`, the focus returns to the menu's button, since its items are about to be hidden.
fn close(menu: &Element, refocus: bool) {
    let _ = menu.remove_attribute("open");
    if let Some(button) = menu.first_element_child().filter(|_| refocus) {
        let _ = button.unchecked_into::<HtmlElement>().focus();
    }
}
