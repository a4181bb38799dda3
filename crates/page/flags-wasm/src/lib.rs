//! `flags.wasm`: the table of flags, fetched when `etcd --help` or completion first needs it.
//!
//! It is a module because a machine can wait for one in the middle of a turn.

#![deny(clippy::unwrap_used)]

#[path = "../../jq-wasm/src/exports.rs"]
pub mod exports;

fn run((): ()) -> &'static str {
    flag_table::TEXT
}
