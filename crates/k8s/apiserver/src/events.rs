//! Serves `events.k8s.io` by converting to and from core `v1` events, the stored form
//! (`registry/core/event`). Both APIs show the same events. Left out: watching through
//! `events.k8s.io`.

use apimachinery::Value;
use apimachinery::json::compact;
use apimachinery::protobuf::event_as;
use apimachinery::status::Status;
use proto::http::Response;

use crate::answer::Outcome;
use crate::request::Request;

pub(crate) const GROUP: &str = "events.k8s.io";
const NEWER: &str = "events.k8s.io/v1";
const PATH: &str = "/apis/events.k8s.io/v1/";

/// Rewrites an `events.k8s.io` request for core `v1`. `None` for other requests.
pub(crate) fn older(request: &Request) -> Option<Outcome<Request>> {
    let rest = request.path.strip_prefix(PATH)?;
    if request.is_set("watch") {
        let why = "watching events.k8s.io is not in this lab; the events of v1 are the same";
        return Some(Err(Status::new(405, "MethodNotAllowed", why)));
    }
    let body = match request.body() {
        [] => Vec::new(),
        body => match serde_json::from_slice(body) {
            Ok(object) => compact(&in_form("v1", object)).into(),
            Err(_) => body.to_vec(),
        },
    };
    Some(Ok(request.sent_to(&format!("/api/v1/{rest}"), body)))
}

/// An answer of the older form in the newer one. Tables are the same in both.
pub(crate) fn newer(mut response: Response) -> Response {
    let Ok(mut body) = serde_json::from_slice::<Value>(&response.body) else { return response };
    match body["kind"].as_str() {
        Some("Event") => body = in_form(NEWER, body),
        Some("EventList") => {
            body["apiVersion"] = NEWER.into();
            for item in body["items"].as_array_mut().into_iter().flatten() {
                *item = in_form(NEWER, item.take());
            }
        }
        _ => return response,
    }
    response.body = compact(&body).into();
    response
}

/// Converts an event. Patches and list items have no `kind`, and get none.
fn in_form(api_version: &str, mut object: Value) -> Value {
    if !object.is_object() {
        return object;
    }
    let is_named = !object["kind"].is_null();
    object["kind"] = "Event".into();
    let mut object = event_as(api_version, object);
    if !is_named && let Some(fields) = object.as_object_mut() {
        fields.remove("kind");
        fields.remove("apiVersion");
    }
    object
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn converting_a_patch_adds_no_kind_or_version() {
        assert_eq!(in_form("v1", json!({ "note": "a" })), json!({ "message": "a" }));
        let event = json!({ "apiVersion": "v1", "kind": "Event", "message": "a" });
        let newer = json!({ "apiVersion": NEWER, "kind": "Event", "note": "a" });
        assert_eq!(in_form(NEWER, event), newer);
        assert_eq!(in_form("v1", json!([{ "op": "remove" }])), json!([{ "op": "remove" }]));
    }
}
