//! Explains a command that a member has refused.

use timeline::facts::{Call, ErrorKind, Request, Run};

use crate::draft::{Draft, Probe};
use crate::request::{ClientMark, member_name, tell_sending};
use crate::{access, fill, keys, membership};
use why_data::{Tone, markup};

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
            draft.probe(Probe::REVISION);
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
