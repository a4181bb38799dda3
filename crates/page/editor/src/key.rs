//! Key presses, and vim's notation for them.

use std::fmt;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Key {
    Char(char),
    /// A lower-case letter or a punctuation mark with Ctrl.
    Ctrl(char),
    Alt(char),
    /// A pasted character, which is inserted without indenting or expanding tabs.
    Literal(char),
    Esc,
    Enter,
    Tab,
    Backspace,
    Delete,
    Insert,
    Left,
    Right,
    Up,
    Down,
    WordLeft,
    WordRight,
    Home,
    End,
    PageUp,
    PageDown,
}

const NAMES: [(&str, Key); 17] = [
    ("Esc", Key::Esc),
    ("CR", Key::Enter),
    ("Tab", Key::Tab),
    ("BS", Key::Backspace),
    ("Del", Key::Delete),
    ("Insert", Key::Insert),
    ("Left", Key::Left),
    ("Right", Key::Right),
    ("Up", Key::Up),
    ("Down", Key::Down),
    ("C-Left", Key::WordLeft),
    ("C-Right", Key::WordRight),
    ("Home", Key::Home),
    ("End", Key::End),
    ("PageUp", Key::PageUp),
    ("PageDown", Key::PageDown),
    ("lt", Key::Char('<')),
];

impl Key {
    /// Parses vim's key notation, such as `ciwnew<Esc><C-r>`.
    pub fn parse_all(mut text: &str) -> Vec<Key> {
        let mut keys = Vec::new();
        while let Some(first) = text.chars().next() {
            let named = text.strip_prefix('<').and_then(|rest| rest.split_once('>'));
            let named = named.and_then(|(name, rest)| Some((Key::from_name(name)?, rest)));
            let (key, rest) = named.unwrap_or((Key::Char(first), &text[first.len_utf8()..]));
            keys.push(key);
            text = rest;
        }
        keys
    }

    fn from_name(name: &str) -> Option<Key> {
        match name.as_bytes() {
            [b'C', b'-', key] => Some(Key::Ctrl(char::from(*key))),
            [b'M', b'-', key] => Some(Key::Alt(char::from(*key))),
            _ => NAMES.iter().find(|(known, _)| *known == name).map(|(_, key)| *key),
        }
    }
}

impl fmt::Display for Key {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        match self {
            Key::Char(c) | Key::Literal(c) => write!(out, "{c}"),
            Key::Ctrl(c) => write!(out, "^{}", c.to_ascii_uppercase()),
            Key::Alt(c) => write!(out, "M-{}", c.to_ascii_uppercase()),
            _ => {
                let name = NAMES.iter().find(|(_, key)| key == self);
                write!(out, "<{}>", name.map_or("", |(name, _)| name))
            }
        }
    }
}
