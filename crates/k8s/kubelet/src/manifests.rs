//! Static pods, one per file in a directory (`pkg/kubelet/config/file.go`, `common.go`).
//!
//! The directory is polled every second, whereas a real kubelet is notified at once. Every file
//! whose name does not begin with a dot is read, including forgotten backups. If two files define
//! the same pod, the last one changed wins until the next full scan, and then the last by name, so
//! a backup can revert an edit. If a file becomes invalid, its pod keeps running until the next
//! full scan.
//!
//! Unknown fields are ignored, as in the real kubelet's non-strict decoding: a misspelt `volumes`
//! only shows up as errors about the mounts.

mod validation;

use std::collections::BTreeMap;
use std::rc::Rc;

use apimachinery::json::marshal;
use apimachinery::kinds::{find_kind, to_typed};
use apimachinery::{ResourceExt, Value, pod_fields, yaml};
use posix::{Kind, Process, path};
use serde_json::json;
use sha2::{Digest, Sha256};

use crate::klog::log;

/// `--file-check-frequency`: the interval between full scans.
const RESCAN_US: u64 = 20_000_000;

/// A manifest's path, with its pod or the kubelet's error.
pub(crate) type ManifestFile = (String, Result<Rc<Value>, String>);

/// A file as it was read last.
struct Manifest {
    bytes: Vec<u8>,
    /// The error is the kubelet's.
    pod: Result<Rc<Value>, String>,
    /// The last good pod that was read of it, by namespace and name.
    known_as: Option<String>,
}

/// The state of the static pod directory.
#[derive(Default)]
pub(crate) struct Manifests {
    /// By path.
    files: BTreeMap<String, Manifest>,
    /// The pods to run, by namespace and name.
    pods: BTreeMap<String, Rc<Value>>,
    list_us: u64,
    /// The missing directory has already been logged.
    has_logged_missing: bool,
}

impl Manifests {
    /// Polls the directory for changes.
    pub(crate) async fn poll(&mut self, process: &Process, dir: &str, node: &str) {
        let files = process.files();
        let dir = process.absolute_path(dir);
        let is_missing = !files.is_dir(&dir);
        if is_missing && !self.has_logged_missing {
            let dir = dir.text();
            let why = format!("path does not exist, ignoring {dir}");
            let pairs = [("err", why.as_str()), ("path", &dir)];
            log(process, 'E', "file_linux.go:61", "Unable to read config path", &pairs).await;
        }
        self.has_logged_missing = is_missing;
        let mut existing = BTreeMap::new();
        for name in files.list(&dir).into_iter().flatten().filter(|name| !name.starts_with(b".")) {
            let path = path::join(&dir, &name);
            let Ok(Kind::File(file)) = files.kind(&path) else { continue };
            existing.insert(path.text().into_owned(), file.borrow().bytes.clone());
        }
        let pods = &mut self.pods;
        self.files.retain(|path, manifest| {
            let is_there = existing.contains_key(path);
            if !is_there && let Some(name) = &manifest.known_as {
                // Remove the pod until the next full scan, even if another file defines it.
                pods.remove(name);
            }
            is_there
        });
        let is_whole = process.kernel.now_us() >= self.list_us;
        for (path, bytes) in existing {
            let before = self.files.get(&path);
            if before.is_some_and(|before| before.bytes == bytes) {
                continue;
            }
            let pod = load_static_pod(&bytes, &path, node).map(Rc::new);
            for feature in pod.iter().flat_map(|pod| pod_fields::unsupported_features(pod)) {
                warn_unsupported(process, &path, &feature).await;
            }
            let known_as = match &pod {
                Ok(pod) => Some(full_name(pod)),
                Err(_) => before.and_then(|before| before.known_as.clone()),
            };
            match &pod {
                Ok(pod) => drop(self.pods.insert(full_name(pod), pod.clone())),
                Err(_) if is_whole => {}
                Err(why) => {
                    let why = format!("can't process config file \"{path}\": {why}");
                    let text = "Unable to process watch event";
                    log(process, 'E', "file.go:107", text, &[("err", &why)]).await;
                }
            }
            self.files.insert(path, Manifest { bytes, pod, known_as });
        }
        if is_whole {
            self.list_us = process.kernel.now_us() + RESCAN_US;
            self.rebuild_pods(process).await;
        }
    }

    /// Rebuilds the pods from all files, and logs each invalid one.
    async fn rebuild_pods(&mut self, process: &Process) {
        self.pods.clear();
        for (path, manifest) in &self.files {
            match &manifest.pod {
                Ok(pod) => drop(self.pods.insert(full_name(pod), pod.clone())),
                Err(why) => {
                    let pairs = [("err", why.as_str()), ("path", path)];
                    let text = "Could not process manifest file";
                    log(process, 'E', "file.go:186", text, &pairs).await;
                }
            }
        }
    }

    pub(crate) fn files(&self) -> Vec<ManifestFile> {
        self.files.iter().map(|(path, manifest)| (path.clone(), manifest.pod.clone())).collect()
    }

    pub(crate) fn pods(&self) -> Vec<Rc<Value>> {
        self.pods.values().cloned().collect()
    }
}

/// The pod of this name that a full scan of the directory would choose now.
pub(crate) fn pod_on_disk(process: &Process, dir: &str, node: &str, name: &str) -> Option<Value> {
    let dir = process.absolute_path(dir);
    let full_name = format!("{name}-{node}");
    let file_names = process.files().list(&dir).ok()?;
    file_names.iter().rev().filter(|file| !file.starts_with(b".")).find_map(|file| {
        let path = path::join(&dir, file);
        let bytes = process.files().read(&path).ok()?;
        // Parsing is slow, and goals are checked every second.
        let bytes = Some(bytes).filter(|bytes| String::from_utf8_lossy(bytes).contains(name))?;
        load_static_pod(&bytes, &path.text(), node).ok().filter(|pod| pod.name() == full_name)
    })
}

/// Reports an unsupported field on the console too, since no client gets a warning for a file.
async fn warn_unsupported(process: &Process, path: &str, feature: &str) {
    let text = format!("{feature} is not in this lab: it has no effect");
    log(process, 'W', "file.go:187", &text, &[("path", path)]).await;
    process.kernel.print(true, format!("Warning: {path}: {text}\n").as_bytes());
}

fn full_name(pod: &Value) -> String {
    format!("{}/{}", pod.namespace(), pod.name())
}

/// Parses a manifest and adds the kubelet's fields.
fn load_static_pod(bytes: &[u8], path: &str, node: &str) -> Result<Value, String> {
    let mut pod = parse(bytes)
        .map_err(|why| format!("{path}: couldn't parse as pod({why}), please check config file"))?;
    let Some(name) = pod["metadata"]["name"].as_str().filter(|name| !name.is_empty()) else {
        return Err("invalid pod: name is needed for the pod".into());
    };
    let name = format!("{name}-{node}");
    // Hash the parsed pod, so that comments and unknown fields do not change its UID.
    let digest =
        Sha256::digest([marshal(&pod).as_bytes(), path.as_bytes(), node.as_bytes()].concat());
    let uid: String = digest.iter().take(16).map(|byte| format!("{byte:02x}")).collect();
    let meta = &mut pod["metadata"];
    meta["name"] = name.into();
    if meta["namespace"].text().is_empty() {
        meta["namespace"] = "default".into();
    }
    meta["uid"] = uid.clone().into();
    if !meta["annotations"].is_object() {
        meta["annotations"] = json!({});
    }
    meta["annotations"]["kubernetes.io/config.hash"] = uid.into();
    meta["annotations"]["kubernetes.io/config.source"] = "file".into();
    let spec = &mut pod["spec"];
    spec["nodeName"] = node.into();
    // Static pods tolerate all `NoExecute` taints.
    spec["tolerations"] = json!([{ "effect": "NoExecute", "operator": "Exists" }]);
    for volume in spec.get_mut("volumes").and_then(Value::as_array_mut).into_iter().flatten() {
        if volume.as_object().is_some_and(|fields| fields.keys().all(|field| field == "name")) {
            volume["emptyDir"] = json!({});
        }
    }
    validation::validate(&pod)?;
    Ok(pod)
}

/// The error is the parser's.
fn parse(bytes: &[u8]) -> Result<Value, String> {
    let object = yaml::read_file(bytes)?;
    let no = |field: &str| Err(format!("Object '{field}' is missing in '{}'", marshal(&object)));
    match (object["apiVersion"].as_str(), object["kind"].as_str()) {
        (_, None) => no("Kind"),
        (None, _) => no("apiVersion"),
        (Some(version), Some(name)) => match find_kind(version, name) {
            Some(kind) if (version, name) == ("v1", "Pod") => to_typed(kind, &object),
            Some(_) => Err(format!("invalid pod: a {name} of {version}")),
            None => Err(format!(
                "no kind \"{name}\" is registered for version \"{version}\" in scheme \
                 \"pkg/api/legacyscheme/scheme.go:30\""
            )),
        },
    }
}

#[cfg(test)]
mod tests;
