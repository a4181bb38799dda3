//! A text as its words in lower case, so that quotes, escapes, spacing and line breaks do not matter.

use std::ops::Range;

pub(crate) struct Words {
    /// With a space before each word, and one at the end.
    joined: String,
    /// For each word, its start in `joined` and its range in the original.
    places: Vec<(usize, Range<usize>)>,
}

/// Unicode's own tables would add to the download. These ranges have the letters of the page's languages.
fn is_letter(c: char) -> bool {
    c.is_ascii_alphanumeric()
        || ('\u{c0}'..'\u{2000}').contains(&c)
        || ('\u{3040}'..'\u{a000}').contains(&c)
}

impl Words {
    pub(crate) fn new(text: &str) -> Words {
        let mut words = Words { joined: " ".into(), places: Vec::new() };
        let mut start = 0;
        for piece in text.split_inclusive(|c| !is_letter(c)) {
            let word = piece.trim_end_matches(|c| !is_letter(c));
            if !word.is_empty() {
                words.places.push((words.joined.len(), start..start + word.len()));
                words.joined.extend([word, " "]);
            }
            start += piece.len();
        }
        words.joined.make_ascii_lowercase();
        words
    }

    pub(crate) fn as_str(&self) -> &str {
        self.joined.trim_ascii()
    }

    /// With a space at each end, so that it matches only whole words.
    pub(crate) fn padded(&self) -> &str {
        &self.joined
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &str> {
        self.joined.split_ascii_whitespace()
    }

    pub(crate) fn count(&self) -> usize {
        self.places.len()
    }

    pub(crate) fn has(&self, phrase: &Words) -> bool {
        self.joined.contains(&phrase.joined)
    }

    /// The part of the original that has the words in this range of [`Words::padded`].
    pub(crate) fn original_range(&self, range: &Range<usize>) -> Range<usize> {
        let mut inside = self.places.iter().filter(|it| range.contains(&it.0)).map(|it| &it.1);
        let first = inside.next().cloned().unwrap_or_default();
        first.start..inside.next_back().map_or(first.end, |it| it.end)
    }

    /// `others` has a space before each word. Chinese has none between its words, so it matches anywhere.
    pub(crate) fn all_begin_words_of(&self, others: &str) -> bool {
        self.iter().all(|word| {
            let stem = word.strip_suffix('s').filter(|it| it.len() > 3).unwrap_or(word);
            others.contains(&format!("{}{stem}", if word < "\u{3040}" { " " } else { "" }))
        })
    }

    pub(crate) fn are_about_etcd(&self) -> bool {
        const SIGNS: [&str; 8] =
            ["2379", "2380", "2381", "clientv3", "mvcc", "rafthttp", "storagereaderror", "walpb"];
        self.iter().any(|it| it.starts_with("etcd") || SIGNS.contains(&it))
            || ["embed rejected connection", "embed config logging", "raft node", "pkg flags"]
                .iter()
                .any(|it| self.joined.contains(it))
    }
}
