//! Keeps the focus on the page. If the focused control disappears or is disabled, the browser drops the
//! focus, and a keyboard has to start again from the top. The control's pane takes it instead.

use crate::browser::dom::{elements, is_touch_screen, is_visible};
use gloo::events::EventListener;
use gloo::timers::callback::Interval;
use gloo::utils::document;
use std::cell::{Cell, RefCell};
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, Node};

const PANES: &str = "dialog, section, header, .story";
const CHECK_INTERVAL_MS: u32 = 150;

thread_local! {
    /// The element that had the focus last, and its pane.
    static FOCUSED: RefCell<Option<(Element, Option<Element>)>> = const { RefCell::new(None) };
    static WAS_ON_BODY: Cell<bool> = const { Cell::new(false) };
}

/// Listens on the document for as long as the page lives.
pub(crate) fn install() {
    EventListener::new(&document(), "focusin", |event| {
        let element = event.target().and_then(|it| it.dyn_into::<Element>().ok());
        FOCUSED.set(element.map(|it| (it.clone(), it.closest(PANES).ok().flatten())));
    })
    .forget();
    // The user may click beside it.
    EventListener::new(&document(), "mousedown", |event| {
        let target = event.target().and_then(|it| it.dyn_into::<Node>().ok());
        let is_beside =
            |it: &mut (Element, _)| !it.0.contains(target.as_ref()) && !event.default_prevented();
        FOCUSED.with_borrow_mut(|focused| focused.take_if(is_beside));
    })
    .forget();
    // No event tells of the loss, and any component may cause it.
    Interval::new(CHECK_INTERVAL_MS, recover).forget();
}

fn is_on_body() -> bool {
    document().active_element().is_some_and(|it| it.tag_name() == "BODY")
}

/// It tries again until it succeeds, because the next screen may still be loading.
fn recover() {
    // A part that moves the focus itself has done so by the second check.
    let is_lost = is_on_body();
    let was_lost = WAS_ON_BODY.replace(is_lost);
    let Some((lost, pane)) = FOCUSED.with_borrow(Clone::clone).filter(|_| is_lost && was_lost)
    else {
        return;
    };

    // It may only have moved in the document. On a touch screen, that would bring the keyboard back.
    if !is_touch_screen() {
        let _ = lost.unchecked_ref::<HtmlElement>().focus();
    }
    let others = elements("dialog, section, .story").map(Element::from);
    for pane in pane.into_iter().chain(others).filter(is_visible) {
        if is_on_body() {
            focus_pane(pane);
        }
    }
}

fn focus_pane(pane: Element) {
    // Otherwise a click on its text would focus it too.
    let element = pane.clone();
    if !pane.has_attribute("tabindex") && pane.set_attribute("tabindex", "-1").is_ok() {
        EventListener::once(&pane, "blur", move |_| _ = element.remove_attribute("tabindex"))
            .forget();
    }
    let _ = pane.unchecked_into::<HtmlElement>().focus();
}
