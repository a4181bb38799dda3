//! Which resources there are, and how each is served.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use apimachinery::kinds::{self, Kind};
use apimachinery::{Value, resources};

use crate::cache::Cache;
use crate::responses::ResourceName;
use crate::storage::Encoding;
use crate::{built_in, printers};

/// A column of a table, beside the name.
#[derive(Clone, Debug)]
pub(crate) struct Column {
    pub(crate) name: String,
    /// `string`, `integer`, `date`, ...
    pub(crate) kind: String,
    pub(crate) path: String,
    /// Columns with priority 1 or more are shown only by `-o wide`.
    pub(crate) priority: i64,
    pub(crate) description: String,
}

/// The paths of the fields behind the `scale` subresource.
#[derive(Clone, Debug)]
pub(crate) struct ScalePaths {
    pub(crate) spec_replicas: String,
    pub(crate) status_replicas: String,
    pub(crate) selector: Option<String>,
}

/// One resource in one version.
pub(crate) struct Resource {
    pub(crate) name: ResourceName,
    pub(crate) version: String,
    /// The version in which objects are written to etcd.
    pub(crate) storage_version: String,
    pub(crate) singular: String,
    pub(crate) list_kind: String,
    pub(crate) short_names: Vec<String>,
    pub(crate) categories: Vec<String>,
    pub(crate) is_namespaced: bool,
    pub(crate) encoding: Encoding,
    /// Below etcd's prefix: `/bakery.example/ovens`.
    pub(crate) dir: String,
    pub(crate) columns: Vec<Column>,
    pub(crate) has_status: bool,
    pub(crate) scale: Option<ScalePaths>,
    /// Fields that a field selector may name, beside name and namespace.
    pub(crate) selectable: Vec<String>,
    /// The schema of a custom resource; null for built-in ones.
    pub(crate) schema: Value,
    pub(crate) cache: Rc<Cache>,
    /// The `generation` of its CRD.
    pub(crate) generation: i64,
}

impl Resource {
    /// A built-in resource, if it is stored or has a dedicated handler.
    pub(crate) fn built_in(prefix: &str, of: &resources::Resource) -> Option<Resource> {
        let is_served = !of.directory.is_empty() || of.kind == "ComponentStatus";
        is_served.then(|| Resource::for_discovery(prefix, of))
    }

    /// A built-in resource as listed in discovery.
    pub(crate) fn for_discovery(prefix: &str, of: &resources::Resource) -> Resource {
        let dir =
            if of.directory.is_empty() { String::new() } else { format!("/{}", of.directory) };
        let has = |name: &str| of.subresources.iter().any(|own| own == name);
        let scale = has("scale").then(|| ScalePaths {
            spec_replicas: ".spec.replicas".into(),
            status_replicas: ".status.replicas".into(),
            selector: None,
        });
        Resource {
            name: ResourceName {
                group: of.group.clone(),
                plural: of.plural.clone(),
                kind: of.kind.clone(),
            },
            version: of.version.clone(),
            storage_version: of.version.clone(),
            singular: of.singular.clone(),
            list_kind: format!("{}List", of.kind),
            short_names: of.short_names.clone(),
            categories: of.categories.clone(),
            is_namespaced: of.namespaced,
            columns: printers::columns(&of.kind),
            has_status: has("status"),
            scale,
            selectable: built_in::selectable_fields(&of.kind)
                .iter()
                .map(ToString::to_string)
                .collect(),
            schema: Value::Null,
            cache: Rc::new(Cache::new(format!("{prefix}{dir}/"), Encoding::BuiltIn)),
            encoding: Encoding::BuiltIn,
            generation: 0,
            dir,
        }
    }

    /// `Scale` is only a subresource, but has table columns like a resource.
    pub(crate) fn for_scale() -> Resource {
        let column = |name: &str, kind: &str, path: &str| Column {
            name: name.into(),
            kind: kind.into(),
            path: path.into(),
            priority: 0,
            description: String::new(),
        };
        Resource {
            name: ResourceName {
                group: "autoscaling".into(),
                plural: "scales".into(),
                kind: "Scale".into(),
            },
            version: "v1".into(),
            storage_version: "v1".into(),
            singular: "scale".into(),
            list_kind: "ScaleList".into(),
            short_names: Vec::new(),
            categories: Vec::new(),
            is_namespaced: true,
            columns: vec![
                column("Desired", "integer", ".spec.replicas"),
                column("Available", "integer", ".status.replicas"),
                column("Age", "date", ".metadata.creationTimestamp"),
            ],
            has_status: false,
            scale: None,
            selectable: Vec::new(),
            schema: Value::Null,
            cache: Rc::default(),
            encoding: Encoding::Custom,
            generation: 0,
            dir: String::new(),
        }
    }

    /// Its type, if it is a built-in one.
    pub(crate) fn kind(&self) -> Option<&'static Kind> {
        let is_typed = self.encoding == Encoding::BuiltIn;
        kinds::find_kind(&self.api_version(), &self.name.kind).filter(|_| is_typed)
    }

    /// `bakery.example/v1`.
    pub(crate) fn api_version(&self) -> String {
        group_version(&self.name.group, &self.version)
    }

    /// Whether its table cells come from `printers` rather than JSONPaths.
    pub(crate) fn has_printer(&self) -> bool {
        self.encoding == Encoding::BuiltIn && !self.is_crd()
    }

    pub(crate) fn is_crd(&self) -> bool {
        self.name.kind == "CustomResourceDefinition"
    }
}

pub(crate) fn group_version(group: &str, version: &str) -> String {
    if group.is_empty() { version.into() } else { format!("{group}/{version}") }
}

/// By group, version and plural name.
type Key = (String, String, String);

#[derive(Default)]
pub(crate) struct Registry(RefCell<BTreeMap<Key, Rc<Resource>>>);

impl Registry {
    pub(crate) fn add(&self, resource: Resource) {
        let key =
            (resource.name.group.clone(), resource.version.clone(), resource.name.plural.clone());
        self.0.borrow_mut().insert(key, Rc::new(resource));
    }

    pub(crate) fn get(&self, group: &str, version: &str, plural: &str) -> Option<Rc<Resource>> {
        self.0.borrow().get(&(group.into(), version.into(), plural.into())).cloned()
    }

    /// All versions of a resource.
    pub(crate) fn versions(&self, group: &str, plural: &str) -> Vec<Rc<Resource>> {
        self.all()
            .into_iter()
            .filter(|it| it.name.group == group && it.name.plural == plural)
            .collect()
    }

    pub(crate) fn remove(&self, group: &str, plural: &str) {
        self.0.borrow_mut().retain(|(in_group, _, name), _| in_group != group || name != plural);
    }

    pub(crate) fn all(&self) -> Vec<Rc<Resource>> {
        self.0.borrow().values().cloned().collect()
    }
}
