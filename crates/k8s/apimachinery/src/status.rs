//! `metav1.Status`: the API server's error response.

use serde_json::{Value, json};

use crate::ResourceExt;

/// A failure response.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Status {
    /// The HTTP status code.
    pub code: u16,
    /// `NotFound`, `Conflict`, ...
    pub reason: String,
    pub message: String,
    /// `name`, `group`, `kind` and `causes`, as far as they are known.
    pub details: Option<Value>,
}

impl Status {
    pub fn new(code: u16, reason: &str, message: impl Into<String>) -> Status {
        Status { code, reason: reason.into(), message: message.into(), details: None }
    }

    /// The wire form.
    pub fn to_json(&self) -> Value {
        let mut status = json!({
            "kind": "Status",
            "apiVersion": "v1",
            "metadata": {},
            "status": "Failure",
            "message": self.message,
            "reason": self.reason,
            "code": self.code,
        });
        if let Some(details) = &self.details {
            status["details"] = details.clone();
        }
        status
    }

    /// Parses a response body, if it is a failure status.
    pub fn from_json(value: &Value) -> Option<Status> {
        let text = |name: &str| value[name].string();
        if value["kind"] != "Status" || value["status"] != "Failure" {
            return None;
        }
        Some(Status {
            code: value["code"].as_u64().and_then(|code| u16::try_from(code).ok()).unwrap_or(500),
            reason: text("reason"),
            message: text("message"),
            details: value.get("details").cloned(),
        })
    }
}
