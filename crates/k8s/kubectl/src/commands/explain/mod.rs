//! `kubectl explain`: documents a kind's fields from the server's OpenAPI v3 documents
//! (`pkg/cmd/explain`, `pkg/explain/v2`). Left out: OpenAPI v2 (`-o plaintext-openapiv2`).

mod render;

use apimachinery::resources::find_by_kind;
use apimachinery::{ResourceExt, Value};

use crate::client::{Client, Request, Resource};
use crate::context::Context;
use crate::failure::{Failure, Outcome};
use render::{ExplainOptions, Schemas};

pub(super) async fn run(context: &Context) -> Outcome {
    let flags = &context.flags;
    let depth = flags.int("max-depth");
    let client = context.client().await?;
    let discovery = client.discover(context, 2).await?;
    let word = match &context.args[..] {
        [] => {
            return Err("You must specify the type of resource to explain. Use \"kubectl api-resources\" for a complete \
                        list of supported resources.\n"
                .into());
        }
        [word] => word.trim_end_matches('.'),
        _ => return Err("We accept only this format: explain RESOURCE\n".into()),
    };
    if depth < 0 {
        return Err("--max-depth must be non-negative".into());
    }
    if depth > 0 && !flags.bool("recursive") {
        return Err("--max-depth requires --recursive".into());
    }
    match flags.text("output") {
        "plaintext" => {}
        "plaintext-openapiv2" => {
            return Err(Failure::unsupported("explain -o plaintext-openapiv2"));
        }
        other => return Err(format!("unrecognized format: {other}").into()),
    }
    let (kind, fields) = word.split_once('.').unwrap_or((word, ""));
    let Some(mut resource) = discovery.find(kind).cloned() else {
        // kubectl prints this error without the `error: ` prefix.
        context.eprint(format!("the server doesn't have a resource type \"{kind}\"\n")).await?;
        return Err(Failure::Silent(1));
    };
    // The resource name may be followed by its group.
    let full = resource.full_name();
    let fields = match word.strip_prefix(&full) {
        Some(rest) if !resource.group.is_empty() => rest.trim_start_matches('.'),
        _ => fields,
    };
    let wanted = flags.text("api-version");
    if !wanted.is_empty() {
        let (group, version) = wanted.split_once('/').unwrap_or(("", wanted));
        (resource.group, resource.version) = (group.into(), version.into());
    }
    let document = fetch_openapi(client, &resource).await?;
    let options = ExplainOptions {
        fields: fields.split('.').filter(|field| !field.is_empty()).collect(),
        is_recursive: flags.bool("recursive"),
        depth,
    };
    let Some(kind) = kind_of(&document, &resource) else {
        let name = format!("{}, Resource={}", resource.api_version(), resource.name);
        return Err(format!("GVR ({name}) not found in OpenAPI schema").into());
    };
    let text = |name: &str| kind[name].text();
    let mut head = String::new();
    if !text("group").is_empty() {
        head = format!("GROUP:      {}\n", text("group"));
    }
    head.push_str(&format!("KIND:       {}\nVERSION:    {}\n\n", text("kind"), text("version")));
    context.print(head).await?;
    let is_built_in = find_by_kind(&resource.api_version(), text("kind")).is_some();
    let schemas = Schemas::from_document(&document, is_built_in);
    let Some(schema) = schemas.find_by_kind(kind) else {
        return Err(format!("GVK {kind} not found in OpenAPI schema").into());
    };
    match schemas.explain(schema, &options) {
        Some(text) => context.print(text + "\n").await,
        None => {
            let last = options.fields.last().copied().unwrap_or_default();
            Err(format!("field \"{last}\" does not exist").into())
        }
    }
}

/// The OpenAPI document of the resource's group version.
async fn fetch_openapi(client: &Client, resource: &Resource) -> Outcome<Value> {
    let paths = client.fetch_object(Request::get("/openapi/v3")).await?;
    let (root, group) = if resource.group.is_empty() {
        ("api", String::new())
    } else {
        ("apis", format!("{}/", resource.group))
    };
    let path = format!("{root}/{group}{}", resource.version);
    match paths["paths"][&path]["serverRelativeURL"].as_str() {
        Some(url) => client.fetch_object(Request::get(url)).await,
        None => {
            let Resource { name, group, version, .. } = resource;
            Err(format!("couldn't find resource for \"{group}/{version}, Resource={name}\"").into())
        }
    }
}

/// Group, version and kind of the objects at a resource's paths.
fn kind_of<'a>(document: &'a Value, resource: &Resource) -> Option<&'a Value> {
    let all = resource.path("");
    let root = all.strip_suffix(&resource.name)?;
    let inside = format!("{root}namespaces/{{namespace}}/{}", resource.name);
    let paths = [format!("{all}/{{name}}"), format!("{inside}/{{name}}"), inside, all];
    let methods = ["get", "post", "put", "patch", "delete"];
    let found = paths.iter().flat_map(|path| {
        methods.map(|method| &document["paths"][path][method]["x-kubernetes-group-version-kind"])
    });
    found.into_iter().find(|kind| kind.is_object())
}
