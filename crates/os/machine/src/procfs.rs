//! `/proc/PID`, with the files that show how a process was started.
//!
//! The files are regenerated whenever a path in `/proc` is resolved. Left out: everything else in
//! `/proc`, including `exe`, `cwd` and `fd`.

use posix::path::{is_within, join};
use posix::{ByteString, Kind, Node, Proc, Processes, User};

use crate::Machine;
use crate::tree::new_file;

pub(crate) const PROC: &[u8] = b"/proc";
const SELF: &[u8] = b"/proc/self";
/// The kernel truncates a program's name to this length.
const COMM_CHARS_MAX: usize = 15;

impl Machine {
    /// Brings `/proc` up to date. Returns `path` with `/proc/self` resolved.
    pub(crate) fn refresh_procfs(&self, path: &[u8]) -> ByteString {
        let now_us = self.wall_now_us();
        let mut tree = self.shared.tree.borrow_mut();
        tree.take_descendants(PROC);
        for proc in self.live_processes() {
            let directory = join(PROC, proc.pid.to_string());
            let node =
                |kind, mode| Node { kind, owner: proc.user(), mode, changed_us: proc.started_us };
            for (name, mode, bytes) in process_files(&proc) {
                tree.nodes.insert(join(&directory, name), node(new_file(&bytes, now_us), mode));
            }
            tree.nodes.insert(directory, node(Kind::Directory, 0o555));
        }
        if is_within(path, SELF) {
            [&join(PROC, self.pid.to_string())[..], &path[SELF.len()..]].concat().into()
        } else {
            path.into()
        }
    }
}

/// The name, mode and content of each file of a process.
fn process_files(proc: &Proc) -> [(&'static str, u32, Vec<u8>); 4] {
    let mut cmdline = Vec::new();
    let mut environ = Vec::new();
    for word in proc.argv() {
        cmdline.extend([&word[..], b"\0"].concat());
    }
    for (name, value) in proc.env() {
        environ.extend([name.as_bytes(), b"=", &value, b"\0"].concat());
    }
    let name: String = proc.program_name().chars().take(COMM_CHARS_MAX).collect();
    let state = if proc.is_stopped() { "T (stopped)" } else { "S (sleeping)" };
    let User { id, group } = proc.user();
    let status = format!(
        "Name:\t{name}\nState:\t{state}\nPid:\t{}\nPPid:\t{}\nUid:\t{id}\t{id}\t{id}\t{id}\n\
         Gid:\t{group}\t{group}\t{group}\t{group}\n",
        proc.pid, proc.parent
    );
    [
        ("cmdline", 0o444, cmdline),
        ("comm", 0o644, format!("{name}\n").into_bytes()),
        ("environ", 0o400, environ),
        ("status", 0o444, status.into_bytes()),
    ]
}
