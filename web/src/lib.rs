//! `ui.wasm`: the page.
//!
//! It renders [`world_view::Frame`]s and sends the user's input; it contains none of the simulation's
//! code. `boot.js` starts the conductor's worker while this module is still being compiled. At most
//! one frame is fetched per animation frame.
//!
//! Imports point one way, which `cargo xtask tidy` enforces: [`app`], [`activity`], [`views`] and
//! [`terminal`], [`session`], [`widgets`], [`browser`].
//!
//! Visitors wait for this module, so it avoids float formatting and non-ASCII case conversion:
//! [`widgets::shapes`] formats coordinates by hand, and searches ignore case only for ASCII.

#![deny(clippy::unwrap_used)]

mod activity;
mod app;
mod browser;
mod place;
mod session;
mod terminal;
mod views;
mod widgets;
