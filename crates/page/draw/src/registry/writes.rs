//! The writes that the API servers report, and the names of their writers.

use world_view::kubernetes::{ServerView, WriteKind, WriteView};

use super::ROOT;
use primitives::Language;

/// The kind of program that made a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Writer {
    /// Any API client that is not a Kubernetes component, such as kubectl.
    Client,
    Controller,
    Scheduler,
    Kubelet,
    Server,
    /// An etcd client that bypasses the API server.
    Direct,
}

impl Writer {
    pub fn from_program(program: &str) -> Writer {
        match program {
            "kube-controller-manager" => Writer::Controller,
            "kube-scheduler" => Writer::Scheduler,
            "kubelet" | "kube-probe" => Writer::Kubelet,
            "kube-apiserver" => Writer::Server,
            "" => Writer::Direct,
            _ => Writer::Client,
        }
    }

    /// The CSS class that sets the writer's colour.
    pub fn class(self) -> &'static str {
        match self {
            Writer::Client => "hue-blue",
            Writer::Controller => "hue-purple",
            Writer::Scheduler => "hue-yellow",
            Writer::Kubelet => "hue-green",
            Writer::Server => "hue-grey",
            Writer::Direct => "hue-orange",
        }
    }
}

/// The writer's name in the page API, which is never translated.
pub fn writer_id(write: &WriteView) -> String {
    match (write.program.as_str(), write.part.as_str()) {
        ("", _) => "past the API server".into(),
        ("kubelet", _) => format!("kubelet {}", write.machine),
        (program, "") => program.into(),
        (_, part) => part.into(),
    }
}

/// The most specific known name of the writer.
pub fn writer_label(write: &WriteView, language: &Language) -> String {
    match write.program.as_str() {
        "" => language.say("direct etcd client").into(),
        "kubelet" => language.fill("kubelet on {0}", &[&write.machine]),
        "kube-scheduler" => "scheduler".into(),
        _ => writer_id(write),
    }
}

/// The Kubernetes verb for a kind of write. It is not translated.
pub fn verb(kind: WriteKind) -> &'static str {
    match kind {
        WriteKind::Create => "create",
        WriteKind::Update => "update",
        WriteKind::Delete => "delete",
    }
}

/// A request's method and subresource, such as `PATCH status`.
pub fn short_request(request: &str) -> String {
    let (method, path) = request.split_once(' ').unwrap_or((request, ""));
    match path.rsplit('/').next() {
        Some(last @ ("status" | "binding" | "scale" | "eviction" | "finalize" | "approval")) => {
            format!("{method} {last}")
        }
        _ => method.into(),
    }
}

/// Whether the key is an Event.
pub fn is_event(key: &str) -> bool {
    key.starts_with("/registry/events/")
}

/// Whether the key is a lease, whose writes are only heartbeats.
pub fn is_lease(key: &str) -> bool {
    key.strip_prefix(ROOT).is_some_and(world_view::kubernetes::is_lease)
}

/// Merges the views of several API servers. Each sees the others' writes but not who made them.
pub fn merge_views(all: Vec<ServerView>) -> ServerView {
    let mut joined = ServerView::default();
    for view in all {
        joined.callers.extend(view.callers);
        joined.etcd_clients.extend(view.etcd_clients);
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
pub fn watchers(view: &ServerView, key: &str, language: &Language) -> Vec<String> {
    let watches_key =
        |prefix: &String| key.strip_prefix(prefix.as_str()).is_some_and(|it| it.starts_with('/'));
    let callers = view.callers.iter().filter(|caller| caller.watches.iter().any(watches_key));
    let mut labels: Vec<String> =
        callers.map(|it| super::clients::caller_label(it, language)).collect();
    labels.sort();
    labels.dedup();
    labels
}

#[cfg(test)]
mod tests {
    use super::*;
    use world_view::kubernetes::CallerView;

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
            let joined = merge_views(views);
            let writers = joined.writes.iter().map(|it| (it.revision, it.program.as_str()));
            assert_eq!(writers.collect::<Vec<_>>(), [(5, "kubectl"), (6, "kubelet"), (7, "")]);
        }
    }

    #[test]
    fn a_prefix_watcher_is_listed_for_keys_under_the_prefix() {
        let watches = vec!["/registry/pods".to_string()];
        let caller =
            CallerView { program: "kube-scheduler".into(), watches, ..CallerView::default() };
        let view = ServerView { callers: vec![caller], ..ServerView::default() };
        assert_eq!(
            watchers(&view, "/registry/pods/default/a", &Language::ENGLISH),
            ["kube-scheduler"]
        );
        assert_eq!(
            watchers(&view, "/registry/podtemplates/default/a", &Language::ENGLISH),
            [""; 0]
        );
    }
}
