//! Shared helpers of the cross-crate tests in `tests/tests/`.

pub mod browser;
pub mod course;
mod driver;
pub mod incomplete_copy;
pub mod locator;
pub mod long_session;
pub mod mock_host;
pub mod plan;
pub mod program;
pub mod recordings;
pub mod storage;
mod tab;
pub mod user;
mod webdriver;
