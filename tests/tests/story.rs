//! Checks the story's sentences against the runs that it shows.

use std::iter::repeat;

use draw::story::{KUBERNETES_SCENE, Request, SCENES, Scene, describe, draw, key_query};
use draw::{Item, Language, Shape};
use expect_test::expect;
use frame::{Frame, MessageKind};
use lab::{InProcess, Lab};

use crate::built_in_scene;

/// A scene's run at a moment.
fn run_until(scene: &Scene, time_ms: u64) -> InProcess {
    let setup = scene.run.needs_kubernetes().then(|| built_in_scene(KUBERNETES_SCENE));
    let log = scene.run.log(setup.as_ref());
    let mut run = InProcess::new(Lab::new(log.options.clone()).expect("good options"));
    run.replay(&log.until(log.moment_at(time_ms * 1000)));
    run
}

/// What a picture is drawn from: the frame, the reader's request and the keys.
fn moment(scene: &Scene, time_ms: u64) -> (Frame, Option<Request<'static>>, Vec<String>) {
    let run = run_until(scene, time_ms);
    let log = run.lab().log();
    let request = scene.request().map(|line| {
        let sent =
            (0..).zip(&log.inputs).find(|(_, it)| it.what.command().as_deref() == Some(line));
        let exit_code = sent.and_then(|(index, _)| log.results.get(&index)).map(|it| it.code);
        Request { line, is_sent: sent.is_some(), exit_code }
    });
    let ranges = run.look(&key_query()).into_iter().flat_map(|reply| reply.ranges);
    let keys =
        ranges.flat_map(|it| it.pairs).map(|it| String::from_utf8_lossy(&it.key).into_owned());
    (run.lab().frame(&run.statuses(), 0), request, keys.collect())
}

/// The picture at a moment, in words.
fn picture(scene: &Scene, time_ms: u64) -> String {
    let (frame, request, keys) = moment(scene, time_ms);
    describe(&frame, request, &keys, &Language::ENGLISH)
}

/// Finds the labels that leave the picture, or cover another label or another member.
pub(crate) fn find_overlaps(groups: &[Vec<Item>], width: f64, height: f64) -> Vec<String> {
    let items = || groups.iter().enumerate().flat_map(|(at, it)| repeat(at).zip(it));
    let labels: Vec<_> = items().filter_map(|(at, it)| Some((at, it, it.text_box()?))).collect();
    let mut found = Vec::new();
    for (index, (group, label, area)) in labels.iter().enumerate() {
        let is_outside =
            area.left.min(area.top) < 0.0 || area.right > width || area.bottom > height;
        let covers_disc = items().any(|(other, item)| match item.shape {
            Shape::Circle { cx, cy, r } if other != *group && item.class.starts_with("disc") => {
                (cx - cx.clamp(area.left, area.right)).hypot(cy - cy.clamp(area.top, area.bottom))
                    < r
            }
            _ => false,
        });
        if is_outside || covers_disc || labels[..index].iter().any(|it| it.2.overlaps(area)) {
            found.push(format!("{:?}", label.shape));
        }
    }
    found
}

pub(crate) fn german() -> Language {
    let lines: Vec<&str> = include_str!("../../web/words/de.txt").lines().collect();
    let pairs = lines.windows(2).filter(|pair| pair[1].starts_with(' '));
    let mut pairs: Vec<String> = pairs.map(|it| format!("{}\t{}", it[0], it[1].trim())).collect();
    pairs.sort();
    Language::parse(pairs.join("\n").leak())
}

#[test]
fn no_label_of_a_picture_overlaps_on_a_laptop_or_a_phone() {
    let german = german();
    let mut found = Vec::new();
    for (number, scene) in (1..).zip(&SCENES) {
        for time_ms in [scene.start_ms, scene.start_ms.midpoint(scene.end_ms), scene.end_ms] {
            let (frame, request, keys) = moment(scene, time_ms);
            for (is_tall, language) in
                [false, true].into_iter().flat_map(|it| [(it, Language::ENGLISH), (it, german)])
            {
                let picture = draw(&frame, request, &keys, (is_tall, false), &language);
                found.extend(
                    find_overlaps(&picture.groups, picture.width, picture.height)
                        .iter()
                        .map(|it| format!("scene {number}, tall {is_tall}: {it}")),
                );
            }
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}

/// If this changes, read the sentences again: they must still be true of the pictures.
#[test]
fn each_sentence_is_true_of_its_picture() {
    let mut all = String::new();
    for scene in &SCENES {
        for (text, time_ms) in scene.texts.iter().zip([scene.start_ms, scene.end_ms]) {
            assert!(text.split_inclusive(['.', '?']).count() <= 2, "{text}");
            all += &format!("{text}\n    {}\n", picture(scene, time_ms));
        }
        all.extend(scene.options.get(scene.correct_option).map(|it| format!("    Bet: {it}\n")));
    }
    expect![[r#"
        etcd is a database for small values that must always be there, such as this colour. Let us see what happens when its only server fails.
            m1: Leader, colour: blue. You (get colour)
        The server is down, so your request gets no answer. One copy is not enough.
            m1: Stopped, colour: blue. Timed out (get colour)
        So etcd runs as a cluster, in which each member keeps a copy. One member is the leader, and the others follow it.
            m1: Leader, colour: blue. m2: Follower, colour: blue. m3: Follower, colour: blue
        Ten times a second, the leader sends a heartbeat to show that it is alive. Each heartbeat refills a follower's ring, its election timeout.
            m1: Leader, colour: blue. m2: Follower, colour: blue. m3: Follower, colour: blue
        You ask the leader to change the colour, and m3 has a slow disk. When do you get your OK?
            m1: Leader, colour: blue. m2: Follower, colour: blue. m3: Follower, slow disk, colour: blue. You (put colour green)
        The leader waited for a quorum: more than half of the members, itself included. That committed the write, without waiting for m3.
            m1: Leader, colour: green. m2: Follower, colour: green. m3: Follower, slow disk, colour: blue, pending: green. You got OK (put colour green)
            Bet: When two members have stored it
        Now the leader fails. Watch the followers' rings.
            m1: Leader, colour: green. m2: Follower, colour: green. m3: Follower, colour: green
        No heartbeats arrive, so the rings run out. Each timeout has a random length, and m2's ends first.
            m1: Stopped, colour: green. m2: Follower, colour: green. m3: Follower, colour: green
        m2 is about to start an election. Can it become the leader while m1 is down?
            m1: Stopped, colour: green. m2: Follower, colour: green. m3: Follower, colour: green
        m2's own vote and m3's make a quorum, so m2 is the new leader. The committed colour has survived, and the cluster accepts writes again.
            m1: Stopped, colour: green. m2: Leader, colour: green. m3: Follower, colour: green
            Bet: Yes, if m3 votes for it
        Here is a new cluster, in which a network partition has cut off the leader. What happens when you ask it to store a new colour?
            m1: Leader, colour: green. m2: Follower, colour: green. m3: Follower, colour: green. You (put colour red)
        m1 cannot reach a quorum, so it never commits your write. m2 and m3 are a quorum, and have elected a new leader.
            m1: Candidate, colour: green, pending: red. m2: Leader, colour: green. m3: Follower, colour: green. Timed out (put colour red)
            Bet: It waits, then times out
        Meanwhile the new leader has committed yellow, and m1 still holds red. Which colour wins when the network heals?
            m1: Candidate, colour: green, pending: red. m2: Leader, colour: yellow. m3: Follower, colour: yellow
        m1 discards its uncommitted write and copies the new leader. All members agree again, and no write that got an OK was lost.
            m1: Follower, colour: yellow. m2: Leader, colour: yellow. m3: Follower, colour: yellow
            Bet: Yellow
        This cluster has five members, and two of them are down. Does your write succeed?
            m1: Leader, colour: blue. m2: Follower, colour: blue. m3: Stopped, colour: blue. m4: Stopped, colour: blue. m5: Follower, colour: blue. You (put colour green)
        Three of five are a quorum, so five members survive two failures, where three survive one. Four would also survive only one, which is why clusters have an odd size.
            m1: Leader, colour: green. m2: Follower, colour: green. m3: Stopped, colour: blue. m4: Stopped, colour: blue. m5: Follower, colour: green. You got OK (put colour green)
            Bet: Yes
        Kubernetes keeps its whole state in etcd, such as these three nodes. Now you ask it to run two web servers.
            controlplane: Leader. You (create deployment web). /registry/minions/controlplane. /registry/minions/node01. /registry/minions/node02
        Every Kubernetes object is a key under /registry. If etcd loses its quorum, the web servers keep running, but nothing can be changed.
            controlplane: Leader. You got OK (create deployment web). /registry/minions/controlplane. /registry/minions/node01. /registry/minions/node02. /registry/deployments/default/web. /registry/replicasets/default/web-7957885594. /registry/pods/default/web-7957885594-vjjp9. /registry/pods/default/web-7957885594-vl4xr
    "#]].assert_eq(&all);
}

#[test]
fn the_slow_scenes_show_the_messages_that_they_are_about() {
    for (number, kind) in [
        (2, MessageKind::Heartbeat),
        (3, MessageKind::AppendReply),
        (5, MessageKind::VoteReply),
        (7, MessageKind::Append),
        (8, MessageKind::AppendReply),
    ] {
        let scene = &SCENES[number - 1];
        let run = run_until(scene, scene.end_ms);
        let frame = run.lab().frame(&run.statuses(), (scene.end_ms - scene.start_ms) * 1000);
        let mut shown = frame.flights.iter().filter(|it| it.sent_us >= scene.start_ms * 1000);
        assert!(shown.any(|it| it.kind == kind && !it.lost), "scene {number}");
    }
}
