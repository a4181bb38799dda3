//! The discovery cache in `~/.kube/cache/discovery`. Entries are valid for six hours, so kubectl
//! still requests a kind that has since been removed. An unknown kind triggers a refresh.

use apimachinery::Value;
use posix::{ByteString, Process, path};

use crate::context::Context;

/// The TTL of `discovery.CachedDiscoveryClient`.
const AGE_MAX_US: u64 = 6 * 3_600 * 1_000_000;

pub(super) struct Cache {
    process: Process,
    dir: ByteString,
}

impl Cache {
    /// The cache of the server at `url`. Characters that are unsafe in a path become `_`.
    pub(super) fn new(context: &Context, url: &str) -> Cache {
        let process = context.process.clone();
        let text = |name: &str| {
            process.env.get(name).map(|value| value.text().into_owned()).unwrap_or_default()
        };
        let root = match (context.flags.text("cache-dir"), text("KUBECACHEDIR")) {
            ("", root) if !root.is_empty() => root,
            ("", _) => format!("{}/.kube/cache", text("HOME")),
            (root, _) => root.to_string(),
        };
        let host = url.split_once("://").map_or(url, |(_, host)| host);
        let is_plain = |c: &char| c.is_ascii_alphanumeric() || ['-', '.', '/'].contains(c);
        let host: String = host.chars().map(|c| if is_plain(&c) { c } else { '_' }).collect();
        let dir = process.absolute_path(format!("{root}/discovery/{host}"));
        Cache { process, dir }
    }

    pub(super) fn read(&self, name: &str) -> Option<Value> {
        let path = path::join(&self.dir, name);
        let written_us = self.process.files().node(&path).ok()?.modified_us();
        if self.process.kernel.wall_us().saturating_sub(written_us) > AGE_MAX_US {
            return None;
        }
        serde_json::from_slice(&self.process.files().read(&path).ok()?).ok()
    }

    /// Best effort: write errors are ignored.
    pub(super) fn write(&self, name: &str, value: &Value) {
        let path = path::join(&self.dir, name);
        let files = self.process.files();
        let user = self.process.user;
        let text = apimachinery::json::marshal(value) + "\n";
        if files.make_dirs(path::parent(&path), user).is_ok() {
            let _ = files.write(&path, text.as_bytes(), user);
        }
    }
}
