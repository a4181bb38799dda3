//! Goal checks against this host's files, shell variables and services. They run outside the actor's
//! turns.

use std::collections::{BTreeMap, BTreeSet};

use actor::HostReply;
use bolt::Db;
use host_query::{CheckContext, Step};
use judge::{Certificate, Etcd, FileKind, HostState, Metadata, StepEvaluator};
use pki::{ExtKeyUsage, KeyPair, VerifyOptions};
use posix::{Kernel, Kind, Node, path};
use primitives::Micros;

use crate::activity::ActivityLog;
use crate::etcd_state::{describe_etcd, settled_static_pod};

/// The host state that goal checks can read.
pub(crate) struct HostFiles<'h> {
    pub(crate) kernel: &'h dyn Kernel,
    pub(crate) activity: &'h ActivityLog,
    pub(crate) env: &'h BTreeMap<String, String>,
}

/// Checks a step's goals, or returns the cluster state that must be fetched first.
pub(crate) fn evaluate_goals(
    files: &HostFiles<'_>,
    step: &Step,
    situation: Option<&CheckContext>,
) -> HostReply {
    match (StepEvaluator::new(step), situation) {
        (Err(text), _) => HostReply::Judged(Err(text)),
        (Ok(judge), None) => HostReply::NeedLook {
            key_query: judge.key_query(),
            remote_terms: judge.remote_terms(),
            needs_client_events: judge.needs_client_events(),
        },
        (Ok(judge), Some(situation)) => HostReply::Judged(Ok(judge.evaluate(situation, files))),
    }
}

impl HostState for HostFiles<'_> {
    fn file_kind(&self, path: &str) -> Option<FileKind> {
        match self.kernel.files().kind(&path::normalise(b"/root", path)).ok()? {
            Kind::Directory => Some(FileKind::Directory),
            Kind::File(_) | Kind::Device(_) | Kind::Link(_) => Some(FileKind::File),
        }
    }

    fn read_file(&self, path: &str) -> Option<Vec<u8>> {
        self.kernel.files().read(&path::normalise(b"/root", path)).ok()
    }

    fn snapshot_revision(&self, path: &str) -> Option<i64> {
        let file = self.read_file(path)?;
        let status = Db::open(file.into()).ok()?.snapshot_status().ok()?;
        Some(status.revision)
    }

    fn metadata(&self, path: &str) -> Option<Metadata> {
        let files = self.kernel.files();
        let node = files.node(&path::normalise(b"/root", path)).ok()?;
        Some(Metadata {
            size_bytes: node.size(),
            owner: posix::user_name(files, node.owner),
            group: posix::group_name(files, node.owner.group),
            mode: node.mode & 0o7777,
        })
    }

    fn certificate(&self, path: &str) -> Option<Certificate> {
        let blocks = pki::pem::parse_blocks(&self.read_file(path)?);
        let found = blocks.iter().find_map(|block| pki::Certificate::parse(&block.bytes).ok())?;
        let issuer = found.issuer_name().last_value("CN").to_string();
        Some(Certificate {
            subject: found.common_name,
            issuer,
            not_before_s: found.not_before_s,
            not_after_s: found.not_after_s,
        })
    }

    fn wall_clock_s(&self) -> i64 {
        i64::try_from(self.kernel.wall_us() / 1_000_000).unwrap_or(i64::MAX)
    }

    fn env(&self, name: &str) -> Option<String> {
        self.env.get(name).cloned()
    }

    fn processes(&self) -> Vec<(u32, String)> {
        self.kernel.live_processes().iter().map(|proc| (proc.pid, proc.command_line())).collect()
    }

    fn exits_since(&self, since_us: Micros) -> Vec<(String, i32)> {
        self.activity.exits_since(since_us)
    }

    fn output_since(&self, since_us: Micros) -> String {
        self.activity.output_since(since_us)
    }

    fn watched_ranges(&self) -> Vec<(Vec<u8>, Vec<u8>)> {
        self.activity.watched_ranges()
    }

    fn event_keys_since(&self, since_us: Micros) -> Vec<Vec<u8>> {
        self.activity.event_keys_since(since_us)
    }

    fn forgotten_matches(&self, term: &str, since_us: Micros) -> usize {
        self.activity.forgotten_matches(term, since_us)
    }

    fn now_us(&self) -> Micros {
        self.kernel.now_us()
    }

    fn is_restorable(&self, path: &str) -> bool {
        let has_checksum = |file: Vec<u8>| tools::etcd::snapshot_db(&file.into(), false).is_ok();
        self.read_file(path).is_some_and(has_checksum) && self.snapshot_revision(path).is_some()
    }

    fn owners(&self, path: &str) -> Vec<String> {
        let files = self.kernel.files();
        let path = path::normalise(b"/root", path);
        let nodes = posix::Walk::new(files, &path, true).nodes().flatten().map(|(_, node)| node);
        let format = |node: Node| {
            let user = posix::user_name(files, node.owner);
            format!("{user}:{}", posix::group_name(files, node.owner.group))
        };
        let owners: BTreeSet<String> = nodes.map(format).collect();
        owners.into_iter().collect()
    }

    fn is_valid_key_pair(&self, certificate: &str, key: &str, ca: &str, is_server: bool) -> bool {
        let read = |path| self.read_file(path).unwrap_or_default();
        let Ok(pair) = KeyPair::parse(&read(certificate), &read(key)) else { return false };
        let address = self.kernel.resolve(self.kernel.name()).unwrap_or_default();
        let options = VerifyOptions {
            roots: &pki::parse_cert_pool(&read(ca)).unwrap_or_default(),
            host: is_server.then_some(&address),
            now_s: self.wall_clock_s(),
            usage: if is_server { ExtKeyUsage::ServerAuth } else { ExtKeyUsage::ClientAuth },
        };
        pki::verify(&pair.chain, &options).is_ok()
    }

    fn is_unit_active(&self, name: &str) -> bool {
        systemd::is_active(self.kernel, name)
    }

    fn does_unit_boot(&self, name: &str) -> bool {
        systemd::starts_at_boot(self.kernel, name)
    }

    fn scheduled_runs(&self, matches: &dyn Fn(&str) -> bool) -> Vec<Micros> {
        let runs = self.activity.job_runs(matches);
        let lasts = runs.last().is_some_and(|(_, pid)| systemd::is_scheduled(self.kernel, *pid));
        runs.iter().filter(|_| lasts).map(|(time_us, _)| *time_us).collect()
    }

    fn etcd(&self) -> Option<Etcd> {
        describe_etcd(self.kernel)
    }

    fn is_static_pod_settled(&self, name: &str) -> bool {
        settled_static_pod(self.kernel, name).is_some()
    }

    #[cfg(feature = "kubernetes")]
    fn kubelet_pods(&self) -> Option<Vec<String>> {
        let mut kubelets = kubelet::kubelets(self.kernel).into_iter();
        let running = kubelets
            .find(|it| it.state == world_view::kubernetes::control_plane::RunState::Running)?;
        Some(running.pods.into_iter().map(|pod| pod.name).collect())
    }

    #[cfg(feature = "kubernetes")]
    fn is_api_server_ready(&self) -> bool {
        // A response from an earlier etcd process says nothing about the current settings.
        let since_us = tools::etcd::running_etcd(self.kernel).map_or(0, |etcd| etcd.started_us);
        apiserver::ServerView::for_machine(self.kernel).is_some_and(|it| it.is_ready(since_us))
            && self.is_static_pod_settled("kube-apiserver")
    }

    #[cfg(feature = "kubernetes")]
    fn encryption(&self) -> Option<judge::Encryption> {
        let server = apiserver::ServerView::for_machine(self.kernel)?;
        let root = settled_static_pod(self.kernel, "kube-apiserver")?;
        let (prefix, key) = server.secrets_key()?;
        let file = root.to_host_path(&server.encryption_path()?).into_text();
        Some(judge::Encryption { file, prefix, key })
    }

    #[cfg(feature = "kubernetes")]
    fn read_object(&self, key: &str, value: &[u8]) -> Option<String> {
        apiserver::ServerView::for_machine(self.kernel)?.read_object(key, value)
    }
}
