//! Describes a machine's etcd for goal checks: the running process, and the one that its systemd
//! unit or static pod would start next. It only reads.

use std::rc::Rc;

use judge::{Etcd, EtcdSettings};
use posix::{ContainerRoot, Kernel, path};
use systemd::StartCommand;
use tools::etcd::{AutoCompaction, EtcdFlags, RunningEtcd, running_etcd};

const DEFAULT_QUOTA_BYTES: i64 = 2 << 30;
/// The longest interval between two compactions in `periodic` mode.
const PERIODIC_INTERVAL_MAX_S: u64 = 3_600;
/// The interval between two compactions in `revision` mode.
const REVISION_INTERVAL_S: u64 = 300;

pub(crate) fn describe_etcd(kernel: &dyn Kernel) -> Option<Etcd> {
    let running = running_etcd(kernel)?;
    let mut etcd = Etcd {
        settings: summarise(&running.flags),
        user: posix::user_name(kernel.files(), running.proc.user()),
        started_us: running.started_us,
        measured_size: running.measured_size.get(),
        ..Etcd::default()
    };
    let mut next = None;
    if !running.kernel.is_container() {
        etcd.data_dir = Some(running.data_dir.text().into());
        if let Some(service) = systemd::service_of(kernel, running.proc.pid) {
            let flags_of = |command: Option<StartCommand>| next_flags(&running, &command?);
            next = flags_of(service.on_restart).and(flags_of(service.on_boot));
            etcd.starts_at_boot = systemd::starts_at_boot(kernel, &service.name);
        }
    } else if let Some(root) = settled_static_pod(kernel, "etcd") {
        etcd.data_dir = Some(root.to_host_path(&running.data_dir).into_text());
        next = Some(running.flags.clone()).filter(|flags| !flags.force_new_cluster);
        etcd.starts_at_boot = systemd::starts_at_boot(kernel, "kubelet.service");
    }
    let is_volatile = |dir: &String| dir.starts_with("/tmp/") || dir.starts_with("/run/");
    etcd.starts_at_boot &= !etcd.data_dir.as_ref().is_some_and(is_volatile);
    let has_data = running.kernel.files().access(&running.data_dir, posix::READ | posix::WRITE);
    etcd.next = next.filter(|_| has_data.is_ok()).as_ref().map(summarise);
    Some(etcd)
}

/// The flags with which a command starts etcd, if it comes back as the same member.
fn next_flags(running: &RunningEtcd, command: &StartCommand) -> Option<EtcdFlags> {
    let now = &running.flags;
    let resolve = |name: &str| path::normalise(&command.cwd, name);
    // The effect of a wrapper script cannot be predicted, so it is trusted to do the same again.
    let mut next = now.clone();
    if path::file_name(command.program.as_bytes()) == b"etcd" {
        let read = |name: &str| running.kernel.files().read(&resolve(name)).map_err(String::from);
        next =
            EtcdFlags::parse(running.kernel.profile(), &command.args, &command.env, &read).ok()?;
    }
    let is_same = resolve(&next.data_dir) == running.data_dir
        && next.wal_dir == now.wal_dir
        && next.listen_peer_urls == now.listen_peer_urls
        && next.listen_client_urls == now.listen_client_urls
        && command.user.id == running.proc.user().id;
    (is_same && !next.force_new_cluster && next.auto_compaction.is_ok()).then_some(next)
}

fn summarise(flags: &EtcdFlags) -> EtcdSettings {
    EtcdSettings {
        flags: flags.settings.clone(),
        quota_bytes: match flags.quota_backend_bytes {
            0 => DEFAULT_QUOTA_BYTES,
            ..0 => i64::MAX,
            bytes => bytes,
        },
        history_s: match flags.auto_compaction {
            Ok(AutoCompaction::Periodic { retention_us }) => {
                let retention_s = retention_us.div_ceil(1_000_000);
                Some(retention_s + retention_s.min(PERIODIC_INTERVAL_MAX_S))
            }
            Ok(AutoCompaction::Revision { retention }) => {
                Some(retention.saturating_add(REVISION_INTERVAL_S))
            }
            Ok(AutoCompaction::Off) | Err(_) => None,
        },
    }
}

#[cfg(feature = "kubernetes")]
pub(crate) fn settled_static_pod(kernel: &dyn Kernel, name: &str) -> Option<Rc<ContainerRoot>> {
    kubelet::settled_static_pod(kernel, name)
}

#[cfg(not(feature = "kubernetes"))]
pub(crate) fn settled_static_pod(_: &dyn Kernel, _: &str) -> Option<Rc<ContainerRoot>> {
    None
}
