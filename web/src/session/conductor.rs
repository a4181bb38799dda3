//! The connection to a conductor worker: postcard messages in transferred buffers.

use crate::browser::boot;
use crate::browser::dom::get_property;
use crate::browser::language::fill;
use frame::{FromLab, ToLab};
use gloo::events::EventListener;
use js_sys::{Array, ArrayBuffer, Uint8Array};
use wasm_bindgen::JsCast;
use web_sys::{ErrorEvent, Worker};

pub(crate) const NOT_WHEN_ATTACHED: &str =
    primitives::texts("This is not available with real clients.");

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
                let data = get_property(event, "data");
                if let Some(buffer) = data.dyn_ref::<ArrayBuffer>() {
                    on_message(primitives::decode(&Uint8Array::new(buffer).to_vec()));
                } else if let Some(text) = get_property(&data, "text").as_string() {
                    // A trapped conductor cannot encode its message.
                    on_message(Err(fill("The simulation crashed: {0}", &[&text])));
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
        let bytes = Uint8Array::from(primitives::encode(message).as_slice());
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

/// Starts a conductor, which gets the compiled module from `boot.js`.
pub(crate) fn spawn(name: &str) -> Result<Worker, String> {
    if attached_options().is_some() {
        return Err(fill(NOT_WHEN_ATTACHED, &[]));
    }
    boot::call("spawnConductor", &name.into()).ok_or_else(|| "a worker could not be started".into())
}

/// The cluster's options as a query string, if the cluster runs in `etcd-lab up`.
pub(crate) fn attached_options() -> Option<String> {
    boot::get("attached").as_string()
}

/// The reason for a trap that has no text of its own.
pub(crate) const NO_DOWNLOAD: &str = "the download of the machines' programs was cancelled";
