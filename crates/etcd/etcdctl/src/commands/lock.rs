//! `etcdctl lock NAME [COMMAND...]`: holds a lock until a signal comes, or while a command runs.

use proto::Profile;

use crate::client::{self, Client, Interrupt, Mutex, Session};
use crate::exit::Exit;
use crate::printers::{Printer, Reply};
use crate::process::Invocation;
use crate::system::ChildExit;
use crate::task;
use golang::strings::encode_lossless;

pub(super) async fn run(mut invocation: Invocation<'_>) -> Result<(), Exit> {
    let Some((name, command)) = invocation.args.split_first() else {
        return Err(Exit::bad_args(
            "lock takes a lock name argument and an optional command to execute",
        ));
    };
    let name = name.clone();
    let command = command.to_vec();
    let (client, display) = invocation.client_and_printer().await?;
    let session = Session::new(&client, invocation.flags.int("ttl")).await.map_err(Exit::error)?;
    let interrupt = Interrupt::default();
    let mutex = Mutex::new(&session, &name);
    let holding = async {
        if command.is_empty() {
            hold_until_signal(&invocation, &client, &session, &mutex, &interrupt, &display).await
        } else {
            run_with_lock(&invocation, &mutex, &interrupt, &command).await
        }
    };
    let listening = interrupt.listen(&client, invocation.system);
    let holding = task::with_background(&client.changes, Box::pin(listening), Box::pin(holding));
    task::with_background(&client.changes, Box::pin(session.keep_alive()), Box::pin(holding)).await
}

/// Shows the lock's key and keeps it until a signal comes or the lease is lost.
async fn hold_until_signal(
    invocation: &Invocation<'_>,
    client: &Client<'_>,
    session: &Session<'_, '_>,
    mutex: &Mutex<'_, '_, '_>,
    interrupt: &Interrupt,
    display: &Printer,
) -> Result<(), Exit> {
    let held = mutex.lock(interrupt).await.map_err(Exit::error)?;
    let found =
        interrupt.run_until_cancelled(client::get(client, &held.key)).await.map_err(Exit::error)?;
    if found.kvs.is_empty() {
        return Err(Exit::error("lock lost on init"));
    }
    display.print(invocation, &Reply::Get(&found))?;
    match task::with_timeout(interrupt.wait_for_cancel(), session.wait_until_lost()).await {
        Some(()) => mutex.unlock(&held.key).await.map_err(Exit::error),
        None => Err(Exit::error("session expired")),
    }
}

/// Runs a command while holding the lock. If it fails, so does etcdctl, from 3.5 on with the same
/// exit status.
async fn run_with_lock(
    invocation: &Invocation<'_>,
    mutex: &Mutex<'_, '_, '_>,
    interrupt: &Interrupt,
    command: &[String],
) -> Result<(), Exit> {
    let held = mutex.lock(interrupt).await.map_err(Exit::error)?;
    let key = encode_lossless(&held.key);
    let mut env = vec![("ETCD_LOCK_KEY".to_string(), key)];
    if invocation.profile() > Profile::V3_3 {
        env.push(("ETCD_LOCK_REV".to_string(), held.revision.to_string()));
    }
    let ended = invocation.system.run_program(command, &env).await;
    let unlocked = mutex.unlock(&held.key).await;
    let Some(line) = format_exit_error(&ended) else { return unlocked.map_err(Exit::error) };
    let code = match ended {
        ChildExit::Status(code) if invocation.profile() > Profile::V3_4 => code,
        // Go's -1 for a program without a status.
        ChildExit::Signal(_) if invocation.profile() > Profile::V3_4 => 255,
        _ => 1,
    };
    Err(Exit::new(code, line))
}

/// Go's error text for a program that failed.
pub(super) fn format_exit_error(ended: &ChildExit) -> Option<String> {
    const SIGNALS: [(i32, &str); 8] = [
        (1, "hangup"),
        (2, "interrupt"),
        (3, "quit"),
        (6, "aborted"),
        (9, "killed"),
        (11, "segmentation fault"),
        (13, "broken pipe"),
        (15, "terminated"),
    ];
    match ended {
        ChildExit::Status(0) => None,
        ChildExit::Status(code) => Some(format!("exit status {code}")),
        ChildExit::Signal(number) => {
            let name = SIGNALS.iter().find(|(known, _)| known == number).map(|(_, name)| *name);
            Some(name.map_or_else(|| format!("signal {number}"), |name| format!("signal: {name}")))
        }
        ChildExit::NotStarted(why) => Some(why.clone()),
    }
}
