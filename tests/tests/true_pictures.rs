//! Compares the picture of each step of an explanation with the members themselves.
//!
//! A picture is drawn from the recorded facts. This test runs the session again, stops at the step's
//! moment, and asks the members. Whether there is a quorum is settled by a write.

use std::collections::{BTreeMap, BTreeSet};

use draw::log::{Content, EntryState, LogGrid};
use draw::{Drawing, Replay, Shape};
use lab::{InProcess, Lab, SessionOptions};
use primitives::{Language, Role, Status};
use timeline::facts::FaultKind;
use why_data::Question;
use world_view::{Frame, MemberView};

use crate::explanation_pictures::draw_step;
use crate::true_steps::check_steps;

/// `@` and `%` stand for two members, and `*` for all but the first of them.
const FAULTS: [&str; 14] = [
    "lab kill leader",
    "lab kill @",
    "lab start @; lab start %",
    "lab stop @",
    "lab pause @",
    "lab resume @; lab resume %",
    "lab cut '@|*'",
    "lab cut '@>%'",
    "lab heal",
    "lab timeout @",
    "lab timeout @,%",
    "lab latency @ * 80ms",
    "etcdctl put a 1 --command-timeout=1s",
    "lab cut '@|*'; etcdctl put b 2; lab heal",
];
const MACHINE_FAULTS: [&str; 5] = [
    "lab clock @ +4000d; lab kill @",
    "ssh @ 'iptables -A INPUT -p tcp --dport 2380 -j DROP; iptables -A OUTPUT -p tcp --dport 2380 -j DROP'",
    "ssh @ iptables -F",
    "ssh @ mv /etc/kubernetes/manifests/etcd.yaml /root",
    "lab timeout @",
];
const TLS_FLAGS: &str = "--cacert=ca.crt --cert=server.crt --key=server.key";

fn exec(run: &mut InProcess, line: &str) -> i32 {
    run.exec(line, run.lab().now() + 300_000_000).expect(line).0
}

fn frame_of(run: &InProcess) -> Frame {
    run.lab().frame(&run.statuses(), 0)
}

/// Every 25th session has machines with TLS, and ends with two bad certificates or two firewalls.
fn generate(seed: u64) -> (InProcess, String) {
    let scene = seed.is_multiple_of(25).then(|| crate::built_in_scene("kubeadm-ha"));
    let plain = SessionOptions {
        members: [3, 5, 3, 7, 4, 3, 5][seed as usize % 7],
        profile: ["3.4", "3.7"][seed as usize % 2].into(),
        ..SessionOptions::default()
    };
    let options = SessionOptions { seed, ..scene.as_ref().map_or(plain, |it| it.options.clone()) };
    let mut run = InProcess::new(Lab::try_new(options).expect("good options"));
    exec(&mut run, scene.as_ref().map_or("true", |it| &it.script));
    exec(&mut run, "sleep 3");

    let mut state = seed;
    let mut below = |bound: usize| {
        state =
            state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (state >> 33) as usize % bound
    };
    let faults = if scene.is_some() { &MACHINE_FAULTS[..] } else { &FAULTS };
    let mut names = Vec::from_iter(frame_of(&run).members.into_iter().map(|it| it.name));
    let mut script = String::new();
    for _ in 0..2 + below(5) {
        names.rotate_left(below(3));
        script += &faults[below(faults.len())]
            .replace('@', &names[0])
            .replace('%', &names[1])
            .replace('*', &names[1..].join(","));
        script += ["; ", "; sleep 0.3; ", "; sleep 4; "][below(3)];
    }
    for name in names.iter().take(2).filter(|_| scene.is_some()) {
        script += &(MACHINE_FAULTS[seed as usize % 2].replace('@', name) + "; ");
    }
    exec(&mut run, &format!("{script}sleep {}", if scene.is_some() { 25 } else { 12 }));
    (run, script)
}

/// The classes and texts that the picture has for a member.
fn labels<'d>(drawing: &'d Drawing, name: &str) -> Vec<(&'d str, &'d str)> {
    let own = drawing.groups.iter().filter(|it| {
        [format!("member-{name}"), format!("details-{name}")].contains(&it.entity.key())
    });
    own.flat_map(|it| &it.items)
        .map(|it| {
            (
                it.class.as_str(),
                if let Shape::Text { text, .. } = &it.shape { text.as_str() } else { "" },
            )
        })
        .collect()
}

fn is_true_log(logs: &LogGrid, member: &MemberView) -> bool {
    let row = logs.rows.iter().filter(|it| it.name == member.name).flat_map(|it| &it.cells);
    logs.indexes.iter().zip(row).all(|(index, cell)| match &cell.content {
        Content::Entry(entry) => {
            let own = member.cells.iter().find(|it| it.index == *index);
            *index <= member.last_index
                && own.is_none_or(|it| it.term == entry.term)
                && entry.state == EntryState::new(*index <= member.commit)
        }
        content => (*content == Content::Unknown) == (*index <= member.last_index),
    })
}

/// The first part of a member's picture that is false.
fn find_falsehood(
    labels: &[(&str, &str)],
    logs: &LogGrid,
    member: &MemberView,
    all: &Frame,
) -> Option<String> {
    let disc = match (member.status, member.role) {
        (Status::Running, role) => role.as_str(),
        (Status::Paused, _) => "paused",
        _ => "down",
    };
    let filled = labels
        .iter()
        .filter(|it| it.0.starts_with("vote-slot") && it.0.ends_with("filled"))
        .count();
    let slots = labels.iter().filter(|it| it.0.starts_with("vote-slot")).count();
    let is_true = |(class, text): &&(&str, &str)| match Vec::from_iter(class.split(' '))[..] {
        ["disc", "stale"] => disc == "leader",
        ["disc", look] => look == disc,
        ["disc-term"] => {
            text.trim_start_matches(|it: char| !it.is_ascii_digit()) == member.term.to_string()
        }
        ["vote-slot", kind, ..] => {
            slots == member.peers.len() / 2 + 1
                && (kind == "pre-vote") == (member.role == Role::PreCandidate)
                && filled
                    == if member.role == Role::Leader { slots } else { member.votes_granted.len() }
        }
        ["voter", "vote"] => all
            .members
            .iter()
            .filter(|it| it.name == *text && it.term == member.term)
            .all(|it| it.vote == member.name),
        ["note", "ballot", "votes", ..] => {
            !member.vote.is_empty() && text.chars().last() == member.vote.chars().last()
        }
        // The note names the term in which the member has not voted.
        ["note", "ballot", ..] => {
            let term = text.trim_start_matches(|it: char| !it.is_ascii_digit()).parse::<u64>();
            term.is_ok_and(|it| it > member.term || (it == member.term && member.vote.is_empty()))
        }
        _ => true,
    };
    let has_term = member.term == 0 || labels.iter().any(|it| it.0 == "disc-term");
    let found = labels.iter().find(|it| !is_true(it)).or((!has_term).then_some(&("no term", "")));
    let found = found.or((!is_true_log(logs, member)).then_some(&("its log", "")))?;
    let MemberView { name, term, vote, commit, last_index, votes_granted, .. } = member;
    Some(format!(
        "{found:?}, but {name} is {disc} in term {term}, voted {vote}, got {votes_granted:?}, log {commit}/{last_index}"
    ))
}

/// Returns the number of pictures and of stated changes, and adds what is false to `found`.
fn check_session(seed: u64, found: &mut BTreeSet<String>) -> [usize; 2] {
    let (mut run, script) = generate(seed);
    let facts = crate::facts(&run, 0);
    let now = frame_of(&run);
    let log = run.lab().log();
    let questions = now
        .members
        .iter()
        .map(|it| Question::Member(it.name.clone()))
        .chain([Question::Leader, Question::LastCommand]);
    let explanations = Vec::from_iter(questions.map(|it| diagnosis::explain(&facts, &it)));
    let deaths = Vec::from_iter(facts.faults.iter().filter_map(|it| match it.kind {
        FaultKind::Down { member, .. } => Some((usize::from(member), it.state.time_us)),
        _ => None,
    }));

    let times = explanations
        .iter()
        .flat_map(|it| &it.steps)
        .map(|it| it.state.time_us)
        .chain(deaths.iter().map(|it| it.1));
    let mut again = InProcess::new(Lab::try_new(log.options.clone()).expect("good options"));
    let mut truths = BTreeMap::new();
    for time_us in BTreeSet::from_iter(times.flat_map(|it| [it.saturating_sub(1), it])) {
        again.replay(&log.until(log.moment_at(time_us)));
        truths.insert(time_us, frame_of(&again));
    }
    // Several events can share a microsecond, and a step can lie between them.
    let around = |time_us: u64| [&truths[&time_us], &truths[&time_us.saturating_sub(1)]];
    let gauge = |frame: &Frame| draw::gauge(frame, &Language::ENGLISH).map(|it| it.text);

    let mut changes = 0;
    for explanation in &explanations {
        let replay = Replay::new(explanation, &now, &now);
        let mut false_steps = Vec::new();
        changes += check_steps(explanation, &replay, &mut false_steps);
        found.extend(
            false_steps
                .iter()
                .map(|it| format!("seed {seed}, {}, {it}; {script}", explanation.question)),
        );
        for (at, step) in explanation.steps.iter().enumerate() {
            let time_us = step.state.time_us;
            let truths = around(time_us);
            let drawing = draw_step(&replay, at, (1100.0, 800.0), &Language::ENGLISH);
            // With machines, the members have tails of the same cells.
            let (frame, highlights) = replay.picture(at, 1.0);
            let logs = &drawing.logs.as_ref().map_or_else(
                || LogGrid::with_contents(&draw::clusters(&frame)[0], &highlights, 1100.0),
                |it| it.grid.clone(),
            );
            let mut report = |text| {
                found.insert(format!("seed {seed}, {time_us} us, {}: {text}; {script}", step.text))
            };
            for (index, member) in truths[0].members.iter().enumerate() {
                let labels = labels(&drawing, &member.name);
                let check = |truth: &Frame| {
                    let mut own = truth.members.get(index).unwrap_or(member).clone();
                    // A dead member cannot be asked, so its last answer counts.
                    if let Some(death) = deaths
                        .iter()
                        .rfind(|it| own.can_start() && it.0 == index && it.1 <= time_us)
                    {
                        let last = &around(death.1)[1].members[index];
                        // A leader that hands over exits in the very turn in which it learns the next term.
                        let has_handed_over = last.role == Role::Leader
                            && own.term == last.term + 1
                            && script.contains(if last.machine.is_empty() {
                                "lab stop"
                            } else {
                                "mv "
                            });
                        own = MemberView {
                            status: own.status,
                            term: last.term + u64::from(has_handed_over),
                            ..last.clone()
                        };
                    }
                    // A new process has not read its disk yet, and the old one would answer in its place.
                    let is_new = member.status == Status::Running
                        && truths[1].members.get(index).is_some_and(MemberView::can_start);
                    let starting = MemberView {
                        status: Status::Running,
                        role: Role::Follower,
                        ..MemberView::default()
                    };
                    find_falsehood(&labels, logs, &own, truths[0]).filter(|_| {
                        !is_new || find_falsehood(&labels, logs, &starting, truths[0]).is_some()
                    })
                };
                check(truths[1]).and(check(truths[0])).map(&mut report);
            }
            let shown = gauge(&replay.picture(at, 1.0).0);
            if !truths.map(gauge).contains(&shown) {
                report(format!("{shown:?}, but {:?}", gauge(truths[0])));
            }
        }
    }

    let write = |member: &MemberView| match member.machine.as_str() {
        "" => format!("etcdctl --endpoints={} put c 3", member.client_endpoint),
        machine => {
            format!("ssh {machine} 'cd /etc/kubernetes/pki/etcd; etcdctl {TLS_FLAGS} put c 3'")
        }
    };
    let can_write = now
        .members
        .iter()
        .cycle()
        .take(2 * now.members.len())
        .any(|it| exec(&mut run, &write(it)) == 0);
    // Through a link that works one way, a member can disturb a quorum for ever.
    let level = draw::gauge(&now, &Language::ENGLISH).expect("a gauge").level;
    if can_write == (level == "bad") && (can_write || !script.contains('>')) {
        found.insert(format!(
            "seed {seed}: the gauge is {level}, and a write says otherwise; {script}"
        ));
    }
    [explanations.iter().map(|it| it.steps.len()).sum(), changes]
}

#[test]
fn every_drawn_role_term_vote_log_and_gauge_is_true_of_its_moment() {
    let mut found = BTreeSet::new();
    let seeds = test_support::sample(1..=500, 20).into_iter();
    let pictures = Vec::from_iter(seeds.map(|seed| check_session(seed, &mut found)));
    assert!(found.is_empty(), "{} are false: {found:#?}", found.len());

    for share in test_support::daily_shares(&pictures, 20) {
        let [pictures, changes] = [0, 1].map(|at| share.iter().map(|it| it[at]).sum::<usize>());
        assert!(pictures > 5 * share.len() && changes > 2 * share.len(), "{share:?}");
    }
}
