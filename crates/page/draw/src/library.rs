//! The library's data: learning paths, the list of drills, and a search text for every item.
//!
//! The bundler generates it from `lessons/` and the drill patterns. It is a file of its own, so
//! that only visitors who open the library download the search texts.

use std::borrow::Cow;

use frame::{LessonCard, LessonIndex, Question};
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
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DrillCard {
    pub id: String,
    pub title: String,
    pub topic: String,
    pub minutes: u8,
    /// The etcd releases that it works with, oldest first.
    pub profiles: Vec<String>,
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
    /// The items that contain every word of the query, best first. English is always searched,
    /// because commands and error messages are English in every language.
    pub fn search(&self, query: &str, language: &str) -> Vec<SearchHit<'_>> {
        // Unicode lower-casing would add its tables to the page's download.
        let query = query.to_ascii_lowercase();
        // Pasted error messages have quotes and colons around their words.
        let terms = query.split_ascii_whitespace().map(|term| term.trim_matches(PUNCTUATION));
        let documents =
            self.documents.iter().filter(|it| [language, "en"].contains(&&*it.language));
        let to_term = |text| {
            let word = Term { text, is_whole_word: true };
            // A short term that is no word anywhere is probably still being typed.
            let is_word = |it: &SearchDocument| it.texts().iter().any(|text| word.is_in(text));
            Term {
                text,
                is_whole_word: text.len() <= SHORT_TERM_BYTES && documents.clone().any(is_word),
            }
        };
        let terms: Vec<Term<'_>> = terms.filter(|term| !term.is_empty()).map(to_term).collect();
        let ranked: Vec<(u8, SearchHit<'_>)> = documents.filter_map(|it| it.rank(&terms)).collect();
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

    /// The lesson after `id`: the next one on the learner's chosen path, else in its track, else
    /// on any path. Only a class demonstration leads to another one.
    pub fn next_lesson<'i>(
        &self,
        index: &'i LessonIndex,
        id: &str,
        chosen: Option<&str>,
    ) -> Option<&'i LessonCard> {
        let card = |id: &str| index.lessons.iter().find(|card| card.id == id);
        let current = card(id)?;
        let is_alike = |card: &&LessonCard| is_demonstration(card) == is_demonstration(current);
        let on_path = |path: &Path| {
            let rest = path.lessons.iter().skip_while(|it| *it != id).skip(1);
            rest.filter_map(|id| card(id)).find(is_alike)
        };
        let has_lesson = |path: &&Path| path.lessons.iter().any(|it| it == id);
        if let Some(path) = self.paths.iter().filter(has_lesson).find(|it| Some(&*it.id) == chosen)
        {
            return on_path(path);
        }
        let rest = index.lessons.iter().skip_while(|card| card.id != id).skip(1);
        let in_track = rest.filter(is_alike).find(|card| card.track == current.track);
        in_track.or_else(|| self.paths.iter().find_map(on_path))
    }
}

const PUNCTUATION: [char; 7] = ['"', '\'', '`', ':', ',', '.', '?'];
/// The worst rank: the words are scattered over the text.
const RANK_WORDS: u8 = 4;
/// Terms up to this length match only whole words, so that "HA" does not find "has".
const SHORT_TERM_BYTES: usize = 3;

/// A word of the query, in lower case.
struct Term<'q> {
    text: &'q str,
    is_whole_word: bool,
}

impl Term<'_> {
    fn is_in(&self, text: &str) -> bool {
        let is_letter = |c: char| c.is_ascii_alphanumeric() || !c.is_ascii();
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
    fn the_next_lesson_follows_the_path_or_track_and_is_never_a_demonstration() {
        let card = |(id, track, audience): (&str, &str, &str)| LessonCard {
            id: id.into(),
            track: track.into(),
            audience: vec![audience.into()],
            ..LessonCard::default()
        };
        let lessons = [
            ("v1", "keys", "cka"),
            ("v2", "keys", "cka"),
            ("d2", "backup", "cka"),
            ("c1", "class", TEACHER_AUDIENCE),
            ("c2", "class", TEACHER_AUDIENCE),
        ];
        let index = LessonIndex { lessons: lessons.map(card).into(), ..LessonIndex::default() };
        let path = |id: &str, lessons: [&str; 3]| Path {
            id: id.into(),
            lessons: lessons.map(String::from).into(),
            ..Path::default()
        };
        let paths = vec![path("cka", ["v1", "d2", "c1"]), path("all", ["v1", "v2", "d2"])];
        let contents = Contents { paths, ..Contents::default() };
        for (id, chosen, next) in [
            ("v1", None, Some("v2")),
            ("v1", Some("cka"), Some("d2")),
            ("v2", Some("cka"), Some("d2")),
            ("d2", Some("cka"), None),
            ("d2", None, None),
            ("c1", None, Some("c2")),
        ] {
            let found = contents.next_lesson(&index, id, chosen).map(|card| card.id.as_str());
            assert_eq!(found, next, "{id} {chosen:?}");
        }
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
