//! Tests of the queries for Kubernetes' data, and of the handling of their responses.

use super::*;
use store_report::{KeyReply, PairsView};
use world_view::MemberView;
use world_view::kubernetes::ValueSegment;

fn registry_with_view(view: View) -> Registry {
    let mut registry = Registry::default();
    registry.set_view(view);
    registry
}

fn write(revision: i64, key: &str) -> WriteView {
    let program = "kubectl".into();
    WriteView { revision, key: key.into(), program, ..WriteView::default() }
}

fn kube_reply(call: u64, reply: &KubeReply) -> FromLab {
    // Another machine has no API server.
    FromLab::Kubernetes {
        call,
        told: vec![primitives::encode(&KubeReply::NoApiServer), primitives::encode(reply)],
    }
}

fn key_reply(call: u64, pairs: Vec<PairView>) -> FromLab {
    let key_reply = KeyReply {
        ranges: vec![PairsView { pairs, ..PairsView::default() }],
        ..KeyReply::default()
    };
    FromLab::Looked { call, looked: Some(Box::new(key_reply)) }
}

fn server_reply(writes: &[WriteView]) -> KubeReply {
    KubeReply::Server(ServerView { writes: writes.into(), ..ServerView::default() })
}

fn shown_writes(registry: &Registry) -> usize {
    registry.groups.iter().map(|group| group.writes.len()).sum()
}

#[test]
fn the_server_is_queried_twice_per_revision_and_only_while_shown() {
    let mut registry = registry_with_view(View::Writes);
    for call in [1, 2] {
        assert!(registry.wants_tick(Some(5)));
        registry.tick(Some(5), 0.0);
        assert!(matches!(registry.next_query(call), Some(ToLab::Kubernetes { .. })));
        assert_eq!(registry.next_query(9), None, "one query at a time");
        assert!(
            !registry.receive(&kube_reply(9, &server_reply(&[])), 0.0),
            "a response to another call"
        );
        assert!(
            registry
                .receive(&kube_reply(call, &server_reply(&[write(5, "/registry/pods/a/b")])), 0.0)
        );
    }
    assert_eq!((registry.wants_tick(Some(5)), registry.next_query(3)), (false, None));
    assert!(registry.wants_tick(Some(6)));
    assert_eq!(shown_writes(&registry), 1);
    registry.set_view(View::Members);
    assert!(!registry.wants_tick(Some(6)));
}

#[test]
fn an_idle_view_rarely_queries_the_write_log_until_it_has_news() {
    let mut registry = registry_with_view(View::Registry);

    registry.is_idle = true;
    let mut queried = Vec::new();
    for second in 10..30 {
        registry.tick(Some(second), second as f64 * 1000.0);
        while let Some(query) = registry.next_query(1) {
            let writes = [write(20, "/registry/pods/a/b")];
            let reply = if matches!(query, ToLab::Kubernetes { .. }) {
                queried.push(second);
                kube_reply(1, &server_reply(&writes[..usize::from(second >= 20)]))
            } else {
                key_reply(1, vec![])
            };
            registry.receive(&reply, 0.0);
        }
    }
    assert_eq!(queried, [10, 18, 26, 27]);
}

#[test]
fn lease_writes_are_hidden_unless_enabled() {
    let mut registry = registry_with_view(View::Writes);
    registry.tick(Some(5), 0.0);
    registry.next_query(1);
    let writes = [write(4, "/registry/leases/kube-node-lease/a"), write(5, "/registry/pods/a/b")];
    registry.receive(&kube_reply(1, &server_reply(&writes)), 0.0);
    assert_eq!(shown_writes(&registry), 1);
    registry.toggle_leases();
    assert_eq!(shown_writes(&registry), 2);
}

#[test]
fn a_value_is_fetched_decoded_and_refetched_after_a_write() {
    let mut registry = registry_with_view(View::Writes);
    let key = "/registry/secrets/a/b";
    registry.select_write(write(5, key));
    for revision in [5, 6] {
        registry.tick(Some(revision), 0.0);
        assert!(matches!(registry.next_query(1), Some(ToLab::KeyQuery { .. })));
        let value = b"k8s\0".to_vec();
        let mod_revision = revision;
        let pair = PairView { key: key.into(), value, mod_revision, ..PairView::default() };
        assert!(registry.receive(&key_reply(1, vec![pair.clone()]), 0.0));
        assert!(matches!(registry.next_query(2), Some(ToLab::Kubernetes { .. })));
        let decoded =
            DecodedValue { segments: vec![(ValueSegment::Magic, 4)], ..DecodedValue::default() };
        assert!(registry.receive(&kube_reply(2, &KubeReply::Value(decoded.clone())), 0.0));
        assert_eq!(registry.value, SelectedValue::Loaded(Rc::new((pair, decoded))));
    }
    registry.tick(Some(7), 0.0);
    registry.next_query(3);
    registry.receive(&key_reply(3, vec![]), 0.0);
    assert_eq!(registry.value, SelectedValue::Deleted);
}

#[test]
fn a_late_value_is_not_shown_for_another_key() {
    let mut registry = registry_with_view(View::Writes);
    registry.select_write(write(5, "/registry/pods/a/b"));
    registry.next_query(1);
    registry.select_write(write(6, "/registry/pods/a/c"));
    let late = PairView { key: b"/registry/pods/a/b".into(), ..PairView::default() };
    assert!(!registry.receive(&key_reply(1, vec![late]), 0.0));
}

#[test]
fn an_edited_object_is_put_with_a_shell_command() {
    use host_query::command_line::{is_edited_value, put_edited_value};
    let plain = put_edited_value("etcdctl", "/registry/a", "{\"kind\":\"A\"}\n", false);
    assert_eq!(plain, "etcdctl put /registry/a <<'END'\n{\"kind\":\"A\"}\nEND");
    let line = put_edited_value("etcdctl", "/registry/it's", "a: |\n  b\nEND\n", true);
    let head = r"auger encode <<'END_' > /tmp/edited.pb && etcdctl put '/registry/it'\''s' < /tmp/edited.pb";
    assert_eq!(line, format!("{head}\na: |\n  b\nEND\nEND_"));
    assert!(is_edited_value(&plain) && is_edited_value(&line));
}

#[test]
fn etcdctl_runs_where_an_api_server_has_a_running_member() {
    let member = |machine: &str, status| MemberView {
        machine: machine.into(),
        status,
        version: "3.3.27".into(),
        ..MemberView::default()
    };
    let members = vec![member("a", Status::Paused), member("b", Status::Running)];
    let client = |machine: &str| world_view::kubernetes::EtcdClient {
        machine: machine.into(),
        flags: vec!["--cacert".into(), format!("/{machine} ca")],
    };
    let found =
        etcdctl::find_etcdctl(&Frame { members, ..Frame::default() }, &["a", "b"].map(client));
    assert_eq!(found, ("b".into(), "ETCDCTL_API=3 etcdctl --cacert '/b ca'".into()));
}
