//! Finds and loads a lesson, and starts its session. Pure.
//!
//! An incident or an exam's task runs as a lesson with one step, whose id is the text of a
//! [`Reference`]. So links, reloads and resets work as they do for lessons.

use super::assigned::Terms;
use super::exam::{self, TaskRef};
use super::rewind::step_index;
use super::update::{LessonEvent, LessonUpdate};
use super::{LessonState, localised_card_text, missing_step_notice, timed};
use crate::activity::guide::player::is_timed;
use crate::activity::handle::PageRequest;
use crate::activity::learner::Learner;
use crate::activity::learner::next::Course;
use crate::activity::link::Link;
use crate::activity::update::{Effect, Start};
use crate::activity::workbench::library::{self, Library, Resource, downloaded};
use crate::activity::workbench::page::{Dialog, PageEvent, PageState};
use crate::browser::language::fill;
use crate::browser::storage::Stores;
use crate::session::params::{LessonLink, is_scenario};
use crate::session::stored::{self, Summary};
use crate::widgets::ByIdentity;
use lesson_data::library::is_demonstration;
use lesson_data::{Lesson, LessonCard, Scene};
use practice::{Guidance, Reference, Scenario};
use session_format::Session;
use session_input::SessionInput;
use std::rc::Rc;

pub(crate) type Loaded = (Lesson, Vec<Guidance>);

/// The file of a lesson in the page's language.
#[derive(Clone)]
pub(crate) struct File {
    pub(crate) name: String,
    /// A scenario's id, and which of the file's variants it is.
    variant: Option<(String, usize)>,
}

impl File {
    /// The part of the library that lists a lesson.
    pub(crate) fn listed_in(id: &str) -> Resource {
        if is_scenario(id) { library::CATALOGUE } else { library::INDEX }
    }

    pub(crate) fn of_variant(
        id: String,
        scenario: &Scenario,
        variant: usize,
        language: &str,
    ) -> File {
        let name = scenario.text(language).map(|it| it.file.clone()).unwrap_or_default();
        File { name, variant: Some((id, variant)) }
    }

    /// The error is for the user.
    pub(crate) fn find(
        id: &str,
        library: &Library,
        learner: &Learner,
        stores: &Stores,
        language: &str,
    ) -> Result<File, String> {
        let Some(reference) = Reference::parse(id) else {
            let index = downloaded(&library.index).map_err(|it| load_error(false, &it))?;
            let card = index.lessons.iter().find(|card| card.id == id);
            let text = card.and_then(|card| localised_card_text(card, language));
            let text =
                text.ok_or_else(|| fill("There is no lesson {0}. Choose one below.", &[&id]))?;
            return Ok(File { name: text.file.clone(), variant: None });
        };

        let catalogue = downloaded(&library.catalogue).map_err(|it| load_error(true, &it))?;
        match &reference {
            Reference::Incident { id, seed } => {
                let unknown = || fill("There is no incident {0}. Choose one below.", &[id]);
                let scenario = &catalogue.incident(id).ok_or_else(unknown)?.scenario;
                let variant = practice::select_variant(*seed, 0, scenario.variants);
                Ok(File::of_variant(reference.to_string(), scenario, variant, language))
            }
            Reference::Exam { id, seed, task } => {
                let unknown = || fill("There is no exam {0}. Choose one below.", &[id]);
                let exam = catalogue.exam(id).ok_or_else(unknown)?.drawn(*seed);
                let attempt = learner.attempt_place(stores, &exam, *seed).load();
                let position_of =
                    |id: &String| exam.tasks.iter().position(|it| it.scenario.id == *id);
                let position =
                    task.iter().chain(&attempt.open_task).find_map(position_of).unwrap_or(0);
                let scenario = exam.tasks.get(position).ok_or_else(unknown)?.scenario.clone();
                let variant = attempt.variant(&exam, position);
                let id = TaskRef { exam, seed: *seed, position }.lesson_id();
                Ok(File::of_variant(id, &scenario, variant, language))
            }
        }
    }

    pub(crate) fn decode(&self, bytes: Result<Vec<u8>, String>) -> Result<Loaded, String> {
        let loaded = bytes.and_then(|bytes| {
            let Some((id, variant)) = self.variant.clone() else {
                return primitives::decode(&bytes);
            };
            let variant = primitives::decode::<Vec<Loaded>>(&bytes)?.into_iter().nth(variant);
            let (lesson, guidance) = variant.ok_or("the file is from another version")?;
            Ok((Lesson { id, ..lesson }, guidance))
        });
        loaded.map_err(|error| load_error(self.variant.is_some(), &error))
    }
}

pub(super) fn load_error(is_scenario: bool, error: &str) -> String {
    if is_scenario {
        fill("The task could not be loaded: {0}", &[&error])
    } else {
        fill("The lesson could not be loaded: {0}", &[&error])
    }
}

/// Loads the lesson, or its text in another language.
pub(super) fn load(update: &mut LessonUpdate<'_>) {
    update.learning_mut().language = update.env.language.clone();
    let id = update.learning().link.lesson.clone();
    update.push(match super::case::parse_id(&id) {
        Some(_) => Effect::DrawCase(id),
        None => Effect::Load(File::listed_in(&id), LessonEvent::Listed.into()),
    });
}

pub(super) fn fetch(update: &mut LessonUpdate<'_>) {
    let PageState { library, learner, .. } = &update.state.page;
    match File::find(
        &update.learning().link.lesson,
        library,
        learner,
        &update.env.stores,
        &update.env.language,
    ) {
        Ok(file) => {
            let name = file.name.clone();
            let loaded = move |bytes| LessonEvent::Loaded(file.decode(bytes).map(Rc::new)).into();
            update.push(Effect::Fetch(name, Rc::new(loaded)));
        }
        Err(text) => abandon(update, text),
    }
}

/// Shows the error in the list, where the user can choose again. A recorded cluster still opens.
pub(super) fn abandon(update: &mut LessonUpdate<'_>, text: String) {
    if update.learning().lesson.is_some() {
        return update.show_notice(text);
    }
    update.push(Effect::GoBack);
    if !update.state.session.is_opening {
        let section = update.learning().section();
        update.push(Effect::Request(PageRequest::Report(section, text)));
    }
}

pub(super) fn on_loaded(update: &mut LessonUpdate<'_>, (lesson, guidance): Loaded) {
    let PageState { library, learner, .. } = update.state.page.clone();
    let lesson = Rc::new(lesson);
    let learning = update.learning_mut();
    learning.guidance = Some(ByIdentity(Rc::new(guidance)));
    // A translation keeps the position. The reasons for unmet goals switch with the next step.
    if learning.lesson.replace(Rc::clone(&lesson)).is_some() {
        return;
    }

    let card = library.cards().iter().find(|it| it.id == lesson.id);
    learning.link.lesson.clone_from(&lesson.id);
    learning.is_demonstration = is_timed(&lesson) || card.is_some_and(is_demonstration);
    learning.terms = Terms::of(&lesson.id, &learner);
    learning.answers = vec![None; lesson.quiz.len()];
    learning.exam.task = TaskRef::find(&lesson.id, &library).map(|it| ByIdentity(Rc::new(it)));

    let named = learning.link.step.clone().filter(|id| !id.is_empty());
    let is_assigned = learning.assigned_item().is_some();
    update.set_owner(is_assigned);
    let target = named.as_deref().map(|id| step_index(&lesson, id));
    if update.state.session.is_opening {
        update.learning_mut().begin_run(target.flatten().unwrap_or(0), true, &learner);
        update.push(Effect::Replay(None));
    } else if !exam::update::continue_task(update) && !continue_stored(update, named.as_deref()) {
        if target == Some(None) {
            update.show_notice(missing_step_notice(&named.unwrap_or_default()));
        }
        let target = target.unwrap_or_else(|| update.learning().first_open_step(&learner));
        start(update, target.unwrap_or(0));
    }
}

/// Continues the learner's newest session of the lesson, or the newest at a named step. Returns false
/// if there is none.
fn continue_stored(update: &mut LessonUpdate<'_>, step: Option<&str>) -> bool {
    let learning = Rc::clone(update.own);
    let Some(lesson) = learning.lesson.as_ref().filter(|_| learning.exam.task.is_none()) else {
        return false;
    };
    let is_its = |link: &LessonLink| {
        link.lesson == lesson.id && (step.is_none() || link.step.as_deref() == step)
    };
    let stored = update.stored_sessions(|it| it.lesson.as_ref().is_some_and(is_its)).next();
    let Some((summary, session)) = stored else { return false };

    let inputs = &session.branches[session.current].log.inputs;
    let steps = Vec::from_iter(inputs.iter().filter_map(|it| match &it.what {
        SessionInput::StepBegins { id } => Some(step_index(lesson, id)),
        _ => None,
    }));
    if steps.contains(&None) {
        open_as_playground(update, summary, &session);
    } else {
        let learner = Rc::clone(&update.state.page.learner);
        update.learning_mut().begin_run(
            steps.last().copied().flatten().unwrap_or(0),
            true,
            &learner,
        );
        update.push(Effect::Continue(summary.key));
    }
    true
}

/// From now on the session is a playground, so that the lesson can be started again.
fn open_as_playground(update: &mut LessonUpdate<'_>, summary: Summary, session: &Session) {
    let stores = &update.env.stores;
    let summary =
        Summary { query: format!("seed={}", session.branches[0].log.options.seed), ..summary };
    if let Some((_, text)) = stored::read(stores, &summary.key) {
        stores.write(&summary.key, &summary.to_value(&text));
    }
    update.push(Effect::Request(PageRequest::OpenStored(summary.key)));
    update.show_notice(fill(
        "An update has changed this lesson's steps, so your cluster opens as a playground.",
        &[],
    ));
}

/// Starts a new cluster, and goes to a step.
pub(super) fn start(update: &mut LessonUpdate<'_>, target: usize) {
    let Some(lesson) = update.learning().lesson.clone() else { return };
    let learner = Rc::clone(&update.state.page.learner);
    update.learning_mut().begin_run(target, false, &learner);
    // Until the learner has typed, the front page goes by the place in the progress.
    update.env.stores.remove(stored::LAST_KEY);

    // A timed lesson must begin just like the scene in which it was recorded.
    let script = Some(lesson.start.join("\n")).filter(|_| is_timed(&lesson));
    let opening = script.and_then(|script| Scene { script, ..Scene::default() }.opening());
    update.push(Effect::Start(Start {
        options: lesson.options.clone(),
        opening,
        ..Start::default()
    }));
}

pub(super) fn on_started(update: &mut LessonUpdate<'_>) {
    let learning = Rc::clone(update.own);
    let timed = learning.lesson.as_ref().filter(|it| is_timed(it) && !learning.run.is_recorded);
    if let Some(lesson) = timed {
        for message in timed::approach(lesson, 0, update.next_call()) {
            update.send(message);
        }
    }
    exam::update::on_started(update);
}

/// Shows a step that the learner has reached, without touching the session.
pub(super) fn revisit(update: &mut LessonUpdate<'_>, step: Option<&str>) {
    let lesson = update.learning().lesson.as_ref().filter(|it| !is_scenario(&it.id));
    match lesson.zip(step).and_then(|(lesson, id)| step_index(lesson, id)) {
        Some(at) => super::update::update(update, LessonEvent::Read(at)),
        None => update.push(Effect::FocusTitle),
    }
}

/// Opens the same incident or exam with new details.
pub(super) fn repeat(update: &mut LessonUpdate<'_>) {
    let seed = update.env.seed;
    match Reference::parse(&update.learning().link.lesson) {
        Some(Reference::Incident { id, .. }) => update.open(Link::incident(id, seed)),
        Some(Reference::Exam { id, .. }) => {
            update.open(Link::exam(id, practice::drawing_seed(seed)))
        }
        None => {}
    }
}

/// Goes on after the lesson's end: to the assignment, the next lesson or the list.
pub(super) fn open_following(update: &mut LessonUpdate<'_>) {
    let learning = update.learning();
    match learning.following(&update.state.page).map(|card| Link::lesson(&card.id)) {
        _ if learning.assigned_item().is_some() => {
            update.state.reduce(PageEvent::Open(Dialog::Assignment))
        }
        Some(link) => update.open(link),
        None => leave(update),
    }
}

pub(super) fn leave(update: &mut LessonUpdate<'_>) {
    crate::activity::learner::save_progress(update, |it| it.last_position = None);
    update.push(Effect::LeaveFor(update.learning().section()));
}

impl LessonState {
    /// The step that was open last, or else the first without an outcome.
    /// A finished lesson starts again, unless it is assigned.
    fn first_open_step(&self, learner: &Learner) -> Option<usize> {
        let steps = &self.lesson.as_ref().filter(|it| !is_scenario(&it.id))?.steps;
        let open = steps.iter().position(|step| self.step_outcome(&step.id, learner).is_none());
        let place = learner.progress.last_position.as_ref().filter(|it| {
            it.0 == self.link.lesson
                && open.is_some()
                && self.assigned_item().is_none()
                && !self.is_demonstration
        });
        let open = place.and_then(|(_, id)| steps.iter().position(|it| it.id == *id)).or(open);
        open.or(self.assigned_item().map(|_| steps.len()))
    }

    /// The lesson to offer at the end of this one. A demonstration leads to none.
    pub(crate) fn following<'p>(&self, page: &'p PageState) -> Option<&'p LessonCard> {
        let is_over = |it: &&Rc<Lesson>| self.run_to_render().step_index >= it.steps.len();
        let lesson = self.lesson.as_ref().filter(is_over).filter(|it| !is_timed(it))?;
        let course = Course::of(page)?;
        course.after(course.card(&lesson.id)?)
    }
}
