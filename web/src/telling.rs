//! Stories on the page: what one command set off, told in the picture in about two and a half seconds.
//!
//! The console and the page API wait for none of it. A story begins when a call has its answer, or when a press
//! has led to another leader; the next command or press ends it at once. It can be told again, slower.

use crate::lab::Lab;
use crate::state::{Event, State};
use draw::Story;
use frame::{After, Flight, Frame, Micros, Speed};
use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use js_sys::Date;
use std::rc::Rc;

/// How much longer it takes when it is told again.
const AGAIN: f64 = 3.0;
/// With less motion a story is told in steps of so many milliseconds.
const STEP_MS: u32 = 500;
/// An election so long after a press was not caused by it.
const CAUSED_US: Micros = 10_000_000;
/// Messages are kept for so long, and a story is waited for no longer.
const KEPT_US: Micros = 2_000_000;
/// The picture waits for a story for so long at most: more than a write takes, and less than an eye sees.
const STILL_US: Micros = 100_000;

/// What is told, or was told last.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Telling {
    /// The messages of the last seconds, as frames have shown them; the newest last.
    flights: Rc<Vec<Flight>>,
    wanted: Option<Wanted>,
    /// The last story, and how things stood at its end: later ones are no part of it.
    pub(crate) story: Option<Rc<(Story, Rc<Frame>)>>,
    /// How much slower than the first time it is told; none while nothing is told.
    slower: Option<f64>,
    /// When its telling began, by the wall clock; none before its first moment was drawn.
    from_ms: Option<f64>,
    /// The moment that is told now, for the picture.
    pub(crate) frame: Option<Rc<Frame>>,
    /// How things stood when a command was entered. The picture stays there while there may be a story
    /// of it, which would else be seen to end before it begins.
    before: Option<Rc<Frame>>,
    /// When somebody last pressed something, in virtual time, and who led then.
    pressed: Option<(Micros, Option<String>)>,
}

/// A story that can be told as soon as its last message was seen.
#[derive(Clone, Debug, PartialEq)]
struct Wanted {
    since_us: Micros,
    /// Who won which term, if it is about that.
    election: Option<(String, u64)>,
}

#[derive(Clone, Debug)]
pub(crate) enum TellingEvent {
    Pressed,
    /// That many milliseconds of the wall clock are it now.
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
        // What is drawn next is its beginning already.
        self.frame = Some(Rc::new(story.frame(0.0, after)));
        self.slower = Some(slower);
    }

    fn end(&mut self) {
        (self.slower, self.from_ms, self.frame, self.before) = (None, None, None, None);
    }

    /// A command was entered; this is drawn now.
    pub(crate) fn expect(&mut self, drawn: &Rc<Frame>) {
        self.before = is_live(drawn).then(|| Rc::clone(drawn));
    }

    /// A command has ended: the next frame has all that its last call set off.
    pub(crate) fn hear(&mut self, after: &After, now: &Frame) {
        match after.last_call.as_ref().filter(|_| is_live(now)) {
            Some(call) => {
                self.wanted = Some(Wanted { since_us: call.sent_us, election: None });
            }
            None => self.before = None,
        }
    }

    /// A frame has come.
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
            // Who leads now is no news any more.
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

/// Any press ends a story: who acts wants to see what is.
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

/// Who leads a majority of the first cluster, and in which term.
fn leader(frame: &Frame) -> Option<(String, u64)> {
    let clusters = draw::clusters(frame);
    let leader = clusters.first().and_then(draw::Cluster::leading);
    leader.map(|leader| (leader.name.clone(), leader.term))
}

/// Time runs as in life: slower, a story tells nothing that was not seen, and faster nobody looks.
fn is_live(frame: &Frame) -> bool {
    !frame.held && frame.speed == Speed::default()
}

impl State {
    /// What the picture shows: a moment of a story, the one before it, or the present one.
    pub(crate) fn drawn(&self) -> Rc<Frame> {
        let Telling { frame, before, .. } = &self.telling;
        Rc::clone(frame.as_ref().or(before.as_ref()).unwrap_or(&self.shown))
    }
}

impl Lab {
    /// Goes on with the story, if one is told. Called after each drawing.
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

    /// Tells the last story anew.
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
    fn a_story_is_told_until_its_end_or_the_next_press() {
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
    fn what_came_later_is_no_part_of_a_story() {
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
    fn the_picture_shows_no_write_before_its_story() {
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
            // It is under way, and then over before its command has ended.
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
