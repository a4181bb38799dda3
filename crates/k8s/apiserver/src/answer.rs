//! Response bodies, with fields in the order of Go's structs, and the standard errors
//! (`apimachinery/pkg/api/errors`).

use apimachinery::status::Status;
use apimachinery::{ResourceExt, Value};
use golang::json::{Object, array};
use proto::http::{Header, Response};
use serde_json::json;

/// The result of an API operation.
pub(crate) type Outcome<T> = Result<T, Status>;

/// A resource as errors name it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Named {
    pub(crate) group: String,
    pub(crate) plural: String,
    pub(crate) kind: String,
}

impl Named {
    /// `pods`, `ovens.bakery.example`.
    pub(crate) fn qualified(&self) -> String {
        qualified(&self.plural, &self.group)
    }

    fn details(&self, name: &str, kind: &str) -> Value {
        let mut details = json!({});
        for (field, text) in [("name", name), ("group", &self.group), ("kind", kind)] {
            if !text.is_empty() {
                details[field] = text.into();
            }
        }
        details
    }

    fn refusal(&self, code: u16, reason: &str, name: &str, message: String) -> Status {
        let details = Some(self.details(name, &self.plural));
        Status { details, ..Status::new(code, reason, message) }
    }

    pub(crate) fn not_found(&self, name: &str) -> Status {
        let message = format!("{} \"{name}\" not found", self.qualified());
        self.refusal(404, "NotFound", name, message)
    }

    pub(crate) fn already_exists(&self, name: &str) -> Status {
        let message = format!("{} \"{name}\" already exists", self.qualified());
        self.refusal(409, "AlreadyExists", name, message)
    }

    pub(crate) fn forbidden(&self, name: &str, why: &str) -> Status {
        let message = format!("{} \"{name}\" is forbidden: {why}", self.qualified());
        self.refusal(403, "Forbidden", name, message)
    }

    pub(crate) fn conflict(&self, name: &str, why: &str) -> Status {
        let message =
            format!("Operation cannot be fulfilled on {} \"{name}\": {why}", self.qualified());
        self.refusal(409, "Conflict", name, message)
    }

    pub(crate) fn modified(&self, name: &str) -> Status {
        self.conflict(
            name,
            "the object has been modified; please apply your changes to the latest version and try again",
        )
    }

    /// The validation error for an object, with one cause per field.
    pub(crate) fn invalid(&self, name: &str, causes: &[Cause]) -> Status {
        let texts: Vec<String> = causes.iter().map(Cause::text).collect();
        let why = match &texts[..] {
            [one] => one.clone(),
            all => format!("[{}]", all.join(", ")),
        };
        let kind = qualified(&self.kind, &self.group);
        let mut details = self.details(name, &self.kind);
        details["causes"] = causes.iter().map(Cause::to_json).collect();
        let message = format!("{kind} \"{name}\" is invalid: {why}");
        Status { details: Some(details), ..Status::new(422, "Invalid", message) }
    }
}

fn qualified(name: &str, group: &str) -> String {
    if group.is_empty() { name.into() } else { format!("{name}.{group}") }
}

/// One validation error (`field.Error`).
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Cause {
    /// `FieldValueInvalid`.
    pub(crate) reason: &'static str,
    pub(crate) field: String,
    pub(crate) message: String,
}

impl Cause {
    /// The value is written as Go's `field.Invalid` writes it.
    pub(crate) fn invalid(field: &str, value: &str, why: &str) -> Cause {
        let message = format!("Invalid value: {value}: {why}");
        Cause { reason: "FieldValueInvalid", field: field.into(), message }
    }

    pub(crate) fn required(field: &str, why: &str) -> Cause {
        let message = if why.is_empty() {
            "Required value".to_string()
        } else {
            format!("Required value: {why}")
        };
        Cause { reason: "FieldValueRequired", field: field.into(), message }
    }

    pub(crate) fn forbidden(field: &str, why: &str) -> Cause {
        let message = format!("Forbidden: {why}");
        Cause { reason: "FieldValueForbidden", field: field.into(), message }
    }

    pub(crate) fn unsupported(field: &str, value: &str, known: &[String]) -> Cause {
        let message = format!("Unsupported value: {value}: supported values: {}", known.join(", "));
        Cause { reason: "FieldValueNotSupported", field: field.into(), message }
    }

    pub(crate) fn text(&self) -> String {
        format!("{}: {}", self.field, self.message)
    }

    fn to_json(&self) -> Value {
        json!({ "reason": self.reason, "message": self.message, "field": self.field })
    }
}

pub(crate) fn bad_request(message: impl Into<String>) -> Status {
    Status::new(400, "BadRequest", message)
}

/// The error for a body that does not match its type.
pub(crate) fn unfit(kind: &str, version: &str, why: &str) -> Status {
    bad_request(format!("{kind} in version \"{version}\" cannot be handled as a {kind}: {why}"))
}

pub(crate) fn internal(why: impl std::fmt::Display) -> Status {
    let details = Some(json!({ "causes": [{ "message": why.to_string() }] }));
    let message = format!("Internal error occurred: {why}");
    Status { details, ..Status::new(500, "InternalError", message) }
}

pub(crate) fn expired(message: impl Into<String>) -> Status {
    Status::new(410, "Expired", message)
}

pub(crate) fn method_not_allowed() -> Status {
    Status::new(
        405,
        "MethodNotAllowed",
        "the server does not allow this method on the requested resource",
    )
}

/// The text of a status, with its fields as the struct has them.
pub(crate) fn status_text(status: &Status) -> String {
    let details = status.details.as_ref().map(|details| {
        let causes = details["causes"].items().iter().map(|cause| {
            Object::new()
                .string_or_none("reason", cause["reason"].text())
                .string_or_none("message", cause["message"].text())
                .string_or_none("field", cause["field"].text())
                .end()
        });
        Object::new()
            .string_or_none("name", details["name"].text())
            .string_or_none("group", details["group"].text())
            .string_or_none("kind", details["kind"].text())
            .string_or_none("uid", details["uid"].text())
            .array_or_none("causes", causes.collect())
            .end()
    });
    Object::new()
        .string("kind", "Status")
        .string("apiVersion", "v1")
        .raw("metadata", "{}")
        .string("status", if status.code < 300 { "Success" } else { "Failure" })
        .string_or_none("message", &status.message)
        .string_or_none("reason", &status.reason)
        .raw_or_none("details", details)
        .number_or_none("code", status.code)
        .end()
}

/// An answer with a body of JSON.
pub(crate) fn json_body(status: u16, body: String) -> Response {
    Response {
        status: status.into(),
        headers: vec![Header::new("Content-Type", "application/json")],
        body: body.into(),
    }
}

pub(crate) fn text_body(status: u16, body: &str) -> Response {
    Response {
        status: status.into(),
        headers: vec![Header::new("Content-Type", "text/plain; charset=utf-8")],
        body: body.to_string().into(),
    }
}

pub(crate) fn refused(status: &Status) -> Response {
    json_body(status.code, status_text(status))
}

/// Serialises a list whose items are already serialised.
pub(crate) fn list_text(api_version: &str, kind: &str, meta: &str, items: Vec<String>) -> String {
    Object::new()
        .string("apiVersion", api_version)
        .raw("items", array(items))
        .string("kind", kind)
        .raw("metadata", meta)
        .end()
}
