//! Answers a search: an error, a flag, a command, a term or a key of Kubernetes.
//!
//! The bundler collects [`Answers`] from the manual and the tables. All of its texts are English, and are
//! also the keys of their translations. A text about another program gets no answer, even if it shares
//! words with an error of etcd.

pub mod commands;
pub mod errors;
pub mod flags;
pub mod registry;
pub mod review;
mod words;

use primitives::Language;
use serde::{Deserialize, Serialize};

use commands::{Task, Tool};
use errors::FoundError;
use flags::FoundFlag;
use registry::{Path, Resource};
use words::Words;

/// The size of the longest text that is looked up or run.
pub const BYTES_MAX: usize = 256 << 10;
/// A longer text is pasted output, and not a list of keywords.
const KEYWORDS_MAX: usize = 6;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Answers {
    pub errors: Vec<errors::Entry>,
    /// [`flag_table::TEXT`].
    pub flag_table: String,
    pub command_flags: Vec<flags::CommandFlag>,
    pub tasks: Vec<Task>,
    pub tools: Vec<Tool>,
    pub terms: Vec<Term>,
    pub resources: Vec<Resource>,
    /// Those for users come first.
    pub sections: Vec<Section>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Term {
    /// Separated by commas.
    pub names: String,
    pub meaning: String,
}

/// A section of the manual.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Section {
    /// Relative to the manual.
    pub url: String,
    pub language: String,
    pub page: String,
    pub heading: String,
    /// From [`index_words`].
    pub words: String,
}

/// What a search has found, in the order in which it is shown.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Found<'a> {
    pub errors: Vec<FoundError<'a>>,
    /// The text configures etcd, so the lab can run it.
    pub is_configuration: bool,
    pub path: Option<Path<'a>>,
    pub term: Option<&'a Term>,
    pub tasks: Vec<&'a Task>,
    pub tool: Option<&'a Tool>,
    pub flags: Vec<FoundFlag<'a>>,
}

impl Found<'_> {
    pub fn is_empty(&self) -> bool {
        *self == Found::default()
    }

    /// Leaves only the flags that `text` itself names. Those of an error's cause would give that away.
    #[must_use]
    pub fn only_flags(self, text: &str) -> Self {
        let mut flags = self.flags;
        let is_named = |it: &FoundFlag<'_>| Words::new(text).has(&Words::new(it.name()));
        flags.retain(|it| self.errors.is_empty() || is_named(it));
        Found { flags, ..Found::default() }
    }
}

impl Answers {
    /// `translate` gives the names of terms and tasks in the user's language.
    pub fn look_up(&self, text: &str, translate: &dyn Fn(&str) -> &str) -> Found<'_> {
        let words = Words::new(text);
        let named = flags::named_in(self, text);
        let is_about_etcd = words.are_about_etcd() || named.iter().any(|it| it.1.is_distinctive());
        let mut found = Found {
            errors: errors::find(&self.errors, text, &words, is_about_etcd),
            is_configuration: flags::is_configuration(self, text),
            ..Found::default()
        };
        if found.is_configuration {
            return found;
        }

        // A terminal wraps a long line in the middle of a word.
        if found.errors.is_empty() && text.contains('\n') {
            let joined = text.replace(['\n', '\r'], "");
            found.errors = errors::find(&self.errors, &joined, &Words::new(&joined), is_about_etcd);
        }

        if found.errors.is_empty() {
            found.path = registry::find(&self.resources, text);
            found.term = self.find_term(&words, translate);
            found.tasks = commands::find_tasks(&self.tasks, text);
            found.tool = commands::find_tool(&self.tools, text).filter(|_| found.tasks.is_empty());
        }
        let is_flag_first = text.trim_start().starts_with(['-', '`', '\u{2013}', '\u{2014}']);
        if is_about_etcd || is_flag_first || !found.tasks.is_empty() {
            found.flags = flags::distinct(named.into_iter().map(|it| it.1));
        }
        if found.flags.is_empty() {
            found.flags = match found.errors.first() {
                Some(error) => flags::named_in(self, &error.entry.cause)
                    .into_iter()
                    .take(1)
                    .map(|it| it.1)
                    .collect(),
                None => flags::complete(self, text),
            };
        }

        if found.is_empty() {
            found.errors = errors::find_fragment(&self.errors, &words);
        }
        if found.errors.is_empty()
            && found.tasks.is_empty()
            && !is_flag_first
            && words.count() <= KEYWORDS_MAX
        {
            found.tasks = commands::search_tasks(&self.tasks, &words, translate);
        }
        found
    }

    fn find_term(&self, words: &Words, translate: &dyn Fn(&str) -> &str) -> Option<&Term> {
        const FILLERS: [&str; 10] =
            ["what", "is", "are", "a", "an", "the", "was", "ist", "ein", "eine"];
        let asked = Vec::from_iter(words.iter().filter(|it| !FILLERS.contains(it))).join(" ");
        let asked = asked.trim_start_matches("什么是").trim_end_matches("是什么");
        self.terms.iter().find(|term| {
            let names = [&term.names, translate(&term.names)];
            let mut names = names.into_iter().flat_map(|it| it.split([',', '、']));
            names.any(|it| [asked, asked.trim_end_matches('s')].contains(&Words::new(it).as_str()))
        })
    }

    /// The sections that have every word, best first.
    pub fn search_manual(&self, text: &str, language: &str) -> Vec<&Section> {
        let asked = Words::new(&text.replace('-', ""));
        if !(1..=KEYWORDS_MAX).contains(&asked.count()) {
            return Vec::new();
        }

        let mut hits =
            Vec::from_iter(self.sections.iter().filter(|it| asked.all_begin_words_of(&it.words)));
        let is_readable = |it: &&Section| [language, "en"].contains(&&*it.language);
        if hits.iter().any(is_readable) {
            hits.retain(is_readable);
        }
        hits.sort_by_cached_key(|it| {
            let [heading, page] = [&it.heading, &it.page].map(|it| index_words(it));
            let is_in_titles = asked.all_begin_words_of(&(page + &heading));
            (!asked.all_begin_words_of(&heading), !is_in_titles, it.language != language)
        });
        hits
    }
}

/// Each word of a text once, for [`Section::words`]. One with hyphens is there in parts and as a whole.
pub fn index_words(text: &str) -> String {
    let words = Words::new(&format!("{text} {}", text.replace('-', "")));
    let distinct = std::collections::BTreeSet::from_iter(words.iter());
    distinct.into_iter().flat_map(|word| [" ", word]).collect()
}

/// The terms of `docs/glossary.md` that are not about the lab itself.
pub fn parse_terms(markdown: &str) -> Vec<Term> {
    let lines = markdown.lines().take_while(|it| *it != "## Activities");
    let rows = lines.filter_map(|it| it.strip_prefix("| ")?.strip_suffix(" |")?.split_once(" | "));
    rows.filter(|it| it.0 != "Term")
        .map(|(names, meaning)| Term { names: names.into(), meaning: meaning.into() })
        .collect()
}

/// A translated text of [`Answers`] without Markdown's links and emphasis. Backticks stay.
pub fn plain_text(english: &str, language: Language) -> String {
    let mut plain = String::new();
    let mut rest = language.say(english);
    while let Some((before, after)) = rest.split_once("](") {
        let (before, label) = before.rsplit_once('[').unwrap_or((before, ""));
        plain.extend([before, label]);
        rest = after.split_once(')').map_or("", |it| it.1);
    }
    (plain + rest).replace('*', "")
}
