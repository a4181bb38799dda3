//! The `etcd` program on a simulated machine: runs a member with the settings of crate `etcdmain`.
//!
//! `system` is the machine as `etcdmain` sees it, and `directory` checks the data directory. Left
//! out: Unix sockets.

mod directory;
mod report;
mod system;

pub use etcdmain::{AutoCompaction, EtcdFlags, FlagError, flag_names};
pub use member::snapshot_db;
pub use report::{RunningEtcd, running_etcd};

use std::pin::Pin;
use std::task::Poll;

use actor::{MemberEnd, MemberEvent, MemberStart};
use etcdmain::{FatalSource, Log};
use member::{LogEvent, LogMessage};
use posix::{Exit, FailureKind, Note, Process, SIGINT, SIGKILL, SignalHandler, ToolResult};

use directory::Directories;
use system::ProcessSystem;

/// A machine's way to the text of crate `flag-table`, which the page fetches on first use.
#[derive(Clone, Copy)]
pub struct FlagTable(pub fn() -> String);

impl FlagTable {
    /// For builds that contain the table.
    pub const LINKED: FlagTable = FlagTable(|| flag_table::TEXT.into());
}

/// How long etcd waits for the database lock before logging that it is waiting.
const LOCK_WARNING_US: u64 = 10_000_000;

/// Runs the member until it exits. SIGTERM and Ctrl-C shut it down gracefully, and the process then
/// dies of that signal.
pub(super) async fn etcd(process: Process) -> ToolResult {
    let system = ProcessSystem::new(&process);
    let process = &process;
    let env = Vec::from_iter(process.env.iter().map(|(name, it)| (name.clone(), it.text().into())));
    let (flags, log) = etcdmain::configure(&system, &process.text_arguments(), &env).await?;
    let mut dirs = Directories::new(process, &flags);
    dirs.fetch().await;
    process.note(Note::Invoked(report::invocation(process, &flags)));
    if !directory::check_contents(process, &log, &flags.data_dir).await? {
        return Ok(1);
    }
    etcdmain::log_start(&log, &flags).await?;
    let start = etcdmain::build_member_start(&system, flags.clone());
    let serving = start.flaws.serving.clone();
    let running = report::register(process, flags.clone());
    loop {
        if let Err(reason) = dirs.open() {
            process.note_failure(FailureKind::DataDir, &reason);
            return log.fatal(FatalSource::Start, &reason).await.map(|()| 1);
        }
        let (end, caught) = run_member(process, start.clone(), &log, &running, &dirs).await?;
        if let Some(kind) = failure_kind(&end, &start).filter(|_| caught.is_none()) {
            process.note_failure(kind, end.reason());
        }
        return match (end, caught) {
            (MemberEnd::Killed, _) => process.proc.die_by_signal(SIGKILL).await,
            (_, Some(signal)) => {
                log.server_shutdown(&flags, true).await?;
                process.proc.die_by_signal(signal).await
            }
            (MemberEnd::Locked, None) => {
                dirs.undo(false);
                let db = dirs.database();
                process.kernel.sleep_us(LOCK_WARNING_US).await;
                log.database_locked(&db.text()).await?;
                process.kernel.until_unlocked(&db).await;
                continue;
            }
            // It stopped without a signal, so it was removed from the cluster.
            (MemberEnd::Stopped { .. }, None) => log.member_removed().await.map(|()| 0),
            (MemberEnd::Unbound { reason }, None) => {
                dirs.undo(false);
                log.fatal(FatalSource::Start, &reason).await.map(|()| 1)
            }
            (MemberEnd::Unfounded { reason }, None) => {
                dirs.undo(true);
                log.bootstrap_failed(&reason, dirs.has_created_data_dir()).await.map(|()| 1)
            }
            (MemberEnd::Failed { reason }, None) => {
                let is_serving = serving.as_ref() == Some(&reason);
                let place = if is_serving { FatalSource::Listener } else { FatalSource::Start };
                log.fatal(place, &reason).await.map(|()| 1)
            }
        };
    }
}

/// The check that a member failed, if it ended without a signal.
fn failure_kind(end: &MemberEnd, start: &MemberStart) -> Option<FailureKind> {
    let flaws = &start.flaws;
    let is_reason = |flaw: &Option<String>| flaw.as_deref() == Some(end.reason());
    Some(match end {
        MemberEnd::Killed => return None,
        _ if is_reason(&flaws.initial_cluster) => FailureKind::Flags,
        _ if is_reason(&flaws.listening) || is_reason(&flaws.serving) => FailureKind::File,
        MemberEnd::Unbound { .. } => FailureKind::Listen,
        MemberEnd::Unfounded { .. } => FailureKind::Bootstrap,
        MemberEnd::Locked => FailureKind::Locked,
        MemberEnd::Stopped { .. } => FailureKind::Removed,
        MemberEnd::Failed { .. } => FailureKind::Data,
    })
}

/// Runs the member and logs its events. Returns how it ended and the signal caught, if any.
async fn run_member(
    process: &Process,
    start: MemberStart,
    log: &Log<'_>,
    running: &RunningEtcd,
    dirs: &Directories<'_>,
) -> Result<(MemberEnd, Option<i32>), Exit> {
    let flags = &running.flags;
    // etcd installs its handler only when it is ready. Until then, a signal kills it.
    let mut signals: Option<SignalHandler> = None;
    let mut member = process.kernel.start_member(start);
    let mut caught = None;
    let mut purge_failure = None;
    let mut purges = std::pin::pin!(dirs.wait_for_purge_failure());
    loop {
        let next = std::future::poll_fn(|cx| {
            while let Some(Poll::Ready(signal)) = signals.as_ref().map(|it| it.poll_next(cx)) {
                if caught.replace(signal).is_none() {
                    member.stop();
                    let name = if signal == SIGINT { "interrupt" } else { "terminated" };
                    let event = LogEvent { message: LogMessage::Signal, values: vec![name.into()] };
                    return Poll::Ready(Err(MemberEvent::Log(event)));
                }
            }
            if let Poll::Ready(member_event) = member.poll_event(cx) {
                return Poll::Ready(Err(member_event));
            }
            if let Poll::Ready(end) = Pin::new(&mut member).poll(cx) {
                return Poll::Ready(Ok(end));
            }
            purges.as_mut().poll(cx).map(|failure| {
                purge_failure = Some(failure);
                Ok(MemberEnd::Killed)
            })
        })
        .await;
        if let Some(failure) = &purge_failure {
            process.note_failure(FailureKind::DataDir, &failure.error);
            log.purge_failed(failure).await?;
            return Err(Exit(1));
        }
        match next {
            Ok(end) => return Ok((end, caught)),
            Err(MemberEvent::Log(event)) if event.message == LogMessage::Signal => {
                log.write_event(&event).await?;
                log.server_shutdown(flags, false).await?;
            }
            Err(MemberEvent::Log(event)) if event.message == LogMessage::Defragmented => {
                member.replace_database();
                // The values are the size before, the size in use and the size afterwards.
                if let Some(size_bytes) = event.values.get(2).and_then(|it| it.parse().ok()) {
                    running.measured_size.set((process.kernel.now_us(), size_bytes));
                }
                log.write_member_event(&MemberEvent::Log(event)).await?;
            }
            Err(MemberEvent::Log(event)) if event.message == LogMessage::SnapshotApplied => {
                member.replace_database();
                log.write_member_event(&MemberEvent::Log(event)).await?;
            }
            Err(MemberEvent::Ready { id, cluster_id }) => {
                process.note(Note::Serving { id, cluster_id });
                log.ready_to_serve(flags, id, cluster_id).await?;
                signals.get_or_insert_with(|| process.proc.catch_signals());
                process.proc.notify_ready();
            }
            Err(member_event) => log.write_member_event(&member_event).await?,
        }
    }
}
