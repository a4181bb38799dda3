//! `lab.wasm`: the lab in a Web Worker, as the conductor or as one member.
//!
//! `web/worker.js` creates one instance per role and is the only caller. Each member has a separate
//! instance, so a trap ends only that member. It runs in its own worker or, with `?workers=0`, in
//! the conductor's. Values cross the boundary as postcard bytes ([`member_instance::Batch`],
//! [`member_instance::BatchReply`], [`frame::ToLab`], [`frame::FromLab`]).
//!
//! This is the only part of the lab that interfaces with JavaScript. It uses no OS randomness.

#![deny(clippy::unwrap_used)]

mod checkpoints;
mod conductor;
mod downloads;
mod event_loop;
pub mod exports;
mod history;
mod hooks;
mod inputs;
mod lock_step;
pub mod member_instance;
mod memory_reserve;
mod random;
mod remote_console;
mod seek;
mod startup;
mod transcript;
mod trials;

use wasm_bindgen::prelude::wasm_bindgen;

#[cfg(target_arch = "wasm32")]
#[global_allocator]
static ALLOCATOR: talc::wasm::WasmDynamicTalc = talc::wasm::new_wasm_dynamic_allocator();

/// Called once for each instance, whatever its role.
#[wasm_bindgen]
pub fn lab_init() {
    member_instance::install_panic_hook();
}
