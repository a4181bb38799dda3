//! Compares the page's statements about membership with simulated clusters: each forecast with the
//! outcome of its command, and "survives N failures" with the effect of N and N + 1 failures.

use draw::members::{
    Card, Change, EntryCopy, Forecast, Membership, Outcome, Progress, memberships, settling_s,
    without_removed,
};
use draw::offered::Origin;
use lab::{InProcess, Lab};
use primitives::{Language, Status};
use session_input::SessionOptions;
use world_view::Frame;

use crate::built_in_scene;
use crate::offered_commands::{enter, run_offered};

const ADD_LEARNER: &str = "etcdctl member add m4 --learner --peer-urls=http://127.0.0.1:42380";
const START_M4: &str = "lab start m4";

/// The number of members, and the lines that lead to a situation.
const SITUATIONS: [(u32, &[&str]); 13] = [
    (1, &[]),
    (3, &[]),
    (3, &["lab kill m1"]),
    (3, &["lab kill m2; lab kill m3"]),
    (3, &["lab cut 'm1|m2,m3'"]),
    (3, &["lab pause m3"]),
    (3, &["etcdctl member add m4 --peer-urls=http://127.0.0.1:42380"]),
    (3, &[ADD_LEARNER]),
    (3, &[ADD_LEARNER, START_M4]),
    (3, &[ADD_LEARNER, START_M4, "lab kill m3"]),
    (5, &["lab kill m5"]),
    (5, &["lab kill m4; lab kill m5"]),
    (3, &["lab zone a m1,m2; lab zone b m3"]),
];

fn frame(run: &InProcess) -> Frame {
    run.lab().frame(&run.statuses(), 0)
}

fn membership(run: &InProcess) -> Membership {
    let has_kubeadm = run.lab().options().kubernetes;
    let report = crate::membership_report(run);
    memberships(&frame(run), &report, &crate::facts(run, 0), has_kubeadm, &Language::ENGLISH)
        .remove(0)
}

/// Runs a line, and waits until the connections are stable again.
fn exec(run: &mut InProcess, line: &str) -> (i32, String) {
    let result = run_offered(run, line, Origin::View);
    // The kubelet reads a changed manifest within 20 seconds.
    let wait_us = if line.contains("manifests") { 30_000_000 } else { 9_000_000 };
    run.run_until(run.lab().now() + wait_us);
    result
}

fn start(options: SessionOptions, lines: &[&str]) -> InProcess {
    let mut run = InProcess::new(Lab::try_new(options).expect("good options"));
    exec(&mut run, "true");
    for line in lines {
        let (code, output) = exec(&mut run, line);
        assert_eq!(code, 0, "{line}: {output}");
    }
    run
}

/// Whether a write succeeds on any running member.
fn can_write(run: &mut InProcess) -> bool {
    let running = frame(run).members.into_iter().filter(|it| it.status == Status::Running);
    running
        .into_iter()
        .any(|it| exec(run, &format!("etcdctl --endpoints={} put a b", it.client_endpoint)).0 == 0)
}

/// Compares the steps of a change, which come from the facts, with the frames before and after it.
fn check_entry(before: &Membership, after: &Membership, context: &str) {
    let steps = &after.entry.as_ref().expect(context).steps;
    let context = format!("{context}: {steps:#?}");
    let ids = |cards: &[Card]| std::collections::BTreeSet::from_iter(cards.iter().map(|it| it.id));
    for (step, view) in steps.iter().zip([before, before, after]) {
        assert_eq!(ids(&step.picture.voters), ids(&view.voters), "{context}");
        assert_eq!(ids(&step.picture.learners), ids(&view.learners), "{context}");
        assert_eq!(step.picture.needed, before.seats.needed, "{context}");
    }
    let holders = steps[1].picture.voters.iter().filter(|it| it.entry == Some(EntryCopy::Pending));
    for holder in holders.clone() {
        assert!(before.voters.iter().any(|it| it.id == holder.id && !it.is_failing), "{context}");
    }
    let copies = holders.count();
    let voters = before.voters.len();
    let needed = before.seats.needed;
    assert!(steps[0].picture.count == 1 && copies >= needed, "{context}");
    let counts = format!("{copies} of {voters}, with {needed} needed");
    assert!(steps[1].caption.detail.contains(&counts), "{context}");
    let quorum = format!("the quorum is {} of {}.", after.seats.needed, after.voters.len());
    assert!(steps[2].caption.detail.ends_with(&quorum), "{context}");
}

#[test]
fn a_change_without_a_quorum_waits_in_the_log_until_one_is_back() {
    let mut run = start(SessionOptions::with_profile("3.4"), &[]);
    assert_eq!(membership(&run).entry, None);
    let titles = |run: &InProcess| {
        let steps = membership(run).entry.expect("a change").steps;
        String::from_iter(steps.iter().map(|it| format!("{}\n", it.caption.title)))
    };
    assert_ne!(exec(&mut run, &format!("lab pause m2; lab pause m3; {ADD_LEARNER}")).0, 0);
    assert!(membership(&run).learners.is_empty());
    expect_test::expect![[r#"
        m1 appends the change to its log as entry 9
        Entry 9 reaches no other voter
        Entry 9 is not committed, so the member list stays as it is
    "#]]
    .assert_eq(&titles(&run));
    exec(&mut run, "lab resume m2");
    assert_eq!(membership(&run).learners.len(), 1);
    expect_test::expect![[r#"
        m1 appends the change to its log as entry 9
        Entry 9 reaches m2
        Entry 9 is committed, so m4 is a learner
    "#]]
    .assert_eq(&titles(&run));
}

#[test]
fn the_headline_names_every_member_behind_a_partition() {
    let options = SessionOptions { members: 7, ..Default::default() };
    let run = start(options, &["lab cut 'm1,m2,m3|m4,m5,m6,m7'"]);
    assert_eq!(membership(&run).headline.text, "m1, m2, m3 do not answer the leader");
}

/// Runs the forecast's command and checks its outcome, and the headline and member count after it.
fn check_command(run: &mut InProcess, forecast: &Forecast, context: &str) {
    let before = membership(run);
    let (code, output) = exec(run, &forecast.command);
    let context = format!("{context}: {forecast:?}: {output}");
    let detail = draw::headline(&frame(run), &Language::ENGLISH).detail;
    match forecast.outcome {
        Outcome::Refused(error) => assert!(code != 0 && output.contains(error), "{context}"),
        Outcome::NoQuorum => assert!(code == 0 && membership(run).quorum_count == 0, "{context}"),
        Outcome::Unsafe | Outcome::Fails => return,
        Outcome::Survives(0) => assert!(code == 0 && !detail.contains("can survive"), "{context}"),
        Outcome::Survives(spare) => {
            assert!(
                code == 0 && detail.contains(&format!("survive {spare} failure")),
                "{context}{detail}"
            );
        }
    }
    let view = membership(run);
    let names = |seats: &draw::members::Seats| {
        std::collections::BTreeSet::from_iter(seats.voters.iter().map(|it| it.name.clone()))
    };
    let counts = |seats: &draw::members::Seats| (names(seats), seats.up, seats.needed);
    assert_eq!(counts(&view.seats), counts(&forecast.after), "{context}");
    let is_stuck = |it: &draw::members::JourneyStep| {
        it.progress == Progress::Next(None) && it.label != "Let it catch up"
    };
    assert!(!view.journey.steps.iter().any(is_stuck), "{context}: {:?}", view.journey);
    let is_logged = matches!(
        forecast.change,
        Change::AddLearner | Change::AddVoter | Change::Promote | Change::Remove
    );
    if is_logged && code == 0 {
        check_entry(&before, &view, &context);
    }
    let all = frame(run);
    let started = view.voters.iter().chain(&view.learners).filter(|card| card.has_started);
    let shown = without_removed(&all).unwrap_or(all).members;
    let expected = started.count();
    // A removed member that is cut off never learns of it, and keeps running.
    let is_partitioned = context.contains("lab cut") || context.contains("generated");
    assert!(shown.len() == expected || (is_partitioned && shown.len() > expected), "{context}");
}

fn check_forecasts(profile: &str) {
    let mut refusals = 0;
    for (seed, (members, lines)) in (1..).zip(SITUATIONS) {
        let options =
            SessionOptions { seed, members, profile: profile.into(), ..Default::default() };
        let run = start(options.clone(), lines);
        assert_eq!(settling_s(&frame(&run)), 0);
        for forecast in membership(&run).forecasts {
            let mut run = start(options.clone(), lines);
            let context = format!("{lines:?}");
            check_command(&mut run, &forecast, &context);
            let spare = match forecast.outcome {
                Outcome::Survives(spare) => spare,
                Outcome::NoQuorum => {
                    assert!(!can_write(&mut run), "{context}: {forecast:?}");
                    continue;
                }
                Outcome::Unsafe | Outcome::Fails => continue,
                Outcome::Refused(_) => {
                    refusals += 1;
                    continue;
                }
            };
            for (failures, seat) in membership(&run).seats.voters.iter().take(spare + 1).enumerate()
            {
                assert!(can_write(&mut run), "{context}: {forecast:?} after {failures} failures");
                exec(&mut run, &format!("lab kill {}", seat.name));
            }
            assert!(!can_write(&mut run), "{context}: {forecast:?} survives more");
        }
    }
    assert!(refusals > 10, "only {refusals} refusals were checked");
}

#[test]
fn forecasts_come_true_in_etcd_3_4() {
    check_forecasts("3.4");
}

#[test]
fn forecasts_come_true_in_etcd_3_7() {
    check_forecasts("3.7");
}

/// Follows the journey until every member is a working voter, unless no member has its data.
fn check_journey_ends_well(run: &mut InProcess, context: &str) {
    for _ in 0..20 {
        let view = membership(run);
        if (view.quorum_count == view.voters.len() && view.learners.is_empty())
            || view.voters.iter().all(|it| !it.has_started || it.note == "its data is gone")
        {
            return;
        }
        let next = view
            .journey
            .next_forecast()
            .unwrap_or_else(|| panic!("{context}: {:?}", view.headline));
        check_command(run, &view.forecasts[next], context);
    }
    panic!("{context}: the journey does not end");
}

/// Each state is reached by offered actions. All of its actions are then compared with their previews.
#[test]
fn every_action_of_a_generated_state_does_what_its_preview_says() {
    let mut actions = 0;
    for seed in 1..=48_u64 {
        let members = [1, 3, 3, 5][seed as usize % 4];
        let profile = ["3.4", "3.6", "3.7"][seed as usize % 3].into();
        let options = SessionOptions { seed, members, profile, ..Default::default() };
        let mut run = start(options, &[]);
        let mut lines = Vec::new();
        for step in 0..2 + seed % 5 {
            let mut forecasts = membership(&run).forecasts;
            forecasts.retain(|it| matches!(it.outcome, Outcome::Survives(_) | Outcome::NoQuorum));
            let choice =
                member::rng::random_range(seed, member::rng::Purpose::Workload, 0, step, 0, 9_999)
                    as usize;
            let Some(chosen) = forecasts.get(choice % forecasts.len().max(1)) else { break };
            lines.push(chosen.command.clone());
            check_command(&mut run, chosen, &format!("generated {seed}: {lines:#?}"));
        }
        let log = run.lab().log();
        for forecast in membership(&run).forecasts {
            let mut run = InProcess::new(Lab::try_new(log.options.clone()).expect("good options"));
            run.replay(&log);
            check_command(&mut run, &forecast, &format!("generated {seed}: {lines:#?}"));
            actions += 1;
        }
        check_journey_ends_well(&mut run, &format!("generated {seed}: {lines:#?}"));
    }
    println!("{actions} actions");
    assert!(actions > 200, "{actions}");
}

#[test]
fn a_zone_is_called_fatal_exactly_if_its_loss_stops_the_writes() {
    for seed in test_support::sample(1..=300_u64, 30) {
        let pick = |turn, count: u64| {
            member::rng::random_range(seed, member::rng::Purpose::Workload, 0, turn, 0, 9_999)
                % count
        };
        let members = 2 + seed as u32 % 6;
        let mut run = start(SessionOptions { seed, members, ..Default::default() }, &[]);
        for turn in 0..2 + pick(9, 3) {
            let moves = membership(&run).zones.moves;
            let (_, command) = &moves[pick(turn, moves.len() as u64) as usize];
            assert_eq!(exec(&mut run, command).0, 0, "{command}");
        }
        if seed.is_multiple_of(3) {
            exec(&mut run, "lab kill m2");
        }

        let view = membership(&run);
        let log = run.lab().log();
        let mut is_any_fatal = false;
        for zone in &view.zones.all {
            let mut copy = InProcess::new(Lab::try_new(log.options.clone()).expect("good options"));
            copy.replay(&log);
            exec(&mut copy, &format!("lab kill {}", zone.name));
            let is_fatal = !can_write(&mut copy);
            assert_eq!(zone.up_without < view.seats.needed, is_fatal, "{seed}: {zone:?}");
            assert_eq!(zone.up_without, membership(&copy).seats.up, "{seed}: {zone:?}");
            let is_named = view.headline.text.contains(&format!("zone {}", zone.name));
            assert!(is_named == is_fatal || seed.is_multiple_of(3), "{seed}: {:?}", view.headline);
            is_any_fatal |= is_fatal;
        }
        assert!(!view.zones.all.is_empty() && (is_any_fatal || view.zones.advice.is_none()));
    }
}

#[test]
fn a_zone_of_control_planes_is_cut_off_and_healed() {
    let mut clicks = Clicks::in_scene("kubeadm-ha");
    let view = membership(&clicks.run);
    assert!(view.voters.iter().all(|it| it.is_stacked) && view.control_planes.is_empty());
    exec(&mut clicks.run, &view.zones.moves[0].1);
    clicks.click(&[Change::CutZone]);
    clicks.follow_to(3);
    assert_eq!(clicks.labels[..2], ["Cut off zone b", "Heal the network"]);

    let view = membership(&Clicks::in_scene("kubernetes-external-etcd").run);
    assert!(view.voters.iter().all(|it| !it.is_stacked) && !view.control_planes.is_empty());
}

#[test]
fn a_start_is_recommended_only_if_it_works_in_its_trial() {
    let scene = built_in_scene("systemd-cluster");
    let mut run = start(scene.options.clone(), &[&scene.script, "ssh etcd-3 systemctl stop etcd"]);
    let fails = |run: &mut InProcess| {
        let trial = membership(run).trial().expect("a start is recommended");
        draw::members::trial::has_failed(&run.try_on_copy(&trial))
    };
    assert!(!fails(&mut run));

    let edit = "sed -i s/--data-dir/--datadir/ /etc/systemd/system/etcd.service";
    assert_eq!(exec(&mut run, &format!("ssh etcd-3 '{edit}; systemctl daemon-reload'")).0, 0);
    assert!(fails(&mut run));
}

/// Each of these may stand in the way of a change, without being about the members.
const ODDITIES: [&str; 9] = [
    "lab disk m3 full; etcdctl put a 1",
    "lab disk m2 slow 30ms",
    "timeout 9 etcdctl user add root:pw && etcdctl user grant-role root root && etcdctl auth enable",
    "lab latency m1 m2 20ms",
    "lab kill m2",
    "lab pause m3",
    "lab cut 'm1,m2|m3'",
    "etcdctl lease grant 600; etcdctl put b 1; etcdctl compact 2",
    "export ETCDCTL_USER=root:pw",
];

#[test]
fn the_recommended_steps_come_true_beside_three_oddities() {
    for seed in test_support::sample(1..=300_u64, 20) {
        let profile = ["3.4", "3.6", "3.7"][seed as usize % 3].into();
        let mut run = start(SessionOptions { seed, profile, ..Default::default() }, &[]);
        let mut left = ODDITIES.to_vec();
        let lines = [0, 1, 2].map(|turn| {
            let purpose = member::rng::Purpose::Workload;
            let choice = member::rng::random_range(seed, purpose, 0, turn, 0, 9_999) as usize;
            left.remove(choice % left.len())
        });
        lines.iter().for_each(|line| _ = exec(&mut run, line));

        for _ in 0..3 {
            let view = membership(&run);
            let Some(next) = view.journey.next_forecast() else { break };
            check_command(
                &mut run,
                &view.forecasts[next],
                &format!("generated {seed}: {lines:#?}"),
            );
        }
    }
}

/// A session that is changed only through the view's buttons.
struct Clicks {
    run: InProcess,
    labels: Vec<String>,
}

impl Clicks {
    fn in_scene(name: &str) -> Clicks {
        let scene = built_in_scene(name);
        Clicks { run: start(scene.options.clone(), &[&scene.script]), labels: Vec::new() }
    }

    fn perform(&mut self, forecast: &Forecast) {
        self.labels.push(forecast.label.clone());
        check_command(&mut self.run, forecast, &format!("{:?}", self.labels));
    }

    /// Clicks an action of the last voter that has it.
    fn click(&mut self, changes: &[Change]) {
        let forecasts = membership(&self.run).forecasts;
        self.perform(
            forecasts.iter().rfind(|it| changes.contains(&it.change)).expect("it is on offer"),
        );
    }

    /// Follows the journey, which keeps its title, until that many voters work together.
    fn follow_to(&mut self, voters: usize) {
        let mut title = None;
        loop {
            let view = membership(&self.run);
            if (view.voters.len(), view.quorum_count, view.learners.len()) == (voters, voters, 0) {
                return self.labels.push("\n".into());
            }
            assert!(self.labels.len() < 60, "{:?}", self.labels);
            assert_eq!(view.journey.title, *title.get_or_insert(view.journey.title.clone()));
            let next = view
                .journey
                .next_forecast()
                .unwrap_or_else(|| panic!("{:?}: {view:#?}", self.labels));
            self.perform(&view.forecasts[next]);
        }
    }

    /// Grows from one to five, shrinks to three, replaces a member, and recovers from the loss of two.
    fn make_all_journeys(mut self) -> String {
        const FAILURES: [Change; 3] = [Change::Kill, Change::Stop, Change::Destroy];
        self.follow_to(3);
        // From here on, the terminal is in states in which a command would not simply work.
        enter(
            &mut self.run,
            "export ETCDCTL_API=2 ETCDCTL_ENDPOINTS=nowhere:1 ETCDCTL_CACERT=/none",
        );
        self.follow_to(5);
        let is_stranding = |it: &Forecast| it.change == Change::Remove && it.name == "controlplane";
        assert!(!membership(&self.run).forecasts.iter().any(is_stranding));
        (0..2).for_each(|_| self.click(&[Change::Remove]));
        self.follow_to(3);
        enter(&mut self.run, "cat");
        self.click(&FAILURES);
        let view = membership(&self.run);
        let removal = view.forecasts.iter().find(|it| it.change == Change::Remove);
        self.perform(removal.expect("it is on offer"));
        assert!(membership(&self.run).journey.title.starts_with("Replace"));
        self.follow_to(3);
        (0..2).for_each(|_| self.click(&FAILURES));
        self.click(&[Change::Recover]);
        self.follow_to(1);
        assert_eq!(membership(&self.run).journey.title, "Grow to 3 voters");
        self.follow_to(3);
        assert_eq!(frame(&self.run).violations, [""; 0]);
        self.labels.join(", ").replace(", \n, ", "\n").replace(", \n", "\n")
    }
}

#[test]
fn every_journey_is_finished_by_clicks_in_the_playground() {
    let run =
        start(SessionOptions { members: 1, profile: "3.7".into(), ..Default::default() }, &[]);
    expect_test::expect![[r#"
        Add a learner, Start m2, Promote m2, Add a learner, Start m3, Promote m3
        Add a learner, Start m4, Promote m4, Add a learner, Start m5, Promote m5
        Remove m5, Remove m4
        Kill m3, Remove m3, Add a learner, Start m6, Promote m6
        Kill m6, Kill m2, Force a new cluster from m1
        Add a learner, Start m7, Promote m7, Add a learner, Start m8, Promote m8
    "#]]
    .assert_eq(&Clicks { run, labels: Vec::new() }.make_all_journeys());
}

#[test]
fn every_journey_is_finished_by_clicks_under_systemd() {
    expect_test::expect![[r#"
        Add a learner, Start etcd-2, Promote etcd-2, Add a learner, Start etcd-3, Promote etcd-3
        Add a learner, Start etcd-4, Promote etcd-4, Add a learner, Start etcd-5, Promote etcd-5
        Remove etcd-5, Remove etcd-4
        Stop etcd-3, Remove etcd-3, Add a learner, Start etcd-3, Promote etcd-3
        Stop etcd-3, Stop etcd-2, Force a new cluster from etcd-1
        Add a learner, Start etcd-2, Promote etcd-2, Add a learner, Start etcd-3, Promote etcd-3
    "#]]
    .assert_eq(&Clicks::in_scene("systemd-growing").make_all_journeys());
}

#[test]
fn every_journey_is_finished_by_clicks_with_kubeadm() {
    expect_test::expect![[r#"
        Join controlplane02, Join controlplane03
        Join controlplane04, Join controlplane05
        Remove controlplane05, Remove controlplane04
        Destroy the machine controlplane03, Remove controlplane03, Join controlplane03
        Destroy the machine controlplane03, Destroy the machine controlplane02, Force a new cluster from controlplane
        Join controlplane02, Join controlplane03
    "#]].assert_eq(&Clicks::in_scene("kubeadm-growing").make_all_journeys());
}

#[test]
fn lab_start_prints_a_command_that_starts_the_added_member_too() {
    let add = "etcdctl member add --peer-urls http://127.0.0.1:5380 extra --learner";
    let mut run = start(SessionOptions::default(), &[add]);
    assert_eq!(membership(&run).learners[0].name, "extra");
    assert_eq!(exec(&mut run, "lab start m4"), (1, "lab: no member named 'm4'\n".into()));
    let (code, command) = exec(&mut run, "lab start extra");
    let mut typed =
        start(SessionOptions::default(), &[add, &format!("{} 2> extra.log &", command.trim())]);
    for run in [&mut run, &mut typed] {
        let (_, list) = exec(run, "etcdctl member list");
        assert!(
            code == 0
                && list
                    .contains("started, extra, http://127.0.0.1:5380, http://127.0.0.1:5379, true"),
            "{list}"
        );
    }
}

#[test]
fn an_alarm_outranks_a_healthy_quorum() {
    let options = SessionOptions { quota_backend_bytes: 65_536, ..Default::default() };
    let mut run = start(options, &[]);
    let (code, _) = exec(
        &mut run,
        "while etcdctl put k $(printf '%9000s' x | tr ' ' y); do :; done; etcdctl put a b",
    );
    let alarms = run.look(&Default::default()).expect("a member runs").alarms;
    let headline =
        draw::headline(&frame(&run), &Language::ENGLISH).with_alarms(&alarms, &Language::ENGLISH);
    assert!(code != 0 && headline.is_bad && headline.text.contains("NOSPACE"), "{headline:?}");
}
