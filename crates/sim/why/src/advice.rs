//! The end of an explanation of etcdctl: what the user can do about the answer. Replays omit it.

use timeline::facts::{Answer, Call, ErrorKind, MemberIndex, Run};

use crate::diagnosis::{Program, identity, peers};
use crate::draft::Draft;
use crate::refusal::tell_remedy;
use crate::{access, command, fill, remarks, v2};

/// Adds what the user can do about an answer, or what may have surprised them in it.
pub(crate) fn tell_advice(
    draft: &mut Draft<'_>,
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
        Some(Answer::Error { kind, text }) => tell_remedy(draft, run, call, *kind, text),
        Some(Answer::Ok { .. }) => tell_aftermath(draft, run, call),
        Some(Answer::GaveUp) => {
            draft.conclude_all(program.and_then(|it| remarks::describe_deadline(draft, it)))
        }
        Some(Answer::Http { status: ..500 }) if run.code == Some(0) => {
            v2::tell_remarks(draft, run, call)
        }
        Some(Answer::Http { status: status @ ..500 }) => {
            let is_told = *status == 404 && v2::tell_lost_keys(draft, call);
            if !is_told
                && draft.out.check.is_none()
                && let Some(program) = program
                && !draft.tell_tip(Some(program))
            {
                draft.conclude(fill(
                    "The error: `{0}`",
                    &[&crate::diagnosis::code(&program.run.error())],
                ));
            }
        }
        _ => {}
    }

    draft.conclude_all(program.and_then(access::describe_added_user));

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

/// Explains a command that failed after a successful response, or whose output shows a fault.
fn tell_aftermath(draft: &mut Draft<'_>, run: &Run, call: &Call) {
    let name = call.member.map_or(call.address.as_str(), |member| draft.name(member));
    let state = draft.state_at(call.answered_us);
    let machines = draft.machines.clone();

    // People list the members to check that the cluster is what they meant it to be.
    let is_survey =
        run.code == Some(0) && ["member list", "endpoint status"].contains(&&*run.client.verb);
    if let Some(server) =
        call.member.and_then(|at| machines.member_program(at)).filter(|_| is_survey)
    {
        if !draft.tell(crate::servers::standing_faults(server)) {
            draft.tell(identity::explain_stored_list(server));
        }
        draft.tell(peers::explain_unjoined(&machines));
    }
    if run.code == Some(0) && draft.told.is_empty() && draft.diagnoser.is_some() {
        remarks::tell(draft, run, call);
    }

    // These commands judge a successful response themselves.
    if run.code.is_some_and(|code| code != 0) {
        let is_follower =
            call.member.is_some_and(|it| state.members[it].role != primitives::Role::Leader);
        if run.client.verb == "move-leader" && is_follower {
            return draft.conclude(fill("That was only a query of its status. {0} is not the leader, and this command needs the leader's endpoint", &[&name]));
        }
        if run.client.verb == "endpoint health"
            && let Some(result) = crate::alarms::tell_corruption(draft, state.time_us)
                .or_else(|| crate::alarms::tell_quota(draft, state.time_us))
        {
            draft.conclude(result);
            crate::alarms::tell_way_out(draft, machines.program_of(run));
            return draft.conclude(fill(
                "`endpoint health` counts a member with an alarm as unhealthy",
                &[],
            ));
        }
        match machines.program_of(run) {
            Some(program) => command::quote_error(draft, program),
            None => draft.cannot_tell(fill("The lab cannot tell more than that", &[])),
        }
    }
}
