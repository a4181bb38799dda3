//! In a frame, shows the address of a link that the user follows. The frame's sandbox may keep it from
//! opening, and the page cannot tell.

use super::controller::Controller;
use crate::browser::language::fill;
use crate::browser::site::Embed;
use gloo::events::EventListener;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::Element;

/// Listens on the document for as long as the page lives.
pub(crate) fn install(controller: &Rc<Controller>) {
    let document = web_sys::window().and_then(|it| it.document());
    let Some(document) = document.filter(|_| Embed::get().is_some()) else { return };
    let controller = Rc::clone(controller);
    EventListener::new(&document, "click", move |event| {
        let target = event.target().and_then(|it| it.dyn_into::<Element>().ok());
        let link = target.and_then(|it| it.closest("a[target=_blank][href^=http]").ok()?);
        let Some(address) = link.and_then(|it| it.get_attribute("href")) else { return };
        let text = fill("If the link has not opened, copy its address: {0}", &[&address]);
        if !controller.state().page.notices.contains(&text) {
            controller.show_notice(text);
        }
    })
    .forget();
}
