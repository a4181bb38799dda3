//! The steps of an explanation as a slow animation of the diagram.
//!
//! At real speed a write takes 25 ms, so the request, appends, acknowledgements and response appear
//! at once. A replay gives each step the same time. Its frames are the present one with the members'
//! recorded states, and are drawn like any other.

use frame::{Flight, Frame, LogCell, MemberView, MessageKind, Micros, Outcome, Status};
use why::{ClusterState, Explanation, Mark, MemberState, Message, ProcessState, Sentence, Tone};

use crate::explanation::translate;
use crate::flight::FADE_US;
use crate::{Language, MembershipChange};

/// The real duration of a step, which is long enough to read its caption.
const STEP_MS: f64 = 1_600.0;
/// The duration of a step in the replay's frames. Its messages arrive after `TRAVEL_US`, and their
/// effect is shown for the rest of the step.
const STEP_US: Micros = TRAVEL_US + FADE_US;
const TRAVEL_US: Micros = 14_000;
/// The unit of the timers in a replay's frames, which is fine enough for a smooth ring.
const TIMER_TICK_US: Micros = 10_000;

#[derive(Clone, Debug, PartialEq)]
pub struct Replay {
    steps: Vec<Step>,
}

#[derive(Clone, Debug, PartialEq)]
struct Step {
    caption: Sentence,
    /// While the messages travel, and after they have arrived.
    frames: [Frame; 2],
    /// In a race of the timers, the ticks that pass during the step.
    race_ticks: u32,
}

/// The caption of a replay's current step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Caption {
    /// Counted from 1.
    pub step: usize,
    pub steps: usize,
    pub text: String,
}

/// The frames around a replay, which supply everything that the facts leave out.
#[derive(Clone, Copy)]
pub struct ReplayContext<'a> {
    /// At the user's input. It has the entries that were overwritten since.
    pub before: &'a Frame,
    pub now: &'a Frame,
    /// The membership change that the input made.
    pub change: Option<&'a MembershipChange>,
}

impl Replay {
    pub fn new(explanation: &Explanation, context: ReplayContext) -> Replay {
        let builder = Builder::new(explanation, context);
        let mut steps: Vec<Step> = Vec::new();
        for step in &explanation.steps {
            let sent_us = steps.len() as u64 * STEP_US;
            let mut arrived = builder.frame(step);
            let previous = steps.last().map(|it| &it.frames[1]);
            let mut flights = builder.flights(step, previous);
            for (id, flight) in (sent_us + 1..).zip(&mut flights) {
                (flight.id, flight.sent_us, flight.arrives_us) = (id, sent_us, sent_us + TRAVEL_US);
            }
            // The request stays, because it labels the client's connection.
            let earlier = previous.iter().flat_map(|it| &it.flights);
            arrived.flights = earlier.filter(|it| it.kind == MessageKind::Call).cloned().collect();
            arrived.flights.extend(flights.iter().cloned());
            let mut travelling = arrived.clone();
            for flight in &flights {
                let is_receiver = |it: &MemberView| it.name == flight.to;
                let old =
                    previous.unwrap_or(context.before).members.iter().find(|it| is_receiver(it));
                if let Some((new, old)) =
                    travelling.members.iter_mut().find(|it| is_receiver(it)).zip(old)
                {
                    *new =
                        MemberView { status: new.status, peers: new.peers.clone(), ..old.clone() };
                }
            }
            let is_answered = flights.iter().any(|it| it.kind == MessageKind::Reply);
            if step.marks.iter().any(|it| matches!(it, Mark::Client { .. })) {
                reopen_call(&mut travelling);
                if !is_answered && steps.len() + 1 < explanation.steps.len() {
                    reopen_call(&mut arrived);
                }
            }
            let race_us = step.marks.iter().find_map(|mark| match mark {
                Mark::Race { timeout_us, .. } => Some(timeout_us),
                _ => None,
            });
            let race_ticks = race_us.map_or(0, |us| (us / TIMER_TICK_US) as u32);
            steps.push(Step {
                caption: step.text.clone(),
                frames: [travelling, arrived],
                race_ticks,
            });
        }
        Replay { steps }
    }

    /// The replay's duration in real time.
    pub fn duration_ms(&self) -> f64 {
        self.steps.len() as f64 * STEP_MS
    }

    /// The middle of the step that is `offset` steps from the one that `part` is in. It is outside
    /// 0 to 1 if there is no such step.
    pub fn middle_of_step(&self, part: f64, offset: i8) -> f64 {
        let steps = self.steps.len() as f64;
        ((part * steps).floor() + f64::from(offset) + 0.4) / steps
    }

    /// Whether a frame of this replay is in the step that answers the client.
    pub fn shows_reply(&self, frame: &Frame) -> bool {
        frame.flights.iter().any(|flight| flight.kind == MessageKind::Reply)
    }

    fn index_at(&self, time_us: Micros) -> usize {
        ((time_us / STEP_US) as usize).min(self.steps.len() - 1)
    }

    /// The caption for a frame of this replay.
    pub fn caption(&self, frame: &Frame, language: &Language) -> Caption {
        let at = self.index_at(frame.time_us);
        let sentence = translate(&self.steps[at].caption, language) + ".";
        let text = why::markup::spans(&sentence).collect();
        Caption { step: at + 1, steps: self.steps.len(), text }
    }

    /// The frame at `part` of the replay, from 0 to 1.
    pub fn frame_at(&self, part: f64) -> Frame {
        let time_us = (part * (self.steps.len() as u64 * STEP_US) as f64) as Micros;
        let at = self.index_at(time_us);
        let step = &self.steps[at];
        let left_us = (at as u64 * STEP_US + TRAVEL_US).saturating_sub(time_us);
        let mut frame = step.frames[usize::from(left_us == 0)].clone();
        frame.time_us = time_us;
        let early_ticks = (u64::from(step.race_ticks) * left_us / TRAVEL_US) as u32;
        for member in &mut frame.members {
            member.election_elapsed_ticks =
                member.election_elapsed_ticks.saturating_sub(early_ticks);
        }
        frame
    }
}

fn reopen_call(frame: &mut Frame) {
    if let Some(call) = frame.hosts.first_mut().and_then(|host| host.last_call.as_mut()) {
        (call.outcome, call.took_us) = (Outcome::Open, 0);
    }
}

struct Builder<'a> {
    names: &'a [String],
    context: ReplayContext<'a>,
    /// The index of the entry that the client's request became.
    entry: Option<u64>,
}

impl<'a> Builder<'a> {
    fn new(explanation: &'a Explanation, context: ReplayContext<'a>) -> Builder<'a> {
        let has_client =
            |it: &&why::Step| it.marks.iter().any(|it| matches!(it, Mark::Client { .. }));
        let mut marks = explanation.steps.iter().filter(has_client).flat_map(|step| &step.marks);
        let entry = marks.find_map(|mark| match mark {
            Mark::Entry { index, .. } => Some(*index),
            _ => None,
        });
        Builder { names: &explanation.names, context, entry }
    }

    fn name(&self, member: u16) -> String {
        self.names.get(usize::from(member)).cloned().unwrap_or_default()
    }

    fn cell(&self, index: u64, term: u64) -> Option<&'a LogCell> {
        let members = self.context.now.members.iter().chain(&self.context.before.members);
        members.flat_map(|it| &it.cells).find(|cell| (cell.index, cell.term) == (index, term))
    }

    /// The label of an entry in a member's log.
    fn label(&self, state: &ClusterState, member: u16, index: u64) -> Option<String> {
        let term = state.members.get(usize::from(member))?.term_at(index)?;
        Some(self.cell(index, term)?.label.clone())
    }

    /// The step's state, without messages.
    fn frame(&self, step: &why::Step) -> Frame {
        let state = &step.state;
        let mut frame = Frame { held: true, ..self.context.now.clone() };
        // The headline finds recent losses by time, which a replay does not keep.
        frame.losses.clear();
        let index_of = |name: &String| (0..).zip(self.names).find(|it| it.1 == name).map(|it| it.0);
        for link in &mut frame.links {
            link.cut = index_of(&link.from)
                .zip(index_of(&link.to))
                .is_some_and(|it| state.cuts.contains(&it));
        }
        for member in &mut frame.members {
            let index: Option<u16> = index_of(&member.name);
            if let Some((index, own)) =
                index.and_then(|at| Some((at, state.members.get(usize::from(at))?)))
            {
                self.rewind(member, index, own, step);
            }
        }
        let is_committed = state.members.iter().any(|it| Some(it.commit) >= self.entry);
        match self.context.change {
            Some(change) if !is_committed => change.undo(&mut frame),
            // The subject of a removal stays for its replay.
            Some(_) => {}
            None => frame = crate::members::without_removed(&frame).unwrap_or(frame),
        }
        frame
    }

    fn rewind(&self, member: &mut MemberView, index: u16, own: &MemberState, step: &why::Step) {
        let state = &step.state;
        member.status = match own.process {
            ProcessState::Running => Status::Running,
            ProcessState::Paused => Status::Paused,
            ProcessState::Crashed => Status::Crashed,
            _ => Status::Stopped,
        };
        // A member reports its log only once it has started.
        if own.term == 0 {
            return;
        }
        let leader = (0..).zip(&state.members).find(|(_, it)| it.id == own.leader);
        member.leader = leader.map(|(at, _)| self.name(at)).unwrap_or_default();
        member.role = own.role;
        member.term = own.term;
        member.last_index = own.last_index;
        member.commit = own.commit;
        member.applied = member.applied.min(own.commit);
        let first = member.cells.first().map_or(1, |cell| cell.index);
        let cell = |index: u64| {
            let term = own.term_at(index)?;
            Some(self.cell(index, term).cloned().unwrap_or(LogCell {
                index,
                term,
                label: String::new(),
            }))
        };
        member.cells = (first.min(own.last_index)..=own.last_index).filter_map(cell).collect();
        // A leader learns of the copies through the acknowledgements that commit the entry.
        let matched = |it: &MemberState| {
            if it.id == own.id { it.last_index } else { it.last_index.min(own.commit) }
        };
        member.matches =
            (0..).zip(&state.members).map(|(at, it)| (self.name(at), matched(it))).collect();
        member.votes_granted.clear();
        for mark in &step.marks {
            if let Mark::Votes { candidate, granted, .. } = mark
                && *candidate == index
            {
                member.votes_granted = granted.iter().map(|voter| self.name(*voter)).collect();
            }
        }
        member.election_elapsed_ticks = 0;
        if let Some(timer) = own.timer {
            let elapsed_us =
                timer.timeout_us.saturating_sub(timer.due_us.saturating_sub(state.time_us));
            member.election_timeout_ticks = (timer.timeout_us / TIMER_TICK_US) as u32;
            member.election_elapsed_ticks = (elapsed_us / TIMER_TICK_US) as u32;
        }
    }

    /// The step's messages, without their times. The text of each is the data that it carries.
    fn flights(&self, step: &why::Step, previous: Option<&Frame>) -> Vec<Flight> {
        let state = &step.state;
        let client =
            self.context.now.hosts.first().map(|host| host.name.clone()).unwrap_or_default();
        let is_sent =
            previous.is_some_and(|it| it.flights.iter().any(|it| it.kind == MessageKind::Call));
        let request = || {
            let cells = self.context.now.members.iter().flat_map(|it| &it.cells);
            let entry =
                cells.filter(|cell| Some(cell.index) == self.entry).min_by_key(|it| it.term);
            let typed = step.marks.iter().find_map(|mark| match mark {
                Mark::Client { request, .. } => Some(request.clone()),
                _ => None,
            });
            entry.map(|cell| cell.label.clone()).or(typed).unwrap_or_default()
        };
        let flight =
            |mark: &Mark| {
                Some(match mark {
                    Mark::Message { from, to, message, is_lost } => {
                        let (entries, text) = match *message {
                            Message::Entries(first, last) if first == last => {
                                (1, self.label(state, *from, first))
                            }
                            Message::Entries(first, last) => ((last - first + 1) as u32, None),
                            Message::Proposal => (1, Some(request())),
                            _ => (0, None),
                        };
                        Flight {
                            from: self.name(*from),
                            to: self.name(*to),
                            kind: message.kind(),
                            entries,
                            rejected: message.tone() == Tone::Refused,
                            lost: *is_lost,
                            text: text.unwrap_or_default(),
                            ..Flight::default()
                        }
                    }
                    Mark::Client {
                        member: Some(member), tone: Tone::Request | Tone::Lost, ..
                    } if !is_sent => Flight {
                        from: client.clone(),
                        to: self.name(*member),
                        kind: MessageKind::Call,
                        text: request(),
                        ..Flight::default()
                    },
                    Mark::Client {
                        member: Some(member),
                        tone: tone @ (Tone::Reply | Tone::Refused),
                        ..
                    } => Flight {
                        from: self.name(*member),
                        to: client.clone(),
                        kind: MessageKind::Reply,
                        rejected: *tone == Tone::Refused,
                        ..Flight::default()
                    },
                    _ => return None,
                })
            };
        step.marks.iter().filter_map(flight).collect()
    }
}
