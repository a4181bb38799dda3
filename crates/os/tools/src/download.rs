//! `lab download`: sends files to the user's computer.
//!
//! A download belongs to the line that the user entered, so that replaying a link never saves a
//! file. Background jobs and services have no such line and are refused. A command that runs over
//! `ssh` passes its files back to the `ssh` client.

use std::cell::RefCell;
use std::rc::Rc;

use bytes::Bytes;
use posix::{IS_DIRECTORY, Kind, NOT_FOUND, Process, ProcessGroup, ToolResult, path};

const USAGE: &str = "usage: lab download FILE...\n";

/// Takes a file's name and content.
type Receiver = Rc<dyn Fn(String, Bytes)>;

/// The routes out of a machine. The host adds this to the machine's residents.
pub struct Downloads {
    to_user: Box<dyn Fn(u64, String, Bytes)>,
    /// The process groups of commands that run over `ssh`.
    remote: RefCell<Vec<(ProcessGroup, Receiver)>>,
}

impl Downloads {
    /// `to_user` takes the exec number of the line, and the file's name and content.
    pub fn new(to_user: impl Fn(u64, String, Bytes) + 'static) -> Downloads {
        Downloads { to_user: Box::new(to_user), remote: RefCell::default() }
    }

    /// Passes the downloads of a process group to `receiver`, until [`Downloads::stop_forwarding`].
    pub fn forward(&self, group: ProcessGroup, receiver: impl Fn(String, Bytes) + 'static) {
        self.remote.borrow_mut().push((group, Rc::new(receiver)));
    }

    pub fn stop_forwarding(&self, group: ProcessGroup) {
        self.remote.borrow_mut().retain(|(other, _)| *other != group);
    }
}

/// Sends a file towards the user.
pub(crate) fn send(process: &Process, name: String, content: Bytes) -> Result<(), &'static str> {
    const NO_TERMINAL: &str = "only a foreground command in a terminal can download files";
    let downloads = process.kernel.extensions().get::<Downloads>().ok_or(NO_TERMINAL)?;
    match process.proc.group() {
        ProcessGroup::Line(exec) => (downloads.to_user)(exec, name, content),
        group => {
            let remote = downloads.remote.borrow();
            let (_, receiver) = remote.iter().find(|(it, _)| *it == group).ok_or(NO_TERMINAL)?;
            receiver(name, content);
        }
    }
    Ok(())
}

pub(crate) async fn download(process: &Process) -> ToolResult {
    let names = match &process.arguments()[1..] {
        [first, rest @ ..] if **first == *b"--" => rest,
        [only] if ["-h", "--help"].contains(&&*only.text()) => {
            return process.print(USAGE).await.map(|()| 0);
        }
        names => names,
    };
    if names.is_empty() {
        return process.eprint(USAGE).await.map(|()| 1);
    }
    let mut status = 0;
    for name in names {
        match download_file(process, name) {
            Ok(text) => process.print(text).await?,
            Err(error) => status = process.fail(1, format!("download: {name}: {error}")).await?,
        }
    }
    Ok(status)
}

/// Returns the text to print.
fn download_file(process: &Process, name: &[u8]) -> Result<String, String> {
    if name.is_empty() {
        return Err(NOT_FOUND.into());
    }
    let path = process.absolute_path(name);
    let content = match process.files().open_for_read(&path)? {
        Kind::File(file) => Bytes::copy_from_slice(&file.borrow().bytes),
        Kind::Directory => return Err(format!("{IS_DIRECTORY}; pack it with tar first")),
        Kind::Device(_) | Kind::Link(_) => return Err("not a regular file".into()),
    };
    let name = String::from_utf8_lossy(path::file_name(&path)).replace(char::is_control, "_");
    let size = content.len();
    let text = format!("Downloading {name} ({size} byte{})\n", if size == 1 { "" } else { "s" });
    send(process, name, content)?;
    Ok(text)
}
