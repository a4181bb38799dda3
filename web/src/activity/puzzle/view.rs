//! A puzzle's page: its text beside the board, its hints, and the replay with the rule on.

use super::update::PuzzleEvent;
use super::whiteboard::play::ImpossibleClaim;
use crate::activity::handle::{ActivityHandle, PageRequest};
use crate::activity::link::Link;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::browser::language::{current_code, current_language, fill, say};
use crate::browser::site::Embed;
use crate::session::section::Section;
use crate::session::state::Position;
use crate::views::board::{BoardEvent, BoardPanes, render_properties};
use crate::widgets::button::button;
use crate::widgets::extras::use_extras;
use crate::widgets::player::{Autoplay, Button, Command, Player, use_player};
use crate::widgets::{ByIdentity, keep, player, render_if, use_watch};
use board::whiteboard::{Kind, Question};
use board::{Board, BoardMember, Move, Payoff, Puzzle, Verdict};
use draw::board::{lost_entry, move_count};
use gloo::timers::callback::Timeout;
use practice::Catalogue;
use std::rc::Rc;
use yew::prelude::*;

/// The time for which the replay shows each move.
const REPLAY_STEP_MS: u32 = 700;
/// The time from a win until its lost entry is overwritten.
const AFTERMATH_DELAY_MS: u32 = 1500;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) page: ActivityHandle,
    pub(crate) puzzle: ByIdentity<Puzzle>,
    pub(crate) position: ByIdentity<Position>,
    pub(crate) allows_help: bool,
    /// How many hints are shown.
    pub(crate) hints: usize,
    pub(crate) is_hidden: bool,
    pub(crate) catalogue: Option<ByIdentity<Catalogue>>,
    pub(crate) is_assigned: bool,
    pub(crate) reduced_motion: bool,
}

#[component]
pub(crate) fn PuzzlePage(props: &Props) -> Html {
    let Props { page, puzzle, position, hints, .. } = props;
    // The step of the replay with the rule on.
    let step = use_state_eq(|| None);
    let is_slide = use_extras().is_slide;
    // A link may come from another version of the puzzle, or from no puzzle at all.
    let is_genuine = page.session_state().branches.log().inputs.starts_with(&puzzle.start().inputs);
    let verdict = position.verdict.as_ref().filter(|_| is_genuine);
    let payoff = match verdict {
        Some(Verdict::Won(payoff)) => payoff.as_deref(),
        _ => None,
    };
    let is_won = matches!(verdict, Some(Verdict::Won(_)));
    use_watch(position.clone(), page.clone(), move |_, page| page.send(PuzzleEvent::Moved));
    use_effect_with((is_won, step.setter()), |(_, step)| step.set(None));
    // The replay waits where the rule intervenes.
    let autoplay =
        Autoplay { step_ms: REPLAY_STEP_MS, count: payoff.map_or(0, |it| it.boards.len()) };
    let count = autoplay.count + payoff.map_or(0, |it| it.sequel.len());
    let replay = use_player(
        "puzzle-replay",
        player::Position { step: *step, count },
        autoplay,
        step.setter().into(),
    );
    let replayed = payoff
        .zip(*step)
        .and_then(|(it, at)| Some((at, it.boards.iter().chain(&it.sequel).nth(at)?)));
    let mut board = replayed.map_or(&position.board, |(_, board)| board).clone();
    let aftermath =
        payoff.map(|it| &it.aftermath).filter(|it| !it.is_empty() && replayed.is_none());
    let is_overwritten = use_state_eq(|| false);
    let watched = aftermath.is_some();
    use_watch(watched, is_overwritten.setter(), move |&has_aftermath, is_overwritten| {
        is_overwritten.set(false);
        let overwrite = move || is_overwritten.set(true);
        keep(has_aftermath.then(|| Timeout::new(AFTERMATH_DELAY_MS, overwrite)))
    });
    let loss = aftermath
        .filter(|_| *is_overwritten)
        .and_then(|members| show_aftermath(&mut board, members));
    offer_solution_key(&mut board, puzzle);
    let question = use_memo(puzzle.id.clone(), |id| Question::from_id(id));
    let status = match (verdict, payoff.zip(replayed)) {
        _ if !is_genuine => html! {
            <p class="callout warn">
                { say("This session does not begin at the puzzle's position, so it does not count. Press Restart.") }
            </p>
        },
        (_, Some((payoff, (at, _)))) => render_replay(props, payoff, at, &replay),
        (Some(Verdict::Won(_)), _) => render_win(props, payoff.map(|_| &replay), loss),
        (Some(Verdict::Void), _) => html! {
            <p class="callout warn" data-testid="puzzle-void">
                { say("A command in the terminal has changed the position, so this does not count. Press Restart.") }
            </p>
        },
        (Some(Verdict::Lost), _) => html! {
            <div class="callout warn" data-testid="puzzle-lost">
                <p>
                    { say("This position can no longer be won.") }
                    { " " }
                    { if board.offers.is_empty() { fill("No move is left.", &[]) } else { puzzle.text.lost.clone() } }
                </p>
                { button("puzzle-undo", say("Undo"))
                    .on_click(page.callback(PageRequest::Board(BoardEvent::Undo))) }
            </div>
        },
        _ => match &*question {
            Some(Question { kind: Kind::Puzzle(goal), logs }) => html! {
                <ImpossibleClaim
                    page={page.clone()}
                    logs={logs.clone()}
                    goal={*goal}
                    explanation={puzzle.text.explanation.clone()}
                />
            },
            _ => Html::default(),
        },
    };
    let show_hint = page.callback(PuzzleEvent::Hint);
    let restart = page.callback(PuzzleEvent::Restart);
    let sender = page.clone();
    let hints_left = puzzle.text.hints.len().saturating_sub(*hints);
    let hint = |(at, text): (usize, &String)| html! { <li key={at}>{ text }</li> };
    // A slide opens with the rule and the goal. From the first move on, that move's explanation
    // replaces the rule, and a win replaces the goal.
    let has_rules = !is_slide || board.moves.is_empty() || replayed.is_some();
    let has_goal = replayed.is_none() && !(is_slide && is_won);
    let state = match verdict {
        Some(Verdict::Won(_)) => "won",
        Some(Verdict::Lost | Verdict::Void) => "lost",
        Some(Verdict::Open) => "open",
        None => "unknown",
    };
    html! {
        <BoardPanes
            on_event={move |event| sender.send(PageRequest::Board(event))}
            board={ByIdentity(Rc::new(board.clone()))}
            is_locked={is_won}
            is_replay={replayed.is_some()}
            best_moves={question.is_none().then_some(puzzle.solution.len())}
            is_hidden={props.is_hidden}
        >
            <div
                class="board-text"
                tabindex="0"
                data-testid="puzzle"
                data-puzzle={puzzle.id.clone()}
                data-verdict={state}
            >
                if !is_slide {
                    <p class="hint">{ describe_place(props) }</p>
                    <h2>{ &puzzle.text.title }</h2>
                }
                { crate::browser::language::render_fallback_note(&text_language(props)) }
                { render_if(has_rules, || render_rules(puzzle, replayed.is_some())) }
                <p class="puzzle-situation" hidden={is_won || is_slide}>{ &puzzle.text.situation }</p>
                <p hidden={!has_goal}>
                    <b>{ say("Your goal:") }</b>
                    { " " }
                    { &puzzle.text.goal }
                </p>
                <div role="status" class="puzzle-status">{ status }</div>
                <ol
                    class="puzzle-hints"
                    aria-live="polite"
                    hidden={is_won}
                    data-testid="puzzle-hints"
                >
                    { for puzzle.text.hints.iter().take(*hints).enumerate().map(hint) }
                </ol>
                { render_properties(&board, &puzzle.targets) }
            </div>
            <div class="board-text-foot verbs">
                { button("puzzle-hint", fill("Hint ({0})", &[&hints_left]))
                    .hidden(!props.allows_help || is_won).disabled(hints_left == 0)
                    .on_click(show_hint) }
                { button("puzzle-restart", say("Restart")).on_click(restart) }
                { render_if(!Embed::is_activity(), || {
                    let list = PageRequest::OpenSection(Section::Puzzles);
                    button("puzzle-list", say("All puzzles")).on_click(page.callback(list))
                }) }
            </div>
        </BoardPanes>
    }
}

/// Puts the members after the win on the board, and says from which logs the lost entry is gone.
fn show_aftermath(board: &mut Board, members: &[BoardMember]) -> Option<String> {
    let (leader, entry) = lost_entry(board)?;
    let has_entry = |member: &BoardMember| member.log.iter().any(|cell| cell.entry == *entry);
    let losers =
        board.members.iter().zip(members).filter(|(old, new)| has_entry(old) && !has_entry(new));
    let names = Vec::from_iter(losers.map(|(member, _)| member.name.as_str())).join(", ");
    let text = fill(
        "Then {0} sends its log, and overwrites entry {1} on {2}.",
        &[&leader.name, &entry.index, &names],
    );
    (!names.is_empty()).then(|| {
        board.members = members.into();
        board.messages.clear();
        text
    })
}

/// The board offers requests for the key `x`. A puzzle whose solution has another key gets that one.
fn offer_solution_key(board: &mut Board, puzzle: &Puzzle) {
    let own = puzzle.solution.iter().find_map(|played| match played {
        Move::Put { key, .. } | Move::Get { key, .. } => Some(key),
        _ => None,
    });
    for offer in &mut board.offers {
        if let (Move::Put { key, .. } | Move::Get { key, .. }, Some(own)) = (offer, own) {
            key.clone_from(own);
        }
    }
}

/// The puzzle's number, the number of puzzles, and the one that follows it.
fn find_place(props: &Props) -> Option<(usize, usize, Option<String>)> {
    let puzzles = Vec::from_iter(props.catalogue.as_deref()?.current_puzzles());
    let at = puzzles.iter().position(|card| card.id == props.puzzle.id)?;
    Some((at + 1, puzzles.len(), puzzles.get(at + 1).map(|card| card.id.clone())))
}

fn describe_place(props: &Props) -> String {
    let Some((number, count, _)) = find_place(props) else { return fill("Puzzle", &[]) };
    fill("Break Raft \u{b7} Puzzle {0} of {1}", &[&number, &count])
}

fn render_rules(puzzle: &Puzzle, is_replay: bool) -> Html {
    let (class, title) = match &puzzle.rules_off[..] {
        [] => ("on", say("All rules are on")),
        _ if is_replay => ("on", say("Rule switched on")),
        _ => ("off", say("Rule switched off")),
    };
    html! {
        <div class={classes!("board-rule", class)} data-testid="puzzle-rule">
            <b>{ title }</b>
            { for puzzle.rules_off.iter().map(|rule| html! { <p>{ say(rule.statement()) }</p> }) }
        </div>
    }
}

/// `replay` is `None` if no rule is off.
fn render_win(props: &Props, replay: Option<&Player>, loss: Option<String>) -> Html {
    let moves = move_count(props.position.board.moves.len(), &current_language());
    let next = match replay {
        None => render_explanation(props),
        Some(replay) => {
            let start = if props.reduced_motion { Command::Next } else { Command::PlayOrPause };
            let button = Button {
                label: say("Replay with the rule on"),
                testid: "puzzle-replay".into(),
                onclick: replay.button(start).onclick,
                ..replay.button(Command::Next)
            };
            replay.render("", &[button.render()])
        }
    };
    html! {
        <>
            <p class="puzzle-won" data-testid="puzzle-won">
                { fill("\u{2713} Solved in {0}", &[&moves]) }
            </p>
            <p hidden={loss.is_none()} data-testid="puzzle-loss">{ loss.clone() }</p>
            <div>{ next }</div>
        </>
    }
}

fn render_replay(props: &Props, payoff: &Payoff, at: usize, replay: &Player) -> Html {
    let has_intervened = at + 1 >= payoff.boards.len();
    let is_last = at + 1 == payoff.boards.len() + payoff.sequel.len();
    let next = say(match (has_intervened, is_last) {
        (_, true) => "Your position",
        (true, _) => "Play on",
        (false, _) => "Next",
    });
    let back = say(if at == 0 { "Your position" } else { "Back" });
    let buttons = [(Command::Back, back), (Command::Next, next)].map(|(command, label)| {
        Button { label, is_primary: false, is_available: true, ..replay.button(command) }.render()
    });
    let text = match &payoff.refusal {
        _ if !has_intervened => {
            fill("Replaying your moves: {0} of {1}", &[&at, &payoff.move_number])
        }
        Some(refusal) => fill(
            "With the rule on, move {0} is impossible: {1}.",
            &[&payoff.move_number, &current_language().translate(&refusal.sentence())],
        ),
        None => format!(
            "{} {}",
            fill("The rule intervenes at move {0}.", &[&payoff.move_number]),
            payoff.boards.last().map(describe_intervention).unwrap_or_default()
        ),
    };
    html! {
        <>
            <p class="callout" data-testid="puzzle-payoff" data-ended={has_intervened.to_string()}>
                { text }
            </p>
            { replay.render("", &buttons) }
            <div>{ has_intervened.then(|| render_explanation(props)) }</div>
        </>
    }
}

/// The sentences of the last move that a rule has decided.
fn describe_intervention(board: &Board) -> String {
    let outcomes = board.moves.last().into_iter().flat_map(|played| &played.outcomes);
    let decided = outcomes.filter(|outcome| outcome.event.rule().is_some());
    decided.map(|it| current_language().translate(&it.sentence())).collect::<Vec<_>>().join(" ")
}

fn render_explanation(props: &Props) -> Html {
    let Props { page, puzzle, .. } = props;
    let place = find_place(props);
    let is_listed = place.is_some();
    let next = place.and_then(|(.., next)| next).filter(|_| !Embed::is_activity()).map(|id| {
        let onclick = page.callback(Link::Puzzle(id));
        html! {
            <button class="primary" data-focus="" data-testid="puzzle-next" {onclick}>
                { say("Next puzzle") }
            </button>
        }
    });
    let back = props.is_assigned.then(|| {
        let open = PageEvent::Open(Dialog::Assignment);
        button("puzzle-next", say("Back to the assignment"))
            .class("primary")
            .on_click(page.callback(open))
    });
    let next = back.or(next).unwrap_or_else(|| {
        html! {
            <b hidden={!is_listed}>
                {
                    say("That was the last puzzle. To invent your own, choose More \u{2192} Manual \
                        mode in the playground.")
                }
            </b>
        }
    });
    // A teacher's puzzle is data, and must not be able to link to a script.
    let url = puzzle.source.url.starts_with("https://").then(|| puzzle.source.url.clone());
    html! {
        <div class="puzzle-explanation" lang={current_code()} data-testid="puzzle-explanation">
            <p>{ &puzzle.text.explanation }</p>
            <p hidden={url.is_none()}>
                <a href={url.clone()} target="_blank" rel="noopener noreferrer" lang="en">
                    { &puzzle.source.title }
                </a>
            </p>
            <div>{ next }</div>
        </div>
    }
}

/// A question of the whiteboard has no card, and is in the page's language.
fn text_language(props: &Props) -> String {
    let language = crate::browser::language::current_code();

    let card = props.catalogue.as_deref().and_then(|it| it.puzzle(&props.puzzle.id));
    card.and_then(|card| card.text(&language)).map_or(language, |text| text.language.clone())
}
