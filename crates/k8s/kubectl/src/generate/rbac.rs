//! `create serviceaccount`, roles and role bindings.
//!
//! Left out: the warning about unknown verbs, and the check that the server has the resource.

use std::collections::BTreeMap;

use apimachinery::{Value, resources};
use cobra::pflag::{Kind, Spec};
use serde_json::json;

use super::object::{metadata, required_name, set_unless_empty};
use super::{Generator, GeneratorArgs, LIST};

const GROUP: &str = "rbac.authorization.k8s.io";

const VERB: Spec = Spec::new("verb", Kind::Slice, "", "What may be done.");
const RESOURCE: Spec =
    Spec::new("resource", Kind::Slice, "", "With what it may be done: resource.group/subresource.");
const RESOURCE_NAME: Spec =
    Spec::new("resource-name", LIST, "", "The only objects with which it may be done.");
const USER: Spec = Spec::new("user", LIST, "", "A user who gets the role.");
const USERS: Spec = Spec::new("group", LIST, "", "A group that gets the role.");
const SERVICE_ACCOUNT: Spec =
    Spec::new("serviceaccount", LIST, "", "A service account that gets the role: namespace:name.");

pub(super) const SERVICE_ACCOUNTS: Generator = Generator {
    name: "serviceaccount",
    aliases: &["sa"],
    usage: "serviceaccount NAME [--dry-run=server|client|none]",
    flags: &[],
    generate: |input| {
        let metadata = metadata(required_name(input, SERVICE_ACCOUNTS.name)?, input.namespace);
        Ok(vec![json!({"apiVersion": "v1", "kind": "ServiceAccount", "metadata": metadata})])
    },
};

pub(super) const ROLE: Generator = Generator {
    name: "role",
    aliases: &[],
    usage: "role NAME --verb=verb --resource=resource.group/subresource [--resource-name=resourcename] \
            [--dry-run=server|client|none]",
    flags: &[VERB, RESOURCE, RESOURCE_NAME],
    generate: role,
};

pub(super) const CLUSTER_ROLE: Generator = Generator {
    name: "clusterrole",
    aliases: &[],
    usage: "clusterrole NAME --verb=verb --resource=resource.group [--resource-name=resourcename] \
            [--dry-run=server|client|none]",
    flags: &[
        VERB,
        RESOURCE,
        RESOURCE_NAME,
        Spec::new(
            "non-resource-url",
            Kind::Slice,
            "",
            "A path that may be asked for; its end may be *.",
        ),
        Spec::new("aggregation-rule", Kind::Text, "", "Labels of the roles that it is made of."),
    ],
    generate: cluster_role,
};

pub(super) const ROLE_BINDING: Generator = Generator {
    name: "rolebinding",
    aliases: &[],
    usage: "rolebinding NAME --clusterrole=NAME|--role=NAME [--user=username] [--group=groupname] \
            [--serviceaccount=namespace:serviceaccountname] [--dry-run=server|client|none]",
    flags: &[
        Spec::new("clusterrole", Kind::Text, "", "The cluster role that is given."),
        Spec::new("role", Kind::Text, "", "The role that is given."),
        USER,
        USERS,
        SERVICE_ACCOUNT,
    ],
    generate: |input| {
        let name = required_name(input, ROLE_BINDING.name)?;
        let role = match [input.flags.text("role"), input.flags.text("clusterrole")] {
            ["", ""] => None,
            [role, ""] => Some(("Role", role)),
            ["", role] => Some(("ClusterRole", role)),
            _ => None,
        };
        let (kind, role) = role.ok_or("exactly one of clusterrole or role must be specified")?;
        build_binding("RoleBinding", metadata(name, input.namespace), kind, role, input)
    },
};

pub(super) const CLUSTER_ROLE_BINDING: Generator = Generator {
    name: "clusterrolebinding",
    aliases: &[],
    usage: "clusterrolebinding NAME --clusterrole=NAME [--user=username] [--group=groupname] \
            [--serviceaccount=namespace:serviceaccountname] [--dry-run=server|client|none]",
    flags: &[
        Spec::new("clusterrole", Kind::Text, "", "The cluster role that is given.").required(),
        USER,
        USERS,
        SERVICE_ACCOUNT,
    ],
    generate: |input| {
        build_binding(
            "ClusterRoleBinding",
            metadata(required_name(input, CLUSTER_ROLE_BINDING.name)?, None),
            "ClusterRole",
            input.flags.text("clusterrole"),
            input,
        )
    },
};

fn build_binding(
    kind: &str,
    metadata: Value,
    role_kind: &str,
    role: &str,
    args: &GeneratorArgs<'_>,
) -> Result<Vec<Value>, String> {
    let mut subjects = Vec::new();
    for (flag, kind) in [("user", "User"), ("group", "Group")] {
        let names = args.flags.slice(flag);
        subjects.extend(
            names.iter().map(|name| json!({"apiGroup": GROUP, "kind": kind, "name": name})),
        );
    }
    for account in args.flags.slice("serviceaccount") {
        match account.split(':').collect::<Vec<_>>()[..] {
            [namespace, name] if !namespace.is_empty() && !name.is_empty() => subjects
                .push(json!({"kind": "ServiceAccount", "name": name, "namespace": namespace})),
            _ => return Err("serviceaccount must be <namespace>:<name>".into()),
        }
    }
    let mut object = json!({
        "apiVersion": format!("{GROUP}/v1"),
        "kind": kind,
        "metadata": metadata,
        "roleRef": {"apiGroup": GROUP, "kind": role_kind, "name": role},
    });
    set_unless_empty(&mut object, "subjects", json!(subjects));
    Ok(vec![object])
}

/// The verbs and resources requested for a role or cluster role.
struct Grant {
    verbs: Vec<String>,
    resources: Vec<Resource>,
    names: Vec<String>,
}

struct Resource {
    group: String,
    name: String,
    subresource: Option<String>,
}

impl Grant {
    fn from_args(args: &GeneratorArgs<'_>) -> Grant {
        let verbs = deduplicate(args.flags.slice("verb"));
        let all = |text: &String| text == "*";
        let verbs = if verbs.iter().any(all) { vec!["*".into()] } else { verbs };
        let resources = args.flags.slice("resource");
        let resources = match resources.iter().position(all) {
            Some(_) => vec![Resource::parse("*")],
            None => resources.iter().map(|resource| Resource::parse(resource)).collect(),
        };
        Grant { verbs, resources, names: deduplicate(args.flags.slice("resource-name")) }
    }

    /// Rejects resource-specific verbs on other resources.
    fn check(&self) -> Result<(), String> {
        const ROLES: &[(&str, &str)] = &[(GROUP, "roles"), (GROUP, "clusterroles")];
        const SPECIAL: &[(&str, &[(&str, &str)])] = &[
            ("use", &[("policy", "podsecuritypolicies"), ("extensions", "podsecuritypolicies")]),
            ("bind", ROLES),
            ("escalate", ROLES),
            (
                "impersonate",
                &[
                    ("", "users"),
                    ("", "serviceaccounts"),
                    ("", "groups"),
                    ("authentication.k8s.io", "userextras"),
                ],
            ),
        ];
        for Resource { group, name, .. } in &self.resources {
            match &name[..] {
                "" => {
                    return Err(
                        "resource must be specified if apiGroup/subresource specified".into()
                    );
                }
                "*" => return Ok(()),
                _ => {}
            }
            for (verb, resources) in SPECIAL {
                if self.verbs.iter().any(|given| given == verb)
                    && !resources.contains(&(&group[..], &name[..]))
                {
                    return Err(format!("can not perform '{verb}' on '{name}' in group '{group}'"));
                }
            }
        }
        Ok(())
    }

    /// A rule for each API group.
    fn rules(&self) -> Vec<Value> {
        let mut groups: BTreeMap<&str, Vec<String>> = BTreeMap::new();
        for Resource { group, name, subresource } in &self.resources {
            let resources = groups.entry(group).or_default();
            let resource = match subresource {
                Some(subresource) => format!("{name}/{subresource}"),
                None => name.clone(),
            };
            if !resources.contains(&resource) {
                resources.push(resource);
            }
        }
        let rules = groups.into_iter().map(|(group, resources)| {
            let mut rule =
                json!({"apiGroups": [group], "resources": resources, "verbs": self.verbs});
            set_unless_empty(&mut rule, "resourceNames", json!(self.names));
            rule
        });
        rules.collect()
    }
}

impl Resource {
    /// Parses `resource.group/subresource`. Accepts short and singular names.
    fn parse(text: &str) -> Resource {
        let (resource, subresource) = match text.split_once('/') {
            Some((resource, subresource)) => (resource, Some(subresource)),
            None => (text, None),
        };
        let (name, group) = resource.split_once('.').unwrap_or((resource, ""));
        let (group, name) = find_builtin(group, name).unwrap_or((group, name));
        Resource {
            group: group.into(),
            name: name.into(),
            subresource: subresource.filter(|name| !name.is_empty()).map(Into::into),
        }
    }
}

/// The group and plural name of a built-in resource, or `None` for others, which are used as given.
fn find_builtin(group: &str, name: &str) -> Option<(&'static str, &'static str)> {
    let dot = if group.is_empty() { "" } else { "." };
    let found = resources::find(resources::builtin(), &format!("{name}{dot}{group}"))?;
    Some((&found.group, &found.plural))
}

fn deduplicate(texts: Vec<String>) -> Vec<String> {
    let mut kept: Vec<String> = Vec::new();
    for text in texts {
        if !kept.contains(&text) {
            kept.push(text);
        }
    }
    kept
}

fn role(args: &GeneratorArgs<'_>) -> Result<Vec<Value>, String> {
    let name = required_name(args, ROLE.name)?;
    let grant = Grant::from_args(args);
    if grant.verbs.is_empty() {
        return Err("at least one verb must be specified".into());
    }
    if grant.resources.is_empty() {
        return Err("at least one resource must be specified".into());
    }
    grant.check()?;
    Ok(vec![json!({
        "apiVersion": format!("{GROUP}/v1"),
        "kind": "Role",
        "metadata": metadata(name, args.namespace),
        "rules": grant.rules(),
    })])
}

fn cluster_role(args: &GeneratorArgs<'_>) -> Result<Vec<Value>, String> {
    let name = required_name(args, CLUSTER_ROLE.name)?;
    let grant = Grant::from_args(args);
    let urls = deduplicate(args.flags.slice("non-resource-url"));
    let mut object = json!({
        "apiVersion": format!("{GROUP}/v1"),
        "kind": "ClusterRole",
        "metadata": metadata(name, None),
        "rules": null,
    });
    let labels = parse_aggregation_rule(args.flags.text("aggregation-rule"))?;
    if !labels.is_empty() {
        let is_alone = urls.is_empty()
            && grant.verbs.is_empty()
            && grant.resources.is_empty()
            && grant.names.is_empty();
        if !is_alone {
            return Err(
                "aggregation rule must be specified without nonResourceURLs, verbs, resources or \
                        resourceNames"
                    .into(),
            );
        }
        object["aggregationRule"] = json!({"clusterRoleSelectors": [{"matchLabels": labels}]});
        return Ok(vec![object]);
    }
    if grant.verbs.is_empty() {
        return Err("at least one verb must be specified".into());
    }
    if grant.resources.is_empty() && urls.is_empty() {
        return Err("one of resource or nonResourceURL must be specified".into());
    }
    grant.check()?;
    check_urls(&urls, &grant.verbs)?;
    let mut rules = grant.rules();
    if !urls.is_empty() {
        rules.push(json!({"nonResourceURLs": urls, "verbs": grant.verbs}));
    }
    object["rules"] = json!(rules);
    Ok(vec![object])
}

/// Parses the labels of `--aggregation-rule`, with pflag's error message.
fn parse_aggregation_rule(text: &str) -> Result<BTreeMap<String, String>, String> {
    let pairs = text.split(',').filter(|pair| !pair.is_empty()).map(|pair| match pair.split_once('=') {
        Some((key, value)) => Ok((key.trim().to_string(), value.trim().to_string())),
        None => Err(format!(
            "invalid argument {} for \"--aggregation-rule\" flag: malformed pair, expect string=string\n\
                 See 'kubectl create clusterrole --help' for usage.",
            golang::quote::quote(text.as_bytes())
        )),
    });
    pairs.collect()
}

fn check_urls(urls: &[String], verbs: &[String]) -> Result<(), String> {
    const VERBS: &[&str] = &["*", "get", "post", "put", "delete", "patch", "head", "options"];
    if urls.is_empty() {
        return Ok(());
    }
    if let Some(verb) = verbs.iter().find(|verb| !VERBS.contains(&&verb[..])) {
        return Err(format!("invalid verb: '{verb}' for nonResourceURL"));
    }
    for url in urls.iter().filter(|url| *url != "*") {
        if !url.starts_with('/') {
            return Err("nonResourceURL should start with /".into());
        }
        if url.strip_suffix('*').unwrap_or(url).contains('*') {
            return Err(
                "nonResourceURL only supports wildcard matches when '*' is at the end".into()
            );
        }
    }
    Ok(())
}
