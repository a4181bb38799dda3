//! Response bodies, with fields in the order of Go's structs, and the standard errors
//! (`apimachinery/pkg/api/errors`).

use apimachinery::status::Status;
use apimachinery::{ResourceExt, Value};
use golang::json::{Object, encode_array};
use proto::http::{Header, Response};
use serde_json::json;

/// The result of an API operation.
pub(crate) type Outcome<T> = Result<T, Status>;

/// A resource as errors name it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ResourceName {
    pub(crate) group: String,
    pub(crate) plural: String,
    pub(crate) kind: String,
}

impl ResourceName {
    /// `pods`, `ovens.bakery.example`.
    pub(crate) fn qualified(&self) -> String {
        qualify_name(&self.plural, &self.group)
    }

    fn status_details(&self, name: &str, kind: &str) -> Value {
        let mut details = json!({});
        for (field, text) in [("name", name), ("group", &self.group), ("kind", kind)] {
            if !text.is_empty() {
                details[field] = text.into();
            }
        }
        details
    }

    fn status_error(&self, code: u16, reason: &str, name: &str, message: String) -> Status {
        let details = Some(self.status_details(name, &self.plural));
        Status { details, ..Status::new(code, reason, message) }
    }

    pub(crate) fn not_found_error(&self, name: &str) -> Status {
        let message = format!("{} \"{name}\" not found", self.qualified());
        self.status_error(404, "NotFound", name, message)
    }

    pub(crate) fn already_exists_error(&self, name: &str) -> Status {
        let message = format!("{} \"{name}\" already exists", self.qualified());
        self.status_error(409, "AlreadyExists", name, message)
    }

    pub(crate) fn forbidden_error(&self, name: &str, why: &str) -> Status {
        let message = format!("{} \"{name}\" is forbidden: {why}", self.qualified());
        self.status_error(403, "Forbidden", name, message)
    }

    pub(crate) fn conflict_error(&self, name: &str, why: &str) -> Status {
        let message =
            format!("Operation cannot be fulfilled on {} \"{name}\": {why}", self.qualified());
        self.status_error(409, "Conflict", name, message)
    }

    pub(crate) fn modified_error(&self, name: &str) -> Status {
        self.conflict_error(
            name,
            "the object has been modified; please apply your changes to the latest version and try again",
        )
    }

    /// The validation error for an object, with one cause per field.
    pub(crate) fn invalid_error(&self, name: &str, causes: &[FieldError]) -> Status {
        let texts: Vec<String> = causes.iter().map(FieldError::text).collect();
        let why = match &texts[..] {
            [one] => one.clone(),
            all => format!("[{}]", all.join(", ")),
        };
        let kind = qualify_name(&self.kind, &self.group);
        let mut details = self.status_details(name, &self.kind);
        details["causes"] = causes.iter().map(FieldError::to_json).collect();
        let message = format!("{kind} \"{name}\" is invalid: {why}");
        Status { details: Some(details), ..Status::new(422, "Invalid", message) }
    }
}

fn qualify_name(name: &str, group: &str) -> String {
    if group.is_empty() { name.into() } else { format!("{name}.{group}") }
}

/// One validation error (`field.Error`).
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct FieldError {
    /// `FieldValueInvalid`.
    pub(crate) reason: &'static str,
    pub(crate) field: String,
    pub(crate) message: String,
}

impl FieldError {
    /// The value is written as Go's `field.Invalid` writes it.
    pub(crate) fn invalid(field: &str, value: &str, why: &str) -> FieldError {
        let message = format!("Invalid value: {value}: {why}");
        FieldError { reason: "FieldValueInvalid", field: field.into(), message }
    }

    pub(crate) fn required(field: &str, why: &str) -> FieldError {
        let message = if why.is_empty() {
            "Required value".to_string()
        } else {
            format!("Required value: {why}")
        };
        FieldError { reason: "FieldValueRequired", field: field.into(), message }
    }

    pub(crate) fn forbidden(field: &str, why: &str) -> FieldError {
        let message = format!("Forbidden: {why}");
        FieldError { reason: "FieldValueForbidden", field: field.into(), message }
    }

    pub(crate) fn unsupported(field: &str, value: &str, known: &[String]) -> FieldError {
        let message = format!("Unsupported value: {value}: supported values: {}", known.join(", "));
        FieldError { reason: "FieldValueNotSupported", field: field.into(), message }
    }

    pub(crate) fn text(&self) -> String {
        format!("{}: {}", self.field, self.message)
    }

    fn to_json(&self) -> Value {
        json!({ "reason": self.reason, "message": self.message, "field": self.field })
    }
}

pub(crate) fn bad_request_error(message: impl Into<String>) -> Status {
    Status::new(400, "BadRequest", message)
}

/// The error for a body that does not match its type.
pub(crate) fn type_mismatch_error(kind: &str, version: &str, why: &str) -> Status {
    bad_request_error(format!(
        "{kind} in version \"{version}\" cannot be handled as a {kind}: {why}"
    ))
}

pub(crate) fn internal_error(why: impl std::fmt::Display) -> Status {
    let details = Some(json!({ "causes": [{ "message": why.to_string() }] }));
    let message = format!("Internal error occurred: {why}");
    Status { details, ..Status::new(500, "InternalError", message) }
}

pub(crate) fn expired_error(message: impl Into<String>) -> Status {
    Status::new(410, "Expired", message)
}

pub(crate) fn method_not_allowed_error() -> Status {
    Status::new(
        405,
        "MethodNotAllowed",
        "the server does not allow this method on the requested resource",
    )
}

/// The text of a status, with its fields as the struct has them.
pub(crate) fn serialise_status(status: &Status) -> String {
    let details = status.details.as_ref().map(|details| {
        let causes = details["causes"].items().iter().map(|cause| {
            Object::new()
                .string_omit_empty("reason", cause["reason"].text())
                .string_omit_empty("message", cause["message"].text())
                .string_omit_empty("field", cause["field"].text())
                .finish()
        });
        Object::new()
            .string_omit_empty("name", details["name"].text())
            .string_omit_empty("group", details["group"].text())
            .string_omit_empty("kind", details["kind"].text())
            .string_omit_empty("uid", details["uid"].text())
            .array_omit_empty("causes", causes.collect())
            .finish()
    });
    Object::new()
        .string("kind", "Status")
        .string("apiVersion", "v1")
        .raw("metadata", "{}")
        .string("status", if status.code < 300 { "Success" } else { "Failure" })
        .string_omit_empty("message", &status.message)
        .string_omit_empty("reason", &status.reason)
        .raw_omit_empty("details", details)
        .number_omit_empty("code", status.code)
        .finish()
}

/// An answer with a body of JSON.
pub(crate) fn json_response(status: u16, body: String) -> Response {
    Response {
        status: status.into(),
        headers: vec![Header::new("Content-Type", "application/json")],
        body: body.into(),
    }
}

pub(crate) fn text_response(status: u16, body: &str) -> Response {
    Response {
        status: status.into(),
        headers: vec![Header::new("Content-Type", "text/plain; charset=utf-8")],
        body: body.to_string().into(),
    }
}

pub(crate) fn error_response(status: &Status) -> Response {
    json_response(status.code, serialise_status(status))
}

/// Serialises a list whose items are already serialised.
pub(crate) fn serialise_list(
    api_version: &str,
    kind: &str,
    meta: &str,
    items: Vec<String>,
) -> String {
    Object::new()
        .string("apiVersion", api_version)
        .raw("items", encode_array(items))
        .string("kind", kind)
        .raw("metadata", meta)
        .finish()
}
