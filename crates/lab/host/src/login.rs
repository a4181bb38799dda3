//! `sshd`: serves connections from other machines. A command runs as the given user, with its
//! stdin, stdout and stderr on the stream. Without a command, the login opens a console.

use std::cell::Cell;
use std::rc::Rc;

use bytes::Bytes;
use executor::pipe;
use machine::ServerCall;
use posix::{Account, Fd, Io, Process, ProcessEnd, Reports, SIGHUP, find_account};
use proto::{Code, Status};
use tools::ssh::protocol::{COPY, CopyReply, CopyRequest, LOGIN, Login, ServerMessage};
use tools::ssh::{serve_download, serve_upload};

use crate::consoles::{Consoles, default_env};
use crate::tips::remote_command_tip;

const PIPE_BYTES: usize = 64 << 10;

/// Handles an incoming connection.
pub(crate) fn accept_connection(consoles: &Rc<Consoles>, visit: ServerCall) {
    let consoles = consoles.clone();
    let machine = consoles.machine().clone();
    machine.spawn(async move {
        match visit.method.as_str() {
            LOGIN => serve_login(&consoles, visit).await,
            COPY => {
                let copy = visit.request.as_ref().and_then(|copy| primitives::decode(copy).ok());
                let Some(copy) = copy else { return visit.end(Err(unknown_method_error("copy"))) };
                visit.end(copy_files(&consoles, copy).await);
            }
            method => visit.end(Err(unknown_method_error(method))),
        }
    });
}

fn unknown_method_error(method: &str) -> Status {
    Status::new(Code::Unimplemented, format!("{method} is not served here"))
}

/// The account, if it exists and may log in.
fn login_account(consoles: &Consoles, name: &str) -> Result<Account, Status> {
    let kernel = consoles.machine().kernel();
    let account =
        find_account(kernel.files(), name).filter(|account| !account.shell.ends_with("nologin"));
    account.ok_or_else(|| Status::new(Code::Unauthenticated, "Permission denied (publickey)."))
}

async fn serve_login(consoles: &Rc<Consoles>, visit: ServerCall) {
    let first =
        visit.next_message().await.and_then(|message| primitives::decode::<Login>(&message).ok());
    let Some(Login { user, command, is_from_script }) = first else { return };
    let account = match login_account(consoles, &user) {
        Ok(account) => account,
        Err(status) => return visit.end(Err(status)),
    };
    let visit = Rc::new(visit);
    match command {
        Some(command) => run_command(consoles, &account, &command, is_from_script, visit).await,
        None => {
            let number = consoles.open_login(&account, visit.clone());
            visit.send(
                primitives::encode(&ServerMessage::Console(
                    consoles.machine().kernel().name().into(),
                    number,
                ))
                .into(),
            );
            visit.until_disconnected().await;
            if let Some(console) = consoles.get(number) {
                console.hang_up();
            }
            consoles.close(number);
        }
    }
}

async fn run_command(
    consoles: &Rc<Consoles>,
    account: &Account,
    command: &str,
    is_from_script: bool,
    visit: Rc<ServerCall>,
) {
    let machine = consoles.machine().with_console(false, Rc::new(())).for_user(account.user);
    let kernel = machine.kernel();
    let (input, stdin) = pipe(PIPE_BYTES);
    let client = visit.clone();
    let refuse =
        move |text| client.send(primitives::encode(&ServerMessage::RefuseScript(text)).into());
    let stdin = if is_from_script { Fd::Script(Rc::new(refuse)) } else { Fd::Reader(stdin) };
    let mut io = Io::console(&kernel).with_fd(0, stdin);
    let mut readers = Vec::new();
    for (fd, to_message) in
        [(1, ServerMessage::Out as fn(Vec<u8>) -> ServerMessage), (2, ServerMessage::Err)]
    {
        let (writer, reader) = pipe(PIPE_BYTES);
        io.set(fd, Fd::Writer(writer));
        readers.push((reader, to_message));
    }
    let process = Process {
        args: vec!["bash".into(), "-c".into(), posix::decode_lossless(command).into()],
        env: default_env(kernel.name(), account),
        cwd: account.home.as_str().into(),
        user: account.user,
        io,
        proc: kernel.add_process(0, None),
        kernel: kernel.clone(),
        depth: 0,
    };
    let pid = process.proc.pid;
    let group = process.proc.group();
    let downloads = kernel.extensions().get::<tools::Downloads>();
    if let Some(downloads) = &downloads {
        let visit = visit.clone();
        downloads.forward(group, move |name, content| {
            visit.send(primitives::encode(&ServerMessage::Download(name, content.into())).into());
        });
    }
    Reports::collect(&*kernel, group);
    let running = process.run();
    let sender = visit.clone();
    machine.spawn(async move {
        while let Some(message) = sender.next_message().await {
            if input.write(&message).await.is_err() {
                return;
            }
        }
    });
    let gone = visit.clone();
    let watched = kernel.as_user(posix::User::ROOT);
    machine.spawn(async move {
        gone.until_disconnected().await;
        watched.signal_tree(pid, SIGHUP);
    });
    let (completer, ended) = executor::completion::<ProcessEnd>();
    machine.spawn(async move { completer.complete(running.await) });
    // As with a real sshd, the session ends once every process has closed its outputs.
    let mut left = Vec::new();
    let has_output = Rc::new(Cell::new(false));
    for (reader, to_message) in readers {
        let (completer, read) = executor::completion::<()>();
        let has_output = has_output.clone();
        let visit = visit.clone();
        machine.spawn(async move {
            loop {
                let bytes = reader.read(PIPE_BYTES).await;
                if bytes.is_empty() {
                    break;
                }
                has_output.set(true);
                visit.send(primitives::encode(&to_message(bytes)).into());
            }
            completer.complete(());
        });
        left.push(read);
    }
    for read in left {
        read.await;
    }
    let status = ended.await.map_or(255, ProcessEnd::status);
    downloads.inspect(|downloads| downloads.stop_forwarding(group));
    let reports = Reports::take_group(&*kernel, group);
    let tip = remote_command_tip(
        &*kernel,
        consoles.has_kubectl,
        command,
        status,
        has_output.get(),
        reports,
    );
    let mut reply = vec![status as u8];
    reply.extend(tip.iter().flat_map(primitives::encode));
    visit.end(Ok(reply.into()));
}

async fn copy_files(consoles: &Consoles, copy: CopyRequest) -> Result<Bytes, Status> {
    let name = match &copy {
        CopyRequest::Put { user, .. } | CopyRequest::Get { user, .. } => user,
    };
    let account = login_account(consoles, name)?;
    let machine = consoles.machine().for_user(account.user).for_remote_copy();
    let home = account.home.as_bytes();
    let copied: CopyReply = match copy {
        CopyRequest::Put { to, tree, .. } => {
            serve_upload(&machine, home, to, &tree).await.err().map(Err).into_iter().collect()
        }
        CopyRequest::Get { from, recursive, .. } => {
            serve_download(&machine, home, &from, recursive).await
        }
    };
    Ok(primitives::encode(&copied).into())
}
