//! The recorder and the alerts, fed with constructed samples.

use member::{CounterId, Input, Member, MemberConfig, MetricsSample, PeerConfig};
use timeline::metrics::{AlertRule, Sample, TimeRange};

use super::{Recorder, Scrape};
use crate::MemberIndex;
use crate::trace::{TurnResult, TurnTrace};

const MIB: u64 = 1 << 20;

fn healthy_sample() -> MetricsSample {
    let db_bytes = MIB;
    let db_in_use_bytes = MIB;
    let quota_bytes = 2048 * MIB;
    MetricsSample { has_leader: true, db_bytes, db_in_use_bytes, quota_bytes, ..Default::default() }
}

fn counter_sample(id: CounterId, values: Vec<u64>) -> Option<MetricsSample> {
    Some(MetricsSample { counters: vec![(id, values)], ..healthy_sample() })
}

/// A histogram with `count` observations of one duration.
fn histogram_sample(id: CounterId, duration_us: u64, count: u64) -> Option<MetricsSample> {
    let mut buckets = vec![0; id.edges_us().len() + 1];
    buckets[id.edges_us().partition_point(|edge| *edge < duration_us)] = count;
    counter_sample(id, buckets)
}

/// Records three members for some seconds. `m1` reports what `first` returns for the second, from
/// its process number `incarnation`; the others are healthy.
fn record_seconds(
    recorder: &mut Recorder,
    seconds: u64,
    incarnation: u32,
    first: impl Fn(u64) -> Option<MetricsSample>,
) {
    for _ in 0..seconds {
        let samples = [first(recorder.next_s), Some(healthy_sample()), Some(healthy_sample())];
        for (actor, sample) in (1..).zip(samples) {
            let Some(sample) = sample else { continue };
            let process = (MemberIndex(actor), if actor == 1 { incarnation } else { 0 });
            let scrape = Scrape { member_id: actor.into(), process, sample };
            recorder.record_scrape(&format!("m{actor}"), scrape);
        }
        recorder.finish_second(|_| true);
    }
}

fn active_rules(recorder: &Recorder) -> Vec<AlertRule> {
    recorder.alerts.iter().map(|alert| alert.rule).collect()
}

#[test]
fn each_condition_holds_beyond_its_threshold_only() {
    let sized = |size: u64, in_use: u64| {
        Some(MetricsSample {
            db_bytes: size * MIB,
            db_in_use_bytes: in_use * MIB,
            ..healthy_sample()
        })
    };
    let changes = |leader_changes| Some(MetricsSample { leader_changes, ..healthy_sample() });
    let calls =
        |failed| counter_sample(CounterId::Handled { method: "Put".into() }, vec![100, failed]);
    let handling =
        |method: &str, us| histogram_sample(CounterId::Handling { method: method.into() }, us, 9);
    for (sample, expected) in [
        (Some(healthy_sample()), &[][..]),
        (Some(MetricsSample { has_leader: false, ..healthy_sample() }), &[AlertRule::NoLeader]),
        (changes(3), &[]),
        (changes(4), &[AlertRule::LeaderChanges]),
        (calls(1), &[]),
        (calls(5), &[AlertRule::FailedRequests]),
        (calls(6), &[AlertRule::FailedRequests, AlertRule::FailedRequestsCritical]),
        (handling("Put", 100_000), &[]),
        (handling("Put", 200_000), &[AlertRule::SlowRequests]),
        (handling("Defragment", 200_000), &[]),
        (histogram_sample(CounterId::RoundTrips { to: 2 }, 100_000, 9), &[]),
        (histogram_sample(CounterId::RoundTrips { to: 2 }, 200_000, 9), &[AlertRule::SlowPeers]),
        (counter_sample(CounterId::ProposalsFailed, vec![4_500]), &[]),
        (counter_sample(CounterId::ProposalsFailed, vec![4_501]), &[AlertRule::FailedProposals]),
        (histogram_sample(CounterId::WalFsync, 250_000, 9), &[]),
        (histogram_sample(CounterId::WalFsync, 500_000, 9), &[AlertRule::SlowFsync]),
        (
            histogram_sample(CounterId::WalFsync, 60_000_000, 9),
            &[AlertRule::SlowFsync, AlertRule::SlowFsyncCritical],
        ),
        (histogram_sample(CounterId::BackendCommit, 120_000, 9), &[]),
        (histogram_sample(CounterId::BackendCommit, 250_000, 9), &[AlertRule::SlowCommits]),
        (sized(1945, 1945), &[]),
        (sized(1946, 1946), &[AlertRule::QuotaLowSpace]),
        (Some(MetricsSample { quota_bytes: 0, ..healthy_sample() }), &[]),
        (sized(400, 200), &[]),
        (sized(400, 199), &[AlertRule::Fragmentation]),
        (sized(400, 100), &[]),
    ] {
        let mut recorder = Recorder::default();
        record_seconds(&mut recorder, 5, 0, |_| sample.clone());
        assert_eq!(active_rules(&recorder), expected, "{sample:?}");
    }
}

#[test]
fn an_alert_fires_after_its_duration_and_an_interruption_restarts_the_wait() {
    let mut recorder = Recorder::default();
    let sample = |second| Some(MetricsSample { has_leader: second == 50, ..healthy_sample() });
    record_seconds(&mut recorder, 111, 0, sample);
    let alert = recorder.alerts[0].clone();
    assert_eq!((&alert.members[..], alert.since_s), (&["m1".to_owned()][..], 51));
    assert_eq!((alert.is_firing(110), alert.is_firing(111)), (false, true));
}

#[test]
fn a_slow_fsync_leaves_the_chart_after_ten_seconds_and_the_alert_after_five_minutes() {
    let mut recorder = Recorder::default();
    let sample = |second| histogram_sample(CounterId::WalFsync, 400_000, u64::from(second >= 25));
    record_seconds(&mut recorder, 321, 0, sample);
    assert_eq!(
        (active_rules(&recorder), recorder.alerts[0].value),
        (vec![AlertRule::SlowFsync], 509_440)
    );
    let metrics = recorder.query_range(TimeRange::FiveMinutes);
    let newest_first = metrics.members[0].samples.iter().rev().enumerate();
    let slow = newest_first.filter(|(_, it)| it.point().unwrap().fsync_p99_us.is_some());
    let seconds: Vec<u64> = slow.map(|(newer, _)| metrics.sample_end_s(newer)).collect();
    assert_eq!(seconds, (25..35).rev().collect::<Vec<_>>());
    record_seconds(&mut recorder, 1, 0, sample);
    assert_eq!(active_rules(&recorder), []);
}

#[test]
fn a_restart_is_a_gap_and_rates_count_both_processes() {
    let mut recorder = Recorder::default();
    record_seconds(&mut recorder, 20, 0, |_| {
        counter_sample(CounterId::ProposalsFailed, vec![3_000])
    });
    record_seconds(&mut recorder, 2, 0, |_| None);
    assert_eq!(active_rules(&recorder), [AlertRule::MembersDown]);
    record_seconds(&mut recorder, 20, 1, |_| {
        counter_sample(CounterId::ProposalsFailed, vec![3_000])
    });
    assert_eq!(active_rules(&recorder), [AlertRule::FailedProposals]);
    for (range, gaps) in TimeRange::ALL.into_iter().zip([2, 1, 1]) {
        let series = &recorder.query_range(range).members[0];
        assert_eq!(series.samples.iter().filter(|it| **it == Sample::Down).count(), gaps);
        assert!(series.latest.point().is_some());
    }
}

#[test]
fn members_are_insufficient_without_a_majority_and_removed_ones_do_not_count() {
    let mut recorder = Recorder::default();
    record_seconds(&mut recorder, 2, 0, |_| Some(healthy_sample()));
    let mut only_m3 = |expected: &[&str]| {
        recorder.record_scrape(
            "m3",
            Scrape { member_id: 3, process: (MemberIndex(3), 0), sample: healthy_sample() },
        );
        recorder.finish_second(|target| expected.contains(&target.name.as_str()));
        active_rules(&recorder)
    };
    assert_eq!(only_m3(&["m1", "m2"]), [AlertRule::MembersDown, AlertRule::InsufficientMembers]);
    assert_eq!(only_m3(&["m2"]), [AlertRule::MembersDown, AlertRule::InsufficientMembers]);
    assert_eq!(only_m3(&[]), []);
}

#[test]
fn failed_sends_mark_a_running_peer_as_down_unless_they_precede_its_start() {
    let mut recorder = Recorder::default();
    let failures = |count| counter_sample(CounterId::SendFailures { to: 3 }, vec![count]);
    record_seconds(&mut recorder, 5, 0, |_| failures(40));
    assert_eq!(active_rules(&recorder), []);
    record_seconds(&mut recorder, 5, 0, |_| failures(42));
    assert_eq!(recorder.alerts[0].members, ["m3"]);
}

#[test]
fn growth_is_predicted_four_hours_ahead_at_every_resolution() {
    for seconds in [100, 1_000, 3_000] {
        for (rate, expected) in [(100_000, None), (200_000, Some(AlertRule::DatabaseGrowth))] {
            let mut recorder = Recorder::default();
            let sample =
                |second| Some(MetricsSample { db_bytes: second * rate, ..healthy_sample() });
            record_seconds(&mut recorder, seconds, 0, sample);
            assert_eq!(active_rules(&recorder).pop(), expected);
            let exact = (seconds - 1 + 14_400) * rate;
            assert!(recorder.alerts.iter().all(|alert| alert.value.abs_diff(exact) < 10));
        }
    }
}

#[test]
fn a_long_session_keeps_only_each_range() {
    let mut recorder = Recorder::default();
    record_seconds(&mut recorder, 1, 0, |_| Some(healthy_sample()));
    (0..5 * 3_600).for_each(|_| recorder.finish_second(|_| true));
    let lengths = TimeRange::ALL.map(|range| recorder.query_range(range).members[0].samples.len());
    assert_eq!(lengths, [301, 301, 241]);
}

#[test]
fn a_sample_is_not_part_of_the_trace_hash() {
    let peer_urls = vec!["http://127.0.0.1:2380".to_owned()];
    let initial_cluster = vec![PeerConfig { name: "m1".into(), peer_urls }];
    let config = MemberConfig { name: "m1".into(), initial_cluster, ..MemberConfig::default() };
    let inputs = vec![Input::Start { config: config.into(), disk: Vec::new() }, Input::Tick];
    let effects = Member::new().step(0, inputs.clone());
    let digest = TurnTrace::begin(0, &inputs).end_member_turn(&effects);
    let sampled = TurnResult::of(&mut Member::new(), 0, inputs);
    assert_eq!((sampled.effects.len(), sampled.digest), (effects.len() + 1, digest));
}
