//! `client-go/util/jsonpath`: templates such as `{range .items[*]}{.metadata.name}{"\n"}{end}`.
//!
//! A template is parsed once ([`Template::parse`]) and can be applied to any number of objects. The
//! whole syntax is supported. Go visits maps in random order; here the order is fixed.

mod evaluate;
mod go_format;
mod parse;

pub use evaluate::{Matches, Template};
pub use go_format::{go_syntax, go_text};

/// A step of a template.
#[derive(Clone, Debug, PartialEq)]
enum Node {
    Text(String),
    /// The expression between braces.
    List(Vec<Node>),
    Field(String),
    Array([SliceParam; 3]),
    Filter {
        left: Vec<Node>,
        operator: String,
        right: Vec<Node>,
    },
    Int(i64),
    Float(f64),
    Bool(bool),
    Wildcard,
    Recursive,
    Union(Vec<Vec<Node>>),
    /// `range` and `end`.
    Identifier(String),
}

/// A number of `[start:end:step]`.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
struct SliceParam {
    value: Option<i64>,
    /// `[3]` stands for `[3:4]`.
    is_derived: bool,
}
