//! Scrolls a lesson or a drill to the part that has just appeared, such as a hint.

use crate::widgets::{keep, use_watch};
use gloo::events::EventListener;
use gloo::utils::window;
use web_sys::Element;
use yew::prelude::*;

/// Returns the reference for the scrolling element. It scrolls to the part that matches `selector`
/// whenever that or `trigger` changes, and when a phone's keyboard resizes the window.
#[hook]
pub(crate) fn use_reveal(selector: Option<&'static str>, trigger: [usize; 3]) -> NodeRef {
    let scroller = use_node_ref();
    use_watch((selector, trigger), scroller.clone(), move |(selector, _), scroller| {
        let selector = *selector;
        scroll_to(&scroller, selector);
        keep(EventListener::new(&window(), "resize", move |_| _ = scroll_to(&scroller, selector)))
    });
    scroller
}

/// Scrolls down just far enough to show a part, or its beginning if it does not fit.
fn scroll_to(scroller: &NodeRef, selector: Option<&str>) -> Option<()> {
    const MARGIN_PX: f64 = 8.0;
    let scroller = scroller.cast::<Element>()?;
    let find = |css: &str| Some(scroller.query_selector(css).ok()??.get_bounding_client_rect());
    // A list of selectors stands for everything from the first match to the last.
    let part = find(selector?)?;
    let last = selector?.rsplit(',').find_map(find)?;
    let view = scroller.get_bounding_client_rect();
    let by = (last.bottom() + MARGIN_PX - view.bottom())
        .max(0.0)
        .min(part.top() - MARGIN_PX - view.top());
    scroller.set_scroll_top(scroller.scroll_top() + by as i32);
    Some(())
}
