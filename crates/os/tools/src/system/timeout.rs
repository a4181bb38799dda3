//! `timeout`.

use std::pin::Pin;
use std::task::Poll;

use posix::{
    Options, Process, ProcessEnd, SIGCONT, SIGKILL, SIGTERM, ToolResult, flag, parse_duration_us,
    signal_number, value,
};

use crate::start::check_executable;

const PRESERVE: char = '\u{1}';
const FOREGROUND: char = '\u{2}';

pub(super) const TIMEOUT: Options = Options::new(&[
    value('s', "signal"),
    value('k', "kill-after"),
    flag('v', "verbose"),
    flag(PRESERVE, "preserve-status").long_only(),
    // The command can always read the terminal.
    flag(FOREGROUND, "foreground").long_only().ignored(),
])
.stop_at_operand()
.with_status(125);

const TIMEOUT_HINT: &str = "Try 'timeout --help' for more information.\n";

/// Signals the command when the time is up and exits with 124. Signals sent to `timeout` are
/// forwarded to the command.
pub(super) async fn timeout(process: Process) -> ToolResult {
    let options = process.parse_options(&TIMEOUT).await?;
    let wrong = async |text: String| {
        process.eprint(format!("{text}{TIMEOUT_HINT}")).await?;
        Ok(125)
    };
    let [limit, words @ ..] = options.operands.as_slice() else {
        return wrong(String::new()).await;
    };
    if words.is_empty() {
        return wrong(String::new()).await;
    }
    let signal = match options.value('s') {
        None => SIGTERM,
        Some(name) => match signal_number(&name) {
            Some(number) => number,
            None => return wrong(format!("timeout: ‘{name}’: invalid signal\n")).await,
        },
    };
    let kill_after = options.value('k');
    let mut times = [None, None];
    for (time, text) in times.iter_mut().zip([Some(limit.text().into_owned()), kill_after]) {
        let Some(text) = text else { continue };
        match parse_duration_us(&text) {
            Some(us) => *time = Some(us),
            None => return wrong(format!("timeout: invalid time interval ‘{text}’\n")).await,
        }
    }
    let [limit_us, kill_after_us] = [times[0].unwrap_or(0), times[1].unwrap_or(0)];
    let command = process.child(words.to_vec());
    if let Err(status) = check_executable(&process, &command).await {
        return Ok(status);
    }
    let pid = command.proc.pid;
    let mut running = command.run();
    let catch = process.proc.catch_signals();
    let kernel = &process.kernel;
    let timer = |us| Box::pin(kernel.sleep_us(us));
    let mut next = (limit_us > 0).then(|| (timer(limit_us), signal));
    let mut kill_after_us = Some(kill_after_us).filter(|us| *us > 0);
    let mut timed_out = false;
    let mut sent = Vec::new();
    let end = std::future::poll_fn(|cx| {
        loop {
            if let Poll::Ready(end) = Pin::new(&mut running).poll(cx) {
                return Poll::Ready(end);
            }
            if let Poll::Ready(number) = catch.poll_next(cx) {
                let _ = kernel.signal(pid, number);
                continue;
            }
            let Some((sleep, number)) = &mut next else { return Poll::Pending };
            if sleep.as_mut().poll(cx).is_pending() {
                return Poll::Pending;
            }
            timed_out = true;
            sent.push(*number);
            kernel.signal_tree(pid, *number);
            // Continue a stopped command, so that it receives the signal.
            kernel.signal_tree(pid, SIGCONT);
            next = kill_after_us.take().map(|us| (timer(us), SIGKILL));
        }
    })
    .await;
    drop(catch);
    for number in sent.into_iter().filter(|_| options.has('v')) {
        let known = posix::SIGNALS.iter().find(|(_, known)| *known == number);
        let name = known.map_or("?", |(name, _)| name);
        process.fail(0, format!("sending signal {name} to command ‘{}’", words[0])).await?;
    }
    match end {
        ProcessEnd::Signal(number) if !timed_out => process.proc.die_by_signal(number).await,
        end if !timed_out || options.has(PRESERVE) => Ok(end.status()),
        ProcessEnd::Signal(SIGKILL) => Ok(128 + SIGKILL),
        _ => Ok(124),
    }
}
