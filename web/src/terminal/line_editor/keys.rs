//! The line editor's key bindings.
//!
//! Browsers reserve some readline keys: in a tab, Chromium never passes Ctrl-W, Ctrl-T and Ctrl-N
//! to the page. Alt-W and Alt-N are bound to the same commands, and Alt-P to that of Ctrl-P.

/// A key press. `name` is from [`crate::terminal::key_names::key_name`].
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Key<'a> {
    pub(crate) name: &'a str,
    pub(crate) ctrl: bool,
    pub(crate) alt: bool,
    pub(crate) shift: bool,
    /// Text is selected, so Ctrl-C copies it and Ctrl-X cuts it.
    pub(crate) has_selection: bool,
}

impl Key<'_> {
    /// The key only changes the next one, so a terminal would receive nothing.
    pub(crate) fn is_modifier(&self) -> bool {
        matches!(self.name, "Shift" | "Control" | "Alt" | "AltGraph" | "Meta" | "CapsLock" | "Dead")
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Case {
    Upper,
    Lower,
    Capital,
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
    /// Deleting to the right in an empty line is the end of input.
    Delete(Motion),
    Yank,
    YankPop,
    YankLastArg,
    TransposeCharacters,
    TransposeWords,
    ChangeCase(Case),
    Undo,
    /// Undoes all edits of the line.
    Revert,
    /// Ctrl-X, which changes the meaning of the next key.
    Prefix,
    /// A key without a meaning after the prefix.
    Ignore,
    SetMark,
    SwapWithMark,
    PreviousHistory,
    NextHistory,
    OldestHistory,
    NewestHistory,
    Search,
    Run,
    Interrupt,
    Suspend,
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

/// The command of the key that follows Ctrl-X.
pub(super) fn binding_after_prefix(key: &Key) -> Command {
    match (key.ctrl, key.name) {
        (true, "u") => Command::Undo,
        (true, "x") => Command::SwapWithMark,
        (true, "c") => Command::Interrupt,
        (false, "Backspace") => Command::Kill(Motion::Start),
        (false, "Escape") => Command::Leave,
        _ => Command::Ignore,
    }
}

fn ctrl_binding(key: &Key) -> Option<Command> {
    Some(match key.name {
        "_" | "/" => Command::Undo,
        "@" | " " => Command::SetMark,
        // Other Ctrl-Shift shortcuts belong to the browser, such as for developer tools.
        _ if key.shift => return None,
        "a" => Command::Move(Motion::Start),
        "e" => Command::Move(Motion::End),
        "b" => Command::Move(Motion::Left),
        "f" => Command::Move(Motion::Right),
        "ArrowLeft" => Command::Move(Motion::WordLeft),
        "ArrowRight" => Command::Move(Motion::WordRight),
        "k" => Command::Kill(Motion::End),
        "u" => Command::Kill(Motion::Start),
        "w" => Command::Kill(Motion::BlankLeft),
        "y" => Command::Yank,
        "d" => Command::Delete(Motion::Right),
        "h" => Command::Delete(Motion::Left),
        "t" => Command::TransposeCharacters,
        "p" => Command::PreviousHistory,
        "n" => Command::NextHistory,
        "r" => Command::Search,
        "j" | "m" => Command::Run,
        "c" if !key.has_selection => Command::Interrupt,
        "x" if !key.has_selection => Command::Prefix,
        "z" => Command::Suspend,
        "l" => Command::Clear,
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
        "t" => Command::TransposeWords,
        "u" => Command::ChangeCase(Case::Upper),
        "l" => Command::ChangeCase(Case::Lower),
        "c" => Command::ChangeCase(Case::Capital),
        "r" => Command::Revert,
        "y" => Command::YankPop,
        "." | "_" => Command::YankLastArg,
        "p" => Command::PreviousHistory,
        "n" => Command::NextHistory,
        "<" => Command::OldestHistory,
        ">" => Command::NewestHistory,
        _ => return None,
    })
}
