//! Maps the conductor's messages to the results of the page API's promises.

use crate::browser::dom::{get_property, object, set_property};
use frame::session::CheckpointReport;
use frame::{FromLab, WorkerReport, session};
use js_sys::{Array, Promise};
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
                Settlement::Settle { call: *call, value: Ok(exec_result_to_js(*code, output)) }
            }
            // The line was read as input, so no `Done` will follow.
            FromLab::Taken { call, .. } => {
                Settlement::Settle { call: *call, value: Ok(exec_result_to_js(0, "")) }
            }
            FromLab::TraceHash { call, hash } => {
                Settlement::Settle { call: *call, value: Ok(hash.into()) }
            }
            FromLab::Workers { call, workers } => {
                Settlement::Settle { call: *call, value: Ok(workers_to_js(workers)) }
            }
            FromLab::Session(session::Event::Arrived(arrival)) => {
                Settlement::Settle { call: arrival.call, value: Ok("".into()) }
            }
            FromLab::Checkpoints { call, report } => {
                Settlement::Settle { call: *call, value: Ok(checkpoints_to_js(report)) }
            }
            _ => Settlement::None,
        }
    }
}

/// Makes `ready` wait for a session that replaces the first one.
pub(crate) fn set_ready(promise: &Promise) {
    set_property(&get_property(&js_sys::global(), "etcdlab").into(), "ready", promise);
}

/// The result of `exec`: `{code, output}`.
pub(crate) fn exec_result_to_js(code: i32, output: &str) -> JsValue {
    object! { code: code, output: output }
}

/// The result of `workers`.
pub(crate) fn workers_to_js(reports: &[WorkerReport]) -> JsValue {
    let to_js = |report: &WorkerReport| {
        object! {
            name: &report.name,
            member: &report.member,
            instance: format!("{:x}", report.instance),
            batches_handled: report.batches_handled as f64,
            batches_sent: report.batches_sent as f64,
            memory_bytes: report.memory_bytes as f64,
        }
    };
    reports.iter().map(to_js).collect::<Array>().into()
}

/// The result of `checkpoints`.
pub(crate) fn checkpoints_to_js(report: &CheckpointReport) -> JsValue {
    object! {
        count: report.count,
        bytes: report.bytes as f64,
    }
}
