//! The date parser for `date -d`, `touch -d` and `find -newermt`.
//!
//! It accepts dates (`2024-01-09`, `1/9/2024`, `9 Jan 2024`, `Jan 9`), times (`12:30`, `2:30pm`,
//! `08:00:00.5Z`), numeric zones or `UTC`, `@seconds`, weekdays, and relative items such as `-7
//! days`, `next month`, `2 hours ago` and `yesterday`. The year may follow the time, as in
//! the output of `openssl` and of `date` itself. Left out: other zone names, and a year alone.

use golang::date::{civil_from_days, days_from_civil};

const SECOND_US: i64 = 1_000_000;
const DAY_S: i64 = 86_400;

/// Parses a date into microseconds since 1970; `None` if it is invalid.
pub(crate) fn parse(text: &str, now_us: u64) -> Option<i64> {
    let now_us = i64::try_from(now_us).ok()?;
    let text = text.trim();
    if let Some(seconds) = text.strip_prefix('@') {
        return parse_epoch_us(seconds);
    }
    let mut when = DateParts::default();
    let tokens = tokenise(text)?;
    let mut at = 0;
    while at < tokens.len() {
        at += when.parse_item(&tokens[at..])?;
    }
    when.resolve_timestamp_us(now_us)
}

/// Parses the operand that `date` sets the clock with: `MMDDhhmm[[CC]YY][.ss]`.
pub(crate) fn parse_clock_operand(text: &str, now_us: u64) -> Option<i64> {
    let (digits, seconds) = text.split_once('.').unwrap_or((text, "00"));
    let is_number = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
    if !is_number(digits) || !is_number(seconds) || seconds.len() != 2 {
        return None;
    }
    let pair = |at: usize| digits.get(at..at + 2)?.parse::<i64>().ok();
    let month = pair(0)?;
    let day = pair(2)?;
    let hour = pair(4)?;
    let minute = pair(6)?;
    let year = match digits.len() {
        8 => civil_from_days(i64::try_from(now_us).ok()? / SECOND_US / DAY_S).0,
        10 => pair(8).map(|year| if year < 69 { 2000 + year } else { 1900 + year })?,
        12 => pair(8)? * 100 + pair(10)?,
        _ => return None,
    };
    let second: i64 = seconds.parse().ok()?;
    let number = days_from_civil(year, month, day);
    let is_there = (1..=12).contains(&month) && civil_from_days(number) == (year, month, day);
    if !is_there || hour > 23 || minute > 59 || second > 59 {
        return None;
    }
    Some((number * DAY_S + hour * 3_600 + minute * 60 + second) * SECOND_US)
}

/// `1700000000.5`, which may be before 1970.
fn parse_epoch_us(text: &str) -> Option<i64> {
    let (sign, digits) = text.strip_prefix('-').map_or((1, text), |rest| (-1, rest));
    let (whole, part) = digits.split_once('.').unwrap_or((digits, ""));
    let part: String = format!("{part:0<6}").chars().take(6).collect();
    let us = whole.parse::<i64>().ok()?.checked_mul(SECOND_US)?.checked_add(part.parse().ok()?)?;
    Some(sign * us)
}

#[derive(Clone, Debug, PartialEq)]
enum Token {
    Word(String),
    /// Its digits, and a sign right before them.
    Number(String, Option<char>),
    Sign(char),
}

fn tokenise(text: &str) -> Option<Vec<Token>> {
    let chars: Vec<char> = text.chars().collect();
    let mut tokens = Vec::new();
    let mut at = 0;
    while at < chars.len() {
        let c = chars[at];
        let run = |from: usize, holds: fn(&char) -> bool| -> String {
            chars[from..].iter().take_while(|c| holds(c)).collect()
        };
        if c.is_whitespace() || c == ',' {
            at += 1;
        } else if c.is_ascii_digit() {
            let digits = run(at, char::is_ascii_digit);
            at += digits.len();
            tokens.push(Token::Number(digits, None));
        } else if c.is_alphabetic() {
            let word = run(at, |c| c.is_alphabetic() || *c == '.');
            at += word.chars().count();
            tokens.push(Token::Word(word.to_lowercase().trim_end_matches('.').into()));
        } else if "+-".contains(c) {
            at += 1;
            while chars.get(at).is_some_and(|c| c.is_whitespace()) {
                at += 1;
            }
            let digits = run(at, char::is_ascii_digit);
            at += digits.len();
            tokens.push(if digits.is_empty() {
                Token::Sign(c)
            } else {
                Token::Number(digits, Some(c))
            });
        } else if ":/.".contains(c) {
            at += 1;
            tokens.push(Token::Sign(c));
        } else {
            return None;
        }
    }
    Some(tokens)
}

/// The parts parsed so far.
#[derive(Default)]
struct DateParts {
    date: Option<(i64, i64, i64)>,
    /// A date without a year.
    day: Option<(i64, i64)>,
    time_us: Option<i64>,
    zone_s: Option<i64>,
    weekday: Option<(i64, i64)>,
    months: i64,
    days: i64,
    us: i64,
    has_items: bool,
    /// The last step, for `ago`.
    last_offset: Option<(i64, i64, i64)>,
}

const MONTHS: [&str; 12] =
    ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];
const WEEKDAYS: [&str; 7] = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"];

fn parse_month(word: &str) -> Option<i64> {
    let full = [
        "january",
        "february",
        "march",
        "april",
        "may",
        "june",
        "july",
        "august",
        "september",
        "october",
        "november",
        "december",
    ];
    let found = MONTHS.iter().position(|name| *name == word);
    found.or(full.iter().position(|name| *name == word)).map(|at| at as i64 + 1)
}

fn parse_weekday(word: &str) -> Option<i64> {
    let full = ["sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday"];
    let found = WEEKDAYS.iter().position(|name| *name == word);
    found.or(full.iter().position(|name| *name == word)).map(|at| at as i64)
}

/// The length of a unit in a relative date, such as the week in `2 weeks ago`.
#[derive(Debug, Clone, Copy)]
struct StepUnit {
    months: i64,
    days: i64,
    us: i64,
}

/// Parses the name of a unit, singular or plural.
fn parse_unit(word: &str) -> Option<StepUnit> {
    Some(match word.strip_suffix('s').unwrap_or(word) {
        "year" => StepUnit { months: 12, days: 0, us: 0 },
        "month" => StepUnit { months: 1, days: 0, us: 0 },
        "fortnight" => StepUnit { months: 0, days: 14, us: 0 },
        "week" => StepUnit { months: 0, days: 7, us: 0 },
        "day" => StepUnit { months: 0, days: 1, us: 0 },
        "hour" => StepUnit { months: 0, days: 0, us: 3_600 * SECOND_US },
        "minute" | "min" => StepUnit { months: 0, days: 0, us: 60 * SECOND_US },
        "second" | "sec" => StepUnit { months: 0, days: 0, us: SECOND_US },
        _ => return None,
    })
}

impl DateParts {
    fn add_offset(&mut self, count: i64, unit: StepUnit) -> Option<()> {
        let StepUnit { months, days, us } = unit;
        let step = (months.checked_mul(count)?, days.checked_mul(count)?, us.checked_mul(count)?);
        self.months = self.months.checked_add(step.0)?;
        self.days = self.days.checked_add(step.1)?;
        self.us = self.us.checked_add(step.2)?;
        self.last_offset = Some(step);
        Some(())
    }

    /// Parses the first item and returns the number of tokens consumed.
    fn parse_item(&mut self, tokens: &[Token]) -> Option<usize> {
        use Token::{Number, Sign, Word};
        self.has_items = true;
        let number = |token: &Token| match token {
            Number(digits, _) => digits.parse::<i64>().ok(),
            _ => None,
        };
        match tokens {
            // 2024-01-09, and a T between date and time.
            [Number(year, None), Number(month, Some('-')), Number(day, Some('-')), rest @ ..]
                if year.len() >= 4 =>
            {
                self.date = Some((year.parse().ok()?, month.parse().ok()?, day.parse().ok()?));
                Some(3 + usize::from(matches!(rest.first(), Some(Word(t)) if t == "t")))
            }
            [Number(month, None), Sign('/'), day, Sign('/'), year, ..] => {
                let first = month.parse::<i64>().ok()?;
                let year = number(year)?;
                // 2024/1/9 or 1/9/2024.
                self.date = Some(if month.len() >= 4 {
                    (first, number(day)?, year)
                } else {
                    (if year < 100 { 2000 + year } else { year }, first, number(day)?)
                });
                Some(5)
            }
            [Number(hour, None), Sign(':'), minute, ..] => {
                let mut used = 3;
                let hour = hour.parse::<i64>().ok()?;
                let minute = number(minute)?;
                let mut us = 0;
                if let [Sign(':'), second, ..] = &tokens[used..] {
                    us = number(second)? * SECOND_US;
                    used += 2;
                    if let [Sign('.'), Number(part, None), ..] = &tokens[used..] {
                        us += parse_epoch_us(&format!("0.{part}"))?;
                        used += 2;
                    }
                }
                let hour = self.apply_am_pm(hour, &tokens[used..], &mut used)?;
                let is_time =
                    (0..24).contains(&hour) && (0..60).contains(&minute) && us < 61 * SECOND_US;
                self.time_us = Some((hour * 60 + minute) * 60 * SECOND_US + us).filter(|_| is_time);
                self.time_us?;
                // +02:00 or -0730 directly after a time is a zone.
                if let [Number(zone, Some(sign)), rest @ ..] = &tokens[used..] {
                    let zone_number: i64 = zone.parse().ok()?;
                    let (hours, minutes) = match rest {
                        [Sign(':'), minutes, ..] => {
                            used += 2;
                            (zone_number, number(minutes)?)
                        }
                        _ if zone.len() > 2 => (zone_number / 100, zone_number % 100),
                        _ => (zone_number, 0),
                    };
                    let seconds = (hours * 60 + minutes) * 60;
                    self.zone_s = Some(if *sign == '-' { -seconds } else { seconds });
                    used += 1;
                }
                Some(used)
            }
            // 9 Jan 2024 and 9-Jan-2024 are read as 9 Jan.
            [Number(day, None), Word(word), rest @ ..] if parse_month(word).is_some() => {
                Some(2 + self.set_date(parse_month(word)?, day.parse().ok()?, rest)?)
            }
            [Word(word), Number(day, _), rest @ ..] if parse_month(word).is_some() => {
                Some(2 + self.set_date(parse_month(word)?, day.parse().ok()?, rest)?)
            }
            [Number(count, sign), Word(word), ..] if parse_unit(word).is_some() => {
                let count: i64 = count.parse().ok()?;
                self.add_offset(
                    if *sign == Some('-') { -count } else { count },
                    parse_unit(word)?,
                )?;
                Some(2)
            }
            [Number(hour, None), Word(half), ..]
                if ["am", "pm", "a.m", "p.m"].contains(&half.as_str()) =>
            {
                let mut used = 1;
                let hour = self.apply_am_pm(hour.parse().ok()?, &tokens[1..], &mut used)?;
                self.time_us = Some(hour * 3_600 * SECOND_US);
                Some(used)
            }
            // 20240109
            [Number(date, None), ..] if date.len() == 8 => {
                let date: i64 = date.parse().ok()?;
                self.date = Some((date / 10_000, date / 100 % 100, date % 100));
                Some(1)
            }
            // Jan 9 12:30:00 2024
            [Number(year, None), ..]
                if self.day.is_some() && (self.time_us.is_some() || year.len() > 2) =>
            {
                let (month, day) = self.day.take()?;
                let number: i64 = year.parse().ok().filter(|number| *number <= 9_999)?;
                let century = match (year.len(), number) {
                    (2, ..69) => 2000,
                    (2, _) => 1900,
                    _ => 0,
                };
                self.date = Some((century + number, month, day));
                Some(1)
            }
            // 12 and 1230 alone are a time.
            [Number(time, None), ..]
                if self.time_us.is_none() && [1, 2, 4].contains(&time.len()) =>
            {
                let number: i64 = time.parse().ok()?;
                let (hour, minute) =
                    if time.len() == 4 { (number / 100, number % 100) } else { (number, 0) };
                let is_time = hour < 24 && minute < 60;
                self.time_us = Some((hour * 60 + minute) * 60 * SECOND_US).filter(|_| is_time);
                self.time_us.map(|_| 1)
            }
            [Word(word), rest @ ..] => self.parse_word(word, rest),
            _ => None,
        }
    }

    /// Records a day and month, with the year if one follows. Returns the number of tokens the year
    /// took.
    fn set_date(&mut self, month: i64, day: i64, rest: &[Token]) -> Option<usize> {
        if let [Token::Number(year, _), after @ ..] = rest
            && year.len() == 4
            && !matches!(after.first(), Some(Token::Sign(':')))
        {
            self.date = Some((year.parse().ok()?, month, day));
            return Some(1);
        }
        self.day = Some((month, day));
        Some(0)
    }

    /// The hour by `am` or `pm`, if it follows.
    fn apply_am_pm(&self, hour: i64, rest: &[Token], used: &mut usize) -> Option<i64> {
        let Some(Token::Word(word)) = rest.first() else { return Some(hour) };
        let noon = match word.as_str() {
            "am" | "a.m" => 0,
            "pm" | "p.m" => 12,
            _ => return Some(hour),
        };
        *used += 1;
        (1..=12).contains(&hour).then_some(hour % 12 + noon)
    }

    fn parse_word(&mut self, word: &str, rest: &[Token]) -> Option<usize> {
        match word {
            "now" | "today" => Some(1),
            "yesterday" => self.add_offset(-1, StepUnit { months: 0, days: 1, us: 0 }).map(|()| 1),
            "tomorrow" => self.add_offset(1, StepUnit { months: 0, days: 1, us: 0 }).map(|()| 1),
            "midnight" => {
                self.time_us = Some(0);
                Some(1)
            }
            "noon" => {
                self.time_us = Some(12 * 3_600 * SECOND_US);
                Some(1)
            }
            "utc" | "gmt" | "z" | "ut" => {
                self.zone_s = Some(0);
                Some(1)
            }
            "ago" => {
                let (months, days, us) = self.last_offset.take()?;
                self.months -= 2 * months;
                self.days -= 2 * days;
                self.us -= 2 * us;
                Some(1)
            }
            "next" | "last" | "this" => {
                let count =
                    ["last", "this", "next"].iter().position(|known| *known == word)? as i64 - 1;
                let Some(Token::Word(next_word)) = rest.first() else { return None };
                match (parse_unit(next_word), parse_weekday(next_word)) {
                    (Some(unit), _) => self.add_offset(count, unit)?,
                    (_, Some(day)) => self.weekday = Some((day, count)),
                    _ => return None,
                }
                Some(2)
            }
            _ => {
                if let Some(day) = parse_weekday(word) {
                    self.weekday = Some((day, 0));
                } else {
                    // `day` alone is one day.
                    self.add_offset(1, parse_unit(word)?)?;
                }
                Some(1)
            }
        }
    }

    fn resolve_timestamp_us(&self, now_us: i64) -> Option<i64> {
        if !self.has_items {
            // An empty text is today's midnight.
            return Some(now_us.div_euclid(DAY_S * SECOND_US) * DAY_S * SECOND_US);
        }
        let today = now_us.div_euclid(DAY_S * SECOND_US);
        let (year, month, day) = match (self.date, self.day) {
            (Some(date), _) => date,
            (None, Some((month, day))) => (civil_from_days(today).0, month, day),
            (None, None) => civil_from_days(today),
        };
        if !(1..=12).contains(&month) || !(1..=31).contains(&day) || !(0..=9999).contains(&year) {
            return None;
        }
        let month_days =
            days_from_civil(year + month / 12, month % 12 + 1, 1) - days_from_civil(year, month, 1);
        if day > month_days {
            return None;
        }
        let has_date = self.date.is_some() || self.day.is_some() || self.weekday.is_some();
        let time_us = match self.time_us {
            Some(us) => us,
            None if has_date => 0,
            None => now_us.rem_euclid(DAY_S * SECOND_US),
        };
        let months = year.checked_mul(12)?.checked_add(month - 1)?.checked_add(self.months)?;
        let first = days_from_civil(months.div_euclid(12), months.rem_euclid(12) + 1, 1);
        let mut date = first.checked_add(day - 1)?.checked_add(self.days)?;
        if let Some((weekday, count)) = self.weekday {
            let ahead = (weekday - (date + 4)).rem_euclid(7);
            // `next` is the one after today, `last` the one before.
            let extra = if count > 0 && ahead == 0 { 7 } else { 7 * count.min(0) };
            date += ahead + extra;
        }
        let zone_us = self.zone_s.unwrap_or(0) * SECOND_US;
        let day_us = date.checked_mul(DAY_S * SECOND_US)?;
        day_us.checked_add(time_us)?.checked_add(self.us)?.checked_sub(zone_us)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use posix::format_time;

    #[test]
    fn times_are_read_as_gnu_date_reads_them() {
        // Wednesday, 2024-05-15 10:20:30.
        let now_us = 1_715_768_430_000_000;
        for (text, expected) in [
            ("@1700000000", "2023-11-14 22:13:20"),
            ("@-1.5", "1969-12-31 23:59:58"),
            ("2024-01-09 -7 days", "2024-01-02 00:00:00"),
            ("2024-02-28 12:30:00 +1 day", "2024-02-29 11:30:00"),
            ("2024-01-31 1 month", "2024-03-02 00:00:00"),
            ("2024-03-10T08:00:00Z", "2024-03-10 08:00:00"),
            ("2024-03-10 08:00 +02:00", "2024-03-10 06:00:00"),
            ("Jan 5 2023 14:00", "2023-01-05 14:00:00"),
            ("5 January 2023 2:30pm", "2023-01-05 14:30:00"),
            ("Jan  5 14:00:01 2023 GMT", "2023-01-05 14:00:01"),
            ("Thu Jan  5 02:00:01 PM UTC 2023", "2023-01-05 14:00:01"),
            ("1/9/2024", "2024-01-09 00:00:00"),
            ("20240109", "2024-01-09 00:00:00"),
            ("now", "2024-05-15 10:20:30"),
            ("yesterday", "2024-05-14 10:20:30"),
            ("tomorrow 08:00", "2024-05-16 08:00:00"),
            ("2 hours ago", "2024-05-15 08:20:30"),
            ("1 week ago", "2024-05-08 10:20:30"),
            ("last month", "2024-04-15 10:20:30"),
            ("next year", "2025-05-15 10:20:30"),
            ("friday", "2024-05-17 00:00:00"),
            ("last monday", "2024-05-13 00:00:00"),
            ("next wednesday", "2024-05-22 00:00:00"),
            ("12:30", "2024-05-15 12:30:00"),
            ("", "2024-05-15 00:00:00"),
        ] {
            let found = parse(text, now_us).map(|us| format_time(us, "%F %T"));
            assert_eq!(found.as_deref(), Some(expected), "{text}");
        }
        for text in
            ["nonsense", "2024-13-01", "2024-02-30", "25:00", "ago", "next", "1 2 3", "\u{0}", "@x"]
        {
            assert_eq!(parse(text, now_us), None, "{text}");
        }
    }

    #[test]
    fn clock_operands_are_parsed_as_month_day_time_year() {
        let now_us = 1_715_768_430_000_000;
        for (text, expected) in [
            ("01020304", Some("2024-01-02 03:04:00")),
            ("0102030426", Some("2026-01-02 03:04:00")),
            ("010203041999.05", Some("1999-01-02 03:04:05")),
            ("13020304", None),
            ("02300304", None),
            ("0102", None),
            ("hello", None),
        ] {
            let found = parse_clock_operand(text, now_us).map(|us| format_time(us, "%F %T"));
            assert_eq!(found.as_deref(), expected, "{text}");
        }
    }
}
