//! Explains a command that etcdctl itself or a member has refused.

use crate::diagnosis::{Machines, Program, clients, code, peers};
use crate::draft::{Draft, Probe};
use crate::request::{command_name, member_name, tell_sending};
use crate::v2::tell_api_choice;
use crate::{
    MemberState, ProcessState, Sentence, Tone, access, command, fill, keys, markup, membership,
};
use timeline::facts::{Call, ErrorKind, MemberIndex, Request, Run};

/// A part of an error, the flag that sets its limit, and that flag's default.
const LIMITS: [(&str, &str, &str); 3] = [
    ("request is too large", "--max-request-bytes", "1.5 MiB"),
    ("received message larger", "--max-request-bytes", "1.5 MiB"),
    ("too many operations", "--max-txn-ops", "128"),
];

pub(crate) fn explain_refusal<'f>(
    draft: &mut Draft<'f>,
    run: &'f Run,
    call: &'f Call,
    kind: ErrorKind,
    error: &str,
) {
    let name = member_name(draft, call);
    let time_us = call.answered_us;

    let reason = match kind {
        ErrorKind::Compacted => keys::tell_compaction(draft, call),
        ErrorKind::FutureRevision => {
            draft.probe(Probe::Revision);
            Some(match call.request {
                Request::Range { revision, .. } | Request::Compact { revision } => {
                    fill("The store of {0} had not reached revision {1} yet", &[&name, &revision])
                }
                _ => fill("The store of {0} had not reached that revision", &[&name]),
            })
        }
        ErrorKind::LeaseNotFound => keys::tell_missing_lease(draft, call),
        ErrorKind::NoSpace => crate::alarms::tell_quota(draft, time_us),
        ErrorKind::Corrupt => crate::alarms::tell_corruption(draft, time_us),
        ErrorKind::UserEmpty | ErrorKind::WrongPassword | ErrorKind::PermissionDenied => {
            access::tell_denial(draft, run, call, kind)
        }
        ErrorKind::UnhealthyCluster | ErrorKind::NotEnoughStarted => {
            membership::tell_unsafe_change(draft, call, kind)
        }
        ErrorKind::TooManyLearners | ErrorKind::NotForLearner => {
            membership::tell_learners(draft, call, kind)
        }
        ErrorKind::LearnerNotReady => membership::tell_lagging_learner(draft, call),
        ErrorKind::MemberNotFound => Some(membership::describe_unknown_id(draft, call)),
        _ => None,
    };

    tell_sending(draft, run, call);
    let state = draft.state_at(time_us);
    let error = markup::escape(error);
    let step = match reason {
        Some(reason) => draft.main_step(&state, reason).detail(fill("The error: `{0}`", &[&error])),
        None => draft.main_step(&state, fill("{0} refused the request: `{1}`", &[&name, &error])),
    };
    step.client(run, call, Tone::Refused);
}

/// Adds what the user can do about the error.
pub(crate) fn tell_remedy(
    draft: &mut Draft<'_>,
    run: &Run,
    call: &Call,
    kind: ErrorKind,
    error: &str,
) {
    let machines = draft.machines.clone();
    let program = machines.program_of(run);
    let is_v2_addition = |it: &Run| {
        it.client.uses_v2
            && ["user add", "role add"].contains(&&*it.client.verb)
            && it.code == Some(0)
    };
    if (error.contains("name not found") || kind == ErrorKind::WrongPassword)
        && draft.facts.runs.iter().any(is_v2_addition)
    {
        draft.conclude(fill(
            "You have added users or roles with the v2 API, and v3 has its own",
            &[],
        ));
    }

    // A member that this one does not know may be in another cluster.
    let is_stranger = kind == ErrorKind::MemberNotFound || run.client.verb == "move-leader";
    if let Some(member) = call.member.filter(|_| is_stranger) {
        let findings = crate::diagnosis::identity::explain_split(&machines, member);
        draft.tell(findings.into_iter().map(|it| it.with_fix(None)).collect());
    }
    if let Some(rule) = describe_rule(&machines, program, kind, error) {
        return draft.conclude(rule);
    }
    match (kind, call.member) {
        (ErrorKind::NoSpace, _) => crate::alarms::tell_way_out(draft, program),
        (ErrorKind::FutureRevision, _) => draft.conclude_all(describe_revision(draft, call)),
        (ErrorKind::UnhealthyCluster | ErrorKind::NotEnoughStarted, Some(member)) => {
            tell_absent_peers(draft, run, call, member)
        }
        (ErrorKind::NotForLearner, _) => draft.conclude(fill(
            "Ask a voter, or make this member one with `etcdctl member promote`",
            &[],
        )),
        (ErrorKind::PermissionDenied, _) => {
            draft.conclude_all(access::describe_permissions(draft.facts, run, call))
        }
        (ErrorKind::MemberNotFound, _) => {}
        // The console's tip is general, so it is only for an error whose cause is not known.
        _ if draft.out.causes.is_empty() || kind == ErrorKind::UserEmpty => {
            draft.tell_tip(program);
        }
        _ => {}
    }
}

/// The rule of etcd behind an error, where the error does not say it.
fn describe_rule(
    machines: &Machines<'_>,
    program: Option<Program<'_>>,
    kind: ErrorKind,
    error: &str,
) -> Option<Sentence> {
    let has_setting = |name| program.is_some_and(|it| !it.value(name).is_empty());
    if error.contains("user name not found") || kind == ErrorKind::PermissionDenied {
        return clients::describe_identity(program?);
    }

    Some(match kind {
        ErrorKind::UserEmpty if has_setting("user") => fill(
            "The client logs in only if both the name and the password in `--user` are not empty, so the user needs a password",
            &[],
        ),
        ErrorKind::UserEmpty if has_setting("cert") => fill(
            "A certificate names the user only if it has a common name and the member has `--client-cert-auth`. Otherwise pass `--user NAME:PASSWORD`",
            &[],
        ),
        _ if error.contains("root user does not") => fill(
            "Authentication needs a user whose name is `root`, and who has the role `root`",
            &[],
        ),
        _ if error.contains("permission is not granted") => fill(
            "etcd has no rules that deny, and revokes only a whole grant, named exactly as it was granted. To exclude a part, revoke the grant and then grant the ranges around that part",
            &[],
        ),
        ErrorKind::LeaseNotFound
            if program.is_some_and(|it| (1..8).contains(&it.value("lease").len())) =>
        {
            fill(
                "`--lease` takes the ID that `etcdctl lease grant TTL` prints, and not a time",
                &[],
            )
        }
        _ => match program.and_then(crate::errors::describe) {
            Some(rule) => rule,
            None if error.contains("downgrade target") => peers::describe_releases(machines),
            None => {
                let (_, flag, default) = LIMITS.iter().find(|it| error.contains(it.0))?;
                fill("The limit is each member's `{0}`, by default {1}", &[flag, default])
            }
        },
    })
}

/// A change of the members was refused, because some of them are not connected to `member`.
fn tell_absent_peers(draft: &mut Draft<'_>, run: &Run, call: &Call, member: MemberIndex) {
    let machines = draft.machines.clone();
    let state = draft.state_at(call.answered_us);
    let is_down = |it: &MemberState| !it.process.is_alive() && it.process != ProcessState::Removed;

    if run.client.verb == "member remove" && draft.facts.members[member].peers.len() == 1 {
        draft.conclude(fill("The last member of a cluster cannot be removed", &[]));
    } else if draft.out.causes.is_empty() {
        // No fault accounts for it, but a mistake on the machines may.
        draft.tell(peers::explain_peers(&machines, member));
        if draft.out.causes.is_empty() {
            draft.tell_tip(machines.program_of(run));
        }
    } else if run.client.verb == "member add" && state.members.iter().any(is_down) {
        draft.conclude(fill("A member that will not come back must be removed first", &[]));
    }
}

/// The store's revision, which people confuse with the index of the log.
fn describe_revision(draft: &Draft<'_>, call: &Call) -> Option<Sentence> {
    let writes = draft.facts.writes.iter().chain(&draft.facts.other_writes);
    let last = writes
        .filter(|it| it.state.time_us < call.answered_us)
        .max_by_key(|it| it.state.time_us)?;
    let index = call.state.members[usize::from(call.member?)].commit;
    let (Request::Range { revision, .. } | Request::Compact { revision }) = call.request else {
        return None;
    };
    let values: &[&dyn std::fmt::Display] = &[&last.write.revision];
    (last.write.revision < revision).then(|| if index.abs_diff(revision.unsigned_abs()) <= 1 {
        fill("The last write had revision {0}. `RAFT INDEX` counts the entries of the log instead, and `endpoint status -w json` shows the revision", values)
    } else {
        fill("The last write had revision {0}", values)
    })
}

pub(crate) fn explain_without_call(draft: &mut Draft<'_>, run: &Run, program: Option<Program<'_>>) {
    let state = draft.state_at(run.began_us);
    if run.client.is_for_other_api && run.code != Some(0) {
        tell_api_choice(draft, run);
        let command = command_name(run);
        let text = if run.client.uses_v2 {
            fill("etcdctl used the v2 API, but this form of `{0}` belongs to v3", &[&command])
        } else {
            fill("etcdctl used the v3 API, but this form of `{0}` belongs to v2", &[&command])
        };
        draft
            .main_step(&state, text)
            .detail(fill("Each API version has its own commands and its own keys", &[]));
        let is_unset = program.is_some_and(|it| it.run.env.iter().all(|it| it.0 != "ETCDCTL_API"));
        let is_exported =
            draft.machines.lines().any(|it| it.1.command.contains("export ETCDCTL_API="));
        if is_unset && is_exported && run.line.command.contains("sudo ") {
            draft.conclude(fill(
                "`sudo` does not pass `ETCDCTL_API` on. Set it after `sudo`, or use `sudo -E`",
                &[],
            ));
        }
        draft.tell_tip(program);
        return draft.probe(Probe::Version);
    }

    let has_waited = run.ended_us.is_some_and(|ended_us| ended_us > run.began_us + 1_000_000);
    if let Some(program) = program.filter(|_| run.code == Some(0)) {
        command::explain_offline(draft, program);
    } else if has_waited {
        draft.cannot_tell(fill(
            "etcdctl waited, but never called a member. Check the host names of its endpoints",
            &[],
        ));
    } else if let Some(error) = program.map(|it| it.run.error()).filter(|it| !it.is_empty()) {
        explain_rejection(draft, run, program, &error);
    } else if draft.tell_tip(program) {
        draft.step(&state, fill("etcdctl called no member", &[]));
    } else {
        draft.cannot_tell(fill("etcdctl called no member", &[]));
    }
}

/// etcdctl has found a fault in its own arguments.
fn explain_rejection(draft: &mut Draft<'_>, run: &Run, program: Option<Program<'_>>, error: &str) {
    let state = draft.state_at(run.began_us);
    let text =
        fill("etcdctl itself rejected the command, and called no member: `{0}`", &[&code(error)]);
    draft.main_step(&state, text);
    if !draft.tell_tip(program) {
        draft.conclude_all(program.and_then(crate::errors::describe));
    }
    draft.conclude_all(
        error
            .split('"')
            .nth(1)
            .filter(|_| error.contains("ID in Hex"))
            .and_then(describe_id_format),
    );

    if let Some(words @ [_, _, ..]) =
        program.map(|it| it.run.operands()).filter(|_| error.contains("one argument"))
    {
        draft.conclude(fill("It got these arguments: `{0}`. A flag begins with two plain hyphens, and has no space after its `=`", &[&code(&words.join(", "))]));
    } else if error.contains("one selected node") {
        if let Some(line) = &run.client.endpoints_line {
            draft.blame_line(Some(line));
            let text = fill("You chose the endpoints with `ETCDCTL_ENDPOINTS`", &[]);
            draft.main_step(&state, text).typed(Some(line));
        }
        draft.conclude(fill(
            "A snapshot is a copy of one member, so give exactly one endpoint",
            &[],
        ));
    } else if error.contains("trying to send message larger") {
        draft.conclude(fill("The client has its own limit of 2 MiB, `MaxCallSendMsgSize`, which the member's `--max-request-bytes` does not change", &[]));
    } else if error.contains("not provided") && run.line.command.contains("$(") {
        // A search for a member's name finds nothing until that member has joined.
        draft.conclude(fill("The command in `$(…)` printed nothing", &[]));
        let findings = peers::explain_unjoined(&draft.machines);
        draft.tell(findings.into_iter().map(|it| it.with_fix(None)).collect());
    }
}

/// etcdctl takes an ID only as bare hexadecimal digits.
fn describe_id_format(text: &str) -> Option<Sentence> {
    if let Some(id) = text.strip_prefix("0x") {
        return Some(fill("Leave out the `0x`: {0}", &[&code(id)]));
    }
    let id = format!("{:x}", text.parse::<u64>().ok()?);
    Some(fill("JSON shows IDs in decimal, but etcdctl takes them in hexadecimal: {0}", &[&id]))
}
