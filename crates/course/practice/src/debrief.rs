//! An incident's impact and timeline. All times are virtual seconds.

use host_query::Value;
use session_input::{RecordedInput, SessionInput};

/// The application's view of an incident, from the step's [`crate::TRAFFIC_FIELDS`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Impact {
    /// The time for which every write has succeeded.
    pub stable_s: u64,
    pub downtime_s: u64,
    /// The start and end of each outage.
    pub outages: Vec<(u64, u64)>,
    pub written: u64,
    pub failed: u64,
    /// `None` while no member runs.
    pub lost: Option<u64>,
}

impl Impact {
    pub fn from_observed(observed: &[(String, Value)]) -> Impact {
        let value = |name: &str| observed.iter().find(|it| it.0 == name).map(|it| &it.1);
        let number = |name| match value(name)? {
            Value::Number(number) => u64::try_from(*number).ok(),
            _ => None,
        };
        let outage = |text: &String| {
            let (from, to) = text.split_once('-')?;
            from.parse().ok().zip(to.parse().ok())
        };
        let outages = match value("outages") {
            Some(Value::List(items)) => items.iter().filter_map(outage).collect(),
            _ => Vec::new(),
        };
        Impact {
            stable_s: number("stable").unwrap_or(0),
            downtime_s: number("downtime").unwrap_or(0),
            outages,
            written: number("written").unwrap_or(0),
            failed: number("failed").unwrap_or(0),
            lost: number("lost"),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Event {
    FirstFailure,
    Paged,
    Command(String),
    /// This many elections with no other event between them.
    Elections(usize),
    /// The last outage ended.
    Recovered,
    Resolved,
    GivenUp,
}

/// The events from the first failure to the end, oldest first.
pub fn timeline(
    impact: &Impact,
    inputs: &[RecordedInput],
    elections_s: &[u64],
) -> Vec<(u64, Event)> {
    let mut events = Vec::from_iter(impact.outages.first().map(|it| (it.0, Event::FirstFailure)));
    let mut is_paged = false;
    for input in inputs {
        let event = match &input.what {
            SessionInput::StepBegins { .. } if !std::mem::replace(&mut is_paged, true) => {
                Event::Paged
            }
            SessionInput::StepBegins { .. } => Event::GivenUp,
            SessionInput::StepPassed => Event::Resolved,
            action @ (SessionInput::Exec { .. }
            | SessionInput::Act(_)
            | SessionInput::Intervention(_)) => {
                Event::Command(action.command().unwrap_or_default())
            }
            _ => continue,
        };
        events.push((input.time_us / 1_000_000, event));
    }
    events.extend(
        impact.outages.last().filter(|_| impact.stable_s > 0).map(|it| (it.1, Event::Recovered)),
    );
    let start_s = events.iter().map(|(time_s, _)| *time_s).min().unwrap_or(0);
    let elections = elections_s.iter().filter(|time_s| **time_s >= start_s);
    events.extend(elections.map(|time_s| (*time_s, Event::Elections(1))));
    events.sort_by_key(|(time_s, _)| *time_s);
    let end =
        events.iter().position(|(_, event)| matches!(event, Event::Resolved | Event::GivenUp));
    events.truncate(end.map_or(events.len(), |at| at + 1));
    events.dedup_by(|next, kept| match (&next.1, &mut kept.1) {
        (Event::Elections(more), Event::Elections(count)) => {
            *count += more;
            true
        }
        _ => false,
    });
    events
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_timeline_hides_the_set_up_and_groups_elections() {
        let outages = Value::List(vec!["10-20".into(), "25-50".into()]);
        let impact = Impact::from_observed(&[
            ("outages".into(), outages),
            ("stable".into(), Value::Number(9)),
        ]);
        let host = "client".to_string();
        let line = "ls".to_string();
        let inputs = [
            (5, SessionInput::HiddenExec { host: host.clone(), line: line.clone() }),
            (30, SessionInput::StepBegins { id: "resolve".into() }),
            (40, SessionInput::Exec { host: host.clone(), line: line.clone() }),
            (60, SessionInput::StepPassed),
            (70, SessionInput::Exec { host, line }),
        ];
        let inputs = inputs
            .map(|(time_s, action)| RecordedInput { time_us: time_s * 1_000_000, what: action });
        let expected = [
            (10, Event::FirstFailure),
            (12, Event::Elections(2)),
            (30, Event::Paged),
            (40, Event::Command("ls".into())),
            (50, Event::Recovered),
            (60, Event::Resolved),
        ];
        assert_eq!(timeline(&impact, &inputs, &[1, 12, 14, 65]), expected);
    }
}
