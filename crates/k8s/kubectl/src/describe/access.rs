//! Describes roles, as a table of verbs per resource, and role bindings.

use std::collections::BTreeMap;

use apimachinery::{ResourceExt, Value};

use super::config::cluster_head;
use super::page::Page;
use super::value::texts;

/// The key of a table row.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Line<'a> {
    group: &'a str,
    resource: &'a str,
    name: Option<&'a str>,
    url: Option<&'a str>,
    /// Set only for non-resource URLs, which get one row per verb.
    verb: &'a str,
}

pub(super) fn role(role: &Value) -> Page {
    let mut page = cluster_head(role);
    page.line(0, "PolicyRule:");
    page.heads(1, &["Resources", "Non-Resource URLs", "Resource Names", "Verbs"]);
    let mut lines: Vec<(String, String)> = Vec::new();
    for (line, verbs) in by_line(role) {
        let of = |value: Option<&str>| format!("[{}]", value.unwrap_or_default());
        let (name, url, verbs) = (of(line.name), of(line.url), verbs.join(" "));
        let shown = match line.resource.split_once('/') {
            _ if line.url.is_some() => String::new(),
            _ if line.group.is_empty() => line.resource.to_string(),
            Some((resource, part)) => format!("{resource}.{}/{part}", line.group),
            None => format!("{}.{}", line.resource, line.group),
        };
        // The real kubectl sorts by the rule's Go string form, which starts with the verbs.
        let key = format!(
            "[{verbs}],APIGroups:[{}],Resources:[{}],{name},{url}",
            line.group, line.resource
        );
        lines.push((key, format!("{shown}\t{url}\t{name}\t[{verbs}]")));
    }
    lines.sort();
    lines.iter().for_each(|(_, line)| page.line(1, line));
    page
}

/// Groups verbs by row, in order of first appearance.
fn by_line(role: &Value) -> BTreeMap<Line<'_>, Vec<&str>> {
    let mut lines: BTreeMap<Line<'_>, Vec<&str>> = BTreeMap::new();
    for rule in role["rules"].items() {
        let verbs = texts(&rule["verbs"]);
        let names = match texts(&rule["resourceNames"]) {
            names if names.is_empty() => vec![None],
            names => names.into_iter().map(Some).collect(),
        };
        for group in texts(&rule["apiGroups"]) {
            for resource in texts(&rule["resources"]) {
                for name in &names {
                    let line = Line { group, resource, name: *name, url: None, verb: "" };
                    add(lines.entry(line).or_default(), &verbs);
                }
            }
        }
        for url in texts(&rule["nonResourceURLs"]) {
            for verb in &verbs {
                let line = Line { group: "", resource: "", name: None, url: Some(url), verb };
                add(lines.entry(line).or_default(), &[verb]);
            }
        }
    }
    lines
}

fn add<'a>(known: &mut Vec<&'a str>, verbs: &[&'a str]) {
    for verb in verbs {
        if !known.contains(verb) {
            known.push(verb);
        }
    }
}

pub(super) fn binding(binding: &Value) -> Page {
    let mut page = cluster_head(binding);
    page.line(0, "Role:");
    page.field(1, "Kind", binding["roleRef"]["kind"].text());
    page.field(1, "Name", binding["roleRef"]["name"].text());
    page.line(0, "Subjects:");
    page.heads(1, &["Kind", "Name", "Namespace"]);
    for subject in binding["subjects"].items() {
        let [kind, name, namespace] =
            ["kind", "name", "namespace"].map(|field| subject[field].text());
        page.line(1, format!("{kind}\t{name}\t{namespace}"));
    }
    page
}
