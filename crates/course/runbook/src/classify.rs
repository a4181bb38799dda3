//! Decides whether a block is runnable, by the shell's table of programs and `patterns.txt`.
//!
//! `embed.js` must place its buttons before it downloads anything, so its `isRunnable` applies the
//! same patterns in the same order. A browser test compares the two.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use posix::programs::IN_THIS_LAB;
use regex_lite::Regex;

use crate::characters::fold;

/// The regular expressions by name.
pub fn patterns() -> BTreeMap<&'static str, String> {
    let lines = include_str!("patterns.txt").lines().filter(|line| !line.starts_with('#'));
    let mut parts: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for (name, pattern) in lines.filter_map(|line| line.split_once(' ')) {
        parts.entry(name).or_default().push(pattern);
    }
    let programs = BTreeSet::from_iter(program_names().filter(|name| name.len() > 1));
    let program = ("program", format!("^({})$", Vec::from_iter(programs).join("|")));
    parts.into_iter().map(|(name, parts)| (name, parts.join("|"))).chain([program]).collect()
}

fn program_names() -> impl Iterator<Item = &'static str> {
    IN_THIS_LAB.iter().copied().chain(bash::builtin_names())
}

/// Why a block is not run. A line is an index into the block.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Skip {
    OtherLanguage,
    NoCommand,
    SyntaxSummary { line: usize },
    UnitFile { line: usize },
}

impl fmt::Display for Skip {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Skip::OtherLanguage => "another language",
            Skip::NoCommand => "no command that the lab has",
            Skip::SyntaxSummary { .. } => "a syntax summary",
            Skip::UnitFile { .. } => "part of a unit file",
        })
    }
}

/// The functions, aliases and scripts that a document defines, and its variables as `NAME=`.
#[derive(Clone, Debug, Default)]
pub struct Definitions(BTreeSet<String>);

impl Definitions {
    pub fn learn(&mut self, text: &str) {
        for found in pattern!("definition").captures_iter(text) {
            self.0.extend(found.iter().skip(1).flatten().map(|name| name.as_str().into()));
        }
    }

    /// Whether the line starts a command that the lab or the document has.
    pub(crate) fn is_command(&self, line: &str) -> bool {
        let is_known = |name| program_names().any(|it| it == name) || self.0.contains(name);
        !pattern!("output").is_match(line)
            && (pattern!("command").is_match(line)
                || is_etcd_command(line)
                || !is_prose(line) && program_name(line).is_some_and(is_known))
    }

    /// The command in `$etcdctl put`, unless that is a variable.
    fn strip_tight_prompt<'t>(&self, line: &'t str) -> Option<&'t str> {
        let rest = line
            .trim_start()
            .strip_prefix('$')
            .filter(|it| !regex!(r"^([({]|\w+/)").is_match(it))?;
        let variable = format!("{}=", rest.split(' ').next()?);
        (self.is_command(rest) && !self.0.contains(&variable)).then_some(rest)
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
    pub(crate) fn detect(lines: &[(usize, String)], defined: &Definitions) -> Prompts {
        let lines = || lines.iter().map(|(_, line)| line.as_str());
        let has = |prompts: Prompts| {
            lines().any(|line| prompts.strip(line, defined).is_some_and(|rest| !rest.is_empty()))
        };
        let first = lines().find(|line| !line.starts_with('#'));
        if has(Prompts::Strong) {
            Prompts::Strong
        } else if !first.is_some_and(|line| defined.is_command(line)) && has(Prompts::Weak) {
            Prompts::Weak
        } else {
            Prompts::None
        }
    }

    /// The line without its prompt, if it has one.
    pub(crate) fn strip<'t>(self, line: &'t str, defined: &Definitions) -> Option<&'t str> {
        match self {
            Prompts::Strong => {
                let Some(rest) = after(pattern!("prompt"), line) else {
                    return defined.strip_tight_prompt(line);
                };
                // oh-my-zsh puts two spaces before the directory, which may be named like a program.
                let is_directory = |command: &&str| {
                    line.starts_with('➜') && !defined.is_command(rest)
                        || line.starts_with("➜  ") && defined.is_command(command)
                };
                after(pattern!("directory"), rest).filter(is_directory).or(Some(rest))
            }
            Prompts::Weak => {
                after(pattern!("weakPrompt"), line).filter(|it| defined.is_command(it))
            }
            Prompts::None => None,
        }
    }
}

fn after<'t>(start: &Regex, line: &'t str) -> Option<&'t str> {
    start.find(line).map(|found| &line[found.end()..])
}

/// The command from its program's name on.
pub(crate) fn strip_prefix(line: &str) -> &str {
    after(pattern!("prefix"), line).unwrap_or(line)
}

pub(crate) fn program_name(line: &str) -> Option<&str> {
    Some(pattern!("name").captures(strip_prefix(line))?.get(1)?.as_str())
}

pub(crate) fn is_prose(line: &str) -> bool {
    pattern!("prose").is_match(line) && !pattern!("notProse").is_match(line)
}

pub(crate) fn is_etcd_command(line: &str) -> bool {
    pattern!("etcdCommand").is_match(strip_prefix(line))
        && !pattern!("output").is_match(line)
        && !is_prose(line)
}

/// The non-empty lines in ASCII where possible, each with its index. Continuations are joined, and
/// here-documents are left out.
pub(crate) fn logical_lines(text: &str) -> Vec<(usize, String)> {
    let mut lines: Vec<(usize, String)> = Vec::new();
    let mut end_mark: Option<String> = None;
    for (at, line) in fold(text).lines().map(str::trim).enumerate() {
        if end_mark.is_some() {
            end_mark.take_if(|mark| line.rsplit(' ').next() == Some(mark));
            continue;
        }
        end_mark = pattern!("hereDocument").captures(line).map(|found| found[1].into());
        match lines.last_mut() {
            Some((_, last)) if last.ends_with('\\') => last.replace_range(last.len() - 1.., line),
            _ if line.is_empty() => {}
            _ => lines.push((at, line.into())),
        }
    }
    lines
}

/// `language` is that of the block's fence, or empty.
///
/// # Errors
/// The reason why the block is not runnable.
pub fn classify(language: &str, text: &str, defined: &Definitions) -> Result<(), Skip> {
    let language = language.to_ascii_lowercase();
    let is_shell = pattern!("shellLanguage").is_match(&language);
    if !is_shell && !pattern!("plainLanguage").is_match(&language) {
        return Err(Skip::OtherLanguage);
    }
    let lines = logical_lines(text);
    let prompts = Prompts::detect(&lines, defined);
    let mut has_seen_prompt = false;
    let mut candidates = Vec::new();
    for (at, line) in &lines {
        let typed = prompts.strip(line, defined);
        has_seen_prompt |= typed.is_some();
        let line = typed.or((!has_seen_prompt).then_some(line));
        candidates
            .extend(line.filter(|it| !it.is_empty() && !it.starts_with('#')).map(|it| (*at, it)));
    }
    let first = candidates.first().map_or("", |it| it.1);
    let is_sure = |line: &str| defined.is_command(line) && !pattern!("word").is_match(line);
    let is_marked = is_shell || has_seen_prompt;
    let is_later_command = |(_, line): &(usize, &str)| {
        is_etcd_command(line) || is_marked && is_sure(line) && !regex!(r"^\w+=").is_match(line)
    };
    let has_command = is_sure(first)
        || is_marked && defined.is_command(first)
        || !pattern!("output").is_match(first) && candidates.iter().any(is_later_command);
    if !has_command {
        return Err(Skip::NoCommand);
    }
    for (line, text) in candidates {
        let bare = pattern!("literal").replace_all(text, "_");
        let has_placeholder = pattern!("placeholder").is_match(&bare)
            || pattern!("optional").is_match(&pattern!("text").replace_all(&bare, "_"));
        if pattern!("unitFile").is_match(text) {
            return Err(Skip::UnitFile { line });
        } else if has_placeholder && defined.is_command(text) {
            return Err(Skip::SyntaxSummary { line });
        }
    }
    Ok(())
}
