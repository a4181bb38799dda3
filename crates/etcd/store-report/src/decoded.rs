//! A stored value that an API server or the snapshot explorer has decoded.

use serde::{Deserialize, Serialize};

/// A decoded etcd value, for the value inspector.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DecodedValue {
    /// The value's segments in order: kind and length in bytes.
    pub segments: Vec<(ValueSegment, u32)>,
    /// The object as YAML; empty if it cannot be read.
    pub yaml: String,
    /// The API server's error if it cannot be read.
    pub error: String,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum ValueSegment {
    /// `k8s\0`: protobuf follows.
    Magic,
    /// Version and kind of the object.
    Kind,
    /// The object itself.
    Object,
    /// How it was encrypted, and by which key.
    Cipher,
    Ciphertext,
    #[default]
    Unknown,
}
