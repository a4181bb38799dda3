//! In a frame, shows the address of a link that the user follows. The frame's sandbox may keep it from
//! opening, and the page cannot tell.

use super::controller::Controller;
use crate::browser::dom::closest;
use crate::browser::language::fill;
use crate::browser::site::Embed;
use gloo::events::EventListener;
use gloo::utils::document;
use std::rc::Rc;

/// Listens on the document for as long as the page lives.
pub(crate) fn install(controller: &Rc<Controller>) {
    if Embed::get().is_none() {
        return;
    }
    let controller = Rc::clone(controller);
    EventListener::new(&document(), "click", move |event| {
        let link = closest(event, "a[target=_blank][href^=http]");
        let Some(address) = link.and_then(|it| it.get_attribute("href")) else { return };
        let text = fill("If the link has not opened, copy its address: {0}", &[&address]);
        if !controller.state().page.notices.contains(&text) {
            controller.show_notice(text);
        }
    })
    .forget();
}
