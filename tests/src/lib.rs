//! Shared helpers of the cross-crate tests in `tests/tests/`.

pub mod browser;
mod driver;
pub mod lacking;
pub mod long_session;
pub mod mock_host;
pub mod part;
pub mod person;
pub mod plan;
pub mod recordings;
mod tab;
mod webdriver;
