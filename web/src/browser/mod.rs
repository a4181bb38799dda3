//! Thin wrappers around the browser's APIs.

pub(crate) mod fetch;
pub(crate) mod promise;
pub(crate) mod storage;
