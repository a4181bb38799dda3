//! Decides when a [`Replay`] starts and ends, and holds the caption beside the diagram.
//!
//! The terminal and the page API do not wait for a replay. One starts when a call returns, or when
//! a user action has led to a new leader; the next command or click ends it at once. It can be
//! paused, stepped through, and repeated more slowly until the next command or action.

use crate::page::language::{current_language, fill};
use crate::session::controller::Controller;
use crate::state::{Event, State};
use draw::{MembershipChange, Replay};
use frame::{CallView, CommandEnd, Flight, Frame, Micros, Speed, Status};
use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use js_sys::Date;
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen::JsCast;

/// The slowdown factor of a repeated replay.
const REPEAT_SLOWDOWN: f64 = 2.0;
/// With reduced motion, a replay checks this often whether its next step is due.
const TICK_MS: u32 = 300;
/// An election later than this after a user action is not attributed to it.
const CAUSE_WINDOW_US: Micros = 10_000_000;
/// How long messages are kept.
const RETENTION_US: Micros = 2_000_000;
/// How long the diagram may freeze while it waits for a replay: longer than a write takes, but too
/// short to notice.
const FREEZE_US: Micros = 100_000;
/// How long the caption of a membership change stays.
const CHANGE_CAPTION_US: Micros = 30_000_000;

/// The current or most recent replay.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct ReplayState {
    /// The messages seen in the frames of the last few seconds, newest last.
    flights: Rc<Vec<Flight>>,
    /// A finished call, to be replayed once a frame has all its messages.
    finished: Option<CallView>,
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
    /// The virtual time of the last user action, and the leader at that time.
    action: Option<(Micros, Option<String>)>,
    /// The latest membership change, and the virtual time at which it was seen.
    change: Option<Rc<(MembershipChange, Micros)>>,
}

#[derive(Clone, Debug)]
pub(crate) enum ReplayEvent {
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
        self.finished = after.last_call.clone().filter(|_| is_real_time(now));
        if self.finished.is_none() {
            self.frozen = None;
        }
    }

    /// Handles a new frame.
    pub(crate) fn receive_frame(&mut self, previous: &Frame, now: &Frame) {
        self.track_membership(previous, now);
        let is_late = |frozen: &Rc<Frame>| now.time_us > frozen.time_us + FREEZE_US;
        if !is_real_time(now) || self.frozen.as_ref().is_some_and(is_late) {
            self.frozen = None;
        }
        if !is_real_time(now) {
            self.finished = None;
            return;
        }
        let seen = self.flights.last().map_or(0, |last| last.id);
        let flights = Rc::make_mut(&mut self.flights);
        flights.retain(|flight| flight.arrives_us + RETENTION_US > now.time_us);
        // A real client's request must not be taken for that of the user's command.
        let is_own = |flight: &&Flight| {
            draw::external_clients::clients(now).all(|it| it.name != flight.from)
        };
        flights
            .extend(now.flights.iter().filter(|flight| flight.id > seen).filter(is_own).cloned());
        let mut replay = None;
        if let Some((acted_us, before)) = &self.action
            && now.time_us < acted_us + CAUSE_WINDOW_US
            && let Some((winner, term)) =
                leader(now).filter(|(name, _)| Some(name) != before.as_ref())
        {
            replay = Replay::for_election(flights, &winner, term, now);
            // Replay this election only once, and instead of the call that caused it.
            (self.action, self.finished) = (None, None);
        }
        if let Some(call) = self.finished.take_if(|call| call.sent_us + call.took_us <= now.time_us)
        {
            let change = self.change.as_deref().filter(|(_, seen_us)| *seen_us > call.sent_us);
            replay = Replay::for_call(flights, &call, change.map(|(change, _)| change), now);
            self.frozen = None;
        }
        if let Some(replay) = replay {
            self.last = Some(Rc::new(replay));
            self.begin(1.0);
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
                && !is.reason.contains("removed")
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
                is_paused: self.is_paused,
            });
        }
        let (change, _) = self.change.as_deref().filter(|_| self.frozen.is_none())?;
        Some(Caption {
            label: String::new(),
            text: change.describe(now, &current_language()),
            is_paused: false,
        })
    }

    pub(crate) fn reduce(&mut self, event: ReplayEvent, now: &Frame, in_steps: bool) {
        match event {
            ReplayEvent::UserActed => {
                self.end();
                (self.finished, self.last) = (None, None);
                self.action = Some((now.time_us, leader(now).map(|(name, _)| name)));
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

/// The parts of the page in which a pointer press is not an action on the cluster.
const KEEPS_REPLAY: &str = ".caption-bar, .hold, .lesson-step";

/// Any other pointer press ends a replay, since a user who acts needs to see the current state.
pub(crate) fn install(controller: &Rc<Controller>) {
    let Some(document) = web_sys::window().and_then(|w| w.document()) else { return };
    let controller = Rc::clone(controller);
    EventListener::new(&document, "pointerdown", move |event| {
        let target = event.target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
        let keeps_it =
            target.is_some_and(|it| it.closest(KEEPS_REPLAY).is_ok_and(|it| it.is_some()));
        if !keeps_it && controller.state().diagram.replays.is_playing() {
            controller.dispatch(Event::Replay(ReplayEvent::Stop));
        }
    })
    .forget();
}

/// The name and term of the first cluster's leader, if it has a quorum.
fn leader(frame: &Frame) -> Option<(String, u64)> {
    let clusters = draw::clusters(frame);
    let leader = clusters.first().and_then(draw::Cluster::leader_with_quorum);
    leader.map(|leader| (leader.name.clone(), leader.term))
}

/// Whether the simulation runs in real time. At lower speeds a replay adds nothing, and at higher
/// ones it is not wanted.
fn is_real_time(frame: &Frame) -> bool {
    !frame.held && frame.speed == Speed::default()
}

impl State {
    /// The frame for the diagram: the replay's, the frozen one before a replay, or the current one.
    pub(crate) fn diagram_frame(&self) -> Rc<Frame> {
        let ReplayState { frame, frozen, .. } = &self.diagram.replays;
        Rc::clone(frame.as_ref().or(frozen.as_ref()).unwrap_or(&self.diagram.shown_frame))
    }
}

/// The timer for the replay's next step, with reduced motion.
#[derive(Default)]
pub(crate) struct ReplayTimer {
    is_set: Cell<bool>,
}

/// Advances the replay, if one is playing. Called after every render.
pub(crate) fn advance_replay(controller: &Rc<Controller>) {
    if !controller.state().diagram.replays.is_playing()
        || controller.state().diagram.replays.is_paused
    {
        return;
    }
    let next = {
        let handle = Rc::clone(controller);
        move || handle.dispatch(Event::Replay(ReplayEvent::Tick(Date::now())))
    };
    if !controller.state().page.reduced_motion {
        next();
    } else if !controller.replay_timer.is_set.replace(true) {
        let handle = Rc::clone(controller);
        Timeout::new(TICK_MS, move || {
            handle.replay_timer.is_set.set(false);
            next();
        })
        .forget();
    }
}

/// Repeats the last replay.
pub(crate) fn repeat_replay(controller: &Rc<Controller>) {
    controller.dispatch(Event::Replay(ReplayEvent::Repeat));
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::terminal::TerminalEvent;
    use frame::{FromLab, MessageKind};

    fn get_request_messages() -> Vec<Flight> {
        let flight = |kind, from: &str, to: &str, sent_us| Flight {
            kind,
            id: sent_us + 1,
            from: from.into(),
            to: to.into(),
            sent_us,
            arrives_us: sent_us + 5,
            ..Flight::default()
        };
        vec![
            flight(MessageKind::Call, "client", "m1", 0),
            flight(MessageKind::Reply, "m1", "client", 10),
        ]
    }

    fn command_outcome() -> CommandEnd {
        let call = CallView { method: "Range".into(), took_us: 15, ..CallView::default() };
        CommandEnd { last_call: Some(call), ..CommandEnd::default() }
    }

    fn frame(commit: u64, flights: Vec<Flight>) -> Frame {
        let members = vec![frame::MemberView { commit, ..frame::MemberView::default() }];
        Frame { time_us: 100, flights, members, ..Frame::default() }
    }

    /// A replay of two steps that has just begun.
    fn playing_replay() -> ReplayState {
        let mut replays = ReplayState::default();
        let now = frame(5, get_request_messages());
        replays.receive_frame(&now, &now);
        assert!(!replays.is_playing(), "no command has finished");
        replays.command_finished(&command_outcome(), &now);
        replays.receive_frame(&now, &frame(5, Vec::new()));
        replays
    }

    #[test]
    fn a_replay_runs_until_its_end_or_the_next_click() {
        let mut replays = playing_replay();
        let now = frame(5, Vec::new());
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
        let now = frame(5, Vec::new());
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
        let now = frame(5, Vec::new());
        replays.reduce(ReplayEvent::UserActed, &now, false);
        replays.command_finished(&CommandEnd::default(), &now);
        replays.receive_frame(&now, &now);
        replays.reduce(ReplayEvent::Repeat, &now, false);
        assert!(!replays.is_playing() && replays.last.is_none());
    }

    #[test]
    fn later_frames_are_not_part_of_a_replay() {
        let mut replays = playing_replay();
        replays.reduce(ReplayEvent::Tick(1_000.0), &frame(9, Vec::new()), false);
        assert_eq!(replays.frame.map(|frame| frame.members[0].commit), Some(5));
    }

    #[test]
    fn the_diagram_shows_no_result_before_its_replay() {
        let at = |time_us, flights| {
            let frame = Frame { time_us, flights, ..Frame::default() };
            Event::FromLab(FromLab::Frame(Box::new(frame)))
        };
        for has_replay in [true, false] {
            let mut state = State::new(crate::session::params::parse("?members=3"));
            state.reduce(Event::FromLab(FromLab::Ready));
            state.reduce(at(500, Vec::new()));
            let host = "client".into();
            let line = "etcdctl get a".into();
            state.reduce(TerminalEvent::LineSent { call: 1, host, line });
            // The call is in flight, and then completes before its command finishes.
            state.reduce(at(10_000, get_request_messages()[..1].to_vec()));
            state.reduce(at(26_000, get_request_messages()));
            assert_eq!((state.frame.time_us, state.diagram_frame().time_us), (26_000, 500));
            if has_replay {
                let code = 0;
                let output = String::new();
                let after = command_outcome();
                state.reduce(Event::FromLab(FromLab::Done { call: 1, code, output, after }));
                state.reduce(at(30_000, Vec::new()));
                assert_eq!(state.diagram_frame().flights.len(), 1, "only the request");
            } else {
                state.reduce(at(110_000, Vec::new()));
                assert_eq!(state.diagram_frame().time_us, 110_000, "a slow command is shown live");
            }
        }
    }
}
