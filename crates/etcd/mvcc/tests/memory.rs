//! How many bytes a revision takes in memory: `cargo test -p mvcc --test memory -- --nocapture` prints
//! them.

use std::alloc::{GlobalAlloc, Layout, System};
use std::sync::atomic::{AtomicUsize, Ordering};

use bytes::Bytes;
use mvcc::Store;

/// An allocator that counts live and peak bytes.
struct CountingAllocator;

static LIVE: AtomicUsize = AtomicUsize::new(0);
static PEAK: AtomicUsize = AtomicUsize::new(0);

// SAFETY: every call is forwarded unchanged to the system allocator.
unsafe impl GlobalAlloc for CountingAllocator {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        let live = LIVE.fetch_add(layout.size(), Ordering::Relaxed) + layout.size();
        PEAK.fetch_max(live, Ordering::Relaxed);
        // SAFETY: as above.
        unsafe { System.alloc(layout) }
    }

    unsafe fn dealloc(&self, ptr: *mut u8, layout: Layout) {
        LIVE.fetch_sub(layout.size(), Ordering::Relaxed);
        // SAFETY: as above.
        unsafe { System.dealloc(ptr, layout) }
    }
}

#[global_allocator]
static COUNTING: CountingAllocator = CountingAllocator;

const REVISIONS: usize = 50_000;

/// A store with one put per transaction, cycling through `keys` keys.
fn filled_store(keys: usize, value_bytes: usize) -> Store {
    let mut store = Store::new();
    for n in 0..REVISIONS {
        let key = format!("key{:08}", (n * 7919) % keys);
        let mut txn = store.write_txn();
        txn.put(key.as_bytes(), Bytes::from(vec![b'v'; value_bytes]), 0);
        txn.end();
    }
    store
}

#[test]
fn a_revision_takes_little_more_than_its_value() {
    // The overhead beyond the value, for unique keys and for keys that are overwritten.
    for (keys, value_bytes, bytes_max) in
        [(REVISIONS, 8, 400), (REVISIONS, 256, 400), (1000, 8, 200), (1000, 256, 200), (1, 8, 200)]
    {
        let before = LIVE.load(Ordering::Relaxed);
        PEAK.store(before, Ordering::Relaxed);
        let store = filled_store(keys, value_bytes);
        let live = (LIVE.load(Ordering::Relaxed) - before) / REVISIONS;
        let peak = (PEAK.load(Ordering::Relaxed) - before) / REVISIONS;
        println!(
            "{keys} keys, values of {value_bytes} B: {live} B for each revision, {peak} at the peak"
        );
        assert!(peak - value_bytes < bytes_max, "{keys} keys, {peak} B");
        drop(store);
    }
}
