//! Checks that text never overlaps other text, a member's disc or the edge, for each member count
//! and state, at desktop and phone sizes, in each language and the pseudo-locale.

use draw::log::Content;
use draw::{Drawing, Entity, Item, Shape, TextBox, View, draw};
use primitives::{Language, Role, Status, pseudo_localise};
use std::sync::LazyLock;
use world_view::{CallView, Frame, HostView, LinkView, LogCell, MemberView, Outcome, PeerView};

/// Panes from a small phone with large buttons to a large screen.
pub(crate) const SIZES: [(f64, f64); 24] = [
    (745.0, 415.0),
    (540.0, 430.0),
    (745.0, 240.0),
    (540.0, 230.0),
    (960.0, 190.0),
    (555.0, 190.0),
    (1330.0, 190.0),
    (372.0, 240.0),
    (372.0, 100.0),
    (1330.0, 540.0),
    (390.0, 120.0),
    (320.0, 160.0),
    (683.0, 180.0),
    (390.0, 206.0),
    (390.0, 260.0),
    (766.0, 257.0),
    (320.0, 300.0),
    (390.0, 340.0),
    (390.0, 430.0),
    (412.0, 520.0),
    (640.0, 300.0),
    (766.0, 430.0),
    (900.0, 560.0),
    (1600.0, 900.0),
];

const NONE: &str = "";
const PANIC: &str = "panicked at 'index out of bounds: the len is 3 but the index is 7'";

/// The states of a member: role, status, reason.
const STATES: [(Role, Status, &str); 14] = [
    (Role::Leader, Status::Running, NONE),
    (Role::Follower, Status::Running, NONE),
    (Role::PreCandidate, Status::Running, NONE),
    (Role::Candidate, Status::Running, NONE),
    (Role::Learner, Status::Running, NONE),
    (Role::Leader, Status::Paused, NONE),
    (Role::PreCandidate, Status::Paused, NONE),
    (Role::Learner, Status::Paused, NONE),
    (Role::Follower, Status::Stopped, NONE),
    (Role::Follower, Status::Stopped, "killed"),
    (Role::Follower, Status::Stopped, "killed (SIGKILL)"),
    (Role::Follower, Status::Stopped, "removed from the cluster"),
    (Role::Follower, Status::Crashed, "trap"),
    (Role::Follower, Status::Crashed, PANIC),
];

fn member(name: &str, id: u64, cluster_id: u64, state: (Role, Status, &str)) -> MemberView {
    let (role, status, reason) = state;
    MemberView {
        name: name.into(),
        id,
        cluster_id,
        role,
        status,
        reason: reason.into(),
        term: 12,
        commit: 1234,
        applied: 1230,
        last_index: 1240,
        cells: (1236..=1240)
            .map(|index| LogCell { index, term: 12, label: String::new() })
            .collect(),
        election_timeout_ticks: 17,
        ..MemberView::default()
    }
}

/// Clusters of the given sizes. Members cycle through the states starting at `turn`, or all have
/// the same state if `same_state`. If `absent`, each cluster has one more member that never
/// started.
fn frame(sizes: &[u32], turn: usize, same_state: bool, absent: bool) -> Frame {
    let mut members: Vec<MemberView> = Vec::new();
    for (cluster_id, size) in (0xef37_ad9d_c622_a7c4..).zip(sizes) {
        let from = members.len();
        for index in 0..*size as usize {
            let letter = ["m", "r", "s", "t"][(cluster_id & 3) as usize];
            let state = STATES[(turn + if same_state { 0 } else { index }) % STATES.len()];
            let id = (members.len() + 1) as u64;
            members.push(member(&format!("{letter}{}", index + 1), id, cluster_id, state));
        }
        let peer = |m: &MemberView| PeerView {
            id: m.id,
            name: m.name.clone(),
            learner: m.role == Role::Learner,
        };
        let mut peers: Vec<PeerView> = members[from..].iter().map(peer).collect();
        if absent {
            peers.push(PeerView { id: cluster_id - 0x1000, ..PeerView::default() });
        }
        let names: Vec<String> = peers.iter().map(|p| p.name.clone()).collect();
        for m in &mut members[from..] {
            m.peers = peers.clone();
            (m.votes_granted, m.votes_refused) = (names[..1].to_vec(), names[1..].to_vec());
        }
    }
    let call = CallView {
        method: "LeaseTimeToLive".into(),
        outcome: Outcome::Failed,
        reason: "etcdserver: request timed out, possibly due to connection lost".into(),
        ..CallView::default()
    };
    Frame {
        links: vec![LinkView::default()],
        hosts: vec![HostView {
            name: "client".into(),
            last_call: Some(call),
            ..HostView::default()
        }],
        members,
        ..Frame::default()
    }
}

/// The languages, and a pseudo-locale that is longer than all of them.
static LANGUAGES: LazyLock<[(&str, Language); 4]> = LazyLock::new(|| {
    let german = test_support::catalogue::read_table("de");
    let pairs = german.lines().filter_map(|line| line.split_once('\t'));
    let longer = pairs.map(|(english, _)| format!("{english}\t{}", pseudo_localise(english)));
    [
        ("English", Language::ENGLISH),
        ("German", Language::parse(german)),
        ("Chinese", Language::parse(test_support::catalogue::read_table("zh"))),
        ("longer words", language_from_lines(longer.collect())),
    ]
});

fn language_from_lines(mut lines: Vec<String>) -> Language {
    lines.sort();
    assert!(lines.len() > 100, "a language has texts");
    Language::parse(lines.join("\n").leak())
}

fn render(frame: &Frame, (width, height): (f64, f64)) -> Drawing {
    render_in_language(frame, (width, height), Language::default())
}

fn render_in_language(frame: &Frame, (width, height): (f64, f64), language: Language) -> Drawing {
    let selected = Some("m2".into());
    draw(frame, &View { width, height, language, selected, ..View::default() })
}

/// A text item with its group and bounding box.
type PlacedText<'a> = (usize, &'a Item, TextBox);
/// A disc's group, middle and radius.
type Disc = (usize, f64, f64, f64);

/// All words of a scene and all discs.
fn texts_and_discs(scene: &Drawing) -> (Vec<PlacedText<'_>>, Vec<Disc>) {
    let mut words = Vec::new();
    let mut discs = Vec::new();
    for (group, item) in
        scene.groups.iter().enumerate().flat_map(|(i, g)| g.items.iter().map(move |x| (i, x)))
    {
        if let Some(found) = item.text_box() {
            words.push((group, item, found));
        }
        if let (true, Shape::Circle { cx, cy, r }) = (item.class.starts_with("disc"), &item.shape) {
            discs.push((group, *cx, *cy, *r));
        }
    }
    (words, discs)
}

fn check_layout(frame: &Frame, size: (f64, f64), case: &str) {
    for (name, language) in LANGUAGES.iter() {
        let scene = render_in_language(frame, size, *language);
        let members =
            scene.groups.iter().filter(|group| matches!(group.entity, Entity::Member { .. }));
        assert_eq!(members.count(), frame.members.len(), "{case} at {size:?}");
        check_drawing(&scene, size, &format!("{case}, {name}"));
    }
}

pub(crate) fn check_drawing(scene: &Drawing, size: (f64, f64), case: &str) {
    let (words, discs) = texts_and_discs(scene);
    for (index, (_, x, y, r)) in discs.iter().enumerate() {
        let overlaps = |(_, cx, cy, other): &Disc| (cx - x).hypot(cy - y) < r + other;
        assert!(!discs[index + 1..].iter().any(overlaps), "{case} at {size:?}: discs overlap");
    }
    for (index, (group, item, found)) in words.iter().enumerate() {
        let inside = found.left >= 0.0
            && found.top >= 0.0
            && found.right <= scene.width
            && found.bottom <= scene.height;
        assert!(inside, "{case} at {size:?}: {item:?} leaves the pane: {found:?}");
        for (_, other, of_other) in &words[index + 1..] {
            let over = found.overlaps(of_other);
            assert!(!over, "{case} at {size:?}: {item:?} over {other:?}: {found:?} {of_other:?}");
        }
        for (_, cx, cy, r) in discs.iter().filter(|disc| disc.0 != *group) {
            let dx = cx - cx.clamp(found.left, found.right);
            let dy = cy - cy.clamp(found.top, found.bottom);
            let over = dx.hypot(dy) < *r;
            assert!(!over, "{case} at {size:?}: {item:?} over a disc: {found:?} {cx} {cy} {r}");
        }
    }
}

/// Indexes into [`STATES`]. Each round takes others, so that the sizes together cover them all.
fn sample_states(round: usize) -> impl Iterator<Item = usize> {
    let step = test_support::sampling_step(7);
    ((round + test_support::sampling_offset()) % step..STATES.len()).step_by(step)
}

#[test]
fn text_never_overlaps_with_one_cluster_in_any_state() {
    for (round, size) in SIZES.into_iter().enumerate() {
        for count in 1..=session_input::MEMBERS_MAX {
            for turn in sample_states(round) {
                for same_state in [false, true] {
                    for absent in [false, true] {
                        let case = format!("{count} from state {turn} {same_state} {absent}");
                        check_layout(&frame(&[count], turn, same_state, absent), size, &case);
                    }
                }
            }
        }
    }
}

#[test]
fn text_never_overlaps_with_several_clusters() {
    let several: [&[u32]; 8] =
        [&[3, 1], &[1, 1], &[1, 3], &[3, 3], &[5, 1], &[3, 1, 1], &[5, 2], &[1, 1, 1, 1]];
    for (round, size) in SIZES.into_iter().enumerate() {
        for sizes in several {
            for turn in sample_states(round) {
                for same_state in [false, true] {
                    let case = format!("{sizes:?} from state {turn} {same_state}");
                    check_layout(&frame(sizes, turn, same_state, false), size, &case);
                }
            }
        }
    }
}

#[test]
fn long_names_and_numbers_are_cut_short() {
    for size in SIZES {
        for count in 1..=5 {
            let mut frame = frame(&[count, 1], 0, false, false);
            for m in &mut frame.members {
                m.name = format!("infrastructure-{}", m.name);
                (m.term, m.last_index) = (123_456, 123_456_789);
                (m.commit, m.applied) = (123_456_789, 123_456_780);
            }
            check_layout(&frame, size, &format!("{count} with long names"));
        }
    }
}

/// The texts of a member's disc and details, in lower case.
fn member_texts(scene: &Drawing, name: &str) -> String {
    let own = scene.groups.iter().filter(|group| group.entity.key().ends_with(&format!("-{name}")));
    let texts = own.flat_map(|group| &group.items).filter(|item| item.text_box().is_some());
    texts.map(|item| item.shape.to_string().to_lowercase()).collect()
}

/// Whether the member's entries, which are of term 12, are in the grid or in its tail.
fn shows_log(scene: &Drawing, name: &str) -> bool {
    let Some(logs) = &scene.logs else { return member_texts(scene, name).contains("\"12\"") };
    let cells = logs.grid.rows.iter().filter(|row| row.name == name).flat_map(|row| &row.cells);
    cells.filter(|it| matches!(&it.content, Content::Entry(entry) if entry.term == 12)).count() > 2
}

/// Guards against avoiding overlaps by dropping or shrinking text.
#[test]
fn roles_and_logs_are_readable_at_the_usual_sizes() {
    for size in SIZES[..8].iter().copied().chain([(390.0, 430.0)]) {
        for sizes in [&[1][..], &[2], &[3], &[4], &[5], &[6], &[7], &[3, 1]] {
            for (turn, (role, status, _)) in STATES.iter().enumerate() {
                let frame = frame(sizes, turn, true, false);
                let scene =
                    draw(&frame, &View { width: size.0, height: size.1, ..View::default() });
                let shrunk = scene.width / size.0;
                let limit = match sizes {
                    [1..=5] => 1.0,
                    _ if size == (372.0, 240.0) => 1.4,
                    _ => 1.25,
                };
                assert!(shrunk <= limit, "{sizes:?} {size:?} {shrunk}");
                let word = match (status, role) {
                    (Status::Running, Role::Candidate | Role::PreCandidate) => "vote",
                    (Status::Running, role) => role.as_str(),
                    (status, _) => status.as_str(),
                };
                for member in &frame.members {
                    let read = member_texts(&scene, &member.name);
                    let is_complete = read.contains(word) && shows_log(&scene, &member.name);
                    assert!(is_complete, "{sizes:?} {size:?}: {read} for {word}");
                }
            }
        }
    }
}

#[test]
fn the_selected_member_shows_its_term_and_indexes() {
    for size in &SIZES[..7] {
        let read = member_texts(&render(&frame(&[3], 0, false, false), *size), "m2");
        for number in ["term 12", "commit 1234", "applied 1230"] {
            assert!(read.contains(number), "{size:?}: {read}");
        }
    }
}

#[test]
fn a_reason_loses_its_signal_before_it_is_cut_short() {
    let read = member_texts(&render(&frame(&[5], 10, true, false), (372.0, 240.0)), "m3");
    assert!(read.contains("\"stopped: killed\""), "{read}");
}

/// All links between the first `count` members and the others are cut.
fn partition(mut frame: Frame, count: usize) -> Frame {
    let names: Vec<String> = frame.members.iter().map(|m| m.name.clone()).collect();
    let pairs =
        names.iter().enumerate().flat_map(|a| names.iter().enumerate().map(move |b| (a, b)));
    let pairs = pairs.filter(|(a, b)| a.0 != b.0);
    let link = |((a, from), (b, to)): ((usize, &String), (usize, &String))| LinkView {
        from: from.clone(),
        to: to.clone(),
        cut: (a < count) != (b < count),
        ..Default::default()
    };
    frame.links = pairs.map(link).collect();
    frame
}

#[test]
fn text_never_overlaps_in_a_partition() {
    for (round, size) in SIZES.into_iter().enumerate() {
        for (sizes, first) in
            [(&[3][..], 1), (&[3], 2), (&[5], 2), (&[5], 4), (&[7], 3), (&[3, 1], 1)]
        {
            for turn in sample_states(round) {
                let case = format!("{sizes:?} cut after {first} from state {turn}");
                check_layout(&partition(frame(sizes, turn, false, false), first), size, &case);
            }
        }
    }
}

#[test]
fn a_larger_pane_is_drawn_larger() {
    let frame = frame(&[3], 0, false, false);
    let zoom = |width, height, hides_logs| {
        width / draw(&frame, &View { width, height, hides_logs, ..View::default() }).width
    };
    assert_eq!(zoom(390.0, 300.0, true), 1.0);
    assert!(zoom(760.0, 560.0, true) > 1.3);
    assert!(zoom(1600.0, 900.0, true) > 2.2);
    assert!(zoom(1600.0, 900.0, false) > 1.5, "the members share the pane with their logs");
}
