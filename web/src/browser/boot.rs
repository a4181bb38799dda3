//! `etcdlabBoot`, the object through which `boot.js` serves the page.

use super::dom::{get_property, set_property};
use js_sys::Function;
use wasm_bindgen::{JsCast, JsValue};

fn object() -> JsValue {
    get_property(&js_sys::global(), "etcdlabBoot")
}

pub(crate) fn get(name: &str) -> JsValue {
    get_property(&object(), name)
}

pub(crate) fn set(name: &str, value: impl Into<JsValue>) {
    set_property(object().unchecked_ref(), name, value);
}

/// The result of one of its functions, unless that throws or has another type.
pub(crate) fn call<T: JsCast>(function: &str, argument: &JsValue) -> Option<T> {
    let function: Function = get(function).dyn_into().ok()?;
    function.call1(&JsValue::UNDEFINED, argument).ok()?.dyn_into().ok()
}
