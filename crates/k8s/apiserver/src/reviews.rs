//! Review requests, which are not stored: `SelfSubjectAccessReview`, `SubjectAccessReview` and
//! `SelfSubjectReview` (`registry/authorization`, `registry/authentication`).
//!
//! Left out: listing a user's permissions (`kubectl auth can-i --list`).

use std::rc::Rc;

use apimachinery::json::marshal;
use apimachinery::{ResourceExt, Value};
use proto::http::Response;
use serde_json::json;

use crate::authz::{self, Attributes, AuthzTarget, User};
use crate::meta;
use crate::request::{Request, Target};
use crate::responses::{FieldError, Outcome, ResourceName, error_response, json_response};
use crate::serve::Server;

const ACCESS: &str = "/apis/authorization.k8s.io/v1/";

/// An answer, if the path is one of these.
pub(crate) async fn handle(server: &Rc<Server>, request: &Request) -> Option<Response> {
    if request.method != "POST" {
        return None;
    }
    let review = match request.path.as_str() {
        "/apis/authentication.k8s.io/v1/selfsubjectreviews" => {
            Ok(review_self_subject(server, &request.user))
        }
        path => match path.strip_prefix(ACCESS)? {
            "selfsubjectaccessreviews" => review_access(server, request, true).await,
            "subjectaccessreviews" => review_access(server, request, false).await,
            _ => return None,
        },
    };
    Some(match review {
        Ok(review) => json_response(201, marshal(&review)),
        Err(status) => error_response(&status),
    })
}

fn review_self_subject(server: &Rc<Server>, user: &User) -> Value {
    json!({
        "apiVersion": "authentication.k8s.io/v1",
        "kind": "SelfSubjectReview",
        "metadata": { "creationTimestamp": meta::now(&server.kernel) },
        "status": { "userInfo": { "username": user.name, "groups": user.groups } },
    })
}

async fn review_access(server: &Rc<Server>, request: &Request, of_self: bool) -> Outcome<Value> {
    let kind = if of_self { "SelfSubjectAccessReview" } else { "SubjectAccessReview" };
    let mut review = request.json_as(kind)?;
    let spec = &review["spec"];
    let some = |text: String| Some(text).filter(|text| !text.is_empty());
    let of_objects = &spec["resourceAttributes"];
    let of_paths = &spec["nonResourceAttributes"];
    if of_objects.is_null() == of_paths.is_null() {
        let why = "exactly one of nonResourceAttributes or resourceAttributes must be specified";
        let cause = FieldError::invalid("spec.resourceAttributes", "null", why);
        let group = "authorization.k8s.io".to_string();
        let named = ResourceName { group, plural: String::new(), kind: String::new() };
        return Err(named.invalid_error("", &[cause]));
    }
    let attributes = if of_objects.is_null() {
        Attributes {
            verb: of_paths["verb"].string(),
            target: AuthzTarget::Path(of_paths["path"].string()),
        }
    } else {
        let target = Target {
            group: of_objects["group"].string(),
            version: of_objects["version"].string(),
            namespace: some(of_objects["namespace"].string()),
            plural: of_objects["resource"].string(),
            name: some(of_objects["name"].string()),
            subresource: some(of_objects["subresource"].string()),
        };
        Attributes { verb: of_objects["verb"].string(), target: AuthzTarget::Objects(target) }
    };
    let groups = spec["groups"].items().iter();
    let groups = groups.filter_map(|group| group.as_str().map(String::from));
    let other = User { name: spec["user"].string(), groups: groups.collect() };
    let user = if of_self { &request.user } else { &other };
    let status = match authz::authorize(server, user, &attributes).await {
        Ok(reason) if reason.is_empty() => json!({ "allowed": true }),
        Ok(reason) => json!({ "allowed": true, "reason": reason }),
        Err(why) if why.is_empty() => json!({ "allowed": false }),
        Err(why) => json!({ "allowed": false, "reason": why }),
    };
    review["apiVersion"] = "authorization.k8s.io/v1".into();
    review["kind"] = kind.into();
    review["status"] = status;
    Ok(review)
}
