//! The keys as paths: a column for each level down to one key, and a path with its parts named.
//!
//! Below `/registry/` there are always three columns, so each keeps its place. A resource that has
//! two segments, such as `services/specs`, is one row of the first.

use super::ROOT;
use super::explorer::Node;
use super::index::{Child, KeyIndex};
use super::resources::{Category, ObjectKey, has_subdirectories, kubectl_name};
use crate::byte_text::display_key;
use primitives::texts;

/// The resources that the first column always lists. The others are folded into one row.
const EVERYDAY: [&str; 10] = [
    "configmaps/",
    "deployments/",
    "leases/",
    "minions/",
    "namespaces/",
    "pods/",
    "replicasets/",
    "secrets/",
    "services/endpoints/",
    "services/specs/",
];

/// The meaning of a segment of a key below `/registry/`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    Prefix,
    Group,
    Resource,
    Namespace,
    Name,
}

impl Part {
    /// In English, it is also a CSS class.
    pub fn label(self) -> &'static str {
        texts(match self {
            Part::Prefix => "prefix",
            Part::Group => "API group",
            Part::Resource => "resource",
            Part::Namespace => "namespace",
            Part::Name => "name",
        })
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Segment {
    /// `None` outside `/registry/`.
    pub part: Option<Part>,
    /// With its leading slash. `None` for a part that follows a directory's path.
    pub text: Option<String>,
    /// The name in kubectl, where the directory has another.
    pub alias: Option<&'static str>,
}

/// A key's segments. A directory's are followed by those that its first key has besides.
pub fn spell(node: &Node, keys: &KeyIndex) -> Vec<Segment> {
    let path = display_key(&node.path);
    if !path.starts_with(ROOT) {
        return vec![Segment { part: None, text: Some(path), alias: None }];
    }
    let first = keys.entries_with_prefix(&node.path).first().filter(|_| node.is_directory);
    let key = match first {
        _ if path == ROOT => format!("{ROOT}a/b/c"),
        Some(entry) => display_key(&entry.key),
        None => path.clone(),
    };

    let ObjectKey { resource, namespace, name } = ObjectKey::parse(&key);
    let group = resource.split_once('/').map(|it| it.0).filter(|it| it.contains('.'));
    let group_end = ROOT.len() + group.map_or(0, |it| it.len() + 1);
    let resource_end = ROOT.len() + resource.len() + 1;
    let has_namespace = key.len() > resource_end + name.len();
    let namespace_end = resource_end + if has_namespace { namespace.len() + 1 } else { 0 };
    let ends = [
        (Part::Prefix, ROOT.len()),
        (Part::Group, group_end),
        (Part::Resource, resource_end),
        (Part::Namespace, namespace_end),
        (Part::Name, key.len() + 1),
    ];

    // Each end is one past the slash that begins the next segment.
    let mut start = 0;
    let segment = |(part, end): (Part, usize)| {
        let text = key.get(std::mem::replace(&mut start, end - 1)..end - 1)?;
        let is_known = !node.is_directory || end <= path.len();
        (!text.is_empty()).then(|| Segment {
            part: Some(part),
            text: is_known.then(|| text.into()),
            alias: kubectl_name(resource).filter(|_| is_known && part == Part::Resource),
        })
    };
    ends.into_iter().filter_map(segment).collect()
}

/// The keys and directories in one directory. It is valid until the keys change.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Column {
    pub directory: Vec<u8>,
    /// What its rows are. A cluster-scoped resource has a column of namespaces without rows.
    pub part: Option<Part>,
    pub rows: Vec<Child>,
    /// The row that leads to the next column, or the key at the end of the path.
    pub open: Option<usize>,
    /// The number of resources that are left out, and of their keys.
    pub folded: Option<(usize, usize)>,
}

/// The rows of the first column below `/registry/`.
fn resources(keys: &KeyIndex) -> Vec<Child> {
    let expand = |child: Child| {
        let name = String::from_utf8_lossy(&keys.path(child)[ROOT.len()..]);
        if name.strip_suffix('/').is_some_and(has_subdirectories) && child.is_directory {
            keys.children(keys.path(child))
        } else {
            vec![child]
        }
    };
    keys.children(ROOT.as_bytes()).into_iter().flat_map(expand).collect()
}

fn is_everyday(path: &[u8]) -> bool {
    let path = String::from_utf8_lossy(path);
    EVERYDAY.contains(&&path[ROOT.len()..])
        || matches!(Category::for_path(&path), Category::Custom | Category::Other)
}

/// What the columns show.
pub(super) struct Route<'a> {
    pub(super) root: &'a [u8],
    pub(super) target: &'a Node,
    /// Every directory opens, so that a filter's first match is in sight.
    pub(super) opens_all: bool,
    /// Whether a resource is listed although it is not an everyday one.
    pub(super) is_unfolded: &'a dyn Fn(&[u8]) -> bool,
}

/// The columns from the root to the target. After a resource, its `default` or first namespace opens.
pub(super) fn columns(keys: &KeyIndex, route: &Route<'_>) -> Vec<Column> {
    let Route { target, .. } = route;
    let mut columns: Vec<Column> = Vec::new();
    let mut next = Some(route.root);
    while let Some(directory) = next {
        let is_registry = directory == ROOT.as_bytes();
        let mut rows = if is_registry { resources(keys) } else { keys.children(directory) };
        let leads_to_target = |row: &Child| {
            let own = Node { path: keys.path(*row).into(), is_directory: row.is_directory };
            own.contains(target) || (target.path.len() > directory.len() && target.contains(&own))
        };

        let mut folded = None;
        if is_registry {
            let is_listed = |row: &Child| {
                let path = keys.path(*row);
                is_everyday(path) || leads_to_target(row) || (route.is_unfolded)(path)
            };
            let (listed, others): (Vec<Child>, Vec<Child>) = rows.into_iter().partition(is_listed);
            rows = listed;
            folded = Some((others.len(), others.iter().map(|it| it.keys).sum()));
        }

        let part = match columns.last().and_then(|it| it.part) {
            _ if is_registry => Some(Part::Resource),
            Some(Part::Resource) if rows.iter().any(|it| it.is_directory) => Some(Part::Namespace),
            Some(Part::Resource) => {
                columns.push(Column { part: Some(Part::Namespace), ..Column::default() });
                Some(Part::Name)
            }
            part => part.and(Some(Part::Name)),
        };

        // A directory may have a million keys, so only the neighbours of the target's place are tried.
        let place = rows.partition_point(|it| keys.path(*it) < &target.path[..]);
        let mut near = place.saturating_sub(1)..rows.len().min(place + 2);
        let usual = || {
            let default = rows.iter().position(|it| keys.path(*it).ends_with(b"/default/"));
            let first = rows.first().filter(|it| it.is_directory).map(|_| 0);
            default.or(first).filter(|_| route.opens_all || part == Some(Part::Namespace))
        };
        let open = near.find(|at| leads_to_target(&rows[*at])).or_else(usual);

        next = open.map(|at| rows[at]).filter(|it| it.is_directory).map(|it| keys.path(it));
        let folded = folded.filter(|it| it.0 > 0);
        columns.push(Column { directory: directory.into(), part, rows, open, folded });
    }
    columns
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::registry::explorer::tests::explorer;
    use test_support::XorShift64;

    fn describe(node: &Node, keys: &KeyIndex) -> String {
        let segment = |it: Segment| {
            let alias = it.alias.map(|it| format!("={it}")).unwrap_or_default();
            let part = it.part.map_or("", Part::label);
            format!("{}({part}{alias})", it.text.unwrap_or("/?".into()))
        };
        spell(node, keys).into_iter().map(segment).collect()
    }

    #[test]
    fn each_form_of_key_has_its_parts_named() {
        for (key, parts) in [
            ("pods/default/web", "/pods(resource)/default(namespace)/web(name)"),
            ("minions/node01", "/minions(resource=nodes)/node01(name)"),
            ("services/specs/a/b", "/services/specs(resource=services)/a(namespace)/b(name)"),
            ("x.io/ovens/o", "/x.io(API group)/ovens(resource)/o(name)"),
            ("x.io/ovens/a/o", "/x.io(API group)/ovens(resource)/a(namespace)/o(name)"),
            ("health", "/health(resource)"),
        ] {
            let node = Node::key(format!("{ROOT}{key}").as_bytes());
            assert_eq!(describe(&node, &KeyIndex::default()), format!("/registry(prefix){parts}"));
        }
    }

    #[test]
    fn a_directory_is_followed_by_the_parts_that_its_keys_have() {
        let explorer = explorer(["minions/n", "pods/a/x"]);
        for (path, parts) in [
            ("", "/?(resource)/?(namespace)/?(name)"),
            ("minions/", "/minions(resource=nodes)/?(name)"),
            ("pods/", "/pods(resource)/?(namespace)/?(name)"),
            ("pods/a/", "/pods(resource)/a(namespace)/?(name)"),
        ] {
            let node = Node::directory(format!("{ROOT}{path}").as_bytes());
            assert_eq!(describe(&node, explorer.all_keys()), format!("/registry(prefix){parts}"));
        }
    }

    #[test]
    fn the_columns_lead_to_any_key_and_its_segments_spell_it() {
        let mut rng = XorShift64(5);
        let words = ["pods", "services", "x.io", "roles", "", "a", "a-b", "default", "\u{e9}"];
        for _ in 0..300 {
            let mut path = |_| {
                let segments = (0..=rng.below(5)).map(|_| words[rng.below(words.len())]);
                Vec::from_iter(segments).join("/")
            };
            let paths = std::collections::BTreeSet::from_iter((0..12).map(&mut path));
            let explorer = explorer(&paths);
            let keys = explorer.all_keys();
            for path in paths.iter().filter(|it| !it.is_empty()) {
                let key = format!("{ROOT}{path}");
                let target = Node::key(key.as_bytes());
                let route = Route {
                    root: ROOT.as_bytes(),
                    target: &target,
                    opens_all: false,
                    is_unfolded: &|_| false,
                };
                let all = columns(keys, &route);
                let last = all.last().expect("a column");
                assert_eq!(last.open.map(|at| keys.path(last.rows[at])), Some(key.as_bytes()));
                let listed: usize = all[0].rows.iter().map(|it| it.keys).sum();
                assert_eq!(listed + all[0].folded.map_or(0, |it| it.1), paths.len());
                let texts = spell(&target, keys).into_iter().filter_map(|it| it.text);
                assert_eq!(String::from_iter(texts), key);
            }
        }
    }
}
