//! The markers above a bar: commands, elections and faults. Those that would overlap are merged.

use session_input::Moment;
use timeline::overview::MarkKind;

use super::branch::{Branch, summarise_command, visible_command};
use super::{Axis, Bar, TooltipGroup};
use crate::measure::Style;
use crate::wording::{ellipsise, format_time};
use crate::{Item, format_coordinate, path_item, text_item};
use primitives::{Language, Sentence};

/// The least distance between two markers.
const SPACING: f64 = 13.0;
/// The most events that a tooltip lists.
const TOOLTIP_LINES_MAX: usize = 8;
/// The most characters of an event's text.
const TEXT_CHARS_MAX: usize = 300;

/// A command or a mark of the overview.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Event {
    /// Just before a command, so that another can be tried in its place; just after anything else.
    pub moment: Moment,
    /// `None` for a command.
    pub kind: Option<MarkKind>,
    pub text: Sentence,
}

/// One symbol for one or more events.
#[derive(Clone, Debug, PartialEq)]
pub struct Marker {
    /// `None` before the first fork, where the events belong to every branch.
    pub branch: Option<usize>,
    pub x: f64,
    pub y: f64,
    /// Never empty.
    pub events: Vec<Event>,
    pub part: TooltipGroup,
    /// The command, if it has just one and there is room.
    pub label: Option<Item>,
}

impl Marker {
    /// The moment that a click goes to. Repeated clicks visit the marker's events in turn.
    pub fn seek_target(&self, shown: Moment) -> Moment {
        let moments = || self.events.iter().map(|event| event.moment);
        moments().find(|moment| *moment > shown).or(moments().next()).unwrap_or(shown)
    }

    /// The kind of its most important event, as a CSS class.
    pub fn kind(&self) -> &'static str {
        symbol(&self.events).0
    }
}

/// A branch's events from `from` until before `until`, oldest first.
pub fn branch_events(branch: &Branch, from: Moment, until: Option<Moment>) -> Vec<Event> {
    let inputs = (0..until.map_or(u32::MAX, |until| until.inputs)).zip(&branch.log.inputs);
    let commands = inputs.skip(from.inputs as usize).filter_map(|(inputs, input)| {
        let moment = Moment { time_us: input.time_us, inputs };
        Some(Event {
            moment,
            kind: None,
            text: Sentence::verbatim(&ellipsise(&visible_command(&input.what)?, TEXT_CHARS_MAX)),
        })
    });
    let mut events: Vec<Event> = commands.collect();
    let times = from.time_us..until.map_or(branch.end_us + 1, |until| until.time_us);
    for mark in branch.overview.marks.iter().filter(|mark| times.contains(&mark.at_us)) {
        // An action's mark has the time of its input, so the moment is after the inputs of that time.
        let time_us = mark.at_us.next_multiple_of(1000).min(branch.end_us);
        let inputs = branch.log.inputs.partition_point(|input| input.time_us <= mark.at_us);
        let inputs = branch.log.moment_at(time_us).inputs.max(inputs as u32);
        let moment = Moment { time_us, inputs };
        let at = events.partition_point(|event| event.moment < moment);
        events.insert(at, Event { moment, kind: Some(mark.kind), text: mark.text.clone() });
    }
    events
}

pub(super) fn layout_markers(bar: &Bar, axis: &Axis, language: &Language) -> Vec<Marker> {
    let mut groups: Vec<(f64, Vec<Event>)> = Vec::new();
    for event in branch_events(bar.data, bar.from, bar.until) {
        let x = axis.x(event.moment.time_us).min(bar.right);
        match groups.last_mut() {
            Some((first_x, group)) if x - *first_x < SPACING => group.push(event),
            _ => groups.push((x, vec![event])),
        }
    }
    let limit = if bar.until.is_some() { bar.right } else { axis.x(u64::MAX) };
    let ends: Vec<f64> = groups.iter().skip(1).map(|(x, _)| *x).chain([limit + 6.0]).collect();
    let y = bar.top - 7.0;
    let marker = |((x, events), end): ((f64, Vec<Event>), f64)| {
        let (class, path) = symbol(&events);
        let at = |x: f64| format!("M{} {}{path}", format_coordinate(x), format_coordinate(y));
        let mut items = Vec::new();
        let commands: Vec<&Event> = events.iter().filter(|event| event.kind.is_none()).collect();
        if commands.len() > 1 || events.len() - commands.len() > 1 {
            items.push(path_item(format!("symbol-behind {class}"), at(x + 3.0)));
        }
        items.push(path_item(format!("symbol-front {class}"), at(x)));
        let mut label = None;
        // The title of a branch already names its first command.
        if let [command] = commands[..]
            && !bar.title.ends_with(&summarise_command(&command.text.to_string()))
            && let Some(words) = Style::for_class("note")
                .first_fitting(end - x - 18.0, &[summarise_command(&command.text.to_string())])
        {
            label = Some(text_item("note marker-label east", x + 10.0, y + 4.0, words));
        }
        let part = TooltipGroup { tooltip: tooltip(&events, language), items };
        Marker { branch: bar.branch, x, y, events, part, label }
    };
    groups.into_iter().zip(ends).map(marker).collect()
}

/// The class and the relative path of the most important event. Kinds differ in shape too, for
/// users who cannot tell the colours apart.
fn symbol(events: &[Event]) -> (&'static str, &'static str) {
    const DISC: &str = "m-4 0a4 4 0 1 0 8 0a4 4 0 1 0-8 0";
    match events.iter().filter_map(|event| event.kind).max() {
        None => ("command", DISC),
        Some(MarkKind::Repair) => ("repair", "m-4-4h8v8h-8z"),
        Some(MarkKind::Election) => ("election", "m0-5l5 5-5 5-5-5z"),
        Some(MarkKind::Fault) => ("fault", "m-5-4h10l-5 9z"),
        Some(MarkKind::Violation) => ("violation", "m0-5l6 10h-12z"),
    }
}

fn tooltip(events: &[Event], language: &Language) -> String {
    let line = |event: &Event| {
        let text = ellipsise(&language.translate(&event.text), TEXT_CHARS_MAX + 1);
        format!("{}  {text}", format_time(event.moment.time_us))
    };
    let mut lines: Vec<String> = events.iter().take(TOOLTIP_LINES_MAX).map(line).collect();
    if events.len() > lines.len() {
        lines.push(language.fill("and {0} more", &[&(events.len() - lines.len())]));
    }
    lines.join("\n")
}
