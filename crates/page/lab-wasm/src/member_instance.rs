//! The member side: each instance runs one member, one batch at a time.

use std::cell::RefCell;

use bytes::Bytes;
use cluster::{Turn, TurnResult, restore_payloads, take_payloads};
use member::{Input, Member, MemberStatus};
use serde::{Deserialize, Serialize};
use store_report::{KeyQuery, KeyReply};
use wasm_bindgen::prelude::wasm_bindgen;

use crate::{hooks, memory_reserve};

/// A batch for a member's instance, as the conductor writes it; it reads back as [`Batch`].
#[derive(Default, Serialize)]
pub(crate) struct BatchRef<'a> {
    pub(crate) turns: &'a [Turn<Input>],
    pub(crate) want_status: bool,
    pub(crate) key_query: Option<&'a KeyQuery>,
    pub(crate) history: Option<(&'a store_report::mvcc::Query, member::Micros)>,
    pub(crate) wants_memory: bool,
}

/// A batch for a member's instance.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub(crate) struct Batch {
    /// The inputs due in one window, by instant. Empty to request only the status.
    pub(crate) turns: Vec<Turn<Input>>,
    pub(crate) want_status: bool,
    /// The stored state to read.
    pub(crate) key_query: Option<KeyQuery>,
    /// The History view's query, and the current time.
    pub(crate) history: Option<(store_report::mvcc::Query, member::Micros)>,
    /// That query is the Inside view's.
    pub(crate) wants_memory: bool,
}

/// The reply to a batch.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct BatchReply {
    /// The result of each turn.
    pub(crate) done: Vec<TurnResult>,
    pub(crate) status: Option<MemberStatus>,
    pub(crate) key_reply: Option<KeyReply>,
    pub(crate) history: Option<store_report::mvcc::Report>,
    /// Encoded, for the Inside view.
    pub(crate) memory: Vec<u8>,
    /// The sender: the worker's name, the instance ID and its batch count.
    pub(crate) name: String,
    pub(crate) instance: u64,
    pub(crate) batches: u64,
    pub(crate) memory_bytes: u64,
}

impl BatchReply {
    /// Encodes the reply into `buffer`, replacing its contents. The outputs' payloads are moved out
    /// of `self` and appended raw ([`cluster::take_payloads`]).
    fn encode_into(&mut self, buffer: &mut Vec<u8>) {
        let parts = take_payloads(&mut self.done);
        let sizes: Vec<usize> = parts.iter().map(Bytes::len).collect();
        primitives::encode_into(&(sizes, &*self), buffer);
        parts.iter().for_each(|part| buffer.extend_from_slice(part));
    }

    /// Decodes the output of [`BatchReply::encode_into`].
    ///
    /// # Errors
    /// When the bytes are malformed.
    pub(crate) fn decode(bytes: &Bytes) -> Result<BatchReply, String> {
        let (sizes, mut answer): (Vec<usize>, BatchReply) = primitives::decode(bytes)?;
        let start = bytes.len().saturating_sub(sizes.iter().sum());
        restore_payloads(&mut answer.done, &sizes, bytes.slice(start..))?;
        Ok(answer)
    }
}

#[derive(Default)]
struct MemberInstance {
    member: Member,
    name: String,
    instance: u64,
    batches: u64,
}

thread_local! {
    static SEAT: RefCell<MemberInstance> = RefCell::default();
    /// The batch's completed turns: still readable when a later one traps.
    static DONE: RefCell<Vec<TurnResult>> = const { RefCell::new(Vec::new()) };
    /// A reusable buffer for the reply.
    static ANSWER: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
    static PANIC: RefCell<String> = const { RefCell::new(String::new()) };
}

/// Sets this instance's worker name and unique ID.
#[wasm_bindgen]
pub fn seat_init(name: String, instance: f64) {
    SEAT.with_borrow_mut(|slot| {
        slot.name = name;
        slot.instance = instance as u64;
    });
}

/// Runs a batch and passes the reply to the worker. After a trap, [`seat_done`] returns the
/// completed turns.
#[wasm_bindgen]
pub fn seat_run(bytes: &[u8]) {
    let batch: Batch = match primitives::decode(bytes) {
        Ok(batch) => batch,
        Err(text) => panic!("{text}"),
    };
    let mut answer = BatchReply::default();
    DONE.with_borrow_mut(Vec::clear);
    SEAT.with_borrow_mut(|slot| {
        slot.batches += 1;
        for Turn { time, items: inputs } in batch.turns {
            let turn = TurnResult::of(&mut slot.member, time, inputs);
            DONE.with_borrow_mut(|done| done.push(turn));
        }
        answer.status = batch.want_status.then(|| slot.member.status());
        answer.key_reply = batch.key_query.and_then(|look| slot.member.look(&look));
        match batch.history {
            Some((query, now)) if batch.wants_memory => {
                answer.memory = store_report::mvcc::inside::Memory::encode(
                    slot.member.read_memory(&query, now).as_ref(),
                );
            }
            Some((query, now)) => answer.history = slot.member.history(&query, now),
            None => {}
        }
        answer.name = slot.name.clone();
        answer.instance = slot.instance;
        answer.batches = slot.batches;
        answer.memory_bytes = memory_reserve::linear_memory_bytes();
    });
    answer.done = DONE.with_borrow_mut(std::mem::take);
    ANSWER.with_borrow_mut(|bytes| {
        answer.encode_into(bytes);
        hooks::reply(bytes);
    });
    memory_reserve::reserve_ahead();
}

/// After a trap: the results of the turns completed before it.
#[wasm_bindgen]
pub fn seat_done() -> Vec<u8> {
    let done = DONE.with(|done| done.try_borrow().map(|done| done.clone()).unwrap_or_default());
    let mut bytes = Vec::new();
    BatchReply { done, ..BatchReply::default() }.encode_into(&mut bytes);
    bytes
}

/// After a trap: the panic's text, empty for a trap without a panic.
#[wasm_bindgen]
pub fn seat_panic() -> String {
    PANIC.with(|text| text.try_borrow().map(|text| text.clone()).unwrap_or_default())
}

/// Keeps the panic's text, which is the same natively and here, and shows it on the console.
pub(crate) fn install_panic_hook() {
    std::panic::set_hook(Box::new(|info| {
        let text = info.payload_as_str().unwrap_or("panic without a text").to_string();
        PANIC.with(|kept| {
            if let Ok(mut kept) = kept.try_borrow_mut() {
                *kept = text;
            }
        });
        console_error_panic_hook::hook(info);
    }));
}
