//! The library's data: learning paths, the list of drills, and a search text for every item.
//!
//! The bundler generates it from `lessons/` and the drill patterns. It is a file of its own, so
//! that only visitors who open the library download the search texts.

use std::borrow::Cow;

use crate::{Chapter, LessonCard, Question};
use serde::{Deserialize, Serialize};

/// Pairs of a language and a text. The first is English.
pub type Translations = Vec<(String, String)>;

/// The audience that marks a lesson as a class demonstration.
pub const TEACHER_AUDIENCE: &str = "teacher";

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Contents {
    pub paths: Vec<Path>,
    /// The id and subtitle of each track that has one.
    pub subtitles: Vec<(String, Translations)>,
    /// Sorted by topic.
    pub drills: Vec<DrillCard>,
    pub documents: Vec<SearchDocument>,
    /// Pairs of a language other than English and a file with its documents, until that is loaded.
    pub document_files: Vec<(String, String)>,
}

/// A recommended sequence of lessons, across tracks.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Path {
    pub id: String,
    pub titles: Translations,
    pub subtitles: Translations,
    /// The audience filters under which it is shown.
    pub audience: Vec<String>,
    pub lessons: Vec<String>,
    /// They divide the lessons, if there are any.
    pub chapters: Vec<Chapter>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DrillCard {
    pub id: String,
    pub title: String,
    pub topic: String,
    pub minutes: u8,
    /// The lessons after which a review brings it up. An edge case has none.
    pub lessons: Vec<String>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Category {
    #[default]
    Lessons,
    Drills,
    Scenes,
    Incidents,
    Exams,
    Puzzles,
}

/// The searchable text of a lesson, drill or scene in one language.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SearchDocument {
    pub category: Category,
    pub id: String,
    pub language: String,
    /// The title, the keywords and a lesson's track, in lower case.
    pub title: String,
    /// The summary or topic, in lower case.
    pub summary: String,
    /// Commands, error messages and keywords as written, one per line.
    pub phrases: String,
    /// Each remaining word once, in lower case.
    pub words: String,
}

/// A search result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SearchHit<'c> {
    pub category: Category,
    pub id: &'c str,
    /// The shortest command or message that contains the whole query.
    pub phrase: Option<&'c str>,
}

impl Contents {
    pub const EMPTY: Contents = Contents {
        paths: Vec::new(),
        subtitles: Vec::new(),
        drills: Vec::new(),
        documents: Vec::new(),
        document_files: Vec::new(),
    };

    /// The items that contain every word of the query, best first. English is always searched,
    /// because commands and error messages are English in every language.
    pub fn search(&self, query: &str, language: &str) -> Vec<SearchHit<'_>> {
        // Unicode lower-casing would add its tables to the page's download.
        let query = query.to_ascii_lowercase();
        // Pasted error messages have quotes and colons around their words.
        let terms = query.split(is_separator).map(|term| term.trim_matches(PUNCTUATION));
        let documents =
            self.documents.iter().filter(|it| [language, "en"].contains(&&*it.language));
        let to_term = |text| {
            let word = Term { text, is_whole_word: true };
            // A short term that is no word anywhere is probably still being typed.
            let is_word = |it: &SearchDocument| it.texts().iter().any(|text| word.is_in(text));
            Term {
                text,
                is_whole_word: text.len() <= SHORT_TERM_BYTES
                    && text < FIRST_CJK
                    && documents.clone().any(is_word),
            }
        };
        let terms: Vec<Term<'_>> = terms.filter(|term| !term.is_empty()).map(to_term).collect();
        let mut ranked = Vec::from_iter(documents.clone().filter_map(|it| it.rank(&terms)));
        if ranked.is_empty() {
            ranked
                .extend(documents.filter_map(|it| it.find_keyword_in(&query)).map(|hit| (0, hit)));
        }
        let mut hits: Vec<SearchHit<'_>> = Vec::new();
        for wanted in 0..=RANK_WORDS {
            for (_, hit) in ranked.iter().filter(|(rank, _)| *rank == wanted) {
                if !hits.iter().any(|it| (it.category, it.id) == (hit.category, hit.id)) {
                    hits.push(hit.clone());
                }
            }
        }
        hits
    }
}

const PUNCTUATION: [char; 7] = ['"', '\'', '`', ':', ',', '.', '?'];
/// The worst rank: the words are scattered over the text.
const RANK_WORDS: u8 = 4;
/// Terms up to this length match only whole words, so that "HA" does not find "has".
const SHORT_TERM_BYTES: usize = 3;

/// The scripts from here on have no spaces between their words.
const FIRST_CJK: &str = "\u{2e80}";

fn is_separator(c: char) -> bool {
    c.is_ascii_whitespace() || "\u{3000}，。、：；？！（）“”".contains(c)
}

/// A word of the query, in lower case.
struct Term<'q> {
    text: &'q str,
    is_whole_word: bool,
}

impl Term<'_> {
    fn is_in(&self, text: &str) -> bool {
        let is_letter = |c: char| c.is_ascii_alphanumeric() || ('\u{c0}'..'\u{2000}').contains(&c);
        text.match_indices(self.text).any(|(at, found)| {
            let before = &text[..at];
            let after = &text[at + found.len()..];
            !(self.is_whole_word && (before.ends_with(is_letter) || after.starts_with(is_letter)))
        })
    }
}

impl SearchDocument {
    /// All of its texts in lower case. The phrases come first.
    fn texts(&self) -> [Cow<'_, str>; 4] {
        let phrases = self.phrases.to_ascii_lowercase();
        [phrases.into(), (&self.title).into(), (&self.summary).into(), (&self.words).into()]
    }

    /// A pasted message has the user's own ids and addresses around the end of a keyword.
    fn find_keyword_in(&self, query: &str) -> Option<SearchHit<'_>> {
        let ends = self.title.lines().skip(1).filter_map(|keyword| keyword.split(": ").last());
        let phrase = ends.filter(|end| end.contains([' ', '-'])).find(|end| query.contains(end))?;
        Some(SearchHit { category: self.category, id: &self.id, phrase: Some(phrase) })
    }

    fn rank(&self, terms: &[Term<'_>]) -> Option<(u8, SearchHit<'_>)> {
        let texts = self.texts();
        let has_all =
            |texts: &[&str]| terms.iter().all(|term| texts.iter().any(|text| term.is_in(text)));
        if !has_all(&texts.each_ref().map(|text| &**text)) {
            return None;
        }
        let whole = Vec::from_iter(terms.iter().map(|term| term.text)).join(" ");
        let lines = self.phrases.lines().zip(texts[0].lines());
        let lines = lines.filter(|(_, lower)| lower.contains(&whole) && has_all(&[lower]));
        // A line that only repeats the query says less than a whole command.
        let phrase =
            lines.map(|(line, _)| line).min_by_key(|line| (line.len() == whole.len(), line.len()));
        let rank = match (has_all(&[&self.title, &self.summary]), phrase) {
            _ if has_all(&[&self.title]) => 0,
            (true, Some(_)) => 1,
            (true, None) => 2,
            (false, Some(_)) => 3,
            (false, None) => RANK_WORDS,
        };
        Some((rank, SearchHit { category: self.category, id: &self.id, phrase }))
    }
}

pub fn is_demonstration(card: &LessonCard) -> bool {
    card.audience.iter().any(|audience| audience == TEACHER_AUDIENCE)
}

/// The indices of a question's options in display order. Authors tend to put the right answer
/// second, so the options are shuffled, the same way on every visit and in every language.
/// `place` is the step's id, or `quiz` with the question's `number`.
pub fn option_order(question: &Question, lesson: &str, place: &str, number: usize) -> Vec<usize> {
    // FNV-1a seeds a linear congruential generator, which drives a Fisher-Yates shuffle.
    let bytes = lesson.bytes().chain(place.bytes()).chain([number as u8]);
    let mut state = primitives::fnv1a_32(bytes);
    let mut order: Vec<usize> = (0..question.options.len()).collect();
    for last in (1..order.len()).rev() {
        state = state.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
        order.swap(last, (state >> 16) as usize % (last + 1));
    }
    order
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn search_needs_every_word_and_ranks_titles_above_commands_above_prose() {
        let document =
            |id: &str, language: &str, [title, phrases, words]: [&str; 3]| SearchDocument {
                id: id.into(),
                language: language.into(),
                title: title.into(),
                phrases: phrases.into(),
                words: words.into(),
                ..SearchDocument::default()
            };
        let documents = vec![
            document("prose", "en", ["", "", "restore a snapshot"]),
            document("command", "en", ["", "ls\netcdutl Snapshot restore a.db", ""]),
            document("title", "en", ["restore a snapshot", "", ""]),
            document("title", "de", ["snapshot sichern", "", "restore"]),
            document("half", "en", ["snapshot", "", ""]),
        ];
        let contents = Contents { documents, ..Contents::default() };
        let found = |query, language| -> Vec<_> {
            contents.search(query, language).iter().map(|hit| (hit.id, hit.phrase)).collect()
        };
        let command = Some("etcdutl Snapshot restore a.db");
        let all = [("title", None), ("command", command), ("prose", None)];
        assert_eq!(found(" \"SNAPSHOT  restore\":", "de"), all);
        assert_eq!(found("sichern", "de"), [("title", None)]);
        assert_eq!(found("sichern", "en"), []);
    }

    #[test]
    fn titles_rank_above_summaries_and_short_terms_match_whole_words() {
        let document = |[id, title, summary, phrases]: [&str; 4]| SearchDocument {
            id: id.into(),
            language: "en".into(),
            title: title.into(),
            summary: summary.into(),
            phrases: phrases.into(),
            ..SearchDocument::default()
        };
        let documents = [
            ["p3", "v2 and v3 compared", "how backups have changed", "etcdctl backup"],
            ["d1", "take a snapshot\nbackup", "", ""],
            ["h1", "three members\nha", "", "sha256sum"],
        ];
        let contents =
            Contents { documents: documents.map(document).into(), ..Contents::default() };
        let found = |query| {
            Vec::from_iter(contents.search(query, "en").iter().map(|it| (it.id, it.phrase)))
        };
        assert_eq!(found("backup"), [("d1", None), ("p3", Some("etcdctl backup"))]);
        assert_eq!(found("HA"), [("h1", None)]);
        assert_eq!(found("sna"), [("d1", None)]);
    }

    #[test]
    fn shuffling_spreads_the_right_answer_over_all_places() {
        for options in [2, 3] {
            let question = Question { options: vec![Vec::new(); options], ..Question::default() };
            let mut counts = vec![0; options];
            for number in 0..300 {
                let order =
                    option_order(&question, &format!("v{}", number / 3), "quiz", number % 3);
                counts[order.iter().position(|option| *option == 1).unwrap()] += 1;
            }
            assert!(counts.iter().all(|count| *count > 240 / options), "{counts:?}");
        }
    }
}
