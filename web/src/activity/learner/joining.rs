//! The rules for joining, leaving and handing in an assignment. Pure.

use crate::activity::learner::assignment::{
    ACTIVE_KEY, ActiveAssignment, AssignmentEvent, change_work, learner_key, set_active,
};
use crate::activity::update::{Effect, Update};
use crate::activity::workbench::page::{Dialog, PageEvent};
use classroom::{Assignment, NAME_CHARS_MAX};

pub(crate) fn update(update: &mut Update<'_, ()>, event: AssignmentEvent) {
    let stores = &update.env.stores;
    let now_ms = update.env.now_ms;
    let active = update.learner().classroom.active.clone();
    match (event, active) {
        (AssignmentEvent::Restore(linked), _) => {
            let stored = stores.read(ACTIVE_KEY).and_then(|code| Assignment::from_code(&code).ok());
            let Some(assignment) = linked.as_ref().or(stored.as_ref()) else { return };
            if linked.is_some() {
                stores.write(ACTIVE_KEY, &assignment.to_code());
                update.state.reduce(PageEvent::Open(Dialog::Assignment));
            }
            let was_left = stored.as_ref() != Some(assignment);
            set_active(update, Some(ActiveAssignment::load_current(stores, assignment, was_left)));
        }
        (_, None) => {}
        (AssignmentEvent::Leave, Some(active)) => {
            update.state.reduce(PageEvent::Open(Dialog::None));
            stores.tab.remove(&learner_key(&active.assignment));
            stores.write(ACTIVE_KEY, "");
            switch_learner(update, None);
            update.push(Effect::UpdateUrl);
        }
        (AssignmentEvent::StartAsNewLearner, Some(active)) => {
            let learner = ActiveAssignment::load_all(stores, &active.assignment).len();
            switch_learner(
                update,
                Some(ActiveAssignment::load(stores, &active.assignment, learner)),
            );
        }
        (AssignmentEvent::ContinueAs(learner), Some(active)) => switch_learner(
            update,
            Some(ActiveAssignment::load(stores, &active.assignment, learner)),
        ),
        (AssignmentEvent::Unlock(learner), Some(active)) => {
            switch_learner(
                update,
                Some(ActiveAssignment::load(stores, &active.assignment, learner)),
            );
            update.learner_mut().classroom.is_unlocked = true;
        }
        (AssignmentEvent::Name(_) | AssignmentEvent::Named | AssignmentEvent::Reopen, _)
            if !update.learner().classroom.may_change_work() => {}
        (AssignmentEvent::Named, Some(active)) => {
            update.learner_mut().classroom.owes_file = active.has_result()
        }
        (AssignmentEvent::Saved, Some(active)) => {
            if update.learner().classroom.is_unlocked {
                stores.write(&active.lock_key(), "");
            }
            update.learner_mut().classroom.owes_file = false;
        }
        (AssignmentEvent::Name(name), _) => {
            // A result without a name is nobody's yet.
            update.learner_mut().classroom.is_unlocked = true;
            change_work(update, |work| work.name = name.chars().take(NAME_CHARS_MAX).collect())
        }
        (AssignmentEvent::HandIn, Some(active)) => {
            let seed = active.assignment.seed;
            let exam = active
                .assignment
                .exam()
                .and_then(|id| update.state.page.library.catalogue()?.exam(id));
            if let Some(exam) = exam.map(|it| it.drawn(seed)) {
                let place = update.learner().attempt_place(stores, &exam, seed);
                place.update(&mut |attempt| _ = attempt.ended_ms.get_or_insert(now_ms));
            }
            change_work(update, |work| work.hand_in(now_ms));
            update.state.reduce(PageEvent::Open(Dialog::Assignment));
        }
        (AssignmentEvent::Reopen, _) => change_work(update, |work| work.reopen(now_ms)),
    }
}

/// The next learner must not find this one's sessions.
fn switch_learner(update: &mut Update<'_, ()>, next: Option<ActiveAssignment>) {
    if let Some(active) = update.learner().classroom.active.clone() {
        let links = active.assignment.items.iter().filter_map(|item| active.link(item));
        update.push(Effect::End(links.collect()));
    }
    if update.learner().has_assigned_attempt() {
        update.learner_mut().exam = Default::default();
    }
    update.learner_mut().classroom = Default::default();
    set_active(update, next);
}
