//! Numbers with units, and dates, as coreutils read and write them.

/// `5`, `0.5s`, `1m`, `2h`, `1d`, in microseconds.
pub fn parse_duration_us(text: &str) -> Option<u64> {
    let (number, unit_us) = match text.char_indices().last()? {
        (at, 's') => (&text[..at], 1_000_000),
        (at, 'm') => (&text[..at], 60_000_000),
        (at, 'h') => (&text[..at], 3_600_000_000),
        (at, 'd') => (&text[..at], 86_400_000_000),
        _ => (text, 1_000_000u64),
    };
    let (whole, part) = number.split_once('.').unwrap_or((number, ""));
    let digits = |text: &str| text.bytes().all(|b| b.is_ascii_digit());
    if !digits(whole) || !digits(part) || (whole.is_empty() && part.is_empty()) {
        return None;
    }
    let whole: u64 = if whole.is_empty() { 0 } else { whole.parse().ok()? };
    let part: String = format!("{part:0<6}").chars().take(6).collect();
    let millionths = part.parse::<u64>().ok()?;
    let part_us = u128::from(millionths) * u128::from(unit_us) / 1_000_000;
    whole.checked_mul(unit_us)?.checked_add(u64::try_from(part_us).ok()?)
}

/// A number with a unit, as coreutils read it.
pub fn parse_byte_count(text: &str) -> Option<usize> {
    let digits = text.trim_end_matches(|c: char| c.is_ascii_alphabetic());
    let unit = match &text[digits.len()..] {
        "" => 1,
        "b" => 512,
        "k" | "K" => 1 << 10,
        "kB" | "KB" => 1_000,
        "M" => 1 << 20,
        "MB" => 1_000_000,
        _ => return None,
    };
    digits.parse::<usize>().ok()?.checked_mul(unit)
}

const DAYS: [&str; 7] =
    ["Thursday", "Friday", "Saturday", "Sunday", "Monday", "Tuesday", "Wednesday"];
const MONTHS: [&str; 12] = [
    "January",
    "February",
    "March",
    "April",
    "May",
    "June",
    "July",
    "August",
    "September",
    "October",
    "November",
    "December",
];

/// A date in UTC, by the conversions of `date +FORMAT`.
pub fn format_date(wall_us: u64, format: &str) -> String {
    format_time(i64::try_from(wall_us).unwrap_or(i64::MAX), format)
}

/// The parts of a date that conversions need.
struct DateParts {
    seconds: i64,
    nanos: i64,
    year: i64,
    month: i64,
    day: i64,
    /// From 0, Sunday.
    weekday: i64,
    /// From 1.
    yearday: i64,
    hour: i64,
    minute: i64,
    second: i64,
}

impl DateParts {
    fn from_wall_us(wall_us: i64) -> DateParts {
        let seconds = wall_us.div_euclid(1_000_000);
        let days = seconds.div_euclid(86_400);
        let second = seconds.rem_euclid(86_400);
        let (year, month, day) = golang::date::civil_from_days(days);
        DateParts {
            seconds,
            nanos: wall_us.rem_euclid(1_000_000) * 1_000,
            year,
            month,
            day,
            weekday: (days + 4).rem_euclid(7),
            yearday: days - golang::date::days_from_civil(year, 1, 1) + 1,
            hour: second / 3_600,
            minute: second / 60 % 60,
            second: second % 60,
        }
    }

    /// Year and number of the week by ISO 8601: a week belongs to the year of its Thursday.
    fn iso_week(&self) -> (i64, i64) {
        let today = golang::date::days_from_civil(self.year, self.month, self.day);
        let thursday = today - (self.weekday + 6) % 7 + 3;
        let (year, ..) = golang::date::civil_from_days(thursday);
        (year, (thursday - golang::date::days_from_civil(year, 1, 1)) / 7 + 1)
    }
}

/// Like [`format_date`], for a time that may be before 1970.
pub fn format_time(wall_us: i64, format: &str) -> String {
    let parts = DateParts::from_wall_us(wall_us);
    let mut out = String::new();
    let mut rest = format;
    while let Some(at) = rest.find('%') {
        out.push_str(&rest[..at]);
        let spec = &rest[at + 1..];
        let end = spec.find(|c| !"-_0^#".contains(c)).unwrap_or(spec.len());
        let (flags, after) = spec.split_at(end);
        let end = after.find(|c: char| !c.is_ascii_digit()).unwrap_or(after.len());
        let (width, after) = after.split_at(end);
        let colons = after.len() - after.trim_start_matches(':').len();
        let after = &after[colons..];
        let Some(letter) = after.chars().next() else {
            out.push_str(&rest[at..]);
            return out;
        };
        rest = &after[letter.len_utf8()..];
        match format_conversion(&parts, letter, colons) {
            Some((text, pad, default_width)) => {
                out.push_str(&pad_field(
                    &text,
                    pad,
                    default_width,
                    flags,
                    width.parse().ok(),
                    letter,
                ));
            }
            None => {
                let typed = format!("%{flags}{width}{}{letter}", ":".repeat(colons));
                out.push_str(&typed);
            }
        }
    }
    out + rest
}

/// A conversion's text, padding character and default width.
fn format_conversion(
    parts: &DateParts,
    letter: char,
    colons: usize,
) -> Option<(String, char, usize)> {
    let number = |value: i64, width: usize| Some((value.to_string(), '0', width));
    let blank = |value: i64, width: usize| Some((value.to_string(), ' ', width));
    let text = |text: &str| Some((text.to_string(), ' ', 0));
    let again = |format: &str| {
        let wall_us = parts.seconds * 1_000_000 + parts.nanos / 1_000;
        Some((format_time(wall_us, format), ' ', 0))
    };
    let month = MONTHS[(parts.month - 1) as usize];
    let weekday = DAYS[((parts.weekday + 3) % 7) as usize];
    let hour = if parts.hour % 12 == 0 { 12 } else { parts.hour % 12 };
    match letter {
        'Y' => number(parts.year, 0),
        'C' => number(parts.year.div_euclid(100), 2),
        'y' => number(parts.year.rem_euclid(100), 2),
        'm' => number(parts.month, 2),
        'd' => number(parts.day, 2),
        'e' => blank(parts.day, 2),
        'H' => number(parts.hour, 2),
        'I' => number(hour, 2),
        'k' => blank(parts.hour, 2),
        'l' => blank(hour, 2),
        'M' => number(parts.minute, 2),
        'S' => number(parts.second, 2),
        's' => number(parts.seconds, 0),
        'N' => number(parts.nanos, 9),
        'j' => number(parts.yearday, 3),
        'q' => number((parts.month + 2) / 3, 0),
        'u' => number(if parts.weekday == 0 { 7 } else { parts.weekday }, 0),
        'w' => number(parts.weekday, 0),
        'U' => number((parts.yearday + 6 - parts.weekday) / 7, 2),
        'W' => number((parts.yearday + 6 - (parts.weekday + 6) % 7) / 7, 2),
        'V' => number(parts.iso_week().1, 2),
        'G' => number(parts.iso_week().0, 0),
        'g' => number(parts.iso_week().0.rem_euclid(100), 2),
        'F' => again("%Y-%m-%d"),
        'T' | 'X' => again("%H:%M:%S"),
        'R' => again("%H:%M"),
        'D' | 'x' => again("%m/%d/%y"),
        'c' => again("%a %b %e %H:%M:%S %Y"),
        'r' => again("%I:%M:%S %p"),
        'a' => text(&weekday[..3]),
        'A' => text(weekday),
        'b' | 'h' => text(&month[..3]),
        'B' => text(month),
        'p' => text(if parts.hour < 12 { "AM" } else { "PM" }),
        'P' => text(if parts.hour < 12 { "am" } else { "pm" }),
        'Z' => text("UTC"),
        'z' => text(["+0000", "+00:00", "+00:00:00", "+00"][colons.min(3)]),
        'n' => text("\n"),
        't' => text("\t"),
        '%' => text("%"),
        _ => None,
    }
}

fn pad_field(
    text: &str,
    pad: char,
    default_width: usize,
    flags: &str,
    width: Option<usize>,
    letter: char,
) -> String {
    // For `%N`, the width is the number of digits shown.
    if letter == 'N' {
        let digits = width.unwrap_or(9).min(9);
        return format!("{text:0>9}")[..if flags.contains('-') { 9 } else { digits }].to_string();
    }
    let pad = flags.chars().rev().find(|c| "-_0".contains(*c)).map_or(pad, |flag| match flag {
        '_' => ' ',
        other => other,
    });
    let text = match (flags.contains('^'), flags.contains('#')) {
        (true, _) => text.to_uppercase(),
        (_, true) if letter == 'p' || letter == 'Z' => text.to_lowercase(),
        (_, true) => text.to_uppercase(),
        _ => text.to_string(),
    };
    if pad == '-' {
        return text;
    }
    let fill = width.unwrap_or(default_width).min(1_000).saturating_sub(text.chars().count());
    pad.to_string().repeat(fill) + &text
}
