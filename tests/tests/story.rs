//! Checks the story's sentences against the runs that it shows.

use std::iter::repeat;

use draw::story::{KeyChanges, Moment, Request, describe, draw};
use draw::{Item, Shape};
use etcd_lab_tests::course::course;
use expect_test::expect;
use lab::{InProcess, Lab};
use lesson_data::presentation::{
    Picture, STORIES, Script, Span, Step, Subject, parse_story_link, story_link, with_console,
};
use lesson_data::{Block, Inline};
use primitives::{Language, MessageKind};
use session_input::{DIRECT_HOST, SessionLog};
use store_report::PairView;
use why::Facts;
use world_view::Frame;

/// The parts of a presentation, in English.
pub(crate) fn scripts(id: &str) -> impl Iterator<Item = &'static Script> + use<> {
    let own = course().presentations.iter().find(|it| it.id == id && it.language == "en");
    own.expect("a presentation with that id").scripts()
}

/// A step of a story, with the run that its reader sees.
struct Scene {
    step: &'static Step,
    log: SessionLog,
    span: Span,
    subject: Subject,
    start_ms: u64,
    end_ms: u64,
    /// Before and after the experiment.
    texts: [String; 2],
}

fn plain(blocks: &[Block]) -> String {
    Vec::from_iter(blocks.iter().flat_map(Block::prose).map(Inline::plain_text)).join(" ")
}

fn scenes(story: &str) -> Vec<Scene> {
    let mut all = Vec::new();
    for script in scripts(story) {
        let schedule = script.schedule(false).expect("a story needs no rehearsal");
        for (step, span) in script.steps.iter().zip(schedule.spans) {
            let Picture::Story(subject) = step.picture else {
                panic!("{} has no picture", step.id)
            };
            let question = step.prediction.clone().unwrap_or_default().text;
            let texts = [plain(&[&step.text[..], &question].concat()), plain(&step.after)];
            let [start_ms, end_ms] = [span.start, span.end].map(|it| it.time_us / 1000);
            all.push(Scene {
                step,
                log: schedule.log.clone(),
                span,
                subject,
                start_ms,
                end_ms,
                texts,
            });
        }
    }
    all
}

/// A scene's run at a moment.
fn run_until(scene: &Scene, time_ms: u64) -> InProcess {
    let log = &scene.log;
    let mut run = InProcess::new(Lab::try_new(log.options.clone()).expect("good options"));
    run.replay(&log.until(log.moment_at(time_ms * 1000)));
    run
}

/// What a picture is drawn from.
struct Sources {
    subject: Subject,
    frame: Frame,
    facts: Facts,
    request: Option<Request<'static>>,
    pairs: Vec<PairView>,
    keys: Vec<String>,
}

impl Sources {
    fn read(run: &InProcess, scene: &Scene) -> Sources {
        let log = run.lab().log();
        let facts = crate::facts(run, 0);
        let request = scene.span.request(&scene.log, run.lab().now()).map(|line| {
            let line: &'static str = String::leak(line.into());
            let sent =
                (0..).zip(&log.inputs).find(|(_, it)| it.what.command().as_deref() == Some(line));
            Request::new(
                line,
                sent.map(|(index, _)| log.results.get(&index).map(|it| it.code)),
                &facts,
            )
        });
        let subject = scene.subject;
        let ranges = subject
            .key_query()
            .and_then(|it| run.look(&it))
            .into_iter()
            .flat_map(|reply| reply.ranges);
        let pairs: Vec<PairView> = ranges.flat_map(|it| it.pairs).collect();
        let keys = pairs.iter().map(|it| String::from_utf8_lossy(&it.key).into_owned()).collect();
        let mut frame = run.lab().frame(&run.statuses(), 0);
        draw::members::name_added_members(&mut frame, &crate::membership_report(run));
        Sources { subject, frame, facts, request, pairs, keys }
    }

    fn at(scene: &Scene, time_ms: u64) -> Sources {
        Sources::read(&run_until(scene, time_ms), scene)
    }

    fn moment(&self) -> Moment<'_> {
        let Sources { subject, frame, facts, request, keys, .. } = self;
        Moment { subject: *subject, frame, facts, request: *request, keys }
    }
}

/// The scenes of the two stories that draw members.
fn member_scenes() -> impl Iterator<Item = &'static Scene> {
    static SCENES: std::sync::LazyLock<Vec<Scene>> =
        std::sync::LazyLock::new(|| STORIES[..2].iter().flat_map(|it| scenes(it)).collect());
    SCENES.iter()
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

pub(crate) fn find_overlaps_in(drawing: &draw::Drawing) -> Vec<String> {
    let groups = Vec::from_iter(drawing.groups.iter().map(|it| it.items.clone()));
    find_overlaps(&groups, drawing.width, drawing.height)
}

pub(crate) static LANGUAGES: std::sync::LazyLock<[Language; 3]> = std::sync::LazyLock::new(|| {
    ["", test_support::catalogue::read_table("de"), test_support::catalogue::read_table("zh")]
        .map(Language::parse)
});

#[test]
fn no_label_of_a_picture_overlaps_on_a_laptop_or_a_phone() {
    let mut found = Vec::new();
    for (number, scene) in (1..).zip(member_scenes()) {
        for time_ms in [scene.start_ms, scene.start_ms.midpoint(scene.end_ms), scene.end_ms] {
            let sources = Sources::at(scene, time_ms);
            for (is_tall, language) in
                [false, true].into_iter().flat_map(|it| LANGUAGES.map(|language| (it, language)))
            {
                let view = draw::View {
                    width: if is_tall { 1.0 } else { 2.0 },
                    height: 1.0,
                    language,
                    ..Default::default()
                };
                let picture = draw(sources.moment(), false, &view);
                found.extend(
                    find_overlaps_in(&picture)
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
    for scene in member_scenes() {
        for (text, time_ms) in scene.texts.iter().zip([scene.start_ms, scene.end_ms]) {
            assert!(text.split_inclusive(['.', '?']).count() <= 2, "{text}");
            all += &format!(
                "{text}\n    {}\n",
                describe(Sources::at(scene, time_ms).moment(), &Language::ENGLISH)
            );
        }
        if let Some(question) = &scene.step.prediction {
            let wrong = (0..question.options.len() as u8).filter_map(|bet| question.rebuttal(bet));
            assert_eq!(wrong.count(), question.options.len() - 1);
            all += &format!(
                "    Bet: {}\n",
                Inline::plain_text(&question.options[usize::from(question.correct_option)])
            );
        }
    }
    expect![[r#"
        etcd is a database for small values that must always be there. Let us store a colour, and see what happens when the only server fails.
            m1: Leader. You (put colour blue)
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
        Kubernetes keeps its whole state in etcd, such as these three nodes, which it once called minions. Now you ask its API server to run two web servers.
            controlplane: Leader. You (create deployment web). /registry/minions/controlplane. /registry/minions/node01. /registry/minions/node02
        Every Kubernetes object is a key under /registry. If etcd loses its quorum, the web servers keep running, but nothing can be changed.
            controlplane: Leader. You got OK (create deployment web). /registry/minions/controlplane. /registry/minions/node01. /registry/minions/node02. /registry/deployments/default/web. /registry/replicasets/default/web-7957885594. /registry/pods/default/web-7957885594-vjjp9. /registry/pods/default/web-7957885594-vl4xr
        This cluster has three voters, and two of them are a quorum. Now m3 fails for good, together with its disk.
            m1: Leader, colour: blue. m2: Follower, colour: blue. m3: Follower, colour: blue. Member list: m1, m2, m3. Quorum: 3 of 3 up, 2 needed
        The cluster still works, but m3 stays in its member list. One more failure would stop it, so m3 needs a replacement.
            m1: Leader, colour: blue. m2: Follower, colour: blue. m3: Stopped. Member list: m1, m2, m3. Quorum: 2 of 3 up, 2 needed
        You try to add the replacement, m4, while m3 is still in the list. What does etcd do?
            m1: Leader, colour: blue. m2: Follower, colour: blue. m3: Stopped. Member list: m1, m2, m3. Quorum: 2 of 3 up, 2 needed. You (member add m4)
        Four voters need a quorum of three, and only two would be running. etcd refuses, because that change would stop the cluster.
            m1: Leader, colour: blue. m2: Follower, colour: blue. m3: Stopped. Member list: m1, m2, m3. Quorum: 2 of 3 up, 2 needed. Refused (member add m4)
            Bet: It refuses
        So the failed member has to go first. You ask the leader to remove m3.
            m1: Leader, colour: blue. m2: Follower, colour: blue. m3: Stopped. Member list: m1, m2, m3. Quorum: 2 of 3 up, 2 needed. You (member remove m3)
        A change of the members is committed like any write, so it needs a quorum too. Two voters are left, and both are needed.
            m1: Leader, colour: blue. m2: Follower, colour: blue. m3: Removed. Member list: m1, m2. Quorum: 2 of 2 up, 2 needed. You got OK (member remove m3)
        Now you add m4 as a learner, which is a member without a vote. How many members does the quorum need then?
            m1: Leader, colour: blue. m2: Follower, colour: blue. Member list: m1, m2. Quorum: 2 of 2 up, 2 needed. You (member add m4 --learner)
        A learner does not count for the quorum. If m4 never starts, you can simply remove it again.
            m1: Leader, colour: blue. m2: Follower, colour: blue. Member list: m1, m2, m4 (learner). Quorum: 2 of 2 up, 2 needed. You got OK (member add m4 --learner)
            Bet: Still two
        Adding a member only changes the list. Now m4 is started, with an empty disk.
            m1: Leader, colour: blue. m2: Follower, colour: blue. Member list: m1, m2, m4 (learner). Quorum: 2 of 2 up, 2 needed
        The leader has sent m4 its log, so m4 has the colour too. With a large database, that can take minutes.
            m1: Leader, colour: blue. m2: Follower, colour: blue. m4: Learner, colour: blue. Member list: m1, m2, m4 (learner). Quorum: 2 of 2 up, 2 needed
        m4 has caught up, so you promote it to a voter. How many failures does the cluster then survive?
            m1: Leader, colour: blue. m2: Follower, colour: blue. m4: Learner, colour: blue. Member list: m1, m2, m4 (learner). Quorum: 2 of 2 up, 2 needed. You (member promote m4)
        There are three voters again, and two are a quorum. The same steps grow a cluster from three members to five.
            m1: Leader, colour: blue. m2: Follower, colour: blue. m4: Follower, colour: blue. Member list: m1, m2, m4. Quorum: 3 of 3 up, 2 needed. You got OK (member promote m4)
            Bet: One
    "#]].assert_eq(&all);
}

#[test]
fn a_scene_without_a_shell_shows_what_etcdctl_does_after_a_take_over() {
    for scene in member_scenes().filter(|scene| scene.subject == Subject::Values) {
        let mut direct = run_until(scene, 0);
        let mut typed = run_until(scene, 0);
        let log = &scene.log;
        for step in 0..=40 {
            let time_us = scene.start_ms * 1000 + (scene.end_ms - scene.start_ms) * 25 * step;
            direct.replay(&log.until(log.moment_at(time_us)));
            assert_eq!(typed.replay(&with_console(direct.lab().log())), None);
            let [shown, expected] = [&direct, &typed].map(|run| {
                let sources = Sources::read(run, scene);
                (describe(sources.moment(), &Language::ENGLISH), sources.frame.members)
            });
            assert_eq!(shown, expected, "at {time_us} of: {}", scene.texts[0]);
        }
        assert_ne!(direct.lab().record(), typed.lab().record());
        assert!(direct.lab_mut().try_exec(DIRECT_HOST, "etcdctl put a $b").is_err());
    }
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
        let scene = member_scenes().nth(number - 1).expect("a scene");
        let run = run_until(scene, scene.end_ms);
        let frame = run.lab().frame(&run.statuses(), (scene.end_ms - scene.start_ms) * 1000);
        let mut shown = frame.flights.iter().filter(|it| it.sent_us >= scene.start_ms * 1000);
        assert!(shown.any(|it| it.kind == kind && !it.lost), "scene {number}");
    }
}

#[test]
fn a_heartbeat_visibly_refills_the_rings_of_the_second_scene() {
    let scene = member_scenes().nth(1).expect("a scene");
    let elapsed = |time_ms| {
        let followers = Sources::at(scene, time_ms).frame.members.split_off(1);
        Vec::from_iter(
            followers.iter().map(|it| 100 * it.election_elapsed_ticks / it.election_timeout_ticks),
        )
    };
    assert!(elapsed(scene.start_ms).iter().all(|percent| (33..100).contains(percent)));
    assert_eq!(elapsed(scene.end_ms), [0, 0]);
}

/// If this changes, compare the captions with the sentences of the test above.
#[test]
fn a_running_scene_says_what_has_just_happened() {
    let mut all = String::new();
    for (number, scene) in (1..).zip(member_scenes()).filter(|it| !it.1.log.options.kubernetes) {
        let step_ms = (scene.end_ms - scene.start_ms).div_ceil(40) as usize;
        let news = (scene.start_ms..=scene.end_ms).step_by(step_ms).filter_map(|time_ms| {
            why::narrate(&crate::facts(&run_until(scene, time_ms), 0), scene.start_ms * 1000)
        });
        let mut news: Vec<String> = news.map(|it| it.to_string()).collect();
        news.dedup();
        all += &format!("{number}: {}.\n", news.join(" / "));
    }
    expect![[r#"
        1: m1 has answered you / m1 has failed / m1 does not answer.
        2: .
        3: Your request is on its way to m1 / m1 sends the write to the other members / A quorum has stored the write, so it is committed / m1 has answered you.
        4: m1 has failed.
        5: The election timeout of m2 has run out, and it asks for votes / m3 gives its vote / m2 has a quorum of votes, and is the leader.
        6: m1 sends the write to the other members / m2 has a quorum of votes, and is the leader / m1 hears from no quorum, and steps down / Your request has failed.
        7: m1 discards its uncommitted write.
        8: Your request is on its way to m1 / m1 sends the write to the other members / A quorum has stored the write, so it is committed / m1 has answered you.
        10: m3 has failed.
        11: Your request is on its way to m1 / Your request has failed.
        12: Your request is on its way to m1 / m1 sends the write to the other members / The member leaves the cluster / m1 has answered you.
        13: Your request is on its way to m1 / m1 sends the write to the other members / The cluster has a learner now / m1 has answered you.
        14: m4 copies the writes that it lacks from the leader.
        15: Your request is on its way to m1 / m1 sends the write to the other members / The learner becomes a voter / m1 has answered you.
    "#]].assert_eq(&all);
}

#[test]
fn each_sentence_about_the_registry_is_true_of_its_keys() {
    let scenes = &scenes(STORIES[2]);
    let log = &scenes[0].log;
    let mut run = run_until(&scenes[0], scenes[0].start_ms);
    let mut inputs = log.inputs.iter().filter(|it| it.time_us > 0).peekable();
    let mut read_at = |scene: &Scene, time_ms: u64| {
        while let Some(input) = inputs.next_if(|it| it.time_us < time_ms * 1000) {
            run.run_until(input.time_us);
            run.lab_mut().try_apply(input.what.clone()).expect("it is accepted");
        }
        run.run_until(time_ms * 1000);
        Sources::read(&run, scene)
    };
    let mut all = String::new();
    for scene in scenes {
        let [before, after] = [scene.start_ms, scene.end_ms].map(|time_ms| read_at(scene, time_ms));
        let request = scene.span.request(log, 0);
        let changes = KeyChanges::new(request.is_some(), &before.pairs, &after.pairs);
        let zoom = changes.draw((1000.0, 500.0), &Language::ENGLISH).zoom;
        let boxes = zoom.iter().flat_map(|it| &it.boxes).map(|it| it.object.state.as_str());
        if let Some(line) = request.filter(|it| it.contains('$')) {
            let line = changes.expand(line);
            let key = line.replace("kubectl delete pod/", "/registry/pods/default/");
            assert!(before.keys.contains(&key) && !after.keys.contains(&key), "{line}");
        }
        let resources = |pairs: &[PairView], is_chosen: &dyn Fn(&PairView) -> bool| {
            // Some keys are listed again, with their values.
            let keys = pairs
                .iter()
                .filter(|it| it.value.is_empty() && is_chosen(it))
                .map(|it| String::from_utf8_lossy(&it.key));
            let mut names =
                Vec::from_iter(keys.filter_map(|it| Some(it.split('/').nth(2)?.to_string())));
            names.dedup_by(|next, kept| next == kept && next != "pods");
            names.join(" ")
        };
        let has =
            |sources: &Sources, pair: &PairView| sources.pairs.iter().any(|it| it.key == pair.key);
        all += &format!(
            "{}\n    {}\n    {:?}\n    new: {}; changed: {}; deleted: {}.\n",
            scene.texts[1],
            changes.describe(&Language::ENGLISH),
            Vec::from_iter(boxes),
            resources(&after.pairs, &|it| !has(&before, it)),
            resources(&after.pairs, &|it| has(&before, it) && !before.pairs.contains(it)),
            resources(&before.pairs, &|it| !has(&after, it)),
        );
    }
    expect![[r#"
        Only leases are written, which are the heartbeats of the nodes and the control plane. So etcd is never idle.
            Keys: 0 new, 5 changed, 0 deleted
            []
            new: ; changed: leases masterleases peerserverleases; deleted: .
        Your command wrote one key, and controllers added a ReplicaSet and two Pods. All other new keys are Events, which report each step.
            Keys: 17 new, 0 changed, 0 deleted (without leases)
            ["new, replicas: 2", "new, replicas: 2", "new", "new", "13 new"]
            new: deployments events pods pods replicasets; changed: leases; deleted: .
        The controllers saw that a Pod was missing, and created it. The lines lead from each owner to the objects that it owns.
            Keys: 7 new, 2 changed, 0 deleted (without leases)
            ["replicas: 2 → 3", "replicas: 2 → 3", "", "", "new", "6 new"]
            new: events pods; changed: deployments leases masterleases peerserverleases replicasets; deleted: .
        Its key is gone, but the ReplicaSet still asks for three. So its controller has created a new Pod, under a new key.
            Keys: 7 new, 2 changed, 1 deleted (without leases)
            ["changed, replicas: 3", "changed, replicas: 3", "", "deleted", "", "new", "6 new"]
            new: events pods; changed: deployments leases replicasets; deleted: pods.
        The ReplicaSet and the Pods were deleted with their owner. The Events stay for an hour, and then etcd deletes them.
            Keys: 3 new, 0 changed, 5 deleted (without leases)
            ["deleted", "deleted", "deleted", "deleted", "deleted", "3 new"]
            new: events; changed: leases; deleted: deployments pods pods pods replicasets.
    "#]].assert_eq(&all);
}

#[test]
fn every_scene_has_a_link() {
    for story in STORIES {
        for at in 0..scenes(story).len() {
            assert_eq!(parse_story_link(&story_link(story, at)), Some((story, at)));
        }
    }
    assert_eq!(parse_story_link("membership"), Some((STORIES[1], 0)));
    assert_eq!(["0", "x", "registry-0", "registry2", "-1", ""].map(parse_story_link), [None; 6]);
}
