//! Manual mode's page: queries the position, and lays out the text, the logs, the messages in flight
//! and the list of moves.

mod members;
mod messages;
mod settings;

use super::Position;
use super::run::{choose_board, restore_rules, send_command, undo};
use crate::activity::puzzle::shown_puzzle;
use crate::activity::puzzle::view::{PuzzlePage, use_puzzle};
use crate::page::language::{current_language, fill, say};
use crate::state::State;
use crate::whiteboard;
use crate::widgets::goals::{click_callback, render_button};
use crate::widgets::{ByIdentity, ControllerHandle};
use draw::board::{explain, move_count, played_label};
use frame::ToLab;
use frame::board::whiteboard::{Kind, Question};
use frame::board::{Board, BoardMember, Command, Event, Move, Outcome, PlayedMove, Property};
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

/// A board with more members or columns is dense.
const ROOMY_MAX: (usize, usize) = (5, 6);
/// The number of colours for terms in the style sheet.
pub(crate) const TERM_COLOURS: u64 = 8;

#[derive(Properties, PartialEq)]
struct ManualProps {
    controller: ControllerHandle,
    position: Option<ByIdentity<Position>>,
    puzzle_id: Option<String>,
    /// Changes whenever the position may have changed. `None` while it cannot be queried.
    version: Option<[u64; 5]>,
    is_shown: bool,
    is_loading: bool,
    allows_help: bool,
    hints: usize,
}

pub(crate) fn render_manual_mode(controller: ControllerHandle, state: &State) -> Html {
    let is_busy = state.board.position.as_ref().is_some_and(|it| it.board.is_busy);
    let version = [
        controller.epoch(),
        state.branches.applied.into(),
        state.branches.log().results.len() as u64,
        if is_busy { state.frame.time_us } else { 0 },
        // The verdict comes from the console's module.
        state.frame.console_loads.into(),
    ];
    let can_query = state.ready && state.seeking.is_none() && !state.params.is_attached;
    let puzzle_id = shown_puzzle(&controller);
    let props = ManualProps {
        position: state.board.position.clone(),
        version: can_query.then_some(version),
        is_shown: state.shows_board(&controller),
        is_loading: state.activities.loading_puzzle.is_some(),
        allows_help: puzzle_id
            .as_ref()
            .is_none_or(|id| state.activities.learning.allows_puzzle_help(id)),
        hints: puzzle_id.as_ref().map_or(0, |id| state.activities.learning.puzzle_hints(id)),
        puzzle_id,
        controller,
    };
    html! { <ManualMode ..props /> }
}

#[component]
fn ManualMode(props: &ManualProps) -> Html {
    let controller = &props.controller;
    let puzzle = use_puzzle(controller, props.puzzle_id.clone());
    use_effect_with((props.version, puzzle.clone()), {
        let controller = controller.clone();
        move |(version, puzzle)| {
            if version.is_some() {
                let puzzle = puzzle
                    .as_ref()
                    .filter(|it| !it.goal.is_empty())
                    .map(|it| Box::new(it.0.as_ref().clone()));
                controller.send(&ToLab::Board { call: 0, puzzle });
            }
        }
    });
    // A restarted puzzle keeps its page until the new session has a position.
    let previous = use_mut_ref(|| None::<(String, ByIdentity<Position>)>);
    if let Some(current) = props.puzzle_id.clone().zip(props.position.clone()) {
        previous.replace(Some(current));
    }
    previous.borrow_mut().take_if(|(id, _)| Some(&*id) != props.puzzle_id.as_ref());
    let kept = previous.borrow().clone();
    let position = props.position.clone().or(kept.map(|(_, position)| position));
    let position = position.filter(|_| !props.is_loading);
    let is_hidden = !props.is_shown;
    let id = props.puzzle_id.as_ref().filter(|_| !props.is_loading);
    if let Some(page) =
        id.and_then(|id| whiteboard::render_page(controller, id, props.allows_help, is_hidden))
    {
        return html! { <div class="manual"><div />{ for [page] }</div> };
    }
    let free_play =
        id.and_then(|id| Question::from_id(id)).filter(|it| matches!(it.kind, Kind::Play(_)));
    let page = match (&position, puzzle, free_play) {
        (Some(position), Some(puzzle), Some(question)) => html! {
            <BoardPanes
                key={puzzle.id.clone()}
                controller={controller.clone()}
                board={ByIdentity(Rc::new(position.board.clone()))}
                {is_hidden}
            >
                { settings::render_settings(controller, &position.board, Some((&puzzle, &question.logs))) }
            </BoardPanes>
        },
        (Some(position), Some(puzzle), None) => html! {
            <PuzzlePage
                key={puzzle.id.clone()}
                controller={controller.clone()}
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
                controller={controller.clone()}
                board={ByIdentity(Rc::new(position.board.clone()))}
            >
                { settings::render_settings(controller, &position.board, None) }
            </BoardPanes>
        },
        _ => {
            html! {
                <p key="loading" class="board-loading" hidden={is_hidden}>
                    { say("Setting up the cluster\u{2026}") }
                </p>
            }
        }
    };
    let bar = position.filter(|_| is_hidden).and_then(|it| render_bar(controller, &it.board));
    html! { <div class="manual"><div>{ bar }</div>{ for [page] }</div> }
}

/// Reminds the user, beside the diagram, that the cluster does not behave like etcd.
fn render_bar(controller: &ControllerHandle, board: &Board) -> Option<Html> {
    let names: Vec<&str> = board.rules_off.iter().map(|rule| rule.name()).collect();
    let texts = [
        board.is_manual.then(|| fill("Manual mode: nothing happens until you choose a move.", &[])),
        (!names.is_empty()).then(|| fill("Rules switched off: {0}.", &[&names.join(", ")])),
    ];
    let text = texts.into_iter().flatten().collect::<Vec<_>>().join(" ");
    let show = if board.is_manual {
        render_button(controller, say("Show the board"), "", "board-show", |it| {
            choose_board(it, true)
        })
    } else {
        let rules = board.rules_off.clone();
        let onclick = click_callback(controller, move |it| restore_rules(it, rules.clone()));
        html! { <button data-testid="rules-restore" {onclick}>{ say("Switch them on") }</button> }
    };
    (!text.is_empty()).then(|| {
        html! {
            <p class="notice manual-bar" role="status" data-testid="manual-bar">
                <span>{ text }</span>
                <span>{ show }</span>
            </p>
        }
    })
}

#[derive(Properties, PartialEq)]
pub(crate) struct PanesProps {
    pub(crate) controller: ControllerHandle,
    pub(crate) board: ByIdentity<Board>,
    /// No move is on offer.
    #[prop_or_default]
    pub(crate) is_locked: bool,
    /// The board shows the user's moves with all rules on.
    #[prop_or_default]
    pub(crate) is_replay: bool,
    #[prop_or_default]
    pub(crate) is_hidden: bool,
    #[prop_or_default]
    pub(crate) best_moves: Option<usize>,
    /// The contents of the left pane.
    pub(crate) children: Html,
}

/// The board and the moves that the user can make on it.
struct Table<'t> {
    board: &'t Board,
    /// The members before the last change, whose overwritten entries fade away.
    before: &'t [BoardMember],
    /// A row has one line, and keeps all but its two main moves in the menu.
    is_dense: bool,
    offers: &'t [Move],
    play: Callback<Move>,
}

impl Table<'_> {
    fn render_offer(&self, offer: &Move, is_up: bool, class: &'static str) -> Html {
        let language = current_language();
        let played = offer.clone();
        let title = Some(draw::board::describe_offer(offer, &language)).filter(|it| !it.is_empty());
        html! {
            <button
                key={offer.to_string()}
                {class}
                {title}
                data-move={offer.to_string()}
                onclick={self.play.reform(move |_| played.clone())}
            >
                { draw::board::button_label(offer, is_up, &language) }
            </button>
        }
    }
}

#[component]
pub(crate) fn BoardPanes(props: &PanesProps) -> Html {
    let PanesProps { controller, board, .. } = props;
    let language = current_language();
    // The group move whose peers are being chosen, and the earlier move whose explanation is shown.
    let draft = use_state_eq(|| None::<Move>);
    let explained = use_state_eq(|| None::<usize>);
    let root = use_node_ref();
    let hash = board.moves.last().map(|it| it.position_hash);
    use_effect_with((board.moves.len(), hash, props.is_locked, props.is_replay), {
        let draft = draft.setter();
        let explained = explained.setter();
        let root = root.clone();
        let member = board.moves.last().and_then(|it| it.played.member()).map(String::from);
        move |&(moves, ..)| {
            draft.set(None);
            explained.set(None);
            let root = root.cast::<Element>().filter(|_| moves > 0);
            root.iter().for_each(|root| follow_move(root, member.as_deref()));
        }
    });
    use_effect_with(draft.is_some(), {
        let root = root.clone();
        // On a phone, the choice of peers may open behind the list of moves.
        move |_| root.cast::<Element>().iter().for_each(reveal_picker)
    });
    let history = use_mut_ref(<[Vec<BoardMember>; 2]>::default);
    if history.borrow()[1] != board.members {
        history.replace_with(|[_, last]| [std::mem::take(last), board.members.clone()]);
    }
    let history = history.borrow();
    // It stays dense when a log shrinks, so that the buttons keep their places.
    let is_dense = use_mut_ref(|| false);
    *is_dense.borrow_mut() |=
        board.members.len() > ROOMY_MAX.0 || draw::board::columns(board).count() > ROOMY_MAX.1;
    let handle = controller.clone();
    let table = Table {
        board,
        is_dense: *is_dense.borrow(),
        before: &history[0],
        offers: if props.is_locked { &[] } else { &board.offers },
        play: Callback::from(move |played| send_command(&handle, Command::Move(played))),
    };
    let shown = explained.or(board.moves.len().checked_sub(1));
    let chip = |(at, played): (usize, &PlayedMove)| {
        let explained = explained.setter();
        html! {
            <li key={at}>
                <button
                    aria-pressed={(shown == Some(at)).to_string()}
                    title={played.played.to_string()}
                    onclick={move |_| explained.set(Some(at))}
                >
                    <span class="muted">{ at + 1 }</span>
                    { " " }
                    { played_label(played, &language) }
                </button>
            </li>
        }
    };
    let best =
        props.best_moves.map(|best| format!(" \u{b7} {}", fill("best known: {0}", &[&best])));
    html! {
        <div
            ref={root}
            class="board"
            role="main"
            hidden={props.is_hidden}
            data-testid="board"
            data-moves={board.moves.len().to_string()}
            data-busy={board.is_busy.to_string()}
            data-replay={props.is_replay.to_string()}
        >
            { table.render_strip() }
            <section class="pane board-side" aria-label={say("Goal and rules")}>
                { props.children.clone() }
            </section>
            <section class="pane board-logs" aria-label={say("Raft log")}>
                <div class="board-head">
                    <h2>
                        { say(if props.is_replay { "Replay with the rule on" } else { "Raft log" }) }
                    </h2>
                    { render_button(controller, say("Diagram and terminal"), "quiet", "board-hide", |it| choose_board(it, false)) }
                </div>
                <div class="board-body" tabindex="0">
                    <p class="headline-text" data-testid="board-headline">
                        { draw::board::headline(board, &language) }
                    </p>
                    <p class="muted">{ draw::board::describe_network(board, &language) }</p>
                    { table.render_members(&draft) }
                    { table.render_requests() }
                </div>
                <p class="board-explanation" role="status" data-testid="board-explanation">
                    { render_explanation(board, shown) }
                </p>
            </section>
            { table.render_messages() }
            <section class="pane board-moves" aria-label={say("Moves")}>
                <button
                    disabled={board.moves.is_empty() || props.is_replay}
                    data-testid="board-undo"
                    onclick={click_callback(controller, undo)}
                >
                    <span aria-hidden="true">{ "\u{21b6} " }</span>
                    { say("Undo") }
                </button>
                <ol>{ for board.moves.iter().enumerate().map(chip) }</ol>
                <p>
                    <b>{ move_count(board.moves.len(), &language) }</b>
                    <span class="muted">{ best }</span>
                </p>
            </section>
        </div>
    }
}

/// Scrolls to the newest move. If the move has removed the focused button, focuses the row of its
/// member or the list of messages, where a second Enter plays nothing.
fn follow_move(root: &Element, member: Option<&str>) {
    const NEXT_ACTION: &str = "[data-command=next], [data-focus]";
    let find = |css: &str| root.query_selector(css).ok().flatten();
    find(".board-moves ol").iter().for_each(|list| list.set_scroll_left(list.scroll_width()));
    let active = root.owner_document().and_then(|document| document.active_element());
    if active.is_none_or(|it| it.tag_name() == "BODY") {
        let row = member.map(|name| format!(".board-member[data-member='{name}']"));
        let next = [NEXT_ACTION, row.as_deref().unwrap_or(".board-messages ol")]
            .into_iter()
            .find_map(find);
        let options = web_sys::FocusOptions::new();
        // On a phone, the user would lose sight of the logs.
        options.set_prevent_scroll(
            next.as_ref().is_some_and(|it| it.matches(NEXT_ACTION) != Ok(true)),
        );
        _ = next
            .and_then(|it| it.dyn_into::<HtmlElement>().ok())
            .map(|it| it.focus_with_options(&options));
    }
}

fn reveal_picker(root: &Element) {
    let edge = |css: &str| Some(root.query_selector(css).ok()??.get_bounding_client_rect());
    if let Some((picker, moves)) = edge(".board-picker > div").zip(edge(".board-moves")) {
        root.set_scroll_top(
            root.scroll_top() + (picker.bottom() + 8.0 - moves.top()).max(0.0) as i32,
        );
    }
}

fn render_explanation(board: &Board, shown: Option<usize>) -> Html {
    let Some((at, played)) = shown.and_then(|at| Some((at, board.moves.get(at)?))) else {
        return html! {
            <span>
                { say("Choose a move beside a member or under a message. You can undo every move.") }
            </span>
        };
    };
    let sentence = |outcome: &Outcome| {
        let class = match outcome.event {
            Event::Waived(_) => "waived",
            Event::Violated(_) => "bad",
            _ => "",
        };
        html! {
            <span {class}>{ " " }{ explain(board, played, outcome, &current_language()) }</span>
        }
    };
    html! {
        <span>
            <b>{ fill("Move {0}", &[&(at + 1)]) }</b>
            { for played.outcomes.iter().map(sentence) }
        </span>
    }
}

/// The checked properties. Besides Raft's own four, only a target or a violated one is listed.
pub(crate) fn render_properties(board: &Board, targets: &[Property]) -> Html {
    let row = |(at, (property, violation)): (usize, &(Property, Option<String>))| {
        let is_target = targets.contains(property);
        let (class, state) = match violation {
            Some(_) => ("bad", say("violated")),
            None if is_target => ("warn", say("target")),
            None if at < 4 => ("good", say("holds")),
            None => return None,
        };
        Some(html! {
            <li
                key={at}
                class={is_target.then_some("target")}
                data-property={property.name()}
                data-violated={violation.is_some().to_string()}
            >
                <span>{ say(property.title()) }</span>
                <span class={classes!("chip", class)} title={violation.clone()}>{ state }</span>
            </li>
        })
    };
    html! {
        <ul class="board-properties">
            { for board.properties.iter().enumerate().filter_map(row) }
        </ul>
    }
}
