//! Cron schedules, with the error messages of `robfig/cron`, the parser Kubernetes uses. UTC only.

use std::ops::RangeInclusive;

use golang::date::{DAY_S, civil_from_days};

const MINUTE_S: i64 = 60;
/// How many days ahead to search, since a schedule such as 30 February never fires.
const SEARCH_DAYS_MAX: i64 = 5 * 366;
const MONTHS: [&str; 12] =
    ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];
const DAYS: [&str; 7] = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"];

/// A recurring schedule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Schedule {
    /// A fixed interval in seconds.
    Every(i64),
    At(Box<Fields>),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fields {
    minutes: Field,
    hours: Field,
    days: Field,
    months: Field,
    weekdays: Field,
}

/// The values a field matches, one bit each.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Field {
    bits: u64,
    /// The field is a wildcard: `*`.
    is_wildcard: bool,
}

impl Field {
    fn matches(self, number: i64) -> bool {
        self.bits >> number & 1 == 1
    }

    fn parse(text: &str, all: RangeInclusive<u64>, names: &[&str]) -> Result<Field, String> {
        let mut field = Field::default();
        for part in text.split(',').filter(|part| !part.is_empty()) {
            let one = Field::parse_range(part, &all, names)?;
            field.bits |= one.bits;
            field.is_wildcard |= one.is_wildcard;
        }
        Ok(field)
    }

    /// `3`, `1-5`, `*/15`
    fn parse_range(text: &str, all: &RangeInclusive<u64>, names: &[&str]) -> Result<Field, String> {
        let (range, steps) = text.split_once('/').map_or((text, None), |(a, b)| (a, Some(b)));
        let (low, high) = range.split_once('-').map_or((range, None), |(a, b)| (a, Some(b)));
        let mut is_wildcard = ["*", "?"].contains(&low);
        let (first, mut last) = match (is_wildcard, high) {
            (true, _) => (*all.start(), *all.end()),
            (false, None) => {
                let only = parse_number_or_name(low, *all.start(), names)?;
                (only, only)
            }
            (false, Some(high)) if high.contains('-') => {
                return Err(format!("too many hyphens: {text}"));
            }
            (false, Some(high)) => (
                parse_number_or_name(low, *all.start(), names)?,
                parse_number_or_name(high, *all.start(), names)?,
            ),
        };
        let step = match steps {
            None => 1,
            Some(steps) if steps.contains('/') => return Err(format!("too many slashes: {text}")),
            Some(steps) => {
                let step = parse_number(steps)?;
                // `N/step` means from N to the maximum.
                if high.is_none() {
                    last = *all.end();
                }
                is_wildcard &= step <= 1;
                step
            }
        };
        if first < *all.start() {
            let min = all.start();
            return Err(format!("beginning of range ({first}) below minimum ({min}): {text}"));
        }
        if last > *all.end() {
            return Err(format!("end of range ({last}) above maximum ({}): {text}", all.end()));
        }
        if first > last {
            return Err(format!(
                "beginning of range ({first}) beyond end of range ({last}): {text}"
            ));
        }
        if step == 0 {
            return Err(format!("step of range should be a positive number: {text}"));
        }
        let numbers = (first..=last).step_by(usize::try_from(step).unwrap_or(usize::MAX));
        Ok(Field { bits: numbers.fold(0, |bits, number| bits | 1 << number), is_wildcard })
    }
}

fn parse_number_or_name(text: &str, first: u64, names: &[&str]) -> Result<u64, String> {
    let is_it = |name: &&str| name.eq_ignore_ascii_case(text);
    match names.iter().position(is_it) {
        Some(at) => Ok(at as u64 + first),
        None => parse_number(text),
    }
}

fn parse_number(text: &str) -> Result<u64, String> {
    let parsed = golang::number::parse_int(text, 10);
    let number = parsed.map_err(|why| {
        format!("failed to parse int from {text}: {}", why.replace("ParseInt", "Atoi"))
    })?;
    u64::try_from(number).map_err(|_| format!("negative number ({number}) not allowed: {text}"))
}

impl Schedule {
    /// Parses five fields, or a descriptor such as `@hourly`.
    ///
    /// # Errors
    /// The message the API server reports for an invalid schedule.
    pub fn parse(text: &str) -> Result<Schedule, String> {
        let text = text.trim();
        let fields = match text {
            "" => return Err("empty spec string".into()),
            "@yearly" | "@annually" => "0 0 1 1 *",
            "@monthly" => "0 0 1 * *",
            "@weekly" => "0 0 * * 0",
            "@daily" | "@midnight" => "0 0 * * *",
            "@hourly" => "0 * * * *",
            _ if text.starts_with('@') => return Schedule::parse_every(text),
            fields => fields,
        };
        let all: Vec<&str> = fields.split_whitespace().collect();
        let [minutes, hours, days, months, weekdays] = all[..] else {
            return Err(format!(
                "expected exactly 5 fields, found {}: [{}]",
                all.len(),
                all.join(" ")
            ));
        };
        Ok(Schedule::At(Box::new(Fields {
            minutes: Field::parse(minutes, 0..=59, &[])?,
            hours: Field::parse(hours, 0..=23, &[])?,
            days: Field::parse(days, 1..=31, &[])?,
            months: Field::parse(months, 1..=12, &MONTHS)?,
            weekdays: Field::parse(weekdays, 0..=6, &DAYS)?,
        })))
    }

    /// `@every 5m`
    fn parse_every(text: &str) -> Result<Schedule, String> {
        let Some(length) = text.strip_prefix("@every ") else {
            return Err(format!("unrecognized descriptor: {text}"));
        };
        let length_ns = golang::duration::parse_ns(length)
            .map_err(|why| format!("failed to parse duration {text}: {why}"))?;
        Ok(Schedule::Every((length_ns / 1_000_000_000).max(1)))
    }

    /// The first scheduled time after `after_s`, in Unix seconds.
    pub fn next_after(&self, after_s: i64) -> Option<i64> {
        let fields = match self {
            Schedule::Every(length_s) => return Some(after_s + length_s),
            Schedule::At(fields) => fields,
        };
        let from_s = (after_s.div_euclid(MINUTE_S) + 1) * MINUTE_S;
        let today = from_s.div_euclid(DAY_S);
        let days = (today..today + SEARCH_DAYS_MAX).filter(|day| fields.matches_day(*day));
        let mut minutes = days.flat_map(|day| {
            let first = if day == today { from_s.rem_euclid(DAY_S) / MINUTE_S } else { 0 };
            (first..DAY_S / MINUTE_S).map(move |minute| (day, minute))
        });
        let is_meant = |(_, minute): &(i64, i64)| {
            fields.hours.matches(minute / 60) && fields.minutes.matches(minute % 60)
        };
        minutes.find(is_meant).map(|(day, minute)| day * DAY_S + minute * MINUTE_S)
    }
}

impl Fields {
    fn matches_day(&self, day: i64) -> bool {
        let (_, month, of_month) = civil_from_days(day);
        // The first day of Unix time was a Thursday.
        let is_day = self.days.matches(of_month);
        let is_weekday = self.weekdays.matches((day + 4).rem_euclid(7));
        let is_either = if self.days.is_wildcard || self.weekdays.is_wildcard {
            is_day && is_weekday
        } else {
            is_day || is_weekday
        };
        self.months.matches(month) && is_either
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::age::parse_time;

    #[test]
    fn the_next_time_is_the_first_that_fits() {
        for (schedule, after, next) in [
            ("* * * * *", "2026-12-24T15:00:00Z", "2026-12-24T15:01:00Z"),
            ("*/15 * * * *", "2026-12-24T15:01:30Z", "2026-12-24T15:15:00Z"),
            ("0 9-17/4 * * mon-fri", "2026-12-25T17:00:00Z", "2026-12-28T09:00:00Z"),
            ("30 6 29 feb *", "2026-01-01T00:00:00Z", "2028-02-29T06:30:00Z"),
            // Either the day of the month or the weekday may match.
            ("0 0 13 * 5", "2026-12-24T00:00:00Z", "2026-12-25T00:00:00Z"),
            ("0 0 13 * 5", "2026-12-11T00:00:00Z", "2026-12-13T00:00:00Z"),
            ("@yearly", "2026-12-24T00:00:00Z", "2027-01-01T00:00:00Z"),
            ("@every 90s", "2026-12-24T00:00:00Z", "2026-12-24T00:01:30Z"),
        ] {
            let found = Schedule::parse(schedule).unwrap().next_after(parse_time(after).unwrap());
            assert_eq!(found, parse_time(next), "{schedule}");
        }
        assert_eq!(Schedule::parse("0 0 30 2 *").unwrap().next_after(0), None);
    }

    #[test]
    fn errors_are_those_of_the_library() {
        for (schedule, why) in [
            ("", "empty spec string"),
            ("*", "expected exactly 5 fields, found 1: [*]"),
            ("61 * * * *", "end of range (61) above maximum (59): 61"),
            ("* * 0 * *", "beginning of range (0) below minimum (1): 0"),
            ("5-3 * * * *", "beginning of range (5) beyond end of range (3): 5-3"),
            ("*/0 * * * *", "step of range should be a positive number: */0"),
            ("1-2-3 * * * *", "too many hyphens: 1-2-3"),
            (
                "a * * * *",
                "failed to parse int from a: strconv.Atoi: parsing \"a\": invalid syntax",
            ),
            ("@often", "unrecognized descriptor: @often"),
        ] {
            assert_eq!(Schedule::parse(schedule), Err(why.into()), "{schedule}");
        }
    }
}
