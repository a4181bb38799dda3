//! Drawn logs as a grid, with the lab's answers about them.

use crate::browser::language::{current_language, fill, say};
use crate::widgets::log_grid::{Clicks, LogGridView};
use board::whiteboard::{Answers, ENTRIES_MAX, HOLE, Log, Logs};
use draw::log::{Cell, Content, Entry, EntryState, LogGrid, Mark, Row, RowLook};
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

/// Logs that can only be looked at.
pub(crate) fn render_logs(logs: &Logs) -> Html {
    Grid { logs, answers: None, drawn: None, strikes_lost: false, selected: None, select: None }
        .render()
}

impl Grid<'_> {
    pub(super) fn render(&self) -> Html {
        let logs = &self.logs.0;
        let all = logs.iter().chain(self.drawn.iter().flat_map(|drawn| &drawn.0));
        let longest = all.map(|log| log.entries.len()).max().unwrap_or(0);
        let has_spare = self.select.is_some() && longest < ENTRIES_MAX;
        let columns = (longest + usize::from(has_spare)).max(4);
        let grid = LogGrid {
            indexes: (1..=columns as u64).collect(),
            rows: logs.iter().enumerate().map(|(at, log)| self.row(at, log, columns)).collect(),
            ..LogGrid::default()
        };

        let edit =
            |it: &Callback<Place>| Clicks::Edit(it.reform(|(at, index)| (at, index as usize)));
        html! {
            <div class="logs-pane" tabindex="0" role="group" aria-label={say("Raft log")}>
                <div class="logs" data-testid="logs" data-members={logs.len().to_string()}>
                    <LogGridView {grid} clicks={self.select.as_ref().map(edit)} />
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

    fn mark(&self, place: Place) -> Option<Mark> {
        let mut violations = self.answers.iter().flat_map(|answers| &answers.violations);
        let is_wrong = violations.any(|it| it.places.contains(&place));
        (self.selected == Some(place))
            .then_some(Mark::Selected)
            .or(is_wrong.then_some(Mark::Conflict))
    }

    fn cell(&self, member: usize, log: &Log, index: usize) -> Cell {
        let own = log.entries.get(index - 1);
        let content = match own {
            Some(&HOLE) => Content::Hole,
            Some(&term) => {
                let state = EntryState::new(index <= log.commit);
                Content::Entry(Entry { term, label: String::new(), state })
            }
            None if index == log.entries.len() + 1 && self.select.is_some() => Content::Addable,
            None => Content::None,
        };
        let drawn = self.drawn.filter(|_| self.strikes_lost);
        let drawn = drawn.and_then(|drawn| drawn.0.get(member)?.entries.get(index - 1));
        let is_safe = own.is_none() || self.answers.is_some_and(|it| it.is_safe(member, index));
        Cell {
            content,
            mark: self.mark((member, index)),
            replaced_term: drawn.filter(|term| own != Some(term)).copied(),
            is_shaded: index <= self.safe_through() && is_safe,
        }
    }

    fn row(&self, member: usize, log: &Log, columns: usize) -> Row {
        let logs = self.logs;
        let chance = self.answers_without_violations().map(|_| {
            let class = if logs.can_win(member) { "note good" } else { "note" };
            (class, draw::whiteboard::chance(logs, member, &current_language()))
        });
        let term = log.is_leader.then(|| fill("Leader, term {0}", &[&logs.term(member)]));
        let facts = [
            term.or(log.term.map(|term| fill("term {0}", &[&term]))),
            (log.commit > 0).then(|| fill("commit {0}", &[&log.commit])),
        ];
        let facts = Vec::from_iter(facts.into_iter().flatten()).join(", ");
        Row {
            name: logs.label(member),
            look: if log.is_leader { RowLook::Leader } else { RowLook::Plain },
            mark: self.mark((member, 0)),
            cells: (1..=columns).map(|index| self.cell(member, log, index)).collect(),
            next_index: None,
            notes: chance
                .into_iter()
                .chain((!facts.is_empty()).then_some(("note", facts)))
                .collect(),
        }
    }
}
