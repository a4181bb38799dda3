//! The charts and the alert list of the Metrics view.

use draw::Shape;
use draw::metrics::alerts::{self, State};
use draw::metrics::{Chart, Plot, plot};
use primitives::Language;
use timeline::metrics::{Alert, AlertRule, Metrics, Point, Sample, Series, TimeRange};

const MIB: u64 = 1 << 20;
const ENGLISH: &Language = &Language::ENGLISH;

/// Members that commit three proposals a second. The first is down from 30 s to 40 s, and the second
/// has a slow disk.
fn metrics(members: usize, range: TimeRange, end_s: u64, quota_bytes: u64) -> Metrics {
    let mut metrics = Metrics { end_s, range, ..Metrics::default() };
    let len = (end_s.min(range.seconds()) / range.step_s()) as usize + 1;
    for index in 0..members {
        let sample = |second| match (index, second) {
            (0, 30..40) => Sample::Down,
            _ => Sample::Up(Point {
                has_leader: true,
                is_leader: index == 1,
                fsync_p99_us: Some(if index == 1 { 900_000 } else { 7_960 }),
                db_bytes: 3 * MIB,
                db_in_use_bytes: MIB,
                quota_bytes,
                proposals_committed: 3 * second,
                ..Point::default()
            }),
        };
        let samples = (0..len).rev().map(|newer| sample(metrics.sample_end_s(newer))).collect();
        let name = format!("controller-{index}");
        metrics.members.push(Series { name, samples, latest: sample(end_s) });
    }
    metrics
}

fn paths<'p>(plot: &'p Plot, class: &str) -> Vec<&'p str> {
    let shapes = plot.items.iter().filter(|item| item.class == class).map(|item| &item.shape);
    shapes
        .filter_map(|it| if let Shape::Path(path) = it { Some(&path[..]) } else { None })
        .collect()
}

#[test]
fn text_stays_inside_a_chart_and_never_overlaps() {
    for (members, range, end_s) in [
        (1, TimeRange::FiveMinutes, 0),
        (3, TimeRange::FiveMinutes, 75),
        (5, TimeRange::HalfHour, 2_000),
        (9, TimeRange::FourHours, 20_000),
    ] {
        let metrics = metrics(members, range, end_s, 4 * MIB);
        for size in [(200.0, 54.0), (360.0, 110.0), (700.0, 300.0)] {
            for chart in Chart::ALL {
                let plot = plot(&metrics, chart, size.0, size.1, ENGLISH);
                let boxes: Vec<_> = plot.items.iter().filter_map(|it| it.text_box()).collect();
                assert!(!boxes.is_empty());
                for (at, one) in boxes.iter().enumerate() {
                    let case = format!("{chart:?} of {members} in {size:?}: {one:?}");
                    assert!(one.left >= 0.0 && one.right <= size.0 + 0.01, "{case}");
                    assert!(one.top >= 0.0 && one.bottom <= size.1, "{case}");
                    assert!(!boxes[..at].iter().any(|other| one.overlaps(other)), "{case}");
                }
            }
        }
    }
}

#[test]
fn a_member_that_is_down_is_a_gap() {
    let metrics = metrics(3, TimeRange::FiveMinutes, 75, 0);
    let plot = plot(&metrics, Chart::Database, 300.0, 100.0, ENGLISH);
    let pieces = |class| paths(&plot, class)[0].matches('M').count();
    assert_eq!((pieces("line series-0"), pieces("line series-1")), (2, 1));
    let readings = Chart::Database.readings(&metrics, Some(35), ENGLISH);
    assert_eq!([&readings[0].text, &readings[1].text], ["down", "3.0 MiB, 1.0 MiB in use"]);
}

#[test]
fn the_commit_rate_is_per_second_in_every_range_and_does_not_span_a_gap() {
    for range in TimeRange::ALL {
        assert_eq!(Chart::Committed.summary(&metrics(3, range, 1_003, 0), ENGLISH), "3/s");
    }
    let metrics = metrics(1, TimeRange::FiveMinutes, 75, 0);
    let rate = |second| Chart::Committed.readings(&metrics, Some(second), ENGLISH)[0].value;
    assert_eq!([40, 41, 50].map(rate), [None, Some(300), Some(3_000)]);
}

#[test]
fn the_quota_is_drawn_only_when_the_database_is_near_it() {
    for (quota, lines, summary) in [
        (4 * MIB, 1, "3.0 MiB, quota 4.0 MiB"),
        (2 * MIB, 1, "3.0 MiB, quota 2.0 MiB"),
        (2048 * MIB, 0, "3.0 MiB, quota 2.00 GiB"),
        (0, 0, "3.0 MiB"),
    ] {
        let metrics = metrics(3, TimeRange::FiveMinutes, 75, quota);
        let plot = plot(&metrics, Chart::Database, 300.0, 100.0, ENGLISH);
        assert_eq!(paths(&plot, "limit").len(), lines);
        assert_eq!(Chart::Database.summary(&metrics, ENGLISH), summary);
    }
}

#[test]
fn the_fsync_summary_names_a_single_slow_member() {
    let summary =
        |members| Chart::Fsync.summary(&metrics(members, TimeRange::FiveMinutes, 75, 0), ENGLISH);
    assert_eq!([summary(1), summary(3)], ["7.9 ms", "900 ms on controller-1"]);
}

#[test]
fn firing_alerts_come_first_and_a_critical_alert_hides_its_warning() {
    let alert = |rule, member: &str, since_s| Alert {
        rule,
        members: vec![member.into()],
        label: String::new(),
        value: 0,
        since_s,
    };
    let alerts = vec![
        alert(AlertRule::MembersDown, "m1", 10),
        alert(AlertRule::NoLeader, "m2", 15),
        alert(AlertRule::NoLeader, "m3", 16),
        alert(AlertRule::SlowFsync, "m2", 20),
        alert(AlertRule::SlowFsyncCritical, "m2", 30),
    ];
    let rows = alerts::rows(&Metrics { end_s: 75, alerts, ..Metrics::default() }, ENGLISH);
    let active = rows.iter().filter(|row| row.state < State::Inactive && !row.is_inhibited);
    let active: Vec<_> = active.map(|it| (it.rule, &it.status[..], it.members.join(" "))).collect();
    let expected = [
        (AlertRule::NoLeader, "firing", "m2".into()),
        (AlertRule::SlowFsyncCritical, "pending 0:45/10:00", "m2".into()),
        (AlertRule::MembersDown, "pending 1:05/20:00", "m1".into()),
    ];
    assert_eq!(active, expected);
    assert_eq!(alerts::summary(&rows, ENGLISH).1, "1 firing, 2 pending");
    assert_eq!((rows[14].rule, rows[14].state), (AlertRule::SlowRequests, State::NotEvaluated));
}
