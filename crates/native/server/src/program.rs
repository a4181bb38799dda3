//! The start and the exit of the process, in the order of `embed.StartEtcd`: the flags, the
//! listeners, the data directory, the peers' answers, and then the member.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::time::Duration;

use actor::MemberStart;
use etcdctl::Files as _;
use etcdmain::{EtcdFlags, Exit, Log, Place, Unusable};
use member::{DiskFile, Member, MemberConfig};
use transport::os::{self, OsFiles};

use crate::disk::{DataDir, Locks};
use crate::driver::{Driver, DriverParts, End};
use crate::listeners::Listeners;
use crate::peers::{self, Dialer};
use crate::signals::Signals;
use crate::system::Process;
use crate::tokens;

/// How long etcd waits for the database lock before logging that it is waiting.
const LOCK_WARNING: Duration = Duration::from_secs(10);
const LOCK_RETRY: Duration = Duration::from_millis(50);
/// The whole store is in memory, and etcd itself suggests a quota of at most 8 GiB.
const DATA_BYTES_MAX: u64 = 8 << 30;

/// Why the member did not start.
enum Failure {
    Start(String),
    /// It has no WAL, and could neither bootstrap nor join a cluster.
    Bootstrap {
        reason: String,
        is_new: bool,
    },
    Serving(String),
    Directory(Unusable),
    Exit(Exit),
}

impl From<Exit> for Failure {
    fn from(exit: Exit) -> Self {
        Failure::Exit(exit)
    }
}

pub(crate) async fn run(process: &Process, args: &[OsString]) -> Result<i32, Exit> {
    let words: Vec<String> = args.iter().map(|arg| os::carry(arg)).collect();
    let env: BTreeMap<String, String> = std::env::vars_os()
        .map(|(name, value)| (os::carry(&name), os::carry(&value)))
        .filter(|(name, _)| !name.starts_with("ETCD_LAB_"))
        .collect();
    let (flags, log) = etcdmain::configure(process, &words, &env).await?;
    match OsFiles.list_dir(&flags.data_dir) {
        Ok(names) => {
            for name in &names {
                log.stray(&flags.data_dir, name).await?;
            }
            if ["member", "proxy"].iter().all(|name| names.iter().any(|it| it == name)) {
                return log.member_and_proxy().await.map(|()| 1);
            }
        }
        Err(_) if matches!(os::uncarry(&flags.data_dir).try_exists(), Ok(false)) => {}
        Err(error) => return log.unlisted(&flags.data_dir, &error).await.map(|()| 1),
    }
    etcdmain::log_start(&log, &flags).await?;
    match serve(etcdmain::member_start(process, flags.clone()), &flags, &log).await {
        Ok(End::Stopped(signal)) => {
            log.closing(&flags, true).await?;
            signal.raise();
            Ok(0)
        }
        Ok(End::Removed) => log.removed().await.map(|()| 0),
        Ok(End::PurgeFailed(failure)) => log.purge_failed(&failure).await.map(|()| 1),
        Ok(End::Failed(reason)) | Err(Failure::Start(reason)) => {
            log.fatal(Place::Start, &reason).await.map(|()| 1)
        }
        Err(Failure::Bootstrap { reason, is_new }) => {
            log.bootstrap_failed(&reason, is_new).await.map(|()| 1)
        }
        Err(Failure::Serving(reason)) => log.fatal(Place::Listener, &reason).await.map(|()| 1),
        Err(Failure::Directory(error)) => log.unusable(&error).await.map(|()| 1),
        Err(Failure::Exit(exit)) => Err(exit),
    }
}

async fn serve(start: MemberStart, flags: &EtcdFlags, log: &Log<'_>) -> Result<End, Failure> {
    let flaws = &start.flaws;
    flaws.listening.clone().map(Failure::Start).map_or(Ok(()), Err)?;
    let listeners = Listeners::bind(flags, &start).await.map_err(Failure::Start)?;
    // etcd reports this one later, but by then it has created a data directory for nothing.
    flaws.serving.clone().map(Failure::Serving).map_or(Ok(()), Err)?;
    let mut member = Member::new();
    if let Some(provider) = tokens::provider(&flags.auth_token).map_err(Failure::Start)? {
        member.set_token_provider(provider);
    }
    let dir = DataDir::new(&flags.data_dir, &flags.wal_dir);
    let had_log = dir.has_log();
    flaws.initial_cluster.clone().filter(|_| !had_log).map(Failure::Start).map_or(Ok(()), Err)?;
    let is_new = dir.create().map_err(Failure::Directory)?;
    let (mut locks, syncs) = (lock(&dir, log).await?, !flags.native.unsafe_no_fsync);
    dir.lock_log(&mut locks, syncs).map_err(Failure::Start)?;
    let files = dir.read().map_err(Failure::Start)?;
    let dialer = Dialer::new(flags, start.peer_tls.as_deref()).map_err(Failure::Start)?;
    let mut config = native_config(start.config.clone());
    let id = tokio::select! {
        id = identify(&start, &mut config, &files, &dialer, log) => {
            id?.map_err(|reason| Failure::Bootstrap { reason, is_new })?
        }
        never = listeners.refuse_peers() => match never {},
    };
    let signals = Signals::catch().map_err(|error| Failure::Start(error.to_string()))?;
    let disk = dir.open(locks, syncs).map_err(Failure::Start)?;
    let release = config.release.unwrap_or_else(|| config.profile.release());
    let parts = DriverParts { flags, log, id, release, listeners, dialer, member, dir: disk };
    let driver = Driver::new(parts);
    Ok(driver.run(config, files, signals).await?)
}

/// The host runs TLS and raft's timer, and the machine has more memory than a browser tab.
fn native_config(mut config: MemberConfig) -> MemberConfig {
    config.client_tls = None;
    config.options.peer_tls = None;
    config.options.has_raft_timer = true;
    config.options.data_bytes_max = DATA_BYTES_MAX;
    config
}

/// Waits until no other process uses the directory.
async fn lock(dir: &DataDir, log: &Log<'_>) -> Result<Locks, Failure> {
    let mut warning = Some(tokio::time::Instant::now() + LOCK_WARNING);
    loop {
        if let Some(locks) = dir.try_lock().map_err(Failure::Directory)? {
            return Ok(locks);
        }
        if warning.take_if(|due| *due <= tokio::time::Instant::now()).is_some() {
            log.locked(&dir.db_path().to_string_lossy()).await?;
        }
        tokio::time::sleep(LOCK_RETRY).await;
    }
}

/// The member's id: from its WAL, from its flags, or from the cluster that it joins.
async fn identify(
    start: &MemberStart,
    config: &mut MemberConfig,
    files: &[DiskFile],
    dialer: &Dialer,
    log: &Log<'_>,
) -> Result<Result<u64, String>, Exit> {
    if files.iter().any(|file| member::is_log_file(&file.path)) {
        // The member itself reports a WAL that cannot be read.
        return Ok(Ok(member::id_on_disk(files).unwrap_or(0)));
    }
    if let Some(reason) = &start.flaws.bootstrap {
        return Ok(Err(reason.clone()));
    }
    if !start.joins {
        return Ok(peers::bootstrap(dialer, config).await);
    }
    let mut news = Vec::new();
    let join = peers::join(dialer, config, &mut news).await;
    for news in &news {
        log.news(news).await?;
    }
    Ok(join.map(|join| config.join.insert(join).id))
}
