//! Tests of the registry panel's queries and its handling of responses.

use super::*;
use frame::kubernetes::Piece;
use frame::{Looked, MemberView, PairsView};

fn frame(revision: i64) -> Frame {
    Frame { members: vec![MemberView { revision, ..MemberView::default() }], ..Frame::default() }
}

fn write(revision: i64, key: &str) -> WriteView {
    let program = "kubectl".into();
    WriteView { revision, key: key.into(), program, ..WriteView::default() }
}

fn told(call: u64, told: &KubeTold) -> FromLab {
    // Another machine has no API server.
    FromLab::Kubernetes { call, told: vec![frame::encode(&KubeTold::Nothing), frame::encode(told)] }
}

fn looked(call: u64, pairs: Vec<PairView>) -> FromLab {
    let looked =
        Looked { ranges: vec![PairsView { pairs, ..PairsView::default() }], ..Looked::default() };
    FromLab::Looked { call, looked: Some(Box::new(looked)) }
}

fn server(writes: &[WriteView]) -> KubeTold {
    KubeTold::Server(ServerView { writes: writes.into(), ..ServerView::default() })
}

#[test]
fn the_server_is_queried_twice_per_revision() {
    let mut registry = Registry::default();
    for call in [1, 2] {
        assert!(matches!(registry.ask(call, &frame(5)), Some(ToLab::Kubernetes { .. })));
        assert_eq!(registry.ask(9, &frame(6)), None, "one question at a time");
        assert!(!registry.hear(&told(9, &server(&[]))), "an answer to somebody else");
        assert!(registry.hear(&told(call, &server(&[write(5, "/registry/pods/a/b")]))));
    }
    assert_eq!(registry.ask(3, &frame(5)), None);
    assert!(registry.ask(3, &frame(6)).is_some());
    assert_eq!(registry.writes().count(), 1);
}

#[test]
fn lease_writes_are_hidden_unless_enabled() {
    let mut registry = Registry::default();
    registry.ask(1, &frame(5));
    let writes = [write(4, "/registry/leases/kube-node-lease/a"), write(5, "/registry/pods/a/b")];
    registry.hear(&told(1, &server(&writes)));
    assert_eq!(registry.writes().count(), 1);
    registry.has_leases = true;
    assert_eq!(registry.writes().count(), 2);
}

#[test]
fn a_value_is_fetched_decoded_and_refetched_after_a_write() {
    let mut registry = Registry::default();
    let key = "/registry/secrets/a/b";
    registry.choose(Some(write(5, key)));
    let open = |registry: &mut Registry, call: u64, revision: i64| {
        assert!(matches!(registry.ask(call, &frame(revision)), Some(ToLab::Look { .. })));
        let (value, mod_revision) = (b"k8s\0".to_vec(), revision);
        let pair = PairView { key: key.into(), value, mod_revision, ..PairView::default() };
        assert!(registry.hear(&looked(call, vec![pair])));
        assert!(matches!(registry.ask(call + 1, &frame(revision)), Some(ToLab::Kubernetes { .. })));
        let letter = Letter { pieces: vec![(Piece::Magic, 4)], ..Letter::default() };
        assert!(registry.hear(&told(call + 1, &KubeTold::Letter(letter))));
        assert_eq!(registry.letter.as_ref().map(|it| it.0.mod_revision), Some(revision));
    };
    open(&mut registry, 1, 5);
    registry.ask(3, &frame(6));
    registry.hear(&told(3, &server(&[write(5, key), write(6, key)])));
    open(&mut registry, 4, 6);
    // After a deletion the old value is no longer shown.
    registry.ask(6, &frame(7));
    registry.hear(&told(6, &server(&[write(7, key)])));
    registry.ask(7, &frame(7));
    registry.hear(&looked(7, vec![]));
    assert!(registry.is_gone && registry.letter.is_none());
}

#[test]
fn a_late_value_is_not_shown_for_another_key_nor_in_place_of_an_edit() {
    let mut registry = Registry::default();
    registry.choose(Some(write(5, "/registry/pods/a/b")));
    registry.ask(1, &frame(5));
    registry.choose(Some(write(6, "/registry/pods/a/c")));
    let late = PairView { key: b"/registry/pods/a/b".into(), ..PairView::default() };
    assert!(!registry.hear(&looked(1, vec![late])));
    registry.is_editing = true;
    assert!(matches!(registry.ask(2, &frame(6)), Some(ToLab::Kubernetes { .. })));
}

#[test]
fn an_edited_object_is_put_with_a_shell_command() {
    let plain = put_line(None, "/registry/a", "{\"kind\":\"A\"}\n", false);
    assert_eq!(plain, "etcdctl put '/registry/a' <<'END'\n{\"kind\":\"A\"}\nEND");
    let client_urls = vec!["https://172.30.1.2:2379".to_string()];
    let member = MemberView { client_urls, ..MemberView::default() };
    let text = "a: |\n  b\nEND\n";
    let line = put_line(Some(&member), "/registry/it's", text, true);
    assert!(line.starts_with(
        "auger encode <<'END_' | etcdctl --endpoints https://172.30.1.2:2379 --cacert "
    ));
    assert!(
        line.ends_with(r"put '/registry/it'\''s'") || line.contains("put '/registry/it'\\''s'\n"),
        "{line}"
    );
    assert!(line.ends_with("\nEND\nEND_"), "{line}");
}
