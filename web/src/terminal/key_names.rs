//! The names of keys in shortcuts, on any keyboard layout.
//!
//! A shortcut is named by the character that its key types. If that is not ASCII, as on a Russian
//! layout or with a Mac's Option key, the key's position on a US keyboard decides instead.

use crate::browser::dom::is_mac;
use web_sys::KeyboardEvent;

/// The name of a key that types a character although Alt is down. Nothing is bound to it.
const TYPED: &str = "Typed";

#[derive(Clone, Copy)]
enum Modifier {
    /// Ctrl or Cmd.
    Ctrl,
    Alt,
    /// A Mac's Alt, which also types characters.
    Option,
}

/// `KeyboardEvent.key`, except that a shortcut's letter is a lower-case ASCII one.
pub(crate) fn key_name(event: &KeyboardEvent) -> String {
    let modifier = match (event.ctrl_key() || event.meta_key(), event.alt_key()) {
        (true, false) => Modifier::Ctrl,
        (false, true) if is_mac() => Modifier::Option,
        (false, true) => Modifier::Alt,
        // Both at once is AltGr on many keyboards.
        _ => return event.key(),
    };
    shortcut_name(&event.key(), &event.code(), modifier, event.shift_key())
}

fn shortcut_name(key: &str, code: &str, modifier: Modifier, shift: bool) -> String {
    // A longer name is that of a function key or a dead key.
    let Ok(typed) = key.parse::<char>() else { return key.into() };
    let is_accented = matches!(typed, '\u{c0}'..='\u{17f}' | '\u{218}'..='\u{21b}');
    if matches!(modifier, Modifier::Option) && (is_accented || typed.is_ascii_punctuation()) {
        return TYPED.into();
    }

    let name = match (code, shift) {
        _ if typed.is_ascii() => key,
        ("Period", false) => ".",
        ("Period", true) => ">",
        ("Comma", true) => "<",
        _ => code.strip_prefix("Key").unwrap_or(key),
    };
    name.to_ascii_lowercase()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shortcuts_work_on_other_layouts_and_leave_typed_characters_alone() {
        for (layout, key, code, modifier, name) in [
            ("Russian", "\u{441}", "KeyC", Modifier::Ctrl, "c"),
            ("Russian", "\u{44e}", "Period", Modifier::Alt, "."),
            ("Dvorak", "c", "KeyI", Modifier::Ctrl, "c"),
            ("Caps Lock", "C", "KeyC", Modifier::Ctrl, "c"),
            ("US", "\u{192}", "KeyF", Modifier::Option, "f"),
            ("US", "Backspace", "Backspace", Modifier::Option, "Backspace"),
            ("German", "Dead", "KeyN", Modifier::Option, "Dead"),
            ("Polish", "\u{144}", "KeyN", Modifier::Option, TYPED),
            ("Czech", "<", "Comma", Modifier::Option, TYPED),
        ] {
            assert_eq!(shortcut_name(key, code, modifier, false), name, "{layout}: {code}");
        }
    }
}
