//! The line editor's key bindings.
//!
//! Browsers reserve some readline keys: in a tab, Chromium never passes Ctrl-W, Ctrl-T and Ctrl-N
//! to the page. Alt-W, Alt-T and Alt-N are bound to the same commands.

/// A key press. `name` is its `KeyboardEvent.key`, or the plain letter if Alt is down.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Key<'a> {
    pub(crate) name: &'a str,
    pub(crate) ctrl: bool,
    pub(crate) alt: bool,
    pub(crate) shift: bool,
    /// Text is selected, so Ctrl-C copies it.
    pub(crate) selected: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Motion {
    Left,
    Right,
    Start,
    End,
    /// By alphanumeric words, like Alt-B and Alt-F.
    WordLeft,
    WordRight,
    /// Back to whitespace, like Ctrl-W.
    BlankLeft,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Command {
    Move(Motion),
    /// Kills from the cursor to the motion's target.
    Kill(Motion),
    /// Ctrl-D: the end of input in an empty line.
    DeleteForward,
    DeleteBack,
    Yank,
    YankOlder,
    Transpose,
    LastWord,
    Older,
    Newer,
    Search,
    Run,
    Interrupt,
    Clear,
    Leave,
    Complete {
        back: bool,
    },
}

/// The command bound to a key, or `None` if the browser should handle it.
pub(super) fn command(key: &Key) -> Option<Command> {
    // Both at once is AltGr on many keyboards: it types characters.
    if key.ctrl && key.alt {
        return None;
    }
    if key.ctrl {
        return with_ctrl(key);
    }
    if key.alt {
        return with_alt(key.name);
    }
    Some(match key.name {
        "Enter" if !key.shift => Command::Run,
        "Escape" => Command::Leave,
        "Tab" => Command::Complete { back: key.shift },
        "ArrowUp" if !key.shift => Command::Older,
        "ArrowDown" if !key.shift => Command::Newer,
        "ArrowRight" if !key.shift => Command::Move(Motion::Right),
        "End" if !key.shift => Command::Move(Motion::End),
        _ => return None,
    })
}

fn with_ctrl(key: &Key) -> Option<Command> {
    let [letter] = key.name.as_bytes() else { return None };
    // Ctrl-Shift shortcuts belong to the browser, such as for developer tools.
    if key.shift {
        return None;
    }
    Some(match letter.to_ascii_lowercase() {
        b'a' => Command::Move(Motion::Start),
        b'e' => Command::Move(Motion::End),
        b'b' => Command::Move(Motion::Left),
        b'f' => Command::Move(Motion::Right),
        b'k' => Command::Kill(Motion::End),
        b'u' => Command::Kill(Motion::Start),
        b'w' => Command::Kill(Motion::BlankLeft),
        b'y' => Command::Yank,
        b'd' => Command::DeleteForward,
        b'h' => Command::DeleteBack,
        b't' => Command::Transpose,
        b'p' => Command::Older,
        b'n' => Command::Newer,
        b'r' => Command::Search,
        b'j' | b'm' => Command::Run,
        b'c' if !key.selected => Command::Interrupt,
        b'l' => Command::Clear,
        _ => return None,
    })
}

fn with_alt(name: &str) -> Option<Command> {
    Some(match name {
        "b" => Command::Move(Motion::WordLeft),
        "f" => Command::Move(Motion::WordRight),
        "d" => Command::Kill(Motion::WordRight),
        "Backspace" => Command::Kill(Motion::WordLeft),
        "w" => Command::Kill(Motion::BlankLeft),
        "t" => Command::Transpose,
        "y" => Command::YankOlder,
        "." | "_" => Command::LastWord,
        "p" => Command::Older,
        "n" => Command::Newer,
        _ => return None,
    })
}
