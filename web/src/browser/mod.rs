//! Thin wrappers around the browser's APIs.

pub(crate) mod dom;
pub(crate) mod fetch;
pub(crate) mod files;
pub(crate) mod language;
pub(crate) mod promise;
pub(crate) mod storage;
pub(crate) mod stored;

pub(crate) fn now_ms() -> u64 {
    js_sys::Date::now() as u64
}
