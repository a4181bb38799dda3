//! The entries of `docs/errors.md`, and how a pasted text is recognised as one of them.
//!
//! An entry is recognised by its heading, or by the *signs* that comments below the heading list, with
//! ` | ` between them. In a sign, ` * ` stands for a few other words.

use std::cmp::Reverse;
use std::ops::Range;

use serde::{Deserialize, Serialize};

use crate::words::Words;

const ANSWERS_MAX: usize = 3;
/// The longest text that a sign's ` * ` stands for.
const GAP_BYTES_MAX: usize = 400;
const QUOTE_BYTES_MAX: usize = 120;
/// The shortest part of a sign that counts where the text is cut off.
const CUT_BYTES_MIN: usize = 18;
/// Go's and gRPC's words around an error, which say nothing about the program.
const NEUTRAL_WORDS: &str = " error err rpc code desc transport dial dialing while tcp connect connection \
    tls x509 remote failed to verify authentication handshake unavailable deadlineexceeded latest last \
    balancer read write bash localhost current time is after before z ";

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Entry {
    pub heading: String,
    pub message: String,
    pub cause: String,
    /// A command. Empty where the command that has failed says it all.
    pub check: String,
    pub fix: String,
    /// The id of a lesson.
    pub lesson: String,
    /// The link to a session in which it has just occurred. The bundler makes it.
    pub reproduction: String,
    signs: Vec<(Kind, String)>,
}

/// In the order of precedence.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
enum Kind {
    /// Only etcd or Kubernetes prints it.
    Own,
    /// Other programs print it too.
    Common,
    /// A common one that follows from another error, which the text may have too.
    Consequence,
}

const COMMENTS: [(&str, Kind); 3] = [
    ("<!-- signs:", Kind::Own),
    ("<!-- common signs:", Kind::Common),
    ("<!-- signs of a consequence:", Kind::Consequence),
];

#[derive(Clone, Debug, PartialEq)]
pub struct FoundError<'a> {
    pub entry: &'a Entry,
    /// The user's own words of it, or else the entry's message.
    pub quote: String,
}

pub fn parse(markdown: &str) -> Vec<Entry> {
    markdown.split("\n### ").skip(1).map(parse_entry).collect()
}

fn parse_entry(text: &str) -> Entry {
    let after = |start: &str| text.lines().find_map(|it| it.strip_prefix(start));
    let paragraph = |label: &str| after(&format!("**{label}.** ")).unwrap_or_default();
    let heading = text.lines().next().unwrap_or_default();
    let lists =
        Vec::from_iter(COMMENTS.iter().filter_map(|(start, kind)| Some((*kind, after(start)?))));
    let lists = if lists.is_empty() { vec![(Kind::Own, heading)] } else { lists };
    let signs = lists.into_iter().flat_map(|(kind, list)| {
        let signs = list.trim_end_matches("-->").split(" | ").map(str::trim);
        signs.filter(|it| !it.is_empty()).map(move |it| (kind, it.to_string()))
    });
    let lesson = paragraph("Lesson").split("/lessons/").nth(1).unwrap_or_default();
    Entry {
        heading: heading.into(),
        message: text.lines().skip_while(|it| *it != "```text").nth(1).unwrap_or_default().into(),
        cause: paragraph("Cause").into(),
        check: paragraph("Check").trim_matches('`').into(),
        fix: paragraph("Fix").into(),
        lesson: lesson.split('-').next().unwrap_or_default().into(),
        reproduction: String::new(),
        signs: signs.collect(),
    }
}

/// Where a sign is in [`Words::padded`].
struct Match {
    range: Range<usize>,
    /// Without the gaps.
    bytes: usize,
    is_cut: bool,
}

fn find_sign(sign: &str, text: &str) -> Option<Match> {
    let parts = Vec::from_iter(sign.split(" * ").map(Words::new));
    let (first, rest) = parts.split_first()?;
    let bytes = parts.iter().map(|it| it.as_str().len()).sum();
    let whole = text.match_indices(first.padded()).find_map(|(start, found)| {
        let end = rest.iter().try_fold(start + found.len(), |end, part| {
            let window = &text[end - 1..text.floor_char_boundary(end + GAP_BYTES_MAX)];
            Some(end - 1 + window.find(part.padded())? + part.padded().len())
        })?;
        Some(Match { range: start..end, bytes, is_cut: false })
    });
    whole.or_else(|| find_cut_sign(first.padded(), text).filter(|_| rest.is_empty()))
}

/// Finds most of a sign at the very start or end of the text.
fn find_cut_sign(sign: &str, text: &str) -> Option<Match> {
    let text_end = text.len() - 1;
    let mut lengths = (CUT_BYTES_MIN.max(sign.len() * 2 / 3)..sign.len() - 1).rev();
    lengths.find_map(|bytes| {
        let range = if text[..text_end].ends_with(sign.get(..bytes)?) {
            text_end - bytes..text_end
        } else {
            text[1..].starts_with(sign.get(sign.len() - bytes..)?).then_some(0..bytes)?
        };
        Some(Match { range, bytes: bytes - 1, is_cut: true })
    })
}

/// Whether the text has nothing but the error, so that it may well be etcd's.
fn is_bare(entry: &Entry, sign: &str, text: &str, words: &Words) -> bool {
    let known = Words::new(&format!("{} {sign}", entry.message));
    let is_known = |word: &&str| {
        let padded = format!(" {word} ");
        word.starts_with(|c: char| c.is_ascii_digit())
            || known.padded().contains(&padded)
            || NEUTRAL_WORDS.contains(&padded)
    };

    // etcd's ports would have shown that the text is about it.
    let has_port = text.split_whitespace().any(|word| {
        let (host, port) = word.split_once(':').unwrap_or_default();
        (host.contains('.') || host == "localhost")
            && port.starts_with(|c: char| c.is_ascii_digit())
    });
    !has_port && words.iter().filter(|it| !is_known(it)).count() <= 1
}

/// The best entry for each line that has an error, and the best of them first.
pub(crate) fn find<'a>(
    entries: &'a [Entry],
    text: &str,
    words: &Words,
    is_about_etcd: bool,
) -> Vec<FoundError<'a>> {
    let signs = entries.iter().flat_map(|entry| entry.signs.iter().map(move |it| (entry, it)));
    let mut matches = Vec::from_iter(signs.filter_map(|(entry, (kind, sign))| {
        let found = find_sign(sign, words.padded())?;
        let counts = *kind == Kind::Own || is_about_etcd || is_bare(entry, sign, text, words);
        counts.then_some((*kind, found, entry))
    }));
    matches.sort_by_key(|(kind, found, _)| (found.is_cut, *kind, Reverse(found.bytes)));

    let mut lines = Vec::new();
    let mut answers: Vec<FoundError<'a>> = Vec::new();
    for (kind, found, entry) in matches {
        let range = words.original_range(&found.range);
        let [first, last] = [range.start, range.end].map(|at| text[..at].matches('\n').count());
        let is_known = answers.iter().any(|it| it.entry == entry);
        let is_minor = !answers.is_empty() && (kind == Kind::Consequence || found.is_cut);
        if !is_known && !is_minor && !(first..=last).any(|it| lines.contains(&it)) {
            let is_quoted = !found.is_cut && range.len() <= QUOTE_BYTES_MAX;
            let quote = if is_quoted { quote(text, range) } else { entry.message.clone() };
            answers.push(FoundError { entry, quote });
        }
        lines.extend(first..=last);
    }
    answers.truncate(ANSWERS_MAX);
    answers
}

/// Includes the hyphens before it and the bracket or quote that it leaves open, and drops JSON's escapes.
fn quote(text: &str, range: Range<usize>) -> String {
    let start = text[..range.start].trim_end_matches(['-', '/']).len();
    let mut quote = text[start..range.end].replace('\\', "");
    let next = text[range.end..].trim_start_matches('\\').chars().next();
    quote.extend(next.filter(|c| match c {
        '"' | '\'' => quote.matches(*c).count() % 2 == 1,
        ')' => quote.contains('('),
        _ => false,
    }));
    quote
}

/// The entries of which the user has typed a few words, unless there are too many.
pub(crate) fn find_fragment<'a>(entries: &'a [Entry], words: &Words) -> Vec<FoundError<'a>> {
    let fragment = words.padded().trim_ascii_end();
    let has_it = |entry: &&Entry| {
        let mut texts = entry.signs.iter().map(|it| &it.1).chain([&entry.message]);
        texts.any(|it| Words::new(it).padded().contains(fragment))
    };
    let found = Vec::from_iter(entries.iter().filter(has_it));
    let is_clear = words.count() >= 2 && fragment.len() > 12 && found.len() <= ANSWERS_MAX;
    let found = found.into_iter().filter(|_| is_clear);
    found.map(|entry| FoundError { entry, quote: entry.message.clone() }).collect()
}
