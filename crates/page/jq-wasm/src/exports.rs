//! The exports of a module that is one pure function, `crate::run`. `why.wasm` and `flags.wasm`
//! have them too.
//!
//! Such a module imports nothing and needs no generated bindings. `web/machines.js` writes a request
//! to the address that [`call_input`] returns, calls [`call_run`] and reads the answer at
//! [`call_output`]. A trap ends only this instance, and the next call gets a new one.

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
pub extern "C" fn call_input(bytes: usize) -> *mut u8 {
    INPUT.set(vec![0; bytes]);
    INPUT.with_borrow_mut(|input| input.as_mut_ptr())
}

/// Runs the request in that buffer and returns the length of the answer.
#[unsafe(no_mangle)]
pub extern "C" fn call_run() -> usize {
    let answer = primitives::decode(&INPUT.take()).map(crate::run);
    let answer = primitives::encode(&answer.expect("the console of this very build wrote it"));
    let bytes = answer.len();
    OUTPUT.set(answer);
    bytes
}

/// The address of the answer, valid until the next run.
#[unsafe(no_mangle)]
pub extern "C" fn call_output() -> *const u8 {
    OUTPUT.with_borrow(|output| output.as_ptr())
}
