//! Discovery, and routing from a request to its verb (`endpoints/installer.go`).

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use apimachinery::json::compact;
use apimachinery::resources::builtin;
use apimachinery::status::Status;
use apimachinery::{ResourceExt, Value};
use bytes::Bytes;
use executor::TaskId;
use golang::json::{Object, array, string};
use posix::{Caller, Kernel};
use prost::Message;
use proto::Code;
use proto::http::{self, Header, Response};
use sha2::{Digest, Sha256};

use crate::answer::{
    Outcome, json_body, list_text, method_not_allowed, refused, status_text, text_body,
};
use crate::audit::Origin;
use crate::authz::{self, Mode};
use crate::endings::TerminatingNamespaces;
use crate::etcd::Etcd;
use crate::health::{self, Health};
use crate::lists::{OUT_OF_TIME, Scope, wants_table};
use crate::nodes;
use crate::objects::{DeleteOptions, ObjectRef, name_of, resource_not_found};
use crate::openapi;
use crate::registry::{Registry, Resource, group_version};
use crate::request::{Request, Target};
use crate::secure_serving::{self, Entry};
use crate::table::{list_table, table};
use crate::tokens::{self, Signer};
use crate::{authn, components, events, left_out, metrics, reviews};

/// The state of an API server.
pub(crate) struct Server {
    pub(crate) kernel: Rc<dyn Kernel>,
    pub(crate) etcd: Etcd,
    /// `/registry`.
    pub(crate) prefix: String,
    pub(crate) registry: Registry,
    pub(crate) health: Health,
    /// The authorization modes.
    pub(crate) modes: RefCell<Vec<Mode>>,
    /// Gives out the tokens of service accounts.
    pub(crate) signer: Signer,
    pub(crate) ending_namespaces: TerminatingNamespaces,
    tasks: RefCell<Vec<TaskId>>,
}

impl Server {
    pub(crate) fn new(
        kernel: Rc<dyn Kernel>,
        etcd: Etcd,
        prefix: String,
        signer: Signer,
    ) -> Rc<Server> {
        let (registry, tasks) = (Registry::default(), RefCell::default());
        let health = Health::new(etcd.settings.health_us, etcd.settings.ready_us);
        let modes = RefCell::new(vec![Mode::AlwaysAllow]);
        let ending_namespaces = TerminatingNamespaces::default();
        Rc::new(Server {
            kernel,
            etcd,
            prefix,
            registry,
            health,
            modes,
            signer,
            ending_namespaces,
            tasks,
        })
    }

    /// Spawns a task that is cancelled when the server stops.
    pub(crate) fn spawn(&self, work: impl Future<Output = ()> + 'static) {
        let executor = self.kernel.executor();
        let mut tasks = self.tasks.borrow_mut();
        tasks.retain(|task| !executor.is_done(*task));
        tasks.push(self.kernel.spawn(work));
    }

    /// Starts a resource's watch cache on first use.
    pub(crate) fn follow(self: &Rc<Self>, resource: &Resource) {
        if resource.cache.is_new() {
            let (cache, server) = (resource.cache.clone(), self.clone());
            self.spawn(async move { cache.run(&server.etcd).await });
        }
    }

    /// Cancels all tasks. Pending requests get no response.
    pub(crate) fn end(&self) {
        let tasks = self.tasks.take();
        tasks.into_iter().for_each(|task| self.kernel.executor().kill(task));
    }
}

/// The head of a streamed response.
pub(crate) fn head(status: u32) -> Bytes {
    let headers = vec![Header::new("Content-Type", "application/json")];
    Response { status, headers, body: Bytes::new() }.encode_to_vec().into()
}

/// Serves one call that has passed the TLS layer.
pub(crate) async fn serve(server: Rc<Server>, caller: Box<dyn Caller>, entry: Entry) {
    if caller.method() != http::METHOD {
        let text = format!("{} is not served here", caller.method());
        return caller.end(Err(proto::Status::new(Code::Unimplemented, text)));
    }
    let asked_us = server.kernel.now_us();
    let message = match caller.request() {
        Some(request) => Some(request.clone()),
        None => caller.next().await,
    };
    let Some(message) = message.and_then(|bytes| http::Request::decode(bytes).ok()) else { return };
    let mut request = Request::new(message);
    match authn::identify(&server, entry, &request).await {
        Ok(user) => request.user = user,
        Err(status) => return secure_serving::answer(&*caller, &refused(&status)),
    }
    let origin = Origin::new(&request, caller.from(), asked_us, authn::skips_tokens(&server));
    server.etcd.audit.serve(&origin, respond(&server, caller, &request, &origin)).await;
}

async fn respond(
    server: &Rc<Server>,
    caller: Box<dyn Caller>,
    request: &Request,
    origin: &Rc<Origin>,
) {
    if let Some(target) = request.target().filter(nodes::concerns) {
        return nodes::serve(server, &*caller, request, &target).await;
    }
    if caller.request().is_some() {
        let response = answer(server, request).await;
        return caller.end(Ok(response.encode_to_vec().into()));
    }
    if request.is_set("watch")
        && let Some(target) = request.target()
        && let Some(resource) = server.registry.get(&target.group, &target.version, &target.plural)
    {
        server.follow(&resource);
        let scope = Scope { server, resource: &resource, namespace: target.namespace.as_deref() };
        let _watching = server.etcd.audit.watch(origin, scope.prefix());
        if let Err(status) = scope.watch(request, &*caller).await {
            caller.send(head(status.code.into()));
            caller.send(status_text(&status).into());
        }
        return caller.end(Ok(Bytes::new()));
    }
    let mut response = answer(server, request).await;
    let body = std::mem::take(&mut response.body);
    caller.send(response.encode_to_vec().into());
    caller.send(body);
    caller.end(Ok(Bytes::new()));
}

async fn answer(server: &Rc<Server>, request: &Request) -> Response {
    if let Some(response) = health::answer(server, request).await {
        return response;
    }
    if request.path == "/metrics" {
        return text_body(200, &metrics::text(server).await);
    }
    if let Some(response) = reviews::answer(server, request).await {
        return response;
    }
    if let Some(response) = own(server, request) {
        return response;
    }
    if let Some(status) = left_out::path(&request.path) {
        return refused(&status);
    }
    match events::older(request) {
        Some(Ok(older)) => return events::newer(Box::pin(answer(server, &older)).await),
        Some(Err(status)) => return refused(&status),
        None => {}
    }
    let Some(mut target) = request.target() else {
        return text_body(404, "404 page not found\n");
    };
    // Treat a `Binding` as the `binding` subresource of the pod it names.
    if (target.group.as_str(), target.plural.as_str()) == ("", "bindings")
        && let Ok(binding) = request.json()
    {
        target.name = binding["metadata"]["name"].as_str().map(String::from);
        (target.plural, target.subresource) = ("pods".into(), Some("binding".into()));
    }
    let Some(resource) = server.registry.get(&target.group, &target.version, &target.plural) else {
        return match known(server).iter().any(|it| is(it, &target)) {
            true => refused(&left_out::refusal(&target.plural)),
            false => text_body(404, "404 page not found\n"),
        };
    };
    let answered = match resource.named.kind.as_str() {
        "ComponentStatus" => components::answer(server, request, &target, &resource).await,
        _ => {
            server.follow(&resource);
            of_resource(server, request, &target, &resource).await
        }
    };
    match answered {
        Ok((status, body, mut warnings)) => {
            let old = DEPRECATED.iter().find(|(kind, _)| *kind == resource.named.kind);
            warnings.extend(old.map(|(_, text)| text.to_string()));
            let mut response = json_body(status, body);
            let warning = |text: &String| Header::new("Warning", format!("299 - {}", string(text)));
            response.headers.extend(warnings.iter().map(warning));
            response
        }
        Err(status) if status.message == OUT_OF_TIME => out_of_time(),
        Err(status) => refused(&status),
    }
}

/// Deprecated kinds and their warnings.
const DEPRECATED: [(&str, &str); 2] = [
    ("ComponentStatus", "v1 ComponentStatus is deprecated in v1.19+"),
    ("Endpoints", "v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice"),
];

/// Status, body and warnings.
pub(crate) type Answer = (u16, String, Vec<String>);

async fn of_resource(
    server: &Rc<Server>,
    request: &Request,
    target: &Target,
    resource: &Resource,
) -> Outcome<Answer> {
    let namespace = target.namespace.as_deref();
    if target.name.is_some() && resource.is_namespaced != namespace.is_some() {
        return Err(resource_not_found());
    }
    let scope = Scope { server, resource, namespace };
    let subresource = target.subresource.as_deref().unwrap_or_default();
    let is_served = match subresource {
        "" => true,
        "status" => resource.has_status,
        "scale" => resource.scale.is_some(),
        "binding" | "eviction" => resource.named.kind == "Pod",
        "approval" => resource.named.kind == "CertificateSigningRequest",
        "finalize" => resource.named.kind == "Namespace",
        "token" => resource.named.kind == "ServiceAccount",
        _ => false,
    };
    if !is_served {
        return Err(resource_not_found());
    }
    // An approval is a status update with separate permissions.
    let subresource = if subresource == "approval" { "status" } else { subresource };
    let place = |name| ObjectRef { server, resource, namespace, name, subresource };
    let before = target.name.as_deref().and_then(|name| resource.cache.get(&place(name).key()));
    let (status, object, mut warnings) = match (request.method.as_str(), target.name.as_deref()) {
        ("GET", Some(name)) => (200, place(name).get_for(request).await?, Vec::new()),
        ("GET", None) => {
            let (objects, meta) = scope.list(request).await?;
            return Ok((200, listed(server, request, resource, &objects, meta), Vec::new()));
        }
        ("POST", None) => {
            let body = request.json()?;
            let name = name_of(server, &body);
            let (object, warnings) = place(&name).create(request, body).await?;
            (201, object, warnings)
        }
        ("POST", Some(name)) if subresource == "binding" => {
            (201, place(name).bind(request, &request.json_as("Binding")?).await?, Vec::new())
        }
        ("POST", Some(name)) if subresource == "eviction" => {
            (201, place(name).evict(request).await?, Vec::new())
        }
        ("POST", Some(name)) if subresource == "token" => {
            (201, tokens::issue(&place(name), request).await?, Vec::new())
        }
        ("PUT", Some(name)) if subresource == "finalize" => {
            (200, place(name).finalize(request, &request.json_as("Namespace")?).await?, Vec::new())
        }
        ("PUT", Some(name)) => {
            let (object, warnings) = place(name).replace(request, request.json()?).await?;
            (200, object, warnings)
        }
        ("PATCH", Some(name)) => {
            let (object, warnings) = place(name).patch(request).await?;
            (200, object, warnings)
        }
        ("DELETE", Some(name)) if subresource.is_empty() => {
            let options = DeleteOptions::of(request)?;
            let left = if options.is_unsafe() {
                authz::admit_unsafe_delete(server, &request.user, target, &resource.named).await?;
                place(name).delete_corrupt(&options).await?
            } else {
                place(name).delete(&options).await?
            };
            (200, left, Vec::new())
        }
        ("DELETE", None) => {
            let options = DeleteOptions::of_collection(request)?;
            let (objects, meta) = scope.list(request).await?;
            for object in &objects {
                let text = |field: &str| object["metadata"][field].as_str().map(String::from);
                let (namespace, name) = (text("namespace"), text("name").unwrap_or_default());
                let place = ObjectRef {
                    server,
                    resource,
                    namespace: namespace.as_deref(),
                    name: &name,
                    subresource,
                };
                place.delete(&options).await?;
            }
            return Ok((200, listed(server, request, resource, &objects, meta), Vec::new()));
        }
        _ => return Err(method_not_allowed()),
    };
    if subresource.is_empty() && matches!(request.method.as_str(), "POST" | "PUT" | "PATCH") {
        let before = before.as_ref().and_then(|stored| stored.object.as_ref().ok());
        warnings.extend(left_out::warnings(resource, &object, before));
    }
    Ok((status, shown(server, request, resource, object), warnings))
}

/// The response when a request's `timeout` ends. It has no `kind`, so clients cannot decode it as a
/// Status.
fn out_of_time() -> Response {
    let status = Object::new()
        .raw("metadata", "{}")
        .string("status", "Failure")
        .string("message", OUT_OF_TIME)
        .string("reason", "Timeout")
        .number_or_none("code", 504);
    json_body(504, status.end())
}

/// One object, or a table with one row.
pub(crate) fn shown(
    server: &Server,
    request: &Request,
    resource: &Resource,
    object: Value,
) -> String {
    let is_scale = object["kind"] == "Scale";
    let is_own = object["kind"] == resource.named.kind.as_str();
    match wants_table(request).filter(|_| is_own || is_scale) {
        Some(include) if is_scale => {
            let meta =
                serde_json::json!({ "resourceVersion": object["metadata"]["resourceVersion"] });
            compact(&table(&Resource::of_scales(), &[object], meta, include, &server.kernel))
        }
        Some(include) => {
            let meta =
                serde_json::json!({ "resourceVersion": object["metadata"]["resourceVersion"] });
            compact(&table(resource, &[object], meta, include, &server.kernel))
        }
        None if object["kind"] == "Status" => success_text(&object),
        None if object["kind"] == "Scale" => scale_text(&object),
        None => compact(&object),
    }
}

/// The status of an ordinary deletion has no code.
fn success_text(object: &Value) -> String {
    let code = object["code"].as_u64().and_then(|code| code.try_into().ok()).unwrap_or(0);
    status_text(&Status { details: object.get("details").cloned(), ..Status::new(code, "", "") })
}

/// `Scale` in the order of its struct.
fn scale_text(scale: &Value) -> String {
    let mut meta = Object::new();
    for name in ["name", "namespace", "uid", "resourceVersion", "creationTimestamp"] {
        if let Some(value) = scale["metadata"].get(name) {
            meta = meta.raw(name, value);
        }
    }
    let status = Object::new()
        .raw("replicas", &scale["status"]["replicas"])
        .string_or_none("selector", scale["status"]["selector"].text());
    Object::new()
        .string("kind", "Scale")
        .string("apiVersion", "autoscaling/v1")
        .raw("metadata", meta.end())
        .raw("spec", &scale["spec"])
        .raw("status", status.end())
        .end()
}

pub(crate) fn listed(
    server: &Server,
    request: &Request,
    resource: &Resource,
    objects: &[Value],
    meta: Value,
) -> String {
    match wants_table(request) {
        Some(include) => compact(&list_table(resource, objects, meta, include, &server.kernel)),
        None => {
            let items = objects.iter().map(compact).collect();
            list_text(&resource.api_version(), &resource.list_kind, &compact(&meta), items)
        }
    }
}

/// Serves the version and discovery endpoints.
fn own(server: &Server, request: &Request) -> Option<Response> {
    let parts: Vec<&str> = request.path.trim_matches('/').split('/').collect();
    let body = match parts[..] {
        ["version"] => Object::new()
            .string("major", "1")
            .string("minor", "37")
            .string("gitVersion", VERSION)
            .string("platform", "linux/amd64")
            .end(),
        ["apis"] => Object::new()
            .string("kind", "APIGroupList")
            .string("apiVersion", "v1")
            .raw(
                "groups",
                array(groups(server).iter().map(|(name, all)| group(name, all, false)).collect()),
            )
            .end(),
        ["apis", name] => {
            let groups = groups(server);
            group(name, groups.get(name)?, true)
        }
        ["api"] if !server.registry.versions("", "pods").is_empty() => Object::new()
            .string("kind", "APIVersions")
            .raw("versions", array(vec![string("v1")]))
            .raw("serverAddressByClientCIDRs", "[]")
            .end(),
        ["openapi", "v3"] => compact(&openapi::index(server)),
        ["openapi", "v3", ref rest @ ..] => compact(&openapi::document(server, &rest.join("/"))?),
        ["apis", in_group, version] => resource_list(server, in_group, version)?,
        ["api", version] => resource_list(server, "", version)?,
        _ => return None,
    };
    Some(json_body(200, body))
}

/// All resources in discovery, including those that are not stored.
fn known(server: &Server) -> Vec<Rc<Resource>> {
    let mut all = server.registry.all();
    if !server.registry.versions("", "pods").is_empty() {
        let others =
            builtin().iter().filter(|it| it.directory.is_empty() || it.group == events::GROUP);
        let others = others.filter(|it| it.kind != "ComponentStatus");
        all.extend(others.map(|it| Rc::new(Resource::known(&server.prefix, it))));
        all.sort_by_key(|it| (it.named.group.clone(), it.version.clone(), it.named.plural.clone()));
    }
    all
}

fn is(resource: &Resource, target: &Target) -> bool {
    resource.named.group == target.group
        && resource.version == target.version
        && resource.named.plural == target.plural
}

/// The resources of a group in one version.
fn resource_list(server: &Server, in_group: &str, version: &str) -> Option<String> {
    let of = |it: &Rc<Resource>| it.named.group == in_group && it.version == version;
    let all: Vec<_> = known(server).into_iter().filter(of).collect();
    let list = Object::new()
        .string("kind", "APIResourceList")
        .string("apiVersion", "v1")
        .string("groupVersion", &group_version(in_group, version))
        .raw("resources", array(all.iter().flat_map(|resource| told(resource)).collect()));
    (!all.is_empty()).then(|| list.end())
}

const VERSION: &str = "v1.37.2";

/// Versions by group.
fn groups(server: &Server) -> BTreeMap<String, Vec<String>> {
    let mut groups: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for resource in known(server) {
        let versions = groups.entry(resource.named.group.clone()).or_default();
        if !versions.contains(&resource.version) {
            versions.push(resource.version.clone());
        }
    }
    groups.remove("");
    groups
}

fn group(name: &str, versions: &[String], is_alone: bool) -> String {
    let version = |version: &String| {
        Object::new()
            .string("groupVersion", &format!("{name}/{version}"))
            .string("version", version)
            .end()
    };
    let own = match is_alone {
        true => Object::new().string("kind", "APIGroup").string("apiVersion", "v1"),
        false => Object::new(),
    };
    let first = versions.first().map(version).unwrap_or_default();
    own.string("name", name)
        .raw("versions", array(versions.iter().map(version).collect()))
        .raw("preferredVersion", first)
        .end()
}

/// The discovery entries of a resource and its subresources.
fn told(resource: &Resource) -> Vec<String> {
    let Resource { named, .. } = resource;
    let strings = |texts: &[&str]| array(texts.iter().map(|text| string(text)).collect());
    let owned = |texts: &[String]| texts.iter().map(|text| string(text)).collect::<Vec<String>>();
    let all = ["delete", "deletecollection", "get", "list", "patch", "create", "update", "watch"];
    let verbs: &[&str] = match (named.kind.as_str(), resource.dir.is_empty()) {
        ("ComponentStatus", _) => &["get", "list"],
        (_, true) => &["create"],
        _ => &all,
    };
    // A resource that is not stored has no storage version hash.
    let version = match resource.dir.is_empty() {
        true => String::new(),
        false => golang::base64::encode_padded(&storage_version(resource).to_be_bytes()),
    };
    let mut told = vec![
        Object::new()
            .string("name", &named.plural)
            .string("singularName", &resource.singular)
            .raw("namespaced", resource.is_namespaced)
            .string("kind", &named.kind)
            .raw("verbs", strings(verbs))
            .array_or_none("shortNames", owned(&resource.short_names))
            .array_or_none("categories", owned(&resource.categories))
            .string_or_none("storageVersionHash", &version)
            .end(),
    ];
    let sub = |name: &str| {
        Object::new()
            .string("name", &format!("{}/{name}", named.plural))
            .string("singularName", "")
            .raw("namespaced", resource.is_namespaced)
    };
    let verbs = strings(&["get", "patch", "update"]);
    if named.kind == "Pod" {
        let get = strings(&["create", "get"]);
        for (name, kind, verbs) in [
            ("attach", "PodAttachOptions", &get),
            ("binding", "Binding", &strings(&["create"])),
            ("eviction", "Eviction", &strings(&["create"])),
            ("exec", "PodExecOptions", &get),
            ("log", "Pod", &strings(&["get"])),
        ] {
            let row = match name {
                "eviction" => sub(name).string("group", "policy").string("version", "v1"),
                _ => sub(name),
            };
            told.push(row.string("kind", kind).raw("verbs", verbs).end());
        }
    }
    if named.kind == "CertificateSigningRequest" {
        let verbs = strings(&["get", "patch", "update"]);
        told.push(sub("approval").string("kind", &named.kind).raw("verbs", verbs).end());
    }
    if named.kind == "ServiceAccount" {
        let token = sub("token").string("group", "authentication.k8s.io").string("version", "v1");
        told.push(token.string("kind", "TokenRequest").raw("verbs", strings(&["create"])).end());
    }
    if resource.has_status {
        told.push(sub("status").string("kind", &named.kind).raw("verbs", &verbs).end());
    }
    if resource.scale.is_some() {
        let scale = sub("scale").string("group", "autoscaling").string("version", "v1");
        told.push(scale.string("kind", "Scale").raw("verbs", &verbs).end());
    }
    told
}

/// `discovery.StorageVersionHash`: the first eight bytes of a SHA-256 over group, version and kind.
fn storage_version(resource: &Resource) -> u64 {
    let Resource { named, storage_version: version, .. } = resource;
    let digest = Sha256::digest(format!("{}/{version}/{}", named.group, named.kind));
    digest.iter().take(8).fold(0, |number, byte| number << 8 | u64::from(*byte))
}
