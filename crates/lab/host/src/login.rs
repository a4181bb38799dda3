//! `sshd`: serves connections from other machines. A command runs as the given user, with its
//! stdin, stdout and stderr on the stream. Without a command, the login opens a console.

use std::rc::Rc;

use bytes::Bytes;
use executor::pipe;
use machine::Visit;
use posix::{Account, End, Fd, Io, Process, SIGHUP, account};
use proto::{Code, Status};
use tools::ssh::protocol::{COPY, Copied, Copy, Heard, LOGIN, Login};
use tools::ssh::{download, upload};

use crate::consoles::{Consoles, usual_env};

const PIPE_BYTES: usize = 64 << 10;

/// Handles an incoming connection.
pub(crate) fn visited(consoles: &Rc<Consoles>, visit: Visit) {
    let consoles = consoles.clone();
    let machine = consoles.machine().clone();
    machine.spawn(async move {
        match visit.method.as_str() {
            LOGIN => login(&consoles, visit).await,
            COPY => {
                let copied = visit.request.as_ref().and_then(|copy| primitives::decode(copy).ok());
                let copied = copied.map(|copy| copy_files(&consoles, copy));
                visit.end(copied.unwrap_or_else(|| Err(unknown("copy"))));
            }
            method => visit.end(Err(unknown(method))),
        }
    });
}

fn unknown(method: &str) -> Status {
    Status::new(Code::Unimplemented, format!("{method} is not served here"))
}

/// The account, if it exists and may log in.
fn known(consoles: &Consoles, name: &str) -> Result<Account, Status> {
    let kernel = consoles.machine().kernel();
    let account =
        account(kernel.files(), name).filter(|account| !account.shell.ends_with("nologin"));
    account.ok_or_else(|| Status::new(Code::Unauthenticated, "Permission denied (publickey)."))
}

async fn login(consoles: &Rc<Consoles>, visit: Visit) {
    let first = visit.next().await.and_then(|message| primitives::decode::<Login>(&message).ok());
    let Some(Login { user, command }) = first else { return };
    let account = match known(consoles, &user) {
        Ok(account) => account,
        Err(status) => return visit.end(Err(status)),
    };
    let visit = Rc::new(visit);
    match command {
        Some(command) => run(consoles, &account, &command, visit).await,
        None => {
            let number = consoles.login(&account, visit.clone());
            visit.send(
                primitives::encode(&Heard::Console(
                    consoles.machine().kernel().name().into(),
                    number,
                ))
                .into(),
            );
            visit.gone().await;
            if let Some(console) = consoles.get(number) {
                console.hang_up();
            }
            consoles.close(number);
        }
    }
}

async fn run(consoles: &Rc<Consoles>, account: &Account, command: &str, visit: Rc<Visit>) {
    let machine = consoles.machine().at_console(false, Rc::new(())).seen_by(account.user);
    let kernel = machine.kernel();
    let (input, stdin) = pipe(PIPE_BYTES);
    let mut io = Io::console(&kernel).with(0, Fd::Reader(stdin));
    let mut readers = Vec::new();
    for (fd, heard) in [(1, Heard::Out as fn(Vec<u8>) -> Heard), (2, Heard::Err)] {
        let (writer, reader) = pipe(PIPE_BYTES);
        io.set(fd, Fd::Writer(writer));
        readers.push((reader, heard));
    }
    let process = Process {
        args: vec!["bash".into(), "-c".into(), posix::uncarry(command).into()],
        env: usual_env(kernel.name(), account),
        cwd: account.home.as_str().into(),
        user: account.user,
        io,
        proc: kernel.add_process(0, None),
        kernel: kernel.clone(),
        depth: 0,
    };
    let (pid, group) = (process.proc.pid, process.proc.group);
    let downloads = kernel.residents().get::<tools::Downloads>();
    if let Some(downloads) = &downloads {
        let visit = visit.clone();
        downloads.forward(group, move |name, content| {
            visit.send(primitives::encode(&Heard::Download(name, content.into())).into());
        });
    }
    let running = process.run();
    let sender = visit.clone();
    machine.spawn(async move {
        while let Some(message) = sender.next().await {
            if input.write(&message).await.is_err() {
                return;
            }
        }
    });
    let (gone, watched) = (visit.clone(), kernel.clone());
    machine.spawn(async move {
        gone.gone().await;
        watched.signal_tree(pid, SIGHUP);
    });
    let (completer, ended) = executor::completion::<End>();
    machine.spawn(async move { completer.complete(running.await) });
    // As with a real sshd, the session ends once every process has closed its outputs.
    let mut left = Vec::new();
    for (reader, heard) in readers {
        let (completer, read) = executor::completion::<()>();
        let visit = visit.clone();
        machine.spawn(async move {
            loop {
                let bytes = reader.read(PIPE_BYTES).await;
                if bytes.is_empty() {
                    break;
                }
                visit.send(primitives::encode(&heard(bytes)).into());
            }
            completer.complete(());
        });
        left.push(read);
    }
    for read in left {
        read.await;
    }
    let status = ended.await.map_or(255, End::status);
    downloads.inspect(|downloads| downloads.stop_forwarding(group));
    visit.end(Ok(Bytes::copy_from_slice(&[status as u8])));
}

fn copy_files(consoles: &Consoles, copy: Copy) -> Result<Bytes, Status> {
    let name = match &copy {
        Copy::Put { user, .. } | Copy::Get { user, .. } => user,
    };
    let account = known(consoles, name)?;
    let machine = consoles.machine().seen_by(account.user);
    let home = account.home.as_bytes();
    let copied: Copied = match copy {
        Copy::Put { to, tree, .. } => {
            upload(&machine, home, to, &tree).err().map(Err).into_iter().collect()
        }
        Copy::Get { from, recursive, .. } => download(&machine, home, &from, recursive),
    };
    Ok(primitives::encode(&copied).into())
}
