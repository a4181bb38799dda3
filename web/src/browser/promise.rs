//! A promise and the two functions that settle it.

use crate::browser::dom::get_property;
use js_sys::{Error, Function, Promise};
use wasm_bindgen::JsValue;
use wasm_bindgen::closure::Closure;

thread_local! {
    static READ: Closure<dyn FnMut(JsValue)> = Closure::new(|_| {});
}

#[derive(Clone, Debug)]
pub(crate) struct Deferred {
    pub(crate) promise: Promise,
    resolve: Option<Function>,
    reject: Option<Function>,
}

impl Deferred {
    /// The exit status and output of a command, unless its session ended first.
    pub(crate) async fn command_result(self) -> Option<(i32, String)> {
        let result = self.promise.await.ok()?;
        let code = get_property(&result, "code").as_f64()?;
        Some((code as i32, get_property(&result, "output").as_string()?))
    }

    pub(crate) fn new() -> Deferred {
        let mut resolve = None;
        let mut reject = None;
        let promise = Promise::new(&mut |yes, no| {
            resolve = Some(yes);
            reject = Some(no);
        });
        // Nothing awaits a click's promise, so prevent an unhandled rejection. The page shows the
        // error.
        mark_handled(&promise);
        Deferred { promise, resolve, reject }
    }

    /// A promise that is already rejected with this error message.
    pub(crate) fn rejected(text: &str) -> Deferred {
        let deferred = Deferred::new();
        deferred.reject(text);
        deferred
    }

    pub(crate) fn resolve(&self, value: &JsValue) {
        if let Some(resolve) = &self.resolve {
            // A settled promise ignores this, and the function itself cannot throw.
            let _ = resolve.call1(&JsValue::UNDEFINED, value);
        }
    }

    pub(crate) fn reject(&self, text: &str) {
        if let Some(reject) = &self.reject {
            let _ = reject.call1(&JsValue::UNDEFINED, &Error::new(text));
        }
    }
}

/// Marks a promise as handled, so that its rejection is not reported.
pub(crate) fn mark_handled(promise: &Promise) {
    READ.with(|read| drop(promise.catch(read)));
}

impl From<Deferred> for JsValue {
    fn from(deferred: Deferred) -> JsValue {
        deferred.promise.into()
    }
}
