//! The `etcd` program on a simulated machine: runs a member with the settings of crate `etcdmain`.
//!
//! `system` is the machine as `etcdmain` sees it, and `directory` checks the data directory. Left
//! out: Unix sockets.

mod directory;
mod system;

pub use etcdmain::{AutoCompaction, EtcdFlags, FlagError, flag_names};

use std::pin::Pin;
use std::task::Poll;

use actor::{MemberEnd, MemberNews, MemberStart};
use etcdmain::{Log, Place};
use member::{LogEvent, LogMessage};
use posix::{ByteString, Exit, Process, SIGINT, SIGKILL, ToolResult, path};

use system::Machine;

/// How long etcd waits for the database lock before logging that it is waiting.
const LOCK_WARNING_US: u64 = 10_000_000;

/// Runs the member until it exits. SIGTERM and Ctrl-C shut it down gracefully, and the process then
/// dies of that signal.
pub(super) async fn etcd(process: Process) -> ToolResult {
    let (process, system) = (&process, Machine::of(&process));
    let (flags, log) = etcdmain::configure(&system, &process.texts(), &process.env_texts()).await?;
    let dirs: Vec<ByteString> =
        [&flags.data_dir, &flags.wal_dir].map(|dir| process.path(dir)).into();
    process.kernel.fetch_data_dirs(&dirs).await;
    if !directory::look(process, &log, &flags.data_dir).await? {
        return Ok(1);
    }
    etcdmain::log_start(&log, &flags).await?;
    let purged = directory::Purged::new(&flags.data_dir, &flags.wal_dir);
    let mut start = etcdmain::member_start(&system, flags.clone());
    let serving = start.flaws.serving.clone();
    let made = match directory::make(process, &dirs[0]) {
        Ok(made) => made,
        Err(error) => return log.unusable(&error).await.map(|()| 1),
    };
    let is_new = made.is_some();
    start.files = process.kernel.add_data_dir(&dirs[0]);
    if let Some(wal_dir) = &start.wal_dir {
        let _ = directory::make(process, wal_dir.as_bytes());
        start.wal_files = process.kernel.add_data_dir(wal_dir.as_bytes());
    }
    loop {
        let (end, caught) = run(process, start.clone(), &log, &flags, &purged).await?;
        return match (end, caught) {
            (MemberEnd::Killed, _) => process.proc.die(SIGKILL).await,
            (_, Some(signal)) => {
                log.closing(&flags, true).await?;
                process.proc.die(signal).await
            }
            (MemberEnd::Locked, None) => {
                let db = path::join(&dirs[0], "member/snap/db");
                process.kernel.sleep_us(LOCK_WARNING_US).await;
                log.locked(&db.text()).await?;
                process.kernel.data_dir_is_free(&db).await;
                continue;
            }
            // It stopped without a signal, so it was removed from the cluster.
            (MemberEnd::Stopped { .. }, None) => log.removed().await.map(|()| 0),
            (MemberEnd::Unbound { reason }, None) => {
                // etcd fails before it creates the data directory, so undo that.
                if let Some(made) = made {
                    let _ = process.files().remove_all(&made);
                }
                log.fatal(Place::Start, &reason).await.map(|()| 1)
            }
            (MemberEnd::Unfounded { reason }, None) => {
                log.bootstrap_failed(&reason, is_new).await.map(|()| 1)
            }
            (MemberEnd::Failed { reason }, None) => {
                let is_serving = serving.as_ref() == Some(&reason);
                let place = if is_serving { Place::Listener } else { Place::Start };
                log.fatal(place, &reason).await.map(|()| 1)
            }
        };
    }
}

/// Runs the member and logs its events. Returns how it ended and the signal caught, if any.
async fn run(
    process: &Process,
    start: MemberStart,
    log: &Log<'_>,
    flags: &EtcdFlags,
    purged: &directory::Purged,
) -> Result<(MemberEnd, Option<i32>), Exit> {
    let signals = process.proc.catch();
    let mut member = process.kernel.start_member(start);
    let (mut caught, mut purge_failure) = (None, None);
    let mut purges = std::pin::pin!(purged.failure(process));
    loop {
        let next = std::future::poll_fn(|cx| {
            while let Poll::Ready(signal) = signals.poll_next(cx) {
                if caught.replace(signal).is_none() {
                    member.stop();
                    let name = if signal == SIGINT { "interrupt" } else { "terminated" };
                    let event = LogEvent { message: LogMessage::Signal, values: vec![name.into()] };
                    return Poll::Ready(Err(MemberNews::Log(event)));
                }
            }
            if let Poll::Ready(news) = member.poll_news(cx) {
                return Poll::Ready(Err(news));
            }
            if let Poll::Ready(failure) = purges.as_mut().poll(cx) {
                purge_failure = Some(failure);
                return Poll::Ready(Ok(MemberEnd::Killed));
            }
            Pin::new(&mut member).poll(cx).map(Ok)
        })
        .await;
        if let Some(failure) = &purge_failure {
            log.purge_failed(failure).await?;
            return Err(Exit(1));
        }
        match next {
            Ok(end) => return Ok((end, caught)),
            Err(MemberNews::Log(event)) if event.message == LogMessage::Signal => {
                log.event(&event).await?;
                log.closing(flags, false).await?;
            }
            Err(MemberNews::Ready { id, cluster_id }) => {
                log.ready(flags, id, cluster_id).await?;
                process.proc.tell_ready();
            }
            Err(news) => log.news(&news).await?,
        }
    }
}
