//! `metav1.Time` and `MicroTime`: RFC 3339 in UTC, with the error messages of Go's `time.Parse`.
//!
//! Left out: formatting in zones other than UTC, years beyond four digits.

use golang::date::{DAY_S, civil_from_days, days_from_civil};
use golang::quote::quote;

/// A moment, in seconds since 1970 and nanoseconds.
pub type Timestamp = (i64, i32);

/// The zero value of Go's times, which stands for "not set".
pub const ZERO_S: i64 = -62_135_596_800;

/// `2026-11-21T01:09:24Z`.
pub fn format(seconds: i64) -> String {
    let (year, month, day) = civil_from_days(seconds.div_euclid(DAY_S));
    let of_day = seconds.rem_euclid(DAY_S);
    let hour = of_day / 3600;
    let minute = of_day / 60 % 60;
    let second = of_day % 60;
    format!("{year:04}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}Z")
}

/// `2026-11-21T01:09:24.000001Z`.
pub fn format_micro((seconds, nanos): Timestamp) -> String {
    let mut text = format(seconds);
    text.pop();
    text + &format!(".{:06}Z", nanos / 1000)
}

/// A `metav1.Time`.
pub fn parse(text: &str) -> Result<Timestamp, String> {
    parse_layout(text, "2006-01-02T15:04:05Z07:00", false)
}

/// Parses a `metav1.MicroTime`, which must have six decimals.
pub fn parse_micro(text: &str) -> Result<Timestamp, String> {
    parse_layout(text, "2006-01-02T15:04:05.000000Z07:00", true)
}

fn parse_layout(text: &str, layout: &str, micro: bool) -> Result<Timestamp, String> {
    let range = |component: &str| {
        format!("parsing time {}: {component} out of range", quote(text.as_bytes()))
    };
    let mut rest = text;
    let mut numbers = [0i64; 6];
    let parts = [("", "2006"), ("-", "01"), ("-", "02"), ("T", "15"), (":", "04"), (":", "05")];
    let misfit = |rest: &str, part: &str| {
        let text = quote(text.as_bytes());
        let rest = quote(rest.as_bytes());
        format!("parsing time {text} as \"{layout}\": cannot parse {rest} as \"{part}\"")
    };
    for (number, (before, part)) in numbers.iter_mut().zip(parts) {
        rest = rest.strip_prefix(before).ok_or_else(|| misfit(rest, before))?;
        let digits = rest.get(..part.len()).filter(|d| d.bytes().all(|b| b.is_ascii_digit()));
        *number = digits.and_then(|d| d.parse().ok()).ok_or_else(|| misfit(rest, part))?;
        rest = &rest[part.len()..];
        match part {
            "01" if !(1..=12).contains(number) => return Err(range("month")),
            "15" if *number > 23 => return Err(range("hour")),
            "04" if *number > 59 => return Err(range("minute")),
            "05" if *number > 59 => return Err(range("second")),
            _ => {}
        }
    }
    let mut nanos = 0;
    let digits = rest.strip_prefix('.').unwrap_or_default();
    let length = digits.bytes().take_while(u8::is_ascii_digit).count();
    if micro && length != 6 {
        return Err(misfit(rest, ".000000"));
    }
    if length > 0 {
        let nine: String = digits[..length].chars().chain("000000000".chars()).take(9).collect();
        nanos = nine.parse().unwrap_or(0);
        rest = &digits[length..];
    }
    let (offset_s, rest) = parse_zone(rest).ok_or_else(|| misfit(rest, "Z07:00"))?;
    if !rest.is_empty() {
        let text = quote(text.as_bytes());
        let rest = quote(rest.as_bytes());
        return Err(format!("parsing time {text}: extra text: {rest}"));
    }
    let [year, month, day, hour, minute, second] = numbers;
    if civil_from_days(days_from_civil(year, month, day)) != (year, month, day) {
        return Err(range("day"));
    }
    Ok((
        days_from_civil(year, month, day) * DAY_S + hour * 3600 + minute * 60 + second - offset_s,
        nanos,
    ))
}

/// The zone offset in seconds east of UTC, and the remaining text.
fn parse_zone(text: &str) -> Option<(i64, &str)> {
    if let Some(rest) = text.strip_prefix('Z') {
        return Some((0, rest));
    }
    let sign =
        if text.strip_prefix('+').is_some() { 1 } else { text.strip_prefix('-').map(|_| -1)? };
    let (hour, minute) = text.get(1..6)?.split_once(':')?;
    let number =
        |digits: &str| digits.parse::<u8>().ok().filter(|_| digits.len() == 2).map(i64::from);
    Some((sign * (number(hour)? * 3600 + number(minute)? * 60), &text[6..]))
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn zones_and_fractions_are_read() {
        assert_eq!(parse("2026-11-21T01:09:24Z"), Ok((1_795_223_364, 0)));
        assert_eq!(parse("2026-11-21T02:09:24.5+01:00"), Ok((1_795_223_364, 500_000_000)));
        assert_eq!(parse_micro("2026-11-21T01:09:24.000001Z"), Ok((1_795_223_364, 1000)));
        assert_eq!(parse("0001-01-01T00:00:00Z"), Ok((ZERO_S, 0)));
        assert!(parse("2026-11-21T01:09:24+0é:00").is_err());
    }

    proptest! {
        #[test]
        fn times_round_trip(seconds in ZERO_S..250_000_000_000, micros in 0..1_000_000) {
            prop_assert_eq!(parse(&format(seconds)), Ok((seconds, 0)));
            let moment = (seconds, micros * 1000);
            prop_assert_eq!(parse_micro(&format_micro(moment)), Ok(moment));
        }

        #[test]
        fn parsing_never_panics(text: String) {
            let _ = (parse(&text), parse_micro(&text));
        }
    }
}
