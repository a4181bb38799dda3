//! `kubectl run`: generates a pod, and with `--expose` a service for it.
//!
//! Left out: attaching to the pod (`--attach`, `-i`, `-t`, `--rm`). Those flags are still
//! validated.

use std::collections::BTreeMap;

use apimachinery::Value;
use cobra::pflag::{Kind, Spec};
use golang::quote::quote;
use serde_json::json;

use super::object::{metadata_with_labels, parse_labels, set_unless_empty};
use super::{Generator, GeneratorArgs, LIST, overrides, validation};
use apimachinery::field_path::get_or_insert;

pub(crate) const RUN: Generator = Generator {
    name: "run",
    aliases: &[],
    usage: "run NAME --image=image [--env=\"key=value\"] [--port=port] [--dry-run=server|client] \
            [--overrides=inline-json] [--command] -- [COMMAND] [args...]",
    flags: &[
        Spec::new("image", Kind::Text, "", "The image to run.").required(),
        Spec::new("annotations", LIST, "", "An annotation of the pod, key=value."),
        Spec::new("labels", Kind::Text, "", "Labels of the pod, key=value, separated by commas.")
            .short('l'),
        Spec::new("env", LIST, "", "An environment variable, key=value."),
        Spec::new("port", Kind::Text, "", "A port that the container listens on."),
        Spec::new("expose", Kind::Bool, "false", "Whether there is to be a service for it."),
        Spec::new(
            "restart",
            Kind::Text,
            "Always",
            "When to start it again: Always, OnFailure or Never.",
        ),
        Spec::new(
            "image-pull-policy",
            Kind::Text,
            "",
            "When to fetch the image: Always, IfNotPresent or Never.",
        ),
        Spec::new(
            "command",
            Kind::Bool,
            "false",
            "Whether the words behind -- take the place of the image's command.",
        ),
        Spec::new(
            "privileged",
            Kind::Bool,
            "false",
            "Whether the container may do what its node may.",
        ),
        overrides::OVERRIDES,
        overrides::OVERRIDE_TYPE,
        Spec::new("attach", Kind::Bool, "false", "Whether to attach to it."),
        Spec::new("stdin", Kind::Bool, "false", "Whether its standard input stays open.")
            .short('i'),
        Spec::new("tty", Kind::Bool, "false", "Whether it has a terminal.").short('t'),
        Spec::new("rm", Kind::Bool, "false", "Whether it is deleted after it ended."),
        Spec::new(
            "leave-stdin-open",
            Kind::Bool,
            "false",
            "Whether standard input outlives the first attach.",
        ),
        Spec::new("quiet", Kind::Bool, "false", "Whether prompts are left out.").short('q'),
    ],
    generate: run,
};

fn run(args: &GeneratorArgs<'_>) -> Result<Vec<Value>, String> {
    let flags = args.flags;
    let mut annotations = BTreeMap::new();
    let mut invalid = Vec::new();
    for pair in flags.slice("annotations") {
        match pair.split_once('=') {
            Some((key, value)) if !key.is_empty() => {
                annotations.insert(key.to_string(), value.to_string());
            }
            _ => invalid.push(pair),
        }
    }
    if !invalid.is_empty() {
        return Err(format!("invalid annotations format: {}", invalid.join(", ")));
    }
    let requested_labels = match flags.text("labels") {
        "" => BTreeMap::new(),
        spec => parse_labels(spec)?,
    };
    let mut env = Vec::new();
    for pair in flags.slice("env") {
        match pair.split_once('=') {
            Some((name, value)) if validation::validate_env_var_name(name).is_empty() => {
                let mut variable = json!({"name": name});
                set_unless_empty(&mut variable, "value", json!(value));
                env.push(variable);
            }
            _ => return Err(format!("invalid env: {pair}")),
        }
    }
    let interactive = flags.bool("stdin");
    let restart = match flags.text("restart") {
        "" if interactive => "OnFailure",
        "" => "Always",
        policy @ ("Always" | "OnFailure" | "Never") => policy,
        other => {
            return Err(format!(
                "invalid restart policy: {other}, valid values are: Always, OnFailure, Never"
            ));
        }
    };
    let pull = flags.text("image-pull-policy");
    if !["", "Always", "IfNotPresent", "Never"].contains(&pull) {
        return Err(format!(
            "invalid image pull policy: {pull}, valid values are: Always, IfNotPresent, Never"
        ));
    }
    let (name, more) = args.positional.split_first().ok_or("NAME is required for run")?;
    let port = check_flags(args)?;

    let mut labels = requested_labels.clone();
    if labels.is_empty() {
        labels.insert("run".into(), name.clone());
    }
    let mut container = json!({"name": name, "image": flags.text("image"), "resources": {}});
    let words: Vec<&String> = more.iter().chain(args.trailing).collect();
    let field = if flags.bool("command") { "command" } else { "args" };
    set_unless_empty(&mut container, field, json!(words));
    set_unless_empty(&mut container, "env", json!(env));
    set_unless_empty(&mut container, "imagePullPolicy", json!(pull));
    set_unless_empty(&mut container, "stdin", json!(interactive));
    set_unless_empty(
        &mut container,
        "stdinOnce",
        json!(interactive && !flags.bool("leave-stdin-open")),
    );
    set_unless_empty(&mut container, "tty", json!(flags.bool("tty")));
    if let Some(port) = port {
        container["ports"] = json!([{"containerPort": port}]);
    }
    if flags.bool("privileged") {
        container["securityContext"] = json!({"privileged": true});
    }
    let mut metadata = metadata_with_labels(name, None, &labels);
    set_unless_empty(&mut metadata, "annotations", json!(annotations));
    let pod = json!({
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": metadata,
        "spec": {"containers": [container], "dnsPolicy": "ClusterFirst", "restartPolicy": restart},
        "status": {},
    });
    let mut objects = vec![overrides::apply(pod, flags)?];
    if flags.bool("expose") {
        objects.push(json!({
            "apiVersion": "v1",
            "kind": "Service",
            "metadata": metadata_with_labels(name, None, &requested_labels),
            "spec": {
                "ports": [{"port": port, "protocol": "TCP", "targetPort": port}],
                "selector": labels,
            },
            "status": {"loadBalancer": {}},
        }));
    }
    if let Some(namespace) = args.namespace {
        for object in &mut objects {
            *get_or_insert(object, &["metadata", "namespace"]) = json!(namespace);
        }
    }
    Ok(objects)
}

/// Validates the flag combinations. Returns the port, if there is one.
fn check_flags(args: &GeneratorArgs<'_>) -> Result<Option<i64>, String> {
    let flags = args.flags;
    let image = flags.text("image");
    if image.is_empty() {
        return Err("--image is required".into());
    }
    if !is_image_reference(image) {
        let image = quote(image.as_bytes());
        return Err(format!("invalid image name {image}: invalid reference format"));
    }
    if flags.bool("tty") && !flags.bool("stdin") {
        return Err("-i/--stdin is required for containers with -t/--tty=true".into());
    }
    let port = match flags.text("port") {
        "" if flags.bool("expose") => {
            return Err("--port must be set when exposing a service".into());
        }
        "" => None,
        port => Some(golang::number::parse_int(port, 10).map_err(|_| "--port must be a number")?),
    };
    let is_attached = flags.bool("attach") || (flags.bool("stdin") && !flags.changed("attach"));
    if flags.bool("rm") && !is_attached {
        return Err("--rm should only be used for attached containers".into());
    }
    if is_attached && !matches!(flags.text("dry-run"), "" | "none") {
        return Err(
            "--dry-run=[server|client] can't be used with attached containers options (--attach, \
                    --stdin, or --tty)"
                .into(),
        );
    }
    if is_attached {
        return Err("attaching to a pod (--attach, --stdin) is not in this lab".into());
    }
    Ok(port)
}

/// Whether this is a valid image reference: `[host[:port]/]path[:tag][@digest]`.
fn is_image_reference(image: &str) -> bool {
    let (rest, digest) = match image.split_once('@') {
        Some((rest, digest)) => (rest, Some(digest)),
        None => (image, None),
    };
    let is_digest = |digest: &str| {
        digest.split_once(':').is_some_and(|(algorithm, hex)| {
            let is_part = |part: &str| {
                part.bytes().next().is_some_and(|byte| byte.is_ascii_alphabetic())
                    && part.bytes().all(|byte| byte.is_ascii_alphanumeric())
            };
            algorithm.split(['-', '_', '+', '.']).all(is_part)
                && hex.len() >= 32
                && hex.bytes().all(|byte| byte.is_ascii_hexdigit())
        })
    };
    let is_tag = |tag: &str| {
        let is_word = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'_';
        tag.len() <= 128
            && tag.bytes().next().is_some_and(is_word)
            && tag.bytes().all(|byte| is_word(byte) || b".-".contains(&byte))
    };
    // A colon after the last slash starts the tag. One before it starts a port.
    let (name, tag) = match rest.rsplit_once(':') {
        Some((name, tag)) if !tag.contains('/') => (name, Some(tag)),
        _ => (rest, None),
    };
    let is_path = |path: &str| path.split('/').all(is_path_part);
    let is_name = is_path(name)
        || name.split_once('/').is_some_and(|(host, path)| is_host(host) && is_path(path));
    is_name && tag.is_none_or(is_tag) && digest.is_none_or(is_digest)
}

/// Lower-case letters and digits, separated by `.`, `_`, `__` or any number of hyphens.
fn is_path_part(part: &str) -> bool {
    let is_word = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit();
    let gaps = part.split(|c: char| c.is_ascii_lowercase() || c.is_ascii_digit());
    let is_gap =
        |gap: &str| matches!(gap, "" | "." | "_" | "__") || gap.bytes().all(|byte| byte == b'-');
    part.bytes().next().is_some_and(is_word)
        && part.bytes().next_back().is_some_and(is_word)
        && gaps.into_iter().all(is_gap)
}

fn is_host(host: &str) -> bool {
    let (name, port) = match host.rsplit_once(':') {
        Some((name, port)) if !port.ends_with(']') => (name, port),
        _ => (host, "0"),
    };
    let is_label = |label: &str| {
        !label.is_empty()
            && label.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
            && !label.starts_with('-')
            && !label.ends_with('-')
    };
    let is_v6 = name
        .strip_prefix('[')
        .and_then(|name| name.strip_suffix(']'))
        .is_some_and(|name| name.bytes().all(|byte| byte.is_ascii_hexdigit() || byte == b':'));
    !port.is_empty()
        && port.bytes().all(|byte| byte.is_ascii_digit())
        && (is_v6 || name.split('.').all(is_label))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn image_references_are_validated() {
        for image in [
            "web",
            "shop/web:1.4",
            "registry.example:5000/shop/web",
            "Registry.example/web_a--b.c",
            "[::1]:5000/web",
            "web@sha256:00112233445566778899aabbccddeeff",
        ] {
            assert!(is_image_reference(image), "{image}");
        }
        for image in ["shop web", "Web", "web:", "web:a/b", "a..b", "/web", "web@sha256:1", ""] {
            assert!(!is_image_reference(image), "{image}");
        }
    }
}
