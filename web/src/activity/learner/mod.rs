//! What is kept of the learner's work in lessons and puzzles: progress, exam attempts, and the results
//! of an assignment. Pure.

pub(crate) mod assignment;
pub(crate) mod exam_store;
pub(crate) mod progress;

use super::update::Update;
use assignment::ClassroomState;
use progress::{PROGRESS_KEY, Progress};

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Learner {
    pub(crate) progress: Progress,
    pub(crate) retention: StorageRetention,
    pub(crate) classroom: ClassroomState,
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

/// An activity whose work is recorded, and can be assigned.
pub(crate) trait Coursework {
    fn learner(&self) -> &Learner;

    fn learner_mut(&mut self) -> &mut Learner;

    /// The index of the assigned item that is open, and the id of its step. An exam has no steps.
    fn assigned_step(&self) -> Option<(usize, String)>;

    fn may_help(&self) -> bool;

    /// The lesson and the step to return to.
    fn place(&self) -> Option<(String, String)>;
}

/// Changes the progress, and stores it with the learner's place.
pub(crate) fn save_progress(
    update: &mut Update<'_, impl Coursework>,
    change: impl FnOnce(&mut Progress),
) {
    let stored = Progress::load(&update.env.stores);
    let place = update.own.place();
    let progress = &mut update.own.learner_mut().progress;
    // Another tab may have stored progress meanwhile.
    stored.into_iter().for_each(|stored| progress.catch_up(stored));
    change(progress);
    if let Some(place) = place {
        progress.move_to(place);
    }
    let text = progress.to_text();
    update.store(PROGRESS_KEY, &text);
}
