//! A dropped session frees all of its memory, so that a long `etcd-lab sim` does not grow.

use std::alloc::{GlobalAlloc, Layout};
use std::cell::Cell;

use fault_sim::{SimOptions, simulate};
use mimalloc::MiMalloc;

thread_local! {
    static LIVE_BYTES: Cell<isize> = const { Cell::new(0) };
}

/// The allocator of `etcd-lab`, which also counts each thread's live bytes.
pub(crate) struct CountingAllocator;

// SAFETY: every call is passed on unchanged.
unsafe impl GlobalAlloc for CountingAllocator {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        LIVE_BYTES.set(LIVE_BYTES.get() + layout.size() as isize);
        unsafe { MiMalloc.alloc(layout) }
    }

    unsafe fn dealloc(&self, pointer: *mut u8, layout: Layout) {
        LIVE_BYTES.set(LIVE_BYTES.get() - layout.size() as isize);
        unsafe { MiMalloc.dealloc(pointer, layout) }
    }

    unsafe fn realloc(&self, pointer: *mut u8, layout: Layout, size: usize) -> *mut u8 {
        LIVE_BYTES.set(LIVE_BYTES.get() + size as isize - layout.size() as isize);
        unsafe { MiMalloc.realloc(pointer, layout, size) }
    }
}

/// The bytes that a second run keeps. The first one fills the static tables.
fn leaked_bytes(run: impl Fn()) -> isize {
    run();
    let before = LIVE_BYTES.get();
    run();
    LIVE_BYTES.get() - before
}

#[test]
fn a_simulation_on_machines_frees_its_memory() {
    let options = SimOptions { machines: true, ..SimOptions::new(1, 5_000_000) };
    assert_eq!(leaked_bytes(|| drop(simulate(options))), 0);
}

#[test]
fn a_kubernetes_session_frees_its_memory() {
    let run = || {
        let mut session = crate::control_planes::start_session();
        session.run_ok("kubectl get pods -A -w >/dev/null & ssh node01 'sleep 100' &");
    };
    assert_eq!(leaked_bytes(run), 0);
}
