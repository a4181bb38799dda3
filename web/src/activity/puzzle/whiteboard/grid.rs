//! Drawn logs as a grid: one row for each member, and one column for each index.

use crate::browser::language::{current_language, fill, say};
use crate::views::board::TERM_COLOURS;
use frame::board::whiteboard::{Answers, ENTRIES_MAX, HOLE, Log, Logs, name};
use yew::prelude::*;

/// A member and an index. The index 0 is the member itself.
pub(super) type Place = (usize, usize);

pub(super) struct Grid<'g> {
    pub(super) logs: &'g Logs,
    /// `None` while they are hidden.
    pub(super) answers: Option<&'g Answers>,
    /// The drawing, while `logs` are those of real members. It keeps the columns from changing.
    pub(super) drawn: Option<&'g Logs>,
    /// Whether drawn entries that a member has lost stay visible, struck out.
    pub(super) strikes_lost: bool,
    pub(super) selected: Option<Place>,
    /// Gets the clicked place, which may be the one after a log's end. `None` if nothing can be changed.
    pub(super) select: Option<Callback<Place>>,
}

impl Grid<'_> {
    pub(super) fn render(&self) -> Html {
        let logs = &self.logs.0;
        let all = logs.iter().chain(self.drawn.iter().flat_map(|drawn| &drawn.0));
        let longest = all.map(|log| log.entries.len()).max().unwrap_or(0);
        let has_spare = self.select.is_some() && longest < ENTRIES_MAX;
        let columns = (longest + usize::from(has_spare)).max(4);
        let bracket = |index: usize| {
            let class = classes!(
                (index <= self.safe_through()).then_some("inside"),
                (index == 1).then_some("first"),
                (index == self.safe_through()).then_some("last")
            );
            html! { <span key={index} {class} /> }
        };
        let index = |index: usize| html! { <span key={index}>{ index }</span> };
        let has_long_label = logs.iter().flat_map(|log| &log.label).any(|it| it.len() > 3);
        let class = classes!("logs", has_long_label.then_some("has-long-label"));
        let row = |(member, log)| self.render_row(member, log, columns);
        html! {
            <div class="logs-pane" tabindex="0" role="group" aria-label={say("Raft log")}>
                <div {class} data-testid="logs" data-members={logs.len().to_string()}>
                    <div class="logs-row logs-indexes" aria-hidden="true">
                        <span class="logs-name">{ say("index") }</span>
                        { for (1..=columns).map(index) }
                        <span class="logs-facts" />
                    </div>
                    <>{ for logs.iter().enumerate().map(row) }</>
                    <div class="logs-row logs-bracket" hidden={self.safe_through() == 0}>
                        <span class="logs-name" />
                        { for (1..=columns).map(bracket) }
                        <span class="logs-facts" />
                    </div>
                </div>
                <p class="logs-legend" hidden={self.safe_through() == 0}>
                    { fill("Every future leader has the shaded entries, up to index {0}", &[&self.safe_through()]) }
                </p>
            </div>
        }
    }

    fn safe_through(&self) -> usize {
        self.answers_without_violations().map_or(0, |answers| answers.safe_through)
    }

    fn answers_without_violations(&self) -> Option<&Answers> {
        self.answers.filter(|answers| answers.violations.is_empty())
    }

    /// A button, if the grid can be changed.
    fn render_place(&self, place: Place, class: Classes, label: String, text: String) -> Html {
        let mut violations = self.answers.iter().flat_map(|answers| &answers.violations);
        let is_wrong = violations.any(|it| it.places.contains(&place));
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
        let logs = self.logs;
        let own = logs.label(member);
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
                && (index > log.entries.len()
                    || self.answers.is_some_and(|it| it.is_safe(member, index)));
            let drawn = self.drawn.filter(|_| self.strikes_lost);
            let drawn = drawn.and_then(|drawn| drawn.0.get(member)?.entries.get(index - 1));
            let lost = drawn.filter(|term| log.entries.get(index - 1) != Some(term)).map(|term| {
                let label = fill("{0} has lost entry {1} of term {2}", &[&own, &index, term]);
                html! { <s role="img" aria-label={label.clone()} title={label}>{ term }</s> }
            });
            html! { <span key={index} class={is_safe.then_some("safe")}>{ content }{ lost }</span> }
        };
        let facts = [
            log.is_leader
                .then(|| fill("Leader, term {0}", &[&logs.term(member)]))
                .or(log.term.map(|term| fill("term {0}", &[&term]))),
            (log.commit > 0).then(|| fill("commit {0}", &[&log.commit])),
        ];
        let chance = self.answers_without_violations().map(|_| {
            html! {
                <span class={classes!("chip", logs.can_win(member).then_some("good"))}>
                    { draw::whiteboard::chance(logs, member, &current_language()) }
                </span>
            }
        });
        html! {
            <div key={member} class="logs-row" data-member={name(member)}>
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
