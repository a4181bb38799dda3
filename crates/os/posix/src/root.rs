//! A container's view of the machine: its root directory, bind mounts and host name.
//!
//! Read-only mounts are [`crate::Attributes`]. Left out: other file systems.

use crate::bytes::ByteString;

/// A bind mount of one of the machine's directories or files.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mount {
    pub container_path: ByteString,
    pub host_path: ByteString,
}

/// All paths are absolute and normal.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ContainerRoot {
    /// The machine's directory that is the container's `/`.
    pub dir: ByteString,
    pub mounts: Vec<Mount>,
    /// The container's host name.
    pub host_name: String,
}

/// The rest of `path` after the directory, if `path` is inside it.
fn strip_dir_prefix<'p>(path: &'p [u8], dir: &[u8]) -> Option<&'p [u8]> {
    let rest = path.strip_prefix(dir)?;
    (rest.is_empty() || rest.starts_with(b"/")).then_some(rest)
}

impl ContainerRoot {
    /// Updates the mounts after the machine's directory `from` was renamed. A bind mount stays
    /// attached to its directory, not to the path.
    pub fn follow_rename(&mut self, from: &[u8], to: &[u8]) {
        for mount in &mut self.mounts {
            if let Some(rest) = strip_dir_prefix(&mount.host_path, from) {
                mount.host_path = [to, rest].concat().into();
            }
        }
    }

    /// Translates a container path to the machine's path.
    pub fn to_host_path(&self, path: &[u8]) -> ByteString {
        let found = self
            .mounts
            .iter()
            .filter_map(|it| Some((it, strip_dir_prefix(path, &it.container_path)?)));
        match found.max_by_key(|(it, _)| it.container_path.len()) {
            Some((mount, rest)) => [&mount.host_path, rest].concat().into(),
            None if path == b"/" => self.dir.clone(),
            None => [&self.dir, path].concat().into(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_innermost_mount_wins() {
        let mount = |inside: &str, outside: &str| Mount {
            container_path: inside.into(),
            host_path: outside.into(),
        };
        let mounts =
            vec![mount("/var/lib/etcd", "/var/lib/etcd-restored"), mount("/var", "/srv/var")];
        let root = ContainerRoot { dir: "/run/c1/rootfs".into(), mounts, host_name: String::new() };
        for (inside, outside) in [
            ("/var/lib/etcd/member", "/var/lib/etcd-restored/member"),
            ("/var/lib/etcd", "/var/lib/etcd-restored"),
            ("/var/lib/etcd2", "/srv/var/lib/etcd2"),
            ("/usr/local/bin/etcd", "/run/c1/rootfs/usr/local/bin/etcd"),
            ("/", "/run/c1/rootfs"),
        ] {
            assert_eq!(root.to_host_path(inside.as_bytes()).text(), outside, "{inside}");
        }
    }
}
