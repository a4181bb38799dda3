//! Decides when a [`Replay`] starts and ends, and holds the caption beside the diagram.
//!
//! The terminal and the page API do not wait for a replay. When a call returns, or a user's action
//! has led to a new leader or a repaired log, the page asks for the facts, from which `why::replay`
//! chooses the steps. The next command or click ends a replay at once. It can be paused, stepped
//! through, and repeated more slowly until the next command or action.

use super::state::SessionState;
use crate::activity::state::{Event, State};
use crate::browser::language::{current_language, fill};
use crate::widgets::player::Position;
use draw::{MembershipChange, Replay, ReplayContext};
use frame::{CommandEnd, Frame, MemberView, Micros, Speed, Status};
use std::rc::Rc;

/// The slowdown factor of a repeated replay.
const REPEAT_SLOWDOWN: f64 = 2.0;
/// An election later than this after a user action is not attributed to it.
const CAUSE_WINDOW_US: Micros = 10_000_000;

/// How long the diagram may freeze while it waits for a replay: longer than a write takes, but too
/// short to notice.
const FREEZE_US: Micros = 100_000;
/// How long the caption of a membership change stays.
const CHANGE_CAPTION_US: Micros = 30_000_000;

/// The current or most recent replay.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct ReplayState {
    /// The frame at the last user action.
    pub(crate) action: Option<Rc<Frame>>,
    /// That action may still lead to an election, or to the repair of a log.
    awaits_recovery: bool,
    pub(crate) facts: FactsQuery,
    /// The replay of the last command or action, if it has one.
    pub(crate) last: Option<Rc<Replay>>,
    /// The slowdown factor; `None` while no replay is playing.
    slowdown: Option<f64>,
    /// How much of it has been played, from 0 to 1.
    part: f64,
    /// The wall-clock time of the last tick; `None` until a frame has been drawn.
    ticked_ms: Option<f64>,
    /// The user has paused it, or steps through it.
    pub(crate) is_paused: bool,
    /// The replay's current frame, for the diagram.
    frame: Option<Rc<Frame>>,
    /// The frame at which a command was entered. The diagram freezes on it while a replay may
    /// follow, so that the outcome is not shown before the replay starts.
    frozen: Option<Rc<Frame>>,

    /// The latest membership change, and the virtual time at which it was seen.
    change: Option<Rc<(MembershipChange, Micros)>>,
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
    /// The current wall-clock time, in milliseconds.
    Tick(f64),
    Repeat,
    Pause,
    Resume,
    /// Pauses at the next or the previous step. The step after the last is the present.
    Step(i8),
    Stop,
}

/// The text in the caption bar.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Caption {
    /// `Replay 2/4`, or empty for a membership change.
    pub(crate) label: String,
    pub(crate) text: String,
    pub(crate) position: Position,
    pub(crate) is_paused: bool,
}

impl ReplayState {
    pub(crate) fn is_playing(&self) -> bool {
        self.slowdown.is_some()
    }

    fn begin(&mut self, slower: f64) {
        self.end();
        let Some(replay) = &self.last else { return };
        // The very next render shows the replay's first frame.
        self.frame = Some(Rc::new(replay.frame_at(0.0)));
        self.slowdown = Some(slower);
    }

    fn end(&mut self) {
        (self.slowdown, self.ticked_ms, self.frame, self.frozen) = (None, None, None, None);
        (self.part, self.is_paused) = (0.0, false);
    }

    /// For the style sheet: `reply` in the step that produced the command's output.
    pub(crate) fn stage(&self) -> Option<&'static str> {
        let (replay, frame) = self.last.as_ref().zip(self.frame.as_ref())?;
        Some(if replay.shows_reply(frame) { "reply" } else { "playing" })
    }

    /// Shows the replay at `part`, or at the middle of that step. It ends outside 0 to 1.
    fn go_to(&mut self, part: f64, in_steps: bool) {
        let replay = self.last.as_ref().filter(|_| self.is_playing() && (0.0..1.0).contains(&part));
        let Some(replay) = replay else { return self.end() };
        let shown = if in_steps { replay.middle_of_step(part, 0) } else { part };
        (self.part, self.frame) = (part, Some(Rc::new(replay.frame_at(shown))));
    }

    /// Freezes the diagram on `drawn` when a command is entered.
    pub(crate) fn freeze(&mut self, drawn: &Rc<Frame>) {
        self.frozen = is_real_time(drawn).then(|| Rc::clone(drawn));
    }

    /// Handles a finished command.
    pub(crate) fn command_finished(&mut self, after: &CommandEnd, now: &Frame) {
        if after.last_call.is_some() && is_real_time(now) {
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
        let Some(before) = self.action.as_ref().filter(|_| self.awaits_recovery) else { return };
        if now.time_us > before.time_us + CAUSE_WINDOW_US {
            self.awaits_recovery = false;
        } else if is_real_time(now) && has_recovered(before, now) {
            self.awaits_recovery = false;
            self.facts = FactsQuery::Due(0);
        }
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
    pub(crate) fn caption(&self, now: &Frame) -> Option<Caption> {
        if let (Some(replay), Some(frame)) = (&self.last, &self.frame) {
            let draw::Caption { step, steps, text } = replay.caption(frame, &current_language());
            return Some(Caption {
                label: fill("Replay {0}/{1}", &[&step, &steps]),
                text,
                position: Position { step: Some(step - 1), count: steps },
                is_paused: self.is_paused,
            });
        }
        let (change, _) = self.change.as_deref().filter(|_| self.frozen.is_none())?;
        Some(Caption {
            label: String::new(),
            text: change.describe(now, &current_language()),
            position: Position::default(),
            is_paused: false,
        })
    }

    pub(crate) fn reduce(&mut self, event: ReplayEvent, now: &Rc<Frame>, in_steps: bool) {
        match event {
            ReplayEvent::FactsRequested => self.facts = FactsQuery::Sent,
            ReplayEvent::Built(replay) => {
                (self.facts, self.frozen) = (FactsQuery::None, None);
                if replay.is_some() {
                    self.last = replay;
                    self.begin(1.0);
                }
            }
            ReplayEvent::UserActed => {
                self.end();
                (self.facts, self.last) = (FactsQuery::None, None);
                (self.action, self.awaits_recovery) = (Some(Rc::clone(now)), true);
            }
            ReplayEvent::Tick(now_ms) => {
                let (Some(replay), Some(slower)) = (&self.last, self.slowdown) else { return };
                if !self.is_paused {
                    let passed_ms = now_ms - self.ticked_ms.replace(now_ms).unwrap_or(now_ms);
                    self.go_to(self.part + passed_ms / (replay.duration_ms() * slower), in_steps);
                }
            }
            ReplayEvent::Pause => (self.is_paused, self.ticked_ms) = (self.is_playing(), None),
            ReplayEvent::Resume => self.is_paused = false,
            ReplayEvent::Step(offset) => {
                if !self.is_playing() && offset < 0 {
                    self.begin(1.0);
                    self.part = 1.0;
                }
                let Some(replay) = &self.last else { return };
                let part =
                    replay.middle_of_step(self.part, offset).max(replay.middle_of_step(0.0, 0));
                (self.is_paused, self.ticked_ms) = (true, None);
                self.go_to(part, true);
            }
            ReplayEvent::Repeat => self.begin(REPEAT_SLOWDOWN),
            ReplayEvent::Stop => self.end(),
        }
    }
}

/// The first cluster's leader, if it has a quorum.
fn leader(frame: &Frame) -> Option<&MemberView> {
    draw::clusters(frame).first().and_then(draw::Cluster::leader_with_quorum)
}

/// Whether there is a new leader, or a member that was behind has caught up.
fn has_recovered(before: &Frame, now: &Frame) -> bool {
    let Some(new) = leader(now) else { return false };
    let Some(old) = leader(before).filter(|old| old.name == new.name) else { return true };
    let has_caught_up = |member: &MemberView| {
        let was = before.members.iter().find(|it| it.name == member.name);
        member.status == Status::Running
            && member.commit >= new.commit
            && was.is_none_or(|was| {
                was.commit < old.commit && was.last_index != old.last_index || was.term < old.term
            })
    };
    now.members.iter().any(has_caught_up)
}

/// Only the second module may call this, or the explanations move into the first.
pub(crate) fn build_replay(state: &SessionState) -> Option<Replay> {
    let replays = &state.diagram.replays;
    let (FactsQuery::Answered(facts), Some(before)) = (&replays.facts, &replays.action) else {
        return None;
    };
    let explanation = why::replay(&frame::decode(facts).ok()?, before.time_us)?;
    let change = replays.change.as_deref().filter(|(_, seen_us)| *seen_us > before.time_us);
    let change = change.map(|(change, _)| change);
    let mut now = (*state.frame).clone();
    draw::members::name_added_members(&mut now, &state.diagram.membership);
    Some(Replay::new(&explanation, ReplayContext { before, now: &now, change }))
}

/// Whether the simulation runs in real time. At lower speeds a replay adds nothing, and at higher
/// ones it is not wanted.
fn is_real_time(frame: &Frame) -> bool {
    !frame.held && frame.speed == Speed::default()
}

impl SessionState {
    /// The frame for the diagram: the replay's, the frozen one before a replay, or the current one.
    pub(crate) fn diagram_frame(&self) -> Rc<Frame> {
        let ReplayState { frame, frozen, .. } = &self.diagram.replays;
        Rc::clone(frame.as_ref().or(frozen.as_ref()).unwrap_or(&self.diagram.shown_frame))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::activity::state::terminal::TerminalEvent;
    use frame::{CallView, FromLab};
    use timeline::facts::{Answer, Call, Facts, Member, Request, Run};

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
            member: Some(0),
            state: facts.now.clone(),
            answer: Some(Answer::Ok { revision: 1, is_negative: false }),
            answered_us: 2_000,
            host_call: 1,
            world_call: 1,
            address: String::new(),
            socket: None,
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
        state.session.diagram.replays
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
        assert_eq!(label(ReplayEvent::Tick(4_500.0)), "", "it is over");
        assert_eq!(label(ReplayEvent::Repeat), "Replay 1/2", "from its start");
        assert_eq!(label(ReplayEvent::Tick(5_000.0)), "Replay 1/2");
        assert_eq!(label(ReplayEvent::Tick(9_000.0)), "Replay 2/2", "slower");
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
            (ReplayEvent::Tick(101_500.0), "Replay 2/2"),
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
