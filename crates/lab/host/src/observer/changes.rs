//! Records which command changed which file, with the file as it was before. It works at the level of
//! the file system, so it covers every program, editor and redirection.

use std::cell::RefCell;
use std::collections::VecDeque;

use machine::Machine;
use posix::{Files, Kind, Node, User};
use primitives::Micros;
use why_data::inspection::Author;

const CHANGES_MAX: usize = 1024;
/// A file that changes more often loses its older changes.
const CHANGES_OF_PATH_MAX: usize = 24;
/// The content of a longer file is not kept.
const FILE_BYTES_MAX: usize = 24 << 10;
const BOLT_MAGIC: [u8; 4] = 0xed0c_daed_u32.to_le_bytes();

#[derive(Default)]
pub(crate) struct Changes(pub(crate) RefCell<VecDeque<Change>>);

pub(crate) struct Change {
    pub(crate) time_us: Micros,
    pub(crate) author: Author,
    pub(crate) program: String,
    pub(crate) path: String,
    pub(crate) before: Option<FileCopy>,
    pub(crate) moved_to: Option<String>,
}

pub(crate) struct FileCopy {
    pub(crate) is_dir: bool,
    pub(crate) owner: User,
    pub(crate) mode: u32,
    pub(crate) bytes: Vec<u8>,
    pub(crate) is_bare_database: bool,
}

impl FileCopy {
    pub(crate) fn new(node: &Node) -> FileCopy {
        let bytes = match &node.kind {
            Kind::File(file) if node.size() <= FILE_BYTES_MAX => file.borrow().bytes.clone(),
            _ => Vec::new(),
        };
        let is_database = |bytes: &[u8]| is_bolt(bytes) && bytes.len().is_multiple_of(512);
        FileCopy {
            is_bare_database: matches!(&node.kind, Kind::File(it) if is_database(&it.borrow().bytes)),
            is_dir: matches!(node.kind, Kind::Directory),
            owner: node.owner,
            mode: node.mode,
            bytes,
        }
    }
}

pub(crate) fn is_bolt(bytes: &[u8]) -> bool {
    bytes.get(16..20) == Some(&BOLT_MAGIC)
}

/// Whether a diagnosis can be about this path. The others hold the system's own state.
pub(crate) fn is_watched(path: &str) -> bool {
    let own = ["/dev", "/proc", "/run", "/var/log", "/var/lib/kubelet/pods"];
    !own.iter().any(|dir| posix::path::is_within(path.as_bytes(), dir.as_bytes()))
}

impl Changes {
    pub(super) fn add(
        &self,
        view: &Machine,
        time_us: Micros,
        author: Author,
        program: String,
        path: &str,
    ) {
        let mut all = self.0.borrow_mut();
        let of_path = || all.iter().enumerate().filter(|(_, it)| it.path == path);
        let is_same =
            |it: &Change| (it.time_us, &it.author, &it.program) == (time_us, &author, &program);
        if of_path().next_back().is_some_and(|(_, it)| is_same(it)) {
            return;
        }

        let oldest = of_path().nth_back(CHANGES_OF_PATH_MAX).map(|it| it.0);
        if let Some(at) = oldest.or((all.len() >= CHANGES_MAX).then_some(0)) {
            all.remove(at);
        }
        let node = view.node(path.as_bytes()).or_else(|_| view.own_node(path.as_bytes()));
        let before = node.ok().as_ref().map(FileCopy::new);
        all.push_back(Change {
            time_us,
            author,
            program,
            path: path.into(),
            before,
            moved_to: None,
        });
    }

    pub(super) fn add_move(&self, from: &str, to: &str) {
        if let Some(change) = self.0.borrow_mut().iter_mut().rfind(|it| it.path == from) {
            change.moved_to = Some(to.into());
        }
    }
}
