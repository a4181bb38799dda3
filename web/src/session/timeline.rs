//! The timeline's state: the overview of each branch, and the comparison of two branches. Pure.
//!
//! Overviews stay encoded, so that the first wasm module needs no code to decode them.

use super::pace::RequestedPace;
use super::state::SessionState;
use frame::FromLab;
use primitives::Micros;
use session_input::Moment;
use std::rc::Rc;
use world_view::{Frame, LogKind};

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Timeline {
    /// By branch. A branch that has not run on this page may have no entry.
    pub(crate) overviews: Vec<KnownOverview>,
    /// The frames show a change that the current branch's overview lacks.
    pub(crate) is_stale: bool,
    /// The target of a backward step has been asked for.
    pub(crate) is_stepping_back: bool,
    /// The time at which the last seek paused.
    pub(crate) paused_at_us: Option<Micros>,
    /// Time was running when the user left the present.
    pub(crate) was_playing: bool,
    /// The user has left the present at some time.
    pub(crate) has_travelled: bool,
    pub(crate) requested_pace: RequestedPace,
    pub(crate) comparison: Option<Comparison>,
}

/// The furthest overview of a branch. It is kept when the session goes back.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct KnownOverview {
    pub(crate) encoded: Rc<Vec<u8>>,
    /// The furthest moment that the branch has been run to.
    pub(crate) until: Moment,
}

/// Two branches side by side. The session runs the current one, and a second conductor the other.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Comparison {
    pub(crate) current: usize,
    pub(crate) other: usize,
    /// The other branch's newest frame.
    pub(crate) frame: Option<Rc<Frame>>,
    /// The newest replies to the query of the open tab.
    pub(crate) current_reply: Option<Rc<FromLab>>,
    pub(crate) other_reply: Option<Rc<FromLab>>,
    /// Why the second conductor stopped.
    pub(crate) failure: Option<String>,
}

#[derive(Clone, Debug)]
pub(crate) enum TimelineEvent {
    OverviewRequested,
    /// The encoded overview of the current branch.
    Overview(Vec<u8>),
    StepBackRequested,
    StepBackAnswered,
    /// The user is about to leave the present.
    LeavesPresent,
    /// Compares the current branch with this one, or ends the comparison.
    Compare(Option<usize>),
    /// From the second conductor: a frame of that branch.
    OtherFrame(usize, Rc<Frame>),
    /// The same for the encoded overview at a moment.
    OtherOverview(usize, Moment, Option<Vec<u8>>),
    CurrentReply(Rc<FromLab>),
    OtherReply(Rc<FromLab>),
    OtherFailed(String),
}

impl Timeline {
    /// Notes that a branch has run to `moment`, with its overview there if that has changed.
    fn record_overview(&mut self, branch: usize, moment: Moment, encoded: Option<Vec<u8>>) {
        if self.overviews.len() <= branch {
            self.overviews.resize_with(branch + 1, KnownOverview::default);
        }
        let known = &mut self.overviews[branch];
        if moment >= known.until {
            known.until = moment;
            known.encoded = encoded.map_or_else(|| Rc::clone(&known.encoded), Rc::new);
        }
    }
}

/// Whether the overview may have changed between two frames of one run.
pub(crate) fn has_overview_changes(before: &Frame, after: &Frame) -> bool {
    let seen = before.log.last().map_or(0, |line| line.seq);
    let has_gap = after.log.first().is_some_and(|line| line.seq > seen + 1);
    let findings = |frame: &Frame| frame.violations.len() + frame.losses.len();
    has_gap
        || findings(before) != findings(after)
        || after.log.iter().any(|line| line.seq > seen && line.kind != LogKind::Commit)
}

impl SessionState {
    pub(crate) fn reduce_timeline(&mut self, event: TimelineEvent) {
        let current = self.branches.current;
        let count = self.branches.all.len();
        let is_paused = self.is_paused();
        let now = self.moment();
        let timeline = &mut self.timeline;
        match (event, &mut timeline.comparison) {
            (TimelineEvent::OverviewRequested, _) => timeline.is_stale = false,
            // No query is sent during a seek, so this is about the branch from before it.
            (TimelineEvent::Overview(encoded), _) => {
                timeline.record_overview(current, now, Some(encoded))
            }
            (TimelineEvent::StepBackAnswered, _) => timeline.is_stepping_back = false,
            (TimelineEvent::StepBackRequested, _) => timeline.is_stepping_back = true,
            (TimelineEvent::LeavesPresent, _) => {
                (timeline.was_playing, timeline.has_travelled) = (!is_paused, true)
            }
            (TimelineEvent::Compare(other), comparison) => {
                let other = other.filter(|other| *other != current && *other < count);
                let current_reply = comparison.take().and_then(|it| it.current_reply);
                let new = Comparison { current, current_reply, ..Comparison::default() };
                *comparison = other.map(|other| Comparison { other, ..new });
            }
            (TimelineEvent::OtherFrame(branch, frame), Some(it)) if it.other == branch => {
                it.frame = Some(frame);
            }
            (TimelineEvent::OtherOverview(branch, moment, encoded), _) if branch < count => {
                timeline.record_overview(branch, moment, encoded);
            }
            (TimelineEvent::CurrentReply(reply), Some(it)) => it.current_reply = Some(reply),
            (TimelineEvent::OtherReply(reply), Some(it)) => it.other_reply = Some(reply),
            (TimelineEvent::OtherFailed(text), Some(it)) => it.failure = Some(text),
            _ => {}
        }
    }

    /// Reads a message from the session's conductor, before the rest of the reducer does.
    pub(crate) fn observe_for_timeline(&mut self, message: &FromLab) {
        let branch = self.branches.current;
        let moment = self.moment();
        let timeline = &mut self.timeline;
        match message {
            FromLab::Frame(frame) if self.seeking.is_none() => {
                timeline.is_stale |= has_overview_changes(&self.frame, frame);
                timeline.record_overview(branch, Moment { time_us: frame.time_us, ..moment }, None);
            }
            FromLab::Acted { call, .. } => timeline.requested_pace.confirm_until(*call),
            FromLab::Session(frame::session::Event::Arrived(arrival)) => {
                timeline.requested_pace.confirm_until(arrival.call);
                (timeline.is_stale, timeline.paused_at_us) = (true, Some(arrival.moment.time_us));
            }
            _ => {}
        }
    }

    /// Adjusts to a branch that was added, removed, switched to or given an input.
    pub(crate) fn sync_timeline_branches(&mut self) {
        let current = self.branches.current;
        let count = self.branches.all.len();
        let timeline = &mut self.timeline;
        timeline.overviews.truncate(count);
        timeline.is_stale = true;
        // A comparison may have run the branch past its end, where a new input changes the outcome.
        if let Some(known) = timeline.overviews.get_mut(current) {
            known.until = known.until.min(self.branches.log().end());
        }
        timeline.comparison.take_if(|it| it.other >= count || it.current >= count);
        if let Some(it) = timeline.comparison.as_mut().filter(|it| it.current != current) {
            if it.other == current {
                (it.other, it.frame, it.other_reply) = (it.current, None, None);
            }
            (it.current, it.current_reply) = (current, None);
        }
    }

    /// The branch that Compare offers first: the current one's parent, or else the newest.
    pub(crate) fn branch_to_compare(&self) -> usize {
        let origin = self.branches.all[self.branches.current].origin;
        origin.map_or(self.branches.all.len() - 1, |(parent, _)| parent)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::activity::workbench::{Event, Workbench};
    use world_view::LogLine;

    fn frame(time_us: Micros, log: &[(u64, LogKind)]) -> Frame {
        let line = |&(seq, kind): &(u64, LogKind)| LogLine { seq, kind, ..LogLine::default() };
        Frame { time_us, log: log.iter().map(line).collect(), ..Frame::default() }
    }

    #[test]
    fn commits_alone_do_not_ask_for_an_overview_unless_lines_were_missed() {
        let before = frame(0, &[(1, LogKind::Role)]);
        assert!(!has_overview_changes(
            &before,
            &frame(1, &[(1, LogKind::Role), (2, LogKind::Commit)])
        ));
        assert!(has_overview_changes(
            &before,
            &frame(1, &[(1, LogKind::Role), (2, LogKind::Fault)])
        ));
        assert!(has_overview_changes(&before, &frame(1, &[(3, LogKind::Commit)])));
    }

    #[test]
    fn an_input_replaces_what_a_comparison_saw_after_the_end_of_its_branch() {
        use frame::session::Event::Recorded;
        use session_input::{RecordedInput as Input, SessionInput};
        let mut state = Workbench::new(crate::session::params::parse(""));
        let later = Moment { time_us: 9_000, inputs: 0 };
        state.session.reduce_timeline(TimelineEvent::OtherOverview(0, later, Some(vec![1])));
        let input = Input { time_us: 2_000, what: SessionInput::Act(session_input::Action::Heal) };
        state.reduce(Event::FromLab(FromLab::Session(Recorded { index: 0, input })));
        assert!(state.session.timeline.is_stale);
        state.session.reduce_timeline(TimelineEvent::Overview(vec![2]));
        assert_eq!(*state.session.timeline.overviews[0].encoded, [2]);
    }

    #[test]
    fn an_earlier_overview_does_not_replace_a_later_one() {
        let mut state = Workbench::new(crate::session::params::parse(""));
        for (time_us, byte, kept) in [(5_000, 1, 1), (2_000, 2, 1), (9_000, 3, 3)] {
            state.reduce(Event::FromLab(FromLab::Frame(Box::new(frame(time_us, &[])))));
            state.session.reduce_timeline(TimelineEvent::Overview(vec![byte]));
            assert_eq!(*state.session.timeline.overviews[0].encoded, [kept], "at {time_us}");
        }
    }
}
