//! Black-box tests of single members and small clusters, one file per topic.

#![allow(
    clippy::unwrap_used,
    reason = "a test that unwraps wrongly fails, which is what it is for"
)]

mod auth;
mod changelog;
mod election;
mod files;
mod gateway;
mod health;
mod http_notes;
mod kv;
mod lagging;
mod lease;
mod lock;
mod maintenance;
mod membership;
mod profiles;
mod stalls;
mod survival;
mod tables;
mod track_record;
mod v2_auth;
mod v2_keys;
mod v2_members;
mod v2_watch;
mod versions;
mod watch;
