//! Walks a directory tree as `fts(3)` does, with the walker's own permissions.
//!
//! A directory is listed only after its own entry was handled, so `chmod -R` can open or close its
//! own way. Links below the top are never followed.

use crate::bytes::ByteString;
use crate::files::{Files, FsError, Kind, Node};
use crate::path;

/// What the walk found at a path.
pub enum Visit {
    /// Any node. A directory's entries come next.
    Node(Node),
    /// A directory again, after its entries.
    DirEnd(Node),
    /// A directory again, in place of its entries and its end.
    Unreadable(FsError),
    /// `stat` failed.
    Inaccessible(FsError),
}

pub struct WalkEntry {
    pub path: ByteString,
    /// 0 for the top.
    pub depth: usize,
    pub visit: Visit,
}

enum Step {
    Stat,
    List(Node),
    End(Node),
}

pub struct Walk<'f> {
    files: &'f dyn Files,
    follows_top: bool,
    left: Vec<(ByteString, usize, Step)>,
}

impl<'f> Walk<'f> {
    /// With `follows_top`, a link at `top` stands for its target.
    pub fn new(files: &'f dyn Files, top: &[u8], follows_top: bool) -> Walk<'f> {
        Walk { files, follows_top, left: vec![(top.into(), 0, Step::Stat)] }
    }

    /// Leaves out the entries and the end of the directory that was just visited.
    pub fn skip_entries(&mut self) {
        self.left.pop_if(|(_, _, step)| matches!(step, Step::List(_)));
    }

    /// The nodes in the order of the walk, with the errors where they occurred.
    pub fn nodes(self) -> impl Iterator<Item = Result<(ByteString, Node), FsError>> {
        self.filter_map(|entry| match entry.visit {
            Visit::Node(node) => Some(Ok((entry.path, node))),
            Visit::DirEnd(_) => None,
            Visit::Unreadable(error) | Visit::Inaccessible(error) => Some(Err(error)),
        })
    }
}

impl Iterator for Walk<'_> {
    type Item = WalkEntry;

    fn next(&mut self) -> Option<WalkEntry> {
        loop {
            let (path, depth, step) = self.left.pop()?;
            let visit = match step {
                Step::Stat => {
                    let follows = depth == 0 && self.follows_top;
                    let node =
                        if follows { self.files.node(&path) } else { self.files.own_node(&path) };
                    if let Ok(node @ Node { kind: Kind::Directory, .. }) = &node {
                        self.left.push((path.clone(), depth, Step::List(node.clone())));
                    }
                    node.map_or_else(Visit::Inaccessible, Visit::Node)
                }
                Step::List(node) => match self.files.list(&path) {
                    Ok(names) => {
                        self.left.push((path.clone(), depth, Step::End(node)));
                        let dir = path.strip_suffix(b"/").unwrap_or(&path);
                        let entry = |name| (path::join(dir, name), depth + 1, Step::Stat);
                        self.left.extend(names.iter().rev().map(entry));
                        continue;
                    }
                    Err(error) => Visit::Unreadable(error),
                },
                Step::End(node) => Visit::DirEnd(node),
            };
            return Some(WalkEntry { path, depth, visit });
        }
    }
}

impl WalkEntry {
    /// The path as a tool prints it, if the user called the top `operand`.
    pub fn name(&self, operand: &[u8]) -> ByteString {
        if self.depth == 0 {
            return operand.into();
        }
        let slashes = self.path.iter().enumerate().filter(|(_, byte)| **byte == b'/');
        let start = slashes.map(|(at, _)| at).nth_back(self.depth - 1).unwrap_or(0);
        [operand.strip_suffix(b"/").unwrap_or(operand), &self.path[start..]].concat().into()
    }
}
