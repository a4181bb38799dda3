//! `vi`, `vim` and `nano`: the part that runs on the machine.
//!
//! The editor itself is the page's (the `editor` crate) or, at the command line, the user's own.
//! This process opens it, reads and writes files on its behalf, and ends when it closes.

use std::cell::Cell;
use std::rc::Rc;

use posix::{
    ByteString, DENIED, EXISTS, FsError, IS_DIRECTORY, Kind, NOT_FOUND, Process, ToolResult, WRITE,
    path,
};
use session_input::editor::{Launch, Reply, Request, WriteMode};

pub(super) async fn edit(process: Process) -> ToolResult {
    if !process.kernel.is_terminal() {
        return process.fail(1, "not in this lab without a terminal").await;
    }
    let (options, names) = split_arguments(&process);
    let name = match &names[..] {
        [name] => name.clone(),
        [] => return process.fail(1, "a file name is required in this lab").await,
        _ => return process.fail(1, "one file at a time in this lab").await,
    };
    let path = process.absolute_path(&name);
    let files = process.files();
    let text = match read_file(&process, &path) {
        Ok(text) => Some(text),
        Err(NOT_FOUND) if files.is_dir(path::parent(&path)) => None,
        Err(error) => return process.fail(1, format!("{name}: {error}")).await,
    };
    let home = process.env.get("HOME").map(|home| process.absolute_path(format!("{home}/.vimrc")));
    let launch = Launch {
        program: process.program_name().into_owned(),
        name: name.text().into_owned(),
        options,
        vimrc: home.and_then(|vimrc| read_file(&process, &vimrc).ok()).unwrap_or_default(),
        is_new: text.is_none(),
        is_writable: match text {
            Some(_) => files.access(&path, WRITE).is_ok(),
            None => files.access(path::parent(&path), WRITE).is_ok(),
        },
    };
    let status = Rc::new(Cell::new(0));
    let serve = Rc::new({
        let process = process.clone();
        let path = path.clone();
        let status = status.clone();
        move |request| {
            let reply = match request {
                Request::Read { name } => {
                    read_file(&process, &process.absolute_path(name)).map(Reply::Text)
                }
                Request::Write { name, text, mode } => {
                    let target = process.absolute_path(name);
                    let is_own_file = mode == WriteMode::Create && target == path;
                    let mode = if is_own_file { WriteMode::Overwrite } else { mode };
                    write_file(&process, &target, text.as_bytes(), mode)
                }
                Request::Fail => {
                    status.set(1);
                    Ok(Reply::Done)
                }
            };
            reply.unwrap_or_else(|error| Reply::Error(error.into()))
        }
    });
    let text = text.unwrap_or_default().into();
    if let Some(saved) = process.kernel.edit(&path, text, launch, serve).await
        && let Err(error) = files.write(&path, &saved, process.user)
    {
        return process.fail(1, format!("{name}: {error}")).await;
    }
    Ok(status.get())
}

/// Separates options, including their values, from file names.
fn split_arguments(process: &Process) -> (Vec<String>, Vec<ByteString>) {
    let with_value: &[&str] = match &*process.program_name() {
        "nano" => &["-T"],
        _ => &["-c", "-u", "--cmd"],
    };
    let mut options = Vec::new();
    let mut names = Vec::new();
    let mut words = process.arguments().iter();
    while let Some(word) = words.next() {
        let text = word.text();
        if text == "--" {
            names.extend(words.by_ref().cloned());
        } else if text.starts_with(['-', '+']) {
            let value = with_value.contains(&&*text).then(|| words.next()).flatten();
            options.push(text.into_owned());
            options.extend(value.map(|value| value.text().into_owned()));
        } else {
            names.push(word.clone());
        }
    }
    (options, names)
}

fn read_file(process: &Process, path: &[u8]) -> Result<String, FsError> {
    match process.files().kind(path)? {
        Kind::File(_) => {
            let text = String::from_utf8(process.files().read(path)?).ok();
            text.filter(|text| !text.contains('\0')).ok_or("not a text file")
        }
        Kind::Directory => Err(IS_DIRECTORY),
        Kind::Device(_) | Kind::Link(_) => Err("not a file"),
    }
}

fn write_file(
    process: &Process,
    path: &[u8],
    text: &[u8],
    mode: WriteMode,
) -> Result<Reply, FsError> {
    let files = process.files();
    let Ok(node) = files.node(path) else {
        return files.write(path, text, process.user).map(|()| Reply::Created);
    };
    match (mode, &node.kind) {
        (_, Kind::Directory) => return Err(IS_DIRECTORY),
        (WriteMode::Create, Kind::File(_)) => return Err(EXISTS),
        _ => {}
    }
    match files.write(path, text, process.user) {
        // Like vim, make the file writable for the moment. Only its owner can.
        Err(DENIED) if mode == WriteMode::Force => {
            files.set_mode(path, node.mode | 0o200).map_err(|_| DENIED)?;
            files.write(path, text, process.user).and(files.set_mode(path, node.mode))
        }
        result => result,
    }
    .map(|()| Reply::Done)
}
