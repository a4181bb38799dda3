//! What is kept of the learner's work: progress, results, exam attempts and assignments, and the rules
//! that apply outside any activity. Pure.

pub(crate) mod assignment;
pub(crate) mod clock;
pub(crate) mod drill_results;
pub(crate) mod drill_set;
pub(crate) mod exam_store;
pub(crate) mod joining;
pub(crate) mod next;
pub(crate) mod progress;
pub(crate) mod progress_file;
pub(crate) mod review;
pub(crate) mod rivals;
pub(crate) mod work;

use super::handle::PageRequest;
use super::link::{DrillLink, Link};
use super::update::{Effect, Environment, Update};
use super::workbench::library;
use super::workbench::page::{Dialog, PageEvent};
use crate::browser::storage::Stores;
use crate::session::params::Params;
use crate::session::section::Section;
use crate::session::stored::{self, Summary};
use crate::widgets::ByIdentity;
use assignment::ClassroomState;
use drill_results::{Outcome, RESULTS_KEY, Results};
use drill_set::{DrillSet, SET_KEY};
use next::Course;
use practice::{Attempt, TaskAttempt};
use progress::{PROGRESS_KEY, PUZZLE_STEP, Progress, StepOutcome, puzzle_name};
use std::rc::Rc;

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Learner {
    pub(crate) progress: Progress,
    pub(crate) retention: StorageRetention,
    pub(crate) classroom: ClassroomState,
    pub(crate) exam: Candidate,
    pub(crate) drills: Results,
    /// The set of drills that has just ended, for its summary.
    pub(crate) finished_set: Option<DrillSet>,
    /// Changes whenever stored work may have, so that its lists are drawn again.
    pub(crate) revision: u32,
}

/// What lasts from one task of an exam to the next. Comparing by identity keeps that code out of the
/// first download.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Candidate {
    /// The stored attempt at the exam that was shown last.
    pub(crate) attempt: Option<ByIdentity<Attempt>>,
    /// The attempt of [`Dialog::PastResult`].
    pub(crate) past: Option<ByIdentity<Attempt>>,
    /// The lesson id of the task that was reset last, and its work before that.
    pub(crate) before_reset: Option<ByIdentity<(String, TaskAttempt)>>,
    /// The recording that was replayed last, until its replay has been observed.
    pub(crate) replayed: Option<Rc<str>>,
    /// The attempt has been handed in, and its missed tasks have yet to make their drills due.
    pub(crate) owes_drills: bool,
}

/// What the learner can do outside any activity.
#[derive(Clone)]
pub(crate) enum LearnerEvent {
    /// Reads what only the second module can: the set that has just ended, and a running exam.
    Restore,
    /// Another tab has stored something.
    CatchUp,
    /// A second has passed on the clock of an exam or an assignment.
    Tick,
    ChoosePath(String),
    DismissWelcome,
    /// Opens the next lesson, or all lessons if none is left.
    Continue,
    /// These open an activity with new details.
    BeginExam(String),
    /// These continue a stored session, if there is one.
    BeginIncident(String),
    BeginDrill(String),
    BeginSeries(Option<String>),
    BeginSet(DrillSet),
    /// An exercise with this id that needs no session has been solved.
    Solved(&'static str, StepOutcome),
    /// The text of a progress file.
    Import(String),
    /// Opens an attempt, or its result if it has been graded.
    OpenAttempt(Rc<Attempt>),
    /// Starts the exam with this id and seed again, and keeps its result.
    Retake(String, u64),
    Rename(String, String),
    Delete(Rc<work::Item>),
}

impl Learner {
    pub(crate) fn load(stores: &Stores, retention: StorageRetention) -> Learner {
        let progress = Progress::load(stores).unwrap_or_default();
        Learner { progress, retention, drills: Results::load(stores), ..Learner::default() }
    }

    /// Drops the summary of a finished set.
    pub(crate) fn forget_finished_set(&mut self, stores: &Stores) {
        if self.finished_set.take().is_some() {
            stores.tab.remove(SET_KEY);
        }
    }
}

pub(crate) fn update(update: &mut Update<'_, ()>, event: LearnerEvent) {
    let Environment { stores, seed, now_ms, .. } = update.env;
    match event {
        LearnerEvent::Restore => {
            catch_up(update);
            let is_practising = update.state.page.library.section == Some(Section::Commands);
            let running = exam_store::latest(stores, &|it| !it.is_over(*now_ms));
            let learner = update.learner_mut();
            learner.finished_set =
                DrillSet::load(stores).filter(|it| is_practising && it.is_finished());
            learner.exam.attempt = running.map(|it| ByIdentity(Rc::new(it)));
        }
        LearnerEvent::CatchUp => catch_up(update),
        LearnerEvent::Tick => clock::note_time(stores, *now_ms),
        LearnerEvent::ChoosePath(id) => save_progress(update, |it| it.path = Some(id)),
        LearnerEvent::DismissWelcome => save_progress(update, |it| it.is_welcome_dismissed = true),
        LearnerEvent::Continue => continue_learning(update),
        LearnerEvent::BeginExam(id) => update.open(Link::exam(id, practice::drawing_seed(*seed))),
        LearnerEvent::BeginIncident(id) => {
            let stored = stored_seed(stores, |it| {
                it.lesson
                    .as_ref()
                    .is_some_and(|it| it.lesson.starts_with(&format!("incident.{id}.")))
            });
            update.open(Link::incident(id, stored.unwrap_or(*seed)));
        }
        LearnerEvent::BeginDrill(id) => {
            let stored = stored_seed(stores, |it| it.drill.as_ref() == Some(&id) && !it.is_in_set);
            update.open(Link::drill(Some(id), stored.unwrap_or(*seed)));
        }
        LearnerEvent::BeginSeries(topic) => {
            update.open(Link::Drill(DrillLink { topic, seed: *seed, ..DrillLink::default() }))
        }
        LearnerEvent::BeginSet(mut set) => {
            set.release.clone_from(&update.state.page.drill_release);
            let set = set.or_unfinished(stores);
            if let Some(link) = set.link() {
                set.store(stores);
                update.learner_mut().finished_set = None;
                update.open(link);
            }
        }
        LearnerEvent::Solved(id, outcome) => {
            save_progress(update, |it| it.complete_step(&puzzle_name(id), PUZZLE_STEP, outcome))
        }
        LearnerEvent::Import(text) => progress_file::import(update, &text),
        LearnerEvent::OpenAttempt(attempt) => {
            let is_graded =
                attempt.ended_ms.is_some() && attempt.tasks.iter().all(|it| !it.is_settling);
            if is_graded || !exam_store::is_current(stores, &attempt) {
                update.learner_mut().exam.past = Some(ByIdentity(attempt));
                update.push(Effect::Request(PageRequest::Load(library::CATALOGUE)));
                update.state.reduce(PageEvent::Open(Dialog::PastResult));
            } else {
                update.open(Link::exam(attempt.exam.clone(), attempt.seed));
            }
        }
        LearnerEvent::Retake(id, seed) => {
            exam_store::retake(stores, &id, seed);
            update.push(Effect::End(vec![Link::exam(id.clone(), seed)]));
            update.open(Link::exam(id, seed));
        }
        LearnerEvent::Rename(key, name) => {
            work::rename(stores, &key, &name);
            catch_up(update);
        }
        LearnerEvent::Delete(item) => {
            work::delete(update, &item);
            catch_up(update);
        }
    }
}

/// The seed of the newest stored session whose link `is_wanted` accepts.
fn stored_seed(stores: &Stores, is_wanted: impl Fn(&Params) -> bool) -> Option<u64> {
    stored::summaries(stores, "")
        .iter()
        .map(Summary::params)
        .find(is_wanted)
        .map(|it| it.options.seed)
}

/// Reads the stored work again, after merging what tabs have written at the same time.
fn catch_up(update: &mut Update<'_, ()>) {
    let stores = &update.env.stores;
    rivals::merge_all(stores);
    let learner = update.learner_mut();
    learner.progress = Progress::load(stores).unwrap_or_default();
    (learner.drills, learner.revision) = (Results::load(stores), learner.revision + 1);
    if learner.classroom.active.is_some() {
        assignment::change_work(update, |_| {});
    }
    load_patterns(update);
}

fn continue_learning(update: &mut Update<'_, ()>) {
    let page = update.state.page.clone();
    let missing = [
        (library::CONTENTS, page.library.contents.is_none()),
        (library::INDEX, page.library.index.is_none()),
    ];
    if let Some((resource, _)) = missing.into_iter().find(|it| it.1) {
        return update.push(Effect::Load(resource, LearnerEvent::Continue.into()));
    }

    let Some((course, card)) = Course::of(&page).and_then(|it| Some((it, it.next()?))) else {
        return update.push(Effect::Request(PageRequest::OpenSection(Section::Lessons)));
    };
    if let Some(path) = course.path().filter(|path| path.lessons.contains(&card.id)) {
        save_progress(update, |it| it.path = Some(path.id.clone()));
    }
    update.open(Link::lesson(&card.id));
}

pub(crate) fn add_drill_result<A>(update: &mut Update<'_, A>, id: &str, outcome: Outcome) {
    // Another tab may have stored results meanwhile.
    let mut results = Results::load(&update.env.stores);
    results.add(update.env.today, id, outcome);
    update.env.stores.write(RESULTS_KEY, &results.to_text());
    update.learner_mut().drills = results;
    load_patterns(update);
}

/// The review is chosen from the patterns, once there are results.
fn load_patterns<A>(update: &mut Update<'_, A>) {
    if update.learner().drills != Results::default() {
        update.push(Effect::Request(PageRequest::Load(library::PATTERNS)));
    }
}

/// How long the browser keeps this page's stored data.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum StorageRetention {
    #[default]
    Permanent,
    /// Safari deletes script-written storage after seven days of use without a visit.
    SevenDays,
    Unavailable,
}

/// An activity whose work can be assigned.
pub(crate) trait Coursework {
    /// The index of the assigned item that is open, and the id of its step. An exam has no steps.
    fn assigned_step(&self, learner: &Learner) -> Option<(usize, String)>;

    fn may_help(&self, learner: &Learner) -> bool;
}

pub(crate) fn save_progress<A>(update: &mut Update<'_, A>, change: impl FnOnce(&mut Progress)) {
    let stored = Progress::load(&update.env.stores);
    let progress = &mut update.learner_mut().progress;
    // Another tab may have stored progress meanwhile.
    if let Some(stored) = stored {
        progress.catch_up(stored);
    }
    change(progress);

    let text = progress.to_text();
    update.env.stores.write(PROGRESS_KEY, &text);
}
