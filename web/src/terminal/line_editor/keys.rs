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
    pub(crate) has_selection: bool,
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
    YankPop,
    Transpose,
    YankLastArg,
    PreviousHistory,
    NextHistory,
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
pub(super) fn key_binding(key: &Key) -> Option<Command> {
    // Both at once is AltGr on many keyboards: it types characters.
    if key.ctrl && key.alt {
        return None;
    }
    if key.ctrl {
        return ctrl_binding(key);
    }
    if key.alt {
        return alt_binding(key.name);
    }
    Some(match key.name {
        "Enter" if !key.shift => Command::Run,
        "Escape" => Command::Leave,
        "Tab" => Command::Complete { back: key.shift },
        "ArrowUp" if !key.shift => Command::PreviousHistory,
        "ArrowDown" if !key.shift => Command::NextHistory,
        "ArrowRight" if !key.shift => Command::Move(Motion::Right),
        "End" if !key.shift => Command::Move(Motion::End),
        _ => return None,
    })
}

fn ctrl_binding(key: &Key) -> Option<Command> {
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
        b'p' => Command::PreviousHistory,
        b'n' => Command::NextHistory,
        b'r' => Command::Search,
        b'j' | b'm' => Command::Run,
        b'c' if !key.has_selection => Command::Interrupt,
        b'l' => Command::Clear,
        _ => return None,
    })
}

fn alt_binding(name: &str) -> Option<Command> {
    Some(match name {
        "b" => Command::Move(Motion::WordLeft),
        "f" => Command::Move(Motion::WordRight),
        "d" => Command::Kill(Motion::WordRight),
        "Backspace" => Command::Kill(Motion::WordLeft),
        "w" => Command::Kill(Motion::BlankLeft),
        "t" => Command::Transpose,
        "y" => Command::YankPop,
        "." | "_" => Command::YankLastArg,
        "p" => Command::PreviousHistory,
        "n" => Command::NextHistory,
        _ => return None,
    })
}
