//! The whiteboard's part of the board: the lab's own moves towards a goal, and the claim that a goal is
//! impossible.

use crate::activity::handle::{ActivityHandle, PageRequest};
use crate::activity::puzzle::update::{NO, PuzzleEvent};
use crate::browser::language::{current_language, say};
use crate::views::board::BoardEvent;
use crate::widgets::button::button;
use crate::widgets::extras::{Extra, render_extra};
use crate::widgets::player::{Button, Player, Position};
use crate::widgets::{callback, player};
use board::whiteboard::{Answers, Goal, Logs};
use board::{Board, Move, Puzzle};
use yew::prelude::*;

pub(crate) fn render_back_button(page: &ActivityHandle, logs: &Logs) -> Html {
    let logs = logs.clone();
    button("whiteboard-back", say("Back to the whiteboard"))
        .on_click(page.callback(PuzzleEvent::Draw(logs)))
}

/// The answer, and a button for each of its moves in turn.
pub(crate) fn render_plan(page: &ActivityHandle, puzzle: &Puzzle, board: &Board) -> Html {
    html! {
        <>
            { render_extra(Extra::SmallPrint, html! { <h2>{ &puzzle.text.title }</h2> }) }
            { render_moves(puzzle, board) }
            { render_player(page, puzzle, board) }
        </>
    }
}

fn is_followed(puzzle: &Puzzle, board: &Board) -> bool {
    board.moves.iter().zip(&puzzle.solution).all(|(made, planned)| made.played == *planned)
}

pub(super) fn render_moves(puzzle: &Puzzle, board: &Board) -> Html {
    let plan = &puzzle.solution;
    let is_followed = is_followed(puzzle, board);
    let done = if is_followed { board.moves.len() } else { 0 };
    let step = |(number, played): (usize, &Move)| {
        html! {
            <li class={(number < done).then_some("muted")}>
                <span aria-current={(number == done).then_some("step")}>
                    { draw::board::move_label(played, true, &current_language()) }
                </span>
            </li>
        }
    };
    html! {
        <>
            <p hidden={plan.is_empty()}>{ &puzzle.text.explanation }</p>
            <ol class="board-plan" hidden={plan.is_empty()}>{ for (1..).zip(plan).map(step) }</ol>
            { render_extra(Extra::SmallPrint, html! {
                <p class="hint" hidden={plan.iter().all(|it| it.verb() != "restart")}>
                    { say("A leader neither campaigns nor votes, so it is restarted first.") }
                </p>
            }) }
            { render_extra(Extra::SmallPrint, html! {
                <p class="hint" hidden={is_followed}>
                    { say("You have made other moves. Undo them to return to these.") }
                </p>
            }) }
        </>
    }
}

pub(super) fn render_player(page: &ActivityHandle, puzzle: &Puzzle, board: &Board) -> Html {
    let done = board.moves.len();
    let next = puzzle.solution.get(done).filter(|_| is_followed(puzzle, board)).cloned();
    let position = Position { step: Some(done), count: done + 1 + usize::from(next.is_some()) };
    let page = page.clone();
    let on_command = Callback::from(move |command| match (command, &next) {
        (player::Command::Next, Some(played)) => {
            page.send(PageRequest::Board(BoardEvent::Play(played.clone())))
        }
        _ => page.send(PageRequest::Board(BoardEvent::Undo)),
    });
    let player = Player::new("plan", position, on_command);
    let forward = Button {
        label: say("Play the next move"),
        can_be_disabled: true,
        ..player.button(player::Command::Next)
    };
    let buttons = [player.button(player::Command::Back), forward].map(Button::render);
    html! { <div hidden={puzzle.solution.is_empty()}>{ player.render("", &buttons) }</div> }
}

#[derive(Properties, PartialEq)]
pub(crate) struct ClaimProps {
    pub(crate) page: ActivityHandle,
    pub(crate) logs: Logs,
    pub(crate) goal: Goal,
    pub(crate) explanation: AttrValue,
}

#[component]
pub(crate) fn ImpossibleClaim(props: &ClaimProps) -> Html {
    let was_right = use_state_eq(|| None::<bool>);
    let onclick = callback!(
        [logs = props.logs, goal = props.goal, was_right = was_right.setter(), page = props.page],
        move |_: MouseEvent| {
            let is_right = !Answers::new(&logs).is_possible(goal);
            was_right.set(Some(is_right));
            page.send(PuzzleEvent::Answered(vec![NO], Some(is_right)));
        }
    );
    match *was_right {
        None => html! {
            <p>
                { button("puzzle-impossible", say("It is impossible")).on_click(onclick) }
            </p>
        },
        Some(false) => html! {
            <p class="callout warn" data-testid="puzzle-possible">
                { say("It is possible. Look for the moves.") }
            </p>
        },
        Some(true) => html! {
            <div>
                <p class="puzzle-won" data-testid="puzzle-won">
                    { say("✓ Solved: you have found the answer") }
                </p>
                <p>{ &props.explanation }</p>
            </div>
        },
    }
}
