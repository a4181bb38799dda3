//! Discovery, and routing from a request to its verb (`endpoints/installer.go`).

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use apimachinery::json::marshal;
use apimachinery::resources::builtin;
use apimachinery::status::Status;
use apimachinery::{ResourceExt, Value};
use bytes::Bytes;
use executor::TaskId;
use golang::json::{Object, encode_array, encode_string};
use posix::{IncomingCall, Kernel};
use prost::Message;
use proto::Code;
use proto::http::{self, Header, Response};
use sha2::{Digest, Sha256};
use world_view::kubernetes::storage::Lookup;

use crate::audit::RequestOrigin;
use crate::authz::{self, Mode};
use crate::etcd::Etcd;
use crate::graceful_deletion::TerminatingNamespaces;
use crate::health::{self, Health};
use crate::kubelet_proxy;
use crate::lists::{ListScope, TIMEOUT_ERROR, wants_table};
use crate::objects::{DeleteOptions, ObjectRef, resolve_name, resource_not_found_error};
use crate::openapi;
use crate::registry::{Registry, Resource, group_version};
use crate::request::{Request, Target};
use crate::responses::{
    Outcome, error_response, json_response, method_not_allowed_error, serialise_list,
    serialise_status, text_response,
};
use crate::secure_serving::{self, TlsOutcome};
use crate::table::{list_table, object_table};
use crate::tokens::{self, Signer};
use crate::{authn, component_status, events, metrics, reviews, unsupported};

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
    /// The file of `--encryption-provider-config`.
    pub(crate) encryption_path: RefCell<Option<posix::ByteString>>,
    /// Gives out the tokens of service accounts.
    pub(crate) signer: Signer,
    pub(crate) terminating_namespaces: TerminatingNamespaces,
    tasks: RefCell<Vec<TaskId>>,
}

impl Server {
    pub(crate) fn new(
        kernel: Rc<dyn Kernel>,
        etcd: Etcd,
        prefix: String,
        signer: Signer,
    ) -> Rc<Server> {
        let registry = Registry::default();
        let tasks = RefCell::default();
        let health = Health::new(etcd.settings.health_us, etcd.settings.ready_us);
        let modes = RefCell::new(vec![Mode::AlwaysAllow]);
        let terminating_namespaces = TerminatingNamespaces::default();
        Rc::new(Server {
            kernel,
            etcd,
            prefix,
            registry,
            health,
            modes,
            encryption_path: RefCell::default(),
            signer,
            terminating_namespaces,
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
    pub(crate) fn start_cache(self: &Rc<Self>, resource: &Resource) {
        if resource.cache.try_mark_started() {
            let cache = resource.cache.clone();
            let server = self.clone();
            self.spawn(async move { cache.run(&server.etcd).await });
        }
    }

    /// Cancels all tasks. Pending requests get no response.
    pub(crate) fn shut_down(&self) {
        let tasks = self.tasks.take();
        tasks.into_iter().for_each(|task| self.kernel.executor().kill(task));
    }
}

/// The head of a streamed response.
pub(crate) fn stream_head(status: u32) -> Bytes {
    let headers = vec![Header::new("Content-Type", "application/json")];
    Response { status, headers, body: Bytes::new() }.encode_to_vec().into()
}

/// Serves one call that has passed the TLS layer.
pub(crate) async fn serve(server: Rc<Server>, caller: Box<dyn IncomingCall>, entry: TlsOutcome) {
    if caller.method() != http::METHOD {
        let text = format!("{} is not served here", caller.method());
        return caller.end(Err(proto::Status::new(Code::Unimplemented, text)));
    }
    let requested_us = server.kernel.now_us();
    let message = match caller.request() {
        Some(request) => Some(request.clone()),
        None => caller.next_message().await,
    };
    let Some(message) = message.and_then(|bytes| http::Request::decode(bytes).ok()) else { return };
    let mut request = Request::new(message);
    match authn::authenticate_and_authorize(&server, entry, &request).await {
        Ok(user) => request.user = user,
        Err(status) => return secure_serving::send_response(&*caller, &error_response(&status)),
    }
    let origin = RequestOrigin::new(
        &request,
        caller.peer_name(),
        requested_us,
        authn::accepts_any_token(&server),
    );
    server.etcd.audit.record_lookup(&origin, || describe_lookup(&server, &request));
    server.etcd.audit.run_attributed(&origin, respond(&server, caller, &request, &origin)).await;
}

fn describe_lookup(server: &Server, request: &Request) -> Option<Lookup> {
    let target = request.target()?;
    let resource = server.registry.get(&target.group, &target.version, &target.plural)?;
    let directory = format!("{}{}/", server.prefix, resource.dir);
    let namespace = target.namespace.filter(|_| resource.is_namespaced).map(|it| it + "/");
    // `kubectl wait` and `rollout status` list and watch one object.
    let selected = request.query("fieldSelector").and_then(|it| it.strip_prefix("metadata.name="));
    let name = target.name.as_deref().or(selected).unwrap_or_default();
    Some(Lookup {
        time_us: server.kernel.now_us(),
        machine: String::new(),
        method: request.method.clone(),
        key: [&*directory, &namespace.unwrap_or_default(), name].concat(),
        directory,
        has_selector: ["labelSelector", "fieldSelector"]
            .iter()
            .any(|it| request.query(it).is_some_and(|it| !it.is_empty()))
            && name.is_empty(),
    })
}

async fn respond(
    server: &Rc<Server>,
    caller: Box<dyn IncomingCall>,
    request: &Request,
    origin: &Rc<RequestOrigin>,
) {
    if let Some(target) = request.target().filter(kubelet_proxy::should_proxy) {
        return kubelet_proxy::serve(server, &*caller, request, &target).await;
    }
    if caller.request().is_some() {
        let response = route_request(server, request).await;
        return caller.end(Ok(response.encode_to_vec().into()));
    }
    if request.is_query_set("watch")
        && let Some(target) = request.target()
        && let Some(resource) = server.registry.get(&target.group, &target.version, &target.plural)
    {
        server.start_cache(&resource);
        let scope =
            ListScope { server, resource: &resource, namespace: target.namespace.as_deref() };
        let _watching = server.etcd.audit.track_watch(origin, scope.prefix());
        if let Err(status) = scope.watch(request, &*caller).await {
            caller.send(stream_head(status.code.into()));
            caller.send(serialise_status(&status).into());
        }
        return caller.end(Ok(Bytes::new()));
    }
    let mut response = route_request(server, request).await;
    let body = std::mem::take(&mut response.body);
    caller.send(response.encode_to_vec().into());
    caller.send(body);
    caller.end(Ok(Bytes::new()));
}

async fn route_request(server: &Rc<Server>, request: &Request) -> Response {
    if let Some(response) = health::handle(server, request).await {
        return response;
    }
    if request.path == "/metrics" {
        return text_response(200, &metrics::render(server).await);
    }
    if let Some(response) = reviews::handle(server, request).await {
        return response;
    }
    if let Some(response) = handle_discovery(server, request) {
        return response;
    }
    if let Some(status) = unsupported::path_error(&request.path) {
        return error_response(&status);
    }
    match events::request_to_core(request) {
        Some(Ok(older)) => {
            return events::response_from_core(Box::pin(route_request(server, &older)).await);
        }
        Some(Err(status)) => return error_response(&status),
        None => {}
    }
    let Some(mut target) = request.target() else {
        return text_response(404, "404 page not found\n");
    };
    // Treat a `Binding` as the `binding` subresource of the pod it names.
    if (target.group.as_str(), target.plural.as_str()) == ("", "bindings")
        && let Ok(binding) = request.json()
    {
        target.name = binding["metadata"]["name"].as_str().map(String::from);
        (target.plural, target.subresource) = ("pods".into(), Some("binding".into()));
    }
    let Some(resource) = server.registry.get(&target.group, &target.version, &target.plural) else {
        return if discovery_resources(server).iter().any(|it| matches_target(it, &target)) {
            error_response(&unsupported::not_implemented_error(&target.plural))
        } else {
            text_response(404, "404 page not found\n")
        };
    };
    let answered = match resource.name.kind.as_str() {
        "ComponentStatus" => component_status::handle(server, request, &target, &resource).await,
        _ => {
            server.start_cache(&resource);
            handle_resource(server, request, &target, &resource).await
        }
    };
    match answered {
        Ok((status, body, mut warnings)) => {
            let old = DEPRECATED.iter().find(|(kind, _)| *kind == resource.name.kind);
            warnings.extend(old.map(|(_, text)| text.to_string()));
            let mut response = json_response(status, body);
            let warning =
                |text: &String| Header::new("Warning", format!("299 - {}", encode_string(text)));
            response.headers.extend(warnings.iter().map(warning));
            response
        }
        Err(status) if status.message == TIMEOUT_ERROR => timeout_response(),
        Err(status) => error_response(&status),
    }
}

/// Deprecated kinds and their warnings.
const DEPRECATED: [(&str, &str); 2] = [
    ("ComponentStatus", "v1 ComponentStatus is deprecated in v1.19+"),
    ("Endpoints", "v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice"),
];

/// Status, body and warnings.
pub(crate) type ResourceResponse = (u16, String, Vec<String>);

async fn handle_resource(
    server: &Rc<Server>,
    request: &Request,
    target: &Target,
    resource: &Resource,
) -> Outcome<ResourceResponse> {
    let namespace = target.namespace.as_deref();
    if target.name.is_some() && resource.is_namespaced != namespace.is_some() {
        return Err(resource_not_found_error());
    }
    let scope = ListScope { server, resource, namespace };
    let subresource = target.subresource.as_deref().unwrap_or_default();
    let is_served = match subresource {
        "" => true,
        "status" => resource.has_status,
        "scale" => resource.scale.is_some(),
        "binding" | "eviction" => resource.name.kind == "Pod",
        "approval" => resource.name.kind == "CertificateSigningRequest",
        "finalize" => resource.name.kind == "Namespace",
        "token" => resource.name.kind == "ServiceAccount",
        _ => false,
    };
    if !is_served {
        return Err(resource_not_found_error());
    }
    // An approval is a status update with separate permissions.
    let subresource = if subresource == "approval" { "status" } else { subresource };
    let place = |name| ObjectRef { server, resource, namespace, name, subresource };
    let before = target.name.as_deref().and_then(|name| resource.cache.get(&place(name).key()));
    let (status, object, mut warnings) = match (request.method.as_str(), target.name.as_deref()) {
        ("GET", Some(name)) => (200, place(name).get_for_request(request).await?, Vec::new()),
        ("GET", None) => {
            let (objects, meta) = scope.list(request).await?;
            return Ok((200, render_list(server, request, resource, &objects, meta), Vec::new()));
        }
        ("POST", None) => {
            let body = request.json()?;
            let name = resolve_name(server, &body);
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
            let options = DeleteOptions::from_request(request)?;
            let left = if options.is_unsafe() {
                authz::authorize_unsafe_delete(server, &request.user, target, &resource.name)
                    .await?;
                place(name).delete_corrupt(&options).await?
            } else {
                place(name).delete(&options).await?
            };
            (200, left, Vec::new())
        }
        ("DELETE", None) => {
            let options = DeleteOptions::for_collection(request)?;
            let (objects, meta) = scope.list(request).await?;
            for object in &objects {
                let text = |field: &str| object["metadata"][field].as_str().map(String::from);
                let namespace = text("namespace");
                let name = text("name").unwrap_or_default();
                let place = ObjectRef {
                    server,
                    resource,
                    namespace: namespace.as_deref(),
                    name: &name,
                    subresource,
                };
                place.delete(&options).await?;
            }
            return Ok((200, render_list(server, request, resource, &objects, meta), Vec::new()));
        }
        _ => return Err(method_not_allowed_error()),
    };
    if subresource.is_empty() && matches!(request.method.as_str(), "POST" | "PUT" | "PATCH") {
        let before = before.as_ref().and_then(|stored| stored.object().as_ref().ok());
        warnings.extend(unsupported::warnings(resource, &object, before));
    }
    Ok((status, render_object(server, request, resource, object), warnings))
}

/// The response when a request's `timeout` ends. It has no `kind`, so clients cannot decode it as a
/// Status.
fn timeout_response() -> Response {
    let status = Object::new()
        .raw("metadata", "{}")
        .string("status", "Failure")
        .string("message", TIMEOUT_ERROR)
        .string("reason", "Timeout")
        .number_omit_empty("code", 504);
    json_response(504, status.finish())
}

/// One object, or a table with one row.
pub(crate) fn render_object(
    server: &Server,
    request: &Request,
    resource: &Resource,
    object: Value,
) -> String {
    let is_scale = object["kind"] == "Scale";
    let is_own = object["kind"] == resource.name.kind.as_str();
    match wants_table(request).filter(|_| is_own || is_scale) {
        Some(include) if is_scale => {
            let meta =
                serde_json::json!({ "resourceVersion": object["metadata"]["resourceVersion"] });
            marshal(&object_table(&Resource::for_scale(), &[object], meta, include, &server.kernel))
        }
        Some(include) => {
            let meta =
                serde_json::json!({ "resourceVersion": object["metadata"]["resourceVersion"] });
            marshal(&object_table(resource, &[object], meta, include, &server.kernel))
        }
        None if object["kind"] == "Status" => serialise_success(&object),
        None if object["kind"] == "Scale" => serialise_scale(&object),
        None => marshal(&object),
    }
}

/// The status of an ordinary deletion has no code.
fn serialise_success(object: &Value) -> String {
    let code = object["code"].as_u64().and_then(|code| code.try_into().ok()).unwrap_or(0);
    serialise_status(&Status {
        details: object.get("details").cloned(),
        ..Status::new(code, "", "")
    })
}

/// `Scale` in the order of its struct.
fn serialise_scale(scale: &Value) -> String {
    let mut meta = Object::new();
    for name in ["name", "namespace", "uid", "resourceVersion", "creationTimestamp"] {
        if let Some(value) = scale["metadata"].get(name) {
            meta = meta.raw(name, value);
        }
    }
    let status = Object::new()
        .raw("replicas", &scale["status"]["replicas"])
        .string_omit_empty("selector", scale["status"]["selector"].text());
    Object::new()
        .string("kind", "Scale")
        .string("apiVersion", "autoscaling/v1")
        .raw("metadata", meta.finish())
        .raw("spec", &scale["spec"])
        .raw("status", status.finish())
        .finish()
}

pub(crate) fn render_list(
    server: &Server,
    request: &Request,
    resource: &Resource,
    objects: &[Value],
    meta: Value,
) -> String {
    match wants_table(request) {
        Some(include) => marshal(&list_table(resource, objects, meta, include, &server.kernel)),
        None => {
            let items = objects.iter().map(marshal).collect();
            serialise_list(&resource.api_version(), &resource.list_kind, &marshal(&meta), items)
        }
    }
}

/// Serves the version and discovery endpoints.
fn handle_discovery(server: &Server, request: &Request) -> Option<Response> {
    let parts: Vec<&str> = request.path.trim_matches('/').split('/').collect();
    let body = match parts[..] {
        ["version"] => Object::new()
            .string("major", "1")
            .string("minor", "37")
            .string("gitVersion", VERSION)
            .string("platform", "linux/amd64")
            .finish(),
        ["apis"] => Object::new()
            .string("kind", "APIGroupList")
            .string("apiVersion", "v1")
            .raw(
                "groups",
                encode_array(
                    versions_by_group(server)
                        .iter()
                        .map(|(name, all)| serialise_group(name, all, false))
                        .collect(),
                ),
            )
            .finish(),
        ["apis", name] => {
            let groups = versions_by_group(server);
            serialise_group(name, groups.get(name)?, true)
        }
        ["api"] if !server.registry.versions("", "pods").is_empty() => Object::new()
            .string("kind", "APIVersions")
            .raw("versions", encode_array(vec![encode_string("v1")]))
            .raw("serverAddressByClientCIDRs", "[]")
            .finish(),
        ["openapi", "v3"] => marshal(&openapi::index(server)),
        ["openapi", "v3", ref rest @ ..] => marshal(&openapi::document(server, &rest.join("/"))?),
        ["apis", in_group, version] => resource_list(server, in_group, version)?,
        ["api", version] => resource_list(server, "", version)?,
        _ => return None,
    };
    Some(json_response(200, body))
}

/// All resources in discovery, including those that are not stored.
fn discovery_resources(server: &Server) -> Vec<Rc<Resource>> {
    let mut all = server.registry.all();
    if !server.registry.versions("", "pods").is_empty() {
        let others =
            builtin().iter().filter(|it| it.directory.is_empty() || it.group == events::GROUP);
        let others = others.filter(|it| it.kind != "ComponentStatus");
        all.extend(others.map(|it| Rc::new(Resource::for_discovery(&server.prefix, it))));
        all.sort_by_key(|it| (it.name.group.clone(), it.version.clone(), it.name.plural.clone()));
    }
    all
}

fn matches_target(resource: &Resource, target: &Target) -> bool {
    resource.name.group == target.group
        && resource.version == target.version
        && resource.name.plural == target.plural
}

/// The resources of a group in one version.
fn resource_list(server: &Server, in_group: &str, version: &str) -> Option<String> {
    let of = |it: &Rc<Resource>| it.name.group == in_group && it.version == version;
    let all: Vec<_> = discovery_resources(server).into_iter().filter(of).collect();
    let list = Object::new()
        .string("kind", "APIResourceList")
        .string("apiVersion", "v1")
        .string("groupVersion", &group_version(in_group, version))
        .raw(
            "resources",
            encode_array(all.iter().flat_map(|resource| discovery_entries(resource)).collect()),
        );
    (!all.is_empty()).then(|| list.finish())
}

const VERSION: &str = "v1.37.2";

/// Versions by group.
fn versions_by_group(server: &Server) -> BTreeMap<String, Vec<String>> {
    let mut groups: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for resource in discovery_resources(server) {
        let versions = groups.entry(resource.name.group.clone()).or_default();
        if !versions.contains(&resource.version) {
            versions.push(resource.version.clone());
        }
    }
    groups.remove("");
    groups
}

fn serialise_group(name: &str, versions: &[String], is_alone: bool) -> String {
    let version = |version: &String| {
        Object::new()
            .string("groupVersion", &format!("{name}/{version}"))
            .string("version", version)
            .finish()
    };
    let own = if is_alone {
        Object::new().string("kind", "APIGroup").string("apiVersion", "v1")
    } else {
        Object::new()
    };
    let first = versions.first().map(version).unwrap_or_default();
    own.string("name", name)
        .raw("versions", encode_array(versions.iter().map(version).collect()))
        .raw("preferredVersion", first)
        .finish()
}

/// The discovery entries of a resource and its subresources.
fn discovery_entries(resource: &Resource) -> Vec<String> {
    let Resource { name: named, .. } = resource;
    let strings =
        |texts: &[&str]| encode_array(texts.iter().map(|text| encode_string(text)).collect());
    let owned =
        |texts: &[String]| texts.iter().map(|text| encode_string(text)).collect::<Vec<String>>();
    let all = ["delete", "deletecollection", "get", "list", "patch", "create", "update", "watch"];
    let verbs: &[&str] = match (named.kind.as_str(), resource.dir.is_empty()) {
        ("ComponentStatus", _) => &["get", "list"],
        (_, true) => &["create"],
        _ => &all,
    };
    // A resource that is not stored has no storage version hash.
    let version = if resource.dir.is_empty() {
        String::new()
    } else {
        golang::base64::encode_padded(&storage_version_hash(resource).to_be_bytes())
    };
    let mut entries = vec![
        Object::new()
            .string("name", &named.plural)
            .string("singularName", &resource.singular)
            .raw("namespaced", resource.is_namespaced)
            .string("kind", &named.kind)
            .raw("verbs", strings(verbs))
            .array_omit_empty("shortNames", owned(&resource.short_names))
            .array_omit_empty("categories", owned(&resource.categories))
            .string_omit_empty("storageVersionHash", &version)
            .finish(),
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
            entries.push(row.string("kind", kind).raw("verbs", verbs).finish());
        }
    }
    if named.kind == "CertificateSigningRequest" {
        let verbs = strings(&["get", "patch", "update"]);
        entries.push(sub("approval").string("kind", &named.kind).raw("verbs", verbs).finish());
    }
    if named.kind == "ServiceAccount" {
        let token = sub("token").string("group", "authentication.k8s.io").string("version", "v1");
        entries
            .push(token.string("kind", "TokenRequest").raw("verbs", strings(&["create"])).finish());
    }
    if resource.has_status {
        entries.push(sub("status").string("kind", &named.kind).raw("verbs", &verbs).finish());
    }
    if resource.scale.is_some() {
        let scale = sub("scale").string("group", "autoscaling").string("version", "v1");
        entries.push(scale.string("kind", "Scale").raw("verbs", &verbs).finish());
    }
    entries
}

/// `discovery.StorageVersionHash`: the first eight bytes of a SHA-256 over group, version and kind.
fn storage_version_hash(resource: &Resource) -> u64 {
    let Resource { name, storage_version: version, .. } = resource;
    let digest = Sha256::digest(format!("{}/{version}/{}", name.group, name.kind));
    digest.iter().take(8).fold(0, |number, byte| number << 8 | u64::from(*byte))
}
