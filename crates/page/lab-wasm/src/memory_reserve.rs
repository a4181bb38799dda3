//! Grows linear memory ahead of need.
//!
//! The allocator grows memory one page at a time. After each growth the browser counts the whole
//! memory as newly allocated and collects garbage, which a busy member would trigger hundreds of
//! times a second. So once an instance has grown, it reserves a fraction of its size in one step.

use std::cell::Cell;

/// An instance that has grown reserves its size divided by this.
const AHEAD_DIVISOR: u64 = 8;

thread_local! {
    static SEEN_BYTES: Cell<u64> = const { Cell::new(0) };
}

/// Reserves memory if the instance has grown. Call it between units of work, when little is
/// allocated.
pub(crate) fn reserve_ahead() {
    if linear_memory_bytes() > SEEN_BYTES.get() {
        // Allocate and free a block. The allocator keeps the memory.
        let ahead = (linear_memory_bytes() / AHEAD_DIVISOR) as usize;
        let mut reserve: Vec<u8> = Vec::new();
        // On failure, memory just keeps growing a page at a time.
        let _ = std::hint::black_box(&mut reserve).try_reserve_exact(ahead);
        drop(reserve);
        SEEN_BYTES.set(linear_memory_bytes());
    }
}

/// Linear memory of this instance.
#[cfg(target_arch = "wasm32")]
pub(crate) fn linear_memory_bytes() -> u64 {
    const PAGE_BYTES: u64 = 65_536;
    core::arch::wasm32::memory_size(0) as u64 * PAGE_BYTES
}

/// Natively there is no instance.
#[cfg(not(target_arch = "wasm32"))]
pub(crate) fn linear_memory_bytes() -> u64 {
    0
}
