//! The queries that the page's views repeat.
//!
//! Replies arrive in order and only the newest matters, so all queries of one kind share a call id.
//! Commands count theirs up from 1, and these count down from the largest.

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Poll {
    ControlPlane,
    Alarms,
    KeyHistory,
    Metrics,
    Requests,
    Sequence,
    Overview,
    /// The target of a backward step.
    StepBack,
    /// The open tab of a comparison.
    Comparison,
    Membership,
    ReplayFacts,
    StoryFacts,
    StoryKeys,
    Inside,
    InsideFacts,
    /// The Inside view's report of an earlier moment.
    InsideVisit,
}

impl Poll {
    const ALL: [Poll; 16] = [
        Poll::ControlPlane,
        Poll::Alarms,
        Poll::KeyHistory,
        Poll::Metrics,
        Poll::Requests,
        Poll::Sequence,
        Poll::Overview,
        Poll::StepBack,
        Poll::Comparison,
        Poll::Membership,
        Poll::ReplayFacts,
        Poll::StoryFacts,
        Poll::StoryKeys,
        Poll::Inside,
        Poll::InsideFacts,
        Poll::InsideVisit,
    ];

    pub(crate) fn call(self) -> u64 {
        u64::MAX - self as u64
    }

    /// The query that a message answers, if it is one of these.
    pub(crate) fn answered_by(message: &frame::FromLab) -> Option<Poll> {
        use frame::FromLab::{Kubernetes, Looked, Timeline};
        let (Kubernetes { call, .. } | Looked { call, .. } | Timeline { call, .. }) = message
        else {
            return None;
        };
        Poll::ALL.into_iter().find(|poll| poll.call() == *call)
    }
}
