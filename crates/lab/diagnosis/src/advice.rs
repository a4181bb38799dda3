//! The end of an explanation of etcdctl: what the user can do about the answer.

use timeline::facts::{Answer, Call, ErrorKind, MemberIndex, Request, Run, WriteKind};
use why::{MemberState, access};

use crate::machines::{Machines, Program, clients, data, identity, peers};
use crate::{
    Cause, Diagnosis, ProcessState, Sentence, Values, command, fill, history, quote, remarks, say,
};

/// The refusals that a member's setting decides, each with a word of that setting.
const LIMITS: [(Cause, &str); 4] = [
    (Cause::RequestTooLarge, "request"),
    (Cause::GrpcLimit, "request"),
    (Cause::TooManyOps, "txn"),
    (Cause::DowngradeTarget, "execstart"),
];

/// Adds what the user can do about an answer, or what may have surprised them in it.
pub(crate) fn tell_advice(
    draft: &mut Diagnosis<'_, '_>,
    run: &Run,
    call: &Call,
    program: Option<Program<'_>>,
) {
    if matches!(
        call.answer,
        Some(Answer::GaveUp | Answer::Error { kind: ErrorKind::Unavailable, .. })
    ) {
        remarks::tell_slow_links(draft);
    }
    match &call.answer {
        Some(Answer::Error { kind, text }) => {
            tell_remedy(draft, run, call, *kind, text);
            let settings = LIMITS.iter().filter(|(cause, _)| cause.is_in(text));
            settings.for_each(|(_, word)| draft.tell_pending_edits(word));
        }
        Some(Answer::Ok { .. }) => tell_aftermath(draft, run, call),
        Some(Answer::Http { status: ..500 }) if run.code == Some(0) => {
            _ = run.client.verb == "ls" && tell_lost_keys(draft, call)
        }
        Some(Answer::Http { status: status @ ..500 }) => {
            let is_told = *status == 404 && tell_lost_keys(draft, call);
            if !is_told
                && draft.out.check.is_none()
                && let Some(program) = program
                && !draft.tell_tip(Some(program))
            {
                draft.conclude(fill("The error: `{0}`", &[&crate::code(&program.run.error)]));
            }
        }
        _ => {}
    }

    draft.conclude_all(program.and_then(describe_added_user));

    let is_change = ["member add", "member remove", "member update", "member promote"]
        .contains(&&*run.client.verb);
    let has_no_leader = |at: MemberIndex| {
        let state = &draft.facts.now.members[at];
        state.process.is_alive() && state.leader == 0
    };
    if is_change && run.code != Some(0) && call.member.is_some_and(has_no_leader) {
        draft.conclude(peers::describe_lost_quorum());
    }
}

/// Tells the alarm for which `endpoint health` has rejected an answer. Returns false if there is none.
pub(crate) fn tell_alarm(draft: &mut Diagnosis<'_, '_>, run: &Run, call: &Call) -> bool {
    if run.client.verb == "endpoint health"
        && let Some(result) = why::alarms::tell_corruption(draft, call.answered_us)
            .or_else(|| why::alarms::tell_quota(draft, call.answered_us))
    {
        draft.conclude(result);
        crate::quota::tell_way_out(draft, draft.machines.program_of(run));
        draft.conclude(say("`endpoint health` counts a member with an alarm as unhealthy"));
        return true;
    }
    false
}

/// Explains a command that failed after a successful response, or whose output shows a fault.
fn tell_aftermath(draft: &mut Diagnosis<'_, '_>, run: &Run, call: &Call) {
    let name = call.member.map_or(call.address.as_str(), |member| draft.name(member));
    let state = draft.state_at(call.answered_us);
    let machines = draft.machines;

    // People list the members to check that the cluster is what they meant it to be.
    let is_survey =
        run.code == Some(0) && ["member list", "endpoint status"].contains(&&*run.client.verb);
    if let Some(server) =
        call.member.and_then(|at| machines.member_program(at)).filter(|_| is_survey)
    {
        if !history::tell_split(draft, call.member) {
            draft.tell(identity::explain_stored_list(server));
        }
        draft.tell(peers::explain_unjoined(machines));
    }
    if run.code == Some(0) && draft.told.is_empty() {
        remarks::tell(draft, run, call);
    }

    // These commands judge a successful response themselves.
    if run.code.is_some_and(|code| code != 0) {
        let is_follower =
            call.member.is_some_and(|it| state.members[it].role != primitives::Role::Leader);
        if run.client.verb == "move-leader" && is_follower {
            return draft.conclude(fill("That was only a query of its status. {0} is not the leader, and this command needs the leader's endpoint", &[&name]));
        }
        if tell_alarm(draft, run, call) {
            return;
        }
        match machines.program_of(run) {
            Some(program) => command::quote_error(draft, program),
            None => draft.cannot_tell(say("The lab cannot tell more than that")),
        }
    }
}

/// Adds what the user can do about the error.
pub(crate) fn tell_remedy(
    draft: &mut Diagnosis<'_, '_>,
    run: &Run,
    call: &Call,
    kind: ErrorKind,
    error: &str,
) {
    let machines = draft.machines;
    let program = machines.program_of(run);
    let is_v2_addition = |it: &Run| {
        it.client.uses_v2
            && ["user add", "role add"].contains(&&*it.client.verb)
            && it.code == Some(0)
    };
    if ([Cause::UserNotFound, Cause::RoleNotFound].iter().any(|it| it.is_in(error))
        || kind == ErrorKind::WrongPassword)
        && draft.facts.runs.iter().any(is_v2_addition)
    {
        draft.conclude(say("You have added users or roles with the v2 API, and v3 has its own"));
    }

    // A member that this one does not know may be in another cluster.
    let is_stranger = kind == ErrorKind::MemberNotFound || run.client.verb == "move-leader";
    if let Some(member) = call.member.filter(|_| is_stranger) {
        let findings = crate::machines::identity::explain_split(machines, member);
        draft.tell(findings.into_iter().map(|it| it.with_fix(None)));
    }
    if let Some(rule) = describe_rule(machines, program, kind, error) {
        return draft.conclude(rule);
    }
    match (kind, call.member) {
        (ErrorKind::NoSpace, _) => crate::quota::tell_way_out(draft, program),
        (ErrorKind::FutureRevision, _) => {
            let revision = describe_revision(draft, call);
            draft.conclude_all(revision);
        }
        (ErrorKind::UnhealthyCluster | ErrorKind::NotEnoughStarted, Some(member)) => {
            tell_absent_peers(draft, run, call, member)
        }
        (ErrorKind::NotForLearner, _) => draft
            .conclude(say("Ask a voter, or make this member one with `etcdctl member promote`")),
        (ErrorKind::PermissionDenied, _) => {
            draft.conclude_all(access::describe_permissions(machines.facts, run, call))
        }
        (ErrorKind::MemberNotFound, _) => {}
        // The console's tip is general, so it is only for an error whose cause is not known.
        _ if draft.out.causes.is_empty() || kind == ErrorKind::UserEmpty => {
            program.into_iter().for_each(|it| _ = draft.tell_rule(it));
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
    if Cause::UserNotFound.is_in(error) || kind == ErrorKind::PermissionDenied {
        return clients::describe_identity(program?);
    }

    Some(match kind {
        ErrorKind::UserEmpty if has_setting("user") => say(
            "The client logs in only if both the name and the password in `--user` are not empty, so the user needs a password",
        ),
        ErrorKind::UserEmpty if has_setting("cert") => say(
            "A certificate names the user only if it has a common name and the member has `--client-cert-auth`. Otherwise pass `--user NAME:PASSWORD`",
        ),
        ErrorKind::LeaseNotFound
            if program.is_some_and(|it| (1..8).contains(&it.value("lease").len())) =>
        {
            say("`--lease` takes the ID that `etcdctl lease grant TTL` prints, and not a time")
        }
        _ if Cause::DowngradeTarget.is_in(error) => peers::describe_releases(machines),
        _ => return None,
    })
}

/// A change of the members was refused, because some of them are not connected to `member`.
fn tell_absent_peers(draft: &mut Diagnosis<'_, '_>, run: &Run, call: &Call, member: MemberIndex) {
    let machines = draft.machines;
    let state = draft.state_at(call.answered_us);
    let is_down = |it: &MemberState| !it.process.is_alive() && it.process != ProcessState::Removed;

    if run.client.verb == "member remove" && draft.facts.members[member].peers.len() == 1 {
        draft.conclude(say("The last member of a cluster cannot be removed"));
    } else if draft.out.causes.is_empty() {
        // No fault accounts for it, but a mistake on the machines may.
        draft.tell(peers::explain_peers(machines, member));
        if draft.out.causes.is_empty() {
            draft.tell_tip(machines.program_of(run));
        }
    } else if run.client.verb == "member add" && state.members.iter().any(is_down) {
        draft.conclude(say("A member that will not come back must be removed first"));
    }
}

/// The store's revision, which people confuse with the index of the log.
fn describe_revision(draft: &Diagnosis<'_, '_>, call: &Call) -> Option<Sentence> {
    let last =
        why::keys::all_writes(draft.facts, call.answered_us).max_by_key(|it| it.state.time_us)?;
    let index = call.state.members[usize::from(call.member?)].commit;
    let (Request::Range { revision, .. } | Request::Compact { revision }) = call.request else {
        return None;
    };
    let values: Values<'_> = &[&last.write.revision];
    (last.write.revision < revision).then(|| if index.abs_diff(revision.unsigned_abs()) <= 1 {
        fill("The last write had revision {0}. `RAFT INDEX` counts the entries of the log instead, and `endpoint status -w json` shows the revision", values)
    } else {
        fill("The last write had revision {0}", values)
    })
}

/// `user add` has taken a part of the name for the password.
pub(crate) fn describe_added_user(etcdctl: Program<'_>) -> Option<Sentence> {
    let is_split = etcdctl.run.verb() == "user add"
        && etcdctl.run.code == Some(0)
        && ["no-password", "new-user-password"].iter().all(|it| etcdctl.value(it).is_empty());
    let (name, _) = etcdctl.run.operands().first().filter(|_| is_split)?.split_once(':')?;
    Some(fill(
        "`user add` reads `NAME:PASSWORD`, so it has created the user `{0}`. A name with a colon needs `--no-password` or `--new-user-password`",
        &[&quote(name.as_bytes())],
    ))
}

/// Returns whether a member runs on a restored snapshot, and there were v2 keys before that.
pub(crate) fn tell_lost_keys(draft: &mut Diagnosis<'_, '_>, call: &Call) -> bool {
    let machines = draft.machines;
    let server = call.member.and_then(|at| machines.member_program(at));
    let Some(server) = server else { return false };
    let Some((restore, _)) = data::describe_restore(server) else { return false };
    let mut earlier = why::keys::own_writes(draft.facts, data::origin(server).first.run.began_us);
    let has_lost = earlier.any(|it| matches!(it.write.kind, WriteKind::V2 { .. }));
    if has_lost {
        draft.tell(vec![restore]);
        draft.conclude(say(
            "`snapshot save` copies only the v3 store, so the restored member has no v2 keys",
        ));
    }
    has_lost
}
