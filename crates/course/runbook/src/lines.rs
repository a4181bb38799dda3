//! The account of a block's lines: the role of each, and warnings about doubtful ones.
//!
//! `embed.js` translates the texts, and the bundler checks that it has each of [`texts`].

use serde::ser::{Serialize, SerializeStruct, Serializer};

/// An enum whose variants each have an English text.
macro_rules! described {
    ($(#[$doc:meta])* $name:ident { $($variant:ident => $text:expr,)* }) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum $name {
            $($variant,)*
        }

        impl $name {
            const TEXTS: &[&str] = &[$($text,)*];

            pub fn text(self) -> &'static str {
                Self::TEXTS[self as usize]
            }
        }
    };
}

described! {
    /// Why a line is not run.
    Reason {
        NoPrompt => "it has no prompt",
        NotACommand => "it is not a shell command",
        Data => "the command above prints such lines",
        UnknownProgram => "there is no such program",
        Blank => "it is empty",
        Comment => "it is a comment",
        SyntaxError => "the block has a syntax error",
    }
}

described! {
    /// Something about a line that its author should check.
    Warning {
        MayBeCommand => "Taken as sample output and not run. If it is a command, give it a prompt.",
        CommentedCommand => "Taken as a comment and not run.",
        Prose => "Skipped, because it is not a shell command.",
        InvisibleCharacter => "An invisible or full-width character was repaired. A reader who copies it may get an error.",
        SpaceAfterBackslash => "A space after the backslash was removed. A reader who copies it will get an error.",
        Typographic => "The shell reads typographic and full-width characters as ordinary text.",
    }
}

pub fn texts() -> impl Iterator<Item = &'static str> {
    let roles =
        [Role::Command, Role::Input, Role::Output(Reason::Data), Role::Skipped(Reason::Data)];
    Reason::TEXTS.iter().chain(Warning::TEXTS).copied().chain(roles.map(Role::name))
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    Command,
    /// It is typed into the running command.
    Input,
    Output(Reason),
    Skipped(Reason),
}

impl Role {
    pub fn name(self) -> &'static str {
        match self {
            Role::Command => "command",
            Role::Input => "input",
            Role::Output(_) => "output",
            Role::Skipped(_) => "skipped",
        }
    }

    pub fn reason(self) -> Option<Reason> {
        match self {
            Role::Command | Role::Input => None,
            Role::Output(reason) | Role::Skipped(reason) => Some(reason),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    pub text: String,
    pub role: Role,
    pub warning: Option<Warning>,
    /// A reader who copies the line does not get the command that it shows.
    pub is_uncopyable: bool,
}

impl Serialize for Line {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut line = serializer.serialize_struct("Line", 4)?;
        line.serialize_field("text", &self.text)?;
        line.serialize_field("role", self.role.name())?;
        line.serialize_field("reason", &self.role.reason().map(Reason::text))?;
        line.serialize_field("warning", &self.warning.map(Warning::text))?;
        line.end()
    }
}
