//! Manual mode's page: queries the position, and shows it as a puzzle, a question or the playground.

use super::settings;
use crate::activity::handle::{ActivityHandle, PageRequest};
use crate::activity::puzzle::view::PuzzlePage;
use crate::activity::puzzle::whiteboard;
use crate::activity::screen::Page;
use crate::activity::state::State;
use crate::browser::language::{fill, say};
use crate::session::state::Position;
use crate::views::board::{BoardEvent, BoardPanes};
use crate::widgets::button::button;
use crate::widgets::extras::use_extras;
use crate::widgets::{ByIdentity, use_watch};
use board::whiteboard::{Kind, Question};
use board::{Board, Puzzle, Rule};
use frame::ToLab;
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
struct ManualProps {
    page: ActivityHandle,
    position: Option<ByIdentity<Position>>,
    puzzle_id: Option<String>,
    puzzle: Option<ByIdentity<Puzzle>>,
    /// Changes whenever the position may have changed. `None` while it cannot be queried.
    version: Option<[u64; 5]>,
    is_shown: bool,
    /// A slide has no room for the reminder of the rules.
    has_bar: bool,
    is_loading: bool,
    allows_help: bool,
    hints: usize,
    catalogue: Option<ByIdentity<practice::Catalogue>>,
    is_assigned: bool,
    reduced_motion: bool,
}

pub(crate) fn render_manual_mode(page: ActivityHandle, state: &State) -> Html {
    let is_busy = state.session.board.position.as_ref().is_some_and(|it| it.board.is_busy);
    let version = [
        page.epoch(),
        state.session.branches.applied.into(),
        state.session.branches.log().results.len() as u64,
        if is_busy { state.session.frame.time_us } else { 0 },
        // The verdict comes from the console's module.
        state.session.frame.console_loads.into(),
    ];
    let can_query =
        state.session.ready && state.session.seeking.is_none() && !state.session.params.is_attached;
    let puzzle_id = state.puzzle().map(|it| it.id.clone());
    let props = ManualProps {
        position: state.session.board.position.clone(),
        version: can_query.then_some(version),
        is_shown: state.main_page() == Page::Board,
        has_bar: !state.has_slides(),
        is_loading: state.session.is_waiting,
        puzzle: state.puzzle().and_then(|it| it.puzzle.clone()),
        allows_help: puzzle_id.as_ref().is_none_or(|id| state.page.learner.allows_puzzle_help(id)),
        hints: puzzle_id.as_ref().map_or(0, |id| state.page.learner.puzzle_hints(id)),
        catalogue: state.page.library.catalogue.clone().and_then(Result::ok),
        is_assigned: puzzle_id
            .as_ref()
            .is_some_and(|id| state.page.learner.assigned_puzzle(id).is_some()),
        reduced_motion: state.page.reduced_motion,
        puzzle_id,
        page,
    };
    html! { <ManualMode ..props /> }
}

#[component]
fn ManualMode(props: &ManualProps) -> Html {
    let handle = &props.page;
    let puzzle = props.puzzle.clone();
    let slide = use_extras().slide_class();
    use_watch((props.version, puzzle.clone()), handle.clone(), move |(version, puzzle), page| {
        if version.is_some() {
            let puzzle = puzzle
                .as_ref()
                .filter(|it| !it.goal.is_empty())
                .map(|it| Box::new(it.0.as_ref().clone()));
            page.connection()
                .send(&ToLab::Board { call: page.connection().next_call_id(), puzzle });
        }
    });
    // The puzzle for which the user has chosen the whole board over the whiteboard's grid.
    let on_board = use_state_eq(|| None::<String>);
    use_watch(props.puzzle_id.clone(), on_board.setter(), move |_, on_board| on_board.set(None));
    // A restarted puzzle keeps its page until the new session has a position.
    let previous = use_mut_ref(|| None::<(String, ByIdentity<Position>)>);
    if let Some(current) = props.puzzle_id.clone().zip(props.position.clone()) {
        previous.replace(Some(current));
    }
    previous.borrow_mut().take_if(|(id, _)| Some(&*id) != props.puzzle_id.as_ref());
    let kept = previous.borrow().clone();
    let position = props.position.clone().or(kept.map(|(_, position)| position));
    let position = position.filter(|_| !props.is_loading);
    let on_event = Callback::from({
        let page = handle.clone();
        move |event| page.send(PageRequest::Board(event))
    });
    let is_hidden = !props.is_shown;
    let id = props.puzzle_id.as_ref().filter(|_| !props.is_loading);
    let question = id.and_then(|id| Question::from_id(id));
    let sheet = id.filter(|id| whiteboard::is_sheet(id, question.as_ref()));
    let is_on_grid = question.as_ref().is_some_and(|it| matches!(it.kind, Kind::Show(_)))
        && *on_board != props.puzzle_id;
    let needs_pages = sheet.is_some() || is_on_grid;
    let pages = whiteboard::use_pages(needs_pages);
    if let Some((id, pages)) = sheet.zip(pages) {
        let page = (pages.sheet)(handle.clone(), id, props.allows_help);
        let page = html! {
            <div key="whiteboard" class={classes!("whiteboard", slide)} role="main" hidden={is_hidden}>
                { page }
            </div>
        };
        return html! { <div class="manual"><div />{ for [page] }</div> };
    }

    let position = position.filter(|_| !needs_pages || pages.is_some());
    let free_play = question.filter(|it| matches!(it.kind, Kind::Play(_) | Kind::Show(_)));
    let page = match (&position, puzzle, free_play) {
        (Some(position), Some(puzzle), Some(question)) if is_on_grid => {
            let id = props.puzzle_id.clone();
            let show = whiteboard::show::Props {
                page: handle.clone(),
                question,
                puzzle,
                board: ByIdentity(Rc::new(position.board.clone())),
                is_hidden,
                open_board: Callback::from(move |_| on_board.set(id.clone())),
            };
            pages.map(|pages| (pages.show)(show)).unwrap_or_default()
        }
        (Some(position), Some(puzzle), Some(question)) => html! {
            <BoardPanes
                key={puzzle.id.clone()}
                on_event={on_event.clone()}
                board={ByIdentity(Rc::new(position.board.clone()))}
                {is_hidden}
            >
                { settings::render_settings(handle, &position.board, Some((&puzzle, &question.logs))) }
            </BoardPanes>
        },
        (Some(position), Some(puzzle), None) => html! {
            <PuzzlePage
                key={puzzle.id.clone()}
                page={handle.clone()}
                catalogue={props.catalogue.clone()}
                is_assigned={props.is_assigned}
                reduced_motion={props.reduced_motion}
                puzzle={puzzle.clone()}
                position={position.clone()}
                allows_help={props.allows_help}
                hints={props.hints}
                {is_hidden}
            />
        },
        (Some(position), None, _) if props.is_shown && props.puzzle_id.is_none() => html! {
            <BoardPanes
                key="playground"
                on_event={on_event.clone()}
                board={ByIdentity(Rc::new(position.board.clone()))}
            >
                { settings::render_settings(handle, &position.board, None) }
            </BoardPanes>
        },
        _ => html! {
            <p key="loading" class="board-loading" hidden={is_hidden}>
                { say("Setting up the cluster\u{2026}") }
            </p>
        },
    };
    let bar = position
        .filter(|_| is_hidden && props.has_bar)
        .and_then(|it| render_bar(handle, &it.board));
    html! { <div class="manual"><div>{ bar }</div>{ for [page] }</div> }
}

/// Reminds the user, beside the diagram, that the cluster does not behave like etcd.
fn render_bar(page: &ActivityHandle, board: &Board) -> Option<Html> {
    let names: Vec<&str> = board.rules_off.iter().map(|rule| rule.name()).collect();
    let is_paper = board.rules_off == [Rule::PreVote, Rule::CheckQuorum];
    let texts = [
        board.is_manual.then(|| fill("Manual mode: nothing happens until you choose a move.", &[])),
        match board.rules_off[..] {
            [] => None,
            _ if is_paper => {
                Some(fill("Raft as in the paper: no pre-vote, and no check of the quorum.", &[]))
            }
            _ => Some(fill("Rules switched off: {0}.", &[&names.join(", ")])),
        },
    ];
    let text = texts.into_iter().flatten().collect::<Vec<_>>().join(" ");
    let show = if board.is_manual {
        button("board-show", say("Show the board"))
            .on_click(page.callback(PageRequest::Board(BoardEvent::Show)))
    } else {
        let restore = BoardEvent::RestoreRules(board.rules_off.clone());
        button("rules-restore", say("Switch them on"))
            .on_click(page.callback(PageRequest::Board(restore)))
    };
    (!text.is_empty()).then(|| {
        html! {
            <p class="notice manual-bar" role="status" data-testid="manual-bar">
                <span>
                    { text }
                    if is_paper {
                        { " " }
                        <a href="manual/views.html#raft-as-in-the-paper" hreflang="en" target="_blank">
                            { say("Three differences remain.") }
                        </a>
                    }
                </span>
                <span>{ show }</span>
            </p>
        }
    })
}
