//! Translation of user-facing text.
//!
//! The English text in the code is both the lookup key and the fallback. `cargo xtask tidy`
//! extracts the arguments of `say`, `fill`, `plural` and `texts` from the sources and compares them
//! with the translations under `web/words/`. Left out: grammatical gender and case, and more than
//! two plural forms.

use crate::Sentence;
use std::fmt::Display;

/// A table from English texts to those of another language; the empty one is English.
#[derive(Clone, Copy, Debug, Default)]
pub struct Language {
    /// Sorted by the bytes of the English text.
    pairs: &'static [(&'static str, &'static str)],
}

impl PartialEq for Language {
    /// Whether it is the same table; texts are not compared.
    fn eq(&self, other: &Language) -> bool {
        let is_english = self.pairs.is_empty() && other.pairs.is_empty();
        is_english || std::ptr::eq(self.pairs, other.pairs)
    }
}

impl Language {
    pub const ENGLISH: Language = Language { pairs: &[] };

    /// Parses lines of English text, a tab and the translation, sorted by the English bytes. The
    /// table is leaked.
    pub fn parse(text: &'static str) -> Language {
        let pairs: Vec<_> = text.lines().filter_map(|line| line.split_once('\t')).collect();
        Language { pairs: pairs.leak() }
    }

    /// The translation, or the English text if there is none.
    pub fn say<'t>(&self, english: &'t str) -> &'t str {
        let found = self.pairs.binary_search_by(|(key, _)| (*key).cmp(english));
        found.map_or(english, |at| self.pairs[at].1)
    }

    /// Translates the text and substitutes `values` for `{0}`, `{1}` and so on.
    pub fn fill(&self, english: &'static str, values: &[&dyn Display]) -> String {
        self.translate(&crate::fill(english, values))
    }

    pub fn translate(&self, sentence: &Sentence) -> String {
        let mut text = String::new();
        sentence.render(&|english| self.say(english), &mut |piece| append(&mut text, piece));
        text
    }

    /// `None` if any of its words would stay English.
    pub fn try_translate(&self, sentence: &Sentence) -> Option<String> {
        self.covers(sentence).then(|| self.translate(sentence))
    }

    fn covers(&self, Sentence { template, parts, .. }: &Sentence) -> bool {
        let has_words = template.split(['{', '}']).step_by(2).any(|it| !it.trim_ascii().is_empty());
        let is_known = self.pairs.binary_search_by(|(key, _)| (*key).cmp(template)).is_ok();
        let mut used = parts.iter().filter(|(name, _)| template.contains(&format!("{{{name}}}")));
        (is_known || !has_words) && used.all(|(_, part)| self.covers(part))
    }
}

/// Chinese has spaces around a name or a number, but none between its own words.
fn append(text: &mut String, next: &str) {
    let is_chinese = |c: char| ('\u{2e80}'..'\u{a000}').contains(&c);
    if text.trim_ascii_end().ends_with(is_chinese)
        && next.trim_ascii_start().starts_with(is_chinese)
    {
        text.truncate(text.trim_ascii_end().len());
        *text += next.trim_ascii_start();
    } else {
        *text += next;
    }
}

/// Pseudo-localises a text for tests: bracketed, accented and about 40% longer. Text in braces or
/// backquotes is unchanged.
pub fn pseudo_localise(english: &str) -> String {
    const LETTERS: [(char, char); 11] = [
        ('a', 'á'),
        ('c', 'ç'),
        ('e', 'é'),
        ('i', 'î'),
        ('n', 'ñ'),
        ('o', 'ö'),
        ('u', 'ü'),
        ('y', 'ý'),
        ('A', 'Å'),
        ('C', 'Ç'),
        ('E', 'É'),
    ];
    let mut text = String::from("\u{27e6}");
    let mut is_kept = false;
    for c in english.chars() {
        is_kept = match c {
            '{' => true,
            '}' => false,
            '`' => !is_kept,
            _ => is_kept,
        };
        let accented = LETTERS.iter().find(|(plain, _)| *plain == c && !is_kept);
        text.push(accented.map_or(c, |(_, accented)| *accented));
    }
    // Put a space at every seventh position so that the padding wraps like words.
    for place in 0..english.chars().count() * 2 / 5 {
        text.push(if place % 7 == 0 { ' ' } else { 'õ' });
    }
    text.push('\u{27e7}');
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    const GERMAN: &str = "Close\tSchließen\nno pair\n{0} of {1} steps\tvon {1} Schritten {0}";

    #[test]
    fn missing_translations_fall_back_to_english() {
        let german = Language::parse(GERMAN);
        for (language, english, translated) in [
            (german, "Close", "Schließen"),
            (german, "Clos", "Clos"),
            (german, "Open", "Open"),
            (german, "no pair", "no pair"),
            (Language::default(), "Close", "Close"),
        ] {
            assert_eq!(language.say(english), translated);
        }
    }

    #[test]
    fn translations_can_reorder_placeholders() {
        let german = Language::parse(GERMAN);
        let values: [&dyn Display; 2] = [&2, &"five"];
        for (language, english, translated) in [
            (Language::default(), "{0} of {1} steps", "2 of five steps"),
            (german, "{0} of {1} steps", "von five Schritten 2"),
            (german, "{1}{1}", "fivefive"),
            (german, "none", "none"),
            (german, "{2} is not there", "{2} is not there"),
            (german, "open {0", "open {0"),
        ] {
            assert_eq!(language.fill(english, &values), translated);
        }
    }

    #[test]
    fn a_sentence_is_translated_with_its_parts_but_not_its_values() {
        let german = Language::parse(GERMAN);
        let with_part =
            |part: &str| crate::fill("{0} {part}", &[&"Close"]).with("part", part.into());
        assert_eq!(german.try_translate(&with_part("Close")).as_deref(), Some("Close Schließen"));
        assert_eq!(german.try_translate(&with_part("Open")), None);
    }

    #[test]
    fn the_pseudo_locale_pads_text_and_keeps_placeholders_and_code() {
        for (english, translated) in [
            ("Close", "⟦Çlösé õ⟧"),
            ("{0} of {1}", "⟦{0} öf {1} õõõ⟧"),
            ("Try `etcdctl get`", "⟦Trý `etcdctl get` õõõõõ⟧"),
        ] {
            assert_eq!(pseudo_localise(english), translated);
        }
    }
}
