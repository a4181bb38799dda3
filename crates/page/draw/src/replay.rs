//! The steps of an explanation as frames, which are drawn like any other.
//!
//! A step moves from the instant before it to its own: timers run out, and messages travel to their
//! receivers or to where they were lost. Roles, terms, votes, logs and links come from the recorded
//! facts. The frames around the replay supply only names, machines and the labels of entries.

use std::rc::Rc;

use primitives::{LOG_CELLS_MAX, Language, MessageKind, Micros, Role, Status, fill};
use timeline::facts::MemberIndex;
use why::{ClusterState, MemberState, ProcessState, Sentence, format_seconds};
use why_data::{Change, Explanation, Mark, Message, Tone};
use world_view::{Flight, Frame, LinkTls, LogCell, MemberView, PeerView};

use crate::Caption;
use crate::log::NextIndex;

/// The time of a step's last frame.
const TRAVEL_US: Micros = 10_000;
/// The unit of the timers in a replay's frames, which is fine enough for a smooth ring.
const TIMER_TICK_US: Micros = 10_000;
/// A healthy disk completes a write well within this time.
const SLOW_DISK_US: Micros = 100_000;

#[derive(Clone, Debug, PartialEq)]
pub struct Replay {
    steps: Vec<Step>,
    /// A step points at an entry.
    pub is_about_logs: bool,
}

/// Its words are a sentence and the details.
type Step = crate::Step<Movement, (Sentence, Vec<Sentence>)>;

#[derive(Clone, Debug, PartialEq)]
struct Movement {
    /// While the step moves, and once it has come to rest.
    pictures: [(Frame, Rc<Highlights>); 2],
    /// In a race of the timers, the ticks that pass during the step.
    race_ticks: u32,
    /// Its messages have already travelled in the step before.
    is_still: bool,
}

/// The parts of a step's picture that a frame cannot carry.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Highlights {
    /// By the id of a flight.
    pub(crate) labels: Vec<(u64, Sentence)>,
    /// The label of the reply to the client, if "OK" would mislead.
    pub(crate) caveat: Option<Sentence>,
    /// A member, and the index that is outlined in its log.
    pub(crate) entries: Vec<(String, u64)>,
    /// Like `entries`, for the two that a consistency check or a voter has found to differ.
    pub(crate) compared: Vec<(String, u64)>,
    /// A place in a log, and the term of the entry that the step has deleted there.
    pub(crate) replaced: Vec<((String, u64), u64)>,
    pub(crate) next_indexes: Vec<(String, NextIndex)>,
    /// The indexes that any step of the replay marks, so that its columns stay in place.
    pub(crate) kept_indexes: Vec<u64>,
    /// The members that the sentence is about.
    pub(crate) subjects: Vec<String>,
    /// The members have no timers, and no notes but those of the step. The user makes every move.
    pub(crate) is_manual: bool,
    /// A member, a CSS class, and the variants of a note from longest to shortest.
    pub(crate) notes: Vec<(String, &'static str, Vec<Sentence>)>,
    /// The program, its request, and the member that it calls.
    pub(crate) client: Option<(&'static str, String, String)>,
    /// The request has failed without an answer, so no message shows its result.
    pub(crate) is_unanswered: bool,
}

impl Highlights {
    pub(crate) fn marked_indexes(&self) -> impl Iterator<Item = u64> {
        let markers = self.next_indexes.iter().map(|it| it.1.index);
        self.compared.iter().chain(&self.entries).map(|it| it.1).chain(markers)
    }
}

impl Replay {
    /// `before` is any earlier frame. It may have the labels of entries that were overwritten since.
    pub fn new(explanation: &Explanation, before: &Frame, now: &Frame) -> Replay {
        Replay::of_steps(&explanation.steps, &explanation.names, before, now)
    }

    pub(crate) fn of_steps(
        steps: &[why_data::Step],
        names: &[String],
        before: &Frame,
        now: &Frame,
    ) -> Replay {
        let marked = Vec::from_iter(steps.iter().flat_map(|it| &it.marks).filter_map(marked_index));
        let is_about_logs = !marked.is_empty();
        let mut builder = Builder { names, before, now, marked, is_request_sent: false };
        Replay {
            steps: (0..steps.len()).map(|at| builder.step(steps, at)).collect(),
            is_about_logs,
        }
    }

    pub(crate) fn set_manual(&mut self) {
        for (frame, highlights) in self.steps.iter_mut().flat_map(|it| &mut it.picture.pictures) {
            frame.members.iter_mut().for_each(|it| it.election_timeout_ticks = 0);
            Rc::make_mut(highlights).is_manual = true;
        }
    }

    pub fn step_count(&self) -> usize {
        self.steps.len()
    }

    /// Whether it follows a client's request, and not an election or the repair of a log.
    pub fn is_about_request(&self) -> bool {
        self.steps.last().is_some_and(|it| it.picture.pictures[1].1.client.is_some())
    }

    pub fn caption(&self, at: usize, language: &Language) -> Caption {
        let (text, details) = &self.steps[at].caption;
        let details = details.iter().map(|it| language.fill("{0}.", &[&language.translate(it)]));
        Caption { title: language.translate(text), detail: Vec::from_iter(details).join(" ") }
    }

    /// The steps without their pictures.
    pub fn steps(&self, language: &Language) -> Vec<crate::Step<()>> {
        let step = |(at, step): (usize, &Step)| crate::Step {
            time_us: step.time_us,
            caption: self.caption(at, language),
            picture: (),
        };
        self.steps.iter().enumerate().map(step).collect()
    }

    /// A step's picture after `part` of its movement. From 1 on, it is at rest.
    pub fn picture(&self, at: usize, part: f64) -> (Frame, Rc<Highlights>) {
        let step = &self.steps[at].picture;
        let part = if step.is_still { 1.0 } else { part };
        let (mut frame, highlights) = step.pictures[usize::from(part >= 1.0)].clone();
        frame.time_us = (part.min(1.0) * TRAVEL_US as f64) as Micros;
        let early_ticks = (f64::from(step.race_ticks) * (1.0 - part)) as u32;
        for member in &mut frame.members {
            member.election_elapsed_ticks =
                member.election_elapsed_ticks.saturating_sub(early_ticks);
        }
        (frame, highlights)
    }
}

struct Builder<'a> {
    names: &'a [String],
    before: &'a Frame,
    now: &'a Frame,
    /// The indexes that any step marks.
    marked: Vec<u64>,
    is_request_sent: bool,
}

impl<'a> Builder<'a> {
    fn name(&self, member: MemberIndex) -> String {
        self.names.get(usize::from(member)).cloned().unwrap_or_default()
    }

    fn known_members(&self) -> impl Iterator<Item = &'a MemberView> {
        self.now.members.iter().chain(&self.before.members)
    }

    fn cell(&self, member: &MemberState, index: u64) -> Option<LogCell> {
        let term = member.term_at(index)?;
        let mut cells = self
            .known_members()
            .filter(|it| it.cluster_id == member.cluster_id)
            .flat_map(|it| &it.cells);
        let known = cells.find(|it| (it.index, it.term) == (index, term));
        Some(LogCell { index, term, label: known.map(|it| it.label.clone()).unwrap_or_default() })
    }

    fn step(&mut self, steps: &[why_data::Step], at: usize) -> Step {
        let step = &steps[at];
        let previous = at.checked_sub(1).map(|it| &steps[it]);
        let state = shown_state(steps, at);

        // Until a message has arrived or a timer has run out, its member is as it was before.
        let mut moving = state.clone();
        let mut rest = self.frame(&state);
        let mut highlights =
            Highlights { kept_indexes: self.marked.clone(), ..Highlights::default() };
        let mut details = Vec::from_iter(step.detail.clone());
        let mut race_us = 0;
        for (id, mark) in (1..).zip(&step.marks) {
            let flight = self.flight(mark, &step.state);
            rest.flights.extend(flight.map(|it| Flight { id, arrives_us: TRAVEL_US, ..it }));
            match mark {
                Mark::Message { to, message, is_lost, .. } => {
                    highlights.labels.push((id, message.label()));
                    if !is_lost && !matches!(message, Message::VoteRequest { .. }) {
                        rewind(&mut moving, &step.before, usize::from(*to));
                    }
                    // It takes the place of "not committed yet" once the replies have arrived.
                    if matches!(message, Message::Stored) && highlights.notes.is_empty() {
                        let note = vec![fill("committed", &[])];
                        highlights.notes.push((self.name(*to), "note good", note));
                    }
                }
                Mark::Client { program, request, member, tone } => {
                    highlights.is_unanswered = member.is_none() && *tone == Tone::Refused;
                    let member = member.map(|it| self.name(it)).unwrap_or_default();
                    highlights.client =
                        Some((program, why_data::markup::unescape(request), member));
                }
                Mark::Caveat(text) => highlights.caveat = Some(text.clone()),
                // A leader has forgotten the votes with which it has just won.
                Mark::Votes { candidate, granted, .. } => {
                    let has_won = |it: &&mut MemberView| {
                        it.name == self.name(*candidate) && it.role == Role::Leader
                    };
                    if let Some(winner) = rest.members.iter_mut().find(has_won) {
                        winner.votes_granted = granted.iter().map(|it| self.name(*it)).collect();
                    }
                }
                Mark::Entry { member, index, note } => {
                    highlights.entries.push((self.name(*member), *index));
                    highlights.replaced.extend(
                        replaced_terms(step, *member)
                            .map(|(index, term)| ((self.name(*member), index), term)),
                    );
                    highlights
                        .notes
                        .extend(note.clone().map(|it| (self.name(*member), "note warn", vec![it])));
                }
                Mark::Race { first, timeout_us } => {
                    race_us = *timeout_us;
                    self.mark_race(step, (*first, race_us), &mut moving, &mut highlights);
                    // Its campaign is a later step, so it rests with its timer run out.
                    if state.members[*first] != step.state.members[*first] {
                        let name = self.name(*first);
                        let own = rest.members.iter_mut().filter(|it| it.name == name);
                        own.for_each(|it| it.election_elapsed_ticks = it.election_timeout_ticks);
                    }
                }
                Mark::Compared { member, index } => {
                    highlights.compared.push((self.name(*member), *index))
                }
                &Mark::NextIndex { follower, index, earlier } => highlights
                    .next_indexes
                    .push((self.name(follower), NextIndex { index, earlier })),
                Mark::Subject(member) => {
                    highlights.subjects.push(self.name(*member));
                    // No earlier step shows its process as it was.
                    let before = step.before.members.get(usize::from(*member));
                    let own = &mut moving.members[*member];
                    if let Some(before) = before.filter(|it| at == 0 && it.process != own.process) {
                        own.clone_from(before);
                    }
                }
                Mark::Note(member, text) => highlights.notes.push((
                    self.name(*member),
                    "note warn",
                    vec![text.clone(), fill("ignores it", &[])],
                )),
                Mark::Change(member, _) if at == 0 => {
                    rewind(&mut moving, &step.before, usize::from(*member))
                }
                Mark::Change(..) => {}
                Mark::Caption(text) => details.insert(0, text.clone()),
            }
        }

        // A follower's log can look complete while its disk keeps it from applying the entries.
        for (at, own) in MemberIndex::all().zip(&step.state.members) {
            let is_follower = (own.process, own.role) == (ProcessState::Running, Role::Follower);
            if is_follower && own.synced_us > step.state.time_us + SLOW_DISK_US {
                let variants = vec![fill("waits for its disk", &[]), fill("slow disk", &[])];
                highlights.notes.push((self.name(at), "note warn", variants));
            }
        }

        let moving = Frame { flights: rest.flights.clone(), ..self.frame(&moving) };
        let early = Highlights {
            notes: Vec::new(),
            replaced: Vec::new(),
            next_indexes: Vec::from_iter(highlights.next_indexes.iter().map(|(name, it)| {
                (name.clone(), NextIndex { index: it.earlier.unwrap_or(it.index), earlier: None })
            })),
            ..highlights.clone()
        };
        let picture = Movement {
            pictures: [(moving, early.into()), (rest, highlights.into())],
            race_ticks: (race_us / TIMER_TICK_US) as u32,
            is_still: previous.is_some_and(|it| repeats_append(step, it)),
        };
        Step { time_us: step.state.time_us, caption: (step.text.clone(), details), picture }
    }

    fn mark_race(
        &self,
        step: &why_data::Step,
        (first, timeout_us): (MemberIndex, Micros),
        moving: &mut ClusterState,
        highlights: &mut Highlights,
    ) {
        let time_us = step.state.time_us;
        for (at, (own, before)) in
            MemberIndex::all().zip(step.state.members.iter().zip(&step.before.members))
        {
            let is_campaigning = matches!(own.role, Role::Candidate | Role::PreCandidate);
            if at == first || (is_campaigning && (own.role, own.term) != (before.role, before.term))
            {
                rewind(moving, &step.before, at.into());
                moving.members[at].timer = Some(why::Timer { due_us: time_us, timeout_us });
            } else if let Some(timer) =
                own.timer.filter(|it| it.due_us > time_us && own.process == ProcessState::Running)
            {
                let left = format_seconds(timer.due_us - time_us);
                let variants =
                    vec![fill("had {0} to go", &[&left]), Sentence::verbatim(&format!("+{left}"))];
                highlights.notes.push((self.name(at), "note strong", variants));
            }
        }
    }

    /// The members and links of a state, without messages.
    fn frame(&self, state: &ClusterState) -> Frame {
        let member = |(own, name): (&MemberState, &String)| {
            Some(self.member(own, self.known_members().find(|it| it.name == *name)?, state))
        };
        let mut frame = Frame {
            held: true,
            members: state.members.iter().zip(self.names).filter_map(member).collect(),
            links: self.now.links.clone(),
            hosts: self.now.hosts.clone(),
            ..Frame::default()
        };
        // The facts do not say in which state the services were.
        frame.hosts.iter_mut().for_each(|host| (host.services, host.listens) = Default::default());

        let index_of = |name: &String| {
            MemberIndex::all().zip(self.names).find(|it| it.1 == name).map(|it| it.0)
        };
        for link in &mut frame.links {
            let Some(ends) = index_of(&link.from).zip(index_of(&link.to)) else { continue };
            link.cut = state.cuts.contains(&ends);
            link.latency_ms = state.latencies_ms.iter().find(|it| it.0 == ends).map(|it| it.1);
            link.lock = match link.lock {
                _ if state.broken.contains(&ends) => LinkTls::Broken,
                LinkTls::Broken => LinkTls::Closed,
                lock => lock,
            };
        }
        crate::members::without_removed(&frame).unwrap_or(frame)
    }

    fn member(&self, own: &MemberState, known: &MemberView, state: &ClusterState) -> MemberView {
        let status = match own.process {
            ProcessState::Running => Status::Running,
            ProcessState::Paused => Status::Paused,
            ProcessState::Crashed => Status::Crashed,
            _ => Status::Stopped,
        };
        let all = || MemberIndex::all().zip(&state.members);
        let name_of = |id: &u64| {
            let found = all().filter(|it| it.1.id == *id && *id != 0);
            found
                .min_by_key(|it| !it.0.is_in(own.voters))
                .map(|it| self.name(it.0))
                .unwrap_or_default()
        };
        let started = all().filter(|it| it.0.is_in(own.voters | own.learners)).map(|(at, it)| {
            PeerView { id: it.id, name: self.name(at), learner: at.is_in(own.learners) }
        });
        let unstarted = own.unstarted.iter().map(|&(id, learner)| {
            let listed = self.known_members().flat_map(|it| &it.peers).find(|it| it.id == id);
            PeerView { id, learner, name: listed.map(|it| it.name.clone()).unwrap_or_default() }
        });

        let (left_us, timeout_us) = own.timer.map_or((TIMER_TICK_US, TIMER_TICK_US), |it| {
            (it.due_us.saturating_sub(state.time_us), it.timeout_us)
        });
        let first_index = (own.last_index + 1).saturating_sub(LOG_CELLS_MAX as u64);
        MemberView {
            id: own.id,
            cluster_id: own.cluster_id,
            peers: started.chain(unstarted).collect(),
            role: if own.process.is_alive() { own.role } else { Role::Follower },
            status,
            reason: if status == known.status && own.term == known.term {
                known.reason.clone()
            } else {
                String::new()
            },
            term: own.term,
            vote: name_of(&own.vote),
            leader: name_of(&own.leader),
            commit: own.commit,
            applied: own.commit,
            last_index: own.last_index,
            election_elapsed_ticks: (timeout_us.saturating_sub(left_us) / TIMER_TICK_US) as u32,
            election_timeout_ticks: (timeout_us / TIMER_TICK_US) as u32,
            votes_granted: own.votes.iter().map(name_of).collect(),
            votes_refused: Vec::new(),
            // A leader learns of the copies through the acknowledgements that commit the entry.
            matches: all()
                .map(|(at, it)| {
                    (
                        self.name(at),
                        if it.id == own.id { it.last_index } else { it.last_index.min(own.commit) },
                    )
                })
                .collect(),
            cells: self
                .older_indexes(first_index)
                .into_iter()
                .chain(first_index..=own.last_index)
                .filter_map(|index| self.cell(own, index))
                .collect(),
            ..known.clone()
        }
    }

    /// The marked indexes and their neighbours before the newest entries, ascending.
    fn older_indexes(&self, first_index: u64) -> Vec<u64> {
        let near = self.marked.iter().flat_map(|it| it.saturating_sub(2)..=it + 2);
        let mut older = Vec::from_iter(near.filter(|it| *it < first_index));
        primitives::sort_by(&mut older, Ord::cmp);
        older.dedup();
        older
    }

    /// A mark's message, without its times. Its text is the data that it carries.
    fn flight(&mut self, mark: &Mark, state: &ClusterState) -> Option<Flight> {
        let client = self.now.hosts.first().map(|host| host.name.clone()).unwrap_or_default();
        let between = |from, to, kind| Flight { from, to, kind, ..Flight::default() };
        Some(match mark {
            Mark::Message { from, to, message, is_lost } => {
                let (entries, cell) = match *message {
                    Message::Entries(first, last) if first == last => {
                        (1, self.cell(state.members.get(usize::from(*from))?, first))
                    }
                    Message::Entries(first, last) => ((last - first + 1) as u32, None),
                    _ => (0, None),
                };
                Flight {
                    entries,
                    rejected: message.tone() == Tone::Refused,
                    lost: *is_lost,
                    text: cell.map(|it| it.label).unwrap_or_default(),
                    ..between(self.name(*from), self.name(*to), message.kind())
                }
            }
            Mark::Client {
                member: Some(member),
                tone: tone @ (Tone::Reply | Tone::Refused),
                ..
            } => Flight {
                rejected: *tone == Tone::Refused,
                ..between(self.name(*member), client, MessageKind::Reply)
            },
            Mark::Client { member: Some(member), tone, request, .. } if !self.is_request_sent => {
                self.is_request_sent = true;
                Flight {
                    text: why_data::markup::unescape(request),
                    lost: *tone == Tone::Lost,
                    ..between(client, self.name(*member), MessageKind::Call)
                }
            }
            _ => return None,
        })
    }
}

fn marked_index(mark: &Mark) -> Option<u64> {
    match *mark {
        Mark::Message { message: Message::Entries(_, index), .. }
        | Mark::Entry { index, .. }
        | Mark::Compared { index, .. }
        | Mark::NextIndex { index, .. } => Some(index),
        _ => None,
    }
}

/// A step's state, without the changes of its instant that only later steps tell of.
fn shown_state(steps: &[why_data::Step], at: usize) -> ClusterState {
    let step = &steps[at];
    let marks = |steps: &'_ [why_data::Step]| {
        let same = steps.iter().filter(|it| it.state.time_us == step.state.time_us);
        Vec::from_iter(same.flat_map(|it| &it.marks).filter_map(|mark| match *mark {
            Mark::Change(member, change) => Some((usize::from(member), change)),
            _ => None,
        }))
    };
    let told = marks(&steps[..=at]);

    let mut state = step.state.clone();
    for (member, change) in marks(&steps[at + 1..]).into_iter().filter(|it| !told.contains(it)) {
        let Some(before) = step.before.members.get(member) else { continue };
        // A new role can bring a new entry, but a log can change after the role has.
        if change == Change::Role {
            rewind(&mut state, &step.before, member);
        } else {
            let own = &mut state.members[member];
            (own.last_index, own.commit) = (before.last_index, before.commit);
            own.terms.clone_from(&before.terms);
        }
    }
    state
}

/// The index and the term of each entry that a member has deleted in a step.
fn replaced_terms(step: &why_data::Step, member: MemberIndex) -> impl Iterator<Item = (u64, u64)> {
    let after = &step.state.members[member];
    step.before.members.get(usize::from(member)).into_iter().flat_map(move |before| {
        let pending = (before.commit + 1..=before.last_index).take(LOG_CELLS_MAX);
        let entries = pending.filter_map(|index| Some((index, before.term_at(index)?)));
        entries.filter(|(index, term)| {
            *index > after.last_index || after.term_at(*index).is_some_and(|it| it != *term)
        })
    })
}

/// Whether two steps are about the same append, such as one that overwrites a log and completes it.
fn repeats_append(step: &why_data::Step, previous: &why_data::Step) -> bool {
    let link = |mark: &Mark| match *mark {
        Mark::Message { from, to, message: Message::Entries(..), .. } => Some((from, to)),
        _ => None,
    };
    let own = step.marks.iter().find_map(link);
    step.state.time_us == previous.state.time_us
        && own.is_some()
        && previous.marks.iter().any(|it| link(it) == own)
}

fn rewind(state: &mut ClusterState, before: &ClusterState, at: usize) {
    if let Some((own, earlier)) = state.members.get_mut(at).zip(before.members.get(at)) {
        *own = MemberState { process: own.process, ..earlier.clone() };
    }
}
