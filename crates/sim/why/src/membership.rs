//! Explains refused membership changes, with the same checks as a member makes.

use primitives::Micros;
use reconfig::{Connection, Peer};
use timeline::facts::{
    Call, ErrorKind, Fault, FaultKind, MemberIndex, Request, WriteFact, WriteKind,
};

use crate::draft::{Draft, Probe};
use crate::model::{Hypothesis, Model, faults_between, member_with_id};
use crate::{Sentence, fill, say};

/// etcd notices a silent peer after this time, and trusts a new connection after it.
const HEALTH_INTERVAL_US: Micros = 5_000_000;

pub fn tell_unsafe_change<'f>(
    draft: &mut Draft<'f>,
    call: &'f Call,
    kind: ErrorKind,
) -> Option<Sentence> {
    let member = call.member?;
    let time_us = call.state.time_us;

    // A member judges by its connections of the last five seconds, so a short cut does not count.
    let start_us = time_us.saturating_sub(HEALTH_INTERVAL_US);
    let mut faults = faults_between(draft.facts, start_us, time_us, Micros::MAX);
    faults.retain(|fault| {
        let lasted_us = fault.repair.as_ref().map_or(time_us, |it| it.state.time_us.min(time_us))
            - fault.state.time_us;
        match fault.kind {
            FaultKind::Down { .. } => true,
            FaultKind::Unstarted { .. } => fault.overlaps(time_us, time_us),
            _ => lasted_us >= HEALTH_INTERVAL_US - 1_500_000,
        }
    });
    let model = Model::new(draft.facts, &call.state, member, faults, time_us);

    // The peers as this member would have seen them under some of the faults.
    let needs_all = draft.facts.members[member].is_before_3_6;
    let peers = |hypothesis: Hypothesis<'_, '_, '_>| {
        let peer = |at: &MemberIndex| {
            let is_gone = hypothesis.is_down(*at)
                || hypothesis.is_paused(*at)
                || hypothesis.is_cut((*at, member));
            let is_back = !hypothesis.has(false, &|it: &Fault| {
                it.overlaps(time_us, time_us) && it.can_lose_messages_to(*at)
            });
            let connection = match is_gone && *at != member {
                false => Connection::Stable,
                true if is_back => Connection::Recent,
                true => Connection::Inactive,
            };
            Peer { id: call.state.members[*at].id, is_learner: false, is_started: true, connection }
        };
        let unstarted =
            Peer { id: 0, is_learner: false, is_started: false, connection: Connection::Inactive };
        let mut peers: Vec<Peer> = model.voters.iter().map(peer).collect();
        peers.extend(std::iter::repeat_n(unstarted, hypothesis.unstarted_voters()));
        peers
    };

    let fails = |hypothesis: Hypothesis<'_, '_, '_>| match call.request {
        Request::MemberAdd { is_learner } => {
            reconfig::check_add(&peers(hypothesis), is_learner, needs_all).is_err()
        }
        Request::MemberRemove { id } => reconfig::check_remove(&peers(hypothesis), id).is_err(),
        _ => hypothesis.unstarted_voters() > 0,
    };
    let name = draft.name(member);
    let blamed = model.blame(&fails).unwrap_or_default();
    draft.blame(&blamed);
    draft.tell_repairs(&blamed, time_us);
    if blamed.is_empty() {
        draft.probe(Probe::MEMBERS);
    }

    let peers = peers(model.actual());
    let needed = match call.request {
        Request::MemberRemove { .. } => reconfig::needed_to_remove(&peers),
        _ => reconfig::needed_to_add(&peers, needs_all),
    };
    let connected = reconfig::connected_voters(&peers);
    let values: [&dyn std::fmt::Display; 4] = [&name, &needed, &peers.len(), &connected];
    Some(match kind {
        ErrorKind::NotEnoughStarted => {
            say("After this change, too few started members would be left for a quorum")
        }
        _ if blamed.is_empty() => fill(
            "For this change, {1} of the {2} voters must have been connected to {0} for five seconds, counting itself",
            &values[..3],
        ),
        _ if matches!(call.request, Request::MemberRemove { .. }) => fill(
            "After this removal, only {0} of the remaining {1} voters would be connected, and a quorum would be {2}",
            &[&connected.saturating_sub(1), &(peers.len() - 1), &(needed - 1)],
        ),
        _ => fill(
            "For this change, {1} of the {2} voters must have been connected to {0} for five seconds, counting itself, and only {3} had",
            &values,
        ),
    })
}

pub fn tell_learners<'f>(draft: &mut Draft<'f>, call: &Call, kind: ErrorKind) -> Option<Sentence> {
    let mut learners: Vec<(u64, &WriteFact)> = Vec::new();
    for fact in crate::keys::own_writes(draft.facts, call.answered_us) {
        match fact.write.kind {
            WriteKind::MemberAdd { id, is_learner: true } => learners.push((id, fact)),
            WriteKind::MemberPromote { id } | WriteKind::MemberRemove { id } => {
                learners.retain(|it| it.0 != id)
            }
            _ => {}
        }
    }
    draft.probe(Probe::MEMBERS);
    if kind == ErrorKind::NotForLearner && matches!(call.request, Request::Login { .. }) {
        return Some(fill(
            "{0} is a learner, which refuses the login with a password that comes before the request",
            &[&draft.name(call.member?)],
        ));
    } else if kind == ErrorKind::NotForLearner {
        return Some(fill(
            "{0} is a learner, which serves only serializable reads",
            &[&draft.name(call.member?)],
        ));
    }
    for (_, added) in learners {
        let text = say("A learner was added, and is still a learner");
        draft.blame_step(&added.state, text, added.line());
    }
    Some(say("The cluster allows no further learner until one is promoted or removed"))
}

pub fn tell_lagging_learner<'f>(draft: &mut Draft<'f>, call: &'f Call) -> Option<Sentence> {
    let Request::MemberPromote { id } = call.request else { return None };
    let time_us = call.state.time_us;
    let mut faults = faults_between(draft.facts, time_us, time_us, 1_000_000);
    let blamed = match member_with_id(&call.state, id) {
        Some(learner) => {
            let model = Model::new(draft.facts, &call.state, learner, faults, time_us);
            model.blame(&|hypothesis| !hypothesis.can_serve(learner)).unwrap_or_default()
        }
        None => {
            faults
                .retain(|it| matches!(it.kind, FaultKind::Unstarted { id: own, .. } if own == id));
            faults
        }
    };
    draft.blame(&blamed);
    Some(say(
        "The learner had less than nine tenths of the leader's log, which a promotion requires",
    ))
}

pub fn describe_unknown_id(draft: &Draft<'_>, call: &Call) -> Sentence {
    let peers = call.member.map_or(&[][..], |at| &draft.facts.members[at].peers);
    let (Request::MemberRemove { id } | Request::MemberPromote { id }) = call.request else {
        return say("No member of the cluster has that ID");
    };

    let given = format!("{id:x}");

    // A double has 53 bits, and is printed with 17 digits.
    match peers.iter().find(|it| it.id.abs_diff(id) <= 4096) {
        Some(peer) => fill(
            "No member has the ID {0}, but one has {1}. jq rounds 64-bit numbers like that, so take the ID from the plain `member list`",
            &[&given, &format!("{:x}", peer.id)],
        ),
        None => {
            let ids = Vec::from_iter(peers.iter().map(|it| format!("{:x}", it.id)));
            fill("No member of the cluster has that ID. Their IDs are {0}", &[&ids.join(", ")])
        }
    }
}
