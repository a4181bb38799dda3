//! A stub server for recorded kubectl sessions. It serves discovery and stores objects as given,
//! without etcd, defaults, validation or controllers. `POST /world` loads the objects of a list,
//! including their status.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use apimachinery::json::marshal;
use apimachinery::kinds;
use apimachinery::resources::{Resource, builtin, find_by_kind};
use apimachinery::selector::{Selector, fields};
use apimachinery::{ResourceExt, Value, patch, strategic};
use posix::{IncomingCall, Process, ToolResult};
use prost::Message;
use proto::http::{self, Response};
use proto::{Code, Status};
use serde_json::json;

use crate::request::{Request, Target};
use crate::responses::{
    Outcome, ResourceName, bad_request_error, error_response, json_response,
    method_not_allowed_error, text_response,
};
use crate::table::{set_at_path, value_at_path};

const PORT: u16 = 8080;

#[derive(Default)]
struct StubServer {
    objects: RefCell<BTreeMap<String, Value>>,
    revision: Cell<u64>,
}

pub(crate) async fn run(process: Process) -> ToolResult {
    let Ok(listener) = process.kernel.listen(&format!(":{PORT}")) else {
        return process.fail(1, format!("port {PORT} is taken")).await;
    };
    let world = Rc::new(StubServer::default());
    loop {
        serve(&world, listener.accept().await).await;
    }
}

async fn serve(world: &StubServer, caller: Box<dyn IncomingCall>) {
    if caller.method() != http::METHOD {
        // For example a TLS handshake; this server has no certificates.
        let text = format!("{} is not served here", caller.method());
        return caller.end(Err(Status::new(Code::Unimplemented, text)));
    }
    let is_stream = caller.request().is_none();
    let message = match caller.request() {
        Some(message) => Some(message.clone()),
        None => caller.next_message().await,
    };
    let Some(message) = message.and_then(|bytes| http::Request::decode(bytes).ok()) else { return };
    let mut response = world.handle(&Request::new(message));
    if is_stream {
        let body = std::mem::take(&mut response.body);
        caller.send(response.encode_to_vec().into());
        caller.send(body);
        return caller.end(Ok(bytes::Bytes::new()));
    }
    caller.end(Ok(response.encode_to_vec().into()));
}

fn resource_name(resource: &Resource) -> ResourceName {
    ResourceName {
        group: resource.group.clone(),
        plural: resource.plural.clone(),
        kind: resource.kind.clone(),
    }
}

impl StubServer {
    fn handle(&self, request: &Request) -> Response {
        if let Some(body) = handle_discovery(request) {
            return json_response(200, marshal(&body));
        }
        if request.path == "/world" {
            let list = request.json().unwrap_or_default();
            for object in list["items"].items() {
                self.put(object.clone());
            }
            return text_response(200, "");
        }
        let target = request.target();
        let resource = target.as_ref().and_then(|target| {
            let is_it = |it: &&Resource| {
                it.group == target.group
                    && it.version == target.version
                    && it.plural == target.plural
            };
            builtin().iter().find(is_it)
        });
        match (target, resource) {
            (Some(target), Some(resource)) => match self.handle_verb(request, &target, resource) {
                Ok(object) => json_response(200, marshal(&object)),
                Err(status) => error_response(&status),
            },
            _ => text_response(404, "404 page not found\n"),
        }
    }

    /// Stores an object under its URL path.
    fn put(&self, mut object: Value) -> Value {
        let resource = find_by_kind(object["apiVersion"].text(), object["kind"].text());
        let Some(resource) = resource else { return object };
        self.revision.set(self.revision.get() + 1);
        object["metadata"]["resourceVersion"] = self.revision.get().to_string().into();
        let meta = &object["metadata"];
        let path = resource.url_path(meta["namespace"].text(), meta["name"].text());
        self.objects.borrow_mut().insert(path, object.clone());
        object
    }

    fn handle_verb(
        &self,
        request: &Request,
        target: &Target,
        resource: &Resource,
    ) -> Outcome<Value> {
        let namespace = target.namespace.as_deref().unwrap_or_default();
        let Some(name) = &target.name else {
            return match request.method.as_str() {
                "GET" => self.list(request, namespace, resource),
                "POST" => {
                    let mut object = request.json()?;
                    if resource.namespaced {
                        object["metadata"]["namespace"] = namespace.into();
                    }
                    Ok(if request.is_dry_run() { object } else { self.put(object) })
                }
                _ => Err(method_not_allowed_error()),
            };
        };
        let path = resource.url_path(namespace, name);
        let existing = self.objects.borrow().get(&path).cloned();
        let existing = existing.ok_or_else(|| resource_name(resource).not_found_error(name))?;
        let is_scale = target.subresource.as_deref() == Some("scale");
        if is_scale && !resource.subresources.iter().any(|name| name == "scale") {
            return Err(crate::objects::resource_not_found_error());
        }
        let before = if is_scale { to_scale(&existing) } else { existing.clone() };
        let after = match request.method.as_str() {
            "GET" => return Ok(before),
            "DELETE" => {
                self.objects.borrow_mut().remove(&path);
                let details = json!({ "name": name, "kind": resource.plural, "uid": existing["metadata"]["uid"] });
                return Ok(json!({
                    "kind": "Status", "apiVersion": "v1", "metadata": {}, "status": "Success", "details": details,
                }));
            }
            "PUT" => request.json()?,
            "PATCH" => apply_patch(request, resource, &before)?,
            _ => return Err(method_not_allowed_error()),
        };
        if is_scale {
            let mut object = existing;
            set_at_path(&mut object, ".spec.replicas", after["spec"]["replicas"].clone());
            return Ok(to_scale(&self.put(object)));
        }
        Ok(if request.is_dry_run() { after } else { self.put(after) })
    }

    fn list(&self, request: &Request, namespace: &str, resource: &Resource) -> Outcome<Value> {
        let text = |name: &str| request.query(name).unwrap_or_default();
        let labels = Selector::parse(text("labelSelector")).map_err(bad_request_error)?;
        let fields = fields::Selector::parse(text("fieldSelector")).map_err(bad_request_error)?;
        let selected = |object: &&Value| {
            let field = |name: &str| match value_at_path(object, &format!(".{name}")) {
                Value::String(text) => text.clone(),
                Value::Null => String::new(),
                value => value.to_string(),
            };
            object["kind"] == resource.kind.as_str()
                && object["apiVersion"] == resource.api_version().as_str()
                && (namespace.is_empty() || object["metadata"]["namespace"] == namespace)
                && labels.matches(object.labels())
                && fields.matches(field)
        };
        let objects = self.objects.borrow();
        let items: Vec<Value> = objects.values().filter(selected).cloned().collect();
        Ok(json!({
            "apiVersion": resource.api_version(),
            "kind": format!("{}List", resource.kind),
            "metadata": { "resourceVersion": self.revision.get().to_string() },
            "items": items,
        }))
    }
}

fn apply_patch(request: &Request, resource: &Resource, before: &Value) -> Outcome<Value> {
    let body = request.json()?;
    let mut after = before.clone();
    match request.header("Content-Type") {
        "application/json-patch+json" => {
            patch::apply_json(&mut after, &body).map_err(bad_request_error)?
        }
        "application/strategic-merge-patch+json" => {
            let kind = kinds::find_kind(&resource.api_version(), &resource.kind);
            let kind = kind.ok_or_else(method_not_allowed_error)?;
            after = strategic::apply(kind, before, &body).map_err(bad_request_error)?;
        }
        _ => patch::apply_merge(&mut after, &body),
    }
    Ok(after)
}

fn to_scale(object: &Value) -> Value {
    json!({
        "kind": "Scale",
        "apiVersion": "autoscaling/v1",
        "metadata": object["metadata"],
        "spec": { "replicas": object["spec"]["replicas"] },
        "status": { "replicas": object["status"]["replicas"] },
    })
}

fn handle_discovery(request: &Request) -> Option<Value> {
    let parts: Vec<&str> = request.path.trim_matches('/').split('/').collect();
    let of = |group: &str, version: &str| {
        let own = builtin().iter().filter(|it| it.group == group && it.version == version);
        let entries = own.flat_map(|it| {
            let plain = json!({
                "name": it.plural, "singularName": it.singular, "namespaced": it.namespaced, "kind": it.kind,
                "verbs": it.verbs, "shortNames": it.short_names, "categories": it.categories,
            });
            let below = it.subresources.iter().map(|name| {
                json!({
                    "name": format!("{}/{name}", it.plural), "singularName": "", "namespaced": it.namespaced,
                    "kind": it.kind, "verbs": ["get", "patch", "update"],
                })
            });
            [plain].into_iter().chain(below).collect::<Vec<Value>>()
        });
        let version =
            if group.is_empty() { version.to_string() } else { format!("{group}/{version}") };
        let resources: Vec<Value> = entries.collect();
        json!({
            "kind": "APIResourceList", "apiVersion": "v1", "groupVersion": version, "resources": resources,
        })
    };
    Some(match parts[..] {
        ["api"] => json!({ "kind": "APIVersions", "versions": ["v1"] }),
        ["apis"] => {
            let mut groups: BTreeMap<&str, &str> = BTreeMap::new();
            for resource in builtin().iter().filter(|it| !it.group.is_empty()) {
                groups.entry(&resource.group).or_insert(&resource.version);
            }
            let group = |(name, version): (&str, &str)| {
                let version =
                    json!({ "groupVersion": format!("{name}/{version}"), "version": version });
                json!({ "name": name, "versions": [version], "preferredVersion": version })
            };
            let groups: Vec<Value> = groups.into_iter().map(group).collect();
            json!({ "kind": "APIGroupList", "apiVersion": "v1", "groups": groups })
        }
        ["api", version] => of("", version),
        ["apis", group, version] => of(group, version),
        ["version"] => json!({ "major": "1", "minor": "37", "gitVersion": "v1.37.2" }),
        _ => return None,
    })
}
