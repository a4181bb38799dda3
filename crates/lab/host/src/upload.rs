//! Writes a file from the user's computer to a console's working directory.
//!
//! An upload is a task of its own, not a command, so it does not wait for the foreground command
//! and takes none of its input. A file that it replaces is kept as `.NAME.~1~`. The backup is hidden
//! because programs such as the kubelet load every other file in their directories.

use std::rc::Rc;

use actor::HostOutput;
use bytes::Bytes;
use posix::{ByteString, FsError, IS_DIRECTORY, Kernel, Kind, NOT_FOUND, Node, WRITE, path};

use crate::session::Console;

/// Linux's limit on the length of a file name, in bytes.
const NAME_MAX: usize = 255;
const OMITTED_MESSAGE: &str =
    "the file's content is not part of this link or session; upload it again";

enum WriteOutcome {
    New,
    Unchanged,
    Replaced { backup: ByteString },
}

/// Starts an upload, which reports its result as the line `exec`.
pub(crate) fn start(console: &Console, exec: u64, name: String, content: Option<Bytes>) {
    let machine = console.machine.clone();
    let kernel = console.kernel.borrow().clone();
    let cwd = console.cwd.borrow().clone();
    console.machine.spawn(async move {
        let (text, code) = match upload(&kernel, &cwd, &name, content).await {
            Ok(text) => (text, 0),
            Err(error) => {
                let name = sanitise_name(name.as_bytes());
                (format!("upload: {name}: {}\n", posix::limits::explain(error)), 1)
            }
        };
        machine.push_output(HostOutput::Print { exec, stderr: code != 0, text: text.into() });
        machine.push_output(HostOutput::Done { exec, code });
    });
}

/// Returns the text to print.
async fn upload(
    kernel: &Rc<dyn Kernel>,
    cwd: &str,
    name: &str,
    content: Option<Bytes>,
) -> Result<String, FsError> {
    let content = content.ok_or(OMITTED_MESSAGE)?;
    if matches!(name, "" | "." | "..") || name.contains(['/', '\0']) {
        return Err("not a valid file name");
    }
    if name.len() > NAME_MAX {
        return Err("File name too long");
    }
    let target = path::normalise(cwd.as_bytes(), name);
    kernel.fetch_data_dirs(std::slice::from_ref(&target)).await;
    let written = write_atomically(&**kernel, &target, &content);
    let place = format!("{}:{}", kernel.name(), sanitise_name(&target));
    let size = content.len();
    let saved = format!("Saved {place} ({size} byte{})\n", if size == 1 { "" } else { "s" });
    Ok(match written? {
        WriteOutcome::New => saved,
        WriteOutcome::Unchanged => format!("{place} already has this content\n"),
        WriteOutcome::Replaced { backup } => {
            format!("{saved}The previous file is now {}\n", sanitise_name(&backup))
        }
    })
}

/// Writes the whole file, or changes nothing.
fn write_atomically(
    kernel: &dyn Kernel,
    target: &[u8],
    content: &[u8],
) -> Result<WriteOutcome, FsError> {
    let target = kernel.real_path(target)?;
    match kernel.node(&target) {
        Ok(Node { kind: Kind::Directory, .. }) => Err(IS_DIRECTORY),
        Ok(old @ Node { kind: Kind::File(_), .. }) => replace_file(kernel, &target, &old, content),
        Ok(_) => Err("not a regular file"),
        Err(NOT_FOUND) => {
            kernel.access(path::parent(&target), WRITE)?;
            kernel.check_space(content.len())?;
            kernel.write(&target, content, kernel.user()).map(|()| WriteOutcome::New)
        }
        Err(error) => Err(error),
    }
}

fn replace_file(
    kernel: &dyn Kernel,
    target: &[u8],
    old: &Node,
    content: &[u8],
) -> Result<WriteOutcome, FsError> {
    kernel.access(target, WRITE)?;
    if kernel.read(target).is_ok_and(|bytes| bytes == content) {
        return Ok(WriteOutcome::Unchanged);
    }
    kernel.check_space(content.len())?;
    let numbered = |number: u32| {
        let name = [b".", path::file_name(target), format!(".~{number}~").as_bytes()].concat();
        path::normalise(path::parent(target), name)
    };
    let is_free = |path: &ByteString| !kernel.exists(path) && kernel.symlink_node(path).is_none();
    let backup = (1..).map(numbered).find(is_free).ok_or(posix::EXISTS)?;
    kernel.rename(target, &backup)?;
    kernel.write(target, content, kernel.user())?;
    // A service must still be able to read its replaced key, and other users must not.
    kernel.set_mode(target, old.mode)?;
    // Only root may give a file away.
    let _ = kernel.set_owner(target, old.owner);
    Ok(WriteOutcome::Replaced { backup })
}

/// Replaces control characters with `?` as `ls` does, so that a name cannot clear the screen.
fn sanitise_name(name: &[u8]) -> String {
    String::from_utf8_lossy(name).replace(char::is_control, "?")
}
