//! The connection to a conductor worker: postcard messages in transferred buffers.

use crate::browser::language::fill;
use frame::{FromLab, ToLab};
use gloo::events::EventListener;
use js_sys::{Array, ArrayBuffer, Function, Reflect, Uint8Array};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{ErrorEvent, MessageEvent, Worker};

pub(crate) const NOT_WHEN_ATTACHED: &str = draw::texts("This is not available with real clients.");

/// Dropping it stops listening and ends the worker.
pub(crate) struct Conductor {
    worker: Worker,
    _listeners: [EventListener; 3],
}

impl Conductor {
    /// Takes ownership of a worker. `hear` receives each message or an error text.
    pub(crate) fn new(
        worker: Worker,
        hear: impl Fn(Result<FromLab, String>) + Clone + 'static,
    ) -> Self {
        let on_message = hear.clone();
        let on_error = hear.clone();
        let listeners = [
            EventListener::new(&worker, "message", move |event| {
                let Some(data) = event.dyn_ref::<MessageEvent>().map(MessageEvent::data) else {
                    return;
                };
                match data.dyn_into::<ArrayBuffer>() {
                    Ok(buffer) => on_message(frame::decode(&Uint8Array::new(&buffer).to_vec())),
                    // A conductor trap arrives as plain text, since the trapped instance cannot
                    // encode.
                    Err(other) => {
                        let text = Reflect::get(&other, &"text".into()).ok();
                        if let Some(text) = text.and_then(|t| t.as_string()) {
                            on_message(Err(fill("The simulation crashed: {0}", &[&text])));
                        }
                    }
                }
            }),
            EventListener::new(&worker, "error", move |event| {
                let text = event.dyn_ref::<ErrorEvent>().map(ErrorEvent::message);
                let text = text.filter(|t| !t.is_empty() && t != "undefined");
                let text = text.unwrap_or_else(|| fill("its script could not be loaded", &[]));
                on_error(Err(fill("The worker \u{2018}conductor\u{2019} failed: {0}", &[&text])));
            }),
            EventListener::new(&worker, "messageerror", move |_| {
                hear(Err(fill(
                    "A message from the worker \u{2018}conductor\u{2019} was unreadable",
                    &[],
                )));
            }),
        ];
        Conductor { worker, _listeners: listeners }
    }

    /// Sends one message. The bytes are copied out of wasm memory and their buffer transferred;
    /// posting a view would clone all of the memory.
    pub(crate) fn send(&self, message: &ToLab) -> Result<(), String> {
        let bytes = Uint8Array::from(frame::encode(message).as_slice());
        let buffer = bytes.buffer();
        self.worker
            .post_message_with_transfer(&buffer, &Array::of1(&buffer))
            .map_err(|e| format!("The conductor cannot be reached: {e:?}"))
    }
}

impl Drop for Conductor {
    fn drop(&mut self) {
        self.worker.terminate();
    }
}

/// The worker that `boot.js` has started already.
pub(crate) fn boot_worker() -> Result<Worker, String> {
    let worker = boot_object()
        .and_then(|boot| Reflect::get(&boot, &"conductor".into()).ok())
        .and_then(|worker| worker.dyn_into::<Worker>().ok());
    worker.ok_or_else(|| "boot.js has not started a worker".into())
}

/// Starts an extra conductor for a benchmark. It gets the compiled module from `boot.js`.
pub(crate) fn spawn(name: &str) -> Result<Worker, String> {
    if attached_options().is_some() {
        return Err(fill(NOT_WHEN_ATTACHED, &[]));
    }
    let spawn = boot_object()
        .and_then(|boot| Reflect::get(&boot, &"spawnConductor".into()).ok())
        .and_then(|spawn| spawn.dyn_into::<Function>().ok())
        .ok_or("boot.js offers no spawnConductor")?;
    let worker = spawn.call1(&JsValue::UNDEFINED, &name.into());
    worker
        .ok()
        .and_then(|w| w.dyn_into::<Worker>().ok())
        .ok_or_else(|| "a worker could not be started".into())
}

/// The cluster's options as a query string, if the cluster runs in `etcd-lab up`.
pub(crate) fn attached_options() -> Option<String> {
    Reflect::get(&boot_object()?, &"attached".into()).ok()?.as_string()
}

/// Any failure that `boot.js` recorded before this module started listening.
pub(crate) fn early_failure() -> Option<String> {
    Reflect::get(&boot_object()?, &"failure".into()).ok()?.as_string()
}

/// The translations that `boot.js` has fetched; none for English.
pub(crate) fn initial_translations() -> Option<JsValue> {
    Reflect::get(&boot_object()?, &"words".into()).ok()
}

/// Registers the function through which `boot.js` reports its later failures.
pub(crate) fn on_failure(callback: &Function) {
    if let Some(boot) = boot_object() {
        let _ = Reflect::set(&boot, &"onfailure".into(), callback);
    }
}

fn boot_object() -> Option<JsValue> {
    let boot = Reflect::get(&js_sys::global(), &"etcdlabBoot".into()).ok()?;
    boot.is_object().then_some(boot)
}

/// The reason for a trap that has no text of its own.
pub(crate) const NO_DOWNLOAD: &str = "the download of the machines' programs was cancelled";
