//! A YAML tree and its loader, on top of saphyr-parser.
//!
//! Scalars stay untyped and `<<` is an ordinary key, because the simulated programs follow different
//! YAML versions. Aliases are expanded to copies.

mod comments;

use std::collections::BTreeMap;

pub use comments::load_with_comments;
use saphyr_parser::{Event, Parser};
pub use saphyr_parser::{ScalarStyle, ScanError};

/// Deeper than any manifest, and low enough to protect the stack. Go's limit is 10000.
const MAX_DEPTH: usize = 200;
/// The total number of nodes that aliases may expand to.
const MAX_COPIES: usize = 100_000;

#[derive(Clone)]
pub enum Node {
    Scalar(Scalar),
    /// The flag is true for the flow style, as in `[a, b]`.
    List(Vec<Node>, bool),
    Map(Vec<(Scalar, Node)>, bool),
}

#[derive(Clone)]
pub struct Scalar {
    pub text: String,
    pub style: ScalarStyle,
    /// The suffix of its tag: `str` for `!!str`.
    pub tag: Option<String>,
    /// The comment lines before it, with the blank lines between them.
    pub head: Vec<String>,
    /// The comments that follow it on its line, each with a leading space.
    pub line: String,
}

pub struct Document {
    /// The comments and the `---` at the start of a file, as written.
    pub header: String,
    pub root: Node,
    pub foot: Vec<String>,
}

impl Scalar {
    pub fn new(text: impl Into<String>, style: ScalarStyle) -> Scalar {
        Scalar { text: text.into(), style, tag: None, head: Vec::new(), line: String::new() }
    }
}

#[derive(Debug)]
pub enum Error {
    Syntax(ScanError),
    TooDeep,
    /// There are too many events, or aliases expand to too many nodes.
    TooLarge,
    /// A key is not a scalar.
    ComplexKey,
    /// An anchor contains its own alias. For [`load_with_comments`], any anchor or tag.
    Anchor,
}

impl Error {
    /// go-yaml's message for an error of [`load_first`]. `syntax` formats syntax errors.
    pub fn go_message(&self, syntax: fn(&ScanError) -> String) -> String {
        match self {
            Error::Syntax(error) => syntax(error),
            Error::TooDeep => "yaml: exceeded max depth of 10000".into(),
            Error::TooLarge => "yaml: document contains excessive aliasing".into(),
            Error::ComplexKey => "yaml: invalid map key".into(),
            Error::Anchor => "yaml: anchor value contains itself".into(),
        }
    }
}

/// Loads the first document without comments or flow styles; an empty scalar if there is none. Also
/// returns a syntax error that directly follows the root node.
pub fn load_first(text: &str) -> Result<(Node, Option<ScanError>), Error> {
    let mut parser = Parser::new_from_str(text);
    let mut builder = Builder { max_depth: MAX_DEPTH, ..Builder::default() };
    while let Some(event) = parser.next() {
        let (event, _) = event.map_err(Error::Syntax)?;
        if let Some(root) = builder.push(&event, scalar_of(&event), false)? {
            return Ok((root, parser.next().and_then(Result::err)));
        }
    }
    Ok((Node::Scalar(Scalar::new("", ScalarStyle::Plain)), None))
}

/// A scalar that is no key.
pub struct Leaf {
    /// The keys of the maps around it, the outermost first.
    pub keys: Vec<String>,
    pub text: String,
    /// From 1.
    pub line: usize,
}

/// The leaves of the first document, in order. Aliases are left out.
pub fn leaves(text: &str) -> Result<Vec<Leaf>, ScanError> {
    let mut leaves = Vec::new();
    // For each open collection: whether it is a map, and the key that awaits a value.
    let mut open: Vec<(bool, Option<String>)> = Vec::new();
    for event in Parser::new_from_str(text) {
        let (event, span) = event?;
        match (event, open.last_mut()) {
            (Event::Scalar(text, ..), Some((true, key @ None))) => {
                *key = Some(text.into());
                continue;
            }
            (Event::Scalar(text, ..), _) => {
                let keys = open.iter().filter_map(|it| it.1.clone()).collect();
                leaves.push(Leaf { keys, text: text.into(), line: span.start.line() });
            }
            (Event::MappingStart(..), _) => open.push((true, None)),
            (Event::SequenceStart(..), _) => open.push((false, None)),
            (Event::MappingEnd | Event::SequenceEnd, _) => _ = open.pop(),
            (Event::DocumentEnd, _) => break,
            _ => {}
        }
        if open.len() > MAX_DEPTH {
            break;
        }
        open.last_mut().into_iter().for_each(|it| it.1 = None);
    }
    Ok(leaves)
}

/// The event's scalar; empty for other events.
fn scalar_of(event: &Event<'_>) -> Scalar {
    let Event::Scalar(text, style, _, tag) = event else {
        return Scalar::new("", ScalarStyle::Plain);
    };
    Scalar { tag: tag.as_ref().map(|tag| tag.suffix.clone()), ..Scalar::new(&**text, *style) }
}

/// Assembles parser events into trees.
#[derive(Default)]
struct Builder {
    /// The unfinished collections, each with its anchor and the key that awaits a value.
    open: Vec<(Node, usize, Option<Scalar>)>,
    anchors: BTreeMap<usize, Node>,
    copies: usize,
    max_depth: usize,
}

impl Builder {
    /// Returns the root node when the event completes it.
    fn push(
        &mut self,
        event: &Event<'_>,
        scalar: Scalar,
        is_flow: bool,
    ) -> Result<Option<Node>, Error> {
        let (node, anchor) = match *event {
            Event::Scalar(_, _, anchor, _) => (Node::Scalar(scalar), anchor),
            Event::SequenceStart(anchor, _) => {
                return self.start(Node::List(Vec::new(), is_flow), anchor);
            }
            Event::MappingStart(anchor, _) => {
                return self.start(Node::Map(Vec::new(), is_flow), anchor);
            }
            Event::SequenceEnd | Event::MappingEnd => match self.open.pop() {
                Some((node, anchor, _)) => (node, anchor),
                None => return Ok(None),
            },
            Event::Alias(anchor) => {
                let node = self.anchors.get(&anchor).ok_or(Error::Anchor)?;
                self.copies +=
                    size(node, self.max_depth - self.open.len()).ok_or(Error::TooDeep)?;
                if self.copies > MAX_COPIES {
                    return Err(Error::TooLarge);
                }
                (node.clone(), 0)
            }
            _ => return Ok(None),
        };
        if anchor > 0 {
            self.anchors.insert(anchor, node.clone());
        }
        match self.open.last_mut() {
            Some((Node::List(items, _), ..)) => items.push(node),
            Some((Node::Map(pairs, _), _, pending)) => match (pending.take(), node) {
                (Some(key), value) => pairs.push((key, value)),
                (None, Node::Scalar(key)) => *pending = Some(key),
                (None, _) => return Err(Error::ComplexKey),
            },
            _ => return Ok(Some(node)),
        }
        Ok(None)
    }

    fn start(&mut self, collection: Node, anchor: usize) -> Result<Option<Node>, Error> {
        match self.open.last() {
            Some((Node::Map(..), _, None)) => return Err(Error::ComplexKey),
            _ if self.open.len() == self.max_depth => return Err(Error::TooDeep),
            _ => self.open.push((collection, anchor, None)),
        }
        Ok(None)
    }
}

/// The number of nodes, without keys; `None` if they are nested more than `depth` levels.
fn size(node: &Node, depth: usize) -> Option<usize> {
    let add = |sum, child| Some(sum + size(child, depth.checked_sub(1)?)?);
    match node {
        Node::Scalar(_) => Some(1),
        Node::List(items, _) => items.iter().try_fold(1, add),
        Node::Map(pairs, _) => pairs.iter().map(|(_, value)| value).try_fold(1, add),
    }
}
