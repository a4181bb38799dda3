//! Thin wrappers around the browser's APIs.

pub(crate) mod boot;
pub(crate) mod dom;
pub(crate) mod fetch;
pub(crate) mod files;
pub(crate) mod language;
pub(crate) mod promise;
pub(crate) mod site;
pub(crate) mod storage;

pub(crate) fn now_ms() -> u64 {
    js_sys::Date::now() as u64
}

/// A day begins at four in the morning, so that one late sitting is one day.
const DAY_START_MS: f64 = 4.0 * 3_600_000.0;

/// Days since 1970 in the local time zone.
pub(crate) fn today() -> u32 {
    let now = js_sys::Date::new_0();
    let local_ms = now.get_time() - now.get_timezone_offset() * 60_000.0;
    ((local_ms - DAY_START_MS) / 86_400_000.0) as u32
}

/// Keeps drill seeds short enough to read aloud.
const SEED_RANGE: f64 = 1_000_000.0;

pub(crate) fn random_seed() -> u64 {
    (js_sys::Math::random() * SEED_RANGE) as u64 + 1
}
