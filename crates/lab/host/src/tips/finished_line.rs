//! The input to tip rules.

use bash::scan::{self, SimpleCommand};
use etcdctl::outline::{self, Api, CompletionContext};
use proto::Profile;

use crate::complete::api_version;
use crate::shell_snapshot::ShellSnapshot;

/// A finished command line.
pub(super) struct FinishedLine<'a> {
    pub(super) line: &'a str,
    pub(super) code: i32,
    /// The tail of its output.
    pub(super) output: &'a str,
    pub(super) profile: Profile,
    pub(super) names: &'a ShellSnapshot,
    /// The simple commands of the line.
    pub(super) commands: Vec<SimpleCommand>,
    /// The lab's own members by name.
    pub(super) members: Vec<String>,
    /// The shell scripts in the working directory, by name.
    pub(super) scripts: Vec<String>,
}

/// One `etcdctl` command of the line.
pub(super) struct EtcdctlCall {
    pub(super) typed: SimpleCommand,
    pub(super) api: Option<Api>,
    /// The words after `etcdctl`. Those whose value is only known at run time are empty.
    pub(super) words: Vec<String>,
    /// The subcommand that the words resolve to, if they are valid.
    pub(super) subcommand: Option<CompletionContext>,
}

impl<'a> FinishedLine<'a> {
    pub(super) fn new(
        line: &'a str,
        code: i32,
        output: &'a str,
        profile: Profile,
        names: &'a ShellSnapshot,
        members: Vec<String>,
    ) -> FinishedLine<'a> {
        let commands = scan::simple_commands(line, &|name| names.variable(name));
        let commands = commands.into_iter().map(|simple| names.expand_aliases(simple)).collect();
        FinishedLine { line, code, output, profile, names, commands, members, scripts: Vec::new() }
    }

    /// The first word of the line.
    pub(super) fn first_word(&self) -> &'a str {
        self.line.split_whitespace().next().unwrap_or_default()
    }

    pub(super) fn etcdctl_calls(&self) -> impl Iterator<Item = EtcdctlCall> {
        let is_tool = |simple: &&SimpleCommand| {
            let name = simple.words.first().and_then(Option::as_deref).unwrap_or_default();
            name == "etcdctl" || name.ends_with("/etcdctl")
        };
        self.commands.iter().filter(is_tool).map(|simple| {
            let word = |word: &Option<String>| word.clone().unwrap_or_default();
            let words: Vec<String> = simple.words.iter().skip(1).map(word).collect();
            let api = api_version(self.profile, simple, self.names);
            let subcommand =
                api.and_then(|api| outline::completion_context(self.profile, api, &words));
            EtcdctlCall { typed: simple.clone(), api, words, subcommand }
        })
    }

    /// The output between `before` and `after`, if both are on one line.
    pub(super) fn output_between(&self, before: &str, after: &str) -> Option<&'a str> {
        let (_, rest) = self.output.split_once(before)?;
        rest.split_once(after).map(|(text, _)| text).filter(|text| !text.contains('\n'))
    }

    pub(super) fn output_contains(&self, text: &str) -> bool {
        self.output.contains(text)
    }
}

impl EtcdctlCall {
    /// The command's names, such as `member add`.
    pub(super) fn command(&self) -> String {
        self.subcommand.as_ref().map(|place| place.path.join(" ")).unwrap_or_default()
    }

    pub(super) fn has_flag(&self, name: &str) -> bool {
        self.words.iter().any(|word| {
            let long = word.strip_prefix("--");
            long.is_some_and(|long| long.split('=').next() == Some(name))
        })
    }

    /// The words after the command name that do not start with `-`. This includes flag values given
    /// as separate words.
    pub(super) fn arguments(&self) -> Vec<&str> {
        let named = self.subcommand.as_ref().map_or(1, |place| place.path.len());
        let plain = self.words.iter().map(String::as_str).filter(|word| !word.starts_with('-'));
        plain.skip(named).collect()
    }
}
