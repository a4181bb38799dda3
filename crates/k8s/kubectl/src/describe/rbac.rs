//! Describes roles, as a table of verbs per resource, and role bindings.

use std::collections::BTreeMap;

use apimachinery::{ResourceExt, Value};

use super::config::cluster_header;
use super::description::Description;
use super::value::string_list;

/// The key of a table row.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct RuleKey<'a> {
    group: &'a str,
    resource: &'a str,
    name: Option<&'a str>,
    url: Option<&'a str>,
    /// Set only for non-resource URLs, which get one row per verb.
    verb: &'a str,
}

pub(super) fn role(role: &Value) -> Description {
    let mut page = cluster_header(role);
    page.write_line(0, "PolicyRule:");
    page.write_headers(1, &["Resources", "Non-Resource URLs", "Resource Names", "Verbs"]);
    let mut lines: Vec<(String, String)> = Vec::new();
    for (line, verbs) in verbs_by_rule(role) {
        let of = |value: Option<&str>| format!("[{}]", value.unwrap_or_default());
        let name = of(line.name);
        let url = of(line.url);
        let verbs = verbs.join(" ");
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
    lines.iter().for_each(|(_, line)| page.write_line(1, line));
    page
}

/// Groups verbs by row, in order of first appearance.
fn verbs_by_rule(role: &Value) -> BTreeMap<RuleKey<'_>, Vec<&str>> {
    let mut lines: BTreeMap<RuleKey<'_>, Vec<&str>> = BTreeMap::new();
    for rule in role["rules"].items() {
        let verbs = string_list(&rule["verbs"]);
        let names = match string_list(&rule["resourceNames"]) {
            names if names.is_empty() => vec![None],
            names => names.into_iter().map(Some).collect(),
        };
        for group in string_list(&rule["apiGroups"]) {
            for resource in string_list(&rule["resources"]) {
                for name in &names {
                    let line = RuleKey { group, resource, name: *name, url: None, verb: "" };
                    add_verbs(lines.entry(line).or_default(), &verbs);
                }
            }
        }
        for url in string_list(&rule["nonResourceURLs"]) {
            for verb in &verbs {
                let line = RuleKey { group: "", resource: "", name: None, url: Some(url), verb };
                add_verbs(lines.entry(line).or_default(), &[verb]);
            }
        }
    }
    lines
}

fn add_verbs<'a>(known: &mut Vec<&'a str>, verbs: &[&'a str]) {
    for verb in verbs {
        if !known.contains(verb) {
            known.push(verb);
        }
    }
}

pub(super) fn binding(binding: &Value) -> Description {
    let mut page = cluster_header(binding);
    page.write_line(0, "Role:");
    page.write_field(1, "Kind", binding["roleRef"]["kind"].text());
    page.write_field(1, "Name", binding["roleRef"]["name"].text());
    page.write_line(0, "Subjects:");
    page.write_headers(1, &["Kind", "Name", "Namespace"]);
    for subject in binding["subjects"].items() {
        let [kind, name, namespace] =
            ["kind", "name", "namespace"].map(|field| subject[field].text());
        page.write_line(1, format!("{kind}\t{name}\t{namespace}"));
    }
    page
}
