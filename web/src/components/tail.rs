//! What is read at its end: lists that grow below, tables that grow to the right. The end stays in sight
//! until the reader scrolls back, and again once he is back there.

use std::cell::RefCell;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use web_sys::{Element, ResizeObserver};
use yew::prelude::*;

/// Closer to its end than this counts as there, in px.
const NEAR_PX: i32 = 24;

/// Where it grows.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Grows {
    Down,
    Right,
}

pub(crate) struct End {
    grows: Grows,
    followed: bool,
    /// Where it stood when it was last looked at, in px.
    at: i32,
}

impl End {
    pub(crate) fn new(grows: Grows) -> End {
        End { grows, followed: true, at: 0 }
    }

    /// Shows the end, if the reader was there.
    pub(crate) fn show(&mut self, node: &NodeRef) {
        if let (true, Some(element)) = (self.followed, node.cast::<Element>()) {
            match self.grows {
                Grows::Down => element.set_scroll_top(element.scroll_height()),
                Grows::Right => element.set_scroll_left(element.scroll_width()),
            }
            self.at = self.place(&element).0;
        }
    }

    /// How far it is scrolled, and how far it is from there to its end.
    fn place(&self, element: &Element) -> (i32, i32) {
        let (at, whole, seen) = match self.grows {
            Grows::Down => (element.scroll_top(), element.scroll_height(), element.client_height()),
            Grows::Right => (element.scroll_left(), element.scroll_width(), element.client_width()),
        };
        (at, whole - seen - at)
    }

    /// Only what moved back was scrolled back: what stands before its end without that has grown since,
    /// for what comes into sight gets its true size late.
    fn scrolled(&mut self, node: &NodeRef) {
        let Some(element) = node.cast::<Element>() else { return };
        let (at, left) = self.place(&element);
        let is_back = at < self.at;
        self.followed = left < NEAR_PX || (self.followed && !is_back);
        self.at = at;
        // Only then may the browser hold on to what he reads, while older rows go.
        let _ = element.toggle_attribute_with_force("data-scrolled-back", !self.followed);
        if !is_back && left > 0 {
            self.show(node);
        }
    }
}

/// Shows the end too whenever the element gets another size. To be called in an effect; returns its end.
pub(crate) fn stay_at_end_of(node: NodeRef, end: Rc<RefCell<End>>) -> impl FnOnce() + 'static {
    let element = node.cast::<Element>();
    let resized = Closure::<dyn FnMut()>::new(move || end.borrow_mut().show(&node));
    let observer = ResizeObserver::new(resized.as_ref().unchecked_ref()).ok();
    if let (Some(observer), Some(element)) = (&observer, &element) {
        observer.observe(element);
    }
    move || {
        if let Some(observer) = observer {
            observer.disconnect();
        }
        drop(resized);
    }
}

/// Notices when the reader leaves the end, and comes back to it.
pub(crate) fn watch_end(node: &NodeRef, end: &Rc<RefCell<End>>) -> Callback<Event> {
    let (node, end) = (node.clone(), Rc::clone(end));
    Callback::from(move |_| end.borrow_mut().scrolled(&node))
}
