//! Goal checks against this host's files and shell variables. They run outside the actor's turns.

use std::collections::BTreeMap;

use actor::Answer;
use bolt::Db;
use host_query::{DrillAsk, Situation, Step};
use judge::{Certificate, FileKind, Files, Judge, Metadata};
use posix::{Kernel, Kind, path};
use primitives::Micros;

use crate::activity::ActivityLog;

/// The host state that goal checks can read.
pub(crate) struct HostFiles<'h> {
    pub(crate) kernel: &'h dyn Kernel,
    pub(crate) heard: &'h ActivityLog,
    pub(crate) env: &'h BTreeMap<String, String>,
}

/// Checks a step's goals, or returns the cluster state that must be fetched first.
pub(crate) fn judge(files: &HostFiles<'_>, step: &Step, situation: Option<&Situation>) -> Answer {
    match (Judge::new(step), situation) {
        (Err(text), _) => Answer::Judged(Err(text)),
        (Ok(judge), None) => Answer::NeedLook(judge.look(), judge.elsewhere()),
        (Ok(judge), Some(situation)) => Answer::Judged(Ok(judge.judge(situation, files))),
    }
}

/// Returns a drill, or the list of drills to repeat.
pub(crate) fn drill(ask: &DrillAsk) -> Answer {
    Answer::Drill(drills::answer(ask).map(Box::new))
}

impl Files for HostFiles<'_> {
    fn kind(&self, path: &str) -> Option<FileKind> {
        match self.kernel.files().kind(&path::normal(b"/root", path)).ok()? {
            Kind::Directory => Some(FileKind::Directory),
            Kind::File(_) | Kind::Device(_) | Kind::Link(_) => Some(FileKind::File),
        }
    }

    fn read(&self, path: &str) -> Option<Vec<u8>> {
        self.kernel.files().read(&path::normal(b"/root", path)).ok()
    }

    fn snapshot_revision(&self, path: &str) -> Option<i64> {
        let file = self.read(path)?;
        let status = Db::open(file.into()).ok()?.snapshot_status().ok()?;
        Some(status.revision)
    }

    fn metadata(&self, path: &str) -> Option<Metadata> {
        let files = self.kernel.files();
        let node = files.node(&path::normal(b"/root", path)).ok()?;
        Some(Metadata {
            size_bytes: node.size(),
            owner: posix::name_of(files, node.owner),
            group: posix::group_name(files, node.owner.group),
            mode: node.mode & 0o7777,
        })
    }

    fn certificate(&self, path: &str) -> Option<Certificate> {
        let blocks = pki::pem::blocks(&self.read(path)?);
        let found = blocks.iter().find_map(|block| pki::Certificate::parse(&block.bytes).ok())?;
        let issuer = found.issuer_name().last("CN").to_string();
        Some(Certificate { subject: found.common_name, issuer, not_after_s: found.not_after_s })
    }

    fn wall_clock_s(&self) -> i64 {
        i64::try_from(self.kernel.wall_us() / 1_000_000).unwrap_or(i64::MAX)
    }

    fn env(&self, name: &str) -> Option<String> {
        self.env.get(name).cloned()
    }

    fn commands(&self) -> Vec<String> {
        self.kernel.alive().iter().map(|proc| proc.command()).collect()
    }

    fn ended(&self, since_us: Micros) -> Vec<(String, i32)> {
        self.heard.ended(since_us)
    }

    fn printed(&self, since_us: Micros) -> String {
        self.heard.printed(since_us)
    }

    fn watched(&self) -> Vec<(Vec<u8>, Vec<u8>)> {
        self.heard.watched()
    }

    fn events(&self, since_us: Micros) -> Vec<Vec<u8>> {
        self.heard.events(since_us)
    }
}
