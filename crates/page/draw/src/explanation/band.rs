//! The band below the members: the race of the election timers, the votes, or a caption.

use why::{Mark, ProcessState, Step, Timer, format_seconds};

use super::{Context, translate};
use crate::geometry::{Point, Rect, polyline_path, rounded_rect_path};
use crate::measure::Style;
use crate::member::initials;
use crate::{Item, fitted_text, path_item, text_item};

const ROW_HEIGHT: f64 = 26.0;
const PADDING: f64 = 8.0;
/// More timers than this take two columns.
const COLUMN_ROWS_MAX: usize = 3;

fn timers(step: &Step) -> Vec<(u16, Timer)> {
    let running = (0..).zip(&step.state.members).filter(|it| it.1.process == ProcessState::Running);
    running.filter_map(|(at, member)| Some((at, member.timer?))).collect()
}

fn race_rows(count: usize) -> usize {
    if count > COLUMN_ROWS_MAX { count.div_ceil(2) } else { count }
}

pub(super) fn height(step: &Step) -> f64 {
    let rows = step.marks.iter().map(|mark| match mark {
        Mark::Race { .. } => 1 + race_rows(timers(step).len()),
        Mark::Votes { .. } | Mark::Caption(_) => 1,
        _ => 0,
    });
    match rows.sum::<usize>() {
        0 => 0.0,
        rows => rows as f64 * ROW_HEIGHT + 2.0 * PADDING,
    }
}

pub(super) fn draw(context: &Context) -> Vec<Item> {
    let band = context.layout.band;
    let y = band.y + PADDING + (band.height - height(context.step)) / 2.0;
    let mut row = Rect { y, height: ROW_HEIGHT, ..band };
    let mut items = Vec::new();
    for mark in &context.step.marks {
        match mark {
            Mark::Race { first, .. } => items.extend(draw_race(context, *first, row)),
            Mark::Votes { candidate, granted, needed, is_pre_vote } => {
                let values: [&dyn std::fmt::Display; 3] =
                    [&context.name(*candidate), &granted.len(), needed];
                let title = if *is_pre_vote {
                    context.language.fill("Pre-votes for {0}: {1} of {2} needed", &values)
                } else {
                    context.language.fill("Votes for {0}: {1} of {2} needed", &values)
                };
                items.extend(draw_votes(context, title, granted, *needed, row));
            }
            Mark::Caption(text) => {
                let Point { x, y } = row.centre();
                let text = [translate(text, context.language)];
                items.extend(fitted_text("side bad", x, y + 5.0, row.width, &text));
            }
            _ => continue,
        }
        row.y += ROW_HEIGHT;
    }
    items
}

fn short_name(context: &Context, member: u16) -> String {
    let name = context.name(member);
    if name.len() > 3 { initials(name) } else { name.into() }
}

/// One seat for each vote that is needed, filled with the voter's name.
fn draw_votes(
    context: &Context,
    title: String,
    granted: &[u16],
    needed: usize,
    row: Rect,
) -> Vec<Item> {
    let seats = needed.max(granted.len());
    let pitch = f64::min(46.0, 0.4 * row.width / seats as f64);
    let title_width =
        Style::for_class("role").width(&title).min(row.width - pitch * seats as f64 - 8.0);
    let left = row.x + (row.width - title_width - 8.0 - pitch * seats as f64) / 2.0;
    let y = row.centre().y;
    let mut items = Vec::from_iter(fitted_text("role east", left, y + 4.5, title_width, &[title]));
    for seat in 0..seats {
        let x = left + title_width + 8.0 + pitch * (seat as f64 + 0.5);
        let outline = rounded_rect_path(Rect::from_centre(Point { x, y }, pitch - 4.0, 22.0), 6.0);
        let voter = granted.get(seat).map(|voter| [short_name(context, *voter)]);
        items.push(path_item(if voter.is_some() { "pill vote" } else { "seat" }, outline));
        items.extend(
            voter.and_then(|name| fitted_text("role on-pill", x, y + 4.5, pitch - 4.0, &name)),
        );
    }
    items
}

/// One bar for each timer. Its length is the timeout, and it is filled as far as it had run.
fn draw_race(context: &Context, first: u16, row: Rect) -> Vec<Item> {
    let language = context.language;
    let timers = timers(context.step);
    let rows = race_rows(timers.len()).max(1);
    let width = row.width / timers.len().div_ceil(rows).max(1) as f64;
    let longest_us = timers.iter().map(|it| it.1.timeout_us).max().unwrap_or(1).max(1);
    let note_width = (0.36 * width).min(200.0);
    let per_us = (width - 34.0 - note_width) / longest_us as f64;
    let rule = [Point { x: row.x, y: row.y - 2.0 }, Point { x: row.right(), y: row.y - 2.0 }];
    let mut items = vec![
        path_item("rule", polyline_path(&rule, false)),
        text_item("role east", row.x, row.y + 17.0, language.say("Election timers")),
    ];
    for (place, (member, timer)) in timers.into_iter().enumerate() {
        let x = row.x + (place / rows) as f64 * width;
        let y = row.y + (place % rows + 1) as f64 * ROW_HEIGHT;
        let left_us = timer.due_us.saturating_sub(context.step.state.time_us);
        let bar =
            |us: u64| Rect { x: x + 34.0, y: y + 3.0, width: us as f64 * per_us, height: 18.0 };
        let has_ended = member == first || left_us == 0;
        let whole = bar(timer.timeout_us);
        items.push(text_item("role member-name east", x, y + 17.0, short_name(context, member)));
        items.push(path_item("race-track", rounded_rect_path(whole, 5.0)));
        let elapsed = rounded_rect_path(bar(timer.timeout_us.saturating_sub(left_us)), 5.0);
        items.push(path_item(if has_ended { "pill vote" } else { "race-bar" }, elapsed));
        let (class, time) = if has_ended {
            ("role votes east", format_seconds(timer.timeout_us))
        } else {
            ("note east", format_seconds(left_us))
        };
        let notes = if has_ended {
            [language.fill("ran out after {0}", &[&time]), time]
        } else {
            [language.fill("had {0} to go", &[&time]), format!("+{time}")]
        };
        let room = x + width - whole.right() - 10.0;
        items.extend(fitted_text(class, whole.right() + 6.0, y + 16.5, room, &notes));
    }
    items
}
