//! The Prometheus text format.

use std::fmt::Write as _;

use crate::Micros;
use crate::counters::DurationHistogram;

/// One metric, with a value per label set.
struct Family {
    name: &'static str,
    help: &'static str,
    kind: &'static str,
    lines: Vec<(String, f64)>,
}

#[derive(Default)]
pub(super) struct Families(Vec<Family>);

impl Families {
    pub(super) fn add_gauge(&mut self, name: &'static str, help: &'static str, value: impl Number) {
        self.add(name, help, "gauge", vec![(String::new(), value.into_f64())]);
    }

    pub(super) fn add_counter(&mut self, name: &'static str, help: &'static str, value: u64) {
        self.add(name, help, "counter", vec![(String::new(), value.into_f64())]);
    }

    pub(super) fn add_histogram(
        &mut self,
        name: &'static str,
        help: &'static str,
        durations: &DurationHistogram,
    ) {
        self.add(name, help, "histogram", histogram_lines("", durations));
    }

    /// A family without samples is omitted.
    pub(super) fn add(
        &mut self,
        name: &'static str,
        help: &'static str,
        kind: &'static str,
        lines: Vec<(String, f64)>,
    ) {
        if !lines.is_empty() {
            self.0.push(Family { name, help, kind, lines });
        }
    }

    pub(super) fn into_text(mut self) -> String {
        primitives::sort_by(&mut self.0, |one, other| one.name.cmp(other.name));
        let mut text = String::new();
        for Family { name, help, kind, lines } in self.0 {
            let _ = writeln!(text, "# HELP {name} {help}\n# TYPE {name} {kind}");
            for (labels, value) in lines {
                let _ = writeln!(text, "{name}{labels} {}", format_float(value));
            }
        }
        text
    }
}

/// The samples of a histogram. `labels` is empty or has the form `a="b",c="d"`.
pub(super) fn histogram_lines(labels: &str, durations: &DurationHistogram) -> Vec<(String, f64)> {
    let (before, all) = match labels {
        "" => Default::default(),
        labels => (format!("{labels},"), format!("{{{labels}}}")),
    };
    let mut lines = Vec::new();
    let mut so_far = 0;
    for (edge_us, count) in durations.edges_us.iter().zip(durations.buckets) {
        so_far += count;
        let edge = format_float(seconds(*edge_us));
        lines.push((format!("_bucket{{{before}le=\"{edge}\"}}"), so_far.into_f64()));
    }
    lines.push((format!("_bucket{{{before}le=\"+Inf\"}}"), durations.count.into_f64()));
    lines.push((format!("_sum{all}"), seconds(durations.sum_us)));
    lines.push((format!("_count{all}"), durations.count.into_f64()));
    lines
}

/// Prometheus values are always floats.
pub(super) trait Number {
    fn into_f64(self) -> f64;
}

impl Number for u64 {
    fn into_f64(self) -> f64 {
        self as f64
    }
}

impl Number for i64 {
    fn into_f64(self) -> f64 {
        self as f64
    }
}

impl Number for bool {
    fn into_f64(self) -> f64 {
        f64::from(u8::from(self))
    }
}

fn seconds(duration_us: Micros) -> f64 {
    duration_us as f64 / 1e6
}

/// A float as Go's `%g` writes it: with an exponent from a million on, and below a ten thousandth.
fn format_float(value: f64) -> String {
    let scientific = format!("{value:e}");
    let Some((digits, exponent)) = scientific.split_once('e') else { return scientific };
    let exponent: i32 = exponent.parse().unwrap_or(0);
    if (-4..6).contains(&exponent) {
        return value.to_string();
    }
    let sign = if exponent < 0 { '-' } else { '+' };
    format!("{digits}e{sign}{:02}", exponent.abs())
}
