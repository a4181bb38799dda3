//! The History view's layout and text.

use draw::history::{
    Diagram, Direction, View, footnotes, get_command, layout, parse_prefix, revisions_for_width,
};
use draw::{Item, Shape};
use primitives::Language;
use store_report::mvcc::{Key, Report, Revision, Version, Watcher};

fn put(mod_revision: i64, version: i64, value: &[u8]) -> Version {
    let value_bytes = value.len() as u64;
    let value = value.to_vec();
    Version { mod_revision, create_revision: 2, version, lease: 0, value, value_bytes }
}

fn key(name: &[u8], versions: Vec<Version>) -> Key {
    Key { key: name.to_vec(), versions, ..Key::default() }
}

fn watcher(start: i64, reached: i64, is_cancelled: bool) -> Watcher {
    let member = "controlplane".into();
    let key = b"/a/".to_vec();
    let range_end = b"/a0".to_vec();
    Watcher { member, key, range_end, is_prefix: true, start, reached, is_cancelled }
}

/// Compacted at 6. Revision 7 puts one key and deletes the other.
fn compacted_report() -> Report {
    let revisions = [(4, 1), (5, 1), (6, 0), (7, 2), (9, 1)];
    Report {
        revision: 9,
        compacted: Some(6),
        revisions: revisions.map(|(number, changes)| Revision { number, changes }).to_vec(),
        keys: vec![
            Key { removed: 2, ..key(b"/a/x", vec![put(4, 3, b"old"), put(7, 4, b"new")]) },
            key(b"/a/y", vec![put(5, 1, b"first"), put(7, 0, b""), put(9, 1, b"second")]),
        ],
        key_count: 2,
        watchers: vec![watcher(3, 2, true), watcher(7, 7, false), watcher(6, 9, false)],
        watcher_count: 3,
        ..Report::default()
    }
}

fn diagram(report: &Report, width: f64) -> Diagram {
    layout(report, &View { width, height: 200.0, ..View::default() })
}

fn texts(items: &[Item]) -> Vec<&str> {
    let texts = items.iter().filter_map(|item| match &item.shape {
        Shape::Text { text, .. } => Some(text.as_str()),
        _ => None,
    });
    texts.collect()
}

#[test]
fn a_version_lasts_until_the_next_change_and_a_transaction_is_one_column() {
    let diagram = diagram(&compacted_report(), 740.0);
    let x = &diagram.keys[0];
    let y = &diagram.keys[1];
    assert_eq!(x.bars[0].right, x.bars[1].left);
    assert_eq!(x.bars[1].left, y.bars[1].left, "both changed at revision 7");
    assert_eq!(x.bars[1].right, y.bars[2].right, "both are current");
    assert_eq!(texts(&x.bars[0].items), ["v3", "old"]);
    assert_eq!(texts(&y.bars[1].items), ["deleted"]);
    assert_eq!(texts(&x.items), ["/a/x", "v1\u{2013}2 removed"]);
    assert_eq!(
        texts(&diagram.header),
        ["Revision", "9", "now", "7", "2 keys at once", "6", "5", "4", "compacted"]
    );
    let labels: Vec<&str> = diagram.watchers.iter().map(|row| texts(row)[1]).collect();
    assert_eq!(
        labels,
        [
            "controlplane cancelled it: revision 3 is compacted",
            "on controlplane, behind at revision 7",
            "on controlplane, up to date at revision 9"
        ]
    );
}

#[test]
fn no_text_overlaps_or_leaves_the_diagram_at_any_width() {
    for width in [284.0, 372.0, 545.0, 747.0, 1300.0] {
        let count = i64::from(revisions_for_width(width));
        let first = 12_345_678;
        let names: [&[u8]; 3] = [
            b"/registry/events/kube-system/kube-apiserver-controlplane.17f3a9c2e1b04d55",
            b"/registry/\xff\x00\x01\xfe\n",
            "/registry/\u{9375}\u{9375}\u{9375}\u{9375}\u{9375}\u{9375}\u{9375}\u{9375}".as_bytes(),
        ];
        let versions = |value| (0..count).map(|n| put(first + n, 1 + n * 999, value)).collect();
        let large = Report {
            revision: first + count - 1,
            earlier: Some(first - 1),
            revisions: (0..count)
                .map(|n| Revision { number: first + n, changes: 20_000 })
                .collect(),
            keys: (names.iter())
                .map(|name| Key { lease_left_s: Some(86_399), ..key(name, versions(name)) })
                .collect(),
            watchers: vec![watcher(1, first + count - 1, false), watcher(i64::MAX, first, false)],
            ..Report::default()
        };
        for report in [large, compacted_report(), Report::default()] {
            let diagram = diagram(&report, width);
            let bars = diagram.keys.iter().flat_map(|row| &row.bars).flat_map(|bar| &bar.items);
            let names = diagram.keys.iter().flat_map(|row| &row.items);
            let rows = bars.chain(names).chain(diagram.watchers.iter().flatten());
            for items in
                [rows.chain(&diagram.background).collect(), Vec::from_iter(&diagram.header)]
            {
                let boxes: Vec<_> =
                    items.iter().filter_map(|it| Some((it, it.text_box()?))).collect();
                for (index, (item, area)) in boxes.iter().enumerate() {
                    assert!(area.left >= 0.0 && area.right <= width, "{width}: {item:?}");
                    let other = boxes[..index].iter().find(|(_, other)| other.overlaps(area));
                    assert!(other.is_none(), "{width}: {item:?} overlaps {other:?}");
                }
            }
        }
    }
}

#[test]
fn the_arrow_keys_move_between_versions_and_stop_at_the_edges() {
    let diagram = diagram(&compacted_report(), 740.0);
    let from =
        |key: &[u8], rev, to| diagram.neighbour(diagram.find_version(key, rev), to).map(|it| it.1);
    assert_eq!(from(b"nothing", 0, Direction::Left), Some(7));
    assert_eq!(from(b"/a/x", 7, Direction::Left), Some(4));
    assert_eq!(from(b"/a/y", 9, Direction::Up), Some(7));
    assert_eq!(from(b"/a/x", 4, Direction::Down), Some(5));
    assert_eq!(from(b"/a/x", 7, Direction::Right), None);
}

#[test]
fn the_command_quotes_any_key_and_reads_a_kept_version_at_the_compaction_revision() {
    for (key, rev, command) in [
        (&b"/a/x"[..], 7, "etcdctl get --rev=7 /a/x"),
        (b"/a/x", 4, "etcdctl get --rev=6 /a/x"),
        (b"it's $x", 7, r"etcdctl get --rev=7 'it'\''s $x'"),
        (b"-k", 7, "etcdctl get --rev=7 -- -k"),
        (b"\xff'\n", 7, r"etcdctl get --rev=7 $'\xff\'\x0a'"),
        (b"a\0b", 7, "etcdctl get --rev=7 --prefix a"),
    ] {
        assert_eq!(get_command(key, &put(rev, 1, b""), &compacted_report(), ""), command);
    }
}

#[test]
fn a_prefix_may_hold_bytes_and_an_empty_result_names_it() {
    assert_eq!(parse_prefix(r"a\xff\x0\xzz"), b"a\xff\\x0\\xzz");
    let report = Report { prefix: parse_prefix(r"\xff"), ..Report::default() };
    assert_eq!(footnotes(&report, &Language::default()), [r"No stored key starts with \xff"]);
}
