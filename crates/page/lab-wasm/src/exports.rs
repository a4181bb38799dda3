//! The conductor's exports. `web/worker.js` calls them one at a time, never re-entrantly.

use std::cell::RefCell;

use frame::{FromLab, ToLab};
use session_input::SessionOptions;
use wasm_bindgen::prelude::wasm_bindgen;

use crate::conductor::{Conductor, post};
use crate::memory_reserve;

thread_local! {
    static CONDUCTOR: RefCell<Option<Conductor>> = const { RefCell::new(None) };
}

/// Handles a message from the page.
#[wasm_bindgen]
pub fn conductor_message(bytes: &[u8]) {
    match primitives::decode::<ToLab>(bytes) {
        Ok(ToLab::Start { options, workers, opening }) => {
            start(options, workers, |conductor| conductor.boot(opening));
        }
        Ok(ToLab::Resume { options, workers, seek }) => {
            start(options, workers, |conductor| conductor.resume(seek));
        }
        Ok(message) => with_conductor(|conductor| conductor.receive_message(message)),
        Err(text) => post(&FromLab::Fatal(text)),
    }
}

/// A member's worker answered.
#[wasm_bindgen]
pub fn conductor_answer(actor: u16, bytes: Vec<u8>) {
    with_conductor(|conductor| conductor.receive_worker_reply(actor, bytes.into(), None));
}

/// A member's worker trapped; `done` are the turns that it completed before.
#[wasm_bindgen]
pub fn conductor_trap(actor: u16, text: String, done: Vec<u8>) {
    with_conductor(|conductor| conductor.receive_worker_reply(actor, done.into(), Some(text)));
}

/// Called when the timer fires.
#[wasm_bindgen]
pub fn conductor_timer() {
    with_conductor(Conductor::run_event_loop);
}

/// The requested checkpoint was taken, or failed because a member's worker has ended.
#[wasm_bindgen]
pub fn conductor_checkpointed(is_complete: bool) {
    with_conductor(|conductor| conductor.finish_checkpoint(is_complete));
}

/// This instance's memory was overwritten with a checkpoint.
#[wasm_bindgen]
pub fn conductor_restored(control: &[u8]) {
    let control = primitives::decode(control).expect("this very module wrote it");
    with_conductor(|conductor| conductor.resume_after_restore(control));
}

/// The work that a stored checkpoint at this position would save, or -1 if it is of no use.
#[wasm_bindgen]
pub fn conductor_rank_stored(position: &[u8]) -> f64 {
    let position = primitives::decode(position).ok();
    let saved = CONDUCTOR.with_borrow(|conductor| conductor.as_ref()?.skippable_events(&position?));
    saved.map_or(-1.0, |events| events as f64)
}

/// The search for a stored checkpoint has ended. Returns the id for the one that was found.
#[wasm_bindgen]
pub fn conductor_stored_loaded(position: Option<Vec<u8>>) -> Option<u32> {
    let position = position.and_then(|bytes| primitives::decode(&bytes).ok());
    CONDUCTOR.with_borrow_mut(|conductor| conductor.as_mut()?.finish_checkpoint_load(position))
}

fn start(options: SessionOptions, workers: bool, begin: impl FnOnce(&mut Conductor)) {
    if CONDUCTOR.with_borrow(Option::is_some) {
        return post(&FromLab::Fatal("a session was started already".to_string()));
    }
    match Conductor::new(options, workers) {
        Ok(mut conductor) => {
            begin(&mut conductor);
            CONDUCTOR.set(Some(conductor));
            with_conductor(Conductor::run_event_loop);
        }
        Err(text) => post(&FromLab::Fatal(text)),
    }
}

fn with_conductor(action: impl FnOnce(&mut Conductor)) {
    CONDUCTOR.with_borrow_mut(|conductor| {
        // The page has already been told why there is no session.
        if let Some(conductor) = conductor {
            action(conductor);
            memory_reserve::reserve_ahead();
        }
    });
}
