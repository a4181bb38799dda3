//! Rewrites a solution, to test the checks that judge it.
//!
//! An *equivalent* spells the same commands differently, and must pass. A *change* drops or alters
//! one line, argument or flag, and must fail. Only etcdctl and etcdutl commands are rewritten, with
//! the help of their own command trees. A command in quotes is left alone.

use std::ops::Range;

use etcdctl::outline::{self, Api, CompletionContext, FlagSummary};
use proto::Profile;

/// Commands that neither solve a task nor should spoil it. The key sorts before those of the tasks.
const OTHER_COMMANDS: &str = "ls; ETCDCTL_API=3 etcdctl put /0/unrelated x --command-timeout=1s";
const PAUSE: &str = "sleep 70";
const OTHER_ENDPOINT: &str = "--endpoints=http://127.0.0.1:22379";

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Mutation {
    /// The key of an excuse, such as `short flags` or `get: drop --prefix`.
    pub(crate) name: String,
    pub(crate) text: String,
    pub(crate) is_equivalent: bool,
    /// For a change, the solution without the entry that it changes.
    pub(crate) without_entry: Option<String>,
}

/// The circumstances in which a solution runs.
#[derive(Clone, Copy)]
pub(crate) struct Setting {
    pub(crate) profile: Profile,
    pub(crate) api: Api,
    /// Members listen on the ports of a plain cluster, and no variable names an endpoint.
    pub(crate) has_other_endpoint: bool,
}

#[derive(Clone)]
enum Item {
    Subcommand(&'static str),
    Flag {
        flag: FlagSummary,
        value: Option<String>,
        is_global: bool,
    },
    /// As it was typed, with its quotes.
    Argument(String),
}

/// An etcdctl or etcdutl command in a solution.
#[derive(Clone)]
struct Invocation {
    span: Range<usize>,
    tool: &'static str,
    api: Api,
    items: Vec<Item>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum FlagForm {
    Equals,
    Spaces,
    Short,
    OneDash,
}

/// The words of the simple command that begins at `start`, and its end. `None` if a quote is open.
fn split_words(text: &str, start: usize) -> Option<(Vec<&str>, usize)> {
    let mut words = Vec::new();
    let mut open: Vec<char> = Vec::new();
    let mut word_start = start;
    let mut end = start;
    let mut is_escaped = false;

    for (at, c) in
        text[start..].char_indices().map(|(at, c)| (start + at, c)).chain([(text.len(), '\n')])
    {
        match (open.last().copied(), c) {
            _ if std::mem::take(&mut is_escaped) => {}
            (Some(closer), _) if c == closer => _ = open.pop(),
            (Some('\''), _) => {}
            (_, '\\') => is_escaped = true,
            (_, '(') if text[..at].ends_with('$') || open.last() == Some(&')') => open.push(')'),
            (Some('"'), _) => {}
            (_, '"' | '\'') => open.push(c),
            (None, ' ' | '\n' | '|' | '&' | ';' | '<' | '>' | ')' | '#' | '`') => {
                let word = &text[word_start..at];
                let is_descriptor = c == '>' && word == "2";
                if !word.is_empty() && !is_descriptor {
                    words.push(word);
                    end = at;
                }
                word_start = at + 1;
                if c != ' ' {
                    return Some((words, end));
                }
            }
            _ => {}
        }
    }
    None
}

fn resolve(tool: &str, api: Api, profile: Profile, words: &[&str]) -> Option<CompletionContext> {
    let words = Vec::from_iter(words.iter().map(|word| word.to_string()));
    if tool == "etcdutl" {
        outline::etcdutl_completion_context(profile, &words)
    } else {
        outline::completion_context(profile, api, &words)
    }
}

/// `None` if the words are not a command of this API.
fn classify(tool: &str, api: Api, profile: Profile, words: &[&str]) -> Option<Vec<Item>> {
    let globals = resolve(tool, api, profile, &[])?.flags;
    let mut items = Vec::new();
    for (at, word) in words.iter().enumerate() {
        let before = resolve(tool, api, profile, &words[..at])?;
        let after = resolve(tool, api, profile, &words[..=at])?;

        if before.pending_flag.is_some() {
            let Some(Item::Flag { value, .. }) = items.last_mut() else { return None };
            *value = Some(word.to_string());
        } else if after.path.len() > before.path.len() {
            items.push(Item::Subcommand(after.path.last()?));
        } else if after.args > before.args || *word == "--" {
            items.push(Item::Argument(word.to_string()));
        } else {
            let bare = word.trim_start_matches('-');
            let (name, value) = bare.split_once('=').map_or((bare, None), |it| (it.0, Some(it.1)));
            let is_named = |it: &&FlagSummary| {
                it.name == name || it.short.is_some_and(|c| name.chars().eq([c]))
            };
            let flag = *before.flags.iter().find(is_named)?;
            let is_global = match api {
                Api::V2 => before.path.is_empty(),
                Api::V3 => globals.iter().any(|it| it.name == flag.name),
            };
            items.push(Item::Flag { flag, value: value.map(String::from), is_global });
        }
    }
    items.iter().any(|item| matches!(item, Item::Subcommand(_))).then_some(items)
}

fn find_invocations(text: &str, setting: Setting) -> Vec<Invocation> {
    let parse = |start: usize| {
        let (words, end) = split_words(text, start)?;
        let tool = ["etcdctl", "etcdutl"].into_iter().find(|tool| words.first() == Some(tool))?;
        let line = &text[text[..start].rfind('\n').map_or(0, |at| at + 1)..start];
        let is_quoted = ['\'', '"'].iter().any(|quote| line.matches(*quote).count() % 2 == 1);
        if is_quoted || !(line.is_empty() || line.ends_with([' ', '('])) {
            return None;
        }

        let chosen = line
            .rfind("ETCDCTL_API=")
            .or(text[..start].rfind("export ETCDCTL_API=").map(|_| usize::MAX));
        let value = chosen.and_then(|_| text[..start].rsplit("ETCDCTL_API=").next());
        let api = match value.and_then(|it| it.chars().next()) {
            _ if tool == "etcdutl" => Api::V3,
            Some('2') => Api::V2,
            Some(_) => Api::V3,
            None if text[..start].contains("unset ETCDCTL_API") => return None,
            None => setting.api,
        };
        let items = classify(tool, api, setting.profile, &words[1..])?;
        Some(Invocation { span: start..end, tool, api, items })
    };
    text.match_indices("etcd").filter_map(|(start, _)| parse(start)).collect()
}

impl Invocation {
    fn name(&self) -> String {
        let name = |item: &Item| if let Item::Subcommand(name) = item { Some(*name) } else { None };
        Vec::from_iter(self.items.iter().filter_map(name)).join(" ")
    }

    fn spell(&self, form: FlagForm) -> String {
        let word = |item: &Item| match item {
            Item::Subcommand(name) => name.to_string(),
            Item::Argument(word) => word.clone(),
            Item::Flag { flag, value, .. } => {
                let name = match (form, flag.short) {
                    (FlagForm::Short, Some(letter)) => format!("-{letter}"),
                    (FlagForm::OneDash, _) if self.api == Api::V2 => format!("-{}", flag.name),
                    _ => format!("--{}", flag.name),
                };
                let gap = if form == FlagForm::Equals || !flag.takes_value { '=' } else { ' ' };
                value.as_ref().map_or(name.clone(), |value| format!("{name}{gap}{value}"))
            }
        };
        self.items.iter().fold(self.tool.into(), |line, item| format!("{line} {}", word(item)))
    }

    /// With its flags before or after its arguments. v2's global flags must precede the subcommand.
    fn with_flags_moved(&self, are_first: bool) -> String {
        let mut moved = self.clone();
        let ends_flags =
            self.items.iter().any(|it| matches!(it, Item::Argument(word) if word == "--"));
        moved.items.sort_by_key(|item| match item {
            Item::Flag { is_global: true, .. } if are_first || self.api == Api::V2 => 0,
            Item::Subcommand(_) => 1,
            Item::Flag { .. } if are_first || ends_flags => 2,
            Item::Argument(_) => 3,
            Item::Flag { .. } => 4,
        });
        moved.spell(FlagForm::Equals)
    }

    /// cobra accepts an unambiguous prefix of a subcommand.
    fn abbreviated(&self, profile: Profile) -> Option<String> {
        let mut short = self.clone();
        let last = short.items.iter_mut().rev().find_map(|item| match item {
            Item::Subcommand(name) => Some(name),
            _ => None,
        })?;
        *last = &last[..last.len() - 1];
        let name = short.name();
        let found = resolve(self.tool, self.api, profile, &Vec::from_iter(name.split(' ')))?;
        (found.path.join(" ") == self.name()).then(|| short.spell(FlagForm::Equals))
    }

    /// With variables in place of its global flags. A deadline is read before the environment.
    fn with_environment(&self) -> Option<String> {
        let mut rest = self.clone();
        let mut variables = String::new();
        rest.items.retain(|item| {
            let Item::Flag { flag, value: Some(value), is_global: true } = item else {
                return true;
            };
            let has_variable = match self.api {
                Api::V2 => ["endpoints", "username"].contains(&flag.name),
                Api::V3 => self.tool == "etcdctl" && !flag.name.ends_with("timeout"),
            };
            if has_variable {
                variables +=
                    &format!("ETCDCTL_{}={value} ", flag.name.to_uppercase().replace('-', "_"));
            }
            !has_variable
        });
        (!variables.is_empty()).then(|| variables + &rest.spell(FlagForm::Equals))
    }

    /// Each way to drop or alter one argument or flag, with its name.
    fn changes(&self) -> Vec<(String, String)> {
        let mut changes = Vec::new();
        for (at, item) in self.items.iter().enumerate() {
            let (name, altered) = match item.clone() {
                Item::Subcommand(_) => continue,
                Item::Argument(word) if word == "--" => (word, None),
                Item::Argument(word) => (word.clone(), Some(Item::Argument(alter(word)))),
                Item::Flag { flag, value, is_global } => {
                    let with = |value| Item::Flag { flag, value: Some(alter(value)), is_global };
                    (format!("--{}", flag.name), value.map(with))
                }
            };
            for (verb, replacement) in
                [("drop", None)].into_iter().chain(altered.map(|it| ("change", Some(it))))
            {
                let mut changed = self.clone();
                changed.items.splice(at..=at, replacement);
                changes.push((
                    format!("{}: {verb} {name}", self.name()),
                    changed.spell(FlagForm::Equals),
                ));
            }
        }
        changes
    }
}

/// The ranges of a solution's entries: a line with its here-document, its continuation lines, and a
/// following `^C` or `^D`.
pub(crate) fn split_entries(text: &str) -> Vec<Range<usize>> {
    let mut entries: Vec<Range<usize>> = Vec::new();
    let mut delimiter: Option<&str> = None;
    let mut is_continued = false;
    let mut start = 0;

    for whole in text.split_inclusive('\n') {
        let line = whole.trim_end_matches('\n');
        let end = start + whole.len();
        let belongs = delimiter.is_some() || is_continued || !starts_command(line);
        match entries.last_mut() {
            Some(entry) if belongs => entry.end = end,
            _ => entries.push(start..end),
        }

        delimiter = match delimiter {
            Some(word) => (word != line).then_some(word),
            None => {
                line.split_once("<<").filter(|it| !it.1.starts_with('<')).and_then(|(_, rest)| {
                    rest.split(|c: char| !c.is_ascii_alphanumeric()).find(|word| !word.is_empty())
                })
            }
        };
        is_continued = line.ends_with(['\\', '|']);
        start = end;
    }
    entries
}

/// Whether a line is for the shell, and not a key or the input of `txn -i` or `watch -i`.
fn starts_command(line: &str) -> bool {
    let first = line.split([' ', '(']).next().unwrap_or_default();
    ![
        "", "^C", "^D", "put", "get", "del", "watch", "progress", "value", "version", "ver",
        "create", "mod", "lease", "done", "fi",
    ]
    .contains(&first)
}

/// Appends a digit to a word's value. Without quotes it would become part of a variable's name.
fn alter(word: String) -> String {
    let digit = if word.contains('$') { "'1'" } else { "1" };
    word + digit
}

fn replace(text: &str, span: Range<usize>, with: &str) -> String {
    format!("{}{with}{}", &text[..span.start], &text[span.end..])
}

/// All mutations of a solution. They may contain a drill's placeholders.
pub(crate) fn mutate(solution: &str, setting: Setting) -> Vec<Mutation> {
    let text = format!("{}\n", solution.strip_suffix('\n').unwrap_or(solution));
    let invocations = find_invocations(&text, setting);
    let entries = split_entries(&text);

    let mut all = Vec::new();
    let equivalents = equivalents(&text, &invocations, &entries, setting);
    for (name, text) in equivalents {
        all.push(Mutation { name: name.into(), text, is_equivalent: true, without_entry: None });
    }
    for entry in &entries {
        let without_entry = Some(replace(&text, entry.clone(), ""));
        for (name, text) in changes(&text, &invocations, entry.clone()) {
            all.push(Mutation {
                name,
                text,
                is_equivalent: false,
                without_entry: without_entry.clone(),
            });
        }
    }

    let mut seen = vec![text];
    all.retain(|it| {
        !seen.contains(&it.text) && {
            seen.push(it.text.clone());
            true
        }
    });
    all
}

fn equivalents(
    text: &str,
    invocations: &[Invocation],
    entries: &[Range<usize>],
    setting: Setting,
) -> Vec<(&'static str, String)> {
    // A command that `lock` or `watch` runs is one of their arguments, and stays as it is.
    let is_outer = |own: &&Invocation| {
        !invocations.iter().any(|it| it.span.start < own.span.start && own.span.end <= it.span.end)
    };
    let rewrite = |spell: &dyn Fn(&Invocation) -> Option<String>| {
        invocations.iter().filter(is_outer).rev().fold(text.to_string(), |text, it| {
            spell(it).map_or(text.clone(), |new| replace(&text, it.span.clone(), &new))
        })
    };
    let begins_command = |it: &Invocation| {
        let before = text[..it.span.start].trim_end_matches(' ');
        before.is_empty() || before.ends_with(['\n', ';', '(', '|', '&'])
    };

    let mut all = vec![
        ("flags with =", rewrite(&|it| Some(it.spell(FlagForm::Equals)))),
        ("flags with spaces", rewrite(&|it| Some(it.spell(FlagForm::Spaces)))),
        ("short flags", rewrite(&|it| Some(it.spell(FlagForm::Short)))),
        ("one dash", rewrite(&|it| (it.api == Api::V2).then(|| it.spell(FlagForm::OneDash)))),
        ("flags first", rewrite(&|it| Some(it.with_flags_moved(true)))),
        ("flags last", rewrite(&|it| Some(it.with_flags_moved(false)))),
        ("abbreviations", rewrite(&|it| it.abbreviated(setting.profile))),
        ("environment", rewrite(&|it| it.with_environment().filter(|_| begins_command(it)))),
        (
            "variables",
            rewrite(&|it| {
                let line = it.spell(FlagForm::Equals);
                let arguments = line.strip_prefix(it.tool)?;
                begins_command(it).then(|| format!("${{tool:-{}}}{arguments}", it.tool))
            }),
        ),
    ];
    if setting.has_other_endpoint && !text.to_ascii_lowercase().contains("endpoints") {
        let elsewhere = |it: &Invocation| {
            let line = it.spell(FlagForm::Equals);
            line.strip_prefix("etcdctl").map(|rest| format!("etcdctl {OTHER_ENDPOINT}{rest}"))
        };
        all.push(("another endpoint", rewrite(&elsewhere)));
    }

    let insert = |text: String, at: usize, line: &str| replace(&text, at..at, &format!("{line}\n"));
    let mixed =
        entries.iter().rev().fold(text.into(), |text, it| insert(text, it.start, OTHER_COMMANDS));
    all.push(("other commands", mixed));
    all.extend(entries.last().map(|last| ("a pause", insert(text.into(), last.start, PAUSE))));
    all
}

/// The changes to one entry.
fn changes(text: &str, invocations: &[Invocation], entry: Range<usize>) -> Vec<(String, String)> {
    let own = Vec::from_iter(invocations.iter().filter(|it| entry.contains(&it.span.start)));
    let mut lines = text[entry.clone()].split_inclusive('\n');
    let first = lines.next().unwrap_or_default();
    let mut all = Vec::new();

    // A `sleep` only stands for the time that a person takes.
    if !first.starts_with("sleep ") || !own.is_empty() {
        all.push((format!("drop {}", first.trim()), replace(text, entry.clone(), "")));
    }
    for invocation in &own {
        let changed =
            |(name, new): (String, String)| (name, replace(text, invocation.span.clone(), &new));
        all.extend(invocation.changes().into_iter().map(changed));
    }

    // The comparisons and requests of a transaction.
    let mut start = entry.start + first.len();
    for line in lines {
        let words = line.trim_end();
        if !own.is_empty() && words.contains(' ') && !first.ends_with("\\\n") {
            let last = start + words.trim_end_matches('"').len();
            all.push((format!("drop {words}"), replace(text, start..start + line.len(), "")));
            all.push((format!("change {words}"), replace(text, last..last, "1")));
        }
        start += line.len();
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    fn mutations(solution: &str, api: Api) -> Vec<(String, String)> {
        let setting = Setting { profile: Profile::V3_5, api, has_other_endpoint: true };
        mutate(solution, setting).into_iter().map(|it| (it.name, it.text)).collect()
    }

    fn assert_has(all: &[(String, String)], expected: &[(&str, &str)]) {
        for (name, text) in expected {
            assert!(all.contains(&(name.to_string(), format!("{text}\n"))), "{name}: {all:#?}");
        }
    }

    #[test]
    fn a_v3_command_is_rewritten_inside_a_pipeline() {
        let all = mutations("x=$(etcdctl get 'a b' -w json --prefix 2>&1 | wc)", Api::V3);
        assert_has(
            &all,
            &[
                ("flags with =", "x=$(etcdctl get 'a b' --write-out=json --prefix 2>&1 | wc)"),
                ("flags first", "x=$(etcdctl --write-out=json get --prefix 'a b' 2>&1 | wc)"),
                ("environment", "x=$(ETCDCTL_WRITE_OUT=json etcdctl get 'a b' --prefix 2>&1 | wc)"),
                ("get: drop --prefix", "x=$(etcdctl get 'a b' --write-out=json 2>&1 | wc)"),
                (
                    "get: change 'a b'",
                    "x=$(etcdctl get 'a b'1 --write-out=json --prefix 2>&1 | wc)",
                ),
            ],
        );
    }

    #[test]
    fn the_global_flags_of_v2_stay_in_front() {
        let all = mutations("etcdctl -o json set --ttl 5 /a $(date)", Api::V2);
        assert_has(
            &all,
            &[
                ("one dash", "etcdctl -output json set -ttl 5 /a $(date)"),
                ("flags last", "etcdctl --output=json set /a $(date) --ttl=5"),
            ],
        );
    }

    #[test]
    fn a_here_document_belongs_to_its_command() {
        let all =
            mutations("ls\netcdctl txn <<END\nmod(\"a\") = \"0\"\n\nput a b\n\n\nEND", Api::V3);
        assert_has(
            &all,
            &[
                ("drop etcdctl txn <<END", "ls"),
                ("drop put a b", "ls\netcdctl txn <<END\nmod(\"a\") = \"0\"\n\n\n\nEND"),
                (
                    "change mod(\"a\") = \"0\"",
                    "ls\netcdctl txn <<END\nmod(\"a\") = \"01\"\n\nput a b\n\n\nEND",
                ),
                (
                    "a pause",
                    "ls\nsleep 70\netcdctl txn <<END\nmod(\"a\") = \"0\"\n\nput a b\n\n\nEND",
                ),
            ],
        );
    }
}
