//! Completes `kubectl`, `kubeadm` and `crictl`: commands and flags from the tools' own tables,
//! object names from etcd.

use apimachinery::resources::{Resource, builtin, find};
use cobra::outline::CompletionContext;
use store_report::{KeyQuery, KeyQueryRange};

use super::candidates::{Candidates, Prefix, Suffix};
use super::others::{EntryFilter, complete_path};
use super::{ClusterLookup, State};
use crate::tips::texts;

/// Where a real API server keeps its objects.
const REGISTRY_PREFIX: &str = "/registry/";
/// The maximum number of objects to read.
const OBJECTS_MAX: u32 = 500;
/// Values of `-o`.
const OUTPUT_FORMATS: [&str; 6] = ["custom-columns=", "json", "jsonpath=", "name", "wide", "yaml"];
/// Commands that take a kind and then names.
const RESOURCE_COMMANDS: [&str; 12] = [
    "annotate",
    "autoscale",
    "delete",
    "describe",
    "edit",
    "explain",
    "expose",
    "get",
    "label",
    "patch",
    "scale",
    "wait",
];
/// The kinds that `rollout` subcommands accept.
const ROLLOUT_KINDS: [&str; 3] = ["daemonset", "deployment", "statefulset"];

pub(super) const TOOLS: [(&str, &str); 3] = [
    ("crictl", texts("inspect containers on this node")),
    ("kubeadm", texts("create, join and upgrade clusters")),
    ("kubectl", texts("Kubernetes' command-line client")),
];

pub(super) fn complete_word(
    tool: &str,
    typed: Prefix<'_>,
    words: &[Option<String>],
    state: &State<'_>,
    lookup: &mut ClusterLookup<'_>,
) -> Option<Candidates> {
    // Treat a word whose value is only known at run time as a positional argument.
    let words: Vec<String> = words.iter().map(|word| word.clone().unwrap_or("?".into())).collect();
    let place = match tool {
        "kubeadm" => kubeadm::completions(&words)?,
        "crictl" => kubelet::completions(&words)?,
        _ => kubectl::completions(&words)?,
    };
    if let Some(flag) = place.pending_flag {
        return complete_flag_value(typed, flag, state, lookup);
    }
    if !place.flags_ended && typed.text.starts_with('-') {
        if let Some((name, _)) = typed.text.split_once('=') {
            let is_meant = |(own, letter, _): &&(&str, Option<char>, bool)| {
                name.strip_prefix("--") == Some(*own)
                    || letter.is_some_and(|letter| name == format!("-{letter}"))
            };
            let flag = place.flags.iter().find(is_meant)?.0;
            return complete_flag_value(typed.skip(name.len() + 1), flag, state, lookup);
        }
        return Some(complete_flag(typed, &place));
    }
    if !place.commands.is_empty() {
        let mut offers = Candidates::new(typed);
        place.commands.iter().for_each(|(name, about)| offers.add(name, &**about, Suffix::Space));
        return Some(offers);
    }
    if tool == "kubectl" { complete_argument(typed, &place, state, lookup) } else { None }
}

fn complete_flag(typed: Prefix<'_>, place: &CompletionContext) -> Candidates {
    let mut offers = Candidates::new(typed);
    for (name, letter, takes_value) in &place.flags {
        let name = format!("--{name}");
        if *takes_value {
            offers.add_labelled(&format!("{name}="), &name, "", Suffix::Open)
        } else {
            offers.add(&name, "", Suffix::Space)
        }
        if let Some(letter) = letter {
            offers.add(&format!("-{letter}"), "", Suffix::Space);
        }
    }
    offers
}

fn complete_flag_value(
    typed: Prefix<'_>,
    flag: &str,
    state: &State<'_>,
    lookup: &mut ClusterLookup<'_>,
) -> Option<Candidates> {
    let mut offers = Candidates::new(typed);
    match flag {
        "namespace" => {
            for name in object_names("namespaces", None, lookup)? {
                offers.add(&name, "", Suffix::Space);
            }
        }
        "output" => {
            for output in OUTPUT_FORMATS {
                let end = if output.ends_with('=') { Suffix::Open } else { Suffix::Space };
                offers.add(output, "", end);
            }
        }
        "dry-run" => {
            ["client", "none", "server"].iter().for_each(|it| offers.add(it, "", Suffix::Space));
        }
        "filename" | "kubeconfig" | "config" | "discovery-file" | "from-file" | "from-env-file" => {
            return Some(complete_path(typed, state, EntryFilter::Files));
        }
        _ => return None,
    }
    Some(offers)
}

fn complete_argument(
    typed: Prefix<'_>,
    place: &CompletionContext,
    state: &State<'_>,
    lookup: &mut ClusterLookup<'_>,
) -> Option<Candidates> {
    let namespace = place.flag_value("namespace").unwrap_or("default");
    let path: Vec<&str> = place.path.split(' ').skip(1).collect();
    let arguments = &place.arguments;
    let mut offers = Candidates::new(typed);
    match path[..] {
        ["logs" | "exec" | "attach"] if arguments.is_empty() && !place.flags_ended => {
            for name in object_names("pods", Some(namespace), lookup)? {
                offers.add(&name, "", Suffix::Space);
            }
        }
        // Paths inside a container cannot be listed from here.
        ["cp"] if typed.text.contains(':') => return None,
        ["cp"] if typed.text.contains(['/', '.']) => {
            return Some(complete_path(typed, state, EntryFilter::Files));
        }
        ["cp"] => {
            for name in object_names("pods", Some(namespace), lookup)? {
                offers.add(&format!("{name}:"), "", Suffix::Open);
            }
        }
        ["drain" | "cordon" | "uncordon"] => {
            for name in object_names("minions", None, lookup)? {
                offers.add(&name, "", Suffix::Space);
            }
        }
        ["rollout", _] if arguments.is_empty() && !typed.text.contains('/') => {
            ROLLOUT_KINDS.iter().for_each(|kind| offers.add(kind, "", Suffix::Space));
        }
        ["rollout", _] => add_objects(typed, arguments, namespace, &mut offers, lookup)?,
        [command, ..] if RESOURCE_COMMANDS.contains(&command) => {
            add_objects(typed, arguments, namespace, &mut offers, lookup)?;
        }
        // Other commands take free text or files.
        _ => {
            return typed
                .text
                .contains('/')
                .then(|| complete_path(typed, state, EntryFilter::Files));
        }
    }
    Some(offers)
}

/// Kinds, then names of one: `pods web` or `pods/web`.
fn add_objects(
    typed: Prefix<'_>,
    arguments: &[String],
    namespace: &str,
    offers: &mut Candidates,
    lookup: &mut ClusterLookup<'_>,
) -> Option<()> {
    let (kind, prefix) = match (arguments.first(), typed.text.split_once('/')) {
        (None, Some((kind, _))) => (kind, format!("{kind}/")),
        (Some(kind), _) => (kind.as_str(), String::new()),
        (None, None) => {
            for resource in builtin() {
                let about = resource.short_names.join(", ");
                offers.add(&resource.plural, about, Suffix::Space);
            }
            return Some(());
        }
    };
    let resource: &Resource = find(builtin(), kind)?;
    let namespace = resource.namespaced.then_some(namespace);
    for name in object_names(&resource.directory, namespace, lookup)? {
        offers.add(&format!("{prefix}{name}"), "", Suffix::Space);
    }
    Some(())
}

/// The names of the objects under a registry prefix.
fn object_names(
    directory: &str,
    namespace: Option<&str>,
    lookup: &mut ClusterLookup<'_>,
) -> Option<Vec<String>> {
    let namespace = namespace.map(|name| format!("{name}/")).unwrap_or_default();
    let prefix = format!("{REGISTRY_PREFIX}{directory}/{namespace}");
    let range = KeyQueryRange::prefix(prefix.as_bytes(), OBJECTS_MAX);
    let key_reply =
        lookup.get_or_request(|| KeyQuery { ranges: vec![range], ..KeyQuery::default() })?;
    let pairs = key_reply.ranges.iter().flat_map(|range| &range.pairs);
    let name = |key: &[u8]| String::from_utf8(key.get(prefix.len()..)?.to_vec()).ok();
    Some(pairs.filter_map(|pair| name(&pair.key)).collect())
}
