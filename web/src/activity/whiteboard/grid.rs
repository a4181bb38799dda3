//! Drawn logs as a grid: one row for each member, and one column for each index.

use crate::browser::language::{current_language, fill, say};
use crate::views::board::TERM_COLOURS;
use frame::board::whiteboard::{Answers, ENTRIES_MAX, HOLE, Log, name};
use yew::prelude::*;

/// A member and an index. The index 0 is the member itself.
pub(super) type Place = (usize, usize);

pub(super) struct Grid<'g> {
    pub(super) answers: &'g Answers,
    pub(super) shows_answers: bool,
    pub(super) selected: Option<Place>,
    /// Gets the clicked place, which may be the one after a log's end. `None` if nothing can be changed.
    pub(super) select: Option<Callback<Place>>,
}

impl Grid<'_> {
    pub(super) fn render(&self) -> Html {
        let logs = &self.answers.logs.0;
        let longest = logs.iter().map(|log| log.entries.len()).max().unwrap_or(0);
        let columns = (longest + usize::from(self.select.is_some())).clamp(4, ENTRIES_MAX);
        let index = |index: usize| html! { <span key={index}>{ index }</span> };
        let row = |(member, log)| self.render_row(member, log, columns);
        html! {
            <div class="logs-pane" tabindex="0" role="group" aria-label={say("Raft log")}>
                <div class="logs" data-testid="logs" data-members={logs.len().to_string()}>
                    <div class="logs-row logs-indexes" aria-hidden="true">
                        <span class="logs-name">{ say("index") }</span>
                        { for (1..=columns).map(index) }
                        <span class="logs-facts" />
                    </div>
                    <>{ for logs.iter().enumerate().map(row) }</>
                </div>
                <p class="logs-legend" hidden={self.safe_through() == 0}>
                    { say("Every future leader has the entries on green") }
                </p>
            </div>
        }
    }

    fn safe_through(&self) -> usize {
        if self.shows_answers { self.answers.safe_through } else { 0 }
    }

    /// A button, if the grid can be changed.
    fn render_place(&self, place: Place, class: Classes, label: String, text: String) -> Html {
        let is_wrong = self.shows_answers
            && self.answers.violations.iter().any(|it| it.places.contains(&place));
        let class = classes!(class, is_wrong.then_some("wrong"));
        let Some(select) = &self.select else {
            return html! { <b {class} role="img" aria-label={label}>{ text }</b> };
        };
        html! {
            <button
                {class}
                aria-label={label}
                aria-pressed={(self.selected == Some(place)).to_string()}
                data-place={format!("{}-{}", name(place.0), place.1)}
                onclick={select.reform(move |_| place)}
            >
                { text }
            </button>
        }
    }

    fn render_row(&self, member: usize, log: &Log, columns: usize) -> Html {
        let logs = &self.answers.logs;
        let own = name(member);
        let cell = |index: usize| {
            let place = (member, index);
            let content = match log.entries.get(index - 1) {
                Some(&HOLE) => self.render_place(
                    place,
                    classes!("hole"),
                    fill("{0}, entry {1} is missing", &[&own, &index]),
                    String::new(),
                ),
                Some(term) => {
                    let class = classes!(
                        format!("term-{}", term % TERM_COLOURS),
                        (index <= log.commit).then_some("committed")
                    );
                    self.render_place(
                        place,
                        class,
                        fill("{0}, entry {1}, term {2}", &[&own, &index, term]),
                        term.to_string(),
                    )
                }
                None if index == log.entries.len() + 1 && self.select.is_some() => self
                    .render_place(
                        place,
                        classes!("add"),
                        fill("Add an entry to {0}", &[&own]),
                        "+".into(),
                    ),
                None => Html::default(),
            };
            let is_safe = index <= self.safe_through()
                && (index > log.entries.len() || self.answers.is_safe(member, index));
            html! { <span key={index} class={is_safe.then_some("safe")}>{ content }</span> }
        };
        let facts = [
            log.is_leader
                .then(|| fill("Leader, term {0}", &[&logs.term(member)]))
                .or(log.term.map(|term| fill("term {0}", &[&term]))),
            (log.commit > 0).then(|| fill("commit {0}", &[&log.commit])),
        ];
        let has_chance = self.shows_answers && self.answers.violations.is_empty();
        let chance = has_chance.then(|| {
            html! {
                <span class={classes!("chip", logs.can_win(member).then_some("good"))}>
                    { draw::whiteboard::chance(logs, member, &current_language()) }
                </span>
            }
        });
        html! {
            <div key={member} class="logs-row" data-member={own.clone()}>
                <span class="logs-name" translate="no">
                    { self.render_place(
                        (member, 0),
                        classes!(log.is_leader.then_some("leader")),
                        own.clone(),
                        own.clone(),
                    ) }
                </span>
                <>{ for (1..=columns).map(cell) }</>
                <span class="logs-facts">
                    <span>{ chance }</span>
                    <small>
                        {
                            Vec::from_iter(facts.into_iter().flatten())
                                .join(", ")
                                .replace(' ', "\u{a0}")
                                .replace(",\u{a0}", ", ")
                        }
                    </small>
                </span>
            </div>
        }
    }
}
