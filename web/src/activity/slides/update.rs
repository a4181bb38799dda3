//! Loads a presentation, moves through its slides, and returns from an aside. Pure.

use super::deck::{Deck, built_in_draft, lesson_draft, script_of_lesson};
use super::rehearsal::{Description, Performance, Rehearsal, Told};
use super::{OPEN_DRAFT_KEY, Slides};
use crate::activity::event::{ActivityEvent, SessionEvent, Signal};
use crate::activity::handle::PageRequest;
use crate::activity::learner::work::DEMONSTRATION_PREFIX;
use crate::activity::learner::{LearnerEvent, save_progress};
use crate::activity::link::Link;
use crate::activity::update::{Effect, Start, Update};
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
use crate::activity::workbench::library::{self, downloaded};
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::browser::language::fill;
use crate::session::branches::{Branches, Recording, SeekTarget};
use crate::session::diagram::Walkthrough;
use crate::session::params::{Entry, SlidePlace, SlidesLink, Source, to_query_string};
use crate::session::query::Encoded;
use crate::session::replay::ReplayEvent;
use crate::session::section::Section;
use crate::widgets::ByIdentity;
use frame::ToLab;
use lesson_data::presentation::{Picture, Script, Subject, with_console};
use lesson_data::{Lesson, Scene};
use practice::Guidance;
use session_format::demonstration::Draft;
use session_format::{DecodeProblem, Session};
use session_input::{Action, Moment, Speed};
use std::rc::Rc;
use store_report::{KeyReply, PairView};

/// In `sessionStorage`: the presentation's address, and a line for each count of hands.
const HANDS_KEY: &str = "etcd-lab.hands";

#[derive(Clone)]
pub(crate) enum SlidesEvent {
    /// Goes to the next slide. It ends a running experiment first, and returns from an aside.
    Forward,
    Back,
    GoTo(SlidePlace),
    /// Undoes an aside.
    Return,
    /// A bet also starts the experiment, so it cannot be changed after a glimpse of the outcome.
    Bet(u8),
    /// This many hands are up for the option with this index.
    Hands(usize, u16),
    /// The page has begun to present, or has ended that.
    Presenting,
    /// Opens a copy of the shown moment in the playground, without the rest of the script.
    TakeOver,

    /// A download has ended, or the draft has changed.
    Load,
    /// A download has failed.
    Abandon(String),
    LessonLoaded(Rc<Script>, String),
    LineEntered(u64),
    Described(Rc<Description>),
    /// Queries what a story's picture shows.
    Query,
    /// The keys at the beginning of this part's step.
    StartKeys((usize, usize), Rc<Vec<PairView>>),
    Keys(Rc<Vec<PairView>>),
    Facts(Vec<u8>),
}

pub(crate) type SlidesUpdate<'u> = Update<'u, Slides>;

pub(crate) fn handle(update: &mut SlidesUpdate<'_>, event: ActivityEvent) {
    match event {
        ActivityEvent::Slides(event) => self::update(update, event),
        ActivityEvent::Signal(signal) => on_signal(update, signal),
        ActivityEvent::Session(event) if update.own.rehearsal.is_some() => {
            rehearse(update, |rehearsal, update| rehearsal.on_session_event(update, &event))
        }
        ActivityEvent::Session(SessionEvent::SeekFinished) => arrive(update),
        ActivityEvent::Session(SessionEvent::Frame(now_us)) => on_frame(update, now_us),
        ActivityEvent::Session(SessionEvent::InputRecorded) => begin_aside(update),
        _ => {}
    }
}

fn on_signal(update: &mut SlidesUpdate<'_>, signal: Signal) {
    match signal {
        // A session that was saved in a classic scene opens on the board.
        Signal::Start if update.state.session.is_opening => update.push(Effect::GoBack),
        Signal::Start => {
            present_unless_edited(update);
            restore_hands(update);
            load(update);
        }
        Signal::Started { .. } => {
            if let Some(time_us) = update.own.rehearsal.as_ref().and_then(Rehearsal::first_stop_us)
            {
                update.send(ToLab::StopAt { time_us: Some(time_us) });
                update.act(Action::Run { until_ms: time_us / 1000 });
            }
            if update.own.is_loading {
                load(update);
            }
        }
        Signal::LanguageChanged => load(update),
        Signal::Revisited(Link::Slides(link)) => {
            present_unless_edited(update);
            update.own.link.entry = link.entry;
            update.own.set_place(link.place);
            load(update);
        }
        Signal::Stalled(text) => abandon(update, text),
        Signal::LineEntered(_) => {
            begin_aside(update);
            update.resume_time();
        }
        Signal::ActionChosen(action) => {
            begin_aside(update);
            if !action.is_about_time() {
                update.resume_time();
            }
        }
        _ => {}
    }
}

fn update(update: &mut SlidesUpdate<'_>, event: SlidesEvent) {
    let SlidePlace { part, step, .. } = update.own.place();
    match event {
        SlidesEvent::Forward => turn(update, 1),
        SlidesEvent::Back => turn(update, -1),
        SlidesEvent::GoTo(place) => {
            update.own.set_place(place);
            show(update);
        }
        SlidesEvent::Return => show(update),
        SlidesEvent::Bet(option) => {
            if update.own.slide().is_some_and(|it| !it.is_outcome) {
                turn(update, 1);
                update.own.bet = Some(option);
            }
        }
        SlidesEvent::Hands(option, count) => {
            let counts = Rc::make_mut(&mut update.own.hands).entry((part, step)).or_default();
            counts.resize(counts.len().max(option + 1), 0);
            counts[option] = count;
            save_hands(update);
        }
        SlidesEvent::Presenting => on_presenting(update),
        SlidesEvent::TakeOver => take_over(update),

        SlidesEvent::Load => load(update),
        SlidesEvent::Abandon(text) => abandon(update, text),
        SlidesEvent::LessonLoaded(script, id) => {
            let library = Rc::make_mut(&mut update.state.page.library);
            library.scripts.insert(id, ByIdentity(script));
            load(update);
        }
        SlidesEvent::LineEntered(call) => {
            rehearse(update, |it, update| it.on_line_entered(update, call))
        }
        SlidesEvent::Described(description) => {
            rehearse(update, |it, _| it.on_described(Rc::unwrap_or_clone(description)))
        }
        SlidesEvent::Query => match subject(update.own).and_then(Subject::key_query) {
            Some(query) => update.ask(query, |reply| SlidesEvent::Keys(keys_of(reply))),
            None => update.ask(Encoded(timeline::Query::Facts { since_us: 0 }), SlidesEvent::Facts),
        },
        SlidesEvent::StartKeys(place, keys) => {
            (update.own.start_keys, update.own.keys) = (Some((place, Rc::clone(&keys))), keys);
            show(update);
        }
        SlidesEvent::Keys(keys) => update.own.keys = keys,
        SlidesEvent::Facts(facts) => update.own.facts = Rc::new(facts),
    }
}

fn is_edited(update: &SlidesUpdate<'_>) -> bool {
    let Source::Draft(id) = &update.own.link.source else { return false };
    update.env.stores.tab.read(OPEN_DRAFT_KEY) == Some(format!("{DEMONSTRATION_PREFIX}{id}"))
}

fn present_unless_edited(update: &mut SlidesUpdate<'_>) {
    if !update.own.is_readable() && !is_edited(update) {
        update.state.reduce(PageEvent::Present(true));
    }
}

/// After its presentation, a lesson opens as a learner sees it.
fn on_presenting(update: &mut SlidesUpdate<'_>) {
    match update.own.link.source.clone() {
        _ if update.state.page.is_presenting || update.own.is_readable() || is_edited(update) => {
            show(update)
        }
        Source::Lesson(id) => update.open(Link::lesson(id)),
        _ => update.push(Effect::LeaveFor(Section::Demonstrations)),
    }
}

fn abandon(update: &mut SlidesUpdate<'_>, text: String) {
    update.own.is_loading = false;
    if update.own.is_set_up || is_edited(update) {
        return update.show_notice(text);
    }
    update.push(Effect::GoBack);
    update.push(Effect::Request(PageRequest::Report(Section::Demonstrations, text)));
}

fn read_draft(update: &SlidesUpdate<'_>) -> Result<Draft, String> {
    let library = &update.state.page.library;
    let source = &update.own.link.source;
    match source {
        Source::Draft(id) => {
            let text = update.env.stores.read(&format!("{DEMONSTRATION_PREFIX}{id}"));
            text.and_then(|it| Draft::parse(&it)).ok_or_else(|| {
                fill("That draft is not in this browser. Ask its author for its link.", &[])
            })
        }
        Source::Link(fragment) => Draft::from_link(fragment).map_err(|problem| match problem {
            DecodeProblem::Newer => fill("This link was made by a newer version of the lab.", &[]),
            _ => fill("This link is cut off or altered. Ask its author for the whole link.", &[]),
        }),
        Source::Lesson(id)
            if library.index().is_some() && library.cards().iter().all(|it| it.id != *id) =>
        {
            Err(fill("There is no lesson {0}. Choose one below.", &[id]))
        }
        Source::Lesson(id) => Ok(lesson_draft(id, library, &update.env.language)),
        _ => {
            let id = source.presentation_id().unwrap_or_default();
            let unknown = || fill("There is no demonstration {0}. Choose one below.", &[&id]);
            library
                .presentation(&id)
                .map(|_| built_in_draft(&id, library, &update.env.language))
                .ok_or_else(unknown)
        }
    }
}

/// Downloads whatever the deck lacks, and then shows the slide.
fn load(update: &mut SlidesUpdate<'_>) {
    let library = Rc::clone(&update.state.page.library);
    let failed = |error: String| fill("The lesson could not be loaded: {0}", &[&error]);
    let was_loading = std::mem::replace(&mut update.own.is_loading, true);
    let lists = [
        (
            library::PRESENTATIONS,
            !matches!(update.own.link.source, Source::Lesson(_)),
            downloaded(&library.presentations).err(),
        ),
        (library::INDEX, !update.own.is_readable(), downloaded(&library.index).err()),
    ];
    for (resource, is_needed, error) in lists {
        match error.filter(|_| is_needed) {
            Some(error) if was_loading && !error.is_empty() => {
                return abandon(update, failed(error));
            }
            Some(_) => return update.push(Effect::Load(resource, SlidesEvent::Load.into())),
            None => {}
        }
    }
    let draft = match read_draft(update) {
        Ok(draft) => draft,
        Err(text) => return abandon(update, text),
    };

    // Slides show the solutions.
    let assignment = update.learner().classroom.active.as_ref();
    if draft
        .parts
        .iter()
        .any(|it| assignment.is_some_and(|own| own.item_index(&it.built_in).is_some()))
    {
        return abandon(update, fill("A lesson of your assignment cannot be presented.", &[]));
    }

    let cards =
        library.cards().iter().filter(|it| draft.parts.iter().any(|part| part.built_in == it.id));
    let mut texts = cards.filter_map(|it| {
        Some((&it.id, practice::text_in_language(&it.texts, &update.env.language)?))
    });
    let lacking = texts
        .find(|(id, text)| library.scripts.get(*id).is_none_or(|it| it.language != text.language));
    if let Some((id, text)) = lacking {
        let id = id.clone();
        let loaded = move |bytes: Result<Vec<u8>, String>| {
            match bytes.and_then(|it| primitives::decode::<(Lesson, Vec<Guidance>)>(&it)) {
                Ok((lesson, steps)) => SlidesEvent::LessonLoaded(
                    Rc::new(script_of_lesson(&lesson, &steps)),
                    id.clone(),
                ),
                Err(error) => SlidesEvent::Abandon(failed(error)),
            }
            .into()
        };
        return update.push(Effect::Fetch(text.file.clone(), Rc::new(loaded)));
    }

    let mut deck = Deck::new(&draft, &library, update.own.deck.as_deref());
    if let Some(own) =
        update.own.link.source.presentation_id().and_then(|id| library.presentation(&id))
    {
        (deck.kind, deck.debrief, deck.next_lesson) =
            (own.kind, own.debrief.clone(), own.next_lesson.clone());
    }
    let entry = match update.own.link.entry.take() {
        Some(Entry::Step(id)) => deck.steps().find(|it| it.1.id == id),
        Some(Entry::Number(number)) => deck.steps().take(number.saturating_add(1)).last(),
        None => None,
    };
    let own = &mut *update.own;
    own.link.place = entry.map_or(own.link.place, |it| it.0);
    (own.deck, own.is_loading) = (Some(Rc::new(deck)), false);
    show(update);
}

fn hands_header(update: &SlidesUpdate<'_>) -> String {
    let link = SlidesLink::new(update.own.link.source.clone());
    to_query_string(&Link::Slides(link).to_params(&update.state.session.params))
}

fn save_hands(update: &SlidesUpdate<'_>) {
    let mut text = hands_header(update);
    for ((part, step), counts) in update.own.hands.iter() {
        text += &format!("\n{part} {step}");
        text.extend(counts.iter().map(|it| format!(" {it}")));
    }
    update.env.stores.tab.write(HANDS_KEY, &text);
}

fn restore_hands(update: &mut SlidesUpdate<'_>) {
    let text = update.env.stores.tab.read(HANDS_KEY).unwrap_or_default();
    let Some((_, lines)) = text.split_once('\n').filter(|it| it.0 == hands_header(update)) else {
        return;
    };
    for line in lines.lines() {
        if let [part, step, counts @ ..] =
            &Vec::from_iter(line.split(' ').flat_map(str::parse::<u16>))[..]
        {
            Rc::make_mut(&mut update.own.hands)
                .insert(((*part).into(), (*step).into()), counts.into());
        }
    }
}

/// Handles Next and Back.
fn turn(update: &mut SlidesUpdate<'_>, offset: isize) {
    let own = &mut *update.own;
    let Some(deck) = own.deck.clone() else { return };
    let is_read = own.is_read(update.state);
    if own.has_acted || (own.is_running && offset > 0) {
        own.is_running = false;
        return show(update);
    }
    if own.shows_ending && offset < 0 {
        own.shows_ending = false;
        return;
    }

    match deck.neighbour(own.place(), offset) {
        // The part's first slide has yet to be seen.
        _ if own.slide().is_none() && offset > 0 => {}
        Some(place) => {
            let was_before = own.slide().is_some_and(|it| !it.is_outcome);
            own.link.place = place;
            let has_motion = own.step().is_some_and(|it| it.motion.is_some());
            let is_outcome = own.slide().is_some_and(|it| it.is_outcome);
            let runs = offset > 0 && was_before && is_outcome && has_motion;
            (own.is_running, own.bet) = (runs && !update.state.page.reduced_motion, None);
            show_with(update, offset > 0);
        }
        None if offset < 0 || !is_read || !own.is_story() => show(update),
        None if !own.shows_ending => own.shows_ending = true,
        None => match &deck.next_lesson {
            Some(id) => update.open(Link::lesson(id)),
            None => update.push(Effect::Emit(LearnerEvent::Continue.into())),
        },
    }
}

fn rehearse(
    update: &mut SlidesUpdate<'_>,
    first: impl FnOnce(&mut Rehearsal, &mut SlidesUpdate<'_>),
) {
    let Some(mut rehearsal) = update.own.rehearsal.take() else { return };
    first(&mut rehearsal, update);
    match rehearsal.advance(update).map(Rc::new) {
        None => update.own.rehearsal = Some(rehearsal),
        Some(performance) => {
            update.own.loaded = Some(Rc::clone(&performance));
            let parts = update.own.deck.iter_mut().flat_map(|it| &mut Rc::make_mut(it).parts);
            parts.for_each(|part| _ = part.adopt(&performance));
            show(update);
        }
    }
}

/// Makes sure that the shown part has its slides. Returns `None` while it is being rehearsed.
fn prepare_part(update: &mut SlidesUpdate<'_>) -> Option<Rc<Performance>> {
    let has_shell = !update.own.is_read(update.state);
    let own = &mut *update.own;
    let deck = own.deck.as_mut()?;
    own.link.place.part = own.link.place.part.min(deck.parts.len().checked_sub(1)?);
    let at = own.link.place.part;
    let script = Rc::clone(&deck.parts[at].script);

    let known = deck.parts[at].performance.clone().filter(|it| it.has_shell || !has_shell);
    if known.is_some() {
        return known;
    }
    if let Some(performance) = Performance::scheduled(&script, has_shell).map(Rc::new) {
        return Rc::make_mut(deck).parts[at].adopt(&performance);
    }
    if own.rehearsal.as_ref().is_none_or(|it| !super::rehearsal::plays_alike(&it.script, &script)) {
        let opening = Scene { script: script.opening.clone(), ..Scene::default() }.opening();
        let cluster = Start { options: script.options.clone(), opening, ..Start::default() };
        (own.rehearsal, own.loaded, own.is_set_up) = (Some(Rehearsal::new(script)), None, false);
        (own.has_acted, own.is_seeking) = (false, false);
        update.push(Effect::Start(cluster));
    }
    None
}

fn subject(slides: &Slides) -> Option<Subject> {
    if let Picture::Story(subject) = slides.step()?.picture { Some(subject) } else { None }
}

/// The squares show what has changed, so each of their slides first needs the keys of the beginning.
fn lacks_start_keys(slides: &Slides) -> bool {
    subject(slides) == Some(Subject::Squares) && slides.keys_at_start().is_none()
}

fn keys_of(reply: Option<Box<KeyReply>>) -> Rc<Vec<PairView>> {
    Rc::new(reply.into_iter().flat_map(|it| it.ranges).flat_map(|it| it.pairs).collect())
}

fn show(update: &mut SlidesUpdate<'_>) {
    show_with(update, false);
}

/// Brings the session to the slide. The step of a replay moves if the slide `is_next`.
fn show_with(update: &mut SlidesUpdate<'_>, is_next: bool) {
    update.state.page.pane = Pane::Cluster;
    let Some(performance) = prepare_part(update) else { return };
    let Some(slide) = update.own.slide().cloned() else { return };
    let own = &mut *update.own;
    own.link.place = slide.place(own.link.place.part);
    own.rehearsal = None;
    update.push(Effect::UpdateUrl);
    record_solution_seen(update);

    let own = &mut *update.own;
    let session = &mut update.state.session;
    let is_at_start =
        lacks_start_keys(own) || own.is_moving_once_shown(update.state.page.reduced_motion);
    let moment =
        if is_at_start { performance.records[slide.step].span.start } else { slide.moment };
    let is_loaded = own.loaded.as_ref().is_some_and(|it| Rc::ptr_eq(&it.log, &performance.log));
    own.loaded = Some(Rc::clone(&performance));
    let has_acted = std::mem::take(&mut own.has_acted);
    let is_there = is_loaded
        && own.is_set_up
        && !has_acted
        && !own.is_seeking
        && session.is_paused()
        && session.moment() == moment;
    (own.is_seeking, own.moves) = (true, is_next);

    if is_there {
        arrive(update);
    } else if is_loaded && session.fatal.is_none() {
        // The aside's branch is thrown away.
        if has_acted {
            session.branches = Rc::new(Branches::from_log((*performance.log).clone()));
        }
        update.push(Effect::Seek(SeekTarget { branch: 0, moment, plays: false }));
    } else {
        own.is_set_up = false;
        update.push(Effect::Replay(Some(Recording::at((*performance.log).clone(), moment))));
    }
}

/// A learner who has seen a step's slides has had help with it.
fn record_solution_seen(update: &mut SlidesUpdate<'_>) {
    let Some((part, step)) = update.own.part().zip(update.own.step()) else { return };
    let lesson = part.built_in.clone();
    let id = step.id.clone();
    let is_printed = matches!(update.state.page.dialog, Dialog::Slides { .. });
    let is_task = !is_printed
        && !step.step.goals.is_empty()
        && update.state.page.library.scripts.contains_key(&lesson);
    if is_task && !update.learner().progress.attempt(&lesson, &id).is_helped {
        save_progress(update, |it| it.change_attempt(&lesson, &id, |it| it.is_helped = true));
    }
}

/// Shows the slide's view, once the session is at its moment.
fn arrive(update: &mut SlidesUpdate<'_>) {
    if update.state.session.seeking.is_some() || !std::mem::take(&mut update.own.is_seeking) {
        return;
    }
    let own = update.own.clone();
    let Some(((slide, step), performance)) = own.slide().zip(own.step()).zip(own.loaded.as_ref())
    else {
        return;
    };
    if let Some(query) =
        subject(&own).and_then(Subject::key_query).filter(|_| lacks_start_keys(&own))
    {
        let place = (own.place().part, slide.step);
        return update.ask(query, move |reply| SlidesEvent::StartKeys(place, keys_of(reply)));
    }
    update.own.is_set_up = true;

    // A walkthrough that goes on has visited its moments already.
    let state = &mut *update.state;
    let walkthrough = state.session.diagram.walkthrough.take().filter(|it| it.is_inside);
    state.reduce(Event::KeyPrefix(None));
    state.reduce(Event::StepChanged);
    state.show_highlights(&step.highlights);
    state.session.subjects.followed_step = None;
    match (slide.told, &performance.records[slide.step].description.told) {
        (None, _) | (_, Told::Nothing) => {}
        (Some(at), Told::Replay(replay)) => state.reduce(Event::Replay(ReplayEvent::Show {
            replay: Rc::clone(replay),
            at,
            moves: own.moves,
        })),
        (Some(at), Told::Inside(_)) => {
            let walkthrough = walkthrough.unwrap_or_default();
            state.session.diagram.walkthrough =
                Some(Walkthrough { is_inside: true, at, ..walkthrough });
        }
        (Some(at), Told::Writes(_)) => state.session.subjects.followed_step = Some(at),
    }

    if let Some(motion) = step.motion.as_ref().filter(|_| own.is_moving(state)) {
        update.act(Action::Speed { value: Speed::Ppm(motion.speed_ppm) });
        update.act(Action::Play);
    }
}

/// Ends or repeats an experiment at its last moment.
fn on_frame(update: &mut SlidesUpdate<'_>, now_us: u64) {
    let own = &mut *update.own;
    let is_over = own.slide().is_some_and(|it| now_us >= it.moment.time_us);
    if is_over && own.is_moving(update.state) && own.has_arrived(update.state) {
        own.is_running = false;
        show(update);
    }
}

/// From now on the cluster is the presenter's, until they return.
fn begin_aside(update: &mut SlidesUpdate<'_>) {
    let own = &mut *update.own;
    if own.rehearsal.is_none() && own.is_set_up && !std::mem::replace(&mut own.has_acted, true) {
        own.is_running = false;
        update.state.reduce(Event::Replay(ReplayEvent::Stop));
        update.state.session.diagram.walkthrough = None;
        update.state.session.subjects.followed_step = None;
        if update.state.session.speed() != Speed::default() {
            update.act(Action::Speed { value: Speed::default() });
        }
    }
}

fn take_over(update: &mut SlidesUpdate<'_>) {
    let own = &*update.own;
    let Some((slide, _)) = own.slide().zip(own.loaded.as_ref()) else { return };
    let session = &update.state.session;
    let is_live = (own.is_running || own.has_acted) && own.has_arrived(update.state);
    let moment: Moment = if is_live { session.moment() } else { slide.moment };
    let log = with_console(session.branches.log().until(moment));
    let is_story = own.is_story();

    update.push(Effect::PushHistory);
    update.push(Effect::OpenRecording(Link::Playground, Session::from_log(String::new(), log)));
    if is_story {
        update.show_notice(fill(
            "The cluster is yours, paused at that moment. A command or a button lets it run. \
             Your browser's Back button returns to the story.",
            &[],
        ));
    }
}
