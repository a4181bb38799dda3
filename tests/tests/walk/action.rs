//! The actions of a walk, and their text form.

use std::fmt::{self, Display};

use serde_json::{Value, json};

/// An action that finds no target on the page does nothing, so any part of a walk can be replayed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Action {
    /// Opens the page with this query, in a window of this size. Its CPU is this many times slower.
    Start {
        query: String,
        size: [u64; 2],
        slowdown: u64,
    },
    /// Clicks a control. See `page.js` for its name.
    Click(String),
    /// Chooses the option with this index in a list.
    Choose(String, u64),
    /// Adds a text to that of a field.
    Fill(String, String),
    /// Enters these texts in the terminal without waiting in between. One with several lines is pasted.
    Enter(Vec<String>),
    Key(String),
    /// Scrolls the terminal back with the wheel.
    Scroll,
    Resize([u64; 2]),
    Reload,
    Back,
    /// Goes to the other tab. The first time, it opens one with the same address.
    OtherTab,
    /// Makes a key and a file with this mark, leaves the activity in one of the [`super::returning::WAYS`],
    /// and returns to it.
    Return {
        way: String,
        mark: String,
    },
    /// Makes the storage refuse all writes, or accept them again.
    FillStorage(bool),
}

impl Display for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let words = match self {
            Action::Start { query, size, slowdown } => json!(["start", query, size, slowdown]),
            Action::Click(name) => json!(["click", name]),
            Action::Choose(name, index) => json!(["choose", name, index]),
            Action::Fill(name, text) => json!(["fill", name, text]),
            Action::Enter(entries) => json!(["enter", entries]),
            Action::Key(key) => json!(["key", key]),
            Action::Scroll => json!(["scroll"]),
            Action::Resize(size) => json!(["resize", size]),
            Action::Reload => json!(["reload"]),
            Action::Back => json!(["back"]),
            Action::OtherTab => json!(["other tab"]),
            Action::Return { way, mark } => json!(["return", way, mark]),
            Action::FillStorage(is_full) => json!(["fill storage", is_full]),
        };
        write!(f, "{words}")
    }
}

impl Action {
    pub(super) fn parse(line: &str) -> Action {
        let words: Value = serde_json::from_str(line).expect(line);
        let text = |word: &Value| word.as_str().expect(line).to_owned();
        let number = |word: &Value| word.as_u64().expect(line);
        let size = |word: &Value| [number(&word[0]), number(&word[1])];

        match text(&words[0]).as_str() {
            "start" => Action::Start {
                query: text(&words[1]),
                size: size(&words[2]),
                slowdown: number(&words[3]),
            },
            "click" => Action::Click(text(&words[1])),
            "choose" => Action::Choose(text(&words[1]), number(&words[2])),
            "fill" => Action::Fill(text(&words[1]), text(&words[2])),
            "enter" => Action::Enter(words[1].as_array().expect(line).iter().map(text).collect()),
            "key" => Action::Key(text(&words[1])),
            "scroll" => Action::Scroll,
            "resize" => Action::Resize(size(&words[1])),
            "reload" => Action::Reload,
            "back" => Action::Back,
            "other tab" => Action::OtherTab,
            "return" => Action::Return { way: text(&words[1]), mark: text(&words[2]) },
            "fill storage" => Action::FillStorage(words[1] == true),
            _ => panic!("no action: {line}"),
        }
    }

    /// Whether it uses a control whose name has one of these words.
    pub(super) fn uses(&self, words: &[&str]) -> bool {
        matches!(self, Action::Click(name) | Action::Choose(name, _) if words.iter().any(|it| name.contains(it)))
    }
}
