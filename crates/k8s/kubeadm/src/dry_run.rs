//! `--dry-run`: a client that prints its requests (`util/apiclient/dryrun.go`), and a temporary
//! directory for the files that would be written (`util/dryrun`).
//!
//! Reads go to the cluster if there is one. Writes are kept in memory, so that later steps see
//! them.

use std::cell::RefCell;
use std::collections::BTreeMap;

use apimachinery::status::Status;
use apimachinery::{ResourceExt, Value, yaml};
use client_go::Api;
use posix::Process;

use crate::config::merge;
use crate::context::{Context, KUBERNETES_DIR, MANIFESTS_DIR};
use crate::failure::Outcome;
use crate::kubelet;
use crate::manifests::CONTROL_PLANE;

/// The fake Node returned for an unknown node.
const NODE: &str = include_str!("data/dry-run-node.yaml");
const ABSENT: &str = "[dryrun] Real object does not exist. Attempting to";

/// A parsed API path.
#[derive(Debug, PartialEq, Eq)]
struct ApiPath<'p> {
    /// `core/v1`
    group_version: String,
    plural: &'p str,
    namespace: &'p str,
    /// Empty for a list.
    name: &'p str,
}

impl<'p> ApiPath<'p> {
    /// `None` for a non-resource path such as `/version`.
    fn parse(path: &'p str) -> Option<ApiPath<'p>> {
        let path = path.split('?').next().unwrap_or(path);
        let parts: Vec<&str> = path.trim_matches('/').split('/').collect();
        let (group_version, rest) = match &parts[..] {
            ["api", version, rest @ ..] => (format!("core/{version}"), rest),
            ["apis", group, version, rest @ ..] => (format!("{group}/{version}"), rest),
            _ => return None,
        };
        let (namespace, rest) = match rest {
            ["namespaces", namespace, rest @ ..] if !rest.is_empty() => (*namespace, rest),
            _ => ("", rest),
        };
        let (plural, name) = match rest {
            [plural] => (*plural, ""),
            [plural, name] => (*plural, *name),
            _ => return None,
        };
        Some(ApiPath { group_version, plural, namespace, name })
    }
}

fn not_found_error(place: &ApiPath<'_>) -> Status {
    Status::new(404, "NotFound", format!("{} \"{}\" not found", place.plural, place.name))
}

fn fake_node(name: &str) -> Value {
    let text = NODE.replace("$(NAME)", name);
    yaml::read(&text).expect("an object in this program is YAML")
}

pub(crate) struct DryRun {
    process: Process,
    /// The cluster that can be read, if there is one.
    api: Option<Api>,
    /// By path.
    written: RefCell<BTreeMap<String, Value>>,
}

impl DryRun {
    pub(crate) fn new(context: &Context, api: Option<Api>) -> DryRun {
        DryRun { process: context.process.clone(), api, written: RefCell::default() }
    }

    /// Ignores a closed stdout; the next step's output will detect it.
    async fn print(&self, text: String) {
        let _ = self.process.print(text + "\n").await;
    }

    async fn print_action(&self, verb: &str, place: &ApiPath<'_>, is_named: bool) {
        let ApiPath { group_version, plural, namespace, name } = place;
        self.print(format!(
            "[dryrun] Would perform action {verb} on resource \"{plural}\" in API group \
             \"{group_version}\""
        ))
        .await;
        if is_named {
            self.print(format!("[dryrun] Resource name \"{name}\", namespace \"{namespace}\""))
                .await;
        }
    }

    async fn print_object(&self, object: &Value) {
        self.print(format!("[dryrun] Attached object:\n{}", yaml::write(object))).await;
    }

    pub(crate) async fn get(&self, path: &str) -> Result<Value, Status> {
        let Some(place) = ApiPath::parse(path) else {
            let not_found =
                || Status::new(404, "NotFound", "the server could not find the resource");
            return match &self.api {
                Some(api) => api.get(path).await,
                None => Err(not_found()),
            };
        };
        let verb = if place.name.is_empty() { "LIST" } else { "GET" };
        self.print_action(verb, &place, !place.name.is_empty()).await;
        let is_node = place.plural == "nodes" && !place.name.is_empty();
        if let Some(api) = &self.api
            && let Ok(object) = api.get(path).await
        {
            self.print_object(&object).await;
            return Ok(object);
        }
        // Without a cluster, the expected absence of the node is not reported.
        if self.api.is_some() || !is_node {
            self.print(format!(
                "{ABSENT} {verb} from followup reactors or from the fake client tracker"
            ))
            .await;
        }
        if is_node {
            let node = fake_node(place.name);
            self.print_object(&node).await;
            return Ok(node);
        }
        let written = self.written.borrow();
        if !place.name.is_empty() {
            return written.get(path).cloned().ok_or_else(|| not_found_error(&place));
        }
        let below = format!("{}/", path.split('?').next().unwrap_or(path));
        let items = written.iter().filter(|(path, _)| path.starts_with(&below));
        let items: Vec<&Value> = items.map(|(_, object)| object).collect();
        Ok(serde_json::json!({ "items": items }))
    }

    pub(crate) async fn create(&self, path: &str, object: &Value) -> Result<Value, Status> {
        let Some(place) = ApiPath::parse(path) else { return Ok(object.clone()) };
        self.print_action("CREATE", &place, false).await;
        self.print_object(object).await;
        let name = object.name();
        let mut written = self.written.borrow_mut();
        match written.insert(format!("{path}/{name}"), object.clone()) {
            None => Ok(object.clone()),
            Some(_) => {
                let text = format!("{} \"{name}\" already exists", place.plural);
                Err(Status::new(409, "AlreadyExists", text))
            }
        }
    }

    pub(crate) async fn replace(&self, path: &str, object: &Value) -> Result<Value, Status> {
        if let Some(place) = ApiPath::parse(path) {
            self.print_action("UPDATE", &place, false).await;
            self.print_object(object).await;
        }
        self.written.borrow_mut().insert(path.into(), object.clone());
        Ok(object.clone())
    }

    pub(crate) async fn merge_patch(&self, path: &str, patch: &Value) -> Result<Value, Status> {
        let Some(place) = ApiPath::parse(path) else { return Ok(patch.clone()) };
        self.print_action("PATCH", &place, true).await;
        if place.plural == "nodes" {
            let node = fake_node(place.name);
            self.print_object(&node).await;
            return Ok(node);
        }
        let mut written = self.written.borrow_mut();
        let object = written.get_mut(path).ok_or_else(|| not_found_error(&place))?;
        merge(object, patch);
        Ok(object.clone())
    }

    pub(crate) async fn delete(&self, path: &str) -> Result<Value, Status> {
        let Some(place) = ApiPath::parse(path) else { return Ok(Value::Null) };
        self.print_action("DELETE", &place, true).await;
        self.written.borrow_mut().remove(path).ok_or_else(|| not_found_error(&place))
    }
}

/// Creates the dry-run directory, unless an environment variable names one.
pub(crate) async fn create_dir(context: &Context, variable: &str, name: &str) -> Outcome<String> {
    let env = context.process.env_texts();
    if let Some(dir) = env.get(variable).filter(|dir| !dir.is_empty()) {
        return Ok(dir.trim_end_matches('/').into());
    }
    let number = context.process.kernel.random_u64() % 10_000_000_000;
    let dir = format!("{KUBERNETES_DIR}/tmp/{name}{number}");
    context.make_dir(&dir, 0o700)?;
    let text = format!(
        "Using dry-run directory {dir}. To override it, set the environment variable {variable}"
    );
    context.warn("constants.go:617", &text).await?;
    Ok(dir)
}

/// Prints a file from the dry-run directory under the path that it would have.
pub(crate) async fn print_file(context: &Context, dir: &str, path: &str) -> Outcome {
    let name = path.rsplit('/').next().unwrap_or(path);
    let content = context.read_file(&format!("{dir}/{name}"))?;
    let content = String::from_utf8_lossy(&content);
    let text = format!("[dryrun] Would write file \"{path}\" with content:\n{content}");
    Ok(context.print(text).await?)
}

/// Manifests of the control plane, all but etcd's.
pub(crate) async fn print_manifests(context: &Context, dir: &str) -> Outcome {
    for name in CONTROL_PLANE {
        print_file(context, dir, &format!("{MANIFESTS_DIR}/{name}.yaml")).await?;
    }
    Ok(())
}

/// Prints the contents of the dry-run directory at the point where the kubelet would start.
pub(crate) async fn print_files(context: &Context, dir: &str, is_control_plane: bool) -> Outcome {
    let description = if is_control_plane {
        "certificates, kubeconfig files and control plane manifests"
    } else {
        "certificates and kubeconfig files"
    };
    let text = format!(
        "[dryrun] Wrote {description} to the \"{dir}\" directory\n\
         [dryrun] The certificates or kubeconfig files would not be printed due to their sensitive \
         nature\n\
         [dryrun] Please examine the \"{dir}\" directory for details about what would be written"
    );
    context.print_line(text).await?;
    if is_control_plane {
        print_manifests(context, dir).await?;
    }
    for name in [kubelet::CONFIGURATION, kubelet::ENV_FILE] {
        print_file(context, dir, &format!("{}/{name}", kubelet::DIR)).await?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_name_resources() {
        for (path, group_version, plural, namespace, name) in [
            ("/api/v1/nodes/a", "core/v1", "nodes", "", "a"),
            ("/api/v1/namespaces/a", "core/v1", "namespaces", "", "a"),
            ("/api/v1/namespaces/a/secrets?x=y", "core/v1", "secrets", "a", ""),
            ("/apis/apps/v1/namespaces/a/deployments/b", "apps/v1", "deployments", "a", "b"),
        ] {
            let group_version = group_version.to_string();
            let expected = ApiPath { group_version, plural, namespace, name };
            assert_eq!(ApiPath::parse(path), Some(expected), "{path}");
        }
        assert_eq!(ApiPath::parse("/version"), None);
    }
}
