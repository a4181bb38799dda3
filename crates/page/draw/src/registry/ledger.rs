//! The write log: writes in order, with a column for each kind of writer.

use frame::kubernetes::{Deed, ServerView, WriteView};

use super::ROOT;
use crate::texts;

/// The kind of writer. Programs without their own column count as clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Writer {
    Client,
    Controller,
    Scheduler,
    Kubelet,
    Server,
    /// A direct write to etcd that bypasses the API server.
    Hand,
}

impl Writer {
    pub const ALL: [Writer; 6] = [
        Writer::Client,
        Writer::Controller,
        Writer::Scheduler,
        Writer::Kubelet,
        Writer::Server,
        Writer::Hand,
    ];

    pub fn of(program: &str) -> Writer {
        match program {
            "kube-controller-manager" => Writer::Controller,
            "kube-scheduler" => Writer::Scheduler,
            "kubelet" => Writer::Kubelet,
            "kube-apiserver" => Writer::Server,
            "" => Writer::Hand,
            _ => Writer::Client,
        }
    }

    pub fn title(self) -> &'static str {
        texts(match self {
            Writer::Client => "clients",
            Writer::Controller => "controllers",
            Writer::Scheduler => "scheduler",
            Writer::Kubelet => "kubelets",
            Writer::Server => "API server",
            Writer::Hand => "by hand",
        })
    }
}

pub fn sign(deed: Deed) -> &'static str {
    match deed {
        Deed::Create => "+",
        Deed::Update => "\u{25cf}",
        Deed::Delete => "\u{2212}",
    }
}

/// Whether the key is a lease, whose writes are only heartbeats.
pub fn is_lease(key: &str) -> bool {
    key.strip_prefix(ROOT).is_some_and(frame::kubernetes::is_lease)
}

/// Merges the views of several API servers. Each sees the others' writes but not who made them.
pub fn joined(all: Vec<ServerView>) -> ServerView {
    let mut joined = ServerView::default();
    for view in all {
        joined.callers.extend(view.callers);
        joined.writes.extend(view.writes);
    }
    // Among duplicates of a write, keep the one that names its writer.
    let order = |write: &WriteView| (write.revision, write.key.clone(), write.program.is_empty());
    joined.writes.sort_by_cached_key(order);
    joined.writes.dedup_by(|next, kept| next.revision == kept.revision && next.key == kept.key);
    joined.writes.sort_by_key(|write| (write.written_us, write.revision));
    joined
}

/// The programs whose watches cover the key.
pub fn watchers(view: &ServerView, key: &str) -> Vec<String> {
    let hears =
        |prefix: &String| key.strip_prefix(prefix.as_str()).is_some_and(|it| it.starts_with('/'));
    let callers = view.callers.iter().filter(|caller| caller.watches.iter().any(hears));
    callers.map(super::callers::name).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use frame::kubernetes::CallerView;

    fn write(revision: i64, key: &str, program: &str) -> WriteView {
        WriteView {
            revision,
            key: key.into(),
            program: program.into(),
            written_us: 1_000 * revision.unsigned_abs(),
            ..WriteView::default()
        }
    }

    #[test]
    fn leases_are_recognised_by_their_key_prefix() {
        for key in ["leases/kube-system/a", "masterleases/10.0.0.1", "peerserverleases/a"] {
            assert!(is_lease(&format!("/registry/{key}")), "{key}");
        }
        // A namespace may have that name, too.
        for key in ["/registry/pods/leases/a", "/registry/leasesx/a/b", "/leases/a/b"] {
            assert!(!is_lease(key), "{key}");
        }
    }

    #[test]
    fn merged_views_list_each_write_once_with_its_writer() {
        let one = ServerView {
            writes: vec![write(5, "/registry/a", "kubectl"), write(6, "/registry/b", "")],
            ..ServerView::default()
        };
        let other = ServerView {
            writes: vec![
                write(5, "/registry/a", ""),
                write(6, "/registry/b", "kubelet"),
                write(7, "/registry/c", ""),
            ],
            ..ServerView::default()
        };
        for views in [vec![one.clone(), other.clone()], vec![other, one]] {
            let joined = joined(views);
            let told = joined.writes.iter().map(|it| (it.revision, it.program.as_str()));
            assert_eq!(told.collect::<Vec<_>>(), [(5, "kubectl"), (6, "kubelet"), (7, "")]);
        }
    }

    #[test]
    fn a_prefix_watcher_is_listed_for_keys_under_the_prefix() {
        let watches = vec!["/registry/pods".to_string()];
        let caller =
            CallerView { program: "kube-scheduler".into(), watches, ..CallerView::default() };
        let view = ServerView { callers: vec![caller], ..ServerView::default() };
        assert_eq!(watchers(&view, "/registry/pods/default/a"), ["kube-scheduler"]);
        assert_eq!(watchers(&view, "/registry/podtemplates/default/a"), [""; 0]);
    }
}
