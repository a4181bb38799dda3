//! This module's getrandom 0.2 backend: a counter.
//!
//! Only raft-rs asks for OS randomness, and the value is overwritten before it is read (see crate
//! `member`). The bytes therefore do not matter, as long as they never come from the platform.

use std::sync::atomic::{AtomicU64, Ordering};

use getrandom02::{Error, register_custom_getrandom};

static COUNTER: AtomicU64 = AtomicU64::new(0);

#[allow(clippy::unnecessary_wraps)] // the backend's signature
fn fill_from_counter(buffer: &mut [u8]) -> Result<(), Error> {
    for chunk in buffer.chunks_mut(8) {
        let number = COUNTER.fetch_add(1, Ordering::Relaxed);
        chunk.copy_from_slice(&number.to_le_bytes()[..chunk.len()]);
    }
    Ok(())
}

register_custom_getrandom!(fill_from_counter);
