//! Show how: real members play the lab's moves, and the whiteboard's grid shows their logs.

use super::grid::Grid;
use super::play::{render_back_button, render_moves, render_player};
use super::render_head;
use crate::activity::handle::ActivityHandle;
use crate::browser::language::{current_language, fill, say};
use crate::views::board::BoardRoot;
use crate::widgets::ByIdentity;
use crate::widgets::button::button;
use crate::widgets::player::use_step_scroller;
use board::whiteboard::{Kind, Question};
use board::{Board, Puzzle};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) page: ActivityHandle,
    pub(crate) question: Question,
    pub(crate) puzzle: ByIdentity<Puzzle>,
    pub(crate) board: ByIdentity<Board>,
    pub(crate) is_hidden: bool,
    /// Shows the same session with its messages and all moves.
    pub(crate) open_board: Callback<MouseEvent>,
}

pub(super) fn render(props: Props) -> Html {
    let key = format!("show {}", props.puzzle.id);
    html! { <Show {key} ..props /> }
}

#[component]
fn Show(props: &Props) -> Html {
    let Props { page, question, puzzle, board, .. } = props;
    let language = current_language();
    let scroller = use_step_scroller(Some(board.moves.len()));

    // A history ends with the drawn logs, and a plan for a goal starts with them.
    let is_history = question.kind == Kind::Show(None);
    let logs = board.logs();
    let grid = Grid {
        logs: &logs,
        answers: None,
        drawn: Some(&question.logs),
        strikes_lost: !is_history,
        selected: None,
        select: None,
    };

    let last = board.moves.last();
    let headline = match last {
        Some(played) => draw::board::played_label(played, &language),
        None if is_history => fill("The members start with empty logs", &[]),
        None => fill("The members start with the drawn logs", &[]),
    };
    let sentences = last.iter().flat_map(|played| {
        played.outcomes.iter().map(|it| draw::board::explain(board, played, it, &language))
    });
    let off = board.rules_off.iter().map(|rule| html! { <p>{ say(rule.statement()) }</p> });
    html! {
        <BoardRoot class="whiteboard" board={board.clone()} is_hidden={props.is_hidden}>
            <section class="pane whiteboard-main" aria-label={say("Whiteboard")}>
                { render_head(page, say("Whiteboard"), Html::default()) }
                <div class="whiteboard-body">
                    <p class="headline-text" data-testid="board-headline">{ headline }</p>
                    { grid.render() }
                    <p role="status" data-testid="board-explanation">
                        { Vec::from_iter(sentences).join(" ") }
                    </p>
                </div>
                <div class="whiteboard-foot">
                    { render_player(page, puzzle, board) }
                    { render_back_button(page, &question.logs) }
                    { button("whiteboard-moves", say("Make your own moves"))
                        .on_click(props.open_board.clone()) }
                </div>
            </section>
            <section class="pane whiteboard-side" aria-label={say("Moves")}>
                <div class="board-head"><h2>{ &puzzle.text.title }</h2></div>
                <div ref={scroller} class="whiteboard-answers" tabindex="0">
                    <div class="whiteboard-plan">
                        <div
                            class="board-rule off"
                            hidden={board.rules_off.is_empty()}
                            data-testid="board-rules-off"
                        >
                            <b>{ say("Rule switched off") }</b>
                            { for off }
                        </div>
                        { render_moves(puzzle, board) }
                    </div>
                </div>
            </section>
        </BoardRoot>
    }
}
