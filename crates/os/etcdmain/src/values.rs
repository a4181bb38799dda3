//! Parsers for the values of etcd's flags, with Go's error messages.

use golang::url::check_urls;
use proto::Profile;

/// The type of a flag's value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Text,
    Bool,
    /// Go's `uint` and `uint64`.
    Unsigned,
    /// Go's `int` and `int64`.
    Signed,
    Duration,
    /// A list of URLs to listen on or dial.
    Urls,
    /// A list of URLs, or nothing.
    UrlsOrNone,
    /// One of these words.
    Choice(&'static [&'static str]),
    /// Origins, or `*`.
    Cors,
    /// A 32-bit number, with strconv's error messages.
    Streams,
    /// `Name=true,Other=false`.
    Gates,
    V2Deprecation,
}

impl Kind {
    /// Whether the flag may be given without a value.
    pub(crate) fn is_bool(self) -> bool {
        self == Kind::Bool
    }

    /// Checks a value. The error is the text after `invalid value "x" for flag -name: `.
    pub(crate) fn check(self, profile: Profile, value: &str) -> Result<(), String> {
        match self {
            Kind::Text => Ok(()),
            Kind::Bool => parse_bool(value).map(drop).ok_or("parse error".into()),
            Kind::Unsigned => check_integer(value, 0, u64::MAX.into()),
            Kind::Signed => check_integer(value, i64::MIN.into(), i64::MAX.into()),
            Kind::Duration => parse_duration_us(value).map(drop).ok_or("parse error".into()),
            Kind::UrlsOrNone if value.is_empty() => Ok(()),
            Kind::Urls | Kind::UrlsOrNone => parse_urls(value).map(drop),
            Kind::Choice(words) if words.contains(&value) => Ok(()),
            Kind::Choice(_) => Err("invalid value".into()),
            Kind::Cors if ["", "*"].contains(&value) => Ok(()),
            Kind::Cors => parse_urls(value).map(drop),
            Kind::Streams => match parse_integer(value).map(u32::try_from) {
                Some(Ok(_)) => Ok(()),
                found => {
                    let why = if found.is_some() { "value out of range" } else { "invalid syntax" };
                    Err(format!("strconv.ParseUint: parsing {value:?}: {why}"))
                }
            },
            Kind::Gates => parse_feature_gates(profile, value).map(drop),
            Kind::V2Deprecation if V2_DEPRECATIONS.contains(&value) => Ok(()),
            Kind::V2Deprecation => Err(format!("invalid value {value:?}")),
        }
    }
}

const V2_DEPRECATIONS: [&str; 5] =
    ["not-yet", "write-only", "write-only-skip-check", "write-only-drop-data", "gone"];

/// The feature gates of 3.6, and those that came with 3.7.
const GATES: [&str; 9] = [
    "AllAlpha",
    "AllBeta",
    "CompactHashCheck",
    "InitialCorruptCheck",
    "LeaseCheckpoint",
    "LeaseCheckpointPersist",
    "SetMemberLocalAddr",
    "StopGRPCServiceOnDefrag",
    "TxnModeWriteWithSharedBuffer",
];
const GATES_3_7: [&str; 2] = ["FastLeaseKeepAlive", "PriorityRequest"];

/// Parses `--feature-gates` (`pkg/featuregate`).
pub(crate) fn parse_feature_gates(
    profile: Profile,
    value: &str,
) -> Result<Vec<(&str, bool)>, String> {
    let mut gates = Vec::new();
    for pair in value.split(',').filter(|pair| !pair.is_empty()) {
        let Some((name, on)) = pair.split_once('=') else {
            return Err(format!("missing bool value for {}", pair.trim()));
        };
        let name = name.trim();
        let on = on.trim();
        let on = parse_bool(on).ok_or_else(|| {
            let why = format!("strconv.ParseBool: parsing {on:?}: invalid syntax");
            format!("invalid value of {name}={on}, err: {why}")
        })?;
        gates.push((name, on));
    }
    let is_known =
        |name: &str| GATES.contains(&name) || profile >= Profile::V3_7 && GATES_3_7.contains(&name);
    match gates.iter().find(|(name, _)| !is_known(name)) {
        Some((name, _)) => Err(format!("unrecognized feature gate: {name}")),
        None => Ok(gates),
    }
}

/// Go's ParseBool.
pub(crate) fn parse_bool(value: &str) -> Option<bool> {
    match value {
        "1" | "t" | "T" | "true" | "TRUE" | "True" => Some(true),
        "0" | "f" | "F" | "false" | "FALSE" | "False" => Some(false),
        _ => None,
    }
}

fn check_integer(value: &str, min: i128, max: i128) -> Result<(), String> {
    let number = parse_integer(value).ok_or("parse error")?;
    if number == i128::MIN || !(min..=max).contains(&number) {
        // Go's unsigned numbers cannot have a sign.
        let unsigned = min == 0 && value.starts_with(['-', '+']);
        return Err(if unsigned { "parse error" } else { "value out of range" }.into());
    }
    Ok(())
}

/// Parses an integer as Go does with base 0: `0x10`, `0b1`, `0o7`, `017`, and underscores after a
/// prefix or between digits. Returns `i128::MIN` for a value too large for any flag.
pub(crate) fn parse_integer(value: &str) -> Option<i128> {
    let (negative, digits) = match value.strip_prefix('-') {
        Some(rest) => (true, rest),
        None => (false, value.strip_prefix('+').unwrap_or(value)),
    };
    let lower = digits.to_ascii_lowercase();
    let (radix, body) = if let Some(body) = lower.strip_prefix("0x") {
        (16, body)
    } else if let Some(body) = lower.strip_prefix("0b") {
        (2, body)
    } else if let Some(body) = lower.strip_prefix("0o") {
        (8, body)
    } else if lower.len() > 1 && lower.starts_with('0') {
        (8, &lower[1..])
    } else {
        (10, lower.as_str())
    };
    let prefixed = body.len() < lower.len();
    let underscores = body.ends_with('_') || body.contains("__");
    if underscores || (!prefixed && body.starts_with('_')) {
        return None;
    }
    let body = body.replace('_', "");
    if body.is_empty() || !body.chars().all(|c| c.is_digit(radix)) {
        return None;
    }
    let number = i128::from_str_radix(&body, radix).unwrap_or(i128::MIN);
    Some(if negative && number != i128::MIN { -number } else { number })
}

/// Parses a Go duration (`1h30m`, `100ms`, `0`), truncated to microseconds.
pub(crate) fn parse_duration_us(value: &str) -> Option<i64> {
    golang::duration::parse_ns(value).ok().map(|ns| ns / 1_000)
}

/// Parses a comma-separated list of listen or advertise URLs.
pub(crate) fn parse_urls(value: &str) -> Result<Vec<String>, String> {
    let mut urls: Vec<String> = value.split(',').map(|url| url.trim().to_string()).collect();
    check_urls(&urls)?;
    // Sort and deduplicate, because member IDs are derived from these URLs.
    urls.sort();
    urls.dedup();
    Ok(urls)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn values_are_read_as_go_reads_them() {
        for (kind, value, error) in [
            (Kind::Unsigned, "0x10", ""),
            (Kind::Unsigned, "-1", "parse error"),
            (Kind::Unsigned, "1e3", "parse error"),
            (Kind::Unsigned, "18446744073709551616", "value out of range"),
            (Kind::Signed, "-9223372036854775808", ""),
            (Kind::Signed, "9223372036854775808", "value out of range"),
            (Kind::Signed, "", "parse error"),
            (Kind::Bool, "TRUE", ""),
            (Kind::Bool, "yes", "parse error"),
            (Kind::Duration, "1h30m", ""),
            (Kind::Duration, "5", "parse error"),
            (Kind::Duration, "1.5s", ""),
            (Kind::Choice(&["new", "existing"]), "old", "invalid value"),
            (Kind::Urls, "http://a:1,https://b:2", ""),
            (Kind::Urls, "a:1", "URL scheme must be http, https, unix, or unixs: a:1"),
            (Kind::Urls, "http://a:x", "parse \"http://a:x\": invalid port \":x\" after host"),
            (Kind::Streams, "x", "strconv.ParseUint: parsing \"x\": invalid syntax"),
            (Kind::Gates, "AllAlpha=true,No=false", "unrecognized feature gate: No"),
            (Kind::Gates, "AllAlpha", "missing bool value for AllAlpha"),
            (Kind::Urls, "http://a", "URL address does not have the form \"host:port\": http://a"),
            (Kind::Urls, "http://a:1/x", "URL must not contain a path: http://a:1/x"),
            (Kind::UrlsOrNone, "", ""),
        ] {
            let got = kind.check(Profile::V3_6, value).err().unwrap_or_default();
            assert_eq!(got, error, "{kind:?} {value}");
        }
        assert_eq!(parse_duration_us("1h0m0.5s"), Some(3_600_500_000));
        assert_eq!(parse_duration_us("-3ms"), Some(-3_000));
    }

    proptest! {
        #[test]
        fn no_value_makes_a_reader_panic(value in "\\PC{0,30}") {
            let kinds =
                [Kind::Bool, Kind::Unsigned, Kind::Duration, Kind::Urls, Kind::Gates, Kind::Streams];
            for kind in kinds {
                let _ = kind.check(Profile::V3_7, &value);
            }
        }

        #[test]
        fn numbers_and_durations_round_trip(number in any::<i64>(), seconds in 0i64..1_000_000) {
            prop_assert_eq!(parse_integer(&number.to_string()), Some(i128::from(number)));
            prop_assert_eq!(parse_duration_us(&format!("{seconds}s")), Some(seconds * 1_000_000));
        }
    }
}
