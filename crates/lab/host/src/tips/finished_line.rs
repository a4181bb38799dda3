//! The input to tip rules, and the corrections of its text.

use bash::scan::{self, SimpleCommand};
use etcdctl::outline::{self, Api, CompletionContext};
use host_query::command_line::{Change, join, quote};
use posix::{Cause, Kernel, Outcome, Report};
use proto::Profile;

use crate::shell_snapshot::{ShellSnapshot, lab_members};

const ETCD_MANIFEST: &[u8] = b"/etc/kubernetes/manifests/etcd.yaml";

/// A finished command line.
#[derive(Clone)]
pub(super) struct FinishedLine<'a> {
    pub(super) line: &'a str,
    pub(super) code: i32,
    pub(super) has_output: bool,
    /// The report that the rules are being tried on.
    pub(super) report: Option<&'a Report>,
    pub(super) profile: Profile,
    pub(super) names: &'a ShellSnapshot,
    /// The simple commands of the line.
    pub(super) commands: Vec<SimpleCommand>,
    /// The lab's own members by name.
    pub(super) members: Vec<String>,
    /// The shell scripts in the working directory, by name.
    pub(super) scripts: Vec<String>,
    pub(super) has_kubernetes: bool,
    pub(super) machine: Option<&'a dyn Kernel>,
    /// The static pod of this machine.
    pub(super) etcd_pod: Option<String>,
}

/// One run of `etcdctl`.
pub(super) struct EtcdctlCall {
    pub(super) api: Option<Api>,
    /// The words after `etcdctl`.
    pub(super) words: Vec<String>,
    /// The subcommand that the words resolve to, if they are valid.
    pub(super) subcommand: Option<CompletionContext>,
}

impl<'a> FinishedLine<'a> {
    pub(super) fn new(
        line: &'a str,
        code: i32,
        profile: Profile,
        names: &'a ShellSnapshot,
    ) -> FinishedLine<'a> {
        let commands = scan::simple_commands(line, &|name| names.variable(name));
        FinishedLine {
            line,
            code,
            has_output: true,
            report: None,
            profile,
            names,
            commands: commands.into_iter().map(|simple| names.expand_aliases(simple)).collect(),
            members: Vec::new(),
            scripts: Vec::new(),
            has_kubernetes: false,
            machine: None,
            etcd_pod: None,
        }
    }

    /// Adds the facts about the machine on which the line ran.
    pub(super) fn on_machine(mut self, kernel: &'a dyn Kernel, has_kubernetes: bool) -> Self {
        self.machine = Some(kernel);
        self.has_kubernetes = has_kubernetes;
        self.members = lab_members(kernel.files());
        if has_kubernetes && kernel.files().node(ETCD_MANIFEST).is_ok() {
            self.etcd_pod = Some(format!("etcd-{}", kernel.name()));
        }
        if matches!(self.code, 126 | 127) {
            let files = kernel.files().list(self.names.cwd.as_bytes()).unwrap_or_default();
            self.scripts = posix::to_strings(&files);
            self.scripts.retain(|name| name.ends_with(".sh"));
        }
        self
    }

    /// The first word of the line.
    pub(super) fn first_word(&self) -> &'a str {
        self.line.split_whitespace().next().unwrap_or_default()
    }

    pub(super) fn outcome(&self) -> Option<&'a Outcome> {
        self.report.map(|report| &report.outcome)
    }

    /// The name under which the reporting program was called.
    pub(super) fn command_name(&self) -> Option<&'a str> {
        self.report?.args.first().map(String::as_str)
    }

    /// The reporting program, without its directory.
    pub(super) fn program(&self) -> Option<&'a str> {
        self.command_name()?.rsplit('/').next()
    }

    pub(super) fn etcdctl_call(&self) -> Option<EtcdctlCall> {
        let report = self.report.filter(|_| self.program() == Some("etcdctl"))?;
        let api = outline::select_api(self.profile, report.api.as_deref());
        Some(EtcdctlCall::new(self.profile, api, &report.args[1..]))
    }

    /// The run of etcdctl, if it ended with an error.
    pub(super) fn failed_call(&self) -> Option<EtcdctlCall> {
        self.cause().and_then(|_| self.etcdctl_call())
    }

    /// The run of etcdctl, if it failed for this cause.
    pub(super) fn call_failed_with(&self, cause: &Cause) -> Option<EtcdctlCall> {
        self.cause().filter(|own| *own == cause).and_then(|_| self.etcdctl_call())
    }

    /// Why the reporting program has failed.
    pub(super) fn cause(&self) -> Option<&'a Cause> {
        match self.outcome()? {
            Outcome::Failed(cause) => Some(cause),
            _ => None,
        }
    }

    /// The line with `new` in place of a word or of a flag's name, which must occur once.
    pub(super) fn with_replaced(&self, old: &str, new: &str) -> Option<String> {
        Change::value(old, new).apply(self.line)
    }

    /// The line with other words in place of these consecutive ones, which must occur once.
    pub(super) fn with_words(&self, old: &[impl AsRef<str>], new: &[&str]) -> Option<String> {
        Change::words(old, &join(new)).apply(self.line)
    }

    /// The line with `text` in place of the reporting program's name and arguments.
    pub(super) fn with_command(&self, text: &str) -> Option<String> {
        let args = &self.report?.args;
        Change::words(args, text).apply(self.line).or_else(|| {
            let [command] = &self.commands[..] else { return None };
            let is_whole = command.words.iter().map(Option::as_ref).eq(args.iter().map(Some))
                && !self.line.contains(['<', '>', '&']);
            let assign = |(name, value): &(String, Option<String>)| {
                Some(format!("{name}={} ", quote(value.as_ref()?)))
            };
            let assigns: Option<String> = command.assigns.iter().map(assign).collect();
            Some(assigns.filter(|_| is_whole)? + text)
        })
    }

    /// The line with other arguments for etcdctl.
    pub(super) fn with_arguments(&self, words: &[impl AsRef<str>]) -> Option<String> {
        self.with_command(&format!("{} {}", quote(self.command_name()?), join(words)))
    }

    /// The line with `ETCDCTL_API` set for etcdctl.
    pub(super) fn with_api(&self, version: u8) -> Option<String> {
        let name = self.command_name()?;
        let new = format!("ETCDCTL_API={version}");
        let old = format!("ETCDCTL_API={}", self.report?.api.as_deref().unwrap_or_default());
        self.with_replaced(&old, &new).or_else(|| self.with_words(&[name], &[&new, name]))
    }
}

impl EtcdctlCall {
    pub(super) fn new(profile: Profile, api: Option<Api>, words: &[String]) -> EtcdctlCall {
        let subcommand = api.and_then(|api| outline::completion_context(profile, api, words));
        EtcdctlCall { api, words: words.to_vec(), subcommand }
    }

    /// The words without the second copy of the key, which etcdctl refuses together with `--prefix`.
    pub(super) fn without_repeated_key(&self) -> Option<Vec<String>> {
        let [first, last] = self.arguments()[..] else { return None };
        let mut words = self.words.clone();
        words.remove(words.iter().rposition(|word| word == last)?);
        (first == last && (self.has_flag("prefix") || self.has_flag("from-key"))).then_some(words)
    }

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

    /// The words after the command's name, without the flags and their values.
    pub(super) fn arguments(&self) -> Vec<&str> {
        let place = self.subcommand.as_ref();
        let takes_value = |word: &str| {
            let flags = place.iter().flat_map(|place| &place.flags);
            flags.filter(|flag| flag.takes_value).any(|flag| {
                word.strip_prefix("--") == Some(flag.name)
                    || flag.short.is_some_and(|short| word == format!("-{short}"))
            })
        };
        let words = self.words.iter().enumerate();
        let plain = words.filter(|(at, word)| {
            !word.starts_with('-') && (*at == 0 || !takes_value(&self.words[at - 1]))
        });
        plain
            .map(|(_, word)| word.as_str())
            .skip(place.map_or(1, |place| place.path.len()))
            .collect()
    }
}
