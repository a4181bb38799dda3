//! The time axis. It keeps the order of events but not their distances: a message takes 5 ms and an
//! election timeout more than a second, so idle stretches are compressed to a fixed width.

use primitives::{MessageKind, Micros, Role};
use timeline::sequence::{Message, ProcessState, Sequence};

/// A longer time without any event is an idle stretch.
const IDLE_US_MIN: Micros = 30_000;
/// The width of a message's flight at zoom 0: as wide as fits between these bounds.
const STEP_MIN: u8 = 20;
const STEP_WITH_REQUESTS_MIN: u8 = 36;
const STEP_MAX: u8 = 50;
const FLIGHT_US: f64 = 5_000.0;
/// A short run is stretched by at most this factor to fill the width.
const STRETCH_MAX: f64 = 2.5;

/// The time between two consecutive events.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Interval {
    pub(super) start_us: Micros,
    pub(super) end_us: Micros,
    pub(super) is_idle: bool,
    /// The width in steps.
    steps: f64,
    pub(super) left: f64,
    pub(super) right: f64,
}

impl Interval {
    fn width(&self, step: f64) -> f64 {
        if self.is_idle { (self.steps * step).clamp(44.0, 120.0) } else { self.steps * step }
    }
}

/// Maps the visible times to horizontal positions.
#[derive(Clone, Debug, PartialEq)]
pub struct Axis {
    /// Never empty.
    intervals: Vec<Interval>,
    /// The sender and time of each heartbeat that counts as an event.
    heartbeats: Vec<(u16, Micros)>,
}

impl Axis {
    pub(super) fn new(
        sequence: &Sequence,
        messages: &[(&Message, u32)],
        left: f64,
        right: f64,
        zoom: i8,
    ) -> Axis {
        let events = event_messages(messages);
        let heartbeats = events.iter().filter(|it| it.kind.is_heartbeat());
        let heartbeats = heartbeats.map(|it| (it.from, it.sent_us)).collect();
        let mut intervals = build_intervals(sequence, &events);
        let available_width = right - left;
        let total = |part: &[Interval], step| part.iter().map(|it| it.width(step)).sum::<f64>();
        // Requests have long labels, so they are not squeezed for the sake of an earlier fault.
        let last_change_us = sequence.changes.last().map_or(0, |change| change.time_us);
        let is_request =
            |it: &&Message| it.kind == MessageKind::Call && it.sent_us > last_change_us;
        let narrowest =
            if events.iter().any(is_request) { STEP_WITH_REQUESTS_MIN } else { STEP_MIN };
        let fitting_step = |since_us: Micros| {
            let since = &intervals[intervals.partition_point(|it| it.end_us < since_us)..];
            (narrowest..=STEP_MAX)
                .rev()
                .map(f64::from)
                .find(|step| total(since, *step) <= available_width)
        };
        let mut starts =
            [last_fault_us(sequence), last_campaign_us(sequence)].into_iter().flatten();
        let step = starts.find_map(fitting_step).unwrap_or(STEP_MAX.into());
        let factor = if zoom < 0 { 1.0 / 1.4 } else { 1.4 };
        let step = (0..zoom.abs()).fold(step, |step, _| step * factor);

        let mut used = 0.0;
        let fits = |stretch: &&Interval| {
            used += stretch.width(step);
            used <= available_width
        };
        let mut first = intervals.len() - intervals.iter().rev().take_while(fits).count().max(1);
        // The last few messages of an exchange make no sense without its beginning.
        let next_idle = intervals[first..].iter().position(|it| it.is_idle).unwrap_or(0);
        if first > 0 && total(&intervals[first..first + next_idle], step) < available_width * 0.3 {
            first += next_idle;
        }
        intervals.drain(..first);
        let widen = (available_width / total(&intervals, step)).min(STRETCH_MAX);
        let mut x = left;
        for stretch in &mut intervals {
            (stretch.left, stretch.right) = (x, x + stretch.width(step) * widen);
            x = stretch.right;
        }
        if let Some(last) = intervals.last_mut().filter(|last| last.is_idle) {
            last.right = right;
        }
        Axis { intervals, heartbeats }
    }

    /// Whether the axis has made room for this message.
    pub(super) fn has_event(&self, message: &Message) -> bool {
        !message.kind.is_heartbeat() || self.heartbeats.contains(&(message.from, message.sent_us))
    }

    pub(super) fn intervals(&self) -> &[Interval] {
        &self.intervals
    }

    pub fn start_us(&self) -> Micros {
        self.intervals[0].start_us
    }

    pub fn end_us(&self) -> Micros {
        self.intervals[self.intervals.len() - 1].end_us
    }

    pub(super) fn right(&self) -> f64 {
        self.intervals[self.intervals.len() - 1].right
    }

    /// The stretch that begins at or contains a time.
    pub(super) fn interval_at(&self, time_us: Micros) -> &Interval {
        let at = self.intervals.partition_point(|stretch| stretch.end_us <= time_us);
        &self.intervals[at.min(self.intervals.len() - 1)]
    }

    /// The position of a time. One outside the axis gets the nearer end.
    pub fn x(&self, time_us: Micros) -> f64 {
        let Interval { start_us, end_us, left, right, .. } = *self.interval_at(time_us);
        let part = time_us.saturating_sub(start_us) as f64 / (end_us - start_us).max(1) as f64;
        left + (right - left) * part.min(1.0)
    }

    /// The time at a position.
    pub fn time_at(&self, x: f64) -> Micros {
        let Some(stretch) = self.intervals.iter().find(|stretch| x < stretch.right) else {
            return self.end_us();
        };
        let part = ((x - stretch.left) / (stretch.right - stretch.left)).max(0.0);
        stretch.start_us + ((stretch.end_us - stretch.start_us) as f64 * part).round() as Micros
    }
}

/// The time at which a member last stopped running or a partition last began.
fn last_fault_us(sequence: &Sequence) -> Option<Micros> {
    let ends = sequence.changes.iter().filter(|change| change.process != ProcessState::Running);
    let partitions = sequence.partitions.iter().filter(|partition| !partition.blocked.is_empty());
    ends.map(|it| it.time_us).chain(partitions.map(|it| it.time_us)).max()
}

fn last_campaign_us(sequence: &Sequence) -> Option<Micros> {
    let campaign = sequence.changes.iter().rfind(|change| change.role == Role::Candidate);
    campaign.map(|change| change.time_us)
}

/// The messages that are events. A heartbeat is one only if another message caused it, as a
/// linearizable read does.
fn event_messages<'a>(messages: &[(&'a Message, u32)]) -> Vec<&'a Message> {
    let mut events: Vec<&Message> = Vec::new();
    for (message, _) in messages {
        let is_cause =
            |cause: &&Message| (cause.to, cause.arrives_us) == (message.from, message.sent_us);
        if !message.kind.is_heartbeat() || events.iter().rev().take(32).any(is_cause) {
            events.push(message);
        }
    }
    events
}

/// All stretches of a sequence, without their positions.
fn build_intervals(sequence: &Sequence, events: &[&Message]) -> Vec<Interval> {
    let start_us = sequence.start_us;
    let end_us = sequence.end_us;
    let mut times: Vec<Micros> = (events.iter().flat_map(|it| [it.sent_us, it.arrives_us]))
        .chain(sequence.changes.iter().map(|change| change.time_us))
        .chain(sequence.partitions.iter().map(|partition| partition.time_us))
        .filter(|time_us| start_us < *time_us && *time_us < end_us)
        .collect();
    times.sort_unstable();
    times.dedup();
    times.insert(0, start_us);
    times.push(end_us);
    let stretch = |pair: &[Micros]| {
        let start_us = pair[0];
        let end_us = pair[1];
        let sent = &events[..events.partition_point(|it| it.sent_us <= start_us)];
        let in_flight = sent.iter().rev().take(64).filter(|it| it.arrives_us >= end_us);
        let weight = |message: &&Message| match message.kind {
            MessageKind::Heartbeat | MessageKind::HeartbeatReply => 0.5,
            MessageKind::AppendReply => 0.6,
            MessageKind::Append if message.entries == 0 => 0.8,
            _ => 1.2,
        };
        let is_idle = end_us - start_us >= IDLE_US_MIN;
        let steps = match in_flight.map(weight).reduce(f64::max) {
            _ if is_idle => 1.7,
            Some(weight) => weight * ((end_us - start_us) as f64 / FLIGHT_US).clamp(0.15, 1.0),
            None => 0.3,
        };
        Interval { start_us, end_us, is_idle, steps, left: 0.0, right: 0.0 }
    };
    times.windows(2).map(stretch).collect()
}
