//! The two tables of the Results dialog: one row for each learner, and one for each step.

use super::answers::Lessons;
use super::results::Inbox;
use super::{Course, listed_outcomes, outcome_appearance, render_legend, render_outcome_mark};
use crate::browser::language;
use crate::browser::language::{fill, say};
use crate::place::classroom::view::use_drafts;
use crate::widgets::ByIdentity;
use crate::widgets::button::button;
use classroom::{Assignment, Cell, Column, Item, Outcome, Part, QuestionColumn, Row, Table};
use draw::wording::format_minutes;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub(super) lessons: Lessons,
    pub(super) course: Course,
    pub(super) inbox: ByIdentity<Inbox>,
}

struct View<'v> {
    table: &'v Table<'v>,
    assignment: &'v Assignment,
    course: &'v Course,
    lessons: &'v Lessons,
    outcomes: Vec<Outcome>,
}

#[component]
pub(super) fn Tables(props: &Props) -> Html {
    let table = props.inbox.table();
    let by_step = use_state(|| false);
    let course = &use_drafts(&props.course, table.assignment.is_some());
    let Some(assignment) = table.assignment else { return html! { <div hidden=true /> } };
    let outcomes = listed_outcomes(&Vec::from_iter(table.rows.iter().map(|row| row.submission)));
    let lessons = &props.lessons;
    let view = View { table: &table, assignment, course, lessons, outcomes };
    let tab = |text: AttrValue, testid: &'static str, value: bool| {
        let setter = by_step.setter();
        button(testid, text).pressed(*by_step == value).on_click(move |_| setter.set(value))
    };
    html! {
        <div class="results-tables">
            <div class="results-tabs">
                <div class="group">
                    { tab(say("By learner"), "results-by-learner", false) }
                    { tab(say("By step"), "results-by-step", true) }
                </div>
                <div hidden={*by_step || assignment.exam().is_some()}>{ render_legend(&view.outcomes) }</div>
            </div>
            <div class="results-scroll" tabindex="0" role="region" aria-label={say("Results")}>
                { if *by_step { view.render_by_step() } else { view.render_by_learner() } }
            </div>
        </div>
    }
}

impl View<'_> {
    /// The columns, grouped by item.
    fn column_groups(&self) -> impl Iterator<Item = (&Item, &[Column<'_>])> {
        let groups = self.table.columns.chunk_by(|a, b| a.item == b.item);
        groups.map(|columns| (&self.assignment.items[columns[0].item], columns))
    }

    fn column_title(&self, column: &Column<'_>) -> String {
        let item = &self.assignment.items[column.item];
        let language = language::current_code();
        match (item, column.part) {
            (_, Part::Quiz) => fill("Quiz", &[]),
            (Item::Incident(_), _) => fill("Resolve the incident", &[]),
            (Item::Puzzle(_), _) => fill("Solve the puzzle", &[]),
            (Item::Drills(_), Part::Step(number)) => fill("Drill {0}", &[&number]),
            (_, Part::Step(id)) => {
                self.lessons.step(item, id).map_or(id, |step| &step.title).into()
            }
            (_, Part::Task(id)) => {
                let exam = self.course.catalogue.as_ref().and_then(|it| it.exam(item.id()));
                let exam = exam.map(|it| it.drawn(self.assignment.seed));
                let task = exam
                    .as_ref()
                    .and_then(|it| it.tasks.iter().find(|task| task.scenario.id == id));
                task.and_then(|it| it.scenario.text(&language)).map_or(id, |it| &it.title).into()
            }
        }
    }

    fn render_by_learner(&self) -> Html {
        let numbered = || self.column_groups().flat_map(|(_, columns)| columns.iter().enumerate());
        let edge = |at: usize| (at == 0).then_some("first");
        let item = |(item, columns): (&Item, &[Column<'_>])| {
            html! {
                <th class="first" scope="colgroup" colspan={columns.len().to_string()}>
                    { self.course.render_title(item) }
                </th>
            }
        };
        let heading = |(at, column): (usize, &Column<'_>)| {
            let text =
                if column.part == Part::Quiz { fill("Quiz", &[]) } else { (at + 1).to_string() };
            html! {
                <th class={edge(at)} scope="col" title={self.column_title(column)}>{ text }</th>
            }
        };
        let row = |row: &Row<'_>| {
            let (earned, possible) = row.total();
            let cell = |(at, column): (usize, &Column<'_>)| {
                let content = match row.cell(*column) {
                    Cell::Step(outcome) => render_outcome_mark(outcome),
                    Cell::Score(score) => format!("{}/{}", score.points, score.maximum).into(),
                    Cell::Empty => "\u{2013}".into(),
                };
                html! { <td class={edge(at)}>{ content }</td> }
            };
            html! {
                <tr data-testid="results-row" data-name={row.submission.name.clone()}>
                    <th scope="row" title={row.source.to_string()} translate="no">
                        <bdi>{ &row.submission.name }</bdi>
                        <span class="hint" hidden={!row.shares_name}>
                            { row.shares_name.then(|| row.source.to_string()) }
                        </span>
                    </th>
                    <td><b>{ format!("{earned}/{possible}") }</b></td>
                    <td>{ format_minutes(row.submission.time_used_s.into()) }</td>
                    { for numbered().map(cell) }
                </tr>
            }
        };
        let share = |(at, column): (usize, &Column<'_>)| {
            html! {
                <td class={edge(at)}>{ fill("{0}%", &[&self.table.summary(*column).percent]) }</td>
            }
        };
        html! {
            <table key="learners" class="by-learner" data-testid="results-table">
                <thead>
                    <tr>
                        <th scope="col" rowspan="2">{ say("Name") }</th>
                        <th scope="col" rowspan="2">
                            { say(if self.assignment.exam().is_some() { "Points" } else { "Solved" }) }
                        </th>
                        <th scope="col" rowspan="2">{ say("Time used") }</th>
                        { for self.column_groups().map(item) }
                    </tr>
                    <tr>{ for numbered().map(heading) }</tr>
                </thead>
                <tbody>{ for self.table.rows.iter().map(row) }</tbody>
                <tfoot>
                    <tr>
                        <th scope="row">{ say("Whole class") }</th>
                        <td colspan="2" />
                        { for numbered().map(share) }
                    </tr>
                </tfoot>
            </table>
        }
    }

    fn render_by_step(&self) -> Html {
        let is_exam = self.assignment.exam().is_some();
        let headings = if is_exam {
            vec![say("Points")]
        } else {
            self.outcomes.iter().map(|it| outcome_appearance(*it).2).collect()
        };
        let width = (headings.len() + 2).to_string();
        let answers = |question: &QuestionColumn<'_>| {
            let item = &self.assignment.items[question.item];
            html! {
                <tr class="answers" data-testid="results-answers">
                    <td colspan={width.clone()}>
                        { self.lessons.render_tally(item, question.asked, &self.table.tally(*question)) }
                    </td>
                </tr>
            }
        };
        let row = |(at, column): (usize, &Column<'_>)| {
            let summary = self.table.summary(*column);
            let title = self.column_title(column);
            let title =
                if column.part == Part::Quiz { title } else { format!("{}. {title}", at + 1) };
            let counts = match column.part {
                Part::Step(_) => {
                    let counts = Outcome::ALL.iter().zip(summary.outcomes);
                    let listed = counts.filter(|(outcome, _)| self.outcomes.contains(outcome));
                    listed.map(|(_, count)| html! { <td>{ count }</td> }).collect()
                }
                Part::Quiz => html! {
                    <td colspan={self.outcomes.len().to_string()} class="hint">
                        { fill("Answered by {0}", &[&summary.scored]) }
                    </td>
                },
                Part::Task(_) => html! { <td>{ summary.maximum }</td> },
            };
            let row = html! {
                <tr data-testid="results-step">
                    <th scope="row">{ title }</th>
                    <td>
                        <div class="path-progress">
                            <progress
                                aria-hidden="true"
                                max="100"
                                value={summary.percent.to_string()}
                            />
                            <span>{ fill("{0}%", &[&summary.percent]) }</span>
                        </div>
                    </td>
                    { counts }
                </tr>
            };
            let questions = self.table.questions.iter().filter(|it| it.belongs_to(column));
            [row].into_iter().chain(questions.map(answers)).collect::<Html>()
        };
        let group = |(item, columns): (&Item, &[Column<'_>])| {
            html! {
                <tbody>
                    <tr class="item">
                        <th scope="rowgroup" colspan={width.clone()}>
                            { self.course.render_title(item) }
                        </th>
                    </tr>
                    { for columns.iter().enumerate().map(row) }
                </tbody>
            }
        };
        html! {
            <table key="steps" class="by-step" data-testid="results-summary">
                <thead>
                    <tr>
                        <th scope="col">{ say(if is_exam { "Task" } else { "Lesson step" }) }</th>
                        <th scope="col">
                            { say(if is_exam { "Average score" } else { "Solved" }) }
                        </th>
                        { for headings.into_iter().map(|text| html! { <th scope="col">{ text }</th> }) }
                    </tr>
                </thead>
                { for self.column_groups().map(group) }
            </table>
        }
    }
}
