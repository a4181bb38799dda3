//! Tells the history of the key or the range that a read asked for: it was deleted, was lost with the
//! member's earlier data, or is only in a restore that no member uses.

use std::collections::BTreeSet;

use primitives::Micros;
use timeline::facts::{ClusterState, MemberIndex, WriteFact};
use why::keys::{KeyVersion, may_be_outdated, tell_last_change};
use world_view::Contents;

use crate::machines::{Finding, Machines, Program, data, identity, restores};
use crate::{Diagnosis, Values, code, fill, quote, say};

/// The keys of one read.
#[derive(Clone, Copy)]
pub(crate) struct Wanted<'k> {
    pub(crate) key: &'k [u8],
    pub(crate) is_prefix: bool,
}

impl Wanted<'_> {
    pub(crate) fn has(self, key: &[u8]) -> bool {
        if self.is_prefix { key.starts_with(self.key) } else { key == self.key }
    }

    pub(crate) fn describe_unwritten(self) -> crate::Sentence {
        if self.is_prefix {
            fill(
                "The lab has no record of a write to a key that begins with `{0}`",
                &[&quote(self.key)],
            )
        } else {
            fill("The lab has no record of a write to `{0}`", &[&quote(self.key)])
        }
    }
}

pub(crate) struct History<'f, 'k> {
    wanted: Wanted<'k>,
    server: Option<Program<'f>>,
    /// All recorded changes before the read, the oldest first.
    pub(crate) all: Vec<KeyVersion<'f>>,
    /// `None` while the member still has the data that it was first given.
    replacement: Option<Replacement<'f>>,
}

/// A restore or an empty start, with which a member's present data began.
struct Replacement<'f> {
    finding: Finding,
    time_us: Micros,
    restored: Option<&'f Contents>,
}

impl<'f> Replacement<'f> {
    fn of(server: Program<'f>) -> Option<Replacement<'f>> {
        let time_us = data::origin(server).first.run.began_us;
        let empty =
            restores::explain_v2_backup(server).or_else(|| data::explain_empty_start(server));
        let (finding, restored) = match empty {
            Some(finding) => (finding, None),
            None => data::describe_restore(server).map(|(finding, it)| (finding, Some(it)))?,
        };
        Some(Replacement { finding, time_us, restored })
    }

    fn has_undone(&self, version: &KeyVersion<'_>) -> bool {
        version.time_us() < self.time_us
            && self.restored.is_none_or(|it| version.fact.write.revision > it.revision)
    }
}

/// Hides from the rest of an explanation the writes of the clusters beside a member's own.
pub(crate) fn keep_to_cluster(
    draft: &mut Diagnosis<'_, '_>,
    state: &ClusterState,
    member: Option<MemberIndex>,
) {
    let machines = draft.machines;
    let cluster_of = |at: MemberIndex| state.members.get(usize::from(at)).map(|it| it.cluster_id);
    let Some(own) = member.and_then(cluster_of).filter(|id| *id != 0) else { return };

    // A restore changes the cluster's id, and its snapshot may come from any cluster.
    let server = member.and_then(|at| machines.member_program(at));
    let began_us = server.and_then(Replacement::of).map_or(0, |it| it.time_us);
    let is_own = |it: &WriteFact| {
        it.cluster_id == own || cluster_of(it.leader) == Some(own) || it.state.time_us < began_us
    };
    if !machines.facts.writes.iter().chain(&machines.facts.other_writes).all(is_own) {
        draft.facts = machines.own_facts.get_or_init(|| {
            let mut facts = machines.facts.clone();
            facts.writes.retain(is_own);
            facts.other_writes.retain(is_own);
            facts
        });
    }
}

/// A member that is in the wrong cluster, or has other data than its peers, explains any answer.
pub(crate) fn tell_split(draft: &mut Diagnosis<'_, '_>, member: Option<MemberIndex>) -> bool {
    let all = draft.machines;
    let Some(member) = member else { return false };
    draft.tell(identity::explain_split(all, member))
        || draft.tell(all.member_program(member).and_then(restores::explain_divergence))
}

impl<'f, 'k> History<'f, 'k> {
    pub(crate) fn new(
        machines: &'f Machines<'f>,
        member: Option<MemberIndex>,
        wanted: Wanted<'k>,
        before_us: Micros,
    ) -> History<'f, 'k> {
        let facts = machines.own_facts.get().unwrap_or(machines.facts);
        let writes = facts.writes.iter().chain(&machines.object_writes).chain(&facts.other_writes);
        let writes = writes.filter(|it| it.state.time_us < before_us);
        let versions = writes.flat_map(|fact| {
            fact.write.changes.iter().map(move |change| KeyVersion { fact, change })
        });
        // The world and the API servers may all have recorded a write, and the first record says most.
        let mut seen = BTreeSet::new();
        let is_new = |it: &KeyVersion<'f>| {
            seen.insert((&it.change.key, it.fact.write.revision, it.exists()))
        };
        let mut all =
            Vec::from_iter(versions.filter(|it| wanted.has(&it.change.key)).filter(is_new));
        all.sort_by_key(|it| (it.time_us(), it.fact.write.index));

        let server = member.and_then(|at| machines.member_program(at));
        History { wanted, server, all, replacement: server.and_then(Replacement::of) }
    }

    fn is_undone(&self, version: &KeyVersion<'_>) -> bool {
        self.replacement.as_ref().is_some_and(|it| it.has_undone(version))
    }

    /// The changes that the member's present data has.
    pub(crate) fn kept(&self) -> Vec<KeyVersion<'f>> {
        self.all.iter().filter(|it| !self.is_undone(it)).copied().collect()
    }

    /// The wanted keys that the member has, as far as the record tells.
    pub(crate) fn stored_keys(&self) -> BTreeSet<&'f [u8]> {
        let replacement = self.replacement.as_ref();
        let restored = replacement.and_then(|it| Some((it.time_us, &it.restored?.keys)));
        let initial = restored.iter().flat_map(|(_, keys)| *keys).map(Vec::as_slice);
        let mut keys = BTreeSet::from_iter(initial.filter(|it| self.wanted.has(it)));
        for version in self.kept() {
            match restored {
                Some((time_us, _)) if version.time_us() < time_us => {}
                _ if version.exists() => _ = keys.insert(&version.change.key),
                _ => _ = keys.remove(&*version.change.key),
            }
        }
        keys
    }

    /// Tells that the result differs from the last writes, because the member's data was replaced.
    /// Returns whether it does.
    pub(crate) fn tell_loss(&self, draft: &mut Diagnosis<'_, 'f>) -> bool {
        let Some(replacement) = &self.replacement else { return false };
        let stored = self.stored_keys();
        let mut seen = BTreeSet::new();
        let mut latest = self.all.iter().rev().filter(|it| seen.insert(&it.change.key));
        let shows = |it: &&KeyVersion<'_>| it.exists() || stored.contains(&*it.change.key);
        let Some(lost) = latest.find(|it| replacement.has_undone(it) && shows(it)) else {
            return false;
        };

        draft.tell([replacement.finding.clone()]);
        let values: Values<'_> = &[&quote(&lost.change.key), &lost.fact.write.revision];
        draft.conclude(match replacement.restored {
            Some(_) => fill("The restore undid the change of `{0}` at revision {1}", values),
            None => fill(
                "`{0}` was written earlier, but not to the data that this member has now",
                &values[..1],
            ),
        });
        true
    }

    /// Tells why a read has found none of the keys, if they are known to have existed. Returns
    /// whether they are.
    pub(crate) fn tell_absence(&self, draft: &mut Diagnosis<'_, 'f>) -> bool {
        if self.tell_loss(draft) {
            return true;
        }
        let deletion = self.all.last().filter(|it| !it.exists());
        let is_outdated = !self.wanted.key.starts_with(b"/registry/")
            && may_be_outdated(draft.facts, deletion, Micros::MAX);
        let deletion = deletion.filter(|_| !is_outdated);
        if let Some(deletion) = deletion {
            self.tell_deletion(draft, deletion);
        }

        // An empty start would have been enough by itself, and its finding names any unused restore.
        let unused =
            self.server.and_then(|it| Some((it, data::unused_restore(it, Some(self.wanted))?)));
        let has_existed = deletion.is_some() || unused.is_some();
        let empty = self.replacement.as_ref().filter(|it| it.restored.is_none() && has_existed);
        match (empty.filter(|it| deletion.is_none_or(|own| own.time_us() < it.time_us)), unused) {
            (Some(empty), _) => {
                draft.plan().skips_retry |= unused.is_none();
                draft.tell([empty.finding.clone()]);
            }
            // A restore from before the deletion was no attempt to bring the key back.
            (_, Some((_, unused)))
                if deletion.is_some_and(|it| unused.restore.run.began_us < it.time_us()) =>
            {
                draft.conclude(unused.describe_place());
            }
            (_, Some((server, unused))) => _ = draft.tell(unused.explain(server)),
            _ => {}
        }
        has_existed
    }

    fn tell_deletion(&self, draft: &mut Diagnosis<'_, 'f>, deletion: &KeyVersion<'f>) {
        let own = self.all.iter().filter(|it| it.change.key == deletion.change.key);
        let own = Vec::from_iter(own.copied());
        tell_last_change(draft, &own);

        let is_restored =
            |it: &&Replacement<'_>| it.restored.is_some() && deletion.time_us() < it.time_us;
        if self.replacement.as_ref().filter(is_restored).is_none_or(|it| it.has_undone(deletion)) {
            return;
        }
        draft.conclude(say("The restored snapshot was saved after that deletion"));
        let life =
            own.iter().rfind(|it| it.exists()).map_or(0, KeyVersion::time_us)..deletion.time_us();
        let has_it =
            |it: &Program<'_>| it.has_succeeded("snapshot save") && life.contains(&it.run.began_us);
        if let Some(save) = draft.machines.runs().filter(has_it).max_by_key(|it| it.run.began_us) {
            let path = code(&save.run.operands().join(" "));
            draft
                .conclude(fill("`{0}` on {1} was saved before it", &[&path, &save.machine.name()]));
        }
    }
}
