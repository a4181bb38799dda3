//! The functions that `web/worker.js` provides to the conductor.
//!
//! They are globals and name instances by number. An instance's memory must hold no JavaScript
//! object, because restoring a checkpoint would revive a stale reference to it.

use wasm_bindgen::prelude::wasm_bindgen;

#[wasm_bindgen(js_namespace = etcdlabHooks)]
extern "C" {
    /// Posts bytes to the page; their buffer is transferred.
    pub(crate) fn post(bytes: Vec<u8>);

    /// The monotonic wall clock.
    pub(crate) fn now_ms() -> f64;

    /// Calls `conductor_timer` after `ms`. 0 means as soon as pending messages are handled. There
    /// is one timer, so each call replaces the previous one.
    pub(crate) fn later(ms: f64);

    /// Creates a member's instance, in this worker or in a new one.
    pub(crate) fn start_member(actor: u16, is_local: bool);

    /// Sends a batch. A local instance returns its reply. A worker returns `None` and replies
    /// later.
    pub(crate) fn run_member(actor: u16, bytes: &[u8]) -> Option<Vec<u8>>;

    /// The text of the trap in the last local batch, if it had one.
    pub(crate) fn member_trap() -> Option<String>;

    /// Ends a member's instance and its worker.
    pub(crate) fn end_member(actor: u16);

    /// Starts a worker for each local member, ahead of [`move_members_to_workers`].
    pub(crate) fn spawn_workers();

    /// Copies each local member into its worker, which runs its batches from now on.
    pub(crate) fn move_members_to_workers();

    /// Adds a machine without fetching its module, which is the plain one or the one with
    /// Kubernetes. Machines are numbered from 0.
    pub(crate) fn add_machine(options: Vec<u8>, has_kubernetes: bool);

    /// Fetches the machines' module and instantiates them. Then calls `conductor_timer`.
    pub(crate) fn load_machines();

    pub(crate) fn machines_are_ready() -> bool;

    /// Whether a machine waits for a module. `conductor_timer` is called when that ends.
    pub(crate) fn machines_are_waiting() -> bool;

    /// Lets the user end that wait, which leaves the machine trapped.
    pub(crate) fn offer_cancellation();

    /// Runs one turn. `None` after a trap, or while a machine waits.
    pub(crate) fn machine_turn(machine: u16, bytes: &[u8]) -> Option<Vec<u8>>;

    /// Answers a query outside the turns. `None` in the same cases. One that changes later answers
    /// must be journalled, so that it is repeated if the machine is put back after a download.
    pub(crate) fn ask_machine(machine: u16, bytes: Vec<u8>, is_journalled: bool)
    -> Option<Vec<u8>>;

    /// The text of the machines' newest trap.
    pub(crate) fn machine_trap() -> Option<String>;

    /// Once the current call has returned, copies the memory of all instances, including this one.
    /// Then calls `conductor_checkpointed`.
    pub(crate) fn take_checkpoint(id: u32);

    /// Once the current call has returned, overwrites all instances, including this one, and makes
    /// all members local. Then calls `conductor_restored` with `control`.
    pub(crate) fn restore_checkpoint(id: u32, control: Vec<u8>);

    pub(crate) fn drop_checkpoint(id: u32);

    /// Writes a checkpoint to the browser's storage, in the background.
    pub(crate) fn store_checkpoint(id: u32, position: Vec<u8>);

    /// Loads the machines, and the stored checkpoint that `conductor_rank_stored` rates highest.
    /// Then calls `conductor_stored_loaded`.
    pub(crate) fn load_stored_checkpoint();

    /// The memory of all checkpoints, counting shared pages once.
    pub(crate) fn checkpoint_bytes() -> f64;
}

#[wasm_bindgen]
extern "C" {
    /// Carries a member's reply out of its instance.
    #[wasm_bindgen(js_name = etcdlabReply)]
    pub(crate) fn reply(bytes: &[u8]);
}
