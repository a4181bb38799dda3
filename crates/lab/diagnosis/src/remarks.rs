//! Explains the results that surprise people although the command has succeeded. Each remark is a rule
//! of etcd, and is made only where the session is in the state in which that rule matters.

use timeline::facts::{Call, Facts, Fault, FaultKind, Request, Run, WriteKind};
use why::{access, keys};

use crate::history::Wanted;
use crate::machines::{Program, clients, encryption};
use crate::quota::{last_compaction_us, last_defrag_us};
use crate::{Diagnosis, Sentence, code, fill, quote, say};

pub(crate) fn tell(draft: &mut Diagnosis<'_, '_>, run: &Run, call: &Call) {
    let machines = draft.machines;
    let Some(program) = machines.program_of(run) else { return };
    draft.tell_tip(Some(program));

    match &call.request {
        _ if run.client.verb == "member list" => draft.tell_pending_edits("urls"),
        Request::Range { key, .. } if key.starts_with(b"/registry/") && has_found(call) => {
            draft.tell(encryption::describe_stored_secret(machines, key));
        }
        Request::Lease { is_write: false, .. } if keys::has_lease_ended(draft.facts, call) => {
            let reason = keys::tell_missing_lease(draft, call);
            draft.conclude_all(reason);
        }
        Request::Delete { key, is_one_key } if why::request::write_of(draft, call).is_none() => {
            let wanted = Wanted { key, is_prefix: !is_one_key };
            crate::reads::tell_near_miss(draft, wanted, call.state.time_us);
        }
        _ => {}
    }

    let remarks = [
        describe_format(run, call, program).filter(|_| draft.told.is_empty()),
        describe_lease(draft.facts, call),
        describe_extension(draft.facts, call),
        describe_operands(run, call, program),
        describe_reach(draft, run, call),
        describe_size(draft.facts, run, call),
        describe_list(draft, run, call),
        describe_access(draft.facts, run, call, program),
    ];
    draft.conclude_all(remarks.into_iter().flatten());
}

fn describe_format(run: &Run, call: &Call, program: Program<'_>) -> Option<Sentence> {
    let Request::Range { key, needs: timeline::facts::RangeNeeds::Values, .. } = &call.request
    else {
        return None;
    };
    (run.client.verb == "get" && has_found(call)).then_some(())?;
    if program.value("write-out") == "json" {
        return Some(say("JSON output has keys and values in base64"));
    }
    key.starts_with(b"/registry/").then_some(())?;
    Some(say(
        "The API server stores most built-in kinds as protobuf, which is binary. `kubectl get -o yaml` shows an object as text",
    ))
}

fn has_found(call: &Call) -> bool {
    matches!(call.answer, Some(timeline::facts::Answer::Ok { is_negative: false, .. }))
}

/// A put has detached a key from its lease.
fn describe_lease(facts: &Facts, call: &Call) -> Option<Sentence> {
    let Request::Range { key, is_one_key: true, revision: 0, .. } = &call.request else {
        return None;
    };
    let changes = keys::history(facts, key, call.state.time_us);
    let [.., before, last] = changes[..] else { return None };
    let [before, last] = [before.change, last.change];
    (before.lease != 0 && before.version > 0 && last.lease == 0 && last.version > 0).then(|| fill("The last put had neither `--lease` nor `--ignore-lease`, so it detached `{0}` from its lease", &[&quote(key)]))
}

/// The rules by which etcdctl reads its operands.
fn describe_operands(run: &Run, call: &Call, program: Program<'_>) -> Option<Sentence> {
    Some(match (&*run.client.verb, program.run.operands()) {
        ("get" | "del", [start, end]) if has_found(call) => fill(
            "Two keys mean the range from `{0}` up to, but without, `{1}`, in byte order",
            &[&code(start), &code(end)],
        ),
        ("get" | "del", [key])
            if program.value("prefix") == "true"
                && has_found(call)
                && !key.is_empty()
                && !key.ends_with('/') =>
        {
            fill(
                "A prefix is not a directory: it matches every key that begins with `{0}`, whatever follows",
                &[&code(key)],
            )
        }
        ("lease grant", [ttl]) if ttl.parse::<i64>().is_ok_and(|it| it < 2) => {
            say("etcd raises a TTL to at least one and a half election timeouts, in whole seconds")
        }
        ("member list" | "endpoint status", _)
            if program.value("write-out") == "json" && program.value("hex").is_empty() =>
        {
            say(
                "JSON shows IDs in decimal, and the other formats and etcdctl's arguments have them in hexadecimal",
            )
        }
        _ => return None,
    })
}

/// The command went to fewer members than the cluster has.
fn describe_reach(draft: &Diagnosis<'_, '_>, run: &Run, call: &Call) -> Option<Sentence> {
    let mut reached = Vec::from_iter(run.calls.iter().filter_map(|it| it.member));
    reached.sort_unstable();
    reached.dedup();
    let count = draft.facts.members[usize::from(call.member?)].peers.len();
    (why::request::needs_all_endpoints(run) && reached.len() < count).then(|| {
        fill(
            "`{0}` goes only to the endpoints that it is given, here {1}. With `--cluster` it goes to all {2} members",
            &[&run.client.verb, &draft.names(&reached), &count],
        )
    })
}

/// Something was deleted or compacted, and the file is as large as before.
fn describe_size(facts: &Facts, run: &Run, call: &Call) -> Option<Sentence> {
    ["endpoint status", "defrag", "compaction"].contains(&&*run.client.verb).then_some(())?;
    let is_replacement =
        |it: &&timeline::facts::WriteFact| it.write.changes.iter().any(|it| it.version != 1);
    let replaced_us = facts.writes.iter().rfind(is_replacement).map(|it| it.state.time_us);
    let compacted_us = last_compaction_us(facts);
    let defragmented_us = last_defrag_us(facts, call.member?);
    if replaced_us > compacted_us && run.client.verb != "compaction" {
        Some(say(
            "Deleted and overwritten values stay in the history, so the database shrinks only after `etcdctl compact` and then `etcdctl defrag`",
        ))
    } else {
        (compacted_us > defragmented_us).then(|| {
            say("A compaction frees pages inside the file, which shrinks only with `etcdctl defrag`")
        })
    }
}

/// The member list does not show who is running.
fn describe_list(draft: &Diagnosis<'_, '_>, run: &Run, call: &Call) -> Option<Sentence> {
    let facts = draft.facts;
    let peers = &facts.members[usize::from(call.member?)].peers;
    (run.client.verb == "member list" || run.client.verb == "member add").then_some(())?;
    if let Some(peer) = peers.iter().find(|it| !it.has_joined) {
        return Some(fill(
            "`member add` only changes the list. The member at {0} is `unstarted` until an etcd starts there, with no data and `--initial-cluster-state existing`",
            &[&quote(peer.urls.join(",").as_bytes())],
        ));
    }
    let is_running = |id| facts.now.members.iter().any(|it| it.id == id && it.process.is_alive());
    let down = Vec::from_iter(peers.iter().filter(|it| !is_running(it.id)).map(|it| &*it.name));
    (!down.is_empty()).then(|| {
        fill(
            "{0} is not running. `started` means only that a member has once joined, and it stays in the list until `etcdctl member remove`",
            &[&down.join(", ")],
        )
    })
}

/// A request for keys was allowed, although the user has set up permissions.
fn describe_access(
    facts: &Facts,
    run: &Run,
    call: &Call,
    program: Program<'_>,
) -> Option<Sentence> {
    matches!(call.request, Request::Range { .. } | Request::Put { .. } | Request::Delete { .. })
        .then_some(())?;
    facts.writes.iter().find(|it| matches!(it.write.kind, WriteKind::Password { .. }))?;
    if !access::is_auth_enabled(facts) {
        return Some(say("Users and roles have no effect until `etcdctl auth enable`"));
    }
    match access::login_name(run) {
        Some(user) => access::roles_of(facts, user).contains(&"root").then(|| {
            fill(
                "`{0}` has the role `root`, which may do everything, whatever its permissions are",
                &[&quote(user.as_bytes())],
            )
        }),
        None => clients::describe_identity(program),
    }
}

/// Tells why a watch has printed no event. Returns false if it may have had one.
pub(crate) fn tell_silent_watch(
    draft: &mut Diagnosis<'_, '_>,
    run: &Run,
    program: Program<'_>,
) -> bool {
    let [key] = program.run.operands() else { return false };
    let first_revision = program.value("rev").parse::<i64>().ok().filter(|it| *it > 0);
    let facts = draft.facts;
    let span = run.began_us..run.ended_us.unwrap_or(facts.now.time_us);
    let writes = facts.writes.iter().chain(&facts.other_writes);
    let writes = writes.filter(|it| {
        first_revision.map_or(span.contains(&it.state.time_us), |first| {
            it.write.revision >= first && it.state.time_us < span.end
        })
    });
    let mut below = writes
        .clone()
        .flat_map(|it| &it.write.changes)
        .filter(|it| it.key.starts_with(key.as_bytes()));
    let has_prefix = program.value("prefix") == "true";
    if first_revision.map_or(run.began_us, |_| 0) < facts.writes_complete_us
        || below.clone().any(|it| has_prefix || it.key == key.as_bytes())
    {
        return false;
    }

    draft.out.question =
        fill("Why did `{0}` give this answer?", &[&why::request::command_name(run)]);
    let text = match (below.next(), first_revision) {
        (Some(change), _) => fill(
            "The watch was for exactly `{0}`, so it did not show the change of `{1}`. That needs `--prefix`",
            &[&quote(key.as_bytes()), &quote(&change.key)],
        ),
        (None, Some(first)) => fill(
            "`{0}` has had no change at revision {1} or later",
            &[&quote(key.as_bytes()), &first],
        ),
        _ if writes.clone().any(|it| matches!(it.write.kind, WriteKind::V2 { .. })) => {
            say("The writes meanwhile used the v2 API, whose keys a v3 watch cannot see")
        }
        _ => fill(
            "`{0}` did not change while the watch ran. A watch prints no present value, and shows earlier changes only with `--rev`",
            &[&quote(key.as_bytes())],
        ),
    };
    let state = draft.state_at(span.end);
    draft.main_step(&state, text);
    true
}

/// Tells that `lock` or `elect` was waiting for its turn. Returns false if nothing shows that.
pub(crate) fn tell_held_lock(
    draft: &mut Diagnosis<'_, '_>,
    run: &Run,
    program: Program<'_>,
) -> bool {
    let ("lock" | "elect", [name, ..]) = (&*run.client.verb, program.run.operands()) else {
        return false;
    };
    let has_queued = run.calls.iter().any(|it| matches!(it.request, Request::Watch { .. }));
    let end_us = run.ended_us.unwrap_or(draft.facts.now.time_us);
    let [before, after] = [run.began_us, end_us].map(|us| keys::known_keys(draft.facts, us));
    let is_ahead = |it: &&[u8]| it.starts_with(format!("{name}/").as_bytes()) && after.contains(it);
    let Some(key) = before.into_iter().find(is_ahead).filter(|_| has_queued) else { return false };
    let Some(keys::KeyVersion { fact: write, change }) =
        keys::history(draft.facts, key, end_us).pop()
    else {
        return false;
    };

    let text = fill(
        "It waited for `{0}`, because the oldest key below `{1}/` holds the lock or leads",
        &[&quote(key), &code(name)],
    );
    let state = draft.state_at(end_us);
    draft.blame_step(&state, text, write.line());
    draft.conclude(match change.lease {
        0 => say("That key has no lease, so it stays until you delete it. Give the lock a prefix of its own"),
        _ => fill("That key stays until its owner releases it, or lease {0} ends", &[&format!("{:016x}", change.lease)]),
    });
    true
}

/// Blames the links whose round trip exceeds the election timeout, for a request that no other fault
/// accounts for.
pub(crate) fn tell_slow_links(draft: &mut Diagnosis<'_, '_>) {
    let is_slow = |it: &&Fault| {
        it.repair.is_none()
            && matches!(it.kind, FaultKind::Latency { latency_us, .. } if 2 * latency_us >= why::unavailable::ELECTION_TIMEOUT_US)
    };
    let faults = Vec::from_iter(draft.facts.faults.iter().filter(is_slow));
    if !draft.out.is_known && !faults.is_empty() {
        draft.out.summary.clear();
        draft.out.is_known = true;
        draft.blame(&faults);
        draft.conclude(say("A round trip takes a second or more. A request needs several, and a stable leader needs an `--election-timeout` of about ten"));
    }
}

/// A lease has been given its full TTL again.
fn describe_extension(facts: &Facts, call: &Call) -> Option<Sentence> {
    let lease = match &call.request {
        Request::Lease { lease, is_write: false, is_renewal: false }
            if !keys::has_lease_ended(facts, call) =>
        {
            *lease
        }
        Request::Range { key, .. } if has_found(call) => {
            keys::history(facts, key, call.state.time_us).last()?.change.lease
        }
        _ => return None,
    };
    let grant = facts.writes.iter().rfind(
        |it| matches!(it.write.kind, WriteKind::LeaseGrant { lease: own, .. } if own == lease),
    )?;
    facts.raft.iter().any(|it| why::election::is_win(it) && it.state.time_us > grant.state.time_us).then(|| say("A leader was elected after the lease was granted. Without lease checkpoints, each new leader starts all TTLs again"))
}
