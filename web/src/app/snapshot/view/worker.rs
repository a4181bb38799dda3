//! The worker that reads one file. Dropping it ends the worker and frees its memory.

use crate::browser::boot;
use crate::browser::language::fill;
use gloo::events::{EventListener, EventListenerOptions};
use js_sys::Uint8Array;
use std::rc::Rc;
use store_report::snapshot::messages::{Request, Response};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{ErrorEvent, File, MessageEvent, Worker};

pub(super) struct FileWorker {
    worker: Worker,
    _listeners: [EventListener; 2],
}

impl FileWorker {
    /// `receive` gets each response, or the reason that the worker has failed.
    pub(super) fn open(
        file: &File,
        receive: impl Fn(Result<Response, String>) + 'static,
    ) -> Result<FileWorker, String> {
        // `boot.js` starts the worker, because the bundler rewrites the script's name there.
        let worker = boot::call::<Worker>("spawnInspector", &JsValue::UNDEFINED);
        let worker = worker.filter(|it| it.post_message(file).is_ok());
        let worker = worker.ok_or_else(|| fill("its worker could not be started", &[]))?;

        let receive = Rc::new(receive);
        let on_error = {
            let receive = Rc::clone(&receive);
            let options = EventListenerOptions::enable_prevent_default();
            EventListener::new_with_options(&worker, "error", options, move |event| {
                // Otherwise it would be reported as an error of the page.
                event.prevent_default();
                let message = event.dyn_ref::<ErrorEvent>().map(ErrorEvent::message);
                let unloaded = || fill("its script could not be loaded", &[]);
                receive(Err(message.unwrap_or_else(unloaded)));
            })
        };
        let on_message = EventListener::new(&worker, "message", move |event| {
            let data = event.unchecked_ref::<MessageEvent>().data();
            if let Some(error) = data.as_string() {
                receive(Err(error));
            } else if let Some(bytes) = data.dyn_ref::<Uint8Array>() {
                receive(primitives::decode(&bytes.to_vec()));
            }
        });
        Ok(FileWorker { worker, _listeners: [on_error, on_message] })
    }

    pub(super) fn send(&self, request: &Request) {
        // Posting fails only for a value that cannot be cloned.
        let _ = self.worker.post_message(&Uint8Array::from(&primitives::encode(request)[..]));
    }
}

impl Drop for FileWorker {
    fn drop(&mut self) {
        self.worker.terminate();
    }
}
