//! Module boundaries within a crate: the paths that the files of a directory may not refer to.
//!
//! A reference counts in any form: in a grouped `use`, through `super`, or inline. The test module
//! at the end of a file is exempt.

use super::Source;
use super::mask::mask_without_tests;

/// The restrictions on one directory or file.
struct Rule {
    path: &'static str,
    /// Forbidden paths, including everything under them.
    forbidden: &'static [&'static str],
    /// Exceptions to `forbidden`.
    exceptions: &'static [&'static str],
}

const RULES: &[Rule] = &[
    Rule {
        path: "crates/etcd/member/src/consensus/",
        forbidden: &[
            "crate::body",
            "crate::member",
            "crate::peers",
            "crate::services",
            "crate::state",
            "auth",
            "bolt",
            "mvcc",
            "proto::etcdserverpb",
            "proto::Status",
            "v2store",
        ],
        exceptions: &[],
    },
    Rule {
        path: "crates/etcd/member/src/state/",
        forbidden: &[
            "crate::CallId",
            "crate::Effect",
            "crate::Input",
            "crate::Output",
            "crate::rng",
            "crate::consensus",
            "crate::io::Input",
            "crate::io::Output",
            "crate::member",
            "crate::outbox",
            "crate::peers",
            "crate::services",
            "raft",
        ],
        exceptions: &[],
    },
    Rule {
        path: "crates/etcd/member/src/services/",
        forbidden: &[
            "crate::Output",
            "crate::consensus",
            "crate::io",
            "crate::member",
            "crate::outbox",
            "bolt",
            "raft",
            "wal",
        ],
        exceptions: &["crate::consensus::RaftView", "crate::outbox::ServiceOutbox"],
    },
];

/// Findings in one file.
pub fn findings(source: &Source) -> Vec<String> {
    if !source.is_rust() {
        return Vec::new();
    }
    let rules = RULES.iter().filter(|rule| source.path.starts_with(rule.path));
    let found = rules.flat_map(|rule| rule_findings(rule, &source.path, &source.text));
    found.chain(page_findings(source)).collect()
}

/// The layers of the page, lowest first. A module may name only itself and lower layers.
const PAGE_LAYERS: [&[&str]; 7] = [
    &["browser"],
    &["widgets"],
    &["session"],
    &["terminal", "views"],
    &["activity"],
    &["place"],
    &["app"],
];

/// The directories of `web/src/activity/` that are activities. Its other modules are shared.
const ACTIVITIES: [&str; 4] = ["drill", "lesson", "puzzle", "slides"];

/// The methods of the page's state that return one activity's own.
const ACTIVITY_ACCESSORS: [&str; 3] = [".lesson()", ".drill()", ".puzzle()"];
const APP_KNOWS_NO_ACTIVITY: &str =
    "the app sees no activity's insides; ask `State` or send a `Signal`";

fn page_findings(Source { path, text }: &Source) -> Vec<String> {
    if !path.starts_with("web/src/") || path == "web/src/lib.rs" {
        return Vec::new();
    }
    let layer = |name: &str| PAGE_LAYERS.iter().position(|layer| layer.contains(&name));
    let module = module_path(path);
    let Some(own_layer) = layer(&module[1]) else {
        return vec![format!("{path}:1: move this module into one of the page's layers")];
    };

    let own_view = module.get(2).filter(|_| module[1] == "views");
    // The files beside those directories list each activity's events.
    let own_activity =
        module.get(2).filter(|it| path.starts_with(&format!("web/src/activity/{it}/")));
    let is_app = module[1] == "app" && !path.starts_with("web/src/app/tests/");
    let problem = |name: &str| match Vec::from_iter(name.split("::"))[..] {
        ["crate", "activity", name, ..] if is_app && ACTIVITIES.contains(&name) => {
            Some(APP_KNOWS_NO_ACTIVITY)
        }
        [.., "Activity", variant]
            if is_app && ACTIVITIES.contains(&variant.to_lowercase().as_str()) =>
        {
            Some(APP_KNOWS_NO_ACTIVITY)
        }
        ["crate", "activity", other, ..] if own_activity.is_some_and(|own| own != other) => {
            ACTIVITIES
                .contains(&other)
                .then_some("an activity is named only by itself and by the files beside it")
        }
        ["crate", "views", view, ..] if own_view.is_some_and(|own| own != view) => {
            // The types of the table of views are for all of them.
            view.starts_with(char::is_lowercase).then_some("views do not import each other")
        }
        ["crate", top, ..] if top != module[1] && layer(top) >= Some(own_layer) => {
            Some("imports point to lower layers")
        }
        _ => None,
    };
    let code = mask_without_tests(text);
    let names = referenced_paths(&module, &code).into_iter();
    let named = names
        .filter_map(|(line, name)| Some(format!("{path}:{line}: {name}: {}", problem(&name)?)));
    let accessed = (1..).zip(code.lines()).filter(|_| is_app).filter_map(|(number, line)| {
        let accessor = ACTIVITY_ACCESSORS.iter().find(|it| line.contains(**it))?;
        Some(format!("{path}:{number}: {accessor}: {APP_KNOWS_NO_ACTIVITY}"))
    });
    named.chain(accessed).collect()
}

fn rule_findings(rule: &Rule, path: &str, text: &str) -> Vec<String> {
    let is_below = |name: &str, place: &&&str| {
        name.strip_prefix(**place).is_some_and(|rest| rest.is_empty() || rest.starts_with("::"))
    };
    let mut found = Vec::new();
    for (line, name) in referenced_paths(&module_path(path), &mask_without_tests(text)) {
        let is_exception = rule.exceptions.iter().any(|exception| is_below(&name, &exception));
        if !is_exception && rule.forbidden.iter().any(|place| is_below(&name, &place)) {
            found.push(format!("{path}:{line}: {} may not name {name}", rule.path));
        }
    }
    found
}

/// The module path of a file, starting with `crate`.
fn module_path(path: &str) -> Vec<String> {
    let inside = path.split_once("/src/").map_or(path, |(_, inside)| inside);
    let inside = inside.trim_end_matches(".rs").trim_end_matches("/mod");
    std::iter::once("crate").chain(inside.split('/')).map(str::to_owned).collect()
}

/// Every multi-segment path and every import in the code, with its line.
fn referenced_paths(module: &[String], code: &str) -> Vec<(usize, String)> {
    let mut found = Vec::new();
    let mut line = 1;
    let mut at = 0;
    // The path prefix of each open brace in a `use`.
    let mut groups: Vec<Vec<String>> = Vec::new();
    let mut path: Vec<String> = Vec::new();
    let mut in_use = false;
    while let Some(next) = code[at..].chars().next() {
        let word: String =
            code[at..].chars().take_while(|c| c.is_alphanumeric() || *c == '_').collect();
        if !word.is_empty() {
            at += word.len();
            match word.as_str() {
                "use" => in_use = true,
                _ => path.push(word),
            }
            continue;
        }
        at += next.len_utf8();
        if next == ':' && code[at..].starts_with(':') {
            at += 1;
            continue;
        }
        if in_use && next == '{' {
            groups.push(groups.last().into_iter().flatten().chain(&path).cloned().collect());
            path.clear();
            continue;
        }
        if !path.is_empty() {
            let full: Vec<String> =
                groups.last().into_iter().flatten().cloned().chain(path.drain(..)).collect();
            if in_use || full.len() > 1 {
                found.push((line, resolve_super(module, full)));
            }
        }
        match next {
            '\n' => line += 1,
            '}' if in_use => drop(groups.pop()),
            ';' => (in_use, groups) = (false, Vec::new()),
            _ => {}
        }
    }
    found
}

/// Resolves leading `super` segments to a path from `crate`.
fn resolve_super(module: &[String], path: Vec<String>) -> String {
    let ups = path.iter().take_while(|part| *part == "super").count();
    if ups == 0 {
        return path.join("::");
    }
    let above = &module[..module.len().saturating_sub(ups)];
    [above, &path[ups..]].concat().join("::")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_imports_of_the_page_point_one_way() {
        for (file, text, count) in [
            ("app/a.rs", "use crate::{activity::State, views::keys::Row};", 0),
            ("app/a.rs", "use crate::activity::lesson::LessonState;", 1),
            ("app/a.rs", "fn f() { if let Activity::Drill(it) = &state.activity {} }", 1),
            ("app/a.rs", "fn f() { state.lesson().map(|it| it.run) }", 1),
            ("app/a.rs", "fn f() { resume(Activity::is_playground) }", 0),
            ("app/tests/a.rs", "fn f() { state.lesson() }", 0),
            ("place/a.rs", "use crate::{activity::lesson::A, app::B};", 1),
            ("activity/a.rs", "fn f() { crate::app::start() }", 1),
            ("activity/drill/a.rs", "use crate::activity::{drill::A, workbench::B};", 0),
            ("activity/drill/mod.rs", "use super::lesson::A;", 1),
            ("activity/workbench/a.rs", "use crate::activity::slides::A;", 1),
            ("activity/event.rs", "use super::slides::A;", 0),
            ("views/mod.rs", "use crate::views::keys;", 0),
            ("views/keys/a.rs", "use crate::{session::A, views::{keys::B, ViewContext}};", 0),
            ("views/keys/mod.rs", "use super::hislides::A;", 1),
            ("views/keys/a.rs", "use crate::{activity::State, terminal::A};", 2),
            ("browser/a.rs", "use crate::widgets::A;", 1),
            ("stranger.rs", "", 1),
        ] {
            let found = findings(&Source { path: format!("web/src/{file}"), text: text.into() });
            assert_eq!(found.len(), count, "{file} {text}: {found:?}");
        }
    }

    const RULE: Rule = Rule {
        path: "crates/house/src/kitchen/",
        forbidden: &["crate::cellar", "fire"],
        exceptions: &["crate::cellar::Wine"],
    };

    #[test]
    fn a_forbidden_path_is_found_in_any_form() {
        for (text, count) in [
            ("use crate::cellar::Coal;", 1),
            ("use crate::{bread, cellar::{Coal, Wine}};", 1),
            ("use crate::{\n    bread,\n    cellar,\n};", 1),
            ("use super::super::cellar::Coal;", 1),
            ("fn f() { crate::cellar::dig() }", 1),
            ("fn f(heat: fire::Heat) {}", 1),
            ("use fire;", 1),
            ("use crate::cellar::Wine;", 0),
            ("use crate::cellar_door;", 0),
            ("use super::cellar::Shelf;", 0),
            ("use self::stove; // crate::cellar", 0),
            ("let fire = 1;", 0),
            ("fn f() {}\n\n#[cfg(test)]\nmod tests {\n    use crate::cellar::Coal;\n}\n", 0),
        ] {
            let found = rule_findings(&RULE, "crates/house/src/kitchen/stove.rs", text);
            assert_eq!(found.len(), count, "{text}: {found:?}");
        }
    }

    #[test]
    fn a_violation_is_reported_with_its_location() {
        let text = "//! KV.\n\nuse crate::{\n    Micros,\n    member::Running,\n};\n".to_owned();
        let breach = |path: &str| findings(&Source { path: path.into(), text: text.clone() });
        assert_eq!(
            breach("crates/etcd/member/src/services/kv.rs"),
            [
                "crates/etcd/member/src/services/kv.rs:5: crates/etcd/member/src/services/ may not name \
              crate::member::Running"
            ]
        );
        assert!(breach("crates/etcd/member/src/member/apply.rs").is_empty());
    }
}
