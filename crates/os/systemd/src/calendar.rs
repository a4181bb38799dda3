//! Calendar expressions such as `Mon..Fri *-*-* 02:00`, after `systemd.time(7)`.
//!
//! Left out: fractions of seconds, and time zones other than UTC.

use std::fmt;

use golang::date::{DAY_S, civil_from_days, days_from_civil};

use crate::time::SECOND_US;

const WEEKDAYS: [&str; 7] =
    ["Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"];
const LAST_YEAR: i64 = 2199;

/// `5`, `5..9`, `5/2` or `5..9/2`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Range {
    start: i64,
    stop: Option<i64>,
    step: Option<i64>,
}

/// The allowed values of one field. Empty for `*`.
#[derive(Clone, Debug)]
struct Field(Vec<Range>);

impl Field {
    fn parse(text: &str, min: i64, max: i64) -> Option<Field> {
        let number = |text: &str| text.parse::<u16>().ok().map(i64::from);
        let value = |text: &str| number(text).filter(|value| (min..=max).contains(value));
        let mut ranges = Vec::new();
        for item in text.split(',').filter(|_| text != "*") {
            let (item, step) = match item.split_once('/') {
                Some((item, step)) => (item, Some(number(step).filter(|step| *step > 0)?)),
                None => (item, None),
            };
            let (start, stop) = match item.split_once("..") {
                Some((start, stop)) => (value(start)?, Some(value(stop)?)),
                None => (value(item)?, None),
            };
            if stop.is_some_and(|stop| stop < start) || step.is_some_and(|step| step > max) {
                return None;
            }
            ranges.push(Range { start, stop, step });
        }
        ranges.sort();
        ranges.dedup();
        Some(Field(ranges))
    }

    /// With `counts_down`, a repetition without an end runs towards 1.
    fn matches(&self, value: i64, counts_down: bool) -> bool {
        let matches = |&Range { start, stop, step }: &Range| {
            let is_within = match (stop, step) {
                (Some(stop), _) => (start..=stop).contains(&value),
                (None, Some(_)) if counts_down => value <= start,
                (None, Some(_)) => value >= start,
                (None, None) => value == start,
            };
            is_within && (value - start) % step.unwrap_or(1) == 0
        };
        self.0.is_empty() || self.0.iter().any(matches)
    }
}

impl fmt::Display for Field {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (at, Range { start, stop, step }) in self.0.iter().enumerate() {
            write!(f, "{}{start:02}", if at > 0 { "," } else { "" })?;
            stop.map_or(Ok(()), |stop| write!(f, "..{stop:02}"))?;
            step.map_or(Ok(()), |step| write!(f, "/{step}"))?;
        }
        f.write_str(if self.0.is_empty() { "*" } else { "" })
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Calendar {
    /// One bit per day, from Monday. Zero means every day.
    weekdays: u8,
    /// Year, month, day, hour, minute and second.
    fields: [Field; 6],
    /// The day is counted from the end of the month (`~`).
    from_end: bool,
    /// The time zone as written, or empty. Every zone is treated as UTC.
    pub(crate) zone: String,
}

impl Calendar {
    pub(crate) fn parse(text: &str) -> Option<Calendar> {
        let (text, zone) = match text.rsplit_once(' ') {
            Some((text, zone))
                if zone.eq_ignore_ascii_case("UTC")
                    || zone.starts_with(char::is_uppercase) && zone.contains('/') =>
            {
                (text, zone.into())
            }
            _ => (text, String::new()),
        };
        let text = match &*text.to_ascii_lowercase() {
            "minutely" => "*:*",
            "hourly" => "*:0",
            "daily" => "0:0",
            "weekly" => "Mon",
            "monthly" => "*-1",
            "quarterly" => "1,4,7,10-1",
            "semiannually" => "1,7-1",
            "yearly" | "annually" => "1-1",
            _ => text,
        };
        let mut words = text.split_ascii_whitespace().peekable();
        words.peek()?;
        let weekdays = words.next_if(|word| word.starts_with(char::is_alphabetic));
        let weekdays = weekdays.map_or(Some(0), parse_weekdays)?;
        let date = words.next_if(|word| !word.contains(':')).unwrap_or("*-*");
        let from_end = date.rfind('~').is_some_and(|at| !date[at..].contains('-'));
        let date = if from_end { date.replacen('~', "-", 1) } else { date.into() };
        let (year, month, day) = match date.split('-').collect::<Vec<_>>()[..] {
            [month, day] => ("*", month, day),
            [year, month, day] => (year, month, day),
            _ => return None,
        };
        let time: Vec<&str> = words.next().unwrap_or("0:0").split(':').collect();
        let (hour, minute, second) = match time[..] {
            [hour, minute] => (hour, minute, "0"),
            [hour, minute, second] => (hour, minute, second),
            _ => return None,
        };
        let fields = [
            Field::parse(year, 1970, LAST_YEAR)?,
            Field::parse(month, 1, 12)?,
            Field::parse(day, 1, if from_end { 28 } else { 31 })?,
            Field::parse(hour, 0, 23)?,
            Field::parse(minute, 0, 59)?,
            Field::parse(second, 0, 59)?,
        ];
        words.next().is_none().then_some(Calendar { weekdays, fields, from_end, zone })
    }

    pub(crate) fn is_utc(&self) -> bool {
        self.zone.is_empty() || self.zone.to_ascii_uppercase().ends_with("UTC")
    }

    /// The first matching second after `wall_us`.
    pub(crate) fn next_elapse(&self, wall_us: u64) -> Option<u64> {
        let start = (wall_us / SECOND_US + 1) as i64;
        let [years, months, month_days, hours, minutes, seconds] = &self.fields;
        let mut day = start / DAY_S;
        while day < days_from_civil(LAST_YEAR + 1, 1, 1) {
            let (year, month, month_day) = civil_from_days(day);
            let next_month = days_from_civil(year + month / 12, month % 12 + 1, 1);
            if !years.matches(year, false) || !months.matches(month, false) {
                day = next_month;
                continue;
            }
            let month_day = if self.from_end { next_month - day } else { month_day };
            // 1 January 1970 was a Thursday.
            let is_weekday = self.weekdays == 0 || (self.weekdays >> ((day + 3) % 7)) & 1 == 1;
            if is_weekday && month_days.matches(month_day, self.from_end) {
                let mut time = (start - day * DAY_S).max(0);
                while time < DAY_S {
                    time += match (time / 3600, time / 60 % 60, time % 60) {
                        (hour, ..) if !hours.matches(hour, false) => 3600 - time % 3600,
                        (_, minute, second) if !minutes.matches(minute, false) => 60 - second,
                        (.., second) if !seconds.matches(second, false) => 1,
                        _ => return Some((day * DAY_S + time) as u64 * SECOND_US),
                    };
                }
            }
            day += 1;
        }
        None
    }
}

fn parse_weekdays(text: &str) -> Option<u8> {
    let number = |name: &str| {
        let is_it = |day: &&str| [*day, &day[..3]].iter().any(|it| it.eq_ignore_ascii_case(name));
        WEEKDAYS.iter().position(is_it)
    };
    text.trim_end_matches(',').split(',').try_fold(0, |bits, item| {
        let (first, last) = item.split_once("..").or(item.split_once('-')).unwrap_or((item, item));
        let first = number(first)?;
        let last = number(last)?;
        (first <= last).then(|| (first..=last).fold(bits, |bits, day| bits | (1 << day)))
    })
}

/// The normalised form.
impl fmt::Display for Calendar {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let weekdays: Vec<usize> = (0..7).filter(|day| (self.weekdays >> day) & 1 == 1).collect();
        let name = |day: &usize| &WEEKDAYS[*day][..3];
        let runs = weekdays.chunk_by(|a, b| a + 1 == *b).map(|run| match run {
            [first, _, .., last] => format!("{}..{}", name(first), name(last)),
            _ => run.iter().map(name).collect::<Vec<_>>().join(","),
        });
        if (1..7).contains(&weekdays.len()) {
            write!(f, "{} ", runs.collect::<Vec<_>>().join(","))?;
        }
        let [year, month, day, hour, minute, second] = &self.fields;
        let separator = if self.from_end { '~' } else { '-' };
        let gap = if self.zone.is_empty() { "" } else { " " };
        write!(f, "{year}-{month}{separator}{day} {hour}:{minute}:{second}{gap}{}", self.zone)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Thursday, 1 January 2026.
    const NOW_US: u64 = 1_767_225_600 * SECOND_US;

    #[test]
    fn the_next_elapse_is_found() {
        for (text, next) in [
            ("daily", "2026-01-02 00:00:00"),
            ("*:0/15", "2026-01-01 00:15:00"),
            ("Sat,Sun 2:30", "2026-01-03 02:30:00"),
            ("*-02-29 1..5/2:0:7", "2028-02-29 01:00:07"),
            ("Mon *-05~07/1", "2026-05-25 00:00:00"),
        ] {
            let found = Calendar::parse(text).unwrap().next_elapse(NOW_US).unwrap();
            assert_eq!(posix::format_date(found, "%F %T"), next, "{text}");
        }
        assert_eq!(Calendar::parse("*-02-30").unwrap().next_elapse(NOW_US), None);
    }

    #[test]
    fn damaged_calendar_expressions_never_panic() {
        let valid = b"Mon..Wed,Sat 2026..2030/2-1,6~03 0/6:05,35:00 UTC";
        for bytes in test_support::mutations(valid, 1000) {
            if let Some(calendar) = Calendar::parse(&String::from_utf8_lossy(&bytes)) {
                let next = calendar.next_elapse(NOW_US);
                assert!(next.is_none_or(|next| next > NOW_US));
                assert_eq!(
                    Calendar::parse(&calendar.to_string()).unwrap().next_elapse(NOW_US),
                    next
                );
            }
        }
    }
}
