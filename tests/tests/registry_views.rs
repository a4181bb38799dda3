//! Compares the squares of `/registry` with etcdctl's listing, and follows commands through their writes.

use std::collections::{BTreeMap, BTreeSet};

use draw::registry::causes::{Command, group_writes};
use draw::registry::closeup::{Closeup, Tone, closeups};
use draw::registry::follow::{Chain, chains, owners};
use draw::registry::index::{Entry, KeyIndex};
use draw::registry::squares::{Drawing, Emphasis, Squares};
use draw::registry::writes::merge_views;
use expect_test::expect;
use lab::{InProcess, Lab};
use primitives::Language;
use store_report::{KeyQuery, KeyQueryRange};
use test_support::XorShift64;
use world_view::kubernetes::{KubeQuery, KubeReply, WriteView};

use crate::built_in_scene;
use crate::story::{LANGUAGES, find_overlaps};

const LAPTOP: (f64, f64) = (900.0, 340.0);
const CERTIFICATES: &str = "--cacert=/etc/kubernetes/pki/etcd/ca.crt \
    --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key";

struct Session {
    run: InProcess,
    commands: Vec<Command>,
}

impl Session {
    fn new() -> Session {
        Session::with_seed(built_in_scene("kubeadm").options.seed)
    }

    fn with_seed(seed: u64) -> Session {
        let scene = built_in_scene("kubeadm");
        let options = session_input::SessionOptions { seed, ..scene.options.clone() };
        let run = InProcess::new(Lab::try_new(options).expect("good options"));
        let mut session = Session { run, commands: Vec::new() };
        session.exec(&scene.script, 5);
        session.commands.clear();
        session
    }

    fn exec(&mut self, line: &str, wait_s: u64) -> String {
        let start_us = self.run.lab().now();
        let (code, output) = self.run.exec(line, start_us + 600_000_000).expect("it ends");
        assert_eq!(code, 0, "{line}: {output}");
        let end_us = self.run.lab().now();
        self.commands.push(Command {
            id: self.commands.len() as u64 + 1,
            line: line.into(),
            start_us,
            end_us: Some(end_us),
        });
        self.run.run_until(end_us + wait_s * 1_000_000);
        output
    }

    fn keys(&self) -> KeyIndex {
        let query = KeyQuery {
            ranges: vec![KeyQueryRange::prefix(b"/registry/", 0)],
            ..KeyQuery::default()
        };
        let pairs = self.run.look(&query).expect("etcd runs").ranges.remove(0).pairs;
        KeyIndex::new(pairs.iter().map(|it| Entry::new(&it.key, 0, 1, it.mod_revision)).collect())
    }

    fn writes(&self) -> Vec<WriteView> {
        let replies = self.run.lab().ask_kubernetes(&primitives::encode(&KubeQuery::Server));
        let view = |reply: &Vec<u8>| match primitives::decode(reply) {
            Ok(KubeReply::Server(view)) => Some(view),
            _ => None,
        };
        merge_views(replies.iter().filter_map(view).collect()).writes
    }

    fn last_chain(&self) -> Chain {
        let writes = self.writes();
        let groups = group_writes(&writes, &self.commands, false);
        chains(&writes, &groups, &self.keys(), &Language::ENGLISH).pop().expect("a chain")
    }

    fn follow(&mut self, line: &str, wait_s: u64) -> String {
        self.exec(line, wait_s);
        let chain = self.last_chain();
        let steps = chain
            .steps
            .iter()
            .map(|it| format!("    {} ({})\n", it.caption.title, it.picture.writes.len()));
        format!("{}\n{}", chain.cause, String::from_iter(steps))
    }
}

impl Session {
    /// The store at a revision: its number of keys, and the YAML of each object of the user.
    fn store_at(&self, revision: i64) -> (usize, BTreeMap<String, String>) {
        let range = KeyQueryRange { keys_only: false, ..KeyQueryRange::prefix(b"/registry/", 0) };
        let query = KeyQuery { ranges: vec![range], revision, ..KeyQuery::default() };
        let pairs = self.run.look(&query).expect("etcd runs").ranges.remove(0).pairs;
        let object = |pair: &store_report::PairView| {
            let key = String::from_utf8_lossy(&pair.key).into_owned();
            let is_own = key.contains("/default/") || key.contains("/ipaddresses/");
            (is_own && !key.contains("/events/")).then_some(())?;
            let query = primitives::encode(&KubeQuery::Decode { value: pair.value.clone() });
            self.run.lab().ask_kubernetes(&query).iter().find_map(|it| {
                match primitives::decode(it) {
                    Ok(KubeReply::Value(decoded)) => Some((key.clone(), decoded.yaml)),
                    _ => None,
                }
            })
        };
        (pairs.len(), pairs.iter().filter_map(object).collect())
    }

    /// Compares each step of the last command with the store, and returns the number of Pod counts.
    fn check_steps(&self) -> usize {
        let chain = self.last_chain();
        let all = closeups(&chain, &self.writes(), &self.keys(), &Language::ENGLISH);
        let revisions = chain.steps.iter().map(|it| it.picture.last_write().revision);
        assert!(revisions.is_sorted_by(|one, next| one < next), "{}", chain.cause);
        let mut counts = 0;
        for (at, (step, closeup)) in chain.steps.iter().zip(&all).enumerate() {
            let context =
                format!("{}: {}: {:#?}", chain.cause, step.caption.title, closeup.objects);
            assert!(step.picture.writes.is_sorted_by_key(|it| it.revision), "{context}");
            let revision = step.picture.last_write().revision;
            let (total, mut store) = self.store_at(revision);
            // What a later step tells of is not shown yet, even if it has happened.
            let mut later =
                Vec::from_iter(chain.steps[at + 1..].iter().flat_map(|it| &it.picture.writes));
            later.retain(|it| it.revision < revision);
            later.sort_by_key(|it| -it.revision);
            for write in later {
                store.remove(&write.key);
                store.extend(self.store_at(write.revision - 1).1.remove_entry(&write.key));
            }
            if step.caption.detail.contains("without a node") {
                let mut subjects = closeup.objects.iter().filter(|it| it.is_subject);
                assert!(subjects.all(|it| it.state == "no node"), "{context}");
            }
            let shown = closeup.objects.iter().filter(|it| store.contains_key(&it.key)).count();
            assert!(
                closeup.share.starts_with(&format!("{shown} of {total} keys")),
                "{}, {total}: {context}",
                closeup.share
            );
            counts += check_closeup(closeup, &store, &context);
        }
        self.check_layout(&all);
        counts
    }

    fn check_layout(&self, all: &[Closeup]) {
        let mut squares = Squares::default();
        squares.update(&self.keys(), 0.0);
        for size in [(350.0, 400.0), (640.0, 260.0), LAPTOP, (1400.0, 700.0)] {
            let mut places = BTreeMap::new();
            for at in 0..all.len() {
                let mut drawing = squares.draw(size, &Emphasis::default(), 0.0, &Language::ENGLISH);
                drawing.zoom_in(all, at, size.1, &Language::ENGLISH);
                let zoom = drawing.zoom.expect("it is zoomed in");
                let [width, height] = [drawing.width, drawing.height].map(|it| it / zoom.scale);
                assert_eq!(
                    find_overlaps(&[zoom.background, zoom.map_caption], width, height),
                    [""; 0]
                );
                for (index, it) in zoom.boxes.iter().enumerate() {
                    assert_eq!(*places.entry(it.id.clone()).or_insert((it.x, it.y)), (it.x, it.y));
                    assert!(it.x > 0.0 && it.x + it.width < width, "{it:?}");
                    assert!((it.y + it.height) * zoom.scale < drawing.squares[0].y, "{it:?}");
                    assert_eq!(
                        find_overlaps(std::slice::from_ref(&it.items), it.width, it.height),
                        [""; 0]
                    );
                    let mut others = zoom.boxes[..index].iter().filter(|other| other.y == it.y);
                    assert!(
                        others
                            .all(|other| other.x + other.width < it.x || it.x + it.width < other.x)
                    );
                }
            }
        }
    }
}

/// Reads the states from the objects' YAML. Returns 1 if the closeup counts the ready Pods.
fn check_closeup(closeup: &Closeup, store: &BTreeMap<String, String>, context: &str) -> usize {
    let is_terminating = |yaml: &str| yaml.contains("\n  deletionTimestamp: ");
    let is_ready =
        |yaml: &str| yaml.contains("status: \"True\"\n    type: Ready\n") && !is_terminating(yaml);
    let is_owned = |yaml: &str, owner: &str| {
        yaml.contains(&format!(
            "\n    name: {}\n    uid: ",
            owner.rsplit('/').next().unwrap_or_default()
        ))
    };
    let generation = |key: &str| -> Option<u32> {
        store
            .get(key)?
            .split("deployment.kubernetes.io/revision: \"")
            .nth(1)?
            .split('"')
            .next()?
            .parse()
            .ok()
    };
    let sets = closeup.objects.iter().filter(|it| it.key.contains("/replicasets/"));
    let newest = sets.clone().map(|it| &it.key).max_by_key(|it| generation(it));
    for object in &closeup.objects {
        let Some(yaml) = store.get(&object.key) else {
            assert_eq!(object.tone, Tone::Gone, "{context}");
            continue;
        };
        let is_true = match Vec::from_iter(object.state.split(' '))[..] {
            [""] => true,
            ["ready"] => is_ready(yaml),
            ["not", "ready"] => !is_ready(yaml),
            ["terminating"] => is_terminating(yaml),
            ["no", "node"] => !yaml.contains("\n  nodeName: "),
            ["on", node] => yaml.contains(&format!("\n  nodeName: {node}\n")) && !is_ready(yaml),
            [ref age @ .., count, "desired"] => {
                let spec = yaml.split("\nstatus:").next().unwrap_or_default();
                spec.contains(&format!("\n  replicas: {count}\n"))
                    && age.iter().all(|it| (*it == "new:") == (Some(&object.key) == newest))
            }
            _ => false,
        };
        assert!(is_true && object.owner.iter().all(|it| is_owned(yaml, it)), "{context}{yaml}");
    }
    if !closeup.summary.starts_with("Ready") {
        return 0;
    }
    let ready_in = |set: &str| {
        let pods = store.iter().filter(|it| it.0.contains("/pods/"));
        pods.filter(|it| is_owned(it.1, set) && is_ready(it.1)).count()
    };
    let owners =
        closeup.objects.iter().filter(|it| it.key.contains("/pods/")).flat_map(|it| &it.owner);
    let ready: usize = BTreeSet::from_iter(owners.chain(sets.map(|it| &it.key)))
        .iter()
        .map(|it| ready_in(it))
        .sum();
    let new = newest.map_or(0, |it| ready_in(it));
    let sentences = [
        format!("Ready Pods: {ready}."),
        format!("Ready Pods: {ready} ({} old, {new} new).", ready - new),
    ];
    assert!(
        sentences.iter().any(|it| closeup.summary.starts_with(it)),
        "{}: {context}",
        closeup.summary
    );
    1
}

#[test]
fn every_step_of_generated_commands_shows_the_store_at_its_revision() {
    let mut counts = Vec::new();
    for seed in test_support::sample(1..=6, 3) {
        let mut count = 0;
        let mut rng = XorShift64(seed * 7919);
        let mut session = Session::with_seed(seed);
        let create =
            format!("kubectl create deployment web --image=nginx --replicas={}", 1 + rng.below(6));
        let changes = (0..6).map(|at| match if at == 0 { 0 } else { rng.below(6) } {
            0 | 1 => format!("kubectl set image deployment/web nginx=nginx:1.2{at}"),
            2 => format!("kubectl scale deployment web --replicas={}", 1 + rng.below(9)),
            3 => "kubectl rollout undo deployment/web".into(),
            4 => "kubectl delete $(kubectl get pods -o name | head -1)".into(),
            _ => format!("kubectl expose deployment web --port=80 --name=s{at}; kubectl create configmap c{at}"),
        });
        for line in
            [create].into_iter().chain(changes).chain(["kubectl delete deployment web".into()])
        {
            session.exec(&line, 12);
            count += session.check_steps();
        }
        counts.push(count);
    }
    for share in test_support::daily_shares(&counts, 3) {
        assert!(share.iter().copied().sum::<usize>() > 25 * share.len(), "{share:?}");
    }
}

fn places(drawing: &Drawing) -> BTreeMap<String, (f64, f64)> {
    let present = drawing.squares.iter().filter(|it| it.keys > 0);
    present.map(|it| (String::from_utf8_lossy(&it.key).into_owned(), (it.x, it.y))).collect()
}

#[test]
fn the_squares_are_the_keys_that_etcdctl_lists_and_keep_their_places() {
    let mut session = Session::new();
    let mut squares = Squares::default();
    let mut before: BTreeMap<String, (f64, f64)> = BTreeMap::new();
    for (at, line) in [
        "true",
        "kubectl create deployment web --image=nginx --replicas=3",
        "kubectl scale deployment web --replicas=6",
        "kubectl create configmap settings",
        "kubectl set image deployment/web nginx=nginx:1.27",
        "kubectl delete deployment web",
    ]
    .into_iter()
    .enumerate()
    {
        session.exec(line, 15);
        let listing =
            session.exec(&format!("etcdctl {CERTIFICATES} get /registry/ --prefix --keys-only"), 0);
        let now_ms = at as f64 * 15_000.0;
        squares.update(&session.keys(), now_ms);
        let emphasis = Emphasis {
            owners: BTreeMap::from_iter(owners(&session.writes())).into(),
            ..Emphasis::default()
        };
        let drawing = squares.draw(LAPTOP, &emphasis, now_ms, &Language::ENGLISH);
        let after = places(&drawing);
        assert!(after.keys().eq(listing.split_whitespace()), "{line}");
        let moved = Vec::from_iter(
            before.iter().filter(|(key, place)| after.get(*key).is_some_and(|it| it != *place)),
        );
        assert!(moved.is_empty(), "{line}: {moved:?}");
        for square in drawing.squares.iter().filter(|_| at > 0) {
            let key = String::from_utf8_lossy(&square.key);
            match (before.contains_key(&*key), after.contains_key(&*key)) {
                (false, true) => assert_eq!(square.look, "lit", "{key}"),
                (true, false) => assert_eq!(square.look, "fading", "{key}"),
                _ if key.contains("/kube-node-lease/node01") => assert_eq!(square.look, "lit"),
                _ => {}
            }
        }
        let links = drawing.background.iter().filter(|it| it.class == "owner-link").count();
        // A key that has just been deleted keeps its link while it fades.
        let mut owned = BTreeSet::from_iter(before.keys().chain(after.keys()));
        owned.retain(|it| it.contains("/pods/default/") || it.contains("/replicasets/default/"));
        assert_eq!(links, owned.len(), "{line}");
        let sizes = [(350.0, 400.0), (560.0, 300.0), LAPTOP, (1100.0, 500.0)];
        for (size, language) in sizes.into_iter().flat_map(|size| LANGUAGES.map(|it| (size, it))) {
            let drawing = squares.clone().draw(size, &emphasis, now_ms, &language);
            assert_eq!(
                find_overlaps(&[drawing.background], drawing.width, drawing.height),
                [""; 0]
            );
            assert!(drawing.squares.iter().all(|it| it.x + drawing.side < drawing.width));
        }
        before = after;
    }
}

#[test]
fn with_many_keys_a_square_stands_for_several_and_every_key_is_counted() {
    let keys = (0..100_000).map(|at| match at % 3 {
        0 => format!("/registry/events/default/{at}"),
        1 => format!("/app{}/{at}", at % 500),
        _ => format!("loose-{at}"),
    });
    let mut keys: Vec<String> = keys.collect();
    keys.sort();
    let mut squares = Squares::default();
    squares.update(
        &KeyIndex::new(keys.iter().map(|it| Entry::new(it.as_bytes(), 1, 1, 1)).collect()),
        0.0,
    );
    let drawing = squares.draw(LAPTOP, &Emphasis::default(), 0.0, &Language::ENGLISH);
    assert_eq!(drawing.squares.iter().map(|it| it.keys).sum::<usize>(), keys.len());
    assert!(drawing.squares.len() < 4_000, "{}", drawing.squares.len());
    assert!(format!("{:?}", drawing.background).contains("(1 square = 100 keys)"));
}

/// If this changes, compare each title with the writes of its step.
#[test]
fn a_command_a_failed_node_and_a_restore_are_followed_by_writer_and_reason() {
    let mut session = Session::new();
    let restore = "etcdutl snapshot restore s.db --data-dir /var/lib/restored 2> /dev/null \
        && sed -i 's|path: /var/lib/etcd|path: /var/lib/restored|' /etc/kubernetes/manifests/etcd.yaml";
    let mut all = String::new();
    for (line, wait_s) in [
        ("kubectl create deployment web --image=nginx --replicas=3", 8),
        ("kubectl scale deployment web --replicas=2", 8),
        ("kubectl set image deployment/web nginx=nginx:1.27", 15),
        ("ssh node01 systemctl stop kubelet", 370),
    ] {
        all += &session.follow(line, wait_s);
    }
    session.exec(&format!("etcdctl {CERTIFICATES} snapshot save s.db"), 0);
    all += &session.follow("kubectl delete deployment web --wait=false", 8);
    session.exec("kubectl create configmap later", 1);
    all += &session.follow(restore, 40);
    session.check_layout(&closeups(
        &session.last_chain(),
        &session.writes(),
        &session.keys(),
        &Language::ENGLISH,
    ));
    expect![[r#"
        kubectl create deployment web --image=nginx --replicas=3
            kubectl created Deployment web (1)
            The Deployment controller created ReplicaSet web-7957885594 (3)
            The ReplicaSet controller created 3 Pods (7)
            The scheduler chose a node for 3 Pods (15)
            The kubelets reported 3 Pods as ready (17)
        kubectl scale deployment web --replicas=2
            kubectl scaled Deployment web down (1)
            The Deployment controller scaled ReplicaSet web-7957885594 down (2)
            The ReplicaSet controller marked Pod web-7957885594-9v6pv for deletion (7)
            The kubelet on node01 deleted Pod web-7957885594-9v6pv (1)
        kubectl set image deployment/web nginx=nginx:1.27
            kubectl changed Deployment web (1)
            The Deployment controller created ReplicaSet web-5545978884 (13)
            The kubelet on node01 reported Pod web-5545978884-tzmdh as ready (3)
            A new Pod is ready, so 1 old Pod may go (5)
            The Deployment controller scaled ReplicaSet web-5545978884 up (20)
            A new Pod is ready, so 1 old Pod may go (11)
        node01 stopped reporting
            The Node controller marked Node node01 as not ready (1)
            The Node controller marked 2 Pods as not ready (8)
            The Node controller marked Pod web-5545978884-tzmdh for deletion (1)
            The ReplicaSet controller created Pod web-5545978884-9k756 (2)
            The scheduler chose a node for Pod web-5545978884-9k756 (5)
            The kubelet on node02 reported Pod web-5545978884-9k756 as ready (5)
        kubectl delete deployment web --wait=false
            kubectl deleted Deployment web (1)
            The garbage collector deleted 2 ReplicaSets (2)
            The garbage collector marked 2 Pods for deletion (4)
            The kubelet on node02 deleted 2 Pods (4)
        etcd was restored to an earlier state
            3 keys vanished (3)
            5 deleted keys are back (5)
    "#]]
    .assert_eq(&all);
    let vanished = &session.last_chain().steps[0].picture.writes;
    let listing =
        session.exec(&format!("etcdctl {CERTIFICATES} get /registry/ --prefix --keys-only"), 0);
    assert_eq!(vanished[0].key, "/registry/configmaps/default/later");
    assert!(vanished.iter().all(|it| !listing.contains(&it.key)));
}
