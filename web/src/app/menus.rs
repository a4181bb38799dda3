//! Closes drop-down menus. A menu is a `<details class="menu">` element, so the browser opens it;
//! a click on one of its items or elsewhere, or Escape, closes it.

use crate::browser::dom::closest;
use gloo::events::{EventListener, EventListenerOptions};
use gloo::utils::document;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, KeyboardEvent};

/// Listens on the document for as long as the page lives.
pub(crate) fn install() {
    EventListener::new(&document(), "click", |event| {
        let menu = find_open_menu().filter(|_| closest(event, ".menu select").is_none());
        // The browser toggles a menu whose own button was clicked.
        let toggled = closest(event, "summary").and_then(|summary| summary.parent_element());
        if let Some(menu) = menu.filter(|it| Some(it) != toggled.as_ref()) {
            close(&menu, closest(event, "details.menu[open]").as_ref() == Some(&menu));
        }
    })
    .forget();

    let options = EventListenerOptions::enable_prevent_default();
    EventListener::new_with_options(&document(), "keydown", options, move |event| {
        let is_escape = event.dyn_ref::<KeyboardEvent>().is_some_and(|key| key.key() == "Escape");
        if let Some(menu) = find_open_menu().filter(|_| is_escape) {
            close(&menu, true);
            event.prevent_default();
        }
    })
    .forget();
}

fn find_open_menu() -> Option<Element> {
    document().query_selector("details.menu[open]").ok()?
}

/// With `refocus`, the focus returns to the menu's button, since its items are about to be hidden.
fn close(menu: &Element, refocus: bool) {
    let _ = menu.remove_attribute("open");
    if let Some(button) = menu.first_element_child().filter(|_| refocus) {
        let _ = button.unchecked_into::<HtmlElement>().focus();
    }
}
