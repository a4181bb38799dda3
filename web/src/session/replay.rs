//! Decides when a [`Replay`] starts, advances and ends, and provides its caption.
//!
//! The terminal and the page API do not wait for a replay. When a call returns, or a user's action
//! has led to a new leader or a repaired log, the page asks for the facts, from which `why::replay`
//! chooses the steps. Each step moves and then waits, unless the replay plays by itself. The next
//! command or click ends it at once.

use super::state::SessionState;
use crate::browser::language::{current_language, fill};
use crate::widgets::player::{MOVE_MS, Position, STEP_MS};
use draw::{Highlights, MembershipChange, Replay, Step};
use frame::CommandEnd;
use primitives::{Micros, Role, Status};
use session_input::Speed;
use std::rc::Rc;
use world_view::{Frame, MemberView};

/// How long a step is shown if the replay has started to play by itself.
const REQUEST_STEP_MS: f64 = 1_200.0;
const ELECTION_STEP_MS: f64 = 1_800.0;
/// A shorter replay would be over before the user has looked up from the terminal.
const REPLAY_MS_MIN: f64 = 5_000.0;
/// An election later than this after a user action is not attributed to it.
const CAUSE_WINDOW_US: Micros = 10_000_000;

/// How long the diagram may freeze while it waits for a replay: longer than a write takes, but too
/// short to notice.
const FREEZE_US: Micros = 100_000;
/// A replay that waits for its first Next returns to the present after this time, because nobody asked for it.
const IGNORED_MS: f64 = 12_000.0;
/// A campaign has had its answers after this time.
const CAMPAIGN_US: Micros = 400_000;
/// How long the caption of a membership change stays.
const CHANGE_CAPTION_US: Micros = 30_000_000;

/// The current or most recent replay.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct ReplayState {
    /// The frame at the last user action.
    action: Option<Rc<Frame>>,
    /// That action may still lead to an election, or to the repair of a log.
    awaits_recovery: bool,
    pub(crate) facts: FactsQuery,
    /// The replay of the last command or action, if it has one.
    pub(crate) last: Option<Rc<Replay>>,
    /// A leader has been elected since. Its replay is built when the user asks for it.
    has_election: bool,
    wants_election: bool,
    /// A program or a lesson has acted, and would not press Next.
    is_unattended: bool,
    /// The user has made a timer run out, in order to watch the election.
    is_expected: bool,
    /// It has started by itself, and the user has not pressed any of its buttons.
    is_ignored: bool,
    shown: Option<ShownStep>,
    /// The time for each step. `None` while the steps wait for the user.
    step_ms: Option<f64>,
    /// The frame at which a command was entered. The diagram freezes on it while a replay may
    /// follow, so that the outcome is not shown before the replay starts.
    frozen: Option<Rc<Frame>>,

    /// The latest membership change, and the virtual time at which it was seen.
    change: Option<Rc<(MembershipChange, Micros)>>,
}

#[derive(Clone, Debug, PartialEq)]
struct ShownStep {
    at: usize,
    /// The wall-clock time of its first tick.
    began_ms: Option<f64>,
    is_moving: bool,
    frame: Rc<Frame>,
    highlights: Rc<Highlights>,
}

/// The query for the facts of the next replay.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) enum FactsQuery {
    #[default]
    None,
    /// To be sent once a frame has reached this time.
    Due(Micros),
    Sent,
    Answered(Rc<Vec<u8>>),
}

#[derive(Clone, Debug)]
pub(crate) enum ReplayEvent {
    FactsRequested,
    /// The facts have given this replay, or none.
    Built(Option<Rc<Replay>>),
    /// The user entered a command or clicked an action.
    UserActed,
    /// Nobody is going to press Next in the replay of the last action.
    Unattended,
    /// The current wall-clock time, in milliseconds.
    Tick(f64),
    Repeat,
    Pause,
    Resume,
    /// Pauses at the next or the previous step. The step after the last is the present.
    Step(i8),
    /// Pauses at a step of a slide's replay.
    Show {
        replay: Rc<Replay>,
        at: usize,
        moves: bool,
    },
    Stop,
}

/// The text that takes the place of the headline, or of its detail.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ShownCaption {
    /// `Replay 2/4`, or empty for a membership change.
    pub(crate) label: String,
    pub(crate) text: String,
    pub(crate) detail: String,
    pub(crate) position: Position,
    pub(crate) is_paused: bool,
}

impl ReplayState {
    pub(crate) fn is_playing(&self) -> bool {
        self.shown.is_some()
    }

    pub(crate) fn is_about_logs(&self) -> bool {
        self.is_playing() && self.last.as_ref().is_some_and(|it| it.is_about_logs)
    }

    pub(crate) fn is_paused(&self) -> bool {
        self.is_playing() && self.step_ms.is_none()
    }

    pub(crate) fn needs_ticks(&self) -> bool {
        self.shown
            .as_ref()
            .is_some_and(|it| it.is_moving || self.step_ms.is_some() || self.is_ignored)
    }

    pub(crate) fn is_moving(&self) -> bool {
        self.shown.as_ref().is_some_and(|it| it.is_moving)
    }

    /// Whether a replay is playing, or is about to.
    pub(crate) fn is_under_way(&self) -> bool {
        self.is_playing() || self.facts != FactsQuery::None
    }

    /// Whether the user has asked for the replay that is being built.
    pub(crate) fn is_requested(&self) -> bool {
        self.wants_election || self.is_expected
    }

    /// The steps of the last replay, and the one that is shown.
    pub(crate) fn steps(&self) -> Option<(Vec<Step<()>>, Option<usize>)> {
        let steps = self.last.as_ref()?.steps(&current_language());
        Some((steps, self.shown.as_ref().map(|it| it.at)))
    }

    pub(crate) fn can_repeat(&self) -> bool {
        self.last.is_some() || self.has_election
    }

    pub(crate) fn highlights(&self) -> Option<Rc<Highlights>> {
        self.shown.as_ref().map(|it| Rc::clone(&it.highlights))
    }

    /// The time from which the next replay needs the facts.
    pub(crate) fn facts_since_us(&self) -> Micros {
        self.action.as_ref().filter(|_| !self.wants_election).map_or(0, |it| it.time_us).max(1)
    }

    fn end(&mut self) {
        (self.shown, self.step_ms, self.frozen) = (None, None, None);
    }

    /// Shows a step after `part` of its movement. The step after the last is the present.
    fn show(&mut self, at: usize, part: f64, began_ms: Option<f64>) {
        let Some(replay) = self.last.as_ref().filter(|it| at < it.step_count()) else {
            return self.end();
        };
        let (frame, highlights) = replay.picture(at, part);
        self.shown = Some(ShownStep {
            at,
            began_ms,
            is_moving: part < 1.0,
            frame: frame.into(),
            highlights,
        });
    }

    /// For the style sheet: `reply` in the step that produced the command's output.
    pub(crate) fn stage(&self) -> Option<&'static str> {
        let (replay, shown) = self.last.as_ref().zip(self.shown.as_ref())?;
        Some(if replay.is_about_request() && shown.at + 1 == replay.step_count() {
            "reply"
        } else {
            "playing"
        })
    }

    /// Freezes the diagram on `drawn` when a command is entered.
    pub(crate) fn freeze(&mut self, drawn: &Rc<Frame>) {
        self.frozen = is_real_time(drawn).then(|| Rc::clone(drawn));
    }

    /// Handles a finished command.
    pub(crate) fn command_finished(&mut self, after: &CommandEnd, now: &Frame) {
        if after.last_call.is_some() && is_real_time(now) && !self.is_paused() {
            self.facts = FactsQuery::Due(after.time_us);
        } else {
            self.frozen = None;
        }
    }

    /// Handles a new frame.
    pub(crate) fn receive_frame(&mut self, previous: &Frame, now: &Frame) {
        self.track_membership(previous, now);
        let is_late = |frozen: &Rc<Frame>| now.time_us > frozen.time_us + FREEZE_US;
        if !is_real_time(now) {
            self.frozen = None;
        } else if self.facts == FactsQuery::None {
            self.frozen.take_if(|frozen| is_late(frozen));
        }
        let is_new_leader = |it: &MemberView| {
            it.role == Role::Leader
                && !previous
                    .members
                    .iter()
                    .any(|was| (was.role, was.id, was.term) == (it.role, it.id, it.term))
        };
        let is_start_up = previous.first_leader_us.is_none() && !previous.held;
        if !is_start_up && now.members.iter().any(is_new_leader) {
            self.has_election = true;
        }

        let Some(before) = self.action.as_ref().filter(|_| self.awaits_recovery) else { return };
        if now.time_us > before.time_us + CAUSE_WINDOW_US {
            self.awaits_recovery = false;
        } else if has_recovered(before, now) {
            self.awaits_recovery = false;
            if is_real_time(now) && !self.is_paused() {
                self.facts = FactsQuery::Due(0);
            }
        }
    }

    /// A campaign that the user has started is replayed even if it fails.
    pub(crate) fn expect_campaign(&mut self, now: &Frame) {
        self.is_expected = true;
        if now.speed == Speed::default() && self.awaits_recovery {
            self.facts = FactsQuery::Due(now.time_us + CAMPAIGN_US);
        }
    }

    /// A replay must not start under the menu that the user has just opened.
    pub(crate) fn stop_awaiting(&mut self) {
        self.awaits_recovery = false;
    }

    pub(crate) fn receive_facts(&mut self, facts: Vec<u8>) {
        if self.facts == FactsQuery::Sent {
            self.facts = FactsQuery::Answered(Rc::new(facts));
        }
    }

    pub(crate) fn clear_membership_change(&mut self) {
        self.change = None;
    }

    fn track_membership(&mut self, previous: &Frame, now: &Frame) {
        let pairs = || previous.members.iter().zip(&now.members);
        // A failure outdates the caption's statement on fault tolerance.
        let has_failed = pairs().any(|(was, is)| {
            was.status == Status::Running
                && is.status != was.status
                && draw::cluster_of(now, is)
                    .is_none_or(|it| it.config_role(is) != draw::ConfigRole::Removed)
        });
        self.change.take_if(|change| has_failed || now.time_us > change.1 + CHANGE_CAPTION_US);
        if pairs().any(|(was, is)| was.peers != is.peers)
            && let Some(change) = MembershipChange::between_frames(previous, now)
        {
            self.change = Some(Rc::new((change, now.time_us)));
        }
    }

    /// The caption of the replay's current step, or else of a recent membership change.
    pub(crate) fn caption(&self, now: &Frame) -> Option<ShownCaption> {
        if let (Some(replay), &Some(ShownStep { at, .. })) = (&self.last, &self.shown) {
            let draw::Caption { title: text, detail } = replay.caption(at, &current_language());
            let count = replay.step_count();
            return Some(ShownCaption {
                label: fill("Replay {0}/{1}", &[&(at + 1), &count]),
                text,
                detail,
                position: Position { step: Some(at), count },
                is_paused: self.is_paused(),
            });
        }
        let (change, _) = self.change.as_deref().filter(|_| self.frozen.is_none())?;
        Some(ShownCaption {
            text: change.describe(now, &current_language()),
            ..ShownCaption::default()
        })
    }

    pub(crate) fn reduce(&mut self, event: ReplayEvent, now: &Rc<Frame>, reduced_motion: bool) {
        self.is_ignored &=
            !matches!(event, ReplayEvent::Pause | ReplayEvent::Step(_) | ReplayEvent::Repeat);
        let start = if reduced_motion { 1.0 } else { 0.0 };
        match event {
            ReplayEvent::FactsRequested => self.facts = FactsQuery::Sent,
            ReplayEvent::Built(replay) => {
                (self.facts, self.frozen) = (FactsQuery::None, None);
                let was_asked_for = std::mem::take(&mut self.wants_election);
                self.has_election &= !was_asked_for && replay.is_none();
                let Some(replay) = replay else { return };
                // Someone who types one command after another must not be held up by each.
                self.step_ms = if replay.is_about_request() {
                    Some(REQUEST_STEP_MS)
                } else {
                    let step_ms = ELECTION_STEP_MS.max(REPLAY_MS_MIN / replay.step_count() as f64);
                    (self.is_unattended && !was_asked_for).then_some(step_ms)
                };
                self.last = Some(replay);
                self.is_ignored = !was_asked_for && !self.is_expected;
                self.show(0, start, None);
            }
            ReplayEvent::UserActed => {
                *self = ReplayState {
                    action: Some(Rc::clone(now)),
                    awaits_recovery: true,
                    change: self.change.take(),
                    ..ReplayState::default()
                }
            }
            ReplayEvent::Unattended => self.is_unattended = true,
            ReplayEvent::Tick(now_ms) => {
                let Some(shown) = &mut self.shown else { return };
                let began_ms = *shown.began_ms.get_or_insert(now_ms);
                let at = shown.at;
                if self.step_ms.is_some_and(|it| now_ms >= began_ms + it) {
                    self.show(at + 1, start, Some(now_ms));
                } else if self.is_ignored && now_ms >= began_ms + IGNORED_MS {
                    self.end();
                } else if shown.is_moving {
                    self.show(at, (now_ms - began_ms) / MOVE_MS, Some(began_ms));
                }
            }
            ReplayEvent::Pause => self.step_ms = None,
            ReplayEvent::Resume => self.step_ms = Some(STEP_MS.into()),
            ReplayEvent::Step(offset) => {
                let count = self.last.as_ref().map_or(0, |it| it.step_count());
                let at = self
                    .shown
                    .as_ref()
                    .map_or(count, |it| it.at)
                    .saturating_add_signed(offset.into());
                self.step_ms = None;
                self.show(at, if offset < 0 { 1.0 } else { start }, None);
            }
            ReplayEvent::Repeat if self.has_election => {
                (self.facts, self.wants_election) = (FactsQuery::Due(0), true)
            }
            ReplayEvent::Repeat => {
                self.end();
                self.show(0, start, None);
            }
            ReplayEvent::Show { replay, at, moves } => {
                self.end();
                (self.last, self.is_ignored) = (Some(replay), false);
                self.show(at, if moves { start } else { 1.0 }, None);
            }
            ReplayEvent::Stop => self.end(),
        }
    }
}

/// The first cluster's leader, if it has a quorum.
pub(crate) fn leader(frame: &Frame) -> Option<&MemberView> {
    draw::clusters(frame).first().and_then(draw::Cluster::leader_with_quorum)
}

/// Whether there is a new leader, or a member that was behind has caught up.
fn has_recovered(before: &Frame, now: &Frame) -> bool {
    let Some(new) = leader(now) else { return false };
    let Some(old) = leader(before).filter(|old| (&old.name, old.term) == (&new.name, new.term))
    else {
        return true;
    };
    // A log can be as long as the leader's, and end with an entry of another term.
    let last_entry =
        |member: &MemberView| (member.last_index, member.cells.last().map(|it| it.term));
    let has_caught_up = |member: &MemberView| {
        let was = before.members.iter().find(|it| it.name == member.name);
        member.status == Status::Running
            && member.commit >= new.commit
            && was.is_none_or(|was| {
                was.commit < old.commit && last_entry(was) != last_entry(old) || was.term < old.term
            })
    };
    now.members.iter().any(has_caught_up)
}

/// Only the second module may call this, or the explanations move into the first.
pub(crate) fn build_replay(state: &SessionState) -> Option<Replay> {
    let replays = &state.diagram.replays;
    let FactsQuery::Answered(facts) = &replays.facts else { return None };
    let facts = primitives::decode(facts).ok()?;
    let explanation = if replays.wants_election {
        why::replay_election(&facts)
    } else {
        why::replay(&facts, replays.action.as_ref()?.time_us)
    };
    Some(state.replay_of(&explanation?))
}

/// Whether the simulation runs in real time. At lower speeds a replay adds nothing, and at higher
/// ones it is not wanted.
fn is_real_time(frame: &Frame) -> bool {
    !frame.held && frame.speed == Speed::default()
}

impl SessionState {
    pub(crate) fn replay_of(&self, explanation: &why_data::Explanation) -> Replay {
        let mut now = (*self.frame).clone();
        draw::members::name_added_members(&mut now, &self.diagram.membership);
        Replay::new(explanation, self.diagram.replays.action.as_deref().unwrap_or(&now), &now)
    }

    /// The frame for the diagram: the replay's, the frozen one before a replay, or the current one.
    pub(crate) fn diagram_frame(&self) -> Rc<Frame> {
        let ReplayState { shown, frozen, .. } = &self.diagram.replays;
        Rc::clone(
            shown
                .as_ref()
                .map(|it| &it.frame)
                .or(frozen.as_ref())
                .unwrap_or(&self.diagram.shown_frame),
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::activity::state::State;
    use crate::activity::workbench::Event;
    use crate::activity::workbench::terminal::TerminalEvent;
    use frame::FromLab;
    use timeline::facts::{Answer, Call, Facts, Member, MemberIndex, Request, Run};
    use world_view::CallView;

    fn at(time_us: Micros) -> Event {
        Event::FromLab(FromLab::Frame(Box::new(Frame { time_us, ..Frame::default() })))
    }

    /// The facts of a serializable read, whose replay has two steps.
    fn facts_of_read() -> Vec<u8> {
        let mut facts = Facts { members: vec![Member::default()], ..Facts::default() };
        facts.now.members.push(why::MemberState::default());
        facts.now.time_us = 1_000;
        let call = Call {
            request: Request::Range {
                key: "a".into(),
                is_one_key: true,
                revision: 0,
                is_serializable: true,
                needs: Default::default(),
            },
            member: Some(MemberIndex(0)),
            state: facts.now.clone(),
            answer: Some(Answer::Ok { revision: 1, is_negative: false }),
            answered_us: 2_000,
            host_call: 1,
            world_call: 1,
            address: String::new(),
            connection: None,
            proposal: None,
            read_index: None,
        };
        let calls = [call].into();
        facts.runs.push_back(Run {
            began_us: 1_000,
            ended_us: Some(2_000),
            code: Some(0),
            calls,
            ..Run::default()
        });
        facts.encode()
    }

    /// A page on which a command has been entered, and its call has returned.
    fn state_after_call() -> State {
        let mut state = State::new(crate::session::params::parse("?members=3"));
        state.reduce(Event::FromLab(FromLab::Ready));
        state.reduce(at(500));
        state.reduce(Event::Replay(ReplayEvent::UserActed));
        state.reduce(TerminalEvent::LineSent {
            call: 1,
            host: "client".into(),
            line: "etcdctl get a".into(),
        });
        state.reduce(at(26_000));
        state
    }

    /// Ends the command, and does what [`prepare_replay`] does.
    fn finish_command(state: &mut State) {
        let after = CommandEnd { last_call: Some(CallView::default()), ..CommandEnd::default() };
        state.reduce(Event::FromLab(FromLab::Done {
            call: 1,
            code: 0,
            output: String::new(),
            after,
        }));
        state.reduce(Event::Replay(ReplayEvent::FactsRequested));
        state.reduce(at(300_000));
        assert_eq!(state.session.diagram_frame().time_us, 500, "the result is not shown meanwhile");
        state.session.diagram.replays.receive_facts(facts_of_read());
        state.reduce(Event::Replay(ReplayEvent::Built(build_replay(&state.session).map(Rc::new))));
    }

    /// A replay of two steps that has just begun.
    fn playing_replay() -> ReplayState {
        let mut state = state_after_call();
        finish_command(&mut state);
        state.workbench.session.diagram.replays
    }

    #[test]
    fn a_replay_runs_until_its_end_or_the_next_click() {
        let mut replays = playing_replay();
        let now = Rc::new(Frame::default());
        let mut label = |event| {
            replays.reduce(event, &now, false);
            replays.caption(&now).map(|caption| caption.label).unwrap_or_default()
        };
        assert_eq!(label(ReplayEvent::Tick(1_000.0)), "Replay 1/2");
        assert_eq!(label(ReplayEvent::Tick(2_500.0)), "Replay 2/2");
        assert_eq!(label(ReplayEvent::Tick(4_500.0)), "", "it is over");
        assert_eq!(label(ReplayEvent::Repeat), "Replay 1/2", "from its start");
        assert_eq!(label(ReplayEvent::Tick(5_000.0)), "Replay 1/2");
        assert_eq!(label(ReplayEvent::Tick(99_000.0)), "Replay 1/2", "it waits");
        assert_eq!(label(ReplayEvent::Stop), "");
        assert_eq!(label(ReplayEvent::Repeat), "Replay 1/2", "it can still be repeated");
    }

    #[test]
    fn a_paused_replay_stays_and_can_be_stepped_through() {
        let mut replays = playing_replay();
        let now = Rc::new(Frame::default());
        for (event, label) in [
            (ReplayEvent::Tick(1_000.0), "Replay 1/2"),
            (ReplayEvent::Pause, "Replay 1/2"),
            (ReplayEvent::Tick(99_000.0), "Replay 1/2"),
            (ReplayEvent::Step(-1), "Replay 1/2"),
            (ReplayEvent::Step(1), "Replay 2/2"),
            (ReplayEvent::Step(-1), "Replay 1/2"),
            (ReplayEvent::Resume, "Replay 1/2"),
            (ReplayEvent::Tick(100_000.0), "Replay 1/2"),
            (ReplayEvent::Tick(103_000.0), "Replay 2/2"),
            (ReplayEvent::Step(1), ""),
            (ReplayEvent::Step(-1), "Replay 2/2"),
        ] {
            replays.reduce(event.clone(), &now, false);
            assert_eq!(
                replays.caption(&now).map(|it| it.label).unwrap_or_default(),
                label,
                "{event:?}"
            );
        }
    }

    #[test]
    fn a_command_without_a_replay_does_not_repeat_an_older_one() {
        let mut replays = playing_replay();
        let now = Rc::new(Frame::default());
        replays.reduce(ReplayEvent::UserActed, &now, false);
        replays.command_finished(&CommandEnd::default(), &now);
        replays.receive_frame(&now, &now);
        replays.reduce(ReplayEvent::Repeat, &now, false);
        assert!(!replays.is_playing() && replays.last.is_none());
    }

    #[test]
    fn the_diagram_shows_no_result_before_its_replay() {
        let mut state = state_after_call();
        assert_eq!(
            (state.session.frame.time_us, state.session.diagram_frame().time_us),
            (26_000, 500)
        );
        finish_command(&mut state);
        state.reduce(at(400_000));
        assert_eq!(state.session.diagram_frame().flights.len(), 1, "only the request");
        let mut state = state_after_call();
        state.reduce(at(110_000));
        assert_eq!(state.session.diagram_frame().time_us, 110_000, "a slow command is shown live");
    }

    #[test]
    fn facts_that_arrive_after_the_next_command_start_no_replay() {
        let mut replays = playing_replay();
        let now = Rc::new(Frame::default());
        replays.reduce(ReplayEvent::FactsRequested, &now, false);
        replays.reduce(ReplayEvent::UserActed, &now, false);
        replays.receive_facts(facts_of_read());
        assert_eq!(replays.facts, FactsQuery::None);
    }
}
