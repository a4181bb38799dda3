//! Argument definitions and value parsers that several subcommands share.

use std::ffi::OsString;

use clap::{Arg, ArgMatches, Command, value_parser};
use frame::board::Rule;
use lab::{Micros, SessionOptions, parse_time_us};
use proto::Profile;

/// The names of all options that are declared with [`switch`].
const SWITCHES: [&str; 4] = ["v2", "machines", "upgrades", "kubernetes"];

/// The names of the options in [`session_args`].
pub(crate) const SESSION_ARGS: [&str; 5] = ["members", "profile", "seed", "v2", "quota"];

/// A command of the program. If an option is repeated, the last value counts.
pub(crate) fn command(name: &'static str, about: &'static str) -> Command {
    Command::new(name).about(about).args_override_self(true).disable_help_subcommand(true)
}

/// An option with a text value.
pub(crate) fn option(name: &'static str, value_name: &'static str, help: &'static str) -> Arg {
    Arg::new(name).long(name).value_name(value_name).help(help)
}

/// An option with a `u64` value.
pub(crate) fn number_option(name: &'static str, help: &'static str) -> Arg {
    option(name, "N", help).allow_negative_numbers(true).value_parser(|text: &str| {
        text.parse::<u64>().or(Err("expected a whole number, 0 or more"))
    })
}

/// An option with a virtual time such as `60s`, parsed to [`Micros`].
pub(crate) fn time_option(name: &'static str, help: &'static str) -> Arg {
    option(name, "TIME", help).value_parser(|text: &str| -> Result<Micros, &str> {
        parse_time_us(text).ok_or("expected a time such as 60s or 2500ms")
    })
}

/// A `bool` option. It may be followed by a number: 0 for off, any other for on.
pub(crate) fn switch(name: &'static str, help: &'static str) -> Arg {
    debug_assert!(SWITCHES.contains(&name));
    option(name, "0|1", help)
        .num_args(0..=1)
        .require_equals(true)
        .default_missing_value("1")
        .default_value("0")
        .hide_default_value(true)
        .value_parser(|text: &str| text.parse::<u64>().map(|n| n != 0).or(Err("expected 0 or 1")))
}

/// Rewrites `--v2 1` to `--v2=1`, for every switch. clap cannot make an optional value depend on
/// its form, and would take the file name in `sh --v2 script.sh` as the value.
pub(crate) fn attach_switch_values(words: impl Iterator<Item = OsString>) -> Vec<OsString> {
    let is_switch = |word: &OsString| {
        let name = word.to_str().and_then(|word| word.strip_prefix("--"));
        name.is_some_and(|name| SWITCHES.contains(&name))
    };
    let is_number = |word: &OsString| word.to_str().is_some_and(|w| w.parse::<u64>().is_ok());
    let mut joined: Vec<OsString> = Vec::new();
    for word in words {
        match joined.last_mut() {
            Some(last) if is_switch(last) && is_number(&word) => last.extend(["=".into(), word]),
            _ => joined.push(word),
        }
    }
    joined
}

/// `--profile`. The full version of a profile, such as `3.5.1`, is an alias for its name, `3.5`.
/// Other values pass unchanged, because each subcommand reports an unknown profile in its own way.
pub(crate) fn profile_option(help: &'static str) -> Arg {
    option("profile", "VERSION", help).value_parser(|text: &str| {
        let version = text.strip_prefix('v').unwrap_or(text);
        let mut profiles = Profile::ALL.into_iter();
        let found = profiles.find(|it| [it.version(), it.minor_version()].contains(&version));
        Ok::<String, String>(found.map_or(text, |it| it.minor_version()).to_string())
    })
}

/// `--rule-off`, parsed to a [`Rule`].
pub(crate) fn rule_option() -> Arg {
    option("rule-off", "NAME", "Switch off a rule of Raft or etcd").value_parser(|name: &str| {
        Rule::from_name(name).ok_or("see 'etcd-lab explore --list-rules' for the names")
    })
}

/// `--url`, for [`session_link`].
pub(crate) fn url_option() -> Arg {
    option("url", "URL", "Address of the page, for links [default: that of 'etcd-lab serve']")
}

/// A link that opens the end of a session in the page.
pub(crate) fn session_link(matches: &ArgMatches, log: lab::SessionLog) -> String {
    let local = format!("http://127.0.0.1:{}/", site::listen::DEFAULT_PORT);
    let session = session_format::Session::from_log(String::new(), log);
    let page = optional_text(matches, "url").unwrap_or(&local);
    format!("{page}#{}", session_format::link::encode(&session))
}

pub(crate) fn members_option() -> Arg {
    option("members", "N", "Number of etcd members, 1 to 7")
        .value_parser(value_parser!(u32))
        .default_value("3")
}

/// The options that describe a new cluster. [`session_options`] reads them.
pub(crate) fn session_args() -> [Arg; 5] {
    [
        members_option(),
        profile_option("etcd release, 3.3 to 3.7").default_value(frame::DEFAULT_PROFILE),
        number_option("seed", "Random seed; the same seed gives the same run").default_value("1"),
        switch("v2", "Enable the v2 API"),
        option("quota", "BYTES", "Backend quota of each member; 0 is etcd's default")
            .allow_negative_numbers(true)
            .value_parser(value_parser!(i64).range(0..))
            .default_value("0"),
    ]
}

pub(crate) fn session_options(matches: &ArgMatches) -> SessionOptions {
    SessionOptions {
        seed: required_value(matches, "seed"),
        members: required_value(matches, "members"),
        profile: required_value(matches, "profile"),
        v2: required_value(matches, "v2"),
        quota_backend_bytes: required_value(matches, "quota"),
        ..SessionOptions::default()
    }
}

/// The value of an argument that is required or has a default.
pub(crate) fn required_value<T: Clone + Send + Sync + 'static>(
    matches: &ArgMatches,
    name: &str,
) -> T {
    matches.get_one::<T>(name).expect("the argument is required or has a default").clone()
}

/// The value of an optional text argument.
pub(crate) fn optional_text<'m>(matches: &'m ArgMatches, name: &str) -> Option<&'m str> {
    matches.get_one::<String>(name).map(String::as_str)
}

/// All values of a text argument that can have several.
pub(crate) fn values(matches: &ArgMatches, name: &str) -> Vec<String> {
    matches.get_many::<String>(name).into_iter().flatten().cloned().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn defaults_match_those_of_the_page() {
        let matches = command("test", "").args(session_args()).get_matches_from(["test"]);
        assert_eq!(session_options(&matches), SessionOptions::default());
    }
}
