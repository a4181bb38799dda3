//! Resolves a command's target objects: from files, by name, or by resource type. Mirrors
//! cli-runtime's `resource.Builder`, including its errors.

use apimachinery::{ResourceExt, Value};
use proto::http::Header;

use crate::client::{Client, Failure, Request, Resource, encode_query};
use crate::context::Context;
use crate::failure::Outcome;
use crate::manifests::{self, Manifest};
use apimachinery::field_path::get_or_insert;

/// A target object and its location.
#[derive(Clone, Debug, Default)]
pub(crate) struct Target {
    pub(crate) resource: Resource,
    /// Empty for a cluster-scoped object.
    pub(crate) namespace: String,
    pub(crate) name: String,
    /// The file that names it.
    pub(crate) source: String,
    /// The object from the file or the server. Null until it has been read.
    pub(crate) object: Value,
}

impl Target {
    pub(crate) fn path(&self) -> String {
        self.resource.object_path(&self.namespace, &self.name)
    }

    /// Resource and name, for errors that do not include them.
    pub(crate) fn error_subject(&self) -> String {
        format!("{} {}", self.resource.full_name(), self.name)
    }

    pub(crate) fn get_request(&self) -> Request {
        Request::get(self.path()).with_subject(self.error_subject())
    }

    /// Fetches the object, or its `--subresource`. If the namespace does not exist either, reports
    /// that instead.
    pub(crate) async fn fetch(&self, context: &Context, headers: &[Header]) -> Outcome<Value> {
        let client = context.client().await?;
        let mut request = self.get_request();
        request.headers.extend_from_slice(headers);
        let subresource = context.flags.text("subresource");
        if !subresource.is_empty() {
            request.target = format!("{}/{subresource}", request.target);
        }
        let answer = client.fetch_object(request).await;
        match &answer {
            Err(failure)
                if failure.has_reason("NotFound")
                    && !["", "default"].contains(&self.namespace.as_str()) => {}
            _ => return answer,
        }
        let namespace = Request::get(format!("/api/v1/namespaces/{}", self.namespace));
        match client.fetch_object(namespace).await {
            Err(failure) if failure.has_reason("NotFound") => Err(failure),
            _ => answer,
        }
    }
}

/// The targets given on the command line.
pub(crate) enum TargetSelection {
    Files(Vec<Manifest>),
    /// All objects of these resources that match the selectors.
    Kinds(Vec<Resource>),
    Named(Vec<(Resource, String)>),
}

/// How a command interprets its arguments.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct ArgRules {
    /// A kind alone means all of its objects.
    pub(crate) allows_bare_kind: bool,
    /// Only one resource type is allowed.
    pub(crate) one_kind: bool,
    /// Manifests are validated as for a write.
    pub(crate) validates: bool,
}

pub(crate) const MISSING: &str = "You must provide one or more resources by argument or filename.\n\
Example resource specifications include:\n   '-f rsrc.yaml'\n   '--filename=rsrc.json'\n   '<resource> <name>'\n   \
'<resource>'";

pub(crate) async fn parse_selection(
    context: &Context,
    words: &[String],
    rules: ArgRules,
) -> Outcome<TargetSelection> {
    let flags = &context.flags;
    let selector = flags.text("selector").trim();
    let fields = flags.text("field-selector").trim();
    if manifests::are_given(context) {
        let files = manifests::read(context, rules.validates).await?;
        return match words {
            [] => Ok(TargetSelection::Files(files)),
            _ => Err("when paths, URLs, or stdin is provided as input, you may not specify resource arguments as well"
                .into()),
        };
    }
    let takes_all = flags.bool("all");
    if takes_all && !(selector.is_empty() && fields.is_empty()) {
        return Err("setting 'all' parameter but found a non empty selector. ".into());
    }
    let client = context.client().await?;
    if words.iter().any(|word| word.contains('/')) {
        if takes_all || !(selector.is_empty() && fields.is_empty()) {
            return Err(
                "selectors and the all flag cannot be used when passing resource/name arguments"
                    .into(),
            );
        }
        return parse_kind_name_pairs(context, client, words, rules).await;
    }
    let Some((kinds, names)) = split_kinds_and_names(words) else { return Err(MISSING.into()) };
    let kinds = expand_categories(context, client, &kinds).await?;
    let selects = takes_all || !selector.is_empty() || !fields.is_empty();
    if selects || names.is_empty() && rules.allows_bare_kind {
        if !names.is_empty() {
            return Err("name cannot be provided when a selector is specified".into());
        }
        if kinds.len() > 1 && rules.one_kind {
            return Err("you may only specify a single resource type".into());
        }
        let mut resources: Vec<Resource> = Vec::new();
        for kind in kinds {
            let resource = client.resource_by_name(context, &kind).await?;
            if !resources.contains(&resource) {
                resources.push(resource);
            }
        }
        return Ok(TargetSelection::Kinds(resources));
    }
    if names.is_empty() {
        for kind in kinds {
            client.resource_by_name(context, &kind).await?;
        }
        return Err("resource(s) were provided, but no name was specified".into());
    }
    let [kind] = &kinds[..] else { return Err("you must specify only one resource".into()) };
    let resource = client.resource_by_name(context, kind).await?;
    check_scope(context, &resource)?;
    Ok(TargetSelection::Named(names.iter().map(|name| (resource.clone(), name.clone())).collect()))
}

/// Splits `pods,svc a b` into resource types and names. Spaces around the commas are allowed.
fn split_kinds_and_names(words: &[String]) -> Option<(Vec<String>, &[String])> {
    let mut end = 1;
    while end < words.len() && (words[end - 1].ends_with(',') || words[end].starts_with(',')) {
        end += 1;
    }
    let kinds = words.get(..end)?.concat();
    let kinds = kinds.split(',').map(String::from).collect();
    Some((kinds, &words[end..]))
}

/// Replaces each category with its resources.
async fn expand_categories(
    context: &Context,
    client: &Client,
    kinds: &[String],
) -> Outcome<Vec<String>> {
    let discovery = client.discovery(context).await?;
    let mut expanded = Vec::new();
    for kind in kinds {
        match discovery.expand_category(kind) {
            members if members.is_empty() => expanded.push(kind.clone()),
            members => expanded.extend(members),
        }
    }
    Ok(expanded)
}

async fn parse_kind_name_pairs(
    context: &Context,
    client: &Client,
    words: &[String],
    rules: ArgRules,
) -> Outcome<TargetSelection> {
    let mut named: Vec<(Resource, String)> = Vec::new();
    for word in words {
        let Some((kind, name)) = word.split_once('/') else {
            return Err("there is no need to specify a resource type as a separate argument when passing arguments in \
                        resource/name form (e.g. 'kubectl get resource/<resource_name>' instead of 'kubectl get resource \
                        resource/<resource_name>'"
                .into());
        };
        if name.contains('/') {
            return Err("arguments in resource/name form may not have more than one slash".into());
        }
        if kind.is_empty() || name.is_empty() || kind.contains(',') {
            return Err(
                "arguments in resource/name form must have a single resource and name".into()
            );
        }
        let resource = client.resource_by_name(context, kind).await?;
        check_scope(context, &resource)?;
        if rules.one_kind && named.first().is_some_and(|(first, _)| *first != resource) {
            return Err("you may only specify a single resource type".into());
        }
        named.push((resource, name.to_string()));
    }
    Ok(TargetSelection::Named(named))
}

fn check_scope(context: &Context, resource: &Resource) -> Outcome {
    if resource.is_namespaced && context.flags.bool("all-namespaces") {
        Err("a resource cannot be retrieved by name across all namespaces".into())
    } else {
        Ok(())
    }
}

/// The objects found, any errors, and whether a single object was requested.
pub(crate) struct ResolvedTargets {
    pub(crate) targets: Vec<Target>,
    pub(crate) failures: Vec<Failure>,
    pub(crate) is_single: bool,
}

/// Resolves the target objects. Objects from files are returned as written, unless `fetches`
/// requests the server's version.
pub(crate) async fn find(
    context: &Context,
    rules: ArgRules,
    fetches: bool,
) -> Outcome<ResolvedTargets> {
    find_with_args(context, &context.args, rules, fetches).await
}

/// Like `find`, with explicit arguments.
pub(crate) async fn find_with_args(
    context: &Context,
    words: &[String],
    rules: ArgRules,
    fetches: bool,
) -> Outcome<ResolvedTargets> {
    let requested = parse_selection(context, words, rules).await?;
    let (namespace, is_explicit) = context.namespace()?;
    let mut found = ResolvedTargets { targets: Vec::new(), failures: Vec::new(), is_single: false };
    match requested {
        TargetSelection::Files(files) => {
            found.is_single = files.len() == 1 && !manifests::is_stream(context);
            for manifest in files {
                match resolve_manifest(context, manifest, &namespace, is_explicit).await {
                    Ok(target) => found.targets.push(target),
                    Err(failure) => found.failures.push(failure),
                }
            }
        }
        TargetSelection::Kinds(resources) => {
            for resource in resources {
                let scope = if context.flags.bool("all-namespaces") { "" } else { &namespace };
                match list(context, &resource, scope).await {
                    Ok(targets) => found.targets.extend(targets),
                    Err(failure) => found.failures.push(failure),
                }
            }
            return Ok(found);
        }
        TargetSelection::Named(named) => {
            found.is_single = named.len() == 1;
            found.targets.extend(named.into_iter().map(|(resource, name)| {
                let namespace =
                    if resource.is_namespaced { namespace.clone() } else { String::new() };
                Target { resource, namespace, name, ..Target::default() }
            }));
        }
    }
    if fetches {
        for mut target in std::mem::take(&mut found.targets) {
            match target.fetch(context, &[]).await {
                Ok(object) => {
                    target.object = object;
                    found.targets.push(target);
                }
                Err(failure) => found.failures.push(failure),
            }
        }
    }
    Ok(found)
}

/// Reads objects from files without discovery, for `--local`.
pub(crate) async fn find_local(context: &Context) -> Outcome<ResolvedTargets> {
    let files = manifests::read(context, false).await?;
    let targets: Vec<Target> = files
        .into_iter()
        .map(|Manifest { source, object }| {
            let text = |name: &str| object["metadata"][name].string();
            let name = text("name");
            let namespace = text("namespace");
            Target { resource: Resource::from_builtin(&object), namespace, name, source, object }
        })
        .collect();
    let is_single = targets.len() == 1 && !manifests::is_stream(context);
    Ok(ResolvedTargets { targets, failures: Vec::new(), is_single })
}

/// Resolves the resource and namespace of a manifest.
pub(crate) async fn resolve_manifest(
    context: &Context,
    manifest: Manifest,
    namespace: &str,
    is_explicit: bool,
) -> Outcome<Target> {
    let Manifest { source, mut object } = manifest;
    let client = context.client().await?;
    let name = object.name().to_string();
    let own = object.namespace().to_string();
    let Some(resource) = client.resource_for_object(context, &object).await? else {
        let kind = object["kind"].string();
        let version = object["apiVersion"].string();
        if (kind.as_str(), version.as_str()) == ("HorizontalPodAutoscaler", "autoscaling/v1") {
            return Err(Failure::Text(format!("{version} is not in this lab; autoscaling/v2 is")));
        }
        return Err(Failure::Text(format!(
            "resource mapping not found for name: \"{name}\" namespace: \"{own}\" from \"{source}\": no matches for kind \
             \"{kind}\" in version \"{version}\"\nensure CRDs are installed first"
        )));
    };
    context.record_change_cause(&mut object);
    if !resource.is_namespaced {
        return Ok(Target { resource, namespace: String::new(), name, source, object });
    }
    if is_explicit && !own.is_empty() && own != namespace {
        return Err(Failure::Text(format!(
            "the namespace from the provided object \"{own}\" does not match the namespace \"{namespace}\". You must pass \
             '--namespace={own}' to perform this operation."
        )));
    }
    let namespace = if own.is_empty() { namespace.to_string() } else { own };
    *get_or_insert(&mut object, &["metadata", "namespace"]) = namespace.as_str().into();
    Ok(Target { resource, namespace, name, source, object })
}

/// All objects of a resource that match the selectors.
pub(crate) async fn list(
    context: &Context,
    resource: &Resource,
    namespace: &str,
) -> Outcome<Vec<Target>> {
    let mut targets = Vec::new();
    for page in fetch_pages(context, resource, namespace, &[], Request::get).await? {
        let kind = page["kind"].text();
        let kind = kind.strip_suffix("List").unwrap_or(&resource.kind).to_string();
        for item in page["items"].items() {
            let mut object = item.clone();
            // List items have no `kind` or `apiVersion`.
            if object.is_object() && object["kind"].is_null() {
                object["kind"] = kind.as_str().into();
                object["apiVersion"] = resource.api_version().into();
            }
            let text = |name: &str| item["metadata"][name].string();
            let name = text("name");
            let namespace = text("namespace");
            let resource = resource.clone();
            let source = String::new();
            targets.push(Target { resource, namespace, name, source, object });
        }
    }
    Ok(targets)
}

/// Fetches a list in pages of `--chunk-size`.
pub(crate) async fn fetch_pages(
    context: &Context,
    resource: &Resource,
    namespace: &str,
    more: &[(&str, &str)],
    request: impl Fn(String) -> Request,
) -> Outcome<Vec<Value>> {
    let client = context.client().await?;
    let flags = &context.flags;
    let labels = flags.text("selector").trim();
    let fields = flags.text("field-selector").trim();
    let chunk = if flags.text("sort-by").is_empty() { flags.int("chunk-size") } else { 0 };
    let limit = if chunk > 0 { chunk.to_string() } else { String::new() };
    let mut pages = Vec::new();
    let mut token = String::new();
    loop {
        let mut pairs = vec![
            ("labelSelector", labels),
            ("fieldSelector", fields),
            ("limit", &limit),
            ("continue", &token),
        ];
        pairs.extend(more);
        let path = format!("{}{}", resource.path(namespace), encode_query(&pairs));
        let request = request(path).with_subject(resource.full_name());
        let page = client.fetch_object(request).await;
        let page = page.map_err(|failure| enhance_list_error(failure, resource, labels, fields))?;
        token = page["metadata"]["continue"].string();
        pages.push(page);
        if token.is_empty() {
            return Ok(pages);
        }
    }
}

/// `EnhanceListError`: adds the resource and selectors to the message.
fn enhance_list_error(
    failure: Failure,
    resource: &Resource,
    labels: &str,
    fields: &str,
) -> Failure {
    let Failure::Status(mut status) = failure else { return failure };
    if ["BadRequest", "NotFound"].contains(&status.reason.as_str()) {
        let subject = format!("{}, Resource={}", resource.api_version(), resource.name);
        let description = if labels.is_empty() && fields.is_empty() {
            format!("Unable to list \"{subject}\"")
        } else {
            format!(
                "Unable to find \"{subject}\" that match label selector \"{labels}\", field selector \"{fields}\""
            )
        };
        status.message = format!("{description}: {}", status.message);
    }
    Failure::Status(status)
}
