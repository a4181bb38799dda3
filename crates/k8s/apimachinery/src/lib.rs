//! Kubernetes' objects, as `k8s.io/apimachinery` and `k8s.io/api` have them: what programs that know no etcd and
//! no console agree on.
//!
//! An object is a JSON tree ([`Value`]), whose keys are sorted. Its type is a row of one table ([`kinds`]), which
//! turns it into the bytes that etcd keeps and back ([`protobuf`]), and serves patches. Left out: typed structs,
//! conversions between versions.

pub mod age;
pub mod cron;
pub mod json;
pub mod jsonpath;
pub mod kinds;
pub mod patch;
pub mod protobuf;
pub mod resources;
pub mod selector;
pub mod status;
pub mod strategic;
mod uuid;
pub mod yaml;

pub use serde_json::Value;
pub use uuid::uuid;
