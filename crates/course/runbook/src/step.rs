//! One command of a block, and what its text says about it.

use crate::classify::strip_prefix;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum StepKind {
    /// A command that the next one waits for.
    #[default]
    Command,
    /// A command that runs until it is stopped, such as a watch or a server.
    Stream,
    /// A line for the block's latest stream, as in `watch -i`.
    Input,
    /// Ctrl-C for the block's latest stream.
    Interrupt,
    /// Text that bash cannot parse. As in a script, it ends the block.
    Invalid,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Step {
    pub kind: StepKind,
    /// The index of its first line in the block.
    pub line: usize,
    pub text: String,
    /// bash's message for an invalid step.
    pub error: String,
    /// The block starts with `#!`.
    pub is_in_script: bool,
    /// The compares, success requests and failure requests of a `txn`, or nothing.
    pub txn_input: Vec<Vec<String>>,
    /// The output that the block shows.
    pub sample: Vec<String>,
    /// The comments directly below. They may be output or prose, so they are never compared.
    pub comments: Vec<String>,
}

/// What a command prints when it succeeds.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Prints {
    Nothing,
    /// One of etcdctl's fixed messages.
    Message,
    Anything,
}

impl Step {
    /// The errors that the block shows for this command.
    pub(crate) fn sample_errors(&self) -> impl Iterator<Item = &String> {
        let error = regex!(concat!(
            r"(?i)^\W*(error|failed|permission denied)\b|^(bash|curl): ",
            r"|is unhealthy|No such file",
        ));
        self.sample.iter().chain(self.comments.first()).filter(|line| error.is_match(line))
    }

    pub(crate) fn shows_error(&self) -> bool {
        self.sample_errors().next().is_some()
    }

    pub fn starts_server(&self) -> bool {
        regex!(r"^etcd(\s|$)").is_match(strip_prefix(&self.text)) && self.kind == StepKind::Stream
    }

    pub(crate) fn is_interactive_watch(&self) -> bool {
        self.kind == StepKind::Stream && regex!(r"\s(-i|--interactive)\b").is_match(&self.text)
    }

    pub(crate) fn prints(&self) -> Prints {
        let text = self.text.replace("\\\n", " ");
        let first = text.lines().next().unwrap_or_default();
        let bare = regex!(r#""[^"]*"|'[^']*'|\$\([^()]*\)|\s#.*|2> ?\S+"#).replace_all(first, "");
        let silent = regex!(concat!(
            r"^(\w+=\S*$|[\w-]+ ?\(\)|function )|^[^<>]*(<< ?\S* *)?>[^&]",
            r"|^(sudo )?(alias|cd|chmod|chown|cp|export|gzip|ln|mkdir|mv|rm|set|sleep|touch|unset) ",
        ));
        let message =
            regex!(r"^etcdctl(\s+-\S+)*\s+(put|del|compact\w*|defrag|auth|snapshot|lease grant)\s");
        if bare.contains([';', '&', '|']) || regex!(r"\s-\w*v|--verbose|--prev-kv").is_match(&bare)
        {
            Prints::Anything
        } else if silent.is_match(&bare) {
            Prints::Nothing
        } else if message.is_match(strip_prefix(&bare)) {
            Prints::Message
        } else {
            Prints::Anything
        }
    }
}

pub(crate) fn is_help(text: &str) -> bool {
    regex!(r"\s(-h|--help|--?version)\b|\shelp\s").is_match(text)
}

pub(crate) fn command_kind(text: &str) -> StepKind {
    let text = text.replace("\\\n", " ");
    let bare = regex!(r#""[^" ]* [^"]*"|'[^' ]* [^']*'|\s#.*|\d?>&\d"#).replace_all(&text, "");
    let endless = regex!(concat!(
        r"^(etcd(\s|$)|watch |(tail|journalctl) (.* )?(-[a-z]*f|--follow)",
        r"|kubectl (.* )?(get .*(-w|--watch)|logs .*-f)\b|curl .*(/watch|/observe|wait=true))",
        r"|^(etcdctl\w*|ec?|\$\S+)(\s+-\S+(\s+(\S*[^a-z\s]\S*|json|fields|root))?)*\s+",
        r"((exec-)?watch|elect|make-mirror|lease keep-alive|lock(\s+(-\S+|\d+))*\s+\S+(\s+(-\S+|\d+|&))*\s*$)",
    ));
    let ends = regex!(r"\s(--once|--max-time|-m)\b|\|\s*head\b|;|&.*\S");
    let last = bare.rsplit("&&").next().unwrap_or_default();
    let is_loop = regex!(r"^while (true|:|sleep)").is_match(&bare) && !bare.contains("break");
    if is_loop || endless.is_match(strip_prefix(last)) && !ends.is_match(last) && !is_help(last) {
        StepKind::Stream
    } else {
        StepKind::Command
    }
}
