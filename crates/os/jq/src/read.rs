//! Parses JSON input.

use jaq_json::{Val, read};

/// Deepest nesting of values in a text, as in jq 1.6: the reader recurses.
const DEPTH_MAX: u32 = 256;
/// All input values are parsed before the program runs, and each costs more than its text.
const VALUES_MAX: usize = 1_000_000;

/// The values of a text, up to and including the first error.
pub(crate) fn parse_values(bytes: &[u8]) -> Vec<Result<Val, String>> {
    let text = round_numbers(&String::from_utf8_lossy(bytes));
    let whole = find_excess_nesting(text.as_bytes()).unwrap_or(text.len());
    let mut values = Vec::new();
    for value in read::parse_many(&text.as_bytes()[..whole]) {
        if values.len() == VALUES_MAX {
            return vec![Err(format!("the lab's limit of {VALUES_MAX} input values was reached"))];
        }
        let bad = value.is_err();
        values.push(value.map_err(|error| error.to_string()));
        // The parser would repeat the same error for ever.
        if bad {
            break;
        }
    }
    if whole < text.len() {
        if values.last().is_some_and(Result::is_err) {
            values.pop();
        }
        values.push(Err("Exceeds depth limit for parsing".into()));
    }
    values
}

/// The one value of a text that a program made.
pub(crate) fn parse_value(bytes: &[u8]) -> Result<Val, String> {
    if find_excess_nesting(bytes).is_some() {
        return Err("Exceeds depth limit for parsing".into());
    }
    read::parse_single(bytes).map_err(|error| error.to_string())
}

/// Where a text is nested too deeply to be read.
fn find_excess_nesting(bytes: &[u8]) -> Option<usize> {
    let mut depth = 0u32;
    let mut quoted = false;
    let mut escaped = false;
    for (at, byte) in bytes.iter().enumerate() {
        if quoted {
            quoted = *byte != b'"' || escaped;
            escaped = *byte == b'\\' && !escaped;
            continue;
        }
        match byte {
            b'"' => quoted = true,
            b'[' | b'{' if depth == DEPTH_MAX => return Some(at),
            b'[' | b'{' => depth += 1,
            b']' | b'}' => depth = depth.saturating_sub(1),
            _ => {}
        }
    }
    None
}

/// Whole numbers beyond 2^53 become the 17 digits of their double and zeros.
fn round_numbers(text: &str) -> String {
    let mut out = String::new();
    let mut quoted = false;
    let mut escaped = false;
    let mut chars = text.chars().peekable();
    while let Some(c) = chars.next() {
        if quoted || !c.is_ascii_digit() {
            quoted = if quoted { c != '"' || escaped } else { c == '"' };
            escaped = quoted && c == '\\' && !escaped;
            out.push(c);
            continue;
        }
        let mut number = String::from(c);
        while let Some(next) = chars.next_if(|c| c.is_ascii_digit() || ".eE+-".contains(*c)) {
            number.push(next);
        }
        let whole = number.bytes().all(|b| b.is_ascii_digit());
        match number.parse::<f64>() {
            Ok(value) if whole && value > 9_007_199_254_740_992.0 => {
                let digits = format!("{value:.16e}");
                let (mantissa, exponent) = digits.split_once('e').unwrap_or((&digits, "16"));
                let width = exponent.parse::<usize>().unwrap_or(16) + 1;
                out.push_str(&format!("{:0<width$}", mantissa.replace('.', "")));
            }
            _ => out.push_str(&number),
        }
    }
    out
}
