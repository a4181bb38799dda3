//! Answers the queries of crate `timeline`. They only read, so they never change a run.

use member::DiskFile;
use member::history::inside::{Disk, File};
use timeline::Query;

use crate::World;
use crate::disk::CrashEffect;

impl World {
    /// The encoded answer to an encoded [`Query`]. Empty if the query is malformed or is not
    /// for the world.
    #[cold]
    pub fn ask_timeline(&self, question: &[u8]) -> Vec<u8> {
        match primitives::decode(question) {
            Ok(Query::Overview(query)) => self.query_overview(query),
            Ok(Query::Metrics(range)) => primitives::encode(&self.metrics.query_range(range)),
            Ok(Query::Sequence(query)) => primitives::encode(&self.sequence(&query)),
            Ok(Query::Facts { since_us }) => self.encode_facts(since_us, self.now(), Vec::new()),
            Ok(Query::Diagnosis) => self.encode_diagnosis(Vec::new()),
            Ok(Query::Events) => {
                primitives::encode(&self.log.sentences(crate::view::LOG_LINES_MAX))
            }
            Ok(Query::Membership) => self.encode_membership_report(),
            Ok(Query::History(_) | Query::Inside(_) | Query::Requests(_)) | Err(_) => Vec::new(),
        }
    }

    /// The answer to [`Query::Diagnosis`], with the machines' inspections.
    #[cold]
    pub fn encode_diagnosis(&self, inspections: Vec<Vec<u8>>) -> Vec<u8> {
        self.encode_facts(0, self.now(), inspections)
    }

    /// Each living lease, with the time since its grant or last renewal.
    pub fn lease_ages_us(&self) -> Vec<(i64, u64)> {
        let renewals = self.recorder.renewals_us.iter();
        renewals.map(|(lease, time_us)| (*lease, self.now().saturating_sub(*time_us))).collect()
    }

    /// Appends a member's disk to the encoding of its memory, which makes an encoded
    /// `inside::Report`. Call [`World::catch_up`] first.
    #[cold]
    pub fn complete_inside_report(&self, actor: Option<u16>, mut memory: Vec<u8>) -> Vec<u8> {
        let mut disk = Disk::default();
        if let Some(slot) = actor.map(|actor| &self.members[usize::from(actor)]) {
            let files = slot.disk.files_of_member(&slot.config);
            disk = member::read_disk(&files);
            disk.member.clone_from(&slot.name);
            disk.is_paused = slot.process == crate::Process::Paused;
            for DiskFile { path, bytes } in files {
                let is_damaged = slot.disk.has_flipped_bit(&path);
                disk.files.push(File { path, size_bytes: bytes.len() as u64, is_damaged });
            }
            if slot.process.is_alive() && slot.disk.is_syncing() {
                let mut durable = slot.disk.clone();
                durable.crash(&CrashEffect::default());
                disk.wal.synced_index = member::read_disk(&durable.contents()).wal.last_index;
            }
        }
        disk.time_us = self.now();
        memory.extend(disk.encode());
        memory
    }
}
