//! Kubernetes objects, after `k8s.io/apimachinery` and `k8s.io/api`. Shared by the Kubernetes
//! programs, and independent of etcd and the console.
//!
//! An object is a JSON tree ([`Value`]) with sorted keys. [`ResourceExt`] reads its fields. Its
//! type is described in one table ([`kinds`]), which drives the storage encoding ([`protobuf`]) and
//! patching. Left out: typed structs, conversions between versions.

pub mod age;
pub mod cron;
pub mod field_path;
pub mod json;
pub mod jsonpath;
pub mod kinds;
pub mod kubeconfig;
pub mod net;
pub mod patch;
pub mod pod_fields;
pub mod protobuf;
pub mod recovery;
mod resource_ext;
pub mod resources;
pub mod selector;
pub mod status;
pub mod strategic;
mod uuid;
pub mod yaml;

pub use resource_ext::ResourceExt;
pub use serde_json::Value;
pub use uuid::uuid;
