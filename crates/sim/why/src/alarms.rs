//! Explains the alarms NOSPACE and CORRUPT, and a read of corrupted data.

use crate::diagnosis::{API_SERVER, Program, code};
use crate::draft::{Draft, Probe};
use crate::keys::history;
use crate::{Sentence, fill};
use primitives::Micros;
use timeline::facts::{
    Call, Facts, Fault, FaultKind, MemberIndex, Request, WriteFact, WriteKind, WriteOrigin,
};

/// The entry that raised an alarm that was still active at a time.
pub(crate) fn active_alarm(
    facts: &Facts,
    about_space: bool,
    time_us: Micros,
) -> Option<&WriteFact> {
    let mut raised = None;
    for fact in facts.writes.iter().filter(|it| it.state.time_us <= time_us) {
        match fact.write.kind {
            WriteKind::Alarm { is_about_space, is_raised } if is_about_space == about_space => {
                raised = raised.or(Some(fact)).filter(|_| is_raised);
            }
            _ => {}
        }
    }
    raised
}

pub(crate) fn tell_quota(draft: &mut Draft<'_>, time_us: Micros) -> Option<Sentence> {
    let alarm = active_alarm(draft.facts, true, time_us)?;
    draft.probe(Probe::Alarms);

    let mut step_text = fill("The NOSPACE alarm was raised", &[]);
    let mut raiser = alarm.line();
    if let WriteOrigin::Quota { member, line, size_bytes, quota_bytes } = &alarm.origin {
        // The lines that wrote at least a tenth of the database, if it was nearly full.
        let mut lines: Vec<(&WriteFact, u64)> = Vec::new();
        for fact in draft
            .facts
            .writes
            .iter()
            .filter(|it| it.state.time_us < alarm.state.time_us && it.line().is_some())
        {
            match lines.iter_mut().find(|(first, _)| first.line() == fact.line()) {
                Some((_, bytes)) => *bytes += u64::from(fact.write.size_bytes),
                None => lines.push((fact, fact.write.size_bytes.into())),
            }
        }
        let raising_bytes = draft
            .facts
            .runs
            .iter()
            .filter(|run| Some(&run.line) == line.as_ref())
            .flat_map(|run| &run.calls);
        let is_too_large = raising_bytes.into_iter().any(|it| matches!(it.request, Request::Put { size_bytes, .. } if u64::from(size_bytes) >= *quota_bytes));
        lines.retain(|(_, bytes)| !is_too_large && bytes * 10 >= *size_bytes);
        lines.iter().for_each(|(fact, _)| draft.blame_line(fact.line()));
        if let Some((fact, _)) = lines.iter().max_by_key(|(_, bytes)| *bytes) {
            draft
                .main_step(&fact.state, fill("Your writes filled the database", &[]))
                .typed(fact.line());
        }

        step_text = fill(
            "A write did not fit: the database of {0} had {1} of its quota of {2} bytes, so it raised the NOSPACE alarm",
            &[&draft.name(*member), size_bytes, quota_bytes],
        );
        raiser = line.as_ref();
    }

    draft.blame_line(raiser);
    draft.main_step(&alarm.state, step_text).typed(raiser);
    Some(fill("Until the alarm is disarmed, the cluster accepts only reads and deletes", &[]))
}

/// Tells which of the steps that end a NOSPACE alarm is missing: a compaction, a defragmentation of
/// each member, or the disarming.
pub(crate) fn tell_way_out(draft: &mut Draft<'_>, client: Option<Program<'_>>) {
    let facts = draft.facts;
    let Some(alarm) = active_alarm(facts, true, Micros::MAX) else { return };
    let running = MemberIndex::all().zip(&facts.now.members).filter(|it| it.1.process.is_alive());
    let members = Vec::from_iter(running.map(|it| it.0));

    // The alarm is a part of the replicated state, so neither a restart nor a larger quota ends it.
    let quota_now = members.iter().map(|at| facts.members[*at].quota_bytes).min();
    if let WriteOrigin::Quota { quota_bytes, .. } = alarm.origin
        && let Some(quota_now) = quota_now.filter(|it| *it > quota_bytes)
    {
        let text = fill(
            "The quota is {0} bytes now, but the alarm is stored, and stays until `etcdctl alarm disarm`",
            &[&quota_now],
        );
        draft.fixes.push(client.and_then(|it| it.ask_same_member("alarm disarm")));
        return draft.conclude(text);
    }

    let is_larger = |at: &MemberIndex| Some(facts.members[*at].quota_bytes) > quota_now;
    if let WriteOrigin::Quota { member, .. } = alarm.origin
        && !is_larger(&member)
        && members.iter().any(is_larger)
    {
        draft.conclude(fill(
            "{0} has a smaller `--quota-backend-bytes` than other members, and one member's alarm stops the writes of the whole cluster",
            &[&draft.name(member)],
        ));

        draft.fixes.push(None);
        return draft.conclude(fill(
            "Give it the same quota, restart it, and run `etcdctl alarm disarm`",
            &[],
        ));
    }

    draft.fixes.push(None);
    let mut changes =
        facts.writes.iter().chain(&facts.other_writes).flat_map(|it| &it.write.changes);
    if facts.writes_complete_us == 0 && changes.all(|it| it.version == 1) {
        return draft.conclude(fill(
            "No key was overwritten or deleted, so a compaction frees nothing. Raise `--quota-backend-bytes`, or delete keys, compact and defragment. Then run `etcdctl alarm disarm`",
            &[],
        ));
    }
    draft.conclude(describe_missing_step(draft, alarm, &members));
    let retention = members.first().and_then(|at| describe_retention(draft, *at));
    draft.conclude_all(retention);
}

/// A compaction frees pages, a defragmentation gives them back, and only then does disarming last.
fn describe_missing_step(
    draft: &Draft<'_>,
    alarm: &WriteFact,
    members: &[MemberIndex],
) -> Sentence {
    let facts = draft.facts;

    // The writes that filled the database have made any earlier work void, but a few small ones have not.
    let quota_bytes = members.iter().map(|at| facts.members[*at].quota_bytes).min();
    let is_put = |it: &&WriteFact| it.write.changes.iter().any(|it| it.version > 0);
    let mut puts = Vec::from_iter(facts.writes.iter().chain(&facts.other_writes).filter(is_put));
    puts.sort_by_key(|it| it.state.time_us);
    let mut later_bytes = 0;
    let filling = puts.iter().rfind(|it| {
        later_bytes += u64::from(it.write.size_bytes);
        Some(later_bytes * 20) >= quota_bytes
    });
    let filled_us = filling.or(puts.first()).map_or(0, |it| it.state.time_us);
    let compacted_us = last_compaction_us(facts).filter(|it| *it > filled_us);
    let (done, left): (Vec<MemberIndex>, Vec<MemberIndex>) = members
        .iter()
        .partition(|at| last_defrag_us(facts, **at) > compacted_us.or(Some(filled_us)));
    let has_deleted = facts.writes.iter().any(|it| {
        Some(it.state.time_us) > compacted_us.or(Some(filled_us))
            && it.write.changes.iter().any(|it| it.version == 0)
    });

    match compacted_us {
        None if !done.is_empty() => fill(
            "Your `defrag` had no compaction before it, and frees only what a compaction has removed. Discard the history with `etcdctl compact`, run `etcdctl defrag` on each member, and then `etcdctl alarm disarm`",
            &[],
        ),
        None if has_deleted => fill(
            "A delete frees nothing, because the old revisions stay in the history. Discard the history with `etcdctl compact`, run `etcdctl defrag` on each member, and then `etcdctl alarm disarm`",
            &[],
        ),
        None => fill(
            "Every old revision counts, of overwritten and deleted keys too. Discard the history with `etcdctl compact` and run `etcdctl defrag` on each member, or raise `--quota-backend-bytes`. Then run `etcdctl alarm disarm`",
            &[],
        ),
        Some(_) if done.is_empty() => fill(
            "The history was compacted, but no member was defragmented since. The quota counts the file, which shrinks only with `etcdctl defrag` on each member. Then run `etcdctl alarm disarm`",
            &[],
        ),
        Some(_) if !left.is_empty() => fill(
            "`defrag` works only on its endpoints, and has not reached {0}. Run it there too, and then `etcdctl alarm disarm`",
            &[&draft.names(&left)],
        ),
        Some(_)
            if Some(alarm.state.time_us)
                > done.iter().filter_map(|at| last_defrag_us(facts, *at)).max() =>
        {
            fill(
                "The alarm came after your compaction and `defrag`, so the present keys alone are too large. Delete some and repeat those steps, or raise `--quota-backend-bytes`",
                &[],
            )
        }
        Some(_) => fill(
            "You have compacted and defragmented, but neither ends the alarm. Run `etcdctl alarm disarm`",
            &[],
        ),
    }
}

/// Why a member has not compacted by itself.
fn describe_retention(draft: &Draft<'_>, member: MemberIndex) -> Option<Sentence> {
    let retention = draft.machines.member_program(member)?.value("auto-compaction-retention");
    if ["", "0"].contains(&retention) {
        // The API server compacts by itself.
        let has_api_server = draft.machines.iter().any(|it| it.service(API_SERVER).is_some());
        return (!has_api_server).then(|| fill("Without `--auto-compaction-retention`, etcd never compacts by itself, so the history fills it again", &[]));
    }
    last_compaction_us(draft.facts).is_none().then(|| {
        fill(
            "`--auto-compaction-retention` is `{0}`, and the database filled before the first automatic compaction",
            &[&code(retention)],
        )
    })
}

pub(crate) fn last_compaction_us(facts: &Facts) -> Option<Micros> {
    let is_compaction = |it: &&WriteFact| matches!(it.write.kind, WriteKind::Compaction { .. });
    facts.writes.iter().rfind(is_compaction).map(|it| it.state.time_us)
}

pub(crate) fn last_defrag_us(facts: &Facts, member: MemberIndex) -> Option<Micros> {
    let runs = facts.runs.iter().filter(|it| it.client.verb == "defrag" && it.code == Some(0));
    let mut own = runs.filter(|run| run.calls.iter().any(|it| it.member == Some(member)));
    own.next_back().map(|it| it.began_us)
}

pub(crate) fn tell_corruption(draft: &mut Draft<'_>, time_us: Micros) -> Option<Sentence> {
    let alarm = active_alarm(draft.facts, false, time_us)?;
    let is_cause = |it: &&Fault| {
        matches!(it.kind, FaultKind::Corruption { .. }) && it.state.time_us <= alarm.state.time_us
    };
    draft.blame(&Vec::from_iter(draft.facts.faults.iter().filter(is_cause)));
    draft.probe(Probe::Alarms);
    draft.main_step(
        &alarm.state,
        fill("The members' hashes differed, so the CORRUPT alarm was raised", &[]),
    );
    Some(fill("Until the alarm is disarmed, the cluster accepts no writes", &[]))
}

/// The corruptions before a time that changed a key, or any. `lab corrupt` changes the newest value.
pub(crate) fn corruptions_of<'f>(
    facts: &'f Facts,
    key: Option<&[u8]>,
    before_us: Micros,
) -> Vec<&'f Fault> {
    let written_us =
        key.map(|key| history(facts, key, before_us).last().map(|it| it.0.state.time_us));
    let has_changed_it = |fault: &&Fault| {
        let puts = facts
            .writes
            .iter()
            .chain(&facts.other_writes)
            .filter(|it| it.write.changes.iter().any(|it| it.version > 0));
        let newest_us =
            puts.map(|it| it.state.time_us).filter(|it| *it < fault.state.time_us).max();
        matches!(fault.kind, FaultKind::Corruption { .. })
            && fault.state.time_us < before_us
            && written_us.is_none_or(|it| it.is_some() && it == newest_us)
    };
    facts.faults.iter().filter(has_changed_it).collect()
}

/// Returns whether a read may have got a value that `lab corrupt` changed.
pub(crate) fn tell_corrupted_read(
    draft: &mut Draft<'_>,
    call: &Call,
    key: &[u8],
    is_one_key: bool,
) -> bool {
    let mut faults = corruptions_of(draft.facts, is_one_key.then_some(key), call.state.time_us);
    faults.retain(
        |it| matches!(it.kind, FaultKind::Corruption { member } if Some(member) == call.member),
    );
    if is_one_key && !faults.is_empty() {
        draft.blame(&faults);
        draft.probe(Probe::Hashes);
    }
    !faults.is_empty()
}

pub(crate) fn explain_alarm(draft: &mut Draft<'_>) {
    draft.out.question = fill("Why is there an alarm?", &[]);
    let now = &draft.facts.now;
    let results = [tell_corruption(draft, now.time_us), tell_quota(draft, now.time_us)];
    if results.iter().all(Option::is_none) {
        draft.out.question = fill("Is there an alarm?", &[]);
        draft.conclude(fill("The lab has no record of an active alarm", &[]));
    }
    results.into_iter().flatten().for_each(|result| _ = draft.main_step(now, result));
    tell_way_out(draft, None);
}
