//! Explains the alarms NOSPACE and CORRUPT, and a read of corrupted data.

use crate::draft::{Draft, Probe};
use crate::keys::{all_writes, history, own_writes};
use crate::{Sentence, fill, say};
use primitives::Micros;
use timeline::facts::{Call, Facts, Fault, FaultKind, Request, WriteFact, WriteKind, WriteOrigin};

/// The entry that raised an alarm that was still active at a time.
pub fn active_alarm(facts: &Facts, about_space: bool, time_us: Micros) -> Option<&WriteFact> {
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

pub fn tell_quota(draft: &mut Draft<'_>, time_us: Micros) -> Option<Sentence> {
    let alarm = active_alarm(draft.facts, true, time_us)?;
    draft.probe(Probe::ALARMS);

    let mut step_text = say("The NOSPACE alarm was raised");
    let mut raiser = alarm.line();
    if let WriteOrigin::Quota { member, line, size_bytes, quota_bytes } = &alarm.origin {
        // The lines that wrote at least a tenth of the database, if it was nearly full.
        let mut lines: Vec<(&WriteFact, u64)> = Vec::new();
        for fact in own_writes(draft.facts, alarm.state.time_us).filter(|it| it.line().is_some()) {
            match lines.iter_mut().find(|(first, _)| first.line() == fact.line()) {
                Some((_, bytes)) => *bytes += u64::from(fact.write.size_bytes),
                None => lines.push((fact, fact.write.size_bytes.into())),
            }
        }
        let runs = draft.facts.runs.iter().filter(|run| Some(&run.line) == line.as_ref());
        let is_too_large = runs.flat_map(|run| &run.calls).any(|it| matches!(it.request, Request::Put { size_bytes, .. } if u64::from(size_bytes) >= *quota_bytes));
        lines.retain(|(_, bytes)| !is_too_large && bytes * 10 >= *size_bytes);
        lines.iter().for_each(|(fact, _)| draft.blame_line(fact.line()));
        if let Some((fact, _)) = lines.iter().max_by_key(|(_, bytes)| *bytes) {
            draft.main_step(&fact.state, say("Your writes filled the database")).typed(fact.line());
        }

        step_text = fill(
            "A write did not fit: the database of {0} had {1} of its quota of {2} bytes, so it raised the NOSPACE alarm",
            &[&draft.name(*member), size_bytes, quota_bytes],
        );
        raiser = line.as_ref();
    }

    draft.blame_step(&alarm.state, step_text, raiser);
    Some(say("Until the alarm is disarmed, the cluster accepts only reads and deletes"))
}

pub fn tell_corruption(draft: &mut Draft<'_>, time_us: Micros) -> Option<Sentence> {
    let alarm = active_alarm(draft.facts, false, time_us)?;
    let is_cause = |it: &&Fault| {
        matches!(it.kind, FaultKind::Corruption { .. }) && it.state.time_us <= alarm.state.time_us
    };
    draft.blame(&Vec::from_iter(draft.facts.faults.iter().filter(is_cause)));
    draft.probe(Probe::ALARMS);
    draft.main_step(
        &alarm.state,
        say("The members' hashes differed, so the CORRUPT alarm was raised"),
    );
    Some(say("Until the alarm is disarmed, the cluster accepts no writes"))
}

/// The corruptions before a time that changed a key, or any. `lab corrupt` changes the newest value.
pub fn corruptions_of<'f>(
    facts: &'f Facts,
    key: Option<&[u8]>,
    before_us: Micros,
) -> Vec<&'f Fault> {
    let written_us =
        key.map(|key| history(facts, key, before_us).last().map(|it| it.fact.state.time_us));
    let has_changed_it = |fault: &&Fault| {
        let is_put = |it: &&WriteFact| it.write.changes.iter().any(|it| it.version > 0);
        let puts = all_writes(facts, fault.state.time_us).filter(is_put);
        let newest_us = puts.map(|it| it.state.time_us).max();
        matches!(fault.kind, FaultKind::Corruption { .. })
            && fault.state.time_us < before_us
            && written_us.is_none_or(|it| it.is_some() && it == newest_us)
    };
    facts.faults.iter().filter(has_changed_it).collect()
}

/// Returns whether a read may have got a value that `lab corrupt` changed.
pub fn tell_corrupted_read(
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
        draft.probe(Probe::HASHES);
    }
    !faults.is_empty()
}
