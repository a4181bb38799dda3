//! The section Commands with its drills by topic, and the search results.

use super::{Listing, Props, render_row};
use crate::activity::drill::practice::PracticePage;
use crate::activity::learner::LearnerEvent;
use crate::browser::language::{fill, fill_plural, say, translate};
use crate::widgets::button::button;
use crate::widgets::capture;
use lesson_data::library::{Category, DrillCard, SearchHit};
use primitives::texts;
use yew::prelude::*;

/// The order and the headings of the search results.
const CATEGORIES: [(Category, &str); 6] = texts([
    (Category::Lessons, "Lessons"),
    (Category::Puzzles, "Puzzles"),
    (Category::Incidents, "Incidents"),
    (Category::Exams, "Exams"),
    (Category::Drills, "Drills"),
    (Category::Scenes, "Scenes"),
]);

pub(super) fn render_commands(
    Props { page, learner, library, .. }: &Props,
    listing: Option<&Listing<'_>>,
    lists_drills: &UseStateHandle<bool>,
) -> Html {
    let is_open = **lists_drills;
    let toggle =
        capture!([lists_drills = lists_drills.setter()], move |_| lists_drills.set(!is_open));
    let has_summary = learner.finished_set.is_some();
    html! {
        <div key="commands">
            <PracticePage page={page.clone()} learner={learner.clone()} library={library.clone()} />
            { button("drill-choose", say("Drills by topic")).class("link-like").hidden(has_summary)
                .with("aria-expanded", is_open.to_string()).on_click(toggle) }
            <div>{ listing.filter(|_| is_open && !has_summary).map(Listing::render_drills) }</div>
        </div>
    }
}

impl Listing<'_> {
    fn render_drills(&self) -> Html {
        let topic = |drills: &[DrillCard]| {
            let passed = drills.iter().filter(|it| self.learner.drills.has_passed(&it.id)).count();
            let count = drills.len() as u64;
            let counts = match passed {
                0 => fill_plural(count, "{0} drill", "{0} drills"),
                _ => fill("{0} of {1} passed", &[&passed, &count]),
            };
            let name = drills.first().map(|drill| drill.topic.clone()).unwrap_or_default();
            let cards = drills.iter().map(|drill| self.render_drill_card(drill, None));
            let subtitle = html! { <>{ counts }<br />{ self.render_topic_button(&name) }</> };
            render_row(
                "of-drills",
                html! { <span>{ translate(&name) }</span> },
                subtitle,
                cards.collect(),
            )
        };
        let drills = &self.contents.drills;
        html! {
            <div key="drills">
                <div class="library-intro">
                    <p>
                        { fill(
                            "{0} short tasks with new values each time. Each runs on its own \
                             cluster, and any correct solution passes.",
                            &[&drills.len()],
                        ) }
                    </p>
                    { button("library-mixed-drills", say("Start a mixed set"))
                        .on_click(self.page.callback(LearnerEvent::BeginSeries(None))) }
                </div>
                <div>{ for drills.chunk_by(|a, b| a.topic == b.topic).map(topic) }</div>
            </div>
        }
    }

    fn render_topic_button(&self, name: &str) -> Html {
        let testid = format!("library-topic-{}", name.replace(' ', "-"));
        let onclick = self.page.callback(LearnerEvent::BeginSeries(Some(name.into())));
        button(testid, say("Practise this topic")).class("link-like").on_click(onclick)
    }

    /// One row for each kind of activity.
    pub(crate) fn render_search_results(&self, query: &str) -> Vec<Html> {
        let hits = self.contents.search(query, &self.language);
        let results = |count: usize| fill_plural(count as u64, "{0} result", "{0} results");
        let group = |(category, title): (Category, &'static str)| {
            let hits = hits.iter().filter(|hit| hit.category == category);
            let cards: Vec<Html> = hits.filter_map(|hit| self.render_search_hit(hit)).collect();
            let count = cards.len();
            let cards = cards.into_iter().collect();
            (count > 0)
                .then(|| render_row("of-results", say(title).into(), results(count).into(), cards))
        };
        CATEGORIES.into_iter().filter_map(group).collect()
    }

    fn render_search_hit(&self, hit: &SearchHit<'_>) -> Option<Html> {
        Some(match hit.category {
            Category::Lessons => {
                let card = self.index.lessons.iter().find(|card| card.id == hit.id)?;
                self.render_lesson_card(card, false, hit.phrase)
            }
            Category::Drills => {
                let card = self.contents.drills.iter().find(|card| card.id == hit.id)?;
                self.render_drill_card(card, hit.phrase)
            }
            Category::Incidents => {
                self.render_incident_card(self.library.catalogue()?.incident(hit.id)?)
            }
            Category::Exams => self.render_exam_card(self.library.catalogue()?.exam(hit.id)?),
            Category::Puzzles => self.render_puzzle_card(self.library.catalogue()?.puzzle(hit.id)?),
            Category::Scenes => {
                self.render_scene_card(self.index.scenes.iter().find(|it| it.name == hit.id)?)
            }
        })
    }
}
