//! The allowed dependencies between the groups of crates under `crates/`.
//!
//! Cargo already rejects cycles. These rules keep the groups layered, keep I/O out of the pure
//! crates, and limit how much a change to `member` rebuilds.

use super::Source;
use crate::workspace::package_name;

/// The dependencies that every crate of a group may have, besides the crates of its own group.
/// An entry is a whole group (`etcd/`) or a package name.
const GROUPS: [(&str, &[&str]); 7] = [
    ("etcd/", &["frame", "golang"]),
    ("sim/", &["etcd/"]),
    ("os/", &["etcd/", "actor", "executor", "frame"]),
    (
        "k8s/",
        &[
            "bolt", "pki", "proto", "actor", "executor", "frame", "certs", "golang", "machine",
            "posix",
        ],
    ),
    ("course/", &["frame"]),
    ("page/", &["etcd/", "sim/", "os/", "workspace-hack"]),
    ("native/", &["etcd/", "sim/", "os/", "k8s/", "course/", "page/"]),
];

/// The crates that assemble several groups, and their additional dependencies.
const ASSEMBLERS: [(&str, &[&str]); 4] = [
    ("host", &["k8s/", "course/", "cluster"]),
    ("lab", &["drills", "host"]),
    ("inspect-wasm", &["apimachinery"]),
    ("ui", &["classroom", "practice"]),
];

/// The only crates of `os/` and `k8s/` that may depend on `member`, directly or through
/// [`CONTAIN_MEMBER`]. All others are not rebuilt when the member changes.
const MAY_USE_MEMBER: [&str; 3] = ["etcdmain", "tools", "host"];
const CONTAIN_MEMBER: [&str; 6] = ["member", "cluster", "etcdctl", "etcdmain", "tools", "host"];

/// The crates in `ui.wasm`, which must not contain any of the simulation's code.
const UI: [&str; 11] = [
    "ui",
    "classroom",
    "practice",
    "draw",
    "editor",
    "frame",
    "inspect-report",
    "mvcc-report",
    "session-format",
    "timeline",
    "workspace-hack",
];

/// Libraries that do I/O or use OS randomness.
const IMPURE: [&str; 9] =
    ["rand", "getrandom", "web-sys", "js-sys", "wasm-bindgen", "gloo", "tokio", "web-time", "yew"];

/// Whether the file belongs to a pure crate: one whose outputs are a function of its inputs.
pub fn is_pure(path: &str) -> bool {
    ["etcd/", "sim/", "os/", "k8s/", "course/", "page/draw/", "page/editor/"]
        .iter()
        .any(|dir| path.strip_prefix("crates/").is_some_and(|rest| rest.starts_with(dir)))
}

/// A manifest and its place in the workspace.
struct Package<'s> {
    name: &'s str,
    /// `web` counts as `page/`, and `tests` as `native/`. None outside of any group.
    group: Option<&'static str>,
    source: &'s Source,
}

impl Package<'_> {
    fn is_in(&self, list: &[&str]) -> bool {
        list.contains(&self.name) || self.group.is_some_and(|group| list.contains(&group))
    }
}

/// Findings over all manifests of the workspace.
pub fn findings(sources: &[Source]) -> Vec<String> {
    let packages: Vec<Package<'_>> = sources.iter().filter_map(package).collect();
    let mut found = Vec::new();
    for user in &packages {
        let (path, name) = (&user.source.path, user.name);
        if user.group.is_none() {
            found.push(format!("{path}:1: move {name} into one of the groups under crates/"));
            continue;
        }
        for (line, dependency, for_tests) in dependencies(&user.source.text) {
            let problem = match packages.iter().find(|package| package.name == dependency) {
                Some(used) => layering_problem(user, used, for_tests),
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

fn package(source: &Source) -> Option<Package<'_>> {
    let dir = source.path.strip_suffix("/Cargo.toml")?;
    let dir = match dir {
        "web" => "page/",
        "tests" => "native/",
        _ => dir.strip_prefix("crates/")?,
    };
    let group = GROUPS.iter().map(|(group, _)| *group).find(|group| dir.starts_with(group));
    Some(Package { name: package_name(&source.text)?, group, source })
}

fn layering_problem(
    user: &Package<'_>,
    used: &Package<'_>,
    for_tests: bool,
) -> Option<&'static str> {
    let mut rules = GROUPS.iter().chain(&ASSEMBLERS);
    let allowed = user.group == used.group
        || (for_tests && used.name == "test-support")
        || rules.any(|(users, allowed)| user.is_in(&[users]) && used.is_in(allowed));
    if !allowed {
        Some("its group may not depend on that crate (see tidy::layers)")
    } else if user.is_in(&["os/", "k8s/"])
        && !user.is_in(&MAY_USE_MEMBER)
        && used.is_in(&CONTAIN_MEMBER)
    {
        Some("every change to member would rebuild it")
    } else if user.is_in(&UI) && !for_tests && !used.is_in(&UI) {
        Some("that would put the simulation's code into ui.wasm")
    } else {
        None
    }
}

/// Each dependency of a manifest: its line, its name, and whether it is a dev-dependency.
fn dependencies(text: &str) -> Vec<(usize, String, bool)> {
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
        let others =
            ["etcd/member", "etcd/mvcc", "sim/frame", "sim/lab", "k8s/kubectl", "page/draw"];
        for (dir, rest, count) in [
            ("crates/etcd/auth", "[dependencies]\nmvcc.workspace = true", 0),
            ("crates/etcd/auth", "[dependencies]\nframe.workspace = true", 0),
            ("crates/etcd/auth", "[dev-dependencies]\nlab = { path = \"../lab\" }", 1),
            ("crates/etcd/auth", "[dependencies.lab]\npath = \"../lab\"", 1),
            ("crates/os/posix", "[dependencies]\nmember.workspace = true", 1),
            ("crates/os/tools", "[dependencies]\nmember.workspace = true", 0),
            ("crates/os/tools", "[dependencies]\nkubectl.workspace = true", 1),
            ("crates/os/host", "[dependencies]\nkubectl.workspace = true", 0),
            ("crates/k8s/kubelet", "[dependencies]\nmvcc.workspace = true", 1),
            ("web", "[dependencies]\nlab.workspace = true", 1),
            ("web", "[dependencies]\ndraw.workspace = true", 0),
            ("crates/etcd/auth", "[dependencies]\ngetrandom = \"0.2\"", 1),
            ("crates/etcd/auth", "[target.'cfg(unix)'.dependencies]\nrand = \"0.8\"", 1),
            ("crates/page/lab-wasm", "[dependencies]\ngetrandom = \"0.2\"", 0),
            ("crates/stranger", "", 1),
        ] {
            let mut sources = Vec::from(others.map(|dir| manifest(&format!("crates/{dir}"), "")));
            sources.push(manifest(dir, rest));
            let found = findings(&sources);
            assert_eq!(found.len(), count, "{dir} {rest}: {found:?}");
        }
    }
}
