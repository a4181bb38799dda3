//! Log timestamps: zap's ISO 8601 format and capnslog's. The zone is UTC, as on the lab's hosts.

use crate::date::{DAY_S, civil_from_days};

/// Year, month, day, hour, minute, second of a wall clock.
fn date_time_parts(wall_us: u64) -> [i64; 6] {
    // Any `u64` of microseconds fits in an `i64` of seconds.
    let unix_s = (wall_us / 1_000_000) as i64;
    let (year, month, day) = civil_from_days(unix_s / DAY_S);
    let second = unix_s % DAY_S;
    [year, month, day, second / 3_600, second / 60 % 60, second % 60]
}

/// `2022-11-01T12:00:00.000Z`.
pub fn format_iso8601_ms(wall_us: u64) -> String {
    let [year, month, day, hour, minute, second] = date_time_parts(wall_us);
    let ms = wall_us / 1_000 % 1_000;
    format!("{year:04}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}.{ms:03}Z")
}

/// `2022-11-01T12:00:00.000000Z`.
pub fn format_iso8601_us(wall_us: u64) -> String {
    let [year, month, day, hour, minute, second] = date_time_parts(wall_us);
    let us = wall_us % 1_000_000;
    format!("{year:04}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}.{us:06}Z")
}

/// `2022-11-01 12:00:00.000000`.
pub fn format_capnslog(wall_us: u64) -> String {
    let [year, month, day, hour, minute, second] = date_time_parts(wall_us);
    let us = wall_us % 1_000_000;
    format!("{year:04}-{month:02}-{day:02} {hour:02}:{minute:02}:{second:02}.{us:06}")
}

/// `1667304000.5`: a time since 1970, or a duration, as zap's number of seconds.
pub fn format_seconds(us: u64) -> String {
    let text = format!("{}.{:06}", us / 1_000_000, us % 1_000_000);
    text.trim_end_matches('0').trim_end_matches('.').to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unix_time_becomes_a_date() {
        assert_eq!(format_iso8601_ms(0), "1970-01-01T00:00:00.000Z");
        assert_eq!(format_iso8601_ms(951_782_400_123_456), "2000-02-29T00:00:00.123Z");
        assert_eq!(format_iso8601_us(951_782_400_123_456), "2000-02-29T00:00:00.123456Z");
        assert_eq!(format_capnslog(1_667_303_999_000_007), "2022-11-01 11:59:59.000007");
    }

    #[test]
    fn seconds_have_no_zeros_at_their_end() {
        for (us, text) in [(0, "0"), (1_500_000, "1.5"), (10_000_000, "10"), (7, "0.000007")] {
            assert_eq!(format_seconds(us), text);
        }
    }
}
