//! One of Raft's classic demonstrations: real members play its moves, with one sentence and one picture each.

use super::play::{is_followed, render_player};
use super::render_head;
use super::show::Props;
use crate::browser::language::{current_language, fill, say};
use crate::views::board::BoardRoot;
use crate::widgets::ByIdentity;
use crate::widgets::button::button;
use crate::widgets::figure::StepPicture;
use board::whiteboard::Classic;
use draw::classics;
use std::rc::Rc;
use yew::prelude::*;

pub(super) fn render(props: &Props, scene: Classic) -> Html {
    let Props { page, puzzle, board, .. } = props;
    let [title, conclusion] = scene.describe();
    let replay = classics::replay(scene, board);
    let done = board.moves.len();
    let count = puzzle.solution.len();
    let is_followed = is_followed(puzzle, board) && done <= count;
    let headline = match scene.headlines().get(done).filter(|_| is_followed) {
        Some(text) => say(text),
        None => replay.caption(0, &current_language()).title.into(),
    };
    html! {
        <BoardRoot class="whiteboard classic" board={board.clone()} is_hidden={props.is_hidden}>
            <section class="pane whiteboard-main" aria-label={say(title)}>
                { render_head(page, say(title), Html::default()) }
                <div class="whiteboard-body">
                    <p class="headline-text" aria-live="polite" data-testid="board-headline">
                        { headline.trim_end_matches(['.', '。']).to_owned() }
                    </p>
                    <p class="conclusion" role="status" data-testid="classic-conclusion">
                        { (is_followed && done == count).then(|| say(conclusion)) }
                    </p>
                    <div class="figure">
                        <StepPicture replay={ByIdentity(Rc::new(replay))} at=0 />
                    </div>
                </div>
                <div class="whiteboard-foot">
                    { render_player(page, puzzle, board) }
                    { button("whiteboard-moves", say("Make your own moves"))
                        .on_click(props.open_board.clone()) }
                    <span class="chip" hidden={!is_followed}>
                        { fill("Step {0} of {1}", &[&(done + 1), &(count + 1)]) }
                    </span>
                </div>
            </section>
        </BoardRoot>
    }
}
