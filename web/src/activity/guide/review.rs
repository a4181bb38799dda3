//! The button that starts today's review.

use crate::activity::handle::ActivityHandle;
use crate::activity::learner::LearnerEvent;
use crate::activity::learner::drill_set::{DrillSet, REVIEW};
use crate::activity::learner::review::Review;
use crate::browser::language::fill;
use crate::browser::random_seed;
use crate::widgets::button::button;
use yew::prelude::*;

pub(crate) fn render_review_button(
    page: &ActivityHandle,
    review: &Review<'_>,
    testid: &'static str,
) -> Html {
    let Review { ids, minutes, .. } = review.clone();
    let onclick = page.on_click(move |page| {
        page.send(LearnerEvent::BeginSet(DrillSet::new(REVIEW, ids.clone(), random_seed())));
    });
    button(testid, fill("Review, {0} min", &[&minutes])).on_click(onclick)
}
