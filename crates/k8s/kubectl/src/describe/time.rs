//! Formats timestamps as RFC 1123 dates with a numeric zone, and as ages.

use apimachinery::Value;
use apimachinery::age::{human_duration, parse_time};
use golang::date::{DAY_S, civil_from_days, days_from_civil};

const WEEKDAYS: [&str; 7] = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];
const MONTHS: [&str; 12] =
    ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

/// Parses a timestamp into Unix seconds.
pub(crate) fn parse_unix_s(time: &Value) -> Option<i64> {
    parse_time(time.as_str()?)
}

/// `Sun, 01 Mar 2026 08:10:00 +0000`. A missing time is Go's zero time.
pub(super) fn format_date(time: &Value) -> String {
    let unix_s = parse_unix_s(time).unwrap_or_else(|| days_from_civil(1, 1, 1) * DAY_S);
    let day = unix_s.div_euclid(DAY_S);
    let second = unix_s.rem_euclid(DAY_S);
    let (year, month, date) = civil_from_days(day);
    // 1970 began on a Thursday.
    let weekday = WEEKDAYS[(day + 3).rem_euclid(7) as usize];
    let month = MONTHS[(month - 1).rem_euclid(12) as usize];
    let hour = second / 3_600;
    let minute = second / 60 % 60;
    let second = second % 60;
    format!("{weekday}, {date:02} {month} {year:04} {hour:02}:{minute:02}:{second:02} +0000")
}

/// The age of a timestamp.
pub(crate) fn format_age(time: &Value, now_s: i64) -> String {
    parse_unix_s(time).map_or_else(|| "<unknown>".into(), |then_s| human_duration(now_s - then_s))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn dates_name_their_weekday() {
        for (time, expected) in [
            (json!("2026-03-01T08:10:00Z"), "Sun, 01 Mar 2026 08:10:00 +0000"),
            (json!("2026-03-01T08:10:00.123456Z"), "Sun, 01 Mar 2026 08:10:00 +0000"),
            (json!(null), "Mon, 01 Jan 0001 00:00:00 +0000"),
        ] {
            assert_eq!(format_date(&time), expected);
        }
    }
}
