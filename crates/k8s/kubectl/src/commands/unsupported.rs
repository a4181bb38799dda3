//! Unimplemented flags of implemented commands. For whole commands see
//! [`crate::command_tree::Action::Unsupported`].
//!
//! Each such flag is rejected by name. Flags that could not affect the result here are silently
//! accepted.

use cobra::pflag::FlagSet;

/// Unimplemented flags by command. Those of `kubectl` are global.
const FLAGS: &[(&str, &str)] = &[
    ("kubectl", "proxy-url"),
    ("kubectl apply", "prune-allowlist"),
    ("kubectl attach", "detach-keys pod-running-timeout"),
    ("kubectl create", "windows-line-endings"),
    ("kubectl create token", "bound-object-name bound-object-uid"),
    ("kubectl diff", "prune-allowlist show-secrets"),
    ("kubectl edit", "windows-line-endings"),
    ("kubectl exec", "pod-running-timeout"),
    (
        "kubectl kustomize",
        "as-current-user enable-alpha-plugins enable-helm enable-managedby-label env helm-api-versions helm-command \
         helm-debug helm-kube-version load-restrictor mount network network-name reorder",
    ),
    ("kubectl proxy", "append-server-path www-prefix"),
    ("kubectl run", "detach-keys pod-running-timeout"),
    ("kubectl top pod", "field-selector"),
];

/// Flags that are accepted and ignored: they concern concurrency, wire encoding or version skew.
#[cfg(test)]
pub(crate) const IGNORED: [&str; 7] = [
    "concurrency",
    "disable-filter",
    "keepalive",
    "match-server-version",
    "openapi-patch",
    "profile-output",
    "use-protocol-buffers",
];

/// Whether `flag` of the command `path` is unimplemented.
pub(crate) fn is_unsupported(path: &str, flag: &str) -> bool {
    let own = FLAGS.iter().filter(|(of, _)| *of == path);
    own.flat_map(|(_, flags)| flags.split(' ')).any(|name| name == flag)
}

/// The first unimplemented flag that was given, with its command. `why` is the flag parser's error.
pub(crate) fn find_given_flag(path: &str, flags: &FlagSet, why: Option<&str>) -> Option<String> {
    let unknown = why.and_then(|why| why.strip_prefix("unknown flag: --"));
    if let Some(name) = unknown.filter(|name| is_unsupported("kubectl", name)) {
        return Some(format!("--{name}"));
    }
    let sorted = flags.sorted();
    let known = sorted.iter().map(|flag| flag.spec.name).filter(|name| flags.changed(name));
    let mut all = unknown.into_iter().chain(known);
    all.find(|name| is_unsupported(path, name)).map(|name| format!("{path} --{name}"))
}
