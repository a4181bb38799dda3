//! The markup of sentences, in which backticks enclose code.
//!
//! A user's text may have backticks of its own. It is escaped when it enters a sentence, and
//! unescaped once the sentence has been split into its spans.

/// Unicode defines this character as canonically equivalent to the backtick.
const ESCAPED_BACKTICK: &str = "\u{1fef}";

pub fn escape(text: &str) -> String {
    text.replace('`', ESCAPED_BACKTICK)
}

pub fn unescape(text: &str) -> String {
    text.replace(ESCAPED_BACKTICK, "`")
}

/// The sentence's spans. Every second one is code.
pub fn spans(sentence: &str) -> impl Iterator<Item = String> {
    sentence.split('`').map(unescape)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_users_backticks_stay_inside_their_span() {
        for text in ["", "`", "a`b`c", "put year `date +%Y`", "``"] {
            let sentence = format!("By `{}`.", escape(text));
            assert_eq!(Vec::from_iter(spans(&sentence)), ["By ", text, "."]);
        }
    }
}
