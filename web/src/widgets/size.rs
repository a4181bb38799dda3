//! Observes the size of elements.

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
    let observer = SizeObserver::new(&[node], move || {
        if let Some(element) = measured.cast::<Element>() {
            report((element.client_width(), element.client_height()));
        }
    });
    move || drop(observer)
}

/// The element's size, as [`observe_size`] reports it.
#[hook]
pub(crate) fn use_size(node: &NodeRef) -> (i32, i32) {
    let size = use_state_eq(|| (0, 0));
    let setter = size.setter();
    use_effect_with(node.clone(), move |node| observe_size(node, move |size| setter.set(size)));
    *size
}

/// The window's pixels for each of the element's own. Presenting magnifies the stage.
pub(crate) fn zoom_of(element: &Element) -> f64 {
    let zoom = js_sys::Reflect::get(element, &"currentCSSZoom".into());
    zoom.ok().and_then(|it| it.as_f64()).unwrap_or(1.0)
}

/// The pointer's distance from the element's left edge, in the element's own pixels.
pub(crate) fn pointer_x(event: &MouseEvent, element: &Element) -> f64 {
    (f64::from(event.client_x()) - element.get_bounding_client_rect().left()) / zoom_of(element)
}

/// The width and height of the window, or of the frame that holds the page.
pub(crate) fn window_size() -> (i32, i32) {
    let root = web_sys::window().and_then(|it| it.document()?.document_element());
    root.map_or((0, 0), |it| (it.client_width(), it.client_height()))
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
