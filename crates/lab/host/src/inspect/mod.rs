//! Collects a machine's state and history for a diagnosis by crate `diagnosis`. It only reads.

mod settings;

use machine::Machine;
use pki::{PrivateKey, PublicKey};
use posix::{Files, Kernel, Kind, Process, Time, Walk, path};
use primitives::fnv1a_64;
use prost::Message;
use why_data::inspection::{Certificate, Change, DataDir, Execution, File, Inspection, Principal};

use world_view::Contents;

use crate::observer::{FileCopy, Observer, is_bolt, is_watched};

const FILES_MAX: usize = 3000;
/// Of the programs that every machine has, only etcd's own are listed.
const PROGRAM_DIRS: [&str; 2] = ["/usr/bin/", "/usr/sbin/"];
/// The fields in which a kubeconfig embeds certificates.
const EMBEDDED_CERTIFICATES: [&str; 2] =
    ["client-certificate-data:", "certificate-authority-data:"];

pub(crate) fn inspect(machine: &Machine, observer: &Observer, address: String) -> Inspection {
    let view = machine.sync_view();
    let changes = observer.changes.0.borrow();
    let changes = changes.iter().map(|it| Change {
        time_us: it.time_us,
        author: it.author.clone(),
        program: it.program.clone(),
        path: it.path.clone(),
        before: it.before.as_ref().map(|copy| describe_file(&view, &it.path, copy)),
        moved_to: it.moved_to.clone(),
    });
    let mut inspection = Inspection {
        address,
        epoch_us: view.epoch_us(),
        names: view.host_addresses().into_iter().collect(),
        files: list_files(&view),
        changes: changes.collect(),
        lines: observer.latest_lines(),
        assignments: observer.assignments.borrow().clone(),
        executions: observer.executions.0.borrow().iter().cloned().collect(),
        units: systemd::unit_reports(&view),
        ..Inspection::default()
    };
    for (pid, report) in &*observer.reports.borrow() {
        if let Some(execution) = inspection.executions.iter_mut().rfind(|it| it.pid == *pid) {
            execution.tip = crate::tips::command_tip(&view, report);
        }
    }
    #[cfg(feature = "kubernetes")]
    {
        inspection.static_pods = kubelet::static_pods(&view);
        inspection.storage = apiserver::storage_report(&view);
    }
    inspection
}

fn list_files(view: &Machine) -> Vec<File> {
    let tops = view.list(b"/").unwrap_or_default().into_iter().map(|name| path::join("", name));
    let tops = tops.filter(|top| is_watched(&top.text()) && view.symlink_node(top).is_none());
    let mut files = Vec::new();
    for (path, node) in tops.flat_map(|top| Walk::new(view, &top, false).nodes().flatten()) {
        let name = path.text();
        let is_standard =
            PROGRAM_DIRS.iter().any(|dir| name.starts_with(dir)) && !name.contains("/etcd");
        if files.len() < FILES_MAX && is_watched(&name) && !is_standard {
            let mut file =
                describe_file(view, &name, &FileCopy::new(&view.node(&path).unwrap_or(node)));
            file.data = file.is_dir.then(|| hash_data(view, &path)).flatten();
            if file.data.is_some() {
                file.contents = read_contents(view, &path::join(&path, cluster::DATABASE));
                file.cluster_id = read_cluster_id(view, &path);
            } else if !name.contains("/member/snap/") {
                file.contents = read_contents(view, &path);
            }
            files.push(file);
        }
    }
    files
}

fn describe_file(files: &dyn Files, path: &str, copy: &FileCopy) -> File {
    let FileCopy { is_dir, owner, mode, bytes, is_bare_database } = copy;
    let text = std::str::from_utf8(bytes).unwrap_or_default();
    let mut file = File {
        path: path.into(),
        is_dir: *is_dir,
        is_bare_database: *is_bare_database,
        owner: posix::user_name(files, *owner),
        mode: *mode,
        ..File::default()
    };
    if text.contains("-----BEGIN ") && !text.contains("apiVersion") {
        file.certificates = describe_certificates(bytes);
        file.key = PrivateKey::parse_pem(bytes).ok().map(|key| hash_key(&key.public_key()));
        return file;
    }

    for field in EMBEDDED_CERTIFICATES {
        let values = text.lines().filter_map(|line| line.trim().strip_prefix(field));
        let files = values.filter_map(|value| golang::base64::decode_padded(value.trim()));
        file.certificates.extend(files.flat_map(|pem| describe_certificates(&pem)));
    }
    file.text = text.into();
    file.settings = settings::read(path, text);
    file
}

fn hash_key(key: &PublicKey) -> u64 {
    fnv1a_64(&key.raw_bytes())
}

fn describe_certificates(pem: &[u8]) -> Vec<Certificate> {
    let describe = |it: pki::Certificate| Certificate {
        key: hash_key(&it.public_key),
        subject: Principal { name_hash: fnv1a_64(&it.subject), key_id: it.subject_key_id.clone() },
        issuer: Principal { name_hash: fnv1a_64(&it.issuer), key_id: it.authority_key_id() },
        is_ca: it.is_authority(),
        is_for_servers: it.allows(pki::ExtKeyUsage::ServerAuth),
        is_for_clients: it.allows(pki::ExtKeyUsage::ClientAuth),
        hosts: it
            .dns_names
            .iter()
            // An address counts only as an IP address.
            .map(|name| {
                name.parse::<core::net::Ipv4Addr>().map_or(name.clone(), |_| format!("DNS:{name}"))
            })
            .chain(it.ip_addresses.iter().map(ToString::to_string))
            .collect(),
        not_before_s: it.not_before_s,
        not_after_s: it.not_after_s,
        end_date: posix::format_date(it.not_after_s.unsigned_abs() * 1_000_000, "%Y-%m-%d"),
        name: it.common_name,
    };
    let blocks = pki::pem::parse_blocks(pem);
    blocks
        .iter()
        .filter_map(|block| pki::Certificate::parse(&block.bytes).ok())
        .map(describe)
        .collect()
}

/// Identifies the content of a data directory, wherever it is moved or copied. `None` if it has no log.
fn hash_data(files: &dyn Files, dir: &[u8]) -> Option<u64> {
    let hash = |path: &[u8]| match files.kind(path) {
        Ok(Kind::File(file)) => fnv1a_64(&file.borrow().bytes),
        _ => 0,
    };
    Some(hash(&first_log_file(files, dir)?) ^ hash(&path::join(dir, cluster::DATABASE)))
}

fn first_log_file(files: &dyn Files, dir: &[u8]) -> Option<posix::ByteString> {
    let wal_dir = path::join(dir, "member/wal");
    let first = files.list(&wal_dir).ok()?.into_iter().find(|name| name.ends_with(b".wal"))?;
    Some(path::join(&wal_dir, first))
}

fn read_cluster_id(files: &dyn Files, dir: &[u8]) -> Option<u64> {
    let Kind::File(log) = files.kind(&first_log_file(files, dir)?).ok()? else { return None };
    let metadata = wal::read_metadata(&log.borrow().bytes)?;
    Some(proto::etcdserverpb::Metadata::decode(metadata).ok()?.cluster_id)
}

/// `None` unless the file is a database of etcd.
fn read_contents(files: &dyn Files, path: &[u8]) -> Option<Contents> {
    let Kind::File(file) = files.kind(path).ok()? else { return None };
    let bytes = &file.borrow().bytes;
    is_bolt(bytes).then(|| cluster::read_contents(bytes.clone().into()))?
}

fn describe_data_dir(kernel: &dyn Kernel, dir: &[u8]) -> DataDir {
    let real = kernel.real_path(dir).unwrap_or_else(|_| dir.into());
    let path = kernel.container_root().map_or(real.clone(), |root| root.to_host_path(&real));
    DataDir { path: path.into_text(), data: hash_data(kernel.as_process(0).files(), dir) }
}

/// The directory on which etcd is about to start.
pub(crate) fn data_dir(process: &Process, dir: &str) -> DataDir {
    describe_data_dir(&*process.kernel, &process.absolute_path(dir))
}

/// Adds to a successful `snapshot save` or `snapshot restore` what it has written.
pub(crate) fn add_snapshot(kernel: &dyn Kernel, execution: &mut Execution) {
    let Some(invocation) = &execution.invocation else { return };
    let absolute = |name: &str| kernel.absolute(execution.cwd.as_bytes(), name.as_bytes());
    let read = |name: &String| read_contents(kernel.as_process(0).files(), &absolute(name));
    let snapshot = invocation.operands.first().and_then(read);
    if invocation.verb == "snapshot save" {
        execution.saved = snapshot.map(|it| it.hash);
        return;
    }

    let dir = match [invocation.setting("data-dir"), invocation.setting("name")] {
        ["", ""] => "default.etcd".into(),
        ["", name] => format!("{name}.etcd"),
        [dir, _] => dir.into(),
    };
    execution.restored = snapshot;
    execution.data_dir = Some(describe_data_dir(kernel, &absolute(&dir)));
}
