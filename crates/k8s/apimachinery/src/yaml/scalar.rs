//! Resolves the type of a plain scalar, after go-yaml's `resolve`.

use golang::number::parse_int;

/// A plain scalar's meaning.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Scalar {
    Null,
    Bool(bool),
    Int(i64),
    /// Too large for [`Scalar::Int`].
    Uint(u64),
    Float(f64),
    /// A date: it is kept as text, but has to be quoted to stay one.
    Timestamp,
    /// `<<`
    Merge,
    Text,
}

pub(super) fn resolve(text: &str) -> Scalar {
    let Some(first) = text.bytes().next() else { return Scalar::Null };
    match text {
        "y" | "Y" | "yes" | "Yes" | "YES" | "true" | "True" | "TRUE" | "on" | "On" | "ON" => {
            return Scalar::Bool(true);
        }
        "n" | "N" | "no" | "No" | "NO" | "false" | "False" | "FALSE" | "off" | "Off" | "OFF" => {
            return Scalar::Bool(false);
        }
        "~" | "null" | "Null" | "NULL" => return Scalar::Null,
        ".nan" | ".NaN" | ".NAN" => return Scalar::Float(f64::NAN),
        ".inf" | ".Inf" | ".INF" | "+.inf" | "+.Inf" | "+.INF" => {
            return Scalar::Float(f64::INFINITY);
        }
        "-.inf" | "-.Inf" | "-.INF" => return Scalar::Float(f64::NEG_INFINITY),
        "<<" => return Scalar::Merge,
        _ => {}
    }
    match first {
        b'.' => parse_float(text).map_or(Scalar::Text, Scalar::Float),
        b'0'..=b'9' | b'+' | b'-' => parse_number(text),
        _ => Scalar::Text,
    }
}

fn parse_number(text: &str) -> Scalar {
    if is_timestamp(text) {
        return Scalar::Timestamp;
    }
    let plain = text.replace('_', "");
    if let Ok(value) = parse_int(&plain, 0) {
        return Scalar::Int(value);
    }
    // `09` is not valid octal, so it ends up as a float.
    if let Some(value) = plain.parse().ok().filter(|value| i64::try_from(*value).is_err()) {
        return Scalar::Uint(value);
    }
    parse_float(&plain).map_or(Scalar::Text, Scalar::Float)
}

/// `[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?`, within a float's range.
fn parse_float(text: &str) -> Option<f64> {
    let unsigned = text.strip_prefix(['-', '+']).unwrap_or(text);
    let (mantissa, exponent) = match unsigned.find(['e', 'E']) {
        Some(at) => (&unsigned[..at], Some(&unsigned[at + 1..])),
        None => (unsigned, None),
    };
    let are_digits = |text: &str| !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit());
    let is_mantissa = match mantissa.split_once('.') {
        Some(("", fraction)) => are_digits(fraction),
        Some((whole, fraction)) => {
            are_digits(whole) && (fraction.is_empty() || are_digits(fraction))
        }
        None => are_digits(mantissa),
    };
    let exponent_fits =
        exponent.is_none_or(|digits| are_digits(digits.strip_prefix(['-', '+']).unwrap_or(digits)));
    let value = text.parse::<f64>().ok().filter(|value| value.is_finite())?;
    (is_mantissa && exponent_fits).then_some(value)
}

/// One of the forms of a date that go-yaml knows: a day, or a day and a time with or without a zone.
pub(super) fn is_timestamp(text: &str) -> bool {
    let digits = text.bytes().take_while(u8::is_ascii_digit).count();
    if digits != 4 || text.as_bytes().get(4) != Some(&b'-') {
        return false;
    }
    let (day, time) = match text.find(['T', 't', ' ']) {
        Some(at) => (&text[..at], Some((text.as_bytes()[at], &text[at + 1..]))),
        None => (text, None),
    };
    if !is_date(day) {
        return false;
    }
    match time {
        None => true,
        Some((b' ', clock)) => is_time_of_day(clock),
        Some((_, clock)) => {
            let Some(at) = clock.find(['Z', '+', '-']) else { return false };
            is_time_of_day(&clock[..at]) && is_zone(&clock[at..])
        }
    }
}

/// One or two digits up to a limit.
fn parse_two_digits(text: &str, max: u32) -> Option<u32> {
    let fits = (1..=2).contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_digit());
    text.parse().ok().filter(|value| fits && *value <= max)
}

fn is_date(text: &str) -> bool {
    let mut parts = text.split('-');
    let (Some(year), Some(month), Some(day), None) =
        (parts.next(), parts.next(), parts.next(), parts.next())
    else {
        return false;
    };
    let (Ok(year), Some(month), Some(day)) =
        (year.parse::<u32>(), parse_two_digits(month, 12), parse_two_digits(day, 31))
    else {
        return false;
    };
    let is_leap = year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
    let days = match month {
        2 if is_leap => 29,
        2 => 28,
        4 | 6 | 9 | 11 => 30,
        _ => 31,
    };
    month > 0 && day > 0 && day <= days
}

fn is_time_of_day(text: &str) -> bool {
    let parts: Vec<&str> = text.split(':').collect();
    let [hours, minutes, seconds] = parts[..] else { return false };
    let (seconds, fraction) = seconds.split_once(['.', ',']).unwrap_or((seconds, "0"));
    let are_digits = !fraction.is_empty() && fraction.bytes().all(|byte| byte.is_ascii_digit());
    parse_two_digits(hours, 23).is_some()
        && parse_two_digits(minutes, 59).is_some()
        && parse_two_digits(seconds, 59).is_some()
        && are_digits
}

fn is_zone(text: &str) -> bool {
    let Some((hours, minutes)) = text.get(1..).and_then(|zone| zone.split_once(':')) else {
        return text == "Z";
    };
    let two = |text: &str, max| text.len() == 2 && parse_two_digits(text, max).is_some();
    text.starts_with(['+', '-']) && two(hours, 24) && two(minutes, 60)
}

/// Numbers to the base 60, which YAML 1.1 knows and go-yaml no longer reads, but still quotes:
/// `[-+]?[0-9][0-9_]*(:[0-5]?[0-9])+(\.[0-9_]*)?`
pub(super) fn is_base_60(text: &str) -> bool {
    let unsigned = text.strip_prefix(['-', '+']).unwrap_or(text);
    let (whole, fraction) = unsigned.split_once('.').unwrap_or((unsigned, ""));
    let are_digits = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit() || byte == b'_');
    let mut parts = whole.split(':');
    let is_first = parts
        .next()
        .is_some_and(|first| first.starts_with(|c: char| c.is_ascii_digit()) && are_digits(first));
    let mut rest = parts.peekable();
    is_first
        && are_digits(fraction)
        && rest.peek().is_some()
        && rest.all(|part| parse_two_digits(part, 59).is_some())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn plain_scalars_resolve_as_in_yaml_1_1() {
        for (text, meaning) in [
            ("", Scalar::Null),
            ("y", Scalar::Bool(true)),
            ("off", Scalar::Bool(false)),
            ("oN", Scalar::Text),
            ("010", Scalar::Int(8)),
            ("0x1F", Scalar::Int(31)),
            ("1_000", Scalar::Int(1000)),
            ("-0b11", Scalar::Int(-3)),
            ("18446744073709551615", Scalar::Uint(u64::MAX)),
            ("1e3", Scalar::Float(1000.0)),
            (".5", Scalar::Float(0.5)),
            ("1.", Scalar::Float(1.0)),
            ("1e999", Scalar::Text),
            ("1.2.3", Scalar::Text),
            ("09", Scalar::Float(9.0)),
            ("2026-03-01", Scalar::Timestamp),
            ("2026-3-1T8:10:00Z", Scalar::Timestamp),
            ("2026-02-30", Scalar::Text),
            ("2026-03-01T08:10:00", Scalar::Text),
            ("2026-03-01 08:10:00", Scalar::Timestamp),
            ("infinity", Scalar::Text),
            ("-", Scalar::Text),
        ] {
            assert_eq!(resolve(text), meaning, "{text}");
        }
        assert!(is_base_60("22:30") && is_base_60("1:2:3.5"));
        assert!(!is_base_60("80:80x") && !is_base_60("1:60") && !is_base_60("12"));
    }
}
