//! The allowed dependencies between the groups of crates under `crates/`.
//!
//! Cargo already rejects cycles. These rules keep the groups layered, keep I/O out of the pure
//! crates, and limit how much a change to `member` rebuilds.

use std::collections::BTreeSet;

use super::Source;
use crate::workspace::package_name;

/// The level of each group. A crate may depend on its own group and on those of lower levels.
const LEVELS: [(&str, u8); 10] = [
    ("base/", 0),
    ("etcd/", 1),
    ("sim/", 2),
    ("os/", 3),
    ("k8s/", 4),
    ("course/", 4),
    ("lab/", 5),
    ("page/", 6),
    ("web/", 7),
    ("native/", 7),
];

/// Crates that others must not link, directly or indirectly, although the levels would allow it.
struct Ban {
    /// Groups and package names.
    users: &'static [&'static str],
    banned: &'static [&'static str],
    reason: &'static str,
}

const BANS: [Ban; 2] = [
    Ban {
        users: &["k8s/", "course/", "bash", "machine", "systemd"],
        banned: &["member"],
        reason: "every change to member would rebuild it",
    },
    // Every crate of the simulation links one of these.
    Ban {
        users: &["web/"],
        banned: &["bolt", "executor", "golang", "history", "jq", "judge"],
        reason: "that would put the simulation's code into ui.wasm",
    },
];

/// Libraries that do I/O or use OS randomness.
const IMPURE: [&str; 9] =
    ["rand", "getrandom", "web-sys", "js-sys", "wasm-bindgen", "gloo", "tokio", "web-time", "yew"];

/// Whether the file belongs to a pure crate: one whose outputs are a function of its inputs.
pub fn is_pure(path: &str) -> bool {
    [
        "base/executor/",
        "base/golang/",
        "base/linearizability/",
        "base/primitives/",
        "base/regex-backtrack/",
        "base/yaml-tree/",
        "base/zip-files/",
        "etcd/",
        "sim/",
        "os/",
        "k8s/",
        "course/",
        "lab/",
        "page/draw/",
        "page/editor/",
        "page/lesson-files/",
    ]
    .iter()
    .any(|dir| path.strip_prefix("crates/").is_some_and(|rest| rest.starts_with(dir)))
}

/// A manifest and its place in the workspace.
struct Package<'s> {
    name: &'s str,
    /// `tests` counts as `native/`. None outside of any group.
    group: Option<&'static str>,
    source: &'s Source,
}

impl Package<'_> {
    fn level(&self) -> Option<u8> {
        LEVELS.iter().find(|(group, _)| self.group == Some(group)).map(|(_, level)| *level)
    }

    fn is_in(&self, list: &[&str]) -> bool {
        list.contains(&self.name) || self.group.is_some_and(|group| list.contains(&group))
    }
}

/// Findings over all manifests of the workspace.
pub fn findings(sources: &[Source]) -> Vec<String> {
    let packages: Vec<Package<'_>> = sources.iter().filter_map(parse_package).collect();
    let mut found = Vec::new();
    for user in &packages {
        let path = &user.source.path;
        let name = user.name;
        if user.group.is_none() {
            found.push(format!("{path}:1: move {name} into one of the groups under crates/"));
            continue;
        }
        for (line, dependency, for_tests) in parse_dependencies(&user.source.text) {
            let problem = match packages.iter().find(|package| package.name == dependency) {
                Some(used) => layering_problem(&packages, user, used, for_tests),
                None => (is_pure(path) && !for_tests && IMPURE.contains(&&*dependency))
                    .then_some("a pure crate does no I/O and uses no OS randomness"),
            };
            found.extend(
                problem.map(|why| format!("{path}:{line}: {name} uses {dependency}: {why}")),
            );
        }
    }
    found
}

fn parse_package(source: &Source) -> Option<Package<'_>> {
    let dir = source.path.strip_suffix("/Cargo.toml")?;
    let dir = match dir {
        "web" => "web/",
        "tests" => "native/",
        _ => dir.strip_prefix("crates/")?,
    };
    let group = LEVELS.iter().map(|(group, _)| *group).find(|group| dir.starts_with(group));
    Some(Package { name: package_name(&source.text)?, group, source })
}

fn layering_problem(
    packages: &[Package<'_>],
    user: &Package<'_>,
    used: &Package<'_>,
    for_tests: bool,
) -> Option<&'static str> {
    if user.group != used.group && used.level() >= user.level() {
        return Some("a crate may depend only on its own group and on lower levels");
    }
    let ban = BANS.iter().find(|ban| !for_tests && user.is_in(ban.users))?;
    let linked = linked_packages(packages, used.name);
    ban.banned.iter().any(|name| linked.contains(*name)).then_some(ban.reason)
}

/// A package and everything that it depends on, except for its tests.
fn linked_packages(packages: &[Package<'_>], name: &str) -> BTreeSet<String> {
    let mut linked = BTreeSet::new();
    let mut pending = vec![name.to_owned()];
    while let Some(name) = pending.pop() {
        if let Some(package) = packages.iter().find(|package| package.name == name)
            && linked.insert(name)
        {
            let direct = parse_dependencies(&package.source.text).into_iter();
            pending.extend(direct.filter_map(|(_, name, for_tests)| (!for_tests).then_some(name)));
        }
    }
    linked
}

/// Each dependency of a manifest: its line, its name, and whether it is a dev-dependency.
fn parse_dependencies(text: &str) -> Vec<(usize, String, bool)> {
    let mut found = Vec::new();
    let mut section = String::new();
    for (number, line) in text.lines().enumerate() {
        let line = line.trim();
        let dev = section.ends_with("dev-dependencies");
        if let Some(header) = line.strip_prefix('[') {
            section = header.trim_end_matches(']').to_owned();
            // `[dependencies.raft]` names the dependency in the header itself.
            if let Some((before, name)) = section.rsplit_once("dependencies.") {
                found.push((number + 1, name.to_owned(), before.ends_with("dev-")));
            }
        } else if section.ends_with("dependencies") && !line.is_empty() && !line.starts_with('#') {
            let name = line.split(['.', '=', ' ']).next().unwrap_or("").trim_matches('"');
            found.push((number + 1, name.to_owned(), dev));
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn forbidden_dependencies_are_reported() {
        let manifest = |dir: &str, rest: &str| {
            let name = if dir == "web" { "ui" } else { dir.rsplit('/').next().unwrap() };
            let text = format!("[package]\nname = \"{name}\"\n\n{rest}\n");
            Source { path: format!("{dir}/Cargo.toml"), text }
        };
        let others = ["etcd/bolt", "etcd/mvcc", "lab/frame", "lab/lab", "k8s/kubectl", "page/draw"];
        for (dir, rest, count) in [
            ("crates/etcd/auth", "[dependencies]\nmvcc.workspace = true", 0),
            ("crates/etcd/auth", "[dependencies]\nframe.workspace = true", 1),
            ("crates/etcd/auth", "[dev-dependencies]\nlab = { path = \"../lab\" }", 1),
            ("crates/etcd/auth", "[dependencies.lab]\npath = \"../lab\"", 1),
            ("crates/os/bash", "[dependencies]\nmember.workspace = true", 1),
            ("crates/os/tools", "[dependencies]\nmember.workspace = true", 0),
            ("crates/os/tools", "[dependencies]\nkubectl.workspace = true", 1),
            ("crates/lab/host", "[dependencies]\nkubectl.workspace = true", 0),
            ("crates/k8s/kubelet", "[dependencies]\ncluster.workspace = true", 1),
            ("crates/course/judge", "[dependencies]\nkubectl.workspace = true", 1),
            ("web", "[dependencies]\ncluster.workspace = true", 1),
            ("web", "[dependencies]\ndraw.workspace = true", 0),
            ("crates/etcd/auth", "[dependencies]\ngetrandom = \"0.2\"", 1),
            ("crates/etcd/auth", "[target.'cfg(unix)'.dependencies]\nrand = \"0.8\"", 1),
            ("crates/page/lab-wasm", "[dependencies]\ngetrandom = \"0.2\"", 0),
            ("crates/stranger", "", 1),
        ] {
            let mut sources = Vec::from(others.map(|dir| manifest(&format!("crates/{dir}"), "")));
            sources.push(manifest("crates/etcd/member", "[dependencies]\nbolt.workspace = true"));
            sources.push(manifest("crates/sim/cluster", "[dependencies]\nmember.workspace = true"));
            sources.push(manifest(dir, rest));
            let found = findings(&sources);
            assert_eq!(found.len(), count, "{dir} {rest}: {found:?}");
        }
    }
}
