//! Points at which a test can crash or delay the process, with the names and the interface of etcd's
//! gofail builds. etcd's robustness tests need them.
//!
//! `GOFAIL_FAILPOINTS` sets points at the start, and `GOFAIL_HTTP` is the address of a server that
//! sets them later. A point can only crash or delay: none changes a result. Only those of etcd's
//! points exist that have an equivalent moment in this host.

mod endpoint;
mod terms;
mod turn;
mod watch;

pub(crate) use turn::TurnFailpoints;
pub(crate) use watch::handle_client;

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use crate::system::Stream;
use terms::{Action, Terms};

/// The status of a Go program after a panic.
const PANIC_STATUS: i32 = 2;
const NO_SUCH_POINT: &str = "failpoint: failpoint does not exist";
const DISABLED: &str = "failpoint: failpoint is disabled";

macro_rules! points {
    ($($(#[$doc:meta])* $point:ident = $name:literal,)*) => {
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub(crate) enum Point {
            $($(#[$doc])* $point,)*
        }

        const POINTS: &[(&str, Point)] = &[$(($name, Point::$point),)*];
    };
}

// Sorted by name, as gofail lists them.
points! {
    /// The updated file has become the database, and the former one is not the spare yet.
    AfterCommit = "afterCommit",
    AfterOpenSnapshot = "applyAfterOpenSnapshot",
    /// The database of the leader's snapshot is about to replace the member's own.
    BeforeOpenSnapshot = "applyBeforeOpenSnapshot",
    /// The spare file is updated and synced, but is not the database yet.
    BeforeCommit = "beforeCommit",
    BeforeSendWatchResponse = "beforeSendWatchResponse",
    /// Revisions have been removed in memory, but the database does not record the compaction.
    BeforeSetFinishedCompact = "compactBeforeSetFinishedCompact",
    /// A defragmentation has begun, and none of its file is written.
    DefragBeforeCopy = "defragBeforeCopy",
    /// The leader's snapshot is installed in memory, but not acknowledged.
    AfterApplySnap = "raftAfterApplySnap",
    AfterSave = "raftAfterSave",
    /// The files of the leader's snapshot and its WAL record are durable.
    AfterSaveSnap = "raftAfterSaveSnap",
    /// The same moment, because the member installs a snapshot as soon as it is durable.
    BeforeApplySnap = "raftBeforeApplySnap",
    BeforeFollowerSend = "raftBeforeFollowerSend",
    BeforeLeaderSend = "raftBeforeLeaderSend",
    BeforeSave = "raftBeforeSave",
    /// Only the database of the leader's snapshot is saved.
    BeforeSaveSnap = "raftBeforeSaveSnap",
    /// A snapshot file is saved, but not its WAL record. The spelling is etcd's.
    BeforeWalSaveSnapshot = "raftBeforeWALSaveSnaphot",
    WalAfterSync = "walAfterSync",
    WalBeforeSync = "walBeforeSync",
}

/// Whether any point is or can be set. Otherwise a point costs only the load of this flag.
static IS_ENABLED: AtomicBool = AtomicBool::new(false);
static ACTIVE_POINTS: Mutex<BTreeMap<Point, Terms>> = Mutex::new(BTreeMap::new());
/// Held during an HTTP request, so that the request that sets a point is answered before the crash.
static REQUEST: Mutex<()> = Mutex::new(());

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

pub(crate) fn is_enabled() -> bool {
    IS_ENABLED.load(Ordering::Relaxed)
}

/// Obeys the two variables. The error is gofail's message.
pub(crate) fn start() -> Result<(), String> {
    let variable = |name| std::env::var(name).ok().filter(|value| !value.is_empty());
    if let Some(list) = variable("GOFAIL_FAILPOINTS") {
        IS_ENABLED.store(true, Ordering::Relaxed);
        for (name, terms) in parse_list(&list)? {
            if let Err(error) = set(name, terms) {
                let line = format!("failed to enable \"{name}={terms}\" ({error})\n");
                let _ = Stream::Stdout.write_all(&line);
            }
        }
    }
    let Some(address) = variable("GOFAIL_HTTP") else { return Ok(()) };
    IS_ENABLED.store(true, Ordering::Relaxed);
    endpoint::start(address)
}

/// Splits `NAME=TERMS;NAME=TERMS`.
fn parse_list(list: &str) -> Result<Vec<(&str, &str)>, String> {
    let items = list.split(';').filter(|item| !item.is_empty());
    items
        .map(|item| {
            let pair = item.split_once('=').filter(|(_, terms)| !terms.contains('='));
            pair.ok_or_else(|| format!("fail to parse failpoint: bad failpoint {item:?}"))
        })
        .collect()
}

fn find(name: &str) -> Result<Point, &'static str> {
    let found = POINTS.iter().find(|(known, _)| *known == name);
    found.map(|(_, point)| *point).ok_or(NO_SUCH_POINT)
}

fn set(name: &str, terms: &str) -> Result<(), String> {
    let point = find(name)?;
    let terms = Terms::parse(terms)?;
    lock(&ACTIVE_POINTS).insert(point, terms);
    Ok(())
}

fn clear(name: &str) -> Result<(), &'static str> {
    lock(&ACTIVE_POINTS).remove(&find(name)?).map(drop).ok_or(DISABLED)
}

/// The terms of a point, and how often they have acted.
fn status(name: &str) -> Result<(String, u64), &'static str> {
    let set = lock(&ACTIVE_POINTS);
    set.get(&find(name)?).map(|terms| (terms.text.clone(), terms.count)).ok_or(DISABLED)
}

impl Point {
    /// Crashes the process or blocks the calling thread, if the point is set.
    pub(crate) fn trigger(self) {
        if let Some(delay) = self.trigger_without_sleep() {
            std::thread::sleep(delay);
        }
    }

    /// Like [`Point::trigger`], but leaves the waiting to the caller.
    fn trigger_without_sleep(self) -> Option<Duration> {
        if !is_enabled() {
            return None;
        }
        let action = lock(&ACTIVE_POINTS).get_mut(&self)?.next_action()?;
        match action {
            Action::Off => None,
            Action::Sleep(delay) => Some(delay),
            Action::Panic => self.crash(),
        }
    }

    /// A Rust panic would end only one thread, and would run its destructors.
    fn crash(self) -> ! {
        let _no_request = lock(&REQUEST);
        let name = POINTS.iter().find(|(_, point)| *point == self).map_or("", |(name, _)| name);
        let _ = Stream::Stderr.write_all(&format!("panic: failpoint panic: {name}\n"));
        std::process::exit(PANIC_STATUS)
    }
}
