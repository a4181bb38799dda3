//! Observes the size of elements.

use crate::widgets::keep;
use gloo::utils::document_element;
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use web_sys::{Element, ResizeObserver};
use yew::prelude::*;

/// Calls a function once at the start and after every resize, until it is dropped.
pub(crate) struct SizeObserver {
    observer: Option<ResizeObserver>,
    _on_resize: Closure<dyn FnMut()>,
}

impl SizeObserver {
    pub(crate) fn new(nodes: &[&NodeRef], on_resize: impl FnMut() + 'static) -> SizeObserver {
        let on_resize = Closure::<dyn FnMut()>::new(on_resize);
        let observer = ResizeObserver::new(on_resize.as_ref().unchecked_ref()).ok();
        let own = SizeObserver { observer, _on_resize: on_resize };
        nodes.iter().filter_map(|node| node.cast::<Element>()).for_each(|it| own.observe(&it));
        own
    }

    pub(crate) fn observe(&self, element: &Element) {
        self.observer.iter().for_each(|observer| observer.observe(element));
    }
}

impl Drop for SizeObserver {
    fn drop(&mut self) {
        self.observer.iter().for_each(ResizeObserver::disconnect);
    }
}

/// Reports an element's inner width and height in pixels, which are 0 while it is hidden. Call it
/// in an effect; it returns the clean-up.
pub(crate) fn observe_size<F: Fn((i32, i32)) + 'static>(
    node: &NodeRef,
    report: F,
) -> impl FnOnce() + use<F> {
    let measured = node.clone();
    keep(SizeObserver::new(&[node], move || {
        if let Some(element) = measured.cast::<Element>() {
            report((element.client_width(), element.client_height()));
        }
    }))
}

/// The element's size, as [`observe_size`] reports it.
#[hook]
pub(crate) fn use_size(node: &NodeRef) -> (i32, i32) {
    let size = use_state_eq(|| (0, 0));
    let setter = size.setter();
    use_effect_with(node.clone(), move |node| observe_size(node, move |size| setter.set(size)));
    *size
}

thread_local! {
    static SLIDE_SCALE: std::cell::Cell<f64> = const { std::cell::Cell::new(1.0) };
}

/// How much larger a slide's text is. Its smallest, of 12 px, gets 2.3 % of a 16:9 slide's height.
pub(crate) fn slide_scale((width, height): (i32, i32)) -> f64 {
    1.4 * f64::min(f64::from(width) / 1280.0, f64::from(height) / 720.0)
}

/// Tells the style sheets and [`use_drawing_size`].
pub(crate) fn set_slide_scale(scale: f64) {
    SLIDE_SCALE.set(scale);
    let root: web_sys::HtmlElement = document_element().unchecked_into();
    let _ = root.style().set_property("--scale", &scale.to_string());
}

/// The pixels for each unit of a drawing.
pub(crate) fn drawing_scale() -> f64 {
    SLIDE_SCALE.get()
}

/// The value of an SVG's `width` or `height` attribute, for a length in the units of its drawing.
pub(crate) fn format_pixels(units: f64) -> String {
    draw::format_coordinate(units * drawing_scale())
}

/// The size of the view box of a drawing that fills the element. On a slide, its units are larger.
#[hook]
pub(crate) fn use_drawing_size(node: &NodeRef) -> (i32, i32) {
    let (width, height) = use_size(node);
    [width, height].map(|it| (f64::from(it) / drawing_scale()) as i32).into()
}

/// The pointer's distance from the element's left edge, in the units of its drawing.
pub(crate) fn pointer_x(event: &MouseEvent, element: &Element) -> f64 {
    (f64::from(event.client_x()) - element.get_bounding_client_rect().left()) / drawing_scale()
}

/// The width and height of the window, or of the frame that holds the page.
pub(crate) fn window_size() -> (i32, i32) {
    (document_element().client_width(), document_element().client_height())
}

/// The style sheets use the same limits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Viewport {
    Large,
    /// A phone or a tablet, held upright.
    Narrow,
    /// A phone in landscape, or a laptop at 200 % zoom.
    Low,
    /// A phone with its keyboard open.
    Tiny,
}

impl Viewport {
    pub(crate) fn of(window: (i32, i32)) -> Viewport {
        match window {
            (821.., 600..) => Viewport::Large,
            (_, 600..) => Viewport::Narrow,
            (560.., _) => Viewport::Low,
            _ => Viewport::Tiny,
        }
    }
}
