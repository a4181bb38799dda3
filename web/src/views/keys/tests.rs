//! Tests of the key panel's queries, responses and rows.

use super::*;
use draw::byte_text::display_key;

fn frame(leader: &str, revision: i64) -> Frame {
    let members = ["m1", "m2"].map(|name| MemberView {
        name: name.into(),
        id: if name == "m1" { 1 } else { 2 },
        status: Status::Running,
        role: if name == leader { Role::Leader } else { Role::Follower },
        revision,
        ..MemberView::default()
    });
    Frame { members: members.into(), ..Frame::default() }
}

fn key(key: &str, mod_revision: i64) -> PairView {
    PairView { key: key.into(), mod_revision, version: 1, ..PairView::default() }
}

fn prefix(prefix: &str, mod_revision: i64, below: u64) -> PairView {
    PairView { below, version: 0, ..key(prefix, mod_revision) }
}

fn view(pairs: Vec<PairView>, pair_count: u64) -> PairsView {
    PairsView { pairs, pair_count, count: pair_count }
}

fn viewport_event(first: usize) -> KeysEvent {
    KeysEvent::Viewport(Viewport { first, count: 10, row_px: 24 })
}

/// A panel that is shown.
fn shown_panel() -> Keyspace {
    let mut keys = Keyspace::default();

    keys.reduce(viewport_event(0));
    keys
}

/// Answers the panel's query with these views at this revision.
fn answer_query(keys: &mut Keyspace, revision: i64, views: Vec<PairsView>) -> Vec<KeyQueryRange> {
    let ranges = keys.query_ranges();
    let key_reply = KeyReply { member_id: 2, revision, ranges: views, ..KeyReply::default() };
    keys.receive_reply(&ranges, Some(&key_reply), &frame("m2", revision));
    ranges
}

fn row_names(keys: &Keyspace) -> Vec<String> {
    let seen = keys.results.as_ref().expect("an answer has come");
    let name = |row: &Row| {
        let name = display_key(&row.pair.key[row.label_offset..]);
        format!("{}{name}", " ".repeat(row.level - 1))
    };
    seen.rows.iter().map(name).collect()
}

#[test]
fn the_version_changes_with_the_revision_and_the_leader() {
    let version = |leader, revision| store_version(&frame(leader, revision));
    assert_eq!(version("m2", 1), store_version(&Frame { time_us: 9, ..frame("m2", 1) }));
    assert_ne!(version("m2", 1), version("m2", 2));
    assert_ne!(version("m2", 1), version("m1", 1));
    assert_ne!(version("m2", 1), store_version(&Frame::default()));
}

#[test]
fn a_reply_for_an_earlier_prefix_is_not_shown() {
    let mut keys = shown_panel();
    let ranges = keys.query_ranges();
    keys.reduce(KeysEvent::Prefix("b".into()));
    let key_reply = KeyReply { ranges: vec![view(vec![key("a", 1)], 1)], ..KeyReply::default() };
    keys.receive_reply(&ranges, Some(&key_reply), &frame("m2", 1));
    assert_eq!(keys.results, None);
    assert!(keys.is_stale());
}

#[test]
fn open_prefixes_have_their_rows_below_them() {
    let mut keys = shown_panel();
    let root = vec![key("/", 2), prefix("/a/", 5, 3), key("z", 1)];
    answer_query(&mut keys, 5, vec![view(root.clone(), 3)]);
    assert_eq!(row_names(&keys), ["/", "/a/", "z"]);
    keys.reduce(KeysEvent::Toggle(b"/a/".to_vec()));
    keys.reduce(KeysEvent::Toggle(b"/a/b/".to_vec()));
    let below = vec![key("/a/", 5), prefix("/a/b/", 4, 2)];
    let views = vec![view(root.clone(), 3), view(below, 2), view(vec![key("/a/b/c", 4)], 301)];
    let question = answer_query(&mut keys, 5, views);
    let prefixes: Vec<_> = question.iter().map(|look| display_key(&look.key)).collect();
    assert_eq!(prefixes, ["\\x00", "/a/", "/a/b/"]);
    assert_eq!(row_names(&keys), ["/", "/a/", " ", " b/", "  c", "  /a/b/", "z"]);
    let seen = keys.results.clone().expect("it has come");
    assert_eq!((seen.rows[5].kind, seen.rows[5].pair.below), (Kind::More, 300));
    assert_eq!((seen.member.as_str(), seen.is_leader, seen.row_count), ("m2", true, 7));
    keys.reduce(KeysEvent::Toggle(b"/a/".to_vec()));
    let question = answer_query(&mut keys, 5, vec![view(root, 3)]);
    assert_eq!(question.len(), 1, "what is below a closed prefix is not asked for");
}

#[test]
fn a_lone_directory_opens_once_and_names_omit_the_prefix() {
    let mut keys = shown_panel();
    keys.reduce(KeysEvent::Prefix("/registry/pods/".into()));
    let root = || view(vec![prefix("/registry/pods/default/", 2, 1)], 1);
    answer_query(&mut keys, 2, vec![root()]);
    answer_query(&mut keys, 2, vec![root(), view(vec![key("/registry/pods/default/web", 2)], 1)]);
    assert_eq!(row_names(&keys), ["default/", " web"]);
    keys.reduce(KeysEvent::Toggle(b"/registry/pods/default/".to_vec()));
    answer_query(&mut keys, 2, vec![root()]);
    assert!(!keys.is_stale(), "it stays closed");
}

#[test]
fn the_sorted_view_queries_only_rows_near_the_viewport() {
    let mut keys = shown_panel();
    keys.reduce(KeysEvent::Sorted(true));
    for (first, skip, limit) in [(0, 0, 200), (49, 0, 200), (100, 50, 200), (19_990, 19_900, 200)] {
        keys.reduce(viewport_event(first));
        let look = &keys.query_ranges()[0];
        assert_eq!((look.skip, look.limit, look.as_tree), (skip, limit, false), "at {first}");
        let skip = skip as usize;
        let limit = limit as usize;
        assert!(skip <= first && first + 10 + 20 <= skip + limit, "at {first}");
    }
    let question = answer_query(&mut keys, 9, vec![view(vec![key("k1", 1), key("k2", 9)], 20_000)]);
    let seen = keys.results.clone().expect("it has come");
    assert_eq!((seen.first_row, seen.row_count), (question[0].skip as usize, 20_000));
    keys.reduce(viewport_event(19_980));
    assert!(!keys.is_stale(), "scrolling a little asks nothing");
}

#[test]
fn a_newly_written_key_is_highlighted_once() {
    let flashes = |keys: &Keyspace| {
        let seen = keys.results.as_ref().expect("an answer has come");
        seen.rows.iter().map(|row| row.flash).collect::<Vec<_>>()
    };
    let mut keys = shown_panel();
    answer_query(&mut keys, 3, vec![view(vec![key("a", 2), key("b", 3)], 2)]);
    assert_eq!(flashes(&keys), [0, 0], "what was there at first is not new");
    answer_query(&mut keys, 5, vec![view(vec![key("a", 4), key("b", 3), key("c", 5)], 3)]);
    assert_eq!(flashes(&keys), [1, 0, 1]);
    answer_query(&mut keys, 6, vec![view(vec![key("a", 6), key("b", 3), key("c", 5)], 3)]);
    assert_eq!(flashes(&keys), [2, 0, 1], "a second write is another mark, and c is the same");
    keys.reduce(viewport_event(0));
    assert_eq!(flashes(&keys), [0, 0, 0], "what is scrolled back into sight is not new again");
    keys.reduce(KeysEvent::Sorted(true));
    answer_query(&mut keys, 7, vec![view(vec![key("a", 6), key("aa", 7), key("c", 5)], 3)]);
    assert_eq!(flashes(&keys), [0, 1, 0], "seen in another way, only what is new");
}

#[test]
fn the_active_row_follows_its_key() {
    let mut keys = shown_panel();
    answer_query(&mut keys, 2, vec![view(vec![key("b", 1), key("c", 2)], 2)]);
    keys.reduce(KeysEvent::Active(1));
    answer_query(&mut keys, 3, vec![view(vec![key("a", 3), key("b", 1), key("c", 2)], 3)]);
    assert_eq!(keys.active_row, 2);
    answer_query(&mut keys, 4, vec![view(vec![key("a", 3)], 1)]);
    assert_eq!(keys.active_row, 0);
}

#[test]
fn details_query_one_key_and_report_its_deletion() {
    let mut keys = shown_panel();
    let all = || vec![view(vec![key("a", 2), key("ab", 1)], 2)];
    answer_query(&mut keys, 2, all());
    keys.reduce(KeysEvent::Detail(Some(b"a".to_vec())));
    let question = answer_query(&mut keys, 2, vec![view(vec![key("a", 2)], 2)]);
    assert_eq!((question.len(), question[0].limit), (1, 1));
    let detail = |keys: &Keyspace| keys.results.as_ref().and_then(|seen| seen.detail.clone());
    assert_eq!(detail(&keys).map(|pair| pair.mod_revision), Some(2));
    answer_query(&mut keys, 3, vec![view(vec![key("ab", 1)], 1)]);
    assert_eq!(detail(&keys), None, "ab is another key");
    assert_eq!(row_names(&keys), ["a", "ab"], "the rows wait as they were");
    keys.reduce(KeysEvent::Detail(None));
    answer_query(&mut keys, 3, vec![view(vec![key("ab", 1)], 1)]);
    assert_eq!(row_names(&keys), ["ab"]);
}

#[test]
fn without_members_the_rows_stay_and_are_not_queried_again() {
    let mut keys = shown_panel();
    answer_query(&mut keys, 2, vec![view(vec![key("a", 2)], 1)]);
    keys.receive_reply(&keys.query_ranges(), None, &Frame::default());
    assert!(keys.all_members_down);
    assert_eq!(row_names(&keys), ["a"]);
    assert!(!keys.is_stale());
}

#[test]
fn a_new_session_keeps_the_settings_and_drops_the_results() {
    let mut keys = shown_panel();
    keys.reduce(KeysEvent::Sorted(true));
    keys.reduce(KeysEvent::Prefix("/a/".into()));
    answer_query(&mut keys, 2, vec![view(vec![key("/a/b", 2)], 1)]);
    keys.reduce(KeysEvent::DropResults);
    assert_eq!((keys.prefix.as_str(), keys.is_sorted, &keys.results), ("/a/", true, &None));
    assert!(keys.is_stale());
}
