//! Globbing: names in the file system that match a pattern, in byte order.

use posix::{Files, decode_lossless, encode_lossless, path, pattern};

/// The `shopt` options that affect globbing.
#[derive(Clone, Copy)]
pub(crate) struct Settings {
    /// Names that begin with a dot are found too.
    pub(crate) include_hidden: bool,
    /// Ignore case.
    pub(crate) ignore_case: bool,
}

/// The names that match; none if nothing does.
pub(crate) fn expand(
    files: &dyn Files,
    cwd: &[u8],
    pattern: &str,
    settings: Settings,
) -> Vec<String> {
    let fits = |part: &str, name: &str| {
        if settings.ignore_case {
            pattern::matches(&part.to_lowercase(), &name.to_lowercase())
        } else {
            pattern::matches(part, name)
        }
    };
    let (mut found, rest) = match pattern.strip_prefix('/') {
        Some(rest) => (vec!["/".to_string()], rest),
        None => (vec![String::new()], pattern),
    };
    let parts: Vec<&str> = rest.split('/').collect();
    for (at, part) in parts.iter().enumerate() {
        let last = at + 1 == parts.len();
        let mut next = Vec::new();
        for prefix in found {
            let dir = path::normalise(
                cwd,
                decode_lossless(if prefix.is_empty() { "." } else { &prefix }),
            );
            if !part.contains(['*', '?', '[']) {
                let plain: String = part.replace('\\', "");
                let path = format!("{prefix}{plain}");
                let full = path::normalise(cwd, decode_lossless(&path));
                if part.is_empty() || files.exists(&full) || files.symlink_node(&full).is_some() {
                    next.push(if last { path } else { format!("{path}/") });
                }
                continue;
            }
            for name in files.list(&dir).unwrap_or_default() {
                let name = encode_lossless(&name);
                let hidden =
                    name.starts_with('.') && !settings.include_hidden && !part.starts_with('.');
                if hidden || !fits(part, &name) {
                    continue;
                }
                let path = format!("{prefix}{name}");
                if last {
                    next.push(path);
                } else if files.is_dir(&path::normalise(cwd, decode_lossless(&path))) {
                    next.push(format!("{path}/"));
                }
            }
        }
        found = next;
    }
    found
}
