//! strconv's ParseInt and ParseBool, with their error texts.

use super::quote::quote;

/// Parses a signed 64-bit integer as `strconv.ParseInt(text, base, 64)` does; base 0 reads the
/// prefixes `0x`, `0o`, `0b` and `0` and allows underscores between digits.
pub fn parse_int(text: &str, base: u32) -> Result<i64, String> {
    let fail = |why| format!("strconv.ParseInt: parsing {}: {why}", quote(text.as_bytes()));
    let syntax = || fail("invalid syntax");
    let (negative, digits) = match text.as_bytes().first() {
        Some(b'-') => (true, &text[1..]),
        Some(b'+') => (false, &text[1..]),
        _ => (false, text),
    };
    let (base, digits) = if base == 0 {
        split_base_prefix(digits).ok_or_else(syntax)?
    } else {
        (base, digits.to_string())
    };
    if digits.is_empty() || !digits.chars().all(|digit| digit.is_digit(base)) {
        return Err(syntax());
    }
    let magnitude = i128::from_str_radix(&digits, base).unwrap_or(i128::MAX);
    let value = if negative { -magnitude } else { magnitude };
    i64::try_from(value).map_err(|_| fail("value out of range"))
}

/// Parses an unsigned 64-bit integer as `strconv.ParseUint(text, base, 64)` does, without prefixes.
pub fn parse_uint(text: &str, base: u32) -> Result<u64, String> {
    let fail = |why| format!("strconv.ParseUint: parsing {}: {why}", quote(text.as_bytes()));
    if text.is_empty() || !text.chars().all(|digit| digit.is_digit(base)) {
        return Err(fail("invalid syntax"));
    }
    u64::from_str_radix(text, base).map_err(|_| fail("value out of range"))
}

/// Base and bare digits of a literal with Go's prefixes.
fn split_base_prefix(digits: &str) -> Option<(u32, String)> {
    let lower = digits.to_ascii_lowercase();
    let (base, rest, prefixed) = if let Some(rest) = lower.strip_prefix("0x") {
        (16, rest, true)
    } else if let Some(rest) = lower.strip_prefix("0b") {
        (2, rest, true)
    } else if let Some(rest) = lower.strip_prefix("0o") {
        (8, rest, true)
    } else if lower.len() > 1 && lower.starts_with('0') {
        (8, &lower[1..], true)
    } else {
        (10, lower.as_str(), false)
    };
    // An underscore must be between two digits, or between a prefix and a digit.
    let leading = rest.starts_with('_') && !prefixed;
    if leading || rest.ends_with('_') || rest.contains("__") {
        return None;
    }
    Some((base, rest.replace('_', "")))
}

/// Parses a truth value as `strconv.ParseBool` does.
pub fn parse_bool(text: &str) -> Result<bool, String> {
    match text {
        "1" | "t" | "T" | "TRUE" | "true" | "True" => Ok(true),
        "0" | "f" | "F" | "FALSE" | "false" | "False" => Ok(false),
        _ => Err(format!("strconv.ParseBool: parsing {}: invalid syntax", quote(text.as_bytes()))),
    }
}

/// A float as `strconv.FormatFloat(value, 'g', -1, 64)` writes it, for YAML output.
pub fn format_float(value: f64) -> String {
    // For the shortest form, Go picks the notation as if the precision were 6.
    format_shortest(value, -4, 6).unwrap_or_else(|| value.to_string())
}

/// A float as `encoding/json` writes it.
pub fn format_json_float(value: f64) -> String {
    format_shortest(value, -6, 21).unwrap_or_else(|| value.to_string())
}

/// The shortest digits that round-trip, in scientific notation if the exponent is outside the
/// limits.
fn format_shortest(value: f64, lowest: i32, highest: i32) -> Option<String> {
    let scientific = format!("{value:e}");
    let (mantissa, exponent) = scientific.split_once('e')?;
    let exponent: i32 = exponent.parse().ok()?;
    if (lowest..highest).contains(&exponent) {
        return Some(value.to_string());
    }
    let sign = if exponent < 0 { '-' } else { '+' };
    Some(format!("{mantissa}e{sign}{:02}", exponent.unsigned_abs()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn integers_parse_as_in_go() {
        for (text, base, expected) in [
            ("0", 0, Ok(0)),
            ("-1", 0, Ok(-1)),
            ("0x10", 0, Ok(16)),
            ("010", 0, Ok(8)),
            ("1_0", 0, Ok(10)),
            ("0_7", 0, Ok(7)),
            ("9223372036854775807", 0, Ok(i64::MAX)),
            ("-9223372036854775808", 0, Ok(i64::MIN)),
            ("7fffffffffffffff", 16, Ok(i64::MAX)),
            ("9223372036854775808", 0, Err("value out of range")),
            ("99999999999999999999999999999999999999999999", 0, Err("value out of range")),
            ("ffffffffffffffff", 16, Err("value out of range")),
            ("", 0, Err("invalid syntax")),
            ("x", 0, Err("invalid syntax")),
            ("_1", 0, Err("invalid syntax")),
            ("1__0", 0, Err("invalid syntax")),
            ("0x", 0, Err("invalid syntax")),
            ("1_0", 16, Err("invalid syntax")),
            ("--1", 0, Err("invalid syntax")),
            ("08", 0, Err("invalid syntax")),
        ] {
            let expected =
                expected.map_err(|why| format!("strconv.ParseInt: parsing \"{text}\": {why}"));
            assert_eq!(parse_int(text, base), expected, "{text}");
        }
    }

    #[test]
    fn floats_have_an_exponent_where_go_gives_them_one() {
        for (value, yaml, json) in [
            (0.5, "0.5", "0.5"),
            (1e21, "1e+21", "1e+21"),
            (1.5e20, "1.5e+20", "150000000000000000000"),
            (1_000_000.5, "1.0000005e+06", "1000000.5"),
            (0.00001, "1e-05", "0.00001"),
            (0.000_000_1, "1e-07", "1e-07"),
            (-2.0, "-2", "-2"),
        ] {
            assert_eq!(
                (format_float(value).as_str(), format_json_float(value).as_str()),
                (yaml, json)
            );
        }
    }
}
