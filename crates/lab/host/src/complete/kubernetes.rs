//! Completes `kubectl`, `kubeadm` and `crictl`: commands and flags from the tools' own tables,
//! object names from etcd.

use apimachinery::resources::{Resource, builtin, find};
use cobra::outline::Outline;
use key_query::{Look, LookRange};

use super::offers::{End, Offers, Typed};
use super::others::{Wanted, files};
use super::{Asked, State};

/// Where a real API server keeps its objects.
const ROOT: &str = "/registry/";
/// The maximum number of objects to read.
const OBJECTS_MAX: u32 = 500;
/// Values of `-o`.
const OUTPUTS: [&str; 6] = ["custom-columns=", "json", "jsonpath=", "name", "wide", "yaml"];
/// Commands that take a kind and then names.
const OF_KINDS: [&str; 12] = [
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
const ROLLED: [&str; 3] = ["daemonset", "deployment", "statefulset"];

pub(super) const TOOLS: [(&str, &str); 3] = [
    ("crictl", "inspect containers on this node"),
    ("kubeadm", "create, join and upgrade clusters"),
    ("kubectl", "Kubernetes' command-line client"),
];

pub(super) fn offers(
    tool: &str,
    typed: Typed<'_>,
    words: &[Option<String>],
    state: &State<'_>,
    asked: &mut Asked<'_>,
) -> Option<Offers> {
    // Treat a word whose value is only known at run time as a positional argument.
    let words: Vec<String> = words.iter().map(|word| word.clone().unwrap_or("?".into())).collect();
    let place = match tool {
        "kubeadm" => kubeadm::outline(&words)?,
        "crictl" => kubelet::outline(&words)?,
        _ => kubectl::outline(&words)?,
    };
    if let Some(flag) = place.value_of {
        return value(typed, flag, state, asked);
    }
    if !place.has_ended && typed.text.starts_with('-') {
        if let Some((name, _)) = typed.text.split_once('=') {
            let is_meant = |(own, letter, _): &&(&str, Option<char>, bool)| {
                name.strip_prefix("--") == Some(*own)
                    || letter.is_some_and(|letter| name == format!("-{letter}"))
            };
            let flag = place.flags.iter().find(is_meant)?.0;
            return value(typed.after(name.len() + 1), flag, state, asked);
        }
        return Some(flags(typed, &place));
    }
    if !place.commands.is_empty() {
        let mut offers = Offers::new(typed);
        place.commands.iter().for_each(|(name, about)| offers.add(name, about, End::Space));
        return Some(offers);
    }
    if tool == "kubectl" { argument(typed, &place, state, asked) } else { None }
}

fn flags(typed: Typed<'_>, place: &Outline) -> Offers {
    let mut offers = Offers::new(typed);
    for (name, letter, takes_value) in &place.flags {
        let name = format!("--{name}");
        match takes_value {
            true => offers.add_shown(&format!("{name}="), &name, "", End::Open),
            false => offers.add(&name, "", End::Space),
        }
        if let Some(letter) = letter {
            offers.add(&format!("-{letter}"), "", End::Space);
        }
    }
    offers
}

fn value(typed: Typed<'_>, flag: &str, state: &State<'_>, asked: &mut Asked<'_>) -> Option<Offers> {
    let mut offers = Offers::new(typed);
    match flag {
        "namespace" => {
            for name in names("namespaces", None, asked)? {
                offers.add(&name, "", End::Space);
            }
        }
        "output" => {
            for output in OUTPUTS {
                let end = if output.ends_with('=') { End::Open } else { End::Space };
                offers.add(output, "", end);
            }
        }
        "dry-run" => {
            ["client", "none", "server"].iter().for_each(|it| offers.add(it, "", End::Space));
        }
        "filename" | "kubeconfig" | "config" | "discovery-file" | "from-file" | "from-env-file" => {
            return Some(files(typed, state, Wanted::Files));
        }
        _ => return None,
    }
    Some(offers)
}

fn argument(
    typed: Typed<'_>,
    place: &Outline,
    state: &State<'_>,
    asked: &mut Asked<'_>,
) -> Option<Offers> {
    let namespace = place.given("namespace").unwrap_or("default");
    let path: Vec<&str> = place.path.split(' ').skip(1).collect();
    let arguments = &place.arguments;
    let mut offers = Offers::new(typed);
    match path[..] {
        ["logs" | "exec" | "attach"] if arguments.is_empty() && !place.has_ended => {
            for name in names("pods", Some(namespace), asked)? {
                offers.add(&name, "", End::Space);
            }
        }
        // Paths inside a container cannot be listed from here.
        ["cp"] if typed.text.contains(':') => return None,
        ["cp"] if typed.text.contains(['/', '.']) => {
            return Some(files(typed, state, Wanted::Files));
        }
        ["cp"] => {
            for name in names("pods", Some(namespace), asked)? {
                offers.add(&format!("{name}:"), "", End::Open);
            }
        }
        ["drain" | "cordon" | "uncordon"] => {
            for name in names("minions", None, asked)? {
                offers.add(&name, "", End::Space);
            }
        }
        ["rollout", _] if arguments.is_empty() && !typed.text.contains('/') => {
            ROLLED.iter().for_each(|kind| offers.add(kind, "", End::Space));
        }
        ["rollout", _] => objects(typed, arguments, namespace, &mut offers, asked)?,
        [command, ..] if OF_KINDS.contains(&command) => {
            objects(typed, arguments, namespace, &mut offers, asked)?;
        }
        // Other commands take free text or files.
        _ => return typed.text.contains('/').then(|| files(typed, state, Wanted::Files)),
    }
    Some(offers)
}

/// Kinds, then names of one: `pods web` or `pods/web`.
fn objects(
    typed: Typed<'_>,
    arguments: &[String],
    namespace: &str,
    offers: &mut Offers,
    asked: &mut Asked<'_>,
) -> Option<()> {
    let (kind, prefix) = match (arguments.first(), typed.text.split_once('/')) {
        (None, Some((kind, _))) => (kind, format!("{kind}/")),
        (Some(kind), _) => (kind.as_str(), String::new()),
        (None, None) => {
            for resource in builtin() {
                let about = resource.short_names.join(", ");
                offers.add(&resource.plural, &about, End::Space);
            }
            return Some(());
        }
    };
    let resource: &Resource = find(builtin(), kind)?;
    let namespace = resource.namespaced.then_some(namespace);
    for name in names(&resource.directory, namespace, asked)? {
        offers.add(&format!("{prefix}{name}"), "", End::Space);
    }
    Some(())
}

/// The names of the objects under a registry prefix.
fn names(directory: &str, namespace: Option<&str>, asked: &mut Asked<'_>) -> Option<Vec<String>> {
    let namespace = namespace.map(|name| format!("{name}/")).unwrap_or_default();
    let prefix = format!("{ROOT}{directory}/{namespace}");
    let range = LookRange::prefix(prefix.as_bytes(), OBJECTS_MAX);
    let looked = asked.look(|| Look { ranges: vec![range], ..Look::default() })?;
    let pairs = looked.ranges.iter().flat_map(|range| &range.pairs);
    let name = |key: &[u8]| String::from_utf8(key.get(prefix.len()..)?.to_vec()).ok();
    Some(pairs.filter_map(|pair| name(&pair.key)).collect())
}
