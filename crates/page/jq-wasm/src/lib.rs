//! `jq.wasm`: the jq language as a separate Wasm instance, fetched on first use.
//!
//! It imports nothing and needs no generated bindings. `web/machines.js` writes a [`jq::Request`] to
//! the address that [`jq_input`] returns, calls [`jq_run`] and reads the [`jq::Response`] at
//! [`jq_output`]. A trap (stack overflow or out of memory) ends only this instance, and the next jq
//! gets a new one. A failed fetch fails that jq command, and the next one retries. This crate has
//! no logic beyond the exports.

#![deny(clippy::unwrap_used)]

use std::cell::RefCell;

#[cfg(target_arch = "wasm32")]
#[global_allocator]
static ALLOCATOR: talc::wasm::WasmDynamicTalc = talc::wasm::new_wasm_dynamic_allocator();

thread_local! {
    static INPUT: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
    static OUTPUT: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
}

/// Allocates a request buffer of that size and returns its address.
#[unsafe(no_mangle)]
pub extern "C" fn jq_input(bytes: usize) -> *mut u8 {
    INPUT.set(vec![0; bytes]);
    INPUT.with_borrow_mut(|input| input.as_mut_ptr())
}

/// Runs the request in that buffer and returns the length of the answer.
#[unsafe(no_mangle)]
pub extern "C" fn jq_run() -> usize {
    let request =
        primitives::decode(&INPUT.take()).expect("the console of this very build wrote it");
    let answer = primitives::encode(&jq::run(&request));
    let bytes = answer.len();
    OUTPUT.set(answer);
    bytes
}

/// The address of the answer, valid until the next run.
#[unsafe(no_mangle)]
pub extern "C" fn jq_output() -> *const u8 {
    OUTPUT.with_borrow(|output| output.as_ptr())
}
