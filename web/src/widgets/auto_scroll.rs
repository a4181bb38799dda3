//! Auto-scrolling for lists that grow downwards. It stops when
//! the user scrolls back and resumes when they return to the end.
//!
//! The browser also lowers the position, when the content shrinks or the element is hidden. A scroll
//! event does not say who caused it, so it counts as the user's only after a gesture, or if no size has
//! changed, as with the browser's search.

use super::size::SizeObserver;
use crate::browser::now_ms;
use gloo::events::EventListener;
use std::cell::RefCell;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

/// Within this distance, the view counts as being at the end.
const NEAR_PX: i32 = 24;
/// The scrolling that a gesture causes begins within this time.
const GESTURE_MS: u64 = 400;

pub(crate) struct AutoScroll {
    is_following: bool,
    /// As it was last observed.
    extent: Extent,
    /// The wall time of the user's last attempt to scroll.
    gesture_ms: u64,
}

/// An element's vertical lengths, in px.
#[derive(Clone, Copy, Default)]
struct Extent {
    position: i32,
    content: i32,
    visible: i32,
}

impl Extent {
    /// The remaining distance to the end.
    fn gap(self) -> i32 {
        self.content - self.visible - self.position
    }
}

impl AutoScroll {
    pub(crate) fn new() -> AutoScroll {
        AutoScroll { is_following: true, extent: Extent::default(), gesture_ms: 0 }
    }

    /// Scrolls to the end, unless the user has scrolled back.
    pub(crate) fn scroll_to_end(&mut self, node: &NodeRef) {
        if let (true, Some(element)) = (self.is_following, node.cast::<Element>()) {
            let _ = element.remove_attribute("data-held");
            element.set_scroll_top(element.scroll_height());
            self.extent = Self::measure(&element);
        }
    }

    /// Scrolls back until [`AutoScroll::follow`], and marks the element with `data-held` meanwhile.
    pub(crate) fn hold_at(&mut self, element: &Element, top_px: i32) {
        let _ = element.set_attribute("data-held", "");
        element.set_scroll_top(top_px);
        (self.is_following, self.extent) = (false, Self::measure(element));
    }

    pub(crate) fn follow(&mut self) {
        self.is_following = true;
    }

    fn measure(element: &Element) -> Extent {
        Extent {
            position: element.scroll_top(),
            content: element.scroll_height(),
            visible: element.client_height(),
        }
    }

    /// Any gap to the end that the user has not made is growth, since content gets its real size only
    /// when it comes into view.
    fn observe(&mut self, now: Extent, now_ms: u64) {
        let before = std::mem::replace(&mut self.extent, now);
        let is_resized = (now.content, now.visible) != (before.content, before.visible);
        let is_by_user = now_ms < self.gesture_ms + GESTURE_MS || !is_resized;
        let is_back = now.position < before.position && is_by_user;
        self.is_following = now.gap() < NEAR_PX || (self.is_following && !is_back);
    }

    fn on_scroll(&mut self, node: &NodeRef) {
        let Some(element) = node.cast::<Element>() else { return };
        let now = Self::measure(&element);
        let is_back = now.position < self.extent.position;
        self.observe(now, now_ms());
        // Allow scroll anchoring only while scrolled back, to keep the position as old rows are
        // dropped.
        let _ = element.toggle_attribute_with_force("data-scrolled-back", !self.is_following);
        // Scrolling back begins with steps that stay near the end.
        if now.gap() >= if is_back { NEAR_PX } else { 1 } {
            self.scroll_to_end(node);
        }
    }
}

/// Also follows the end when the element or its list is resized, and notes the user's gestures. Call it in an
/// effect; returns the cleanup.
pub(crate) fn follow_on_resize(
    node: NodeRef,
    end: Rc<RefCell<AutoScroll>>,
) -> impl FnOnce() + 'static {
    let listen = |name: &'static str| {
        let end = Rc::clone(&end);
        Some(EventListener::new(node.get()?.as_ref(), name, move |event| {
            if can_scroll_back(event) {
                end.borrow_mut().gesture_ms = now_ms();
            }
        }))
    };
    let listeners = ["wheel", "touchmove", "pointerdown", "pointermove", "keydown"].map(listen);
    // Content that gets its real size later causes no scroll event.
    let list = node.cast::<Element>().and_then(|it| it.first_element_child());
    let observer =
        SizeObserver::new(&[&node.clone()], move || end.borrow_mut().scroll_to_end(&node));
    list.iter().for_each(|it| observer.observe(it));
    move || drop((observer, listeners))
}

fn can_scroll_back(event: &Event) -> bool {
    if let Some(key) = event.dyn_ref::<KeyboardEvent>() {
        let is_typing =
            event.target().is_some_and(|it| it.has_type::<web_sys::HtmlTextAreaElement>());
        return key.key() == "PageUp" || !is_typing && key.key() != "Enter";
    }
    match event.type_().as_str() {
        // On the scroll bar.
        "pointerdown" => event.target() == event.current_target(),
        "pointermove" => event.unchecked_ref::<MouseEvent>().buttons() != 0,
        _ => true,
    }
}

/// A scroll handler that tracks whether the user is at the end.
pub(crate) fn scroll_handler(node: &NodeRef, end: &Rc<RefCell<AutoScroll>>) -> Callback<Event> {
    let node = node.clone();
    let end = Rc::clone(end);
    Callback::from(move |_| end.borrow_mut().on_scroll(&node))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_user_stops_the_following() {
        let at_end = Extent { position: 900, content: 1000, visible: 100 };
        for (content, visible, gesture_ms, follows) in [
            (1000, 100, 0, false),
            (1200, 100, 4_900, false),
            (800, 100, 0, true),
            (1000, 60, 4_000, true),
        ] {
            let mut end = AutoScroll { extent: at_end, gesture_ms, ..AutoScroll::new() };
            end.observe(Extent { position: 0, content, visible }, 5_000);
            assert_eq!(end.is_following, follows, "{content} {visible} {gesture_ms}");
        }
    }
}
