//! Memory ahead of need.
//!
//! The allocator asks for one page when it has none left. After every such step a browser counts the
//! whole memory as new and collects its garbage, and a busy member took hundreds of steps a second. So
//! an instance that has grown is given a good part more at once.

use std::cell::Cell;

/// An instance that has grown gets this part of its size more.
const AHEAD_DIVISOR: u64 = 8;

thread_local! {
    static SEEN_BYTES: Cell<u64> = const { Cell::new(0) };
}

/// To be called between two pieces of work, when little is needed for the moment.
pub(crate) fn make() {
    if bytes() > SEEN_BYTES.get() {
        // Taken and given back: the allocator keeps it.
        let ahead = (bytes() / AHEAD_DIVISOR) as usize;
        let mut room: Vec<u8> = Vec::new();
        // Without it this goes on as before, a page at a time.
        let _ = std::hint::black_box(&mut room).try_reserve_exact(ahead);
        drop(room);
        SEEN_BYTES.set(bytes());
    }
}

/// Linear memory of this instance.
#[cfg(target_arch = "wasm32")]
pub(crate) fn bytes() -> u64 {
    const PAGE_BYTES: u64 = 65_536;
    core::arch::wasm32::memory_size(0) as u64 * PAGE_BYTES
}

/// Natively there is no instance.
#[cfg(not(target_arch = "wasm32"))]
pub(crate) fn bytes() -> u64 {
    0
}
