//! Maps the conductor's messages to the results of the page API's promises.

use crate::page::api;
use frame::{FromLab, session};
use wasm_bindgen::JsValue;

/// How a message settles a promise.
pub(crate) enum Settlement {
    None,
    Ready,
    Settle { call: u64, value: Result<JsValue, String> },
}

impl Settlement {
    pub(crate) fn from_message(message: &FromLab) -> Settlement {
        match message {
            FromLab::Ready => Settlement::Ready,
            FromLab::Acted { call, result } => Settlement::Settle {
                call: *call,
                value: result.as_ref().map(JsValue::from).map_err(String::clone),
            },
            FromLab::Refused { call, refusal } => {
                Settlement::Settle { call: *call, value: Err(refusal.to_string()) }
            }
            FromLab::Done { call, code, output, .. } => {
                Settlement::Settle { call: *call, value: Ok(api::exec_result_to_js(*code, output)) }
            }
            // The line was read as input, so no `Done` will follow.
            FromLab::Taken { call, .. } => {
                Settlement::Settle { call: *call, value: Ok(api::exec_result_to_js(0, "")) }
            }
            FromLab::TraceHash { call, hash } => {
                Settlement::Settle { call: *call, value: Ok(hash.into()) }
            }
            FromLab::Workers { call, workers } => {
                Settlement::Settle { call: *call, value: Ok(api::workers_to_js(workers)) }
            }
            FromLab::Session(session::Event::Arrived(arrival)) => {
                Settlement::Settle { call: arrival.call, value: Ok("".into()) }
            }
            FromLab::Checkpoints { call, report } => {
                Settlement::Settle { call: *call, value: Ok(api::checkpoints_to_js(report)) }
            }
            FromLab::Frame(_)
            | FromLab::Session(_)
            | FromLab::Timeline { .. }
            | FromLab::Download { .. }
            | FromLab::Output { .. }
            | FromLab::Measured { .. }
            | FromLab::Unfinished { .. }
            | FromLab::Edit { .. }
            | FromLab::Editor { .. }
            | FromLab::Hint { .. }
            | FromLab::LineReport { .. }
            | FromLab::Board { .. }
            | FromLab::Profile { .. }
            | FromLab::Completed { .. }
            | FromLab::Looked { .. }
            | FromLab::Drill { .. }
            | FromLab::Judged { .. }
            | FromLab::Kubernetes { .. }
            | FromLab::Fatal(_) => Settlement::None,
        }
    }
}
