//! Manual mode's board: the logs, the messages in flight and the list of moves.

mod members;
mod messages;

use crate::browser::language::{current_language, fill, say};
use crate::widgets::ByIdentity;
use crate::widgets::button::{button, plain_button};
use crate::widgets::extras::{Extra, render_extra, use_extras};
use crate::widgets::save_picture::render_picture_menu;
use board::{Board, BoardMember, Command, Event, Move, Outcome, PlayedMove, Property, Rule};
use draw::board::{explain, move_count, played_label};
use draw::log::LogGrid;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

/// A board with more members or columns is dense.
const ROOMY_MAX: (usize, usize) = (5, 6);

#[derive(Clone)]
pub(crate) enum BoardEvent {
    Play(Move),
    Undo,
    /// Shows the diagram and the terminal instead.
    Hide,
    Show,
    /// Changes a rule or a disk.
    Command(Command),
    LeaveManualMode,
    RestoreRules(Vec<Rule>),
}

#[derive(Properties, PartialEq)]
pub(crate) struct PanesProps {
    pub(crate) on_event: Callback<BoardEvent>,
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
    grid: LogGrid,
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
        plain_button(draw::board::button_label(offer, is_up, &language))
            .key(offer.to_string())
            .class(class)
            .title(title)
            .with("data-move", offer.to_string())
            .on_click(self.play.reform(move |_| played.clone()))
    }
}

#[component]
pub(crate) fn BoardPanes(props: &PanesProps) -> Html {
    let PanesProps { on_event, board, .. } = props;
    let language = current_language();
    let has_small_print = use_extras().has(Extra::SmallPrint);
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

    let table = Table {
        board,
        is_dense: *is_dense.borrow(),
        grid: draw::board::log_grid(board, &history[0], !*is_dense.borrow()),
        offers: if props.is_locked { &[] } else { &board.offers },
        play: on_event.reform(BoardEvent::Play),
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
        <BoardRoot
            node={root}
            class="board"
            board={board.clone()}
            is_hidden={props.is_hidden}
            is_replay={props.is_replay}
        >
            { table.render_strip() }
            <section class="pane board-side" aria-label={say("Goal and rules")}>
                { props.children.clone() }
            </section>
            <section class="pane board-logs" aria-label={say("Raft log")}>
                <div class="board-head" hidden={!has_small_print}>
                    <h2>
                        { say(if props.is_replay { "Replay with the rule on" } else { "Raft log" }) }
                    </h2>
                    { render_picture_menu("board") }
                    { button("board-hide", say("Diagram and terminal")).class("borderless")
                        .on_click(on_event.reform(|_| BoardEvent::Hide)) }
                </div>
                <div class="board-body" tabindex="0">
                    <p class="headline-text" data-testid="board-headline">
                        { draw::board::headline(board, &language) }
                    </p>
                    <p class="muted">{ draw::board::describe_network(board, &language) }</p>
                    { table.render_members(&draft) }
                    { table.render_requests() }
                </div>
                <p
                    class="board-explanation"
                    role="status"
                    hidden={!has_small_print && board.moves.is_empty()}
                    data-testid="board-explanation"
                >
                    { render_explanation(board, shown) }
                </p>
            </section>
            { table.render_messages() }
            <section class="pane board-moves" aria-label={say("Moves")}>
                <button
                    disabled={board.moves.is_empty() || props.is_replay}
                    data-testid="board-undo"
                    onclick={on_event.reform(|_| BoardEvent::Undo)}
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
        </BoardRoot>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct RootProps {
    #[prop_or_default]
    pub(crate) node: NodeRef,
    pub(crate) class: &'static str,
    pub(crate) board: ByIdentity<Board>,
    pub(crate) is_hidden: bool,
    #[prop_or_default]
    pub(crate) is_replay: bool,
    pub(crate) children: Html,
}

/// The outermost element of a page that shows a board, with the attributes that programs read.
#[component]
pub(crate) fn BoardRoot(props: &RootProps) -> Html {
    let slide = use_extras().slide_class();
    html! {
        <div
            ref={props.node.clone()}
            class={classes!(props.class, slide)}
            role="main"
            hidden={props.is_hidden}
            data-testid="board"
            data-moves={props.board.moves.len().to_string()}
            data-busy={props.board.is_busy.to_string()}
            data-replay={props.is_replay.to_string()}
        >
            { props.children.clone() }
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
    let rows = board.properties.iter().enumerate().filter_map(row);
    render_extra(Extra::SmallPrint, html! { <ul class="board-properties">{ for rows }</ul> })
}
