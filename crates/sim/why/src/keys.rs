//! Explains the stored data: a key's history, leases, comparisons and compaction.

use primitives::Micros;
use timeline::facts::{
    Call, ClusterState, Comparison, ComparisonTarget, Facts, KeyChange, Request, WriteFact,
    WriteKind, WriteOrigin,
};

use crate::draft::{Draft, Probe};
use crate::model::{Model, SLOW_DISK_US, faults_between};
use crate::unavailable::can_connect;
use why_data::markup::quote;

use crate::{Sentence, fill, say};
use why_data::Mark;

/// One key's part of a write.
#[derive(Clone, Copy)]
pub struct KeyVersion<'f> {
    pub fact: &'f WriteFact,
    pub change: &'f KeyChange,
}

impl KeyVersion<'_> {
    /// False for a deletion.
    pub fn exists(&self) -> bool {
        self.change.version > 0
    }

    pub fn time_us(&self) -> Micros {
        self.fact.state.time_us
    }
}

/// The writes of the user's commands and of the members, before a time.
pub fn own_writes(facts: &Facts, before_us: Micros) -> impl DoubleEndedIterator<Item = &WriteFact> {
    facts.writes.iter().filter(move |it| it.state.time_us < before_us)
}

/// The same, and then those of other clients.
pub fn all_writes(facts: &Facts, before_us: Micros) -> impl DoubleEndedIterator<Item = &WriteFact> {
    facts.writes.iter().chain(&facts.other_writes).filter(move |it| it.state.time_us < before_us)
}

/// The recorded changes of a key before a time, the oldest first.
pub fn history<'f>(facts: &'f Facts, key: &[u8], before_us: Micros) -> Vec<KeyVersion<'f>> {
    let mut changes = Vec::from_iter(all_writes(facts, before_us).filter_map(|fact| {
        Some(KeyVersion { fact, change: fact.write.changes.iter().find(|it| it.key == key)? })
    }));
    changes.sort_by_key(|it| (it.time_us(), it.fact.write.index));
    changes
}

/// Whether a later change of the key could be missing from the record.
pub fn may_be_outdated(facts: &Facts, last: Option<&KeyVersion<'_>>, before_us: Micros) -> bool {
    let since_us = last.map_or(0, KeyVersion::time_us);
    let is_partial = |it: &WriteFact| it.write.has_more && it.state.time_us > since_us;
    since_us < facts.writes_complete_us || all_writes(facts, before_us).any(is_partial)
}

/// Other clients' writes are recorded without a state.
fn state_of(draft: &Draft<'_>, fact: &WriteFact) -> ClusterState {
    if fact.state.members.is_empty() {
        draft.state_at(fact.state.time_us)
    } else {
        fact.state.clone()
    }
}

/// Adds the step of a change, and returns its sentence.
pub fn tell_change<'f>(
    draft: &mut Draft<'f>,
    KeyVersion { fact, change }: KeyVersion<'f>,
) -> Sentence {
    let key = quote(&change.key);
    let revision = fact.write.revision;
    let is_plain = change.value.len() as u32 == change.value_bytes
        && !change.value.is_empty()
        && std::str::from_utf8(&change.value).is_ok_and(|it| !it.contains(char::is_control));
    let text = match fact.write.kind {
        WriteKind::LeaseRevoke { lease } => {
            tell_end_of_lease(draft, lease, fact);
            fill("`{0}` was deleted with its lease, at revision {1}", &[&key, &revision])
        }
        _ if change.version == 0 => fill("`{0}` was deleted at revision {1}", &[&key, &revision]),
        _ if is_plain => fill(
            "`{0}` was set to `{1}` at revision {2}",
            &[&key, &quote(&change.value), &revision],
        ),
        _ => fill(
            "`{0}` was set to a value of {1} bytes at revision {2}",
            &[&key, &change.value_bytes, &revision],
        ),
    };
    let state = state_of(draft, fact);
    let step = draft.step(&state, text.clone());
    if fact.origin == WriteOrigin::Other {
        step.detail(say("By a client other than your etcdctl, such as an API server"));
    } else if !fact.state.members.is_empty() {
        step.mark(Mark::Entry { member: fact.leader, index: fact.write.index, note: None });
    }
    step.typed(fact.line().filter(|_| fact.write.kind == WriteKind::Keys));
    text
}

fn tell_end_of_lease<'f>(draft: &mut Draft<'f>, lease: i64, end: &'f WriteFact) {
    let id = format!("{lease:016x}");
    let grant =
        own_writes(draft.facts, end.state.time_us).rev().find_map(|fact| match fact.write.kind {
            WriteKind::LeaseGrant { lease: own, ttl_s } if own == lease => Some((fact, ttl_s)),
            _ => None,
        });
    if let Some((grant, ttl_s)) = grant {
        let text = fill("Lease {0} was granted with a TTL of {1} s", &[&id, &ttl_s]);
        draft.step(&grant.state, text).typed(grant.line());
    }
    if end.origin == WriteOrigin::Expiry {
        if !tell_lost_renewals(draft, lease, end) {
            draft.blame_line(grant.and_then(|(grant, _)| grant.line()));
        }
        let text = fill("Lease {0} was not renewed within its TTL, and expired", &[&id]);
        let detail =
            fill("The leader, {0}, revoked it through the log", &[&draft.name(end.leader)]);
        draft.main_step(&end.state, text).detail(detail);
    } else {
        draft.blame_step(&end.state, fill("Lease {0} was revoked", &[&id]), end.line());
    }
    draft.probe(Probe::LEASE);
}

/// Blames the faults that kept a running `lease keep-alive` from renewing a lease.
fn tell_lost_renewals<'f>(draft: &mut Draft<'f>, lease: i64, end: &'f WriteFact) -> bool {
    let end_us = end.state.time_us;
    let is_renewal = |it: &&Call| matches!(it.request, Request::Lease { lease: own, is_renewal: true, .. } if own == lease);
    let runs = draft.facts.runs.iter().filter(|it| it.began_us < end_us);
    let renewals = runs.filter_map(|run| Some((run, run.calls.iter().find(is_renewal)?)));
    let Some((run, call, member)) =
        renewals.filter_map(|(run, call)| Some((run, call, call.member?))).next_back()
    else {
        return false;
    };
    // The client gives up once it has had no answer for a TTL, which is about when the lease expires.
    let mut faults = faults_between(draft.facts, end_us, end_us, SLOW_DISK_US);
    faults.retain(|it| run.ended_us.is_none_or(|ended_us| it.state.time_us < ended_us));
    let model = Model::new(draft.facts, &end.state, member, faults, end_us);
    let blamed =
        model.blame(&|it| !it.can_serve(member) || !can_connect(it, call)).unwrap_or_default();
    if !blamed.is_empty() {
        draft.blame(&blamed);
        draft.conclude(fill(
            "So the keep-alives, which went to {0}, no longer reached a leader",
            &[&draft.name(member)],
        ));
    }
    !blamed.is_empty()
}

/// Tells and blames the change that gave a key its state.
pub fn tell_last_change<'f>(draft: &mut Draft<'f>, changes: &[KeyVersion<'f>]) {
    let Some((last, earlier)) = changes.split_last() else { return };
    if let (WriteKind::LeaseRevoke { .. }, Some(put)) = (&last.fact.write.kind, earlier.last()) {
        draft.blame_line(put.fact.line());
        draft.conclude(fill("`{0}` was attached to a lease", &[&quote(&last.change.key)]));
    }
    draft.blame_line(last.fact.line());
    let text = tell_change(draft, *last);
    draft.conclude(text);
}

/// Tells of the latest put in a span that did not change the key, and of a v2 key with its name.
/// Returns whether there was either.
pub fn tell_other_attempts(
    draft: &mut Draft<'_>,
    key: &[u8],
    after_us: Micros,
    before_us: Micros,
) -> bool {
    let name = quote(key);
    let is_lost = |call: &&Call| {
        let is_own = matches!(&call.request, Request::Put { key: own, .. } if own == key);
        let is_committed = call.proposal.as_ref().is_some_and(|it| it.commit().is_some());
        is_own && !is_committed && (after_us..before_us).contains(&call.state.time_us)
    };

    let failed = draft.facts.runs.iter().filter(|run| run.code != Some(0));
    let lost = failed.rev().find_map(|run| Some((run, run.calls.iter().rfind(is_lost)?)));
    if let Some((run, call)) = lost {
        let text = if call.proposal.as_ref().is_some_and(|it| it.decided.is_none()) {
            fill("A put of `{0}` failed, and has not been committed", &[&name])
        } else {
            fill("A put of `{0}` failed, and will never be committed", &[&name])
        };
        draft.main_step(&call.state, text).typed(Some(&run.line));
    }

    let v2 = v2_write(draft.facts, key, before_us).filter(|_| after_us == 0);
    if let Some(fact) = v2 {
        let text =
            fill("`{0}` was written with the v2 API, whose keys the v3 API cannot see", &[&name]);
        draft.main_step(&fact.state, text).typed(fact.line());
        draft.probe(Probe::VERSION);
    }
    lost.is_some() || v2.is_some()
}

/// The latest write before a time of the v2 key with this name.
pub fn v2_write<'f>(facts: &'f Facts, key: &[u8], before_us: Micros) -> Option<&'f WriteFact> {
    let is_v2 = |it: &&WriteFact| matches!(&it.write.kind, WriteKind::V2 { path } if path.trim_start_matches('/').as_bytes() == key.strip_prefix(b"/").unwrap_or(key));
    all_writes(facts, before_us).rfind(is_v2)
}

/// The keys that exist at a time, as far as the record tells.
pub fn known_keys(facts: &Facts, time_us: Micros) -> Vec<&[u8]> {
    let mut writes = Vec::from_iter(all_writes(facts, time_us));
    writes.sort_by_key(|it| it.state.time_us);
    let mut keys: Vec<&[u8]> = Vec::new();
    for change in writes.into_iter().flat_map(|it| &it.write.changes) {
        keys.retain(|it| *it != change.key);
        keys.extend((change.version > 0).then_some(&change.key[..]));
    }
    keys
}

pub fn has_only_v3_keys(facts: &Facts) -> bool {
    !all_writes(facts, Micros::MAX).any(|it| matches!(it.write.kind, WriteKind::V2 { .. }))
        && !known_keys(facts, Micros::MAX).is_empty()
}

/// Returns whether the member lacked a committed change of the keys that were read.
pub fn tell_stale_read<'f>(draft: &mut Draft<'f>, call: &'f Call, revision: i64) -> bool {
    let (Request::Range { key, is_one_key, .. }, Some(member)) = (&call.request, call.member)
    else {
        return false;
    };
    let cluster_id = call.state.members[member].cluster_id;
    let missed = draft.facts.writes.iter().rev().find_map(|fact| {
        let is_peer = fact.state.members[fact.leader].cluster_id == cluster_id;
        let is_read =
            |it: &&KeyChange| if *is_one_key { it.key == *key } else { it.key.starts_with(key) };
        let is_missed =
            is_peer && fact.state.time_us < call.state.time_us && fact.write.revision > revision;
        Some(KeyVersion { fact, change: fact.write.changes.iter().find(is_read)? })
            .filter(|_| is_missed)
    });
    let Some(missed) = missed else { return false };

    let written_us = missed.fact.state.time_us;
    let faults = faults_between(draft.facts, written_us, call.state.time_us, 50_000);
    let mut model = Model::new(draft.facts, &missed.fact.state, member, faults, written_us);
    // A cut from the member to the leader does not keep entries from arriving.
    let leader = missed.fact.leader;
    model.is_write = true;
    let blamed = model.blame(&|it| {
        !it.is_responsive(member) || it.has_slow_disk(member) || it.is_cut((leader, member))
    });
    let blamed = blamed.or_else(|| model.blame(&|it| !it.can_serve(member)));
    draft.blame(&blamed.unwrap_or_default());

    let text = tell_change(draft, missed);
    draft.conclude(text);
    let text = fill("{0} had not applied that write", &[&draft.name(member)]);
    let mark =
        Mark::Entry { member, index: missed.fact.write.index, note: Some(say("not applied")) };
    draft.main_step(&call.state, text).mark(mark);
    draft.probe(Probe::REVISION);
    true
}

/// The name of a numeric target, the key's number and the wanted one. A missing key has only zeros.
fn numbers(
    target: &ComparisonTarget,
    key: Option<&KeyVersion<'_>>,
) -> Option<(&'static str, i64, i64)> {
    let own = |of: fn(&KeyVersion<'_>) -> i64| key.map_or(0, of);
    Some(match *target {
        ComparisonTarget::Version(wanted) => ("version", own(|it| it.change.version), wanted),
        ComparisonTarget::Create(wanted) => ("create", own(|it| it.change.create_revision), wanted),
        ComparisonTarget::Mod(wanted) => ("mod", own(|it| it.fact.write.revision), wanted),
        ComparisonTarget::Lease(wanted) => ("lease", own(|it| it.change.lease), wanted),
        ComparisonTarget::Value(_) | ComparisonTarget::Unknown => return None,
    })
}

/// `None` if the record does not tell.
fn holds(comparison: &Comparison, key: Option<&KeyVersion<'_>>) -> Option<bool> {
    let key = key.filter(|it| it.exists());
    let order = match (&comparison.target, key) {
        // The wanted value is shorter than the recorded beginning, so that decides.
        (ComparisonTarget::Value(wanted), Some(it)) => it.change.value.cmp(wanted),
        (ComparisonTarget::Value(_), None) => return Some(false),
        (target, _) => numbers(target, key).map(|(_, own, wanted)| own.cmp(&wanted))?,
    };
    Some(comparison.holds(order))
}

/// Tells the comparisons that failed, and blames the writes since each one last held.
pub fn tell_comparisons<'f>(draft: &mut Draft<'f>, call: &'f Call, comparisons: &[Comparison]) {
    let digest = call.proposal.as_ref().map(|it| it.digest);
    let mut count = 0;
    for comparison in comparisons {
        // The transaction's own failure branch may have written the key, but only after the
        // comparison.
        let mut changes = history(draft.facts, &comparison.key, call.answered_us);
        changes.retain(|it| Some(it.fact.write.digest) != digest);
        if count == 2
            || holds(comparison, changes.last()) != Some(false)
            || may_be_outdated(draft.facts, changes.last(), call.answered_us)
        {
            continue;
        }
        count += 1;

        // Each write since it last held is to blame. Only the first and the last get a step.
        let held = (0..changes.len())
            .rfind(|length| holds(comparison, changes[..*length].last()) == Some(true));
        let since = &changes[held.unwrap_or(changes.len().saturating_sub(1))..];
        for (at, change) in since.iter().enumerate() {
            draft.blame_line(change.fact.line().filter(|_| held.is_some()));
            if at == 0 || at + 1 == since.len() {
                let text = tell_change(draft, *change);
                draft.conclude(text);
            }
        }

        let last = changes.last().filter(|it| it.exists());
        let (target, wanted, actual) = match (&comparison.target, numbers(&comparison.target, last))
        {
            (_, Some((name, own, wanted))) => (name, wanted.to_string(), own.to_string()),
            (ComparisonTarget::Value(wanted), _) => {
                ("value", quote(wanted), last.map(|it| quote(&it.change.value)).unwrap_or_default())
            }
            _ => continue,
        };
        let operator = comparison.operator_text();
        let written = format!("{target}(\"{}\") {operator} \"{wanted}\"", quote(&comparison.key));
        let text = match last {
            Some(_) => fill("The comparison `{0}` failed: it was `{1}`", &[&written, &actual]),
            None => fill("The comparison `{0}` failed: the key did not exist", &[&written]),
        };

        let state = draft.state_at(call.answered_us);
        let is_ordered =
            target == "value" && last.is_some() && b"<>".contains(&comparison.operator);
        draft.main_step(&state, text).detail =
            is_ordered.then(|| say("Values are compared as bytes, and not as numbers"));
        if target == "value" && last.is_none() {
            draft.conclude(say("Every comparison of a missing key's value fails. `version(\"KEY\") = \"0\"` tests for a missing key"));
        }
    }

    if count == 0 {
        draft.cannot_tell(say("A comparison failed, but the lab cannot tell which"));
    }
    draft.probe(Probe::KEY);
}

pub fn tell_compaction<'f>(draft: &mut Draft<'f>, call: &Call) -> Option<Sentence> {
    let (wanted, lowest_fatal) = match call.request {
        Request::Range { revision, .. } | Request::Watch { revision } => (revision, revision + 1),
        Request::Compact { revision } => (revision, revision),
        _ => return None,
    };

    // A compaction keeps its own revision readable, but cannot be repeated for it.
    let fatal =
        own_writes(draft.facts, call.answered_us).filter_map(|fact| match fact.write.kind {
            WriteKind::Compaction { revision } if revision >= lowest_fatal => {
                Some((fact, revision))
            }
            _ => None,
        });
    let fatal = Vec::from_iter(fatal);
    for (at, (fact, revision)) in fatal.iter().enumerate() {
        draft.blame_line(fact.line());
        if at == 0 || at + 1 == fatal.len() {
            let text = fill("The history before revision {0} was compacted", &[revision]);
            let detail = say("By etcd's automatic compaction, or by another client");
            draft.main_step(&fact.state, text).detail(detail).typed(fact.line());
        }
    }

    draft.probe(Probe::REVISION);
    Some(match call.request {
        Request::Compact { .. } => {
            fill("So there was nothing left to compact up to revision {0}", &[&wanted])
        }
        _ => fill("So revision {0} no longer exists", &[&wanted]),
    })
}

pub fn has_lease_ended(facts: &Facts, call: &Call) -> bool {
    let Request::Lease { lease, .. } = call.request else { return false };
    own_writes(facts, call.answered_us).any(|it| it.write.kind == WriteKind::LeaseRevoke { lease })
}

pub fn tell_missing_lease(draft: &mut Draft<'_>, call: &Call) -> Option<Sentence> {
    let (Request::Put { lease, .. } | Request::Lease { lease, .. }) = call.request else {
        return None;
    };
    let mut writes = own_writes(draft.facts, call.answered_us);
    draft.probe(Probe::LEASE);
    Some(match writes.rfind(|it| it.write.kind == WriteKind::LeaseRevoke { lease }) {
        Some(end) => {
            tell_end_of_lease(draft, lease, end);
            say("So the lease no longer existed")
        }
        None => {
            fill("The lab has no record of a lease with the ID {0}", &[&format!("{lease:016x}")])
        }
    })
}
