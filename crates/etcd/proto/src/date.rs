//! Gregorian dates. The stable API includes these functions of crate `golang`.

/// Year, month and day of a number of days since 1970.
pub fn civil(days: i64) -> (i64, i64, i64) {
    golang::date::civil_from_days(days)
}

/// Days from 1970 to a date. Days beyond the end of a month overflow into the next.
pub fn days(year: i64, month: i64, day: i64) -> i64 {
    golang::date::days_from_civil(year, month, day)
}

/// Seconds of a day.
pub const DAY_S: i64 = golang::date::DAY_S;
