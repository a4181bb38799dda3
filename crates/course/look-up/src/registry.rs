//! Says what a key or a directory under `/registry` holds.

use serde::{Deserialize, Serialize};

const ROOT: &str = "/registry";

/// A built-in resource of Kubernetes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Resource {
    /// Below `/registry/`.
    pub directory: String,
    pub kind: String,
    pub plural: String,
    pub is_namespaced: bool,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Path<'a> {
    pub text: String,
    /// `None` for the root, and for a directory without objects of one built-in resource.
    pub resource: Option<&'a Resource>,
    /// The resource has this name in kubectl, but another directory.
    pub is_misplaced: bool,
    pub namespace: Option<String>,
    pub name: Option<String>,
}

/// Only a text that is nothing but the path is a question about it.
pub(crate) fn find<'a>(resources: &'a [Resource], text: &str) -> Option<Path<'a>> {
    let text = text.trim().trim_matches(['"', '\'', '`']).trim_end_matches('/');
    let below = text.strip_prefix(ROOT).filter(|it| !it.contains(char::is_whitespace))?;
    let below = format!("{}/", below.strip_prefix('/').or(below.is_empty().then_some(""))?);

    let in_directory = |name: fn(&Resource) -> &String| {
        resources.iter().find_map(|it| Some((it, below.strip_prefix(&format!("{}/", name(it)))?)))
    };
    let own = in_directory(|it| &it.directory);
    // `services` has two resources in its subdirectories.
    let found = own.or_else(|| in_directory(|it| &it.plural).filter(|_| below != "services/"));
    let mut rest =
        found.map_or("", |it| it.1).split('/').filter(|it| !it.is_empty()).map(String::from);
    Some(Path {
        text: text.into(),
        resource: found.map(|it| it.0),
        is_misplaced: own.is_none() && found.is_some(),
        namespace: found.filter(|it| it.0.is_namespaced).and_then(|_| rest.next()),
        name: rest.next(),
    })
}
