//! Decides whether a block is runnable, by the rules in `patterns.txt`.
//!
//! `embed.js` must place its buttons before it downloads anything, so its `isRunnable` applies the
//! same patterns in the same order. A browser test compares the two.

use std::fmt;

use regex_lite::Regex;

fn pattern(name: &str) -> String {
    let lines = include_str!("patterns.txt").lines().filter_map(|line| line.split_once(' '));
    lines.filter(|line| line.0 == name).map(|line| line.1).collect::<Vec<_>>().join("|")
}

/// Why a block is not run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Skip {
    OtherLanguage,
    NoCommand,
    SyntaxSummary,
}

impl fmt::Display for Skip {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Skip::OtherLanguage => "another language",
            Skip::NoCommand => "no command that the lab has",
            Skip::SyntaxSummary => "a syntax summary",
        })
    }
}

/// How a block marks its commands.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Prompts {
    Strong,
    Weak,
    None,
}

impl Prompts {
    pub(crate) fn detect(lines: &[&str]) -> Prompts {
        let has = |prompts: Prompts| {
            lines.iter().any(|line| prompts.strip(line).is_some_and(|rest| !rest.is_empty()))
        };
        let first = lines.iter().find_map(|line| Prompts::None.strip(line));
        if has(Prompts::Strong) {
            Prompts::Strong
        } else if !first.is_some_and(is_command) && has(Prompts::Weak) {
            Prompts::Weak
        } else {
            Prompts::None
        }
    }

    /// The line without its prompt, if it can be a command.
    pub(crate) fn strip(self, line: &str) -> Option<&str> {
        match self {
            Prompts::Strong => after(regex!(&pattern("prompt")), line),
            Prompts::Weak => {
                after(regex!(&pattern("weakPrompt")), line).filter(|it| is_command(it))
            }
            Prompts::None => Some(line.trim()).filter(|it| !it.is_empty() && !it.starts_with('#')),
        }
    }
}

fn after<'t>(start: &Regex, line: &'t str) -> Option<&'t str> {
    start.find(line).map(|found| &line[found.end()..])
}

/// The command from its program's name on.
pub(crate) fn strip_prefix(line: &str) -> &str {
    after(regex!(&pattern("prefix")), line).unwrap_or(line)
}

fn is_etcd_command(line: &str) -> bool {
    regex!(&pattern("etcdCommand")).is_match(strip_prefix(line)) && !is_output(line)
}

fn is_output(line: &str) -> bool {
    regex!(&pattern("output")).is_match(line)
}

pub(crate) fn is_command(line: &str) -> bool {
    let command = regex!(&pattern("command"));
    is_etcd_command(line) || command.is_match(line) || command.is_match(strip_prefix(line))
}

/// Undoes the changes that editors and web pages make to white space.
pub(crate) fn normalise(text: &str) -> String {
    regex!(r"\\[ \t]+\n").replace_all(&text.replace('\r', "").replace('\u{a0}', " "), "\\\n").into()
}

/// `language` is that of the block's fence, or empty.
///
/// # Errors
/// The reason why the block is not runnable.
pub fn classify(language: &str, text: &str) -> Result<(), Skip> {
    let language = language.to_ascii_lowercase();
    let is_shell = regex!(&pattern("shellLanguage")).is_match(&language);
    if !is_shell && !regex!(&pattern("plainLanguage")).is_match(&language) {
        return Err(Skip::OtherLanguage);
    }
    let text = normalise(text).replace("\\\n", " ");
    let lines: Vec<&str> = text.lines().collect();
    let prompts = Prompts::detect(&lines);
    let candidates: Vec<&str> = lines.iter().filter_map(|line| prompts.strip(line)).collect();
    let first = candidates.first().copied().unwrap_or_default();
    let is_marked = (is_shell || prompts != Prompts::None) && !is_output(first);
    let is_likely = regex!(&pattern("weakCommand")).is_match(strip_prefix(first))
        || candidates.iter().any(|line| is_etcd_command(line));
    if !(is_command(first) || is_marked && is_likely) {
        return Err(Skip::NoCommand);
    }
    let is_summary = |line: &&str| {
        let bare = regex!(&pattern("literal")).replace_all(line, "_");
        is_command(line) && regex!(&pattern("summary")).is_match(&bare)
    };
    if candidates.iter().any(is_summary) { Err(Skip::SyntaxSummary) } else { Ok(()) }
}
