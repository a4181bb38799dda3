//! `etcdctl watch` and `exec-watch`: long polls, one for each event.

use std::cell::RefCell;

use super::context::{Context, Outcome};
use super::keys::{Reply, Watcher};
use crate::system::{ChildExit, LocalFuture, Signal};
use crate::task::{self, ChangeCounter};

/// Prints the first event, or all until Ctrl-C. Events on directories are skipped.
pub(super) async fn print_events(context: &Context<'_>) -> Outcome {
    let client = context.client().await?;
    let Some(key) = context.args().first() else { return context.fail_bad_args("key required") };
    let flags = &context.local;
    let recursive = flags.bool("recursive");
    let forever = flags.bool("forever");
    let after_index = flags.int("after-index").cast_unsigned();
    let mut watcher = Watcher::new(&client, key, after_index, recursive);
    let following = async {
        loop {
            let reply = context.or_server_error(watcher.next().await)?;
            if reply.node.dir {
                continue;
            }
            if recursive {
                context.print(format!("[{}] {}\n", reply.action, reply.node.key));
            }
            context.print_reply(&reply);
            if !forever {
                return Ok(());
            }
        }
    };
    run_until_signal(context, Box::pin(following)).await
}

/// Runs a program at each event, without waiting for the one before.
pub(super) async fn exec_watch(context: &Context<'_>) -> Outcome {
    let client = context.client().await?;
    let args = context.args();
    if args.len() < 2 {
        return context.fail_bad_args("key and command to exec required");
    }
    let (key, command) = key_and_command(args);
    let recursive = context.local.bool("recursive");
    let after_index = context.local.int("after-index").cast_unsigned();
    let mut watcher = Watcher::new(&client, key, after_index, recursive);
    let changes = ChangeCounter::default();
    let tasks = RefCell::new(Vec::new());
    let following = async {
        loop {
            let reply = context.or_server_error(watcher.next().await)?;
            if reply.node.dir {
                context.print_stderr(&format!("Ignored dir {} change\n", reply.node.key));
                continue;
            }
            if command.is_empty() {
                // The real tool panics here with a slice bounds error.
                let panic = "panic: runtime error: slice bounds out of range [1:0]\n\n";
                context.print_stderr(&format!("{panic}goroutine 1 [running]:\n"));
                return Err(2);
            }
            tasks.borrow_mut().push(start_event_command(context, command, &reply));
            changes.record_change();
        }
    };
    let running = task::with_tasks(&changes, &tasks, following);
    run_until_signal(context, Box::pin(running)).await
}

/// With `--`, the key is the first word. Without it, or if the flag parser removed it, the key is
/// last.
fn key_and_command(args: &[String]) -> (&str, &[String]) {
    if args[1..].iter().any(|arg| arg == "--") {
        return (&args[0], &args[2..]);
    }
    let (key, command) = args.split_last().expect("the caller has counted the words");
    (key, command)
}

fn start_event_command<'c>(
    context: &'c Context<'_>,
    command: &'c [String],
    reply: &Reply,
) -> LocalFuture<'c, Outcome> {
    let env = [
        ("ACTION", reply.action.clone()),
        ("MODIFIED_INDEX", reply.node.modified_index.to_string()),
        ("KEY", reply.node.key.clone()),
        ("VALUE", reply.node.value.clone()),
    ]
    .map(|(name, value)| (format!("ETCD_WATCH_{name}"), value));
    Box::pin(async move {
        match context.system.run_program(command, &env).await {
            ChildExit::NotStarted(why) => {
                context.print_stderr(&why);
                Err(1)
            }
            // The program's exit status is ignored.
            ChildExit::Status(_) | ChildExit::Signal(_) => Ok(()),
        }
    })
}

/// Runs `work` until it ends or a signal arrives. Ctrl-C exits with 0; the real tool catches no
/// other signal.
pub(super) async fn run_until_signal(
    context: &Context<'_>,
    mut work: LocalFuture<'_, Outcome>,
) -> Outcome {
    let mut signal = context.system.wait_for_signal();
    std::future::poll_fn(|cx| {
        if let std::task::Poll::Ready(outcome) = work.as_mut().poll(cx) {
            return std::task::Poll::Ready(outcome);
        }
        signal.as_mut().poll(cx).map(|signal| match signal {
            Signal::Interrupt => Err(0),
            Signal::Terminate => Err(128 + 15),
        })
    })
    .await
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_key_is_first_before_dashes_and_last_without() {
        for (args, key, command) in [
            ("/k -- sh -c x", "/k", "sh -c x"),
            ("sh -c x /k", "/k", "sh -c x"),
            ("-- /k", "/k", "--"),
            ("/k sh -- x", "/k", "-- x"),
            ("/k --", "/k", ""),
        ] {
            let args: Vec<String> = args.split(' ').map(String::from).collect();
            let (found, words) = key_and_command(&args);
            assert_eq!((found, words.join(" ").as_str()), (key, command));
        }
    }
}
