//! The timeline: the leader of each term and the user's actions, since the session started.

use crate::language::fill;
use crate::tape::Tape;
use draw::{num, texts};
use frame::{LogKind, Micros};
use yew::prelude::*;

/// The width of the SVG view box. The page stretches it to fit.
const WIDTH: f64 = 1000.0;

/// Draws the timeline up to `now`.
pub(crate) fn tape(tape: &Tape, now: Micros) -> Html {
    let whole = now.max(1_000_000) as f64;
    let x = |at: Micros| at.min(now) as f64 / whole * WIDTH;
    let newest = tape.spans.last().map_or(0, |span| span.term);
    let span = |(index, span): (usize, &crate::tape::Span)| {
        let end = tape.spans.get(index + 1).map_or(now, |next| next.from_us);
        let (left, right) = (x(span.from_us), x(end));
        let (class, words) = if span.leader.is_empty() {
            ("tape-none".to_string(), fill("no leader", &[]))
        } else {
            let words = fill("term {0}, {1} leads", &[&span.term, &span.leader]);
            (format!("tape-span {}", draw::term_class(span.term, newest)), words)
        };
        html! {
            <rect
                key={format!("s{}", span.from_us)}
                {class}
                x={num(left)}
                y="6"
                width={num((right - left).max(1.0))}
                height="12"
            >
                <title>{ fill("{0}, from {1}", &[&words, &draw::words::time(span.from_us)]) }</title>
            </rect>
        }
    };
    let mark = |mark: &crate::tape::Mark| {
        let class = match mark.kind {
            LogKind::Fault => "tape-mark warn",
            LogKind::Violation => "tape-mark bad",
            _ => "tape-mark",
        };
        let at = num(x(mark.at_us));
        html! {
            <path key={format!("m{}", mark.seq)} lang="en" {class} d={format!("M{at} 0V24")}>
                <title>{ format!("{} {}", draw::words::time(mark.at_us), mark.text) }</title>
            </path>
        }
    };
    html! {
        <svg
            class="tape"
            data-testid="time-tape"
            viewBox="0 0 1000 24"
            preserveAspectRatio="none"
            role="img"
            aria-label={words(tape, now)}
        >
            <rect class="tape-track" x="0" y="6" width="1000" height="12" />
            { for tape.spans.iter().enumerate().map(span) }
            { for tape.marks.iter().map(mark) }
        </svg>
    }
}

fn words(tape: &Tape, now: Micros) -> String {
    let leaders = tape.spans.iter().filter(|s| !s.leader.is_empty()).count();
    let last = tape.spans.last().map(|s| s.leader.as_str()).unwrap_or_default();
    let text = texts(match last.is_empty() {
        true => "Time line up to {0}: {1} leaderships, nobody leads",
        false => "Time line up to {0}: {1} leaderships, {2} leads",
    });
    fill(text, &[&draw::words::time(now), &leaders, &last])
}
