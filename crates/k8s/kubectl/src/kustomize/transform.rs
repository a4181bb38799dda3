//! The transformers of a `kustomization.yaml`, applied in kustomize's order. Left out: affinity
//! selectors.

use apimachinery::selector::Selector;
use apimachinery::yaml::Documents;
use apimachinery::{ResourceExt, Value, kinds, patch, strategic};

use super::{Kustomization, Resource, parse_objects, string_list};
use crate::client::Resource as Kind;
use apimachinery::field_path::get_or_insert;

const WORKLOADS: [&str; 5] = ["Deployment", "ReplicaSet", "DaemonSet", "StatefulSet", "Job"];

impl Kustomization<'_> {
    pub(super) fn transform(&self, resources: &mut [Resource]) -> Result<(), String> {
        let wanted = &self.spec;
        let text = |name: &str| wanted[name].text();
        for file in string_list(&wanted["patchesStrategicMerge"]) {
            let bytes = if file.contains('\n') { file.into() } else { self.read_file(file)? };
            merge_patches(resources, &bytes)?;
        }
        for change in wanted["patches"].items() {
            self.apply_patch(resources, change)?;
        }
        if !text("namespace").is_empty() {
            resources.iter_mut().for_each(|one| set_namespace(one, text("namespace")));
        }
        let before = text("namePrefix");
        let after = text("nameSuffix");
        if !before.is_empty() || !after.is_empty() {
            let fixed = ["CustomResourceDefinition", "APIService", "Namespace"];
            for one in resources.iter_mut().filter(|one| !fixed.contains(&one.kind())) {
                one.rename(format!("{before}{}{after}", one.name()));
            }
        }
        for one in resources.iter_mut() {
            for labels in wanted["labels"].items() {
                let selects = labels["includeSelectors"] == true;
                let in_templates = selects || labels["includeTemplates"] == true;
                add_labels(one, &labels["pairs"], in_templates, selects);
            }
            add_labels(one, &wanted["commonLabels"], true, true);
            insert_pairs(
                &mut one.object,
                &["metadata", "annotations"],
                &wanted["commonAnnotations"],
            );
            for place in template_paths(one.kind()) {
                insert_pairs(
                    &mut one.object,
                    &[*place, &["metadata", "annotations"][..]].concat(),
                    &wanted["commonAnnotations"],
                );
            }
        }
        for change in wanted["patchesJson6902"].items() {
            self.apply_patch(resources, change)?;
        }
        for wanted in wanted["replicas"].items() {
            set_replicas(resources, wanted)?;
        }
        for wanted in wanted["images"].items() {
            resources.iter_mut().for_each(|one| set_images(&mut one.object, wanted));
        }
        Ok(())
    }

    fn apply_patch(&self, resources: &mut [Resource], change: &Value) -> Result<(), String> {
        let (bytes, source) = match (change["patch"].as_str(), change["path"].as_str()) {
            (Some(text), None) => {
                let text = text.trim();
                let quoted = golang::quote::quote(text.as_bytes());
                (text.as_bytes().to_vec(), format!("[patch: {quoted}]"))
            }
            (None, Some(path)) => {
                let bytes = self.read_file(path);
                let read_error =
                    |why| format!("failed to get the patch file from path({path}): {why}");
                (bytes.map_err(read_error)?, format!("[path: \"{path}\"]"))
            }
            _ => return Err("must specify one of patch and path".into()),
        };
        let text = String::from_utf8_lossy(&bytes);
        let parse_error = || format!("unable to parse SM or JSON patch from {source}");
        let first = Documents::new(&text).next().and_then(Result::ok).ok_or_else(parse_error)?;
        let target = &change["target"];
        if first.is_array() {
            if target.is_null() {
                return Err(format!("must specify a target for JSON patch {source}"));
            }
            for one in resources.iter_mut().filter(|one| is_target(one, target)) {
                patch::apply_json(&mut one.object, &first)?;
                record_name(one);
            }
            return Ok(());
        }
        if target.is_null() {
            return merge_patches(resources, &bytes);
        }
        for one in resources.iter_mut().filter(|one| is_target(one, target)) {
            // `target` selects the object, so the name in the patch is ignored.
            let mut change = first.clone();
            *get_or_insert(&mut change, &["metadata", "name"]) =
                one.object["metadata"]["name"].clone();
            merge_into(one, &change)?;
        }
        Ok(())
    }
}

/// Merges objects into those of the same kind and name.
fn merge_patches(resources: &mut [Resource], bytes: &[u8]) -> Result<(), String> {
    for change in parse_objects(bytes)? {
        let patch_resource = Resource::new(change);
        let is_it = |one: &&mut Resource| {
            one.kind() == patch_resource.kind()
                && one.names.iter().any(|name| name == patch_resource.name())
                && one.object["apiVersion"] == patch_resource.object["apiVersion"]
        };
        let Some(one) = resources.iter_mut().find(is_it) else {
            let id = patch_resource.id(patch_resource.name());
            return Err(format!(
                "no resource matches strategic merge patch \"{id}\": no matches for Id {id}; failed to find unique target for \
                 patch {id}"
            ));
        };
        let mut change = patch_resource.object;
        *get_or_insert(&mut change, &["metadata", "name"]) = one.object["metadata"]["name"].clone();
        merge_into(one, &change)?;
    }
    Ok(())
}

fn merge_into(one: &mut Resource, change: &Value) -> Result<(), String> {
    let known = kinds::find_kind(one.object["apiVersion"].text(), one.kind());
    match known {
        Some(kind) => one.object = strategic::apply(kind, &one.object, change)?,
        None => patch::apply_merge(&mut one.object, change),
    }
    Ok(())
}

/// Records the current name, in case a patch renamed the object.
fn record_name(one: &mut Resource) {
    let name = one.name().to_string();
    if !one.names.contains(&name) {
        one.names.push(name);
    }
}

fn is_target(one: &Resource, target: &Value) -> bool {
    let kind = Kind::from_builtin(&one.object);
    let fits = |field: &str, values: &[&str]| match target[field].as_str() {
        None | Some("") => true,
        Some(wanted) => values.iter().any(|value| {
            posix::regex::is_match(&format!("^({wanted})$"), value).unwrap_or_default()
        }),
    };
    let selects = |field: &str, of: &Value| {
        let selector = Selector::parse(target[field].text());
        selector.is_ok_and(|selector| selector.matches(of))
    };
    let names: Vec<&str> = one.names.iter().map(String::as_str).collect();
    let namespace = if one.namespace().is_empty() { "default" } else { one.namespace() };
    fits("kind", &[&kind.kind])
        && fits("group", &[&kind.group])
        && fits("version", &[&kind.version])
        && fits("name", &names)
        && fits("namespace", &[namespace])
        && selects("labelSelector", one.object.labels())
        && selects("annotationSelector", one.object.annotations())
}

fn set_namespace(one: &mut Resource, namespace: &str) {
    if one.kind() == "Namespace" {
        one.rename(namespace.into());
        return;
    }
    if Kind::from_builtin(&one.object).is_namespaced {
        *get_or_insert(&mut one.object, &["metadata", "namespace"]) = namespace.into();
    }
    if ["RoleBinding", "ClusterRoleBinding"].contains(&one.kind()) {
        for subject in items_mut(&mut one.object, "/subjects") {
            if subject["kind"] == "ServiceAccount" && subject["name"] == "default" {
                subject["namespace"] = namespace.into();
            }
        }
    }
}

/// The paths of a kind's pod and job templates.
fn template_paths(kind: &str) -> &'static [&'static [&'static str]] {
    match kind {
        "CronJob" => &[&["spec", "jobTemplate"], &["spec", "jobTemplate", "spec", "template"]],
        "ReplicationController" => &[&["spec", "template"]],
        _ if WORKLOADS.contains(&kind) => &[&["spec", "template"]],
        _ => &[],
    }
}

fn add_labels(one: &mut Resource, labels: &Value, in_templates: bool, selects: bool) {
    let kind = one.kind().to_string();
    insert_pairs(&mut one.object, &["metadata", "labels"], labels);
    if in_templates {
        for place in template_paths(&kind) {
            insert_pairs(&mut one.object, &[*place, &["metadata", "labels"][..]].concat(), labels);
        }
        for claim in items_mut(&mut one.object, "/spec/volumeClaimTemplates") {
            insert_pairs(claim, &["metadata", "labels"], labels);
        }
    }
    if !selects {
        return;
    }
    match kind.as_str() {
        "Service" | "ReplicationController" => {
            insert_pairs(&mut one.object, &["spec", "selector"], labels)
        }
        "Deployment" | "ReplicaSet" | "DaemonSet" | "StatefulSet" => {
            insert_pairs(&mut one.object, &["spec", "selector", "matchLabels"], labels);
        }
        "Job" | "PodDisruptionBudget" | "NetworkPolicy" => {
            let field = if kind == "NetworkPolicy" { "podSelector" } else { "selector" };
            if one.object["spec"][field]["matchLabels"].is_object() {
                insert_pairs(&mut one.object, &["spec", field, "matchLabels"], labels);
            }
        }
        _ => {}
    }
}

fn items_mut<'a>(object: &'a mut Value, place: &str) -> impl Iterator<Item = &'a mut Value> {
    object.pointer_mut(place).and_then(Value::as_array_mut).into_iter().flatten()
}

/// Adds pairs to the map at `path`, creating it if necessary.
fn insert_pairs(object: &mut Value, path: &[&str], pairs: &Value) {
    let Some(pairs) = pairs.as_object().filter(|pairs| !pairs.is_empty()) else { return };
    let place = get_or_insert(object, path);
    for (name, value) in pairs {
        *get_or_insert(place, &[name]) = value.clone();
    }
}

fn set_replicas(resources: &mut [Resource], wanted: &Value) -> Result<(), String> {
    let name = wanted["name"].text();
    let kinds = ["Deployment", "ReplicationController", "ReplicaSet", "StatefulSet"];
    let mut is_found = false;
    for one in resources.iter_mut().filter(|one| kinds.contains(&one.kind())) {
        if one.names.iter().any(|other| other == name) {
            *get_or_insert(&mut one.object, &["spec", "replicas"]) = wanted["count"].clone();
            is_found = true;
        }
    }
    if is_found {
        return Ok(());
    }
    let kinds = kinds.map(|kind| format!("{kind}.[noVer].[noGrp]")).join(" ");
    Err(format!(
        "resource with name {name} does not match a config with the following GVK [{kinds}]"
    ))
}

/// Changes the images of all containers below a value.
fn set_images(value: &mut Value, wanted: &Value) {
    match value {
        Value::Object(fields) => {
            for (name, value) in fields {
                if let ("containers" | "initContainers", Some(containers)) =
                    (name.as_str(), value.as_array_mut())
                {
                    for container in containers {
                        if let Some(image) =
                            container["image"].as_str().and_then(|old| rewrite_image(old, wanted))
                        {
                            container["image"] = image.into();
                        }
                    }
                    continue;
                }
                set_images(value, wanted);
            }
        }
        Value::Array(items) => items.iter_mut().for_each(|item| set_images(item, wanted)),
        _ => {}
    }
}

fn rewrite_image(old: &str, wanted: &Value) -> Option<String> {
    let text = |name: &str| wanted[name].as_str().filter(|text| !text.is_empty());
    let (rest, digest) =
        old.split_once('@').map_or((old, None), |(rest, digest)| (rest, Some(digest)));
    // A colon before a slash starts a port, not a tag.
    let (name, tag) = match rest.rsplit_once(':') {
        Some((name, tag)) if !tag.contains('/') => (name, Some(tag)),
        _ => (rest, None),
    };
    if text("name") != Some(name) {
        return None;
    }
    let (tag, digest) = match (text("newTag"), text("digest")) {
        (None, None) => (tag, digest),
        new => new,
    };
    let tag = tag.map(|tag| format!(":{tag}")).unwrap_or_default();
    let digest = digest.map(|digest| format!("@{digest}")).unwrap_or_default();
    Some(format!("{}{tag}{digest}", text("newName").unwrap_or(name)))
}
