//! The functions that `web/worker.js` provides to the conductor.

use wasm_bindgen::prelude::wasm_bindgen;

#[wasm_bindgen]
extern "C" {
    /// The object that `conductor_init` is given.
    pub type Hooks;

    /// Posts bytes to the page; their buffer is transferred.
    #[wasm_bindgen(method)]
    pub(crate) fn post(this: &Hooks, bytes: Vec<u8>);

    /// Creates a member's instance, in a new worker with that name or in this worker.
    #[wasm_bindgen(method)]
    pub(crate) fn seat(this: &Hooks, actor: u32, name: &str, seat: u32, worker: bool)
    -> SeatHandle;

    /// Wall clock in milliseconds, monotonic.
    #[wasm_bindgen(method)]
    pub(crate) fn now(this: &Hooks) -> f64;

    /// Calls `conductor_timer` after `ms`. 0 means as soon as pending messages are handled. There
    /// is one timer, so each call replaces the previous one.
    #[wasm_bindgen(method)]
    pub(crate) fn later(this: &Hooks, ms: f64);

    /// Creates a handle for a console instance without fetching its module, which is the plain one
    /// or the one with Kubernetes.
    #[wasm_bindgen(method)]
    pub(crate) fn console(this: &Hooks, options: Vec<u8>, has_kubernetes: bool) -> ConsoleHandle;

    /// The console's instance.
    #[derive(Clone)]
    pub(crate) type ConsoleHandle;

    /// Fetches and instantiates the module. Calls `conductor_timer` on success or failure.
    #[wasm_bindgen(method)]
    pub(crate) fn load(this: &ConsoleHandle);

    /// Whether the instance is ready for turns.
    #[wasm_bindgen(method)]
    pub(crate) fn ready(this: &ConsoleHandle) -> bool;

    /// The error, if loading failed.
    #[wasm_bindgen(method)]
    pub(crate) fn failure(this: &ConsoleHandle) -> Option<String>;

    /// One turn.
    #[wasm_bindgen(method)]
    pub(crate) fn turn(this: &ConsoleHandle, bytes: Vec<u8>) -> Vec<u8>;

    /// A read-only query outside the turns.
    #[wasm_bindgen(method)]
    pub(crate) fn ask(this: &ConsoleHandle, bytes: Vec<u8>) -> Vec<u8>;

    /// A member's instance.
    pub(crate) type SeatHandle;

    /// Sends a batch. A local instance returns its reply. A worker returns `None` and replies
    /// later.
    #[wasm_bindgen(method)]
    pub(crate) fn run(this: &SeatHandle, bytes: &[u8]) -> Option<LocalAnswer>;

    /// Ends the instance and its worker.
    #[wasm_bindgen(method)]
    pub(crate) fn end(this: &SeatHandle);

    /// The buffer that carries a member's reply out of its instance.
    pub type Carrier;

    #[wasm_bindgen(method)]
    pub(crate) fn load(this: &Carrier, bytes: &[u8]);

    /// The reply of a local instance.
    pub(crate) type LocalAnswer;

    #[wasm_bindgen(method, getter)]
    pub(crate) fn bytes(this: &LocalAnswer) -> Vec<u8>;

    /// The trap's text, or undefined.
    #[wasm_bindgen(method, getter)]
    pub(crate) fn trap(this: &LocalAnswer) -> Option<String>;
}
