//! Which activity owns the shown session, and which sessions are suspended. Pure.
//!
//! A session keeps its owner from its first input to its end. Leaving an activity suspends or ends
//! its session, and never hands it to another.

use crate::activity::{Activity, ActivityKind};

/// The state of an activity's session.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Presence {
    Shown,
    Suspended,
    Absent,
}

/// The suspended sessions `S`, at most one of each kind, and the owner of the shown one.
pub(crate) struct Sessions<S> {
    owner: Activity,
    suspended: Vec<(Activity, S)>,
}

/// The session that is being left.
pub(crate) struct Outgoing<S> {
    pub(crate) session: S,
    pub(crate) can_suspend: bool,
}

impl<S> Default for Sessions<S> {
    fn default() -> Sessions<S> {
        Sessions { owner: Activity::default(), suspended: Vec::new() }
    }
}

impl<S> Sessions<S> {
    pub(crate) fn owner(&self) -> &Activity {
        &self.owner
    }

    pub(crate) fn presence(&self, kind: ActivityKind) -> Presence {
        if self.owner.kind == kind {
            Presence::Shown
        } else if self.suspended.iter().any(|(owner, _)| owner.kind == kind) {
            Presence::Suspended
        } else {
            Presence::Absent
        }
    }

    /// The owner of the session of this kind, shown or suspended.
    pub(crate) fn owner_of(&self, kind: ActivityKind) -> Option<&Activity> {
        let suspended = self.suspended.iter().map(|(owner, _)| owner);
        suspended.chain([&self.owner]).find(|owner| owner.kind == kind)
    }

    /// Makes `owner` the owner of the next session to be shown. Returns the sessions that end.
    /// There is no outgoing session at start-up, or if `owner` takes over an unused one.
    pub(crate) fn enter(&mut self, owner: Activity, outgoing: Option<Outgoing<S>>) -> Vec<S> {
        let mut ended = Vec::from_iter(self.take(owner.kind).map(|(_, session)| session));
        let previous = std::mem::replace(&mut self.owner, owner);
        if let Some(Outgoing { session, can_suspend }) = outgoing {
            if can_suspend && previous.kind != self.owner.kind {
                self.suspended.push((previous, session));
            } else {
                ended.push(session);
            }
        }
        ended
    }

    /// Removes a suspended session, to show it again or to end it.
    pub(crate) fn take(&mut self, kind: ActivityKind) -> Option<(Activity, S)> {
        let at = self.suspended.iter().position(|(owner, _)| owner.kind == kind)?;
        Some(self.suspended.remove(at))
    }

    pub(crate) fn suspended_mut(&mut self) -> impl Iterator<Item = &mut S> {
        self.suspended.iter_mut().map(|(_, session)| session)
    }
}
