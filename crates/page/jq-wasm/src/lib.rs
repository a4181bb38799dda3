//! `jq.wasm`: the jq language in an instance of its own, fetched when somebody first uses it.
//!
//! It needs no glue: it imports nothing, and `web/worker.js` writes a [`jq::Request`] where [`jq_input`]
//! says, calls [`jq_run`] and reads the [`jq::Answer`] at [`jq_output`]. A trap (a stack or a memory that
//! is full) ends the instance and nothing else; the next jq has another. A fetch that fails is an error of
//! that jq, and the next one tries again. A shell: it decides nothing.

#![deny(clippy::unwrap_used)]

use std::cell::RefCell;

#[cfg(target_arch = "wasm32")]
#[global_allocator]
static ALLOCATOR: talc::wasm::WasmDynamicTalc = talc::wasm::new_wasm_dynamic_allocator();

thread_local! {
    static INPUT: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
    static OUTPUT: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
}

/// Makes room for a request of so many bytes and says where.
#[unsafe(no_mangle)]
pub extern "C" fn jq_input(bytes: usize) -> *mut u8 {
    INPUT.set(vec![0; bytes]);
    INPUT.with_borrow_mut(|input| input.as_mut_ptr())
}

/// Runs the request that was written there; the length of the answer.
#[unsafe(no_mangle)]
pub extern "C" fn jq_run() -> usize {
    let request = frame::decode(&INPUT.take()).expect("the console of this very build wrote it");
    let answer = frame::encode(&jq::run(&request));
    let bytes = answer.len();
    OUTPUT.set(answer);
    bytes
}

/// Where the answer lies until the next call.
#[unsafe(no_mangle)]
pub extern "C" fn jq_output() -> *const u8 {
    OUTPUT.with_borrow(|output| output.as_ptr())
}
