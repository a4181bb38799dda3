//! Serves `events.k8s.io` by converting to and from core `v1` events, the stored form
//! (`registry/core/event`). Both APIs show the same events. Left out: watching through
//! `events.k8s.io`.

use apimachinery::Value;
use apimachinery::json::marshal;
use apimachinery::protobuf::convert_event;
use apimachinery::status::Status;
use proto::http::Response;

use crate::request::Request;
use crate::responses::Outcome;

pub(crate) const GROUP: &str = "events.k8s.io";
const API_VERSION: &str = "events.k8s.io/v1";
const PATH: &str = "/apis/events.k8s.io/v1/";

/// Rewrites an `events.k8s.io` request for core `v1`. `None` for other requests.
pub(crate) fn request_to_core(request: &Request) -> Option<Outcome<Request>> {
    let rest = request.path.strip_prefix(PATH)?;
    if request.is_query_set("watch") {
        let why = "watching events.k8s.io is not in this lab; the events of v1 are the same";
        return Some(Err(Status::new(405, "MethodNotAllowed", why)));
    }
    let body = match request.body() {
        [] => Vec::new(),
        body => match serde_json::from_slice(body) {
            Ok(object) => marshal(&convert_to_version("v1", object)).into(),
            Err(_) => body.to_vec(),
        },
    };
    Some(Ok(request.with_path_and_body(&format!("/api/v1/{rest}"), body)))
}

/// An answer of the older form in the newer one. Tables are the same in both.
pub(crate) fn response_from_core(mut response: Response) -> Response {
    let Ok(mut body) = serde_json::from_slice::<Value>(&response.body) else { return response };
    match body["kind"].as_str() {
        Some("Event") => body = convert_to_version(API_VERSION, body),
        Some("EventList") => {
            body["apiVersion"] = API_VERSION.into();
            for item in body["items"].as_array_mut().into_iter().flatten() {
                *item = convert_to_version(API_VERSION, item.take());
            }
        }
        _ => return response,
    }
    response.body = marshal(&body).into();
    response
}

/// Converts an event. Patches and list items have no `kind`, and get none.
fn convert_to_version(api_version: &str, mut object: Value) -> Value {
    if !object.is_object() {
        return object;
    }
    let is_named = !object["kind"].is_null();
    object["kind"] = "Event".into();
    let mut object = convert_event(api_version, object);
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
        assert_eq!(convert_to_version("v1", json!({ "note": "a" })), json!({ "message": "a" }));
        let event = json!({ "apiVersion": "v1", "kind": "Event", "message": "a" });
        let newer = json!({ "apiVersion": API_VERSION, "kind": "Event", "note": "a" });
        assert_eq!(convert_to_version(API_VERSION, event), newer);
        assert_eq!(
            convert_to_version("v1", json!([{ "op": "remove" }])),
            json!([{ "op": "remove" }])
        );
    }
}
