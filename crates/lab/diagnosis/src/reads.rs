//! Explains why a read found nothing, or found other data than the user expected.

use primitives::Micros;
use timeline::facts::{Answer, Call, Request, Run, WriteKind};
use why::alarms::corruptions_of;
use why::keys::{
    KeyVersion, known_keys, may_be_outdated, tell_change, tell_last_change, tell_other_attempts,
};
use why::v2::tell_api_choice;

use crate::history::{self, History, Wanted};
use crate::machines::API_SERVER;
use crate::{Diagnosis, Probe, Sentence, fill, quote, say};

const CHANGES_TOLD_MAX: usize = 4;

/// The resources whose directory under `/registry` has another name.
const DIRECTORIES: [(&str, &str); 5] = [
    ("nodes", "minions"),
    ("services", "services/specs"),
    ("endpoints", "services/endpoints"),
    ("ingresses", "ingress"),
    ("replicationcontrollers", "controllers"),
];

/// Tells of a key that a read has just missed.
pub(crate) fn tell_near_miss(
    draft: &mut Diagnosis<'_, '_>,
    Wanted { key, is_prefix }: Wanted<'_>,
    time_us: Micros,
) -> bool {
    let keys = known_keys(draft.facts, time_us);
    let bare = |key: &[u8]| {
        String::from_utf8_lossy(key).trim_matches(['/', '*', '"', '\'']).to_lowercase()
    };

    let text = if key.ends_with(b"\n") || keys.iter().any(|it| it.strip_suffix(b"\n") == Some(key))
    {
        say(
            "A final newline is a part of a key. `echo` adds one, so encode keys with `echo -n KEY | base64`",
        )
    } else if let Some(longer) =
        keys.iter().find(|it| !is_prefix && it.starts_with(key) && it.len() > key.len())
    {
        fill(
            "No key is exactly `{0}`, but `{1}` begins with it. Only `--prefix` selects such keys",
            &[&quote(key), &quote(longer)],
        )
    } else if let Some(other) = keys.iter().find(|it| {
        !it.starts_with(key) && bare(it).starts_with(&bare(key)) && !bare(key).is_empty()
    }) {
        fill(
            "Keys are compared byte by byte, without wildcards, so `{0}` does not match `{1}`",
            &[&quote(key), &quote(other)],
        )
    } else if let Some(other) =
        keys.iter().find(|it| bare(key).len() > 2 && bare(it).contains(&bare(key)))
    {
        fill(
            "A key is matched from its first byte, so `{0}` does not match `{1}`. Give its whole beginning, with `--prefix`",
            &[&quote(key), &quote(other)],
        )
    } else {
        return false;
    };

    draft.conclude(text);
    true
}

/// Tells why a read found nothing, or found other data than was last written.
pub(crate) fn tell_result(draft: &mut Diagnosis<'_, '_>, run: &Run, call: &Call) {
    let Request::Range { key, is_one_key, .. } = &call.request else { return };
    let time_us = call.state.time_us;
    let wanted = Wanted { key: if *key == [0] { &[] } else { key }, is_prefix: !is_one_key };
    let history = History::new(draft.machines, call.member, wanted, time_us);
    let operands = draft.machines.program_of(run).map_or(&[][..], |it| it.run.operands());
    if history::tell_split(draft, call.member) {
        return;
    } else if !matches!(call.answer, Some(Answer::Ok { is_negative: true, .. })) {
        history.tell_loss(draft);
        return;
    } else if let [start, end] = operands {
        let range = start.as_bytes()..end.as_bytes();
        let keys = known_keys(draft.facts, time_us);
        return draft.conclude(match keys.iter().find(|it| !range.contains(*it)) {
            Some(key) => fill(
                "Two keys mean the range from `{0}` up to, but without, `{1}`, in byte order. It is empty, and `{2}` is outside it. `get \"\" --prefix` selects all keys",
                &[&quote(range.start), &quote(range.end), &quote(key)],
            ),
            None => say("No key is in that range"),
        });
    } else if history.tell_absence(draft)
        || history.all.is_empty() && tell_near_miss(draft, wanted, time_us)
    {
        return;
    }

    let v2_keys = describe_v2_keys(draft, key).filter(|_| wanted.is_prefix);
    let remark = v2_keys.or_else(|| describe_layout(draft, key));
    let last = history.all.last();
    match (last, remark) {
        (None, Some(text)) => draft.conclude(text),
        (None, _) if wanted.key.is_empty() => draft.conclude(say("No key is in that range")),
        // A filter, such as a limit on the revisions, has left the keys out.
        (Some(_), _) if wanted.is_prefix && !history.stored_keys().is_empty() => {}
        _ if may_be_outdated(draft.facts, last, time_us) => {
            draft.conclude(say("No key matched, and the record of writes does not reach back far enough to tell why"));
        }
        (Some(_), _) => draft.cannot_tell(fill(
            "`{0}` was written earlier, but not to the data that this member has now",
            &[&quote(key)],
        )),
        _ if !wanted.is_prefix && tell_other_attempts(draft, key, 0, time_us) => {
            if draft.out.check.is_some() {
                tell_api_choice(draft, run);
            }
        }
        _ => draft.conclude(wanted.describe_unwritten()),
    }
}

pub(crate) fn explain_key(draft: &mut Diagnosis<'_, '_>, key: &[u8]) {
    let name = quote(key);
    let leader = why::election::current_leader(draft.facts);
    draft.out.question = fill("What happened to `{0}`?", &[&name]);

    // The record goes on across a restore or an empty start, but the data does not.
    history::keep_to_cluster(draft, &draft.machines.facts.now, leader);
    let history =
        History::new(draft.machines, leader, Wanted { key, is_prefix: false }, Micros::MAX);
    let is_gone = history.stored_keys().is_empty();
    if history::tell_split(draft, leader) {
        return;
    } else if is_gone && history.tell_absence(draft) {
        draft.out.question = fill("Why is `{0}` gone?", &[&name]);
        tell_earlier_changes(draft, &history.kept());
        let since_us = history.all.last().map_or(0, KeyVersion::time_us);
        tell_other_attempts(draft, key, since_us, Micros::MAX);
        return draft.probe(Probe::KEY);
    }
    let changes = history.kept();
    if history.tell_loss(draft) && changes.is_empty() {
        return;
    }

    let is_outdated = may_be_outdated(draft.facts, changes.last(), Micros::MAX);
    if !is_outdated && !changes.is_empty() {
        draft.out.question = fill("Why does `{0}` have this value?", &[&name]);
    }
    draft.probe(Probe::KEY);

    let Some(last) = changes.last() else {
        if !tell_other_attempts(draft, key, 0, Micros::MAX) {
            if is_outdated {
                draft.cannot_tell(fill("`{0}` has not been written recently, and the record does not reach back further", &[&name]));
            } else {
                draft.conclude(fill("The lab has no record of a write to `{0}`", &[&name]));
            }
        }
        return;
    };

    tell_earlier_changes(draft, &changes);
    tell_last_change(draft, &changes);
    tell_other_attempts(draft, key, last.fact.state.time_us, Micros::MAX);

    // These could change the key, or what a member answers for it, without a further command.
    if last.change.version > 0 && last.change.lease != 0 {
        let id = format!("{:016x}", last.change.lease);
        draft.conclude(fill("It is attached to lease {0}, and is deleted when that ends", &[&id]));
        if why::election::current_leader(draft.facts).is_none() {
            draft.conclude(say(
                "Only a leader with a quorum lets a lease expire, and there is none now",
            ));
        }
    }
    for fault in corruptions_of(draft.facts, Some(key), Micros::MAX) {
        draft.blame(&[fault]);
        draft.conclude(say("So that member may answer with another value"));
        draft.probe(Probe::HASHES);
    }
    if is_outdated {
        draft.cannot_tell(say(
            "There have been too many writes since to tell whether one of them changed it",
        ));
    }
}

/// Tells the few changes before the last one.
fn tell_earlier_changes<'f>(draft: &mut Diagnosis<'_, 'f>, changes: &[KeyVersion<'f>]) {
    let earlier = changes.iter().rev().skip(1).filter(|it| it.fact.write.kind == WriteKind::Keys);
    earlier.take(CHANGES_TOLD_MAX - 1).for_each(|it| _ = tell_change(draft, *it));
}

/// A v2 key below a prefix.
fn describe_v2_keys(draft: &Diagnosis<'_, '_>, prefix: &[u8]) -> Option<Sentence> {
    let prefix = String::from_utf8_lossy(prefix);
    let mut writes = draft.facts.writes.iter().chain(&draft.facts.other_writes);
    writes.find_map(|it| match &it.write.kind {
        WriteKind::V2 { path }
            if path.trim_start_matches('/').starts_with(prefix.trim_start_matches(['/', '\0'])) =>
        {
            Some(fill(
                "`{0}` was written with the v2 API, whose keys the v3 API cannot see",
                &[&quote(path.as_bytes())],
            ))
        }
        _ => None,
    })
}

/// Where the API server keeps the objects that a key seems to mean.
fn describe_layout(draft: &Diagnosis<'_, '_>, key: &[u8]) -> Option<Sentence> {
    let server = draft.machines.iter().find_map(|it| it.service(API_SERVER))?;
    let prefix = crate::kubectl::root(server);
    let path = str::from_utf8(key).ok()?.strip_prefix("/registry/")?;
    let is_meant = |(resource, _): &&(&str, &str)| {
        path.split('/').next() == Some(*resource)
            && !DIRECTORIES.iter().any(|(_, dir)| path.starts_with(&format!("{dir}/")))
    };
    let prefix = quote(prefix.as_bytes());
    Some(match DIRECTORIES.iter().find(is_meant) {
        Some((resource, dir)) => {
            fill("The API server keeps {0} under `{1}/{2}/`", &[resource, &prefix, dir])
        }
        None => fill(
            "No key matched. An object's key is `{0}/PLURAL/NAMESPACE/NAME`, and a custom resource has its API group before the plural. Any shorter path needs `--prefix`",
            &[&prefix],
        ),
    })
}
