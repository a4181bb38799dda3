//! `console.wasm`: the console host with its shell and tools, as a separate Wasm instance.
//!
//! A cluster does not need it to elect a leader, so it is fetched after the first election.
//! `web/machines.js` instantiates it in the conductor's worker and calls it for each turn of the
//! host. Values cross the boundary as postcard bytes ([`actor::HostOptions`], [`actor::HostInput`],
//! [`actor::ConsoleTurn`]). jq and `lab why` are other modules, fetched on first use.
//! This crate is only glue and has no logic.

#![deny(clippy::unwrap_used)]

#[path = "../../lab-wasm/src/memory_reserve.rs"]
mod memory_reserve;
#[path = "../../lab-wasm/src/random.rs"]
mod random;

use std::cell::RefCell;

use actor::{Actor, Console, ConsoleTurn, HostInput, HostOptions, Micros};
use host::Host;
use wasm_bindgen::prelude::wasm_bindgen;
use why_data::Answer;

#[cfg(target_arch = "wasm32")]
#[global_allocator]
static ALLOCATOR: talc::wasm::WasmDynamicTalc = talc::wasm::new_wasm_dynamic_allocator();

thread_local! {
    static HOST: RefCell<Option<Host>> = const { RefCell::new(None) };
    static REPLY: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
}

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_name = etcdlabMachineReply)]
    fn lend_reply(bytes: &[u8]);
}

/// The caller may read the bytes until its next call. Returning them would allocate an `ArrayBuffer`,
/// which costs as much as a small turn.
fn reply(bytes: Vec<u8>) {
    REPLY.set(bytes);
    REPLY.with_borrow(|bytes| lend_reply(bytes));
}

// A global, because a checkpoint copies this instance's memory, which must hold no JavaScript object.
#[wasm_bindgen]
extern "C" {
    /// Passes an encoded request to `jq.wasm`, `why.wasm` or `flags.wasm`. It is pure and synchronous.
    /// `None` after a trap.
    #[wasm_bindgen(js_name = etcdlabCall)]
    fn call_module(name: &str, request: &[u8]) -> Option<Vec<u8>>;
}

const JQ_TRAPPED: &str = "error: the program needs more memory than it can have";

/// Creates the host. Called once, before its first turn.
#[wasm_bindgen]
pub fn console_init(options: &[u8]) {
    console_error_panic_hook::set_once();
    let options: HostOptions =
        primitives::decode(options).expect("the lab of this very build wrote it");
    let explain = |inquiry: &why_data::Inquiry| {
        let reply = call_module("why", &primitives::encode(inquiry));
        let answer = reply.and_then(|bytes| primitives::decode(&bytes).ok());
        answer.unwrap_or_else(|| Answer::Done(Err("the explanation has failed".into())))
    };
    let flag_table = host::FlagTable(|| {
        call_module("flags", &[]).and_then(|it| primitives::decode(&it).ok()).unwrap_or_default()
    });
    let mut host = Host::with_modules(options, host::Modules { explain, flag_table });
    host.set_jq(std::rc::Rc::new(move |request| {
        primitives::decode(&call_module("jq", &primitives::encode(request)).ok_or(JQ_TRAPPED)?)
    }));
    HOST.set(Some(host));
}

/// Runs one turn: takes the time and inputs, and replies with the outputs and the host's state.
#[wasm_bindgen]
pub fn console_turn(bytes: &[u8]) {
    let (now, inputs): (Micros, Vec<HostInput>) =
        primitives::decode(bytes).expect("the lab of this very build wrote it");
    memory_reserve::reserve_ahead();
    HOST.with_borrow_mut(|host| {
        let Some(host) = host else { return reply(Vec::new()) };
        let outputs = host.turn(now, inputs);
        let prompts = host.prompts();
        let next_wake = host.next_wake();
        let services = host.services();
        reply(primitives::encode(&ConsoleTurn { outputs, next_wake, prompts, services }));
    });
}

/// Answers a query outside the turns: [`actor::HostQuery`] in, [`actor::HostReply`] out.
#[wasm_bindgen]
pub fn console_ask(bytes: &[u8]) {
    let question: actor::HostQuery =
        primitives::decode(bytes).expect("the lab of this very build wrote it");
    HOST.with_borrow(|host| {
        let Some(host) = host else { return reply(Vec::new()) };
        reply(primitives::encode(&host.ask(question)));
    });
}
