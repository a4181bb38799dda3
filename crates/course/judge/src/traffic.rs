//! Measures an incident's traffic from the log of the application that sends it.
//!
//! The application logs one line per write, such as `time=1767225602 order=7 status=ok`. The figures
//! therefore measure availability as a client sees it, not the members' health.

use std::collections::BTreeSet;

use host_query::Value;
use store_report::PairView;

use crate::Facts;
use crate::eval::{count_value, lossy_string};

/// The application's log, on the first machine.
pub const TRAFFIC_LOG: &str = "/var/log/orders-app.log";
const TRAFFIC_UNIT: &str = "orders-app.service";

/// A longer gap in the log is an outage: a write hangs, or the application is stopped.
const GAP_MAX_S: i64 = 10;
/// The member that was read may be a follower that has not yet applied a write of this age.
const APPLY_DELAY_MAX_S: i64 = 1;

#[derive(Debug, Default, PartialEq)]
pub(crate) struct Traffic {
    /// The numbers of the acknowledged writes.
    written: Vec<String>,
    /// The last of them may not have reached every member.
    is_last_recent: bool,
    failed: usize,
    /// The start and end of each outage, in virtual seconds.
    outages: Vec<(i64, i64)>,
    /// The time since the first of the writes that have succeeded without interruption.
    stable_s: i64,
}

impl Traffic {
    pub(crate) fn read(facts: &Facts<'_>) -> Traffic {
        let log = lossy_string(&facts.files.read_file(TRAFFIC_LOG).unwrap_or_default());
        let now_s = i64::try_from(facts.situation.time_us / 1_000_000).unwrap_or(i64::MAX);
        let mut traffic = Traffic::parse(&log, facts.files.wall_clock_s() - now_s, now_s);
        // The log shows a stopped application only after a long gap.
        if !facts.files.is_unit_active(TRAFFIC_UNIT) {
            traffic.stable_s = 0;
        }
        traffic
    }

    /// `epoch_s` is the wall clock at virtual time zero. Lines in another format are ignored.
    fn parse(log: &str, epoch_s: i64, now_s: i64) -> Traffic {
        let mut traffic = Traffic::default();
        let mut previous_s = None;
        let mut stable_since_s = None;
        let mut has_failed = false;
        for (time_s, order, is_ok) in log.lines().filter_map(parse_log_line) {
            // Moving the machine's clock must not produce times outside the run.
            let time_s = time_s.saturating_sub(epoch_s).max(previous_s.unwrap_or(0)).min(now_s);
            let from_s = previous_s.replace(time_s).unwrap_or(time_s);
            // An outage lasts from the first failure to the next success.
            if has_failed || time_s - from_s > GAP_MAX_S {
                traffic.add_outage(from_s, time_s);
                stable_since_s = None;
            }
            has_failed = !is_ok;
            if is_ok {
                traffic.written.push(order.into());
                traffic.is_last_recent = now_s - time_s <= APPLY_DELAY_MAX_S;
                stable_since_s.get_or_insert(time_s);
            } else {
                traffic.failed += 1;
                stable_since_s = None;
            }
        }
        match (previous_s, stable_since_s) {
            (Some(last_s), _) if has_failed || now_s - last_s > GAP_MAX_S => {
                traffic.add_outage(last_s, now_s)
            }
            (Some(last_s), Some(since_s)) => traffic.stable_s = last_s - since_s,
            _ => {}
        }
        traffic
    }

    fn add_outage(&mut self, from_s: i64, to_s: i64) {
        match self.outages.last_mut() {
            Some(last) if last.1 == from_s => last.1 = to_s,
            _ => self.outages.push((from_s, to_s)),
        }
    }

    /// The value of every field but `lost`.
    pub(crate) fn field_value(&self, field: &str) -> Value {
        let outages = self.outages.iter();
        match field {
            "downtime" => Value::Number(outages.map(|(from_s, to_s)| to_s - from_s).sum()),
            "outages" => {
                Value::List(outages.map(|(from_s, to_s)| format!("{from_s}-{to_s}")).collect())
            }
            "written" => count_value(self.written.len()),
            "failed" => count_value(self.failed),
            _ => Value::Number(self.stable_s),
        }
    }

    /// The number of acknowledged writes whose key is not among the `stored` ones.
    pub(crate) fn count_lost_writes(&self, prefix: &str, stored: &[PairView]) -> usize {
        let stored = stored.iter().filter_map(|pair| pair.key.strip_prefix(prefix.as_bytes()));
        let stored: BTreeSet<&[u8]> = stored.collect();
        let is_missing = |order: &&String| !stored.contains(order.as_bytes());
        self.written.iter().rev().skip(self.is_last_recent.into()).filter(is_missing).count()
    }
}

fn parse_log_line(line: &str) -> Option<(i64, &str, bool)> {
    let mut fields = line.split(' ');
    let time_s = fields.next()?.strip_prefix("time=")?.parse().ok()?;
    let order = fields.next()?.strip_prefix("order=")?;
    Some((time_s, order, fields.next()?.strip_prefix("status=")? == "ok"))
}

#[cfg(test)]
mod tests {
    use super::*;

    const LOG: &str = "\
time=101 order=1 status=ok
time=102 order=2 status=ok
time=104 order=3 status=failed Error: context deadline exceeded
time=106 order=4 status=failed Error: context deadline exceeded
a line in another format
time=107 order=5 status=ok
time=110 order=6 status=ok
";

    #[test]
    fn consecutive_failures_are_one_outage() {
        let traffic = Traffic::parse(LOG, 100, 11);
        assert_eq!(traffic.outages, [(4, 7)]);
        assert_eq!((traffic.failed, traffic.written.len(), traffic.stable_s), (2, 4, 3));
    }

    #[test]
    fn a_stopped_application_is_an_outage() {
        let traffic = Traffic::parse(LOG, 100, 40);
        assert_eq!((traffic.outages, traffic.stable_s), (vec![(4, 7), (10, 40)], 0));
    }

    #[test]
    fn only_acknowledged_writes_can_be_lost() {
        let pair = |key: &str| PairView { key: key.into(), ..PairView::default() };
        let stored = [pair("/o/1"), pair("/o/3")];
        let lost_at = |now_s| Traffic::parse(LOG, 100, now_s).count_lost_writes("/o/", &stored);
        assert_eq!((lost_at(11), lost_at(12)), (2, 3), "the newest one gets a second");
    }
}
