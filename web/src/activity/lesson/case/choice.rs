//! Chooses the address of a learner's next fault. Pure.

use crate::activity::handle::ActivityHandle;
use crate::activity::learner::progress::{Progress, StepOutcome};
use crate::activity::link::Link;
use crate::activity::workbench::library::{self, downloaded};
use crate::browser::{random_seed, today};
use lesson_data::LessonCard;
use practice::faults::{Family, Faults, Kind, Request};
use primitives::fnv1a_64;

/// The start of a kind's name in the progress, and the id of its only step.
const PREFIX: &str = "fault.";
const STEP: &str = "find";
/// When a kind comes back.
const UNAIDED_DAYS: u32 = 21;
const HELPED_DAYS: u32 = 2;
/// The default path ends with this many faults.
pub(crate) const PATH_FAULTS: usize = 3;

impl Progress {
    pub(crate) fn record_fault(&mut self, kind: &str, outcome: StepOutcome, today: u32) {
        self.complete_step(&format!("{PREFIX}{kind}"), STEP, outcome);
        self.record_day(&format!("{PREFIX}{kind}"), today);
    }

    pub(crate) fn fault_outcome(&self, kind: &str) -> Option<StepOutcome> {
        self.step_outcome(&format!("{PREFIX}{kind}"), STEP)
    }

    fn is_fault_due(&self, kind: &str, today: u32) -> bool {
        let is_unaided = self.fault_outcome(kind) == Some(StepOutcome::Unaided);
        let days = if is_unaided { UNAIDED_DAYS } else { HELPED_DAYS };
        self.day(&format!("{PREFIX}{kind}")).is_some_and(|day| today >= day.saturating_add(days))
    }

    /// The numbers of the kinds that were repaired, and of those that are due.
    pub(crate) fn count_faults(&self, today: u32) -> (usize, usize) {
        let names = self.started_lessons();
        let kinds = names.iter().filter_map(|it| it.strip_prefix(PREFIX));
        let repaired =
            kinds.clone().filter(|it| self.fault_outcome(it) > Some(StepOutcome::Skipped));
        (repaired.count(), kinds.filter(|it| self.is_fault_due(it, today)).count())
    }
}

/// What the learner has asked for.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Wish {
    pub(crate) is_hard: bool,
    pub(crate) setup: Option<String>,
    pub(crate) family: Option<Family>,
}

impl Wish {
    /// Prefers a kind that is due or unseen, then one whose lessons the learner has had, and then a due one.
    fn choose(
        &self,
        faults: &Faults,
        cards: &[LessonCard],
        progress: &Progress,
        today: u32,
        seed: u64,
    ) -> Option<Link> {
        let request = if self.is_hard { Request::TwoFaults } else { Request::OneFault };
        let is_wished = |kind: &&Kind| {
            faults.can_draw(request, kind)
                && self.setup.as_ref().is_none_or(|it| *it == kind.setup)
                && self.family.is_none_or(|it| it == kind.family)
        };
        let kind = faults.kinds.iter().filter(is_wished).max_by_key(|kind| {
            let is_due = progress.is_fault_due(&kind.id, today);
            let is_unseen = progress.fault_outcome(&kind.id).is_none();
            let mut lessons = cards.iter().filter(|it| kind.lessons.contains(&it.id));
            let is_taught = !is_unseen || lessons.all(|it| progress.is_finished(it));
            (
                is_due || is_unseen,
                is_taught,
                is_due,
                fnv1a_64(format!("{seed} {}", kind.id).as_bytes()),
            )
        })?;
        Some(Link::incident(request.id(), faults.find_seed(request, &kind.id, seed)?))
    }

    /// Opens such a case. Only `inside.wasm` may call this, because it decodes the catalogue.
    pub(crate) fn open(self, page: &ActivityHandle) {
        page.when_loaded(library::INDEX, move |page| {
            let wish = self.clone();
            page.when_loaded(library::FAULTS, move |page| {
                let library = page.state().page.library.clone();
                let learner = page.state().page.learner.clone();
                let seed = random_seed();
                let choose = |wish: &Wish| {
                    wish.choose(
                        downloaded(&library.faults).ok()?,
                        library.cards(),
                        &learner.progress,
                        today(),
                        seed,
                    )
                };
                // Not every set-up has the harder level. A failed download is reported by the case.
                let link =
                    choose(&wish).or_else(|| choose(&Wish { is_hard: false, ..wish.clone() }));
                page.send(link.unwrap_or_else(|| Link::incident(Request::OneFault.id(), seed)));
            });
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_due_or_taught_kind_comes_first_and_the_address_draws_it() {
        let kind = |(id, lesson): (&str, &str)| Kind {
            id: id.into(),
            lessons: vec![lesson.into()],
            ..Kind::default()
        };
        let faults = Faults {
            kinds: [("a", "v1"), ("b", "v2"), ("c", "v2")].map(kind).into(),
            ..Faults::default()
        };
        let cards = ["v1", "v2"].map(|id| LessonCard {
            id: id.into(),
            steps: vec!["put".into()],
            ..LessonCard::default()
        });
        let next = |progress: &Progress, today| {
            let mut ids = Vec::from_iter((0..40).map(|seed| {
                let Some(Link::Lesson(link)) =
                    Wish::default().choose(&faults, &cards, progress, today, seed * 997)
                else {
                    panic!()
                };
                let (request, seed) = super::super::parse_id(&link.lesson).unwrap();
                faults.draw_kinds(request, seed).unwrap()[0].id.clone()
            }));
            ids.sort();
            ids.dedup();
            ids.concat()
        };

        let mut progress = Progress::default();
        assert_eq!(next(&progress, 100), "abc");
        progress.record_step("v1", "put", StepOutcome::Unaided);
        assert_eq!(next(&progress, 100), "a");
        progress.record_fault("a", StepOutcome::Unaided, 100);
        progress.record_fault("b", StepOutcome::Skipped, 100);
        assert_eq!([101, 102, 121].map(|today| next(&progress, today)), ["c", "b", "ab"]);
        assert_eq!(Progress::parse(&progress.to_text()).unwrap().count_faults(102), (1, 1));
    }
}
