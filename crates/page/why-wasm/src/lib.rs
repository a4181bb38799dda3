//! `why.wasm`: the command `lab why` as a separate Wasm instance, fetched on first use.

#![deny(clippy::unwrap_used)]

#[path = "../../jq-wasm/src/exports.rs"]
pub mod exports;

fn run(inquiry: why_data::Inquiry) -> why_data::Answer {
    diagnosis::answer(&inquiry)
}
