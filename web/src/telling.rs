//! Replays (`Story`): the messages caused by one command, animated in the diagram in about 2.5
//! seconds.
//!
//! The console and the page API do not wait for a replay. One starts when a call returns, or when a
//! user action has led to a new leader; the next command or click ends it at once. It can be
//! repeated more slowly.

use crate::lab::Lab;
use crate::state::{Event, State};
use draw::Story;
use frame::{After, Flight, Frame, Micros, Speed};
use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use js_sys::Date;
use std::rc::Rc;

/// The slowdown factor of a repeated replay.
const AGAIN: f64 = 3.0;
/// With reduced motion, a replay advances in steps of this length.
const STEP_MS: u32 = 500;
/// An election later than this after a user action is not attributed to it.
const CAUSED_US: Micros = 10_000_000;
/// How long messages are kept. A replay is given up after twice this time.
const KEPT_US: Micros = 2_000_000;
/// How long the diagram may freeze while it waits for a replay: longer than a write takes, but too
/// short to notice.
const STILL_US: Micros = 100_000;

/// The current or most recent replay.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Telling {
    /// The messages seen in the frames of the last few seconds, newest last.
    flights: Rc<Vec<Flight>>,
    wanted: Option<Wanted>,
    /// The last replay and the frame at its end. Later frames are not part of it.
    pub(crate) story: Option<Rc<(Story, Rc<Frame>)>>,
    /// The slowdown factor; `None` while no replay is playing.
    slower: Option<f64>,
    /// The wall-clock start of playback; `None` until its first frame has been drawn.
    from_ms: Option<f64>,
    /// The replay's current frame, for the diagram.
    pub(crate) frame: Option<Rc<Frame>>,
    /// The frame at which a command was entered. The diagram freezes on it while a replay may
    /// follow, so that the outcome is not shown before the replay starts.
    before: Option<Rc<Frame>>,
    /// The virtual time of the last user action, and the leader at that time.
    pressed: Option<(Micros, Option<String>)>,
}

/// A replay that starts as soon as its last message has been seen.
#[derive(Clone, Debug, PartialEq)]
struct Wanted {
    since_us: Micros,
    /// The winner and term, if the replay is of an election.
    election: Option<(String, u64)>,
}

#[derive(Clone, Debug)]
pub(crate) enum TellingEvent {
    Pressed,
    /// The current wall-clock time, in milliseconds.
    Now(f64),
    Again,
    Ends,
}

impl Telling {
    pub(crate) fn is_on(&self) -> bool {
        self.slower.is_some()
    }

    fn begin(&mut self, slower: f64) {
        self.end();
        let Some(told) = &self.story else { return };
        let (story, after) = &**told;
        // The very next render shows the replay's first frame.
        self.frame = Some(Rc::new(story.frame(0.0, after)));
        self.slower = Some(slower);
    }

    fn end(&mut self) {
        (self.slower, self.from_ms, self.frame, self.before) = (None, None, None, None);
    }

    /// Freezes the diagram on `drawn` when a command is entered.
    pub(crate) fn expect(&mut self, drawn: &Rc<Frame>) {
        self.before = is_live(drawn).then(|| Rc::clone(drawn));
    }

    /// Handles a finished command. The next frame has all the messages caused by its last call.
    pub(crate) fn hear(&mut self, after: &After, now: &Frame) {
        match after.last_call.as_ref().filter(|_| is_live(now)) {
            Some(call) => {
                self.wanted = Some(Wanted { since_us: call.sent_us, election: None });
            }
            None => self.before = None,
        }
    }

    /// Handles a new frame.
    pub(crate) fn see(&mut self, now: &Rc<Frame>) {
        let is_late = |before: &Rc<Frame>| now.time_us > before.time_us + STILL_US;
        if !is_live(now) || self.before.as_ref().is_some_and(is_late) {
            self.before = None;
        }
        if !is_live(now) {
            return;
        }
        let seen = self.flights.last().map_or(0, |last| last.id);
        let flights = Rc::make_mut(&mut self.flights);
        flights.retain(|flight| flight.arrives_us + KEPT_US > now.time_us);
        flights.extend(now.flights.iter().filter(|flight| flight.id > seen).cloned());
        if let Some((pressed_us, before)) = &self.pressed
            && now.time_us < pressed_us + CAUSED_US
            && let Some(elected) = leader(now).filter(|(name, _)| Some(name) != before.as_ref())
        {
            let since_us = now.time_us.saturating_sub(KEPT_US);
            self.wanted = Some(Wanted { since_us, election: Some(elected) });
            // Replay this election only once.
            self.pressed = None;
        }
        let Some(Wanted { since_us, election }) = &self.wanted else { return };
        let first = self.flights.iter().position(|flight| flight.sent_us >= *since_us);
        let flights = &self.flights[first.unwrap_or(self.flights.len())..];
        let story = match election {
            Some((winner, term)) => Story::of_election(flights, winner, *term),
            None => Story::of_call(flights),
        };
        if let Some(story) = story {
            (self.story, self.wanted) = (Some(Rc::new((story, Rc::clone(now)))), None);
            self.begin(1.0);
        } else if *since_us + 2 * KEPT_US < now.time_us {
            self.wanted = None;
        }
    }

    pub(crate) fn reduce(&mut self, event: TellingEvent, now: &Frame, in_steps: bool) {
        match event {
            TellingEvent::Pressed => {
                self.end();
                self.wanted = None;
                self.pressed = Some((now.time_us, leader(now).map(|(name, _)| name)));
            }
            TellingEvent::Now(now_ms) => {
                let (Some(told), Some(slower)) = (&self.story, self.slower) else { return };
                let (story, after) = &**told;
                let from_ms = *self.from_ms.get_or_insert(now_ms);
                let part = (now_ms - from_ms) / (story.length_ms() * slower);
                // A clock that was set back ends it, too.
                if !(0.0..1.0).contains(&part) {
                    return self.end();
                }
                let part = if in_steps { story.step(part) } else { part };
                self.frame = Some(Rc::new(story.frame(part, after)));
            }
            TellingEvent::Again => self.begin(AGAIN),
            TellingEvent::Ends => self.end(),
        }
    }
}

/// Any pointer press ends a replay, since a user who acts needs to see the current state.
pub(crate) fn install(lab: &Rc<Lab>) {
    let Some(document) = web_sys::window().and_then(|w| w.document()) else { return };
    let lab = Rc::clone(lab);
    EventListener::new(&document, "pointerdown", move |_| {
        if lab.state().telling.is_on() {
            lab.dispatch(Event::Telling(TellingEvent::Ends));
        }
    })
    .forget();
}

/// The name and term of the first cluster's leader, if it has a quorum.
fn leader(frame: &Frame) -> Option<(String, u64)> {
    let clusters = draw::clusters(frame);
    let leader = clusters.first().and_then(draw::Cluster::leading);
    leader.map(|leader| (leader.name.clone(), leader.term))
}

/// Whether the simulation runs in real time. At lower speeds a replay adds nothing, and at higher
/// ones it is not wanted.
fn is_live(frame: &Frame) -> bool {
    !frame.held && frame.speed == Speed::default()
}

impl State {
    /// The frame for the diagram: the replay's, the frozen one before a replay, or the current one.
    pub(crate) fn drawn(&self) -> Rc<Frame> {
        let Telling { frame, before, .. } = &self.telling;
        Rc::clone(frame.as_ref().or(before.as_ref()).unwrap_or(&self.shown))
    }
}

impl Lab {
    /// Advances the replay, if one is playing. Called after every render.
    pub(crate) fn tell(self: &Rc<Self>) {
        if !self.state().telling.is_on() {
            return;
        }
        let next = {
            let lab = Rc::clone(self);
            move || lab.dispatch(Event::Telling(TellingEvent::Now(Date::now())))
        };
        if !self.state().reduced_motion {
            next();
        } else if !self.tells.replace(true) {
            let lab = Rc::clone(self);
            Timeout::new(STEP_MS, move || {
                lab.tells.set(false);
                next();
            })
            .forget();
        }
    }

    /// Repeats the last replay.
    pub(crate) fn tell_again(self: &Rc<Self>) {
        self.dispatch(Event::Telling(TellingEvent::Again));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use frame::{CallView, FromLab, MessageKind};

    fn put() -> Vec<Flight> {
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

    #[test]
    fn a_replay_runs_until_its_end_or_the_next_action() {
        let frame = |time_us, flights| Rc::new(Frame { time_us, flights, ..Frame::default() });
        let mut telling = Telling::default();
        telling.see(&frame(100, put()));
        assert!(!telling.is_on(), "nobody wants it");
        let after = After { last_call: Some(CallView::default()), ..After::default() };
        telling.hear(&after, &frame(100, Vec::new()));
        telling.see(&frame(200, Vec::new()));
        let now = frame(300, Vec::new());
        let at = |telling: &mut Telling, event| {
            telling.reduce(event, &now, false);
            telling.frame.as_ref().map(|frame| frame.flights.len())
        };
        assert_eq!(at(&mut telling, TellingEvent::Now(1_000.0)), Some(1));
        assert_eq!(at(&mut telling, TellingEvent::Now(2_600.0)), None, "it is over");
        assert_eq!(at(&mut telling, TellingEvent::Again), Some(1), "from its start");
        assert_eq!(at(&mut telling, TellingEvent::Now(3_000.0)), Some(1));
        assert_eq!(at(&mut telling, TellingEvent::Now(6_000.0)), Some(2), "slower");
        assert_eq!(at(&mut telling, TellingEvent::Ends), None);
        assert!(!telling.is_on());
        at(&mut telling, TellingEvent::Again);
        assert!(telling.is_on(), "it can still be told again");
    }

    #[test]
    fn later_frames_are_not_part_of_a_replay() {
        let member = |commit| frame::MemberView { commit, ..frame::MemberView::default() };
        let frame = |commit, flights| {
            Rc::new(Frame { flights, members: vec![member(commit)], ..Frame::default() })
        };
        let mut telling = Telling::default();
        let after = After { last_call: Some(CallView::default()), ..After::default() };
        telling.hear(&after, &frame(5, Vec::new()));
        telling.see(&frame(5, put()));
        telling.reduce(TellingEvent::Now(1_000.0), &frame(9, Vec::new()), false);
        assert_eq!(telling.frame.map(|frame| frame.members[0].commit), Some(5));
    }

    #[test]
    fn the_diagram_shows_no_write_before_its_replay() {
        let at = |time_us, flights| {
            let frame = Frame { time_us, flights, ..Frame::default() };
            Event::FromLab(FromLab::Frame(Box::new(frame)))
        };
        for has_story in [true, false] {
            let mut state = State::new(crate::params::parse("?members=3"));
            state.reduce(Event::FromLab(FromLab::Ready));
            state.reduce(at(500, Vec::new()));
            let (host, line) = ("client".into(), "etcdctl put a 1".into());
            state.reduce(Event::Sent { call: 1, host, line });
            // The write is in flight, and then completes before its command finishes.
            state.reduce(at(10_000, put()[..1].to_vec()));
            state.reduce(at(26_000, put()));
            assert_eq!((state.frame.time_us, state.drawn().time_us), (26_000, 500));
            if has_story {
                let after = After { last_call: Some(CallView::default()), ..After::default() };
                let (code, output) = (0, String::new());
                state.reduce(Event::FromLab(FromLab::Done { call: 1, code, output, after }));
                state.reduce(at(30_000, Vec::new()));
                assert_eq!(state.drawn().flights.len(), 1, "its question alone");
            } else {
                state.reduce(at(110_000, Vec::new()));
                assert_eq!(state.drawn().time_us, 110_000, "what takes long is seen");
            }
        }
    }
}
