//! The arguments and value parsers that several subcommands share.

use std::ffi::OsString;

use board::Rule;
use clap::{Arg, ArgAction, value_parser};
use lab::{SessionLog, SessionOptions, parse_time_us};
use proto::Profile;

/// The names of all options that are declared with [`OptionKind::switch`].
const SWITCHES: [&str; 4] = ["v2", "machines", "upgrades", "kubernetes"];

/// The ids of the options in [`SessionArgs`].
pub(crate) const SESSION_ARGS: [&str; 5] = ["members", "profile", "seed", "v2", "quota"];

/// The kinds of option, for `#[arg(…)]`.
pub(crate) trait OptionKind {
    /// A `u64`.
    fn number(self) -> Arg;
    /// A time such as `60s`, in [`lab::Micros`].
    fn time(self) -> Arg;
    /// A `bool`. It may be followed by a number: 0 for off, any other for on.
    fn switch(self) -> Arg;
    /// A `String` with a release. A full version, such as `3.5.1`, is an alias for its name, `3.5`.
    /// Other values pass unchanged, because each subcommand reports an unknown one in its own way.
    fn profile(self) -> Arg;
}

impl OptionKind for Arg {
    fn number(self) -> Arg {
        let parse = |text: &str| text.parse::<u64>().or(Err("expected a whole number, 0 or more"));
        self.value_name("N").allow_negative_numbers(true).value_parser(parse)
    }

    fn time(self) -> Arg {
        self.value_name("TIME").value_parser(parse_time)
    }

    fn switch(self) -> Arg {
        debug_assert!(SWITCHES.contains(&self.get_id().as_str()));
        self.action(ArgAction::Set)
            .value_name("0|1")
            .num_args(0..=1)
            .require_equals(true)
            .default_missing_value("1")
            .default_value("0")
            .hide_default_value(true)
            .value_parser(|text: &str| {
                text.parse::<u64>().map(|n| n != 0).or(Err("expected 0 or 1"))
            })
    }

    fn profile(self) -> Arg {
        self.value_name("VERSION").value_parser(|text: &str| {
            let version = text.strip_prefix('v').unwrap_or(text);
            let mut profiles = Profile::ALL.into_iter();
            let found = profiles.find(|it| [it.version(), it.minor_version()].contains(&version));
            Ok::<String, String>(found.map_or(text, |it| it.minor_version()).to_string())
        })
    }
}

pub(crate) fn parse_rule(name: &str) -> Result<Rule, &'static str> {
    Rule::from_name(name).ok_or("see 'etcd-lab explore --list-rules' for the names")
}

pub(crate) fn parse_time(text: &str) -> Result<lab::Micros, &'static str> {
    parse_time_us(text).ok_or("expected a time such as 60s or 2500ms")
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

#[derive(clap::Args)]
pub(crate) struct LinkArgs {
    /// Address of the page, for links [default: that of 'etcd-lab serve']
    #[arg(long)]
    url: Option<String>,
}

impl LinkArgs {
    /// A link that opens the end of a session in the page.
    pub(crate) fn session_link(&self, log: SessionLog) -> String {
        let local = format!("http://127.0.0.1:{}/", site::listen::DEFAULT_PORT);
        let session = session_format::Session::from_log(String::new(), log);
        format!(
            "{}#{}",
            self.url.as_ref().unwrap_or(&local),
            session_format::link::encode(&session)
        )
    }
}

#[derive(clap::Args)]
pub(crate) struct ClusterArgs {
    /// Number of etcd members, 1 to 7
    #[arg(long, value_name = "N", default_value_t = 3)]
    members: u32,
    /// etcd release, 3.3 to 3.7
    #[arg(long, profile(), default_value = session_input::DEFAULT_PROFILE)]
    profile: String,
    /// Enable the v2 API
    #[arg(long, switch())]
    v2: bool,
    /// Backend quota of each member; 0 is etcd's default
    #[arg(long, value_name = "BYTES", default_value_t = 0)]
    #[arg(allow_negative_numbers = true, value_parser = value_parser!(i64).range(0..))]
    quota: i64,
}

impl ClusterArgs {
    pub(crate) fn options(&self, seed: u64) -> SessionOptions {
        SessionOptions {
            seed,
            members: self.members,
            profile: self.profile.clone(),
            v2: self.v2,
            quota_backend_bytes: self.quota,
            ..SessionOptions::default()
        }
    }
}

#[derive(clap::Args)]
pub(crate) struct SessionArgs {
    #[command(flatten)]
    cluster: ClusterArgs,
    /// Random seed; the same seed gives the same run
    #[arg(long, number(), default_value_t = 1)]
    seed: u64,
}

impl SessionArgs {
    pub(crate) fn options(&self) -> SessionOptions {
        self.cluster.options(self.seed)
    }
}

#[cfg(test)]
mod tests {
    use clap::{Args, Command, FromArgMatches};

    use super::*;

    #[test]
    fn defaults_match_those_of_the_page() {
        let matches = SessionArgs::augment_args(Command::new("test")).get_matches_from(["test"]);
        let args = SessionArgs::from_arg_matches(&matches).unwrap();
        assert_eq!(args.options(), SessionOptions::default());
    }
}
