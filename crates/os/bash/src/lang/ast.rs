//! The syntax tree. Nodes are reference-counted because pipeline elements and background jobs run
//! as separate tasks.

use std::rc::Rc;

/// Commands one after the other.
pub type List = Vec<Item>;

/// An and-or list and its terminator, `;` or `&`.
#[derive(Clone, Debug, PartialEq)]
pub struct Item {
    pub and_or: Rc<AndOr>,
    pub background: bool,
}

/// `first && second || third`, from left to right.
#[derive(Clone, Debug, PartialEq)]
pub struct AndOr {
    pub first: Pipeline,
    pub rest: Vec<(Connector, Pipeline)>,
    /// The text as typed, for `jobs`.
    pub text: String,
    /// The line number in the source, from 1.
    pub line: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Connector {
    And,
    Or,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Pipeline {
    /// `! pipeline`.
    pub negated: bool,
    /// `time pipeline`; true for `time -p`.
    pub timed: Option<bool>,
    pub commands: Vec<Rc<Command>>,
    /// The text as typed, for `jobs`.
    pub text: Rc<str>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Command {
    pub kind: CommandKind,
    pub redirects: Vec<Redirect>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum CommandKind {
    Simple {
        assigns: Vec<Assign>,
        /// The operands of `declare` and its variants may be a [`WordPart::Assign`].
        words: Vec<Word>,
    },
    Subshell(Rc<List>),
    Group(List),
    For {
        name: String,
        words: Option<Vec<Word>>,
        /// As typed up to the body, for `set -x`.
        text: String,
        body: List,
    },
    While {
        until: bool,
        condition: List,
        body: List,
    },
    If {
        branches: Vec<(List, List)>,
        otherwise: Option<List>,
    },
    /// `for ((init; condition; step))`.
    ForArith {
        head: [Word; 3],
        body: List,
    },
    /// `((expression))`.
    Arith(Word),
    /// `[[ ... ]]`.
    Test(Test),
    Case {
        word: Word,
        arms: Vec<CaseArm>,
        /// As typed up to `in`, for `set -x`.
        text: String,
    },
    Function {
        name: String,
        body: Rc<Command>,
        /// The body as typed, unless it has a here-document.
        text: Option<Rc<str>>,
    },
}

/// An arm of `case`.
#[derive(Clone, Debug, PartialEq)]
pub struct CaseArm {
    pub patterns: Vec<Word>,
    pub body: List,
    pub terminator: ArmTerminator,
}

/// The terminator of a `case` arm, which decides where execution continues.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ArmTerminator {
    /// `;;`
    Break,
    /// `;&`: the next arm, whatever its patterns.
    FallThrough,
    /// `;;&`: the next arm that matches.
    TestNext,
}

/// `name=value`, `name+=value`, `name[index]=value` or `name=(values)`.
#[derive(Clone, Debug, PartialEq)]
pub struct Assign {
    pub name: String,
    pub index: Option<Word>,
    pub append: bool,
    pub value: AssignValue,
    /// As typed, for `set -x`.
    pub text: String,
}

#[derive(Clone, Debug, PartialEq)]
pub enum AssignValue {
    Text(Word),
    List(Vec<ArrayElement>),
}

/// One of the values of an array: `[index]=value`, or a word that may become several.
#[derive(Clone, Debug, PartialEq)]
pub struct ArrayElement {
    pub index: Option<Word>,
    pub append: bool,
    pub value: Word,
}

/// The expression in `[[ ]]`.
#[derive(Clone, Debug, PartialEq)]
pub enum Test {
    Not(Box<Test>),
    And(Box<Test>, Box<Test>),
    Or(Box<Test>, Box<Test>),
    /// True if it is not empty.
    Text(Word),
    Unary(String, Word),
    Binary(Word, String, Word),
}

#[derive(Clone, Debug, PartialEq)]
pub struct Redirect {
    pub fd: u32,
    pub kind: RedirectKind,
}

#[derive(Clone, Debug, PartialEq)]
pub enum RedirectKind {
    Read(Word),
    /// `<>`.
    ReadWrite(Word),
    /// `>`, and `>|`, which `set -C` does not forbid.
    Write {
        target: Word,
        forced: bool,
    },
    Append(Word),
    /// `&>` and `&>>`: stdout and stderr to one file.
    Both {
        target: Word,
        append: bool,
    },
    /// `2>&1`; the word is a number, `-`, or a number and `-`.
    Duplicate(Word),
    /// `<<END` (expanded unless quoted) and `<<<word` (with a newline added).
    Text(Word),
}

/// A word before expansion.
pub type Word = Vec<WordPart>;

#[derive(Clone, Debug, PartialEq)]
pub enum WordPart {
    /// Plain text: subject to globbing.
    Literal(String),
    /// Text that quotes or a backslash protect.
    Quoted(String),
    /// `"..."`.
    DoubleQuoted(Vec<WordPart>),
    /// An unquoted `~` or `~/` at the start of a word.
    Tilde,
    Param(Box<Param>),
    Command(Rc<List>),
    Arith(Word),
    /// `<(...)`, and `>(...)`, to which one writes.
    Process {
        list: Rc<List>,
        writes: bool,
    },
    /// A `${...}` that cannot be read.
    BadSubstitution(String),
    /// An operand of `declare` or a variant. It is the only part of its word.
    Assign(Box<Assign>),
}

impl WordPart {
    /// Nothing but blanks, as they were typed.
    pub(crate) fn is_blank(&self) -> bool {
        matches!(self, WordPart::Literal(text) if text.trim().is_empty())
    }
}

/// `${name...}`.
#[derive(Clone, Debug, PartialEq)]
pub struct Param {
    pub name: String,
    pub index: Option<Index>,
    /// `${!name}`: the parameter that its value names.
    pub indirect: bool,
    pub op: ParamOp,
}

/// An array subscript.
#[derive(Clone, Debug, PartialEq)]
pub enum Index {
    /// `[@]`
    Each,
    /// `[*]`
    Joined,
    At(Word),
}

#[derive(Clone, Debug, PartialEq)]
pub enum ParamOp {
    Plain,
    Length,
    /// `-`, `=`, `+` or `?`, with or without a colon.
    Default {
        sign: char,
        colon: bool,
        word: Word,
    },
    Trim {
        suffix: bool,
        longest: bool,
        pattern: Word,
    },
    Replace {
        mode: ReplaceMode,
        pattern: Word,
        with: Word,
    },
    Slice {
        offset: Word,
        length: Option<Word>,
    },
    /// `^`, `^^`, `,` and `,,`: letters that match become upper or lower case.
    Case {
        upper: bool,
        all: bool,
        pattern: Word,
    },
    /// `@Q` and the other transformations.
    Transform(char),
    /// `${!name[@]}`: the indices.
    Keys,
    /// `${!name*}`: the names of variables with this prefix.
    Names,
}

/// Which matches are replaced.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReplaceMode {
    First,
    All,
    Start,
    End,
}
