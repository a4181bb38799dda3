//! Checks the pictures of explanations, for several cluster sizes, panes and languages.

use draw::{Drawing, Entity, Replay, Shape, View};
use lab::{InProcess, Lab, SessionOptions};
use primitives::{Language, MessageKind};
use why_data::Question;

use crate::story::{LANGUAGES, find_overlaps_in};

/// The picture's area on a phone, beside a lesson, on a laptop and on a projector.
const PANES: [(f64, f64); 4] = [(372.0, 330.0), (560.0, 520.0), (840.0, 520.0), (1180.0, 800.0)];

fn explain(members: u32, line: &str, question: &Question) -> Replay {
    let options = SessionOptions { members, ..SessionOptions::default() };
    let mut session = InProcess::new(Lab::try_new(options).expect("good options"));
    session.run_to_first_leader(10_000_000).expect("a leader");
    session.exec(&format!("sleep 1; {line}"), 60_000_000).expect("it ends");
    let now = session.lab().frame(&session.statuses(), 0);
    Replay::new(&diagnosis::explain(&crate::facts(&session, 0), question), &now, &now)
}

pub(crate) fn draw_step(
    replay: &Replay,
    at: usize,
    (width, height): (f64, f64),
    language: &Language,
) -> Drawing {
    let (frame, highlights) = replay.picture(at, 1.0);
    draw::draw(
        &frame,
        &View {
            width,
            height,
            replaying: true,
            highlights,
            language: *language,
            ..View::default()
        },
    )
}

#[test]
fn no_label_of_an_explanation_overlaps_with_three_five_or_seven_members() {
    let languages = *LANGUAGES;
    let mut found = Vec::new();
    for (members, cut) in [(3, "m1|m2,m3"), (5, "m1,m2|m3,m4,m5"), (7, "m1,m2,m3|m4,m5,m6,m7")] {
        let partition = format!("lab cut '{cut}'; etcdctl put colour blue");
        let refusal = "lab kill m3; etcdctl put a 1; lab kill leader; lab start m3; sleep 8";
        for (line, question) in [
            ("etcdctl --endpoints=127.0.0.1:22379 put colour blue", Question::LastCommand),
            (refusal, Question::Leader),
            (&partition, Question::LastCommand),
            (&partition, Question::Leader),
            (&format!("{partition}; lab heal; sleep 5"), Question::Member("m1".into())),
        ] {
            let explanation = explain(members, line, &question);
            assert!(explanation.step_count() > 0, "{line}");
            let views = PANES.iter().flat_map(|pane| languages.iter().map(|it| (*pane, it)));
            for (pane, language) in views {
                for at in 0..explanation.step_count() {
                    let picture = draw_step(&explanation, at, pane, language);
                    let overlaps = find_overlaps_in(&picture);
                    found.extend(
                        overlaps
                            .iter()
                            .map(|it| format!("{members}, {line}, {at}, {pane:?}: {it}")),
                    );
                    let discs = picture
                        .groups
                        .iter()
                        .flat_map(|it| &it.items)
                        .filter(|it| it.class.starts_with("disc "));
                    assert_eq!(discs.count(), members as usize);
                    assert!(
                        pane.0 / picture.width > 0.7,
                        "{members}, {line}: too small in {pane:?}"
                    );
                }
            }
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
fn three_members_are_placed_as_in_the_cluster_diagram() {
    for (line, question) in
        [("etcdctl put a b", Question::LastCommand), ("lab kill leader; sleep 5", Question::Leader)]
    {
        let explanation = explain(3, line, &question);
        let picture = draw_step(&explanation, 0, PANES[2], &LANGUAGES[0]);
        let [m1, m2, m3] = ["m1", "m2", "m3"].map(|name| {
            let mut items = picture.groups.iter().flat_map(|it| &it.items);
            let label = items.find(|it| {
                matches!(&it.shape, Shape::Text { text, .. } if text == name)
                    && it.class.ends_with("name")
            });
            label.and_then(draw::Item::text_box).expect("a label")
        });
        assert!(m1.bottom < m2.top.min(m3.top) && m3.right < m2.left, "{line}");
    }
}

#[test]
fn a_reply_says_ok_only_if_it_has_what_the_user_asked_for() {
    let stale = "lab cut 'm1|m2,m3'; sleep 5; etcdctl --endpoints=127.0.0.1:22379 put a 2; \
                 etcdctl get a --consistency=s";
    for (line, wanted) in [
        ("etcdctl get a --consistency=s", "OK"),
        ("etcdctl del a", "OK"),
        (stale, "stale"),
        ("etcdctl get b", "not found"),
        ("etcdctl del b", "not found"),
        (r#"printf 'value("a") = "2"\n\n\n\n' | etcdctl txn"#, "FAILURE"),
    ] {
        let replay = explain(3, &format!("etcdctl put a 1; {line}"), &Question::LastCommand);
        let steps = (0..replay.step_count()).rev();
        let groups = steps.flat_map(|at| draw_step(&replay, at, PANES[2], &LANGUAGES[0]).groups);
        let mut replies = groups
            .filter(|it| matches!(it.entity, Entity::Flight { kind: MessageKind::Reply, .. }));
        let items = replies.next().expect("a reply").items;
        let label = items.iter().find_map(|it| match &it.shape {
            Shape::Text { text, .. } => Some(text.as_str()),
            _ => None,
        });
        assert_eq!(label, Some(wanted), "{line}: {items:?}");
    }
}

#[test]
fn a_sole_voter_is_not_yet_the_leader_when_its_timer_runs_out() {
    let replay = explain(1, "true", &Question::Leader);
    for at in 0..replay.step_count() {
        let text = replay.caption(at, &Language::ENGLISH).title;
        let is_leader = replay.picture(at, 1.0).0.members[0].role == primitives::Role::Leader;
        assert!(!(is_leader && text.starts_with("The timer")), "{text}");
        assert!(is_leader || !text.contains("won term"), "{text}");
    }
}
