//! Kustomize (`kustomize/api`): builds the objects of a directory with a `kustomization.yaml`.
//!
//! [`Kustomization`] is one such directory. Its objects pass through the transformers in
//! [`transform`], and finally [`names`] updates name references. Rejected with an error:
//! components, replacements, variables, Helm charts, plugins, remote bases.

mod generate;
mod names;
mod transform;

use apimachinery::yaml::Documents;
use apimachinery::{ResourceExt, Value};
use posix::{Process, path};

use crate::client::Resource as Kind;
use apimachinery::field_path::get_or_insert;

/// An object being built.
#[derive(Clone, Debug)]
struct Resource {
    object: Value,
    /// Every name it has had, starting with the original.
    names: Vec<String>,
    /// Whether its name gets a content hash suffix.
    has_hash: bool,
}

impl Resource {
    fn new(object: Value) -> Resource {
        let name = object.name().to_string();
        Resource { object, names: vec![name], has_hash: false }
    }

    fn name(&self) -> &str {
        self.object.name()
    }

    fn namespace(&self) -> &str {
        self.object.namespace()
    }

    fn kind(&self) -> &str {
        self.object["kind"].text()
    }

    fn rename(&mut self, name: String) {
        self.names.push(name.clone());
        *get_or_insert(&mut self.object, &["metadata", "name"]) = name.into();
    }

    /// Kustomize's resource ID: `Deployment.v1.apps/web.[noNs]`.
    fn id(&self, name: &str) -> String {
        let or =
            |text: &str, other: &str| if text.is_empty() { other.into() } else { text.to_string() };
        let kind = Kind::from_builtin(&self.object);
        let group = or(&kind.group, "[noGrp]");
        let namespace = or(self.namespace(), "[noNs]");
        format!("{}.{}.{group}/{name}.{namespace}", kind.kind, kind.version)
    }
}

/// The built objects, and warnings about the `kustomization.yaml`.
pub(crate) struct BuildOutput {
    pub(crate) objects: Vec<Value>,
    pub(crate) warnings: Vec<String>,
}

pub(crate) fn build(process: &Process, dir: &str) -> Result<BuildOutput, String> {
    let root = process.absolute_path(dir).to_string();
    check_is_dir(process, dir, &root).map_err(|why| format!("must build at directory: {why}"))?;
    let mut warnings = Vec::new();
    let mut resources = Kustomization::load(process, root, &mut warnings)?.build(&mut warnings)?;
    names::finish_build(&mut resources);
    Ok(BuildOutput {
        objects: resources.into_iter().map(|resource| resource.object).collect(),
        warnings,
    })
}

/// Checks that `full` is a directory. `given` is the path as the user wrote it.
fn check_is_dir(process: &Process, given: &str, full: &str) -> Result<(), String> {
    let files = process.files();
    if !files.exists(full.as_bytes()) {
        let why = format!("lstat {full}: no such file or directory");
        return Err(format!("not a valid directory: evalsymlink failure on '{given}' : {why}"));
    }
    if files.is_dir(full.as_bytes()) {
        Ok(())
    } else {
        Err(format!("'{given}': file is not directory"))
    }
}

const FILE_NAMES: [&str; 3] = ["kustomization.yaml", "kustomization.yml", "Kustomization"];
const FIELDS: &[&str] = &[
    "apiVersion",
    "kind",
    "metadata",
    "namePrefix",
    "nameSuffix",
    "namespace",
    "commonLabels",
    "labels",
    "commonAnnotations",
    "patchesStrategicMerge",
    "patchesJson6902",
    "patches",
    "images",
    "replicas",
    "resources",
    "bases",
    "configMapGenerator",
    "secretGenerator",
    "generatorOptions",
];
const UNSUPPORTED: &[&str] = &[
    "openapi",
    "imageTags",
    "replacements",
    "vars",
    "sortOptions",
    "components",
    "crds",
    "helmGlobals",
    "helmCharts",
    "helmChartInflationGenerator",
    "configurations",
    "generators",
    "transformers",
    "validators",
    "buildMetadata",
];
/// Deprecated fields and their replacements.
const DEPRECATED: [(&str, &str); 4] = [
    ("bases", "resources"),
    ("commonLabels", "labels"),
    ("patchesJson6902", "patches"),
    ("patchesStrategicMerge", "patches"),
];

/// A directory and its parsed `kustomization.yaml`.
struct Kustomization<'a> {
    process: &'a Process,
    root: String,
    spec: Value,
}

impl<'a> Kustomization<'a> {
    fn load(
        process: &'a Process,
        root: String,
        warnings: &mut Vec<String>,
    ) -> Result<Kustomization<'a>, String> {
        let read = |name: &&str| process.files().read(&path::join(&root, name)).ok();
        let mut found = FILE_NAMES.iter().filter_map(read);
        let Some(bytes) = found.next() else {
            return Err(format!(
                "unable to find one of 'kustomization.yaml', 'kustomization.yml' or 'Kustomization' in directory '{root}'"
            ));
        };
        if found.next().is_some() {
            return Err(format!("Found multiple kustomization files under: {root}\n"));
        }
        let text = String::from_utf8_lossy(&bytes);
        let spec = Documents::new(&text).next().unwrap_or(Ok(Value::Null));
        let spec = spec.map_err(|why| format!("invalid Kustomization: {why}"))?;
        let fields = spec.as_object().cloned().unwrap_or_default();
        for name in fields.keys() {
            if UNSUPPORTED.contains(&name.as_str()) {
                return Err(format!("kustomize's {name} is not in this lab"));
            }
            if !FIELDS.contains(&name.as_str()) {
                return Err(format!("invalid Kustomization: json: unknown field \"{name}\""));
            }
        }
        if fields.keys().all(|name| ["apiVersion", "kind"].contains(&name.as_str())) {
            return Err("kustomization.yaml is empty".into());
        }
        for (old, new) in DEPRECATED {
            if fields.contains_key(old) {
                warnings.push(format!(
                    "# Warning: '{old}' is deprecated. Please use '{new}' instead. Run 'kustomize edit fix' to update your \
                     Kustomization automatically."
                ));
            }
        }
        Ok(Kustomization { process, root, spec })
    }

    fn build(&self, warnings: &mut Vec<String>) -> Result<Vec<Resource>, String> {
        let mut resources = Vec::new();
        for name in string_list(&self.spec["resources"]).chain(string_list(&self.spec["bases"])) {
            self.add_resources(name, &mut resources, warnings)
                .map_err(|why| format!("accumulating resources: {why}"))?;
        }
        self.run_generators(&mut resources)?;
        self.transform(&mut resources)?;
        // `$patch: delete` leaves an empty object.
        resources.retain(|one| one.object.as_object().is_some_and(|fields| !fields.is_empty()));
        Ok(resources)
    }

    /// Adds the objects of a file, or the build output of another directory.
    fn add_resources(
        &self,
        name: &str,
        resources: &mut Vec<Resource>,
        warnings: &mut Vec<String>,
    ) -> Result<(), String> {
        if name.contains("://") || name.starts_with("github.com/") {
            return Err(format!("{name} is elsewhere, which is not in this lab"));
        }
        let full = path::normalise(self.root.as_bytes(), name).to_string();
        let file = match self.read_file(name) {
            Ok(bytes) => {
                let objects = parse_objects(&bytes)
                    .map_err(|why| format!("accumulating resources from '{name}': {why}"))?;
                match append_resources(resources, objects.into_iter().map(Resource::new).collect())
                {
                    Ok(()) => return Ok(()),
                    Err(why) => format!("merging resources from '{name}': {why}"),
                }
            }
            Err(why) => format!("accumulating resources from '{name}': {why}"),
        };
        let below = || {
            check_is_dir(self.process, &full, &full)
                .map_err(|why| format!("must build at directory: {why}"))?;
            if format!("{}/", self.root).starts_with(&format!("{full}/")) {
                return Err(format!(
                    "cycle detected: candidate root '{full}' contains visited root '{}'",
                    self.root
                ));
            }
            let dir = Kustomization::load(self.process, full.clone(), warnings)
                .map_err(|why| format!("couldn't make target for path '{full}': {why}"))?;
            let built = dir.build(warnings);
            let built =
                built.map_err(|why| format!("recursed accumulation of path '{full}': {why}"))?;
            append_resources(resources, built)
                .map_err(|why| format!("recursed merging from path '{full}': {why}"))
        };
        let mut below = below;
        below().map_err(|why| format!("accumulation err='{file}': {why}"))
    }

    /// Reads a file, which must be in or below this directory.
    fn read_file(&self, name: &str) -> Result<Vec<u8>, String> {
        let full = path::normalise(self.root.as_bytes(), name).to_string();
        let files = self.process.files();
        if !files.exists(full.as_bytes()) {
            let why = format!("lstat {full}: no such file or directory");
            return Err(format!("evalsymlink failure on '{full}' : {why}"));
        }
        if files.is_dir(full.as_bytes()) {
            return Err(format!("'{full}' must resolve to a file"));
        }
        if !full.starts_with(&format!("{}/", self.root.trim_end_matches('/'))) {
            return Err(format!("security; file '{full}' is not in or below '{}'", self.root));
        }
        let bytes = files.read(full.as_bytes());
        bytes.map_err(|error| format!("open {full}: {}", crate::files::go_error(error)))
    }
}

/// The objects in a file, with lists flattened.
fn parse_objects(bytes: &[u8]) -> Result<Vec<Value>, String> {
    let mut objects = Vec::new();
    for document in Documents::new(&apimachinery::yaml::decode_lossy(bytes)) {
        let mut object = document?;
        if object.is_null() {
            continue;
        }
        if object["kind"].as_str().is_none_or(str::is_empty) {
            return Err("missing Resource metadata".into());
        }
        let is_list = object["kind"].as_str().is_some_and(|kind| kind.ends_with("List"));
        match object.get_mut("items").and_then(Value::as_array_mut).filter(|_| is_list) {
            Some(items) => objects.append(items),
            None => objects.push(object),
        }
    }
    Ok(objects)
}

fn append_resources(resources: &mut Vec<Resource>, more: Vec<Resource>) -> Result<(), String> {
    for resource in more {
        let id = resource.id(resource.name());
        if resources.iter().any(|other| other.id(other.name()) == id) {
            return Err(format!("may not add resource with an already registered id: {id}"));
        }
        resources.push(resource);
    }
    Ok(())
}

fn string_list(list: &Value) -> impl Iterator<Item = &str> {
    list.items().iter().filter_map(Value::as_str)
}
