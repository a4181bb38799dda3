//! Time spans and timestamps, in the syntax of `systemd.time(7)`.

use golang::date::{DAY_S, civil_from_days, days_from_civil};
use posix::format_date;

pub(crate) const SECOND_US: u64 = 1_000_000;
pub(crate) const MINUTE_US: u64 = 60 * SECOND_US;
const HOUR_US: u64 = 60 * MINUTE_US;
pub(crate) const DAY_US: u64 = 24 * HOUR_US;
/// An infinite span, or a deadline that never comes.
pub(crate) const NEVER: u64 = u64::MAX;

/// The names of each unit, starting with the one that is printed.
const UNITS: [(&str, u64); 9] = [
    ("y year years", 31_557_600 * SECOND_US),
    ("month months M", 2_629_800 * SECOND_US),
    ("w week weeks", 7 * DAY_US),
    ("d day days", DAY_US),
    ("h hr hour hours", HOUR_US),
    ("min m minute minutes", MINUTE_US),
    ("s sec second seconds", SECOND_US),
    ("ms msec", 1000),
    ("us usec", 1),
];

/// Parses `5`, `1min 30s` or `infinity`.
pub(crate) fn parse_span(text: &str) -> Option<u64> {
    let mut rest = text.trim_ascii();
    let mut sum = None::<u64>;
    if rest == "infinity" {
        return Some(NEVER);
    }
    while !rest.is_empty() {
        let after = rest.trim_start_matches(|c: char| c.is_ascii_digit() || c == '.');
        let number: f64 = rest[..rest.len() - after.len()].parse().ok()?;
        let unit = after.trim_ascii_start();
        let after = unit.trim_start_matches(|c: char| c.is_ascii_alphabetic());
        let unit_us = match &unit[..unit.len() - after.len()] {
            "" => SECOND_US,
            unit => UNITS.iter().find(|(names, _)| crate::is_listed(names, unit))?.1,
        };
        sum = Some(sum.unwrap_or(0).saturating_add((number * unit_us as f64) as u64));
        rest = after.trim_ascii_start();
    }
    sum
}

/// `1min 30s`, or `1.500s` for a fraction of a second. Precise to a millisecond.
pub(crate) fn format_span(mut us: u64) -> String {
    if us == NEVER {
        return "infinity".into();
    }
    let mut parts = Vec::new();
    for (names, unit_us) in UNITS {
        if us < unit_us || (unit_us == 1 && !parts.is_empty()) {
            continue;
        }
        let count = us / unit_us;
        let rest = us % unit_us;
        if unit_us == SECOND_US && rest >= 1000 {
            parts.push(format!("{count}.{:03}s", rest / 1000));
            break;
        }
        parts.push(format!("{count}{}", names.split(' ').next().unwrap_or_default()));
        us = rest;
    }
    if parts.is_empty() { "0".into() } else { parts.join(" ") }
}

/// `3s ago` or `1h 5min left`, as systemd rounds it.
pub(crate) fn format_relative(wall_us: u64, now_us: u64) -> String {
    let us = wall_us.abs_diff(now_us);
    let s = us / SECOND_US;
    let minutes = us / MINUTE_US;
    let hours = us / HOUR_US;
    let span = match minutes {
        _ if s == 0 => format!("{}ms", us / 1000),
        0 => format!("{s}s"),
        1..5 => format!("{minutes}min {}s", s % 60),
        5..60 => format!("{minutes}min"),
        60..360 => format!("{hours}h {}min", minutes % 60),
        360..1500 => format!("{hours}h"),
        1500..2880 => format!("1 day {}h", hours - 24),
        _ => format!("{} days", hours / 24),
    };
    format!("{span} {}", if wall_us > now_us { "left" } else { "ago" })
}

/// `Thu 2026-01-01 00:00:00 UTC`.
pub(crate) fn format_timestamp(wall_us: u64) -> String {
    format_date(wall_us, "%a %F %T UTC")
}

/// Parses `today`, `-5min`, `10 seconds ago`, `00:05` or `2026-01-01 00:00:05`.
pub(crate) fn parse_timestamp(text: &str, now_us: u64) -> Option<u64> {
    let today_us = now_us - now_us % DAY_US;
    let text = text.strip_suffix(" UTC").unwrap_or(text);
    match text {
        "now" => return Some(now_us),
        "today" => return Some(today_us),
        "yesterday" => return Some(today_us.saturating_sub(DAY_US)),
        "tomorrow" => return Some(today_us + DAY_US),
        _ => {}
    }
    if let Some(span) = text.strip_prefix('-').or(text.strip_suffix(" ago")) {
        return Some(now_us.saturating_sub(parse_span(span)?));
    }
    if let Some(span) = text.strip_prefix('+').or(text.strip_suffix(" left")) {
        return now_us.checked_add(parse_span(span)?);
    }
    if let Some(span) = text.strip_prefix('@') {
        return parse_span(span);
    }
    let numbers = |text: &str, separator: char| -> Option<Vec<i64>> {
        text.split(separator).map(|part| part.parse::<u16>().ok().map(i64::from)).collect()
    };
    // The weekday that `systemctl` prints before a date is redundant.
    let text = text.trim_start_matches(|c: char| c.is_ascii_alphabetic()).trim_ascii_start();
    let (date, time) = match text.split_once(' ') {
        Some((date, time)) => (Some(date), time),
        None if text.contains(':') => (None, text),
        None => (Some(text), "0:0"),
    };
    let day = match date {
        None => (today_us / DAY_US) as i64,
        Some(date) => {
            let [year, month @ 1..=12, day] = numbers(date, '-')?[..] else { return None };
            Some(days_from_civil(year, month, day))
                .filter(|number| civil_from_days(*number) == (year, month, day))?
        }
    };
    let seconds = match numbers(time, ':')?[..] {
        [hour @ 0..24, minute @ 0..60] => hour * 3600 + minute * 60,
        [hour @ 0..24, minute @ 0..60, second @ 0..=60] => hour * 3600 + minute * 60 + second,
        _ => return None,
    };
    u64::try_from(day * DAY_S + seconds).ok()?.checked_mul(SECOND_US)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spans_have_units() {
        for (text, us, printed) in [
            ("5", 5_000_000, "5s"),
            ("1min 30s", 90_000_000, "1min 30s"),
            ("100ms", 100_000, "100ms"),
            ("1.5h", 5_400_000_000, "1h 30min"),
            ("infinity", NEVER, "infinity"),
        ] {
            assert_eq!((parse_span(text), &*format_span(us)), (Some(us), printed));
        }
        assert_eq!((parse_span("x"), parse_span("")), (None, None));
    }

    #[test]
    fn absolute_and_relative_timestamps_are_parsed() {
        let now_us = 1_767_225_600_000_000 + HOUR_US;
        let parse = |text| parse_timestamp(text, now_us);
        assert_eq!(parse("2026-01-01 00:30"), Some(1_767_227_400_000_000));
        assert_eq!(parse("00:30"), parse("Thu 2026-01-01 00:30:00 UTC"));
        assert_eq!(parse("2026-01-01"), parse("today"));
        assert_eq!(parse("-5min"), Some(now_us - 300_000_000));
        assert_eq!(parse("10 seconds ago"), Some(now_us - 10_000_000));
        assert_eq!((parse("x"), parse("2026-13-01")), (None, None));
    }
}
