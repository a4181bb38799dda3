//! Redirections: from a command's descriptors to those it runs with.

use std::future::Future;
use std::pin::pin;
use std::task::Poll;

use executor::pipe;
use posix::{
    CallResult, Fd, FsError, IS_DIRECTORY, Io, Kind, NO_DEVICE, NOT_FOUND, decode_lossless, path,
};

use crate::flags::NOCLOBBER;
use crate::lang::ast::*;
use crate::shell::{Flow, Shell};

/// Linux gives up connecting after six retries of the SYN packet.
const CONNECT_TIMEOUT_US: u64 = 127_000_000;

/// How a file is opened.
#[derive(Clone, Copy, PartialEq, Eq)]
enum OpenMode {
    Read,
    /// `<>`: creates the file if it is missing and does not truncate it.
    ReadWrite,
    Write {
        forced: bool,
    },
    Append,
}

/// The new descriptors, or the status after an error that was reported.
pub(crate) async fn apply(
    shell: &mut Shell,
    redirects: &[Redirect],
    io: &Io,
) -> Result<Result<Io, i32>, Flow> {
    let mut io = io.with_new_layer();
    for redirect in redirects {
        let outer = io.clone();
        let (target, mode) = match &redirect.kind {
            RedirectKind::Text(word) => {
                let text = shell.expand_to_string(word, &outer).await?;
                io.set(redirect.fd, heredoc_fd(decode_lossless(&text)));
                continue;
            }
            RedirectKind::Duplicate(word) => {
                let text = shell.expand_to_string(word, &outer).await?;
                let is_number = text.trim_end_matches('-').bytes().all(|b| b.is_ascii_digit());
                if !is_number && redirect.fd == 1 {
                    // `>&$file` is `&>$file`.
                    (word, OpenMode::Write { forced: false })
                } else if duplicate_fd(&mut io, redirect.fd, &text) {
                    continue;
                } else {
                    let why = if is_number { "Bad file descriptor" } else { "ambiguous redirect" };
                    shell.print_error(&outer, format!("{text}: {why}")).await;
                    return Ok(Err(1));
                }
            }
            RedirectKind::Read(word) => (word, OpenMode::Read),
            RedirectKind::ReadWrite(word) => (word, OpenMode::ReadWrite),
            RedirectKind::Write { target, forced } => (target, OpenMode::Write { forced: *forced }),
            RedirectKind::Append(word) => (word, OpenMode::Append),
            RedirectKind::Both { target, append: true } => (target, OpenMode::Append),
            RedirectKind::Both { target, append: false } => {
                (target, OpenMode::Write { forced: false })
            }
        };
        let names = shell.expand_words(std::slice::from_ref(target), &outer).await?;
        let [name] = names.as_slice() else {
            shell.print_error(&outer, format!("{}: ambiguous redirect", source_text(target))).await;
            return Ok(Err(1));
        };
        for (fd, to) in shell.substitution_fds.drain(..) {
            io.set(fd, to);
        }
        let opened = match open_special_file(shell, &io, name) {
            Some(opened) => opened,
            None if name.starts_with("/dev/udp/") => Err("not in this lab"),
            None if name.starts_with("/dev/tcp/") => {
                Box::pin(connect_tcp(shell, name, &outer)).await
            }
            None => {
                shell
                    .kernel
                    .fetch_data_dirs(&[path::normalise(&shell.cwd, decode_lossless(name))])
                    .await;
                open(shell, name, mode)
            }
        };
        match opened {
            Ok(fd) => {
                if matches!(redirect.kind, RedirectKind::Both { .. } | RedirectKind::Duplicate(_)) {
                    io.set(2, fd.clone());
                }
                io.set(redirect.fd, fd);
            }
            Err(error) => {
                shell.print_error(&outer, format!("{name}: {error}")).await;
                return Ok(Err(1));
            }
        }
    }
    // Add the descriptors of the command's process substitutions.
    for (fd, to) in shell.substitution_fds.drain(..) {
        io.set(fd, to);
    }
    Ok(Ok(io))
}

/// Resolves paths that refer to an open descriptor or the terminal.
fn open_special_file(shell: &Shell, io: &Io, name: &str) -> Option<Result<Fd, FsError>> {
    let fd = match name {
        "/dev/stdin" => 0,
        "/dev/stdout" => 1,
        "/dev/stderr" => 2,
        "/dev/tty" if shell.kernel.is_terminal() => {
            return Some(Ok(Fd::Keyboard(shell.kernel.clone())));
        }
        "/dev/tty" => return Some(Err(NO_DEVICE)),
        _ => match name.strip_prefix("/dev/fd/")?.parse().ok().and_then(|fd| io.get(fd)) {
            Some(fd) => return Some(Ok(fd)),
            None => return Some(Err(NOT_FOUND)),
        },
    };
    io.get(fd).map(Ok)
}

/// Opens `/dev/tcp/HOST/PORT`.
async fn connect_tcp(shell: &Shell, name: &str, io: &Io) -> Result<Fd, FsError> {
    let (host, port) = name.trim_start_matches("/dev/tcp/").split_once('/').ok_or(NOT_FOUND)?;
    let address = match (shell.kernel.resolve(host), port.parse::<u16>()) {
        (Some(address), Ok(port)) if address.contains(':') && !address.starts_with('[') => {
            format!("[{address}]:{port}")
        }
        (Some(address), Ok(port)) => format!("{address}:{port}"),
        (_, Ok(_)) => {
            shell.print_error(io, format!("{host}: Name or service not known")).await;
            return Err("Invalid argument");
        }
        (_, Err(_)) => {
            shell.print_error(io, format!("{port}: Servname not supported for ai_socktype")).await;
            return Err("Invalid argument");
        }
    };
    let mut call =
        shell.kernel.call(&address, proto::http::CONNECT, Default::default(), Default::default());
    let mut timeout = pin!(shell.kernel.sleep_us(CONNECT_TIMEOUT_US));
    let connected = std::future::poll_fn(|cx| match call.as_mut().poll(cx) {
        Poll::Ready(CallResult::Refused) => Poll::Ready(Err("Connection refused")),
        Poll::Ready(_) => Poll::Ready(Ok(Fd::Socket(shell.kernel.clone()))),
        Poll::Pending => timeout.as_mut().poll(cx).map(|()| Err("Connection timed out")),
    })
    .await;
    if let Err(error) = connected {
        shell.print_error(io, format!("connect: {error}")).await;
    }
    connected
}

/// `2>&1`, `2>&-` and, to move a descriptor, `2>&3-`.
fn duplicate_fd(io: &mut Io, fd: u32, text: &str) -> bool {
    if text == "-" {
        io.close(fd);
        return true;
    }
    let (number, moves) = text.strip_suffix('-').map_or((text, false), |number| (number, true));
    let Some((number, from)) =
        number.parse().ok().and_then(|number| io.get(number).map(|from| (number, from)))
    else {
        return false;
    };
    io.set(fd, from);
    if moves && number != fd {
        io.close(number);
    }
    true
}

fn open(shell: &Shell, name: &str, mode: OpenMode) -> Result<Fd, FsError> {
    if name.is_empty() {
        return Err(NOT_FOUND);
    }
    let path = path::normalise(&shell.cwd, decode_lossless(name));
    let files = shell.kernel.files();
    let kind = match mode {
        OpenMode::Read => files.open_for_read(&path)?,
        OpenMode::Write { forced: false }
            if shell.options.has(NOCLOBBER) && matches!(files.kind(&path), Ok(Kind::File(_))) =>
        {
            return Err("cannot overwrite existing file");
        }
        _ => files.create(&path, shell.user)?,
    };
    match kind {
        // bash opens a directory for reading and lets the program fail; here the shell reports it.
        Kind::Directory => Err(IS_DIRECTORY),
        Kind::Device(device) => Ok(Fd::device(&shell.kernel, device)),
        // Opening follows links, so this is never one.
        Kind::Link(_) => Err(posix::NOT_FOUND),
        Kind::File(file) => {
            if matches!(mode, OpenMode::Write { .. }) {
                let mut data = file.borrow_mut();
                data.bytes.clear();
                data.modified_us = shell.kernel.wall_us();
            }
            Ok(Fd::file(&shell.kernel, file, mode == OpenMode::Append))
        }
    }
}

/// A here-document is a pipe that holds all of its text and has no writer left.
fn heredoc_fd(text: Vec<u8>) -> Fd {
    let (writer, reader) = pipe(text.len().max(1));
    // The pipe is large enough, so the write is done at its first poll.
    let mut write = Box::pin(async move { writer.write(&text).await });
    let mut context = std::task::Context::from_waker(std::task::Waker::noop());
    let _ = write.as_mut().poll(&mut context);
    drop(write);
    Fd::Reader(reader)
}

fn source_text(word: &Word) -> String {
    word.iter()
        .map(|part| match part {
            WordPart::Literal(text) | WordPart::Quoted(text) => text.clone(),
            WordPart::Param(param) => format!("${}", param.name),
            _ => String::new(),
        })
        .collect()
}
