//! Goal checks against this host's files and shell variables. They run outside the actor's turns.

use std::collections::BTreeMap;

use actor::HostReply;
use bolt::Db;
use host_query::{CheckContext, DrillQuery, Step};
use judge::{Certificate, FileKind, HostState, Metadata, StepEvaluator};
use posix::{Kernel, Kind, path};
use primitives::Micros;

use crate::activity::ActivityLog;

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
        (Ok(judge), None) => HostReply::NeedLook(judge.key_query(), judge.remote_terms()),
        (Ok(judge), Some(situation)) => HostReply::Judged(Ok(judge.evaluate(situation, files))),
    }
}

/// Returns a drill, or the list of drills to repeat.
pub(crate) fn answer_drill_query(query: &DrillQuery) -> HostReply {
    HostReply::Drill(drills::handle_request(query).map(Box::new))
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
        Some(Certificate { subject: found.common_name, issuer, not_after_s: found.not_after_s })
    }

    fn wall_clock_s(&self) -> i64 {
        i64::try_from(self.kernel.wall_us() / 1_000_000).unwrap_or(i64::MAX)
    }

    fn env(&self, name: &str) -> Option<String> {
        self.env.get(name).cloned()
    }

    fn running_commands(&self) -> Vec<String> {
        self.kernel.live_processes().iter().map(|proc| proc.command_line()).collect()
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
}
