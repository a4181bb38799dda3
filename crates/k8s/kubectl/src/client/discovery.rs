//! API discovery (`/api`, `/apis` and each version's resources), and the mapping from command-line
//! arguments to resources, after `restmapper` and cli-runtime's `mappingFor`.

use apimachinery::{ResourceExt, Value};
use serde_json::json;

use super::cache::Cache;
use super::{Client, Request, Resource};
use crate::failure::Outcome;

/// An API group.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Group {
    /// Empty for the core group.
    pub(crate) name: String,
    /// As the server lists them.
    pub(crate) versions: Vec<String>,
    pub(crate) preferred: String,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Discovery {
    pub(crate) groups: Vec<Group>,
    /// The resources of all versions, with each group's preferred version first.
    resources: Vec<Resource>,
    /// Whether this came from the on-disk cache.
    pub(super) is_cached: bool,
}

impl Discovery {
    /// Reads the on-disk cache, unless it has expired.
    pub(super) fn from_cache(cache: &Cache) -> Option<Discovery> {
        let groups = cache.read("servergroups.json")?;
        let mut discovery =
            Discovery { groups: read_groups(&groups), resources: Vec::new(), is_cached: true };
        for (group, version) in discovery.versions() {
            let list = cache.read(&cache_file(&group, &version));
            discovery.add_resources(&group, &version, &list.unwrap_or_default());
        }
        Some(discovery)
    }

    /// Runs discovery against the server and updates the cache.
    pub(super) async fn load(client: &Client, cache: &Cache) -> Outcome<Discovery> {
        let core = client.fetch_object(Request::get(client.add_timeout_param("/api"))).await;
        let core = match core {
            // A server without the core group is acceptable.
            Err(failure) if failure.has_reason("NotFound") => None,
            core => Some(core?),
        };
        let mut groups =
            match client.fetch_object(Request::get(client.add_timeout_param("/apis"))).await {
                // So is a server with only the core group.
                Err(failure) if core.is_none() && !failure.has_reason("NotFound") => {
                    return Err(failure);
                }
                Err(_) => json!({"kind": "APIGroupList", "apiVersion": "v1", "groups": []}),
                Ok(groups) => groups,
            };
        if let Some(core) = core {
            let versions = core["versions"].items().iter();
            let versions: Vec<Value> = versions
                .map(|version| json!({"groupVersion": version, "version": version}))
                .collect();
            let first = versions.first().cloned();
            let core = json!({"name": "", "versions": versions, "preferredVersion": first});
            if let Some(groups) = groups["groups"].as_array_mut() {
                groups.insert(0, core);
            }
        }
        cache.write("servergroups.json", &groups);
        let mut discovery = Discovery { groups: read_groups(&groups), ..Discovery::default() };
        let versions = discovery.versions();
        let requests = versions.iter().map(|(group, version)| -> posix::LocalFuture<'_, _> {
            let path = if group.is_empty() {
                format!("/api/{version}")
            } else {
                format!("/apis/{group}/{version}")
            };
            Box::pin(client.fetch_object(Request::get(client.add_timeout_param(&path))))
        });
        let answers = join_all(requests.collect()).await;
        for ((group, version), answer) in versions.iter().zip(answers) {
            // Like kubectl, skip a version that is listed but not served.
            let Ok(list) = answer else { continue };
            cache.write(&cache_file(group, version), &list);
            discovery.add_resources(group, version, &list);
        }
        Ok(discovery)
    }

    /// All group versions, with each group's preferred version first.
    fn versions(&self) -> Vec<(String, String)> {
        let mut all = Vec::new();
        for group in &self.groups {
            let mut versions = group.versions.clone();
            versions.sort_by_key(|version| *version != group.preferred);
            all.extend(versions.into_iter().map(|version| (group.name.clone(), version)));
        }
        all
    }

    fn add_resources(&mut self, group: &str, version: &str, list: &Value) {
        let rows = list["resources"].items().iter();
        self.resources.extend(rows.map(|row| Resource::from_discovery(group, version, row)));
    }

    fn top_level_resources(&self) -> impl Iterator<Item = &Resource> {
        self.resources.iter().filter(|resource| !resource.name.contains('/'))
    }

    /// All resources except subresources, in their group's preferred version.
    pub(crate) fn preferred_resources(&self) -> impl Iterator<Item = &Resource> {
        self.top_level_resources().filter(|resource| {
            self.groups
                .iter()
                .any(|group| group.name == resource.group && group.preferred == resource.version)
        })
    }

    /// The resources in a category such as `all`.
    pub(crate) fn expand_category(&self, name: &str) -> Vec<String> {
        let is_in = |resource: &&Resource| resource.categories.iter().any(|other| other == name);
        self.preferred_resources().filter(is_in).map(Resource::full_name).collect()
    }

    /// The resource that a word names: `pods`, `pod`, `po`, `deployments.apps`, `deployments.v1.apps`, `Pod`.
    pub(crate) fn find(&self, word: &str) -> Option<&Resource> {
        let (name, group) = word.split_once('.').unwrap_or((word, ""));
        let full = group
            .split_once('.')
            .and_then(|(version, group)| self.find_by_name(name, group, version));
        let kind = || {
            self.top_level_resources()
                .find(|row| row.kind == name && (group.is_empty() || row.group == group))
        };
        full.or_else(|| self.find_by_name(name, group, "")).or_else(kind)
    }

    fn find_by_name(&self, name: &str, group: &str, version: &str) -> Option<&Resource> {
        let name = name.to_lowercase();
        let is_there = |row: &&Resource| version.is_empty() || row.version == version;
        let by_name = |row: &&Resource| row.name == name || row.singular == name;
        let by_short_name = |row: &&Resource| row.short_names.contains(&name);
        let exact = |row: &&Resource| group.is_empty() || row.group == group;
        // A group may be abbreviated to a prefix.
        let near = |row: &&Resource| row.group.starts_with(group);
        let rows = || self.top_level_resources().filter(is_there);
        rows()
            .filter(exact)
            .find(by_name)
            .or_else(|| rows().filter(near).find(by_name))
            .or_else(|| rows().filter(exact).find(by_short_name))
            .or_else(|| rows().filter(near).find(by_short_name))
    }

    /// The resource of an object's `apiVersion` and `kind`.
    pub(crate) fn find_by_kind(&self, api_version: &str, kind: &str) -> Option<&Resource> {
        self.top_level_resources().find(|row| row.kind == kind && row.api_version() == api_version)
    }
}

fn cache_file(group: &str, version: &str) -> String {
    let slash = if group.is_empty() { "" } else { "/" };
    format!("{group}{slash}{version}/serverresources.json")
}

fn read_groups(list: &Value) -> Vec<Group> {
    let read = |group: &Value| {
        let listed = group["versions"].items().iter();
        let versions = listed.filter_map(|version| version["version"].as_str());
        let versions: Vec<String> = versions.map(Into::into).collect();
        let preferred = group["preferredVersion"]["version"].as_str();
        let preferred = preferred.or(versions.first().map(String::as_str)).unwrap_or_default();
        let name = group["name"].text();
        let preferred = preferred.into();
        Group { name: name.into(), versions, preferred }
    };
    list["groups"].items().iter().map(read).collect()
}

/// Awaits several futures concurrently.
pub(crate) async fn join_all<T>(mut waiting: Vec<posix::LocalFuture<'_, T>>) -> Vec<T> {
    use std::task::Poll;
    let mut ready: Vec<Option<T>> = waiting.iter().map(|_| None).collect();
    std::future::poll_fn(|cx| {
        for (slot, future) in ready.iter_mut().zip(&mut waiting) {
            if slot.is_none()
                && let Poll::Ready(value) = future.as_mut().poll(cx)
            {
                *slot = Some(value);
            }
        }
        if ready.iter().all(Option::is_some) { Poll::Ready(()) } else { Poll::Pending }
    })
    .await;
    ready.into_iter().flatten().collect()
}
