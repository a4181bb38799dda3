//! Explains why a read found nothing, or found other data than the user expected.

use primitives::Micros;
use timeline::facts::{Call, Run, WriteKind};

use crate::diagnosis::{API_SERVER, restores};
use crate::draft::{Draft, quote};
use crate::keys::{
    history, known_keys, may_be_outdated, tell_last_change, tell_other_attempts, tell_other_data,
    tell_undone,
};
use crate::v2::tell_api_choice;
use crate::{Sentence, fill};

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
    draft: &mut Draft<'_>,
    (key, is_one_key): (&[u8], bool),
    time_us: Micros,
) -> bool {
    let keys = known_keys(draft.facts, time_us);
    let bare = |key: &[u8]| {
        String::from_utf8_lossy(key).trim_matches(['/', '*', '"', '\'']).to_lowercase()
    };

    let text = if key.ends_with(b"\n") || keys.iter().any(|it| it.strip_suffix(b"\n") == Some(key))
    {
        fill(
            "A final newline is a part of a key. `echo` adds one, so encode keys with `echo -n KEY | base64`",
            &[],
        )
    } else if let Some(longer) =
        keys.iter().find(|it| is_one_key && it.starts_with(key) && it.len() > key.len())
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

/// Tells why a read found nothing, or found data that a restore has changed or has not changed.
pub(crate) fn tell_result(
    draft: &mut Draft<'_>,
    run: &Run,
    call: &Call,
    (key, is_one_key): (&[u8], bool),
    is_empty: bool,
) {
    let time_us = call.state.time_us;
    let is_wanted =
        |it: &str| if is_one_key { it.as_bytes() == key } else { it.as_bytes().starts_with(key) };
    let mut changes = history(draft.facts, key, time_us);

    let machines = draft.machines.clone();
    let server = call.member.and_then(|at| machines.member_program(at));
    if draft.tell(Vec::from_iter(server.and_then(restores::explain_divergence))) {
        return;
    }

    if !is_empty {
        if !tell_undone(draft, call.member, &mut changes) {
            draft.tell(server.map(crate::servers::standing_faults).unwrap_or_default());
        }
        return;
    } else if tell_other_data(draft, call.member, &is_wanted)
        || tell_undone(draft, call.member, &mut changes)
    {
        return;
    }

    // The read found nothing. For a prefix, the key that was last written below it stands for all.
    if let Some([start, end]) = machines.program_of(run).map(|it| it.run.operands()) {
        let range = start.as_bytes()..end.as_bytes();
        let keys = known_keys(draft.facts, time_us);
        return draft.conclude(match keys.iter().find(|it| !range.contains(*it)) {
            Some(key) => fill(
                "Two keys mean the range from `{0}` up to, but without, `{1}`, in byte order. It is empty, and `{2}` is outside it. `get \"\" --prefix` selects all keys",
                &[&quote(range.start), &quote(range.end), &quote(key)],
            ),
            None => fill("No key is in that range", &[]),
        });
    } else if !is_one_key {
        let writes = draft.facts.writes.iter().filter(|it| it.state.time_us < time_us);
        let last = writes.flat_map(|it| &it.write.changes).rfind(|it| it.key.starts_with(key));
        changes = last.map(|it| history(draft.facts, &it.key, time_us)).unwrap_or_default();
        if tell_undone(draft, call.member, &mut changes) {
            return;
        }
    }

    if changes.is_empty() {
        if tell_near_miss(draft, (key, is_one_key), time_us) {
            return;
        }
        let v2_keys = describe_v2_keys(draft, key).filter(|_| !is_one_key);
        if let Some(text) = v2_keys.or_else(|| describe_layout(draft, key)) {
            return draft.conclude(text);
        }
    }

    match changes.last() {
        None if key == [0] => draft.conclude(fill("No key is in that range", &[])),
        None if !is_one_key && !may_be_outdated(draft.facts, None, time_us) => {
            draft.conclude(fill(
                "The lab has no record of a write to a key that begins with `{0}`",
                &[&quote(key)],
            ));
        }
        Some((_, change)) if !is_one_key && change.version > 0 => {}
        last if may_be_outdated(draft.facts, last, time_us) => {
            draft.conclude(fill("No key matched, and the record of writes does not reach back far enough to tell why", &[]));
        }
        Some((_, change)) if change.version == 0 => tell_last_change(draft, &changes),
        Some(_) => draft.cannot_tell(fill(
            "`{0}` was written earlier, but not to the data that this member has now",
            &[&quote(key)],
        )),
        None if tell_other_attempts(draft, key, 0, time_us) => {
            if draft.out.check.is_some() {
                tell_api_choice(draft, run);
            }
        }
        None => draft.conclude(fill("The lab has no record of a write to `{0}`", &[&quote(key)])),
    }
}

/// A v2 key below a prefix.
fn describe_v2_keys(draft: &Draft<'_>, prefix: &[u8]) -> Option<Sentence> {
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
fn describe_layout(draft: &Draft<'_>, key: &[u8]) -> Option<Sentence> {
    let server = draft.machines.iter().find_map(|it| it.service(API_SERVER))?;
    let prefix =
        Some(server.value("etcd-prefix")).filter(|it| !it.is_empty()).unwrap_or("/registry");
    let path = str::from_utf8(key).ok()?.strip_prefix("/registry/")?;
    let is_meant = |it: &&(&str, &str)| {
        path.split('/').next() == Some(it.0)
            && !DIRECTORIES.iter().any(|it| path.starts_with(&format!("{}/", it.1)))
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
