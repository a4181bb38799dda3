//! The pane beside the whiteboard: the lab's answers, or the questions that a teacher can share.

use super::grid::Place;
use super::link_to;
use crate::activity::handle::ActivityHandle;
use crate::activity::link::Link;
use crate::activity::workbench::page::PageEvent;
use crate::browser::language::{current_language, fill, say};
use crate::widgets::button::button;
use crate::widgets::extras::{Extra, render_extra};
use crate::widgets::link_field::LinkField;
use board::whiteboard::{Answers, Goal, Kind, Plan, Possibility, Question, Violation};
use draw::whiteboard::{answer, ask, describe_possibility, first_unsafe_entry};
use std::rc::Rc;
use yew::prelude::*;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Side {
    Answers,
    /// The grid shows no answers either.
    Hidden,
    Questions,
}

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub(super) page: ActivityHandle,
    /// `None` while the text has a mistake.
    pub(super) answers: Option<Rc<Answers>>,
    pub(super) possibility: Rc<Possibility>,
    pub(super) selected: Option<Place>,
    pub(super) side: Side,
    /// The position of the one answer that is shown while presenting.
    pub(super) presented: Option<usize>,
    pub(super) set_side: Callback<Side>,
}

/// The five questions. Those about a member and an entry follow the selection.
fn kinds(answers: &Answers, selected: Option<Place>) -> Vec<Kind> {
    let loser = (0..answers.logs.0.len()).find(|it| !answers.can_win.contains(it));
    let member = selected.map(|place| place.0).or(loser).unwrap_or(0);
    let entry = selected.filter(|place| place.1 > 0).or_else(|| first_unsafe_entry(answers));
    let mut kinds =
        vec![Kind::Violation, Kind::Winners, Kind::Puzzle(Goal::Elect { member }), Kind::Safe];
    kinds.extend(entry.map(|(member, index)| Kind::Puzzle(Goal::Lose { member, index })));
    kinds
}

/// The first answer says whether the logs can occur. The others are its reasons, if they cannot.
pub(super) fn count_answers(answers: &Answers, selected: Option<Place>) -> usize {
    match answers.violations.len() {
        0 => kinds(answers, selected).len(),
        reasons => 1 + reasons,
    }
}

#[component]
pub(super) fn SidePane(props: &Props) -> Html {
    let chosen = use_state_eq(|| 0);
    let (title, switch, next) = match props.side {
        Side::Answers => (say("Answers"), say("Hide from the class"), Side::Hidden),
        Side::Hidden => (say("Answers"), say("Show the answers"), Side::Answers),
        Side::Questions => (say("Make it a question"), say("Close"), Side::Answers),
    };
    let body = match (&props.answers, props.side) {
        (None, _) => html! { <p class="muted">{ say("Correct the text to see the answers.") }</p> },
        (_, Side::Hidden) => html! {
            <p class="muted">
                { say("Can this happen? Who can win the next election? Which entries can never be lost?") }
            </p>
        },
        (Some(answers), Side::Questions) => render_questions(props, answers, &chosen),
        (Some(answers), Side::Answers) => {
            let kinds = kinds(answers, props.selected);
            let render = |at: usize| {
                let content = match at {
                    0 => render_possibility(props, answers),
                    _ if answers.violations.is_empty() => {
                        render_answer(&props.page, answers, kinds[at])
                    }
                    _ => render_violation(&answers.violations[at - 1]),
                };
                html! { <div>{ content }</div> }
            };
            let all = 0..count_answers(answers, props.selected);
            all.filter(|at| props.presented.is_none_or(|it| it == *at)).map(render).collect()
        }
    };
    html! {
        <section class="pane whiteboard-side" aria-label={title.clone()}>
            <div class="board-head">
                <h2>{ title }</h2>
                { button("whiteboard-hide", switch).class("borderless")
                    .on_click(props.set_side.reform(move |_| next)) }
            </div>
            <div class="whiteboard-answers" tabindex="0" data-testid="whiteboard-answers">
                { body }
            </div>
        </section>
    }
}

fn render_violation(violation: &Violation) -> Html {
    html! {
        <div data-invariant={violation.invariant.name()}>
            <h3 class="bad">{ fill("Violated: {0}.", &[&say(violation.invariant.title())]) }</h3>
            <p>{ current_language().translate(&violation.reason) }</p>
            { render_extra(Extra::SmallPrint, html! {
                <p class="hint" translate="no">{ violation.invariant.name() }</p>
            }) }
        </div>
    }
}

fn render_possibility(props: &Props, answers: &Answers) -> Html {
    let language = current_language();
    let (text, button) = match &*props.possibility {
        Possibility::Impossible => (fill("No. No run of Raft leads to these logs.", &[]), None),
        Possibility::Unknown => {
            (describe_possibility(answers, &props.possibility, &language), None)
        }
        Possibility::Possible(plan) => (
            describe_possibility(answers, &props.possibility, &language),
            Some(render_show_button(&props.page, answers, None, plan)),
        ),
    };
    html! {
        <div data-testid="whiteboard-possibility">
            <h3>{ ask(&answers.logs, Kind::Show(None), &language) }</h3>
            <p>{ text }</p>
            { button }
        </div>
    }
}

fn render_answer(page: &ActivityHandle, answers: &Answers, kind: Kind) -> Html {
    let shown = answer(answers, kind, &current_language());
    let button = match kind {
        Kind::Puzzle(goal) => render_show_button(page, answers, Some(goal), &answers.plan(goal)),
        _ => Html::default(),
    };
    html! { <div><h3>{ shown.question }</h3><p>{ shown.text }</p>{ button }</div> }
}

/// Without a goal, the plan is the history of the logs.
fn render_show_button(
    page: &ActivityHandle,
    answers: &Answers,
    goal: Option<Goal>,
    plan: &Plan,
) -> Html {
    let moves = draw::board::move_count(plan.moves.len(), &current_language());
    let (text, testid) = match goal {
        Some(Goal::Elect { .. }) => (fill("Show the election", &[]), "whiteboard-show-election"),
        Some(Goal::Lose { .. }) => (fill("Show how, in {0}", &[&moves]), "whiteboard-show-loss"),
        None => (fill("Show how, in {0}", &[&moves]), "whiteboard-show-history"),
    };
    let id = Question { kind: Kind::Show(goal), logs: answers.logs.clone() }.to_id();
    button(testid, text).hidden(plan.moves.is_empty()).on_click(page.callback(Link::Puzzle(id)))
}

fn render_questions(props: &Props, answers: &Answers, chosen: &UseStateHandle<usize>) -> Html {
    let page = &props.page;
    let mut kinds = kinds(answers, props.selected);
    kinds.retain(|kind| answers.can_ask(*kind));
    let current = (**chosen).min(kinds.len() - 1);
    let option = |(at, kind): (usize, &Kind)| {
        let chosen = chosen.setter();
        let how = matches!(kind, Kind::Puzzle(_))
            .then(|| say("A puzzle: the learner plays it, or says that it is impossible."));
        html! {
            <label>
                <input
                    type="radio"
                    name="question"
                    checked={at == current}
                    data-question={at.to_string()}
                    onchange={move |_| chosen.set(at)}
                />
                <span>{ ask(&answers.logs, *kind, &current_language()) }<small>{ how }</small></span>
            </label>
        }
    };
    let id = Question { kind: kinds[current], logs: answers.logs.clone() }.to_id();
    let link = link_to(&format!("puzzle={id}"));
    let assign = page.callback(PageEvent::AssignQuestion(id.clone()));
    html! {
        <div class="whiteboard-questions">
            <div role="radiogroup" aria-label={say("Question")}>
                { for kinds.iter().enumerate().map(option) }
            </div>
            { render_extra(Extra::SmallPrint, html! {
                <p class="hint">
                    {
                        say(if answers.violations.is_empty() {
                            "Click a member or a cell to ask about that one."
                        } else {
                            "The other questions need logs without a violation."
                        })
                    }
                </p>
            }) }
            { render_extra(Extra::SelfStudy, html! {
                <div>
                    <LinkField
                        key={link.clone()}
                        label={say("Link to the question")}
                        link={link.clone()}
                        testid="question-link"
                        is_primary=false
                    />
                </div>
            }) }
            <div class="verbs">
                { button("question-assign", say("Assign")).on_click(assign) }
                { button("question-try", say("Try it")).on_click(page.callback(Link::Puzzle(id))) }
            </div>
        </div>
    }
}
