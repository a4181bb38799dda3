//! Keeps the clocks of exams and assignments running when the computer's date is set back. Pure.

use super::assignment::change_work;
use super::exam_store;
use crate::activity::update::Update;
use crate::browser::storage::Stores;
use crate::widgets::ByIdentity;
use practice::Attempt;
use std::rc::Rc;

/// The latest date that a running clock has seen.
const CLOCK_KEY: &str = "etcd-lab.clock";
/// It is written this often, and smaller corrections of the date are ignored.
const PRECISION_MS: u64 = 5_000;

fn seen_ms(stores: &Stores) -> u64 {
    stores.read(CLOCK_KEY).and_then(|text| text.parse().ok()).unwrap_or(0)
}

pub(super) fn note_time(stores: &Stores, now_ms: u64) {
    if now_ms >= seen_ms(stores) + PRECISION_MS {
        stores.write(CLOCK_KEY, &now_ms.to_string());
    }
}

/// Moves the start of whatever is running back by as much as the date has gone back.
pub(crate) fn follow_date(update: &mut Update<'_, ()>) {
    let stores = &update.env.stores;
    let back_ms = seen_ms(stores).saturating_sub(update.env.now_ms);
    if back_ms < PRECISION_MS {
        return;
    }
    stores.write(CLOCK_KEY, &update.env.now_ms.to_string());
    let shift = |started_ms: Option<u64>| started_ms.map(|it| it.saturating_sub(back_ms));
    let shifted =
        |attempt: &Attempt| Attempt { started_ms: shift(attempt.started_ms), ..attempt.clone() };

    for key in stores.keys_under("etcd-lab.") {
        if key.starts_with(exam_store::EXAM_PREFIX) || key.ends_with(".exam") {
            if let Some(attempt) = exam_store::read(stores, &key).filter(Attempt::is_running) {
                stores.write(&key, &shifted(&attempt).to_text());
            }
        } else if key.starts_with(super::assignment::ACTIVE_KEY)
            && let Some(mut work) = stores
                .read(&key)
                .and_then(|it| classroom::Work::parse(&it))
                .filter(|it| it.ended_ms.is_none())
        {
            work.started_ms = shift(work.started_ms);
            stores.write(&key, &work.to_text());
        }
    }
    if let Some(shown) = update.learner_mut().exam.attempt.as_mut().filter(|it| it.is_running()) {
        *shown = ByIdentity(Rc::new(shifted(shown)));
    }
    change_work(update, |_| {});
}
